# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Log summaries, with the same structure for every service."""

from __future__ import annotations

from typing import Any, TypedDict

from ..agent.files import log_ages
from ..annotated import Annotated
from ..evidence import Evidence, age_s, first_line
from . import log_times, logs, messages
from .messages import innermost_exception


class Signature(TypedDict):
    signature: Annotated[str, "ID of a known message."]
    count: Annotated[int, "Occurrences in the part of the log that was read (count)."]
    last: Annotated[float | None, "When it was last logged, in seconds since 1970-01-01 UTC."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    message: Annotated[str, "The last such message, limited to 160 characters."]


class Logger(TypedDict):
    logger: Annotated[str, "Logger name; empty if the log has none."]
    errors: Annotated[int, "Entries at ERROR or above (count)."]
    warnings: Annotated[int, "Entries at WARN (count)."]


class Message(TypedDict):
    file: Annotated[str | None, "The log file that contains it."]
    age_s: Annotated[float | None, "Age of the entry, in seconds."]
    level: Annotated[str | None, "trace, debug, info, warn, error or fatal; null where the log has no levels."]
    logger: Annotated[str | None, "Name of the logger."]
    message: Annotated[str, "The message, limited to 160 characters."]
    signature: Annotated[str | None, "ID of a known message; null for other messages."]
    exception: Annotated[str, "Its innermost exception, without the package; empty if it has none."]
    stack: Annotated[list[str], "The first lines of its stack trace, and the innermost exceptions."]


class Log(TypedDict):
    """A summary of a service's logs."""

    files: Annotated[list[str], "The logs that were read; empty when the record does not show their names."]
    reaches_back_s: Annotated[
        float | None,
        "Time covered by the part that was read, in seconds; null if each file was read from the start. If less than an hour, the "
        "hourly counts are lower bounds.",
    ]
    errors: Annotated[int, "Entries at ERROR or above in the part that was read (count)."]
    warnings: Annotated[int, "Entries at WARN in the part that was read (count)."]
    errors_last_hour: Annotated[int | None, "Errors in the last hour (count); null if the end of the log is missing."]
    warnings_last_hour: Annotated[int | None, "Warnings in the last hour (count); null if the end of the log is missing."]
    last_entry_age_s: Annotated[float | None, "Age of the newest entry that was collected, harmless ones included, in seconds."]
    last_error_age_s: Annotated[float | None, "Age of the newest error, in seconds; null if there is none."]
    signatures: Annotated[list[Signature], "Known messages by ID."]
    loggers: Annotated[list[Logger], "Up to 20 loggers with errors or warnings, most errors first."]
    newest: Annotated[list[Message], "The last five errors, warnings and known messages, newest last."]
    last_burst: Annotated[list[Message], "The first five different errors in the minute up to the last error, oldest first."]
    messages: Annotated[list[messages.MessageGroup], "Warnings, errors and known messages of the last hour, grouped by message."]


HOUR_S = 3600
# Errors this close to the last one belong to the same failure.
BURST_S = 60
# The ending of the files in which the agent and the API log their starts and their NSDB sessions.
EVENT_LOG = ".event.log"

# From 5.2 on, the agent runs flow state and the binding API in a second process. Most of its errors do not end the agent.
_MINIONS_LOG = "/minions.log"
# Printed by the collector's log_records when none of the files exists.
_NO_LOG = "no log:"
ERROR_LEVELS = ("error", "fatal")
_PROBLEM_LEVELS = (*ERROR_LEVELS, "warn")
_NEWEST_MESSAGES = 5
_BUSIEST_LOGGERS = 20
_MAX_STACK_LINE_LENGTH = 300


def build(evidence: Evidence, command_id: str) -> Log | None:
    """The summary of the logs that an optional command printed; None if it was not run or no log was readable."""
    if not evidence.was_collected(command_id):
        return None
    log = read(evidence, command_id)
    if log is None:
        return None
    return summarise(log, lacks_end(evidence, command_id))


def read(evidence: Evidence, command_id: str) -> logs.Log | None:
    """A command's log records, or None if no log was readable. Any unreadable log is noted as a gap."""
    log = evidence.read_optional(command_id, logs.parse, accept=None)
    if log is None:
        return None
    log = log_times.correct(log, log_ages(evidence))
    evidence.note_error_line(command_id)
    covered_s = _reaches_back_s(log)
    if covered_s is not None and covered_s < HOUR_S:
        evidence.note_gap(f"{command_id} covers only the last {covered_s / 60:.0f} minutes")
    is_empty = not log["records"] and not log["files"]
    if is_empty and evidence.error_line(command_id):
        return None
    return log


def saw_every_file(evidence: Evidence, command_id: str) -> bool:
    """Whether the command saw every log, so that an unlisted one does not exist."""
    error = evidence.error_line(command_id)
    if error and not error.startswith(_NO_LOG):
        return False
    return not lacks_end(evidence, command_id)


def lacks_end(evidence: Evidence, command_id: str) -> bool:
    """Whether the newest records are missing, because the command or its last line was cut short."""
    ends_with_line_break = evidence.stdout(command_id).endswith("\n")
    return evidence.ended_early(command_id) or not ends_with_line_break


def has_event_log(log: logs.Log) -> bool:
    return any(file.endswith(EVENT_LOG) for file in log["files"])


def is_in_last_hour(time_s: float | None, now_s: float | None) -> bool:
    """Whether a time is at most an hour ago; False if either time is unknown."""
    return time_s is not None and now_s is not None and now_s - time_s <= HOUR_S


def summarise(log: logs.Log, end_is_missing: bool, skip_event_logs: bool = False) -> Log:
    """Counts, known messages, the busiest loggers, and the newest errors and warnings. Without its end, hourly counts are unknown."""
    now = log["now_s"]
    with_minions = _relevant_records(log, skip_event_logs)
    records = _without_minions(with_minions)
    errors = [record for record in records if record["level"] in ERROR_LEVELS]
    warnings = [record for record in records if record["level"] == "warn"]
    notable = [record for record in records if _is_notable(record)]
    can_count_last_hour = now is not None and not end_is_missing
    return Log(
        files=log["files"],
        reaches_back_s=_reaches_back_s(log),
        errors=len(errors),
        warnings=len(warnings),
        errors_last_hour=_count_last_hour(errors, now) if can_count_last_hour else None,
        warnings_last_hour=_count_last_hour(warnings, now) if can_count_last_hour else None,
        last_entry_age_s=_age_of_newest(log["records"], now),
        last_error_age_s=_age_of_newest(errors, now),
        signatures=_signatures(records, now),
        loggers=_loggers(records),
        newest=[_message(record, now) for record in notable[-_NEWEST_MESSAGES:]],
        last_burst=[_message(record, now) for record in _last_burst(errors)],
        messages=messages.group(_occurrence(record, now) for record in with_minions if _is_notable(record) or _is_routing_record(record)),
    )


def own_records(log: logs.Log) -> list[logs.Record]:
    """The dated records of the agent's main process, oldest first."""
    dated = [record for record in _without_minions(log["records"]) if record["time_s"] is not None]
    return sorted(dated, key=lambda record: record["time_s"] or 0)


def minions_errors_before(log: logs.Log, last: logs.Record) -> list[Message]:
    """The errors in minions.log in the minute up to a record, followed by that record."""
    end_s = last["time_s"] or 0
    errors = [record for record in log["records"] if _is_of_minions(record) and record["level"] in ERROR_LEVELS]
    recent = [error for error in errors if 0 <= end_s - (error["time_s"] or 0) <= BURST_S]
    return [_message(record, log["now_s"]) for record in (*_last_burst(recent), last)]


def _reaches_back_s(log: logs.Log) -> float | None:
    """The period that all log files cover, or None if they were read from the start. Falls back to a file's oldest record."""
    now = log["now_s"]
    partly_read = {file: since for file, since in log["since_s"].items() if not _is_console_copy(file, log)}
    if now is None or not partly_read:
        return None
    oldest_by_file: dict[str | None, float] = {}
    for record in log["records"]:
        if record["time_s"] is not None:
            oldest_by_file.setdefault(record["file"], record["time_s"])
    beginnings = [oldest_by_file.get(file, now) if since is None else since for file, since in partly_read.items()]
    return round(max(0.0, now - max(beginnings)), 3)


def _is_console_copy(file: str, log: logs.Log) -> bool:
    """Whether this is Tomcat's console and the API's log was read too. The console repeats that log, but fills much faster."""
    return file.endswith("/catalina.out") and any(other.endswith("/midonet-api.log") for other in log["files"])


def _relevant_records(log: logs.Log, skip_event_logs: bool) -> list[logs.Record]:
    records = [record for record in _without_copies(log["records"]) if not record["benign"]]
    if not skip_event_logs:
        return records
    event_logs = {file for file in log["files"] if EVENT_LOG in file}
    return [record for record in records if record["file"] not in event_logs]


def _without_minions(records: list[logs.Record]) -> list[logs.Record]:
    return [record for record in records if not _is_of_minions(record)]


def _is_of_minions(record: logs.Record) -> bool:
    return (record["file"] or "").endswith(_MINIONS_LOG)


def _without_copies(records: list[logs.Record]) -> list[logs.Record]:
    """Drop records that another file already has: Tomcat's catalina.out repeats the API's log."""
    first_files: dict[tuple[Any, ...], str | None] = {}
    originals = []
    for record in records:
        content = (record["time_s"], record["level"], record["message"])
        first_file = first_files.setdefault(content, record["file"])
        if record["file"] == first_file:
            originals.append(record)
    return originals


def _is_notable(record: logs.Record) -> bool:
    return record["level"] in _PROBLEM_LEVELS or record["signature"] is not None


def _is_routing_record(record: logs.Record) -> bool:
    """Whether it is from a routing daemon's log, of which the collector keeps only the lines that sound like trouble."""
    return record["level"] is None and (record["logger"] or "").isupper()


def _occurrence(record: logs.Record, now: int | None) -> messages.Occurrence:
    age = age_s(record["time_s"], now)
    return messages.Occurrence(
        age, record["level"], record["signature"], record["message"], record["stack"], record["thread"], _is_of_minions(record)
    )


def _last_burst(errors: list[logs.Record]) -> list[logs.Record]:
    """The first few distinct errors in the minute up to the last error, oldest first."""
    dated = sorted((error for error in errors if error["time_s"] is not None), key=lambda error: error["time_s"] or 0)
    first_by_message: dict[str, logs.Record] = {}
    for error in dated:
        if (dated[-1]["time_s"] or 0) - (error["time_s"] or 0) <= BURST_S:
            first_by_message.setdefault(error["message"], error)
    return list(first_by_message.values())[:_NEWEST_MESSAGES]


def _count_last_hour(records: list[logs.Record], now: int | None) -> int:
    return sum(is_in_last_hour(record["time_s"], now) for record in records)


def _age_of_newest(records: list[logs.Record], now: int | None) -> float | None:
    ages = [age_s(record["time_s"], now) for record in records]
    return min((age for age in ages if age is not None), default=None)


def _signatures(records: list[logs.Record], now: int | None) -> list[Signature]:
    """Known messages by ID, with how often and how long ago."""
    occurrences: dict[str, list[logs.Record]] = {}
    for record in records:
        if record["signature"] is not None:
            occurrences.setdefault(record["signature"], []).append(record)
    return [_signature(name, occurrences[name], now) for name in sorted(occurrences)]


def _signature(name: str, occurrences: list[logs.Record], now: int | None) -> Signature:
    last = occurrences[-1]
    last_dated = next((record for record in reversed(occurrences) if record["time_s"] is not None), last)
    return Signature(
        signature=name,
        count=len(occurrences),
        last=last_dated["time_s"],
        age_s=age_s(last_dated["time_s"], now),
        message=first_line(last["message"]),
    )


def _loggers(records: list[logs.Record]) -> list[Logger]:
    """Loggers with errors or warnings, most errors first."""
    loggers: dict[str, Logger] = {}
    for record in records:
        if record["level"] not in _PROBLEM_LEVELS:
            continue
        name = record["logger"] or ""
        logger = loggers.setdefault(name, Logger(logger=name, errors=0, warnings=0))
        if record["level"] in ERROR_LEVELS:
            logger["errors"] += 1
        else:
            logger["warnings"] += 1
    busiest_first = sorted(loggers.values(), key=lambda logger: (-logger["errors"], -logger["warnings"], logger["logger"]))
    return busiest_first[:_BUSIEST_LOGGERS]


def _message(record: logs.Record, now: int | None) -> Message:
    return Message(
        file=record["file"],
        age_s=age_s(record["time_s"], now),
        level=record["level"],
        logger=record["logger"],
        message=first_line(record["message"]),
        signature=record["signature"],
        exception=first_line(innermost_exception(record["stack"]), _MAX_STACK_LINE_LENGTH),
        stack=[first_line(line, _MAX_STACK_LINE_LENGTH) for line in record["stack"]],
    )
