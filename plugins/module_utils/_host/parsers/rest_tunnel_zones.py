# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tunnel zones of MidoNet's REST API and their members.

/tunnel_zones, TunnelZone-v1:
[{"id": "a1c9…", "name": "tz1", "type": "gre", "hosts": "http://…", …}]
/tunnel_zones/ID/hosts, TunnelZoneHost-v1, or GreTunnelZoneHost-v1:
[{"tunnelZoneId": "a1c9…", "hostId": "2ff0…", "ipAddress": "172.16.0.11", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_lower, get_str
from ._parsed import Parsed


class Zone(TypedDict):
    """type: gre, vxlan or vtep."""

    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    type: Annotated[str | None, "gre, vxlan or vtep."]


class Member(TypedDict):
    """A zone member and its tunnel address."""

    zone: str | None
    host: str
    address: str | None


def parse(text: str) -> Parsed[list[Zone]]:
    """/tunnel_zones, or one of them."""
    return _rest.read(text, _zone)


def parse_members(text: str) -> Parsed[list[Member]]:
    """/tunnel_zones/ID/hosts."""
    return _rest.read(text, _member)


def _zone(record: _rest.Record) -> Zone | None:
    identity = get_str(record, "id")
    if identity is None or "hostId" in record:
        return None
    return Zone(id=identity, name=get_str(record, "name"), type=get_lower(record, "type"))


def _member(record: _rest.Record) -> Member | None:
    host = get_str(record, "hostId")
    if host is None:
        return None
    return Member(zone=get_str(record, "tunnelZoneId"), host=host, address=get_str(record, "ipAddress"))
