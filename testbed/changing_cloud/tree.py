# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""NSDB's nodes. Until a ZooKeeper serves them, changes can be dated in the past."""

from __future__ import annotations

import contextlib
import itertools
import re
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

import zookeeper_server
from formats import nsdb
from formats.nsdb import Node
from zookeeper_server import CREATE, DELETE, SET_DATA, Stat, Write

Nodes = Mapping[str, Node]

MODELS = f"{nsdb.ROOT}/models"
_PROVENANCE = f"{nsdb.ROOT}/objects"
_FIRST_ZXID = 100_000_000  # above those of the nodes that never changed
_FIELD = re.compile(rb"\w.*\n(?:[ }].*\n)*")


class Tree:
    """NSDB's nodes by path. Until the tree is served, changes are dated at the Unix time `past_s`."""

    def __init__(self, nodes: Nodes) -> None:
        self.nodes = dict(nodes)
        self.past_s = time.time()
        self._stats: dict[str, Stat] = {}
        self._zxids = itertools.count(_FIRST_ZXID)
        self._session: zookeeper_server.Session | None = None

    @contextlib.contextmanager
    def served(self, directory: Path, classpath: str = zookeeper_server.DEBIAN_CLASSPATH) -> Iterator[int]:
        """Start a ZooKeeper that gets all further changes. Yields its port."""
        with zookeeper_server.filled(self.nodes, directory, classpath, self._stats) as self._session:
            yield self._session.port

    def merge(self, before: Nodes, after: Nodes, writer: int) -> None:
        """Write the difference between two versions of a part of the cloud, in one multi."""
        gone = [path for path in reversed(list(before)) if path not in after and not _is_folder_of_kind(path)]
        writes = [Write(DELETE, path) for path in gone if path in self.nodes]
        for path, node in after.items():
            if path not in before and path not in self.nodes:
                writes.append(Write(CREATE, path, node))
            elif before.get(path, node) != node:
                data = _merged(self.nodes[path].data, before[path].data, node.data)
                writes += _update(path, node._replace(data=data), writer)
        self.commit(writes)

    def commit(self, writes: list[Write]) -> None:
        """Apply one multi."""
        for write in writes:
            if write.operation == DELETE:
                del self.nodes[write.path]
            else:
                self.nodes[write.path] = write.node
        if self._session is None:
            self._date(writes)
        elif writes:
            self._session.multi(writes)

    def _date(self, writes: list[Write]) -> None:
        zxid = next(self._zxids)
        now_ms = int(self.past_s * 1000)
        long_ago_ms = int(now_ms - zookeeper_server.NODE_AGE_S * 1000)
        for write in writes:
            if write.operation == CREATE:
                self._stats[write.path] = Stat(zxid, zxid, now_ms, now_ms)
                continue
            earlier = self._stats.get(write.path, Stat(1, 1, long_ago_ms, long_ago_ms))
            self._stats[write.path] = earlier._replace(mzxid=zxid, mtime=now_ms, version=earlier.version + 1)


def fields_of(message: bytes) -> list[bytes]:
    """Split a message in protobuf's text format into its top-level fields, with one for each entry of a list."""
    return _FIELD.findall(message)


def _is_folder_of_kind(path: str) -> bool:
    return path.rpartition("/")[0] in (MODELS, _PROVENANCE)


def _update(path: str, node: Node, writer: int) -> Iterator[Write]:
    yield Write(SET_DATA, path, node)
    if path.startswith(MODELS):
        yield Write(SET_DATA, path.replace(MODELS, _PROVENANCE), Node(nsdb.provenance(writer)))


def _merged(whole: bytes, before: bytes, after: bytes) -> bytes:
    """Apply the difference between `before` and `after` to the message `whole`.

    Those two describe only part of the cloud, whereas a whole network, for example, also lists ports outside that part.
    """
    old, new = fields_of(before), fields_of(after)
    removed = set(old) - set(new)
    fields = [field for field in fields_of(whole) if field not in removed]
    position = 0
    for field in new:
        if field not in old:
            fields.insert(position, field)
        if field in fields:
            position = fields.index(field) + 1
    return b"".join(fields)
