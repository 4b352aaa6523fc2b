# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe a loss: its sentences, its fix, the hosts to look at, and the checks that can explain it."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from ....topology.explain.drops import DropExplanation
from ..localize.localization import Lost
from ..localize.loss_reason import AGENT_CHECKS, MTU_CHECKS, ROUTING_CHECKS, LossReason
from ..observe.attachment import Attachment
from ..observe.flows import SMALL_BYTES, forwarding_flows, largest_frame_size
from ..observe.measurements import Measurements
from ..observe.observation import BGP, FLOWS, Direction, all_seen, in_direction, seen_observations
from .loss_wording import answer_and_fix, subject_and_peer
from .result import TraceResult

# Losses that get no extra sentence about a broken return path: they do not prove that it is broken, or their own text already
# says that the forward path works.
_WITHOUT_RETURN_PATH_SENTENCE = (
    LossReason.NOTHING_FROM_OUTSIDE,
    LossReason.UPLINK_DROPS_INCOMING,
    LossReason.UNLOCATED,
    LossReason.SOME_LOST_IN_TUNNEL,
    LossReason.REPLIES_IGNORED,
    LossReason.PROBES_UNANSWERED,
)


class Suspects(Struct, frozen=True):
    """The hosts to inspect for a loss, and the ID prefixes of the checks whose failures on those hosts can explain it."""

    hosts: tuple[str, ...]
    checks: tuple[str, ...]


def find_suspects(measured: Measurements, explanation: DropExplanation | None) -> Suspects | None:
    """Find the hosts that may be responsible for a block in the simulation, or return None if it points to no host.

    If `explanation` blames an endpoint's inactive port, this is the port's host. If it blames a router and the traffic is external, these
    are the router's gateways, which learn its routes.
    """
    if explanation is None:
        return None
    for attachment in (measured.sender, measured.receiver):
        if attachment.is_unplugged and attachment.endpoint["port"] == explanation.subject.id:
            return Suspects((attachment.host_label,), AGENT_CHECKS)
    gateways = measured.context.gateways_of(explanation.subject.id)
    involves_outside = measured.sender.is_external or measured.receiver.is_external
    return Suspects(gateways, ROUTING_CHECKS) if gateways and involves_outside else None


def describe_loss(lost: Lost) -> TraceResult:
    """Build the "broken" result for a loss, with its explanation, its fix, and the hosts and checks to look at."""
    answer, usual_fix = answer_and_fix(lost)
    fault = " ".join([answer, *_describe_agent_versus_topology(lost), *_describe_hints(lost), *lost.trace.caveats])
    return TraceResult(
        outcome="broken",
        answer=" ".join([*_describe_how_far_packets_get(lost), fault]),
        observations=lost.observations,
        hosts=_hosts_to_inspect(lost),
        reason=lost.reason,
        fault=fault,
        fix=lost.loss.fix or usual_fix,
        checks=_checks_that_can_explain(lost),
        expected=lost.loss.expected,
        port_without_tap=_port_without_tap(lost),
    )


def _port_without_tap(lost: Lost) -> str:
    """Return the UUID of the port at fault if it is unbound or its host lacks the tap, otherwise ""."""
    subject, _peer = subject_and_peer(lost)
    return subject.endpoint["port"] if lost.reason in (LossReason.PORT_UNBOUND, LossReason.TAP_MISSING) else ""


def _topology_suspects(lost: Lost) -> Suspects | None:
    """Return the hosts to inspect if the simulation blames an inactive port or a route that was not learnt, otherwise None."""
    expected = lost.loss.expected
    return find_suspects(lost.trace.measured, expected.explanation) if expected else None


def _hosts_to_inspect(lost: Lost) -> tuple[str, ...]:
    """Return the hosts on which, or between which, the fault lies. Usually that is the host of the last observation."""
    subject, peer = subject_and_peer(lost)
    if lost.reason.is_between_hosts:
        return tuple(dict.fromkeys([subject.host_label, peer.host_label]))
    if suspects := _topology_suspects(lost):
        return suspects.hosts
    if lost.reason is LossReason.WRONG_DESTINATION_MAC:
        return (subject.host_label,)
    # A reset comes from the peer. BGP routes are learnt on the gateway, even if another host drops the packets for lack of a route.
    if lost.reason in (LossReason.REFUSED_BY_RESET, LossReason.NO_BGP_ROUTES):
        return (peer.host_label,)
    return (lost.observations[-1].host,)


def _describe_how_far_packets_get(lost: Lost) -> Iterator[str]:
    """Yield sentences about the part of the path that works: the forward direction, or the path up to the receiver's host.

    For a loss on the return path, `sender` is the endpoint that sends the replies.
    """
    measured = lost.trace.measured
    sender, receiver = measured.sender, measured.receiver
    forward = in_direction(lost.observations, Direction.FORWARD)
    forward_works = lost.forward_works or (bool(forward) and all_seen(forward))
    if not measured.is_forward and forward_works:
        yield (
            f"Packets from {receiver.name} leave the cloud for {sender.name}."
            if sender.is_external
            else f"Packets from {receiver.name} reach {sender.name}."
        )
        if lost.reason not in _WITHOUT_RETURN_PATH_SENTENCE:
            yield "Only the return path is broken."
    if lost.loss.at_receiver and not measured.is_same_host and lost.trace.was_seen_on_host(receiver, FLOWS):
        yield f"Packets from {sender.name} reach {receiver.host_label}."


