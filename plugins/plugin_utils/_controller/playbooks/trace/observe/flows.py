# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter and sum datapath flows, and define how large a difference between counts must be to prove a loss.

Each host's flows are sampled twice. A flow's "more" is the number of packets that it counted between the two samples.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import chain

from msgspec.structs import replace

from ......module_utils._host.overlay.path_flows import PathFlow
from ....network.service import Service
from .observation import Direction

# Two hosts do not sample at the same instant, so a smaller difference between their counts proves no loss.
MIN_LOSS_SHARE = 0.2
MIN_LOST_PACKETS = 5
# The counts of one host are taken together, so they prove a smaller loss.
MIN_PING_LOSS_SHARE = 0.05
MIN_COUNTED_PACKETS = 3

LARGE_BYTES = 1200  # a packet of this size may exceed the MTU of a path once it is in a tunnel
SMALL_BYTES = 1000  # a packet below this size will not

Flows = list[PathFlow]


def active_ip_flows(flows: Iterable[PathFlow]) -> Flows:
    """Return the flows that carried IP packets, rather than ARP, between the two samples."""
    return [flow for flow in flows if flow["active"] and not flow["arp"]]


def forwarding_flows(flows: Iterable[PathFlow]) -> Flows:
    """Return the flows that have an output port. A flow without one drops its packets."""
    return [flow for flow in flows if flow["out_ports"]]


def flows_of_protocol(flows: Iterable[PathFlow], protocol: int) -> Flows:
    """Return the flows that match exactly this IP protocol number, leaving out flows that match any protocol."""
    return [flow for flow in flows if flow["protocol"] == protocol]


def flows_with_specific_source(flows: Iterable[PathFlow]) -> Flows:
    """Return the flows that match a specific source address, and so do not count the packets of other VMs."""
    return [flow for flow in flows if flow["sources"]]


def any_wildcard_source(flows: Flows) -> bool:
    """Return whether one of the flows matches any source address, and so also counts the packets of other VMs."""
    return len(flows_with_specific_source(flows)) < len(flows)


def protocols_in(flows: Iterable[PathFlow]) -> set[int | None]:
    """Return the IP protocol numbers that the flows match, including None if a flow matches any protocol."""
    return {flow["protocol"] for flow in flows}


def tunnel_destinations(flows: Iterable[PathFlow]) -> set[str]:
    """Return the underlay addresses to which the flows tunnel their packets."""
    return set(chain.from_iterable(flow["tunnel_to"] for flow in flows))


def count_packets(flows: Iterable[PathFlow]) -> int:
    """Return a lower bound on the packets that the flows carried between the two samples ("more" is a flow's counter delta)."""
    return sum(flow["more"] for flow in flows)


def count_lifetime_packets(flows: Iterable[PathFlow]) -> int:
    """Count the IP packets that the flows have carried since they were created.

    Each flow counts as at least one, because its counter may not include the packet that created it.
    """
    return sum(max(1, flow["packets"]) for flow in flows if not flow["arp"])


def count_packets_at_least_one_per_flow(flows: Iterable[PathFlow]) -> int:
    """Count the packets between the two samples for flows that are known to have been used, so at least one per flow."""
    return sum(max(1, flow["more"]) for flow in flows)


def count_bytes(flows: Iterable[PathFlow]) -> int:
    """Count the bytes that the flows carried between the two samples: each flow's packet delta times its mean frame size."""
    return sum(flow["more"] * flow["mean_bytes"] for flow in flows)


def mean_frame_sizes(flows: Iterable[PathFlow]) -> set[int]:
    """Return the mean frame size in bytes of each flow that counted packets between the two samples."""
    return {flow["mean_bytes"] for flow in flows if flow["more"]}


def largest_frame_size(flows: Iterable[PathFlow]) -> int:
    """Return the largest mean frame size among the flows in bytes, or 0 without flows."""
    return max((flow["mean_bytes"] for flow in flows), default=0)


def can_carry_service(flow: PathFlow, service: Service, direction: Direction) -> bool:
    """Return whether a flow's protocol and port are compatible with a service. ARP flows count as part of every service.

    Args:
        direction: The flow's direction. On the return path, the service's port is the flow's source port.
    """
    if flow["arp"]:
        return True
    return _matches(service.protocol, flow["protocol"]) and _matches(service.port, _server_port(flow, direction))


def narrow_service(service: Service, flow: PathFlow, direction: Direction = Direction.FORWARD) -> Service:
    """Return the service with the flow's protocol and server port filled in, wherever the flow matches a specific one.

    For example, "all traffic" and a forward flow to TCP port 22 give tcp/22.
    """
    return replace(service, protocol=flow["protocol"] or service.protocol, port=_server_port(flow, direction) or service.port)


def _server_port(flow: PathFlow, direction: Direction) -> int | None:
    """Return the flow's TCP or UDP port at the destination of the trace; None if the flow matches no specific port."""
    return flow["to_port"] if direction is Direction.FORWARD else flow["from_port"]


def _matches(wanted: int | None, in_flow: int | None) -> bool:
    """Return whether a flow's protocol or port matches the wanted value. None is a wildcard on either side."""
    return not wanted or in_flow in (None, wanted)
