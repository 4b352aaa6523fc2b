# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Locate a loss by following individual packets through the captures.

Captures show exactly which packets were lost between which two points, regardless of other traffic on the path. capture_losses.py explains
lost packets, capture_replies.py checks how the receiver responds to delivered ones, and empty_captures.py handles captures without any
traced packet.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from ....network.packet import TCP, UDP
from ..observe.capture import UNKNOWN_MAC, Capture, CapturedPacket
from ..observe.flows import MIN_COUNTED_PACKETS
from ..observe.measurements import Measurements
from ..observe.packet_traces import PacketTrace, Point, captured_at_sender, delivered_packets, is_traced_packet, packets_at, trace_packets
from .capture_losses import MIN_CAPTURED_PACKETS, PacketSample, find_captured_losses, summarize_packet_traces
from .capture_replies import check_tap_queue_drops, find_unanswered
from .empty_captures import explain_missing_replies, explain_missing_requests
from .hops import trace_by_flows
from .localization import Localization, Lost, delivered, lost
from .loss_reason import Loss, LossReason
from .trace import Trace

_NOTABLE_SHARE = 0.05  # even one lost packet gets a caveat if it is at least this share of its service's packets
_RETRANSMISSION_S = 0.5  # a segment that is sent this long after its acknowledgement did not merely cross it on the wire


def localize_by_captures(forward_paths: Sequence[Measurements], return_paths: Sequence[Measurements]) -> Localization | None:
    """Find where requests or replies are lost, according to the packet captures.

    Args:
        forward_paths: The measurements from source to destination: one entry, or one per uplink if an endpoint is outside the cloud.
        return_paths: The same for the opposite direction.

    Returns:
        The first fault on the round trip, with the second, if any, in `further_faults`. Without a fault, a Delivered or Inconclusive
        result, or None if the captures are missing or insufficient.
    """
    requests = trace_packets(forward_paths, is_traced_packet)
    replies = _trace_replies(requests, return_paths)
    if not requests:
        return next(find_captured_losses(replies), None) or explain_missing_requests(forward_paths)
    forward = summarize_packet_traces(requests)
    arrived = delivered_packets(requests)
    faults = [
        *find_captured_losses(requests),
        *find_unanswered(requests, return_paths),
        *find_captured_losses(replies, forward.observations if arrived else ()),
    ]
    if faults:
        first_fault, *later_faults = faults
        return replace(first_fault, further_faults=tuple(later_faults[:1]))
    if not arrived:  # none was proven lost either, so the receiver's host may lack a capture
        return _find_tunnel_loss_by_flows(requests, forward)
    if delivered_packets(replies):
        return _check_sender_accepts_replies(requests, replies)
    # A VM's reply to an injected probe needs no answer. But the receiver was probed too, so its own probe replies should appear.
    only_probes_arrive = all(packet.is_probe for packet in packets_at(arrived, Point.RECEIVER_TAP))
    if only_probes_arrive and not replies:
        return explain_missing_replies(forward, return_paths, forward.measured.service)
    return None


def captures_are_reliable(forward_paths: Sequence[Measurements]) -> bool:
    """Return whether the captures can be trusted to have revealed any loss.

    No capture may have stopped at its packet limit. Most of the sent packets must also be distinguishable by their headers, because a lost
    packet could otherwise be matched to a lookalike that arrived.
    """
    if any(results.a_capture_hit_its_limit for results in forward_paths[0].context.tools.values()):
        return False
    identities = []
    for path in forward_paths:
        identities += [packet.identity for packet in captured_at_sender(path, is_traced_packet)]
    return 2 * len(set(identities)) > len(identities)


def _trace_replies(requests: Sequence[PacketTrace], return_paths: Sequence[Measurements]) -> list[PacketTrace]:
    """Follow the return packets through the captures: replies to the delivered requests, and packets of established connections."""
    awaited_flows = {packet.reverse_flow_key for packet in packets_at(delivered_packets(requests), Point.RECEIVER_TAP)}
    sender_has_requests = any(packet.expects_reply for packet in packets_at(requests, Point.SENDER_TAP))

    def is_reply(measured: Measurements, packet: CapturedPacket) -> bool:
        """Return whether a packet from the receiver answers a delivered request or belongs to an established connection."""
        # The receiver's own pings count as the return path only if the sender does nothing but answer them.
        if packet.is_icmp_error or (sender_has_requests and packet.is_echo_request):
            return False
        if packet.flow_key in awaited_flows:
            return True
        return packet.is_reply_or_established and is_traced_packet(measured, packet)

    return trace_packets(return_paths, is_reply)


