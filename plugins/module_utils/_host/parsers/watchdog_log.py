# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tail of upstart-stderr.log, where the watchdog logs the agent's starts and exits, preceded by the host's clock.

    1795353042 2026-11-22 22:10:42 +0900
    [wdog] 2026-11-22 22:01:07 Child died with status 29
    [wdog] 2026-11-22 22:05:40 Child is unresponsive

The rest of the log is shell and JVM output, which is skipped.
"""

from __future__ import annotations

import re
from typing import List, Optional, Tuple, TypedDict

from . import _logtime
from ._lines import lines, outcome, unread
from ._memo import memoised
from ._parsed import Parsed


class Event(TypedDict):
    """What happened to the child."""

    event: str  # died or unresponsive
    time_s: Optional[float]  # seconds since the epoch; None when the time could not be read
    status: Optional[int]  # for died: the exit code, or 128 plus the signal number


class Ending(TypedDict):
    """How the latest child ended."""

    cause: str  # exit, signal, watchdog (ended because it hung) or request (the service was stopped)
    time_s: Optional[float]  # seconds since the epoch; None when the time could not be read


class WatchdogLog(TypedDict):
    """now_s: the host's clock when the log was read."""

    now_s: Optional[int]
    events: List[Event]
    jvm_error: Optional[str]  # why Java last gave up, unless the agent has ended in another way since
    ending: Optional[Ending]  # None if the latest child has not ended


_DIED = re.compile(r"[Cc]hild .{0,40}?(?:died|exited) with (?:exit )?(?:status|code):? ?(-?[0-9]{1,6})")
# Excludes a requested shutdown: "Child received SIGTERM and exited gracefully".
_KILLED = re.compile(r"[Cc]hild .{0,40}?received signal:? ?([0-9]{1,2})\b")
_UNRESPONSIVE = re.compile(r"[Cc]hild .{0,40}?(?:is unresponsive|not responding)")
_STARTED = re.compile(r"(?:Spawned|Started) child")
_STOP_REQUESTED = "Signal received"
_TERMINATED = "received SIGTERM"
_JVM_ERROR = re.compile(
    r"Unrecognized (?:VM )?option|Invalid (?:maximum|initial) heap size|Could not reserve enough space|Could not find or load main class"
    r"|There is insufficient memory|java\.lang\.\w{1,60}Error\b|Exception in thread .main.|Exception thrown by the agent"
    r"|java: (?:No such file|(?:command )?not found)"
)
_MARK = "[wdog] "


def parse(text: str) -> Parsed[WatchdogLog]:
    """The watchdog's events in their order."""
    clock: Optional[_logtime.Now] = None
    events: List[Event] = []
    not_read = []
    error: Optional[str] = None
    deaths = 0  # since that error
    since_start: List[str] = []  # the watchdog's messages about its latest child
    for number, line in enumerate(lines(text)):
        if number == 0:
            clock = _logtime.now(line.text)
            if clock is not None:
                continue
        mark, found, said = line.text.partition(_MARK)
        if not found:
            if _JVM_ERROR.search(line.text, 0, 400):
                error, deaths = line.text.strip("# \t")[:200], 0
            not_read += [unread(line)] if line.text.strip() and not line.terminated else []
            continue
        if not line.terminated or mark.strip():
            not_read.append(unread(line))
            continue
        if _STARTED.search(said, 0, 400):
            since_start.clear()
        since_start.append(said.strip()[:400])
        if not ("status" in said or "code" in said or "signal" in said or "respon" in said or "SIGTERM" in said):
            continue
        said = said.strip()[:400]
        event, status = _event(said.lstrip("0123456789-:, "))
        deaths += event == "died"
        if deaths > 1 or "SIGTERM" in said:
            error = None
        if event:
            events.append({"event": event, "time_s": _logtime.local(said.lstrip("[("), clock), "status": status})
    data = WatchdogLog(now_s=clock.epoch_s if clock else None, events=events, jvm_error=error, ending=_ending(since_start, clock))
    anything = clock is not None or bool(events)
    if not anything:
        not_read = [unread(line) for line in lines(text) if line.text.strip()][:20]
    return outcome(text, data, anything, not_read)


def _ending(messages: List[str], clock: Optional[_logtime.Now]) -> Optional[Ending]:
    """How a child ended, from the watchdog's messages since its start."""
    ends = [number for number, message in enumerate(messages) if _is_end(message)]
    if not ends:
        return None
    # The watchdog of 2015.06 does not log starts.
    first = ends[-2] + 1 if len(ends) > 1 else 0
    last_message = messages[ends[-1]]
    cause = _cause_of_end(" ".join(messages[first : ends[-1] + 1]))
    return Ending(cause=cause, time_s=_logtime.local(last_message.lstrip("[("), clock))


def _is_end(message: str) -> bool:
    return _TERMINATED in message or _event(message.lstrip("0123456789-:, "))[0] == "died"


def _cause_of_end(text: str) -> str:
    # The watchdog ends its child by signals, so its own reasons come first.
    if _UNRESPONSIVE.search(text):
        return "watchdog"
    if _STOP_REQUESTED in text or _TERMINATED in text:
        return "request"
    return "signal" if _KILLED.search(text) else "exit"


@memoised
def _event(message: str) -> Tuple[str, Optional[int]]:
    """The event that a message reports, or "", and the exit status."""
    if died := _DIED.search(message):
        return "died", int(died[1])
    if killed := _KILLED.search(message):
        return "died", 128 + int(killed[1])
    return "unresponsive" if _UNRESPONSIVE.search(message) else "", None
