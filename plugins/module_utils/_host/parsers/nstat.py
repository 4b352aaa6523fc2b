# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Counters of the network stack: `nstat -asz`, with -j, or /proc/net/snmp and /proc/net/netstat.

IpInAddrErrors                  0                  0.0
TcpExt: SyncookiesSent IPReversePathFilter
TcpExt: 0 9
"""

from __future__ import annotations

import re
from typing import Dict, List, NamedTuple

from . import _json
from ._lines import Line, Scan, nonblank, outcome
from ._numbers import maybe_integers
from ._parsed import Parsed

_LINE = re.compile(r"([A-Za-z][A-Za-z0-9]{1,60})\s+([0-9]{1,20})(?:\s+[0-9]{1,20}(?:\.[0-9]{1,6})?)?")
_HEAD = re.compile(r"#(?:kernel|extra|[0-9]{1,20}\.[0-9]{1,20} .*)")
_PAIR = re.compile(r"(?:/proc/net/[a-z0-9]{1,16}:)?([A-Za-z][A-Za-z0-9]{1,20}):((?: -?[A-Za-z0-9]{1,60})+) ?")


class _Heading(NamedTuple):
    """A line of /proc with the names of a group's counters. Their values follow on the next."""

    line: Line
    names: List[str]


def parse(text: str) -> Parsed[Dict[str, int]]:
    """Counters by name, in the names of nstat in all three forms: TcpExtIPReversePathFilter, IpInReceives, …"""
    return _parse_json(text) if _json.is_json(text) else _parse_plain(text)


def _parse_plain(text: str) -> Parsed[Dict[str, int]]:
    scan = Scan(text)
    counters: Dict[str, int] = {}
    has_title = False
    headings: Dict[str, _Heading] = {}  # by group, until their values have come
    for line, stripped in nonblank(text):
        if stripped.startswith("#"):
            # Nothing follows when no counter moved since nstat was last asked.
            has_title = has_title or _HEAD.fullmatch(stripped) is not None
        elif not line.terminated:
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
    return scan.result(counters, understood=bool(counters) or has_title)


def _add_values(counters: Dict[str, int], group: str, names: List[str], words: str) -> bool:
    """Add a line of values. Returns False if it does not have a number for each name."""
    # Some are signed: TcpMaxConn is -1.
    values = maybe_integers(words)
    if values is None or len(values) != len(names):
        return False
    counters.update({group + name: value for name, value in zip(names, values)})
    return True


def _parse_json(text: str) -> Parsed[Dict[str, int]]:
    content = _json.read(text)
    kernel = content.first_member("kernel")
    counters = {name: value for name, value in _json.items(kernel) if _json.is_int(value)}
    if counters or isinstance(kernel, dict):
        return outcome(text, counters, True, content.unread)
    return outcome(text, counters, False, content.unread or [_json.position(content.text, 0)])
