# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The measurements of one direction of a trace: datapath flows, interface counters and tool results."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from operator import itemgetter
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from ......module_utils._host.overlay.path_flows import PathFlow
from ....network.ip import Networks, is_in_network, is_ipv4
from ....network.packet import ICMP
from ....network.service import ANY, Service
from ....topology.endpoints.expected import Expectation, PathSimulator, Traffic
from ....topology.model import Topology
from ....topology.relations import CloudSubnet, subnets_of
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

# The addresses of multicast, broadcast, DHCP and the metadata service never count as external.
_LOCAL_NETWORKS = ("224.0.0.0/3", "0.0.0.0/8", "169.254.0.0/16")


class TraceContext(Struct, frozen=True, eq=False, dict=True):
    """The topology, host names and tool results that all paths of a trace share."""

    topology: Topology
    simulator: PathSimulator
    hosts: Mapping[str | None, str]  # host names by UUID; the inventory name where it is known
    tools: Mapping[str, ToolResults]  # by inventory name
    link_rule: LinkRule | None

    @property
    def probes_requested(self) -> bool:
        """Whether probe injection was requested on any host."""
        return any(results.probes_requested for results in self.tools.values())

    @property
    def capture_requested(self) -> bool:
        """Whether a packet capture was requested on any host."""
        return any(results.capture_requested for results in self.tools.values())

    def tools_at(self, attachment: Attachment) -> ToolResults:
        """Return the results of the opt-in tools (captures, mm-trace, probes) on the attachment's host; empty if none ran there."""
        return self.tools.get(attachment.host, ToolResults())

    @cached_property
    def subnets(self) -> list[CloudSubnet]:
        return subnets_of(self.topology)

    @cached_property
    def internal_networks(self) -> Networks:
        """The IPv4 networks that are not external: the cloud's subnets, and special ranges such as multicast and link-local."""
        return Networks(filter(is_ipv4, [*_LOCAL_NETWORKS, *(subnet.network for subnet in self.subnets)]))

    @cached_property
    def gateway_addresses(self) -> set[str | None]:
        """The tunnel addresses of the hosts with an uplink."""
        gateways = {port.host_id for port in self.topology.router_ports if port.is_uplink}
        return {address for address, host in self._host_ids_by_tunnel_address.items() if host in gateways}

    @cached_property
    def _host_ids_by_tunnel_address(self) -> dict[str | None, str | None]:
        return {member.address: member.host_id for member in self.topology.zone_members.known}

    def host_with_address(self, tunnel_address: str) -> str:
        """Return the name of the host that has this tunnel address, or the address itself if the host is unknown."""
        return self.hosts.get(self._host_ids_by_tunnel_address.get(tunnel_address, ""), tunnel_address)

    def gateways_of(self, router: str) -> tuple[str, ...]:
        """Return the distinct names of the hosts that have uplinks of the router with this UUID; a host's UUID if it has no name."""
        uplinks = self.topology.uplinks.get(router, ())
        return tuple(dict.fromkeys(self.hosts.get(port.host_id, str(port.host_id)) for port in uplinks))


