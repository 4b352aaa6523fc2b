# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse any log of a MidoNet cloud into records with a level, time, logger, message and stack trace.

    1795353042 2026-11-22 22:10:42 +0900
    ### /var/log/zookeeper/zookeeper.log
    2026-11-22 22:01:07,123 [myid:1] - WARN  [QuorumPeer[myid=1]:QuorumCnxManager@382] - Cannot open channel to 3 at …
    ### /var/log/cassandra/system.log from 2026-11-22 21:40:12
    ERROR [MutationStage-2] 2026-11-22 22:01:07,123 CassandraDaemon.java:199 - Exception in thread …

The first line is the host's clock, which logtime.py needs to convert times. A line that does not start a record, such as a stack
frame, belongs to the previous one. A partly read file states the time it covers. The file name identifies the program and its table of
known messages. Custom layouts work if each record starts with a time or a level.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Literal, TypedDict

from ..parsing import logtime
from ..parsing.lines import Line, Scan
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed
from . import signatures
from .messages import innermost_exception


class Record(TypedDict):
    """One log entry. Its level is trace, debug, info, warn, error or fatal, or None in a log without levels, such as bgpd's."""

    file: str | None
    time_s: float | None  # seconds since the epoch; None when the host's clock is not known
    level: str | None
    thread: str | None
    logger: str | None
    message: str
    signature: str | None  # the ID of a known message
    benign: bool  # the message is known to be harmless
    stack: list[str]  # the first lines of the stack trace, and its last "Caused by" if that comes later


class Log(TypedDict):
    """The records of all log files that one command printed."""

    now_s: int | None  # the host's clock when the logs were collected, in epoch seconds
    utc_offset_s: int  # the host's local time minus UTC
    max_age_s: int | None  # the option midonet_log_age_s: older records are ignored
    files: list[str]  # the paths in the file headers
    since_s: dict[str, float | None]  # for each partly read file, the time from which its records are complete; None if not reported
    # The evidence for each file's time zone. "last_write" means that the zone was measured, "layout" that the line format suggests UTC.
    # Unless the zone was measured, times are parsed in the host's zone, and log_times.py corrects them.
    zone_from: dict[str, Literal["last_write", "layout"]]
    records: list[Record]
    unread_files: list[str]  # the files that have lines, none of which starts a record


