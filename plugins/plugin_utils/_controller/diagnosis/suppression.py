# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply waivers and maintenance, as the last stage before the causes are named (docs/internals/verdict.md#impact).

There is one rule: a finding and its symptoms are suppressed only if the operator has accepted all of their impact.
"""

from __future__ import annotations

import datetime
import fnmatch
import json
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ..model import SERVERS, SUSPECTED, Finding, Subject
from ..record.diagnosis import OutOfServiceEntry
from ..texts import plain, sentence
from ..texts.shell import advice
from .impact import FunctionLoss, Impact, blamed_hosts, count_vms
from .waivers import WaiverRule

SymptomLookup = Callable[[Iterable[Finding]], list[Finding]]  # returns the findings that the given findings explain


_HOST_RESPONDED = "meta.host.answered"
# Why a waiver does not apply.
_OBJECTIONS = {
    "vital": "the whole cloud depends on what has failed",
    "vms": "it would hide affected VMs",
    "function": "it would hide a broken network service",
    "service": "it would hide a service that is down",
    "clients": "the server still serves clients",
}


class _SuppressionScope(Struct, frozen=True):
    """The impact that the operator accepts with one waiver or maintenance declaration.

    Attributes:
        waiver_rule: The waiver; None for maintenance.
        host: The host whose services may be down; empty if there is none.
        ports: The UUIDs of the VM ports that may be affected.
    """

    waiver_rule: WaiverRule | None
    host: str = ""
    ports: Collection[str] = ()


class Suppression(Struct, frozen=True, dict=True):
    """The waivers and maintenance declarations of one run.

    Attributes:
        hosts: All hosts of the run.
        hosts_in_maintenance: The hosts in maintenance.
        hosts_being_verified: The hosts that a standalone role is verifying. Maintenance does not suppress their own findings.
        effect_only_checks: The IDs of the checks that show only the effect of a fault, such as a peer that does not respond.
        fully_evaluated_checks: The IDs of the checks that the run evaluated for the whole cloud.
    """

    impact: Impact
    waivers: Sequence[WaiverRule]
    today: datetime.date
    hosts: Collection[str]
    hosts_in_maintenance: frozenset[str]
    hosts_being_verified: Collection[str]
    effect_only_checks: Collection[str]
    fully_evaluated_checks: Collection[str] = ()
    unresponsive_hosts: Collection[str] = ()

    def apply(self, findings: Sequence[Finding], symptoms_of: SymptomLookup) -> list[Finding]:
        """Suppress the findings that waivers and maintenance cover.

        If a stopped server is suppressed, so are the checks of that server that could not be evaluated.

        Args:
            symptoms_of: Returns the findings that the given findings explain.

        Returns:
            All findings, with the suppressed ones marked as waived or skipped, followed by an info finding for each waiver that matches but
            does not apply, and one for those that match nothing.
        """
        scope_by_accepted_id, rejections = self._decide_acceptance(findings, symptoms_of)
        suppressed_ids = _ids_to_suppress(findings, scope_by_accepted_id.keys(), symptoms_of)
        stopped_services = {_service_of(finding) for finding in findings if id(finding) in suppressed_ids and self._stops_service(finding)}
        marked = []
        for finding in findings:
            if id(finding) in suppressed_ids:
                marked.append(_mark_suppressed(finding, scope_by_accepted_id[id(finding)].waiver_rule))
            elif _is_unknown_on_stopped_server(finding, stopped_services):
                marked.append(_mark_suppressed(finding, waiver_rule=None))
            else:
                marked.append(finding)
        unsuppressed = (finding for finding in findings if id(finding) not in suppressed_ids)
        return marked + self._ignored_waiver_notes(unsuppressed, rejections) + self._unused_waivers_note(findings)

    def _decide_acceptance(
        self, findings: Sequence[Finding], symptoms_of: SymptomLookup
    ) -> tuple[dict[int, _SuppressionScope], dict[int, str]]:
        """Decide for each finding that a waiver or maintenance matches whether it can be suppressed along with its symptoms.

        Returns:
            Two dicts keyed by id(finding): the scope that accepts each finding or symptom, and the reason why each matched finding was
            rejected ("" if it was accepted).
        """
        accepted: dict[int, _SuppressionScope] = {}
        rejections = {}
        matched = [[finding, *symptoms_of([finding])] for finding in findings if any(self._matching_scopes(finding))]
        # Shortest first puts symptoms before their causes. A symptom that is accepted by itself no longer counts against its cause.
        for finding, *symptoms in sorted(matched, key=len):
            remaining = [finding, *(symptom for symptom in symptoms if id(symptom) not in accepted)]
            for scope in self._matching_scopes(finding):
                rejections[id(finding)] = self._rejection_reason(scope, remaining)
                if not rejections[id(finding)]:
                    accepted.update(dict.fromkeys(map(id, remaining), scope))
                    break
        return accepted, rejections

    # What the operator has accepted

    @cached_property
    def _unexpired_waivers(self) -> list[WaiverRule]:
        return [rule for rule in self.waivers if not rule.expired(self.today)]

    @cached_property
    def _host_waivers(self) -> dict[str, WaiverRule]:
        """The waivers that cover everything on a host, by host name. A dead agent outside the inventory has its name from NSDB."""
        hosts = {*self.hosts, *map(_host_of, self.impact.failures)} - {""}
        host_rules = [rule for rule in self._unexpired_waivers if rule.is_for_whole_hosts]
        return {host: rule for rule in host_rules for host in fnmatch.filter(hosts, rule.host)}

    @cached_property
    def _waived_hosts(self) -> frozenset[str]:
        """The hosts of the run that are waived as a whole."""
        return frozenset(self._host_waivers).intersection(self.hosts)

    @cached_property
    def _blamed_hosts(self) -> set[str]:
        """The hosts at fault for any failure that breaks a cloud function."""
        return blamed_hosts(failure.subject for failure in self.impact.failures if self.impact.functions_broken_by(failure))

    @cached_property
    def _hosts_allowed_down(self) -> set[str]:
        """The hosts that are allowed to be completely down.

        Other hosts must cover their duties as servers and gateways. A host in maintenance must also run no VMs, whereas a waiver accepts
        the loss of the host's VMs.
        """
        return {*filter(self.impact.is_spare, self.hosts_in_maintenance), *filter(self.impact.is_covered_by_others, self._waived_hosts)}

    @cached_property
    def _port_by_name(self) -> dict[str, str]:
        """The UUID of each VM port, by every name that a waiver may use for it: UUID, Neutron's tap name, interface or host:interface."""
        return {
            name: vm.port for vm in self.impact.vms for name in (vm.port, f"tap{vm.port[:11]}", vm.interface, f"{vm.host}:{vm.interface}")
        }

    def _matching_scopes(self, finding: Finding) -> Iterator[_SuppressionScope]:
        """Yield the accepted host and VM ports for each waiver or maintenance declaration that matches a finding.

        A waiver for a whole host accepts the loss of its VMs, any other waiver only the port that it names, and maintenance none. The
        caller compares this with the finding's actual impact.
        """
        for host in self._hosts_accounting_for(finding):
            rule = self._host_waivers.get(host)
            # The VMs of a host outside the inventory are known only from the finding about it.
            vms = self.impact.vms_on_host(host) if host in self.hosts else self.impact.vms_named_by(finding) or ()
            yield _SuppressionScope(rule, host, {vm.port for vm in vms} if rule else ())
        for rule in self._unexpired_waivers:
            if rule.covers(finding) and not rule.is_for_whole_hosts:
                named_port = self._port_by_name.get(rule.subject, "")  # "" matches no VM
                yield _SuppressionScope(rule, ports={named_port})

    def _hosts_accounting_for(self, finding: Finding) -> list[str]:
        """Return the hosts in maintenance or under a whole-host waiver whose outage could explain the finding.

        This is the finding's own host if it qualifies. Otherwise it is another host that the finding names and that is allowed to be down,
        provided the finding is unknown or shows only an effect, such as an unreachable peer.
        """
        host = _host_of(finding)
        if finding.status in ("error", "info"):
            return []
        is_missing_data = finding.status == "unknown" or finding.check == _HOST_RESPONDED
        if self._is_covered_by_maintenance(finding):
            return [host]
        # A host's waiver covers missing data only if the cloud can do without the host.
        if host in self._host_waivers and (not is_missing_data or host in self._hosts_allowed_down):
            return [host]
        other_hosts = {finding.subject.peer, finding.other_host}
        if finding.status == "unknown":
            is_needed = finding.state in SUSPECTED or self.impact.details[finding.check].needed_for
            # If no cloud function depends on the result, it is enough that all the hosts whose evidence is missing may be down.
            silent = {source.host for source in finding.evidence}.intersection(self.unresponsive_hosts)
            if not is_needed and finding.state == "no_evidence" and silent <= self._hosts_allowed_down:
                other_hosts |= silent
            return sorted(self._hosts_allowed_down & other_hosts)
        return sorted(self._hosts_allowed_down & other_hosts) if finding.check in self.effect_only_checks else []

    def _is_covered_by_maintenance(self, finding: Finding) -> bool:
        """Return whether the finding's host is in maintenance and the cloud can do without the host or service concerned.

        A host that a standalone role is verifying keeps its findings, except those about a peer.
        """
        subject = finding.subject
        is_guarded = subject.host in self.hosts_being_verified and not subject.peer
        return subject.host in self.hosts_in_maintenance and not is_guarded and self.impact.can_do_without(finding)

    # Whether the impact is acceptable

    def _rejection_reason(self, scope: _SuppressionScope, findings: Sequence[Finding]) -> str:
        """Return why a waiver or maintenance declaration cannot suppress a finding, or "" if it can.

        The loss of the quorum or the last gateway can never be suppressed. Any other impact must lie within the scope, unless the waiver
        sets accept_impact for this finding.

        Args:
            scope: The host and VM ports whose outage the operator has accepted.
            findings: The finding, followed by its symptoms.

        Returns:
            A key of _OBJECTIONS: "vital", "vms", "function", "service" or "clients".
        """
        host = scope.host
        subject = findings[0].subject
        # A waiver for one end of a failed pair does not prove that this end is at fault.
        may_be_either_end = subject.kind == "pair" and not (host and self.impact.is_spare(host))
        at_fault = self._blamed_hosts.intersection((subject.host, subject.peer)) if may_be_either_end else {host or subject.host}
        failures = [finding for finding in findings if finding.status == "fail"]
        if self._costs_quorum_or_last_gateway(failures, at_fault):
            return "vital"
        if scope.waiver_rule and scope.waiver_rule.accepts_impact_of(findings[0]):
            return ""
        function_reasons = [self._rejection_for_function(loss, scope) for loss in self.impact.losses(failures, at_fault)]
        service_reasons = [self._rejection_for_service(failure, host) for failure in failures]
        return next(filter(None, function_reasons + service_reasons), "")

    def _rejection_for_function(self, loss: FunctionLoss, scope: _SuppressionScope) -> str:
        """Return why the loss of a cloud function exceeds what the operator accepted, or "" if it does not.

        "vms" means that it affects a VM outside the scope. A loss without known VMs gives "function", unless it is on the waived host and
        that host is allowed to be down.
        """
        if loss.vms:
            return "" if all(vm.port in scope.ports for vm in loss.vms) else "vms"
        is_on_waived_host = scope.waiver_rule and loss.host == scope.host and loss.host in self._hosts_allowed_down
        return "" if is_on_waived_host else "function"

    def _costs_quorum_or_last_gateway(self, failures: Sequence[Finding], at_fault: Collection[str]) -> bool:
        """Return whether these failures cost the ZooKeeper quorum or the last gateway, neither of which can be waived.

        Args:
            at_fault: The hosts to blame for failures between two hosts.
        """
        zookeeper_failures = [failure for failure in failures if failure.check.startswith("zookeeper.")]
        fleet_wide_gateway_failures = [
            failure for failure in failures if self.impact.details[failure.check].impact == "gateway" and not failure.subject.host
        ]
        # losses() allows for redundancy, so a failure that the other servers make up for gives no loss.
        if self.impact.losses(zookeeper_failures + fleet_wide_gateway_failures):
            return True
        host_failures = (failure for failure in failures if self.impact.vms_named_by(failure) is None)
        return any(
            loss.function == "outside" and self.impact.is_last_gateway(loss.host) for loss in self.impact.losses(host_failures, at_fault)
        )

    def _stops_service(self, finding: Finding) -> bool:
        """Return whether the finding is a failure that means that a service is down.

        Its check says so with `stops_service`, or with `redundant` if its subjects, such as servers, back each other up.
        """
        details = self.impact.details[finding.check]
        return finding.status == "fail" and (details.stops_service or details.redundant)

    def _rejection_for_service(self, failure: Finding, accepted_host: str) -> str:
        """Return why a failure's effect on a service forbids suppressing it, or "" if it does not.

        Args:
            accepted_host: The host whose outage the operator has accepted; may be empty.

        Returns:
            "service" if a service is down, unless it involves the accepted host and enough other members serve. "clients" if a broken
            server is still serving clients.
        """
        host = failure.subject.host
        groups = self.impact.service_groups(failure)
        if self._stops_service(failure):
            involves_accepted_host = bool(accepted_host) and accepted_host in (host, failure.subject.peer)
            is_accepted = involves_accepted_host and all(group.works_without(host) for group in groups)
            if not is_accepted:
                return "service"
        misleads_clients = self.impact.functions_broken_by(failure) and any(
            host in group.serving for group in groups if group.kind != "gateway"
        )
        return "clients" if misleads_clients else ""

    # Reporting

    def _ignored_waiver_notes(self, remaining: Iterable[Finding], rejections: dict[int, str]) -> list[Finding]:
        """Return one info finding for each waiver that matches an unsuppressed finding but has expired or was rejected.

        Args:
            remaining: The findings that were not suppressed.
            rejections: The reasons for rejection, by id(finding).
        """
        notes: dict[WaiverRule, Finding] = {}
        for finding in remaining:
            for rule in self.waivers:
                rejection = "expired" if rule.expired(self.today) else rejections.get(id(finding))
                if rejection and rule not in notes and rule.covers(finding):
                    notes[rule] = _ignored_waiver_note(rule, finding, rejection)
        return list(notes.values())

    def _unused_waivers_note(self, findings: Sequence[Finding]) -> list[Finding]:
        """Return one info finding for all waivers that match nothing, although the run evaluated their checks."""
        unused = [
            " ".join([rule.check, *(pattern for pattern in (rule.host, rule.subject) if pattern != "*")])
            for rule in self.waivers
            if fnmatch.filter(self.fully_evaluated_checks, rule.check)
            and not (rule.is_for_whole_hosts and rule in self._host_waivers.values())
            and not any(map(rule.covers, findings))
        ]
        if not unused:
            return []
        waivers = plain.listed([advice(t"`{waiver:verbatim}`") for waiver in unused])
        message = f"No finding matches the waiver {waivers}"
        subject = Subject("waiver", name="unused")
        return [
            Finding(
                "meta.waiver.unused",
                subject,
                "info",
                "underlay",
                message,
                remedy="Correct its host and subject, or remove it if the fault is gone.",
            )
        ]

    def waived_ports(self, findings: Sequence[Finding]) -> set[str]:
        """Return the UUIDs of the VM ports whose possible outage the operator has accepted.

        These are the ports affected by waived failures, plus any port that is not shown to be plugged in and is waived by name or by host.

        Args:
            findings: The result of apply().
        """
        waived = [finding for finding in findings if finding.waiver]
        losses = self.impact.losses(waived, self._hosts_allowed_down)
        ports_in_waivers = {self._port_by_name.get(rule.subject) for rule in self._unexpired_waivers}
        named_ports = ports_in_waivers.intersection(finding.subject.key for finding in waived)
        not_plugged_in = [
            vm for vm in self.impact.vms if vm.attachment != "plugged" and (vm.host in self._waived_hosts or vm.port in named_ports)
        ]
        return {vm.port for vm in not_plugged_in} | {vm.port for loss in losses for vm in loss.vms}

    def entries(self) -> Iterator[OutOfServiceEntry]:
        """Yield one report entry for the hosts in maintenance and one for the hosts waived as a whole, if there are any.

        The text includes the remaining redundancy, and names the hosts on which the cloud may still depend.
        """
        at_risk = (
            group for group in self.impact.redundancy_groups if not group.works_without(*self.hosts_in_maintenance, *self._waived_hosts)
        )
        members_still_needed = {member for group in at_risk for member in group.members}
        for kind, hosts in (("planned", self.hosts_in_maintenance - self._waived_hosts), ("waived", self._waived_hosts)):
            if not hosts:
                continue
            absent = hosts & self._hosts_allowed_down
            hidden_vm_count = count_vms(vm for host in absent for vm in self.impact.vms_on_host(host))
            names = plain.hosts(hosts)
            if kind == "planned":
                heading = f"in maintenance: {names}"
            else:
                heading = sentence(t"waived: everything on {names}, which hides {hidden_vm_count:VM}", t"waived: everything on {names}")
            parts = [heading, *self.impact.describe_redundancy(absent)]
            dispensable = absent - members_still_needed
            line = "; ".join(parts)
            text = sentence(t"{line}; the cloud may still depend on {plain.hosts(hosts - dispensable)}", t"{line}")
            yield OutOfServiceEntry(text=text, hosts=plain.natural_order(hosts), suppressed=plain.natural_order(absent))


