# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Datapath flows between two VMs, and their growth between two samples. Only the trace playbook collects them."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..flows import full_reader
from ..parsers._sections import Section, sections
from ._context import Evidence, Missing, NotApplicable


class PathFlow(TypedDict):
    """Flows with the same endpoints, input port and outputs."""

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
    window: Annotated[list[float], "Times of the two readings of the counters by the host's clock, in seconds since 1970."]
    counters: Annotated[list[Counters], "Packet counters of the interfaces."]
    flows: Annotated[list[PathFlow] | None, "Flows between the VMs, in both directions; null if they could not be read."]
    unread: Annotated[str, "Why the flows could not be read; empty if they were, or were left alone."]
    ports: Annotated[list[PortTotals], "Totals of all flows by port; empty above 20,000 flows."]
    tunnel_keys: Annotated[list[KeyTotals], "Totals of all flows by the tunnel key that they set; empty above 20,000 flows."]


ITEMS: Tuple[str, ...] = ("overlay.path",)
GROUPS: Tuple[str, ...] = ("compute", "gateway")

_ITEM, _ROUND = "overlay.path", 2
_PART = "flows "
_NOBODY = "0.0.0.0"
_ARP = 0x0806
_COUNTERS = ("received", "sent", "refused", "dropped_in", "dropped_out", "filtered")
_Key = Tuple[Any, ...]


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    if evidence.output(_ITEM, _ROUND) is None:
        raise NotApplicable("the flows between the VMs were not requested")
    parts, output = list(sections(evidence.text(_ITEM, _ROUND))), evidence.output(_ITEM, _ROUND)
    if output is not None and (output.truncated or output.state != "ok"):
        raise Missing(f"{_ITEM}: the list of flows is incomplete")
    readings, dumps = ([part for part in parts if part.name.startswith(name)] for name in ("counters", _PART))
    window = [float(found[1]) for part in readings if (found := re.match(r"counters ([0-9]{1,12}(?:\.[0-9]+)?)", part.name))]
    sampled = {
        "seconds": round(window[1] - window[0], 3) if len(window) == 2 else 0.0,
        "window": window,
        "counters": _counters([part.text for part in readings]),
        "flows": None,
        "unread": "",
        "ports": [],
        "tunnel_keys": [],
    }
    try:
        totals = "".join(part.text for part in parts if part.name == "ports")
        return {**sampled, **_flows(dumps), "ports": _ports(totals), "tunnel_keys": _tunnel_keys(totals)} if dumps else sampled
    except Missing as error:
        return {**sampled, "unread": str(error)}


def _flows(dumps: List[Section]) -> Dict[str, Any]:
    """The fields `seconds` and `flows`. Raises Missing."""
    # A failed dump does not even have a flow count.
    if len(dumps) != 2 or not all(part.text.strip() for part in dumps):
        raise Missing(f"{_ITEM}: the flows could not be read twice")
    if not all(re.match(r"[0-9]+ flow", part.text.strip()) and part.name[len(_PART) :].isdecimal() for part in dumps):
        raise Missing(f"{_ITEM}: mm-dpctl printed no list of flows")
    before, after = (_summed(part) for part in dumps)
    begin, end = (10 * int(part.name[len(_PART) :]) for part in dumps)
    return {
        "seconds": round((end - begin) / 1000, 3),
        "flows": [_grown(before.get(key), flow, begin) for key, flow in sorted(after.items(), key=str)],
    }


def _ports(text: str) -> List[Dict[str, int]]:
    ports: Dict[int, Dict[str, int]] = {}
    for number, name, packets in re.findall(r"(?m)^([0-9]{1,10}) (received|sent) ([0-9]{1,20})$", text):
        ports.setdefault(int(number), {"number": int(number), "received": 0, "sent": 0})[name] = int(packets)
    return [ports[number] for number in sorted(ports)]


def _tunnel_keys(text: str) -> List[KeyTotals]:
    rows = re.findall(r"(?m)^([0-9]{1,20}) tunnel ([0-9]{1,20})$", text)
    return [KeyTotals(key=int(key), sent=int(packets)) for key, packets in sorted(rows)]


def _counters(readings: List[str]) -> List[Dict[str, Any]]:
    """Leaves out interfaces that appeared, vanished or were reset between the readings."""
    if len(readings) != 2:
        return []
    before, after = (re.findall(rf"(?m)^(\S+) ({'|'.join(_COUNTERS)}) ([0-9]{{1,20}})$", text) for text in readings)
    grown = {link: dict.fromkeys(_COUNTERS, 0) for link in sorted({row[0] for row in before} & {row[0] for row in after})}
    for sign, rows in ((-1, before), (1, after)):
        for link, name, count in rows:
            if link in grown:
                grown[link][name] += sign * int(count)
    return [{"link": link, **counts} for link, counts in grown.items() if min(counts.values()) >= 0]


