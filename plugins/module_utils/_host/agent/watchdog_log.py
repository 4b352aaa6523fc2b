# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tail of upstart-stderr.log, where the watchdog logs the agent's starts and exits, preceded by the host's clock.

    1795353042 2026-11-22 22:10:42 +0900
    [wdog] 2026-11-22 22:01:07 Child died with status 29
    [wdog] 2026-11-22 22:05:40 Child is unresponsive

The rest of the log is the output of the start script and the JVM. It is the only explanation if the agent ends before it opens its log.
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed


class Event(TypedDict):
    """What happened to the child."""

    event: str  # died or unresponsive
    time_s: float | None  # seconds since the epoch; None when the time could not be read
    status: int | None  # for died: the exit code, or 128 plus the signal number


class Ending(TypedDict):
    """How the latest child ended."""

    cause: str  # exit, signal, watchdog (ended because it hung) or request (the service was stopped)
    time_s: float | None  # seconds since the epoch; None when the time could not be read


class WatchdogLog(TypedDict):
    """now_s: the host's clock when the log was read."""

    now_s: int | None
    events: list[Event]
    jvm_error: str | None  # why Java last gave up, unless the agent has ended in another way since
    last_output: list[str]  # the last different lines of the script or Java, unless the agent ran for a while after them
    ending: Ending | None  # None if the latest child has not ended


_DIED = re.compile(r"[Cc]hild .{0,40}?(?:died|exited) with (?:exit )?(?:status|code):? ?(-?[0-9]{1,6})")
# Excludes a requested shutdown: "Child received SIGTERM and exited gracefully".
_KILLED = re.compile(r"[Cc]hild .{0,40}?received signal:? ?([0-9]{1,2})\b")
_UNRESPONSIVE = re.compile(r"[Cc]hild .{0,40}?(?:is unresponsive|not responding)")
_STARTED = re.compile(r"(?:[Ss]pawned|Started) child")
_STOP_REQUESTED = "Signal received"
_TERMINATED = "received SIGTERM"
_JVM_ERROR = re.compile(
    r"Unrecognized (?:VM )?option|Invalid (?:maximum|initial) heap size|Could not reserve enough space|Could not find or load main class"
    r"|There is insufficient memory|java\.lang\.\w{1,60}Error\b|Exception in thread .main.|Exception thrown by the agent"
    r"|java: (?:No such file|(?:command )?not found)"
)
# Shell traces, stack frames, and what a start prints in any case.
_ROUTINE_OUTPUT = re.compile(
    r"\++ |\s|SLF4J|log4j:|Picked up |CompilerOracle|.{0,40} VM warning|WARNING: |\d\d:\d\d:\d\d,\d+ \|-|[\d.: -]{19,24} (?:INFO|DEBUG) "
)
_OUTPUT_LINES = 3
# A child that lives longer has got past whatever was printed at its start.
_FAILED_START_S = 60
_MARK = "[wdog] "
_MAX_LENGTH = 400


class _Meaning(NamedTuple):
    event: str  # died or unresponsive
    status: int | None = None


def parse(text: str) -> Parsed[WatchdogLog]:
    """The watchdog's events in their order."""
    scan = Scan(text)
    clock, body = logtime.split_clock(text)
    history = _History(clock)
    for line in body:
        before_mark, mark, message = line.text.partition(_MARK)
        if not mark:
            history.add_child_output(line.text)
            if not line.terminated and line.text.strip():
                scan.reject(line)
        elif line.terminated and not before_mark.strip():
            history.add_message(message)
        else:
            scan.reject(line)
    log = WatchdogLog(
        now_s=clock.epoch_s if clock else None,
        events=history.events,
        jvm_error=history.jvm_error,
        last_output=history.output,
        ending=_ending(history.messages_since_start, clock),
    )
    understood = bool(clock or history.events)
    if not understood:
        scan.reject_all()
    return scan.result(log, understood)


