# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group the entries of a log by message, whether the message is known or not, and measure how each repeats."""

from __future__ import annotations

import re
from statistics import median
from typing import (
    Dict,
    Iterable,
    List,
    NamedTuple,
    Optional,
    Sequence,
    TypedDict,
)

from ..annotated import Annotated
from ..parsers._memo import memoised
from ._context import first_line


class MessageGroup(TypedDict):
    name: Annotated[str, "The signature of a known message; otherwise its first words, with # for numbers and IDs."]
    signature: Annotated[str | None, "ID of a known message; null for other messages."]
    level: Annotated[str | None, "Level of the last occurrence; null where the log has no levels."]
    thread: Annotated[str | None, "The thread that logged the last occurrence; null where the log names none."]
    message: Annotated[str, "The last occurrence, limited to 300 characters."]
    exception: Annotated[str | None, "Its innermost exception, without the package; null if it has none."]
    count: Annotated[int, "Occurrences in the ten minutes up to the last one (count)."]
    span_s: Annotated[float, "Time between the first and the last of those, in seconds."]
    interval_s: Annotated[float, "Median time between them, in seconds. Occurrences within one second count as one."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds; null if the log has no usable timestamps."]


class Occurrence(NamedTuple):
    """One entry of a log. stack: the lines that follow its message."""

    age_s: Optional[float]
    level: Optional[str]
    signature: Optional[str]
    message: str
    stack: Sequence[str] = ()
    thread: Optional[str] = None


_OLDEST_S = 3600
_WINDOW_S = 600
_MOST_GROUPS = 20
_LONGEST_MESSAGE = 300
_NAME_WORDS = 10
_EXCEPTION = re.compile(r"(?:Caused by: )?(?:[a-z_][\w$]*\.)*([A-Z][\w$]*(?:Exception|Error|Throwable)\b.*)")
# The packet, port or session that the agent puts before a message.
_CONTEXT = re.compile(r"^(?:\[[^\]]*\] *)+")
_VARIABLE = re.compile(r"[0-9/*]")


def group(occurrences: Iterable[Occurrence]) -> List[MessageGroup]:
    """The messages of the last hour: up to 20, those seen last first. An entry without a time only counts if it is known."""
    by_name: Dict[str, List[Occurrence]] = {}
    for occurrence in filter(_is_recent, occurrences):
        by_name.setdefault(occurrence.signature or _name(occurrence), []).append(occurrence)
    groups = [_summarise(name, alike) for name, alike in by_name.items()]
    return sorted(groups, key=lambda entry: (entry["age_s"] or 0, entry["name"]))[:_MOST_GROUPS]


def innermost_exception(stack: Sequence[str]) -> str:
    """The exception at the bottom of a stack trace, without its package; empty if there is none."""
    for line in reversed(stack):
        match = _EXCEPTION.fullmatch(line)
        if match:
            return match[1][: -len(": null")] if match[1].endswith(": null") else match[1]
    return ""


def _is_recent(occurrence: Occurrence) -> bool:
    if occurrence.age_s is None:
        return occurrence.signature is not None
    return occurrence.age_s <= _OLDEST_S


def _name(occurrence: Occurrence) -> str:
    """What all occurrences of a message share. One sentence can introduce quite different exceptions."""
    exception_class = innermost_exception(occurrence.stack).partition(":")[0]
    return f"{_pattern(occurrence.message)} {exception_class}".strip() or "#"


@memoised
def _pattern(message: str) -> str:
    words = _CONTEXT.sub("", first_line(message)).split()[:_NAME_WORDS]
    return " ".join("#" if _VARIABLE.search(word) else word for word in words)


def _summarise(name: str, alike: List[Occurrence]) -> MessageGroup:
    dated = [occurrence for occurrence in alike if occurrence.age_s is not None]
    last = min(reversed(dated), key=lambda occurrence: occurrence.age_s or 0, default=alike[-1])
    newest_s = last.age_s or 0.0
    ages = [age for age in (occurrence.age_s or 0.0 for occurrence in dated) if age <= newest_s + _WINDOW_S]
    seconds = sorted(set(map(round, ages)))
    intervals = [earlier - later for later, earlier in zip(seconds, seconds[1:])]
    return MessageGroup(
        name=name,
        signature=last.signature,
        level=last.level,
        thread=last.thread,
        message=first_line(last.message, _LONGEST_MESSAGE),
        exception=first_line(innermost_exception(last.stack), _LONGEST_MESSAGE) or None,
        count=len(ages) or len(alike),
        span_s=round(max(ages, default=newest_s) - newest_s, 3),
        interval_s=float(median(intervals or [0])),
        age_s=last.age_s,
    )
