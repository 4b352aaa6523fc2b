# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render findings as JUnit XML: one suite per layer, one case per check and host role.

Symptoms become skipped cases, so a pipeline only shows the causes as failures.
PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from html import escape
from typing import Any

from ..model import LAYERS, Finding, Quiet, Subject
from ..texts import t
from .plain import perhaps_from, plain

# Characters that XML 1.0 does not allow.
_NOT_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")

# The JUnit element for each outcome, in order of precedence.
_ELEMENTS = {
    "failed": "failure",
    "broke": "error",
    "explained": "skipped",
    "not checked": "skipped",
    "waived": "skipped",
    "warned": "system-out",
    "pass": "",
    "not applicable": "skipped",
}
_KINDS = {"unknown": "not checked", "warn": "warned"}  # outcomes that the status alone decides
_MOST_LINES = 50  # per case


@dataclass
class _Case:
    """The outcomes of one check on the hosts of one role."""

    counts: Counter[str] = field(default_factory=Counter)
    lines: dict[str, list[str]] = field(default_factory=dict)

    def add(self, kind: str, line: str, number: int = 1) -> None:
        self.counts[kind] += number
        lines = self.lines.setdefault(kind, [])
        if len(lines) < _MOST_LINES and line not in lines:
            lines.append(line)

    @property
    def kind(self) -> str:
        return next(kind for kind in _ELEMENTS if self.counts[kind])


def junit(
    diagnosis: Mapping[str, Any], findings: Iterable[Finding], roles: Mapping[str, str], quiet: Iterable[Quiet] = ()
) -> Iterator[str]:
    """Render `findings` and `quiet` as JUnit XML, with causes from the diagnosis. `roles` maps hosts to their roles."""
    causes, doubts = _explained(diagnosis), _doubts(diagnosis)
    suites: dict[str, dict[tuple[str, str], _Case]] = {layer: defaultdict(_Case) for layer in LAYERS}
    for some in quiet:
        for (role, status, reason), number in some.counts.items():
            example = Finding(some.check, Subject(some.kind), status, some.layer, "", reason=reason)
            suites[some.layer][some.check, role].add(*_outcome(example, causes, doubts), number)
    for finding in findings:
        role = roles.get(finding.subject.host, "fleet")
        case, kind = suites[finding.layer][finding.check, role], None if finding.waiver else _KINDS.get(finding.status)
        if kind and len(case.lines.get(kind, ())) == _MOST_LINES:
            case.counts[kind] += 1
        else:
            case.add(*_outcome(finding, causes, doubts))
    if diagnosis["tool_errors"]:
        suites["tool"] = {("internal_errors", "tool"): _Case()}
        for error in diagnosis["tool_errors"]:
            suites["tool"]["internal_errors", "tool"].add("broke", error)
    started = diagnosis["times"].get("started")
    stamp = f" timestamp={_attribute(str(started)[:19])}" if started else ""
    total = _totals(case for cases in suites.values() for case in cases.values())
    yield f'<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="Diagnosis"{total}>\n'
    for layer, cases in suites.items():
        if cases:
            yield f"<testsuite name={_attribute(layer)}{_totals(cases.values())}{stamp}>\n"
            yield from (_element(layer, check, role, case) for (check, role), case in sorted(cases.items()))
            yield "</testsuite>\n"
    yield "</testsuites>\n"


def _explained(diagnosis: Mapping[str, Any]) -> dict[tuple[str, ...], str]:
    """Map each symptom to the title of its cause."""
    found: dict[tuple[str, ...], str] = {}
    for cause in diagnosis["causes"]:
        for group in cause["symptoms"]:
            for one in group["findings"]:
                found.setdefault(_key(one["check"], one["subject"]), cause["title"])
    for cause in diagnosis["causes"]:
        for one in cause["findings"]:
            found.pop(_key(one["check"], one["subject"]), None)
    return found


def _key(check: str, subject: Mapping[str, str]) -> tuple[str, ...]:
    return (check, subject["kind"], subject["host"], subject["name"], subject["peer"], subject["key"])


def _doubts(diagnosis: Mapping[str, Any]) -> dict[tuple[str, ...], str]:
    """Map the findings of possible causes to the check that might explain them."""
    return {
        _key(one["check"], one["subject"]): perhaps_from(cause["may_follow_from"][0])
        for cause in diagnosis["causes"]
        if cause["may_follow_from"]
        for one in cause["findings"]
    }


def _outcome(finding: Finding, causes: Mapping[tuple[str, ...], str], doubts: Mapping[tuple[str, ...], str]) -> tuple[str, str]:
    """Return (key of _ELEMENTS, description)."""
    if finding.status == "pass":
        return "pass", ""
    where = str(finding.subject)
    if finding.status == "error":
        return "broke", f"{where}: {finding.reason}"
    if finding.status == "unknown":
        return "not checked", f"{where}: {finding.reason}"
    if finding.status == "skipped":
        return "not applicable", finding.reason
    if finding.waiver:
        return "waived", t("junit.until", where=where, until=finding.waiver.until, reason=finding.waiver.reason)
    if finding.status == "fail":
        subject = finding.subject
        key = (finding.check, subject.kind, subject.host, subject.name, subject.peer, subject.key)
        if key in causes:
            return "explained", t("junit.follows", cause=causes[key])
        fix = [f"{t('word.fix')}: {finding.remedy}"] if finding.remedy else []
        return "failed", "; ".join([f"{where}: {finding.message}", *fix, *([doubts[key]] if key in doubts else [])])
    return ("warned", f"{where}: {finding.message}") if finding.status == "warn" else ("pass", "")


def _element(layer: str, check: str, role: str, case: _Case) -> str:
    kind, attributes = case.kind, f"classname={_attribute(f'midonet.{layer}.{role}')} name={_attribute(check)}"
    element, number, lines = _ELEMENTS[kind], case.counts[case.kind], case.lines[case.kind]
    if not element:
        return f"<testcase {attributes}/>\n"
    share = t(f"junit.{kind}", n=number, total=case.counts.total()) + ": "
    body = "\n".join([*map(_text, lines), *([t("word.more", n=number - len(lines))] if len(lines) == _MOST_LINES < number else [])])
    if element == "system-out":
        return f"<testcase {attributes}><system-out>{_text(share)}\n{body}</system-out></testcase>\n"
    return f"<testcase {attributes}><{element} message={_attribute(share + lines[0])}>{body}</{element}></testcase>\n"


def _totals(cases: Iterable[_Case]) -> str:
    counts = Counter(_ELEMENTS[case.kind] for case in cases)
    return f' tests="{counts.total()}" failures="{counts["failure"]}" errors="{counts["error"]}" skipped="{counts["skipped"]}"'


def _attribute(text: str) -> str:
    return f'"{_text(text)}"'


def _text(text: str) -> str:
    return escape(_NOT_XML.sub("\ufffd", plain(text)))
