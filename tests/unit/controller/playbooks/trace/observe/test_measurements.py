# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which flows belong to a trace, and what they prove."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.capture import UNKNOWN_MAC
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import Direction
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Traffic
from msgspec.structs import replace

from tests.support.traces.flows import ANY_ADDRESS, DROPPING, arrived_flow, sent_flow, sent_reply_flow
from tests.support.traces.layout import FLOATING_IP, FOREIGN_IP, FOREIGN_MAC, HTTP, IP_A, IP_B, IP_C1, IP_C2, IP_C3, MAC_B, OTHER_TAP
from tests.support.traces.measurements import FLOWLESS_PINGS, a_to_b, b_to_a
from tests.support.traces.packets import pings


def flowless(*evidence, **options):
    """Build measurements in which a has security groups, and its tap has counted ten packets: pings that may leave no flow."""
    return a_to_b(*evidence, **FLOWLESS_PINGS | options)


# ---- the endpoints


def test_the_context_knows_the_gateways_of_a_router():
    """The router "edge" has its uplink on c3, and "net" is a bridge."""
    context = a_to_b().context
    assert context.gateway_addresses == {IP_C3}
    assert context.gateways_of("edge") == ("c3",)
    assert context.gateways_of("net") == ()


def test_a_tunnel_address_is_named_after_its_host_if_it_has_one():
    assert a_to_b().context.host_with_address(IP_C2) == "c2"
    assert a_to_b().context.host_with_address(FOREIGN_IP) == FOREIGN_IP


def test_hosts_outside_the_inventory_are_told_apart_by_id():
    assert not a_to_b(a_runs_on="", b_runs_on="", a_host_id="one", b_host_id="other").is_same_host
    assert a_to_b(a_runs_on="", b_runs_on="", a_host_id="one", b_host_id="one").is_same_host


def test_traffic_is_routed_between_networks_and_if_an_endpoint_was_asked_for_by_its_floating_ip():
    assert a_to_b(b_floating=[FLOATING_IP]).is_bridged
    assert not a_to_b(b_network="other").is_bridged
    assert not a_to_b(a_floating=[FLOATING_IP], a_asked_as=FLOATING_IP).is_bridged
    assert not a_to_b(b_floating=[FLOATING_IP], b_asked_as=FLOATING_IP).is_bridged


def test_endpoints_are_on_link_if_they_share_a_bridge_and_a_subnet():
    assert a_to_b().is_on_link
    assert not a_to_b(b_network="other").is_on_link
    assert not a_to_b(a_addresses=[]).is_on_link
    assert not a_to_b(b_addresses=[]).is_on_link
    assert not a_to_b(a_addresses=["10.0.9.1"]).is_on_link
    assert not a_to_b(b_addresses=[FOREIGN_IP]).is_on_link


@pytest.mark.parametrize("direction", [a_to_b, b_to_a])
def test_the_outside_has_every_address_that_is_not_the_clouds_and_not_special(direction):
    measured = direction(b_external=True, b_addresses=[], a_floating=[FLOATING_IP])
    outside = measured.receiver if measured.is_forward else measured.sender
    assert measured.may_be_addresses_of([FOREIGN_IP], outside)
    assert not measured.may_be_addresses_of([FOREIGN_IP, IP_B], outside)  # NAT translates it into the cloud
    # 10.0.9.5 is in another subnet of the cloud.
    for address in (FLOATING_IP, "10.0.9.5", "224.0.0.18", "255.255.255.255", "0.0.0.0", "169.254.169.254"):
        assert not measured.may_be_addresses_of([address], outside), address


# ---- the sender's host


def test_sent_packets_are_those_that_flows_of_the_service_forward_from_the_senders_tap_to_the_receiver():
    traced = [sent_flow(1), sent_flow(2, **ANY_ADDRESS)]
    others = [
        sent_flow(4, **DROPPING),
        sent_flow(in_port=OTHER_TAP),
        sent_flow(sources=[FOREIGN_IP]),
        sent_flow(destinations=[FOREIGN_IP]),
        sent_flow(protocol=UDP),
    ]
    assert a_to_b(*traced, *others, service=PING).sent_packets == 1 + 2


def test_a_vm_whose_addresses_are_unknown_may_send_from_any():
    assert a_to_b(sent_flow(10, sources=["10.0.0.7"]), a_addresses=[]).sent_packets == 10


