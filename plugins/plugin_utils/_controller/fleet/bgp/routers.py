# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each BGP router on the gateways, compared with its configuration and with NSDB: interfaces, AS numbers and routes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Literal

from .....module_utils._host.bgp.model import Peer, RouterLink
from .....module_utils._host.bgp.model import Router as Daemon
from ...grouping import group_by
from ...network import ip
from ...three_valued import certain
from ...topology.announcements import is_peer_of
from ...topology.model import BgpPeer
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
    ports_of,
    speaker_port_of,
    why_daemons_are_unknown,
    without_prefix_length,
    works_in_nsdb,
)
from .route_stages import RouteStop, default_route_stop
from .speakers import daemons_in_use


class BgpRouter(HostEntry, kw_only=True):
    """One BGP daemon or VRF, compared with its configuration and with NSDB."""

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
_SETTLED_AFTER_S = 60  # after this long, a session's routes have reached NSDB


@fleet_fact("bgp_routers")
def build_bgp_routers(fleet: Fleet) -> Built[list[BgpRouter]]:
    """List the gateways' BGP routers: one for each namespace, or for each VRF of the host's own daemon."""
    all_announcements = announcements.list_agent_announcements(fleet)
    uplinks = _uplinks_by_address(fleet)
    routers: list[BgpRouter] = []
    for host in bgp_hosts(fleet):
        daemons = daemons_in_use(fleet, host)
        if daemons is None:
            routers.append(BgpRouter(host=host.name, by_agent=host.is_agent, reason=why_daemons_are_unknown(host)))
            continue
        for daemon in daemons:
            router = _router_entry(fleet, host, daemon)
            wanted = announcements.wanted_networks(fleet, host, daemon, all_announcements)
            _add_interfaces(router, host, daemon)
            if not speaker_port_of(fleet, daemon):  # binding an uplink again does nothing for a speaker
                _add_uplink(router, uplinks)
            _add_announcements(router, host, daemon, wanted)
            _add_peer_mismatches(router, fleet, host, daemon)
            routers.append(router)
    return routers, about(evidence=_EVIDENCE, shared=fleet.topology_evidence("topology.rest"))


def _router_entry(fleet: Fleet, host: Host, daemon: Daemon) -> BgpRouter:
    """Build the entry for a BGP daemon with its processes, sessions and default route. The _add functions fill in the rest.

    A vtysh timeout counts as a hang only if NSDB confirms that the daemon has neither a session nor a learned route.
    """
    by_agent = host.is_agent
    router = BgpRouter(
        host=host.name,
        namespace=namespace_label(daemon),
        by_agent=by_agent,
        generation=host.info["generation"],
        lost_peers=_nsdb_peers_if_unconfigured(fleet, host, daemon),
        daemon=daemon,
        hangs=daemon["timed_out"] and works_in_nsdb(fleet, host, daemon) is False,
        nsdb_as=_local_as_in_nsdb(fleet, host, daemon),
        numbers_told=nsdb_lists_as_numbers(fleet) if by_agent else False,
        refused_as_peers=_peers_refused_for_as(host, daemon),
        listens=host.is_listening(_BGP_PORT, namespace=daemon["namespace"] if by_agent else ""),
        has_default=_has_default_route(host, daemon),
        reason=_why_values_may_be_null(fleet, host),
    )
    if daemon["routes"] and router.has_default is False:
        router.inward = default_route_stop(daemon, daemon["routes"])
    if daemon["daemon_pids"] is not None:
        router.daemons = certain(len(daemon["daemon_pids"]), is_complete=host.is_complete("bgp", "bgp.namespaces"))
    if daemon["peers"] is not None:
        router.established = certain(count_working_sessions(daemon), is_complete=host.is_complete("bgp", "bgp.summary"))
    return router


def _why_values_may_be_null(fleet: Fleet, host: Host) -> str | None:
    """Return the explanation to show if a value in one of this host's BgpRouter entries is unknown, or None.

    A gateway without an agent depends only on its daemon's output. A MidoNet gateway also needs the topology.
    """
    if not host.is_agent:
        return "the daemon's output was incomplete, or it has too many routes to list"
    if not (fleet.topology.ports.was_read and fleet.topology.routers.was_read):
        return fleet.topology.origin.reason
    return None


def _add_interfaces(router: BgpRouter, host: Host, daemon: Daemon) -> None:
    """Fill in the addresses and interfaces in the daemon's namespace, and whether any of them can carry a session."""
    router.addresses = certain(_addresses(daemon), is_complete=host.is_complete("bgp", "bgp.addresses"))
    if daemon["links"] is None:
        return
    links = list(filter(_is_in_use, daemon["links"]))
    router.links = certain(len(links), is_complete=host.is_complete("bgp", "bgp.links"))
    router.links_down = sorted(link["name"] for link in links if _is_down(link))
    if host.is_complete("bgp", "bgp.links", "bgp.addresses"):
        router.cut_off = _is_cut_off(links)


