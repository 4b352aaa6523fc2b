# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow packets from one VM to another through taps, flows and tunnels, and back. PRIVATE to the collection: may change
without notice.

walk.py examines the hops of one direction. This module weighs the two directions against each other, and words the answer.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from math import prod
from typing import Any, Literal, TypedDict

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.bgp import Router
from ....module_utils._host.facts.topology import Topology
from ..texts import t
from . import security
from .ends import End, Service, Site, Way, holds, sites
from .tools import PROBE_REPLIES, Results
from .walk import (
    ANY,
    API,
    BGP,
    CAPTURE,
    DETOUR,
    FEW,
    FLOWS,
    ICMP,
    LINKS,
    LOSS,
    PING_LOSS,
    SMALL,
    SOME,
    TCP,
    Hop,
    LinkRule,
    Walk,
    best_route,
    bytes_in,
    largest_in,
    packets_in,
)


class Path(TypedDict):
    outcome: Literal["works", "broken", "unknown"]
    kind: str  # a key of PLACES; empty when nothing is broken
    answer: str
    fix: str
    hosts: list[str]  # where packets end, or between which hosts
    hops: list[Hop]
    checks: list[str]  # prefixes of the checks whose failures can explain it


# Beginnings of the checks of what a VM's traffic needs on its own host.
AGENT_CHECKS = ("agent.", "nsdb.", "topology.", "vm.", "overlay.datapath", "overlay.flow")
_NETWORK = ("link", "addr", "route", "neigh", "ping.peer", "ping.quality", "firewall", "kernel", "port", "conflict")
_BETWEEN = (*(f"underlay.{one}" for one in _NETWORK), *(f"overlay.{one}" for one in ("zone", "host", "datapath", "tunnel", "flow")))
_MTU = ("underlay.mtu", "overlay.mtu")
_ROUTING = ("bgp.", "topology.router", "topology.port.admin", "agent.process", "underlay.link")

# The places where packets can end, with the checks whose causes can explain each. The wording is in trace_answer and trace_fix of en.yml.
PLACES: dict[str, tuple[str, ...]] = {
    "unbound": AGENT_CHECKS,
    "no_tap": AGENT_CHECKS,
    "tap_down": AGENT_CHECKS,
    "not_plugged": AGENT_CHECKS,
    "silent": (),
    "never_left": ("agent.process.midolman", "overlay.datapath.lost"),
    "tap_filter": (),
    "wrong_address": (),
    "wrong_mac": (),
    "no_agent": AGENT_CHECKS,
    "no_agent_there": _BETWEEN + AGENT_CHECKS,
    "no_answer_to_arp": AGENT_CHECKS,
    "dropped": AGENT_CHECKS,
    "wrong_host": AGENT_CHECKS,
    "lost_between": _BETWEEN,
    "lossy": _BETWEEN,
    "too_large": _BETWEEN,
    "dropped_there": AGENT_CHECKS,
    "wrong_port": AGENT_CHECKS,
    "tap_drops": ("vm.",),
    "tap_mtu": (),
    "no_answer": (),
    "no_answer_seen": (),
    "few_answers": (),
    "pings_ignored": (),
    "rejected": (),
    "refused": (),
    "no_handshake": (),
    "no_new_connections": (),
    "lost_outside": (),
    "some_lost": _BETWEEN,
    "not_delivered": ("underlay.firewall", *AGENT_CHECKS),
    "uplink_down": _ROUTING + AGENT_CHECKS,
    "not_announced": _ROUTING,
    "never_came": _ROUTING,
    "at_uplink": _ROUTING,
    "hidden": _BETWEEN,
    "no_replies": _BETWEEN,
}

# Packets get through, and a cause of the diagnosis tells that not all of them do.
IMPAIRED = "impaired"

# These follow from missing packets alone, so every earlier hop must have been seen.
_CONCLUDED = ("silent", "lost_between", "never_came", "at_uplink")
_MUTE = ("silent", "never_left")
_PARTIAL = ("lossy", "some_lost", "lost_outside", "few_answers")


