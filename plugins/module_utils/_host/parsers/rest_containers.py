# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Service containers of MidoNet's REST API (5.x): load balancers' health monitors, VPNs and BGP daemons.

/service_containers  [{"id": "3873…", "serviceType": "HAPROXY", "portId": "88c5…", "hostId": "3eb3…", "statusCode": "RUNNING", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_lower, get_str
from ._parsed import Parsed

# A VPN's message is the whole output of `ipsec whack --status`.
_LONGEST_MESSAGE = 500


class Container(TypedDict):
    id: Annotated[str, "UUID."]
    kind: Annotated[str | None, "Its service type in lower case: haproxy, ipsec or quagga."]
    port: Annotated[str | None, "UUID of its router port."]
    host_id: Annotated[str | None, "UUID of the host that it is scheduled on; null if there is none."]
    status: Annotated[str | None, "running, starting, stopping, error, or stopped (also if no host reports on it); null without a port."]
    message: Annotated[str | None, "The start of its status message; null if it is empty."]


def parse(text: str) -> Parsed[list[Container]]:
    """The list of all containers."""
    return _rest.read(text, _container)


def _container(record: _rest.Record) -> Container | None:
    identity = get_str(record, "id")
    if identity is None or "serviceType" not in record:
        return None
    message = get_str(record, "statusMessage")
    return Container(
        id=identity,
        kind=get_lower(record, "serviceType"),
        port=get_str(record, "portId"),
        host_id=get_str(record, "hostId"),
        status=get_lower(record, "statusCode"),
        message=message[:_LONGEST_MESSAGE] if message else None,
    )
