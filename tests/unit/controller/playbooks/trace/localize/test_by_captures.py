# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test locating a loss by following single packets through the captures."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, SCTP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize import combine
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.by_captures import (
    captures_are_reliable,
    localize_by_captures,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.capture_losses import (
    PacketSample,
    describe_icmp_error,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.capture_replies import (
    check_tap_queue_drops,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.localization import (
    Inconclusive,
    Lost,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.capture import UNKNOWN_MAC
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.probes import PROBE_ID
from msgspec.structs import replace

from tests.support.traces.flows import ANY_ADDRESS, DROPPING, arrived_flow, request_flows, sent_flow
from tests.support.traces.layout import FOREIGN_IP, FOREIGN_MAC, HTTP, IP_B, IP_C3, MAC_A, MAC_B, OTHER_TAP, TAP_B
from tests.support.traces.measurements import FLOWLESS_PINGS, LARGE_PINGS_FAIL, a_to_b, both_ways, opposite_direction, route
from tests.support.traces.packets import (
    ACK,
    BEFORE_WINDOW,
    RECEIVER_TAP,
    RST,
    SENDER_TAP,
    SYN,
    TUNNEL_ENTRY,
    TUNNEL_EXIT,
    Captured,
    answered,
    arp_reply,
    arp_request,
    data_segments,
    datagrams,
    from_b,
    icmp_errors_about,
    packet,
    pings,
    replies_to,
    segment,
    syns,
)
from tests.support.traces.results import hop_marks, loss_reason, sentences

WIRES = ("a_wire", "b_wire")  # the captures at both ends of the tunnel
ONLY_ON_SENDERS_HOST = {"no_capture_at": ["b_wire", "b_tap"]}
ONLY_ON_SENDERS_TAP = {"no_capture_at": [*WIRES, "b_tap"]}
GATEWAY_IP = "10.0.0.254"


def locate(*evidence, **options):
    """Locate a loss by the captures. The arguments are those of a_to_b()."""
    return localize_by_captures(*both_ways(*evidence, **options))


def reason_for(*evidence, **options):
    """Return the name of the loss that the captures show, or None."""
    return loss_reason(locate(*evidence, **options))


def pings_last_seen_at(point, *evidence, **options):
    """Return the name of the loss when five unanswered pings are captured up to this point and no further."""
    return reason_for(Captured(pings(5), up_to=point), *evidence, **options)


def sample(failed, passed):
    return PacketSample(a_to_b(), failed, passed)


# ---- which packets fail


def test_the_failure_share_is_that_of_the_worst_service():
    """Two of eight pings fail. The datagrams are another service, and do not count."""
    assert sample(failed=pings(2), passed=pings(6) + datagrams(9)).failure_share() == 2 / 8


def test_established_connections_do_not_dilute_the_failure_share_of_syns():
    assert sample(failed=syns(2) + pings(2), passed=data_segments(9) + pings(2)).failure_share() == 1


def test_one_failure_in_each_service_is_ignored():
    assert sample(failed=pings(1) + syns(1), passed=[]).failure_share() == 0


def test_the_failing_service_is_the_one_with_most_failures():
    assert sample(failed=pings(1) + syns(2), passed=[]).measured_for_failed.service == HTTP


@pytest.mark.parametrize(
    ("smallest_failed", "largest_passed", "description"),
    [(501, 500, "bytes and more are"), (500, 84, "This affects"), (900, 900, "This affects")],
)
def test_size_is_blamed_if_all_failed_packets_exceed_500_bytes_and_all_that_passed(smallest_failed, largest_passed, description):
    """The key "sizes" says that only large packets fail, and "share" only says how many do."""
    packets = sample(failed=pings(1, size=smallest_failed) + pings(1, size=1400), passed=pings(1, size=largest_passed) + pings(1))
    assert sentences(packets.describe_affected()) == [description]


@pytest.mark.parametrize(
    ("failed", "passed", "description"),
    [
        pytest.param(syns(2), data_segments(2), ["Only new connections are"], id="all SYNs fail and all data passes"),
        pytest.param(syns(2), syns(1) + data_segments(1), ["This affects"], id="a SYN passes"),
        pytest.param(syns(2) + data_segments(1), data_segments(2), ["This affects"], id="data fails too"),
        pytest.param(syns(2), pings(2), [], id="the whole service fails"),
    ],
)
def test_a_failure_of_only_new_connections_is_described_as_such(failed, passed, description):
    assert sentences(sample(failed, passed).describe_affected()) == description


@pytest.mark.parametrize(("delivered", "expected"), [(98, "SOME_LOST_IN_TUNNEL"), (99, None)])
def test_two_lost_packets_are_a_fault_from_two_percent(delivered, expected):
    assert reason_for(Captured(pings(2), up_to=TUNNEL_ENTRY), answered(pings(delivered, first=3))) == expected


@pytest.mark.parametrize(("delivered", "caveats"), [(19, ["trace again with more"]), (20, [])])
def test_one_lost_packet_is_a_caveat_from_five_percent(delivered, caveats):
    assert sentences(locate(Captured(pings(1), up_to=TUNNEL_ENTRY), answered(pings(delivered, first=2))).caveats) == caveats


def test_the_caveat_about_one_lost_reply_names_the_vm_that_replied():
    ping_whose_reply_is_lost = [Captured(pings(1)), Captured(replies_to(pings(1)), up_to=TUNNEL_ENTRY)]
    result = locate(*ping_whose_reply_is_lost, answered(pings(4, first=2)))
    assert result.caveats == ("1 of 5 packets from b did not arrive; trace again with more traffic.",)


# ---- where they are lost


@pytest.mark.parametrize(
    ("point", "expected"),
    [
        (SENDER_TAP, "LOST_IN_SENDER_HOST"),
        (TUNNEL_ENTRY, "ALL_LOST_IN_TUNNEL"),
        (TUNNEL_EXIT, "LOST_IN_RECEIVER_HOST"),
        (RECEIVER_TAP, "VM_DOES_NOT_REPLY"),
    ],
)
def test_packets_are_lost_after_the_last_point_that_captured_them(point, expected):
    assert pings_last_seen_at(point) == expected


@pytest.mark.parametrize(("point", "hops"), [(SENDER_TAP, "+++-"), (TUNNEL_ENTRY, "++++-"), (TUNNEL_EXIT, "+++++++-")])
def test_the_hops_end_at_the_first_capture_that_missed_the_packets(point, hops):
    """Each tap adds two hops before its capture: its interface, and its datapath port."""
    assert hop_marks(locate(Captured(pings(5), up_to=point))) == hops


def test_a_loss_is_unlocated_if_both_ends_of_the_tunnel_lack_a_capture():
    """The hops are the three of a's tap, both ends of the tunnel, b's interface, and the capture on b's tap."""
    lost = locate(Captured(pings(5), up_to=SENDER_TAP), no_capture_at=WIRES, b_datapath=None)
    assert loss_reason(lost) == "UNLOCATED"
    assert hop_marks(lost) == "+++??+-"
    assert [hop.host for hop in lost.observations[2:5]] == ["c1", "c1", "c2"]


def test_each_capture_point_counts_the_packets_that_it_saw():
    """The points are a's tap, the tunnel's entry and its exit, which only the three answered pings reach."""
    _interface, _datapath_port, *capture_points = locate(Captured(pings(2), up_to=TUNNEL_ENTRY), answered(pings(3, first=3))).observations
    assert [point.packets for point in capture_points] == [5, 5, 3]


def test_a_total_loss_counts_only_the_packets_of_its_service():
    _interface, _datapath_port, *capture_points = locate(Captured(syns(2), up_to=TUNNEL_ENTRY), answered(pings(3, first=3))).observations
    assert [point.packets for point in capture_points] == [2, 2, 0]


def test_each_capture_point_is_named_after_the_other_end():
    hops = locate(answered(pings(2))).forward.observations
    assert [hop.component for hop in hops if hop.packets] == [
        "for b into the datapath",
        "into the tunnel to c2",
        "tunnel packets from c1",
        "to b",
    ]


def test_vms_on_one_host_have_three_hops_for_each_tap_and_none_for_a_tunnel():
    assert hop_marks(locate(answered(pings(2)), b_runs_on="c1").forward) == "+++" + "+++"


def test_a_flow_that_forwards_the_packets_places_their_loss_after_the_datapath():
    assert pings_last_seen_at(SENDER_TAP, sent_flow()) == "NOT_ON_WIRE"
    # Pings that the agent forwards itself have no flow on the sender's host to prove that.
    assert pings_last_seen_at(SENDER_TAP, arrived_flow(), **FLOWLESS_PINGS) == "LOST_IN_SENDER_HOST"


@pytest.mark.parametrize(("output_to_tap", "expected"), [(8, "RECEIVER_TAP_DROPS"), (7, "LOST_IN_RECEIVER_HOST")])
def test_the_receivers_tap_is_blamed_if_flows_give_it_four_fifths_of_the_packets(output_to_tap, expected):
    assert pings_last_seen_at(TUNNEL_EXIT, sent_flow(10), arrived_flow(output_to_tap)) == expected


def test_the_receivers_tap_is_not_blamed_unless_flows_prove_that_it_got_the_packets():
    assert pings_last_seen_at(TUNNEL_EXIT, sent_flow(), arrived_flow(**ANY_ADDRESS)) == "LOST_IN_RECEIVER_HOST"  # may count other VMs
    assert pings_last_seen_at(TUNNEL_EXIT, arrived_flow(), a_flows=None) == "LOST_IN_RECEIVER_HOST"  # no count to compare with
    assert pings_last_seen_at(TUNNEL_EXIT, sent_flow(1, size=1400), arrived_flow(1)) == "LOST_IN_RECEIVER_HOST"  # other packets arrive
    assert pings_last_seen_at(TUNNEL_EXIT, sent_flow()) == "LOST_IN_RECEIVER_HOST"


def test_within_one_host_the_tap_is_blamed_if_a_flow_outputs_to_it_and_all_packets_are_lost():
    tap_to_tap = sent_flow(out_ports=[TAP_B], tunnel_to=[])
    assert pings_last_seen_at(SENDER_TAP, tap_to_tap, b_runs_on="c1") == "RECEIVER_TAP_DROPS"
    assert pings_last_seen_at(SENDER_TAP, b_runs_on="c1") == "LOST_IN_SENDER_HOST"
    assert pings_last_seen_at(SENDER_TAP, tap_to_tap, answered(pings(5, first=6)), b_runs_on="c1") == "LOST_IN_SENDER_HOST"


@pytest.mark.parametrize(
    ("point", "expected"),
    [(SENDER_TAP, "SENDER_AGENT_DROPS"), (TUNNEL_ENTRY, "ALL_LOST_IN_TUNNEL"), (TUNNEL_EXIT, "LOST_IN_RECEIVER_HOST")],
)
def test_a_drop_flow_on_the_senders_host_explains_only_a_loss_on_that_host(point, expected):
    assert pings_last_seen_at(point, sent_flow(**DROPPING)) == expected


@pytest.mark.parametrize(
    ("point", "expected"), [(SENDER_TAP, "NOT_ON_WIRE"), (TUNNEL_ENTRY, "ALL_LOST_IN_TUNNEL"), (TUNNEL_EXIT, "RECEIVER_AGENT_DROPS")]
)
def test_a_drop_flow_on_the_receivers_host_explains_only_a_loss_on_that_host(point, expected):
    assert pings_last_seen_at(point, sent_flow(), arrived_flow(**DROPPING)) == expected


def test_misdirected_flows_and_a_tap_without_carrier_explain_a_loss_on_their_host():
    assert pings_last_seen_at(SENDER_TAP, sent_flow(tunnel_to=[IP_C3])) == "TUNNELLED_TO_WRONG_HOST"
    assert pings_last_seen_at(TUNNEL_EXIT, sent_flow(), arrived_flow(out_ports=[OTHER_TAP])) == "OUTPUT_TO_WRONG_PORT"
    assert pings_last_seen_at(SENDER_TAP, a_carrier=False) == "TAP_DOWN"


def test_routed_packets_that_are_tunnelled_to_a_gateway_are_inconclusive():
    """c3 is the gateway. The packets may leave the cloud there and come back."""
    assert isinstance(locate(Captured(pings(5), up_to=SENDER_TAP), sent_flow(tunnel_to=[IP_C3]), b_network="other"), Inconclusive)


def test_flows_explain_a_loss_in_the_tunnel_only_if_one_of_its_ends_lacks_a_capture():
    assert pings_last_seen_at(SENDER_TAP, sent_flow(), no_capture_at=["a_wire"]) == "ALL_LOST_IN_TUNNEL"
    assert pings_last_seen_at(SENDER_TAP, sent_flow(1, size=1400), arrived_flow(1), no_capture_at=WIRES) == "PATH_MTU_EXCEEDED"
    assert pings_last_seen_at(TUNNEL_ENTRY, sent_flow(), b_agent_alive=False, no_capture_at=["b_wire"]) == "RECEIVER_AGENT_DOWN"
    # Here the captures show that the packets never get as far as the receiver's host.
    assert pings_last_seen_at(TUNNEL_ENTRY, sent_flow(), b_agent_alive=False) == "ALL_LOST_IN_TUNNEL"
    assert pings_last_seen_at(SENDER_TAP, sent_flow(), no_capture_at=["b_wire"]) == "NOT_ON_WIRE"


def test_a_loss_is_unlocated_without_the_senders_flows_and_without_captures_of_the_tunnel():
    assert pings_last_seen_at(SENDER_TAP, a_flows=None, a_tap_from_vm=5, no_capture_at=WIRES) == "UNLOCATED"


def test_flows_stand_in_for_missing_captures_on_the_receivers_host():
    lost = locate(Captured(pings(5), up_to=TUNNEL_ENTRY), sent_flow(), **ONLY_ON_SENDERS_HOST)
    assert loss_reason(lost) == "ALL_LOST_IN_TUNNEL"
    assert hop_marks(lost) == "++++-"
    assert [hop.host for hop in lost.observations] == ["c1", "c1", "c1", "c1", "c2"]


def test_incomplete_captures_give_no_result_unless_flows_show_a_loss_in_the_tunnel():
    assert locate(Captured(pings(5), up_to=TUNNEL_ENTRY), *request_flows(), **ONLY_ON_SENDERS_HOST) is None
    assert locate(Captured(pings(5), up_to=TUNNEL_ENTRY), sent_flow(**DROPPING), **ONLY_ON_SENDERS_HOST) is None
    assert locate(Captured(pings(5), up_to=TUNNEL_EXIT), sent_flow(), no_capture_at=["b_tap"]) is None


def test_sctp_is_followed_by_its_port():
    to_port_9 = [packet(number, SCTP, 40000, 9) for number in range(1, 6)]
    assert reason_for(Captured(to_port_9, up_to=TUNNEL_EXIT), service=Service(SCTP, 9)) == "LOST_IN_RECEIVER_HOST"
    assert reason_for(Captured(to_port_9), service=Service(SCTP, 9)) is None  # all are delivered
    assert reason_for(Captured(to_port_9), service=Service(SCTP, 10)) is not None  # nothing is sent to that port


# ---- in the tunnel


def loss_of_two_pings_in_tunnel(size, *evidence, **options):
    return locate(Captured(pings(2, size=size), up_to=TUNNEL_ENTRY), *evidence, **options).loss


def test_a_tunnel_that_loses_only_the_larger_packets_has_too_small_an_mtu():
    assert loss_of_two_pings_in_tunnel(600, answered(pings(2, first=3))) == Loss(LossReason.PATH_MTU_EXCEEDED)


@pytest.mark.parametrize(("size", "expected"), [(1000, "ALL_LOST_IN_TUNNEL"), (1001, "PATH_MTU_EXCEEDED")])
def test_failing_large_underlay_pings_explain_the_loss_of_packets_above_1000_bytes(size, expected):
    assert loss_reason(loss_of_two_pings_in_tunnel(size, a_underlay_pings=LARGE_PINGS_FAIL)) == expected


def test_a_total_loss_is_marked_as_large_only_if_every_lost_packet_is():
    assert loss_of_two_pings_in_tunnel(1001) == Loss(LossReason.ALL_LOST_IN_TUNNEL, is_large=True)
    assert loss_of_two_pings_in_tunnel(1001, Captured(pings(1, first=3), up_to=TUNNEL_ENTRY)) == Loss(LossReason.ALL_LOST_IN_TUNNEL)


def test_a_partial_loss_in_the_tunnel_has_its_percentage_and_sample_size():
    assert loss_of_two_pings_in_tunnel(84, answered(pings(6, first=3))) == Loss(LossReason.SOME_LOST_IN_TUNNEL, percent=25, sample=8)


@pytest.mark.parametrize(("point", "caveats"), [(TUNNEL_ENTRY, []), (TUNNEL_EXIT, ["This affects"])])
def test_the_lost_share_is_a_caveat_except_in_the_tunnel_whose_message_has_it_already(point, caveats):
    lost = locate(Captured(pings(2), up_to=point), answered(pings(6, first=3)))
    assert sentences(lost.trace.caveats) == caveats


def test_a_loss_is_limited_to_one_service_if_that_fails_completely_and_another_works():
    lost_syns = Captured(syns(2), up_to=TUNNEL_ENTRY)
    assert locate(lost_syns, answered(pings(2, first=3))).only_service == HTTP
    assert locate(lost_syns).only_service is None
    assert locate(lost_syns, answered(data_segments(2, first=3))).only_service is None


# ---- on the sender's host

DROPPING_RULE_ON_TAP = {"a_firewall": {"x": 1}, "link_rule": lambda *_: ("drop", True)}


def test_a_rule_on_the_senders_tap_explains_only_a_loss_right_after_that_tap():
    assert pings_last_seen_at(SENDER_TAP, **DROPPING_RULE_ON_TAP) == "SENDER_TAP_DROPS"
    assert pings_last_seen_at(TUNNEL_ENTRY, **DROPPING_RULE_ON_TAP) == "ALL_LOST_IN_TUNNEL"


def test_a_rule_on_the_senders_tap_is_only_a_caveat_while_some_packets_pass():
    lost = locate(Captured(pings(5), up_to=SENDER_TAP), answered(pings(5, first=6)), **DROPPING_RULE_ON_TAP)
    assert sentences(lost.trace.caveats) == ["may be dropping them", "This affects"]


@pytest.mark.parametrize("point", [SENDER_TAP, TUNNEL_EXIT, RECEIVER_TAP])
def test_a_wrong_destination_mac_explains_a_loss_on_either_host_and_missing_replies(point):
    assert reason_for(Captured(pings(5, to_mac=FOREIGN_MAC), up_to=point)) == "WRONG_DESTINATION_MAC"


def test_a_capture_shows_the_wrong_tunnel_destination_if_both_hosts_are_in_a_tunnel_zone():
    """A host without a tunnel address is in no zone, which is reported as a drop by the sender's agent."""
    tunnelled_to_c3 = Captured(pings(5, tunnel_to=IP_C3), up_to=TUNNEL_ENTRY)
    assert reason_for(tunnelled_to_c3) == "TUNNELLED_TO_WRONG_HOST"
    assert reason_for(tunnelled_to_c3, a_tunnel_addresses=[]) == "SENDER_AGENT_DROPS"
    assert reason_for(tunnelled_to_c3, b_tunnel_addresses=[]) == "SENDER_AGENT_DROPS"


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        ({"b_carrier": False}, "TAP_DOWN"),
        ({"a_agent_alive": False}, "SENDER_AGENT_DOWN"),
        ({"a_port_admin_up": False}, "SENDER_AGENT_DROPS"),
    ],
)
def test_a_known_fault_explains_why_the_senders_host_does_not_forward(fault, expected):
    assert pings_last_seen_at(SENDER_TAP, **fault) == expected


def test_a_forwarding_flow_clears_a_dead_agent_unless_it_may_belong_to_packets_that_pass():
    assert pings_last_seen_at(SENDER_TAP, sent_flow(), a_agent_alive=False) == "NOT_ON_WIRE"
    assert pings_last_seen_at(SENDER_TAP, sent_flow(), answered(pings(5, first=6)), a_agent_alive=False) == "SENDER_AGENT_DOWN"


def test_drops_on_the_senders_tap_take_the_place_of_the_last_hop():
    assert hop_marks(locate(Captured(pings(5), up_to=SENDER_TAP), a_tap_from_vm=5, a_tap_dropped_in=5, a_agent_alive=False)) == "+++-"


@pytest.mark.parametrize(
    ("packets", "options", "is_blamed"),
    [
        pytest.param(pings(2, size=1458), {}, False, id="1458 bytes and 42 of headers just fit"),
        pytest.param(pings(2, size=1459), {}, True, id="one byte more"),
        pytest.param(data_segments(2, data=3000), {}, False, id="offloading splits TCP"),
        pytest.param(pings(2, size=1500) + pings(1, first=3), {}, False, id="a small ping is lost too"),
        pytest.param(pings(2, size=1500), {"b_runs_on": "c1"}, False, id="no tunnel is needed"),
    ],
)
def test_the_senders_underlay_mtu_is_blamed_if_no_lost_packet_fits_it(packets, options, is_blamed):
    reason = reason_for(Captured(packets, up_to=SENDER_TAP), a_routes=[route()], a_underlay_mtu=1500, **options)
    assert (reason == "PATH_MTU_EXCEEDED") == is_blamed


@pytest.mark.parametrize("receiver_fault", [{"b_agent_alive": False}, {"b_tap_mtu": 50}])
def test_a_fault_at_the_sender_is_not_replaced_by_one_at_the_receiver(receiver_fault):
    assert pings_last_seen_at(SENDER_TAP, a_agent_alive=False, no_capture_at=WIRES, **receiver_fault) == "SENDER_AGENT_DOWN"


def test_a_gateway_lacks_flow_state_only_if_it_loses_just_the_replies_to_other_gateways():
    working = answered(data_segments(3))
    other_requests = data_segments(3, first=4)
    lost_replies = Captured(replies_to(other_requests), up_to=SENDER_TAP)
    assert reason_for(working, lost_replies, b_external=True) == "NO_FLOW_STATE"
    assert (
        reason_for(working, Captured(other_requests), lost_replies, b_external=True) == "LOST_IN_SENDER_HOST"
    )  # they left by this gateway
    assert reason_for(lost_replies, b_external=True) == "LOST_IN_SENDER_HOST"  # no connection works
    assert reason_for(working, lost_replies) == "LOST_IN_SENDER_HOST"  # b is a VM


# ---- on the receiver's host


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        ({"b_carrier": False}, "TAP_DOWN"),
        ({"b_agent_alive": False}, "RECEIVER_AGENT_DOWN"),
        ({"b_tap_dropped_out": 5, "b_agent_alive": False}, "RECEIVER_TAP_DROPS"),
        ({"a_agent_alive": False}, "LOST_IN_RECEIVER_HOST"),  # the other host's agent is irrelevant
        ({"b_tap_mtu": 83}, "TAP_MTU_EXCEEDED"),  # the pings have 84 bytes
        ({"b_tap_mtu": 84}, "LOST_IN_RECEIVER_HOST"),
        ({"b_tap_mtu": None}, "LOST_IN_RECEIVER_HOST"),
    ],
)
def test_a_known_fault_explains_a_loss_on_the_receivers_host(fault, expected):
    assert pings_last_seen_at(TUNNEL_EXIT, **fault) == expected