# Frame sizes in bytes. An ICMP error quotes the start of the packet (RFC 792), or as much as fits (RFC 1812).
_QUOTE, _SHORTEST_ERROR, _LONGEST_ERROR = 28, 70, 590
_SYN, _SHORT_SYN, _RESET = 74, 66, {54, 60}  # with and without timestamps; without and with padding


def follow(
    topology: Topology,
    facts: Mapping[str, HostFacts],
    start: tuple[End, str | None],
    goal: tuple[End, str | None],
    service: Service = ANY,
    tools: Mapping[str, Results] | None = None,
    link_rule: LinkRule | None = None,
) -> Path:
    """Where packets from one VM to another end, and where the replies do.

    facts        of the hosts that answered, by inventory name
    start, goal  the ends, each with the inventory name of its host; an outside address is behind any uplink, each way behind its own
    tools        results of the opt-in tools, by inventory name
    link_rule    evaluates the firewall rules on taps; without it they are ignored
    """
    starts, goals, owners = sites(topology, facts, *start), sites(topology, facts, *goal), _owners(topology, facts)
    if not starts or not goals:
        return _unknown(t("trace_answer.no_uplink"), [])

    def walk(way: Way, senders: list[Site], receivers: list[Site], requests: int = 0) -> Walk:
        given = (owners, topology, service, tools or {}, link_rule, requests)
        return _taken([Walk(way, a, b, *given).run() for a in senders for b in receivers])

    there = walk("there", starts, goals)
    if there.stop:
        return _stopped(there, there)
    # A flow for any address also counts the packets of other VMs.
    back = walk("back", goals, starts, packets_in(there.sent) or packets_in(flow for flow in there.arrived if flow["sources"]))
    back.doubts = there.doubts = there.doubts + back.doubts
    mute = back.stop in _MUTE
    if kind := "wrong_mac" if mute and there.misaddressed() else there.undelivered(answered=back.entered or not back.stop):
        return _broken(kind, there, there.hops)
    if _rejected(there, back):
        return _broken("rejected", there, there.hops)
    if back.stop:
        return _stopped(there, back)
    if kind := _unanswered(there, back):
        return _broken(kind, there, there.hops)
    if kind := back.undelivered(answered=True):
        return _broken(kind, back, there.hops + back.hops)
    for part in _parts(there, back) if service == ANY else ():
        path = follow(topology, facts, start, goal, part, tools, link_rule)
        # UDP need not have an answer.
        if (
            path["outcome"] == "broken"
            and (part.protocol in (TCP, ICMP) or path["hops"][-1]["way"] == "there")
            and path["kind"] != "hidden"
        ):
            if path["kind"] in _PARTIAL:
                return path
            return {**path, "answer": t("trace_answer.one_service", traffic=security.traffic(part), answer=path["answer"])}
    return _partly(there, back) or _unbroken(there, back)


