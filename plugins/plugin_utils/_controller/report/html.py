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
from ..diagnosis.entries import age_of, context_lines, entry_key, impact_of, symptoms_of
from ..diagnosis.impact import hosts_at_fault
from ..diagnosis.types import Diagnosis, FindingEntry, NumberedCause
from ..model import STATUSES, Finding
from ..record.names import safe_name
from ..texts import catalogue, count, t
from ..texts.plain import hosts, moment, plain, value_text, with_commands
from . import pictures, timeline
from .affected_projects import AffectedProjects
from .evidence_quotes import Quote, key_lines, quotes_of
from .path_screen import Notes, described, step_state

_TEMPLATES = Path(__file__).parent / "templates"
# These limits keep the page small for any fleet. diagnosis.json has everything.
_CAUSES = 30
_QUOTED_FINDINGS = 60
_QUOTED_PER_CHECK = 12
_LIST = 100  # lines per list
_LINES = 2000  # in all lists together, and again in all host sections
_HOSTS = 500  # hosts with a section of their own
_FINDINGS_PER_HOST = 20


def html(
    diagnosis: Diagnosis,
    quote: Quote | None = None,
    labels: Mapping[str, Mapping[str, str]] | None = None,
    probes: Iterable[Finding] = (),
    meanings: Mapping[str, Mapping[str, str]] | None = None,
    projects: AffectedProjects | None = None,
) -> str:
    """The report of `diagnosis` as a complete HTML document.

    quote   gives the evidence to show
    labels  by host, its "rack" and "role" as far as they are known; hosts that are missing here are not drawn
    probes  findings of pictures.checks_drawn(), including passes
    meanings  by check and field, what a finding's value means
    """
    labels = labels or {}
    details = CheckDetails.of(diagnosis)
    causes = diagnosis["causes"][:_CAUSES]
    drawn = pictures.draw(diagnosis, probes, labels)
    sections = _host_sections(diagnosis, drawn["states"], quote)
    lists = len(diagnosis["warnings"]) + sum(1 + len(cause["symptoms"]) for cause in causes)

    def link(host: str) -> str:
        """The section of a host, or else its files in the record."""
        return f"#{_anchor(host)}" if host in sections else _files(host)

    return render(
        "report",
        details,
        d=diagnosis,
        causes=[{**cause, "tree": pictures.tree(cause), "key_lines": quote and key_lines(cause, quote, details)} for cause in causes],
        checks=_checks(diagnosis),
        layers=_layers(diagnosis),
        meanings=meanings or {},
        parts=sections,
        labels=labels,
        drawn=drawn,
        timeline=timeline.drawing(diagnosis.get("timeline", ())),
        projects=projects,
        link=link,
        manual=os.environ.get("MIDONET_MANUAL_URL", "").rstrip("/"),
        most=min(_LIST, 1 + _LINES // (1 + lists)),
    )


def comparison_html(compared: Mapping[str, Any]) -> str:
    """What changed between two records as a complete HTML document."""
    return render("comparison", CheckDetails.of(compared), d=compared)


def path_html(ends: Iterable[Mapping[str, Any]], path: Mapping[str, Any], causes: Iterable[NumberedCause], notes: Notes) -> str:
    """A trace as a complete HTML document: the answer, and a drawing of each direction with its virtual devices above its hosts."""
    simulation = path["simulation"]
    steps = [{**step, "state": step_state(simulation, step)} for step in simulation["steps"]] if simulation else []
    ways = {way: (_boxes(steps, way, "device"), _boxes(path["hops"], way, "host")) for way in ("there", "back")}
    described_ends = [(end["asked"], described(end)) for end in ends]
    return render("path", CheckDetails(), ends=described_ends, path=path, ways=ways, causes=list(causes), notes=notes)


def _boxes(steps: Iterable[Mapping[str, Any]], way: str, place: str) -> list[tuple[str, list[Mapping[str, Any]]]]:
    """(name, steps) for each run of steps in one direction that share a device or host. place: "device" or "host"."""
    of_way = (step for step in steps if step["way"] == way)
    return [(name, list(together)) for name, together in groupby(of_way, key=itemgetter(place))]


def render(name: str, details: CheckDetails, scripts: Sequence[str] = (), /, **values: Any) -> str:
    """The template NAME.html.j2 as a complete document. scripts: the files that it needs besides report.js."""
    script = "\n".join((_TEMPLATES / file).read_text("utf-8") for file in ("report.js", *scripts))
    style = (_TEMPLATES / "report.css").read_text("utf-8")
    environment = _environment(json.dumps(details.own))
    return environment.get_template(f"{name}.html.j2").render(
        **values, script=script, style=style, script_hash=_hash(script), style_hash=_hash(style)
    )


@cache
def _environment(own_checks: str) -> jinja2.Environment:
    """The Jinja environment, cached to keep its compiled templates. own_checks: CheckDetails.own as JSON, which some filters need."""
    details = CheckDetails(json.loads(own_checks))
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES), autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True
    )
    environment.optimized = False  # optimising takes longer than it saves on one page
    environment.filters.update(plain=plain, why=why, words=value_text, moment=moment, url=_url)
    environment.filters.update(perhaps_from=partial(perhaps_from, details=details), label=partial(label, details=details))
    environment.filters.update(anchor=_anchor, files=_files, with_commands=with_commands, at_fault=hosts_at_fault)
    environment.filters.update(age_of=age_of, context_lines=context_lines, impact_of=impact_of)
    environment.filters.update(number=lambda value: f"{value:,}", hosts=lambda names, most=12: hosts(names, most))
    environment.globals.update(t=lambda key, **values: plain(t(key, **values)), count=count, most=_LIST, statuses=STATUSES)
    environment.globals.update(host_states=pictures.HOST_STATES, tunnel_states=pictures.TUNNEL_STATES, verdict=verdict, texts=catalogue())
    return environment