def test_flows_do_not_count_if_a_capture_proves_the_sender_silent():
    assert a_to_b(sent_flow(), proven_silent=True).entering_flows == []


@pytest.mark.parametrize(("sizes", "expected"), [([1200], True), ([1199], False), ([1400, 98], False), ([], False)])
def test_a_vm_sends_only_large_packets_if_every_flow_has_1200_bytes(sizes, expected):
    flows = [sent_flow(5, size=size) for size in sizes]
    assert a_to_b(*flows).sends_only_large == expected


def test_arp_counts_only_while_its_flow_is_active():
    assert a_to_b(sent_flow(arp=True)).sends_arp_for_receiver
    assert not a_to_b(sent_flow(arp=True, active=False)).sends_arp_for_receiver
    assert not a_to_b(sent_flow()).sends_arp_for_receiver


def test_a_source_address_that_is_not_the_vms_is_foreign_but_an_uplink_may_carry_any():
    assert a_to_b(sent_flow(sources=[FOREIGN_IP])).foreign_source_ip == FOREIGN_IP
    assert a_to_b(sent_flow(sources=[FOREIGN_IP]), a_external=True).foreign_source_ip == ""


@pytest.mark.parametrize(
    "flow",
    [
        pytest.param(sent_flow(sources=[]), id="any source"),
        pytest.param(sent_flow(sources=[FOREIGN_IP, IP_A]), id="translated to the VM's own"),
        pytest.param(sent_flow(sources=[FOREIGN_IP], destinations=[IP_C3]), id="to another destination"),
        pytest.param(sent_flow(sources=[FOREIGN_IP], active=False), id="idle"),
        pytest.param(sent_flow(sources=[FOREIGN_IP], in_port=OTHER_TAP), id="from another tap"),
    ],
)
def test_other_flows_show_no_foreign_source(flow):
    assert a_to_b(flow).foreign_source_ip == ""


TO_WRONG_MAC = sent_flow(to_mac=FOREIGN_MAC)


def test_a_destination_mac_is_wrong_only_if_no_frame_may_have_the_right_one():
    assert a_to_b(TO_WRONG_MAC).wrong_destination_mac == FOREIGN_MAC
    assert a_to_b().wrong_destination_mac == ""
    assert a_to_b(TO_WRONG_MAC, sent_flow(to_mac=None)).wrong_destination_mac == ""
    assert a_to_b(TO_WRONG_MAC, sent_flow(to_mac=MAC_B)).wrong_destination_mac == ""


def test_no_destination_mac_is_wrong_if_the_receivers_is_unknown_or_behind_a_router():
    assert a_to_b(TO_WRONG_MAC, b_mac=None).wrong_destination_mac == ""
    assert a_to_b(TO_WRONG_MAC, b_network="other").wrong_destination_mac == ""


def test_the_captured_mac_of_lost_packets_overrules_the_flows():
    assert a_to_b(TO_WRONG_MAC, lost_packets=pings(1, to_mac=MAC_B)).wrong_destination_mac == ""
    assert a_to_b(TO_WRONG_MAC, lost_packets=pings(1, to_mac=UNKNOWN_MAC)).wrong_destination_mac == FOREIGN_MAC


def test_mm_trace_applies_only_to_the_forward_path():
    measured = a_to_b(mm_trace_drop="dropped")
    assert measured.mm_trace_results.drop_reason == "dropped"
    assert replace(measured, direction=Direction.RETURN).mm_trace_results.drop_reason == ""


# ---- the traffic that is simulated

SERVING_HTTPS = sent_flow(50, protocol=TCP, from_port=443, to_port=50000)


def test_the_busiest_flow_that_forwards_requests_is_simulated():
    """The two busier flows do not count: one carries replies from port 443, and the other drops."""
    http, ssh = sent_flow(5, protocol=TCP, from_port=40000, to_port=80), sent_flow(2, protocol=TCP, from_port=40000, to_port=22)
    assert a_to_b(ssh, http, SERVING_HTTPS, sent_flow(99, **DROPPING)).expected.traffic == Traffic(HTTP, target_address=IP_B)


def test_a_flow_to_a_higher_port_is_simulated_if_that_port_is_traced():
    assert a_to_b(SERVING_HTTPS, service=Service(None, 50000)).expected.traffic.service == Service(TCP, 50000)


def test_a_flow_between_equal_ports_is_taken_for_requests():
    assert a_to_b(sent_flow(protocol=UDP, from_port=123, to_port=123)).expected.traffic.service == Service(UDP, 123)


