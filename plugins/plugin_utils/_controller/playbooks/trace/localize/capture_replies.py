# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check how the receiver responds to the captured packets that were delivered to it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ....grouping import group_by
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
from . import taps
from .capture_losses import MIN_CAPTURED_PACKETS, MIN_CAPTURED_SHARE, PacketSample, describe_icmp_error, summarize_packet_traces
from .empty_captures import explain_missing_replies
from .localization import Localization, Lost, lost
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, Trace

_REASONS_FOR_SILENCE = (LossReason.ARP_UNANSWERED, LossReason.WRONG_SOURCE_IP)  # more specific than "the VM does not reply"


class _RequestAndReply(Struct, frozen=True):
    """A delivered packet that expects a reply, with that reply, or with None if there provably was none."""

    request: PacketTrace
    reply: CapturedPacket | None

    @property
    def is_reset(self) -> bool:
        """Whether the request was answered with a TCP reset."""
        return self.reply is not None and self.reply.is_reset

    def is_accepted(self, any_reset_refuses: bool) -> bool:
        """Return whether the request got a reply that is neither an ICMP error nor a refusal by TCP reset.

        Args:
            any_reset_refuses: Treat every reset as a refusal. Otherwise only a reset in reply to a SYN is one.
        """
        if self.reply is None or self.reply.is_icmp_error:
            return False
        is_refused = self.is_reset and (any_reset_refuses or self.request.packet.is_syn)
        return not is_refused


def find_unanswered(requests: Sequence[PacketTrace], return_paths: Sequence[Measurements]) -> Iterator[Localization]:
    """Yield one result if the receiver ignores or refuses a significant share of the delivered requests, else nothing.

    The result is marked `may_be_one_way` if the only symptom is that replies are missing for services which may not need any.

    Args:
        return_paths: The measurements of the return direction, one entry per uplink if an endpoint is outside the cloud.
    """
    accepted, failed = _split_by_outcome(_pair_with_replies(requests, return_paths))
    if not failed:
        return
    failed_packets = [pair.request.packet for pair in failed]
    accepted_packets = [pair.request.packet for pair in accepted]
    sample = PacketSample(failed[0].request.measured, failed_packets, accepted_packets)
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
    """Split delivered requests into (accepted, failed), where a failed request was refused or got no reply."""
    # Some applications end their connections with a reset, so resets of data count only if most data gets one.
    data_pairs = [pair for pair in pairs if pair.request.packet.payload_size]
    any_reset_refuses = 2 * sum(pair.is_reset for pair in data_pairs) > len(data_pairs)
    accepted = [pair for pair in pairs if pair.is_accepted(any_reset_refuses)]
    failed = [pair for pair in pairs if not pair.is_accepted(any_reset_refuses)]
    # UDP may be one-way. If other traffic works and nothing is refused, missing UDP replies are not a failure.
    if accepted and not any(pair.reply for pair in failed):
        failed = [pair for pair in failed if not pair.request.service.may_be_one_way]
    return accepted, failed


def _pair_with_replies(packet_traces: Sequence[PacketTrace], return_paths: Sequence[Measurements]) -> list[_RequestAndReply]:
    """Pair each delivered request that expects a reply with the captured reply, or with None if there provably was none.

    A request is left out if a capture may have missed its reply.
    """
    by_receiver = group_by(_answerable_requests(packet_traces), lambda request: request.measured.receiver)
    pairs = []
    for receiver, requests in by_receiver.items():
        as_delivered = packets_at(requests, Point.RECEIVER_TAP)
        # The outside may reply through any uplink.
        replies_by_uplink = [_find_replies(path, as_delivered, receiver.sampling_window) for path in return_paths]
        for request, *matches in zip(requests, *replies_by_uplink, strict=True):
            reply = next(filter(None, matches), None)
            provably_unanswered = all(match is False for match in matches)  # None would mean that a capture may have missed the reply
            if reply or provably_unanswered:
                pairs.append(_RequestAndReply(request, reply))
    return pairs


def _answerable_requests(packet_traces: Sequence[PacketTrace]) -> Iterator[PacketTrace]:
    """Yield the delivered packets to which the receiver should reply.

    No reply is expected to a datagram that lost a fragment, or to data on a TCP connection that lost other data.
    """
    lost_packets = [traced.packet for traced in packet_traces if traced.is_lost]
    incomplete_ip_ids = {packet.ip_id for packet in lost_packets if packet.later_fragment}
    stalled_connections = {packet.ports for packet in lost_packets if packet.payload_size}
    for traced in delivered_packets(packet_traces):
        packet = traced.packet
        is_stalled = packet.payload_size > 0 and packet.ports in stalled_connections
        if packet.expects_reply and packet.ip_id not in incomplete_ip_ids and not is_stalled:
            yield traced


