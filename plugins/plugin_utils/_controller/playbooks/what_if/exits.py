# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The duties of the hosts through which traffic leaves the cloud: uplinks, their routes, and ports to other physical networks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ...diagnosis.impact import Impact
from ...fleet.index import Fleet
from ...fleet.redundancy_groups import exit_ports_of, gateway_states
from ...grouping import group_by
from ...model import Function
from ...network.ip import PRIVATE_NETWORKS, is_ipv4, is_within
from ...topology import service_health
from ...topology.announcements import is_peer_of
from ...topology.explain import names
from ...topology.model import Port, Route, Topology
from ...topology.relations import distances_from, is_default_route, neighbours, vpn_far_end
from .duty import Duty, Users, host_name

_HALVES = ("0.0.0.0/1", "128.0.0.0/1")
_THROUGH_UPLINKS: Sequence[Function] = ("outside", "peering", "fip64")
_BGP_HANDOVER = "some connections pause until the upstream routers notice"


class Exits:
    """A builder of the duties of gateways. Its methods raise NotSimulated if the topology lacks a part that they need."""

    def __init__(self, fleet: Fleet, impact: Impact, fitness: Mapping[str, bool | None]) -> None:
        """Index the exits.

        Args:
            fitness: False for each host that is known not to forward well, and None if that is in doubt.
        """
        self._fleet = fleet
        self._topology = fleet.topology
        self._impact = impact
        self._fitness = fitness
        self._by_device = group_by((port for port in exit_ports_of(fleet) if port.host_id), lambda port: port.device_id)
        self._distances = {device: distances_from(self._topology, [device]) for device in self._by_device}

    def duties(self) -> Iterator[Duty]:
        """Yield the duties of all gateways."""
        for device, ports in self._by_device.items():
            yield from self._of_edge(device, ports)
        segments = (port for port in self._topology.router_ports if port.leaves_cloud and port.is_active and not port.is_uplink)
        for router, ports in group_by(segments, lambda port: port.device_id).items():
            yield from self._of_segments(router, ports)
        if routers := [host.name for host in self._fleet.hosts if host.is_plain_router]:
            users: Users = {"outside": self._impact.users_of("outside")}
            doubt = "the paths through a gateway without an agent are not modelled"
            yield Duty(name="routing", users=users, hosts=routers, service="bgp", doubt=doubt)

    def _of_edge(self, device: str, ports: Sequence[Port]) -> Iterator[Duty]:
        """Yield the way out of an edge router or an external network, and the routes that only some of its gateways have."""
        states = self._states(ports)
        in_use = [host for host, state in states.items() if state is not False]
        has_bgp = all(map(self._has_peer, ports))
        routes = self._routes_through(device, ports)
        # Without BGP, nothing in the cloud tells the upstream router to avoid a dead gateway.
        working = {host for host in in_use if has_bgp and states[host] and self._fitness.get(host, True)}
        possible = {host for host in in_use if self._fitness.get(host) is not False}
        name = names.device(self._topology, device)
        users = self.users_behind(device)
        defaults = self._hosts_with_default(routes) or [frozenset(in_use)]

        def duty(title: str, hosts: Collection[str], sure: frozenset[str], able: frozenset[str], is_partial: bool) -> Duty:
            return Duty(
                name=title,
                users=users,
                hosts=hosts,
                spares=working & sure,
                possible_spares=possible & able,
                service="bgp" if has_bgp else "agent",
                handover=_BGP_HANDOVER,
                caveat="" if has_bgp else "without BGP, the upstream router may not notice",
                lack="no working gateway is left" if working <= sure else "no working gateway that is left has the route",
                is_partial=is_partial,
            )

        for able in defaults:  # if all gateways are down already, none is safe to do without
            yield duty(f"the {'uplink' if has_bgp else 'static uplink'} of {name}", in_use or states, able, able, is_partial=False)
        for (hosts, sure, able), prefixes in self._other_routes(routes).items():
            if not any(map(sure.issuperset, defaults)):
                yield duty(f"the route of {name} to {names.listing(prefixes)}", hosts, sure, able, is_partial=True)

    def _has_peer(self, uplink: Port) -> bool:
        return any(is_peer_of(uplink, peer) for peer in self._topology.bgp_peers.known)

    def _other_routes(self, routes: Sequence[Route]) -> dict[tuple[frozenset[str], ...], list[str]]:
        """Group the specific routes' destinations by their hosts, those that have another way there, and those that may have."""
        prefixes: dict[tuple[frozenset[str], ...], list[str]] = defaultdict(list)
        for (_source, destination), alike in group_by(routes, lambda route: (route.source, route.destination)).items():
            if not is_default_route(alike[0]):
                covering = [route for route in routes if is_within(destination, [route.destination]) and _takes_source(route, alike[0])]
                # The internet does not lead to a private network.
                sure = [route for route in covering if not (is_default_route(route) and is_within(destination, PRIVATE_NETWORKS))]
                prefixes[self._hosts_of(alike), self._hosts_of(sure), self._hosts_of(covering)].append(destination)
        return prefixes

    def _hosts_with_default(self, routes: Sequence[Route]) -> list[frozenset[str]]:
        """Return the sets of hosts of which each needs a member: those with a route for one half of the internet and one source."""
        defaults = list(filter(is_default_route, routes))
        needed = ((route, half) for route in defaults for half in _HALVES if is_within(half, [route.destination]))
        sets = dict.fromkeys(
            self._hosts_of(other for other in defaults if is_within(half, [other.destination]) and _takes_source(other, route))
            for route, half in needed
        )
        return [hosts for hosts in sets if not any(other < hosts for other in sets)]

    def _of_segments(self, router: str, ports: Sequence[Port]) -> Iterator[Duty]:
        """Yield a router's links to physical networks other than the internet."""
        networks = set(neighbours(self._topology, router))
        vms = [vm for vm in self._impact.running_vms if vm.network_id in networks or self._is_nearest(router, vm.network_id)]
        for network, alike in group_by(ports, lambda port: port.network).items():
            hosts = {host_name(self._fleet, port.host_id) for port in alike}
            name = f"the link of {names.device(self._topology, router)} to {network}"
            yield Duty(name=name, users={"connections": vms}, hosts=hosts, possible_spares=hosts)

    def users_behind(self, device: str) -> Users:
        """Return the VMs that leave the cloud through a device, by the function that they use it for."""
        networks = {network for network in self._distances.get(device, ()) if self._is_nearest(device, network)}
        vms = [vm for vm in self._impact.running_vms if vm.network_id in networks]
        users = {function: self._impact.vms_using(function, vms) for function in _THROUGH_UPLINKS}
        with_vpn = _users_of_external_vpns(self._topology)
        users["vpns"] = [vm for vm in vms if vm.port in with_vpn]
        return {function: vms for function, vms in users.items() if vms or function == "outside"}

    def _is_nearest(self, device: str, network: str) -> bool:
        """Return whether no other exit of the same kind, router or bridge, is nearer to a network."""
        distance = self._distances.get(device, {}).get(network)
        rivals = (other for other in self._distances if (other in self._topology.routers) == (device in self._topology.routers))
        return distance is not None and all(self._distances[other].get(network, distance) >= distance for other in rivals)

    def _states(self, ports: Sequence[Port]) -> dict[str, bool | None]:
        """Return whether traffic is routed to each host with one of these ports, including those that the run lacks."""
        outside_run = {host_name(self._fleet, port.host_id): None for port in ports if port.is_active}
        return outside_run | gateway_states(self._fleet, ports)

    def _routes_through(self, device: str, ports: Iterable[Port]) -> list[Route]:
        """Return the routes that lead to a next hop behind one of these ports."""
        usable = {port.id for port in ports if port.is_active}
        routes = self._topology.routers[device].routes.all() if device in self._topology.routers else ()
        return [
            route for route in routes if route.type == "normal" and route.gateway and route.port_id in usable and is_ipv4(route.destination)
        ]

    def _hosts_of(self, routes: Iterable[Route]) -> frozenset[str]:
        return frozenset(host_name(self._fleet, self._topology.port(route.port_id).host_id) for route in routes)


def _takes_source(substitute: Route, original: Route) -> bool:
    return is_within(original.source, [substitute.source])


def _users_of_external_vpns(topology: Topology) -> set[str]:
    """Return the UUIDs of the ports of the VMs whose VPN has a far end outside the cloud."""
    containers = topology.containers.values()
    external = {container.id for container in containers if not all(vpn_far_end(topology, tunnel) for tunnel in container.tunnels)}
    return {port for vpn in service_health.vpns(topology) if vpn.subject.id in external for port in vpn.vm_ports} if external else set()
