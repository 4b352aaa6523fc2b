# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test locating a loss from the flows and counters of both directions."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.by_counters import (
    localize_by_counters,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.observation import Direction

from tests.support.traces.flows import (
    ANY_ADDRESS,
    DROPPING,
    arrived_flow,
    arrived_reply_flow,
    reply_flows,
    request_flows,
    sent_flow,
    sent_reply_flow,
)
from tests.support.traces.layout import FOREIGN_IP, FOREIGN_MAC, HTTP, IP_C1, IP_C3
from tests.support.traces.measurements import FLOWLESS_PINGS, LARGE_PINGS_FAIL, a_to_b, b_to_a, both_ways
from tests.support.traces.results import hop_marks, loss_reason, sentences

# Frame sizes in bytes, from which the kind of TCP packet is inferred.
SYN_SIZE, SYN_SIZE_WITHOUT_TIMESTAMPS, RESET_SIZE, DATA_SIZE = 74, 66, 54, 200
PROBE_REPLY_SIZE = 66


def locate(*flows, service=ANY, **options):
    """Locate a loss by flows and counters. The arguments are those of a_to_b()."""
    return localize_by_counters(*both_ways(*flows, **options), service)


def reason_for(*flows, **options):
    """Return the name of the loss that flows and counters show, or None."""
    return loss_reason(locate(*flows, **options))


def caveats_for(*flows, **options):
    """Return the keys of the warnings that come with a delivery."""
    return sentences(locate(*flows, **options).caveats)


def round_trip(*, sent, arrived, replied, returned, **fields):
    """Build the four flows of a round trip from their packet counts. They carry pings unless a protocol is given."""
    return [
        sent_flow(sent, **fields),
        arrived_flow(arrived, **fields),
        sent_reply_flow(replied, **fields),
        arrived_reply_flow(returned, **fields),
    ]


def http_requests(size=DATA_SIZE):
    return request_flows(10, size=size, protocol=TCP, from_port=40000, to_port=80)


def http_flows(request_size=DATA_SIZE, reply_size=DATA_SIZE):
    """Build the four flows of a connection to port 80 that loses nothing."""
    return [*http_requests(request_size), *reply_flows(10, size=reply_size, protocol=TCP, from_port=80, to_port=40000)]


def connection_attempts(count, first_port=41000, **fields):
    """Build flows on a's host that have each carried one SYN to port 80."""
    ports = range(first_port, first_port + count)
    return [sent_flow(1, size=SYN_SIZE, **{"protocol": TCP, "from_port": port, "to_port": 80} | fields) for port in ports]


WORKING_PINGS = [*request_flows(10), *reply_flows(10)]


@pytest.mark.parametrize(
    ("options", "answer"),
    [
        pytest.param({}, "own_traffic", id="quiet taps"),
        pytest.param({"a_tap_to_vm": 99}, "busy_tap", id="the sender's tap is too busy to confirm the replies"),
        pytest.param({"b_tap_to_vm": 99}, "own_traffic", id="the replies show that a busy receiver got the requests"),
        pytest.param({"probed": True}, "with_probes", id="with probes"),
    ],
)
def test_the_answer_says_how_far_the_evidence_reaches(options, answer):
    assert locate(*WORKING_PINGS, **options).evidence == answer


def test_the_answer_says_so_if_all_packets_have_the_size_of_probe_replies():
    assert locate(*request_flows(10, size=PROBE_REPLY_SIZE), *reply_flows(10, size=PROBE_REPLY_SIZE), probed=True).evidence == "only_probes"


def test_a_wrong_mac_on_requests_is_blamed_only_if_they_get_no_reply():
    assert reason_for(*request_flows(to_mac=FOREIGN_MAC)) == "WRONG_DESTINATION_MAC"
    assert reason_for(*request_flows(to_mac=FOREIGN_MAC), *reply_flows()) is None


