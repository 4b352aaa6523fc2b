# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the lines of the collector's own `connect` function.

connect 10.20.0.12 2181 open
connect 10.20.0.13 2181 refused Connection refused
"""

from __future__ import annotations

import re
from typing import Any

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed

RESULTS = ("open", "refused", "timeout", "unreachable", "unresolved", "no_tool")
_LINE = re.compile(r"connect (\S+) ([0-9]{1,5}) ([a-z_]+)(?: (.*))?")


def parse(text: str) -> Parsed[list[dict[str, Any]]]:
    """Data: [{host, port, result (one of RESULTS), detail}], in the order in which they were tried."""
    scan = Scan(text)
    attempts: list[dict[str, Any]] = []
    for line, stripped in nonblank(text):
        attempt = _attempt(stripped)
        if attempt:
            attempts.append(attempt)
        elif line.terminated:
            scan.reject(line)
        else:
            scan.truncated = True
    return scan.result(attempts, understood=bool(attempts))


def _attempt(line: str) -> dict[str, Any] | None:
    match = _LINE.fullmatch(line)
    if match is None:
        return None
    host, port, result, detail = match.groups("")
    if result not in RESULTS:
        return None
    return {"host": host, "port": int(port), "result": result, "detail": detail[:300]}
