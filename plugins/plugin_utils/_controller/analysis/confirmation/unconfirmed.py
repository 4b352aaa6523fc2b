# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Select the findings that may only result from a change between two reads, and therefore need confirmation."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ... import causes
from ...diagnosis.entries import finding_key
from ...model import IN_DOUBT, SAMPLE_HOSTS, SERVERS, STATUSES, SUSPECTED, Finding
from ...record.record import Record
from ...topology.model import Topology
from ...topology.sources import neutron
from ..check_config import CheckConfig
from .first_collection import FirstCollection
from .recent_writes import QUIET_PERIOD_S, RecentWrites

_TOPOLOGY_KINDS = ("object", "fleet", "expectation")  # the kinds of subject whose findings are based on the snapshot alone
_NEEDS_WATCH = "needs_watch"
_LEFTOVER = "leftover"


class UnconfirmedProblem(Struct):
    """The findings about one port, virtual object or pair of hosts that are waiting for confirmation.

    Attributes:
        findings: The findings as last seen.
        claims: The keys by which the findings are recognised in another round, each with the versions of the NSDB objects that it names.
        persistent_claims: The claims that every round has shown.
        hosts: The hosts whose output the findings are based on.
        why_open: Why the problem is still open: it keeps "changing", its evidence could not be read again ("unread"), no round has
            included its hosts ("unasked"), its traffic has stopped ("idle"), it is "new" in the latest round, or a change in progress
            explains it ("overtaken").
    """

    findings: list[Finding]
    claims: dict[str, list[int]]
    persistent_claims: set[str]
    hosts: set[str]
    why_open: Literal["changing", "unread", "unasked", "idle", "new", "overtaken"] = "unasked"

    @property
    def kind(self) -> str:
        """The kind of the findings' subjects, such as "port", "object" or "pair"."""
        return self.findings[0].subject.kind

    @property
    def needs_watch(self) -> bool:
        """Whether the problem is a possibly hung agent, which is settled by sampling its host repeatedly, without the topology."""
        return any(map(needs_watch, self.findings))

    @property
    def needs_counters(self) -> bool:
        """Whether a round must take two samples of the counters to show the problem again."""
        return self.kind == "pair" or self.needs_watch or any(finding.needs_counters for finding in self.findings)

    @property
    def is_leftover(self) -> bool:
        """Whether the problem is only a leftover port. Nova and the host agree on that, so there is no disagreement to confirm."""
        problems = list(filter(is_problem, self.findings))
        return bool(problems) and all(finding.is_leftover for finding in problems)

    @property
    def can_use_partial_snapshot(self) -> bool:
        """Whether a partial snapshot can settle the problem: it is about some ports, and its evidence does not include Neutron's lists."""
        commands = {source.command_id for finding in self.findings for source in finding.evidence}
        return bool(self.ports) and neutron.COMMAND not in commands

    @property
    def ports(self) -> set[str]:
        """The UUIDs of the ports that show the problem; empty unless it is about one port, or about an object that some VMs use."""
        if self.kind == "port":
            return {finding.subject.key for finding in self.findings}
        affected = [finding.affected_ports for finding in filter(is_problem, self.findings)]
        if self.kind != "object" or self.is_topology_gap or not all(affected):
            return set()
        senders = (finding.sender for finding in self.findings)
        return set(filter(None, senders)).union(*affected)

    @property
    def is_about_topology(self) -> bool:
        """Whether the problem rests on the snapshot alone."""
        return self.kind in _TOPOLOGY_KINDS

    @property
    def may_linger(self) -> bool:
        """Whether the problem is about outdated flows that a healthy agent may have left to expire."""
        return any(finding.may_linger for finding in self.findings)

    @property
    def is_topology_gap(self) -> bool:
        """Whether the problem is that part of the topology could not be read or verified."""
        return self.kind in _TOPOLOGY_KINDS and any(finding.state in IN_DOUBT for finding in self.findings)


def server_hosts(record: Record) -> set[str]:
    """Return the record's ZooKeeper, Cassandra and API hosts."""
    return set(record.hosts_in(*SERVERS))


def find_unconfirmed(first: FirstCollection) -> list[Finding]:
    """Return the findings that need a confirmation round, because a change during the run could have produced them.

    The symptoms of a definite failure need none.
    """
    topology, check_config = first.facts.topology, first.check_config
    is_consistent = is_consistent_snapshot(topology)
    recent_writes = RecentWrites.before(topology)
    declared_comparing_checks = {check.id for check in check_config.checks if check.definition.rests_on is not None}
    servers = server_hosts(first.record)

    def may_be_race(finding: Finding) -> bool:
        """Return whether the finding may be due to the timing of the collection, so that collecting again could change it."""
        subject = finding.subject
        is_about_hung_agent = _NEEDS_WATCH in finding.values
        if is_about_hung_agent:  # its check has already decided whether to sample again
            return needs_watch(finding)
        if subject.kind == "pair":
            # An undecided pair is only worth another round if its two hosts may have been sampled in different slices.
            return first.is_sliced or finding.status != "unknown"
        if finding.check not in declared_comparing_checks:
            # In a sliced run, the servers were collected earlier than the other hosts.
            return subject.host not in servers and any(source.host in servers for source in finding.evidence)
        if subject.kind not in _TOPOLOGY_KINDS:  # it compares a host's output with the snapshot
            return True
        return _writes_may_explain(finding, topology, is_consistent, recent_writes)

    comparisons = filter(first.is_comparison, first.findings)
    unconfirmed = [finding for finding in comparisons if _needs_confirmation(finding) and may_be_race(finding)]
    return without_symptoms(unconfirmed, first.findings, check_config)


