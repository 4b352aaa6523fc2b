# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hops into and out of the tunnel between two hosts."""

from __future__ import annotations

from msgspec.structs import replace

from ...network.packet import TCP
from ..observe.attachment import FROM_VM
from ..observe.flows import (
    LARGE_BYTES,
    MIN_COUNTED_PACKETS,
    MIN_LOSS_SHARE,
    SMALL_BYTES,
    any_wildcard_source,
    count_lifetime_packets,
    largest_frame_size,
    tunnel_destinations,
)
from ..observe.measurements import Measurements
from ..observe.observation import FLOWS, Observation
from ..phrases import phrase
from . import taps
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, Trace, missed, passed, suspected, unchecked

_MIN_TUNNEL_OVERHEAD = 28  # bytes that a tunnel adds to a frame: IPv4, and GRE with a key
# The least share of a shared flow's packets whose loss would stand out from the difference between two hosts' samples.
_NOTICEABLE_SHARE = 0.1


def check_tunnel_entry(measured: Measurements) -> HopResult:
    """Whether the flows of the sender's host send the packets into the tunnel to the receiver's host."""
    if measured.is_same_host or not measured.entering_flows:
        return NOT_APPLICABLE
    return check_tunnel_destination(measured, tunnel_destinations(measured.sent_flows), FLOWS)


def check_tunnel_destination(measured: Measurements, peers: set[str], evidence: str) -> HopResult:
    """Whether the tunnel addresses that the sender's host sends to include that of the receiver's host."""
    sender, receiver = measured.sender, measured.receiver
    component = phrase("hop.tunnel_in", host=receiver.host_label)
    if peers & receiver.tunnel_addresses:
        return passed(measured, sender, component, evidence)
    if hop := taps.find_receiver_fault(measured):
        return hop
    if gateway := _find_detour_gateway(measured, peers):
        hop = passed(measured, sender, phrase("hop.tunnel_in", host=gateway), evidence)
        return replace(hop, loss=Loss(LossReason.DETOUR_VIA_GATEWAY, peers=(gateway,)))
    if not receiver.tunnel_addresses:
        return unchecked(measured, sender, component, evidence, phrase("unseen.zone", host=receiver.host_label))
    hosts = sorted(map(measured.context.host_with_address, peers))
    return missed(measured, sender, component, evidence, Loss(LossReason.TUNNELLED_TO_WRONG_HOST, peers=tuple(hosts)))


def _find_detour_gateway(measured: Measurements, peers: set[str]) -> str:
    """The gateway among the peers, if routed packets between two VMs go there. They may leave the cloud and come back."""
    if measured.is_bridged or measured.sender.outside or measured.receiver.outside:
        return ""
    context = measured.context
    return min(map(context.host_with_address, peers & context.gateway_addresses), default="")


def check_tunnel_exit(measured: Measurements) -> HopResult:
    """Whether the flows of the receiver's host take the packets from the tunnel."""
    sender, receiver = measured.sender, measured.receiver
    if not receiver.endpoint["host_id"]:
        return NOT_APPLICABLE
    if receiver.flows is None:
        return unchecked(measured, receiver, phrase("hop.tunnel_out"), FLOWS, receiver.why_no_flows())
    if measured.is_same_host:
        return NOT_APPLICABLE
    if not measured.arrived_flows:
        return _check_tunnel_exit_without_flow(measured)
    key = "hop.tunnel_shared" if any_wildcard_source(measured.arrived_flows) else "hop.tunnel_from"
    return passed(measured, receiver, phrase(key, host=sender.host_label), FLOWS, measured.arrived_packets)


