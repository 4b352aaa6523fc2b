# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for reading the entries of a diagnosis (types.py)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ..model import Finding, Subject
from ..texts import t
from ..texts.plain import moment, plain
from ..topology.explain import names
from ..topology.explain.events import Event
from ..topology.model import Owner
from ..topology.model.history import as_datetime
from .types import (
    CauseEntry,
    Diagnosis,
    FindingEntry,
    ImpactEntry,
    IncompleteHost,
    NumberedCause,
    OutOfServiceEntry,
    RecentChange,
)

_MAX_PROJECTS = 3

FindingKey = tuple[str, Subject]


def finding_key(finding: Finding) -> FindingKey:
    """The check and subject, which identify a finding in any record."""
    return finding.check, finding.subject


def entry_key(entry: FindingEntry) -> FindingKey:
    """The same key for a finding's entry in the diagnosis."""
    return entry["check"], subject_of(entry)


def subject_of(entry: FindingEntry) -> Subject:
    subject = entry["subject"]
    return Subject(subject["kind"], subject["host"], subject["name"], subject["peer"], subject["key"])


def proof_values(entry: FindingEntry) -> dict[str, Any]:
    """The values for the {fields} in the proof of a finding's check."""
    return {**entry["values"], "name": entry["subject"]["name"], "key": entry["subject"]["key"]}


def symptoms_of(cause: CauseEntry) -> Iterator[FindingEntry]:
    """The findings that a cause explains."""
    for group in cause["symptoms"]:
        yield from group["findings"]


def unresponsive_hosts(diagnosis: Diagnosis) -> list[IncompleteHost]:
    """The hosts that gave no usable answer, and should have."""
    absent = absent_hosts(diagnosis["out_of_service"])
    return [host for host in diagnosis["coverage"]["hosts"]["incomplete"] if host["state"] != "partial" and host["host"] not in absent]


def absent_hosts(out_of_service: Iterable[OutOfServiceEntry]) -> set[str]:
    return {host for entry in out_of_service for host in entry["excused"]}


def context_lines(diagnosis: Diagnosis) -> list[str]:
    """Return the lines about hosts that are out of service, waivers that do not apply, and earlier runs."""
    waivers = [f"{note['message']}. {note['remedy']}" for note in diagnosis["ignored_waivers"]]
    return [*(entry["text"] for entry in diagnosis["out_of_service"]), *waivers, *diagnosis["history"]]


def findings_of(cause: CauseEntry) -> list[FindingEntry]:
    """A cause's own findings, and those that it explains."""
    return [*cause["findings"], *symptoms_of(cause)]


def cause_titles(diagnosis: Diagnosis) -> dict[FindingKey, str]:
    """For each finding of a cause, and each symptom, the title of the first cause that has it."""
    return {entry_key(finding): cause["title"] for cause in reversed(diagnosis["causes"]) for finding in findings_of(cause)}


def change_entry(event: Event) -> RecentChange:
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
        former=event.former,
    )


def fix_with_former_value(cause: CauseEntry, changes: Sequence[RecentChange]) -> str:
    """The cause's fix, with what was taken away by the change that it names. If it names none, by the last one that touches it."""
    if all(finding["subject"]["kind"] == "flow" for finding in cause["findings"]):  # the change was right, and the agent is wrong
        return str(cause["remedy"])
    touching = [change for change in changes_touching([cause], changes) if change["kind"] != "host"]
    named = [change for change in touching if any(change["text"] in finding["message"] for finding in cause["findings"])]
    losses = [change for change in named or touching if change["former"]]
    return " ".join([cause["remedy"], *(t("past.fix", time=moment(loss["time"]), former=loss["former"]) for loss in losses[:1])])


def changes_touching(causes: Iterable[CauseEntry], changes: Sequence[RecentChange]) -> list[RecentChange]:
    """The recent changes to objects that a cause is about, or that its fix would change, and then those of its hosts.

    The VMs that it affects do not count. In a cloud that is in use, something has always just changed.
    """
    findings = [finding for cause in causes for finding in cause["findings"]]
    text = "\n".join(map(_text_about_own_objects, findings))
    hosts = {("host", finding["subject"]["host"]) for finding in findings}
    # For other objects a name would not do: every project has a security group "default".
    named = [change for change in changes if change["id"] in text or change["text"] in text]
    return named + [change for change in changes if (change["kind"], change["name"]) in hosts and change not in named]


def _text_about_own_objects(finding: FindingEntry) -> str:
    """Return the text that names a finding's objects. The fix for a virtual object also names bystanders, such as an example's sender."""
    subject, values = finding["subject"], finding["values"]
    if subject["kind"] == "object":
        return f"{subject['key']} {values.get('nodes', '')} {finding['message'].replace(values.get('vms') or '', '')}"
    return f"{subject['key']} {finding['message']} {finding['remedy']}"


def age_of(cause: NumberedCause) -> str:
    """Whether a cause is new, or since when it has been seen; empty if no earlier run tells."""
    if cause["since"]:
        return t("history.since", time=moment(cause["since"]))
    return t("history.new") if cause["is_new"] else ""


def impact_of(cause: NumberedCause) -> str:
    """One line about the VMs that a cause affects, or that it only costs capacity, or that neither is known."""
    impact = cause["impact"]
    if impact["only_capacity"]:
        return "; ".join([t("cause.no_impact"), *impact["left"]])
    if not impact["vm_count"]:
        return t("cause.impact_unknown" if impact["functions"] else "cause.no_known_impact")
    counts = t("cause.impact", vms=impact["vm_count"], networks=impact["network_count"], floating=impact["floating_ip_count"])
    return t("cause.impact_whose", impact=counts, whose=plain(_whose(impact)))


def _whose(impact: ImpactEntry) -> str:
    """Name the one VM that is affected, or the projects with most VMs; empty if none is known."""
    projects = impact["projects"]
    if impact["vm_count"] == 1:
        vm = impact["vms"][0]
        owner = names.owner(Owner(vm["server"], vm["server_name"], vm["project"], projects[0]["name"] if projects else None))
        return owner or str(vm["name"])
    listed = [
        t("cause.impact_project", n=project["vm_count"], project=names.owner(Owner(project=project["id"], project_name=project["name"])))
        for project in projects[:_MAX_PROJECTS]
    ]
    return t("cause.impact_projects", listed=", ".join(listed), more=len(projects) - len(listed))
