# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the lines of the collector's own `connect` function.

connect 10.20.0.12 2181 open
connect 10.20.0.13 2181 refused Connection refused
"""

from __future__ import annotations

import re
from typing import Any, Dict, List

from ._lines import nonblank, outcome, unread
from ._parsed import Parsed, Unread

RESULTS = ("open", "refused", "timeout", "unreachable", "unresolved", "no_tool")
_LINE = re.compile(r"connect (\S+) ([0-9]{1,5}) ([a-z_]+)(?: (.*))?")


def parse(text: str) -> Parsed[List[Dict[str, Any]]]:
    """Data: [{host, port, result (one of RESULTS), detail}], in the order in which they were tried."""
    found: List[Dict[str, Any]] = []
    not_read: List[Unread] = []
    cut = False
    for line, stripped in nonblank(text):
        attempt = _LINE.fullmatch(stripped)
        if attempt and attempt.group(3) in RESULTS:
            host, port, result, detail = attempt.groups()
            found.append({"host": host, "port": int(port), "result": result, "detail": (detail or "")[:300]})
        elif not line.terminated:
            cut = True
        else:
            not_read.append(unread(line))
    return outcome(text, found, bool(found), not_read, cut=cut)
