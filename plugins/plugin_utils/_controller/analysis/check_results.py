# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate each role's checks, and cache the results in the record."""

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
from .check_config import CheckConfig, roles_of, without_cloud_simulation
from .confirmation.rounds import Confirmation, ConfirmationRound
from .diagnosis_input import checks_needing_unreported_subjects, command_line, with_suppression
from .facts import HostOverview, LoadedFacts
from .gc_tuning import without_garbage_collection
from .history import checks_to_follow_up
from .host_facts import topology_of


def results_by_role(
    record: Record, roles: Sequence[str], check_config: CheckConfig, keep_all_subjects: bool = False
) -> dict[str, CheckResults]:
    """Return the check results of these roles, from the record's cache if it is up to date.

    Otherwise all the record's roles are evaluated and cached together, so that the facts are built only once.

    Args:
        keep_all_subjects: Keep each passed or skipped subject, instead of just counting them.
    """
    stored = _cached_results(record, roles, check_config, keep_all_subjects)
    if stored is not None:
        return stored
    all_roles = list(dict.fromkeys([*roles, *roles_of(record)]))
    facts = LoadedFacts(record)
    confirmation = begin_confirmation(facts, all_roles, check_config, keep_all_subjects)
    apply_new_rounds(confirmation, facts, check_config)
    results = finish_and_cache_results(confirmation, record, check_config)
    return {role: results[role] for role in roles}


def begin_confirmation(
    facts: LoadedFacts, roles: Sequence[str], check_config: CheckConfig, keep_all_subjects: bool = False
) -> Confirmation:
    """Evaluate these roles on the initially collected facts, and identify the findings that a further round must confirm.

    Args:
        keep_all_subjects: Keep each passed or skipped subject, instead of just counting them.
    """
    return Confirmation.begin(facts, check_config, _evaluate_roles(facts, roles, check_config, keep_all_subjects))


@without_garbage_collection()
def apply_new_rounds(confirmation: Confirmation, facts: LoadedFacts, check_config: CheckConfig) -> None:
    """Update `confirmation` with the record's confirmation rounds that it has not processed yet.

    For each new round, the checks with unconfirmed findings are evaluated again on the refreshed facts.

    Args:
        facts: The facts of the initial collection. Every round, old or new, is layered on top of them in order.
    """
    round_records = facts.record.confirmation_rounds()
    if len(round_records) == confirmation.rounds_done:
        return
    known_names = facts.topology.directory
    for number, round_record in enumerate(round_records, start=1):
        facts = facts.updated_by_round(round_record)
        if number <= confirmation.rounds_done:
            continue
        facts.topology.directory.add(known_names.vms.values())
        findings = findings_of(confirmation.checks_to_repeat(check_config, facts.topology), facts, check_config)
        # The hosts whose own state this round tried to collect. Output counts only if it includes the network links.
        collected = {
            host
            for host in round_record.hosts()
            if round_record.failed_to_respond(host) or round_record.has_output(host, *SUBSYSTEMS["links"].commands)
        }
        resampled_checks = {check for check, _subject in confirmation.resampling.inconclusive}
        passed = _passing_keys(resampled_checks, facts, check_config)
        confirmation.apply_round(ConfirmationRound(facts, findings, collected, passed, confirmation.vms))
        confirmation.plan_resampling(check_config)
        confirmation.tool_errors += facts.errors


def _passing_keys(check_ids: set[str], facts: LoadedFacts, check_config: CheckConfig) -> set[FindingKey]:
    """Evaluate the checks with these IDs, and return the keys of the findings that pass."""
    findings = evaluate(
        [check for check in check_config.checks if check.id in check_ids], facts.host_facts, facts.fleet_facts, check_config.thresholds
    )
    return {finding_key(finding) for finding in findings if finding.status == "pass"}


def findings_of(checks: Sequence[Check], facts: LoadedFacts, check_config: CheckConfig) -> list[Finding]:
    """Evaluate the checks, and return the findings that neither passed nor were skipped."""
    return evaluate(checks, facts.host_facts, facts.fleet_facts, check_config.thresholds, with_unreported=False)


