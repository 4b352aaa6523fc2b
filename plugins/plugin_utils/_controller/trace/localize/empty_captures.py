# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why the captures hold none of a direction's packets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from ...network.service import Service
from ..observe.capture import CapturedPacket
from ..observe.measurements import Measurements
from ..observe.packet_traces import captured_at_sender, is_traced_packet, tap_capture, tap_capture_or_empty
from ..phrases import phrase
from .capture_losses import MIN_CAPTURED_PACKETS
from .hops import trace_by_flows
from .localization import Inconclusive, Localization
from .loss_reason import SENDER_SILENT, Loss, LossReason
from .total_loss import localize_forward_loss, localize_return_loss
from .trace import Trace
from .uplinks import choose_uplink


def explain_missing_requests(forward_paths: Sequence[Measurements]) -> Localization | None:
    """Why the sender sends nothing to the receiver; None if the captures do not prove that it sends nothing."""
    if not _have_complete_captures(forward_paths):
        return None
    first = forward_paths[0]
    sent = [(path.sender, packet) for path in forward_paths for packet in captured_at_sender(path, is_traced_packet)]
    if any(sender.is_in_window(packet.time) for sender, packet in sent):
        return None
    if sent:  # it sends, but only while some captures were not running
        return Inconclusive(why=phrase("trace_answer.sparse", a=first.sender.name, b=first.receiver.name), observations=())
    trace = _trace_silent_direction(forward_paths, first.service)
    return localize_forward_loss(trace, trace.loss) if trace.loss else None


def explain_missing_replies(forward: Trace, return_paths: Sequence[Measurements], service: Service) -> Localization | None:
    """Why the receiver sends no replies of a service; None if the captures do not prove that it sends none."""
    if not _have_complete_captures(return_paths):
        return None
    back = _trace_silent_direction(return_paths, service)
    return localize_return_loss(forward, back, back.loss) if back.loss else None


def _have_complete_captures(paths: Sequence[Measurements]) -> bool:
    """Whether each sending tap or uplink has a capture that did not stop early."""
    captures = [tap_capture(path, path.sender) for path in paths]
    return all(capture and not capture.hit_limit for capture in captures)


def _trace_silent_direction(paths: Sequence[Measurements], service: Service) -> Trace:
    """The trace of a direction that is proven to have no packets, with the reason that the sender's other packets suggest."""
    trace = choose_uplink([trace_by_flows(replace(path, proven_silent=True, service=service)) for path in paths])
    measured = trace.measured
    if trace.reason not in (*SENDER_SILENT, LossReason.SENDER_TAP_DROPS) or measured.sender.outside:
        return trace
    if address := _find_unanswered_arp(measured):
        return trace.with_loss(Loss(LossReason.ARP_UNANSWERED, address=address))
    if address := _find_foreign_source(measured):
        return trace.with_loss(Loss(LossReason.WRONG_SOURCE_IP, address=address))
    # tcpdump sees packets before the tap's filters do, so a filter cannot be why it saw none.
    return trace.with_loss(Loss(LossReason.NOTHING_SENT_TO_RECEIVER)) if trace.reason is LossReason.SENDER_TAP_DROPS else trace


def _packets_from_sender(measured: Measurements) -> list[CapturedPacket]:
    """All captured packets that have the MAC address of the sender's port as their source."""
    sender = measured.sender
    return [packet for packet in tap_capture_or_empty(measured, sender).packets if packet.from_mac == sender.endpoint["mac"]]


def _find_unanswered_arp(measured: Measurements) -> str:
    """The next hop towards the receiver that the sender repeatedly asks for by ARP, without a reply; else empty."""
    replied = {packet.source for packet in tap_capture_or_empty(measured, measured.sender).packets if packet.is_arp_reply}
    requests = (packet for packet in _packets_from_sender(measured) if packet.is_arp_request)
    # A VM that asks for its own address only announces it.
    asked = Counter(packet.destination for packet in requests if packet.source != packet.destination)
    unresolved = _possible_next_hops(measured) - replied
    return next((address for address, count in asked.items() if address in unresolved and count >= MIN_CAPTURED_PACKETS), "")


def _possible_next_hops(measured: Measurements) -> set[str | None]:
    """The receiver's addresses and, for routed traffic, the gateways of the sender's network."""
    addresses: set[str | None] = {*measured.receiver.addresses}
    if not measured.is_bridged:
        addresses.update(subnet.gateway for subnet in measured.context.subnets if subnet.bridge == measured.sender.endpoint["network"])
    return addresses


def _find_foreign_source(measured: Measurements) -> str:
    """A source address other than its own with which the sender sends to the receiver; else empty."""
    for packet in _packets_from_sender(measured):
        is_for_receiver = not packet.is_arp and measured.may_be_addresses_of([packet.destination], measured.receiver)
        if is_for_receiver and not measured.may_be_addresses_of([packet.source], measured.sender):
            return packet.source
    return ""
