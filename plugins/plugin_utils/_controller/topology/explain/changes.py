# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When an object was last written, and by whom. NSDB keeps only the last write to each object, and none of a deleted one."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ...model import duration
from ..model import Change, Topology
from . import names
from .names import Named

_WRITERS = {
    "api": "through MidoNet's API",
    "neutron": "by Neutron",
    "containers": "by MidoNet's container service",
    "binding": "by a binding on a host (mm-ctl)",
    "health_monitor": "by a health monitor",
}
# NSDB's classes that are a part of the object with the same ID.
_PARTS = {
    "Binding": "a binding",
    "ZoneMember": "a member",
    "Lease": "a DHCP entry",
    "IPAddrGroup": "the address list",
}
_NOUNS = {
    "BgpPeer": "BGP peer",
    "BgpNetwork": "announced network",
    "LoadBalancer": "load balancer",
    "Pool": "pool",
    "PoolMember": "pool member",
    "PortGroup": "port group",
    "TraceRequest": "trace request",
    "Vip": "VIP",
}
_CHAINS = {
    "OS_PORT_INBOUND": "the egress filter",
    "OS_PORT_OUTBOUND": "the ingress filter",
    "OS_PORT_ANTI_SPOOF": "the anti-spoofing chain",
    "OS_SG_INGRESS": "the ingress chain",
    "OS_SG_EGRESS": "the egress chain",
    "OS_PRE_ROUTING": "the inbound chain",
    "OS_POST_ROUTING": "the outbound chain",
}


class Written(NamedTuple):
    """A change, in the operator's words. owner: the port, network, router or group that the object belongs to. text: a clause."""

    owner: Named
    change: Change
    text: str


def last_change(topology: Topology, nodes: Iterable[str | None]) -> str:
    """The newest write to one of these objects, as a clause; empty if NSDB does not tell."""
    changes = [topology.last_changes[node] for node in nodes if node in topology.last_changes]
    if not changes:
        return ""
    change = min(changes, key=lambda change: change.age_s)
    what = f"the {change.kind.lower()}" if change.kind in ("Rule", "Route") else _describe(topology, change)[1]
    return _clause(topology, what, change)


def listed_in(topology: Topology, *nodes: str | None) -> tuple[str | None, ...]:
    """Return `nodes`, which listed a lost route or address, so their last write dates the loss. Empty up to 2015.06: no such lists."""
    is_nsdb_v5 = any(change.writer for change in topology.changes)  # only 5.x records writers
    return nodes if is_nsdb_v5 else ()


def last_write(topology: Topology, identity: str | None, noun: str) -> str:
    """Like last_change(), for a port or router that the sentence has already named."""
    change = topology.last_changes.get(identity)
    return _clause(topology, f"the {noun}", change) if change else ""


def recent(topology: Topology, within_s: int) -> list[Written]:
    """The changes within `within_s`, newest first. One per owner and writer, because Neutron writes a dozen objects for one port."""
    written: dict[tuple[str, str | None], Written] = {}
    for change in topology.changes:
        # A host is written again with each binding.
        if change.age_s > within_s or (change.kind == "Host" and not change.created):
            continue
        owner, what = _describe(topology, change)
        written.setdefault((owner.id, change.writer), Written(owner, change, _clause(topology, what, change)))
    return list(written.values())


def _clause(topology: Topology, what: str, change: Change) -> str:
    when = f"{duration(change.age_s)} ago"
    text = f"{what} last changed {when}"
    if change.created:
        text = f"{what} was created {when}"
    elif change.written in ("reference", "either"):
        text = f"{what}, or a reference to it, last changed {when}"
    if change.writer not in _WRITERS:
        return text
    if _may_be_connectivity_test(topology, change):
        return f"{text}, through MidoNet's API, perhaps by a connectivity test"
    bypasses_neutron = change.writer == "api" and topology.neutron.ports
    return f"{text}, {_WRITERS[change.writer]}{' and not by Neutron' if bypasses_neutron else ''}"


def _may_be_connectivity_test(topology: Topology, change: Change) -> bool:
    """Whether the API changed a reference to an external network, which is the only trace that a test's removed port leaves."""
    is_reference_by_api = change.writer == "api" and change.written == "reference"
    return is_reference_by_api and change.id in topology.neutron.external_networks


def _describe(topology: Topology, change: Change) -> tuple[Named, str]:
    """The owner of the object that was written, and a name for the object."""
    identity, kind = change.id, change.kind
    if kind in ("Chain", "RuleList"):
        return describe_chain(topology, identity)
    if kind == "Rule" and identity in topology.rules_by_id:
        rule = topology.rules_by_id[identity]
        owner, chain = describe_chain(topology, rule.chain_id)
        return owner, f"rule {rule.position} of {chain}"
    if identity in topology.routes_by_id:
        route = topology.routes_by_id[identity]
        router = names.device(topology, route.router_id)
        return router, f"the route to {names.route(route)} of {router}"
    owner = _named(topology, identity, kind)
    if kind == "Dhcp":
        return owner, f"DHCP of {owner}"
    if kind == "Port" and identity in topology.ports and identity not in topology.neutron.ports:
        device = names.device(topology, topology.ports[identity].device_id)
        return device, f"{owner} of {device}"
    name = f"{_PARTS[kind]} of {owner}" if kind in _PARTS else str(owner)
    return owner, name


def describe_chain(topology: Topology, chain: str) -> tuple[Named, str]:
    """The object that a chain was made for, and a name for the chain."""
    role, owner_id = topology.chain_owner(chain)
    if role not in _CHAINS:
        named = names.chain(topology, chain)
        return named, str(named)
    owner = names.group(topology, owner_id) if role.startswith("OS_SG_") else _named(topology, owner_id, "object")
    return owner, f"{_CHAINS[role]} of {owner}"


def _named(topology: Topology, identity: str, kind: str) -> Named:
    if identity in topology.ports or identity in topology.neutron.ports:
        return names.port(topology, identity)
    if identity in topology.routers or identity in topology.bridges:
        return names.device(topology, identity)
    if kind in ("Host", "Binding"):
        return Named("host", identity, names.host(topology, identity))
    if kind == "IPAddrGroup":
        group = names.group(topology, identity)
        return group if topology.chain_for("OS_SG_INGRESS", identity) else group._replace(kind="address group")
    if kind in ("TunnelZone", "ZoneMember"):
        return names.from_list("tunnel zone", identity, topology.zones)
    if kind == "Dhcp":
        return names.from_list("subnet", identity, topology.neutron.subnets)
    return Named(_NOUNS.get(kind, kind.lower()), identity, identity)