def test_the_taps_mtu_is_not_blamed_for_offloaded_segments_or_if_small_packets_are_lost_too():
    assert reason_for(Captured(data_segments(2, data=3000), up_to=TUNNEL_EXIT)) == "LOST_IN_RECEIVER_HOST"
    assert pings_last_seen_at(TUNNEL_EXIT, Captured(pings(1, first=6, size=1500), up_to=TUNNEL_EXIT)) == "LOST_IN_RECEIVER_HOST"


def test_drops_on_a_busy_tap_explain_a_total_loss_but_not_a_partial_one():
    busy_tap = {"b_tap_dropped_out": 5, "b_tap_to_vm": 99}
    assert pings_last_seen_at(TUNNEL_EXIT, arrived_flow(5), **busy_tap) == "RECEIVER_TAP_DROPS"
    assert pings_last_seen_at(TUNNEL_EXIT, arrived_flow(5), answered(pings(5, first=6)), **busy_tap) == "LOST_IN_RECEIVER_HOST"


def test_reassembly_is_blamed_only_if_every_lost_packet_was_fragmented():
    fragmented = Captured(pings(2, first=6, outer_fragmented=True), up_to=TUNNEL_EXIT)
    assert reason_for(fragmented) == "NOT_REASSEMBLED"
    assert pings_last_seen_at(TUNNEL_EXIT, fragmented) == "LOST_IN_RECEIVER_HOST"


