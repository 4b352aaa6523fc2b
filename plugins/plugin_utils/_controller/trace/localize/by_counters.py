# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Weigh the flows and counters of the two directions against each other. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import prod
from typing import NamedTuple

from .....module_utils._host.facts.path_flows import PathFlow
from ...network.packet import ICMP, TCP
from ...network.service import ANY, PING, Service
from ..conclude.loss import broken
from ..conclude.result import Verdict
from ..observe.flows import (
    FEW,
    LOSS,
    PING_LOSS,
    SMALL,
    SOME,
    Flows,
    bytes_in,
    least_packets_in,
    narrow_service,
    of_protocol,
    packets_in,
    protocols_in,
    sizes_in,
    unshared,
)
from ..observe.measurements import Direction
from ..observe.tools import PROBE_REPLIES
from ..phrases import Text, phrase
from . import agent_drops, taps
from .dead_ends import stopped, stopped_back, works
from .drop_reason import MUTE, PARTIAL, Loss, Place
from .hops import TAP_HOPS, held_back, walk_flows
from .trace import FLOWS, Hops, Step, Walk, all_seen, missed
from .tunnels import without_shared_flows
from .uplinks import taken

_NO_ANSWER = (Place.NO_ANSWER, Place.NO_ANSWER_SEEN, Place.NO_REPLIES, Place.NEVER_CAME)
_MOST_SERVICES = 10  # that are followed one by one

# Frame sizes in bytes. An ICMP error quotes the start of the packet (RFC 792), or as much as fits (RFC 1812).
_QUOTE, _SHORTEST_ERROR, _LONGEST_ERROR = 28, 70, 590
_SYN, _SHORT_SYN = 74, 66  # with and without timestamps
_RESETS = {54, 60}  # without and with padding


class _RoundTrip(NamedTuple):
    """The walks there and back. A doubt about either belongs to both."""

    there: Walk
    back: Walk

    @property
    def forward(self) -> Direction:
        return self.there.direction

    @property
    def backward(self) -> Direction:
        return self.back.direction

    @property
    def hops(self) -> Hops:
        return self.there.hops + self.back.hops

    def doubting(self, *doubts: Text) -> _RoundTrip:
        return _RoundTrip(self.there.doubting(*doubts), self.back.doubting(*doubts))


class _Pings(NamedTuple):
    """The requests and replies that one host counted."""

    asked: int
    answered: int

    @property
    def unanswered(self) -> int:
        return self.asked - self.answered


def by_flows(forward: Sequence[Direction], backward: Sequence[Direction], service: Service) -> Verdict:
    """The verdict from flows and counters. Each sequence has one direction for every uplink."""
    there = taken([walk_flows(replace(direction, service=service)) for direction in forward])
    if there.loss:
        return stopped(there, there.loss)
    if verdict := _dropped_connections(there):
        return verdict
    requests = packets_in(there.direction.sent) or packets_in(unshared(there.direction.arrived))
    back = taken([walk_flows(replace(direction, service=service, requests=requests)) for direction in backward])
    doubts = there.doubts + back.doubts
    trip = _RoundTrip(replace(there, doubts=doubts), replace(back, doubts=doubts))

    delivery = _delivery_of_requests(trip)
    if delivery.loss:
        return broken(trip.there.then(delivery), delivery.loss)
    trip = trip.doubting(*delivery.doubts)
    if back.loss:
        return stopped_back(trip.there, trip.back, back.loss)

    delivery = _delivery_of_replies(trip)
    if delivery.loss:
        return broken(trip.back.then(delivery), delivery.loss, trip.hops + delivery.hops)
    trip = trip.doubting(*delivery.doubts)

    # A ping that works must not hide a connection that fails.
    for part in _services_of(trip):
        verdict = by_flows(forward, backward, part)
        if doubt := _doubt_about(part, verdict):
            trip = trip.doubting(doubt)
        elif verdict.place:
            return verdict if verdict.place in PARTIAL else verdict.only_for(part)
    return _with_all_hops_passed(trip)


