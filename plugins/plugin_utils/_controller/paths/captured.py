# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow single packets through the captures of a trace. PRIVATE to the collection: may change without notice.

Captures say exactly which packets were lost between which two points, whatever else is on the path. Flows, counters and the topology then
say why.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from ..texts import t
from . import security
from .answer import TAPS, Path, broken, of_service, one_way, stopped, unknown, with_another, works
from .edge import taken
from .ends import TCP, UDP, Service, Site
from .packets import ARP, ECHO, ECHO_REPLY, PROBE, RST, SYN, Capture, Packet, Sighting
from .walk import CAPTURE, DETOUR, FLOWS, LOSS, SMALL, SOME, Hop, Walk, packets_in

# The points that a packet passes: the sender's tap, the tunnel interfaces of both hosts, and the receiver's tap.
_SENT, _LEFT, _CAME, _DELIVERED = range(4)
# A loss counts from two packets and 2 % of their kind. A single one is mentioned if it is 5 % of them.
_LEAST, _LEAST_SHARE, _SINGLE_SHARE = 2, 0.02, 0.05
_SCAN = 3  # an unnamed outside address that sends no more packets than this is a passing scanner
_RETRY_S = 0.5  # a packet that is sent this long after its acknowledgement did not cross it

# Places that flows can name, by the part of the path that they lie in.
_AT_SENDER = (*TAPS, "tap_filter", "wrong_mac", "dropped", "wrong_host", DETOUR)
_AT_RECEIVER = (*TAPS, "wrong_mac", "dropped_there", "wrong_port", "no_agent_there")
_IN_TUNNEL = ("lost_between", "too_large", "no_agent_there")
_SILENCES = ("no_answer_to_arp", "wrong_address")
_FRAME = 14  # bytes of an Ethernet header

# ICMP errors by type and code, as named in icmp_error of en.yml (RFC 792, RFC 1812).
_ERRORS = {0x300: "network", 0x301: "host", 0x303: "port", 0x304: "size", 0x309: "banned", 0x30A: "banned", 0x30D: "banned", 0xB00: "ttl"}


class Trail(NamedTuple):
    """One packet on its way."""

    walk: Walk  # between the sites that it uses
    sightings: tuple[Sighting, ...]  # at each point

    @property
    def last(self) -> int:
        """The last point that saw it."""
        return max(point for point, one in enumerate(self.sightings) if one)

    @property
    def missed(self) -> int | None:
        """The next point that provably did not."""
        return next((point for point, one in enumerate(self.sightings) if point > self.last and one is False), None)

    def at(self, point: int) -> Packet:
        packet = self.sightings[point]
        assert packet
        return packet


def answer(forward: Sequence[Walk], backward: Sequence[Walk]) -> Path | None:
    """Where packets end according to the captures; None if they cannot tell. Each sequence has one walk for every uplink."""
    there = _trails(forward, _is_between)
    delivered = [one.at(_DELIVERED) for one in there if one.last == _DELIVERED]
    talks = {(one.protocol, one.destination, one.source, *reversed(one.ports)) for one in delivered}

    def is_answer(walk: Walk, one: Packet) -> bool:
        continues = one.icmp_type == ECHO_REPLY or (one.protocol == TCP and not one.opens)
        known = (one.protocol, one.source, one.destination, *one.ports) in talks
        return known or (continues and _is_between(walk, one))

    back = _trails(backward, lambda walk, one: is_answer(walk, one) and not one.is_error and _expected(one, there))
    if not there:
        return next(_losses(back, []), None) or _nothing_sent(forward, None)
    hops = _passed(there)
    faults = [*_losses(there, None), *_unanswered(there, backward), *_losses(back, hops.hops if delivered else None)]
    if faults:
        return with_another(faults[0], faults[1]) if len(faults) > 1 else faults[0]
    if all(one.last == _LEFT for one in there) and (flows := there[0].walk.afresh().run()).stop == "lost_between":
        # Without captures on the receiver's host, its flows show that nothing arrives.
        flows.hops = [*(hop for hop in hops.hops if hop["host"] == flows.a.where), flows.hops[-1]]
        return broken(flows.stop, flows, flows.hops)
    if not back:
        return _nothing_sent(backward, hops) if delivered and all(PROBE in one.ports for one in delivered) else None
    return _arrived(there, back) if delivered and any(one.last == _DELIVERED for one in back) else None


