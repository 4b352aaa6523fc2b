# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fast paths for the largest outputs, in exactly the form that healthy hosts print.

Each function returns None for any other text, which the general parser then reads. The general parsers are the reference: both must give
the same result. docs/decisions/large-fleets.md has what each fast path gains.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Any, NamedTuple

from ..underlay import interface
from ..underlay.interface import Link
from .memo import memoised
from .parsed import OK, Parsed

# One interface of `ip -s link`: the lines that describe it, then its tables of counters.
_LINK = re.compile(r"([0-9].*\n(?:    (?!vf\b)[a-z].*\n)*)((?:    [RT]X.*\n [ 0-9]{1,200}\n){2,4})(?:    altname \S+\n)*")
_ROW_END = "|"

PORT_COUNTERS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")
# The head and a port exactly as mm-dpctl prints them.
_DATAPATH = re.compile(
    r"(?:Datapath name +|Name): ([\w.-]+)\n(?:Datapath index |Index): ([0-9]{1,10})\n"
    r"(?:Supports megaflows: (yes|no)\n)?(?:Datapath )?Stats: ?\n"
    + "".join(f"  {name} *[ :]([0-9]{{1,18}})\n" for name in ("Flows", "Hits", "Lost", "Misses"))
)
_PORT = re.compile(
    r"""Port #([0-9]{1,10}) ["']([\w.-]+)["'] +(NetDev|Internal|Gre|VXLan) +Stats\{"""
    + ", ".join(name + "=([0-9]{1,18})" for name in PORT_COUNTERS)
    + r"\}"
)

# A whole run of iputils' ping that got its answers, or else the rest of the text. A large fleet has hundreds of thousands of runs.
_PING = re.compile(
    r"### ([0-9.]{7,15})\nPING \1 \(\1\) (?:from [0-9.]{7,15} : )?([0-9]{1,6})\([0-9]{1,6}\) bytes of data\.\n"
    r"(?:[0-9]{1,6} bytes from \1: icmp_seq=[0-9]+ ttl=[0-9]+ time=[0-9.]+ ms\n)*\n--- \1 ping statistics ---\n"
    r"([1-9][0-9]{0,8}) packets transmitted, \3 received, 0% packet loss, time [0-9]+ms\n"
    r"rtt min/avg/max/mdev = [0-9.]{1,16}/([0-9]{1,9}\.[0-9]{1,6})/[0-9./]+ ms\nrc=0\n|((?s:.+))"
)


class _Layout(NamedTuple):
    """Where the counters are in an interface's rows of numbers, once these are joined with _ROW_END and split into words."""

    word_count: int
    first_row_end: int
    counters: list[tuple[int, str]]  # the index and name of each counter that we keep


def links(text: str, tap_counters: bool = True) -> Parsed[list[Link]] | None:
    """Read `ip -s link`, as ip_link.parse() does."""
    interfaces: list[Any] = []
    offset = 0
    while offset < len(text):
        block = _LINK.match(text, offset)
        if block is None:
            return None
        description, tables = block.groups()
        link = _described_link(description)
        if link is None:
            return None
        wants_counters = tap_counters or not link["name"].startswith("tap")
        counters = _link_counters(tables) if wants_counters else {}
        if counters is None:
            return None
        interfaces.append({**link, **counters})
        offset = block.end()
    return Parsed(OK, interfaces) if interfaces else None


@memoised
def _described_link(description: str) -> Link | None:
    """An interface from the lines above its counters, which are the same in both rounds."""
    if "\x1b" in description:
        return None
    header, *details = description[:-1].split("\n")
    link = interface.from_header(header)
    if link is None or not all(interface.read_detail(link, line) for line in details):
        return None
    return link


@lru_cache(maxsize=32)  # idle interfaces all have the same
def _link_counters(tables: str) -> dict[str, int] | None:
    rows = tables.split("\n")
    layout = _layout("\n".join(rows[::2]))
    words = " | ".join(rows[1::2]).split()
    if layout is None or len(words) != layout.word_count or words[layout.first_row_end] != _ROW_END:
        return None
    counters = {}
    for index, name in layout.counters:
        word = words[index]
        if word == "0":
            counters[name] = 0
        elif len(word) > 20 or word == _ROW_END:
            return None
        else:
            counters[name] = int(word)
    return counters


@memoised
def _layout(headings: str) -> _Layout | None:
    names: list[str] = []
    for heading in headings[:-1].split("\n"):
        columns = interface.counter_columns(heading)
        if columns is None:
            return None
        names += [*columns, _ROW_END]
    counters = [(index, name) for index, name in enumerate(names) if name not in ("", _ROW_END)]
    return _Layout(word_count=len(names) - 1, first_row_end=names.index(_ROW_END), counters=counters)


def datapath(text: str, tap_counters: bool = True) -> Parsed[dict[str, Any]] | None:
    """Read one datapath of mm-dpctl, as mm_dpctl.parse_show() does."""
    head = _DATAPATH.match(text)
    if head is None or not text.endswith("\n"):
        return None
    ports = [_port(line, tap_counters) for line in text[head.end() : -1].split("\n")]
    if not all(ports):
        return None
    name, index, megaflows, flows, hits, lost, misses = head.groups()
    data = {
        "name": name,
        "index": int(index),
        "supports_megaflows": None if megaflows is None else megaflows == "yes",
        "stats": {"flows": int(flows), "hits": int(hits), "lost": int(lost), "misses": int(misses)},
        "ports": ports,
    }
    return Parsed(OK, data)


@lru_cache(maxsize=128)  # idle ports are the same everywhere
def _port(line: str, tap_counters: bool) -> dict[str, Any] | None:
    match = _PORT.fullmatch(line)
    if match is None:
        return None
    number, name, port_type, *counters = match.groups()
    wants_counters = tap_counters or not name.startswith("tap")
    stats = dict(zip(PORT_COUNTERS, map(int, counters))) if wants_counters else None
    return {"no": int(number), "name": name, "type": port_type, "stats": stats}


def pings(text: str) -> Parsed[list[Any]] | None:
    """Read runs of ping without any loss, as ping.parse() does."""
    runs = []
    for peer, payload_bytes, count, rtt_avg_ms, unusual_rest in _PING.findall(text):
        if unusual_rest:
            return None
        sent = int(count)
        runs.append(
            {
                "peer": peer,
                "payload_bytes": int(payload_bytes),
                "sent": sent,
                "received": sent,
                "duplicates": 0,
                "loss_ratio": 0.0,
                "rtt_avg_ms": float(rtt_avg_ms),
                "error": None,
                "path_mtu": None,
                "exit_code": 0,
            }
        )
    return Parsed(OK, runs) if runs else None
