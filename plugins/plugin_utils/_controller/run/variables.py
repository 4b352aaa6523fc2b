# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variable midonet_verdict, with which a user's own playbook acts on a run (docs/reference/outputs.md#variables)."""

from __future__ import annotations

from typing import Literal, TypedDict

from ..analysis.analysis import Analysis
from ..analysis.checked_hosts import checked_hosts
from ..analysis.scope import evaluated_layers
from ..diagnosis.hosts import HostVerdict, host_verdicts
from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.verdict import last_line
from ..model import Function
from ..record.diagnosis import Diagnosis, DiagnosisOutcome, FunctionState, NotChecked, NumberedCause
from ..texts.plain import natural


class Cause(TypedDict):
    """A root cause, without the findings that make diagnosis.json large."""

    number: int
    title: str
    details: list[str]
    certainty: str
    layer: str
    checks: list[str]
    hosts: list[str]
    vm_count: int
    proof: list[str]
    remedy: str
    confirm: list[str]


class FunctionVerdict(TypedDict):
    """The state of one function of the cloud."""

    state: FunctionState
    detail: str


class FleetVerdict(TypedDict):
    """The value of midonet_verdict."""

    outcome: DiagnosisOutcome | Literal["error", "safe"]
    exceeded: bool
    summary: str
    causes: list[Cause]
    functions: dict[Function, FunctionVerdict]
    not_checked: list[NotChecked]
    hosts: dict[str, HostVerdict]
    record: str


def fleet_verdict(analysis: Analysis, diagnosis: Diagnosis) -> FleetVerdict:
    """Return the verdict of a run that has ended with a diagnosis."""
    return {
        "outcome": diagnosis["verdict"]["outcome"],
        "exceeded": diagnosis["verdict"]["exceeded"],
        "summary": last_line(diagnosis),
        "causes": list(map(_cause, diagnosis["causes"])),
        "functions": {function["name"]: {"state": function["state"], "detail": function["detail"]} for function in diagnosis["functions"]},
        "not_checked": diagnosis["verdict"]["not_checked"],
        "hosts": host_verdicts(diagnosis, analysis.record.hosts(), _outside_the_scope(analysis, diagnosis)),
        "record": str(analysis.record.path),
    }


def verdict_of_error(message: str, record: str) -> FleetVerdict:
    """Return the verdict of a run that has failed itself. It has checked no host."""
    return {
        "outcome": "error",
        "exceeded": True,
        "summary": message,
        "causes": [],
        "functions": {},
        "not_checked": [],
        "hosts": {},
        "record": record,
    }


def _cause(cause: NumberedCause) -> Cause:
    return {
        "number": cause["number"],
        "title": cause["title"],
        "details": cause["details"],
        "certainty": cause["certainty"],
        "layer": cause["layer"],
        "checks": sorted({finding["check"] for finding in cause["findings"]}),
        "hosts": sorted(hosts_at_fault(cause), key=natural),
        "vm_count": cause["impact"]["vm_count"],
        "proof": cause["proof"],
        "remedy": cause["remedy"],
        "confirm": cause["confirm"],
    }


def _outside_the_scope(analysis: Analysis, diagnosis: Diagnosis) -> dict[str, str]:
    """Return the hosts that a run of some layers or checks has read without checking them, each with the reason."""
    scope, run = diagnosis["coverage"]["scope"], analysis.record.run
    if not (scope["layers"] or scope["checks"]):
        return {}
    checked = set[str]().union(*(checked_hosts(analysis, layer) for layer in evaluated_layers(run, run.connectivity)))
    return {host: "no check of this run has a result for it" for host in analysis.record.hosts() if host not in checked}
