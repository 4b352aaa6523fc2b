# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the report as one self-contained HTML file. All evidence is escaped."""

from __future__ import annotations

import base64
import hashlib
import json
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, partial
from itertools import groupby
from operator import itemgetter
from pathlib import Path
from typing import Any
from urllib.parse import quote as url_quote

import jinja2

from ..diagnosis import verdict
from ..diagnosis.check_descriptions import label, perhaps_from, why
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import age_of, context_lines, entry_key, impact_of, is_excluded, symptoms_of
from ..diagnosis.impact import hosts_at_fault
from ..model import STATUSES, Finding
from ..playbooks.compare.change_tables import change_tables, count_by_status, shown_and_omitted, unsimulated_lines
from ..playbooks.incidents import screen
from ..playbooks.trace.screen import Notes, describe_endpoint, endpoint_heading, packets_pass_step
from ..record.diagnosis import Diagnosis, FindingEntry, NumberedCause
from ..record.incidents import IncidentLog
from ..record.names import safe_name
from ..texts import catalogue, count, t
from ..texts.plain import hosts, moment, plain, value_text, with_commands, with_short_ids
from . import pictures, timeline
from .affected_projects import AffectedProjects
from .cause_diagram import DiagramBuilder
from .evidence_quotes import Quote, key_lines, quotes_of