def _delivery_of_requests(trip: _RoundTrip) -> Step:
    """Whether the receiver gets and accepts the packets that flows send to its tap."""
    if trip.back.place in MUTE and trip.forward.wrong_mac:
        return Step(loss=Loss(Place.WRONG_MAC, address=trip.forward.wrong_mac))
    step = taps.delivery(trip.forward, answered=bool(trip.backward.entering) or not trip.back.loss)
    if not step.loss and _is_rejected(trip.forward, trip.backward):
        return step._replace(loss=Loss(Place.REJECTED))
    return step


def _delivery_of_replies(trip: _RoundTrip) -> Step:
    # A bridge floods packets for an unknown MAC address, so they reach the tap, and the VM discards them.
    mac = trip.backward.wrong_mac
    if mac and mac not in {flow["from_mac"] for flow in trip.forward.sent}:
        return Step(loss=Loss(Place.WRONG_MAC, address=mac))
    return taps.delivery(trip.backward, answered=True)


# New connections


def _is_opening(flow: PathFlow) -> bool:
    """Whether it is the flow of one TCP connection, and has carried nothing but SYNs. The packet that creates it is not counted."""
    is_one_connection = flow["protocol"] == TCP and bool(flow["from_port"])
    return is_one_connection and (flow["mean_bytes"] == _SYN or flow["packets"] == 0)


def _dropped_connections(there: Walk) -> Verdict | None:
    """The verdict when the agent drops new connections to a port while older ones go on."""
    direction = there.direction
    ports = {flow["to_port"] for flow in direction.sent}
    dropped = [flow for flow in filter(_is_opening, direction.used) if not flow["out_ports"] and flow["to_port"] in ports]
    if least_packets_in(dropped) < 2:
        return None
    direction = replace(direction, service=Service(TCP, dropped[0]["to_port"]))
    loss = agent_drops.why_dropped(direction)
    walk = Walk(direction, there.hops[:TAP_HOPS]).then(missed(direction, direction.sender, phrase("hop.new_connections"), FLOWS, loss))
    return broken(walk, loss).within("only_new")


def _has_unanswered_connections(trip: _RoundTrip) -> bool:
    """Whether most new connections have no flow back. The hosts don't sample at the same instant, so the latest one may lack it."""
    answered = {flow["to_port"] for flow in trip.backward.leaving}
    if None in answered or trip.backward.sender.flows is None or trip.forward.receiver.outside:
        return False
    opened = list(filter(_is_opening, trip.forward.sent))
    unanswered = [flow for flow in opened if flow["from_port"] not in answered]
    return least_packets_in(unanswered) >= SOME and 2 * len(unanswered) > len(opened)


# ICMP errors


def _is_rejected(forward: Direction, backward: Direction) -> bool:
    """Whether all answers are ICMP errors."""
    return protocols_in(backward.sent) <= {ICMP} and _gets_errors(forward, backward)


def _gets_errors(forward: Direction, backward: Direction) -> bool:
    """Whether the ICMP that comes back is errors. Flows often match any ICMP type, but an echo reply is as long as its request."""
    return set() < _icmp_sizes(backward) <= _error_sizes(sizes_in(_requests(forward)), _icmp_sizes(forward))


def _requests(forward: Direction) -> Flows:
    if forward.sender.flows is not None:
        return forward.sent
    return [flow for flow in forward.arrived if flow["protocol"] not in (None, ICMP)]


def _error_sizes(requests: set[int], pings: set[int]) -> set[int]:
    """The mean frame sizes that ICMP errors about these requests can have, and replies to these pings cannot."""
    if not requests:
        return set()
    sizes = {_SHORTEST_ERROR, *(min(size + _QUOTE, _LONGEST_ERROR) for size in requests)}
    # Errors about several kinds of packets share a flow.
    sizes.update(range(max(pings, default=min(requests)) + _QUOTE, max(sizes)))
    return sizes - pings


def _icmp_sizes(direction: Direction) -> set[int]:
    """The mean frame size of each ICMP flow in use in this direction, whichever service is traced."""
    flows = direction.sent if direction.pings_arrive else direction.used_by_any_service
    return sizes_in(of_protocol(flows, ICMP))


# One service among several