def test_a_wrong_mac_on_replies_is_blamed_unless_the_sender_uses_it():
    assert reason_for(*request_flows(), *reply_flows(to_mac=FOREIGN_MAC)) == "WRONG_DESTINATION_MAC"
    assert reason_for(*request_flows(from_mac=FOREIGN_MAC), *reply_flows(to_mac=FOREIGN_MAC)) is None


# ---- taps


@pytest.mark.parametrize(
    ("counters", "reason", "direction"),
    [
        ({"b_tap_to_vm": 0}, "RECEIVER_TAP_DROPS", Direction.FORWARD),
        ({"a_tap_to_vm": 0}, "RECEIVER_TAP_DROPS", Direction.RETURN),
        ({"a_tap_from_vm": 20, "a_tap_dropped_in": 10}, "SENDER_TAP_DROPS", Direction.FORWARD),
        ({"b_tap_from_vm": 20, "b_tap_dropped_in": 10}, "SENDER_TAP_DROPS", Direction.RETURN),
    ],
)
def test_each_tap_can_lose_packets_in_each_direction(counters, reason, direction):
    """The reason is relative to the direction: on the return path, b is the sender and a the receiver."""
    lost = locate(*WORKING_PINGS, **counters)
    assert loss_reason(lost) == reason
    assert lost.trace.measured.direction is direction
    assert lost.observations[0].host == "c1"  # the hops always begin at a
    assert hop_marks(lost).endswith("-")


@pytest.mark.parametrize(
    "counters",
    [
        {"a_tap_to_vm": 99, "a_tap_dropped_out": 10},
        {"b_tap_to_vm": 99, "b_tap_dropped_out": 10},
        {"a_tap_from_vm": 99, "a_tap_dropped_in": 10},
        {"b_tap_from_vm": 99, "b_tap_dropped_in": 10},
    ],
)
def test_a_few_drops_on_any_busy_tap_are_a_caveat(counters):
    assert caveats_for(*WORKING_PINGS, **counters) == ["may be dropping them"]


def test_replies_that_arrive_much_smaller_than_they_left_are_a_caveat():
    shrinking_replies = [
        sent_reply_flow(10, size=600, protocol=TCP, from_port=80),
        arrived_reply_flow(10, size=60, protocol=TCP, from_port=80),
    ]
    assert caveats_for(*http_requests(), *shrinking_replies) == ["sends larger packets than"]


def test_replies_clear_a_busy_tap_that_drops_some_packets():
    busy_tap = {"b_tap_to_vm": 99, "b_tap_dropped_out": 10}
    assert reason_for(*request_flows(), **busy_tap) == "RECEIVER_TAP_DROPS"
    assert reason_for(*request_flows(), sent_reply_flow(), **busy_tap) == "ALL_LOST_IN_TUNNEL"  # on the return path
    # Under security groups, replies to pings have a flow only where they arrive.
    assert reason_for(*request_flows(), arrived_reply_flow(), b_security_groups=True, b_tap_from_vm=10, **busy_tap) is None


@pytest.mark.parametrize(
    ("flows", "options"),
    [
        pytest.param(request_flows(10, protocol=None), {}, id="counted on both hosts"),
        pytest.param([arrived_flow(10)], {"a_flows": None, "a_tap_from_vm": 10}, id="counted only on the receiver's host"),
        pytest.param([sent_flow(10), arrived_flow(10, **ANY_ADDRESS)], {}, id="counted only on the sender's host"),
    ],
)
def test_a_receiver_that_sends_five_packets_has_not_answered_ten_requests_without_a_flow(flows, options):
    assert reason_for(*flows, b_security_groups=True, b_tap_from_vm=5, **options) == "VM_DOES_NOT_REPLY"


