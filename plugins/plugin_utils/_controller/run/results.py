# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The findings of each role: read from the record, or evaluated now and kept there."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes
from ..checks import Check, Evaluator, evaluate
from ..checks.evaluate import Evaluation, crash_finding
from ..checks.waivers import with_waivers
from ..diagnosis.commands import with_login
from ..diagnosis.containers import remedy_for
from ..model import QUIET, Finding, QuietCount, Status
from ..record.derived import Derived
from ..record.findings import CheckResults, QuietSubject
from ..record.playbooks import RESTRICTED_OPTIONS
from ..record.record import Record
from ..report.pictures import checks_drawn
from .confirmation.review import Look, Review
from .facts import HostOverview, LoadedFacts
from .garbage import without_garbage_collection
from .host_facts import topology_of
from .out_of_service import with_excuses
from .rules import Rules, checks_of_trace, roles_of
from .server_names import directory_of

_UNDECIDED = frozenset({"unknown", "error"})


def results_by_role(record: Record, roles: Sequence[str], rules: Rules, every: bool = False) -> dict[str, CheckResults]:
    """The results of these roles. every: with a finding for each subject that passed.

    If one of them is missing or outdated, all roles of the record are evaluated, so that the facts are built only once.
    """
    stored = _stored_results(record, roles, rules, every)
    if stored is not None:
        return stored
    all_roles = list(dict.fromkeys([*roles, *roles_of(record)]))
    facts = LoadedFacts(record)
    review = begin_review(facts, all_roles, rules, every)
    consider_looks(review, facts, rules)
    results = keep_results(review, record, rules)
    return {role: results[role] for role in roles}


def begin_review(facts: LoadedFacts, roles: Sequence[str], rules: Rules, every: bool = False) -> Review:
    """Evaluate these roles on the first answers, and find the suspicions."""
    return Review.begin(facts.record, rules, _evaluate_roles(facts, roles, rules, every))


@without_garbage_collection()
def consider_looks(review: Review, facts: LoadedFacts, rules: Rules) -> None:
    """Repeat the suspected checks on each look of the record that the review has not seen yet."""
    looks = facts.record.looks()
    if not review.open or len(looks) == review.looks_taken:
        return
    known_servers = directory_of(facts.record)
    for number, look in enumerate(looks, start=1):
        facts = facts.after(look)
        if number <= review.looks_taken or not review.open:
            continue
        facts.topology.directory.add(known_servers.servers.values())
        outcomes = findings_of(review.checks_to_repeat(rules), facts, rules)
        asked = {host for host in look.hosts() if look.failed_to_answer(host) or look.has_output(host, *SUBSYSTEMS["links"].commands)}
        review.consider(Look(facts.topology, outcomes, asked, facts.renewed))
        review.tool_errors += facts.errors


def findings_of(checks: Sequence[Check], facts: LoadedFacts, rules: Rules) -> list[Finding]:
    """Evaluate the checks, and return the findings that neither passed nor were skipped."""
    return evaluate(checks, facts.of_hosts, facts.of_fleet, rules.limits, rules.waivers, today=rules.today, with_quiet=False)


def keep_results(review: Review, record: Record, rules: Rules) -> dict[str, CheckResults]:
    """Conclude the review, and keep its results in the record if that can be written."""
    results = _concluded(review, record, rules)
    for role, role_results in results.items():
        Derived(record, role, CheckResults, rules.stamp).write(role_results)
    return results


def results_for_trace(record: Record, roles: Sequence[str], rules: Rules) -> dict[str, CheckResults]:
    """By role, the stored results, or else those of a trace's checks alone. These are not kept, because another playbook needs all."""
    stored = _stored_results(record, roles, rules, every=False)
    if stored:
        return stored
    # The trace has decoded the rules that its packets depend on. Unless something is broken, the other hundred thousand add nothing.
    rules = replace(rules, checks=checks_of_trace(rules.checks)) if topology_of(record).broken else rules.without_slow_checks()
    facts = LoadedFacts(record)
    review = begin_review(facts, roles, rules)
    consider_looks(review, facts, rules)
    return _concluded(review, record, rules)


def _concluded(review: Review, record: Record, rules: Rules) -> dict[str, CheckResults]:
    """The final results, with remedies that have the run's login, and work on hosts whose services run in containers."""
    by_role = with_excuses(review.concluded(record, rules).results_so_far(), record, rules)
    hosts = {name: host for name, host in HostOverview.of(record, rules).hosts.items() if host.containers}
    given = command_line(record)

    def adapted(finding: Finding) -> Finding:
        host = hosts.get(finding.subject.host)
        remedy = with_login(finding.remedy, given)
        return replace(finding, remedy=remedy_for(host, remedy) if host else remedy) if remedy else finding

    for results in by_role.values():
        results.findings = {check: list(map(adapted, findings)) for check, findings in results.findings.items()}
    return by_role


