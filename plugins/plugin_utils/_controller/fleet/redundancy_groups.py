# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts provide each function of the cloud, and which of them stand in for each other."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..model import Function, RedundancyGroup
from ..topology.explain import names
from ..topology.model import NeutronObjects, Port, group_by
from .agent import metadata
from .agent.software import writes_to_cassandra
from .bgp.daemons import are_sessions_known, count_working_sessions, daemons_of, has_peers
from .cassandra.ring import build_ring
from .index import Fleet
from .zookeeper.ensemble import build_ensemble, build_ensemble_states


def providers(fleet: Fleet) -> dict[Function, list[str] | None]:
    """By function, the hosts of this run that provide it or may. None if the topology or the settings show that the cloud has none."""
    agents = [host.name for host in fleet.agents]
    is_single_host = len(agents) == 1 and len(fleet.topology.hosts) == 1
    computes = fleet.in_group("compute")
    responsive = [host for host in computes if host.info["answer"] in ("complete", "partial")]
    lacks_metadata = set(metadata.enabled_states(responsive)) == {False}
    return {
        "tunnels": None if is_single_host else agents,
        "connections": agents,
        "outside": _gateways(fleet),
        "dhcp": None if _lacks_dhcp(fleet) else agents,
        "metadata": None if lacks_metadata else [host.name for host in computes],
        "changes": agents,
    }


def redundancy_groups(fleet: Fleet) -> Iterator[RedundancyGroup]:
    """The servers of each kind, all gateways, and the gateways of each edge router or external network."""
    states, _about = build_ensemble_states(fleet)
    ensemble, _about = build_ensemble(fleet, states)
    if ensemble:
        voters = {state.host: state.serving for state in states if not state.observer}
        yield _group("zookeeper", voters, ensemble.quorum_needed)
    nodes = {host.name: host.cassandra["native_answers"] for host in fleet.in_group("cassandra")}
    yield _group("cassandra", nodes, _needed_cassandra_nodes(fleet, len(nodes)))
    yield _group("api", {host.name: host.api["answers"] and host.api["reads_database"] is not False for host in fleet.in_group("api")})

    exits = _exits(fleet)
    without_exit = {host.name: False if fleet.topology.ports.was_read else None for host in fleet.in_group("gateway")}
    plain_routers = {host.name: None for host in fleet.hosts if host.is_plain_router}
    yield _group("gateway", {**without_exit, **plain_routers, **_gateway_states(fleet, exits)})
    for of_device in group_by(exits, lambda port: port.device_id).values():
        yield _group("gateway", _gateway_states(fleet, of_device))


def _needed_cassandra_nodes(fleet: Fleet, node_count: int) -> int:
    if set(map(writes_to_cassandra, fleet.agents)) - {None} == {False}:
        return 0
    # With three replicas, any two nodes may be the majority for some keys.
    return node_count - 1 if node_count > 2 else node_count


def _group(kind: str, serves: Mapping[str, bool | None], needed: int = 1) -> RedundancyGroup:
    serving = [host for host in serves if serves[host]]
    down = [host for host in serves if serves[host] is False]
    return RedundancyGroup(kind, list(serves), serving, down, needed)


def _gateway_states(fleet: Fleet, exits: Sequence[Port]) -> dict[str, bool | None]:
    by_host = group_by(exits, lambda port: fleet.member(port.host_id or ""))
    return {host: _attracts_traffic(fleet, host, ports) for host, ports in by_host.items() if host}


def _attracts_traffic(fleet: Fleet, gateway: str, exits: Sequence[Port]) -> bool | None:
    """Whether traffic is still routed to a gateway, so that its faults hurt VMs. One that has withdrawn leaves it to the others."""
    usable = [port for port in exits if False not in (port.active, port.admin_up) and not fleet.is_dead(port.host_id or "")]
    if not usable:
        return False
    daemons = daemons_of(fleet.by_name[gateway])
    if daemons is None:
        return None
    needs_bgp = daemons or all(port.is_uplink and has_peers(fleet, port.device_id) for port in usable)
    if not needs_bgp or any(map(count_working_sessions, daemons)):
        return True
    return False if all(map(are_sessions_known, daemons)) else None


def _lacks_dhcp(fleet: Fleet) -> bool:
    subnets = fleet.topology.subnets
    if not subnets.was_read or fleet.test_hosts:  # the test brings a subnet of its own
        return False
    return all(subnet.enabled is False for subnet in subnets.known)


def _gateways(fleet: Fleet) -> list[str] | None:
    """The hosts with a router's uplink, or with a physical network bound to an external one."""
    plain_routers = [host.name for host in fleet.hosts if host.is_plain_router]
    if not fleet.topology.ports.was_read:
        return [*(host.name for host in fleet.in_group("gateway")), *plain_routers]
    exits = _exits(fleet)
    if not exits:
        return plain_routers or None
    return sorted({fleet.member(port.host_id or "") for port in exits}.union(plain_routers) - {""})


def _exits(fleet: Fleet) -> list[Port]:
    """The virtual ports by which traffic leaves the cloud."""
    return [port for port in fleet.topology.ports.values() if port.is_uplink or _is_physical_on_external(fleet.topology.neutron, port)]


def _is_physical_on_external(neutron: NeutronObjects, port: Port) -> bool:
    """Whether the port connects an external network to a physical one: it is bound, but Neutron did not create it."""
    return port.is_bound and port.device_id in neutron.external_networks and neutron.ports.lacks(port.id)


# --- members that a run did not ask


def unconfirmed_members(fleet: Fleet, group: str, left_out: Sequence[str]) -> Sequence[str]:
    """The members of a redundancy group that the run did not ask, and that no other member reports as working.

    left_out: the group's hosts in the inventory that were not asked. The cloud itself may know of further members.
    """
    if group == "zookeeper":
        return [] if _all_voters_serve(fleet) else left_out
    if group == "cassandra":
        return _not_up_in_ring(fleet, left_out)
    if group == "gateway":
        # NSDB cannot vouch for a gateway, because it does not show what the gateway announces.
        return left_out or _other_gateways(fleet)
    return left_out


def _all_voters_serve(fleet: Fleet) -> bool:
    states, _about = build_ensemble_states(fleet)
    ensemble, _about = build_ensemble(fleet, states)
    if ensemble is None or ensemble.alone or ensemble.voters < 2:
        return False
    with_leader = 1 + (ensemble.followers_synced or 0)
    return max(ensemble.serving_count, with_leader) >= ensemble.voters


def _not_up_in_ring(fleet: Fleet, left_out: Sequence[str]) -> Sequence[str]:
    """The unasked Cassandra nodes that may be down. The addresses of left_out are unknown, so it is returned whole or not at all."""
    ring, _about = build_ring(fleet)
    if len(ring) < len(fleet.in_group("cassandra")) + len(left_out):
        return left_out
    uncollected = [node for node in ring if not node.host]
    not_up = [node.key for node in uncollected if node.down_views or not node.up_views or not node.normal]
    if not not_up:
        return []
    return left_out or not_up


def _other_gateways(fleet: Fleet) -> list[str]:
    """The hosts outside the run that share a router's uplinks with a host of the run."""
    topology = fleet.topology
    others: set[str] = set()
    for uplinks in topology.uplinks.values():
        host_ids = {str(uplink.host_id) for uplink in uplinks}
        if host_ids & fleet.by_id.keys():
            others |= host_ids - fleet.by_id.keys()
    return sorted(names.host(topology, host_id) for host_id in others)