def test_icmp_errors_in_place_of_replies_are_a_rejection_unless_the_tap_drops_the_requests():
    udp_and_errors = [
        *request_flows(10, size=100, protocol=UDP),
        *reply_flows(10, size=128),
    ]  # an error is 28 bytes larger than what it quotes
    assert reason_for(*udp_and_errors) == "REJECTED_BY_ICMP"
    assert reason_for(*udp_and_errors, b_tap_to_vm=0) == "RECEIVER_TAP_DROPS"


# ---- new connections


def test_two_dropped_attempts_on_a_working_port_are_a_loss_of_new_connections():
    lost = locate(*http_flows(), *connection_attempts(2, **DROPPING))
    assert loss_reason(lost) == "SENDER_AGENT_DROPS"
    assert lost.only_new_connections
    assert lost.trace.measured.service == HTTP
    assert hop_marks(lost) == "++-"


@pytest.mark.parametrize(
    "attempts",
    [
        pytest.param(connection_attempts(1, **DROPPING), id="only one is dropped"),
        pytest.param(connection_attempts(2), id="they are forwarded"),
        pytest.param(connection_attempts(2, to_port=22, **DROPPING), id="they are to another port"),
        pytest.param(connection_attempts(2, mean_bytes=DATA_SIZE, **DROPPING), id="they are no SYNs"),
    ],
)
def test_other_flows_beside_a_working_connection_are_no_loss_of_new_connections(attempts):
    assert reason_for(*http_flows(), *attempts) is None


def new_connections_are_ignored(*other_flows, unanswered, answered, **options):
    """Return whether b is blamed when SYNs arrive beside a working connection, and only some have a flow for their reply."""
    attempts = [*connection_attempts(unanswered, first_port=41000), *connection_attempts(answered, first_port=42000)]
    arrivals = arrived_flow(unanswered + answered, size=SYN_SIZE, protocol=TCP, to_port=80)
    syn_acks = [sent_reply_flow(0, active=False, protocol=TCP, from_port=80, to_port=port) for port in range(42000, 42000 + answered)]
    return reason_for(*http_flows(), *attempts, *syn_acks, *other_flows, arrivals, **options) == "NEW_CONNECTIONS_IGNORED"


@pytest.mark.parametrize(("unanswered", "answered", "expected"), [(3, 0, True), (2, 0, False), (3, 2, True), (3, 3, False)])
def test_new_connections_are_ignored_if_at_least_three_and_most_attempts_lack_a_return_flow(unanswered, answered, expected):
    assert new_connections_are_ignored(unanswered=unanswered, answered=answered) == expected


def test_missing_return_flows_prove_nothing_if_the_replies_may_be_elsewhere():
    flow_for_any_port = sent_reply_flow(0, active=False)
    assert not new_connections_are_ignored(flow_for_any_port, unanswered=3, answered=0)
    assert not new_connections_are_ignored(unanswered=3, answered=0, b_external=True)
    assert not new_connections_are_ignored(unanswered=3, answered=0, b_flows=None)


def test_resets_are_a_refusal_only_in_reply_to_syns_or_probes():
    assert reason_for(*http_flows(SYN_SIZE_WITHOUT_TIMESTAMPS, RESET_SIZE)) == "REFUSED_BY_RESET"
    assert reason_for(*http_flows(DATA_SIZE, RESET_SIZE), probed=True) == "REFUSED_BY_RESET"
    assert reason_for(*http_flows(DATA_SIZE, RESET_SIZE)) is None  # plain ACKs have the same size
    assert reason_for(*http_flows(SYN_SIZE, DATA_SIZE)) is None


def test_a_handshake_is_unfinished_if_both_directions_have_only_syns():
    assert reason_for(*http_flows(SYN_SIZE, SYN_SIZE)) == "HANDSHAKE_UNFINISHED"
    assert reason_for(*http_flows(DATA_SIZE, SYN_SIZE)) is None


# A flow to a's tap that all VMs on c2 share. It proves nothing about b's replies while the other VMs there are busy.
SHARED_REPLY_FLOW = arrived_reply_flow(99, size=SYN_SIZE, protocol=None, **ANY_ADDRESS)


