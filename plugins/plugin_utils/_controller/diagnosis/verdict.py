# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict of a run: faults, incomplete, degraded, partial, unexplained or healthy.

A run is incomplete if a host did not respond or a function of the cloud is unknown (cloud_functions.py).
It is degraded if a tenant's service is, without a fault of the cloud, and partial if it was asked to check less than the whole cloud.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final

from ..host_access import REFUSALS, access_problem
from ..model import Finding, Status, duration
from ..record.diagnosis import (
    Diagnosis,
    DiagnosisOutcome,
    ExpectationEntry,
    FunctionStatus,
    IncompleteHost,
    NotChecked,
    Scope,
    Times,
    Verdict,
)
from ..record.manifest import Run
from ..texts import count, sentence
from ..texts.plain import hosts, listed, moment, plain
from ..texts.terms import COVERAGE_NAMES, FUNCTION_NAMES, FUNCTION_STATE_NAMES
from .entries import is_excluded
from .finding_index import FindingIndex, evaluated_checks, without
from .gaps import all_gaps, interrupted, unmet_requirements
from .inputs import DiagnosisInput

FAULTS: Final = "faults"
INCOMPLETE: Final = "incomplete"
DEGRADED: Final = "degraded"
PARTIAL: Final = "partial"
UNEXPLAINED: Final = "unexplained"
HEALTHY: Final = "healthy"

_MAX_SKIPPED_COMMANDS = 2  # named in the scope
_MAX_REASON_WIDTH = 72  # a longer reason is only counted in the last line, and left to the screen


def outcome(
    worst: str, threshold: str, gaps: Sequence[NotChecked], functions: Sequence[FunctionStatus], scope: Scope, has_unexplained: bool
) -> DiagnosisOutcome:
    """Decide whether a run found faults, is incomplete, degraded or partial, has unexplained log messages, or is healthy, in this order.

    Args:
        worst: The most severe status among the findings.
        threshold: "warn" if warnings also count as faults.
        gaps: The reasons why the run is incomplete.
        has_unexplained: Whether there are log messages that no cause explains.
    """
    if worst == "fail" or (worst == "warn" and threshold == "warn"):
        return FAULTS
    if gaps:
        return INCOMPLETE
    if _degraded_services(functions):
        return DEGRADED
    if is_partial(scope):
        return PARTIAL
    return UNEXPLAINED if has_unexplained else HEALTHY


def _degraded_services(functions: Iterable[FunctionStatus]) -> list[str]:
    """Describe each function that is degraded without a cause, such as "VPNs: 2 of 2 down"."""
    degraded = (function for function in functions if function["state"] == "degraded" and not function["causes"])
    return [f"{FUNCTION_NAMES[function['name']]}: {function['detail']}" for function in degraded]


def is_partial(scope: Scope) -> bool:
    """Return whether a run was asked to check less than the whole cloud."""
    return any(scope.values())


def is_narrowed(scope: Scope) -> bool:
    """Return whether a run leaves out layers, checks or hosts. Skipped evidence does not count, because a site may always skip it."""
    return bool(scope["layers"] or scope["checks"] or scope["hosts_left_out"])


def exceeded(verdict: str, threshold: str, accept_incomplete: bool, has_unexplained: bool) -> bool:
    """Return whether the run ends with exit code 2.

    Args:
        verdict: The result of outcome().
        threshold: The lowest status that fails the run: "fail", "warn" or "never".
        has_unexplained: Whether there are log messages that no cause explains. They count as warnings.
    """
    if threshold == "never":
        return False
    if has_unexplained and threshold == "warn":
        return True
    if verdict == INCOMPLETE:
        return not accept_incomplete
    return verdict == FAULTS


def describe_scope(run: Run, scope: Scope) -> str:
    """Describe what the run skipped on purpose; empty for a full run."""
    parts = []
    if scope["checks"]:
        parts.append(f"only {', '.join(scope['checks'])}")
    if run.slices:  # the fleet was collected in batches, not all at once
        seconds = times(run.slices.started, run.slices.finished)["seconds"]
        age = duration(seconds) if seconds else ""
        parts.append(
            sentence(
                t"in slices, begun {age} before the merge: tunnel counters from different moments were not compared",
                t"in slices: tunnel counters from different moments were not compared",
            )
        )
    if scope["layers"]:
        parts.append(f"only {', '.join(scope['layers'])}")
    if skipped := scope["skipped_commands"]:
        commands = ", ".join(skipped[:_MAX_SKIPPED_COMMANDS])
        parts.append(sentence(t"without {commands} and {len(skipped[_MAX_SKIPPED_COMMANDS:])} more", t"without {commands}"))
    if scope["hosts_left_out"]:
        parts.append(sentence(t"{scope['hosts_left_out']:host} {_why_left_out(run)}"))
    if run.focus_hosts:
        parts.append("only the topology around the checked hosts")
    return "; ".join(parts)


