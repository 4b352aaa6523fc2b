# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the links, agents, BGP sessions and VPNs that are down, and assume that they are up: an outage must not hide what is exposed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager

from msgspec.structs import replace

from ..announcements import is_established, is_peer_of
from ..explain import names
from ..model import BgpPeer, Bridge, Container, Port, Route, Topology
from ..relations import sharing_ports

_DEFAULT_PREFIX = "0.0.0.0/0"
_ANY_HOST = "any host"


def outages(topology: Topology) -> list[str]:
    """Describe the uplinks, agents, BGP sessions, VPNs and ports that are down, with one phrase per kind. as_if_up() treats them as up."""
    ports = _inactive_ports(topology)
    dead_hosts = {host.id for host in topology.hosts.values() if host.alive is False}
    by_kind = {
        "uplinks": [names.port(topology, port.id).name for port in ports if port.is_uplink],
        "agents": [names.host(topology, host) for host in {port.host_id for port in ports} & dead_hosts],
        "BGP sessions": [peer.address for uplink, peer in _sessions_down(topology) if uplink.is_active],
        "VPNs": [names.port(topology, str(container.port_id)).name for container in _vpns_down(topology)],
        "inactive ports": [names.port(topology, port.id).name for port in ports if not port.is_uplink],
    }
    return [f"{kind} ({names.listing(sorted(down), most=10)})" for kind, down in by_kind.items() if down]


@contextmanager
def as_if_up(topology: Topology) -> Iterator[Topology]:
    """Yield the topology with all bound ports active, all VPN tunnels up, and a default route from each BGP session that is down.

    Ports, routers and containers are shared with the original, which must not be used until they are restored on exit.
    """
    ports = _inactive_ports(topology)
    sessions = list(_sessions_down(topology))
    tables = (topology.routers[uplink.device_id].routes for uplink, _peer in sessions)
    real_routes = {table: table.known for table in tables}
    real_tunnels = [(container, container.tunnels) for container in _vpns_down(topology)]
    try:
        for port in ports:
            port.active = True
        for container, tunnels in real_tunnels:
            container.tunnels = [replace(tunnel, is_up=True) for tunnel in tunnels]
        for uplink, peer in sessions:
            _add_default_route(topology, uplink, peer)
        yield topology.without_caches()
    finally:
        for port in ports:
            port.active = False
        for container, tunnels in real_tunnels:
            container.tunnels = tunnels
        for table, routes in real_routes.items():
            table.fill(routes)


@contextmanager
def as_if_running(topology: Topology, port_ids: Iterable[str]) -> Iterator[None]:
    """Assume that VMs run: bind those of these ports that Nova has unbound, and let pool members and failover addresses be answered.

    The ports, members and ARP tables are restored on exit.
    """
    with ExitStack() as stack:
        for port in map(topology.ports.__getitem__, port_ids):
            if not port.is_bound and not port.peer_id:
                stack.enter_context(_with_fields(port, host_id=port.host_id or _ANY_HOST, interface=port.interface or port.id, active=True))
        for member in topology.pool_members.values():
            stack.enter_context(_with_fields(member, status="active", status_by_host=None))
        for bridge, addresses in _unclaimed_failover_addresses(topology).items():
            stack.callback(bridge.replace_arp_entries, bridge.arp_table.known)
            # Without an entry, a VM that may use the address answers ARP itself.
            bridge.replace_arp_entries(entry for entry in bridge.arp_table.known if entry.address not in addresses)
        yield


@contextmanager
def _with_fields(target: object, **values: object) -> Iterator[None]:
    """Set some fields of an object, and restore them on exit."""
    real_values = {name: getattr(target, name) for name in values}
    try:
        for name, value in values.items():
            setattr(target, name, value)
        yield
    finally:
        for name, value in real_values.items():
            setattr(target, name, value)


def _unclaimed_failover_addresses(topology: Topology) -> dict[Bridge, set[str]]:
    """Return the addresses on each bridge that VMs share, and that its ARP table still has at the unbound port which reserves them."""
    unclaimed = defaultdict(set)
    for port in topology.ports.values():
        reserving = topology.neutron.ports.get(port.id)
        if reserving and isinstance(port.device, Bridge) and not (port.is_bound or port.peer_id or port.server):
            entries = (entry for entry in port.device.arp_table.known if entry.mac == reserving.mac)
            for entry in (entry for entry in entries if sharing_ports(topology, port.id, entry.address)):
                unclaimed[port.device].add(entry.address)
    return unclaimed


def _inactive_ports(topology: Topology) -> list[Port]:
    return [port for port in topology.ports.values() if port.is_bound and not port.is_active]


def _vpns_down(topology: Topology) -> list[Container]:
    return [container for container in topology.containers.values() if not all(tunnel.is_up for tunnel in container.tunnels)]


def _sessions_down(topology: Topology) -> Iterator[tuple[Port, BgpPeer]]:
    """Yield (uplink, peer) for each BGP session that could be established, but is not known to be.

    Learned routes are evidence of a session, so routers whose routes were not read in full are skipped.
    """
    for router, uplinks in topology.uplinks.items():
        routes = topology.routers.resolve(router).routes
        if router not in topology.routers or not routes.is_whole:
            continue
        for uplink in uplinks:
            for peer in topology.bgp_peers.known:
                has_local_as = bool(peer.port_id or topology.routers[router].asn)  # up to 2015.06, a port's peer has its own
                if is_peer_of(uplink, peer) and has_local_as and not is_established(uplink, peer, routes.known):
                    yield uplink, peer


def _add_default_route(topology: Topology, uplink: Port, peer: BgpPeer) -> None:
    """Add a default route through an uplink, as if learned from `peer`, unless the uplink already has one.

    The route gets the lowest weight of the existing default routes, so that it shares the traffic with them.
    """
    table = topology.routers[uplink.device_id].routes
    defaults = [route for route in table.known if route.type == "normal" and route.destination == _DEFAULT_PREFIX]
    if all(route.port_id != uplink.id for route in defaults):
        weight = min((route.weight for route in defaults), default=0)
        assumed = Route(uplink.device_id, "normal", _DEFAULT_PREFIX, gateway=peer.address, port_id=uplink.id, weight=weight, learned=True)
        table.fill([*table.known, assumed])
