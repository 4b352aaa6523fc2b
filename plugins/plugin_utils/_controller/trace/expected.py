# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the virtual topology should do with the traffic between two endpoints."""

from __future__ import annotations

from functools import cached_property

from msgspec import Struct, field
from msgspec.structs import replace

from ..network.endpoint import DHCP, METADATA, Endpoint, address, outside
from ..network.ip import is_ipv4
from ..network.packet import ICMP, TCP, UDP
from ..network.service import Service
from ..topology import traceroute
from ..topology.explain.drops import DropExplanation
from ..topology.model import Topology
from ..topology.traceroute import Answer, DropExplainer, Narration, Question, Reachability
from .endpoints.pairs import routers_of
from .endpoints.resolve import ResolvedEndpoint, has_further_address

# The ports that are simulated if only the protocol is known.
_USUAL_PORTS: dict[int | None, int] = {TCP: 80, UDP: 53}


class Traffic(Struct, frozen=True):
    """The packets to simulate. Addresses are given where traffic was seen."""

    service: Service
    outside: str = ""  # the address of an endpoint that stands for any outside
    target_address: str = ""  # the receiver's address that the sender sends to

    @property
    def simulated(self) -> Service:
        """The service that is simulated: a ping stands in for an unknown protocol, and a usual port for an unknown port."""
        if self.service.protocol is None:
            return replace(self.service, protocol=ICMP)
        if self.service.has_ports and self.service.port is None:
            return replace(self.service, port=_USUAL_PORTS.get(self.service.protocol))
        return self.service

    @property
    def is_assumed(self) -> bool:
        """Whether a protocol or port had to be assumed."""
        return self.simulated != self.service


class Expectation(Struct, frozen=True):
    """The topology's answer for some traffic."""

    traffic: Traffic
    answer: Answer
    narration: Narration

    @property
    def explanation(self) -> DropExplanation | None:
        """What stops the traffic, or may; None if it gets there and back, or was not simulated."""
        return self.answer.round_trip.explanation if self.answer.verdict in (Reachability.BLOCKED, Reachability.DEPENDS) else None

    @property
    def reaches(self) -> bool:
        return self.answer.verdict is Reachability.REACHES

    @property
    def is_certain(self) -> bool:
        """Whether every path that the packets can take ends alike."""
        return self.answer.verdict in (Reachability.REACHES, Reachability.BLOCKED)

    @property
    def is_answered_by_midonet(self) -> bool:
        """Whether the request leaves by no port. If it reaches its destination all the same, MidoNet has answered it."""
        return self.answer.round_trip.arrival is None

    @property
    def loses_reply(self) -> bool:
        """Whether the request arrives, and the topology stops its reply."""
        return self.explanation is not None and self.answer.round_trip.reply is not None

    @property
    def rule_drops_request(self) -> bool:
        """Whether a rule drops the request, so that other traffic may pass."""
        request = self.answer.round_trip.request
        if self.explanation is None or self.loses_reply or request is None:
            return False
        return any(termination.rule for termination in request.terminations)


class PathSimulator(Struct, frozen=True, dict=True):
    """Simulates traffic from one endpoint to another, and remembers the result for each kind."""

    topology: Topology
    source: ResolvedEndpoint
    destination: ResolvedEndpoint
    _known: dict[Traffic, Expectation] = field(default_factory=dict)

    @cached_property
    def _explainer(self) -> DropExplainer:
        return DropExplainer(self.topology)

    def simulate(self, traffic: Traffic) -> Expectation:
        if traffic not in self._known:
            question = build_question(self.topology, self.source, self.destination, traffic)
            answer = traceroute.ask(self.topology, question, explainer=self._explainer)
            self._known[traffic] = Expectation(traffic, answer, traceroute.narrate(self.topology, answer.round_trip))
        return self._known[traffic]


def build_question(topology: Topology, source: ResolvedEndpoint, destination: ResolvedEndpoint, traffic: Traffic) -> Question:
    """The question for the simulation: does this traffic get from the source to the destination, and back?"""
    sender = _to_endpoint(topology, source, traffic.outside, target_address="")
    if sender.kind == "vm" and source["kind"] == "address":  # it sends from an address that it may not use
        sender = replace(sender, address=sender.target_address)
    receiver = _to_endpoint(topology, destination, traffic.outside, traffic.target_address)
    if receiver.kind == "vm" and not receiver.target_address:
        receiver = replace(receiver, target_address=_address_unknown_to_neutron(topology, source, destination))
    return Question(sender, receiver, traffic.simulated)


def _address_unknown_to_neutron(topology: Topology, source: ResolvedEndpoint, vm: ResolvedEndpoint) -> str | None:
    """The address that the source sends to, for a VM with a shared or elastic (non-Neutron floating) one. None: the simulation chooses."""
    if not has_further_address(topology, vm):
        return None
    is_near = source["network"] == vm["network"] or bool(routers_of(topology, source) & routers_of(topology, vm))
    return next(iter(vm["addresses"] if is_near else vm["floating"] + vm["addresses"]), None)


def _to_endpoint(topology: Topology, endpoint: ResolvedEndpoint, any_outside: str, target_address: str) -> Endpoint:
    """The part of a resolved endpoint that the simulation needs.

    any_outside  the address to use for an outside that has none
    dialled      the endpoint's address that packets were seen to go to
    """
    if endpoint["kind"] == "dhcp":
        return DHCP
    if endpoint["kind"] == "metadata":
        return METADATA
    if endpoint["kind"] == "outside":
        return outside(next(iter(endpoint["addresses"]), any_outside))
    own = [*endpoint["addresses"], *endpoint["floating"]]
    named = next((candidate for candidate in (target_address, endpoint["asked"]) if candidate in own), None)
    if endpoint["kind"] == "vm":
        return _to_vm(topology, endpoint, named)
    port = topology.ports.get(endpoint["port"])
    should_lead_to_vm = port is not None and not port.peer_id
    if should_lead_to_vm:
        return traceroute.vm(topology, endpoint["port"], named, endpoint["mac"])
    return address(named or next(iter(own), endpoint["asked"]))


def _to_vm(topology: Topology, endpoint: ResolvedEndpoint, named: str | None) -> Endpoint:
    """The simulation's endpoint for a VM. named: its address that was seen or asked for. A "role" means that the address is shared."""
    fixed = named if named in endpoint["addresses"] else next(filter(is_ipv4, endpoint["addresses"]), None)
    vm = traceroute.vm(topology, endpoint["port"], named, endpoint["mac"], fixed)
    if endpoint["role"]:
        vm = replace(vm, label=f"{vm.label} ({fixed})", address=fixed, mac=endpoint["mac"])
    # Without Neutron, a port is known only by its tap.
    return vm if endpoint["port"] in topology.neutron.ports else replace(vm, label=endpoint["asked"])
