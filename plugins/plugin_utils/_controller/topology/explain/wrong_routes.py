# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the wrong or missing route that first sends a packet off its path."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import lru_cache, partial
from math import inf

from ...network.endpoint import Endpoint
from ...network.ip import contains, is_private, parse_network
from ...texts.shell import advice
from ..model import NotRead, Port, Route, Topology
from ..relations import device_of, distances_from, is_default_route, neighbours_in_scope, ports_in_scope
from ..simulation import DropReason, SimulatedPath, Step, StepKind
from . import names
from .changes import nodes_dating_loss
from .drops import DropExplanation
from .remedies import add_route, midonet_cli, route_addition

_DISTANCE_CACHE_SIZE = 16
_DEAD_NEXT_HOP_REASONS = (DropReason.NO_ARP_ANSWER, DropReason.NEXT_HOP_OFF_LINK)


class WrongRoutes:
    """A finder of routing faults in the failed round trips of one topology.

    One wrong route can break thousands of round trips, so the most recently used distance tables are cached.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._distances_from = lru_cache(_DISTANCE_CACHE_SIZE)(partial(distances_from, topology, linked=neighbours_in_scope))

    def find(self, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> DropExplanation | None:
        """Explain which wrong or missing route loses the last packet of a round trip, or return None if no route is at fault.

        Args:
            outcomes: The simulated request, followed by the reply if one was sent.
            goal: The endpoint that the last of these packets should have reached.

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        distances = self._distances_from(self._target_devices(outcomes, goal))
        if self._topology.is_partial_read and distances and any(step.device not in distances for step in outcomes[-1].steps if step.route):
            raise NotRead("the way to the destination was not read")
        return _Leg(self._topology, outcomes, goal, distances).wrong_route()

    def _target_devices(self, outcomes: Sequence[SimulatedPath], goal: Endpoint) -> tuple[str, ...]:
        """Return the UUIDs of the devices that the last packet of a round trip should be routed towards.

        A reply to an SNAT address must return to the router that translated the request. A packet for the outside must reach an edge
        router, and any other packet the device that `goal` is attached to.
        """
        destination = outcomes[-1].terminations[0].packet.destination
        snat_steps = (step for step in outcomes[0].steps if step.rule and step.rule.type == "snat")
        snat_routers = tuple(step.device for step in snat_steps if step.packet.source == destination)
        is_reply = len(outcomes) > 1
        if is_reply and snat_routers:
            return snat_routers
        if goal.kind == "outside":
            return tuple(self._topology.uplinks)
        return tuple(filter(None, [device_of(self._topology, goal)]))


def replace_route(route: Route, port: Port, next_hop: str | None) -> str:
    """Return advice on replacing a route with one for the same prefixes that uses the given port and next hop."""
    addition = route_addition(route.router_id, str(parse_network(route.destination)), port.id, next_hop, route.source)
    command = midonet_cli(addition, ("router", route.router_id, "delete", "route", route.id))
    return advice(t"Replace the route: `{command}` on an API host.")


