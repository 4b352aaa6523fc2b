# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Localize a loss from the flows and interface counters of both directions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from math import prod

from msgspec import Struct
from msgspec.structs import replace

from ....network.packet import ICMP, TCP
from ....network.service import ANY, PING, Service
from ..observe import frame_sizes
from ..observe.attachment import FROM_VM
from ..observe.flows import (
    MIN_COUNTED_PACKETS,
    MIN_LOSS_SHARE,
    MIN_LOST_PACKETS,
    MIN_PING_LOSS_SHARE,
    SMALL_BYTES,
    Flows,
    count_bytes,
    count_packets,
    count_packets_at_least_one_per_flow,
    flows_of_protocol,
    flows_with_specific_source,
    narrow_service,
    protocols_in,
)
from ..observe.measurements import Measurements
from ..observe.observation import FLOWS, Observations, all_seen
from . import agent_drops, taps
from .hops import SENDER_TAP_OBSERVATION_COUNT, check_drops_at_sender_tap, trace_by_flows
from .localization import Delivered, Localization, Lost, delivered, lost
from .loss_reason import PARTIAL_LOSSES, SENDER_SILENT, Loss, LossReason
from .total_loss import localize_forward_loss, localize_return_loss
from .trace import HopResult, Trace, missed
from .tunnels import mark_shared_flows_unchecked
from .uplinks import choose_uplink

_MISSING_REPLY_REASONS = (
    LossReason.VM_DOES_NOT_REPLY,
    LossReason.VM_OR_TAP_SILENT,
    LossReason.UNLOCATED_EITHER_DIRECTION,
    LossReason.NOTHING_FROM_OUTSIDE,
)
_MAX_SERVICES = 10  # at most this many services are traced individually


class _TracePair(Struct, frozen=True):
    """The traces of the forward and the return path. Each holds the caveats of both directions."""

    forward: Trace
    back: Trace

    @property
    def requests(self) -> Measurements:
        """The measurements of the forward path."""
        return self.forward.measured

    @property
    def replies(self) -> Measurements:
        """The measurements of the return path."""
        return self.back.measured

    @property
    def observations(self) -> Observations:
        return self.forward.observations + self.back.observations

    def with_caveats(self, *caveats: str) -> _TracePair:
        """Return a copy with the caveats (warnings about unproven losses) added to both traces."""
        return _TracePair(self.forward.with_caveats(*caveats), self.back.with_caveats(*caveats))


class _PingCounts(Struct, frozen=True):
    """The numbers of echo requests and replies that one host counted."""

    requests: int
    replies: int

    @property
    def unanswered(self) -> int:
        return self.requests - self.replies


def localize_by_counters(forward_paths: Sequence[Measurements], return_paths: Sequence[Measurements], service: Service) -> Localization:
    """Find where the packets of a service are lost, according to datapath flows and interface counters.

    The forward path is checked first, then the return path. If packets get through both, the busiest services are checked individually, and
    finally the counts are compared to detect partial loss.

    Args:
        forward_paths: The measurements from source to destination: one entry, or one per uplink if an endpoint is outside the cloud.
        return_paths: The same for the opposite direction.
        service: The traffic to follow, or ANY for all traffic between the endpoints.
    """
    forward = choose_uplink([trace_by_flows(replace(path, service=service)) for path in forward_paths])
    if forward.loss:
        return localize_forward_loss(forward, forward.loss)
    if dropped := _find_dropped_connections(forward):
        return dropped

    pending = forward.measured.sent_packets or count_packets(flows_with_specific_source(forward.measured.arrived_flows))
    back = choose_uplink([trace_by_flows(replace(path, service=service, pending_requests=pending)) for path in return_paths])
    caveats = forward.caveats + back.caveats
    traces = _TracePair(replace(forward, caveats=caveats), replace(back, caveats=caveats))

    receiver_tap = _check_request_delivery(traces)
    if receiver_tap.loss:
        return lost(traces.forward.extend(receiver_tap), receiver_tap.loss)
    traces = traces.with_caveats(*receiver_tap.caveats)
    if back.loss:
        return localize_return_loss(traces.forward, traces.back, back.loss)

    sender_tap = _check_reply_delivery(traces)
    if sender_tap.loss:
        return lost(traces.back.extend(sender_tap), sender_tap.loss, traces.observations + sender_tap.observations)
    traces = traces.with_caveats(*sender_tap.caveats)

    # A ping that works must not hide a connection that fails.
    for busy_service in _busiest_services(traces):
        located = localize_by_counters(forward_paths, return_paths, busy_service)
        if caveat := _caveat_for_uncertain_loss(busy_service, located.reason):
            traces = traces.with_caveats(caveat)
        elif located.reason:
            return located if located.reason in PARTIAL_LOSSES else replace(located, only_service=busy_service)
    return _look_for_partial_loss(traces)


