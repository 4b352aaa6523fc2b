# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the hops into and out of the tunnel between two hosts."""

from __future__ import annotations

from msgspec.structs import replace

from ....network.packet import TCP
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
from . import taps
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, Trace, missed, passed, suspected, unchecked

_MIN_TUNNEL_OVERHEAD = 28  # bytes that a tunnel adds to a frame: IPv4, and GRE with a key
# The traced packets must be at least this share of a shared flow, or their loss would be hidden by the hosts' sampling differences.
_NOTICEABLE_SHARE = 0.1


def check_tunnel_entry(measured: Measurements) -> HopResult:
    """Check that the flows on the sender's host tunnel the packets to the receiver's host.

    The hop is skipped if both endpoints are on one host, or if no flow has the packets.
    """
    if measured.is_same_host or not measured.entering_flows:
        return NOT_APPLICABLE
    return check_tunnel_destination(measured, tunnel_destinations(measured.sent_flows), FLOWS)


def check_tunnel_destination(measured: Measurements, destinations: set[str], evidence: str) -> HopResult:
    """Check that the sender's host tunnels the packets to the receiver's host, and not elsewhere.

    A wrong destination is reported only if neither a broken tap at the receiver nor a detour through a gateway explains it, and the
    receiver's tunnel address is known.

    Args:
        destinations: The tunnel addresses to which the packets were sent.
        evidence: The ID of the command whose output shows these addresses.
    """
    sender, receiver = measured.sender, measured.receiver
    component = f"into the tunnel to {receiver.host_label}"
    if destinations & receiver.tunnel_addresses:
        return passed(measured, sender, component, evidence)
    if hop := taps.find_receiver_fault(measured):
        return hop
    if gateway := _find_detour_gateway(measured, destinations):
        hop = passed(measured, sender, f"into the tunnel to {gateway}", evidence)
        return replace(hop, loss=Loss(LossReason.DETOUR_VIA_GATEWAY, peers=(gateway,)))
    if not receiver.tunnel_addresses:
        return unchecked(measured, sender, component, evidence, f"{receiver.host_label} has no address in a tunnel zone")
    hosts = sorted(map(measured.context.host_with_address, destinations))
    return missed(measured, sender, component, evidence, Loss(LossReason.TUNNELLED_TO_WRONG_HOST, peers=tuple(hosts)))


def _find_detour_gateway(measured: Measurements, destinations: set[str]) -> str:
    """Return the name of the gateway to which routed packets between two VMs are tunnelled, or an empty string.

    This is not a fault, because the packets may leave the cloud and come back.

    Args:
        destinations: The tunnel addresses to which the packets were sent.
    """
    if measured.is_bridged or measured.sender.is_external or measured.receiver.is_external:
        return ""
    context = measured.context
    return min(map(context.host_with_address, destinations & context.gateway_addresses), default="")


def check_tunnel_exit(measured: Measurements) -> HopResult:
    """Check that a flow on the receiver's host picks up the packets from the tunnel.

    The hop is skipped if the receiver's port is unbound. Otherwise it is unchecked if the host's flows are unknown, and skipped if there is
    no tunnel because both endpoints share a host.
    """
    sender, receiver = measured.sender, measured.receiver
    if not receiver.endpoint["host_id"]:
        return NOT_APPLICABLE
    if receiver.flows is None:
        return unchecked(measured, receiver, "out of the tunnel", FLOWS, receiver.why_no_flows())
    if measured.is_same_host:
        return NOT_APPLICABLE
    if not measured.arrived_flows:
        return _check_tunnel_exit_without_flow(measured)
    place = f"out of the tunnel from {sender.host_label}"
    if any_wildcard_source(measured.arrived_flows):
        place += ", with all its other traffic for this port"
    return passed(measured, receiver, place, FLOWS, measured.arrived_packets)


