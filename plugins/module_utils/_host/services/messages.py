# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group the entries of a log by message, whether the message is known or not, and measure how each repeats."""

from __future__ import annotations

import re
from math import sqrt
from typing import Iterable, NamedTuple, Sequence, TypedDict

from ..annotated import Annotated
from ..evidence import first_line
from ..parsing.memo import memoised


class MessageGroup(TypedDict):
    name: Annotated[str, "The signature of a known message; otherwise its first words, with # for numbers and IDs."]
    signature: Annotated[str | None, "ID of a known message; null for other messages."]
    level: Annotated[str | None, "Level of the last occurrence; null where the log has no levels."]
    thread: Annotated[str | None, "The thread that logged the last occurrence; null where the log names none."]
    of_minions: Annotated[bool, "Only the agent's second process (minions) has logged it."]
    message: Annotated[str, "The last occurrence, limited to 300 characters."]
    exception: Annotated[str | None, "Its innermost exception, without the package; null if it has none."]
    count: Annotated[int, "Occurrences in the eleven minutes up to the last one (count)."]
    span_s: Annotated[float, "Time between the first and the last of those, in seconds."]
    ongoing: Annotated[bool, "It was logged on several occasions, and has not stopped."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds; null if the log has no usable timestamps."]


class Occurrence(NamedTuple):
    """One entry of a log. stack: the lines that follow its message."""

    age_s: float | None
    level: str | None
    signature: str | None
    message: str
    stack: Sequence[str] = ()
    thread: str | None = None
    of_minions: bool = False


_OLDEST_S = 3600
_WINDOW_S = 660  # room for three runs of a five-minute timer
_MAX_GROUPS = 20
_MAX_MESSAGE_LENGTH = 300
_NAME_WORDS = 10
_REPEATS = 3
# One event, such as a start, logs several lines within seconds. A flood pushes all but its last seconds out of what is collected.
_BURST_S = 4
_FLOOD = 30
MIN_SILENCE_S = 45
_DEVIATIONS = 4  # as in TCP's retransmission timer (RFC 6298)
_MAX_SILENCE_S = 300
# The packet, port or session that the agent puts before a message.
_CONTEXT = re.compile(r"^(?:\[[^\]]*\] *)+")
_VARIABLE = re.compile(r"[0-9/*]")


def group(occurrences: Iterable[Occurrence]) -> list[MessageGroup]:
    """The messages of the last hour: up to 20, ongoing and recent ones first. An entry without a time only counts if it is known."""
    by_name: dict[str, list[Occurrence]] = {}
    for occurrence in filter(_is_recent, occurrences):
        by_name.setdefault(occurrence.signature or _name(occurrence), []).append(occurrence)
    groups = [_summarise(name, alike) for name, alike in by_name.items()]
    return sorted(groups, key=lambda entry: (not entry["ongoing"], entry["age_s"] or 0, entry["name"]))[:_MAX_GROUPS]


def _is_recent(occurrence: Occurrence) -> bool:
    if occurrence.age_s is None:
        return occurrence.signature is not None
    return occurrence.age_s <= _OLDEST_S


def _name(occurrence: Occurrence) -> str:
    """The name that groups an unknown message: its first words plus the exception class, as one text can precede different exceptions."""
    exception_class = innermost_exception(occurrence.stack, occurrence.message).partition(":")[0]
    return f"{_pattern(occurrence.message)} {exception_class}".strip() or "#"


@memoised
def _pattern(message: str) -> str:
    words = _CONTEXT.sub("", first_line(message)).split()[:_NAME_WORDS]
    return " ".join("#" if _VARIABLE.search(word) else word for word in words)


def _summarise(name: str, alike: list[Occurrence]) -> MessageGroup:
    dated = [occurrence for occurrence in alike if occurrence.age_s is not None]
    last = min(reversed(dated), key=lambda occurrence: occurrence.age_s or 0, default=alike[-1])
    newest_s = last.age_s or 0.0
    ages = [age for age in (occurrence.age_s or 0.0 for occurrence in dated) if age <= newest_s + _WINDOW_S]
    return MessageGroup(
        name=name,
        signature=last.signature,
        level=last.level,
        thread=last.thread,
        of_minions=all(occurrence.of_minions for occurrence in alike),
        message=first_line(last.message, _MAX_MESSAGE_LENGTH),
        exception=first_line(innermost_exception(last.stack), _MAX_MESSAGE_LENGTH) or None,
        count=len(ages) or len(alike),
        span_s=round(max(ages, default=newest_s) - newest_s, 3),
        ongoing=_is_ongoing(ages),
        age_s=last.age_s,
    )


def _is_ongoing(ages_s: Sequence[float]) -> bool:
    has_repeated = _count_bursts(ages_s) >= _REPEATS or len(ages_s) >= _FLOOD
    return has_repeated and min(ages_s) <= _MAX_SILENCE_S and not is_overdue(ages_s)


def _count_bursts(ages_s: Iterable[float]) -> int:
    """Count the entries, taking each burst of a few seconds as one."""
    occasions: list[float] = []
    for age_s in sorted(ages_s):
        if not occasions or age_s - occasions[-1] >= _BURST_S:
            occasions.append(age_s)
    return len(occasions)


def is_overdue(ages_s: Iterable[float]) -> bool:
    """Whether the next event is much later than the intervals so far allow. False without any event.

    ages_s  seconds since each event, in any order. Events within one second count as one.
    """
    seconds = sorted(set(map(round, ages_s)))
    if not seconds:
        return False
    intervals = [earlier - later for later, earlier in zip(seconds, seconds[1:])] or [0]
    mean_s = sum(intervals) / len(intervals)
    deviation_s = sqrt(sum((interval - mean_s) ** 2 for interval in intervals) / len(intervals))
    margin_s = max(_DEVIATIONS * deviation_s, mean_s / 2)
    return seconds[0] > max(mean_s + margin_s, MIN_SILENCE_S)


# --- Java exceptions


_PACKAGE = r"(?:[a-z_][\w$]{0,60}\.)"
_CLASS = r"[A-Z][\w$]{0,120}(?:Exception|Error|Throwable)\b"
_STACK_LINE = re.compile(rf"(?:Caused by: )?{_PACKAGE}*({_CLASS}.*)")
_IN_MESSAGE = re.compile(rf"(?<![^ ]){_PACKAGE}+({_CLASS}.*)")
# An exception without a text of its own prints its cause.
_WRAPPER = re.compile(rf"{_CLASS}: {_PACKAGE}+(?={_CLASS})")
_NO_TEXT = re.compile(r": null$")


def innermost_exception(stack: Sequence[str], message: str = "") -> str:
    """The exception at the bottom of a stack trace, or else the one that the message quotes, as "Class: text"; empty if there is none."""
    in_stack = next(filter(None, map(_STACK_LINE.fullmatch, reversed(stack))), None)
    match = in_stack or _IN_MESSAGE.search(message)
    if match is None:
        return ""
    exception = match[1]
    while wrapper := _WRAPPER.match(exception):
        exception = exception[wrapper.end() :]
    return _NO_TEXT.sub("", exception)
