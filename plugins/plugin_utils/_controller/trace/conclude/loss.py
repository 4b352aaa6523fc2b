# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a loss into a verdict: its sentences, fix, hosts and checks. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..endpoints.attachment import Site
from ..localize import uplinks
from ..localize.drop_reason import MTU_CHECKS, MUTE, Loss, Place
from ..localize.trace import BGP, FLOWS, Hops, Walk, all_seen, unchecked_among
from ..observe.flows import SMALL, forwarding, largest_in
from ..observe.measurements import Dependency, Direction
from ..observe.tools import can_probe
from ..phrases import Text, phrase
from .result import Verdict

# Places on the way back whose own sentence makes clear that the forward path works, or that do not prove a broken return path.
_NOT_ONLY_THE_WAY_BACK = (Place.NEVER_CAME, Place.AT_UPLINK, Place.HIDDEN, Place.LOSSY, Place.REPLIES_IGNORED, Place.NO_REPLY)


@dataclass(frozen=True)
class _Fault:
    walk: Walk  # the direction in which packets end
    loss: Loss
    hops: Hops  # of both directions

    @property
    def place(self) -> Place:
        return self.loss.place

    @property
    def direction(self) -> Direction:
        return self.walk.direction

    @property
    def sites(self) -> tuple[Site, Site]:
        """The site that the wording calls a, and the other one."""
        sender, receiver = self.direction.sender, self.direction.receiver
        return (receiver, sender) if self.loss.at_receiver else (sender, receiver)

    @property
    def dependency(self) -> Dependency | None:
        simulation = self.loss.simulation
        return self.direction.hosts_behind(simulation.decision) if simulation else None

    @property
    def why_unchecked(self) -> Text:
        """The reason of the first hop that could not be checked."""
        return next((hop.why for hop in unchecked_among(self.hops)), "")


def broken(walk: Walk, loss: Loss, hops: Hops | None = None, reached: bool = False) -> Verdict:
    """The verdict for packets that end at a place.

    hops     of both directions, if they are more than those of the walk
    reached  the forward path works, even if not all of its hops were seen
    """
    direction = walk.direction
    loss = replace(loss, place=uplinks.refined(loss, direction.receiver))
    fault = _Fault(walk, loss, hops or walk.hops)
    values = _values(fault)
    sentences = (phrase(f"trace_answer.{loss.place.key}", **values), *_comparison(fault), *_hints(fault), *walk.doubts)
    return Verdict(
        outcome="broken",
        answer=(*_lead(fault, reached), *sentences),
        hops=fault.hops,
        hosts=_hosts(fault),
        place=loss.place,
        fault=sentences,
        fix=loss.fix or phrase(f"trace_fix.{_fix_key(fault)}", **values),
        checks=_checks(fault),
        simulation=loss.simulation,
    )


def _values(fault: _Fault) -> dict[str, object]:
    """The values that the sentence and the fix of any place may use."""
    (a, b), loss = fault.sites, fault.loss
    no_reason = phrase("drop.unknown") if fault.place is Place.DROPPED else ""
    return {
        "a": a.name,
        "b": b.name,
        "x": a.where,
        "y": b.where,
        "tap": a.interface,
        "other_tap": b.interface,
        "port": a.end["port"],
        "other_port": b.end["port"],
        "last": fault.hops[-1].host,
        "seconds": round(a.seconds),
        "reason": loss.reason or no_reason,
        "address": loss.address,
        "peers": ", ".join(loss.peers) or phrase("hop.nowhere"),
        "mtu": str(loss.mtu),
        "percent": str(loss.percent),
        "total": loss.sample,
        "replies": phrase("trace_answer.replies", n=loss.answered, total=loss.sample),
        "option": _option(fault),
        "why": fault.why_unchecked,
    }


def _option(fault: _Fault) -> str:
    """The opt-in tool that would tell more, if there is one."""
    direction = fault.direction
    if fault.place in MUTE and can_probe(direction.sender.end, direction.receiver.end, direction.service):
        return "-e midonet_probe=true"
    if fault.place is Place.HIDDEN and not direction.context.captured:
        return "-e midonet_capture=true"
    return ""


def _fix_key(fault: _Fault) -> str:
    direction, simulation = fault.direction, fault.loss.simulation
    if fault.place is Place.DROPPED and simulation and simulation.reaches:
        return "drops_anyway"
    if fault.place is Place.LOST_BETWEEN and fault.loss.large:
        return "maybe_too_large"
    if fault.place is Place.HIDDEN and direction.sender.outside and fault.why_unchecked == phrase("unseen.no_flow"):
        return "hidden_outside"
    if (fault.place, direction.way) == (Place.NEVER_CAME, "back"):
        return "no_way_in"
    return fault.place.key


def _hosts(fault: _Fault) -> tuple[str, ...]:
    a, b = fault.sites
    if fault.place.is_between_hosts:
        return tuple(dict.fromkeys([a.where, b.where]))
    if fault.dependency:
        return fault.dependency.hosts
    if fault.place is Place.WRONG_MAC:
        return (a.where,)
    # Routes are learnt on the gateway, wherever packets end for want of them.
    if fault.place in (Place.REFUSED, Place.NO_PREFIXES):
        return (b.where,)
    return (fault.hops[-1].host,)


