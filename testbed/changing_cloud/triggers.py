# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Change a cloud at chosen moments of a run. The playbook's own requests set them off, and wait until the change is made."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator
from typing import BinaryIO

from changing_cloud.calls import Call, serving
from changing_cloud.hosts import NSDB_COMMAND

BEFORE_SNAPSHOT = "after round 1, before NSDB is read"
DURING_SNAPSHOT = "after the ports and chains were read, before the rules"
# The reader makes further passes while it meets changes.
WHILE_LISTING = tuple(f"in pass {number}, after the ports were listed, before the floating IPs" for number in (1, 2, 3, 4))
AFTER_SNAPSHOT = "after NSDB was read, before any other call"
BEFORE_ROUND_2 = "before any host's round 2"
AFTER_ROUND_2 = "before the first call to a host that has finished round 2"

_GET_CHILDREN = 8

Action = Callable[[], object]


class Triggers:
    """Actions that each run once, at a chosen moment. `waiting` holds those that have not run yet."""

    def __init__(self) -> None:
        self.waiting: dict[str, list[Action]] = {}
        self._lock = threading.Lock()
        self._has_read = False
        self._listings = iter(WHILE_LISTING)
        self._past_round_2: set[str] = set()

    def at(self, moment: str, action: Action) -> None:
        """Schedule an action. Moments during the read of NSDB require in_front_of()."""
        self.waiting.setdefault(moment, []).append(action)

    def before_call(self, call: Call) -> None:
        """Run the actions that are due before this call. This is a listener for calls.received()."""
        with self._lock:
            if self._has_read:
                self._reach(AFTER_SNAPSHOT)
            if NSDB_COMMAND in call.commands:
                self._has_read = True
                self._reach(BEFORE_SNAPSHOT)
            if call.host in self._past_round_2:
                self._reach(AFTER_ROUND_2)
            if call.round == 2:
                self._past_round_2.add(call.host)
                self._reach(BEFORE_ROUND_2)

    @contextlib.contextmanager
    def in_front_of(self, zookeeper_port: int) -> Iterator[int]:
        """Start a relay to ZooKeeper that watches the requests, and yield its port."""
        relay = _Relay(zookeeper_port, self._before_request)
        with serving(relay):
            yield relay.server_address[1]

    def _before_request(self, request: bytes) -> None:
        operation = int.from_bytes(request[8:12], "big")
        if operation == _GET_CHILDREN and b"/models/FloatingIp" in request:
            self._reach(next(self._listings, ""))
        if b"/models/Rule/" in request:
            self._reach(DURING_SNAPSHOT)

    def _reach(self, moment: str) -> None:
        for action in self.waiting.pop(moment, []):
            action()


class _Relay(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, zookeeper_port: int, before: Callable[[bytes], None]) -> None:
        super().__init__(("127.0.0.1", 0), _Connection)
        self.zookeeper_port = zookeeper_port
        self.before = before


class _Connection(socketserver.StreamRequestHandler):
    """Passes one request at a time, so that each is answered clearly before or after a change."""

    server: _Relay
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with socket.create_connection(("127.0.0.1", self.server.zookeeper_port)) as zookeeper, contextlib.suppress(ConnectionError):
            replies = zookeeper.makefile("rb")
            while request := _next_message(self.rfile):
                self.server.before(request)
                zookeeper.sendall(request)
                if request.isalpha():
                    self.wfile.write(replies.read())
                    return
                self.wfile.write(_next_message(replies))


def _next_message(stream: BinaryIO) -> bytes:
    """Read a length-prefixed message or a four-letter command such as srvr. The result is empty at the end of the stream."""
    head = stream.read(4)
    if head.isalpha():
        return head
    return head + stream.read(int.from_bytes(head, "big"))
