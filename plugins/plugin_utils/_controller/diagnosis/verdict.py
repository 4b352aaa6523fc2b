# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict of a run: faults, incomplete, unexplained or healthy.

A run is incomplete if a host did not answer or a function of the cloud is unknown (cloud_functions.py).
Other gaps are reported but do not change the verdict.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final

from ..host_access import REFUSALS, access_problem
from ..model import Finding, duration
from ..record.manifest import Run
from ..texts import count, t
from ..texts.plain import hosts, listed, natural, plain
from .check_descriptions import not_checked
from .inputs import HostSummary
from .types import Diagnosis, FunctionStatus, IncompleteHost, NotChecked, Outcome, Times

FAULTS: Final = "faults"
INCOMPLETE: Final = "incomplete"
UNEXPLAINED: Final = "unexplained"
HEALTHY: Final = "healthy"

_ROOT = 0


def outcome(worst: str, threshold: str, gaps: Sequence[NotChecked], has_unexplained: bool) -> Outcome:
    """The verdict from the worst finding, from what was not checked, and from the messages that nothing explains."""
    if worst == "fail" or (worst == "warn" and threshold == "warn"):
        return FAULTS
    if gaps:
        return INCOMPLETE
    return UNEXPLAINED if has_unexplained else HEALTHY


def exceeded(verdict: str, threshold: str, accept_incomplete: bool, has_unexplained: bool) -> bool:
    """Whether the run ends with exit code 2."""
    if threshold == "never":
        return False
    if has_unexplained and threshold == "warn":
        return True
    if verdict == INCOMPLETE:
        return not accept_incomplete
    return verdict == FAULTS


def gaps(
    unknown: Iterable[Finding], needed: Collection[str], unresponsive: Collection[str], summaries: Sequence[HostSummary]
) -> list[NotChecked]:
    """The gaps that make a run incomplete, largest first: {"text", "hosts", "fix"}.

    unknown    findings of checks that could not be carried out
    needed     ids of the checks that a function needs
    silent     hosts that gave no usable answer
    summaries  of all hosts
    """
    uids = {host.name: host.uid for host in summaries if host.uid is not None}
    problems = {host.name: access_problem(host.state, host.reason) for host in summaries}
    inaccessible = set(unresponsive)
    unchecked = [finding for finding in unknown if finding.subject.host not in unresponsive]
    unprivileged = set()
    by_reason: dict[tuple[str, str], list[Finding]] = {}
    for finding in unchecked:
        if finding.check not in needed and not finding.is_unsettled:
            continue
        if uids.get(finding.subject.host, _ROOT) != _ROOT:
            unprivileged.add(finding.subject.host)
        elif problems.get(finding.subject.host) == "slow":
            inaccessible.add(finding.subject.host)
        else:
            by_reason.setdefault((finding.reason, finding.remedy), []).append(finding)
    entries = _access_gaps(inaccessible, problems)
    if unprivileged:
        checks = {finding.check for finding in unchecked if finding.subject.host in unprivileged}
        entries.append(gap("root", unprivileged, n=len(checks)))
    largest_first = sorted(by_reason, key=lambda key: (-len(by_reason[key]), key))
    return entries + [_gap_of_findings(by_reason[key], unchecked) for key in largest_first]


def _access_gaps(names: Iterable[str], problems: Mapping[str, str | None]) -> list[NotChecked]:
    by_problem: dict[str, list[str]] = {}
    for name in sorted(names):
        by_problem.setdefault(problems.get(name) or "silent", []).append(name)
    entries = [gap(problem, affected, n=len(affected)) for problem, affected in by_problem.items()]
    return sorted(entries, key=lambda entry: -len(entry["hosts"]))


def _gap_of_findings(findings: Sequence[Finding], unchecked: Iterable[Finding]) -> NotChecked:
    """The gap for needed findings with one reason and remedy. Its text counts all checks that have this reason."""
    first = findings[0]
    names = {finding.subject.host for finding in findings} - {""}
    text = first.reason
    if first.message != first.reason:  # if they are equal, the check has worded a whole sentence itself
        checks = {finding.check for finding in unchecked if finding.reason == first.reason}
        text = not_checked(checks, hosts(names), first.reason)
    return {"text": text, "hosts": sorted(names, key=natural), "fix": first.remedy}


def gap(kind: str, names: Collection[str] = (), **values: object) -> NotChecked:
    """A gap on these hosts, with the texts gap.KIND and gap.KIND_fix.

    kind  an AccessProblem; root: checks need it; unconfirmed; interrupted; no_slice: hosts are in none; nothing: no check was done
    """
    return {"text": t(f"gap.{kind}", hosts=hosts(names), **values), "hosts": sorted(names, key=natural), "fix": t(f"gap.{kind}_fix")}


def unconfirmed(finding: Finding) -> NotChecked:
    """The gap for a failure that other findings neither confirm nor refute."""
    return gap("unconfirmed", {finding.subject.host} - {""}, message=finding.message)


def unknown_functions(functions: Iterable[FunctionStatus]) -> list[NotChecked]:
    unknown = (function for function in functions if function["state"] == "unknown")
    return [{"text": function["detail"], "hosts": function["hosts"], "fix": function["fix"]} for function in unknown]


