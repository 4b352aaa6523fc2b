# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the receiver does with the captured packets that were delivered to it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ...topology.model import group_by
from ..observe.attachment import TO_VM
from ..observe.capture import CapturedPacket, Match
from ..observe.flows import MIN_COUNTED_PACKETS
from ..observe.measurements import Measurements
from ..observe.packet_traces import (
    PacketTrace,
    Point,
    delivered_packets,
    is_traced_packet,
    packets_at,
    tap_capture,
    tap_capture_or_empty,
    traces_via,
)
from ..phrases import phrase
from . import taps
from .capture_losses import MIN_CAPTURED_PACKETS, MIN_CAPTURED_SHARE, PacketSample, describe_icmp_error, summarize_packet_traces
from .empty_captures import explain_missing_replies
from .localization import Localization, Lost, lost
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, Trace

_EXPLAIN_SILENCE = (LossReason.ARP_UNANSWERED, LossReason.WRONG_SOURCE_IP)  # these say why a VM sends no reply


class _RequestAndReply(Struct, frozen=True):
    """A delivered packet that expects a reply, and the reply that it got."""

    request: PacketTrace
    reply: CapturedPacket | None

    @property
    def is_reset(self) -> bool:
        return self.reply is not None and self.reply.is_reset

    def is_accepted(self, any_reset_refuses: bool) -> bool:
        """Whether the reply is positive. A reset refuses a SYN; with `any_reset_refuses`, it refuses data too."""
        if self.reply is None or self.reply.is_icmp_error:
            return False
        is_refused = self.is_reset and (any_reset_refuses or self.request.packet.is_syn)
        return not is_refused


def find_unanswered(requests: Sequence[PacketTrace], return_paths: Sequence[Measurements]) -> Iterator[Localization]:
    """One loss if the receiver ignores or refuses enough of the packets that were delivered to it; else nothing."""
    accepted, failed = _split_by_outcome(_pair_with_replies(requests, return_paths))
    if not failed:
        return
    sample = PacketSample(failed[0].request.measured, [pair.request.packet for pair in failed], [pair.request.packet for pair in accepted])
    if sample.failure_share() < MIN_CAPTURED_SHARE:
        return
    trace = summarize_packet_traces(delivered_packets(traces_via(requests, sample.measured)))
    trace = replace(trace, measured=sample.measured_for_failed)
    refusals = [pair.reply for pair in failed if pair.reply]
    located = _localize_refusal(trace, sample, refusals) if refusals else _localize_ignored_requests(trace, sample, return_paths)
    no_reply_is_due = all(pair.request.service.may_be_one_way for pair in failed)
    if no_reply_is_due and isinstance(located, Lost) and located.reason in (LossReason.VM_DOES_NOT_REPLY, LossReason.NOTHING_FROM_OUTSIDE):
        yield replace(located, may_be_one_way=True)
    else:
        yield sample.limit_to_failing_service(located)


def _split_by_outcome(pairs: Sequence[_RequestAndReply]) -> tuple[list[_RequestAndReply], list[_RequestAndReply]]:
    """The accepted requests, and the failed ones."""
    # Some applications end their connections with a reset, so resets of data count only if most data gets one.
    with_data = [pair for pair in pairs if pair.request.packet.payload_size]
    any_reset_refuses = 2 * sum(pair.is_reset for pair in with_data) > len(with_data)
    accepted = [pair for pair in pairs if pair.is_accepted(any_reset_refuses)]
    failed = [pair for pair in pairs if not pair.is_accepted(any_reset_refuses)]
    # Beside other traffic that works, UDP without a reply is no failure.
    if accepted and not any(pair.reply for pair in failed):
        failed = [pair for pair in failed if not pair.request.service.may_be_one_way]
    return accepted, failed


def _pair_with_replies(packet_traces: Sequence[PacketTrace], return_paths: Sequence[Measurements]) -> list[_RequestAndReply]:
    """Each answerable request with its reply. A request is left out if a capture may have missed the reply."""
    by_receiver = group_by(_answerable_requests(packet_traces), lambda request: request.measured.receiver)
    pairs = []
    for receiver, requests in by_receiver.items():
        as_delivered = packets_at(requests, Point.RECEIVER_TAP)
        # The outside may reply through any uplink.
        replies_by_uplink = [_find_replies(path, as_delivered, receiver.window) for path in return_paths]
        for request, *matches in zip(requests, *replies_by_uplink, strict=True):
            reply = next(filter(None, matches), None)
            if reply or None not in matches:  # a match is False if there was provably no reply, and None if unknown
                pairs.append(_RequestAndReply(request, reply))
    return pairs