_DATE = r"[0-9]{4}[-./][0-9]{2}[-./][0-9]{2}[ T][0-9]{2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]{1,6})?"
_LEVEL = r"(?P<level>TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|SEVERE|FINE|CONFIG)"
_THREAD = r"\[(?P<thread>[^\n]{0,200}?)\]"
# The first matching layout wins.
_LAYOUTS = tuple(
    re.compile(pattern)
    for pattern in (
        # midolman.log, minions.log: 2015.07.23 10:12:13.123 WARN  [main] connection -  message; mm-trace.log without thread and logger
        rf"(?P<time>{_DATE}) {_LEVEL} {{1,2}}{_THREAD} (?P<logger>\S{{1,200}}) - +(?P<message>.*)",
        # Cassandra 5.x with the date first: … [main] StartupChecks.java:262 - message, and midonet-cluster.log without the dash
        rf"(?P<time>{_DATE}) {_LEVEL} {{1,2}}{_THREAD} (?P<logger>\S{{1,200}}) +(?P<message>.*)",
        # ZooKeeper: 2015-07-23 10:12:13,123 [myid:1] - WARN  [thread:Class@12] - message; 3.3 and 3.4 without [myid]
        rf"(?P<time>{_DATE}) (?:\[myid:[^\]\n]{{0,20}}\] )?- {_LEVEL} {{1,2}}"
        r"\[(?P<thread>[^\n]{0,300}?):(?P<logger>[\w.$]{1,200}@[0-9]{1,6})\] - (?P<message>.*)",
        # ZooKeeper without the class. With logback (3.8 and newer), "[main:o.a.z.s.Class@12] - message" matches the layout above.
        rf"(?P<time>{_DATE}) (?:\[myid:[^\]\n]{{0,20}}\] )?- {_LEVEL} {{1,2}}{_THREAD} - (?P<message>.*)",
        # Cassandra: INFO  [main] 2015-07-23 10:12:13,123 CassandraDaemon.java:199 - message (2.x: Class.java (line 199) message)
        rf"{_LEVEL} {{1,2}}{_THREAD} (?P<time>{_DATE})"
        r" (?P<logger>[\w$]{1,100}\.java(?::[0-9]{1,6}| \(line [0-9]{1,6}\))) (?:- )?(?P<message>.*)",
        # catalina.out of Tomcat 8.5 and newer: 23-Jul-2015 10:12:13.123 WARNING [main] org.Class.method message
        rf"(?P<day>[0-9]{{2}})-(?P<month>[A-Z][a-z]{{2}})-(?P<year>[0-9]{{4}}) (?P<clock>[0-9:]{{8}}(?:\.[0-9]{{3}})?)"
        rf" {_LEVEL} {_THREAD} (?P<logger>\S{{1,300}}) (?P<message>.*)",
        # midonet-api.log of 2015.06: 2015.07.23 10:12:13.123 ERROR Class -  message; event logs: … HOST WARN  full.logger - message
        rf"(?P<time>{_DATE}) {_LEVEL} {{1,2}}(?P<logger>[\w.$-]{{1,200}}) - +(?P<message>.*)",
        rf"(?P<time>{_DATE}) (?P<host>[\w.-]{{1,255}}) {_LEVEL} {{1,2}}(?P<logger>[\w.$-]{{1,200}}) - +(?P<message>.*)",
        rf"(?P<time>{_DATE}) {_LEVEL} {{1,2}}(?P<message>.*)",
        # bgpd: 2015/07/23 10:12:13 BGP: message, and FRR's [M59KS-A3ZXZ] before the message
        rf"(?P<time>{_DATE}) (?P<logger>[A-Z][A-Z0-9]{{1,15}}): "
        r"(?:\[[A-Z0-9]{5}-[A-Z0-9]{5}\](?:\[EC [0-9]{1,12}\])? )?(?P<message>.*)",
        # metrics logs have no level
        rf"(?P<time>{_DATE}) (?P<host>[\w.-]{{1,255}}) - (?P<message>.*)",
    )
)
# catalina.out of Tomcat 6 and 7: the time and the class on one line, the level and the message on the next.
_OLD_TOMCAT = re.compile(
    r"(?P<time>[A-Z][a-z]{2} [0-9]{1,2}, [0-9]{4} [0-9]{1,2}:[0-9]{2}:[0-9]{2} [AP]M) (?P<logger>\S{1,300}(?: \S{1,200})?)"
)
_OLD_TOMCAT_MESSAGE = re.compile(rf"{_LEVEL}: (?P<message>.*)")
_LOG4J_INTERNAL = re.compile(r"log4j:(?P<level>WARN|ERROR) (?P<message>.*)")
# In any other layout, a record begins with a time or a level and has a level near its start. The collector uses the same rule.
_RECORD_START = re.compile(r" ?\[?(?:[0-9]{2}|INFO |WARN |ERROR|FATAL|DEBUG|TRACE|[A-Z][a-z]{2} [ 0-9][0-9] [0-9]{2}:)")
_HAS_LEVEL = re.compile(r"(?:^|(?<=[ :\[|]))(?P<level>TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|SEVERE)(?=[\] :|])")
_HAS_TIME = re.compile(
    rf"(?P<time>{_DATE})|(?P<short>(?:[A-Z][a-z]{{2}} [ 0-9][0-9] )?[0-9]{{2}}:[0-9]{{2}}:[0-9]{{2}})(?:[.,][0-9]{{1,6}})?"
)
_MAX_PREFIX_LENGTH = 90
_COMMON_TIMESTAMP = re.compile(r"[0-9]{4}[-.][0-9]{2}[-.][0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2}[.,][0-9]{3} ")
_FILE = re.compile(rf"### (/\S{{1,400}})(?: from (?:(?P<since>{_DATE})|\?))?")
_MAX_AGE = re.compile(r"### last ([0-9]{1,9}) seconds")
# Cassandra's pattern with a "T" in the date also sets the zone to UTC.
_UTC_LAYOUT = re.compile(rf"{_LEVEL} {{1,2}}{_THREAD} [0-9-]{{10}}T[0-9:,]{{12}} ")
_LEVELS = {"WARNING": "warn", "SEVERE": "error", "FINE": "debug", "CONFIG": "info"}
_OLD_TOMCAT_TIME = re.compile(r"([A-Z][a-z]{2}) ([0-9]{1,2}), ([0-9]{4}) ([0-9]{1,2}):([0-9:]{5}) ([AP]M)")
_MAX_MESSAGE_LENGTH = 500
_MAX_STACK_LINE_LENGTH = 300
_MAX_STACK_LINES = 5


