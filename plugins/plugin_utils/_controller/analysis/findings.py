# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The findings of all roles, and the changes that waivers, maintenance and the hosts' set-up make to them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from .. import causes
from ..diagnosis.commands import with_login
from ..diagnosis.containers import remedy_for
from ..diagnosis.impact import Impact
from ..diagnosis.suppression import Suppression
from ..grouping import group_by
from ..model import UNREPORTED, WITHOUT_EVIDENCE, Finding, Vm
from ..record.findings import CheckResults, LatestState
from ..record.record import Record
from .check_config import CheckConfig, roles_of
from .command_line import command_line
from .facts import HostOverview
from .vm_names import with_late_names

_UNDECIDED = frozenset({"unknown", "error"})


class Findings(Struct, frozen=True):
    """The results of a record's checks, with an overview of the hosts. The causes and the diagnosis need no other facts.

    Attributes:
        by_role: The results of each role that the record's manifest lists, in its order.
    """

    by_role: dict[str, CheckResults]
    overview: HostOverview

    def __iter__(self) -> Iterator[Finding]:
        """Yield all findings, including those of the passed and skipped subjects that were kept."""
        return chain.from_iterable(self.by_role.values())

    def reported(self, *checks: str) -> Iterator[Finding]:
        """Yield the findings that neither passed nor were skipped, for the given check IDs or else for all checks."""
        for results in self.by_role.values():
            yield from results.reported(*checks)

    @property
    def has_all_passes(self) -> bool:
        """Whether there is a finding for each subject that passed or was skipped."""
        return all(results.every for results in self.by_role.values())

    @property
    def state_after_confirmation(self) -> LatestState:
        """The changes to the cloud that confirmation found, which are the same in every role's results."""
        return next((results.latest for results in self.by_role.values()), LatestState())

    def latest_vms(self, record: Record) -> list[Vm]:
        """Return every VM port that still exists, in its last known state, and with the names that were looked up late."""
        by_port = {**{vm.port: vm for vm in self.overview.vms}, **self.state_after_confirmation.vms}
        return with_late_names(filter(None, by_port.values()), record)


class FindingIndex:
    """Lookups in the combined check results of all roles."""

    def __init__(self, findings: Findings, check_config: CheckConfig) -> None:
        """Merge the findings, counts and errors of all Ansible roles."""
        self._results = findings.by_role.values()
        self.findings: list[Finding] = []
        self.status_counts_by_check: dict[str, dict[str, int]] = {}
        self.assertion_by_check: dict[str, str] = {}
        self.evidence_ages_s: dict[str, int] = {}
        self.tool_errors: list[str] = []
        for role_results in self._results:
            self.findings += role_results.reported()
            self.status_counts_by_check.update(role_results.counts)
            self.assertion_by_check.update(role_results.asserts)
            self.evidence_ages_s.update(role_results.evidence_ages_s)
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

    def covered_unknowns(self, check_config: CheckConfig) -> Iterator[Finding]:
        """Yield the findings that lack evidence, but whose host or pair of hosts has passed a check in their `covered_by`."""
        for check, substitutes in check_config.details.having("covered_by").items():
            reported = (finding for results in self._results for finding in results.reported(check))
            unchecked = [finding for finding in reported if finding.state in WITHOUT_EVIDENCE]
            if unchecked:
                passed = {pair for results in self._results for other in substitutes for pair in results.fully_passed_pairs(other)}
                yield from (finding for finding in unchecked if (finding.subject.host, finding.subject.peer) in passed)

    def counts_by_layer(self, check_config: CheckConfig) -> dict[tuple[str, str], Mapping[str, int]]:
        """Return the finding counts as {(layer, check ID): {status: count}}, leaving out checks whose layer is unknown."""
        layer_of = {check.id: check.layer for check in check_config.checks}
        layer_of.update((finding.check, finding.layer) for finding in self.findings)
        return {(layer_of[check], check): counts for check, counts in self.status_counts_by_check.items() if check in layer_of}


def with_suppression(findings: Findings, record: Record, check_config: CheckConfig) -> Findings:
    """Return the findings with waivers and maintenance applied, so that reports, comparisons and standalone roles all agree."""
    if not check_config.waivers and not check_config.maintenance:
        return findings
    results = FindingIndex(findings, check_config)
    suppression = build_suppression(findings, results, record, check_config)
    symptoms_of = causes.symptom_lookup(
        results.findings, check_config.edges, findings.overview.labels, results.unreported_of, suppression.effect_only_checks
    )
    by_check = group_by(suppression.apply(results.findings, symptoms_of), lambda finding: finding.check)
    by_role = {
        role: replace(role_results, findings={check: by_check.pop(check, []) for check in role_results.findings})
        for role, role_results in findings.by_role.items()
    }
    *_others, last_results = by_role.values()
    last_results.findings.update(by_check)  # what remains are notes about the waivers themselves, which no role owns
    return replace(findings, by_role=by_role)


def build_suppression(findings: Findings, results: FindingIndex, record: Record, check_config: CheckConfig) -> Suppression:
    """Build the object that applies waivers and maintenance, together with the impact model that it needs.

    An operator runs a single Ansible role in their own playbook to verify its hosts. In such a run, maintenance therefore does not
    suppress the findings of the hosts that responded.
    """
    overview = findings.overview
    impact = Impact(
        vms=findings.latest_vms(record),
        redundancy_groups=findings.state_after_confirmation.groups or overview.groups,
        hosts_with_unlisted_vms=None if overview.unknown_hosts is None else set(overview.unknown_hosts),
        details=check_config.details,
        providers={function: None if hosts is None else set(hosts) for function, hosts in overview.providers.items()},
        failures=[finding for finding in results.findings if finding.status == "fail" and not finding.waiver],
        counts=results.status_counts_by_check,
        is_limited=record.run.is_limited,
        groups_left_out=record.run.groups_left_out,
    )
    in_maintenance = frozenset(filter(check_config.is_in_maintenance, overview.hosts))
    being_verified = set()
    if record.run.playbook.is_role:
        being_verified = {host for host in in_maintenance if overview.hosts[host].responded}
    covers_cloud = record.run.playbook.simulates_cloud and not record.run.is_limited
    return Suppression(
        impact,
        check_config.waivers,
        check_config.today,
        overview.hosts,
        in_maintenance,
        being_verified,
        check_config.edges.traits.having("effect"),
        [check.id for check in check_config.checks_of(*roles_of(record))] if covers_cloud else (),
        set(overview.hosts).difference(overview.responsive),
    )


def with_adapted_remedies(findings: Findings, record: Record) -> Findings:
    """Return the findings with the commands in their remedies adapted to the run's login options, and to services in containers."""
    container_hosts = {name: host for name, host in findings.overview.hosts.items() if host.containers}
    run_options = command_line(record)

    def adapt(finding: Finding) -> Finding:
        host = container_hosts.get(finding.subject.host)
        remedy = with_login(finding.remedy, run_options)
        if not remedy:
            return finding
        if host:
            remedy = remedy_for(host, remedy)
        return replace(finding, remedy=remedy)

    by_role = {}
    for role, results in findings.by_role.items():
        adapted = {check: list(map(adapt, of_check)) for check, of_check in results.findings.items()}
        by_role[role] = replace(results, findings=adapted)
    return replace(findings, by_role=by_role)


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
