# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce a run's findings to the few causes that an operator must act on.

1. who explains whom           graph.py, under the edges' joins and corroboration; a warning explains a failure where an edge says so;
                               an unusual value (a clue) explains what is left; a host that fails explains what is logged of it
2. who is a root               a failed finding that nothing explains; never one that was not evaluated, that is history,
                               or that needs a confirmation and has none
3. which roots are one fault   partitions.py, grouping.py, multipath.py
4. what one shared object lost the roots that together took a quorum down are one cause
5. what follows from each      everything that can be reached, nested under the cause with the edge that explains it;
                               what has several causes is under each of them
6. what may be a symptom       a root of which an explainer was not evaluated is possible, not certain: unevaluated.py; those that one
                               unevaluated finding would explain are one cause
7. ranking                     fails before warns, certain before possible, then what explains most, then the lower layer, then
                               what is surer
8. what the logs add           messages.py
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from ..model import LAYERS, OTHER_HOST, Cause, Certainty, Finding, Message, PossibleCause, Symptom
from ..texts import t
from . import titles
from .conditions import confirmation, observers
from .edges import Edges
from .finding_index import FAILED, Fleet, UnreportedLookup, is_historic
from .graph import Graph, failed, order
from .grouping import group_by_suspects, group_roots, is_widespread
from .groups import FindingGroup, findings_of, merge, without
from .joins import ports_of
from .labels import Labels
from .messages import by_message, failing_hosts, with_quotes
from .multipath import merge_scattered
from .partitions import isolated_hosts, partitions
from .unevaluated import suspects

NOT_EVALUATED = frozenset({"unknown", "error"})


class RootCauses(Struct, frozen=True):
    """The result of find().

    causes       to be shown, the most urgent first; those whose roots only warn come last
    unconfirmed  failures that are neither symptoms nor eligible as roots: a host that merely did not answer, history
    unexplained  log messages that keep coming, whose effect is unknown, and that belong to no cause
    """

    causes: tuple[Cause, ...]
    unconfirmed: tuple[Finding, ...] = ()
    unexplained: tuple[Message, ...] = ()


def find(
    findings: Iterable[Finding],
    edges: Edges,
    labels: Labels | None = None,
    unreported_of: UnreportedLookup | None = None,
    effects: Collection[str] = (),
) -> RootCauses:
    """The causes to show, and the failures that are not shown as causes.

    findings  all of a run, in any order: passed and unknown ones affect grouping and certainty
    edges     from read_edges()
    labels    host → label → value, for what several hosts share (rack, kernel, role, …)
    quiet     check → its further findings that passed or were skipped
    effects   the checks that show only an effect
    """
    return _Analysis(tuple(findings), edges, labels or {}, unreported_of, effects).root_causes()


def symptom_lookup(
    findings: Iterable[Finding], edges: Edges, labels: Labels, unreported_of: UnreportedLookup, effects: Collection[str]
) -> Callable[[Iterable[Finding]], list[Finding]]:
    """Return a function that lists all that follows from some of these findings. The arguments are those of find()."""
    return _Analysis(tuple(findings), edges, labels, unreported_of, effects).symptoms


