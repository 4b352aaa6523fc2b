# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test tunnel entry, tunnel exit and the choice of an uplink."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize import tunnels
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.tunnels import check_underlay_mtu
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.uplinks import (
    choose_uplink,
    refine_reason_at_uplink,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import (
    FLOWS,
    LINKS,
    TOOL_OUTPUT,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Route

from tests.support.traces.flows import ANY_ADDRESS, arrived_flow, request_flows, sent_flow
from tests.support.traces.layout import FLOATING_IP, IP_C1, IP_C2, IP_C3, OTHER_TAP, TAP_A, TUNNEL_PORT
from tests.support.traces.measurements import LARGE_PINGS_FAIL, a_to_b, bgp_state, route
from tests.support.traces.results import hop_marks, loss_or_caveats, loss_reason, request_hop, sentences

TOO_LARGE, ALL_LOST = "PATH_MTU_EXCEEDED", "ALL_LOST_IN_TUNNEL"
# The outcomes of a hop without a loss.
PASSED, UNCHECKED, SKIPPED = "+", "?", ""
NO_HINT, SUSPECTED = [], ["sends larger packets than"]

TUNNELLED_TO_C3 = sent_flow(tunnel_to=[IP_C3])


def entry_outcome(*flows, **options):
    """Check the hop into the tunnel, and return the name of its loss, or else PASSED, UNCHECKED or SKIPPED."""
    hop = tunnels.check_tunnel_entry(a_to_b(*flows, **options))
    return loss_reason(hop) or hop_marks(hop)


def exit_outcome(*flows, **options):
    """Check the hop out of the tunnel, and return the name of its loss, or else PASSED, UNCHECKED or SKIPPED."""
    hop = tunnels.check_tunnel_exit(a_to_b(*flows, **options))
    return loss_reason(hop) or hop_marks(hop)


def mtu_outcome(*flows, **options):
    """Check whether the tunnel loses only large packets, and return TOO_LARGE, SUSPECTED or NO_HINT."""
    return loss_or_caveats(tunnels.check_tunnel_mtu_loss(a_to_b(*flows, **options)))


# ---- into the tunnel


def test_packets_must_enter_the_tunnel_to_the_receivers_host():
    """One flow to the receiver's host, c2, suffices."""
    assert entry_outcome(sent_flow(), TUNNELLED_TO_C3) == PASSED
    assert tunnels.check_tunnel_entry(a_to_b(TUNNELLED_TO_C3)).loss == Loss(LossReason.TUNNELLED_TO_WRONG_HOST, peers=("c3",))


def test_the_tunnel_entry_is_skipped_within_one_host_and_without_a_flow():
    assert entry_outcome(TUNNELLED_TO_C3, b_runs_on="c1") == SKIPPED
    assert entry_outcome() == SKIPPED


def test_another_tunnel_destination_is_not_blamed_if_the_right_one_is_unknown_or_its_tap_is_down():
    assert entry_outcome(TUNNELLED_TO_C3, b_tunnel_addresses=[]) == UNCHECKED
    assert entry_outcome(TUNNELLED_TO_C3, b_carrier=False) == "TAP_DOWN"


def test_routed_packets_between_vms_may_detour_through_a_gateway():
    hop = tunnels.check_tunnel_entry(a_to_b(TUNNELLED_TO_C3, b_network="other"))
    assert hop.loss == Loss(LossReason.DETOUR_VIA_GATEWAY, peers=("c3",))


def test_there_is_no_detour_for_external_traffic_or_through_a_compute_host():
    """c3 is a gateway, and c1 a compute host."""
    assert entry_outcome(TUNNELLED_TO_C3, a_external=True) == "TUNNELLED_TO_WRONG_HOST"
    assert entry_outcome(TUNNELLED_TO_C3, b_external=True) == "TUNNELLED_TO_WRONG_HOST"
    assert entry_outcome(sent_flow(tunnel_to=[IP_C1]), b_network="other") == "TUNNELLED_TO_WRONG_HOST"


# ---- out of the tunnel


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        pytest.param({}, ALL_LOST, id="two VMs"),
        pytest.param({"b_host_id": None}, SKIPPED, id="b's port is unbound"),
        pytest.param({"b_runs_on": "c1"}, SKIPPED, id="no tunnel is needed"),
        pytest.param({"b_flows": None}, UNCHECKED, id="the flows of c2 are unknown"),
        pytest.param({"b_external": True}, UNCHECKED, id="SNAT hides a's address"),
        pytest.param({"b_external": True, "b_floating": [FLOATING_IP]}, UNCHECKED, id="only the other end has a floating IP"),
        pytest.param({"b_external": True, "a_floating": [FLOATING_IP]}, ALL_LOST, id="a has a floating IP"),
        pytest.param({"b_window": [110.0, 115.0]}, UNCHECKED, id="c2 counted after c1"),
        pytest.param({"b_window": [110.0, 115.0], "b_clock": {"skew_s": 10.0}}, ALL_LOST, id="only the clock of c2 is ahead"),
    ],
)
def test_a_missing_flow_on_the_receivers_host_proves_a_loss_only_if_it_must_have_shown(options, expected):
    assert exit_outcome(sent_flow(), **options) == expected


