# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode a snapshot's "history" section, which describes how to undo each write. roles/topology/files/nsdb_replay.py prints it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Annotated, Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from ..model.history import Node, Transaction, Write
from .nsdb_nodes import Tree

# The component that made a write, by its value in MidoNet's ZoomOwner.
WRITERS = {0x101: "api", 0x102: "neutron", 0x103: "containers", 0x201: "binding", 0x202: "health_monitor"}
# The kinds of node that are table rows. Several rows share the same path parts ("at"). A row's data is in its node name, so rows are
# only created and deleted, never updated.
TABLE_ROW_KINDS = ("MacEntry", "VlanMacEntry", "ArpEntry", "OldMacEntry", "OldVlanMacEntry", "OldArpEntry", "LearnedRoute", "PeeringEntry")

_Time = Annotated[int, msgspec.Meta(ge=0, lt=2**45)]  # milliseconds since 1970


class Span(Struct):
    """The period that an undo log covers. History describes the times.

    Attributes:
        after: The log is complete for all zxids above this one.
        size: The total number of entries, including those up to `after`.
        searched: Whether `reach` is exact rather than a minimum.
    """

    after: int
    size: int
    since: _Time
    until: _Time
    reach: _Time
    searched: bool


class _Entry(Struct):
    """One entry of the undo log.

    Attributes:
        created: Set if the write created the node. For a table row, it has the fields that identify the row.
        deleted: The node's last fields, if the write deleted it.
        former: For an update, the previous values of the changed fields. None means that the field did not exist.
        kept: For each changed list, the number of unchanged elements at its (start, end). `former` has only the elements in between.
    """

    type: str
    at: list[str | int]
    zxid: int
    time: _Time
    owner: int | None
    state: str
    created: dict[str, Any] | None = None
    deleted: dict[str, Any] | None = None
    former: dict[str, Any] = {}
    kept: dict[str, tuple[int, int]] = {}


class _WorkingCopy:
    """A view of a snapshot's nodes in which writes can be undone without modifying the snapshot."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._by_kind: dict[str, dict[str, list[Node]]] = {}

    def with_identity_of(self, kind: str, node: Node) -> list[Node]:
        """Return the mutable list of current nodes that have the same identity as `node`. Each kind is indexed on first use.

        Table rows (MAC entries, ARP entries and learned routes) are identified by all their fields, and other nodes by their path. The list
        has at most one element, unless rows differ only in data that the snapshot omits.
        """
        if kind not in self._by_kind:
            self._by_kind[kind] = {}
            for other in self._tree.nodes.get(kind, ()):
                self.with_identity_of(kind, other).append(other)
        identity = json.dumps(node, sort_keys=True) if kind in TABLE_ROW_KINDS else str(node["at"])
        return self._by_kind[kind].setdefault(identity, [])

    def undo(self, write: Write) -> None:
        """Revert a write, by removing the node's new version and restoring its old one, where each exists."""
        nodes = self.with_identity_of(write.kind, write.node)
        if write.new:
            nodes.pop()
        if write.old:
            nodes.append(write.old)

    def tree(self) -> Tree:
        """Return a copy of the snapshot with the reverted nodes and updated node counts, and without its history and recent changes."""
        changed = {}
        for kind, by_identity in self._by_kind.items():
            changed[kind] = [node for identity in sorted(by_identity) for node in by_identity[identity]]
        listed = self._tree.node_counts | {kind: len(nodes) for kind, nodes in changed.items()}
        return replace(self._tree, nodes=self._tree.nodes | changed | {"changes": []}, node_counts=listed, history=None)


def transactions(tree: Tree) -> tuple[Span, list[Transaction]] | None:
    """Decode a snapshot's undo log into (the period that it covers, its transactions from oldest to newest).

    Entries up to the zxid `span.after` are skipped, because the log may have gaps there.
    Return None if the log is missing, truncated or inconsistent with the snapshot's nodes.
    """
    try:
        span = msgspec.convert(tree.history, Span)
        entries = msgspec.convert(tree.nodes.get("history", []), list[_Entry])
        history = _undo_all(_WorkingCopy(tree), [entry for entry in entries if entry.zxid > span.after])
    except msgspec.ValidationError, LookupError, TypeError, UnicodeError:
        return None
    return (span, history) if len(entries) == span.size else None


def _undo_all(nodes: _WorkingCopy, entries: Sequence[_Entry]) -> list[Transaction]:
    """Undo the log entries on `nodes`, newest first, and return their writes grouped into transactions, oldest first.

    An entry stores only a difference, so a write can be reconstructed only after all later writes have been undone.
    """
    by_zxid: dict[int, Transaction] = {}
    for entry in reversed(entries):
        write = _reconstruct_write(nodes, entry)
        nodes.undo(write)
        transaction = Transaction(entry.zxid, entry.time, writer=WRITERS.get(entry.owner or 0), session_end=entry.state, writes=[])
        by_zxid.setdefault(entry.zxid, transaction).writes.append(write)
    return list(reversed(by_zxid.values()))


def _reconstruct_write(nodes: _WorkingCopy, entry: _Entry) -> Write:
    """Reconstruct a node's versions before and after the deletion, creation or update that an undo log entry describes.

    For an update, `entry.former` has the old values of the changed fields, with None for a field that did not exist. For a list it has only
    the changed middle, and `entry.kept` counts the unchanged elements at the head and tail.

    Args:
        nodes: The nodes as they were just after this write.
    """
    path = {"at": entry.at}
    if entry.deleted is not None:
        return Write(entry.type, old=entry.deleted | path, new=None, node=entry.deleted | path)
    new = nodes.with_identity_of(entry.type, (entry.created or {}) | path)[-1]
    if entry.created is not None:
        return Write(entry.type, old=None, new=new, node=new)
    old = {name: value for name, value in (new | entry.former).items() if value is not None}
    for name, (head, tail) in entry.kept.items():
        old[name] = new[name][:head] + old[name] + new[name][len(new[name]) - tail :]
    return Write(entry.type, old=old | path, new=new, node=new)


def rewound(tree: Tree, history: Sequence[Transaction], zxid: int) -> Tree:
    """Return a copy of a snapshot as it was just before the transaction `zxid`. `history` must be sorted oldest first."""
    nodes = _WorkingCopy(tree)
    for transaction in reversed(history):
        if transaction.zxid < zxid:
            continue
        for write in transaction.writes:
            nodes.undo(write)
    return nodes.tree()
