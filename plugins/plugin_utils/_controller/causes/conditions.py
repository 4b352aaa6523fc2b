# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Conditions that a cause and an effect must meet before an edge links them.

A condition tests only one side, so it is evaluated once per finding, not once per pair. A value that both sides must share is a `match`,
which becomes part of the join key (joins.py). A missing value fails a condition unless it has `or_missing`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from msgspec import Struct

from ..check_files.definition import AllowedValues, ConfirmationRule
from ..model import Certainty, Finding
from .finding_index import FAILED, Fleet

Side = Literal["cause", "effect"]
Operator = Literal["in", "not_in", "contains_any", "at_least"]

# Derived values: the status, the share of hosts on which the check failed, and the parts of a key or name like "tcp/2181" or
# "10.0.0.1:2181".
DERIVED_VALUES = frozenset({"status", "share", "port", "protocol"})


class Test(Struct, frozen=True):
    """Compares one value of a finding with a constant."""

    side: Side
    name: str
    operator: Operator
    operand: Any
    or_missing: bool = False

    def holds(self, finding: Finding, fleet: Fleet) -> bool:
        value = value_of(finding, self.name, fleet)
        if is_missing(value):
            return self.or_missing
        if self.operator == "in":
            return _is_among(value, self.operand)
        if self.operator == "not_in":
            return not _is_among(value, self.operand)
        if self.operator == "contains_any":
            return any(_is_among(element, self.operand) for element in _as_sequence(value))
        is_number = isinstance(value, (int, float)) and not isinstance(value, bool)
        return is_number and value >= self.operand


class AnyOf(Struct, frozen=True):
    """At least one of several tests of the same side."""

    side: Side
    tests: tuple[Test, ...]

    def holds(self, finding: Finding, fleet: Fleet) -> bool:
        return any(test.holds(finding, fleet) for test in self.tests)


class HostCondition(Struct, frozen=True):
    """Tests another check's result on the finding's host or peer.

    asks  failed: it failed there · member: it has a finding there · unanimous: the finding's own check passed nowhere on it
    """

    side: Side
    end: Literal["host", "peer"]
    kind: Literal["failed", "member", "unanimous"]
    check: str = ""

    def host_of(self, finding: Finding) -> str:
        """The host that is tested."""
        return finding.subject.peer if self.end == "peer" else finding.subject.host

    def holds(self, finding: Finding, fleet: Fleet) -> bool:
        host = self.host_of(finding)
        if not host:
            return False
        if self.kind == "failed":
            return fleet.failed(self.check, host)
        if self.kind == "member":
            return fleet.knows(self.check, host)
        return fleet.unanimous(finding.check, host)


class Match(Struct, frozen=True):
    """A value that cause and effect must have in common."""

    name: str
    or_missing: bool = False


Condition = Test | AnyOf | HostCondition


def all_hold(conditions: Iterable[Condition], finding: Finding, fleet: Fleet) -> bool:
    return all(condition.holds(finding, fleet) for condition in conditions)


def observers(rule: ConfirmationRule, fleet: Fleet) -> dict[str, set[str]]:
    """Map each host to the hosts that failed to reach it. A host that answered a probe is left out.

    A passing ARP check does not count as an answer, because an ARP entry outlives its host.
    """
    if not any(_has_failures(check, fleet) for check in rule.witnesses):
        return {}
    missed_by: dict[str, set[str]] = {}
    reached: set[str] = set()
    for check, wanted in rule.witnesses.items():
        for finding in fleet.of_check(check):
            subject = finding.subject
            if not subject.peer or subject.host in ("", subject.peer):
                continue
            if finding.status in FAILED and agrees(finding, wanted, fleet):
                missed_by.setdefault(subject.peer, set()).add(subject.host)
            elif finding.status == "pass" and fleet.traits[check].shows_partition:
                reached.add(subject.peer)
    return {host: names for host, names in missed_by.items() if host not in reached}


def _has_failures(check: str, fleet: Fleet) -> bool:
    return any(finding.status in FAILED for finding in fleet.of_check(check, with_unreported=False))


def agrees(finding: Finding, wanted: AllowedValues, fleet: Fleet) -> bool:
    """Whether the finding has an allowed value for each of these names."""
    return all(_is_among(value_of(finding, name, fleet), allowed) for name, allowed in wanted.items())


def confirmation(rule: ConfirmationRule, host: str, fleet: Fleet, missed_by: Mapping[str, set[str]]) -> Certainty | None:
    """The certainty that the host is down; None if unconfirmed."""
    witnesses = missed_by.get(host, ())
    if not witnesses or fleet.passed(rule.confirmed_by, host):
        return None
    if fleet.failed(rule.confirmed_by, host):
        return "direct evidence"
    return "inferred" if len(witnesses) >= rule.at_least else None


def elements(finding: Finding, name: str, fleet: Fleet) -> tuple[Any, ...]:
    """The value, or the elements of the list, that a match compares; empty when it is missing."""
    value = value_of(finding, name, fleet)
    if value is None:
        return ()
    return tuple(map(str, _as_sequence(value)))


def _as_sequence(value: Any) -> Sequence[Any]:
    return value if isinstance(value, (list, tuple)) else (value,)


def is_missing(value: Any) -> bool:
    return value is None or value in ([], "")


def value_of(finding: Finding, name: str, fleet: Fleet) -> Any:
    """A value by the name that an edge or a trait gives it, None when it is missing."""
    if name in finding.values:
        return finding.values[name]
    if name == "status":
        return finding.status
    if name == "share":
        return fleet.share(finding.check)
    if name in ("port", "protocol"):
        return _service(finding).get(name)
    return None


def _service(finding: Finding) -> dict[str, Any]:
    """Parse the protocol and port from a finding's key or name: tcp/2181, tcp/2181 out, gre, 10.0.0.1:2181."""
    for text in (finding.subject.key.removesuffix(" out"), finding.subject.name):
        protocol, slash, port = text.partition("/")
        if text == "gre":
            return {"protocol": text}
        if slash and protocol.isalpha() and port.isdigit():
            return {"protocol": protocol, "port": int(port)}
        _unused, colon, port = text.rpartition(":")
        if colon and port.isdigit():
            return {"port": int(port)}
    return {}


def _is_among(value: Any, allowed: Sequence[Any]) -> bool:
    """Like `in`, but distinguishes True from 1."""
    if value not in allowed:
        return False
    is_boolean = isinstance(value, bool)
    return any(value == other and is_boolean == isinstance(other, bool) for other in allowed)
