# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the hosts that provide each function of the cloud, and the groups of hosts that can take over from each other."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..grouping import group_by
from ..model import Function, RedundancyGroup
from ..topology.explain import names
from ..topology.features import users_by_feature
from ..topology.model import NeutronObjects, Port
from .agent import metadata
from .agent.software import writes_to_cassandra
from .bgp.daemons import are_sessions_known, daemons_of, has_peers
from .bgp.speakers import count_uplink_sessions
from .cassandra.ring import build_ring
from .hosts import Host
from .index import Fleet
from .topology.services import has_balancers, has_vpns
from .zookeeper.ensemble import build_ensemble, build_ensemble_states


def providers(fleet: Fleet) -> dict[Function, list[str] | None]:
    """Map each cloud function, such as "dhcp", to the hosts of this run that provide it or may provide it.

    The value is None if the topology or the settings show that the cloud does not have the function, like tunnels on a single host.
    Load balancers, VPNs and features such as router peering are listed only in a cloud that has them.
    """
    agents = [host.name for host in fleet.agents]
    is_single_host = len(agents) == 1 and len(fleet.topology.hosts) == 1
    computes = fleet.in_group("compute")
    responsive = [host for host in computes if host.info["answer"] in ("complete", "partial")]
    lacks_metadata = set(metadata.enabled_states(responsive)) == {False}
    services: dict[Function, bool] = {"balancers": has_balancers(fleet.topology), "vpns": has_vpns(fleet.topology)}
    return {
        "tunnels": None if is_single_host else agents,
        "connections": agents,
        "outside": _gateways(fleet),
        "dhcp": None if _lacks_dhcp(fleet) else agents,
        "metadata": None if lacks_metadata else [host.name for host in computes],
        "changes": agents,
        **{function: agents for function, is_used in services.items() if is_used},
        **dict.fromkeys(users_by_feature(fleet.topology), agents),
    }


def redundancy_groups(fleet: Fleet) -> Iterator[RedundancyGroup]:
    """Yield the groups of hosts that can take over from each other, with the state of each member.

    There is one group each for the ZooKeeper voters, the Cassandra nodes, the API servers and all gateways. The gateways of each edge
    router or external network form a further group.
    """
    states, _about = build_ensemble_states(fleet)
    ensemble, _about = build_ensemble(fleet, states)
    if ensemble:
        voters = {state.host: state.serving for state in states if not state.observer}
        yield _group("zookeeper", voters, ensemble.quorum_needed, uncollected=max(0, ensemble.voters - len(voters)))
    nodes = {host.name: host.cassandra["native_answers"] for host in fleet.in_group("cassandra")}
    ring, _about = build_ring(fleet)
    yield _group("cassandra", nodes, _needed_cassandra_nodes(fleet, len(nodes)), uncollected=sum(not node.host for node in ring))
    yield _group("api", {host.name: _is_api_serving(host) for host in fleet.in_group("api")})

    exit_ports = exit_ports_of(fleet)
    # A gateway without an exit port counts as down. The states of those that have one override this default.
    default_states = {host.name: False if fleet.topology.ports.was_read else None for host in fleet.in_group("gateway")}
    plain_routers = {host.name: None for host in fleet.hosts if host.is_plain_router}
    yield _group("gateway", {**default_states, **plain_routers, **gateway_states(fleet, exit_ports)})
    for device_exits in group_by(exit_ports, lambda port: port.device_id).values():
        yield _group("gateway", gateway_states(fleet, device_exits))


def _is_api_serving(host: Host) -> bool | None:
    """Return whether the API responds and is not known to have lost its database; None if it is unknown whether it responds."""
    if not host.api["answers"]:
        return host.api["answers"]
    return host.api["reads_database"] is not False


def _needed_cassandra_nodes(fleet: Fleet, node_count: int) -> int:
    """Return how many Cassandra nodes must be up; 0 if all agents with known settings keep their flow state out of Cassandra."""
    known_settings = set(map(writes_to_cassandra, fleet.agents)) - {None}
    if known_settings == {False}:
        return 0
    # With three replicas, losing any two nodes may cost some keys their quorum, so only one node may be down.
    return node_count - 1 if node_count > 2 else node_count


def _group(kind: str, is_serving: Mapping[str, bool | None], needed: int = 1, uncollected: int = 0) -> RedundancyGroup:
    """Build a redundancy group from each host's state: True if it serves, False if it is down, None if unknown."""
    serving = [host for host in is_serving if is_serving[host]]
    down = [host for host in is_serving if is_serving[host] is False]
    return RedundancyGroup(kind, list(is_serving), serving, down, needed, uncollected)


