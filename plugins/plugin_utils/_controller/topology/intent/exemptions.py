# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise lost traffic that is not an intent violation, because it is deliberate or because another check reports it with its host."""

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
    """A simulated round trip in which the request was sent, and either it or its reply was lost.

    The methods may raise NotSimulated or MalformedAddress.

    Attributes:
        termination: Where the lost packet ended. If it ended in several places, the intended receiver's port is preferred.
    """

    def __init__(self, topology: Topology, question: Question, round_trip: RoundTrip, explanation: DropExplanation) -> None:
        self.explanation = explanation
        self._topology = topology
        self.question = question
        self.round_trip = round_trip
        self._request = round_trip.outcomes[0]
        self._failed_leg = round_trip.outcomes[-1]
        self._intended_receiver = question.source if round_trip.reply else question.destination
        at_goal = (termination for termination in self._failed_leg.terminations if termination.port == self._intended_receiver.port)
        self.termination = next(at_goal, self._failed_leg.terminations[0])
        self._routes_taken = [step.route for step in self._failed_leg.steps if step.route]

    @property
    def symptom(self) -> str:
        """A clause that describes the symptom, such as "web1 gets no reply from db1 on tcp/5432"."""
        if self.round_trip.lacks_state:
            return "some connections to external hosts fail: their replies return by a gateway that has no flow state for them"
        destination = self.question.destination
        verb = "gets no reply from" if self.round_trip.reply else "cannot reach"
        target_address = "" if destination.target_address in (None, destination.address) else f" at {destination.target_address}"
        return f"{self.question.source.label} {verb} {destination.label}{target_address} on {self.question.service}"

    @property
    def specific_egress_route(self) -> Route | None:
        """The first non-default route that the lost packet took towards the outside. None if it took none or its goal is internal."""
        specific_routes = (route for route in self._routes_taken if not is_default_route(route))
        return next(specific_routes, None) if self._intended_receiver.kind == "outside" else None

    def is_exempt(self, intent: Intent, policy: SecurityGroupPolicy) -> bool:
        """Return whether this loss should not be reported as a violation, because it may be deliberate or is reported elsewhere.

        A reply that is lost because the gateways do not share flow state is never exempt.
        """
        if self.round_trip.lacks_state:
            return False
        is_reported_elsewhere = self._is_disabled_on_a_host() or self._edge_has_no_egress() or self._is_pool_member_failure()
        if is_reported_elsewhere or self.explanation.subject.kind == "VPN":  # service_health.py reports a VPN
            return True
        if self._takes_tenants_route() or self._is_denied_by_unknown_groups(policy):
            return True
        if not intent.is_implied:
            return False
        # An implied intent only infers that external connectivity is wanted, and the tenant may have restricted it.
        if self._routes_only_selected_networks():
            return True
        return intent.is_to_outside and self._is_kept_private()

    def _is_disabled_on_a_host(self) -> bool:
        """Return whether the packet is dropped by a bound port or an edge router that is administratively down.

        Other checks report these, together with the host.
        """
        if self.termination.reason is DropReason.PORT_DOWN:
            return self._topology.port(self.termination.port).is_bound
        return self.termination.reason is DropReason.ROUTER_DOWN and self.termination.device in self._topology.uplinks

    def _edge_has_no_egress(self) -> bool:
        """Return whether an edge router lacks a route to the outside for a reason that is not a topology fault.

        An edge whose uplinks have next hops for specific networks, but no default route, is meant to reach only those networks. For an edge
        without static uplinks, the uplink and BGP checks report the cause.
        """
        topology = self._topology
        edge = self.termination.device
        if self.termination.reason is not DropReason.NO_ROUTE or self._intended_receiver.kind != "outside" or edge not in topology.uplinks:
            return False
        uplinks = {uplink.id for uplink in topology.uplinks[edge]}
        uplink_routes = [route for route in topology.routers.resolve(edge).routes.all() if route.port_id in uplinks and route.gateway]
        has_only_specific_routes = bool(uplink_routes) and not any(map(is_default_route, uplink_routes))
        return has_only_specific_routes or not has_static_uplinks(topology, edge)

    def _is_pool_member_failure(self) -> bool:
        """Return whether a load balancer has no member up, or the request is lost at the chosen member.

        service_health.py reports the first case, and dead_ends.py the second.
        """
        if self.termination.reason is DropReason.NO_POOL_MEMBER:
            return True
        was_balanced = any(step.kind is StepKind.BALANCE for step in self._request.steps)
        return was_balanced and self.round_trip.reply is None and is_at_member(self._topology, self.termination)

    def _takes_tenants_route(self) -> bool:
        """Return whether a router's route or the sender's host route diverts the packet to an appliance VM, which then decides its fate."""
        sender = self.question.destination if self.round_trip.reply else self.question.source
        return self._is_handed_to_appliance() or (self._intended_receiver.kind != "metadata" and self._bypasses_gateway(sender))

    def _is_handed_to_appliance(self) -> bool:
        """Return whether the packet's last route deliberately delivers it to a VM other than its destination.

        A Neutron extra route counts as deliberate, as does any route of a router that Neutron does not manage. Any other route counts only
        if a packet for the outside took a non-default route, and the VM is allowed to forward traffic.
        """
        route = self._routes_taken[-1] if self._routes_taken else None
        if route is None or route.gateway is None:
            return False
        neutron = self._topology.neutron
        neutron_router = neutron.routers.get(route.router_id)
        is_tenant_route = neutron_router is None or any(extra.gateway == route.gateway for extra in neutron_router.routes or ())
        reached_ports = filter(None, (self._topology.ports.get(str(termination.port)) for termination in self._failed_leg.terminations))
        vms = [port for port in reached_ports if port.kind == "bridge" and port.is_active and port.id != self._intended_receiver.port]
        if is_tenant_route:
            return bool(vms)
        return self.specific_egress_route is not None and any(map(self._may_forward, vms))

    def _may_forward(self, port: Port) -> bool:
        """Return whether anti-spoofing may let a VM forward traffic: Neutron does not secure its port, or it has allowed address pairs."""
        neutron_port = self._topology.neutron.ports.get(port.id)
        return neutron_port is None or neutron_port.port_security is False or bool(neutron_port.address_pairs)

    def _routes_only_selected_networks(self) -> bool:
        """Return whether the first router has no route to this external address, but does route other public networks for the sender.

        This suggests that egress is limited on purpose, for example to a tenant's office.
        """
        if self.termination.reason is not DropReason.NO_ROUTE or self._intended_receiver.kind != "outside" or self._routes_taken:
            return False
        routes = self._topology.routers.resolve(self.termination.device).routes.all()
        sender_routes = (route for route in routes if route.gateway and contains(route.source, self.termination.packet.source))
        return any(not is_private(route.destination) and not is_default_route(route) for route in sender_routes)

    def _bypasses_gateway(self, sender: Endpoint) -> bool:
        """Return whether a host route makes the sender use a next hop other than its subnet's gateway. The audit checks such routes."""
        subnet = subnet_of(self._topology, device_of(self._topology, sender), sender.address)
        if subnet is None:
            return False
        destination = (
            self._failed_leg.steps[0].packet.destination
            if self.round_trip.reply
            else str(self._intended_receiver.target_address or self._intended_receiver.address)
        )
        return next_hop(self._topology, sender, destination) not in (destination, subnet.gateway)

    def _is_denied_by_unknown_groups(self, policy: SecurityGroupPolicy) -> bool:
        """Return whether the packet hits the default deny rule of a VM whose security groups are unknown, so the drop may be right."""
        rule = self.termination.rule
        if rule is None or not drops.is_default_deny(self._topology, rule):
            return False
        return self._topology.port(self.termination.port).is_bound and not policy.is_known(str(self.termination.port))

    def _is_kept_private(self) -> bool:
        """Return whether a VM cannot reach the outside because its tenant chose not to connect it.

        Either the VM has no public address, so that the reply is sent to its fixed IP although NAT is not faulty. Or its first router,
        which is not an edge router, has no usable route for the request.
        """
        if self.round_trip.reply:
            is_untranslated = self._failed_leg.steps[0].packet.destination == self.question.source.address
            return is_untranslated and wrong_nat.find(self._topology, self.round_trip.outcomes, self._intended_receiver) is None
        is_at_first_router = all(route.router_id == self.termination.device for route in self._routes_taken)
        return self.termination.reason in _ROUTE_DROPS and is_at_first_router and self.termination.device not in self._topology.uplinks
