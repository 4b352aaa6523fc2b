# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Groups of root findings that are reported as one cause, and helpers for building them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

from msgspec import Struct

from ..model import Finding

SEVERAL = 3  # with this many hosts, independent faults become unlikely

# The value of FindingGroup.grouped_by for a configured address or name that fails on every host that uses it.
BY_CONFIGURED_VALUE = "configured_value"
_GROUPINGS_THAT_INFER_LOCATION = ("partition", "path", "server", "fleet", BY_CONFIGURED_VALUE, "isolated", "multipath", "route", "rack")

Pair = frozenset[str]  # two hosts, in either direction


class FindingGroup(Struct, frozen=True):
    """Root findings that are reported as one cause.

    Attributes:
        findings: The roots, in a fixed order.
        grouped_by: The name of the step that grouped them (see grouping.py). Empty for a single root.
        in_common: A description of what they have in common, such as "rack1" or "between a and b".
        hosts: The hosts that have the fault.
        sides: For a path between two groups of hosts, the names of these groups.
    """

    findings: tuple[Finding, ...]
    grouped_by: str = ""
    in_common: str = ""
    hosts: tuple[str, ...] = ()
    sides: tuple[str, str] = ("", "")

    @property
    def shows_location(self) -> bool:
        """Whether the findings show directly where the fault is, as opposed to a location inferred from their pattern.

        A finding about a pair of hosts is direct only if the group blames just the host that reported it.
        """
        if self.grouped_by in _GROUPINGS_THAT_INFER_LOCATION:
            return False
        if self.grouped_by == "object":  # all findings name the same faulty object, such as a BGP peer
            return True
        pairs = (finding.subject for finding in self.findings if finding.subject.kind == "pair")
        return all(self.hosts == (pair.host,) for pair in pairs)

    @property
    def is_on_one_host(self) -> bool:
        """Whether the group blames a single host, and so may still be merged with the same failure on other hosts."""
        is_single_finding = not self.grouped_by
        return (is_single_finding or self.grouped_by == "host") and len(self.hosts) == 1


# The groups that a step made, and the root findings that it left for the next steps.
Grouped = tuple[list[FindingGroup], list[Finding]]


def merge(groups: Sequence[FindingGroup], grouped_by: str, in_common: str) -> FindingGroup:
    """Combine the findings and hosts of several groups into one group.

    Args:
        grouped_by: The name of the grouping step.
        in_common: A description of what the groups have in common.
    """
    hosts = sorted_union(group.hosts for group in groups)
    return FindingGroup(tuple(findings_of(groups)), grouped_by, in_common, hosts)


def findings_of(groups: Iterable[FindingGroup]) -> Iterator[Finding]:
    """Yield the findings of all groups, in order."""
    for group in groups:
        yield from group.findings


def hosts_of(findings: Iterable[Finding]) -> set[str]:
    """Return the hosts on which the findings were observed. A fleet-wide finding contributes an empty string."""
    return {finding.subject.host for finding in findings}


def has_peer(finding: Finding) -> bool:
    """Return whether the finding involves a second host, other than the one on which it was observed."""
    return finding.subject.peer not in ("", finding.subject.host)


def ends_of(finding: Finding) -> Pair:
    """Return the finding's host and peer as an unordered pair. A missing end is an empty string."""
    return frozenset((finding.subject.host, finding.subject.peer))


def pairs_of(findings: Iterable[Finding]) -> set[Pair]:
    """Return the distinct pairs of host and peer in the findings, ignoring direction."""
    return set(map(ends_of, findings))


def sorted_union(host_lists: Iterable[Iterable[str]]) -> tuple[str, ...]:
    """Return the distinct hosts in all of the lists, sorted."""
    return tuple(sorted(set(chain.from_iterable(host_lists))))


def without[Value](values: Iterable[Value], unwanted: Iterable[Value]) -> list[Value]:
    """Return the values that are not in `unwanted`, in order.

    Objects are compared by identity, because findings cannot be hashed and comparing their fields is slow.
    """
    unwanted_ids = set(map(id, unwanted))
    return [value for value in values if id(value) not in unwanted_ids]
