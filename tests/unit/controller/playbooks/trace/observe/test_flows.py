# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test flow totals, and inferring the kind of traffic from frame sizes."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe import flows, frame_sizes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import Direction

from tests.support.traces.flows import arrived_flow, sent_flow, sent_reply_flow
from tests.support.traces.layout import HTTP
from tests.support.traces.measurements import FLOWLESS_PINGS, a_to_b, b_to_a


def gets_errors(*evidence, **options):
    """Return whether the ICMP frames that come back have the size of errors about a's packets."""
    return frame_sizes.gets_icmp_errors(a_to_b(*evidence, **options), b_to_a(*evidence, **options))


OLD_FLOW = sent_flow(4, size=100, lifetime_packets=9).flow
NEW_FLOW = sent_flow(0, size=700, lifetime_packets=0).flow  # the packet that creates a flow is not counted in it
ARP_FLOW = sent_flow(2, size=42, arp=True).flow
THREE_FLOWS = [OLD_FLOW, NEW_FLOW, ARP_FLOW]


def test_packet_counts_may_allow_for_the_packet_that_created_each_flow():
    assert flows.count_packets(THREE_FLOWS) == 4 + 0 + 2
    assert flows.count_packets_at_least_one_per_flow(THREE_FLOWS) == 4 + 1 + 2
    assert flows.count_lifetime_packets(THREE_FLOWS) == 9 + 1  # without ARP


def test_a_flow_that_counted_nothing_adds_only_to_the_largest_size():
    assert flows.count_bytes(THREE_FLOWS) == 4 * 100 + 2 * 42
    assert flows.mean_frame_sizes(THREE_FLOWS) == {100, 42}
    assert flows.largest_frame_size(THREE_FLOWS) == 700


def test_arp_and_idle_flows_are_no_active_ip_flows():
    assert flows.active_ip_flows([*THREE_FLOWS, sent_flow(active=False).flow]) == [OLD_FLOW, NEW_FLOW]


def test_one_wildcard_flow_among_others_is_noticed():
    assert flows.any_wildcard_source([sent_flow().flow, sent_flow(sources=[]).flow])
    assert not flows.any_wildcard_source([sent_flow(destinations=[]).flow])


@pytest.mark.parametrize(
    ("fields", "direction", "expected"),
    [
        ({"protocol": TCP}, Direction.FORWARD, True),
        ({"protocol": None}, Direction.FORWARD, True),
        ({"protocol": TCP, "from_port": 9, "to_port": 80}, Direction.FORWARD, True),
        ({"protocol": 1, "arp": True}, Direction.FORWARD, True),  # every service needs ARP
        ({"protocol": UDP}, Direction.FORWARD, False),
        ({"protocol": TCP, "from_port": 80, "to_port": 22}, Direction.FORWARD, False),
        ({"protocol": TCP, "from_port": 9, "to_port": 80}, Direction.RETURN, False),  # replies come from port 80
    ],
)
def test_a_flow_can_carry_http_unless_it_matches_another_protocol_or_port(fields, direction, expected):
    assert flows.can_carry_service(sent_flow(**fields).flow, HTTP, direction) == expected


def test_every_flow_can_carry_an_unspecified_service():
    assert flows.can_carry_service(sent_flow(protocol=TCP, to_port=22).flow, ANY, Direction.FORWARD)


def test_a_flow_narrows_a_service_by_what_it_matches():
    assert flows.narrow_service(HTTP, sent_flow(protocol=None).flow, Direction.RETURN) == HTTP
    assert flows.narrow_service(ANY, sent_flow(protocol=UDP, from_port=53, to_port=9).flow, Direction.RETURN) == Service(UDP, 53)


@pytest.mark.parametrize(
    ("size", "fields", "expected"),
    [
        pytest.param(74, {}, True, id="the size of a SYN"),
        pytest.param(0, {"lifetime_packets": 0}, True, id="only the packet that created the flow"),
        pytest.param(66, {"lifetime_packets": 1}, False, id="the size of an ACK"),
        pytest.param(74, {"protocol": UDP}, False, id="UDP"),
        pytest.param(74, {"from_port": None}, False, id="any source port"),
    ],
)
def test_a_connection_attempt_is_one_tcp_connection_with_only_syns(size, fields, expected):
    flow = sent_flow(1, size=size, **{"protocol": TCP, "from_port": 40000} | fields).flow
    assert frame_sizes.is_connection_attempt(flow) == expected


@pytest.mark.parametrize(
    ("sizes", "expected"),
    [
        pytest.param([], set(), id="no TCP"),
        pytest.param([74], {"sends_only_syn_sized", "may_send_only_syns"}, id="SYNs"),
        pytest.param([66, 74], {"may_send_only_syns", "has_established_connection"}, id="66 bytes are an ACK or a short SYN"),
        pytest.param([74, 200], {"has_established_connection"}, id="SYNs and data"),
        pytest.param([54, 60], {"has_established_connection", "sends_only_resets"}, id="resets with and without padding"),
        pytest.param([54, 66], {"has_established_connection"}, id="resets and ACKs"),
    ],
)
def test_the_kind_of_tcp_traffic_is_inferred_from_its_frame_sizes(sizes, expected):
    measured = a_to_b(*(sent_flow(10, size=size, protocol=TCP) for size in sizes), sent_flow(10, size=500, protocol=UDP))
    predicates = ("sends_only_syn_sized", "may_send_only_syns", "has_established_connection", "sends_only_resets")
    assert {name for name in predicates if getattr(frame_sizes, name)(measured)} == expected