def test_an_unfinished_handshake_is_unlocated_unless_every_hop_saw_the_syn_acks():
    *other_flows, _arrived_replies = syns_only = http_flows(SYN_SIZE, SYN_SIZE)
    assert reason_for(*syns_only, a_links=None) == "UNLOCATED"
    assert reason_for(*other_flows, SHARED_REPLY_FLOW, b_other_vms_sent=99) == "UNLOCATED"


@pytest.mark.parametrize(("flows", "has_unchecked_hop"), [(http_flows(), False), (WORKING_PINGS, True)], ids=["TCP data", "pings"])
def test_only_an_established_connection_proves_that_its_replies_are_in_a_shared_flow(flows, has_unchecked_hop):
    *other_flows, _arrived_replies = flows
    result = locate(*other_flows, SHARED_REPLY_FLOW, b_other_vms_sent=99)
    assert ("?" in hop_marks(result)) == has_unchecked_hop


# ---- one service among several


def test_working_pings_do_not_hide_a_service_that_loses_three_packets():
    lost = locate(*WORKING_PINGS, sent_flow(3, protocol=TCP, to_port=80, **DROPPING))
    assert loss_reason(lost) == "SENDER_AGENT_DROPS"
    assert lost.only_service == HTTP
    assert reason_for(*WORKING_PINGS, sent_flow(2, protocol=TCP, to_port=80, **DROPPING)) is None


def test_a_working_connection_does_not_hide_pings_whose_replies_are_lost():
    assert locate(*request_flows(), sent_reply_flow(), *http_flows()).only_service == PING


def test_a_partial_loss_is_not_reported_as_the_failure_of_one_service():
    lost = locate(*request_flows(10), *reply_flows(5), *http_flows())
    assert loss_reason(lost) == "VM_REPLIES_TO_SOME"
    assert lost.only_service is None


def test_replies_from_another_port_do_not_answer_the_only_service():
    lost = locate(*http_requests(), *reply_flows(protocol=TCP, from_port=22))
    assert loss_reason(lost) == "VM_DOES_NOT_REPLY"
    assert lost.only_service == HTTP


def test_a_failing_service_is_not_singled_out_if_there_is_no_other():
    assert locate(*http_flows(SYN_SIZE, RESET_SIZE)).only_service is None


def test_no_reply_is_due_to_icmp_errors():
    connection = http_flows(reply_size=100)
    errors_about_its_replies, unanswered_pings = request_flows(5, size=128), request_flows(5, size=98)
    assert reason_for(*connection, *errors_about_its_replies) is None
    assert reason_for(*connection, *unanswered_pings) == "VM_DOES_NOT_REPLY"


@pytest.mark.parametrize("options", [{}, {"b_tap_from_vm": 99}, {"b_external": True}], ids=["quiet VM", "busy VM", "outside"])
def test_unanswered_syslog_beside_working_pings_is_only_a_caveat(options):
    assert caveats_for(*WORKING_PINGS, *request_flows(protocol=UDP, to_port=514), **options) == ["gets no answer, which"]


def test_syslog_that_does_not_arrive_is_a_loss():
    assert reason_for(*WORKING_PINGS, sent_flow(protocol=UDP, to_port=514)) == "ALL_LOST_IN_TUNNEL"


def test_an_unlocated_loss_of_one_service_is_only_a_caveat():
    assert caveats_for(*WORKING_PINGS, sent_flow(3, protocol=TCP, to_port=80), a_datapath=None) == ["could not be followed"]


def test_reply_flows_that_match_any_port_do_not_prove_that_the_traced_port_answers():
    from_any_port = reply_flows(protocol=TCP)
    assert caveats_for(*http_requests(), *from_any_port, service=HTTP) == ["The flows match any"]
    assert caveats_for(*http_requests(), *from_any_port, service=Service(TCP)) == []
    assert caveats_for(*http_flows(), service=HTTP) == []
    assert caveats_for(*http_requests(RESET_SIZE), *from_any_port, service=HTTP, probed=True) == []  # probes use only that port


