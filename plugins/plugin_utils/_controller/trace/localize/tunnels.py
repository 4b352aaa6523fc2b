# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hops into and out of the tunnel between two hosts. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from dataclasses import replace

from ...network.packet import TCP
from ..observe.flows import LARGE, LOSS, SMALL, SOME, any_shared, bytes_in, largest_in, packets_ever_in, packets_in, peers_of
from ..observe.measurements import Direction
from ..phrases import phrase
from . import taps
from .drop_reason import Loss, Place
from .trace import FLOWS, NOTHING, Hop, Step, Walk, doubt, missed, passed, unchecked

_LEAST_OVERHEAD = 28  # bytes that a tunnel adds to a frame: IPv4, and GRE with a key
# The least share of a shared flow's packets whose loss would stand out from the difference between two hosts' samples.
_NOTICEABLE = 0.1


def into_tunnel(direction: Direction) -> Step:
    if direction.is_local or not direction.entering:
        return NOTHING
    return towards(direction, peers_of(direction.sent), FLOWS)


def towards(direction: Direction, peers: set[str], evidence: str) -> Step:
    """Whether the tunnel addresses that the sender's host sends to include that of the receiver's host."""
    sender, receiver = direction.sender, direction.receiver
    place = phrase("hop.tunnel_in", host=receiver.where)
    if peers & receiver.tunnel_addresses:
        return passed(direction, sender, place, evidence)
    if step := taps.broken_receiver(direction):
        return step
    if gateway := _gateway_among(direction, peers):
        step = passed(direction, sender, phrase("hop.tunnel_in", host=gateway), evidence)
        return step._replace(loss=Loss(Place.DETOUR, peers=(gateway,)))
    if not receiver.tunnel_addresses:
        return unchecked(direction, sender, place, evidence, phrase("unseen.zone", host=receiver.where))
    hosts = sorted(map(direction.context.owner_of, peers))
    return missed(direction, sender, place, evidence, Loss(Place.WRONG_HOST, peers=tuple(hosts)))


def _gateway_among(direction: Direction, peers: set[str]) -> str:
    """The gateway among the peers, if routed packets between two VMs go there. They may leave the cloud and come back."""
    if direction.is_bridged or direction.sender.outside or direction.receiver.outside:
        return ""
    context = direction.context
    return min(map(context.owner_of, peers & context.gateway_addresses), default="")


def out_of_tunnel(direction: Direction) -> Step:
    """Whether the flows of the receiver's host take the packets from the tunnel."""
    sender, receiver = direction.sender, direction.receiver
    if not receiver.end["host_id"]:
        return NOTHING
    if receiver.flows is None:
        return unchecked(direction, receiver, phrase("hop.tunnel_out"), FLOWS, receiver.why_no_flows())
    if direction.is_local:
        return NOTHING
    if not direction.arrived:
        return _nothing_arrived(direction)
    key = "hop.tunnel_shared" if any_shared(direction.arrived) else "hop.tunnel_from"
    return passed(direction, receiver, phrase(key, host=sender.where), FLOWS, packets_in(direction.arrived))


def _nothing_arrived(direction: Direction) -> Step:
    sender, receiver = direction.sender, direction.receiver
    if receiver.outside and not sender.end["floating"]:
        return unchecked(direction, receiver, phrase("hop.tunnel_out"), FLOWS, phrase("unseen.nat", vm=sender.name))
    # Unless packets were seen to leave, a broken tap is the better explanation.
    if not direction.entering and taps.receiver_tap(direction).loss:
        return NOTHING
    place = phrase("hop.tunnel_from", host=sender.where)
    # The hosts don't sample at the same instant: the receiver may have counted these packets earlier, or just after.
    if direction.sent and abs(packets_ever_in(direction.sent) - packets_ever_in(direction.arriving)) <= 1:
        return unchecked(direction, receiver, place, FLOWS, phrase("unseen.sparse"))
    return missed(direction, receiver, place, FLOWS, replace(_why_lost(direction), large=direction.sends_only_large), 0)


def _why_lost(direction: Direction) -> Loss:
    # With segmentation offload, TCP packets may exceed the MTU.
    size = largest_in(flow for flow in direction.sent if flow["protocol"] != TCP)
    if direction.sends_only_large and (loss := exceeding_own_link(direction, size)):
        return loss
    if largest_in(direction.sent) >= LARGE and direction.sender.passes_small_only(direction.receiver):
        return Loss(Place.TOO_LARGE)
    return Loss(Place.NO_AGENT_THERE if direction.receiver.has_no_agent else Place.LOST_BETWEEN)


