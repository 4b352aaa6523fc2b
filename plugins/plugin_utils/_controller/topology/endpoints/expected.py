# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate what the virtual topology should do with the traffic between two endpoints."""

from __future__ import annotations

from functools import cached_property

from msgspec import Struct, field
from msgspec.structs import replace

from ...network.endpoint import DHCP, METADATA, Endpoint, address, outside
from ...network.ip import is_ipv4
from ...network.packet import ICMP, TCP, UDP
from ...network.service import Service
from .. import traceroute
from ..explain import names
from ..explain.drops import DropExplanation
from ..model import Topology
from ..traceroute import Answer, DropExplainer, Narration, Question, Reachability
from .pairs import routers_of
from .resolve import ResolvedEndpoint, has_secondary_address

# The ports that are simulated if only the protocol is known.
_USUAL_PORTS: dict[int | None, int] = {TCP: 80, UDP: 53}


class Traffic(Struct, frozen=True):
    """The packets to simulate. The addresses are empty unless they are known, for example from observed traffic."""

    service: Service
    outside: str = ""  # the address to use for the generic endpoint "external"
    target_address: str = ""  # the receiver's address that the sender sends to

    @property
    def simulated(self) -> Service:
        """The service to simulate: a ping if the protocol is unknown, and a common port if only the port is unknown."""
        if self.service.protocol is None:
            return replace(self.service, protocol=ICMP)
        if self.service.has_ports and self.service.port is None:
            return replace(self.service, port=_USUAL_PORTS.get(self.service.protocol))
        return self.service

    @property
    def is_assumed(self) -> bool:
        """Whether the service lacks a protocol or port, so that the simulation uses a default for it."""
        return self.simulated != self.service


class Expectation(Struct, frozen=True):
    """The result of simulating some traffic in the virtual topology."""

    traffic: Traffic
    answer: Answer
    narration: Narration

    @property
    def explanation(self) -> DropExplanation | None:
        """The reason why the traffic is or may be blocked; None if the round trip succeeds or was not simulated."""
        return self.answer.round_trip.explanation if self.answer.verdict in (Reachability.BLOCKED, Reachability.DEPENDS) else None

    @property
    def reaches(self) -> bool:
        return self.answer.verdict is Reachability.REACHES

    @property
    def is_certain(self) -> bool:
        """Whether the packets get through on every possible path, or are blocked on every one."""
        return self.answer.verdict in (Reachability.REACHES, Reachability.BLOCKED)

    @property
    def is_answered_by_midonet(self) -> bool:
        """Whether the request is not delivered to any port. If the round trip still succeeds, MidoNet itself has answered."""
        return self.answer.round_trip.arrival is None

    @property
    def loses_reply(self) -> bool:
        """Whether the request arrives, and the topology stops its reply."""
        return self.explanation is not None and self.answer.round_trip.reply is not None

    @property
    def rule_drops_request(self) -> bool:
        """Whether a filter rule drops the simulated request. If so, another protocol or port might still get through."""
        request = self.answer.round_trip.request
        if self.explanation is None or self.loses_reply or request is None:
            return False
        return any(termination.rule for termination in request.terminations)


class PathSimulator(Struct, frozen=True, dict=True):
    """A simulator for traffic from one endpoint to another, which caches its results."""

    topology: Topology
    source: ResolvedEndpoint
    destination: ResolvedEndpoint
    _cache: dict[Traffic, Expectation] = field(default_factory=dict)

    @cached_property
    def _explainer(self) -> DropExplainer:
        return DropExplainer(self.topology)

    def simulate(self, traffic: Traffic) -> Expectation:
        """Simulate a round trip of this traffic, or return the cached result."""
        if traffic not in self._cache:
            question = build_question(self.topology, self.source, self.destination, traffic)
            answer = traceroute.ask(self.topology, question, explainer=self._explainer)
            self._cache[traffic] = Expectation(traffic, answer, traceroute.narrate(self.topology, answer.round_trip))
        return self._cache[traffic]


