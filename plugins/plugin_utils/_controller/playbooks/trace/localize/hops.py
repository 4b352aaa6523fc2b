# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow one direction by flows and counters: one function for each hop, in the order of the path."""

from __future__ import annotations

from collections.abc import Callable

from ....texts import sentence
from ..observe.attachment import FROM_VM
from ..observe.flows import MIN_COUNTED_PACKETS, MIN_LOST_PACKETS, count_packets, forwarding_flows
from ..observe.measurements import Measurements
from ..observe.observation import DATAPATH, FLOWS, TOOL_OUTPUT
from . import agent_drops, taps, tunnels
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, Trace, missed, passed, unchecked

# Losses that may really be caused by a destination MAC address that is not the receiver's.
_WRONG_MAC_SYMPTOMS = (
    LossReason.SENDER_AGENT_DROPS,
    LossReason.TUNNELLED_TO_WRONG_HOST,
    LossReason.RECEIVER_AGENT_DROPS,
    LossReason.OUTPUT_TO_WRONG_PORT,
)
# Losses that may really be caused by a filter on the sender's tap. The tap counts packets before filtering, and flows count them after.
_TAP_FILTER_SYMPTOMS = (
    LossReason.NOTHING_SENT_TO_RECEIVER,
    LossReason.NOTHING_FROM_OUTSIDE,
    LossReason.SENDER_AGENT_DROPS,
    LossReason.ALL_LOST_IN_TUNNEL,
)
SENDER_TAP_OBSERVATION_COUNT = 2  # a trace begins with two observations of the sender's tap: the interface, and its datapath port
PINGS_LEAVE_NO_FLOW = "pings through security groups or NAT leave no flow; use TCP, or -e midonet_capture=true"


def _check_vm_sends(measured: Measurements) -> HopResult:
    """Check that the tap of the sending VM counted any packets from the VM, whatever their destination.

    The hop is skipped for an uplink, and for a tap whose datapath port is unknown.
    """
    sender = measured.sender
    if sender.datapath_port is None or sender.is_external:
        return NOT_APPLICABLE
    component = f"from {sender.name}"
    if sender.counters is None:
        # Fall back on the datapath port's counter in the two collection rounds. They can be just a second apart, so 0 proves nothing.
        delta = sender.datapath_port["delta"]
        packets = delta["rx_packets"] if delta else None
        return passed(measured, sender, component, DATAPATH, packets) if packets else NOT_APPLICABLE
    if sender.counters[FROM_VM] > 0:
        return passed(measured, sender, component, FLOWS, sender.counters[FROM_VM])
    return missed(measured, sender, component, FLOWS, Loss(LossReason.VM_SENDS_NOTHING), packets=0)


def _check_datapath_entry(measured: Measurements) -> HopResult:
    """Check that a datapath flow on the sender's host picks up the traced packets from the tap.

    Pings that the agent forwards itself create no such flow. They pass this hop if the receiver's host counted all of them, and leave it
    unchecked otherwise.
    """
    sender = measured.sender
    if measured.flowless_pings_all_arrive:
        return passed(measured, sender, "into the datapath", FLOWS, measured.arrived_packets)
    if measured.sender_flows_prove_nothing:
        return unchecked(measured, sender, "into the datapath", FLOWS, _explain_unchecked_entry(measured))
    component = f"for {measured.receiver.name} into the datapath"
    if measured.entering_flows:
        return passed(measured, sender, component, FLOWS, count_packets(measured.entering_flows))
    return missed(measured, sender, component, FLOWS, _explain_missing_flow(measured), packets=0)


def _explain_unchecked_entry(measured: Measurements) -> str:
    """Explain why the sender's flows cannot show the packets: the flows were not read, or the traffic may be pings that create none."""
    if not measured.may_be_flowless_pings:
        return measured.sender.why_no_flows()
    return (
        "pings through security groups or NAT leave no flow, and a capture is missing or was full"
        if measured.context.capture_requested
        else PINGS_LEAVE_NO_FLOW
    )


def _explain_missing_flow(measured: Measurements) -> Loss:
    """Return the most likely reason why the sender's host has no active flow for the traced packets."""
    if measured.sender.is_external:
        return Loss(LossReason.NOTHING_FROM_OUTSIDE)
    if measured.sends_arp_for_receiver:
        return Loss(LossReason.ARP_UNANSWERED)
    if measured.foreign_source_ip:
        return Loss(LossReason.WRONG_SOURCE_IP, address=measured.foreign_source_ip)
    return Loss(LossReason.SENDER_AGENT_DOWN if measured.sender.has_no_agent else LossReason.NOTHING_SENT_TO_RECEIVER)


def _check_agent_trace(measured: Measurements) -> HopResult:
    """Check whether mm-trace saw the sender's agent drop the packets, in cases where datapath flows cannot show it."""
    if measured.sender_flows_prove_nothing and measured.mm_trace_results.drop_reason:
        return missed(measured, measured.sender, "through the agent", TOOL_OUTPUT, agent_drops.explain_agent_drop(measured))
    return NOT_APPLICABLE


