# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each BGP router on the gateways, compared with its configuration and with NSDB: interfaces, AS numbers and routes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Literal

from .....module_utils._host.bgp.model import Peer, RouterLink
from .....module_utils._host.bgp.model import Router as Daemon
from ...network import ip
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from . import announcements, down_reasons
from .daemons import (
    WORKING_STATES,
    as_numbers_by_router,
    bgp_hosts,
    count_working_sessions,
    daemons_of,
    namespace_label,
    nsdb_lists_as_numbers,
    peers_of,
    why_daemons_are_unknown,
    without_prefix_length,
    works_in_nsdb,
)
from .route_stages import RouteStop, default_route_stop


class BgpRouter(HostEntry, kw_only=True):
    namespace: Annotated[str | None, 'Name of the namespace, or the VRF ("VRF red").'] = None
    daemon: Annotated[Daemon | None, "The router in the facts of its host."] = None
    by_agent: Annotated[bool | None, "A MidoNet agent runs the daemon; else it is the host's own FRR or Quagga."] = None
    generation: Annotated[str | None, "MidoNet's generation on the host. Only an agent of 5.x restarts a daemon that has died."] = None
    uplink_port: Annotated[str | None, "UUID of the virtual port that the daemon speaks from; null unless exactly one is known."] = None
    uplink: Annotated[str | None, "The interface of the host that this port is bound to."] = None
    daemons: Annotated[int | None, "BGP daemons in it."] = None
    hangs: Annotated[bool, "The daemon does not respond to vtysh, and NSDB has neither a session nor a route from it."] = False
    links: Annotated[int | None, "Interfaces that the agent made in it: one for the sessions, one for configuring the daemon."] = None
    links_down: Annotated[list[str] | None, "Those of them that are down."] = None
    cut_off: Annotated[bool | None, "The interface that carries its sessions is missing, down or without an address."] = None
    addresses: Annotated[list[str] | None, "Addresses in it."] = None
    nsdb_as: Annotated[int | None, "AS number of the virtual router that has a port with one of the addresses; null when none has."] = None
    unknown_peers: Annotated[list[str] | None, "Configured neighbours without a session."] = None
    lost_peers: Annotated[list[str] | None, "If the daemon has no neighbour at all, the peers in its subnets that NSDB lists."] = None
    other_as_peers: Annotated[list[str] | None, "Neighbours whose AS number differs from the configuration."] = None
    listed_as_peers: Annotated[
        list[str] | None,
        "Neighbours whose AS number differs from NSDB; null if the API did not list BGP peers.",
    ] = None
    as_mismatches: Annotated[list[str] | None, "Both AS numbers for each of listed_as_peers, as a phrase."] = None
    refused_as_peers: Annotated[
        list[str] | None,
        "Neighbours with whom no session comes about because an AS number is not the expected one; null when sessions were not "
        "listed in detail.",
    ] = None
    wanted_from: Annotated[Literal["nsdb", "gateways", "configuration"] | None, "The source of the networks to announce."] = None
    missing_networks: Annotated[
        list[str] | None, "The first network that it fails to announce, and all that stop at the same stage; null if that is unknown."
    ] = None
    outward: Annotated[RouteStop | None, "Where they stop; null if none does."] = None
    inward: Annotated[RouteStop | None, "Where the default route stops; null if it does not."] = None
    numbers_told: Annotated[bool | None, "Whether NSDB lists the AS numbers of routers (since 5.0)."] = None
    listens: Annotated[bool | None, "Something listens on TCP port 179 in the namespace."] = None
    established: Annotated[int | None, "Its established sessions (count)."] = None
    has_default: Annotated[bool | None, "Its table has a default route that is in use."] = None


_AsNumbers = Mapping[str, int | None]  # by address

_EVIDENCE = ("bgp.namespaces", "bgp.links", "bgp.addresses", "bgp.config", "bgp.routes", "underlay.sockets")
_BGP_PORT = 179
_LASTING_S = 60  # by then, routes of a session are in NSDB


@fleet_fact("bgp_routers")
def build_bgp_routers(fleet: Fleet) -> Built[list[BgpRouter]]:
    """Every BGP router of the gateways: each in a namespace, or in a VRF of the host's own daemon."""
    port_numbers = _as_numbers_by_port_address(fleet)
    nsdb_peers = fleet.topology.bgp_peers
    nsdb_peer_numbers = {peer.address: peer.remote_as for peer in nsdb_peers.known} if nsdb_peers.was_read else None
    all_announcements = announcements.of_agents(fleet)
    uplinks = _uplinks_by_address(fleet)
    routers: list[BgpRouter] = []
    for host in bgp_hosts(fleet):
        daemons = daemons_of(host)
        if daemons is None:
            routers.append(BgpRouter(host=host.name, by_agent=host.is_in("gateway"), reason=why_daemons_are_unknown(host)))
            continue
        for daemon in daemons:
            router = _router(fleet, host, daemon, port_numbers)
            wanted = announcements.wanted_networks(fleet, host, daemon, all_announcements)
            _add_interfaces(router, host, daemon)
            _add_uplink(router, uplinks)
            _add_announcements(router, host, daemon, wanted)
            _add_peer_mismatches(router, fleet, host, daemon, nsdb_peer_numbers)
            routers.append(router)
    return routers, about(evidence=_EVIDENCE, shared=fleet.shared("topology.rest"))


