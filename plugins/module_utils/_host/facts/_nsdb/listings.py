# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology from ZooKeeper.

MidoNet's API is a view of ZooKeeper's nodes. `v5` and `legacy` compute the same view, so that one set of parsers serves both sources.
"""

from __future__ import annotations

import json
from typing import NamedTuple, TypedDict

from ...annotated import Annotated
from ...parsers import nsdb_nodes
from ...parsers._json import get_bool, get_int, get_str
from .._context import Evidence
from .._test_objects import has_test_id
from . import legacy, v5
from .nodes import BrokenNode, Nodes

COMMAND = "topology.nsdb"

_VIEWS = {"v5": v5.VIEWS, "legacy": legacy.VIEWS}
# MidoNet's ZoomOwner and ZoomChange.
_WRITERS = {0x101: "api", 0x102: "neutron", 0x103: "containers", 0x201: "binding", 0x202: "health_monitor"}
_DATA = 1
_BACK_REFERENCE = 2
_WRITTEN = {_DATA: "settings", _BACK_REFERENCE: "reference", _DATA | _BACK_REFERENCE: "either"}


class Reading(TypedDict):
    """How the topology was read from ZooKeeper; null if it comes from the API."""

    server: Annotated[str | None, "The server that was asked, as address:port."]
    mode: Annotated[str | None, "Its role, such as follower."]
    nodes: Annotated[int, "Nodes that ZooKeeper listed (count)."]
    unread: Annotated[int, "Those of them that were not read (count)."]
    broken: Annotated[list[BrokenNode], "Nodes that are malformed, or that list one that does not exist."]
    changing: Annotated[list[str], "UUIDs of objects that changed each time that they were read."]


class Change(TypedDict):
    """The last write to an object. A deleted object leaves none, but the objects that listed it are written again."""

    id: Annotated[str, "UUID of the object; of its network for a DHCP entry or subnet up to 2015.06."]
    kind: Annotated[str | None, "Its class in NSDB, such as Rule or NeutronPort."]
    age_s: Annotated[int, "Seconds from the write (by ZooKeeper's clock) to the reading (by the host's)."]
    created: Annotated[bool | None, "It has not been written since it was created."]
    writer: Annotated[str | None, "api, neutron, containers, binding (mm-ctl) or health_monitor; null before 5.0."]
    written: Annotated[str | None, "What that writer changed: its settings, only a reference to it, or either; null before 5.0."]


class Listings(NamedTuple):
    """The API's lists, as computed from ZooKeeper's nodes."""

    bodies: dict[str, str]  # JSON, by path
    incomplete: set[str]  # the paths of those that lack a malformed object
    reading: Reading
    changes: list[Change]  # newest first


def read(evidence: Evidence) -> Listings | None:
    """None if ZooKeeper was not read. What is missing is noted as a gap."""
    tree = evidence.read_optional(COMMAND, nsdb_nodes.parse, empty_is_known=False)
    if tree is None:
        return None
    if tree.generation not in _VIEWS:
        evidence.note_gap(f"{COMMAND} names no layout of MidoNet")
        return None
    nodes = Nodes(tree)
    bodies: dict[str, str] = {}
    incomplete: set[str] = set()
    for view in _VIEWS[tree.generation]:
        if not all(map(nodes.are_all_read, view.kinds)):
            continue
        try:
            lists = {path: json.dumps(records) for path, records in view.lists(nodes)}
        except (LookupError, TypeError, ValueError, AttributeError):
            evidence.note_gap(f"{COMMAND}: a node of the kinds {', '.join(view.kinds)} is not understood")
            evidence.truncated.add(COMMAND)
            continue
        bodies.update(lists)
        if any(map(nodes.has_malformed, view.kinds)):
            incomplete.update(lists)
    reading = Reading(
        server=tree.server,
        mode=tree.mode,
        nodes=sum(tree.listed.values()),
        unread=sum(map(nodes.count_unread, tree.listed)),
        broken=nodes.broken,
        changing=tree.changing,
    )
    if reading["unread"]:
        evidence.note_gap(f"{reading['unread']:,} of ZooKeeper's {reading['nodes']:,} nodes were not read")
    if incomplete:
        evidence.note_gap("ZooKeeper has malformed nodes")
    if reading["unread"] or incomplete:
        evidence.truncated.add(COMMAND)
    return Listings(bodies, incomplete, reading, _changes(tree))


def _changes(tree: nsdb_nodes.Tree) -> list[Change]:
    changes = []
    for node in tree.nodes.get("changes", ()):
        written_s = get_int(node, "mtime")
        if written_s is None or tree.time_s is None or has_test_id(str(node["at"])):
            continue
        change = Change(
            id=node["at"][0],
            kind=get_str(node, "type"),
            age_s=max(0, tree.time_s - written_s),
            created=get_bool(node, "created"),
            writer=_WRITERS.get(get_int(node, "owner") or 0),
            written=_WRITTEN.get(get_int(node, "change") or 0),
        )
        changes.append(change)
    return changes
