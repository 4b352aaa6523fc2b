# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read one datapath and its ports from mm-dpctl; flows/ reads flow dumps. Detects the layouts of 2014.11, 2015.01 to 2015.06 and 5.x,
and the mixed ones in the printed guide::

    Datapath name   : midonet                     Name: midonet
    Datapath index : 5                            Index: 5
    Datapath Stats:                               Supports megaflows: yes
      Flows :10                                   Stats:
      Hits  :10077                                  Flows  10
    Port #0 "midonet"  Internal  Stats{...}       Port #0 'midonet' Internal Stats{...}

An unterminated line may be truncated, so its last value is ignored. An incomplete port is dropped, and the state is partial.
"""

from __future__ import annotations

import re
from functools import lru_cache
from itertools import repeat
from typing import Any, Dict, List, Optional, Tuple

from . import _numbers as n
from ._braces import BraceError, Node, read
from ._lines import Line, lines, outcome, unread
from ._parsed import OK, Parsed, Unread

# Errors from mm-dpctl, its wrapper script or its logger. Up to 2015.06, most go to stdout.
_ERROR = re.compile(
    r"ERROR:|Error with the options|Didn't get result in time|\[[^\]]{0,20}mm-dpctl[^\]]{0,20}\]|Unexpected error|Request timeout"
    r"|[0-9:.]{8,14} (?:ERROR|WARN) |Exception in thread|(?:[a-z][\w$]*\.){2,}\w*(?:Exception|Error)\b|Could not find datapath"
)
_STACK = re.compile(r"\s*(?:at [\w.$<>]+\(|\.\.\. [0-9]+ (?:more|common frames omitted)|Caused by: |Wrapped by: )")
# Other loggers in the JVM may print lines before the output.
_LOG = re.compile(r"[0-9:.]{8,14} (?:INFO|DEBUG|TRACE) ")

_NAME = re.compile(r"\s*(?:Datapath name|Name)\s*:\s?(.*)", re.IGNORECASE)
_INDEX = re.compile(r"\s*(?:Datapath index|Index)\s*:\s*([0-9]{1,10})\s*", re.IGNORECASE)
_MEGAFLOWS = re.compile(r"\s*Supports megaflows\s*:\s*(yes|no)\s*", re.IGNORECASE)
_STATS = re.compile(r"\s*(?:Datapath Stats|Stats)\s*:\s*", re.IGNORECASE)
_STAT = re.compile(r"\s*(Flows|Hits|Lost|Misses)(?:\s*:)?\s*(-?[0-9]{1,20})\s*", re.IGNORECASE)
_NO_PORT = re.compile(r"\s*Datapath does not contain any port\.?\s*", re.IGNORECASE)
_PORT = re.compile(
    r"""\s*Port\s*#\s*([0-9]{1,10})\s+["'\u201c\u2018](.*)["'\u201d\u2019]\s+([A-Za-z]\w*)\s+(?=Stats\b|null)""",
    re.IGNORECASE,
)
_PORT_START = re.compile(r"\s*Port\s*#", re.IGNORECASE)
# A printed page breaks a port's line in two or three.
_MOST_PIECES = 4

_TYPES = {"netdev": "NetDev", "internal": "Internal", "gre": "Gre", "vxlan": "VXLan"}
COUNTERS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")
# The head and a port exactly as the tool prints them.
_USUAL = re.compile(
    r"(?:Datapath name +|Name): ([\w.-]+)\n(?:Datapath index |Index): ([0-9]{1,10})\n"
    r"(?:Supports megaflows: (yes|no)\n)?(?:Datapath )?Stats: ?\n"
    + "".join(f"  {name} *[ :]([0-9]{{1,18}})\n" for name in ("Flows", "Hits", "Lost", "Misses"))
)
_USUAL_PORT = re.compile(
    r"""Port #([0-9]{1,10}) ["']([\w.-]+)["'] +(NetDev|Internal|Gre|VXLan) +Stats\{"""
    + ", ".join(name + "=([0-9]{1,18})" for name in COUNTERS)
    + r"\}"
)

Port = Dict[str, Any]
Datapath = Dict[str, Any]


def _is_noise(line: Line) -> bool:
    return not line.text.strip() or _STACK.match(line.text) is not None or _LOG.match(line.text) is not None


def _error(line: Line) -> Optional[str]:
    return line.text.strip()[:300] if _ERROR.match(line.text.lstrip()) else None


def parse_show(text: str, tap_counters: bool = True) -> Parsed[Datapath]:
    """One datapath: name, index, whether the kernel has megaflows, counters, ports.

    Data: name, index, supports_megaflows (None where it is not printed), stats {flows, hits, lost, misses},
    ports [{no, name, type (NetDev, Internal, Gre, VXLan, else as printed), stats {rxPackets, …} or None}]; None for what
    the text does not tell. Counters are numbers since the port was made.
    With tap_counters=False, those of taps may be left None, which is faster.
    """
    return _parse_usual(text, tap_counters) or _parse_any(text)


