# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the causes, write the reports, print the result."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ...diagnosis.impact import hosts_at_fault
from ...diagnosis.types import Diagnosis
from ...diagnosis.verdict import UNEXPLAINED, checked_nothing, summarise_functions, unmet_requirements
from ...record.record import COLLECTED, RecordError
from ...report.screen import screen
from ...texts import plain, t
from .. import nova_lookup, pipeline
from .. import options as public
from ..early_causes import EarlyCauses
from ..record_dir import prune, short_path
from ..state import RunState


def diagnose(run: RunState) -> None:
    """Evaluate any remaining checks, print the diagnosis, and write the reports."""
    record, invocation, options = run.record, run.invocation, run.options
    diagnosis = pipeline.diagnose(record)
    is_live = not (options.record or options.records or invocation.is_replay)
    if is_live and nova_lookup.fetch_vm_names(record, diagnosis, invocation.cloud, run.note):
        diagnosis = pipeline.diagnose(record)

    stored_report = f"{options.handover}/report.html" if options.handover else ""
    is_short_lived = invocation.is_under_runner and not options.record_dir
    own_report = "" if is_short_lived else short_path(record.path / "report.html")
    text = screen(diagnosis, invocation.width, invocation.is_coloured, stored_report or own_report)
    run.say("\n" + text.rstrip("\n") + "\n")
    EarlyCauses(record, run.say).account_for(diagnosis)

    # Write files after printing, so that a full or slow disk does not delay the result.
    run.outcome.tool_errors += diagnosis["tool_errors"]
    try:
        run.outcome.tool_errors += pipeline.render(record, diagnosis)
    except RecordError as error:
        run.note(f"there is no report: {error}")
    # Going back to a record must not delete its neighbours, such as other slices.
    if not options.record and record.path.parent == public.record_dir(options.record_dir):
        prune(record.path, options.keep_records)
    _conclude(run, diagnosis, stored_report)


def summarize_collection(run: RunState) -> None:
    """End a run without a diagnosis. It fails if no host answered, unless it is part of a sliced run, for which merge decides."""
    record, outcome = run.record, run.outcome
    if not record.run.left_out and not record.run.plan:  # the parts of a fleet must not delete each other
        prune(record.path, run.options.keep_records)
    run.note(short_path(record.path), "record")
    unresponsive = [host for host in record.hosts() if record.host(host).state not in COLLECTED]
    outcome.fails = False
    if unresponsive and not record.run.plan:
        outcome.verdict = "incomplete"
        outcome.fails = len(unresponsive) == len(record.hosts())
        outcome.summary = f"incomplete: nothing was collected from {plain.hosts(unresponsive)}"


def _conclude(run: RunState, diagnosis: Diagnosis, stored_report: str) -> None:
    outcome = run.outcome
    outcome.verdict = diagnosis["verdict"]["outcome"]
    outcome.fails = diagnosis["verdict"]["exceeded"]
    outcome.summary = _last_line(diagnosis)
    causes = (f"{number}. {cause['title']}; fix: {cause['remedy']}" for number, cause in enumerate(diagnosis["causes"], 1))
    outcome.message = "\n".join([outcome.summary, *causes])
    # With --limit, localhost is excluded, and the failure counts against a host of the inventory.
    candidates = ("localhost", *_affected_hosts(diagnosis))
    outcome.affected_host = next((host for host in candidates if host in run.invocation.available), "")
    outcome.screen_file = str(run.record.path / "screen.txt")
    own_report = "" if run.invocation.is_under_runner else str(run.record.path / "report.html")
    outcome.artifacts = _artifacts(diagnosis, stored_report or own_report)


def _affected_hosts(diagnosis: Diagnosis) -> Iterator[str]:
    """The hosts that a verdict is about, those at fault first."""
    for cause in diagnosis["causes"]:
        yield from sorted(hosts_at_fault(cause))
    for group in (*diagnosis["verdict"]["not_checked"], *diagnosis["warnings"], *diagnosis["unexplained"]):
        yield from group["hosts"]
    for cause in diagnosis["causes"]:
        yield from cause["explains"]["hosts"]


def _artifacts(diagnosis: Diagnosis, report: str) -> dict[str, Any]:
    causes = [{name: cause[name] for name in ("title", "details", "prove", "remedy", "confirm")} for cause in diagnosis["causes"]]
    unexplained = [{name: message[name] for name in ("title", "hosts", "waiver")} for message in diagnosis["unexplained"]]
    return {
        "midonet_outcome": diagnosis["verdict"]["outcome"],
        "midonet_summary": _last_line(diagnosis),
        "midonet_functions": {function["name"]: {key: function[key] for key in ("state", "detail")} for function in diagnosis["functions"]},
        "midonet_causes": causes,
        "midonet_unexplained": unexplained,
        "midonet_report": report,
    }


def _last_line(diagnosis: Diagnosis) -> str:
    """Return the verdict, with a caveat if it does not cover the causes of the run before."""
    unchecked = sum(cause["outcome"] == "unchecked" for cause in diagnosis.get("earlier_causes", ()))
    return t("history.verdict", verdict=summary(diagnosis), n=unchecked)


def summary(diagnosis: Diagnosis) -> str:
    """The verdict of a run in one line."""
    verdict = diagnosis["verdict"]
    scope = f" ({summarise_functions(diagnosis)})" if summarise_functions(diagnosis) else ""
    if verdict["outcome"] == "faults":
        return t("verdict.line_faults", causes=len(diagnosis["causes"]), warnings=len(diagnosis["warnings"])) + scope
    if verdict["outcome"] == "incomplete":
        first, *others = verdict["not_checked"]
        line = t("verdict.line_incomplete", reason=first["text"], more=len(others)) + scope
        can_be_accepted = verdict["exceeded"] and not unmet_requirements(diagnosis["functions"]) and not checked_nothing(diagnosis)
        return t("verdict.accept", verdict=line) if can_be_accepted else line
    if verdict["outcome"] == UNEXPLAINED:
        return t("verdict.line_unexplained", n=len(diagnosis["unexplained"])) + scope
    return t("outcome.healthy") + scope