def _check_request_delivery(traces: _TracePair) -> HopResult:
    """Check that the requests which the datapath outputs to the receiver's tap pass the tap and are accepted.

    The result has a loss if the receiver is silent and the requests have the wrong destination MAC address, if the tap drops them, or if
    only ICMP errors come back.
    """
    requests, replies = traces.requests, traces.replies
    receiver_is_silent = traces.back.reason in SENDER_SILENT  # the receiver is the sender of the return path
    if receiver_is_silent and requests.wrong_destination_mac:
        return HopResult(loss=Loss(LossReason.WRONG_DESTINATION_MAC, address=requests.wrong_destination_mac))
    hop = taps.check_delivery(requests, answered=bool(replies.entering_flows) or not traces.back.loss)
    if not hop.loss and frame_sizes.gets_only_icmp_errors(requests, replies):
        return replace(hop, loss=Loss(LossReason.REJECTED_BY_ICMP))
    return hop


def _check_reply_delivery(traces: _TracePair) -> HopResult:
    """Check that the replies which the datapath outputs to the sender's tap have the right MAC address and pass the tap."""
    # A bridge floods frames for an unknown MAC address, so they reach the tap, and the VM discards them.
    wrong_mac = traces.replies.wrong_destination_mac
    sender_macs = {flow["from_mac"] for flow in traces.requests.sent_flows}
    if wrong_mac and wrong_mac not in sender_macs:
        return HopResult(loss=Loss(LossReason.WRONG_DESTINATION_MAC, address=wrong_mac))
    # Replies need no answer, so the lack of one must not count as evidence of drops.
    return taps.check_delivery(traces.replies, answered=True)


# New connections


def _find_dropped_connections(forward: Trace) -> Lost | None:
    """Return a loss if the agent drops new TCP connections to a port while still forwarding existing ones, else None.

    A flow without output ports drops its packets. A single dropped packet is not reported.
    """
    measured = forward.measured
    working_ports = {flow["to_port"] for flow in measured.sent_flows}
    attempts = filter(frame_sizes.is_connection_attempt, measured.active_sender_flows)
    dropped = [flow for flow in attempts if not flow["out_ports"] and flow["to_port"] in working_ports]
    if count_packets_at_least_one_per_flow(dropped) < 2:
        return None
    measured = replace(measured, service=Service(TCP, dropped[0]["to_port"]))
    loss = agent_drops.explain_agent_drop(measured)
    up_to_tap = Trace(measured, forward.observations[:SENDER_TAP_OBSERVATION_COUNT])
    trace = up_to_tap.extend(missed(measured, measured.sender, "new connections out of the datapath", FLOWS, loss))
    return replace(lost(trace, loss), only_new_connections=True)


def _has_unanswered_connections(requests: Measurements, replies: Measurements) -> bool:
    """Return whether most TCP connection attempts to a VM have no return flow on that VM's host.

    A majority is required because the hosts are sampled at different instants, so the latest attempt may not have its return flow yet.
    """
    answered_ports = {flow["to_port"] for flow in replies.sender_flows}
    has_wildcard_port = None in answered_ports  # such a flow may carry the replies of any connection
    if has_wildcard_port or replies.sender.flows is None or requests.receiver.is_external:
        return False
    attempts = list(filter(frame_sizes.is_connection_attempt, requests.sent_flows))
    unanswered = [flow for flow in attempts if flow["from_port"] not in answered_ports]
    return count_packets_at_least_one_per_flow(unanswered) >= MIN_COUNTED_PACKETS and 2 * len(unanswered) > len(attempts)


# One service among several


def _busiest_services(traces: _TracePair) -> list[Service]:
    """Return the services (protocol and port) to trace individually, busiest first.

    The list is empty if the trace is already limited to one service, or if the endpoints use only one.
    """
    requests, replies = traces.requests, traces.replies
    if requests.service != ANY:
        return []
    packets: Counter[Service] = Counter()
    for flow in requests.active_sender_flows:
        if flow["protocol"]:
            packets[narrow_service(ANY, flow)] += count_packets_at_least_one_per_flow([flow])
    # The sender's ICMP packets may be errors about the receiver's traffic rather than pings. Errors get no reply.
    if frame_sizes.gets_icmp_errors(requests=replies, replies=requests):
        del packets[PING]
    answered_services = (Service(flow["protocol"], flow["from_port"]) for flow in replies.sent_flows)
    if len({*packets, *answered_services}) <= 1:
        return []
    return [service for service, count in packets.most_common(_MAX_SERVICES) if count >= MIN_COUNTED_PACKETS]


