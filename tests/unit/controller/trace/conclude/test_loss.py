# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the sentences, fix, hosts and checks of a loss, and the outcome of a localization."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.conclusion import (
    conclude,
    downgrade_silence_without_probes,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.loss import (
    Suspects,
    describe_loss,
    find_suspects,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import (
    TraceResult,
    render_expectation,
    render_result,
    unknown_result,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.localization import Lost, delivered
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import (
    AGENT_CHECKS,
    MTU_CHECKS,
    ROUTING_CHECKS,
    Loss,
    LossReason,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import BGP, FLOWS, LINKS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase
from msgspec.structs import replace

from tests.support.traces.measurements import (
    C2,
    DROP,
    FLOATING,
    HTTP,
    LARGE_PINGS_FAIL,
    Seen,
    back,
    expectation,
    forward,
    home,
    phrase_keys,
    pings,
    route,
    sent,
    there,
)

ALL_LOST, DROPPED = "ALL_LOST_IN_TUNNEL", "SENDER_AGENT_DROPS"


def lost(reason, measured=None, observations=None, caveats=(), **loss):
    observations = observations or (there("c9", False),)
    trace = Trace(measured or forward(), observations, caveats=caveats)
    return Lost(trace=trace, loss=Loss(LossReason[reason], **loss), observations=observations)


def described(*arguments, **options):
    return describe_loss(lost(*arguments, **options))


def hints(*arguments, **options):
    return phrase_keys(described(*arguments, **options).fault[1:])


def reasons_with(hint, measured, **loss):
    return {reason.name for reason in LossReason if hint in hints(reason.name, measured, **loss)}


def delivery(*observations, caveats=(), **options):
    return conclude(delivered(Trace(forward(**options), observations), Trace(back(**options)), list(caveats), "works_busy"))


def test_the_sentence_is_about_the_sender_unless_the_receivers_tap_is_at_fault():
    def values(names, *arguments, **options):
        found = described(*arguments, **options).fault[0].values
        return [found[name] for name in names.split()]

    names = "a x tap port b y other_tap other_port"
    ends = ["a", "c1", "tap-a", "port-a"], ["b", "c2", "tap-b", "port-b"]
    assert (values(names, "TAP_DOWN"), values(names, "TAP_DOWN", at_receiver=True)) == (ends[0] + ends[1], ends[1] + ends[0])
    assert [values("reason", DROPPED), values("reason", DROPPED, detail="x"), values("reason", ALL_LOST)] == [
        [phrase("drop.unknown")],
        ["x"],
        [""],
    ]
    hops = (there("c1"), there("c1", None, why="first"), there("c2", None, why="second"))
    assert values("last why seconds peers", ALL_LOST, forward(a_seconds=9.2), hops) == ["c2", "first", 9, phrase("hop.nowhere")]
    assert values("total replies", ALL_LOST, sample=9, answered=2) == [9, phrase("trace_answer.replies", n=2, total=9)]


def test_a_tool_is_suggested_where_it_would_show_more():
    def option(reason, measured=None):
        return described(reason, measured).fault[0].values["option"]

    assert (option("VM_SENDS_NOTHING"), option("UNLOCATED")) == ("-e midonet_probe=true", "-e midonet_capture=true")
    assert option("VM_SENDS_NOTHING", forward(b_outside=True)) == option("UNLOCATED", forward(Seen([]))) == option(ALL_LOST) == ""


def test_the_most_exact_fix_is_chosen():
    reaches, outside = expectation("reaches"), forward(a_outside=True)
    no_flow = (there("c1", None, why=phrase("unseen.no_flow")),)
    for key, special, usual in (
        (
            "drops_anyway",
            lost(DROPPED, expected=reaches),
            [lost(DROPPED, expected=expectation("blocked")), lost(ALL_LOST, expected=reaches)],
        ),
        ("maybe_too_large", lost(ALL_LOST, is_large=True), [lost(ALL_LOST), lost("UNLOCATED", is_large=True)]),
        (
            "hidden_outside",
            lost("UNLOCATED", outside, no_flow),
            [lost("UNLOCATED", outside), lost("UNLOCATED", None, no_flow), lost(ALL_LOST, outside, no_flow)],
        ),
        ("no_reply_from_outside", lost("NOTHING_FROM_OUTSIDE", back()), [lost("NOTHING_FROM_OUTSIDE"), lost(ALL_LOST, back())]),
    ):
        assert phrase_keys([describe_loss(one).fix for one in (special, *usual)]) == [key, *(one.reason.key for one in usual)]
    assert described(DROPPED, fix="exact").fix == "exact"


def test_the_hosts_to_inspect_follow_from_the_reason():
    reasons = (ALL_LOST, "WRONG_DESTINATION_MAC", "REFUSED_BY_RESET", "NO_BGP_ROUTES", "RECEIVER_AGENT_DOWN")
    assert [described(reason, None, (there("c8"), there("c9"))).hosts for reason in reasons] == [
        ("c1", "c2"),
        ("c1",),
        ("c2",),
        ("c2",),
        ("c9",),
    ]
    assert described(ALL_LOST, forward(b_on="c1")).hosts == ("c1",)
    result = described(DROPPED, forward(b_outside=True), expected=expectation("blocked", subject="edge"))
    assert (result.hosts, result.checks) == (("c3",), ROUTING_CHECKS)


def test_suspects_are_the_host_of_an_unplugged_port_or_the_gateways():
    def suspects(subject, **options):
        return find_suspects(forward(**options), expectation("blocked", subject=subject).explanation)

    assert suspects("port-a", a_active=False) == Suspects(("c1",), AGENT_CHECKS)
    assert suspects("port-b", b_active=False) == Suspects(("c2",), AGENT_CHECKS)
    assert suspects("edge", a_outside=True) == suspects("edge", b_outside=True) == Suspects(("c3",), ROUTING_CHECKS)
    assert suspects("port-a", b_active=False) is suspects("edge") is suspects("net", a_outside=True) is None


def test_the_answer_opens_with_how_far_packets_get():
    def opening(located):
        result = describe_loss(located)
        return result.answer[: -len(result.fault)]

    there_only = (there("c2"), home("c2", False))
    assert opening(lost(ALL_LOST, back(), there_only)) == (phrase("trace_answer.reaches", a="a", b="b"), phrase("trace_answer.way_back"))
    not_proof = (
        "NOTHING_FROM_OUTSIDE",
        "UPLINK_DROPS_INCOMING",
        "UNLOCATED",
        "SOME_LOST_IN_TUNNEL",
        "REPLIES_IGNORED",
        "PROBES_UNANSWERED",
    )
    for reason in not_proof:
        assert phrase_keys(opening(lost(reason, back(b_outside=True), there_only))) == ["leaves"]
    hidden = lost(ALL_LOST, back(), (there("c1"), there("c2", None)))
    assert opening(hidden) == opening(lost(ALL_LOST, back(), there_only[1:])) == opening(lost(ALL_LOST, forward(), there_only)) == ()
    assert phrase_keys(opening(replace(hidden, forward_works=True))) == ["reaches", "way_back"]
    assert opening(lost("TAP_DOWN", None, (there("c2"),), at_receiver=True)) == (phrase("trace_answer.reaches", a="a", b="c2"),)
    for measured, hop in (
        (forward(b_on="c1"), there("c1")),
        (None, there("c1")),
        (None, there("c2", evidence=LINKS)),
        (None, there("c2", None)),
    ):
        assert opening(lost("TAP_DOWN", measured, (hop,), at_receiver=True)) == ()


def test_a_drop_is_compared_with_the_topology():
    blocked = expectation("blocked")
    assert hints(DROPPED, forward(sent(**DROP)), expected=expectation("reaches")) == ["drops_anyway"]
    assert [hints(DROPPED, forward(sent(), *more), expected=blocked) for more in ([sent(**DROP)], [])] == [
        ["drop_flow_agrees"],
        ["topology_agrees"],
    ]
    assert hints(DROPPED) == hints(ALL_LOST, expected=blocked) == []


def test_each_hint_is_given_only_for_the_losses_that_it_can_explain():
    assert reasons_with("large", forward(), is_large=True) == {ALL_LOST, "SOME_LOST_IN_TUNNEL"}
    assert hints(ALL_LOST, forward(a_probes=LARGE_PINGS_FAIL), is_large=True) == hints(ALL_LOST, caveats=("more",), is_large=True) == []
    assert reasons_with("only_service", forward(service=PING)) == {"NOTHING_SENT_TO_RECEIVER", "NOTHING_FROM_OUTSIDE"}
    assert hints("NOTHING_FROM_OUTSIDE") == hints("NOTHING_FROM_OUTSIDE", back(service=HTTP)) == []
    assert reasons_with("static_arp", forward(a_neighbours=[{"address": C2, "state": "PERMANENT"}])) == {ALL_LOST, "NOT_ON_WIRE"}
    assert reasons_with("rp_filter", forward(b_stack={"delta": {"reverse_path_drops": 1}})) == {ALL_LOST, "LOST_IN_RECEIVER_HOST"}
    assert reasons_with("nat_state", back(b_outside=True)) == {DROPPED, "LOST_IN_SENDER_HOST"}


def test_a_route_that_is_direct_only_on_the_senders_host_is_a_hint():
    direct, routed = [route()], [route(gateway="192.0.2.1")]
    pairs = ((direct, routed), (routed, direct), (routed, routed), (direct, direct), (direct, []), ([], routed))
    assert [hints(ALL_LOST, forward(a_routes=out, b_routes=home)) for out, home in pairs] == [["on_link"], [], [], [], [], []]


def test_nat_state_matters_for_replies_to_snat_through_another_gateway():
    for measured, hops in (
        (back(), None),
        (forward(a_outside=True), None),
        (back(b_outside=True, a_floating=[FLOATING]), None),
        (back(b_outside=True), (there("c1"), there("c2"))),
        (back(b_outside=True), (home("c9"),)),
    ):
        assert hints(DROPPED, measured, hops) == []


def test_checks_that_the_trace_has_settled_are_left_out():
    assert described(DROPPED, fix="exact").checks == ()
    assert [described("RECEIVER_TAP_DROPS", detail=detail).checks for detail in ("", "a rule")] == [("vm.", "agent.process"), ("vm.",)]
    assert described("VM_DOES_NOT_REPLY").checks == ()
    hops = (there("c1", True, BGP), there("c1", False, BGP), there("c1"))
    assert ["bgp." in described("NOT_ANNOUNCED", None, (hop,)).checks for hop in hops] == [False, True, True]
    results = [described(ALL_LOST), described(ALL_LOST, is_large=True), described(ALL_LOST, forward(lost_packets=pings(1)))]
    assert [("overlay.tunnel" in one.checks, "overlay.tunnel.udp_port" in one.checks) for one in results] == [
        (True, True),
        (False, True),
        (False, True),
    ]


def test_an_mtu_cannot_explain_the_total_loss_of_small_packets():
    def may_be_mtu(reason, *flows, **options):
        return set(MTU_CHECKS) <= set(described(reason, forward(*flows, **options)).checks)

    assert [may_be_mtu(ALL_LOST, sent(1, size)) for size in (0, 499, 500)] == [True, False, True]
    assert [may_be_mtu(reason, sent()) for reason in ("NOT_ON_WIRE", "SOME_LOST_IN_TUNNEL", DROPPED)] == [False, True, False]
    assert may_be_mtu(ALL_LOST, sent(), lost_packets=pings(1) + pings(1, size=1400))


def test_a_loss_is_broken_unless_no_reply_is_due():
    changes = ({}, {"only_new_connections": True}, {"only_service": HTTP}, {"may_be_one_way": True})
    results = [conclude(replace(lost(ALL_LOST), **change)) for change in changes]
    assert [(one.outcome, phrase_keys(one.answer)[-1]) for one in results] == [
        ("broken", "lost_between"),
        ("broken", "only_new"),
        ("broken", "one_service"),
        ("unknown", "one_way"),
    ]


def test_the_same_loss_in_the_other_direction_is_one_link():
    def joined(first, second):
        return phrase_keys(conclude(replace(first, further_faults=(second,))).answer)

    assert joined(lost(ALL_LOST), lost(ALL_LOST, back())) == ["also_back"]
    assert (
        joined(lost(ALL_LOST), lost(ALL_LOST))
        == joined(lost(ALL_LOST), lost("NOT_ON_WIRE", back()))
        == joined(lost(DROPPED), lost(DROPPED))
        == ["also"]
    )


def test_a_delivery_works_only_if_all_was_checked_without_caveat():
    result = delivery(there("c1"), there("c2"), home("c1"))
    assert (result.outcome, result.hosts, result.answer) == (
        "works",
        ("c1", "c2"),
        phrase("trace_answer.works_busy", a="a", b="b", tap="tap-a", x="c1"),
    )
    assert ("underlay.ping.peer" in result.checks, {"underlay.mtu", "underlay.firewall"} <= set(result.checks)) == (False, True)
    assert phrase_keys(delivery(a_outside=True).answer) == ["works_inside"]
    assert (delivery(caveats=["but"]).outcome, delivery(caveats=["but"]).answer[1]) == ("unknown", "but")
    partly = delivery(there("c1"), there("c2", None, why="first"), there("c3", None), caveats=["but"])
    assert (partly.outcome, partly.hosts, partly.answer) == (
        "unknown",
        ("c2",),
        (phrase("trace_answer.unknown", n=2, total=3, why="first"), "but"),
    )


def test_a_firewall_may_explain_a_tunnel_that_was_not_checked():
    for options in ({"a_flows": None}, {"b_flows": None}):
        result = delivery(there("c2", None), **options)
        assert (result.hosts, result.checks) == (("c1", "c2"), ("underlay.firewall",))
    assert delivery(there("c1", None), a_flows=None, b_on="c1").checks == delivery(there("c1", None)).checks == ()


def test_without_the_probes_that_were_asked_for_a_silent_sender_proves_nothing():
    def downgraded(reason, *observations):
        result = downgrade_silence_without_probes(TraceResult("broken", "", observations, (), reason, checks=("x",)))
        return (result.outcome, result.checks) == ("unknown", ())

    assert {reason.name for reason in LossReason if downgraded(reason)} == {
        "VM_SENDS_NOTHING",
        "NOTHING_SENT_TO_RECEIVER",
        "NOTHING_FROM_OUTSIDE",
    }
    assert not downgraded(LossReason.VM_SENDS_NOTHING, there("c1"), home("c2"))


def test_a_result_is_rendered_field_by_field():
    result = replace(unknown_result("answer", (replace(there("c1", None, why="why"), packets=3),)), fault="fault", fix="fix", checks=("x",))
    hop = {"way": "there", "host": "c1", "place": "hop", "seen": None, "packets": 3, "why": "why", "evidence": FLOWS}
    assert render_result(result) == {
        "outcome": "unknown",
        "kind": "",
        "answer": "answer",
        "fault": "fault",
        "fix": "fix",
        "hosts": ["c1"],
        "hops": [hop],
        "checks": ["x"],
        "simulation": None,
    }
    shown = [
        render_expectation(one) for one in (expectation("blocked", fault=True), expectation("depends"), expectation("unknown", fault=True))
    ]
    assert [(one["is_fault"], one["fix"], bool(one["decided_by"])) for one in shown] == [
        (True, "the fix", True),
        (False, "the fix", True),
        (False, "", False),
    ]


def test_probes_need_a_vm_as_the_sender_too():
    assert described("VM_SENDS_NOTHING", forward(a_outside=True)).fault[0].values["option"] == ""


def test_a_loss_is_rendered_with_its_kind_peers_and_simulation():
    shown = render_result(described("TUNNELLED_TO_WRONG_HOST", peers=("c3", "c4"), expected=expectation("reaches")))
    assert (shown["kind"], "c3, c4" in shown["answer"], shown["simulation"]["verdict"]) == ("wrong_host", True, "reaches")
