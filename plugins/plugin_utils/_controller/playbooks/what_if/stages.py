# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of what_if. None of them saves a diagnosis or touches the incidents."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from ...analysis.analysis import Analysis
from ...analysis.gc_tuning import without_garbage_collection
from ...analysis.scope import collection_time
from ...analysis.vm_names import directory_of
from ...diagnosis.hosts import HostState, HostVerdict
from ...diagnosis.verdict import exceeded
from ...expectations.file import load_expectations
from ...record.diagnosis import NotChecked
from ...record.manifest import PlannedHost
from ...record.record import RecordError
from ...report.terminal_page import TerminalPage
from ...run.errors import UserError
from ...run.record_dir import short_path
from ...run.stages.records import criteria_for, open_requested
from ...run.state import RunState
from ...run.variables import FleetVerdict
from ...texts.plain import hosts as list_hosts
from ...texts.plain import plain
from . import answer as answers
from . import expectations
from .answer import Answer, OutageEntry
from .cloud import cloud_of
from .outage import Outage, parse_outage, single_outages
from .page import what_if_page
from .prediction import OUTCOMES, Outcome, predict
from .screen import what_if_screen

_HOST_STATES: Mapping[Outcome, HostState] = {"faults": "at_fault", "incomplete": "not_checked", "degraded": "at_fault", "safe": "sound"}


def check_question(run: RunState) -> None:
    """Refuse a mistake in midonet_down before any host is contacted."""
    _asked(run, run.invocation.hosts)


def predict_live(run: RunState) -> None:
    """Answer from the record that the run has just collected."""
    run.note(f"{short_path(run.record.path)}; ask it further questions with midonet_record", "record")
    _answer(run, run.analysis)


def predict_from_record(run: RunState) -> None:
    """Answer from an existing record, and leave its own settings and reports as they are."""
    if run.options.anonymise:
        raise UserError("what_if does not anonymise: make the copy with analyse, and then ask that")
    record = open_requested(run, run.options.record)
    record.override_manifest({"judged_by": criteria_for(run, record)})
    run.open(record)
    _answer(run, Analysis(record, is_quick=True))


def _asked(run: RunState, hosts: Mapping[str, PlannedHost]) -> Outage | None:
    return parse_outage(run.options.down, hosts, run.invocation.members) if run.options.down else None


@without_garbage_collection()
def _answer(run: RunState, analysis: Analysis) -> None:
    """Predict, print the answer, write its files and set the run's outcome."""
    record, invocation = analysis.record, run.invocation
    answer = _build_answer(run, analysis, _asked(run, record.run.hosts))
    page = TerminalPage(invocation.width, invocation.is_coloured, is_verbose=invocation.is_verbose)
    run.say("\n" + what_if_screen(page, answer))
    verdicts = _host_verdicts(answer, record.run.hosts)
    try:
        record.write_json("what_if.json", answer)
        record.write_text("what_if.html", what_if_page(answer, record.run.hosts, verdicts))
        run.note(short_path(record.path / "what_if.html"), "report")
    except RecordError as error:
        run.note(f"there is no report: {error}")
    outcome = run.outcome
    outcome.result = answer
    outcome.verdict = answer["outcome"]
    outcome.fails = answer["exceeded"]
    outcome.summary = outcome.message = answer["summary"]
    outcome.fleet_verdict = dict(_fleet_verdict(answer, verdicts, str(record.path)))
    outcome.artifacts = {"midonet_outcome": answer["outcome"], "midonet_summary": answer["summary"]}


