# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate one role's checks for all hosts of a record."""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Mapping
from typing import Any

from .. import pipeline
from ..checks.errors import CheckError
from ..model import STATUSES, Finding
from ..record.numbers import number_secrets
from ..record.record import Record
from ..report.screen import screen
from ..texts import count, t
from . import common, display, layers
from . import options as public
from .base import FleetAction
from .errors import UserError

# Compile once in the parent process. Errors surface when the record is opened.
with contextlib.suppress(CheckError):
    pipeline.collection_checks()

_STATUSES_SHOWN = ("fail", "warn", "unknown", "error", "pass")


class ActionModule(FleetAction):
    """Keeps the findings in the record and prints one line."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        role = str(arguments.get("role") or "")
        if role not in layers.ROLES:
            raise UserError(f"judge: {role!r} is not a role of this collection{public.did_you_mean(role, layers.ROLES)}")
        record = common.open_record(arguments.get("record"))
        number_secrets(record)
        last_round = 2 if common.prepared_facts(2).exists() else 1
        evaluation = common.as_user_error(lambda: pipeline.evaluate(record, role, common.prepared_facts(last_round)))
        counts: Counter[str] = Counter()
        for counts_of_check in evaluation.counts.values():
            counts.update(counts_of_check)
        has_results = evaluation.hosts or _count_phrases(counts)
        if has_results and not arguments.get("silent"):
            self.say(_progress_line(role, evaluation.hosts, counts))
        result: dict[str, Any] = {"role": role, "counts": {status: counts[status] for status in STATUSES if counts[status]}}
        if arguments.get("findings"):
            # The role is used alone, so no later task prints the causes.
            self._print_causes(record, task_vars)
            result["findings"] = [_as_dict(finding) for finding in evaluation.not_quiet()]
        return result

    def _print_causes(self, record: Record, task_vars: Mapping[str, Any]) -> None:
        diagnosis = common.as_user_error(lambda: pipeline.diagnose(record))
        if diagnosis["causes"]:
            color = public.read(task_vars, self.template, ("midonet_color",))["color"]
            self.say("\n" + screen(diagnosis, display.width(), display.coloured(color)))


def _progress_line(role: str, hosts: int, counts: Mapping[str, int]) -> str:
    host_count = count(hosts, "host") if hosts else ""
    results = ", ".join(_count_phrases(counts)) or t("progress.nothing")
    return f"{role:<10} {host_count:>10}  {results}"


def _count_phrases(counts: Mapping[str, int]) -> list[str]:
    return [t(f"progress.{status}", n=counts[status]) for status in _STATUSES_SHOWN if counts.get(status)]


def _as_dict(finding: Finding) -> dict[str, Any]:
    """Convert a finding to a dictionary for playbooks."""
    subject = finding.subject
    return {
        "check": finding.check,
        "status": finding.status,
        "host": subject.host,
        "subject": str(subject),
        "message": finding.message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "waived": finding.waiver is not None,
    }
