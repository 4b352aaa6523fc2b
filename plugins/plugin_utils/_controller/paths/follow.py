# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow packets from one VM to another through taps, flows and tunnels, and back. PRIVATE to the collection: may change
without notice.

With captures, captured.py follows single packets. Otherwise walk.py examines the flows and counters of one direction, and this module
weighs the two directions against each other.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from math import prod

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.path_flows import PathFlow
from ....module_utils._host.facts.topology import Topology
from ..texts import t
from . import blocked, captured, security
from .answer import MUTE, PARTIAL, TAPS, Path, broken, of_service, stopped, unknown, with_another, works
from .edge import taken
from .ends import ICMP, TCP, End, Service, sites
from .tools import PROBE_REPLIES, Results
from .walk import ANY, API, FEW, FLOWS, LOSS, PING_LOSS, SMALL, SOME, LinkRule, Walk, bytes_in, packets_in

# Places before the receiver's tap that say nothing about it.
_EARLY = ("silent", "never_left", "tap_filter", "wrong_address", "no_agent", "lost_between", "lossy", "too_large", "not_sent", "hidden")
# Places that flows can prove where a capture was too short or too uniform to show them.
_PROVEN = ("dropped", "no_new_connections", "lossy", "tap_drops", "tap_filter")
_NO_ANSWER = ("no_answer", "no_answer_seen", "no_replies", "never_came")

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
        return unknown(t("trace_answer.no_uplink"), [])
    given = (owners, topology, service, tools or {}, link_rule)
    there = [Walk("there", a, b, *given) for a in starts for b in goals]
    back = [Walk("back", b, a, *given) for b in goals for a in starts]
    path = captured.answer(there, back)
    if path is None or (path["outcome"] == "works" and not captured.is_exact(there)):
        by_flows = _by_flows(there, back, service)
        path = by_flows if path is None or by_flows["kind"] in _PROVEN else path
    if explained := blocked.corrected(path, there[0].afresh()):
        return explained
    return _with_known_faults(path, there[0].afresh()) if len(there) == 1 else path


def _with_known_faults(path: Path, walk: Walk) -> Path:
    """Add what is known without traffic to stop packets further along: the receiver's tap, its port, and the security groups."""
    reason = walk.why_dropped([walk.service])
    # Probes travel as replies, which security groups let through.
    if walk.fix and any(one.probed for one in walk.tools.values()) and path["kind"] not in (*TAPS, "dropped"):
        walk.reason = reason
        walk.tap(walk.a)
        walk.hop(walk.a, t("hop.simulation"), False, API)
        dropped = broken("dropped", walk, walk.hops)
        return with_another(dropped, path) if path["outcome"] == "broken" and path["kind"] not in MUTE else dropped
    if path["outcome"] != "broken" or path["hops"][-1]["way"] != "there" or path["kind"] not in _EARLY or walk.b.end["outside"]:
        return path
    if stop := walk.tap(walk.b):
        return with_another(path, broken(stop, walk, walk.hops))
    return with_another(path, f"{reason}.") if walk.fix and reason not in path["answer"] else path


def _by_flows(forward: list[Walk], backward: list[Walk], service: Service) -> Path:
    """The answer from flows and counters. Each list has one walk for every uplink."""
    there = taken([one.afresh(service=service).run() for one in forward])
    if there.stop:
        return stopped(there, there)
    if refused := _dropped_connections(there):
        return refused
    # A flow for any address also counts the packets of other VMs.
    requests = packets_in(there.sent) or packets_in(flow for flow in there.arrived if flow["sources"])
    back = taken([one.afresh(service=service, requests=requests).run() for one in backward])
    back.doubts = there.doubts = there.doubts + back.doubts
    if kind := "wrong_mac" if back.stop in MUTE and there.misaddressed() else there.undelivered(answered=back.entered or not back.stop):
        return broken(kind, there, there.hops)
    if _rejected(there, back):
        return broken("rejected", there, there.hops)
    if back.stop:
        return stopped(there, back)
    # A bridge floods packets for an unknown MAC address, so they reach the tap, and the VM discards them.
    flooded = back.misaddressed() and back.wrong not in {flow["from_mac"] for flow in there.sent}
    if kind := "wrong_mac" if flooded else back.undelivered(answered=True):
        return broken(kind, back, there.hops + back.hops)
    for part in _parts(there, back) if service == ANY else ():
        path = _by_flows(forward, backward, part)
        if not path["kind"]:
            continue
        # UDP need not have an answer.
        if part.may_be_one_way and path["kind"] in _NO_ANSWER:
            there.doubts.append(t("trace_answer.maybe_one_way", traffic=security.traffic(part)))
        elif path["kind"] == "hidden":
            there.doubts.append(t("trace_answer.maybe_service", traffic=security.traffic(part)))
        else:
            return path if path["kind"] in PARTIAL else of_service(path, part)
    return _partly(there, back) or _unbroken(there, back)