def is_exact(walks: Sequence[Walk]) -> bool:
    """Whether the captures ran to the end, and their packets can be told apart."""
    captures = [one for walk in walks[:1] for results in walk.tools.values() for one in results.captures.values()]
    sent = [one.identity for walk in walks for one in _sent(walk, _is_between)]
    return not any(one.full for one in captures) and 2 * len(set(sent)) > len(sent)


def _expected(packet: Packet, there: Sequence[Trail]) -> bool:
    """The receiver's own pings only count as the way back if the sender does nothing but answer them."""
    return packet.icmp_type != ECHO or not any(one.at(_SENT).asks for one in there)


def _capture(walk: Walk, site: Site, tunnel: bool = False) -> Capture | None:
    """The capture on a site's tap or uplink, or on the tunnel interface of its host."""
    captures = walk.tools[site.host].captures if site.host in walk.tools else {}
    for point, capture in captures.items():
        kind, _colon, link = point.partition(":")
        if kind == "tunnel" if tunnel else (kind != "bgp" and link == site.end["interface"]):
            return capture if site.window else None
    return None


def _is_between(walk: Walk, packet: Packet) -> bool:
    """Whether a packet is of the traced service, and goes from the walk's sender to its receiver."""
    if packet.protocol == ARP or packet.is_error or walk.service.port not in (None, _service(packet, walk).port):
        return False
    return walk.is_of([packet.source], walk.a.end) and walk.is_of([packet.destination], walk.b.end)


def _sent(walk: Walk, wanted: Callable[[Walk, Packet], bool]) -> list[Packet]:
    """The wanted packets on the sender's tap or uplink."""
    sent = (_capture(walk, walk.a) or Capture()).select(partial(wanted, walk))
    if walk.way == "back" or not walk.a.end["outside"] or walk.a.end["addresses"]:
        return sent
    sources = Counter(one.source for one in sent)
    return [one for one in sent if sources[one.source] > _SCAN]


def _trails(walks: Sequence[Walk], wanted: Callable[[Walk, Packet], bool]) -> list[Trail]:
    """The wanted packets of each sending site that got furthest or were provably lost, each towards the site that it got closest to."""
    trails = []
    for site in {id(walk.a): walk.a for walk in walks}.values():
        options = [walk for walk in walks if walk.a is site]
        sent = _sent(options[0], wanted)
        by_goal = sorted((_towards(walk, sent) for walk in options), key=lambda some: -sum(one.last for one in some))
        trails += [max(choices, key=lambda one: (one.last, one.missed is None)) for choices in zip(*by_goal, strict=True)]
    furthest = max([_LEFT, *(one.last for one in trails)])
    return [one for one in trails if one.last == furthest or one.missed]


def _towards(walk: Walk, sent: Sequence[Packet]) -> list[Trail]:
    """The trails of packets towards one site. Each capture also holds the other direction, whose packets may look alike."""
    a, b = walk.a, walk.b
    goals = {one.destination for one in sent} | {*b.end["addresses"], *b.end["floating"]}
    tunnels = (None if a.host == b.host else _capture(walk, site, tunnel=True) for site in (a, b))
    captures = [one and one.only(lambda packet: packet.tunnel_to in b.tunnel_addresses) for one in tunnels]
    port = _capture(walk, b)
    captures.append(port and port.only(lambda packet: packet.destination in goals))
    points = (one.copies(sent, a.window) if one and sent else [None] * len(sent) for one in captures)
    return [Trail(walk, sightings) for sightings in zip(sent, *points, strict=True)]


def _service(packet: Packet, walk: Walk) -> Service:
    port = packet.ports[walk.way == "there"] if packet.protocol in (TCP, UDP) else None
    return Service(packet.protocol, port or None)


def _share(bad: Sequence[Packet], good: Sequence[Packet], walk: Walk, least: int = _LEAST) -> float:
    """The highest share of bad packets among those of one service, new connections apart; 0 if no service has enough of them."""
    lost, passed = (Counter((_service(one, walk), one.opens) for one in some) for some in (bad, good))
    return max((n / (n + passed[kind]) for kind, n in lost.items() if n >= least), default=0)


