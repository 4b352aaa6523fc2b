# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts that are in maintenance or waived as a whole, and the findings that therefore do not count (docs/tasks/maintenance.md)."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from .. import causes
from ..diagnosis.impact import count_servers
from ..diagnosis.types import OutOfServiceEntry
from ..model import OTHER_HOST, Finding
from ..record.findings import CheckResults
from ..record.record import Record
from ..texts import plain, t
from ..topology.model import group_by
from .facts import HostOverview
from .rules import Rules

_WORD = re.compile(r"[\w.-]+")


class OutOfService:
    """Decides which findings are excused, and so do not count, because a host is in maintenance or waived as a whole.

    Maintenance excuses only what hurts no VM. A waiver also accepts the loss of the host's own VMs. Neither covers a group's last members.
    """

    def __init__(self, overview: HostOverview, rules: Rules, is_guard: bool = False) -> None:
        """is_guard: a role is used alone to verify its hosts, so a host in maintenance that answers keeps its own findings."""
        self._is_guard = is_guard
        self._rules = rules
        self._account = overview.account(rules)
        self._waived = set(filter(rules.is_waived, overview.hosts))
        self._planned = set(filter(rules.is_in_maintenance, overview.hosts)) - self._waived
        self._answering = {host for host in self._planned if overview.hosts[host].answered}
        self._excused = {*filter(self._account.is_spare, self._planned), *filter(self._account.has_handed_over, self._waived)}
        self._against_topology = {check.id for check in rules.checks if check.definition.rests_on is not None}

    def entries(self) -> Iterator[OutOfServiceEntry]:
        last_members = self._account.members_short_of(self._planned | self._waived)
        for how, hosts in (("planned", self._planned), ("waived", self._waived)):
            if not hosts:
                continue
            excused = hosts & self._excused
            hidden = count_servers(vm for host in excused for vm in self._account.on_host(host))
            parts = [t(f"service.{how}", hosts=plain.hosts(hosts), vms=hidden), *self._account.what_is_left(excused)]
            text = t("service.needed", line="; ".join(parts), hosts=plain.hosts(hosts - (excused - last_members)))
            yield OutOfServiceEntry(text=text, hosts=plain.natural_order(hosts), excused=plain.natural_order(excused))

    def revised(self, findings: Sequence[Finding]) -> Iterator[Finding]:
        """The findings, with excused ones set to "skipped". Waived ones stay for the report, but lose a waiver that they exceed."""
        excused = self._excused_among(findings)
        for finding in findings:
            is_guarded = self._is_guard and finding.subject.host in self._answering and not finding.subject.peer
            if finding.waiver:
                yield replace(finding, waiver=None) if self._exceeds_waiver(finding) else finding
            elif id(finding) in excused and not is_guarded:
                yield replace(finding, status="skipped", reason=t("service.skipped"), remedy="", values={})
            else:
                yield finding

    def _exceeds_waiver(self, finding: Finding) -> bool:
        """Whether a failure is waived only with its whole host, although it hurts other hosts' VMs or leaves a group too small."""
        host = finding.subject.host
        if finding.status != "fail" or host not in self._waived or host in self._excused:
            return False
        specific = (rule for rule in self._rules.waivers if not rule.is_for_whole_hosts and not rule.expired(self._rules.today))
        if any(rule.covers(finding) for rule in specific):
            return False
        return host in self._account.members_short_of(()) or any(vm.host != host for vm in self._account.behind([finding]))

    def _excused_among(self, findings: Sequence[Finding]) -> set[int]:
        """The id() of each finding that does not count."""
        excused = {id(finding) for finding in findings if self._is_excused(finding)}
        found = causes.find(findings, self._rules.edges)
        for cause in (*found.causes, *found.waived):
            if excused.issuperset(map(id, cause.findings)):
                excused |= {id(symptom.finding) for symptom in cause.symptoms if self._is_mere_echo(symptom.finding)}
        return excused

    def _is_excused(self, finding: Finding) -> bool:
        subject = finding.subject
        if finding.status in ("error", "info"):
            return False
        if subject.host in self._excused:
            return bool(subject.peer) or all(vm.host in self._excused for vm in self._account.behind([finding]))
        # Other hosts' findings about an excused host are excused too.
        # The exception: a host that sends traffic there although the topology says otherwise has a fault of its own.
        is_seen_by_neighbour = not self._excused.isdisjoint((subject.peer, finding.values.get(OTHER_HOST)))
        if is_seen_by_neighbour and finding.check not in self._against_topology:
            return True
        if subject.host in self._answering:
            return self._account.only_cost_capacity([finding])
        is_side_note = finding.status == "unknown" and not finding.is_unsettled and not self._rules.details[finding.check].needed_for
        return is_side_note and not self._excused.isdisjoint(_WORD.findall(finding.reason))

    def _is_mere_echo(self, symptom: Finding) -> bool:
        """Whether a symptom only shows that the excused host is away, and no function of the cloud is lost."""
        if symptom.status == "warn" or self._rules.edges.traits[symptom.check].from_log:
            return True
        details = self._rules.details[symptom.check]
        return not (details.needed_for or details.breaks)


def with_excuses(by_role: dict[str, CheckResults], record: Record, rules: Rules) -> dict[str, CheckResults]:
    """The same results, in which excused findings are skipped. So reports, comparisons and guards all agree on them."""
    if not any(map(rules.is_out_of_service, record.hosts())):
        return by_role
    findings = [finding for results in by_role.values() for finding in results.not_quiet()]
    out_of_service = OutOfService(HostOverview.of(record, rules), rules, is_guard=record.run.playbook.is_role)
    by_check = group_by(out_of_service.revised(findings), lambda finding: finding.check)
    for results in by_role.values():
        results.findings = {check: by_check.get(check, []) for check in results.findings}
    return by_role
