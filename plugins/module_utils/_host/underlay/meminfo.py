# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/proc/meminfo.

MemTotal:       24684084 kB
HugePages_Total:       0
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed, blank


class Memory(TypedDict):
    """Sizes in bytes. Missing fields are None (MemAvailable was added in Linux 3.14)."""

    total_bytes: int | None
    free_bytes: int | None
    available_bytes: int | None
    buffers_bytes: int | None
    cached_bytes: int | None
    swap_total_bytes: int | None
    swap_free_bytes: int | None


_LINE = re.compile(r"([A-Za-z0-9_()]{1,40}):\s+([0-9]{1,20})( kB)?")
_FIELDS = {
    "MemTotal": "total_bytes",
    "MemFree": "free_bytes",
    "MemAvailable": "available_bytes",
    "Buffers": "buffers_bytes",
    "Cached": "cached_bytes",
    "SwapTotal": "swap_total_bytes",
    "SwapFree": "swap_free_bytes",
}
_KIBIBYTE = 1024


def parse(text: str) -> Parsed[Memory]:
    """The fields above; the kernel prints many more."""
    scan = Scan(text)
    memory = blank(Memory)
    understood = False
    for line, stripped in scan.complete_lines():
        match = _LINE.fullmatch(stripped)
        if match is None:
            scan.reject(line)
            continue
        understood = True
        name, amount, unit = match.groups()
        if name in _FIELDS:
            unit_bytes = _KIBIBYTE if unit else 1
            memory[_FIELDS[name]] = int(amount) * unit_bytes  # type: ignore[literal-required]
    return scan.result(memory, understood)