def _ids_to_suppress(findings: Sequence[Finding], accepted_ids: Collection[int], symptoms_of: SymptomLookup) -> set[int]:
    """Return the id() of each finding to suppress: the accepted findings that no unaccepted failure explains, and their symptoms.

    A failure that still counts needs its symptoms, so that its impact is complete.

    Args:
        accepted_ids: The id() of each finding whose impact a waiver or maintenance accepts.
        symptoms_of: Returns the findings that the given findings explain.
    """
    unaccepted_failures = (finding for finding in findings if finding.status == "fail" and id(finding) not in accepted_ids)
    explained_ids = set(map(id, symptoms_of(unaccepted_failures)))
    roots = [finding for finding in findings if id(finding) in accepted_ids and id(finding) not in explained_ids]
    return set(map(id, [*roots, *symptoms_of(roots)]))


def _is_unknown_on_stopped_server(finding: Finding, stopped_services: Collection[tuple[str, str]]) -> bool:
    """Return whether a finding is an unknown result about a server in `stopped_services`, which has pairs such as ("zk1", "zookeeper")."""
    host, role = _service_of(finding)
    return finding.status == "unknown" and role in SERVERS and (host, role) in stopped_services


def _host_of(finding: Finding) -> str:
    """Return the host that a finding is about, using the name in NSDB if the subject is a registered agent."""
    return finding.subject.name if finding.subject.kind == "agent" else finding.subject.host


