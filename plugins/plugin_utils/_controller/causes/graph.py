# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply the edges to a run's findings to determine the roots and their symptoms.

Causes and effects are linked through a shared hub for each edge and key. Three causes of a thousand effects then need 1,003 links
instead of 3,000. PRIVATE to the collection.
"""

from __future__ import annotations

import graphlib
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

from ..model import LAYERS, Finding
from .conditions import Match
from .edges import Edge
from .fleet import FAILED, Fleet
from .joins import Key, cause_keys, effect_keys

Side = Callable[[Finding, str, Iterable[Match], Fleet], "list[Key]"]


class Step(NamedTuple):
    """A finding reached from a root, and the edge that led to it."""

    node: int
    edge: Edge


class Hub(NamedTuple):
    """Causes and effects that one edge ties together."""

    edge: Edge
    effects: tuple[int, ...]


class Graph:
    """Who explains whom.

    nodes     the failed findings (fail and warn), in a fixed order; everywhere else they are numbers into this list
    explains  whether a finding may explain others (a historic or unconfirmed one may not)

    A failure explains failures and warnings. A warning explains warnings and, over a from_warning edge, failures that no other failure
    explains. Passing findings are not in the graph.
    """

    def __init__(self, nodes: Sequence[Finding], edges: Iterable[Edge], fleet: Fleet, explains: Callable[[Finding], bool]) -> None:
        self.nodes = list(nodes)
        self.knots: list[Hub] = []
        self.ties: list[list[int]] = [[] for _unused in nodes]  # node → its hubs
        self.explained = [False] * len(nodes)
        self.work = 0  # key comparisons, counted to test for linear growth
        self._keys: dict[tuple[object, str], dict[int, list[Key]]] = defaultdict(dict)
        by_check: dict[str, list[int]] = defaultdict(list)
        able: dict[str, list[int]] = defaultdict(list)
        for number, finding in enumerate(nodes):
            by_check[finding.check].append(number)
            if explains(finding):
                able[finding.check].append(number)
        used: dict[str, set[str]] = defaultdict(set)
        for edge in edges:
            causes = able.get(edge.cause)
            if causes and self._tie(edge, causes, by_check.get(edge.effect, ()), fleet):
                used[edge.effect].add(edge.cause)
        unexplained = {number for number in self.roots() if nodes[number].status == "fail"}
        for edge in edges:
            causes = [number for number in able.get(edge.cause, ()) if nodes[number].status == "warn"] if edge.from_warning else []
            effects = [number for number in by_check.get(edge.effect, ()) if number in unexplained] if causes else []
            if effects and self._tie(edge, causes, effects, fleet, from_warning=True):
                used[edge.effect].add(edge.cause)
        self._keys.clear()
        self._break_circles(used)

    def roots(self) -> list[int]:
        """The failed findings that nothing explains."""
        return [number for number, explained in enumerate(self.explained) if not explained]

    def add_fault(self, shown_by: Sequence[int], effects: Sequence[int], because: str) -> None:
        """Add a fault that several findings show together. They become roots unless something other than their symptoms explains them."""
        for check in dict.fromkeys(self.nodes[number].check for number in effects):
            same = tuple(number for number in effects if self.nodes[number].check == check)
            self._add(Hub(Edge(self.nodes[shown_by[0]].check, check, "pair", because), same), shown_by)
        follows = {*shown_by, *(step.node for step in self.reach(shown_by))}
        outside = (knot for node, knots in enumerate(self.ties) if node not in follows for knot in knots)
        explained = {effect for knot in {*outside} for effect in self.knots[knot].effects}
        for number in shown_by:
            self.explained[number] = number in explained

    def add_clues(self, clues: Sequence[Finding], roots: Sequence[int], edges: Iterable[Edge], fleet: Fleet) -> None:
        """Let findings that may be harmless explain these roots. A clue that explains none is neither a root nor a symptom."""
        added = range(len(self.nodes), len(self.nodes) + len(clues))
        self.nodes += clues
        self.ties += [[] for _unused in clues]
        causes: dict[str, list[int]] = defaultdict(list)
        for number in added:
            causes[self.nodes[number].check].append(number)
        for edge in edges:
            if edge.cause in causes:
                effects = [number for number in roots if self.nodes[number].check == edge.effect]
                self._tie(edge, causes[edge.cause], effects, fleet, edge.from_warning)
        self.explained += [not self.ties[number] for number in added]

    def reach(self, sources: Iterable[int]) -> list[Step]:
        """All symptoms of these findings, nearest first, each with the first edge that reached it."""
        seen = set(sources)
        seen_knots: set[int] = set()
        front, steps = sorted(seen), []
        while front:
            following = []
            for node in front:
                for number in self.ties[node]:
                    if number in seen_knots:
                        continue
                    seen_knots.add(number)
                    knot = self.knots[number]
                    for effect in knot.effects:
                        if effect not in seen:
                            seen.add(effect)
                            following.append(effect)
                            steps.append(Step(effect, knot.edge))
            front = following
        return steps

    def _tie(self, edge: Edge, causes: Sequence[int], effects: Sequence[int], fleet: Fleet, from_warning: bool = False) -> bool:
        """Link the findings that an edge joins. Returns whether there were any."""
        if not effects:
            return False
        published = self._publish(edge, causes, fleet)
        if not published:
            return False
        found: dict[Key, list[int]] = defaultdict(list)
        for condition in edge.on_effect:
            effects = [number for number in effects if condition.holds(self.nodes[number], fleet)]
        for number in effects:
            for key in self._keys_of(effect_keys, number, edge, fleet):
                self.work += 1
                if key in published:
                    found[key].append(number)
        tied = False
        for key, tails in found.items():
            failures, warnings = published[key]
            milder = warnings and [number for number in tails if from_warning or self.nodes[number].status == "warn"]
            for heads, reached in ((failures, tails), (warnings, milder)):
                if heads and reached:
                    self._add(Hub(edge, tuple(reached)), heads)
                    tied = True
        return tied

    def _publish(self, edge: Edge, causes: Sequence[int], fleet: Fleet) -> dict[Key, tuple[list[int], list[int]]]:
        """Key → the causes that fail and those that warn."""
        published: dict[Key, tuple[list[int], list[int]]] = {}
        for condition in edge.on_cause:
            causes = [number for number in causes if condition.holds(self.nodes[number], fleet)]
        for number in causes:
            for key in self._keys_of(cause_keys, number, edge, fleet):
                self.work += 1
                published.setdefault(key, ([], []))[0 if self.nodes[number].status == "fail" else 1].append(number)
        return published

    def _keys_of(self, side: Side, number: int, edge: Edge, fleet: Fleet) -> list[Key]:
        """The keys of one finding, each once; most edges ask for the same ones again."""
        if edge.matches:
            return list(dict.fromkeys(side(self.nodes[number], edge.join, edge.matches, fleet)))
        known = self._keys[side, edge.join]
        if number not in known:
            known[number] = list(dict.fromkeys(side(self.nodes[number], edge.join, (), fleet)))
        return known[number]

    def _add(self, knot: Hub, heads: Iterable[int]) -> None:
        for head in heads:
            self.ties[head].append(len(self.knots))
        self.knots.append(knot)
        for effect in knot.effects:
            self.explained[effect] = True
        self.work += len(knot.effects)

    def _break_circles(self, used: dict[str, set[str]]) -> None:
        """Choose a root for each cycle that has no outside cause.

        Cycles are first sought among the checks, which is cheap. Findings are only examined if there is one.
        """
        try:
            graphlib.TopologicalSorter(used).prepare()
        except graphlib.CycleError:
            circles = components(self._followers())
        else:
            return
        home = {node: number for number, circle in enumerate(circles) for node in circle}
        entered = [False] * len(circles)
        for node, knots in enumerate(self.ties):
            for knot in knots:
                for effect in self.knots[knot].effects:
                    if home[effect] != home[node]:
                        entered[home[effect]] = True
        for number, circle in enumerate(circles):
            if len(circle) > 1 and not entered[number]:
                self.explained[min(circle, key=self._strength)] = False

    def _followers(self) -> list[list[int]]:
        return [[effect for knot in knots for effect in self.knots[knot].effects] for knots in self.ties]

    def _strength(self, node: int) -> tuple[int, int, int, int]:
        """Rank the findings in a cycle: failures first, then by lowest layer, most symptoms and position."""
        finding = self.nodes[node]
        explains = sum(len(self.knots[knot].effects) for knot in self.ties[node])
        return (finding.status != "fail", LAYERS.index(finding.layer), -explains, node)


def failed(findings: Iterable[Finding]) -> list[Finding]:
    """The failed findings in a deterministic order, on which this package's results depend."""
    identity = attrgetter("check", "subject")  # nearly always enough, and much cheaper than order()
    ties = (list(same) for _key, same in groupby(sorted((one for one in findings if one.status in FAILED), key=identity), identity))
    return [one for same in ties for one in (sorted(same, key=order) if len(same) > 1 else same)]


