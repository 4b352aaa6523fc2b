# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The results of one role's checks, and their file in the record: findings/<role>.json. PRIVATE to the collection.

The file hands them from one task of a run to the next. People and programs read diagnosis.json.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import msgspec

from ..model import Finding, QuietCount, Status, Subject
from .names import safe_name
from .record import JSON_CAP, Record


class QuietSubject(msgspec.Struct, array_like=True):
    """A subject that passed or was skipped. values: those that causes and pictures need."""

    subject: Subject
    status: Status
    reason: str
    values: dict[str, Any]


@dataclass
class CheckResults:
    """The results of one role's checks. The mappings are by check ID.

    asserts         the sentence that is true when a check passes, for all checks that were evaluated
    every           all quiet subjects are kept, with all their values
    tool_errors     what failed in this program, one line each
    hosts           how many hosts the checks were about
    findings        of the subjects that did not pass, and that the check did not skip
    quiet_counts    how many others there are
    quiet_subjects  those others, where causes or pictures need them
    """

    role: str
    asserts: dict[str, str]
    every: bool = False
    tool_errors: list[str] = field(default_factory=list)
    hosts: int = 0
    findings: dict[str, list[Finding]] = field(default_factory=dict)
    quiet_counts: list[QuietCount] = field(default_factory=list)
    quiet_subjects: dict[str, list[QuietSubject]] = field(default_factory=dict)

    @property
    def counts(self) -> dict[str, Counter[str]]:
        """By check, how many subjects have each status."""
        counts: dict[str, Counter[str]] = {check: Counter() for check in (*self.asserts, *self.findings)}
        for finding in self.not_quiet():
            counts[finding.check][finding.status] += 1
        for counted in self.quiet_counts:
            counts[counted.check][counted.status] += counted.number
        return counts

    def not_quiet(self, *checks: str) -> Iterator[Finding]:
        """The findings that neither passed nor were skipped: of these checks, or of all."""
        for check in checks or self.findings:
            yield from self.findings.get(check, ())

    def quiet_of(self, check: str) -> Iterator[Finding]:
        """The quiet findings of a check, if they were kept."""
        if not self.quiet_subjects.get(check):
            return
        [layer] = {counted.layer for counted in self.quiet_counts if counted.check == check}
        for quiet in self.quiet_subjects[check]:
            yield Finding(check, quiet.subject, quiet.status, layer, self.asserts[check], reason=quiet.reason, values=quiet.values)

    def passed_pairs(self, check: str) -> list[tuple[str, str]]:
        """The host and the peer of each subject that passed."""
        return [(quiet.subject.host, quiet.subject.peer) for quiet in self.quiet_subjects.get(check, ()) if quiet.status == "pass"]

    def __iter__(self) -> Iterator[Finding]:
        yield from self.not_quiet()
        for check in self.quiet_subjects:
            yield from self.quiet_of(check)


def write(record: Record, results: CheckResults, stamp: str) -> None:
    """Save results in the record. `stamp` identifies their inputs. Raises RecordError."""
    # msgspec's own JSON refuses the surrogates that stand for bytes of evidence which are not UTF-8.
    body = f'"results": {json.dumps(msgspec.to_builtins(results), separators=(",", ":"))}}}\n'
    record.write_stream(f"findings/{safe_name(results.role)}.json", [_head(stamp, body), "\n", body])


def read(record: Record, role: str, stamp: str) -> CheckResults | None:
    """The results that write() kept with this stamp; None if there are none, or if the file was changed."""
    try:
        data, _truncated = record.files.read("findings", f"{safe_name(role)}.json", cap=JSON_CAP)
        head, _newline, body = data.decode().partition("\n")
        if head != _head(stamp, body):
            return None
        return msgspec.convert(json.loads(data).get("results"), CheckResults)
    except (OSError, ValueError, msgspec.ValidationError):
        return None


def _head(stamp: str, body: str) -> str:
    """The first line of a file: a hash of the stamp and of the rest."""
    digest = hashlib.sha256(f"{stamp}{body}".encode()).hexdigest()
    return f'{{"stamp": "{digest}",'
