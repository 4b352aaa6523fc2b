# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show one object as MidoNet and Neutron have it. This is the proof of any finding about the topology."""

from __future__ import annotations

from typing import Any

from ..model import NeutronObjects, Rule, Topology
from ..model.fields import as_data
from . import names


def sides_of(topology: Topology, uuid: str) -> dict[str, Any]:
    """The object on each side, as plain data. A side that lacks it is empty, and one that was not read is None."""
    return {
        "midonet": _in_midonet(topology, uuid) if topology.ports.was_read else None,
        "midonets_copy": _in_neutron(topology.neutron, uuid),
        "neutron": _in_neutron(topology.neutrons_own, uuid),
    }


def port_state(topology: Topology, uuid: str) -> dict[str, Any] | None:
    """Whether the port works, and where it is bound. Empty if there is no such port, and None if it could not be read."""
    port = topology.ports.get(uuid)
    if port is None:
        was_queried = topology.ports.is_whole or topology.is_finished_part
        return {} if was_queried and uuid not in topology.ports.malformed else None
    host = port.host_id and (topology.hosts.resolve(port.host_id).name or port.host_id)
    return {"admin_up": port.admin_up, "active": port.active, "bound_to": host, "bindings": _bindings(topology, uuid)}


def _in_neutron(side: NeutronObjects, uuid: str) -> Any:
    own = [objects[uuid] for objects in side.catalogs.values() if uuid in objects]
    parts = [*side.subnets_by_network.get(uuid, ()), *side.rules_by_group.get(uuid, ())]
    on_subnet = [port for port in side.ports.values() if uuid in side.subnets and port.network_id == side.subnets[uuid].network_id]
    members = side.ports_by_group.get(uuid, on_subnet)
    ports = [f"port {port.id}: {port.mac} {' '.join(port.addresses or ())}" for port in members]
    return _without_blanks(as_data([*own, *parts, *ports])) if side.was_read else None


def _in_midonet(topology: Topology, uuid: str) -> Any:
    """The objects that agents use, by kind. Most have the UUID of Neutron's object, but a floating IP is known only by its address."""
    subnet = topology.neutron.subnets.get(uuid)
    floating = topology.neutron.floating_ips.get(uuid)
    address = floating.address if floating else uuid
    found = {
        "port": topology.ports.get(uuid),
        "host": topology.hosts.get(uuid),
        "tunnel_zone": topology.zones.get(uuid),
        "bridge": topology.bridges.get(uuid),
        "router": next((router for router in topology.routers.values() if uuid in (router.id, router.balancer_id)), None),
        "router_ports": [one for one in topology.router_ports if uuid in (one.device_id, one.peer and one.peer.device_id)],
        "route": topology.routes_by_id.get(uuid),
        "address_group": topology.address_groups.get(uuid),
        "stateful_groups": _stateful_groups(topology, uuid) if topology.port_groups.is_intact else None,
        "pool_members": [member for member in topology.pool_members.values() if uuid in (member.id, member.pool_id)],
        "dhcp": subnet and topology.bridges.resolve(subnet.network_id).subnets,
        "bindings": _bindings(topology, uuid),
        "table_entries": _table_entries(topology, uuid, address),
        "rules": [_rule(topology, rule) for rule in topology.rules.known if rule.id == uuid or _translates(rule, address)],
        "named_by": _rules_naming(topology, uuid),
        "chains": _chains(topology, uuid),
    }
    return _without_blanks({kind: as_data(value) for kind, value in found.items()})


def _stateful_groups(topology: Topology, uuid: str) -> dict[str, list[str]]:
    """Return the stateful groups of each uplink of the same router, if the object is an uplink."""
    stateful = [group for group in topology.port_groups.values() if group.shares_state]
    uplinks = next((ports for ports in topology.uplinks.values() if topology.ports.get(uuid) in ports), ())
    return {
        names.port(topology, port.id).name: [group.id for group in stateful if port.id in group.member_set] or ["none"] for port in uplinks
    }


def _rules_naming(topology: Topology, group: str) -> list[str]:
    return [_rule(topology, rule) for rule in topology.rules.known if group in rule.condition.groups]


def _chains(topology: Topology, uuid: str) -> dict[str, list[str]]:
    """By name, the rules of the object's filters, and of the chains that are named after it."""
    chains = [chain for chain in topology.chains if uuid in (chain, topology.chain_owner(chain)[1])]
    chains += (topology.ports.get(uuid) or topology.device(uuid)).filters
    return {_chain_name(topology, chain): [_rule(topology, rule) for rule in topology.rules_of(chain).known] for chain in chains}


def _bindings(topology: Topology, port_id: str) -> list[str]:
    """The bindings of the port, and of any other port on its interface. Up to 2015.06, hosts have lists of their own."""
    bindings = topology.host_bindings.known or topology.bindings.known
    places = {(one.host_id, one.interface) for one in bindings if one.port_id == port_id}
    there = [one for one in bindings if (one.host_id, one.interface) in places]
    return [f"{one.interface} on {topology.hosts.resolve(one.host_id).name}: port {one.port_id}" for one in there]


def _table_entries(topology: Topology, port_id: str, address: str) -> list[object]:
    """The ARP and MAC entries of a Neutron port, or else the ARP entries of the address."""
    port = topology.neutron.ports.get(port_id)
    if port is None:
        return [entry for entry in topology.arp_entries.known if entry.address == address]
    bridge = topology.bridges.resolve(str(port.network_id))
    arp_entries = [entry for entry in bridge.arp_table.known if entry.address in (port.addresses or ())]
    return [*arp_entries, *(entry for entry in bridge.mac_table.known if entry.mac == port.mac)]


def _translates(rule: Rule, address: str) -> bool:
    return address in rule.targets or rule.condition.destination == f"{address}/32"


def _rule(topology: Topology, rule: Rule) -> str:
    targets = [_chain_name(topology, rule.jump_chain)] if rule.jump_chain else rule.targets
    fragments = ", later fragments only" if rule.condition.fragments == "nonheader" else ""
    return f"{' to '.join([rule.type, *targets])}: {names.conditions(topology, rule)}{fragments} ({rule.id})"


def _chain_name(topology: Topology, chain: str) -> str:
    return topology.chains.resolve(chain).name or chain


def _without_blanks(data: Any) -> Any:
    if isinstance(data, dict):
        return {name: _without_blanks(value) for name, value in data.items() if value not in (None, [], {})}
    return list(map(_without_blanks, data)) if isinstance(data, list) else data
