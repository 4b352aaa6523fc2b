# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Attribute failures with two ends to one end, or to the path between two groups of hosts."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain

from msgspec.structs import replace

from ..model import EVALUATED, Finding
from ..texts import t
from .finding_index import FAILED, PASSED, Fleet
from .groups import SEVERAL, FindingGroup, Grouped, Pair, ends_of, group_by, hosts_of, pairs_of, sorted_union, without
from .labels import LOCATION_LABELS, Labels, distinguishing_label, hosts_by_label, label_order, other_side

# The share of a matrix's failures, or of a host's own measurements, that makes the host the suspect.
MAJORITY_SHARE = 0.8


def group_connections(roots: Sequence[Finding], fleet: Fleet) -> Grouped:
    """Attribute failed connections to a client, a server, or the path between a group and a server."""
    tried: dict[str, set[str]] = defaultdict(set)  # client → servers
    reached_by: dict[str, set[str]] = defaultdict(set)  # server → clients
    for finding in fleet.of_check(roots[0].check):
        if finding.status in EVALUATED:
            tried[finding.subject.host].add(server_of(finding))
        if finding.status in PASSED:
            reached_by[server_of(finding)].add(finding.subject.host)
    missed: dict[str, set[str]] = defaultdict(set)  # client → servers
    for root in roots:
        missed[root.subject.host].add(server_of(root))
    connected = set(chain.from_iterable(reached_by.values()))
    if not connected and len(tried) >= SEVERAL:
        return [FindingGroup(tuple(roots), "fleet", t("title.no_server"), tuple(sorted(missed)))], []

    # A client that reaches nothing, while others do, is itself the suspect.
    isolated = set()
    if connected:
        isolated = {client for client in missed.keys() - connected if missed[client] == tried[client]}
    rest = [root for root in roots if root.subject.host in isolated]
    groups = []
    for server, failures in group_by(without(roots, rest), server_of).items():
        if len(hosts_of(failures)) < 2:
            rest += failures
        else:
            groups.append(_server_group(server, failures, reached_by[server], fleet.labels))
    return groups, rest


def _server_group(server: str, failures: Sequence[Finding], reached_by: set[str], labels: Labels) -> FindingGroup:
    """Blame the path if exactly the clients with one label miss the server, otherwise the server."""
    if reached_by:
        clients = hosts_of(failures)
        label_value = distinguishing_label(clients, clients | reached_by, labels)
        if label_value:
            return FindingGroup(tuple(failures), "path", t("title.between", one=label_value, other=server), (server,))
    return FindingGroup(tuple(failures), "server", server, (server,))


def server_of(finding: Finding) -> str:
    """The server that a client's finding is about: its inventory name, else the address."""
    return finding.subject.peer or finding.subject.name


def group_pairs(roots: Sequence[Finding], fleet: Fleet) -> Grouped:
    """Attribute failed host pairs to the path between two groups, one host or one pair."""
    check = roots[0].check
    pair_roots = list(filter(_is_pair, roots))
    has_failed = _pair_results(check, fleet)
    all_pairs_fail = len(has_failed) >= SEVERAL and has_failed.keys() == pairs_of(pair_roots)
    if all_pairs_fail and not _have_common_end(has_failed):
        everywhere = FindingGroup(tuple(pair_roots), "path", t("title.everywhere"), sorted_union(has_failed))
        return [everywhere], without(roots, pair_roots)
    paths, rest = _group_by_boundary(pair_roots, has_failed, fleet.labels)
    if fleet.traits[check].one_way:
        paths = [_with_direction(path, fleet) for path in paths]
    hosts, rest = _group_by_common_end(rest, has_failed)
    pairs = [_pair_group(pair, findings) for pair, findings in group_by(rest, ends_of).items()]
    return paths + hosts + pairs, without(roots, pair_roots)


def _pair_results(check: str, fleet: Fleet) -> dict[Pair, bool]:
    """For each pair that was tested, whether it failed in either direction."""
    has_failed: dict[Pair, bool] = {}
    for finding in fleet.of_check(check):
        if finding.status in EVALUATED and _is_pair(finding):
            pair = ends_of(finding)
            has_failed[pair] = has_failed.get(pair, False) or finding.status in FAILED
    return has_failed


