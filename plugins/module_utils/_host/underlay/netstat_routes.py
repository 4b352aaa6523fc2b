# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`netstat -nr` and `route -n`: the kernel's routing table in the old tools' form, IPv4 and IPv6.

Kernel IP routing table
Destination     Gateway         Genmask         Flags   MSS Window  irtt Iface
0.0.0.0         10.20.0.18      0.0.0.0         UG        0 0          0 eth1
10.99.0.0       -               255.255.255.0   !     0      -        0 -
"""

from __future__ import annotations

import ipaddress
import re

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from .ip_route import Route

# Column names are localised, but their positions are fixed.
_TITLE = re.compile(r"(?=[^0-9]{0,80}\bIP(?:v[46])?\b)[^.:/]{5,80}")
_FLAGS = re.compile(r"[A-Za-z!]{1,12}|-")
_IPV4 = ("Destination", "Gateway", "Genmask", "Flags")
_COLUMNS_4 = 8
_COLUMNS_6 = 7


def parse(text: str) -> Parsed[list[Route]]:
    """The routes in the tool's order, in the shape of ip_route."""
    scan = Scan(text)
    routes: list[Route] = []
    heading: list[str] = []
    for line, stripped in nonblank(text):
        if _TITLE.fullmatch(stripped):
            continue
        words = stripped.split()
        if columns := _column_names(words):
            heading = columns
        elif line.terminated and (route := _read_row(words, heading)):
            routes.append(route)
        else:
            scan.reject(line)
    return scan.table_result(routes, has_heading=bool(heading))


def _column_names(words: list[str]) -> list[str] | None:
    """The English names of the columns if the line is a heading."""
    if words[0] == "Destination" and ("Iface" in words or words[-1] == "If"):
        return ["Iface" if word == "If" else word for word in words]
    if len(words) == _COLUMNS_4 and words[2] == "Genmask":
        fifth = "MSS" if "MSS" in words else "Metric"
        return [*_IPV4, fifth, *words[5:7], "Iface"]
    return None


def _read_row(words: list[str], heading: list[str]) -> Route | None:
    if not heading:
        return None
    return _ipv4_route(words, heading) if "Genmask" in heading else _ipv6_route(words)


def _ipv4_route(words: list[str], heading: list[str]) -> Route | None:
    if len(words) != len(heading) or len(words) < _COLUMNS_4:
        return None
    address, gateway, netmask, flags = words[:4]
    if not _FLAGS.fullmatch(flags):
        return None
    # Without -n the default route has a name; those of other networks lead nowhere.
    if address == "default":
        address = "0.0.0.0"
    try:
        network = ipaddress.IPv4Network(f"{address}/{netmask}", strict=False)
    except ValueError:
        return None
    metric = maybe_integer(words[heading.index("Metric")]) if "Metric" in heading else None
    return _route(network, gateway, flags, metric, words[heading.index("Iface")])


def _ipv6_route(words: list[str]) -> Route | None:
    if len(words) != _COLUMNS_6:
        return None
    destination, gateway, flags, printed_metric, _references, _uses, link = words
    if not _FLAGS.fullmatch(flags):
        return None
    try:
        network = ipaddress.IPv6Network(destination.replace("[::]/0", "::/0"), strict=False)
    except ValueError:
        return None
    metric = maybe_integer(printed_metric)
    if metric is not None and metric < 0:
        # A metric of -1 is that of the kernel's own "no route" at the end.
        metric = None
    return _route(network, gateway, flags, metric, link)


def _route(network: ipaddress.IPv4Network | ipaddress.IPv6Network, gateway: str, flags: str, metric: int | None, link: str) -> Route:
    # These tools don't distinguish between blackhole, unreachable and prohibit routes.
    rejects = "!" in flags or link in ("*", "-")
    has_gateway = "G" in flags and gateway not in ("*", "-", "0.0.0.0", "::")
    return Route(
        destination="default" if network.prefixlen == 0 else str(network),
        type="unreachable" if rejects else "unicast",
        gateway=gateway if has_gateway else None,
        link=None if rejects else link,
        source=None,
        metric=metric,
        table=None,
        linkdown=False,
        dead=False,
        multipath=False,
    )
