# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow single packets through the captures of a trace. PRIVATE to the collection: may change without notice.

Captures say exactly which packets were lost between which two points, whatever else is on the path. trails.py finds each packet in
them, losses.py names where packets are lost, and this module adds what the VMs do with those that arrive.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from ..texts import t
from . import security
from .answer import Path, broken, one_way, stopped, unknown, with_another, works
from .edge import taken
from .ends import TCP, UDP, Service
from .losses import LEAST, LEAST_SHARE, alike_of, beside, extent_of, icmp_errors, losses_of, only_large, only_openings, share_of
from .packets import ARP, ECHO, ECHO_REPLY, PROBE, RST, SYN, Capture, Packet
from .trails import DELIVERED, LEFT, SENT, Trail, capture_at, is_between, main_service, sent_on, service_of, trails_of, walk_of
from .walk import FLOWS, SOME, Walk

_SINGLE_SHARE = 0.05  # of its service, from which a single lost packet is worth a doubt
_RETRY_S = 0.5  # a packet that is sent this long after its acknowledgement did not cross it
_SILENCES = ("no_answer_to_arp", "wrong_address")  # places that explain why a VM sends no answer


def answer(forward: Sequence[Walk], backward: Sequence[Walk]) -> Path | None:
    """Where packets end according to the captures; None if they cannot tell. Each sequence has one walk for every uplink."""
    there = trails_of(forward, is_between)
    delivered = [one.at(DELIVERED) for one in there if one.last == DELIVERED]
    talks = {(one.protocol, one.destination, one.source, *reversed(one.ports)) for one in delivered}

    def is_answer(walk: Walk, one: Packet) -> bool:
        continues = one.icmp_type == ECHO_REPLY or (one.protocol == TCP and not one.opens)
        known = (one.protocol, one.source, one.destination, *one.ports) in talks
        return known or (continues and is_between(walk, one))

    back = trails_of(backward, lambda walk, one: is_answer(walk, one) and not one.is_error and _expected(one, there))
    if not there:
        return next(losses_of(back, []), None) or _nothing_sent(forward, None)
    hops = walk_of(there)
    faults = [*losses_of(there, None), *_unanswered(there, backward), *losses_of(back, hops.hops if delivered else None)]
    if faults:
        return with_another(faults[0], faults[1]) if len(faults) > 1 else faults[0]
    if all(one.last == LEFT for one in there) and (flows := there[0].walk.afresh().run()).stop == "lost_between":
        # Without captures on the receiver's host, its flows show that nothing arrives.
        flows.hops = [*(hop for hop in hops.hops if hop["host"] == flows.a.where), flows.hops[-1]]
        return broken(flows.stop, flows, flows.hops)
    if not back:
        return _nothing_sent(backward, hops) if delivered and all(PROBE in one.ports for one in delivered) else None
    return _arrived(there, back) if delivered and any(one.last == DELIVERED for one in back) else None


def is_exact(walks: Sequence[Walk]) -> bool:
    """Whether the captures ran to the end, and their packets can be told apart."""
    captures = [one for walk in walks[:1] for results in walk.tools.values() for one in results.captures.values()]
    sent = [one.identity for walk in walks for one in sent_on(walk, is_between)]
    return not any(one.full for one in captures) and 2 * len(set(sent)) > len(sent)


def _expected(packet: Packet, there: Sequence[Trail]) -> bool:
    """The receiver's own pings only count as the way back if the sender does nothing but answer them."""
    return packet.icmp_type != ECHO or not any(one.at(SENT).asks for one in there)


