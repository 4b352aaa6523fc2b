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
from itertools import zip_longest
from typing import Literal, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, first_line
from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed, blank
from ..services import log_summary
from ..services.messages import is_overdue

EndedBy = Literal["exit", "signal", "watchdog", "request"]


class History(TypedDict):
    """How earlier agents ended."""

    restarts_last_hour: Annotated[int | None, "Restarts by the watchdog in the last hour (count); null if the end of the log is missing."]
    restarts_stopped: Annotated[bool | None, "The agent has now been running for much longer than between its last restarts."]
    last_exit_code: Annotated[int | None, "The agent's last exit code; null if the log shows no exit. 29 means that ZooKeeper was lost."]
    ended_by: Annotated[
        EndedBy | None,
        "What ended the last agent: its own exit, a signal from outside, the watchdog, or a request to stop. Null if it has not ended.",
    ]
    ended_age_s: Annotated[float | None, "Time since it ended, in seconds."]
    jvm_error: Annotated[str | None, "The last fatal JVM error on the agent's stderr, if any."]
    last_output: Annotated[str | None, "The last lines on stderr of a start that failed; null while an agent is running."]


class Event(TypedDict):
    """What happened to the child."""

    event: str  # died or unresponsive
    time_s: float | None  # seconds since the epoch; None when the time could not be read
    status: int | None  # for died: the exit code, or 128 plus the signal number


class ChildExit(TypedDict):
    """How the latest child ended."""

    cause: EndedBy  # watchdog: it was ended because it hung; request: the service was stopped
    time_s: float | None  # seconds since the epoch; None when the time could not be read


class WatchdogLog(TypedDict):
    """now_s: the host's clock when the log was read."""

    now_s: int | None
    events: list[Event]
    jvm_error: str | None  # why Java last gave up, unless the agent has ended in another way since
    last_output: list[str]  # the last different lines of the script or Java, unless the agent ran for a while after them
    ending: ChildExit | None  # None if the latest child has not ended


WATCHDOG_LOG = "agent.watchdog_log"
# The watchdog logs an unresponsive child, kills it, and then logs its death. That is one restart.
SAME_RESTART_S = 60
_UNREADABLE_FILE = re.compile(r"(?i)no such file|cannot open|can't open|permission denied")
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


def read_history(evidence: Evidence, is_running: bool) -> History:
    """How earlier agents ended; all None without a readable log. While an agent runs, ended_by, ended_age_s and last_output are None."""
    log = evidence.read_optional(WATCHDOG_LOG, parse)
    if log is None:
        return blank(History)
    if not log["events"] and _UNREADABLE_FILE.search(evidence.error_line(WATCHDOG_LOG)):
        evidence.note_error_line(WATCHDOG_LOG)
        return blank(History)
    exit_codes = [event["status"] for event in log["events"] if event["event"] == "died"]
    history = History(
        restarts_last_hour=_restarts_last_hour(evidence, log),
        restarts_stopped=is_running and is_overdue(_recent_death_ages_s(log)),
        last_exit_code=exit_codes[-1] if exit_codes else None,
        jvm_error=first_line(log["jvm_error"]) or None,
        last_output=None if is_running else "; ".join(map(first_line, log["last_output"])) or None,
        ended_by=None,
        ended_age_s=None,
    )
    ending = None if is_running else log["ending"]
    if ending and ending["time_s"] is not None and log["now_s"] is not None:
        history["ended_by"] = ending["cause"]
        history["ended_age_s"] = max(0.0, log["now_s"] - ending["time_s"])
    return history


def _restarts_last_hour(evidence: Evidence, log: WatchdogLog) -> int | None:
    events = log["events"]
    if log["now_s"] is None or any(event["time_s"] is None for event in events):
        evidence.note_gap(f"{WATCHDOG_LOG}: restart times could not be read")
        return None
    if log_summary.lacks_end(evidence, WATCHDOG_LOG):
        return None
    restarts = [event for event, following in zip_longest(events, events[1:]) if not _is_same_restart(event, following)]
    return sum(log_summary.is_in_last_hour(restart["time_s"], log["now_s"]) for restart in restarts)


def _recent_death_ages_s(log: WatchdogLog) -> list[float]:
    now_s = log["now_s"]
    if now_s is None:
        return []
    times_s = [event["time_s"] for event in log["events"] if event["event"] == "died"]
    return [now_s - time_s for time_s in times_s if time_s is not None and log_summary.is_in_last_hour(time_s, now_s)]


def _is_same_restart(event: Event, following: Event | None) -> bool:
    """Whether the event is an unresponsive child whose death follows soon afterwards."""
    if following is None or event["event"] == "died" or following["event"] != "died":
        return False
    seconds_apart = (following["time_s"] or 0.0) - (event["time_s"] or 0.0)
    return seconds_apart <= SAME_RESTART_S


