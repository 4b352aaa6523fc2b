# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Attribute failures between two hosts to one of the hosts, or to the path between two groups of hosts."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain

from msgspec.structs import replace

from ..grouping import group_by
from ..model import EVALUATED, Finding
from .finding_index import FAILED, PASSED, FindingIndex
from .groups import SEVERAL, FindingGroup, Grouped, Pair, ends_of, hosts_of, pairs_of, sorted_union, without
from .labels import LOCATION_LABELS, Labels, distinguishing_label, hosts_by_label, label_order, other_side

# A host is blamed if it is in this share of all failed pairs, or if this share of its own pairs fail.
MAJORITY_SHARE = 0.8


def group_connections(roots: Sequence[Finding], index: FindingIndex) -> Grouped:
    """Group one check's failed client connections by the server, or the path to a server, that is at fault.

    If several clients tried and none reached any server, all failures form one fleet-wide group.

    Returns:
        The groups, and the ungrouped findings that point to a client: it reaches no server at all, or is alone in missing one.
    """
    servers_tried: dict[str, set[str]] = defaultdict(set)  # client → servers
    reached_by: dict[str, set[str]] = defaultdict(set)  # server → clients
    for finding in index.of_check(roots[0].check):
        if finding.status in EVALUATED:
            servers_tried[finding.subject.host].add(server_of(finding))
        if finding.status in PASSED:
            reached_by[server_of(finding)].add(finding.subject.host)
    servers_missed: dict[str, set[str]] = defaultdict(set)  # client → servers
    for root in roots:
        servers_missed[root.subject.host].add(server_of(root))
    connected_clients = set(chain.from_iterable(reached_by.values()))
    if not connected_clients and len(servers_tried) >= SEVERAL:
        return [
            FindingGroup(tuple(roots), grouped_by="fleet", in_common="no client reaches any server", hosts=tuple(sorted(servers_missed)))
        ], []

    # A client that reaches nothing, while others do, is itself the suspect.
    isolated_clients = set()
    if connected_clients:
        isolated_clients = {
            client for client in servers_missed.keys() - connected_clients if servers_missed[client] == servers_tried[client]
        }
    remaining = [root for root in roots if root.subject.host in isolated_clients]
    groups = []
    for server, failures in group_by(without(roots, remaining), server_of).items():
        if len(hosts_of(failures)) < 2:
            remaining += failures
        else:
            groups.append(_server_group(server, failures, reached_by[server], index.labels))
    return groups, remaining


def _server_group(server: str, failures: Sequence[Finding], reached_by: set[str], labels: Labels) -> FindingGroup:
    """Group the failed connections to one server, and blame either the server or the path to it.

    The path is blamed if the failing clients share a label value, such as a rack, that none of the successful clients in `reached_by` has.
    """
    if reached_by:
        clients = hosts_of(failures)
        label_value = distinguishing_label(clients, clients | reached_by, labels)
        if label_value:
            return FindingGroup(tuple(failures), grouped_by="path", in_common=f"between {label_value} and {server}", hosts=(server,))
    return FindingGroup(tuple(failures), grouped_by="server", in_common=server, hosts=(server,))


def server_of(finding: Finding) -> str:
    """Return the server that a client's finding is about: its inventory name if known, and otherwise its address."""
    return finding.subject.peer or finding.subject.name


def group_pairs(roots: Sequence[Finding], index: FindingIndex) -> Grouped:
    """Group one check's failures between pairs of hosts by where the fault is likely to be.

    If all of several tested pairs fail and have no host in common, the whole network is blamed. Otherwise failures are attributed to a
    boundary between groups of hosts, then to single hosts, and finally to single pairs.

    Returns:
        The groups, and the roots that are not about a pair of hosts.
    """
    check = roots[0].check
    pair_roots = list(filter(_is_pair, roots))
    failed_by_pair = _pair_results(check, index)
    all_pairs_fail = len(failed_by_pair) >= SEVERAL and failed_by_pair.keys() == pairs_of(pair_roots)
    if all_pairs_fail and not _have_common_end(failed_by_pair):
        everywhere = FindingGroup(
            tuple(pair_roots), grouped_by="path", in_common="between all hosts that were tested", hosts=sorted_union(failed_by_pair)
        )
        return [everywhere], without(roots, pair_roots)
    path_groups, remaining = _group_by_boundary(pair_roots, failed_by_pair, index.labels)
    if index.traits[check].one_way:
        path_groups = [_with_direction(path, index) for path in path_groups]
    host_groups, remaining = _group_by_common_end(remaining, failed_by_pair)
    pair_groups = [_pair_group(pair, findings) for pair, findings in group_by(remaining, ends_of).items()]
    return path_groups + host_groups + pair_groups, without(roots, pair_roots)


def _pair_results(check: str, index: FindingIndex) -> dict[Pair, bool]:
    """Map each pair of hosts that the check tested to whether it failed or warned in either direction."""
    failed_by_pair: dict[Pair, bool] = {}
    for finding in index.of_check(check):
        if finding.status in EVALUATED and _is_pair(finding):
            pair = ends_of(finding)
            failed_by_pair[pair] = failed_by_pair.get(pair, False) or finding.status in FAILED
    return failed_by_pair


