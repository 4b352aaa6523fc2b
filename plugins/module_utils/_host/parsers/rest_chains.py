# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Chains of MidoNet's REST API with their rules, which security groups and NAT are made of.

/chains, Chain-v1:
[{"id": "c4a1…", "name": "OS_SG_…_INGRESS", "tenantId": "…", …}]
/chains/ID/rules, Rule-v2:
[{"id": "d7e2…", "chainId": "c4a1…", "type": "accept", "position": 1, "nwProto": 6, "tpDst": {"start": 22, "end": 22},
  "nwSrcAddress": "10.0.0.0", "nwSrcLength": 8, "dlType": 2048, "matchReturnFlow": false, …},
 {"id": "…", "type": "jump", "position": 2, "jumpChainId": "c5b2…", "jumpChainName": "…", …},
 {"id": "…", "type": "dnat", "flowAction": "accept", "natTargets": [{"addressFrom": "10.1.0.5", "addressTo": "10.1.0.5", …}], …}]
"""

from __future__ import annotations

from typing import Any, Dict, List, Optional, TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_object, get_objects, get_str, get_strings
from ._parsed import Parsed


class Chain(TypedDict):
    """A list of rules by name."""

    id: Annotated[str, "UUID."]
    name: Annotated[Optional[str], "Name."]
    tenant: Annotated[Optional[str], "Tenant."]


class Rule(TypedDict):
    """A rule. A match that is None or empty matches everything, and `inverted` lists the negated matches."""

    id: Annotated[Optional[str], "UUID."]
    chain: Annotated[Optional[str], "UUID of the chain."]
    position: Annotated[Optional[int], "Position in the chain, starting at 1."]
    type: Annotated[str, "accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …"]
    ether_type: Annotated[Optional[int], "EtherType; null: any."]
    source_mac: Annotated[Optional[str], "Source MAC address, with /mask if it has one; null: any."]
    destination_mac: Annotated[Optional[str], "Destination MAC address, with /mask if it has one; null: any."]
    vlan: Annotated[Optional[int], "Outer VLAN tag; null: any."]
    untagged: Annotated[Optional[bool], "It matches only frames without a VLAN tag."]
    protocol: Annotated[Optional[int], "IP protocol number; null: any."]
    tos: Annotated[Optional[int], "Type of service; null: any."]
    fragments: Annotated[Optional[str], "any, header, nonheader or unfragmented; null if not reported."]
    source: Annotated[Optional[str], "Source network; null: any."]
    destination: Annotated[Optional[str], "Destination network; null: any."]
    source_ports: Annotated[Optional[List[Optional[int]]], "First and last source port, or ICMP type; null: any."]
    destination_ports: Annotated[Optional[List[Optional[int]]], "First and last destination port, or ICMP code; null: any."]
    source_group: Annotated[Optional[str], "UUID of a group of source addresses."]
    destination_group: Annotated[Optional[str], "UUID of a group of destination addresses."]
    quoted_source: Annotated[Optional[str], "Source network of the packet that an ICMP error quotes."]
    quoted_destination: Annotated[Optional[str], "Destination network of the packet that an ICMP error quotes."]
    in_ports: Annotated[List[str], "UUIDs of the ports by which the packet may have entered the device."]
    out_ports: Annotated[List[str], "UUIDs of the ports by which it may leave the device."]
    port_group: Annotated[Optional[str], "UUID of a group with the port at which it entered the cloud."]
    in_port_group: Annotated[Optional[str], "UUID of a group with the port by which it entered the device."]
    out_port_group: Annotated[Optional[str], "UUID of a group with the port by which it leaves the device."]
    traversed_device: Annotated[Optional[str], "UUID of a device that it has passed."]
    destination_rewritten: Annotated[Optional[bool], "It matches only if this device has changed the destination."]
    forward_flow: Annotated[Optional[bool], "It matches only the forward direction of a connection."]
    return_flow: Annotated[Optional[bool], "It matches only the return direction of a connection."]
    inverted: Annotated[List[str], "Names of the inverted matches; all: the whole rule."]
    jump_chain: Annotated[Optional[str], "UUID of the chain that it jumps to."]
    targets: Annotated[List[str], "NAT target addresses: one, or first and last."]
    target_ports: Annotated[List[List[int]], "First and last port of each target; 0 and 0 for static NAT."]
    action: Annotated[Optional[str], "What follows the NAT: accept, continue or return."]
    other: Annotated[List[str], "Fields that are set and that this collection does not know."]


_INVERSIONS = {
    "invDlType": "ether_type",
    "invDlSrc": "source_mac",
    "invDlDst": "destination_mac",
    "invNwProto": "protocol",
    "invNwTos": "tos",
    "invNwSrc": "source",
    "invNwDst": "destination",
    "invTpSrc": "source_ports",
    "invTpDst": "destination_ports",
    "invIpAddrGroupSrc": "source_group",
    "invIpAddrGroupDst": "destination_group",
    "invIcmpDataSrcIp": "quoted_source",
    "invIcmpDataDstIp": "quoted_destination",
    "invInPorts": "in_ports",
    "invOutPorts": "out_ports",
    "invPortGroup": "port_group",
    "invInPortGroup": "in_port_group",
    "invOutPortGroup": "out_port_group",
    "invTraversedDevice": "traversed_device",
    "condInvert": "all",
}
_KNOWN_FIELDS = frozenset(_INVERSIONS).union(
    """
    id chainId position type uri properties meterName action flowAction natTargets jumpChainId jumpChainName fragmentPolicy
    dlType dlSrc dlSrcMask dlDst dlDstMask vlan noVlan nwProto nwTos nwSrcAddress nwSrcLength nwDstAddress nwDstLength tpSrc tpDst
    ipAddrGroupSrc ipAddrGroupDst icmpDataSrcIpAddress icmpDataSrcIpLength icmpDataDstIpAddress icmpDataDstIpLength
    inPorts outPorts portGroup inPortGroup outPortGroup traversedDevice matchNwDstRewritten matchForwardFlow matchReturnFlow
    """.split()
)


def parse(text: str) -> Parsed[List[Chain]]:
    """/chains, or one of them."""
    return _rest.read(text, _chain)


def parse_rules(text: str) -> Parsed[List[Rule]]:
    """/chains/ID/rules."""
    return _rest.read(text, _rule)


def _chain(record: _rest.Record) -> Optional[Chain]:
    identity = get_str(record, "id")
    is_device = "adminStateUp" in record  # bridges and routers also have an ID and a name
    if identity is None or is_device or not ("name" in record or "rules" in record):
        return None
    return Chain(id=identity, name=get_str(record, "name"), tenant=get_str(record, "tenantId"))


def _rule(record: _rest.Record) -> Optional[Rule]:
    kind = get_str(record, "type")
    if kind is None or not ("chainId" in record or "position" in record):
        return None
    targets = get_objects(record, "natTargets")
    return Rule(
        id=get_str(record, "id"),
        chain=get_str(record, "chainId"),
        position=get_int(record, "position"),
        type=kind.lower(),
        ether_type=_unsigned(get_int(record, "dlType"), 16),
        source_mac=_masked_mac(record, "dlSrc"),
        destination_mac=_masked_mac(record, "dlDst"),
        vlan=_rest.positive(record, "vlan"),
        untagged=get_bool(record, "noVlan"),
        protocol=_unsigned(get_int(record, "nwProto"), 8),
        tos=_unsigned(get_int(record, "nwTos"), 8),
        fragments=get_lower(record, "fragmentPolicy"),
        source=_rest.prefix(record, "nwSrcAddress", "nwSrcLength"),
        destination=_rest.prefix(record, "nwDstAddress", "nwDstLength"),
        source_ports=_port_range(record, "tpSrc"),
        destination_ports=_port_range(record, "tpDst"),
        source_group=get_str(record, "ipAddrGroupSrc"),
        destination_group=get_str(record, "ipAddrGroupDst"),
        quoted_source=_rest.prefix(record, "icmpDataSrcIpAddress", "icmpDataSrcIpLength"),
        quoted_destination=_rest.prefix(record, "icmpDataDstIpAddress", "icmpDataDstIpLength"),
        in_ports=get_strings(record, "inPorts"),
        out_ports=get_strings(record, "outPorts"),
        port_group=get_str(record, "portGroup"),
        in_port_group=get_str(record, "inPortGroup"),
        out_port_group=get_str(record, "outPortGroup"),
        traversed_device=get_str(record, "traversedDevice"),
        destination_rewritten=get_bool(record, "matchNwDstRewritten"),
        forward_flow=get_bool(record, "matchForwardFlow"),
        return_flow=get_bool(record, "matchReturnFlow"),
        inverted=sorted(_INVERSIONS[key] for key in _INVERSIONS.keys() & record.keys() if record[key] is True),
        jump_chain=get_str(record, "jumpChainId"),
        targets=[_target_addresses(target) for target in targets],
        target_ports=[_target_ports(target) for target in targets],
        # The first version of the media type leaves flowAction empty.
        action=get_lower(record, "flowAction") or get_lower(record, "action"),
        other=sorted(name for name in record.keys() - _KNOWN_FIELDS if record[name]),
    )


def _unsigned(number: Optional[int], bits: int) -> Optional[int]:
    """MidoNet keeps header fields in Java's signed types."""
    return None if number is None else number % (1 << bits)


def _masked_mac(record: _rest.Record, name: str) -> Optional[str]:
    mac = get_lower(record, name)
    mask = get_lower(record, name + "Mask")
    return f"{mac}/{mask}" if mac and mask else mac


def _port_range(record: _rest.Record, name: str) -> Optional[List[Optional[int]]]:
    ports = get_object(record, name)
    return [get_int(ports, "start"), get_int(ports, "end")] if ports else None


def _target_addresses(target: Dict[str, Any]) -> str:
    first = get_str(target, "addressFrom") or "?"
    last = get_str(target, "addressTo")
    return first if last in (None, first) else f"{first}-{last}"


def _target_ports(target: Dict[str, Any]) -> List[int]:
    return [get_int(target, "portFrom") or 0, get_int(target, "portTo") or 0]