def _why_left_out(run: Run) -> str:
    """Return why a run lacks hosts. Roles, and playbooks that answer one question, pick their own. Otherwise the operator limited them."""
    if run.playbook.is_role:
        return "not read by the role"
    if run.is_sample:
        return "not needed for these layers"
    return "not queried by trace or locate" if run.playbook.vm_options else "left out by --limit"


def describe_evidence(diagnosis: Diagnosis) -> str:
    """Describe the time and source of the evidence, as in "replay of 2026-11-22 03:14 UTC"."""
    collected = diagnosis["times"].get("collected")
    time = moment(collected) if collected else ""
    if diagnosis["verdict"]["source"] == "replay":
        return sentence(t"replay of {time}", t"replay of an undated record")
    return sentence(t"collected {time}", t"collected at an unknown time")


def times(started: str | None, finished: str | None) -> Times:
    """Return a run's ISO 8601 start and end with the seconds between them, which are None if either is missing or invalid."""
    try:
        seconds = (datetime.fromisoformat(finished or "") - datetime.fromisoformat(started or "")).total_seconds()
    except ValueError, TypeError:
        seconds = None
    return {"started": started or None, "finished": finished or None, "seconds": seconds}


def summarise_functions(diagnosis: Diagnosis) -> str:
    """Count the cloud functions by state in one line, and add what the run left out on purpose.

    If the run found faults or is incomplete, only the unknown functions are counted, and the broken ones if no VM is known
    to be affected.
    """
    is_green = diagnosis["verdict"]["outcome"] not in (FAULTS, INCOMPLETE)
    parts: list[str] = []
    # One VM alone can lose five functions, and their count would read like an outage of the cloud.
    bad_states = ("unknown",) if diagnosis["affected_vm_count"] else ("broken", "unknown")
    states = ("seen_working", "not_tested", "left_out") if is_green else bad_states
    for state in states:
        number = sum(function["state"] == state for function in diagnosis["functions"])
        if number:
            state_text = FUNCTION_STATE_NAMES[state]
            parts.append(f"{number:,} {state_text}" if parts else sentence(t"{number:network service} {state_text}"))
    services = _degraded_services(diagnosis["functions"])
    untested_vms = sentence(t"{diagnosis['vms'].get('not_tested', 0):VM} not tested", t"")
    return "; ".join(filter(None, (*services, ", ".join(parts), untested_vms, diagnosis["verdict"]["scope"])))


def last_line(diagnosis: Diagnosis) -> str:
    """Return the verdict in one line, with the earlier causes that were not checked again, and the time and source of the evidence."""
    unchecked = sum(cause["outcome"] == "unchecked" for cause in diagnosis.get("earlier_causes", ()))
    verdict = summary(diagnosis)
    return f"{sentence(t'{verdict}; {unchecked:earlier cause} not checked again', t'{verdict}')}; {describe_evidence(diagnosis)}"


def summary(diagnosis: Diagnosis) -> str:
    """Return the verdict of a run in one short line, with the states of the functions and what the run left out."""
    verdict = diagnosis["verdict"]
    extent = summarise_functions(diagnosis)
    if verdict["outcome"] == FAULTS:
        line = _faults_line(diagnosis)
    elif verdict["tool_failed"]:
        line = "incomplete: an internal error occurred"
    elif verdict["outcome"] == INCOMPLETE:
        line = _incomplete_line(verdict["not_checked"])
    else:
        line = _line_without_fault(verdict["outcome"], len(diagnosis["unexplained"]))
    separator = ": " if verdict["outcome"] == DEGRADED else "; "  # the degraded services come first in `extent`
    return f"{line}{separator}{extent}" if extent else line


def _line_without_fault(outcome: str, unexplained: int) -> str:
    match outcome:
        case "degraded":
            return "degraded"
        case "partial":
            return sentence(t"partial: no fault found; {unexplained:unexplained log message}", t"partial: no fault found")
        case "unexplained":
            return sentence(t"no check failed; {unexplained:unexplained log message}")
        case _:
            return "healthy: no fault found"


