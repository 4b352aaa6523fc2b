# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the two capture points between which packets are lost, and the reason for the loss."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ....network.packet import TCP
from ....network.service import Service
from ..observe.capture import Capture, CapturedPacket, Match, found_packets
from ..observe.flows import MIN_LOSS_SHARE, SMALL_BYTES, any_wildcard_source
from ..observe.measurements import Measurements
from ..observe.observation import TOOL_OUTPUT, Observation, Observations, seen_observations
from ..observe.packet_traces import PacketTrace, Point, packets_at, service_of, tap_capture_or_empty, traces_via, tunnel_capture
from . import agent_drops, taps, tunnels
from .hops import trace_by_flows
from .localization import Localization, lost
from .loss_reason import TAP_FAULTS, Loss, LossReason
from .total_loss import localize_forward_loss
from .trace import HopResult, Trace

# Lost packets count as a fault if there are at least two, and they make up at least 2% of their service's packets.
MIN_CAPTURED_PACKETS = 2
MIN_CAPTURED_SHARE = 0.02
_ETHERNET_HEADER = 14  # bytes
_SIZE_BELOW_ANY_MTU = SMALL_BYTES // 2  # bytes; the loss of packets up to this size is never attributed to their size

# The loss reasons that datapath flows can prove, for each part of the path.
_REASONS_AT_SENDER = (
    *TAP_FAULTS,
    LossReason.SENDER_TAP_DROPS,
    LossReason.WRONG_DESTINATION_MAC,
    LossReason.SENDER_AGENT_DROPS,
    LossReason.TUNNELLED_TO_WRONG_HOST,
    LossReason.DETOUR_VIA_GATEWAY,
)
_REASONS_AT_RECEIVER = (
    *TAP_FAULTS,
    LossReason.WRONG_DESTINATION_MAC,
    LossReason.RECEIVER_AGENT_DROPS,
    LossReason.OUTPUT_TO_WRONG_PORT,
    LossReason.RECEIVER_AGENT_DOWN,
)
_REASONS_IN_TUNNEL = (LossReason.ALL_LOST_IN_TUNNEL, LossReason.PATH_MTU_EXCEEDED, LossReason.RECEIVER_AGENT_DOWN)

_FRAGMENTATION_NEEDED = (3, 4)
# By ICMP type and code (RFC 792, RFC 1812).
_ICMP_ERRORS = {
    (3, 0): "network unreachable",
    (3, 1): "host unreachable",
    (3, 3): "port unreachable",
    _FRAGMENTATION_NEEDED: "fragmentation needed",
    (3, 9): "administratively prohibited",
    (3, 10): "administratively prohibited",
    (3, 13): "administratively prohibited",
    (11, 0): "time to live exceeded",
}


