# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the transactions in ZooKeeper's log for an operator: what changed, when, who changed it, and the previous value."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Container, Iterable, Iterator, Sequence

from msgspec import Struct

from .....module_utils._host.connectivity.probe_resources import has_test_id
from .....module_utils._host.parsing.json_text import get_objects, get_str, get_strings
from ...grouping import group_by
from ...model import UUID
from ...texts import field_label, switch_state
from ..model import Topology
from ..model.history import History, Node, Transaction, Write
from ..sources.nodes import PERSISTENT, uuid_of
from ..sources.undo_log import TABLE_ROW_KINDS
from . import names
from .names import NamedObject

WRITERS = {
    "api": "through MidoNet's API",
    "neutron": "by Neutron",
    "containers": "by MidoNet's container service",
    "binding": "by a binding on a host (mm-ctl)",
    "health_monitor": "by a health monitor",
}
# One API request writes many nodes. The node whose kind comes first in this list describes the request best.
_MAIN_OBJECT_KINDS = (
    *("HostAlive", "FloatingIp", "NeutronRouter", "NeutronPort", "NeutronNetwork", "NeutronSubnet", "SecurityGroup", "SecurityGroupRule"),
    *("Router", "Network", "Port", "Chain", "LoadBalancer", "Pool", "BgpPeer"),
)
# For the state nodes that agents write: (wording if the node was deleted, wording if it exists).
_STATE_WORDINGS = {"HostAlive": ("left NSDB", "joined NSDB"), "PortActive": ("became inactive", "became active")}
_VERBS = {(False, True): "created", (True, True): "changed", (True, False): "deleted"}  # key: (existed before, exists after)
_OWNER_FIELDS = ("chainId", "router_id", "routerId", "network_id", "security_group_id", "next_hop_port_id")
_LABEL_FIELDS = ("name", "floating_ip_address", "subnet", "dst_subnet", "cidr", "address", "port_address", "ip_address")
_BACK_REFERENCE = re.compile(r"\w+_ids|subnets|ruleList")
_UUID_OR_NUMBER = re.compile(rf"{UUID.pattern}|\b\d[\d.]*\d\b")
_HIDDEN_FIELDS = ("at", "id", "tenant_id", "tunnel_key", "version", "security_group_id")
_GROUP_RULES = "security_group_rules"
_MAX_VALUE_LENGTH = 240
_BURST_WINDOW_MS = 30_000  # agents that are cut off at once expire within their session timeout


class Event(Struct, frozen=True):
    """A change to the topology, described for an operator.

    Attributes:
        owner: The port, network, router, group or host that the change concerns.
        age_s: The age of the change when the topology was read, in seconds.
        writer: The component that made the change, as a key of WRITERS, or None if unknown.
        text: A clause that describes the change.
        time_ms: The time in milliseconds since the epoch, or None if the event does not come from the transaction log.
        former: A clause that gives the previous value, or "" if there is none to show.
    """

    owner: NamedObject
    age_s: int
    writer: str | None
    text: str
    time_ms: int | None = None  # only from the log
    former: str = ""


def timeline(topology: Topology) -> list[Event]:
    """Return the notable events in the transaction log, newest first, or [] if the log was not read.

    Agent sessions that ended in the same way at about the same time are merged into one event.
    """
    if topology.history is None:
        return []
    describer = TransactionDescriber(topology, topology.history)
    shown = (transaction for transaction in topology.history.transactions if is_notable(transaction) and not _registers_host(transaction))
    by_ending = group_by(shown, _agent_session_ending)
    events = list(map(describer.event, by_ending.pop("", ())))  # the transactions that end no agent's session
    for endings in by_ending.values():
        events += map(describer.session_end_event, _group_into_bursts(endings))
    return sorted(events, key=lambda event: event.time_ms or 0)[::-1]