def _known_messages_of_roles(*roles: str) -> tuple[signatures.Signature, ...]:
    """Return the known log messages that these roles define, in the order in which they are tried.

    The messages of the OS and the JVM (role "underlay") always come first, because they are more specific than the text that a service
    wraps around them.
    """
    known_messages: list[signatures.Signature] = []
    for role in ("underlay", *roles):
        known_messages.extend(signatures.SIGNATURES[role])
    return tuple(known_messages)


# The known messages for a log, by a word in its path. The first match wins.
_CATALOGUES = {
    "zookeeper": _known_messages_of_roles("zookeeper"),
    "cassandra": _known_messages_of_roles("cassandra"),
    "bgpd": _known_messages_of_roles("bgp"),
    "quagga": _known_messages_of_roles("bgp"),
    "frr": _known_messages_of_roles("bgp"),
    "midolman": _known_messages_of_roles("agent"),
}
_DEFAULT_CATALOGUE = _known_messages_of_roles("api", "agent", "zookeeper", "cassandra")


@memoised
def parse(text: str) -> Parsed[Log]:
    """Parse the host's clock and one or more logs into records, and identify the known messages among them.

    A truncated last line is reported as unparsed, but its record is kept if the line gets as far as the message.
    """
    scan = Scan(text)
    clock, body = logtime.split_clock(text)
    reader = _Reader(clock)
    for line in body:
        recognised = reader.read(line)
        if (not recognised or not line.terminated) and line.text.strip():
            scan.reject(line)
    if clock is not None and "\n" not in text:
        scan.reject_all()  # even the clock's line is truncated
    log = reader.log
    with_records = {record["file"] for record in log["records"]}
    log["unread_files"] = [file for file in log["unread_files"] if file not in with_records]
    for record in log["records"]:
        record["signature"], record["benign"] = _match_known_message(record["file"] or "", record["message"], *record["stack"])
    return scan.result(log, understood=bool(clock or log["files"] or log["records"]))


