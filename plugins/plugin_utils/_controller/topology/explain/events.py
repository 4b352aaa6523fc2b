# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The transactions of ZooKeeper's log in the operator's words: what was changed, when, by whom, and what it was before."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Container, Iterable, Sequence

from msgspec import Struct

from .....module_utils._host.connectivity.probe_resources import has_test_id
from .....module_utils._host.parsing.json_text import get_objects, get_str, get_strings
from .....module_utils._host.topology.nsdb_nodes import Node
from ...model import UUID
from ..model import Topology, group_by
from ..model.history import History, Transaction, Write
from ..sources.nodes import PERSISTENT, uuid_of
from ..sources.undo_log import ROWS
from . import names
from .names import NamedObject

WRITERS = {
    "api": "through MidoNet's API",
    "neutron": "by Neutron",
    "containers": "by MidoNet's container service",
    "binding": "by a binding on a host (mm-ctl)",
    "health_monitor": "by a health monitor",
}
# One request writes many nodes. The first of these kinds among them says best what was asked for.
_LEADING_KINDS = (
    *("HostAlive", "FloatingIp", "NeutronRouter", "NeutronPort", "NeutronNetwork", "NeutronSubnet", "SecurityGroup", "SecurityGroupRule"),
    *("Router", "Network", "Port", "Chain", "LoadBalancer", "Pool", "BgpPeer"),
)
# What it means that an agent's node is missing, and that it exists.
_STATES = {"HostAlive": ("left NSDB", "joined NSDB"), "PortActive": ("became inactive", "became active")}
_VERBS = {(False, True): "created", (True, True): "changed", (True, False): "deleted"}  # by whether it exists before and after
_OWNERS = ("chainId", "router_id", "routerId", "network_id", "security_group_id", "next_hop_port_id")
_LABELS = ("name", "floating_ip_address", "subnet", "dst_subnet", "cidr", "address", "port_address", "ip_address")
_BACK_REFERENCE = re.compile(r"\w+_ids|subnets|ruleList")
_MARK = re.compile(rf"{UUID.pattern}|\b\d[\d.]*\d\b")
_UNSHOWN = ("at", "id", "tenant_id", "tunnel_key", "version", "security_group_id")
_MAX_VALUE_LENGTH = 240
_TOGETHER_MS = 30_000  # agents that are cut off at once expire within their session timeout


class Event(Struct, frozen=True):
    """A change. owner: the port, network, router, group or host that it is about. text: a clause, as is former, if there was a value."""

    owner: NamedObject
    age_s: int
    writer: str | None
    text: str
    time_ms: int | None = None  # only from the log
    former: str = ""


def timeline(topology: Topology) -> list[Event]:
    """All that the log shows, newest first. Agents' sessions that ended together are one event."""
    if topology.history is None:
        return []
    describer = TransactionDescriber(topology, topology.history)
    by_ending = group_by(filter(is_notable, topology.history.transactions), _agents_ending)
    found = list(map(describer.event, by_ending.pop("", ())))
    found += (describer.sessions(burst) for endings in by_ending.values() for burst in _bursts(endings))
    return sorted(found, key=lambda event: event.time_ms or 0)[::-1]


def likeliest(topology: Topology, uuids: Sequence[str | None], problem: str = "") -> Event | None:
    """The logged change to these objects that shares most addresses, numbers and UUIDs with the problem's text; of equals, the last.

    None also if a second look has seen a write that is newer than the log.
    """
    history = topology.history
    if history is None or any(topology.versions.get(uuid or "", 0) * 1000 > history.until_ms for uuid in uuids):
        return None
    describer = TransactionDescriber(topology, history)
    marks = set(_MARK.findall(problem))

    def rank(transaction: Transaction) -> tuple[int, int]:
        written = " ".join(uuid_of(write.node) for write in transaction.writes if write.new is None)
        event = describer.event(transaction)
        former = event.former.removeprefix(f"{event.owner} ")  # a port's name has its address, whatever was changed
        shared = marks.intersection(_MARK.findall(f"{former} {written}"))
        return len(shared), transaction.zxid

    touching = (transaction for uuid in uuids for transaction in history.by_object.get(uuid, ()))
    edits = [transaction for transaction in touching if may_matter(transaction) and not _is_agents(transaction)]
    return describer.event(max(edits, key=rank)) if edits else None


def may_matter(transaction: Transaction) -> bool:
    """Whether it is notable, and does more than rename something. Even for that, Neutron makes a port's rules anew."""
    return is_notable(transaction) and not _is_cosmetic(min(transaction.writes, key=_rank))


def _is_agents(transaction: Transaction) -> bool:
    """Whether it only changes the state that agents report."""
    return bool(transaction.ending) or all(write.kind in (*_STATES, "LearnedRoute", "MemberStatus") for write in transaction.writes)


