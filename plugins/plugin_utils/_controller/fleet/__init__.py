# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts that combine several hosts: tunnels, the ensemble, clocks and bindings. PRIVATE to the collection: may change without notice.

``build`` turns host facts into lists of subjects, and ``plan_whole`` plans the second round. Entries without data stay in the lists,
with null values and a reason, so that a silent host does not look healthy. FleetFacts describes the result, and each file declares its
own lists.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Any

from ....module_utils._host.facts import HostFacts
from ..packed import PackedList
from . import coverage, last_errors, plan, times
from .agent import agents, bindings, software
from .bgp import gateways, routers, sessions, uplink_ports
from .entry import About
from .hosts import Entry, Fleet, Host, Lists, about, index, read_host
from .nsdb import cassandra, clients, server_logs, zookeeper, zookeeper_config, zookeeper_sessions
from .overlay import dhcp, tunnel_traffic, tunnels, zones
from .topology import chains, neutron, taps, virtual_routers
from .underlay import common, firewall, links, nics, observed_traffic, reachability

__all__ = ["FleetFacts", "Host", "build", "lists", "of_hosts", "plan_slice", "plan_whole", "read_host"]


class FleetFacts(
    agents.AgentFacts,
    bindings.BindingFacts,
    nics.CardFacts,
    cassandra.CassandraFacts,
    chains.ChainFacts,
    clients.ClientFacts,
    common.CommonFacts,
    coverage.CoverageFacts,
    dhcp.DhcpFacts,
    firewall.FirewallFacts,
    gateways.GatewayFacts,
    last_errors.LastWordsFacts,
    links.LinkFacts,
    neutron.NeutronFacts,
    reachability.ServerPathFacts,
    routers.RouterFacts,
    server_logs.ServerLogFacts,
    sessions.SessionFacts,
    software.SoftwareFacts,
    taps.TapFacts,
    times.TimeFacts,
    tunnel_traffic.TunnelTrafficFacts,
    tunnels.TunnelFacts,
    uplink_ports.UplinkPortFacts,
    virtual_routers.VirtualRouterFacts,
    zones.ZoneFacts,
    zookeeper.ZookeeperFacts,
    zookeeper_config.ZookeeperConfigFacts,
    zookeeper_sessions.SessionFacts,
):
    about: Annotated[dict[str, About], "Where each list came from."]
    round_two: Annotated[dict[str, plan.RoundTwo], "By host, the parameters of the second round."]


def build(hosts: Iterable[HostFacts]) -> dict[str, Any]:
    """Build the fleet facts. The host facts are read once, so they can be streamed."""
    return of_hosts(map(read_host, hosts))


def of_hosts(hosts: Iterable[Host]) -> dict[str, Any]:
    """All facts of the fleet at once, from what read_host() kept of each host."""
    found: dict[str, Any] = {"about": {}}
    for name, value, source in lists(hosts):
        found[name] = list(value) if isinstance(value, (Iterator, PackedList)) else value
        found["about"][name] = source
    return found


def lists(hosts: Iterable[Host]) -> Iterator[tuple[str, Any, Entry]]:
    """The facts of the fleet one after another, as (name, value, about). A long list may come as an iterator or a PackedList.

    The result does not depend on the order of the hosts. Its size and the time it takes grow linearly with their number, because pairs
    are sampled (tunnels.offsets).
    """
    fleet = index(sorted(hosts, key=lambda host: host.name))
    has_midonet = fleet.agents or any(host.is_in("api") for host in fleet.hosts)
    for lists_by_name in _themes(fleet):
        for name in list(lists_by_name):
            value, source = lists_by_name.pop(name)
            if not has_midonet and source["state"] == "unknown" and source["reason"] == fleet.topology_reason:
                value, source = None, {**source, "state": "not_applicable", "reason": "no host in this fleet runs MidoNet"}
            yield name, value, source


def _themes(fleet: Fleet) -> Iterator[Lists]:
    for builder in (last_errors, taps, neutron, zones, bindings, software, common, times, coverage):
        yield builder.build(fleet)
    for builder in (zookeeper, zookeeper_config, zookeeper_sessions, cassandra, server_logs, routers, sessions, chains):
        yield builder.build(fleet)
    bound = bindings.router_bindings(fleet)
    yield gateways.build(fleet, bound)
    yield uplink_ports.build(fleet, bound)
    yield virtual_routers.build(fleet, bound)
    endpoints: list[Any] = tunnels.endpoints_of(fleet)
    yield dhcp.build(fleet, endpoints)
    asked = plan.build(fleet, endpoints)
    probed = reachability.build(fleet, asked)
    yield {"round_two": (asked, about())}
    del asked
    peers = tunnels.plan_probes({entry["host"]: entry for entry in endpoints if entry["address"]})
    probed |= tunnel_traffic.build(fleet, endpoints, peers) | clients.build(fleet)
    ends = tunnels.build(fleet, endpoints, peers)
    pairs, about_pairs = ends.pop("tunnel_pairs")
    yield ends
    traffic = observed_traffic.Traffic(fleet, pairs or (), probed)
    yield agents.build(fleet, traffic.missed())
    if traffic.unanswered:
        pairs = reachability.explain_unanswered(fleet, pairs, probed["server_paths"][0], traffic)
    yield {"tunnel_pairs": (pairs and iter(pairs), about_pairs)}
    del pairs
    yield probed
    yield firewall.build(fleet, endpoints, peers, traffic)
    underlay = links.build(fleet, endpoints, peers, traffic)
    del endpoints, peers, traffic
    yield nics.build(fleet, underlay["used_links"][0])
    yield underlay


def plan_whole(hosts: Iterable[Host]) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host (RoundTwo). An unknown parameter is left out, and with it the commands that need it."""
    fleet = index(sorted(hosts, key=lambda host: host.name))
    return plan.build(fleet, tunnels.endpoints_of(fleet))


def plan_slice(hosts: Iterable[Host]) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host, for hosts that may be only a slice of the fleet that NSDB lists."""
    fleet = index(sorted(hosts, key=lambda host: host.name))
    sliced = any(row["alive"] and row["id"] not in fleet.by_id for row in fleet.topology["hosts"] or ())
    return plan.build(fleet, tunnels.endpoints_of(fleet), sliced)