def test_a_broken_tap_is_the_better_explanation_only_if_no_packets_were_seen_to_leave():
    assert exit_outcome(b_carrier=False) == SKIPPED
    assert exit_outcome(sent_flow(), b_carrier=False) == ALL_LOST
    assert exit_outcome() == ALL_LOST


@pytest.mark.parametrize(("ever_arrived", "expected"), [(18, ALL_LOST), (19, UNCHECKED), (21, UNCHECKED), (22, ALL_LOST)])
def test_an_idle_flow_proves_no_loss_if_the_lifetime_totals_differ_by_at_most_one(ever_arrived, expected):
    assert exit_outcome(sent_flow(lifetime_packets=20), arrived_flow(0, active=False, lifetime_packets=ever_arrived)) == expected


@pytest.mark.parametrize(
    ("flow", "label"), [(arrived_flow(), "out of the tunnel from"), (arrived_flow(**ANY_ADDRESS), "with all its other")]
)
def test_the_label_of_the_tunnel_exit_says_whether_its_flow_is_shared(flow, label):
    [hop] = tunnels.check_tunnel_exit(a_to_b(flow)).observations
    assert sentences(hop.component) == [label]


@pytest.mark.parametrize(("size", "expected"), [(1472, ALL_LOST), (1473, TOO_LARGE)])
def test_the_senders_underlay_mtu_explains_a_dead_tunnel_if_frames_and_28_bytes_of_gre_exceed_it(size, expected):
    assert exit_outcome(sent_flow(9, size=size), a_routes=[route()], a_underlay_mtu=1500) == expected


def test_the_underlay_mtu_is_that_of_the_route_to_the_receivers_host():
    """The route leads through eth0, whose MTU is 1500."""
    assert exit_outcome(sent_flow(9, size=1500), a_routes=[route(f"{IP_C2}/32")]) == TOO_LARGE


def test_the_underlay_mtu_is_not_blamed_for_offloaded_tcp_or_if_small_packets_are_lost_too():
    assert exit_outcome(sent_flow(9, size=1500, protocol=TCP), a_routes=[route()]) == ALL_LOST
    assert exit_outcome(sent_flow(9, size=1500), sent_flow(), a_routes=[route()]) == ALL_LOST


def test_an_unknown_underlay_mtu_is_not_blamed():
    assert exit_outcome(sent_flow(9, size=1500), a_routes=[route(link=None)]) == ALL_LOST
    assert exit_outcome(sent_flow(9, size=1500), a_routes=[route()], a_underlay_mtu=None) == ALL_LOST


def test_the_mtu_of_a_link_that_is_down_is_not_blamed():
    """The first route leads through eth0, whose MTU of 1500 is too small for the frame."""
    assert check_underlay_mtu(a_to_b(a_routes=[route()]), frame_size=1514)
    assert not check_underlay_mtu(a_to_b(a_routes=[route(linkdown=True), route(link="eth1", metric=9)]), frame_size=1514)


@pytest.mark.parametrize(("size", "expected"), [(1199, ALL_LOST), (1200, TOO_LARGE)])
def test_failing_large_underlay_pings_explain_a_dead_tunnel_if_any_flow_has_1200_bytes(size, expected):
    assert exit_outcome(sent_flow(9, size=size), sent_flow(), a_underlay_pings=LARGE_PINGS_FAIL) == expected


