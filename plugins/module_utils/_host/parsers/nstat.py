# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Counters of the network stack: `nstat -asz`, with -j, or /proc/net/snmp and /proc/net/netstat.

IpInAddrErrors                  0                  0.0
TcpExt: SyncookiesSent IPReversePathFilter
TcpExt: 0 9
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Dict, List, Optional, Tuple

from . import _json
from ._lines import Line, lines, outcome, unread
from ._numbers import maybe_integers
from ._parsed import OK, Parsed

_LINE = re.compile(r"([A-Za-z][A-Za-z0-9]{1,60})\s+([0-9]{1,20})(?:\s+[0-9]{1,20}(?:\.[0-9]{1,6})?)?")
_HEAD = re.compile(r"#(?:kernel|extra|[0-9]{1,20}\.[0-9]{1,20} .*)")
_USUAL = re.compile(r"(([A-Za-z]{2,20}): [A-Z].{0,8000})\n\2:((?: -?[0-9]{1,20})+)\n|((?s:.+))")
_PAIR = re.compile(r"(?:/proc/net/[a-z0-9]{1,16}:)?([A-Za-z][A-Za-z0-9]{1,20}):((?: -?[A-Za-z0-9]{1,60})+) ?")


def parse(text: str, wanted: Tuple[str, ...] = ()) -> Parsed[Dict[str, int]]:
    """Counters by name, in the names of nstat in all three forms: TcpExtIPReversePathFilter, IpInReceives, …

    wanted  if given, other counters may be left out, which is faster
    """
    return _parse_usual(text, wanted) or (_parse_json(text) if _json.is_json(text) else _parse_plain(text))


def _parse_usual(text: str, wanted: Tuple[str, ...] = ()) -> Optional[Parsed[Dict[str, int]]]:
    """Read the kernel's own files, in which the lines of names are the same on every host; None for anything else."""
    found: Dict[str, int] = {}
    for heading, _group, numbers, other in _USUAL.findall(text):
        (width, columns), values = _columns(heading, wanted), numbers.split()
        if other or width != len(values):
            return None
        for column, name in columns:
            found[name] = int(values[column])
    return Parsed(OK, found) if found else None


@lru_cache(maxsize=32)
def _columns(heading: str, wanted: Tuple[str, ...]) -> Tuple[int, List[Tuple[int, str]]]:
    """How many counters a line of names has, and the places of the wanted ones."""
    pair = _PAIR.fullmatch(heading)
    names = [pair[1] + name for name in pair[2].split()] if pair else []
    return len(names), [(column, name) for column, name in enumerate(names) if not wanted or name in wanted]


def _parse_plain(text: str) -> Parsed[Dict[str, int]]:
    found: Dict[str, int] = {}
    not_read = []
    headed = False
    names: Dict[str, Tuple[Line, List[str]]] = {}
    for line in lines(text):
        said = line.text.strip()
        if said.startswith("#"):
            # Nothing follows when no counter moved since nstat was last asked.
            headed = headed or _HEAD.fullmatch(said) is not None
            continue
        if not said:
            continue
        simple, pair = _LINE.fullmatch(said), _PAIR.fullmatch(said)
        if not line.terminated:
            not_read.append(unread(line))
        elif simple:
            found[simple.group(1)] = int(simple.group(2))
        elif pair is None:
            not_read.append(unread(line))
        else:
            named = names.pop(pair.group(1), None)
            if not _values(found, pair.group(1), named and named[1], pair.group(2).split()):
                not_read += [unread(named[0])] if named else []
                names[pair.group(1)] = line, pair.group(2).split()
    # Names whose numbers do not follow.
    not_read += [unread(line) for line, _words in names.values()]
    return outcome(text, found, bool(found) or headed, sorted(not_read, key=lambda line: line.line))


def _values(found: Dict[str, int], group: str, names: Optional[List[str]], words: List[str]) -> bool:
    """Take a line of numbers that belongs to a line of names before it; False for a line of names."""
    numbers = maybe_integers(" ".join(words))
    if names is None or numbers is None or len(names) != len(numbers):
        return False
    # Some are signed: TcpMaxConn is -1.
    found.update({group + name: number for name, number in zip(names, numbers)})
    return True


def _parse_json(text: str) -> Parsed[Dict[str, int]]:
    read = _json.read(text)
    kernel = _json.get(read.documents[0].part, "kernel") if read.documents else None
    found = {name: value for name, value in _json.items(kernel) if isinstance(value, int) and not isinstance(value, bool)}
    understood = bool(found) or isinstance(kernel, dict)
    return outcome(text, found, understood, read.unread if understood or read.unread else [_json.place(read.text, 0)])
