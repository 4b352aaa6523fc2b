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

paths.py has the steps for findings with two ends. Findings from logs skip these steps: they are grouped by their message (message).

Finally, roots of any check are grouped if one unevaluated finding could explain them all (suspect).

Rules consider all findings of a check, including those that pass.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import partial
from itertools import chain
from operator import attrgetter

from msgspec.structs import replace

from ..model import CONSEQUENCE, LAYERS, Finding, PossibleCause
from ..texts import t
from .finding_index import PASSED, Fleet
from .groups import SEVERAL, FindingGroup, Grouped, findings_of, group_by, hosts_of, merge, sorted_union, without
from .labels import hosts_by_label, label_order
from .paths import group_connections, group_pairs, server_of

# The share of all hosts at which independent faults become unlikely.
HALF = 0.5


def group_roots(roots: Sequence[Finding], fleet: Fleet, client_checks: frozenset[str]) -> list[FindingGroup]:
    """Group the roots of a run.

    roots          in their fixed order
    client_checks  the checks in which clients report about servers
    """
    groups: list[FindingGroup] = []
    for same_kind in group_by(roots, partial(_kind_of_fault, fleet)).values():
        groups += _group_check(same_kind, fleet, client_checks)
    return groups


def _kind_of_fault(fleet: Fleet, root: Finding) -> Hashable:
    """What roots must have in common to be grouped."""
    variant = root.values.get(fleet.traits[root.check].split_by)
    return root.check, root.status, str(variant)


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


def _group_check(roots: Sequence[Finding], fleet: Fleet, client_checks: frozenset[str]) -> list[FindingGroup]:
    """Run the steps on roots of one check and status."""
    consequence = next((root.values[CONSEQUENCE] for root in roots if CONSEQUENCE in root.values), "")
    if consequence:
        return [FindingGroup(tuple(roots), "all", consequence, sorted_union(map(fleet.hosts_of, roots)))]
    if len(roots) == 1:
        return [_single(roots[0], fleet)]
    check = roots[0].check
    if fleet.traits[check].from_log:
        return _group_by_message(roots)
    groups, rest = _group_by_shared_value(roots, fleet, is_client_check=check in client_checks)
    objects, rest = _group_by_object(rest, fleet)
    groups += objects
    if check in client_checks and any(map(server_of, rest)):
        connections, rest = group_connections(rest, fleet)
        groups += connections
    elif rest and rest[0].subject.kind == "pair":
        pairs, rest = group_pairs(rest, fleet)
        groups += pairs
    groups += _group_by_host(rest, fleet)
    groups = _merge_by_label(check, groups, fleet)
    groups = _merge_by_value(check, groups, fleet)
    return _merge_fleet_wide(groups, fleet)


def _single(root: Finding, fleet: Fleet) -> FindingGroup:
    """A group of one. A fleet-wide finding has no hosts unless it lists them."""
    if fleet.is_shared(root):
        return FindingGroup((root,))
    return FindingGroup((root,), hosts=fleet.hosts_of(root))


def _group_by_message(roots: Sequence[Finding]) -> list[FindingGroup]:
    """One group for the messages that the same hosts log."""
    by_hosts: dict[tuple[str, ...], list[Finding]] = defaultdict(list)
    for findings in group_by(roots, attrgetter("subject.name")).values():
        by_hosts[tuple(sorted(hosts_of(findings)))] += findings
    return [FindingGroup(tuple(findings), "message", hosts=hosts) for hosts, findings in by_hosts.items()]


def _group_by_shared_value(roots: Sequence[Finding], fleet: Fleet, is_client_check: bool) -> Grouped:
    """Group by a configured address or name that fails on several hosts and works on none. group_connections() handles known servers."""
    check = roots[0].check
    if not fleet.traits[check].configured_in:
        return [], list(roots)
    working = {finding.subject.name for finding in fleet.of_check(check) if finding.status in PASSED}
    groups = []
    for value, findings in group_by(roots, attrgetter("subject.name")).items():
        hosts = hosts_of(findings)
        is_known_server = is_client_check and findings[0].subject.peer
        if value and value not in working and len(hosts) > 1 and not is_known_server:
            groups.append(FindingGroup(tuple(findings), "datum", value, tuple(sorted(hosts))))
    return groups, without(roots, findings_of(groups))


def _group_by_object(roots: Sequence[Finding], fleet: Fleet) -> Grouped:
    """Group the roots that are about the same object on several hosts."""
    by_object = group_by(roots, lambda root: _object_name(root, fleet))
    rest = by_object.pop("", [])
    groups = []
    for name, findings in by_object.items():
        hosts = sorted_union(map(fleet.hosts_of, findings))
        if len(findings) > 1 and len(hosts) > 1:
            groups.append(FindingGroup(tuple(findings), "object", name, hosts))
        else:
            rest += findings
    return groups, rest


def _object_name(root: Finding, fleet: Fleet) -> str:
    """The name that identifies the root's object on all hosts; empty if its check has none."""
    part = fleet.traits[root.check].group_by
    return getattr(root.subject, part) if part else ""


def _group_by_host(roots: Sequence[Finding], fleet: Fleet) -> list[FindingGroup]:
    """Group each host's roots. A root without a host becomes a group of its own."""
    groups = []
    for host, findings in group_by(roots, attrgetter("subject.host")).items():
        if host and len(findings) > 1:
            groups.append(FindingGroup(tuple(findings), "host", host, (host,)))
        else:
            groups.extend(_single(root, fleet) for root in findings)
    return groups


def _merge_by_label(check: str, groups: list[FindingGroup], fleet: Fleet) -> list[FindingGroup]:
    """Merge the single-host groups that share a label value, if all checked hosts with that value fail, but not the whole fleet."""
    unmerged = {group.hosts[0]: group for group in groups if group.is_on_one_host}
    if len(unmerged) < 2:
        return groups
    merged = without(groups, unmerged.values())
    evaluated = set(fleet.evaluated_hosts(check))
    for label in label_order(fleet.labels):
        for value, hosts in sorted(hosts_by_label(evaluated, label, fleet.labels).items()):
            if not value or len(hosts) < 2:
                continue
            all_fail = hosts <= unmerged.keys()
            if all_fail and evaluated - unmerged.keys():
                parts = [unmerged.pop(host) for host in sorted(hosts)]
                merged.append(merge(parts, "group", value))
    return merged + list(unmerged.values())


def _merge_by_value(check: str, groups: list[FindingGroup], fleet: Fleet) -> list[FindingGroup]:
    """Merge the single-host groups that share the value of a setting, if no healthy host has that value."""
    merged = groups
    for name in fleet.traits[check].settings:
        healthy = _healthy_values(check, name, groups, fleet)
        if not healthy and not fleet.traits[check].circumstantial:
            continue
        unmerged = [group for group in merged if group.is_on_one_host]
        for value, parts in group_by(unmerged, partial(_common_value, name)).items():
            if value and value not in healthy and len(parts) > 1:
                merged = without(merged, parts)
                merged.append(merge(parts, "value", f"{name.rpartition('.')[2].replace('_', ' ')} {value}"))
    return merged


def _healthy_values(check: str, name: str, groups: Iterable[FindingGroup], fleet: Fleet) -> set[str]:
    """The values of the setting `name` on passing hosts, and the majority's value, which failed findings have as common_<field>."""
    values = {_value_text(finding, name) for finding in fleet.of_check(check) if finding.status in PASSED}
    holder, dot, field = name.rpartition(".")
    values.update(_value_text(finding, f"{holder}{dot}common_{field}") for finding in findings_of(groups))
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
