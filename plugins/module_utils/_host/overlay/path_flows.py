# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Datapath flows between two VMs, and their growth between two samples. Only the trace playbook collects them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any, Dict, NamedTuple, TypedDict, cast

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, counter_deltas, subsystem
from ..flows import flow_parser
from ..flows.masks import Mask
from ..parsing.sections import Section, sections


class Traffic(TypedDict):
    """What a flow matches, and where it sends it."""

    sources: Annotated[list[str], "Source address (ARP sender) and its translation. Empty: any."]
    destinations: Annotated[list[str], "Destination address (ARP target) and its translation. Empty: any."]
    from_mac: Annotated[str | None, "Source MAC address on ingress."]
    to_mac: Annotated[str | None, "Destination MAC address on ingress."]
    protocol: Annotated[int | None, "IP protocol number, or ARP operation."]
    from_port: Annotated[int | None, "TCP or UDP source port; null: none, or any."]
    to_port: Annotated[int | None, "TCP or UDP destination port; null: none, or any."]
    arp: Annotated[bool, "These are ARP packets."]
    in_port: Annotated[int | None, "Number of the ingress datapath port."]
    tunnel_from: Annotated[str | None, "Tunnel source address; null for local traffic."]
    tunnel_to: Annotated[list[str], "Tunnel destination addresses."]
    tunnel_keys: Annotated[list[int], "Tunnel keys that the packets are sent with; a key stands for a virtual port."]
    out_ports: Annotated[list[int], "Output port numbers; empty for dropped traffic."]


class PathFlow(Traffic):
    """Flows with the same endpoints, input port and outputs."""

    packets: Annotated[int, "Packets since the flows were created (count)."]
    more: Annotated[int, "Packets between the samples (count); a lower bound."]
    mean_bytes: Annotated[int, "Mean packet size between the samples, in bytes; 0 without packets."]
    active: Annotated[bool, "A packet used one of the flows between the samples."]


class Counters(TypedDict):
    """Growth from before the first sample of flows until after the second."""

    link: Annotated[str, "The interface."]
    received: Annotated[int, "Packets received, before any filter (count)."]
    sent: Annotated[int, "Packets sent (count)."]
    refused: Annotated[int, "Incoming packets that the device dropped or counted as errors (count)."]
    dropped_in: Annotated[int, "Packets dropped by its ingress qdisc (count)."]
    dropped_out: Annotated[int, "Outgoing packets dropped by the device or its root qdisc (count)."]
    filtered: Annotated[int, "Packets dropped by its clsact qdisc, in either direction (count)."]


class PortTotals(TypedDict):
    """Growth of all flows of one datapath port between the samples. Flows that ended meanwhile are missing."""

    number: Annotated[int, "Number of the datapath port."]
    received: Annotated[int, "Packets of the flows that enter there (count)."]
    sent: Annotated[int, "Packets of the flows that output there (count)."]


class KeyTotals(TypedDict):
    """Growth of all flows that send with one tunnel key."""

    key: Annotated[int, "The tunnel key."]
    sent: Annotated[int, "Packets sent with it (count)."]