@pytest.mark.parametrize(
    ("dropped", "delivered", "unanswered", "expected"),
    [
        # There must be two drops,
        (1, 0, 0, None),
        (2, 0, 0, "RECEIVER_TAP_DROPS"),
        # they must account for half of the unanswered packets,
        (4, 0, 10, None),
        (5, 0, 10, "RECEIVER_TAP_DROPS"),
        # and the tap must have delivered more than three packets too few.
        (5, 6, 0, "RECEIVER_TAP_DROPS"),
        (5, 7, 0, None),
    ],
)
def test_a_taps_queue_may_drop_packets_after_they_were_captured(dropped, delivered, unanswered, expected):
    """Ten pings were captured on b's tap. `dropped` and `delivered` are that tap's counters."""
    measured = a_to_b(Captured(pings(10)), b_tap_dropped_out=dropped, b_tap_to_vm=delivered)
    assert loss_reason(check_tap_queue_drops(measured, unanswered)) == expected


@pytest.mark.parametrize(
    ("evidence", "expected"),
    [
        pytest.param(arrived_flow(), "RECEIVER_TAP_DROPS", id="a flow counted the requests"),
        pytest.param(Captured(pings(10, time=BEFORE_WINDOW)), None, id="they were captured too early"),
        pytest.param(Captured(replies_to(pings(10))), None, id="only replies were captured"),
    ],
)
def test_a_taps_queue_is_blamed_only_if_it_was_given_requests_while_it_was_sampled(evidence, expected):
    assert loss_reason(check_tap_queue_drops(a_to_b(evidence, b_tap_dropped_out=5, b_tap_to_vm=0), unanswered=0)) == expected