def _only_large(bad: Sequence[Packet], good: Sequence[Packet]) -> bool:
    return bool(good) and min(one.wire_size for one in bad) > max(SMALL // 2, *(one.wire_size for one in good))


def _beside(path: Path, bad: Sequence[Packet], good: Sequence[Packet], walk: Walk) -> Path:
    """Say so if only other services than that of the bad packets get through."""
    service = Counter(_service(one, walk) for one in bad).most_common(1)[0][0]
    return of_service(path, service) if good and not _alike(bad, good, walk) else path


def _alike(bad: Sequence[Packet], good: Sequence[Packet], walk: Walk) -> list[Packet]:
    services = {_service(one, walk) for one in bad}
    return [one for one in good if _service(one, walk) in services]


def _passed(trails: Sequence[Trail], last: int = _DELIVERED, missed: int | None = None) -> Walk:
    """The walk that most of these packets take, with its hops up to the point that missed some of them."""
    usual = Counter(id(one.walk) for one in trails).most_common(1)[0][0]
    trails = [one for one in trails if id(one.walk) == usual]
    walk = trails[0].walk.afresh(entered=True)
    a, b = walk.a, walk.b
    places = [t("hop.datapath_for", vm=b.name), t("hop.tunnel_in", host=b.where), t("hop.wire", host=a.where), t("hop.to", vm=b.name)]
    for point in (_SENT, _DELIVERED) if a.host == b.host else range(4):
        site, count = a if point < _CAME else b, sum(one.last >= point for one in trails)
        if point in (_SENT, _DELIVERED):
            # The state of a tap does not matter once packets have passed it.
            walk.hops += [hop for hop in _state_of(walk, site) if hop["seen"]]
        if last < point != missed:
            walk.hop(site, places[point], None, CAPTURE, why=t("unseen.capture", host=site.where))
        elif walk.hop(site, places[point], point != missed, CAPTURE, count):
            break
    return walk


def _state_of(walk: Walk, site: Site) -> list[Hop]:
    looked = walk.afresh()
    looked.tap(site)
    return looked.hops


def _losses(trails: Sequence[Trail], before: list[Hop] | None) -> Iterator[Path]:
    """An answer for each stretch that loses packets, in the order of the path. `before`: the hops of the forward path."""
    for last, missed, route in sorted({(one.last, one.missed, id(one.walk)) for one in trails if one.missed}):
        same = [one for one in trails if id(one.walk) == route]
        lost = [one for one in same if (one.last, one.missed) == (last, missed)]
        bad, good = [one.at(_SENT) for one in lost], [one.at(_SENT) for one in same if one.last >= missed]
        if _share(bad, good, lost[0].walk) < _LEAST_SHARE:
            continue
        alike = _alike(bad, good, lost[0].walk)
        walk = _passed(same if alike else lost, last, missed)
        walk.lost, walk.sample = bad, len(bad) + len(alike)
        walk.service = Counter(_service(one, walk) for one in bad).most_common(1)[0][0]
        walk = _located(walk, last, missed, alike, split=all(one.at(last).split for one in lost))
        walk.doubts += _errors(walk, [one for one in (_capture(walk, walk.a) or Capture()).answers(bad, walk.a.window) if one])[:1]
        if walk.stop == DETOUR:
            yield stopped(walk, walk)
            continue
        path = broken(walk.stop, walk, (before or []) + walk.hops)
        yield _beside(path, bad, good, walk)


def _located(walk: Walk, last: int, missed: int, passed: Sequence[Packet], split: bool) -> Walk:
    """The walk with the place where `walk.lost` end. `passed`: packets of the same service that got further."""
    flows = walk.afresh(lost=walk.lost).run()
    at_sender, at_receiver = last == _SENT, missed == _DELIVERED
    wide = last < _CAME <= missed and missed - last > 1 and bool(flows.sent) and walk.a.host != walk.b.host
    if flows.stop in (_AT_SENDER if at_sender else ()) + (_AT_RECEIVER if at_receiver else ()) + (_IN_TUNNEL if wide else ()):
        return flows
    walk.sent, walk.arrived, large = flows.sent, flows.arrived, _only_large(walk.lost, passed)
    known = (at_sender and _at_sender(walk, bool(passed))) or (at_receiver and _at_receiver(walk, bool(passed), split))
    if known:
        walk.stop = known
    elif (last, missed) == (_LEFT, _CAME):
        walk.large = min(one.size for one in walk.lost) > SMALL
        too_large = large or (walk.large and walk.a.passes_small_only(walk.b.tunnel_addresses))
        walk.stop = "too_large" if too_large else "lossy" if passed else "lost_between"
        walk.wrong = str(round(100 * len(walk.lost) / walk.sample))
    elif walk.a.host == walk.b.host:
        walk.stop = "tap_drops" if flows.sent and not passed else "stuck"
    elif (last, missed) == (_SENT, _LEFT):
        walk.stop = "not_sent" if flows.sent and not flows.reached else "stuck"
    elif (last, missed) == (_CAME, _DELIVERED):
        # The flows have taken them out of the tunnel.
        counted = flows.arrived and not flows.stop and packets_in(flows.arrived) >= (1 - LOSS) * packets_in(flows.sent) > 0
        walk.stop = "tap_drops" if counted and all(flow["sources"] for flow in flows.arrived) else "not_delivered"
    else:
        walk.stop = "hidden"
    walk.doubts += _extent(walk, passed) if walk.stop != "lossy" else []
    return walk


def _extent(walk: Walk, passed: Sequence[Packet]) -> list[str]:
    """Which of the packets are affected, if not all are."""
    if _only_large(walk.lost, passed):
        return [
            t("trace_answer.sizes", lost=str(min(one.wire_size for one in walk.lost)), passed=str(max(one.wire_size for one in passed)))
        ]
    if passed and all(one.opens for one in walk.lost) and not any(one.opens for one in passed):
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
    wire = _capture(walk, walk.a, tunnel=True) or Capture()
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


def _errors(walk: Walk, answers: Sequence[Packet]) -> list[str]:
    """A sentence for each ICMP error among the answers."""
    return [
        t("trace_answer.icmp_error", sender=one.source, error=t(f"icmp_error.{_ERRORS.get(one.words[0], 'other')}", mtu=str(one.words[3])))
        for one in answers
        if one.is_error
    ]


def _answers(trails: Sequence[Trail], backward: Sequence[Walk]) -> list[tuple[Trail, Packet | None]]:
    """The delivered packets that ask for an answer, each with the one that it got. Leaves out those of which that is not known."""
    # Nobody answers a packet that lacks a fragment, or acknowledges data that follows a gap.
    lost = [one.at(_SENT) for one in trails if one.missed]
    broken_up, stalled = {one.ident for one in lost if one.later_fragment}, {one.ports for one in lost if one.data}
    whole = [one for one in trails if one.at(_SENT).ident not in broken_up and not (one.at(_SENT).data and one.at(_SENT).ports in stalled)]
    found = []
    for site in {id(one.walk.b): one.walk.b for one in trails}.values():
        asked = [one for one in whole if one.walk.b is site and one.last == _DELIVERED and one.at(_SENT).asks]
        requests = [one.at(_DELIVERED) for one in asked]
        captures = [_capture(walk, walk.a) for walk in backward]
        by_site = [one.answers(requests, site.window) if one and asked else [None] * len(asked) for one in captures]
        for trail, *sightings in zip(asked, *by_site, strict=True):
            if any(sightings) or None not in sightings:
                found.append((trail, next(filter(None, sightings), None)))
    return found


def _unanswered(there: Sequence[Trail], backward: Sequence[Walk]) -> Iterator[Path]:
    """The answer if the receiver ignores or refuses packets that were delivered to it."""
    answers = _answers(there, backward)
    # Some applications end their connections with a reset, so resets only count if most data gets one.
    resets = [bool(reply and reply.flags & RST) for trail, reply in answers if trail.at(_SENT).data]

    def accepts(request: Packet, reply: Packet | None) -> bool:
        return bool(reply and not reply.is_error and not (reply.flags & RST and (request.opens or 2 * sum(resets) > len(resets))))

    good = [trail.at(_SENT) for trail, reply in answers if accepts(trail.at(_SENT), reply)]
    failed = [(trail, reply) for trail, reply in answers if not accepts(trail.at(_SENT), reply)]
    # Beside other traffic that works, UDP need not have an answer.
    if good and not any(reply for _trail, reply in failed):
        failed = [(trail, reply) for trail, reply in failed if trail.at(_SENT).protocol != UDP]
    bad, replies = [trail.at(_SENT) for trail, _reply in failed], [reply for _trail, reply in failed if reply]
    if not failed or _share(bad, good, there[0].walk) < _LEAST_SHARE:
        return
    walk = _passed([one for one in there if one.walk is failed[0][0].walk and one.last == _DELIVERED])
    walk.lost, alike = bad, _alike(bad, good, walk)
    walk.service = Counter(_service(one, walk) for one in bad).most_common(1)[0][0]
    walk.doubts = _errors(walk, replies)[:1] + _extent(walk, alike)
    if replies:
        kind = "refused" if not any(one.is_error for one in replies) else "bounced" if walk.b.end["outside"] else "rejected"
    elif walk.misaddressed():
        kind = "wrong_mac"
    elif _device_drops(walk, len(bad)):
        kind = "tap_drops"
    elif alike:
        walk.wrong, walk.doubts = t("trace_answer.replies", n=len(alike), total=len(alike) + len(bad)), _extent(walk, alike)
        kind = "lost_outside" if walk.b.end["outside"] else "few_answers"
        if walk.doubts == [t("trace_answer.only_openings")] and not walk.b.end["outside"]:
            kind, walk.doubts = "no_new_connections", []
        elif not _only_large(bad, alike):
            walk.doubts = []
    elif (silence := _nothing_sent(backward, walk, walk.service)) and (walk.b.end["outside"] or silence["kind"] in _SILENCES):
        only_udp = silence["kind"] == "never_came" and all(one.protocol == UDP for one in bad)
        yield one_way(silence) if only_udp else _beside(silence, bad, good, walk)
        return
    else:
        kind = "lost_outside" if walk.b.end["outside"] else "no_answer"
        walk.wrong = t("trace_answer.replies", n=0, total=len(bad))
        if all(one.protocol == UDP for one in bad):
            yield one_way(broken(kind, walk, walk.hops))
            return
    yield _beside(broken(kind, walk, walk.hops), bad, good, walk)


def _device_drops(walk: Walk, packets: int) -> bool:
    """Whether the receiver's tap dropped these packets after tcpdump saw them, as it does when the VM is not reading."""
    counters = walk.b.counters
    if not counters or counters["dropped_out"] < max(_LEAST, packets / 2) or counters["sent"] >= _seen_leaving(walk) - SOME:
        return False
    walk.reason = t("drop.counted", n=counters["dropped_out"], total=counters["dropped_out"] + counters["sent"])
    walk.hop(walk.b, t("hop.through", tap=walk.b.end["interface"]), False, FLOWS)
    return True


def _seen_leaving(walk: Walk) -> int:
    """What the receiver's tap would have counted as sent, at least, had it dropped nothing."""
    first, last = walk.b.window
    captured = sum(first <= one.time <= last and _is_between(walk, one) for one in (_capture(walk, walk.b) or Capture()).packets)
    return max(captured, walk.b.in_flows("sent"))


def _nothing_sent(walks: Sequence[Walk], there: Walk | None, service: Service | None = None) -> Path | None:
    """The answer when the captures hold none of a direction's packets; None if a capture is missing. `there`: the forward path."""
    captures = [_capture(walk, walk.a) for walk in walks]
    if not all(one and not one.full for one in captures):
        return None
    if there is None and (sparse := _sparse(walks)) is not None:
        return unknown(t("trace_answer.sparse", a=walks[0].a.name, b=walks[0].b.name), []) if sparse else None
    walk = taken([one.afresh(absent=True, service=service or one.service).run() for one in walks])
    if walk.stop in ("never_left", "silent", "tap_filter") and not walk.a.end["outside"]:
        walk.stop = _why_silent(walk) or ("never_left" if walk.stop == "tap_filter" else walk.stop)
    return stopped(there or walk, walk)


def _sparse(walks: Sequence[Walk]) -> bool | None:
    """Whether the sender's packets were all sent before or after the window; None if it sent none."""
    inside = [walk.a.window[0] <= one.time <= walk.a.window[1] for walk in walks for one in _sent(walk, _is_between)]
    return not any(inside) if inside else None


def _why_silent(walk: Walk) -> str:
    """What the VM sends in place of the packets: ARP requests that get no reply, or packets from another address."""
    packets, a, b = (_capture(walk, walk.a) or Capture()).packets, walk.a.end, walk.b.end
    arp = [one for one in packets if one.protocol == ARP]
    routers = {net["gateway"] for net in walk.topology["subnets"] or () if net["bridge"] == a["network"]}
    asked = Counter(one.destination for one in arp if one.words[0] == 1 and one.from_mac == a["mac"] and one.source != one.destination)
    for address, count in asked.items():
        wanted = address in (*b["addresses"], *b["floating"]) or (address in routers and not walk.is_bridged())
        if wanted and count >= _LEAST and not any(one.words[0] == 2 and one.source == address for one in arp):
            walk.wrong = address
            return "no_answer_to_arp"
    own = (one for one in packets if one.protocol != ARP and one.from_mac == a["mac"] and walk.is_of([one.destination], b))
    walk.wrong = next((one.source for one in own if not walk.is_of([one.source], a)), "")
    return "wrong_address" if walk.wrong else ""


def _arrived(there: Sequence[Trail], back: Sequence[Trail]) -> Path:
    """The answer when packets and their answers pass every point."""
    forward, backward = (_passed([one for one in trails if one.last == _DELIVERED]) for trails in (there, back))
    sent = [one.at(_SENT) for one in there]
    home = [one.at(_DELIVERED) for one in back if one.last == _DELIVERED]
    if _device_drops(backward, 0):
        return broken("tap_drops", backward, forward.hops + backward.hops)
    # A bridge floods packets for an unknown MAC address, so they reach the tap, and the VM discards them.
    macs, own_macs = {one.to_mac for one in home}, {one.from_mac for one in sent}
    if not forward.a.end["outside"] and "-" not in macs | own_macs and macs.isdisjoint(own_macs):
        backward.wrong = min(macs)
        return broken("wrong_mac", backward, forward.hops + backward.hops)
    if _ignores(sent, home, same_clock=forward.a.host == backward.b.host):
        return broken("replies_ignored", backward, forward.hops + backward.hops)
    own = [one for one in sent if PROBE not in one.ports]
    if not own and forward.service.port and all(one.flags & RST for one in home):
        return broken("refused", forward, forward.hops + backward.hops)
    doubts = list(_doubts(there, back))
    if own and all(one.icmp_type == ECHO_REPLY for one in own):
        doubts.append(t("trace_answer.only_replies", a=forward.a.name, b=forward.b.name))
    if not any(one.asks and not one.data for one in own):
        doubts += forward.refusal()
    return works(forward, backward, doubts, "works" if own else "works_probes_only")


def _ignores(sent: Sequence[Packet], home: Sequence[Packet], same_clock: bool) -> bool:
    """Whether the sender acts as if TCP packets had got no answer: it finishes few handshakes, or repeats acknowledged data."""
    tcp = [one for one in sent if one.protocol == TCP and PROBE not in one.ports]
    accepted, continued = {one.ports[::-1] for one in home if one.flags & SYN}, {one.ports for one in tcp if not one.opens}
    finished = [one.ports in continued for one in tcp if one.opens and one.ports in accepted]
    if finished.count(False) >= max(SOME, len(finished) / 2):
        return True
    replies = Capture(list(home)).answers(data := [one for one in tcp if one.data > 1], (0, 0))
    return same_clock and sum(bool(reply and one.time > reply.time + _RETRY_S) for one, reply in zip(data, replies, strict=True)) >= _LEAST


def _doubts(there: Sequence[Trail], back: Sequence[Trail]) -> Iterator[str]:
    """Sentences about losses that are too small to count, and about UDP that gets no answer."""
    for trails in (there, back):
        bad, good = ([one.at(_SENT) for one in trails if bool(one.missed) == lost] for lost in (True, False))
        if _share(bad, good, trails[0].walk, least=1) >= _SINGLE_SHARE:
            yield t("trace_answer.few_lost", n=len(bad), total=len(trails), a=trails[0].walk.a.name)
    answered = {_service(one.at(_SENT), one.walk) for one in back}
    asked = Counter(_service(one.at(_SENT), one.walk) for one in there if one.at(_SENT).protocol == UDP and one.at(_SENT).asks)
    for service, count in asked.most_common():
        if service not in answered and count >= SOME:
            yield t("trace_answer.maybe_one_way", traffic=security.traffic(service))
            return
