# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pings to ZooKeeper, Cassandra and API servers in round 2."""

from __future__ import annotations

from typing import Any, Dict, List, Mapping, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import ping
from ..parsers._sections import sections
from ._context import Evidence, NotApplicable
from .probes import PING_HEADERS


class ServerPing(TypedDict):
    """Packets to one server."""

    peer: Annotated[str | None, "The server's address."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."]
    full_size_received: Annotated[int | None, "Replies to full-size packets (count); null when none could be sent."]
    sent: Annotated[int | None, "Pings sent (count): full-size ones, or small ones if those all failed."]
    received: Annotated[int | None, "Replies received (count)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]


ITEMS: Tuple[str, ...] = ("underlay.ping_servers",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.ping_servers"


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object for each server."""
    output = evidence.output(_ITEM, 2)
    if output is None:
        raise NotApplicable("this host did not ping any servers")
    full = {one["peer"]: one for one in evidence.read(_ITEM, ping.parse, 2, accept=None)}
    small = {
        part.name.partition(" ")[0]: ping.parse_one(part.text).data
        for part in sections(output.stdout or "")
        if part.name.endswith(" small")
    }
    return [_server(peer, full[peer], small.get(str(peer), full[peer])) for peer in full]


def _server(peer: Any, full: Mapping[str, Any], told: Mapping[str, Any]) -> Dict[str, Any]:
    payload = full["payload_bytes"]
    return {
        "peer": peer,
        "full_size_bytes": None if payload is None else payload + PING_HEADERS,
        "full_size_received": None if full["error"] == "failed" else full["received"],
        "sent": told["sent"],
        "received": told["received"],
        "rtt_avg_ms": told["rtt_avg_ms"],
    }
