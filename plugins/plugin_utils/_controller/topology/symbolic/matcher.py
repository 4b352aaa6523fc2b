# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the conditions of rules match, as sets. simulation/conditions.py says what agents do."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter

from msgspec import Struct

from ...network.ip import MalformedAddress
from ...network.packet import ARP
from ..model import NotSimulated, Topology
from ..simulation.conditions import Match
from ..simulation.ports import why_not_simulated
from .flow import State
from .sets import Connections, Expression
from .space import Space


class Matched(Struct, frozen=True, gc=False):
    """connections: those that one of the conditions matches. unknown: with its reason, each part that first meets an impossible test."""

    connections: Connections
    unknown: Sequence[tuple[str, Connections]]


class Matcher:
    """The conditions of consecutive rules. They are evaluated once for all states that agree in the headers that they test."""

    __slots__ = ("_matches", "_results", "_space", "_tested_headers", "_topology")

    def __init__(self, topology: Topology, space: Space, matches: Sequence[Match]) -> None:
        self._topology = topology
        self._space = space
        self._matches = matches
        self._tested_headers = attrgetter("ether_type", *{test.attribute for match in matches for test in match.tests})
        self._results: dict[object, Matched] = {}

    def matched(self, state: State) -> Matched:
        """Never raises."""
        headers = self._tested_headers(state)
        result = self._results.get(headers)
        if result is None:
            result = self._results[headers] = self._evaluate(state)
        return result

    def _evaluate(self, state: State) -> Matched:
        matching = undecidable = self._space.nothing
        unknown = []
        for match in self._matches:
            admitted = self._admitted(match, state)
            passing, reason = self._test(match, state, admitted)
            if reason:
                unknown.append((reason, passing - matching))
                undecidable |= passing
            wanted = admitted - passing if match.is_inverted else passing
            if wanted is not self._space.nothing:
                matching |= wanted - undecidable if unknown else wanted
        return Matched(matching, tuple(unknown))

    def _admitted(self, match: Match, state: State) -> Connections:
        if state.ether_type == ARP:  # an ARP request is unfragmented, even if it is sent for a fragment
            return self._space.all_if(match.fragment_policy != "nonheader")
        return self._space.admitted_by_policy[match.fragment_policy]

    def _test(self, match: Match, state: State, passing: Connections) -> tuple[Connections, str]:
        """Returns (the part of `passing` that passes all tests, ""), or (the part that reaches a test that cannot be made, why)."""
        try:
            for test in match.tests:
                field = getattr(state, test.attribute)
                values = test.values(self._topology)
                if isinstance(field, Expression):
                    passing = passing - field.within(values) if test.is_inverted else passing & field.within(values)
                elif (field in values) == test.is_inverted:
                    return self._space.nothing, ""
        except (NotSimulated, MalformedAddress) as error:
            return passing, why_not_simulated(error)
        return passing, match.unmodelled
