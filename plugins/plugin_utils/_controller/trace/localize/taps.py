# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a tap or uplink, and the packets that it drops. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from typing import NamedTuple

from ...network.packet import TCP
from ...network.service import PROTOCOL_NAMES
from ..endpoints.attachment import Site
from ..observe.flows import LOSS, PING_LOSS, SOME, largest_in, packets_in
from ..observe.measurements import Direction
from ..phrases import Text, phrase
from .drop_reason import Loss, Place
from .trace import API, DATAPATH, FLOWS, LINKS, NOTHING, Step, doubt, missed, passed, unchecked

_ETHERNET = 18  # bytes of a frame that the MTU does not count, with a VLAN tag


class _Drops(NamedTuple):
    """Evidence that a tap drops the packets."""

    reason: Text = ""
    proven: bool = False


def sender_tap(direction: Direction) -> Step:
    return state_of(direction, direction.sender)


def receiver_tap(direction: Direction) -> Step:
    return state_of(direction, direction.receiver)


def broken_receiver(direction: Direction) -> Step | None:
    """The step at the receiving VM's tap, if that is broken. The sender's agent then has nowhere to send the packets."""
    step = receiver_tap(direction)
    return step if step.loss and not direction.receiver.outside else None


def state_of(direction: Direction, site: Site) -> Step:
    """Whether a tap or uplink is bound, up, and in the datapath."""
    step = _state(direction, site)
    if step.loss is None:
        return step
    place = Place.UPLINK_DOWN if site.outside else step.loss.place
    return step._replace(loss=Loss(place, at_receiver=site is direction.receiver))


def _state(direction: Direction, site: Site) -> Step:
    if not site.end["host_id"]:
        return missed(direction, site, phrase("hop.binding", vm=site.name), API, Loss(Place.UNBOUND))
    if site.links is None:
        if site.end["alive"] and site.end["active"] is False:
            return missed(direction, site, phrase("hop.plugged", tap=site.interface), API, Loss(Place.INACTIVE))
        return unchecked(direction, site, site.interface, LINKS, site.why_unknown("links"))
    if site.link is None:
        return missed(direction, site, site.interface, LINKS, Loss(Place.NO_TAP))
    if False in (site.link["admin_up"], site.link["carrier"]):
        return missed(direction, site, site.interface, LINKS, Loss(Place.TAP_DOWN))
    is_up, plugged = passed(direction, site, site.interface, LINKS), _plugged(direction, site)
    return Step(is_up.hops + plugged.hops, plugged.loss)


def _plugged(direction: Direction, site: Site) -> Step:
    place = phrase("hop.plugged", tap=site.interface)
    datapath = site.facts and site.facts["datapath"]
    if not datapath or (datapath["exists"] and datapath["ports"] is None):
        return unchecked(direction, site, place, DATAPATH, site.why_unknown("datapath"))
    if site.port is None:
        return missed(direction, site, place, DATAPATH, Loss(Place.NOT_PLUGGED))
    return passed(direction, site, place, DATAPATH)


def through(direction: Direction, site: Site, loss: Loss, packets: int | None = None) -> Step:
    """The step for packets that do not get through a tap."""
    return missed(direction, site, phrase("hop.through", tap=site.interface), FLOWS, loss, packets)


def sender_filter(direction: Direction, missing: bool) -> Step:
    """Whether a rule or queue of the sender's tap drops the packets. `missing`: none of them was seen beyond it."""
    site = direction.sender
    rule = _rule(direction, site, "ingress")
    # A rule that drops them all cannot be the reason while some get through.
    drops = _strongest(rule._replace(proven=rule.proven and missing), _counted_inbound(direction))
    return _filter_step(direction, site, drops, Place.TAP_FILTER)


def receiver_filter(direction: Direction, missing: bool) -> Step:
    """The same for the receiver's tap."""
    site = direction.receiver
    drops = _strongest(_rule(direction, site, "egress"), _counted_outbound(direction, missing))
    return _filter_step(direction, site, drops, Place.TAP_DROPS)


def _strongest(rule: _Drops, counted: _Drops) -> _Drops:
    return counted if counted.reason and not rule.proven else rule


def _filter_step(direction: Direction, site: Site, drops: _Drops, place: Place) -> Step:
    if drops.proven:
        return through(direction, site, Loss(place, reason=drops.reason))
    return _may_drop(site, drops.reason) if drops.reason else NOTHING


def _may_drop(site: Site, reason: Text) -> Step:
    return doubt(phrase("trace_answer.maybe_tap", tap=site.interface, x=site.where, reason=reason))


