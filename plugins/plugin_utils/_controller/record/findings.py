# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The results of one role's checks, and their file in the record: findings/<role>.json. PRIVATE to the collection.

Findings are stored compressed, as are the quiet subjects (passed or skipped) that causes and pictures need; all other quiet subjects are
only counted. The first findings of each check are also written out, one per line, for people and grep.
"""

from __future__ import annotations

import base64
import hashlib
import json
import zlib
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import asdict, astuple, dataclass, field
from itertools import chain, islice
from sys import intern
from typing import Any, NamedTuple

from ..model import QUIET, STATUSES, Evidence, Finding, Layer, Quiet, Status, Subject, Waiver
from ..speed.json_stream import compact_json
from ..speed.packed import from_columns
from .names import safe_name
from .record import JSON_CAP, Record

_READABLE = 10  # findings of one check that are written out
_CHUNK = 500


@dataclass
class CheckResults:
    """The results of one role's checks. report.types.RoleFindings describes the fields."""

    role: str
    asserts: Mapping[str, str]
    every: bool = False
    tool_errors: list[str] = field(default_factory=list)
    hosts: int = 0
    counts: dict[str, dict[str, int]] = field(default_factory=dict)
    findings: list[dict[str, Any]] = field(default_factory=list)
    packed: dict[str, list[str]] = field(default_factory=dict)
    quiet: dict[str, dict[str, Any]] = field(default_factory=dict)

    def not_quiet(self, *checks: str, with_evidence: Collection[str] = STATUSES) -> Iterator[Finding]:
        """The findings that neither passed nor were skipped: of these checks, or of all. with_evidence: the statuses that need it."""
        reader = _RowReader(with_evidence)
        for check in checks or self.packed:
            yield from reader.findings(check, self.packed.get(check, ()))

    def quiet_of(self, check: str) -> Iterator[Finding]:
        """The quiet findings of a check, if they were kept. They are complete only if `every` is set."""
        stored = self.quiet.get(check)
        if not stored:
            return
        if self.every:
            yield from _RowReader(STATUSES).findings(check, stored["subjects"])
            return

        kind = stored["kind"]
        layer = stored["layer"]
        message = self.asserts[check]
        for table in _unpack(stored["subjects"]):
            for status, reason, host, name, peer, key, values in zip(*from_columns(table), strict=True):
                subject = Subject(kind, intern(host), name, intern(peer), key)
                yield Finding(check, subject, status, layer, message, "", reason, values or {})

    def passed_pairs(self, check: str) -> Iterator[tuple[str, str]]:
        """(host, peer) of the subjects that passed, several times faster than from quiet_of()."""
        if self.every or check not in self.quiet:
            for finding in self.quiet_of(check):
                if finding.status == "pass":
                    yield finding.subject.host, finding.subject.peer
            return
        for table in _unpack(self.quiet[check]["subjects"]):
            statuses, _reasons, hosts, _names, peers, *_rest = from_columns(table)
            for status, host, peer in zip(statuses, hosts, peers, strict=True):
                if status == "pass":
                    yield intern(host), intern(peer)

    def quiet_counts(self) -> Iterator[Quiet]:
        """How many quiet subjects each check has, without the subjects themselves."""
        for check, stored in self.quiet.items():
            yield Quiet(check, stored["kind"], stored["layer"], _quiet_counts(stored), (), ())

    def revise(self, check: str, findings: Collection[Finding]) -> None:
        """Replace those findings of a check that are not quiet."""
        self.counts[check] = {status: number for status, number in self.counts[check].items() if status in QUIET}
        for finding in findings:
            self.counts[check][finding.status] = self.counts[check].get(finding.status, 0) + 1
        self.packed[check] = [_pack(list(_rows(findings)))]
        self.findings = [readable for readable in self.findings if readable["check"] != check]
        self.findings += [to_json(finding, self.asserts) for finding in islice(findings, _READABLE)]

    def __iter__(self) -> Iterator[Finding]:
        yield from self.not_quiet()
        for check in self.quiet:
            yield from self.quiet_of(check)


