# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test following one direction hop by hop, and explaining why an agent drops packets."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.agent_drops import explain_agent_drop
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.hops import (
    check_drops_at_sender_tap,
    trace_by_flows,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase

from tests.support.traces.measurements import (
    C3,
    DROP,
    HTTP,
    MAC_A,
    MAC_B,
    MAC_OTHER,
    MAC_ROUTER,
    OTHER_TAP,
    REMOTE,
    A,
    Seen,
    arrived,
    back,
    expectation,
    forward,
    marks,
    phrase_keys,
    requests,
    sent,
    why,
)


def reason(*evidence, **options):
    return why(trace_by_flows(forward(*evidence, **options)))


def detail(*evidence, **options):
    return explain_agent_drop(forward(*evidence, **options)).detail


def test_each_hop_has_its_own_host_and_count():
    trace = trace_by_flows(
        forward(sent(10), sent(1, **DROP), arrived(6), arrived(2, out_ports=[OTHER_TAP]), arrived(1, **DROP), a_received=12)
    )
    assert (trace.loss, marks(trace)) == (None, "+" * 11)
    assert [one.packets for one in trace.observations if one.host == "c1"] == [None, None, 12, 11, 10, None]
    assert [one.packets for one in trace.observations if one.host == "c2"] == [9, None, None, 8, 6]


def test_only_the_counters_of_a_vms_tap_prove_its_silence():
    assert [reason(), reason(a_received=1), reason(a_counters=[])] == [
        "VM_SENDS_NOTHING",
        "NOTHING_SENT_TO_RECEIVER",
        "NOTHING_SENT_TO_RECEIVER",
    ]
    assert (reason(a_outside=True), reason(a_datapath=None)) == ("NOTHING_FROM_OUTSIDE", "NOTHING_SENT_TO_RECEIVER")
    deltas = [{"rx_packets": count, "tx_packets": 5} for count in (0, 1)]
    assert [marks(trace_by_flows(forward(a_counters=[], a_delta=delta))) for delta in deltas] == ["++-", "+++-"]


def test_why_nothing_enters_is_chosen_in_order():
    asks, foreign = sent(arp=True), sent(sources=[REMOTE])
    assert reason(asks, a_outside=True) == "NOTHING_FROM_OUTSIDE"
    assert reason(asks, foreign, a_alive=False) == "ARP_UNANSWERED"
    assert trace_by_flows(forward(foreign, a_alive=False)).loss == Loss(LossReason.WRONG_SOURCE_IP, address=REMOTE)
    assert (reason(a_received=5, a_alive=False), reason(a_received=5, b_alive=False)) == ("SENDER_AGENT_DOWN", "NOTHING_SENT_TO_RECEIVER")


def test_flows_that_cannot_show_the_packets_leave_the_hop_unchecked():
    def entry(*evidence, **options):
        return trace_by_flows(forward(*evidence, a_filtered=True, a_received=10, **options)).observations[3]

    assert phrase_keys([entry().why_unchecked, entry(Seen([])).why_unchecked, entry(a_flows=None).why_unchecked]) == [
        "no_flow",
        "no_flow_or_capture",
        "flows",
    ]
    assert (entry(arrived()).seen, entry(arrived()).packets, entry(arrived(5)).seen) == (True, 10, None)


def test_the_tracer_counts_only_where_flows_prove_nothing():
    assert reason(a_filtered=True, a_received=5, mm_trace=("a rule", "")) == "SENDER_AGENT_DROPS"
    assert reason(*requests(), mm_trace=("a rule", "")) is None


def test_drops_are_placed_on_the_host_that_makes_them():
    assert (reason(sent(**DROP)), reason(sent(**DROP), b_carrier=False)) == ("SENDER_AGENT_DROPS", "TAP_DOWN")
    assert (reason(sent(), arrived(**DROP)), reason(sent(), arrived(out_ports=[OTHER_TAP]))) == (
        "RECEIVER_AGENT_DROPS",
        "OUTPUT_TO_WRONG_PORT",
    )
    assert reason(*requests(), b_datapath=None) is None


def test_a_wrong_mac_explains_misdirected_frames_but_not_a_dead_tunnel():
    wrong = sent(to_mac=MAC_OTHER)
    for flows in (
        [sent(to_mac=MAC_OTHER, **DROP)],
        [sent(to_mac=MAC_OTHER, tunnel_to=[C3])],
        [wrong, arrived(**DROP)],
        [wrong, arrived(out_ports=[OTHER_TAP])],
    ):
        assert reason(*flows) == "WRONG_DESTINATION_MAC"
    assert reason(wrong) == "ALL_LOST_IN_TUNNEL"


def test_a_filter_on_the_tap_explains_packets_that_no_flow_saw():
    for options in ({}, {"a_outside": True}, {"a_filtered": True}, {"a_filtered": True, "mm_trace": ("a rule", "")}):
        trace = trace_by_flows(forward(a_received=10, a_dropped_in=10, **options))
        assert (why(trace), marks(trace)) == ("SENDER_TAP_DROPS", "++-")
    assert reason(sent(), a_received=50, a_dropped_in=40) == "ALL_LOST_IN_TUNNEL"


def test_a_rule_is_blamed_only_if_the_tap_counted_more_than_the_flows():
    def check(count, all_missing):
        trace = check_drops_at_sender_tap(
            Trace(forward(a_received=count, a_firewall={"x": 1}, link_rule=lambda *_: ("drop", True))), all_missing
        )
        return why(trace) or phrase_keys(trace.caveats)

    assert [check(0, True), check(1, True), check(2, False), check(3, False)] == [[], "SENDER_TAP_DROPS", [], ["maybe_tap"]]


def test_an_uplink_that_refuses_five_packets_clears_the_outside():
    assert [reason(a_outside=True, a_refused=count) for count in (4, 5)] == ["NOTHING_FROM_OUTSIDE", "UPLINK_DROPS_INCOMING"]
    assert (
        reason(a_outside=True, a_refused=5, a_links=None) == reason(a_outside=True, a_counters=[], service=HTTP) == "NOTHING_FROM_OUTSIDE"
    )
    assert reason(a_refused=5) == "VM_SENDS_NOTHING"


def test_the_topology_explains_a_drop_only_in_the_direction_that_it_blocks():
    request, reply = expectation("blocked"), expectation("blocked", reply=True)
    found = [explain_agent_drop(way(expected=expected)) for way in (forward, back) for expected in (request, reply)]
    assert [(loss.fix, bool(loss.expected)) for loss in found] == [("the fix", True), ("", False), ("", False), ("the fix", True)]


def test_the_simulation_contradicts_a_drop_only_of_the_very_same_request():
    reaches = expectation("reaches")
    assert explain_agent_drop(forward(service=HTTP, expected=reaches)).expected
    assert explain_agent_drop(forward(service=HTTP, expected=reaches, mm_trace=("a rule", ""))).expected
    for measured in (forward(expected=reaches), back(service=HTTP, expected=reaches), forward(service=HTTP)):
        assert explain_agent_drop(measured).expected is None


def test_explanations_of_a_drop_are_tried_in_order():
    foreign = sent(from_mac=MAC_OTHER, to_mac=MAC_OTHER)
    options = {"expected": expectation("blocked"), "mm_trace": ("traced", ""), "b_admin_up": False, "b_tunnel": [], "a_mac": MAC_A}
    found = []
    for name in list(options):
        text = detail(foreign, b_network="other", **options)
        found += phrase_keys(text) or [text]
        del options[name]
    assert found == ["the reason", "traced", "port_down", "no_zone", "foreign_mac"]


def test_a_disabled_port_is_that_of_a_vm():
    assert (detail(a_admin_up=False), detail(b_admin_up=False)) == (phrase("drop.port_down", vm="a"), phrase("drop.port_down", vm="b"))
    assert detail(b_admin_up=False, b_outside=True) == detail(a_admin_up=None) == ""


def test_a_missing_tunnel_zone_matters_between_two_known_hosts():
    assert (detail(a_tunnel=[]), detail(a_tunnel=[], b_tunnel=[])) == (phrase("drop.no_zone", host="c1"), phrase("drop.no_zone", host="c2"))
    assert detail(b_tunnel=[], b_on="c1") == detail(b_tunnel=[], b_host_id=None) == detail(b_tunnel=[], topology={"members": None}) == ""
    for zones, named in (("zz", "z"), ("yz", "ZONE")):
        loss = explain_agent_drop(forward(b_tunnel=[], topology={"members": [{"zone": zone, "host_id": "other"} for zone in zones]}))
        assert str(loss.fix.values["zone"]) == named


def test_a_foreign_mac_is_certain_only_behind_the_senders_filters():
    assert explain_agent_drop(forward(sent(from_mac=MAC_OTHER), b_filtered=True)).fix == ""
    fix = explain_agent_drop(forward(sent(from_mac=MAC_OTHER), a_filtered=True)).fix
    assert f"ip-address={A},mac-address={MAC_OTHER} port-a" in str(fix.values["options"])


def test_routed_packets_must_be_addressed_to_a_router():
    def to(*macs, **options):
        return phrase_keys(detail(*(sent(to_mac=mac) for mac in macs), **{"b_network": "other"} | options))

    assert to(MAC_OTHER) == to(MAC_OTHER, None) == ["no_router_mac"]
    assert to(MAC_OTHER, MAC_ROUTER) == to(MAC_B) == to(None) == to(MAC_OTHER, b_network="net") == to(MAC_OTHER, a_outside=True) == []


def test_a_loss_is_observed_on_the_host_that_has_it():
    cases = (
        forward(sent(**DROP)),
        forward(a_filtered=True, a_received=5, mm_trace=("a rule", "")),
        forward(sent(), arrived(**DROP)),
        forward(sent()),
    )
    assert [trace_by_flows(measured).observations[-1].host for measured in cases] == ["c1", "c1", "c2", "c2"]
    assert reason(a_received=10, a_dropped_in=10, a_alive=False) == "SENDER_AGENT_DOWN"
    assert marks(trace_by_flows(forward(a_facts=None, b_facts=None))) == "????"