class _History:
    """Follows what happened to the watchdog's children."""

    def __init__(self, clock: logtime.Now | None) -> None:
        self.events: list[Event] = []
        self.jvm_error: str | None = None
        self.messages_since_start: list[str] = []  # the watchdog's messages about its latest child
        self.output: list[str] = []
        self._started_s: float | None = None
        self._clock = clock
        self._deaths_since_error = 0

    def add_child_output(self, line: str) -> None:
        """Read a line of the shell or the JVM."""
        if _JVM_ERROR.search(line, 0, _MAX_LENGTH):
            self.jvm_error = line.strip("# \t")[:200]
            self._deaths_since_error = 0
        if line.strip() and not _ROUTINE_OUTPUT.match(line):
            text = line.strip()[:200]
            earlier = [other for other in self.output if other != text]
            self.output = [*earlier, text][-_OUTPUT_LINES:]

    def add_message(self, text: str) -> None:
        """Read one of the watchdog's own messages."""
        if _STARTED.search(text, 0, _MAX_LENGTH):
            self.messages_since_start.clear()
            self.output = []
            self._started_s = _time_s(text.strip(), self._clock)
        message = text.strip()[:_MAX_LENGTH]
        self.messages_since_start.append(message)
        if not _may_be_event(message):
            return
        meaning = _meaning(_without_time(message))
        if meaning is not None:
            self.events.append({"event": meaning.event, "time_s": _time_s(message, self._clock), "status": meaning.status})
            if meaning.event == "died":
                self._deaths_since_error += 1
                self._forget_old_output(self.events[-1]["time_s"])
        # The error only explains the first death after it.
        if self._deaths_since_error > 1 or "SIGTERM" in message:
            self.jvm_error = None

    def _forget_old_output(self, died_s: float | None) -> None:
        if died_s is not None and self._started_s is not None and died_s - self._started_s > _FAILED_START_S:
            self.output = []


def _may_be_event(message: str) -> bool:
    """A quick filter: most messages have none of these words."""
    return "status" in message or "code" in message or "signal" in message or "respon" in message or "SIGTERM" in message


def _without_time(message: str) -> str:
    return message.lstrip("0123456789-:, ")


def _time_s(message: str, clock: logtime.Now | None) -> float | None:
    return logtime.local(message.lstrip("[("), clock)


def _ending(messages: list[str], clock: logtime.Now | None) -> Ending | None:
    """How a child ended, from the watchdog's messages since its start."""
    ends = [index for index, message in enumerate(messages) if _is_end(message)]
    if not ends:
        return None
    # The watchdog of 2015.06 does not log starts.
    first = ends[-2] + 1 if len(ends) > 1 else 0
    last = ends[-1]
    cause = _cause_of_end(" ".join(messages[first : last + 1]))
    return Ending(cause=cause, time_s=_time_s(messages[last], clock))


def _is_end(message: str) -> bool:
    if _TERMINATED in message:
        return True
    meaning = _meaning(_without_time(message))
    return meaning is not None and meaning.event == "died"


def _cause_of_end(text: str) -> str:
    if _STOP_REQUESTED in text:
        return "request"
    killed = _KILLED.search(text)
    # The watchdog also calls a child unresponsive that has just died. Only SIGKILL or SIGTERM may then have been its own doing.
    may_be_own_signal = _TERMINATED in text or (killed is not None and killed[1] == "9")
    if may_be_own_signal and _UNRESPONSIVE.search(text):
        return "watchdog"
    if _TERMINATED in text:
        return "request"
    return "signal" if killed else "exit"


@memoised
def _meaning(message: str) -> _Meaning | None:
    """The event that a message reports, if any."""
    if died := _DIED.search(message):
        return _Meaning("died", status=int(died[1]))
    if killed := _KILLED.search(message):
        return _Meaning("died", status=128 + int(killed[1]))
    if _UNRESPONSIVE.search(message):
        return _Meaning("unresponsive")
    return None
