# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse zebra's routing table, which holds the routes of all protocols, and the version of Quagga or FRR."""

from __future__ import annotations

import re

from ..parsing.lines import Scan, lines, nonblank
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas
from .model import NextHop, Version, ZebraRoute
from .vtysh import ERROR, uptime

_VERSION = re.compile(r"(Quagga|FRRouting|FRR) ([0-9]\S{0,60})(?: \([^()\s]{0,255}\))?(?: on .{1,200})?\.?")
_VERSION_BOILERPLATE = re.compile(
    r"Copyright .*|This is (?:free|a git build).*|configured with:?.*|.*--[a-z]+.*|Built from.*|This software .*"
)


def parse_vtysh_version(text: str) -> Parsed[Version]:
    """Parse vtysh's ``show version`` into the software ("quagga" or "frr") and its version.

    Both come from the first line. The copyright and build details below it are skipped:

    FRRouting 8.4.4 (gw1) on Linux(6.1.0-13-amd64).
    Copyright 1996-2005 Kunihiro Ishiguro, et al.
    configured with:
        '--build=x86_64-linux-gnu' '--prefix=/usr'
    """
    scan = Scan(text)
    data = Version(software=None, version=None)
    for line, stripped in nonblank(text):
        match = _VERSION.fullmatch(stripped)
        if match is not None and line.terminated:
            product, version = match.groups()
            data = Version(software="quagga" if product == "Quagga" else "frr", version=version)
        elif data["software"] is None or not _VERSION_BOILERPLATE.fullmatch(stripped):
            scan.reject(line)
    return scan.result(data, understood=data["software"] is not None)


_PROTOCOLS = {
    "K": "kernel",
    "C": "connected",
    "L": "local",
    "S": "static",
    "R": "rip",
    "O": "ospf",
    "I": "isis",
    "B": "bgp",
    "E": "eigrp",
    "N": "nhrp",
    "T": "table",
    "v": "vnc",
    "V": "vnc-direct",
    "A": "babel",
    "D": "sharp",
    "F": "pbr",
    "f": "openfabric",
    "t": "table-direct",
}
_LEGEND = re.compile(r"Codes: .*|(?:[!-~] - [^,]{1,40}(?:,\s*|$)){1,12}")
_TABLE_HEADING = re.compile(r"(?:IPv[46] unicast )?VRF \S{1,64}?(?: table [0-9]+)?:|Table [0-9]+:|Routing entry for .*")
# Groups: protocol letter, > if selected, status flags (* if installed in the kernel), network, distance, metric, next hop and age.
_ROUTE = re.compile(
    r"([A-Za-z])(?:\[[0-9]{1,5}\])?([> ])([*qrbtod ]{1,3})((?:[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F:.]{2,45})/[0-9]{1,3})"
    r"(?: from \S{1,50})? (?:\[([0-9]{1,10})/([0-9]{1,10})\] )?(?:\([0-9]{1,10}\) )?(\S.*)"
)
_EXTRA_NEXT_HOP = re.compile(r" {1,6}([*qrbtod ]{1,3}) +((?:via|is directly connected|unreachable|blackhole)\b.*)")
_NEXT_HOP = re.compile(
    r"(?:via (?P<address>[0-9a-fA-F:.]{2,45})|is directly connected"
    r"|(?:unreachable|is directly connected, Null0)(?: \((?P<discards>[\w -]{1,40})\))?)"
    r"(?:,? \(recursive(?: is directly connected| via [0-9a-fA-F:.]{2,45})?\)| \(duplicate nexthop removed\))?"
)
_MAX_INTERFACE_NAME_LENGTH = 64
_AGE = re.compile(r"[0-9]{1,4}:[0-9]{2}:[0-9]{2}|(?:[0-9]{1,6}[ywdhm]){1,5}|never")
# Attributes between the next hop and the age.
_ATTRIBUTE = re.compile(
    r"weight [0-9]+|\(vrf \S{1,64}\)(?: inactive)?|(?:inactive|onlink|linkdown|dup|bh|rej|rejected|unreachable|blackhole)|src \S{1,45}"
    r"|label \S{1,200}|tag [0-9]+|SR-TE color [0-9]+|[0-9]+"
    r"|seg6\S* .*|encap (?:source|behavior) \S{1,64}|nh_?id [0-9]+|b(?:ackup)?[ :]\S+|rmap \S{1,64}|mtu [0-9]+"
)


