# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When an object was last written, and by whom. Beyond ZooKeeper's log, only the last write to an existing object is known."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ...model import duration
from ...network.packet import Packet
from ..model import Change, Rule, Topology
from ..simulation.conditions import FRAGMENT_POLICIES, compile_rule
from . import events, names
from .events import Event
from .names import NamedObject

# NSDB's classes that are a part of the object with the same ID.
_PARTS = {
    "Binding": "a binding",
    "ZoneMember": "a member",
    "Lease": "a DHCP entry",
    "IPAddrGroup": "the address list",
}


def last_change(topology: Topology, nodes: Iterable[str | None], problem: str = "") -> str:
    """The change to one of these objects that the log shows, or else the newest write, as a clause; empty if NSDB does not tell."""
    nodes = list(nodes)
    if logged := events.likeliest(topology, nodes, problem):
        return logged.text
    changes = [topology.last_changes[node] for node in nodes if node in topology.last_changes]
    if not changes:
        return ""
    change = min(changes, key=lambda change: change.age_s)
    what = f"the {change.kind.lower()}" if change.kind in ("Rule", "Route") else _describe(topology, change)[1]
    return _clause(topology, what, change)


def listed_in(topology: Topology, *nodes: str | None) -> tuple[str | None, ...]:
    """Return `nodes`, which listed a lost route or address, so their last write dates the loss. Empty up to 2015.06: no such lists."""
    is_nsdb_v5 = any(change.writer for change in topology.changes)  # only 5.x records writers
    return nodes if is_nsdb_v5 else ()


def behind_missing_rule(topology: Topology, chains: Sequence[str | None], packet: Packet) -> Sequence[str | None]:
    """The nodes that date the lack of a rule for the packet: deleted rules for its service, and the chains that the log does not show."""
    history = topology.history
    if history is None:
        return chains
    writes = (write for chain in chains for transaction in history.by_object.get(chain, ()) for write in transaction.writes)
    deleted = (history.rule_of(write.node) for write in writes if write.kind == "Rule" and write.new is None)
    unlogged = [chain for chain in chains if chain not in history.by_object]
    return [rule.id for rule in deleted if rule and _is_for_service(topology, rule, packet)] + unlogged


def _is_for_service(topology: Topology, rule: Rule, packet: Packet) -> bool:
    match = compile_rule(rule, rule.condition)
    if packet.fragment not in FRAGMENT_POLICIES[match.fragment_policy]:  # each rule of Neutron has a twin for later fragments
        return False
    tests = (test for test in match.tests if test.attribute in ("ether_type", "protocol", "destination_port"))
    return all(getattr(packet, test.attribute) in test.values(topology) for test in tests)


def last_write(topology: Topology, identity: str | None, noun: str) -> str:
    """Like last_change(), for a port or router that the sentence has already named."""
    if logged := events.likeliest(topology, [identity]):
        return logged.text
    change = topology.last_changes.get(identity)
    return _clause(topology, f"the {noun}", change) if change else ""


def recent(topology: Topology, within_s: int) -> list[Event]:
    """The changes within `within_s`, newest first.

    Before the log begins, there is one per owner and writer, because Neutron writes a dozen objects for one port. Of these,
    the ones through MidoNet's own API come first.
    """
    history = topology.history
    logged_s = (history.until_ms - history.since_ms) / 1000 if history else -1
    written: dict[tuple[str, str | None], Event] = {}
    for change in topology.changes:
        # A host is written again with each binding.
        if not logged_s < change.age_s <= within_s or (change.kind == "Host" and not change.created):
            continue
        owner, what = _describe(topology, change)
        written.setdefault((owner.id, change.writer), Event(owner, change.age_s, change.writer, _clause(topology, what, change)))
    logged = [event for event in events.timeline(topology) if event.age_s <= within_s]
    return logged + sorted(written.values(), key=lambda event: (event.writer != "api", event.age_s))


def _clause(topology: Topology, what: str, change: Change) -> str:
    when = f"{duration(change.age_s)} ago"
    text = f"{what} last changed {when}"
    if change.created:
        text = f"{what} was created {when}"
    elif change.written in ("reference", "either"):
        text = f"{what}, or a reference to it, last changed {when}"
    if change.writer not in events.WRITERS:
        return text
    if _may_be_connectivity_test(topology, change):
        return f"{text}, through MidoNet's API, perhaps by a connectivity test"
    bypasses_neutron = change.writer == "api" and topology.neutron.ports
    return f"{text}, {events.WRITERS[change.writer]}{' and not by Neutron' if bypasses_neutron else ''}"


def _may_be_connectivity_test(topology: Topology, change: Change) -> bool:
    """Whether the API changed a reference to an external network, which is the only trace that a test's removed port leaves."""
    is_reference_by_api = change.writer == "api" and change.written == "reference"
    return is_reference_by_api and change.id in topology.neutron.external_networks


def _describe(topology: Topology, change: Change) -> tuple[NamedObject, str]:
    """The owner of the object that was written, and a name for the object."""
    identity, kind = change.id, change.kind
    if kind in ("Chain", "RuleList"):
        return names.describe_chain(topology, identity)
    if kind == "Rule" and identity in topology.rules_by_id:
        rule = topology.rules_by_id[identity]
        owner, chain = names.describe_chain(topology, rule.chain_id)
        return owner, f"rule {rule.position} of {chain}"
    if identity in topology.routes_by_id:
        route = topology.routes_by_id[identity]
        router = names.device(topology, route.router_id)
        return router, f"the route to {names.route(route)} of {router}"
    owner = names.of_kind(topology, identity, kind)
    if kind == "Dhcp":
        return owner, f"DHCP of {owner}"
    if kind == "Port" and identity in topology.ports and identity not in topology.neutron.ports:
        device = names.device(topology, topology.ports[identity].device_id)
        return device, f"{owner} of {device}"
    name = f"{_PARTS[kind]} of {owner}" if kind in _PARTS else str(owner)
    return owner, name