class _Analysis:
    """State shared by the steps of one analysis. Findings cannot be hashed, so they are looked up by id()."""

    def __init__(
        self, findings: Sequence[Finding], edges: Edges, labels: Labels, unreported_of: UnreportedLookup | None, effects: Collection[str]
    ) -> None:
        self.edges = edges
        self.traits = edges.traits
        self.effects = set(effects).difference(self.traits.having("seen_directly"))
        self.fleet = Fleet(findings, self.traits, labels, unreported_of)
        self.confirmation_rules = self.traits.having("needs_confirmation")
        self.observers = {check: observers(rule, self.fleet) for check, rule in self.confirmation_rules.items()}
        self.graph = Graph(failed(findings), edges, self.fleet, self._may_explain)
        self.nodes = self.graph.nodes
        self.node_of = {id(finding): node for node, finding in enumerate(self.nodes)}
        self.partitions = partitions(self.fleet)
        self._add_partitions()
        self.isolated = isolated_hosts(self.fleet)
        self._add_isolation()
        self.clue_ids = set(map(id, self._add_clues()))
        self._add_echoes({*effects, *self.confirmation_rules}.difference(self.traits.having("from_log")))

        self.root_nodes = {id(self.nodes[node]): node for node in self.graph.roots()}
        candidates = [self.nodes[node] for node in self.root_nodes.values()]
        self.unexplained = list(filter(self._is_mere_message, candidates))
        candidates = without(candidates, self.unexplained)
        self.roots = list(filter(self._may_explain, candidates))
        self.unconfirmed = without(candidates, self.roots)
        doubtful = filter(self._is_doubtful, findings)
        explainers = filter(self._may_explain, self.nodes)
        self.suspects = suspects(self.roots, edges, doubtful, explainers, self.fleet)
        self._symptom_cache: dict[tuple[int, ...], tuple[Symptom, ...]] = {}

    def root_causes(self) -> RootCauses:
        client_checks = frozenset(edge.effect for edge in self.edges if edge.join == "server")
        groups = self._group_partitions()
        groups += self._group_isolated(without(self.roots, findings_of(groups)))
        other_roots = without(self.roots, findings_of(groups))
        groups += group_roots(other_roots, self.fleet, client_checks)
        shown = merge_scattered(groups, self.fleet)
        for check in self.traits.having("outage"):
            shown = self._merge_set(check, shown)
        shown = group_by_suspects(shown, self._suspects_of)
        return self._with_messages(self._ranked(shown))

    def symptoms(self, findings: Iterable[Finding]) -> list[Finding]:
        nodes = [self.node_of[id(finding)] for finding in findings if id(finding) in self.node_of]
        return [self.nodes[step.node] for step in self.graph.reach(nodes)]

    def _with_messages(self, shown: Sequence[Cause]) -> RootCauses:
        """Build the result, with log messages attached to the causes."""
        logged = chain.from_iterable(self.fleet.of_check(check, with_unreported=False) for check in self.traits.having("from_log"))
        causes = with_quotes(shown, by_message(logged), self.fleet)
        quoted = [finding for cause in causes for message in cause.quotes for finding in message]
        return RootCauses(causes, tuple(self.unconfirmed), tuple(by_message(without(self.unexplained, quoted))))

    # ---- the graph

    def _may_explain(self, finding: Finding) -> bool:
        return not is_historic(finding) and not self._is_unconfirmed(finding)

    def _is_mere_message(self, root: Finding) -> bool:
        """Whether it is a log message that is not known to mean a loss, and explains nothing that was measured."""
        if not self.traits[root.check].from_log or root.status == "fail":
            return False
        return not self.graph.links[self.root_nodes[id(root)]]

    def _is_doubtful(self, finding: Finding) -> bool:
        """Whether the finding may hide a cause."""
        if finding.status in NOT_EVALUATED:
            return not self.traits[finding.check].circumstantial
        return self._is_unconfirmed(finding)

    def _is_unconfirmed(self, finding: Finding) -> bool:
        """Whether this is a failure that needs a confirmation and has none."""
        if finding.check not in self.confirmation_rules or finding.status not in FAILED:
            return False
        return finding.status == "warn" or self._confirmation(finding) is None

    def _confirmation(self, finding: Finding) -> Certainty | None:
        rule = self.confirmation_rules[finding.check]
        return confirmation(rule, finding.subject.host, self.fleet, self.observers[finding.check])

    def _add_partitions(self) -> None:
        for partition in self.partitions:
            shown_by = [self.node_of[id(finding)] for finding in partition.shown_by]
            effects = [self.node_of[id(finding)] for finding in partition.effects]
            self.graph.add_fault(shown_by, effects, f"Nothing passes {partition.name}.")

    def _add_isolation(self) -> None:
        """A host that is cut off explains whatever it fails to reach, and whatever fails to reach it."""
        dependents: dict[str, list[int]] = {}
        for node in self.graph.roots():
            for host in self._isolated_ends(self.nodes[node]):
                dependents.setdefault(host, []).append(node)
        for host, nodes in dependents.items():
            probes = [self.node_of[id(probe)] for probe in self.isolated[host].shown_by]
            unexplained = [node for node in nodes if not self.graph.explained[node]]
            self.graph.add_effects(probes, unexplained, f"Nothing passes between {host} and the other hosts.")

    def _isolated_ends(self, finding: Finding) -> list[str]:
        """The hosts that are cut off and without which this finding cannot pass."""
        if not self.traits[finding.check].needs_network:
            return []
        return [host for host in (finding.subject.host, finding.subject.peer) if host in self.isolated]

    def _add_echoes(self, outage_checks: Collection[str]) -> None:
        """Make unexplained log messages (echoes) symptoms of a failure of `outage_checks` on the host that they are about."""
        echoes: dict[str, list[int]] = {}
        for node in self.graph.roots():
            if self.graph.links[node]:  # a message that explains other findings stays a root
                continue
            for host in self._hosts_echoed_by(self.nodes[node]):
                echoes.setdefault(host, []).append(node)
        if not echoes:
            return
        for node, finding in enumerate(self.nodes):
            is_outage = finding.status == "fail" and finding.check in outage_checks and self._may_explain(finding)
            if not is_outage:
                continue
            for host in sorted(echoes.keys() & failing_hosts(finding, self.fleet)):
                self.graph.add_effects([node], echoes.pop(host), f"It is logged while {host} fails.")

    def _hosts_echoed_by(self, finding: Finding) -> list[str]:
        """The hosts whose outage would explain a log message: the host that it names and, for a failure, the host that logs it."""
        if not self.traits[finding.check].from_log:
            return []
        other_host = finding.values.get(OTHER_HOST, "")
        return [finding.subject.host, other_host] if finding.status == "fail" else [other_host]

    def _add_clues(self) -> list[Finding]:
        """Let unusual values explain the roots that are not part of a partition. Returns the clues."""
        in_partitions: set[int] = set()
        for partition in self.partitions:
            in_partitions.update(map(id, partition.shown_by))
        unexplained = [node for node in self.graph.roots() if id(self.nodes[node]) not in in_partitions]
        if not unexplained:
            return []
        failing_hosts: set[str] = set()
        for finding in self.nodes:
            failing_hosts.update(self.fleet.centres(finding))
        clues = []
        for check in self.traits.having("circumstantial"):
            clues += self._clues_of(check, failing_hosts)
        clues.sort(key=order)
        self.node_of.update((id(clue), node) for node, clue in enumerate(clues, start=len(self.nodes)))
        clues = [replace(clue, status="warn") for clue in clues]
        self.graph.add_clues(clues, unexplained, self.edges)
        return clues

    def _clues_of(self, check: str, failing_hosts: set[str]) -> list[Finding]:
        """Return the unusual values. A value is no clue if half of the fleet has it, or if it does no harm on another host."""
        findings = self.fleet.of_check(check, with_unreported=False)
        unusual = [finding for finding in findings if finding.status == "info"]
        if is_widespread({finding.subject.host for finding in unusual}, self.fleet):
            return []
        harmless = {finding.message for finding in unusual if finding.subject.host not in failing_hosts}
        clues = []
        for finding in unusual:
            is_harmless_elsewhere = finding.subject.host in failing_hosts and finding.message in harmless
            if not is_harmless_elsewhere:
                clues.append(finding)
        return clues

    # ---- groups of roots

    def _group_partitions(self) -> list[FindingGroup]:
        """One group per partition. No single unevaluated finding could explain a whole partition."""
        root_ids = set(map(id, self.roots))
        groups = []
        for partition in self.partitions:
            roots = tuple(finding for finding in partition.shown_by if id(finding) in root_ids)
            if roots:
                groups.append(FindingGroup(roots, "partition", partition.name, tuple(sorted(partition.hosts))))
            for root in roots:
                self.suspects[id(root)] = []
        return groups

    def _group_isolated(self, roots: Sequence[Finding]) -> list[FindingGroup]:
        """One group for each host that is cut off for no known reason."""
        by_host: dict[str, list[Finding]] = {}
        for root in roots:
            ends = [host for host in self._isolated_ends(root) if self.isolated[host].both_ways]
            if ends:
                by_host.setdefault(ends[0], []).append(root)
        return [FindingGroup(tuple(findings), "isolated", host, (host,)) for host, findings in by_host.items()]

    def _merge_set(self, check: str, groups: list[FindingGroup]) -> list[FindingGroup]:
        """Merge the roots that together broke a server group into one cause. This applies to a lost quorum, not a degraded one."""
        parts = [group for group in groups if self._leads_to_failure(group, check)]
        if not parts:
            return groups
        members = set(self.fleet.members(check))
        whole = merge(parts, "set", check)
        if len(parts) == 1 and parts[0].rule and not members.issuperset(whole.hosts):
            return groups  # something larger, of which the members are only a part
        findings = tuple(sorted(whole.findings, key=order))
        hosts = tuple(sorted(members.intersection(whole.hosts)))
        return [*without(groups, parts), replace(whole, findings=findings, hosts=hosts)]

    def _leads_to_failure(self, group: FindingGroup, check: str) -> bool:
        return any(symptom.finding.check == check and symptom.finding.status == "fail" for symptom in self._symptoms_of(group))

    def _symptoms_of(self, group: FindingGroup) -> tuple[Symptom, ...]:
        nodes = tuple(self.root_nodes[id(root)] for root in group.findings)
        if nodes not in self._symptom_cache:
            steps = self.graph.reach(nodes)
            self._symptom_cache[nodes] = tuple(Symptom(self.nodes[effect.node], effect.edge.cause, effect.edge.because) for effect in steps)
        return self._symptom_cache[nodes]

    def _suspects_of(self, group: FindingGroup) -> list[PossibleCause]:
        """Unevaluated findings that could explain the group. Empty if any of its roots is certain.

        Those that explain the most come first. Any that only explains a subset of another's roots is omitted.
        """
        by_id: dict[int, PossibleCause] = {}
        explained_roots: dict[int, set[int]] = {}
        for root in group.findings:
            if not self.suspects[id(root)]:
                return []
            for suspect in self.suspects[id(root)]:
                by_id[id(suspect.finding)] = suspect
                explained_roots.setdefault(id(suspect.finding), set()).add(id(root))
        root_sets = set(map(frozenset, explained_roots.values()))
        subsets = {roots for roots in root_sets if any(roots < other for other in root_sets)}
        widest = [suspect for key, suspect in by_id.items() if explained_roots[key] not in subsets]
        return sorted(widest, key=lambda suspect: (-len(explained_roots[id(suspect.finding)]), *order(suspect.finding)))

    # ---- causes

    def _ranked(self, groups: Sequence[FindingGroup]) -> tuple[Cause, ...]:
        return tuple(sorted(map(self._cause, groups), key=self._urgency))

    def _cause(self, group: FindingGroup) -> Cause:
        symptoms = self._symptoms_of(group)
        possible_causes = self._suspects_of(group)
        description = titles.description(group, self.traits, self.observers)
        if self.clue_ids.issuperset(map(id, group.findings)):
            description = t("title.clue", title=description)
        return Cause(
            description=description,
            findings=group.findings,
            symptoms=symptoms,
            certainty="possible" if possible_causes else self._certainty(group, symptoms),
            suspects=tuple(possible_causes),
            remedy=titles.remedy(group, self.traits),
            folded=group.rule,
            group=group.shared,
            unproven=all(self._is_unproven(root, symptoms) for root in group.findings),
        )

    def _certainty(self, group: FindingGroup, symptoms: Sequence[Symptom]) -> Certainty:
        if not group.located or any(self._is_inferred(root, symptoms) for root in group.findings):
            return "inferred"
        return "direct evidence"

    def _is_inferred(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        if self.suspects[id(root)] or root.check in self.effects:
            return True
        if root.check in self.confirmation_rules:
            return self._confirmation(root) != "direct evidence"
        return id(root) in self.clue_ids or self._is_unproven(root, symptoms)

    def _is_unproven(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        """Whether the cause is potentially harmful but has no observed effect."""
        return self.traits[root.check].predicted and not symptoms

    def _urgency(self, cause: Cause) -> tuple[object, ...]:
        """A sort key that puts the most urgent cause first."""
        findings = [*cause.findings, *(symptom.finding for symptom in cause.symptoms)]
        ports = set(chain.from_iterable(map(ports_of, findings)))
        impact = (1 + len(cause.symptoms)) * (1 + len(ports))
        return (
            cause.unproven or not cause.fails,
            cause.certainty == "possible",
            -impact,
            min(LAYERS.index(root.layer) for root in cause.findings),
            cause.certainty != "direct evidence",
            cause.description,
            order(cause.findings[0]),
        )
