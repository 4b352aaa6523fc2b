# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The system clock: its time zone, its time daemon, and its offsets from its source and from the controller."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Literal, Mapping, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import chronyc, chronyc_sources, date, ntpq
from ..parsers._parsed import TOOL_ERROR, Parsed
from ..parsers._sections import Section, placed, sections
from . import _shared
from ._context import Evidence, Missing, instant


class Source(TypedDict):
    name: Annotated[str, "The source's address or name."]
    state: Annotated[
        Literal["selected", "candidate", "rejected", "falseticker", "unreachable"],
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
        Literal["chrony", "ntpd", "openntpd", "timesyncd"] | None,
        "The time daemon that answered; null if none did or it could not be identified.",
    ]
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


ITEMS: Tuple[str, ...] = ("underlay.clock", "underlay.time_daemon")
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.time_daemon"
_SECONDS_CUT_OFF = 2.0  # both times are whole seconds, and the shell counts in steps
_SELECTED = "*o"
# ntpd's local clock driver.
_OWN_CLOCK = re.compile(r"127\.127\.1\.|LOCAL\(")
# ntpctl: "4/4 peers valid, constraint offset -1s, clock synced, stratum 3", "0/4 peers valid, clock unsynced"
_OPENNTPD = re.compile(r"\bclock (?:synced, stratum ([0-9]{1,3})|unsynced)")
_TALLIES = {"*": "selected", "o": "selected", "+": "candidate", "#": "candidate", "x": "falseticker"}
_STATES = {
    "selected": "selected",
    "combined": "candidate",
    "not_combined": "rejected",
    "variable": "rejected",
    "falseticker": "falseticker",
    "unreachable": "unreachable",
}


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    clock = evidence.read_optional("underlay.clock", date.parse, empty_is_known=False)
    try:
        discipline = _discipline(evidence)
    except Missing as missing:
        evidence.note_missing(str(missing))
        discipline = _nothing(None)
    measured: Mapping[str, Any] = evidence.host.get("clock") or {}
    if clock is None and discipline["synced"] is None and measured.get("skew_s") is None:
        raise Missing("; ".join(evidence.gaps) or "no command reported the time")
    return {
        "utc_offset_s": clock["utc_offset_s"] if clock else None,
        "timezone": clock["timezone"] if clock else None,
        "epoch_s": clock["epoch_s"] if clock else None,
        **discipline,
        **_disagreement(discipline["synced"], discipline["sources"]),
        "skew_s": _skew(evidence, measured.get("skew_s"), clock),
        "skew_error_s": measured.get("skew_error_s"),
    }


def _skew(evidence: Evidence, skew: Optional[float], clock: Optional[Mapping[str, Any]]) -> Optional[float]:
    """The measured difference to the controller, plus the jump of a clock that was set after the measurement.

    The collector counts from the time at which it started, and `date` ran at some point during its command.
    """
    output = evidence.output("underlay.clock")
    if skew is None or output is None or clock is None or clock["epoch_s"] is None:
        return skew
    expected = instant(output.started)
    if expected is None:
        return skew
    late: float = clock["epoch_s"] - expected
    allowed = _SECONDS_CUT_OFF + (output.duration_ms or 0) / 1000
    return skew if -_SECONDS_CUT_OFF <= late <= allowed else round(skew + late, 3)


def _nothing(synced: Optional[bool]) -> Dict[str, Any]:
    return {"daemon": None, "synced": synced, "source": None, "stratum": None, "offset_s": None, "sources": None}