class PathFlows(TypedDict):
    """Flows between two virtual machines, in both directions."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    window: Annotated[list[float], "Times of the two samples of the counters by the host's clock, in seconds since 1970."]
    counters: Annotated[list[Counters], "Packet counters of the interfaces."]
    flows: Annotated[list[PathFlow] | None, "Flows between the VMs, in both directions; null if they could not be read."]
    unread: Annotated[str, "Why the flows could not be read; empty if they were, or were left alone."]
    ports: Annotated[list[PortTotals], "Totals of all flows by port; empty above 20,000 flows."]
    tunnel_keys: Annotated[list[KeyTotals], "Totals of all flows by the tunnel key that they set; empty above 20,000 flows."]


@dataclass
class _FlowTotals:
    """The flows of one dump that carry the same traffic."""

    traffic: Traffic
    flows: int = 0
    packets: int = 0
    bytes: int = 0
    last_used_ms: int = 0


class _Dump(NamedTuple):
    """One sample of the flows: its time, and its totals by the values of their traffic."""

    at_ms: int
    totals: dict[tuple[str, ...], _FlowTotals]


# A flow as flow_parser returns it, and one of its keys, such as {"key": "IPv4", "src": …, "dst": …}.
_Flow = Dict[str, Any]
_FlowKey = Dict[str, Any]

_COMMAND = "overlay.path"


# Followed by the time of the dump, in hundredths of a second.
_DUMP_HEADER = "flows "
_COUNTERS_HEADER = re.compile(r"counters ([0-9]{1,12}(?:\.[0-9]+)?)")
_FLOW_COUNT = re.compile(r"[0-9]+ flow")
_COUNTER_NAMES = ("received", "sent", "refused", "dropped_in", "dropped_out", "filtered")
_COUNTER_LINE = re.compile(rf"(?m)^(\S+) ({'|'.join(_COUNTER_NAMES)}) ([0-9]{{1,20}})$")
_PORT_TOTAL_LINE = re.compile(r"(?m)^([0-9]{1,10}) (received|sent) ([0-9]{1,20})$")
_KEY_TOTAL_LINE = re.compile(r"(?m)^([0-9]{1,20}) tunnel ([0-9]{1,20})$")
_WILDCARD_MASK = "0.0.0.0"
_ETHER_TYPE_ARP = 0x0806


@subsystem("path_flows", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> PathFlows:
    """The interface counters, which are read before and after two dumps of the flows, and the flows if they can be read."""
    output = evidence.output(_COMMAND, round_number=2)
    if output is None:
        raise NotApplicable("the flows between the VMs were not requested")
    all_sections = sections(evidence.text(_COMMAND, round_number=2))
    if output.truncated or output.state != "ok":
        raise Missing(f"{_COMMAND}: the list of flows is incomplete")
    path_flows = _counters_only([section for section in all_sections if section.name.startswith("counters")])

    dumps = [section for section in all_sections if section.name.startswith(_DUMP_HEADER)]
    if not dumps:
        return path_flows
    try:
        first, second = _read_dumps(dumps, is_cut=any(section.name == "cut" for section in all_sections))
    except Missing as missing:
        path_flows["unread"] = str(missing)
        return path_flows
    totals = "".join(section.text for section in all_sections if section.name == "ports")
    path_flows["seconds"] = round((second.at_ms - first.at_ms) / 1000, 3)
    path_flows["flows"] = _flows(first, second)
    path_flows["ports"] = _port_totals(totals)
    path_flows["tunnel_keys"] = _key_totals(totals)
    return path_flows


# Counters and totals


def _counters_only(samples: list[Section]) -> PathFlows:
    headers = [_COUNTERS_HEADER.match(sample.name) for sample in samples]
    window = [float(header[1]) for header in headers if header]
    return PathFlows(
        seconds=round(window[1] - window[0], 3) if len(window) == 2 else 0.0,
        window=window,
        counters=_counter_delta(*samples) if len(samples) == 2 else [],
        flows=None,
        unread="",
        ports=[],
        tunnel_keys=[],
    )


def _counter_delta(first: Section, second: Section) -> list[Counters]:
    """The growth of each interface's counters. Leaves out interfaces that appeared, vanished or were reset between the readings."""
    before = _counters_by_link(first.text)
    after = _counters_by_link(second.text)
    counters = []
    for link in sorted(before.keys() & after.keys()):
        deltas = counter_deltas(before[link], after[link], _COUNTER_NAMES)
        if deltas is not None:
            counters.append(cast(Counters, {"link": link, **deltas}))
    return counters


def _counters_by_link(sample: str) -> dict[str, dict[str, int]]:
    """The counters by interface and name. Lines with the same interface and counter are added up."""
    links: dict[str, dict[str, int]] = {}
    for link, name, count in _COUNTER_LINE.findall(sample):
        counters = links.setdefault(link, dict.fromkeys(_COUNTER_NAMES, 0))
        counters[name] += int(count)
    return links


def _port_totals(text: str) -> list[PortTotals]:
    ports: dict[int, PortTotals] = {}
    for number, direction, packets in _PORT_TOTAL_LINE.findall(text):
        port = ports.setdefault(int(number), PortTotals(number=int(number), received=0, sent=0))
        if direction == "received":
            port["received"] = int(packets)
        else:
            port["sent"] = int(packets)
    return [ports[number] for number in sorted(ports)]


def _key_totals(text: str) -> list[KeyTotals]:
    return [KeyTotals(key=int(key), sent=int(packets)) for key, packets in sorted(_KEY_TOTAL_LINE.findall(text))]


# The two dumps


def _read_dumps(dumps: list[Section], is_cut: bool) -> list[_Dump]:
    """Both dumps. Raises Missing unless there are two whole ones and every flow is understood."""
    # A failed dump does not even have a flow count.
    if len(dumps) != 2 or not all(dump.text.strip() for dump in dumps):
        raise Missing(f"{_COMMAND}: the flows could not be read twice")
    if not all(map(_is_flow_list, dumps)):
        raise Missing(f"{_COMMAND}: mm-dpctl printed no list of flows")
    if is_cut:
        raise Missing(f"{_COMMAND}: a dump of the flows was cut off")
    return [_read_dump(dump) for dump in dumps]


def _is_flow_list(dump: Section) -> bool:
    has_time = dump.name[len(_DUMP_HEADER) :].isdecimal()
    return has_time and _FLOW_COUNT.match(dump.text.strip()) is not None


def _read_dump(dump: Section) -> _Dump:
    """Add up the flows that carry the same traffic."""
    _count_line, _newline, flow_lines = dump.text.partition("\n")
    totals_by_traffic: dict[tuple[str, ...], _FlowTotals] = {}
    for flow in flow_parser.flows(flow_lines):  # type: ignore[no-untyped-call]
        if flow["unknown"] or flow["actions"] is None:
            raise Missing(f"{_COMMAND}: a flow was not understood")
        traffic = traffic_of(flow)
        totals = totals_by_traffic.setdefault(tuple(map(str, traffic.values())), _FlowTotals(traffic))
        totals.flows += 1
        totals.packets += max(0, flow["packets"] or 0)
        totals.bytes += max(0, flow["bytes"] or 0)
        totals.last_used_ms = max(totals.last_used_ms, flow["last_used_ms"] or 0)
    centiseconds = int(dump.name[len(_DUMP_HEADER) :])
    return _Dump(at_ms=10 * centiseconds, totals=totals_by_traffic)


