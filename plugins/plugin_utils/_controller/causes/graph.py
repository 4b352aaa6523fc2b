# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply the edges to a run's findings to determine the roots and their symptoms.

Causes and effects are linked through a shared hub for each edge and key. Three causes of a thousand effects then need 1,003 links
instead of 3,000.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby
from operator import attrgetter

from msgspec import Struct

from ..model import Finding
from .conditions import Condition, Match
from .edges import Edge
from .finding_index import FAILED, Fleet
from .groups import group_by
from .joins import Key, cause_keys, effect_keys

KeyFunction = Callable[[Finding, str, Iterable[Match], Fleet], "list[Key]"]


class Effect(Struct, frozen=True):
    """A finding reached from a root, and the edge that led to it."""

    node: int
    edge: Edge


class EffectGroup(Struct, frozen=True):
    """The effects that one edge and key lead to. Causes link to it."""

    edge: Edge
    effects: tuple[int, ...]


class Graph:
    """Which finding explains which.

    nodes     the failed findings (fail and warn), in a fixed order; everywhere else a node is an index into this list
    explains  whether a finding may explain others (a historic or unconfirmed one may not)

    A failure explains failures and warnings. A warning explains warnings and, over a from_warning edge, failures that no other failure
    explains. Passing findings are not in the graph. The edges must not form a cycle, or its findings would have no root.
    """

    def __init__(self, nodes: Sequence[Finding], edges: Iterable[Edge], fleet: Fleet, explains: Callable[[Finding], bool]) -> None:
        self.nodes = list(nodes)
        self.effect_groups: list[EffectGroup] = []
        self.links: list[list[int]] = [[] for _node in nodes]  # node → its hubs
        self.explained = [False] * len(nodes)
        self.work = 0  # key comparisons, counted to test for linear growth
        self._fleet = fleet
        self._keys: dict[tuple[KeyFunction, str], dict[int, list[Key]]] = defaultdict(dict)

        explainers = [node for node, finding in enumerate(nodes) if explains(finding)]
        self._apply(edges, explainers, range(len(nodes)))
        warning_edges = [edge for edge in edges if edge.from_warning]
        unexplained_failures = self._with_status("fail", self.roots())
        self._apply(warning_edges, self._with_status("warn", explainers), unexplained_failures, from_warning=True)
        self._keys.clear()

    def roots(self) -> list[int]:
        """The failed findings that nothing explains."""
        return [node for node, explained in enumerate(self.explained) if not explained]

    def add_fault(self, shown_by: Sequence[int], effects: Sequence[int], because: str) -> None:
        """Add a fault that several findings show together. They become roots unless something other than their symptoms explains them."""
        self._link_directly(shown_by, effects, because)
        inside = {*shown_by, *(step.node for step in self.reach(shown_by))}
        outside_groups: set[int] = set()
        for node, effect_groups in enumerate(self.links):
            if node not in inside:
                outside_groups.update(effect_groups)
        explained_from_outside = {effect for group in outside_groups for effect in self.effect_groups[group].effects}
        for node in shown_by:
            self.explained[node] = node in explained_from_outside

    def add_effects(self, causes: Sequence[int], effects: Iterable[int], because: str) -> None:
        """Let findings of one check explain these others, except those that they follow from themselves."""
        own = set(causes)
        independent = [node for node in effects if node not in own and own.isdisjoint(step.node for step in self.reach([node]))]
        self._link_directly(causes, independent, because)

    def _link_directly(self, causes: Sequence[int], effects: Iterable[int], because: str) -> None:
        """Link findings of one check to effects for which no edge is declared."""
        cause_check = self.nodes[causes[0]].check
        for effect_check, nodes in self._by_check(effects).items():
            self._add_effect_group(EffectGroup(Edge(cause_check, effect_check, "pair", because), tuple(nodes)), causes)

    def add_clues(self, clues: Sequence[Finding], roots: Sequence[int], edges: Iterable[Edge]) -> None:
        """Let findings that may be harmless explain these roots. A clue that explains none is neither a root nor a symptom."""
        added = range(len(self.nodes), len(self.nodes) + len(clues))
        self.nodes += clues
        self.links += [[] for _clue in clues]
        causes = self._by_check(added)
        effects = self._by_check(roots)
        for edge in edges:
            self._link(edge, causes[edge.cause], effects[edge.effect], edge.from_warning)
        self.explained += [not self.links[node] for node in added]

    def reach(self, sources: Iterable[int]) -> list[Effect]:
        """All symptoms of these findings, nearest first, each with the first edge that reached it."""
        seen = set(sources)
        seen_groups: set[int] = set()
        steps = []
        queue = deque(sorted(seen))
        while queue:
            for index in self.links[queue.popleft()]:
                if index in seen_groups:
                    continue
                seen_groups.add(index)
                group = self.effect_groups[index]
                for effect in group.effects:
                    if effect not in seen:
                        seen.add(effect)
                        queue.append(effect)
                        steps.append(Effect(effect, group.edge))
        return steps

    def _by_check(self, nodes: Iterable[int]) -> dict[str, list[int]]:
        return group_by(nodes, lambda node: self.nodes[node].check)

    def _with_status(self, status: str, nodes: Iterable[int]) -> list[int]:
        return [node for node in nodes if self.nodes[node].status == status]

    def _meeting(self, conditions: Iterable[Condition], nodes: Sequence[int]) -> Sequence[int]:
        for condition in conditions:
            nodes = [node for node in nodes if condition.holds(self.nodes[node], self._fleet)]
        return nodes

    def _apply(self, edges: Iterable[Edge], causes: Iterable[int], effects: Iterable[int], from_warning: bool = False) -> None:
        """Link these causes to these effects wherever an edge joins them."""
        causes_by_check = self._by_check(causes)
        effects_by_check = self._by_check(effects)
        for edge in edges:
            self._link(edge, causes_by_check[edge.cause], effects_by_check[edge.effect], from_warning)

    def _link(self, edge: Edge, causes: Sequence[int], effects: Sequence[int], from_warning: bool) -> None:
        """Add a hub for each key that the edge's causes and effects share."""
        if not effects:
            return
        published = self._publish(edge, causes)
        if not published:
            return
        effects_by_key: dict[Key, list[int]] = defaultdict(list)
        for node in self._meeting(edge.on_effect, effects):
            for key in self._keys_of(effect_keys, node, edge):
                self.work += 1
                if key in published:
                    effects_by_key[key].append(node)
        for key, joined in effects_by_key.items():
            self._add_effect_group(EffectGroup(edge, tuple(joined)), self._with_status("fail", published[key]))
            if warnings := self._with_status("warn", published[key]):
                explained = joined if from_warning else self._with_status("warn", joined)
                self._add_effect_group(EffectGroup(edge, tuple(explained)), warnings)

    def _publish(self, edge: Edge, causes: Sequence[int]) -> dict[Key, list[int]]:
        """Index the causes that meet the edge's conditions by their join keys (joins.py)."""
        published: dict[Key, list[int]] = defaultdict(list)
        for node in self._meeting(edge.on_cause, causes):
            for key in self._keys_of(cause_keys, node, edge):
                self.work += 1
                published[key].append(node)
        return published

    def _keys_of(self, key_function: KeyFunction, node: int, edge: Edge) -> list[Key]:
        """The distinct keys of one finding. They are cached, because most edges ask for the same ones again."""
        cache = {} if edge.matches else self._keys[key_function, edge.join]
        if node not in cache:
            keys = key_function(self.nodes[node], edge.join, edge.matches, self._fleet)
            cache[node] = list(dict.fromkeys(keys))
        return cache[node]

    def _add_effect_group(self, group: EffectGroup, causes: Sequence[int]) -> None:
        if not causes or not group.effects:
            return
        for cause in causes:
            self.links[cause].append(len(self.effect_groups))
        self.effect_groups.append(group)
        for effect in group.effects:
            self.explained[effect] = True
        self.work += len(group.effects)


def failed(findings: Iterable[Finding]) -> list[Finding]:
    """The failed findings in a deterministic order, on which this package's results depend."""
    identity = attrgetter("check", "subject")  # nearly always enough, and much cheaper than order()
    failures = sorted((finding for finding in findings if finding.status in FAILED), key=identity)
    ordered = []
    for _identity, run in groupby(failures, identity):
        duplicates = list(run)
        if len(duplicates) > 1:
            duplicates.sort(key=order)
        ordered += duplicates
    return ordered


def order(finding: Finding) -> tuple[object, ...]:
    """A sort key that distinguishes any two findings."""
    values = repr(sorted(finding.values.items()))
    return (finding.check, finding.subject, finding.status, finding.message, values)
