# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The findings of each role: read from the record, or evaluated now and kept there."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ....module_utils._host.facts import SUBSYSTEMS
from .. import causes, fleet
from ..checks import Check, evaluate_lazily
from ..checks.counting import Wanted, evaluate_counting
from ..model import QUIET, Cause, Finding, Quiet, Subject, crash_text
from ..record import findings as findings_file
from ..record.findings import CheckResults, ResultsBuilder
from ..record.record import Record, RecordError
from ..report.pictures import checks_drawn
from .facts import LoadedFacts
from .garbage import without_garbage_collection
from .host_facts import topology_of
from .out_of_service import with_excuses
from .rules import Rules, checks_of_trace, roles_of
from .second_look.review import Look, Review
from .server_names import directory_of

_FACTS_OF_EVERY_RULE = frozenset({"broken_nodes", "topology_coverage"})
_UNDECIDED = frozenset({"unknown", "error"})


def results_by_role(
    record: Record, roles: Sequence[str], rules: Rules, every: bool = False, prepared: Path | None = None
) -> dict[str, CheckResults]:
    """The results of these roles. every: with a finding for each subject that passed.

    If one of them is missing or outdated, all roles of the record are evaluated, so that the facts are built only once.
    """
    stored = _stored_results(record, roles, rules, every)
    if stored is not None:
        return stored
    all_roles = list(dict.fromkeys([*roles, *roles_of(record)]))
    review = begin_review(record, all_roles, rules, every, prepared)
    consider_looks(review, record, rules)
    results = keep_results(review, record, rules)
    return {role: results[role] for role in roles}


def begin_review(record: Record, roles: Sequence[str], rules: Rules, every: bool = False, prepared: Path | None = None) -> Review:
    """Evaluate these roles on the first answers, and find the suspicions."""
    return Review.begin(record, rules, _evaluate_roles(record, roles, rules, every, prepared))


@without_garbage_collection()
def consider_looks(review: Review, record: Record, rules: Rules) -> None:
    """Repeat the suspected checks on each look of the record that the review has not seen yet."""
    looks = record.looks()
    if not review.open or len(looks) == review.looks_taken:
        return
    facts = LoadedFacts(record, rules.checks)
    known_servers = directory_of(record)
    for number, look in enumerate(looks, start=1):
        facts = facts.after(look, rules.checks)
        if number <= review.looks_taken or not review.open:
            continue
        facts.topology.directory.add(known_servers.servers.values())
        outcomes = _evaluate_or_isolate(review.checks_to_repeat(rules), facts, rules)
        asked = {host for host in look.hosts() if look.failed_to_answer(host) or look.has_output(host, *SUBSYSTEMS["links"].commands)}
        review.consider(Look(facts.topology, outcomes, asked, facts.renewed))


def _evaluate_or_isolate(checks: Sequence[Check], facts: LoadedFacts, rules: Rules) -> list[Finding]:
    """The findings that are not quiet."""
    try:
        outcomes = list(_count_passes(checks, facts, rules, host_roles={}))
    except Exception:  # whatever it is, find out which check caused it
        outcomes = list(_evaluate_one_by_one(checks, facts, rules))
    return [outcome for outcome in outcomes if isinstance(outcome, Finding) and outcome.status not in QUIET]


def keep_results(review: Review, record: Record, rules: Rules) -> dict[str, CheckResults]:
    """Conclude the review, and keep its results in the record if that can be written."""
    results = with_excuses(review.conclude(record, rules), record, rules)
    with contextlib.suppress(RecordError):
        for role_results in results.values():
            findings_file.write(record, role_results, rules.stamp)
    return results


def results_for_trace(record: Record, roles: Sequence[str], rules: Rules) -> dict[str, CheckResults]:
    """By role, the stored results, or else those of a trace's checks alone. These are not kept, because another playbook needs all."""
    stored = _stored_results(record, roles, rules, every=False)
    if stored:
        return stored
    checks = checks_of_trace(rules.checks)
    # The trace has decoded the rules that its packets depend on. Unless something is broken, the other hundred thousand add nothing.
    if not topology_of(record).broken:
        checks = [check for check in checks if _FACTS_OF_EVERY_RULE.isdisjoint(_fleet_facts_read_by([check]))]
    rules = replace(rules, checks=checks)
    review = begin_review(record, roles, rules)
    consider_looks(review, record, rules)
    return with_excuses(review.conclude(record, rules), record, rules)


def checks_needing_quiet_subjects(statuses_by_check: Mapping[str, Collection[str]], rules: Rules) -> set[str]:
    """The checks whose quiet subjects matter for naming causes, given the statuses of each check's findings."""
    undecided = [check for check, statuses in statuses_by_check.items() if _UNDECIDED.intersection(statuses)]
    with_problems = {check for check, statuses in statuses_by_check.items() if set(statuses).difference(QUIET, _UNDECIDED)}
    edges = rules.edges
    # One probe that gets through shows that a host is not cut off.
    probes = edges.traits.shows_partition if with_problems.intersection(edges.traits.shows_partition) else ()
    return with_problems.union(rules.details.having("probes_peer"), probes, causes.checks_to_know(edges, undecided))


