# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the system clock: its zone, its time daemon, and its offsets from its source and the controller."""

from __future__ import annotations

import re
from datetime import datetime
from typing import Any, Literal, Mapping, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, convert_each, epoch_seconds, sections_by_name, subsystem
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import optional_int, utc_offset_s
from ..parsing.parsed import TOOL_ERROR, Parsed, blank
from ..parsing.sections import Section
from .time_daemons import (
    Daemon,
    ListedSource,
    NtpdRsStatus,
    SyncStatus,
    parse_chronyc,
    parse_chronyc_sources,
    parse_ntp_ctl,
    parse_ntpq,
    parse_timedatectl,
)


class WallClock(TypedDict):
    """The host's clock when the command ran."""

    utc_offset_s: Annotated[int | None, "Local time minus UTC, in seconds."]
    timezone: Annotated[str | None, "The time zone's abbreviation: JST, UTC, +09, …"]
    epoch_s: Annotated[int | None, "The host's time, in seconds since 1970-01-01 UTC."]


_EPOCH_AND_ZONE = re.compile(r"([0-9]{1,12})\s+([+-])([0-9]{2}):?([0-9]{2})(?:\s+(\S{1,40}))?")
# The default format of `date` in English locales.
_MONTH_FIRST = re.compile(
    r"[A-Z][a-z]{2} +([A-Z][a-z]{2}) +([0-9]{1,2}) ([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4}) ([0-9]{4})"
)
# The English format of newer C libraries, which put the day first, and the standard formats (date -R, date -Is).
_DAY_FIRST = re.compile(
    r"[A-Z][a-z]{2},? +([0-9]{1,2}) +([A-Z][a-z]{2}) +([0-9]{4}) +([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4})"
)
_ISO = re.compile(r"([0-9]{4}-[0-9]{2}-[0-9]{2})[T ]([0-9]{2}:[0-9]{2}:[0-9]{2})(?:[.,][0-9]{1,9})? ?([+-][0-9]{2}:?[0-9]{2}|Z)")
# In other languages, only the zone is read.
_ANY_LANGUAGE = re.compile(r"(?=.{0,60}(?<![0-9])[0-9]{4}(?![0-9]))[^\n]{3,50}?[0-9]{2}:[0-9]{2}:[0-9]{2} ([A-Z]{1,6})(?: [0-9]{4})?")
_OFFSET = re.compile(r"([+-])([0-9]{2}):?([0-9]{2})")
_UTC_NAMES = ("UTC", "GMT")  # only these zone names are unambiguous


def parse_date(text: str) -> Parsed[WallClock]:
    """Parse the time and the time zone from the output of `date '+%s %z %Z'` or plain `date`.

    The first line that is recognised is used, and all others count as unparsed.

    Example:
        1795353042 +0900 JST
        Sun Nov 22 13:10:42 UTC 2026
    """
    scan = Scan(text)
    clock: WallClock | None = None
    for line, stripped in nonblank(text):
        if clock is None:
            clock = _parse_clock_line(stripped, line.terminated)
            if clock is not None:
                continue
        scan.reject(line)
    return scan.result(clock or blank(WallClock), understood=clock is not None)


def _parse_clock_line(line: str, terminated: bool) -> WallClock | None:
    """Parse "1795353042 +0900 JST" or a calendar date, or return None if the line is neither.

    Args:
        terminated: The line ended with a newline. Otherwise it may be truncated.
    """
    match = _EPOCH_AND_ZONE.fullmatch(line)
    if match is None:
        return _parse_calendar_date(line) if terminated else None
    epoch, sign, hours, minutes, zone = match.groups()
    # Even in a truncated line, the time and the offset are complete if the zone's name follows them.
    if not terminated and not zone:
        return None
    return WallClock(epoch_s=int(epoch), utc_offset_s=utc_offset_s(sign, hours, minutes), timezone=zone)