def gateway_states(fleet: Fleet, exit_ports: Sequence[Port]) -> dict[str, bool | None]:
    """Map each inventory host that has one of these exit ports to whether traffic is still routed to it (None if unknown)."""
    by_host = group_by(exit_ports, lambda port: fleet.name_by_host_id(port.host_id or ""))
    return {host: _attracts_traffic(fleet, host, ports) for host, ports in by_host.items() if host}


def _attracts_traffic(fleet: Fleet, gateway: str, exit_ports: Sequence[Port]) -> bool | None:
    """Return whether external traffic is still routed to a gateway, so that its faults affect VMs; None if unknown.

    The gateway needs a usable exit port and, if it uses BGP, a working session. Otherwise the other gateways take over its traffic.

    Args:
        exit_ports: The gateway's virtual ports through which traffic leaves the cloud.
    """
    usable = [
        port
        for port in exit_ports
        if port.active is not False and port.admin_up is not False and not fleet.is_agent_dead(port.host_id or "")
    ]
    if not usable:
        return False
    daemons = daemons_of(fleet.by_name[gateway])
    if daemons is None:
        return None
    needs_bgp = bool(daemons) or all(port.is_uplink and has_peers(fleet, port.device_id) for port in usable)
    if not needs_bgp or count_uplink_sessions(fleet, fleet.by_name[gateway], daemons):
        return True
    return False if all(map(are_sessions_known, daemons)) else None


def _lacks_dhcp(fleet: Fleet) -> bool:
    """Return whether the cloud is known to have no subnet with DHCP enabled."""
    subnets = fleet.topology.subnets
    if not subnets.was_read or fleet.test_hosts:  # the connectivity test creates its own DHCP subnet
        return False
    return all(subnet.enabled is False for subnet in subnets.known)


def _gateways(fleet: Fleet) -> list[str] | None:
    """Return the names of the hosts that connect the cloud to the outside, or None if the cloud has no such connection.

    These are the hosts with an exit port, and the gateways without an agent. If no ports were read, the inventory group is used instead.
    """
    plain_routers = [host.name for host in fleet.hosts if host.is_plain_router]
    if not fleet.topology.ports.was_read:
        return [*(host.name for host in fleet.in_group("gateway")), *plain_routers]
    exit_ports = exit_ports_of(fleet)
    if not exit_ports:
        return plain_routers or None
    return sorted({fleet.name_by_host_id(port.host_id or "") for port in exit_ports}.union(plain_routers) - {""})


def exit_ports_of(fleet: Fleet) -> list[Port]:
    """Return the virtual ports through which traffic leaves the cloud: router uplinks, and physical ports of external networks."""
    return [port for port in fleet.topology.ports.values() if port.is_uplink or _is_physical_on_external(fleet.topology.neutron, port)]


def _is_physical_on_external(neutron: NeutronObjects, port: Port) -> bool:
    """Return whether the port connects an external network to a physical one: it is bound, but Neutron did not create it."""
    return port.is_bound and port.device_id in neutron.external_networks and neutron.ports.lacks(port.id)


# --- members that the run did not collect from


def unconfirmed_members(fleet: Fleet, group: str) -> list[str]:
    """Return the members of a redundancy group that the inventory lacks, and that no other member reports as working.

    Args:
        group: The inventory group, such as "zookeeper". The run must have collected from all its hosts.

    Returns:
        Their addresses or names, as the Cassandra ring or NSDB lists them. For ZooKeeper, the check of the quorum covers missing voters.
    """
    if group == "cassandra":
        return _not_up_in_ring(fleet)
    if group == "gateway":
        # NSDB cannot confirm that a gateway works, because it does not show what the gateway announces.
        return _other_gateways(fleet)
    return []


def _not_up_in_ring(fleet: Fleet) -> list[str]:
    """Return the addresses of the uncollected Cassandra nodes that the ring does not show as up and normal."""
    ring, _about = build_ring(fleet)
    uncollected = [node for node in ring if not node.host]
    return [node.key for node in uncollected if node.down_views or not node.up_views or not node.normal]


def _other_gateways(fleet: Fleet) -> list[str]:
    """Return the names of the hosts outside this run that have an uplink on the same router as a host of the run."""
    topology = fleet.topology
    others: set[str] = set()
    for uplinks in topology.uplinks.values():
        host_ids = {str(uplink.host_id) for uplink in uplinks}
        if host_ids & fleet.by_id.keys():
            others |= host_ids - fleet.by_id.keys()
    return sorted(names.host(topology, host_id) for host_id in others)
