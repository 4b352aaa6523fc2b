"""The oracle's servers and clients, and background traffic.

A TCP client sends a length and that many bytes. The server returns the bytes, followed by its endpoint's name.
A UDP server answers each datagram with that name.
"""

from __future__ import annotations

import socket
import struct
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from threading import Event, Thread
from typing import Any, TypedDict

from random_faults.resident.dhcp import offered_address
from random_faults.resident.namespaces import forget, inside

LENGTH = struct.Struct("!I")
NAME_BYTES = 64
# A healthy cloud loses the first answer now and then. TCP tries again, too.
UDP_TRIES = 3
SERVER_SECONDS = 4
TRAFFIC_PAUSE_SECONDS = 2
WORKERS = ThreadPoolExecutor(128)
TRAFFIC_STOPS: list[Event] = []


class Probe(TypedDict):
    protocol: str
    namespace: str
    address: str
    port: int
    size: int
    seconds: float


@contextmanager
def _closing(stream: socket.socket) -> Iterator[socket.socket]:
    """Close a stream, and abort it after an error, so that the kernel does not retransmit during an idle run."""
    with stream:
        try:
            yield stream
        except OSError:
            stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            raise


def _receive(stream: socket.socket, size: int, deadline: float) -> bytes:
    received = b""
    while len(received) < size:
        stream.settimeout(max(deadline - time.monotonic(), 0.001))
        chunk = stream.recv(min(size - len(received), 65536))
        if not chunk:
            raise ConnectionResetError
        received += chunk
    return received


def _answer(stream: socket.socket, name: bytes) -> None:
    deadline = time.monotonic() + SERVER_SECONDS
    with suppress(OSError), _closing(stream):
        (size,) = LENGTH.unpack(_receive(stream, LENGTH.size, deadline))
        stream.sendall(_receive(stream, size, deadline) + name.ljust(NAME_BYTES))
        # The client closes first, which shows that all has arrived.
        stream.recv(1)


def _serve_tcp(listener: socket.socket, name: bytes) -> None:
    while True:
        with suppress(OSError):
            WORKERS.submit(_answer, listener.accept()[0], name)


def _serve_udp(listener: socket.socket, name: bytes) -> None:
    while True:
        with suppress(OSError):
            listener.sendto(name, listener.recvfrom(1)[1])


def _listen(namespace: str, protocol: str, address: str, port: int) -> socket.socket:
    with inside(namespace):
        if protocol == "udp":
            listener = socket.socket(type=socket.SOCK_DGRAM)
            listener.bind((address, port))
            return listener
        listener = socket.create_server((address, port))
        # Otherwise a half-open connection repeats its SYN-ACK for a minute.
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_SYNCNT, 1)
        return listener


def serve(name: str, namespace: str, protocol: str, address: str, port: int) -> None:
    """Start a server that runs as long as this program."""
    listener = WORKERS.submit(_listen, namespace, protocol, address, port).result()
    loop = _serve_udp if protocol == "udp" else _serve_tcp
    Thread(target=loop, args=(listener, name.encode()), daemon=True).start()


def _exchange(probe: Probe, request: bytes, reply_size: int) -> bytes:
    deadline = time.monotonic() + probe["seconds"]
    with _closing(socket.socket()) as stream:
        stream.settimeout(probe["seconds"])
        stream.connect((probe["address"], probe["port"]))
        stream.sendall(request)
        return _receive(stream, reply_size, deadline)


def _ask_tcp(probe: Probe) -> str:
    payload = b"x" * probe["size"]
    reply = _exchange(probe, LENGTH.pack(len(payload)) + payload, len(payload) + NAME_BYTES)
    return reply.removeprefix(payload).decode(errors="replace").strip()


def _ask_http(probe: Probe) -> str:
    status_line = _exchange(probe, b"GET / HTTP/1.0\r\n\r\n", len("HTTP/1.1 200"))
    return status_line[-3:].decode(errors="replace")


def _ask_udp(probe: Probe) -> str:
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(probe["seconds"] / UDP_TRIES)
        client.connect((probe["address"], probe["port"]))
        for _ in range(UDP_TRIES):
            client.send(b"?")
            with suppress(socket.timeout):
                return client.recv(NAME_BYTES).decode(errors="replace")
    return ""


def _ask_dhcp(probe: Probe) -> str:
    return offered_address(probe["address"], probe["seconds"])


CLIENTS: dict[str, Callable[[Probe], str]] = {"tcp": _ask_tcp, "http": _ask_http, "udp": _ask_udp, "dhcp": _ask_dhcp}


def _ask(probe: Probe) -> str:
    try:
        with inside(probe["namespace"]):
            return CLIENTS[probe["protocol"]](probe)
    except OSError:
        return ""


def connect(probes: list[Probe]) -> list[str]:
    """Open all connections at once. Return each one's answer, which is empty if it failed."""
    return list(WORKERS.map(_ask, probes))


def clear_caches(namespaces: list[str]) -> None:
    list(WORKERS.map(forget, namespaces))


def _repeat(probes: list[Probe], stop: Event) -> None:
    while not stop.is_set():
        connect(probes)
        stop.wait(TRAFFIC_PAUSE_SECONDS)


def start_traffic(probes: list[Probe]) -> None:
    """Open these connections again and again, until `stop_traffic`."""
    stop = Event()
    TRAFFIC_STOPS.append(stop)
    Thread(target=_repeat, args=(probes, stop), daemon=True).start()


def stop_traffic() -> None:
    while TRAFFIC_STOPS:
        TRAFFIC_STOPS.pop().set()


REQUESTS: list[Callable[..., Any]] = [serve, connect, clear_caches, start_traffic, stop_traffic]
