# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the parts of a topology that were not read."""

from __future__ import annotations

from collections.abc import Iterator

from ...network.ip import is_ipv4
from .topology import Topology


def gaps(topology: Topology) -> list[str]:
    """Return a phrase for each kind of list that a simulation may need but that was not read in full, or [] if nothing is missing.

    An example is "the routes of 2 of 40 routers". Calling this decodes every rule, which otherwise happens on demand.
    """
    catalogs = (topology.hosts, topology.ports, topology.bridges, topology.routers, topology.chains)
    incomplete = [objects.label for objects in catalogs if not objects.is_whole]
    return [*incomplete, *_gaps_in_details(topology), *_gaps_in_optional_lists(topology)]


def _gaps_in_details(topology: Topology) -> Iterator[str]:
    """Yield a phrase for each kind of per-object list that was not read in full, such as "the routes of 2 of 40 routers"."""
    bridges = topology.bridges.values()
    ipv4_subnets = [subnet for subnet in topology.subnets.known if is_ipv4(subnet.network)]
    whole_by_phrase = {
        "the routes of {} routers": [router.routes.is_whole for router in topology.routers.values()],
        "the rules of {} chains": [chain.rules.is_whole for chain in topology.chains.values()],
        "the members of {} groups": [_is_group_known(topology, group) for group in _groups_in_use(topology)],
        "the DHCP settings of {} networks": [bridge.subnets.is_whole for bridge in bridges],
        "the DHCP entries of {} subnets": [subnet.leases.is_whole for subnet in ipv4_subnets],
        "the ARP tables of {} networks": [bridge.arp_table.is_whole for bridge in bridges],
        "the MAC tables of {} networks": [bridge.mac_table.is_whole for bridge in bridges],
    }
    for phrase, are_whole in whole_by_phrase.items():
        if not all(are_whole):
            yield phrase.format(f"{are_whole.count(False):,} of {len(are_whole):,}")


def _groups_in_use(topology: Topology) -> set[str]:
    """Return the UUIDs of the address and port groups whose members a simulation needs.

    These are the groups that rules refer to and, if a router has several uplinks, the stateful port groups. Groups that were changing while
    the topology was read are excluded.
    """
    in_rules = {group for rule in topology.rules.known for group in rule.condition.groups}
    stateful = {group.id for group in topology.port_groups.values() if group.stateful} if _has_several_uplinks(topology) else set()
    return (in_rules | stateful).difference(topology.changing)


def _has_several_uplinks(topology: Topology) -> bool:
    """Return whether any edge router has more than one uplink."""
    return any(len(uplinks) > 1 for uplinks in topology.uplinks.values())


def _is_group_known(topology: Topology, uuid: str) -> bool:
    """Return whether all members of an address or port group were read, or the group is known not to exist."""
    group = topology.address_groups.get(uuid) or topology.port_groups.get(uuid)
    return group.members.is_whole if group else topology.is_missing_group(uuid)


def _gaps_in_optional_lists(topology: Topology) -> Iterator[str]:
    """Yield a phrase for each incomplete list of load balancers, containers, port groups or copied Neutron objects.

    Not every release has these lists, so one counts only if the topology needs it or, for Neutron's objects, if reading it failed.
    """
    has_balancers = any(router.balancer_id for router in topology.routers.values())
    balancing = (topology.balancers, topology.pools, topology.vips, topology.pool_members)
    if has_balancers and not all(objects.is_intact for objects in balancing):
        yield topology.balancers.label
    has_containers = any(port.container_id for port in topology.ports.values())
    if has_containers and not topology.containers.is_whole:
        yield topology.containers.label
    if topology.port_groups_failed and _has_several_uplinks(topology):
        yield topology.port_groups.label
    if topology.neutron_copy_failed:
        yield "MidoNet's copy of Neutron's objects"
