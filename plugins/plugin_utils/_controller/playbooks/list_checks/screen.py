# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe checks, for the playbook list_checks and for the manual."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct

from ...check_files.definition import Sentence
from ...checks import Check
from ...report.terminal_page import TerminalPage
from ...texts import sentence
from ...texts.plain import plain, wrap_around_commands

_CONDITIONS = {
    "where": "applies if",
    "skip_when": "skipped if",
    "unknown_when": "unknown if",
    "fails_when": "fails if",
    "warns_when": "warns if",
    "info_when": "info if",
}
_ONLY_A_VALUE = re.compile(r"\{[^{}]+\}\.?")
_MIN_ASSERTION_WIDTH = 30
_LABEL_WIDTH = 12


class Fix(Struct, frozen=True):
    """One of a check's fixes. An empty status or condition stands for any."""

    status: str
    condition: str
    text: str


def severity(check: Check) -> str:
    """Return the worst status that the check can have."""
    if check.definition.fails_when or check.definition.fails_when_all:
        return "fail"
    return "warn" if check.definition.warns_when else "info"


def thresholds(check: Check) -> dict[str, Any]:
    """Return the defaults of the thresholds that the check's definition mentions, by name."""
    words = set(re.findall(r"\w+", str(check.definition)))
    return {name: default for name, default in check.thresholds.items() if name in words}


def conditions(check: Check) -> Iterator[tuple[str, str]]:
    """Yield the label and the text of each condition of the check."""
    definition = check.definition
    for key, label in _CONDITIONS.items():
        if expression := getattr(definition, key):
            yield label, _one_line(expression)
    if definition.fails_when_all:
        yield "fails if", definition.fails_when_all.means


def proof(check: Check) -> str:
    """Return the command for a host, or else the Ansible command, that shows a failure of the check."""
    declared = check.definition.report.proof
    if declared.run:
        return declared.run
    module, _option, arguments = declared.module.partition(" -a ")
    options = f"-a '{arguments}'" if arguments else "-v"
    hosts = "api" if declared.group == "api" else "{host}"
    return f"ansible {hosts} -i INVENTORY --become -m midonet.diagnostics.{module} {options}"


def fixes(check: Check) -> Iterator[Fix]:
    """Yield the check's fixes in their order. A finding gets the first that applies."""
    remedy = check.definition.remedy
    by_status = remedy.items() if isinstance(remedy, dict) else [("", remedy)]
    for status, sentences in by_status:
        for entry in [sentences] if isinstance(sentences, str) else sentences:
            sentence = entry if isinstance(entry, Sentence) else Sentence(when="", text=entry)
            text = _one_line(sentence.text)
            yield Fix(
                status,
                _one_line(sentence.when),
                "The diagnosis gives a fix for the case at hand." if _ONLY_A_VALUE.fullmatch(text) else text,
            )


def entries(checks: Sequence[Check]) -> list[dict[str, str]]:
    """Return each check's ID, severity and assertion as plain data, sorted by ID."""
    by_id = sorted(checks, key=lambda check: check.id)
    return [{"id": check.id, "severity": severity(check), "assertion": _one_line(check.assertion)} for check in by_id]


def table(checks: Sequence[Check], width: int, colour: bool) -> str:
    """Render each check's ID, severity and assertion for a terminal, sorted by ID."""
    page = TerminalPage(width, colour)
    id_width = max(len(check.id) for check in checks)
    for entry in entries(checks):
        lead = f"{entry['id']:<{id_width}}  {entry['severity']}  "
        if page.width - len(lead) < _MIN_ASSERTION_WIDTH:
            page.line("", lead)
            lead = "    "
        page.put(lead, entry["assertion"])
    page.blank()
    page.put("", sentence(t"{len(checks):check}, each with its highest severity. For the details of one, use -e midonet_checks=ID."), "dim")
    return page.text()


def details(check: Check, overrides: Mapping[str, Any], width: int, colour: bool) -> str:
    """Render one check with its conditions, thresholds, proof and fixes for a terminal. `overrides` are the thresholds in effect."""
    page = TerminalPage(width, colour)
    page.line("", f"{check.id}  {severity(check)}", "bold")
    page.put("", _one_line(check.assertion))
    page.blank()
    for label, expression in conditions(check):
        page.put(_lead(label), expression)
    for name, default in thresholds(check).items():
        page.put(_lead("threshold"), plain(f"{name} = {overrides.get(name, default)}"))
    page.line(_lead("prove"), plain(proof(check)))
    if look_for := check.definition.report.proof.look_for:
        page.put(_lead(""), f"look for: {plain(look_for)}", "dim")
    for fix in fixes(check):
        lead = _lead(sentence(t"fix ({fix.status})", t"fix"))
        text = sentence(t"If {fix.condition}: {fix.text}", t"{fix.text}")
        for line in wrap_around_commands(text, page.width - len(lead)):
            page.line(lead, line)
            lead = " " * len(lead)
    page.blank()
    page.put("", "Names in braces stand for a finding's values. A finding gets the first fix that applies.", "dim")
    return page.text()


def _lead(label: str) -> str:
    return f"{label} ".ljust(_LABEL_WIDTH)


def _one_line(text: str) -> str:
    return plain(" ".join(text.split()))