def _lead(fault: _Fault, reached: bool) -> Iterator[Text]:
    """Sentences that say how far packets get before the fault."""
    direction = fault.direction
    sender, receiver = direction.sender, direction.receiver
    forward = [hop for hop in fault.hops if hop.way == "there"]
    forward_works = reached or (bool(forward) and all_seen(forward))
    if direction.way == "back" and forward_works:
        yield phrase("trace_answer.leaves" if sender.outside else "trace_answer.reaches", a=receiver.name, b=sender.name)
        if fault.place not in _NOT_ONLY_THE_WAY_BACK:
            yield phrase("trace_answer.way_back")
    if fault.loss.at_receiver and not direction.is_local and fault.walk.was_seen(receiver, FLOWS):
        yield phrase("trace_answer.reaches", a=sender.name, b=receiver.where)


def _comparison(fault: _Fault) -> Iterator[Text]:
    """A sentence about whether the agent that drops the packets does what the virtual topology says."""
    simulation, direction = fault.loss.simulation, fault.direction
    if simulation is None or fault.place is not Place.DROPPED:
        return
    if simulation.reaches:
        yield phrase("trace_answer.drops_anyway", traffic=str(simulation.traffic.simulated))
    elif forwarding(direction.entering) != direction.entering:
        yield phrase("trace_answer.drop_flow_agrees")
    else:
        yield phrase("trace_answer.topology_agrees")


def _hints(fault: _Fault) -> Iterator[Text]:
    """Sentences about what else on the two hosts points to a reason."""
    direction, place = fault.direction, fault.place
    sender, receiver = direction.sender, direction.receiver
    more_is_known = sender.tested_mtu or fault.walk.doubts
    if place in (Place.LOST_BETWEEN, Place.LOSSY) and fault.loss.large and not more_is_known:
        yield phrase("trace_answer.large")
    if place in (Place.NEVER_LEFT, Place.NEVER_CAME) and direction.service.protocol and direction.way == "there":
        yield phrase("trace_answer.only_service", traffic=str(direction.service))
    if place in (Place.LOST_BETWEEN, Place.NOT_SENT):
        yield from _underlay_hints(sender, receiver)
    if place in (Place.LOST_BETWEEN, Place.NOT_DELIVERED) and receiver.drops_by_reverse_path:
        yield phrase("trace_answer.rp_filter", x=sender.where, y=receiver.where)
    if place in (Place.DROPPED, Place.STUCK):
        yield from _nat_hints(fault)


def _underlay_hints(sender: Site, receiver: Site) -> Iterator[Text]:
    if address := sender.static_neighbour(receiver):
        yield phrase("trace_answer.static_arp", x=sender.where, address=address)
    out, home = sender.route_to(receiver), receiver.route_to(sender)
    if out is None or home is None:
        return
    if home["gateway"] and not out["gateway"]:
        yield phrase("trace_answer.on_link", x=sender.where, y=receiver.where, network=out["destination"], link=out["link"])


def _nat_hints(fault: _Fault) -> Iterator[Text]:
    """Replies to source NAT that enter by another gateway than the requests left by need the state of that one."""
    gateway, vm = fault.direction.sender, fault.direction.receiver
    forward_hosts = [hop.host for hop in fault.hops if hop.way == "there"]
    replies_to_nat = fault.direction.way == "back" and gateway.outside and not vm.end["floating"]
    if replies_to_nat and forward_hosts and forward_hosts[-1] != gateway.where:
        yield phrase("trace_answer.nat_state", x=gateway.where, y=forward_hosts[-1])


def _checks(fault: _Fault) -> tuple[str, ...]:
    """Prefixes of the checks whose failures can explain the place. An exact fix means that the reason is known already."""
    place = fault.place
    if fault.dependency:
        return fault.dependency.checks
    checks = [] if fault.loss.fix else _checks_of_place(fault)
    if place is Place.TAP_DROPS and not fault.loss.reason:
        checks.append("agent.process")
    if place.is_between_hosts and not _loses_small_packets(fault):
        checks += MTU_CHECKS
    return tuple(checks)


def _checks_of_place(fault: _Fault) -> list[str]:
    ruled_out = set()
    if any(hop.evidence == BGP and hop.seen for hop in fault.hops):
        ruled_out.add("bgp.")
    # Beside a capture or the packets' size, the tunnel checks only repeat the loss, with a less exact fix.
    if fault.direction.lost or fault.loss.large:
        ruled_out.add("overlay.tunnel")
    checks = [check for check in fault.place.checks if check not in ruled_out]
    if "overlay.tunnel" in fault.place.checks:
        checks.append("overlay.tunnel.udp_port")
    return checks


def _loses_small_packets(fault: _Fault) -> bool:
    """Whether all packets are lost although they are too small for any MTU to matter."""
    direction = fault.direction
    largest = max((packet.size for packet in direction.lost), default=largest_in(direction.sent))
    return fault.place in (Place.LOST_BETWEEN, Place.NOT_SENT) and 0 < largest < SMALL / 2