def _uplinks_by_address(fleet: Fleet) -> dict[tuple[str, str], NsdbBinding]:
    """Return the bindings of router ports, keyed by (inventory name, the port's IP address)."""
    addresses = {port.id: without_prefix_length(port.address) for port in fleet.topology.router_ports}
    return {(binding.host, addresses[binding.port]): binding for binding in fleet.bindings if binding.port in addresses}


def _add_uplink(router: BgpRouter, uplinks: Mapping[tuple[str, str], NsdbBinding]) -> None:
    """Fill in the daemon's uplink port and interface, if exactly one router port on its host has one of its addresses."""
    keys = {(router.host, address) for address in router.addresses or ()} & uplinks.keys()
    if len(keys) == 1:
        binding = uplinks[keys.pop()]
        router.uplink_port = binding.port
        router.uplink = binding.interface


def _addresses(daemon: Daemon) -> list[str] | None:
    """Return the addresses in the daemon's namespace without their prefix lengths, or None if they are unknown."""
    if daemon["addresses"] is None:
        return None
    return list(map(without_prefix_length, daemon["addresses"]))


def _is_in_use(link: RouterLink) -> bool:
    """Return whether an interface in a BGP namespace was created by the agent, or has an address and is not lo.

    This excludes the devices that the kernel adds to a namespace by itself, which have no address.
    """
    if link["name"].startswith(ip.BGP_VTY_LINKS):
        return True
    return link["name"] != "lo" and bool(link["addresses"])


def _is_down(link: RouterLink) -> bool:
    return link["admin_up"] is False or link["carrier"] is False


def _is_cut_off(links: list[RouterLink]) -> bool | None:
    """Return whether no interface that is up has an address usable for BGP; None if such an interface's addresses are unknown."""
    addresses: list[str] = []
    for link in links:
        if _is_down(link):
            continue
        if link["addresses"] is None:
            return None
        addresses += link["addresses"]
    return not any(map(_can_carry_session, addresses))


def _can_carry_session(address_with_length: str) -> bool:
    """Return whether an address such as "192.0.2.1/30" is usable for BGP: valid, not link-local, and not on the agent's vty link."""
    address = ip.address_or_none(without_prefix_length(address_with_length))
    if address is None or address.is_link_local():
        return False
    # The vty link only lets the agent configure the daemon.
    return address not in ip.BGP_VTY_NETWORK


# --- AS numbers


def _local_as_in_nsdb(fleet: Fleet, host: Host, daemon: Daemon) -> int | None:
    """Return the AS number of the daemon's virtual router, or None if it is unknown or ambiguous."""
    by_router = as_numbers_by_router(fleet)
    as_numbers = {by_router[port.device_id] for port in ports_of(fleet, host, daemon).values() if port.device_id in by_router}
    return as_numbers.pop() if len(as_numbers) == 1 else None


def _own_peers_in_nsdb(fleet: Fleet, host: Host, daemon: Daemon) -> list[BgpPeer]:
    """Return the peers that NSDB lists for the daemon's router ports."""
    ports = ports_of(fleet, host, daemon).values()
    return [peer for peer in fleet.topology.bgp_peers.known if any(is_peer_of(port, peer) for port in ports)]


def _peer_as_numbers_in_nsdb(fleet: Fleet, host: Host, daemon: Daemon) -> _AsNumbers | None:
    """Return NSDB's AS number for each peer address, or None if the peers were not read.

    If routers disagree about an address, the number is that of the daemon's own peer, and is unknown if it has none.
    """
    peers = fleet.topology.bgp_peers
    if not peers.was_read:
        return None
    as_numbers: dict[str, int | None] = {}
    for address, same_address in group_by(peers.known, lambda peer: peer.address).items():
        candidates = {peer.remote_as for peer in same_address}
        as_numbers[address] = candidates.pop() if len(candidates) == 1 else None
    for peer in _own_peers_in_nsdb(fleet, host, daemon):
        as_numbers[peer.address] = peer.remote_as
    return as_numbers


def _add_peer_mismatches(router: BgpRouter, fleet: Fleet, host: Host, daemon: Daemon) -> None:
    """Fill in the configured peers that the running daemon lacks, and the peers for which it expects the wrong AS number.

    The numbers are compared with the daemon's configuration, and then with NSDB. On a gateway without an agent, the numbers that the peers
    themselves use take the place of NSDB.
    """
    if daemon["peers"] is None:
        return
    running = {peer["address"]: peer["remote_as"] for peer in daemon["peers"]}
    if daemon["configured"] and host.is_complete("bgp", "bgp.summary"):
        configured = {neighbour["address"]: neighbour["remote_as"] for neighbour in daemon["configured"]["neighbours"]}
        router.unknown_peers = sorted(configured.keys() - running.keys())
        router.other_as_peers = _peers_with_other_as(running, configured)
    expected = _peer_as_numbers_in_nsdb(fleet, host, daemon) if host.is_agent else _as_numbers_of_inventory_peers(fleet, host, daemon)
    if expected is None:
        return
    mismatched = _peers_with_other_as(running, expected)
    router.listed_as_peers = mismatched
    if running and expected:
        router.as_mismatches = [f"AS {running[peer]} from BGP peer {peer}, but NSDB has AS {expected[peer]}" for peer in mismatched]


