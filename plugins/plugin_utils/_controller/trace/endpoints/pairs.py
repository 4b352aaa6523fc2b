# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which ports two servers use to talk to each other. The guests' routes decide that, and are unknown, so this is the likeliest pair."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from msgspec import Struct

from ...texts import t
from ...topology.model import Topology
from .resolve import ResolvedEndpoint, describe_port


class Pair(Struct, frozen=True):
    """notes: for each end with several ports, a sentence that names the chosen one and the others."""

    source: ResolvedEndpoint
    destination: ResolvedEndpoint
    notes: list[str]


def choose_pair(topology: Topology, sources: Sequence[ResolvedEndpoint], destinations: Sequence[ResolvedEndpoint]) -> Pair:
    """Choose the closest pair among the ports of two servers. A port's health does not count, or the choice would hide a fault."""
    source, destination = max(product(sources, destinations), key=lambda ends: _nearness(topology, *ends))
    notes = [_describe_choice(chosen, ports) for chosen, ports in ((source, sources), (destination, destinations)) if len(ports) > 1]
    return Pair(source, destination, notes)


def _nearness(topology: Topology, source: ResolvedEndpoint, destination: ResolvedEndpoint) -> tuple[bool, ...]:
    """A sort key under which the likeliest pair is greatest: same network, then a common router, then floating IPs, then any router."""
    source_routers, destination_routers = routers_of(topology, source), routers_of(topology, destination)
    return (
        source["network"] == destination["network"],
        bool(source_routers & destination_routers),
        bool(destination["floating"]),
        bool(source["floating"]),
        bool(destination_routers),
        bool(source_routers),
    )


def routers_of(topology: Topology, end: ResolvedEndpoint) -> set[str]:
    """The UUIDs of the routers on its network."""
    bridge = topology.bridges.get(end["network"])
    return {port.device_id for port in bridge.router_ports.known} if bridge else set()


def _describe_choice(chosen: ResolvedEndpoint, ports: Sequence[ResolvedEndpoint]) -> str:
    others = "; ".join(describe_port(port) for port in ports if port is not chosen)
    return t("locate.chosen_port", vm=chosen["asked"], n=len(ports), port=describe_port(chosen), others=others)