def _parse_calendar_date(line: str) -> WallClock | None:
    """Parse a date such as "Sun Nov 22 13:10:42 UTC 2026", or return None if the line is not a valid date.

    English dates with the day first and ISO 8601 are accepted too. Of a date in another language, only the zone is read.
    """
    if month_first := _MONTH_FIRST.fullmatch(line):
        month, day, time, am_or_pm, zone, year = month_first.groups()
    elif day_first := _DAY_FIRST.fullmatch(line):
        day, month, year, time, am_or_pm, zone = day_first.groups()
    elif iso := _ISO.fullmatch(line):
        date, time, zone = iso.groups()
        return _from_local_time(f"{date} {time}", "%Y-%m-%d %H:%M:%S", zone.replace("Z", "+00:00"))
    else:
        return _parse_localised_date(line)
    if am_or_pm:
        return _from_local_time(f"{year} {month} {day} {time} {am_or_pm}", "%Y %b %d %I:%M:%S %p", zone)
    return _from_local_time(f"{year} {month} {day} {time}", "%Y %b %d %H:%M:%S", zone)


def _parse_localised_date(line: str) -> WallClock | None:
    """Extract only the time zone from the output of `date` in any language, or return None if the line is not a date."""
    match = _ANY_LANGUAGE.fullmatch(line)
    if match is None:
        return None
    zone = match.group(1)
    return WallClock(epoch_s=None, utc_offset_s=0 if zone in _UTC_NAMES else None, timezone=zone)


def _from_local_time(local_time: str, time_format: str, zone: str) -> WallClock | None:
    """Convert a local time in a strptime() format and its zone to a WallClock, or return None if the time is invalid.

    Most zone abbreviations are ambiguous, so the epoch time and the offset are only set for UTC, GMT and offsets such as "+0900".
    """
    try:
        local_s = int(datetime.strptime(f"{local_time} +0000", f"{time_format} %z").timestamp())
    except ValueError:
        return None
    if zone in _UTC_NAMES:
        return WallClock(epoch_s=local_s, utc_offset_s=0, timezone=zone)
    offset = _OFFSET.fullmatch(zone)
    if offset is None:
        return WallClock(epoch_s=None, utc_offset_s=None, timezone=zone)
    offset_s = utc_offset_s(*offset.groups())
    return WallClock(epoch_s=local_s - offset_s, utc_offset_s=offset_s, timezone=None)


SourceState = Literal["selected", "candidate", "rejected", "falseticker", "unreachable"]


class Source(ListedSource):
    """One of the time daemon's sources."""

    state: Annotated[SourceState, "selected, candidate, rejected (not good enough), falseticker, or unreachable."]
    answered: Annotated[int | None, "How many of the last eight polls were answered (count)."]


class Clock(WallClock, SyncStatus):
    """The system clock and its synchronisation."""

    daemon_stopped: Annotated[bool, "No time daemon is running, and no tool reports that something else sets the clock."]
    sources: Annotated[list[Source] | None, "The daemon's sources; null if not reported (timesyncd, openntpd)."]
    disagreeing: Annotated[list[str] | None, "Sources that disagree, so that none is selected; null if not reported."]
    disagree_s: Annotated[float | None, "Spread of the disagreeing sources, in seconds."]
    skew_s: Annotated[float | None, "Offset from the controller's clock, in seconds; positive if the host is ahead."]
    skew_error_s: Annotated[float | None, "Margin of error of skew_s (half the round trip), in seconds."]


_DATE_COMMAND = "underlay.clock"
_TIME_DAEMON = "underlay.time_daemon"


