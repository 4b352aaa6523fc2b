# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All services between two ends, with one simulated connection for each set of services that the rules on its path treat alike."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import NamedTuple

from ...network.endpoint import Endpoint
from ...network.packet import TCP, UDP
from ...network.services import EVERY_SERVICE, TRACKED, Services, services
from ..model import Rule, Topology
from ..reachability import Decider, Question, Reachability, RoundTrip, round_trips, verdict_of
from ..simulation import Outcome, World
from ..simulation.conditions import port_range

_LOWEST_CLIENT_PORT = 1024  # SNAT picks none below it


class Part(NamedTuple):
    """Services that fare alike, with the round trips of the first of them."""

    services: Services
    round_trips: tuple[RoundTrip, ...]

    @property
    def verdict(self) -> Reachability:
        return verdict_of(self.round_trips)


class Sweeper:
    """Sweeps one topology. `walks` counts the connections that were simulated."""

    def __init__(self, topology: Topology, decider: Decider) -> None:
        self._topology = topology
        self._decider = decider
        self._tests: dict[str, list[Services]] = {}
        self.walks = 0

    def sweep(self, source: Endpoint, destination: Endpoint, among: Services = EVERY_SERVICE, world: World | None = None) -> Iterator[Part]:
        """Parts that together are `among`. Never raises."""
        while among:
            service = among.first()
            possible = round_trips(self._topology, Question(source, destination, service), self._decider, world)
            self.walks += 1
            outcomes = [outcome for round_trip in possible for outcome in round_trip.outcomes]
            alike = among.alike(service, self._tests_met(outcomes))
            yield Part(alike, possible)
            among -= alike

    def tests_in(self, chains: Iterable[str]) -> Iterator[Services]:
        """The sets of services that the rules of these chains tell from the rest."""
        for chain in chains:
            if chain not in self._tests:
                self._tests[chain] = [test for rule in self._topology.rules_of(chain).known for test in _tests_of(rule)]
            yield from self._tests[chain]

    def _tests_met(self, outcomes: list[Outcome]) -> Iterator[Services]:
        yield from TRACKED
        yield from self.tests_in({chain for outcome in outcomes for chain in outcome.chains})
        for device in {step.device for outcome in outcomes for step in outcome.steps}:
            yield from self._listeners.get(device, ())

    @cached_property
    def _listeners(self) -> dict[str | None, list[Services]]:
        """The ports of VIPs, by router."""
        listeners = defaultdict(list)
        for vip in self._topology.vips.values():
            listeners[self._topology.pool_routers.get(str(vip.pool_id))].append(services(TCP, vip.port, vip.port))
        return listeners


def _tests_of(rule: Rule) -> Iterator[Services]:
    """The service's port is a request's destination, and a reply's source. The other port is the client's."""
    if rule.condition.protocol is not None:
        yield services(rule.condition.protocol)
    protocols = [protocol for protocol in (TCP, UDP) if rule.condition.protocol in (None, protocol) or rule.condition.inverted]
    for own, clients in (
        (rule.condition.destination_ports, rule.condition.source_ports),
        (rule.condition.source_ports, rule.condition.destination_ports),
    ):
        may_match = not clients or rule.condition.inverted or port_range(clients).stop > _LOWEST_CLIENT_PORT
        if own and may_match:
            ports = port_range(own)
            yield from (services(protocol, ports.start, ports.stop - 1) for protocol in protocols)
