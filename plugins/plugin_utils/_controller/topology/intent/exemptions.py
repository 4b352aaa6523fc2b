# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The losses that break no promise: what somebody has chosen, and what the checks of hosts report together with the host."""

from __future__ import annotations

from ...network.endpoint import Endpoint
from ...network.ip import contains, is_private
from ..explain import drops, wrong_nat
from ..explain.drops import DropExplanation
from ..model import Port, Route, Topology
from ..relations import device_of, has_static_uplinks, is_default_route, subnet_of
from ..simulation import DropReason, StepKind
from ..traceroute import Question, RoundTrip
from ..traceroute.next_hop import next_hop
from .allowed_traffic import SecurityGroupPolicy
from .dead_ends import is_at_member
from .neutron_intents import Intent

_ROUTE_DROPS = (DropReason.NO_ROUTE, DropReason.BLACKHOLE_ROUTE, DropReason.REJECT_ROUTE)


class BlockedRoundTrip:
    """A blocked round trip in which a packet was sent. Its methods raise NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, question: Question, round_trip: RoundTrip, explanation: DropExplanation) -> None:
        self.explanation = explanation
        self._topology = topology
        self.question = question
        self.round_trip = round_trip
        self._request = round_trip.outcomes[0]
        self._last = round_trip.outcomes[-1]
        self._goal = question.source if round_trip.reply else question.destination
        self.termination = next(
            (termination for termination in self._last.terminations if termination.port == self._goal.port), self._last.terminations[0]
        )
        self._routes = [step.route for step in self._last.steps if step.route]

    @property
    def effect(self) -> str:
        """Such as "web1 gets no reply from db1 on tcp/5432"."""
        if self.round_trip.lacks_state:
            return "some connections to the outside fail: their replies return by a gateway that has no flow state for them"
        destination = self.question.destination
        verb = "gets no reply from" if self.round_trip.reply else "cannot reach"
        target_address = "" if destination.target_address in (None, destination.address) else f" at {destination.target_address}"
        return f"{self.question.source.label} {verb} {destination.label}{target_address} on {self.question.service}"

    @property
    def detour(self) -> Route | None:
        """The route that took a packet for the outside off the default way."""
        specific = (route for route in self._routes if not is_default_route(route))
        return next(specific, None) if self._goal.kind == "outside" else None

    def is_exempt(self, intent: Intent, policy: SecurityGroupPolicy) -> bool:
        return not self.round_trip.lacks_state and (
            self._is_disabled_on_a_host()
            or self._edge_has_no_egress()
            or self._misses_member()
            or self._takes_tenants_route()
            or self._is_denied_by_unknown_groups(policy)
            or (intent.is_implied and self._has_routes_to_a_part_only())
            or (intent.is_implied and not intent.destinations and self._is_kept_private())
        )

    def _is_disabled_on_a_host(self) -> bool:
        """Whether a disabled bound port or edge router drops the packet. Their own checks report these, with the host."""
        if self.termination.reason is DropReason.PORT_DOWN:
            return self._topology.port(self.termination.port).is_bound
        return self.termination.reason is DropReason.ROUTER_DOWN and self.termination.device in self._topology.uplinks

    def _edge_has_no_egress(self) -> bool:
        """Whether an edge router has no route to the outside, and either routes only some networks or has no static uplinks.

        The checks of uplinks and BGP report the cause. A static edge with next hops for some networks is meant to reach only those.
        """
        topology, edge = self._topology, self.termination.device
        if self.termination.reason is not DropReason.NO_ROUTE or self._goal.kind != "outside" or edge not in topology.uplinks:
            return False
        uplinks = {uplink.id for uplink in topology.uplinks[edge]}
        outward = [route for route in topology.routers.resolve(edge).routes.all() if route.port_id in uplinks and route.gateway]
        routes_a_part_only = bool(outward) and not any(map(is_default_route, outward))
        return routes_a_part_only or not has_static_uplinks(topology, edge)

    def _misses_member(self) -> bool:
        """Whether a balanced request is lost at its pool member, which dead_ends.py reports, or finds none up, which the audit reports."""
        termination = self.termination
        was_balanced = any(step.kind is StepKind.BALANCE for step in self._request.steps)
        return termination.reason is DropReason.NO_POOL_MEMBER or (
            was_balanced and self.round_trip.reply is None and is_at_member(self._topology, termination)
        )

    def _takes_tenants_route(self) -> bool:
        """Whether a router's route or the VM's own sends the packet to an appliance, which then decides what becomes of it."""
        sender = self.question.destination if self.round_trip.reply else self.question.source
        return self._is_handed_to_appliance() or (self._goal.kind != "metadata" and self._bypasses_gateway(sender))

    def _is_handed_to_appliance(self) -> bool:
        """Whether the last route leads to a VM that is not the goal. Unless a tenant set it, only a detour to a forwarding VM counts."""
        route = self._routes[-1] if self._routes else None
        if route is None or route.gateway is None:
            return False
        neutron = self._topology.neutron
        wanted = neutron.routers.get(route.router_id)
        is_tenants = wanted is None or any(extra.gateway == route.gateway for extra in wanted.routes or ())
        reached = filter(None, (self._topology.ports.get(str(termination.port)) for termination in self._last.terminations))
        vms = [port for port in reached if port.kind == "bridge" and port.is_active and port.id != self._goal.port]
        if is_tenants:
            return bool(vms)
        return self.detour is not None and any(map(self._may_forward, vms))

    def _may_forward(self, port: Port) -> bool:
        neutron_port = self._topology.neutron.ports.get(port.id)
        return neutron_port is None or neutron_port.port_security is False or bool(neutron_port.address_pairs)

    def _has_routes_to_a_part_only(self) -> bool:
        """Whether the first router has no route to this outside address, but routes other public networks, such as a tenant's office."""
        if self.termination.reason is not DropReason.NO_ROUTE or self._goal.kind != "outside" or self._routes:
            return False
        routes = self._topology.routers.resolve(self.termination.device).routes.all()
        own = (route for route in routes if route.gateway and contains(route.source, self.termination.packet.source))
        return any(not is_private(route.destination) and not is_default_route(route) for route in own)

    def _bypasses_gateway(self, sender: Endpoint) -> bool:
        """Whether a VM's own route leads to another next hop than its subnet's gateway. The audit checks such routes."""
        subnet = subnet_of(self._topology, device_of(self._topology, sender), sender.address)
        if subnet is None:
            return False
        far_end = self._last.steps[0].packet.destination if self.round_trip.reply else str(self._goal.target_address or self._goal.address)
        return next_hop(self._topology, sender, far_end) not in (far_end, subnet.gateway)

    def _is_denied_by_unknown_groups(self, policy: SecurityGroupPolicy) -> bool:
        rule = self.termination.rule
        if rule is None or not drops.is_default_deny(self._topology, rule):
            return False
        return self._topology.port(self.termination.port).is_bound and not policy.is_known(str(self.termination.port))

    def _is_kept_private(self) -> bool:
        """Whether the VM has no public address, or its first router no route out. Both are the tenant's choice."""
        if self.round_trip.reply:
            is_untranslated = self._last.steps[0].packet.destination == self.question.source.address
            return is_untranslated and wrong_nat.find(self._topology, self.round_trip.outcomes, self._goal) is None
        is_at_first_router = all(route.router_id == self.termination.device for route in self._routes)
        return self.termination.reason in _ROUTE_DROPS and is_at_first_router and self.termination.device not in self._topology.uplinks
