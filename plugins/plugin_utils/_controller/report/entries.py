# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for reading the entries of a diagnosis (types.py). PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..model import Finding
from ..texts import t
from ..topology.explain import names
from ..topology.model import Owner
from .plain import plain

_MOST_PROJECTS = 2

FindingKey = tuple[str, ...]


def finding_key(finding: Finding) -> FindingKey:
    """The check and subject, which identify a finding in any record."""
    return (finding.check, *finding.subject)


def entry_key(entry: Mapping[str, Any]) -> FindingKey:
    """The same key for a finding's entry in the diagnosis."""
    subject = entry["subject"]
    return entry["check"], subject["kind"], subject["host"], subject["name"], subject["peer"], subject["key"]


def symptoms_of(cause: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    """The findings that a cause explains."""
    for group in cause["symptoms"]:
        yield from group["findings"]


def silent_hosts(diagnosis: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """The hosts that gave no usable answer."""
    return [host for host in diagnosis["coverage"]["hosts"]["incomplete"] if host["state"] != "partial"]


def impact_of(cause: Mapping[str, Any]) -> str:
    """Who lies behind a cause, in one line; empty if nobody is known to."""
    impact = cause["impact"]
    if not impact["vm_count"]:
        return ""
    counts = t("cause.impact", vms=impact["vm_count"], networks=impact["network_count"], floating=impact["floating_ip_count"])
    return t("cause.impact_whose", impact=counts, whose=plain(_whose(impact)))


def _whose(impact: Mapping[str, Any]) -> str:
    """The one server that is hurt, or the projects with most VMs; empty if none is known."""
    projects = impact["projects"]
    if impact["vm_count"] == 1:
        vm = impact["vms"][0]
        return names.owner(Owner(vm["server"], vm["server_name"], vm["project"], projects[0]["name"] if projects else None))
    listed = [
        t("cause.impact_project", n=project["vm_count"], project=names.owner(Owner(project=project["id"], project_name=project["name"])))
        for project in projects[:_MOST_PROJECTS]
    ]
    return t("cause.impact_projects", listed=", ".join(listed), more=len(projects) - len(listed))
