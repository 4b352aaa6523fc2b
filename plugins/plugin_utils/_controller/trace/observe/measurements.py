# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Everything that was measured of one direction of a trace."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from operator import itemgetter
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.overlay.path_flows import PathFlow
from ...network.ip import Networks, is_in_network, is_ipv4
from ...network.packet import ICMP
from ...network.service import ANY, Service
from ...topology.model import Topology
from ...topology.relations import CloudSubnet, subnets_of
from ..expected import Expectation, PathSimulator, Traffic
from .attachment import FROM_VM, TO_VM, Attachment
from .capture import UNKNOWN_MAC, CapturedPacket
from .flows import (
    LARGE_BYTES,
    MIN_COUNTED_PACKETS,
    MIN_LOST_PACKETS,
    Flows,
    active_ip_flows,
    any_wildcard_source,
    can_carry_service,
    count_bytes,
    count_packets,
    forwarding_flows,
    narrow_service,
    protocols_in,
)
from .observation import Direction
from .tool_results import ToolResults

# (firewall, hook, packet) → the rule of an interface that may stop the packet, and whether it certainly does.
LinkRule = Callable[[Mapping[str, Any], str, Mapping[str, Any]], tuple[str, bool]]
MacField = Literal["from_mac", "to_mac"]

# Multicast, broadcast, DHCP and the metadata service: not the outside.
_LOCAL_NETWORKS = ("224.0.0.0/3", "0.0.0.0/8", "169.254.0.0/16")


class TraceContext(Struct, frozen=True, eq=False, dict=True):
    """What all directions of a trace share."""

    topology: Topology
    simulator: PathSimulator
    hosts: Mapping[str | None, str]  # by UUID, the inventory name where that is known
    tools: Mapping[str, ToolResults]  # by inventory name
    link_rule: LinkRule | None

    @property
    def probed(self) -> bool:
        return any(results.probed for results in self.tools.values())

    @property
    def captured(self) -> bool:
        return any(results.captured for results in self.tools.values())

    def tools_at(self, attachment: Attachment) -> ToolResults:
        return self.tools.get(attachment.host, ToolResults())

    @cached_property
    def subnets(self) -> list[CloudSubnet]:
        return subnets_of(self.topology)

    @cached_property
    def own_networks(self) -> Networks:
        """The IPv4 networks whose addresses are the cloud's own."""
        return Networks(filter(is_ipv4, [*_LOCAL_NETWORKS, *(subnet.network for subnet in self.subnets)]))

    @cached_property
    def gateway_addresses(self) -> set[str | None]:
        """The tunnel addresses of the hosts with an uplink."""
        gateways = {port.host_id for port in self.topology.router_ports if port.is_uplink}
        return {address for address, host in self._members.items() if host in gateways}

    @cached_property
    def _members(self) -> dict[str | None, str | None]:
        return {member.address: member.host_id for member in self.topology.zone_members.known}

    def host_with_address(self, tunnel_address: str) -> str:
        """The name of the host that has this tunnel address; the address itself if that is unknown."""
        return self.hosts.get(self._members.get(tunnel_address, ""), tunnel_address)

    def gateways_of(self, router: str) -> tuple[str, ...]:
        """The names of the hosts that have a router's uplinks."""
        uplinks = self.topology.uplinks.get(router, ())
        return tuple(dict.fromkeys(self.hosts.get(port.host_id, str(port.host_id)) for port in uplinks))


