# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce a run to its pinned verdict: all that it concluded, without wording. Empty entries are left out.

The keys are those of diagnosis.json (docs/reference/diagnosis.schema.json). A finding is written as check@host>peer#name, and a port by
the first eight characters of its UUID. Under `notes` are the checks that gave information but found no fault. `gaps` counts the reasons
why the run is incomplete.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Diagnosis

from tests.support.scenarios.runner import ScenarioRun

Entry = Mapping[str, Any]


def verdict_of(run: ScenarioRun) -> dict[str, Any]:
    """Return the verdict to pin, as plain data."""
    verdict = {"outcome": run.outcome, "exit_code": run.exit_code, **_diagnosis(run.diagnosis)}
    if run.answer is not None:
        verdict |= {"locate": _locate(run.answer)} if "ports" in run.answer else {"trace": _trace(run.answer["verdict"])}
    return _without_empty(verdict)


def _diagnosis(diagnosis: Diagnosis) -> dict[str, Any]:
    incomplete_hosts = diagnosis["coverage"]["hosts"]["incomplete"]
    return {
        "causes": [_cause(cause) | _impact(cause) for cause in diagnosis["causes"]],
        "waived_causes": list(map(_cause, diagnosis["waived_causes"])),
        "earlier_causes": [{cause["outcome"]: _findings(cause["findings"])} for cause in diagnosis.get("earlier_causes", ())],
        "warnings": _findings(finding for group in diagnosis["warnings"] for finding in group["findings"]),
        "unexplained": _findings(finding for message in diagnosis["unexplained"] for finding in message["findings"]),
        **{key: _findings(diagnosis[key]) for key in ("waived", "unconfirmed", "provisional", "crashed")},
        "notes": _words(note["check"] for note in diagnosis["notes"]),
        "ignored_waivers": _words(note["check"] for note in diagnosis["ignored_waivers"]),
        "out_of_service": _words(host for entry in diagnosis["out_of_service"] for host in entry["hosts"]),
        "functions": {function["name"]: _function(function) for function in diagnosis["functions"]},
        "vms": {**diagnosis["vms"]},
        "incomplete_hosts": {host["host"]: host["state"] for host in incomplete_hosts},
        "not_checked": _not_checked(diagnosis),
        "gaps": len(diagnosis["verdict"]["not_checked"]) or None,
    }


def _cause(cause: Entry) -> dict[str, Any]:
    return {
        "findings": _findings(cause["findings"]),
        "certainty": cause["certainty"],
        "may_follow_from": _words(possible["check"] for possible in cause["may_follow_from"]),
        "grouped_by": cause["grouped_by"],
        "symptoms": {group["check"]: _words(group["hosts"]) or "fleet" for group in cause["symptoms"]},
        "quotes": _words(quote["check"] for quote in cause["quotes"]),
    }


def _impact(cause: Entry) -> dict[str, Any]:
    impact = cause["impact"]
    return {
        "is_new": cause["is_new"] or None,
        "breaks": _words(impact["functions"]),
        "lost_by_ports": {_words(loss["functions"]): _words(port[:8] for port in loss["ports"]) for loss in impact["losses"]},
        "only_capacity": impact["only_capacity"] or None,
    }


def _function(function: Entry) -> str:
    hosts = f" on {_words(function['hosts'])}" if function["hosts"] else ""
    return function["state"] + hosts


def _not_checked(diagnosis: Diagnosis) -> dict[str, dict[str, str]]:
    """Return the checks that lacked evidence, by their hosts and then by their role."""
    hosts_by_check: dict[str, set[str]] = {}
    for group in diagnosis["unknown"]:
        for check in group["checks"]:
            hosts_by_check.setdefault(check, set()).update(group["hosts"] or ["fleet"])
    names: dict[str, dict[str, list[str]]] = {}
    for check, hosts in hosts_by_check.items():
        role, _dot, name = check.partition(".")
        names.setdefault(_words(hosts), {}).setdefault(role, []).append(name)
    return {hosts: {role: _words(of_role) for role, of_role in by_role.items()} for hosts, by_role in names.items()}


def _findings(findings: Iterable[Entry]) -> list[str]:
    """Return findings in the notation of fault files, check@host>peer#name, each with its count if it repeats."""
    counts = Counter(map(_finding, findings))
    return [name if count == 1 else f"{name} x{count}" for name, count in sorted(counts.items())]


def _finding(finding: Entry) -> str:
    subject = finding["subject"]
    peer = f">{subject['peer']}" if subject["peer"] else ""
    is_identifier = subject["name"] and " " not in subject["name"]  # other names are phrases
    name = f"#{subject['name']}" if is_identifier else ""
    return f"{finding['check']}@{subject['host']}{peer}{name}"


def _trace(result: Entry) -> dict[str, Any]:
    simulation = result["simulation"] or {}
    states = {True: "seen", False: "not seen", None: "not checked"}
    return {
        "outcome": result["outcome"],
        "kind": result["kind"],
        "hosts": _words(result["hosts"]),
        "hops": [f"{hop['way']} {hop['host']} {states[hop['seen']]}" for hop in result["hops"]],
        "simulated": simulation.get("verdict"),
        "decided_by": (simulation.get("decided_by") or {}).get("id"),
    }


def _locate(answer: Entry) -> dict[str, Any]:
    verdict = answer["verdict"]
    return {
        "owner": verdict["owner"],
        "deciding": [stage["name"] for stage in verdict["deciding"]],
        "ports": {port["port"][:8] or "none": {stage["name"]: stage["status"] for stage in port["stages"]} for port in answer["ports"]},
    }


def _words(names: Iterable[str]) -> str:
    return " ".join(sorted(set(names)))


def _without_empty(value: Any) -> Any:
    if isinstance(value, list):
        return list(map(_without_empty, value))
    if isinstance(value, dict):
        return {key: _without_empty(item) for key, item in value.items() if item not in (None, "", [], {})}
    return value