def _services_of(trip: _RoundTrip) -> list[Service]:
    """The kinds of traffic to follow one by one; none if one was asked for, or there is only one."""
    if trip.forward.service != ANY:
        return []
    packets: Counter[Service] = Counter()
    for flow in trip.forward.used:
        if flow["protocol"]:
            packets[narrow_service(ANY, flow)] += least_packets_in([flow])
    # Nobody answers the sender's own ICMP errors.
    if _gets_errors(trip.backward, trip.forward):
        del packets[PING]
    answered = (Service(flow["protocol"], flow["from_port"]) for flow in trip.backward.sent)
    if len({*packets, *answered}) <= 1:
        return []
    return [service for service, count in packets.most_common(_MOST_SERVICES) if count >= SOME]


def _doubt_about(service: Service, verdict: Verdict) -> Text:
    """A sentence if the verdict on one service is too weak to count as a fault; else empty."""
    # UDP need not have an answer.
    if service.may_be_one_way and verdict.place in _NO_ANSWER:
        return phrase("trace_answer.maybe_one_way", traffic=str(service))
    if verdict.place is Place.HIDDEN:
        return phrase("trace_answer.maybe_service", traffic=str(service))
    return ""


# Partial loss


def _with_all_hops_passed(trip: _RoundTrip) -> Verdict:
    """The verdict when some packets get there and back."""
    there = held_back(trip.there, missing=False)
    if there.loss:
        return broken(there, there.loss)
    back = held_back(replace(trip.back, doubts=there.doubts), missing=False)
    if back.loss:
        return broken(back, back.loss, there.hops + back.hops)
    trip = _RoundTrip(replace(there, doubts=back.doubts), back)
    return _lossy_tunnel(trip) or _lost_pings(trip) or _failed_connections(trip) or _unbroken(trip)


def _lossy_tunnel(trip: _RoundTrip) -> Verdict | None:
    """The verdict when the tunnel loses a part of the packets.

    Each host counts over its own interval, and these cancel out in the product of both directions. Offloads change the number of
    packets, so bytes must be missing too.
    """
    directions = (trip.forward, trip.backward)
    same_hosts = (trip.forward.sender.host, trip.forward.receiver.host) == (trip.backward.receiver.host, trip.backward.sender.host)
    if trip.forward.is_local or not same_hosts or not all(map(_is_fully_counted, directions)):
        return None
    packet_share = prod(packets_in(direction.arrived) / packets_in(direction.sent) for direction in directions)
    byte_share = prod(bytes_in(direction.arrived) / bytes_in(direction.sent) for direction in directions)
    walk = min(trip, key=_share_arriving)
    direction = walk.direction
    lost = (1 - packet_share) * packets_in(direction.sent)
    if max(packet_share, byte_share) > 1 - LOSS or lost < FEW:
        return None
    loss = Loss(
        Place.TOO_LARGE if direction.sender.passes_small_only(direction.receiver) else Place.LOSSY,
        large=bytes_in(direction.sent) - bytes_in(direction.arrived) >= SMALL * lost and byte_share < packet_share / 2,
        percent=min(90, 10 * round(10 * (1 - packet_share))),
        sample=packets_in(direction.sent),
    )
    first_there = next(hop for hop in walk.hops if hop.host == direction.receiver.where)
    hops = tuple(hop._replace(seen=False) if hop is first_there else hop for hop in trip.hops)
    return broken(walk, loss, hops)


def _is_fully_counted(direction: Direction) -> bool:
    """A flow that was created between the samples has not counted everything."""
    if not bytes_in(direction.sent) or not bytes_in(direction.arrived):
        return False
    return all(flow["more"] < flow["packets"] for flow in direction.arrived)


def _share_arriving(walk: Walk) -> float:
    direction = walk.direction
    return packets_in(direction.arrived) / packets_in(direction.sent) * direction.sender.seconds / direction.receiver.seconds


def _lost_pings(trip: _RoundTrip) -> Verdict | None:
    """The verdict when one host counts fewer replies than pings."""
    forward, backward = trip.forward, trip.backward
    near = _short_of_replies(forward.sent, backward.arrived) if forward.sender.host == backward.receiver.host else None
    far = _short_of_replies(forward.arrived, backward.sent) if forward.receiver.host == backward.sender.host else None
    # The sender's host also misses the replies that the receiver never sent.
    if near and (far is None or near.unanswered >= 2 * far.unanswered):
        loss = Loss(Place.SOME_LOST, large=forward.sends_only_large, sample=near.asked, answered=near.answered)
        return broken(trip.there, loss, trip.hops)
    if far is None:
        return None
    if taps.missing_at_receiver(forward):
        return broken(trip.there, Loss(Place.TAP_DROPS, reason=taps.shortfall(forward)))
    place = Place.LOST_OUTSIDE if forward.receiver.outside else Place.FEW_ANSWERS
    return broken(trip.there, Loss(place, sample=far.asked, answered=far.answered))


