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

from typing import Any, Callable, TypedDict, cast

from ..annotated import Annotated
from . import _rest
from ._json import get_int, get_lower, get_object, get_objects, get_str, get_strings
from ._parsed import Parsed, blank


class Chain(TypedDict):
    """A list of rules by name."""

    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    tenant: Annotated[str | None, "Tenant."]


class Rule(TypedDict):
    """A rule. A match that is None or empty matches everything, and `inverted` lists the negated matches."""

    id: Annotated[str | None, "UUID."]
    chain: Annotated[str | None, "UUID of the chain."]
    position: Annotated[int | None, "Position in the chain, starting at 1."]
    type: Annotated[str, "accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …"]
    ether_type: Annotated[int | None, "EtherType; null: any."]
    source_mac: Annotated[str | None, "Source MAC address, with /mask if it has one; null: any."]
    destination_mac: Annotated[str | None, "Destination MAC address, with /mask if it has one; null: any."]
    vlan: Annotated[int | None, "Outer VLAN tag; null: any."]
    untagged: Annotated[bool, "It matches only frames without a VLAN tag."]
    protocol: Annotated[int | None, "IP protocol number; null: any."]
    tos: Annotated[int | None, "Type of service; null: any."]
    fragments: Annotated[str | None, "any, header, nonheader or unfragmented; null if not reported."]
    source: Annotated[str | None, "Source network; null: any."]
    destination: Annotated[str | None, "Destination network; null: any."]
    source_ports: Annotated[list[int | None] | None, "First and last source port, or ICMP type; null: any."]
    destination_ports: Annotated[list[int | None] | None, "First and last destination port, or ICMP code; null: any."]
    source_group: Annotated[str | None, "UUID of a group of source addresses."]
    destination_group: Annotated[str | None, "UUID of a group of destination addresses."]
    quoted_source: Annotated[str | None, "Source network of the packet that an ICMP error quotes."]
    quoted_destination: Annotated[str | None, "Destination network of the packet that an ICMP error quotes."]
    in_ports: Annotated[list[str], "UUIDs of the ports by which the packet may have entered the device."]
    out_ports: Annotated[list[str], "UUIDs of the ports by which it may leave the device."]
    port_group: Annotated[str | None, "UUID of a group with the port at which it entered the cloud."]
    in_port_group: Annotated[str | None, "UUID of a group with the port by which it entered the device."]
    out_port_group: Annotated[str | None, "UUID of a group with the port by which it leaves the device."]
    traversed_device: Annotated[str | None, "UUID of a device that it has passed."]
    destination_rewritten: Annotated[bool, "It matches only if this device has changed the destination."]
    forward_flow: Annotated[bool, "It matches only the forward direction of a connection."]
    return_flow: Annotated[bool, "It matches only the return direction of a connection."]
    inverted: Annotated[list[str], "Names of the inverted matches; all: the whole rule."]
    jump_chain: Annotated[str | None, "UUID of the chain that it jumps to."]
    targets: Annotated[list[str], "NAT target addresses: one, or first and last."]
    target_ports: Annotated[list[list[int]], "First and last port of each target; 0 and 0 for static NAT."]
    action: Annotated[str | None, "What follows the NAT: accept, continue or return."]
    other: Annotated[list[str], "Fields that are set and that this collection does not know."]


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


def parse(text: str) -> Parsed[list[Chain]]:
    """/chains, or one of them."""
    return _rest.read(text, _chain)


def parse_rules(text: str) -> Parsed[list[Rule]]:
    """/chains/ID/rules."""
    return _rest.read(text, _rule)


def _chain(record: _rest.Record) -> Chain | None:
    identity = get_str(record, "id")
    is_device = "adminStateUp" in record  # bridges and routers also have an ID and a name
    if identity is None or is_device or not ("name" in record or "rules" in record):
        return None
    return Chain(id=identity, name=get_str(record, "name"), tenant=get_str(record, "tenantId"))