def likeliest_change(topology: Topology, uuids: Sequence[str | None], problem: str = "") -> Event | None:
    """Find the logged change to the given objects that most likely caused a problem.

    A change scores a point for each address, number or UUID that it overwrote or deleted and that the problem's text mentions. The newest
    change wins a tie. Renames and the state that agents report are ignored.

    Returns:
        The change, or None if the log has none. Also None if one of the objects is known to have been written after the log ends.
    """
    history = topology.history
    if history is None:
        return None
    last_writes_ms = (topology.write_times_s.get(uuid or "", 0) * 1000 for uuid in uuids)
    if any(written_ms > history.until_ms for written_ms in last_writes_ms):
        return None
    describer = TransactionDescriber(topology, history)
    problem_tokens = set(_UUID_OR_NUMBER.findall(problem))

    def rank(transaction: Transaction) -> tuple[int, int]:
        """Return (how many of the values that the transaction removed occur in the problem's text, its position in the log)."""
        deleted_uuids = " ".join(uuid_of(write.node) for write in transaction.writes if write.new is None)
        event = describer.event(transaction)
        former = event.former.removeprefix(f"{event.owner} ")  # a port's name contains its address, which would always match
        shared = problem_tokens.intersection(_UUID_OR_NUMBER.findall(f"{former} {deleted_uuids}"))
        return len(shared), transaction.zxid

    touching = _transactions_affecting(topology, history, uuids)
    edits = [transaction for transaction in touching if may_matter(transaction) and not _is_agent_state_change(transaction)]
    return describer.event(max(edits, key=rank)) if edits else None


def _transactions_affecting(topology: Topology, history: History[Topology], uuids: Sequence[str | None]) -> Iterator[Transaction]:
    """Yield the transactions that wrote some objects, or that put a rule among them into effect by attaching its chain."""
    for uuid in uuids:
        yield from history.by_object.get(uuid, ())
    for chain, transaction in history.attachments:
        if any(rule.id in uuids for rule in topology.rules_reached([chain])):
            yield transaction


def may_matter(transaction: Transaction) -> bool:
    """Return whether a transaction may affect traffic: it is notable, and does more than rename an object.

    Only the main write is examined, because Neutron recreates a port's rules even for a rename.
    """
    return is_notable(transaction) and not _is_cosmetic(min(transaction.writes, key=_main_write_first))


def _is_agent_state_change(transaction: Transaction) -> bool:
    """Return whether a transaction only ends a ZooKeeper session or updates the runtime state that agents report."""
    return bool(transaction.session_end) or all(
        write.kind in (*_STATE_WORDINGS, "LearnedRoute", "MemberStatus") for write in transaction.writes
    )


def _is_cosmetic(write: Write) -> bool:
    """Return whether a write changes nothing but an object's name or its Neutron status."""
    cosmetic_fields = {"name", "status"} if write.kind.startswith("Neutron") else {"name"}
    return set(_changed_fields(write)) <= cosmetic_fields


def is_notable(transaction: Transaction) -> bool:
    """Return whether a transaction is worth showing to the operator.

    Addresses that a bridge has learned are not, nor are the temporary objects of this collection's connectivity test. The end of a session
    is shown even if it also deletes nodes of that test.
    """
    # A table entry that a bridge has learned has a version number other than PERSISTENT.
    is_configured = any(write.node.get("version", PERSISTENT) == PERSISTENT for write in transaction.writes)
    if not is_configured:
        return False
    if transaction.session_end:
        return True
    return not any(has_test_id(str(write.node["at"])) for write in transaction.writes)


def _registers_host(transaction: Transaction) -> bool:
    """Return whether a transaction only creates a host. Its agent does that at its first start, which "joined NSDB" already reports."""
    return all(write.kind == "Host" and write.old is None for write in transaction.writes)


def _agent_session_ending(transaction: Transaction) -> str:
    """Return "expired" or "closed" if the transaction ends an agent's ZooKeeper session, and "" otherwise."""
    return transaction.session_end if any(write.kind == "HostAlive" for write in transaction.writes) else ""


def _group_into_bursts(endings: Sequence[Transaction]) -> list[list[Transaction]]:
    """Group session endings, given oldest first, into bursts that each span at most _BURST_WINDOW_MS."""
    bursts: list[list[Transaction]] = []
    for ending in endings:
        if not bursts or ending.time_ms - bursts[-1][0].time_ms > _BURST_WINDOW_MS:
            bursts.append([])
        bursts[-1].append(ending)
    return bursts


def _changed_fields(write: Write) -> list[str]:
    old, new = write.old or {}, write.new or {}
    return [name for name in old | new if old.get(name) != new.get(name)]


