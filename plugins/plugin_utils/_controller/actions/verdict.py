# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set the exit code of the run.

This is small and separate from the report, because it must work even if everything else failed.
"""

from __future__ import annotations

from collections.abc import Mapping, Sized
from pathlib import Path
from typing import Any

from ..run import errors
from ..run.outcome import Outcome
from .base import BaseAction
from .current_run import load_outcome

# By threshold, the statuses that fail a host.
_FAILING_STATUSES = {"fail": ("fail",), "warn": ("fail", "warn")}


class ActionModule(BaseAction):
    """Turns the outcome of a run into the result of its last task. With `fail_on`, a role that is used alone gets one for each host."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if not arguments.get("planned", True):
            raise errors.UserError("the role did not run on the first host of its play: choose its hosts with `hosts`, and not with `when`")
        outcome = load_outcome()
        if outcome.error:
            return self.on_error(outcome.error)
        logged = errors.logged_internal_errors(outcome.record) if outcome.record else []
        crashes = list(dict.fromkeys([*logged, *outcome.tool_errors]))
        if not outcome.is_final:
            crashes.append("the run has not reached its end")
        if "fail_on" in arguments:
            return _role_verdict({**outcome.guard, **arguments}, crashes, str(task_vars.get("inventory_hostname", "")))
        if crashes or outcome.fails is None:
            return _crash_verdict(outcome, crashes, is_logged=bool(logged))
        message = outcome.message or outcome.summary
        return {"failed": outcome.fails, "changed": outcome.changed, "verdict": outcome.verdict, "summary": outcome.summary, "msg": message}

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Fail in the ordinary way in a user's playbook, so that `rescue` works."""
        return errors.as_failure(result) if "fail_on" in self._task.args else result


def _crash_verdict(outcome: Outcome, crashes: list[str], is_logged: bool) -> dict[str, Any]:
    reason = crashes[0] if crashes else "the diagnosis is missing"
    report = "the report was still written" if outcome.message else "there is no report"
    see_log = f"; see {Path(outcome.record) / errors.ERRORS}" if is_logged else ""
    return errors.crash_result(f"{reason}{_and_more(crashes)}; {report}{see_log}")


def _role_verdict(arguments: Mapping[str, Any], crashes: list[str], host: str) -> dict[str, Any]:
    """A standalone role's verdict for one host."""
    if crashes:
        return errors.as_failure(errors.crash_result(crashes[0]))
    statuses = _FAILING_STATUSES.get(str(arguments.get("fail_on")))
    failures = _failures_of(host, statuses, arguments) if statuses else []
    if failures:
        return {"failed": True, "msg": f"{_describe(failures[0], host)}{_and_more(failures)}"}
    refusals = [*_refusals_for_maintenance(host, arguments), *_refusals_for_uncollected(host, arguments)] if statuses else []
    if refusals:
        return {"failed": True, "msg": " ".join(refusals)}
    return {"msg": "nothing at or above the threshold"}


def _refusals_for_maintenance(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """A failure message for each other member of the host's groups that is out of service, and so may be stopped at any moment."""
    members = arguments.get("members") or {}
    by_group = arguments.get("out_of_service") or {}
    others = {other for group, hosts in by_group.items() if host in members.get(group, ()) for other in hosts} - {host}
    return [f"{other} (in the same group as {host}) is out of service, and does not count as a working member." for other in sorted(others)]


def _refusals_for_uncollected(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """A failure message for each of the host's groups with members of unknown state: the host may be the last one that works."""
    if arguments.get("accept_incomplete"):
        return []
    members = arguments.get("members") or {}
    uncollected = arguments.get("unasked") or {}
    return [refusal for group, refusal in uncollected.items() if host in members.get(group, ())]


def _failures_of(host: str, statuses: tuple[str, ...], arguments: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """The findings that fail a host: its own and the fleet's, then failures of the other members of its groups, then what is unknown."""
    findings = [finding for finding in arguments["findings"] or () if not finding["waived"]]
    others = _other_members(arguments.get("members") or {}, host)
    # A finding without a host is about the fleet.
    own = [finding for finding in findings if finding["host"] in (host, "")]
    of_others = [finding for finding in findings if finding["host"] in others]

    failures = [finding for finding in own if finding["status"] in statuses]
    failures += [finding for finding in of_others if finding["status"] == "fail"]
    if not arguments.get("accept_incomplete"):
        failures += filter(_is_gap, [*own, *of_others])
    return failures


def _other_members(members: Mapping[str, list[str]], host: str) -> set[str]:
    """The hosts that share a redundant group with this one."""
    groups = [names for names in members.values() if host in names]
    return set[str]().union(*groups) - {host}


def _is_gap(finding: Mapping[str, Any]) -> bool:
    """Whether a check gave no result although a function of the cloud depends on it."""
    return finding["status"] in ("unknown", "error") and bool(finding.get("needed_for"))


def _describe(finding: Mapping[str, Any], host: str) -> str:
    """Why a finding fails this host, and what to do."""
    where = "" if finding["host"] in (host, "") else f" on {finding['host']} (in the same group as {host})"
    unchecked = " could not be checked" if _is_gap(finding) else ""
    fix = f"; fix: {finding['remedy']}" if finding.get("remedy") else ""
    return f"{finding['check']}{unchecked}{where}: {finding['message']}{fix}"


def _and_more(failures: Sized) -> str:
    """The ending of a message that names only the first failure."""
    return f" (and {len(failures) - 1} more)" if len(failures) > 1 else ""
