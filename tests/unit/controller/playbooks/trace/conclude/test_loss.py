# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the sentences, fix, hosts and checks of a loss, and the outcome of a localization."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.conclusion import (
    conclude,
    downgrade_silence_without_probes,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.loss import (
    Suspects,
    describe_loss,
    find_suspects,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.loss_wording import answer_and_fix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import (
    TraceResult,
    render_expectation,
    render_result,
    unknown_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.localization import Lost, delivered
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import (
    AGENT_CHECKS,
    MTU_CHECKS,
    ROUTING_CHECKS,
    Loss,
    LossReason,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import BGP, FLOWS, LINKS
from msgspec.structs import replace

from tests.support.traces.flows import DROPPING, sent_flow
from tests.support.traces.layout import FLOATING_IP, HTTP, IP_C2
from tests.support.traces.measurements import LARGE_PINGS_FAIL, a_to_b, b_to_a, route, simulation
from tests.support.traces.packets import Captured, pings
from tests.support.traces.results import reply_hop, request_hop, sentences

ALL_LOST, AGENT_DROPS = "ALL_LOST_IN_TUNNEL", "SENDER_AGENT_DROPS"
MISSED_ON_C9 = (request_hop("c9", seen=False),)


def lost(reason, measured=None, hops=MISSED_ON_C9, caveats=(), **loss_fields):
    """Build a located loss of this name, by default between two healthy VMs."""
    trace = Trace(measured or a_to_b(), hops, caveats=caveats)
    return Lost(trace=trace, loss=Loss(LossReason[reason], **loss_fields), observations=hops)


def described(reason, measured=None, **options):
    """Describe the loss that lost() builds from these arguments."""
    return describe_loss(lost(reason, measured, **options))


def hints(reason, measured=None, **options):
    """Return the sentences that follow the main one."""
    located = lost(reason, measured, **options)
    return sentences(describe_loss(located).fault.removeprefix(answer_and_fix(located)[0]))


# ---- the main sentence and the fix


# The other reasons never come from a Loss.
DESCRIBED = [reason for reason in LossReason if reason.key not in ("blocked", "detour", "impaired")]


@pytest.mark.parametrize("reason", [reason.name for reason in DESCRIBED])
def test_every_reason_has_a_sentence_and_a_fix(reason):
    assert all(answer_and_fix(lost(reason)))


@pytest.mark.parametrize(("at_receiver", "expected"), [(False, "tap-a of a on c1 is down"), (True, "tap-b of b on c2 is down")])
def test_the_sentence_is_about_the_sender_unless_the_receivers_tap_is_at_fault(at_receiver, expected):
    assert described("TAP_DOWN", at_receiver=at_receiver).fault.startswith(expected)


def test_a_drop_by_the_agent_has_a_default_for_its_reason():
    assert described(AGENT_DROPS, detail="x").fault == "The agent on c1 drops packets from a to b: x."
    assert "the flow does not say why" in described(AGENT_DROPS).fault


def test_the_sentence_can_name_the_last_host_and_the_first_reason_for_an_unchecked_hop():
    hops = (request_hop("c1"), request_hop("c1", seen=None, why_unchecked="first"), request_hop("c2", seen=None, why_unchecked="second"))
    assert sentences(described("UNLOCATED", hops=hops).fault) == ["not seen on c2", "unknown: first."]


def test_the_sentence_can_give_the_size_of_the_sample():
    assert "in 9 s" in described("VM_SENDS_NOTHING", a_to_b(a_interval_s=9.2)).fault
    assert "in a sample of 9" in described("SOME_LOST_IN_TUNNEL", sample=9).fault
    assert "9 went out and 2 came back" in described("SOME_PINGS_LOST", sample=9, answered=2).fault


def test_a_tunnel_without_a_destination_leads_nowhere():
    assert "to no other host" in described("TUNNELLED_TO_WRONG_HOST").fault


def test_probes_are_suggested_for_a_silent_sender_if_both_ends_are_vms():
    assert "-e midonet_probe=true" in described("VM_SENDS_NOTHING").fix
    assert "midonet_probe" not in described("VM_SENDS_NOTHING", a_to_b(a_external=True)).fix
    assert "midonet_probe" not in described("VM_SENDS_NOTHING", a_to_b(b_external=True)).fix


def test_a_capture_is_suggested_for_an_unlocated_loss_unless_there_was_one():
    assert "-e midonet_capture=true" in described("UNLOCATED").fix
    assert "midonet_capture" not in described("UNLOCATED", a_to_b(Captured([]))).fix


def test_the_name_of_a_tap_is_quoted_in_a_command():
    measured = a_to_b()
    measured.sender.endpoint["interface"] = "eth;x"
    assert "ip link set 'eth;x' up" in described("TAP_DOWN", measured).fix


def fix_key(reason, measured=None, **options):
    """Return a loss's fix, or "usual" if it is the one that its reason has without these options."""
    fix = described(reason, measured, **options).fix
    return "usual" if fix == described(reason, measured).fix else sentences(fix)


def test_a_drop_that_contradicts_the_topology_has_its_own_fix():
    assert fix_key(AGENT_DROPS, expected=simulation("reaches")) == "If it works from stale data"
    assert fix_key(AGENT_DROPS, expected=simulation("blocked")) == "usual"
    assert fix_key(ALL_LOST, expected=simulation("reaches")) == "usual"


def test_a_tunnel_that_loses_large_packets_has_its_own_fix():
    assert fix_key(ALL_LOST, is_large=True) == "Check the MTU along"
    assert fix_key(ALL_LOST) == "usual"
    assert fix_key("UNLOCATED", is_large=True) == "usual"


def test_an_unlocated_loss_of_flowless_pings_from_outside_has_its_own_fix():
    """Pings through security groups or NAT leave no flow, so those from outside may never have reached the cloud.

    "hidden_outside" advises a capture to see whether they arrive at the uplink, and if not, checking routes and firewalls outside.
    The default service, ANY, includes pings. The fix depends not on the service, but on the hop's reason "unseen.no_flow".
    """
    from_outside, flowless = (
        a_to_b(a_external=True),
        (
            request_hop(
                "c1", seen=None, why_unchecked="pings through security groups or NAT leave no flow; use TCP, or -e midonet_capture=true"
            ),
        ),
    )
    assert fix_key("UNLOCATED", from_outside, hops=flowless) == "Run again with -e"
    assert fix_key("UNLOCATED", from_outside) == "usual"
    assert fix_key("UNLOCATED", hops=flowless) == "usual"
    assert fix_key(ALL_LOST, from_outside, hops=flowless) == "usual"


def test_missing_replies_from_outside_have_their_own_fix():
    assert "in both directions" in described("NOTHING_FROM_OUTSIDE", b_to_a()).fix
    assert "Keep traffic running" in described("NOTHING_FROM_OUTSIDE", a_to_b()).fix
    assert "in both directions" not in described(ALL_LOST, b_to_a()).fix


def test_a_loss_that_brings_its_own_fix_keeps_it_and_needs_no_checks():
    result = described(AGENT_DROPS, fix="exact")
    assert (result.fix, result.checks) == ("exact", ())


# ---- the hosts to inspect


@pytest.mark.parametrize(
    ("reason", "hosts"),
    [
        (ALL_LOST, ("c1", "c2")),  # both ends of the tunnel
        ("WRONG_DESTINATION_MAC", ("c1",)),  # the sender's host
        ("REFUSED_BY_RESET", ("c2",)),  # the receiver's host
        ("NO_BGP_ROUTES", ("c2",)),
        ("RECEIVER_AGENT_DOWN", ("c9",)),  # by default, the host of the last hop
    ],
)
def test_the_hosts_to_inspect_follow_from_the_reason(reason, hosts):
    assert described(reason, hops=(request_hop("c8"), request_hop("c9"))).hosts == hosts


def test_a_host_with_both_vms_is_named_once():
    assert described(ALL_LOST, a_to_b(b_runs_on="c1")).hosts == ("c1",)


def test_a_drop_by_the_edge_router_points_to_routing_on_its_gateway():
    """The router "edge" has its uplink on c3."""
    result = described(AGENT_DROPS, a_to_b(b_external=True), expected=simulation("blocked", blames="edge"))
    assert (result.hosts, result.checks) == (("c3",), ROUTING_CHECKS)


@pytest.mark.parametrize(
    ("blamed", "options", "expected"),
    [
        ("port-a", {"a_port_active": False}, Suspects(("c1",), AGENT_CHECKS)),
        ("port-b", {"b_port_active": False}, Suspects(("c2",), AGENT_CHECKS)),
        ("port-a", {"b_port_active": False}, None),
        ("edge", {"a_external": True}, Suspects(("c3",), ROUTING_CHECKS)),
        ("edge", {"b_external": True}, Suspects(("c3",), ROUTING_CHECKS)),
        ("edge", {}, None),
        ("net", {"a_external": True}, None),
    ],
    ids=[
        "the sender's inactive port",
        "the receiver's inactive port",
        "the blamed port is not the inactive one",
        "from outside, and the edge router's uplink is on c3",
        "to the outside",
        "the edge router, but between two VMs",
        "a network has no gateways",
    ],
)
def test_a_block_points_to_the_host_of_an_inactive_port_or_to_the_gateways_of_external_traffic(blamed, options, expected):
    assert find_suspects(a_to_b(**options), simulation("blocked", blames=blamed).explanation) == expected


# ---- the opening of the answer

ONLY_REPLIES_LOST = (request_hop("c2"), reply_hop("c2", seen=False))


def opening(located):
    """Return the sentences that come before those about the fault."""
    result = describe_loss(located)
    return result.answer.removesuffix(result.fault).strip()


def test_the_answer_about_lost_replies_opens_by_saying_that_the_requests_arrive():
    expected = "Packets from a reach b. Only the return path is broken."
    assert opening(lost(ALL_LOST, b_to_a(), ONLY_REPLIES_LOST)) == expected


@pytest.mark.parametrize(
    "reason", ["NOTHING_FROM_OUTSIDE", "UPLINK_DROPS_INCOMING", "UNLOCATED", "SOME_LOST_IN_TUNNEL", "REPLIES_IGNORED", "PROBES_UNANSWERED"]
)
def test_the_return_path_is_not_called_broken_for_a_loss_that_does_not_prove_it(reason):
    assert sentences(opening(lost(reason, b_to_a(b_external=True), ONLY_REPLIES_LOST))) == ["leave the cloud for"]


def test_requests_with_an_unchecked_hop_are_said_to_arrive_only_if_that_is_proven_otherwise():
    partly_checked = lost(ALL_LOST, b_to_a(), (request_hop("c1"), request_hop("c2", seen=None)))
    assert opening(partly_checked) == ""
    assert sentences(opening(replace(partly_checked, forward_works=True))) == ["Packets from", "Only the return path"]


def test_requests_are_not_said_to_arrive_without_any_hop_or_if_they_are_what_is_lost():
    assert opening(lost(ALL_LOST, b_to_a(), (reply_hop("c2", seen=False),))) == ""
    assert opening(lost(ALL_LOST, a_to_b(), ONLY_REPLIES_LOST)) == ""


@pytest.mark.parametrize(
    ("hop", "options", "expected"),
    [
        (request_hop("c2"), {}, "Packets from a reach c2."),
        (request_hop("c1"), {"b_runs_on": "c1"}, ""),
        (request_hop("c1"), {}, ""),
        (request_hop("c2", evidence=LINKS), {}, ""),
        (request_hop("c2", seen=None), {}, ""),
    ],
    ids=["seen on the receiver's host", "both VMs on one host", "seen only on the sender's host", "not seen by a flow", "unchecked"],
)
def test_the_answer_about_the_receivers_tap_says_if_a_flow_saw_the_packets_reach_its_host(hop, options, expected):
    assert opening(lost("TAP_DOWN", a_to_b(**options), (hop,), at_receiver=True)) == expected


# ---- hints


def test_a_drop_by_the_agent_is_compared_with_the_simulation():
    assert hints(AGENT_DROPS, a_to_b(sent_flow(**DROPPING)), expected=simulation("reaches")) == ["through, so the agent"]
    assert hints(AGENT_DROPS, a_to_b(sent_flow(), sent_flow(**DROPPING)), expected=simulation("blocked")) == ["the virtual topology, and"]
    assert hints(AGENT_DROPS, a_to_b(sent_flow()), expected=simulation("blocked")) == ["This matches the virtual topology"]


def test_there_is_no_comparison_without_a_simulation_or_for_another_loss():
    assert hints(AGENT_DROPS) == []
    assert hints(ALL_LOST, expected=simulation("blocked")) == []


@pytest.mark.parametrize(
    ("hint", "measured", "expected"),
    [
        ("was followed", a_to_b(service=PING), {"NOTHING_SENT_TO_RECEIVER", "NOTHING_FROM_OUTSIDE"}),
        ("has a permanent ARP", a_to_b(a_neighbours=[{"address": IP_C2, "state": "PERMANENT"}]), {ALL_LOST, "NOT_ON_WIRE"}),
        ("The reverse path filter", a_to_b(b_stack={"delta": {"reverse_path_drops": 1}}), {ALL_LOST, "LOST_IN_RECEIVER_HOST"}),
        ("They are replies to", b_to_a(b_external=True), {AGENT_DROPS, "LOST_IN_SENDER_HOST"}),
    ],
)
def test_each_hint_is_given_only_for_the_losses_that_it_can_explain(hint, measured, expected):
    assert {reason.name for reason in DESCRIBED if hints(reason.name, measured) == hint} == expected


def test_the_size_of_large_packets_is_a_hint_only_for_losses_in_the_tunnel():
    assert {reason.name for reason in DESCRIBED if hints(reason.name, is_large=True) == "The lost packets are"} == {
        ALL_LOST,
        "SOME_LOST_IN_TUNNEL",
    }


def test_the_size_is_no_hint_if_underlay_pings_or_a_caveat_are_better_evidence():
    assert hints(ALL_LOST, a_to_b(a_underlay_pings=LARGE_PINGS_FAIL), is_large=True) == []
    assert hints(ALL_LOST, caveats=("more",), is_large=True) != "The lost packets are"


def test_the_traced_service_is_no_hint_if_there_is_none_or_replies_are_missing():
    assert hints("NOTHING_FROM_OUTSIDE") == []
    assert hints("NOTHING_FROM_OUTSIDE", b_to_a(service=HTTP)) == []


DIRECT, ROUTED, NO_ROUTE = [route()], [route(gateway="192.0.2.1")], []


@pytest.mark.parametrize(
    ("on_c1", "on_c2", "expected"),
    [
        (DIRECT, ROUTED, ["as directly connected ("]),
        (ROUTED, DIRECT, []),
        (ROUTED, ROUTED, []),
        (DIRECT, DIRECT, []),
        (DIRECT, NO_ROUTE, []),
        (NO_ROUTE, ROUTED, []),
    ],
)
def test_a_route_that_is_direct_only_on_the_senders_host_is_a_hint(on_c1, on_c2, expected):
    assert hints(ALL_LOST, a_to_b(a_routes=on_c1, b_routes=on_c2)) == expected


@pytest.mark.parametrize(
    ("measured", "hops"),
    [
        pytest.param(b_to_a(), MISSED_ON_C9, id="replies from a VM"),
        pytest.param(a_to_b(a_external=True), MISSED_ON_C9, id="requests from outside"),
        pytest.param(b_to_a(b_external=True, a_floating=[FLOATING_IP]), MISSED_ON_C9, id="a floating IP needs no state"),
        pytest.param(b_to_a(b_external=True), (request_hop("c1"), request_hop("c2")), id="the requests left by the same gateway"),
        pytest.param(b_to_a(b_external=True), (reply_hop("c9"),), id="the requests' gateway is unknown"),
    ],
)
def test_nat_state_is_no_hint_except_for_replies_to_snat_through_another_gateway(measured, hops):
    assert hints(AGENT_DROPS, measured, hops=hops) == []


# ---- the checks that can explain a loss


def test_a_stopped_agent_may_explain_drops_on_a_tap_unless_their_cause_is_known():
    assert described("RECEIVER_TAP_DROPS").checks == ("vm.", "agent.process")
    assert described("RECEIVER_TAP_DROPS", detail="a rule").checks == ("vm.",)


def test_no_check_explains_a_vm_that_does_not_reply():
    assert described("VM_DOES_NOT_REPLY").checks == ()


@pytest.mark.parametrize(
    ("hop", "expected"),
    [(request_hop("c1", seen=True, evidence=BGP), False), (request_hop("c1", seen=False, evidence=BGP), True), (request_hop("c1"), True)],
)
def test_the_bgp_checks_are_left_out_once_the_announcement_was_seen(hop, expected):
    assert ("bgp." in described("NOT_ANNOUNCED", hops=(hop,)).checks) == expected


@pytest.mark.parametrize(
    ("located", "has_all_tunnel_checks"),
    [
        pytest.param(lost(ALL_LOST), True, id="nothing more is known"),
        pytest.param(lost(ALL_LOST, is_large=True), False, id="the packets are large"),
        pytest.param(lost(ALL_LOST, a_to_b(lost_packets=pings(1))), False, id="they were captured"),
    ],
)
def test_only_the_check_of_the_udp_port_is_kept_once_a_loss_in_the_tunnel_is_pinpointed(located, has_all_tunnel_checks):
    checks = describe_loss(located).checks
    assert "overlay.tunnel.udp_port" in checks
    assert ("overlay.tunnel" in checks) == has_all_tunnel_checks


def has_mtu_checks(reason, measured):
    return set(MTU_CHECKS) <= set(described(reason, measured).checks)


@pytest.mark.parametrize(("size", "expected"), [(499, False), (500, True), pytest.param(0, True, id="unknown")])
def test_an_mtu_cannot_explain_the_total_loss_of_packets_below_500_bytes(size, expected):
    assert has_mtu_checks(ALL_LOST, a_to_b(sent_flow(1, size=size))) == expected


@pytest.mark.parametrize(("reason", "expected"), [("NOT_ON_WIRE", False), ("SOME_LOST_IN_TUNNEL", True), (AGENT_DROPS, False)])
def test_an_mtu_can_explain_the_loss_of_small_packets_only_if_it_is_partial(reason, expected):
    assert has_mtu_checks(reason, a_to_b(sent_flow(size=98))) == expected


def test_one_large_captured_packet_keeps_the_mtu_checks():
    assert has_mtu_checks(ALL_LOST, a_to_b(sent_flow(size=98), lost_packets=pings(1) + pings(1, size=1400)))


# ---- the outcome


@pytest.mark.parametrize(
    ("qualifier", "outcome", "last_sentence"),
    [
        ({}, "broken", "into the tunnel, and"),
        ({"only_new_connections": True}, "broken", "Established connections work, but"),
        ({"only_service": HTTP}, "broken", "Other traffic gets through"),
        ({"may_be_one_way": True}, "unknown", "That is normal if"),
    ],
)
def test_a_loss_is_broken_unless_no_reply_is_due(qualifier, outcome, last_sentence):
    result = conclude(replace(lost(ALL_LOST), **qualifier))
    assert result.outcome == outcome
    assert sentences(result.answer) == last_sentence


@pytest.mark.parametrize(
    ("first", "second", "sentence"),
    [
        (lost(ALL_LOST), lost(ALL_LOST, b_to_a()), "The return path is"),
        (lost(ALL_LOST), lost(ALL_LOST), "There is a second"),
        (lost(ALL_LOST), lost("NOT_ON_WIRE", b_to_a()), "There is a second"),
        (lost(AGENT_DROPS), lost(AGENT_DROPS), "There is a second"),
    ],
    ids=["the same loss on the return path", "the same direction", "another loss on the return path", "two drops in one direction"],
)
def test_the_same_loss_on_the_return_path_is_one_fault_and_any_other_is_a_second(first, second, sentence):
    assert sentences(conclude(replace(first, further_faults=(second,))).answer) == [sentence]


def conclude_delivery(*hops, caveats=(), **options):
    """Draw the conclusion from a round trip in which no hop missed the packets."""
    return conclude(delivered(Trace(a_to_b(**options), hops), Trace(b_to_a(**options)), list(caveats), "busy_tap"))


def test_a_delivery_works_if_every_hop_was_checked():
    result = conclude_delivery(request_hop("c1"), request_hop("c2"), reply_hop("c1"))
    assert (result.outcome, result.hosts) == ("works", ("c1", "c2"))
    assert result.answer == (
        "Packets get from a to b and back as far as tap-a on c1, which also carries other traffic. "
        "If a still sees no replies, check for a filter on that tap (-e midonet_capture=true), then its own firewall."
    )


def test_mtu_and_firewall_faults_may_impair_a_working_path_but_filtered_underlay_pings_do_not():
    checks = set(conclude_delivery(request_hop("c1"), request_hop("c2"), reply_hop("c1")).checks)
    assert {"underlay.mtu", "underlay.firewall"} <= checks
    assert "underlay.ping.peer" not in checks


def test_a_delivery_from_outside_is_proven_only_inside_the_cloud():
    assert sentences(conclude_delivery(a_external=True).answer) == ["and the replies leave"]


def test_a_delivery_with_a_caveat_is_unknown():
    result = conclude_delivery(caveats=["a caveat"])
    assert (result.outcome, result.answer.endswith(". a caveat")) == ("unknown", True)


def test_a_delivery_with_unchecked_hops_is_unknown_and_explains_the_first():
    result = conclude_delivery(
        request_hop("c1"), request_hop("c2", seen=None, why_unchecked="first"), request_hop("c3", seen=None), caveats=["a caveat"]
    )
    assert (result.outcome, result.hosts) == ("unknown", ("c2",))
    assert result.answer == "Nothing is known to be broken, but 2 of 3 hops could not be checked: first. a caveat"


@pytest.mark.parametrize("unread", [{"a_flows": None}, {"b_flows": None}])
def test_a_firewall_on_either_host_may_explain_a_tunnel_whose_flows_were_not_read(unread):
    result = conclude_delivery(request_hop("c2", seen=None), **unread)
    assert (result.hosts, result.checks) == (("c1", "c2"), ("underlay.firewall",))


def test_a_firewall_explains_no_other_unchecked_hop():
    assert conclude_delivery(request_hop("c1", seen=None), a_flows=None, b_runs_on="c1").checks == ()
    assert conclude_delivery(request_hop("c1", seen=None)).checks == ()


def is_downgraded_without_probes(reason, *hops):
    """Return whether a loss becomes unknown, without checks, when the requested probes could not be sent."""
    result = downgrade_silence_without_probes(TraceResult("broken", "", hops, (), reason, checks=("x",)))
    return result.outcome == "unknown" and result.checks == ()


def test_a_silent_sender_proves_nothing_if_the_requested_probes_were_not_sent():
    downgraded = {reason.name for reason in LossReason if is_downgraded_without_probes(reason)}
    assert downgraded == {"VM_SENDS_NOTHING", "NOTHING_SENT_TO_RECEIVER", "NOTHING_FROM_OUTSIDE"}


def test_a_silent_receiver_is_still_a_fault_without_the_probes():
    assert not is_downgraded_without_probes(LossReason.VM_SENDS_NOTHING, request_hop("c1"), reply_hop("c2"))


# ---- rendering


def test_a_result_is_rendered_field_by_field():
    hop = replace(request_hop("c1", seen=None, why_unchecked="why"), packets=3)
    result = replace(unknown_result("answer", (hop,)), fault="fault", fix="fix", checks=("x",))
    assert render_result(result) == {
        "outcome": "unknown",
        "kind": "",
        "answer": "answer",
        "fault": "fault",
        "fix": "fix",
        "hosts": ["c1"],
        "hops": [{"way": "there", "host": "c1", "place": "hop", "seen": None, "packets": 3, "why": "why", "evidence": FLOWS}],
        "checks": ["x"],
        "simulation": None,
    }


@pytest.mark.parametrize(
    ("simulated", "is_fault", "is_explained"),
    [
        (simulation("blocked", is_fault=True), True, True),
        (simulation("depends"), False, True),
        (simulation("unknown", is_fault=True), False, False),
    ],
    ids=["blocked", "depends", "unknown"],
)
def test_a_simulation_is_rendered_with_its_explanation_only_if_it_blocks_or_may(simulated, is_fault, is_explained):
    rendered = render_expectation(simulated)
    assert rendered["is_fault"] == is_fault
    assert rendered["fix"] == ("the fix" if is_explained else "")
    assert bool(rendered["decided_by"]) == is_explained


def test_a_loss_is_rendered_with_its_kind_peers_and_simulation():
    rendered = render_result(described("TUNNELLED_TO_WRONG_HOST", peers=("c3", "c4"), expected=simulation("reaches")))
    assert rendered["kind"] == "wrong_host"
    assert "c3, c4" in rendered["answer"]
    assert rendered["simulation"]["verdict"] == "reaches"