_TEMPLATES = Path(__file__).parent / "templates"
# These limits keep the page small for any fleet. diagnosis.json has everything.
_MAX_CAUSES = 30
_MAX_QUOTED_FINDINGS = 60
_MAX_QUOTED_PER_CHECK = 12
_MAX_LIST_LENGTH = 100  # lines per list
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
    incident_log: IncidentLog | None = None,
) -> str:
    """Render a diagnosis as a complete HTML document.

    Args:
        quote: Returns (path in the record, output) for a host and a command ID. Without it, no evidence is quoted.
        labels: Each host's "rack" and "role", as far as they are known. Hosts that are missing here are not drawn.
        probes: The findings of the checks in pictures.checks_drawn(), including passes.
        meanings: Descriptions of the findings' values, as {check ID: {field: description}}.
        projects: The network drawings of the affected projects, if any.
        incident_log: The cloud's incidents after the run, if it updated them.
    """
    labels = labels or {}
    details = CheckDetails.of(diagnosis)
    causes = diagnosis["causes"][:_MAX_CAUSES]
    picture_data = pictures.draw(diagnosis, probes, labels)
    sections = _host_sections(diagnosis, picture_data["states"], quote)
    list_count = len(diagnosis["warnings"]) + sum(1 + len(cause["symptoms"]) for cause in causes)
    max_lines_per_list = min(_MAX_LIST_LENGTH, 1 + _MAX_LINES // (1 + list_count))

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
        return f"#{_anchor(host)}" if host in sections else _host_files_url(host)

    return render(
        "report",
        details,
        d=diagnosis,
        causes=shown_causes,
        checks=_check_rows(diagnosis),
        layers=_counts_by_layer(diagnosis),
        meanings=meanings or {},
        parts=sections,
        labels=labels,
        drawn=picture_data,
        timelines=[timeline.drawing(diagnosis["timeline"]), screen.drawing(incident_log)],
        projects=projects,
        link=link,
        manual=os.environ.get("MIDONET_MANUAL_URL", "").rstrip("/"),
        most=max_lines_per_list,
    )


def comparison_html(comparison: Mapping[str, Any]) -> str:
    """Render the content of comparison.json as a complete HTML document."""
    tables = change_tables(comparison["connections"]["changes"])
    values = {"tables": tables, "change_counts": count_by_status(tables), "shown_and_omitted": shown_and_omitted}
    return render("comparison", CheckDetails.of(comparison), d=comparison, **values)


def path_html(ends: Iterable[Mapping[str, Any]], path: Mapping[str, Any], causes: Iterable[NumberedCause], notes: Notes) -> str:
    """Render a trace as a complete HTML document, drawing each direction with its virtual devices above its hosts.

    Args:
        ends: The source and destination endpoints.
        path: The trace's result, with the "simulation" through the topology, if any, and the "hops" observed on hosts.
        causes: The root causes that explain the result.
        notes: (source, text) for each result of an opt-in tool, such as a capture.
    """
    simulation = path["simulation"]
    steps = [{**step, "state": packets_pass_step(simulation, step)} for step in simulation["steps"]] if simulation else []
    failed_directions = {step["way"] for step in steps if step["state"] is False}
    failed_directions |= {hop["way"] for hop in path["hops"] if hop["seen"] is False}
    # A green return path beside a request that fails would suggest that replies arrive.
    only_request_fails = path["outcome"] == "broken" and failed_directions == {"there"}
    directions = ("there",) if only_request_fails else ("there", "back")
    ways = {direction: (_boxes(steps, direction, "device"), _boxes(path["hops"], direction, "host")) for direction in directions}
    described_ends = [(endpoint_heading(end), describe_endpoint(end)) for end in ends]
    return render("path", CheckDetails(), ends=described_ends, path=path, ways=ways, causes=list(causes), notes=notes)


def _boxes(steps: Iterable[Mapping[str, Any]], direction: str, group_key: str) -> list[tuple[str, list[Mapping[str, Any]]]]:
    """Group the consecutive steps of a trace that share a device or host into (name, steps), one for each box in the drawing.

    Args:
        direction: "there" or "back". Steps in the other direction are ignored.
        group_key: "device" or "host".
    """
    in_direction = (step for step in steps if step["way"] == direction)
    return [(name, list(group)) for name, group in groupby(in_direction, key=itemgetter(group_key))]


def render(name: str, details: CheckDetails, scripts: Sequence[str] = (), /, **values: Any) -> str:
    """Render the template <name>.html.j2 as a self-contained document, with its scripts and styles inlined.

    Args:
        details: The checks' labels and other report settings, for the template's filters.
        scripts: The files in templates/ that the page needs besides report.js.
        **values: The template's variables.
    """
    script = "\n".join((_TEMPLATES / file).read_text("utf-8") for file in ("report.js", *scripts))
    style = (_TEMPLATES / "report.css").read_text("utf-8")
    environment = _environment(json.dumps(details.custom_sections))
    return environment.get_template(f"{name}.html.j2").render(
        **values, script=script, style=style, script_hash=_hash(script), style_hash=_hash(style)
    )


@cache
def _environment(own_checks: str) -> jinja2.Environment:
    """Create the Jinja environment for the HTML pages, cached so that templates are compiled only once.

    Args:
        own_checks: The details of custom checks (CheckDetails.custom_sections), which some filters need. JSON makes them hashable.
    """
    details = CheckDetails(json.loads(own_checks))
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES), autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True
    )
    environment.optimized = False  # optimising takes longer than it saves on one page
    environment.filters.update(plain=plain, why=why, words=value_text, moment=moment, url=_url)
    environment.filters.update(perhaps_from=partial(perhaps_from, details=details), label=partial(label, details=details))
    environment.filters.update(anchor=_anchor, files=_host_files_url, with_commands=with_commands, at_fault=hosts_at_fault)
    environment.filters.update(age_of=age_of, context_lines=context_lines, impact_of=impact_of, with_short_ids=with_short_ids)
    environment.filters.update(unsimulated_lines=unsimulated_lines)
    environment.filters.update(number=lambda value: f"{value:,}", hosts=lambda names, most=12: hosts(names, most))
    environment.tests.update(excluded=is_excluded)
    environment.globals.update(t=lambda key, **values: plain(t(key, **values)), count=count, most=_MAX_LIST_LENGTH, statuses=STATUSES)
    environment.globals.update(host_states=pictures.HOST_STATES, tunnel_states=pictures.TUNNEL_STATES, verdict=verdict, texts=catalogue())
    return environment


def _url(path: str) -> str:
    """Return the relative URL of a file in the record."""
    return "./" + url_quote(path, errors="surrogatepass")


def _host_files_url(host: str) -> str:
    """Return the relative URL of a host's directory in the record, or of hosts/ if the name is empty."""
    return _url(f"hosts/{safe_name(host)}/" if host else "hosts/")


def _anchor(host: str) -> str:
    """Return the HTML ID of a host's section."""
    return "host-" + url_quote(host, safe="", errors="surrogatepass")


def _hash(text: str) -> str:
    """Return the base64 SHA-256 hash with which the content security policy allows an inline script or style."""
    return base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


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
