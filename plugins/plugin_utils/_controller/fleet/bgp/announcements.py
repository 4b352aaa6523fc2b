# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The networks that a BGP daemon should announce, and those that it does."""

from __future__ import annotations

from typing import Literal, NamedTuple

from .....module_utils._host.facts.bgp import Router as Daemon
from ...network import ip
from ...topology.model import BgpNetwork, Listing
from ..hosts import Host
from ..index import Fleet
from .daemons import daemons_of, midonet_gateways, without_prefix_length


class Wanted(NamedTuple):
    networks: list[str]
    source: Literal["nsdb", "gateways", "configuration"]


class Announcement(NamedTuple):
    """The networks that one daemon of an agent announces."""

    host: Host
    daemon: Daemon
    networks: set[str]


def of_agents(fleet: Fleet) -> list[Announcement]:
    """The announcements of the agents' daemons whose AS number and routes are known."""
    announcements = []
    for host in midonet_gateways(fleet):
        for daemon in daemons_of(host) or ():
            if daemon["local_as"] is None or daemon["routes"] is None:
                continue
            announcements.append(Announcement(host, daemon, _announced_networks(daemon)))
    return announcements


def wanted_networks(fleet: Fleet, host: Host, daemon: Daemon, all_announcements: list[Announcement]) -> Wanted | None:
    """The networks that a daemon should announce. Without NSDB, these are the ones that all other daemons in its AS announce."""
    if not host.is_in("gateway"):
        return Wanted(_configured_networks(daemon), "configuration")
    in_nsdb = _networks_in_nsdb(fleet, daemon)
    if in_nsdb or _were_networks_read(fleet, daemon):
        return Wanted(in_nsdb, "nsdb")
    announced_by_others = []
    for other in all_announcements:
        is_same_daemon = other.host is host and other.daemon == daemon
        if other.daemon["local_as"] == daemon["local_as"] and not is_same_daemon:
            announced_by_others.append(other.networks)
    if announced_by_others:
        return Wanted(sorted(set.intersection(*announced_by_others)), "gateways")
    return None


def missing_networks(host: Host, daemon: Daemon, wanted: list[str]) -> list[str] | None:
    """The wanted networks that the daemon does not announce; None if that is unknown."""
    routes = daemon["routes"]
    if routes is None:
        return None
    missing = sorted(set(wanted) - _announced_networks(daemon))
    is_complete = routes["complete"] and host.is_complete("bgp", "bgp.routes")
    if missing and not is_complete:
        # They may be in the truncated part of the table.
        return None
    return missing


def filters_everything(daemon: Daemon) -> bool | None:
    """Whether an outbound filter keeps the daemon from sending any prefix; None if its filters are unknown."""
    if not daemon["filters_out"]:
        return daemon["filters_out"]
    sent_counts = {peer["prefixes_sent"] for peer in daemon["peers"] or () if peer["state"] == "established"}
    # With nothing to announce, the filter is not to blame.
    return sent_counts == {0} and bool(_originated_networks(daemon))


def _originated_networks(daemon: Daemon) -> set[str]:
    if daemon["routes"] is None:
        return set()
    return {_normalise(route["network"]) for route in daemon["routes"]["own"] if route["best"]}


def _announced_networks(daemon: Daemon) -> set[str]:
    if filters_everything(daemon):
        return set()
    return _originated_networks(daemon)


def _configured_networks(daemon: Daemon) -> list[str]:
    """The IPv4 networks in the daemon's configuration."""
    if daemon["configured"] is None:
        return []
    return sorted({_normalise(network) for network in daemon["configured"]["networks"] if ":" not in network})


def _networks_in_nsdb(fleet: Fleet, daemon: Daemon) -> list[str]:
    return sorted({_normalise(entry.network) for networks in _network_lists(fleet, daemon) for entry in networks.known})


def _were_networks_read(fleet: Fleet, daemon: Daemon) -> bool:
    """Whether NSDB's list for the daemon is known, even if it is empty."""
    return any(networks.is_whole for networks in _network_lists(fleet, daemon))


def _network_lists(fleet: Fleet, daemon: Daemon) -> list[Listing[BgpNetwork]]:
    """NSDB's lists of what a daemon announces.

    In 5.x that of the virtual router that has a port with the daemon's address, up to 2015.06 those of that port's BGP peers.
    """
    topology = fleet.topology
    addresses = set(map(without_prefix_length, daemon["addresses"] or ()))
    ports = {port.id: port for port in topology.router_ports if port.address and without_prefix_length(port.address) in addresses}
    of_routers = [topology.routers.resolve(port.device_id).bgp_networks for port in ports.values()]
    return of_routers + [peer.bgp_networks for peer in topology.port_bgp_peers.known if peer.port_id in ports]


def _normalise(network: str) -> str:
    """A network in its canonical form. Invalid text is returned unchanged."""
    return str(ip.network(network) or network)
