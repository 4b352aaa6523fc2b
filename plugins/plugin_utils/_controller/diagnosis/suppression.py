# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply waivers and maintenance, as the last stage before the causes are named (docs/internals/impact.md).

There is one rule: a finding and its symptoms are suppressed only if the operator has accepted all of their impact.
"""

from __future__ import annotations

import datetime
import fnmatch
import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ..model import OTHER_HOST, SERVERS, Finding, Subject
from ..texts import plain, t
from .impact import FunctionLoss, Impact, blamed_hosts, count_vms
from .types import OutOfServiceEntry
from .waivers import WaiverRule

Symptoms = Callable[[Iterable[Finding]], list[Finding]]

_WORD = re.compile(r"[\w.-]+")
_HOST_RESPONDED = "meta.host.answered"


class _SuppressionScope(Struct, frozen=True):
    """What the operator has accepted by one waiver, or by declaring maintenance.

    host   the host whose services may be down, if any
    ports  the ports that may be affected
    """

    rule: WaiverRule | None
    host: str = ""
    ports: Collection[str] = ()


class Suppression(Struct, frozen=True, dict=True):
    """The waivers and the maintenance of one run.

    hosts, planned  all hosts of the run, and those in maintenance
    guarded         the hosts that a role verifies; they keep their own findings during maintenance
    effects         the checks that show only an effect, such as a peer that does not answer
    """

    impact: Impact
    waivers: Sequence[WaiverRule]
    today: datetime.date
    hosts: Collection[str]
    planned: frozenset[str]
    guarded: Collection[str]
    effects: Collection[str]

    def apply(self, findings: Sequence[Finding], symptoms_of: Symptoms) -> list[Finding]:
        """Return the findings, waived or skipped where they are suppressed, and a note for each waiver that does not apply."""
        accepted, rejections = self._accepted(findings, symptoms_of)
        # A failure that still counts keeps all its symptoms, so that its impact is complete.
        explained = set(map(id, symptoms_of(finding for finding in findings if finding.status == "fail" and id(finding) not in accepted)))
        roots = [finding for finding in findings if id(finding) in accepted and id(finding) not in explained]
        suppressed = set(map(id, [*roots, *symptoms_of(roots)]))
        stopped = {_service_of(finding) for finding in findings if id(finding) in suppressed and self._stops_service(finding)}

        def revised(finding: Finding) -> Finding:
            if id(finding) in suppressed:
                return _suppressed(finding, accepted[id(finding)].rule)
            host, role = _service_of(finding)
            is_of_stopped_server = finding.status == "unknown" and role in SERVERS and (host, role) in stopped
            return _suppressed(finding, None) if is_of_stopped_server else finding

        return list(map(revised, findings)) + self._notes((finding for finding in findings if id(finding) not in suppressed), rejections)

    def _accepted(self, findings: Sequence[Finding], symptoms_of: Symptoms) -> tuple[dict[int, _SuppressionScope], dict[int, str]]:
        """Return what accepts each finding or symptom, and the objection to each that is not accepted. The keys are their id()."""
        accepted: dict[int, _SuppressionScope] = {}
        rejections = {}
        matched = [[finding, *symptoms_of([finding])] for finding in findings if any(self._scopes(finding))]
        # Symptoms come before their causes: one that is accepted by itself no longer counts against its cause.
        for finding, *symptoms in sorted(matched, key=len):
            remaining = [finding, *(symptom for symptom in symptoms if id(symptom) not in accepted)]
            for scope in self._scopes(finding):
                rejections[id(finding)] = self._rejection_reason(scope, remaining)
                if not rejections[id(finding)]:
                    accepted.update(dict.fromkeys(map(id, remaining), scope))
                    break
        return accepted, rejections

    # What the operator has accepted

    @cached_property
    def _valid(self) -> list[WaiverRule]:
        return [rule for rule in self.waivers if not rule.expired(self.today)]

    @cached_property
    def _host_waivers(self) -> dict[str, WaiverRule]:
        """By host, the waiver that covers all of it. A dead agent outside the inventory goes by its name in NSDB."""
        hosts = {*self.hosts, *map(_host_of, self.impact.failures)} - {""}
        return {host: rule for rule in self._valid if rule.is_for_whole_hosts for host in fnmatch.filter(hosts, rule.host)}

    @cached_property
    def _waived(self) -> frozenset[str]:
        return frozenset(self._host_waivers).intersection(self.hosts)

    @cached_property
    def _blamed(self) -> set[str]:
        return blamed_hosts(failure.subject for failure in self.impact.failures if self.impact.functions_of(failure))

    @cached_property
    def _absent(self) -> set[str]:
        """The hosts that may be away altogether."""
        return {*filter(self.impact.is_spare, self.planned), *filter(self.impact.has_handed_over, self._waived)}

    @cached_property
    def _port_by_name(self) -> dict[str, str]:
        """The UUID of each VM's port, by the subjects that name it in a waiver."""
        return {
            name: vm.port for vm in self.impact.vms for name in (vm.port, f"tap{vm.port[:11]}", vm.interface, f"{vm.host}:{vm.interface}")
        }

    def _scopes(self, finding: Finding) -> Iterator[_SuppressionScope]:
        """Yield the waivers and declarations that match a finding, whatever its impact."""
        for host in self._hosts_accounting_for(finding):
            rule = self._host_waivers.get(host)
            # The VMs of a host outside the inventory are known only from the finding about it.
            vms = self.impact.on_host(host) if host in self.hosts else self.impact.named_by(finding) or ()
            yield _SuppressionScope(rule, host, {vm.port for vm in vms} if rule else ())
        for rule in self._valid:
            if rule.covers(finding) and not rule.is_for_whole_hosts:
                yield _SuppressionScope(rule, ports={self._port_by_name.get(rule.subject, "")})

    def _hosts_accounting_for(self, finding: Finding) -> list[str]:
        """Return the hosts that are out of service, and whose absence the finding may show."""
        host = _host_of(finding)
        if finding.status in ("error", "info"):
            return []
        is_result = finding.status != "unknown" and finding.check != _HOST_RESPONDED
        if self._is_planned(finding) or (host in self._host_waivers and (is_result or host in self._absent)):
            return [host]
        others = {finding.subject.peer, finding.values.get(OTHER_HOST)}
        if finding.status == "unknown":
            is_needed = finding.is_unsettled or self.impact.details[finding.check].needed_for
            return sorted(self._absent & others.union(() if is_needed else _WORD.findall(finding.reason)))
        return sorted(self._absent & others) if finding.check in self.effects else []

    def _is_planned(self, finding: Finding) -> bool:
        subject = finding.subject
        is_guarded = subject.host in self.guarded and not subject.peer
        return subject.host in self.planned and not is_guarded and self.impact.can_do_without(finding)

    # The rule

    def _rejection_reason(self, scope: _SuppressionScope, findings: Sequence[Finding]) -> str:
        """Return why a finding and its symptoms cannot be suppressed, as a key of "objection" in en.yml; empty if they can."""
        host = scope.host
        subject = findings[0].subject
        # That one end of a failed pair is waived does not show that this end is at fault.
        is_either_end = subject.kind == "pair" and not (host and self.impact.is_spare(host))
        at_fault = self._blamed.intersection((subject.host, subject.peer)) if is_either_end else {host or subject.host}
        failures = [finding for finding in findings if finding.status == "fail"]
        if self._is_vital(failures, at_fault):
            return "vital"
        if scope.rule and scope.rule.accepts_impact_of(findings[0]):
            return ""
        to_losses = [self._rejection_for_function(loss, scope) for loss in self.impact.losses(failures, at_fault)]
        to_services = [self._rejection_for_service(failure, host) for failure in failures]
        return next(filter(None, to_losses + to_services), "")

    def _rejection_for_function(self, loss: FunctionLoss, scope: _SuppressionScope) -> str:
        if loss.vms:
            return "" if all(vm.port in scope.ports for vm in loss.vms) else "vms"
        is_on_waived_host = scope.rule and loss.host == scope.host and loss.host in self._absent
        return "" if is_on_waived_host else "function"

    def _is_vital(self, failures: Sequence[Finding], at_fault: Collection[str]) -> bool:
        """Tell whether these failures take away the quorum or the last gateway."""
        of_zookeeper = [failure for failure in failures if failure.check.startswith("zookeeper.")]
        of_edge = [failure for failure in failures if self.impact.details[failure.check].impact == "gateway" and not failure.subject.host]
        if self.impact.losses(of_zookeeper + of_edge):
            return True
        of_hosts = (failure for failure in failures if self.impact.named_by(failure) is None)
        return any(loss.function == "outside" and self.impact.is_last_gateway(loss.host) for loss in self.impact.losses(of_hosts, at_fault))

    def _stops_service(self, finding: Finding) -> bool:
        details = self.impact.details[finding.check]
        return finding.status == "fail" and (details.stops_service or details.redundant)

    def _rejection_for_service(self, failure: Finding, accepted_host: str) -> str:
        host = failure.subject.host
        groups = self.impact.service_groups(failure)
        if self._stops_service(failure):
            is_accepted = accepted_host in {host, failure.subject.peer} - {""} and all(group.works_without(host) for group in groups)
            if not is_accepted:
                return "service"
        misleads_clients = self.impact.functions_of(failure) and any(host in group.serving for group in groups if group.kind != "gateway")
        return "clients" if misleads_clients else ""

    # What the operator is told

    def _notes(self, remaining: Iterable[Finding], rejections: dict[int, str]) -> list[Finding]:
        """Return a note for each waiver that matches a finding that still counts."""
        notes: dict[WaiverRule, Finding] = {}
        for finding in remaining:
            for rule in self.waivers:
                rejection = "expired" if rule.expired(self.today) else rejections.get(id(finding))
                if rejection and rule not in notes and rule.covers(finding):
                    notes[rule] = _note(rule, finding, rejection)
        return list(notes.values())

    def waived_ports(self, findings: Sequence[Finding]) -> set[str]:
        """Return the ports that may not work, as the operator has accepted. findings: the result of apply()."""
        lost = self.impact.losses((finding for finding in findings if finding.waiver), self._absent)
        named = {self._port_by_name.get(rule.subject) for rule in self._valid}.intersection(
            finding.subject.key for finding in findings if finding.waiver
        )
        unproven = [vm for vm in self.impact.vms if vm.attachment != "plugged" and (vm.host in self._waived or vm.port in named)]
        return {vm.port for vms in (unproven, *(loss.vms for loss in lost)) for vm in vms}

    def entries(self) -> Iterator[OutOfServiceEntry]:
        """Describe the hosts that are in maintenance, and those that are waived as a whole."""
        at_risk = (group for group in self.impact.groups if not group.works_without(*self.planned, *self._waived))
        last_members = {member for group in at_risk for member in group.members}
        for how, hosts in (("planned", self.planned - self._waived), ("waived", self._waived)):
            if not hosts:
                continue
            absent = hosts & self._absent
            hidden = count_vms(vm for host in absent for vm in self.impact.on_host(host))
            parts = [t(f"service.{how}", hosts=plain.hosts(hosts), vms=hidden), *self.impact.what_is_left(absent)]
            text = t("service.needed", line="; ".join(parts), hosts=plain.hosts(hosts - (absent - last_members)))
            yield OutOfServiceEntry(text=text, hosts=plain.natural_order(hosts), excused=plain.natural_order(absent))


