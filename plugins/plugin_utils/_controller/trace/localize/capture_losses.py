# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Between which two capture points packets are lost, and why."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import TCP
from ...network.service import Service
from ..observe.capture import Capture, CapturedPacket, Match, found_packets
from ..observe.flows import MIN_LOSS_SHARE, SMALL_BYTES, any_wildcard_source
from ..observe.measurements import Measurements
from ..observe.observation import TOOL_OUTPUT, Observation, Observations, seen_observations
from ..observe.packet_traces import PacketTrace, Point, packets_at, service_of, tap_capture_or_empty, traces_via, tunnel_capture
from ..phrases import Text, phrase
from . import agent_drops, taps, tunnels
from .hops import trace_by_flows
from .localization import Localization, lost
from .loss_reason import TAP_FAULTS, Loss, LossReason
from .total_loss import localize_forward_loss
from .trace import HopResult, Trace

# A loss counts from two packets and 2% of their service.
MIN_CAPTURED_PACKETS = 2
MIN_CAPTURED_SHARE = 0.02
_ETHERNET_HEADER = 14  # bytes

# The reasons that flows can prove, by the part of the path that they lie in.
_AT_SENDER = (
    *TAP_FAULTS,
    LossReason.SENDER_TAP_DROPS,
    LossReason.WRONG_DESTINATION_MAC,
    LossReason.SENDER_AGENT_DROPS,
    LossReason.TUNNELLED_TO_WRONG_HOST,
    LossReason.DETOUR_VIA_GATEWAY,
)
_AT_RECEIVER = (
    *TAP_FAULTS,
    LossReason.WRONG_DESTINATION_MAC,
    LossReason.RECEIVER_AGENT_DROPS,
    LossReason.OUTPUT_TO_WRONG_PORT,
    LossReason.RECEIVER_AGENT_DOWN,
)
_IN_TUNNEL = (LossReason.ALL_LOST_IN_TUNNEL, LossReason.PATH_MTU_EXCEEDED, LossReason.RECEIVER_AGENT_DOWN)

# By ICMP type and code (RFC 792, RFC 1812), the entries of icmp_error in en.yml.
_ICMP_ERRORS = {
    (3, 0): "network",
    (3, 1): "host",
    (3, 3): "port",
    (3, 4): "size",
    (3, 9): "banned",
    (3, 10): "banned",
    (3, 13): "banned",
    (11, 0): "ttl",
}


