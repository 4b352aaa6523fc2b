# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel datapath, its ports, and counter deltas between the two samples."""

from __future__ import annotations

import re
from typing import (
    Mapping,
    NamedTuple,
    Pattern,
    TypedDict,
)

from ..annotated import Annotated
from ..connectivity.own_objects import is_test_interface
from ..evidence import FINISHED, Evidence, Missing, convert_each, counter_deltas, epoch_seconds, sections_by_name, share, subsystem
from ..parsing.parsed import Parsed
from ..parsing.sections import Section
from ..underlay import links
from . import brctl, mm_dpctl, ovs_vsctl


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
    lost: Annotated[int | None, "Packets lost before they reached the agent in that time (count)."]
    misses: Annotated[int | None, "Packets that matched no flow in that time (count)."]
    lost_ratio: Annotated[float | None, "Lost upcalls as a share of flow misses (0 to 1); 0 without misses."]
    flows: Annotated[int | None, "By how many the installed flows rose or fell (count)."]
    sent_packets: Annotated[int | None, "Packets that all ports sent in that time (count); null if ports came or went."]


class Sample(TypedDict):
    started_s: Annotated[float, "When the query started by the host's clock, in seconds since 1970-01-01 UTC."]
    duration_s: Annotated[float, "How long the query took, in seconds."]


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
    samples: Annotated[list[Sample], "When the counters and flows were read."]


class _OtherSwitches(NamedTuple):
    open_vswitch: OpenVswitch | None = None
    linux_bridges: list[LinuxBridge] | None = None


_DATAPATH = "overlay.datapath"
_OPEN_VSWITCH = "overlay.open_vswitch"


# mm-dpctl's errors for a missing datapath: its own up to 2015.06, the kernel's in 5.x.
_NO_DATAPATH = re.compile(r"Could not find datapath|No such device|No such datapath|Could not find any installed datapath")
# The collector did not start mm-dpctl, or mm-dpctl found no such netlink family.
_NO_MODULE = re.compile(r"openvswitch kernel module is not loaded|mm-dpctl.{0,10}\] Error: \[2\] No such file or directory")
# mm-dpctl's name for each counter of Port.
_PORT_COUNTERS = {
    "rx_packets": "rxPackets",
    "tx_packets": "txPackets",
    "rx_bytes": "rxBytes",
    "tx_bytes": "txBytes",
    "rx_errors": "rxErrors",
    "tx_errors": "txErrors",
    "rx_dropped": "rxDropped",
    "tx_dropped": "txDropped",
}
_NO_COUNTERS: Mapping[str, int | None] = dict.fromkeys(_PORT_COUNTERS)