def test_the_queue_of_a_tap_without_counters_is_not_blamed():
    assert loss_reason(check_tap_queue_drops(a_to_b(b_counters=[]), unanswered=5)) is None


def test_the_queue_of_the_receivers_tap_explains_unanswered_pings():
    lost = locate(Captured(pings(5)), b_tap_dropped_out=5)
    assert loss_reason(lost) == "RECEIVER_TAP_DROPS"
    assert lost.observations[-1].host == "c2"


def test_the_queue_of_the_senders_tap_may_drop_the_replies():
    """On the return path, a is the receiver."""
    assert reason_for(answered(pings(10)), a_tap_dropped_out=10) == "RECEIVER_TAP_DROPS"


# ---- several faults


def test_the_first_two_faults_are_reported_in_the_order_of_the_path():
    """Two pings are lost on the receiver's host, and two on the sender's. Two more get no reply, which would be the third fault."""
    lost = locate(Captured(pings(2), up_to=TUNNEL_EXIT), Captured(pings(2, first=3), up_to=SENDER_TAP), Captured(pings(2, first=5)))
    [second_fault] = lost.further_faults
    assert loss_reason(lost) == "LOST_IN_SENDER_HOST"
    assert loss_reason(second_fault) == "LOST_IN_RECEIVER_HOST"


