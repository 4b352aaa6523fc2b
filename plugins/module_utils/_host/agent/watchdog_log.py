# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the tail of upstart-stderr.log, where the watchdog logs the agent's starts and exits, preceded by the host's clock.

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
    """The agent's recent restarts and its last exit."""

    restarts_last_hour: Annotated[int | None, "Restarts by the watchdog in the last hour (count); null if the end of the log is missing."]
    requested_stops_last_hour: Annotated[int | None, "Exits with a status in the last hour that somebody asked for (count)."]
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
    """An exit or a hang of the watchdog's child, the agent."""

    event: str  # died or unresponsive
    time_s: float | None  # seconds since the epoch; None when the time could not be read
    status: int | None  # for died: the exit code, or 128 plus the signal number
    is_requested: bool  # for died: the service or the agent was told to stop


class ChildExit(TypedDict):
    """The cause and time of the agent's last exit."""

    cause: EndedBy  # watchdog: it was ended because it hung; request: the service was stopped
    time_s: float | None  # seconds since the epoch; None when the time could not be read


class WatchdogLog(TypedDict):
    """The parsed watchdog log."""

    now_s: int | None  # the host's time when the log was read, in seconds since the epoch
    events: list[Event]
    jvm_error: str | None  # the last fatal JVM error, unless the agent has ended in another way since
    last_output: list[str]  # the last distinct lines from the start script or JVM, unless the agent ran for a while after them
    ending: ChildExit | None  # None if the latest child has not ended


WATCHDOG_LOG = "agent.watchdog_log"
# The watchdog logs an unresponsive child, kills it, and then logs its death. That is one restart.
SAME_RESTART_S = 60
_UNREADABLE_FILE = re.compile(r"(?i)no such file|cannot open|can't open|permission denied")
_DIED = re.compile(r"[Cc]hild .{0,40}?(?:died|exited) with (?:exit )?(?:status|code):? ?(-?[0-9]{1,6})")
# Excludes a requested shutdown: "Child received SIGTERM and exited gracefully".
_KILLED_BY_SIGNAL = re.compile(r"[Cc]hild .{0,40}?received signal:? ?([0-9]{1,2})\b")
_UNRESPONSIVE = re.compile(r"[Cc]hild .{0,40}?(?:is unresponsive|not responding)")
_STARTED = re.compile(r"(?:[Ss]pawned|Started) child")
_STOP_REQUEST_MESSAGE = "Signal received"
_SIGTERM_MESSAGE = "received SIGTERM"
_SIGTERM_STATUS = 143
_JVM_ERROR = re.compile(
    r"Unrecognized (?:VM )?option|Invalid (?:maximum|initial) heap size|Could not reserve enough space|Could not find or load main class"
    r"|There is insufficient memory|java\.lang\.\w{1,60}Error\b|Exception in thread .main.|Exception thrown by the agent"
    r"|java: (?:No such file|(?:command )?not found)"
)
# Shell traces, stack frames, and the lines that a healthy start also prints.
_ROUTINE_OUTPUT = re.compile(
    r"\++ |\s|SLF4J|log4j:|Picked up |CompilerOracle|.{0,40} VM warning|WARNING: |\d\d:\d\d:\d\d,\d+ \|-|[\d.: -]{19,24} (?:INFO|DEBUG) "
)
_MAX_OUTPUT_LINES = 3
# An agent that lives longer has started successfully, so its start-up output does not explain its exit.
_FAILED_START_S = 60
_WATCHDOG_PREFIX = "[wdog] "
_MAX_LENGTH = 400


def read_history(evidence: Evidence, is_running: bool) -> History:
    """Read the agent's recent restarts and its last exit from the log of its watchdog.

    Every field is None if the log is unreadable. While an agent is running (`is_running`), ended_by, ended_age_s and last_output are None.
    The restarts count as stopped once the next one is long overdue, going by the intervals between the earlier ones.
    """
    log = evidence.read_optional(WATCHDOG_LOG, parse)
    if log is None:
        return blank(History)
    if not log["events"] and _UNREADABLE_FILE.search(evidence.error_line(WATCHDOG_LOG)):
        evidence.note_error_line(WATCHDOG_LOG)
        return blank(History)
    exit_codes = [event["status"] for event in log["events"] if event["event"] == "died"]
    last_output = "" if is_running else "; ".join(map(first_line, log["last_output"]))
    unrequested, requested = _restarts_last_hour(evidence, log)
    history = History(
        restarts_last_hour=unrequested,
        requested_stops_last_hour=requested,
        restarts_stopped=is_running and is_overdue(_recent_death_ages_s(log)),
        last_exit_code=exit_codes[-1] if exit_codes else None,
        jvm_error=first_line(log["jvm_error"]) or None,
        last_output=last_output or None,
        ended_by=None,
        ended_age_s=None,
    )
    last_exit = None if is_running else log["ending"]
    if last_exit and last_exit["time_s"] is not None and log["now_s"] is not None:
        history["ended_by"] = last_exit["cause"]
        history["ended_age_s"] = max(0.0, log["now_s"] - last_exit["time_s"])
    return history


