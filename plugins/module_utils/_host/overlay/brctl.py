# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ``brctl show``: the kernel's bridges with their interfaces.

bridge name     bridge id               STP enabled     interfaces
br0             8000.08002731ddfd       no              eth1
                                                        tap14f2c21a-0b
docker0         8000.0242d4cf2112       no
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Line, Scan
from ..parsing.parsed import Parsed


class Bridge(TypedDict):
    """One bridge."""

    name: str
    stp: bool
    ports: list[str]


_HEADING = re.compile(r"bridge name\s+bridge id\s+STP enabled\s+interfaces")
_BRIDGE = re.compile(r"(\S{1,64})\s+[0-9a-f]{4}\.[0-9a-f]{12}\s+(yes|no)(?:\s+(\S{1,64}))?")


def parse(text: str) -> Parsed[list[Bridge]]:
    """The bridges in order. An unterminated last line is rejected."""
    scan = Scan(text)
    bridges: list[Bridge] = []
    has_heading = False
    for line, stripped in scan.complete_lines():
        row = _BRIDGE.fullmatch(stripped)
        if _HEADING.fullmatch(stripped):
            has_heading = True
        elif row and has_heading:
            name, stp, first_port = row.groups()
            ports = [first_port] if first_port else []
            bridges.append(Bridge(name=name, stp=stp == "yes", ports=ports))
        elif bridges and _is_further_port(line):
            bridges[-1]["ports"].append(stripped)
        else:
            scan.reject(line)
    return scan.table_result(bridges, has_heading)


def _is_further_port(line: Line) -> bool:
    """Whether the line is one indented word."""
    word = line.text.strip()
    return line.text[0].isspace() and " " not in word and "\t" not in word
