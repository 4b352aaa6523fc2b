# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the place where captured packets are lost, and why. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from ...network.packet import TCP
from ...network.service import Service
from ..conclude.loss import broken
from ..conclude.result import Verdict
from ..observe.capture import Capture, Packet, Sighting, found
from ..observe.flows import LOSS, SMALL, any_shared, packets_in
from ..observe.measurements import Direction
from ..observe.packet_traces import (
    CAME,
    DELIVERED,
    LEFT,
    SENT,
    Trail,
    along,
    main_service,
    on_tap,
    packets_of,
    service_of,
    tunnel_capture,
    walk_of,
)
from ..phrases import Text, phrase
from . import agent_drops, taps, tunnels
from .dead_ends import stopped
from .drop_reason import TAPS, Loss, Place
from .hops import walk_flows
from .trace import CAPTURE, Hops, Step, Walk

# A loss counts from two packets and 2% of their service.
LEAST, LEAST_SHARE = 2, 0.02
_FRAME = 14  # bytes of an Ethernet header

# Places that flows can name, by the part of the path that they lie in.
_AT_SENDER = (*TAPS, Place.TAP_FILTER, Place.WRONG_MAC, Place.DROPPED, Place.WRONG_HOST, Place.DETOUR)
_AT_RECEIVER = (*TAPS, Place.WRONG_MAC, Place.DROPPED_THERE, Place.WRONG_PORT, Place.NO_AGENT_THERE)
_IN_TUNNEL = (Place.LOST_BETWEEN, Place.TOO_LARGE, Place.NO_AGENT_THERE)

# ICMP errors by type and code, as named in icmp_error of en.yml (RFC 792, RFC 1812).
_ERRORS = {0x300: "network", 0x301: "host", 0x303: "port", 0x304: "size", 0x309: "banned", 0x30A: "banned", 0x30D: "banned", 0xB00: "ttl"}


