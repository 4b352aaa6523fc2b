# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group root findings that describe the same fault.

Only roots with the same check and status are grouped. The steps run in this order, each on the roots that are left:

  all               warnings that fail only because they are true of all subjects
  configured_value  all hosts that use one configured address or name fail with it
  object            the same object seen on several hosts (a duplicate address, one BGP peer of two gateways)
  path              only the traffic between two groups of hosts fails
  server            several clients, which reach other servers, do not reach this one
  host              one host has (nearly) all failures between host pairs, or the same failure several times
  group             exactly the hosts with the same label (rack, kernel, …) fail
  rack              likewise for a rack of several hosts, if the check knows what they share
  value             exactly the hosts with the same configured value fail
  fleet             half of the fleet or more fails in the same way, which points to something shared or to the check itself

paths.py has the steps for findings with two ends. Findings from logs skip these steps: they are grouped by their message (message).
So do broken expectations: those that one rule or setting decides are one group (decision).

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

from ..check_files.needed_values import majority_field
from ..grouping import group_by
from ..model import CONSEQUENCE, EXPECTATIONS_CHECK, LAYERS, Finding, PossibleCause
from ..texts import sentence
from .finding_index import PASSED, FindingIndex
from .groups import BY_CONFIGURED_VALUE, SEVERAL, FindingGroup, Grouped, findings_of, hosts_of, merge, sorted_union, without
from .labels import hosts_by_label, label_order
from .paths import group_connections, group_pairs, server_of

# The share of all hosts at which independent faults become unlikely.
_WIDESPREAD_SHARE = 0.5
_RACK_LABELS = ("rack", "switch")


def group_roots(roots: Sequence[Finding], index: FindingIndex, client_checks: frozenset[str]) -> list[FindingGroup]:
    """Group the root findings of a run, so that each group describes one fault.

    Args:
        roots: The findings that nothing else explains, in a fixed order.
        client_checks: The IDs of the checks in which a client reports on its connection to a server.
    """
    groups: list[FindingGroup] = []
    for same_kind in group_by(roots, partial(_kind_of_fault, index)).values():
        groups += _group_check(same_kind, index, client_checks)
    return groups


def _kind_of_fault(index: FindingIndex, root: Finding) -> Hashable:
    """Return the key that root findings must share to be grouped: the check, the status and the value of the check's `split_by` field."""
    variant = root.values.get(index.traits[root.check].split_by)
    return root.check, root.status, str(variant)


def group_by_suspects(groups: Sequence[FindingGroup], suspects_of: Callable[[FindingGroup], list[PossibleCause]]) -> list[FindingGroup]:
    """Merge the groups of root findings that a single unevaluated finding (a suspect) could explain.

    The suspect that covers the most groups is taken first, until none covers two. In a merged group, failures and lower layers come first.

    Args:
        suspects_of: Returns the suspects that could explain a group.
    """
    suspects: dict[int, Finding] = {}
    suspect_ids: dict[int, list[int]] = {}  # the id() of each suspect, by the id() of the group
    for group in groups:
        group_suspects = {id(suspect.finding): suspect.finding for suspect in suspects_of(group)}
        suspects.update(group_suspects)
        suspect_ids[id(group)] = list(group_suspects)
    remaining = list(groups)
    merged: list[FindingGroup] = []
    while True:
        counts = Counter(chain.from_iterable(suspect_ids[id(group)] for group in remaining))
        highest = max(counts.values(), default=0)
        if highest < 2:
            return remaining + merged
        candidates = [suspects[key] for key, count in counts.items() if count == highest]
        suspect = min(candidates, key=attrgetter("check", "subject"))
        explained = [group for group in remaining if id(suspect) in suspect_ids[id(group)]]
        remaining = without(remaining, explained)
        combined = merge(explained, grouped_by="suspect", in_common=f"{suspect.check} of {suspect.subject}")
        findings = sorted(combined.findings, key=lambda root: (root.status != "fail", LAYERS.index(root.layer)))
        merged.append(replace(combined, findings=tuple(findings)))