def _build_answer(run: RunState, analysis: Analysis, asked: Outage | None) -> Answer:
    record, cloud = analysis.record, cloud_of(analysis)
    wanted = load_expectations(record.run.expectations)
    topology = replace(analysis.topology, directory=directory_of(record)) if wanted else analysis.topology
    required, unresolved = expectations.resolve(topology, wanted)
    gaps = [*cloud.gaps, *unresolved]
    notes = list(answers.notes_on_cloud(cloud, asked))
    if asked:
        prediction = predict(cloud, asked)
        outages = [answers.outage_entry(prediction, required, answers.balancers_behind(cloud, prediction.own_vms))]
        summary = answers.summary_of_outage(outages[0], gaps)
    else:
        predictions = (predict(cloud, outage) for outage in single_outages(record.run.hosts))
        outages = sorted((answers.outage_entry(one, required, ()) for one in predictions if one.outcome != "safe"), key=answers.severity)
        summary = answers.summary_of_list(outages, gaps)
        if unlabelled := [name for name, host in record.run.hosts.items() if "rack" not in host.labels]:
            which = list_hosts(unlabelled) if len(unlabelled) < len(record.run.hosts) else "the hosts"
            notes.append(f"the rack of {which} is not known: set midonet_labels to {{rack: NAME}} in the inventory")
    outcome = _worst(outages, has_gaps=bool(gaps))
    is_interrupted = any(outage["effects"] for outage in outages)
    return {
        "format": answers.FORMAT,
        "kind": "what_if",
        "down": run.options.down,
        "collected": collection_time(record.run, map(record.host, record.hosts())),
        "outcome": outcome,
        "exceeded": exceeded(outcome, run.options.fail_on, run.options.accept_incomplete, has_unexplained=is_interrupted),
        "summary": plain(f"prediction: {summary}"),
        "outages": [{**outage, "outcome": _worst([outage], has_gaps=bool(gaps))} for outage in outages],
        "not_checked": gaps,
        "notes": notes,
    }


def _worst(outages: list[OutageEntry], has_gaps: bool) -> Outcome:
    at_best: Outcome = "incomplete" if has_gaps else "safe"
    return min([at_best, *(outage["outcome"] for outage in outages)], key=OUTCOMES.index)


def _host_verdicts(answer: Answer, hosts: Mapping[str, PlannedHost]) -> dict[str, HostVerdict]:
    """Return what the loss of each host costs. The answer to one question covers only its hosts, and those whose VMs suffer."""

    def verdict(state: HostState, reason: str) -> HostVerdict:
        return {"state": state, "reason": reason, "causes": []}

    gaps = answer["not_checked"]
    if answer["down"]:
        outage = answer["outages"][0]
        affected = {host: verdict("affected", answer["summary"]) for host in outage["impact"]["hosts"]}
        return affected | {host: verdict(_HOST_STATES[outage["outcome"]], answer["summary"]) for host in outage["hosts"]}
    rest = verdict("not_checked", gaps[0]["text"]) if gaps else verdict("sound", "its loss costs only its own VMs")
    listed = {
        outage["name"]: verdict(_HOST_STATES[outage["outcome"]], answers.summary_of_outage(outage, gaps)) for outage in answer["outages"]
    }
    return {host: listed.get(host, rest) for host in hosts}


def _fleet_verdict(answer: Answer, hosts: dict[str, HostVerdict], record: str) -> FleetVerdict:
    """Return midonet_verdict. Its `functions` are those that the one outage in question would change."""
    effects = [effect for outage in answer["outages"] if answer["down"] for effect in reversed(outage["effects"])]
    doubts = [(outage, effect) for outage in answer["outages"] for effect in outage["effects"] if effect["state"] == "unknown"]
    return {
        "outcome": answer["outcome"],
        "exceeded": answer["exceeded"],
        "summary": answer["summary"],
        "causes": [],
        "functions": {
            function: {"state": "degraded" if effect["state"] == "interrupted" else effect["state"], "detail": effect["text"]}
            for effect in effects
            for function in effect["functions"]
        },
        "not_checked": [
            *answer["not_checked"],
            *(NotChecked(text=effect["text"], hosts=outage["hosts"], fix="") for outage, effect in doubts),
        ],
        "hosts": hosts,
        "record": record,
    }
