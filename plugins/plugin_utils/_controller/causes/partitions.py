# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Network partitions: nothing passes between a group of hosts (a rack, say) and all others.

A partition only shows in the pattern of failed pairs, and a sample of them is enough. All failures between the two sides, including
those that servers report about each other, are then one fault. PRIVATE to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..model import Finding
from ..texts import t
from .conditions import agrees
from .edges import Rules
from .fleet import FAILED, PASSED, Fleet

# The minimum number of hosts per side. A single host is more likely to be faulty itself.
_SEVERAL = 2


@dataclass(frozen=True)
class Partition:
    """A group that is cut off.

    shown_by  the clearest failures between the two sides, all from one check
    effects   the other ones
    """

    name: str
    hosts: frozenset[str]
    shown_by: tuple[Finding, ...]
    effects: tuple[Finding, ...]


def partitions(fleet: Fleet, rules: Rules, labels: Mapping[str, Mapping[str, str]]) -> list[Partition]:
    """The groups that are cut off, the smaller side of each cut."""
    lost = [one.subject for one in _tried(fleet, rules, quiet=False) if _is_lost(one, rules, fleet)]
    if not lost or set.intersection(*({one.host, one.peer} for one in lost)):  # one host alone is no group
        return []
    reached = [(one.subject.host, one.subject.peer) for one in _tried(fleet, rules) if not _is_lost(one, rules, fleet)]
    missed = [(one.host, one.peer) for one in lost]
    neighbours: dict[str, list[str]] = {}
    for host, peer in reached:
        neighbours.setdefault(host, []).append(peer)
        neighbours.setdefault(peer, []).append(host)
    # Servers that only report on each other also belong to a side.
    everybody = frozenset(neighbours).union(*missed, *(fleet.judged(check) for check in rules.across))
    found: list[Partition] = []
    told: set[int] = set()
    for hosts, value, rest in _groups(everybody, rules, labels):
        if not reached or not all(hosts.issuperset(neighbours.get(host, ())) for host in hosts):
            continue
        across = {end for host, peer in missed if (host in hosts) != (peer in hosts) for end in (host, peer)}
        if min(len(across & hosts), len(across - hosts)) < _SEVERAL:
            continue
        failures = [one for one in _between(hosts, fleet, rules) if id(one) not in told]
        if failures:
            told.update(map(id, failures))
            shown_by = tuple(one for one in failures if one.check == failures[0].check)
            effects = tuple(one for one in failures if one.check != failures[0].check)
            found.append(Partition(t("title.between", one=value, other=rest), hosts, shown_by, effects))
    return found


def _groups(everybody: frozenset[str], rules: Rules, labels: Mapping[str, Mapping[str, str]]) -> Iterator[tuple[frozenset[str], str, str]]:
    """Hosts grouped by location, with names for both sides. The most significant labels and the smallest groups come first."""
    for label in rules.places:
        members: dict[str, set[str]] = {}
        for host in everybody:
            members.setdefault(labels.get(host, {}).get(label, ""), set()).add(host)
        for value in sorted(set(members) - {""}, key=lambda one: (len(members[one]), one)):
            others = list(set(members) - {value})
            yield frozenset(members[value]), value, others[0] if len(others) == 1 and others[0] else t("title.rest")


def _tried(fleet: Fleet, rules: Rules, quiet: bool = True) -> Iterator[Finding]:
    """Completed probes from one host to another."""
    for check in rules.across:
        for finding in fleet.of_check(check, quiet):
            if finding.subject.peer and finding.subject.peer != finding.subject.host and finding.status in FAILED | PASSED:
                yield finding


def _is_lost(finding: Finding, rules: Rules, fleet: Fleet) -> bool:
    return finding.status in FAILED and agrees(finding, rules.across[finding.check], fleet)


def _between(hosts: frozenset[str], fleet: Fleet, rules: Rules) -> Iterator[Finding]:
    """Failures between the two sides, in edges.yml order. A server's report counts if its peers are on both sides."""
    for check in rules.across:
        spread = 0 < len(hosts.intersection(fleet.judged(check))) < len(fleet.judged(check))
        for finding in fleet.of_check(check, quiet=False):
            host, peer = finding.subject.host, finding.subject.peer
            if _is_lost(finding, rules, fleet) and ((host in hosts) != (peer in hosts) if peer else spread):
                yield finding
