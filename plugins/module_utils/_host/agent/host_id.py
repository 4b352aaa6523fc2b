# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The file that holds a host's identity: midonet_host_id.properties (5.x) or host_uuid.properties.

#Thu Jul 23 10:12:13 JST 2015
host_uuid=8f1d5e0a-9c1b-4b3a-8d57-2f9a3d1c0b11
"""

from __future__ import annotations

import re

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed

_UUID = re.compile(r"host_uuid\s*[=:]\s*([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})")


def parse(text: str) -> Parsed[str | None]:
    """The UUID in lower case; the last one counts, as in any properties file."""
    scan = Scan(text)
    host_id: str | None = None
    for line, stripped in nonblank(text):
        match = _UUID.fullmatch(stripped)
        if match is not None:
            host_id = match.group(1).lower()
        elif not stripped.startswith(("#", "!")):
            scan.reject(line)
    return scan.result(host_id, understood=host_id is not None)