# ---- a lossy tunnel

HALF_LOST_IN_TUNNEL = round_trip(sent=100, arrived=50, replied=50, returned=50, protocol=UDP)


@pytest.mark.parametrize(("sent", "arrived", "is_lossy"), [(100, 80, True), (100, 81, False), (10, 5, True), (10, 6, False)])
def test_a_tunnel_is_lossy_if_a_fifth_of_the_packets_and_at_least_five_are_missing(sent, arrived, is_lossy):
    flows = round_trip(sent=sent, arrived=arrived, replied=arrived, returned=arrived, protocol=UDP)
    assert (reason_for(*flows) == "SOME_LOST_IN_TUNNEL") == is_lossy


def test_a_host_that_counts_half_as_much_in_both_directions_has_only_sampled_for_less_time():
    assert reason_for(*round_trip(sent=100, arrived=50, replied=50, returned=100, protocol=UDP)) != "SOME_LOST_IN_TUNNEL"


def test_fewer_packets_with_as_many_bytes_were_merged_and_not_lost():
    assert reason_for(sent_flow(100, size=100, protocol=UDP), arrived_flow(50, size=200, protocol=UDP), *reply_flows(protocol=UDP)) is None


@pytest.mark.parametrize(("arrived", "expected"), [(100, None), (50, "SOME_LOST_IN_TUNNEL")])
def test_packets_through_another_gateway_are_not_lost_in_this_tunnel(arrived, expected):
    through_c2 = round_trip(sent=100, arrived=arrived, replied=50, returned=50, protocol=UDP)
    through_c3 = sent_flow(100, protocol=UDP, tunnel_to=[IP_C3])
    assert reason_for(*through_c2, through_c3, b_external=True) == expected


def test_the_loss_is_given_for_the_worse_direction_and_rounded_to_tens():
    """18 of 50 replies are lost, which is 36 %."""
    lost = locate(*round_trip(sent=100, arrived=100, replied=50, returned=32, protocol=UDP))
    assert lost.loss == Loss(LossReason.SOME_LOST_IN_TUNNEL, percent=40, sample=50)
    assert not lost.trace.measured.is_forward
    [missed] = [hop for hop in lost.observations if not hop.seen]
    assert (missed.direction, missed.host) == (Direction.RETURN, "c1")


def test_a_partial_loss_is_never_rounded_up_to_100_percent():
    assert locate(*round_trip(sent=100, arrived=1, replied=1, returned=1, protocol=UDP)).loss.percent == 90


def test_the_worse_direction_is_chosen_by_packets_per_second():
    """Host c1 counts twice as long as c2, so all requests arrive, and the replies are what is lost."""
    lost = locate(*round_trip(sent=100, arrived=50, replied=50, returned=60, protocol=UDP), a_interval_s=10)
    assert not lost.trace.measured.is_forward


def test_failing_large_underlay_pings_explain_a_lossy_tunnel():
    assert reason_for(*HALF_LOST_IN_TUNNEL, a_underlay_pings=LARGE_PINGS_FAIL) == "PATH_MTU_EXCEEDED"


@pytest.mark.parametrize(
    ("sent_size", "arrived_size", "is_large"),
    [
        # The missing packets must have 1000 bytes on average,
        (600, 200, True),
        (600, 201, False),
        # and those that arrive must be less than half as large as those that are sent.
        (700, 349, True),
        (700, 350, False),
    ],
)
def test_lost_packets_are_large_if_far_more_bytes_than_packets_are_missing(sent_size, arrived_size, is_large):
    lost = locate(
        sent_flow(100, size=sent_size, protocol=UDP), arrived_flow(50, size=arrived_size, protocol=UDP), *reply_flows(protocol=UDP)
    )
    assert lost.loss.is_large == is_large