class Measurements(Struct, frozen=True, eq=False, dict=True):
    """The flows, counters and captures of one service, from one tap or uplink to another.

    On the return path, the sender is the destination of the trace. For an external endpoint there is one instance per uplink. "Flowless"
    pings are forwarded by the agent itself, without a kernel flow on the sender's host: see `may_leave_no_flow`.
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
        # A host that is not in the inventory has no name, and is identified by its UUID.
        sender_host = self.sender.host or self.sender.endpoint["host_id"]
        receiver_host = self.receiver.host or self.receiver.endpoint["host_id"]
        return sender_host == receiver_host

    @property
    def is_bridged(self) -> bool:
        """Whether the packets stay on one bridge, and so pass no router that might translate their addresses.

        If the user specified an endpoint by its floating IP, the traffic is routed even within one network.
        """
        endpoints = (self.sender.endpoint, self.receiver.endpoint)
        by_floating_address = any(endpoint["asked"] in endpoint["floating"] for endpoint in endpoints)
        return self.sender.endpoint["network"] == self.receiver.endpoint["network"] and not by_floating_address

    @property
    def is_on_link(self) -> bool:
        """Whether both endpoints are in one subnet of one bridge, so that frames go directly to the receiver's MAC address."""
        sources = self.sender.endpoint["addresses"]
        destinations = self.receiver.endpoint["addresses"]
        if not (self.is_bridged and sources and destinations):
            return False
        return any(
            is_in_network(subnet.network, sources[0]) and is_in_network(subnet.network, destinations[0]) for subnet in self.context.subnets
        )

    def may_be_addresses_of(self, addresses: list[str], attachment: Attachment) -> bool:
        """Return whether the source or destination of a flow or packet may be the attachment's endpoint.

        Args:
            addresses: The IP address and, if a flow applies NAT, its translation. An empty list is a wildcard.
        """
        if attachment.addresses:
            return not addresses or not attachment.addresses.isdisjoint(addresses)
        if not attachment.is_external:  # a VM whose addresses are unknown may have any
            return True
        # An external endpoint without a specific address matches every address that is not the cloud's.
        floating = {*self.sender.endpoint["floating"], *self.receiver.endpoint["floating"]}
        return floating.isdisjoint(addresses) and not any(address in self.context.internal_networks for address in addresses)

    def is_between_endpoints(self, sources: list[str], destinations: list[str]) -> bool:
        """Return whether a flow or packet with these IP addresses may go from the sender to the receiver. Empty lists match any."""
        return self.may_be_addresses_of(sources, self.sender) and self.may_be_addresses_of(destinations, self.receiver)

    def _is_traced_flow(self, flow: PathFlow) -> bool:
        """Return whether a datapath flow's addresses, protocol and port are compatible with the traced traffic."""
        return self.is_between_endpoints(flow["sources"], flow["destinations"]) and can_carry_service(flow, self.service, self.direction)

    def _traced_flows_at(self, attachment: Attachment) -> Iterable[PathFlow]:
        """Return the datapath flows on the attachment's host that may carry the traced traffic."""
        return filter(self._is_traced_flow, attachment.flows or ())

    # The sender's host. Its flows are narrowed step by step: sender_flows, active_sender_flows, entering_flows, sent_flows.

    @cached_property
    def sender_flows(self) -> Flows:
        """The flows that take the traced packets from the sender's tap, active or idle."""
        return list(filter(self.sender.is_flow_from_tap, self._traced_flows_at(self.sender)))

    @cached_property
    def active_sender_flows(self) -> Flows:
        """The flows from the sender's tap that IP packets used between the two samples."""
        return active_ip_flows(self.sender_flows)

    @property
    def entering_flows(self) -> Flows:
        """The active flows that pick up the traced packets from the sender's tap; empty if a capture proves that none are sent."""
        return [] if self.proven_silent else self.active_sender_flows

    @cached_property
    def active_sender_flows_of_any_service(self) -> Flows:
        """The active flows from the sender's tap to the receiver, whatever their protocol and port."""
        return replace(self, service=ANY).active_sender_flows

    @cached_property
    def sent_flows(self) -> Flows:
        """The flows that forward the traced packets on the sender's host.

        Pings that the agent forwards itself have no flow there. If all of them arrive, the receiver's flows are used instead.
        """
        return self.arrived_flows if self.flowless_pings_all_arrive else forwarding_flows(self.entering_flows)

    @property
    def sent_packets(self) -> int:
        """A lower bound on the traced packets that the sender's host forwarded between the two samples."""
        return count_packets(self.sent_flows)

    @property
    def sent_bytes(self) -> int:
        """The bytes of traced traffic that the sender's host forwarded between the two samples."""
        return count_bytes(self.sent_flows)

    @property
    def sends_only_large(self) -> bool:
        """Whether the sender has forwarding flows, and each one's mean frame size may exceed a path MTU once encapsulated."""
        return min((flow["mean_bytes"] for flow in self.sent_flows), default=0) >= LARGE_BYTES

    @property
    def sends_arp_for_receiver(self) -> bool:
        """Whether the sender sent ARP for the receiver between the two samples."""
        return any(flow["active"] and flow["arp"] for flow in self.sender_flows)

    @cached_property
    def foreign_source_ip(self) -> str:
        """A source IP address that the sending VM uses towards the receiver but that is not its own; empty if there is none."""
        if self.sender.is_external:
            return ""
        for flow in filter(self.sender.is_flow_from_tap, active_ip_flows(self.sender.flows or ())):
            is_foreign = bool(flow["sources"]) and self.sender.addresses.isdisjoint(flow["sources"])
            if is_foreign and self.may_be_addresses_of(flow["destinations"], self.receiver):
                return flow["sources"][0]
        return ""

    def macs_in_frames(self, field: MacField) -> set[str | None]:
        """Return the source or destination MAC addresses of the sender's frames.

        They come from the captured lost packets if possible, and otherwise from the active flows. The set includes None if a flow matches
        any MAC address.
        """
        captured = {getattr(packet, field) for packet in self.lost_packets} - {UNKNOWN_MAC}
        return captured or {flow[field] for flow in self.active_sender_flows}

    def unexpected_mac(self, field: MacField, attachment: Attachment) -> str:
        """Return the MAC address that the sender's frames have in `field` instead of the address of the attachment's port.

        Returns:
            An empty string if the port's address is unknown, if there are no frames, or if some may have the right address, as in a flow
            that matches any (None). Of several wrong addresses, the lowest.
        """
        macs = self.macs_in_frames(field)
        port_mac = attachment.endpoint["mac"]
        if not port_mac or port_mac in macs or None in macs:
            return ""
        return min(map(str, macs), default="")

    @property
    def wrong_destination_mac(self) -> str:
        """The wrong MAC address to which the sender sends frames for a receiver in its own subnet; empty if there is none."""
        return self.unexpected_mac("to_mac", self.receiver) if self.is_on_link else ""

    @property
    def mm_trace_results(self) -> ToolResults:
        """The tool results of the sender's host, which include mm-trace's verdict; empty on the return path, which has no tracer."""
        return self.context.tools_at(self.sender) if self.is_forward else ToolResults()

    # What the topology should do with the packets

    @property
    def expected(self) -> Expectation:
        """The result of simulating this traffic, both request and reply, in the virtual topology."""
        return self.context.simulator.simulate(self._traffic_to_simulate)

    @cached_property
    def _traffic_to_simulate(self) -> Traffic:
        """The traffic to simulate, as close to the observed packets as possible.

        It is taken from a captured lost packet, or else from the busiest flow. The traced service is used unchanged if there is no flow, or
        if the user specified more than a protocol and port.
        """
        if self.lost_packets:
            return self._traffic_with_addresses(self.service, [self.lost_packets[0].source], [self.lost_packets[0].destination])
        # If no flow forwards the packets, use the flows that drop them.
        flows = filter(self._may_carry_requests, self.sent_flows) if self.sent_flows else self.entering_flows
        busiest = max(flows, key=itemgetter("more"), default=None)  # "more": packets between the two samples
        if busiest is None or self.service.is_narrower_than_port:
            return Traffic(self.service)
        service = narrow_service(self.service, busiest, self.direction)
        return self._traffic_with_addresses(service, busiest["sources"], busiest["destinations"])

    def _may_carry_requests(self, flow: PathFlow) -> bool:
        """Return whether a flow may carry the sender's requests, rather than its replies to the receiver's connections.

        Unless a specific port is traced, a flow from a lower to a higher port is taken to carry replies to an ephemeral port.
        """
        return bool(self.service.port) or (flow["to_port"] or 0) <= (flow["from_port"] or 0)

    def _traffic_with_addresses(self, service: Service, sources: list[str], destinations: list[str]) -> Traffic:
        """Build the traffic to simulate from the addresses of an observed flow or packet.

        The simulation needs the address of the external endpoint or, between two VMs, the address that the requests are sent to.

        Args:
            sources: The source address as it was sent and, after NAT, as it was translated. Empty if a flow matches any.
            destinations: The same for the destination address.
        """
        if self.sender.is_external:
            return Traffic(service, outside=sources[0] if sources else "")
        if self.receiver.is_external:
            return Traffic(service, outside=destinations[0] if destinations else "")
        if not self.is_forward or not destinations:
            return Traffic(service)
        floating = [address for address in destinations if address in self.receiver.endpoint["floating"]]
        return Traffic(service, target_address=floating[0] if floating else destinations[0])

    # Pings that leave no flow

    @property
    def may_leave_no_flow(self) -> bool:
        """Whether the traffic may be pings that the agent forwards itself, without installing a kernel flow.

        The agent does so behind connection tracking (a filtered port) or NAT (a router), because both read the ICMP identifier, which the
        kernel cannot match. An existing ICMP flow shows that this does not apply here.
        """
        has_icmp_flow = any(flow["protocol"] == ICMP and not flow["arp"] for flow in forwarding_flows(self.sender_flows))
        if has_icmp_flow or self.service.protocol not in (None, ICMP):
            return False
        return self.sender.endpoint["filtered"] or self.receiver.endpoint["filtered"] or not self.is_bridged

    @property
    def _flowless_pings_ruled_out(self) -> bool:
        """Whether the counters rule out pings that the agent forwards without a kernel flow.

        They do if nothing reached the other host, and flows account for everything that the sender's tap counted. On the return path,
        unexplained packets are tolerated if they could answer at most half of the pending requests.
        """
        if self.sender.counters is None or active_ip_flows(self._tunnel_flows):
            return False
        tolerance = self.pending_requests / 2 if self.pending_requests >= MIN_LOST_PACKETS else 0
        return self.sender.tap_count_minus_flows(FROM_VM) <= tolerance

    @cached_property
    def may_be_flowless_pings(self) -> bool:
        """Whether the sender's host has no active flow for the traffic, but its agent may be forwarding pings without one."""
        if self.proven_silent or self.sender.flows is None or self.active_sender_flows:
            return False
        return self.may_leave_no_flow and not self._flowless_pings_ruled_out and not self.foreign_source_ip

    @property
    def sender_flows_prove_nothing(self) -> bool:
        """Whether the lack of a flow on the sender's host is inconclusive: the flows are unknown, or pings may bypass them."""
        return self.may_be_flowless_pings or (self.sender.flows is None and not self.proven_silent)

    @cached_property
    def some_flowless_pings_arrive(self) -> bool:
        """Whether the receiver's host counts several pings that the sender's agent must have forwarded without a kernel flow.

        If the sender has an active flow to the receiver for any service, the arriving packets may belong to that flow instead.
        """
        if not self.may_be_flowless_pings or self.active_sender_flows_of_any_service:
            return False
        return count_packets(self._active_receiver_flows) > MIN_COUNTED_PACKETS and self.arrivals_are_from_sender

    @cached_property
    def flowless_pings_all_arrive(self) -> bool:
        """Whether all pings that the sender's agent forwards without a kernel flow reach the receiver's host.

        The tunnel flow on the receiver's host does count them. Its count must match the sender's tap, or the number of pending requests.
        """
        if not self.some_flowless_pings_arrive:
            return False
        arrived = count_packets(self._active_receiver_flows)
        tap_agrees = self.sender.counters is not None and abs(self.sender.estimate_flowless_packets() - arrived) < MIN_COUNTED_PACKETS
        # This applies to the return path. One ping may be in flight when the flows are sampled.
        every_request_has_a_reply = abs(self.pending_requests - arrived) <= 1
        return tap_agrees or every_request_has_a_reply

    # The receiver's host

    def _is_senders_tunnel_flow(self, flow: PathFlow) -> bool:
        """Return whether a flow on the receiver's host picks up the sender's packets from a tunnel.

        The caller has already compared the flow's IP addresses, which is enough to identify a VM. External traffic can enter through any
        gateway, so it must also come from this uplink's host.
        """
        from_sender_host = flow["tunnel_from"] in self.sender.tunnel_addresses
        if flow["sources"] or flow["destinations"]:
            return from_sender_host if self.sender.is_external else flow["tunnel_from"] is not None
        # A flow that matches no addresses is identified by the sending host and the output port.
        if self.receiver.datapath_port and flow["out_ports"] and not self.receiver.flows_to_tap([flow]):
            return False  # it delivers to another port
        return from_sender_host

    @cached_property
    def _tunnel_flows(self) -> Flows:
        """The flows on the receiver's host that pick up the traced packets from a tunnel, active or idle."""
        return list(filter(self._is_senders_tunnel_flow, self._traced_flows_at(self.receiver)))

    @cached_property
    def receiver_flows(self) -> Flows:
        """The flows that take the traced packets on the receiver's host, active or idle."""
        if self.is_same_host:
            return [flow for flow in self._traced_flows_at(self.receiver) if not flow["tunnel_from"]]
        return self._tunnel_flows

    @cached_property
    def _active_receiver_flows(self) -> Flows:
        return active_ip_flows(self.receiver_flows)

    @cached_property
    def arrived_flows(self) -> Flows:
        """The flows on the receiver's host that carried traced IP packets between the two samples."""
        flows = self._active_receiver_flows
        if not self.flowless_pings_all_arrive:
            return flows
        # A flow out of a tunnel may match any protocol. These are known to carry pings, for which the sender's agent made no flow.
        # Callers find pings by the protocol, so it is filled in.
        return [{**flow, "protocol": ICMP} for flow in flows]

    @property
    def arrived_packets(self) -> int:
        """A lower bound on the packets that the traced flows on the receiver's host counted between the two samples."""
        return count_packets(self.arrived_flows)

    @property
    def arrived_bytes(self) -> int:
        """The bytes that the traced flows on the receiver's host counted between the two samples."""
        return count_bytes(self.arrived_flows)

    @property
    def counts_are_comparable(self) -> bool:
        """Whether the packet counts of the two hosts can be compared to detect loss.

        The sampling windows must overlap, and the receiver's flows must predate its first sample, as a newer flow has missed some packets.
        """
        if self.sender.was_sampled_apart_from(self.receiver):
            return False
        return all(flow["more"] < flow["packets"] for flow in self.arrived_flows)  # packets between the samples < packets ever

    @property
    def arrivals_are_from_sender(self) -> bool:
        """Whether the packets counted on the receiver's host come from the sender, rather than from other VMs on the sender's host.

        That is certain if the flows match the source address. Otherwise the other taps on the sender's host must have received too few
        packets to account for half of the arrivals.
        """
        if not any_wildcard_source(self._active_receiver_flows):
            return True
        if not (self.sender.datapath_ports and self.sender.counters) or self.sender.is_external:
            return False
        return 2 * self.sender.received_on_other_taps() < count_packets(self._active_receiver_flows)

    @property
    def tap_confirms_delivery(self) -> bool:
        """Whether the counter of the receiver's tap proves that the traced packets pass it.

        After subtracting the packets of other flows from the counter, some must remain. The traced packets must make up about half of this
        remainder or more, since unexplained traffic could otherwise hide their loss.
        """
        if self.receiver.counters is None:
            return False
        traced_and_unexplained = self.arrived_packets + self.receiver.tap_count_minus_flows(TO_VM)
        is_mostly_traced = traced_and_unexplained <= 2 * self.arrived_packets + MIN_COUNTED_PACKETS
        return traced_and_unexplained > 0 and is_mostly_traced

    @property
    def protocols(self) -> set[int | None]:
        """The IP protocols of the packets; None stands for any."""
        return protocols_in(self.sent_flows) or {self.service.protocol}
