"""Test which packets uplink.py counts as the connectivity test's requests and replies."""

from __future__ import annotations

import runpy
import socket
import struct
from pathlib import Path

import pytest

UPLINK = runpy.run_path(str(Path(__file__).parents[4] / "roles/connectivity/files/uplink.py"))
OWN, TARGET, STRANGER = "203.0.113.250", "198.51.100.7", "192.0.2.1"
SYN, ACK = 2, 16


def frame(protocol: int, transport: bytes, source: str = OWN, destination: str = TARGET) -> bytes:
    return struct.pack("!12xH9xB2x4s4s40s", 0x0800, protocol, socket.inet_aton(source), socket.inet_aton(destination), transport)


def tcp(source: int, destination: int, flags: int) -> bytes:
    return frame(socket.IPPROTO_TCP, struct.pack("!HH9xB", source, destination, flags))


def icmp(kind: int) -> bytes:
    return frame(socket.IPPROTO_ICMP, struct.pack("!B3xH", kind, 20001))


def test_a_request_and_its_reply_have_the_same_port() -> None:
    packets = [(tcp(20001, 80, SYN), True), (tcp(80, 20001, SYN | ACK), False), (icmp(8), True), (icmp(0), False)]
    assert {UPLINK["port_of"](*packet) for packet in packets} == {20001}


def test_errors_and_later_packets_are_not_counted() -> None:
    packets = [(tcp(20001, 80, ACK), True), (icmp(3), False), (icmp(8), False), (b"short", False)]
    assert {UPLINK["port_of"](*packet) for packet in packets} == {None}


@pytest.mark.skipif(not hasattr(socket, "AF_PACKET"), reason="needs Linux")
def test_the_kernel_hands_over_only_the_headers_of_test_packets() -> None:
    ends = [(STRANGER, TARGET), (STRANGER, OWN), (TARGET, STRANGER), (OWN, TARGET), (TARGET, OWN)]
    frames = [frame(socket.IPPROTO_TCP, b"", *pair) for pair in ends]
    sender, receiver = socket.socketpair(type=socket.SOCK_DGRAM)
    with sender, receiver:
        UPLINK["attach_filter"](receiver, UPLINK["packet_filter"](OWN, TARGET))
        for sent in frames:
            sender.send(sent)
        for expected in frames[-2:]:
            assert receiver.recv(200, socket.MSG_DONTWAIT) == expected[:54]
