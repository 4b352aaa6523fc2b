# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the conclusions that are drawn when a hop sees none of the packets."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.localization import delivered
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.total_loss import (
    localize_forward_loss,
    localize_return_loss,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import HopResult, Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import FLOWS, LINKS
from msgspec.structs import replace

from tests.support.traces.flows import ANY_ADDRESS, arrived_flow, request_flows, sent_flow
from tests.support.traces.measurements import a_to_b, b_to_a, opposite_direction
from tests.support.traces.results import loss_reason, reply_hop, request_hop, sentences

SILENT = "VM_SENDS_NOTHING"


def requests_lost(reason, *hops, flows=(), **options):
    """Draw the conclusion from a forward trace that ends, after these hops, with a loss of this name."""
    loss = Loss(LossReason[reason], peers=("c3",))
    return localize_forward_loss(Trace(a_to_b(*flows, **options), hops, loss), loss)


def replies_lost(reason, *flows, requests_seen=True, replies_seen=False, **options):
    """Draw the conclusion from a return trace that ends with a loss of this name. Each direction has one hop; None leaves it unchecked."""
    measured, loss = a_to_b(*flows, **options), Loss(LossReason[reason], peers=("c3",))
    return localize_return_loss(
        Trace(measured, (request_hop("c2", seen=requests_seen),)),
        Trace(opposite_direction(measured), (reply_hop("c2", seen=replies_seen),), loss),
        loss,
    )


@pytest.mark.parametrize("reason", [SILENT, "ALL_LOST_IN_TUNNEL", "NOTHING_FROM_OUTSIDE", "UPLINK_DROPS_INCOMING"])
def test_a_loss_that_is_inferred_from_missing_packets_is_unlocated_after_an_unchecked_hop(reason):
    assert loss_reason(requests_lost(reason, request_hop("c1", seen=True, evidence=LINKS))) == reason
    assert loss_reason(requests_lost(reason, request_hop("c1", seen=None, evidence=LINKS))) == "UNLOCATED"


def test_a_fault_that_was_seen_directly_stands_after_an_unchecked_hop():
    assert loss_reason(requests_lost("TAP_DOWN", request_hop("c1", seen=None))) == "TAP_DOWN"
    assert loss_reason(replies_lost("TAP_DOWN", requests_seen=None)) == "TAP_DOWN"


@pytest.mark.parametrize(
    ("reason", "missing_evidence", "expected"),
    [("ALL_LOST_IN_TUNNEL", LINKS, "ALL_LOST_IN_TUNNEL"), ("ALL_LOST_IN_TUNNEL", FLOWS, "UNLOCATED"), (SILENT, LINKS, "UNLOCATED")],
)
def test_only_unchecked_interfaces_stop_mattering_once_a_flow_leads_into_a_dead_tunnel(reason, missing_evidence, expected):
    assert loss_reason(requests_lost(reason, request_hop("c1", seen=None, evidence=missing_evidence), flows=[sent_flow()])) == expected


def test_a_detour_through_a_gateway_is_inconclusive_in_either_direction():
    assert requests_lost("DETOUR_VIA_GATEWAY").why == (
        "c1 sends the packets for b to the gateway c3, where trace does not follow them. "
        "Trace from a to external, and from external to b. If they should stay inside the cloud, a router lacks a route to b."
    )
    assert replies_lost("DETOUR_VIA_GATEWAY").why == (
        "c2 sends the packets for a to the gateway c3, where trace does not follow them. "
        "Trace from b to external, and from external to a. If they should stay inside the cloud, a router lacks a route to a."
    )


def test_a_sender_that_ignores_probes_is_inconclusive_but_a_broken_tap_is_not():
    assert requests_lost("NOTHING_SENT_TO_RECEIVER", probed=True).why == (
        "a does not reply to probes: it is down, has lost its address or filters them, or they did not get through its tap."
    )
    assert loss_reason(requests_lost("TAP_DOWN", probed=True)) == "TAP_DOWN"


def test_probes_are_unanswered_only_if_five_were_delivered():
    assert loss_reason(replies_lost(SILENT, probed=True, b_tap_to_vm=5)) == "PROBES_UNANSWERED"
    assert replies_lost(SILENT, probed=True, b_tap_to_vm=4).why == (
        "b does not reply to probes: it is down, has lost its address or filters them, or they did not get through its tap."
    )


@pytest.mark.parametrize(
    ("flows", "options", "expected"),
    [
        pytest.param([arrived_flow()], {}, "ALL_LOST_IN_TUNNEL", id="a flow for a's address delivers them"),
        pytest.param([arrived_flow(**ANY_ADDRESS)], {"a_security_groups": True}, "ALL_LOST_IN_TUNNEL", id="flowless pings arrive"),
        pytest.param([arrived_flow(**ANY_ADDRESS)], {}, "UNLOCATED", id="only a shared flow counts packets"),
        pytest.param([arrived_flow()], {"b_tap_to_vm": 99}, "UNLOCATED", id="the tap is too busy to confirm them"),
        pytest.param([], {}, "UNLOCATED_EITHER_DIRECTION", id="nothing shows them"),
    ],
)
def test_an_unchecked_hop_of_the_requests_hides_the_loss_of_replies_unless_the_requests_provably_arrive(flows, options, expected):
    lost = replies_lost("ALL_LOST_IN_TUNNEL", *flows, requests_seen=None, **options)
    assert loss_reason(lost) == expected
    assert not lost.forward_works


@pytest.mark.parametrize(
    ("reason", "flows", "requests_seen", "requests_are_proven"),
    [("ALL_LOST_IN_TUNNEL", [arrived_flow()], None, True), (SILENT, [arrived_flow()], None, True), ("ALL_LOST_IN_TUNNEL", [], True, False)],
)
def test_an_unchecked_hop_of_the_replies_leaves_their_loss_unlocated_on_the_return_path(reason, flows, requests_seen, requests_are_proven):
    lost = replies_lost(reason, *flows, requests_seen=requests_seen, replies_seen=None)
    assert loss_reason(lost) == "UNLOCATED"
    assert lost.forward_works == requests_are_proven


@pytest.mark.parametrize(
    ("tap_counters", "expected"),
    [
        pytest.param({"b_tap_from_vm": 5}, "VM_DOES_NOT_REPLY", id="b sends too little to answer most requests"),
        pytest.param({"b_tap_from_vm": 6}, "VM_OR_TAP_SILENT", id="b may have answered most"),
        pytest.param({"b_tap_to_vm": 99}, "VM_OR_TAP_SILENT", id="the tap is too busy to confirm the requests"),
    ],
)
def test_a_silent_receiver_is_blamed_only_if_its_tap_proves_it(tap_counters, expected):
    assert loss_reason(replies_lost(SILENT, *request_flows(10), **tap_counters)) == expected


def test_a_silent_receiver_is_not_blamed_if_the_arriving_packets_may_be_from_other_vms():
    assert (
        loss_reason(replies_lost(SILENT, sent_flow(), arrived_flow(99, **ANY_ADDRESS), a_other_vms_sent=99)) == "UNLOCATED_EITHER_DIRECTION"
    )


@pytest.mark.parametrize(
    ("flows", "options", "caveats"),
    [
        pytest.param([sent_flow(10), arrived_flow(5)], {}, ["The tunnel may be"], id="five packets are missing"),
        pytest.param([sent_flow(10), arrived_flow(6)], {}, [], id="four packets are missing"),
        pytest.param([sent_flow(100, size=100), arrived_flow(79, size=100)], {}, ["The tunnel may be"], id="21 % are missing"),
        pytest.param([sent_flow(100, size=100), arrived_flow(80, size=100)], {}, [], id="20 % are missing"),
        pytest.param([sent_flow(100), arrived_flow(50)], {"a_interval_s": 10}, [], id="c1 counts twice as long"),
        pytest.param([sent_flow(100), arrived_flow(50)], {"b_interval_s": 2.5}, [], id="c2 counts half as long"),
    ],
)
def test_a_lossy_tunnel_is_mentioned_beside_a_silent_receiver(flows, options, caveats):
    assert sentences(replies_lost(SILENT, *flows, **options).trace.caveats) == caveats


SYSLOG = sent_flow(protocol=UDP, to_port=514)


@pytest.mark.parametrize("reason", [SILENT, "NOTHING_FROM_OUTSIDE"])
def test_no_reply_is_due_only_if_all_traffic_may_be_one_way(reason):
    ping, dns = sent_flow(), sent_flow(protocol=UDP, to_port=53)
    assert replies_lost(reason, SYSLOG).may_be_one_way
    assert not replies_lost(reason).may_be_one_way
    assert not replies_lost(reason, SYSLOG, ping).may_be_one_way
    assert not replies_lost(reason, dns).may_be_one_way


def test_one_way_traffic_does_not_excuse_a_broken_tap():
    assert not replies_lost("TAP_DOWN", SYSLOG).may_be_one_way


def test_a_flow_for_any_protocol_is_not_taken_for_one_way_udp():
    assert not replies_lost(SILENT, sent_flow(protocol=None), service=Service(UDP)).may_be_one_way


def delivery(replies_seen=True, **options):
    """Build the result of a round trip in which no hop missed the packets."""
    return delivered(Trace(a_to_b(**options)), Trace(b_to_a(), (reply_hop("c1", seen=replies_seen),)), [], "works")


def test_a_delivery_is_not_proven_with_an_unchecked_hop():
    assert delivery().is_proven
    assert not delivery(replies_seen=None).is_proven


def test_a_delivery_through_a_host_without_an_agent_may_rest_on_old_flows():
    assert not delivery(a_agent_alive=False).is_proven
    assert delivery(b_agent_alive=False).caveats == ("The agent on c2 has no session with NSDB, so new connections may fail.",)


TRACE_WITH_LOSS = Trace(a_to_b(), (request_hop("c1"), request_hop("c2", seen=False)), Loss(LossReason.TAP_DOWN), caveats=("first",))


def test_adding_a_caveat_to_a_trace_keeps_its_loss():
    expected = replace(TRACE_WITH_LOSS, caveats=("first", "second"))
    assert TRACE_WITH_LOSS.extend(HopResult(caveats=("second",))) == expected
    assert TRACE_WITH_LOSS.with_caveats("second") == expected


def test_the_loss_of_a_further_hop_replaces_that_of_the_trace():
    assert loss_reason(TRACE_WITH_LOSS.extend(HopResult(loss=Loss(LossReason.TAP_MISSING)))) == "TAP_MISSING"


def test_replacing_the_last_hop_removes_its_loss():
    replaced = TRACE_WITH_LOSS.replace_last(HopResult((request_hop("c3"),)))
    assert replaced == replace(TRACE_WITH_LOSS, observations=(request_hop("c1"), request_hop("c3")), loss=None)


def test_drops_at_the_receivers_tap_get_an_uplinks_reason_only_for_outbound_traffic():
    assert loss_reason(requests_lost("RECEIVER_TAP_DROPS", b_external=True)) == "NOT_SENT_BY_UPLINK"
    assert loss_reason(requests_lost("RECEIVER_TAP_DROPS", a_external=True)) == "RECEIVER_TAP_DROPS"
