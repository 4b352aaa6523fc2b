# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the topology and its history from a ZooKeeper snapshot (docs/internals/architecture.md)."""

from __future__ import annotations

import weakref
import zlib
from collections.abc import Collection, Iterator
from functools import cache

from msgspec.structs import replace

from .....module_utils._host.connectivity.probe_resources import has_test_id
from .....module_utils._host.evidence import Evidence
from .....module_utils._host.parsing.json_text import get_int, get_str
from ..model import BrokenObject, Change, NeutronObjects, Origin, Rule, SnapshotInfo, Topology
from ..model.history import History, Node
from ..model.port_roles import assign_roles
from ..model.releases import SINCE_5, UP_TO_2015
from . import nsdb_nodes, undo_log
from .decoding import Malformed
from .nodes import LaterTopology, NodeSource, uuid_of
from .nsdb_legacy import LegacySource
from .nsdb_v5 import V5Source

COMMAND = "topology.nsdb"
FILES_COMMAND = "topology.nsdb_files"
ONLY_A_PART = "only the part of the topology around the chosen VMs was read"

_LOADERS_BY_LAYOUT: dict[str, type[V5Source | LegacySource]] = {"v5": V5Source, "legacy": LegacySource}
# The flags of MidoNet's ZoomChange, which record what a write changed.
_DATA = 1
_BACK_REFERENCE = 2
_CHANGE_FLAG_NAMES = {_DATA: "settings", _BACK_REFERENCE: "reference", _DATA | _BACK_REFERENCE: "either"}
# Class name prefixes of MidoNet's copies of Neutron objects. Their changes are kept apart, because agents do not read the copies,
# and a copy has the same UUID as the MidoNet object that was translated from it.
NEUTRON_CLASSES = ("Neutron", "SecurityGroup", "FloatingIp")


def read(evidence: Evidence) -> Topology | None:
    """Build the topology from one host's ZooKeeper snapshot, or return None if the host has no usable snapshot.

    If nodes are missing or the snapshot is partial, the reason is recorded in `evidence`, and the output is marked as truncated.
    """
    tree = evidence.read_optional(COMMAND, nsdb_nodes.parse, allow_empty=False)
    if tree is None:
        return None
    if tree.generation not in _LOADERS_BY_LAYOUT:
        evidence.note_gap(f"{COMMAND} names no layout of MidoNet", COMMAND)
        return None
    snapshot_info = _snapshot_info(tree)
    if snapshot_info.unread:
        evidence.note_gap(f"{snapshot_info.unread:,} of ZooKeeper's {snapshot_info.nodes:,} nodes were not read")
    if tree.partial_scope:
        evidence.note_gap(ONLY_A_PART)
    if snapshot_info.unread or tree.partial_scope:
        evidence.incomplete_commands.add(COMMAND)
    return _build_topology(tree, evidence.stdout(COMMAND))


def kinds_of_lists(names: Collection[str]) -> set[str] | None:
    """Return the kinds of node, of both layouts, that these lists of the topology are made from, or None if they need all kinds."""
    plain_kinds = {name: catalog.kind.node for name, catalog in Topology().kind_catalogs.items()}
    layouts = [{**plain_kinds, **loader.kinds_by_list} for loader in _LOADERS_BY_LAYOUT.values()]
    if not all(name in layout for name in names for layout in layouts):
        return None
    return {kind for name in names for layout in layouts for kind in layout[name].split()}


def last_known(text: str) -> Topology | None:
    """Build the last known topology from one ZooKeeper server's data files, or return None if its nodes or history are incomplete.

    Args:
        text: The output of FILES_COMMAND. A record has this output only if no quorum confirmed the state in the files.
    """
    tree = nsdb_nodes.parse(text).data
    if tree.generation not in _LOADERS_BY_LAYOUT:
        return None
    topology = _build_topology(tree, text)
    if topology.history is None:
        return None
    topology.assign_owners()
    assign_roles(topology)
    return topology


def _build_topology(tree: nsdb_nodes.Tree, text: str = "", later: LaterTopology | None = None) -> Topology:
    """Build a topology from a parsed ZooKeeper snapshot, including its recent changes and, if no node is missing, its history.

    Args:
        text: The output from which `tree` was parsed. It is needed only if the tree has a history.
        later: The topology from whose snapshot `tree` was rewound.
    """
    snapshot_info = _snapshot_info(tree)
    topology = Topology(Origin("nsdb", snapshot_info), changing=frozenset(tree.changing_ids), is_partial_read=bool(tree.partial_scope))
    topology.overlaps_writes = tree.overlaps_writes
    for change, written_s in _changes(tree):
        topology.write_times_s.setdefault(change.id, written_s)
        if change.kind.startswith(NEUTRON_CLASSES):
            topology.neutron_copy_ages_s[change.id] = change.age_s
        else:
            topology.changes.append(change)
    topology.searched_names = tree.partial_scope.searched_names if tree.partial_scope else ()
    topology.broken += _undecodable(tree)
    topology.origin.is_legacy_nsdb = tree.generation == "legacy"
    topology.agents = UP_TO_2015 if topology.origin.is_legacy_nsdb else SINCE_5
    source = _LOADERS_BY_LAYOUT[str(tree.generation)](tree, topology, later)
    source.read_all()
    topology.history = None if snapshot_info.unread else _build_history(source, text)
    return topology


