# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather everything that goes into a diagnosis: findings, their causes, the hosts, and how the run was started."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from pathlib import Path
from typing import Any

from msgspec.structs import replace

from .. import causes
from ..diagnosis.commands import format_run_options
from ..diagnosis.impact import Impact
from ..diagnosis.inputs import DiagnosisInput
from ..diagnosis.suppression import Suppression
from ..diagnosis.verdict import scope, times
from ..model import UNREPORTED, Finding, Vm, crash_text
from ..record.findings import CheckResults, LatestState
from ..record.playbooks import RESTRICTED_OPTIONS
from ..record.record import ERROR_LOG, Record
from ..topology.model import group_by
from .check_config import CheckConfig, collection_checks, unneeded_commands
from .facts import HostOverview
from .firewall_diff import with_differences
from .vm_names import with_late_names

# In the error log, each entry begins with this, the time and a one-line summary.
_ERROR_HEADER = "==== "
_UNDECIDED = frozenset({"unknown", "error"})


class _AllResults:
    """The results of all roles as one."""

    def __init__(self, results: Collection[CheckResults], check_config: CheckConfig) -> None:
        self._results = results
        self.latest = next((role_results.latest for role_results in results), LatestState())
        self.findings: list[Finding] = []
        self.counts: dict[str, dict[str, int]] = {}
        self.asserts: dict[str, str] = {}
        self.tool_errors: list[str] = []
        for role_results in results:
            self.findings += role_results.reported()
            self.counts.update(role_results.counts)
            self.asserts.update(role_results.asserts)
            self.tool_errors += role_results.tool_errors
        self._with_unreported_subjects = checks_needing_unreported_subjects(self.counts, check_config)
        self._probing_checks = check_config.details.having("probes_peer")

    def unreported_of(self, check: str) -> Iterator[Finding]:
        """The findings of a check that passed or were skipped, if they matter for the causes."""
        if check in self._with_unreported_subjects:
            for role_results in self._results:
                yield from role_results.unreported_of(check)

    def sightings_of(self, hosts: Collection[str]) -> Iterator[Finding]:
        """The passed or skipped findings of other hosts that probed these hosts."""
        if not hosts:
            return
        for check in self._probing_checks:
            yield from (finding for finding in self.unreported_of(check) if finding.subject.peer in hosts)

    def hosts_that_passed(self, check: str) -> set[str]:
        """The hosts on which a check passed; "" stands for the fleet. A pair of hosts counts only if it passed in both directions."""
        passed = set(chain.from_iterable(role_results.passed_pairs(check) for role_results in self._results))
        return {host for host, peer in passed if not peer or (peer, host) in passed}

    def counts_by_layer(self, check_config: CheckConfig) -> dict[tuple[str, str], Mapping[str, int]]:
        layer_of = {check.id: check.layer for check in check_config.checks}
        layer_of.update((finding.check, finding.layer) for finding in self.findings)
        return {(layer_of[check], check): counts for check, counts in self.counts.items() if check in layer_of}


def latest_vms(record: Record, overview: HostOverview, latest: LatestState) -> list[Vm]:
    """Return every VM in its last known state."""
    by_port = {**{vm.port: vm for vm in overview.vms}, **latest.vms}
    return with_late_names(filter(None, by_port.values()), record)


def _suppression(record: Record, check_config: CheckConfig, overview: HostOverview, results: _AllResults) -> Suppression:
    impact = Impact(
        vms=latest_vms(record, overview, results.latest),
        groups=results.latest.groups or overview.groups,
        unknown_hosts=None if overview.unknown_hosts is None else set(overview.unknown_hosts),
        details=check_config.details,
        providers={function: None if hosts is None else set(hosts) for function, hosts in overview.providers.items()},
        failures=[finding for finding in results.findings if finding.status == "fail" and not finding.waiver],
        counts=results.counts,
        is_limited=record.run.is_limited,
    )
    planned = frozenset(filter(check_config.is_in_maintenance, overview.hosts))
    guarded = {host for host in planned if record.run.playbook.is_role and overview.hosts[host].responded}
    return Suppression(
        impact, check_config.waivers, check_config.today, overview.hosts, planned, guarded, check_config.edges.traits.having("effect")
    )