_ROUNDING_S = 2.0  # both times are whole seconds, and the shell counts in steps
# ntpd's local clock driver.
_LOCAL_CLOCK = re.compile(r"127\.127\.1\.|LOCAL\(")
# ntpctl: "4/4 peers valid, constraint offset -1s, clock synced, stratum 3", "0/4 peers valid, clock unsynced"
_OPENNTPD_STATUS = re.compile(r"\bclock (?:synced, stratum ([0-9]{1,3})|unsynced)")
# ntpq and ntp-ctl print their errors on stderr.
_NO_DAEMON = re.compile(r"ntpq: read: Connection refused|Could not open socket at \S+ Connection refused")
_UNSYNCHRONISED_STRATUM = 16
_TIMESYNCD = "systemd-timesyn"  # the kernel shortens the names of processes
# Source states by chronyd's own state or ntpq's tally code. A source with any other code counts as rejected.
_SOURCE_STATES: dict[str, SourceState] = {
    **dict.fromkeys(("selected", "*", "o"), "selected"),
    **dict.fromkeys(("combined", "+", "#"), "candidate"),
    **dict.fromkeys(("falseticker", "x"), "falseticker"),
    "unreachable": "unreachable",
}


@subsystem("clock", [_DATE_COMMAND, _TIME_DAEMON])
def build(evidence: Evidence) -> Clock:
    """Build the clock facts from `date`, the time daemon's status, and the clock skew that the controller measured.

    Raises:
        Missing: None of the three is available.
    """
    wall_clock = evidence.read_optional(_DATE_COMMAND, parse_date, allow_empty=False)
    try:
        status, listed_sources = _read_daemon_status(evidence)
    except Missing as missing:
        evidence.note_missing(missing)
        status, listed_sources = blank(SyncStatus), None
    measurement: Mapping[str, Any] = evidence.host.get("clock") or {}
    if wall_clock is None and status["synced"] is None and measurement.get("skew_s") is None:
        raise Missing.because_of(evidence.gaps, "no command reported the time")
    wall_clock = wall_clock or blank(WallClock)
    sources = convert_each(_build_source, listed_sources)
    # A conflict only counts if it stops the daemon from selecting a source.
    disagreeing = _falsetickers(sources) if status["synced"] is False else []
    return Clock(
        **wall_clock,
        **status,
        daemon_stopped=status["daemon"] is None and not status["synced"] and _runs_no_daemon(evidence),
        sources=sources,
        disagreeing=None if sources is None else [source["name"] for source in disagreeing],
        disagree_s=_spread_s(disagreeing),
        skew_s=_skew_s(evidence, measurement.get("skew_s"), wall_clock["epoch_s"]),
        skew_error_s=measurement.get("skew_error_s"),
    )


def is_local_clock_driver(source: str) -> bool:
    """Return whether an ntpd source is the local clock driver (127.127.1.x or LOCAL) rather than a real time source."""
    return _LOCAL_CLOCK.match(source) is not None


def _skew_s(evidence: Evidence, measured_s: float | None, host_time_s: int | None) -> float | None:
    """Return how many seconds the host's clock is ahead of the controller's, allowing for a jump after that was measured.

    A command's start time is counted from the collector's start, so it is unaffected when the clock is set. The clock therefore jumped if
    the time that `date` printed lies outside that command's run time.

    Args:
        measured_s: The skew that the controller measured. If it is None, so is the result.
        host_time_s: The epoch time that `date` printed, if known.
    """
    output = evidence.output(_DATE_COMMAND)
    if measured_s is None or output is None or host_time_s is None:
        return measured_s
    started_s = epoch_seconds(output.started)
    if started_s is None:
        return measured_s
    jump_s = host_time_s - started_s
    duration_s = (output.duration_ms or 0) / 1000
    if -_ROUNDING_S <= jump_s <= _ROUNDING_S + duration_s:
        return measured_s
    return round(measured_s + jump_s, 3)