def _pair_group(pair: Pair, findings: Sequence[Finding]) -> FindingGroup:
    first, second = sorted(pair)
    if len(findings) == 1:
        return FindingGroup(tuple(findings), hosts=(first, second))
    return FindingGroup(tuple(findings), "path", t("title.between", one=first, other=second), (first, second))


def _group_by_common_end(roots: list[Finding], has_failed: Mapping[Pair, bool]) -> Grouped:
    """Blame each host that is in most of the failed pairs, or most of whose own pairs fail."""
    results_by_host: dict[str, list[bool]] = defaultdict(list)
    for pair, failed in has_failed.items():
        for host in pair:
            results_by_host[host].append(failed)
    groups = []
    rest = roots
    while rest:
        pairs = pairs_of(rest)
        counts = Counter(chain.from_iterable(pairs))
        host = max(sorted(counts), key=counts.__getitem__)
        results = results_by_host[host]
        is_in_most_failures = counts[host] >= max(2, MAJORITY_SHARE * len(pairs))
        mostly_fails = counts[host] >= SEVERAL and sum(results) / len(results) >= MAJORITY_SHARE
        if not (is_in_most_failures or mostly_fails):
            break
        failures = [root for root in rest if host in ends_of(root)]
        groups.append(FindingGroup(tuple(failures), "host", host, (host,)))
        rest = without(rest, failures)
    return groups, rest


def _group_by_boundary(roots: list[Finding], has_failed: Mapping[Pair, bool], labels: Labels) -> Grouped:
    """Find groups of hosts where all traffic across the boundary fails while other traffic passes."""
    hosts = set(chain.from_iterable(has_failed))
    groups = []
    rest = roots
    for label in label_order(labels):
        members = hosts_by_label(hosts, label, labels)
        for value in _values_cut_off(members, has_failed):
            inside = members[value]
            crossing = [root for root in rest if len(ends_of(root) & inside) == 1]
            if len(crossing) < 2:
                continue
            if label not in LOCATION_LABELS and _have_common_end(map(ends_of, crossing)):
                continue  # one host is in all of them, whatever its kernel or version
            far_side = other_side(value, members)
            where = t("title.between", one=value, other=far_side)
            groups.append(FindingGroup(tuple(crossing), "path", where, tuple(sorted(inside)), (value, far_side)))
            rest = without(rest, crossing)
    return groups, rest


def _values_cut_off(members: Mapping[str, set[str]], has_failed: Mapping[Pair, bool]) -> Iterator[str]:
    """The label values (racks, say) whose hosts fail every probe across their boundary. members: the hosts by label value."""
    if all(has_failed.values()):
        return  # no boundary stands out if nothing passes anywhere
    value_of: dict[str, str] = {}
    for value, hosts in members.items():
        value_of.update(dict.fromkeys(hosts, value))
    crossing: dict[str, list[bool]] = defaultdict(list)
    for (host, peer), failed in has_failed.items():
        if value_of[host] != value_of[peer]:
            crossing[value_of[host]].append(failed)
            crossing[value_of[peer]].append(failed)
    for value, results in sorted(crossing.items()):
        has_several = len(members[value]) > 1 and len(results) > 1
        if value and has_several and all(results):
            yield value


def _with_direction(path: FindingGroup, fleet: Fleet) -> FindingGroup:
    """Say "from … to …" when everything fails in one direction and something passes in the other."""
    inside = set(path.hosts)
    directions = {finding.subject.host in inside for finding in path.findings}
    if len(directions) != 1:
        return path
    [fails_outward] = directions
    failed_pairs = pairs_of(path.findings)
    near, far = path.sides
    source, target = (near, far) if fails_outward else (far, near)
    for finding in fleet.of_check(path.findings[0].check):
        is_way_back = (finding.subject.host in inside) != fails_outward
        if finding.status in PASSED and is_way_back and ends_of(finding) in failed_pairs:
            return replace(path, shared=t("title.one_way", one=source, other=target))
    return path


def _is_pair(finding: Finding) -> bool:
    return len(ends_of(finding) - {""}) == 2


def _have_common_end(pairs: Iterable[Pair]) -> bool:
    return bool(frozenset.intersection(*pairs))
