# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the place where captured packets are lost, and why. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from ..texts import t
from .answer import TAPS, Path, broken, of_service, stopped
from .ends import TCP
from .packets import Capture, Packet
from .trails import CAME, DELIVERED, LEFT, SENT, Trail, capture_at, main_service, service_of, walk_of
from .walk import CAPTURE, DETOUR, FLOWS, LOSS, SMALL, Hop, Walk, packets_in

# A loss counts from two packets and 2% of their service.
LEAST, LEAST_SHARE = 2, 0.02
_FRAME = 14  # bytes of an Ethernet header

# Places that flows can name, by the part of the path that they lie in.
_AT_SENDER = (*TAPS, "tap_filter", "wrong_mac", "dropped", "wrong_host", DETOUR)
_AT_RECEIVER = (*TAPS, "wrong_mac", "dropped_there", "wrong_port", "no_agent_there")
_IN_TUNNEL = ("lost_between", "too_large", "no_agent_there")

# ICMP errors by type and code, as named in icmp_error of en.yml (RFC 792, RFC 1812).
_ERRORS = {0x300: "network", 0x301: "host", 0x303: "port", 0x304: "size", 0x309: "banned", 0x30A: "banned", 0x30D: "banned", 0xB00: "ttl"}


def losses_of(trails: Sequence[Trail], before: list[Hop] | None) -> Iterator[Path]:
    """An answer for each stretch that loses packets, in the order of the path. `before`: the hops of the forward path."""
    stretches = dict.fromkeys((one.last, one.missed, one.walk) for one in trails if one.missed)
    for last, missed, route in sorted(stretches, key=lambda one: one[:2]):
        same = [one for one in trails if one.walk is route]
        lost = [one for one in same if (one.last, one.missed) == (last, missed)]
        bad, good = [one.at(SENT) for one in lost], [one.at(SENT) for one in same if one.last >= missed]
        if share_of(bad, good, route) < LEAST_SHARE:
            continue
        alike = alike_of(bad, good, route)
        walk = walk_of(same if alike else lost, last, missed)
        walk.lost, walk.sample = bad, len(bad) + len(alike)
        walk.service = main_service(bad, walk)
        walk = _located(walk, last, missed, alike, split=all(one.at(last).split for one in lost))
        walk.doubts += icmp_errors([one for one in (capture_at(walk, walk.a) or Capture()).answers(bad, walk.a.window) if one])[:1]
        if walk.stop == DETOUR:
            yield stopped(walk, walk)
            continue
        path = broken(walk.stop, walk, (before or []) + walk.hops)
        yield beside(path, bad, good, walk)


def _located(walk: Walk, last: int, missed: int, passed: Sequence[Packet], split: bool) -> Walk:
    """The walk with the place where `walk.lost` end. `passed`: packets of the same service that got further."""
    flows = walk.afresh(lost=walk.lost).run()
    at_sender, at_receiver = last == SENT, missed == DELIVERED
    wide = last < CAME <= missed and missed - last > 1 and bool(flows.sent) and walk.a.host != walk.b.host
    if flows.stop in (_AT_SENDER if at_sender else ()) + (_AT_RECEIVER if at_receiver else ()) + (_IN_TUNNEL if wide else ()):
        return flows
    walk.sent, walk.arrived, large = flows.sent, flows.arrived, only_large(walk.lost, passed)
    known = (at_sender and _at_sender(walk, bool(passed))) or (at_receiver and _at_receiver(walk, bool(passed), split))
    if known:
        walk.stop = known
    elif (last, missed) == (LEFT, CAME):
        walk.large = min(one.size for one in walk.lost) > SMALL
        too_large = large or (walk.large and walk.a.passes_small_only(walk.b.tunnel_addresses))
        walk.stop = "too_large" if too_large else "lossy" if passed else "lost_between"
        walk.wrong = str(round(100 * len(walk.lost) / walk.sample))
    elif walk.a.host == walk.b.host:
        walk.stop = "tap_drops" if flows.sent and not passed else "stuck"
    elif (last, missed) == (SENT, LEFT):
        walk.stop = "not_sent" if flows.sent and not flows.reached else "stuck"
    elif (last, missed) == (CAME, DELIVERED):
        # The flows have taken them out of the tunnel.
        counted = flows.arrived and not flows.stop and packets_in(flows.arrived) >= (1 - LOSS) * packets_in(flows.sent) > 0
        walk.stop = "tap_drops" if counted and all(flow["sources"] for flow in flows.arrived) else "not_delivered"
    else:
        walk.stop = "hidden"
    walk.doubts += extent_of(walk, passed) if walk.stop != "lossy" else []
    return walk


