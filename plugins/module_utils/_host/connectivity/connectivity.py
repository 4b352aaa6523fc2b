# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what the programs of the connectivity test print (roles/connectivity/files).

endpoint a 198.18.0.10 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.10 plugged_ms=240
error b [Errno 1] Operation not permitted
probe 198.18.0.11 flows=8 ping_ms=1.2 udp_ms=31.0
outside 203.0.113.9:443 answer_ms=18.5
seen 198.18.0.11 flow.8.0.0 flow.8.1.0 forbidden
listened
"""

from __future__ import annotations

import re
from typing import NamedTuple

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed

_LINE = re.compile(r"(endpoint|error|probe|outside|seen) (\S+)(.*)|(listened)")
_NUMBER = re.compile(r"[0-9]{1,9}(?:\.[0-9]{1,9})?")


class Line(NamedTuple):
    """The first two words of a line, and the others."""

    kind: str
    name: str
    words: list[str]

    def value(self, key: str) -> str | None:
        """What follows "KEY="."""
        return next((word.partition("=")[2] for word in self.words if word.startswith(f"{key}=")), None)

    def number(self, key: str) -> float | None:
        text = self.value(key) or ""
        return float(text) if _NUMBER.fullmatch(text) else None


def parse(text: str) -> Parsed[list[Line]]:
    """Data: the complete lines. One that was cut off is left out, because a missing value means a lost packet."""
    scan = Scan(text)
    lines: list[Line] = []
    for line, stripped in nonblank(text):
        match = _LINE.fullmatch(stripped)
        if not line.terminated:
            scan.truncated = True
        elif match:
            kind, name, rest, single_word = match.groups("")
            lines.append(Line(kind or single_word, name, rest.split()))
        else:
            scan.reject(line)
    return scan.result(lines, understood=bool(lines))