def _service_of(finding: Finding) -> tuple[str, str]:
    """Return (host, role) for a finding, where the role is the first part of the check ID, such as "zookeeper"."""
    role, _dot, _name = finding.check.partition(".")
    return finding.subject.host, role


def _mark_suppressed(finding: Finding, waiver_rule: WaiverRule | None) -> Finding:
    """Return a copy of the finding marked as waived, or as skipped if it is unknown or there is no waiver (maintenance)."""
    if waiver_rule and finding.status != "unknown":
        return replace(finding, waiver=waiver_rule.waiver)
    return replace(finding, status="skipped", reason="a host is out of service", remedy="", values={}, state="definite", sample=None)


def _ignored_waiver_note(rule: WaiverRule, finding: Finding, rejection: str) -> Finding:
    """Build the info finding that explains why a waiver does not apply to a finding.

    Unless the waiver has expired or the failure is vital, the remedy suggests a waiver that would apply.

    Args:
        rejection: "expired", or a key of _OBJECTIONS.
    """
    subject = finding.subject
    keys = {"check": finding.check, "host": subject.host, "subject": subject.name if subject.host else str(subject), "accept_impact": True}
    if finding.check == _HOST_RESPONDED:  # nothing on an unresponsive host was checked
        keys = {"check": "*", "host": subject.host}
    suggested_waiver = ", ".join(f"{key}: {json.dumps(value)}" for key, value in keys.items() if value)
    why = f"it ended on {rule.waiver.until}" if rejection == "expired" else _OBJECTIONS[rejection]
    remedies = {"expired": "Fix the finding, or extend the waiver.", "vital": "The last gateway and the quorum cannot be waived."}
    return Finding(
        check="meta.waiver.expired" if rejection == "expired" else "meta.waiver.exceeded",
        subject=Subject("waiver", name=f"{rule.check} {rule.host} {rule.subject}", key=rule.check),
        status="info",
        layer=finding.layer,
        message=f"The waiver of {finding.check} on {subject} does not apply: {why}",
        remedy=remedies.get(rejection, advice(t"To accept that, write a waiver with `{suggested_waiver:verbatim}`.")),
    )