def _read_daemon_status(evidence: Evidence) -> tuple[SyncStatus, list[ListedSource] | None]:
    """Return the sync status and the sources of the first time daemon that responded to its client.

    A host may have all the clients installed. They are tried in this order: chronyd, ntpd, ntpd-rs, OpenNTPD and systemd. The sources are
    None if they are not known. If there is no status because a daemon is down, the clock is reported as unsynchronised.

    Raises:
        Missing: The output is unavailable, or does not show whether the clock is synchronised.
    """
    # The exit code comes from the last "command -v", so it only shows which tool is missing.
    text = evidence.text(_TIME_DAEMON, accept=None)
    sections = {tool: section for tool, section in sections_by_name(text).items() if section.text.strip()}
    daemon_is_down = _NO_DAEMON.search(evidence.stderr(_TIME_DAEMON)) is not None

    if "chronyc" in sections:
        tracking = evidence.parse_section(_TIME_DAEMON, sections["chronyc"], parse_chronyc)
        if tracking is not None:
            if not tracking["synced"]:
                # These values mean nothing without a selected source.
                tracking["stratum"] = tracking["offset_s"] = None
            return tracking, evidence.parse_nonblank_section(_TIME_DAEMON, sections.get("chronyc_sources"), parse_chronyc_sources)
        daemon_is_down |= _reports_daemon_down(parse_chronyc(sections["chronyc"].text))

    if "ntpq" in sections:
        peers = evidence.parse_section(_TIME_DAEMON, sections["ntpq"], parse_ntpq)
        if peers is not None:
            return _ntpd_status(peers), peers
        daemon_is_down |= _reports_daemon_down(parse_ntpq(sections["ntpq"].text))

    ntpd_rs = evidence.parse_section(_TIME_DAEMON, sections.get("ntp-ctl"), parse_ntp_ctl)
    if ntpd_rs is not None:
        sources = None if _TIME_DAEMON in evidence.incomplete_commands else ntpd_rs["sources"]
        return _ntpd_rs_status(ntpd_rs), sources

    status = _openntpd_status(sections.get("ntpctl")) or _systemd_status(evidence, sections, daemon_is_down)
    if status is not None:
        return status, None
    if daemon_is_down:
        # A client is installed but its daemon is not running, so nothing disciplines the clock.
        return _status_without_source(None, synced=False), None
    raise Missing(f"{_TIME_DAEMON}: no time daemon responded", _TIME_DAEMON)


def _runs_no_daemon(evidence: Evidence) -> bool:
    """Return whether it is certain that no time daemon runs: the search found no process, and none was hidden by hidepid."""
    sections = sections_by_name(evidence.stdout(_TIME_DAEMON))
    # "running" lists the daemons' processes. It is only known to be complete if the later section "timedatectl" has started.
    search_finished = "running" in sections and "timedatectl" in sections
    if not search_finished or sections["running"].text.strip():
        return False
    return "hidepid" not in evidence.stderr(_TIME_DAEMON)


def _reports_daemon_down(parsed: Parsed[Any]) -> bool:
    """Return whether the parsed output of chronyc or ntpq is an error that means that the daemon is not running."""
    error = parsed.error or ""
    return parsed.state == TOOL_ERROR and ("Cannot talk to daemon" in error or "Connection refused" in error)


def _status_without_source(daemon: Daemon | None, synced: bool, stratum: int | None = None) -> SyncStatus:
    """Build a SyncStatus that has no source or offset."""
    return SyncStatus(daemon=daemon, synced=synced, source=None, stratum=stratum, offset_s=None)


def _ntpd_status(peers: list[ListedSource]) -> SyncStatus:
    """Derive ntpd's status from its peers: it is synchronised if it has selected a peer other than the local clock.

    The host's stratum is one higher than that peer's.
    """
    for peer in peers:
        if _SOURCE_STATES.get(peer["daemon_state"]) == "selected" and not is_local_clock_driver(peer["name"]):
            stratum = None if peer["stratum"] is None else peer["stratum"] + 1
            return SyncStatus(daemon="ntpd", synced=True, source=peer["name"], stratum=stratum, offset_s=peer["offset_s"])
    return _status_without_source("ntpd", synced=False)


