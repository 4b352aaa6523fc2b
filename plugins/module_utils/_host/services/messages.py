# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group log entries by message, known or not, and work out whether each message is still repeating."""

from __future__ import annotations

import re
from math import sqrt
from typing import Iterable, NamedTuple, Sequence, TypedDict

from ..annotated import Annotated
from ..evidence import first_line
from ..parsing.memo import memoised


class MessageGroup(TypedDict):
    """The recent occurrences of one log message."""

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
    period_s: Annotated[float | None, "If it returns after pauses and is not overdue, the mean length of those, in seconds; else null."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds; null if the log has no usable timestamps."]


class Occurrence(NamedTuple):
    """One log entry.

    Attributes:
        age_s: The seconds since it was logged; None if its time is unknown.
        signature: The ID of a known message; None for other messages.
        stack: The lines that follow the message.
        of_minions: It was logged by the agent's second process (minions).
    """

    age_s: float | None
    level: str | None
    signature: str | None
    message: str
    stack: Sequence[str] = ()
    thread: str | None = None
    of_minions: bool = False


_MAX_AGE_S = 3600
_WINDOW_S = 660  # long enough for three runs of a five-minute timer
_MAX_GROUPS = 20
_MAX_MESSAGE_LENGTH = 300
_NAME_WORDS = 10
_MIN_BURSTS = 3
# One event, such as a start, logs several lines within seconds, so these count as one burst.
_BURST_S = 4
# Only the end of a log is collected, so a flood can look like a single burst. This many entries count as repeating anyway.
_MIN_FLOOD_ENTRIES = 30
MIN_SILENCE_S = 45
_DEVIATIONS = 4  # as in TCP's retransmission timer (RFC 6298)
_MAX_SILENCE_S = 300
_MAX_PAUSES = 5  # only the latest pauses give a message's period
# The packet, port or session that the agent puts before a message.
_CONTEXT = re.compile(r"^(?:\[[^\]]*\] *)+")
_VARIABLE = re.compile(r"[0-9/*]")


def group(occurrences: Iterable[Occurrence]) -> list[MessageGroup]:
    """Group log entries by message. Return up to 20 groups of the last hour, ongoing and recent ones first, and then older known ones.

    Known messages are grouped by their ID (signature), others by their first words and exception class. An entry without a time is only
    included if it is a known message.
    """
    by_name: dict[str, list[Occurrence]] = {}
    for occurrence in filter(_matters, occurrences):
        name = occurrence.signature or _group_name(occurrence)
        by_name.setdefault(name, []).append(occurrence)
    groups = [_summarise(name, members) for name, members in by_name.items()]
    groups.sort(key=lambda entry: (not entry["ongoing"], entry["age_s"] or 0, entry["name"]))
    return [*list(filter(is_recent, groups))[:_MAX_GROUPS], *(entry for entry in groups if not is_recent(entry))]


def is_recent(message: MessageGroup) -> bool:
    """Return whether a message was logged in the last hour, or at an unknown time."""
    return (message["age_s"] or 0) <= _MAX_AGE_S


def _matters(occurrence: Occurrence) -> bool:
    """Return whether a log entry is from the last hour, or a known message, which may have a long period or a lasting effect."""
    return occurrence.signature is not None or (occurrence.age_s is not None and occurrence.age_s <= _MAX_AGE_S)


def _group_name(occurrence: Occurrence) -> str:
    """Return the name under which an unknown message is grouped: its first words and its exception class, or "#" without either.

    The class is included because the same text can precede different exceptions.
    """
    exception_class = innermost_exception(occurrence.stack, occurrence.message).partition(":")[0]
    return f"{_message_template(occurrence.message)} {exception_class}".strip() or "#"


@memoised
def _message_template(message: str) -> str:
    """Reduce a message to its first ten words, with "#" for words that vary: numbers, IDs, paths and redacted text.

    Leading context in brackets is dropped, so "[port 7] Retry 3 failed" becomes "Retry # failed".
    """
    words = _CONTEXT.sub("", first_line(message)).split()[:_NAME_WORDS]
    return " ".join("#" if _VARIABLE.search(word) else word for word in words)


def _summarise(name: str, occurrences: list[Occurrence]) -> MessageGroup:
    """Summarise the occurrences of one message, taking the details from the newest.

    The count, the span and `ongoing` cover the eleven minutes up to the newest occurrence. If no occurrence has a time, all are counted.
    """
    dated = [occurrence for occurrence in occurrences if occurrence.age_s is not None]
    # Of entries with the same age, the later one in the log wins.
    last = min(reversed(dated), key=lambda occurrence: occurrence.age_s or 0, default=occurrences[-1])
    newest_s = last.age_s or 0.0
    all_ages_s = [occurrence.age_s or 0.0 for occurrence in dated]
    window_ages_s = [age_s for age_s in all_ages_s if age_s <= newest_s + _WINDOW_S]
    return MessageGroup(
        name=name,
        signature=last.signature,
        level=last.level,
        thread=last.thread,
        of_minions=all(occurrence.of_minions for occurrence in occurrences),
        message=first_line(last.message, _MAX_MESSAGE_LENGTH),
        exception=first_line(innermost_exception(last.stack), _MAX_MESSAGE_LENGTH) or None,
        count=len(window_ages_s) or len(occurrences),
        span_s=round(max(window_ages_s, default=newest_s) - newest_s, 3),
        ongoing=_is_ongoing(window_ages_s),
        period_s=_period_s(all_ages_s),
        age_s=last.age_s,
    )


def _is_ongoing(ages_s: Sequence[float]) -> bool:
    """Return whether a message is still being logged, given the ages of its occurrences in seconds.

    It must have occurred in several bursts or as a flood, last within five minutes, and its next occurrence must not be overdue.
    """
    has_repeated = _count_bursts(ages_s) >= _MIN_BURSTS or len(ages_s) >= _MIN_FLOOD_ENTRIES
    return has_repeated and min(ages_s) <= _MAX_SILENCE_S and not is_overdue(ages_s)


def _period_s(ages_s: Iterable[float]) -> float | None:
    """Return the mean pause after which a message has returned, or None unless it has done so twice and is not overdue."""
    newest_first = sorted(ages_s)
    gaps_s = (earlier - later for later, earlier in zip(newest_first, newest_first[1:]))
    pauses_s = [gap_s for gap_s in gaps_s if gap_s > MIN_SILENCE_S][:_MAX_PAUSES]
    if len(pauses_s) < _MIN_BURSTS - 1 or newest_first[0] > _longest_silence_s(pauses_s):
        return None
    return round(sum(pauses_s) / len(pauses_s), 3)


def _count_bursts(ages_s: Iterable[float]) -> int:
    """Count the bursts among log entries with these ages. Entries within a few seconds of each other form one burst."""
    burst_ages_s: list[float] = []
    for age_s in sorted(ages_s):
        if not burst_ages_s or age_s - burst_ages_s[-1] >= _BURST_S:
            burst_ages_s.append(age_s)
    return len(burst_ages_s)


def is_overdue(ages_s: Iterable[float]) -> bool:
    """Return whether a repeating event seems to have stopped, because its next occurrence is long overdue.

    The time since the last event must exceed both MIN_SILENCE_S and the mean interval plus a margin. The margin is four standard
    deviations, but at least half the mean. Without any event, the result is False.

    Args:
        ages_s: The seconds since each event, in any order. Events in the same second count as one.
    """
    distinct_ages_s = sorted(set(map(round, ages_s)))
    if not distinct_ages_s:
        return False
    intervals = [earlier - later for later, earlier in zip(distinct_ages_s, distinct_ages_s[1:])] or [0]
    return distinct_ages_s[0] > _longest_silence_s(intervals)


def _longest_silence_s(intervals_s: Sequence[float]) -> float:
    mean_s = sum(intervals_s) / len(intervals_s)
    deviation_s = sqrt(sum((interval_s - mean_s) ** 2 for interval_s in intervals_s) / len(intervals_s))
    return max(mean_s + max(_DEVIATIONS * deviation_s, mean_s / 2), MIN_SILENCE_S)


# --- Java exceptions


_PACKAGE = r"(?:[a-z_][\w$]{0,60}\.)"
_CLASS = r"[A-Z][\w$]{0,120}(?:Exception|Error|Throwable)\b"
_STACK_LINE = re.compile(rf"(?:Caused by: )?{_PACKAGE}*({_CLASS}.*)")
_IN_MESSAGE = re.compile(rf"(?<![^ ]){_PACKAGE}+({_CLASS}.*)")
# An exception without a text of its own prints its cause.
_WRAPPER = re.compile(rf"{_CLASS}: {_PACKAGE}+(?={_CLASS})")
_NO_TEXT = re.compile(r": null$")


def innermost_exception(stack: Sequence[str], message: str = "") -> str:
    """Return the root cause in a Java stack trace as "Class: text", without the package, or "" if there is none.

    If the stack names no exception, one quoted in the message is used. Wrappers that only repeat their cause are removed, and so is a
    trailing ": null".
    """
    for line in reversed(stack):
        match = _STACK_LINE.fullmatch(line)
        if match:
            break
    else:
        match = _IN_MESSAGE.search(message)
    if match is None:
        return ""
    exception = match[1]
    while wrapper := _WRAPPER.match(exception):
        exception = exception[wrapper.end() :]
    return _NO_TEXT.sub("", exception)