def finish_and_cache_results(confirmation: Confirmation, record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """Finish the confirmation and return the final results by role, caching them in the record if it is writable."""
    results = _final_results(confirmation, record, check_config)
    for role, role_results in results.items():
        Cache(record, role, CheckResults, check_config.findings_key).write(role_results)
    return results


def results_for_trace(record: Record, roles: Sequence[str], check_config: CheckConfig) -> dict[str, CheckResults]:
    """Return the cached results by role, or else evaluate only the checks that a trace needs.

    Such partial results are not cached, because other playbooks need every check.
    """
    stored = _cached_results(record, roles, check_config, keep_all_subjects=False)
    if stored:
        return stored
    # The trace has already decoded the rules on its path. Decoding the rest, perhaps a hundred thousand, is worthwhile only if a
    # malformed object has turned up.
    if topology_of(record).broken:
        check_config = replace(check_config, checks=without_cloud_simulation(check_config.checks))
    else:
        check_config = check_config.without_slow_checks()
    facts = LoadedFacts(record)
    confirmation = begin_confirmation(facts, roles, check_config)
    apply_new_rounds(confirmation, facts, check_config)
    return _final_results(confirmation, record, check_config)


def _final_results(confirmation: Confirmation, record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """Finish the confirmation, apply waivers and maintenance, and return the results by role.

    The commands in remedies are adapted to use the run's login options, and to work on hosts whose services run in containers.
    """
    by_role = with_suppression(confirmation.concluded(record, check_config).results_so_far(), record, check_config)
    container_hosts = {name: host for name, host in HostOverview.of(record, check_config).hosts.items() if host.containers}
    run_options = command_line(record)

    def with_adapted_remedy(finding: Finding) -> Finding:
        """Return the finding with its remedy adapted to the run's login options and to any containers on its host."""
        host = container_hosts.get(finding.subject.host)
        remedy = with_login(finding.remedy, run_options)
        if not remedy:
            return finding
        if host:
            remedy = remedy_for(host, remedy)
        return replace(finding, remedy=remedy)

    for results in by_role.values():
        results.findings = {check: list(map(with_adapted_remedy, findings)) for check, findings in results.findings.items()}
    return by_role


def _cached_results(
    record: Record, roles: Sequence[str], check_config: CheckConfig, keep_all_subjects: bool
) -> dict[str, CheckResults] | None:
    """Return the cached results by role, or None if any are missing or outdated.

    With `keep_all_subjects`, results are also rejected unless they list each passed or skipped subject.
    """
    stored = {}
    for role in roles:
        results = Cache(record, role, CheckResults, check_config.findings_key).read()
        if results is None or (keep_all_subjects and not results.every):
            return None
        stored[role] = results
    return stored


@without_garbage_collection()
def _evaluate_roles(
    facts: LoadedFacts, roles: Sequence[str], check_config: CheckConfig, keep_all_subjects: bool
) -> dict[str, CheckResults]:
    """Evaluate the checks of these roles and return the results by role, saving the host overview on the way.

    Earlier evaluations on the same facts are reused. A check that crashes produces an error finding. Checks behind an earlier run's causes
    (`followed_up`) keep their passed and skipped subjects, so that the diagnosis can report what was fixed.

    Args:
        keep_all_subjects: Keep each passed or skipped subject of every check, instead of just counting them.
    """
    facts.overview.save(facts.record, check_config)
    host_roles = facts.overview.roles
    evaluator = Evaluator(facts.host_facts, facts.fleet_facts, check_config.thresholds)
    followed_up = checks_to_follow_up(facts.record, facts.overview.zones)
    by_role = {}
    for role in roles:
        checks = check_config.checks_of(role)
        results = by_role[role] = CheckResults(role, {check.id: check.assertion for check in checks}, keep_all_subjects, facts.errors)
        hosts = set()
        for check in checks:
            try:
                evaluation = facts.evaluations.get(check.id) or evaluator.evaluate(check)
                facts.evaluations[check.id] = evaluation
                hosts |= _add_passed_and_skipped(results, check, evaluation, host_roles, check_config)
                if check.id in followed_up:
                    results.followed_up[check.id] = [
                        UnreportedSubject(verdict.subject(), verdict.status, verdict.reason, {}) for verdict in evaluation.unreported
                    ]
            except Exception as error:  # one broken check must not stop the others
                evaluation = Evaluation([crash_finding(check, "", error)], [])
            if evaluation.findings:
                results.findings[check.id] = evaluation.findings
            hosts |= {finding.subject.host for finding in evaluation.findings}
        results.hosts = len(hosts - {""})  # a fleet-wide subject has the host ""
    return by_role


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
    if results.every or _needs_unreported_subjects(check.id, evaluation.findings, check_config):
        value_names = None  # keep all values
        if not results.every:
            for_causes = causes.required_passing_values(check_config.edges, check.id)
            for_pictures = checks_drawn(check_config.details).get(check.id, ())
            value_names = for_causes.union(for_pictures)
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