def _rule(direction: Direction, site: Site, hook: str) -> _Drops:
    """The nftables rule at a hook of the tap that may drop the packets."""
    firewall = site.facts and site.facts["firewall"]
    link_rule = direction.context.link_rule
    if not firewall or link_rule is None:
        return _Drops()
    packet = {
        "link": site.interface,
        "source": _address_at(direction, direction.sender, site),
        "destination": _address_at(direction, direction.receiver, site),
        "port": direction.service.port if direction.way == "there" else None,
    }
    protocols = [name for number, name in PROTOCOL_NAMES.items() if direction.protocols & {number, None}]
    verdicts = [link_rule(firewall, hook, {**packet, "protocol": protocol}) for protocol in protocols]
    for rule, _certain in verdicts:
        if rule:
            return _Drops(phrase("drop.rule", rule=rule), all(certain for _rule, certain in verdicts))
    return _Drops()


def _address_at(direction: Direction, owner: Site, tap: Site) -> str:
    """The address that an end has in the packets on a tap or uplink; empty if it is not certain."""
    if owner is tap or owner.outside or direction.is_bridged:
        return _only(owner.end["addresses"])
    return _only(owner.end["floating"]) if tap.outside else ""


def _only(addresses: list[str]) -> str:
    return addresses[0] if len(addresses) == 1 else ""


def _counted_inbound(direction: Direction) -> _Drops:
    site = direction.sender
    if site.counters is None:
        return _Drops()
    # clsact counts both directions together. No more came in than is missing from the flows.
    not_in_flows = site.outside_flows("received")
    dropped = min(site.counters["dropped_in"] + site.counters["filtered"], not_in_flows)
    return _counted(direction, dropped, not_in_flows + packets_in(direction.sent))


def _counted_outbound(direction: Direction, missing: bool) -> _Drops:
    counters = direction.receiver.counters
    if counters is None:
        return _Drops()
    dropped = counters["dropped_out"]
    drops = _counted(direction, dropped, dropped + counters["sent"])
    could_be_all_of_ours = missing and 0 < packets_in(direction.arrived) <= dropped
    return drops._replace(proven=True) if drops.reason and could_be_all_of_ours else drops


def _counted(direction: Direction, dropped: int, offered: int) -> _Drops:
    if dropped < max(SOME, PING_LOSS * packets_in(direction.sent)):
        return _Drops()
    return _Drops(phrase("drop.counted", n=dropped, total=offered), dropped >= LOSS * offered)


def missing_at_receiver(direction: Direction) -> int:
    """How many of the packets that all flows send to the receiver's tap it did not count; 0 if that is few beside ours."""
    if direction.receiver.outside or not direction.arrived:
        return 0
    missing = -direction.receiver.outside_flows("sent")
    return missing if missing >= max(SOME, LOSS * packets_in(direction.arrived)) else 0


def shortfall(direction: Direction) -> Text:
    """That number as the reason for a loss."""
    return phrase("drop.counted", n=missing_at_receiver(direction), total=direction.receiver.in_flows("sent"))


def delivery(direction: Direction, answered: bool) -> Step:
    """Whether the packets that flows send to the receiver's tap get through it. The tap also counts other traffic."""
    site = direction.receiver
    if site.port is None:
        return NOTHING
    ours = packets_in(site.to_tap(direction.arrived))
    counted, packets = _by_counter(direction, ours, answered)
    filtered = receiver_filter(direction, missing=not answered) if ours or direction.is_local else NOTHING
    doubts = counted.doubts + filtered.doubts
    loss = filtered.loss or counted.loss
    if (counted.loss or not answered) and _exceeds_tap(direction):
        loss = Loss(Place.TAP_MTU, mtu=site.mtu_of(site.interface))
    if loss is None:
        return Step(doubts=doubts)
    return through(direction, site, loss, packets)._replace(doubts=doubts)


def _by_counter(direction: Direction, ours: int, answered: bool) -> tuple[Step, int | None]:
    """What the counter of the receiver's tap says about our packets, and how many of them can have passed it."""
    site, lost = direction.receiver, Step(loss=Loss(Place.TAP_DROPS))
    if site.counters is None:
        return NOTHING, None
    # Some network cards update their counters only every two seconds.
    expected = ours * (0.5 if site.outside else 1 - LOSS)
    if site.counters["sent"] <= min(ours - SOME, expected):
        return lost, site.counters["sent"]
    missing = missing_at_receiver(direction)
    if not missing:
        return NOTHING, site.counters["sent"]
    # A busy tap only shows that some packets are missing. They are ours if the answers are missing too, or the number fits.
    if direction.way == "there":
        step = NOTHING if answered else lost
    else:
        step = lost if missing <= ours + SOME else _may_drop(site, shortfall(direction))
    return step, max(0, ours - missing)


def _exceeds_tap(direction: Direction) -> bool:
    mtu = direction.receiver.mtu_of(direction.receiver.interface)
    # With segmentation offload, TCP packets may exceed the MTU.
    largest = largest_in(flow for flow in direction.sent if flow["protocol"] not in (None, TCP))
    return mtu > 0 and largest > mtu + _ETHERNET
