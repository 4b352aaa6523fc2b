# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test flow totals, and inferring the kind of traffic from frame sizes."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe import flows, frame_sizes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import Direction

from tests.support.traces.measurements import HTTP, arrived, back, forward, replied, sent


def tcp(*sizes, **options):
    return forward(*(sent(10, size, protocol=TCP) for size in sizes), sent(10, 500, protocol=UDP), **options)


def gets_errors(*evidence, **options):
    return frame_sizes.gets_icmp_errors(forward(*evidence, **options), back(*evidence, **options))


def test_sums_allow_for_the_packet_that_created_a_flow():
    some = [sent(4, 100, packets=9).flow, sent(0, 700, packets=0).flow, sent(2, 42, arp=True).flow]
    assert (flows.count_packets(some), flows.count_packets_at_least_one_per_flow(some), flows.count_lifetime_packets(some)) == (6, 7, 10)
    assert (flows.count_bytes(some), flows.mean_frame_sizes(some), flows.largest_frame_size(some)) == (484, {100, 42}, 700)
    assert flows.active_ip_flows([*some, sent(active=False).flow]) == some[:2]


def test_one_wildcard_flow_among_others_is_noticed():
    assert flows.any_wildcard_source([sent().flow, sent(sources=[]).flow])
    assert not flows.any_wildcard_source([sent(destinations=[]).flow])


def test_a_flow_carries_a_service_unless_it_matches_another():
    def carries(direction=Direction.FORWARD, service=HTTP, **fields):
        return flows.can_carry_service(sent(**{"protocol": TCP} | fields).flow, service, direction)

    assert [carries(), carries(protocol=None), carries(to_port=80, from_port=9), carries(protocol=1, arp=True)] == [True] * 4
    assert [carries(protocol=UDP), carries(to_port=22, from_port=80), carries(Direction.RETURN, to_port=80, from_port=9)] == [False] * 3
    assert carries(service=ANY, to_port=22)


def test_a_flow_narrows_a_service_by_what_it_matches():
    assert flows.narrow_service(HTTP, sent(protocol=None).flow, Direction.RETURN) == HTTP
    assert flows.narrow_service(ANY, sent(protocol=UDP, from_port=53, to_port=9).flow, Direction.RETURN) == Service(UDP, 53)


def test_a_connection_attempt_is_one_tcp_connection_with_only_syns():
    def is_attempt(size, **fields):
        return frame_sizes.is_connection_attempt(sent(1, size, **{"protocol": TCP, "from_port": 40000} | fields).flow)

    assert [is_attempt(74), is_attempt(0, packets=0)] == [True, True]
    assert [is_attempt(66, packets=1), is_attempt(74, protocol=UDP), is_attempt(74, from_port=None)] == [False] * 3


def test_tcp_is_told_apart_by_its_sizes():
    cases = [tcp(), tcp(74), tcp(66, 74), tcp(74, 200), tcp(54, 60), tcp(54, 66)]
    assert list(map(frame_sizes.sends_only_syn_sized, cases)) == [False, True, False, False, False, False]
    assert list(map(frame_sizes.may_send_only_syns, cases)) == [False, True, True, False, False, False]
    assert list(map(frame_sizes.has_established_connection, cases)) == [False, False, True, True, True, True]
    assert list(map(frame_sizes.sends_only_resets, cases)) == [False, False, False, False, True, False]


def test_probe_replies_are_recognised_only_when_probes_were_sent():
    only_replies = frame_sizes.sends_only_probe_replies
    assert only_replies(forward(sent(5, 66), sent(5, 54, protocol=TCP), probed=True))
    assert not only_replies(forward(sent(5, 66)))
    assert not only_replies(forward(probed=True))
    assert not only_replies(forward(sent(5, 66), sent(5, 66, protocol=TCP), probed=True))


def test_icmp_is_seen_whichever_service_is_traced():
    assert frame_sizes.icmp_sizes(forward(sent(5, 102), sent(5, 74, protocol=TCP), service=HTTP)) == {102}
    assert frame_sizes.icmp_sizes(forward(arrived(10, 98, protocol=None), a_filtered=True, a_received=10)) == {98}


def test_an_icmp_error_quotes_eight_bytes_or_as_much_as_fits():
    assert [size for size in (69, 70, 71, 127, 128, 129) if gets_errors(sent(5, 100, protocol=UDP), replied(5, size))] == [70, 128]
    assert [size for size in (590, 591, 1028) if gets_errors(sent(5, 1000, protocol=UDP), replied(5, size))] == [590]
    assert not gets_errors(sent(protocol=UDP))
    assert not gets_errors(replied(5, 70))
    assert not gets_errors(sent(5, 100, protocol=UDP), replied(5, 128), replied(5, 98))


def test_errors_about_several_sizes_have_a_mean_between_them():
    mixed = (sent(5, 100, protocol=UDP), sent(5, 300, protocol=UDP))
    assert [size for size in (127, 128, 200, 328, 329) if gets_errors(*mixed, replied(5, size))] == [128, 200, 328]
    assert [size for size in (200, 227, 228) if gets_errors(*mixed, sent(5, 200), sent(5, 90), replied(5, size))] == [228]
    assert not gets_errors(sent(5, 70), replied(5, 70))


def test_the_receivers_flows_stand_in_for_unread_requests_unless_they_may_be_pings():
    found = [gets_errors(arrived(5, 100, protocol=protocol), replied(5, 128), a_flows=None) for protocol in (UDP, ICMP, None)]
    assert found == [True, False, False]
    assert not gets_errors(arrived(5, 100, protocol=UDP), replied(5, 128))


def test_errors_beside_real_replies_are_not_all_that_comes_back():
    evidence = [sent(5, 100, protocol=UDP), replied(5, 128)]
    assert frame_sizes.gets_only_icmp_errors(forward(*evidence), back(*evidence))
    assert not frame_sizes.gets_only_icmp_errors(forward(*evidence), back(*evidence, replied(protocol=UDP)))


def test_all_kinds_of_probe_replies_may_occur_together():
    assert frame_sizes.sends_only_probe_replies(forward(sent(5, 66), sent(5, 54, protocol=TCP), sent(5, 60, protocol=TCP), probed=True))
    assert gets_errors(sent(5, 100, protocol=UDP), replied(5, 70), replied(5, 128))