def _caveat_for_uncertain_loss(service: Service, reason: LossReason | None) -> str:
    """Return a caveat if the apparent loss of one service is too uncertain to count as a fault, else an empty string.

    That is the case if replies are missing but the service may not need any, or if the loss could not be located.
    """
    if service.may_be_one_way and reason in _MISSING_REPLY_REASONS:
        return f"{service} gets no answer, which is normal if it only goes one way."
    if reason is LossReason.UNLOCATED:
        return f"{service} could not be followed there and back; -e midonet_capture=true does that."
    return ""


# Partial loss


def _look_for_partial_loss(traces: _TracePair) -> Localization:
    """Check for partial loss and failing connections once no hop has lost all packets; report a delivery if there are none."""
    # The caveats are handed from one trace to the other, so that each ends up with the caveats of both directions.
    forward = check_drops_at_sender_tap(traces.forward, all_missing=False)
    if forward.loss:
        return lost(forward, forward.loss)
    back = check_drops_at_sender_tap(replace(traces.back, caveats=forward.caveats), all_missing=False)
    if back.loss:
        return lost(back, back.loss, forward.observations + back.observations)
    traces = _TracePair(replace(forward, caveats=back.caveats), back)
    return _find_lossy_tunnel(traces) or _find_lost_pings(traces) or _find_failed_connections(traces) or _report_delivery(traces)


def _find_lossy_tunnel(traces: _TracePair) -> Lost | None:
    """Return a loss if the tunnel between the two hosts loses a significant share of the packets, else None.

    Each host counts over its own interval, which distorts the ratio of arrived to sent packets. The distortion cancels out when the ratios
    of the two directions are multiplied, so the product is used, and the loss is attributed to the worse direction. Offloads change the
    number of packets, so bytes must be missing too.
    """
    if not _tunnel_counts_are_comparable(traces.requests, traces.replies):
        return None
    directions = (traces.requests, traces.replies)
    arriving_packet_share = prod(measured.arrived_packets / count_packets(_flows_to_receiver(measured)) for measured in directions)
    arriving_byte_share = prod(measured.arrived_bytes / count_bytes(_flows_to_receiver(measured)) for measured in directions)
    lossier_trace = min(traces.forward, traces.back, key=_arriving_share)
    measured = lossier_trace.measured
    sent = _flows_to_receiver(measured)
    lost_packets = (1 - arriving_packet_share) * count_packets(sent)
    if max(arriving_packet_share, arriving_byte_share) > 1 - MIN_LOSS_SHARE or lost_packets < MIN_LOST_PACKETS:
        return None
    lost_are_large = count_bytes(sent) - measured.arrived_bytes >= SMALL_BYTES * lost_packets
    large_pings_fail = measured.sender.underlay_drops_large_pings_to(measured.receiver)
    lost_tenths = round(10 * (1 - arriving_packet_share))
    loss = Loss(
        LossReason.PATH_MTU_EXCEEDED if large_pings_fail else LossReason.SOME_LOST_IN_TUNNEL,
        is_large=lost_are_large and arriving_byte_share < arriving_packet_share / 2,
        percent=min(90, 10 * lost_tenths),  # a rough figure; never 100, since some packets arrive
        sample=count_packets(sent),
    )
    return lost(lossier_trace, loss, _mark_tunnel_exit_missed(traces.observations, lossier_trace))


def _flows_to_receiver(measured: Measurements) -> Flows:
    """Return the flows that forward the traced packets on the sender's host, without the flows to other gateways.

    Outbound traffic may be spread over several gateways, whereas `measured` covers one uplink. All forwarding flows are returned if the
    receiver is a VM, or if none of them tunnels to this gateway.
    """
    tunnelled = [flow for flow in measured.sent_flows if set(flow["tunnel_to"]).intersection(measured.receiver.tunnel_addresses)]
    return tunnelled if tunnelled and measured.receiver.is_external else measured.sent_flows


def _tunnel_counts_are_comparable(requests: Measurements, replies: Measurements) -> bool:
    """Return whether both directions are tunnelled between the same two hosts, and were counted for the whole sampling interval."""
    same_hosts = (requests.sender.host, requests.receiver.host) == (replies.receiver.host, replies.sender.host)
    if requests.is_same_host or not same_hosts:
        return False
    return _was_counted_for_whole_interval(requests) and _was_counted_for_whole_interval(replies)


