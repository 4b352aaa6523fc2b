# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for reading the entries of a diagnosis (record/diagnosis.py)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, cast

from msgspec.structs import asdict

from ..host_access import access_problem
from ..model import EXPECTATIONS_CHECK, Finding, Subject
from ..record.diagnosis import (
    CauseEntry,
    Diagnosis,
    FindingEntry,
    FunctionStatus,
    ImpactEntry,
    IncompleteHost,
    NumberedCause,
    OutOfServiceEntry,
    RecentChange,
    SubjectEntry,
)
from ..texts import sentence
from ..texts.plain import moment, natural_order, plain
from ..texts.terms import FUNCTION_NAMES, FUNCTION_STATE_NAMES
from ..topology.explain import names
from ..topology.explain.events import Event
from ..topology.model.history import as_datetime
from .expectations import summarise_expectations

NO_VM_AFFECTED = "no VM is affected"  # incidents store it, and their timeline reads it back
_MAX_NAMED = 3  # VMs or projects

FindingKey = tuple[str, Subject]


def finding_key(finding: Finding) -> FindingKey:
    """Return (check ID, subject), which identifies a finding across records."""
    return finding.check, finding.subject


def entry_key(entry: FindingEntry) -> FindingKey:
    """Return (check ID, subject) for a finding's entry in diagnosis.json, matching finding_key()."""
    return entry["check"], subject_of(entry)


def subject_of(entry: FindingEntry) -> Subject:
    """Rebuild the Subject of a finding from its entry in diagnosis.json."""
    subject = entry["subject"]
    return Subject(subject["kind"], subject["host"], subject["name"], subject["peer"], subject["key"])


def proof_values(entry: FindingEntry) -> dict[str, Any]:
    """Return the values for the {placeholders} in the `proof` section of a finding's check."""
    return {**entry["values"], "name": entry["subject"]["name"], "key": entry["subject"]["key"]}


def symptoms_of(cause: CauseEntry) -> Iterator[FindingEntry]:
    """Yield the findings that a cause explains."""
    for group in cause["symptoms"]:
        yield from group["findings"]


def unresponsive_hosts(diagnosis: Diagnosis) -> list[IncompleteHost]:
    """Return the hosts that produced no usable output, except those that are allowed to be out of service."""
    absent = absent_hosts(diagnosis["out_of_service"])
    return [host for host in diagnosis["coverage"]["hosts"]["incomplete"] if host["state"] != "partial" and host["host"] not in absent]


def is_excluded(host: IncompleteHost) -> bool:
    """Return whether a host was not contacted, because midonet_skip_evidence excludes all its commands."""
    return access_problem(host["state"], host["reason"]) == "excluded"


def absent_hosts(out_of_service: Iterable[OutOfServiceEntry]) -> set[str]:
    """Return the hosts that are allowed not to respond, because maintenance or a waiver suppresses all their findings."""
    return {host for entry in out_of_service for host in entry["suppressed"]}


def context_lines(diagnosis: Diagnosis) -> list[str]:
    """Return the lines about expectations, hosts that are out of service, waivers that do not apply, and earlier runs."""
    expectations = filter(None, [summarise_expectations(diagnosis.get("expectations", ()))])
    waivers = [f"{note['message']}. {note['remedy']}" for note in diagnosis["ignored_waivers"]]
    return [*expectations, *(entry["text"] for entry in diagnosis["out_of_service"]), *waivers, *diagnosis["history"]]


def findings_of(cause: CauseEntry) -> list[FindingEntry]:
    """Return a cause's own findings, followed by its symptoms."""
    return [*cause["findings"], *symptoms_of(cause)]


def broken_expectations(cause: CauseEntry) -> list[str]:
    """Return the names of the expectations that a cause breaks, or that are the cause."""
    return [entry["subject"]["name"] for entry in findings_of(cause) if entry["check"] == EXPECTATIONS_CHECK and entry["status"] == "fail"]


def cause_titles(diagnosis: Diagnosis) -> dict[FindingKey, str]:
    """Map the (check ID, subject) of each root finding and symptom to the title of the first cause that contains it."""
    return {entry_key(finding): cause["title"] for cause in reversed(diagnosis["causes"]) for finding in findings_of(cause)}


def change_entry(event: Event) -> RecentChange:
    """Convert a change in the virtual topology to its entry in diagnosis.json."""
    owner = event.owner
    time = None if event.time_ms is None else as_datetime(event.time_ms).isoformat()
    return RecentChange(
        kind=owner.kind,
        id=owner.id,
        name=owner.name,
        age_s=event.age_s,
        writer=event.writer,
        text=event.text,
        time=time,
        previous_value=event.former,
    )


def fix_with_former_value(cause: CauseEntry, changes: Sequence[RecentChange]) -> str:
    """Return the cause's remedy, adding the value that a recent topology change removed or replaced, if that is known.

    Use the change that the cause's findings quote. If they quote none, use the latest change to the cause's objects.
    """
    if all(finding["subject"]["kind"] == "flow" for finding in cause["findings"]):  # datapath flows are at fault, not the change
        return str(cause["remedy"])
    related = changes_touching([cause], changes)
    mentioned = [change for change in related if any(change["text"] in finding["message"] for finding in cause["findings"])]
    # A status is reported and not set, so nobody can restore it.
    settings = (change for change in mentioned or related if " status " not in (change["previous_value"] or ""))
    with_former_value = [change for change in settings if change["previous_value"] and change["kind"] != "host"]
    sentences = [cause["remedy"]]
    if with_former_value:
        sentences.append(f"Until {moment(with_former_value[0]['time'])}, {with_former_value[0]['previous_value']}.")
    return " ".join(sentences)