def with_suppression(by_role: dict[str, CheckResults], record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """Apply waivers and maintenance to the results themselves, so that reports, comparisons and guards all agree."""
    if not check_config.waivers and not check_config.maintenance:
        return by_role
    results = _AllResults(by_role.values(), check_config)
    overview = HostOverview.of(record, check_config)
    suppression = _suppression(record, check_config, overview, results)
    symptoms_of = causes.symptom_lookup(results.findings, check_config.edges, overview.labels, results.unreported_of, suppression.effects)
    by_check = group_by(suppression.apply(results.findings, symptoms_of), lambda finding: finding.check)
    for role_results in by_role.values():
        role_results.findings = {check: by_check.pop(check, []) for check in role_results.findings}
    *_others, last = by_role.values()
    last.findings.update(by_check)  # the notes about waivers belong to no check
    return by_role


def gather_input(record: Record, check_config: CheckConfig, by_role: Mapping[str, CheckResults]) -> DiagnosisInput:
    results = _AllResults(by_role.values(), check_config)
    overview = HostOverview.of(record, check_config)
    hosts = list(overview.hosts.values())
    responsive = {host.name: host.groups for host in hosts if host.responded}
    unresponsive = overview.hosts.keys() - responsive.keys()

    errors = [*_collection_errors(record), *results.tool_errors]
    errors += _not_yet_reported(overview.crashes, errors)
    effects = check_config.edges.traits.having("effect")
    try:
        roots = causes.find(map(_skipped_if_waived, results.findings), check_config.edges, overview.labels, results.unreported_of, effects)
        waived = causes.find([finding for finding in results.findings if finding.waiver], check_config.edges)
    except Exception as error:  # then each failure stands for itself
        roots = waived = causes.RootCauses(())
        errors.append(f"naming the causes: {crash_text(error)}")
    try:
        root_causes = with_differences(record, responsive, roots.causes, effects)
    except Exception as error:  # the causes hold without them
        root_causes = roots.causes
        errors.append(f"comparing hosts: {crash_text(error)}")

    run = record.run
    suppression = _suppression(record, check_config, overview, results)
    unneeded = unneeded_commands(record)
    login, options = format_run_options(command_line(record), collection_checks()[-1].thresholds)
    return DiagnosisInput(
        run=run,
        hosts=hosts,
        findings=[*results.findings, *results.sightings_of(unresponsive)],
        counts=results.counts_by_layer(check_config),
        causes=root_causes,
        impact=suppression.impact,
        waived_ports=suppression.waived_ports(results.findings),
        out_of_service=list(suppression.entries()),
        zones=overview.zones,
        waived=waived.causes,
        unconfirmed=roots.unconfirmed,
        unexplained=roots.unexplained,
        today=check_config.today,
        asserts=results.asserts,
        details=check_config.details,
        tool_errors=list(dict.fromkeys(errors)),
        unread=sorted({*record.problems, *overview.unread}),
        timeline=overview.timeline,
        changes=overview.changes,
        changes_source=overview.changes_source,
        last_known=overview.last_known,
        cut_off=frozenset(host for host in unresponsive if run.is_interrupted and not record.failed_to_respond(host)),
        lacks_layers=[host for host in responsive if not unneeded.issuperset(record.host(host).skipped)],
        passed_on={check: results.hosts_that_passed(check) for check in check_config.details.having("shows")},
        needed=_needed_checks(check_config, suppression.impact),
        scope=scope(run),
        login=login,
        options=options,
        times=times(run.started, run.finished),
    )


def _needed_checks(check_config: CheckConfig, impact: Impact) -> dict[str, str]:
    """Return the role of each check that a function needs, leaving out the services that this cloud can do without."""
    unused_services = {group.kind for group in impact.groups if group.members and group.needed == 0}
    return {
        check.id: check.role for check in check_config.checks if check.definition.report.needed_for and check.role not in unused_services
    }


def _skipped_if_waived(finding: Finding) -> Finding:
    return replace(finding, status="skipped") if finding.waiver else finding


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


def checks_needing_unreported_subjects(statuses_by_check: Mapping[str, Collection[str]], check_config: CheckConfig) -> set[str]:
    """The checks whose passed and skipped ("quiet") subjects matter for naming causes, given the statuses of each check's findings."""
    undecided = [check for check, statuses in statuses_by_check.items() if _UNDECIDED.intersection(statuses)]
    with_problems = {check for check, statuses in statuses_by_check.items() if set(statuses).difference(UNREPORTED, _UNDECIDED)}
    edges = check_config.edges
    # One probe that gets through shows that a host is not cut off.
    probing_checks = edges.traits.having("shows_partition")
    probes = probing_checks if with_problems.intersection(probing_checks) else ()
    return with_problems.union(check_config.details.having("probes_peer"), probes, causes.checks_to_know(edges, undecided))


def _collection_errors(record: Record) -> list[str]:
    """The crashes of our own code while hosts were queried."""
    if ERROR_LOG not in record.files.names():
        return []
    errors = []
    for line in record.read_text(ERROR_LOG).splitlines():
        if line.startswith(_ERROR_HEADER):
            _time, _space, summary = line.removeprefix(_ERROR_HEADER).partition(" ")
            errors.append(summary)
    return errors


def _not_yet_reported(crashes: Iterable[str], errors: Sequence[str]) -> list[str]:
    """The crashes ("PLACE: ERROR") whose place is not already in `errors`."""
    unreported = []
    for crash in crashes:
        place, _colon, _what = crash.partition(": ")
        if not any(error.startswith(place) for error in errors):
            unreported.append(crash)
    return unreported
