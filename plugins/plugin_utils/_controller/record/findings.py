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
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import astuple, dataclass, field
from itertools import chain, compress, islice, repeat
from sys import intern
from typing import Any

from ..model import QUIET, STATUSES, Evidence, Finding, Quiet, Status, Subject, Waiver
from ..packed import chunks, from_columns
from .names import safe_name
from .record import JSON_CAP, Record

_READABLE = 10  # findings of one check that are written out
_CHUNK = 500
_SHORT_LIST = 50
_ENCODE = json.JSONEncoder(sort_keys=True, check_circular=False, separators=(",", ":")).encode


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
        shared: dict[Any, Any] = {}
        for check in checks or self.packed:
            yield from _findings(check, self.packed.get(check, ()), shared, with_evidence)

    def quiet_of(self, check: str) -> Iterator[Finding]:
        """The quiet findings of a check, if they were kept. They are complete only if `every` is set."""
        stored = self.quiet.get(check)
        if stored and self.every:
            yield from _findings(check, stored["subjects"], {})
        elif stored:
            kind, layer, message = stored["kind"], stored["layer"], self.asserts[check]
            for statuses, reasons, hosts, names, peers, keys, values in map(from_columns, _unpacked(stored["subjects"])):
                subjects = map(tuple.__new__, repeat(Subject), zip(repeat(kind), map(intern, hosts), names, map(intern, peers), keys))
                for subject, status, reason, kept in zip(subjects, statuses, reasons, values, strict=True):
                    yield Finding(check, subject, status, layer, message, "", reason, kept or {})

    def passed_pairs(self, check: str) -> Iterator[tuple[str, str]]:
        """(host, peer) of the subjects that passed, several times faster than from quiet_of()."""
        if self.every or check not in self.quiet:
            yield from ((one.subject.host, one.subject.peer) for one in self.quiet_of(check) if one.status == "pass")
            return
        for statuses, _reasons, hosts, _names, peers, *_rest in map(from_columns, _unpacked(self.quiet[check]["subjects"])):
            yield from compress(zip(map(intern, hosts), map(intern, peers), strict=True), map("pass".__eq__, statuses))

    def quiet_counts(self) -> Iterator[Quiet]:
        """How many quiet subjects each check has, without the subjects themselves."""
        for check, one in self.quiet.items():
            yield Quiet(check, one["kind"], one["layer"], {tuple(row[:3]): row[3] for row in one["counts"]}, (), ())

    def __iter__(self) -> Iterator[Finding]:
        yield from self.not_quiet()
        for check in self.quiet:
            yield from self.quiet_of(check)


class Collector:
    """Fills CheckResults. roles: the role of each host."""

    def __init__(self, results: CheckResults, roles: Mapping[str, str]) -> None:
        self.results, self._roles = results, roles
        results.counts.update((check, {}) for check in results.asserts)
        self._hosts: set[str] = set()
        self._quiet_hosts: Iterable[str] = ()
        self._pending: dict[tuple[str, bool], list[Finding]] = defaultdict(list)

    def add(self, finding: Finding) -> None:
        check, quiet = finding.check, finding.status in QUIET
        pending = self._pending[check, quiet]
        pending.append(finding)
        if not quiet:
            self._count(check, finding.status, 1)
            if len(pending) <= _READABLE and check not in self.results.packed:
                self.results.findings.append(to_json(finding, self.results.asserts))
        if len(pending) >= _CHUNK:
            self._flush(check, quiet)

    def add_quiet(self, quiet: Quiet, subjects: Iterable[list[Any]]) -> None:
        """Count quiet subjects, and keep `subjects` for them."""
        stored = self.results.quiet.setdefault(quiet.check, {"kind": quiet.kind, "layer": quiet.layer, "counts": [], "subjects": []})
        counts = Counter({tuple(row[:3]): row[3] for row in stored["counts"]})
        for (role, status, reason), number in quiet.counts.items():
            self._count(quiet.check, status, number)
            counts[role, status, reason] += number
        stored["counts"] = sorted([*key, number] for key, number in counts.items())
        stored["subjects"] += map(_packed, subjects)
        self._quiet_hosts = quiet.hosts or self._quiet_hosts

    def finish(self) -> CheckResults:
        for check, quiet in list(self._pending):
            self._flush(check, quiet)
        self.results.hosts = len(self._hosts.union(self._quiet_hosts) - {""})
        return self.results

    def _count(self, check: str, status: Status, number: int) -> None:
        counts = self.results.counts.setdefault(check, {})
        counts[status] = counts.get(status, 0) + number

    def _flush(self, check: str, quiet: bool) -> None:
        found = self._pending.pop((check, quiet))
        self._hosts.update([intern(one.subject.host) for one in found])
        stored = list(_rows(found))
        if quiet:
            counts = Counter((self._roles.get(one.subject.host, "fleet"), one.status, one.reason) for one in found)
            self.add_quiet(Quiet(check, found[0].subject.kind, found[0].layer, counts, (), ()), [stored])
        else:
            self.results.packed.setdefault(check, []).append(_packed(stored))