def _pair_group(pair: Pair, findings: Sequence[Finding]) -> FindingGroup:
    """Group the failures between two hosts. Several findings, such as one for each direction, are blamed on the path between them."""
    first, second = sorted(pair)
    if len(findings) == 1:
        return FindingGroup(tuple(findings), hosts=(first, second))
    return FindingGroup(tuple(findings), grouped_by="path", in_common=f"between {first} and {second}", hosts=(first, second))


def _group_by_common_end(roots: list[Finding], failed_by_pair: Mapping[Pair, bool]) -> Grouped:
    """Group failures between pairs of hosts by a host that they have in common.

    The host in the most failed pairs is blamed if it is in nearly all of them, or if nearly all of its own pairs fail. This repeats with
    the remaining failures.

    Returns:
        One group for each blamed host, and the roots that are still ungrouped.
    """
    failed_flags_by_host: dict[str, list[bool]] = defaultdict(list)
    for pair, failed in failed_by_pair.items():
        for host in pair:
            failed_flags_by_host[host].append(failed)
    groups = []
    remaining = roots
    while remaining:
        pairs = pairs_of(remaining)
        failed_pair_counts = Counter(chain.from_iterable(pairs))
        host = max(sorted(failed_pair_counts), key=failed_pair_counts.__getitem__)
        failed_flags = failed_flags_by_host[host]
        is_in_most_failures = failed_pair_counts[host] >= max(2, MAJORITY_SHARE * len(pairs))
        mostly_fails = failed_pair_counts[host] >= SEVERAL and sum(failed_flags) / len(failed_flags) >= MAJORITY_SHARE
        if not (is_in_most_failures or mostly_fails):
            break
        failures = [root for root in remaining if host in ends_of(root)]
        groups.append(FindingGroup(tuple(failures), grouped_by="host", in_common=host, hosts=(host,)))
        remaining = without(remaining, failures)
    return groups, remaining


def _group_by_boundary(roots: list[Finding], failed_by_pair: Mapping[Pair, bool], labels: Labels) -> Grouped:
    """Group the failures that cross the boundary of a set of hosts with the same label value, such as a rack.

    A boundary is blamed if every tested pair across it fails while other pairs pass.

    Returns:
        One group for each boundary, and the roots that are still ungrouped.
    """
    hosts = set(chain.from_iterable(failed_by_pair))
    groups = []
    remaining = roots
    for label in label_order(labels):
        members = hosts_by_label(hosts, label, labels)
        for value in _values_cut_off(members, failed_by_pair):
            inside = members[value]
            crossing = [root for root in remaining if len(ends_of(root) & inside) == 1]
            if len(crossing) < 2:
                continue
            if label not in LOCATION_LABELS and _have_common_end(map(ends_of, crossing)):
                continue  # one host is in every failed pair, so suspect that host rather than its kernel or version
            far_side = other_side(value, members)
            where = f"between {value} and {far_side}"
            groups.append(
                FindingGroup(tuple(crossing), grouped_by="path", in_common=where, hosts=tuple(sorted(inside)), sides=(value, far_side))
            )
            remaining = without(remaining, crossing)
    return groups, remaining


def _values_cut_off(members: Mapping[str, set[str]], failed_by_pair: Mapping[Pair, bool]) -> Iterator[str]:
    """Yield the values of a label, such as rack names, whose hosts fail in every tested pair with an outside host.

    A value needs at least two hosts and two such pairs.

    Args:
        members: The hosts for each value of the label. Unlabelled hosts are under the empty string.
    """
    if all(failed_by_pair.values()):
        return  # no boundary stands out if nothing passes anywhere
    value_of: dict[str, str] = {}
    for value, hosts in members.items():
        value_of.update(dict.fromkeys(hosts, value))
    crossing: dict[str, list[bool]] = defaultdict(list)
    for (host, peer), failed in failed_by_pair.items():
        if value_of[host] != value_of[peer]:
            crossing[value_of[host]].append(failed)
            crossing[value_of[peer]].append(failed)
    for value, failed_flags in sorted(crossing.items()):
        has_several = len(members[value]) > 1 and len(failed_flags) > 1
        if value and has_several and all(failed_flags):
            yield value


def _with_direction(path: FindingGroup, index: FindingIndex) -> FindingGroup:
    """Reword a failed path from "between A and B" to "from A to B" if it fails in only one direction.

    That requires all failures to have the same direction, and one of the failed pairs to pass in reverse. Otherwise the group is returned
    unchanged.
    """
    inside = set(path.hosts)
    is_outward_values = {finding.subject.host in inside for finding in path.findings}
    if len(is_outward_values) != 1:
        return path
    [fails_outward] = is_outward_values
    failed_pairs = pairs_of(path.findings)
    near, far = path.sides
    source, target = (near, far) if fails_outward else (far, near)
    for finding in index.of_check(path.findings[0].check):
        is_reverse = (finding.subject.host in inside) != fails_outward
        if finding.status in PASSED and is_reverse and ends_of(finding) in failed_pairs:
            return replace(path, in_common=f"from {source} to {target}")
    return path


def _is_pair(finding: Finding) -> bool:
    """Return whether the finding names both a host and a different peer."""
    return len(ends_of(finding) - {""}) == 2


def _have_common_end(pairs: Iterable[Pair]) -> bool:
    """Return whether one host occurs in all of the pairs."""
    return bool(frozenset.intersection(*pairs))