def _is_cosmetic(write: Write) -> bool:
    return set(_changed_fields(write)) <= ({"name", "status"} if write.kind.startswith("Neutron") else {"name"})


def is_notable(transaction: Transaction) -> bool:
    """Whether it is more than an address that a bridge has learned, and no part of our own connectivity test."""
    is_configured = any(write.node.get("version", PERSISTENT) == PERSISTENT for write in transaction.writes)
    return is_configured and not any(has_test_id(str(write.node["at"])) for write in transaction.writes if not transaction.ending)


def _agents_ending(transaction: Transaction) -> str:
    return transaction.ending if any(write.kind == "HostAlive" for write in transaction.writes) else ""


def _bursts(endings: Sequence[Transaction]) -> list[list[Transaction]]:
    bursts: list[list[Transaction]] = []
    for ending in endings:
        if not bursts or ending.time_ms - bursts[-1][0].time_ms > _TOGETHER_MS:
            bursts.append([])
        bursts[-1].append(ending)
    return bursts


def _changed_fields(write: Write) -> list[str]:
    old, new = write.old or {}, write.new or {}
    return [name for name in old | new if old.get(name) != new.get(name)]


def _rank(write: Write) -> tuple[bool, int, str, str]:
    is_only_reference = all(map(_BACK_REFERENCE.fullmatch, _changed_fields(write)))
    position = _LEADING_KINDS.index(write.kind) if write.kind in _LEADING_KINDS else len(_LEADING_KINDS)
    return is_only_reference, position, write.kind, str(write.node["at"])