@subsystem("datapath", [_DATAPATH, _OPEN_VSWITCH], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Datapath:
    """The datapath of the first sample that has one, with its growth until the second."""
    if _is_absent(evidence, round_number=1):
        # A starting agent recreates the datapath, so it may only exist in the second sample.
        recreated = _second_sample(evidence)
        if _reports(evidence, _NO_MODULE, round_number=1):
            evidence.note_gap(f"{_DATAPATH}: the openvswitch kernel module is not loaded")
        if recreated is None or _is_empty(recreated):
            return _absent_datapath(evidence)
        return _datapath(evidence, recreated, second=None)

    first = evidence.read(_DATAPATH, _parse, empty_is_known=False)
    if _is_empty(first):
        raise Missing(f"{_DATAPATH} was truncated before any usable output")
    second = _second_sample(evidence)
    if second is not None and (second["name"], second["index"]) != (first["name"], first["index"]):
        second = None  # the datapath was recreated between samples
    return _datapath(evidence, first, second)


def _parse(text: str) -> Parsed[mm_dpctl.Datapath]:
    """Parse the text before the flow totals, which tunnels.py reads."""
    return mm_dpctl.parse_show(text.partition("### tunnels\n")[0])


def _second_sample(evidence: Evidence) -> mm_dpctl.Datapath | None:
    if _is_absent(evidence, round_number=2):
        return None
    return evidence.read_second_sample(_DATAPATH, _parse)


def _is_absent(evidence: Evidence, round_number: int) -> bool:
    return _reports(evidence, _NO_DATAPATH, round_number) or _reports(evidence, _NO_MODULE, round_number)


def _reports(evidence: Evidence, error: Pattern[str], round_number: int) -> bool:
    """Whether mm-dpctl ran to its end and printed the error on either stream."""
    output = evidence.output(_DATAPATH, round_number)
    if output is None or output.state not in FINISHED:
        return False
    text = (output.stdout or "") + (output.stderr or "")
    # Much faster than the pattern on the long output of a healthy host.
    may_match = "No such" in text or "Could not" in text or "not loaded" in text
    return may_match and error.search(text) is not None


def _is_empty(sample: mm_dpctl.Datapath) -> bool:
    return sample["name"] is None and sample["index"] is None and not sample["ports"]


def _samples(evidence: Evidence) -> list[Sample]:
    outputs = (evidence.output(_DATAPATH, round_number) for round_number in (1, 2))
    samples = []
    for output in filter(None, outputs):
        started_s = epoch_seconds(output.started)
        if started_s is not None:
            samples.append(Sample(started_s=started_s, duration_s=output.duration_ms / 1000))
    return samples


def _absent_datapath(evidence: Evidence) -> Datapath:
    other_switches = _other_switches(evidence)
    return Datapath(
        exists=False,
        name=None,
        index=None,
        flows=None,
        hits=None,
        lost=None,
        misses=None,
        ports=None,
        delta=None,
        samples=_samples(evidence),
        open_vswitch=other_switches.open_vswitch,
        linux_bridges=other_switches.linux_bridges,
    )


def _datapath(evidence: Evidence, first: mm_dpctl.Datapath, second: mm_dpctl.Datapath | None) -> Datapath:
    seconds = evidence.seconds_between(_DATAPATH)
    stats = first["stats"]
    later_ports = second["ports"] if second else []
    other_switches = _other_switches(evidence)
    return Datapath(
        exists=True,
        name=first["name"],
        index=first["index"],
        samples=_samples(evidence),
        flows=stats["flows"],
        hits=stats["hits"],
        lost=stats["lost"],
        misses=stats["misses"],
        ports=_ports([port for port in first["ports"] if not is_test_interface(port["name"])], later_ports, seconds),
        delta=_growth(evidence, first, second),
        open_vswitch=other_switches.open_vswitch,
        linux_bridges=other_switches.linux_bridges,
    )


def _growth(evidence: Evidence, first: mm_dpctl.Datapath, second: mm_dpctl.Datapath | None) -> Growth | None:
    seconds = evidence.seconds_between(_DATAPATH)
    if second is None or seconds is None:
        return None
    deltas = counter_deltas(first["stats"], second["stats"], ("hits", "lost", "misses"))
    if deltas is None:
        return None
    lost = deltas["lost"]
    misses = deltas["misses"]
    # Lost packets are also counted as misses.
    lost_ratio = 0.0 if lost == misses == 0 else share(lost, misses)
    flows_before, flows_after = first["stats"]["flows"], second["stats"]["flows"]
    has_same_ports = list(map(_port_identity, first["ports"])) == list(map(_port_identity, second["ports"]))
    return Growth(
        seconds=seconds,
        hits=deltas["hits"],
        lost=lost,
        misses=misses,
        lost_ratio=lost_ratio,
        flows=None if flows_before is None or flows_after is None else flows_after - flows_before,
        sent_packets=_sent_packets(first, second) if has_same_ports else None,
    )


def _sent_packets(first: mm_dpctl.Datapath, second: mm_dpctl.Datapath) -> int | None:
    """How many packets all ports sent between two samples; None after a reset."""
    before, after = ([port["stats"]["txPackets"] for port in sample["ports"] if port["stats"]] for sample in (first, second))
    growths: list[int] = [later - earlier for earlier, later in zip(before, after)]
    if not growths or len(before) != len(after) or min(growths) < 0:
        return None
    return sum(growths)


def _ports(first: list[mm_dpctl.Port], second: list[mm_dpctl.Port], seconds: float | None) -> list[Port]:
    later_counters = {_port_identity(port): _counters(port) for port in second if port["stats"]}
    ports = []
    for port in first:
        counters = _counters(port)
        delta = None
        if port["stats"] is not None:
            delta = links.growth(counters, later_counters.get(_port_identity(port)), seconds)
        ports.append(_port(port, counters, delta))
    return ports


def _port_identity(port: mm_dpctl.Port) -> tuple[int, str, str]:
    return port["no"], port["name"], port["type"]


def _counters(port: mm_dpctl.Port) -> Mapping[str, int | None]:
    """The port's counters under our names; None where the tool printed none, or one above 2^63, which Java prints negative."""
    stats = port["stats"]
    if not stats:
        return _NO_COUNTERS
    counters = {}
    for field, printed_name in _PORT_COUNTERS.items():
        count = stats.get(printed_name)
        counters[field] = None if count is None or count < 0 else count
    return counters


def _port(port: mm_dpctl.Port, counters: Mapping[str, int | None], delta: links.Growth | None) -> Port:
    return Port(
        number=port["no"],
        name=port["name"],
        kind=port["type"].lower(),
        rx_packets=counters["rx_packets"],
        tx_packets=counters["tx_packets"],
        rx_bytes=counters["rx_bytes"],
        tx_bytes=counters["tx_bytes"],
        rx_errors=counters["rx_errors"],
        tx_errors=counters["tx_errors"],
        rx_dropped=counters["rx_dropped"],
        tx_dropped=counters["tx_dropped"],
        delta=delta,
    )


def _other_switches(evidence: Evidence) -> _OtherSwitches:
    """Open vSwitch and Linux bridges. None, without a gap, if the tools were not run or are not installed."""
    if not evidence.was_collected(_OPEN_VSWITCH):
        return _OtherSwitches()
    listings = sections_by_name(evidence.text_optional(_OPEN_VSWITCH, accept=None) or "")
    linux_bridges = evidence.parse_section_if_any(_OPEN_VSWITCH, listings.get("linux_bridges"), brctl.parse)
    return _OtherSwitches(_open_vswitch(evidence, listings.get("bridges")), convert_each(_linux_bridge, linux_bridges))


def _linux_bridge(bridge: brctl.Bridge) -> LinuxBridge:
    return LinuxBridge(name=bridge["name"], ports=bridge["ports"])


def _open_vswitch(evidence: Evidence, listing: Section | None) -> OpenVswitch | None:
    if listing is None:
        return None
    switch = evidence.parse_section_if_any(_OPEN_VSWITCH, listing, ovs_vsctl.parse)
    if switch is None:
        return OpenVswitch(version=None, bridges=None)
    return OpenVswitch(version=switch["version"], bridges=[_open_vswitch_bridge(bridge) for bridge in switch["bridges"]])


def _open_vswitch_bridge(bridge: ovs_vsctl.Bridge) -> OpenVswitchBridge:
    interfaces = [interface for port in bridge["ports"] for interface in port["interfaces"]]
    return OpenVswitchBridge(
        name=bridge["name"],
        ports=[port["name"] for port in bridge["ports"]],
        errors=[InterfaceError(interface=interface["name"], error=interface["error"]) for interface in interfaces if interface["error"]],
    )