def _host_of(finding: Finding) -> str:
    return finding.subject.name if finding.subject.kind == "agent" else finding.subject.host


def _service_of(finding: Finding) -> tuple[str, str]:
    role, _dot, _name = finding.check.partition(".")
    return finding.subject.host, role


def _suppressed(finding: Finding, rule: WaiverRule | None) -> Finding:
    if rule and finding.status != "unknown":
        return replace(finding, waiver=rule.waiver)
    return replace(finding, status="skipped", reason=t("service.skipped"), remedy="", values={})


def _note(rule: WaiverRule, finding: Finding, rejection: str) -> Finding:
    subject = finding.subject
    keys = {"check": finding.check, "host": subject.host, "subject": subject.name if subject.host else str(subject), "accept_impact": True}
    if finding.check == _HOST_RESPONDED:  # nothing on a silent host was checked
        keys = {"check": "*", "host": subject.host}
    accepting = ", ".join(f"{key}: {json.dumps(value)}" for key, value in keys.items() if value)
    why = t(f"objection.{rejection}", until=rule.waiver.until)
    return Finding(
        check="meta.waiver.expired" if rejection == "expired" else "meta.waiver.exceeded",
        subject=Subject("waiver", name=f"{rule.check} {rule.host} {rule.subject}", key=rule.check),
        status="info",
        layer=finding.layer,
        message=t("objection.line", check=finding.check, subject=str(subject), why=why),
        remedy=t(f"objection.{rejection}_fix") if rejection in ("expired", "vital") else t("objection.accept", keys=accepting),
    )
