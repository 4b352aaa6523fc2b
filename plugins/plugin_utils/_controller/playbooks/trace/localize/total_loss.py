# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide how precisely a loss of all packets can be located, given that some hops could not be checked."""

from __future__ import annotations

from msgspec.structs import replace

from ....topology.explain.drops import has_address_pair
from ..observe.attachment import FROM_VM, TO_VM
from ..observe.flows import MIN_LOSS_SHARE, MIN_LOST_PACKETS, flows_with_specific_source, narrow_service
from ..observe.measurements import Measurements
from ..observe.observation import LINKS, Observations, all_seen, unchecked_observations
from .localization import Inconclusive, Localization, Lost, lost
from .loss_reason import SENDER_SILENT, Loss, LossReason
from .trace import Trace
from .tunnels import mark_shared_flows_unchecked

# These reasons follow from missing packets alone, so they hold only if every earlier hop was checked.
_INFERRED_FROM_ABSENCE = (
    LossReason.VM_SENDS_NOTHING,
    LossReason.ALL_LOST_IN_TUNNEL,
    LossReason.NOTHING_FROM_OUTSIDE,
    LossReason.UPLINK_DROPS_INCOMING,
)


def localize_forward_loss(trace: Trace, loss: Loss) -> Localization:
    """Build the result for a trace that ends with the loss of all requests.

    Returns:
        Inconclusive if the packets could not be followed, or if the sender ignores the injected probes. Otherwise Lost, with the
        reason UNLOCATED if the packets may have vanished at an earlier hop that could not be checked.
    """
    if why := _why_not_followed(trace.measured, loss):
        return Inconclusive(why=why, observations=trace.observations)
    if loss.reason in SENDER_SILENT and trace.measured.context.probes_requested:
        # A sender that ignores our probes may still be able to reach the receiver.
        return _inconclusive_without_probe_replies(trace, trace.observations)
    if loss.reason in _INFERRED_FROM_ABSENCE and _may_be_lost_at_unchecked_hop(trace, trace.observations):
        return lost(trace, replace(loss, reason=LossReason.UNLOCATED))
    return lost(trace, loss)


def localize_return_loss(forward: Trace, back: Trace, loss: Loss) -> Localization:
    """Build the result for a trace in which no request was found to be lost, but all replies are missing.

    A loss that is inferred only from missing packets is reported as unlocated if an unchecked hop may have caused it.

    Args:
        forward: The trace of the requests.
        back: The trace of the replies, whose sender is the destination of the requests.
        loss: The loss at the end of `back`.
    """
    observations = forward.observations + back.observations
    if why := _why_not_followed(back.measured, loss):
        return Inconclusive(why=why, observations=observations)
    if loss.reason in SENDER_SILENT:
        return _localize_missing_replies(forward, back)
    if loss.reason in _INFERRED_FROM_ABSENCE:
        unlocated_loss = _loss_at_unchecked_hop(forward, back, loss, requests_seem_to_arrive=bool(forward.measured.arrived_flows))
        if unlocated_loss:
            return unlocated_loss
    may_be_one_way = loss.reason is LossReason.NOTHING_FROM_OUTSIDE and _sends_only_one_way_traffic(forward.measured)
    return replace(lost(back, loss, observations), may_be_one_way=may_be_one_way)


def _why_not_followed(measured: Measurements, loss: Loss) -> str:
    """Explain why the trace lost sight of packets that may well arrive, or return "" if the loss is a fault."""
    sender, receiver = measured.sender, measured.receiver
    if loss.reason is LossReason.DETOUR_VIA_GATEWAY:
        return (
            f"{sender.host_label} sends the packets for {receiver.name} to the gateway {loss.peers[0]}, where trace does not follow them. "
            f"Trace from {sender.name} to external, and from external to {receiver.name}. "
            f"If they should stay inside the cloud, a router lacks a route to {receiver.name}."
        )
    if loss.reason is LossReason.WRONG_SOURCE_IP and has_address_pair(measured.context.topology, sender.endpoint["port"], loss.address):
        return (
            f"{sender.name} sends packets for {receiver.name} from {loss.address}, which is in an allowed address pair. "
            "To follow them, trace that address."
        )
    return ""


def _inconclusive_without_probe_replies(trace: Trace, observations: Observations) -> Inconclusive:
    """Build the result for a direction that has no packets to follow, because its sender ignores the injected probes."""
    why = (
        f"{trace.measured.sender.name} does not reply to probes: it is down, has lost its address or filters them, "
        "or they did not get through its tap."
    )
    return Inconclusive(why=" ".join([why, *trace.caveats]), observations=observations)