def _openings(flows: list[PathFlow]) -> list[PathFlow]:
    """The flows of single TCP connections that have carried nothing but SYNs. The packet that creates a flow is not counted."""
    return [
        flow for flow in flows if flow["protocol"] == TCP and flow["from_port"] and (flow["mean_bytes"] == _SYN or flow["packets"] == 0)
    ]


def _dropped_connections(there: Walk) -> Path | None:
    """The answer when the agent drops new connections to a port while older ones go on."""
    ports = {flow["to_port"] for flow in there.sent}
    dropped = [flow for flow in _openings(there.in_use()) if not flow["out_ports"] and flow["to_port"] in ports]
    if sum(max(1, flow["more"]) for flow in dropped) < 2:
        return None
    walk = there.afresh(hops=there.hops[:2], service=Service(TCP, dropped[0]["to_port"]))
    walk.hop(walk.a, t("hop.new_connections"), False, FLOWS)
    walk.reason = walk.why_dropped([walk.service])
    path = broken("dropped", walk, walk.hops)
    return {**path, "answer": t("trace_answer.only_new", answer=path["answer"])}


def _unanswered_connections(there: Walk, back: Walk) -> bool:
    """Whether most new connections have no flow back. The hosts don't sample at the same instant, so the latest one may lack it."""
    answered, opened = {flow["to_port"] for flow in back.leaving() or ()}, _openings(there.sent)
    if None in answered or back.a.flows() is None or there.b.end["outside"]:
        return False
    missing = [flow for flow in opened if flow["from_port"] not in answered]
    return sum(max(1, flow["more"]) for flow in missing) >= SOME and 2 * len(missing) > len(opened)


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


def _icmp_sizes(walk: Walk) -> set[int]:
    """The mean frame size of each ICMP flow in use in this direction, whichever service is traced."""
    flows = walk.sent if walk.reached else walk.afresh(service=ANY).in_use()
    return {flow["mean_bytes"] for flow in flows if flow["more"] and flow["protocol"] == ICMP}


def _partly(there: Walk, back: Walk) -> Path | None:
    """The answer when only some of the packets are lost."""
    for walk in (there, back):
        if walk.held_back(missing=False):
            return broken("tap_filter", walk, there.hops if walk is there else there.hops + back.hops)
    hops = there.hops + back.hops
    if lossy := _lossy(there, back):
        return broken(lossy.stop, lossy, hops)
    near, far = (_pings(there, back, at_sender) for at_sender in (True, False))
    if near and far and near[0] - near[1] < 2 * (far[0] - far[1]):
        near = None
    if not (counts := near or far):
        return None
    there.wrong = t("trace_answer.replies", n=counts[1], total=counts[0])
    if near:
        return broken("some_lost", there, hops)
    if missing := there.missing_at_tap():
        there.reason = t("drop.counted", n=missing, total=there.b.in_flows("sent"))
        return broken("tap_drops", there, there.hops)
    return broken("lost_outside" if there.b.end["outside"] else "few_answers", there, there.hops)


