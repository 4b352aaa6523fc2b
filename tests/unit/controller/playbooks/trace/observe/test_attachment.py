# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the values that an attachment derives from its host's facts."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import (
    FROM_VM,
    TO_VM,
    find_attachments,
)

from tests.support.clouds.topology_sketch import built
from tests.support.traces.flows import arrived_reply_flow, sent_flow
from tests.support.traces.layout import FLOATING_IP, IP_A, IP_C2, IP_C3, OTHER_TAP, TAP_A, TUNNEL_PORT
from tests.support.traces.measurements import LARGE_PINGS_FAIL, a_to_b, route, sketch
from tests.support.traces.results import sentences


def attachment(*flows, **options):
    """Build the attachment of VM a. The options are the fields of measurements.End."""
    return a_to_b(*flows, **{f"a_{name}": value for name, value in options.items()}).sender


VM_ON_C2 = a_to_b().receiver


def test_an_endpoint_is_named_as_it_was_asked_for():
    assert attachment().name == "a"
    assert attachment(asked_as="external").name == "an external host"


def test_a_host_has_its_inventory_name_or_else_its_name_in_nsdb():
    assert attachment(runs_on="c1", nsdb_name="nsdb").host_label == "c1"
    assert attachment(runs_on="", nsdb_name="nsdb").host_label == "nsdb"
    assert attachment(runs_on="").host_label == "an unknown host"


def test_the_addresses_include_the_floating_ip():
    assert attachment(floating=[FLOATING_IP]).addresses == {IP_A, FLOATING_IP}


@pytest.mark.parametrize(("state", "is_faulty"), [(True, False), (None, False), (False, True)])
def test_an_unknown_state_does_not_count_against_the_agent_or_the_port(state, is_faulty):
    assert attachment(agent_alive=state).has_no_agent == is_faulty
    assert attachment(port_active=state).is_unplugged == is_faulty


@pytest.mark.parametrize(("admin_up", "is_unplugged"), [(True, True), (None, True), (False, False)])
def test_an_unbound_port_is_unplugged_unless_it_was_disabled(admin_up, is_unplugged):
    assert attachment(host_id=None, port_admin_up=admin_up).is_unplugged == is_unplugged


def test_an_unknown_mtu_is_zero():
    assert attachment(tap_mtu=1450).mtu_of("tap-a") == 1450
    assert attachment(tap_mtu=None).mtu_of("tap-a") == 0
    assert attachment(links=None).mtu_of("tap-a") == 0
    assert attachment(facts=None).mtu_of("tap-a") == 0
    assert attachment().mtu_of("eth9") == 0


FROM_OWN_TAP, FROM_OTHER_TAP, FROM_TUNNEL = FLOWS_ON_C1 = [sent_flow().flow, sent_flow(in_port=OTHER_TAP).flow, arrived_reply_flow().flow]


def test_flows_belong_to_a_tap_by_its_datapath_port():
    assert list(filter(attachment().is_flow_from_tap, FLOWS_ON_C1)) == [FROM_OWN_TAP]
    assert attachment().flows_to_tap(FLOWS_ON_C1) == [FROM_TUNNEL]


def test_without_the_datapath_every_local_flow_may_be_from_the_tap_and_none_is_known_to_lead_to_it():
    assert list(filter(attachment(datapath=None).is_flow_from_tap, FLOWS_ON_C1)) == [FROM_OWN_TAP, FROM_OTHER_TAP]
    assert attachment(datapath=None).flows_to_tap(FLOWS_ON_C1) == []


def test_the_tunnel_port_is_not_among_a_hosts_taps():
    assert [port["name"] for port in attachment().taps] == ["tap-a", "tap-other"]


@pytest.mark.parametrize(("time", "is_inside"), [(99.9, False), (100, True), (105, True), (105.1, False)])
def test_the_sampling_window_includes_its_ends(time, is_inside):
    assert attachment(window=[100.0, 105.0]).is_in_window(time) == is_inside


def test_a_sampling_window_without_an_end_is_unknown():
    assert attachment(window=[100.0]).sampling_window == []


def test_the_interval_between_flow_samples_is_at_least_a_second():
    assert attachment(interval_s=0.2).flow_interval_s == 1


def test_a_taps_packets_in_flows_are_the_larger_of_its_traced_flows_and_its_total():
    """A port's totals are from the datapath's side: "received" came from the VM, and "sent" went to it."""
    totals = [{"number": TAP_A, "received": 30, "sent": 2}, {"number": OTHER_TAP, "received": 500, "sent": 500}]
    vm = attachment(sent_flow(10), arrived_reply_flow(4), port_totals=totals, tap_from_vm=35, tap_to_vm=1)
    assert vm.tap_packets_in_flows(FROM_VM) == 30
    assert vm.tap_packets_in_flows(TO_VM) == 4
    assert vm.tap_count_minus_flows(FROM_VM) == 35 - 30
    assert vm.tap_count_minus_flows(TO_VM) == 1 - 4


