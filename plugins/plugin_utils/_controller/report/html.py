# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the report as one self-contained HTML file. All evidence is escaped."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import entry_key, symptoms_of
from ..diagnosis.expectations import STATE_NAMES
from ..model import STATUSES, Finding
from ..record.diagnosis import Diagnosis, FindingEntry
from . import pictures, timeline
from .affected_projects import AffectedProjects
from .cause_diagram import DiagramBuilder
from .evidence_quotes import Quote, key_lines, quotes_of
from .pages import MAX_LIST_LENGTH, TEMPLATES, anchor, host_files_url, render

# These limits keep the page small for any fleet. diagnosis.json has everything.
_MAX_CAUSES = 30
_MAX_QUOTED_FINDINGS = 60
_MAX_QUOTED_PER_CHECK = 12
_MAX_LINES = 2000  # in all lists together, and again in all host sections
_MAX_HOSTS = 500  # hosts with a section of their own
_MAX_FINDINGS_PER_HOST = 20
_NO_CAUSE = 0  # causes are numbered from 1


def html(
    diagnosis: Diagnosis,
    quote: Quote | None = None,
    labels: Mapping[str, Mapping[str, str]] | None = None,
    probes: Iterable[Finding] = (),
    meanings: Mapping[str, Mapping[str, str]] | None = None,
    projects: AffectedProjects | None = None,
    incident_timeline: Mapping[str, Any] | None = None,
) -> str:
    """Render a diagnosis as a complete HTML document.

    Args:
        quote: Returns (path in the record, output) for a host and a command ID. Without it, no evidence is quoted.
        labels: Each host's "rack" and "role", as far as they are known. Hosts that are missing here are not drawn.
        probes: The findings of the checks in pictures.checks_drawn(), including passes.
        meanings: Descriptions of the findings' values, as {check ID: {field: description}}.
        projects: The network drawings of the affected projects, if any.
        incident_timeline: The drawing of the cloud's incidents after the run, if it updated them.
    """
    labels = labels or {}
    details = CheckDetails.of(diagnosis)
    causes = diagnosis["causes"][:_MAX_CAUSES]
    picture_data = pictures.draw(diagnosis, probes, labels)
    sections = _host_sections(diagnosis, picture_data["states"], quote)
    list_count = len(diagnosis["warnings"]) + sum(1 + len(cause["symptoms"]) for cause in causes)
    max_lines_per_list = min(MAX_LIST_LENGTH, 1 + _MAX_LINES // (1 + list_count))

    shown_causes = [
        {
            **cause,
            "diagram": DiagramBuilder(diagnosis, cause, labels, picture_data).build(),
            "tree": pictures.tree(cause),
            "key_lines": key_lines(cause, quote, details) if quote else None,
        }
        for cause in causes
    ]

    def link(host: str) -> str:
        """Return a link to the host's section of the page, or to its files in the record if it has no section."""
        return f"#{anchor(host)}" if host in sections else host_files_url(host)

    return render(
        TEMPLATES / "report.html.j2",
        details,
        d=diagnosis,
        causes=shown_causes,
        checks=_check_rows(diagnosis),
        layers=_counts_by_layer(diagnosis),
        meanings=meanings or {},
        parts=sections,
        labels=labels,
        drawn=picture_data,
        timelines=[timeline.drawing(diagnosis["timeline"]), incident_timeline],
        projects=projects,
        link=link,
        expectation_state_names=STATE_NAMES,
        manual=os.environ.get("MIDONET_MANUAL_URL", "").rstrip("/"),
        most=max_lines_per_list,
    )


def _check_rows(diagnosis: Diagnosis) -> list[dict[str, Any]]:
    """Return a table row for each check with its assertion and its finding counts by status, worst status first."""
    rows = [
        {"id": check, "assertion": diagnosis["assertions"].get(check, ""), "counts": counts, "worst": _worst_status(counts)}
        for check, counts in diagnosis["counts"]["by_check"].items()
    ]
    return sorted(rows, key=lambda row: (STATUSES.index(row["worst"]), row["id"]))


def _counts_by_layer(diagnosis: Diagnosis) -> dict[str, Counter[str]]:
    """Count the findings by layer and status, where a layer is the first word of a check ID, as on the screen and in midonet_layers."""
    layers: dict[str, Counter[str]] = {}
    for check, counts in diagnosis["counts"]["by_check"].items():
        layers.setdefault(check.partition(".")[0], Counter()).update(counts)
    return layers


def _worst_status(counts: Mapping[str, int]) -> str:
    """Return the worst status with a non-zero count, or "pass" if there is none."""
    return next((status for status in STATUSES if counts[status]), "pass")


def _host_sections(diagnosis: Diagnosis, states: Mapping[str, str], quote: Quote | None) -> dict[str, dict[str, Any]]:
    """Build the report's per-host sections, limiting the hosts, findings and quotations so that the page stays small.

    Args:
        states: The state of each host with a problem, worst first. Only the names and their order are used.
        quote: Looks up collected output. Without it, no evidence is quoted.

    Returns:
        {host: {"findings": entries, "more": number left out}}, with fleet-wide findings under "". An entry has the "finding", the number of
        the "cause" to link to (0 for none), whether it "follows" from that cause as a symptom, and its "quotes".
    """
    sections: dict[str, dict[str, Any]] = {host: {"findings": [], "more": 0} for host in ["", *states][: _MAX_HOSTS + 1]}
    per_host = min(_MAX_FINDINGS_PER_HOST, _MAX_LINES // len(sections))
    details = CheckDetails.of(diagnosis)
    seen = set()
    quoted: Counter[tuple[int, str]] = Counter()  # by cause and check
    for finding, cause_number, is_symptom in _findings_by_importance(diagnosis):
        section = sections.get(finding["subject"]["host"])
        key = entry_key(finding)
        if section is None or key in seen:
            continue
        seen.add(key)
        if len(section["findings"]) >= per_host:
            section["more"] += 1
            continue
        quotes = []
        may_quote = quoted.total() < _MAX_QUOTED_FINDINGS and quoted[cause_number, finding["check"]] < _MAX_QUOTED_PER_CHECK
        if quote and may_quote:
            quotes = quotes_of(finding, quote, details)
            quoted[cause_number, finding["check"]] += 1
        linked_cause = cause_number if cause_number <= _MAX_CAUSES else _NO_CAUSE  # the page does not show later causes
        section["findings"].append({"finding": finding, "cause": linked_cause, "follows": is_symptom, "quotes": quotes})
    return {host: section for host, section in sections.items() if section["findings"]}


def _findings_by_importance(diagnosis: Diagnosis) -> Iterator[tuple[FindingEntry, int, bool]]:
    """Yield (finding, number of its cause or _NO_CAUSE, whether it is a symptom): root findings first, symptoms last."""
    for cause in diagnosis["causes"]:
        for finding in cause["findings"]:
            yield finding, cause["number"], False
    for finding in diagnosis["unconfirmed"]:
        yield finding, _NO_CAUSE, False
    for warning in (*diagnosis["unexplained"], *diagnosis["warnings"]):
        for finding in warning["findings"]:
            yield finding, _NO_CAUSE, False
    for cause in diagnosis["causes"]:
        for finding in symptoms_of(cause):
            yield finding, cause["number"], True
