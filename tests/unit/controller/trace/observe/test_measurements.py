# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which flows belong to a trace, and what they prove."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import Direction
from msgspec.structs import replace

from tests.support.traces.measurements import (
    ANYONE,
    C2,
    C3,
    DROP,
    FLOATING,
    HTTP,
    MAC_B,
    MAC_OTHER,
    OTHER_TAP,
    REMOTE,
    A,
    B,
    arrived,
    back,
    forward,
    pings,
    replied,
    sent,
)


def flowless(*evidence, **options):
    """Build measurements in which the sender has security groups, and its tap counts ten packets that are in no flow."""
    return forward(*evidence, **{"a_filtered": True, "a_received": 10} | options)


def test_the_context_knows_gateways_and_hosts():
    context = forward().context
    assert (context.gateway_addresses, context.gateways_of("edge"), context.gateways_of("net")) == ({C3}, ("c3",), ())
    assert (context.host_with_address(C2), context.host_with_address(REMOTE)) == ("c2", REMOTE)


def test_a_floating_address_leads_through_a_router_even_on_one_network():
    assert forward(b_floating=[FLOATING]).is_bridged
    assert not forward(b_network="other").is_bridged
    assert not forward(a_floating=[FLOATING], a_asked=FLOATING).is_bridged
    assert not forward(b_floating=[FLOATING], b_asked=FLOATING).is_bridged


def test_neighbours_share_a_bridge_and_a_subnet():
    assert forward().is_on_link
    for options in (
        {"b_network": "other"},
        {"a_addresses": []},
        {"b_addresses": []},
        {"a_addresses": ["10.0.9.1"]},
        {"b_addresses": [REMOTE]},
    ):
        assert not forward(**options).is_on_link


def test_the_outside_has_every_address_that_is_not_the_clouds():
    for measured in (
        forward(b_outside=True, b_addresses=[], a_floating=[FLOATING]),
        back(b_outside=True, b_addresses=[], a_floating=[FLOATING]),
    ):
        outside = measured.receiver if measured.is_forward else measured.sender
        addresses = (REMOTE, FLOATING, "10.0.9.5", "224.0.0.18", "255.255.255.255", "0.0.0.0", "169.254.169.254")
        assert [address for address in addresses if measured.may_be_addresses_of([address], outside)] == [REMOTE]
        assert not measured.may_be_addresses_of([REMOTE, B], outside)


def test_sender_flows_are_from_its_tap_between_the_endpoints_and_of_the_service():
    strangers = [sent(in_port=OTHER_TAP), sent(sources=[REMOTE]), sent(destinations=[REMOTE]), sent(protocol=UDP)]
    assert forward(sent(1), sent(2, **ANYONE), sent(4, **DROP), *strangers, service=PING).sent_packets == 3
    assert forward(sent(sources=["10.0.0.7"]), a_addresses=[]).sent_packets == 10
    assert forward(sent(), proven_silent=True).entering_flows == []


def test_only_large_means_every_flow():
    assert [forward(*(sent(5, size) for size in sizes)).sends_only_large for sizes in ([1200], [1199], [1400, 98], [])] == [
        True,
        False,
        False,
        False,
    ]


def test_arp_counts_only_while_it_is_active():
    assert [forward(one).sends_arp_for_receiver for one in (sent(arp=True), sent(arp=True, active=False), sent())] == [True, False, False]


def test_a_foreign_source_is_one_that_the_tap_sends_to_the_receiver():
    def foreign(outside=False, **fields):
        return forward(sent(**{"sources": [REMOTE]} | fields), a_outside=outside).foreign_source_ip

    assert foreign() == REMOTE
    assert {
        foreign(True),
        foreign(sources=[]),
        foreign(sources=[REMOTE, A]),
        foreign(destinations=[C3]),
        foreign(active=False),
        foreign(in_port=OTHER_TAP),
    } == {""}


def test_a_mac_is_wrong_only_if_no_frame_may_have_the_right_one():
    wrong = sent(to_mac=MAC_OTHER)
    assert forward(wrong).wrong_destination_mac == MAC_OTHER
    for measured in (
        forward(),
        forward(wrong, sent()),
        forward(wrong, sent(to_mac=MAC_B)),
        forward(wrong, b_mac=None),
        forward(wrong, b_network="other"),
    ):
        assert measured.wrong_destination_mac == ""
    assert forward(wrong, lost_packets=pings(1)).wrong_destination_mac == ""
    assert forward(wrong, lost_packets=pings(1, to_mac="-")).wrong_destination_mac == MAC_OTHER


def test_only_the_forward_path_has_a_tracer():
    measured = forward(mm_trace=("dropped", ""))
    assert measured.mm_trace_results.drop_reason == "dropped"
    assert replace(measured, direction=Direction.RETURN).mm_trace_results.drop_reason == ""


def test_the_busiest_request_is_simulated():
    web, ssh = sent(5, protocol=TCP, from_port=40000, to_port=80), sent(2, protocol=TCP, from_port=40000, to_port=22)
    serving = sent(50, protocol=TCP, from_port=443, to_port=50000)
    assert forward(ssh, web, serving, sent(99, **DROP)).expected.traffic == Traffic(HTTP, target_address=B)
    assert forward(serving, service=Service(None, 50000)).expected.traffic.service == Service(TCP, 50000)
    assert forward(sent(protocol=UDP, from_port=123, to_port=123)).expected.traffic.service == Service(UDP, 123)
    assert forward(sent(**DROP)).expected.traffic.service == PING
    assert forward(service=HTTP).expected.traffic == Traffic(HTTP)
    assert back(replied(protocol=TCP, from_port=80)).expected.traffic == Traffic(HTTP)


