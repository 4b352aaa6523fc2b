"""Wait until packets have arrived or are lost, without sleeping.

veth and lo put each packet into a queue of the current processor. All namespaces share it, and it keeps the order. So once a marker has
come through, every earlier packet from this processor has made one more hop, however busy the machine is.
"""

import ctypes
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager

from tests.support.netfilter.namespace import Namespace

# A TCP handshake takes three hops. ARP, a proxy's handshake or a detour over lo add some.
_HOPS = 10
_TIMEOUT_S = 60
_LIBC = ctypes.CDLL(None)


@contextmanager
def on_one_processor() -> Iterator[None]:
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {_LIBC.sched_getcpu()})
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


class Barrier:
    """A socket that sends markers to itself, in a namespace without rules."""

    def __init__(self, namespace: Namespace) -> None:
        self._socket = namespace.socket(socket.SOCK_DGRAM)
        self._socket.settimeout(_TIMEOUT_S)
        self._socket.bind(("127.0.0.1", 0))
        self._socket.connect(self._socket.getsockname())

    def close(self) -> None:
        self._socket.close()

    def wait(self) -> None:
        """Wait for the packets that were sent in the same `on_one_processor()`, and for their answers."""
        try:
            for _ in range(_HOPS):
                self._socket.send(b".")
                self._socket.recv(1)
        except OSError as error:
            # A probe takes an OSError for a verdict.
            raise RuntimeError("a marker was lost") from error
