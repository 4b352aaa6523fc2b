# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render topology.nsdb by running the real reader on a tree of nodes, in this process and without a server."""

from __future__ import annotations

import base64
import contextlib
import io
import struct
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from pathlib import Path
from types import CodeType, SimpleNamespace
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from formats import nsdb, nsdb_legacy, rest

from simulator.model import STARTED

CommandResult = tuple[str, str, int]
# By path: ctime and mtime (ms), version, and the data as `text` or `base64`. Recordings of real trees have the same form.
Tree = dict[str, dict[str, Any]]

READER = Path(__file__).resolve().parents[3] / "roles/topology/files/read_nsdb.py"
_GET_CHILDREN = 8
_WRITTEN_MS = int(STARTED - 30 * 86400) * 1000  # too long ago to explain a fault


def objects_of(listings: dict[str, Any]) -> dict[str, Any]:
    """Convert the API's lists, keyed by path, to objects by kind."""
    objects: dict[str, Any] = defaultdict(list, neutron={})
    for path, rows in listings.items():
        parts = path.split("/")[1:]
        if len(parts) == 1 and parts[0] in (*rest.ROOTS, *nsdb.SERVICES):
            objects[parts[0]] = rows
        elif len(parts) == 2 and parts[0] == "neutron":
            objects["neutron"][parts[1]] = rows
        elif len(parts) == 3 and (parts[0], parts[2]) in rest.BELOW and rest.BELOW[parts[0], parts[2]][0] != "ports":
            kind, parent = rest.BELOW[parts[0], parts[2]]
            objects[kind] += [row | {parent: parts[1]} for row in rows]
        elif parts[::2] == ["bridges", "dhcp", "hosts"]:
            objects["dhcp_hosts"] += [row | {"bridgeId": parts[1], "subnetPrefix": parts[3].partition("_")[0]} for row in rows]
    return objects


def tree(objects: Mapping[str, Any], generation: str = "v5") -> Tree:
    """Return the ZooKeeper nodes that store the objects of a formats.rest.Api."""
    nodes = (nsdb_legacy if generation == "legacy" else nsdb).nodes(objects)
    written = {"ctime": _WRITTEN_MS, "mtime": _WRITTEN_MS, "version": 0}
    return {path: {"base64": base64.b64encode(node.data).decode(), **written} for path, node in nodes.items()}


def snapshot(
    nodes: Tree, server: str = "127.0.0.1:2181", mode: str = "follower", now_s: float = STARTED, names: Iterable[str] = (), words: str = ""
) -> CommandResult:
    """Run the reader and return its unredacted (stdout, stderr, exit code).

    With `names`, it takes a partial snapshot for the named objects. `words` are further ones of its question.
    """
    with contextlib.redirect_stdout(io.StringIO()) as text, contextlib.redirect_stderr(io.StringIO()) as complaint:
        code = _run_reader(_Session(nodes), server, mode, now_s, [*(name.encode().hex() for name in names), *words.split()])
    return nsdb_journal.unpack(Output("topology.nsdb", stdout=text.getvalue())).stdout, complaint.getvalue(), code


def unreachable(servers: Iterable[str]) -> CommandResult:
    """Return the reader's result when no server responds."""
    return "", "; ".join(f"{server} is unreachable" for server in servers) + "\n", 75


def _run_reader(session: _Session, server: str, mode: str, now_s: float, question: Iterable[str]) -> int:
    """Run the reader with stand-ins for its network, its host's settings and its clock.

    Only this function depends on the reader's internal names.
    """
    reader: dict[str, Any] = {"__name__": "read_nsdb"}
    exec(_program(), reader)
    reader.update(
        ZooKeeper=lambda *_arguments: session,
        status_of=lambda address: reader["Server"](address, mode, 0),
        setting=lambda _name: None,
        time=SimpleNamespace(time=lambda: now_s),
    )
    return int(reader["main"]("60", server, "-", *question))


@cache
def _program() -> CodeType:
    return compile(read_program(READER), READER.name, "exec")


class _Session:
    """A stand-in for zookeeper_client.ZooKeeper that serves a fixed tree."""

    deadline = float("inf")

    def __init__(self, nodes: Tree) -> None:
        self._nodes = nodes
        self.zxid = max(node["mtime"] for node in nodes.values())  # times serve as transaction IDs, which have the same order
        self._children: dict[str, list[str]] = defaultdict(list)
        for path in nodes:
            parent, _slash, name = path.rpartition("/")
            self._children[parent].append(name)

    def each(self, operation: int, paths: Iterable[str]) -> Iterator[tuple[str, bytes | None]]:
        return ((path, self.one(operation, path)) for path in paths)

    def one(self, operation: int, path: str) -> bytes | None:
        node = self._nodes.get(path)
        if node is None:
            return None
        if operation == _GET_CHILDREN:
            names = self._children[path]
            return struct.pack(">i", len(names)) + b"".join(_sized(name.encode()) for name in names)
        data = node.get("text", "").encode() or base64.b64decode(node.get("base64", ""))
        return _sized(data) + struct.pack(">qqqqi32x", 1, node["mtime"], node["ctime"], node["mtime"], node["version"])

    def close(self) -> None:
        pass


def _sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data
