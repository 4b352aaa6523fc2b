# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe when objects were last written, and by whom.

For the time before ZooKeeper's transaction log begins, only the last write to each existing object is known.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ...model import duration
from ...network.packet import Packet
from ..model import Change, Rule, Topology
from ..simulation.conditions import FRAGMENT_POLICIES, compile_rule
from . import events, names, security_groups
from .events import Event
from .names import NamedObject

# Display names for the NSDB classes that are part of another object, and share that object's ID.
_PART_NAMES_BY_KIND = {
    "Binding": "a binding",
    "ZoneMember": "a member",
    "Lease": "a DHCP entry",
    "IPAddrGroup": "the address list",
}


def last_change(topology: Topology, nodes: Iterable[str | None], problem: str = "") -> str:
    """Describe the change that most likely caused a problem, as a clause, or return "" if NSDB has no record of one.

    A transaction from ZooKeeper's log is preferred. Otherwise the newest write to any of the objects is described.

    Args:
        nodes: The UUIDs of the objects involved.
        problem: The text of the problem, which helps to choose among transactions.
    """
    nodes = list(nodes)
    if logged := events.likeliest_change(topology, nodes, problem):
        return logged.text
    changes = [topology.last_changes[node] for node in nodes if node in topology.last_changes]
    if not changes:
        return ""
    change = min(changes, key=lambda change: change.age_s)
    if change.kind in ("Rule", "Route"):
        object_name = f"the {change.kind.lower()}"
    else:
        _owner, object_name = _owner_and_name(topology, change)
    return _describe_write(topology, object_name, change)


def nodes_dating_loss(topology: Topology, *nodes: str | None) -> tuple[str | None, ...]:
    """Return the given UUIDs if the last write to these objects can show when a route or address was deleted, otherwise ().

    In MidoNet 5.x, a port lists its routes and a group its addresses, so a deletion rewrites that object. Up to 2015.06 there are no such
    lists.

    Args:
        *nodes: The UUIDs of the ports or groups that the lost route or address belonged to.
    """
    is_nsdb_v5 = any(change.writer for change in topology.changes)  # only 5.x records writers
    return nodes if is_nsdb_v5 else ()


def nodes_dating_missing_rule(topology: Topology, chains: Sequence[str | None], packet: Packet) -> Sequence[str | None]:
    """Return the UUIDs of the objects whose last change may explain why no rule in `chains` allows a packet.

    These are the deleted rules in ZooKeeper's log that covered the packet's service, and the chains that the log does not mention.
    """
    history = topology.history
    if history is None:
        return chains
    unlogged = [chain for chain in chains if chain not in history.by_object]
    return [rule.id for rule in _deleted_rules(topology, chains) if _is_for_service(topology, rule, packet)] + unlogged


def nodes_dating_lost_group(topology: Topology, port_filter: str, direction: str, packet: Packet) -> Iterator[str]:
    """Yield the UUIDs of a port filter's deleted jumps to security groups that the port has left, and that would admit a packet."""
    still_reached = topology.reachable_chains([port_filter])
    for jump in _deleted_rules(topology, [port_filter]):
        _role, group = topology.chain_owner(jump.jump_chain)
        rules = (rule for rule in security_groups.rules_of(topology, group) if rule.direction == direction)
        if jump.jump_chain not in still_reached and any(security_groups.admits(topology, rule, packet) for rule in rules):
            yield jump.id


def _deleted_rules(topology: Topology, chains: Sequence[str | None]) -> Iterator[Rule]:
    """Yield the rules that the logged changes to some chains have deleted."""
    if history := topology.history:
        writes = (write for chain in chains for transaction in history.by_object.get(chain, ()) for write in transaction.writes)
        yield from filter(None, (history.decode_rule(write.node) for write in writes if write.kind == "Rule" and write.new is None))


def nodes_dating_lost_floating_ip(topology: Topology, port_id: str) -> list[str]:
    """Return the UUIDs of the floating IPs that ZooKeeper's log shows to have led to a port before."""
    transactions = topology.history.by_object.get(port_id, ()) if topology.history else ()
    writes = (write for transaction in transactions for write in transaction.writes if write.kind == "FloatingIp")
    return [write.node["at"][0] for write in writes if port_id in str(write.old)]


def _is_for_service(topology: Topology, rule: Rule, packet: Packet) -> bool:
    """Return whether a rule matches a packet's fragment type, EtherType, protocol and destination port, regardless of addresses."""
    match = compile_rule(rule, rule.condition)
    if packet.fragment not in FRAGMENT_POLICIES[match.fragment_policy]:  # Neutron's rules have companions for non-first fragments
        return False
    tests = (test for test in match.tests if test.attribute in ("ether_type", "protocol", "destination_port"))
    return all(getattr(packet, test.attribute) in test.values(topology) for test in tests)