def _verb_for_former_value(write: Write) -> str:
    """Return the words between an object's name and the values that a write replaced."""
    if write.kind == "Rule":
        return "was:"
    return "was bound to" if _changes_only_binding(write) else "had"


def _changes_only_binding(write: Write) -> bool:
    return write.kind == "Port" and set(map(field_label, _changed_fields(write))) <= {"host", "interface"}


def _main_write_first(write: Write) -> tuple[bool, int, str, str]:
    """Return a sort key that is lowest for the write that best describes its transaction.

    A write that only updates back-references, such as a router's port_ids, is a side effect and sorts last.
    """
    is_only_reference = all(map(_BACK_REFERENCE.fullmatch, _changed_fields(write)))
    position = _MAIN_OBJECT_KINDS.index(write.kind) if write.kind in _MAIN_OBJECT_KINDS else len(_MAIN_OBJECT_KINDS)
    return is_only_reference, position, write.kind, str(write.node["at"])


class TransactionDescriber(Struct, frozen=True):
    """A converter from ZooKeeper transactions to events, which takes the names of objects from the topology."""

    topology: Topology
    history: History[Topology]

    def event(self, transaction: Transaction) -> Event:
        """Describe a transaction by its main write, as in "router r1 was changed at 03:12:40 UTC (before: …; after: …)"."""
        if _agent_session_ending(transaction):
            return self.session_end_event([transaction])
        write = min(transaction.writes, key=_main_write_first)
        at_time = f"at {self.history.format_time(transaction.time_ms)}"
        if write.kind in _STATE_WORDINGS:
            owner = self._owner_of_state(write)
            if_deleted, if_exists = _STATE_WORDINGS[write.kind]
            return self._build_event(transaction, owner, f"{owner} {if_exists if write.new else if_deleted} {at_time}")
        owner, subject = self._owner_and_subject(write, transaction)
        by_writer = self._writer_suffix(transaction)
        if write.old is None and write.kind in _MAIN_OBJECT_KINDS:
            return self._build_event(transaction, owner, f"{subject} was created {at_time}{by_writer}")
        old_values, new_values = self._format_difference(write)
        existed_before, exists_after = bool(write.old), bool(write.new)
        verb = _VERBS[existed_before, exists_after]
        text = f"{subject} was {verb} {at_time}{by_writer}"
        details = [f"{label}: {values}" for label, values in (("before", old_values), ("after", new_values)) if values]
        if details:
            text += f" ({'; '.join(details)})"
        former = ""
        if old_values and not _is_cosmetic(write) and not self._is_bound_as_before(write):
            former = f"{subject} {_verb_for_former_value(write)} {old_values}"
        return self._build_event(transaction, owner, text, former)

    def _is_bound_as_before(self, write: Write) -> bool:
        """Return whether a write has changed a port's binding, which is now back. Nova unbinds and binds a port at each start of its VM."""
        port = self.topology.ports.get(uuid_of(write.node)) if _changes_only_binding(write) else None
        if port is None or not port.host_id:
            return False
        values_before = list((write.old or {}).values())
        return port.host_id in values_before and port.interface in values_before

    def session_end_event(self, endings: Sequence[Transaction]) -> Event:
        """Describe the end of one or more agent sessions as a single event.

        Args:
            endings: The transactions that ended the sessions, oldest first. The sessions must all have expired, or all have been closed.
        """
        writes = (write for ending in endings for write in ending.writes if write.kind == "HostAlive")
        hosts = list(dict.fromkeys(names.of_kind(self.topology, uuid_of(write.node), "Host") for write in writes))
        subject, was = ("sessions of the agents", "were") if len(hosts) > 1 else ("session of the agent", "was")
        verb = "expired" if endings[0].session_end == "expired" else f"{was} closed"
        times = " to ".join(dict.fromkeys(self.history.format_time(ending.time_ms) for ending in (endings[0], endings[-1])))
        return self._build_event(endings[0], hosts[0], f"the {subject} on {names.listing(host.name for host in hosts)} {verb} at {times}")

    def _build_event(self, transaction: Transaction, owner: NamedObject, text: str, former: str = "") -> Event:
        """Build the Event for a transaction, with its age measured from the end of the log. `former` describes the previous value."""
        age_s = max(0, self.history.until_ms - transaction.time_ms) // 1000
        # A backtick in a tenant's name must not start a command.
        return Event(owner, age_s, transaction.writer, text.replace("`", "'"), transaction.time_ms, former.replace("`", "'"))

    def _writer_suffix(self, transaction: Transaction) -> str:
        """Return a suffix that says who made a change, such as " by Neutron", or "".

        A change through MidoNet's API or without a recorded writer is flagged as bypassing Neutron, but only if Neutron manages the cloud
        and the change is not an agent's own state.
        """
        if transaction.writer not in (None, "api"):
            return f" {WRITERS[str(transaction.writer)]}"
        if all(write.kind == "PeeringEntry" for write in transaction.writes):  # Neutron too deletes one without naming itself
            return ""
        return ", not through Neutron" if self.topology.neutron.ports and not _is_agent_state_change(transaction) else ""

    def _owner_and_subject(self, write: Write, transaction: Transaction) -> tuple[NamedObject, str]:
        """Return the object that a written node belongs to, and a phrase that names the node.

        An object that exists in the topology goes by its own name. Any other node is named after its parent if possible, as in "route
        10.0.0.0/24 of router r1". Floating IPs and Neutron ports are always named without a parent.
        """
        node, noun = write.node, names.noun_of(self.topology, write.kind)
        label = _label(node)
        is_part = _is_stored_under_owner(write)
        if not is_part and (existing := self._first_known_object(node["at"])):
            return self._chain_owner_or_self(existing), f"DHCP of {existing}" if write.kind == "Dhcp" else self._display_name(existing)
        parent = self._find_parent(write, transaction)
        named = NamedObject(noun, uuid_of(node), label or uuid_of(node)[:8])
        if parent is None or write.kind in ("FloatingIp", "NeutronPort"):
            return named, str(named)
        node_name = f"one {noun}" if is_part and not label else str(named)
        return self._chain_owner_or_self(parent), f"{node_name} of {self._display_name(parent)}"

    def _owner_of_state(self, write: Write) -> NamedObject:
        """Return the host of a HostAlive node, or the port of a PortActive node.

        node["at"] lists the IDs in the node's ZooKeeper path. In 5.x, the path starts with the writing host, so the object comes last.
        """
        uuid = write.node["at"][0 if self.topology.origin.is_legacy_nsdb else -1]
        return names.of_kind(self.topology, str(uuid), "Host" if write.kind == "HostAlive" else "Port")

    def _find_parent(self, write: Write, transaction: Transaction) -> NamedObject | None:
        """Find the object that a written node is part of, or return None.

        The candidates are, in order: the UUIDs in the node's path, those in its owner fields, and the objects that list it in a field that
        the same transaction changed. A route stored under a port is attributed to the port's router.
        """
        node = write.node
        listed_by = (uuid_of(other.node) for other in transaction.writes if _changes_list_with(other, uuid_of(node)))
        parent = self._first_known_object([*reversed(node["at"]), *map(node.get, _OWNER_FIELDS), *listed_by])
        if parent and parent.id in self.topology.ports and write.kind.endswith("Route"):
            return names.device(self.topology, self.topology.ports[parent.id].device_id)
        return parent

    def _chain_owner_or_self(self, named: NamedObject) -> NamedObject:
        """Return the port, router or security group that a chain was created for. Any other object is returned unchanged."""
        return names.describe_chain(self.topology, named.id).owner if named.kind == "chain" else named

    def _display_name(self, named: NamedObject) -> str:
        """Return a phrase that names an object. A chain is named by its purpose, as in "the egress filter of port web1"."""
        return names.describe_chain(self.topology, named.id).phrase if named.kind == "chain" else str(named)

    def _first_known_object(self, uuids: Iterable[object]) -> NamedObject | None:
        """Look up each candidate UUID in the topology, and return the first object found, or None."""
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
        for uuid in map(str, uuids):
            for kind, catalog in catalogs.items():
                if uuid in catalog:
                    return names.of_kind(topology, uuid, kind)
        return None

    def _format_difference(self, write: Write) -> list[str]:
        """Format the values that a write changed, as [text before, text after]. Either text may be empty.

        A rule is shown in full. Back-references such as port_ids are shown only if nothing else changed.
        """
        if write.kind == "Rule":
            return [self._format_rule(write.old), self._format_rule(write.new)]
        fields = _changed_fields(write)
        fields = [name for name in fields if not _BACK_REFERENCE.fullmatch(name)] or fields
        old = write.old or {}
        new = write.new or {}
        removed = {name: _without_common_elements(old.get(name), new.get(name)) for name in fields}
        added = {name: _without_common_elements(new.get(name), old.get(name)) for name in fields}
        return [textwrap.shorten(self._format_value(values), _MAX_VALUE_LENGTH, placeholder=" …") for values in (removed, added)]

    def _format_rule(self, node: Node | None) -> str:
        """Describe the rule stored in an NSDB node, or return "" if the node is missing or malformed."""
        rule = self.history.decode_rule(node) if node else None
        if rule is None:
            return ""
        target = f" to {names.describe_chain(self.topology, rule.jump_chain).phrase}" if rule.jump_chain else ""
        return names.effect(self.topology, rule) + target

    def _format_value(self, value: object, field: str = "") -> str:
        """Format a JSON value from NSDB as text, with words for the names of fields, and objects' names for known UUIDs."""
        if isinstance(value, dict):
            texts = {name: self._format_value(value[name], name) for name in value if name not in _HIDDEN_FIELDS}
            return ", ".join(text if name == _GROUP_RULES else f"{field_label(name)} {text}" for name, text in texts.items() if text)
        if field == _GROUP_RULES:
            return names.listing(map(self._format_group_rule, get_objects({field: value}, field)))
        if isinstance(value, list):
            return names.listing(
                f"with {self._format_value(element)}" if isinstance(element, dict) else self._format_value(element) for element in value
            )
        if isinstance(value, bool):
            return switch_state(field, value)
        known = self._first_known_object([value])
        if known:
            return names.chain(self.topology, known.id).name if known.kind == "chain" else known.name
        return "" if value is None else str(value)

    def _format_group_rule(self, rule: Node) -> str:
        """Describe a rule in MidoNet's copy of a security group, as in "an ingress rule for tcp/80 from 10.0.0.0/8"."""
        direction, protocol = (str(rule.get(name) or "").lower() for name in ("direction", "protocol"))
        bounds = [str(rule[name]) for name in ("port_range_min", "port_range_max") if rule.get(name) is not None]
        ports = "/".join(bounds) if "icmp" in protocol else "-".join(dict.fromkeys(bounds))
        service = "/".join(filter(None, (protocol or "anything", ports)))
        version = " over IPv6" if str(rule.get("ethertype")).lower() == "ipv6" else ""
        group = rule.get("remote_group_id")
        remote = f"members of {names.group(self.topology, str(group)).name}" if group else rule.get("remote_ip_prefix")
        far_end = f" {'to' if direction == 'egress' else 'from'} {remote}" if remote else ""
        return f"an {direction or 'undirected'} rule for {service}{version}{far_end}"