def test_only_the_receivers_dead_agent_explains_a_dead_tunnel():
    assert exit_outcome(sent_flow(), b_agent_alive=False) == "RECEIVER_AGENT_DOWN"
    assert exit_outcome(sent_flow(), a_agent_alive=False) == ALL_LOST


@pytest.mark.parametrize(("size", "is_large"), [(98, False), (1400, True)])
def test_a_loss_in_the_tunnel_says_whether_the_packets_were_large(size, is_large):
    assert tunnels.check_tunnel_exit(a_to_b(sent_flow(9, size=size))).loss.is_large == is_large


# ---- only large packets are lost


@pytest.mark.parametrize(
    ("sent_size", "arrived_size", "expected"), [(1200, 999, TOO_LARGE), (1199, 999, NO_HINT), (1200, 1000, NO_HINT), (1200, 0, NO_HINT)]
)
def test_frames_of_1200_bytes_going_in_and_of_under_1000_coming_out_show_a_small_mtu(sent_size, arrived_size, expected):
    assert mtu_outcome(sent_flow(1, size=sent_size), arrived_flow(1, size=arrived_size)) == expected


def test_small_frames_in_a_shared_flow_show_a_small_mtu_only_if_large_underlay_pings_fail_too():
    flows = [sent_flow(1, size=1400), arrived_flow(1, size=98, **ANY_ADDRESS)]
    assert mtu_outcome(*flows) == NO_HINT
    assert mtu_outcome(*flows, a_underlay_pings=LARGE_PINGS_FAIL) == TOO_LARGE


def test_frame_sizes_are_not_compared_within_one_host():
    assert mtu_outcome(sent_flow(10, size=1400, tunnel_from=IP_C3), arrived_flow(1, size=98, tunnel_from=None), b_runs_on="c1") == NO_HINT


@pytest.mark.parametrize(
    ("sent_size", "arrived_size", "expected"),
    [
        # Frames must arrive with less than half their size,
        (600, 299, SUSPECTED),
        (600, 300, NO_HINT),
        # and with less than 500 bytes,
        (1100, 499, SUSPECTED),
        (1100, 500, NO_HINT),
        # and the ten frames must lack 2400 bytes in all.
        (299, 60, NO_HINT),
        (300, 60, SUSPECTED),
    ],
)
def test_missing_bytes_suggest_a_small_mtu(sent_size, arrived_size, expected):
    assert mtu_outcome(sent_flow(10, size=sent_size), arrived_flow(10, size=arrived_size)) == expected


def test_failing_large_underlay_pings_confirm_a_small_mtu_only_if_bytes_are_missing():
    assert mtu_outcome(sent_flow(10, size=300), arrived_flow(10, size=60), a_underlay_pings=LARGE_PINGS_FAIL) == TOO_LARGE
    assert mtu_outcome(*request_flows(), a_underlay_pings=LARGE_PINGS_FAIL) == NO_HINT


@pytest.mark.parametrize(
    ("arrivals", "expected"),
    [
        pytest.param(arrived_flow(7, size=200), TOO_LARGE, id="three are missing, with 1200 bytes each"),
        pytest.param(arrived_flow(7, size=201), SUSPECTED, id="they are slightly smaller"),
        pytest.param(arrived_flow(8, size=100), SUSPECTED, id="only two are missing"),
        pytest.param(arrived_flow(7, size=200, **ANY_ADDRESS), SUSPECTED, id="the arrivals may be from other VMs"),
    ],
)
def test_three_missing_packets_that_must_be_large_confirm_a_small_mtu(arrivals, expected):
    assert mtu_outcome(sent_flow(10, size=500), arrivals) == expected


@pytest.mark.parametrize(("small_arrivals", "expected"), [(1, TOO_LARGE), (2, SUSPECTED)])
def test_a_shared_flow_confirms_a_small_mtu_only_if_the_missing_packets_can_hold_the_missing_bytes(small_arrivals, expected):
    """Nine missing frames, allowed a fifth more than 1100 bytes each, can hold the missing bytes. Eight cannot."""
    assert mtu_outcome(sent_flow(10, size=1100), arrived_flow(small_arrivals, size=100, **ANY_ADDRESS)) == expected


