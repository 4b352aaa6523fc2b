# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The findings of each role: read from the record, or evaluated now and kept there."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes
from ..checks import Check, Evaluator, evaluate
from ..checks.evaluate import Evaluation, crash_finding
from ..diagnosis.commands import with_login
from ..diagnosis.containers import remedy_for
from ..diagnosis.entries import FindingKey, finding_key
from ..model import Finding, Status, UnreportedCount
from ..record.cache import Cache
from ..record.findings import CheckResults, UnreportedSubject
from ..record.record import Record
from ..report.pictures import checks_drawn
from .check_config import CheckConfig, checks_of_trace, roles_of
from .confirmation.rounds import Confirmation, ConfirmationRound
from .diagnosis_input import checks_needing_unreported_subjects, command_line, with_suppression
from .facts import HostOverview, LoadedFacts
from .gc_tuning import without_garbage_collection
from .history import checks_to_follow_up
from .host_facts import topology_of


def results_by_role(record: Record, roles: Sequence[str], check_config: CheckConfig, every: bool = False) -> dict[str, CheckResults]:
    """The results of these roles. every: with a finding for each subject that passed.

    If one of them is missing or outdated, all roles of the record are evaluated, so that the facts are built only once.
    """
    stored = _stored_results(record, roles, check_config, every)
    if stored is not None:
        return stored
    all_roles = list(dict.fromkeys([*roles, *roles_of(record)]))
    facts = LoadedFacts(record)
    confirmation = begin_confirmation(facts, all_roles, check_config, every)
    apply_new_rounds(confirmation, facts, check_config)
    results = keep_results(confirmation, record, check_config)
    return {role: results[role] for role in roles}


def begin_confirmation(facts: LoadedFacts, roles: Sequence[str], check_config: CheckConfig, every: bool = False) -> Confirmation:
    """Evaluate these roles on the first answers, and find the suspicions."""
    return Confirmation.begin(facts, check_config, _evaluate_roles(facts, roles, check_config, every))


@without_garbage_collection()
def apply_new_rounds(confirmation: Confirmation, facts: LoadedFacts, check_config: CheckConfig) -> None:
    """Evaluate each confirmation pass of the record that the review has not seen yet."""
    round_records = facts.record.confirmation_rounds()
    if len(round_records) == confirmation.rounds_done:
        return
    known_names = facts.topology.directory
    for number, round_record in enumerate(round_records, start=1):
        facts = facts.after(round_record)
        if number <= confirmation.rounds_done:
            continue
        facts.topology.directory.add(known_names.vms.values())
        outcomes = findings_of(confirmation.checks_to_repeat(check_config, facts.topology), facts, check_config)
        collected = {
            host
            for host in round_record.hosts()
            if round_record.failed_to_respond(host) or round_record.has_output(host, *SUBSYSTEMS["links"].commands)
        }
        passed = _passed({check for check, _subject in confirmation.resampling.open}, facts, check_config)
        confirmation.apply_round(ConfirmationRound(facts, outcomes, collected, passed, confirmation.vms))
        confirmation.plan_resampling(check_config)
        confirmation.tool_errors += facts.errors


def _passed(check_ids: set[str], facts: LoadedFacts, check_config: CheckConfig) -> set[FindingKey]:
    findings = evaluate(
        [check for check in check_config.checks if check.id in check_ids], facts.of_hosts, facts.of_fleet, check_config.thresholds
    )
    return {finding_key(finding) for finding in findings if finding.status == "pass"}


def findings_of(checks: Sequence[Check], facts: LoadedFacts, check_config: CheckConfig) -> list[Finding]:
    """Evaluate the checks, and return the findings that neither passed nor were skipped."""
    return evaluate(checks, facts.of_hosts, facts.of_fleet, check_config.thresholds, with_unreported=False)