def test_the_hops_of_lost_replies_follow_those_of_the_requests_only_if_these_arrive():
    request_hops, reply_hops = "++++++++", "++++-"
    lost_replies = Captured(replies_to(pings(2)), up_to=TUNNEL_ENTRY)
    assert hop_marks(locate(Captured(pings(2)), lost_replies)) == request_hops + reply_hops
    assert hop_marks(locate(lost_replies)) == reply_hops
    both_lost = locate(Captured(pings(2), up_to=TUNNEL_ENTRY), Captured(replies_to(pings(2, first=3)), up_to=TUNNEL_ENTRY))
    assert hop_marks(both_lost.further_faults[0]) == reply_hops


def test_no_reply_is_due_to_a_datagram_that_has_lost_a_fragment():
    """The lost fragments have the IP IDs of the unanswered pings. Lost whole packets with such an ID do not excuse a missing reply."""
    unanswered = Captured(pings(2))
    lost_fragments = Captured(pings(2, later_fragment=True), up_to=TUNNEL_ENTRY)
    assert len(locate(unanswered, lost_fragments).further_faults) == 0
    lost_packets_with_the_same_id = Captured(pings(2, size=85, ip_id=1, time=102), up_to=TUNNEL_ENTRY)
    assert len(locate(unanswered, lost_packets_with_the_same_id, Captured(pings(2, first=3), up_to=TUNNEL_ENTRY)).further_faults) == 1


DATA_ON_ONE_CONNECTION = [segment(number, ACK, seq=number * 1000, data=9) for number in range(1, 5)]


@pytest.mark.parametrize(
    ("lost_in_tunnel", "unanswered", "further_faults"),
    [
        pytest.param(DATA_ON_ONE_CONNECTION[:2], DATA_ON_ONE_CONNECTION[2:], 0, id="data after lost data"),
        pytest.param(data_segments(2, first=7), DATA_ON_ONE_CONNECTION[2:], 1, id="other connections lost data"),
        pytest.param([segment(1, ACK), segment(2, ACK)], DATA_ON_ONE_CONNECTION[2:], 1, id="only ACKs were lost"),
        pytest.param(DATA_ON_ONE_CONNECTION[:2], [segment(3, SYN), segment(4, SYN)], 1, id="SYNs are unanswered"),
    ],
)
def test_missing_replies_are_a_second_fault_except_on_a_stalled_connection(lost_in_tunnel, unanswered, further_faults):
    assert len(locate(Captured(lost_in_tunnel, up_to=TUNNEL_ENTRY), Captured(unanswered)).further_faults) == further_faults


# ---- the receiver refuses or ignores the requests


@pytest.mark.parametrize(
    ("icmp_type", "code", "name"),
    [
        (3, 0, "network unreachable"),
        (3, 1, "host unreachable"),
        (3, 3, "port unreachable"),
        (3, 4, "fragmentation needed, MTU 1400"),
        (3, 9, "administratively prohibited"),
        (3, 10, "administratively prohibited"),
        (3, 13, "administratively prohibited"),
        (11, 0, "time to live exceeded"),
        (3, 2, "destination unreachable"),
    ],
)
def test_the_first_icmp_error_among_the_replies_is_described(icmp_type, code, name):
    unknown, unanswered = None, False
    found = [unknown, unanswered, *replies_to(pings(1)), *icmp_errors_about(pings(1), icmp_type=icmp_type, code=code, mtu=1400)]
    assert describe_icmp_error(found) == (f'{IP_B} answers "{name}".',)


def test_an_icmp_error_on_the_senders_tap_is_added_to_a_loss():
    errors_on_senders_tap = [replace(error, from_mac=MAC_A) for error in icmp_errors_about(pings(2))]
    lost = locate(Captured(pings(2) + errors_on_senders_tap, up_to=SENDER_TAP))
    assert sentences(lost.trace.caveats) == ['answers "']


def test_a_reset_in_reply_to_a_syn_is_a_refusal():
    assert reason_for(answered(syns(2), RST)) == "REFUSED_BY_RESET"


@pytest.mark.parametrize(("reset", "expected"), [(2, None), (3, "REFUSED_BY_RESET")])
def test_resets_of_data_are_a_refusal_only_if_most_data_gets_one(reset, expected):
    """Beside the `reset` segments that get a reset, two are acknowledged."""
    assert reason_for(answered(data_segments(reset), RST), answered(data_segments(2, first=5))) == expected


def test_working_pings_do_not_outweigh_resets_of_data():
    assert reason_for(answered(data_segments(2), RST), answered(pings(9, first=3))) == "REFUSED_BY_RESET"


REJECTED_UDP = Captured(datagrams(2) + icmp_errors_about(datagrams(2)))


def test_icmp_errors_are_a_rejection_by_the_vm_or_the_outside():
    assert reason_for(REJECTED_UDP) == "REJECTED_BY_ICMP"
    assert reason_for(REJECTED_UDP, b_external=True) == "REJECTED_OUTSIDE"
    assert not locate(REJECTED_UDP).may_be_one_way


def test_a_rejection_beside_working_pings_is_limited_to_its_service():
    lost = locate(REJECTED_UDP, answered(pings(2, first=3)))
    assert loss_reason(lost) == "REJECTED_BY_ICMP"
    assert lost.only_service == Service(UDP, 5000)


def test_unanswered_udp_counts_once_anything_is_refused():
    two_datagrams_and_one_error = Captured(datagrams(2) + icmp_errors_about(datagrams(1)))
    assert reason_for(two_datagrams_and_one_error, answered(pings(2, first=3))) == "REJECTED_BY_ICMP"


