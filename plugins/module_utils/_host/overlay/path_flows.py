# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about the datapath flows between two VMs, and their traffic between two samples. Only the trace playbook collects them."""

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
    """The packets that a flow matches, and where it sends them."""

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
    tunnel_keys: Annotated[list[int], "Tunnel keys that the packets are sent with; a key identifies a virtual port."]
    out_ports: Annotated[list[int], "Output port numbers; empty for dropped traffic."]


class PathFlow(Traffic):
    """Flows with the same endpoints, input port and outputs."""

    packets: Annotated[int, "Packets since the flows were created (count)."]
    more: Annotated[int, "Packets between the samples (count); a lower bound."]
    mean_bytes: Annotated[int, "Mean packet size between the samples, in bytes; 0 without packets."]
    active: Annotated[bool, "A packet used one of the flows between the samples."]


class Counters(TypedDict):
    """An interface's counter deltas, from before the first sample of flows until after the second."""

    link: Annotated[str, "The interface."]
    received: Annotated[int, "Packets received, before any filter (count)."]
    sent: Annotated[int, "Packets sent (count)."]
    refused: Annotated[int, "Incoming packets that the device dropped or counted as errors (count)."]
    dropped_in: Annotated[int, "Packets dropped by its ingress qdisc (count)."]
    dropped_out: Annotated[int, "Outgoing packets dropped by the device or its root qdisc (count)."]
    filtered: Annotated[int, "Packets dropped by its clsact qdisc, in either direction (count)."]


class PortTotals(TypedDict):
    """Packets in all flows of one datapath port between the samples. Flows that expired meanwhile are not counted."""

    number: Annotated[int, "Number of the datapath port."]
    received: Annotated[int, "Packets of the flows that enter there (count)."]
    sent: Annotated[int, "Packets of the flows that output there (count)."]


class KeyTotals(TypedDict):
    """Packets sent with one tunnel key between the samples, by all flows."""

    key: Annotated[int, "The tunnel key."]
    sent: Annotated[int, "Packets sent with it (count)."]


class PathFlows(TypedDict):
    """Flows between two VMs, in both directions."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    window: Annotated[list[float], "Times of the two samples of the counters by the host's clock, in seconds since 1970."]
    counters: Annotated[list[Counters], "Packet counters of the interfaces."]
    flows: Annotated[list[PathFlow] | None, "Flows between the VMs, in both directions; null if they could not be read."]
    unread: Annotated[str, "Why the flows could not be read; empty if they were read, or no dump was attempted."]
    ports: Annotated[list[PortTotals], "Totals of all flows by port; empty above 20,000 flows."]
    tunnel_keys: Annotated[list[KeyTotals], "Totals of all flows by the tunnel key that they set; empty above 20,000 flows."]


@dataclass
class _FlowTotals:
    """The summed counters of the flows in one dump that have the same endpoints, input port and outputs."""

    traffic: Traffic
    flows: int = 0
    packets: int = 0
    bytes: int = 0
    last_used_ms: int = 0


class _Dump(NamedTuple):
    """One dump of the flows: its time, and its totals keyed by the values of their Traffic as strings."""

    at_ms: int
    totals: dict[tuple[str, ...], _FlowTotals]


# A flow as flow_parser returns it, and one of its keys, such as {"key": "IPv4", "src": …, "dst": …}.
_Flow = Dict[str, Any]
_FlowKey = Dict[str, Any]

_COMMAND = "overlay.path"


# The name of a dump's section is this prefix and the time of the dump, in hundredths of a second.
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
    """Build the facts about the traffic between two traced VMs on this host.

    The command reads the interface counters, dumps the flows twice, and reads the counters again. If the dumps are unusable, the result
    still has the counters, and "unread" gives the reason.

    Raises:
        NotApplicable: The flows were not requested.
        Missing: The command failed, or its output was truncated.
    """
    output = evidence.output(_COMMAND, round_number=2)
    if output is None:
        raise NotApplicable("the flows between the VMs were not requested")
    all_sections = sections(evidence.text(_COMMAND, round_number=2))
    if output.truncated or output.state != "ok":
        raise Missing(f"{_COMMAND}: the list of flows is incomplete", _COMMAND)
    path_flows = _counters_only([section for section in all_sections if section.name.startswith("counters")])

    dumps = [section for section in all_sections if section.name.startswith(_DUMP_HEADER)]
    if not dumps:
        return path_flows
    try:
        first, second = _read_dumps(dumps, is_truncated=any(section.name == "cut" for section in all_sections))
    except Missing as missing:
        path_flows["unread"] = str(missing)
        return path_flows
    totals_text = "".join(section.text for section in all_sections if section.name == "ports")
    path_flows["seconds"] = round((second.at_ms - first.at_ms) / 1000, 3)
    path_flows["flows"] = _flows_with_deltas(first, second)
    path_flows["ports"] = _parse_port_totals(totals_text)
    path_flows["tunnel_keys"] = _parse_key_totals(totals_text)
    return path_flows


# Counters and totals


def _counters_only(samples: list[Section]) -> PathFlows:
    """Build a result that has the interfaces' counter deltas but no flows yet.

    `samples` are the output sections named "counters <time>". There are no deltas unless there are exactly two.
    """
    headers = [_COUNTERS_HEADER.match(sample.name) for sample in samples]
    window = [float(header[1]) for header in headers if header]
    return PathFlows(
        seconds=round(window[1] - window[0], 3) if len(window) == 2 else 0.0,
        window=window,
        counters=_interface_deltas(*samples) if len(samples) == 2 else [],
        flows=None,
        unread="",
        ports=[],
        tunnel_keys=[],
    )


def _interface_deltas(first: Section, second: Section) -> list[Counters]:
    """Return each interface's counter deltas between two samples, omitting interfaces that appeared, vanished or were reset."""
    before = _counters_by_link(first.text)
    after = _counters_by_link(second.text)
    counters = []
    for link in sorted(before.keys() & after.keys()):
        deltas = counter_deltas(before[link], after[link], _COUNTER_NAMES)
        if deltas is not None:
            counters.append(cast(Counters, {"link": link, **deltas}))
    return counters


