# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A group of root findings that make one cause, and operations on such groups."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from itertools import chain
from typing import TypeVar

from msgspec import Struct

from ..model import Finding

SEVERAL = 3  # with this many hosts, independent faults become unlikely

Pair = frozenset[str]  # two hosts, in either direction
Key = TypeVar("Key", bound=Hashable)
Value = TypeVar("Value")


class FindingGroup(Struct, frozen=True):
    """Roots that make one cause.

    findings  in their fixed order
    rule      the step that grouped them, empty for a single root
    shared    what they share, in words
    hosts     the hosts on which the fault is
    sides     for a path between groups of hosts, their names
    """

    findings: tuple[Finding, ...]
    rule: str = ""
    shared: str = ""
    hosts: tuple[str, ...] = ()
    sides: tuple[str, str] = ("", "")

    @property
    def located(self) -> bool:
        """Whether the findings locate the fault directly, rather than through their pattern."""
        if self.rule in ("partition", "path", "server", "fleet", "datum", "isolated", "multipath"):
            return False
        if self.rule == "object":
            return True
        pairs = (finding.subject for finding in self.findings if finding.subject.kind == "pair")
        return all(self.hosts == (pair.host,) for pair in pairs)

    @property
    def is_on_one_host(self) -> bool:
        """Whether it may still be merged with the same failure on other hosts."""
        return self.rule in ("", "host") and len(self.hosts) == 1


# The groups that a step made, and the root findings that it left for the next steps.
Grouped = tuple[list[FindingGroup], list[Finding]]


def merge(groups: Sequence[FindingGroup], rule: str, shared: str) -> FindingGroup:
    """One group with the findings and hosts of all."""
    hosts = sorted_union(group.hosts for group in groups)
    return FindingGroup(tuple(findings_of(groups)), rule, shared, hosts)


def findings_of(groups: Iterable[FindingGroup]) -> Iterator[Finding]:
    for group in groups:
        yield from group.findings


def hosts_of(findings: Iterable[Finding]) -> set[str]:
    return {finding.subject.host for finding in findings}


def has_peer(finding: Finding) -> bool:
    return finding.subject.peer not in ("", finding.subject.host)


def ends_of(finding: Finding) -> Pair:
    return frozenset((finding.subject.host, finding.subject.peer))


def pairs_of(findings: Iterable[Finding]) -> set[Pair]:
    return set(map(ends_of, findings))


def sorted_union(host_lists: Iterable[Iterable[str]]) -> tuple[str, ...]:
    return tuple(sorted(set(chain.from_iterable(host_lists))))


def without(values: Iterable[Value], unwanted: Iterable[Value]) -> list[Value]:
    """Leave out objects by identity: findings cannot be hashed, and comparing them is slow."""
    unwanted_ids = set(map(id, unwanted))
    return [value for value in values if id(value) not in unwanted_ids]


def group_by(values: Iterable[Value], key: Callable[[Value], Key]) -> dict[Key, list[Value]]:
    grouped: dict[Key, list[Value]] = defaultdict(list)
    for value in values:
        grouped[key(value)].append(value)
    return grouped
