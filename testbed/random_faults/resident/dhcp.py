"""Ask for a DHCP offer through a packet socket, as a VM without an address does."""

from __future__ import annotations

import fcntl
import os
import socket
import struct
import time

ETH_P_IP = 0x0800
SIOCGIFADDR = 0x8915
BROADCAST = b"\xff" * 6
# The magic cookie, the message type DISCOVER, and the end of the options.
OPTIONS = bytes([99, 130, 83, 99, 53, 1, 1, 255])
BOOTP_START = 28
BOOTP_REPLY = b"\x02"


def _interface_with(address: str) -> str:
    with socket.socket(type=socket.SOCK_DGRAM) as control:
        for _, name in socket.if_nameindex():
            try:
                reply = fcntl.ioctl(control, SIOCGIFADDR, struct.pack("40s", name.encode()))
            except OSError:
                continue
            if socket.inet_ntoa(reply[20:24]) == address:
                return name
    raise OSError(f"no interface has {address}")


def _checksum(header: bytes) -> bytes:
    total = sum(struct.unpack("!10H", header))
    return struct.pack("!H", 0xFFFF - total % 0xFFFF)


def _discover(mac: bytes, transaction: bytes) -> bytes:
    bootp = struct.pack("!4B4s20x16s192x64s", 1, 1, len(mac), 0, transaction, mac, OPTIONS)
    udp = struct.pack("!4H", 68, 67, 8 + len(bootp), 0) + bootp
    header = struct.pack("!BxH4xBB6x4s", 0x45, 20 + len(udp), 64, socket.IPPROTO_UDP, BROADCAST)
    return header[:10] + _checksum(header) + header[12:] + udp


def offered_address(own_address: str, seconds: float) -> str:
    """Return the address that is offered on the interface that has `own_address`."""
    interface = _interface_with(own_address)
    transaction = os.urandom(4)
    deadline = time.monotonic() + seconds
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, ETH_P_IP))
        mac = link.getsockname()[4]
        link.sendto(_discover(mac, transaction), (interface, ETH_P_IP, 0, 0, BROADCAST))
        while (remaining := deadline - time.monotonic()) > 0:
            link.settimeout(remaining)
            bootp = link.recv(600)[BOOTP_START:]
            if bootp[:1] == BOOTP_REPLY and bootp[4:8] == transaction:
                return socket.inet_ntoa(bootp[16:20])
    raise TimeoutError
