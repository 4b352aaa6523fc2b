# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the sets of connections that rule conditions match. simulation/conditions.py documents the agent's behaviour."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter

from msgspec import Struct

from ...network.ip import MalformedAddress
from ...network.packet import ARP
from ..model import NotSimulated, Topology
from ..simulation.conditions import UNKNOWN_TOS, Match
from ..simulation.ports import why_not_simulated
from .flow import State
from .sets import Connections, Expression
from .space import Space


class Matched(Struct, frozen=True, gc=False):
    """The result of evaluating the conditions of consecutive rules.

    Attributes:
        connections: The connections that at least one condition matches.
        unknown: (reason, connections) for the connections that reach a test which cannot be simulated before any condition matches.
    """

    connections: Connections
    unknown: Sequence[tuple[str, Connections]]


class Matcher:
    """The conditions of consecutive rules, evaluated once for all states that agree in the tested headers."""

    __slots__ = ("_matches", "_results", "_space", "_tested_headers", "_topology")

    def __init__(self, topology: Topology, space: Space, matches: Sequence[Match]) -> None:
        self._topology = topology
        self._space = space
        self._matches = matches
        self._tested_headers = attrgetter("ether_type", *{test.attribute for match in matches for test in match.tests})
        self._results: dict[object, Matched] = {}

    def matched(self, state: State) -> Matched:
        """Return the connections that the conditions match, given the headers in `state`. Caches the result, and never raises."""
        headers = self._tested_headers(state)
        result = self._results.get(headers)
        if result is None:
            result = self._evaluate(state)
            self._results[headers] = result
        return result

    def _evaluate(self, state: State) -> Matched:
        """Evaluate the conditions in rule order, and unite the connections that they match.

        Once a connection reaches a test that cannot be simulated, it stays unknown even if a later rule matches it.
        """
        matching = self._space.nothing
        undecidable = self._space.nothing
        unknown = []
        for match in self._matches:
            admitted = self._allowed_by_fragment_policy(match, state)
            passing, why_unknown = self._apply_tests(match, state, admitted)
            if why_unknown:
                unknown.append((why_unknown, passing - matching))
                undecidable |= passing
            matched_by_rule = admitted - passing if match.is_inverted else passing
            if matched_by_rule is not self._space.nothing:
                if unknown:
                    matched_by_rule -= undecidable
                matching |= matched_by_rule
        return Matched(matching, tuple(unknown))

    def _allowed_by_fragment_policy(self, match: Match, state: State) -> Connections:
        """Return the connections that a condition's fragment policy applies to."""
        if state.ether_type == ARP:  # an ARP request is unfragmented, even if it is sent for a fragment
            return self._space.all_if(match.fragment_policy != "nonheader")
        return self._space.by_fragment_policy[match.fragment_policy]

    def _apply_tests(self, match: Match, state: State, passing: Connections) -> tuple[Connections, str]:
        """Narrow `passing` by each header test of one condition.

        Returns:
            (the connections that pass every test, ""), or (the connections that reach a test which cannot be simulated, the reason).
        """
        try:
            for test in match.tests:
                field = getattr(state, test.attribute)
                if field is None and test.attribute == "tos":
                    return passing, UNKNOWN_TOS
                values = test.values(self._topology)
                if isinstance(field, Expression):
                    passing = passing - field.within(values) if test.is_inverted else passing & field.within(values)
                elif (field in values) == test.is_inverted:  # a constant header fails the test for every connection
                    return self._space.nothing, ""
        except (NotSimulated, MalformedAddress) as error:
            return passing, why_not_simulated(error)
        return passing, match.unmodelled
