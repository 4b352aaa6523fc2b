# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the receiver does with the captured packets that were delivered to it. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ..conclude.loss import broken
from ..conclude.result import Verdict
from ..endpoints.attachment import Site
from ..observe.capture import RST, Packet, Sighting
from ..observe.flows import SOME
from ..observe.measurements import Direction
from ..observe.packet_traces import DELIVERED, Trail, along, delivered, is_between, on_tap, packets_of, tap_capture, walk_of
from ..phrases import phrase
from . import taps
from .capture_losses import LEAST, LEAST_SHARE, Sample, first_icmp_error
from .capture_silence import nothing_sent_back
from .drop_reason import Loss, Place
from .trace import Step, Walk

_SILENCES = (Place.NO_ANSWER_TO_ARP, Place.WRONG_ADDRESS)  # places that explain why a VM sends no answer


class _Exchange(NamedTuple):
    """A delivered packet that asks for an answer, and the one that it got."""

    trail: Trail
    reply: Packet | None

    @property
    def is_reset(self) -> bool:
        return self.reply is not None and bool(self.reply.flags & RST)

    def is_accepted(self, resets_count: bool) -> bool:
        """`resets_count`: a reset is a refusal even in an established connection."""
        if self.reply is None or self.reply.is_error:
            return False
        return not (self.is_reset and (resets_count or self.trail.packet.opens))


def unanswered(there: Sequence[Trail], backward: Sequence[Direction]) -> Iterator[Verdict]:
    """The verdict if the receiver ignores or refuses packets that were delivered to it."""
    accepted, failed = _accepted_and_failed(_exchanges(there, backward))
    if not failed:
        return
    trails = [exchange.trail for exchange in failed]
    sample = Sample(trails[0].direction, packets_of(trails), packets_of(exchange.trail for exchange in accepted))
    if sample.share() < LEAST_SHARE:
        return
    walk = replace(walk_of(delivered(along(there, sample.direction))), direction=sample.narrowed)
    refusals = [exchange.reply for exchange in failed if exchange.reply]
    verdict = _refused(walk, sample, refusals) if refusals else _ignored(walk, sample, backward)
    is_silence = verdict.place in (Place.NO_ANSWER, Place.NEVER_CAME)
    if is_silence and all(trail.service.may_be_one_way for trail in trails):
        yield verdict.as_one_way()
    else:
        yield sample.qualify(verdict)


def _accepted_and_failed(exchanges: Sequence[_Exchange]) -> tuple[list[_Exchange], list[_Exchange]]:
    # Some applications end their connections with a reset, so resets only count if most data gets one.
    resets = [exchange.is_reset for exchange in exchanges if exchange.trail.packet.data]
    resets_count = 2 * sum(resets) > len(resets)
    accepted: list[_Exchange] = []
    failed: list[_Exchange] = []
    for exchange in exchanges:
        (accepted if exchange.is_accepted(resets_count) else failed).append(exchange)
    # Beside other traffic that works, UDP need not have an answer.
    if accepted and not any(exchange.reply for exchange in failed):
        failed = [exchange for exchange in failed if not exchange.trail.service.may_be_one_way]
    return accepted, failed


def _exchanges(trails: Sequence[Trail], backward: Sequence[Direction]) -> list[_Exchange]:
    """The requests of which it is known whether they were answered."""
    by_receiver: dict[Site, list[Trail]] = {}
    for trail in _requests(trails):
        by_receiver.setdefault(trail.direction.receiver, []).append(trail)
    exchanges = []
    for site, requests in by_receiver.items():
        # The outside may answer through any uplink.
        by_uplink = [_replies(direction, packets_of(requests, DELIVERED), site.window) for direction in backward]
        for trail, *sightings in zip(requests, *by_uplink, strict=True):
            if any(sightings) or None not in sightings:
                exchanges.append(_Exchange(trail, next(filter(None, sightings), None)))
    return exchanges


def _requests(trails: Sequence[Trail]) -> Iterator[Trail]:
    """Nobody answers a packet that lacks a fragment, or acknowledges data that follows a gap."""
    lost = packets_of(trail for trail in trails if trail.missed)
    incomplete = {packet.ident for packet in lost if packet.later_fragment}
    stalled = {packet.ports for packet in lost if packet.data}
    for trail in delivered(trails):
        packet = trail.packet
        follows_gap = packet.data and packet.ports in stalled
        if packet.asks and packet.ident not in incomplete and not follows_gap:
            yield trail


def _replies(backward: Direction, requests: Sequence[Packet], window: Sequence[float]) -> Sequence[Sighting]:
    capture = tap_capture(backward, backward.sender)
    return capture.answers(requests, window) if capture else [None] * len(requests)


def _refused(walk: Walk, sample: Sample, refusals: Sequence[Packet]) -> Verdict:
    """The verdict for packets that got resets or ICMP errors."""
    error = first_icmp_error(refusals)
    walk = walk.doubting(*error, *sample.extent)
    if not error:
        return broken(walk, Loss(Place.REFUSED))
    return broken(walk, Loss(Place.BOUNCED if walk.direction.receiver.outside else Place.REJECTED))


def _ignored(walk: Walk, sample: Sample, backward: Sequence[Direction]) -> Verdict:
    """The verdict for packets that got nothing back."""
    direction = walk.direction
    outside = direction.receiver.outside
    if direction.wrong_mac:
        return broken(walk, Loss(Place.WRONG_MAC, address=direction.wrong_mac))
    step = device_drops(direction, len(sample.failed))
    if step.loss:
        return broken(walk.then(step), step.loss)
    if sample.only_openings_fail and not outside:
        return broken(walk, Loss(Place.NO_NEW_CONNECTIONS))
    silence = None if sample.alike else nothing_sent_back(walk, backward, direction.service)
    if silence and (outside or silence.place in _SILENCES):
        return silence
    if sample.only_large_fail:
        walk = walk.doubting(*sample.extent)
    in_the_vm = Place.FEW_ANSWERS if sample.alike else Place.NO_ANSWER
    return broken(walk, Loss(Place.LOST_OUTSIDE if outside else in_the_vm, sample=sample.size, answered=len(sample.alike)))


def device_drops(direction: Direction, packets: int) -> Step:
    """Whether the receiver's tap dropped this many packets after tcpdump saw them, as it does when the VM is not reading."""
    counters = direction.receiver.counters
    if counters is None or counters["dropped_out"] < max(LEAST, packets / 2):
        return Step()
    if counters["sent"] >= _seen_leaving(direction) - SOME:
        return Step()
    reason = phrase("drop.counted", n=counters["dropped_out"], total=counters["dropped_out"] + counters["sent"])
    return taps.through(direction, direction.receiver, Loss(Place.TAP_DROPS, reason=reason))


def _seen_leaving(direction: Direction) -> int:
    """What the receiver's tap would have counted as sent, at least, had it dropped nothing."""
    site = direction.receiver
    start, end = site.window
    captured = sum(start <= packet.time <= end and is_between(direction, packet) for packet in on_tap(direction, site).packets)
    return max(captured, site.in_flows("sent"))
