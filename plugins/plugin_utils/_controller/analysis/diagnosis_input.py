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
from .check_config import CheckConfig, checks_left_out, collection_checks, unneeded_commands
from .facts import HostOverview
from .firewall_diff import with_firewall_differences
from .unselected import with_unselected_suspect
from .vm_names import with_late_names

# In the error log, each entry begins with this prefix, followed by the time and a one-line summary.
_ERROR_HEADER = "==== "
_UNDECIDED = frozenset({"unknown", "error"})


class _AllResults:
    """The combined check results of all roles."""

    def __init__(self, results: Collection[CheckResults], check_config: CheckConfig) -> None:
        """Merge the findings, counts and errors of all Ansible roles. The state after confirmation is taken from the first role."""
        self._results = results
        self.state_after_confirmation = next((role_results.latest for role_results in results), LatestState())
        self.findings: list[Finding] = []
        self.status_counts_by_check: dict[str, dict[str, int]] = {}
        self.assertion_by_check: dict[str, str] = {}
        self.tool_errors: list[str] = []
        for role_results in results:
            self.findings += role_results.reported()
            self.status_counts_by_check.update(role_results.counts)
            self.assertion_by_check.update(role_results.asserts)
            self.tool_errors += role_results.tool_errors
        self._checks_whose_passes_matter = checks_needing_unreported_subjects(self.status_counts_by_check, check_config)
        self._probing_checks = check_config.details.having("probes_peer")

    def unreported_of(self, check: str) -> Iterator[Finding]:
        """Yield a check's passed and skipped findings, or nothing if they do not matter for finding root causes."""
        if check in self._checks_whose_passes_matter:
            for role_results in self._results:
                yield from role_results.unreported_of(check)

    def probes_towards(self, hosts: Collection[str]) -> Iterator[Finding]:
        """Yield the passed or skipped findings in which other hosts probed any of these hosts."""
        if not hosts:
            return
        for check in self._probing_checks:
            yield from (finding for finding in self.unreported_of(check) if finding.subject.peer in hosts)

    def hosts_that_passed(self, check: str) -> set[str]:
        """Return the hosts on which a check passed, with "" for a fleet-wide pass.

        A check between two hosts counts only if it passed in both directions.
        """
        passed = set(chain.from_iterable(role_results.passed_pairs(check) for role_results in self._results))
        return {host for host, peer in passed if not peer or (peer, host) in passed}

    def counts_by_layer(self, check_config: CheckConfig) -> dict[tuple[str, str], Mapping[str, int]]:
        """Return the finding counts as {(layer, check ID): {status: count}}, leaving out checks whose layer is unknown."""
        layer_of = {check.id: check.layer for check in check_config.checks}
        layer_of.update((finding.check, finding.layer) for finding in self.findings)
        return {(layer_of[check], check): counts for check, counts in self.status_counts_by_check.items() if check in layer_of}


def latest_vms(record: Record, overview: HostOverview, latest: LatestState) -> list[Vm]:
    """Return every VM port in its last known state.

    Entries from the confirmation rounds (`latest`) replace the initial ones in `overview`, and None there removes a port. Names that were
    looked up later in the run are filled in.
    """
    by_port = {**{vm.port: vm for vm in overview.vms}, **latest.vms}
    return with_late_names(filter(None, by_port.values()), record)


def _build_suppression(record: Record, check_config: CheckConfig, overview: HostOverview, results: _AllResults) -> Suppression:
    """Build the object that applies waivers and maintenance, together with the impact model that it needs.

    An operator runs a single Ansible role in their own playbook to verify its hosts. In such a run, maintenance therefore does not
    suppress the findings of the hosts that responded.
    """
    impact = Impact(
        vms=latest_vms(record, overview, results.state_after_confirmation),
        redundancy_groups=results.state_after_confirmation.groups or overview.groups,
        hosts_with_unlisted_vms=None if overview.unknown_hosts is None else set(overview.unknown_hosts),
        details=check_config.details,
        providers={function: None if hosts is None else set(hosts) for function, hosts in overview.providers.items()},
        failures=[finding for finding in results.findings if finding.status == "fail" and not finding.waiver],
        counts=results.status_counts_by_check,
        is_limited=record.run.is_limited,
    )
    in_maintenance = frozenset(filter(check_config.is_in_maintenance, overview.hosts))
    being_verified = set()
    if record.run.playbook.is_role:
        being_verified = {host for host in in_maintenance if overview.hosts[host].responded}
    return Suppression(
        impact,
        check_config.waivers,
        check_config.today,
        overview.hosts,
        in_maintenance,
        being_verified,
        check_config.edges.traits.having("effect"),
    )