def _discipline(evidence: Evidence) -> Dict[str, Any]:
    """The status of the first time daemon that answers. A host may have the clients of all three installed."""
    # The exit code comes from the last "command -v", so it only shows which tool is missing.
    parts = {part.name: part for part in sections(evidence.text(_ITEM, accept=None))}
    refused = False
    for name, read in (("chronyc", _chrony), ("ntpq", _ntpd)):
        part = parts.get(name)
        if part is None or not part.text.strip():
            continue
        found, error = read(evidence, part, parts)
        if found is not None:
            return found
        refused = refused or error
    openntpd = _OPENNTPD.search(parts["ntpctl"].text) if "ntpctl" in parts else None
    if openntpd is not None:
        stratum = openntpd.group(1)
        return {**_nothing(stratum is not None), "daemon": "openntpd", "stratum": int(stratum) if stratum else None}
    output = evidence.output(_ITEM)
    # ntpq prints errors on stderr.
    refused = refused or "ntpq: read: Connection refused" in ((output.stderr or "") if output is not None else "")
    status = parts.get("timedatectl")
    if status is not None and status.text.strip():
        systemd = evidence.try_take(_ITEM, placed(_shared.parse_timedatectl(status.text), status))
        silent = parts["running"].text.split() if "running" in parts else []
        if systemd is not None and systemd["synchronized"] is False and silent:
            # systemd looks at a flag of the kernel, which not every daemon sets.
            raise Missing(f"{_ITEM}: {silent[0]} is running, but its sync status is unknown")
        if systemd is not None and systemd["synchronized"] is not None:
            alone = not any(parts[name].text.strip() for name in ("chronyc", "ntpq") if name in parts)
            runs = systemd["timesyncd_active"] or (systemd["timesyncd_active"] is None and systemd["ntp_enabled"] and alone)
            return {**_nothing(systemd["synchronized"]), "daemon": "timesyncd" if runs and not refused else None}
    if refused:
        # A client is installed but its daemon is not running, so nothing disciplines the clock.
        return _nothing(False)
    raise Missing(f"{_ITEM}: no time daemon answered")


def _chrony(evidence: Evidence, part: Section, parts: Mapping[str, Section]) -> Tuple[Optional[Dict[str, Any]], bool]:
    """Return the facts or None, and whether chronyc reports that the daemon is not running."""
    parsed = placed(chronyc.parse_tracking(part.text), part)
    tracking = evidence.try_take(_ITEM, parsed)
    if tracking is None:
        return None, _refused(parsed)
    stratum = tracking["stratum"]
    return {
        "daemon": "chrony",
        "synced": tracking["synced"],
        "source": tracking["source"],
        "stratum": stratum if tracking["synced"] else None,
        "offset_s": tracking["offset_s"] if tracking["synced"] else None,
        "sources": _sources_of_chrony(evidence, parts.get("chronyc_sources")),
    }, False


def _ntpd(evidence: Evidence, part: Section, _parts: Mapping[str, Section]) -> Tuple[Optional[Dict[str, Any]], bool]:
    parsed = placed(ntpq.parse(part.text), part)
    peers = evidence.try_take(_ITEM, parsed)
    if peers is None:
        return None, _refused(parsed)
    selected = next((peer for peer in peers if peer["tally"] in _SELECTED and not is_own_clock(peer["remote"])), None)
    stratum = selected["stratum"] if selected else None
    return {
        "daemon": "ntpd",
        "synced": selected is not None,
        "source": selected["remote"] if selected else None,
        "stratum": None if stratum is None else stratum + 1,
        "offset_s": selected["offset_s"] if selected else None,
        "sources": [_source(peer["remote"], _TALLIES.get(peer["tally"], "rejected"), peer) for peer in peers],
    }, False


def is_own_clock(source: str) -> bool:
    """Whether an ntpd source is the local clock driver."""
    return _OWN_CLOCK.match(source) is not None


def _refused(parsed: Parsed[Any]) -> bool:
    said = parsed.error or ""
    return parsed.state == TOOL_ERROR and ("Cannot talk to daemon" in said or "Connection refused" in said)


def _sources_of_chrony(evidence: Evidence, part: Optional[Section]) -> Optional[List[Dict[str, Any]]]:
    if part is None or not part.text.strip():
        return None
    found = evidence.try_take(_ITEM, placed(chronyc_sources.parse(part.text), part))
    return None if found is None else [_source(source["name"], _STATES[source["state"]], source) for source in found]


def _disagreement(synced: Optional[bool], sources: Optional[List[Dict[str, Any]]]) -> Dict[str, Any]:
    """The conflicting sources and their spread, if the conflict stops the daemon from selecting one."""
    if sources is None:
        return {"disagreeing": None, "disagree_s": None}
    apart = [source for source in sources if source["state"] == "falseticker"] if synced is False else []
    offsets = [source["offset_s"] for source in apart if source["offset_s"] is not None]
    return {
        "disagreeing": [source["name"] for source in apart],
        "disagree_s": round(max(offsets) - min(offsets), 6) if len(offsets) > 1 else None,
    }


def _source(name: str, state: str, told: Mapping[str, Any]) -> Dict[str, Any]:
    """Convert a chrony or ntpd source to the common format."""
    reach = told["reach"]
    return {
        "name": name,
        "state": "unreachable" if reach == 0 else state,
        "stratum": told["stratum"],
        "reach": None if reach is None else reach & 0xFF,
        "answered": None if reach is None else bin(reach & 0xFF).count("1"),
        "offset_s": told["offset_s"],
    }
