# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise the findings of each layer, or of a role that is used alone."""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

import msgspec

from ...analysis import layers
from ...analysis.analysis import Analysis
from ...analysis.check_config import collection_checks, with_stored_checks
from ...analysis.checked_hosts import checked_hosts
from ...analysis.findings import FindingIndex
from ...checks import Check
from ...diagnosis.entries import FindingKey, finding_key, findings_of
from ...diagnosis.hosts import only_suspects
from ...diagnosis.impact import hosts_at_fault
from ...fleet import redundancy_groups
from ...model import SUSPECTED, Finding, RedundancyGroup
from ...record.commands import with_labels
from ...record.diagnosis import Diagnosis, FindingEntry
from ...record.findings import CheckResults
from ...report.screen import screen
from ...run.jobs import LAYER_PLAYS, Step
from ...run.state import RunState
from ...run.variables import fleet_verdict
from ...texts import count, plain, sentence
from .guard import Gap, GuardInput, RoleFinding

_NO_RESULTS = "nothing to check"


def show_layers(run: RunState) -> Iterator[Step]:
    """Store each layer's result in the outcome, from which the layers' plays take their names. With -v, print it too."""
    analysis = run.analysis
    for role, results in analysis.findings.by_role.items():
        if role != "connectivity" or run.invocation.tests_connectivity:
            run.outcome.layers[role] = _result_of_layer(results, analysis.diagnosis)
            if run.invocation.is_verbose:
                _show_counts(run, results)
    yield LAYER_PLAYS


def show_role(run: RunState) -> None:
    """Print the result counts and causes of a role in the user's playbook, and store the data that decides which hosts fail."""
    analysis = run.analysis
    by_role = analysis.findings.by_role
    for results in by_role.values():
        _show_counts(run, results)
    diagnosis = analysis.save_diagnosis()
    if diagnosis["causes"]:
        run.say("\n" + screen(diagnosis, run.invocation.width, run.invocation.is_coloured, is_verbose=run.invocation.is_verbose))
    run.outcome.tool_errors += diagnosis["tool_errors"]
    _note_checks_of_other_roles(run, analysis.config.checks, by_role)
    if "selection" in diagnosis:
        _report_selection(run, diagnosis)
    run.outcome.guards = {role: msgspec.to_builtins(_guard_input(run, role, diagnosis)) for role in by_role}
    run.outcome.fleet_verdict = dict(fleet_verdict(analysis, diagnosis))


def _report_selection(run: RunState, diagnosis: Diagnosis) -> None:
    """Print which checks midonet_checks has selected in a role, and which of them have no result."""
    selected = diagnosis["selection"]
    run.note(f"only {', '.join(selected['checks'])}")
    if selected["without_result"]:
        run.note(f"no result from {', '.join(selected['without_result'])}")
    for gap in diagnosis["verdict"]["not_checked"]:
        run.note(plain.plain(gap["text"]))


