# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sums over datapath flows, and the margins within which they prove nothing."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain

from msgspec.structs import replace

from .....module_utils._host.overlay.path_flows import PathFlow
from ...network.service import Service
from .observation import Direction

# Two hosts do not sample at the same instant, so a smaller difference between their counts proves no loss.
MIN_LOSS_SHARE = 0.2
MIN_LOST_PACKETS = 5
# The counts of one host are taken together, so they prove a smaller loss.
MIN_PING_LOSS_SHARE = 0.05
MIN_COUNTED_PACKETS = 3

LARGE_BYTES = 1200  # a packet of this size may exceed the MTU of a path once it is in a tunnel
SMALL_BYTES = 1000  # a smaller one will not

Flows = list[PathFlow]


def active_ip_flows(flows: Iterable[PathFlow]) -> Flows:
    """The flows that IP packets used between the samples."""
    return [flow for flow in flows if flow["active"] and not flow["arp"]]


def forwarding_flows(flows: Iterable[PathFlow]) -> Flows:
    """The flows that don't drop their packets."""
    return [flow for flow in flows if flow["out_ports"]]


def flows_of_protocol(flows: Iterable[PathFlow], protocol: int) -> Flows:
    return [flow for flow in flows if flow["protocol"] == protocol]


def flows_with_source(flows: Iterable[PathFlow]) -> Flows:
    """The flows that match a source address. The others also count the packets of other VMs."""
    return [flow for flow in flows if flow["sources"]]


def any_wildcard_source(flows: Flows) -> bool:
    """Whether one of the flows matches any source, and so also counts the packets of other VMs."""
    return len(flows_with_source(flows)) < len(flows)


def protocols_in(flows: Iterable[PathFlow]) -> set[int | None]:
    """IP protocol numbers; None for a flow that matches any."""
    return {flow["protocol"] for flow in flows}


def tunnel_destinations(flows: Iterable[PathFlow]) -> set[str]:
    """The tunnel addresses that the flows send to."""
    return set(chain.from_iterable(flow["tunnel_to"] for flow in flows))


def count_packets(flows: Iterable[PathFlow]) -> int:
    """Packets between the two samples; a lower bound. The field "more" is the growth of a flow's counter."""
    return sum(flow["more"] for flow in flows)


def count_lifetime_packets(flows: Iterable[PathFlow]) -> int:
    """IP packets since the flows were created. The packet that creates a flow may not be counted."""
    return sum(max(1, flow["packets"]) for flow in flows if not flow["arp"])


def count_min_packets(flows: Iterable[PathFlow]) -> int:
    """Like count_packets(), for flows that are known to have been used: each counts at least one."""
    return sum(max(1, flow["more"]) for flow in flows)


def count_bytes(flows: Iterable[PathFlow]) -> int:
    """Bytes between the two samples."""
    return sum(flow["more"] * flow["mean_bytes"] for flow in flows)


def mean_frame_sizes(flows: Iterable[PathFlow]) -> set[int]:
    """The mean frame size of each flow that counted packets, in bytes."""
    return {flow["mean_bytes"] for flow in flows if flow["more"]}


def largest_frame_size(flows: Iterable[PathFlow]) -> int:
    """The largest of the mean frame sizes of the flows, in bytes; 0 without flows."""
    return max((flow["mean_bytes"] for flow in flows), default=0)


def can_carry_service(flow: PathFlow, service: Service, direction: Direction) -> bool:
    """Whether a flow can carry packets of a service. ARP is part of every service."""
    if flow["arp"]:
        return True
    return _matches(service.protocol, flow["protocol"]) and _matches(service.port, _server_port(flow, direction))


def narrow_service(service: Service, flow: PathFlow, direction: Direction = Direction.FORWARD) -> Service:
    """The part of a service that a flow carries."""
    return replace(service, protocol=flow["protocol"] or service.protocol, port=_server_port(flow, direction) or service.port)


def _server_port(flow: PathFlow, direction: Direction) -> int | None:
    """The port at the destination of the trace."""
    return flow["to_port"] if direction is Direction.FORWARD else flow["from_port"]


def _matches(wanted: int | None, in_flow: int | None) -> bool:
    """Whether a flow's protocol or port fits the wanted one. None is a wildcard on both sides."""
    return not wanted or in_flow in (None, wanted)
