# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hand-built measurements between the VMs a and b of layout.py, for the tests of single modules.

a_to_b() takes the flows and captured packets, and options that say how the hosts differ from healthy ones:

    a_to_b(sent_flow(10), b_carrier=False)        # ten pings enter the tunnel, and b's tap has no carrier
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from functools import cache
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, Packet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import Attachment
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.capture import Capture, CapturedPacket
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.measurements import (
    LinkRule,
    Measurements,
    TraceContext,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import Direction
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import ToolResults
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Expectation, Traffic
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.drops import DropExplanation
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.names import NamedObject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    SimulatedPath,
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
from msgspec.structs import replace

from tests.support.clouds.topology_sketch import Sketch, built
from tests.support.traces.flows import Flow, HostFlow
from tests.support.traces.layout import IP_A, IP_B, IP_C1, IP_C2, MAC_A, MAC_B, MAC_ROUTER, OTHER_TAP, TAP_A, TAP_B, TUNNEL_PORT
from tests.support.traces.packets import Captured

# The underlay pings of a host whose small pings to c2 are answered, and whose full-size pings are not.
LARGE_PINGS_FAIL = {"ping": [{"peer": IP_C2, "received": 3}], "ping_full_size": [{"peer": IP_C2, "received": 0}]}
# The options for a sender whose pings may leave no flow: it has security groups, and its tap has counted ten packets.
FLOWLESS_PINGS = {"a_security_groups": True, "a_tap_from_vm": 10}

_USUAL: Any = object()  # the value follows from the VM, its host or its flows


@dataclass(kw_only=True)
class End:
    """The options for one end of the path. a_to_b() takes them with the prefix a_ or b_. None means that a value is unknown."""

    # The endpoint
    external: bool = False  # it is outside the cloud, so its "tap" is a gateway's uplink
    kind: str = _USUAL
    asked_as: str = _USUAL  # what the user typed
    addresses: list[str] = _USUAL
    floating: list[str] = field(default_factory=list)
    mac: str | None = _USUAL
    network: str = _USUAL  # any other than "net" is behind a router
    security_groups: bool = False  # the agent then forwards pings itself, and installs no flow for them
    port_admin_up: bool | None = True
    port_active: bool | None = True

    # Its host
    runs_on: str = _USUAL  # the inventory name; empty if the host is not in the inventory
    host_id: str | None = _USUAL  # None if the port is unbound
    nsdb_name: str | None = None
    agent_alive: bool | None = True
    tunnel_addresses: list[str] = _USUAL  # empty if the host is in no tunnel zone
    underlay_mtu: int | None = 1500
    underlay_pings: Any = None

    # Its tap. By default, the counters agree with the flows.
    interface: str = _USUAL
    link_up: bool = True
    carrier: bool | None = True
    tap_mtu: int | None = 1450
    tap_from_vm: int = _USUAL
    tap_to_vm: int = _USUAL
    tap_refused: int = 0
    tap_dropped_in: int = 0  # from the VM
    tap_dropped_out: int = 0  # to the VM
    tap_clsact_drops: int = 0  # in either direction
    datapath_counters: Any = None  # of the tap's datapath port
    other_vms_sent: int = 0  # the counter of another tap on the same host

    # The sample of flows and counters
    flows: list[Flow] | None = _USUAL
    flows_error: str = ""
    counters: list[Any] = _USUAL
    interval_s: float = 5.0  # between the two samples of the flows
    window: list[float] = field(default_factory=lambda: [100.0, 105.0])  # when the counters were sampled
    port_totals: list[Any] = field(default_factory=list)  # the packets of all flows, by datapath port
    key_totals: list[Any] = field(default_factory=list)  # the same by tunnel key

    # Whole sections of the host's facts
    facts: Any = _USUAL  # None if the host did not respond
    links: Any = _USUAL
    datapath: Any = _USUAL
    path_flows: Any = _USUAL
    about: Any = field(default_factory=dict)
    routes: Any = field(default_factory=list)
    routing_rules: Any = field(default_factory=list)
    neighbours: Any = field(default_factory=list)
    firewall: Any = None
    stack: Any = None
    clock: Any = None
    bgp: Any = None


def a_to_b(
    *evidence: HostFlow | Captured,
    service: Service = ANY,
    simulated: Expectation | None = None,
    topology: Sketch | None = None,
    probed: bool = False,
    mm_trace_drop: str = "",
    no_capture_at: Collection[str] = (),
    full_captures: Collection[str] = (),
    link_rule: LinkRule | None = None,
    **options: Any,
) -> Measurements:
    """Build the measurements from a to b. Captures have run only if the evidence includes a Captured, which may be empty.

    Args:
        simulated: The result of simulating any traffic. By default, the simulation reaches no verdict.
        topology: Lists that replace those of sketch().
        probed: Whether probes were injected into the taps.
        mm_trace_drop: The reason for a drop that the agent's tracer logged on a's host.
        no_capture_at: The capture points that failed, out of a_tap, a_wire, b_wire and b_tap.
        full_captures: The capture points that stopped at their packet limit.
        link_rule: Finds the firewall rule on a tap that drops a packet.
        options: Fields of End with the prefix a_ or b_, and fields of Measurements.
    """
    host_flows = [item for item in evidence if isinstance(item, HostFlow)]
    captured = [item for item in evidence if isinstance(item, Captured)]
    is_same_host = options.get("b_runs_on") == "c1"
    attachments = {}
    for vm in "ab":
        end = End(**{name[2:]: options.pop(name) for name in list(options) if name.startswith(f"{vm}_")})
        attachments[vm] = _attachment(vm, end, [flow for owner, flow in host_flows if owner == vm or is_same_host])
    captures = _captures(captured, no_capture_at, full_captures)
    at_a = captures["a"] | captures["b"] if is_same_host else captures["a"]
    tools = {attachments["b"].host: ToolResults(captures=captures["b"])}
    tools[attachments["a"].host] = ToolResults([], at_a, mm_trace_drop, "", capture_requested=bool(captured), probes_requested=probed)
    context = TraceContext(
        built(sketch() | topology) if topology else _usual_topology(),
        _FixedSimulator(simulated or simulation("unknown")),
        {f"id-{host}": host for host in ("c1", "c2", "c3")},
        tools,
        link_rule,
    )
    return Measurements(Direction.FORWARD, attachments["a"], attachments["b"], service, context, **options)


def opposite_direction(forward: Measurements) -> Measurements:
    """Return the measurements of the return path that belongs to a forward path."""
    return replace(forward, direction=Direction.RETURN, sender=forward.receiver, receiver=forward.sender)


def b_to_a(*evidence: HostFlow | Captured, **options: Any) -> Measurements:
    """Build the measurements of the return path, from the same arguments as a_to_b()."""
    return opposite_direction(a_to_b(*evidence, **options))


def both_ways(*evidence: HostFlow | Captured, **options: Any) -> tuple[list[Measurements], list[Measurements]]:
    """Build the forward and the return paths, as the functions that locate a loss take them."""
    forward = a_to_b(*evidence, **options)
    return [forward], [opposite_direction(forward)]


def _given(value: Any, usual: Any) -> Any:
    return usual if value is _USUAL else value


def _attachment(vm: str, end: End, flows: list[Flow]) -> Attachment:
    address, mac, tap_number, usual_host = {"a": (IP_A, MAC_A, TAP_A, "c1"), "b": (IP_B, MAC_B, TAP_B, "c2")}[vm]
    host, tap = _given(end.runs_on, usual_host), f"tap-{vm}"
    endpoint = {
        "asked": _given(end.asked_as, vm),
        "kind": _given(end.kind, "outside" if end.external else "vm"),
        "outside": end.external,
        "port": f"port-{vm}",
        "interface": _given(end.interface, tap),
        "mac": _given(end.mac, mac),
        "addresses": _given(end.addresses, [address]),
        "floating": end.floating,
        "network": _given(end.network, "" if end.external else "net"),
        "filtered": end.security_groups,
        "role": "",
        "label": "",
        "host_id": _given(end.host_id, f"id-{host}"),
        "host": end.nsdb_name,
        "alive": end.agent_alive,
        "admin_up": end.port_admin_up,
        "active": end.port_active,
    }
    facts = _given(end.facts, _facts(end, tap, tap_number, flows))
    return Attachment(endpoint, host, facts, frozenset(_given(end.tunnel_addresses, [f"172.16.0.{host[1:]}"])))


def _facts(end: End, tap: str, tap_number: int, flows: list[Flow]) -> dict[str, Any]:
    links = [{"name": tap, "admin_up": end.link_up, "carrier": end.carrier, "mtu": end.tap_mtu}, {"name": "eth0", "mtu": end.underlay_mtu}]
    ports = [
        {"name": tap, "number": tap_number, "kind": "netdev", "delta": end.datapath_counters},
        {"name": "tap-other", "number": OTHER_TAP, "kind": "netdev"},
        {"name": "tnvxlan-overlay", "number": TUNNEL_PORT, "kind": "vxlan"},
    ]
    return {
        "links": _given(end.links, links),
        "datapath": _given(end.datapath, {"exists": True, "flows": 7, "ports": ports}),
        "path_flows": _given(end.path_flows, _flow_sample(end, tap, tap_number, flows)),
        "probes": end.underlay_pings,
        **{name: getattr(end, name) for name in ("about", "routes", "routing_rules", "neighbours", "firewall", "stack", "clock", "bgp")},
    }


def _flow_sample(end: End, tap: str, tap_number: int, flows: list[Flow]) -> dict[str, Any]:
    tap_counters = {
        "link": tap,
        "received": _given(end.tap_from_vm, sum(flow["more"] for flow in flows if flow["in_port"] == tap_number)),
        "sent": _given(end.tap_to_vm, sum(flow["more"] for flow in flows if tap_number in flow["out_ports"])),
        "refused": end.tap_refused,
        "dropped_in": end.tap_dropped_in,
        "dropped_out": end.tap_dropped_out,
        "filtered": end.tap_clsact_drops,
    }
    return {
        "flows": _given(end.flows, flows),
        "counters": _given(end.counters, [tap_counters, {"link": "tap-other", "received": end.other_vms_sent}]),
        "seconds": end.interval_s,
        "window": end.window,
        "unread": end.flows_error,
        "ports": end.port_totals,
        "tunnel_keys": end.key_totals,
    }


def _captures(captured: list[Captured], failed: Collection[str], full: Collection[str]) -> dict[str, dict[str, Capture]]:
    """Return the captures on the hosts of "a" and "b", by their labels."""
    labels = {"a_tap": "from:tap-a", "a_wire": f"tunnel:{IP_C2}", "b_wire": f"tunnel:{IP_C1}", "b_tap": "to:tap-b"}
    points = list(labels)
    packets_at: dict[str, list[CapturedPacket]] = {point: [] for point in points}
    for packets, up_to in captured:
        for packet in packets:
            is_reply = packet.destination == IP_A and packet.from_mac != MAC_A
            path, from_host, to_host = (points[::-1], IP_C2, IP_C1) if is_reply else (points, IP_C1, IP_C2)
            in_tunnel = replace(packet, tunnel_from=from_host, tunnel_to=packet.tunnel_to or to_host)
            for point in path[: up_to + 1]:
                packets_at[point].append(in_tunnel if point.endswith("wire") else replace(packet, tunnel_to=""))
    running = [point for point in points if captured and point not in failed]
    return {vm: {labels[point]: Capture(packets_at[point], point in full) for point in running if point[0] == vm} for vm in "ab"}


# The virtual topology


def sketch() -> Sketch:
    """Return a topology with three hosts in a tunnel zone, two subnets, and an uplink of the router "edge" on c3."""
    uplink = {"id": "uplink", "kind": "router", "device": "edge", "host_id": "id-c3", "interface": "eth1", "mac": MAC_ROUTER}
    return {
        "members": [{"zone": "z", "host_id": f"id-c{number}", "address": f"172.16.0.{number}"} for number in (1, 2, 3)],
        "ports": [uplink, {"id": "port-b", "kind": "bridge", "device": "net", "host_id": "id-c2"}],
        "subnets": [
            {"bridge": "net", "network": "10.0.0.0/24", "gateway": "10.0.0.254"},
            {"bridge": "other", "network": "10.0.9.0/24", "gateway": "10.0.9.254"},
        ],
    }


@cache
def _usual_topology() -> Topology:
    return built(sketch())


def simulation(verdict: str, *, by_rule: bool = False, has_reply: bool = False, blames: str = "x", is_fault: bool = False) -> Expectation:
    """Build the result of a simulation. Unless the verdict is "reaches", a drop is explained with "the reason" and "the fix".

    Args:
        verdict: reaches, blocked, depends or unknown.
        by_rule: Whether a filter rule makes the drop.
        has_reply: Whether the request arrives, so that any drop is of the reply.
        blames: The ID of the object that explains the drop.
        is_fault: Whether the drop is a fault rather than the tenant's intention.
    """
    termination = Termination(Disposition.DROPPED, Packet(MAC_A, MAC_B, IP_A, IP_B, ICMP), "net", rule={"id": "rule"} if by_rule else None)
    outcome = SimulatedPath((), (termination,), None, (), State())
    drop = DropExplanation(NamedObject("port", blames, blames), "the reason", "the fix", is_fault=is_fault)
    reply, arrival = (outcome, termination) if has_reply else (None, None)
    trip = RoundTrip(Reachability(verdict), outcome, reply, arrival, None if verdict == "reaches" else drop)
    return Expectation(Traffic(ANY), Answer(trip.verdict, "the summary", trip, (trip,), Question(DHCP, DHCP)), Narration([], []))


@dataclass
class _FixedSimulator:
    """A stand-in for PathSimulator that returns the same result for all traffic."""

    expected: Expectation

    def simulate(self, traffic: Traffic) -> Expectation:
        return replace(self.expected, traffic=traffic)


# Sections of a host's facts


def route(destination: str = "172.16.0.0/24", **fields: Any) -> dict[str, Any]:
    """Build a host's route: by default the direct one to the other hosts, through eth0."""
    return {"destination": destination, "gateway": None, "link": "eth0", "metric": 0, "type": "unicast", "linkdown": False} | fields


def bgp_state(
    *, network: str = "203.0.113.0/24", best: bool = True, complete: bool = True, filters_out: bool = False, **peer: Any
) -> dict[str, Any]:
    """Build the state of a gateway's BGP daemon. By default it announces the network of FLOATING_IP to one established peer."""
    peers = [{"address": "192.0.2.1", "state": "established", "prefixes_sent": 1, "prefixes_received": 1} | peer]
    routes = {"complete": complete, "own": [{"network": network, "best": best}]}
    return {"routers": [{"peers": peers, "routes": routes, "filters_out": filters_out}]}