class _Leg:
    """One direction of a round trip, compared with the shortest path to the device that has the destination address."""

    def __init__(self, topology: Topology, outcomes: Sequence[SimulatedPath], goal: Endpoint, distances: Mapping[str, int]) -> None:
        self._topology = topology
        self._goal = goal
        self._distances = distances  # device UUID -> number of links to the target device
        self._is_reply = len(outcomes) > 1
        self._steps = outcomes[-1].steps
        self._termination = outcomes[-1].terminations[0]
        self._destination_ip = self._termination.packet.destination

    def wrong_route(self) -> DropExplanation | None:
        """Explain the first route that leads the packet astray, or else a dead next hop or a missing route. Otherwise return None."""
        routed = [(step.route, self._steps[index:]) for index, step in enumerate(self._steps) if step.route]
        for route, remaining_steps in routed:
            if self._leads_astray(route, remaining_steps):
                return self._explain_stray_route(route, remaining_steps)
        if self._termination.reason in _DEAD_NEXT_HOP_REASONS and routed:
            last_route, _last_steps = routed[-1]
            return self._explain_dead_next_hop(last_route)
        if self._termination.reason is DropReason.NO_ROUTE:
            return self._explain_missing_route(self._termination.device)
        return None

    # The expected path

    def _distance_to_target(self, device: str) -> float:
        """Return the number of links from a device to the packet's target device, or infinity if they are not connected."""
        return self._distances.get(device, inf)

    def _port_towards_goal(self, device: str) -> Port | None:
        """Return the device's first port that is linked to a device closer to the packet's target, or None."""
        for port in ports_in_scope(self._topology, device):
            if port.peer and self._distance_to_target(port.peer.device_id) < self._distance_to_target(device):
                return port
        return None

    def _next_hop_behind(self, port: Port) -> str | None:
        """Return the gateway address that a route through this router port needs to reach the packet's target.

        The next router is linked to the port directly or across a bridge. The result is None if there is no such router, or if the
        destination is on the port's own network.
        """
        if port.peer is None or self._is_on_link(port):
            return None
        onward = self._port_towards_goal(port.peer.device_id) if port.peer.kind == "bridge" else port
        return onward.peer.address if onward and onward.peer else None

    def _is_on_link(self, port: Port) -> bool:
        """Return whether the packet's destination is in the subnet of this router port."""
        return port.network is not None and contains(port.network, self._destination_ip)

    def _should_have_route(self, router: str) -> bool:
        """Return whether the router is expected to have a route to the packet's destination.

        Tenants reuse private addresses, so a VM's fixed address only has to be routed by the routers on its network and, for a reply, by
        those that carried the request. An edge router is not expected to route replies to private addresses.
        """
        is_adjacent_to_target = self._distance_to_target(router) == 1
        if self._goal.kind == "outside" or is_adjacent_to_target:
            return True
        if self._destination_ip != self._goal.address:  # a translated address, such as a floating IP
            return True
        is_private_at_edge = router in self._topology.uplinks and is_private(self._destination_ip)
        return self._is_reply and not is_private_at_edge

    def _leads_astray(self, route: Route, remaining_steps: Sequence[Step]) -> bool:
        """Return whether a route sends the packet in the wrong direction, so that it never gets closer to its target.

        A detour through an equally close router, such as a NAT gateway, is not a fault. Routes taken before the destination address was
        last translated are not examined.

        Args:
            remaining_steps: The simulation steps from this route onwards.
        """
        if route.type != "normal" or remaining_steps[0].packet.destination != self._destination_ip:
            return False
        current_distance = self._distance_to_target(route.router_id)
        right_port = self._port_towards_goal(route.router_id)
        entered_devices = [step.device for step in remaining_steps if step.kind is StepKind.INTO_PORT]
        next_routers = [device for device in entered_devices if device in self._topology.routers]
        closest_distance = min(map(self._distance_to_target, next_routers), default=inf)
        if right_port is None or closest_distance < current_distance:
            return False
        if route.router_id in entered_devices:  # a loop
            return True
        if route.port_id == right_port.id:  # only the next hop can be wrong
            return route.gateway not in (None, self._next_hop_behind(right_port)) and bool(entered_devices)
        # A packet for a VM's fixed address has also gone astray if it ends at an edge router.
        is_private_at_edge = self._destination_ip == self._goal.address and self._termination.device in self._topology.uplinks
        return closest_distance > current_distance or (self._goal.kind == "vm" and is_private_at_edge)

    # Explanations

    def _explain_stray_route(self, route: Route, remaining_steps: Sequence[Step]) -> DropExplanation | None:
        """Explain a route that leads away from the goal, or return None if the router is not to blame.

        If a packet for an internal destination took the default route, the fault is that a more specific route is missing.

        Args:
            remaining_steps: The simulation steps from this route onwards.
        """
        if is_default_route(route) and self._goal.kind != "outside":
            return self._explain_missing_route(route.router_id)
        if not self._should_have_route(route.router_id):
            return None
        later_routes = [step.route for step in remaining_steps[1:] if step.route]
        is_loop = route in later_routes[1:]  # the packet takes this route again, after at least one other
        if is_loop:
            other = names.device(self._topology, later_routes[0].router_id)
            return self._blame_route(route, f"which makes a loop with the route of {other} for {names.route(later_routes[0])}")
        if self._termination.reason in _DEAD_NEXT_HOP_REASONS and not later_routes:
            return self._explain_dead_next_hop(route)
        return self._blame_route(route, f"which leads away from {self._goal.label}")

    def _explain_dead_next_hop(self, route: Route) -> DropExplanation | None:
        """Explain that a route's next hop is unreachable or missing.

        Return None for a gatewayless route to the port's own subnet: that route is correct, and the destination itself does not answer.
        """
        port = self._topology.port(route.port_id)
        if route.gateway:
            return self._blame_route(route, f"but nobody has that next hop behind {names.port(self._topology, port.id)}")
        if self._is_on_link(port):
            return None
        return self._blame_route(route, "but that route has no next hop")

    def _blame_route(self, route: Route, complaint: str) -> DropExplanation:
        """Build an explanation that reads "<router> routes <prefix>, <complaint>", with advice on correcting the route."""
        router = names.device(self._topology, route.router_id)
        subject = names.of_route(route)
        text = f"{router} routes {subject.name}, {complaint}"
        return DropExplanation(subject, text, self._route_fix(route), nodes=[route.id])

    def _route_fix(self, route: Route) -> str:
        """Return advice on correcting a wrong route, with a placeholder for the next hop if the right one cannot be determined."""
        if route.learned:
            return "BGP has learned this route, so correct the next hop that the upstream router announces."
        port = self._port_towards_goal(route.router_id)
        # A tenant may route egress traffic through a NAT gateway, for example, so the shortest path need not be the right one.
        may_be_detour = self._goal.kind == "outside" and port is not None and port.id != route.port_id
        if port is None or may_be_detour:
            return "Find out the right port and next hop. " + replace_route(route, self._topology.port(route.port_id), "ADDRESS")
        return replace_route(route, port, self._next_hop_behind(port))

    def _explain_missing_route(self, router_id: str) -> DropExplanation | None:
        """Explain that a router lacks a route to the destination, or return None if adding one there is not the right fix."""
        port = self._port_towards_goal(router_id)
        if port is None or not self._should_have_route(router_id) or self._needs_neutron_gateway(router_id):
            return None
        router = names.device(self._topology, router_id)
        prefix = self._missing_prefix(port)
        fix = add_route(router_id, prefix, port.id, self._next_hop_behind(port))
        nodes = nodes_dating_loss(self._topology, port.id)
        return DropExplanation(router, f"{router} has no route to {prefix}", fix, nodes=nodes)

    def _needs_neutron_gateway(self, router_id: str) -> bool:
        """Return whether a tenant's Neutron router has no route to a destination beyond its own networks.

        The fix for that is to set an external gateway in Neutron, not to add a route by hand.
        """
        is_tenant_router = router_id in self._topology.neutron.routers and router_id not in self._topology.uplinks
        return is_tenant_router and self._termination.reason is DropReason.NO_ROUTE and self._distance_to_target(router_id) > 1

    def _missing_prefix(self, port: Port) -> str:
        """Return the prefix for a new route through `port`: 0.0.0.0/0 for the outside, or else the destination's subnet or its /32."""
        if self._goal.kind == "outside":
            return "0.0.0.0/0"
        bridge = self._topology.bridges.get(device_of(self._topology, self._goal) or "")
        for candidate in (port, *(bridge.router_ports.all() if bridge else ())):
            if self._is_on_link(candidate):
                return str(parse_network(str(candidate.network)))
        return f"{self._destination_ip}/32"
