# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the wrong or missing route that first sends a packet off its path."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import lru_cache, partial
from math import inf

from ...network.endpoint import Endpoint
from ...network.ip import contains, is_private, parse_network
from ..model import Port, Route, Topology
from ..relations import device_of, distances_from, is_default_route
from ..simulation import DropReason, Outcome, Step, StepKind
from . import names
from .changes import nodes_dating_loss
from .drops import DropExplanation
from .remedies import add_route, midonet_cli, remedy, route_addition

_KEPT_DISTANCES = 16
_DEAD_HOPS = (DropReason.NO_ARP_ANSWER, DropReason.NEXT_HOP_OFF_LINK)


class WrongRoutes:
    """For the round trips of one topology. One wrong route can fail thousands, so it keeps the latest distances."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._distances_from = lru_cache(_KEPT_DISTANCES)(partial(distances_from, topology))

    def find(self, outcomes: Sequence[Outcome], goal: Endpoint) -> DropExplanation | None:
        """Why routing loses the last packet of a round trip; None if no route is at fault. Raises NotSimulated or MalformedAddress."""
        distances = self._distances_from(self._target_devices(outcomes, goal))
        return _Leg(self._topology, outcomes, goal, distances).wrong_route()

    def _target_devices(self, outcomes: Sequence[Outcome], goal: Endpoint) -> tuple[str, ...]:
        """The devices that the last packet must reach: for a reply to SNAT, the router that did it; else the edge or the goal's device."""
        destination = outcomes[-1].terminations[0].packet.destination
        translated = (step for step in outcomes[0].steps if step.rule and step.rule.type == "snat")
        owners = tuple(step.device for step in translated if step.packet.source == destination)
        if len(outcomes) > 1 and owners:
            return owners
        if goal.kind == "outside":
            return tuple(self._topology.uplinks)
        return tuple(filter(None, [device_of(self._topology, goal)]))


def replace_route(route: Route, port: Port, next_hop: str | None) -> str:
    """The fix for a route with a wrong port or next hop."""
    addition = route_addition(route.router_id, str(parse_network(route.destination)), port.id, next_hop, route.source)
    command = midonet_cli(addition, ("router", route.router_id, "delete", "route", route.id))
    return remedy("Replace the route: `{}` on an API host.", command)


