# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel datapath, its ports, and counter deltas between the two samples."""

from __future__ import annotations

import re
from functools import partial
from typing import Any, Dict, List, Mapping, Optional, Pattern, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import brctl, mm_dpctl, ovs_vsctl
from ..parsers._parsed import Parsed
from ..parsers._sections import Section
from . import _log, _parts, links
from ._context import Evidence, Missing, delta


class LinuxBridge(TypedDict):
    name: Annotated[str, "Its name."]
    ports: Annotated[list[str], "Names of its interfaces."]


class InterfaceError(TypedDict):
    interface: Annotated[str, "The interface."]
    error: Annotated[str, "The error from Open vSwitch."]


class OpenVswitchBridge(TypedDict):
    name: Annotated[str, "Its name."]
    ports: Annotated[list[str], "Names of its ports."]
    errors: Annotated[list[InterfaceError], "Interfaces that could not be opened."]


class OpenVswitch(TypedDict):
    """Output of ovs-vsctl; null if it is missing or was not run."""

    version: Annotated[str | None, "Its release."]
    bridges: Annotated[list[OpenVswitchBridge] | None, "Bridges managed by ovs-vswitchd."]


class Port(TypedDict):
    number: Annotated[int, "Port number in the datapath."]
    name: Annotated[str, "The port or interface name."]
    kind: Annotated[str, "The port type, such as internal, netdev (an interface), gre or vxlan."]
    rx_packets: Annotated[int | None, "Packets received since the port was created (count)."]
    tx_packets: Annotated[int | None, "Packets sent since the port was created (count)."]
    rx_bytes: Annotated[int | None, "Bytes received since the port was created."]
    tx_bytes: Annotated[int | None, "Bytes sent since the port was created."]
    rx_errors: Annotated[int | None, "Receive errors since the port was created (count)."]
    tx_errors: Annotated[int | None, "Transmit errors since the port was created (count)."]
    rx_dropped: Annotated[int | None, "Receive drops since the port was created (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops since the port was created (count)."]
    delta: Annotated[
        links.Growth | None,
        "Counter deltas between the two samples; null without a second sample or after a reset.",
    ]