def _label(node: Node) -> str:
    """Return a name or address for an NSDB node, taken from its fields, its fixed IPs or its path, or "" if there is none."""
    in_fields = (get_str(part, name) for part in (node, *get_objects(node, "fixed_ips")) for name in _LABEL_FIELDS)
    in_path = (step for step in map(str, node["at"]) if "." in step)  # IPv4 addresses in the ZooKeeper path
    return next(filter(None, (*in_fields, *in_path)), "")


def _is_stored_under_owner(write: Write) -> bool:
    """Return whether the written node is stored under another object and has no UUID of its own, like a table entry."""
    return len(write.node["at"]) > 1 or write.kind in TABLE_ROW_KINDS


def _changes_list_with(write: Write, uuid: str) -> bool:
    """Return whether a write changes a list field that contains `uuid` before or after the change."""
    return any(uuid in get_strings(node or {}, name) for name in _changed_fields(write) for node in (write.old, write.new))


def _without_common_elements(value: object, other: object) -> object:
    """Remove from the list `value` the elements that the list `other` also has, so that only the difference is shown.

    `value` is returned unchanged if the lists differ only in order, or if either argument is not a list.
    """
    if not isinstance(value, list) or not isinstance(other, list):
        return value
    others = set(map(str, other))
    return value if others == set(map(str, value)) else [element for element in value if str(element) not in others]
