# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group root findings that describe the same fault.

Only roots with the same check and status are grouped. The steps run in this order, each on the roots that are left:

  all        warnings that fail only because they are true of all subjects
  datum      all hosts that use one configured address or name fail with it
  object     the same object seen on several hosts (a duplicate address, one BGP peer of two gateways)
  path       what passes between two groups of hosts, and only that, fails
  server     several clients, which reach other servers, do not reach this one
  host       one host has (nearly) all failures of a matrix, or the same failure several times
  group      exactly the hosts with the same label (rack, kernel, …) fail
  value      exactly the hosts with the same configured value fail
  fleet      half of the fleet or more fails alike: something shared, or the check itself, is to be suspected

Findings from logs skip these steps: they are grouped by their message (message).

Finally, roots of any check are grouped if one unevaluated finding could explain them all (suspect).

Rules consider all findings of a check, including those that pass. PRIVATE to the collection.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain
from operator import attrgetter
from typing import NamedTuple, TypeVar

from ..model import CONSEQUENCE, LAYERS, Finding, PossibleCause
from ..texts import t
from .fleet import EVALUATED, FAILED, PASSED, Fleet
from .traits import Traits

Labels = Mapping[str, Mapping[str, str]]
Pair = frozenset[str]
Key = TypeVar("Key", bound=Hashable)
Value = TypeVar("Value")

# Host labels that say where in the network a host is. A group of such hosts can be cut off from the rest.
LOCATION_LABELS = ("rack", "switch", "subnet", "vlan", "zone")
# From the most to the least telling.
_TELLING_LABELS = (*LOCATION_LABELS, "kernel", "os", "version", "role")

# The share of a matrix's failures, or of a host's own measurements, that makes the host the suspect.
MOST = 0.8
# The share and the minimum number of hosts at which independent faults become unlikely.
HALF = 0.5
SEVERAL = 3


@dataclass(frozen=True)
class FindingGroup:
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


class _Grouped(NamedTuple):
    """The groups that a step made, and the roots that it left for the next steps."""

    groups: list[FindingGroup]
    rest: list[Finding]


def group_roots(
    roots: Sequence[Finding], fleet: Fleet, traits: Traits, labels: Labels, client_checks: frozenset[str]
) -> list[FindingGroup]:
    """Group the roots of a run.

    roots          in their fixed order
    client_checks  the checks in which clients report about servers
    """
    groups: list[FindingGroup] = []
    for alike in _group_by(roots, partial(_kind_of_fault, traits)).values():
        groups += _group_check(alike, fleet, traits, labels, client_checks)
    return groups


def _kind_of_fault(traits: Traits, root: Finding) -> Hashable:
    """What roots must have in common to be grouped."""
    variant = root.values.get(traits.split_by.get(root.check, ""))
    return root.check, root.status, root.waiver is not None, str(variant)


def group_by_suspects(groups: Sequence[FindingGroup], suspects_of: Callable[[FindingGroup], list[PossibleCause]]) -> list[FindingGroup]:
    """Group roots that the same unevaluated finding could explain, starting with the one that explains the most."""
    suspects: dict[int, Finding] = {}
    suspect_ids: dict[int, list[int]] = {}  # by the ID of the group
    for group in groups:
        own = {id(suspect.finding): suspect.finding for suspect in suspects_of(group)}
        suspects.update(own)
        suspect_ids[id(group)] = list(own)
    rest = list(groups)
    merged: list[FindingGroup] = []
    while True:
        counts = Counter(chain.from_iterable(suspect_ids[id(group)] for group in rest))
        highest = max(counts.values(), default=0)
        if highest < 2:
            return rest + merged
        candidates = [suspects[key] for key, count in counts.items() if count == highest]
        suspect = min(candidates, key=attrgetter("check", "subject"))
        explained = [group for group in rest if id(suspect) in suspect_ids[id(group)]]
        rest = without(rest, explained)
        whole = merge(explained, "suspect", f"{suspect.check} of {suspect.subject}")
        findings = sorted(whole.findings, key=lambda root: (root.status != "fail", LAYERS.index(root.layer)))
        merged.append(replace(whole, findings=tuple(findings)))


