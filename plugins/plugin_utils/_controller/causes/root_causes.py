# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce a run's findings to the few causes that an operator must act on.

1. Link the findings over the edges whose joins and conditions apply (graph.py). A warning explains a failure only if the edge allows it.
   Unusual values (clues) explain what is left, and a failing host explains the log messages about it.
2. Select the roots: the failures and warnings that nothing explains. Unevaluated, historic and unconfirmed findings are never roots.
3. Group the roots that are one fault (partitions.py, grouping.py, multipath.py).
4. Merge the roots that together broke a group of servers, such as a quorum, into one cause.
5. List the symptoms of each cause, with the edge that explains each. A symptom with several causes is listed under all of them.
6. Mark a cause as only possible if an unevaluated finding could explain it (unevaluated.py), and merge the causes that share one.
7. Rank the causes: failures before warnings, certain before possible, then by impact, lowest layer and strength of evidence.
   The remedy of a loss that is still a root begins with what is unusual on its hops (unusual_hops.py).
8. Attach the log messages (messages.py).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from ..model import LAYERS, Cause, Certainty, Finding, Message, PossibleCause, Symptom
from . import titles
from .conditions import confirm_host_down, find_witnesses
from .edges import Edges
from .finding_index import FAILED, FindingIndex, UnreportedLookup, is_historic
from .graph import Graph, finding_sort_key, sorted_failures
from .grouping import group_by_suspects, group_roots, is_widespread
from .groups import FindingGroup, findings_of, merge, without
from .joins import ports_of
from .labels import Labels
from .messages import by_message, failing_hosts, with_quotes
from .multipath import merge_scattered
from .partitions import find_partitions, isolated_hosts
from .unevaluated import find_suspects
from .unusual_hops import UnusualHops

NOT_EVALUATED = frozenset({"unknown", "error"})


class RootCauses(Struct, frozen=True):
    """The result of the root cause analysis.

    Attributes:
        causes: The causes to report, the most urgent first. Causes that only warn come last.
        unconfirmed: Failures that are neither symptoms nor eligible as roots: historic ones, and hosts that merely did not respond.
        unexplained: Recurring log messages that have no known effect and belong to no cause.
    """

    causes: tuple[Cause, ...]
    unconfirmed: tuple[Finding, ...] = ()
    unexplained: tuple[Message, ...] = ()


def find(
    findings: Iterable[Finding],
    edges: Edges,
    labels: Labels | None = None,
    unreported_of: UnreportedLookup | None = None,
    effect_checks: Collection[str] = (),
) -> RootCauses:
    """Find the root causes among the findings of a run.

    Args:
        findings: All findings, in any order. Passed and unknown ones affect grouping and certainty.
        edges: The result of read_edges().
        labels: {host: {label: value}}, used to find what failing hosts share, such as a rack, kernel or role.
        unreported_of: Loads the passed and skipped findings of a check that are not in `findings`.
        effect_checks: The IDs of the checks that show an effect, such as lost packets, but not its reason.
    """
    return _Analysis(tuple(findings), edges, labels or {}, unreported_of, effect_checks).root_causes()


def symptom_lookup(
    findings: Iterable[Finding], edges: Edges, labels: Labels, unreported_of: UnreportedLookup, effect_checks: Collection[str]
) -> Callable[[Iterable[Finding]], list[Finding]]:
    """Build the cause graph, and return a function that lists the direct and indirect symptoms of any of these findings.

    The arguments are the same as for find(). The function must be given the same Finding objects, not copies.
    """
    return _Analysis(tuple(findings), edges, labels, unreported_of, effect_checks).symptoms


