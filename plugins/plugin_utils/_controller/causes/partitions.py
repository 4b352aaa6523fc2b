# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect network partitions, in which no traffic passes between a group of hosts, such as a rack, and all others.

A partition only shows in the pattern of failed host pairs, and a sample of pairs is enough. All failures between the two sides, including
those that servers report about each other, are then one fault. Single hosts that are cut off are detected here too.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import product

from msgspec import Struct

from ..model import EVALUATED, Finding
from .conditions import has_allowed_values
from .finding_index import FAILED, FindingIndex
from .groups import Pair, has_peer, pairs_of, sorted_union, without
from .labels import LOCATION_LABELS, Labels, hosts_by_label, other_side

# The minimum number of hosts per side. A single host is more likely to be faulty itself.
_MIN_HOSTS = 2


class Partition(Struct, frozen=True):
    """A group of hosts that is cut off from all others.

    Attributes:
        name: The boundary, such as "between rack1 and the rest".
        shown_by: The clearest failures across the boundary, all from one check.
        effects: The other failures across the boundary.
    """

    name: str
    hosts: frozenset[str]
    shown_by: tuple[Finding, ...]
    effects: tuple[Finding, ...]


class Isolation(Struct, frozen=True):
    """The evidence that one host is cut off from all others.

    Attributes:
        shown_by: The clearest of the lost probes, all from one check.
        both_ways: Whether probes were lost both to and from the host. A server only receives probes, and an API host only sends them.
    """

    shown_by: tuple[Finding, ...]
    both_ways: bool


def find_partitions(index: FindingIndex) -> list[Partition]:
    """Find the locations, such as racks or subnets, whose hosts are cut off from all other hosts.

    Each failure is attributed to only one partition, so a cut is reported once, for its smaller side. If no probe succeeded anywhere, no
    boundary stands out and the list is empty.
    """
    probes = _probes(index, with_unreported=False)
    lost_pairs = pairs_of(probe for probe in probes if _is_lost(probe, index))
    if not lost_pairs or frozenset.intersection(*lost_pairs):  # if one host is in every lost pair, this is not a partition
        return []
    reachable_peers = _reachable_peers(index)
    if not reachable_peers:
        return []
    # Servers that only report on each other also belong to a side.
    all_hosts = set(reachable_peers).union(*lost_pairs, *map(index.evaluated_hosts, probing_checks(index)))
    cut_off: list[Partition] = []
    attributed: list[Finding] = []
    for name, hosts in _locations(all_hosts, index.labels):
        if not _is_cut_off(hosts, reachable_peers, lost_pairs):
            continue
        failures = without(_failures_across(hosts, index), attributed)
        if failures:
            attributed += failures
            shown_by = tuple(failure for failure in failures if failure.check == failures[0].check)
            cut_off.append(Partition(name, hosts, shown_by, effects=tuple(without(failures, shown_by))))
    return cut_off


def isolated_hosts(index: FindingIndex) -> dict[str, Isolation]:
    """Find the hosts that responded to the controller but are cut off from all other hosts, and return the evidence for each.

    Such a host lost every probe that it sent or was sent, with at least two other hosts, while probes elsewhere got through.
    """
    lost_probes_by_host: dict[str, list[Finding]] = {}
    for probe in _probes(index, with_unreported=False):
        if _is_lost(probe, index):
            lost_probes_by_host.setdefault(probe.subject.host, []).append(probe)
            lost_probes_by_host.setdefault(probe.subject.peer, []).append(probe)
    reachable_peers = _reachable_peers(index) if lost_probes_by_host else {}
    if not reachable_peers:
        return {}
    # The checks with this trait are the ones that fail when a host does not respond to the controller.
    response_checks = index.traits.having("needs_confirmation")
    isolated = {}
    for host, probes in lost_probes_by_host.items():
        is_unresponsive = any(index.failed(check, host) for check in response_checks)
        has_working_probe = host in reachable_peers
        if has_working_probe or is_unresponsive:
            continue
        hosts_involved = sorted_union(pairs_of(probes))  # includes the host itself
        if len(hosts_involved) > _MIN_HOSTS:
            isolated[host] = _isolation(host, probes)
    return isolated


def find_lost_route(pairs: set[Pair], index: FindingIndex) -> str | None:
    """Return a name such as "between rack2 and rack3" if all these pairs join two locations, and nothing gets from one to the other."""
    working = set(_working_directions(index))
    for label in LOCATION_LABELS:
        members = hosts_by_label(index.hosts, label, index.labels)
        sides = sorted(value for value, inside in members.items() if any(pair & inside for pair in pairs))
        if len(sides) != 2 or "" in sides:
            continue
        one, other = (members[side] for side in sides)
        all_cross = all(pair & one and pair & other for pair in pairs)
        works_both_ways = not working.isdisjoint(product(one, other)) and not working.isdisjoint(product(other, one))
        if all_cross and not works_both_ways:
            return f"between {sides[0]} and {sides[1]}"
    return None