def _group_check(
    roots: Sequence[Finding], fleet: Fleet, traits: Traits, labels: Labels, client_checks: frozenset[str]
) -> list[FindingGroup]:
    """Run the steps on roots of one check and status."""
    consequence = next((root.values[CONSEQUENCE] for root in roots if CONSEQUENCE in root.values), "")
    if consequence:
        return [FindingGroup(tuple(roots), "all", consequence, _sorted_union(map(fleet.hosts_of, roots)))]
    if len(roots) == 1:
        return [_single(roots[0], fleet)]
    check = roots[0].check
    if check in traits.from_log:
        return _group_by_message(roots)
    groups, rest = _group_by_datum(roots, fleet, traits, is_client_check=check in client_checks)
    objects, rest = _group_by_object(rest, fleet, traits)
    groups += objects
    if check in client_checks and any(map(_server, rest)):
        connections, rest = _group_connections(rest, fleet, labels)
        groups += connections
    elif rest and rest[0].subject.kind == "pair":
        pairs, rest = _group_pairs(rest, fleet, traits, labels)
        groups += pairs
    groups += _group_by_host(rest, fleet)
    groups = _merge_by_label(check, groups, fleet, labels)
    groups = _merge_by_value(check, groups, fleet, traits)
    return _merge_fleet_wide(groups, fleet)


def _single(root: Finding, fleet: Fleet) -> FindingGroup:
    """A group of one. A fleet-wide finding has no hosts unless it lists them."""
    if fleet.is_shared(root):
        return FindingGroup((root,))
    return FindingGroup((root,), hosts=fleet.hosts_of(root))


def _group_by_message(roots: Sequence[Finding]) -> list[FindingGroup]:
    """One group for the messages that the same hosts log."""
    by_hosts: dict[tuple[str, ...], list[Finding]] = defaultdict(list)
    for findings in _group_by(roots, attrgetter("subject.name")).values():
        by_hosts[tuple(sorted(_hosts_of(findings)))] += findings
    groups = []
    for hosts, findings in by_hosts.items():
        groups.append(FindingGroup(tuple(findings), "message", hosts=hosts))
    return groups


def _group_by_datum(roots: Sequence[Finding], fleet: Fleet, traits: Traits, is_client_check: bool) -> _Grouped:
    """An address or name with which several hosts fail and none succeeds. That of a known server is left to _group_connections()."""
    check = roots[0].check
    if check not in traits.configured_in:
        return _Grouped([], list(roots))
    working = {finding.subject.name for finding in fleet.of_check(check) if finding.status in PASSED}
    groups = []
    for datum, findings in _group_by(roots, attrgetter("subject.name")).items():
        hosts = _hosts_of(findings)
        is_known_server = is_client_check and findings[0].subject.peer
        if datum and datum not in working and len(hosts) > 1 and not is_known_server:
            groups.append(FindingGroup(tuple(findings), "datum", datum, tuple(sorted(hosts))))
    return _Grouped(groups, without(roots, findings_of(groups)))


def _group_by_object(roots: Sequence[Finding], fleet: Fleet, traits: Traits) -> _Grouped:
    """The same object on several hosts."""
    by_object = _group_by(roots, lambda root: _object_name(root, traits))
    rest = by_object.pop("", [])
    groups = []
    for name, findings in by_object.items():
        hosts = _sorted_union(map(fleet.hosts_of, findings))
        if len(findings) > 1 and len(hosts) > 1:
            groups.append(FindingGroup(tuple(findings), "object", name, hosts))
        else:
            rest += findings
    return _Grouped(groups, rest)


def _object_name(root: Finding, traits: Traits) -> str:
    """The name that identifies the root's object on all hosts; empty if its check has none."""
    part = traits.group_by.get(root.check)
    if part == "key":
        return root.subject.key
    if part == "name":
        return root.subject.name
    return ""