class _Leg:
    """The path of one packet, compared with the shortest one to the device that has its destination address."""

    def __init__(self, topology: Topology, outcomes: Sequence[Outcome], goal: Endpoint, distances: Mapping[str, int]) -> None:
        self._topology = topology
        self._goal = goal
        self._distances = distances  # in links, by device
        self._is_reply = len(outcomes) > 1
        self._steps = outcomes[-1].steps
        self._termination = outcomes[-1].terminations[0]
        self._destination = self._termination.packet.destination

    def wrong_route(self) -> DropExplanation | None:
        routed = [(step.route, self._steps[index:]) for index, step in enumerate(self._steps) if step.route]
        for route, rest in routed:
            if self._strays(route, rest):
                return self._stray_route(route, rest)
        if self._termination.reason in _DEAD_HOPS and routed:
            return self._dead_next_hop(routed[-1][0])
        if self._termination.reason is DropReason.NO_ROUTE:
            return self._missing_route(self._termination.device)
        return None

    # The right way

    def _distance(self, device: str) -> float:
        return self._distances.get(device, inf)

    def _port_towards_goal(self, device: str) -> Port | None:
        ports = self._topology.device(device).ports.all()
        return next((port for port in ports if port.peer and self._distance(port.peer.device_id) < self._distance(device)), None)

    def _next_hop_behind(self, port: Port) -> str | None:
        """The address of the next router on the way; None if the destination is on the port's own network."""
        if port.peer is None or self._is_on_link(port):
            return None
        onward = self._port_towards_goal(port.peer.device_id) if port.peer.kind == "bridge" else port
        return onward.peer.address if onward and onward.peer else None

    def _is_on_link(self, port: Port) -> bool:
        return port.network is not None and contains(port.network, self._destination)

    def _should_know_the_way(self, router: str) -> bool:
        """Whether the router is expected to have a route to the destination.

        Tenants reuse private addresses, so a VM's own address must be routed only on its network, and by routers that carried the request.
        """
        if self._goal.kind == "outside" or self._distance(router) == 1:
            return True
        if self._destination != self._goal.address:  # a translated address, such as a floating IP
            return True
        is_private_at_edge = router in self._topology.uplinks and is_private(self._destination)
        return self._is_reply and not is_private_at_edge

    def _strays(self, route: Route, rest: Sequence[Step]) -> bool:
        """Whether the packet never gets closer after this route. A detour over a router that is just as close, as for NAT, is no fault."""
        if route.type != "normal" or rest[0].packet.destination != self._destination:
            return False
        here = self._distance(route.router_id)
        right_port = self._port_towards_goal(route.router_id)
        entered = [step.device for step in rest if step.kind is StepKind.INTO_PORT]
        next_routers = [device for device in entered if device in self._topology.routers]
        closest = min(map(self._distance, next_routers), default=inf)
        if right_port is None or closest < here:
            return False
        if route.router_id in entered:  # a loop
            return True
        if route.port_id == right_port.id:  # only the next hop can be wrong
            return route.gateway not in (None, self._next_hop_behind(right_port)) and bool(entered)
        is_private_at_edge = self._destination == self._goal.address and self._termination.device in self._topology.uplinks
        return closest > here or (self._goal.kind == "vm" and is_private_at_edge)

    # The decisions

    def _stray_route(self, route: Route, rest: Sequence[Step]) -> DropExplanation | None:
        """Explain a route that leads away from the goal; None if the router is not to blame. rest: the steps from this route on."""
        if is_default_route(route) and self._goal.kind != "outside":
            return self._missing_route(route.router_id)
        if not self._should_know_the_way(route.router_id):
            return None
        later = [step.route for step in rest[1:] if step.route]
        if route in later[1:]:
            other = names.device(self._topology, later[0].router_id)
            return self._wrong(route, f"which makes a loop with the route of {other} for {names.route(later[0])}")
        if self._termination.reason in _DEAD_HOPS and not later:
            return self._dead_next_hop(route)
        return self._wrong(route, f"which leads away from {self._goal.label}")

    def _dead_next_hop(self, route: Route) -> DropExplanation | None:
        port = self._topology.port(route.port_id)
        if route.gateway:
            return self._wrong(route, f"but nobody has that next hop behind {names.port(self._topology, port.id)}")
        if self._is_on_link(port):
            return None
        return self._wrong(route, "but that route has no next hop")

    def _wrong(self, route: Route, why: str) -> DropExplanation:
        router = names.device(self._topology, route.router_id)
        subject = names.of_route(route)
        text = f"{router} routes {subject.name}, {why}"
        return DropExplanation(subject, text, self._correction(route), nodes=[route.id])

    def _correction(self, route: Route) -> str:
        if route.learned:
            return "BGP has learned this route, so correct the next hop that the upstream router announces."
        port = self._port_towards_goal(route.router_id)
        # Tenants choose their way out, such as by a NAT gateway, so the shortest one need not be right.
        may_be_detour = self._goal.kind == "outside" and port is not None and port.id != route.port_id
        if port is None or may_be_detour:
            return "Find out the right port and next hop. " + replace_route(route, self._topology.port(route.port_id), "ADDRESS")
        return replace_route(route, port, self._next_hop_behind(port))

    def _missing_route(self, router_id: str) -> DropExplanation | None:
        port = self._port_towards_goal(router_id)
        if port is None or not self._should_know_the_way(router_id) or self._is_left_to_neutron(router_id):
            return None
        router = names.device(self._topology, router_id)
        prefix = self._missing_prefix(port)
        fix = add_route(router_id, prefix, port.id, self._next_hop_behind(port))
        nodes = nodes_dating_loss(self._topology, port.id)
        return DropExplanation(router, f"{router} has no route to {prefix}", fix, nodes=nodes)

    def _is_left_to_neutron(self, router_id: str) -> bool:
        """Whether a tenant's Neutron router lacks a way out. The fix for that is a gateway in Neutron, not a route added by hand."""
        is_tenants = router_id in self._topology.neutron.routers and router_id not in self._topology.uplinks
        return is_tenants and self._termination.reason is DropReason.NO_ROUTE and self._distance(router_id) > 1

    def _missing_prefix(self, port: Port) -> str:
        if self._goal.kind == "outside":
            return "0.0.0.0/0"
        bridge = self._topology.bridges.get(device_of(self._topology, self._goal) or "")
        for candidate in (port, *(bridge.router_ports.all() if bridge else ())):
            if self._is_on_link(candidate):
                return str(parse_network(str(candidate.network)))
        return f"{self._destination}/32"