def write(record: Record, results: CheckResults, stamp: str) -> None:
    """Save results in the record. `stamp` identifies their inputs. Raises RecordError."""
    lines = ",\n".join(json.dumps(one, sort_keys=True) for one in results.findings)
    rest = {name: value for name, value in vars(results).items() if name != "findings"}

    def body() -> Iterator[str]:  # in pieces, because this is when memory is at its peak
        yield f'"findings": [\n{lines}\n], '
        yield from islice(json.JSONEncoder().iterencode(rest), 1, None)
        yield "\n"

    record.write_stream(f"findings/{safe_name(results.role)}.json", chain([_head(stamp, body()), "\n"], body()))


def read(record: Record, role: str, stamp: str) -> CheckResults | None:
    """The results that write() kept with this stamp; None if there are none, or if the file was changed."""
    try:
        head, _newline, body = record.files.read("findings", f"{safe_name(role)}.json", cap=JSON_CAP)[0].decode().partition("\n")
        return CheckResults(**json.loads("{" + body)) if head == _head(stamp, [body]) else None
    except (OSError, TypeError, ValueError):
        return None


def _head(stamp: str, body: Iterable[str]) -> str:
    digest = hashlib.sha256(stamp.encode())
    for part in body:
        digest.update(part.encode())
    return f'{{"stamp": "{digest.hexdigest()}",'


def json_pieces(value: Any) -> Iterator[str]:
    """Compact JSON in pieces. json.dumps() needs the memory for all of it twice, and iterencode() is four times as slow."""
    if isinstance(value, dict) and value:
        for number, key in enumerate(sorted(value)):
            yield ("," if number else "{") + _ENCODE(key) + ":"
            yield from json_pieces(value[key])
        yield "}"
    elif isinstance(value, list) and value:
        is_long = len(value) > _SHORT_LIST
        for number, part in enumerate(chunks(value) if is_long else value):
            yield "," if number else "["
            yield from [_ENCODE(part)[1:-1]] if is_long else json_pieces(part)
        yield "]"
    else:
        yield _ENCODE(value)


def _packed(value: list[Any]) -> str:
    return base64.b64encode(zlib.compress(_ENCODE(value).encode(), 1)).decode()


def _unpacked(texts: Iterable[str]) -> Iterator[list[Any]]:
    return (json.loads(zlib.decompress(base64.b64decode(text))) for text in texts)


def to_json(finding: Finding, asserts: Mapping[str, str]) -> dict[str, Any]:
    """Serialise a finding, omitting empty fields and a message that equals the check's assertion."""
    subject = finding.subject
    names = {"kind": subject.kind, "host": subject.host, "name": subject.name, "peer": subject.peer, "key": subject.key}
    full = {
        "check": finding.check,
        "subject": {key: value for key, value in names.items() if value or key == "kind"},
        "status": finding.status,
        "layer": finding.layer,
        "message": finding.message if finding.message != asserts.get(finding.check) else "",
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": one.host, "item": one.item} for one in finding.evidence],
        "waiver": {"reason": finding.waiver.reason, "until": finding.waiver.until} if finding.waiver else None,
    }
    return {key: value for key, value in full.items() if value}


def _rows(findings: Iterable[Finding]) -> Iterator[list[Any]]:
    """[subject, texts, values, evidence, waiver] of each finding, or only [subject] if the rest is the same as in the row before.

    Evidence from the subject's own host has null for a host.
    """
    before = None
    for one in findings:
        own = one.subject.host
        places = [(None if host == own else host, item) for host, item in one.evidence]
        rest = (one.status, one.layer, one.message, one.remedy, one.reason), one.values, places, one.waiver and astuple(one.waiver)
        yield [one.subject] if rest == before else [one.subject, *rest]
        before = rest


def _findings(check: str, packed: Iterable[str], shared: dict[Any, Any], with_evidence: Collection[str] = STATUSES) -> Iterator[Finding]:
    """The reverse of _rows(). shared: what has been seen so far, because much repeats from finding to finding."""
    once: Callable[[Any, Any], Any] = shared.setdefault
    for row in chain.from_iterable(_unpacked(packed)):
        if len(row) > 1:
            _subject, texts, values, places, waiver = row
            status, layer, message, remedy, reason = map(once, texts, texts) if with_evidence else texts
            for name, value in values.items() if with_evidence else ():  # only such findings are kept for long
                if isinstance(value, str):
                    values[name] = once(value, value)
            places = tuple(map(tuple, places)) if status in with_evidence else ()
            by_host = once(places, {})
        subject = tuple.__new__(Subject, map(intern, row[0]) if with_evidence else row[0])
        if places and subject.host not in by_host:
            by_host[subject.host] = tuple([Evidence(subject.host if host is None else intern(host), intern(item)) for host, item in places])
        evidence = by_host.get(subject.host, ())
        yield Finding(check, subject, status, layer, message, remedy, reason, values, evidence, waiver and Waiver(*waiver))