def last_write(topology: Topology, uuid: str | None, noun: str) -> str:
    """Describe the last change to a port or router that the message has already named, or return "" if it is unknown.

    Args:
        noun: The word that refers to the object, such as "port" in "the port last changed ...".
    """
    if logged := events.likeliest_change(topology, [uuid]):
        return logged.text
    change = topology.last_changes.get(uuid)
    return _describe_write(topology, f"the {noun}", change) if change else ""


def recent(topology: Topology, within_s: int) -> list[Event]:
    """Return the topology changes of the last `within_s` seconds.

    Events from ZooKeeper's log come first, newest first. Older changes follow, known only from each object's last write. They are reduced
    to one per owner and writer, because Neutron writes a dozen objects for one port, and changes through MidoNet's own API are listed
    before the others.
    """
    history = topology.history
    log_span_s = (history.until_ms - history.since_ms) / 1000 if history else -1  # -1: even a change of age 0 is not in the log
    older_events: dict[tuple[str, str | None], Event] = {}
    for change in topology.changes:
        if not log_span_s < change.age_s <= within_s:
            continue
        if change.kind == "Host" and not change.created:  # every binding rewrites its host
            continue
        owner, object_name = _owner_and_name(topology, change)
        older_events.setdefault(
            (owner.id, change.writer), Event(owner, change.age_s, change.writer, _describe_write(topology, object_name, change))
        )
    logged = [event for event in events.timeline(topology) if event.age_s <= within_s]
    return logged + sorted(older_events.values(), key=lambda event: (event.writer != "api", event.age_s))


def _describe_write(topology: Topology, object_name: str, change: Change) -> str:
    """Describe when an object was created or last changed, and by whom if that is known, in a clause that starts with its name."""
    when = f"{duration(change.age_s)} ago"
    text = f"{object_name} last changed {when}"
    if change.created:
        text = f"{object_name} was created {when}"
    elif change.written in ("reference", "either") and (group := _group_of_chain(topology, change)):
        text = f"{group} was changed {duration(change.age_s)} before this run"  # in its rules or in its members
    elif change.written in ("reference", "either"):
        text = f"{object_name} or a related object changed {when}"
    if change.writer not in events.WRITERS:
        return text
    if _may_be_connectivity_test(topology, change):
        return f"{text}, through MidoNet's API, perhaps by a connectivity test"
    bypasses_neutron = change.writer == "api" and topology.neutron.ports
    return f"{text}, {events.WRITERS[change.writer]}{' and not by Neutron' if bypasses_neutron else ''}"


def _group_of_chain(topology: Topology, change: Change) -> NamedObject | None:
    """Return the security group whose chain a change has written, if it is such a change."""
    role, owner = topology.chain_owner(change.id) if change.kind == "Chain" else ("", "")
    return names.group(topology, owner) if role.startswith("OS_SG_") else None


def _may_be_connectivity_test(topology: Topology, change: Change) -> bool:
    """Return whether a write may come from our own connectivity test.

    Once the test has removed its port, its only trace is a reference on an external network that was changed through MidoNet's API.
    """
    is_reference_by_api = change.writer == "api" and change.written == "reference"
    return is_reference_by_api and change.id in topology.neutron.external_networks


def _owner_and_name(topology: Topology, change: Change) -> tuple[NamedObject, str]:
    """Return (owner, display name) for the NSDB object that a change wrote.

    The owner is the object that an operator would recognise, such as the router for a route, or the security group for a rule.
    """
    uuid, kind = change.id, change.kind
    if kind in ("Chain", "RuleList"):
        chain = names.describe_chain(topology, uuid)
        return chain.owner, chain.phrase
    if kind == "Rule" and uuid in topology.rules_by_id:
        rule = topology.rules_by_id[uuid]
        chain = names.describe_chain(topology, rule.chain_id)
        return chain.owner, f"rule {rule.position} of {chain.phrase}"
    if uuid in topology.routes_by_id:
        route = topology.routes_by_id[uuid]
        router = names.device(topology, route.router_id)
        return router, f"the route to {names.route(route)} of {router}"
    owner = names.of_kind(topology, uuid, kind)
    if kind == "Dhcp":
        return owner, f"DHCP of {owner}"
    if kind == "Port" and uuid in topology.ports and uuid not in topology.neutron.ports:
        device = names.device(topology, topology.ports[uuid].device_id)
        return device, f"{owner} of {device}"
    name = f"{_PART_NAMES_BY_KIND[kind]} of {owner}" if kind in _PART_NAMES_BY_KIND else str(owner)
    return owner, name
