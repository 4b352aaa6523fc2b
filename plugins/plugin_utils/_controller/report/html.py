# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the report as one self-contained HTML file. All evidence is escaped.

PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import base64
import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import groupby
from pathlib import Path
from typing import Any
from urllib.parse import quote as url_quote

from ..model import LAYERS, STATUSES, Finding
from ..record.names import safe_name
from ..texts import catalogue, count, t
from . import pictures, verdict
from .path_screen import Notes, described
from .plain import hosts, label, moment, perhaps_from, plain, value_text, with_commands
from .quotes import Quote, key_lines, quotes_of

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
    diagnosis: Mapping[str, Any],
    quote: Quote | None = None,
    labels: Mapping[str, Mapping[str, str]] | None = None,
    probes: Iterable[Finding] = (),
    fine: Iterable[tuple[str, str]] = (),
) -> str:
    """The report of `diagnosis` as a complete HTML document.

    quote   gives the evidence to show
    labels  by host, its "rack" and "role" as far as they are known; hosts that are missing here are not drawn
    probes  findings of pictures.PICTURE_CHECKS, including passes
    fine    (host, peer) of further tunnel checks that passed
    """
    labels, causes = labels or {}, diagnosis["causes"][:_CAUSES]
    drawn = pictures.draw(diagnosis, probes, labels, fine)
    parts = _parts(diagnosis, drawn["states"], quote)
    lists = len(diagnosis["warnings"]) + sum(1 + len(cause["symptoms"]) for cause in causes)

    def link(host: str) -> str:
        """The section of a host, or else its files in the record."""
        return f"#{_anchor(host)}" if host in parts else _files(host)

    return _render(
        "report",
        d=diagnosis,
        causes=[{**one, "tree": pictures.tree(one), "key_lines": quote and key_lines(one, quote)} for one in causes],
        checks=_checks(diagnosis),
        parts=parts,
        labels=labels,
        drawn=drawn,
        link=link,
        most=min(_LIST, 1 + _LINES // (1 + lists)),
    )


def comparison_html(compared: Mapping[str, Any]) -> str:
    """What changed between two records as a complete HTML document."""
    return _render("comparison", d=compared)


def path_html(ends: Iterable[Mapping[str, Any]], path: Mapping[str, Any], causes: Iterable[Mapping[str, Any]], notes: Notes) -> str:
    """A trace as a complete HTML document: the answer, and a drawing of each way with a box for each host."""
    ways = {
        way: [(host, list(hops)) for host, hops in groupby(some, key=lambda hop: hop["host"])]
        for way, some in groupby(path["hops"], key=lambda hop: hop["way"])
    }
    return _render("path", ends=[(end["asked"], described(end)) for end in ends], path=path, ways=ways, causes=list(causes), notes=notes)


def _render(name: str, **values: Any) -> str:
    import jinja2  # noqa: PLC0415 (10 ms that only these reports take)

    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES), autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True
    )
    environment.optimized = False  # optimising takes longer than it saves on one page
    environment.filters.update(plain=plain, perhaps_from=perhaps_from, label=label, words=value_text, moment=moment, url=_url)
    environment.filters.update(anchor=_anchor, files=_files, with_commands=with_commands, at_fault=pictures.hosts_at_fault)
    environment.filters.update(number=lambda value: f"{value:,}", hosts=lambda names, most=12: hosts(names, most))
    environment.globals.update(t=lambda key, **values: plain(t(key, **values)), count=count, most=_LIST, statuses=STATUSES, layers=LAYERS)
    environment.globals.update(host_states=pictures.HOST_STATES, tunnel_states=pictures.TUNNEL_STATES, verdict=verdict, texts=catalogue())
    script, style = ((_TEMPLATES / file).read_text("utf-8") for file in ("report.js", "report.css"))
    return environment.get_template(f"{name}.html.j2").render(
        **values, script=script, style=style, script_hash=_hash(script), style_hash=_hash(style)
    )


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


def _checks(diagnosis: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The checks with their counts, worst first."""
    rows = [
        {"id": check, "asserts": diagnosis["asserts"].get(check, ""), "counts": counts, "worst": _worst(counts)}
        for check, counts in diagnosis["counts"]["by_check"].items()
    ]
    return sorted(rows, key=lambda row: (STATUSES.index(row["worst"]), row["id"]))


def _worst(counts: Mapping[str, int]) -> str:
    return next((status for status in STATUSES if counts[status]), "pass")


def _parts(diagnosis: Mapping[str, Any], states: Mapping[str, str], quote: Quote | None) -> dict[str, dict[str, Any]]:
    """Each host's findings and evidence, worst host first. Fleet-wide findings use the empty name."""
    parts: dict[str, dict[str, Any]] = {host: {"findings": [], "more": 0} for host in ["", *states][: _HOSTS + 1]}
    most, quoted, seen = min(_FINDINGS_PER_HOST, _LINES // len(parts)), 0, set()
    per_check: Counter[tuple[int, str]] = Counter()
    for finding, cause, follows in _findings(diagnosis):
        part = parts.get(finding["subject"]["host"])
        if part is None or (same := (finding["check"], *finding["subject"].values())) in seen:
            continue
        seen.add(same)
        if len(part["findings"]) >= most:
            part["more"] += 1
            continue
        per_check[cause, finding["check"]] += 1
        quotes = []
        if quote and quoted < _QUOTED_FINDINGS and per_check[cause, finding["check"]] <= _QUOTED_PER_CHECK:
            quotes, quoted = quotes_of(finding, quote), quoted + 1
        part["findings"].append({"finding": finding, "cause": cause if cause <= _CAUSES else 0, "follows": follows, "quotes": quotes})
    return {host: part for host, part in parts.items() if part["findings"]}


def _findings(diagnosis: Mapping[str, Any]) -> Iterator[tuple[Mapping[str, Any], int, bool]]:
    """Yield (finding, cause number or 0, is a symptom), most important first."""
    causes = diagnosis["causes"]
    yield from ((one, cause["number"], False) for cause in causes for one in cause["findings"])
    yield from ((one, 0, False) for one in diagnosis["unconfirmed"])
    yield from ((one, 0, False) for warning in diagnosis["warnings"] for one in warning["findings"])
    yield from ((one, cause["number"], True) for cause in causes for group in cause["symptoms"] for one in group["findings"])
