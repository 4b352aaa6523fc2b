# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce a run's findings to the few causes that an operator must act on.

  1. who explains whom           graph.py, under the edges' joins and corroboration; a warning explains a failure where an edge says so;
                                 an unusual value (a clue) explains what is left
  2. who is a root               a failed finding that nothing explains; never one that was not judged, that is history,
                                 or that is a gate (edges.yml) which others do not confirm
  3. which roots are one fault   partitions.py, grouping.py
  4. what one shared object lost the roots that together took a quorum down are one cause
  5. what follows from each      everything that can be reached, nested under the cause with the edge that explains it;
                                 what has several causes is under each of them
  6. what may be a symptom       a root of which an explainer was not judged is possible, not certain: unevaluated.py; those that one
                                 unjudged thing would explain are one cause
  7. ranking                     fails before warns, certain before possible, then what explains most, then the lower layer, then
                                 what is surer

A waived finding is not shown as a cause. It still explains its symptoms, so that they don't become causes either. PRIVATE to the
collection.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ..model import LAYERS, Cause, Certainty, Finding, PossibleCause, Symptom
from ..texts import t
from . import titles
from .conditions import confirmation, observers
from .edges import Edges
from .fleet import Fleet, QuietOf, is_historic
from .graph import Graph, Step, failed, order
from .grouping import HALF, SEVERAL, FindingGroup, Labels, fold, fold_by_suspects
from .joins import ports_of
from .partitions import partitions
from .unevaluated import suspects

NOT_JUDGED = frozenset({"unknown", "error"})


@dataclass(frozen=True)
class RootCauses:
    """What naming found.

    causes       to be shown, the most urgent first; those whose roots only warn come last
    waived       causes that an operator waived, with what they explain
    unconfirmed  failures that are neither symptoms nor eligible as roots: a host that merely did not answer, history
    """

    causes: tuple[Cause, ...]
    waived: tuple[Cause, ...] = ()
    unconfirmed: tuple[Finding, ...] = ()


def name(findings: Iterable[Finding], edges: Edges, labels: Labels | None = None) -> list[Cause]:
    """The causes to show, the most urgent first.

    findings  all of a run, in any order: passed and unknown ones affect grouping and certainty
    edges     load_edges()
    labels    host → label → value, for what several hosts share (rack, kernel, role, …)
    """
    return list(find(findings, edges, labels).causes)


def find(findings: Iterable[Finding], edges: Edges, labels: Labels | None = None, quiet: QuietOf | None = None) -> RootCauses:
    """Like name(), but also returns waived and unconfirmed findings. For `quiet`, see Fleet."""
    return _Run(tuple(findings), edges, labels or {}, quiet).naming()


