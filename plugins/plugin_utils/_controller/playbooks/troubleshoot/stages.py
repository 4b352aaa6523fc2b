# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""End a run: print the diagnosis, write the reports, and set the outcome."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ...diagnosis.impact import failing_hosts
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
    """Fill in the run's outcome from the diagnosis: the verdict, the final message, the host to fail, and the artifacts for AWX.

    `shared_report` is the report's location in midonet_handover, or "". Under AWX the local report is not named, because it is deleted with
    the job.
    """
    outcome = run.outcome
    outcome.result = diagnosis
    outcome.verdict = diagnosis["verdict"]["outcome"]
    outcome.fails = diagnosis["verdict"]["exceeded"]
    outcome.summary = last_line(diagnosis)
    causes = (f"{number}. {cause['title']}; fix: {cause['remedy']}" for number, cause in enumerate(diagnosis["causes"], 1))
    gaps = [] if diagnosis["causes"] else [gap["text"] for gap in diagnosis["verdict"]["not_checked"]]
    outcome.message = "\n".join([outcome.summary, *causes, *(gap for gap in gaps if gap not in outcome.summary)])
    # With --limit, localhost is excluded, and the failure counts against a host of the inventory.
    candidates = ("localhost", *_affected_hosts(diagnosis))
    outcome.affected_host = next((host for host in candidates if host in run.invocation.available), "")
    outcome.screen_file = str(run.record.path / "screen.txt")
    local_report = "" if run.invocation.is_under_runner else str(run.record.path / "report.html")
    outcome.artifacts = _artifacts(diagnosis, shared_report or local_report)


def _affected_hosts(diagnosis: Diagnosis) -> Iterator[str]:
    """Yield the hosts that the verdict is about: those that fail, then those with gaps or warnings, then those with symptoms."""
    for cause in diagnosis["causes"]:
        yield from sorted(failing_hosts(cause))
    for group in (*diagnosis["verdict"]["not_checked"], *diagnosis["warnings"], *diagnosis["unexplained"]):
        yield from group["hosts"]
    for cause in diagnosis["causes"]:
        yield from cause["explains"]["hosts"]


def _artifacts(diagnosis: Diagnosis, report: str) -> dict[str, Any]:
    """Return the variables that AWX passes to the next job of a workflow. `report` is the HTML report's location, or ""."""
    causes = [{name: cause[name] for name in ("title", "details", "proof", "remedy", "confirm")} for cause in diagnosis["causes"]]
    unexplained = [{name: message[name] for name in ("title", "hosts", "waiver")} for message in diagnosis["unexplained"]]
    return {
        "midonet_outcome": diagnosis["verdict"]["outcome"],
        "midonet_summary": last_line(diagnosis),
        "midonet_evidence": {"source": diagnosis["verdict"]["source"], "collected": diagnosis["times"].get("collected")},
        "midonet_functions": {function["name"]: {key: function[key] for key in ("state", "detail")} for function in diagnosis["functions"]},
        "midonet_causes": causes,
        "midonet_unexplained": unexplained,
        "midonet_report": report,
    }
