# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow one direction by flows and counters: one function for each hop, in the order of the path. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Callable

from ..observe.flows import FEW, SOME, forwarding, packets_in
from ..observe.measurements import Direction
from ..phrases import Text, phrase
from . import agent_drops, taps, tunnels
from .drop_reason import Loss, Place
from .trace import CAPTURE, DATAPATH, FLOWS, NOTHING, Step, Walk, missed, passed, unchecked

# Places where a frame ends whose destination MAC address is not the receiver's.
_MISDIRECTED = (Place.DROPPED, Place.WRONG_HOST, Place.DROPPED_THERE, Place.WRONG_PORT)
# Places that a filter on the sender's tap looks like: the tap counts packets before its filters do, a flow after them.
_BEHIND_THE_FILTER = (Place.NEVER_LEFT, Place.NEVER_CAME, Place.DROPPED, Place.LOST_BETWEEN)
TAP_HOPS = 2  # the interface, and its port in the datapath


def _out_of_sender(direction: Direction) -> Step:
    """Whether the VM sends anything. The counters are those of the host's side: what it receives comes from the VM."""
    site = direction.sender
    if site.port is None or site.outside:
        return NOTHING
    place = phrase("hop.from", vm=site.name)
    if site.counters is None:
        # The readings of the two rounds can be a second apart, which proves no silence.
        growth = site.port["delta"]
        packets = growth["rx_packets"] if growth else None
        return passed(direction, site, place, DATAPATH, packets) if packets else NOTHING
    if site.counters["received"] > 0:
        return passed(direction, site, place, FLOWS, site.counters["received"])
    return missed(direction, site, place, FLOWS, Loss(Place.SILENT), 0)


def _into_datapath(direction: Direction) -> Step:
    site = direction.sender
    if direction.pings_are_counted:
        return passed(direction, site, phrase("hop.datapath_in"), FLOWS, packets_in(direction.arrived))
    if direction.is_unobserved:
        return unchecked(direction, site, phrase("hop.datapath_in"), FLOWS, _why_unobserved(direction))
    place = phrase("hop.datapath_for", vm=direction.receiver.name)
    if direction.entering:
        return passed(direction, site, place, FLOWS, packets_in(direction.entering))
    return missed(direction, site, place, FLOWS, _why_nothing_enters(direction), 0)


def _why_unobserved(direction: Direction) -> Text:
    if not direction.is_flowless:
        return direction.sender.why_no_flows()
    return phrase("unseen.no_flow_or_capture" if direction.context.captured else "unseen.no_flow")


def _why_nothing_enters(direction: Direction) -> Loss:
    if direction.sender.outside:
        return Loss(Place.NEVER_CAME)
    if direction.asks_by_arp:
        return Loss(Place.NO_ANSWER_TO_ARP)
    if direction.foreign_source:
        return Loss(Place.WRONG_ADDRESS, address=direction.foreign_source)
    return Loss(Place.NO_AGENT if direction.sender.has_no_agent else Place.NEVER_LEFT)


def _through_agent(direction: Direction) -> Step:
    """What the agent's tracer says of packets that no flow shows."""
    if direction.is_unobserved and direction.traced.dropped:
        return missed(direction, direction.sender, phrase("hop.simulation"), CAPTURE, agent_drops.why_dropped(direction))
    return NOTHING


def _out_of_datapath(direction: Direction) -> Step:
    """Whether the flows of the sender's host forward the packets."""
    if not direction.entering:
        return NOTHING
    place = phrase("hop.datapath_out")
    if direction.sent:
        return passed(direction, direction.sender, place, FLOWS, packets_in(direction.sent))
    # The agent also drops packets for a port that is not active.
    if step := taps.broken_receiver(direction):
        return step
    return missed(direction, direction.sender, place, FLOWS, agent_drops.why_dropped(direction), 0)


def _out_of_far_datapath(direction: Direction) -> Step:
    """Whether the flows of the receiver's host forward them."""
    if not direction.arrived:
        return NOTHING
    place = phrase("hop.datapath_out")
    if flows := forwarding(direction.arrived):
        return passed(direction, direction.receiver, place, FLOWS, packets_in(flows))
    return missed(direction, direction.receiver, place, FLOWS, Loss(Place.DROPPED_THERE), 0)


def _to_receiver(direction: Direction) -> Step:
    site = direction.receiver
    if not direction.arrived or site.port is None:
        return NOTHING
    place = phrase("hop.to", vm=site.name)
    if flows := site.to_tap(direction.arrived):
        return passed(direction, site, place, FLOWS, packets_in(flows))
    return missed(direction, site, place, FLOWS, Loss(Place.WRONG_PORT), 0)


_HOPS: tuple[Callable[[Direction], Step], ...] = (
    taps.sender_tap,
    _out_of_sender,
    _into_datapath,
    _through_agent,
    _out_of_datapath,
    tunnels.into_tunnel,
    tunnels.out_of_tunnel,
    tunnels.large_packets,
    taps.receiver_tap,
    _out_of_far_datapath,
    _to_receiver,
)


def walk_flows(direction: Direction) -> Walk:
    """Look at each hop until packets end."""
    walk = Walk(direction)
    for hop in _HOPS:
        walk = walk.then(hop(direction))
        if walk.loss:
            return _with_earlier_fault(walk)
    return walk


def _with_earlier_fault(walk: Walk) -> Walk:
    """The walk with its loss put down to a fault that the hops before it did not show."""
    direction = walk.direction
    if walk.place in _MISDIRECTED and direction.wrong_mac:
        return walk.ending(Loss(Place.WRONG_MAC, address=direction.wrong_mac))
    if walk.place in _BEHIND_THE_FILTER and not direction.used:
        walk = held_back(walk, missing=True)
    return _at_uplink(walk) if walk.place is Place.NEVER_CAME else walk


def held_back(walk: Walk, missing: bool) -> Walk:
    """The walk, ending at the sender's tap if that drops its packets. `missing`: none of them was seen in the datapath."""
    least = 1 if missing else SOME
    if walk.direction.sender.outside_flows("received") < least:
        return walk
    step = taps.sender_filter(walk.direction, missing)
    return walk.back_to(TAP_HOPS).then(step) if step.loss else walk.then(step)


def _at_uplink(walk: Walk) -> Walk:
    """The outside is not blamed while the uplink drops incoming packets."""
    site = walk.direction.sender
    if site.link is None or site.counters is None or site.counters["refused"] < FEW:
        return walk
    mtu = str(site.link["mtu"] or "")
    walk = walk.doubting(phrase("trace_answer.maybe_uplink", tap=site.interface, x=site.where, n=site.counters["refused"], mtu=mtu))
    return walk.ending(Loss(Place.AT_UPLINK))
