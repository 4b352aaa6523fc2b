# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather everything that goes into a diagnosis: findings, their causes, the hosts, and how the run was started."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import chain

from ..diagnosis.commands import format_run_options
from ..diagnosis.entries import finding_key
from ..diagnosis.impact import Impact
from ..diagnosis.inputs import DiagnosisInput
from ..diagnosis.verdict import times
from ..model import WITHOUT_EVIDENCE, Finding
from ..record.record import ERROR_LOG, Record
from .check_config import CheckConfig, collection_checks, role_of, unneeded_commands
from .command_line import command_line
from .findings import FindingIndex, Findings, build_suppression
from .root_causes import Causes
from .scope import collection_time, commands_left_out, evidence_source, scope_of

# In the error log, each entry begins with this prefix, followed by the time and a one-line summary.
_ERROR_HEADER = "==== "


def gather_input(findings: Findings, causes: Causes, record: Record, check_config: CheckConfig) -> DiagnosisInput:
    """Bundle the findings and their causes with everything else that the diagnosis needs."""
    run = record.run
    overview = findings.overview
    responsive = overview.responsive
    unresponsive = overview.hosts.keys() - responsive.keys()
    results = FindingIndex(findings, check_config)
    suppression = build_suppression(findings, results, record, check_config)

    errors = [*_collection_errors(record), *results.tool_errors]
    errors += _not_yet_reported(overview.crashes, errors)
    errors += causes.errors

    entries = list(map(record.host, record.hosts()))
    covered = () if run.options.checks else results.covered_unknowns(check_config)  # a selected check needs a result of its own
    covered = chain(covered, _behind_spared_failures(results.findings, suppression.impact))
    unneeded = unneeded_commands(record)
    login, options = format_run_options(command_line(record), collection_checks()[-1].thresholds)
    return DiagnosisInput(
        run=run,
        hosts=list(overview.hosts.values()),
        findings=[*results.findings, *results.probes_towards(unresponsive)],
        counts=results.counts_by_layer(check_config),
        causes=causes.roots,
        impact=suppression.impact,
        waived_ports=suppression.waived_ports(results.findings),
        out_of_service=list(suppression.entries()),
        zones=overview.zones,
        waived_causes=causes.waived,
        unconfirmed=causes.unconfirmed,
        unexplained_messages=causes.unexplained,
        today=check_config.today,
        assertion_by_check=results.assertion_by_check,
        details=check_config.details,
        tool_errors=list(dict.fromkeys(errors)),
        unread=sorted({*record.problems, *overview.unread}),
        timeline=overview.timeline,
        changes=overview.changes,
        changes_source=overview.changes_source,
        stale_topology_note=overview.last_known,
        hosts_not_awaited=frozenset(host for host in unresponsive if run.is_interrupted and not record.failed_to_respond(host)),
        hosts_lacking_commands=[host.name for host in entries if host.name in responsive and not unneeded.issuperset(host.skipped)],
        passing_hosts_by_check={check: results.hosts_that_passed(check) for check in check_config.details.having("shows")},
        evidence_ages_s=results.evidence_ages_s,
        covered_unknowns={finding_key(finding) for finding in covered if finding.subject.host in responsive},
        role_by_needed_check=_needed_checks(check_config, suppression.impact),
        role_by_check={check.id: role_of(check) for check in check_config.checks},
        scope=scope_of(run, commands_left_out(record, entries)),
        source=evidence_source(run),
        topology_gap=overview.topology_gap,
        connection_options=login,
        playbook_options=options,
        selection_option=_selection_option(record),
        times={**times(run.started, run.finished), "collected": collection_time(run, entries)},
    )


def _behind_spared_failures(findings: Sequence[Finding], impact: Impact) -> list[Finding]:
    """Select the findings that lack evidence about a server or gateway which is down, and whose work the others have taken over."""

    def is_spared(finding: Finding) -> bool:
        host = finding.subject.host
        is_down = any(host in group.down for group in impact.service_groups(finding) or impact.redundancy_groups_of(host))
        return is_down and impact.can_do_without(finding)

    failing_hosts = {finding.subject.host for finding in findings if finding.status == "fail"}
    unchecked = (finding for finding in findings if finding.state in WITHOUT_EVIDENCE and finding.subject.host in failing_hosts)
    return list(filter(is_spared, unchecked))


def _selection_option(record: Record) -> str:
    """Return the option that repeats the run's midonet_checks, or "" if it had none or a later analysis has replaced it."""
    patterns = record.run.options.checks
    if not patterns or patterns != record.original_run.options.checks:
        return ""
    _login, option = format_run_options({"midonet_checks": ",".join(patterns)})
    return option


def _needed_checks(check_config: CheckConfig, impact: Impact) -> dict[str, str]:
    """Return {check ID: role} for the checks that a network function, such as DHCP or external connectivity, depends on.

    A service's checks are left out if its redundancy group has servers, but the cloud needs none of them to be up. A group's `kind` is
    the name of the Ansible role that checks it.
    """
    unused_services = {group.kind for group in impact.redundancy_groups if group.members and group.needed == 0}
    return {
        check.id: check.role for check in check_config.checks if check.definition.report.needed_for and check.role not in unused_services
    }


def _collection_errors(record: Record) -> list[str]:
    """Return the one-line summary of each internal error that was logged in the record during collection."""
    if ERROR_LOG not in record.files.names():
        return []
    errors = []
    for line in record.read_text(ERROR_LOG).splitlines():
        if line.startswith(_ERROR_HEADER):
            _time, _space, summary = line.removeprefix(_ERROR_HEADER).partition(" ")
            errors.append(summary)
    return errors


def _not_yet_reported(crashes: Iterable[str], errors: Sequence[str]) -> list[str]:
    """Return the crashes, each formatted as "PLACE: ERROR", for which no line in `errors` starts with the same place."""
    unreported = []
    for crash in crashes:
        place, _colon, _message = crash.partition(": ")
        if not any(error.startswith(place) for error in errors):
            unreported.append(crash)
    return unreported