def _needs_confirmation(finding: Finding) -> bool:
    """Return whether a finding is a problem or could turn out to be one.

    This includes a migration that is only inferred from taps (`is_presumed`), because Nova may know that it has failed.
    """
    if finding.is_leftover:
        return False
    return is_problem(finding) or needs_watch(finding) or finding.is_presumed


def needs_watch(finding: Finding) -> bool:
    """Return whether the finding is about an agent that must be sampled for longer to see if it is hung."""
    return finding.needs_watch


def needs_more_traffic(finding: Finding) -> bool:
    """Return whether the finding is a suspected loss of packets, which another sample of some hosts' flows could decide."""
    return finding.state in SUSPECTED and SAMPLE_HOSTS in finding.values


def _writes_may_explain(finding: Finding, topology: Topology, is_consistent: bool, recent_writes: RecentWrites | None) -> bool:
    """Return whether concurrent writes to NSDB may explain a finding about the topology. `recent_writes` is None without a log."""
    if finding.state in IN_DOUBT:  # part of the topology could not be read or verified
        return _writes_may_explain_gaps(topology)
    if recent_writes and recent_writes.changed_table_of(finding):  # agents write these in a quiet cloud too
        return True
    return not is_consistent and (recent_writes is None or recent_writes.may_affect(finding))


def _writes_may_explain_gaps(topology: Topology) -> bool:
    """Return whether concurrent writes to NSDB may explain the gaps in a snapshot, so that reading it again could close them.

    A snapshot that was truncated or came from the API would have the same gaps again.
    """
    snapshot_info = topology.origin.reading
    if snapshot_info is None or snapshot_info.unread:
        return False
    return topology.overlaps_writes or bool(topology.changing)


def is_consistent_snapshot(topology: Topology) -> bool:
    """Return whether nothing was written to NSDB while the snapshot was read, or in the QUIET_PERIOD_S seconds before."""
    ages_s = chain((change.age_s for change in topology.changes), topology.neutron_copy_ages_s.values())
    return not topology.overlaps_writes and not topology.changing and all(age_s >= QUIET_PERIOD_S for age_s in ages_s)


def without_symptoms(unconfirmed: list[Finding], findings: Iterable[Finding], check_config: CheckConfig) -> list[Finding]:
    """Return the unconfirmed findings that no definite failure among all `findings` explains.

    This way a dead agent is reported without checking each of its ports again.
    """
    if not unconfirmed:
        return []
    unconfirmed_keys = set(map(finding_key, unconfirmed))

    def assume_failure(finding: Finding) -> Finding:
        """Treat an inconclusive, unconfirmed finding as a failure, so that it can be matched to a cause."""
        is_assumed = needs_more_traffic(finding) and finding_key(finding) in unconfirmed_keys
        return replace(finding, status="fail") if is_assumed else finding

    try:
        analysis = causes.find(map(assume_failure, findings), check_config.edges)
    except Exception:  # the diagnosis will meet the same error and report it
        return unconfirmed
    explained = set()
    for cause in analysis.causes:
        if all(root.status == "fail" and finding_key(root) not in unconfirmed_keys for root in cause.findings):
            explained |= {finding_key(symptom.finding) for symptom in cause.symptoms}
    return [finding for finding in unconfirmed if finding_key(finding) not in explained]


def is_problem(finding: Finding) -> bool:
    """Return whether a finding is a failure or a warning, or its check explicitly left it in doubt.

    An unknown result for a pair of hosts counts too, because only counters sampled at the same time distinguish an idle tunnel from a dead
    one.
    """
    is_undecided_pair = finding.status == "unknown" and finding.subject.kind == "pair" and bool(finding.subject.peer)
    return finding.status in ("fail", "warn") or finding.state in IN_DOUBT or is_undecided_pair


def problem_key_of(finding: Finding) -> str:
    """Return the key that groups findings into one unconfirmed problem.

    A port has the same key on every host, and a pair of hosts has the same key in both directions.
    """
    subject = finding.subject
    if subject.kind == "pair":
        return repr(sorted((subject.host, subject.peer)))
    if subject.kind in ("port", "object") and subject.key:
        return f"{subject.kind} {subject.key}"
    return repr((finding.check, subject))


def worst_status_rank(findings: Iterable[Finding]) -> int:
    """Return the rank of the worst status among the findings, where lower is worse. There must be at least one finding."""
    return min(STATUSES.index(finding.status) for finding in findings)
