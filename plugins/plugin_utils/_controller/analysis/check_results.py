# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the checks: on the first collection, and again after each confirmation round."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct

from ..checks import Check, Evaluator, evaluate
from ..checks.build_finding import crash_finding, finding_of
from ..checks.evaluate import Evaluation
from ..checks.expression import field_of
from ..checks.subject_result import SubjectResult
from ..diagnosis.entries import FindingKey, finding_key
from ..model import EVIDENCE_AGE, Finding, Status, UnreportedCount
from ..record.findings import CheckResults, UnreportedSubject
from .check_config import HOST_RESPONDED, CheckConfig, roles_of
from .facts import Facts
from .findings import checks_needing_unreported_subjects


class KeptSubjects(Struct, frozen=True):
    """Which passed and skipped subjects to keep individually, besides those that root causes and pictures need. The rest are counted.

    Attributes:
        all: Keep each of them, with all its values.
        followed_up: The IDs of the checks that found an earlier run's causes. Only a subject's own result shows that it was fixed.
    """

    all: bool
    followed_up: Collection[str]


def evaluate_checks(facts: Facts, check_config: CheckConfig, kept: KeptSubjects) -> dict[str, CheckResults]:
    """Evaluate the checks of the record's roles, and return the results by role.

    Earlier evaluations on the same facts are reused. A check that crashes produces an error finding.
    """
    host_roles = facts.overview.roles
    evaluator = Evaluator(facts.host_facts, facts.fleet_facts, check_config.thresholds)
    by_role = {}
    for role in roles_of(facts.record):
        checks = check_config.checks_of(role)
        results = by_role[role] = CheckResults(role, {check.id: check.assertion for check in checks}, kept.all, facts.errors)
        hosts = set()
        for check in checks:
            try:
                evaluation = facts.evaluations.get(check.id) or evaluator.evaluate(check)
                facts.evaluations[check.id] = evaluation
                hosts |= _add_passed_and_skipped(results, check, evaluation, host_roles, check_config)
                if check.id in kept.followed_up:
                    results.followed_up[check.id] = list(map(_for_follow_up, evaluation.unreported))
            except Exception as error:  # one broken check must not stop the others
                evaluation = Evaluation([crash_finding(check, "", error)], [])
            if evaluation.findings:
                results.findings[check.id] = evaluation.findings
            hosts |= {finding.subject.host for finding in evaluation.findings}
        results.hosts = len(hosts - {""})  # a fleet-wide subject has the host ""
    return by_role


def _for_follow_up(verdict: SubjectResult) -> UnreportedSubject:
    """Return a passed or skipped subject as evidence about an incident. A share of lost packets passes in vain if there were none."""
    sample = verdict.check.sample
    is_idle = verdict.check.definition.report.rate and sample is not None and verdict.count(sample.total) == 0
    return UnreportedSubject(verdict.subject(), verdict.status, verdict.reason, {}, verdict.has_no_subjects, bool(is_idle))


def _add_passed_and_skipped(
    results: CheckResults, check: Check, evaluation: Evaluation, host_roles: Mapping[str, str], check_config: CheckConfig
) -> set[str]:
    """Add a check's passed and skipped ("unreported" or "quiet") subjects to `results`, and return their hosts.

    They are always counted by host role, status and reason. They are also stored individually if `results.every` is set or later steps need
    them, in the latter case with only the values that are needed.
    """
    hosts = set()
    counts: Counter[tuple[str, Status, str]] = Counter()
    for verdict in evaluation.unreported:
        host = verdict.host
        hosts.add(host)
        counts[host_roles.get(host, "fleet"), verdict.status, verdict.reason] += 1
    results.quiet_counts += [UnreportedCount(check.id, check.layer, *key, number) for key, number in sorted(counts.items())]
    if check.definition.report.shows:
        ages = [field_of(verdict.frame.entry, EVIDENCE_AGE) for verdict in evaluation.unreported if verdict.status == "pass"]
        if ages and None not in ages:
            results.evidence_ages_s[check.id] = min(ages)
    if results.every or _needs_unreported_subjects(check.id, evaluation.findings, check_config):
        value_names = None if results.every else check_config.values_of_unreported_subjects(check.id)  # None keeps all
        results.quiet_subjects[check.id] = [
            UnreportedSubject(verdict.subject(), verdict.status, verdict.reason, verdict.values(value_names))
            for verdict in evaluation.unreported
        ]
    return hosts


def _needs_unreported_subjects(check: str, findings: Sequence[Finding], check_config: CheckConfig) -> bool:
    """Return whether later steps need a check's passed and skipped subjects, either always or because of these findings."""
    if check in check_config.checks_with_unreported_subjects:
        return True
    if not findings:
        return False
    statuses = {finding.status for finding in findings}
    return check in checks_needing_unreported_subjects({check: statuses}, check_config)


def passing_keys(check_id: str, facts: Facts, check_config: CheckConfig) -> set[FindingKey]:
    """Evaluate one check, and return the keys of the findings that pass. Evidence from traffic needs new packets for that."""
    evaluator = Evaluator(facts.host_facts, facts.fleet_facts, check_config.thresholds)
    verdicts = (verdict for check in check_config.checks if check.id == check_id for verdict in evaluator.evaluate(check).unreported)
    return {finding_key(finding_of(verdict)) for verdict in verdicts if verdict.status == "pass" and not _lacks_new_traffic(verdict)}


def _lacks_new_traffic(verdict: SubjectResult) -> bool:
    """Return whether a verdict rests on a sample without packets, or on connections from before the collection."""
    sample = verdict.check.sample
    is_empty = sample is not None and not verdict.count(sample.total)
    return is_empty or bool(field_of(verdict.frame.entry, EVIDENCE_AGE))


def statuses_by_host(facts: Facts, check_config: CheckConfig, role: str) -> defaultdict[str, set[Status]]:
    """Evaluate a role's checks, and return the statuses of each host's subjects. Those of the whole fleet are under "".

    The check that a host responded is left out, because it shows nothing about the role's layer.
    """
    evaluator = Evaluator(facts.host_facts, facts.fleet_facts, check_config.thresholds)
    checks = [check for check in check_config.checks_of(role) if check.id != HOST_RESPONDED]
    statuses: defaultdict[str, set[Status]] = defaultdict(set)
    for evaluation in map(evaluator.evaluate, checks):
        for finding in evaluation.findings:
            statuses[finding.subject.host].add(finding.status)
        for verdict in evaluation.unreported:
            statuses[verdict.host].add(verdict.status)
    return statuses


def findings_of(checks: Sequence[Check], facts: Facts, check_config: CheckConfig) -> list[Finding]:
    """Evaluate the checks, and return the findings that neither passed nor were skipped."""
    return evaluate(checks, facts.host_facts, facts.fleet_facts, check_config.thresholds, with_unreported=False)