def _check_sender_forwards(measured: Measurements) -> HopResult:
    """Check that the flows on the sender's host forward the packets rather than drop them; skip the hop if no flow has them."""
    if not measured.entering_flows:
        return NOT_APPLICABLE
    component = "out of the datapath"
    if measured.sent_flows:
        return passed(measured, measured.sender, component, FLOWS, measured.sent_packets)
    # The agent also drops packets for a port that is not active.
    if hop := taps.find_receiver_fault(measured):
        return hop
    return missed(measured, measured.sender, component, FLOWS, agent_drops.explain_agent_drop(measured), packets=0)


def _check_receiver_forwards(measured: Measurements) -> HopResult:
    """Check that the flows on the receiver's host forward the packets rather than drop them; skip the hop if no flow has them."""
    if not measured.arrived_flows:
        return NOT_APPLICABLE
    component = "out of the datapath"
    if flows := forwarding_flows(measured.arrived_flows):
        return passed(measured, measured.receiver, component, FLOWS, count_packets(flows))
    return missed(measured, measured.receiver, component, FLOWS, Loss(LossReason.RECEIVER_AGENT_DROPS), packets=0)


def _check_output_port(measured: Measurements) -> HopResult:
    """Check that the flows on the receiver's host output the packets to the receiver's tap, and not to another port."""
    receiver = measured.receiver
    if not measured.arrived_flows or receiver.datapath_port is None:
        return NOT_APPLICABLE
    component = f"to {receiver.name}"
    if flows := receiver.flows_to_tap(measured.arrived_flows):
        return passed(measured, receiver, component, FLOWS, count_packets(flows))
    return missed(measured, receiver, component, FLOWS, Loss(LossReason.OUTPUT_TO_WRONG_PORT), packets=0)


_HOP_CHECKS: tuple[Callable[[Measurements], HopResult], ...] = (
    taps.check_sender_tap,
    _check_vm_sends,
    _check_datapath_entry,
    _check_agent_trace,
    _check_sender_forwards,
    tunnels.check_tunnel_entry,
    tunnels.check_tunnel_exit,
    tunnels.check_tunnel_mtu_loss,
    taps.check_receiver_tap,
    _check_receiver_forwards,
    _check_output_port,
)


def trace_by_flows(measured: Measurements) -> Trace:
    """Follow one direction hop by hop, using flows and counters, and stop at the first hop that loses the packets.

    Returns:
        The observations of the hops so far. The trace's `loss` is None if no hop lost the packets.
    """
    trace = Trace(measured)
    for check_hop in _HOP_CHECKS:
        trace = trace.extend(check_hop(measured))
        if trace.loss:
            return _refine_loss(trace)
    return trace


def _refine_loss(trace: Trace) -> Trace:
    """Replace the trace's loss with its underlying cause, if that is a wrong MAC address, a tap filter or drops on the uplink."""
    measured = trace.measured
    if trace.reason in _WRONG_MAC_SYMPTOMS and measured.wrong_destination_mac:
        return trace.with_loss(Loss(LossReason.WRONG_DESTINATION_MAC, address=measured.wrong_destination_mac))
    if trace.reason in _TAP_FILTER_SYMPTOMS and not measured.active_sender_flows:
        trace = check_drops_at_sender_tap(trace, all_missing=True)
    return _check_uplink_drops(trace) if trace.reason is LossReason.NOTHING_FROM_OUTSIDE else trace


def check_drops_at_sender_tap(trace: Trace, all_missing: bool) -> Trace:
    """Check the filters on the sender's tap if the tap counted more packets from the VM than reached the datapath flows.

    Args:
        all_missing: True if none of the traced packets was seen in the datapath; False to look for partial loss.

    Returns:
        The trace, cut off at the tap with a loss if drops are proven, with a caveat if they are possible, and otherwise unchanged.
    """
    min_unexplained = 1 if all_missing else MIN_COUNTED_PACKETS
    if trace.measured.sender.tap_count_minus_flows(FROM_VM) < min_unexplained:
        return trace
    hop = taps.check_ingress_filter(trace.measured, all_missing)
    return trace.truncate(SENDER_TAP_OBSERVATION_COUNT).extend(hop) if hop.loss else trace.extend(hop)


def _check_uplink_drops(trace: Trace) -> Trace:
    """Return the trace with the uplink blamed for the loss if it counts incoming drops or errors ("refused"), else unchanged.

    This is called when nothing seems to arrive from outside, so that the external network is not blamed by mistake.
    """
    uplink = trace.measured.sender
    if uplink.link is None or uplink.counters is None or uplink.counters["refused"] < MIN_LOST_PACKETS:
        return trace
    mtu = str(uplink.link["mtu"] or "")
    caveat = sentence(
        (
            t"{uplink.interface} of {uplink.host_label} dropped {uplink.counters['refused']} incoming packets meanwhile, perhaps these; "
            t"its MTU is {mtu}."
        ),
        t"{uplink.interface} of {uplink.host_label} dropped {uplink.counters['refused']} incoming packets meanwhile, perhaps these.",
    )
    return trace.with_caveats(caveat).with_loss(Loss(LossReason.UPLINK_DROPS_INCOMING))
