# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real ZooKeeper on loopback for tests and benchmarks, and a client that writes to it and measures its round trips."""

from __future__ import annotations

import contextlib
import shutil
import socket
import struct
import subprocess
import threading
import time
import zlib
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from formats.nsdb import Node

# Debian's package, which the lab uses too.
DEBIAN_ARCHIVES = "zookeeper zookeeper-jute slf4j-api metrics-core snappy-java"
DEBIAN_CLASSPATH = ":".join(f"/usr/share/java/{name}.jar" for name in DEBIAN_ARCHIVES.split())
SESSION_MS = 24 * 3600 * 1000  # no session sends pings
START_S = 180
HANDSHAKE_S = 5  # a server that is starting may accept a connection and never answer it
PAUSE_S = 0.01
CREATE, DELETE, EXISTS, SET_DATA, MULTI = 1, 2, 3, 5, 14
FAILED = -1  # in place of the operation, in the reply to a multi
ANY_VERSION = -1
ALL_PERMISSIONS = 31
SNAPSHOT_VERSION = 2
OPEN_TO_ANYONE = -1  # in place of the number of an access list
AGENTS_SESSION = 1  # owns the ephemeral nodes
NODE_AGE_S = 30.25 * 86400  # a screen says "30 days" for hours, whether it rounds or cuts


class Write(NamedTuple):
    """One part of a multi: CREATE, DELETE or SET_DATA."""

    operation: int
    path: str
    node: Node = Node()


class Stat(NamedTuple):
    """The transactions that created and last wrote a node, and their times in milliseconds."""

    czxid: int
    mzxid: int
    ctime: int
    mtime: int
    version: int = 0


def is_installed() -> bool:
    """Return whether Java and Debian's ZooKeeper are installed."""
    return bool(shutil.which("java")) and all(Path(archive).exists() for archive in DEBIAN_CLASSPATH.split(":"))


def _sized(data: bytes) -> bytes:
    return struct.pack("!i", len(data)) + data


def _packed(write: Write) -> bytes:
    head = struct.pack("!i?i", write.operation, False, -1) + _sized(write.path.encode())
    if write.operation == DELETE:
        return head + struct.pack("!i", ANY_VERSION)
    if write.operation == SET_DATA:
        return head + _sized(write.node.data) + struct.pack("!i", ANY_VERSION)
    access_list = struct.pack("!ii", 1, ALL_PERMISSIONS) + _sized(b"world") + _sized(b"anyone")
    return head + _sized(write.node.data) + access_list + struct.pack("!i", write.node.is_ephemeral)


class Session:
    def __init__(self, port: int) -> None:
        self.port = port
        self._socket = socket.create_connection(("127.0.0.1", port), timeout=HANDSHAKE_S)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._replies = self._socket.makefile("rb")
        self._socket.sendall(_sized(struct.pack("!iqiq", 0, 0, SESSION_MS, 0) + _sized(bytes(16)) + b"\0"))
        self._reply()
        self._socket.settimeout(START_S)

    def _reply(self) -> bytes:
        length = self._replies.read(4)
        if not length:
            raise ConnectionError("ZooKeeper closed the connection")
        return self._replies.read(int.from_bytes(length, "big"))

    def exists(self, path: str) -> bool:
        self._socket.sendall(_sized(struct.pack("!ii", 1, EXISTS) + _sized(path.encode()) + b"\0"))
        _request, _transaction, error = struct.unpack_from("!iqi", self._reply())
        return not error

    def multi(self, writes: Iterable[Write]) -> None:
        """Write all in one transaction. Raises RuntimeError if the server refuses it."""
        end_mark = struct.pack("!i?i", -1, True, -1)
        self._socket.sendall(_sized(struct.pack("!ii", 1, MULTI) + b"".join(map(_packed, writes)) + end_mark))
        _request, _transaction, error, first_operation = struct.unpack_from("!iqii", self._reply())
        if error or first_operation == FAILED:
            raise RuntimeError("ZooKeeper refused a multi")

    def round_trip_ms(self) -> float:
        began = time.perf_counter()
        self.exists("/")
        return (time.perf_counter() - began) * 1000

    @contextlib.contextmanager
    def round_trips(self) -> Iterator[list[tuple[float, float]]]:
        """Measure round trips while the block runs, and yield the growing list of (Unix time, milliseconds)."""
        samples: list[tuple[float, float]] = []
        done = threading.Event()

        def sample() -> None:
            while not done.wait(PAUSE_S):
                samples.append((time.time(), self.round_trip_ms()))

        sampler = threading.Thread(target=sample)
        sampler.start()
        try:
            yield samples
        finally:
            done.set()
            sampler.join()


