# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip netns list`: network namespaces; newer releases add the id that the kernel gave them here.

mbgp1_ns
bgp-0a1b2c3 (id: 0)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.errors import error_message
from ..parsing.lines import each_line, outcome
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed


class Namespace(TypedDict):
    """One named namespace."""

    name: str
    id: int | None  # None: no interface of the asking namespace has its other end there, or the release does not tell


# Names are file names. The shell's error for a missing `ip` contains a colon and spaces.
_LINE = re.compile(r"([^\s:/]{1,255})(?: \(id: ([0-9]{1,10})\))?")


def parse(text: str) -> Parsed[list[Namespace]]:
    """The namespaces in the tool's order."""
    if error_message(text):
        return outcome(text, [], False, [])
    return each_line(text, _namespace)


def _namespace(line: str) -> Namespace | None:
    match = _LINE.fullmatch(line)
    if match is None:
        return None
    name, number = match.groups()
    return Namespace(name=name, id=optional_int(number))