def _working_directions(index: FindingIndex) -> Iterator[tuple[str, str]]:
    """Yield (sender, receiver) for each probe that got through. One that needs a reply shows both directions."""
    for probe in _probes(index):
        if probe.status == "info" or _is_lost(probe, index):
            continue
        yield probe.subject.host, probe.subject.peer
        if not index.traits[probe.check].one_way:
            yield probe.subject.peer, probe.subject.host


def _isolation(host: str, probes: list[Finding]) -> Isolation:
    """Summarise the lost probes to and from a host that is cut off. `probes` must start with the check that is the clearest evidence."""
    lost_outgoing = any(probe.subject.host == host for probe in probes)
    lost_incoming = any(probe.subject.host != host for probe in probes)
    clearest_probes = tuple(probe for probe in probes if probe.check == probes[0].check)
    return Isolation(clearest_probes, both_ways=lost_outgoing and lost_incoming)


def _reachable_peers(index: FindingIndex) -> dict[str, list[str]]:
    """Map each host to the hosts with which a probe got through, in either direction. Hosts without any are left out."""
    reachable_peers: dict[str, list[str]] = {}
    for probe in _probes(index):
        if not _is_lost(probe, index):
            reachable_peers.setdefault(probe.subject.host, []).append(probe.subject.peer)
            reachable_peers.setdefault(probe.subject.peer, []).append(probe.subject.host)
    return reachable_peers


def _is_cut_off(hosts: frozenset[str], reachable_peers: dict[str, list[str]], lost_pairs: Iterable[Pair]) -> bool:
    """Return whether no probe got through between these hosts and the rest, although at least two hosts on each side were tested.

    Args:
        reachable_peers: For each host, the hosts with which a probe got through.
        lost_pairs: The pairs of hosts between which a probe was lost.
    """
    if not all(hosts.issuperset(reachable_peers.get(host, ())) for host in hosts):
        return False
    hosts_that_tried: set[str] = set()
    for pair in lost_pairs:
        crosses_boundary = len(pair & hosts) == 1
        if crosses_boundary:
            hosts_that_tried |= pair
    return min(len(hosts_that_tried & hosts), len(hosts_that_tried - hosts)) >= _MIN_HOSTS


def _locations(hosts: set[str], labels: Labels) -> Iterator[tuple[str, frozenset[str]]]:
    """Yield (boundary name, hosts inside) for each rack, switch, subnet, VLAN and zone.

    The labels come in that order, and the smallest group of each label comes first. A name is like "between rack1 and the rest".
    """
    for label in LOCATION_LABELS:
        members = hosts_by_label(hosts, label, labels)
        for _size, value in sorted((len(inside), value) for value, inside in members.items() if value):
            yield f"between {value} and {other_side(value, members)}", frozenset(members[value])


def probing_checks(index: FindingIndex) -> list[str]:
    """Return the IDs of the checks whose failures can show a network partition, the clearest evidence first."""
    indicators = index.traits.having("shows_partition")
    return sorted(indicators, key=lambda check: indicators[check].rank)


def _probes(index: FindingIndex, with_unreported: bool = True) -> Iterator[Finding]:
    """Yield the findings of completed probes from one host to another, for the checks that can show a partition.

    With with_unreported=False, passed probes may be left out, which is faster.
    """
    for check in probing_checks(index):
        for finding in index.of_check(check, with_unreported):
            if has_peer(finding) and finding.status in EVALUATED:
                yield finding


def _is_lost(finding: Finding, index: FindingIndex) -> bool:
    """Return whether a finding shows that no traffic got through: it failed or warned with the values in its check's `shows_partition`."""
    indicator = index.traits[finding.check].shows_partition
    return indicator is not None and finding.status in FAILED and has_allowed_values(finding, indicator.values, index)


def _failures_across(hosts: frozenset[str], index: FindingIndex) -> Iterator[Finding]:
    """Yield the findings that show lost traffic between `hosts` and all other hosts, the clearest evidence first.

    A finding that names no peer is included if its check ran on both sides of the boundary.
    """
    for check in probing_checks(index):
        evaluated = index.evaluated_hosts(check)
        is_on_both_sides = 0 < len(hosts.intersection(evaluated)) < len(evaluated)
        for finding in index.of_check(check, with_unreported=False):
            subject = finding.subject
            crosses = (subject.host in hosts) != (subject.peer in hosts) if subject.peer else is_on_both_sides
            if crosses and _is_lost(finding, index):
                yield finding