def test_counts_are_zero_without_the_datapath_or_the_counters():
    assert attachment(sent_flow(), datapath=None).tap_packets_in_flows(FROM_VM) == 0
    assert attachment(sent_flow(), counters=[]).tap_count_minus_flows(FROM_VM) == 0
    assert attachment(counters=[]).received_on_other_taps() == 0


@pytest.mark.parametrize(("window", "flowless"), [([100, 110], 40 / 2 - 10), ([100, 102], 40 - 10), ([], 40 - 10)])
def test_the_taps_counter_is_scaled_down_to_the_interval_of_the_flows_but_never_up(window, flowless):
    """The tap counts 40 packets during `window`, and the flows count 10 in five seconds."""
    assert attachment(sent_flow(10), interval_s=5, tap_from_vm=40, window=window).estimate_flowless_packets() == flowless


def test_the_flowless_packets_of_a_host_are_what_all_taps_counted_beyond_the_flows():
    totals = [{"number": TAP_A, "received": 15, "sent": 99}]
    counted_twice_as_long = attachment(tap_from_vm=40, other_vms_sent=20, interval_s=5, window=[100, 110], port_totals=totals)
    assert counted_twice_as_long.estimate_flowless_on_host() == (40 + 20) / 2 - 15
    assert attachment(tap_from_vm=1, port_totals=totals).estimate_flowless_on_host() == 0


def test_the_packets_of_other_vms_leave_out_the_vms_own():
    assert attachment(tap_from_vm=40, other_vms_sent=20).received_on_other_taps() == 20


def test_totals_by_tunnel_key_are_preferred_to_those_by_port():
    flows = [sent_flow(tunnel_keys=[5]).flow]
    by_port = [{"number": TUNNEL_PORT, "sent": 70, "received": 1}, {"number": TAP_A, "sent": 9, "received": 1}]
    by_key = [{"key": 5, "sent": 20}, {"key": 6, "sent": 50}]
    assert attachment(port_totals=by_port, key_totals=by_key).packets_to_same_virtual_port(flows) == 20
    assert attachment(port_totals=by_port).packets_to_same_virtual_port(flows) == 70
    assert attachment().packets_to_same_virtual_port(flows) is None


def ping_result(peer, received):
    return {"peer": peer, "received": received}


@pytest.mark.parametrize(
    ("small", "large", "expected"),
    [
        pytest.param(
            [ping_result(IP_C2, 1), ping_result(IP_C2, 0)],
            [ping_result(IP_C2, 0), ping_result(IP_C3, 1)],
            True,
            id="only small ones reach c2",
        ),
        pytest.param([ping_result(IP_C2, 0), ping_result(IP_C3, 1)], [ping_result(IP_C2, 0)], False, id="small ones fail too"),
        pytest.param([ping_result(IP_C2, 1)], [ping_result(IP_C3, 0)], False, id="no large ones were sent to c2"),
        pytest.param([ping_result(IP_C2, 1)], [ping_result(IP_C2, 0), ping_result(IP_C2, 1)], False, id="a large one passes"),
    ],
)
def test_the_underlay_drops_large_pings_if_small_ones_pass_and_no_large_one_does(small, large, expected):
    vm = attachment(underlay_pings={"ping": small, "ping_full_size": large})
    assert vm.underlay_drops_large_pings_to(VM_ON_C2) == expected


def test_it_is_known_whether_a_host_sent_full_size_pings():
    assert attachment(underlay_pings=LARGE_PINGS_FAIL).sent_full_size_pings
    assert not attachment(underlay_pings=LARGE_PINGS_FAIL | {"ping_full_size": None}).sent_full_size_pings


def test_the_route_is_the_longest_prefix_with_the_lowest_metric():
    """The tunnel address of c2 is 172.16.0.2."""
    default, wide, unrelated = route("default"), route("172.16.0.0/16"), route("10.0.0.0/30")
    best, costly = route("172.16.0.0/24", metric=5), route("172.16.0.0/24", metric=9)
    assert attachment(routes=[default, wide, costly, best, unrelated]).route_to(VM_ON_C2) == best
    assert attachment(routes=[unrelated, default], routing_rules=[{"usual": True}]).route_to(VM_ON_C2) == default


def test_unknown_routing_rules_are_taken_for_the_usual_ones():
    assert attachment(routes=[route()], routing_rules=None).route_to(VM_ON_C2) == route()


def test_no_route_is_named_if_there_is_no_usable_one():
    assert attachment().route_to(VM_ON_C2) is None
    assert attachment(routes=[route("default"), route(type="blackhole")]).route_to(VM_ON_C2) is None


def test_no_route_is_named_with_policy_routing_or_several_tunnel_addresses():
    assert attachment(routes=[route()], routing_rules=[{"usual": True}, {"usual": False}]).route_to(VM_ON_C2) is None
    assert attachment(routes=[route()]).route_to(attachment(tunnel_addresses=[IP_C2, IP_C3])) is None