def order(finding: Finding) -> tuple[object, ...]:
    return (finding.check, finding.subject, finding.status, finding.message, repr(sorted(finding.values.items(), key=lambda item: item[0])))


def components(followers: Sequence[Sequence[int]]) -> list[list[int]]:
    """The strongly connected components of a graph (Tarjan's algorithm, without recursion: a chain may be long)."""
    index: dict[int, int] = {}
    low: dict[int, int] = {}
    on_stack: set[int] = set()
    stack: list[int] = []
    found: list[list[int]] = []
    for start in range(len(followers)):
        if start in index:
            continue
        walk = [(start, iter(followers[start]))]
        index[start] = low[start] = len(index)
        stack.append(start)
        on_stack.add(start)
        while walk:
            node, rest = walk[-1]
            following = next(rest, None)
            if following is None:
                walk.pop()
                if walk:
                    low[walk[-1][0]] = min(low[walk[-1][0]], low[node])
                if low[node] == index[node]:
                    found.append([])
                    while not found[-1] or found[-1][-1] != node:
                        found[-1].append(stack.pop())
                    on_stack.difference_update(found[-1])
            elif following not in index:
                index[following] = low[following] = len(index)
                stack.append(following)
                on_stack.add(following)
                walk.append((following, iter(followers[following])))
            elif following in on_stack:
                low[node] = min(low[node], index[following])
    return found