class PacketSample(Struct, frozen=True, dict=True):
    """The captured packets of one direction, split into the ones that failed at some point and the ones that got past it."""

    measured: Measurements
    failed: Sequence[CapturedPacket]
    passed: Sequence[CapturedPacket]

    def failure_share(self, min_failures: int = MIN_CAPTURED_PACKETS) -> float:
        """Return the share of failed packets, from 0 to 1, in the worst affected service.

        A service's SYNs are counted apart from its other packets, so that established connections do not hide failing new ones.

        Args:
            min_failures: Services with fewer failed packets are ignored. If that leaves none, the result is 0.
        """
        failed = self._count_by_service_and_syn(self.failed)
        passed = self._count_by_service_and_syn(self.passed)
        shares = [count / (count + passed[kind]) for kind, count in failed.items() if count >= min_failures]
        return max(shares, default=0)

    def _count_by_service_and_syn(self, packets: Sequence[CapturedPacket]) -> Counter[tuple[Service, bool]]:
        """Count the packets by (service, whether the packet is a SYN)."""
        return Counter((service_of(packet, self.measured), packet.is_syn) for packet in packets)

    @cached_property
    def passed_of_same_service(self) -> list[CapturedPacket]:
        """The packets that passed although other packets of the same service (protocol and port) failed."""
        failing_services = {service_of(packet, self.measured) for packet in self.failed}
        return [packet for packet in self.passed if service_of(packet, self.measured) in failing_services]

    @property
    def is_partial_loss(self) -> bool:
        """Whether some packets of the failing services get through."""
        return bool(self.passed_of_same_service)

    @property
    def failing_services_packet_count(self) -> int:
        """The number of packets in the services that have failures."""
        return len(self.failed) + len(self.passed_of_same_service)

    @cached_property
    def measured_for_failed(self) -> Measurements:
        """The measurements, narrowed to the failed packets and their most common service."""
        [(service, _count)] = Counter(service_of(packet, self.measured) for packet in self.failed).most_common(1)
        return replace(self.measured, lost_packets=tuple(self.failed), service=service)

    @property
    def _smallest_failed_size(self) -> int:
        return min(packet.wire_size for packet in self.failed)

    @property
    def _largest_passed_size(self) -> int:
        return max(packet.wire_size for packet in self.passed_of_same_service)

    @property
    def only_large_fail(self) -> bool:
        """Whether only large packets fail: each exceeds all that passed in the failing services, and could hit an MTU."""
        return self.is_partial_loss and self._smallest_failed_size > max(_SIZE_BELOW_ANY_MTU, self._largest_passed_size)

    @property
    def only_syns_fail(self) -> bool:
        """Whether all new connections fail, while established ones pass."""
        all_failed_are_syns = all(packet.is_syn for packet in self.failed)
        return self.is_partial_loss and all_failed_are_syns and not any(packet.is_syn for packet in self.passed_of_same_service)

    def describe_affected(self) -> tuple[str, ...]:
        """Return one caveat that says which packets fail (large ones, SYNs, or n of m), or none if the whole service fails."""
        if self.only_large_fail:
            text = (
                f"Packets of {self._smallest_failed_size} bytes and more are affected; those of up to {self._largest_passed_size} are not."
            )
            return (text,)
        if self.only_syns_fail:
            return ("Only new connections are affected.",)
        if self.is_partial_loss:
            return (f"This affects {len(self.failed):,} of {self.failing_services_packet_count:,} packets.",)
        return ()

    def limit_to_failing_service(self, located: Localization) -> Localization:
        """Return the result with `only_service` set if a service fails completely while others work; otherwise unchanged."""
        if self.passed and not self.is_partial_loss:
            return replace(located, only_service=self.measured_for_failed.service)
        return located


class _LossySegment(Struct, frozen=True):
    """The part of the path between two capture points in which packets are lost."""

    last_seen: Point
    missed_at: Point
    sample: PacketSample
    outer_fragmented: bool  # every lost packet was encapsulated in a fragmented tunnel packet

    @property
    def points(self) -> tuple[Point, Point]:
        return self.last_seen, self.missed_at

    @property
    def measured(self) -> Measurements:
        """The measurements, narrowed to the lost packets and their most common service."""
        return self.sample.measured_for_failed


def summarize_packet_traces(
    packet_traces: Sequence[PacketTrace], last_seen: Point = Point.RECEIVER_TAP, missed_at: Point | None = None
) -> Trace:
    """Summarise individually followed packets as one Trace, with a packet count for each capture point.

    Args:
        packet_traces: At least one packet. If the packets take different uplinks, only the most common path is summarised.
        last_seen: The last point to report as having seen the packets. Later points are reported as not checked.
        missed_at: The point that provably missed the packets and ends the trace, or None if there is none.
    """
    [(measured, _count)] = Counter(traced.measured for traced in packet_traces).most_common(1)
    observations: list[Observation] = []
    for point in Point:
        if not point.is_tap and measured.is_same_host:  # there is no tunnel within a host
            continue
        attachment = measured.sender if point <= Point.TUNNEL_ENTRY else measured.receiver
        if point.is_tap:
            # Packets were captured on the tap, so it works: keep only the checks of its state that passed.
            observations += seen_observations(taps.check_tap(measured, attachment).observations)
        packets = sum(traced.last_seen >= point for traced in traces_via(packet_traces, measured))
        observation = Observation(
            measured.direction, attachment.host_label, _describe_point(point, measured), seen=True, evidence=TOOL_OUTPUT, packets=packets
        )
        if point == missed_at:
            return Trace(measured, (*observations, replace(observation, seen=False)))
        if point > last_seen:
            observation = replace(
                observation, seen=None, packets=None, why_unchecked=f"the capture on {attachment.host_label} is missing or was full"
            )
        observations.append(observation)
    return Trace(measured, tuple(observations))


def _describe_point(point: Point, measured: Measurements) -> str:
    """Return the label of a capture point in the report's list of hops."""
    names = {
        Point.SENDER_TAP: f"for {measured.receiver.name} into the datapath",
        Point.TUNNEL_ENTRY: f"into the tunnel to {measured.receiver.host_label}",
        Point.TUNNEL_EXIT: f"tunnel packets from {measured.sender.host_label}",
        Point.RECEIVER_TAP: f"to {measured.receiver.name}",
    }
    return names[point]