def test_some_unanswered_pings_are_blamed_on_the_vm_or_the_outside():
    three_of_five_answered = [Captured(pings(2)), answered(pings(3, first=3))]
    assert locate(*three_of_five_answered).loss == Loss(LossReason.VM_REPLIES_TO_SOME, sample=5, answered=3)
    assert reason_for(*three_of_five_answered, b_external=True) == "LOST_OUTSIDE"


def test_unanswered_syns_beside_working_connections_are_blamed_on_the_vm_or_the_outside():
    only_data_answered = [Captured(syns(2)), answered(data_segments(2, first=3))]
    assert reason_for(*only_data_answered) == "NEW_CONNECTIONS_IGNORED"
    assert reason_for(*only_data_answered, b_external=True) == "LOST_OUTSIDE"


def test_pings_that_leave_by_the_uplink_without_any_reply_point_to_the_outside():
    assert pings_last_seen_at(RECEIVER_TAP, b_external=True) == "NOTHING_FROM_OUTSIDE"


@pytest.mark.parametrize(("size", "caveats"), [(84, []), (1400, ["bytes and more are"])])
def test_it_is_mentioned_if_only_large_pings_are_unanswered(size, caveats):
    lost = locate(Captured(pings(2, size=size)), answered(pings(3, first=3)))
    assert sentences(lost.trace.caveats) == caveats


@pytest.mark.parametrize(("answered_pings", "expected"), [(98, "VM_REPLIES_TO_SOME"), (99, None)])
def test_two_unanswered_pings_are_a_fault_from_two_percent(answered_pings, expected):
    assert reason_for(Captured(pings(2)), answered(pings(answered_pings, first=3))) == expected


def test_unanswered_arp_explains_why_the_receiver_sends_no_reply_at_all():
    b_asks_for_a = Captured([from_b(arp_request())] * 2, up_to=SENDER_TAP)
    assert pings_last_seen_at(RECEIVER_TAP, b_asks_for_a) == "ARP_UNANSWERED"
    assert pings_last_seen_at(RECEIVER_TAP, b_asks_for_a, answered(pings(2, first=6))) == "VM_REPLIES_TO_SOME"


def test_a_foreign_source_address_explains_why_the_receivers_replies_are_missing():
    [ping] = pings(1, first=9)
    assert pings_last_seen_at(RECEIVER_TAP, Captured([from_b(ping, source=FOREIGN_IP)], up_to=SENDER_TAP)) == "WRONG_SOURCE_IP"


def test_unanswered_traffic_may_be_one_way_only_if_all_of_it_is_udp():
    assert locate(Captured(datagrams(2))).may_be_one_way
    assert locate(Captured(datagrams(2)), b_external=True).may_be_one_way
    assert not locate(Captured(datagrams(2) + pings(2, first=3))).may_be_one_way


@pytest.mark.parametrize(("unanswered", "caveats"), [(2, []), (3, ["gets no answer, which"])])
def test_unanswered_udp_beside_working_pings_is_a_caveat_from_three_datagrams(unanswered, caveats):
    assert sentences(locate(Captured(datagrams(unanswered)), answered(pings(2, first=5))).caveats) == caveats


def test_answered_udp_has_no_caveat():
    assert locate(answered(datagrams(3))).caveats == ()


def test_dns_queries_need_a_reply():
    assert reason_for(Captured(datagrams(2, port=53)), answered(pings(2, first=5))) == "VM_DOES_NOT_REPLY"


def test_tcp_without_a_captured_reply_is_not_taken_for_one_way_udp():
    early_tcp = [*syns(3, first=5, time=BEFORE_WINDOW), segment(9, ACK, data=5, time=BEFORE_WINDOW)]
    assert locate(answered(pings(2)), Captured(early_tcp)).caveats == ()


def uplink_without_a_capture(return_path):
    """Return the same return path through the gateway c3, on which nothing was captured."""
    return replace(return_path, sender=a_to_b(b_runs_on="c3", b_external=True).receiver)


def test_missing_replies_prove_nothing_while_an_uplink_has_no_capture():
    outbound = a_to_b(Captured(pings(3)), answered(pings(3, first=4)), b_external=True)
    inbound = opposite_direction(outbound)
    assert loss_reason(localize_by_captures([outbound], [inbound, uplink_without_a_capture(inbound)])) is None


def test_a_refusal_counts_on_whichever_uplink_it_was_captured():
    outbound = a_to_b(answered(syns(3), RST), b_external=True)
    inbound = opposite_direction(outbound)
    assert loss_reason(localize_by_captures([outbound], [uplink_without_a_capture(inbound), inbound])) == "REFUSED_BY_RESET"


# ---- the sender discards the replies


def test_the_sender_discards_replies_to_another_mac():
    assert locate(answered(pings(2), to_mac=FOREIGN_MAC)).loss == Loss(LossReason.WRONG_DESTINATION_MAC, address=FOREIGN_MAC)


@pytest.mark.parametrize(
    ("evidence", "options"),
    [
        pytest.param([answered(pings(2), to_mac=FOREIGN_MAC)], {"a_external": True}, id="the sender is outside"),
        pytest.param([answered(pings(2), to_mac=FOREIGN_MAC), answered(pings(1, first=3))], {}, id="one reply has the right MAC"),
        pytest.param([answered(data_segments(2), to_mac=FOREIGN_MAC)], {}, id="TCP data shows that the connection works"),
        pytest.param([answered(data_segments(1) + pings(2, first=2), to_mac=FOREIGN_MAC)], {}, id="one segment with data suffices"),
        pytest.param([answered(pings(2), to_mac=UNKNOWN_MAC)], {}, id="the replies' MAC was not captured"),
        pytest.param([answered(pings(2, from_mac=UNKNOWN_MAC))], {}, id="the sender's MAC was not captured"),
    ],
)
def test_replies_to_another_mac_are_no_fault_if_the_sender_may_accept_them(evidence, options):
    assert reason_for(*evidence, **options) is None


@pytest.mark.parametrize(("abandoned", "completed", "is_ignoring"), [(2, 0, False), (3, 0, True), (3, 3, True), (3, 4, False)])
def test_the_sender_ignores_replies_if_it_leaves_three_and_half_of_its_handshakes_open(abandoned, completed, is_ignoring):
    """The receiver accepts every SYN, but the sender sends the final ACK only on the `completed` connections."""
    accepted_syns = answered(syns(abandoned + completed), SYN | ACK)
    final_acks = Captured(data_segments(completed, data=0))
    assert (reason_for(accepted_syns, final_acks) == "REPLIES_IGNORED") == is_ignoring


def test_the_handshakes_of_probes_need_not_be_completed():
    probes = [segment(number, SYN, ports=(PROBE_ID, 80)) for number in (1, 2, 3)]
    assert reason_for(answered(probes, SYN | ACK)) is None