def extent_of(walk: Walk, passed: Sequence[Packet]) -> list[str]:
    """Which of the packets are affected, if not all are."""
    if only_large(walk.lost, passed):
        smallest, largest = min(one.wire_size for one in walk.lost), max(one.wire_size for one in passed)
        return [t("trace_answer.sizes", lost=str(smallest), passed=str(largest))]
    if only_openings(walk.lost, passed):
        return [t("trace_answer.only_openings")]
    return [t("trace_answer.share", n=len(walk.lost), total=len(walk.lost) + len(passed))] if passed else []


def _at_sender(walk: Walk, some_pass: bool) -> str:
    """What keeps the packets from leaving the sender's host; empty if nothing is known to."""
    if walk.filters(walk.a, missing=not some_pass):
        walk.hops = walk.hops[:-1]
        walk.hop(walk.a, t("hop.through", tap=walk.a.end["interface"]), False, FLOWS)
        return "tap_filter"
    if walk.misaddressed():
        return "wrong_mac"
    wire = capture_at(walk, walk.a, tunnel=True) or Capture()
    peers = {one.tunnel_to for one in wire.copies(walk.lost, walk.a.window) if one and one.tunnel_from in walk.a.tunnel_addresses}
    if peers and walk.b.tunnel_addresses:
        walk.hops.pop()
        return walk.into_tunnel(peers, CAPTURE)
    if not walk.b.end["outside"] and walk.afresh().tap(walk.b):
        return walk.tap(walk.b)
    # With segmentation offload, TCP packets may exceed the MTU.
    smallest = min(0 if one.protocol == TCP else one.size for one in walk.lost)
    if walk.a.host != walk.b.host and walk.exceeds_own_link(smallest + _FRAME):
        return "too_large"
    if walk.sent and not some_pass:
        return ""
    if walk.a.end["alive"] is False:
        return "no_agent"
    reason = walk.why_dropped([walk.service])
    walk.reason = "" if reason == t("drop.unknown") else reason
    return "dropped" if walk.reason else ""


def _at_receiver(walk: Walk, some_pass: bool, split: bool) -> str:
    """What keeps packets that have reached the receiver's host from its tap; empty if nothing is known to."""
    if walk.afresh().tap(walk.b):
        walk.hops.pop()
        return walk.tap(walk.b)
    mtu = walk.b.link and walk.b.link["mtu"]
    if mtu and min(one.wire_size for one in walk.lost) > mtu:
        walk.wrong = str(mtu)
        return "tap_mtu"
    if walk.filters(walk.b, missing=not some_pass):
        return "tap_drops"
    if walk.misaddressed():
        return "wrong_mac"
    return "not_reassembled" if split else "no_agent_there" if walk.b.end["alive"] is False else ""


def icmp_errors(answers: Sequence[Packet]) -> list[str]:
    """A sentence for each ICMP error among the answers."""
    return [
        t("trace_answer.icmp_error", sender=one.source, error=t(f"icmp_error.{_ERRORS.get(one.words[0], 'other')}", mtu=str(one.words[3])))
        for one in answers
        if one.is_error
    ]


def share_of(bad: Sequence[Packet], good: Sequence[Packet], walk: Walk, least: int = LEAST) -> float:
    """The highest share of bad packets among those of one service, new connections apart; 0 if no service has enough of them."""
    lost, passed = (Counter((service_of(one, walk), one.opens) for one in some) for some in (bad, good))
    return max((n / (n + passed[kind]) for kind, n in lost.items() if n >= least), default=0)


def only_large(bad: Sequence[Packet], good: Sequence[Packet]) -> bool:
    return bool(good) and min(one.wire_size for one in bad) > max(SMALL // 2, *(one.wire_size for one in good))


def only_openings(bad: Sequence[Packet], good: Sequence[Packet]) -> bool:
    return bool(good) and all(one.opens for one in bad) and not any(one.opens for one in good)


def beside(path: Path, bad: Sequence[Packet], good: Sequence[Packet], walk: Walk) -> Path:
    """Say so if only other services than that of the bad packets get through."""
    return of_service(path, main_service(bad, walk)) if good and not alike_of(bad, good, walk) else path


def alike_of(bad: Sequence[Packet], good: Sequence[Packet], walk: Walk) -> list[Packet]:
    """The good packets of the services that have bad ones."""
    services = {service_of(one, walk) for one in bad}
    return [one for one in good if service_of(one, walk) in services]