def _parse_usual(text: str, tap_counters: bool = True) -> Optional[Parsed[Datapath]]:
    head = _USUAL.match(text)
    ports = list(map(_usual_port, text[head.end() : -1].split("\n"), repeat(tap_counters))) if head and text.endswith("\n") else []
    if not (head and ports and all(ports)):
        return None
    name, index, megaflows, flows, hits, lost, misses = head.groups()
    stats = {"flows": int(flows), "hits": int(hits), "lost": int(lost), "misses": int(misses)}
    return Parsed(
        OK, {"name": name, "index": int(index), "supports_megaflows": megaflows and megaflows == "yes", "stats": stats, "ports": ports}
    )


@lru_cache(maxsize=128)  # idle ports are the same everywhere
def _usual_port(line: str, tap_counters: bool) -> Optional[Port]:
    usual = _USUAL_PORT.fullmatch(line)
    if usual is None:
        return None
    number, name, kind = usual.group(1, 2, 3)
    stats = dict(zip(COUNTERS, map(int, usual.groups()[3:]))) if tap_counters or not name.startswith("tap") else None
    return {"no": int(number), "name": name, "type": kind, "stats": stats}


def _parse_any(text: str) -> Parsed[Datapath]:
    data: Datapath = {
        "name": None,
        "index": None,
        "supports_megaflows": None,
        "stats": {"flows": None, "hits": None, "lost": None, "misses": None},
        "ports": [],
    }
    not_read: List[Unread] = []
    error: Optional[str] = None
    anything = cut = False
    every = lines(text)
    at = 0
    while at < len(every):
        line = every[at]
        at += 1
        if _header(line.text, data, line.terminated):
            anything = True
            cut = cut or not line.terminated
        elif _is_noise(line):
            continue
        elif _PORT_START.match(line.text):
            anything = True
            port, at, problem, short = _port(every, at - 1)
            cut = cut or short
            if port is not None:
                data["ports"].append(port)
            elif not short:
                not_read.append(unread(line, problem))
        elif _error(line):
            error = error or _error(line)
        elif not line.terminated and anything and at == len(every):
            cut = True
        else:
            not_read.append(unread(line))
    return outcome(text, data, anything, not_read, error, cut)


def _header(text: str, data: Datapath, whole: bool) -> bool:
    """Parse a header line. A truncated one is recognised, but its values are ignored."""
    stat = _STAT.fullmatch(text)
    if stat:
        if whole:
            data["stats"][stat.group(1).lower()] = int(stat.group(2))
        return True
    name = _NAME.fullmatch(text)
    if name:
        if whole:
            data["name"] = name.group(1).strip()
        return True
    index = _INDEX.fullmatch(text)
    if index:
        if whole:
            data["index"] = int(index.group(1))
        return True
    megaflows = _MEGAFLOWS.fullmatch(text)
    if megaflows:
        data["supports_megaflows"] = megaflows.group(1).lower() == "yes"
        return True
    return bool(_STATS.fullmatch(text) or _NO_PORT.fullmatch(text))


def _port(every: List[Line], at: int) -> Tuple[Optional[Port], int, Optional[int], bool]:
    """The port whose line is every[at], with the pieces of it that a printed page put on the next lines.

    Returns the port, the index of the line after it, the column of what is not understood, and whether the text ends inside it.
    """
    text = every[at].text
    end = at + 1
    while _unclosed(text) and end < len(every) and end - at < _MOST_PIECES and not _starts_something(every[end]):
        text += " " + every[end].text.strip()
        end += 1
    last = every[end - 1]
    at_end = end == len(every) and not last.terminated
    head = _PORT.match(text)
    if head is None:
        return None, (at + 1 if not at_end else end), None, at_end
    number, name, kind = head.groups()
    port: Port = {"no": int(number), "name": name, "type": _TYPES.get(kind.lower(), kind), "stats": None}
    rest = text[head.end() :].strip()
    if rest == "null":
        return port, end, None, False
    try:
        port["stats"] = _counters(read(text, head.end()))
    except ValueError as problem:
        column = getattr(problem, "position", head.end()) + 1
        return None, (end if at_end else at + 1), min(column, len(every[at].text) + 1), at_end
    return port, end, None, False


def _unclosed(text: str) -> bool:
    return "null" not in text[-5:] and "}" not in text


def _starts_something(line: Line) -> bool:
    return not line.text.strip() or _PORT_START.match(line.text) is not None or _error(line) is not None


def _counters(node: Node) -> Dict[str, int]:
    if node.name.lower() != "stats":
        raise BraceError("not counters", node.position)
    stats: Dict[str, int] = {}
    for field in node.fields:
        if field.key not in COUNTERS or not isinstance(field.value, str):
            raise BraceError("not a counter", field.position)
        try:
            stats[field.key] = n.signed64(field.value)
        except ValueError as problem:
            raise BraceError(str(problem), field.position) from problem
    if len(stats) != len(COUNTERS):
        raise BraceError("a counter is missing", node.position)
    return stats
