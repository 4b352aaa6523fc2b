"""Send one flow and see whether it works at the first attempt, without retransmissions."""

import socket
import struct
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress

from tests.support.netfilter.barrier import Barrier, on_one_processor
from tests.support.netfilter.namespace import Namespace
from tests.support.netfilter.traffic import Traffic

# The K bit, Ethernet as the payload, and the key.
_GRE_HEADER = struct.pack("!HHI", 0x2000, 0x6558, 7)
# The I bit and the network's number.
_VXLAN_HEADER = struct.pack("!II", 0x08000000, 7 << 8)
_FRAMES = (b"first".ljust(64, b"."), b"second".ljust(64, b"."))
_ECHO_REPLY, _ECHO_REQUEST = 0, 8
# A connection that is closed in good order lives on and retransmits.
_RESET_ON_CLOSE = struct.pack("ii", 1, 0)


class Probe:
    """One attempt. Packets count only at the address and port that they were sent to, but their source may have been translated."""

    def __init__(self, traffic: Traffic, source_port: int, sender: Namespace, receiver: Namespace, barrier: Barrier) -> None:
        self._traffic = traffic
        self._source_port = source_port
        self._sender = sender
        self._receiver = receiver
        self._barrier = barrier
        self._destination = (traffic.destination, traffic.port or 0)
        self._sockets = ExitStack()

    def works(self) -> bool:
        prepare = {"udp": self._udp, "gre": self._gre, "tcp": self._tcp, "icmp": self._icmp}[self._traffic.protocol]
        with on_one_processor():
            with self._sockets:
                # A failure to open the sockets is no verdict.
                exchange = prepare()
                try:
                    worked = exchange()
                except OSError:
                    worked = False
            self._barrier.wait()
        return worked

    def _open(self, namespace: Namespace, address: tuple[str, int], kind: int, protocol: int = 0) -> socket.socket:
        opened = self._sockets.enter_context(namespace.socket(kind, protocol))
        opened.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        opened.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET_ON_CLOSE)
        # Routes may say that the host's address is not local.
        opened.setsockopt(socket.IPPROTO_IP, socket.IP_FREEBIND, 1)
        opened.bind(address)
        return opened

    def _udp(self) -> Callable[[], bool]:
        return self._tunnel(_VXLAN_HEADER, socket.SOCK_DGRAM, socket.IPPROTO_UDP)

    def _gre(self) -> Callable[[], bool]:
        return self._tunnel(_GRE_HEADER, socket.SOCK_RAW, socket.IPPROTO_GRE)

    def _tunnel(self, header: bytes, kind: int, protocol: int) -> Callable[[], bool]:
        receiver = self._open(self._receiver, self._destination, kind, protocol)
        sender = self._open(self._sender, (self._traffic.source, self._source_port), kind, protocol)

        def arrives(payload: bytes) -> bool:
            sender.sendto(payload, self._destination)
            self._barrier.wait()
            return any(packet.endswith(payload) for packet in _received(receiver))

        return lambda: all(arrives(header + frame) for frame in _FRAMES)

    def _tcp(self) -> Callable[[], bool]:
        listener = self._open(self._receiver, self._destination, socket.SOCK_STREAM)
        listener.listen()
        # A tunnel has a fixed source address, but the host's clients leave it to the routes.
        source = self._traffic.source if self._traffic.direction == "in" else "0.0.0.0"
        client = self._open(self._sender, (source, self._source_port), socket.SOCK_STREAM)

        def exchange() -> bool:
            client.connect_ex(self._destination)
            self._barrier.wait()
            # This comes before accept(), because data also completes a handshake whose last ACK was dropped.
            client.send(b"ruok", socket.MSG_NOSIGNAL)
            self._barrier.wait()
            server = self._sockets.enter_context(listener.accept()[0])
            request = server.recv(16, socket.MSG_DONTWAIT)
            server.send(b"imok", socket.MSG_NOSIGNAL)
            self._barrier.wait()
            return (request, client.recv(16)) == (b"ruok", b"imok")

        return exchange

    def _icmp(self) -> Callable[[], bool]:
        sender = self._open(self._sender, (self._traffic.source, 0), socket.SOCK_RAW, socket.IPPROTO_ICMP)

        def exchange() -> bool:
            sender.sendto(_echo(_ECHO_REQUEST, self._source_port), self._destination)
            self._barrier.wait()
            return any(packet.endswith(_echo(_ECHO_REPLY, self._source_port)) for packet in _received(sender))

        return exchange


def _received(receiver: socket.socket) -> Iterator[bytes]:
    with suppress(BlockingIOError):
        while True:
            yield receiver.recv(2048)


def _echo(kind: int, identifier: int) -> bytes:
    """Return a message of ping's size. Its data are zeros, which add nothing to the checksum."""
    sequence = 1
    checksum = -((kind << 8) + identifier + sequence) % 0xFFFF
    return struct.pack("!BBHHH56x", kind, 0, checksum, identifier, sequence)
