# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect one bad path among several: a member of a bond, port channel or ECMP group that loses the flows hashed to it.

Such a fault shows as failures that are scattered over host pairs and kinds of probes, while the same hosts pass other probes. They are
reported as one cause instead of one for each pair.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from ..model import Finding
from .conditions import has_allowed_values
from .finding_index import PASSED, FindingIndex
from .groups import SEVERAL, FindingGroup, Pair, findings_of, has_peer, merge, pairs_of, without
from .labels import LOCATION_LABELS, hosts_by_label, other_side
from .partitions import find_lost_route

# Key in the values of a lost probe: whether another probe between the same two hosts got a reply.
_OTHER_PROBE_REPLIED = "other_path_answered"
# Key in the values of a ping finding: the share of lost pings between two hosts, in both directions.
_TWO_WAY_LOSS_RATIO = "both_ways_loss_ratio"


def merge_scattered(groups: list[FindingGroup], index: FindingIndex) -> list[FindingGroup]:
    """Merge the groups of failures that one bad member of a bond or ECMP group would explain, and return all groups.

    A group qualifies if another probe between the same hosts got through, or if it does not look like a fault of its own. Nothing is merged
    unless the qualifying groups together show the pattern of a bad path. If nothing at all passes between two racks, that is a lost route.
    """
    per_path = [group for group in groups if all(is_per_path(root, index) for root in group.findings)]
    between_hosts = [group for group in per_path if all(map(has_peer, group.findings))]
    scattered = [group for group in between_hosts if _has_working_path(group) or not _is_separate_fault(group, index)]
    if not _indicates_bad_path(scattered):  # a warning about two other hosts must not hide what the failures have in common
        scattered = list(filter(_has_failure, scattered))
    if not _indicates_bad_path(scattered):
        return groups
    # The title quotes the first root: preferably a failure, and one whose hosts answered on another path.
    roots = sorted(findings_of(scattered), key=lambda root: (root.status != "fail", not root.values.get(_OTHER_PROBE_REPLIED)))
    pairs = pairs_of(roots)
    combined = _merge_as_one_fault(scattered, pairs, index)
    # Blame the hosts that all pairs have in common or, if there are none, every host involved.
    hosts = frozenset.intersection(*pairs) or frozenset.union(*pairs)
    # Findings without a peer, such as servers' reports about each other, are added if they are on a blamed host.
    reports = [group for group in without(per_path, between_hosts) if hosts.intersection(group.hosts)]
    merged = replace(combined, findings=(*roots, *findings_of(reports)), hosts=tuple(sorted(hosts)))
    return [*without(groups, scattered + reports), merged]


def _merge_as_one_fault(groups: Sequence[FindingGroup], pairs: set[Pair], index: FindingIndex) -> FindingGroup:
    lost_route = None if any(map(_has_working_path, groups)) else find_lost_route(pairs, index)
    if lost_route:
        return merge(groups, grouped_by="route", in_common=lost_route)
    return merge(groups, grouped_by="multipath", in_common=_describe_location(pairs, index))


def is_per_path(root: Finding, index: FindingIndex) -> bool:
    """Return whether one bad member of a bond or ECMP group could produce this finding.

    The check's `per_path` trait is either a boolean, or the values that the finding must have.
    """
    per_path = index.traits[root.check].per_path
    if per_path and isinstance(per_path, dict):
        return has_allowed_values(root, per_path, index)
    return bool(per_path)


def _has_failure(group: FindingGroup) -> bool:
    return any(root.status == "fail" for root in group.findings)


def _has_working_path(group: FindingGroup) -> bool:
    """Return whether, for any lost probe in the group, another probe between the same two hosts got a reply."""
    return any(root.values.get(_OTHER_PROBE_REPLIED) is True for root in group.findings)


def _is_separate_fault(group: FindingGroup, index: FindingIndex) -> bool:
    """Return whether a group of failed probes has a better explanation than one bad member of a bond or ECMP group.

    It does if it was attributed to something wider than one host, such as a rack boundary, or if its host or server loses packets at random
    or fails every probe in the affected direction. A single pair of hosts never does.
    """
    if _is_one_pair(group):
        return False
    if group.grouped_by not in ("host", "server"):
        return True
    if all(map(_is_random_loss, group.findings)):  # some probes then pass by chance, so the test below would mislead
        return True
    [host] = group.hosts
    first = group.findings[0]
    passed_probes = (finding.subject for finding in index.of_check(first.check) if finding.status in PASSED)
    # A fault may affect only what a host sends, or only what it receives.
    failing_ends = {"host" if root.subject.host == host else "peer" for root in group.findings}
    for subject in passed_probes:
        is_same_direction = any(getattr(subject, end) == host for end in failing_ends)
        if is_same_direction and subject.host != subject.peer:
            return False
    return True


def _is_random_loss(root: Finding) -> bool:
    """Return whether less than half of the pings between two hosts were lost, counting both directions.

    A bad member of a bond or ECMP group would lose a whole flow, which is half of the pings.
    """
    ratio = root.values.get(_TWO_WAY_LOSS_RATIO)
    return isinstance(ratio, float) and ratio < 0.5


def _is_one_pair(group: FindingGroup) -> bool:
    """Return whether all findings of the group are between the same two hosts."""
    return len(pairs_of(group.findings)) == 1


def _indicates_bad_path(groups: Sequence[FindingGroup]) -> bool:
    """Return whether these groups of failed probes together point to one bad member of a bond or ECMP group.

    They do if a pair of hosts loses one probe but not another, or if too many pairs fail for independent faults: either several separate
    pairs, or several pairs from different groups that all have a host in common.
    """
    if any(map(_has_working_path, groups)):
        return True
    single_pairs = pairs_of(findings_of(filter(_is_one_pair, groups)))
    if len(single_pairs) >= SEVERAL:
        return True
    pairs = pairs_of(findings_of(groups))
    return len(groups) > 1 and len(pairs) >= SEVERAL and bool(frozenset.intersection(*pairs))


def _describe_location(pairs: set[Pair], index: FindingIndex) -> str:
    """Describe where the bad path is, from what all failing host pairs have in common.

    The result is like "between a and b", "to and from a", "between rack1 and the rest" or, as a last resort, "in the network".
    """
    common_hosts = sorted(frozenset.intersection(*pairs))
    if len(common_hosts) == 2:
        return f"between {common_hosts[0]} and {common_hosts[1]}"
    if common_hosts:
        return f"to and from {common_hosts[0]}"
    for label in LOCATION_LABELS:
        members = hosts_by_label(index.hosts, label, index.labels)
        for value, inside in sorted(members.items()):
            if value and all(len(pair & inside) == 1 for pair in pairs):
                return f"between {value} and {other_side(value, members)}"
    return "in the network"