class Measurements(Struct, frozen=True, eq=False, dict=True):
    """The flows, counters and captures of one service, from one tap or uplink to another.

    On the return path, the sender is the destination of the trace. With several uplinks there is one of these for each.
    """

    direction: Direction
    sender: Attachment
    receiver: Attachment
    service: Service
    context: TraceContext
    pending_requests: int = 0  # on the return path: how many requests await a reply
    proven_silent: bool = False  # a capture proves that the sender sends none of the packets
    lost_packets: tuple[CapturedPacket, ...] = ()  # packets that a capture saw leave the sender, and that were lost

    # The endpoints

    @property
    def is_forward(self) -> bool:
        return self.direction is Direction.FORWARD

    @property
    def is_same_host(self) -> bool:
        """Whether both endpoints are on one host."""
        return self.sender.host == self.receiver.host

    @property
    def is_bridged(self) -> bool:
        """Whether packets pass no router, which might translate their addresses."""
        endpoints = (self.sender.endpoint, self.receiver.endpoint)
        by_floating_address = any(endpoint["asked"] in endpoint["floating"] for endpoint in endpoints)
        return self.sender.endpoint["network"] == self.receiver.endpoint["network"] and not by_floating_address

    @property
    def is_on_link(self) -> bool:
        """Whether both are in one subnet of one bridge, so that the sender addresses its frames to the receiver itself."""
        own, others = self.sender.endpoint["addresses"], self.receiver.endpoint["addresses"]
        if not (self.is_bridged and own and others):
            return False
        return any(is_in_network(subnet.network, own[0]) and is_in_network(subnet.network, others[0]) for subnet in self.context.subnets)

    def may_be_addresses_of(self, addresses: list[str], attachment: Attachment) -> bool:
        """Whether the source or destination addresses of a flow or packet can be those of an endpoint. An empty list is a wildcard."""
        if attachment.addresses:
            return not addresses or not attachment.addresses.isdisjoint(addresses)
        if not attachment.outside:  # a VM whose addresses are unknown may have any
            return True
        # "The outside" has every address that is not the cloud's.
        floating = {*self.sender.endpoint["floating"], *self.receiver.endpoint["floating"]}
        return floating.isdisjoint(addresses) and not any(address in self.context.own_networks for address in addresses)

    def is_between_endpoints(self, sources: list[str], destinations: list[str]) -> bool:
        """Whether a flow or packet with these addresses may go from the sender to the receiver."""
        return self.may_be_addresses_of(sources, self.sender) and self.may_be_addresses_of(destinations, self.receiver)

    def _is_traced_flow(self, flow: PathFlow) -> bool:
        return self.is_between_endpoints(flow["sources"], flow["destinations"]) and can_carry_service(flow, self.service, self.direction)

    def _flows_at(self, attachment: Attachment) -> Iterable[PathFlow]:
        return filter(self._is_traced_flow, attachment.flows or ())

    # The sender's host. Its flows are narrowed step by step: sender, active, entering, sent.

    @cached_property
    def sender_flows(self) -> Flows:
        """The flows that take the traced packets from the sender's tap, active or idle."""
        return list(filter(self.sender.is_flow_from_tap, self._flows_at(self.sender)))

    @cached_property
    def active_sender_flows(self) -> Flows:
        """The flows from the sender's tap that IP packets used between the two samples."""
        return active_ip_flows(self.sender_flows)

    @property
    def entering_flows(self) -> Flows:
        """The flows that show the traced packets entering the datapath. A capture that proves silence overrules them."""
        return [] if self.proven_silent else self.active_sender_flows

    @cached_property
    def active_sender_flows_of_any_service(self) -> Flows:
        return replace(self, service=ANY).active_sender_flows

    @cached_property
    def sent_flows(self) -> Flows:
        """The flows that forward the packets on the sender's host. For pings that leave none there, the receiver's flows stand in."""
        return self.arrived_flows if self.flowless_pings_all_arrive else forwarding_flows(self.entering_flows)

    @property
    def sent_packets(self) -> int:
        """How many packets the sender's host forwarded between the two samples; a lower bound."""
        return count_packets(self.sent_flows)

    @property
    def sent_bytes(self) -> int:
        """The bytes of `sent_packets`."""
        return count_bytes(self.sent_flows)

    @property
    def sends_only_large(self) -> bool:
        """Whether every flow's frames are large enough to exceed the MTU of a path."""
        return min((flow["mean_bytes"] for flow in self.sent_flows), default=0) >= LARGE_BYTES

    @property
    def asks_by_arp(self) -> bool:
        """Whether the sender sent ARP for the receiver between the two samples."""
        return any(flow["active"] and flow["arp"] for flow in self.sender_flows)

    @cached_property
    def foreign_source_ip(self) -> str:
        """An address other than its own with which the sender's port sends to the receiver; empty if there is none."""
        if self.sender.outside:
            return ""
        for flow in filter(self.sender.is_flow_from_tap, active_ip_flows(self.sender.flows or ())):
            is_foreign = flow["sources"] and self.sender.addresses.isdisjoint(flow["sources"])
            if is_foreign and self.may_be_addresses_of(flow["destinations"], self.receiver):
                return flow["sources"][0]
        return ""

    def macs_in_frames(self, field: MacField) -> set[str | None]:
        """The MAC addresses in the sender's frames; None stands for a flow that matches any."""
        captured = {getattr(packet, field) for packet in self.lost_packets} - {UNKNOWN_MAC}
        return captured or {flow[field] for flow in self.active_sender_flows}

    def unexpected_mac(self, field: MacField, attachment: Attachment) -> str:
        """The MAC address that the sender's frames have in place of the attachment's own; empty if some may have the right one."""
        macs = self.macs_in_frames(field)
        if attachment.endpoint["mac"] and macs.isdisjoint((attachment.endpoint["mac"], None)):
            return min(map(str, macs), default="")
        return ""

    @property
    def wrong_destination_mac(self) -> str:
        """The MAC address that the sender uses for a neighbour in its subnet, if it is not that of the neighbour's port."""
        return self.unexpected_mac("to_mac", self.receiver) if self.is_on_link else ""

    @property
    def mm_trace_results(self) -> ToolResults:
        """The tool results with mm-trace's account of these packets. Only the forward path has a tracer."""
        return self.context.tools_at(self.sender) if self.is_forward else ToolResults()

    # What the topology should do with the packets

    @property
    def expected(self) -> Expectation:
        """What the virtual topology should do with this traffic: both with the request and with its reply."""
        return self.context.simulator.simulate(self._traffic_to_simulate)

    @cached_property
    def _traffic_to_simulate(self) -> Traffic:
        """The traffic to simulate: a lost packet, else that of the busiest flow, else the service that was asked for."""
        if self.lost_packets:
            return self._traffic_with_addresses(self.service, [self.lost_packets[0].source], [self.lost_packets[0].destination])
        flows = filter(self._may_carry_requests, self.sent_flows) if self.sent_flows else self.entering_flows
        busiest = max(flows, key=itemgetter("more"), default=None)  # "more": packets between the two samples
        if busiest is None or self.service.is_narrower_than_port:
            return Traffic(self.service)
        service = narrow_service(self.service, busiest, self.direction)
        return self._traffic_with_addresses(service, busiest["sources"], busiest["destinations"])

    def _may_carry_requests(self, flow: PathFlow) -> bool:
        """Whether a flow may carry the sender's requests. Its replies to the receiver's connections go from a lower to a higher port."""
        return bool(self.service.port) or (flow["to_port"] or 0) <= (flow["from_port"] or 0)

    def _traffic_with_addresses(self, service: Service, sources: list[str], destinations: list[str]) -> Traffic:
        """The traffic with these addresses. Each list has an address as it was sent and, after NAT, as it was translated."""
        if self.sender.outside:
            return Traffic(service, outside=next(iter(sources), ""))
        if self.receiver.outside:
            return Traffic(service, outside=next(iter(destinations), ""))
        floating = [address for address in destinations if address in self.receiver.endpoint["floating"]]
        return Traffic(service, target_address=next(iter(floating or destinations), "") if self.is_forward else "")

    # Pings that leave no flow

    @property
    def may_leave_no_flow(self) -> bool:
        """Whether the packets may be pings that the agent forwards itself, without a flow in the kernel.

        It does so behind connection tracking or NAT: both read the ICMP identifier, which the kernel cannot match.
        """
        earlier_pings_left_one = any(flow["protocol"] == ICMP and not flow["arp"] for flow in forwarding_flows(self.sender_flows))
        if earlier_pings_left_one or self.service.protocol not in (None, ICMP):
            return False
        return self.sender.endpoint["filtered"] or self.receiver.endpoint["filtered"] or not self.is_bridged

    @property
    def _flowless_pings_ruled_out(self) -> bool:
        """Whether flows explain nearly all that the sender's tap counted, and nothing reached the other host."""
        if self.sender.counters is None or active_ip_flows(self._tunnel_flows):
            return False
        too_few = self.pending_requests / 2 if self.pending_requests >= MIN_LOST_PACKETS else 0
        return self.sender.tap_count_minus_flows(FROM_VM) <= too_few

    @cached_property
    def may_be_flowless_pings(self) -> bool:
        """Whether no flow shows the packets on the sender's host, and yet they may be pings that the agent forwards."""
        if self.proven_silent or self.sender.flows is None or self.active_sender_flows:
            return False
        return self.may_leave_no_flow and not self._flowless_pings_ruled_out and not self.foreign_source_ip

    @property
    def sender_flows_prove_nothing(self) -> bool:
        """Whether the flows of the sender's host cannot tell anything about the packets."""
        return self.may_be_flowless_pings or (self.sender.flows is None and not self.proven_silent)

    @cached_property
    def some_flowless_pings_arrive(self) -> bool:
        """Whether pings reach the receiver's host, although they left no flow on the sender's."""
        if not self.may_be_flowless_pings or self.active_sender_flows_of_any_service:
            return False
        return count_packets(self._active_receiver_flows) > MIN_COUNTED_PACKETS and self.arrivals_are_from_sender

    @cached_property
    def flowless_pings_all_arrive(self) -> bool:
        """Whether all pings that left no flow on the sender's host arrive. The tunnel's flow on the receiver's host does count them."""
        if not self.some_flowless_pings_arrive:
            return False
        arrived = count_packets(self._active_receiver_flows)
        tap_agrees = self.sender.counters is not None and abs(self.sender.estimate_flowless_packets() - arrived) < MIN_COUNTED_PACKETS
        # On the return path. One ping may be under way when the flows are sampled.
        every_request_has_a_reply = abs(self.pending_requests - arrived) <= 1
        return tap_agrees or every_request_has_a_reply

    # The receiver's host

    def _is_senders_tunnel_flow(self, flow: PathFlow) -> bool:
        """Whether a flow of the receiver's host takes the packets from the tunnel."""
        from_sender = flow["tunnel_from"] in self.sender.tunnel_addresses
        if flow["sources"] or flow["destinations"]:
            return from_sender if self.sender.outside else flow["tunnel_from"] is not None
        # A flow for any address serves one host and one port.
        for_another_port = self.receiver.port and flow["out_ports"] and not self.receiver.flows_to_tap([flow])
        return from_sender and not for_another_port

    @cached_property
    def _tunnel_flows(self) -> Flows:
        return list(filter(self._is_senders_tunnel_flow, self._flows_at(self.receiver)))

    @cached_property
    def receiver_flows(self) -> Flows:
        """The flows that take the traced packets on the receiver's host, active or idle."""
        if self.is_same_host:
            return [flow for flow in self._flows_at(self.receiver) if not flow["tunnel_from"]]
        return self._tunnel_flows

    @cached_property
    def _active_receiver_flows(self) -> Flows:
        return active_ip_flows(self.receiver_flows)

    @cached_property
    def arrived_flows(self) -> Flows:
        """The receiver's flows that IP packets used between the two samples."""
        flows = self._active_receiver_flows
        if not self.flowless_pings_all_arrive:
            return flows
        # A flow out of a tunnel may match any protocol. These are known to carry pings, for which the sender's agent made no flow.
        # Callers find pings by the protocol, so it is filled in.
        return [{**flow, "protocol": ICMP} for flow in flows]

    @property
    def arrived_packets(self) -> int:
        """How many packets the receiver's host counted between the two samples; a lower bound."""
        return count_packets(self.arrived_flows)

    @property
    def arrived_bytes(self) -> int:
        """The bytes of `arrived_packets`."""
        return count_bytes(self.arrived_flows)

    @property
    def counts_are_comparable(self) -> bool:
        """Whether both hosts counted at one time, and the receiver's flows existed before its first sample. A newer one has missed some."""
        if self.sender.was_sampled_apart_from(self.receiver):
            return False
        return all(flow["more"] < flow["packets"] for flow in self.arrived_flows)  # packets between the samples < packets ever

    @property
    def arrivals_are_from_sender(self) -> bool:
        """Whether the packets that arrived are the sender's: their flows say so, or its host's other taps received too few."""
        if not any_wildcard_source(self._active_receiver_flows):
            return True
        if not (self.sender.datapath_ports and self.sender.counters) or self.sender.outside:
            return False
        return 2 * self.sender.received_on_other_taps() < count_packets(self._active_receiver_flows)

    @property
    def tap_confirms_delivery(self) -> bool:
        """Whether the packets provably pass the receiver's tap.

        Of what the tap counted, apart from the packets of other flows, there must be some, and ours must be about half or more.
        """
        if self.receiver.counters is None:
            return False
        ours_and_unexplained = self.arrived_packets + self.receiver.tap_count_minus_flows(TO_VM)
        mostly_ours = ours_and_unexplained <= 2 * self.arrived_packets + MIN_COUNTED_PACKETS
        return ours_and_unexplained > 0 and mostly_ours

    @property
    def protocols(self) -> set[int | None]:
        """The IP protocols of the packets; None stands for any."""
        return protocols_in(self.sent_flows) or {self.service.protocol}