class _Reader:
    """A line-by-line parser that adds file headers, records and their continuation lines to `log`."""

    def __init__(self, clock: logtime.HostTime | None) -> None:
        self.log = Log(
            now_s=clock.epoch_s if clock else None,
            utc_offset_s=clock.utc_offset_s if clock else 0,
            max_age_s=None,
            files=[],
            since_s={},
            zone_from={},
            records=[],
            unread_files=[],
        )
        self._host_clock = clock
        self._file_clock = clock  # in the zone of the current file
        self._next_file_clock: logtime.HostTime | None = None  # in the measured zone of the next file
        self._current_file: str | None = None
        self._current_record: Record | None = None  # the record that the next line may continue

    def read(self, line: Line) -> bool:
        """Parse a line as a header, a new record or a continuation of the last record, and return whether it was any of these."""
        text = line.text
        if text.startswith("#") and self._read_header(text):
            return True
        record = _parse_record(text, self._current_file, self._file_clock)
        if record is not None and logtime.is_in_future(record["time_s"], self._file_clock):
            # The file's time zone cannot apply: the record must date from when the logger still used the host's zone.
            record = _parse_record(text, self._current_file, self._host_clock)
        if record is not None:
            self.log["records"].append(record)
            self._current_record = record
            if _UTC_LAYOUT.match(text):
                # This line format suggests that the file is in UTC, which helps to correct its times if its zone was not measured.
                self.log["zone_from"].setdefault(self._current_file or "", "layout")
            return True
        # An unterminated line may be the start of the next record.
        if not line.terminated:
            return False
        if self._current_record is None:
            if text.strip() and self._current_file and self._current_file not in self.log["unread_files"]:
                self.log["unread_files"].append(self._current_file)
            return False
        _continue_record(self._current_record, text)
        return True

    def _read_header(self, line: str) -> bool:
        """Parse a "### ..." line that the collector added, and return False for any other line.

        Such a line gives the next file's last write (which reveals its time zone), the age limit for records, or the next file's path.
        """
        if last_write := logtime.LAST_WRITE.fullmatch(line):
            self._next_file_clock = logtime.measure_zone(last_write, self._host_clock)
        elif max_age := _MAX_AGE.fullmatch(line):
            self.log["max_age_s"] = int(max_age[1])
        elif header := _FILE.fullmatch(line.rstrip()):
            self._start_file(header)
        else:
            return False
        return True

    def _start_file(self, header: re.Match[str]) -> None:
        """Start a new log file at a "### PATH" header, switching to the file's time zone if the preceding header revealed it.

        If only the end of the file was collected, the header is "### PATH from TIME", with "?" for an unknown time.
        """
        path, since = header.groups("")
        if self._next_file_clock:
            self.log["zone_from"][path] = "last_write"
        self._file_clock = self._next_file_clock or self._host_clock
        self._next_file_clock = None
        self._current_file = path
        self._current_record = None
        self.log["files"].append(path)
        if " from " in header[0]:
            self.log["since_s"][path] = logtime.parse_local_time(since, self._file_clock)


def _parse_record(line: str, file: str | None, clock: logtime.HostTime | None) -> Record | None:
    """Parse the first line of a log record, or return None if the line does not start one.

    If the line begins with the most common form of timestamp, the rest of it is parsed through a cache.
    """
    timestamp = _COMMON_TIMESTAMP.match(line)
    if timestamp:
        undated = _parse_after_timestamp(line[timestamp.end() :])
        if undated:
            return {**undated, "file": file, "time_s": logtime.parse_local_time(timestamp[0], clock), "stack": []}
    return _parse_any_layout(line, file, clock)


@memoised
def _parse_after_timestamp(rest: str) -> Record | None:
    """Parse the part of a log line after its timestamp into a record without a time, or return None if it is not one.

    A failing service repeats its messages, so leaving out the timestamp makes the result worth caching. A dummy timestamp lets the usual
    patterns match.
    """
    return _parse_any_layout("2000-01-01 00:00:00.000 " + rest, file=None, clock=None)


def _parse_any_layout(line: str, file: str | None, clock: logtime.HostTime | None) -> Record | None:
    """Parse the first line of a log record in any layout, or return None if the line does not start a record.

    The fields `signature`, `benign` and `stack` depend on the following lines, and are filled in later.
    """
    if line.startswith((" INFO [", " WARN [")):  # Cassandra 2.0 right-aligns levels
        line = line[1:]
    if not line[:1].isalnum() and not line.startswith("["):
        return None
    fields = _known_layout_fields(line) or _unknown_layout_fields(line)
    if fields is None:
        return None
    return Record(
        file=file,
        time_s=_epoch_s(fields, clock),
        level=_normalise_level(fields.get("level")),
        thread=fields.get("thread"),
        logger=fields.get("logger"),
        message=fields.get("message", "").strip()[:_MAX_MESSAGE_LENGTH],
        signature=None,
        benign=False,
        stack=[],
    )


def _known_layout_fields(line: str) -> dict[str, str] | None:
    """Return the fields (time, level, message, ...) of the first known log layout that matches a line, or None."""
    for layout in (*_LAYOUTS, _LOG4J_INTERNAL, _OLD_TOMCAT):
        match = layout.fullmatch(line)
        if match:
            return match.groupdict()
    return None