class _Run:
    """State shared by the steps of one analysis."""

    def __init__(self, findings: Sequence[Finding], edges: Edges, labels: Labels, quiet: QuietOf | None) -> None:
        self.edges, self.rules, self.labels = edges, edges.rules, labels
        self.fleet = Fleet(findings, self.rules.members, self.rules.hosts, labels, self.rules.served_by, quiet)
        self.seen = {check: observers(gate, self.fleet) for check, gate in self.rules.gates.items()}
        self.doubtful = [
            one for one in findings if (one.status in NOT_JUDGED and one.check not in self.rules.circumstantial) or self._closed(one)
        ]
        self.graph = Graph(failed(findings), edges, self.fleet, self._may_explain)
        self.nodes = self.graph.nodes
        self.partitions = partitions(self.fleet, self.rules, labels)
        numbers = {id(node): number for number, node in enumerate(self.nodes)} if self.partitions else {}
        for one in self.partitions:
            shown_by, effects = ([numbers[id(finding)] for finding in some] for some in (one.shown_by, one.effects))
            self.graph.add_fault(shown_by, effects, f"Nothing passes {one.name}.")
        cut_off = {id(finding) for one in self.partitions for finding in one.shown_by}
        unexplained = [number for number in self.graph.roots() if id(self.nodes[number]) not in cut_off]
        clues = self._clues() if unexplained else []
        self.clues = {id(clue) for clue in clues}
        self.graph.add_clues(clues, unexplained, edges, self.fleet)

    def _clues(self) -> list[Finding]:
        """Unusual values, as warnings. A value is no clue if half of the fleet has it, or if it does no harm on another host."""
        found = []
        troubled = {host for node in self.nodes for host in self.fleet.centres(node)}
        for check in self.rules.circumstantial:
            unusual = [one for one in self.fleet.of_check(check, quiet=False) if one.status == "info" and not one.waiver]
            harmless = {one.message for one in unusual if one.subject.host not in troubled}
            if len({one.subject.host for one in unusual}) < max(SEVERAL, HALF * len(self.fleet.hosts)):
                found += [replace(one, status="warn") for one in unusual if one.subject.host not in troubled or one.message not in harmless]
        return sorted(found, key=order)

    def naming(self) -> RootCauses:
        numbers = {id(self.nodes[number]): number for number in self.graph.roots()}
        roots = [self.nodes[number] for number in sorted(numbers.values())]
        able = [root for root in roots if self._may_explain(root)]
        unable = tuple(root for root in roots if not self._may_explain(root))
        explainers = [finding for finding in self.nodes if self._may_explain(finding)]
        doubts = suspects(able, self.edges, self.doubtful, explainers, self.fleet)
        self.suspects = {id(root): found for root, found in zip(able, doubts, strict=True)}
        servers = frozenset(edge.effect for edge in self.edges if edge.join == "server")
        folds = self._cut_off(able)
        taken = {id(root) for one in folds for root in one.findings}
        folds += fold([root for root in able if id(root) not in taken], self.fleet, self.rules, self.labels, servers)
        waived = [one for one in folds if one.findings[0].waiver]
        shown = [one for one in folds if not one.findings[0].waiver]
        reached = {id(one): self.graph.reach(numbers[id(root)] for root in one.findings) for one in folds}
        for check in self.rules.sets:
            shown = self._gather(check, shown, reached, numbers)
        shown = fold_by_suspects(shown, self._suspects_of)
        reached.update({id(one): self.graph.reach(numbers[id(root)] for root in one.findings) for one in shown if one.rule == "suspect"})
        return RootCauses(causes=self._ranked(shown, reached), waived=self._ranked(waived, reached), unconfirmed=unable)

    def _cut_off(self, roots: Sequence[Finding]) -> list[FindingGroup]:
        """One group per partition. No single unevaluated finding could explain a whole partition."""
        able = {id(root) for root in roots}
        groups = []
        for one in self.partitions:
            findings = tuple(finding for finding in one.shown_by if id(finding) in able)
            if findings:
                groups.append(FindingGroup(findings, "partition", one.name, tuple(sorted(one.hosts))))
                self.suspects.update((id(finding), []) for finding in findings)
        return groups

    def _suspects_of(self, one: FindingGroup) -> list[PossibleCause]:
        """Unevaluated findings that could explain the group. Empty if any of its roots is certain.

        Those that explain the most come first. Any that only explains a subset of another's roots is omitted.
        """
        each = [self.suspects[id(root)] for root in one.findings]
        if not all(each):
            return []
        covers: dict[int, set[int]] = {}
        for place, some in enumerate(each):
            for suspect in some:
                covers.setdefault(id(suspect.finding), set()).add(place)
        found = {id(suspect.finding): suspect for some in each for suspect in some}
        widest = list(dict.fromkeys(frozenset(places) for places in covers.values()))
        widest = [places for places in widest if not any(places < other for other in widest)]
        kept = [suspect for key, suspect in found.items() if covers[key] in widest]
        return sorted(kept, key=lambda suspect: (-len(covers[id(suspect.finding)]), *order(suspect.finding)))

    def _may_explain(self, finding: Finding) -> bool:
        return not is_historic(finding) and not self._closed(finding)

    def _closed(self, finding: Finding) -> bool:
        """Whether this is an unconfirmed failure of a gate check."""
        if finding.check not in self.rules.gates or finding.status not in ("fail", "warn"):
            return False
        return finding.status == "warn" or self._confirmed(finding) is None

    def _confirmed(self, finding: Finding) -> Certainty | None:
        return confirmation(self.rules.gates[finding.check], finding.subject.host, self.fleet, self.seen[finding.check])

    def _gather(
        self, check: str, folds: list[FindingGroup], reached: dict[int, list[Step]], numbers: Mapping[int, int]
    ) -> list[FindingGroup]:
        """Merge the roots that together broke a server group into one cause. This applies to a lost quorum, not a degraded one."""

        def takes_down(one: FindingGroup) -> bool:
            return any(self._is_lost(check, step) for step in reached[id(one)])

        parts = [one for one in folds if takes_down(one)]
        if not parts:
            return folds
        members = set(self.fleet.members(check))
        hosts = tuple(sorted({host for one in parts for host in one.hosts if host in members}))
        if len(parts) == 1 and parts[0].rule and not set(parts[0].hosts) <= members:
            return folds  # something larger, of which the members are only a part
        whole = FindingGroup(tuple(sorted((finding for one in parts for finding in one.findings), key=order)), "set", check, hosts)
        reached[id(whole)] = self.graph.reach(numbers[id(root)] for root in whole.findings)
        return [*(one for one in folds if one not in parts), whole]

    def _is_lost(self, check: str, step: Step) -> bool:
        return self.nodes[step.node].check == check and self.nodes[step.node].status == "fail"

    def _ranked(self, folds: Sequence[FindingGroup], reached: Mapping[int, Sequence[Step]]) -> tuple[Cause, ...]:
        causes = [self._cause(one, reached[id(one)]) for one in folds]
        return tuple(sorted(causes, key=self._urgency))

    def _cause(self, one: FindingGroup, steps: Sequence[Step]) -> Cause:
        symptoms = tuple(Symptom(self.nodes[step.node], step.edge.cause, step.edge.because) for step in steps)
        found = self._suspects_of(one)
        sure = one.located and not any(self.suspects[id(root)] or self._is_inferred(root, symptoms) for root in one.findings)
        title = titles.title(one, self.rules, self.seen)
        return Cause(
            title=t("title.clue", title=title) if all(id(root) in self.clues for root in one.findings) else title,
            findings=one.findings,
            symptoms=symptoms,
            certainty="possible" if found else "direct evidence" if sure else "inferred",
            suspects=tuple(found),
            remedy=titles.remedy(one),
            folded=one.rule,
            group=one.group,
        )

    def _is_inferred(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        if root.check in self.rules.gates:
            return self._confirmed(root) != "direct evidence"
        return id(root) in self.clues or self._unproven(root, symptoms)

    def _unproven(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        """Whether the cause is potentially harmful but has no observed effect."""
        proof = self.rules.candidates.get(root.check)
        return proof is not None and not symptoms and root.values.get(proof) is not True

    def _urgency(self, cause: Cause) -> tuple[object, ...]:
        fails = cause.fails and not all(self._unproven(root, cause.symptoms) for root in cause.findings)
        ports = {port for finding in (*cause.findings, *(one.finding for one in cause.symptoms)) for port in ports_of(finding)}
        return (
            not fails,
            cause.certainty == "possible",
            -(1 + len(cause.symptoms)) * (1 + len(ports)),
            min(LAYERS.index(root.layer) for root in cause.findings),
            cause.certainty != "direct evidence",
            cause.title,
            order(cause.findings[0]),
        )
