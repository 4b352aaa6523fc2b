# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`/proc/modules` and `lsmod`: loaded kernel modules.

openvswitch 70989 3 vport_vxlan,vport_gre, Live 0xffffffffa0326000 (OE)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Module(TypedDict):
    """One loaded module."""

    name: str
    size_bytes: int
    references: int | None  # None: the kernel does not count them
    used_by: list[str]
    state: str | None  # Live, Loading or Unloading; None from lsmod


_NAME = re.compile(r"[A-Za-z0-9_-]{1,64}")
_STATES = ("Live", "Loading", "Unloading")


def parse(text: str) -> Parsed[list[Module]]:
    """The modules in the kernel's order."""
    scan = Scan(text)
    modules: list[Module] = []
    has_heading = False
    for line, stripped in nonblank(text):
        words = stripped.split()
        if not modules and words[:2] == ["Module", "Size"]:
            has_heading = True
        elif line.terminated and (module := _module(words)):
            modules.append(module)
        else:
            scan.reject(line)
    return scan.table_result(modules, has_heading)


def _module(words: list[str]) -> Module | None:
    if len(words) < 3:
        return None
    # lsmod has no state, and leaves out the users if there are none.
    name, size, count, users, state = [*words, "", ""][:5]
    size_bytes = maybe_integer(size)
    references = maybe_integer(count)
    if size_bytes is None or size_bytes < 0 or not _NAME.fullmatch(name):
        return None
    if references is None and count != "-":
        return None
    return Module(
        name=name,
        size_bytes=size_bytes,
        references=references,
        used_by=[user for user in users.split(",") if user not in ("", "-", "[permanent]")],
        state=state if state in _STATES else None,
    )