def build_question(topology: Topology, source: ResolvedEndpoint, destination: ResolvedEndpoint, traffic: Traffic) -> Question:
    """Convert two resolved endpoints and their traffic into the Question that the traceroute package simulates."""
    sender = _to_endpoint(topology, source, traffic.outside, target_address="")
    if sender.kind == "vm" and source["kind"] == "address":  # the user named a source address that the VM is not allowed to use
        sender = replace(sender, address=sender.target_address)
    receiver = _to_endpoint(topology, destination, traffic.outside, traffic.target_address)
    if receiver.kind == "vm" and not receiver.target_address:
        receiver = replace(receiver, target_address=_secondary_target_address(topology, source, destination))
    return Question(sender, receiver, traffic.simulated)


def _secondary_target_address(topology: Topology, source: ResolvedEndpoint, vm: ResolvedEndpoint) -> str | None:
    """Choose the address at which `source` reaches a VM that has a shared (VRRP) or elastic (non-Neutron floating) address.

    A source on the same network or router uses the private address, and any other prefers the public one. For an ordinary VM, return None,
    which lets the simulation choose.
    """
    if not has_secondary_address(topology, vm):
        return None
    is_near = source["network"] == vm["network"] or bool(routers_of(topology, source) & routers_of(topology, vm))
    candidates = vm["addresses"] if is_near else vm["floating"] + vm["addresses"]
    return candidates[0] if candidates else None


def _to_endpoint(topology: Topology, endpoint: ResolvedEndpoint, default_outside: str, target_address: str) -> Endpoint:
    """Convert a resolved endpoint to the simpler Endpoint that the simulation uses.

    Args:
        default_outside: The address to use for an external endpoint that has none.
        target_address: The address that packets were seen to go to, or "". If the endpoint has this address, it takes precedence over the
            one that the user typed.
    """
    if endpoint["kind"] == "dhcp":
        return DHCP
    if endpoint["kind"] == "metadata":
        return METADATA
    if endpoint["kind"] == "outside":
        return outside(next(iter(endpoint["addresses"]), default_outside))
    addresses = [*endpoint["addresses"], *endpoint["floating"]]
    chosen_address = next((candidate for candidate in (target_address, endpoint["asked"]) if candidate in addresses), None)
    if endpoint["kind"] == "vm":
        return _to_vm(topology, endpoint, chosen_address)
    # What remains is a cloud address that no VM has. Given as ADDRESS@VM, it carries the port of the VM that it should lead to.
    port = topology.ports.get(endpoint["port"])
    should_lead_to_vm = port is not None and not port.peer_id
    if should_lead_to_vm:
        return traceroute.vm(topology, endpoint["port"], chosen_address, endpoint["mac"])
    return address(chosen_address or next(iter(addresses), endpoint["asked"]))


def _to_vm(topology: Topology, endpoint: ResolvedEndpoint, chosen_address: str | None) -> Endpoint:
    """Convert a resolved VM to the Endpoint that the simulation uses.

    A non-empty "role" means that the VM was found by a shared address (as with VRRP), which then replaces the port's fixed IP.

    Args:
        chosen_address: The VM's address that was seen in traffic or typed by the user, if any.
    """
    fixed = chosen_address if chosen_address in endpoint["addresses"] else next(filter(is_ipv4, endpoint["addresses"]), None)
    vm = traceroute.vm(topology, endpoint["port"], chosen_address, endpoint["mac"], fixed)
    if endpoint["role"]:
        vm = replace(vm, label=names.port(topology, endpoint["port"], fixed or "").name, address=fixed, mac=endpoint["mac"])
    # Without Neutron, a port is known only by its tap.
    return vm if endpoint["port"] in topology.neutron.ports else replace(vm, label=endpoint["label"] or endpoint["asked"])