def _stopped(there: Walk, walk: Walk) -> Path:
    """The answer when no packets get beyond a hop. `walk` is the direction in which they stop."""
    hops = there.hops if walk is there else there.hops + walk.hops
    if walk.stop == DETOUR:
        return _unknown(t("trace_answer.detour", a=walk.a.name, b=walk.b.name, x=walk.a.where, gateway=walk.wrong), hops)
    mute = walk.stop in _MUTE
    if mute and any(one.probed for one in walk.tools.values()):
        return _unknown(" ".join([t("trace_answer.no_reply", a=walk.a.name), *walk.doubts]), hops)
    unanswered = mute and walk is not there
    if unanswered:
        there.doubt_shared_flows()
    # Once flows show packets entering the tunnel, the state of the taps no longer matters.
    in_tunnel = walk.stop == "lost_between" and bool(walk.sent)
    # Nor do earlier hops, once the receiver's host has seen the packets go to the tap.
    reached = there.reached or (any(flow["sources"] for flow in there.arrived) and there.is_delivered())
    blind = any(hop["seen"] is None and not (in_tunnel and hop["evidence"] == LINKS) for hop in (walk.hops if reached else hops))
    if (unanswered or walk.stop in _CONCLUDED) and blind:
        undecided = walk is not there and (mute or not there.arrived) and not all(hop["seen"] for hop in there.hops)
        return _broken("no_replies" if undecided and not reached else "hidden", walk, hops, reached)
    if not unanswered:
        return _broken(walk.stop, walk, hops)
    sent, arrived, counters = packets_in(there.sent), packets_in(there.arrived), there.b.counters
    if sent - arrived >= FEW and bytes_in(there.arrived) / there.b.seconds < (1 - LOSS) * bytes_in(there.sent) / there.a.seconds:
        there.doubts.append(t("trace_answer.maybe_lossy", x=there.a.where, y=there.b.where, n=arrived, total=sent))
    if there.sent and all(flow["protocol"] not in (None, ICMP, TCP) for flow in there.sent):
        there.doubts.insert(0, t("trace_answer.one_way"))
    # The VM is blamed only if its tap proves that the packets went in and that no answers came out.
    proven = there.is_delivered() and (walk.captured(walk.a) == 0 or (counters and counters["received"] <= arrived / 2))
    return _broken("no_answer" if proven else "no_answer_seen", there, hops)


def _rejected(there: Walk, back: Walk) -> bool:
    """Whether all answers are ICMP errors. Flows often match any ICMP type, but an echo reply is exactly as long as its request."""
    if any(flow["protocol"] != ICMP for flow in back.sent):
        return False
    unshared = [flow for flow in there.arrived if flow["protocol"] not in (None, ICMP)]
    requests = {flow["mean_bytes"] for flow in there.sent or (unshared if there.a.flows() is None else ()) if flow["more"]}
    errors = {size for one in requests for size in (_SHORTEST_ERROR, min(one + _QUOTE, _LONGEST_ERROR))}
    pings, answers = _icmp_sizes(there), _icmp_sizes(back)
    if requests:  # errors about several kinds of packets share a flow
        errors.update(range(max(pings, default=min(requests)) + _QUOTE, max(errors)))
    return bool(answers) and answers <= errors - pings


def _unanswered(there: Walk, back: Walk) -> str:
    """The place, if a capture shows requests going to the receiver and no reply among whatever it sends."""
    if there.service.port and (there.captured(there.b) or 0) >= SOME and back.captured(back.a) == 0:
        return "no_answer"
    if (there.captured(there.b, "request") or 0) < SOME or back.captured(back.a, "reply") != 0:
        return ""
    return "rejected" if back.captured(back.a, "error") else "pings_ignored"


def _icmp_sizes(walk: Walk) -> set[int]:
    """The mean frame size of each ICMP flow in use in this direction, whichever service is traced."""
    flows = walk.sent if walk.reached else replace(walk, service=ANY).matching(walk.a) or ()
    return {flow["mean_bytes"] for flow in flows if flow["more"] and flow["protocol"] == ICMP and not flow["arp"]}


def _partly(there: Walk, back: Walk) -> Path | None:
    """The answer when only some of the packets are lost."""
    for walk in (there, back):
        if walk.held_back(missing=False):
            return _broken("tap_filter", walk, there.hops if walk is there else there.hops + back.hops)
    hops = there.hops + back.hops
    if lossy := _lossy(there, back):
        return _broken(lossy.stop, lossy, hops)
    near, far = (_pings(there, back, at_sender) for at_sender in (True, False))
    if near and far and near[0] - near[1] < 2 * (far[0] - far[1]):
        near = None
    if not (counts := near or far):
        return None
    there.wrong = t("trace_answer.replies", n=counts[1], total=counts[0])
    if near:
        return _broken("some_lost", there, hops)
    return _broken("lost_outside" if there.b.end["outside"] else "few_answers", there, there.hops)