def _rule(record: _rest.Record) -> Rule | None:
    kind = get_str(record, "type")
    if kind is None or not ("chainId" in record or "position" in record):
        return None
    rule = {**_UNSET, "type": kind.lower()}
    # A large cloud has a hundred thousand rules, and each sets only a few fields.
    for name in record.keys() & _READERS.keys():
        field, read = _READERS[name]
        rule[field] = read(record, name)
    targets = get_objects(record, "natTargets")
    rule["targets"] = [_target_addresses(target) for target in targets]
    rule["target_ports"] = [_target_ports(target) for target in targets]
    if rule["type"].endswith("nat"):
        # The first version of the media type leaves flowAction empty.
        rule["action"] = get_lower(record, "flowAction") or get_lower(record, "action")
    rule["inverted"] = sorted(_INVERSIONS[name] for name in record.keys() & _INVERSIONS.keys() if record[name] is True)
    rule["other"] = sorted(name for name in record.keys() - _KNOWN_FIELDS if record[name])
    return cast(Rule, rule)


def _flag(record: _rest.Record, name: str) -> bool:
    return record[name] is True


def _ether_type(record: _rest.Record, name: str) -> int | None:
    return _unsigned(get_int(record, name), 16)


def _byte(record: _rest.Record, name: str) -> int | None:
    return _unsigned(get_int(record, name), 8)


def _network(record: _rest.Record, name: str) -> str | None:
    return _rest.prefix(record, name, name.replace("Address", "Length"))


def _unsigned(number: int | None, bits: int) -> int | None:
    """MidoNet keeps header fields in Java's signed types."""
    return None if number is None else number % (1 << bits)


def _masked_mac(record: _rest.Record, name: str) -> str | None:
    mac = get_lower(record, name)
    mask = get_lower(record, name + "Mask")
    return f"{mac}/{mask}" if mac and mask else mac


def _port_range(record: _rest.Record, name: str) -> list[int | None] | None:
    ports = get_object(record, name)
    first, last = get_int(ports, "start"), get_int(ports, "end")
    return None if first is None and last is None else [first, last]


def _target_addresses(target: dict[str, Any]) -> str:
    first = get_str(target, "addressFrom") or "?"
    last = get_str(target, "addressTo")
    return first if last in (None, first) else f"{first}-{last}"


def _target_ports(target: dict[str, Any]) -> list[int]:
    return [get_int(target, "portFrom") or 0, get_int(target, "portTo") or 0]


# By the API's name: our field, and how to read it.
_READERS: dict[str, tuple[str, Callable[[_rest.Record, str], Any]]] = {
    "id": ("id", get_str),
    "chainId": ("chain", get_str),
    "position": ("position", get_int),
    "dlType": ("ether_type", _ether_type),
    "dlSrc": ("source_mac", _masked_mac),
    "dlDst": ("destination_mac", _masked_mac),
    "vlan": ("vlan", _rest.positive),
    "noVlan": ("untagged", _flag),
    "nwProto": ("protocol", _byte),
    "nwTos": ("tos", _byte),
    "fragmentPolicy": ("fragments", get_lower),
    "nwSrcAddress": ("source", _network),
    "nwDstAddress": ("destination", _network),
    "tpSrc": ("source_ports", _port_range),
    "tpDst": ("destination_ports", _port_range),
    "ipAddrGroupSrc": ("source_group", get_str),
    "ipAddrGroupDst": ("destination_group", get_str),
    "icmpDataSrcIpAddress": ("quoted_source", _network),
    "icmpDataDstIpAddress": ("quoted_destination", _network),
    "inPorts": ("in_ports", get_strings),
    "outPorts": ("out_ports", get_strings),
    "portGroup": ("port_group", get_str),
    "inPortGroup": ("in_port_group", get_str),
    "outPortGroup": ("out_port_group", get_str),
    "traversedDevice": ("traversed_device", get_str),
    "matchNwDstRewritten": ("destination_rewritten", _flag),
    "matchForwardFlow": ("forward_flow", _flag),
    "matchReturnFlow": ("return_flow", _flag),
    "jumpChainId": ("jump_chain", get_str),
}
_KNOWN_FIELDS = frozenset(_READERS).union(
    _INVERSIONS,
    """
    type uri properties meterName action flowAction natTargets jumpChainName
    dlSrcMask dlDstMask nwSrcLength nwDstLength icmpDataSrcIpLength icmpDataDstIpLength
    """.split(),
)
_FLAGS = ("untagged", "destination_rewritten", "forward_flow", "return_flow")
_UNSET: dict[str, Any] = {**blank(Rule), **dict.fromkeys(_FLAGS, False), "in_ports": [], "out_ports": []}