def _group_connections(roots: Sequence[Finding], fleet: Fleet, labels: Labels) -> _Grouped:
    """Attribute failed connections to a client, a server, or the path between a group and a server."""
    tried: dict[str, set[str]] = defaultdict(set)  # client → servers
    reached_by: dict[str, set[str]] = defaultdict(set)  # server → clients
    for finding in fleet.of_check(roots[0].check):
        if finding.status in EVALUATED:
            tried[finding.subject.host].add(_server(finding))
        if finding.status in PASSED:
            reached_by[_server(finding)].add(finding.subject.host)
    missed: dict[str, set[str]] = defaultdict(set)  # client → servers
    for root in roots:
        missed[root.subject.host].add(_server(root))
    connected = set(chain.from_iterable(reached_by.values()))
    if not connected and len(tried) >= SEVERAL:
        return _Grouped([FindingGroup(tuple(roots), "fleet", t("title.no_server"), tuple(sorted(missed)))], [])

    # A client that reaches nothing, while others do, is itself the suspect.
    isolated = set()
    if connected:
        isolated = {client for client in missed.keys() - connected if missed[client] == tried[client]}
    rest = [root for root in roots if root.subject.host in isolated]
    groups = []
    for server, failures in _group_by(without(roots, rest), _server).items():
        if len(_hosts_of(failures)) < 2:
            rest += failures
        else:
            groups.append(_server_group(server, failures, reached_by[server], labels))
    return _Grouped(groups, rest)


def _server_group(server: str, failures: Sequence[Finding], reached_by: set[str], labels: Labels) -> FindingGroup:
    """Blame the path if exactly the clients with one label miss the server, otherwise the server."""
    if reached_by:
        clients = _hosts_of(failures)
        label_value = _distinguishing_label(clients, clients | reached_by, labels)
        if label_value:
            return FindingGroup(tuple(failures), "path", t("title.between", one=label_value, other=server), (server,))
    return FindingGroup(tuple(failures), "server", server, (server,))


def _group_pairs(roots: Sequence[Finding], fleet: Fleet, traits: Traits, labels: Labels) -> _Grouped:
    """Attribute failed host pairs to the path between two groups, one host or one pair."""
    check = roots[0].check
    pair_roots = list(filter(_is_pair, roots))
    has_failed = _pair_results(check, fleet)
    if len(has_failed) >= SEVERAL and has_failed.keys() == set(map(_ends, pair_roots)) and not frozenset.intersection(*has_failed):
        everywhere = FindingGroup(tuple(pair_roots), "path", t("title.everywhere"), _sorted_union(has_failed))
        return _Grouped([everywhere], without(roots, pair_roots))
    paths, rest = _group_by_boundary(pair_roots, has_failed, labels)
    if check in traits.one_way:
        paths = [_with_direction(path, fleet) for path in paths]
    hosts, rest = _group_by_common_end(rest, has_failed)
    pairs = [_pair_group(pair, findings) for pair, findings in _group_by(rest, _ends).items()]
    return _Grouped(paths + hosts + pairs, without(roots, pair_roots))


def _pair_results(check: str, fleet: Fleet) -> dict[Pair, bool]:
    """For each pair that was tested, whether it failed in either direction."""
    has_failed: dict[Pair, bool] = {}
    for finding in fleet.of_check(check):
        if finding.status in EVALUATED and _is_pair(finding):
            pair = _ends(finding)
            has_failed[pair] = has_failed.get(pair, False) or finding.status in FAILED
    return has_failed


def _pair_group(pair: Pair, findings: Sequence[Finding]) -> FindingGroup:
    first, second = sorted(pair)
    if len(findings) == 1:
        return FindingGroup(tuple(findings), hosts=(first, second))
    return FindingGroup(tuple(findings), "path", t("title.between", one=first, other=second), (first, second))


def _group_by_common_end(roots: list[Finding], has_failed: Mapping[Pair, bool]) -> _Grouped:
    """Blame each host that is in most of the failed pairs, or most of whose own pairs fail."""
    results_by_host: dict[str, list[bool]] = defaultdict(list)
    for pair, failed in has_failed.items():
        for host in pair:
            results_by_host[host].append(failed)
    groups = []
    rest = roots
    while rest:
        pairs = set(map(_ends, rest))
        counts = Counter(chain.from_iterable(pairs))
        host = max(sorted(counts), key=counts.__getitem__)
        results = results_by_host[host]
        is_in_most_failures = counts[host] >= max(2, MOST * len(pairs))
        mostly_fails = counts[host] >= SEVERAL and sum(results) / len(results) >= MOST
        if not (is_in_most_failures or mostly_fails):
            break
        failures = [root for root in rest if host in _ends(root)]
        groups.append(FindingGroup(tuple(failures), "host", host, (host,)))
        rest = without(rest, failures)
    return _Grouped(groups, rest)


