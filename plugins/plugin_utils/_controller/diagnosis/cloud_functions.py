# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Assess each cloud function: tunnels, new connections, external connectivity, DHCP, metadata and making changes.

The state follows from the causes' impact and from the checks that declare `needed_for` or `shows` (docs/start/result.md).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.overlay import flow_sample
from ..model import FEATURES, FUNCTIONS, SUSPECTED, TOLERABLE_LOSS, UNREPORTED, Finding, Function, Vm
from ..record.diagnosis import FunctionState, FunctionStatus, NotChecked, NumberedCause
from ..texts import and_more, sentence
from ..texts.plain import hosts, listed, natural_order
from . import gaps
from .entries import finding_key
from .impact import affected_ports, count_vms
from .inputs import DiagnosisInput

# The inventory groups that a function needs in addition to the hosts that provide it.
_SERVER_GROUPS: Mapping[Function, Sequence[str]] = {"changes": ("api", "zookeeper")}
# The connectivity test only adds evidence, so a run without this role still counts as complete.
_OPTIONAL_ROLE = "connectivity"
_MAX_CAUSES = 4
_MAX_VMS = 5
# The functions that consist of tenants' services. The checks that break them have one subject for each service.
_SERVICE_FUNCTIONS: Sequence[Function] = ("balancers", "vpns")
_SERVICE_CONDITIONS = {"down": "down", "degraded": "partly down", "silent": "without a status"}
_WHY_NOT_OFFERED = {
    "tunnels": "the cloud has a single agent",
    "outside": "no virtual router has an uplink",
    "dhcp": "no network has a DHCP subnet",
    "metadata": "MidoNet does not serve it; other proxies were not tested",
}
WHY_IDLE: dict[str, str] = {
    "tunnels": "no tunnel traffic was observed in both directions",
    "connections": "no TCP handshake was observed",
    "outside": "traffic was not observed in both directions on every gateway",
    "dhcp": "no request was sent",
    "metadata": "no request was sent",
    "changes": "no test port was created",
    "balancers": "no connection was made",
    "vpns": "no connection was made",
    **dict.fromkeys(FEATURES, "no running VM is known to use it"),
}
_HOW_TO_TEST = {
    **dict.fromkeys(
        ("tunnels", "connections", "dhcp", "changes"), "run midonet.diagnostics.connectivity, or add -e midonet_connectivity=true"
    ),
    "outside": "run midonet.diagnostics.connectivity with midonet_external_address and midonet_external_target",
    "metadata": "request http://169.254.169.254/latest/meta-data/ from a VM; no run does that",
}
_FIX_FOR_UNKNOWN = 'look up the failed command under "Not checked" in the report, correct it and run again'


class _Assessment(Struct, frozen=True):
    """The fields of a FunctionStatus that depend on its state."""

    state: FunctionState
    detail: str
    hosts: Iterable[str] = ()
    fix: str = ""
    causes: Sequence[int] = ()


