# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip netns list`: network namespaces; newer releases add the id that the kernel gave them here. Also with -j.

mbgp1_ns
bgp-0a1b2c3 (id: 0)
"""

from __future__ import annotations

import re
from typing import List, Optional, TypedDict

from . import _json
from ._errors import complaint
from ._lines import each_line, outcome
from ._parsed import Parsed


class Namespace(TypedDict):
    """One named namespace."""

    name: str
    id: Optional[int]  # None: no interface of the asking namespace has its other end there, or the release does not tell


# Names are file names. The shell's error for a missing `ip` contains a colon and spaces.
_LINE = re.compile(r"([^\s:/]{1,255})(?: \(id: ([0-9]{1,10})\))?")


def parse(text: str) -> Parsed[List[Namespace]]:
    """The namespaces in the tool's order."""
    if _json.is_json(text):
        records, cut = _json.records(text)
        known = [Namespace(name=str(record["name"]), id=_json.number(record, "id")) for record in records if _json.word(record, "name")]
        return outcome(text, known, bool(known) or not cut, cut)
    return outcome(text, [], False, []) if complaint(text) else each_line(text, _namespace)


def _namespace(line: str) -> Optional[Namespace]:
    match = _LINE.fullmatch(line)
    return Namespace(name=match[1], id=int(match[2]) if match[2] else None) if match else None