@pytest.mark.parametrize(
    ("address", "state", "expected"),
    [(IP_C2, "PERMANENT", IP_C2), ("192.0.2.1", "PERMANENT", "192.0.2.1"), ("192.0.2.2", "PERMANENT", ""), (IP_C2, "REACHABLE", "")],
)
def test_a_permanent_arp_entry_counts_for_the_peer_and_for_a_router_towards_it(address, state, expected):
    to_c2, elsewhere = route(gateway="192.0.2.1"), route("10.0.0.0/8", gateway="192.0.2.2")
    vm = attachment(routes=[to_c2, elsewhere], neighbours=[{"address": address, "state": state}])
    assert vm.permanent_arp_entry_for(VM_ON_C2) == expected


@pytest.mark.parametrize(("delta", "expected"), [(None, False), ({"reverse_path_drops": 0}, False), ({"reverse_path_drops": 1}, True)])
def test_reverse_path_drops_count_only_if_they_grew(delta, expected):
    assert attachment(stack={"delta": delta}).drops_by_reverse_path == expected


@pytest.mark.parametrize(
    ("options", "explanation"),
    [
        pytest.param({"facts": None}, "did not respond", id="the host did not respond"),
        pytest.param({"facts": None, "runs_on": "", "external": True}, "did not respond", id="a gateway did not respond"),
        pytest.param({"facts": None, "runs_on": ""}, "not among the hosts", id="the host is not in the inventory"),
        pytest.param({"about": {"links": {"reason": ""}}}, "did not report this", id="no reason is known"),
    ],
)
def test_missing_facts_are_explained(options, explanation):
    assert sentences(attachment(**options).why_unknown("links")) == [explanation]


def test_missing_flows_are_explained_by_the_error_of_their_collection():
    about = {"datapath": {"reason": "no module"}, "path_flows": {"reason": "too slow", "state": "failed"}}
    assert attachment(datapath=None, about=about).why_no_flows() == "c1: no module"
    assert attachment(path_flows=None, about=about).why_no_flows() == "c1: too slow"
    assert attachment(flows_error="too many").why_no_flows() == "c1: too many"
    assert sentences(attachment(facts=None).why_no_flows()) == ["did not respond"]


def test_flows_that_were_skipped_are_explained_by_their_number():
    assert (
        attachment(flows=None).why_no_flows()
        == "the flows of c1 (7) were not read; only a live trace reads them, unless there are too many"
    )  # the datapath has seven
    assert sentences(attachment(path_flows=None, about={"path_flows": {"state": "not_applicable"}}).why_no_flows()) == [") were not read"]


GATEWAY_FACTS = {"gw": {"agent": {"host_id": "id-c3"}}, "db": {"agent": None}}


@pytest.fixture
def two_uplinks():
    """Return a topology with one uplink on c3, whose agent is dead, and one on a host that no longer exists."""
    topology = sketch()
    topology["hosts"] = [{"id": f"id-{name}", "name": f"{name}.example.org", "alive": False} for name in ("c2", "c3")]
    topology["ports"].append(topology["ports"][0] | {"id": "other", "host_id": "gone"})
    topology["members"] += [{"zone": "z", "host_id": "id-c3", "address": None}]
    return built(topology)


def test_the_outside_is_attached_at_each_uplink_of_a_known_host(two_uplinks):
    [uplink] = find_attachments(two_uplinks, GATEWAY_FACTS, attachment(external=True).endpoint, host=None)
    assert (uplink.host, uplink.facts) == ("gw", GATEWAY_FACTS["gw"])
    assert (uplink.interface, uplink.tunnel_addresses) == ("eth1", {IP_C3})
    assert uplink.endpoint.items() >= {"port": "uplink", "host": "c3.example.org", "alive": False, "admin_up": True}.items()


def test_an_unbound_port_has_no_host_and_no_tunnel_address(two_uplinks):
    [unbound] = find_attachments(two_uplinks, GATEWAY_FACTS, attachment(host_id=None).endpoint, host=None)
    assert (unbound.host, unbound.tunnel_addresses) == ("", set())


@pytest.mark.parametrize("missing", [["facts"], ["routes", "neighbours", "datapath", "path_flows"]], ids=["all", "some"])
def test_missing_facts_give_empty_values_and_no_exception(missing):
    vm = attachment(**dict.fromkeys(missing))
    assert vm.datapath_port is None
    assert vm.flows is None
    assert vm.route_to(VM_ON_C2) is None
    assert vm.permanent_arp_entry_for(VM_ON_C2) == ""
    assert vm.bgp_routers == []
    assert vm.drops_by_reverse_path is False
    assert vm.sent_full_size_pings is False
    assert vm.estimate_flowless_packets() == 0
