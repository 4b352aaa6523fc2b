# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual routers of MidoNet's REST API with their routes.

/routers, Router-v2 (2015.06), Router-v3 (5.x, which has asNumber):
[{"id": "5a7d…", "name": "edge", "adminStateUp": true, "asNumber": 64512, …}]
/routers/ID/routes, Route-v1:
[{"id": "de9b…", "routerId": "5a7d…", "type": "Normal", "dstNetworkAddr": "0.0.0.0", "dstNetworkLength": 0, "srcNetworkAddr": "0.0.0.0",
  "srcNetworkLength": 0, "nextHopPort": "0df2…", "nextHopGateway": "192.168.1.254", "weight": 100, "learned": true, …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_str
from ._parsed import Parsed


class Router(TypedDict):
    """asn: None when it has none (0 or -1 in the API), and before 5.0."""

    id: str
    name: str | None
    tenant: str | None
    admin_up: bool | None
    asn: int | None
    in_filter: str | None
    out_filter: str | None
    redirect_filter: str | None  # runs before in_filter, 5.x
    forward_filter: str | None  # runs before out_filter, 5.x
    load_balancer: str | None


class Route(TypedDict):
    """type: normal, blackhole, reject, local, fip64."""

    id: Annotated[str | None, "UUID."]
    router: Annotated[str | None, "UUID of the router."]
    type: Annotated[str | None, "normal, blackhole, reject, local or fip64."]
    destination: Annotated[str | None, "Destination, with prefix length."]
    source: Annotated[str | None, "Source network, with prefix length."]
    gateway: Annotated[str | None, "Next hop; null: on the port's own network."]
    port: Annotated[str | None, "UUID of the outgoing port."]
    weight: Annotated[int | None, "Weight; the lowest wins."]
    learned: Annotated[bool | None, "It came from BGP; null if not reported."]


# Agents take both for "no gateway" (Router.getNextHopMac). 2015.06 stores the first for Neutron's subnets, and else the second.
_NO_GATEWAY = ("0.0.0.0", "255.255.255.255")


def parse(text: str) -> Parsed[list[Router]]:
    """/routers, or one of them."""
    return _rest.read(text, _router)


def parse_routes(text: str) -> Parsed[list[Route]]:
    """/routers/ID/routes."""
    return _rest.read(text, _route)


def _router(record: _rest.Record) -> Router | None:
    identity = get_str(record, "id")
    if identity is None or "adminStateUp" not in record:
        return None
    return Router(
        id=identity,
        name=get_str(record, "name"),
        tenant=get_str(record, "tenantId"),
        admin_up=get_bool(record, "adminStateUp"),
        asn=_rest.positive(record, "asNumber"),
        in_filter=get_str(record, "inboundFilterId"),
        out_filter=get_str(record, "outboundFilterId"),
        redirect_filter=get_str(record, "localRedirectChainId"),
        forward_filter=get_str(record, "forwardChainId"),
        load_balancer=get_str(record, "loadBalancerId"),
    )


def _route(record: _rest.Record) -> Route | None:
    if "dstNetworkAddr" not in record:
        return None
    gateway = get_str(record, "nextHopGateway")
    return Route(
        id=get_str(record, "id"),
        router=get_str(record, "routerId"),
        type=get_lower(record, "type"),
        destination=_rest.prefix(record, "dstNetworkAddr", "dstNetworkLength"),
        source=_rest.prefix(record, "srcNetworkAddr", "srcNetworkLength"),
        gateway=None if gateway in _NO_GATEWAY else gateway,
        port=get_str(record, "nextHopPort"),
        weight=get_int(record, "weight"),
        learned=get_bool(record, "learned"),
    )
