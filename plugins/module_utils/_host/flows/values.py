# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert the values in flow dumps to plain types. Each parser raises ValueError for invalid input.

Java prints numbers as signed. 8-bit and 16-bit numbers are converted to unsigned; 32-bit and 64-bit numbers are returned as printed.
"""

from __future__ import absolute_import, division, print_function

import binascii
import re
import socket

__metaclass__ = type

_INTEGER = re.compile(r"-?[0-9]{1,20}\Z")
_HEXADECIMAL = re.compile(r"0x[0-9a-fA-F]{1,16}\Z")
_BYTE = r"(?:25[0-5]|2[0-4][0-9]|[01]?[0-9]{1,2})"
_IPV4 = re.compile(_BYTE + r"(?:\." + _BYTE + r"){3}\Z")
_IPV6 = re.compile(r"[0-9a-fA-F]{1,4}(?::[0-9a-fA-F]{1,4}){7}\Z")
_MAC = re.compile(r"[0-9a-fA-F]{2}(?::[0-9a-fA-F]{2}){5}\Z")

FLAG_NAMES = ("FIN", "SYN", "RST", "PSH", "ACK", "URG", "ECE", "CWR", "NS")
_FLAG_BITS = {name: 1 << bit for bit, name in enumerate(FLAG_NAMES)}

# IANA numbers by the names in MidoNet's FlowMatch; it prints every other number as a signed byte.
_PROTOCOLS = {
    "icmp": 1, "igmp": 2, "ipv4-encap": 4, "tcp": 6, "egp": 8, "igp": 9, "udp": 17, "dccp": 33, "ipv6-encap": 41,
    "ipv6-route": 43, "ipv6-frag": 44, "gre": 47, "esp": 50, "ah": 51, "ipv6-icmp": 58, "ipv6-nonxt": 59, "ipv6-opts": 60,
    "ipip": 94, "etherip": 97, "vrrp": 112, "l2tp": 115, "sctp": 132,
}  # fmt: skip


def _parse_in_range(text, low, high):
    """Parse a decimal integer, or raise ValueError if it is malformed or not between `low` and `high` inclusive."""
    if not _INTEGER.match(text):
        raise ValueError("not a number")
    value = int(text)
    if not low <= value <= high:
        raise ValueError("out of range")
    return value


# A lookup table for unsigned8(), because most values in a dump are 8-bit numbers and there are few distinct ones.
_BYTES = {str(value): value & 0xFF for value in range(-0x80, 0x100)}


def unsigned8(text):
    """Parse an 8-bit number that Java may have printed as signed: "-1" becomes 255."""
    return _BYTES[text] if text in _BYTES else _parse_in_range(text, -0x80, 0xFF) & 0xFF


def unsigned16(text):
    """Parse a 16-bit number that Java may have printed as signed: "-32512" becomes 0x8100."""
    return _parse_in_range(text, -0x8000, 0xFFFF) & 0xFFFF


def signed32(text):
    """Parse a signed or unsigned 32-bit number, keeping the sign as printed."""
    return _parse_in_range(text, -0x80000000, 0xFFFFFFFF)


def signed64(text):
    """Parse a signed or unsigned 64-bit number, keeping the sign as printed."""
    return _parse_in_range(text, -0x8000000000000000, 0xFFFFFFFFFFFFFFFF)


def _parse_hexadecimal(text):
    """Parse a number such as "0x86dd", or raise ValueError if it is malformed."""
    if not _HEXADECIMAL.match(text):
        raise ValueError("not a hexadecimal number")
    return int(text, 16)


def hexadecimal8(text):
    """Parse a hexadecimal byte that Java may have sign-extended: "0xffffff80" becomes 128."""
    return _parse_hexadecimal(text) & 0xFF


def hexadecimal16(text):
    """Parse a hexadecimal 16-bit number that Java may have sign-extended: "0xffff86dd" becomes 0x86dd."""
    return _parse_hexadecimal(text) & 0xFFFF


def four_hex_digits(text):
    """Parse four hexadecimal digits without a prefix, as in the EtherType "0800"."""
    if len(text) != 4:
        raise ValueError("not four digits")
    return _parse_hexadecimal("0x" + text)


def ipv4(text):
    """Validate a dotted IPv4 address and return it unchanged."""
    if not _IPV4.match(text):
        raise ValueError("not an IPv4 address")
    return text


def ipv6(text):
    """Normalise an uncompressed IPv6 address (without "::") to eight groups of four lower-case digits."""
    if not _IPV6.match(text):
        raise ValueError("not an IPv6 address")
    return ":".join([group.rjust(4, "0") for group in text.lower().split(":")])


def any_ipv6(text):
    """Normalise an IPv6 address in any notation to eight groups of four lower-case digits."""
    try:
        digits = binascii.hexlify(socket.inet_pton(socket.AF_INET6, text)).decode("ascii")
    except (socket.error, ValueError, UnicodeError):
        raise ValueError("not an IPv6 address")
    return ":".join([digits[offset : offset + 4] for offset in range(0, 32, 4)])


def address(text):
    """Validate an IPv4 or uncompressed IPv6 address and return it in normalised form."""
    return ipv6(text) if ":" in text else ipv4(text)


def mac(text):
    """Validate a colon-separated MAC address and return it in lower case."""
    if not _MAC.match(text):
        raise ValueError("not a MAC address")
    return text.lower()


def flag_names(text):
    """Split text such as "SYN|ACK" into a list of valid TCP flag names; empty text gives an empty list."""
    names = text.split("|") if text else []
    for name in names:
        if name not in _FLAG_BITS:
            raise ValueError("not a TCP flag")
    return names


def seen_flag_names(text):
    """Parse the TCP flags that a flow has seen, such as "SYN|ACK", and drop a spurious NS.

    The flags are stored in a byte whose top bit is CWR. When that bit is set, Java's sign extension also sets NS, the ninth bit.
    """
    names = flag_names(text)
    return [name for name in names if name != "NS"] if "CWR" in names else names


def flag_bits(names):
    """Convert TCP flag names to their bits in the TCP header: ["SYN", "ACK"] becomes 0x12."""
    return sum(_FLAG_BITS[name] for name in set(names))


def protocol(text):
    """Parse an IP protocol number from its name or a signed byte: "tcp" becomes 6, and "-1" becomes 255."""
    return _PROTOCOLS[text] if text in _PROTOCOLS else unsigned8(text)


def fragment(text):
    """Validate the IP fragment type of a FlowMatch and return it unchanged."""
    if text not in ("None", "First", "Later"):
        raise ValueError("not a fragment type")
    return text
