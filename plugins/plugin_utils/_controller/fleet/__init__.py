# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts that combine several hosts: tunnels, the ensemble, clocks and bindings. PRIVATE to the collection: may change without notice.

``build`` turns host facts into lists of subjects, and ``plan_whole`` plans the second round. Entries without data stay in the lists,
with null values and a reason, so that a silent host does not look healthy. FleetFacts describes the result, and each file declares its
own lists.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Annotated, Any

from ....module_utils._host.facts import HostFacts
from ..speed.packed import PackedList
from . import coverage, last_errors, log_messages, plan, times, watch, watch_plan
from .agent import agents, bindings, metadata, software
from .bgp import gateways, host_uplinks, outside, routers, sessions, uplink_ports
from .entry import About, Entry, Lists, about
from .hosts import Host, read_host
from .index import Fleet, index_hosts
from .nsdb import api_servers, cassandra, clients, zookeeper, zookeeper_config, zookeeper_sessions
from .overlay import dhcp, tunnel_traffic, tunnels, vteps, zones
from .round_two import RoundTwo
from .topology import neutron, problems, taps, virtual_routers
from .underlay import (
    access_control,
    bundles,
    clocks,
    default_routes,
    discards,
    duplicates,
    filesystems,
    firewall,
    ipsec,
    kernel_messages,
    links,
    netmasks,
    nics,
    reachability,
    uplinks,
)
from .underlay.observed_traffic import Traffic

__all__ = ["FleetFacts", "Host", "build", "lists", "of_hosts", "plan_slice", "plan_watch", "plan_whole", "read_host", "watched"]


class FleetFacts(
    access_control.AccessControlFacts,
    agents.AgentFacts,
    api_servers.ApiServerFacts,
    bindings.BindingFacts,
    bundles.BundleFacts,
    cassandra.CassandraFacts,
    clients.ClientFacts,
    clocks.ClockFacts,
    coverage.CoverageFacts,
    default_routes.DefaultRouteFacts,
    dhcp.DhcpFacts,
    discards.DiscardFacts,
    duplicates.DuplicateFacts,
    filesystems.FilesystemFacts,
    firewall.FirewallFacts,
    gateways.GatewayFacts,
    host_uplinks.HostUplinkFacts,
    ipsec.IpsecFacts,
    kernel_messages.KernelMessageFacts,
    last_errors.LastErrorFacts,
    links.LinkFacts,
    log_messages.LogMessageFacts,
    metadata.MetadataFacts,
    netmasks.NetmaskFacts,
    neutron.NeutronFacts,
    nics.NicFacts,
    outside.OutsideFacts,
    problems.ProblemFacts,
    reachability.ServerPathFacts,
    routers.RouterFacts,
    sessions.SessionFacts,
    software.SoftwareFacts,
    taps.TapFacts,
    times.TimeFacts,
    tunnel_traffic.TunnelTrafficFacts,
    tunnels.TunnelFacts,
    uplink_ports.UplinkPortFacts,
    uplinks.UplinkFacts,
    virtual_routers.VirtualRouterFacts,
    vteps.VtepFacts,
    watch.WatchFacts,
    zones.ZoneFacts,
    zookeeper.ZookeeperFacts,
    zookeeper_config.ZookeeperConfigFacts,
    zookeeper_sessions.SessionFacts,
):
    about: Annotated[dict[str, About], "Where each list came from."]
    round_two: Annotated[dict[str, RoundTwo], "By host, the parameters of the second round."]


# Builders that need no other builder's result.
_INDEPENDENT_BUILDERS = (
    last_errors.build,
    taps.build,
    neutron.build,
    zones.build,
    bindings.build,
    software.build,
    metadata.build,
    vteps.build,
    api_servers.build,
    access_control.build,
    kernel_messages.build,
    duplicates.build,
    clocks.build,
    filesystems.build,
    times.build,
    coverage.build,
    zookeeper.build,
    zookeeper_config.build,
    zookeeper_sessions.build,
    cassandra.build,
    log_messages.build,
    routers.build,
    sessions.build,
    problems.build,
    watch.build,
)


def build(hosts: Iterable[HostFacts]) -> dict[str, Any]:
    """Build the fleet facts. The host facts are read once, so they can be streamed."""
    return of_hosts(map(read_host, hosts))


def of_hosts(hosts: Iterable[Host]) -> dict[str, Any]:
    """All facts of the fleet at once, from what read_host() kept of each host."""
    facts: dict[str, Any] = {"about": {}}
    for name, value, source in lists(hosts):
        facts[name] = list(value) if isinstance(value, (Iterator, PackedList)) else value
        facts["about"][name] = source
    return facts


