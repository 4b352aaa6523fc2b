# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare what came out for a scenario with its truth."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Diagnosis
from msgspec import UNSET

from tests.support.fleets.grading import affected_ports
from tests.support.scenarios.runner import ScenarioRun
from tests.support.scenarios.schema import Findings, Truth


def mistakes(run: ScenarioRun) -> list[str]:
    """Return a line for each way in which the run contradicts the truth of its scenario."""
    truth = run.scenario.truth
    return [
        *_verdict(truth, run),
        *_findings(truth, run.diagnosis),
        *_functions(truth, run.diagnosis),
        *_vms(truth, run.diagnosis),
        *_phrases(truth, run.diagnosis),
        *_screen(truth, run),
    ]


def findings_of(causes: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the findings of these causes, each as check@host."""
    return {f"{finding['check']}@{finding['subject']['host']}" for cause in causes for finding in cause["findings"]}


def findings_of_groups(groups: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the findings of warnings or unexplained messages, each as check@host."""
    return {f"{group['check']}@{host}" for group in groups for host in group["hosts"] or [""]}


def _unless_equal(key: str, found: object, expected: object) -> Iterator[str]:
    if expected is not UNSET and found != expected:
        yield f"{key}: found {found}, expected {expected}"


def _unless_same_set(key: str, found: Iterable[str], expected: Any) -> Iterator[str]:
    if expected is not UNSET:
        yield from _unless_equal(key, sorted(set(found)), sorted(expected))


def _verdict(truth: Truth, run: ScenarioRun) -> Iterator[str]:
    usual_exit_code = 2 if truth.outcome in ("faults", "incomplete") else 0
    yield from _unless_equal("outcome", run.outcome, truth.outcome)
    yield from _unless_equal("exit_code", run.exit_code, usual_exit_code if truth.exit_code is UNSET else truth.exit_code)


def _findings(truth: Truth, diagnosis: Diagnosis) -> Iterator[str]:
    causes = diagnosis["causes"]
    unexplained = [] if truth.unexplained is UNSET and truth.warnings is not UNSET else truth.unexplained
    for key, found, expected in (
        ("causes", findings_of(causes), truth.causes),
        ("warnings", findings_of_groups(diagnosis["warnings"]), truth.warnings),
        ("unexplained", findings_of_groups(diagnosis["unexplained"]), unexplained),
    ):
        if expected is not UNSET and not _are_exactly(found, expected):
            yield f"{key}: found {sorted(found)}, expected {expected}"
    first = findings_of(causes[:1])
    if truth.first_cause and not any(fnmatchcase(finding, truth.first_cause) for finding in first):
        yield f"first_cause: found {sorted(first)}, expected {truth.first_cause}"
    if truth.most_causes is not UNSET and len(causes) > truth.most_causes:
        yield f"most_causes: there are {len(causes)}, not at most {truth.most_causes}"
    not_checked = {check for group in diagnosis["unknown"] for check in group["checks"]}
    yield from (f"not_checked: {check} is not among {sorted(not_checked)}" for check in truth.not_checked if check not in not_checked)


def _are_exactly(found: set[str], expected: Findings) -> bool:
    """Return whether each expected entry matches a finding, and each finding matches an expected entry."""
    alternatives = [[entry] if isinstance(entry, str) else entry for entry in expected]
    matches = [{finding for finding in found for pattern in patterns if fnmatchcase(finding, pattern)} for patterns in alternatives]
    return all(matches) and found == set().union(*matches)


def _functions(truth: Truth, diagnosis: Diagnosis) -> Iterator[str]:
    states = {function["name"]: function["state"] for function in diagnosis["functions"]}
    for name, expected in truth.functions.items():
        if states.get(name) not in ([expected] if isinstance(expected, str) else expected):
            yield f"functions: {name} is {states.get(name)}, not {expected}"
    yield from _unless_same_set("broken", (name for name, state in states.items() if state == "broken"), truth.broken)


def _vms(truth: Truth, diagnosis: Diagnosis) -> Iterator[str]:
    names = (vm["name"] for cause in diagnosis["causes"] for vm in cause["impact"]["vms"])
    yield from _unless_same_set("affected_vms", names, truth.affected_vms)
    ports = affected_ports(diagnosis)
    if isinstance(truth.affected_ports, int):
        yield from _unless_equal("affected_ports", len(ports), truth.affected_ports)
    else:
        yield from _unless_same_set("affected_ports", (port[:8] for port in ports), truth.affected_ports)
    yield from _unless_equal("vms", diagnosis["vms"], truth.vms)


def _phrases(truth: Truth, diagnosis: Diagnosis) -> Iterator[str]:
    text = json.dumps([diagnosis["causes"], diagnosis["warnings"], diagnosis["unexplained"]], ensure_ascii=False)
    fixes = " ".join(entry["remedy"] for entry in (*diagnosis["causes"], *diagnosis["warnings"]))
    yield from (f"says: {phrase!r} is missing" for phrase in truth.says if phrase not in text)
    yield from (f"never_says: {phrase!r} is there" for phrase in truth.never_says if phrase in text)
    yield from (f"no_fix_says: {phrase!r} is there" for phrase in truth.no_fix_says if phrase in fixes)
    if truth.says_any and not any(phrase.lower() in text.lower() for phrase in truth.says_any):
        yield f"says_any: all of {truth.says_any} are missing"


def _screen(truth: Truth, run: ScenarioRun) -> Iterator[str]:
    screen = run.screen_in_one_line
    statistics, details = _verbose_texts(run.diagnosis) if run.answer is None else ("", "")
    yield from (f"screen_says: {phrase!r} is missing" for phrase in truth.screen_says if phrase not in screen + statistics)
    yield from (f"screen_never_says: {phrase!r} is there" for phrase in truth.screen_never_says if phrase in screen + details)


def _verbose_texts(diagnosis: Diagnosis) -> tuple[str, str]:
    """Return what only -v shows: the statistics, and all notes with their advice and the functions' details."""
    details = CheckDetails.of(diagnosis)
    statistics = [note["message"] for note in diagnosis["notes"] if details[note["check"]].statistics]
    notes = [f"{note['message']}. {note['remedy']}" for note in diagnosis["notes"]]
    return " ".join(statistics), " ".join(notes + [function["detail"] for function in diagnosis["functions"]])