def test_without_a_forwarding_flow_a_drop_flow_or_the_traced_service_is_simulated():
    assert a_to_b(sent_flow(**DROPPING)).expected.traffic.service == PING
    assert a_to_b(service=HTTP).expected.traffic == Traffic(HTTP)


def test_on_the_return_path_the_source_port_names_the_service():
    assert b_to_a(sent_reply_flow(protocol=TCP, from_port=80)).expected.traffic == Traffic(HTTP)


def test_the_outside_is_simulated_with_the_address_that_was_seen():
    assert a_to_b(sent_flow(), a_external=True).expected.traffic == Traffic(PING, outside=IP_A)
    assert a_to_b(sent_flow(), b_external=True).expected.traffic == Traffic(PING, outside=IP_B)
    assert a_to_b(lost_packets=pings(1, source=FOREIGN_IP), a_external=True).expected.traffic.outside == FOREIGN_IP


def test_the_floating_ip_is_simulated_if_the_sender_was_seen_to_use_it():
    assert a_to_b(sent_flow(destinations=[IP_B, FLOATING_IP]), b_floating=[FLOATING_IP]).expected.traffic.target_address == FLOATING_IP
    assert a_to_b(sent_flow(), lost_packets=pings(1, destination=FLOATING_IP)).expected.traffic.target_address == FLOATING_IP


# ---- pings that the agent forwards itself, without a flow


@pytest.mark.parametrize(
    ("options", "expected"),
    [({}, False), ({"a_security_groups": True}, True), ({"b_security_groups": True}, True), ({"b_network": "other"}, True)],
)
def test_pings_may_leave_no_flow_behind_security_groups_or_a_router(options, expected):
    assert a_to_b(**options).may_leave_no_flow == expected


def test_tcp_always_leaves_a_flow():
    assert flowless(service=PING).may_leave_no_flow
    assert not flowless(service=HTTP).may_leave_no_flow


def test_only_a_forwarding_icmp_flow_shows_that_pings_get_flows_even_if_it_is_idle():
    assert not flowless(sent_flow(active=False)).may_leave_no_flow
    assert flowless(sent_flow(arp=True)).may_leave_no_flow
    assert flowless(sent_flow(**DROPPING)).may_leave_no_flow
    assert flowless(sent_flow(protocol=TCP)).may_leave_no_flow


def test_flowless_pings_are_possible_unless_the_taps_counter_rules_them_out():
    assert flowless(a_tap_from_vm=1).may_be_flowless_pings
    assert flowless(a_counters=[]).may_be_flowless_pings
    assert flowless(arrived_flow(), a_tap_from_vm=0).may_be_flowless_pings
    assert not flowless(a_tap_from_vm=0).may_be_flowless_pings


@pytest.mark.parametrize(("pending_requests", "from_vm", "expected"), [(4, 1, True), (5, 2, False), (10, 6, True), (10, 5, False)])
def test_flowless_replies_to_five_or_more_requests_must_answer_more_than_half(pending_requests, from_vm, expected):
    assert flowless(a_tap_from_vm=from_vm, pending_requests=pending_requests).may_be_flowless_pings == expected


@pytest.mark.parametrize(
    "measured",
    [
        pytest.param(flowless(proven_silent=True), id="a capture is empty"),
        pytest.param(flowless(a_flows=None), id="the flows are unknown"),
        pytest.param(flowless(sent_flow(1, protocol=TCP)), id="there is an active flow"),
        pytest.param(flowless(sent_flow(1, sources=[FOREIGN_IP])), id="the VM uses a foreign address"),
        pytest.param(flowless(a_security_groups=False), id="no security groups"),
    ],
)
def test_flowless_pings_are_not_assumed_if_there_is_another_explanation(measured):
    assert not measured.may_be_flowless_pings


def test_a_missing_flow_proves_nothing_if_pings_may_have_none_or_the_flows_were_not_read():
    assert flowless().sender_flows_prove_nothing
    assert a_to_b(a_flows=None).sender_flows_prove_nothing
    assert not a_to_b(a_flows=None, proven_silent=True).sender_flows_prove_nothing
    assert not a_to_b().sender_flows_prove_nothing


@pytest.mark.parametrize(("count", "expected"), [(3, False), (4, True)])
def test_some_flowless_pings_arrive_if_the_receivers_host_counts_more_than_three(count, expected):
    assert flowless(arrived_flow(count)).some_flowless_pings_arrive == expected


