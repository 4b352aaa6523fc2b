# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The system clock: its time zone, its time daemon, and its offsets from its source and from the controller."""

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


_CLOCK = re.compile(r"([0-9]{1,12})\s+([+-])([0-9]{2}):?([0-9]{2})(?:\s+(\S{1,40}))?")
# The default format in English locales. Only these zone names are unambiguous.
_MONTH_FIRST = re.compile(
    r"[A-Z][a-z]{2} +([A-Z][a-z]{2}) +([0-9]{1,2}) ([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4}) ([0-9]{4})"
)
# The day before the month, as newer C libraries have it in English, and the standards' forms (date -R, date -Is).
_DAY_FIRST = re.compile(
    r"[A-Z][a-z]{2},? +([0-9]{1,2}) +([A-Z][a-z]{2}) +([0-9]{4}) +([0-9]{2}:[0-9]{2}:[0-9]{2})(?: ([AP]M))? +([A-Z]{1,6}|[+-][0-9]{2,4})"
)
_ISO = re.compile(r"([0-9]{4}-[0-9]{2}-[0-9]{2})[T ]([0-9]{2}:[0-9]{2}:[0-9]{2})(?:[.,][0-9]{1,9})? ?([+-][0-9]{2}:?[0-9]{2}|Z)")
# In other languages, only the zone is read.
_ANY_LANGUAGE = re.compile(r"(?=.{0,60}(?<![0-9])[0-9]{4}(?![0-9]))[^\n]{3,50}?[0-9]{2}:[0-9]{2}:[0-9]{2} ([A-Z]{1,6})(?: [0-9]{4})?")
_OFFSET = re.compile(r"([+-])([0-9]{2}):?([0-9]{2})")
_UTC = ("UTC", "GMT")


def parse_date(text: str) -> Parsed[WallClock]:
    """`date '+%s %z %Z'`, or `date`: the wall clock and the time zone.

    1795353042 +0900 JST
    Sun Nov 22 13:10:42 UTC 2026

    Returns the first line that reads like a clock.
    """
    scan = Scan(text)
    clock: WallClock | None = None
    for line, stripped in nonblank(text):
        if clock is None:
            clock = _wall_clock(stripped, line.terminated)
            if clock is not None:
                continue
        scan.reject(line)
    return scan.result(clock or blank(WallClock), understood=clock is not None)


def _wall_clock(line: str, terminated: bool) -> WallClock | None:
    match = _CLOCK.fullmatch(line)
    if match is None:
        return _from_date(line) if terminated else None
    epoch, sign, hours, minutes, zone = match.groups()
    # An unterminated line is usable once it reaches the third word.
    if not terminated and not zone:
        return None
    return WallClock(epoch_s=int(epoch), utc_offset_s=utc_offset_s(sign, hours, minutes), timezone=zone)


def _from_date(line: str) -> WallClock | None:
    if month_first := _MONTH_FIRST.fullmatch(line):
        month, day, time, am_or_pm, zone, year = month_first.groups()
    elif day_first := _DAY_FIRST.fullmatch(line):
        day, month, year, time, am_or_pm, zone = day_first.groups()
    elif iso := _ISO.fullmatch(line):
        date, time, zone = iso.groups()
        return _from_local_time(f"{date} {time}", "%Y-%m-%d %H:%M:%S", zone.replace("Z", "+00:00"))
    else:
        return _from_localised_date(line)
    if am_or_pm:
        return _from_local_time(f"{year} {month} {day} {time} {am_or_pm}", "%Y %b %d %I:%M:%S %p", zone)
    return _from_local_time(f"{year} {month} {day} {time}", "%Y %b %d %H:%M:%S", zone)


def _from_localised_date(line: str) -> WallClock | None:
    match = _ANY_LANGUAGE.fullmatch(line)
    if match is None:
        return None
    zone = match.group(1)
    return WallClock(epoch_s=None, utc_offset_s=0 if zone in _UTC else None, timezone=zone)


def _from_local_time(local_time: str, time_format: str, zone: str) -> WallClock | None:
    """Interpret a date's fields. The epoch time is only known if the zone is numeric or clearly UTC."""
    try:
        local_s = int(datetime.strptime(f"{local_time} +0000", f"{time_format} %z").timestamp())
    except ValueError:
        return None
    if zone in _UTC:
        return WallClock(epoch_s=local_s, utc_offset_s=0, timezone=zone)
    offset = _OFFSET.fullmatch(zone)
    if offset is None:
        return WallClock(epoch_s=None, utc_offset_s=None, timezone=zone)
    offset_s = utc_offset_s(*offset.groups())
    return WallClock(epoch_s=local_s - offset_s, utc_offset_s=offset_s, timezone=None)