def unmet_requirements(functions: Iterable[FunctionStatus]) -> list[NotChecked]:
    """A gap for each function that midonet_require names and that was not seen working."""
    unmet = (function for function in functions if function["required"] and function["state"] != "seen_working")
    return [{"text": t("gap.required", function=described(function)), "hosts": [], "fix": function["fix"]} for function in unmet]


def described(function: FunctionStatus) -> str:
    """Such as "DHCP: seen working (by test packets, on 3 of 3 hosts)"."""
    return f"{t('function.' + function['name'])}: {t('function_state.' + function['state'])} ({function['detail']})"


def scope(run: Run) -> str:
    """Describe what the run skipped on purpose; empty for a full run."""
    parts = []
    if run.playbook.is_brief:
        parts.append(t("gap.smoke"))
    if run.slices:
        seconds = times(run.slices.started, run.slices.finished)["seconds"]
        parts.append(t("gap.sliced", age=duration(seconds) if seconds else ""))
    if run.options.layers:
        parts.append(t("gap.layers", layers=", ".join(run.options.layers)))
    if run.left_out:
        parts.append(t("gap.path" if run.playbook.question else "gap.limit", n=run.left_out))
    return "; ".join(parts)


def times(started: str | None, finished: str | None) -> Times:
    """Two times of a manifest, and the seconds between them if both are valid."""
    try:
        seconds = (datetime.fromisoformat(finished or "") - datetime.fromisoformat(started or "")).total_seconds()
    except (ValueError, TypeError):
        seconds = None
    return {"started": started or None, "finished": finished or None, "seconds": seconds}


def extent(diagnosis: Diagnosis) -> str:
    """One line with the functions by state and what the run left out. With faults or gaps, only broken and unknown ones are listed."""
    is_green = diagnosis["verdict"]["outcome"] in (HEALTHY, UNEXPLAINED)
    parts = []
    for state in ("seen_working", "configured", "left_out") if is_green else ("broken", "unknown"):
        names = [t(f"function.{function['name']}") for function in diagnosis["functions"] if function["state"] == state]
        if names:
            parts.append(f"{t(f'function_state.{state}')}: {', '.join(names)}")
    return "; ".join(filter(None, (*parts, diagnosis["verdict"]["scope"])))


def checked_nothing(diagnosis: Diagnosis) -> bool:
    """Tell whether no host has answered, or no check has passed."""
    host_counts = diagnosis["coverage"]["hosts"]
    has_output = host_counts["complete"] or host_counts["partial"]
    return not has_output or not any(counts["pass"] for counts in diagnosis["counts"]["by_layer"].values())


def headline(diagnosis: Diagnosis) -> tuple[str, str]:
    """(status, sentence) of a run that found no cause."""
    result = diagnosis["verdict"]["outcome"]
    if diagnosis["tool_errors"]:
        return "fail", t("verdict.tool_failed")
    if result == FAULTS:
        return "fail", t("verdict.warnings", n=len(diagnosis["warnings"]))
    if checked_nothing(diagnosis):
        return "unknown", t("verdict.nothing")
    if result == INCOMPLETE:
        return "unknown", t("verdict.incomplete")
    if result == UNEXPLAINED:
        return "warn", t("verdict.unexplained", n=len(diagnosis["unexplained"]))
    return "pass", t("verdict.healthy")


def coverage(diagnosis: Diagnosis) -> list[str]:
    """How many hosts answered, how many checks were done, and how long the run took."""
    host_counts = diagnosis["coverage"]["hosts"]
    check_counts = diagnosis["coverage"]["checks"]
    host_states = {state: host_counts[state] for state in ("complete", "partial", "not_reached", "failed")}
    check_states = {
        "complete": check_counts["judged"] - check_counts["partly_judged"],
        "partial": check_counts["partly_judged"],
        "not_done": check_counts["not_judged"],
        "not_applicable": check_counts["not_applicable"],
    }
    parts = [
        t("coverage.hosts", n=host_counts["total"], states=_states_text(host_states)),
        t("coverage.checks", n=check_counts["total"], states=_states_text(check_states)),
    ]
    seconds = diagnosis["times"].get("seconds")
    if isinstance(seconds, (int, float)):
        parts.append(t("word.seconds", n=round(seconds)))
    return parts


def _states_text(counts: Mapping[str, int]) -> str:
    return ", ".join(t(f"coverage.{state}", n=number) for state, number in counts.items() if number)


def witnesses(unresponsive: IncompleteHost) -> str:
    """Whether other hosts can reach a host that did not answer (an IncompleteHost)."""
    if access_problem(unresponsive["state"], unresponsive["reason"]) in REFUSALS:
        return t("coverage.refused")
    if unresponsive["reached_by"]:
        return t("coverage.up", hosts=hosts(unresponsive["reached_by"], 2))
    missed_by = unresponsive["missed_by"]
    if not missed_by:
        return t("coverage.no_witness")
    if len(missed_by) == 1:
        return t("coverage.missed", hosts=plain(missed_by[0]))
    if len(missed_by) <= 3:
        return t("coverage.down", hosts=listed([plain(name) for name in missed_by]))
    return t("coverage.down", hosts=count(len(missed_by), "host"))
