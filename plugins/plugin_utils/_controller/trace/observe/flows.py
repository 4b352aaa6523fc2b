# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sums over datapath flows, and the margins within which they prove nothing. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain

from .....module_utils._host.facts.path_flows import PathFlow
from ...network.service import Service
from ..direction import Way

# Hosts don't sample at the same instant, so a smaller loss (share, packets) proves nothing.
LOSS, FEW = 0.2, 5
# One host's counts of requests and replies are taken together, so they prove a smaller loss (share, packets).
PING_LOSS, SOME = 0.05, 3
# Bytes of a packet that may exceed the MTU of a path once it is in a tunnel, and of one that will not.
LARGE, SMALL = 1200, 1000

Flows = list[PathFlow]


def in_use(flows: Iterable[PathFlow]) -> Flows:
    """The flows that IP packets used between the samples."""
    return [flow for flow in flows if flow["active"] and not flow["arp"]]


def forwarding(flows: Iterable[PathFlow]) -> Flows:
    """The flows that don't drop their packets."""
    return [flow for flow in flows if flow["out_ports"]]


def of_protocol(flows: Iterable[PathFlow], protocol: int) -> Flows:
    return [flow for flow in flows if flow["protocol"] == protocol]


def unshared(flows: Iterable[PathFlow]) -> Flows:
    """The flows that match a source address. The others also count the packets of other VMs."""
    return [flow for flow in flows if flow["sources"]]


def any_shared(flows: Flows) -> bool:
    return len(unshared(flows)) < len(flows)


def protocols_in(flows: Iterable[PathFlow]) -> set[int | None]:
    """IP protocol numbers; None for a flow that matches any."""
    return {flow["protocol"] for flow in flows}


def peers_of(flows: Iterable[PathFlow]) -> set[str]:
    """The tunnel addresses that the flows send to."""
    return set(chain.from_iterable(flow["tunnel_to"] for flow in flows))


def packets_in(flows: Iterable[PathFlow]) -> int:
    """Packets between the samples; a lower bound."""
    return sum(flow["more"] for flow in flows)


def packets_ever_in(flows: Iterable[PathFlow]) -> int:
    """IP packets since the flows were created. The packet that creates a flow may not be counted."""
    return sum(max(1, flow["packets"]) for flow in flows if not flow["arp"])


def least_packets_in(flows: Iterable[PathFlow]) -> int:
    """Packets between the samples in flows that are known to have been used."""
    return sum(max(1, flow["more"]) for flow in flows)


def bytes_in(flows: Iterable[PathFlow]) -> int:
    return sum(flow["more"] * flow["mean_bytes"] for flow in flows)


def sizes_in(flows: Iterable[PathFlow]) -> set[int]:
    """The mean frame size of each flow that counted packets, in bytes."""
    return {flow["mean_bytes"] for flow in flows if flow["more"]}


def largest_in(flows: Iterable[PathFlow]) -> int:
    return max((flow["mean_bytes"] for flow in flows), default=0)


def carries(flow: PathFlow, service: Service, way: Way) -> bool:
    """Whether a flow can carry packets of a service. ARP is part of every service."""
    if flow["arp"]:
        return True
    return _matches(service.protocol, flow["protocol"]) and _matches(service.port, _server_port(flow, way))


def narrow_service(service: Service, flow: PathFlow, way: Way = "there") -> Service:
    """The part of a service that a flow carries."""
    return Service(flow["protocol"] or service.protocol, _server_port(flow, way) or service.port)


def _server_port(flow: PathFlow, way: Way) -> int | None:
    """The port at the destination of the trace."""
    return flow["to_port"] if way == "there" else flow["from_port"]


def _matches(wanted: int | None, in_flow: int | None) -> bool:
    """None is a wildcard on both sides."""
    return not wanted or in_flow in (None, wanted)
