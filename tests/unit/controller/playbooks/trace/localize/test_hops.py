# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test following one direction hop by hop, and explaining why an agent drops packets."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.agent_drops import explain_agent_drop
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.hops import (
    check_drops_at_sender_tap,
    trace_by_flows,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import Trace

from tests.support.traces.flows import DROPPING, arrived_flow, request_flows, sent_flow
from tests.support.traces.layout import FOREIGN_IP, FOREIGN_MAC, HTTP, IP_A, IP_C3, MAC_B, MAC_ROUTER, OTHER_TAP
from tests.support.traces.measurements import FLOWLESS_PINGS, a_to_b, b_to_a, simulation
from tests.support.traces.packets import Captured
from tests.support.traces.results import hop_marks, loss_or_caveats, loss_reason, sentences


def reason_for(*evidence, **options):
    """Return the name of the loss that flows show on the path from a to b, or None."""
    return loss_reason(trace_by_flows(a_to_b(*evidence, **options)))


def drop_explanation(*evidence, **options):
    """Return the explanation that would be given if a's agent dropped the packets, or "" if there is none."""
    return explain_agent_drop(a_to_b(*evidence, **options)).detail


def test_each_hop_has_its_own_host_and_count():
    """Of twelve packets, a few go astray at each step. Hops that check a state have no count."""
    flows = [sent_flow(10), sent_flow(1, **DROPPING), arrived_flow(6), arrived_flow(2, out_ports=[OTHER_TAP]), arrived_flow(1, **DROPPING)]
    trace = trace_by_flows(a_to_b(*flows, a_tap_from_vm=12))
    assert trace.loss is None
    assert hop_marks(trace) == "+" * 11
    assert [hop.packets for hop in trace.observations if hop.host == "c1"] == [None, None, 12, 11, 10, None]
    assert [hop.packets for hop in trace.observations if hop.host == "c2"] == [9, None, None, 8, 6]


def test_no_hop_can_be_checked_if_neither_host_has_responded():
    assert hop_marks(trace_by_flows(a_to_b(a_facts=None, b_facts=None))) == "????"


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"a_tap_from_vm": 0}, "VM_SENDS_NOTHING"),
        ({"a_tap_from_vm": 1}, "NOTHING_SENT_TO_RECEIVER"),
        ({"a_counters": []}, "NOTHING_SENT_TO_RECEIVER"),
        ({"a_datapath": None}, "NOTHING_SENT_TO_RECEIVER"),
        ({"a_external": True}, "NOTHING_FROM_OUTSIDE"),
    ],
    ids=["the tap counts nothing", "the tap counts other traffic", "no counters", "no datapath", "an uplink"],
)
def test_only_the_counters_of_a_vms_tap_prove_that_it_sends_nothing_at_all(options, expected):
    assert reason_for(**options) == expected


@pytest.mark.parametrize(("from_vm", "hops"), [(0, "++-"), (1, "+++-")])
def test_the_datapath_ports_counter_adds_a_hop_only_if_it_shows_packets(from_vm, hops):
    """Its two readings may be only a second apart, so a zero proves nothing."""
    assert hop_marks(trace_by_flows(a_to_b(a_counters=[], a_datapath_counters={"rx_packets": from_vm, "tx_packets": 5}))) == hops


def test_a_missing_flow_is_explained_by_arp_then_a_foreign_address_then_a_dead_agent():
    arp, foreign_source = sent_flow(arp=True), sent_flow(sources=[FOREIGN_IP])
    assert reason_for(arp, foreign_source, a_agent_alive=False) == "ARP_UNANSWERED"
    assert trace_by_flows(a_to_b(foreign_source, a_agent_alive=False)).loss == Loss(LossReason.WRONG_SOURCE_IP, address=FOREIGN_IP)
    assert reason_for(a_tap_from_vm=5, a_agent_alive=False) == "SENDER_AGENT_DOWN"


