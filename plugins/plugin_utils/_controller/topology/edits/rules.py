# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out why a rule matches a packet in only one snapshot: it was added, deleted, altered or moved, or a group's members changed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from operator import attrgetter

from msgspec.structs import fields, replace

from ...network.packet import Packet
from ..explain import names
from ..model import Condition, Rule, Topology
from . import neutron
from .versions import Edit, TopologyVersions

_CONDITION_FIELDS = attrgetter(*(field.name for field in fields(Condition)))


def rule_edits(versions: TopologyVersions, rule: Rule) -> Iterator[Edit]:
    """Yield the edits that added, deleted or altered a rule of `versions.examined`.

    Any Neutron updates that explain the rule come first, followed by the change to the rule itself. Nothing is yielded if the other
    snapshot has an equivalent rule in the same chain.
    """
    if _counterpart(versions.other, rule):
        return
    prefixes = (*filter(None, (rule.condition.source, rule.condition.destination)), *(target.first_address for target in rule.nat_targets))
    for neutron_edit in neutron.updates_explaining_rule(versions, rule, prefixes):
        yield replace(neutron_edit, prefixes=prefixes, rule=rule)
    text = f"{_rule_name(versions.examined, rule)} {versions.new_or_gone_phrase}"
    for other in versions.other.rules_of(rule.chain_id).known:
        if other.id == rule.id:
            later = rule if versions.examined_is_later else other
            text = f"{_rule_name(versions.later, later)} was altered to: {names.effect(versions.later, later)}"
    yield Edit(rule.id, text, by_neutron=neutron.accounts_for_rule(versions, rule), prefixes=prefixes, rule=rule)


def member_edits(versions: TopologyVersions, rule: Rule, packet: Packet) -> Iterator[Edit]:
    """Yield the membership changes in the groups that a rule refers to.

    For an address group, only the packet's own address counts. For a port group, every port that joined or left counts.
    """
    condition = rule.condition
    if condition.source_group:
        yield from _address_edits(versions, rule, condition.source_group, packet.source)
    if condition.destination_group:
        yield from _address_edits(versions, rule, condition.destination_group, packet.destination)
    for group in filter(None, (condition.port_group, condition.in_port_group, condition.out_port_group)):
        old, new = (set(topology.port_groups.resolve(group).members.known) for topology in (versions.earlier, versions.later))
        for topology, ports, verb in ((versions.earlier, old - new, "left"), (versions.later, new - old, "joined")):
            if ports:
                listed = names.listing(names.port(topology, port) for port in sorted(ports))
                yield Edit(group, f"{listed} {verb} port group {group}", rule=rule)


def order_edits(versions: TopologyVersions, rule: Rule, rivals: Sequence[Rule]) -> Iterator[Edit]:
    """Yield an edit for each rule of the same chain that follows `rule` in `versions.examined`, but precedes it in the other snapshot.

    Args:
        rivals: The rules to consider, which matched the packet in the other snapshot.
    """
    other_rule = _counterpart(versions.other, rule)
    for rival in rivals:
        own_rival = _counterpart(versions.examined, rival)
        if other_rule is None or own_rival is None or rival.chain_id != rule.chain_id:
            continue
        if rule.position < own_rival.position and other_rule.position > rival.position:
            text = f"{_rule_name(versions.examined, rule)} now comes {'before' if versions.examined_is_later else 'after'} rule {rival.id}"
            yield Edit(rule.id, text, by_neutron=versions.was_written_by_neutron(rule.chain_id), rule=rule)


def _address_edits(versions: TopologyVersions, rule: Rule, group: str, address: str) -> Iterator[Edit]:
    """Yield an edit if an address joined or left an address group that `rule` refers to.

    The edit is attributed to Neutron if the security group's membership changed in the same way.
    """
    was_member, is_member = versions.earlier_and_later(lambda topology: address in topology.address_groups.resolve(group).members.known)
    if was_member == is_member:
        return
    in_neutron = versions.earlier_and_later(lambda topology: neutron.accounts_for_address(topology, group, address))
    name = names.group(versions.examined, group) if group in versions.examined.neutron.security_groups else f"address group {group}"
    text = f"{address} {'joined' if is_member else 'left'} {name}"
    yield Edit(group, text, by_neutron=in_neutron == (was_member, is_member), prefixes=(address,), rule=rule)


def _counterpart(topology: Topology, rule: Rule) -> Rule | None:
    """Find the rule in `topology` that has the same content and chain as a rule from another snapshot, or return None.

    UUIDs cannot be compared, because all rules of a port or firewall get new UUIDs whenever Neutron updates it.
    """
    content = _content(rule)
    return next((other for other in topology.rules_of(rule.chain_id).known if _content(other) == content), None)


def _content(rule: Rule) -> tuple[object, ...]:
    """Return the fields that determine a rule's behaviour, for comparing rules regardless of UUID and position."""
    return rule.type, rule.action, rule.jump_chain, tuple(rule.nat_targets), _CONDITION_FIELDS(rule.condition)


def _rule_name(topology: Topology, rule: Rule) -> str:
    """Return a rule's display name. The type is omitted for a security group's accept rules, because that is their normal type."""
    chain = names.chain(topology, rule.chain_id)
    if chain.kind == "security group" and rule.type == "accept":
        return f"rule {rule.id} of {chain}"
    return f"{rule.type} rule {rule.id} of {names.describe_chain(topology, rule.chain_id).phrase}"