class Growth(TypedDict):
    """Datapath counter deltas between the two samples; null without a second sample or after a reset."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    hits: Annotated[int | None, "Packets that matched a flow in that time (count)."]
    lost: Annotated[int | None, "Packets lost on the way to the agent in that time (count)."]
    misses: Annotated[int | None, "Packets that matched no flow in that time (count)."]
    lost_ratio: Annotated[float | None, "Lost upcalls as a share of flow misses (0 to 1); 0 without misses."]


class Datapath(TypedDict):
    """The kernel datapath that carries all virtual traffic."""

    exists: Annotated[bool, "The datapath exists."]
    name: Annotated[str | None, "Its name."]
    index: Annotated[int | None, "Its interface index."]
    flows: Annotated[int | None, "Installed flows (count)."]
    hits: Annotated[int | None, "Packets that matched a flow since the datapath was created (count)."]
    lost: Annotated[int | None, "Upcalls that did not reach the agent since the datapath was created (count)."]
    misses: Annotated[int | None, "Packets that matched no flow since the datapath was created (count)."]
    linux_bridges: Annotated[
        list[LinuxBridge] | None,
        "Linux bridges; null if not requested, or if brctl or the bridge module is missing.",
    ]
    open_vswitch: OpenVswitch | None
    ports: Annotated[list[Port] | None, "Its ports; null when there is no datapath."]
    delta: Growth | None


ITEMS: Tuple[str, ...] = ("overlay.datapath", "overlay.open_vswitch")
GROUPS: Tuple[str, ...] = ("compute", "gateway")

# mm-dpctl's errors for a missing datapath: its own up to 2015.06, the kernel's in 5.x.
_OPEN_VSWITCH = "overlay.open_vswitch"
_NO_DATAPATH = re.compile(r"Could not find datapath|No such device|No such datapath|Could not find any installed datapath")
# The collector did not start mm-dpctl, or mm-dpctl found no such netlink family.
_NO_MODULE = re.compile(r"openvswitch kernel module is not loaded|mm-dpctl.{0,10}\] Error: \[2\] No such file or directory")
_GROWING = ("hits", "lost", "misses")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    parse = partial(_parse, tap_counters="tap counters" not in evidence.host.get("skip", ()))
    if _is_absent(evidence):
        # A starting agent recreates the datapath, so it may only exist in the second sample.
        first = None if _is_absent(evidence, 2) else evidence.read_second_sample("overlay.datapath", parse)
        second = None
        if _says(evidence, _NO_MODULE):
            evidence.note_missing("overlay.datapath: the openvswitch kernel module is not loaded")
        if first is None or _is_empty(first):
            absent: Dict[str, Any] = dict.fromkeys(("name", "index", "flows", "hits", "lost", "misses", "ports", "delta"))
            return {**absent, "exists": False, **_other_switches(evidence)}
    else:
        first = evidence.read("overlay.datapath", parse, empty_is_known=False)
        if _is_empty(first):
            raise Missing("overlay.datapath was truncated before any usable output")
        second = None if _is_absent(evidence, 2) else evidence.read_second_sample("overlay.datapath", parse)
    if second is not None and (second["name"], second["index"]) != (first["name"], first["index"]):
        second = None  # the datapath was recreated between samples
    seconds = evidence.seconds_between("overlay.datapath")
    return {
        "exists": True,
        "name": first["name"],
        "index": first["index"],
        **first["stats"],
        "ports": _ports(first["ports"], second["ports"] if second else [], seconds),
        "delta": _grown(first["stats"], second["stats"] if second else None, seconds),
        **_other_switches(evidence),
    }


def _other_switches(evidence: Evidence) -> Dict[str, Any]:
    """Open vSwitch and Linux bridges. None, without a gap, if the tools were not run or are not installed."""
    nothing: Dict[str, Any] = {"open_vswitch": None, "linux_bridges": None}
    if not _log.asked(evidence, _OPEN_VSWITCH):
        return nothing
    try:
        parts = _parts.parts(evidence, _OPEN_VSWITCH)
    except Missing as missing:
        evidence.note_missing(str(missing))
        return nothing
    bridges = _parts.read(evidence, _OPEN_VSWITCH, parts.get("linux_bridges"), brctl.parse)
    return {
        "open_vswitch": _open_vswitch(evidence, parts),
        "linux_bridges": None if bridges is None else [{"name": one["name"], "ports": one["ports"]} for one in bridges],
    }


def _open_vswitch(evidence: Evidence, parts: Dict[str, Section]) -> Optional[Dict[str, Any]]:
    if "bridges" not in parts:
        return None
    shown = _parts.read(evidence, _OPEN_VSWITCH, parts["bridges"], ovs_vsctl.parse)
    if shown is None:
        return {"version": None, "bridges": None}
    return {"version": shown["version"], "bridges": [_bridge(bridge) for bridge in shown["bridges"]]}


def _bridge(one: ovs_vsctl.Bridge) -> Dict[str, Any]:
    interfaces = [interface for port in one["ports"] for interface in port["interfaces"]]
    return {
        "name": one["name"],
        "ports": [port["name"] for port in one["ports"]],
        "errors": [{"interface": interface["name"], "error": interface["error"]} for interface in interfaces if interface["error"]],
    }


def _parse(text: str, tap_counters: bool) -> Parsed[mm_dpctl.Datapath]:
    """Parse the text before the flow totals, which tunnels.py reads."""
    return mm_dpctl.parse_show(text.partition("### tunnels\n")[0], tap_counters)


def _is_absent(evidence: Evidence, number: int = 1) -> bool:
    return _says(evidence, _NO_DATAPATH, number) or _says(evidence, _NO_MODULE, number)


def _says(evidence: Evidence, pattern: Pattern[str], number: int = 1) -> bool:
    output = evidence.output("overlay.datapath", number)
    if output is None or output.state not in ("ok", "failed"):
        return False
    text = (output.stdout or "") + (output.stderr or "")
    # Much faster than the pattern on the long output of a healthy host.
    may_match = "No such" in text or "Could not" in text or "not loaded" in text
    return may_match and pattern.search(text) is not None


def _is_empty(shown: Mapping[str, Any]) -> bool:
    return shown["name"] is None and shown["index"] is None and not shown["ports"]


def _grown(first: Mapping[str, Any], second: Optional[Mapping[str, Any]], seconds: Optional[float]) -> Optional[Dict[str, Any]]:
    grown = delta(first, second, seconds, _GROWING)
    if grown is not None:
        lost, misses = grown["lost"], grown["misses"]
        # Lost packets are also counted as misses.
        known = lost is not None and misses is not None
        grown["lost_ratio"] = round(lost / misses, 6) if known and misses else 0.0 if known and not lost else None
    return grown


def _ports(first: List[Dict[str, Any]], second: List[Dict[str, Any]], seconds: Optional[float]) -> List[Dict[str, Any]]:
    later = {(port["no"], port["name"], port["type"]): _counters(port) for port in second if port["stats"]}
    ports = []
    for port in first:
        counters = _counters(port)
        after = later.get((port["no"], port["name"], port["type"]))
        # A port without counters has no delta.
        grown = links.growth(counters, after, seconds) if port["stats"] is not None else None
        ports.append({"number": port["no"], "name": port["name"], "kind": port["type"].lower(), **counters, "delta": grown})
    return ports


_NAMES = {name: re.sub(r"([A-Z])", lambda found: "_" + found.group(1).lower(), name) for name in mm_dpctl.COUNTERS}
_NO_COUNTERS = dict.fromkeys(_NAMES.values())


def _counters(port: Mapping[str, Any]) -> Dict[str, Any]:
    """rxPackets as rx_packets; None where the tool printed none, or one above 2^63, which Java prints negative."""
    stats = port["stats"]
    if not stats:
        return _NO_COUNTERS
    return {ours: None if (count := stats.get(theirs)) and count < 0 else count for theirs, ours in _NAMES.items()}