@dataclass(frozen=True)
class Sample:
    """Captured packets of one direction that failed at some point, and those that got past it."""

    direction: Direction
    failed: Sequence[Packet]
    passed: Sequence[Packet]

    def share(self, least: int = LEAST) -> float:
        """The highest share of failures among the packets of one service, new connections apart; 0 if none has `least` of them."""
        failed, passed = self._by_kind(self.failed), self._by_kind(self.passed)
        return max((count / (count + passed[kind]) for kind, count in failed.items() if count >= least), default=0)

    def _by_kind(self, packets: Sequence[Packet]) -> Counter[tuple[Service, bool]]:
        return Counter((service_of(packet, self.direction), packet.opens) for packet in packets)

    @cached_property
    def alike(self) -> list[Packet]:
        """The packets that passed, of the services that have failures."""
        services = {service_of(packet, self.direction) for packet in self.failed}
        return [packet for packet in self.passed if service_of(packet, self.direction) in services]

    @property
    def size(self) -> int:
        return len(self.failed) + len(self.alike)

    @cached_property
    def narrowed(self) -> Direction:
        """The direction of the failed packets alone."""
        return replace(self.direction, lost=tuple(self.failed), service=main_service(self.failed, self.direction))

    @property
    def _smallest_failed(self) -> int:
        return min(packet.wire_size for packet in self.failed)

    @property
    def _largest_alike(self) -> int:
        return max(packet.wire_size for packet in self.alike)

    @property
    def only_large_fail(self) -> bool:
        return bool(self.alike) and self._smallest_failed > max(SMALL // 2, self._largest_alike)

    @property
    def only_openings_fail(self) -> bool:
        return {packet.opens for packet in self.failed} == {True} and {packet.opens for packet in self.alike} == {False}

    @property
    def extent(self) -> tuple[Text, ...]:
        """Which of the packets are affected, if not all are."""
        if self.only_large_fail:
            return (phrase("trace_answer.sizes", lost=str(self._smallest_failed), passed=str(self._largest_alike)),)
        if self.only_openings_fail:
            return (phrase("trace_answer.only_openings"),)
        return (phrase("trace_answer.share", n=len(self.failed), total=self.size),) if self.alike else ()

    def qualify(self, verdict: Verdict) -> Verdict:
        """Say so if only other services than that of the failed packets get through."""
        return verdict.only_for(self.narrowed.service) if self.passed and not self.alike else verdict


@dataclass(frozen=True)
class _Stretch:
    """Two points between which packets are lost."""

    last: int
    missed: int
    sample: Sample
    split: bool  # all of the tunnel packets are fragmented

    @property
    def points(self) -> tuple[int, int]:
        return self.last, self.missed

    @property
    def direction(self) -> Direction:
        return self.sample.narrowed


def losses_of(trails: Sequence[Trail], before: Hops = ()) -> Iterator[Verdict]:
    """A verdict for each stretch that loses packets, in the order of the path. `before`: the hops of the forward path."""
    by_stretch: dict[tuple[int, int, Direction], list[Trail]] = {}
    for trail in trails:
        if trail.missed:
            by_stretch.setdefault((trail.last, trail.missed, trail.direction), []).append(trail)
    for (last, missed, direction), lost in sorted(by_stretch.items(), key=lambda entry: entry[0][:2]):
        same_way = along(trails, direction)
        sample = Sample(direction, packets_of(lost), packets_of(trail for trail in same_way if trail.last >= missed))
        if sample.share() >= LEAST_SHARE:
            stretch = _Stretch(last, missed, sample, split=all(packet.split for packet in packets_of(lost, last)))
            hops = walk_of(same_way if sample.alike else lost, last, missed).hops
            yield _verdict(stretch, Walk(stretch.direction, hops), before)


def _verdict(stretch: _Stretch, captured: Walk, before: Hops) -> Verdict:
    direction = stretch.direction
    walk, loss = _located(stretch, captured)
    answers = on_tap(direction, direction.sender).answers(direction.lost, direction.sender.window)
    walk = walk.doubting(*first_icmp_error(answers))
    if loss.place is Place.DETOUR:
        return stopped(walk, loss)
    return stretch.sample.qualify(broken(walk, loss, before + walk.hops))


def _located(stretch: _Stretch, walk: Walk) -> tuple[Walk, Loss]:
    """The walk to the place where the packets end, and the loss there."""
    by_flows = walk_flows(stretch.direction)
    if by_flows.loss and by_flows.place in set(_provable_by_flows(stretch)):
        return by_flows, by_flows.loss
    if stretch.last == SENT:
        walk = _at_sender(walk, stretch)
    if stretch.missed == DELIVERED and not walk.loss:
        walk = _at_receiver(walk, stretch)
    loss = walk.loss or _unexplained(stretch, by_flows)
    # The sentence of a lossy tunnel has the share already.
    return walk if loss.place is Place.LOSSY else walk.doubting(*stretch.sample.extent), loss


def _provable_by_flows(stretch: _Stretch) -> Iterator[Place]:
    """The places within a stretch that flows can name more exactly than the captures."""
    if stretch.last == SENT:
        yield from _AT_SENDER
    if stretch.missed == DELIVERED:
        yield from _AT_RECEIVER
    spans_the_tunnel = stretch.last < CAME <= stretch.missed and stretch.points != (LEFT, CAME)
    if spans_the_tunnel and stretch.direction.sent and not stretch.direction.is_local:
        yield from _IN_TUNNEL


def _unexplained(stretch: _Stretch, by_flows: Walk) -> Loss:
    """The loss by the two points alone, when nothing on the hosts gives a reason."""
    direction = stretch.direction
    if stretch.points == (LEFT, CAME):
        return _in_tunnel(stretch.sample)
    if direction.is_local:
        return Loss(Place.TAP_DROPS if direction.sent and not stretch.sample.alike else Place.STUCK)
    if stretch.points == (SENT, LEFT):
        return Loss(Place.NOT_SENT if direction.sent and not direction.pings_arrive else Place.STUCK)
    if stretch.points == (CAME, DELIVERED):
        return Loss(Place.TAP_DROPS if _flows_deliver(by_flows) else Place.NOT_DELIVERED)
    return Loss(Place.HIDDEN)


def _in_tunnel(sample: Sample) -> Loss:
    direction = sample.direction
    large = min(packet.size for packet in sample.failed) > SMALL
    if sample.only_large_fail or (large and direction.sender.passes_small_only(direction.receiver)):
        return Loss(Place.TOO_LARGE, large=large)
    if sample.alike:
        return Loss(Place.LOSSY, large=large, percent=round(100 * len(sample.failed) / sample.size), sample=sample.size)
    return Loss(Place.LOST_BETWEEN, large=large)


def _flows_deliver(by_flows: Walk) -> bool:
    """Whether the flows have taken the packets out of the tunnel and sent them to the tap."""
    direction = by_flows.direction
    if by_flows.loss or any_shared(direction.arrived):
        return False
    return packets_in(direction.arrived) >= (1 - LOSS) * packets_in(direction.sent) > 0


def _at_sender(walk: Walk, stretch: _Stretch) -> Walk:
    """The walk with what keeps the packets from leaving the sender's host, if something is known to."""
    direction, some_pass = stretch.direction, bool(stretch.sample.alike)
    filtered = taps.sender_filter(direction, missing=not some_pass)
    if filtered.loss:
        return walk.back_to(-1).then(filtered)
    walk = walk.then(filtered)
    if direction.wrong_mac:
        return walk.ending(Loss(Place.WRONG_MAC, address=direction.wrong_mac))
    peers = _peers_on_the_wire(direction)
    if peers and direction.receiver.tunnel_addresses:
        return walk.back_to(-1).then(tunnels.towards(direction, peers, CAPTURE))
    return walk.then(taps.broken_receiver(direction) or Step(loss=_in_senders_host(direction, some_pass)))


def _peers_on_the_wire(direction: Direction) -> set[str]:
    """The tunnel addresses that the sender's host sent the lost packets to."""
    sender = direction.sender
    wire = tunnel_capture(direction, sender) or Capture()
    copies = found(wire.copies(direction.lost, sender.window))
    return {packet.tunnel_to for packet in copies if packet.tunnel_from in sender.tunnel_addresses}


def _in_senders_host(direction: Direction, some_pass: bool) -> Loss | None:
    # With segmentation offload, TCP packets may exceed the MTU.
    smallest = min(0 if packet.protocol == TCP else packet.size for packet in direction.lost)
    if not direction.is_local and (too_large := tunnels.exceeding_own_link(direction, smallest + _FRAME)):
        return too_large
    if direction.sent and not some_pass:
        return None
    if direction.sender.has_no_agent:
        return Loss(Place.NO_AGENT)
    dropped = agent_drops.why_dropped(direction)
    return dropped if dropped.reason else None


def _at_receiver(walk: Walk, stretch: _Stretch) -> Walk:
    """The walk with what keeps packets that have reached the receiver's host from its tap, if something is known to."""
    direction = stretch.direction
    receiver = direction.receiver
    state = taps.receiver_tap(direction)
    if state.loss:
        return walk.back_to(-1).then(state)
    mtu = receiver.mtu_of(receiver.interface)
    if 0 < mtu < min(packet.wire_size for packet in direction.lost):
        return walk.ending(Loss(Place.TAP_MTU, mtu=mtu))
    # The capture's own hop stands for the tap.
    walk = walk.then(taps.receiver_filter(direction, missing=not stretch.sample.alike)._replace(hops=()))
    if walk.loss:
        return walk
    if direction.wrong_mac:
        return walk.ending(Loss(Place.WRONG_MAC, address=direction.wrong_mac))
    if stretch.split:
        return walk.ending(Loss(Place.NOT_REASSEMBLED))
    return walk.ending(Loss(Place.NO_AGENT_THERE)) if receiver.has_no_agent else walk


def first_icmp_error(answers: Iterable[Sighting]) -> tuple[Text, ...]:
    """A sentence about the first ICMP error among the answers, if there is one."""
    for answer in found(answers):
        if answer.is_error:
            error = phrase(f"icmp_error.{_ERRORS.get(answer.words[0], 'other')}", mtu=str(answer.words[3]))
            return (phrase("trace_answer.icmp_error", sender=answer.source, error=error),)
    return ()
