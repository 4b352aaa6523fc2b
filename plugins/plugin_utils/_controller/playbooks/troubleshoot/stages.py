# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""End a run: print the diagnosis, write the reports, and set the outcome."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ...diagnosis.entries import is_excluded, unresponsive_hosts
from ...diagnosis.verdict import last_line, with_tool_errors
from ...record.diagnosis import Diagnosis
from ...record.record import RecordError
from ...report.screen import screen
from ...run import nova_lookup
from ...run.delivery import textfile, unfinished
from ...run.early_causes import EarlyCauses
from ...run.record_dir import short_path
from ...run.stages.records import apply_retention
from ...run.state import RunState
from ...run.variables import FleetVerdict, fleet_verdict
from ..incidents import stages


def diagnose(run: RunState) -> None:
    """Evaluate any remaining checks, print the diagnosis, update the incidents, write the reports, and publish metrics.

    A live run fetches the missing names of affected VMs from Nova, and then builds the diagnosis again with them.
    """
    record, invocation, options = run.record, run.invocation, run.options
    unfinished.write_placeholder(run.outcome)  # an existing record has the report of an earlier analysis
    diagnosis = run.analysis.save_diagnosis()
    is_live = not (options.is_offline(invocation.playbook) or invocation.is_replay)
    if is_live and nova_lookup.fetch_vm_names(record, diagnosis, invocation.cloud, run.note):
        diagnosis = run.analysis.save_diagnosis()

    shared_report = f"{options.handover}/report.html" if options.handover else ""
    is_record_temporary = invocation.is_under_runner and not options.record_dir
    local_report = "" if is_record_temporary else short_path(record.path / "report.html")
    text = screen(diagnosis, invocation.width, invocation.is_coloured, shared_report or local_report, invocation.is_verbose)
    run.say(text.rstrip("\n"))
    EarlyCauses(record, run.say).print_corrections(diagnosis)

    # Write files after printing, so that a full or slow disk does not delay the result.
    log = stages.update(run, diagnosis)
    try:
        diagnosis = with_tool_errors(diagnosis, run.analysis.write_reports())
    except RecordError as error:
        run.note(f"there is no report: {error}")
    run.outcome.tool_errors += diagnosis["tool_errors"]
    _set_outcome(run, diagnosis, shared_report)
    try:
        if log:
            textfile.publish(run, diagnosis, log)
    finally:
        # Analysing an existing record must not delete its neighbours, such as other slices.
        if not invocation.playbook.is_offline:
            apply_retention(run)


def _set_outcome(run: RunState, diagnosis: Diagnosis, shared_report: str) -> None:
    """Fill in the run's outcome from the diagnosis: the verdict, the final message, the hosts to fail, and the artifacts for AWX.

    `shared_report` is the report's location in midonet_handover, or "". Under AWX the local report is not named, because it is deleted with
    the job.
    """
    outcome = run.outcome
    outcome.result = diagnosis
    outcome.verdict = diagnosis["verdict"]["outcome"]
    outcome.fails = diagnosis["verdict"]["exceeded"]
    outcome.summary = last_line(diagnosis)
    outcome.message = outcome.summary
    verdict = fleet_verdict(run.analysis, diagnosis)
    outcome.fleet_verdict = dict(verdict)
    outcome.failing_hosts = _hosts_to_fail(diagnosis, verdict, run.invocation.active)
    outcome.screen_file = str(run.record.path / "screen.txt")
    local_report = "" if run.invocation.is_under_runner else str(run.record.path / "report.html")
    outcome.artifacts = _artifacts(diagnosis, verdict, shared_report or local_report)


def _hosts_to_fail(diagnosis: Diagnosis, verdict: FleetVerdict, active: Collection[str]) -> list[str]:
    """Return the active hosts that are at fault, suspect or silent.

    If there are none, the failure counts against localhost. --limit excludes that, so then it is a host that the verdict is about.
    """
    at_fault = [host for host, own in verdict["hosts"].items() if own["state"] in ("at_fault", "suspect")]
    silent = [entry["host"] for entry in unresponsive_hosts(diagnosis) if not is_excluded(entry)]
    if failing := [host for host in dict.fromkeys([*at_fault, *silent]) if host in active]:
        return failing
    concerned = [host for host, own in verdict["hosts"].items() if own["state"] != "sound"]
    return [host for host in ("localhost", *concerned) if host in active][:1]


def _artifacts(diagnosis: Diagnosis, verdict: FleetVerdict, report: str) -> dict[str, Any]:
    """Return the variables that AWX passes to the next job of a workflow. `report` is the HTML report's location, or ""."""
    causes = [{name: cause[name] for name in ("title", "details", "proof", "remedy", "confirm")} for cause in diagnosis["causes"]]
    unexplained = [{name: message[name] for name in ("title", "hosts", "waiver")} for message in diagnosis["unexplained"]]
    return {
        "midonet_outcome": diagnosis["verdict"]["outcome"],
        "midonet_summary": last_line(diagnosis),
        "midonet_evidence": {"source": diagnosis["verdict"]["source"], "collected": diagnosis["times"].get("collected")},
        "midonet_functions": verdict["functions"],
        "midonet_causes": causes,
        "midonet_unexplained": unexplained,
        "midonet_report": report,
    }