def _check_tunnel_exit_without_flow(measured: Measurements) -> HopResult:
    """The hop when no flow on the receiver's host has the packets. That proves a loss only if they must have shown there."""
    sender, receiver = measured.sender, measured.receiver
    if receiver.outside and not sender.endpoint["floating"]:
        return unchecked(measured, receiver, phrase("hop.tunnel_out"), FLOWS, phrase("unseen.nat", vm=sender.name))
    # Unless packets were seen to leave, a broken tap is the better explanation.
    if not measured.entering_flows and taps.check_receiver_tap(measured).loss:
        return NOT_APPLICABLE
    component = phrase("hop.tunnel_from", host=sender.host_label)
    if measured.sent_flows and sender.was_sampled_apart_from(receiver):
        return unchecked(measured, receiver, component, FLOWS, phrase("unseen.apart", host=receiver.host_label))
    # The hosts don't sample at the same instant: the receiver may have counted these packets earlier, or just after.
    if measured.sent_flows and abs(count_lifetime_packets(measured.sent_flows) - count_lifetime_packets(measured.receiver_flows)) <= 1:
        return unchecked(measured, receiver, component, FLOWS, phrase("unseen.sparse"))
    return missed(measured, receiver, component, FLOWS, replace(_explain_tunnel_loss(measured), is_large=measured.sends_only_large), 0)


def _explain_tunnel_loss(measured: Measurements) -> Loss:
    """Why no packets come out of the tunnel: an MTU, a missing agent, or an unknown reason."""
    # With segmentation offload, TCP packets may exceed the MTU.
    size = largest_frame_size(flow for flow in measured.sent_flows if flow["protocol"] != TCP)
    if measured.sends_only_large and (loss := check_underlay_mtu(measured, size)):
        return loss
    if largest_frame_size(measured.sent_flows) >= LARGE_BYTES and measured.sender.underlay_drops_large_pings_to(measured.receiver):
        return Loss(LossReason.PATH_MTU_EXCEEDED)
    return Loss(LossReason.RECEIVER_AGENT_DOWN if measured.receiver.has_no_agent else LossReason.ALL_LOST_IN_TUNNEL)


def check_underlay_mtu(measured: Measurements, size: int) -> Loss | None:
    """The loss if frames of this size (bytes), once in the tunnel, exceed the MTU of the sending host's own interface; else None."""
    sender = measured.sender
    route = sender.route_to(measured.receiver)
    if route is None or route["link"] is None:
        return None
    mtu = sender.mtu_of(route["link"])
    if not 0 < mtu < size + _MIN_TUNNEL_OVERHEAD:
        return None
    fix = phrase("trace_fix.own_mtu", x=sender.host_label, link=route["link"], mtu=str(mtu), size=str(size))
    return Loss(LossReason.PATH_MTU_EXCEEDED, fix=fix)


def check_tunnel_mtu_loss(measured: Measurements) -> HopResult:
    """A loss if only the small packets come out of the tunnel; a caveat if that is likely, but not proven."""
    sender, receiver = measured.sender, measured.receiver
    if measured.is_same_host or not largest_frame_size(measured.arrived_flows):
        return NOT_APPLICABLE
    is_likely = _missing_bytes_suggest_mtu_loss(measured)
    is_confirmed = is_likely and (sender.underlay_drops_large_pings_to(receiver) or _missing_packets_are_large(measured))
    if is_confirmed or _frame_sizes_show_mtu_loss(measured):
        loss = Loss(LossReason.PATH_MTU_EXCEEDED, is_large=measured.sends_only_large)
        return missed(measured, receiver, phrase("hop.large", host=sender.host_label), FLOWS, loss)
    if is_likely:
        return suspected(phrase("trace_answer.maybe_large", x=sender.host_label, y=receiver.host_label))
    return NOT_APPLICABLE


def _frame_sizes_show_mtu_loss(measured: Measurements) -> bool:
    """Whether large frames are sent and only small ones arrive. A wildcard flow's size counts only if pings on the underlay agree."""
    if any_wildcard_source(measured.arrived_flows) and not measured.sender.underlay_drops_large_pings_to(measured.receiver):
        return False
    return largest_frame_size(measured.sent_flows) >= LARGE_BYTES and largest_frame_size(measured.arrived_flows) < SMALL_BYTES