SourceState = Literal["selected", "candidate", "rejected", "falseticker", "unreachable"]


class Source(ListedSource):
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


_DATE = "underlay.clock"
_TIME_DAEMON = "underlay.time_daemon"


_ROUNDING_S = 2.0  # both times are whole seconds, and the shell counts in steps
# ntpd's local clock driver.
_OWN_CLOCK = re.compile(r"127\.127\.1\.|LOCAL\(")
# ntpctl: "4/4 peers valid, constraint offset -1s, clock synced, stratum 3", "0/4 peers valid, clock unsynced"
_OPENNTPD_STATUS = re.compile(r"\bclock (?:synced, stratum ([0-9]{1,3})|unsynced)")
# ntpq and ntp-ctl print their errors on stderr.
_NO_DAEMON = re.compile(r"ntpq: read: Connection refused|Could not open socket at \S+ Connection refused")
_UNSYNCHRONISED_STRATUM = 16
_TIMESYNCD = "systemd-timesyn"  # the kernel shortens the names of processes
# By chronyd's word or ntpq's tally code. Any other source is rejected.
_SOURCE_STATES: dict[str, SourceState] = {
    **dict.fromkeys(("selected", "*", "o"), "selected"),
    **dict.fromkeys(("combined", "+", "#"), "candidate"),
    **dict.fromkeys(("falseticker", "x"), "falseticker"),
    "unreachable": "unreachable",
}


@subsystem("clock", [_DATE, _TIME_DAEMON])
def build(evidence: Evidence) -> Clock:
    """Combine `date`, the time daemon and the controller's own measurement. Any one of them is enough."""
    wall_clock = evidence.read_optional(_DATE, parse_date, empty_is_known=False)
    try:
        status, listed_sources = _read_daemon_status(evidence)
    except Missing as missing:
        evidence.note_gap(str(missing))
        status, listed_sources = blank(SyncStatus), None
    measured: Mapping[str, Any] = evidence.host.get("clock") or {}
    if wall_clock is None and status["synced"] is None and measured.get("skew_s") is None:
        raise Missing(evidence.describe_gaps() or "no command reported the time")
    wall_clock = wall_clock or blank(WallClock)
    sources = convert_each(_source, listed_sources)
    # A conflict only counts if it stops the daemon from selecting a source.
    disagreeing = _falsetickers(sources) if status["synced"] is False else []
    return Clock(
        **wall_clock,
        **status,
        daemon_stopped=status["daemon"] is None and not status["synced"] and _runs_no_daemon(evidence),
        sources=sources,
        disagreeing=None if sources is None else [source["name"] for source in disagreeing],
        disagree_s=_spread_s(disagreeing),
        skew_s=_skew_s(evidence, measured.get("skew_s"), wall_clock["epoch_s"]),
        skew_error_s=measured.get("skew_error_s"),
    )


def is_own_clock(source: str) -> bool:
    """Whether an ntpd source is the local clock driver."""
    return _OWN_CLOCK.match(source) is not None


def _skew_s(evidence: Evidence, measured_s: float | None, host_time_s: int | None) -> float | None:
    """The measured difference to the controller, plus the jump of a clock that was set after the measurement.

    A command's start time is counted from the collector's start, so it ignores jumps. The clock jumped if the time that `date`
    printed lies outside the command's run time.
    """
    output = evidence.output(_DATE)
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
    """The status and the sources of the first time daemon that answers. A host may have the clients of all of them installed."""
    # The exit code comes from the last "command -v", so it only shows which tool is missing.
    text = evidence.text(_TIME_DAEMON, accept=None)
    sections = {tool: section for tool, section in sections_by_name(text).items() if section.text.strip()}
    daemon_is_down = _NO_DAEMON.search(evidence.stderr(_TIME_DAEMON)) is not None

    if "chronyc" in sections:
        tracking = evidence.parse_section(_TIME_DAEMON, sections["chronyc"], parse_chronyc)
        if tracking is not None:
            if not tracking["synced"]:
                tracking["stratum"] = tracking["offset_s"] = None
            return tracking, evidence.parse_section_if_any(_TIME_DAEMON, sections.get("chronyc_sources"), parse_chronyc_sources)
        daemon_is_down |= _is_refusal(parse_chronyc(sections["chronyc"].text))

    if "ntpq" in sections:
        peers = evidence.parse_section(_TIME_DAEMON, sections["ntpq"], parse_ntpq)
        if peers is not None:
            return _ntpd_status(peers), peers
        daemon_is_down |= _is_refusal(parse_ntpq(sections["ntpq"].text))

    ntpd_rs = evidence.parse_section(_TIME_DAEMON, sections.get("ntp-ctl"), parse_ntp_ctl)
    if ntpd_rs is not None:
        return _ntpd_rs_status(ntpd_rs), None if _TIME_DAEMON in evidence.truncated else ntpd_rs["sources"]

    status = _openntpd_status(sections.get("ntpctl")) or _systemd_status(evidence, sections, daemon_is_down)
    if status is not None:
        return status, None
    if daemon_is_down:
        # A client is installed but its daemon is not running, so nothing disciplines the clock.
        return _status(None, synced=False), None
    raise Missing(f"{_TIME_DAEMON}: no time daemon responded")


