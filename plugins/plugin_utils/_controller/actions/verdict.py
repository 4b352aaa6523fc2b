# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set the exit code of the run.

This is small and separate from the report, because it must work even if everything else failed.
"""

from __future__ import annotations

from collections.abc import Mapping, Sized
from pathlib import Path
from typing import Any

from . import errors
from .base import BaseAction

# By threshold, the statuses that fail a host.
_FAILING_STATUSES = {"fail": ("fail",), "warn": ("fail", "warn")}


class ActionModule(BaseAction):
    """Derives the verdict from a record, or from one role's findings."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if arguments.get("problem"):
            raise errors.UserError(str(arguments["problem"]))
        record = str(arguments.get("record") or "")
        if not record and "findings" not in arguments:
            raise errors.UserError("verdict: record is empty: open one with midonet.diagnostics.record first")
        crashes = errors.logged_internal_errors(record)
        log = Path(record) / errors.ERRORS
        if "findings" in arguments:
            return _role_verdict(arguments, crashes, str(task_vars.get("inventory_hostname", "")))
        if arguments.get("kind") == "gather":
            return _gather_verdict(crashes, log)
        return _run_verdict(arguments.get("diagnosed") or {}, crashes, log)


def _gather_verdict(crashes: list[str], log: Path) -> dict[str, Any]:
    """Gathering evaluates nothing, so only an internal error fails it."""
    if crashes:
        return errors.crash_result(f"{crashes[0]}; see {log}")
    return {"msg": "no internal errors"}


def _run_verdict(diagnosed: Mapping[str, Any], crashes: list[str], log: Path) -> dict[str, Any]:
    """The verdict of the diagnosis, unless our own code failed along the way."""
    failures = list(dict.fromkeys([*crashes, *diagnosed.get("tool_errors", ())]))
    has_diagnosis = "outcome" in diagnosed
    if has_diagnosis and not failures:
        return {"failed": diagnosed["exceeded"], "verdict": diagnosed["outcome"], "msg": diagnosed["summary"]}
    reason = failures[0] if failures else "the diagnosis is missing"
    report = "the report was still written" if has_diagnosis else "there is no report"
    see_log = f"; see {log}" if crashes else ""
    return errors.crash_result(f"{reason}{_and_more(failures)}; {report}{see_log}")


def _role_verdict(arguments: Mapping[str, Any], crashes: list[str], host: str) -> dict[str, Any]:
    """A standalone role's verdict for one host, from its own and fleet-wide findings."""
    if crashes:
        return errors.crash_result(crashes[0])
    threshold = str(arguments.get("fail_on") or "never")
    statuses = _FAILING_STATUSES.get(threshold, ())
    failures = [finding for finding in arguments["findings"] or () if _fails_host(finding, host, statuses)]
    if not failures:
        return {"msg": "nothing at or above the threshold"}
    first = failures[0]
    fix = f"; fix: {first['remedy']}" if first.get("remedy") else ""
    return {"failed": True, "msg": f"{first['check']}: {first['message']}{fix}{_and_more(failures)}"}


def _fails_host(finding: Mapping[str, Any], host: str, statuses: tuple[str, ...]) -> bool:
    """A finding without a host is about the fleet, and fails every host."""
    return finding["status"] in statuses and not finding["waived"] and finding["host"] in (host, "")


def _and_more(failures: Sized) -> str:
    """The ending of a message that names only the first failure."""
    return f" (and {len(failures) - 1} more)" if len(failures) > 1 else ""
