# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the networks that a BGP daemon announces with the networks that it should announce."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct

from .....module_utils._host.bgp.model import Router as Daemon
from .....module_utils._host.bgp.model import Routes
from ...topology.model import BgpNetwork, PartialListing
from ..hosts import Host
from ..index import Fleet
from .daemons import daemons_of, ports_of
from .route_stages import RouteStop, configured_networks, normalise, outward_stop


class ExpectedNetworks(Struct, frozen=True):
    """The networks that a daemon should announce, in CIDR notation, and the source of that expectation."""

    networks: list[str]
    source: Literal["nsdb", "gateways", "configuration"]


class Announcement(Struct, frozen=True):
    """The networks that one daemon of an agent announces."""

    host: Host
    daemon: Daemon
    networks: set[str]


def list_agent_announcements(fleet: Fleet) -> list[Announcement]:
    """Return the announced networks of each agent-run BGP daemon whose AS number and routes are known."""
    announcements = []
    for host in fleet.in_group("gateway"):
        for daemon in daemons_of(host) or ():
            if daemon["local_as"] is None or daemon["routes"] is None:
                continue
            announcements.append(Announcement(host, daemon, _announced_networks(daemon, daemon["routes"])))
    return announcements


def wanted_networks(fleet: Fleet, host: Host, daemon: Daemon, all_announcements: list[Announcement]) -> ExpectedNetworks | None:
    """Return the networks that a BGP daemon should announce, or None if there is nothing to compare it with.

    A gateway without an agent is compared with its own configuration, and a MidoNet gateway with NSDB. If NSDB's lists were not read, the
    daemon should announce the networks that all other daemons in its AS announce.
    """
    if not host.is_agent:
        return ExpectedNetworks(configured_networks(daemon), "configuration")
    lists = _network_lists(fleet, host, daemon)
    in_nsdb = sorted({normalise(entry.network) for networks in lists for entry in networks.known})
    were_read = any(networks.is_whole for networks in lists)  # even if they are empty
    if in_nsdb or were_read:
        return ExpectedNetworks(in_nsdb, "nsdb")
    announced_by_others = []
    for other in all_announcements:
        is_same_daemon = other.host is host and other.daemon == daemon
        if other.daemon["local_as"] == daemon["local_as"] and not is_same_daemon:
            announced_by_others.append(other.networks)
    if announced_by_others:
        return ExpectedNetworks(sorted(set.intersection(*announced_by_others)), "gateways")
    return None


def missing_networks(host: Host, daemon: Daemon, wanted: list[str]) -> dict[str, RouteStop] | None:
    """Map each wanted network that the daemon does not announce to the stage at which the route stops.

    Return None if the BGP table was not read, or if networks seem to be missing from a truncated table.
    """
    routes = daemon["routes"]
    if routes is None:
        return None
    missing = {network: stop for network in wanted if (stop := outward_stop(daemon, routes, network))}
    is_complete = routes["complete"] and host.is_complete("bgp", "bgp.routes")
    if missing and not is_complete:
        # They may be in the truncated part of the table.
        return None
    return missing


def _announced_networks(daemon: Daemon, routes: Routes) -> set[str]:
    """Return the networks that the daemon originates and that nothing is known to keep from its peers."""
    originated = {normalise(path["network"]) for path in routes["own"]}
    return {network for network in originated if outward_stop(daemon, routes, network) is None}


def _network_lists(fleet: Fleet, host: Host, daemon: Daemon) -> list[PartialListing[BgpNetwork]]:
    """Return NSDB's lists of the networks that a daemon should announce.

    The daemon is matched to router ports by its addresses. In 5.x the list belongs to the port's router. Up to 2015.06, each BGP peer of
    the port has its own list.
    """
    topology = fleet.topology
    ports = ports_of(fleet, host, daemon)
    router_lists = [topology.routers.resolve(port.device_id).bgp_networks for port in ports.values()]
    return router_lists + [peer.bgp_networks for peer in topology.port_bgp_peers.known if peer.port_id in ports]
