# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ports in use that refer to missing rule chains, which agents cannot evaluate."""

from __future__ import annotations

from typing import Annotated, TypedDict

from .....module_utils._host.facts.topology import Port
from ..entry import Lists, about
from ..index import Fleet


class PortChains(TypedDict):
    ports: Annotated[int | None, "Bound ports with chains (count)."]
    dangling: Annotated[list[str] | None, "The first of those that refer to a chain that does not exist: port and chain."]
    dangling_count: Annotated[int | None, "How many they are (count)."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class ChainFacts(TypedDict):
    port_chains: Annotated[
        PortChains | None,
        "Whether the chains of rules that bound virtual ports refer to exist; null when the API returned nothing.",
    ]


_SHOWN_CHAINS = 3


def build(fleet: Fleet) -> Lists:
    ports = fleet.topology["all_ports"]
    shared = fleet.shared("topology.rest")
    if ports is None:
        reason = fleet.topology_reason or "the REST API did not list ports"
        return {"port_chains": (None, about("unknown", reason, (), shared))}
    return {"port_chains": (_port_chains(fleet, ports), about("known", "", (), shared))}


def _port_chains(fleet: Fleet, ports: list[Port]) -> PortChains:
    chains = fleet.topology["chains"]
    existing = {chain["id"] for chain in chains or ()}
    port_count = 0
    dangling: list[str] = []
    for port in filter(_uses_chains, ports):
        port_count += 1
        dangling += [f"{chain_id} of port {port['id']}" for chain_id in _chain_ids(port) if chain_id not in existing]
    lacks_chain_list = chains is None and port_count > 0
    if lacks_chain_list or not fleet.is_complete("topology.rest", "topology.rest_details"):
        return {
            "ports": port_count,
            "dangling": None,
            "dangling_count": None,
            "reason": fleet.topology_reason or "the list of chains is missing or incomplete",
        }
    return {
        "ports": port_count,
        "dangling": dangling[:_SHOWN_CHAINS],
        "dangling_count": len(dangling),
        "reason": None,
    }


def _uses_chains(port: Port) -> bool:
    # A VM that is being deleted loses its binding first.
    if not port["host_id"] or port["active"] is False:
        return False
    return bool(_chain_ids(port))


def _chain_ids(port: Port) -> list[str]:
    return list(filter(None, (port["in_filter"], port["out_filter"])))