def _restarts_last_hour(evidence: Evidence, log: WatchdogLog) -> tuple[int | None, int | None]:
    """Count the last hour's restarts as (unrequested, requested). Both are None if times or the end of the watchdog's log are missing.

    A hang and the exit that follows it count as one restart.
    """
    events = log["events"]
    if log["now_s"] is None or any(event["time_s"] is None for event in events):
        evidence.note_gap(f"{WATCHDOG_LOG}: restart times could not be read", WATCHDOG_LOG)
        return None, None
    if log_summary.lacks_end(evidence, WATCHDOG_LOG):
        return None, None
    restarts = [event for event, next_event in zip_longest(events, events[1:]) if not _is_same_restart(event, next_event)]
    are_requested = [restart["is_requested"] for restart in restarts if log_summary.is_in_last_hour(restart["time_s"], log["now_s"])]
    return are_requested.count(False), are_requested.count(True)


def _recent_death_ages_s(log: WatchdogLog) -> list[float]:
    """Return the seconds since each unrequested exit of the last hour, or an empty list if the host's time is unknown."""
    now_s = log["now_s"]
    if now_s is None:
        return []
    times_s = [event["time_s"] for event in log["events"] if event["event"] == "died" and not event["is_requested"]]
    return [now_s - time_s for time_s in times_s if time_s is not None and log_summary.is_in_last_hour(time_s, now_s)]


def _is_same_restart(event: Event, next_event: Event | None) -> bool:
    """Return whether `event` is a hang of the agent and `next_event` is its exit soon afterwards.

    The watchdog kills an unresponsive agent, so the two events belong to one restart.
    """
    if next_event is None or event["event"] == "died" or next_event["event"] != "died":
        return False
    seconds_apart = (next_event["time_s"] or 0.0) - (event["time_s"] or 0.0)
    return seconds_apart <= SAME_RESTART_S


def parse(text: str) -> Parsed[WatchdogLog]:
    """Parse the watchdog's log into the agent's exits and hangs, in order, and the output that may explain the last exit.

    Lines that start with "[wdog] " come from the watchdog, and the others from the start script or the JVM. A line is rejected if it is
    truncated, or has that prefix after other text.
    """
    scan = Scan(text)
    clock, body = logtime.split_log_clock(text)
    reader = _Reader(clock)
    for line in body:
        before_prefix, prefix, message = line.text.partition(_WATCHDOG_PREFIX)
        if not prefix:
            reader.add_child_output(line.text)
            if not line.terminated and line.text.strip():
                scan.reject(line)
        elif line.terminated and not before_prefix.strip():
            reader.add_message(message)
        else:
            scan.reject(line)
    log = reader.log
    log["ending"] = _find_last_exit(reader.messages_since_start, clock)
    understood = bool(clock or log["events"])
    if not understood:
        scan.reject_all()
    return scan.result(log, understood)