def _nsdb_peers_if_unconfigured(fleet: Fleet, host: Host, daemon: Daemon) -> list[str]:
    """Return the addresses of the peers that NSDB lists in the daemon's subnets, if the daemon is known to have no neighbour at all."""
    configured = daemon["configured"]
    if configured is None or configured["neighbours"] or daemon["peers"] or not host.is_complete("bgp", "bgp.config"):
        return []
    peers = {peer.address for peer in fleet.topology.bgp_peers.known}
    return sorted(peer for peer in peers if any(ip.is_in_range(peer, network) for network in daemon["addresses"] or ()))


def _peers_with_other_as(running: _AsNumbers, expected: _AsNumbers) -> list[str]:
    """Return the sorted addresses of the peers whose AS number is known in both mappings and differs."""
    peers = []
    for address, as_number in running.items():
        if as_number is not None and expected.get(address) not in (None, as_number):
            peers.append(address)
    return sorted(peers)


def _as_numbers_of_inventory_peers(fleet: Fleet, host: Host, daemon: Daemon) -> _AsNumbers:
    """Return the AS number that each peer really uses towards this host, by peer address.

    Only peers in the inventory whose session is down are included.
    """
    as_numbers = {}
    for peer in daemon["peers"] or ():
        peer_host = fleet.by_name.get(fleet.name_by_address(peer["address"]))
        if peer_host is None or peer["state"] in WORKING_STATES:
            continue
        peer_as_numbers = _local_as_numbers_towards(fleet, peer_host, host)
        # Two VRFs may use different numbers, and then the right one is unknown.
        if len(peer_as_numbers) == 1:
            as_numbers[peer["address"]] = peer_as_numbers.pop()
    return as_numbers


def _local_as_numbers_towards(fleet: Fleet, host: Host, neighbour: Host) -> set[int | None]:
    """Return the local AS numbers that a host uses in its BGP sessions with the neighbour."""
    as_numbers = set()
    for daemon in daemons_of(host) or ():
        for session in daemon["sessions"] or ():
            if fleet.name_by_address(session["address"]) == neighbour.name:
                as_numbers.add(session["local_as"])
    return as_numbers


def _peers_refused_for_as(host: Host, daemon: Daemon) -> list[str] | None:
    """Return the addresses of the peers whose session is down with Bad Peer AS; None without the neighbour details."""
    if daemon["sessions"] is None:
        return None
    reasons = {peer["address"]: down_reasons.find_down_reason(host, daemon, peer) for peer in peers_of(daemon)}
    return sorted(address for address, reason in reasons.items() if reason and reason.pattern == down_reasons.BAD_AS)


# --- routes


def _add_announcements(router: BgpRouter, host: Host, daemon: Daemon, wanted: announcements.ExpectedNetworks | None) -> None:
    """Fill in the networks that the daemon should announce and does not.

    The entry has one reason, so it lists only the first missing network and any others that stop at the same point.
    """
    if wanted is None:
        return
    router.wanted_from = wanted.source
    stops = announcements.missing_networks(host, daemon, wanted.networks)
    if stops is not None:
        first_stop = next(iter(stops.values()), None)
        router.outward = first_stop
        router.missing_networks = [network for network, stop in stops.items() if stop == first_stop]


def _has_default_route(host: Host, daemon: Daemon) -> bool | None:
    """Return whether the daemon has chosen a best path for the default route; None if unknown.

    The default route comes first in the BGP table, so a limit on the number of listed routes cannot hide it.
    """
    routes = daemon["routes"]
    if routes is None:
        return None
    is_complete = routes["networks"] is not None and host.is_complete("bgp", "bgp.routes")
    return certain(any(path["best"] for path in routes["default"]), is_complete)


def default_route_learners(fleet: Fleet) -> dict[int | None, set[str]]:
    """Return, by local AS number, the gateways that have had a default route from BGP for long enough that NSDB should show it."""
    learners: dict[int | None, set[str]] = {}
    for host in bgp_hosts(fleet):
        for daemon in daemons_of(host) or ():
            if daemon["local_as"] and _has_default_route(host, daemon) and any(map(_is_long_established, peers_of(daemon))):
                learners.setdefault(daemon["local_as"], set()).add(host.name)
    return learners


def _is_long_established(peer: Peer) -> bool:
    """Return whether the session has been established for long enough that its routes should be in NSDB."""
    return peer["state"] == "established" and (peer["uptime_s"] or 0) >= _SETTLED_AFTER_S
