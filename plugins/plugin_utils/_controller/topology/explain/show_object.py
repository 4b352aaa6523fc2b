# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show one object as stored in MidoNet and in Neutron, so that an operator can verify a finding about the topology."""

from __future__ import annotations

from collections.abc import Container
from typing import Any

from ..model import NeutronObjects, Port, Rule, Topology
from ..model.fields import as_data
from . import names


def object_by_source(topology: Topology, uuid: str) -> dict[str, Any]:
    """Return the object with this UUID from each database, as plain data.

    Returns:
        A dict with the keys "midonet" (related objects by kind), "midonets_copy" (a list from MidoNet's copy of Neutron's objects) and
        "neutron" (a list from Neutron itself). A value is empty if that source lacks the object, and None if the source was not read.
    """
    return {
        "midonet": _in_midonet(topology, uuid) if topology.ports.was_read else None,
        "midonets_copy": _in_neutron(topology.neutron, uuid),
        "neutron": _in_neutron(topology.neutron_api_objects, uuid),
    }


def needs_whole_topology(part: Topology, uuid: str) -> bool:
    """Return whether the whole topology may show more of an object than the part that was read for it (nsdb_object.py).

    It does if the object was not found, since only the common kinds are looked for. And the role of a bound router port depends on all
    others.
    """
    if not part.is_partial_read:
        return False
    catalogs: list[Container[str]] = [part.ports, part.bridges, part.routers, part.chains, part.address_groups, part.rules_by_id]
    is_found = any(uuid in catalog for catalog in (*catalogs, *part.neutron.catalogs.values()))
    shown_ports = [*_router_ports(part, uuid), *filter(None, [part.ports.get(uuid)])]
    has_bound_router_port = any(port.kind == "router" and port.host_id for port in shown_ports)
    return not (is_found and part.is_finished_partial_read) or has_bound_router_port or bool(part.broken)


def port_state(topology: Topology, uuid: str) -> dict[str, Any] | None:
    """Return the state and binding of a MidoNet port.

    Returns:
        A dict with "admin_up", "active", "bound_to" (the host's name or UUID) and "bindings" (lines of text). It is empty if the port does
        not exist. None if the port was not read or is malformed.
    """
    port = topology.ports.get(uuid)
    if port is None:
        was_queried = topology.ports.is_whole or topology.is_finished_partial_read
        return {} if was_queried and uuid not in topology.ports.malformed else None
    host = port.host_id
    if host:
        host = topology.hosts.resolve(host).name or host
    return {"admin_up": port.admin_up, "active": port.active, "bound_to": host, "bindings": _bindings(topology, uuid)}


def _in_neutron(neutron: NeutronObjects, uuid: str) -> Any:
    """Return a list with a Neutron object and its parts as plain data, or None if Neutron's objects were not read.

    The parts are a network's subnets, a security group's rules and member ports, or the ports on a subnet's network.
    """
    matches = [objects[uuid] for objects in neutron.catalogs.values() if uuid in objects]
    parts = [*neutron.subnets_by_network.get(uuid, ()), *neutron.rules_by_group.get(uuid, ())]
    on_subnet = [port for port in neutron.ports.values() if uuid in neutron.subnets and port.network_id == neutron.subnets[uuid].network_id]
    members = neutron.ports_by_group.get(uuid, on_subnet)
    ports = [f"port {port.id}: {port.mac} {' '.join(port.addresses or ())}" for port in members]
    return _without_blanks(as_data([*matches, *parts, *ports])) if neutron.was_read else None


def _in_midonet(topology: Topology, uuid: str) -> Any:
    """Return the MidoNet objects related to a UUID as {kind: plain data}, omitting empty kinds.

    Most have the same UUID as their Neutron object. A floating IP can only be found by its address, in NAT rules and ARP entries.
    """
    subnet = topology.neutron.subnets.get(uuid)
    floating = topology.neutron.floating_ips.get(uuid)
    address = floating.address if floating else uuid
    plain_objects = {name: [catalog[uuid]] for name, catalog in topology.kind_catalogs.items() if uuid in catalog}
    found = {
        **plain_objects,
        "port": topology.ports.get(uuid),
        "host": topology.hosts.get(uuid),
        "tunnel_zone": topology.zones.get(uuid),
        "bridge": topology.bridges.get(uuid),
        "router": next((router for router in topology.routers.values() if uuid in (router.id, router.balancer_id)), None),
        "router_ports": _router_ports(topology, uuid),
        "route": topology.routes_by_id.get(uuid),
        "address_group": topology.address_groups.get(uuid),
        "stateful_groups": _stateful_groups(topology, uuid) if topology.port_groups.is_intact else None,
        "pool_members": [member for member in topology.pool_members.values() if uuid in (member.id, member.pool_id)],
        "dhcp": topology.bridges.resolve(subnet.network_id).subnets if subnet else None,
        "bindings": _bindings(topology, uuid),
        "table_entries": _table_entries(topology, uuid, address),
        "rules": [_format_rule(topology, rule) for rule in topology.rules.known if rule.id == uuid or _translates(rule, address)],
        "named_by": _rules_using_group(topology, uuid),
        "chains": _chains(topology, uuid),
    }
    return _without_blanks({kind: as_data(value) for kind, value in found.items()})