def test_a_missing_flow_is_not_explained_by_arp_on_an_uplink_or_by_the_receivers_agent():
    assert reason_for(sent_flow(arp=True), a_external=True) == "NOTHING_FROM_OUTSIDE"
    assert reason_for(a_tap_from_vm=5, b_agent_alive=False) == "NOTHING_SENT_TO_RECEIVER"


def datapath_hop_of_flowless_pings(*evidence, **options):
    """Return the hop at which a flow on c1 would pick up a's ten pings."""
    _interface, _datapath_port, _tap_counter, datapath, *_later = trace_by_flows(
        a_to_b(*evidence, **FLOWLESS_PINGS, **options)
    ).observations
    return datapath


def test_the_hop_of_flowless_pings_says_why_it_is_unchecked():
    assert sentences(datapath_hop_of_flowless_pings().why_unchecked) == ["use TCP, or -e"]
    assert sentences(datapath_hop_of_flowless_pings(Captured([])).why_unchecked) == ["leave no flow, and"]
    assert sentences(datapath_hop_of_flowless_pings(a_flows=None).why_unchecked) == [") were not read"]


def test_the_hop_of_flowless_pings_passes_if_all_of_them_arrive():
    hop = datapath_hop_of_flowless_pings(arrived_flow(10))
    assert (hop.seen, hop.packets) == (True, 10)
    assert datapath_hop_of_flowless_pings(arrived_flow(5)).seen is None


def test_mm_trace_counts_only_where_flows_prove_nothing():
    assert reason_for(a_security_groups=True, a_tap_from_vm=5, mm_trace_drop="a rule") == "SENDER_AGENT_DROPS"
    assert reason_for(*request_flows(), mm_trace_drop="a rule") is None


def test_a_drop_flow_on_the_senders_host_blames_its_agent_unless_the_receivers_tap_is_down():
    assert reason_for(sent_flow(**DROPPING)) == "SENDER_AGENT_DROPS"
    assert reason_for(sent_flow(**DROPPING), b_carrier=False) == "TAP_DOWN"


def test_flows_on_the_receivers_host_must_output_to_the_receivers_tap_if_that_is_known():
    assert reason_for(sent_flow(), arrived_flow(**DROPPING)) == "RECEIVER_AGENT_DROPS"
    assert reason_for(sent_flow(), arrived_flow(out_ports=[OTHER_TAP])) == "OUTPUT_TO_WRONG_PORT"
    assert reason_for(*request_flows(), b_datapath=None) is None


@pytest.mark.parametrize(
    ("measured", "host"),
    [
        pytest.param(a_to_b(sent_flow(**DROPPING)), "c1", id="a drop flow on c1"),
        pytest.param(a_to_b(a_security_groups=True, a_tap_from_vm=5, mm_trace_drop="a rule"), "c1", id="a drop that mm-trace saw"),
        pytest.param(a_to_b(sent_flow(), arrived_flow(**DROPPING)), "c2", id="a drop flow on c2"),
        pytest.param(a_to_b(sent_flow()), "c2", id="nothing leaves the tunnel"),
    ],
)
def test_the_last_hop_is_on_the_host_that_misses_the_packets(measured, host):
    assert trace_by_flows(measured).observations[-1].host == host


@pytest.mark.parametrize(
    "flows",
    [
        pytest.param([sent_flow(to_mac=FOREIGN_MAC, **DROPPING)], id="dropped on c1"),
        pytest.param([sent_flow(to_mac=FOREIGN_MAC, tunnel_to=[IP_C3])], id="tunnelled to c3"),
        pytest.param([sent_flow(to_mac=FOREIGN_MAC), arrived_flow(**DROPPING)], id="dropped on c2"),
        pytest.param([sent_flow(to_mac=FOREIGN_MAC), arrived_flow(out_ports=[OTHER_TAP])], id="output to another tap"),
    ],
)
def test_a_wrong_mac_explains_dropped_and_misdirected_frames(flows):
    assert reason_for(*flows) == "WRONG_DESTINATION_MAC"