def _write_snapshot(nodes: Mapping[str, Node], stats: Mapping[str, Stat], directory: Path) -> None:
    """Write the nodes to a snapshot file, as ZooKeeper's FileSnap does.

    This is much quicker than a request for each node, and lets the nodes be backdated.
    """
    first_ms = int((time.time() - NODE_AGE_S) * 1000)
    database_id, sessions, access_lists = -1, 1, 0
    snapshot = bytearray(b"ZKSN" + struct.pack("!iq", SNAPSHOT_VERSION, database_id))
    snapshot += struct.pack("!iqii", sessions, AGENTS_SESSION, SESSION_MS, access_lists)
    for zxid, (path, node) in enumerate({"": Node(), **nodes}.items()):
        written_ms = first_ms + zxid
        owner = AGENTS_SESSION if node.is_ephemeral else 0
        written = stats.get(path) or Stat(zxid, zxid, written_ms, written_ms)
        stat = struct.pack("!qqqqi8xqq", *written, owner, written.czxid)  # its other two versions are 0
        snapshot += _sized(path.encode()) + _sized(node.data) + struct.pack("!q", OPEN_TO_ANYONE) + stat
    end_mark = _sized(b"/")
    snapshot += end_mark
    snapshot += struct.pack("!q", zlib.adler32(snapshot)) + end_mark
    directory.mkdir(parents=True)
    last_zxid = max([len(nodes), *(written.mzxid for written in stats.values())])
    (directory / f"snapshot.{last_zxid:x}").write_bytes(snapshot)


@contextlib.contextmanager
def filled(nodes: Mapping[str, Node], directory: Path, classpath: str, stats: Mapping[str, Stat] | None = None) -> Iterator[Session]:
    """Start a standalone server with these nodes. Its data are in a new directory. A node without a stat is a month old."""
    _write_snapshot(nodes, stats or {}, directory / "version-2")
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    settings = {
        "dataDir": directory,
        "clientPortAddress": "127.0.0.1",
        "clientPort": port,
        "tickTime": 2000,
        "maxSessionTimeout": SESSION_MS,
        "forceSync": "no",
        "admin.enableServer": "false",
        "4lw.commands.whitelist": "*",
    }
    (directory / "zoo.cfg").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    command = ["java", "-Xmx2g", "-cp", classpath, "org.apache.zookeeper.server.ZooKeeperServerMain", directory / "zoo.cfg"]
    log = directory / "log"
    with log.open("w") as output, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as server:
        try:
            session = _first_session(server, port, log)
            one_of_each_kind = {node.is_ephemeral: path for path, node in nodes.items()}
            if not all(map(session.exists, one_of_each_kind.values())):
                raise SystemExit("ZooKeeper did not keep all nodes of the snapshot")
            yield session
        finally:
            server.terminate()


def _first_session(server: subprocess.Popen[bytes], port: int, log: Path) -> Session:
    deadline = time.monotonic() + START_S
    while server.poll() is None and time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            return Session(port)
        time.sleep(0.5)
    raise SystemExit(f"ZooKeeper did not start. Install Debian's zookeeper, or use --classpath.\n{log.read_text()[-2000:]}")