def _counters_by_link(sample: str) -> dict[str, dict[str, int]]:
    """Parse lines such as "eth0 received 120" into {interface: {counter: value}}.

    Lines for the same interface and counter are added up. A counter without a line is 0.
    """
    links: dict[str, dict[str, int]] = {}
    for link, name, count in _COUNTER_LINE.findall(sample):
        counters = links.setdefault(link, dict.fromkeys(_COUNTER_NAMES, 0))
        counters[name] += int(count)
    return links


def _parse_port_totals(text: str) -> list[PortTotals]:
    """Parse lines of the form "PORT received|sent PACKETS" into totals for each datapath port, sorted by port number."""
    ports: dict[int, PortTotals] = {}
    for number, direction, packets in _PORT_TOTAL_LINE.findall(text):
        port = ports.setdefault(int(number), PortTotals(number=int(number), received=0, sent=0))
        if direction == "received":
            port["received"] = int(packets)
        else:
            port["sent"] = int(packets)
    return [ports[number] for number in sorted(ports)]


def _parse_key_totals(text: str) -> list[KeyTotals]:
    """Parse lines of the form "KEY tunnel PACKETS" into the number of packets sent with each tunnel key."""
    return [KeyTotals(key=int(key), sent=int(packets)) for key, packets in sorted(_KEY_TOTAL_LINE.findall(text))]


# The two dumps


def _read_dumps(dumps: list[Section], is_truncated: bool) -> list[_Dump]:
    """Parse the two flow dumps, given their output sections and whether the collector reported cutting one off.

    Raises:
        Missing: There are not exactly two complete dumps, or a flow was not understood.
    """
    # A failed dump does not even have a flow count.
    if len(dumps) != 2 or not all(dump.text.strip() for dump in dumps):
        raise Missing(f"{_COMMAND}: the flows could not be read twice", _COMMAND)
    if not all(map(_is_flow_list, dumps)):
        raise Missing(f"{_COMMAND}: mm-dpctl printed no list of flows", _COMMAND)
    if is_truncated:
        raise Missing(f"{_COMMAND}: a dump of the flows was cut off", _COMMAND)
    return [_read_dump(dump) for dump in dumps]


def _is_flow_list(dump: Section) -> bool:
    """Return whether a section is a valid flow dump: it is named "flows <time>", and its text starts with the flow count."""
    has_time = dump.name[len(_DUMP_HEADER) :].isdecimal()
    return has_time and _FLOW_COUNT.match(dump.text.strip()) is not None


def _read_dump(dump: Section) -> _Dump:
    """Parse one flow dump, and sum the counters of flows that have the same endpoints, input port and outputs.

    Raises:
        Missing: A flow was not understood.
    """
    _count_line, _newline, flow_lines = dump.text.partition("\n")
    totals_by_traffic: dict[tuple[str, ...], _FlowTotals] = {}
    for flow in flow_parser.flows(flow_lines):  # type: ignore[no-untyped-call]
        if flow["unknown"] or flow["actions"] is None:
            raise Missing(f"{_COMMAND}: a flow was not understood", _COMMAND)
        traffic = traffic_of(flow)
        traffic_key = tuple(map(str, traffic.values()))  # strings, because lists are not hashable
        totals = totals_by_traffic.setdefault(traffic_key, _FlowTotals(traffic))
        totals.flows += 1
        totals.packets += max(0, flow["packets"] or 0)
        totals.bytes += max(0, flow["bytes"] or 0)
        totals.last_used_ms = max(totals.last_used_ms, flow["last_used_ms"] or 0)
    centiseconds = int(dump.name[len(_DUMP_HEADER) :])
    return _Dump(at_ms=10 * centiseconds, totals=totals_by_traffic)


def _flows_with_deltas(first: _Dump, second: _Dump) -> list[PathFlow]:
    """Return each group of flows in the second dump, with the traffic that it has carried since the first."""
    return [_path_flow(first.totals.get(key), second.totals[key], first.at_ms) for key in sorted(second.totals, key=str)]


