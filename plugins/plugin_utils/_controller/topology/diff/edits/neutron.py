# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether Neutron's objects account for a difference in MidoNet's, and what was then asked of Neutron.

A chain's role comes from its name: OS_PORT_* chains filter a Neutron port, and OS_FW_* chains belong to a firewall.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...explain import names, security_groups
from ...model import NeutronPort, Route, Rule, Topology
from ...simulation import nat
from .versions import Edit, Versions


def requests_behind(versions: Versions, rule: Rule, prefixes: Sequence[str]) -> Iterator[Edit]:
    """The updates of a port, floating IP or router for which Neutron makes or deletes such a rule. prefixes: those in the rule."""
    role, owner = versions.own.chain_owner(rule.chain_id)
    if role.startswith("OS_PORT_"):
        yield from _port_updates(versions, owner, rule)
    is_nat = rule.type in nat.TYPES
    if is_nat:
        for prefix in prefixes:
            yield from floating_ip_updates(versions, _without_length(prefix))
    guards_gateway = bool(rule.condition.in_ports or rule.condition.out_ports)
    if is_nat or guards_gateway:
        yield from _gateway_updates(versions, owner)


def accounts_for_rule(versions: Versions, rule: Rule) -> bool:
    """Whether a change to a Neutron firewall or security group explains a rule that the other version lacks."""
    role, owner = versions.own.chain_owner(rule.chain_id)
    if role.startswith("OS_FW_") or versions.own.chain_owner(rule.jump_chain)[0].startswith("OS_FW_"):
        return versions.was_written_by_neutron(rule.chain_id)
    own_rules = security_groups.rules_of(versions.own, owner)
    only_own = {own.id for own in own_rules} - versions.other.neutron.security_group_rules.keys()
    # A rule for ports has a twin for later fragments, with a UUID of its own.
    return bool(only_own) if rule.condition.fragments == "nonheader" else rule.id in only_own


def accounts_for_route(versions: Versions, route: Route) -> bool:
    """Whether it is an extra route, or belongs to an interface, that only one version of Neutron has."""
    port = versions.own.ports.get(route.port_id or "")
    if port and versions.differ(lambda topology: port.peer_id in topology.neutron.ports):
        return True
    return versions.differ(lambda topology: (route.destination, route.gateway) in _extra_routes(topology, route.router_id))


def accounts_for_address(topology: Topology, group: str, address: str) -> bool:
    """Whether an address in a security group's list belongs to a member, or was left there by a deleted port."""
    return address in topology.neutron.addresses_by_group.get(group, ()) or address in topology.leftover_addresses.get(group, ())


def is_enabled(topology: Topology, object_id: str | None) -> bool | None:
    """Of Neutron's port, network or router; None if it has none with this UUID."""
    catalogs = (topology.neutron.ports, topology.neutron.networks, topology.neutron.routers)
    return next((catalog[object_id].admin_up for catalog in catalogs if object_id and object_id in catalog), None)


def floating_ip_updates(versions: Versions, address: str) -> Iterator[Edit]:
    """An edit if the address is a floating IP that was associated, moved or disassociated."""
    old, new = versions.read(lambda topology: topology.neutron.associated_floating_ips.get(address))
    if new and new != old:
        yield Edit(new.id, f"floating IP {address} now belongs to {names.port(versions.later, str(new.port_id))}", True, (address,))
    elif old and not new:
        yield Edit(old.id, f"floating IP {address} was taken from {names.port(versions.earlier, str(old.port_id))}", True, (address,))


def port_security_updates(versions: Versions, port_id: str) -> Iterator[Edit]:
    old, new = versions.read(lambda topology: topology.neutron.ports.get(port_id))
    if old and new and old.port_security != new.port_security:
        text = f"port security of {names.port(versions.later, port_id)} was switched {'on' if new.port_security else 'off'}"
        yield Edit(port_id, text, by_neutron=True)


def _port_updates(versions: Versions, port_id: str, rule: Rule) -> Iterator[Edit]:
    yield from port_security_updates(versions, port_id)
    own, other = versions.own.neutron.ports.get(port_id), versions.other.neutron.ports.get(port_id)
    if own is None or other is None:
        return
    port = names.port(versions.later, port_id)
    _role, group = versions.own.chain_owner(rule.jump_chain)
    if group in set(own.security_groups or ()).difference(other.security_groups or ()):
        yield Edit(port_id, f"{port} {'joined' if versions.own_is_later else 'left'} {names.group(versions.own, group)}", by_neutron=True)
    address = _without_length(rule.condition.source or "")
    if address in _addresses(own) - _addresses(other):
        noun = "address" if address in (own.addresses or ()) else "allowed address pair"
        yield Edit(port_id, f"the {noun} {address} of {port} {versions.only_in_own}", by_neutron=True)


def _addresses(port: NeutronPort) -> set[str]:
    return {*(port.addresses or ()), *map(_without_length, port.address_pairs or ())}


def _without_length(prefix: str) -> str:
    """Strip the /32 or /128 with which rules write a single address."""
    return prefix.removesuffix("/128" if ":" in prefix else "/32")


def _gateway_updates(versions: Versions, router_id: str) -> Iterator[Edit]:
    old, new = versions.read(lambda topology: topology.neutron.routers.get(router_id))
    if old is None or new is None:
        return
    router = names.device(versions.later, router_id)
    if old.gateway_port_id != new.gateway_port_id:
        yield Edit(router_id, f"the gateway of {router} was {'set' if new.gateway_port_id else 'cleared'}", by_neutron=True)
    elif old.snat != new.snat:
        yield Edit(router_id, f"SNAT of {router} was switched {'on' if new.snat else 'off'}", by_neutron=True)


def _extra_routes(topology: Topology, router_id: str) -> list[tuple[str, str | None]]:
    router = topology.neutron.routers.get(router_id)
    return [(route.destination, route.gateway) for route in router.routes or ()] if router else []
