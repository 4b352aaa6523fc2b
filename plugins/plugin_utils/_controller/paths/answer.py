# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The answer of a trace: its place, sentence and fix, and the causes that explain it. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Literal, TypedDict

from ..texts import t
from . import security
from .edge import at_the_edge
from .ends import End, Service
from .tools import can_probe
from .walk import BGP, DETOUR, FEW, FLOWS, LINKS, LOSS, SMALL, Hop, Walk, bytes_in, largest_in, packets_in


class Path(TypedDict):
    outcome: Literal["works", "broken", "unknown"]
    kind: str  # a key of PLACES; empty when nothing is broken
    answer: str
    fault: str  # the part of the answer that is about the fault; empty when nothing is broken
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
    "inactive": AGENT_CHECKS,
    "port_down": (),
    "no_route_inside": (),
    "silent": (),
    "never_left": ("agent.process.midolman", "overlay.datapath.upcalls", "overlay.datapath.lost"),
    "tap_filter": (),
    "wrong_address": (),
    "wrong_mac": (),
    "no_agent": AGENT_CHECKS,
    "no_agent_there": _BETWEEN + AGENT_CHECKS,
    "no_answer_to_arp": AGENT_CHECKS,
    "dropped": ("overlay.zone", *AGENT_CHECKS),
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
    "no_reply": (),
    "few_answers": (),
    "rejected": (),
    "refused": (),
    "no_handshake": (),
    "no_new_connections": (),
    "lost_outside": (),
    "some_lost": _BETWEEN,
    "bounced": (),
    "replies_ignored": (),
    "not_sent": _BETWEEN,
    "stuck": ("underlay.firewall", "underlay.route", "underlay.link", *AGENT_CHECKS),
    "not_reassembled": _MTU,
    "not_delivered": ("underlay.firewall", *AGENT_CHECKS),
    "uplink_down": _ROUTING + AGENT_CHECKS,
    "not_announced": _ROUTING,
    "no_floating": (),
    "no_route": _ROUTING,
    "no_prefixes": _ROUTING,
    "not_out": _ROUTING,
    "uplink_drops": (),
    "never_came": _ROUTING,
    "at_uplink": _ROUTING,
    "hidden": _BETWEEN,
    "no_replies": _BETWEEN,
}

# Packets get through, and a cause of the diagnosis tells that not all of them do.
IMPAIRED = "impaired"

# These follow from missing packets alone, so every earlier hop must have been seen.
_CONCLUDED = ("silent", "lost_between", "never_came", "at_uplink")
TAPS = ("unbound", "no_tap", "tap_down", "not_plugged", "inactive", "uplink_down")
MUTE = ("silent", "never_left")
PARTIAL = ("lossy", "some_lost", "lost_outside", "few_answers")


def stopped(there: Walk, walk: Walk) -> Path:
    """The answer when no packets get beyond a hop. `walk` is the direction in which they stop."""
    hops = there.hops if walk is there else there.hops + walk.hops
    if walk.stop == DETOUR:
        return unknown(t("trace_answer.detour", a=walk.a.name, b=walk.b.name, x=walk.a.where, gateway=walk.wrong), hops)
    mute = walk.stop in MUTE
    if mute and any(one.probed for one in walk.tools.values()):
        # The sender need not answer anything to reach the receiver.
        if walk is not there and (walk.a.outside_flows("sent") or 0) >= FEW:
            return broken("no_reply", walk, hops)
        return unknown(" ".join([t("trace_answer.maybe_no_reply", a=walk.a.name), *walk.doubts]), hops)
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
        return broken("no_replies" if undecided and not reached else "hidden", walk, hops, reached)
    if not unanswered:
        path = broken(walk.stop, walk, hops)
        return one_way(path) if walk is not there and walk.stop == "never_came" and _may_be_one_way(there) else path
    sent, arrived, answers = packets_in(there.sent), packets_in(there.arrived), there.b.outside_flows("received")
    if sent - arrived >= FEW and bytes_in(there.arrived) / there.b.seconds < (1 - LOSS) * bytes_in(there.sent) / there.a.seconds:
        there.doubts.append(t("trace_answer.maybe_lossy", x=there.a.where, y=there.b.where, n=arrived, total=sent))
    # The VM is blamed only if its tap proves that the packets went in and that no answers came out.
    proven = there.is_delivered() and answers is not None and answers <= arrived / 2
    path = broken("no_answer" if proven else "no_answer_seen", there, hops)
    return one_way(path) if _may_be_one_way(there) else path


def _may_be_one_way(walk: Walk) -> bool:
    return bool(walk.sent) and all(Service(flow["protocol"], flow["to_port"] or walk.service.port).may_be_one_way for flow in walk.sent)