def _group_check(roots: Sequence[Finding], index: FindingIndex, client_checks: frozenset[str]) -> list[FindingGroup]:
    """Group root findings of one check and status by what they have in common.

    Each step takes the roots that it can attribute to a configured value, an object, a path or a host, and leaves the rest to the next.
    Groups on single hosts are then merged across hosts.

    Three kinds skip these steps: warnings that became failures because they apply to all subjects form one group, as do expectations,
    which `split_by` has divided by what decides them. Findings from logs are grouped by message.

    Args:
        client_checks: The IDs of the checks in which a client reports on its connection to a server.
    """
    consequence = _first_consequence(roots)
    if consequence:
        return [FindingGroup(tuple(roots), grouped_by="all", in_common=consequence, hosts=sorted_union(map(index.hosts_of, roots)))]
    if len(roots) == 1:
        return [_group_of_one(roots[0], index)]
    check = roots[0].check
    if check == EXPECTATIONS_CHECK:
        return [FindingGroup(tuple(roots), grouped_by="decision", in_common=roots[0].values["decider"])]
    if index.traits[check].from_log:
        return _group_by_message(roots)
    groups, remaining = _group_by_shared_value(roots, index, is_client_check=check in client_checks)
    objects, remaining = _group_by_object(remaining, index)
    groups += objects
    if check in client_checks and any(map(server_of, remaining)):
        connections, remaining = group_connections(remaining, index)
        groups += connections
    elif remaining and remaining[0].subject.kind == "pair":
        pairs, remaining = group_pairs(remaining, index)
        groups += pairs
    groups += _group_by_host(remaining, index)
    groups = _merge_by_label(check, groups, index)
    groups = _merge_by_value(check, groups, index)
    return _merge_fleet_wide(groups, index)


def _first_consequence(roots: Iterable[Finding]) -> str:
    """Return the first text in the findings that says what the cloud has lost, or "" if there is none.

    A finding has such a text if it is a warning that became a failure because it applies to all subjects (`fails_when_all`).
    """
    for root in roots:
        if CONSEQUENCE in root.values:
            return str(root.values[CONSEQUENCE])
    return ""


def _group_of_one(root: Finding, index: FindingIndex) -> FindingGroup:
    """Wrap one root finding in a group. A fleet-wide finding blames no particular host, so its group has none."""
    if index.is_about_host_group(root):
        return FindingGroup((root,))
    return FindingGroup((root,), hosts=index.hosts_of(root))


def _group_by_message(roots: Sequence[Finding]) -> list[FindingGroup]:
    """Group findings from logs, so that all messages logged by exactly the same set of hosts form one group."""
    by_hosts: dict[tuple[str, ...], list[Finding]] = defaultdict(list)
    for findings in group_by(roots, attrgetter("subject.name")).values():
        by_hosts[tuple(sorted(hosts_of(findings)))] += findings
    return [FindingGroup(tuple(findings), grouped_by="message", hosts=hosts) for hosts, findings in by_hosts.items()]


def _group_by_shared_value(roots: Sequence[Finding], index: FindingIndex, is_client_check: bool) -> Grouped:
    """Group the root findings about a configured address or name that fails on several hosts and works on none.

    The value is then more likely to be wrong than the hosts. This applies only to checks with the trait `configured_in`. Connections to a
    server in the inventory are left to group_connections().

    Returns:
        The new groups, and the roots that are still ungrouped.
    """
    check = roots[0].check
    if not index.traits[check].configured_in:
        return [], list(roots)
    working_values = {finding.subject.name for finding in index.of_check(check) if finding.status in PASSED}
    groups = []
    for value, findings in group_by(roots, attrgetter("subject.name")).items():
        hosts = hosts_of(findings)
        is_known_server = is_client_check and findings[0].subject.peer
        if value and value not in working_values and len(hosts) > 1 and not is_known_server:
            groups.append(FindingGroup(tuple(findings), grouped_by=BY_CONFIGURED_VALUE, in_common=value, hosts=tuple(sorted(hosts))))
    return groups, without(roots, findings_of(groups))


def _group_by_object(roots: Sequence[Finding], index: FindingIndex) -> Grouped:
    """Group the root findings about the same object, such as a BGP peer, on several hosts. Return (groups, ungrouped roots)."""
    by_object = group_by(roots, lambda root: _object_name(root, index))
    remaining = by_object.pop("", [])  # the findings that name no object
    groups = []
    for name, findings in by_object.items():
        hosts = sorted_union(map(index.hosts_of, findings))
        if len(findings) > 1 and len(hosts) > 1:
            groups.append(FindingGroup(tuple(findings), grouped_by="object", in_common=name, hosts=hosts))
        else:
            remaining += findings
    return groups, remaining


def _object_name(root: Finding, index: FindingIndex) -> str:
    """Return the subject's key or name, whichever the check's `group_by` trait selects to identify an object, or "" without the trait."""
    part = index.traits[root.check].group_by
    return getattr(root.subject, part) if part else ""