def certain_causes(checks: Sequence[Check], facts: LoadedFacts, rules: Rules) -> list[str]:
    """Titles of the conclusive causes. Only the conclusive checks are evaluated, and those that could explain them."""
    edges = rules.edges
    conclusive = edges.traits.conclusive
    needed = {edge.cause for edge in edges if edge.effect in conclusive}.union(conclusive)
    outcomes = _count_passes([check for check in checks if check.id in needed], facts, rules, host_roles={})
    findings = [outcome for outcome in outcomes if isinstance(outcome, Finding)]

    def is_certain(cause: Cause) -> bool:
        if any(rules.is_out_of_service(root.subject.host) for root in cause.findings):
            return False
        return cause.fails and cause.certainty == "direct evidence" and cause.findings[0].check in conclusive

    return [cause.title for cause in causes.find(findings, edges, {}).causes if is_certain(cause)]


def _stored_results(record: Record, roles: Sequence[str], rules: Rules, every: bool) -> dict[str, CheckResults] | None:
    """The results that are kept in the record; None unless all of them are up to date."""
    stored = {}
    for role in roles:
        results = findings_file.read(record, role, rules.stamp)
        if results is None or (every and not results.every):
            return None
        stored[role] = results
    return stored


@without_garbage_collection()
def _evaluate_roles(record: Record, roles: Sequence[str], rules: Rules, every: bool, prepared: Path | None) -> dict[str, CheckResults]:
    facts = LoadedFacts(record, rules.checks, prepared)
    overview = facts.overview(record)
    overview.save(record, rules)
    host_roles = overview.roles
    del overview  # memory is at its peak during the evaluation

    checks = rules.checks_of(*roles)
    checks_by_role = {role: rules.checks_of(role) for role in roles}
    try:
        outcomes = _evaluate_in_full(checks, facts, rules) if every else _count_passes(checks, facts, rules, host_roles)
        results = _file_by_role(outcomes, checks_by_role, rules, host_roles, facts.errors, every)
    except Exception:  # whatever it is, find out which check caused it
        outcomes = _evaluate_one_by_one(checks, facts, rules)
        results = _file_by_role(outcomes, checks_by_role, rules, host_roles, facts.errors, every=True)
    facts.hosts.clear()
    return results


def _count_passes(checks: Sequence[Check], facts: LoadedFacts, rules: Rules, host_roles: Mapping[str, str]) -> Iterator[Finding | Quiet]:
    """The usual way: findings for what did not pass, and counts for the rest."""
    drawn = checks_drawn(rules.details)

    def values_to_keep(check: str) -> frozenset[str]:
        return causes.values_to_know(rules.edges, check).union(drawn.get(check, ()))

    wanted = Wanted(host_roles, values_to_keep)
    lists = fleet.lists(facts.hosts, facts.topology, _fleet_facts_read_by(checks))
    return evaluate_counting(checks, facts.of_hosts, lists, rules.limits, rules.waivers, rules.today, wanted)


def _fleet_facts_read_by(checks: Sequence[Check]) -> set[str]:
    subjects = {name for check in checks if check.of_fleet for name in check.subjects[1:2]}
    return subjects.union(*(check.lists for check in checks))


def _evaluate_in_full(checks: Sequence[Check], facts: LoadedFacts, rules: Rules) -> Iterator[Finding]:
    """A finding for every subject."""
    return evaluate_lazily(checks, facts.of_hosts, facts.of_fleet, rules.limits, rules.waivers, today=rules.today)


def _evaluate_one_by_one(checks: Sequence[Check], facts: LoadedFacts, rules: Rules) -> Iterator[Finding]:
    """After a crash: evaluate each check alone, so that only the one that crashes is lost."""
    for check in checks:
        try:
            yield from list(_evaluate_in_full([check], facts, rules))
        except Exception as error:
            reason = f"the check crashed: {crash_text(error)}"
            yield Finding(check.id, Subject(check.naming.kind), "error", check.layer, check.asserts, reason=reason)


def _file_by_role(
    outcomes: Iterable[Finding | Quiet],
    checks_by_role: Mapping[str, Sequence[Check]],
    rules: Rules,
    host_roles: Mapping[str, str],
    tool_errors: list[str],
    every: bool,
) -> dict[str, CheckResults]:
    """Put each outcome into the results of its check's role."""
    builders: dict[str, ResultsBuilder] = {}
    builder_of_check: dict[str, ResultsBuilder] = {}
    for role, checks in checks_by_role.items():
        asserts = {check.id: check.asserts for check in checks}
        builders[role] = ResultsBuilder(CheckResults(role, asserts, every, tool_errors), host_roles)
        builder_of_check.update(dict.fromkeys(asserts, builders[role]))
    last_builder = list(builders.values())[-1]  # takes the findings without a check, such as expired waivers

    always_kept = _checks_with_subjects_always_kept(rules)
    for outcome in outcomes:
        builder = builder_of_check.get(outcome.check, last_builder)
        if isinstance(outcome, Finding):
            builder.add(outcome)
        elif outcome.check in always_kept or _causes_need_subjects(outcome.check, builder.results, rules):
            builder.add_quiet(outcome, outcome.tables)
        else:
            builder.add_quiet(outcome, ())
    return {role: builder.finish() for role, builder in builders.items()}


def _checks_with_subjects_always_kept(rules: Rules) -> Collection[str]:
    """The checks whose quiet subjects causes, functions or pictures need, even if all of them passed."""
    traits = rules.edges.traits
    for_causes = causes.checks_to_know(rules.edges, ()).union(*traits.ruled_out_by.values(), traits.shows_partition)
    return for_causes.union(checks_drawn(rules.details), rules.details.having("probes_peer"), rules.details.having("shows"))


def _causes_need_subjects(check: str, results: CheckResults, rules: Rules) -> bool:
    statuses = results.counts[check]
    if not statuses.keys() - QUIET:
        return False
    return check in checks_needing_quiet_subjects({check: statuses}, rules)
