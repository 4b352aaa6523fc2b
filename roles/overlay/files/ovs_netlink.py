# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Query the kernel's Open vSwitch datapaths, in Python 2.7 or 3.

It only sends generic netlink dumps, which change nothing and need no privileges. The constants come from linux/openvswitch.h.
"""

import os
import socket
import struct
import sys

NETLINK_GENERIC = 16
REQUEST_DUMP = 0x301
MESSAGE_ERROR = 2
MESSAGE_DONE = 3
COMMAND_GET = 3

CONTROLLER = 16
FAMILY_ID = 1
FAMILY_NAME = 2

DATAPATH_NAME = 1
DATAPATH_STATS = 3
DATAPATH_MEGAFLOW_STATS = 4
DATAPATH_USER_FEATURES = 5
DATAPATH_MASKS_CACHE = 7

FLOW_KEY = 1
FLOW_ACTIONS = 2
FLOW_STATS = 3
FLOW_TCP_FLAGS = 4
FLOW_USED = 5
FLOW_MASK = 7
KEY_ENCAPSULATED = 1
KEY_IN_PORT = 3
KEY_ETHERNET = 4
KEY_IPV4 = 7
KEY_TCP = 9
KEY_UDP = 10
KEY_ICMP = 11
KEY_ARP = 13
KEY_TUNNEL = 16
KEY_TCP_FLAGS = 18
TUNNEL_ID = 0
TUNNEL_SOURCE = 1
TUNNEL_DESTINATION = 2
TUNNEL_TOS = 3
TUNNEL_TTL = 4
ACTION_OUTPUT = 1
ACTION_SET = 3
# For each type of flow key: its struct format in the kernel, and the format in which mm-dpctl prints it.
KEY_FORMS = {
    KEY_IN_PORT: ("=i", "InPort{%d}"),
    KEY_ETHERNET: ("6s6s", "Ethernet{src=%s, dst=%s}"),
    5: (">H", "VLAN{%d}"),
    6: (">H", "EtherType{0x%x}"),
    KEY_IPV4: ("4s4s4B", "KeyIPv4{src=%s, dst=%s, proto=%d, tos=%d, ttl=%d, frag=%d}"),
    8: (">16s16si4B", "IPv6{src=%s, dst=%s, label=%d, proto=%d, tclass=%d, hlimit=%d, frag=%d}"),
    KEY_TCP: (">2H", "TCP{src=%d, dst=%d}"),
    KEY_UDP: (">2H", "UDP{src=%d, dst=%d}"),
    KEY_ICMP: ("2B", "ICMP{type=0x%x, code=%d}"),
    12: ("2B", "ICMPv6{type=%d, code=%d}"),
    KEY_ARP: (">4s4sH6s6s", "KeyARP{sip=%s, tip=%s, op=%d, sha=%s, tha=%s}"),
    14: ("16s6s6s", "ND{target=%s, sll=%s, tll=%s}"),
    17: (">2H", "SCTP{src=%d, dst=%d}"),
}

MAX_FLOWS = 100000
# The flows of a connectivity test are not summed. They end at different times on the two hosts, which would look like loss.
TEST_MAC_PREFIX = b"\xd2\xa6\x7e"

MESSAGE_HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence, sender
GENERIC_HEADER = struct.Struct("=BBH")  # command, version, reserved
ATTRIBUTE_HEADER = struct.Struct("=HH")  # length, type
TYPE_BITS = 0x3FFF  # the top two bits are flags
EVERY_DATAPATH = struct.pack("=i", 0)


def records(data, header):
    """Yield (type, payload) for each netlink message or attribute in a buffer. Each is padded to a multiple of 4 bytes.

    Args:
        header: MESSAGE_HEADER or ATTRIBUTE_HEADER.

    Raises:
        ValueError: A length does not fit the buffer.
    """
    offset = 0
    while offset < len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        if length < header.size or offset + length > len(data):
            raise ValueError("the kernel's reply is malformed")
        yield kind & TYPE_BITS, data[offset + header.size : offset + length]
        offset += (length + 3) & ~3


def raise_if_failed(payload):
    """Raise OSError if the payload of a dump's final message holds an error code.

    This also applies to MESSAGE_DONE, in which the kernel reports a dump that failed.
    """
    code = -struct.unpack_from("=i", payload)[0]
    if code:
        raise OSError(code, os.strerror(code))


def attributes(data):
    """Parse a buffer of netlink attributes into {type: payload bytes}."""
    return dict(records(data, ATTRIBUTE_HEADER))


def dump(channel, family, family_header=b""):
    """Dump all objects of a generic netlink family, and yield (family-specific header, attributes) for each.

    Args:
        channel: The netlink socket.
        family: The family's numeric ID.
        family_header: For the Open vSwitch families, the packed index of the datapath.

    Raises:
        EnvironmentError: The kernel reports an error.
    """
    body = GENERIC_HEADER.pack(COMMAND_GET, 2, 0) + family_header
    channel.send(MESSAGE_HEADER.pack(MESSAGE_HEADER.size + len(body), family, REQUEST_DUMP, 0, 0) + body)
    while True:
        for kind, payload in records(channel.recv(65536), MESSAGE_HEADER):
            if kind in (MESSAGE_DONE, MESSAGE_ERROR):
                raise_if_failed(payload)
                return
            yield payload[GENERIC_HEADER.size : len(body)], attributes(payload[len(body) :])


def number(value):
    """Decode an unsigned 32-bit integer in the host's byte order."""
    return struct.unpack("=I", value)[0]