@pytest.mark.parametrize("replies_to_syns", [[], replies_to(syns(3, first=5), ACK)], ids=["no reply was captured", "plain ACKs"])
def test_a_handshake_is_only_left_open_after_a_syn_ack(replies_to_syns):
    assert reason_for(answered(pings(2)), Captured(syns(3, first=5, time=BEFORE_WINDOW) + replies_to_syns)) is None


@pytest.mark.parametrize(
    ("count", "data", "seconds_after_ack", "is_ignoring"),
    [
        pytest.param(2, 2, 0.6, True, id="two late retransmissions"),
        pytest.param(1, 2, 0.6, False, id="only one"),
        pytest.param(2, 1, 0.6, False, id="keep-alives repeat one byte"),
        pytest.param(2, 2, 0.5, False, id="they may have crossed the ACK"),
    ],
)
def test_the_sender_ignores_replies_if_it_repeats_acknowledged_data(count, data, seconds_after_ack, is_ignoring):
    retransmissions = data_segments(count, data=data, time=102 + seconds_after_ack)
    assert (reason_for(answered(retransmissions, time=102)) == "REPLIES_IGNORED") == is_ignoring


def test_retransmissions_are_not_timed_against_acks_that_another_host_captured():
    """The data is two seconds later than its ACKs, but these were captured on c3, and not on the tap that sent the data."""
    measured = a_to_b(answered(data_segments(2, time=104), time=102))
    measured.context.tools["c3"] = measured.context.tools["c1"]
    replies_through_c3 = replace(opposite_direction(measured), receiver=replace(measured.sender, host="c3"))
    assert loss_reason(localize_by_captures([measured], [replies_through_c3])) is None


# ---- probes, and traffic that b starts

# A TCP probe makes a send a reset to the traced port, and makes b answer from that port.
PROBE_REPLY_OF_A = Captured([segment(1, RST, ports=(PROBE_ID, 80))])
PROBE_REFUSED_BY_B = Captured([from_b(segment(2, RST, ports=(80, PROBE_ID)))])
PROBE_ACCEPTED_BY_B = Captured([from_b(segment(2, SYN | ACK, ports=(80, PROBE_ID)))])
PINGS_FROM_B = [from_b(ping) for ping in pings(2)]


def test_the_answer_says_so_if_only_probes_were_seen():
    probes = answered(pings(2, identifier=PROBE_ID))
    assert locate(probes).evidence == "only_probes"
    assert locate(probes).caveats == ()
    assert locate(probes, answered(pings(1, first=3))).evidence == "own_traffic"


def test_the_traced_port_is_closed_if_there_are_only_probes_and_all_get_a_reset():
    assert reason_for(PROBE_REPLY_OF_A, PROBE_REFUSED_BY_B, service=HTTP) == "REFUSED_BY_RESET"
    assert reason_for(PROBE_REPLY_OF_A, PROBE_REFUSED_BY_B) is None  # no port is traced
    assert reason_for(PROBE_REPLY_OF_A, PROBE_REFUSED_BY_B, PROBE_ACCEPTED_BY_B, service=HTTP) is None
    assert reason_for(Captured([segment(1, ACK)]), PROBE_REFUSED_BY_B, service=HTTP) is None


def test_probes_are_unanswered_only_if_a_complete_capture_has_nothing_else():
    probes_delivered = {"probed": True, "b_tap_to_vm": 5}
    assert reason_for(PROBE_REPLY_OF_A, **probes_delivered) == "PROBES_UNANSWERED"
    assert locate(PROBE_REPLY_OF_A, Captured([segment(2, ACK)]), **probes_delivered) is None
    assert locate(PROBE_REPLY_OF_A, Captured(PROBE_REFUSED_BY_B.packets, up_to=TUNNEL_EXIT), **probes_delivered) is None
    assert locate(PROBE_REPLY_OF_A, full_captures=["b_tap"], **probes_delivered) is None


def test_a_sender_that_only_answers_pings_is_a_caveat():
    echo_replies_from_a = Captured([packet(number, ICMP, 0, 0, 7, number) for number in (1, 2)])
    assert sentences(locate(echo_replies_from_a, Captured(PINGS_FROM_B)).caveats) == ["only replies to the"]
    assert locate(echo_replies_from_a, Captured(PINGS_FROM_B), answered(pings(1, first=3))).caveats == ()


def test_the_loss_of_the_receivers_own_requests_is_no_fault_while_the_sender_has_requests():
    datagrams_from_b = [from_b(datagram) for datagram in datagrams(3, first=5)]
    assert reason_for(answered(pings(2, first=3)), Captured(PINGS_FROM_B, up_to=TUNNEL_ENTRY)) is None
    assert reason_for(answered(pings(2, first=3)), Captured([segment(9, ACK)]), Captured(PINGS_FROM_B, up_to=TUNNEL_ENTRY)) is None
    assert reason_for(answered(pings(2)), Captured(datagrams_from_b, up_to=TUNNEL_ENTRY)) is None


# ---- the sender is silent


def test_an_empty_capture_proves_silence_whatever_flows_and_drop_counters_show():
    """If the tap has counted any packets, the VM is only silent towards the receiver."""
    assert reason_for(Captured([])) == "VM_SENDS_NOTHING"
    assert reason_for(Captured([]), *request_flows()) == "NOTHING_SENT_TO_RECEIVER"
    assert (
        reason_for(Captured([]), a_tap_from_vm=9, a_tap_dropped_in=9) == "NOTHING_SENT_TO_RECEIVER"
    )  # tcpdump comes before the tap's filters


def test_a_missing_or_full_capture_proves_no_silence():
    assert locate() is None
    assert locate(Captured([]), full_captures=["a_tap"]) is None


def test_silence_needs_a_capture_on_every_uplink():
    captured = a_to_b(Captured([]))
    without_capture = replace(captured, sender=a_to_b(a_runs_on="c3").sender)
    assert localize_by_captures([captured, without_capture], []) is None


def test_a_packet_inside_the_senders_own_window_is_no_silence():
    assert locate(Captured(pings(1), up_to=SENDER_TAP), **ONLY_ON_SENDERS_TAP) is None
    assert locate(Captured(pings(1), up_to=SENDER_TAP), **ONLY_ON_SENDERS_TAP, b_window=[200, 205]) is None


def test_packets_only_outside_the_window_are_inconclusive():
    assert sentences(locate(Captured(pings(1, time=BEFORE_WINDOW), up_to=SENDER_TAP)).why) == ["sent too few packets"]


def address_named_for_silence(packets_on_tap, **options):
    """Return the address in the loss when a's tap has captured these packets, and none of the traced ones."""
    return locate(Captured(packets_on_tap, up_to=SENDER_TAP), **options).loss.address