def _find_tunnel_loss_by_flows(requests: Sequence[PacketTrace], captured: Trace) -> Lost | None:
    """Use datapath flows to detect a loss in the tunnel when the receiver's host has no capture.

    Args:
        captured: The summary of what the captures saw of `requests`.

    Returns:
        A loss if every request was last captured entering the tunnel and no flow on the receiver's host counted any, else None.
    """
    if {request.last_seen for request in requests} != {Point.TUNNEL_ENTRY}:
        return None
    by_flows = trace_by_flows(requests[0].measured)
    if by_flows.loss is None or by_flows.reason is not LossReason.ALL_LOST_IN_TUNNEL:
        return None
    host = by_flows.measured.sender.host_label
    at_sender = tuple(observation for observation in captured.observations if observation.host == host)
    missed_tunnel_exit = by_flows.observations[-1]
    return lost(replace(by_flows, observations=(*at_sender, missed_tunnel_exit)), by_flows.loss)


def _check_sender_accepts_replies(requests: Sequence[PacketTrace], replies: Sequence[PacketTrace]) -> Localization:
    """Decide the result of a trace whose requests and replies both pass every capture point.

    The result is still a loss if the sender's tap drops the replies after tcpdump has seen them, if the VM ignores them, or if the traced
    port refuses the probes. Otherwise it is a delivery, possibly with caveats.
    """
    forward = summarize_packet_traces(delivered_packets(requests))
    back = summarize_packet_traces(delivered_packets(replies))
    back = back.extend(check_tap_queue_drops(back.measured, unanswered=0))
    observations = forward.observations + back.observations
    sent = packets_at(requests, Point.SENDER_TAP)
    received = packets_at(delivered_packets(replies), Point.RECEIVER_TAP)
    if loss := back.loss or _find_discarded_replies(forward.measured, back.measured, sent, received):
        return lost(back, loss, observations)
    vm_packets = [packet for packet in sent if not packet.is_probe]
    # If the only packets are TCP probes and every reply is a reset, the traced port is closed.
    if not vm_packets and forward.measured.service.port and all(packet.is_reset for packet in received):
        return lost(forward, Loss(LossReason.REFUSED_BY_RESET), observations)
    caveats = [
        *_small_loss_caveat(requests),
        *_small_loss_caveat(replies),
        *_one_way_udp_caveat(requests, replies),
        *_only_echo_replies_caveat(forward.measured, vm_packets),
    ]
    return delivered(forward, back, caveats, evidence="own_traffic" if vm_packets else "only_probes")


def _find_discarded_replies(
    forward: Measurements, back: Measurements, sent: Sequence[CapturedPacket], received: Sequence[CapturedPacket]
) -> Loss | None:
    """Return a loss if replies pass the sender's tap but the sender behaves as if it had not received them, else None.

    Retransmissions are detected by their timing, so they count only if one host captured both directions.

    Args:
        sent: The packets from the sender, as captured on its tap.
        received: The replies to the sender, as captured on its tap.
    """
    if not forward.sender.is_external and (mac := _find_foreign_destination_mac(sent, received)):
        return Loss(LossReason.WRONG_DESTINATION_MAC, address=mac)
    segments = [packet for packet in sent if packet.protocol == TCP and not packet.is_probe]
    same_clock = forward.sender.host == back.receiver.host
    if _leaves_handshakes_open(segments, received) or (same_clock and _retransmits_acknowledged_data(segments, received)):
        return Loss(LossReason.REPLIES_IGNORED)
    return None


