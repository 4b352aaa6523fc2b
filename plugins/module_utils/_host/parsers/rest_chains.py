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
from ._json import get_bool, get_int, get_object, get_objects, get_str
from ._parsed import Parsed


class Chain(TypedDict):
    """A list of rules by name."""

    id: Annotated[str, "UUID."]
    name: Annotated[Optional[str], "Name."]
    tenant: Annotated[Optional[str], "Tenant."]


class Rule(TypedDict):
    """A rule. A match of None matches everything, and `inverted` lists the negated matches."""

    id: Annotated[Optional[str], "UUID."]
    chain: Annotated[Optional[str], "UUID of the chain."]
    position: Annotated[Optional[int], "Position in the chain, starting at 1."]
    type: Annotated[str, "accept, drop, reject, return, jump, dnat, snat, rev_dnat, rev_snat, …"]
    ether_type: Annotated[Optional[int], "EtherType; null: any."]
    protocol: Annotated[Optional[int], "IP protocol number; null: any."]
    source: Annotated[Optional[str], "Source network; null: any."]
    destination: Annotated[Optional[str], "Destination network; null: any."]
    source_ports: Annotated[Optional[List[Optional[int]]], "First and last source port; null: any."]
    destination_ports: Annotated[Optional[List[Optional[int]]], "First and last destination port; null: any."]
    source_group: Annotated[Optional[str], "UUID of a group of source addresses."]
    destination_group: Annotated[Optional[str], "UUID of a group of destination addresses."]
    forward_flow: Annotated[Optional[bool], "It matches only the forward direction of a connection."]
    return_flow: Annotated[Optional[bool], "It matches only the return direction of a connection."]
    inverted: Annotated[List[str], "Names of the inverted matches; all: the whole rule."]
    jump_chain: Annotated[Optional[str], "UUID of the chain that it jumps to."]
    targets: Annotated[List[str], "NAT target addresses: one, or first and last."]
    other: Annotated[List[str], "Other match fields that the API returned."]


_INVERSIONS = {
    "invDlType": "ether_type",
    "invNwProto": "protocol",
    "invNwSrc": "source",
    "invNwDst": "destination",
    "invTpSrc": "source_ports",
    "invTpDst": "destination_ports",
    "invIpAddrGroupSrc": "source_group",
    "invIpAddrGroupDst": "destination_group",
    "condInvert": "all",
}
_OTHERS = (
    *("inPorts", "outPorts", "portGroup", "inPortGroup", "outPortGroup", "traversedDevice", "vlan", "noVlan", "dlSrc", "dlDst", "nwTos"),
    *("matchNwDstRewritten", "icmpDataSrcIpAddress", "icmpDataDstIpAddress"),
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
    return Rule(
        id=get_str(record, "id"),
        chain=get_str(record, "chainId"),
        position=get_int(record, "position"),
        type=kind.lower(),
        ether_type=get_int(record, "dlType"),
        protocol=get_int(record, "nwProto"),
        source=_rest.prefix(record, "nwSrcAddress", "nwSrcLength"),
        destination=_rest.prefix(record, "nwDstAddress", "nwDstLength"),
        source_ports=_port_range(record, "tpSrc"),
        destination_ports=_port_range(record, "tpDst"),
        source_group=get_str(record, "ipAddrGroupSrc"),
        destination_group=get_str(record, "ipAddrGroupDst"),
        forward_flow=get_bool(record, "matchForwardFlow"),
        return_flow=get_bool(record, "matchReturnFlow"),
        inverted=sorted(field for key, field in _INVERSIONS.items() if record.get(key) is True),
        jump_chain=get_str(record, "jumpChainId"),
        targets=[_nat_target(target) for target in get_objects(record, "natTargets")],
        other=[name for name in _OTHERS if record.get(name) not in (None, False, [], "", 0)],
    )


def _port_range(record: _rest.Record, name: str) -> Optional[List[Optional[int]]]:
    ports = get_object(record, name)
    return [get_int(ports, "start"), get_int(ports, "end")] if ports else None


def _nat_target(target: Dict[str, Any]) -> str:
    first = get_str(target, "addressFrom") or "?"
    last = get_str(target, "addressTo")
    return first if last in (None, first) else f"{first}-{last}"
