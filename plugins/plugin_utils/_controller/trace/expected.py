# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the virtual topology should do with the traffic between two ends. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NamedTuple

from ..network.packet import ICMP, TCP, UDP
from ..network.prefixes import is_ipv4
from ..network.service import Service
from ..topology import reachability
from ..topology.index import VirtualTopology
from ..topology.reachability import Answer, Decider, Decision, Endpoint, Narration, Question, Reachability
from ..topology.reachability.way import REQUESTS_PER_QUESTION, Params
from .endpoints.resolve import End, find

# The ports that are simulated if only the protocol is known.
_USUAL_PORTS: dict[int | None, int] = {TCP: 80, UDP: 53}


class Traffic(NamedTuple):
    """The packets to simulate. Addresses are given where traffic was seen."""

    service: Service
    outside: str = ""  # the address of an end that stands for any outside
    dialled: str = ""  # the receiver's address that the sender sends to

    @property
    def simulated(self) -> Service:
        """A ping stands in for an unknown protocol, and a usual port for an unknown one."""
        protocol = self.service.protocol or ICMP
        return Service(protocol, self.service.port or _USUAL_PORTS.get(protocol))

    @property
    def is_assumed(self) -> bool:
        return self.simulated != self.service


@dataclass(frozen=True)
class Simulation:
    """The topology's answer for some traffic."""

    traffic: Traffic
    answer: Answer
    narration: Narration

    @property
    def decision(self) -> Decision | None:
        """What stops the traffic, or may; None if it gets there and back, or was not simulated."""
        return self.answer.journey.decision if self.answer.verdict in (Reachability.BLOCKED, Reachability.DEPENDS) else None

    @property
    def reaches(self) -> bool:
        return self.answer.verdict is Reachability.REACHES

    @property
    def is_certain(self) -> bool:
        """Whether every way that the packets can take ends alike."""
        return self.answer.verdict in (Reachability.REACHES, Reachability.BLOCKED)

    @property
    def loses_reply(self) -> bool:
        return self.decision is not None and self.answer.journey.reply is not None

    @property
    def is_filtered(self) -> bool:
        """Whether a rule drops the request, so that other traffic may pass."""
        request = self.answer.journey.request
        if self.decision is None or self.loses_reply or request is None:
            return False
        return any(ending.rule for ending in request.endings)


@dataclass(frozen=True)
class Simulator:
    """Simulates traffic from one end to another, each kind once."""

    topology: VirtualTopology
    start: End
    goal: End
    _known: dict[Traffic, Simulation] = field(default_factory=dict)

    @cached_property
    def _decider(self) -> Decider:
        return Decider(self.topology)

    def simulate(self, traffic: Traffic) -> Simulation:
        if traffic not in self._known:
            answer = reachability.ask(self.topology, question(self.topology, self.start, self.goal, traffic), decider=self._decider)
            self._known[traffic] = Simulation(traffic, answer, reachability.narrate(self.topology, answer.journey))
        return self._known[traffic]


def question(topology: VirtualTopology, start: End, goal: End, traffic: Traffic) -> Question:
    source = _endpoint(topology, start, traffic.outside, "")
    destination = _endpoint(topology, goal, traffic.outside, traffic.dialled)
    return Question(source, destination, traffic.simulated)


def _endpoint(topology: VirtualTopology, end: End, outside: str, dialled: str) -> Endpoint:
    if end["kind"] == "dhcp":
        return reachability.DHCP
    if end["kind"] == "metadata":
        return reachability.METADATA
    if end["kind"] == "outside":
        return reachability.outside(next(iter(end["addresses"]), outside))
    own = [*end["addresses"], *end["floating"]]
    named = next((address for address in (dialled, end["asked"]) if address in own), None)
    if end["kind"] == "address":
        return reachability.address(named or next(iter(own), end["asked"]))
    vm = reachability.vm(topology, end["port"], named, end["mac"], next(filter(is_ipv4, end["addresses"]), None))
    # Without Neutron, a port is known only by its tap.
    return vm if end["port"] in topology.neutron_ports else replace(vm, label=end["asked"])


def _needs_of(topology: VirtualTopology, vm: End) -> list[End]:
    """What every VM is expected to reach."""
    if vm["kind"] != "vm":
        return []
    return [find(topology.facts, name) for name in ("dhcp", "metadata", "external")]


def basic_answers(topology: VirtualTopology, vm: End) -> list[Simulation]:
    """Whether a VM gets DHCP and metadata, and can ping the outside; empty for an end that is no VM."""
    return [Simulator(topology, vm, goal).simulate(Traffic(Service(ICMP))) for goal in _needs_of(topology, vm)]


def _questions(topology: VirtualTopology, ends: Sequence[End], service: Service) -> list[Question]:
    start, *goals = ends
    return [question(topology, start, goal, Traffic(service)) for goal in goals or _needs_of(topology, start)]


def way_params(topology: VirtualTopology, ends: Sequence[End], service: Service) -> Params:
    """The parameters of the command topology.way for a trace (two ends) or for locate (one); empty if there is nothing to simulate."""
    questions = _questions(topology, ends, service)
    if not questions:
        return {}
    # The questions of locate share most of their way, and so their budget.
    return {**reachability.way_params(topology, questions), "way_requests": str(REQUESTS_PER_QUESTION)}


def further_params(topology: VirtualTopology, ends: Sequence[End], service: Service, requests_made: int) -> Params:
    """The same for a second call, within what the first has left of the budget; empty if nothing more is needed."""
    params = reachability.further_params(topology, _questions(topology, ends, service))
    requests_left = REQUESTS_PER_QUESTION - requests_made
    if params is None or requests_left <= 0:
        return {}
    return {**params, "way_requests": str(requests_left)}