def _summed(part: Section) -> Dict[_Key, Dict[str, Any]]:
    """One sample's flows, merging any that differ only in TCP or UDP ports."""
    found: Dict[_Key, Dict[str, Any]] = {}
    for flow in full_reader.flows(part.text.partition("\n")[2]):  # type: ignore[no-untyped-call]
        if flow["unknown"] or flow["actions"] is None:
            raise Missing(f"{_ITEM}: a flow was not understood")
        row = _row(flow)
        key = tuple(str(value) for value in row.values())
        known = found.setdefault(key, {**row, "packets": 0, "bytes": 0, "used_ms": 0})
        for name in ("packets", "bytes"):
            known[name] += max(0, flow[name] or 0)
        known["used_ms"] = max(known["used_ms"], flow["last_used_ms"] or 0)
    return found


def _row(flow: Dict[str, Any]) -> Dict[str, Any]:
    keys, masks = _keys(flow["keys"] or []), _keys(flow["mask"] or [one for one in flow["masks_per_key"] or [] if one])
    match = flow["match"] or {}
    arp = match.get("EtherType", keys.get("EtherType", {}).get("type")) == _ARP
    layer = "ARP" if arp else "IPv4"
    inner, mask = keys.get(layer, {}), masks.get(layer)
    source, destination = ("sip", "tip") if arp else ("src", "dst")
    changed = [action["key"] for action in flow["actions"] if action["action"] == "SetKey"]
    row = {
        "sources": _addresses(match.get("NetworkSrc", inner.get(source)), mask, source, changed),
        "destinations": _addresses(match.get("NetworkDst", inner.get(destination)), mask, destination, changed),
        "from_mac": match.get("EthSrc", keys.get("Ethernet", {}).get("src")),
        "to_mac": match.get("EthDst", keys.get("Ethernet", {}).get("dst")),
        "protocol": match.get("NetworkProto", inner.get("proto")),
        "from_port": _port(match.get("SrcPort"), keys, masks, "src"),
        "to_port": _port(match.get("DstPort"), keys, masks, "dst"),
        "arp": arp,
        "in_port": match.get("InputPortNumber", keys.get("InPort", {}).get("port")),
        "tunnel_from": match.get("TunnelSrc", keys.get("Tunnel", {}).get("ipv4_src")),
        "tunnel_to": sorted({str(one["ipv4_dst"]) for one in changed if one["key"] == "Tunnel"}),
        "tunnel_keys": sorted({key["tun_id"] for key in changed if key["key"] == "Tunnel"}),
        "out_ports": sorted({action["port"] for action in flow["actions"] if action["action"] == "Output"}),
    }
    # The agent only matches on the tunnel key. The other fields come from the first packet.
    if row["tunnel_from"] and masks and all((mask or {}).get(side, _NOBODY) == _NOBODY for side in (source, destination)):
        row.update(sources=[], destinations=[], from_mac=None, to_mac=None, protocol=None, from_port=None, to_port=None, arp=False)
    return row


def _keys(keys: List[Dict[str, Any]]) -> Dict[str, Dict[str, Any]]:
    """A flow's keys by name, including the keys inside a VLAN tag."""
    found: Dict[str, Dict[str, Any]] = {}
    for key in keys:
        found.update(_keys(key["keys"]) if key["key"] == "Encap" else {key["key"]: key})
    return found


def _port(matched: Optional[int], keys: Dict[str, Dict[str, Any]], masks: Dict[str, Dict[str, Any]], side: str) -> Optional[int]:
    """A TCP, UDP or SCTP port, unless it is wildcarded."""
    name = next((one for one in ("TCP", "UDP", "SCTP") if one in keys or one in masks), None)
    if name is None or (name in masks and not masks[name][side]):
        return None
    port: Optional[int] = keys.get(name, {}).get(side) if matched is None else matched
    return port


def _addresses(address: Optional[str], mask: Optional[Dict[str, Any]], field: str, changed: List[Dict[str, Any]]) -> List[str]:
    """The address before and after rewriting; empty if it is wildcarded."""
    if address is None or (mask is not None and mask.get(field) == _NOBODY):
        return []
    return sorted({address, *(str(one[field]) for one in changed if one["key"] == "IPv4")})


def _grown(before: Optional[Dict[str, Any]], flow: Dict[str, Any], begin_ms: int) -> Dict[str, Any]:
    """Add the growth since the first sample. A recreated flow restarts at zero, and the packet that creates a flow is not counted."""
    old = before if before and before["packets"] <= flow["packets"] else {"packets": 0, "bytes": 0}
    more, size = (flow[name] - old[name] for name in ("packets", "bytes"))
    active = bool(more) or before is None or flow["used_ms"] > begin_ms
    kept = {name: value for name, value in flow.items() if name not in ("used_ms", "bytes")}
    return {**kept, "more": more, "mean_bytes": size // more if more else 0, "active": active}