class Functions:
    """The assessment of the cloud functions (tunnels, DHCP and so on) in one run.

    Args:
        findings: The findings that are not passed, skipped or waived, by status.
        unknown_vms: The VMs that are not known to work and not known to be affected.
    """

    def __init__(
        self, inputs: DiagnosisInput, findings: Mapping[str, Sequence[Finding]], causes: Sequence[NumberedCause], unknown_vms: Sequence[Vm]
    ) -> None:
        self._inputs = inputs
        self._details = inputs.details
        self._findings_by_status = findings
        self._causes = causes
        self._unknown_vms = unknown_vms
        self._impact = inputs.impact
        waived = (finding for finding in inputs.findings if finding.waiver)
        self._waived_counts = Counter(function for finding in waived for function in self._impact.functions_broken_by(finding))
        cause_hosts = {root["subject"]["host"] for cause in causes for root in cause["findings"]}
        # Unresponsive hosts that a cause already reports and that nothing depends on. Their missing data does not matter.
        self._dispensable_unresponsive_hosts = set(filter(self._impact.is_spare, inputs.unresponsive & cause_hosts))
        self._missing_commands = {host.name: host.missing for host in inputs.hosts}
        self._hosts_providing = {function: frozenset(providers or ()) for function, providers in self._impact.providers.items()}

    def statuses(self) -> list[FunctionStatus]:
        """Return the status of each cloud function (tunnels, DHCP and so on) in display order."""
        return [self._status(function) for function in FUNCTIONS if self._is_listed(function)]

    def _is_listed(self, function: Function) -> bool:
        """Return whether a function gets a line. Load balancers and VPNs do only if this run has assessed some."""
        if function not in _SERVICE_FUNCTIONS:
            return function in self._hosts_providing
        return function in self._hosts_providing and bool(self._count_services(function))

    def _status(self, function: Function) -> FunctionStatus:
        """Build a cloud function's status from the first assessment that applies, trying the worst first.

        A working function may still fail on hosts where no VM depends on it. The detail text names those hosts and counts waived failures.
        """
        assessment = (
            self._assess_broken(function)
            or self._assess_unconfirmed(function)
            or self._assess_services(function)
            or self._assess_unknown(function)
            or self._assess_seen_working(function)
            or self._assess_not_covered(function)
            or self._assess_feature(function)
            or self._assess_configured(function)
        )
        seems_to_work = assessment.state in ("seen_working", "not_tested")
        idle_failing_hosts = self._impact.failing_hosts[function] if seems_to_work else set()
        # Both texts leave the detail unchanged if there are no such hosts, or no waived failures.
        detail = sentence(t"except on {hosts(idle_failing_hosts, 2)}, where no VM depends on it", t"{assessment.detail}")
        return FunctionStatus(
            name=function,
            state=assessment.state,
            detail=sentence(t"{detail}; {self._waived_counts[function]:failure} waived", t"{detail}"),
            fix=assessment.fix,
            hosts=natural_order(assessment.hosts),
            host_count=len(self._hosts_providing[function]),
            causes=list(assessment.causes),
            required=function in self._inputs.run.require,
        )

    # Broken

    def _assess_broken(self, function: Function) -> _Assessment | None:
        """Return "broken" with the causes that break the cloud function, "degraded" if all only slow it, or None if there is none.

        The detail text counts the affected VMs, or the failing hosts if no VM is known to be affected.
        """
        causes = [cause for cause in self._causes if function in cause["impact"]["functions"]]
        if not causes:
            return None
        numbers = [cause["number"] for cause in causes]
        title = listed(list(map(str, numbers[:_MAX_CAUSES])))
        numbers_text = and_more(title, len(numbers[_MAX_CAUSES:]))
        failing = {host for cause in causes for host in cause["impact"]["functions"][function]}
        vms = [self._impact.by_port[port] for cause in causes for port in affected_ports(cause, function)]
        where = sentence(t"for {count_vms(vms):VM}", t"") or self._format_host_share(function, failing & self._hosts_providing[function])
        detail = (
            sentence(t"{where}; see causes {numbers_text}", t"see causes {numbers_text}")
            if len(numbers) > 1
            else sentence(t"{where}; see cause {numbers_text}", t"see cause {numbers_text}")
        )
        loss_ratios = [root["values"].get(TOLERABLE_LOSS) or 0 for cause in causes for root in cause["findings"]]
        if all(loss_ratios):
            share = f"{max(loss_ratios):.0%}"
            slowed = f"{share} of the packets on some paths are lost, {detail}"
            return _Assessment("degraded", slowed, failing, causes=numbers)
        return _Assessment("broken", detail, failing, causes=numbers)

    # Load balancers and VPNs

    def _count_services(self, function: Function) -> int:
        tallies = (counts for check, counts in self._impact.counts.items() if function in self._details[check].broken_functions)
        return sum(number for counts in tallies for status, number in counts.items() if status != "skipped")

    def _assess_services(self, function: Function) -> _Assessment | None:
        """Assess load balancers or VPNs by their own state. Return None for any other function."""
        if function not in _SERVICE_FUNCTIONS:
            return None
        total = self._count_services(function)
        by_status = {
            status: [finding for finding in findings if function in self._details[finding.check].broken_functions]
            for status, findings in self._findings_by_status.items()
        }
        if warnings := by_status.get("warn"):
            conditions = Counter(str(warning.values.get("condition")) for warning in warnings)
            parts = [f"{number:,} of {total:,} {_SERVICE_CONDITIONS[condition]}" for condition, number in sorted(conditions.items())]
            return _Assessment("degraded", ", ".join(parts))
        if undecided := by_status.get("unknown") or by_status.get("error"):
            return _Assessment(
                "unknown",
                undecided[0].reason or undecided[0].message,
                fix=_FIX_FOR_UNKNOWN,
            )
        return _Assessment(
            "not_tested", f"{total:,} of {total:,} reported as up", fix="open a connection through one of them; no run does that"
        )

    # Unknown

    def _assess_unconfirmed(self, function: Function) -> _Assessment | None:
        """Return "unknown" if an unconfirmed failure would break the cloud function, otherwise None."""
        for failure in self._inputs.unconfirmed:
            if any(loss.function == function for loss in self._impact.losses([failure])):
                return _unknown_from(gaps.unconfirmed(failure))
        return None

    def _is_on_relevant_host(self, function: Function, finding: Finding) -> bool:
        """Return whether a finding's location is relevant to the cloud function.

        A finding that affects only its own host is relevant only if that host provides the function.
        """
        host = finding.subject.host
        if not host:  # the finding is about the whole fleet
            return True
        affects_only_own_host = self._details[finding.check].impact in ("host", "sender")
        return host in self._hosts_providing[function] or not affects_only_own_host

    def _assess_unknown(self, function: Function) -> _Assessment | None:
        """Return "unknown" with the main reason if evidence about the cloud function is missing, otherwise None."""
        inputs = self._inputs
        needed = self._needed_checks(function)
        unchecked = self._undecided_findings(function)
        if unchecked:
            unresponsive = inputs.unresponsive & {finding.subject.host for finding in unchecked}
            return _unknown_from(gaps.main_gap(unchecked, needed, unresponsive, inputs.hosts))
        if not self._impact.is_offered(function):
            return None
        if inputs.run.hosts_of_missing_slices:  # the fleet was collected in slices (batches), and some hosts are in none
            return _unknown_from(gaps.missing_slices(inputs.run.hosts_of_missing_slices))
        if inputs.run.is_interrupted:
            return _unknown_from(gaps.interrupted())
        if function == "tunnels" and inputs.run.connectivity and not inputs.tested_pairs:
            return _Assessment(
                "unknown",
                "the connectivity test sent no packet through a tunnel",
                fix="run it on at least two working agents of one tunnel zone",
            )
        return self._assess_unaccounted_vms() if function == "connections" else None

    def _undecided_findings(self, function: Function) -> list[Finding]:
        """Return the unknown and crashed findings that leave the cloud function's state in doubt."""
        undecided = (*self._findings_by_status.get("unknown", ()), *self._findings_by_status.get("error", ()))
        return self._relevant(function, (finding for finding in undecided if self._leaves_in_doubt(function, finding)))

    def _relevant(self, function: Function, findings: Iterable[Finding]) -> list[Finding]:
        """Select the findings on hosts that are relevant to the cloud function.

        Findings are ignored if they involve an unresponsive host that a cause already reports and that nothing depends on.
        """
        relevant = (finding for finding in findings if self._is_on_relevant_host(function, finding))
        return [
            finding for finding in relevant if self._dispensable_unresponsive_hosts.isdisjoint((finding.subject.host, finding.subject.peer))
        ]

    def _assess_unaccounted_vms(self) -> _Assessment | None:
        """Return "unknown" for new connections if a VM may be running but is not shown to be plugged in or broken.

        Return None if there is no such VM, or if the run does not cover new connections.
        """
        possibly_running = (vm for vm in self._unknown_vms if vm.interface or vm.host)
        vms = [vm for vm in possibly_running if vm.attachment != "plugged"]
        if not vms or self._assess_not_covered("connections"):
            return None
        host = vms[0].host or "a host outside this run"
        detail = sentence(
            t"could not confirm that {vms[0].name} on {host} and {count_vms(vms) - 1:other VM} are connected",
            t"could not confirm that {vms[0].name} on {host} is connected",
        )
        fix = f"run midonet.diagnostics.locate with -e midonet_vm={vms[0].port}, and without --limit"
        return _Assessment("unknown", detail, {vm.host for vm in vms} - {""}, fix)

    def _leaves_in_doubt(self, function: Function, undecided: Finding) -> bool:
        """Return whether an unknown or crashed finding leaves the cloud function's state in doubt.

        It does if it is a suspected fault that would break the function, or if its check lists the function in `needed_for` and
        no other check covers it.
        """
        if finding_key(undecided) in self._inputs.covered_unknowns:
            return False
        may_break = undecided.state in SUSPECTED and function in self._details[undecided.check].broken_functions
        return may_break or (undecided.check in self._inputs.role_by_needed_check and function in self._details[undecided.check].needed_for)

    def _needed_checks(self, function: Function) -> dict[str, str]:
        """Map the ID of each check that the cloud function needs to the Ansible role that defines the check."""
        return {check: role for check, role in self._inputs.role_by_needed_check.items() if function in self._details[check].needed_for}

    # Seen working, configured, not offered, or left out

    def _assess_seen_working(self, function: Function) -> _Assessment | None:
        """Return "seen_working" if a check observed the cloud function working with real traffic, otherwise None.

        One host is enough, except for external connectivity ("outside"), which must be seen on every serving gateway. The state is only
        "not_tested" if a check that could show the function broken lacks its evidence.
        """
        if self._inputs.run.options.checks:  # an unselected check might show it broken
            return None
        if self._undecided_losses(function):
            return None
        evidence_by_check = {
            check: means
            for check, means in self._checks_observing_traffic(function).items()
            if self._inputs.passing_hosts_by_check.get(check)
        }
        seen_on = self._hosts_providing[function].intersection(host for check in evidence_by_check for host in self._hosts_passing(check))
        seen_on -= self._impact.failing_hosts[function]
        is_seen = self._shows_every_gateway(evidence_by_check) if function == "outside" else bool(seen_on)
        if not is_seen:
            return None
        if unchecked := self._unchecked_ways_to_break(function):
            gap = gaps.main_gap(unchecked, {finding.check for finding in unchecked}, (), self._inputs.hosts)
            detail = f"worked {self._format_host_share(function, seen_on)}, but evidence is missing: {gap['text']}"
            return _Assessment(
                "not_tested",
                detail,
                gap["hosts"],
                gap["fix"] or _FIX_FOR_UNKNOWN,
            )
        pairs = self._inputs.tested_pairs if function == "tunnels" else 0
        shown_by = f"confirmed by {listed(sorted(set(evidence_by_check.values())))}"
        where = self._format_host_share(function, seen_on)
        detail = sentence(t"{shown_by} {where}; {pairs:host pair} tested", t"{shown_by} {where}", t"{shown_by}")
        if self._has_unprobed_paths(function):
            detail = f"{detail}; other paths between them were not probed"
        age_s = min(self._inputs.evidence_ages_s.get(check, 0) for check in evidence_by_check)
        return _Assessment("seen_working", sentence(t"{detail}; last seen {age_s} s before this run", t"{detail}"), seen_on)

    def _has_unprobed_paths(self, function: Function) -> bool:
        return function == "tunnels" and any(info.unprobed_racks for info in self._findings_by_status.get("info", ()))

    def _unchecked_ways_to_break(self, function: Function) -> list[Finding]:
        """Return the findings that lack evidence and would break the function as failures.

        Traffic cannot stand in for them: a fault may spare the packets that were seen, such as small ones or those of other VMs.
        A lost sample of flows counts for every function, because it alone shows the connections that get no reply.
        """
        unchecked = [finding for finding in self._findings_by_status.get("unknown", ()) if self._is_uncovered_gap(finding)]
        could_break = (finding for finding in unchecked if function in self._details[finding.check].broken_functions)
        return self._relevant(function, could_break) or list(filter(self._lacks_flow_sample, unchecked))

    def _lacks_flow_sample(self, unknown: Finding) -> bool:
        is_lost = flow_sample.COMMAND in self._missing_commands.get(unknown.subject.host, ())
        return is_lost and any(source.command_id == flow_sample.COMMAND for source in unknown.evidence)

    def _is_uncovered_gap(self, unknown: Finding) -> bool:
        """Return whether a finding lacks evidence that the operator did not leave out, and that no other check stands in for.

        For a pair of hosts or the whole fleet, a command must have been lost. A large fleet always has pairs whose traffic was too little,
        too much or badly timed, and many runs have no credentials for Neutron.
        """
        if unknown.state != "no_evidence" or finding_key(unknown) in self._inputs.covered_unknowns:
            return False
        subject = unknown.subject
        commands = {source.command_id for source in unknown.evidence}
        if subject.host and not subject.peer:
            return commands.isdisjoint(self._inputs.scope["skipped_commands"])
        involved = {subject.host, subject.peer, *(source.host for source in unknown.evidence)}
        return any(not commands.isdisjoint(self._missing_commands.get(host, ())) for host in involved)

    def _undecided_losses(self, function: Function) -> list[Finding]:
        """Return the losses that were too small to decide, and that would break the function as faults.

        These are the thin samples that no further sample has decided, the warnings of the very checks that observe its traffic, and the
        tunnels that lost the few packets that they carried.
        """
        observing = self._checks_observing_traffic(function)
        warnings = self._findings_by_status.get("warn", ())
        thin = [warning for warning in warnings if warning.state == "thin" or warning.check in observing]
        silent = [info for info in self._findings_by_status.get("info", ()) if info.values.get("arrived") is False and info.subject.peer]
        return [finding for finding in thin + silent if self._would_break(function, replace(finding, status="fail"))]

    def _would_break(self, function: Function, failure: Finding) -> bool:
        """Return whether a failure breaks the function, directly or as a tunnel to a gateway breaks external connectivity."""
        is_direct = function in self._impact.functions_broken_by(failure)
        return is_direct or any(loss.function == function for loss in self._impact.losses([failure]))

    def _shows_every_gateway(self, checks: Collection[str]) -> bool:
        """Return whether these passed checks show that every serving gateway forwards traffic.

        Any gateway that attracts traffic may drop it, even if the others work. An end-to-end check does not show which gateway carried the
        traffic, so it is enough only if at most one gateway is serving.
        """
        gateways = {host for group in self._impact.redundancy_groups if group.kind == "gateway" for host in group.serving}
        end_to_end = [check for check in checks if self._details[check].impact == "outside"]
        if end_to_end and len(gateways) <= 1:
            return True
        seen_on = {host for check in checks if check not in end_to_end for host in self._hosts_passing(check)}
        seen_on -= self._impact.failing_hosts["outside"]
        return bool(seen_on) and seen_on >= gateways

    def _hosts_passing(self, check: str) -> set[str]:
        """Return the hosts on which a check passed, except those involved in another of its findings that did not pass.

        A host can have several uplinks or tunnels, and counts only if none of them is in doubt.
        """
        passed = set(self._inputs.passing_hosts_by_check[check])
        for findings in self._findings_by_status.values():
            for finding in findings:
                if finding.check == check and finding.status not in UNREPORTED:
                    passed -= {finding.subject.host, finding.subject.peer}
        return passed

    def _checks_observing_traffic(self, function: Function) -> dict[str, str]:
        """Map the ID of each check that can show the cloud function working to its evidence, such as "test packets"."""
        return {check: shows[function] for check, shows in self._details.having("shows").items() if function in shows}

    def _assess_not_covered(self, function: Function) -> _Assessment | None:
        """Assess a function that the cloud does not offer, or that the run lacks the layers, checks or hosts to verify.

        A missing server group makes the function "left_out" in a run limited to some hosts, and "unknown" in a full run.

        Returns:
            None if the function is offered and the run covers it.
        """
        inputs = self._inputs
        if not self._impact.is_offered(function):
            return _Assessment("not_offered", _WHY_NOT_OFFERED[function])
        if inputs.run.options.checks:
            return _Assessment("left_out", "this run has only some of the checks", fix="run again without midonet_checks")
        checks_in_run = inputs.assertion_by_check.keys()
        skipped_roles = {role for check, role in self._needed_checks(function).items() if check not in checks_in_run} - {_OPTIONAL_ROLE}
        if skipped_roles:
            return _Assessment("left_out", f"this run skips the layers that it needs: {', '.join(sorted(skipped_roles))}")
        if not self._hosts_providing[function]:
            return _Assessment("left_out", "no host of this run provides it")
        if function == "tunnels" and len(self._hosts_providing[function]) == 1:
            return _Assessment("left_out", "this run has only one agent")
        missing_groups = [group for group in _SERVER_GROUPS.get(function, ()) if group not in inputs.groups]
        if not missing_groups:
            return None
        state: FunctionState = "left_out" if inputs.run.is_limited else "unknown"
        return _Assessment(
            state,
            f"this run has no host of the group {missing_groups[0]}",
            fix=f"add the hosts of the group {missing_groups[0]} to the inventory and the run",
        )

    def _assess_feature(self, function: Function) -> _Assessment | None:
        """Return "not_tested" with its VMs for a feature, which is neither simulated nor tested, and None for any other function."""
        if function not in FEATURES:
            return None
        names = natural_order({vm.name for vm in self._impact.users_of(function)})
        title = listed(names[:_MAX_VMS])
        shown = and_more(title, len(names[_MAX_VMS:]))
        detail = f"used by {shown}" if names else WHY_IDLE[function]
        return _Assessment("not_tested", detail, fix="open a connection through it; no run does that, and the simulation stops there")

    def _assess_configured(self, function: Function) -> _Assessment:
        """Return "not_tested": the cloud function's prerequisites were checked, but no traffic showed it working.

        The detail text is the message of an undecided loss, or else of an info finding of a check that looks for such traffic.
        """
        traffic_checks = self._checks_observing_traffic(function)
        infos = [info for info in self._findings_by_status.get("info", ()) if info.check in traffic_checks]
        measurement = next((finding.message for finding in self._undecided_losses(function) + infos), "")
        return _Assessment("not_tested", measurement or WHY_IDLE[function], fix=_HOW_TO_TEST[function])

    def _format_host_share(self, function: Function, names: Iterable[str]) -> str:
        """Format these hosts as a share of the function's providers, such as "on 2 of 40 hosts"; "" for no hosts."""
        number = len(set(names))
        return sentence(t"on {number} of {len(self._hosts_providing[function]):host}") if number else ""


def _unknown_from(gap: NotChecked) -> _Assessment:
    """Convert a gap in the run's coverage to an "unknown" assessment."""
    return _Assessment(
        "unknown",
        gap["text"],
        gap["hosts"],
        gap["fix"] or _FIX_FOR_UNKNOWN,
    )