def _may_be_lost_at_unchecked_hop(trace: Trace, observations: Observations) -> bool:
    """Return whether the observations include an unchecked hop that may be the real place of the trace's loss."""
    missing_evidence = {observation.evidence for observation in unchecked_observations(observations)}  # command IDs
    # Once flows show packets entering the tunnel, the state of the taps no longer matters.
    if trace.reason is LossReason.ALL_LOST_IN_TUNNEL and trace.measured.sent_flows:
        missing_evidence.discard(LINKS)  # the command that lists the interfaces
    return bool(missing_evidence)


def _loss_at_unchecked_hop(forward: Trace, back: Trace, loss: Loss, requests_seem_to_arrive: bool) -> Lost | None:
    """Return an unlocated loss if a hop that could not be checked may explain the missing replies, else None.

    Unchecked hops on the forward path are ignored if the requests provably arrive.

    Args:
        requests_seem_to_arrive: Attribute the loss to the return path, even without proof that the forward path works.
    """
    observations = forward.observations + back.observations
    forward_works = _requests_provably_arrive(forward.measured)
    relevant_observations = back.observations if forward_works else observations
    if not _may_be_lost_at_unchecked_hop(back, relevant_observations):
        return None
    is_on_return_path = forward_works or requests_seem_to_arrive or all_seen(forward.observations)
    reason = LossReason.UNLOCATED if is_on_return_path else LossReason.UNLOCATED_EITHER_DIRECTION
    return lost(back, replace(loss, reason=reason), observations, forward_works)


def _requests_provably_arrive(requests: Measurements) -> bool:
    """Return whether the receiver's host saw this sender's packets go to the tap, so that earlier hops no longer matter.

    The proof is either the arrival of pings that the sender's agent forwarded without a flow, or a flow that matches the sender's address
    together with the tap's counter.
    """
    if requests.some_flowless_pings_arrive:
        return True
    return bool(flows_with_specific_source(requests.arrived_flows)) and requests.tap_confirms_delivery


def _localize_missing_replies(forward: Trace, back: Trace) -> Localization:
    """Build the result for a trace in which the receiver sends nothing back.

    If probes were injected, the receiver is blamed only if its tap delivered them. Probes are written straight into the tap, so they show
    up as packets that the tap counted but no flow did. Without probes, the receiver is blamed unless an unchecked hop may have lost the
    packets.
    """
    if forward.measured.context.probes_requested:
        observations = forward.observations + back.observations
        probes_were_delivered = back.measured.sender.tap_count_minus_flows(TO_VM) >= MIN_LOST_PACKETS
        if probes_were_delivered:
            return lost(back, Loss(LossReason.PROBES_UNANSWERED), observations)
        return _inconclusive_without_probe_replies(back, observations)
    forward = mark_shared_flows_unchecked(forward)
    unlocated_loss = _loss_at_unchecked_hop(forward, back, Loss(LossReason.UNLOCATED), requests_seem_to_arrive=False)
    return unlocated_loss or _blame_silent_receiver(forward, forward.observations + back.observations)


def _blame_silent_receiver(forward: Trace, observations: Observations) -> Lost:
    """Build the result for requests that reach the receiver's host but get no reply, blaming the VM or possibly its tap."""
    requests = forward.measured
    if _some_seem_lost_in_tunnel(requests):
        forward = forward.with_caveats(
            f"The tunnel may be losing packets: {requests.sender.host_label} sent {requests.sent_packets:,}, "
            f"and {requests.receiver.host_label} received {requests.arrived_packets:,} in about the same time."
        )
    # The VM is blamed only if its tap proves that the requests went in and that no replies came out.
    vm_sends_too_little = requests.receiver.tap_count_minus_flows(FROM_VM) <= requests.arrived_packets / 2
    reason = LossReason.VM_DOES_NOT_REPLY if requests.tap_confirms_delivery and vm_sends_too_little else LossReason.VM_OR_TAP_SILENT
    return replace(lost(forward, Loss(reason), observations), may_be_one_way=_sends_only_one_way_traffic(requests))


def _some_seem_lost_in_tunnel(measured: Measurements) -> bool:
    """Return whether the receiver's host counted clearly fewer packets, and fewer bytes per second, than the sender's host."""
    packets_are_missing = measured.sent_packets - measured.arrived_packets >= MIN_LOST_PACKETS
    arrival_rate = measured.arrived_bytes / measured.receiver.flow_interval_s
    lowest_normal_rate = (1 - MIN_LOSS_SHARE) * measured.sent_bytes / measured.sender.flow_interval_s
    return packets_are_missing and arrival_rate < lowest_normal_rate


def _sends_only_one_way_traffic(measured: Measurements) -> bool:
    """Return whether the sender has traffic, and all of it belongs to services that may need no reply, such as most UDP."""
    flows = measured.sent_flows
    return bool(flows) and all(flow["protocol"] is not None and narrow_service(measured.service, flow).may_be_one_way for flow in flows)
