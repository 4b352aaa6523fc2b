# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate checks against facts. Every subject of a check gets a result, even if its facts are missing or malformed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from msgspec import Struct

from ..model import (
    CONSEQUENCE,
    UNREPORTED,
    Finding,
)
from .build_finding import finding_of
from .check import Check
from .decide import NoSubjects, decide, subjects_of
from .expression import Frame
from .subject_result import Context, Facts, SubjectResult, crash_reason, evidence_of, sections_of

NOTHING_TO_CHECK = "there is nothing to check"


class Evaluation(Struct, frozen=True):
    """The results of one check.

    Attributes:
        findings: The findings for the subjects that neither passed nor were skipped.
        unreported: The results for the subjects that passed or were skipped.
    """

    findings: list[Finding]
    unreported: list[SubjectResult]


class Evaluator:
    """An evaluator of checks against the facts of one run.

    Args:
        hosts: The facts of each host.
        fleet: The fleet facts, which combine several hosts.
        thresholds: The operator's thresholds by name. All others keep their defaults.
    """

    def __init__(self, hosts: Iterable[Facts], fleet: Facts, thresholds: Mapping[str, Any]) -> None:
        self._thresholds = thresholds
        self._fleet_context = Context(fleet, variables={"fleet": fleet}, host={})
        self._host_contexts = []
        self._lost_samples: dict[str, list[str]] = {}  # command IDs by host
        self._unfinished: dict[str, set[str]] = {}  # command IDs by host
        for facts in hosts:
            host = facts.get("host") or {}
            variables = {"fleet": fleet, "facts": facts, "host": host.get("name", "")}
            self._host_contexts.append(Context(facts, variables, host))
            if host.get("lost_samples"):
                self._lost_samples[host["name"]] = host["lost_samples"]
            if unfinished := {command_id for status in (facts.get("about") or {}).values() for command_id in status.get("unfinished", ())}:
                self._unfinished[host["name"]] = unfinished

    def evaluate(self, check: Check) -> Evaluation:
        """Evaluate one check for all of its subjects, in host order.

        Malformed facts do not raise: a subject on which the check crashes gets the status error.
        """
        findings = []
        unreported = []
        for context in self._contexts(check):
            for result in self._results(check, context):
                if self._lost_samples:
                    self._mark_lost_sample(result)
                if self._unfinished:
                    self._doubt_pass(result)
                if result.status in UNREPORTED:
                    unreported.append(result)
                else:
                    findings.append(finding_of(result))
        if check.definition.fails_when_all:
            _escalate(findings, unreported)
        if check.sample:
            _accept_shared_loss(findings)
        return Evaluation(findings, unreported)

    def _mark_lost_sample(self, result: SubjectResult) -> None:
        """Make a skipped rate unknown if its host has lost one of the two samples. Only a run that takes no second sample may skip it."""
        if result.status != "skipped" or not result.check.definition.report.rate or result.host not in self._lost_samples:
            return
        lost = [source.command_id for source in evidence_of(result) if source.command_id in self._lost_samples[result.host]]
        if lost:
            result.status, result.reason = "unknown", f"one of the two samples of {lost[0]} did not finish"
            result.failed_command = lost[0]

    def _doubt_pass(self, result: SubjectResult) -> None:
        """Make a pass unknown if it only found nothing in the output of a command that did not finish. The fault may be in the rest."""
        if result.status != "pass" or result.host not in self._unfinished or any(result.frame.values_read.values()):
            return
        if result.check.has_fleet_subjects:
            commands = [source.command_id for source in evidence_of(result) if source.command_id in self._unfinished[result.host]]
        else:
            sections = sections_of(result.check.subjects_path, *result.frame.values_read)
            commands = [command_id for section in sections for command_id in result.context.provenance_of(section).get("unfinished", ())]
        if commands:
            result.status, result.reason = "unknown", f"{commands[0]} did not run to its end"
            result.failed_command = commands[0]

    def _contexts(self, check: Check) -> list[Context]:
        """Return the facts to evaluate the check against: the fleet's, or those of each host in the check's groups."""
        if check.has_fleet_subjects:
            return [self._fleet_context]
        return [context for context in self._host_contexts if check.applies_to(context.host.get("groups") or ())]

    def _results(self, check: Check, context: Context) -> list[SubjectResult]:
        """Return a result for each of the check's subjects on one host, or in the fleet.

        If there are no subjects, a single skipped or unknown result for the whole host or fleet gives the reason.
        """
        entries = subjects_of(check, context)
        if isinstance(entries, NoSubjects):
            return [SubjectResult(check, context, Frame(context.variables, self._thresholds), entries.status, entries.reason)]
        results = []
        for entry in entries:
            frame = Frame(_variables_for(entry, context), self._thresholds, entry)
            try:
                outcome = decide(check, context, frame)
            except Exception as error:  # the other subjects are still evaluated
                outcome = "error", crash_reason(error), ""
            if outcome:  # None means that `where` filtered the entry out
                results.append(SubjectResult(check, context, frame, *outcome))
        reason = check.definition.none_reason or NOTHING_TO_CHECK
        return results or [
            SubjectResult(check, context, Frame(context.variables, self._thresholds), "skipped", reason, has_no_subjects=True)
        ]


def evaluate(
    checks: Sequence[Check],
    hosts: Iterable[Facts],
    fleet: Facts,
    thresholds: Mapping[str, Any] | None = None,
    *,
    with_unreported: bool = True,
) -> list[Finding]:
    """Evaluate the checks and return their findings, check by check.

    Args:
        hosts: The facts of each host.
        fleet: The fleet facts, which combine several hosts.
        thresholds: The operator's thresholds by name. All others keep their defaults.
        with_unreported: Whether to include passed and skipped findings. They follow the other findings of their check.
    """
    findings = []
    for evaluation in map(Evaluator(hosts, fleet, thresholds or {}).evaluate, checks):
        findings += evaluation.findings
        if with_unreported:
            findings += [finding_of(result) for result in evaluation.unreported]
    return findings


def _variables_for(entry: Any, context: Context) -> Mapping[str, Any]:
    """Return the variables that expressions can use besides the entry's fields.

    Variables normally hide fields of the same name, but an entry's own "host" field must override the host that it was collected from.
    """
    if context.host and isinstance(entry, dict) and "host" in entry:
        return {**context.variables, "host": entry["host"]}
    return context.variables


def _escalate(findings: Sequence[Finding], unreported: Iterable[SubjectResult]) -> None:
    """Apply a check's `fails_when_all` rule in place: turn its warnings into failures if no subject can still be working.

    Findings that meet the rule are marked with the value CONSEQUENCE. The mark is removed if any subject may still work, which includes a
    subject that could not be checked.

    Args:
        unreported: The check's passed and skipped results.
    """
    candidates = [finding for finding in findings if CONSEQUENCE in finding.values]
    others = [finding for finding in findings if CONSEQUENCE not in finding.values]
    some_subject_may_work = any(finding.status != "fail" for finding in others) or any(result.status == "pass" for result in unreported)
    for finding in candidates:
        if some_subject_may_work:
            del finding.values[CONSEQUENCE]
        else:
            finding.status = "fail"


def _accept_shared_loss(findings: Sequence[Finding]) -> None:
    """Make one check's thin failures definite if it has several failures, because they confirm each other."""
    failures = [finding for finding in findings if finding.status == "fail"]
    if len(failures) > 1:
        for failure in failures:
            if failure.state == "thin":
                failure.state, failure.sample = "definite", None
