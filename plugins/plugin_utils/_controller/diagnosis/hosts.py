# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a diagnosis says about each host: whether it is sound, at fault, suspect, merely affected or not checked, and why."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Literal, TypedDict

from ..record.diagnosis import Diagnosis, FindingEntry, NumberedCause
from .entries import symptoms_of, unresponsive_hosts
from .impact import hosts_at_fault

HostState = Literal["sound", "at_fault", "suspect", "affected", "not_checked"]


class HostVerdict(TypedDict):
    """The state of one host."""

    state: HostState
    reason: str
    causes: list[int]  # the numbers of the causes that give it this state


def host_verdicts(diagnosis: Diagnosis, hosts: Iterable[str], unchecked: Mapping[str, str]) -> dict[str, HostVerdict]:
    """Return the verdict of each of the run's hosts.

    Args:
        unchecked: The hosts to which none of the run's layers or checks apply, each with the reason.
    """
    worst: dict[str, HostVerdict] = {}
    for state, concerned, reason, causes in _evidence(diagnosis, unchecked):
        for host in concerned:
            verdict = worst.setdefault(host, {"state": state, "reason": reason, "causes": []})
            if verdict["state"] == state:
                verdict["causes"] += causes
    return {host: worst.get(host) or _verdict_of_the_rest(diagnosis) for host in hosts}


def _evidence(diagnosis: Diagnosis, unchecked: Mapping[str, str]) -> Iterator[tuple[HostState, Iterable[str], str, list[int]]]:
    """Yield a state with its hosts, reason and causes. The first that names a host decides."""
    for cause in sorted(diagnosis["causes"], key=only_suspects):
        yield "suspect" if only_suspects(cause) else "at_fault", hosts_at_fault(cause), _title(cause), [cause["number"]]
    if diagnosis["verdict"]["threshold"] == "warn":
        for warning in (*diagnosis["warnings"], *diagnosis["unexplained"]):
            yield "at_fault", warning["hosts"], f"warning: {warning['title']}", []
    for silent in unresponsive_hosts(diagnosis):
        yield "not_checked", [silent["host"]], f"it returned no data: {silent['reason']}", []
    for cause in diagnosis["causes"]:
        yield "affected", hosts_affected(cause).union(*cause["impact"]["functions"].values()), _title(cause), [cause["number"]]
    for entry in diagnosis["out_of_service"]:
        yield "not_checked", entry["suppressed"], entry["text"], []
    for host, reason in unchecked.items():
        yield "not_checked", [host], reason, []
    for gap in diagnosis["verdict"]["not_checked"]:
        yield "not_checked", gap["hosts"], gap["text"], []


def _verdict_of_the_rest(diagnosis: Diagnosis) -> HostVerdict:
    """Return the verdict of a host that nothing names. A gap that names no host may hide a fault on any."""
    for gap in diagnosis["verdict"]["not_checked"]:
        if not gap["hosts"]:
            return {"state": "not_checked", "reason": gap["text"], "causes": []}
    return {"state": "sound", "reason": "no fault found by the checks of this run", "causes": []}


def only_suspects(cause: NumberedCause) -> bool:
    """Return whether the hosts that a cause blames may well be sound, so that draining them might help nobody.

    A possible cause may be a symptom, as every stopped agent is after a lost quorum. And if nothing singles out one end of a failed path,
    the fault may be at either, or between them.
    """
    blamed = hosts_at_fault(cause)
    subjects = [finding["subject"] for finding in cause["findings"]]
    blames_both_ends = any({subject["host"], subject["peer"]} <= blamed for subject in subjects)
    is_one_path = cause["certainty"] == "inferred" and not cause["grouped_by"] and all(subject["peer"] for subject in subjects)
    return cause["certainty"] == "possible" or blames_both_ends or is_one_path


def _title(cause: NumberedCause) -> str:
    return cause["title"] if cause["certainty"] == "direct evidence" else f"{cause['certainty']} cause: {cause['title']}"


def hosts_affected(cause: NumberedCause) -> set[str]:
    """Return the hosts where a cause was observed, has a local symptom or affects a VM.

    Symptoms about a peer do not count, because their host merely probed a faulty host.
    """
    own_symptoms = [finding for finding in symptoms_of(cause) if not finding["subject"]["peer"]]
    return hosts_of([*cause["findings"], *own_symptoms]).union(cause["impact"]["hosts"])


def hosts_of(findings: Iterable[FindingEntry]) -> set[str]:
    """Return the hosts on which these findings were observed, ignoring fleet-wide findings."""
    return {finding["subject"]["host"] for finding in findings} - {""}
