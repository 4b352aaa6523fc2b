# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate one role's checks for all hosts of a record."""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..checks import Check
from ..diagnosis.types import Diagnosis
from ..model import STATUSES, Finding
from ..record.numbers import number_secrets
from ..record.record import Record
from ..report.screen import screen
from ..run import pipeline
from ..run.rules import Rules, collection_checks, collection_edges
from ..schema import FileError, did_you_mean
from ..texts import count, plain, t
from . import common, display, layers
from . import options as public
from .base import FleetAction
from .errors import UserError
from .inventory import Inventory

# Compile once in the parent process. Errors surface when the record is opened.
with contextlib.suppress(FileError):
    collection_edges()

_STATUSES_SHOWN = ("fail", "warn", "unknown", "error", "pass")


class ActionModule(FleetAction):
    """Keeps the findings in the record and prints one line."""

    is_skipped_in_dry_run = True

    @common.as_user_error()
    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        role = str(arguments.get("role") or "")
        if role not in layers.ROLES:
            raise UserError(f"judge: {role!r} is not a role of this collection{did_you_mean(role, layers.ROLES)}")
        record = common.open_record(arguments.get("record"))
        number_secrets(record)
        evaluation = pipeline.evaluate(record, role)
        counts: Counter[str] = Counter()
        for counts_of_check in evaluation.counts.values():
            counts.update(counts_of_check)
        has_results = evaluation.hosts or _count_phrases(counts)
        if has_results and not arguments.get("silent"):
            self.say(_progress_line(role, evaluation.hosts, counts))
        result: dict[str, Any] = {"role": role, "counts": {status: counts[status] for status in STATUSES if counts[status]}}
        if arguments.get("findings"):
            # The role is used alone, so no later task prints the causes.
            diagnosis = pipeline.diagnose(record)
            self._print_causes(diagnosis, task_vars)
            result["tool_errors"] = diagnosis["tool_errors"]
            result |= self._for_verdict(record, role, _causes_first(evaluation.not_quiet(), diagnosis), task_vars)
        return result

    def _for_verdict(self, record: Record, role: str, findings: Iterable[Finding], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """The findings of a role that is used alone, and what else decides which hosts fail."""
        rules = Rules.of(record, same_run=True)
        self._note_checks_of_other_roles(rules.checks, role)
        needed_for = {check.id: check.definition.report.needed_for for check in rules.checks}
        inventory = Inventory(task_vars, public.read(public.GroupOptions, task_vars, self.template), self.template)
        groups = sorted(layers.REDUNDANT_GROUPS.intersection(layers.ROLES[role]))
        how_to_ask = _how_to_ask(inventory, record.hosts(), groups)
        entries = [_as_dict(finding, needed_for.get(finding.check, ()), how_to_ask) for finding in findings if finding.status != "skipped"]

        asked = {group: record.hosts_in(group) for group in groups}
        left_out = {group: inventory.left_out(hosts, [group]) for group, hosts in asked.items() if hosts}
        unvouched = pipeline.unvouched_members(record, left_out)
        return {
            "findings": entries,
            "members": asked,
            "accept_incomplete": record.run.accept_incomplete,
            # The refusal for each group that has members of unknown state.
            "unasked": {group: t("guard.unasked", group=group, hosts=plain.hosts(hosts)) for group, hosts in unvouched.items()},
            # The members that must not be counted on, whether they were asked or not.
            "out_of_service": {group: list(filter(rules.is_out_of_service, asked[group] + others)) for group, others in left_out.items()},
        }

    def _note_checks_of_other_roles(self, checks: Iterable[Check], role: str) -> None:
        """Print a note for each custom check that belongs to another role, so that none is skipped silently."""
        ours = {check.id for check in collection_checks()}
        for check in checks:
            if check.id not in ours and check.role != role:
                self.note(t("guard.other_check", check=check.id, role=check.role))

    def _print_causes(self, diagnosis: Diagnosis, task_vars: Mapping[str, Any]) -> None:
        if diagnosis["causes"]:
            color = public.read_one("midonet_color", task_vars, self.template) or "auto"
            self.say("\n" + screen(diagnosis, display.width(), display.coloured(color)))


def _causes_first(findings: Iterable[Finding], diagnosis: Diagnosis) -> list[Finding]:
    """Sort the findings by check, root causes first, because a failed host's message names only its first finding."""
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return sorted(findings, key=lambda finding: (finding.check not in causes, finding.check))


def _progress_line(role: str, hosts: int, counts: Mapping[str, int]) -> str:
    host_count = count(hosts, "host") if hosts else ""
    results = ", ".join(_count_phrases(counts)) or t("progress.nothing")
    return f"{role} {host_count:>{20 - len(role)}}  {results}"


def _count_phrases(counts: Mapping[str, int]) -> list[str]:
    return [t(f"progress.{status}", n=counts[status]) for status in _STATUSES_SHOWN if counts.get(status)]


def _how_to_ask(inventory: Inventory, asked: Sequence[str], groups: Sequence[str]) -> str:
    """Advice to include the unasked hosts of these groups, or else the unasked API hosts, which most roles need; "" if there are none."""
    left_out = inventory.left_out(asked, groups) or inventory.left_out(asked, ["api"])
    if not left_out:
        return ""
    return t("guard.add_to_limit" if inventory.limit else "guard.add_to_play", hosts=plain.hosts(left_out))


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