def command_line(record: Record) -> dict[str, Any]:
    """How the run was started, without inventories that came inside the record: an inventory can be a program."""
    record_directory = record.path.resolve()

    def is_trusted(inventory: object) -> bool:
        if not isinstance(inventory, str) or not inventory.isprintable():
            return False
        return not Path(os.path.realpath(inventory)).is_relative_to(record_directory)

    given = {name: value for name, value in record.run.given.items() if name.removeprefix("midonet_") not in RESTRICTED_OPTIONS}
    if "record_dir" in record.run.judged_by:
        given["midonet_record_dir"] = record.run.judged_by["record_dir"]
    inventories = given.get("inventory")
    given["inventory"] = list(filter(is_trusted, inventories)) if isinstance(inventories, list) else []
    return given


def checks_needing_quiet_subjects(statuses_by_check: Mapping[str, Collection[str]], rules: Rules) -> set[str]:
    """The checks whose passed and skipped ("quiet") subjects matter for naming causes, given the statuses of each check's findings."""
    undecided = [check for check, statuses in statuses_by_check.items() if _UNDECIDED.intersection(statuses)]
    with_problems = {check for check, statuses in statuses_by_check.items() if set(statuses).difference(QUIET, _UNDECIDED)}
    edges = rules.edges
    # One probe that gets through shows that a host is not cut off.
    probing_checks = edges.traits.having("shows_partition")
    probes = probing_checks if with_problems.intersection(probing_checks) else ()
    return with_problems.union(rules.details.having("probes_peer"), probes, causes.checks_to_know(edges, undecided))


def _stored_results(record: Record, roles: Sequence[str], rules: Rules, every: bool) -> dict[str, CheckResults] | None:
    """The results that are kept in the record; None unless all of them are up to date."""
    stored = {}
    for role in roles:
        results = Derived(record, role, CheckResults, rules.stamp).read()
        if results is None or (every and not results.every):
            return None
        stored[role] = results
    return stored


@without_garbage_collection()
def _evaluate_roles(facts: LoadedFacts, roles: Sequence[str], rules: Rules, every: bool) -> dict[str, CheckResults]:
    facts.overview.save(facts.record, rules)
    host_roles = facts.overview.roles
    evaluator = Evaluator(facts.of_hosts, facts.of_fleet, rules.limits)
    findings: list[Finding] = []
    by_role = {}
    for role in roles:
        checks = rules.checks_of(role)
        results = by_role[role] = CheckResults(role, {check.id: check.asserts for check in checks}, every, facts.errors)
        hosts = set()
        for check in checks:
            try:
                evaluation = evaluator.evaluate(check)
                hosts |= _add_quiet(results, check, evaluation, host_roles, rules)
            except Exception as error:  # one broken check must not take the others along
                evaluation = Evaluation([crash_finding(check, "", error)], [])
            findings += evaluation.findings
            hosts |= {finding.subject.host for finding in evaluation.findings}
        results.hosts = len(hosts - {""})
    results_of_check = {check: results for results in by_role.values() for check in results.asserts}
    for finding in with_waivers(findings, rules.waivers, rules.today):
        # The last role takes the findings without a check, such as expired waivers.
        results = results_of_check.get(finding.check, by_role[roles[-1]])
        results.findings.setdefault(finding.check, []).append(finding)
    return by_role


def _add_quiet(results: CheckResults, check: Check, evaluation: Evaluation, host_roles: Mapping[str, str], rules: Rules) -> set[str]:
    """Count the subjects that passed or were skipped, and keep those that later steps need. Returns their hosts."""
    hosts = set()
    counts: Counter[tuple[str, Status, str]] = Counter()
    for verdict in evaluation.quiet:
        host = verdict.host
        hosts.add(host)
        counts[host_roles.get(host, "fleet"), verdict.status, verdict.reason] += 1
    results.quiet_counts += [QuietCount(check.id, check.layer, *key, number) for key, number in sorted(counts.items())]
    if results.every or _needs_quiet_subjects(check.id, evaluation.findings, rules):
        paths = None if results.every else causes.values_to_know(rules.edges, check.id).union(checks_drawn(rules.details).get(check.id, ()))
        results.quiet_subjects[check.id] = [
            QuietSubject(verdict.subject(), verdict.status, verdict.reason, verdict.values(paths)) for verdict in evaluation.quiet
        ]
    return hosts


def _needs_quiet_subjects(check: str, findings: Sequence[Finding], rules: Rules) -> bool:
    if check in rules.checks_with_quiet_subjects:
        return True
    return bool(findings) and check in checks_needing_quiet_subjects({check: {finding.status for finding in findings}}, rules)
