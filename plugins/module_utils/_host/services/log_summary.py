# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise a service's logs as facts, with the same structure for every service."""

from __future__ import annotations

from typing import Any, TypedDict

from ..agent.files import log_ages
from ..annotated import Annotated
from ..evidence import Evidence, age_s, first_line
from . import log_times, logs, messages
from .messages import innermost_exception


class Signature(TypedDict):
    """The occurrences of one known message."""

    signature: Annotated[str, "ID of a known message."]
    count: Annotated[int, "Occurrences in the part of the log that was read (count)."]
    last: Annotated[float | None, "When it was last logged, in seconds since 1970-01-01 UTC."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    message: Annotated[str, "The last such message, limited to 160 characters."]


class Logger(TypedDict):
    """The error and warning counts of one logger."""

    logger: Annotated[str, "Logger name; empty if the log has none."]
    errors: Annotated[int, "Entries at ERROR or above (count)."]
    warnings: Annotated[int, "Entries at WARN (count)."]


class Message(TypedDict):
    """One log entry."""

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
    unread_files: Annotated[list[str], "Those of them whose format is unknown."]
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
    messages: Annotated[list[messages.MessageGroup], "Known messages, and the last hour's warnings and errors, grouped by message."]


HOUR_S = 3600
# Errors this close to the last one belong to the same failure.
BURST_S = 60
# The suffix of the files in which the agent and the API log their starts and their NSDB sessions.
EVENT_LOG = ".event.log"

# From 5.2 on, the agent runs flow state and the binding API in a second process. Most of its errors do not stop the agent.
_MINIONS_LOG = "/minions.log"
# Printed by the collector's log_records when none of the files exists.
_NO_LOG = "no log:"
ERROR_LEVELS = ("error", "fatal")
_PROBLEM_LEVELS = (*ERROR_LEVELS, "warn")
_MAX_LISTED_MESSAGES = 5
_BUSIEST_LOGGERS = 20
_MAX_STACK_LINE_LENGTH = 300


def build(evidence: Evidence, command_id: str) -> Log | None:
    """Summarise the logs that an optional command printed, or return None if it was not collected or no log was readable."""
    if not evidence.was_collected(command_id):
        return None
    log = read(evidence, command_id)
    if log is None:
        return None
    return summarise(log, end_is_missing=lacks_end(evidence, command_id))


def read(evidence: Evidence, command_id: str) -> logs.Log | None:
    """Parse the logs that a command printed and correct their time zones, or return None if no log was readable.

    The facts are marked as incomplete if a log could not be read, or if the collected part covers less than an hour.
    """
    log = evidence.read_optional(command_id, logs.parse, accept=None)
    if log is None:
        return None
    log = log_times.correct(log, log_ages(evidence))
    evidence.note_error_line(command_id)
    covered_s = _covered_period_s(log)
    if covered_s is not None and covered_s < HOUR_S:
        evidence.note_gap(f"{command_id} covers only the last {covered_s / 60:.0f} minutes", command_id)
    is_empty = not log["records"] and not log["files"]
    if is_empty and evidence.error_line(command_id):
        return None
    return log


def saw_every_file(evidence: Evidence, command_id: str) -> bool:
    """Return whether the command printed every existing log, so that a log missing from its output does not exist.

    The collector's error "no log: ..." only means that none of the files exists, so it does not count as a failure.
    """
    error = evidence.error_line(command_id)
    if error and not error.startswith(_NO_LOG):
        return False
    return not lacks_end(evidence, command_id)


def lacks_end(evidence: Evidence, command_id: str) -> bool:
    """Return whether the newest log records are missing, because the command was stopped or its output was truncated."""
    ends_with_line_break = evidence.stdout(command_id).endswith("\n")
    return evidence.ended_early(command_id) or not ends_with_line_break


def has_event_log(log: logs.Log) -> bool:
    """Return whether the files include an event log, in which the agent or the API logs its starts and NSDB sessions."""
    return any(file.endswith(EVENT_LOG) for file in log["files"])


def is_in_last_hour(time_s: float | None, now_s: float | None) -> bool:
    """Return whether an epoch time is at most an hour before `now_s`; False if either time is unknown."""
    return time_s is not None and now_s is not None and now_s - time_s <= HOUR_S


def summarise(log: logs.Log, end_is_missing: bool, skip_event_logs: bool = False) -> Log:
    """Summarise parsed logs: counts, known messages, the busiest loggers, and the newest errors and warnings.

    Harmless and duplicate records are not counted. Records of the agent's second process (minions) are only counted in `messages`.

    Args:
        end_is_missing: The newest records were cut off, so the counts for the last hour are unknown.
        skip_event_logs: Leave out the records of *.event.log files.
    """
    now_s = log["now_s"]
    with_minions = _relevant_records(log, skip_event_logs)
    records = oldest_first(_without_minions(with_minions))
    errors = [record for record in records if record["level"] in ERROR_LEVELS]
    warnings = [record for record in records if record["level"] == "warn"]
    notable = [record for record in records if _is_notable(record)]
    can_count_last_hour = now_s is not None and not end_is_missing
    return Log(
        files=log["files"],
        unread_files=log["unread_files"],
        reaches_back_s=_covered_period_s(log),
        errors=len(errors),
        warnings=len(warnings),
        errors_last_hour=_count_last_hour(errors, now_s) if can_count_last_hour else None,
        warnings_last_hour=_count_last_hour(warnings, now_s) if can_count_last_hour else None,
        last_entry_age_s=_age_of_newest(log["records"], now_s),
        last_error_age_s=_age_of_newest(errors, now_s),
        signatures=_summarise_known_messages(records, now_s),
        loggers=_busiest_loggers(records),
        newest=[_to_message(record, now_s) for record in notable[-_MAX_LISTED_MESSAGES:]],
        last_burst=[_to_message(record, now_s) for record in _last_burst(errors)],
        messages=_group_messages(with_minions, now_s),
    )


def oldest_first(records: list[logs.Record]) -> list[logs.Record]:
    """Sort the records of several log files by time. A record without a timestamp stays after the one that precedes it."""
    timed = []
    time_s = 0.0
    for record in records:
        time_s = record["time_s"] or time_s
        timed.append((time_s, record))
    return [record for _time_s, record in sorted(timed, key=lambda pair: pair[0])]


def main_process_records(log: logs.Log) -> list[logs.Record]:
    """Return the log records of the agent's main process that have a timestamp, oldest first."""
    dated = [record for record in _without_minions(log["records"]) if record["time_s"] is not None]
    return sorted(dated, key=lambda record: record["time_s"] or 0)


def minions_errors_before(log: logs.Log, final_record: logs.Record) -> list[Message]:
    """Return the errors that the agent's second process (minions) logged in the minute up to `final_record`.

    The list has the first five distinct errors, oldest first, and ends with `final_record` itself.
    """
    end_s = final_record["time_s"] or 0
    errors = [record for record in log["records"] if _is_minions_record(record) and record["level"] in ERROR_LEVELS]
    recent = [error for error in errors if 0 <= end_s - (error["time_s"] or 0) <= BURST_S]
    return [_to_message(record, log["now_s"]) for record in (*_last_burst(recent), final_record)]


def _covered_period_s(log: logs.Log) -> float | None:
    """Return how many seconds back the collected records are complete in every log file.

    Only the end of a large file is collected, so the file whose collected part starts latest decides. If the collector did not report that
    start, the file's oldest record is used. The result is None if every file was read in full or the host's clock is unknown.
    """
    now_s = log["now_s"]
    # "since_s" lists only the files that were read in part, each with the time at which that part starts.
    partly_read = {file: since for file, since in log["since_s"].items() if not _is_console_copy(file, log)}
    if now_s is None or not partly_read:
        return None
    oldest_by_file: dict[str | None, float] = {}
    for record in log["records"]:
        if record["time_s"] is not None:
            oldest_by_file.setdefault(record["file"], record["time_s"])
    start_times_s = [oldest_by_file.get(file, now_s) if since_s is None else since_s for file, since_s in partly_read.items()]
    latest_start_s = max(start_times_s)
    return round(max(0.0, now_s - latest_start_s), 3)


def _is_console_copy(file: str, log: logs.Log) -> bool:
    """Return whether a file is Tomcat's console log and the API's own log was collected too.

    The console repeats the API's log but fills much faster, so it should not limit the period that counts as covered.
    """
    return file.endswith("/catalina.out") and any(other.endswith("/midonet-api.log") for other in log["files"])


def _relevant_records(log: logs.Log, skip_event_logs: bool) -> list[logs.Record]:
    """Return the log's records without duplicates, known harmless messages and, optionally, those from event logs."""
    records = [record for record in _without_duplicates(log["records"]) if not record["benign"]]
    if not skip_event_logs:
        return records
    event_logs = {file for file in log["files"] if EVENT_LOG in file}
    return [record for record in records if record["file"] not in event_logs]


def _without_minions(records: list[logs.Record]) -> list[logs.Record]:
    """Drop the log records of the agent's second process (minions), most of whose errors do not stop the agent."""
    return [record for record in records if not _is_minions_record(record)]


def _is_minions_record(record: logs.Record) -> bool:
    """Return whether a record is from minions.log, the log of the agent's second process in MidoNet 5.2 and later."""
    return (record["file"] or "").endswith(_MINIONS_LOG)


def _without_duplicates(records: list[logs.Record]) -> list[logs.Record]:
    """Drop records that an earlier file already has, because Tomcat's catalina.out repeats the API's log.

    Repeats within the file that has the record first are kept.
    """
    first_files: dict[tuple[Any, ...], str | None] = {}
    originals = []
    for record in records:
        content = (record["time_s"], record["level"], record["message"])
        first_file = first_files.setdefault(content, record["file"])
        if record["file"] == first_file:
            originals.append(record)
    return originals


def _group_messages(records: list[logs.Record], now_s: int | None) -> list[messages.MessageGroup]:
    """Group the warnings, errors, known messages and routing daemon records by message."""
    selected = [record for record in records if _is_notable(record) or _is_routing_record(record)]
    return messages.group(_to_occurrence(record, now_s) for record in selected)


def _is_notable(record: logs.Record) -> bool:
    """Return whether a log record is a warning, an error or a known message."""
    return record["level"] in _PROBLEM_LEVELS or record["signature"] is not None


def _is_routing_record(record: logs.Record) -> bool:
    """Return whether a record is from a routing daemon, which logs no level and has an upper-case logger such as "BGP".

    Such records always matter, because the collector only keeps the lines of these logs that suggest a problem.
    """
    return record["level"] is None and (record["logger"] or "").isupper()


def _to_occurrence(record: logs.Record, now_s: int | None) -> messages.Occurrence:
    """Convert a log record to the input of messages.group(), which has an age instead of a timestamp."""
    return messages.Occurrence(
        age_s=age_s(record["time_s"], now_s),
        level=record["level"],
        signature=record["signature"],
        message=record["message"],
        stack=record["stack"],
        thread=record["thread"],
        of_minions=_is_minions_record(record),
    )


def _last_burst(errors: list[logs.Record]) -> list[logs.Record]:
    """Return the first five distinct errors in the minute up to the last error, oldest first.

    Errors this close together belong to the same failure. Errors without a timestamp are ignored.
    """
    dated = sorted((error for error in errors if error["time_s"] is not None), key=lambda error: error["time_s"] or 0)
    first_by_message: dict[str, logs.Record] = {}
    for error in dated:
        seconds_before_last = (dated[-1]["time_s"] or 0) - (error["time_s"] or 0)
        if seconds_before_last <= BURST_S:
            first_by_message.setdefault(error["message"], error)
    return list(first_by_message.values())[:_MAX_LISTED_MESSAGES]


def _count_last_hour(records: list[logs.Record], now_s: int | None) -> int:
    return sum(is_in_last_hour(record["time_s"], now_s) for record in records)


def _age_of_newest(records: list[logs.Record], now_s: int | None) -> float | None:
    """Return the age of the newest log record in seconds, or None if no record's age is known."""
    ages = [age_s(record["time_s"], now_s) for record in records]
    return min((age for age in ages if age is not None), default=None)


def _summarise_known_messages(records: list[logs.Record], now_s: int | None) -> list[Signature]:
    """Group the records of known messages by their ID (signature), and return a summary of each group, sorted by ID."""
    occurrences: dict[str, list[logs.Record]] = {}
    for record in records:
        if record["signature"] is not None:
            occurrences.setdefault(record["signature"], []).append(record)
    return [_summarise_known_message(name, occurrences[name], now_s) for name in sorted(occurrences)]


def _summarise_known_message(name: str, occurrences: list[logs.Record], now_s: int | None) -> Signature:
    """Summarise the records of one known message: their count, the last text and the last known time.

    Args:
        name: The ID (signature) of the known message.
        occurrences: At least one record, oldest first.
    """
    last = occurrences[-1]
    dated = [record for record in occurrences if record["time_s"] is not None]
    last_dated = dated[-1] if dated else last
    return Signature(
        signature=name,
        count=len(occurrences),
        last=last_dated["time_s"],
        age_s=age_s(last_dated["time_s"], now_s),
        message=first_line(last["message"]),
    )


def _busiest_loggers(records: list[logs.Record]) -> list[Logger]:
    """Count the errors and warnings of each logger, and return up to 20 loggers, most errors first."""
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


def _to_message(record: logs.Record, now_s: int | None) -> Message:
    """Convert a log record to its form in the facts, with its age, its innermost exception and shortened texts."""
    return Message(
        file=record["file"],
        age_s=age_s(record["time_s"], now_s),
        level=record["level"],
        logger=record["logger"],
        message=first_line(record["message"]),
        signature=record["signature"],
        exception=first_line(innermost_exception(record["stack"]), _MAX_STACK_LINE_LENGTH),
        stack=[first_line(line, _MAX_STACK_LINE_LENGTH) for line in record["stack"]],
    )
