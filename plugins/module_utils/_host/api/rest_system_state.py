# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""/system_state of MidoNet's REST API (SystemState-v2). It is constant in 5.x.

{"state": "ACTIVE", "availability": "READWRITE", "writeVersion": "1.10", "uri": "http://…/system_state"}
{"state": "ACTIVE", "availability": "READWRITE", "version": "5.2", "information": null}
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from ..parsing.json_text import get_str
from ..parsing.parsed import Parsed
from . import rest_fields


class SystemState(TypedDict):
    """active: no upgrade is under way; writable: the API takes changes."""

    active: Annotated[bool | None, "No upgrade is under way."]
    writable: Annotated[bool | None, "The API accepts changes."]
    version: Annotated[str | None, "The write version."]


_STATES = {"ACTIVE": True, "UPGRADE": False}
_AVAILABILITIES = {"READWRITE": True, "READONLY": False}


def parse(text: str) -> Parsed[SystemState]:
    """One object."""
    return rest_fields.read_one(text, _state, SystemState(active=None, writable=None, version=None))


def _state(record: rest_fields.Record) -> SystemState | None:
    if "state" not in record and "availability" not in record:
        return None
    return SystemState(
        active=_STATES.get(get_str(record, "state") or ""),
        writable=_AVAILABILITIES.get(get_str(record, "availability") or ""),
        version=get_str(record, "version") or get_str(record, "writeVersion"),
    )
