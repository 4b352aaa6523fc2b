# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Counters of the network stack: /proc/net/snmp and /proc/net/netstat, and /proc/net/xfrm_stat with one counter a line.

TcpExt: SyncookiesSent IPReversePathFilter
TcpExt: 0 9
XfrmInNoPols                0
"""

from __future__ import annotations

import re
from typing import NamedTuple

from ..parsing.lines import Line, Scan, nonblank
from ..parsing.numbers import maybe_integers
from ..parsing.parsed import Parsed

_LINE = re.compile(r"([A-Za-z][A-Za-z0-9]{1,60})\s+([0-9]{1,20})")
_PAIR = re.compile(r"(?:/proc/net/[a-z0-9]{1,16}:)?([A-Za-z][A-Za-z0-9]{1,20}):((?: -?[A-Za-z0-9]{1,60})+) ?")


class _Heading(NamedTuple):
    """A line of /proc with the names of a group's counters. Their values follow on the next."""

    line: Line
    names: list[str]


def parse(text: str) -> Parsed[dict[str, int]]:
    """Counters by name, named as nstat names them: TcpExtIPReversePathFilter, IpInReceives, …"""
    scan = Scan(text)
    counters: dict[str, int] = {}
    headings: dict[str, _Heading] = {}  # by group, until their values have come
    for line, stripped in nonblank(text):
        if not line.terminated:
            scan.reject(line)
        elif counter := _LINE.fullmatch(stripped):
            name, value = counter.groups()
            counters[name] = int(value)
        elif row := _PAIR.fullmatch(stripped):
            group, words = row.groups()
            heading = headings.pop(group, None)
            if heading is not None:
                if _add_values(counters, group, heading.names, words):
                    continue
                scan.reject(heading.line)
            headings[group] = _Heading(line, words.split())
        else:
            scan.reject(line)
    for heading in headings.values():
        scan.reject(heading.line)
    scan.unread.sort(key=lambda position: position.line)
    return scan.result(counters, understood=bool(counters))


def _add_values(counters: dict[str, int], group: str, names: list[str], words: str) -> bool:
    """Add a line of values. Returns False if it does not have a number for each name."""
    # Some are signed: TcpMaxConn is -1.
    values = maybe_integers(words)
    if values is None or len(values) != len(names):
        return False
    counters.update({group + name: value for name, value in zip(names, values)})
    return True
