# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test planning the opt-in tools and parsing their output."""

from __future__ import annotations

import socket
import struct

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, ICMP, SCTP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.mm_trace import parse_agent_trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.probes import (
    PROBE_ID,
    build_probe_frame,
    can_probe,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_plan import (
    label_capture_point,
    plan_tools,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import (
    START_ROUND,
    UNDO_ROUND,
    ToolResults,
    read_tool_results,
)

from tests.support.traces.layout import FLOATING_IP, FOREIGN_IP, HTTP, IP_A, IP_B, IP_C1, IP_C2, IP_C3
from tests.support.traces.measurements import a_to_b
from tests.support.traces.packets import SYN

ALL_TOOLS_OFF = {"debug_minutes": 0, "mm_trace": False, "capture": False, "probe": False}
ONLY_CAPTURE = ALL_TOOLS_OFF | {"capture": True}


# ---- planning


def plan(tool, service=ANY, **options):
    """Plan one tool for a trace from a to b, and return its parameters by host. The options are those of a_to_b()."""
    measured = a_to_b(**options)
    return {task.host: task.params for task in plan_tools([[measured.sender], [measured.receiver]], service, ALL_TOOLS_OFF | {tool: 5})}


def test_debug_logging_is_planned_on_the_host_of_the_first_vm():
    """Endpoint a is on c1 and b on c2. An external endpoint is no VM."""
    assert list(plan("debug_minutes")) == ["c1"]
    assert list(plan("debug_minutes", a_external=True)) == ["c2"]
    assert plan("debug_minutes", a_external=True, b_external=True) == {}


def test_no_tool_is_planned_on_a_host_outside_the_inventory():
    assert plan("mm_trace", a_runs_on="") == {}


def test_a_capture_needs_two_attached_endpoints():
    assert plan_tools([[a_to_b().sender]], ANY, ONLY_CAPTURE) == []
    assert plan_tools([[a_to_b().sender], []], ANY, ONLY_CAPTURE) == []


def test_a_capture_of_ipv6_is_refused():
    with pytest.raises(ValueError, match="IPv4"):
        plan("capture", b_addresses=["2001:db8::1"])


@pytest.mark.parametrize(
    ("service", "options", "expected"),
    [
        (HTTP, {}, f"ip-src {IP_A} ip-dst {IP_B} ip-protocol 6 dst-port 80"),
        (Service(SCTP), {"b_asked_as": FLOATING_IP}, f"ip-src {IP_A} ip-dst {FLOATING_IP}"),
        (ANY, {"a_external": True, "a_addresses": []}, f"ip-dst {FLOATING_IP}"),
    ],
)
def test_mm_trace_matches_packets_as_they_enter_before_any_nat(service, options, expected):
    """SCTP's number, 132, does not fit mm-trace's signed byte, so it is left out. An external sender uses the floating IP."""
    params = plan("mm_trace", service, b_floating=[FLOATING_IP], **options)["c1"]
    assert " ".join(params["tracer_match"]) == expected


def capture_points(**options):
    """Return the planned capture points by host."""
    return {host: params["capture_points"] for host, params in plan("capture", **options).items()}


def test_each_host_captures_on_its_tap_and_on_one_tunnel_to_the_other():
    """Of the two tunnel addresses of b's host, the lower one is used."""
    assert capture_points(b_tunnel_addresses=[IP_C3, IP_C2]) == {
        "c1": ["from:tap-a", f"tunnel:{IP_C2}"],
        "c2": ["to:tap-b", f"tunnel:{IP_C1}"],
    }


def test_vms_on_one_host_need_no_capture_of_a_tunnel():
    assert capture_points(b_runs_on="c1") == {"c1": ["from:tap-a", "to:tap-b"]}


def test_an_uplink_has_a_second_capture_for_bgp():
    """The uplink is called tap-b. There is no tunnel capture, because a's host has no tunnel address."""
    assert capture_points(b_external=True, a_tunnel_addresses=[])["c2"] == ["bgp:tap-b", "uplink:tap-b"]


def test_a_tap_with_a_hostile_name_is_not_captured():
    assert capture_points(a_interface="tap a; reboot")["c1"] == [f"tunnel:{IP_C2}"]


def test_a_vms_host_has_one_tunnel_capture_for_several_gateways():
    uplinks = [a_to_b(b_runs_on=host, b_external=True).receiver for host in ("c2", "c3")]
    on_vms_host, *_on_gateways = plan_tools([[a_to_b().sender], uplinks], ANY, ONLY_CAPTURE)
    assert on_vms_host.params["capture_points"] == ["from:tap-a", f"tunnel:{IP_C2}"]


@pytest.mark.parametrize(("point", "label"), [("to:tap", "tap"), ("bgp:eth1", "eth1 (BGP)"), ("tunnel:x", "the tunnel interface")])
def test_a_capture_point_has_a_label_for_the_report(point, label):
    assert label_capture_point(point) == label


@pytest.mark.parametrize(
    ("options", "sources", "destinations"),
    [
        pytest.param({}, [IP_A], [IP_B], id="no NAT"),
        pytest.param({"b_asked_as": IP_B, "b_floating": [FLOATING_IP]}, [IP_A], [IP_B], id="to the fixed IP"),
        pytest.param({"b_floating": [FLOATING_IP]}, "any", [IP_B, FLOATING_IP], id="perhaps to the floating IP"),
        pytest.param({"b_external": True, "b_asked_as": IP_B}, "any", [IP_B], id="to one external address"),
        pytest.param(
            {"b_external": True, "b_addresses": [], "a_floating": [FLOATING_IP]}, [IP_A, FLOATING_IP], "any", id="to any external address"
        ),
        pytest.param({"a_external": True, "b_asked_as": IP_B, "b_floating": [FLOATING_IP]}, [IP_A], [IP_B, FLOATING_IP], id="from outside"),
    ],
)
def test_the_capture_filter_allows_for_nat(options, sources, destinations):
    """Any source must match if a may be behind SNAT: it has no floating IP, and may be sending to a floating or external address."""
    params = plan("capture", **options)["c1"]
    assert (params["capture_from"], params["capture_to"]) == (sources, destinations)


@pytest.mark.parametrize(("service", "protocol_and_port"), [(ANY, [0, 0]), (HTTP, [TCP, 80])])
def test_the_capture_filter_has_the_traced_service(service, protocol_and_port):
    """A protocol or port of 0 matches any."""
    assert plan("capture", service)["c1"]["capture_service"] == protocol_and_port


# ---- probes


@pytest.mark.parametrize(
    ("service", "expected"), [(ANY, True), (PING, True), (HTTP, True), (Service(TCP), False), (Service(UDP, 53), False)]
)
def test_probes_can_stand_in_for_pings_and_one_tcp_port(service, expected):
    measured = a_to_b()
    assert can_probe(measured.sender.endpoint, measured.receiver.endpoint, service) == expected


@pytest.mark.parametrize("options", [{"a_external": True}, {"b_kind": "address"}, {"b_asked_as": FLOATING_IP, "b_floating": [FLOATING_IP]}])
def test_probes_need_the_fixed_addresses_of_two_vms(options):
    measured = a_to_b(**options)
    assert not can_probe(measured.sender.endpoint, measured.receiver.endpoint, ANY)


def test_each_vm_gets_a_probe_that_seems_to_come_from_the_other():
    """The ports are chosen so that a's reply goes to port 80, and b's reply comes from it."""
    assert plan("probe", HTTP) == {
        "c1": {"probe_packets": ["tap-a", build_probe_frame("fa163e000001", IP_B, IP_A, (80, PROBE_ID))]},
        "c2": {"probe_packets": ["tap-b", build_probe_frame("fa163e000002", IP_A, IP_B, (PROBE_ID, 80))]},
    }


def test_no_probe_is_planned_for_an_interface_that_is_no_tap_an_unknown_mac_or_udp():
    """If only a is unsuitable, b on c2 still gets its probe."""
    assert list(plan("probe", a_interface="eth1")) == ["c2"]
    assert list(plan("probe", a_mac=None)) == ["c2"]
    assert plan("probe", Service(UDP, 53)) == {}


def probe_frame(ports):
    """Build a probe from a to b, and split it into its Ethernet header, IP header and transport packet."""
    frame = bytes.fromhex(build_probe_frame("fa163e000002", IP_A, IP_B, ports))
    return frame[:14], frame[14:34], frame[34:]


def has_valid_checksum(data):
    return sum(struct.unpack(f"!{len(data) // 2}H", data)) % 0xFFFF == 0


@pytest.mark.parametrize(("ports", "expected_protocol"), [(None, ICMP), ((5, 80), TCP)])
def test_a_probe_is_valid_ipv4_and_expires_at_the_vm(ports, expected_protocol):
    ethernet, ip, transport = probe_frame(ports)
    version_and_length, size, ip_id, fragment, ttl, protocol, source, destination = struct.unpack("!BxHHHBB2x4s4s", ip)
    assert ethernet.endswith(b"\x08\x00")
    assert (version_and_length, size, fragment) == (0x45, len(ip + transport), 0)
    assert (ip_id, ttl, protocol) == (PROBE_ID, 1, expected_protocol)
    assert (socket.inet_ntoa(source), socket.inet_ntoa(destination)) == (IP_A, IP_B)
    assert has_valid_checksum(ip)


def test_a_probe_without_ports_is_an_echo_request_of_66_bytes():
    ethernet, ip, icmp = probe_frame(ports=None)
    icmp_type, code, identifier = struct.unpack_from("!BB2xH", icmp)
    assert (icmp_type, code, identifier) == (8, 0, PROBE_ID)
    assert len(ethernet + ip + icmp) == 66
    assert has_valid_checksum(icmp)


def test_a_probe_with_ports_is_a_syn_without_options():
    _ethernet, ip, tcp = probe_frame(ports=(5, 80))
    source_port, destination_port, data_offset, flags = struct.unpack_from("!HH8xBB", tcp)
    assert (source_port, destination_port, data_offset, flags) == (5, 80, 5 << 4, SYN)
    pseudo_header = ip[12:] + bytes([0, TCP, 0, 20])
    assert has_valid_checksum(pseudo_header + tcp)


# ---- the log of mm-trace

UUID = "00000000-0000-0000-0000-000000000001"
NO_ROUTE = f"No route to network for {IP_B}"
FILTER_DROPS = "Filters returned DROP"
RULE_DROPS = f"Condition matched on device d chain {UUID} with action DROP and condition (nw-proto=1 )"
DROPPED_BY_CHAIN = [f"Testing against Chain [name=logged id={UUID}", RULE_DROPS, FILTER_DROPS]


def parse_log(*packets, addresses=([IP_A], [IP_B]), names=None):
    """Parse a log with one list of messages for each packet from a to b. `addresses` are the traced sources and destinations."""
    log = [
        f"[cookie:{number}] {line}"
        for number, messages in enumerate(packets)
        for line in (f"NetworkSrc={IP_A}, NetworkDst={IP_B}", *messages)
    ]
    return parse_agent_trace("\n".join(log), addresses, names or {})


def test_an_endpoint_without_addresses_matches_any_logged_packet():
    assert parse_log([NO_ROUTE], addresses=([], [IP_B])).drop_reason == f"there is no route to {IP_B}"


@pytest.mark.parametrize("addresses", [([IP_B], [IP_A]), ([IP_A], [FOREIGN_IP]), ([FOREIGN_IP], [])])
def test_logged_packets_between_other_endpoints_are_ignored(addresses):
    assert parse_log([NO_ROUTE], addresses=addresses).lines == [
        "the agent traced no packet: packets that match an installed flow don't reach the agent, so open a new connection"
    ]


def test_a_logged_packet_without_addresses_is_ignored():
    assert parse_agent_trace(f"[cookie:1] {NO_ROUTE}", ([], []), {}).lines == [
        "the agent traced no packet: packets that match an installed flow don't reach the agent, so open a new connection"
    ]


def test_a_drop_is_named_only_if_all_packets_share_it():
    assert parse_log([NO_ROUTE, FILTER_DROPS], [NO_ROUTE]).drop_reason == f"there is no route to {IP_B}"
    assert parse_log([NO_ROUTE], [FILTER_DROPS]).drop_reason == ""
    assert parse_log([NO_ROUTE], []).drop_reason == ""


@pytest.mark.parametrize(
    "messages",
    [[FILTER_DROPS, "towards local dp port 3"], [FILTER_DROPS, "towards remote host h"], [RULE_DROPS, "towards local dp port 3"]],
)
def test_a_packet_that_is_output_somewhere_is_not_dropped(messages):
    assert parse_log(messages).drop_reason == ""


def test_a_repeated_message_is_shown_once():
    _heading, *stages = parse_log([], [NO_ROUTE, NO_ROUTE, FILTER_DROPS]).lines
    assert len(stages) == 2


@pytest.mark.parametrize(
    "message",
    [
        FILTER_DROPS,
        f"Bridge {UUID} is down",
        f"Router {UUID} state is down",
        "BLACKHOLE route",
        "ARP timeout at router",
        f"Egressing BridgePort [id={UUID} active=true adminStateUp=false",
    ],
)
def test_messages_of_the_agent_that_mean_a_drop(message):
    assert parse_log([message]).drop_reason


@pytest.mark.parametrize(
    "message",
    [
        f"ingresses port: {UUID}",
        "Filters returned ACCEPT",
        "MAC m, VLAN 0 is not learned",
        f"on port {UUID}: forward",
        "routing packet to x",
        "skipping flow creation",
    ],
)
def test_messages_of_the_agent_that_are_shown_as_a_stage_and_mean_no_drop(message):
    parsed = parse_log([message])
    _heading, *stages = parsed.lines
    assert len(stages) == 1
    assert not parsed.drop_reason


def test_a_logged_device_is_shown_by_its_name():
    assert parse_log([f"Bridge {UUID} is down"], names={UUID: "blue"}).drop_reason == "network blue is administratively down"


def test_a_dropping_rule_is_named_once_with_its_chain():
    parsed = parse_log(DROPPED_BY_CHAIN)
    assert parsed.drop_reason == 'chain logged stops it by the rule DROP "nw-proto=1"'
    assert (
        parsed.fix
        == f"If this traffic should pass, change or delete that rule: see `midonet-cli -e chain {UUID} list rule` on an API host."
    )
    _heading, *stages = parsed.lines
    assert len(stages) == 1


def test_a_chain_that_neutron_made_for_a_port_is_described_in_neutrons_terms():
    port = UUID.replace("1", "2")
    parsed = parse_log(DROPPED_BY_CHAIN, names={UUID: f"OS_PORT_{port}_INBOUND", port: "web"})
    assert parsed.drop_reason == "no security group rule lets it out of port web"
    assert parsed.fix == f"If this traffic should pass, add an egress rule to a security group of port {port}."


def test_the_fix_for_a_firewalls_chain_is_to_change_the_firewall_in_neutron():
    messages = [f"Testing against Chain [name=OS_FW_FORWARD_{UUID} id={UUID}", RULE_DROPS, FILTER_DROPS]
    assert (
        parse_log(messages).fix
        == "If this traffic should pass, enable the router's firewall in Neutron, or add a rule to its policy there."
    )


# ---- the results of the tools


def results_of(tool, undo_output="", **start):
    """Read a tool's results. `start` are the fields of the command that started it; vm.undo prints what it produced and left behind."""
    outputs = {(f"vm.{tool}", START_ROUND): Output(f"vm.{tool}", **start), ("vm.undo", UNDO_ROUND): Output("vm.undo", stdout=undo_output)}
    return read_tool_results(outputs, [a_to_b().sender.endpoint, a_to_b().receiver.endpoint], {})


def report_lines(tool, undo_output="", **start):
    """Return the lines that the report shows for a tool."""
    return [text for _tool, text in results_of(tool, undo_output, **start).lines]


def test_a_tool_that_failed_to_start_shows_its_first_real_error():
    """The second line appears because vm.undo printed nothing, so the undo is not confirmed."""
    lines = report_lines("probe", state="failed", stderr="log4j: noise\n\nno tap\nmore")
    assert lines == [
        "failed to start: no tap",
        "not confirmed, and no timer was seen: run troubleshoot to list leftover tools",
    ]


@pytest.mark.parametrize(("reason", "shown"), [("no root", "no root"), ("", "not_run")])
def test_a_tool_that_was_not_run_shows_the_reason_or_else_its_state(reason, shown):
    assert report_lines("probe", state="not_run", reason=reason)[0] == f"failed to start: {shown}"


@pytest.mark.parametrize(
    ("undo_output", "expected"),
    [("", "no result: the host did not respond, or the 60 s had passed"), ("### probe\n\n", "sent"), ("### probe\ndown\n", "failed: down")],
)
def test_probes_were_sent_if_their_section_has_no_error(undo_output, expected):
    assert report_lines("probe", undo_output)[0] == expected


@pytest.mark.parametrize("tool", ["capture", "probe"])
def test_the_results_say_which_tool_was_requested(tool):
    results = results_of(tool)
    assert results.capture_requested == (tool == "capture")
    assert results.probes_requested == (tool == "probe")


def test_a_tools_output_from_another_round_is_ignored():
    assert read_tool_results({("vm.probe", 1): Output("vm.probe")}, [], {}) == ToolResults()


@pytest.mark.parametrize(
    ("left_behind", "expected"),
    [("timer /run/x.probe", "probe is not undone yet; its timer is running and will finish that"), ("abandoned /run/x.capture", "done")],
)
def test_only_what_a_tool_itself_left_behind_is_reported_with_it(left_behind, expected):
    _result, *cleanup = report_lines("probe", f"### left\n{left_behind}\n### end\n")
    assert cleanup == [expected]


@pytest.mark.parametrize(
    ("undo_output", "expected"),
    [
        (
            "### left\ntimer /run/x.debug\n### end\n",
            ["the agent logs at DEBUG to /var/log/midolman/midolman.log; to end that early: touch /var/run/midonet-undo.debug/stop"],
        ),
        (
            "### left\nabandoned /run/x.debug\n### end\n",
            ["the log level was set to DEBUG", "debug could not be undone: run `sh /run/x.debug/undo` on this host"],
        ),
        ("### end\n", ["the log level is already restored: the time was up, or the timer had been killed"]),
        (
            "### left\n",
            [
                "the log level was set to DEBUG",
                "not confirmed, and no timer was seen: run troubleshoot to list leftover tools",
            ],
        ),
    ],
    ids=["running", "abandoned", "ended", "cut off"],
)
def test_the_state_of_debug_logging_is_reported(undo_output, expected):
    assert report_lines("debug", undo_output) == expected


def test_a_capture_is_summarised_by_outer_addresses_without_arp():
    """Point x saw a plain and a tunnelled ping, y saw only ARP and hit its packet limit, and tcpdump failed at z."""
    ping = f"to:x 1.0 - - {IP_A} {IP_B} 1 84,1,0 0"
    tunnelled_ping = f"{ping} {IP_C1} {IP_C2} 0"
    arp = f"to:y 1.0 - - {IP_A} {IP_B} {ARP} 28,0,0 1"
    output = "\n".join(["### capture", "to:x ready", "to:y ready", "to:y full", "to:z tcpdump: gone", ping, tunnelled_ping, arp, ""])
    at_x, at_y, at_z, *_cleanup = report_lines("capture", output)
    assert at_x == f"x: {f'1 from {IP_A} to {IP_B}'}, {f'1 from {IP_C1} to {IP_C2}'}"
    assert at_y == f"y: {'no packets'}, {'then it was full'}"
    assert at_z == "z: tcpdump: gone"
    assert results_of("capture", output).a_capture_hit_its_limit


def test_the_results_keep_the_drop_that_mm_trace_logged_with_its_fix():
    results = results_of("mm_trace", f"### mm_trace\n[cookie:1] NetworkSrc={IP_A}, NetworkDst={IP_B}\n[cookie:1] {RULE_DROPS}\n")
    expected = parse_log([RULE_DROPS])
    assert (results.drop_reason, results.fix) == (expected.drop_reason, expected.fix)
