# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waivers: an operator's decision, with a reason and a last day, not to act on a finding.

diagnosis/suppression.py decides whether they apply.
"""

from __future__ import annotations

import datetime
import fnmatch
from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Literal, get_args

from ..model import Finding, Waiver
from ..schema import FileError, Strict, Text, convert, did_you_mean
from ..yaml_file import convert_at_line, read_yaml

MAX_WAIVERS = 2000

_Waivable = Literal["fail", "warn", "info"]


class WaiverRule(Strict, frozen=True):
    """An entry of a waiver file.

    Attributes:
        check: A pattern with * and ? for the check ID.
        host: A pattern for the inventory name.
        subject: A pattern for the subject's name, key or text.
        status: The only status to waive; None for fail, warn and info.
        accept_impact: Whether to waive the finding even if it affects VMs or services.
    """

    check: Text
    reason: Text
    until: datetime.date  # the last day on which it holds
    host: Text = "*"
    subject: Text = "*"
    status: _Waivable | None = None
    accept_impact: bool = False

    @property
    def waiver(self) -> Waiver:
        """The reason and expiry date to attach to a waived finding."""
        return Waiver(self.reason, self.until.isoformat())

    def expired(self, today: datetime.date) -> bool:
        """Return whether the waiver's last day has passed."""
        return self.until < today

    @property
    def is_for_whole_hosts(self) -> bool:
        """Whether the rule waives everything on particular hosts. A host pattern of only wildcards does not qualify."""
        return self.check == self.subject == "*" and self.status is None and bool(self.host.strip("*?"))

    def covers(self, finding: Finding) -> bool:
        """Return whether the rule's status and patterns match a finding, regardless of expiry and impact."""
        subject = finding.subject
        # A possible outage is no missing evidence: the operator can know that it is none, as with a warning.
        status = "warn" if finding.state == "inconclusive" and finding.may_be_outage else finding.status
        if status not in get_args(_Waivable) or self.status not in (None, status):
            return False
        if not fnmatchcase(finding.check, self.check) or not fnmatchcase(subject.host, self.host):
            return False
        return any(name == self.subject or fnmatchcase(name, self.subject) for name in (subject.name, subject.key, str(subject)))

    def accepts_impact_of(self, finding: Finding) -> bool:
        """Return whether the rule sets accept_impact and names the finding's check, and its host or subject, without wildcards."""
        subject = finding.subject
        names_host_or_subject = self.host == subject.host or self.subject in (subject.name, subject.key, str(subject))
        return self.accept_impact and self.check == finding.check and names_host_or_subject


def read_waivers(path: Path, check_ids: Sequence[str]) -> list[dict[str, Any]]:
    """Validate a file with a list of waivers, at the top level or under "waivers", and return its entries as written.

    Raises:
        FileError: The file cannot be read, or a waiver is invalid or for none of `check_ids`. The message is one line.
    """
    document = read_yaml(path)
    entries = document.get("waivers", document) if isinstance(document, dict) else document
    if not isinstance(entries, list | None):  # nothing is left when the last waiver is deleted
        raise FileError(f"{path}:1: has no list of waivers: begin each with `- check:`")
    if len(entries or ()) > MAX_WAIVERS:
        raise FileError(f"{path}: has more than {MAX_WAIVERS:,} waivers: use the wildcards * and ?")
    for number, entry in enumerate(entries or (), 1):
        check = convert_at_line(entry, WaiverRule, path, name=f"waiver {number}").check
        if not fnmatch.filter(check_ids, check):
            place = f"{path}:{entry.line_by_key['check']}: waiver {number}"
            raise FileError(f"{place}: there is no check {check}{did_you_mean(check, check_ids)}")
    return list(map(dict, entries or ()))


def load_waivers(entries: Sequence[Any]) -> list[WaiverRule]:
    """Convert the entries that a record has stored. Raises FileError if one is invalid."""
    return [convert(entry, WaiverRule, f"the record's waiver {number}") for number, entry in enumerate(entries, 1)]