def _was_counted_for_whole_interval(measured: Measurements) -> bool:
    """Return whether both hosts counted traffic in this direction at the same time, without the receiver missing the start."""
    if not count_bytes(_flows_to_receiver(measured)) or not measured.arrived_bytes:
        return False
    return measured.counts_are_comparable


def _arriving_share(trace: Trace) -> float:
    """Return the packet rate on the receiver's host divided by the rate on the sender's host; 1 means no loss."""
    measured = trace.measured
    return (
        measured.arrived_packets
        / count_packets(_flows_to_receiver(measured))
        * measured.sender.flow_interval_s
        / measured.receiver.flow_interval_s
    )


def _mark_tunnel_exit_missed(observations: Observations, lossy_trace: Trace) -> Observations:
    """Return the observations of both directions, with the tunnel exit of the lossy direction marked as not seen.

    The tunnel exit is that direction's first observation on the receiving host.
    """
    host = lossy_trace.measured.receiver.host_label
    tunnel_exit = next(observation for observation in lossy_trace.observations if observation.host == host)
    return tuple(replace(observation, seen=False) if observation is tunnel_exit else observation for observation in observations)


def _find_lost_pings(traces: _TracePair) -> Lost | None:
    """Return a loss if either host counts clearly fewer echo replies than requests, else None.

    A host's counts are used only if both directions pass through it. Replies that are already missing on the receiver's host point to the
    receiver or its tap. Replies that are missing only on the sender's host point to the path between the hosts.
    """
    requests, replies = traces.requests, traces.replies
    at_sender = at_receiver = None
    if requests.sender.host == replies.receiver.host:
        at_sender = _count_unanswered_pings(requests.sent_flows, replies.arrived_flows)
    if requests.receiver.host == replies.sender.host:
        at_receiver = _count_unanswered_pings(requests.arrived_flows, replies.sent_flows)
    # The sender's host also misses the replies that the receiver never sent, so it must miss clearly more to blame the path.
    if at_sender and (at_receiver is None or at_sender.unanswered >= 2 * at_receiver.unanswered):
        loss = Loss(LossReason.SOME_PINGS_LOST, is_large=requests.sends_only_large, sample=at_sender.requests, answered=at_sender.replies)
        return lost(traces.forward, loss, traces.observations)
    if at_receiver is None:
        return None
    if taps.count_undelivered(requests):
        return lost(traces.forward, Loss(LossReason.RECEIVER_TAP_DROPS, detail=taps.describe_undelivered(requests)))
    reason = LossReason.LOST_OUTSIDE if requests.receiver.is_external else LossReason.VM_REPLIES_TO_SOME
    return lost(traces.forward, Loss(reason, sample=at_receiver.requests, answered=at_receiver.replies))


def _count_unanswered_pings(request_flows: Flows, reply_flows: Flows) -> _PingCounts | None:
    """Count the echo requests and replies in one host's flows, if they show partial loss.

    Returns:
        None if the flows carry anything but ICMP, if there are no replies at all, or if too few are missing to be significant.
    """
    if protocols_in(request_flows + reply_flows) != {ICMP}:
        return None
    pings = _PingCounts(count_packets(request_flows), count_packets(reply_flows))
    threshold = max(MIN_COUNTED_PACKETS, MIN_PING_LOSS_SHARE * pings.requests)
    return pings if pings.replies and pings.unanswered >= threshold else None


def _find_failed_connections(traces: _TracePair) -> Lost | None:
    """Return a loss if TCP connections are refused, ignored or never completed, else None."""
    if _connections_are_refused(traces.requests, traces.replies):
        return lost(traces.forward, Loss(LossReason.REFUSED_BY_RESET), traces.observations)
    if _has_unanswered_connections(traces.requests, traces.replies):
        return lost(traces.forward, Loss(LossReason.NEW_CONNECTIONS_IGNORED))
    return _find_unfinished_handshakes(traces)


def _connections_are_refused(requests: Measurements, replies: Measurements) -> bool:
    """Return whether all TCP replies are resets, and the requests are either injected probes or nothing but SYNs."""
    only_tries_to_connect = requests.context.probes_requested or frame_sizes.may_send_only_syns(requests)
    return only_tries_to_connect and frame_sizes.sends_only_resets(replies)


