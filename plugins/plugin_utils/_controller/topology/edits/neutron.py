# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the change in Neutron, if any, that explains a change in MidoNet's objects.

A chain's role comes from its name: OS_PORT_* chains filter a Neutron port, and OS_FW_* chains belong to a firewall.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..explain import names, security_groups
from ..model import NeutronPort, Route, Rule, Topology
from ..simulation import nat
from .versions import Edit, TopologyVersions


def updates_explaining_rule(versions: TopologyVersions, rule: Rule, prefixes: Sequence[str]) -> Iterator[Edit]:
    """Yield the updates of a Neutron port, floating IP or router gateway that would have created or deleted a MidoNet rule.

    Args:
        rule: A rule that only `versions.examined` has.
        prefixes: The addresses and networks that the rule matches or translates to.
    """
    role, owner = versions.examined.chain_owner(rule.chain_id)
    if role.startswith("OS_PORT_"):
        yield from _port_updates(versions, owner, rule)
    is_nat = rule.type in nat.TYPES
    if is_nat:
        for prefix in prefixes:
            yield from floating_ip_updates(versions, _without_length(prefix))
    # The drop rules that come with a router's SNAT are not NAT rules, but can match on its gateway port.
    matches_device_ports = bool(rule.condition.in_ports or rule.condition.out_ports)
    if is_nat or matches_device_ports:
        yield from _gateway_updates(versions, owner)


def accounts_for_rule(versions: TopologyVersions, rule: Rule) -> bool:
    """Return whether a change to a Neutron firewall or security group explains a rule that only `versions.examined` has.

    Neutron's firewall objects are not read, so for a firewall it is enough that Neutron was the last to write the chain.
    """
    role, owner = versions.examined.chain_owner(rule.chain_id)
    jump_role, _jump_owner = versions.examined.chain_owner(rule.jump_chain)
    if role.startswith("OS_FW_") or jump_role.startswith("OS_FW_"):
        return versions.was_written_by_neutron(rule.chain_id)
    group_rules = security_groups.rules_of(versions.examined, owner)
    added_or_deleted_ids = {group_rule.id for group_rule in group_rules} - versions.other.neutron.security_group_rules.keys()
    # A rule that matches on ports has a companion for non-first fragments, whose UUID Neutron does not know.
    return bool(added_or_deleted_ids) if rule.condition.fragments == "nonheader" else rule.id in added_or_deleted_ids


def accounts_for_route(versions: TopologyVersions, route: Route) -> bool:
    """Return whether Neutron explains a changed route: it has the route's interface, or this extra route, in only one snapshot."""
    port = versions.examined.ports.get(route.port_id or "")
    if port and versions.differ(lambda topology: port.peer_id in topology.neutron.ports):
        return True
    return versions.differ(lambda topology: (route.destination, route.gateway) in _extra_routes(topology, route.router_id))


def accounts_for_address(topology: Topology, group: str, address: str) -> bool:
    """Return whether an address in a security group's address list belongs to a member, or was left behind by a deleted port."""
    return address in topology.neutron.addresses_by_group.get(group, ()) or address in topology.leftover_addresses.get(group, ())


def is_enabled(topology: Topology, object_id: str | None) -> bool | None:
    """Return the administrative state of the Neutron port, network or router with this UUID, or None if there is none."""
    catalogs = (topology.neutron.ports, topology.neutron.networks, topology.neutron.routers)
    for catalog in catalogs:
        if object_id and object_id in catalog:
            return catalog[object_id].admin_up
    return None


def floating_ip_updates(versions: TopologyVersions, address: str) -> Iterator[Edit]:
    """Yield an edit if the address is a floating IP that was associated, moved or disassociated between two snapshots."""
    old, new = versions.earlier_and_later(lambda topology: topology.neutron.associated_floating_ips.get(address))
    if new and new != old:
        yield Edit(
            new.id,
            f"floating IP {address} now belongs to {names.port(versions.later, str(new.port_id))}",
            by_neutron=True,
            prefixes=(address,),
        )
    elif old and not new:
        yield Edit(
            old.id,
            f"floating IP {address} was taken from {names.port(versions.earlier, str(old.port_id))}",
            by_neutron=True,
            prefixes=(address,),
        )


def port_security_updates(versions: TopologyVersions, port_id: str) -> Iterator[Edit]:
    """Yield an edit if port security was switched on or off for a Neutron port between two snapshots."""
    old, new = versions.earlier_and_later(lambda topology: topology.neutron.ports.get(port_id))
    if old and new and old.port_security != new.port_security:
        text = f"port security of {names.port(versions.later, port_id)} was switched {'on' if new.port_security else 'off'}"
        yield Edit(port_id, text, by_neutron=True)


def _port_updates(versions: TopologyVersions, port_id: str, rule: Rule) -> Iterator[Edit]:
    """Yield the updates of a Neutron port that explain why its filters have `rule` only in `versions.examined`.

    The candidates are a change of port security, of the security group that the rule jumps to, or of the source address that it matches.
    """
    yield from port_security_updates(versions, port_id)
    port, other_port = versions.examined.neutron.ports.get(port_id), versions.other.neutron.ports.get(port_id)
    if port is None or other_port is None:
        return
    port_name = names.port(versions.later, port_id)
    _role, group = versions.examined.chain_owner(rule.jump_chain)
    if group in set(port.security_groups or ()).difference(other_port.security_groups or ()):
        yield Edit(
            port_id,
            f"{port_name} {'joined' if versions.examined_is_later else 'left'} {names.group(versions.examined, group)}",
            by_neutron=True,
        )
    address = _without_length(rule.condition.source or "")
    if address in _allowed_addresses(port) - _allowed_addresses(other_port):
        noun = "address" if address in (port.addresses or ()) else "allowed address pair"
        yield Edit(port_id, f"the {noun} {address} of {port_name} {versions.new_or_gone_phrase}", by_neutron=True)


def _allowed_addresses(port: NeutronPort) -> set[str]:
    """Return a port's fixed addresses and allowed address pairs, with single addresses written without a prefix length."""
    return {*(port.addresses or ()), *map(_without_length, port.address_pairs or ())}


def _without_length(prefix: str) -> str:
    """Strip the /32 or /128 with which rules write a single address."""
    return prefix.removesuffix("/128" if ":" in prefix else "/32")


def _gateway_updates(versions: TopologyVersions, router_id: str) -> Iterator[Edit]:
    """Yield an edit if a Neutron router's external gateway was set or cleared, or else if its SNAT was switched on or off."""
    old, new = versions.earlier_and_later(lambda topology: topology.neutron.routers.get(router_id))
    if old is None or new is None:
        return
    router = names.device(versions.later, router_id)
    if old.gateway_port_id != new.gateway_port_id:
        yield Edit(router_id, f"the gateway of {router} was {'set' if new.gateway_port_id else 'cleared'}", by_neutron=True)
    elif old.snat != new.snat:
        yield Edit(router_id, f"SNAT of {router} was switched {'on' if new.snat else 'off'}", by_neutron=True)


def _extra_routes(topology: Topology, router_id: str) -> list[tuple[str, str | None]]:
    """Return (destination, next hop) for each extra route of a Neutron router, or [] if Neutron does not have the router."""
    router = topology.neutron.routers.get(router_id)
    return [(route.destination, route.gateway) for route in router.routes or ()] if router else []