def _check_tunnel_exit_without_flow(measured: Measurements) -> HopResult:
    """Evaluate the tunnel exit when no flow on the receiver's host counted the traced packets.

    This proves a loss only if the packets would have been visible there. If NAT or the timing of the samples may have hidden them, the hop
    is unchecked.
    """
    sender, receiver = measured.sender, measured.receiver
    # Without a floating IP, SNAT hides which of the gateway's flows belong to this VM.
    if receiver.is_external and not sender.endpoint["floating"]:
        return unchecked(measured, receiver, "out of the tunnel", FLOWS, f"{sender.name} is behind source NAT")
    # Unless packets were seen to leave, a broken tap is the better explanation.
    if not measured.entering_flows and taps.check_receiver_tap(measured).loss:
        return NOT_APPLICABLE
    component = f"out of the tunnel from {sender.host_label}"
    if measured.sent_flows and sender.was_sampled_apart_from(receiver):
        why = f"{receiver.host_label} was sampled at a different time; run again with more forks"
        return unchecked(measured, receiver, component, FLOWS, why)
    # The hosts don't sample at the same instant: the receiver may have counted these packets earlier, or just after.
    # The lifetime totals of the two hosts' flows then agree to within one packet.
    if measured.sent_flows and abs(count_lifetime_packets(measured.sent_flows) - count_lifetime_packets(measured.receiver_flows)) <= 1:
        return unchecked(measured, receiver, component, FLOWS, "too few packets were sent to tell; send at least one a second")
    loss = replace(_explain_tunnel_loss(measured), is_large=measured.sends_only_large)
    return missed(measured, receiver, component, FLOWS, loss, packets=0)


def _explain_tunnel_loss(measured: Measurements) -> Loss:
    """Explain why no packets leave the tunnel: an MTU is too small, the receiver's agent is down, or the cause is unknown."""
    # With segmentation offload, TCP packets may exceed the MTU.
    frame_size = largest_frame_size(flow for flow in measured.sent_flows if flow["protocol"] != TCP)
    if measured.sends_only_large and (loss := check_underlay_mtu(measured, frame_size)):
        return loss
    if largest_frame_size(measured.sent_flows) >= LARGE_BYTES and measured.sender.underlay_drops_large_pings_to(measured.receiver):
        return Loss(LossReason.PATH_MTU_EXCEEDED)
    return Loss(LossReason.RECEIVER_AGENT_DOWN if measured.receiver.has_no_agent else LossReason.ALL_LOST_IN_TUNNEL)


def check_underlay_mtu(measured: Measurements, frame_size: int) -> Loss | None:
    """Return a loss if a frame, once encapsulated, exceeds the MTU of the sending host's underlay interface.

    Args:
        frame_size: The size of the inner frame in bytes, including its Ethernet header.

    Returns:
        None if the frame fits, if the interface is down, or if it or its MTU is unknown.
    """
    sender = measured.sender
    route = sender.route_to(measured.receiver)
    if route is None or route["link"] is None or route["linkdown"]:
        return None
    mtu = sender.mtu_of(route["link"])
    if not 0 < mtu < frame_size + _MIN_TUNNEL_OVERHEAD:
        return None
    fix = (
        f"Frames of {frame_size} bytes plus the tunnel's headers exceed the MTU of {route['link']} on {sender.host_label} ({mtu}). "
        "Lower the MTU inside the VMs, or raise it in the whole underlay."
    )
    return Loss(LossReason.PATH_MTU_EXCEEDED, fix=fix)


def check_tunnel_mtu_loss(measured: Measurements) -> HopResult:
    """Check whether the tunnel loses large packets while small ones get through.

    Returns:
        A failed hop if that is proven, a caveat if it is only likely, and otherwise NOT_APPLICABLE.
    """
    sender, receiver = measured.sender, measured.receiver
    if measured.is_same_host or not largest_frame_size(measured.arrived_flows):  # no tunnel, or no arriving frames to compare
        return NOT_APPLICABLE
    is_likely = _missing_bytes_suggest_mtu_loss(measured)
    is_confirmed = is_likely and (sender.underlay_drops_large_pings_to(receiver) or _missing_packets_are_large(measured))
    if is_confirmed or _frame_sizes_show_mtu_loss(measured):
        loss = Loss(LossReason.PATH_MTU_EXCEEDED, is_large=measured.sends_only_large)
        return missed(measured, receiver, f"large ones out of the tunnel from {sender.host_label}", FLOWS, loss)
    if is_likely:
        return suspected(
            f"{sender.host_label} sends larger packets than {receiver.host_label} receives, so the path MTU may be too low; "
            "-e midonet_probe=true tests that."
        )
    return NOT_APPLICABLE


def _frame_sizes_show_mtu_loss(measured: Measurements) -> bool:
    """Return whether large frames enter the tunnel and only small ones arrive.

    A flow that matches any source also counts the frames of other VMs. Its frame size is therefore trusted only if full-size pings between
    the two hosts fail too.
    """
    if any_wildcard_source(measured.arrived_flows) and not measured.sender.underlay_drops_large_pings_to(measured.receiver):
        return False
    return largest_frame_size(measured.sent_flows) >= LARGE_BYTES and largest_frame_size(measured.arrived_flows) < SMALL_BYTES


