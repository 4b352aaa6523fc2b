# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class and helpers for decoding both layouts of NSDB.

A node is a dict with the fields of one ZooKeeper node. Its key "at" lists the variable parts of its path, such as [UUID]. A node's kind is
its class in NSDB, such as "Port".
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, ClassVar

from msgspec import Struct

from ...grouping import group_by
from ..model import ArpEntry, BrokenObject, Chain, MacEntry, PartialCatalog, PartialListing, RouterArpEntry, Rule, Topology
from ..model.fields import Dialect
from ..model.history import Node
from ..model.kinds import KindCatalog
from .decoding import Malformed, decode, is_test_object, list_in, require_type
from .neutron import decode_neutron_copy
from .nsdb_nodes import Tree
from .rules import RuleDecoder

NEUTRON_KINDS = "NeutronNetwork NeutronSubnet NeutronRouter NeutronPort FloatingIp SecurityGroup"
PERSISTENT = 2**31 - 1  # the version of a table entry that was configured rather than learned
_UNANSWERED = "00:00:00:00:00:00"  # what the reader prints for an ARP request that has had no reply
_UNKNOWN_OWNER = ""  # the key that group_by() uses in place of None

Tables = dict[str, list[Node]]  # the entries of the tables that were found, by the UUID of their bridge or router


def uuid_of(node: Node) -> str:
    """Return the first UUID in a ZooKeeper node's path, which identifies its object or, for a child node, the parent object."""
    uuid: str = node["at"][0]
    return uuid


def path_part(node: Node, index: int) -> str:
    """Return a variable part of a ZooKeeper node's path, such as a UUID or an address.

    Raises:
        Malformed: The part is missing or is not a string.
    """
    return require_type(str, node["at"][index] if index < len(node["at"]) else None)


class LaterTopology(Struct, frozen=True):
    """The topology from which an earlier one is rebuilt, and the UUIDs of the objects that were written in between."""

    topology: Topology
    written_ids: frozenset[str]

    def unchanged_rules(self, chain_id: str, rule_ids: list[str]) -> list[Rule] | None:
        """Return a chain's decoded rules, or None if the chain or one of these rules was written, or cannot be decoded."""
        chain = self.topology.chains.get(chain_id)
        if chain is None or not self.written_ids.isdisjoint((chain_id, *rule_ids)):
            return None
        return chain.rules.known if chain.rules.is_whole else None


