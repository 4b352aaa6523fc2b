# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology from a reading of ZooKeeper (docs/internals/topology-code.md)."""

from __future__ import annotations

import zlib
from collections.abc import Iterator
from contextlib import suppress
from functools import cache

from .....module_utils._host.connectivity.probe_resources import has_test_id
from .....module_utils._host.evidence import Evidence
from .....module_utils._host.parsing.json_text import get_int, get_str
from .....module_utils._host.topology import nsdb_nodes
from ..model import BrokenObject, Change, Origin, Rule, SnapshotInfo, Topology
from ..model.history import History
from . import undo_log
from .decoding import Malformed
from .nodes import uuid_of
from .nsdb_legacy import LegacySource
from .nsdb_v5 import V5Source

COMMAND = "topology.nsdb"
FILES_COMMAND = "topology.nsdb_files"

_SOURCES: dict[str, type[V5Source | LegacySource]] = {"v5": V5Source, "legacy": LegacySource}
# MidoNet's ZoomChange.
_DATA = 1
_BACK_REFERENCE = 2
_WRITTEN = {_DATA: "settings", _BACK_REFERENCE: "reference", _DATA | _BACK_REFERENCE: "either"}
# Agents do not read Neutron's copies, which have the same UUIDs as the objects that were made of them.
_NEUTRON_CLASSES = ("Neutron", "SecurityGroup", "FloatingIp")


def read(evidence: Evidence) -> Topology | None:
    """Build the topology from one host's reading of ZooKeeper; None without a usable one. What is missing is noted in `evidence`."""
    tree = evidence.read_optional(COMMAND, nsdb_nodes.parse, empty_is_known=False)
    if tree is None:
        return None
    if tree.generation not in _SOURCES:
        evidence.note_gap(f"{COMMAND} names no layout of MidoNet")
        return None
    snapshot_info = _snapshot_info(tree)
    if snapshot_info.unread:
        evidence.note_gap(f"{snapshot_info.unread:,} of ZooKeeper's {snapshot_info.nodes:,} nodes were not read")
    if tree.part:
        evidence.note_gap("only the part that one question needs was read")
    if snapshot_info.unread or tree.part:
        evidence.truncated.add(COMMAND)
    return _topology(tree, evidence.stdout(COMMAND))


def last_known(text: str) -> Topology | None:
    """The topology in the output of FILES_COMMAND, which a record has only if it is unconfirmed; None unless it is whole."""
    tree = nsdb_nodes.parse(text).data
    topology = _topology(tree, text) if tree.generation in _SOURCES else None
    if topology is None or topology.history is None:
        return None
    topology.assign_owners()
    return topology


def _topology(tree: nsdb_nodes.Tree, text: str = "") -> Topology:
    """text: what the tree was parsed from, if it may have a history."""
    snapshot_info = _snapshot_info(tree)
    topology = Topology(Origin("nsdb", snapshot_info), changing=frozenset(tree.changing), is_part=bool(tree.part))
    topology.overlaps_writes = tree.overlaps_writes
    for change, written_s in _changes(tree):
        topology.versions.setdefault(change.id, written_s)
        if change.kind.startswith(_NEUTRON_CLASSES):
            topology.copy_ages_s[change.id] = change.age_s
        else:
            topology.changes.append(change)
    topology.searched_names = tree.part.names if tree.part else ()
    topology.broken += _undecodable(tree)
    topology.origin.is_legacy_nsdb = tree.generation == "legacy"
    _SOURCES[str(tree.generation)](tree, topology).read_all()
    topology.history = None if snapshot_info.unread else _history(tree, text, topology)
    return topology


def _history(tree: nsdb_nodes.Tree, text: str, topology: Topology) -> History[Topology] | None:
    found = undo_log.transactions(tree)
    if found is None:
        return None
    span, transactions = found
    # The parsed nodes take hundreds of megabytes, and few runs go back in time.
    packed = zlib.compress(text.encode("utf-8", "surrogatepass"), zlib.Z_BEST_SPEED)
    present = cache(lambda: nsdb_nodes.parse(zlib.decompress(packed).decode("utf-8", "surrogatepass")).data)
    source = _SOURCES[str(tree.generation)](tree._replace(nodes={}), topology)

    def before(zxid: int) -> Topology:
        earlier = _topology(undo_log.rewound(present(), transactions, zxid))
        earlier.assign_owners()
        earlier.directory = topology.directory
        return earlier

    def rule_of(node: nsdb_nodes.Node) -> Rule | None:
        with suppress(Malformed):
            return None if "malformed" in node else source.rule(node, chain_id="", position=0)
        return None

    return History(span.since, span.until, span.reach, span.searched, transactions, before, rule_of)


def _snapshot_info(tree: nsdb_nodes.Tree) -> SnapshotInfo:
    unread = sum(max(0, count - len(tree.nodes.get(kind, ()))) for kind, count in tree.listed.items())
    return SnapshotInfo(tree.server, tree.mode, sum(tree.listed.values()), unread)


def _undecodable(tree: nsdb_nodes.Tree) -> list[BrokenObject]:
    """The nodes that the reader could not decode, whether or not anything refers to them."""
    return [BrokenObject(kind, uuid_of(node)) for kind, nodes in tree.nodes.items() for node in nodes if "malformed" in node]


def _changes(tree: nsdb_nodes.Tree) -> Iterator[tuple[Change, int]]:
    """The last writes to objects, newest first, each with its time in seconds by ZooKeeper's clock."""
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
            written=_WRITTEN.get(get_int(node, "change") or 0),
        )
        yield change, written_s