def _flows(first: _Dump, second: _Dump) -> list[PathFlow]:
    return [_path_flow(first.totals.get(key), second.totals[key], first.at_ms) for key in sorted(second.totals, key=str)]


def _path_flow(before: _FlowTotals | None, after: _FlowTotals, first_dump_ms: int) -> PathFlow:
    """Add the growth since the first sample. A recreated flow restarts at zero, and the packet that creates a flow is not counted."""
    new_packets = after.packets
    new_bytes = after.bytes
    if before is not None and before.packets <= after.packets and before.bytes <= after.bytes:
        new_packets -= before.packets
        new_bytes -= before.bytes
    elif before is not None and before.flows > 1:
        # One of several flows has ended, and the packets of the others may all be old.
        new_packets = 0
    return PathFlow(
        **after.traffic,
        packets=after.packets,
        more=new_packets,
        mean_bytes=new_bytes // new_packets if new_packets else 0,
        active=new_packets > 0 or before is None or after.last_used_ms > first_dump_ms,
    )


# One flow


def traffic_of(flow: _Flow) -> Traffic:
    """What a flow matches and where it sends it. The flow's match takes precedence over its keys."""
    match = flow["match"] or {}
    mask = Mask(flow)  # type: ignore[no-untyped-call]
    keys, masks = mask.keys, mask.masks
    rewrites = [action["key"] for action in flow["actions"] if action["action"] == "SetKey"]
    tunnels = [key for key in rewrites if key["key"] == "Tunnel"]

    def matched(match_field: str, key_name: str, key_field: str) -> Any:
        return match.get(match_field, keys.get(key_name, {}).get(key_field))

    is_arp = matched("EtherType", "EtherType", "type") == _ETHER_TYPE_ARP
    layer, source, destination = ("ARP", "sip", "tip") if is_arp else ("IPv4", "src", "dst")
    address_mask = masks.get(layer, {})
    traffic = Traffic(
        sources=_addresses(matched("NetworkSrc", layer, source), source, address_mask, rewrites),
        destinations=_addresses(matched("NetworkDst", layer, destination), destination, address_mask, rewrites),
        from_mac=matched("EthSrc", "Ethernet", "src"),
        to_mac=matched("EthDst", "Ethernet", "dst"),
        protocol=matched("NetworkProto", layer, "proto"),
        from_port=_transport_port(match.get("SrcPort"), "src", keys, masks),
        to_port=_transport_port(match.get("DstPort"), "dst", keys, masks),
        arp=is_arp,
        in_port=matched("InputPortNumber", "InPort", "port"),
        tunnel_from=matched("TunnelSrc", "Tunnel", "ipv4_src"),
        tunnel_to=sorted({str(tunnel["ipv4_dst"]) for tunnel in tunnels}),
        tunnel_keys=sorted({tunnel["tun_id"] for tunnel in tunnels}),
        out_ports=_output_ports(flow),
    )
    ignores_addresses = all(address_mask.get(field, _WILDCARD_MASK) == _WILDCARD_MASK for field in (source, destination))
    if traffic["tunnel_from"] and masks and ignores_addresses:
        # The agent only matches on the tunnel key. The other fields come from the first packet.
        return _without_packet_fields(traffic)
    return traffic


def _without_packet_fields(traffic: Traffic) -> Traffic:
    return {
        **traffic,
        "sources": [],
        "destinations": [],
        "from_mac": None,
        "to_mac": None,
        "protocol": None,
        "from_port": None,
        "to_port": None,
        "arp": False,
    }


def _addresses(address: str | None, field: str, mask: _FlowKey, rewrites: list[_FlowKey]) -> list[str]:
    """The address before and after rewriting; empty if it is wildcarded."""
    if address is None or mask.get(field) == _WILDCARD_MASK:
        return []
    translations = {str(key[field]) for key in rewrites if key["key"] == "IPv4"}
    return sorted({address, *translations})


def _transport_port(matched: int | None, field: str, keys: dict[str, _FlowKey], masks: dict[str, _FlowKey]) -> int | None:
    """A TCP, UDP or SCTP port, unless it is wildcarded."""
    protocol = next((name for name in ("TCP", "UDP", "SCTP") if name in keys or name in masks), None)
    if protocol is None:
        return None
    if protocol in masks and not masks[protocol][field]:
        return None
    if matched is not None:
        return matched
    return keys.get(protocol, {}).get(field)


def _output_ports(flow: _Flow) -> list[int]:
    return sorted({action["port"] for action in flow["actions"] if action["action"] == "Output"})