def test_a_wrong_mac_does_not_explain_a_dead_tunnel():
    assert reason_for(sent_flow(to_mac=FOREIGN_MAC)) == "ALL_LOST_IN_TUNNEL"


@pytest.mark.parametrize(
    "options", [{}, {"a_external": True}, {"a_security_groups": True}, {"a_security_groups": True, "mm_trace_drop": "a rule"}]
)
def test_drops_on_the_senders_tap_explain_packets_that_no_flow_saw(options):
    trace = trace_by_flows(a_to_b(a_tap_from_vm=10, a_tap_dropped_in=10, **options))
    assert loss_reason(trace) == "SENDER_TAP_DROPS"
    assert hop_marks(trace) == "++-"


def test_drops_on_the_senders_tap_do_not_explain_a_dead_tunnel_or_a_dead_agent():
    assert reason_for(sent_flow(), a_tap_from_vm=50, a_tap_dropped_in=40) == "ALL_LOST_IN_TUNNEL"
    assert reason_for(a_tap_from_vm=10, a_tap_dropped_in=10, a_agent_alive=False) == "SENDER_AGENT_DOWN"


@pytest.mark.parametrize(
    ("packets_in_no_flow", "all_missing", "expected"),
    [(0, True, []), (1, True, "SENDER_TAP_DROPS"), (2, False, []), (3, False, ["may be dropping them"])],
)
def test_a_rule_on_the_tap_needs_one_missing_packet_for_a_total_loss_and_three_for_a_caveat(packets_in_no_flow, all_missing, expected):
    measured = a_to_b(a_tap_from_vm=packets_in_no_flow, a_firewall={"x": 1}, link_rule=lambda *_: ("drop", True))
    assert loss_or_caveats(check_drops_at_sender_tap(Trace(measured), all_missing)) == expected


@pytest.mark.parametrize(("refused", "expected"), [(4, "NOTHING_FROM_OUTSIDE"), (5, "UPLINK_DROPS_INCOMING")])
def test_an_uplink_that_refuses_five_packets_is_blamed_instead_of_the_outside(refused, expected):
    assert reason_for(a_external=True, a_tap_refused=refused) == expected


def test_refused_packets_count_only_on_an_uplink_whose_state_and_counters_are_known():
    assert reason_for(a_external=True, a_tap_refused=5, a_links=None) == "NOTHING_FROM_OUTSIDE"
    assert reason_for(a_external=True, a_counters=[], service=HTTP) == "NOTHING_FROM_OUTSIDE"
    assert reason_for(a_tap_refused=5) == "VM_SENDS_NOTHING"


# ---- why the agent drops packets


@pytest.mark.parametrize(
    ("direction", "blocks_reply", "explains"), [(a_to_b, False, True), (a_to_b, True, False), (b_to_a, False, False), (b_to_a, True, True)]
)
def test_the_topology_explains_a_drop_only_in_the_direction_that_it_blocks(direction, blocks_reply, explains):
    loss = explain_agent_drop(direction(simulated=simulation("blocked", has_reply=blocks_reply)))
    assert bool(loss.expected) == explains
    assert loss.fix == ("the fix" if explains else "")


def test_a_simulation_that_delivers_the_very_same_request_is_attached_to_its_drop():
    assert explain_agent_drop(a_to_b(service=HTTP, simulated=simulation("reaches"))).expected
    assert explain_agent_drop(a_to_b(service=HTTP, simulated=simulation("reaches"), mm_trace_drop="a rule")).expected


@pytest.mark.parametrize(
    "measured",
    [
        pytest.param(a_to_b(simulated=simulation("reaches")), id="the service was guessed"),
        pytest.param(b_to_a(service=HTTP, simulated=simulation("reaches")), id="a reply is dropped"),
        pytest.param(a_to_b(service=HTTP), id="it has no verdict"),
    ],
)
def test_any_other_simulation_does_not_contradict_a_drop(measured):
    assert explain_agent_drop(measured).expected is None


