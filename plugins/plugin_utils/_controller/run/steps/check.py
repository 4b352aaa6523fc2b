# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the checks, and summarise the findings of each layer, or of a role that is used alone."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...analysis import layers
from ...analysis.analysis import Analysis
from ...analysis.check_config import collection_checks
from ...checks import Check
from ...diagnosis.types import Diagnosis
from ...fleet import redundancy_groups
from ...model import Finding
from ...record.commands import with_labels
from ...record.findings import CheckResults
from ...report import check_list
from ...report.screen import screen
from ...texts import count, plain, t
from .. import selection
from ..jobs import LAYER_PLAYS, Step
from ..state import Invocation, RunState

_STATUSES_SHOWN = ("fail", "warn", "unknown", "error", "pass")


def show_layers(run: RunState) -> Iterator[Step]:
    """Store a line with each layer's result counts in the outcome, and let the layers' plays print them with -v."""
    for role, results in run.analysis.findings.by_role.items():
        if role != "connectivity" or run.invocation.tests_connectivity:
            run.outcome.layers[role] = _progress_line(results)
    yield LAYER_PLAYS


def show_role(run: RunState) -> None:
    """Print the result counts and causes of a role that is used alone, and store the data that decides which hosts fail."""
    analysis = run.analysis
    [(role, results)] = analysis.findings.by_role.items()
    if line := _progress_line(results):
        run.say(line)
    diagnosis = analysis.save_diagnosis()
    if diagnosis["causes"]:
        run.say("\n" + screen(diagnosis, run.invocation.width, run.invocation.is_coloured, is_verbose=run.invocation.is_verbose))
    run.outcome.tool_errors += diagnosis["tool_errors"]
    run.outcome.guard = _verdict_input(run, role, _causes_first(results.reported(), diagnosis))
    if "selection" in diagnosis:
        _report_selection(run, diagnosis)


def _report_selection(run: RunState, diagnosis: Diagnosis) -> None:
    """Print which checks midonet_checks has selected in a role, and pass those without a result on to the `verdict` task."""
    selected = diagnosis["selection"]
    gaps = diagnosis["verdict"]["not_checked"]
    run.outcome.guard["gaps"] = gaps
    run.note(t("selection.scope", patterns=", ".join(selected["checks"])))
    if selected["without_result"]:
        run.note(t("selection.without_result", checks=", ".join(selected["without_result"])))
    for gap in gaps:
        run.note(plain.plain(gap["text"]))


def list_checks(run: RunState) -> None:
    """Print a line for each selected check, or all details if there is only one."""
    invocation = run.invocation
    checks = selection.selected_checks(invocation, invocation.criteria)
    if len(checks) == 1:
        run.say(check_list.details(checks[0], invocation.criteria.limits, invocation.width, invocation.is_coloured))
    else:
        run.say(check_list.table(checks, invocation.width, invocation.is_coloured))
    run.outcome.result = {"checks": check_list.entries(checks)}
    run.outcome.fails = False


def _verdict_input(run: RunState, role: str, findings: Iterable[Finding]) -> dict[str, Any]:
    """Return the data from which the `verdict` task decides which hosts fail, for a role that is used alone.

    Besides the findings, it describes the role's redundant groups, such as the ZooKeeper servers, because a member may only be stopped if
    the others are healthy.
    """
    analysis = run.analysis
    record, check_config = analysis.record, analysis.config
    _note_checks_of_other_roles(run, check_config.checks, role)
    needed_for = {check.id: check.definition.report.needed_for for check in check_config.checks}
    groups = sorted(layers.REDUNDANT_GROUPS.intersection(layers.ROLES[role]))
    inclusion_hint = _inclusion_hint(run.invocation, record.hosts(), groups)
    entries = [_as_dict(finding, needed_for.get(finding.check, ()), inclusion_hint) for finding in findings if finding.status != "skipped"]

    collected = {group: record.hosts_in(group) for group in groups}
    left_out = {group: run.invocation.left_out(hosts, [group]) for group, hosts in collected.items() if hosts}
    unconfirmed = _unconfirmed_members(analysis, left_out)
    return {
        "findings": entries,
        "members": collected,
        "accept_incomplete": record.run.accept_incomplete,
        # The error message for each group that has members of unknown state.
        "unasked": {group: t("guard.uncollected", group=group, hosts=plain.hosts(hosts)) for group, hosts in unconfirmed.items()},
        # The members that must not be counted on, whether or not the run collected from them.
        "out_of_service": {
            group: list(filter(check_config.is_out_of_service, collected[group] + uncollected)) for group, uncollected in left_out.items()
        },
    }