def _answers(trails: Sequence[Trail], backward: Sequence[Walk]) -> list[tuple[Trail, Packet | None]]:
    """The delivered packets that ask for an answer, each with the one that it got. Leaves out those of which that is not known."""
    # Nobody answers a packet that lacks a fragment, or acknowledges data that follows a gap.
    lost = [one.at(SENT) for one in trails if one.missed]
    broken_up, stalled = {one.ident for one in lost if one.later_fragment}, {one.ports for one in lost if one.data}
    whole = [one for one in trails if one.at(SENT).ident not in broken_up and not (one.at(SENT).data and one.at(SENT).ports in stalled)]
    found = []
    for site in dict.fromkeys(one.walk.b for one in trails):
        asked = [one for one in whole if one.walk.b is site and one.last == DELIVERED and one.at(SENT).asks]
        requests = [one.at(DELIVERED) for one in asked]
        captures = [capture_at(walk, walk.a) for walk in backward]
        by_site = [one.answers(requests, site.window) if one and asked else [None] * len(asked) for one in captures]
        for trail, *sightings in zip(asked, *by_site, strict=True):
            if any(sightings) or None not in sightings:
                found.append((trail, next(filter(None, sightings), None)))
    return found


def _unanswered(there: Sequence[Trail], backward: Sequence[Walk]) -> Iterator[Path]:
    """The answer if the receiver ignores or refuses packets that were delivered to it."""
    answers = _answers(there, backward)
    # Some applications end their connections with a reset, so resets only count if most data gets one.
    resets = [bool(reply and reply.flags & RST) for trail, reply in answers if trail.at(SENT).data]

    def accepts(request: Packet, reply: Packet | None) -> bool:
        return bool(reply and not reply.is_error and not (reply.flags & RST and (request.opens or 2 * sum(resets) > len(resets))))

    good = [trail.at(SENT) for trail, reply in answers if accepts(trail.at(SENT), reply)]
    failed = [(trail, reply) for trail, reply in answers if not accepts(trail.at(SENT), reply)]
    # Beside other traffic that works, UDP need not have an answer.
    if good and not any(reply for _trail, reply in failed):
        failed = [(trail, reply) for trail, reply in failed if not service_of(trail.at(SENT), trail.walk).may_be_one_way]
    bad, replies = [trail.at(SENT) for trail, _reply in failed], [reply for _trail, reply in failed if reply]
    if not failed or share_of(bad, good, there[0].walk) < LEAST_SHARE:
        return
    walk = walk_of([one for one in there if one.walk is failed[0][0].walk and one.last == DELIVERED])
    walk.lost, walk.service = bad, main_service(bad, walk)
    path = _why_unanswered(walk, replies, alike_of(bad, good, walk), backward)
    is_silence = path["kind"] in ("no_answer", "never_came") and all(service_of(one, walk).may_be_one_way for one in bad)
    yield one_way(path) if is_silence else beside(path, bad, good, walk)


def _why_unanswered(walk: Walk, refusals: Sequence[Packet], answered: Sequence[Packet], backward: Sequence[Walk]) -> Path:
    """The answer for `walk.lost`, which were delivered.

    refusals  the resets and ICMP errors that they got
    answered  packets of the same service that were accepted
    """
    outside = walk.b.end["outside"]
    if refusals:
        kind = "refused" if not any(one.is_error for one in refusals) else "bounced" if outside else "rejected"
        walk.doubts = icmp_errors(refusals)[:1] + extent_of(walk, answered)
    elif walk.misaddressed():
        kind = "wrong_mac"
    elif _device_drops(walk, len(walk.lost)):
        kind = "tap_drops"
    elif only_openings(walk.lost, answered) and not outside:
        kind = "no_new_connections"
    elif not answered and (silence := _nothing_sent(backward, walk, walk.service)) and (outside or silence["kind"] in _SILENCES):
        return silence
    else:
        kind = "lost_outside" if outside else "few_answers" if answered else "no_answer"
        walk.wrong = t("trace_answer.replies", n=len(answered), total=len(answered) + len(walk.lost))
        walk.doubts = extent_of(walk, answered) if only_large(walk.lost, answered) else []
    return broken(kind, walk, walk.hops)


def _device_drops(walk: Walk, packets: int) -> bool:
    """Whether the receiver's tap dropped these packets after tcpdump saw them, as it does when the VM is not reading."""
    counters = walk.b.counters
    if not counters or counters["dropped_out"] < max(LEAST, packets / 2) or counters["sent"] >= _seen_leaving(walk) - SOME:
        return False
    walk.reason = t("drop.counted", n=counters["dropped_out"], total=counters["dropped_out"] + counters["sent"])
    walk.hop(walk.b, t("hop.through", tap=walk.b.end["interface"]), False, FLOWS)
    return True


