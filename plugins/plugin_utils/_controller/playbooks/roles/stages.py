# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise the findings of each layer, or of a role that is used alone."""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterable, Iterator

import msgspec

from ...analysis.check_config import collection_checks
from ...checks import Check
from ...diagnosis.entries import findings_of
from ...diagnosis.hosts import only_suspects
from ...diagnosis.impact import hosts_at_fault
from ...record.diagnosis import Diagnosis, FindingEntry
from ...record.findings import CheckResults
from ...report.screen import screen
from ...run.jobs import LAYER_PLAYS, Step
from ...run.state import RunState
from ...run.variables import fleet_verdict
from ...texts import count, plain, sentence
from .guard_input import guard_input

_NO_RESULTS = "nothing to check"


def show_layers(run: RunState) -> Iterator[Step]:
    """Store each layer's result in the outcome, from which the layers' plays take their names. With -v, print it too."""
    analysis = run.analysis
    for role, results in analysis.findings.by_role.items():
        if role != "connectivity" or run.invocation.tests_connectivity:
            run.outcome.layers[role] = _result_of_layer(results, analysis.diagnosis)
            if run.invocation.is_verbose:
                _show_counts(run, results)
    yield LAYER_PLAYS


def show_role(run: RunState) -> None:
    """Print the result counts and causes of a role in the user's playbook, and store the data that decides which hosts fail."""
    analysis = run.analysis
    by_role = analysis.findings.by_role
    for results in by_role.values():
        _show_counts(run, results)
    diagnosis = analysis.save_diagnosis()
    if diagnosis["causes"]:
        run.say("\n" + screen(diagnosis, run.invocation.width, run.invocation.is_coloured, is_verbose=run.invocation.is_verbose))
    run.outcome.tool_errors += diagnosis["tool_errors"]
    _note_checks_of_other_roles(run, analysis.config.checks, by_role)
    if "selection" in diagnosis:
        _report_selection(run, diagnosis)
    run.outcome.guards = {role: msgspec.to_builtins(guard_input(run, role, diagnosis)) for role in by_role}
    run.outcome.fleet_verdict = dict(fleet_verdict(analysis, diagnosis))


def _report_selection(run: RunState, diagnosis: Diagnosis) -> None:
    """Print which checks midonet_checks has selected in a role, and which of them have no result."""
    selected = diagnosis["selection"]
    run.note(f"only {', '.join(selected['checks'])}")
    if selected["without_result"]:
        run.note(f"no result from {', '.join(selected['without_result'])}")
    for gap in diagnosis["verdict"]["not_checked"]:
        run.note(plain.plain(gap["text"]))


def _note_checks_of_other_roles(run: RunState, checks: Iterable[Check], roles: Container[str]) -> None:
    """Print a note for each custom check that belongs to another role, so that none is skipped silently."""
    built_in_ids = {check.id for check in collection_checks()}
    for check in checks:
        if check.id not in built_in_ids and check.role not in roles:
            run.note(f"{check.id} was not run: it belongs to the role {check.role}")


def _show_counts(run: RunState, results: CheckResults) -> None:
    """Print a role's name, host count and number of results per status, unless it has neither hosts nor results."""
    counts = _counts_text(results)
    if counts or results.hosts:
        host_count = count(results.hosts, "host") if results.hosts else ""
        run.say(f"{results.role} {host_count:>{20 - len(results.role)}}  {counts or _NO_RESULTS}")


def _result_of_layer(results: CheckResults, diagnosis: Diagnosis) -> str:
    """Return a layer's hosts at fault, its counts, and the causes of its failures."""

    def is_of_layer(findings: Iterable[FindingEntry]) -> bool:
        return any(finding["check"] in results.findings and finding["status"] == "fail" for finding in findings)

    causes = diagnosis["causes"]
    own_causes = [cause for cause in causes if is_of_layer(cause["findings"])]
    at_fault = {host for cause in own_causes if not only_suspects(cause) for host in hosts_at_fault(cause)}
    suspect = {host for cause in own_causes for host in hosts_at_fault(cause)} - at_fault
    numbers = plain.listed([str(cause["number"]) for cause in causes if is_of_layer(findings_of(cause))])
    parts = (
        sentence(t"{plain.hosts(at_fault)} at fault", t""),
        sentence(t"{plain.hosts(suspect)} suspect", t""),
        _counts_text(results) or _NO_RESULTS,
        sentence(t"see cause {numbers}", t""),
    )
    return "; ".join(filter(None, parts))


def _counts_text(results: CheckResults) -> str:
    """Format the number of results per status; "" if there are none."""
    counts: Counter[str] = sum(map(Counter, results.counts.values()), Counter())
    by_status = {
        "fail": f"{counts['fail']:,} failed",
        "warn": sentence(t"{counts['warn']:warning}"),
        "unknown": f"{counts['unknown']:,} not checked",
        "error": sentence(t"{counts['error']:check} crashed"),
        "pass": f"{counts['pass']:,} passed",
    }
    return ", ".join(phrase for status, phrase in by_status.items() if counts[status])
