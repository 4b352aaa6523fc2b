# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the status of chronyd, ntpd, ntpd-rs and systemd-timesyncd from their command-line clients."""

from __future__ import annotations

import re
from typing import Literal, TypedDict

from ..annotated import Annotated
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed

Daemon = Literal["chrony", "ntpd", "ntpd-rs", "openntpd", "timesyncd"]


class SyncStatus(TypedDict):
    """The clock's synchronisation status according to a time daemon."""

    daemon: Annotated[Daemon | None, "The time daemon that responded; null if none did or it could not be identified."]
    synced: Annotated[
        bool | None,
        "A time daemon has selected a source other than the host's own clock. It may still follow an inaccurate source.",
    ]
    source: Annotated[str | None, "The selected source."]
    stratum: Annotated[int | None, "Hops from a reference clock (count)."]
    offset_s: Annotated[float | None, "Offset from the selected source, in seconds; positive if the host is ahead."]


class ListedSource(TypedDict):
    """A time source as its daemon lists it."""

    name: Annotated[str, "The source's address or name."]
    daemon_state: Annotated[str, "Its state in the daemon's terms, such as chronyd's combined, or ntpq's tally code +."]
    stratum: Annotated[int | None, "Hops from a reference clock (count); 16 means unsynchronised."]
    reach: Annotated[int | None, "Bit mask of the last eight polls; 255 if all were answered."]
    offset_s: Annotated[float | None, "Offset from this source, in seconds; positive if the host is ahead."]


_TRACKING_FIELDS = (
    "Reference ID",
    "Stratum",
    "Ref time (UTC)",
    "System time",
    "Last offset",
    "RMS offset",
    "Frequency",
    "Residual freq",
    "Skew",
    "Root delay",
    "Root dispersion",
    "Update interval",
    "Leap status",
)
_REFERENCE = re.compile(r"([0-9A-Fa-f]{8}|[0-9.]{7,15})\s*(?:\(([^()]*)\))?")
_SYSTEM_TIME = re.compile(r"([0-9]{1,15}(?:\.[0-9]{1,15})?) seconds (fast|slow) of NTP time")
_DECIMAL = re.compile(r"[+-]?[0-9]{1,15}(?:\.[0-9]{1,15})?")
# Reference IDs without a real source: 7F7F0101 is the host's own clock ("local stratum"), and zero means none.
_NO_EXTERNAL_SOURCE_IDS = ("00000000", "7F7F0101", "0.0.0.0", "127.127.1.1")
_TRACKING_CSV_COLUMNS = 14


def parse_chronyc(text: str) -> Parsed[SyncStatus]:
    """Parse chronyd's selected source and clock offset from `chronyc -n tracking`, or from its CSV form (-c).

    Example input:
        Reference ID    : 0A140011 (10.20.0.17)
        Stratum         : 4
        System time     : 0.000002229 seconds fast of NTP time
        Leap status     : Normal
    """
    scan = Scan(text)
    fields: dict[str, str] = {}
    for line, stripped in nonblank(text):
        name, colon, value = stripped.partition(":")
        if line.terminated and colon and name.strip() in _TRACKING_FIELDS:
            fields.setdefault(name.strip(), value.strip())
        elif stripped.count(",") == _TRACKING_CSV_COLUMNS - 1 and not fields:
            fields = _tracking_from_csv(stripped)
        else:
            scan.reject(line)
    reference_id, source = _parse_reference(fields.get("Reference ID", ""))
    tracking = SyncStatus(
        daemon="chrony",
        source=source,
        stratum=maybe_integer(fields.get("Stratum", "")),
        offset_s=_offset_s(fields.get("System time", "")),
        synced=_is_synced(reference_id, fields.get("Leap status")),
    )
    return scan.result(tracking, understood=bool(fields))


def _tracking_from_csv(line: str) -> dict[str, str]:
    """Convert the CSV line of `chronyc -c tracking` to the fields of the normal output. A positive CSV offset means a slow clock."""
    reference_id, source, stratum, _reference_time, offset, *_statistics, leap_status = line.split(",")
    fields = {"Reference ID": f"{reference_id} ({source})", "Stratum": stratum, "Leap status": leap_status}
    if _DECIMAL.fullmatch(offset):
        direction = "fast" if offset.startswith("-") else "slow"
        fields["System time"] = f"{offset.lstrip('+-')} seconds {direction} of NTP time"
    return fields


def _parse_reference(text: str) -> tuple[str | None, str | None]:
    """Split chronyc's "0A140011 (10.20.0.17)" into (reference ID, source name).

    The name is None if it is missing or chronyd follows no external source. Both are None if the text is invalid.
    """
    match = _REFERENCE.fullmatch(text)
    if match is None:
        return None, None
    reference_id = match.group(1).upper()
    if reference_id in _NO_EXTERNAL_SOURCE_IDS:
        return reference_id, None
    return reference_id, match.group(2) or None


