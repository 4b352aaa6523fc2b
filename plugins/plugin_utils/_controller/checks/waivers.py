# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waivers: an operator's decision, with a reason and a last day, not to act on a finding. PRIVATE to the collection.

A waived finding stays in the report and no longer counts; an expired waiver is reported itself.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Literal, get_args

from ..check_files import read_yaml
from ..model import Finding, Subject, Waiver
from ..schema import Strict, Text, convert
from .errors import CheckError

_Waivable = Literal["fail", "warn", "info"]
_WAIVABLE = get_args(_Waivable)


class WaiverRule(Strict, frozen=True):
    """An entry of a waiver file. check, host and subject are patterns (* and ?); the last matches a subject's name or full text."""

    check: Text
    reason: Text
    until: datetime.date  # the last day on which it holds
    host: Text = "*"
    subject: Text = "*"
    status: _Waivable | None = None

    @property
    def waiver(self) -> Waiver:
        return Waiver(self.reason, self.until.isoformat())

    def expired(self, today: datetime.date) -> bool:
        return self.until < today

    @property
    def is_for_whole_hosts(self) -> bool:
        """Whether it waives everything on hosts that it names."""
        return self.check == self.subject == "*" and self.status is None and bool(self.host.strip("*?"))

    def covers(self, finding: Finding) -> bool:
        subject = finding.subject
        if self.status not in (None, finding.status):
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
    return [convert(entry, WaiverRule, f"{place}: waiver {number}", CheckError) for number, entry in enumerate(data, 1)]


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