def _ntpd_rs_status(status: NtpdRsStatus) -> SyncStatus:
    """Derive the sync status from the output of ntpd-rs.

    The daemon combines several sources instead of selecting one, so the source with the median offset is reported.
    """
    sources = status["sources"]
    # ntpd-rs keeps its last stratum after it has lost all sources.
    has_lost_all = bool(sources) and all(source["reach"] == 0 for source in sources)
    if status["stratum"] == _UNSYNCHRONISED_STRATUM or has_lost_all:
        return _status_without_source("ntpd-rs", synced=False)
    sync_status = _status_without_source("ntpd-rs", synced=True, stratum=status["stratum"])
    offsets_and_names = sorted((source["offset_s"], source["name"]) for source in sources if source["offset_s"] is not None)
    if offsets_and_names:
        sync_status["offset_s"], sync_status["source"] = offsets_and_names[len(offsets_and_names) // 2]
    return sync_status


def _openntpd_status(section: Section | None) -> SyncStatus | None:
    """Parse OpenNTPD's "clock synced, stratum 3" or "clock unsynced" from ntpctl's output, or return None if it has neither."""
    status = _OPENNTPD_STATUS.search(section.text) if section else None
    if status is None:
        return None
    stratum = optional_int(status[1])
    return _status_without_source("openntpd", synced=stratum is not None, stratum=stratum)


def _systemd_status(evidence: Evidence, sections: Mapping[str, Section], other_daemon_is_down: bool) -> SyncStatus | None:
    """Return the sync status that timedatectl reports, whichever daemon sets the clock, or None if it reports none.

    Args:
        sections: The output of each time client by name, plus "running", which lists the time daemons' processes.
        other_daemon_is_down: Another daemon's client could not reach that daemon. The status is then not attributed to timesyncd.

    Raises:
        Missing: Another daemon is running, and timedatectl cannot be trusted to show its status.
    """
    systemd = evidence.parse_nonblank_section(_TIME_DAEMON, sections.get("timedatectl"), parse_timedatectl)
    if systemd is None or systemd["synchronized"] is None:
        return None
    running_daemons = sections["running"].text.split() if "running" in sections else []
    other_daemons = [name for name in running_daemons if name != _TIMESYNCD]
    # systemd reports a kernel flag that not every daemon sets, and that ntpd-rs ("ntp-daemon") does not clear.
    if other_daemons and (not systemd["synchronized"] or "ntp-daemon" in other_daemons):
        raise Missing(f"{_TIME_DAEMON}: {other_daemons[0]} is running, but its sync status is unknown", _TIME_DAEMON)
    timesyncd_runs = systemd["timesyncd_active"]
    if timesyncd_runs is None:
        # This timedatectl does not name the daemon. Assume timesyncd if NTP is on and there is no sign of chronyd or ntpd.
        has_other_client = "chronyc" in sections or "ntpq" in sections
        timesyncd_runs = systemd["ntp_enabled"] and not has_other_client
    if timesyncd_runs and not other_daemon_is_down:
        return _status_without_source("timesyncd", synced=systemd["synchronized"])
    return _status_without_source(None, synced=systemd["synchronized"])


def _build_source(source: ListedSource) -> Source:
    """Add a daemon-independent state and the number of answered polls to a time source.

    NTP's reach register has one bit for each of the last eight polls, which is set if the source answered.
    """
    reach = source["reach"]
    state = "unreachable" if reach == 0 else _SOURCE_STATES.get(source["daemon_state"], "rejected")
    answered_polls = None if reach is None else bin(reach).count("1")
    return Source(**source, state=state, answered=answered_polls)


def _falsetickers(sources: list[Source] | None) -> list[Source]:
    """Return the sources that the time daemon distrusts because their time disagrees with that of the others."""
    return [source for source in sources or () if source["state"] == "falseticker"]


def _spread_s(sources: list[Source]) -> float | None:
    """Return the seconds between the sources' highest and lowest offsets, or None if fewer than two offsets are known."""
    offsets = [source["offset_s"] for source in sources if source["offset_s"] is not None]
    if len(offsets) < 2:
        return None
    return round(max(offsets) - min(offsets), 6)
