# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set the exit code of the run.

This is small and separate from the report, because it must work even if everything else failed.
"""

from __future__ import annotations

from collections.abc import Mapping, Sized
from pathlib import Path
from typing import Any

from ..record.playbooks import playbook_named
from ..record.record import ANSWERED, Record
from ..texts import plain
from . import errors
from .base import BaseAction

# By threshold, the statuses that fail a host.
_FAILING_STATUSES = {"fail": ("fail",), "warn": ("fail", "warn")}


class ActionModule(BaseAction):
    """Derives the verdict from a record, or from one role's findings."""

    is_skipped_in_dry_run = True

    def is_in_users_playbook(self) -> bool:
        return "findings" in self._task.args

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the task result that sets the exit code. `problem` is an earlier task's error, which is raised here.

        There are three modes: a role used alone passes `findings` and gets a verdict for this host; a run that only gathers
        passes its `kind`; any other run passes `diagnosed`, the result of the diagnosis.
        """
        if arguments.get("problem"):
            raise errors.UserError(str(arguments["problem"]))
        record = str(arguments.get("record") or "")
        if not record and "findings" not in arguments:
            raise errors.UserError("verdict: record is empty: open one with midonet.diagnostics.record first")
        crashes = errors.logged_internal_errors(record)
        log = Path(record) / errors.ERRORS
        if "findings" in arguments:
            crashes += arguments.get("tool_errors") or ()
            return _role_verdict(arguments, crashes, str(task_vars.get("inventory_hostname", "")))
        if not playbook_named(arguments.get("kind", "")).diagnoses:
            return _gather_verdict(record, crashes, log)
        return _run_verdict(arguments.get("diagnosed") or {}, crashes, log)


def _gather_verdict(path: str, crashes: list[str], log: Path) -> dict[str, Any]:
    """Fail on an internal error, or if no host answered. The parts of a sliced run must be handed over, so merge decides for them."""
    if crashes:
        return errors.crash_result(f"{crashes[0]}; see {log}")
    record = Record.open(path)
    silent = [host for host in record.hosts() if record.host(host).state not in ANSWERED]
    if record.run.plan or record.run.playbook.splits or not silent:
        return {"msg": "no internal errors"}
    is_empty = len(silent) == len(record.hosts())
    return {"failed": is_empty, "verdict": "incomplete", "msg": f"incomplete: nothing was collected from {plain.hosts(silent)}"}


def _run_verdict(diagnosed: Mapping[str, Any], crashes: list[str], log: Path) -> dict[str, Any]:
    """The verdict of the diagnosis, unless our own code failed along the way."""
    failures = list(dict.fromkeys([*crashes, *diagnosed.get("tool_errors", ())]))
    has_diagnosis = "outcome" in diagnosed
    if has_diagnosis and not failures:
        return {
            "failed": diagnosed["exceeded"],
            "verdict": diagnosed["outcome"],
            "summary": diagnosed.get("last_line") or diagnosed["summary"],
            "msg": _in_full(diagnosed),
        }
    reason = failures[0] if failures else "the diagnosis is missing"
    report = "the report was still written" if has_diagnosis else "there is no report"
    see_log = f"; see {log}" if crashes else ""
    return errors.crash_result(f"{reason}{_and_more(failures)}; {report}{see_log}")


def _in_full(diagnosed: Mapping[str, Any]) -> str:
    """The verdict, and a line for each cause: AWX shows the last task's message as the result of a job."""
    causes = zip(diagnosed.get("causes", ()), diagnosed.get("remedies", ()), strict=False)
    lines = [f"{number}. {title}; fix: {remedy}" for number, (title, remedy) in enumerate(causes, 1)]
    return "\n".join([diagnosed["summary"], *lines])


def _role_verdict(arguments: Mapping[str, Any], crashes: list[str], host: str) -> dict[str, Any]:
    """A standalone role's verdict for one host."""
    if crashes:
        return errors.as_failure(errors.crash_result(crashes[0]))
    statuses = _FAILING_STATUSES.get(str(arguments.get("fail_on")))
    failures = _failures_of(host, statuses, arguments) if statuses else []
    if failures:
        return {"failed": True, "msg": f"{_describe(failures[0], host)}{_and_more(failures)}"}
    refusals = [*_refusals_for_maintenance(host, arguments), *_refusals_for_unasked(host, arguments)] if statuses else []
    if refusals:
        return {"failed": True, "msg": " ".join(refusals)}
    return {"msg": "nothing at or above the threshold"}


def _refusals_for_maintenance(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """A failure message for each other member of the host's groups that is out of service, and so may be stopped at any moment."""
    members = arguments.get("members") or {}
    by_group = arguments.get("out_of_service") or {}
    others = {other for group, hosts in by_group.items() if host in members.get(group, ()) for other in hosts} - {host}
    return [f"{other} (in the same group as {host}) is out of service, and does not count as a working member." for other in sorted(others)]


def _refusals_for_unasked(host: str, arguments: Mapping[str, Any]) -> list[str]:
    """A failure message for each of the host's groups with members of unknown state: the host may be the last one that works."""
    if arguments.get("accept_incomplete"):
        return []
    members = arguments.get("members") or {}
    unasked = arguments.get("unasked") or {}
    return [refusal for group, refusal in unasked.items() if host in members.get(group, ())]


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