class ResultsBuilder:
    """Fills CheckResults. host_roles: the role of each host."""

    def __init__(self, results: CheckResults, host_roles: Mapping[str, str]) -> None:
        self.results = results
        self._host_roles = host_roles
        results.counts.update((check, {}) for check in results.asserts)
        self._hosts: set[str] = set()
        self._quiet_hosts: Iterable[str] = ()
        self._pending: dict[tuple[str, bool], list[Finding]] = defaultdict(list)

    def add(self, finding: Finding) -> None:
        check = finding.check
        is_quiet = finding.status in QUIET
        pending = self._pending[check, is_quiet]
        pending.append(finding)
        if not is_quiet:
            self._count(check, finding.status, 1)
            is_among_first = len(pending) <= _READABLE and check not in self.results.packed
            if is_among_first:
                self.results.findings.append(to_json(finding, self.results.asserts))
        if len(pending) >= _CHUNK:
            self._flush(check, is_quiet)

    def add_quiet(self, quiet: Quiet, subjects: Iterable[list[Any]]) -> None:
        """Count quiet subjects, and keep `subjects` for them."""
        stored = self.results.quiet.setdefault(quiet.check, {"kind": quiet.kind, "layer": quiet.layer, "counts": [], "subjects": []})
        counts = _quiet_counts(stored)
        for (role, status, reason), number in quiet.counts.items():
            self._count(quiet.check, status, number)
            counts[role, status, reason] += number
        stored["counts"] = sorted([*key, number] for key, number in counts.items())
        stored["subjects"] += map(_pack, subjects)
        self._quiet_hosts = quiet.hosts or self._quiet_hosts

    def finish(self) -> CheckResults:
        for check, is_quiet in list(self._pending):
            self._flush(check, is_quiet)
        self.results.hosts = len(self._hosts.union(self._quiet_hosts) - {""})
        return self.results

    def _count(self, check: str, status: Status, number: int) -> None:
        counts = self.results.counts.setdefault(check, {})
        counts[status] = counts.get(status, 0) + number

    def _flush(self, check: str, is_quiet: bool) -> None:
        findings = self._pending.pop((check, is_quiet))
        self._hosts.update([intern(finding.subject.host) for finding in findings])
        rows = list(_rows(findings))
        if not is_quiet:
            self.results.packed.setdefault(check, []).append(_pack(rows))
            return
        counts = Counter((self._host_roles.get(finding.subject.host, "fleet"), finding.status, finding.reason) for finding in findings)
        first = findings[0]
        self.add_quiet(Quiet(check, first.subject.kind, first.layer, counts, (), ()), [rows])


def _quiet_counts(stored: Mapping[str, Any]) -> Counter[tuple[str, Status, str]]:
    return Counter({(role, status, reason): number for role, status, reason, number in stored["counts"]})


def write(record: Record, results: CheckResults, stamp: str) -> None:
    """Save results in the record. `stamp` identifies their inputs. Raises RecordError."""
    lines = ",\n".join(json.dumps(finding, sort_keys=True) for finding in results.findings)
    rest = {name: value for name, value in vars(results).items() if name != "findings"}

    def body() -> Iterator[str]:  # in pieces, because this is when memory is at its peak
        yield f'"findings": [\n{lines}\n], '
        yield from islice(json.JSONEncoder().iterencode(rest), 1, None)  # without the opening brace
        yield "\n"

    head = _head(stamp, body())
    record.write_stream(f"findings/{safe_name(results.role)}.json", chain([head, "\n"], body()))


def read(record: Record, role: str, stamp: str) -> CheckResults | None:
    """The results that write() kept with this stamp; None if there are none, or if the file was changed."""
    try:
        head, _newline, body = _read_file(record, role).partition("\n")
        if head != _head(stamp, [body]):
            return None
        return CheckResults(**json.loads("{" + body))
    except (OSError, TypeError, ValueError):
        return None


def _read_file(record: Record, role: str) -> str:
    data, _truncated = record.files.read("findings", f"{safe_name(role)}.json", cap=JSON_CAP)
    return data.decode()


def _head(stamp: str, body: Iterable[str]) -> str:
    """The first line of a file: a hash of the stamp and of all further lines."""
    digest = hashlib.sha256(stamp.encode())
    for part in body:
        digest.update(part.encode())
    return f'{{"stamp": "{digest.hexdigest()}",'