def test_arrivals_that_may_be_from_other_vms_or_services_are_not_taken_for_flowless_pings():
    assert not flowless(arrived_flow(**ANY_ADDRESS), a_other_vms_sent=50).some_flowless_pings_arrive
    assert not flowless(arrived_flow(), sent_flow(1, protocol=TCP), service=PING).some_flowless_pings_arrive


def test_all_flowless_pings_arrive_if_their_count_is_within_two_of_the_senders_tap():
    accepted_counts = [count for count in range(6, 15) if flowless(arrived_flow(count), a_tap_from_vm=10).flowless_pings_all_arrive]
    assert accepted_counts == [8, 9, 10, 11, 12]


def test_all_flowless_replies_arrive_if_their_count_is_within_one_of_the_requests():
    accepted_counts = [count for count in range(16, 24) if flowless(arrived_flow(count), pending_requests=20).flowless_pings_all_arrive]
    assert accepted_counts == [19, 20, 21]


def test_only_the_senders_tap_needs_counters_to_show_that_all_flowless_pings_arrive():
    assert not flowless(arrived_flow(), a_counters=[]).flowless_pings_all_arrive
    assert flowless(arrived_flow(), b_counters=[]).flowless_pings_all_arrive


def test_flowless_pings_that_all_arrive_count_as_sent_icmp():
    measured = flowless(arrived_flow(10, protocol=None))
    assert measured.sent_packets == 10
    assert measured.protocols == {ICMP}


def test_without_a_flow_the_protocol_is_that_of_the_traced_service():
    assert a_to_b(service=HTTP).protocols == {TCP}


# ---- the receiver's host


@pytest.mark.parametrize("wildcard", [{"sources": []}, {"destinations": []}])
def test_a_tunnel_flow_that_matches_an_address_counts_from_any_host(wildcard):
    assert a_to_b(arrived_flow(10, tunnel_from=IP_C3, **wildcard)).arrived_packets == 10


def test_external_traffic_counts_only_from_the_gateway_of_its_uplink():
    assert a_to_b(arrived_flow(1, tunnel_from=IP_C1), arrived_flow(10, tunnel_from=IP_C3), a_external=True).arrived_packets == 1


def test_packets_arrive_by_tunnel_between_hosts_and_directly_within_one():
    assert a_to_b(arrived_flow(10, tunnel_from=None)).arrived_packets == 0
    assert a_to_b(sent_flow(1), arrived_flow(10), b_runs_on="c1").arrived_packets == 1


def test_a_shared_flow_counts_if_it_is_from_the_senders_host_and_not_known_to_lead_to_another_tap():
    to_tap, dropping = arrived_flow(1, **ANY_ADDRESS), arrived_flow(2, **ANY_ADDRESS, **DROPPING)
    from_c3, to_other_tap = arrived_flow(4, **ANY_ADDRESS, tunnel_from=IP_C3), arrived_flow(8, **ANY_ADDRESS, out_ports=[OTHER_TAP])
    assert a_to_b(to_tap, dropping, from_c3, to_other_tap).arrived_packets == 1 + 2
    assert a_to_b(to_other_tap, b_datapath=None).arrived_packets == 8


def test_arrivals_in_a_flow_for_the_senders_address_are_the_senders():
    assert a_to_b(arrived_flow(), a_other_vms_sent=99).arrivals_are_from_sender


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"a_other_vms_sent": 4}, True),
        ({"a_other_vms_sent": 5}, False),
        ({"a_counters": []}, False),
        ({"a_datapath": None}, False),
        ({"a_external": True}, False),
    ],
)
def test_arrivals_in_a_shared_flow_are_the_senders_if_other_vms_provably_sent_less_than_half(options, expected):
    assert a_to_b(arrived_flow(10, **ANY_ADDRESS), **options).arrivals_are_from_sender == expected


@pytest.mark.parametrize(("on_tap", "expected"), [(0, False), (1, True), (2 * 10 + 3, True), (2 * 10 + 4, False)])
def test_the_tap_confirms_delivery_if_the_traced_packets_are_about_half_of_its_count_or_more(on_tap, expected):
    """The tap must count something, and at most twice the ten traced packets plus three."""
    assert a_to_b(arrived_flow(10), b_tap_to_vm=on_tap).tap_confirms_delivery == expected


def test_a_tap_without_counters_confirms_nothing():
    assert not a_to_b(arrived_flow(), b_counters=[]).tap_confirms_delivery