def _offset_s(system_time: str) -> float | None:
    """Convert chronyc's "0.5 seconds slow of NTP time" to seconds, positive if the host is ahead, or return None for other text."""
    match = _SYSTEM_TIME.fullmatch(system_time)
    if match is None:
        return None
    seconds = float(match.group(1))
    is_behind = match.group(2) == "slow" and seconds > 0  # zero must not become -0.0
    return -seconds if is_behind else seconds


def _is_synced(reference_id: str | None, leap_status: str | None) -> bool | None:
    """Return whether chronyd is synchronised to an external source, or None if `chronyc tracking` lacks a field needed to decide."""
    if reference_id in _NO_EXTERNAL_SOURCE_IDS:
        return False
    if leap_status is None:
        return None
    if leap_status.lower().startswith("not sync"):
        return False
    return None if reference_id is None else True


_CHRONY_STATES = {"*": "selected", "+": "combined", "-": "not_combined", "x": "falseticker", "~": "variable", "?": "unreachable"}
# chronyc prints one decimal place from ten seconds upwards, and longer durations in minutes, hours, days or years.
_DURATION = r"[0-9]{1,9}(?:[num]?s|\.[0-9]s|[mhdy])"
# A row has two offsets. The first is adjusted for later clock corrections; the one in brackets is the measured value.
_SOURCE_ROW = re.compile(
    r"[\^=#](?P<state>[*+\-x~?]) (?P<name>\S{1,64})\s+(?P<stratum>[0-9]{1,3})\s+-?[0-9]{1,2}\s+(?P<reach>[0-7]{1,3})"
    rf"\s+(?P<age>[0-9]{{1,6}}[mhdy]?|-)\s+[+-]{_DURATION}\[\s*(?P<offset>[+-]?{_DURATION})\]\s*\+/-\s*{_DURATION}"
)
_SOURCE_CSV = re.compile(
    r"[\^=#],(?P<state>[*+\-x~?]),(?P<name>[^,]*),(?P<stratum>[0-9]{1,3}),-?[0-9]{1,2},(?P<reach>[0-7]{1,3})"
    rf",(?P<age>[0-9]{{1,10}}|-),{_DECIMAL.pattern},(?P<offset>{_DECIMAL.pattern}),{_DECIMAL.pattern}"
)
_SOURCES_HEADING = re.compile(
    r"MS Name/IP address .*|=+|210 Number of sources = [0-9]+"
    # The legend printed by -v.
    r"| *\.-- Source mode .*| / \.-? Source state .*|\| / +'.*|\|\|.*"
)
_SECONDS_PER_UNIT = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "": 1, "m": 60, "h": 3600, "d": 86400, "y": 31557600}
_NEVER_ANSWERED = ("-", str(2**32 - 1))  # the age of a source that has never answered, in the table and in CSV
_LAST_EIGHT_POLLS = 0xFF


def parse_chronyc_sources(text: str) -> Parsed[list[ListedSource]]:
    """Parse `chronyc -n sources`, also as CSV (-c) or with the legend (-v), into a list of sources in the order printed.

    Example input:
        MS Name/IP address         Stratum Poll Reach LastRx Last sample
        ===============================================================================
        ^* 10.20.0.17                    3   0   377     0   +336ns[+2148ns] +/-   11us
    """
    scan = Scan(text)
    sources: list[ListedSource] = []
    has_heading = False
    for line, stripped in nonblank(text):
        row = _SOURCE_ROW.fullmatch(stripped) or _SOURCE_CSV.fullmatch(stripped)
        if row and line.terminated:
            sources.append(_chrony_source(row))
        elif not _SOURCES_HEADING.fullmatch(line.text.rstrip()):
            scan.reject(line)
        elif line.text.startswith(("MS ", "210 ")):  # the column names, or "210 Number of sources = N"
            has_heading = True
    return scan.table_result(sources, has_heading)


def _chrony_source(row: re.Match[str]) -> ListedSource:
    """Build a source from a row of `chronyc sources`.

    `reach` is an octal bit mask of the last eight polls. Stratum 0, and the offset of a source that has never answered, are placeholders
    and become None.
    """
    reach = int(row["reach"], 8)
    has_answered = reach > 0 or row["age"] not in _NEVER_ANSWERED
    return ListedSource(
        name=row["name"],
        daemon_state=_CHRONY_STATES[row["state"]],
        stratum=int(row["stratum"]) or None,
        reach=reach & _LAST_EIGHT_POLLS,
        offset_s=_parse_duration_s(row["offset"]) if has_answered else None,
    )