def exceeding_own_link(direction: Direction, size: int) -> Loss | None:
    """The loss of frames of this size (bytes) if, once in the tunnel, they don't fit through the interface of the sender's host."""
    sender = direction.sender
    route = sender.route_to(direction.receiver)
    if route is None or route["link"] is None:
        return None
    mtu = sender.mtu_of(route["link"])
    if not 0 < mtu < size + _LEAST_OVERHEAD:
        return None
    return Loss(Place.TOO_LARGE, fix=phrase("trace_fix.own_mtu", x=sender.where, link=route["link"], mtu=str(mtu), size=str(size)))


def large_packets(direction: Direction) -> Step:
    """Whether only the small packets come out of the tunnel."""
    sender, receiver = direction.sender, direction.receiver
    sent, arrived = direction.sent, direction.arrived
    if direction.is_local or not largest_in(arrived):
        return NOTHING
    loss = Loss(Place.TOO_LARGE, large=direction.sends_only_large)
    too_large = missed(direction, receiver, phrase("hop.large", host=sender.where), FLOWS, loss)
    pings_agree = sender.passes_small_only(receiver)
    is_exact = pings_agree or not any_shared(arrived)
    if is_exact and largest_in(sent) >= LARGE and largest_in(arrived) < SMALL:
        return too_large
    # Retransmissions are too rare to make the mean of a stalled connection large.
    are_smaller = 2 * largest_in(arrived) < min(largest_in(sent), SMALL)
    if not are_smaller or bytes_in(sent) - bytes_in(arrived) < 2 * LARGE:
        return NOTHING
    if pings_agree or _lacks_only_large(direction):
        return too_large
    return doubt(phrase("trace_answer.maybe_large", x=sender.where, y=receiver.where))


def _lacks_only_large(direction: Direction) -> bool:
    """Whether the missing bytes show that the missing packets are large."""
    sent, arrived = direction.sent, direction.arrived
    packets, size = packets_in(sent) - packets_in(arrived), bytes_in(sent) - bytes_in(arrived)
    # Had other VMs sent the small ones, more bytes would be missing than the missing packets can hold.
    are_ours = not any_shared(arrived) or size <= packets * largest_in(sent) * (1 + LOSS)
    return are_ours and packets >= SOME and size >= packets * LARGE


def without_shared_flows(walk: Walk) -> Walk:
    """The walk with the hops on the receiver's host marked as not checked, if what they counted may be other traffic."""
    if not _may_be_other_traffic(walk.direction):
        return walk
    host = walk.direction.receiver.where

    def doubted(hop: Hop) -> Hop:
        if (hop.host, hop.evidence) != (host, FLOWS):
            return hop
        return hop._replace(seen=None, why=phrase("unseen.shared", host=host))

    return replace(walk, hops=tuple(map(doubted, walk.hops)))


def _may_be_other_traffic(direction: Direction) -> bool:
    """Whether everything that arrived may be other packets in a flow for any address."""
    sent, arrived = direction.sent, direction.arrived
    if not sent or not any_shared(arrived):
        return False
    look_alike = largest_in(arrived) == largest_in(sent) and packets_in(arrived) < (1 + LOSS) * packets_in(sent) + SOME
    if look_alike or _counts_agree(direction):
        return False
    counters = direction.sender.counters
    all_of_the_tap_arrived = counters is not None and counters["received"] - packets_in(arrived) < packets_in(sent) / 2
    return not (all_of_the_tap_arrived and direction.is_only_sender)


def _counts_agree(direction: Direction) -> bool:
    """Whether as many packets arrived for the receiver's port as the sender's host sent to it, ours and others together."""
    sender = direction.sender
    ours, everything = packets_in(direction.sent), sender.sent_along_with(direction.sent)
    if everything is None or ours < max(SOME, _NOTICEABLE * everything):
        return False
    arrived = packets_in(direction.arrived) * sender.seconds / direction.receiver.seconds
    # Packets that the agent forwards itself leave no flow on the sender's host, and could stand in for ours.
    return abs(everything - arrived) + sender.forwarded_by_agent() <= ours / 2