def parse_vtysh_routes(text: str) -> Parsed[list[ZebraRoute]]:
    """Parse ``show ip route`` or ``show ipv6 route`` into the routes of all VRFs, in the order printed.

    Codes: K - kernel route, C - connected, S - static, R - RIP,
           > - selected route, * - FIB route, q - queued, r - rejected, b - backup
    B>* 0.0.0.0/0 [20/0] via 203.0.113.1, eth0, weight 1, 00:00:34
    C>* 203.0.113.0/24 is directly connected, eth0, 00:00:36
    S>* 10.82.0.0/16 [1/0] via 10.0.1.2, eth0, weight 1, 00:00:33
      *                    via 10.0.1.3, eth0, weight 1, 00:00:33
    S>* 198.51.100.0/24 [1/0] unreachable (blackhole), weight 1, 00:00:33
    """
    scan = Scan(text)
    routes: list[ZebraRoute] = []
    has_heading = False
    for line in lines(text):
        stripped = line.text.strip()
        if not line.terminated:
            # The line may have lost the route's age, or the end of its prefix.
            scan.truncated = True
        elif route := _parse_route(line.text):
            routes.append(route)
        elif routes and (next_hop := _parse_extra_next_hop(line.text)):
            routes[-1]["next_hops"].append(next_hop)
        elif _LEGEND.fullmatch(stripped) or _TABLE_HEADING.fullmatch(stripped):
            has_heading = True
        elif ERROR.match(stripped):
            scan.note_error(stripped)
        elif stripped:
            scan.reject(line)
    return scan.result(routes, understood=bool(routes) or has_heading)


def _parse_route(line: str) -> ZebraRoute | None:
    """Parse the first line of a route, or return None for any other line.

    Example: "B>* 0.0.0.0/0 [20/0] via 203.0.113.1, eth0, weight 1, 00:00:34".
    """
    match = _ROUTE.fullmatch(line)
    if match is None:
        return None
    code, selection, status_flags, network, distance, metric, rest = match.groups()
    next_hop = _parse_next_hop(status_flags, rest)
    if next_hop is None:
        return None
    return ZebraRoute(
        network=network,
        protocol=_PROTOCOLS.get(code),
        selected=selection == ">",
        distance=optional_int(distance),
        metric=optional_int(metric),
        up_s=_age_s(rest.rpartition(", ")[2]),
        next_hops=[next_hop],
    )


def _age_s(text: str) -> int | None:
    """Convert a route's age, such as "00:00:34" or "1d02h03m", to seconds; return None if the text is not a duration."""
    return uptime(text) if _AGE.fullmatch(text) else None


def _parse_extra_next_hop(line: str) -> NextHop | None:
    """Parse a continuation line of a multipath route, such as "  *   via 10.0.1.3, eth0", or return None for any other line."""
    match = _EXTRA_NEXT_HOP.fullmatch(line)
    return _parse_next_hop(*match.groups()) if match else None


def _parse_next_hop(status_flags: str, text: str) -> NextHop | None:
    """Parse a next hop, or return None if any part of it is not recognised.

    Args:
        status_flags: The flags at the start of the line. "*" means that the next hop is installed in the kernel.
        text: The rest of the line from the next hop on, such as "via 10.0.1.2, eth0, weight 1, 00:00:33".
    """
    hop_match = _NEXT_HOP.match(text)
    if hop_match is None:
        return None
    rest = text[hop_match.end() :]
    if rest and rest[0] not in ", ":
        return None
    link, attributes = _split_link_and_attributes(rest)
    if not all(map(_ATTRIBUTE.fullmatch, attributes)) or len(link or "") > _MAX_INTERFACE_NAME_LENGTH:
        return None
    return NextHop(
        address=hop_match["address"],
        link=None if link == "Null0" else link,
        installed="*" in status_flags,
        discards=_discard_type(hop_match, link, attributes),
    )


def _split_link_and_attributes(text: str) -> tuple[str | None, list[str]]:
    """Split ", eth0, weight 1, 00:00:34" into the interface (None if there is none) and the attributes, dropping the age."""
    parts = [part for part in split_commas(text) if not _AGE.fullmatch(part)]
    if not parts or _ATTRIBUTE.fullmatch(parts[0].partition(" (vrf")[0]):
        return None, parts
    # Quagga prints attributes after the interface without a comma, as in "eth0 inactive".
    link, *inline_attributes = parts[0].split(" ", 1)
    return link, inline_attributes + parts[1:]


def _discard_type(hop_match: re.Match[str], link: str | None, attributes: list[str]) -> str | None:
    """Return how a next hop discards packets, such as "blackhole" or "unreachable", or None if it forwards them.

    zebra marks a blackhole in several ways: "unreachable (blackhole)", the interface Null0, or the attribute "bh".

    Args:
        hop_match: The match of _NEXT_HOP. Its group "discards" holds the word in parentheses, if any.
        link: The outgoing interface, if one was printed.
        attributes: The words after the interface, such as "weight 1".
    """
    if hop_match["discards"]:
        return hop_match["discards"].lower()
    if "Null0" in hop_match.group() or link == "Null0":
        return "blackhole"
    if not hop_match.group().startswith("unreachable"):
        return None
    return "blackhole" if "bh" in attributes or "Null0" in hop_match.string else "unreachable"
