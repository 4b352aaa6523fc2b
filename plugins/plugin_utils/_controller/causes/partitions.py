# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Network partitions: nothing passes between a group of hosts (a rack, say) and all others.

No pair of hosts says so, all of them together do; a sample of the pairs is enough. What was tried in vain between the two sides is
then one fault, and so is what servers on both sides say of each other. PRIVATE to the collection.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..model import Finding
from ..texts import t
from .conditions import agrees
from .edges import Rules
from .fleet import FAILED, PASSED, Fleet

# The least number of hosts on a side: a single one is rather itself at fault.
_SEVERAL = 2


@dataclass(frozen=True)
class Partition:
    """A group that is cut off.

    shown_by  the failures between the two sides that say it best, all of one check
    effects   the other ones
    """

    name: str
    hosts: frozenset[str]
    shown_by: tuple[Finding, ...]
    effects: tuple[Finding, ...]


def partitions(fleet: Fleet, rules: Rules, labels: Mapping[str, Mapping[str, str]]) -> list[Partition]:
    """The groups that are cut off, the smaller side of each cut."""
    lost = [one.subject for one in _tried(fleet, rules, quiet=False) if _is_lost(one, rules, fleet)]
    if not lost:
        return []
    reached = [(one.subject.host, one.subject.peer) for one in _tried(fleet, rules) if not _is_lost(one, rules, fleet)]
    missed = [(one.host, one.peer) for one in lost]
    neighbours: dict[str, list[str]] = {}
    for host, peer in reached:
        neighbours.setdefault(host, []).append(peer)
        neighbours.setdefault(peer, []).append(host)
    # Servers that only tell of each other belong to a side, too.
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
    """Hosts of one place with its name and that of all others; from the most telling label on, the smaller groups first."""
    for label in rules.places:
        members: dict[str, set[str]] = {}
        for host in everybody:
            members.setdefault(labels.get(host, {}).get(label, ""), set()).add(host)
        for value in sorted(set(members) - {""}, key=lambda one: (len(members[one]), one)):
            others = list(set(members) - {value})
            yield frozenset(members[value]), value, others[0] if len(others) == 1 and others[0] else t("title.rest")


def _tried(fleet: Fleet, rules: Rules, quiet: bool = True) -> Iterator[Finding]:
    """What one host tried to get to another, and came to an end."""
    for check in rules.across:
        for finding in fleet.of_check(check, quiet):
            if finding.subject.peer and finding.subject.peer != finding.subject.host and finding.status in FAILED | PASSED:
                yield finding


def _is_lost(finding: Finding, rules: Rules, fleet: Fleet) -> bool:
    return finding.status in FAILED and agrees(finding, rules.across[finding.check], fleet)


def _between(hosts: frozenset[str], fleet: Fleet, rules: Rules) -> Iterator[Finding]:
    """Failures between the two sides, in the order of edges.yml; a server's say on others counts where it has others on both sides."""
    for check in rules.across:
        spread = 0 < len(hosts.intersection(fleet.judged(check))) < len(fleet.judged(check))
        for finding in fleet.of_check(check, quiet=False):
            host, peer = finding.subject.host, finding.subject.peer
            if _is_lost(finding, rules, fleet) and ((host in hosts) != (peer in hosts) if peer else spread):
                yield finding
