# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain why the captures contain none of the traced packets of one direction."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from ....network.service import Service
from ..observe.capture import CapturedPacket
from ..observe.measurements import Measurements
from ..observe.packet_traces import captured_at_sender, is_traced_packet, tap_capture, tap_capture_or_empty
from .capture_losses import MIN_CAPTURED_PACKETS
from .hops import trace_by_flows
from .localization import Inconclusive, Localization
from .loss_reason import SENDER_SILENT, Loss, LossReason
from .total_loss import localize_forward_loss, localize_return_loss
from .trace import Trace
from .uplinks import choose_uplink


def explain_missing_requests(forward_paths: Sequence[Measurements]) -> Localization | None:
    """Explain why the sender sends nothing to the receiver.

    Args:
        forward_paths: The measurements from source to destination: one entry, or one per uplink if an endpoint is outside the cloud.

    Returns:
        None unless complete captures prove that no request was sent during the sampling window. An Inconclusive result if requests were
        captured only outside that window.
    """
    if not _have_complete_captures(forward_paths):
        return None
    first_path = forward_paths[0]
    sent = []
    for path in forward_paths:
        sent += [(path.sender, packet) for packet in captured_at_sender(path, is_traced_packet)]
    if any(sender.is_in_window(packet.time) for sender, packet in sent):
        return None
    if sent:  # packets were sent, but only while some captures were not running
        return Inconclusive(
            why=f"{first_path.sender.name} sent too few packets to {first_path.receiver.name} to follow them; send at least one a second.",
            observations=(),
        )
    trace = _trace_silent_direction(forward_paths, first_path.service)
    return localize_forward_loss(trace, trace.loss) if trace.loss else None


def explain_missing_replies(forward: Trace, return_paths: Sequence[Measurements], service: Service) -> Localization | None:
    """Explain why the receiver sends no replies for a service, after the caller has found none in the captures.

    Args:
        forward: The trace of the requests.
        return_paths: The measurements of the return direction, one entry per uplink if an endpoint is outside the cloud.

    Returns:
        None if a capture is missing or stopped early, so that the absence of replies is not proven.
    """
    if not _have_complete_captures(return_paths):
        return None
    back = _trace_silent_direction(return_paths, service)
    return localize_return_loss(forward, back, back.loss) if back.loss else None


def _have_complete_captures(paths: Sequence[Measurements]) -> bool:
    """Return whether every sending tap or uplink has a capture that did not stop at its packet limit."""
    captures = [tap_capture(path, path.sender) for path in paths]
    return all(capture and not capture.hit_limit for capture in captures)


def _trace_silent_direction(paths: Sequence[Measurements], service: Service) -> Trace:
    """Trace a direction in which the captures prove that no packets of the service are sent.

    If the hops show only that a VM sends nothing, its other captured packets are searched for the reason: unanswered ARP requests, or a
    wrong source address.
    """
    trace = choose_uplink([trace_by_flows(replace(path, proven_silent=True, service=service)) for path in paths])
    measured = trace.measured
    if trace.reason not in (*SENDER_SILENT, LossReason.SENDER_TAP_DROPS) or measured.sender.is_external:
        return trace
    if address := _find_unanswered_arp(measured):
        return trace.with_loss(Loss(LossReason.ARP_UNANSWERED, address=address))
    if address := _find_foreign_source(measured):
        return trace.with_loss(Loss(LossReason.WRONG_SOURCE_IP, address=address))
    # tcpdump sees packets before the tap's filters do, so a filter cannot be why it saw none.
    return trace.with_loss(Loss(LossReason.NOTHING_SENT_TO_RECEIVER)) if trace.reason is LossReason.SENDER_TAP_DROPS else trace


def _packets_from_sender(measured: Measurements) -> list[CapturedPacket]:
    """Return all packets captured on the sender's tap whose source MAC address is that of the sender's port."""
    sender = measured.sender
    return [packet for packet in tap_capture_or_empty(measured, sender).packets if packet.from_mac == sender.endpoint["mac"]]


def _find_unanswered_arp(measured: Measurements) -> str:
    """Return the next hop towards the receiver that the sender repeatedly fails to resolve by ARP, or an empty string."""
    resolved = {packet.source for packet in tap_capture_or_empty(measured, measured.sender).packets if packet.is_arp_reply}
    requests = (packet for packet in _packets_from_sender(measured) if packet.is_arp_request)
    # Gratuitous ARP expects no reply.
    request_counts = Counter(packet.destination for packet in requests if packet.source != packet.destination)
    unresolved = _possible_next_hops(measured) - resolved
    for address, count in request_counts.items():
        if address in unresolved and count >= MIN_CAPTURED_PACKETS:
            return address
    return ""


def _possible_next_hops(measured: Measurements) -> set[str | None]:
    """Return the addresses that the sender may need to resolve: the receiver's and, for routed traffic, its own gateways'."""
    addresses: set[str | None] = {*measured.receiver.addresses}
    if not measured.is_bridged:
        addresses.update(subnet.gateway for subnet in measured.context.subnets if subnet.bridge == measured.sender.endpoint["network"])
    return addresses


def _find_foreign_source(measured: Measurements) -> str:
    """Return the source IP address of a captured packet to the receiver if it is not the sender's own, else an empty string."""
    for packet in _packets_from_sender(measured):
        is_for_receiver = not packet.is_arp and measured.may_be_addresses_of([packet.destination], measured.receiver)
        if is_for_receiver and not measured.may_be_addresses_of([packet.source], measured.sender):
            return packet.source
    return ""