def lists(hosts: Iterable[Host]) -> Iterator[tuple[str, Any, Entry]]:
    """The facts of the fleet one after another, as (name, value, about). A long list may come as an iterator or a PackedList.

    The result does not depend on the order of the hosts. Its size and the time it takes grow linearly with their number, because pairs
    are sampled (tunnels.offsets).
    """
    fleet = index_hosts(hosts)
    has_midonet = bool(fleet.agents or fleet.in_group("api"))
    for built in _run_builders(fleet):
        for name in list(built):
            value, source = built.pop(name)  # so that the list is freed as soon as the caller is done with it
            lacks_topology = source["state"] == "unknown" and source["reason"] == fleet.topology_reason
            if lacks_topology and not has_midonet:
                yield name, None, {**source, "state": "not_applicable", "reason": "no host in this fleet runs MidoNet"}
            else:
                yield name, value, source


def _run_builders(fleet: Fleet) -> Iterator[Lists]:
    """Run each builder after those whose results it needs. Large results are deleted early, to save memory."""
    for build_lists in _INDEPENDENT_BUILDERS:
        yield build_lists(fleet)

    router_bindings = bindings.router_bindings(fleet)
    yield gateways.build(fleet, router_bindings)
    yield uplink_ports.build(fleet, router_bindings)
    yield host_uplinks.build(fleet, router_bindings)
    yield outside.build(fleet, router_bindings)
    yield virtual_routers.build(fleet, router_bindings)

    endpoints = tunnels.endpoints_of(fleet)
    yield dhcp.build(fleet, endpoints)

    endpoint_of = _by_host(endpoints)
    round_two = plan.build(fleet, endpoint_of)
    probed = reachability.build(fleet, round_two)
    yield {"round_two": (round_two, about())}
    del round_two

    peers = tunnels.plan_probes(endpoint_of)
    probed |= tunnel_traffic.build(fleet, endpoints, peers)
    probed |= clients.build(fleet)
    tunnel_lists = tunnels.build(fleet, endpoints, peers)
    pairs, about_pairs = tunnel_lists.pop("tunnel_pairs")
    yield tunnel_lists

    connections = chain(_entries(probed, "zookeeper_clients"), _entries(probed, "cassandra_clients"))
    traffic = Traffic(fleet, pairs or (), connections, _entries(probed, "tunnel_traffic"))
    yield agents.build(fleet, traffic.missed())
    if traffic.unanswered:
        pairs = reachability.explain_unanswered(fleet, pairs, _entries(probed, "server_paths"), traffic)
    yield {"tunnel_pairs": (pairs and iter(pairs), about_pairs)}
    del pairs
    yield probed

    yield firewall.build(fleet, endpoint_of, peers, traffic)
    yield ipsec.build(fleet, endpoint_of, peers)
    uplink_names = uplinks.names_by_host(fleet)
    link_lists = links.build(fleet, endpoint_of, peers, traffic, uplink_names)
    del endpoints, endpoint_of, peers, connections, traffic

    link_uses = links.uses_by_host(_entries(link_lists, "used_links"))
    yield nics.build(fleet, link_uses)
    yield bundles.build(fleet, link_uses)
    yield discards.build(fleet, link_uses)
    yield netmasks.build(fleet, link_uses)
    del link_uses
    yield link_lists
    yield default_routes.build(fleet)
    yield uplinks.build(fleet, uplink_names)


def _entries(built: Lists, name: str) -> Iterable[Any]:
    """The entries of one of a builder's lists; none if it is unknown."""
    entries, _source = built[name]
    return entries or ()


def _by_host(endpoints: Iterable[tunnels.Endpoint]) -> dict[str, tunnels.Endpoint]:
    """The tunnel endpoint of each host that has a tunnel address."""
    return {endpoint["host"]: endpoint for endpoint in endpoints if endpoint["address"]}


def plan_whole(hosts: Iterable[Host]) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host (RoundTwo). An unknown parameter is left out, and with it the commands that need it."""
    return _plan_round_two(index_hosts(hosts), sliced=False)


def plan_watch(hosts: Sequence[Host]) -> dict[str, dict[str, list[str]]]:
    """The parameters of a watch by host, apart from its duration."""
    needed = {name: value and list(value) for name, value, _source in lists(hosts) if name in ("used_links", "cards")}
    return watch_plan.parameters(hosts, {**needed, "round_two": plan_whole(hosts)})


def watched(hosts: Iterable[Host]) -> list[watch.Watched]:
    """The list "watched" alone; empty without a watch."""
    entries, _source = watch.build(index_hosts([*hosts]))["watched"]
    return entries or []


def plan_slice(hosts: Iterable[Host]) -> dict[str, dict[str, Any]]:
    """The parameters of the second round by host, for hosts that may be only a slice of the fleet that NSDB lists."""
    fleet = index_hosts(hosts)
    registered = fleet.topology["hosts"] or ()
    sliced = any(agent["alive"] and agent["id"] not in fleet.by_id for agent in registered)
    return _plan_round_two(fleet, sliced)


def _plan_round_two(fleet: Fleet, sliced: bool) -> dict[str, dict[str, Any]]:
    round_two = plan.build(fleet, _by_host(tunnels.endpoints_of(fleet)), sliced)
    return {name: dict(parameters) for name, parameters in round_two.items()}
