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
from .finding_index import FAILED, FindingIndex

Side = Literal["cause", "effect"]
Operator = Literal["in", "not_in", "contains_any", "at_least"]


class Test(Struct, frozen=True):
    """A comparison of one of a finding's values with a constant."""

    side: Side
    name: str
    operator: Operator
    operand: Any
    or_missing: bool = False

    def holds(self, finding: Finding, index: FindingIndex) -> bool:
        """Return whether the finding's value passes the comparison. A missing value passes only with `or_missing`."""
        value = value_of(finding, self.name, index)
        if is_missing(value):
            return self.or_missing
        if self.operator == "in":
            return _is_among(value, self.operand)
        if self.operator == "not_in":
            return not _is_among(value, self.operand)
        if self.operator == "contains_any":
            return any(_is_among(element, self.operand) for element in _as_sequence(value))
        # The remaining operator is "at_least".
        is_number = isinstance(value, (int, float)) and not isinstance(value, bool)
        return is_number and value >= self.operand


class AnyOf(Struct, frozen=True):
    """Alternative tests on the same side of an edge, of which at least one must hold."""

    side: Side
    tests: tuple[Test, ...]

    def holds(self, finding: Finding, index: FindingIndex) -> bool:
        """Return whether the finding passes at least one of the tests."""
        return any(test.holds(finding, index) for test in self.tests)


class HostCondition(Struct, frozen=True):
    """A condition on a check's results for the finding's host or peer.

    Attributes:
        end: Which of the finding's two hosts is tested.
        kind: "failed" requires that `check` failed on that host, and "member" that `check` has any finding there. "unanimous" requires that
            the finding's own check passed for no subject on that host.
    """

    side: Side
    end: Literal["host", "peer"]
    kind: Literal["failed", "member", "unanimous"]
    check: str = ""

    def host_of(self, finding: Finding) -> str:
        """Return the host that the condition tests: the finding's host or its peer. Empty if the finding has none."""
        return finding.subject.peer if self.end == "peer" else finding.subject.host

    def holds(self, finding: Finding, index: FindingIndex) -> bool:
        """Return whether the finding's host or peer meets the condition.

        Depending on `kind`, `check` must have failed there, `check` must have any finding there, or the finding's own check must have
        failed there without ever passing.
        """
        host = self.host_of(finding)
        if not host:
            return False
        if self.kind == "failed":
            return index.failed(self.check, host)
        if self.kind == "member":
            return index.has_finding(self.check, host)
        return index.failed_unanimously(finding.check, host)


class Match(Struct, frozen=True):
    """A value that cause and effect must have in common."""

    name: str
    or_missing: bool = False


Condition = Test | AnyOf | HostCondition


def all_hold(conditions: Iterable[Condition], finding: Finding, index: FindingIndex) -> bool:
    """Return whether the finding meets all of the conditions."""
    return all(condition.holds(finding, index) for condition in conditions)


def find_witnesses(rule: ConfirmationRule, index: FindingIndex) -> dict[str, set[str]]:
    """Map each unreachable host to the other hosts that failed to reach it (its witnesses) in a check in rule.witnesses.

    A host that replied to any probe is left out. Only checks with the trait `shows_partition` prove a reply. A passing ARP check does not,
    because an ARP entry outlives its host.
    """
    if not any(_has_failures(check, index) for check in rule.witnesses):
        return {}
    unreachable_from: dict[str, set[str]] = {}
    reached: set[str] = set()
    for check, allowed_values in rule.witnesses.items():
        for finding in index.of_check(check):
            subject = finding.subject
            is_between_two_hosts = subject.host and subject.peer and subject.host != subject.peer
            if not is_between_two_hosts:
                continue
            if finding.status in FAILED and has_allowed_values(finding, allowed_values, index):
                unreachable_from.setdefault(subject.peer, set()).add(subject.host)
            elif finding.status == "pass" and index.traits[check].shows_partition:
                reached.add(subject.peer)
    return {host: names for host, names in unreachable_from.items() if host not in reached}


def _has_failures(check: str, index: FindingIndex) -> bool:
    """Return whether the check failed or warned anywhere."""
    return any(finding.status in FAILED for finding in index.of_check(check, with_unreported=False))


def has_allowed_values(finding: Finding, allowed_values: AllowedValues, index: FindingIndex) -> bool:
    """Return whether, for every field in `allowed_values`, the finding has one of the listed values."""
    return all(_is_among(value_of(finding, name, index), allowed) for name, allowed in allowed_values.items())


def confirm_host_down(rule: ConfirmationRule, host: str, index: FindingIndex, unreachable_from: Mapping[str, set[str]]) -> Certainty | None:
    """Return how certain it is that an unresponsive host is down, or None if the other hosts do not confirm it.

    A witness is another host that failed to reach it. If the check rule.confirmed_by failed for the host, one witness is enough. If it
    passed, the host is not down. Otherwise rule.at_least witnesses are needed.

    Args:
        unreachable_from: The witnesses for each host.
    """
    witnesses = unreachable_from.get(host, ())
    if not witnesses or index.passed(rule.confirmed_by, host):
        return None
    if index.failed(rule.confirmed_by, host):
        return "direct evidence"
    return "inferred" if len(witnesses) >= rule.at_least else None


def values_to_match(finding: Finding, name: str, index: FindingIndex) -> tuple[Any, ...]:
    """Return a finding's value as strings for an edge's `match`: one for a scalar, one per element for a list, and none for None."""
    value = value_of(finding, name, index)
    if value is None:
        return ()
    return tuple(map(str, _as_sequence(value)))


def _as_sequence(value: Any) -> Sequence[Any]:
    return value if isinstance(value, (list, tuple)) else (value,)


def is_missing(value: Any) -> bool:
    """Return whether a value is None, an empty list or an empty string. Zero and False are real values."""
    return value is None or value in ([], "")


def value_of(finding: Finding, name: str, index: FindingIndex) -> Any:
    """Return the finding's value with this name, or None if it is missing.

    Besides the stored values, edges and traits can use "status", "share" (the fraction of hosts on which the check failed), and the "port"
    and "protocol" in the subject's key or name.
    """
    if name in finding.values:
        return finding.values[name]
    if name == "status":
        return finding.status
    if name == "share":
        return index.failure_share(finding.check)
    if name in ("port", "protocol"):
        return _parse_service(finding).get(name)
    return None


def _parse_service(finding: Finding) -> dict[str, Any]:
    """Parse "protocol" and "port" from the key or name of a finding's subject, omitting whichever is absent.

    The recognised forms are "tcp/2181", "tcp/2181 out", "gre" and "10.0.0.1:2181".
    """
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
    """Return whether the value is in `allowed`. Unlike with `in`, True does not match 1, nor False 0."""
    if value not in allowed:
        return False
    is_boolean = isinstance(value, bool)
    return any(value == other and is_boolean == isinstance(other, bool) for other in allowed)