def _missing_bytes_suggest_mtu_loss(measured: Measurements) -> bool:
    """Whether much smaller frames arrive than were sent, and the bytes of two large ones are missing.

    This finds a stalled connection, which retransmits too rarely for its mean frame size to be large.
    """
    arrive_much_smaller = 2 * largest_frame_size(measured.arrived_flows) < min(largest_frame_size(measured.sent_flows), SMALL_BYTES)
    return arrive_much_smaller and measured.sent_bytes - measured.arrived_bytes >= 2 * LARGE_BYTES


def _missing_packets_are_large(measured: Measurements) -> bool:
    """Whether enough packets are missing, and the missing bytes show that they are large."""
    if not measured.counts_are_comparable:
        return False
    missing_packets = measured.sent_packets - measured.arrived_packets
    missing_bytes = measured.sent_bytes - measured.arrived_bytes
    # If other VMs had sent the small packets that arrive, more bytes would be missing than the missing packets can hold.
    bytes_fit_packets = missing_bytes <= missing_packets * largest_frame_size(measured.sent_flows) * (1 + MIN_LOSS_SHARE)
    arrivals_are_ours = bytes_fit_packets or not any_wildcard_source(measured.arrived_flows)
    return arrivals_are_ours and missing_packets >= MIN_COUNTED_PACKETS and missing_bytes >= missing_packets * LARGE_BYTES


def mark_shared_flows_unchecked(trace: Trace) -> Trace:
    """The trace with the flows on the receiver's host marked as not checked, if what they counted may be other VMs' traffic."""
    if not _arrivals_may_be_from_other_vms(trace.measured):
        return trace
    host = trace.measured.receiver.host_label

    def as_unchecked(observation: Observation) -> Observation:
        if (observation.host, observation.evidence) != (host, FLOWS):
            return observation
        return replace(observation, seen=None, why_unchecked=phrase("unseen.shared", host=host))

    return replace(trace, observations=tuple(map(as_unchecked, trace.observations)))


def _arrivals_may_be_from_other_vms(measured: Measurements) -> bool:
    """Whether all that a wildcard flow on the receiver's host counted may be the packets of other VMs."""
    if not measured.sent_flows or not any_wildcard_source(measured.arrived_flows):
        return False
    are_ours = _size_and_count_match(measured) or _host_totals_agree(measured) or _sender_tap_accounts_for_arrivals(measured)
    return not are_ours


def _size_and_count_match(measured: Measurements) -> bool:
    """Whether the packets that arrive have the size of those that were sent, and are not clearly more."""
    same_size = largest_frame_size(measured.arrived_flows) == largest_frame_size(measured.sent_flows)
    return same_size and measured.arrived_packets < (1 + MIN_LOSS_SHARE) * measured.sent_packets + MIN_COUNTED_PACKETS


def _sender_tap_accounts_for_arrivals(measured: Measurements) -> bool:
    """Whether the arrivals are from the sender's tap, and so many that most of the traced packets must be among them."""
    counters = measured.sender.counters
    if counters is None or not measured.arrivals_are_from_sender:
        return False
    not_arrived = counters[FROM_VM] - measured.arrived_packets
    return not_arrived < measured.sent_packets / 2


def _host_totals_agree(measured: Measurements) -> bool:
    """Whether as many packets arrived for the receiver's port as all VMs of the sender's host sent to it, so ours are among them."""
    sender = measured.sender
    ours, total_sent = measured.sent_packets, sender.packets_to_same_virtual_port(measured.sent_flows)
    if total_sent is None or ours < max(MIN_COUNTED_PACKETS, _NOTICEABLE_SHARE * total_sent):
        return False
    arrived_in_same_time = measured.arrived_packets * sender.seconds / measured.receiver.seconds
    # Packets that the agent forwards itself leave no flow on the sender's host, and could stand in for ours.
    uncertainty = abs(total_sent - arrived_in_same_time) + sender.estimate_flowless_on_host()
    return uncertainty <= ours / 2
