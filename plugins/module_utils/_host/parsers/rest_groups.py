# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The members of address groups and port groups in MidoNet's REST API. Rules refer to both.

/ip_addr_groups/ID/ip_addrs, IpAddrGroupAddr-v1:
[{"version": 4, "addr": "10.0.1.11", "ipAddrGroupId": "a552…", …}]
/port_groups/ID/ports, PortGroupPort-v1:
[{"portGroupId": "84b5…", "portId": "30c3…", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_str
from ._parsed import Parsed


class Member(TypedDict):
    """A member of a group."""

    group: Annotated[str | None, "UUID of the address group or port group."]
    member: Annotated[str, "An IP address, or the UUID of a port."]


def parse(text: str) -> Parsed[list[Member]]:
    """The members of one group of either kind."""
    return _rest.read(text, _member)


def _member(record: _rest.Record) -> Member | None:
    member = get_str(record, "addr") or get_str(record, "portId")
    if member is None:
        return None
    return Member(group=get_str(record, "ipAddrGroupId") or get_str(record, "portGroupId"), member=member)