def _find_replies(return_path: Measurements, requests: Sequence[CapturedPacket], window: Sequence[float]) -> Sequence[Match]:
    """Look up the reply to each request in the capture on the replying tap or uplink.

    Args:
        window: The (start, end) times between which all captures were running.

    Returns:
        For each request: the reply, False if there provably was none, or None if that is unknown, as it is without a capture.
    """
    capture = tap_capture(return_path, return_path.sender)
    return capture.find_replies(requests, window) if capture else [None] * len(requests)


def _localize_refusal(trace: Trace, sample: PacketSample, refusals: Sequence[CapturedPacket]) -> Lost:
    """Build the result for delivered requests that were refused.

    Args:
        trace: The forward path, up to the receiver's tap.
        sample: The failed and the accepted requests.
        refusals: The TCP resets and ICMP errors that came back. An ICMP error takes precedence.
    """
    icmp_error = describe_icmp_error(refusals)
    trace = trace.with_caveats(*icmp_error, *sample.describe_affected())
    if not icmp_error:
        return lost(trace, Loss(LossReason.REFUSED_BY_RESET))
    return lost(trace, Loss(LossReason.REJECTED_OUTSIDE if trace.measured.receiver.is_external else LossReason.REJECTED_BY_ICMP))


def _localize_ignored_requests(trace: Trace, sample: PacketSample, return_paths: Sequence[Measurements]) -> Localization:
    """Explain why requests that were captured on the receiver's tap or uplink got no reply.

    Specific reasons are tried first: a wrong MAC address, drops in the tap's queue, ignored SYNs, and a receiver that gets no ARP reply or
    uses the wrong source address. Otherwise the receiving VM, or the external network, is blamed.

    Args:
        trace: The forward path, up to the receiver's tap.
        sample: The failed and the accepted requests.
    """
    measured = trace.measured
    is_outside = measured.receiver.is_external
    if measured.wrong_destination_mac:
        return lost(trace, Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    queue_hop = check_tap_queue_drops(measured, unanswered=len(sample.failed))
    if queue_hop.loss:
        return lost(trace.extend(queue_hop), queue_hop.loss)
    if sample.only_syns_fail and not is_outside:
        return lost(trace, Loss(LossReason.NEW_CONNECTIONS_IGNORED))
    explanation = None if sample.is_partial_loss else explain_missing_replies(trace, return_paths, measured.service)
    if explanation and (is_outside or explanation.reason in _REASONS_FOR_SILENCE):
        return explanation
    if sample.only_large_fail:
        trace = trace.with_caveats(*sample.describe_affected())
    reason_in_vm = LossReason.VM_REPLIES_TO_SOME if sample.is_partial_loss else LossReason.VM_DOES_NOT_REPLY
    reason = LossReason.LOST_OUTSIDE if is_outside else reason_in_vm
    return lost(trace, Loss(reason, sample=sample.failing_services_packet_count, answered=len(sample.passed_of_same_service)))


def check_tap_queue_drops(measured: Measurements, unanswered: int) -> HopResult:
    """Check whether the receiver's tap dropped packets after tcpdump saw them, as it does when the VM is not reading.

    Args:
        unanswered: The number of packets that got no reply, or 0 if none is due. The tap's drop counter must account for at least half.

    Returns:
        A hop with a loss, or NOT_APPLICABLE if the tap has no counters, dropped too few packets, or delivered nearly all.
    """
    counters = measured.receiver.counters
    if counters is None or counters["dropped_out"] < max(MIN_CAPTURED_PACKETS, unanswered / 2):
        return NOT_APPLICABLE
    tap_delivered_packets = counters[TO_VM] >= _count_offered_to_tap(measured) - MIN_COUNTED_PACKETS
    if tap_delivered_packets:
        return NOT_APPLICABLE
    detail = f"it dropped {counters['dropped_out']:,} of {counters['dropped_out'] + counters[TO_VM]:,} packets"
    return taps.missed_at_tap(measured, measured.receiver, Loss(LossReason.RECEIVER_TAP_DROPS, detail=detail))


def _count_offered_to_tap(measured: Measurements) -> int:
    """Return a lower bound on the number of packets handed to the receiver's tap while its counters were sampled.

    Both tcpdump and the datapath flows count a packet before the tap can drop it, so the higher of their counts is used.
    """
    receiver = measured.receiver
    captured = tap_capture_or_empty(measured, receiver).packets
    traced_packets = [packet for packet in captured if receiver.is_in_window(packet.time) and is_traced_packet(measured, packet)]
    return max(len(traced_packets), receiver.tap_packets_in_flows(TO_VM))