class NodeSource:
    """A loader that fills a topology from a ZooKeeper snapshot. Malformed nodes are skipped and recorded in `topology.broken`."""

    dialect: Dialect
    # The kinds of node that a list of the topology is made from, so that it can be read alone. Any other list needs all kinds.
    kinds_by_list: ClassVar[Mapping[str, str]]

    def __init__(self, tree: Tree, topology: Topology, later: LaterTopology | None = None) -> None:
        """Prepare to fill a topology. If the snapshot was rewound from a `later` one, they share the rules of unchanged chains."""
        self.tree = tree
        self.topology = topology
        self._later = later
        self.rule_decoder = RuleDecoder(self.dialect)
        self._by_uuid: dict[str, dict[str, Node]] = {}

    # Access to the snapshot

    def nodes(self, kind: str) -> list[Node]:
        """Return the snapshot's nodes of one kind, such as "Port". The list is empty if none were read."""
        return self.tree.nodes.get(kind, [])

    def nodes_by_uuid(self, kind: str) -> dict[str, Node]:
        """Return the snapshot's nodes of one kind, such as "Port", indexed by UUID."""
        if kind not in self._by_uuid:
            self._by_uuid[kind] = {uuid_of(node): node for node in self.nodes(kind)}
        return self._by_uuid[kind]

    def received_all(self, *kinds: str) -> bool:
        """Return whether the snapshot has as many nodes of each of these kinds as its header announces, so that none were cut off."""
        return all(kind in self.tree.node_counts and len(self.nodes(kind)) >= self.tree.node_counts[kind] for kind in kinds)

    def requested_all(self, kind: str) -> bool:
        """Return whether every node of this kind was requested. A partial snapshot requests only some kinds in full."""
        return self.tree.partial_scope is None or kind in self.tree.partial_scope.complete_kinds

    def is_absent(self, kind: str, uuid: str) -> bool:
        """Return whether a node that is missing from the snapshot is known not to exist in ZooKeeper.

        The node must have been requested, no nodes of its kind may have been cut off, and it must not have changed during the read.
        """
        was_looked_for = self.requested_all(kind) or (self.tree.partial_scope is not None and uuid in self.tree.partial_scope.absent_ids)
        return was_looked_for and self.received_all(kind) and uuid not in self.topology.changing

    # Decoding

    def decode_node[T](self, model_class: Callable[..., T], node: Node, **extra_fields: Any) -> T:
        """Decode a node into `model_class`, taking its `id` from the node's path and also setting `extra_fields`.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        return decode(model_class, self.dialect, node, id=uuid_of(node), **extra_fields)

    def decode_neutron_node[T](self, model_class: Callable[..., T], node: Node) -> T:
        """Decode a node that holds MidoNet's copy of a Neutron object, taking its `id` from the node's path.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        return decode_neutron_copy(model_class, self.dialect, {**node, "id": uuid_of(node)})

    def try_decode[T](self, kind: str, node: Node, convert: Callable[..., T], *arguments: object) -> T | None:
        """Return convert(node, *arguments), or None if the node is malformed, in which case it is recorded in `topology.broken`."""
        if "malformed" in node:  # the host could not decode it, and nsdb.read() has already recorded that
            return None
        try:
            return convert(node, *arguments)
        except Malformed:
            self.topology.broken.append(BrokenObject(kind, uuid_of(node)))
            return None

    # Filling

    def fill_catalog[T](self, catalog: PartialCatalog[T], kind: str, convert: Callable[[Node], T], also_needs: Sequence[str] = ()) -> None:
        """Decode all nodes of one kind into a catalog, unless the snapshot is missing some of them.

        The catalog also records which UUIDs are malformed, and which a partial snapshot found not to exist. The temporary objects of
        connectivity tests are left out.

        Args:
            also_needs: Other kinds of node that the objects depend on. If any of those were cut off, the catalog also stays unread.
        """
        if not self.received_all(kind, *also_needs):
            return
        objects = {uuid_of(node): self.try_decode(kind, node, convert) for node in self.nodes(kind)}
        catalog.fill((entry for entry in objects.values() if entry and not is_test_object(entry)), is_whole=self.requested_all(kind))
        catalog.malformed = {uuid for uuid, entry in objects.items() if entry is None}
        if self.tree.partial_scope:
            catalog.absent = self.tree.partial_scope.absent_ids

    def fill_children[T](
        self,
        lists: Mapping[str, PartialListing[T]],
        kind: str,
        convert: Callable[[Node], T],
        owner_of: Callable[[Node], str | None] = uuid_of,
    ) -> None:
        """Decode all nodes of one kind into the lists of their owners, such as routes into each router's list.

        The lists stay unread if some nodes were cut off. A malformed node makes its owner's list incomplete, or all lists if its owner is
        unknown.

        Args:
            lists: The lists to fill, by the UUID of their owner.
            owner_of: A function that returns the UUID of a node's owner, or None if it is unknown.
        """
        if not self.received_all(kind):
            return
        nodes_by_owner = group_by(self.nodes(kind), owner_of)
        entries_by_owner = {owner: [self.try_decode(kind, node, convert) for node in nodes] for owner, nodes in nodes_by_owner.items()}
        has_malformed_orphan = None in entries_by_owner.get(_UNKNOWN_OWNER, ())
        for owner, listing in lists.items():
            fill_well_formed(listing, entries_by_owner.get(owner, ()))
            if has_malformed_orphan:
                listing.mark_incomplete()

    def referenced_nodes(self, owner_kind: str, owner: str, kind: str, uuids: Collection[str]) -> list[Node] | None:
        """Return the nodes that an object refers to, such as a chain's rules, or None if any is missing from the snapshot.

        A reference to a node that is known not to exist is recorded in `topology.broken`, unless the object changed during the read.

        Args:
            owner_kind: The referring object's kind, such as "Chain".
            owner: The referring object's UUID.
            kind: The kind of the nodes in `uuids`, such as "Rule".
        """
        nodes_by_uuid = self.nodes_by_uuid(kind)
        missing_ids = [uuid for uuid in uuids if uuid not in nodes_by_uuid]
        if not missing_ids:
            return [nodes_by_uuid[uuid] for uuid in uuids]
        if owner not in self.topology.changing:
            self.topology.broken += [BrokenObject(owner_kind, owner, missing=uuid) for uuid in missing_ids if self.is_absent(kind, uuid)]
        return None

    def fill_plain_kinds(self) -> None:
        """Fill in the catalog of each kind that Services declares. A kind that the snapshot does not list stays unread."""
        for catalog in self.topology.kind_catalogs.values():
            self.fill_kind(catalog)

    def fill_kind(self, catalog: KindCatalog[Any]) -> None:
        """Fill in the catalog of one plain kind, decoding each object from its own node alone."""
        self.fill_catalog(catalog, catalog.kind.node, partial(self.decode_node, catalog.kind.model_class))

    # Chains

    def decode_chain(self, node: Node) -> Chain:
        """Decode a chain without its rules. A chain created by a connectivity test is also added to `topology.test_chains`.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        chain = self.decode_node(Chain, node)
        if is_test_object(chain):
            self.topology.test_chains.append(chain)
        return chain

    def fill_neutron_copy(self) -> None:
        """Fill in MidoNet's copy of Neutron's objects. Each NSDB layout implements this."""
        raise NotImplementedError

    def decode_rule(self, node: Node, chain_id: str, position: int) -> Rule:
        """Decode the rule at a position in a chain, counting from 1. Each NSDB layout implements this.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        raise NotImplementedError

    def fill_rules(self, chain: Chain, rule_ids: list[str]) -> None:
        """Decode the rules with these UUIDs into a chain, in order. The chain's rules stay unread if any is missing from the snapshot."""
        if self._later and (unchanged := self._later.unchanged_rules(chain.id, rule_ids)):
            chain.rules.fill(unchanged)
            return
        nodes = self.referenced_nodes("Chain", chain.id, "Rule", rule_ids)
        if nodes is None:
            return
        rules = [self.try_decode("Rule", node, self.decode_rule, chain.id, position) for position, node in enumerate(nodes, 1)]
        fill_well_formed(chain.rules, rules)

    # The tables of bridges and routers

    def entries_by_device(self, devices: Iterable[str], *kinds: str) -> Tables:
        """Return the nodes of these kinds for each of these devices, or nothing at all if some were cut off."""
        if not self.received_all(*kinds):
            return {}
        nodes = group_by((node for kind in kinds for node in self.nodes(kind)), uuid_of)
        return {uuid: nodes.get(uuid, []) for uuid in devices}

    def fill_tables(self, mac: Tables, arp: Tables, router_arp: Tables) -> None:
        """Fill in the tables of bridges and routers. The others stay unread, and a router's unanswered requests are left out."""
        bridges = self.topology.bridges
        for uuid, nodes in mac.items():
            fill_well_formed(bridges[uuid].mac_table, list(self._current_entries(MacEntry, nodes)))
        for uuid, nodes in arp.items():
            fill_well_formed(bridges[uuid].arp_table, list(self._current_entries(ArpEntry, nodes)))
        for uuid, nodes in router_arp.items():
            rows = filter(None, (self.try_decode("RouterArpEntry", node, _router_arp_row) for node in nodes))
            latest = {row["key"]: row for row in sorted(rows, key=lambda row: row["version"])}
            answered = (row for row in latest.values() if row["value"] != _UNANSWERED)
            entries = [self.try_decode("RouterArpEntry", row, self._decode_router_arp_entry) for row in answered]
            fill_well_formed(self.topology.routers[uuid].arp_table, entries)

    def _decode_router_arp_entry(self, row: Node) -> RouterArpEntry:
        is_trusted = self.tree.time_s is not None and row["stale"] > self.tree.time_s * 1000
        return decode(RouterArpEntry, self.dialect, row, is_trusted=is_trusted)

    def _current_entries[T](self, entry_class: type[T], nodes: Sequence[Node]) -> Iterator[T | None]:
        """Yield the effective entries of one MAC or ARP table, and None for each malformed entry.

        ZooKeeper can hold several entries for the same VLAN and key. Agents use the most recently learned entry (the highest version),
        which also overrides a configured (PERSISTENT) one.
        """
        rows = [self.try_decode(entry_class.__name__, node, _table_row) for node in nodes]
        yield from (None for row in rows if row is None)
        by_rising_priority = sorted(filter(None, rows), key=lambda row: (row["version"] != PERSISTENT, row["version"]))
        winners = {(row["vlan"], row["key"]): row for row in by_rising_priority}
        for row in winners.values():
            yield self.try_decode(entry_class.__name__, row, partial(decode, entry_class, self.dialect, bridge_id=uuid_of(row)))