def _parse_duration_s(duration: str) -> float:
    """Convert a duration of chronyc, such as "+2148ns", "3m" or a bare number of seconds, to seconds."""
    number = duration.rstrip("numshdy")
    return round(float(number) * _SECONDS_PER_UNIT[duration[len(number) :]], 12)


# ntpq's first column: * selected, o selected by pulse per second, + candidate, x falseticker, blank not used, …
_TALLY_CODES = " x.-#+*o"
_OCTAL = re.compile(r"[0-7]{1,4}")
# The "t" column is a letter, or in ntpsec the number of NTS cookies left.
_PEER_KIND = re.compile(r"[a-zA-Z0-9-]")
_NTPQ_COLUMNS_AFTER_NAME = 9


def parse_ntpq(text: str) -> Parsed[list[ListedSource]]:
    """Parse `ntpq -pn` into a list of ntpd's sources, in the order printed.

    Example input:
             remote           refid      st t when poll reach   delay   offset  jitter
        ==============================================================================
        *10.0.0.1        203.0.113.9      2 u   33   64  377    0.412   -1.201   0.084
    """
    scan = Scan(text)
    peers: list[ListedSource] = []
    has_heading = False
    wrapped_name = ""  # a long address on a line of its own, whose row continues on the next line
    for line, stripped in nonblank(text):
        if stripped.startswith("remote ") or not stripped.strip("="):
            has_heading = True
            continue
        may_start_wrapped_row = has_heading and not wrapped_name and len(stripped.split()) == 1
        peer = _ntpd_source(wrapped_name + line.text)
        wrapped_name = ""
        if not line.terminated:
            scan.reject(line)
        elif peer is not None:
            peers.append(peer)
        elif may_start_wrapped_row:
            wrapped_name = line.text.rstrip() + " "
        else:
            scan.reject(line)
    return scan.table_result(peers, has_heading)


def _ntpd_source(line: str) -> ListedSource | None:
    """Parse a row of `ntpq -pn`, or return None if it is invalid.

    The first character is the tally code, such as "*" for the selected source or a blank for an unused one.
    """
    # Restore a blank tally code that was stripped. Unlike host names, the addresses that -n prints never start with the codes x or o.
    if line[0] not in _TALLY_CODES:
        line = " " + line
    words = line[1:].split()
    if len(words) < _NTPQ_COLUMNS_AFTER_NAME + 1:
        return None
    # `reach` is an octal bit mask of the last eight polls.
    _refid, stratum, kind, _when, _poll, reach, _delay, offset_ms, _jitter = words[-_NTPQ_COLUMNS_AFTER_NAME:]
    if not _PEER_KIND.fullmatch(kind) or not _OCTAL.fullmatch(reach) or maybe_integer(stratum) is None:
        return None
    # ntpq prints the source's clock minus the host's; we need the opposite. Subtracting from 0 avoids -0.0.
    offset_s = round(0 - float(offset_ms) / 1000, 9) if _DECIMAL.fullmatch(offset_ms) else None
    last_polls = int(reach, 8) & _LAST_EIGHT_POLLS
    return ListedSource(name=words[0], daemon_state=line[0], stratum=int(stratum), reach=last_polls, offset_s=offset_s)


class NtpdRsStatus(TypedDict):
    """The stratum and sources of ntpd-rs, which combines its sources and does not report which ones it uses."""

    stratum: int | None
    sources: list[ListedSource]


_NTP_CTL_FIELD = re.compile(r"([A-Z][A-Za-z ]{1,40}):\s*(.*)")
_NTP_CTL_SOURCE = re.compile(r"(\S{1,300}?)(?::123)? \S{1,300}(?: \[NTS\])? \([0-9]{1,20}\)")
_COUNTED_POLLS = 8


def parse_ntp_ctl(text: str) -> Parsed[NtpdRsStatus]:
    """Parse `ntp-ctl status` of ntpd-rs 1.9.

    Synchronization status:
            Stratum:        4

    172.16.1.5:123 172.16.1.5:123 (1)
            Offset:                 -0.000936
            Missing polls:          0

    The statistics of the daemon's own clients, which follow under "Servers:", are skipped.
    """
    scan = Scan(text)
    daemon_fields: dict[str, str] = {}
    fields_of_sources: list[tuple[str, dict[str, str]]] = []
    current_fields = daemon_fields
    for line, stripped in scan.complete_lines():
        if stripped == "Servers:":
            break
        if source := _NTP_CTL_SOURCE.fullmatch(stripped):
            current_fields = {}
            fields_of_sources.append((source[1], current_fields))
        elif field := _NTP_CTL_FIELD.fullmatch(stripped):
            current_fields[field[1]] = field[2]
        else:
            scan.reject(line)
    sources = [_ntpd_rs_source(name, source_fields) for name, source_fields in fields_of_sources]
    status = NtpdRsStatus(stratum=maybe_integer(daemon_fields.get("Stratum", "")), sources=sources)
    return scan.result(status, understood=status["stratum"] is not None)