def find_captured_losses(packet_traces: Sequence[PacketTrace], forward_observations: Observations = ()) -> Iterator[Localization]:
    """Yield a loss for each pair of capture points between which a significant share of packets vanishes, in path order.

    Args:
        packet_traces: The packets of one direction.
        forward_observations: If the packets are replies, the observations of the forward path, which each result then lists first.
    """
    lost_by_segment: dict[tuple[Point, Point, Measurements], list[PacketTrace]] = defaultdict(list)
    for traced in packet_traces:
        if traced.missed_at is not None:
            lost_by_segment[traced.last_seen, traced.missed_at, traced.measured].append(traced)
    for last_seen, missed_at, measured in sorted(lost_by_segment, key=lambda segment: segment[:2]):
        failed = lost_by_segment[last_seen, missed_at, measured]
        on_same_path = traces_via(packet_traces, measured)
        passed = [traced for traced in on_same_path if traced.last_seen >= missed_at]
        sample = PacketSample(measured, packets_at(failed, Point.SENDER_TAP), packets_at(passed, Point.SENDER_TAP))
        if sample.failure_share() < MIN_CAPTURED_SHARE:
            continue
        outer_fragmented = all(packet.outer_fragmented for packet in packets_at(failed, last_seen))
        segment = _LossySegment(last_seen, missed_at, sample, outer_fragmented)
        summary = summarize_packet_traces(on_same_path if sample.is_partial_loss else failed, last_seen, missed_at)
        yield _localize_segment_loss(segment, Trace(segment.measured, summary.observations), forward_observations)


def _localize_segment_loss(segment: _LossySegment, captured: Trace, forward_observations: Observations) -> Localization:
    """Build the result for packets lost between two capture points, with the reason and any ICMP error that the sender got.

    Args:
        captured: The summary of what the captures saw in this direction.
        forward_observations: The observations of the forward path if the lost packets are replies, else empty.
    """
    measured = segment.measured
    trace, loss = _explain_segment_loss(segment, captured)
    replies = tap_capture_or_empty(measured, measured.sender).find_replies(measured.lost_packets, measured.sender.sampling_window)
    trace = trace.with_caveats(*describe_icmp_error(replies))
    if loss.reason is LossReason.DETOUR_VIA_GATEWAY:  # not a fault, so this gives an inconclusive result
        return localize_forward_loss(trace, loss)
    return segment.sample.limit_to_failing_service(lost(trace, loss, forward_observations + trace.observations))


def _explain_segment_loss(segment: _LossySegment, trace: Trace) -> tuple[Trace, Loss]:
    """Find out why packets are lost between two capture points.

    A reason that the datapath flows prove is preferred, then a fault on the sender's or the receiver's host. Failing both, the reason is
    derived from the position of the two points.

    Args:
        trace: The summary of what the captures saw.

    Returns:
        The hops to report, up to the place of the loss, and the loss.
    """
    flow_trace = trace_by_flows(segment.measured)
    if flow_trace.loss and flow_trace.reason in set(_reasons_provable_by_flows(segment)):
        return flow_trace, flow_trace.loss
    if segment.last_seen is Point.SENDER_TAP:
        trace = _find_fault_at_sender(trace, segment)
    if segment.missed_at is Point.RECEIVER_TAP and not trace.loss:
        trace = _find_fault_at_receiver(trace, segment)
    loss = trace.loss or _loss_from_capture_points(segment, flow_trace)
    if loss.reason is LossReason.SOME_LOST_IN_TUNNEL:  # the message for this reason already states the share
        return trace, loss
    return trace.with_caveats(*segment.sample.describe_affected()), loss


def _reasons_provable_by_flows(segment: _LossySegment) -> Iterator[LossReason]:
    """Yield the loss reasons that lie between the segment's capture points, and that flows identify better than captures.

    Tunnel reasons are left out if both ends of the tunnel were captured, since the captures are then the better evidence.
    """
    if segment.last_seen is Point.SENDER_TAP:
        yield from _REASONS_AT_SENDER
    if segment.missed_at is Point.RECEIVER_TAP:
        yield from _REASONS_AT_RECEIVER
    includes_tunnel = segment.last_seen < Point.TUNNEL_EXIT <= segment.missed_at
    is_only_tunnel = segment.points == (Point.TUNNEL_ENTRY, Point.TUNNEL_EXIT)
    if includes_tunnel and not is_only_tunnel and segment.measured.sent_flows and not segment.measured.is_same_host:
        yield from _REASONS_IN_TUNNEL


