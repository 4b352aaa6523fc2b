# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load balancers of MidoNet's REST API and their parts. The four lists have one form.

/load_balancers  [{"id": "787f…", "routerId": "956d…", "adminStateUp": true, …}]
/pools           [{"id": "f63a…", "loadBalancerId": "787f…", "adminStateUp": true, "status": "ACTIVE", …}]
/vips            [{"id": "edfc…", "poolId": "f63a…", "address": "10.0.1.50", "protocolPort": 80, "adminStateUp": true, …}]
/pool_members    [{"id": "79bd…", "poolId": "f63a…", "address": "10.0.1.11", "protocolPort": 80, "weight": 1, "status": "NO_MONITOR", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_str
from ._parsed import Parsed


class Part(TypedDict):
    """A load balancer, pool, VIP or pool member. Fields that its kind lacks are None."""

    id: Annotated[str, "UUID."]
    admin_up: Annotated[bool | None, "It is enabled."]
    balancer: Annotated[str | None, "UUID of the load balancer of a pool or VIP."]
    pool: Annotated[str | None, "UUID of the pool of a VIP or member."]
    address: Annotated[str | None, "Address of a VIP or member."]
    port: Annotated[int | None, "Its TCP port."]
    weight: Annotated[int | None, "A member's share of the connections."]
    status: Annotated[str | None, "A member's status in lower case: inactive if its health monitor fails."]


def parse(text: str) -> Parsed[list[Part]]:
    """Any of the four lists."""
    return _rest.read(text, _part)


def _part(record: _rest.Record) -> Part | None:
    identity = get_str(record, "id")
    if identity is None or "adminStateUp" not in record:
        return None
    return Part(
        id=identity,
        admin_up=get_bool(record, "adminStateUp"),
        balancer=get_str(record, "loadBalancerId"),
        pool=get_str(record, "poolId"),
        address=get_str(record, "address"),
        port=get_int(record, "protocolPort"),
        weight=get_int(record, "weight"),
        status=get_lower(record, "status"),
    )