def _pack(value: list[Any]) -> str:
    return base64.b64encode(zlib.compress(compact_json(value).encode(), 1)).decode()


def _unpack(texts: Iterable[str]) -> Iterator[list[Any]]:
    return (json.loads(zlib.decompress(base64.b64decode(text))) for text in texts)


def to_json(finding: Finding, asserts: Mapping[str, str]) -> dict[str, Any]:
    """Serialise a finding, omitting empty fields and a message that equals the check's assertion."""
    subject = finding.subject
    has_own_message = finding.message != asserts.get(finding.check)
    fields = {
        "check": finding.check,
        "subject": {"kind": subject.kind, **_without_empty(subject._asdict())},
        "status": finding.status,
        "layer": finding.layer,
        "message": finding.message if has_own_message else "",
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": host, "item": command_id} for host, command_id in finding.evidence],
        "waiver": asdict(finding.waiver) if finding.waiver else None,
    }
    return _without_empty(fields)


def _without_empty(fields: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value}


def _rows(findings: Iterable[Finding]) -> Iterator[list[Any]]:
    """[subject, texts, values, sources, waiver] of each finding, or only [subject] if the rest is the same as in the row before.

    sources are the finding's evidence, with null for the subject's own host.
    """
    previous = None
    for finding in findings:
        own_host = finding.subject.host
        texts = (finding.status, finding.layer, finding.message, finding.remedy, finding.reason)
        sources = [(None if host == own_host else host, command_id) for host, command_id in finding.evidence]
        waiver = astuple(finding.waiver) if finding.waiver else None
        details = [texts, finding.values, sources, waiver]
        if details == previous:
            yield [finding.subject]
        else:
            yield [finding.subject, *details]
        previous = details


_Sources = tuple[tuple[str | None, str], ...]


class _Details(NamedTuple):
    """Everything in a row but its subject."""

    status: Status
    layer: Layer
    message: str
    remedy: str
    reason: str
    values: dict[str, Any]
    sources: _Sources
    waiver: Waiver | None


class _RowReader:
    """The reverse of _rows(). with_evidence: the statuses whose findings need their evidence.

    Only findings with evidence are kept for long. They share their texts and evidence, because much repeats from finding to finding.
    """

    def __init__(self, with_evidence: Collection[str]) -> None:
        self._with_evidence = with_evidence
        self._texts: dict[str, Any] = {}
        self._evidence: dict[_Sources, dict[str, tuple[Evidence, ...]]] = defaultdict(dict)  # by sources, then by own host

    def findings(self, check: str, packed: Iterable[str]) -> Iterator[Finding]:
        for subject_fields, *new_details in chain.from_iterable(_unpack(packed)):
            if new_details:
                status, layer, message, remedy, reason, values, sources, waiver = self._details(*new_details)
                evidence_by_host = self._evidence[sources]
            subject = Subject._make(map(intern, subject_fields) if self._with_evidence else subject_fields)
            if sources and subject.host not in evidence_by_host:
                evidence_by_host[subject.host] = _evidence_from(sources, subject.host)
            evidence = evidence_by_host.get(subject.host, ())
            yield Finding(check, subject, status, layer, message, remedy, reason, values, evidence, waiver)

    def _details(self, texts: list[Any], values: dict[str, Any], sources: list[Any], stored_waiver: list[str] | None) -> _Details:
        if self._with_evidence:
            shared = self._texts.setdefault
            texts = list(map(shared, texts, texts))
            for name, value in values.items():
                if isinstance(value, str):
                    values[name] = shared(value, value)
        status, layer, message, remedy, reason = texts
        needed_sources = tuple(map(tuple, sources)) if status in self._with_evidence else ()
        waiver = Waiver(*stored_waiver) if stored_waiver else None
        return _Details(status, layer, message, remedy, reason, values, needed_sources, waiver)


def _evidence_from(sources: _Sources, own_host: str) -> tuple[Evidence, ...]:
    evidence = []
    for stored_host, command_id in sources:
        host = own_host if stored_host is None else intern(stored_host)
        evidence.append(Evidence(host, intern(command_id)))
    return tuple(evidence)