def _loss_from_capture_points(segment: _LossySegment, flow_trace: Trace) -> Loss:
    """Derive the loss reason from the two capture points between which packets vanish, when neither host shows a fault.

    Args:
        flow_trace: The same traffic as traced by datapath flows. If flows forwarded the packets, the loss lies after the datapath, at the
            tap or the underlay interface. Otherwise only the host is named.
    """
    measured = segment.measured
    if segment.points == (Point.TUNNEL_ENTRY, Point.TUNNEL_EXIT):
        return _classify_tunnel_loss(segment.sample)
    if measured.is_same_host:
        forwarded_yet_all_lost = bool(measured.sent_flows) and not segment.sample.is_partial_loss
        return Loss(LossReason.RECEIVER_TAP_DROPS if forwarded_yet_all_lost else LossReason.LOST_IN_SENDER_HOST)
    if segment.points == (Point.SENDER_TAP, Point.TUNNEL_ENTRY):
        if _loses_only_asymmetric_connections(segment.sample):
            return Loss(LossReason.NO_FLOW_STATE)
        sender_flow_forwards = bool(measured.sent_flows) and not measured.some_flowless_pings_arrive
        return Loss(LossReason.NOT_ON_WIRE if sender_flow_forwards else LossReason.LOST_IN_SENDER_HOST)
    if segment.points == (Point.TUNNEL_EXIT, Point.RECEIVER_TAP):
        return Loss(LossReason.RECEIVER_TAP_DROPS if _flows_output_to_tap(flow_trace) else LossReason.LOST_IN_RECEIVER_HOST)
    return Loss(LossReason.UNLOCATED)  # the points are not adjacent, so the loss may be on a host or in the tunnel


def _loses_only_asymmetric_connections(sample: PacketSample) -> bool:
    """Return whether a gateway loses the replies from outside only for connections that left through another uplink.

    This indicates that the gateway lacks the flow state of those connections. A connection is symmetric if this uplink's capture also holds
    its outgoing packets. At least one symmetric connection must work, and each failing one must lose all its replies.
    """
    measured = sample.measured
    if measured.is_forward or not measured.sender.is_external:
        return False
    symmetric_flows = {packet.reverse_flow_key for packet in tap_capture_or_empty(measured, measured.sender).packets}
    failed = {packet.flow_key for packet in sample.failed}
    passed = {packet.flow_key for packet in sample.passed_of_same_service}
    return bool(passed & symmetric_flows) and failed.isdisjoint(symmetric_flows | passed)


def _classify_tunnel_loss(sample: PacketSample) -> Loss:
    """Classify a loss in the tunnel as an MTU problem, a partial loss or a total loss."""
    measured = sample.measured
    is_large = min(packet.size for packet in sample.failed) > SMALL_BYTES
    if sample.only_large_fail or (is_large and measured.sender.underlay_drops_large_pings_to(measured.receiver)):
        return Loss(LossReason.PATH_MTU_EXCEEDED, is_large=is_large)
    if sample.is_partial_loss:
        percent = round(100 * len(sample.failed) / sample.failing_services_packet_count)
        return Loss(LossReason.SOME_LOST_IN_TUNNEL, is_large=is_large, percent=percent, sample=sample.failing_services_packet_count)
    return Loss(LossReason.ALL_LOST_IN_TUNNEL, is_large=is_large)


def _flows_output_to_tap(flow_trace: Trace) -> bool:
    """Return whether flows on the receiver's host output nearly all of the sender's packets to the tap.

    A flow that matches any source address proves nothing, because it also counts the packets of other VMs.
    """
    measured = flow_trace.measured
    if flow_trace.loss or any_wildcard_source(measured.arrived_flows):
        return False
    return measured.sent_packets > 0 and measured.arrived_packets >= (1 - MIN_LOSS_SHARE) * measured.sent_packets