def with_suppression(by_role: dict[str, CheckResults], record: Record, check_config: CheckConfig) -> dict[str, CheckResults]:
    """Apply waivers and maintenance to the results in place, and return `by_role`.

    Changing the results themselves ensures that reports, comparisons and standalone roles all agree.
    """
    if not check_config.waivers and not check_config.maintenance:
        return by_role
    results = _AllResults(by_role.values(), check_config)
    overview = HostOverview.of(record, check_config)
    suppression = _build_suppression(record, check_config, overview, results)
    symptoms_of = causes.symptom_lookup(
        results.findings, check_config.edges, overview.labels, results.unreported_of, suppression.effect_only_checks
    )
    by_check = group_by(suppression.apply(results.findings, symptoms_of), lambda finding: finding.check)
    for role_results in by_role.values():
        role_results.findings = {check: by_check.pop(check, []) for check in role_results.findings}
    *_others, last_results = by_role.values()
    last_results.findings.update(by_check)  # what remains are notes about the waivers themselves, which no role owns
    return by_role


def gather_input(record: Record, check_config: CheckConfig, by_role: Mapping[str, CheckResults]) -> DiagnosisInput:
    """Find the root causes among the roles' check results, and bundle them with everything else that the diagnosis needs.

    Waived findings are analysed separately, so that they cannot explain other failures. A crash while finding causes or comparing hosts is
    added to `tool_errors` instead of being raised.
    """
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
    except Exception as error:  # without causes, each failure is reported on its own
        roots = waived = causes.RootCauses(())
        errors.append(f"naming the causes: {crash_text(error)}")
    try:
        root_causes = with_firewall_differences(record, responsive, roots.causes, effects)
    except Exception as error:  # the firewall differences are only hints, so the causes remain valid
        root_causes = roots.causes
        errors.append(f"comparing hosts: {crash_text(error)}")

    run = record.run
    if left_out := checks_left_out(record, check_config):
        root_causes = tuple(with_unselected_suspect(cause, check_config.edges, left_out) for cause in root_causes)
    suppression = _build_suppression(record, check_config, overview, results)
    unneeded = unneeded_commands(record)
    login, options = format_run_options(command_line(record), collection_checks()[-1].thresholds)
    return DiagnosisInput(
        run=run,
        hosts=hosts,
        findings=[*results.findings, *results.probes_towards(unresponsive)],
        counts=results.counts_by_layer(check_config),
        causes=root_causes,
        impact=suppression.impact,
        waived_ports=suppression.waived_ports(results.findings),
        out_of_service=list(suppression.entries()),
        zones=overview.zones,
        waived_causes=waived.causes,
        unconfirmed=roots.unconfirmed,
        unexplained_messages=roots.unexplained,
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
        hosts_lacking_commands=[host for host in responsive if not unneeded.issuperset(record.host(host).skipped)],
        passing_hosts_by_check={check: results.hosts_that_passed(check) for check in check_config.details.having("shows")},
        role_by_needed_check=_needed_checks(check_config, suppression.impact),
        scope=scope(run),
        connection_options=login,
        playbook_options=options,
        selection_option=_selection_option(record),
        times=times(run.started, run.finished),
    )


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


def _skipped_if_waived(finding: Finding) -> Finding:
    """Return the finding as "skipped" if it is waived, so that it cannot become a root cause or explain other failures."""
    return replace(finding, status="skipped") if finding.waiver else finding


def command_line(record: Record) -> dict[str, Any]:
    """Return the options that the run was started with, by name, for use in the commands that reports suggest.

    Options that other playbooks would reject are dropped, and a later analysis ("judged_by") may override the record directory. Inventories
    inside the record are dropped too, because a record is untrusted and an inventory can be a program.
    """
    record_directory = record.path.resolve()

    def is_trusted(inventory: object) -> bool:
        """Return whether the inventory is a printable path that leads outside the record, after resolving symbolic links."""
        if not isinstance(inventory, str) or not inventory.isprintable():
            return False
        return not Path(os.path.realpath(inventory)).is_relative_to(record_directory)

    options = {name: value for name, value in record.run.given.items() if name.removeprefix("midonet_") not in RESTRICTED_OPTIONS}
    if record.original_run.options.checks and "midonet_checks" not in record.run.given:
        options["midonet_checks"] = []  # overrides the inventory's selection
    if "record_dir" in record.run.judged_by:
        options["midonet_record_dir"] = record.run.judged_by["record_dir"]
    inventories = options.get("inventory")
    options["inventory"] = list(filter(is_trusted, inventories)) if isinstance(inventories, list) else []
    return options


def checks_needing_unreported_subjects(statuses_by_check: Mapping[str, Collection[str]], check_config: CheckConfig) -> set[str]:
    """Return the IDs of the checks whose passed and skipped subjects matter for finding root causes.

    These are the checks that found a problem, the checks that probe other hosts, and any that the cause analysis needs given the checks
    that could not be evaluated.

    Args:
        statuses_by_check: The statuses that occur among each check's findings.
    """
    undecided = [check for check, statuses in statuses_by_check.items() if _UNDECIDED.intersection(statuses)]
    with_problems = {check for check, statuses in statuses_by_check.items() if set(statuses).difference(UNREPORTED, _UNDECIDED)}
    edges = check_config.edges
    # If one check suggests a network partition, the passes of all such checks matter: one probe that gets through disproves it.
    partition_checks = edges.traits.having("shows_partition")
    to_disprove_partition = partition_checks if with_problems.intersection(partition_checks) else ()
    return with_problems.union(
        check_config.details.having("probes_peer"), to_disprove_partition, causes.required_passing_checks(edges, undecided)
    )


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
