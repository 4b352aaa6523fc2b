# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The networks that a BGP daemon should announce, and those that it does."""

from __future__ import annotations

from typing import Literal, NamedTuple

from .....module_utils._host.facts.bgp import Router as Daemon
from ...network import ip
from .. import listed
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
    networks = fleet.topology["bgp_networks"]
    if not networks:
        return []
    owner_ids = _network_owners(fleet, daemon)
    wanted = set()
    for network in networks:
        owner_id = network["router"] or network["peer"]
        if network["network"] and owner_id in owner_ids:
            wanted.add(_normalise(network["network"]))
    return sorted(wanted)


def _were_networks_read(fleet: Fleet, daemon: Daemon) -> bool:
    """Whether NSDB's list for the daemon is known, even if it is empty."""
    owners = _network_owners(fleet, daemon)
    lists = {f"/routers/{owner}/bgp_networks" for owner in owners} | {f"/bgps/{owner}/ad_routes" for owner in owners}
    return not lists.isdisjoint(fleet.topology["complete_lists"] or ())


def _network_owners(fleet: Fleet, daemon: Daemon) -> set[str | None]:
    """The IDs of the NSDB objects whose networks a daemon announces.

    In 5.x that is the virtual router that has a port with the daemon's address, up to 2015.06 a BGP peer of that port.
    """
    addresses = set(map(without_prefix_length, daemon["addresses"] or ()))
    router_by_port = {}
    for port in listed.router_ports(fleet):
        if port["address"] and without_prefix_length(port["address"]) in addresses:
            router_by_port[port["id"]] = port["device"]
    peer_ids = {peer["id"] for peer in fleet.topology["bgp_peers"] or () if peer["port"] in router_by_port}
    return peer_ids.union(router_by_port.values())


def _normalise(network: str) -> str:
    """A network in its canonical form. Invalid text is returned unchanged."""
    return str(ip.network(network) or network)