def _find_fault_at_sender(trace: Trace, segment: _LossySegment) -> Trace:
    """Look for the fault that stops packets which were last captured on the sender's tap.

    This checks the tap's filters, the destination MAC address, the tunnel destination, and finally the host's forwarding.

    Returns:
        The updated trace, which has a loss only if one of these checks found the fault.
    """
    measured = segment.measured
    is_partial_loss = segment.sample.is_partial_loss
    tap_filter = taps.check_ingress_filter(measured, all_missing=not is_partial_loss)
    if tap_filter.loss:
        return trace.replace_last(tap_filter)
    past_filter = trace.extend(tap_filter)
    if measured.wrong_destination_mac:
        return past_filter.with_loss(Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    tunnelled_to = _captured_tunnel_destinations(measured)
    if tunnelled_to and measured.receiver.tunnel_addresses:
        return past_filter.replace_last(tunnels.check_tunnel_destination(measured, tunnelled_to, TOOL_OUTPUT))
    return past_filter.extend(_explain_not_forwarded(measured, is_partial_loss))


def _explain_not_forwarded(measured: Measurements, is_partial_loss: bool) -> HopResult:
    """Explain why the sender's host does not forward the packets; the result has no loss if the reason is unknown.

    The receiver's tap is checked first, because the sender's agent drops packets for an inactive port.
    """
    if receiver_fault := taps.find_receiver_fault(measured):
        return receiver_fault
    return HopResult(loss=_find_loss_on_sender_host(measured, is_partial_loss))


def _captured_tunnel_destinations(measured: Measurements) -> set[str]:
    """Return the tunnel addresses to which the sender's host sent the lost packets, according to its underlay capture."""
    sender = measured.sender
    capture = tunnel_capture(measured, sender) or Capture()
    copies = found_packets(capture.find_copies(measured.lost_packets, sender.sampling_window))
    return {packet.tunnel_to for packet in copies if packet.tunnel_from in sender.tunnel_addresses}


def _find_loss_on_sender_host(measured: Measurements, is_partial_loss: bool) -> Loss | None:
    """Return a loss if the sender's host has too small an underlay MTU, no agent, or an agent that drops the packets.

    The result is None if no reason is found. The agent is blamed for a drop only if the drop can be explained.

    Args:
        is_partial_loss: Some packets of the service get through. The forwarding flows may then be theirs, and do not clear the agent.
    """
    # With segmentation offload, TCP packets may exceed the MTU.
    # They count as size 0, so that the MTU is not blamed if any lost packet is TCP.
    smallest_size = min(0 if packet.protocol == TCP else packet.size for packet in measured.lost_packets)
    if not measured.is_same_host and (mtu_loss := tunnels.check_underlay_mtu(measured, smallest_size + _ETHERNET_HEADER)):
        return mtu_loss
    flows_forward_packets = bool(measured.sent_flows) and not is_partial_loss
    if flows_forward_packets:
        return None
    if measured.sender.has_no_agent:
        return Loss(LossReason.SENDER_AGENT_DOWN)
    agent_drop = agent_drops.explain_agent_drop(measured)
    return agent_drop if agent_drop.detail else None


def _find_fault_at_receiver(trace: Trace, segment: _LossySegment) -> Trace:
    """Look for the fault on the receiver's host that keeps packets from reaching the receiver's tap.

    Returns:
        The updated trace, which has a loss only if a fault was found.
    """
    measured = segment.measured
    receiver = measured.receiver
    tap = taps.check_receiver_tap(measured)
    if tap.loss:
        return trace.replace_last(tap)
    mtu = receiver.mtu_of(receiver.interface)
    if 0 < mtu < min(packet.wire_size for packet in measured.lost_packets):
        return trace.with_loss(Loss(LossReason.TAP_MTU_EXCEEDED, mtu=mtu))
    tap_filter = taps.check_egress_filter(measured, all_missing=not segment.sample.is_partial_loss)
    trace = trace.extend(replace(tap_filter, observations=()))  # the capture has observed the tap already
    if trace.loss:
        return trace
    if measured.wrong_destination_mac:
        return trace.with_loss(Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    if segment.outer_fragmented:
        return trace.with_loss(Loss(LossReason.NOT_REASSEMBLED))
    if receiver.has_no_agent:
        return trace.with_loss(Loss(LossReason.RECEIVER_AGENT_DOWN))
    return trace


def describe_icmp_error(replies: Iterable[Match]) -> tuple[str, ...]:
    """Return one caveat that describes the first ICMP error among the replies, or an empty tuple if there is no error."""
    for reply in found_packets(replies):
        if reply.is_icmp_error:
            error = _ICMP_ERRORS.get(reply.icmp_type_and_code, "destination unreachable")
            if reply.icmp_type_and_code == _FRAGMENTATION_NEEDED:
                error += f", MTU {reply.next_hop_mtu}"
            return (f'{reply.source} answers "{error}".',)
    return ()
