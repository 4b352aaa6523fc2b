# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set the exit code of the run.

This is small and separate from the report, because it must work even if everything else failed.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from . import errors
from .base import BaseAction


class ActionModule(BaseAction):
    """Derives the verdict from a record, or from one role's findings."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if arguments.get("problem"):
            raise errors.UserError(str(arguments["problem"]))
        record = str(arguments.get("record") or "")
        if not record and "findings" not in arguments:
            raise errors.UserError("verdict: record is empty: open one with midonet.diagnostics.record first")
        own = errors.logged_internal_errors(record)
        if "findings" in arguments:
            return _of_role(arguments, own, str(task_vars.get("inventory_hostname", "")))
        if arguments.get("kind") == "gather":
            if own:
                log = Path(record) / errors.ERRORS
                return errors.internal_error_result(f"{errors.NAME} hit an internal error: {own[0]}; see {log}", midonet_error="crashed")
            return {"msg": "no internal errors"}
        diagnosed = arguments.get("diagnosed") or {}
        failures = list(dict.fromkeys([*own, *diagnosed.get("tool_errors", ())]))
        if "outcome" not in diagnosed or failures:
            written = "the report was still written" if "outcome" in diagnosed else "there is no report"
            reason = failures[0] if failures else "the diagnosis is missing"
            more = f" (and {len(failures) - 1} more)" if len(failures) > 1 else ""
            where = f"; see {Path(record) / errors.ERRORS}" if own else ""
            message = f"{errors.NAME} hit an internal error: {reason}{more}; {written}{where}"
            return errors.internal_error_result(message, midonet_error="crashed")
        return {"failed": diagnosed["exceeded"], "verdict": diagnosed["outcome"], "msg": diagnosed["summary"]}


def _of_role(arguments: Mapping[str, Any], own: list[str], host: str) -> dict[str, Any]:
    """A standalone role's verdict for one host, from its own and fleet-wide findings."""
    if own:
        return errors.internal_error_result(f"{errors.NAME} hit an internal error: {own[0]}", midonet_error="crashed")
    threshold = str(arguments.get("fail_on") or "never")
    counting = {"fail": ("fail",), "warn": ("fail", "warn")}.get(threshold, ())
    mine = [
        finding
        for finding in arguments["findings"] or ()
        if finding["status"] in counting and not finding["waived"] and finding["host"] in (host, "")
    ]
    if not mine:
        return {"msg": "nothing at or above the threshold"}
    more = f" (and {len(mine) - 1} more)" if len(mine) > 1 else ""
    fix = f"; fix: {mine[0]['remedy']}" if mine[0].get("remedy") else ""
    return {"failed": True, "msg": f"{mine[0]['check']}: {mine[0]['message']}{fix}{more}"}