def _missing_bytes_suggest_mtu_loss(measured: Measurements) -> bool:
    """Return whether the arriving frames are much smaller than the sent ones, and two large frames' worth of bytes is missing.

    This detects a stalled connection, which retransmits too rarely for its mean frame size to be large.
    """
    arrive_much_smaller = 2 * largest_frame_size(measured.arrived_flows) < min(largest_frame_size(measured.sent_flows), SMALL_BYTES)
    return arrive_much_smaller and measured.sent_bytes - measured.arrived_bytes >= 2 * LARGE_BYTES


def _missing_packets_are_large(measured: Measurements) -> bool:
    """Return whether several packets went missing in the tunnel, and the missing bytes show that they were large on average."""
    if not measured.counts_are_comparable:
        return False
    missing_packets = measured.sent_packets - measured.arrived_packets
    missing_bytes = measured.sent_bytes - measured.arrived_bytes
    # If other VMs had sent the small packets that arrive, more bytes would be missing than the missing packets can hold.
    bytes_fit_packets = missing_bytes <= missing_packets * largest_frame_size(measured.sent_flows) * (1 + MIN_LOSS_SHARE)
    arrivals_are_from_sender = bytes_fit_packets or not any_wildcard_source(measured.arrived_flows)
    return arrivals_are_from_sender and missing_packets >= MIN_COUNTED_PACKETS and missing_bytes >= missing_packets * LARGE_BYTES


def mark_shared_flows_unchecked(trace: Trace) -> Trace:
    """Return the trace with the flows on the receiver's host marked as unchecked if they may have counted only other VMs.

    A flow out of a tunnel may match any source address, and is then shared by all VMs on the sending host. Its counter alone does not prove
    that the traced packets arrived.
    """
    if not _arrivals_may_be_from_other_vms(trace.measured):
        return trace
    host = trace.measured.receiver.host_label

    def as_unchecked(observation: Observation) -> Observation:
        """Return the observation marked as unchecked if it comes from the flows on the receiver's host, else unchanged."""
        if (observation.host, observation.evidence) != (host, FLOWS):
            return observation
        return replace(
            observation,
            seen=None,
            why_unchecked=f"{host} counts them together with other traffic; -e midonet_capture=true tells them apart",
        )

    return replace(trace, observations=tuple(map(as_unchecked, trace.observations)))


def _arrivals_may_be_from_other_vms(measured: Measurements) -> bool:
    """Return whether the packets counted on the receiver's host may all come from VMs other than the sender.

    That is possible if a flow there matches any source address, and no cross-check ties its count to the traced packets.
    """
    if not measured.sent_flows or not any_wildcard_source(measured.arrived_flows):
        return False
    are_traced_packets = _size_and_count_match(measured) or _host_totals_agree(measured) or _sender_tap_accounts_for_arrivals(measured)
    return not are_traced_packets


def _size_and_count_match(measured: Measurements) -> bool:
    """Return whether the packets that leave the tunnel have the same size as the sent ones, and do not clearly outnumber them."""
    same_size = largest_frame_size(measured.arrived_flows) == largest_frame_size(measured.sent_flows)
    return same_size and measured.arrived_packets < (1 + MIN_LOSS_SHARE) * measured.sent_packets + MIN_COUNTED_PACKETS


def _sender_tap_accounts_for_arrivals(measured: Measurements) -> bool:
    """Return whether so much of the sending VM's total traffic arrived that most of the traced packets must be included.

    Even if every packet that its tap counted but that did not arrive was a traced one, more than half of those got through.
    """
    counters = measured.sender.counters
    if counters is None or not measured.arrivals_are_from_sender:
        return False
    not_arrived = counters[FROM_VM] - measured.arrived_packets
    return not_arrived < measured.sent_packets / 2


def _host_totals_agree(measured: Measurements) -> bool:
    """Return whether about as many packets arrived for the receiver's port as all VMs on the sender's host sent to it.

    If the totals differ by at most half the number of traced packets, these must be among the arrivals. The result is False if the traced
    packets are too small a part of the total for their loss to show.
    """
    sender = measured.sender
    traced_packets = measured.sent_packets
    total_sent = sender.packets_to_same_virtual_port(measured.sent_flows)
    if total_sent is None or traced_packets < max(MIN_COUNTED_PACKETS, _NOTICEABLE_SHARE * total_sent):
        return False
    arrived_in_same_time = measured.arrived_packets * sender.flow_interval_s / measured.receiver.flow_interval_s
    # Packets that the agent forwards itself leave no flow on the sender's host, and could make up for lost ones in the total.
    uncertainty = abs(total_sent - arrived_in_same_time) + sender.estimate_flowless_on_host()
    return uncertainty <= traced_packets / 2