def test_a_flow_that_is_newer_than_a_download_proves_no_small_mtu():
    """A flow whose lifetime total equals its count began after the first sample, so the download may have passed before it."""
    download_and_pings = (sent_flow(20, size=1400), sent_flow(5, size=98))
    assert mtu_outcome(*download_and_pings, arrived_flow(5, size=98, **ANY_ADDRESS)) == TOO_LARGE
    assert mtu_outcome(*download_and_pings, arrived_flow(5, size=98, lifetime_packets=5, **ANY_ADDRESS)) != TOO_LARGE


# ---- a flow out of the tunnel that all VMs on the sender's host share


def arrival_is_proven(*flows, a_other_vms_sent=1000, **options):
    """Return whether the flow on c2 still counts as evidence for a's packets. By default, other VMs on c1 are busy."""
    measured = a_to_b(*flows, a_other_vms_sent=a_other_vms_sent, **options)
    hops = (request_hop("c1", evidence=FLOWS), request_hop("c2", evidence=FLOWS), request_hop("c2", evidence=LINKS))
    after = hop_marks(tunnels.mark_shared_flows_unchecked(Trace(measured, hops)))
    assert after in ("+++", "+?+"), "only the flows on c2 may become unchecked"
    return after == "+++"


def test_an_arrival_is_not_doubted_if_the_flow_is_not_shared_or_the_sender_has_no_flow():
    assert arrival_is_proven(sent_flow(), arrived_flow(500, size=60))
    assert arrival_is_proven(arrived_flow(500, size=60, **ANY_ADDRESS))


@pytest.mark.parametrize(("count", "size", "expected"), [(14, 98, True), (15, 98, False), (10, 99, False)])
def test_a_shared_flow_proves_arrival_if_it_has_the_same_size_and_hardly_more_packets(count, size, expected):
    """The count must stay below that of the sent packets plus a fifth plus three, which is 15."""
    assert arrival_is_proven(sent_flow(10, size=98), arrived_flow(count, size=size, **ANY_ADDRESS)) == expected


TEN_SENT_AND_FIFTY_SHARED = (sent_flow(10), arrived_flow(50, size=60, **ANY_ADDRESS))


@pytest.mark.parametrize(("from_vm", "expected"), [(54, True), (55, False)])
def test_a_shared_flow_proves_arrival_if_too_little_of_the_vms_traffic_is_missing_to_be_half_of_the_traced(from_vm, expected):
    """Of all that a's tap counted, 50 packets arrive. Four missing ones are less than half of the ten traced packets, and five are not."""
    assert arrival_is_proven(*TEN_SENT_AND_FIFTY_SHARED, a_other_vms_sent=0, a_tap_from_vm=from_vm) == expected


def test_the_senders_tap_proves_no_arrival_without_counters_or_if_other_vms_may_have_sent_half():
    assert not arrival_is_proven(*TEN_SENT_AND_FIFTY_SHARED, a_counters=[])
    assert not arrival_is_proven(*TEN_SENT_AND_FIFTY_SHARED, a_other_vms_sent=0, a_counters=[])
    assert not arrival_is_proven(*TEN_SENT_AND_FIFTY_SHARED, a_other_vms_sent=25, a_tap_from_vm=50)


def host_totals_prove_arrival(*, traced, into_tunnel, out_of_tunnel, flowless=0, **options):
    """Return whether the hosts' totals prove that the traced packets arrived. `flowless` packets of other VMs are in no flow on c1."""
    totals = [
        {"number": TUNNEL_PORT, "sent": into_tunnel, "received": 0},
        {"number": TAP_A, "sent": 0, "received": traced},
        {"number": OTHER_TAP, "sent": 0, "received": 1000 - flowless},
    ]
    return arrival_is_proven(
        sent_flow(traced), arrived_flow(out_of_tunnel, size=60, **ANY_ADDRESS), a_port_totals=totals, a_other_vms_sent=1000, **options
    )