def _group_by_boundary(roots: list[Finding], has_failed: Mapping[Pair, bool], labels: Labels) -> _Grouped:
    """Find groups of hosts where all traffic across the boundary fails while other traffic passes."""
    hosts = set(chain.from_iterable(has_failed))
    groups = []
    rest = roots
    for label in _label_order(labels):
        members = hosts_by_label(hosts, label, labels)
        for value in _values_cut_off(members, has_failed):
            inside = members[value]
            crossing = [root for root in rest if len(_ends(root) & inside) == 1]
            if len(crossing) < 2:
                continue
            if label not in LOCATION_LABELS and frozenset.intersection(*map(_ends, crossing)):
                continue  # one host is in all of them, whatever its kernel or version
            far_side = other_side(value, members)
            where = t("title.between", one=value, other=far_side)
            groups.append(FindingGroup(tuple(crossing), "path", where, tuple(sorted(inside)), (value, far_side)))
            rest = without(rest, crossing)
    return _Grouped(groups, rest)


def _values_cut_off(members: Mapping[str, set[str]], has_failed: Mapping[Pair, bool]) -> Iterator[str]:
    """The values of a label whose hosts fail with all other hosts. `members` has the hosts of each value."""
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
    failed_pairs = set(map(_ends, path.findings))
    near, far = path.sides
    source, target = (near, far) if fails_outward else (far, near)
    for finding in fleet.of_check(path.findings[0].check):
        is_way_back = (finding.subject.host in inside) != fails_outward
        if finding.status in PASSED and is_way_back and _ends(finding) in failed_pairs:
            return replace(path, shared=t("title.one_way", one=source, other=target))
    return path


def _group_by_host(roots: Sequence[Finding], fleet: Fleet) -> list[FindingGroup]:
    """The same failure several times on one host."""
    groups = []
    for host, findings in _group_by(roots, attrgetter("subject.host")).items():
        if host and len(findings) > 1:
            groups.append(FindingGroup(tuple(findings), "host", host, (host,)))
        else:
            groups.extend(_single(root, fleet) for root in findings)
    return groups


def _merge_by_label(check: str, groups: list[FindingGroup], fleet: Fleet, labels: Labels) -> list[FindingGroup]:
    """Exactly the hosts that share a label fail, and others pass."""
    unmerged = {group.hosts[0]: group for group in groups if group.is_on_one_host}
    if len(unmerged) < 2:
        return groups
    merged = without(groups, unmerged.values())
    evaluated = set(fleet.evaluated_hosts(check))
    for label in _label_order(labels):
        for value, hosts in sorted(hosts_by_label(evaluated, label, labels).items()):
            if not value or len(hosts) < 2:
                continue
            all_fail = hosts <= unmerged.keys()
            if all_fail and evaluated - unmerged.keys():
                parts = [unmerged.pop(host) for host in sorted(hosts)]
                merged.append(merge(parts, "group", value))
    return merged + list(unmerged.values())


def _merge_by_value(check: str, groups: list[FindingGroup], fleet: Fleet, traits: Traits) -> list[FindingGroup]:
    """Exactly the hosts with the same configured value fail, and others pass."""
    merged = groups
    for name in traits.settings.get(check, ()):
        healthy = _healthy_values(check, name, groups, fleet)
        if not healthy and check not in traits.circumstantial:
            continue
        unmerged = [group for group in merged if group.is_on_one_host]
        for value, parts in _group_by(unmerged, partial(_common_value, name)).items():
            if value and value not in healthy and len(parts) > 1:
                merged = without(merged, parts)
                merged.append(merge(parts, "value", f"{name.replace('_', ' ')} {value}"))
    return merged


