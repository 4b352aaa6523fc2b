"""Test which packets uplink.py counts as the connectivity test's requests and replies."""

from __future__ import annotations

import runpy
import socket
import struct

import pytest

from tests.support import ROOT

UPLINK = runpy.run_path(str(ROOT / "roles/connectivity/files/uplink.py"))
OWN, TARGET, STRANGER = "203.0.113.250", "198.51.100.7", "192.0.2.1"
PROBE_PORT = 20001  # the source port of a TCP probe, or the identifier of a ping
SYN, ACK = 2, 16
ECHO_REPLY, UNREACHABLE, ECHO_REQUEST = 0, 3, 8
OUTGOING, INCOMING = True, False
HEADER_BYTES = 14 + 20 + 20


def frame(protocol: int, transport: bytes, source: str = OWN, destination: str = TARGET) -> bytes:
    """Build an Ethernet frame with an IPv4 packet, in which only the fields that the program reads are set."""
    return struct.pack("!12xH9xB2x4s4s40s", 0x0800, protocol, socket.inet_aton(source), socket.inet_aton(destination), transport)


def tcp(source_port: int, destination_port: int, flags: int) -> bytes:
    return frame(socket.IPPROTO_TCP, struct.pack("!HH9xB", source_port, destination_port, flags))


def icmp(icmp_type: int) -> bytes:
    return frame(socket.IPPROTO_ICMP, struct.pack("!B3xH", icmp_type, PROBE_PORT))


def test_a_request_and_its_reply_are_counted_under_the_probes_port() -> None:
    assert UPLINK["port_of"](tcp(PROBE_PORT, 80, SYN), OUTGOING) == PROBE_PORT
    assert UPLINK["port_of"](tcp(80, PROBE_PORT, SYN | ACK), INCOMING) == PROBE_PORT
    assert UPLINK["port_of"](icmp(ECHO_REQUEST), OUTGOING) == PROBE_PORT
    assert UPLINK["port_of"](icmp(ECHO_REPLY), INCOMING) == PROBE_PORT


def test_later_segments_errors_foreign_pings_and_short_frames_are_not_counted() -> None:
    assert UPLINK["port_of"](tcp(PROBE_PORT, 80, ACK), OUTGOING) is None
    assert UPLINK["port_of"](icmp(UNREACHABLE), INCOMING) is None
    assert UPLINK["port_of"](icmp(ECHO_REQUEST), INCOMING) is None
    assert UPLINK["port_of"](b"short", INCOMING) is None


@pytest.mark.skipif(not hasattr(socket, "AF_PACKET"), reason="needs Linux")
def test_the_kernels_filter_hands_over_only_the_headers_of_test_packets() -> None:
    foreign = [frame(socket.IPPROTO_TCP, b"", *ends) for ends in [(STRANGER, TARGET), (STRANGER, OWN), (TARGET, STRANGER)]]
    ours = [frame(socket.IPPROTO_TCP, b"", *ends) for ends in [(OWN, TARGET), (TARGET, OWN)]]
    sender, receiver = socket.socketpair(type=socket.SOCK_DGRAM)
    with sender, receiver:
        UPLINK["attach_filter"](receiver, UPLINK["packet_filter"](OWN, TARGET))
        for sent in foreign + ours:
            sender.send(sent)
        for expected in ours:
            assert receiver.recv(200, socket.MSG_DONTWAIT) == expected[:HEADER_BYTES]
