# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stand-in for ZooKeeper that serves a recorded tree (see nsdb-and-api/NOTES.md), and the facts that the reader gets from it.

The lab and benchmarks/nsdb_client.py run the same reader against real servers.
"""

from __future__ import annotations

import base64
import json
import lzma
import os
import socketserver
import struct
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

from tests.support.clouds import recorded_cloud

READER = recorded_cloud.ROLES / "topology/files/read_nsdb.py"
MODELS = "/midonet/zoom/0/models"
GET_DATA, GET_CHILDREN, SYNC, CLOSE_SESSION = 4, 8, 9, -11
NO_NODE = -101


def recording(name: str) -> dict[str, Any]:
    """Load a fresh copy of a recording in nsdb-and-api/."""
    return json.loads(lzma.decompress((recorded_cloud.RECORDED.parent / "nsdb-and-api" / f"{name}.json.xz").read_bytes()))


def in_protobuf(identity: str) -> str:
    """Format a UUID as a field value in protobuf's text format."""
    upper, lower = divmod(uuid.UUID(identity).int, 2**64)
    return f"{{\n  msb: {upper}\n  lsb: {lower}\n}}\n"


def _sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


class Server(socketserver.ThreadingTCPServer):
    """A fake ZooKeeper server.

    `before` is called with the path of each request. It may change the tree, return an error code, or raise ConnectionError.
    """

    daemon_threads = True

    def __init__(self, tree: dict[str, dict[str, Any]], mode: str = "follower") -> None:
        super().__init__(("127.0.0.1", 0), _Session)
        self.mode = mode
        self.latency_ms = 0  # the average that it reports
        self.session_delay_s = 0.0
        self.before: Callable[[str], int | None] = lambda _path: None
        self.requests: list[tuple[int, str, bool]] = []  # operation, path, and whether it sets a watch
        self.zxid = 0
        self.tree: dict[str, dict[str, Any]] = {}
        self._children: dict[str, set[str]] = {}
        for path, node in sorted(tree.items(), key=lambda item: item[1]["mtime"]):
            self.write(path, node)

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.server_address[1]}"

    def write(self, path: str, node: dict[str, Any]) -> None:
        self.zxid += 1
        self.tree[path] = {**node, "zxid": self.zxid}
        parent, _slash, name = path.rpartition("/")
        self._children.setdefault(parent, set()).add(name)

    def delete(self, path: str) -> None:
        self.zxid += 1
        del self.tree[path]
        parent, _slash, name = path.rpartition("/")
        self._children[parent].remove(name)

    def respond(self, operation: int, path: str) -> tuple[int, bytes]:
        """Return the error code and the body of the response to a request."""
        error = self.before(path)
        if operation == SYNC:
            return error or 0, b""
        if error or path not in self.tree:
            return error or NO_NODE, b""
        if operation == GET_CHILDREN:
            names = self._children.get(path, ())
            return 0, struct.pack(">i", len(names)) + b"".join(_sized(name.encode()) for name in names)
        node = self.tree[path]
        data = node.get("text", "").encode() or base64.b64decode(node.get("base64", ""))
        children = len(self._children.get(path, ()))
        return 0, _sized(data) + struct.pack(">qqqqi20xi8x", 1, node["zxid"], node["ctime"], node["mtime"], node["version"], children)


class _Session(socketserver.StreamRequestHandler):
    server: Server
    disable_nagle_algorithm = True

    def handle(self) -> None:
        start = self.rfile.read(4)
        if start == b"srvr":
            status = f"Latency min/avg/max: 0/{self.server.latency_ms}/900\nMode: {self.server.mode}\n"
            self.wfile.write(status.encode() if self.server.mode else b"This ZooKeeper instance is not currently serving requests\n")
            return
        self.rfile.read(int.from_bytes(start, "big"))
        if self.server.mode in ("", "read-only"):
            return
        time.sleep(self.server.session_delay_s)
        self.wfile.write(_sized(struct.pack(">iiq", 0, 20000, 1) + _sized(bytes(16)) + b"\0"))
        with suppress(ConnectionError, struct.error):
            while self._reply():
                pass

    def _reply(self) -> bool:
        request = self.rfile.read(int.from_bytes(self.rfile.read(4), "big"))
        number, operation = struct.unpack_from(">ii", request)
        if operation == CLOSE_SESSION:
            return False
        path = request[12:-1].decode()
        self.server.requests.append((operation, path, request[-1] == 1))
        error, body = self.server.respond(operation, path)
        self.wfile.write(_sized(struct.pack(">iqi", number, self.server.zxid, error) + body))
        return True


@contextmanager
def served(tree: dict[str, dict[str, Any]], mode: str = "follower") -> Iterator[Server]:
    """Serve the tree in a background thread. An empty mode imitates a server without a quorum."""
    with Server(tree, mode) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def read(*servers: Server, seconds: float = 60, python: str = sys.executable, names: Iterable[str] = (), more: str = "") -> Output:
    """Run the NSDB reader, and return its unredacted output. With `names`, it takes a partial snapshot."""
    environment = {**os.environ, "MIDO_ZOOKEEPER_HOSTS": ",".join(server.address for server in servers)}
    command = [python, "-E", "-S", "-", " ".join([str(seconds), "unused", "-", *(name.encode().hex() for name in names), more])]
    ended = subprocess.run(command, input=read_program(READER), env=environment, capture_output=True, text=True, check=False)
    state = "failed" if ended.returncode else "ok"
    return nsdb_journal.unpack(Output("topology.nsdb", state=state, exit_code=ended.returncode, stdout=ended.stdout, stderr=ended.stderr))


def redacted(output: Output) -> list[Output]:
    return list(Pseudonymiser(b"key").scrub_all([output], recorded_cloud.COMMANDS, 30))


def output_of(tree: dict[str, dict[str, Any]]) -> Output:
    with served(tree) as server:
        return read(server)


def topology_of(tree: dict[str, dict[str, Any]]) -> Topology:
    return recorded_cloud.from_outputs(redacted(output_of(tree)))
