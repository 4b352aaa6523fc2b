# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather the findings and gaps from which a guard decides which hosts fail."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from ...analysis import layers
from ...analysis.analysis import Analysis
from ...analysis.check_config import collection_checks, with_stored_checks
from ...analysis.checked_hosts import checked_hosts
from ...analysis.findings import FindingIndex
from ...diagnosis.entries import FindingKey, finding_key
from ...fleet import redundancy_groups
from ...model import SUSPECTED, Finding, RedundancyGroup
from ...record.commands import with_labels
from ...record.diagnosis import Diagnosis
from ...run.state import RunState
from ...texts import plain
from .guard import Gap, GuardInput, RoleFinding


def guard_input(run: RunState, role: str, diagnosis: Diagnosis) -> GuardInput:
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
                text=f"{host} is the last working member of the group gateway: it is not confirmed that {others} would take over.",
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


def _causes_first(findings: Iterable[Finding], diagnosis: Diagnosis) -> list[Finding]:
    """Sort the findings by check, root causes first, because a failed host's message names only its first finding."""
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return sorted(findings, key=lambda finding: (finding.check not in causes, finding.check))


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