def test_a_drop_is_explained_by_the_topology_then_mm_trace_a_disabled_port_a_missing_zone_and_a_foreign_mac():
    def explanation(**faults):
        return drop_explanation(sent_flow(from_mac=FOREIGN_MAC, to_mac=FOREIGN_MAC), b_network="other", **faults)

    assert (
        explanation(b_tunnel_addresses=[], b_port_admin_up=False, mm_trace_drop="traced", simulated=simulation("blocked")) == "the reason"
    )
    assert explanation(b_tunnel_addresses=[], b_port_admin_up=False, mm_trace_drop="traced") == "traced"
    assert sentences(explanation(b_tunnel_addresses=[], b_port_admin_up=False)) == ["the port of"]
    assert sentences(explanation(b_tunnel_addresses=[])) == ["is in no tunnel"]
    assert sentences(explanation()) == ["probably because it sends"]


def test_a_disabled_port_of_either_vm_explains_a_drop():
    assert drop_explanation(a_port_admin_up=False) == "the port of a is administratively down"
    assert drop_explanation(b_port_admin_up=False) == "the port of b is administratively down"


def test_a_disabled_uplink_or_a_port_of_unknown_state_explains_no_drop():
    assert drop_explanation(b_port_admin_up=False, b_external=True) == ""
    assert drop_explanation(a_port_admin_up=None) == ""


def test_a_host_in_no_tunnel_zone_explains_a_drop_and_the_receivers_is_named_first():
    assert drop_explanation(a_tunnel_addresses=[]) == "c1 is in no tunnel zone"
    assert drop_explanation(a_tunnel_addresses=[], b_tunnel_addresses=[]) == "c2 is in no tunnel zone"


@pytest.mark.parametrize(
    "options",
    [{"b_runs_on": "c1"}, {"b_host_id": None}, {"topology": {"members": None}}],
    ids=["same host", "unbound port", "zones unknown"],
)
def test_a_missing_tunnel_zone_matters_only_between_two_known_hosts(options):
    assert drop_explanation(b_tunnel_addresses=[], **options) == ""


@pytest.mark.parametrize(("zones", "named"), [(["z", "z"], "z"), (["y", "z"], "ZONE")])
def test_the_fix_names_the_tunnel_zone_only_if_there_is_just_one(zones, named):
    members = [{"zone": zone, "host_id": "other"} for zone in zones]
    loss = explain_agent_drop(a_to_b(b_tunnel_addresses=[], topology={"members": members}))
    assert f"tunnel-zone {named} add member" in loss.fix


def test_an_address_pair_is_advised_for_a_foreign_mac_only_if_the_sender_has_security_groups():
    fix = explain_agent_drop(a_to_b(sent_flow(from_mac=FOREIGN_MAC), a_security_groups=True)).fix
    assert f"ip-address={IP_A},mac-address={FOREIGN_MAC} port-a" in fix
    assert explain_agent_drop(a_to_b(sent_flow(from_mac=FOREIGN_MAC), b_security_groups=True)).fix == ""


@pytest.mark.parametrize(
    ("destination_macs", "options", "expected"),
    [
        ([FOREIGN_MAC], {}, ["sends them to the"]),
        ([FOREIGN_MAC, None], {}, ["sends them to the"]),  # None is a flow for any MAC
        ([FOREIGN_MAC, MAC_ROUTER], {}, []),  # one flow does go to a router
        ([MAC_B], {}, []),  # the receiver's own MAC
        ([None], {}, []),
        ([FOREIGN_MAC], {"b_network": "net"}, []),  # not routed
        ([FOREIGN_MAC], {"a_external": True}, []),
    ],
)
def test_a_drop_is_explained_if_a_vm_routes_its_packets_to_a_mac_that_no_router_has(destination_macs, options, expected):
    flows = [sent_flow(to_mac=mac) for mac in destination_macs]
    assert sentences(drop_explanation(*flows, **{"b_network": "other"} | options)) == expected