class TransactionDescriber(Struct, frozen=True):
    """Describes transactions with the names that objects have in this topology."""

    topology: Topology
    history: History[Topology]

    def event(self, transaction: Transaction) -> Event:
        """A transaction, by its leading write."""
        if _agents_ending(transaction):
            return self.sessions([transaction])
        write = min(transaction.writes, key=_rank)
        at = f"at {self.history.clock(transaction.time_ms)}"
        if write.kind in _STATES:
            owner = self._owner_of_state(write)
            return self._event(transaction, owner, f"{owner} {_STATES[write.kind][bool(write.new)]} {at}")
        owner, subject = self._subject(write, transaction)
        by = self._by(transaction)
        if write.old is None and write.kind in _LEADING_KINDS:
            return self._event(transaction, owner, f"{subject} was created {at}{by}")
        lost, gained = self._difference(write)
        details = "; ".join(filter(None, (lost and f"before: {lost}", gained and f"after: {gained}")))
        text = f"{subject} was {_VERBS[bool(write.old), bool(write.new)]} {at}{by}" + (details and f" ({details})")
        former = f"{subject} {'was:' if write.kind == 'Rule' else 'had'} {lost}"
        return self._event(transaction, owner, text, former if lost and not _is_cosmetic(write) else "")

    def sessions(self, endings: Sequence[Transaction]) -> Event:
        """Agents' sessions that ended in the same way."""
        writes = (write for ending in endings for write in ending.writes if write.kind == "HostAlive")
        hosts = list(dict.fromkeys(names.of_kind(self.topology, uuid_of(write.node), "Host") for write in writes))
        subject, was = ("sessions of the agents", "were") if hosts[1:] else ("session of the agent", "was")
        verb = "expired" if endings[0].ending == "expired" else f"{was} closed"
        times = " to ".join(dict.fromkeys(self.history.clock(ending.time_ms) for ending in (endings[0], endings[-1])))
        return self._event(endings[0], hosts[0], f"the {subject} on {names.listing(host.name for host in hosts)} {verb} at {times}")

    def _event(self, transaction: Transaction, owner: NamedObject, text: str, former: str = "") -> Event:
        age_s = max(0, self.history.until_ms - transaction.time_ms) // 1000
        # A backtick in a tenant's name must not start a command.
        return Event(owner, age_s, transaction.writer, text.replace("`", "'"), transaction.time_ms, former.replace("`", "'"))

    def _by(self, transaction: Transaction) -> str:
        if transaction.writer not in (None, "api"):
            return f" {WRITERS[str(transaction.writer)]}"
        return ", not through Neutron" if self.topology.neutron.ports and not _is_agents(transaction) else ""

    def _subject(self, write: Write, transaction: Transaction) -> tuple[NamedObject, str]:
        """The owner of a node, and a name for the node."""
        node, noun = write.node, names.noun_of(write.kind)
        label = _label(node)
        is_part = _is_below_its_owner(write)
        if not is_part and (itself := self._first_known(node["at"])):
            return self._owner(itself), f"DHCP of {itself}" if write.kind == "Dhcp" else self._name(itself)
        holder = self._holder(write, transaction)
        named = NamedObject(noun, uuid_of(node), label or uuid_of(node)[:8])
        if holder is None or write.kind in ("FloatingIp", "NeutronPort"):
            return named, str(named)
        return self._owner(holder), f"{named if label or not is_part else f'one {noun}'} of {self._name(holder)}"

    def _owner_of_state(self, write: Write) -> NamedObject:
        """In 5.x, the path names the writing host first."""
        uuid = write.node["at"][0 if self.topology.origin.is_legacy_nsdb else -1]
        return names.of_kind(self.topology, str(uuid), "Host" if write.kind == "HostAlive" else "Port")

    def _holder(self, write: Write, transaction: Transaction) -> NamedObject | None:
        """The object that a node lies below, refers to, or is listed by. A port's routes are its router's."""
        node = write.node
        listing = (uuid_of(other.node) for other in transaction.writes if _lists(other, uuid_of(node)))
        holder = self._first_known([*reversed(node["at"]), *map(node.get, _OWNERS), *listing])
        if holder and holder.id in self.topology.ports and write.kind.endswith("Route"):
            return names.device(self.topology, self.topology.ports[holder.id].device_id)
        return holder

    def _owner(self, named: NamedObject) -> NamedObject:
        return names.describe_chain(self.topology, named.id)[0] if named.kind == "chain" else named

    def _name(self, named: NamedObject) -> str:
        return names.describe_chain(self.topology, named.id)[1] if named.kind == "chain" else str(named)

    def _first_known(self, uuids: Iterable[object]) -> NamedObject | None:
        """The first of these that is the UUID of a named object."""
        topology = self.topology
        catalogs: dict[str, Container[str]] = {
            "Port": topology.ports,
            "Router": topology.routers,
            "Network": topology.bridges,
            "Chain": topology.chains,
            "IPAddrGroup": topology.address_groups,
            "Dhcp": topology.neutron.subnets,
            "Host": topology.hosts,
            "TunnelZone": topology.zones,
        }
        return next((names.of_kind(topology, uuid, kind) for uuid in map(str, uuids) for kind in catalogs if uuid in catalogs[kind]), None)

    def _difference(self, write: Write) -> list[str]:
        """What only the old node has, and what only the new one has."""
        if write.kind == "Rule":
            return [self._rule(write.old), self._rule(write.new)]
        fields = _changed_fields(write)
        fields = [name for name in fields if not _BACK_REFERENCE.fullmatch(name)] or fields
        sides = ((write.old or {}, write.new or {}), (write.new or {}, write.old or {}))
        values = ({name: _without(own.get(name), other.get(name)) for name in fields} for own, other in sides)
        return [textwrap.shorten(self._words(value), _MAX_VALUE_LENGTH, placeholder=" …") for value in values]

    def _rule(self, node: Node | None) -> str:
        rule = self.history.rule_of(node) if node else None
        if rule is None:
            return ""
        target = f" to {names.describe_chain(self.topology, rule.jump_chain)[1]}" if rule.jump_chain else ""
        return names.effect(self.topology, rule) + target

    def _words(self, value: object) -> str:
        """A value under NSDB's own names for its fields, and with the names of the objects that it refers to."""
        if isinstance(value, dict):
            return ", ".join(f"{name} {words}" for name in value if name not in _UNSHOWN and (words := self._words(value[name])))
        if isinstance(value, list):
            return names.listing(f"[{self._words(element)}]" if isinstance(element, dict) else self._words(element) for element in value)
        if isinstance(value, bool):
            return str(value).lower()
        known = self._first_known([value])
        if known:
            return names.chain(self.topology, known.id).name if known.kind == "chain" else known.name
        return "" if value is None else str(value)


def _label(node: Node) -> str:
    """A node's own name or address; empty if it has neither."""
    in_fields = (get_str(part, name) for part in (node, *get_objects(node, "fixed_ips")) for name in _LABELS)
    in_path = (step for step in map(str, node["at"]) if "." in step)
    return next(filter(None, (*in_fields, *in_path)), "")


def _is_below_its_owner(write: Write) -> bool:
    """Whether a node has no UUID of its own."""
    return len(write.node["at"]) > 1 or write.kind in ROWS


def _lists(write: Write, uuid: str) -> bool:
    """Whether a node has begun or ceased to list an object."""
    return any(uuid in get_strings(node or {}, name) for name in _changed_fields(write) for node in (write.old, write.new))


def _without(own: object, other: object) -> object:
    """Of a list, the elements that the other lacks, unless only their order differs. Any other value stays."""
    if not isinstance(own, list) or not isinstance(other, list):
        return own
    others = set(map(str, other))
    return own if others == set(map(str, own)) else [element for element in own if str(element) not in others]
