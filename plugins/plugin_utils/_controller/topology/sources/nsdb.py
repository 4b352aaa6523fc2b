# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology from a reading of ZooKeeper (docs/nsdb.md)."""

from __future__ import annotations

from collections.abc import Iterator

from .....module_utils._host.connectivity.own_objects import has_test_id
from .....module_utils._host.facts import Evidence
from .....module_utils._host.parsing.json_text import get_int, get_str
from .....module_utils._host.topology import nsdb_nodes
from ..model import BrokenObject, Change, Origin, Reading, Topology
from .nodes import uuid_of
from .nsdb_legacy import LegacySource
from .nsdb_v5 import V5Source

COMMAND = "topology.nsdb"

_SOURCES: dict[str, type[V5Source | LegacySource]] = {"v5": V5Source, "legacy": LegacySource}
# MidoNet's ZoomOwner and ZoomChange.
_WRITERS = {0x101: "api", 0x102: "neutron", 0x103: "containers", 0x201: "binding", 0x202: "health_monitor"}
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
    reading = _reading(tree)
    if reading.unread:
        evidence.note_gap(f"{reading.unread:,} of ZooKeeper's {reading.nodes:,} nodes were not read")
    if tree.part:
        evidence.note_gap("only the part that one question needs was read")
    if reading.unread or tree.part:
        evidence.truncated.add(COMMAND)
    topology = Topology(Origin("nsdb", reading), changing=frozenset(tree.changing), is_part=bool(tree.part))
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
    _SOURCES[tree.generation](tree, topology).read_all()
    return topology


def _reading(tree: nsdb_nodes.Tree) -> Reading:
    unread = sum(max(0, count - len(tree.nodes.get(kind, ()))) for kind, count in tree.listed.items())
    return Reading(tree.server, tree.mode, sum(tree.listed.values()), unread)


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
            writer=_WRITERS.get(get_int(node, "owner") or 0),
            written=_WRITTEN.get(get_int(node, "change") or 0),
        )
        yield change, written_s