def _seen_leaving(walk: Walk) -> int:
    """What the receiver's tap would have counted as sent, at least, had it dropped nothing."""
    first, last = walk.b.window
    captured = sum(first <= one.time <= last and is_between(walk, one) for one in (capture_at(walk, walk.b) or Capture()).packets)
    return max(captured, walk.b.in_flows("sent"))


def _nothing_sent(walks: Sequence[Walk], there: Walk | None, service: Service | None = None) -> Path | None:
    """The answer when the captures hold none of a direction's packets; None if a capture is missing. `there`: the forward path."""
    captures = [capture_at(walk, walk.a) for walk in walks]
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
    inside = [walk.a.window[0] <= one.time <= walk.a.window[1] for walk in walks for one in sent_on(walk, is_between)]
    return not any(inside) if inside else None


def _why_silent(walk: Walk) -> str:
    """What the VM sends in place of the packets: ARP requests that get no reply, or packets from another address."""
    packets, a, b = (capture_at(walk, walk.a) or Capture()).packets, walk.a.end, walk.b.end
    arp = [one for one in packets if one.protocol == ARP]
    routers = {net["gateway"] for net in walk.topology["subnets"] or () if net["bridge"] == a["network"]}
    asked = Counter(one.destination for one in arp if one.words[0] == 1 and one.from_mac == a["mac"] and one.source != one.destination)
    for address, count in asked.items():
        wanted = address in (*b["addresses"], *b["floating"]) or (address in routers and not walk.is_bridged())
        if wanted and count >= LEAST and not any(one.words[0] == 2 and one.source == address for one in arp):
            walk.wrong = address
            return "no_answer_to_arp"
    own = (one for one in packets if one.protocol != ARP and one.from_mac == a["mac"] and walk.is_of([one.destination], b))
    walk.wrong = next((one.source for one in own if not walk.is_of([one.source], a)), "")
    return "wrong_address" if walk.wrong else ""


def _arrived(there: Sequence[Trail], back: Sequence[Trail]) -> Path:
    """The answer when packets and their answers pass every point."""
    forward, backward = (walk_of([one for one in trails if one.last == DELIVERED]) for trails in (there, back))
    sent = [one.at(SENT) for one in there]
    home = [one.at(DELIVERED) for one in back if one.last == DELIVERED]
    if _device_drops(backward, 0):
        return broken("tap_drops", backward, forward.hops + backward.hops)
    # A bridge floods packets for an unknown MAC address, so they reach the tap, and the VM discards them.
    macs, own_macs = {one.to_mac for one in home}, {one.from_mac for one in sent}
    if not forward.a.end["outside"] and "-" not in macs | own_macs and macs.isdisjoint(own_macs) and not any(one.data for one in sent):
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
    return same_clock and sum(bool(reply and one.time > reply.time + _RETRY_S) for one, reply in zip(data, replies, strict=True)) >= LEAST


def _doubts(there: Sequence[Trail], back: Sequence[Trail]) -> Iterator[str]:
    """Sentences about losses that are too small to count, and about UDP that gets no answer."""
    for trails in (there, back):
        bad, good = ([one.at(SENT) for one in trails if bool(one.missed) == lost] for lost in (True, False))
        if share_of(bad, good, trails[0].walk, least=1) >= _SINGLE_SHARE:
            yield t("trace_answer.few_lost", n=len(bad), total=len(trails), a=trails[0].walk.a.name)
    answered = {service_of(one.at(SENT), one.walk) for one in back}
    asked = Counter(service_of(one.at(SENT), one.walk) for one in there if one.at(SENT).protocol == UDP and one.at(SENT).asks)
    for service, count in asked.most_common():
        if service not in answered and count >= SOME:
            yield t("trace_answer.maybe_one_way", traffic=security.traffic(service))
            return