def _router_ports(topology: Topology, device_id: str) -> list[Port]:
    """Return the router ports that belong to a device or are linked to it."""
    return [port for port in topology.router_ports if port.device_id == device_id or (port.peer and port.peer.device_id == device_id)]


def _stateful_groups(topology: Topology, uuid: str) -> dict[str, list[str]]:
    """Return {uplink name: UUIDs of its stateful port groups} for the router that has the uplink `uuid`, or {} if it is no uplink.

    The result is also {} if the members of a stateful group were not read.
    """
    stateful = [group for group in topology.port_groups.values() if group.shares_state]
    if not all(group.members.is_whole for group in stateful):
        return {}
    uplinks = next((ports for ports in topology.uplinks.values() if topology.ports.get(uuid) in ports), ())
    groups_by_uplink = {}
    for port in uplinks:
        group_ids = [group.id for group in stateful if port.id in group.member_set]
        groups_by_uplink[names.port(topology, port.id).name] = group_ids or ["none"]
    return groups_by_uplink


def _rules_using_group(topology: Topology, group: str) -> list[str]:
    """Format the rules whose condition refers to the address group or port group with this UUID."""
    return [_format_rule(topology, rule) for rule in topology.rules.known if group in rule.condition.groups]


def _chains(topology: Topology, uuid: str) -> dict[str, list[str]]:
    """Return {chain name: formatted rules} for the chains that have this UUID, are named after it, or filter that port or device."""
    chains = []
    for chain in topology.chains:
        _role, owner_id = topology.chain_owner(chain)
        if uuid in (chain, owner_id):
            chains.append(chain)
    chains += (topology.ports.get(uuid) or topology.device(uuid)).filters
    return {_chain_name(topology, chain): [_format_rule(topology, rule) for rule in topology.rules_of(chain).known] for chain in chains}


def _bindings(topology: Topology, port_id: str) -> list[str]:
    """Format the bindings of a port, and of any other port that is bound to the same host interface.

    Up to 2015.06, each host has its own list of bindings. These lists are preferred where they exist.
    """
    bindings = topology.host_bindings.known or topology.bindings.known
    interfaces = {(binding.host_id, binding.interface) for binding in bindings if binding.port_id == port_id}
    on_same_interface = [binding for binding in bindings if (binding.host_id, binding.interface) in interfaces]
    return [
        f"{binding.interface} on {topology.hosts.resolve(binding.host_id).name}: port {binding.port_id}" for binding in on_same_interface
    ]


def _table_entries(topology: Topology, port_id: str, address: str) -> list[object]:
    """Return the ARP and MAC table entries of a Neutron port, or the ARP entries for `address` if there is no such port."""
    port = topology.neutron.ports.get(port_id)
    if port is None:
        return [entry for entry in topology.arp_entries.known if entry.address == address]
    bridge = topology.bridges.resolve(str(port.network_id))
    arp_entries = [entry for entry in bridge.arp_table.known if entry.address in (port.addresses or ())]
    return [*arp_entries, *(entry for entry in bridge.mac_table.known if entry.mac == port.mac)]


def _translates(rule: Rule, address: str) -> bool:
    """Return whether a rule has the address as a NAT target or as its exact destination, like the rules of a floating IP."""
    return address in rule.targets or rule.condition.destination == f"{address}/32"


def _format_rule(topology: Topology, rule: Rule) -> str:
    """Format a rule with its jump or NAT target, as in "snat to 203.0.113.5: from 10.0.0.5/32 (UUID)"."""
    targets = [_chain_name(topology, rule.jump_chain)] if rule.jump_chain else rule.targets
    fragments = ", later fragments only" if rule.condition.fragments == "nonheader" else ""
    return f"{' to '.join([rule.type, *targets])}: {names.conditions(topology, rule)}{fragments} ({rule.id})"


def _chain_name(topology: Topology, chain: str) -> str:
    return topology.chains.resolve(chain).name or chain


def _without_blanks(data: Any) -> Any:
    """Recursively remove the dict entries whose value is None, [] or {}."""
    if isinstance(data, dict):
        return {name: _without_blanks(value) for name, value in data.items() if value not in (None, [], {})}
    return list(map(_without_blanks, data)) if isinstance(data, list) else data
