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

# For each value of `fail_on`, the statuses of findings that make a host fail.
_FAILING_STATUSES = {"fail": ("fail",), "warn": ("fail", "warn")}


class ActionModule(BaseAction):
    """The last task of a run, which fails or succeeds according to the run's outcome."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Convert the saved outcome of the run into a task result. An internal error takes precedence over the diagnosis.

        Args:
            arguments: A standalone role passes "fail_on", and then gets a separate verdict for each host. "planned" is false if its
                planning task did not run.

        Raises:
            UserError: If "planned" is false.
        """
        if not arguments.get("planned", True):
            if refusal := self.refusal_of_strategy():
                return self.on_error(refusal)
            raise errors.UserError("the role did not run on the first host of its play: choose its hosts with `hosts`, and not with `when`")
        outcome = load_outcome()
        if outcome.error:
            return self.on_error(outcome.error)
        logged = errors.logged_internal_errors(outcome.record) if outcome.record else []
        crashes = list(dict.fromkeys([*logged, *outcome.tool_errors]))
        if not outcome.is_final:
            crashes.append("the run has not reached its end")
        is_standalone_role = "fail_on" in arguments
        if is_standalone_role:
            return _role_verdict({**outcome.guard, **arguments}, crashes, str(task_vars.get("inventory_hostname", "")))
        has_diagnosis = outcome.fails is not None
        if crashes or not has_diagnosis:
            return _crash_verdict(outcome, crashes, is_logged=bool(logged))
        message = outcome.message or outcome.summary
        return {"failed": outcome.fails, "changed": outcome.changed, "verdict": outcome.verdict, "summary": outcome.summary, "msg": message}

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return the task result for an error. A standalone role reports an ordinary failure, so that the user's `rescue` works."""
        is_standalone_role = "fail_on" in self._task.args
        return errors.as_failure(result) if is_standalone_role else result


def _crash_verdict(outcome: Outcome, crashes: list[str], is_logged: bool) -> dict[str, Any]:
    """Build the task result for a run that had internal errors or produced no diagnosis.

    Args:
        crashes: One line for each internal error.
        is_logged: Whether the record has an error log to refer the user to.
    """
    reason = crashes[0] if crashes else "the diagnosis is missing"
    report = "the report was still written" if outcome.message else "there is no report"
    see_log = f"; see {Path(outcome.record) / errors.ERRORS}" if is_logged else ""
    return errors.crash_result(f"{reason}{_and_more(crashes)}; {report}{see_log}")


def _role_verdict(arguments: Mapping[str, Any], crashes: list[str], host: str) -> dict[str, Any]:
    """Build a standalone role's task result for one host.

    Such a role can guard maintenance, so the host also fails if the other members of its redundancy groups cannot be relied on.

    Args:
        arguments: "fail_on", "accept_incomplete", "findings" and "gaps", and three mappings by redundancy group: "members" (hosts),
            "out_of_service" (hosts) and "unasked" (a message about members that were not collected from).
        crashes: One line for each internal error.
    """
    if crashes:
        return errors.as_failure(errors.crash_result(crashes[0]))
    statuses = _FAILING_STATUSES.get(str(arguments.get("fail_on")))
    if statuses:  # None for `fail_on: never`
        failures = _failures_of(host, statuses, arguments)
        if failures:
            return {"failed": True, "msg": f"{_failure_message(failures[0], host)}{_and_more(failures)}"}
        refusals = [*_refusals_for_maintenance(host, arguments), *_refusals_for_uncollected(host, arguments)]
        refusals += _refusals_for_selected_checks(host, arguments)
        if refusals:
            return {"failed": True, "msg": " ".join(refusals)}
    return {"msg": "nothing at or above the threshold"}


def _refusals_for_maintenance(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """Return a failure message for each other member of the host's redundancy groups that is out of service.

    Such a member may be stopped at any moment, so it provides no redundancy.
    """
    members = arguments.get("members") or {}
    by_group = arguments.get("out_of_service") or {}
    other_members: set[str] = set()
    for group, out_of_service in by_group.items():
        if host in members.get(group, ()):
            other_members.update(out_of_service)
    other_members.discard(host)
    return [
        f"{other} (in the same group as {host}) is out of service, and does not count as a working member."
        for other in sorted(other_members)
    ]


def _refusals_for_uncollected(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """Return a failure message for each of the host's redundancy groups that has members of unknown state.

    The host may be the last working member of such a group. arguments["unasked"] holds the message for each group.
    With arguments["accept_incomplete"], the user accepts that risk and the list is empty.
    """
    if arguments.get("accept_incomplete"):
        return []
    members = arguments.get("members") or {}
    uncollected = arguments.get("unasked") or {}
    return [refusal for group, refusal in uncollected.items() if host in members.get(group, ())]


def _refusals_for_selected_checks(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """Return a failure message for each gap of a run with midonet_checks that concerns this host, its groups or the whole fleet."""
    if arguments.get("accept_incomplete"):
        return []
    relevant_hosts = {host, *_other_members(arguments.get("members") or {}, host)}
    return [f"{gap['text']}." for gap in arguments.get("gaps", ()) if not gap["hosts"] or relevant_hosts.intersection(gap["hosts"])]


def _failures_of(host: str, statuses: tuple[str, ...], arguments: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the unwaived findings that make a standalone role fail on this host, the most relevant first.

    First come the host's own and fleet-wide findings with one of `statuses`, then failures on the other members of its redundancy groups,
    and last the essential checks that gave no result, unless arguments["accept_incomplete"] is set.
    """
    findings = [finding for finding in arguments["findings"] or () if not finding["waived"]]
    other_members = _other_members(arguments.get("members") or {}, host)
    # A finding without a host is about the fleet.
    host_findings = [finding for finding in findings if finding["host"] in (host, "")]
    member_findings = [finding for finding in findings if finding["host"] in other_members]

    failures = [finding for finding in host_findings if finding["status"] in statuses]
    failures += [finding for finding in member_findings if finding["status"] == "fail"]
    if not arguments.get("accept_incomplete"):
        failures += filter(_is_coverage_gap, [*host_findings, *member_findings])
    return failures


def _other_members(members: Mapping[str, list[str]], host: str) -> set[str]:
    """Return the other hosts in this host's redundancy groups. `members` maps each group to its hosts."""
    groups = [names for names in members.values() if host in names]
    return set[str]().union(*groups) - {host}


def _is_coverage_gap(finding: Mapping[str, Any]) -> bool:
    """Return whether a check gave no result although it is needed to verify a cloud function, such as tunnels or DHCP."""
    return finding["status"] in ("unknown", "error") and bool(finding.get("needed_for"))


def _failure_message(finding: Mapping[str, Any], host: str) -> str:
    """Format a finding as "check: message; fix: remedy", and name its host if that is another member of this host's group."""
    is_local_or_fleet_wide = finding["host"] in (host, "")
    where = "" if is_local_or_fleet_wide else f" on {finding['host']} (in the same group as {host})"
    unchecked = " could not be checked" if _is_coverage_gap(finding) else ""
    fix = f"; fix: {finding['remedy']}" if finding.get("remedy") else ""
    return f"{finding['check']}{unchecked}{where}: {finding['message']}{fix}"


def _and_more(failures: Sized) -> str:
    """Return " (and N more)" for a message that names only the first failure, or "" if there are no others."""
    return f" (and {len(failures) - 1} more)" if len(failures) > 1 else ""
