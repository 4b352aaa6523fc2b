# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real ZooKeeper on loopback for a benchmark, and a client that measures its round trips."""

from __future__ import annotations

import contextlib
import socket
import struct
import subprocess
import threading
import time
import zlib
from collections.abc import Iterator, Mapping
from pathlib import Path

from formats.nsdb import Node

# Debian's package, which the lab uses too.
DEBIAN_ARCHIVES = "zookeeper zookeeper-jute slf4j-api metrics-core snappy-java"
DEBIAN_CLASSPATH = ":".join(f"/usr/share/java/{name}.jar" for name in DEBIAN_ARCHIVES.split())
SESSION_MS = 24 * 3600 * 1000  # no session sends pings
START_S = 180
PAUSE_S = 0.01
EXISTS = 3
SNAPSHOT_VERSION = 2
OPEN_TO_ANYONE = -1  # in place of the number of an access list
AGENTS_SESSION = 1  # owns the ephemeral nodes
NODE_AGE_S = 30.25 * 86400  # a screen says "30 days" for hours, whether it rounds or cuts


def _sized(data: bytes) -> bytes:
    return struct.pack("!i", len(data)) + data


class Session:
    def __init__(self, port: int) -> None:
        self.port = port
        self._socket = socket.create_connection(("127.0.0.1", port), timeout=START_S)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._replies = self._socket.makefile("rb")
        self._socket.sendall(_sized(struct.pack("!iqiq", 0, 0, SESSION_MS, 0) + _sized(bytes(16)) + b"\0"))
        self._reply()

    def _reply(self) -> bytes:
        length = self._replies.read(4)
        if not length:
            raise ConnectionError("ZooKeeper closed the connection")
        return self._replies.read(int.from_bytes(length, "big"))

    def exists(self, path: str) -> bool:
        self._socket.sendall(_sized(struct.pack("!ii", 1, EXISTS) + _sized(path.encode()) + b"\0"))
        _request, _transaction, error = struct.unpack_from("!iqi", self._reply())
        return not error

    def round_trip_ms(self) -> float:
        began = time.perf_counter()
        self.exists("/")
        return (time.perf_counter() - began) * 1000

    @contextlib.contextmanager
    def round_trips(self) -> Iterator[list[tuple[float, float]]]:
        """The time of day and the milliseconds of each round trip, while the block lasts."""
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


def _write_snapshot(nodes: Mapping[str, Node], directory: Path) -> None:
    """As ZooKeeper's FileSnap does. That is much quicker than a request for each node, and the nodes can be old."""
    first_ms = int((time.time() - NODE_AGE_S) * 1000)
    database_id, sessions, access_lists = -1, 1, 0
    snapshot = bytearray(b"ZKSN" + struct.pack("!iq", SNAPSHOT_VERSION, database_id))
    snapshot += struct.pack("!iqii", sessions, AGENTS_SESSION, SESSION_MS, access_lists)
    for zxid, (path, node) in enumerate({"": Node(), **nodes}.items()):
        written_ms = first_ms + zxid
        owner = AGENTS_SESSION if node.is_ephemeral else 0
        stat = struct.pack("!qqqq12xqq", zxid, zxid, written_ms, written_ms, owner, zxid)  # its three versions are 0
        snapshot += _sized(path.encode()) + _sized(node.data) + struct.pack("!q", OPEN_TO_ANYONE) + stat
    end_mark = _sized(b"/")
    snapshot += end_mark
    snapshot += struct.pack("!q", zlib.adler32(snapshot)) + end_mark
    directory.mkdir(parents=True)
    (directory / f"snapshot.{len(nodes):x}").write_bytes(snapshot)


@contextlib.contextmanager
def filled(nodes: Mapping[str, Node], directory: Path, classpath: str) -> Iterator[Session]:
    """Start a standalone server with these nodes. Its data are in a new directory."""
    _write_snapshot(nodes, directory / "version-2")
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
