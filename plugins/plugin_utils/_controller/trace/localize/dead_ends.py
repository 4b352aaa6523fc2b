# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict for packets that stop at a hop, and for those that get there and back. PRIVATE to the collection."""

from __future__ import annotations

from dataclasses import replace

from ..conclude.loss import broken
from ..conclude.result import Verdict, unknown
from ..observe.flows import FEW, LOSS, bytes_in, narrow_service, packets_in, unshared
from ..observe.measurements import Direction
from ..phrases import Text, phrase
from .drop_reason import MTU_CHECKS, MUTE, TUNNEL_CHECKS, Loss, Place
from .trace import LINKS, Hops, Walk, all_seen, unchecked_among
from .tunnels import without_shared_flows

# These follow from missing packets alone, so every earlier hop must have been seen.
_CONCLUDED = (Place.SILENT, Place.LOST_BETWEEN, Place.NEVER_CAME, Place.AT_UPLINK)


def stopped(walk: Walk, loss: Loss) -> Verdict:
    """The verdict when no packets get beyond a hop of the forward path."""
    if loss.place is Place.DETOUR:
        return _detour(walk.direction, loss, walk.hops)
    if loss.place in MUTE and walk.direction.context.probed:
        # The sender need not answer anything to reach the receiver.
        return _no_reply_to_probes(walk, walk.hops)
    if loss.place in _CONCLUDED and _is_blind(walk, walk.hops):
        return broken(walk, replace(loss, place=Place.HIDDEN))
    return broken(walk, loss)


def stopped_back(there: Walk, back: Walk, loss: Loss) -> Verdict:
    """The verdict when no packets get beyond a hop of the return path."""
    hops = there.hops + back.hops
    if loss.place is Place.DETOUR:
        return _detour(back.direction, loss, hops)
    if loss.place in MUTE:
        return _mute_receiver(there, back)
    if loss.place in _CONCLUDED and (verdict := _hidden(there, back, loss, arrived=bool(there.direction.arrived))):
        return verdict
    verdict = broken(back, loss, hops)
    return verdict.as_one_way() if loss.place is Place.NEVER_CAME and _may_be_one_way(there.direction) else verdict


def _detour(direction: Direction, loss: Loss, hops: Hops) -> Verdict:
    sender, receiver = direction.sender, direction.receiver
    return unknown(phrase("trace_answer.detour", a=sender.name, b=receiver.name, x=sender.where, gateway=loss.peers[0]), hops)


def _no_reply_to_probes(walk: Walk, hops: Hops) -> Verdict:
    return unknown((phrase("trace_answer.maybe_no_reply", a=walk.direction.sender.name), *walk.doubts), hops)


def _is_blind(walk: Walk, hops: Hops) -> bool:
    """Whether packets may have ended at one of the hops that could not be checked."""
    evidence = {hop.evidence for hop in unchecked_among(hops)}
    # Once flows show packets entering the tunnel, the state of the taps no longer matters.
    if walk.place is Place.LOST_BETWEEN and walk.direction.sent:
        evidence.discard(LINKS)
    return bool(evidence)


def _hidden(there: Walk, back: Walk, loss: Loss, arrived: bool) -> Verdict | None:
    """The verdict if hops that could not be checked leave open where the replies end. `arrived`: the requests seem to."""
    forward, hops = there.direction, there.hops + back.hops
    # Earlier hops don't matter once the receiver's host has seen the packets go to the tap.
    reached = forward.pings_arrive or (bool(unshared(forward.arrived)) and forward.is_delivered)
    if not _is_blind(back, back.hops if reached else hops):
        return None
    is_only_the_way_back = reached or arrived or all_seen(there.hops)
    return broken(back, replace(loss, place=Place.HIDDEN if is_only_the_way_back else Place.NO_REPLIES), hops, reached)


def _mute_receiver(there: Walk, back: Walk) -> Verdict:
    """The verdict when the receiver sends nothing back."""
    if there.direction.context.probed:
        hops = there.hops + back.hops
        if back.direction.sender.outside_flows("sent") >= FEW:
            return broken(back, Loss(Place.NO_REPLY), hops)
        return _no_reply_to_probes(back, hops)
    there = without_shared_flows(there)
    return _hidden(there, back, Loss(Place.HIDDEN), arrived=False) or _no_answer(there, there.hops + back.hops)


def _no_answer(there: Walk, hops: Hops) -> Verdict:
    direction = there.direction
    sender, receiver = direction.sender, direction.receiver
    sent, arrived = packets_in(direction.sent), packets_in(direction.arrived)
    bytes_are_missing = bytes_in(direction.arrived) / receiver.seconds < (1 - LOSS) * bytes_in(direction.sent) / sender.seconds
    if sent - arrived >= FEW and bytes_are_missing:
        there = there.doubting(phrase("trace_answer.maybe_lossy", x=sender.where, y=receiver.where, n=arrived, total=sent))
    # The VM is blamed only if its tap proves that the packets went in and that no answers came out.
    is_proven = direction.is_delivered and receiver.outside_flows("received") <= arrived / 2
    verdict = broken(there, Loss(Place.NO_ANSWER if is_proven else Place.NO_ANSWER_SEEN), hops)
    return verdict.as_one_way() if _may_be_one_way(direction) else verdict


def _may_be_one_way(direction: Direction) -> bool:
    return {flow["protocol"] is not None and narrow_service(direction.service, flow).may_be_one_way for flow in direction.sent} == {True}


def works(there: Walk, back: Walk, doubts: list[Text], extent: str) -> Verdict:
    """The verdict when no hop missed the packets. `extent` names the entry of trace_answer that says where the evidence ends."""
    sender, receiver = there.direction.sender, there.direction.receiver
    hops = there.hops + back.hops
    without_agent = [site for site in (sender, receiver) if site.has_no_agent]
    if without_agent:
        doubts = [*doubts, phrase("trace_answer.old_flows", x=without_agent[0].where)]
    if unchecked_among(hops):
        return _partly_checked(there.direction, hops, doubts)
    last = back.direction.receiver
    values = {"a": sender.name, "b": receiver.name, "tap": last.interface, "x": last.where}
    if doubts:
        return unknown((phrase("trace_answer.some_work", **values), *doubts), hops)
    return Verdict(
        outcome="works",
        answer=phrase("trace_answer.works_inside" if sender.outside else f"trace_answer.{extent}", **values),
        hops=hops,
        hosts=tuple(dict.fromkeys(hop.host for hop in hops)),
        # If the tunnel works and no ping between the hosts does, the network only filters pings.
        checks=tuple(check for check in TUNNEL_CHECKS + MTU_CHECKS if check != "underlay.ping.peer"),
    )


def _partly_checked(direction: Direction, hops: Hops, doubts: list[Text]) -> Verdict:
    sender, receiver = direction.sender, direction.receiver
    blind = unchecked_among(hops)
    verdict = unknown((phrase("trace_answer.unknown", n=len(blind), total=len(hops), why=blind[0].why), *doubts), hops)
    tunnel_is_unseen = not direction.is_local and None in (sender.flows, receiver.flows)
    return replace(verdict, hosts=(sender.where, receiver.where), checks=("underlay.firewall",)) if tunnel_is_unseen else verdict