def _table_row(node: Node) -> Node:
    """Validate a MAC or ARP table node, and flatten it into a dict with the keys at, key, value, vlan and version.

    The node has the form {"at": [bridge] or [bridge, VLAN], "entry": [key, value], "version": N}. The VLAN defaults to 0.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    entry = list_in(node, "entry", str)
    if len(entry) != 2:
        raise Malformed("a table entry that is not a key and a value")
    key, value = entry
    vlan = require_type(int, node["at"][1]) if len(node["at"]) > 1 else 0
    return {"at": node["at"], "key": key, "value": value, "vlan": vlan, "version": require_type(int, node.get("version"))}


def _router_arp_row(node: Node) -> Node:
    """Flatten a node of a router's ARP table like _table_row(), with the key "stale": when the router will ask again, in milliseconds."""
    return {**_table_row(node), "stale": require_type(int, node.get("stale"))}


def fill_well_formed[T](listing: PartialListing[T], entries: Collection[T | None]) -> None:
    """Fill a list with decoded entries, leaving out the temporary objects of connectivity tests.

    A None entry represents a malformed node. It is skipped, and makes the list incomplete.
    """
    well_formed = [entry for entry in entries if entry is not None]
    listing.fill((entry for entry in well_formed if not is_test_object(entry)), is_whole=len(well_formed) == len(entries))
