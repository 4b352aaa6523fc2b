# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts that are in maintenance or waived as a whole, and the findings that therefore do not count (docs/maintenance.md)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from .. import causes
from ..causes.titles import mentions
from ..model import OTHER_HOST, Finding
from ..record.findings import CheckResults
from ..record.record import ANSWERED, Record
from ..report import plain
from ..report.account import count_servers
from ..report.types import OutOfServiceEntry
from ..texts import t
from ..topology.model import group_by
from .facts import HostOverview
from .rules import Rules


class OutOfService:
    """Maintenance excuses what hurts no VM. A waiver also accepts the loss of the host's own VMs. Neither covers a group's last members."""

    def __init__(self, overview: HostOverview, rules: Rules) -> None:
        self._rules = rules
        self._account = overview.account(rules)
        self._waived = set(filter(rules.is_waived, overview.known))
        self._planned = set(filter(rules.is_in_maintenance, overview.known)) - self._waived
        self._answering = {host for host in self._planned if overview.known[host]["state"] in ANSWERED}
        self._excused = {*filter(self._account.is_spare, self._planned), *filter(self._account.is_dispensable, self._waived)}
        self._against_topology = {check.id for check in rules.checks if "rests_on" in check.definition}

    def entries(self) -> Iterator[OutOfServiceEntry]:
        for how, hosts in (("planned", self._planned), ("waived", self._waived)):
            if not hosts:
                continue
            excused = hosts & self._excused
            hidden = count_servers(vm for host in excused for vm in self._account.on_host(host))
            parts = [t(f"service.{how}", hosts=plain.hosts(hosts), vms=hidden), *self._account.what_is_left(excused)]
            text = t("service.needed", line="; ".join(parts), hosts=plain.hosts(hosts - excused))
            yield OutOfServiceEntry(text=text, hosts=plain.natural_order(hosts), excused=plain.natural_order(excused))

    def excused_among(self, findings: Sequence[Finding]) -> set[int]:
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
        # A host that sends to it against the topology has a fault of its own.
        is_seen_by_neighbour = not self._excused.isdisjoint((subject.peer, finding.values.get(OTHER_HOST)))
        if is_seen_by_neighbour and finding.check not in self._against_topology:
            return True
        if subject.host in self._answering:
            return self._account.only_cost_capacity([finding])
        is_side_note = finding.status == "unknown" and not finding.is_unsettled and not self._rules.details.get(finding.check, "needed_for")
        return is_side_note and any(mentions(finding.reason, host) for host in self._excused)

    def _is_mere_echo(self, symptom: Finding) -> bool:
        """Whether another host only notices the absence, and loses no function by it."""
        if symptom.status == "warn" or symptom.check in self._rules.edges.traits.from_log:
            return True
        return not any(self._rules.details.get(symptom.check, key) for key in ("needed_for", "breaks"))


def with_excuses(by_role: dict[str, CheckResults], record: Record, rules: Rules) -> dict[str, CheckResults]:
    """The same results, in which excused findings are skipped. So reports, comparisons and guards all agree on them."""
    if not any(map(rules.is_out_of_service, record.hosts())):
        return by_role
    findings = [finding for results in by_role.values() for finding in results.not_quiet()]
    excused = OutOfService(HostOverview.of(record, rules), rules).excused_among(findings)
    by_check = group_by(findings, lambda finding: finding.check)
    for results in by_role.values():
        for check in list(results.packed):
            results.revise(check, [_skipped(finding) if id(finding) in excused else finding for finding in by_check.get(check, ())])
    return by_role


def _skipped(finding: Finding) -> Finding:
    """One that has a waiver stays, for the report's list of them."""
    return finding if finding.waiver else replace(finding, status="skipped", reason=t("service.skipped"), remedy="", values={})
