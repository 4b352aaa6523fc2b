# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/proc/meminfo.

MemTotal:       24684084 kB
HugePages_Total:       0
"""

from __future__ import annotations

import re
from typing import Optional, TypedDict

from ._lines import nonblank, outcome, unread
from ._parsed import Parsed, blank


class Memory(TypedDict):
    """Sizes in bytes. Missing fields are None (MemAvailable was added in Linux 3.14)."""

    total_bytes: Optional[int]
    free_bytes: Optional[int]
    available_bytes: Optional[int]
    buffers_bytes: Optional[int]
    cached_bytes: Optional[int]
    swap_total_bytes: Optional[int]
    swap_free_bytes: Optional[int]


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
    data = blank(Memory)
    anything = False
    not_read = []
    for line, stripped in nonblank(text):
        match = _LINE.fullmatch(stripped) if line.terminated else None
        if match is None:
            not_read.append(unread(line))
            continue
        anything = True
        field = _FIELDS.get(match.group(1))
        if field:
            data[field] = int(match.group(2)) * (_KIBIBYTE if match.group(3) else 1)  # type: ignore[literal-required]
    return outcome(text, data, anything, not_read)
