# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waivers: an operator's decision, with a reason and a last day, not to act on a finding. PRIVATE to the collection.

A waived finding stays in the report and no longer counts; an expired waiver is reported itself.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from ..check_files import read_yaml
from ..model import Finding, Status, Subject, Waiver
from ..schema import Schema, problem
from .errors import CheckError

_WAIVABLE: tuple[Status, ...] = ("fail", "warn", "info")

_PATTERN = {"type": "string", "minLength": 1}
_SCHEMA: Schema = {
    "type": "object",
    "additionalProperties": False,
    "required": ["check", "reason", "until"],
    "properties": {
        "check": _PATTERN,
        "host": _PATTERN,
        "subject": _PATTERN,
        "status": {"enum": list(_WAIVABLE)},
        "reason": _PATTERN,
        "until": {"type": "string", "pattern": r"^\d{4}-\d{2}-\d{2}$", "description": "a day, YYYY-MM-DD"},
    },
}


@dataclass(frozen=True)
class WaiverRule:
    """Which findings are waived: patterns (* and ?) of the check id, the host, the subject's name or full text, and the status."""

    check: str
    host: str
    subject: str
    waiver: Waiver
    status: str = "*"

    def expired(self, today: datetime.date) -> bool:
        return datetime.date.fromisoformat(self.waiver.until) < today

    @property
    def is_for_whole_hosts(self) -> bool:
        """Whether it waives everything on hosts that it names."""
        return self.check == self.subject == self.status == "*" and bool(self.host.strip("*?"))

    def covers(self, finding: Finding) -> bool:
        subject = finding.subject
        if not fnmatchcase(finding.status, self.status):
            return False
        if not fnmatchcase(finding.check, self.check) or not fnmatchcase(subject.host, self.host):
            return False
        return fnmatchcase(subject.name, self.subject) or fnmatchcase(str(subject), self.subject)


def load_waivers(source: Path | str | Sequence[Any]) -> list[WaiverRule]:
    """The waivers of a file (a list, or a mapping with the list "waivers") or of a list. Raises CheckError, one line."""
    if isinstance(source, (str, Path)):
        place = str(source)
        data = read_yaml(Path(source), CheckError)
        if isinstance(data, dict):
            data = data.get("waivers")
    else:
        place = "waivers"
        data = list(source)
    if not isinstance(data, list):
        raise CheckError(f"{place}: has no list of waivers")
    return [_parse_rule(entry, f"{place}: waiver {number}") for number, entry in enumerate(data, 1)]


def _parse_rule(entry: Any, place: str) -> WaiverRule:
    if isinstance(entry, dict) and isinstance(entry.get("until"), datetime.date):
        entry = {**entry, "until": entry["until"].isoformat()[:10]}  # YAML reads an unquoted day as a date
    violation = problem(entry, _SCHEMA)
    if violation:
        raise CheckError(f"{place}: {violation}")
    try:
        datetime.date.fromisoformat(entry["until"])
    except ValueError:
        raise CheckError(f'{place}: until: "{entry["until"]}" is not a valid date') from None
    waiver = Waiver(entry["reason"], entry["until"])
    return WaiverRule(entry["check"], entry.get("host", "*"), entry.get("subject", "*"), waiver, entry.get("status", "*"))


def with_waivers(findings: Iterable[Finding], waivers: Sequence[WaiverRule], today: datetime.date) -> Iterator[Finding]:
    """The findings with their waivers attached, and then one for each expired waiver that would cover one."""

    expired: dict[WaiverRule, Finding] = {}
    for finding in findings:
        if finding.status not in _WAIVABLE:
            yield finding
            continue
        covering = [rule for rule in waivers if rule.covers(finding)]
        valid = [rule for rule in covering if not rule.expired(today)]
        if valid:
            yield replace(finding, waiver=valid[0].waiver)
            continue
        yield finding
        for rule in covering:
            expired.setdefault(rule, _expiry_finding(rule, finding))
    yield from expired.values()


def _expiry_finding(rule: WaiverRule, finding: Finding) -> Finding:
    """The note about an expired waiver whose finding still exists."""
    return Finding(
        check="meta.waiver.expired",
        subject=Subject("waiver", name=f"{rule.check} {rule.host} {rule.subject}", key=rule.check),
        status="info",
        layer=finding.layer,
        message=f"The waiver of {rule.check} ended on {rule.waiver.until} ({rule.waiver.reason}); {finding.subject} counts again",
        remedy="Fix the finding, or extend the waiver.",
        values={"until": rule.waiver.until},
    )
