# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the addresses of each interface from `ip addr show` (iproute2 3.x to 6.x, and busybox).

Example input:
    2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc pfifo_fast state UP qlen 1000
        link/ether 52:54:00:12:34:56 brd ff:ff:ff:ff:ff:ff
        inet 10.0.0.4/24 brd 10.0.0.255 scope global eth0
           valid_lft forever preferred_lft forever
        inet6 fe80::5054:ff:fe12:3456/64 scope link
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from . import ip_link


class Address(TypedDict):
    """One address of one interface."""

    link: Annotated[str, "The interface's name."]
    family: Annotated[str, "inet is IPv4, inet6 is IPv6."]
    address: Annotated[str, "The address without its prefix length."]
    prefix_length: Annotated[int | None, "The prefix length."]
    scope: Annotated[str | None, "The address scope: global, link, host or a number."]


_COMMAND = "underlay.ip_addr"
# Lines that describe the interface rather than its addresses, including the counters of -s.
_INTERFACE_DETAIL = re.compile(r"\s+(?:link/\S+|valid_lft|altname|alias|[RT]X(?: errors)?:|[0-9][0-9 ]*$|vf [0-9]+|promiscuity)")
_ADDRESS = re.compile(r"[0-9a-fA-F:.]{2,45}")
_ADDRESS_BITS = {"inet": 32, "inet6": 128}
_PREFIX_LENGTH = re.compile(r"[0-9]{1,3}")


def parse(text: str) -> Parsed[list[Address]]:
    """Parse `ip addr show` into a list of addresses, in the order printed."""
    scan = Scan(text)
    addresses: list[Address] = []
    link: str | None = None  # the interface that indented lines belong to
    for line, _stripped in scan.complete_lines():
        if line.text[0].isspace():
            if not link or not _read_indented(addresses, link, line.text):
                scan.reject(line)
        elif header := ip_link.parse_header(line.text):
            link = header["name"]
        elif link is None or not ip_link.is_unindented_continuation(line.text):
            link = None  # the addresses below an unreadable header must not go to the previous interface
            scan.reject(line)
    return scan.result(addresses, understood=bool(addresses) or link is not None)


def _read_indented(addresses: list[Address], link: str, line: str) -> bool:
    """Parse an indented line below the interface named `link`, and return whether the line was recognised.

    An "inet" or "inet6" line is appended to `addresses`. Lines that describe the interface itself are recognised but ignored.
    """
    words = line.split()
    if words[0] not in ("inet", "inet6"):
        return _INTERFACE_DETAIL.match(line) is not None or ip_link.is_detail(line)
    address = _parse_address(link, words)
    if address is not None:
        addresses.append(address)
    return address is not None


def _parse_address(link: str, words: list[str]) -> Address | None:
    """Parse the words of an address line such as "inet 10.0.0.4/24 scope global", or return None if they are invalid.

    A point-to-point address, "inet 10.0.0.4 peer 10.0.0.5/32 …", has its prefix length on the peer.
    """
    if len(words) < 2:
        return None
    family, local, *options = words
    address, _slash, length = local.partition("/")
    if len(options) > 1 and options[0] == "peer":
        length = options[1].partition("/")[2]
    if not _ADDRESS.fullmatch(address) or not _PREFIX_LENGTH.fullmatch(length) or int(length) > _ADDRESS_BITS[family]:
        return None
    scope = options[options.index("scope") + 1] if "scope" in options[:-1] else None
    return Address(link=link, family=family, address=address.lower(), prefix_length=int(length), scope=scope)


@subsystem("addresses", [_COMMAND])
def build(evidence: Evidence) -> list[Address]:
    """List the host's addresses from `ip addr`.

    Raises:
        Missing: The output is unusable. Every host has an address, so this includes empty output.
    """
    return evidence.read(_COMMAND, parse, allow_empty=False)