def _ntpd_rs_source(name: str, fields: dict[str, str]) -> ListedSource:
    """Build a source from its fields in `ntp-ctl status`.

    ntpd-rs reports a number of missing polls instead of NTP's `reach`, the bit mask of the last eight polls, so the mask is derived from
    that number. A source that missed all eight is unreachable.
    """
    source = ListedSource(name=name, daemon_state="combined", stratum=None, reach=None, offset_s=None)
    missing_polls = maybe_integer(fields.get("Missing polls", ""))
    if missing_polls is None or missing_polls < 0:
        return source
    if missing_polls >= _COUNTED_POLLS:
        return {**source, "daemon_state": "unreachable", "reach": 0}
    # Only the polls since the last reply are counted, so the earlier ones are taken as answered.
    source["reach"] = (_LAST_EIGHT_POLLS << missing_polls) & _LAST_EIGHT_POLLS
    if _DECIMAL.fullmatch(fields.get("Offset", "")):
        # Like ntpq, ntp-ctl prints the source's clock minus the host's; we need the opposite. Subtracting from 0 avoids -0.0.
        source["offset_s"] = 0 - float(fields["Offset"])
    return source


class SystemdStatus(TypedDict):
    """systemd's view of the clock. Missing fields are None."""

    synchronized: bool | None  # the kernel reports that a daemon disciplines the clock
    ntp_enabled: bool | None  # systemd is configured to run a time daemon
    timesyncd_active: bool | None


_SYNCHRONIZED_LABELS = ("System clock synchronized", "NTP synchronized")
_NTP_ENABLED_LABELS = ("NTP service", "NTP enabled", "Network time on")
_TIMESYNCD_LABEL = "systemd-timesyncd.service active"
_ZONE = ("Time zone", "Timezone")
_IGNORED_FIELDS = (
    "Local time",
    "Universal time",
    "RTC time",
    "RTC in local TZ",
    "DST active",
    "Last DST change",
    "Next DST change",
    "Warning",
)
_SYSTEMD_FIELDS = frozenset((*_SYNCHRONIZED_LABELS, *_NTP_ENABLED_LABELS, _TIMESYNCD_LABEL, *_ZONE, *_IGNORED_FIELDS))
_SYSTEMD_FIELD = re.compile(r"([A-Za-z][A-Za-z. -]{1,40}): ?(.*)")
_DST_CHANGE = re.compile(r"[A-Z][a-z]{2} [0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:]{8} \S{1,10}")
_BOOLEAN_WORDS = {"yes": True, "active": True, "no": False, "inactive": False}


def parse_timedatectl(text: str) -> Parsed[SystemdStatus]:
    """Parse `timedatectl status` to find whether the clock is synchronised and NTP is enabled.

    The labels depend on the version of systemd:

               Time zone: Asia/Tokyo (JST, +0900)            older: Timezone: Asia/Tokyo (JST, +0900)
        System clock synchronized: yes                       older: NTP synchronized: yes
                      NTP service: active                    older: NTP enabled: yes, Network time on: yes
    """
    scan = Scan(text)
    fields: dict[str, str] = {}
    current_field = ""
    for line, stripped in scan.complete_lines():
        field = _SYSTEMD_FIELD.fullmatch(stripped)
        if field is not None and field.group(1) in _SYSTEMD_FIELDS:
            current_field, value = field.groups()
            fields.setdefault(current_field, value.strip())
        elif not _is_continuation(current_field, line):
            scan.reject(line)
    status = SystemdStatus(
        synchronized=_BOOLEAN_WORDS.get(_first_value(fields, _SYNCHRONIZED_LABELS)),
        ntp_enabled=_BOOLEAN_WORDS.get(_first_value(fields, _NTP_ENABLED_LABELS)),
        timesyncd_active=_BOOLEAN_WORDS.get(fields.get(_TIMESYNCD_LABEL, "")),
    )
    return scan.result(status, understood=bool(fields))


def _is_continuation(field: str, line: Line) -> bool:
    """Return whether a line of timedatectl continues the field above it. Only warnings and DST changes span several lines."""
    if not line.text[0].isspace():
        return False
    if "DST" in field:
        return _DST_CHANGE.fullmatch(line.text.strip()) is not None
    return field == "Warning"


def _first_value(fields: dict[str, str], names: tuple[str, ...]) -> str:
    """Return the value for the first of `names` that is in `fields`, or "" if there is none."""
    for name in names:
        if name in fields:
            return fields[name]
    return ""
