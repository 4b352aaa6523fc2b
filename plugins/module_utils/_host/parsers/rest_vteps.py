# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardware VTEPs of MidoNet's REST API (VTEP-v1 of 2015.06, VTEP-v2 of 5.x).

/vteps
[{"id": "7f0c…", "name": "tor1", "managementIp": "192.0.2.80", "managementPort": 6632, "connectionState": "connected", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_int, get_lower, get_str
from ._parsed import Parsed


class Vtep(TypedDict):
    """One switch."""

    address: Annotated[str, "Its management address."]
    port: Annotated[int | None, "The TCP port of its OVSDB server."]
    state: Annotated[str | None, "MidoNet's connection to it, in lower case: connected, disconnected or error."]


def parse(text: str) -> Parsed[list[Vtep]]:
    """/vteps, or one of them."""
    return _rest.read(text, _vtep)


def _vtep(record: _rest.Record) -> Vtep | None:
    address = get_str(record, "managementIp")
    if address is None:
        return None
    return Vtep(address=address, port=get_int(record, "managementPort"), state=get_lower(record, "connectionState"))
