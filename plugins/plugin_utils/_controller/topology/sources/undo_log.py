# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The section "history" of a reading: for each write, what it takes to undo it. roles/topology/files/nsdb_replay.py prints it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Annotated, Any

import msgspec
from msgspec import Struct

from .....module_utils._host.topology.nsdb_nodes import Node, Tree
from ..model.history import Transaction, Write

# MidoNet's ZoomOwner.
WRITERS = {0x101: "api", 0x102: "neutron", 0x103: "containers", 0x201: "binding", 0x202: "health_monitor"}
# Several of these have the same "at". They are never written again, because their names hold their data.
ROWS = ("MacEntry", "VlanMacEntry", "ArpEntry", "LearnedRoute")

_Time = Annotated[int, msgspec.Meta(ge=0, lt=2**45)]  # milliseconds since 1970


class Span(Struct):
    """The history is whole for the zxids above `after`. size: its number of entries, with those that are not."""

    after: int
    size: int
    since: _Time
    until: _Time
    reach: _Time
    searched: bool


class _Entry(Struct):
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


class _Nodes:
    """The nodes of a tree while writes are undone. The tree itself stays as it is."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._by_kind: dict[str, dict[str, list[Node]]] = {}

    def like(self, kind: str, node: Node) -> list[Node]:
        """The nodes with this one's identity: one or none, unless rows differ only in what is not read."""
        if kind not in self._by_kind:
            self._by_kind[kind] = {}
            for other in self._tree.nodes.get(kind, ()):
                self.like(kind, other).append(other)
        return self._by_kind[kind].setdefault(json.dumps(node, sort_keys=True) if kind in ROWS else str(node["at"]), [])

    def undo(self, write: Write) -> None:
        nodes = self.like(write.kind, write.node)
        if write.new:
            nodes.pop()
        if write.old:
            nodes.append(write.old)

    def tree(self) -> Tree:
        changed = {kind: [node for _key, nodes in sorted(by_key.items()) for node in nodes] for kind, by_key in self._by_kind.items()}
        listed = self._tree.listed | {kind: len(nodes) for kind, nodes in changed.items()}
        return self._tree._replace(nodes=self._tree.nodes | changed | {"changes": []}, listed=listed, history=None)


def transactions(tree: Tree) -> tuple[Span, list[Transaction]] | None:
    """The history, oldest first; None if there is none, or if it is cut or does not fit the nodes."""
    try:
        span = msgspec.convert(tree.history, Span)
        entries = msgspec.convert(tree.nodes.get("history", []), list[_Entry])
        found = _undo_all(_Nodes(tree), [entry for entry in entries if entry.zxid > span.after])
    except (msgspec.ValidationError, LookupError, TypeError, UnicodeError):
        return None
    return (span, found) if len(entries) == span.size else None


def _undo_all(nodes: _Nodes, entries: Sequence[_Entry]) -> list[Transaction]:
    by_zxid: dict[int, Transaction] = {}
    for entry in reversed(entries):
        write = _write(nodes, entry)
        nodes.undo(write)
        transaction = Transaction(entry.zxid, entry.time, WRITERS.get(entry.owner or 0), entry.state, [])
        by_zxid.setdefault(entry.zxid, transaction).writes.append(write)
    return list(reversed(by_zxid.values()))


def _write(nodes: _Nodes, entry: _Entry) -> Write:
    place = {"at": entry.at}
    if entry.deleted is not None:
        return Write(entry.type, entry.deleted | place, None, entry.deleted | place)
    new = nodes.like(entry.type, (entry.created or {}) | place)[-1]
    if entry.created is not None:
        return Write(entry.type, None, new, new)
    old = {name: value for name, value in (new | entry.former).items() if value is not None}
    for name, (head, tail) in entry.kept.items():
        old[name] = new[name][:head] + old[name] + new[name][len(new[name]) - tail :]
    return Write(entry.type, old | place, new, new)


def rewound(tree: Tree, history: Sequence[Transaction], zxid: int) -> Tree:
    """The tree as it was before that zxid."""
    nodes = _Nodes(tree)
    for transaction in reversed(history):
        for write in transaction.writes if transaction.zxid >= zxid else ():
            nodes.undo(write)
    return nodes.tree()