def _short_of_replies(requests: Flows, replies: Flows) -> _Pings | None:
    """The counts, if these flows carry only pings and some replies are missing."""
    if protocols_in(requests + replies) != {ICMP}:
        return None
    pings = _Pings(packets_in(requests), packets_in(replies))
    return pings if pings.answered and pings.unanswered >= max(SOME, PING_LOSS * pings.asked) else None


# No proven loss


def _tcp_sizes(direction: Direction) -> set[int]:
    return sizes_in(of_protocol(direction.sent, TCP))


def _failed_connections(trip: _RoundTrip) -> Verdict | None:
    """The verdict when the sizes of TCP packets show that no connection is established."""
    asked, answered = _tcp_sizes(trip.forward), _tcp_sizes(trip.backward)
    only_opens = trip.forward.context.probed or set() < asked <= {_SYN, _SHORT_SYN}
    if only_opens and set() < answered <= _RESETS:
        return broken(trip.there, Loss(Place.REFUSED), trip.hops)
    if _has_unanswered_connections(trip):
        return broken(trip.there, Loss(Place.NO_NEW_CONNECTIONS))
    if asked == answered == {_SYN}:
        back = without_shared_flows(trip.back)
        return broken(back, Loss(Place.NO_HANDSHAKE if all_seen(back.hops) else Place.HIDDEN), trip.there.hops + back.hops)
    return None


def _unbroken(trip: _RoundTrip) -> Verdict:
    forward = trip.forward
    # A connection that gets beyond its SYN proves that the replies arrive.
    back = without_shared_flows(trip.back) if _tcp_sizes(forward) <= {_SYN} else trip.back
    names = {"a": forward.sender.name, "b": forward.receiver.name}
    doubts = [*trip.there.doubts, *(phrase(f"trace_answer.{key}", **names) for key in _icmp_doubts(forward, trip.backward))]
    only_probes = _sends_only_probes(forward)
    match_any_port = {flow["from_port"] for flow in trip.backward.sent} == {None}
    if forward.service.port and match_any_port and not only_probes:
        doubts.append(phrase("trace_answer.any_port", traffic=str(forward.service)))
    if forward.context.probed:
        return works(trip.there, back, doubts, "works_probes_only" if only_probes else "works_probed")
    return works(trip.there, back, doubts, "works" if trip.backward.is_delivered else "works_busy")


def _sends_only_probes(forward: Direction) -> bool:
    kinds = {(flow["protocol"], flow["mean_bytes"]) for flow in forward.sent}
    return forward.context.probed and set() < kinds <= PROBE_REPLIES


def _icmp_doubts(forward: Direction, backward: Direction) -> Iterator[str]:
    """Keys of the sentences that apply when the ICMP packets of the two directions don't match."""
    if forward.pings_arrive and backward.sent and not _icmp_sizes(backward):
        yield "maybe_no_replies"
    if forward.sent and _icmp_sizes(backward) and not _icmp_sizes(forward):
        yield "maybe_rejected"
    if _flowless_pings_fail(forward, backward):
        yield "maybe_pings_fail"
    # Both VMs reply to probes and every ping has one reply, so as many ICMP packets should leave the sender as reach it.
    out, home = packets_in(of_protocol(forward.sent, ICMP)), packets_in(of_protocol(backward.arrived, ICMP))
    if forward.context.probed and 0 < out <= home - FEW:
        yield "deaf_sender"


def _flowless_pings_fail(forward: Direction, backward: Direction) -> bool:
    """Beside other traffic, pings without a flow only show as a surplus on the taps."""
    if not forward.sent or forward.pings_arrive or not forward.may_leave_no_flow:
        return False
    pings = forward.sender.without_flow()
    replies = min(backward.sender.without_flow(), packets_in(backward.arrived) - packets_in(backward.sent))
    are_many = pings >= max(FEW, LOSS * forward.sender.in_flows("received"))
    return are_many and replies <= (1 - LOSS) * pings - 1