@pytest.mark.parametrize(("out_of_tunnel", "expected"), [(94, False), (95, True), (105, True), (106, False)])
def test_the_hosts_totals_prove_arrival_if_they_differ_by_at_most_half_of_the_traced_packets(out_of_tunnel, expected):
    assert host_totals_prove_arrival(traced=10, into_tunnel=100, out_of_tunnel=out_of_tunnel) == expected


@pytest.mark.parametrize(("traced", "total", "expected"), [(10, 101, False), (2, 2, False), (3, 3, True)])
def test_equal_totals_prove_arrival_only_of_at_least_three_packets_and_a_tenth_of_the_total(traced, total, expected):
    assert host_totals_prove_arrival(traced=traced, into_tunnel=total, out_of_tunnel=total) == expected


def test_equal_totals_prove_nothing_if_flowless_packets_may_have_made_up_for_lost_ones():
    assert not host_totals_prove_arrival(traced=10, into_tunnel=100, out_of_tunnel=100, flowless=6)


def test_the_hosts_totals_are_compared_over_the_same_time():
    assert host_totals_prove_arrival(traced=10, into_tunnel=100, out_of_tunnel=200, a_interval_s=5, b_interval_s=10)


# ---- uplinks


def uplink_trace(reason, *hops, flows=(), **options):
    """Build the trace through one uplink, which ends with a loss of this name unless that is None."""
    return Trace(a_to_b(*flows, **options), hops, Loss(LossReason[reason]) if reason else None)


def inbound_trace(*gateways, reason="NOTHING_FROM_OUTSIDE", **options):
    """Choose among failing traces from the outside to b's floating IP, given the BGP state of the gateways c3, c4 and so on."""
    options = {"a_external": True, "b_floating": [FLOATING_IP]} | options
    traces = [
        uplink_trace(reason, request_hop("c1", seen=False), a_bgp=state, a_runs_on=f"c{number}", **options)
        for number, state in enumerate(gateways, 3)
    ]
    return choose_uplink(traces)


def test_uplinks_are_ranked_by_the_signs_that_packets_take_them():
    five_hops, unchecked = [request_hop("c1")] * 5, request_hop("c1", seen=None)
    best_first = [
        # A flow picked up the packets.
        uplink_trace("TUNNELLED_TO_WRONG_HOST", flows=[sent_flow()]),
        # They were seen on the receiving host, and not lost.
        uplink_trace(None, request_hop("c2", evidence=TOOL_OUTPUT)),
        # The uplink counts drops.
        uplink_trace("UPLINK_DROPS_INCOMING"),
        # They may have passed unseen.
        uplink_trace(None, unchecked),
        # More hops passed.
        uplink_trace("RECEIVER_AGENT_DROPS", request_hop("c2"), unchecked, *five_hops),
        uplink_trace("UPLINK_DOWN", request_hop("c2"), request_hop("c1")),
        uplink_trace("NOTHING_FROM_OUTSIDE", request_hop("c2", evidence=LINKS), *[request_hop("c2", seen=False)] * 3),
        # The traffic bypasses the uplink, however many hops passed.
        uplink_trace("UPLINK_DOWN", unchecked, *five_hops),
        uplink_trace("TUNNELLED_TO_WRONG_HOST", *five_hops),
    ]
    for rank, trace in enumerate(best_first):
        worse = best_first[rank + 1 :]
        assert choose_uplink([*reversed(worse), trace]) is trace, rank


def test_another_uplink_that_is_down_is_mentioned_if_nothing_enters():
    idle = uplink_trace("NOTHING_FROM_OUTSIDE", a_external=True)
    other_idle = uplink_trace("NOTHING_FROM_OUTSIDE", a_external=True)
    down = uplink_trace("UPLINK_DOWN", a_external=True, a_runs_on="c3")
    [caveat] = choose_uplink([idle, other_idle, down]).caveats
    assert " c3" in caveat


def test_an_uplink_that_is_down_is_no_caveat_if_it_is_the_only_one_or_packets_enter_elsewhere():
    down = uplink_trace("UPLINK_DOWN", a_external=True, a_runs_on="c3")
    assert not choose_uplink([down]).caveats
    assert not choose_uplink([uplink_trace(None, a_external=True), down]).caveats
    assert not choose_uplink([uplink_trace(ALL_LOST, flows=[sent_flow()], a_external=True), down]).caveats