def test_counts_are_not_compared_if_a_receiving_flow_is_newer_than_the_first_sample():
    """A flow is newer if its lifetime total equals its count between the samples. It may have missed earlier packets."""
    sent_requests, arrived_requests, sent_replies, arrived_replies = HALF_LOST_IN_TUNNEL
    old_and_new = [arrived_flow(25, protocol=UDP), arrived_flow(25, protocol=UDP, lifetime_packets=25)]
    assert reason_for(sent_requests, *old_and_new, sent_replies, arrived_replies) is None
    assert reason_for(sent_requests, arrived_requests, sent_replies, arrived_reply_flow(50, protocol=UDP, lifetime_packets=50)) is None


def test_counts_are_not_compared_if_a_flow_of_the_replies_counted_nothing():
    assert reason_for(*round_trip(sent=100, arrived=50, replied=0, returned=50, protocol=UDP), b_tap_from_vm=5) is None
    assert reason_for(*round_trip(sent=100, arrived=50, replied=50, returned=0, protocol=UDP)) is None


def test_counts_are_not_compared_if_the_replies_take_another_tunnel():
    result = localize_by_counters([a_to_b(*HALF_LOST_IN_TUNNEL)], [b_to_a(*HALF_LOST_IN_TUNNEL, b_runs_on="c3")], ANY)
    assert loss_reason(result) != "SOME_LOST_IN_TUNNEL"


# ---- pings


@pytest.mark.parametrize(
    ("sent", "returned", "expected"), [(20, 17, "SOME_PINGS_LOST"), (20, 18, None), (100, 95, "SOME_PINGS_LOST"), (100, 96, None)]
)
def test_pings_are_lost_if_five_percent_and_at_least_three_replies_are_missing(sent, returned, expected):
    assert reason_for(*round_trip(sent=sent, arrived=sent, replied=sent, returned=returned)) == expected


def test_lost_pings_are_reported_with_the_counts_and_size_at_the_sender():
    lost = locate(*round_trip(sent=100, arrived=99, replied=98, returned=90, size=1400))
    assert lost.loss == Loss(LossReason.SOME_PINGS_LOST, is_large=True, sample=100, answered=90)


def test_replies_are_counted_against_requests_only_for_pings_of_which_some_return():
    assert reason_for(*round_trip(sent=100, arrived=100, replied=100, returned=90, protocol=UDP)) is None
    assert reason_for(*round_trip(sent=100, arrived=100, replied=100, returned=0)) is None


def test_the_receiver_is_blamed_unless_the_path_loses_as_many_pings_again():
    """The receiver ignores ten pings. The path loses ten in the first case, and nine in the second."""
    assert reason_for(*round_trip(sent=100, arrived=100, replied=90, returned=80)) == "SOME_PINGS_LOST"
    lost = locate(*round_trip(sent=101, arrived=100, replied=90, returned=82))
    assert lost.loss == Loss(LossReason.VM_REPLIES_TO_SOME, sample=100, answered=90)


def test_pings_that_an_external_host_does_not_answer_are_lost_outside():
    assert reason_for(*request_flows(100), *reply_flows(90), b_external=True) == "LOST_OUTSIDE"


def test_a_busy_tap_is_blamed_for_unanswered_pings_if_it_counts_too_few_packets():
    """Flows give the tap 60 packets, and it counts 55: as many are missing as pings are unanswered."""
    other_traffic = arrived_flow(50, sources=[FOREIGN_IP])
    assert reason_for(*request_flows(10), *reply_flows(5), other_traffic, b_tap_to_vm=55) == "RECEIVER_TAP_DROPS"