def _pings(there: Walk, back: Walk, at_sender: bool) -> tuple[int, int] | None:
    """The numbers of pings and replies that one host counted, if replies are missing."""
    at, back_at = (there.a, back.b) if at_sender else (there.b, back.a)
    requests, replies = (there.sent, back.arrived) if at_sender else (there.arrived, back.sent)
    if requests and replies and all(flow["protocol"] == ICMP for flow in requests + replies):
        asked, answered = packets_in(requests), packets_in(replies)
    elif not there.sent and not back.sent and at.flows() is not None and there.service.protocol in (None, ICMP):
        asked, answered = there.captured(at) or 0, back.captured(back_at) or 0
    else:
        return None
    return (asked, answered) if at.host == back_at.host and 0 < answered <= asked - max(SOME, PING_LOSS * asked) else None


def _unbroken(there: Walk, back: Walk) -> Path:
    """The answer when no loss is proven."""
    a, b, hops = there.a, there.b, there.hops + back.hops
    doubts = there.doubts + [t("trace_answer.old_flows", x=site.where) for site in (a, b) if site.end["alive"] is False][:1]
    words = {"a": a.name, "b": b.name, "tap": back.b.end["interface"], "x": back.b.where}
    probed = any(one.probed for one in there.tools.values())
    asked, answered = ({flow["mean_bytes"] for flow in walk.sent if flow["protocol"] == TCP and flow["more"]} for walk in (there, back))
    refused = answered and answered <= _RESET and (probed or (asked and asked <= {_SYN, _SHORT_SYN}))
    if refused and there.service.port:
        return _broken("refused", there, hops)
    if (there.captured(b, capture="syn") or 0) >= SOME and back.captured(back.a, capture="syn") == 0:
        return _broken("no_new_connections", there, there.hops)
    # A connection that gets beyond its SYN proves that the replies arrive.
    if asked <= {_SYN}:
        back.doubt_shared_flows()
    if asked == answered == {_SYN}:
        return _broken("no_handshake" if all(hop["seen"] for hop in back.hops) else "hidden", back, hops)
    doubts += [t(f"trace_answer.{name}", **words) for name in _icmp_doubts(there, back, probed)]
    if blind := [hop for hop in hops if hop["seen"] is None]:
        path = _unknown(" ".join([t("trace_answer.unknown", n=len(blind), total=len(hops), why=blind[0]["why"]), *doubts]), hops)
        unseen_tunnel = a.host != b.host and None in (a.flows(), b.flows())
        return {**path, "hosts": [a.where, b.where], "checks": ["underlay.firewall"]} if unseen_tunnel else path
    if doubts:
        return _unknown(" ".join([t("trace_answer.some_work", **words), *doubts]), hops)
    # Say where the evidence ends.
    if refused:
        answer = t("trace_answer.refused", **words)
    elif probed and there.sent and {(flow["protocol"], flow["mean_bytes"]) for flow in there.sent} <= PROBE_REPLIES:
        answer = t("trace_answer.works_probes_only", **words)
    elif a.end["outside"]:
        answer = t("trace_answer.works_inside", **words)
    elif probed:
        answer = t("trace_answer.works_probed", **words)
    else:
        answer = t("trace_answer.works", **words) if back.is_delivered() else t("trace_answer.works_busy", **words)
    hosts = list(dict.fromkeys(hop["host"] for hop in hops))
    return {
        "outcome": "works",
        "kind": "",
        "answer": answer,
        "fix": "",
        "hosts": hosts,
        "hops": hops,
        # If the tunnel works and no ping between the hosts does, the network only filters pings.
        "checks": [one for one in (*_BETWEEN, *_MTU) if one != "underlay.ping.peer"],
    }


