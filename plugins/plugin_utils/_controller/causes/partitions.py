# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Network partitions: nothing passes between a group of hosts (a rack, say) and all others.

A partition only shows in the pattern of failed pairs, and a sample of them is enough. All failures between the two sides, including
those that servers report about each other, are then one fault.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec import Struct

from ..model import EVALUATED, Finding
from ..texts import t
from .conditions import agrees
from .finding_index import FAILED, Fleet
from .groups import Pair, has_peer, pairs_of, sorted_union, without
from .labels import LOCATION_LABELS, Labels, hosts_by_label, other_side

# The minimum number of hosts per side. A single host is more likely to be faulty itself.
_MIN_HOSTS = 2


class Partition(Struct, frozen=True):
    """A group that is cut off.

    shown_by  the clearest failures between the two sides, all from one check
    effects   the other ones
    """

    name: str
    hosts: frozenset[str]
    shown_by: tuple[Finding, ...]
    effects: tuple[Finding, ...]


class Isolation(Struct, frozen=True):
    """One host that is cut off.

    shown_by   the clearest of the lost probes, all from one check
    both_ways  it was probed and probed others; a server is only probed, and an API host only probes
    """

    shown_by: tuple[Finding, ...]
    both_ways: bool


def partitions(fleet: Fleet) -> list[Partition]:
    """The groups that are cut off, the smaller side of each cut."""
    probes = _probes(fleet, with_unreported=False)
    lost_pairs = pairs_of(probe for probe in probes if _is_lost(probe, fleet))
    if not lost_pairs or frozenset.intersection(*lost_pairs):  # one host alone is no group
        return []
    neighbours = _neighbours(fleet)
    if not neighbours:
        return []
    # Servers that only report on each other also belong to a side.
    all_hosts = set(neighbours).union(*lost_pairs, *map(fleet.evaluated_hosts, probing_checks(fleet)))
    cut_off: list[Partition] = []
    attributed: list[Finding] = []
    for name, hosts in _locations(all_hosts, fleet.labels):
        if not _is_cut_off(hosts, neighbours, lost_pairs):
            continue
        failures = without(_failures_across(hosts, fleet), attributed)
        if failures:
            attributed += failures
            shown_by = tuple(failure for failure in failures if failure.check == failures[0].check)
            cut_off.append(Partition(name, hosts, shown_by, effects=tuple(without(failures, shown_by))))
    return cut_off


def isolated_hosts(fleet: Fleet) -> dict[str, Isolation]:
    """The hosts that answered us, but that no probe leaves or reaches while others get through."""
    lost: dict[str, list[Finding]] = {}
    for probe in _probes(fleet, with_unreported=False):
        if _is_lost(probe, fleet):
            lost.setdefault(probe.subject.host, []).append(probe)
            lost.setdefault(probe.subject.peer, []).append(probe)
    neighbours = _neighbours(fleet) if lost else {}
    if not neighbours:
        return {}
    unresponsive = {host for check in fleet.traits.having("needs_confirmation") for host in lost if fleet.failed(check, host)}
    candidates = {host: probes for host, probes in lost.items() if host not in neighbours and host not in unresponsive}
    return {host: _isolation(host, probes) for host, probes in candidates.items() if len(sorted_union(pairs_of(probes))) > _MIN_HOSTS}


def _isolation(host: str, probes: list[Finding]) -> Isolation:
    directions = {probe.subject.host == host for probe in probes}
    return Isolation(tuple(probe for probe in probes if probe.check == probes[0].check), both_ways=len(directions) == 2)


def _neighbours(fleet: Fleet) -> dict[str, list[str]]:
    """The hosts that each host reached or was reached by."""
    neighbours: dict[str, list[str]] = {}
    for probe in _probes(fleet):
        if not _is_lost(probe, fleet):
            neighbours.setdefault(probe.subject.host, []).append(probe.subject.peer)
            neighbours.setdefault(probe.subject.peer, []).append(probe.subject.host)
    return neighbours


def _is_cut_off(hosts: frozenset[str], neighbours: dict[str, list[str]], lost_pairs: Iterable[Pair]) -> bool:
    """Whether no probe crossed the boundary of these hosts, and several hosts on each side tried."""
    if not all(hosts.issuperset(neighbours.get(host, ())) for host in hosts):
        return False
    tried: set[str] = set()
    for pair in lost_pairs:
        if len(pair & hosts) == 1:
            tried |= pair
    return min(len(tried & hosts), len(tried - hosts)) >= _MIN_HOSTS


def _locations(hosts: set[str], labels: Labels) -> Iterator[tuple[str, frozenset[str]]]:
    """(name of the boundary, hosts inside) for each location. The most significant labels and the smallest groups come first."""
    for label in LOCATION_LABELS:
        members = hosts_by_label(hosts, label, labels)
        for _size, value in sorted((len(inside), value) for value, inside in members.items() if value):
            yield t("title.between", one=value, other=other_side(value, members)), frozenset(members[value])


def probing_checks(fleet: Fleet) -> list[str]:
    """The checks that can show a partition, the clearest evidence first."""
    signs = fleet.traits.having("shows_partition")
    return sorted(signs, key=lambda check: signs[check].rank)


def _probes(fleet: Fleet, with_unreported: bool = True) -> Iterator[Finding]:
    """The completed probes from one host to another. With quiet=False, passed ones may be left out, which is faster."""
    for check in probing_checks(fleet):
        for finding in fleet.of_check(check, with_unreported):
            if has_peer(finding) and finding.status in EVALUATED:
                yield finding


def _is_lost(finding: Finding, fleet: Fleet) -> bool:
    sign = fleet.traits[finding.check].shows_partition
    return sign is not None and finding.status in FAILED and agrees(finding, sign.values, fleet)


def _failures_across(hosts: frozenset[str], fleet: Fleet) -> Iterator[Finding]:
    """The failures between `hosts` and the rest, the clearest first. One without a peer counts if its check ran on both sides."""
    for check in probing_checks(fleet):
        evaluated = fleet.evaluated_hosts(check)
        is_on_both_sides = 0 < len(hosts.intersection(evaluated)) < len(evaluated)
        for finding in fleet.of_check(check, with_unreported=False):
            subject = finding.subject
            crosses = (subject.host in hosts) != (subject.peer in hosts) if subject.peer else is_on_both_sides
            if crosses and _is_lost(finding, fleet):
                yield finding