def _find_unfinished_handshakes(traces: _TracePair) -> Lost | None:
    """Return a loss if, going by frame sizes, the only TCP packets are SYNs and SYN-ACKs, else None.

    The sender is blamed only if every hop of the return path saw the SYN-ACKs. Otherwise the loss is UNLOCATED.
    """
    if not (frame_sizes.sends_only_syn_sized(traces.requests) and frame_sizes.sends_only_syn_sized(traces.replies)):
        return None
    back = mark_shared_flows_unchecked(traces.back)
    reason = LossReason.HANDSHAKE_UNFINISHED if all_seen(back.observations) else LossReason.UNLOCATED
    return lost(back, Loss(reason), traces.forward.observations + back.observations)


# No proven loss


def _report_delivery(traces: _TracePair) -> Delivered:
    """Build the result of a trace that found no loss, with caveats for the problems that counters cannot rule out.

    The "works..." key selects the wording, which depends on whether probes were injected and on whether the counter of the sender's tap
    confirms that the replies were delivered.
    """
    requests, replies = traces.requests, traces.replies
    # A connection that gets beyond its SYN proves that the replies arrive, whatever else shares their flow.
    back = traces.back if frame_sizes.has_established_connection(requests) else mark_shared_flows_unchecked(traces.back)
    only_probes = frame_sizes.sends_only_probe_replies(requests)
    caveats = [*traces.forward.caveats, *_icmp_caveats(requests, replies)]
    reply_flows_match_any_port = {flow["from_port"] for flow in replies.sent_flows} == {None}
    if requests.service.port and reply_flows_match_any_port and not only_probes:
        caveats.append(
            f"The flows match any port, so other connections may hide that {requests.service} fails; "
            "-e midonet_capture=true tells them apart."
        )
    if requests.context.probes_requested:
        return delivered(traces.forward, back, caveats, evidence="only_probes" if only_probes else "with_probes")
    return delivered(traces.forward, back, caveats, evidence="own_traffic" if replies.tap_confirms_delivery else "busy_tap")


def _icmp_caveats(requests: Measurements, replies: Measurements) -> Iterator[str]:
    """Yield a caveat for each mismatch between the ICMP traffic of the two directions.

    The mismatches are pings without replies, returning ICMP that was not requested and so may be errors, and a sender that receives more
    ICMP than it sends. "Flowless" pings are forwarded by the agent itself, without a kernel flow.
    """
    sender, receiver = requests.sender.name, requests.receiver.name
    sends_icmp = bool(frame_sizes.icmp_sizes(requests))
    gets_icmp = bool(frame_sizes.icmp_sizes(replies))
    if requests.some_flowless_pings_arrive and replies.sent_flows and not gets_icmp:
        yield f"Other traffic from {receiver} to {sender} hides whether it answers the pings; -e midonet_capture=true shows that."
    if requests.sent_flows and gets_icmp and not sends_icmp:
        yield f"ICMP packets also come from {receiver}. Unless they are ping replies, a firewall may be rejecting some of the traffic."
    if _flowless_pings_seem_unanswered(requests, replies):
        yield f"{sender} also seems to send pings, which leave no flow, and fewer replies come back; -e midonet_capture=true follows them."
    # Both VMs reply to probes and every ping has one reply, so as many ICMP packets should leave the sender as reach it.
    icmp_out = count_packets(flows_of_protocol(requests.sent_flows, ICMP))
    icmp_in = count_packets(flows_of_protocol(replies.arrived_flows, ICMP))
    if requests.context.probes_requested and 0 < icmp_out <= icmp_in - MIN_LOST_PACKETS:
        yield f"{sender} does not reply to probes, so its own firewall may be dropping the replies from {receiver} too."


def _flowless_pings_seem_unanswered(requests: Measurements, replies: Measurements) -> bool:
    """Return whether, besides its other traffic, the sender seems to send pings that get too few replies.

    Behind connection tracking or NAT, the agent forwards pings itself, without a kernel flow. Among other traffic, such pings can only be
    estimated, as the packets that a tap counted but no flow did.
    """
    if not requests.sent_flows or requests.some_flowless_pings_arrive or not requests.may_leave_no_flow:
        return False
    pings = requests.sender.estimate_flowless_packets()
    replies_sent = replies.sender.estimate_flowless_packets()
    replies_arrived = replies.arrived_packets - replies.sent_packets  # the tunnel's flow counts them, the sending host's flows do not
    has_enough_pings = pings >= max(MIN_LOST_PACKETS, MIN_LOSS_SHARE * requests.sender.tap_packets_in_flows(FROM_VM))
    has_too_few_replies = min(replies_sent, replies_arrived) <= (1 - MIN_LOSS_SHARE) * pings - 1
    return has_enough_pings and has_too_few_replies