def _unconfirmed_members(analysis: Analysis, left_out: Mapping[str, Sequence[str]]) -> dict[str, Sequence[str]]:
    """Return, by group, the hosts outside this run whose health the collected hosts cannot confirm.

    Groups without such hosts are omitted.

    Args:
        left_out: The inventory's hosts that the run did not collect from, by group.
    """
    if not left_out:
        return {}
    collected = analysis.facts.build_fleet_index()
    by_group = {group: redundancy_groups.unconfirmed_members(collected, group, hosts) for group, hosts in left_out.items()}
    return {group: hosts for group, hosts in by_group.items() if hosts}


def _note_checks_of_other_roles(run: RunState, checks: Iterable[Check], role: str) -> None:
    """Print a note for each custom check that belongs to another role, so that none is skipped silently."""
    built_in_ids = {check.id for check in collection_checks()}
    for check in checks:
        if check.id not in built_in_ids and check.role != role:
            run.note(t("guard.other_check", check=check.id, role=check.role))


def _causes_first(findings: Iterable[Finding], diagnosis: Diagnosis) -> list[Finding]:
    """Sort the findings by check, root causes first, because a failed host's message names only its first finding."""
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return sorted(findings, key=lambda finding: (finding.check not in causes, finding.check))


def _progress_line(results: CheckResults) -> str:
    """Format a role's name, host count and number of results per status as one line; "" if it has neither hosts nor results."""
    counts: Counter[str] = sum(map(Counter, results.counts.values()), Counter())
    phrases = ", ".join(t(f"progress.{status}", n=counts[status]) for status in _STATUSES_SHOWN if counts[status])
    if not phrases and not results.hosts:
        return ""
    host_count = count(results.hosts, "host") if results.hosts else ""
    return f"{results.role} {host_count:>{20 - len(results.role)}}  {phrases or t('progress.nothing')}"


def _inclusion_hint(invocation: Invocation, collected: Sequence[str], groups: Sequence[str]) -> str:
    """Return advice to add the uncollected hosts of these groups to the play or to --limit, or "" if no host is missing.

    If the groups are complete, the advice names any uncollected API hosts, which most roles need.
    """
    left_out = invocation.left_out(collected, groups) or invocation.left_out(collected, ["api"])
    if not left_out:
        return ""
    return t("guard.add_to_limit" if invocation.has_limit else "guard.add_to_play", hosts=plain.hosts(left_out))


def _as_dict(finding: Finding, needed_for: Sequence[str], inclusion_hint: str) -> dict[str, Any]:
    """Convert a finding to a dictionary for playbooks.

    Args:
        needed_for: The functions of the cloud that cannot be verified without this check. For a possible fault that was neither confirmed
            nor ruled out, it defaults to "connections".
        inclusion_hint: Advice to include more hosts, used as the fix if a needed result is unknown and has none of its own.
    """
    subject = finding.subject
    if finding.is_unsettled and not needed_for:
        needed_for = ["connections"]
    message = finding.message
    remedy = finding.remedy
    if finding.status in ("unknown", "error"):
        message = with_labels(finding.reason)
    if finding.status == "unknown" and needed_for:
        remedy = remedy or inclusion_hint
    return {
        "check": finding.check,
        "status": finding.status,
        "host": subject.host,
        "subject": str(subject),
        "message": message,
        "remedy": remedy,
        "reason": finding.reason,
        "needed_for": list(needed_for),
        "waived": finding.waiver is not None,
    }