def _runs_no_daemon(evidence: Evidence) -> bool:
    """Whether the search for a daemon's process ran to its end, and found none."""
    sections = sections_by_name(evidence.stdout(_TIME_DAEMON))
    has_searched = "running" in sections and "timedatectl" in sections
    return has_searched and not sections["running"].text.strip() and "hidepid" not in evidence.stderr(_TIME_DAEMON)


def _is_refusal(parsed: Parsed[Any]) -> bool:
    """Whether a client reports that its daemon is not running."""
    error = parsed.error or ""
    return parsed.state == TOOL_ERROR and ("Cannot talk to daemon" in error or "Connection refused" in error)


def _status(daemon: Daemon | None, synced: bool, stratum: int | None = None) -> SyncStatus:
    """A SyncStatus without a source or an offset."""
    return SyncStatus(daemon=daemon, synced=synced, source=None, stratum=stratum, offset_s=None)


def _ntpd_status(peers: list[ListedSource]) -> SyncStatus:
    for peer in peers:
        if _SOURCE_STATES.get(peer["daemon_state"]) == "selected" and not is_own_clock(peer["name"]):
            stratum = None if peer["stratum"] is None else peer["stratum"] + 1
            return SyncStatus(daemon="ntpd", synced=True, source=peer["name"], stratum=stratum, offset_s=peer["offset_s"])
    return _status("ntpd", synced=False)


def _ntpd_rs_status(status: NtpdRsStatus) -> SyncStatus:
    """Derive the status of ntpd-rs. The source with the median offset stands for those that it combines."""
    sources = status["sources"]
    # It keeps its last stratum after it has lost all sources.
    has_lost_all = bool(sources) and all(source["reach"] == 0 for source in sources)
    if status["stratum"] == _UNSYNCHRONISED_STRATUM or has_lost_all:
        return _status("ntpd-rs", synced=False)
    synced = _status("ntpd-rs", synced=True, stratum=status["stratum"])
    measured = sorted((source["offset_s"], source["name"]) for source in sources if source["offset_s"] is not None)
    if measured:
        synced["offset_s"], synced["source"] = measured[len(measured) // 2]
    return synced


def _openntpd_status(section: Section | None) -> SyncStatus | None:
    status = _OPENNTPD_STATUS.search(section.text) if section else None
    if status is None:
        return None
    stratum = optional_int(status[1])
    return _status("openntpd", synced=stratum is not None, stratum=stratum)


def _systemd_status(evidence: Evidence, sections: Mapping[str, Section], other_daemon_is_down: bool) -> SyncStatus | None:
    """What timedatectl reports, whichever daemon sets the clock. Raises Missing if it cannot be trusted."""
    systemd = evidence.parse_section_if_any(_TIME_DAEMON, sections.get("timedatectl"), parse_timedatectl)
    if systemd is None or systemd["synchronized"] is None:
        return None
    other_daemons = [name for name in sections["running"].text.split() if name != _TIMESYNCD] if "running" in sections else []
    # systemd looks at a flag of the kernel, which not every daemon sets, and which ntpd-rs does not clear.
    if other_daemons and (not systemd["synchronized"] or "ntp-daemon" in other_daemons):
        raise Missing(f"{_TIME_DAEMON}: {other_daemons[0]} is running, but its sync status is unknown")
    timesyncd_runs = systemd["timesyncd_active"]
    if timesyncd_runs is None:
        has_other_client = "chronyc" in sections or "ntpq" in sections
        timesyncd_runs = systemd["ntp_enabled"] and not has_other_client
    return _status("timesyncd" if timesyncd_runs and not other_daemon_is_down else None, systemd["synchronized"])


def _source(listed: ListedSource) -> Source:
    reach = listed["reach"]
    state = "unreachable" if reach == 0 else _SOURCE_STATES.get(listed["daemon_state"], "rejected")
    return Source(**listed, state=state, answered=None if reach is None else bin(reach).count("1"))


def _falsetickers(sources: list[Source] | None) -> list[Source]:
    return [source for source in sources or () if source["state"] == "falseticker"]


def _spread_s(sources: list[Source]) -> float | None:
    offsets = [source["offset_s"] for source in sources if source["offset_s"] is not None]
    if len(offsets) < 2:
        return None
    return round(max(offsets) - min(offsets), 6)
