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
from ..report.screen import screen
from ..texts import count, t
from . import common, display, layers
from . import options as public
from .base import FleetAction
from .errors import UserError

# Compile once in the parent process. Errors surface when the record is opened.
with contextlib.suppress(CheckError):
    pipeline.collection_checks()

_SHOWN = ("fail", "warn", "unknown", "error", "pass")


class ActionModule(FleetAction):
    """Keeps the findings in the record and prints one line."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        role = str(arguments.get("role") or "")
        if role not in layers.ROLES:
            raise UserError(f"judge: {role!r} is not a role of this collection{public.did_you_mean(role, layers.ROLES)}")
        record = common.open_record(arguments.get("record"))
        number_secrets(record)
        judgement = common.as_user_error(
            lambda: pipeline.evaluate(record, role, common.prepared_facts(2 if common.prepared_facts(2).exists() else 1))
        )
        counts = sum((Counter(told) for told in judgement.counts.values()), Counter[str]())
        if not arguments.get("silent") and (judgement.hosts or _told(counts)):
            self.say(progress(role, judgement.hosts, counts))
        result: dict[str, Any] = {"role": role, "counts": {status: counts[status] for status in STATUSES if counts[status]}}
        if arguments.get("findings"):
            # The role is used alone, so no later task prints the causes.
            diagnosis = common.as_user_error(lambda: pipeline.diagnose(record))
            if diagnosis["causes"]:
                color = public.read(task_vars, self.template, ("midonet_color",))["color"]
                self.say("\n" + screen(diagnosis, display.width(), display.coloured(color)))
            result["findings"] = [plain(finding) for finding in judgement.not_quiet()]
        return result


def progress(role: str, hosts: int, counts: Mapping[str, int]) -> str:
    """The progress line of a role."""
    return f"{role:<10} {count(hosts, 'host') if hosts else '':>10}  {', '.join(_told(counts)) or t('progress.nothing')}"


def _told(counts: Mapping[str, int]) -> list[str]:
    return [t(f"progress.{status}", n=counts[status]) for status in _SHOWN if counts.get(status)]


def plain(finding: Finding) -> dict[str, Any]:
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
