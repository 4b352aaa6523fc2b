# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test planning the opt-in tools and parsing their output."""

from __future__ import annotations

import struct

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts import t
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.mm_trace import parse_agent_trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.probes import (
    PROBE_ID,
    build_probe_frame,
    can_probe,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_plan import label_capture_point, plan_tools
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import (
    ToolResults,
    read_tool_results,
)

from tests.support.traces.measurements import C1, C2, C3, FLOATING, HTTP, REMOTE, A, B, forward

OFF = {"debug_minutes": 0, "mm_trace": False, "capture": False, "probe": False}
UUID = "00000000-0000-0000-0000-000000000001"
NO_ROUTE, REFUSED = f"No route to network for {B}", "Filters returned DROP"
RULE = f"Condition matched on device d chain {UUID} with action DROP and condition (nw-proto=1 )"


def plan(tool, service=ANY, **options):
    measured = forward(**options)
    return {task.host: task.params for task in plan_tools([[measured.sender], [measured.receiver]], service, OFF | {tool: 5})}


def traced(*packets, addresses=([A], [B]), names=None):
    log = [f"[cookie:{n}] {line}" for n, lines in enumerate(packets) for line in (f"NetworkSrc={A}, NetworkDst={B}", *lines)]
    return parse_agent_trace("\n".join(log), addresses, names or {})


def read(tool, undo, **start):
    outputs = {(f"vm.{tool}", 3): Output(f"vm.{tool}", **start), ("vm.undo", 4): Output("vm.undo", stdout=undo)}
    return read_tool_results(outputs, [forward().sender.endpoint, forward().receiver.endpoint], {})


def lines(*arguments, **start):
    return [text for _tool, text in read(*arguments, **start).lines]


def test_tools_run_only_where_they_can():
    assert (list(plan("debug_minutes")), list(plan("debug_minutes", a_outside=True))) == (["c1"], ["c2"])
    assert plan("debug_minutes", a_outside=True, b_outside=True) == plan("mm_trace", a_on="") == {}
    assert (
        plan_tools([[forward().sender]], ANY, OFF | {"capture": True})
        == plan_tools([[forward().sender], []], ANY, OFF | {"capture": True})
        == []
    )
    with pytest.raises(ValueError, match="IPv4"):
        plan("capture", b_addresses=["2001:db8::1"])


def test_the_tracer_matches_packets_as_they_enter():
    def match(service=ANY, **options):
        return " ".join(plan("mm_trace", service, b_floating=[FLOATING], **options)["c1"]["tracer_match"])

    assert match(HTTP) == f"ip-src {A} ip-dst {B} ip-protocol 6 dst-port 80"
    assert match(Service(132), b_asked=FLOATING) == f"ip-src {A} ip-dst {FLOATING}"
    assert match(a_outside=True, a_addresses=[]) == f"ip-dst {FLOATING}"


def test_captures_are_at_taps_uplinks_and_tunnels():
    def points(**options):
        return {host: params["capture_points"] for host, params in plan("capture", **options).items()}

    assert points(b_tunnel=[C3, C2]) == {"c1": ["from:tap-a", f"tunnel:{C2}"], "c2": ["to:tap-b", f"tunnel:{C1}"]}
    assert points(b_on="c1") == {"c1": ["from:tap-a", "to:tap-b"]}
    assert points(b_outside=True, a_tunnel=[])["c2"] == ["bgp:tap-b", "uplink:tap-b"]
    assert points(a_interface="tap a; reboot")["c1"] == [f"tunnel:{C2}"]
    assert list(map(label_capture_point, ["to:tap", "bgp:eth1", "tunnel:x"])) == ["tap", "eth1 (BGP)", t("tool.tunnel")]
    uplinks = [forward(b_on=host, b_outside=True).receiver for host in ("c2", "c3")]
    assert plan_tools([[forward().sender], uplinks], ANY, OFF | {"capture": True})[0].params["capture_points"] == [
        "from:tap-a",
        f"tunnel:{C2}",
    ]


def test_the_capture_filter_allows_for_nat():
    def addresses(**options):
        params = plan("capture", **options)["c1"]
        return params["capture_from"], params["capture_to"]

    assert addresses() == addresses(b_asked=B, b_floating=[FLOATING]) == ([A], [B])
    assert addresses(b_floating=[FLOATING]) == ("any", [B, FLOATING])
    assert addresses(b_outside=True, b_asked=B) == ("any", [B])
    assert addresses(b_outside=True, b_addresses=[], a_floating=[FLOATING]) == ([A, FLOATING], "any")
    assert addresses(a_outside=True, b_asked=B, b_floating=[FLOATING]) == ([A], [B, FLOATING])
    assert [plan("capture", service)["c1"]["capture_service"] for service in (ANY, HTTP)] == [[0, 0], [6, 80]]


def test_probes_stand_in_for_pings_and_one_tcp_port_between_fixed_addresses():
    def can(service=ANY, **options):
        measured = forward(**options)
        return can_probe(measured.sender.endpoint, measured.receiver.endpoint, service)

    assert [can(service) for service in (ANY, PING, HTTP, Service(TCP), Service(UDP, 53))] == [True, True, True, False, False]
    assert [can(a_outside=True), can(b_kind="address"), can(b_asked=FLOATING, b_floating=[FLOATING])] == [False] * 3


def test_each_vm_gets_a_probe_that_seems_to_come_from_the_other():
    assert plan("probe", HTTP) == {
        "c1": {"probe_packets": ["tap-a", build_probe_frame("fa163e000001", B, A, (80, PROBE_ID))]},
        "c2": {"probe_packets": ["tap-b", build_probe_frame("fa163e000002", A, B, (PROBE_ID, 80))]},
    }
    assert list(plan("probe", a_interface="eth1")) == list(plan("probe", a_mac=None)) == ["c2"]
    assert plan("probe", Service(UDP, 53)) == {}


def test_probe_frames_are_valid_and_expire_at_the_vm():
    def sums_up(data):
        return sum(struct.unpack(f"!{len(data) // 2}H", data)) % 0xFFFF == 0

    ping, syn = (bytes.fromhex(build_probe_frame("fa163e000002", A, B, ports)) for ports in (None, (5, 80)))
    for frame, protocol in ((ping, ICMP), (syn, TCP)):
        assert struct.unpack("!HBxHHHBB2x8B", frame[12:34]) == (
            0x800,
            0x45,
            len(frame) - 14,
            PROBE_ID,
            0,
            1,
            protocol,
            10,
            0,
            0,
            1,
            10,
            0,
            0,
            2,
        )
        assert sums_up(frame[14:34])
    assert (len(ping), struct.unpack("!BB2xH", ping[34:40]), sums_up(ping[34:])) == (66, (8, 0, PROBE_ID), True)
    assert struct.unpack("!HH8xBB", syn[34:48]) == (5, 80, 0x50, 2)
    assert sums_up(syn[26:34] + bytes([0, TCP, 0, 20]) + syn[34:])


def test_the_tracers_log_counts_only_packets_between_the_endpoints():
    assert traced([NO_ROUTE], addresses=([], [B])).drop_reason == t("agent_trace.no_route", what=B)
    for addresses in (([B], [A]), ([A], [REMOTE]), ([REMOTE], [])):
        assert traced([NO_ROUTE], addresses=addresses).lines == [t("tool.none_traced")]
    assert parse_agent_trace(f"[cookie:1] {NO_ROUTE}", ([], []), {}).lines == [t("tool.none_traced")]


def test_a_drop_is_named_only_if_all_packets_share_it():
    assert traced([NO_ROUTE, REFUSED], [NO_ROUTE]).drop_reason == t("agent_trace.no_route", what=B)
    for packets in (
        [[NO_ROUTE], [REFUSED]],
        [[NO_ROUTE], []],
        [[REFUSED, "towards local dp port 3"]],
        [[REFUSED, "towards remote host h"]],
    ):
        assert traced(*packets).drop_reason == ""
    assert len(traced([], [NO_ROUTE, NO_ROUTE, REFUSED]).lines) == 3


def test_each_message_of_the_agent_says_whether_it_drops():
    dropping = [
        REFUSED,
        f"Bridge {UUID} is down",
        f"Router {UUID} state is down",
        "BLACKHOLE route",
        "ARP timeout at router",
        f"Egressing BridgePort [id={UUID} active=true adminStateUp=false",
    ]
    passing = [
        f"ingresses port: {UUID}",
        "Filters returned ACCEPT",
        "MAC m, VLAN 0 is not learned",
        f"on port {UUID}: forward",
        "routing packet to x",
        "skipping flow creation",
    ]
    assert [line for line in dropping + passing if traced([line]).drop_reason] == dropping
    assert {len(traced([line]).lines) for line in passing} == {2}
    assert traced([f"Bridge {UUID} is down"], names={UUID: "blue"}).drop_reason == t("agent_trace.bridge_down", what="blue")


def test_a_firewall_is_changed_in_neutron():
    assert traced([f"Testing against Chain [name=OS_FW_FORWARD_{UUID} id={UUID}", RULE, REFUSED]).fix == t("trace_fix.firewall_chain")


def test_a_dropping_rule_is_named_once_with_its_chain():
    log = [f"Testing against Chain [name=logged id={UUID}", RULE, REFUSED]
    assert traced(log).drop_reason == t("agent_trace.rule", chain="logged", rule='DROP "nw-proto=1"')
    assert traced(log).fix == t("trace_fix.chain", chain=UUID)
    assert len(traced(log).lines) == 2
    port = UUID.replace("1", "2")
    neutron = traced(log, names={UUID: f"OS_PORT_{port}_INBOUND", port: "web"})
    assert (neutron.drop_reason, neutron.fix) == (t("agent_trace.neutron_inbound", what="web"), t("trace_fix.neutron_inbound", port=port))


def test_a_tool_that_failed_says_why():
    assert lines("probe", "", state="failed", stderr="log4j: noise\n\nno tap\nmore") == [
        t("tool.not_started", why="no tap"),
        t("tool.not_undone"),
    ]
    assert [lines("probe", "", state="not_run", reason=reason)[0] for reason in ("no root", "")] == [
        t("tool.not_started", why=text) for text in ("no root", "not_run")
    ]
    assert [lines("probe", undo)[0] for undo in ("", "### probe\n\n", "### probe\ndown\n")] == [
        t("tool.no_result"),
        t("tool.sent"),
        t("tool.failed", why="down"),
    ]
    assert [(read(tool, "").capture_requested, read(tool, "").probes_requested) for tool in ("capture", "probe")] == [
        (True, False),
        (False, True),
    ]
    assert read_tool_results({("vm.probe", 1): Output("vm.probe")}, [], {}) == ToolResults()


def test_what_is_left_behind_is_reported():
    assert lines("probe", "### left\ntimer /run/x.probe\n### end\n")[1:] == [t("tool.undoing", tool="probe")]
    assert lines("probe", "### left\nabandoned /run/x.capture\n### end\n")[1:] == [t("tool.undone")]
    assert lines("debug", "### left\ntimer /run/x.debug\n### end\n") == [t("tool.debugging")]
    assert lines("debug", "### left\nabandoned /run/x.debug\n### end\n") == [
        t("tool.debug_set"),
        t("tool.abandoned", tool="debug", directory="/run/x.debug"),
    ]
    assert lines("debug", "### end\n") == [t("tool.debug_ended")]
    assert lines("debug", "### left\n") == [t("tool.debug_set"), t("tool.not_undone")]


def test_a_capture_is_summarised_by_outer_addresses_without_arp():
    rows = [f"to:x 1.0 - - {A} {B} 1 84,1,0 0", f"to:x 1.0 - - {A} {B} 1 84,1,0 0 {C1} {C2} 0", f"to:y 1.0 - - {A} {B} {ARP} 28,0,0 1"]
    undo = "\n".join(["### capture", "to:x ready", "to:y ready", "to:y full", "to:z tcpdump: gone", *rows, ""])
    pairs = f"{t('tool.packets', n=1, a=A, b=B)}, {t('tool.packets', n=1, a=C1, b=C2)}"
    assert lines("capture", undo)[:3] == [f"x: {pairs}", f"y: {t('tool.no_packets')}, {t('tool.full')}", "z: tcpdump: gone"]
    assert read("capture", undo).a_capture_hit_its_limit


def test_the_tracers_drop_is_kept_with_its_fix():
    results = read("mm_trace", f"### mm_trace\n[cookie:1] NetworkSrc={A}, NetworkDst={B}\n[cookie:1] {RULE}\n")
    expected = traced([RULE])
    assert (results.drop_reason, results.fix) == (expected.drop_reason, expected.fix)
    assert traced([RULE, "towards local dp port 3"]).drop_reason == ""