def test_pings_and_replies_are_compared_only_on_a_host_that_both_pass():
    flows = [*request_flows(100), *reply_flows(90)]
    replies_from_c3 = b_to_a(*flows, b_runs_on="c3")
    assert loss_reason(localize_by_counters([a_to_b(*flows)], [replies_from_c3], ANY)) == "SOME_PINGS_LOST"  # by the counts on c1
    replies_to_c3 = b_to_a(*round_trip(sent=100, arrived=100, replied=100, returned=90), a_runs_on="c3", a_tunnel_addresses=[IP_C1])
    assert loss_reason(localize_by_counters([a_to_b(*flows)], [replies_to_c3], ANY)) is None  # c2 counts a reply to each


@pytest.mark.parametrize("probed", [False, True])
def test_icmp_that_comes_back_although_none_was_sent_may_be_a_rejection(probed):
    assert caveats_for(*http_flows(), *reply_flows(5, size=98), probed=probed) == ["ICMP packets also come"]


def test_icmp_replies_are_not_suspicious_if_the_senders_flows_are_unknown():
    assert caveats_for(arrived_flow(), *reply_flows(), a_flows=None, a_tap_from_vm=5) == []


def test_flowless_pings_that_get_only_tcp_back_are_a_caveat():
    assert caveats_for(arrived_flow(10), *reply_flows(protocol=TCP), **FLOWLESS_PINGS) == ["hides whether it answers"]
    assert caveats_for(arrived_flow(10), *reply_flows(), **FLOWLESS_PINGS) == []
    assert caveats_for(*reply_flows(protocol=TCP), **FLOWLESS_PINGS, b_flows=None) == []  # they are not known to arrive


@pytest.mark.parametrize(("from_b", "probed", "expected"), [(14, True, []), (15, True, ["reply to probes, so"]), (15, False, [])])
def test_a_probed_sender_seems_deaf_if_it_gets_five_more_icmp_packets_than_it_sends(from_b, probed, expected):
    assert caveats_for(*request_flows(10), *reply_flows(from_b), probed=probed) == expected


def flowless_pings_seem_to_fail(*, ping_count, dns_count=10, replied=0, returned=0, security_groups=True):
    """Return whether a warning is given about pings that only a's tap counts, beside DNS queries that work."""
    flows = round_trip(
        sent=dns_count, arrived=dns_count, replied=dns_count, returned=dns_count + returned, protocol=UDP, from_port=53, to_port=53
    )
    caveats = caveats_for(
        *flows, a_security_groups=security_groups, a_tap_from_vm=dns_count + ping_count, b_tap_from_vm=dns_count + replied
    )
    return caveats == ["also seems to send"]


@pytest.mark.parametrize(("ping_count", "dns_count", "expected"), [(4, 10, False), (5, 10, True), (9, 50, False), (10, 50, True)])
def test_unanswered_flowless_pings_are_noticed_from_five_and_a_fifth_of_the_other_traffic(ping_count, dns_count, expected):
    assert flowless_pings_seem_to_fail(ping_count=ping_count, dns_count=dns_count) == expected


def test_without_security_groups_packets_outside_the_flows_are_not_taken_for_pings():
    assert not flowless_pings_seem_to_fail(ping_count=5, security_groups=False)


@pytest.mark.parametrize(("replied", "returned", "expected"), [(8, 8, False), (7, 8, True), (8, 7, True)])
def test_ten_flowless_pings_need_eight_replies_that_are_sent_and_arrive(replied, returned, expected):
    assert flowless_pings_seem_to_fail(ping_count=10, replied=replied, returned=returned) == expected


def test_flowless_pings_are_weighed_against_the_senders_flows_and_not_the_receivers():
    """The tap of a counts five packets beyond its flows: half of the 10 that a sends, but only a tenth of the 50 that b sends."""
    dns = round_trip(sent=10, arrived=10, replied=50, returned=50, protocol=UDP, from_port=53, to_port=53)
    assert locate(*dns, a_security_groups=True, a_tap_from_vm=15).caveats == (
        "a also seems to send pings, which leave no flow, and fewer replies come back; -e midonet_capture=true follows them.",
    )