def keep_results(confirmation: Confirmation, record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """Conclude the review, and keep its results in the record if that can be written."""
    results = _concluded(confirmation, record, check_config)
    for role, role_results in results.items():
        Cache(record, role, CheckResults, check_config.findings_key).write(role_results)
    return results


def results_for_trace(record: Record, roles: Sequence[str], check_config: CheckConfig) -> dict[str, CheckResults]:
    """By role, the stored results, or else those of a trace's checks alone. These are not kept, because another playbook needs all."""
    stored = _stored_results(record, roles, check_config, every=False)
    if stored:
        return stored
    # The trace has decoded the rules that its packets depend on. Unless something is broken, the other hundred thousand add nothing.
    check_config = (
        replace(check_config, checks=checks_of_trace(check_config.checks))
        if topology_of(record).broken
        else check_config.without_slow_checks()
    )
    facts = LoadedFacts(record)
    confirmation = begin_confirmation(facts, roles, check_config)
    apply_new_rounds(confirmation, facts, check_config)
    return _concluded(confirmation, record, check_config)


def _concluded(confirmation: Confirmation, record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """The final results, with remedies that have the run's login, and work on hosts whose services run in containers."""
    by_role = with_suppression(confirmation.concluded(record, check_config).results_so_far(), record, check_config)
    hosts = {name: host for name, host in HostOverview.of(record, check_config).hosts.items() if host.containers}
    given = command_line(record)

    def adapted(finding: Finding) -> Finding:
        host = hosts.get(finding.subject.host)
        remedy = with_login(finding.remedy, given)
        return replace(finding, remedy=remedy_for(host, remedy) if host else remedy) if remedy else finding

    for results in by_role.values():
        results.findings = {check: list(map(adapted, findings)) for check, findings in results.findings.items()}
    return by_role


def _stored_results(record: Record, roles: Sequence[str], check_config: CheckConfig, every: bool) -> dict[str, CheckResults] | None:
    """The results that are kept in the record; None unless all of them are up to date."""
    stored = {}
    for role in roles:
        results = Cache(record, role, CheckResults, check_config.findings_key).read()
        if results is None or (every and not results.every):
            return None
        stored[role] = results
    return stored


@without_garbage_collection()
def _evaluate_roles(facts: LoadedFacts, roles: Sequence[str], check_config: CheckConfig, every: bool) -> dict[str, CheckResults]:
    facts.overview.save(facts.record, check_config)
    host_roles = facts.overview.roles
    evaluator = Evaluator(facts.of_hosts, facts.of_fleet, check_config.thresholds)
    followed_up = checks_to_follow_up(facts.record, facts.overview.zones)
    by_role = {}
    for role in roles:
        checks = check_config.checks_of(role)
        results = by_role[role] = CheckResults(role, {check.id: check.asserts for check in checks}, every, facts.errors)
        hosts = set()
        for check in checks:
            try:
                evaluation = facts.evaluations[check.id] = facts.evaluations.get(check.id) or evaluator.evaluate(check)
                hosts |= _add_unreported(results, check, evaluation, host_roles, check_config)
                if check.id in followed_up:
                    results.followed_up[check.id] = [
                        UnreportedSubject(one.subject(), one.status, one.reason, {}) for one in evaluation.unreported
                    ]
            except Exception as error:  # one broken check must not take the others along
                evaluation = Evaluation([crash_finding(check, "", error)], [])
            if evaluation.findings:
                results.findings[check.id] = evaluation.findings
            hosts |= {finding.subject.host for finding in evaluation.findings}
        results.hosts = len(hosts - {""})
    return by_role


def _add_unreported(
    results: CheckResults, check: Check, evaluation: Evaluation, host_roles: Mapping[str, str], check_config: CheckConfig
) -> set[str]:
    """Count the subjects that passed or were skipped, and keep those that later steps need. Returns their hosts."""
    hosts = set()
    counts: Counter[tuple[str, Status, str]] = Counter()
    for verdict in evaluation.unreported:
        host = verdict.host
        hosts.add(host)
        counts[host_roles.get(host, "fleet"), verdict.status, verdict.reason] += 1
    results.quiet_counts += [UnreportedCount(check.id, check.layer, *key, number) for key, number in sorted(counts.items())]
    if results.every or _needs_unreported_subjects(check.id, evaluation.findings, check_config):
        paths = (
            None
            if results.every
            else causes.values_to_know(check_config.edges, check.id).union(checks_drawn(check_config.details).get(check.id, ()))
        )
        results.quiet_subjects[check.id] = [
            UnreportedSubject(verdict.subject(), verdict.status, verdict.reason, verdict.values(paths)) for verdict in evaluation.unreported
        ]
    return hosts


def _needs_unreported_subjects(check: str, findings: Sequence[Finding], check_config: CheckConfig) -> bool:
    if check in check_config.checks_with_unreported_subjects:
        return True
    return bool(findings) and check in checks_needing_unreported_subjects({check: {finding.status for finding in findings}}, check_config)