def _guard_input(run: RunState, role: str, diagnosis: Diagnosis) -> GuardInput:
    """Return the data from which the `verdict` task decides which hosts fail in one layer."""
    analysis = run.analysis
    record, check_config = analysis.record, analysis.config
    needed_for = {check.id: check.definition.report.needed_for for check in check_config.checks}
    other_hosts = set(record.hosts()).difference(record.hosts_in(*layers.ROLES[role]))
    checks_of_layer = {check.id for check in collection_checks() if check.role == role}
    # The other hosts only supply evidence, so it is no finding of this role if they are down, or fail one of the operator's checks.
    reported = _findings_of_layer(analysis, role)
    relevant = [finding for finding in reported if finding.check in checks_of_layer or finding.subject.host not in other_hosts]
    findings = _causes_first(relevant, diagnosis)
    redundant_groups = sorted(layers.REDUNDANT_GROUPS.intersection(layers.ROLES[role]))
    members = {group: record.hosts_in(group) for group in redundant_groups}
    gaps = [*_gaps_of_groups(analysis, members), *_last_gateways(analysis.findings.overview.groups, members)]
    covered = set(map(finding_key, FindingIndex(analysis.findings, check_config).covered_unknowns(check_config)))
    topology_gap = analysis.findings.overview.topology_gap
    if topology_gap:
        gaps.append(
            Gap(
                text=(
                    f"The role cannot check this host: {topology_gap['text']}. To go ahead without it, set midonet_accept_incomplete=true."
                ),
                hosts=topology_gap["hosts"],
            )
        )
    if "selection" in diagnosis:
        gaps += [Gap(text=f"{gap['text']}.", hosts=gap["hosts"]) for gap in diagnosis["verdict"]["not_checked"] if gap != topology_gap]
    return GuardInput(
        findings=[_as_dict(finding, needed_for.get(finding.check, ()), covered) for finding in findings if finding.status != "skipped"],
        members=members,
        other_hosts=sorted(other_hosts),
        out_of_service=list(filter(check_config.is_out_of_service, record.hosts())),
        unchecked=_unchecked_hosts(run, role),
        gaps=gaps,
    )


def _findings_of_layer(analysis: Analysis, role: str) -> Iterator[Finding]:
    """Yield a layer's findings, with those that belong to no layer and that the run's first has taken, such as a silent host."""
    of_other_layers = {check.id for check in analysis.config.checks if check.role != role} - _checks_without_layer(analysis)
    for results in analysis.findings.by_role.values():
        yield from (finding for finding in results.reported() if finding.check not in of_other_layers)


def _checks_without_layer(analysis: Analysis) -> set[str]:
    checks, _edges = with_stored_checks(analysis.record.run.checks, str(analysis.record.path))
    return {check.id for check in checks if check.role not in layers.LAYERS}


def _gaps_of_groups(analysis: Analysis, members: Mapping[str, list[str]]) -> Iterator[Gap]:
    """Yield a gap for each redundancy group with members that the inventory lacks, and whose health the others cannot confirm."""
    if not members:
        return
    collected = analysis.facts.build_fleet_index()
    for group, hosts in members.items():
        unconfirmed = redundancy_groups.unconfirmed_members(collected, group)
        if hosts and unconfirmed:
            yield Gap(
                text=(
                    f"Not collected: {plain.hosts(unconfirmed)}. Nothing shows that the rest of the group {group} works. "
                    "Add them to the inventory's group. To go ahead without them, set midonet_accept_incomplete=true."
                ),
                hosts=hosts,
            )


def _last_gateways(groups: Iterable[RedundancyGroup], members: Mapping[str, list[str]]) -> Iterator[Gap]:
    """Yield a gap for each gateway that has partners, none of which is known to serve. A partner may be shut down without any failure."""
    lone = {group.serving[0]: group for group in groups if group.kind == "gateway" and len(group.serving) == 1 < len(group.members)}
    for host, group in lone.items():
        if host in members.get("gateway", ()):
            others = plain.hosts(set(group.members) - {host})
            yield Gap(
                text=f"{host} is the last working member of the group gateway: nothing shows that {others} would take over.",
                hosts=[host],
                concerns_group=False,
            )


def _unchecked_hosts(run: RunState, role: str) -> dict[str, str]:
    """Return the reason for each host of the run on which the role has not evaluated its layer."""
    analysis = run.analysis
    groups = layers.ROLES[role]
    in_groups = set(analysis.record.hosts_in(*groups))
    group_names = " or ".join(run.options.group_names[group] for group in groups)
    checked = checked_hosts(analysis, role)
    reasons = {}
    for host in analysis.facts.hosts:
        if host.name not in in_groups:
            reasons[host.name] = (
                f"The role {role} does not check {host.name}, because it is not in the group {group_names}. "
                "Take it out of the play's `hosts`, or use the role of one of its own layers."
            )
        elif host.name not in checked:
            reasons[host.name] = (
                f"No check of the role {role} has a result for {host.name}. "
                "Make sure that the host responds, and that midonet_checks and midonet_skip_evidence leave a check that applies to it."
            )
    return reasons


