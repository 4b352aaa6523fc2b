# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the causes, write the reports, print the result."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.types import Diagnosis
from ..diagnosis.verdict import UNEXPLAINED, extent, unmet_requirements
from ..record.record import Record, RecordError
from ..report.screen import screen
from ..run import pipeline
from ..run.early import EarlyCauses
from ..texts import t
from . import common, display, lookup
from . import options as public
from .base import FleetAction
from .options import Options
from .record_dir import prune
from .settings import is_in_worker


class ActionModule(FleetAction):
    """Evaluates any remaining checks, finds the causes and writes the reports."""

    is_skipped_in_dry_run = True

    @common.as_user_error()
    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        options = public.read(Options, task_vars, self.template)
        record = common.open_record(arguments.get("record"))
        diagnosis = self._diagnose(record, options, is_replay=bool(task_vars.get("midonet_replay")))
        stored_report = f"{options.handover}/report.html" if options.handover else ""
        is_short_lived = is_in_worker() and not options.record_dir
        own_report = "" if is_short_lived else display.short_path(record.path / "report.html")
        report = stored_report or own_report
        text = screen(diagnosis, display.width(), display.coloured(options.color), report)
        self.say("\n" + text.rstrip("\n") + "\n")
        EarlyCauses(record, self.say).account_for(diagnosis)

        # Write files after printing, so that a full or slow disk does not delay the result.
        tool_errors = list(diagnosis["tool_errors"])
        try:
            tool_errors += pipeline.render(record, diagnosis)
        except RecordError as error:
            self.note(f"there is no report: {error}")
        # Going back to a record must not delete its neighbours, such as other slices.
        if not options.record and record.path.parent == public.record_dir(options.record_dir):
            prune(record.path, options.keep_records)

        result = {
            "record": str(record.path),
            "report": str(record.path / "report.html"),
            "screen": str(record.path / "screen.txt"),
            "causes": [cause["title"] for cause in diagnosis["causes"]],
            "remedies": [cause["remedy"] for cause in diagnosis["causes"]],
            "worst": diagnosis["verdict"]["worst"],
            "exceeded": diagnosis["verdict"]["exceeded"],
            "outcome": diagnosis["verdict"]["outcome"],
            "summary": _last_line(diagnosis),
            "tool_errors": tool_errors,
        }
        blamed = _host_to_blame(diagnosis, common.play_hosts(task_vars))
        return {
            **result,
            "ansible_facts": {"midonet_run": {"record": str(record.path), "diagnosed": result, "blamed": blamed}},
            # As set_stats does: AWX keeps these for the next job of a workflow.
            "ansible_stats": {"data": _artifacts(record, diagnosis, stored_report), "per_host": False, "aggregate": False},
        }

    def _diagnose(self, record: Record, options: Options, is_replay: bool) -> Diagnosis:
        """A run that has just asked the hosts also asks Nova for the names that it is about to show."""
        diagnosis = pipeline.diagnose(record)
        is_new_record = not (options.record or options.records)
        if is_new_record and not is_replay and lookup.ask_for_names(record, diagnosis, self.note):
            return pipeline.diagnose(record)
        return diagnosis


def _host_to_blame(diagnosis: Diagnosis, play_hosts: Collection[str]) -> str:
    """The host that Ansible will mark as failed: localhost if it is in the play, else the play's first affected host."""
    candidates = ("localhost", *_affected_hosts(diagnosis))
    return next((host for host in candidates if host in play_hosts), "localhost")


def _affected_hosts(diagnosis: Diagnosis) -> Iterator[str]:
    """The hosts that a verdict is about, those at fault first."""
    for cause in diagnosis["causes"]:
        yield from sorted(hosts_at_fault(cause))
    for group in (*diagnosis["verdict"]["not_checked"], *diagnosis["warnings"], *diagnosis["unexplained"]):
        yield from group["hosts"]
    for cause in diagnosis["causes"]:
        yield from cause["explains"]["hosts"]


def _artifacts(record: Record, diagnosis: Diagnosis, stored_report: str) -> dict[str, Any]:
    causes = [{name: cause[name] for name in ("title", "details", "prove", "remedy", "confirm")} for cause in diagnosis["causes"]]
    own_report = "" if is_in_worker() else str(record.path / "report.html")
    unexplained = [{name: message[name] for name in ("title", "hosts", "waiver")} for message in diagnosis["unexplained"]]
    return {
        "midonet_outcome": diagnosis["verdict"]["outcome"],
        "midonet_summary": _last_line(diagnosis),
        "midonet_functions": {function["name"]: {key: function[key] for key in ("state", "detail")} for function in diagnosis["functions"]},
        "midonet_causes": causes,
        "midonet_unexplained": unexplained,
        "midonet_report": stored_report or own_report,
    }


def _last_line(diagnosis: Diagnosis) -> str:
    """Return the verdict, with a caveat if it does not cover the causes of the run before."""
    unchecked = sum(cause["outcome"] == "unchecked" for cause in diagnosis.get("earlier_causes", ()))
    return t("history.verdict", verdict=summary(diagnosis), n=unchecked)


def summary(diagnosis: Diagnosis) -> str:
    """The verdict of a run in one line."""
    verdict = diagnosis["verdict"]
    scope = f" ({extent(diagnosis)})" if extent(diagnosis) else ""
    if verdict["outcome"] == "faults":
        return t("verdict.line_faults", causes=len(diagnosis["causes"]), warnings=len(diagnosis["warnings"])) + scope
    if verdict["outcome"] == "incomplete":
        first, *others = verdict["not_checked"]
        line = t("verdict.line_incomplete", reason=first["text"], more=len(others)) + scope
        can_be_accepted = verdict["exceeded"] and not unmet_requirements(diagnosis["functions"])
        return t("verdict.accept", verdict=line) if can_be_accepted else line
    if verdict["outcome"] == UNEXPLAINED:
        return t("verdict.line_unexplained", n=len(diagnosis["unexplained"])) + scope
    return t("outcome.healthy") + scope
