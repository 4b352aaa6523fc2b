# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The system clock: its time zone, its time daemon, and its offsets from its source and from the controller."""

from __future__ import annotations

import re
from typing import (
    Any,
    Literal,
    Mapping,
    NamedTuple,
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, convert_each, epoch_seconds, sections_by_name, subsystem
from ..parsing.parsed import TOOL_ERROR, Parsed, blank
from ..parsing.sections import Section
from . import chronyc, chronyc_sources, date, ntpq, timedatectl

Daemon = Literal["chrony", "ntpd", "openntpd", "timesyncd"]
SourceState = Literal["selected", "candidate", "rejected", "falseticker", "unreachable"]


class Source(TypedDict):
    name: Annotated[str, "The source's address or name."]
    state: Annotated[
        SourceState,
        "selected, candidate, rejected (not good enough), falseticker, or unreachable.",
    ]
    stratum: Annotated[int | None, "Hops from a reference clock (count); 16 means unsynchronised."]
    reach: Annotated[int | None, "Bit mask of the last eight polls; 255 if all were answered."]
    answered: Annotated[int | None, "How many of the last eight polls were answered (count)."]
    offset_s: Annotated[float | None, "Offset from this source, in seconds; positive if the host is ahead."]


class Clock(TypedDict):
    """The system clock and its synchronisation."""

    utc_offset_s: Annotated[int | None, "Local time minus UTC, in seconds."]
    timezone: Annotated[str | None, "The time zone's abbreviation: JST, UTC, +09, …"]
    epoch_s: Annotated[int | None, "The host's time, in seconds since 1970-01-01 UTC."]
    daemon: Annotated[
        Daemon | None,
        "The time daemon that answered; null if none did or it could not be identified.",
    ]
    daemon_stopped: Annotated[bool, "No time daemon is running, and no tool reports that something else sets the clock."]
    synced: Annotated[
        bool | None,
        "A time daemon has selected a source other than the host's own clock. It may still follow an inaccurate source.",
    ]
    source: Annotated[str | None, "The selected source."]
    stratum: Annotated[int | None, "Hops from a reference clock (count)."]
    offset_s: Annotated[float | None, "Offset from the selected source, in seconds; positive if the host is ahead."]
    sources: Annotated[list[Source] | None, "The daemon's sources; null if not reported (timesyncd, openntpd)."]
    disagreeing: Annotated[
        list[str] | None,
        "Sources that disagree, so that none is selected; null if not reported.",
    ]
    disagree_s: Annotated[float | None, "Spread of the disagreeing sources, in seconds."]
    skew_s: Annotated[float | None, "Offset from the controller's clock, in seconds; positive if the host is ahead."]
    skew_error_s: Annotated[float | None, "Margin of error of skew_s (half the round trip), in seconds."]


class _SyncStatus(NamedTuple):
    """The fields of Clock that come from the time daemon."""

    daemon: Daemon | None = None
    synced: bool | None = None
    source: str | None = None
    stratum: int | None = None
    offset_s: float | None = None
    sources: list[Source] | None = None


_DATE = "underlay.clock"
_TIME_DAEMON = "underlay.time_daemon"


_ROUNDING_S = 2.0  # both times are whole seconds, and the shell counts in steps
# ntpd's local clock driver.
_OWN_CLOCK = re.compile(r"127\.127\.1\.|LOCAL\(")
# ntpctl: "4/4 peers valid, constraint offset -1s, clock synced, stratum 3", "0/4 peers valid, clock unsynced"
_OPENNTPD_STATUS = re.compile(r"\bclock (?:synced, stratum ([0-9]{1,3})|unsynced)")
_TIMESYNCD = "systemd-timesyn"  # the kernel shortens the names of processes
_SELECTED_TALLIES = "*o"
_STATE_OF_TALLY: dict[str, SourceState] = {"*": "selected", "o": "selected", "+": "candidate", "#": "candidate", "x": "falseticker"}
_STATE_OF_CHRONY_SOURCE: dict[str, SourceState] = {
    "selected": "selected",
    "combined": "candidate",
    "not_combined": "rejected",
    "variable": "rejected",
    "falseticker": "falseticker",
    "unreachable": "unreachable",
}


@subsystem("clock", [_DATE, _TIME_DAEMON])
def build(evidence: Evidence) -> Clock:
    """Combine `date`, the time daemon and the controller's own measurement. Any one of them is enough."""
    reading = evidence.read_optional(_DATE, date.parse, empty_is_known=False)
    try:
        status = _sync_status(evidence)
    except Missing as missing:
        evidence.note_gap(str(missing))
        status = _SyncStatus()
    measured: Mapping[str, Any] = evidence.host.get("clock") or {}
    if reading is None and status.synced is None and measured.get("skew_s") is None:
        raise Missing(evidence.describe_gaps() or "no command reported the time")
    reading = reading or blank(date.Clock)
    disagreeing = _disagreeing_sources(status)
    return Clock(
        utc_offset_s=reading["utc_offset_s"],
        timezone=reading["timezone"],
        epoch_s=reading["epoch_s"],
        daemon=status.daemon,
        daemon_stopped=status.daemon is None and not status.synced and _runs_no_daemon(evidence),
        synced=status.synced,
        source=status.source,
        stratum=status.stratum,
        offset_s=status.offset_s,
        sources=status.sources,
        disagreeing=None if status.sources is None else [source["name"] for source in disagreeing],
        disagree_s=_spread_s(disagreeing),
        skew_s=_skew_s(evidence, measured.get("skew_s"), reading["epoch_s"]),
        skew_error_s=measured.get("skew_error_s"),
    )


def is_own_clock(source: str) -> bool:
    """Whether an ntpd source is the local clock driver."""
    return _OWN_CLOCK.match(source) is not None


def _skew_s(evidence: Evidence, measured_s: float | None, host_time_s: int | None) -> float | None:
    """The measured difference to the controller, plus the jump of a clock that was set after the measurement.

    The collector counts from the time at which it started, and `date` ran at some point during its command.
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


def _sync_status(evidence: Evidence) -> _SyncStatus:
    """The status of the first time daemon that answers. A host may have the clients of all of them installed."""
    # The exit code comes from the last "command -v", so it only shows which tool is missing.
    text = evidence.text(_TIME_DAEMON, accept=None)
    answers = {tool: section for tool, section in sections_by_name(text).items() if section.text.strip()}
    # ntpq prints errors on stderr.
    daemon_is_down = "ntpq: read: Connection refused" in evidence.stderr(_TIME_DAEMON)

    if "chronyc" in answers:
        tracking = evidence.parse_section(_TIME_DAEMON, answers["chronyc"], chronyc.parse_tracking)
        if tracking is not None:
            return _chrony_status(evidence, tracking, answers.get("chronyc_sources"))
        daemon_is_down |= _is_refusal(chronyc.parse_tracking(answers["chronyc"].text))

    if "ntpq" in answers:
        peers = evidence.parse_section(_TIME_DAEMON, answers["ntpq"], ntpq.parse)
        if peers is not None:
            return _ntpd_status(peers)
        daemon_is_down |= _is_refusal(ntpq.parse(answers["ntpq"].text))

    status = _openntpd_status(answers.get("ntpctl")) or _systemd_status(evidence, answers, daemon_is_down)
    if status is not None:
        return status
    if daemon_is_down:
        # A client is installed but its daemon is not running, so nothing disciplines the clock.
        return _SyncStatus(synced=False)
    raise Missing(f"{_TIME_DAEMON}: no time daemon answered")


def _runs_no_daemon(evidence: Evidence) -> bool:
    """Whether the search for a daemon's process ran to its end, and found none."""
    sections = sections_by_name(evidence.stdout(_TIME_DAEMON))
    has_searched = "running" in sections and "timedatectl" in sections
    return has_searched and not sections["running"].text.strip() and "hidepid" not in evidence.stderr(_TIME_DAEMON)


def _is_refusal(parsed: Parsed[Any]) -> bool:
    """Whether a client reports that its daemon is not running."""
    error = parsed.error or ""
    return parsed.state == TOOL_ERROR and ("Cannot talk to daemon" in error or "Connection refused" in error)


def _chrony_status(evidence: Evidence, tracking: chronyc.Tracking, source_list: Section | None) -> _SyncStatus:
    synced = tracking["synced"]
    sources = evidence.parse_section_if_any(_TIME_DAEMON, source_list, chronyc_sources.parse)
    return _SyncStatus(
        daemon="chrony",
        synced=synced,
        source=tracking["source"],
        stratum=tracking["stratum"] if synced else None,
        offset_s=tracking["offset_s"] if synced else None,
        sources=convert_each(_chrony_source, sources),
    )


def _ntpd_status(peers: list[ntpq.Peer]) -> _SyncStatus:
    sources = [_ntpd_source(peer) for peer in peers]
    for peer in peers:
        if peer["tally"] in _SELECTED_TALLIES and not is_own_clock(peer["remote"]):
            stratum = None if peer["stratum"] is None else peer["stratum"] + 1
            return _SyncStatus("ntpd", synced=True, source=peer["remote"], stratum=stratum, offset_s=peer["offset_s"], sources=sources)
    return _SyncStatus("ntpd", synced=False, sources=sources)


def _openntpd_status(answer: Section | None) -> _SyncStatus | None:
    status = _OPENNTPD_STATUS.search(answer.text) if answer else None
    if status is None:
        return None
    stratum = status[1]
    if stratum is None:
        return _SyncStatus("openntpd", synced=False)
    return _SyncStatus("openntpd", synced=True, stratum=int(stratum))


def _systemd_status(evidence: Evidence, answers: Mapping[str, Section], other_daemon_is_down: bool) -> _SyncStatus | None:
    """What timedatectl reports, whichever daemon sets the clock. Raises Missing if it cannot be trusted."""
    systemd = evidence.parse_section_if_any(_TIME_DAEMON, answers.get("timedatectl"), timedatectl.parse)
    if systemd is None or systemd["synchronized"] is None:
        return None
    other_daemons = [name for name in answers["running"].text.split() if name != _TIMESYNCD] if "running" in answers else []
    if not systemd["synchronized"] and other_daemons:
        # systemd looks at a flag of the kernel, which not every daemon sets.
        raise Missing(f"{_TIME_DAEMON}: {other_daemons[0]} is running, but its sync status is unknown")
    timesyncd_runs = systemd["timesyncd_active"]
    if timesyncd_runs is None:
        has_other_client = "chronyc" in answers or "ntpq" in answers
        timesyncd_runs = systemd["ntp_enabled"] and not has_other_client
    if timesyncd_runs and not other_daemon_is_down:
        return _SyncStatus("timesyncd", synced=systemd["synchronized"])
    return _SyncStatus(synced=systemd["synchronized"])


def _chrony_source(source: chronyc_sources.Source) -> Source:
    return _source(source["name"], _STATE_OF_CHRONY_SOURCE[source["state"]], source["stratum"], source["reach"], source["offset_s"])


def _ntpd_source(peer: ntpq.Peer) -> Source:
    return _source(peer["remote"], _STATE_OF_TALLY.get(peer["tally"], "rejected"), peer["stratum"], peer["reach"], peer["offset_s"])


def _source(name: str, state: SourceState, stratum: int | None, reach: int | None, offset_s: float | None) -> Source:
    last_eight_polls = None if reach is None else reach & 0xFF
    return Source(
        name=name,
        state="unreachable" if reach == 0 else state,
        stratum=stratum,
        reach=last_eight_polls,
        answered=None if last_eight_polls is None else bin(last_eight_polls).count("1"),
        offset_s=offset_s,
    )


def _disagreeing_sources(status: _SyncStatus) -> list[Source]:
    """The conflicting sources, if the conflict stops the daemon from selecting one."""
    if status.sources is None or status.synced is not False:
        return []
    return [source for source in status.sources if source["state"] == "falseticker"]


def _spread_s(sources: list[Source]) -> float | None:
    offsets = [source["offset_s"] for source in sources if source["offset_s"] is not None]
    if len(offsets) < 2:
        return None
    return round(max(offsets) - min(offsets), 6)