def one_way(path: Path) -> Path:
    """The answer for UDP that is delivered and not answered, which need not be a fault."""
    return {**path, "outcome": "unknown", "answer": f"{path['answer']} {t('trace_answer.one_way')}"}


def unknown(answer: str, hops: list[Hop]) -> Path:
    return {
        "outcome": "unknown",
        "kind": "",
        "answer": answer,
        "fault": "",
        "fix": "",
        "hosts": [hop["host"] for hop in hops if not hop["seen"]][:1],
        "hops": hops,
        "checks": [],
    }


def works(there: Walk, back: Walk, doubts: list[str], extent: str) -> Path:
    """The answer when every hop was seen. `extent` names the sentence that says where the evidence ends."""
    a, b, hops = there.a, there.b, there.hops + back.hops
    doubts = doubts + [t("trace_answer.old_flows", x=site.where) for site in (a, b) if site.end["alive"] is False][:1]
    words = {"a": a.name, "b": b.name, "tap": back.b.end["interface"], "x": back.b.where}
    if blind := [hop for hop in hops if hop["seen"] is None]:
        path = unknown(" ".join([t("trace_answer.unknown", n=len(blind), total=len(hops), why=blind[0]["why"]), *doubts]), hops)
        unseen_tunnel = a.host != b.host and None in (a.flows(), b.flows())
        return {**path, "hosts": [a.where, b.where], "checks": ["underlay.firewall"]} if unseen_tunnel else path
    if doubts:
        return unknown(" ".join([t("trace_answer.some_work", **words), *doubts]), hops)
    return {
        "outcome": "works",
        "kind": "",
        "answer": t(f"trace_answer.{'works_inside' if a.end['outside'] else extent}", **words),
        "fault": "",
        "fix": "",
        "hosts": list(dict.fromkeys(hop["host"] for hop in hops)),
        "hops": hops,
        # If the tunnel works and no ping between the hosts does, the network only filters pings.
        "checks": [one for one in (*_BETWEEN, *_MTU) if one != "underlay.ping.peer"],
    }


def without_probes(path: Path) -> Path:
    """The answer when probes were asked for and cannot be made. The user may have counted on them, so silence proves nothing."""
    if path["kind"] not in (*MUTE, "never_came") or path["hops"][-1]["way"] != "there":
        return path
    return {**path, "outcome": "unknown", "checks": [], "answer": t("trace_answer.no_probes", answer=path["answer"])}


def of_service(path: Path, service: Service) -> Path:
    """The answer for one kind of traffic, while others get through."""
    return {**path, "answer": t("trace_answer.one_service", traffic=security.traffic(service), answer=path["answer"])}


def with_another(path: Path, other: Path | str) -> Path:
    """The answer, with a second fault further along the path."""
    sentence = other if isinstance(other, str) else other["fault"]
    # One link that loses packets usually loses them in both directions.
    both_ways = (
        not isinstance(other, str) and (other["kind"], other["hosts"]) == (path["kind"], path["hosts"][::-1]) and len(path["hosts"]) > 1
    )
    return {**path, "answer": t("trace_answer.also_back" if both_ways else "trace_answer.also", answer=path["answer"], other=sentence)}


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
    if path["outcome"] == "unknown" and not path["kind"] and fitting:
        return {**path, "answer": t("trace_answer.likely_tunnel", x=path["hosts"][0], y=path["hosts"][1])}, fitting
    return path, [] if works else fitting


def broken(kind: str, walk: Walk, hops: list[Hop], reached: bool = False) -> Path:
    """The answer for packets that end at a place. reached: the forward path works, even if not all of its hops were seen."""
    kind = at_the_edge(kind, walk)
    a, b = (walk.b, walk.a) if walk.at_receiver and kind != "not_announced" else (walk.a, walk.b)
    last, why = hops[-1]["host"], next((hop["why"] for hop in hops if hop["seen"] is None), "")
    words = {
        "a": a.name, "b": b.name, "x": a.where, "y": b.where, "tap": a.end["interface"], "port": a.end["port"],
        "other_port": b.end["port"], "other_tap": b.end["interface"], "reason": walk.reason, "wrong": walk.wrong, "last": last,
        "seconds": round(a.seconds), "total": walk.sample or packets_in(walk.sent), "option": _option(kind, walk), "why": why,
    }  # fmt: skip
    fault = " ".join([t(f"trace_answer.{kind}", **words), *_hints(kind, walk, hops), *walk.doubts])
    maybe_outside = kind == "hidden" and a.end["outside"] and why == t("unseen.no_flow")
    fix = "hidden_outside" if maybe_outside else "no_way_in" if (kind, walk.way) == ("never_came", "back") else kind
    fix = "maybe_too_large" if walk.large and kind == "lost_between" else fix
    # Routes are learnt on the gateway, wherever packets end for want of them.
    named = {"wrong_mac": a.where, "refused": b.where, "no_route": b.where, "no_prefixes": b.where}.get(kind, last)
    between = list(dict.fromkeys([a.where, b.where]))
    return {
        "outcome": "broken",
        "kind": kind,
        "answer": " ".join([*_lead(kind, walk, hops, reached), fault]),
        "fault": fault,
        "fix": walk.fix or t(f"trace_fix.{fix}", **words),
        "hosts": between if PLACES[kind] is _BETWEEN else [named],
        "hops": hops,
        "checks": _checks(kind, walk, hops),
    }


