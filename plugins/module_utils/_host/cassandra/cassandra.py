# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read nodetool status of Cassandra 2.x to 5.x.

Datacenter: datacenter1
=======================
Status=Up/Down
|/ State=Normal/Leaving/Joining/Moving
--  Address    Load       Tokens  Owns (effective)  Host ID                               Rack
UN  127.0.0.1  103.36 KB  256     100.0%            12345678-1234-1234-1234-123456789abc  rack1
"""

from __future__ import annotations

import re
from typing import Any, Dict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from . import nodetool

Node = Dict[str, Any]

_DATACENTER = re.compile(r"Datacenter: *(\S.*)")
_OTHER = re.compile(
    r"=+|Status=Up/Down|\|/ ?State=\S.*|-- +Address .*|Note: .*|Non-system keyspaces don't have the same replication.*"
    r"|.*effective ownership information is meaningless.*|.*(?:WARNING|WARN|warning): .*|WARN .*|Picked up [_A-Z]+: .*|Xshare.*"
)
_ERROR = re.compile(r"nodetool: |error: |Error: |.*Connection refused|.*command not found|.*ConnectException|-- StackTrace --")
_STACK = re.compile(r"(?:at |\.\.\. [0-9]+ more|Caused by: |java\.|javax\.|com\.|org\.)\S*")
_ROW = re.compile(r"([UD?])([NLJMS?])\s+(\S+)\s+(.*)")
_LOAD = re.compile(r"([0-9]{1,12}(?:[.,][0-9]{1,6})? (?:bytes|[KMGTP]i?B))\s")
_OWNS = re.compile(r"([0-9]{1,3}(?:[.,][0-9]{1,4})?)%")
_TOKEN = re.compile(r"-?[0-9]{1,40}")
# A node that joined while this one was away has none yet.
_HOST_ID = re.compile(r"[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}|(?<=\s)null(?=\s)")

_UP = {"U": True, "D": False, "?": None}
_STATE = {"N": "normal", "L": "leaving", "J": "joining", "M": "moving", "S": "stopped", "?": None}


def parse_status(text: str) -> Parsed[list[Node]]:
    """The ring as one node sees it.

    Data: [{address, datacenter, rack, up (True, False, None: "?"), state (normal, leaving, joining, moving, stopped or None),
    load_bytes (None when the node does not tell), owns_ratio (0 to 1, None when meaningless), host_id}].
    """
    scan = Scan(text)
    nodes: list[Node] = []
    datacenter: str | None = None
    for line, stripped in scan.complete_lines(reject_truncated=False):
        in_stack_trace = scan.error and _STACK.match(stripped)
        if heading := _DATACENTER.fullmatch(stripped):
            datacenter = heading.group(1)
        elif row := _ROW.fullmatch(stripped):
            nodes.append(_node(row, datacenter))
        elif _ERROR.match(stripped):
            scan.note_error(stripped)
        elif not in_stack_trace and not _OTHER.fullmatch(stripped):
            scan.reject(line)
    if nodes:
        return scan.result(nodes, understood=True)
    return scan.result(nodes, understood=datacenter is not None and scan.error is None, incomplete=True)


def _node(row: re.Match[str], datacenter: str | None) -> Node:
    up, state, address, rest = row.groups()
    load = _LOAD.match(rest)
    owns = _OWNS.search(rest)
    host_id, rack = _host_id_and_rack(rest)
    return {
        "address": address,
        "datacenter": datacenter,
        "rack": rack,
        "up": _UP[up],
        "state": _STATE[state],
        "load_bytes": nodetool.size(load.group(1)) if load else None,
        "owns_ratio": nodetool.ratio(owns.group(1)) if owns else None,
        "host_id": host_id,
    }


def _host_id_and_rack(columns: str) -> tuple[str | None, str | None]:
    match = _HOST_ID.search(columns)
    if match is None:
        return None, None
    host_id = None if match.group() == "null" else match.group().lower()
    rack_words = columns[match.end() :].split()
    if len(rack_words) > 1 and _TOKEN.fullmatch(rack_words[0]):
        # Without virtual nodes, the token is printed between the host ID and the rack.
        del rack_words[0]
    return host_id, " ".join(rack_words) or None