def _build_history(loader: NodeSource, text: str) -> History[Topology] | None:
    """Build a topology's history from the snapshot's undo log, or return None if there is no usable log.

    Args:
        loader: The source that has filled the topology. It lives, with its nodes, until all rules have been decoded.
        text: The output from which its nodes were parsed. It is parsed again if an earlier topology is requested after that.
    """
    tree, topology, weak_loader = loader.tree, loader.topology, weakref.ref(loader)
    parsed_history = undo_log.transactions(tree)
    if parsed_history is None:
        return None
    span, transactions = parsed_history
    # The parsed nodes take hundreds of megabytes, and few runs need an earlier topology. Keep only the compressed text.
    compressed_text = zlib.compress(text.encode("utf-8", "surrogatepass"), zlib.Z_BEST_SPEED)
    source_class = _LOADERS_BY_LAYOUT[str(tree.generation)]
    empty_tree = replace(tree, nodes={}, node_counts=dict.fromkeys(tree.node_counts, 0))
    source = source_class(empty_tree, topology)  # only decodes single rules, so it needs no nodes

    @cache
    def current_tree() -> nsdb_nodes.Tree:
        if alive := weak_loader():
            return alive.tree
        return nsdb_nodes.parse(zlib.decompress(compressed_text).decode("utf-8", "surrogatepass")).data

    def topology_before(zxid: int) -> Topology:
        """Build the topology as it was just before the transaction with this zxid."""
        writes = (write for transaction in transactions if transaction.zxid >= zxid for write in transaction.writes)
        later = LaterTopology(topology, frozenset(uuid_of(write.node) for write in writes))
        earlier = _build_topology(undo_log.rewound(current_tree(), transactions, zxid), later=later)
        earlier.assign_owners()
        assign_roles(earlier)
        earlier.directory = topology.directory
        return earlier

    def decode_rule(node: Node) -> Rule | None:
        """Decode a rule's node independently of any chain, or return None if it is malformed."""
        if "malformed" in node:
            return None
        try:
            return source.decode_rule(node, chain_id="", position=0)
        except Malformed:
            return None

    def decode_copy(kind: str, node: Node | None) -> NeutronObjects | None:
        """Decode one node, or none, as all of MidoNet's copy. Return None if it is of another kind, or malformed."""
        if not kind.startswith(NEUTRON_CLASSES):
            return None
        single = Topology()
        source_class(replace(empty_tree, nodes={kind: [node] if node else []}), single).fill_neutron_copy()
        return None if any(objects.malformed for objects in single.neutron.catalogs.values()) else single.neutron

    return History(
        since_ms=span.since,
        until_ms=span.until,
        reach_ms=span.reach,
        is_reach_exact=span.searched,
        transactions=transactions,
        topology_before=topology_before,
        decode_rule=decode_rule,
        decode_copy=decode_copy,
    )


def _snapshot_info(tree: nsdb_nodes.Tree) -> SnapshotInfo:
    """Summarise a snapshot: its ZooKeeper server, how many nodes its header announces, and how many of those are missing."""
    unread = sum(max(0, count - len(tree.nodes.get(kind, ()))) for kind, count in tree.node_counts.items())
    return SnapshotInfo(tree.server, tree.mode, sum(tree.node_counts.values()), unread)


def _undecodable(tree: nsdb_nodes.Tree) -> list[BrokenObject]:
    """Return a BrokenObject for each node that the host could not decode, whether or not another object refers to it."""
    return [BrokenObject(kind, uuid_of(node)) for kind, nodes in tree.nodes.items() for node in nodes if "malformed" in node]


def _changes(tree: nsdb_nodes.Tree) -> Iterator[tuple[Change, int]]:
    """Yield (change, write time in seconds by ZooKeeper's clock) for the most recently written objects, newest first.

    Incomplete entries and the temporary objects of connectivity tests are skipped.
    """
    for node in tree.nodes.get("changes", ()):
        written_s = get_int(node, "mtime")
        kind = get_str(node, "type")
        if written_s is None or tree.time_s is None or kind is None:
            continue
        if has_test_id(str(node["at"])):
            continue
        change = Change(
            id=uuid_of(node),
            kind=kind,
            age_s=max(0, tree.time_s - written_s),
            created=node.get("created") is True,
            writer=undo_log.WRITERS.get(get_int(node, "owner") or 0),
            written=_CHANGE_FLAG_NAMES.get(get_int(node, "change") or 0),
        )
        yield change, written_s
