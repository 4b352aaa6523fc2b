# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the sources for both layouts of NSDB share. A node's "at" lists the variable parts of its path, such as [UUID]."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, TypeVar

from .....module_utils._host.topology.nsdb_nodes import Node, Tree
from ..model import (
    ArpEntry,
    BrokenObject,
    Chain,
    LoadBalancer,
    MacEntry,
    PartialCatalog,
    PartialListing,
    Pool,
    Rule,
    Topology,
    Vip,
    group_by,
)
from ..model.fields import Dialect
from .decoding import Malformed, checked, decode, is_test_object, list_in
from .neutron import copied_object
from .rules import RuleDecoder

T = TypeVar("T")

PERSISTENT = 2**31 - 1  # the version of a table entry that was configured, and not learned


def uuid_of(node: Node) -> str:
    """The UUID of the node's object, or of its parent for a child node."""
    uuid: str = node["at"][0]
    return uuid


def path_part(node: Node, index: int) -> str:
    """One of the variable parts of the node's path. Raises Malformed if it is missing."""
    return checked(str, node["at"][index] if index < len(node["at"]) else None)


class NodeSource:
    """Fills a topology from the nodes of a reading. A malformed node is noted in `topology.broken`, and left out."""

    dialect: Dialect

    def __init__(self, tree: Tree, topology: Topology) -> None:
        self.tree = tree
        self.topology = topology
        self.rules = RuleDecoder(self.dialect)
        self._by_uuid: dict[str, dict[str, Node]] = {}

    # What was read

    def nodes(self, kind: str) -> list[Node]:
        return self.tree.nodes.get(kind, [])

    def by_uuid(self, kind: str) -> dict[str, Node]:
        if kind not in self._by_uuid:
            self._by_uuid[kind] = {uuid_of(node): node for node in self.nodes(kind)}
        return self._by_uuid[kind]

    def have_arrived(self, *kinds: str) -> bool:
        """Whether the output has all nodes of these kinds that the reader set out to read."""
        return all(kind in self.tree.listed and len(self.nodes(kind)) >= self.tree.listed[kind] for kind in kinds)

    def covers_all(self, kind: str) -> bool:
        """Whether the reader set out to read every node of this kind, and not only those that a question leads to."""
        return self.tree.part is None or kind in self.tree.part.whole

    def is_absent(self, kind: str, uuid: str) -> bool:
        """Whether a node that the output lacks is known not to exist."""
        was_looked_for = self.covers_all(kind) or (self.tree.part is not None and uuid in self.tree.part.absent)
        return was_looked_for and self.have_arrived(kind) and uuid not in self.topology.changing

    # Decoding

    def decoded(self, model_class: Callable[..., T], node: Node, **given: Any) -> T:
        """An object whose UUID is its node's name. Raises Malformed."""
        return decode(model_class, self.dialect, node, id=uuid_of(node), **given)

    def copied(self, model_class: Callable[..., T], node: Node) -> T:
        """Like decoded(), for MidoNet's copy of one of Neutron's objects."""
        return copied_object(model_class, self.dialect, {**node, "id": uuid_of(node)})

    def try_decode(self, kind: str, node: Node, convert: Callable[..., T], *arguments: object) -> T | None:
        """The result of convert(node, *arguments); None for a malformed node, which is noted in `topology.broken`."""
        if "malformed" in node:  # nsdb.read() has noted it
            return None
        try:
            return convert(node, *arguments)
        except Malformed:
            self.topology.broken.append(BrokenObject(kind, uuid_of(node)))
            return None

    # Filling

    def fill_catalog(self, catalog: PartialCatalog[T], kind: str, convert: Callable[[Node], T], also_needs: Sequence[str] = ()) -> None:
        """Fill a catalog with all objects of a kind. It stays unread if nodes of that kind, or of `also_needs`, were cut off."""
        if not self.have_arrived(kind, *also_needs):
            return
        objects = {uuid_of(node): self.try_decode(kind, node, convert) for node in self.nodes(kind)}
        catalog.fill((entry for entry in objects.values() if entry and not is_test_object(entry)), self.covers_all(kind))
        catalog.malformed = {uuid for uuid, entry in objects.items() if entry is None}
        if self.tree.part:
            catalog.absent = self.tree.part.absent

    def fill_children(
        self,
        lists: Mapping[str, PartialListing[T]],
        kind: str,
        convert: Callable[[Node], T],
        owner_of: Callable[[Node], str | None] = uuid_of,
    ) -> None:
        """Give each owner the nodes of a kind that belong to it.

        lists     the lists to fill, by the UUID of their owner
        owner_of  None for a node that does not tell. If that node is malformed, any of the lists may lack it
        """
        if not self.have_arrived(kind):
            return
        nodes_by_owner = group_by(self.nodes(kind), owner_of)
        entries_by_owner = {owner: [self.try_decode(kind, node, convert) for node in nodes] for owner, nodes in nodes_by_owner.items()}
        has_malformed_orphan = None in entries_by_owner.get("", ())
        for owner, listing in lists.items():
            fill_well_formed(listing, entries_by_owner.get(owner, ()))
            if has_malformed_orphan:
                listing.mark_incomplete()

    def listed_nodes(self, owner_kind: str, owner: str, kind: str, uuids: Collection[str]) -> list[Node] | None:
        """The nodes `uuids` that `owner` lists; None if any was not read. Notes the owner as broken if one is known not to exist."""
        at_hand = self.by_uuid(kind)
        lacking = [uuid for uuid in uuids if uuid not in at_hand]
        if not lacking:
            return [at_hand[uuid] for uuid in uuids]
        if owner not in self.topology.changing:
            self.topology.broken += [BrokenObject(owner_kind, owner, uuid) for uuid in lacking if self.is_absent(kind, uuid)]
        return None

    def fill_balancers(self) -> None:
        """Fill in load balancers, pools and VIPs. Pool members differ between the layouts, and are left to the subclasses."""
        self.fill_catalog(self.topology.balancers, "LoadBalancer", partial(self.decoded, LoadBalancer))
        self.fill_catalog(self.topology.pools, "Pool", partial(self.decoded, Pool))
        self.fill_catalog(self.topology.vips, "Vip", partial(self.decoded, Vip))

    # Chains

    def chain(self, node: Node) -> Chain:
        """Decode a chain without its rules. A connectivity test's chain is also noted in `test_chains`. Raises Malformed."""
        chain = self.decoded(Chain, node)
        if is_test_object(chain):
            self.topology.test_chains.append(chain)
        return chain

    def rule(self, node: Node, chain_id: str, position: int) -> Rule:
        """Raises Malformed."""
        raise NotImplementedError

    def fill_rules(self, chain: Chain, rule_ids: list[str]) -> None:
        nodes = self.listed_nodes("Chain", chain.id, "Rule", rule_ids)
        if nodes is None:
            return
        rules = [self.try_decode("Rule", node, self.rule, chain.id, position) for position, node in enumerate(nodes, 1)]
        fill_well_formed(chain.rules, rules)

    # The tables of bridges

    def fill_tables(self, mac_kinds: Sequence[str]) -> None:
        """Fill each bridge's MAC and ARP table. mac_kinds: the kinds of node that hold MAC entries."""
        if not self.have_arrived(*mac_kinds, "ArpEntry"):
            return
        mac_nodes = group_by((node for kind in mac_kinds for node in self.nodes(kind)), uuid_of)
        arp_nodes = group_by(self.nodes("ArpEntry"), uuid_of)
        for bridge in self.topology.bridges.values():
            fill_well_formed(bridge.mac_table, list(self._current_entries(MacEntry, mac_nodes.get(bridge.id, ()))))
            fill_well_formed(bridge.arp_table, list(self._current_entries(ArpEntry, arp_nodes.get(bridge.id, ()))))

    def _current_entries(self, entry_class: type[T], nodes: Sequence[Node]) -> Iterator[T | None]:
        """The entries of one table that agents use, and None for each malformed one.

        A key can have several entries: the last that was learned wins, over a persistent one too.
        """
        rows = [self.try_decode(entry_class.__name__, node, _table_row) for node in nodes]
        yield from (None for row in rows if row is None)
        weakest_first = sorted(filter(None, rows), key=lambda row: (row["version"] != PERSISTENT, row["version"]))
        winners = {(row["vlan"], row["key"]): row for row in weakest_first}
        for row in winners.values():
            yield self.try_decode(entry_class.__name__, row, partial(decode, entry_class, self.dialect, bridge_id=uuid_of(row)))


def _table_row(node: Node) -> Node:
    """From {"at": [bridge] or [bridge, VLAN], "entry": [key, value], "version": N}. Raises Malformed."""
    entry = list_in(node, "entry", str)
    if len(entry) != 2:
        raise Malformed("a table entry that is not a key and a value")
    vlan = checked(int, node["at"][1]) if len(node["at"]) > 1 else 0
    return {"at": node["at"], "key": entry[0], "value": entry[1], "vlan": vlan, "version": checked(int, node.get("version"))}


def fill_well_formed(listing: PartialListing[T], entries: Collection[T | None]) -> None:
    """Fill a list with results of try_decode(), except test objects. A None (malformed) is left out, and makes the list incomplete."""
    well_formed = [entry for entry in entries if entry is not None]
    listing.fill((entry for entry in well_formed if not is_test_object(entry)), is_whole=len(well_formed) == len(entries))
