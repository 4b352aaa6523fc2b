# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which findings may only come from a change between two readings."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import chain
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ... import causes
from ...checks import Check
from ...diagnosis.entries import finding_key
from ...model import SERVERS, STATUSES, Finding
from ...record.findings import CheckResults
from ...record.record import Record
from ...topology.model import Topology
from ...topology.sources import neutron
from ..check_config import CheckConfig
from ..host_facts import topology_of

# Neutron makes some changes in several transactions, so a reading soon after one may show half of the change.
_SETTLED_S = 30
_OF_TOPOLOGY = ("object", "fleet")  # the kinds of subject that rest on one reading alone
_NEEDS_WATCH = "needs_watch"


class UnconfirmedProblem(Struct):
    """All findings about one topic: a port, an object of the topology or a pair of hosts."""

    findings: list[Finding]  # as last seen
    claims: dict[str, list[int]]  # what they say, each with the versions of the objects that it names
    constant: set[str]  # the claims that every look has shown
    hosts: set[str]  # whose answers they rest on
    blocker: Literal["changing", "unread", "unasked", "idle", "new", "overtaken"] = "unasked"  # why it is still open

    @property
    def kind(self) -> str:
        """The kind of its subjects, such as "port", "object" or "pair"."""
        return self.findings[0].subject.kind

    @property
    def needs_watch(self) -> bool:
        """Whether it is settled by watching its host, without the topology."""
        return any(map(needs_watch, self.findings))

    @property
    def fits_part(self) -> bool:
        """Tell whether a part of the topology can settle it: it is about one port, and does not rest on Neutron's lists."""
        commands = {source.command_id for finding in self.findings for source in finding.evidence}
        return self.kind == "port" and neutron.COMMAND not in commands

    @property
    def may_linger(self) -> bool:
        """Whether it is about flows that a healthy agent may have left to expire."""
        return any(finding.values.get("may_linger") for finding in self.findings)

    @property
    def is_gap(self) -> bool:
        """Whether it says that a part of the topology could not be read or verified."""
        return self.kind in _OF_TOPOLOGY and any(finding.is_doubt for finding in self.findings)


def is_sliced(record: Record) -> bool:
    return record.run.slices is not None


def server_hosts(record: Record) -> set[str]:
    return set(record.hosts_in(*SERVERS))


def compares_across_time(check: Check, record: Record) -> bool:
    """Whether a check compares data read at different times. Slices may be hours apart, so with them every cross-host check does."""
    return check.definition.rests_on is not None or (is_sliced(record) and check.reads_fleet)


def find_unconfirmed(
    record: Record, check_config: CheckConfig, results: Mapping[str, CheckResults], comparisons: Iterable[Finding]
) -> list[Finding]:
    """Those findings of comparing checks that need a second look. results: of all checks, by role."""
    topology = topology_of(record)
    is_consistent = is_consistent_snapshot(topology)
    declared = {check.id for check in check_config.checks if check.definition.rests_on is not None}
    servers = server_hosts(record)

    def may_be_race(finding: Finding) -> bool:
        subject = finding.subject
        if _NEEDS_WATCH in finding.values:
            return needs_watch(finding)
        if subject.kind == "pair":
            return is_sliced(record) or finding.status != "unknown"
        if finding.check not in declared:
            return subject.host not in servers and any(source.host in servers for source in finding.evidence)
        if subject.kind not in _OF_TOPOLOGY:
            return True
        return _may_have_torn_gaps(topology) if finding.is_doubt else not is_consistent

    unconfirmed = [finding for finding in filter(_needs_confirmation, comparisons) if may_be_race(finding)]
    return without_symptoms(unconfirmed, results, check_config)


def _needs_confirmation(finding: Finding) -> bool:
    """Whether it is or may be a problem. A migration that is only inferred from taps may be known to Nova as failed."""
    return is_problem(finding) or needs_watch(finding) or bool(finding.values.get("is_presumed"))


def needs_watch(finding: Finding) -> bool:
    return bool(finding.values.get(_NEEDS_WATCH))


def _may_have_torn_gaps(topology: Topology) -> bool:
    """Whether concurrent writes may explain the topology's gaps. A truncated reading, or one from the API, would have them again."""
    snapshot_info = topology.origin.reading
    if snapshot_info is None or snapshot_info.unread:
        return False
    return topology.overlaps_writes or bool(topology.changing)


def is_consistent_snapshot(topology: Topology) -> bool:
    """Whether the reading is consistent: nothing was written during it, or in the _QUIET_S seconds before."""
    ages_s = chain((change.age_s for change in topology.changes), topology.copy_ages_s.values())
    return not topology.overlaps_writes and not topology.changing and all(age_s >= _SETTLED_S for age_s in ages_s)


def without_symptoms(unconfirmed: list[Finding], results: Mapping[str, CheckResults], check_config: CheckConfig) -> list[Finding]:
    """Drop the findings that a definite failure explains, so that a dead agent is named without rechecking each of its ports."""
    if not unconfirmed:
        return []
    doubtful = set(map(finding_key, unconfirmed))

    def at_worst(finding: Finding) -> Finding:
        return replace(finding, status="fail") if finding.is_inconclusive and finding_key(finding) in doubtful else finding

    findings = chain.from_iterable(of_role.reported() for of_role in results.values())
    try:
        found = causes.find(map(at_worst, findings), check_config.edges)
    except Exception:  # the diagnosis will meet the same error and report it
        return unconfirmed
    explained = set()
    for cause in found.causes:
        if all(root.status == "fail" and finding_key(root) not in doubtful for root in cause.findings):
            explained |= {finding_key(symptom.finding) for symptom in cause.symptoms}
    return [finding for finding in unconfirmed if finding_key(finding) not in explained]


def is_problem(finding: Finding) -> bool:
    """Whether a finding fails, warns or is in doubt.

    An unknown pair of hosts counts too, because only counters sampled at the same time tell an idle tunnel from a dead one.
    """
    is_undecided_pair = finding.status == "unknown" and finding.subject.kind == "pair" and bool(finding.subject.peer)
    return finding.status in ("fail", "warn") or finding.is_doubt or is_undecided_pair


def problem_key_of(finding: Finding) -> str:
    """The key that groups findings into one suspicion. A port has the same key on every host, and a pair in both directions."""
    subject = finding.subject
    if subject.kind == "pair":
        return repr(sorted((subject.host, subject.peer)))
    if subject.kind in ("port", "object") and subject.key:
        return f"{subject.kind} {subject.key}"
    return repr((finding.check, subject))


def worst(findings: Iterable[Finding]) -> int:
    """The rank of the worst status among the findings; lower is worse."""
    return min(STATUSES.index(finding.status) for finding in findings)