def _group_by_host(roots: Sequence[Finding], index: FindingIndex) -> list[FindingGroup]:
    """Group each host's roots. A root without a host becomes a group of its own."""
    groups = []
    for host, findings in group_by(roots, attrgetter("subject.host")).items():
        if host and len(findings) > 1:
            groups.append(FindingGroup(tuple(findings), grouped_by="host", in_common=host, hosts=(host,)))
        else:
            groups.extend(_group_of_one(root, index) for root in findings)
    return groups


def _merge_by_label(check: str, groups: list[FindingGroup], index: FindingIndex) -> list[FindingGroup]:
    """Merge single-host groups whose hosts share a label value, such as a rack or a kernel, and return all groups.

    The label only accounts for the failures if every checked host with that value fails, and they are not all of the checked hosts.
    """
    unmerged = {group.hosts[0]: group for group in groups if group.is_on_one_host}
    if len(unmerged) < 2:
        return groups
    merged = without(groups, unmerged.values())
    evaluated = set(index.evaluated_hosts(check))
    for label in label_order(index.labels):
        for value, hosts in sorted(hosts_by_label(evaluated, label, index.labels).items()):
            if not value or len(hosts) < 2:
                continue
            all_fail = hosts <= unmerged.keys()
            if all_fail and evaluated - unmerged.keys():
                parts = [unmerged.pop(host) for host in sorted(hosts)]
                is_rack = label in _RACK_LABELS and len(hosts) >= SEVERAL and index.traits[check].in_whole_rack
                merged.append(merge(parts, grouped_by="rack" if is_rack else "group", in_common=value))
    return merged + list(unmerged.values())


def _merge_by_value(check: str, groups: list[FindingGroup], index: FindingIndex) -> list[FindingGroup]:
    """Merge single-host groups that share a value of one of the check's `settings` that no healthy host has, and return all groups.

    A setting is skipped if there is no healthy value to compare with, unless the check itself reports unusual values (`circumstantial`).
    """
    merged = groups
    for name in index.traits[check].settings:
        healthy_values = _healthy_values(check, name, groups, index)
        if not healthy_values and not index.traits[check].circumstantial:
            continue
        unmerged = [group for group in merged if group.is_on_one_host]
        for value, parts in group_by(unmerged, partial(_common_value, name)).items():
            if value and value not in healthy_values and len(parts) > 1:
                merged = without(merged, parts)
                setting = name.rpartition(".")[2].replace("_", " ")
                merged.append(merge(parts, grouped_by="value", in_common=f"{setting} {value}"))
    return merged


def _healthy_values(check: str, name: str, groups: Iterable[FindingGroup], index: FindingIndex) -> set[str]:
    """Return the values of the setting `name` that are known to be good, as text.

    These are the values on passing hosts, and the majority's value, which failed findings carry in the field common_<field>.
    """
    values = {_value_text(finding, name) for finding in index.of_check(check) if finding.status in PASSED}
    values.update(_value_text(finding, majority_field(name)) for finding in findings_of(groups))
    return values - {""}


def _merge_fleet_wide(groups: list[FindingGroup], index: FindingIndex) -> list[FindingGroup]:
    """Merge all single-host groups into one if they cover several hosts and at least half of the fleet, and return all groups."""
    parts = [group for group in groups if group.is_on_one_host]
    hosts = {part.hosts[0] for part in parts}
    if not is_widespread(hosts, index):
        return groups
    share = sentence(t"{len(hosts)} of {len(index.hosts):host}")
    return [*without(groups, parts), merge(parts, grouped_by="fleet", in_common=share)]


def is_widespread(hosts: set[str], index: FindingIndex) -> bool:
    """Return whether these hosts are too many for independent faults: at least SEVERAL, and at least half of the fleet."""
    return len(hosts) >= max(SEVERAL, _WIDESPREAD_SHARE * len(index.hosts))


def _value_text(finding: Finding, name: str) -> str:
    """Return a finding's value as text that can be compared and shown: "" if it is missing, and JSON unless it is a string."""
    value = finding.values.get(name)
    if value is None:
        return ""
    if isinstance(value, str):
        return value
    return json.dumps(value, sort_keys=True, default=str)


def _common_value(name: str, group: FindingGroup) -> str:
    """Return the value of the field `name` as text if all findings of the group agree on it, and otherwise an empty string."""
    values = {_value_text(finding, name) for finding in group.findings}
    return values.pop() if len(values) == 1 else ""