def _unknown_layout_fields(line: str) -> dict[str, str] | None:
    """Extract the level, time and message from a line in a custom log layout, or return None if it does not start a record.

    A record must begin with a time or a level, and have a level near its start. The message is the text after both.
    """
    if not _RECORD_START.match(line):
        return None
    level = _HAS_LEVEL.search(line, 0, _MAX_PREFIX_LENGTH)
    if level is None:
        return None
    fields = {"level": level.group()}
    message_start = level.end()
    time = _HAS_TIME.search(line, 0, _MAX_PREFIX_LENGTH)
    if time is not None:
        fields.update(time.groupdict(""))
        message_start = max(message_start, time.end())
    elif line.startswith(":", level.end()):
        return None  # "ERROR: ..." without a time is a program's error message, not a log record
    fields["message"] = line[message_start:].lstrip("] :|-")
    return fields


def _epoch_s(fields: dict[str, str], clock: logtime.HostTime | None) -> float | None:
    """Convert the time fields of a log line to epoch seconds, or return None without a valid time or the host's clock.

    Depending on the layout, `fields` has "short" (a timestamp without the year or date), the separate date parts of Tomcat 8.5 and newer,
    or a full timestamp in "time".
    """
    if fields.get("short"):
        return logtime.parse_partial_time(fields["short"], clock)
    if fields.get("month") in logtime.MONTHS:
        month = logtime.month_number(fields["month"])
        return logtime.parse_local_time(f"{fields['year']}-{month:02d}-{fields['day']} {fields['clock']}", clock)
    time = fields.get("time", "")
    return logtime.parse_local_time(_from_old_tomcat_time(time) or time, clock)


def _from_old_tomcat_time(time: str) -> str | None:
    """Convert "Jul 23, 2015 1:12:13 PM" to "2015-07-23 13:12:13"; None for any other text."""
    match = _OLD_TOMCAT_TIME.fullmatch(time)
    if match is None:
        return None
    month, day, year, printed_hour, minute_and_second, am_or_pm = match.groups()
    if month not in logtime.MONTHS:
        return None
    hour = logtime.hour_of_day(int(printed_hour), am_or_pm)
    return f"{year}-{logtime.month_number(month):02d}-{int(day):02d} {hour:02d}:{minute_and_second}"


def _normalise_level(word: str | None) -> str | None:
    """Convert a printed log level to its standard lower-case name, such as "SEVERE" to "error"."""
    return None if word is None else _LEVELS.get(word, word.lower())


def _continue_record(record: Record, line: str) -> None:
    """Add a continuation line to a log record.

    Tomcat 6 and 7 print the level and the message on a record's second line. Any other line is part of the stack trace, of which only the
    first lines and the last "Caused by" are kept.
    """
    stripped = line.strip()
    if not stripped:
        return
    awaits_message = not record["message"] and record["level"] is None
    if awaits_message and (second_line := _OLD_TOMCAT_MESSAGE.fullmatch(line)):
        record["level"] = _normalise_level(second_line["level"])
        record["message"] = second_line["message"].strip()[:_MAX_MESSAGE_LENGTH]
        return
    if len(record["stack"]) < _MAX_STACK_LINES:
        record["stack"].append(stripped[:_MAX_STACK_LINE_LENGTH])
    elif stripped.startswith("Caused by: "):
        record["stack"][_MAX_STACK_LINES:] = [stripped[:_MAX_STACK_LINE_LENGTH]]


@lru_cache(maxsize=512)  # a failing service repeats its messages
def _match_known_message(file: str, message: str, *stack: str) -> tuple[str | None, bool]:
    """Look up a log record among the known messages for its file, and return (message ID, whether it is harmless).

    The first entry whose phrases all occur and whose pattern matches the innermost exception wins. Entries for harmless messages have no
    ID, and give (None, True). An unknown message gives (None, False).
    """
    text = "\n".join([message, *stack])
    exception = innermost_exception(stack, message)
    for name, phrases, exception_pattern in _known_messages_for_file(file):
        if all(phrase in text for phrase in phrases) and re.match(exception_pattern, exception):
            is_harmless = name is None
            return name, is_harmless
    return None, False


def _known_messages_for_file(file: str) -> tuple[signatures.Signature, ...]:
    """Return the known messages of the program named in a log's path, or those of all Java services if it names none."""
    for program, catalogue in _CATALOGUES.items():
        if program in file.lower():
            return catalogue
    return _DEFAULT_CATALOGUE
