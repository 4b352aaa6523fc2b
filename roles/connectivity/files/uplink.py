# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Record which of the connectivity test's external connections pass through an uplink. For Python 2.7 and 3.

Arguments: INTERFACE@ADDRESS TARGET. The kernel hands over only the headers of packets between these two addresses.

It appends "uplink INTERFACE out.PORT" for a request, and "uplink INTERFACE in.PORT" for a reply, to uplinks.seen in its working
directory. PORT is the endpoint's TCP port, or the identifier of its ping.
"""

from __future__ import absolute_import, division, print_function

import ctypes
import os
import select
import socket
import struct
import sys

ETH_P_ALL = 3
ETH_P_IP = 0x0800
SO_ATTACH_FILTER = 26
# Instructions of the Berkeley Packet Filter.
LOAD_WORD, LOAD_HALF_WORD, JUMP_IF_EQUAL, RETURN = 0x20, 0x28, 0x15, 0x06
# Offsets in a frame without IP options.
ETHERTYPE, PROTOCOL, SOURCE, DESTINATION, TRANSPORT = 12, 23, 26, 30, 34
HEADER_BYTES = 54
TCP_SYN = 2
ECHO_REPLY, ECHO_REQUEST = 0, 8


def packet_filter(address, target):
    """Return a classic BPF program that accepts the headers of IPv4 packets between two addresses.

    Each instruction is (opcode, instructions to skip if true, instructions to skip if false, operand).
    """
    endpoint_ip, target_ip = struct.unpack("!II", socket.inet_aton(address) + socket.inet_aton(target))
    return [
        (LOAD_HALF_WORD, 0, 0, ETHERTYPE),
        (JUMP_IF_EQUAL, 0, 7, ETH_P_IP),
        (LOAD_WORD, 0, 0, SOURCE),
        (JUMP_IF_EQUAL, 1, 0, endpoint_ip),
        (JUMP_IF_EQUAL, 0, 4, target_ip),
        (LOAD_WORD, 0, 0, DESTINATION),
        (JUMP_IF_EQUAL, 1, 0, endpoint_ip),
        (JUMP_IF_EQUAL, 0, 1, target_ip),
        (RETURN, 0, 0, HEADER_BYTES),
        (RETURN, 0, 0, 0),
    ]


def attach_filter(link, program):
    """Attach a BPF program from packet_filter() to the socket `link`."""
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *instruction) for instruction in program))
    link.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(program), ctypes.addressof(code)))


def port_of(frame, is_outgoing):
    """Return the test endpoint's TCP port or ping identifier from an outgoing request or an incoming reply, or None for other frames."""
    if len(frame) < HEADER_BYTES:
        return None
    (protocol,) = struct.unpack_from("B", frame, PROTOCOL)
    if protocol == socket.IPPROTO_ICMP:
        kind, identifier = struct.unpack_from("!B3xH", frame, TRANSPORT)
        return identifier if kind == (ECHO_REQUEST if is_outgoing else ECHO_REPLY) else None
    if protocol != socket.IPPROTO_TCP:
        return None
    source, destination, flags = struct.unpack_from("!HH9xB", frame, TRANSPORT)
    if is_outgoing:
        return source if flags & TCP_SYN else None
    return destination


def log_connection(interface, tag):
    """Append the line "uplink INTERFACE TAG" to uplinks.seen. A tag is "out.PORT", "in.PORT" or empty."""
    with open("uplinks.seen", "a") as stream:
        stream.write("uplink %s %s\n" % (interface, tag))


def main(uplink, target):
    """Capture on the uplink, logging each connection once per direction, until the test's clean-up removes the file "undo"."""
    interface, address = uplink.rsplit("@", 1)
    log_connection(interface, "")  # an uplink is listed even if it cannot be opened
    link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    attach_filter(link, packet_filter(address, target.partition(":")[0]))
    link.bind((interface, ETH_P_ALL))
    seen = set()
    while os.path.exists("undo"):
        if not select.select([link], [], [], 1)[0]:
            continue
        frame, origin = link.recvfrom(HEADER_BYTES)
        is_outgoing = origin[2] == socket.PACKET_OUTGOING
        port = port_of(frame, is_outgoing)
        tag = "%s.%s" % ("out" if is_outgoing else "in", port)
        if port and tag not in seen:
            seen.add(tag)
            log_connection(interface, tag)


if __name__ == "__main__":
    main(*sys.argv[1:])