def changes_touching(causes: Iterable[CauseEntry], changes: Sequence[RecentChange]) -> list[RecentChange]:
    """Return the recent changes to the objects that these causes or their remedies name.

    Changes to their hosts and to VMs that are merely affected do not count, because in a busy cloud something has always just changed.
    """
    findings = [finding for cause in causes for finding in cause["findings"]]
    text = "\n".join(map(_text_about_own_objects, findings))
    return [change for change in changes if change["id"] in text or change["text"] in text]


def _text_about_own_objects(finding: FindingEntry) -> str:
    """Return the text to search for the IDs of the objects that a finding is about.

    For a virtual object, the remedy and the list of affected VMs are omitted. They also name uninvolved objects, such as the sender of an
    example packet. Of an expectation, only the deciding object counts.
    """
    subject, values = finding["subject"], finding["values"]
    if subject["kind"] == "expectation":
        return str(values.get("decided_by", ""))
    if subject["kind"] == "object":
        message_without_vms = finding["message"].replace(values.get("vms") or "", "")
        return f"{subject['key']} {values.get('nodes', '')} {message_without_vms}"
    return f"{subject['key']} {finding['message']} {finding['remedy']}"


def age_of(cause: NumberedCause) -> str:
    """Describe a cause as new or as seen since a certain time, or return "" if earlier runs show neither."""
    if cause["since"]:
        return f"seen since {moment(cause['since'])}"
    return "new" if cause["is_new"] else ""


def impact_of(cause: NumberedCause) -> str:
    """Describe a cause's impact in one line: the affected VMs, a mere loss of capacity, or that the impact is not known."""
    impact = cause["impact"]
    if impact["only_capacity"]:
        remaining_redundancy = impact["remaining_redundancy"]
        return "; ".join([NO_VM_AFFECTED, *remaining_redundancy])
    parts = list(filter(None, [_impact_on_expectations(cause)]))
    if impact["vm_count"]:
        parts.insert(0, sentence(t"affects {impact['vm_count']:VM}: {plain(_name_affected(impact))}", t"affects {impact['vm_count']:VM}"))
    elif impact["functions"]:
        parts.insert(0, "may affect VMs, but none could be identified")
    return "; ".join(parts) or "no VM is known to be affected"


def _impact_on_expectations(cause: CauseEntry) -> str:
    """Name the VMs of the expectations that are a cause, or else the expectations that it breaks; "" if there are none."""
    own = [finding["values"] for finding in cause["findings"] if finding["check"] == EXPECTATIONS_CHECK]
    vms = natural_order({name for values in own for name in values.get("vm_names", ())})
    if not vms:
        expectations = [f'"{plain(name)}"' for name in broken_expectations(cause)]
        return sentence(t"breaks {len(expectations):expectation}: {names.listing(expectations)}", t"")
    if all(values["vm_count"] == len(values["vm_names"]) for values in own):
        return f"connections of {plain(names.listing(vms))} are not as expected"
    count = max(len(vms), *(values["vm_count"] for values in own))  # a finding keeps only the first names
    return f"connections of {'at least ' if len(own) > 1 else ''}{count:,} VMs are not as expected, such as {plain(vms[0])}"


def certainty_of(cause: CauseEntry) -> str:
    """Return the word for how well a cause is established. What only a simulated packet shows was not observed."""
    is_simulated = all(finding["check"] == EXPECTATIONS_CHECK or finding["values"].get("is_simulated") for finding in cause["findings"])
    return "simulated" if is_simulated and cause["certainty"] == "direct evidence" else cause["certainty"]


def _name_affected(impact: ImpactEntry) -> str:
    """Name the affected VMs if they are few, otherwise their projects. VMs whose names are unknown are identified by their ports."""
    vms = impact["vms"]
    if impact["vm_count"] > _MAX_NAMED:
        return _name_projects(impact)
    listed = names.listing((vm["name"] for vm in vms), _MAX_NAMED)
    if all(vm["vm_name"] for vm in vms):
        return listed
    return f"port {listed}" if len(vms) == 1 else f"ports {listed}"


def _name_projects(impact: ImpactEntry) -> str:
    """Name the projects that have most of the affected VMs, or return "" if none is known."""
    projects = impact["projects"]
    if projects and projects[0]["vm_count"] == impact["vm_count"]:
        only_project = names.project(projects[0]["id"], projects[0]["name"])
        return f"all in {only_project}"
    listed = [f"{project['vm_count']:,} in {names.project(project['id'], project['name'])}" for project in projects[:_MAX_NAMED]]
    largest = ", ".join(listed)
    return sentence(t"{largest}, and others in {len(projects) - len(listed):more project} (affected.csv)", t"{largest}")


def describe_function(function: FunctionStatus) -> str:
    """Format a cloud function's status, such as "DHCP: working; confirmed by test packets on 3 of 3 hosts"."""
    return f"{FUNCTION_NAMES[function['name']]}: {FUNCTION_STATE_NAMES[function['state']]}; {function['detail']}"


_MAX_EVIDENCE = 20  # evidence references per finding


def subject_entry(subject: Subject) -> SubjectEntry:
    """Convert a finding's subject to its entry in diagnosis.json."""
    return cast(SubjectEntry, {**asdict(subject), "text": str(subject)})


def finding_dict(finding: Finding, with_evidence: bool = True) -> FindingEntry:
    """Convert a finding to its entry in diagnosis.json."""
    evidence = finding.evidence[:_MAX_EVIDENCE] if with_evidence else ()
    return {
        "check": finding.check,
        "subject": subject_entry(finding.subject),
        "status": finding.status,
        "state": finding.state,
        "layer": finding.layer,
        "message": finding.message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": source.host, "command_id": source.command_id} for source in evidence],
        "waiver": {"reason": finding.waiver.reason, "until": finding.waiver.until} if finding.waiver else None,
    }
