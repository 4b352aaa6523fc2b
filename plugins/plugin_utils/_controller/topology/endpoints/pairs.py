# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Guess which ports two VMs use to talk to each other. The routes inside the VMs decide that, but they are unknown."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from msgspec import Struct

from ..model import Topology
from .resolve import ResolvedEndpoint, describe_port


class Pair(Struct, frozen=True):
    """The two ports to trace between.

    Attributes:
        notes: For each VM with several ports, a sentence that names the chosen port and the others.
    """

    source: ResolvedEndpoint
    destination: ResolvedEndpoint
    notes: list[str]


def choose_pair(topology: Topology, sources: Sequence[ResolvedEndpoint], destinations: Sequence[ResolvedEndpoint]) -> Pair:
    """Choose the closest pair among the ports of two VMs. Port health is ignored, because the choice must not hide a fault."""
    source, destination = max(product(sources, destinations), key=lambda ends: _nearness(topology, *ends))
    notes = []
    if len(sources) > 1:
        notes.append(_describe_choice(source, sources))
    if len(destinations) > 1:
        notes.append(_describe_choice(destination, destinations))
    return Pair(source, destination, notes)


def _nearness(topology: Topology, source: ResolvedEndpoint, destination: ResolvedEndpoint) -> tuple[bool, ...]:
    """Return a sort key that is greatest for the likeliest pair: same network, then common router, floating IPs, any router."""
    source_routers, destination_routers = routers_of(topology, source), routers_of(topology, destination)
    return (
        source["network"] == destination["network"],
        bool(source_routers & destination_routers),
        bool(destination["floating"]),
        bool(source["floating"]),
        bool(destination_routers),
        bool(source_routers),
    )


def routers_of(topology: Topology, endpoint: ResolvedEndpoint) -> set[str]:
    """Return the UUIDs of the routers attached to an endpoint's network."""
    bridge = topology.bridges.get(endpoint["network"])
    return {port.device_id for port in bridge.router_ports.known} if bridge else set()


def _describe_choice(chosen: ResolvedEndpoint, ports: Sequence[ResolvedEndpoint]) -> str:
    """Return a sentence that names the port chosen for the trace, and lists the VM's other ports."""
    others = "; ".join(describe_port(port) for port in ports if port is not chosen)
    return f"{chosen['asked']} has {len(ports):,} ports, and this is {describe_port(chosen)}. To follow another, give its UUID: {others}"