def parse(text: str) -> Parsed[WatchdogLog]:
    """The watchdog's events in their order."""
    scan = Scan(text)
    clock, body = logtime.split_log_clock(text)
    reader = _Reader(clock)
    for line in body:
        before_mark, mark, message = line.text.partition(_MARK)
        if not mark:
            reader.add_child_output(line.text)
            if not line.terminated and line.text.strip():
                scan.reject(line)
        elif line.terminated and not before_mark.strip():
            reader.add_message(message)
        else:
            scan.reject(line)
    log = reader.log
    log["ending"] = _ending(reader.messages_since_start, clock)
    understood = bool(clock or log["events"])
    if not understood:
        scan.reject_all()
    return scan.result(log, understood)


class _Reader:
    """Follows what happened to the watchdog's children."""

    def __init__(self, clock: logtime.HostTime | None) -> None:
        self.log = WatchdogLog(now_s=clock.epoch_s if clock else None, events=[], jvm_error=None, last_output=[], ending=None)
        self.messages_since_start: list[str] = []  # the watchdog's messages about its latest child
        self._started_s: float | None = None
        self._clock = clock
        self._deaths_since_error = 0

    def add_child_output(self, line: str) -> None:
        """Read a line of the shell or the JVM."""
        if _JVM_ERROR.search(line, 0, _MAX_LENGTH):
            self.log["jvm_error"] = line.strip("# \t")[:200]
            self._deaths_since_error = 0
        if line.strip() and not _ROUTINE_OUTPUT.match(line):
            text = line.strip()[:200]
            earlier = [other for other in self.log["last_output"] if other != text]
            self.log["last_output"] = [*earlier, text][-_OUTPUT_LINES:]

    def add_message(self, text: str) -> None:
        """Read one of the watchdog's own messages."""
        if _STARTED.search(text, 0, _MAX_LENGTH):
            self.messages_since_start.clear()
            self.log["last_output"] = []
            self._started_s = _time_s(text.strip(), self._clock)
        message = text.strip()[:_MAX_LENGTH]
        self.messages_since_start.append(message)
        meaning = _meaning(_without_time(message))
        if meaning is not None:
            self.log["events"].append({**meaning, "time_s": _time_s(message, self._clock)})
            if meaning["event"] == "died":
                self._deaths_since_error += 1
                self._forget_old_output(self.log["events"][-1]["time_s"])
        # The error only explains the first death after it.
        if self._deaths_since_error > 1 or "SIGTERM" in message:
            self.log["jvm_error"] = None

    def _forget_old_output(self, died_s: float | None) -> None:
        if died_s is not None and self._started_s is not None and died_s - self._started_s > _FAILED_START_S:
            self.log["last_output"] = []


def _without_time(message: str) -> str:
    return message.lstrip("0123456789-:, ")


def _time_s(message: str, clock: logtime.HostTime | None) -> float | None:
    return logtime.local(message.lstrip("[("), clock)


def _ending(messages: list[str], clock: logtime.HostTime | None) -> ChildExit | None:
    """How a child ended, from the watchdog's messages since its start."""
    ends = [index for index, message in enumerate(messages) if _is_end(message)]
    if not ends:
        return None
    # The watchdog of 2015.06 does not log starts, so the messages may cover several children. Use those of the last one.
    first = ends[-2] + 1 if len(ends) > 1 else 0
    last = ends[-1]
    cause = _cause_of_end(" ".join(messages[first : last + 1]))
    return ChildExit(cause=cause, time_s=_time_s(messages[last], clock))


def _is_end(message: str) -> bool:
    if _TERMINATED in message:
        return True
    meaning = _meaning(_without_time(message))
    return meaning is not None and meaning["event"] == "died"


def _cause_of_end(text: str) -> EndedBy:
    if _STOP_REQUESTED in text:
        return "request"
    killed = _KILLED.search(text)
    # The watchdog also logs "unresponsive" for a child that has just died. So only blame it for SIGTERM or SIGKILL (9), which it sends.
    may_be_own_signal = _TERMINATED in text or (killed is not None and killed[1] == "9")
    if may_be_own_signal and _UNRESPONSIVE.search(text):
        return "watchdog"
    if _TERMINATED in text:
        return "request"
    return "signal" if killed else "exit"


@memoised
def _meaning(message: str) -> Event | None:
    """The event that a message reports, if any, without its time."""
    if died := _DIED.search(message):
        return Event(event="died", time_s=None, status=int(died[1]))
    if killed := _KILLED.search(message):
        return Event(event="died", time_s=None, status=128 + int(killed[1]))
    if _UNRESPONSIVE.search(message):
        return Event(event="unresponsive", time_s=None, status=None)
    return None