def test_a_silent_sender_may_be_waiting_for_arp_of_the_receiver_or_its_gateway():
    assert address_named_for_silence([arp_request()] * 2) == IP_B
    assert address_named_for_silence([arp_request()] * 2, a_tap_from_vm=9, a_tap_dropped_in=9) == IP_B
    assert address_named_for_silence([arp_request(destination=GATEWAY_IP)] * 2, b_network="other") == GATEWAY_IP
    assert reason_for(Captured([arp_request()] * 2, up_to=SENDER_TAP), b_external=True) == "ARP_UNANSWERED"


@pytest.mark.parametrize(
    ("packets", "options"),
    [
        pytest.param([arp_request()], {}, id="asked only once"),
        pytest.param([arp_request(destination=GATEWAY_IP)] * 2, {}, id="the gateway is not needed"),
        pytest.param([arp_request(), arp_request(), arp_reply(source=IP_B, from_mac=MAC_B)], {}, id="answered"),
        pytest.param([arp_request()] * 2, {"a_external": True}, id="the sender is outside"),
        pytest.param([arp_request()] * 2, {"a_carrier": False}, id="the tap is down"),
        pytest.param([arp_reply()] * 2, {"b_network": "other"}, id="replies"),
        pytest.param([arp_request(source=IP_B)] * 2, {"b_network": "other"}, id="gratuitous"),
        pytest.param([arp_request(from_mac=FOREIGN_MAC)] * 2, {"b_network": "other"}, id="from another VM"),
        pytest.param([arp_request(destination="10.0.9.254")] * 2, {"b_network": "other"}, id="another network's gateway"),
    ],
)
def test_other_arp_does_not_explain_a_silent_sender(packets, options):
    assert address_named_for_silence(packets, **options) == ""


def test_arp_on_an_uplink_does_not_replace_its_drops_as_the_reason():
    assert (
        reason_for(Captured([arp_request()] * 2, up_to=SENDER_TAP), a_external=True, a_tap_from_vm=9, a_tap_dropped_in=9)
        == "SENDER_TAP_DROPS"
    )


def test_a_seemingly_silent_sender_may_send_to_the_receiver_from_a_foreign_address():
    assert address_named_for_silence(pings(1, source=FOREIGN_IP)) == FOREIGN_IP
    assert address_named_for_silence(pings(1, source=FOREIGN_IP, destination=IP_C3)) == ""
    assert address_named_for_silence(pings(1), service=HTTP) == ""


# ---- captures together with counters


def locate_by_both(*evidence, **options):
    """Locate a loss by captures and counters together."""
    return combine.localize_loss(*both_ways(*evidence, **options))


def test_captures_are_reliable_if_complete_and_most_packets_are_distinct():
    """pings(1) repeats the first ping, so two of three packets are distinct, and then only two of four."""
    assert captures_are_reliable([a_to_b(Captured(pings(2) + pings(1)))])
    assert not captures_are_reliable([a_to_b(Captured(pings(2) + pings(1) + pings(1)))])
    assert not captures_are_reliable([a_to_b(Captured(pings(2)), full_captures=["b_wire"])])


def test_a_drop_flow_overrules_a_captured_delivery_only_if_the_captures_are_unreliable():
    assert loss_reason(locate_by_both(sent_flow(**DROPPING))) == "SENDER_AGENT_DROPS"
    assert loss_reason(locate_by_both(sent_flow(**DROPPING), answered(pings(3)))) is None
    assert loss_reason(locate_by_both(sent_flow(**DROPPING), answered(pings(3)), full_captures=["b_wire"])) == "SENDER_AGENT_DROPS"


def test_unreliable_captures_stand_against_a_missing_flow_and_if_they_show_more_than_a_delivery():
    assert loss_reason(locate_by_both(sent_flow(), answered(pings(3)), full_captures=["b_wire"])) is None
    assert (
        loss_reason(locate_by_both(sent_flow(**DROPPING), answered(pings(3)), b_agent_alive=False, full_captures=["b_wire"])) is None
    )  # they have a caveat
    assert loss_reason(locate_by_both(sent_flow(**DROPPING), Captured(pings(3)), full_captures=["b_wire"])) == "VM_DOES_NOT_REPLY"


def test_counters_prove_partial_losses_that_a_short_capture_missed(monkeypatch: pytest.MonkeyPatch):
    def counters_win_with(reason):
        by_counters = Lost(trace=Trace(a_to_b()), loss=Loss(reason), observations=())
        monkeypatch.setattr(combine, "localize_by_counters", lambda *_: by_counters)
        return locate_by_both(answered(pings(1)), full_captures=["b_wire"]) is by_counters

    provable = {"SENDER_AGENT_DROPS", "NEW_CONNECTIONS_IGNORED", "SOME_LOST_IN_TUNNEL", "RECEIVER_TAP_DROPS", "SENDER_TAP_DROPS"}
    assert {reason.name for reason in LossReason if counters_win_with(reason)} == provable


@pytest.mark.parametrize(
    ("evidence", "options"),
    [
        pytest.param([], {}, id="a silent sender"),
        pytest.param([sent_flow()], {}, id="a dead tunnel"),
        pytest.param([sent_flow(sources=[FOREIGN_IP])], {}, id="a foreign source address"),
        pytest.param([], {"a_tap_from_vm": 5, "a_agent_alive": False}, id="a dead agent"),
        pytest.param([], {"a_tap_from_vm": 5, "a_tap_dropped_in": 5}, id="drops on the sender's tap"),
        pytest.param([sent_flow()], {"a_datapath": None}, id="an unlocated loss"),
        pytest.param([sent_flow(1, size=1400), arrived_flow(1)], {}, id="a small MTU"),
        pytest.param([Captured(pings(2), up_to=TUNNEL_ENTRY), answered(pings(2, first=3))], {}, id="a lossy tunnel"),
    ],
)
def test_a_broken_tap_of_the_receiver_is_added_to_an_earlier_loss(evidence, options):
    [second_fault] = locate_by_both(*evidence, b_carrier=False, **options).further_faults
    assert loss_reason(second_fault) == "TAP_DOWN"


def test_the_receivers_tap_is_no_second_fault_if_it_is_healthy_or_the_packets_get_there():
    assert not locate_by_both().further_faults
    assert not locate_by_both(*request_flows(), b_carrier=False).further_faults
    assert not locate_by_both(Captured(pings(2)), Captured(replies_to(pings(2)), up_to=TUNNEL_ENTRY), b_carrier=False).further_faults


def test_the_receivers_tap_is_no_second_fault_if_there_are_several_uplinks():
    forward_paths, return_paths = both_ways(b_carrier=False)
    assert not combine.localize_loss(forward_paths * 2, return_paths).further_faults
