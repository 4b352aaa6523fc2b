# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply the edges to a run's findings to determine the roots and their symptoms.

Causes and effects are linked through one shared EffectGroup for each edge and join key. Three causes of a thousand effects then need
1,003 links instead of 3,000.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby
from operator import attrgetter

from msgspec import Struct

from ..grouping import group_by
from ..model import Finding
from .conditions import Condition, Match
from .edges import Edge
from .finding_index import FAILED, FindingIndex
from .joins import Key, cause_keys, effect_keys

KeyFunction = Callable[[Finding, str, Iterable[Match], FindingIndex], "list[Key]"]


class Effect(Struct, frozen=True):
    """A symptom's node, and the edge over which it was reached."""

    node: int
    edge: Edge


class EffectGroup(Struct, frozen=True):
    """The effect nodes that share one edge and join key. Causes link to the group instead of to each node."""

    edge: Edge
    effects: tuple[int, ...]


class Graph:
    """The graph of which findings explain which others.

    A failure explains failures and warnings. A warning explains warnings and, over a `from_warning` edge, failures that no other failure
    explains. Passing findings are not in the graph.

    Args:
        nodes: The failures and warnings, in a fixed order. In all methods, a node is an index into this list.
        edges: They must not form a cycle, or the findings in the cycle would have no root.
        explains: Returns whether a finding may explain others. A historic or unconfirmed finding may not.
    """

    def __init__(self, nodes: Sequence[Finding], edges: Iterable[Edge], index: FindingIndex, explains: Callable[[Finding], bool]) -> None:
        """Link the findings over all edges, and then let warnings explain the failures that are still unexplained."""
        self.nodes = list(nodes)
        self.effect_groups: list[EffectGroup] = []
        self.groups_explained_by: list[list[int]] = [[] for _node in nodes]  # for each node, indices into effect_groups
        self.is_explained = [False] * len(nodes)
        self.operation_count = 0  # key comparisons, counted to test for linear growth
        self._index = index
        self._join_key_cache: dict[tuple[KeyFunction, str], dict[int, list[Key]]] = defaultdict(dict)

        explainers = [node for node, finding in enumerate(nodes) if explains(finding)]
        self._apply_edges(edges, explainers, range(len(nodes)))
        warning_edges = [edge for edge in edges if edge.from_warning]
        unexplained_failures = self._with_status("fail", self.roots())
        self._apply_edges(warning_edges, self._with_status("warn", explainers), unexplained_failures, from_warning=True)
        self._join_key_cache.clear()

    def roots(self) -> list[int]:
        """Return the nodes of the findings that no other finding explains."""
        return [node for node, explained in enumerate(self.is_explained) if not explained]

    def add_fault(self, shown_by: Sequence[int], effects: Sequence[int], because: str) -> None:
        """Add a fault that only shows in a pattern of several findings, such as a network partition.

        Args:
            shown_by: The nodes that represent the fault, all from one check. Each becomes a root, unless it is explained by a finding that
                is neither part of the fault nor one of its symptoms.
            effects: The nodes that become symptoms of the fault.
            because: The sentence that explains the link in the report.
        """
        self._link_directly(shown_by, effects, because)
        fault_and_symptoms = {*shown_by, *(symptom.node for symptom in self.symptoms_of(shown_by))}
        outside_groups: set[int] = set()
        for node, effect_groups in enumerate(self.groups_explained_by):
            if node not in fault_and_symptoms:
                outside_groups.update(effect_groups)
        explained_from_outside: set[int] = set()
        for group in outside_groups:
            explained_from_outside.update(self.effect_groups[group].effects)
        for node in shown_by:
            self.is_explained[node] = node in explained_from_outside

    def add_effects(self, causes: Sequence[int], effects: Iterable[int], because: str) -> None:
        """Make the nodes in `effects` symptoms of the nodes in `causes`, which must all belong to one check.

        An effect that is one of the causes, or already explains one, is skipped because it would create a cycle. `because` is the sentence
        that explains the link in the report.
        """
        cause_nodes = set(causes)
        independent = []
        for node in effects:
            if node in cause_nodes:
                continue
            symptoms = (symptom.node for symptom in self.symptoms_of([node]))
            if cause_nodes.isdisjoint(symptoms):
                independent.append(node)
        self._link_directly(causes, independent, because)

    def _link_directly(self, causes: Sequence[int], effects: Iterable[int], because: str) -> None:
        """Link cause nodes, all from one check, to effect nodes without a declared edge, by creating edges with the reason `because`."""
        cause_check = self.nodes[causes[0]].check
        for effect_check, nodes in self._by_check(effects).items():
            self._add_effect_group(EffectGroup(Edge(cause_check, effect_check, join="pair", because=because), tuple(nodes)), causes)

    def add_clues(self, clues: Sequence[Finding], roots: Sequence[int], edges: Iterable[Edge]) -> None:
        """Add clues as new nodes, and link them to the given roots wherever an edge applies.

        A clue is a finding about an unusual value that may be harmless. If it explains no root, it becomes neither a root nor a symptom.
        """
        clue_nodes = range(len(self.nodes), len(self.nodes) + len(clues))
        self.nodes += clues
        self.groups_explained_by += [[] for _clue in clues]
        causes = self._by_check(clue_nodes)
        effects = self._by_check(roots)
        for edge in edges:
            self._apply_edge(edge, causes[edge.cause], effects[edge.effect], from_warning=edge.from_warning)
        # Marking an unused clue as explained keeps it from becoming a root.
        self.is_explained += [not self.groups_explained_by[node] for node in clue_nodes]

    def symptoms_of(self, sources: Iterable[int]) -> list[Effect]:
        """Return all direct and indirect symptoms of these nodes in breadth-first order, each with the first edge that reached it."""
        seen = set(sources)
        seen_groups: set[int] = set()
        symptoms = []
        queue = deque(sorted(seen))
        while queue:
            for group_number in self.groups_explained_by[queue.popleft()]:
                if group_number in seen_groups:
                    continue
                seen_groups.add(group_number)
                group = self.effect_groups[group_number]
                for effect in group.effects:
                    if effect not in seen:
                        seen.add(effect)
                        queue.append(effect)
                        symptoms.append(Effect(effect, group.edge))
        return symptoms

    def _by_check(self, nodes: Iterable[int]) -> dict[str, list[int]]:
        return defaultdict(list, group_by(nodes, lambda node: self.nodes[node].check))

    def _with_status(self, status: str, nodes: Iterable[int]) -> list[int]:
        return [node for node in nodes if self.nodes[node].status == status]

    def _filter_by_conditions(self, conditions: Iterable[Condition], nodes: Sequence[int]) -> Sequence[int]:
        """Return the nodes whose findings meet all of the conditions."""
        for condition in conditions:
            nodes = [node for node in nodes if condition.holds(self.nodes[node], self._index)]
        return nodes

    def _apply_edges(self, edges: Iterable[Edge], causes: Iterable[int], effects: Iterable[int], from_warning: bool = False) -> None:
        """Link these cause nodes to these effect nodes wherever an edge applies. With `from_warning`, warnings can explain failures."""
        causes_by_check = self._by_check(causes)
        effects_by_check = self._by_check(effects)
        for edge in edges:
            if edge.effect in effects_by_check:
                self._apply_edge(edge, causes_by_check[edge.cause], effects_by_check[edge.effect], from_warning)

    def _apply_edge(self, edge: Edge, causes: Sequence[int], effects: Sequence[int], from_warning: bool) -> None:
        """Apply one edge: link the cause and effect nodes that meet its conditions and share a join key, such as the same host.

        A failure explains all such effects. A warning explains only other warnings, unless `from_warning` is set.
        """
        if not effects:
            return
        causes_by_key = self._index_causes(edge, causes)
        if not causes_by_key:
            return
        effects_by_key: dict[Key, list[int]] = defaultdict(list)
        for node in self._filter_by_conditions(edge.on_effect, effects):
            for key in self._keys_of(effect_keys, node, edge):
                self.operation_count += 1
                if key in causes_by_key:
                    effects_by_key[key].append(node)
        for key, joined_effects in effects_by_key.items():
            self._add_effect_group(EffectGroup(edge, tuple(joined_effects)), self._with_status("fail", causes_by_key[key]))
            if warnings := self._with_status("warn", causes_by_key[key]):
                explained = joined_effects if from_warning else self._with_status("warn", joined_effects)
                self._add_effect_group(EffectGroup(edge, tuple(explained)), warnings)

    def _index_causes(self, edge: Edge, causes: Sequence[int]) -> dict[Key, list[int]]:
        """Index the causes that meet the edge's conditions by their join keys (joins.py)."""
        causes_by_key: dict[Key, list[int]] = defaultdict(list)
        for node in self._filter_by_conditions(edge.on_cause, causes):
            for key in self._keys_of(cause_keys, node, edge):
                self.operation_count += 1
                causes_by_key[key].append(node)
        return causes_by_key

    def _keys_of(self, key_function: KeyFunction, node: int, edge: Edge) -> list[Key]:
        """Return the distinct join keys of a node for an edge. `key_function` is cause_keys or effect_keys.

        Most edges need the same keys, so they are cached by join. Keys for an edge with `matches` are specific to it, and are not cached.
        """
        cache = {} if edge.matches else self._join_key_cache[key_function, edge.join]
        if node not in cache:
            keys = key_function(self.nodes[node], edge.join, edge.matches, self._index)
            cache[node] = list(dict.fromkeys(keys))
        return cache[node]

    def _add_effect_group(self, group: EffectGroup, causes: Sequence[int]) -> None:
        """Link each cause node to the group, and mark the group's effects as explained. Do nothing if either side is empty."""
        if not causes or not group.effects:
            return
        for cause in causes:
            self.groups_explained_by[cause].append(len(self.effect_groups))
        self.effect_groups.append(group)
        for effect in group.effects:
            self.is_explained[effect] = True
        self.operation_count += len(group.effects)


def sorted_failures(findings: Iterable[Finding]) -> list[Finding]:
    """Return the failures and warnings in a deterministic order, so that the analysis does not depend on the order of its input."""
    identity = attrgetter("check", "subject")  # nearly always enough, and much cheaper than finding_sort_key()
    failures = sorted((finding for finding in findings if finding.status in FAILED), key=identity)
    ordered = []
    for _identity, run in groupby(failures, identity):
        duplicates = list(run)
        if len(duplicates) > 1:
            duplicates.sort(key=finding_sort_key)
        ordered += duplicates
    return ordered


def finding_sort_key(finding: Finding) -> tuple[object, ...]:
    """Return a sort key that orders findings deterministically, even if they have the same check and subject."""
    values = repr(sorted(finding.values.items()))
    return (finding.check, finding.subject, finding.status, finding.message, values)
