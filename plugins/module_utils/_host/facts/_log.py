# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Log summaries, with the same structure for every service."""

from __future__ import annotations

from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import logs
from . import _shared
from ._context import Evidence, first_line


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
    stack: Annotated[list[str], "The first lines of its stack trace."]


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
    errors_last_hour: Annotated[
        int | None,
        "Errors in the last hour (count); null if the end of the log is missing.",
    ]
    warnings_last_hour: Annotated[int | None, "Warnings in the last hour (count); null if the end of the log is missing."]
    last_error_age_s: Annotated[float | None, "Age of the newest error, in seconds; null if there is none."]
    signatures: Annotated[list[Signature], "Known messages by ID."]
    loggers: Annotated[list[Logger], "Up to 20 loggers with errors or warnings, most errors first."]
    newest: Annotated[list[Message], "The last five errors, warnings and known messages, newest last."]


HOUR_S = 3600
# Printed by the collector's log_records when none of the files exists.
NONE_THERE = "no log:"
_NEWEST = 5
_WHILE_READING_S = 60
_ERRORS = ("error", "fatal")


def read(evidence: Evidence, item: str) -> Optional[logs.Log]:
    """A command's log records, or None if no log was readable. Any unreadable log is noted as a gap."""
    log = evidence.read_optional(item, _shared.parse_logs, accept=None)
    output = evidence.output(item)
    complaint = first_line(output.stderr) if output is not None else ""
    if log is not None and complaint:
        evidence.note_missing(f"{item}: {complaint}")
    back = reaches_back_s(log) if log is not None else None
    if back is not None and back < HOUR_S:
        evidence.note_missing(f"{item} covers only the last {back / 60:.0f} minutes")
    return None if log is not None and complaint and not log["records"] and not log["files"] else log


def saw_all(evidence: Evidence, item: str) -> bool:
    """Whether the command saw every log, so that an unlisted one does not exist."""
    output = evidence.output(item)
    complaint = first_line(output.stderr) if output is not None else ""
    return output is not None and (not complaint or complaint.startswith(NONE_THERE)) and not cut(evidence, item)


def reaches_back_s(log: logs.Log) -> Optional[float]:
    """The period that all log files cover, or None if they were read from the start. Falls back to a file's oldest record."""
    now = log["now_s"]
    if now is None or not log["since_s"]:
        return None
    oldest = {one["file"]: one["time_s"] for one in reversed(log["records"]) if one["time_s"] is not None}
    begins = [oldest.get(file, now) if since is None else since for file, since in log["since_s"].items()]
    return round(max(0.0, now - max(one for one in begins if one is not None)), 3)


def cut(evidence: Evidence, item: str) -> bool:
    """Whether the newest records are missing, because the command or its last line was cut short."""
    output = evidence.output(item)
    said = (output.stdout or "") if output is not None else ""
    return evidence.ended_early(item) or not said.endswith("\n")


def asked(evidence: Evidence, item: str) -> bool:
    """Whether the command was run. Older records lack newer commands, and that is not a gap."""
    if evidence.output(item) is not None:
        return True
    evidence.items.remove(item)
    return False


def build(evidence: Evidence, item: str, leave_out: Tuple[str, ...] = ()) -> Optional[Dict[str, Any]]:
    """read() and summary() in one."""
    return summary(read(evidence, item), leave_out, cut(evidence, item))


def summary(log: Optional[logs.Log], leave_out: Tuple[str, ...] = (), is_cut: bool = False) -> Optional[Dict[str, Any]]:
    """Counts, known messages, the busiest loggers, and the newest errors and warnings.

    leave_out   skip files with these words in their names (the event logs)
    is_cut      the end is missing: the hourly counts are unknown
    """
    if log is None:
        return None
    now = log["now_s"]
    counted = now is not None and not is_cut
    left_out = {file for file in log["files"] for word in leave_out if word in file}
    records = [one for one in _once(log["records"]) if not one["benign"] and one["file"] not in left_out]
    levels = [one["level"] for one in records]
    recent = [one["level"] for one in records if now is not None and one["time_s"] is not None and now - one["time_s"] <= HOUR_S]
    error_ages = [_age(record, now) for record in records if record["level"] in _ERRORS]
    return {
        "files": log["files"],
        "reaches_back_s": reaches_back_s(log),
        "errors": sum(map(levels.count, _ERRORS)),
        "warnings": levels.count("warn"),
        "errors_last_hour": sum(map(recent.count, _ERRORS)) if counted else None,
        "warnings_last_hour": recent.count("warn") if counted else None,
        "last_error_age_s": min((age for age in error_ages if age is not None), default=None),
        "signatures": signatures(records, now),
        "loggers": _loggers(records),
        "newest": [_record(one, now) for one in list(filter(_is_bad, records))[-_NEWEST:]],
    }


def signatures(records: List[logs.Record], now: Optional[int]) -> List[Dict[str, Any]]:
    """Known messages by ID, with how often and how long ago."""
    found: Dict[str, List[logs.Record]] = {}
    for record in records:
        if record["signature"] is not None:
            found.setdefault(record["signature"], []).append(record)
    entries = []
    for name, same in sorted(found.items()):
        last = ([one for one in same if one["time_s"] is not None] or same)[-1]
        message = first_line(same[-1]["message"])
        entries.append({"signature": name, "count": len(same), "last": last["time_s"], "age_s": _age(last, now), "message": message})
    return entries


def _once(records: List[logs.Record]) -> List[logs.Record]:
    """Drop records that another file already has: Tomcat's catalina.out repeats the API's log."""
    told: Dict[Any, Optional[str]] = {}
    return [one for one in records if told.setdefault((one["time_s"], one["level"], one["message"]), one["file"]) == one["file"]]


def _is_bad(record: logs.Record) -> bool:
    return record["level"] in _ERRORS or record["level"] == "warn" or record["signature"] is not None


def _age(record: logs.Record, now: Optional[int]) -> Optional[float]:
    if now is None or record["time_s"] is None:
        return None
    age = round(now - record["time_s"], 3)
    # The clock was read before the log, so an entry can appear to be slightly in the future.
    return 0.0 if -_WHILE_READING_S < age < 0 else age


def _loggers(records: List[logs.Record]) -> List[Dict[str, Any]]:
    """Loggers with errors or warnings, most errors first."""
    found: Dict[str, Dict[str, Any]] = {}
    for record in records:
        if record["level"] not in (*_ERRORS, "warn"):
            continue
        name = record["logger"] or ""
        entry = found.setdefault(name, {"logger": name, "errors": 0, "warnings": 0})
        entry["errors" if record["level"] in _ERRORS else "warnings"] += 1
    return sorted(found.values(), key=lambda entry: (-entry["errors"], -entry["warnings"], entry["logger"]))[:20]


def _record(record: logs.Record, now: Optional[int]) -> Dict[str, Any]:
    return {
        "file": record["file"],
        "age_s": _age(record, now),
        "level": record["level"],
        "logger": record["logger"],
        "message": first_line(record["message"]),
        "signature": record["signature"],
        "stack": [first_line(line) for line in record["stack"]],
    }