def _faults_line(diagnosis: Diagnosis) -> str:
    """Count the affected VMs and the causes, or the warnings if only these fail the run."""
    causes = diagnosis["causes"]
    if not causes:
        return sentence(t"faults: {len(diagnosis['warnings']):warning}")
    has_unknown_impact = any(cause["impact"]["functions"] and not cause["impact"]["vm_count"] for cause in causes)
    costs_only_capacity = all(cause["impact"]["only_capacity"] for cause in causes)
    if not diagnosis["affected_vm_count"] and not costs_only_capacity:  # a cause may have broken an unknown function for all
        has_unknown_impact |= any(function["state"] == "unknown" for function in diagnosis["functions"])
    vms = (
        sentence(t"at least {diagnosis['affected_vm_count']:VM} affected", t"impact on VMs unknown")
        if has_unknown_impact
        else sentence(t"{diagnosis['affected_vm_count']:VM} affected", t"no VM known to be affected")
    )
    if broken := sum(entry["state"] == "broken" for entry in diagnosis.get("expectations", ())):
        has_other_impact = has_unknown_impact or diagnosis["affected_vm_count"]
        vms = ", ".join([*([vms] if has_other_impact else []), sentence(t"{broken:expectation} broken")])
    return sentence(t"faults: {vms}; {len(causes):cause}")


def _incomplete_line(gaps: Sequence[NotChecked]) -> str:
    reason = gaps[0]["text"]
    if len(reason) > _MAX_REASON_WIDTH:
        return sentence(t"incomplete: {len(gaps):gap} in the evidence")
    return sentence(t"incomplete: {reason}, and {len(gaps) - 1:more reason}", t"incomplete: {reason}")


def with_tool_errors(diagnosis: Diagnosis, errors: Sequence[str]) -> Diagnosis:
    """Return the diagnosis with these further internal errors. They make a run without faults incomplete."""
    if not errors:
        return diagnosis
    verdict = diagnosis["verdict"].copy()
    if verdict["outcome"] != FAULTS:
        verdict["outcome"] = INCOMPLETE
    verdict["tool_failed"] = True
    return {**diagnosis, "tool_errors": [*diagnosis["tool_errors"], *errors], "verdict": verdict}


def can_be_accepted(diagnosis: Diagnosis) -> bool:
    """Return whether the run fails only because it is incomplete, and midonet_accept_incomplete would let it pass."""
    verdict = diagnosis["verdict"]
    if verdict["outcome"] != INCOMPLETE or not verdict["exceeded"] or diagnosis["tool_errors"]:
        return False
    if interrupted() in verdict["not_checked"]:  # the option never lets a run pass that a signal has ended
        return False
    return not unmet_requirements(diagnosis["functions"]) and not checked_nothing(diagnosis)


def has_output(diagnosis: Diagnosis) -> bool:
    """Return whether any host returned usable output."""
    host_counts = diagnosis["coverage"]["hosts"]
    return bool(host_counts["complete"] or host_counts["partial"])


def checked_nothing(diagnosis: Diagnosis) -> bool:
    """Return whether no host responded or no check passed."""
    return not has_output(diagnosis) or not any(counts["pass"] for counts in diagnosis["counts"]["by_layer"].values())


def headline(diagnosis: Diagnosis) -> tuple[str, str]:
    """Return the (status, sentence) that heads the report of a run without any root cause.

    Such a run can still have the outcome "faults" if warnings count as faults.
    """
    result = diagnosis["verdict"]["outcome"]
    if diagnosis["tool_errors"]:
        return "fail", "No verdict because of an internal error; see below."
    if result == FAULTS:
        return "fail", sentence(t"Nothing is broken, but midonet_fail_on counts {len(diagnosis['warnings']):warning} as a failure.")
    if checked_nothing(diagnosis):
        return "unknown", "Incomplete: nothing could be checked."
    if result == INCOMPLETE:
        return "unknown", "Incomplete: no fault found in what was checked."
    if result == DEGRADED:
        services = "; ".join(_degraded_services(diagnosis["functions"]))
        return "warn", f"Degraded: {services}. No fault of the cloud was found."
    if result == UNEXPLAINED:
        return "warn", sentence(t"No check failed, but the logs have {len(diagnosis['unexplained']):unexplained message}.")
    if result == PARTIAL:
        return "warn", _partial_headline(diagnosis)
    return "pass", "Healthy: no fault found."


def _partial_headline(diagnosis: Diagnosis) -> str:
    selection = diagnosis.get("selection")
    if not selection:
        return "Partial: no fault found in what this run covered."
    without_result = len(selection["without_result"])
    selected_check_count = len(selection["checks"]) - without_result
    return sentence(
        t"Partial: no fault found by {selected_check_count:selected check}; {without_result:other} did not apply.",
        t"Partial: no fault found by {selected_check_count:selected check}.",
    )


