# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hand-built measurements between two VMs, for the tests of single modules.

    a 10.0.0.1 -- tap-a [c1] 172.16.0.1 ==== 172.16.0.2 [c2] tap-b -- b 10.0.0.2        gateway c3: 172.16.0.3

forward() and back() take the flows and captured packets, and options that say how the scene differs from a healthy one.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, ICMP, TCP, UDP, Packet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.drops import DropExplanation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.names import NamedObject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    Outcome,
    State,
    Termination,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import (
    Answer,
    Narration,
    Question,
    Reachability,
    RoundTrip,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Expectation, Traffic
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import Attachment
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.capture import Capture, CapturedPacket
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.measurements import Measurements, TraceContext
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import FLOWS, Direction, Observation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import ToolResults
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import Phrase
from msgspec.structs import replace

from tests.support.clouds.topology_sketch import built
from tests.support.traces.two_vms import flow

A, B, FLOATING, REMOTE = "10.0.0.1", "10.0.0.2", "203.0.113.9", "198.51.100.7"
MAC_A, MAC_B, MAC_ROUTER, MAC_OTHER = "fa:16:3e:00:00:01", "fa:16:3e:00:00:02", "ac:ca:ba:00:00:01", "fa:16:3e:99:99:99"
C1, C2, C3 = "172.16.0.1", "172.16.0.2", "172.16.0.3"
TUNNEL, TAP_A, TAP_B, OTHER_TAP = 3, 7, 8, 9  # ports of the datapath
HTTP = Service(TCP, 80)
ANYONE = {"sources": [], "destinations": []}  # the fields of a flow that matches any address
DROP = {"out_ports": [], "tunnel_to": []}
LARGE_PINGS_FAIL = {"ping": [{"peer": C2, "received": 3}], "ping_full_size": [{"peer": C2, "received": 0}]}


# Flows: each is on the host of "a" or "b", and counted some packets of one size between the samples.


class Placed(NamedTuple):
    side: str
    flow: dict[str, Any]


def _placed(side: str, usual: dict[str, Any], packets: int, size: int, fields: dict[str, Any]) -> Placed:
    return Placed(side, usual | {"more": packets, "packets": packets + 100, "mean_bytes": size} | fields)


def sent(count: int = 10, size: int = 98, **fields: Any) -> Placed:
    return _placed("a", flow(A, B, TAP_A, [TUNNEL], tunnel_to=[C2]), count, size, fields)


def arrived(count: int = 10, size: int = 98, **fields: Any) -> Placed:
    return _placed("b", flow(A, B, TUNNEL, [TAP_B], tunnel_from=C1), count, size, fields)


def replied(count: int = 10, size: int = 98, **fields: Any) -> Placed:
    return _placed("b", flow(B, A, TAP_B, [TUNNEL], tunnel_to=[C1]), count, size, fields)


def returned(count: int = 10, size: int = 98, **fields: Any) -> Placed:
    return _placed("a", flow(B, A, TUNNEL, [TAP_A], tunnel_from=C2), count, size, fields)


def requests(count: int = 10, size: int = 98, **fields: Any) -> list[Placed]:
    return [sent(count, size, **fields), arrived(count, size, **fields)]


def replies(count: int = 10, size: int = 98, **fields: Any) -> list[Placed]:
    return [replied(count, size, **fields), returned(count, size, **fields)]


# Captured packets, from a to b. Their number makes them distinct.


def packet(number: int, protocol: int, *words: int, **fields: Any) -> CapturedPacket:
    padded = (*words, *[0] * (7 - len(words)))
    return replace(CapturedPacket(101 + number / 1000, MAC_A, MAC_B, A, B, protocol, 84, number, False, padded), **fields)


def turned(one: CapturedPacket, **fields: Any) -> CapturedPacket:
    """Return a copy of the packet that is addressed from b to a."""
    return replace(one, **{"from_mac": MAC_B, "to_mac": MAC_A, "source": B, "destination": A} | fields)


def pings(count: int, first: int = 1, identifier: int = 7, **fields: Any) -> list[CapturedPacket]:
    return [packet(number, ICMP, 8 << 8, 0, identifier, number, **fields) for number in range(first, first + count)]


def segment(number: int, flags: str, seq: int = 0, ack: int = 0, data: int = 0, ports: Any = (40000, 80), **fields: Any) -> CapturedPacket:
    bits = sum({"S": 2, "R": 4, "A": 16}[flag] for flag in flags)
    return packet(number, TCP, *ports, *divmod(seq, 65536), *divmod(ack, 65536), 5 << 12 | bits, size=40 + data, **fields)


def syns(count: int, first: int = 1) -> list[CapturedPacket]:
    return [segment(number, "S", ports=(40000 + number, 80)) for number in range(first, first + count)]


def segments(count: int, first: int = 1, data: int = 100, **fields: Any) -> list[CapturedPacket]:
    """Build TCP data segments, each on a separate connection."""
    return [segment(n, "A", seq=n * 10000, data=data, ports=(40000 + n, 80), **fields) for n in range(first, first + count)]


def datagrams(count: int, first: int = 1, port: int = 5000) -> list[CapturedPacket]:
    return [packet(number, UDP, 40000 + number, port, 64) for number in range(first, first + count)]


def answers(packets: list[CapturedPacket], flags: str = "A", **fields: Any) -> list[CapturedPacket]:
    """Build b's reply to each packet. `flags` are the TCP flags of the replies."""

    def answer(one: CapturedPacket) -> CapturedPacket:
        if one.protocol == TCP:
            return segment(one.ip_id, flags, ack=one.sequence_number + max(1, one.payload_size), ports=one.reverse_ports)
        return packet(one.ip_id, one.protocol, *((0, 0) if one.protocol == ICMP else one.reverse_ports), *one.header_words[2:])

    return [turned(answer(one), **fields) for one in packets]


def errors(packets: list[CapturedPacket], kind: int = 3, code: int = 3, mtu: int = 0) -> list[CapturedPacket]:
    return [turned(packet(900 + one.ip_id, ICMP, kind << 8 | code, 0, 0, mtu, one.ip_id)) for one in packets]


def arp(operation: int, **fields: Any) -> CapturedPacket:
    return packet(0, ARP, operation, **fields)


class Seen(NamedTuple):
    """Packets that pass the first `points` of the four capture points of their direction."""

    packets: list[CapturedPacket]
    points: int = 4


def _captures(seen: list[Seen], uncaptured: Any, full: Any) -> dict[str, dict[str, Capture]]:
    order = ["a_tap", "a_wire", "b_wire", "b_tap"]
    found: dict[str, list[CapturedPacket]] = {point: [] for point in order}
    for packets, points in seen:
        for one in packets:
            path, ends = (order[::-1], (C2, C1)) if one.destination == A and one.from_mac != MAC_A else (order, (C1, C2))
            in_tunnel = replace(one, tunnel_from=ends[0], tunnel_to=one.tunnel_to or ends[1])
            for point in path[:points]:
                found[point].append(in_tunnel if point.endswith("wire") else replace(one, tunnel_to=""))
    labels = dict(zip(order, ["from:tap-a", f"tunnel:{C2}", f"tunnel:{C1}", "to:tap-b"], strict=True))
    running = [point for point in order if seen and point not in uncaptured]
    return {side: {labels[point]: Capture(found[point], point in full) for point in running if point[0] == side} for side in "ab"}


# The virtual topology


def expectation(verdict: str = "unknown", rule: bool = False, reply: bool = False, subject: str = "x", fault: bool = False) -> Expectation:
    """Build a simulation result with the given verdict.

    Args:
        rule: Whether a rule drops the request.
        reply: Whether the request arrives, so that there is a reply.
        subject: The ID of the object that explains the drop.
    """
    termination = Termination(Disposition.DROPPED, Packet(MAC_A, MAC_B, A, B, ICMP), "net", rule={"id": "rule"} if rule else None)
    outcome = Outcome((), (termination,), None, (), State())
    explanation = (
        None if verdict == "reaches" else DropExplanation(NamedObject("port", subject, subject), "the reason", "the fix", is_fault=fault)
    )
    trip = RoundTrip(Reachability(verdict), outcome, outcome if reply else None, termination if reply else None, explanation)
    return Expectation(Traffic(ANY), Answer(trip.verdict, "the summary", trip, (trip,), Question(DHCP, DHCP)), Narration([], []))


@dataclass
class _FixedSimulator:
    """A stand-in for PathSimulator that returns the same result for all traffic."""

    expected: Expectation

    def simulate(self, traffic: Traffic) -> Expectation:
        return replace(self.expected, traffic=traffic)


def sketch() -> dict[str, Any]:
    uplink = {"id": "uplink", "kind": "router", "device": "edge", "host_id": "id-c3", "interface": "eth1", "mac": MAC_ROUTER}
    return {
        "members": [{"zone": "z", "host_id": f"id-c{number}", "address": f"172.16.0.{number}"} for number in (1, 2, 3)],
        "ports": [uplink, {"id": "port-b", "kind": "bridge", "device": "net", "host_id": "id-c2"}],
        "subnets": [
            {"bridge": "net", "network": "10.0.0.0/24", "gateway": "10.0.0.254"},
            {"bridge": "other", "network": "10.0.9.0/24", "gateway": "10.0.9.254"},
        ],
    }


# Hosts


def route(destination: str = "172.16.0.0/24", **fields: Any) -> dict[str, Any]:
    return {"destination": destination, "gateway": None, "link": "eth0", "metric": 0, "type": "unicast", "linkdown": False} | fields


def bgp(own: str = "203.0.113.0/24", best: bool = True, complete: bool = True, filters_out: bool = False, **peer: Any) -> dict[str, Any]:
    peers = [{"address": "192.0.2.1", "state": "established", "prefixes_sent": 1, "prefixes_received": 1} | peer]
    routes = {"complete": complete, "own": [{"network": own, "best": best}]}
    return {"routers": [{"peers": peers, "routes": routes, "filters_out": filters_out}]}


def _attachment(side: str, flows: list[dict[str, Any]], options: dict[str, Any]) -> Attachment:
    """Build the attachment of VM "a" or "b", with tap counters that match its flows.

    An option replaces the field of that name in the endpoint, facts, sample or counters.
    """

    def filled(**usual: Any) -> Any:
        return {name: options.pop(name, value) for name, value in usual.items()}

    address, mac, number, usual_host = {"a": (A, MAC_A, TAP_A, "c1"), "b": (B, MAC_B, TAP_B, "c2")}[side]
    host, tap, outside = options.pop("on", usual_host), f"tap-{side}", options.pop("outside", False)
    endpoint = filled(asked=side, kind="outside" if outside else "vm", outside=outside, port=f"port-{side}", interface=tap, mac=mac)
    endpoint |= filled(addresses=[address], floating=[], network="" if outside else "net", filtered=False, role="", label="")
    endpoint |= filled(host_id=f"id-{host}", host=None, alive=True, admin_up=True, active=True)
    from_vm = sum(one["more"] for one in flows if one["in_port"] == number)
    to_vm = sum(one["more"] for one in flows if number in one["out_ports"])
    counters = filled(received=from_vm, sent=to_vm, refused=0, dropped_in=0, dropped_out=0) | {"filtered": options.pop("clsact", 0)}
    all_counters = [counters | {"link": tap}, {"link": "tap-other", "received": options.pop("others_received", 0)}]
    sample = filled(flows=flows, counters=all_counters, seconds=5.0, window=[100.0, 105.0], unread="", ports=[], tunnel_keys=[])
    link = {"name": tap, "admin_up": options.pop("link_up", True)} | filled(carrier=True, mtu=1450)
    ports = [
        {"name": tap, "number": number, "kind": "netdev"} | filled(delta=None),
        {"name": "tap-other", "number": OTHER_TAP, "kind": "netdev"},
        {"name": "tnvxlan-overlay", "number": TUNNEL, "kind": "vxlan"},
    ]
    facts = filled(links=[link, {"name": "eth0", "mtu": options.pop("underlay_mtu", 1500)}], path_flows=sample, about={}, bgp=None)
    facts |= filled(datapath={"exists": True, "flows": 7, "ports": ports}, routes=[], routing_rules=[], neighbours=[])
    facts |= filled(firewall=None, stack=None, probes=None, clock=None)
    tunnel = options.pop("tunnel", [f"172.16.0.{host[1:]}"])
    attachment = Attachment(endpoint, host, options.pop("facts", facts), frozenset(tunnel))
    assert not options, options
    return attachment


def forward(*evidence: Any, service: Service = ANY, **options: Any) -> Measurements:
    """Build the measurements from a to b.

    Options that begin with a_ or b_ apply to that attachment. `uncaptured` and `full` list capture points such as "b_wire".
    """
    placed = [one for one in evidence if isinstance(one, Placed)]
    shares_host = options.get("b_on") == "c1"
    ends = {}
    for side in "ab":
        own = {name[2:]: options.pop(name) for name in list(options) if name.startswith(f"{side}_")}
        ends[side] = _attachment(side, [one.flow for one in placed if one.side == side or shares_host], own)
    seen = [one for one in evidence if isinstance(one, Seen)]
    captures = _captures(seen, options.pop("uncaptured", ()), options.pop("full", ()))
    tools = {ends["b"].host: ToolResults(captures=captures["b"])}
    traced = options.pop("mm_trace", ("", ""))
    at_a = captures["a"] | captures["b"] if shares_host else captures["a"]
    tools[ends["a"].host] = ToolResults([], at_a, *traced, capture_requested=bool(seen), probes_requested=options.pop("probed", False))
    simulator = _FixedSimulator(options.pop("expected", None) or expectation())
    hosts = {f"id-c{number}": f"c{number}" for number in (1, 2, 3)}
    context = TraceContext(built(sketch() | options.pop("topology", {})), simulator, hosts, tools, options.pop("link_rule", None))
    return Measurements(Direction.FORWARD, ends["a"], ends["b"], service, context, **options)


def reverse(measured: Measurements) -> Measurements:
    return replace(measured, direction=Direction.RETURN, sender=measured.receiver, receiver=measured.sender)


def back(*evidence: Any, **options: Any) -> Measurements:
    """Build the measurements from b to a."""
    return reverse(forward(*evidence, **options))


def both_ways(*evidence: Any, **options: Any) -> tuple[list[Measurements], list[Measurements]]:
    measured = forward(*evidence, **options)
    return [measured], [reverse(measured)]


# Results


def there(host: str, seen: bool | None = True, evidence: str = FLOWS, why: Any = "") -> Observation:
    return Observation(Direction.FORWARD, host, "hop", seen, evidence, why_unchecked=why)


def home(host: str, seen: bool | None = True, evidence: str = FLOWS) -> Observation:
    return Observation(Direction.RETURN, host, "hop", seen, evidence)


def phrase_keys(text: Any) -> list[str]:
    """Return the keys of the phrases in a text, without their section."""
    if isinstance(text, Phrase):
        return [text.key.partition(".")[2]]
    return [key for part in text for key in phrase_keys(part)] if isinstance(text, tuple | list) else []


def why(found: Any) -> str | None:
    """Return the name of the loss reason in a Loss, HopResult, Trace or Localization, or None if there is no loss."""
    loss = getattr(found, "loss", found)
    return loss.reason.name if loss and loss.reason else None


def marks(found: Any) -> str:
    """Return one character for each observation: + seen, - missed, ? not checked."""
    return "".join({True: "+", False: "-", None: "?"}[observation.seen] for observation in found.observations)