def _router(fleet: Fleet, host: Host, daemon: Daemon, port_numbers: dict[str, int]) -> BgpRouter:
    """The entry with the daemon's own state. The _add functions fill in the rest."""
    by_agent = host.is_in("gateway")
    router = BgpRouter(
        host=host.name,
        namespace=namespace_label(daemon),
        by_agent=by_agent,
        generation=host.info["generation"],
        lost_peers=_lost_peers(fleet, host, daemon),
        daemon=daemon,
        hangs=daemon["timed_out"] and works_in_nsdb(fleet, daemon) is False,
        nsdb_as=_local_as_in_nsdb(daemon, port_numbers),
        numbers_told=by_agent and nsdb_lists_as_numbers(fleet),
        refused_as_peers=_peers_refused_for_as(host, daemon),
        listens=host.is_listening(_BGP_PORT, daemon["namespace"] if by_agent else ""),
        has_default=_has_default_route(host, daemon),
        reason=_why_values_may_be_null(fleet, host),
    )
    if daemon["routes"] and router.has_default is False:
        router.inward = default_route_stop(daemon, daemon["routes"])
    if daemon["daemon_pids"] is not None:
        router.daemons = certain(len(daemon["daemon_pids"]), host.is_complete("bgp", "bgp.namespaces"))
    if daemon["peers"] is not None:
        router.established = certain(count_working_sessions(daemon), host.is_complete("bgp", "bgp.summary"))
    return router


def _why_values_may_be_null(fleet: Fleet, host: Host) -> str | None:
    if not host.is_in("gateway"):
        return "the daemon's output was incomplete, or it has too many routes to list"
    if not (fleet.topology.ports.was_read and fleet.topology.routers.was_read):
        return fleet.topology.origin.reason
    return None


def _add_interfaces(router: BgpRouter, host: Host, daemon: Daemon) -> None:
    router.addresses = certain(_addresses(daemon), host.is_complete("bgp", "bgp.addresses"))
    if daemon["links"] is None:
        return
    links = list(filter(_is_in_use, daemon["links"]))
    router.links = certain(len(links), host.is_complete("bgp", "bgp.links"))
    router.links_down = sorted(link["name"] for link in links if _is_down(link))
    if host.is_complete("bgp", "bgp.links", "bgp.addresses"):
        router.cut_off = _is_cut_off(links)


def _uplinks_by_address(fleet: Fleet) -> dict[tuple[str, str], NsdbBinding]:
    """The bindings of router ports, by host and port address."""
    addresses = {port.id: without_prefix_length(port.address) for port in fleet.topology.router_ports}
    return {(binding.host, addresses[binding.port]): binding for binding in fleet.bindings if binding.port in addresses}


def _add_uplink(router: BgpRouter, uplinks: Mapping[tuple[str, str], NsdbBinding]) -> None:
    keys = {(router.host, address) for address in router.addresses or ()} & uplinks.keys()
    if len(keys) == 1:
        binding = uplinks[keys.pop()]
        router.uplink_port = binding.port
        router.uplink = binding.interface


def _addresses(daemon: Daemon) -> list[str] | None:
    if daemon["addresses"] is None:
        return None
    return list(map(without_prefix_length, daemon["addresses"]))


def _is_in_use(link: RouterLink) -> bool:
    """Whether the agent made this interface, or somebody gave it an address. Those that the kernel adds by itself have none."""
    if link["name"].startswith(ip.TERMINAL_LINKS):
        return True
    return link["name"] != "lo" and bool(link["addresses"])


def _is_down(link: RouterLink) -> bool:
    return False in (link["admin_up"], link["carrier"])


def _is_cut_off(links: list[RouterLink]) -> bool | None:
    """Whether no working interface can carry a session."""
    addresses: list[str] = []
    for link in links:
        if _is_down(link):
            continue
        if link["addresses"] is None:
            return None
        addresses += link["addresses"]
    return not any(map(_can_carry_session, addresses))


def _can_carry_session(address_with_length: str) -> bool:
    address = ip.address_or_none(without_prefix_length(address_with_length))
    if address is None or address.is_link_local():
        return False
    # The vty link only lets the agent configure the daemon.
    return address not in ip.TERMINALS


# --- AS numbers


def _as_numbers_by_port_address(fleet: Fleet) -> dict[str, int]:
    """By port address, the AS number of its virtual router in NSDB."""
    by_router = as_numbers_by_router(fleet)
    numbers = {}
    for port in fleet.topology.router_ports:
        if port.device_id in by_router and port.address:
            numbers[without_prefix_length(port.address)] = by_router[port.device_id]
    return numbers