def _note_checks_of_other_roles(run: RunState, checks: Iterable[Check], roles: Container[str]) -> None:
    """Print a note for each custom check that belongs to another role, so that none is skipped silently."""
    built_in_ids = {check.id for check in collection_checks()}
    for check in checks:
        if check.id not in built_in_ids and check.role not in roles:
            run.note(f"{check.id} was not run: it belongs to the role {check.role}")


def _causes_first(findings: Iterable[Finding], diagnosis: Diagnosis) -> list[Finding]:
    """Sort the findings by check, root causes first, because a failed host's message names only its first finding."""
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return sorted(findings, key=lambda finding: (finding.check not in causes, finding.check))


def _show_counts(run: RunState, results: CheckResults) -> None:
    """Print a role's name, host count and number of results per status, unless it has neither hosts nor results."""
    counts = _counts_text(results)
    if counts or results.hosts:
        host_count = count(results.hosts, "host") if results.hosts else ""
        run.say(f"{results.role} {host_count:>{20 - len(results.role)}}  {counts or _NO_RESULTS}")


def _result_of_layer(results: CheckResults, diagnosis: Diagnosis) -> str:
    """Return a layer's hosts at fault, its counts, and the causes of its failures."""

    def is_of_layer(findings: Iterable[FindingEntry]) -> bool:
        return any(finding["check"] in results.findings and finding["status"] == "fail" for finding in findings)

    causes = diagnosis["causes"]
    own_causes = [cause for cause in causes if is_of_layer(cause["findings"])]
    at_fault = {host for cause in own_causes if not only_suspects(cause) for host in hosts_at_fault(cause)}
    suspect = {host for cause in own_causes for host in hosts_at_fault(cause)} - at_fault
    numbers = plain.listed([str(cause["number"]) for cause in causes if is_of_layer(findings_of(cause))])
    parts = (
        sentence(t"{plain.hosts(at_fault)} at fault", t""),
        sentence(t"{plain.hosts(suspect)} suspect", t""),
        _counts_text(results) or _NO_RESULTS,
        sentence(t"see cause {numbers}", t""),
    )
    return "; ".join(filter(None, parts))


def _counts_text(results: CheckResults) -> str:
    """Format the number of results per status; "" if there are none."""
    counts: Counter[str] = sum(map(Counter, results.counts.values()), Counter())
    by_status = {
        "fail": f"{counts['fail']:,} failed",
        "warn": sentence(t"{counts['warn']:warning}"),
        "unknown": f"{counts['unknown']:,} not checked",
        "error": sentence(t"{counts['error']:check} crashed"),
        "pass": f"{counts['pass']:,} passed",
    }
    return ", ".join(phrase for status, phrase in by_status.items() if counts[status])


def _as_dict(finding: Finding, needed_for: Sequence[str], covered: Container[FindingKey]) -> RoleFinding:
    """Convert a finding to a dictionary for playbooks.

    Args:
        needed_for: The functions of the cloud that cannot be verified without this check. For a possible fault that was neither confirmed
            nor ruled out, it defaults to "connections".
        covered: The findings without evidence for which another check stands in.
    """
    subject = finding.subject
    if finding.state in SUSPECTED and not needed_for and finding_key(finding) not in covered:
        needed_for = ["connections"]
    message = finding.message
    if finding.status in ("unknown", "error"):
        message = with_labels(finding.reason)
    return {
        "check": finding.check,
        "status": finding.status,
        "host": subject.host,
        "subject": str(subject),
        "message": message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "needed_for": list(needed_for),
        "commands": sorted({evidence.command_id for evidence in finding.evidence}),
        "waived": finding.waiver is not None,
    }