def _path_flow(before: _FlowTotals | None, after: _FlowTotals, first_dump_ms: int) -> PathFlow:
    """Work out how much traffic a group of equivalent flows carried between two dumps.

    A recreated flow restarts at zero, so if the counters of a single flow fell, all its packets are new. The packet that creates a flow is
    not counted, so a new flow is active even without packets.

    Args:
        before: The group's totals in the first dump, or None if it had no flows yet.
        after: Its totals in the second dump.
        first_dump_ms: The time of the first dump, for comparison with the flows' last-used time.
    """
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
    """Describe which packets a datapath flow matches and where it sends them, independently of the MidoNet version.

    `flow` comes from flow_parser.flows(), and its actions must have been parsed. MidoNet 5.x prints the packet's fields as a FlowMatch
    ("match"), which takes precedence; older releases print the kernel's flow keys ("keys").
    """
    match = flow["match"] or {}
    mask = Mask(flow)  # type: ignore[no-untyped-call]
    keys, masks = mask.keys, mask.masks
    rewrites = [action["key"] for action in flow["actions"] if action["action"] == "SetKey"]
    tunnels = [key for key in rewrites if key["key"] == "Tunnel"]

    def header_value(match_field: str, key_name: str, key_field: str) -> Any:
        """Return a packet field from the FlowMatch of MidoNet 5.x, or else from the named kernel flow key; None if neither has it."""
        return match.get(match_field, keys.get(key_name, {}).get(key_field))

    is_arp = header_value("EtherType", "EtherType", "type") == _ETHER_TYPE_ARP
    layer, source_field, destination_field = ("ARP", "sip", "tip") if is_arp else ("IPv4", "src", "dst")
    address_mask = masks.get(layer, {})
    traffic = Traffic(
        sources=_addresses(header_value("NetworkSrc", layer, source_field), source_field, address_mask, rewrites),
        destinations=_addresses(header_value("NetworkDst", layer, destination_field), destination_field, address_mask, rewrites),
        from_mac=header_value("EthSrc", "Ethernet", "src"),
        to_mac=header_value("EthDst", "Ethernet", "dst"),
        protocol=header_value("NetworkProto", layer, "proto"),
        from_port=_transport_port(match.get("SrcPort"), "src", keys, masks),
        to_port=_transport_port(match.get("DstPort"), "dst", keys, masks),
        arp=is_arp,
        in_port=header_value("InputPortNumber", "InPort", "port"),
        tunnel_from=header_value("TunnelSrc", "Tunnel", "ipv4_src"),
        tunnel_to=sorted({str(tunnel["ipv4_dst"]) for tunnel in tunnels}),
        tunnel_keys=sorted({tunnel["tun_id"] for tunnel in tunnels}),
        out_ports=_output_ports(flow),
    )
    ignores_addresses = all(address_mask.get(field, _WILDCARD_MASK) == _WILDCARD_MASK for field in (source_field, destination_field))
    has_masks = bool(masks)  # in a dump without masks, every flow is an exact match
    if traffic["tunnel_from"] and has_masks and ignores_addresses:
        # For traffic from a tunnel, the agent matches only on the tunnel key. The other fields merely describe the first packet.
        return _without_packet_fields(traffic)
    return traffic


def _without_packet_fields(traffic: Traffic) -> Traffic:
    """Return a copy of `traffic` that matches any packet headers, and keeps only the datapath ports and the tunnel fields."""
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
    """Return a flow's source or destination address together with its NAT translations, or an empty list if any address matches.

    Args:
        address: The address that the flow shows, if any.
        field: The address's name in a flow key: "src" or "dst", or for ARP "sip" or "tip".
        mask: The mask of the flow's IPv4 or ARP key.
        rewrites: The keys that the flow's SetKey actions write.
    """
    if address is None or mask.get(field) == _WILDCARD_MASK:
        return []
    translations = {str(key[field]) for key in rewrites if key["key"] == "IPv4"}
    return sorted({address, *translations})


def _transport_port(match_port: int | None, field: str, keys: dict[str, _FlowKey], masks: dict[str, _FlowKey]) -> int | None:
    """Return the TCP, UDP or SCTP port that a flow matches, or None if it has no ports or the port is wildcarded.

    Args:
        match_port: The port in the FlowMatch of MidoNet 5.x. Older releases have it in `keys` instead.
        field: "src" or "dst".
        keys: The flow's keys by name, such as "TCP".
        masks: The flow's masks by name. A mask of 0 matches any port.
    """
    protocols = [name for name in ("TCP", "UDP", "SCTP") if name in keys or name in masks]
    if not protocols:
        return None
    protocol = protocols[0]
    if protocol in masks and not masks[protocol][field]:
        return None
    if match_port is not None:
        return match_port
    return keys.get(protocol, {}).get(field)


def _output_ports(flow: _Flow) -> list[int]:
    """Return the sorted numbers of the datapath ports that a flow outputs to."""
    return sorted({action["port"] for action in flow["actions"] if action["action"] == "Output"})