def _lead(kind: str, walk: Walk, hops: list[Hop], reached: bool) -> Iterator[str]:
    """Sentences that say how far packets get before the fault."""
    a, b, forward = walk.a, walk.b, [hop["seen"] for hop in hops if hop["way"] == "there"]
    if walk.way == "back" and (reached or (forward and all(forward))):
        yield t("trace_answer.leaves" if a.end["outside"] else "trace_answer.reaches", a=b.name, b=a.name)
        if kind not in ("never_came", "at_uplink", "hidden", "lossy", "replies_ignored", "no_reply"):
            yield t("trace_answer.way_back")
    came = any(hop["evidence"] == FLOWS and hop["host"] == b.where and hop["seen"] for hop in walk.hops)
    if came and walk.at_receiver and kind != "not_announced" and a.host != b.host:
        yield t("trace_answer.reaches", a=a.name, b=b.where)


def _hints(kind: str, walk: Walk, hops: list[Hop]) -> Iterator[str]:
    """Sentences about what else on the two hosts points to a reason."""
    a, b = walk.a, walk.b
    if walk.large and kind in ("lost_between", "lossy") and not (a.pinged or walk.doubts):
        yield t("trace_answer.large")
    if kind in ("never_left", "never_came") and walk.service.protocol and walk.way == "there":
        yield t("trace_answer.only_service", traffic=security.traffic(walk.service))
    if kind in ("lost_between", "not_sent"):
        yield from (t("trace_answer.static_arp", x=a.where, address=one) for one in a.static_neighbours(b.tunnel_addresses)[:1])
        out, home = a.route_to(b), b.route_to(a)
        if out and home and not out["gateway"] and home["gateway"]:
            yield t("trace_answer.on_link", x=a.where, y=b.where, network=out["destination"], link=out["link"])
    stack = b.facts and b.facts["stack"]
    if kind in ("lost_between", "not_delivered") and stack and stack["delta"] and stack["delta"]["reverse_path_drops"]:
        yield t("trace_answer.rp_filter", x=a.where, y=b.where)
    left_by = next((hop["host"] for hop in reversed(hops) if hop["way"] == "there"), a.where)
    if kind in ("dropped", "stuck") and walk.way == "back" and a.end["outside"] and not b.end["floating"] and left_by != a.where:
        yield t("trace_answer.nat_state", x=a.where, y=left_by)


def _option(kind: str, walk: Walk) -> str:
    """The opt-in tool that would tell more, if there is one."""
    if kind in MUTE and can_probe(walk.a.end, walk.b.end, walk.service):
        return "-e midonet_probe=true"
    return "-e midonet_capture=true" if kind == "hidden" and not any(one.captured for one in walk.tools.values()) else ""


def _checks(kind: str, walk: Walk, hops: list[Hop]) -> list[str]:
    """Prefixes of the checks whose failures can explain the place. An exact fix means that the reason is known already."""
    announced = any(hop["evidence"] == BGP and hop["seen"] for hop in hops)
    # Beside a capture or the packets' size, the tunnel checks only repeat the loss, with a less exact fix.
    repeats = ["bgp."] * announced + ["overlay.tunnel"] * bool(walk.lost or walk.large)
    checks = [] if walk.fix else [one for one in PLACES[kind] if one not in repeats]
    checks += ["overlay.tunnel.udp_port"] if "overlay.tunnel" in PLACES[kind] and not walk.fix else []
    checks += ["agent.process"] if kind == "tap_drops" and not walk.reason else []
    largest = max((one.size for one in walk.lost), default=largest_in(walk.sent))
    too_small = kind in ("lost_between", "not_sent") and 0 < largest < SMALL / 2
    return [*checks, *_MTU] if PLACES[kind] is _BETWEEN and not too_small else checks
