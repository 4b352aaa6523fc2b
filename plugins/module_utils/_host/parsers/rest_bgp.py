# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""BGP in MidoNet's REST API: peers and announced networks, of both generations.

5.x, /routers/ID/bgp_peers, BgpPeer-v1, and /routers/ID/bgp_networks, BgpNetwork-v1:
[{"id": "be9b…", "routerId": "5a7d…", "asNumber": 64513, "address": "192.168.1.254", "keepAlive": 60, "holdTime": 180, "password": null, …}]
[{"id": "ce9b…", "routerId": "5a7d…", "subnetAddress": "203.0.113.0", "subnetLength": 24, …}]
2015.06, /ports/ID/bgps, Bgp-v1, and /bgps/ID/ad_routes, AdRoute-v1:
[{"id": "be9b…", "portId": "0df2…", "localAS": 64512, "peerAS": 64513, "peerAddr": "192.168.1.254", …}]
[{"id": "ce9b…", "bgpId": "be9b…", "nwPrefix": "203.0.113.0", "prefixLength": 24, …}]

Passwords are not read, only whether there is one.
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_int, get_str
from ._parsed import Parsed


class Peer(TypedDict):
    """A BGP peer. 5.x provides `router`; 2015.06 provides `port`, `local_as` and `status`."""

    id: Annotated[str | None, "UUID."]
    router: Annotated[str | None, "UUID of the router (5.x)."]
    port: Annotated[str | None, "UUID of the port (2015.06)."]
    local_as: Annotated[int | None, "Local AS number (2015.06; in 5.x it is set on the router)."]
    remote_as: Annotated[int | None, "The peer's AS number."]
    address: Annotated[str | None, "The peer's address."]
    keepalive_s: Annotated[int | None, "Keepalive interval, in seconds; null: the agent's default."]
    hold_time_s: Annotated[int | None, "Hold time, in seconds; null: the agent's default."]
    connect_retry_s: Annotated[int | None, "Connect retry interval, in seconds; null: the agent's default."]
    password: Annotated[bool | None, "The session has a password; null if the release does not support one."]
    status: Annotated[str | None, "The status reported by the daemon (2015.06)."]


class Network(TypedDict):
    """A network to be announced, by a router (5.x) or a peer of it (2015.06)."""

    id: Annotated[str | None, "UUID."]
    router: Annotated[str | None, "UUID of the router (5.x)."]
    peer: Annotated[str | None, "UUID of the BGP peer (2015.06)."]
    network: Annotated[str | None, "The network in CIDR notation."]


def parse(text: str) -> Parsed[list[Peer]]:
    """Peers of either generation."""
    return _rest.read(text, _peer)


def parse_networks(text: str) -> Parsed[list[Network]]:
    """Networks of either generation."""
    return _rest.read(text, _network)


def _peer(record: _rest.Record) -> Peer | None:
    is_legacy = "peerAddr" in record
    if not is_legacy and not ("address" in record and "asNumber" in record):
        return None
    return Peer(
        id=get_str(record, "id"),
        router=get_str(record, "routerId"),
        port=get_str(record, "portId"),
        local_as=get_int(record, "localAS"),
        remote_as=get_int(record, "peerAS" if is_legacy else "asNumber"),
        address=get_str(record, "peerAddr" if is_legacy else "address"),
        keepalive_s=get_int(record, "keepAlive"),
        hold_time_s=get_int(record, "holdTime"),
        connect_retry_s=get_int(record, "connectRetry"),
        password=bool(record["password"]) if "password" in record else None,
        status=get_str(record, "status"),
    )


def _network(record: _rest.Record) -> Network | None:
    is_legacy = "nwPrefix" in record
    if not is_legacy and "subnetAddress" not in record:
        return None
    return Network(
        id=get_str(record, "id"),
        router=get_str(record, "routerId"),
        peer=get_str(record, "bgpId"),
        network=_rest.prefix(record, "nwPrefix", "prefixLength") if is_legacy else _rest.prefix(record, "subnetAddress", "subnetLength"),
    )