def printable(name):
    """Decode a NUL-terminated name, replacing spaces and anything but printable ASCII with "?"."""
    return "".join(chr(byte) if 32 < byte < 127 else "?" for byte in bytearray(name.rstrip(b"\0")))


def family_ids(channel):
    """Return the IDs of all generic netlink families by name.

    They are all listed because requesting one family by name would load its kernel module.
    """
    return {printable(family[FAMILY_NAME]): struct.unpack("=H", family[FAMILY_ID])[0] for _header, family in dump(channel, CONTROLLER)}


def find_datapath(channel, families):
    """Return (packed index, attributes) of the datapath "midonet". Raise KeyError if it or the kernel module is missing."""
    datapaths = dump(channel, families["ovs_datapath"], EVERY_DATAPATH)
    by_name = {printable(datapath[DATAPATH_NAME]): (index, datapath) for index, datapath in datapaths}
    return by_name["midonet"]


def uptime_centiseconds():
    """Return the time since boot in hundredths of a second. It comes from /proc, because Python 2.7 has no monotonic clock."""
    with open("/proc/uptime") as uptime:
        return int(uptime.read().split()[0].replace(".", ""))


def usage(flow):
    """Return a flow's (packets, bytes, last use in milliseconds since boot). All three are 0 if no packet has hit the flow."""
    packets, size = struct.unpack("=2Q", flow[FLOW_STATS]) if FLOW_STATS in flow else (0, 0)
    used_ms = struct.unpack("=Q", flow[FLOW_USED])[0] if FLOW_USED in flow else 0
    return packets, size, used_ms


def tunnel_address(key, end):
    """Return the tunnel's IPv4 address from the attributes of a flow key, or None if it is missing or 0.0.0.0.

    `end` is TUNNEL_SOURCE or TUNNEL_DESTINATION.
    """
    address = attributes(key.get(KEY_TUNNEL, b"")).get(end)
    return socket.inet_ntoa(address) if address and number(address) else None


def describe_address(packed):
    """Format a packed IPv4, MAC or IPv6 address, depending on its length."""
    if len(packed) == 4:
        return socket.inet_ntoa(packed)
    if len(packed) == 6:
        return "%02x:%02x:%02x:%02x:%02x:%02x" % struct.unpack("6B", packed)
    return "%x:%x:%x:%x:%x:%x:%x:%x" % struct.unpack(">8H", packed)


def main(report, *arguments):
    """Print the lines that report(netlink socket, *arguments) returns, and return the exit code.

    On failure, only a one-line message is printed, on standard error.
    """
    try:
        lines = report(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC), *arguments)
    except (EnvironmentError, KeyError, ValueError, struct.error) as error:
        sys.stderr.write("cannot read the datapaths: %s\n" % error)
        return 1
    sys.stdout.writelines(line + "\n" for line in lines)
    return 0