def _answerable_requests(packet_traces: Sequence[PacketTrace]) -> Iterator[PacketTrace]:
    """The delivered packets that expect a reply. None is due for a packet that lacks a fragment, or on a connection that lost data."""
    lost_packets = [traced.packet for traced in packet_traces if traced.is_lost]
    incomplete_ip_ids = {packet.ip_id for packet in lost_packets if packet.later_fragment}
    stalled_connections = {packet.ports for packet in lost_packets if packet.payload_size}
    for traced in delivered_packets(packet_traces):
        packet = traced.packet
        is_stalled = packet.payload_size and packet.ports in stalled_connections
        if packet.expects_reply and packet.ip_id not in incomplete_ip_ids and not is_stalled:
            yield traced


def _find_replies(return_path: Measurements, requests: Sequence[CapturedPacket], window: Sequence[float]) -> Sequence[Match]:
    """For each request, its reply in the capture on the replying tap or uplink; None for all if there is no capture."""
    capture = tap_capture(return_path, return_path.sender)
    return capture.find_replies(requests, window) if capture else [None] * len(requests)


def _localize_refusal(trace: Trace, sample: PacketSample, refusals: Sequence[CapturedPacket]) -> Lost:
    """The loss of requests that got resets or ICMP errors."""
    icmp_error = describe_icmp_error(refusals)
    trace = trace.with_caveats(*icmp_error, *sample.describe_affected())
    if not icmp_error:
        return lost(trace, Loss(LossReason.REFUSED_BY_RESET))
    return lost(trace, Loss(LossReason.REJECTED_OUTSIDE if trace.measured.receiver.outside else LossReason.REJECTED_BY_ICMP))


def _localize_ignored_requests(trace: Trace, sample: PacketSample, return_paths: Sequence[Measurements]) -> Localization:
    """The loss of requests that got nothing back."""
    measured = trace.measured
    is_outside = measured.receiver.outside
    if measured.wrong_destination_mac:
        return lost(trace, Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    queue = check_tap_queue_drops(measured, unanswered=len(sample.failed))
    if queue.loss:
        return lost(trace.extend(queue), queue.loss)
    if sample.only_syns_fail and not is_outside:
        return lost(trace, Loss(LossReason.NEW_CONNECTIONS_IGNORED))
    silence = None if sample.is_partial_loss else explain_missing_replies(trace, return_paths, measured.service)
    if silence and (is_outside or silence.reason in _EXPLAIN_SILENCE):
        return silence
    if sample.only_large_fail:
        trace = trace.with_caveats(*sample.describe_affected())
    reason_in_vm = LossReason.VM_REPLIES_TO_SOME if sample.is_partial_loss else LossReason.VM_DOES_NOT_REPLY
    reason = LossReason.LOST_OUTSIDE if is_outside else reason_in_vm
    return lost(trace, Loss(reason, sample=sample.size, answered=len(sample.passed_of_same_service)))


def check_tap_queue_drops(measured: Measurements, unanswered: int) -> HopResult:
    """Whether the receiver's tap dropped the `unanswered` packets after tcpdump saw them, as it does when the VM is not reading."""
    counters = measured.receiver.counters
    if counters is None or counters["dropped_out"] < max(MIN_CAPTURED_PACKETS, unanswered / 2):
        return NOT_APPLICABLE
    ours_got_through = counters[TO_VM] >= _count_offered_to_tap(measured) - MIN_COUNTED_PACKETS
    if ours_got_through:
        return NOT_APPLICABLE
    detail = phrase("drop.counted", n=counters["dropped_out"], total=counters["dropped_out"] + counters[TO_VM])
    return taps.missed_at_tap(measured, measured.receiver, Loss(LossReason.RECEIVER_TAP_DROPS, detail=detail))


def _count_offered_to_tap(measured: Measurements) -> int:
    """How many packets were handed to the receiver's tap, at least. Both tcpdump and the flows count them before the tap drops any."""
    receiver = measured.receiver
    captured = tap_capture_or_empty(measured, receiver).packets
    ours = [packet for packet in captured if receiver.is_in_window(packet.time) and is_traced_packet(measured, packet)]
    return max(len(ours), receiver.tap_packets_in_flows(TO_VM))