def _healthy_values(check: str, name: str, groups: Iterable[FindingGroup], fleet: Fleet) -> set[str]:
    """The values that passing hosts have, and those that the failed findings call common."""
    values = {_value_text(finding, name) for finding in fleet.of_check(check) if finding.status in PASSED}
    values.update(_value_text(finding, f"common_{name}") for finding in findings_of(groups))
    return values - {""}


def _merge_fleet_wide(groups: list[FindingGroup], fleet: Fleet) -> list[FindingGroup]:
    """Group an unexplained failure that affects at least half of all hosts."""
    parts = [group for group in groups if group.is_on_one_host]
    hosts = {part.hosts[0] for part in parts}
    if not is_widespread(hosts, fleet):
        return groups
    share = t("title.share", n=len(hosts), total=len(fleet.hosts))
    return [*without(groups, parts), merge(parts, "fleet", share)]


def is_widespread(hosts: set[str], fleet: Fleet) -> bool:
    """Whether these are too many hosts for independent faults."""
    return len(hosts) >= max(SEVERAL, HALF * len(fleet.hosts))


def merge(groups: Sequence[FindingGroup], rule: str, shared: str) -> FindingGroup:
    """One group with the findings and hosts of all."""
    hosts = _sorted_union(group.hosts for group in groups)
    return FindingGroup(tuple(findings_of(groups)), rule, shared, hosts)


def findings_of(groups: Iterable[FindingGroup]) -> Iterator[Finding]:
    for group in groups:
        yield from group.findings


def hosts_by_label(hosts: Iterable[str], label: str, labels: Labels) -> dict[str, set[str]]:
    """The hosts by their value of a label. Hosts without the label have the empty value."""
    members: dict[str, set[str]] = {}
    for host in hosts:
        value = labels.get(host, {}).get(label, "")
        members.setdefault(value, set()).add(host)
    return members


def other_side(value: str, all_values: Iterable[str]) -> str:
    """A name for the hosts that have another value of a label: that value if there is only one, otherwise "the rest"."""
    others = set(all_values) - {value}
    if len(others) == 1 and "" not in others:
        return others.pop()
    return t("title.rest")


def _distinguishing_label(hosts: set[str], among: set[str], labels: Labels) -> str | None:
    """The label value that these hosts have and the others don't."""
    for label in _label_order(labels):
        for value, members in hosts_by_label(among, label, labels).items():
            if value and members == hosts:
                return value
    return None


def _label_order(labels: Labels) -> list[str]:
    """The labels in use: the most telling first, then the others by name."""
    names = set(chain.from_iterable(labels.values()))
    ranked = [name for name in _TELLING_LABELS if name in names]
    return ranked + sorted(names.difference(ranked))


def _server(finding: Finding) -> str:
    """The server that a client's finding is about: its inventory name, else the address."""
    return finding.subject.peer or finding.subject.name


def _is_pair(finding: Finding) -> bool:
    return len(_ends(finding) - {""}) == 2


def _ends(finding: Finding) -> Pair:
    return frozenset((finding.subject.host, finding.subject.peer))


def _hosts_of(findings: Iterable[Finding]) -> set[str]:
    return {finding.subject.host for finding in findings}


def _value_text(finding: Finding, name: str) -> str:
    value = finding.values.get(name)
    if value is None:
        return ""
    if isinstance(value, str):
        return value
    return json.dumps(value, sort_keys=True, default=str)


def _common_value(name: str, group: FindingGroup) -> str:
    """The value that all findings of a group share, empty when they differ."""
    values = {_value_text(finding, name) for finding in group.findings}
    return values.pop() if len(values) == 1 else ""


def _sorted_union(host_lists: Iterable[Iterable[str]]) -> tuple[str, ...]:
    return tuple(sorted(set(chain.from_iterable(host_lists))))


def without(values: Iterable[Value], unwanted: Iterable[Value]) -> list[Value]:
    """Leave out objects by identity: findings cannot be hashed, and comparing them is slow."""
    unwanted_ids = set(map(id, unwanted))
    return [value for value in values if id(value) not in unwanted_ids]


def _group_by(values: Iterable[Value], key: Callable[[Value], Key]) -> dict[Key, list[Value]]:
    grouped: dict[Key, list[Value]] = defaultdict(list)
    for value in values:
        grouped[key(value)].append(value)
    return grouped
