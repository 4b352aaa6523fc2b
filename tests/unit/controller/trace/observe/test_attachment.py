# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the values that an attachment derives from its host's facts."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts import t
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import (
    FROM_VM,
    TO_VM,
    find_attachments,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase

from tests.support.clouds.topology_sketch import built
from tests.support.traces.measurements import (
    C2,
    C3,
    FLOATING,
    LARGE_PINGS_FAIL,
    OTHER_TAP,
    TAP_A,
    TUNNEL,
    A,
    forward,
    phrase_keys,
    returned,
    route,
    sent,
    sketch,
)


def tap(*flows, **options):
    return forward(*flows, **{f"a_{name}": value for name, value in options.items()}).sender


PEER = forward().receiver


def test_names_fall_back_to_what_is_known():
    assert (tap().name, tap(asked="external").name) == ("a", t("hop.outside"))
    assert [tap(host="nsdb").host_label, tap(on="", host="nsdb").host_label, tap(on="").host_label] == ["c1", "nsdb", t("hop.unknown_host")]
    assert tap(floating=[FLOATING]).addresses == {A, FLOATING}


def test_only_a_known_state_counts_against_agent_or_port():
    assert [tap(alive=alive).has_no_agent for alive in (True, None, False)] == [False, False, True]
    assert [tap(active=active).is_unplugged for active in (True, None, False)] == [False, False, True]
    assert [tap(host_id=None, admin_up=up).is_unplugged for up in (True, None, False)] == [True, True, False]


def test_an_unknown_mtu_is_zero():
    assert [one.mtu_of("tap-a") for one in (tap(), tap(mtu=None), tap(links=None), tap(facts=None))] == [1450, 0, 0, 0]
    assert tap().mtu_of("eth9") == 0


def test_without_its_port_every_local_flow_may_be_from_the_tap():
    flows = [sent().flow, sent(in_port=OTHER_TAP).flow, returned().flow]
    assert list(map(tap().is_flow_from_tap, flows)) == [True, False, False]
    assert list(map(tap(datapath=None).is_flow_from_tap, flows)) == [True, True, False]
    assert (tap().flows_to_tap(flows), tap(datapath=None).flows_to_tap(flows)) == (flows[2:], [])
    assert [port["name"] for port in tap().taps] == ["tap-a", "tap-other"]


def test_the_window_includes_its_ends_and_needs_both():
    assert [tap().is_in_window(time) for time in (99.9, 100, 105, 105.1)] == [False, True, True, False]
    assert tap(window=[100.0]).sampling_window == []
    assert tap(seconds=0.2).flow_interval_s == 1


def test_flows_of_the_tap_are_counted_by_the_larger_of_list_and_totals():
    totals = [{"number": TAP_A, "received": 30, "sent": 2}, {"number": OTHER_TAP, "received": 500, "sent": 500}]
    busy = tap(sent(10), returned(4), ports=totals, received=35, sent=1)
    assert (busy.tap_packets_in_flows(FROM_VM), busy.tap_packets_in_flows(TO_VM)) == (30, 4)
    assert (busy.tap_count_minus_flows(FROM_VM), busy.tap_count_minus_flows(TO_VM)) == (5, -3)
    assert tap(sent(), datapath=None).tap_packets_in_flows(FROM_VM) == 0
    assert tap(sent(), counters=[]).tap_count_minus_flows(FROM_VM) == 0


def test_flowless_packets_are_scaled_down_to_the_interval_of_the_flows():
    windows = ([100, 110], [100, 102], [])
    assert [tap(sent(10), received=40, window=window).estimate_flowless_packets() for window in windows] == [10, 30, 30]
    totals = [{"number": TAP_A, "received": 15, "sent": 99}]
    assert tap(received=40, others_received=20, window=[100, 110], ports=totals).estimate_flowless_on_host() == 15
    assert tap(received=1, ports=totals).estimate_flowless_on_host() == 0
    assert tap(received=40, others_received=20).received_on_other_taps() == 20


def test_totals_by_tunnel_key_are_preferred_to_those_by_port():
    flows = [sent(tunnel_keys=[5]).flow]
    ports = [{"number": TUNNEL, "sent": 70, "received": 1}, {"number": TAP_A, "sent": 9, "received": 1}]
    keys = [{"key": 5, "sent": 20}, {"key": 6, "sent": 50}]
    assert tap(ports=ports, tunnel_keys=keys).packets_to_same_virtual_port(flows) == 20
    assert tap(ports=ports).packets_to_same_virtual_port(flows) == 70
    assert tap().packets_to_same_virtual_port(flows) is None


def test_the_underlay_drops_large_pings_if_small_ones_pass_and_no_large_one_does():
    def drops(small, large):
        probes = {kind: [{"peer": peer, "received": n} for peer, n in rows] for kind, rows in (("ping", small), ("ping_full_size", large))}
        return tap(probes=probes).underlay_drops_large_pings_to(PEER)

    assert drops([(C2, 1), (C2, 0)], [(C2, 0), (C3, 1)])
    assert not drops([(C2, 0), (C3, 1)], [(C2, 0)])
    assert not drops([(C2, 1)], [(C3, 0)])
    assert not drops([(C2, 1)], [(C2, 0), (C2, 1)])
    assert tap(probes=LARGE_PINGS_FAIL).sent_full_size_pings
    assert not tap(probes=LARGE_PINGS_FAIL | {"ping_full_size": None}).sent_full_size_pings


def test_the_route_is_the_longest_prefix_with_the_lowest_metric():
    default, wide, best, costly, other = route("default"), route("172.16.0.0/16"), route(metric=5), route(metric=9), route("10.0.0.0/30")
    assert tap(routes=[default, wide, costly, best, other]).route_to(PEER) == best
    assert tap(routes=[other, default], routing_rules=[{"usual": True}]).route_to(PEER) == default


def test_no_route_is_named_where_the_choice_is_open():
    assert tap().route_to(PEER) is None
    assert tap(routes=[route("default"), route(type="blackhole")]).route_to(PEER) is None
    assert tap(routes=[route()], routing_rules=[{"usual": True}, {"usual": False}]).route_to(PEER) is None
    assert tap(routes=[route()]).route_to(tap(tunnel=[C2, C3])) is None


def test_a_permanent_arp_entry_counts_for_the_peer_and_for_a_router_towards_it():
    routes = [route(gateway="192.0.2.1"), route("10.0.0.0/8", gateway="192.0.2.2")]

    def entry(address, state="PERMANENT"):
        return tap(routes=routes, neighbours=[{"address": address, "state": state}]).permanent_arp_entry_for(PEER)

    assert [entry(C2), entry("192.0.2.1"), entry("192.0.2.2"), entry(C2, "REACHABLE")] == [C2, "192.0.2.1", "", ""]


def test_reverse_path_drops_count_only_if_they_grew():
    deltas = (None, {"reverse_path_drops": 0}, {"reverse_path_drops": 1})
    assert [tap(stack={"delta": delta}).drops_by_reverse_path for delta in deltas] == [False, False, True]


def test_missing_facts_are_explained():
    silent = (tap(facts=None), tap(facts=None, on="", outside=True), tap(facts=None, on=""), tap(about={"links": {"reason": ""}}))
    assert phrase_keys([one.why_unknown("links") for one in silent]) == ["silent", "silent", "inventory", "other"]
    about = {"datapath": {"reason": "no module"}, "path_flows": {"reason": "too slow", "state": "failed"}}
    assert tap(datapath=None, about=about).why_no_flows() == "c1: no module"
    assert tap(unread="too many").why_no_flows() == "c1: too many"
    assert tap(path_flows=None, about=about).why_no_flows() == "c1: too slow"
    assert tap(flows=None).why_no_flows() == phrase("unseen.flows", n=7, host="c1")
    assert phrase_keys(tap(path_flows=None, about={"path_flows": {"state": "not_applicable"}}).why_no_flows()) == ["flows"]


def test_the_outside_is_attached_at_each_uplink_of_a_known_host():
    topology = sketch()
    topology["hosts"] = [{"id": f"id-{name}", "name": f"{name}.example.org", "alive": False} for name in ("c2", "c3")]
    topology["ports"].append(topology["ports"][0] | {"id": "other", "host_id": "gone"})
    topology["members"] += [{"zone": "z", "host_id": "id-c3", "address": None}]
    facts = {"gw": {"agent": {"host_id": "id-c3"}}, "db": {"agent": None}}
    [uplink] = find_attachments(built(topology), facts, tap(outside=True).endpoint, None)
    assert (uplink.host, uplink.facts, uplink.interface, uplink.tunnel_addresses) == ("gw", facts["gw"], "eth1", {C3})
    assert [uplink.endpoint[name] for name in ("port", "host", "alive", "admin_up")] == ["uplink", "c3.example.org", False, True]
    [unbound] = find_attachments(built(topology), facts, tap(host_id=None).endpoint, None)
    assert (unbound.host, unbound.tunnel_addresses) == ("", set())


def test_a_host_without_facts_raises_nothing():
    for one in (tap(facts=None), tap(routes=None, neighbours=None, datapath=None, path_flows=None)):
        assert (one.datapath_port, one.flows, one.route_to(PEER), one.permanent_arp_entry_for(PEER), one.bgp_routers) == (
            None,
            None,
            None,
            "",
            [],
        )
        assert (one.drops_by_reverse_path, one.sent_full_size_pings, one.estimate_flowless_packets()) == (False, False, 0)
    assert phrase_keys(tap(facts=None).why_no_flows()) == ["silent"]
    assert (tap(counters=[]).received_on_other_taps(), tap(routes=[route()], routing_rules=None).route_to(PEER)) == (0, route())
