# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test tunnel entry, tunnel exit and the choice of an uplink."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Route
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize import tunnels
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.tunnels import check_underlay_mtu
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.uplinks import (
    choose_uplink,
    refine_reason_at_uplink,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import LINKS, TOOL_OUTPUT

from tests.support.traces.measurements import (
    ANYONE,
    C1,
    C2,
    C3,
    FLOATING,
    LARGE_PINGS_FAIL,
    OTHER_TAP,
    TAP_A,
    TUNNEL,
    arrived,
    bgp,
    forward,
    marks,
    phrase_keys,
    requests,
    route,
    sent,
    there,
    why,
)

TOO_LARGE, ALL_LOST = "PATH_MTU_EXCEEDED", "ALL_LOST_IN_TUNNEL"


def entry(*evidence, **options):
    hop = tunnels.check_tunnel_entry(forward(*evidence, **options))
    return why(hop) or marks(hop)


def leaving(*evidence, **options):
    hop = tunnels.check_tunnel_exit(forward(*evidence, **options))
    return why(hop) or marks(hop)


def by_size(*evidence, **options):
    hop = tunnels.check_tunnel_mtu_loss(forward(*evidence, **options))
    return why(hop) or " ".join(phrase_keys(hop.caveats))


def are_ours(*evidence, **options):
    trace = Trace(forward(*evidence, **{"a_others_received": 1000} | options), (there("c1"), there("c2"), there("c2", evidence=LINKS)))
    return {"+++": True, "+?+": False}[marks(tunnels.mark_shared_flows_unchecked(trace))]


def via(reason=None, *observations, flows=(), **options):
    return Trace(forward(*flows, **options), observations, Loss(LossReason[reason]) if reason else None)


def inbound(*daemons, reason="NOTHING_FROM_OUTSIDE", **options):
    options = {"a_outside": True, "b_floating": [FLOATING]} | options
    return choose_uplink([via(reason, there("c1", False), a_bgp=one, a_on=f"c{n}", **options) for n, one in enumerate(daemons, 3)])


def test_packets_must_enter_the_tunnel_to_the_receivers_host():
    astray = sent(tunnel_to=[C3])
    assert [entry(sent(), astray), entry(astray, b_on="c1"), entry(), entry(astray, b_tunnel=[]), entry(astray, b_carrier=False)] == [
        "+",
        "",
        "",
        "?",
        "TAP_DOWN",
    ]
    assert tunnels.check_tunnel_entry(forward(astray)).loss == Loss(LossReason.TUNNELLED_TO_WRONG_HOST, peers=("c3",))


def test_only_routed_packets_between_vms_may_detour_through_a_gateway():
    astray = sent(tunnel_to=[C3])
    assert tunnels.check_tunnel_entry(forward(astray, b_network="other")).loss == Loss(LossReason.DETOUR_VIA_GATEWAY, peers=("c3",))
    assert {entry(astray, a_outside=True), entry(astray, b_outside=True), entry(sent(tunnel_to=[C1]), b_network="other")} == {
        "TUNNELLED_TO_WRONG_HOST"
    }


def test_a_missing_flow_proves_a_loss_only_where_it_must_have_shown():
    assert [leaving(sent()), leaving(sent(), b_host_id=None), leaving(sent(), b_on="c1"), leaving(sent(), b_flows=None)] == [
        ALL_LOST,
        "",
        "",
        "?",
    ]
    assert [leaving(sent(), b_outside=True), leaving(sent(), b_outside=True, a_floating=[FLOATING])] == ["?", ALL_LOST]
    assert [leaving(b_carrier=False), leaving(sent(), b_carrier=False), leaving()] == ["", ALL_LOST, ALL_LOST]
    assert [leaving(sent(packets=20), arrived(0, active=False, packets=count)) for count in (18, 19, 21, 22)] == [
        ALL_LOST,
        "?",
        "?",
        ALL_LOST,
    ]
    hops = [tunnels.check_tunnel_exit(forward(one)) for one in (arrived(), arrived(**ANYONE))]
    assert phrase_keys([hop.observations[0].component for hop in hops]) == ["tunnel_from", "tunnel_shared"]


def test_a_dead_tunnel_is_explained_by_an_mtu_or_a_missing_agent():
    assert [leaving(sent(9, size), a_routes=[route()]) for size in (1472, 1473)] == [ALL_LOST, TOO_LARGE]
    assert leaving(sent(9, 1500, protocol=TCP), a_routes=[route()]) == leaving(sent(9, 1500), sent(), a_routes=[route()]) == ALL_LOST
    assert (
        leaving(sent(9, 1500), a_routes=[route(link=None)]) == leaving(sent(9, 1500), a_routes=[route()], a_underlay_mtu=None) == ALL_LOST
    )
    assert [leaving(sent(9, size), sent(), a_probes=LARGE_PINGS_FAIL) for size in (1199, 1200)] == [ALL_LOST, TOO_LARGE]
    assert (leaving(sent(), b_alive=False), leaving(sent(), a_alive=False)) == ("RECEIVER_AGENT_DOWN", ALL_LOST)
    assert [tunnels.check_tunnel_exit(forward(sent(9, size))).loss.is_large for size in (98, 1400)] == [False, True]


def test_large_frames_in_and_small_frames_out_show_an_mtu():
    assert [by_size(sent(1, size), arrived(1, out)) for size, out in ((1200, 999), (1199, 999), (1200, 1000), (1200, 0))] == [
        TOO_LARGE,
        "",
        "",
        "",
    ]
    assert by_size(sent(1, 1400), arrived(1, 98, **ANYONE)) == ""
    assert by_size(sent(1, 1400), arrived(1, 98, **ANYONE), a_probes=LARGE_PINGS_FAIL) == TOO_LARGE
    assert by_size(sent(10, 1400, tunnel_from=C3), arrived(1, 98, tunnel_from=None), b_on="c1") == ""


def test_missing_bytes_suggest_an_mtu():
    assert [by_size(sent(10, 600), arrived(10, size)) for size in (299, 300)] == ["maybe_large", ""]
    assert [by_size(sent(10, 1100), arrived(10, size)) for size in (499, 500)] == ["maybe_large", ""]
    assert [by_size(sent(10, size), arrived(10, 60)) for size in (299, 300)] == ["", "maybe_large"]
    assert by_size(sent(10, 300), arrived(10, 60), a_probes=LARGE_PINGS_FAIL) == TOO_LARGE
    assert by_size(*requests(), a_probes=LARGE_PINGS_FAIL) == ""


def test_three_missing_packets_that_must_be_large_confirm_an_mtu():
    assert [by_size(sent(10, 500), arrived(7, size)) for size in (200, 201)] == [TOO_LARGE, "maybe_large"]
    assert by_size(sent(10, 500), arrived(8, 100)) == by_size(sent(10, 500), arrived(7, 200, **ANYONE)) == "maybe_large"
    assert [by_size(sent(10, 1100), arrived(count, 100, **ANYONE)) for count in (1, 2)] == [TOO_LARGE, "maybe_large"]


def test_a_shared_flow_holds_our_packets_if_size_and_count_match():
    assert are_ours(sent(), arrived(500, 60))
    assert are_ours(arrived(500, 60, **ANYONE))
    assert [are_ours(sent(10), arrived(count, size, **ANYONE)) for count, size in ((14, 98), (15, 98), (10, 99))] == [True, False, False]


def test_a_shared_flow_holds_our_packets_if_the_senders_tap_accounts_for_it():
    shared = (sent(10), arrived(50, 60, **ANYONE))
    assert [are_ours(*shared, a_others_received=0, a_received=count) for count in (54, 55)] == [True, False]
    assert not are_ours(*shared, a_counters=[])
    assert not are_ours(*shared, a_others_received=0, a_counters=[])
    assert not are_ours(sent(10), arrived(50, 60, destinations=[], sources=[]), a_others_received=25, a_received=50)


def test_a_shared_flow_holds_our_packets_if_the_hosts_totals_agree():
    def agree(ours, total, count, flowless=0, **options):
        ports = [{"number": TUNNEL, "sent": total, "received": 0}, {"number": TAP_A, "sent": 0, "received": ours}]
        ports.append({"number": OTHER_TAP, "sent": 0, "received": 1000 - flowless})
        return are_ours(sent(ours), arrived(count, 60, **ANYONE), a_ports=ports, **options)

    assert [agree(10, 100, count) for count in (94, 95, 105, 106)] == [False, True, True, False]
    assert [agree(10, 101, 101), agree(2, 2, 2), agree(3, 3, 3), agree(10, 100, 100, flowless=6)] == [False, False, True, False]
    assert agree(10, 100, 200, b_seconds=10)


def test_uplinks_are_ranked_by_the_signs_that_packets_take_them():
    many, carried = [there("c1")] * 5, there("c2")
    ranked = [
        via("TUNNELLED_TO_WRONG_HOST", flows=[sent()]),
        via(None, there("c2", evidence=TOOL_OUTPUT)),
        via("UPLINK_DROPS_INCOMING"),
        via(None, there("c1", None)),
        via("RECEIVER_AGENT_DROPS", carried, there("c1", None), *many),
        via("UPLINK_DOWN", carried, there("c1")),
        via("NOTHING_FROM_OUTSIDE", there("c2", evidence=LINKS), *[there("c2", False)] * 3),
        via("UPLINK_DOWN", there("c1", None), *many),
        via("TUNNELLED_TO_WRONG_HOST", *many),
    ]
    for place, best in enumerate(ranked):
        assert choose_uplink(ranked[place:][::-1]) is best, place


def test_other_dead_uplinks_are_mentioned_if_nothing_enters():
    dead = via("UPLINK_DOWN", a_outside=True, a_on="c3")

    def hosts(*traces):
        return [caveat.values["x"] for caveat in choose_uplink(traces).caveats]

    assert hosts(via("NOTHING_FROM_OUTSIDE", a_outside=True), via("NOTHING_FROM_OUTSIDE", a_outside=True), dead) == ["c3"]
    assert hosts(dead) == hosts(via(a_outside=True), dead) == hosts(via(ALL_LOST, flows=[sent()], a_outside=True), dead) == []


def test_an_address_is_not_announced_if_no_gateway_sends_a_route_for_it():
    silent = bgp(own="192.0.2.0/24")
    for daemon in (silent, bgp(best=False), bgp(state="active"), bgp(prefixes_sent=0)):
        assert (why(inbound(daemon)), marks(inbound(daemon))) == ("NOT_ANNOUNCED", "-")
    unread = [{"routers": [bgp()["routers"][0] | {part: None}]} for part in ("routes", "peers")]
    for daemon in (
        None,
        bgp(best=False, complete=False),
        bgp(filters_out=True),
        *unread,
        {"routers": silent["routers"] + unread[0]["routers"]},
    ):
        assert (why(inbound(silent, daemon)), marks(inbound(daemon))) == ("NOTHING_FROM_OUTSIDE", "-")
    assert [why(inbound(silent, reason=reason)) for reason in ("UPLINK_DROPS_INCOMING", ALL_LOST, "UPLINK_DOWN")] == [
        "NOT_ANNOUNCED",
        "NOT_ANNOUNCED",
        "UPLINK_DOWN",
    ]
    assert {
        why(inbound(silent, reason=ALL_LOST, **options)) for options in ({"flows": [sent()]}, {"b_floating": []}, {"a_outside": False})
    } == {ALL_LOST}


def test_the_announcement_of_the_chosen_gateway_is_the_first_hop():
    assert [marks(inbound(*daemons)) for daemons in ([bgp()], [bgp(prefixes_sent=None)], [bgp(best=False), bgp()])] == ["+-", "+-", "-"]
    assert marks(inbound({"routers": bgp(best=False)["routers"] + bgp()["routers"]})) == "+-"


def test_what_holds_an_announcement_back_is_mentioned():
    shut = bgp(state="idle_admin")
    assert phrase_keys(inbound(shut, bgp(filters_out=True), bgp(filters_out=True, state="active"), bgp(best=False)).caveats) == [
        "bgp_shutdown",
        "bgp_filter",
    ]
    assert inbound(shut, bgp()).caveats == inbound(shut, flows=[sent()]).caveats == ()


def test_a_loss_on_the_path_to_an_uplink_is_renamed():
    def refined(reason, detail="", **options):
        return refine_reason_at_uplink(Loss(LossReason[reason], detail=detail), forward(**{"b_outside": True} | options).receiver).name

    nothing = bgp(prefixes_received=0)
    on_a_host = ["SENDER_AGENT_DROPS", "LOST_IN_SENDER_HOST", "RECEIVER_AGENT_DROPS", "LOST_IN_RECEIVER_HOST", "RECEIVER_TAP_DROPS"]
    assert {refined(reason, b_bgp=nothing) for reason in on_a_host} == {"NO_BGP_ROUTES"}
    assert [refined(reason, "a rule", b_bgp=nothing) for reason in on_a_host] == [*on_a_host[:4], "UPLINK_DROPS_OUTGOING"]
    [with_routes], [without] = bgp()["routers"], nothing["routers"]
    for routers in ([], [with_routes, without], [without | {"peers": []}], [without | {"peers": without["peers"] + with_routes["peers"]}]):
        assert [refined(reason, b_bgp={"routers": routers}) for reason in on_a_host] == [*on_a_host[:4], "NOT_SENT_BY_UPLINK"]
    assert (refined(ALL_LOST, b_bgp=nothing), refined("RECEIVER_TAP_DROPS", b_outside=False)) == (ALL_LOST, "RECEIVER_TAP_DROPS")


def test_one_peer_and_one_route_suffice_for_an_announcement():
    [router] = bgp()["routers"]
    router["peers"] += bgp(state="active")["routers"][0]["peers"]
    router["routes"]["own"].append({"network": "192.0.2.0/24", "best": True})
    assert [(hop.host, hop.seen) for daemon in ({"routers": [router]}, bgp(best=False)) for hop in inbound(daemon).observations[:1]] == [
        ("c3", True),
        ("c3", False),
    ]


def test_the_mtu_is_that_of_the_route_to_the_receiver():
    assert leaving(sent(9, 1500), a_routes=[route(f"{C2}/32")]) == TOO_LARGE
    assert leaving(sent(), b_outside=True, b_floating=[FLOATING]) == "?"


def test_hosts_that_counted_one_after_the_other_prove_no_loss():
    later = {"b_window": [110.0, 115.0]}
    assert [leaving(sent(), **later), leaving(sent(), **later, b_clock={"skew_s": 10.0})] == ["?", ALL_LOST]


def test_a_flow_that_is_newer_than_a_download_proves_no_mtu():
    download = (sent(20, 1400), sent(5, 98))
    assert by_size(*download, arrived(5, 98, **ANYONE)) == TOO_LARGE
    assert by_size(*download, arrived(5, 98, packets=5, **ANYONE)) != TOO_LARGE


def test_an_uplink_with_a_static_default_route_needs_no_routes_from_bgp():
    def blames_bgp(destination, port):
        uplink = forward(b_outside=True, b_bgp=bgp(prefixes_received=0)).receiver
        routes = [Route("edge", "normal", destination, port_id=port)]
        return refine_reason_at_uplink(Loss(LossReason.LOST_IN_SENDER_HOST), uplink, routes) is LossReason.NO_BGP_ROUTES

    assert not blames_bgp("0.0.0.0/0", "port-b")
    assert blames_bgp("192.0.2.0/30", "port-b") and blames_bgp("0.0.0.0/0", "other")


def test_the_mtu_of_a_link_that_is_down_is_not_blamed():
    assert check_underlay_mtu(forward(a_routes=[route()]), 1514)
    assert not check_underlay_mtu(forward(a_routes=[route(linkdown=True), route(link="eth1", metric=9)]), 1514)