def test_the_simulation_uses_the_addresses_that_were_seen():
    assert forward(sent(), a_outside=True).expected.traffic == Traffic(PING, outside=A)
    assert forward(sent(), b_outside=True).expected.traffic == Traffic(PING, outside=B)
    assert forward(sent(destinations=[B, FLOATING]), b_floating=[FLOATING]).expected.traffic.target_address == FLOATING
    assert forward(sent(), lost_packets=pings(1, destination=FLOATING)).expected.traffic.target_address == FLOATING
    assert forward(lost_packets=pings(1, source=REMOTE), a_outside=True).expected.traffic.outside == REMOTE


def test_pings_leave_no_flow_behind_filters_or_routers():
    assert [
        forward(**options).may_leave_no_flow for options in ({}, {"a_filtered": True}, {"b_filtered": True}, {"b_network": "other"})
    ] == [False, True, True, True]
    assert [flowless(service=service).may_leave_no_flow for service in (PING, HTTP)] == [True, False]
    earlier = (sent(active=False), sent(arp=True), sent(**DROP), sent(protocol=TCP))
    assert [flowless(one).may_leave_no_flow for one in earlier] == [False, True, True, True]


def test_flowless_pings_are_possible_until_something_rules_them_out():
    for measured in (
        flowless(a_received=1),
        flowless(a_counters=[]),
        flowless(arrived(), a_received=0),
        flowless(a_received=1, pending_requests=4),
        flowless(a_received=6, pending_requests=10),
    ):
        assert measured.may_be_flowless_pings
    for measured in (
        flowless(a_received=0),
        flowless(a_received=5, pending_requests=10),
        flowless(a_received=2, pending_requests=5),
        flowless(proven_silent=True),
        flowless(a_flows=None),
        flowless(sent(1, protocol=TCP)),
        flowless(sent(1, sources=[REMOTE])),
        flowless(a_filtered=False),
    ):
        assert not measured.may_be_flowless_pings


def test_unread_flows_prove_nothing_unless_a_capture_proves_silence():
    cases = (flowless(), forward(a_flows=None), forward(a_flows=None, proven_silent=True), forward())
    assert [measured.sender_flows_prove_nothing for measured in cases] == [True, True, False, False]


def test_flowless_pings_arrive_if_more_than_three_come_from_the_sender():
    assert [flowless(arrived(count)).some_flowless_pings_arrive for count in (3, 4)] == [False, True]
    assert not flowless(arrived(**ANYONE), a_others_received=50).some_flowless_pings_arrive
    assert not flowless(arrived(), sent(1, protocol=TCP), service=PING).some_flowless_pings_arrive


def test_all_flowless_pings_arrive_if_the_tap_or_the_requests_agree():
    assert [count for count in range(6, 15) if flowless(arrived(count)).flowless_pings_all_arrive] == [8, 9, 10, 11, 12]
    assert [count for count in range(16, 24) if flowless(arrived(count), pending_requests=20).flowless_pings_all_arrive] == [19, 20, 21]
    measured = flowless(arrived(protocol=None))
    assert (measured.sent_packets, measured.protocols) == (10, {ICMP})
    assert forward(service=HTTP).protocols == {TCP}


def test_a_tunnel_flow_with_addresses_may_come_from_any_host_unless_the_sender_is_an_uplink():
    for matched in ({"sources": []}, {"destinations": []}):
        assert forward(arrived(tunnel_from=C3, **matched)).arrived_packets == 10
    assert forward(arrived(1), arrived(tunnel_from=C3), a_outside=True).arrived_packets == 1
    assert forward(arrived(tunnel_from=None)).arrived_packets == 0
    assert forward(sent(1), arrived(), b_on="c1").arrived_packets == 1


def test_a_wildcard_tunnel_flow_serves_one_host_and_one_port():
    elsewhere = arrived(8, **ANYONE, out_ports=[OTHER_TAP])
    assert forward(arrived(1, **ANYONE), arrived(2, **ANYONE, **DROP), arrived(4, **ANYONE, tunnel_from=C3), elsewhere).arrived_packets == 3
    assert forward(elsewhere, b_datapath=None).arrived_packets == 8


def test_wildcard_arrivals_are_the_senders_if_its_neighbours_sent_less_than_half():
    assert forward(arrived(), a_others_received=99).arrivals_are_from_sender
    assert forward(arrived(**ANYONE), a_others_received=4).arrivals_are_from_sender
    for options in ({"a_others_received": 5}, {"a_counters": []}, {"a_datapath": None}, {"a_outside": True}):
        assert not forward(arrived(**ANYONE), **options).arrivals_are_from_sender


def test_the_tap_confirms_delivery_if_about_half_of_its_packets_are_ours():
    assert [forward(arrived(10), b_sent=count).tap_confirms_delivery for count in (0, 1, 23, 24)] == [False, True, True, False]
    assert not forward(arrived(), b_counters=[]).tap_confirms_delivery


def test_a_tap_without_counters_agrees_with_nothing():
    assert not flowless(arrived(), a_counters=[]).flowless_pings_all_arrive
    assert flowless(arrived(), b_counters=[]).flowless_pings_all_arrive


def test_hosts_outside_the_inventory_are_told_apart_by_id():
    assert not forward(a_on="", b_on="", a_host_id="one", b_host_id="other").is_same_host
    assert forward(a_on="", b_on="", a_host_id="one", b_host_id="one").is_same_host