def _find_foreign_destination_mac(sent: Sequence[CapturedPacket], received: Sequence[CapturedPacket]) -> str:
    """Return the destination MAC address of the replies if it is not the sender's, else an empty string.

    The bridge floods such frames, so they appear on the tap, but the VM discards them. If the sender sends TCP data, its connection
    evidently works, and nothing is reported.
    """
    destination_macs = {packet.to_mac for packet in received}
    sender_macs = {packet.from_mac for packet in sent}
    macs_are_unknown = UNKNOWN_MAC in destination_macs | sender_macs
    connection_works = any(packet.payload_size for packet in sent)
    if macs_are_unknown or connection_works or not destination_macs.isdisjoint(sender_macs):
        return ""
    return min(destination_macs)


def _leaves_handshakes_open(segments: Sequence[CapturedPacket], received: Sequence[CapturedPacket]) -> bool:
    """Return whether the sender receives SYN-ACKs but leaves several handshakes, and at least half of them, unfinished.

    Args:
        segments: The TCP segments that the sending VM sent.
        received: The replies that were captured on that VM's tap.
    """
    accepted_ports = {packet.reverse_ports for packet in received if packet.has_syn_flag}
    continued_ports = {segment.ports for segment in segments if not segment.is_syn}
    accepted_syns = [segment for segment in segments if segment.is_syn and segment.ports in accepted_ports]
    abandoned = [syn for syn in accepted_syns if syn.ports not in continued_ports]
    return len(abandoned) >= max(MIN_COUNTED_PACKETS, len(accepted_syns) / 2)


def _retransmits_acknowledged_data(segments: Sequence[CapturedPacket], received: Sequence[CapturedPacket]) -> bool:
    """Return whether the sender repeatedly retransmits data long after the acknowledgement has passed its tap.

    Args:
        segments: The TCP segments that the sending VM sent.
        received: The replies that were captured on that VM's tap.
    """
    data_segments = [segment for segment in segments if segment.payload_size > 1]  # a keep-alive repeats one byte
    # The window only decides whether a missing reply is proven, which does not matter here.
    acknowledgements = Capture(list(received)).find_replies(data_segments, window=(0, 0))
    delays = [segment.time - ack.time for segment, ack in zip(data_segments, acknowledgements, strict=True) if ack]
    return sum(delay > _RETRANSMISSION_S for delay in delays) >= MIN_CAPTURED_PACKETS


def _small_loss_caveat(packet_traces: Sequence[PacketTrace]) -> Iterator[str]:
    """Yield a caveat if too few packets were lost to count as a fault, but they are a notable share of their service."""
    failed = [traced.packet for traced in packet_traces if traced.is_lost]
    passed = [traced.packet for traced in packet_traces if not traced.is_lost]
    measured = packet_traces[0].measured
    if PacketSample(measured, failed, passed).failure_share(min_failures=1) >= _NOTABLE_SHARE:
        yield (
            f"{len(failed):,} of {len(packet_traces):,} packets from {measured.sender.name} did not arrive; trace again with more traffic."
        )


def _one_way_udp_caveat(requests: Sequence[PacketTrace], replies: Sequence[PacketTrace]) -> Iterator[str]:
    """Yield a caveat about the busiest UDP service that gets no replies, if any. This is not a fault, as UDP may be one-way."""
    answered_services = {reply.service for reply in replies}
    datagrams = (request for request in requests if request.packet.protocol == UDP and request.packet.expects_reply)
    unanswered = Counter(datagram.service for datagram in datagrams if datagram.service not in answered_services)
    for service, count in unanswered.most_common(1):
        if count >= MIN_COUNTED_PACKETS:
            yield f"{service} gets no answer, which is normal if it only goes one way."


def _only_echo_replies_caveat(forward: Measurements, vm_packets: Sequence[CapturedPacket]) -> Iterator[str]:
    """Yield a caveat if the sender only answers the receiver's pings, which does not prove that it can open connections.

    Args:
        vm_packets: The sender's captured packets, without its replies to injected probes.
    """
    if vm_packets and all(packet.is_echo_reply for packet in vm_packets):
        yield (
            f"{forward.sender.name} only replies to the pings of {forward.receiver.name}. "
            "If it was sending traffic of its own, that never left the VM."
        )