def _icmp_doubts(there: Walk, back: Walk, probed: bool) -> Iterator[str]:
    """Names of the sentences that apply when the ICMP packets of the two directions don't match."""
    only_replies = back.captured(back.a, "reply") and not back.captured(back.a, "error")
    if there.reached and back.sent and not _icmp_sizes(back):
        yield "maybe_no_replies"
    if there.sent and _icmp_sizes(back) and not _icmp_sizes(there) and not only_replies:
        yield "maybe_rejected"
    # Both VMs reply to probes and every ping has one reply, so as many ICMP packets should leave the sender as reach it.
    out, home = (packets_in(flow for flow in flows if flow["protocol"] == ICMP) for flows in (there.sent, back.arrived))
    if probed and 0 < out <= home - FEW:
        yield "deaf_sender"


def _parts(walk: Walk, back: Walk) -> list[Service]:
    """The kinds of traffic to follow one by one, so that a ping that works does not hide a connection that fails."""
    packets: Counter[Service] = Counter()
    for flow in walk.matching(walk.a) or ():
        if flow["active"] and flow["protocol"] and not flow["arp"] and not flow["tunnel_from"]:
            packets[Service(flow["protocol"], flow["to_port"])] += max(1, flow["more"])
    # Nobody answers the sender's own ICMP errors.
    if _rejected(back, replace(walk, sent=[])):
        del packets[Service(ICMP)]
    kinds = {*packets, *(Service(flow["protocol"], flow["from_port"]) for flow in back.sent)}
    return [part for part, count in packets.most_common(10) if count >= SOME and len(kinds) > 1]


def _lossy(there: Walk, back: Walk) -> Walk | None:
    """The direction in which the tunnel loses a part of the packets, with that hop marked.

    Each host counts over its own interval, and these cancel out in the product of both directions. Offloads change the number of
    packets, so bytes must be missing too. A flow that was created between the samples has not counted everything.
    """
    both = (there, back)
    if (there.a.host, there.b.host) != (back.b.host, back.a.host) or there.a.host == there.b.host:
        return None
    if not all(
        bytes_in(one.sent) and bytes_in(one.arrived) and all(flow["more"] < flow["packets"] for flow in one.arrived) for one in both
    ):
        return None
    packets, size = (prod(total(one.arrived) / total(one.sent) for one in both) for total in (packets_in, bytes_in))
    walk = min(both, key=lambda one: packets_in(one.arrived) / packets_in(one.sent) * one.a.seconds / one.b.seconds)
    if max(packets, size) > 1 - LOSS or (1 - packets) * packets_in(walk.sent) < FEW:
        return None
    walk.large = (bytes_in(walk.sent) - bytes_in(walk.arrived)) >= SMALL * (1 - packets) * packets_in(walk.sent) and size < packets / 2
    walk.stop = "too_large" if walk.a.passes_small_only(walk.b.tunnel_addresses) else "lossy"
    walk.wrong = str(min(90, 10 * round(10 * (1 - packets))))
    next(hop for hop in walk.hops if hop["host"] == walk.b.where)["seen"] = False
    return walk


def _unknown(answer: str, hops: list[Hop]) -> Path:
    return {
        "outcome": "unknown",
        "kind": "",
        "answer": answer,
        "fix": "",
        "hosts": [hop["host"] for hop in hops if not hop["seen"]][:1],
        "hops": hops,
        "checks": [],
    }