def _pings(there: Walk, back: Walk, at_sender: bool) -> tuple[int, int] | None:
    """The numbers of pings and replies that one host counted, if replies are missing."""
    at, back_at = (there.a, back.b) if at_sender else (there.b, back.a)
    requests, replies = (there.sent, back.arrived) if at_sender else (there.arrived, back.sent)
    if not (requests and replies and all(flow["protocol"] == ICMP for flow in requests + replies)):
        return None
    asked, answered = packets_in(requests), packets_in(replies)
    return (asked, answered) if at.host == back_at.host and 0 < answered <= asked - max(SOME, PING_LOSS * asked) else None


def _unbroken(there: Walk, back: Walk) -> Path:
    """The answer when no loss is proven."""
    hops, probed = there.hops + back.hops, any(one.probed for one in there.tools.values())
    asked, answered = ({flow["mean_bytes"] for flow in walk.sent if flow["protocol"] == TCP and flow["more"]} for walk in (there, back))
    if answered and answered <= _RESET and (probed or (asked and asked <= {_SYN, _SHORT_SYN})):
        return broken("refused", there, hops)
    if _unanswered_connections(there, back):
        return broken("no_new_connections", there, there.hops)
    # A connection that gets beyond its SYN proves that the replies arrive.
    if asked <= {_SYN}:
        back.doubt_shared_flows()
    if asked == answered == {_SYN}:
        return broken("no_handshake" if all(hop["seen"] for hop in back.hops) else "hidden", back, hops)
    doubts = there.doubts + [t(f"trace_answer.{name}", a=there.a.name, b=there.b.name) for name in _icmp_doubts(there, back, probed)]
    only_probes = probed and there.sent and {(flow["protocol"], flow["mean_bytes"]) for flow in there.sent} <= PROBE_REPLIES
    if there.service.port and not (only_probes or any(flow["from_port"] for flow in back.sent)):
        doubts.append(t("trace_answer.any_port", traffic=security.traffic(there.service)))
    doubts += there.refusal()
    if probed:
        return works(there, back, doubts, "works_probes_only" if only_probes else "works_probed")
    return works(there, back, doubts, "works" if back.is_delivered() else "works_busy")


def _icmp_doubts(there: Walk, back: Walk, probed: bool) -> Iterator[str]:
    """Names of the sentences that apply when the ICMP packets of the two directions don't match."""
    if there.reached and back.sent and not _icmp_sizes(back):
        yield "maybe_no_replies"
    if there.sent and _icmp_sizes(back) and not _icmp_sizes(there):
        yield "maybe_rejected"
    # Beside other traffic, pings without a flow only show as a surplus on the taps.
    pings, replies = there.a.without_flow(), min(back.a.without_flow(), packets_in(back.arrived) - packets_in(back.sent))
    enough = pings >= max(FEW, LOSS * there.a.in_flows("received"))
    if there.sent and not there.reached and there.may_leave_no_flow() and enough and replies <= (1 - LOSS) * pings - 1:
        yield "maybe_pings_fail"
    # Both VMs reply to probes and every ping has one reply, so as many ICMP packets should leave the sender as reach it.
    out, home = (packets_in(flow for flow in flows if flow["protocol"] == ICMP) for flows in (there.sent, back.arrived))
    if probed and 0 < out <= home - FEW:
        yield "deaf_sender"


def _parts(walk: Walk, back: Walk) -> list[Service]:
    """The kinds of traffic to follow one by one, so that a ping that works does not hide a connection that fails."""
    packets: Counter[Service] = Counter()
    for flow in walk.in_use():
        if flow["protocol"]:
            packets[Service(flow["protocol"], flow["to_port"])] += max(1, flow["more"])
    # Nobody answers the sender's own ICMP errors.
    if _rejected(back, walk.afresh()):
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


def _owners(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str, str]:
    """The host of each tunnel address, by its inventory name where that is known."""
    names = {host["id"]: host["name"] or host["id"] for host in topology["hosts"] or ()}
    names.update({agent["host_id"]: name for name, told in facts.items() if (agent := told["agent"]) and agent["host_id"]})
    return {one["address"]: names.get(one["host_id"] or "", one["address"]) for one in topology["members"] or () if one["address"]}