class _Reader:
    """The parser's state, which builds a WatchdogLog line by line."""

    def __init__(self, clock: logtime.HostTime | None) -> None:
        self.log = WatchdogLog(now_s=clock.epoch_s if clock else None, events=[], jvm_error=None, last_output=[], ending=None)
        self.messages_since_start: list[str] = []  # the watchdog's messages about its latest child
        self._started_s: float | None = None
        self._clock = clock
        self._exits_since_jvm_error = 0
        self._was_told_to_stop = False

    def add_child_output(self, line: str) -> None:
        """Read a line from the agent's start script or JVM, keeping the last fatal JVM error and the last few distinct unusual lines."""
        if _JVM_ERROR.search(line, 0, _MAX_LENGTH):
            self.log["jvm_error"] = line.strip("# \t")[:200]
            self._exits_since_jvm_error = 0
        if line.strip() and not _ROUTINE_OUTPUT.match(line):
            text = line.strip()[:200]
            earlier_lines = [other for other in self.log["last_output"] if other != text]
            self.log["last_output"] = [*earlier_lines, text][-_MAX_OUTPUT_LINES:]

    def add_message(self, text: str) -> None:
        """Read one of the watchdog's own messages, given without its "[wdog] " prefix.

        A start of the agent clears the previous agent's messages and output. An exit or a hang is recorded as an event.
        """
        if _STARTED.search(text, 0, _MAX_LENGTH):
            self.messages_since_start.clear()
            self.log["last_output"] = []
            self._started_s = _parse_timestamp(text.strip(), self._clock)
        message = text.strip()[:_MAX_LENGTH]
        self.messages_since_start.append(message)
        event = _parse_event(_strip_timestamp(message))
        if event is not None:
            self._add_event({**event, "time_s": _parse_timestamp(message, self._clock)})
        if _STOP_REQUEST_MESSAGE in message:
            self._was_told_to_stop = True
        elif _STARTED.search(message) or _reports_exit(message):
            self._was_told_to_stop = False
        # A JVM error only explains the first exit after it, and never an exit that SIGTERM caused.
        if self._exits_since_jvm_error > 1 or "SIGTERM" in message:
            self.log["jvm_error"] = None

    def _add_event(self, event: Event) -> None:
        """Record a hang or an exit. SIGTERM is a request, unless the watchdog has sent it to an agent that hung."""
        events = self.log["events"]
        if event["event"] == "died":
            has_hung = bool(events) and _is_same_restart(events[-1], event)
            event["is_requested"] = not has_hung and (self._was_told_to_stop or event["status"] == _SIGTERM_STATUS)
            self._exits_since_jvm_error += 1
            self._forget_old_output(event["time_s"])
        events.append(event)

    def _forget_old_output(self, died_s: float | None) -> None:
        """Discard the saved output if the agent, which exited at `died_s`, ran for too long for this to be a failed start."""
        if died_s is not None and self._started_s is not None and died_s - self._started_s > _FAILED_START_S:
            self.log["last_output"] = []


def _strip_timestamp(message: str) -> str:
    """Remove a leading time, such as "2026-11-22 22:01:07 ", from a watchdog message."""
    return message.lstrip("0123456789-:, ")


def _parse_timestamp(message: str, clock: logtime.HostTime | None) -> float | None:
    """Convert the local time at the start of a message to seconds since the epoch, or to None if it cannot be read."""
    return logtime.parse_local_time(message.lstrip("[("), clock)


def _find_last_exit(messages: list[str], clock: logtime.HostTime | None) -> ChildExit | None:
    """Return the cause and time of the agent's last exit, or None if it has not exited.

    Args:
        messages: The watchdog's messages since it last logged a start of the agent.
    """
    exit_indexes = [index for index, message in enumerate(messages) if _reports_exit(message)]
    if not exit_indexes:
        return None
    # The watchdog of 2015.06 does not log starts, so the messages may cover several children. Use those of the last one.
    first = exit_indexes[-2] + 1 if len(exit_indexes) > 1 else 0
    last = exit_indexes[-1]
    cause = _cause_of_exit(" ".join(messages[first : last + 1]))
    return ChildExit(cause=cause, time_s=_parse_timestamp(messages[last], clock))


def _reports_exit(message: str) -> bool:
    """Return whether a watchdog message reports that the agent exited, including an orderly exit on SIGTERM."""
    if _SIGTERM_MESSAGE in message:
        return True
    event = _parse_event(_strip_timestamp(message))
    return event is not None and event["event"] == "died"


def _cause_of_exit(text: str) -> EndedBy:
    """Determine why the agent exited, from the watchdog's messages about it joined into one text.

    Returns:
        "request" if the service was stopped, "watchdog" if the watchdog killed a hung agent, "signal" for any other fatal signal, and
        "exit" if the agent exited by itself.
    """
    if _STOP_REQUEST_MESSAGE in text:
        return "request"
    killed = _KILLED_BY_SIGNAL.search(text)
    # The watchdog also logs "unresponsive" for a child that has just died. So only blame it for SIGTERM or SIGKILL (9), which it sends.
    may_be_watchdog_signal = _SIGTERM_MESSAGE in text or (killed is not None and killed[1] == "9")
    if may_be_watchdog_signal and _UNRESPONSIVE.search(text):
        return "watchdog"
    if _SIGTERM_MESSAGE in text:
        return "request"
    return "signal" if killed else "exit"


@memoised
def _parse_event(message: str) -> Event | None:
    """Return the exit or hang that a watchdog message reports, or None for any other message.

    The event's time is left unset. Death by a signal gets the status 128 plus the signal number, as in a shell.
    """
    if died := _DIED.search(message):
        return Event(event="died", time_s=None, status=int(died[1]), is_requested=False)
    if killed := _KILLED_BY_SIGNAL.search(message):
        return Event(event="died", time_s=None, status=128 + int(killed[1]), is_requested=False)
    if _UNRESPONSIVE.search(message):
        return Event(event="unresponsive", time_s=None, status=None, is_requested=False)
    return None