def _taken(walks: list[Walk]) -> Walk:
    """Of the walks through each uplink, the one that packets take, with the routing at the edge. An idle gateway is never blamed."""

    def progress(walk: Walk) -> tuple[bool, bool, bool, bool, int]:
        seen = [hop["seen"] for hop in walk.hops]
        carried = any(hop["seen"] and hop["evidence"] in (FLOWS, CAPTURE) and hop["host"] == walk.b.where for hop in walk.hops)
        idle = walk.stop == "wrong_host" or (walk.stop == "uplink_down" and not carried)
        return walk.entered, carried and not walk.stop, not idle, None in seen and not carried, seen.count(True)

    walk = max(walks, key=progress)
    if walk.b.end["outside"] and (route := best_route(walk.topology, walk.b)) and route[0] and not walk.stop:
        walk.hop(walk.b, route[1], True, API)
    if walk.a.end["outside"] and walk.b.end["floating"]:
        address = walk.b.end["floating"][0]
        states = {one.a.where: _announces(one.a, address) for one in walks}
        missing = set(states.values()) == {False} and not walk.entered and walk.stop in ("never_came", "at_uplink", "lost_between")
        if missing:
            walk.hops, walk.stop, walk.wrong = [], "not_announced", address
        if walk.stop and not walk.entered and not any(states.values()):
            walk.doubts += sorted({text for one in walks for text in _bgp_obstacles(one.a)})
        if missing or states[walk.a.where]:
            walk.hop(walk.a, t("hop.announced", address=address), not missing, BGP)
            walk.hops.insert(0, walk.hops.pop())
    return walk


def _announces(gateway: Site, address: str) -> bool | None:
    """Whether a gateway originates a route for the address and sends it to a peer; None: not known, or it has no BGP."""

    def announces(router: Router) -> bool | None:
        routes, peers = router["routes"], router["peers"]
        if routes is None or peers is None or not routes["complete"]:
            return None
        sends = any(one["state"] == "established" and one["prefixes_sent"] != 0 for one in peers)
        if not sends or not any(one["best"] and holds(one["network"], address) for one in routes["own"]):
            return False
        return None if router["filters_out"] else True

    states = set(map(announces, _routers(gateway)))
    return True if True in states else False if states == {False} else None


def _routers(gateway: Site) -> list[Router]:
    bgp = gateway.facts and gateway.facts.get("bgp")
    return bgp["routers"] if bgp else []


def _bgp_obstacles(gateway: Site) -> Iterator[str]:
    """Sentences about what a gateway's configuration does to hold announcements back."""
    for router in _routers(gateway):
        for peer in router["peers"] or ():
            if peer["state"] == "idle_admin":
                yield t("trace_answer.bgp_shutdown", x=gateway.where, peer=peer["address"])
            elif peer["state"] == "established" and router["filters_out"]:
                yield t("trace_answer.bgp_filter", x=gateway.where, peer=peer["address"])


def explained(path: Path, ends: Iterable[End], causes: Iterable[Mapping[str, Any]]) -> tuple[Path, list[Mapping[str, Any]]]:
    """The path, and the causes of a diagnosis that can explain it: of the right kind, and about these hosts, taps and this direction.

    If packets get through, a cause that is about both hosts means that not all of them do.
    """
    works, hosts = path["outcome"] == "works", set(path["hosts"])
    on_path, taps = {"", *(hop["host"] for hop in path["hops"])}, {end["interface"] for end in ends}

    def fits(finding: Mapping[str, Any]) -> bool:
        check, subject = finding["check"], finding["subject"]
        if check.startswith("underlay.firewall"):
            side = path["hosts"][:1] if subject["key"].endswith(" out") else path["hosts"][-1:]
            if subject["name"] != "tunnel" or (path["kind"] == "lost_between" and subject["host"] not in side):
                return False
        other_vm = subject["name"].startswith("tap") and subject["name"] not in taps
        other_peer = subject["kind"] in ("pair", "route") and not on_path >= {subject["host"], subject["peer"]}
        return check.startswith(tuple(path["checks"])) and not other_vm and not other_peer

    fitting = []
    for cause in causes:
        about = {one["subject"][side] for one in cause["findings"] if fits(one) for side in ("host", "peer")}
        if hosts <= about if works else hosts & about:
            fitting.append(cause)
    if works and fitting and len(hosts) > 1:
        answer = t("trace_answer.impaired", x=path["hosts"][0], y=path["hosts"][1])
        return {**path, "outcome": "broken", "kind": IMPAIRED, "answer": answer}, fitting
    if path["outcome"] == "unknown" and fitting:
        return {**path, "answer": t("trace_answer.likely_tunnel", x=path["hosts"][0], y=path["hosts"][1])}, fitting
    return path, [] if works else fitting