ANNOUNCES_ANOTHER_NETWORK = bgp_state(network="192.0.2.0/24")
[ANNOUNCING_ROUTER] = bgp_state()["routers"]


@pytest.mark.parametrize(
    "gateway",
    [ANNOUNCES_ANOTHER_NETWORK, bgp_state(best=False), bgp_state(state="active"), bgp_state(prefixes_sent=0)],
    ids=["another network", "not the best route", "no session", "nothing sent"],
)
def test_an_address_is_not_announced_if_no_gateway_sends_a_route_for_it(gateway):
    trace = inbound_trace(gateway)
    assert loss_reason(trace) == "NOT_ANNOUNCED"
    assert hop_marks(trace) == "-"


@pytest.mark.parametrize(
    "gateway",
    [
        pytest.param(None, id="no BGP facts"),
        pytest.param(bgp_state(best=False, complete=False), id="routes partly read"),
        pytest.param(bgp_state(filters_out=True), id="an outbound filter"),
        pytest.param({"routers": [ANNOUNCING_ROUTER | {"routes": None}]}, id="routes unknown"),
        pytest.param({"routers": [ANNOUNCING_ROUTER | {"peers": None}]}, id="peers unknown"),
        pytest.param(
            {"routers": [*ANNOUNCES_ANOTHER_NETWORK["routers"], ANNOUNCING_ROUTER | {"routes": None}]}, id="a second daemon unknown"
        ),
    ],
)
def test_a_gateway_that_may_announce_the_address_neither_blames_nor_clears_bgp(gateway):
    assert loss_reason(inbound_trace(ANNOUNCES_ANOTHER_NETWORK, gateway)) == "NOTHING_FROM_OUTSIDE"
    assert hop_marks(inbound_trace(gateway)) == "-"  # no hop for the announcement


@pytest.mark.parametrize(
    ("reason", "expected"), [("UPLINK_DROPS_INCOMING", "NOT_ANNOUNCED"), (ALL_LOST, "NOT_ANNOUNCED"), ("UPLINK_DOWN", "UPLINK_DOWN")]
)
def test_a_missing_announcement_explains_missing_packets_but_not_an_uplink_that_is_down(reason, expected):
    assert loss_reason(inbound_trace(ANNOUNCES_ANOTHER_NETWORK, reason=reason)) == expected


@pytest.mark.parametrize(
    "options", [{"flows": [sent_flow()]}, {"b_floating": []}, {"a_external": False}], ids=["packets enter", "no floating IP", "from a VM"]
)
def test_a_missing_announcement_does_not_explain_a_loss_that_needs_none(options):
    assert loss_reason(inbound_trace(ANNOUNCES_ANOTHER_NETWORK, reason=ALL_LOST, **options)) == ALL_LOST


def test_the_announcement_is_the_first_hop_if_the_chosen_gateway_makes_it():
    assert hop_marks(inbound_trace(bgp_state())) == "+-"
    assert hop_marks(inbound_trace(bgp_state(prefixes_sent=None))) == "+-"  # an unknown count is taken for some
    assert hop_marks(inbound_trace(bgp_state(best=False), bgp_state())) == "-"  # the first gateway is chosen


def test_one_daemon_one_peer_and_one_route_suffice_for_an_announcement():
    assert hop_marks(inbound_trace({"routers": [*bgp_state(best=False)["routers"], ANNOUNCING_ROUTER]})) == "+-"
    [router] = bgp_state()["routers"]
    router["peers"] += bgp_state(state="active")["routers"][0]["peers"]
    router["routes"]["own"].append({"network": "192.0.2.0/24", "best": True})
    assert hop_marks(inbound_trace({"routers": [router]})) == "+-"


@pytest.mark.parametrize("is_announced", [True, False])
def test_the_hop_of_the_announcement_is_on_the_gateway(is_announced):
    first_hop = inbound_trace(bgp_state(best=is_announced)).observations[0]
    assert (first_hop.host, first_hop.seen) == ("c3", is_announced)


