# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pings to ZooKeeper, Cassandra and API servers in round 2."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, NotApplicable, subsystem
from ..parsing.sections import sections
from . import ping
from .probes import PING_HEADERS


class ServerPing(TypedDict):
    """Packets to one server."""

    peer: Annotated[str | None, "The server's address."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."]
    full_size_received: Annotated[int | None, "Replies to full-size packets (count); null when none could be sent."]
    sent: Annotated[int | None, "Pings sent (count): full-size ones, or small ones if those all failed."]
    received: Annotated[int | None, "Replies received (count)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]


_COMMAND = "underlay.ping_servers"


@subsystem("server_pings", [_COMMAND])
def build(evidence: Evidence) -> list[ServerPing]:
    """The full-size pings to each server, and the small ones that follow if those all fail."""
    if evidence.output(_COMMAND, round_number=2) is None:
        raise NotApplicable("this host did not ping any servers")
    full_size_pings = {probe["peer"]: probe for probe in evidence.read(_COMMAND, ping.parse, round_number=2, accept=None)}
    small_pings = {}
    for section in sections(evidence.stdout(_COMMAND, round_number=2)):
        if section.name.endswith(" small"):
            address = section.name.partition(" ")[0]
            small_pings[address] = ping.parse_one(section.text).data
    return [_server_ping(full_size, small_pings.get(str(peer))) for peer, full_size in full_size_pings.items()]


def _server_ping(full_size: ping.Ping, small: ping.Ping | None) -> ServerPing:
    payload = full_size["payload_bytes"]
    last_attempt = small or full_size
    return ServerPing(
        peer=full_size["peer"],
        full_size_bytes=None if payload is None else payload + PING_HEADERS,
        full_size_received=None if full_size["error"] == "failed" else full_size["received"],
        sent=last_attempt["sent"],
        received=last_attempt["received"],
        rtt_avg_ms=last_attempt["rtt_avg_ms"],
    )
