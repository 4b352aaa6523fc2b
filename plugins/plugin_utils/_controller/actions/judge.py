# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate one role's checks for all hosts of a record."""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..checks import Check
from ..model import STATUSES, Finding
from ..record.numbers import number_secrets
from ..record.record import Record
from ..report import plain
from ..report.screen import screen
from ..run import pipeline
from ..run.rules import Rules
from ..schema import FileError
from ..texts import count, t
from . import common, display, layers
from . import options as public
from .base import FleetAction
from .errors import UserError
from .inventory import members_left_out, servers_left_out

# Compile once in the parent process. Errors surface when the record is opened.
with contextlib.suppress(FileError):
    pipeline.collection_edges()

_STATUSES_SHOWN = ("fail", "warn", "unknown", "error", "pass")


class ActionModule(FleetAction):
    """Keeps the findings in the record and prints one line."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        role = str(arguments.get("role") or "")
        if role not in layers.ROLES:
            raise UserError(f"judge: {role!r} is not a role of this collection{public.did_you_mean(role, layers.ROLES)}")
        record = common.open_record(arguments.get("record"))
        number_secrets(record)
        evaluation = common.as_user_error(lambda: pipeline.evaluate(record, role))
        counts: Counter[str] = Counter()
        for counts_of_check in evaluation.counts.values():
            counts.update(counts_of_check)
        has_results = evaluation.hosts or _count_phrases(counts)
        if has_results and not arguments.get("silent"):
            self.say(_progress_line(role, evaluation.hosts, counts))
        result: dict[str, Any] = {"role": role, "counts": {status: counts[status] for status in STATUSES if counts[status]}}
        if arguments.get("findings"):
            # The role is used alone, so no later task prints the causes.
            diagnosis = common.as_user_error(lambda: pipeline.diagnose(record))
            self._print_causes(diagnosis, task_vars)
            result |= self._for_verdict(record, role, _causes_first(evaluation.not_quiet(), diagnosis), task_vars)
        return result

    def _for_verdict(self, record: Record, role: str, findings: Iterable[Finding], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """The findings of a role that is used alone, and what else decides which hosts fail."""
        checks = pipeline.checks_for(record)
        self._note_checks_of_other_roles(checks, role)
        needed_for = {check.id: check.definition.report.needed_for for check in checks}
        how_to_ask = self._how_to_ask(record, role, task_vars)
        entries = [_as_dict(finding, needed_for.get(finding.check, ()), how_to_ask) for finding in findings if finding.status != "skipped"]
        return {
            "findings": entries,
            "members": _members(record, role),
            "accept_incomplete": bool(record.manifest.get("accept_incomplete")),
            "unasked": self._unasked(record, role, task_vars),
            "out_of_service": self._out_of_service(record, role, task_vars),
        }

    def _unasked(self, record: Record, role: str, task_vars: Mapping[str, Any]) -> dict[str, str]:
        """The refusal for each group that has members of unknown state."""
        left_out = members_left_out(task_vars, self._group_options(task_vars), _members(record, role))
        unvouched = pipeline.unvouched_members(record, left_out)
        return {group: t("guard.unasked", group=group, hosts=plain.hosts(hosts)) for group, hosts in unvouched.items()}

    def _out_of_service(self, record: Record, role: str, task_vars: Mapping[str, Any]) -> dict[str, list[str]]:
        """By redundant group, the members that must not be counted on, whether they were asked or not."""
        asked = _members(record, role)
        left_out = members_left_out(task_vars, self._group_options(task_vars), asked)
        rules = Rules.of(record, same_run=True)
        return {group: list(filter(rules.is_out_of_service, [*asked[group], *others])) for group, others in left_out.items()}

    def _group_options(self, task_vars: Mapping[str, Any]) -> Mapping[str, Any]:
        return public.read(task_vars, self.template, [f"midonet_{group}_group" for group in layers.GROUPS])

    def _note_checks_of_other_roles(self, checks: Iterable[Check], role: str) -> None:
        """An operator's check is never left out silently."""
        ours = {check.id for check in pipeline.collection_checks()}
        for check in checks:
            if check.id not in ours and check.role != role:
                self.note(t("guard.other_check", check=check.id, role=check.role))

    def _how_to_ask(self, record: Record, role: str, task_vars: Mapping[str, Any]) -> str:
        """The remedy for unknown findings if servers or gateways were not asked; otherwise empty."""
        left_out = servers_left_out(task_vars, self._group_options(task_vars), record.hosts(), role)
        if not left_out:
            return ""
        return t("guard.add_to_limit" if task_vars.get("ansible_limit") else "guard.add_to_play", hosts=plain.hosts(left_out))

    def _print_causes(self, diagnosis: Mapping[str, Any], task_vars: Mapping[str, Any]) -> None:
        if diagnosis["causes"]:
            color = public.read(task_vars, self.template, ("midonet_color",))["color"]
            self.say("\n" + screen(diagnosis, display.width(), display.coloured(color)))


def _causes_first(findings: Iterable[Finding], diagnosis: Mapping[str, Any]) -> list[Finding]:
    """A failed host's message names only its first finding, which should be a cause. The rest is sorted by check."""
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return sorted(findings, key=lambda finding: (finding.check not in causes, finding.check))


def _progress_line(role: str, hosts: int, counts: Mapping[str, int]) -> str:
    host_count = count(hosts, "host") if hosts else ""
    results = ", ".join(_count_phrases(counts)) or t("progress.nothing")
    return f"{role} {host_count:>{20 - len(role)}}  {results}"


def _count_phrases(counts: Mapping[str, int]) -> list[str]:
    return [t(f"progress.{status}", n=counts[status]) for status in _STATUSES_SHOWN if counts.get(status)]


def _members(record: Record, role: str) -> dict[str, list[str]]:
    """The hosts of each redundant group that the role checks."""
    hosts = record.manifest.get("hosts", {})
    groups = sorted(layers.REDUNDANT_GROUPS.intersection(layers.ROLES[role]))
    return {group: [name for name, entry in hosts.items() if group in entry["groups"]] for group in groups}


def _as_dict(finding: Finding, needed_for: Sequence[str], how_to_ask: str) -> dict[str, Any]:
    """Convert a finding to a dictionary for playbooks."""
    subject = finding.subject
    if finding.is_unsettled and not needed_for:
        needed_for = ["connections"]
    message, remedy = finding.message, finding.remedy
    if finding.status in ("unknown", "error"):
        message = finding.reason
    if finding.status == "unknown" and needed_for:
        remedy = remedy or how_to_ask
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