def test_a_shut_down_peer_and_a_filter_on_an_established_session_are_mentioned():
    trace = inbound_trace(
        bgp_state(state="idle_admin"), bgp_state(filters_out=True), bgp_state(filters_out=True, state="active"), bgp_state(best=False)
    )
    assert sentences(trace.caveats) == ["The BGP session of", "shows what is left"]


def test_a_shut_down_peer_is_not_mentioned_if_another_gateway_announces_or_packets_enter():
    assert inbound_trace(bgp_state(state="idle_admin"), bgp_state()).caveats == ()
    assert inbound_trace(bgp_state(state="idle_admin"), flows=[sent_flow()]).caveats == ()


LEARNT_NO_ROUTES = bgp_state(prefixes_received=0)
[ROUTER_WITHOUT_ROUTES] = LEARNT_NO_ROUTES["routers"]
LOST_ON_A_HOST = ["SENDER_AGENT_DROPS", "LOST_IN_SENDER_HOST", "RECEIVER_AGENT_DROPS", "LOST_IN_RECEIVER_HOST"]


def outbound_reason(reason, gateway_bgp, known_cause="", routes=()):
    """Return the name that a loss gets if the packets were on their way to an uplink."""
    uplink = a_to_b(b_external=True, b_bgp=gateway_bgp).receiver
    return refine_reason_at_uplink(Loss(LossReason[reason], detail=known_cause), uplink, routes).name


@pytest.mark.parametrize("reason", [*LOST_ON_A_HOST, "RECEIVER_TAP_DROPS"])
def test_bgp_is_blamed_for_an_unexplained_outbound_loss_on_a_host_if_it_has_learnt_no_routes(reason):
    assert outbound_reason(reason, LEARNT_NO_ROUTES) == "NO_BGP_ROUTES"


def test_bgp_is_not_blamed_for_a_loss_with_a_known_cause():
    """Drops on the receiver's tap get another name if that is an uplink."""
    for reason in LOST_ON_A_HOST:
        assert outbound_reason(reason, LEARNT_NO_ROUTES, known_cause="a rule") == reason
    assert outbound_reason("RECEIVER_TAP_DROPS", LEARNT_NO_ROUTES, known_cause="a rule") == "UPLINK_DROPS_OUTGOING"


@pytest.mark.parametrize(
    "routers",
    [
        pytest.param([], id="no daemon"),
        pytest.param([ANNOUNCING_ROUTER, ROUTER_WITHOUT_ROUTES], id="one daemon has routes"),
        pytest.param([ROUTER_WITHOUT_ROUTES | {"peers": []}], id="no peers"),
        pytest.param(
            [ROUTER_WITHOUT_ROUTES | {"peers": ROUTER_WITHOUT_ROUTES["peers"] + ANNOUNCING_ROUTER["peers"]}], id="one peer sent routes"
        ),
    ],
)
def test_bgp_is_not_blamed_unless_it_has_peers_and_none_of_them_sent_a_route(routers):
    for reason in LOST_ON_A_HOST:
        assert outbound_reason(reason, {"routers": routers}) == reason
    assert outbound_reason("RECEIVER_TAP_DROPS", {"routers": routers}) == "NOT_SENT_BY_UPLINK"


def test_a_loss_in_the_tunnel_or_at_a_vm_keeps_its_reason():
    assert outbound_reason(ALL_LOST, LEARNT_NO_ROUTES) == ALL_LOST
    assert refine_reason_at_uplink(Loss(LossReason.RECEIVER_TAP_DROPS), a_to_b().receiver) is LossReason.RECEIVER_TAP_DROPS


@pytest.mark.parametrize(
    ("destination", "port", "expected"),
    [("0.0.0.0/0", "port-b", "LOST_IN_SENDER_HOST"), ("192.0.2.0/30", "port-b", "NO_BGP_ROUTES"), ("0.0.0.0/0", "other", "NO_BGP_ROUTES")],
)
def test_an_uplink_with_its_own_static_default_route_needs_no_routes_from_bgp(destination, port, expected):
    """The uplink is port-b. A route that is no default route, or that uses another port, does not help."""
    static_route = Route("edge", "normal", destination, port_id=port)
    assert outbound_reason("LOST_IN_SENDER_HOST", LEARNT_NO_ROUTES, routes=[static_route]) == expected
