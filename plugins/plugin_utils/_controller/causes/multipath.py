# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One bad path of several: a member of a bond, port channel or ECMP group that loses the flows which are hashed to it.

It shows as failures that are scattered over pairs of hosts and kinds of probes, while the same hosts pass other probes. They are one cause,
not one for each pair.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from ..model import Finding
from ..texts import t
from .conditions import agrees
from .finding_index import PASSED, Fleet
from .groups import SEVERAL, FindingGroup, Pair, findings_of, has_peer, merge, pairs_of, without
from .labels import LOCATION_LABELS, hosts_by_label, other_side

# The value of a lost probe that says that another one between the same two hosts was answered.
_OTHER_PATH = "other_path_answered"
# The share of lost pings between two hosts, in both directions.
_LOSS = "both_ways_loss_ratio"


def merge_scattered(groups: list[FindingGroup], fleet: Fleet) -> list[FindingGroup]:
    """The groups, with those that one bad path would explain merged into one."""
    per_path = [group for group in groups if all(_is_per_path(root, fleet) for root in group.findings)]
    between_hosts = [group for group in per_path if all(map(has_peer, group.findings))]
    scattered = [group for group in between_hosts if _has_working_path(group) or not _is_separate_fault(group, fleet)]
    if not _is_pattern(scattered):
        return groups
    # The title quotes the first root: preferably a failure, and one whose hosts answered on another path.
    roots = sorted(findings_of(scattered), key=lambda root: (root.status != "fail", not root.values.get(_OTHER_PATH)))
    pairs = pairs_of(roots)
    whole = merge(scattered, "multipath", _location(pairs, fleet))
    hosts = frozenset.intersection(*pairs) or frozenset.union(*pairs)
    # What servers report about each other shows no pattern by itself, but belongs to one that involves them.
    reports = [group for group in without(per_path, between_hosts) if hosts.intersection(group.hosts)]
    merged = replace(whole, findings=(*roots, *findings_of(reports)), hosts=tuple(sorted(hosts)))
    return [*without(groups, scattered + reports), merged]


def _is_per_path(root: Finding, fleet: Fleet) -> bool:
    """Whether one bad path can produce this failure. The trait is either a boolean or the values that the finding must have."""
    per_path = fleet.traits[root.check].per_path
    if per_path and isinstance(per_path, dict):
        return agrees(root, per_path, fleet)
    return bool(per_path)


def _has_working_path(group: FindingGroup) -> bool:
    return any(root.values.get(_OTHER_PATH) is True for root in group.findings)


def _is_separate_fault(group: FindingGroup, fleet: Fleet) -> bool:
    """Whether the group is a separate fault: a boundary, or a host or server that fails every probe or loses packets at random."""
    if _is_one_pair(group):
        return False
    if group.rule not in ("host", "server") or all(map(_is_random_loss, group.findings)):  # with random loss, pairs pass by chance
        return True
    [host] = group.hosts
    first = group.findings[0]
    passed = (finding.subject for finding in fleet.of_check(first.check) if finding.status in PASSED)
    # A fault may affect only what a host sends, or only what it receives.
    ends = {"host" if root.subject.host == host else "peer" for root in group.findings}
    return not any(getattr(subject, end) == host and subject.host != subject.peer for subject in passed for end in ends)


def _is_random_loss(root: Finding) -> bool:
    """Whether less than half of a pair's pings are lost. A bad path would lose a whole flow, which is half of them."""
    ratio = root.values.get(_LOSS)
    return isinstance(ratio, float) and ratio < 0.5


def _is_one_pair(group: FindingGroup) -> bool:
    return len(pairs_of(group.findings)) == 1


def _is_pattern(groups: Sequence[FindingGroup]) -> bool:
    """Whether the groups point to a bad path: a pair answers one probe but not another, or too many pairs fail for independent faults."""
    if any(map(_has_working_path, groups)):
        return True
    single_pairs = pairs_of(findings_of(filter(_is_one_pair, groups)))
    if len(single_pairs) >= SEVERAL:
        return True
    pairs = pairs_of(findings_of(groups))
    return len(groups) > 1 and len(pairs) >= SEVERAL and bool(frozenset.intersection(*pairs))


def _location(pairs: set[Pair], fleet: Fleet) -> str:
    """What all pairs have in common: their hosts, one host, or a boundary that they cross."""
    common = sorted(frozenset.intersection(*pairs))
    if len(common) == 2:
        return t("title.between", one=common[0], other=common[1])
    if common:
        return t("title.around", host=common[0])
    for label in LOCATION_LABELS:
        members = hosts_by_label(fleet.hosts, label, fleet.labels)
        for value, inside in sorted(members.items()):
            if value and all(len(pair & inside) == 1 for pair in pairs):
                return t("title.between", one=value, other=other_side(value, members))
    return t("title.in_network")