def coverage(diagnosis: Diagnosis) -> list[str]:
    """Return phrases for how many hosts responded, how many checks were evaluated and, if known, how long the run took."""
    host_counts = diagnosis["coverage"]["hosts"]
    check_counts = diagnosis["coverage"]["checks"]
    host_states = {state: host_counts[state] for state in ("complete", "partial", "not_reached", "failed")}
    host_states["excluded"] = sum(map(is_excluded, host_counts["incomplete"]))
    host_states["not_reached"] -= host_states["excluded"]
    check_states = {
        "evaluated": check_counts["checked"] - check_counts["partly_checked"],
        "partly_evaluated": check_counts["partly_checked"],
        "not_done": check_counts["not_checked"],
        "not_applicable": check_counts["not_applicable"],
    }
    parts = [
        sentence(t"{host_counts['total']:host}: {_states_text(host_states)}", t"no hosts"),
        sentence(t"{check_counts['total']:check}: {_states_text(check_states)}", t"{check_counts['total']:check}"),
    ]
    seconds = diagnosis["times"].get("seconds")
    if isinstance(seconds, (int, float)):
        parts.append(f"{round(seconds):,} s")
    return parts


def _states_text(counts: Mapping[str, int]) -> str:
    """Format the non-zero counts by state, such as "103 evaluated, 4 not checked"."""
    return ", ".join(f"{number:,} {COVERAGE_NAMES[state]}" for state, number in counts.items() if number)


def witnesses(unresponsive: IncompleteHost) -> str:
    """Describe whether other hosts can reach a host that did not respond to Ansible.

    If access to the host was refused, report that instead.
    """
    if access_problem(unresponsive["state"], unresponsive["reason"]) in REFUSALS:
        return "the host is up"
    if unresponsive["reached_by"]:
        return f"{hosts(unresponsive['reached_by'], 2)} can reach it: the host is up, check SSH there"
    not_reached_by = unresponsive["not_reached_by"]
    if not not_reached_by:
        return "no peer could tell whether it is up"
    if len(not_reached_by) == 1:
        return f"{plain(not_reached_by[0])} cannot reach it either"
    if len(not_reached_by) <= 3:
        host_list = listed([plain(name) for name in not_reached_by])
        return f"{host_list} cannot reach it either: probably down"
    return f"{count(len(not_reached_by), 'host')} cannot reach it either: probably down"


_STATUSES_BELOW_FAIL: tuple[Status, ...] = ("warn", "unknown", "info")


def verdict_of(
    index: FindingIndex,
    inputs: DiagnosisInput,
    functions: Sequence[FunctionStatus],
    unresponsive: set[str],
    expectations: Sequence[ExpectationEntry],
) -> Verdict:
    """Decide the overall result of the run, and whether it ends with exit code 2.

    Accepting incomplete runs does not cover a run that checked nothing, nor a cloud function that midonet_require names and that was not
    seen working. Unexplained log messages count as a warning.
    """
    worst = _worst_status(index, inputs.unconfirmed)
    gaps = all_gaps(index, inputs, functions, unresponsive, expectations)
    has_output = any(host.name not in unresponsive for host in inputs.hosts)
    checked_anything = has_output and bool(evaluated_checks(index))
    accept_incomplete = inputs.run.accept_incomplete and checked_anything and not unmet_requirements(functions)
    result = outcome(worst, inputs.run.threshold, gaps, functions, inputs.scope, has_unexplained=bool(inputs.unexplained_messages))
    if inputs.unexplained_messages and worst != "fail":
        worst = "warn"
    return {
        "outcome": result,
        "tested_pairs": inputs.tested_pairs,
        "source": inputs.source,
        "scope": describe_scope(inputs.run, inputs.scope),
        "not_checked": gaps,
        "worst": worst,
        "threshold": inputs.run.threshold,
        "exceeded": exceeded(result, inputs.run.threshold, accept_incomplete, has_unexplained=bool(inputs.unexplained_messages)),
        "tool_failed": False,
    }


def _worst_status(index: FindingIndex, unconfirmed: Iterable[Finding]) -> Status:
    """Return the most severe status among the findings, ignoring crashed checks and waived or unconfirmed failures."""
    if without(index.with_status("fail"), unconfirmed):
        return "fail"
    for status in _STATUSES_BELOW_FAIL:
        if index.with_status(status):
            return status
    return "pass"