class _Analysis:
    """State shared by the steps of one analysis. Findings cannot be hashed, so they are looked up by id()."""

    def __init__(
        self,
        findings: Sequence[Finding],
        edges: Edges,
        labels: Labels,
        unreported_of: UnreportedLookup | None,
        effect_checks: Collection[str],
    ) -> None:
        """Build the cause graph, and classify the findings that nothing explains. The arguments are the same as for find().

        Those findings are split into log messages without a known effect (`unexplained_log_findings`), historic or unconfirmed failures
        (`unconfirmed`), and `roots`. `suspects_by_root_id` holds the unevaluated findings that could explain each root.
        """
        self.edges = edges
        self.traits = edges.traits
        self.effect_checks = set(effect_checks).difference(self.traits.having("seen_directly"))
        self.index = FindingIndex(findings, self.traits, labels, unreported_of)
        self.confirmation_rules = self.traits.having("needs_confirmation")
        self.witnesses_by_check = {check: find_witnesses(rule, self.index) for check, rule in self.confirmation_rules.items()}
        self.graph = Graph(sorted_failures(findings), edges, self.index, self._may_explain)
        self.nodes = self.graph.nodes
        self.node_by_finding_id = {id(finding): node for node, finding in enumerate(self.nodes)}
        self._link_summaries()
        self.partitions = find_partitions(self.index)
        self._add_partitions()
        self.isolation_by_host = isolated_hosts(self.index)
        self._add_isolation()
        unusual_values = self._unusual_values()
        self.unusual_hops = UnusualHops(filter(self._may_explain, [*self.nodes, *unusual_values]), edges.lost_traffic)
        self.clue_ids = set(map(id, self._add_clues(unusual_values)))
        outage_checks = {*effect_checks, *self.confirmation_rules}.difference(self.traits.having("from_log"))
        self._link_messages_to_outages(outage_checks)

        self.node_by_root_id = {id(self.nodes[node]): node for node in self.graph.roots()}
        candidates = [self.nodes[node] for node in self.node_by_root_id.values()]
        self.unexplained_log_findings = list(filter(self._is_message_without_effect, candidates))
        candidates = without(candidates, self.unexplained_log_findings)
        self.roots = list(filter(self._may_explain, candidates))
        self.unconfirmed = without(candidates, self.roots)
        doubtful = filter(self._may_hide_cause, findings)
        explainers = filter(self._may_explain, self.nodes)
        self.suspects_by_root_id = find_suspects(self.roots, edges, doubtful, explainers, self.index)
        self._symptom_cache: dict[tuple[int, ...], tuple[Symptom, ...]] = {}

    def root_causes(self) -> RootCauses:
        """Group the root findings into causes, rank the causes, and attach log messages to them.

        Partitions and isolated hosts claim their roots first, and the other roots are grouped check by check. Groups are then merged if
        they share a bad network path, an outage such as a lost quorum, or a possible cause that was not evaluated.
        """
        client_checks = frozenset(edge.effect for edge in self.edges if edge.join == "server")
        groups = self._group_partitions()
        groups += self._group_isolated(without(self.roots, findings_of(groups)))
        other_roots = without(self.roots, findings_of(groups))
        groups += group_roots(other_roots, self.index, client_checks)
        merged_groups = merge_scattered(groups, self.index)
        for check in self.traits.having("outage"):
            merged_groups = self._merge_outage(check, merged_groups)
        merged_groups = group_by_suspects(merged_groups, self._suspects_of)
        return self._with_messages(self._ranked_causes(merged_groups))

    def symptoms(self, findings: Iterable[Finding]) -> list[Finding]:
        """Return all direct and indirect symptoms of these findings. Findings that are not in the cause graph are ignored."""
        nodes = [self.node_by_finding_id[id(finding)] for finding in findings if id(finding) in self.node_by_finding_id]
        return [self.nodes[symptom.node] for symptom in self.graph.symptoms_of(nodes)]

    def _with_messages(self, ranked_causes: Sequence[Cause]) -> RootCauses:
        """Build the result, with log messages attached to the causes. A message that a cause quotes no longer counts as unexplained."""
        log_findings = chain.from_iterable(self.index.of_check(check, with_unreported=False) for check in self.traits.having("from_log"))
        messages = by_message(log_findings)
        causes = with_quotes(ranked_causes, messages, self.edges, self.index)
        quoted: list[Finding] = []
        for cause in causes:
            quoted.extend(chain.from_iterable(cause.quotes))
        unexplained_messages = by_message(without(self.unexplained_log_findings, quoted))
        return RootCauses(causes, tuple(self.unconfirmed), tuple(unexplained_messages))

    # ---- the graph

    def _may_explain(self, finding: Finding) -> bool:
        """Return whether a finding may be the cause of others.

        It may not if it is based on old evidence, or if it reports an unresponsive host that other hosts do not confirm to be down.
        """
        return not is_historic(finding) and not self._is_unconfirmed(finding)

    def _is_message_without_effect(self, root: Finding) -> bool:
        """Return whether a root is only a warning from a log that explains no other finding, and so is not reported as a cause."""
        if not self.traits[root.check].from_log or root.status == "fail":
            return False
        node = self.node_by_root_id[id(root)]
        return not self.graph.groups_explained_by[node]

    def _may_hide_cause(self, finding: Finding) -> bool:
        """Return whether a finding might be a cause if more were known: it was not evaluated, or is an unconfirmed failure.

        An unevaluated `circumstantial` check does not count, because it would only have reported an unusual value.
        """
        if finding.status in NOT_EVALUATED:
            return not self.traits[finding.check].circumstantial
        return self._is_unconfirmed(finding)

    def _is_unconfirmed(self, finding: Finding) -> bool:
        """Return whether a finding about an unresponsive host lacks the confirmation from other hosts that its check requires.

        Only a failure can be confirmed, so a warning of such a check is always unconfirmed.
        """
        if finding.check not in self.confirmation_rules or finding.status not in FAILED:
            return False
        return finding.status == "warn" or self._host_down_certainty(finding) is None

    def _host_down_certainty(self, finding: Finding) -> Certainty | None:
        """Return how certain it is that the finding's unresponsive host is down, or None if other hosts do not confirm it."""
        rule = self.confirmation_rules[finding.check]
        return confirm_host_down(rule, finding.subject.host, self.index, self.witnesses_by_check[finding.check])

    def _link_summaries(self) -> None:
        """Make a finding that only sums up others a symptom, if findings that show a reason explain all of those."""
        effects = self.traits.having("effect").keys() - self.traits.having("seen_directly").keys()
        failures = [node for node in self.graph.roots() if self.nodes[node].status == "fail"]
        summaries = [node for node in self.graph.roots() if self.traits[self.nodes[node].check].sums_up]
        reasons = [node for node in failures if self.nodes[node].check not in effects and node not in summaries]
        for summary in summaries:
            summed_check = self.traits[self.nodes[summary].check].sums_up
            summed = self._symptom_nodes(summary, summed_check)
            shares = {reason: summed & self._symptom_nodes(reason, summed_check) for reason in reasons}
            if summed == set().union(*shares.values()):
                for reason in filter(shares.get, reasons):
                    self.graph.add_effects([reason], [summary], "The lost packets are those of its hosts.")

    def _symptom_nodes(self, node: int, check: str) -> set[int]:
        return {symptom.node for symptom in self.graph.symptoms_of([node]) if self.nodes[symptom.node].check == check}

    def _add_partitions(self) -> None:
        """Add each network partition to the graph, so that its clearest failures explain the other failures across its boundary."""
        for partition in self.partitions:
            shown_by = [self.node_by_finding_id[id(finding)] for finding in partition.shown_by]
            effects = [self.node_by_finding_id[id(finding)] for finding in partition.effects]
            self.graph.add_fault(shown_by, effects, f"Nothing passes {partition.name}.")

    def _add_isolation(self) -> None:
        """Let the lost probes of each host that is cut off explain the other unexplained network failures to and from that host."""
        dependents: dict[str, list[int]] = {}
        for node in self.graph.roots():
            for host in self._isolated_ends(self.nodes[node]):
                dependents.setdefault(host, []).append(node)
        for host, nodes in dependents.items():
            probes = [self.node_by_finding_id[id(probe)] for probe in self.isolation_by_host[host].shown_by]
            unexplained = [node for node in nodes if not self.graph.is_explained[node]]
            self.graph.add_effects(probes, unexplained, f"Nothing passes between {host} and the other hosts.")

    def _isolated_ends(self, finding: Finding) -> list[str]:
        """Return whichever of the finding's host and peer are cut off from the network. Empty if its check does not need the network."""
        if not self.traits[finding.check].needs_network:
            return []
        return [host for host in (finding.subject.host, finding.subject.peer) if host in self.isolation_by_host]

    def _link_messages_to_outages(self, outage_checks: Collection[str]) -> None:
        """Make each unexplained log message about a failing host a symptom of that host's first outage finding.

        Args:
            outage_checks: The IDs of the checks whose failure shows that a host is not working.
        """
        messages_by_host: dict[str, list[int]] = {}
        for node in self.graph.roots():
            if self.graph.groups_explained_by[node]:  # a message that explains other findings stays a root
                continue
            for host in self._hosts_behind_message(self.nodes[node]):
                messages_by_host.setdefault(host, []).append(node)
        if not messages_by_host:
            return
        for node, finding in enumerate(self.nodes):
            is_outage = finding.status == "fail" and finding.check in outage_checks and self._may_explain(finding)
            if not is_outage:
                continue
            for host in sorted(messages_by_host.keys() & failing_hosts(finding, self.index)):
                self.graph.add_effects([node], messages_by_host.pop(host), f"It is logged while {host} fails.")

    def _hosts_behind_message(self, finding: Finding) -> list[str]:
        """Return the hosts whose outage would explain a log message, or an empty list if the finding is not from a log.

        These are the host that the message mentions ("" if none) and, for a failure, the host that logged it.
        """
        if not self.traits[finding.check].from_log:
            return []
        other_host = finding.other_host
        return [finding.subject.host, other_host] if finding.status == "fail" else [other_host]

    def _add_clues(self, unusual_values: Sequence[Finding]) -> list[Finding]:
        """Add clues to the graph to explain the roots that are not part of a partition, and return the clues.

        A clue is an info finding about an unusual value, from a check with the trait `circumstantial`. It is added as a copy with the
        status warn, and only becomes a cause if it explains a root. A check gives none if half of the fleet has such findings.
        """
        in_partitions: set[int] = set()
        for partition in self.partitions:
            in_partitions.update(map(id, partition.shown_by))
        unexplained = [node for node in self.graph.roots() if id(self.nodes[node]) not in in_partitions]
        if not unexplained:
            return []
        widespread = set(filter(self._is_info_widespread, {finding.check for finding in unusual_values}))
        clues = [finding for finding in unusual_values if finding.check not in widespread]
        clues.sort(key=finding_sort_key)
        # Callers know only the original findings, so map those to the nodes that their copies are about to get.
        self.node_by_finding_id.update((id(clue), node) for node, clue in enumerate(clues, start=len(self.nodes)))
        clues = [replace(clue, status="warn") for clue in clues]
        self.graph.add_clues(clues, unexplained, self.edges)
        return clues

    def _unusual_values(self) -> list[Finding]:
        """Return the info findings of all `circumstantial` checks that could account for failures."""
        failing_hosts: set[str] = set()
        for finding in self.nodes:
            failing_hosts.update(self.index.blamed_hosts(finding))
        return [finding for check in self.traits.having("circumstantial") for finding in self._clues_of(check, failing_hosts)]

    def _is_info_widespread(self, check: str) -> bool:
        return is_widespread({finding.subject.host for finding in self._info_of(check)}, self.index)

    def _info_of(self, check: str) -> list[Finding]:
        return [finding for finding in self.index.of_check(check, with_unreported=False) if finding.status == "info"]

    def _clues_of(self, check: str, failing_hosts: set[str]) -> list[Finding]:
        """Return a check's info findings, except for a value on a failing host that a healthy host has too."""
        unusual = self._info_of(check)
        harmless_values = {self._unusual_value(finding) for finding in unusual if finding.subject.host not in failing_hosts}
        clues = []
        for finding in unusual:
            is_harmless_elsewhere = finding.subject.host in failing_hosts and self._unusual_value(finding) in harmless_values
            if not is_harmless_elsewhere:
                clues.append(finding)
        return clues

    def _unusual_value(self, finding: Finding) -> str:
        """Return, as text to compare, the values that the finding's check lists under `circumstantial`, or else its subject's name."""
        fields = self.traits[finding.check].circumstantial
        if isinstance(fields, bool):
            return finding.subject.name
        values = [finding.values.get(name) for name in fields]
        # Measured ratios are never exactly equal, so compare whole percents.
        return repr([round(value, 2) if isinstance(value, float) else value for value in values])

    # ---- groups of roots

    def _group_partitions(self) -> list[FindingGroup]:
        """Return one group for each network partition, with those of its clearest failures that nothing else explains, if any.

        This also clears their suspects (unevaluated findings that might explain them), because no single one could explain a whole
        partition.
        """
        root_ids = set(map(id, self.roots))
        groups = []
        for partition in self.partitions:
            roots = tuple(finding for finding in partition.shown_by if id(finding) in root_ids)
            if roots:
                groups.append(FindingGroup(roots, grouped_by="partition", in_common=partition.name, hosts=tuple(sorted(partition.hosts))))
            for root in roots:
                self.suspects_by_root_id[id(root)] = []
        return groups

    def _group_isolated(self, roots: Sequence[Finding]) -> list[FindingGroup]:
        """Group the root findings that involve a host that is cut off in both directions, with one group for each such host."""
        by_host: dict[str, list[Finding]] = {}
        for root in roots:
            ends = [host for host in self._isolated_ends(root) if self.isolation_by_host[host].both_ways]
            if ends:
                by_host.setdefault(ends[0], []).append(root)
        return [FindingGroup(tuple(findings), grouped_by="isolated", in_common=host, hosts=(host,)) for host, findings in by_host.items()]

    def _merge_outage(self, check: str, groups: list[FindingGroup]) -> list[FindingGroup]:
        """Merge the groups that together caused the outage of a set of servers, such as a lost quorum, and return all groups.

        Args:
            check: The ID of the check that reports the outage. It must have failed: a quorum that is only degraded merges nothing.
        """
        parts = [group for group in groups if self._leads_to_failure(group, check)]
        if not parts:
            return groups
        members = set(self.index.members(check))
        combined = merge(parts, grouped_by="set", in_common=check)
        is_already_grouped = len(parts) == 1 and (bool(parts[0].grouped_by) or len(parts[0].hosts) > 1)
        if is_already_grouped and not members.issuperset(combined.hosts):
            return groups  # one wider fault, which also affects other hosts, keeps its own title
        findings = tuple(sorted(combined.findings, key=finding_sort_key))
        hosts = tuple(sorted(members.intersection(combined.hosts)))
        return [*without(groups, parts), replace(combined, findings=findings, hosts=hosts)]

    def _leads_to_failure(self, group: FindingGroup, check: str) -> bool:
        """Return whether a failure of this check is among the group's symptoms."""
        return any(symptom.finding.check == check and symptom.finding.status == "fail" for symptom in self._symptoms_of(group))

    def _symptoms_of(self, group: FindingGroup) -> tuple[Symptom, ...]:
        """Return all direct and indirect symptoms of the group's root findings, nearest first."""
        nodes = tuple(self.node_by_root_id[id(root)] for root in group.findings)
        if nodes not in self._symptom_cache:
            effects = self.graph.symptoms_of(nodes)
            self._symptom_cache[nodes] = tuple(
                Symptom(self.nodes[effect.node], effect.edge.cause, effect.edge.because) for effect in effects
            )
        return self._symptom_cache[nodes]

    def _suspects_of(self, group: FindingGroup) -> list[PossibleCause]:
        """Return the unevaluated findings (suspects) that could explain a group's roots, starting with those that cover the most.

        The list is empty if any root has no suspect, because the group is then a cause in its own right. A suspect is omitted if another
        one covers the same roots and more.
        """
        by_id: dict[int, PossibleCause] = {}
        explained_roots: dict[int, set[int]] = {}
        for root in group.findings:
            if not self.suspects_by_root_id[id(root)]:
                return []
            for suspect in self.suspects_by_root_id[id(root)]:
                by_id[id(suspect.finding)] = suspect
                explained_roots.setdefault(id(suspect.finding), set()).add(id(root))
        root_sets = set(map(frozenset, explained_roots.values()))
        subsets = {roots for roots in root_sets if any(roots < other for other in root_sets)}
        widest = [suspect for key, suspect in by_id.items() if explained_roots[key] not in subsets]
        return sorted(widest, key=lambda suspect: (-len(explained_roots[id(suspect.finding)]), *finding_sort_key(suspect.finding)))

    # ---- causes

    def _ranked_causes(self, groups: Sequence[FindingGroup]) -> tuple[Cause, ...]:
        """Build a cause from each group, and sort the causes with the most urgent first."""
        return tuple(sorted(map(self._build_cause, groups), key=self._urgency_sort_key))

    def _build_cause(self, group: FindingGroup) -> Cause:
        """Build the Cause for a group of root findings, with its title, symptoms, certainty and remedy.

        The cause is only "possible" if an unevaluated finding could explain it. Its title gets a caveat if all of its roots are clues,
        which are unusual values that may be harmless.
        """
        symptoms = self._symptoms_of(group)
        possible_causes = self._suspects_of(group)
        description = titles.description(group, self.traits, self.witnesses_by_check)
        if self.clue_ids.issuperset(map(id, group.findings)):
            description = f"{description}; this is not conclusive by itself, but nothing else explains the symptoms"
        return Cause(
            description=description,
            findings=group.findings,
            symptoms=symptoms,
            certainty="possible" if possible_causes else self._certainty(group, symptoms),
            suspects=tuple(possible_causes),
            remedy=self.unusual_hops.remedy(group.findings, titles.remedy(group, self.traits)),
            grouped_by=group.grouped_by,
            group=group.in_common,
            unproven=all(self._is_unproven(root, symptoms) for root in group.findings),
        )

    def _certainty(self, group: FindingGroup, symptoms: Sequence[Symptom]) -> Certainty:
        """Return "direct evidence" if the group's findings show both the fault and its location directly, and otherwise "inferred"."""
        if not group.shows_location or any(self._is_inferred(root, symptoms) for root in group.findings):
            return "inferred"
        return "direct evidence"

    def _is_inferred(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        """Return whether a root finding is only indirect evidence of a fault.

        It is if an unevaluated finding could explain it, if it shows only an effect, if only other hosts' probes confirm that its host is
        down, if it is just an unusual value (a clue), or if it predicts harm that was not observed.
        """
        if self.suspects_by_root_id[id(root)] or root.check in self.effect_checks:
            return True
        if root.check in self.confirmation_rules:
            return self._host_down_certainty(root) != "direct evidence"
        return id(root) in self.clue_ids or self._is_unproven(root, symptoms)

    def _is_unproven(self, root: Finding, symptoms: Sequence[Symptom]) -> bool:
        """Return whether the root's check only predicts harm, and no symptom shows that the harm has occurred."""
        return self.traits[root.check].predicted and not symptoms

    def _urgency_sort_key(self, cause: Cause) -> tuple[object, ...]:
        """Return a sort key that puts the most urgent cause first.

        Failures come before warnings and mere predictions, and certain causes before possible ones. Ties go to the cause with more symptoms
        and virtual ports, then to the lower network layer, then to direct evidence.
        """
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
            finding_sort_key(cause.findings[0]),
        )