def _local_as_in_nsdb(daemon: Daemon, port_numbers: dict[str, int]) -> int | None:
    """The AS number of the virtual router that has a port with one of the daemon's addresses."""
    for address in _addresses(daemon) or ():
        if address in port_numbers:
            return port_numbers[address]
    return None


def _add_peer_mismatches(router: BgpRouter, fleet: Fleet, host: Host, daemon: Daemon, nsdb_numbers: _AsNumbers | None) -> None:
    """Fill in the peers that the running daemon lacks, or for which it uses another AS number than it should."""
    if daemon["peers"] is None:
        return
    running = {peer["address"]: peer["remote_as"] for peer in daemon["peers"]}
    if daemon["configured"] and host.is_complete("bgp", "bgp.summary"):
        configured = {neighbour["address"]: neighbour["remote_as"] for neighbour in daemon["configured"]["neighbours"]}
        router.unknown_peers = sorted(configured.keys() - running.keys())
        router.other_as_peers = _peers_with_other_as(running, configured)
    expected = nsdb_numbers if host.is_in("gateway") else _as_numbers_of_inventory_peers(fleet, host, daemon)
    if expected is None:
        return
    mismatched = _peers_with_other_as(running, expected)
    router.listed_as_peers = mismatched
    if running and expected:
        router.as_mismatches = [f"AS {running[peer]} from BGP peer {peer}, but NSDB has AS {expected[peer]}" for peer in mismatched]


def _lost_peers(fleet: Fleet, host: Host, daemon: Daemon) -> list[str]:
    """The peers that NSDB lists in the subnets of a daemon that has no neighbour at all."""
    configured = daemon["configured"]
    if configured is None or configured["neighbours"] or daemon["peers"] or not host.is_complete("bgp", "bgp.config"):
        return []
    peers = {peer.address for peer in fleet.topology.bgp_peers.known}
    return sorted(peer for peer in peers if any(ip.is_in_range(peer, network) for network in daemon["addresses"] or ()))


def _peers_with_other_as(running: _AsNumbers, expected: _AsNumbers) -> list[str]:
    peers = []
    for address, number in running.items():
        if number is not None and expected.get(address) not in (None, number):
            peers.append(address)
    return sorted(peers)


def _as_numbers_of_inventory_peers(fleet: Fleet, host: Host, daemon: Daemon) -> _AsNumbers:
    """The AS numbers that peers in the inventory use towards a host with which they have no session yet."""
    numbers = {}
    for peer in daemon["peers"] or ():
        peer_host = fleet.by_name.get(fleet.named(peer["address"]))
        if peer_host is None or peer["state"] in WORKING_STATES:
            continue
        used = _local_as_numbers_towards(fleet, peer_host, host)
        # Two VRFs may use two.
        if len(used) == 1:
            numbers[peer["address"]] = used.pop()
    return numbers


def _local_as_numbers_towards(fleet: Fleet, host: Host, neighbour: Host) -> set[int | None]:
    numbers = set()
    for daemon in daemons_of(host) or ():
        for session in daemon["sessions"] or ():
            if fleet.named(session["address"]) == neighbour.name:
                numbers.add(session["local_as"])
    return numbers


def _peers_refused_for_as(host: Host, daemon: Daemon) -> list[str] | None:
    """Peers whose session is refused because of an AS number mismatch."""
    if daemon["sessions"] is None:
        return None
    ends = {peer["address"]: down_reasons.of_session(host, daemon, peer) for peer in peers_of(daemon)}
    return sorted(address for address, end in ends.items() if end and end.pattern == down_reasons.BAD_AS)


# --- routes


def _add_announcements(router: BgpRouter, host: Host, daemon: Daemon, wanted: announcements.ExpectedNetworks | None) -> None:
    """Fill in the networks that the daemon should announce and does not."""
    if wanted is None:
        return
    router.wanted_from = wanted.source
    stops = announcements.missing_networks(host, daemon, wanted.networks)
    if stops is not None:
        router.outward = next(iter(stops.values()), None)
        router.missing_networks = [network for network, stop in stops.items() if stop == router.outward]


def _has_default_route(host: Host, daemon: Daemon) -> bool | None:
    """Whether a default route is in use. It comes first in the table, so truncation cannot hide it."""
    routes = daemon["routes"]
    if routes is None:
        return None
    is_complete = routes["networks"] is not None and host.is_complete("bgp", "bgp.routes")
    return certain(any(path["best"] for path in routes["default"]), is_complete)


def default_route_learners(fleet: Fleet) -> dict[int | None, set[str]]:
    """By AS number, the gateways that have had a default route from BGP long enough for NSDB to have it."""
    learners: dict[int | None, set[str]] = {}
    for host in bgp_hosts(fleet):
        for daemon in daemons_of(host) or ():
            if daemon["local_as"] and _has_default_route(host, daemon) and any(map(_has_lasted, peers_of(daemon))):
                learners.setdefault(daemon["local_as"], set()).add(host.name)
    return learners


def _has_lasted(peer: Peer) -> bool:
    return peer["state"] == "established" and (peer["uptime_s"] or 0) >= _LASTING_S