def _broken(kind: str, walk: Walk, hops: list[Hop], reached: bool = False) -> Path:
    """The answer for packets that end at a place. reached: the forward path works, even if not all of its hops were seen."""
    a, b, last, before = walk.a, walk.b, hops[-1]["host"], []
    if walk.way == "back" and (reached or all(hop["seen"] for hop in hops if hop["way"] == "there")):
        before.append(t("trace_answer.leaves" if a.end["outside"] else "trace_answer.reaches", a=b.name, b=a.name))
        if kind not in ("never_came", "at_uplink", "hidden", "lossy"):
            before.append(t("trace_answer.way_back"))
    if walk.at_receiver and kind != "not_announced":
        if any(hop["evidence"] == FLOWS and hop["host"] == b.where and hop["seen"] for hop in walk.hops):
            before.append(t("trace_answer.reaches", a=a.name, b=b.where))
        a, b = b, a
    words = {
        "a": a.name, "b": b.name, "x": a.where, "y": b.where, "tap": a.end["interface"], "port": a.end["port"],
        "other_port": b.end["port"], "other_tap": b.end["interface"], "reason": walk.reason, "wrong": walk.wrong, "last": last,
        "seconds": round(a.seconds), "total": packets_in(walk.sent), "option": "",
        "why": next((hop["why"] for hop in hops if hop["seen"] is None), ""),
    }  # fmt: skip
    after = [t("trace_answer.large")] if walk.large and kind in ("lost_between", "lossy") and not (a.pinged or walk.doubts) else []
    if kind in ("never_left", "never_came") and walk.service.protocol:
        after.append(t("trace_answer.only_service", traffic=security.traffic(walk.service)))
    if kind == "lost_between":
        after += [t("trace_answer.static_arp", x=a.where, address=one) for one in a.static_neighbours(b.tunnel_addresses)[:1]]
        out, home = a.route_to(b), b.route_to(a)
        if out and home and not out["gateway"] and home["gateway"]:
            after.append(t("trace_answer.on_link", x=a.where, y=b.where, network=out["destination"], link=out["link"]))
        stack = b.facts and b.facts["stack"]
        if stack and stack["delta"] and stack["delta"]["reverse_path_drops"]:
            after.append(t("trace_answer.rp_filter", x=a.where, y=b.where))
    announced = any(hop["evidence"] == BGP and hop["seen"] for hop in hops)
    # An exact fix means that the reason is known already.
    checks = [] if walk.fix else [one for one in PLACES[kind] if not (announced and one == "bgp.")]
    if PLACES[kind] is _BETWEEN and (kind != "lost_between" or not 0 < largest_in(walk.sent) < SMALL / 2):
        checks += _MTU
    maybe_outside = kind == "hidden" and a.end["outside"] and words["why"] == t("unseen.no_flow")
    if kind in _MUTE and not b.end["outside"]:
        words["option"] = "-e midonet_probe=true"
    return {
        "outcome": "broken",
        "kind": kind,
        "answer": " ".join([*before, t(f"trace_answer.{kind}", **words), *after, *walk.doubts]),
        "fix": walk.fix or t("trace_fix.hidden_outside" if maybe_outside else f"trace_fix.{kind}", **words),
        "hosts": list(dict.fromkeys([a.where, b.where]))
        if PLACES[kind] is _BETWEEN
        else [{"wrong_mac": a.where, "refused": b.where}.get(kind, last)],
        "hops": hops,
        "checks": checks,
    }


def _owners(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str, str]:
    """The host of each tunnel address, by its inventory name where that is known."""
    names = {host["id"]: host["name"] or host["id"] for host in topology["hosts"] or ()}
    names.update({agent["host_id"]: name for name, told in facts.items() if (agent := told["agent"]) and agent["host_id"]})
    return {one["address"]: names.get(one["host_id"] or "", one["address"]) for one in topology["members"] or () if one["address"]}