def _url(path: str) -> str:
    """A link to a file of the record."""
    return "./" + url_quote(path, errors="surrogatepass")


def _files(host: str) -> str:
    return _url(f"hosts/{safe_name(host)}/" if host else "hosts/")


def _anchor(host: str) -> str:
    """The anchor of a host's section."""
    return "host-" + url_quote(host, safe="", errors="surrogatepass")


def _hash(text: str) -> str:
    """The hash of an inline script or style for the content security policy."""
    return base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


def _checks(diagnosis: Diagnosis) -> list[dict[str, Any]]:
    """The checks with their counts, worst first."""
    rows = [
        {"id": check, "asserts": diagnosis["asserts"].get(check, ""), "counts": counts, "worst": _worst(counts)}
        for check, counts in diagnosis["counts"]["by_check"].items()
    ]
    return sorted(rows, key=lambda row: (STATUSES.index(row["worst"]), row["id"]))


def _layers(diagnosis: Diagnosis) -> dict[str, Counter[str]]:
    """The status counts by the first word of the check's ID, which the screen and midonet_layers call its layer."""
    layers: dict[str, Counter[str]] = {}
    for check, counts in diagnosis["counts"]["by_check"].items():
        layers.setdefault(check.partition(".")[0], Counter()).update(counts)
    return layers


def _worst(counts: Mapping[str, int]) -> str:
    return next((status for status in STATUSES if counts[status]), "pass")


def _host_sections(diagnosis: Diagnosis, states: Mapping[str, str], quote: Quote | None) -> dict[str, dict[str, Any]]:
    """Each host's findings and evidence, worst host first. Fleet-wide findings use the empty name."""
    sections: dict[str, dict[str, Any]] = {host: {"findings": [], "more": 0} for host in ["", *states][: _HOSTS + 1]}
    per_host = min(_FINDINGS_PER_HOST, _LINES // len(sections))
    details = CheckDetails.of(diagnosis)
    seen = set()
    quoted: Counter[tuple[int, str]] = Counter()  # by cause and check
    for finding, cause, follows in _findings(diagnosis):
        section = sections.get(finding["subject"]["host"])
        key = entry_key(finding)
        if section is None or key in seen:
            continue
        seen.add(key)
        if len(section["findings"]) >= per_host:
            section["more"] += 1
            continue
        quotes = []
        has_room = quoted.total() < _QUOTED_FINDINGS and quoted[cause, finding["check"]] < _QUOTED_PER_CHECK
        if quote and has_room:
            quotes = quotes_of(finding, quote, details)
            quoted[cause, finding["check"]] += 1
        linked_cause = cause if cause <= _CAUSES else 0
        section["findings"].append({"finding": finding, "cause": linked_cause, "follows": follows, "quotes": quotes})
    return {host: section for host, section in sections.items() if section["findings"]}


def _findings(diagnosis: Diagnosis) -> Iterator[tuple[FindingEntry, int, bool]]:
    """Yield (finding, cause number or 0, is a symptom), most important first."""
    for cause in diagnosis["causes"]:
        for finding in cause["findings"]:
            yield finding, cause["number"], False
    for finding in diagnosis["unconfirmed"]:
        yield finding, 0, False
    for warning in (*diagnosis["unexplained"], *diagnosis["warnings"]):
        for finding in warning["findings"]:
            yield finding, 0, False
    for cause in diagnosis["causes"]:
        for finding in symptoms_of(cause):
            yield finding, cause["number"], True