# What a VM sends in reply to probes.
ECHO_REPLIES, RESETS, PADDED_RESETS = sent_flow(5, size=66), sent_flow(5, size=54, protocol=TCP), sent_flow(5, size=60, protocol=TCP)


def test_all_kinds_of_probe_replies_may_occur_together():
    assert frame_sizes.sends_only_probe_replies(a_to_b(ECHO_REPLIES, RESETS, probed=True))
    assert frame_sizes.sends_only_probe_replies(a_to_b(ECHO_REPLIES, RESETS, PADDED_RESETS, probed=True))


def test_probe_replies_need_probes_and_the_right_protocol_for_their_size():
    assert not frame_sizes.sends_only_probe_replies(a_to_b(ECHO_REPLIES, probed=False))
    assert not frame_sizes.sends_only_probe_replies(a_to_b(probed=True))
    assert not frame_sizes.sends_only_probe_replies(a_to_b(ECHO_REPLIES, sent_flow(5, size=66, protocol=TCP), probed=True))


def test_icmp_is_seen_whichever_service_is_traced():
    assert frame_sizes.icmp_sizes(a_to_b(sent_flow(5, size=102), sent_flow(5, size=74, protocol=TCP), service=HTTP)) == {102}


def test_flowless_pings_have_the_size_that_the_receivers_flow_shows():
    assert frame_sizes.icmp_sizes(a_to_b(arrived_flow(10, size=98, protocol=None), **FLOWLESS_PINGS)) == {98}


UDP_OF_100_BYTES, UDP_OF_300_BYTES = sent_flow(5, size=100, protocol=UDP), sent_flow(5, size=300, protocol=UDP)


@pytest.mark.parametrize(("size", "expected"), [(69, False), (70, True), (71, False), (127, False), (128, True), (129, False)])
def test_an_icmp_error_has_the_minimum_of_70_bytes_or_28_more_than_the_packet(size, expected):
    assert gets_errors(UDP_OF_100_BYTES, sent_reply_flow(5, size=size)) == expected


@pytest.mark.parametrize(("size", "expected"), [(590, True), (591, False), (1028, False)])
def test_an_icmp_error_about_a_large_packet_is_cut_to_590_bytes(size, expected):
    assert gets_errors(sent_flow(5, size=1000, protocol=UDP), sent_reply_flow(5, size=size)) == expected


def test_there_are_no_errors_without_both_requests_and_icmp_in_return():
    assert not gets_errors(sent_flow(protocol=UDP))
    assert not gets_errors(sent_reply_flow(5, size=70))


def test_all_returning_icmp_must_have_the_size_of_an_error():
    assert gets_errors(UDP_OF_100_BYTES, sent_reply_flow(5, size=70), sent_reply_flow(5, size=128))
    assert not gets_errors(UDP_OF_100_BYTES, sent_reply_flow(5, size=128), sent_reply_flow(5, size=98))


@pytest.mark.parametrize(("size", "expected"), [(127, False), (128, True), (200, True), (328, True), (329, False)])
def test_errors_about_packets_of_several_sizes_may_have_any_mean_between_them(size, expected):
    assert gets_errors(UDP_OF_100_BYTES, UDP_OF_300_BYTES, sent_reply_flow(5, size=size)) == expected


@pytest.mark.parametrize(("size", "expected"), [(200, False), (227, False), (228, True)])
def test_errors_beside_pings_must_be_28_bytes_larger_than_the_largest_ping(size, expected):
    assert (
        gets_errors(UDP_OF_100_BYTES, UDP_OF_300_BYTES, sent_flow(5, size=200), sent_flow(5, size=90), sent_reply_flow(5, size=size))
        == expected
    )


def test_replies_to_pings_of_70_bytes_are_not_taken_for_minimal_errors():
    assert not gets_errors(sent_flow(5, size=70), sent_reply_flow(5, size=70))


@pytest.mark.parametrize(("protocol", "expected"), [(UDP, True), (ICMP, False), (None, False)])
def test_the_receivers_flows_stand_in_for_unread_requests_unless_they_may_be_pings(protocol, expected):
    assert gets_errors(arrived_flow(5, size=100, protocol=protocol), sent_reply_flow(5, size=128), a_flows=None) == expected


def test_the_receivers_flows_do_not_stand_in_if_the_senders_were_read():
    assert not gets_errors(arrived_flow(5, size=100, protocol=UDP), sent_reply_flow(5, size=128))


def test_errors_beside_real_replies_are_not_all_that_comes_back():
    rejected = [UDP_OF_100_BYTES, sent_reply_flow(5, size=128)]
    assert frame_sizes.gets_only_icmp_errors(a_to_b(*rejected), b_to_a(*rejected))
    assert not frame_sizes.gets_only_icmp_errors(a_to_b(*rejected), b_to_a(*rejected, sent_reply_flow(protocol=UDP)))