def _describe_agent_versus_topology(lost: Lost) -> Iterator[str]:
    """Yield a sentence on whether the simulation agrees with the drop, if the sender's agent drops the packets."""
    expected = lost.loss.expected
    flows = lost.trace.measured.entering_flows
    if expected is None or lost.reason is not LossReason.SENDER_AGENT_DROPS:
        return
    has_drop_flow = len(forwarding_flows(flows)) < len(flows)
    if expected.reaches:
        yield f"The virtual topology lets {expected.traffic.simulated} through, so the agent does not follow the topology."
    elif has_drop_flow:
        yield "This matches the virtual topology, and the datapath has a drop flow."
    else:
        yield "This matches the virtual topology."


def _describe_hints(lost: Lost) -> Iterator[str]:
    """Yield hints at possible causes of this kind of loss, such as packet size, underlay routes, rp_filter or NAT state."""
    measured = lost.trace.measured
    reason = lost.reason
    sender, receiver = measured.sender, measured.receiver
    has_better_evidence = sender.sent_full_size_pings or lost.trace.caveats
    if reason in (LossReason.ALL_LOST_IN_TUNNEL, LossReason.SOME_LOST_IN_TUNNEL) and lost.loss.is_large and not has_better_evidence:
        yield "The lost packets are large, so the path MTU may be too low; -e midonet_probe=true tests that."
    nothing_was_seen = reason in (LossReason.NOTHING_SENT_TO_RECEIVER, LossReason.NOTHING_FROM_OUTSIDE)
    if nothing_was_seen and measured.service.protocol and measured.is_forward:
        yield f"Only {measured.service} was followed."
    if reason in (LossReason.ALL_LOST_IN_TUNNEL, LossReason.NOT_ON_WIRE):
        yield from _describe_underlay_hints(sender, receiver)
    if reason in (LossReason.ALL_LOST_IN_TUNNEL, LossReason.LOST_IN_RECEIVER_HOST) and receiver.drops_by_reverse_path:
        yield (
            f"The reverse path filter (rp_filter) of {receiver.host_label} is dropping packets; "
            f"check its route back to {sender.host_label}."
        )
    if reason in (LossReason.SENDER_AGENT_DROPS, LossReason.LOST_IN_SENDER_HOST):
        yield from _describe_nat_hint(lost)


def _describe_underlay_hints(sender: Attachment, receiver: Attachment) -> Iterator[str]:
    """Yield hints about a permanent ARP entry for the receiver's host, and about a route that is on-link in only one direction."""
    if address := sender.permanent_arp_entry_for(receiver):
        yield f"{sender.host_label} has a permanent ARP entry for {address}, which may be out of date."
    route, return_route = sender.route_to(receiver), receiver.route_to(sender)
    if route is None or return_route is None:
        return
    if return_route["gateway"] and not route["gateway"]:
        yield (
            f"{sender.host_label} treats {receiver.host_label} as directly connected ({route['destination']} dev {route['link']}), "
            f"but {receiver.host_label} reaches {sender.host_label} through a router; check that route and the netmask."
        )


def _describe_nat_hint(lost: Lost) -> Iterator[str]:
    """Yield a hint if replies to SNAT traffic enter by a different gateway than the requests left by.

    That gateway can translate them back only if it has received the NAT state.
    """
    measured = lost.trace.measured
    gateway, vm = measured.sender, measured.receiver
    forward = in_direction(lost.observations, Direction.FORWARD)
    are_replies_to_snat = not measured.is_forward and gateway.is_external and not vm.endpoint["floating"]
    if are_replies_to_snat and forward and forward[-1].host != gateway.host_label:
        yield (
            f"They are replies to source NAT, and the requests left through {forward[-1].host}; "
            f"{gateway.host_label} may lack the NAT state. Check that both uplinks are in one stateful port group."
        )


def _checks_that_can_explain(lost: Lost) -> tuple[str, ...]:
    """Return the ID prefixes of the checks whose failures can explain the loss."""
    if suspects := _topology_suspects(lost):
        return suspects.checks
    cause_is_known = bool(lost.loss.fix)
    checks = [] if cause_is_known else _checks_for_reason(lost)
    # Without a rule or a drop counter to blame, a stopped agent remains a possible cause.
    tap_drop_is_unexplained = lost.reason is LossReason.RECEIVER_TAP_DROPS and not lost.loss.detail
    if tap_drop_is_unexplained:
        checks.append("agent.process")
    may_be_mtu = lost.reason.is_between_hosts and not _loses_small_packets(lost)
    if may_be_mtu:
        checks += MTU_CHECKS
    return tuple(checks)


def _checks_for_reason(lost: Lost) -> list[str]:
    """Return the check ID prefixes for this kind of loss, except those that the trace has ruled out or made redundant.

    The BGP checks are ruled out if the trace saw BGP working. The check of the tunnel's UDP port is kept even when the other tunnel checks
    are excluded.
    """
    excluded = set()
    if any(observation.evidence == BGP for observation in seen_observations(lost.observations)):
        excluded.add("bgp.")
    # If a capture or the packet size already pinpoints the loss, the tunnel checks would only repeat it, with a vaguer fix.
    if lost.trace.measured.lost_packets or lost.loss.is_large:
        excluded.add("overlay.tunnel")
    checks = [check for check in lost.reason.checks if check not in excluded]
    if "overlay.tunnel" in lost.reason.checks:
        checks.append("overlay.tunnel.udp_port")
    return checks


def _loses_small_packets(lost: Lost) -> bool:
    """Return whether all packets are lost although they are too small for any MTU to matter."""
    measured = lost.trace.measured
    largest = max((packet.size for packet in measured.lost_packets), default=largest_frame_size(measured.sent_flows))
    return lost.reason in (LossReason.ALL_LOST_IN_TUNNEL, LossReason.NOT_ON_WIRE) and 0 < largest < SMALL_BYTES / 2