class PacketSample(Struct, frozen=True, dict=True):
    """Captured packets of one direction that failed at some point, and those that got past it."""

    measured: Measurements
    failed: Sequence[CapturedPacket]
    passed: Sequence[CapturedPacket]

    def failure_share(self, min_failures: int = MIN_CAPTURED_PACKETS) -> float:
        """The highest share of failed packets in any service that has `min_failures` of them; else 0. SYNs are counted separately."""
        failed, passed = self._count_by_kind(self.failed), self._count_by_kind(self.passed)
        return max((count / (count + passed[kind]) for kind, count in failed.items() if count >= min_failures), default=0)

    def _count_by_kind(self, packets: Sequence[CapturedPacket]) -> Counter[tuple[Service, bool]]:
        """By service, and by whether they are SYNs."""
        return Counter((service_of(packet, self.measured), packet.is_syn) for packet in packets)

    @cached_property
    def passed_of_same_service(self) -> list[CapturedPacket]:
        """The packets that passed, of the services that have failures."""
        failing_services = {service_of(packet, self.measured) for packet in self.failed}
        return [packet for packet in self.passed if service_of(packet, self.measured) in failing_services]

    @property
    def is_partial_loss(self) -> bool:
        return bool(self.passed_of_same_service)

    @property
    def size(self) -> int:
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
        """Whether every failed packet is larger than all that passed, and large enough for an MTU to matter."""
        return self.is_partial_loss and self._smallest_failed_size > max(SMALL_BYTES // 2, self._largest_passed_size)

    @property
    def only_syns_fail(self) -> bool:
        """Whether all new connections fail, while established ones pass."""
        all_failed_are_syns = all(packet.is_syn for packet in self.failed)
        return self.is_partial_loss and all_failed_are_syns and not any(packet.is_syn for packet in self.passed_of_same_service)

    def describe_affected(self) -> tuple[Text, ...]:
        """A sentence about which packets fail, if not all do."""
        if self.only_large_fail:
            return (phrase("trace_answer.sizes", lost=str(self._smallest_failed_size), passed=str(self._largest_passed_size)),)
        if self.only_syns_fail:
            return (phrase("trace_answer.only_openings"),)
        return (phrase("trace_answer.share", n=len(self.failed), total=self.size),) if self.is_partial_loss else ()

    def limit_to_failing_service(self, located: Localization) -> Localization:
        """Mark a loss as that of one service, if all of its packets fail while those of other services pass."""
        if self.passed and not self.is_partial_loss:
            return replace(located, only_service=self.measured_for_failed.service)
        return located


class _LossySegment(Struct, frozen=True):
    """The part of the path between two capture points in which packets are lost."""

    last_seen: Point
    missed_at: Point
    sample: PacketSample
    outer_fragmented: bool  # the tunnel packets around all of the lost ones are fragmented

    @property
    def points(self) -> tuple[Point, Point]:
        return self.last_seen, self.missed_at

    @property
    def measured(self) -> Measurements:
        return self.sample.measured_for_failed


def summarize_packet_traces(
    packet_traces: Sequence[PacketTrace], last_seen: Point = Point.RECEIVER_TAP, missed_at: Point | None = None
) -> Trace:
    """One trace for the path that most of these packets take, with an observation for each capture point up to `missed_at`."""
    [(measured, _count)] = Counter(traced.measured for traced in packet_traces).most_common(1)
    observations: list[Observation] = []
    for point in filter(lambda point: point.is_tap or not measured.is_same_host, Point):
        attachment = measured.sender if point <= Point.TUNNEL_ENTRY else measured.receiver
        if point.is_tap:
            # Packets were captured on the tap, so it works: keep only the checks of its state that passed.
            observations += seen_observations(taps.check_tap(measured, attachment).observations)
        packets = sum(traced.last_seen >= point for traced in traces_via(packet_traces, measured))
        observation = Observation(measured.direction, attachment.host_label, _name_point(point, measured), True, TOOL_OUTPUT, packets)
        if point == missed_at:
            return Trace(measured, (*observations, replace(observation, seen=False)))
        if point > last_seen:
            observation = replace(observation, seen=None, packets=None, why_unchecked=phrase("unseen.capture", host=attachment.host_label))
        observations.append(observation)
    return Trace(measured, tuple(observations))


def _name_point(point: Point, measured: Measurements) -> Text:
    names = {
        Point.SENDER_TAP: phrase("hop.datapath_for", vm=measured.receiver.name),
        Point.TUNNEL_ENTRY: phrase("hop.tunnel_in", host=measured.receiver.host_label),
        Point.TUNNEL_EXIT: phrase("hop.wire", host=measured.sender.host_label),
        Point.RECEIVER_TAP: phrase("hop.to", vm=measured.receiver.name),
    }
    return names[point]


def find_captured_losses(packet_traces: Sequence[PacketTrace], forward_observations: Observations = ()) -> Iterator[Localization]:
    """One loss for each segment that loses enough packets, in the order of the path. `forward_observations` precede those of replies."""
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
    """The loss in a segment with its reason, and with the ICMP error that the sender got for the lost packets."""
    measured = segment.measured
    trace, loss = _find_reason(segment, captured)
    replies = tap_capture_or_empty(measured, measured.sender).find_replies(measured.lost_packets, measured.sender.window)
    trace = trace.with_caveats(*describe_icmp_error(replies))
    if loss.reason is LossReason.DETOUR_VIA_GATEWAY:
        return localize_forward_loss(trace, loss)
    return segment.sample.limit_to_failing_service(lost(trace, loss, forward_observations + trace.observations))


def _find_reason(segment: _LossySegment, trace: Trace) -> tuple[Trace, Loss]:
    """The trace up to a loss, and its reason: from flows if they prove one, else from the state of the hosts, else from the segment."""
    by_flows = trace_by_flows(segment.measured)
    if by_flows.loss and by_flows.reason in set(_reasons_provable_by_flows(segment)):
        return by_flows, by_flows.loss
    if segment.last_seen is Point.SENDER_TAP:
        trace = _find_fault_at_sender(trace, segment)
    if segment.missed_at is Point.RECEIVER_TAP and not trace.loss:
        trace = _find_fault_at_receiver(trace, segment)
    loss = trace.loss or _loss_from_capture_points(segment, by_flows)
    if loss.reason is LossReason.SOME_LOST_IN_TUNNEL:  # its own sentence gives the share
        return trace, loss
    return trace.with_caveats(*segment.sample.describe_affected()), loss


def _reasons_provable_by_flows(segment: _LossySegment) -> Iterator[LossReason]:
    """The reasons within a segment that flows can name more exactly than the captures."""
    if segment.last_seen is Point.SENDER_TAP:
        yield from _AT_SENDER
    if segment.missed_at is Point.RECEIVER_TAP:
        yield from _AT_RECEIVER
    includes_tunnel = segment.last_seen < Point.TUNNEL_EXIT <= segment.missed_at
    is_only_tunnel = segment.points == (Point.TUNNEL_ENTRY, Point.TUNNEL_EXIT)
    if includes_tunnel and not is_only_tunnel and segment.measured.sent_flows and not segment.measured.is_same_host:
        yield from _IN_TUNNEL


def _loss_from_capture_points(segment: _LossySegment, by_flows: Trace) -> Loss:
    """The loss that follows from the two capture points, when no fault was found on the hosts. Flows show how far the datapath got."""
    measured = segment.measured
    if segment.points == (Point.TUNNEL_ENTRY, Point.TUNNEL_EXIT):
        return _classify_tunnel_loss(segment.sample)
    if measured.is_same_host:
        forwarded_yet_all_lost = bool(measured.sent_flows) and not segment.sample.is_partial_loss
        return Loss(LossReason.RECEIVER_TAP_DROPS if forwarded_yet_all_lost else LossReason.LOST_IN_SENDER_HOST)
    if segment.points == (Point.SENDER_TAP, Point.TUNNEL_ENTRY):
        if _loses_only_asymmetric_connections(segment.sample):
            return Loss(LossReason.NO_FLOW_STATE)
        own_flow_forwards = bool(measured.sent_flows) and not measured.some_flowless_pings_arrive
        return Loss(LossReason.NOT_ON_WIRE if own_flow_forwards else LossReason.LOST_IN_SENDER_HOST)
    if segment.points == (Point.TUNNEL_EXIT, Point.RECEIVER_TAP):
        return Loss(LossReason.RECEIVER_TAP_DROPS if _flows_output_to_tap(by_flows) else LossReason.LOST_IN_RECEIVER_HOST)
    return Loss(LossReason.UNLOCATED)


def _loses_only_asymmetric_connections(sample: PacketSample) -> bool:
    """Tell whether a gateway loses all replies of connections that left by another uplink, and passes those of its own."""
    measured = sample.measured
    if measured.is_forward or not measured.sender.outside:
        return False
    symmetric = {packet.reverse_flow for packet in tap_capture_or_empty(measured, measured.sender).packets}
    failed = {packet.flow for packet in sample.failed}
    passed = {packet.flow for packet in sample.passed_of_same_service}
    return bool(passed & symmetric) and failed.isdisjoint(symmetric | passed)


def _classify_tunnel_loss(sample: PacketSample) -> Loss:
    """Whether the tunnel loses the large packets, a share of all packets, or all of them."""
    measured = sample.measured
    is_large = min(packet.size for packet in sample.failed) > SMALL_BYTES
    if sample.only_large_fail or (is_large and measured.sender.underlay_drops_large_pings_to(measured.receiver)):
        return Loss(LossReason.PATH_MTU_EXCEEDED, is_large=is_large)
    if sample.is_partial_loss:
        percent = round(100 * len(sample.failed) / sample.size)
        return Loss(LossReason.SOME_LOST_IN_TUNNEL, is_large=is_large, percent=percent, sample=sample.size)
    return Loss(LossReason.ALL_LOST_IN_TUNNEL, is_large=is_large)


def _flows_output_to_tap(by_flows: Trace) -> bool:
    """Whether flows prove that they took nearly all of this sender's packets from the tunnel and sent them to the tap."""
    measured = by_flows.measured
    if by_flows.loss or any_wildcard_source(measured.arrived_flows):
        return False
    return measured.sent_packets > 0 and measured.arrived_packets >= (1 - MIN_LOSS_SHARE) * measured.sent_packets


def _find_fault_at_sender(trace: Trace, segment: _LossySegment) -> Trace:
    """Follow packets that were last seen on the sender's tap: through its filter, to their MAC address, and into a tunnel.

    The result has a loss if one of these steps explains it.
    """
    measured = segment.measured
    some_pass = segment.sample.is_partial_loss
    tap_filter = taps.check_ingress_filter(measured, all_missing=not some_pass)
    if tap_filter.loss:
        return trace.replace_last(tap_filter)
    past_filter = trace.extend(tap_filter)
    if measured.wrong_destination_mac:
        return past_filter.with_loss(Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    tunnelled_to = _captured_tunnel_destinations(measured)
    if tunnelled_to and measured.receiver.tunnel_addresses:
        return past_filter.replace_last(tunnels.check_tunnel_destination(measured, tunnelled_to, TOOL_OUTPUT))
    return past_filter.extend(_why_not_forwarded(measured, some_pass))


def _why_not_forwarded(measured: Measurements, some_pass: bool) -> HopResult:
    """Why the sender's host does not forward the packets. The receiver is checked first: agents drop packets for an inactive port."""
    if receiver_fault := taps.find_receiver_fault(measured):
        return receiver_fault
    return HopResult(loss=_find_loss_on_sender_host(measured, some_pass))


def _captured_tunnel_destinations(measured: Measurements) -> set[str]:
    """The tunnel addresses that the sender's host sent the lost packets to."""
    sender = measured.sender
    capture = tunnel_capture(measured, sender) or Capture()
    copies = found_packets(capture.find_copies(measured.lost_packets, sender.window))
    return {packet.tunnel_to for packet in copies if packet.tunnel_from in sender.tunnel_addresses}


def _find_loss_on_sender_host(measured: Measurements, some_pass: bool) -> Loss | None:
    """Why the sender's host does not forward the lost packets: its own MTU, no agent, or a drop by the agent. None if that is unknown."""
    # With segmentation offload, TCP packets may exceed the MTU.
    smallest = min(0 if packet.protocol == TCP else packet.size for packet in measured.lost_packets)
    if not measured.is_same_host and (too_large := tunnels.check_underlay_mtu(measured, smallest + _ETHERNET_HEADER)):
        return too_large
    agent_forwards_them = bool(measured.sent_flows) and not some_pass
    if agent_forwards_them:
        return None
    if measured.sender.has_no_agent:
        return Loss(LossReason.SENDER_AGENT_DOWN)
    dropped = agent_drops.explain_agent_drop(measured)
    return dropped if dropped.detail else None


def _find_fault_at_receiver(trace: Trace, segment: _LossySegment) -> Trace:
    """The trace with the fault that keeps packets on the receiver's host from reaching its tap, if one is found."""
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
    return trace.with_loss(Loss(LossReason.RECEIVER_AGENT_DOWN)) if receiver.has_no_agent else trace


def describe_icmp_error(replies: Iterable[Match]) -> tuple[Text, ...]:
    """A sentence about the first ICMP error among the replies, if there is one."""
    for reply in found_packets(replies):
        if reply.is_icmp_error:
            error = phrase(f"icmp_error.{_ICMP_ERRORS.get(reply.icmp_type_and_code, 'other')}", mtu=str(reply.next_hop_mtu))
            return (phrase("trace_answer.icmp_error", sender=reply.source, error=error),)
    return ()
