# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the checks of a tap's state, filters and counters."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize import taps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.trace import NOT_APPLICABLE

from tests.support.traces.flows import arrived_flow, arrived_reply_flow, request_flows, sent_flow
from tests.support.traces.layout import FLOATING_IP, FOREIGN_IP, HTTP, IP_A, IP_B
from tests.support.traces.measurements import a_to_b, b_to_a
from tests.support.traces.results import hop_marks, loss_or_caveats, loss_reason, sentences

# The values of loss_or_caveats() for a tap.
NO_HINT, SUSPECTED = [], ["may be dropping them"]
INGRESS_DROPS, EGRESS_DROPS = "SENDER_TAP_DROPS", "RECEIVER_TAP_DROPS"


def with_rule(link_rule):
    """Return the options that give both hosts a firewall. `link_rule` returns the matching rule, and whether it certainly drops."""
    return {"a_firewall": {"of": "c1"}, "b_firewall": {"of": "c2"}, "link_rule": link_rule}


CERTAIN_RULE = with_rule(lambda *_: ("drop", True))
POSSIBLE_RULE = with_rule(lambda *_: ("drop", False))
NO_RULE = with_rule(lambda *_: ("", False))


def packets_tried(check, direction=a_to_b, **options):
    """Run the check of a tap's filter, and return each packet that it evaluates, with the firewall and hook."""
    tried = []

    def link_rule(firewall, hook, packet):
        tried.append({**firewall, "hook": hook, **packet})
        return "", False

    check(direction(**with_rule(link_rule) | options), all_missing=True)
    return tried


def ingress_outcome(*flows, all_missing, **options):
    """Check the filter between a's tap and the datapath. `all_missing` means that no traced packet was seen beyond it."""
    return loss_or_caveats(taps.check_ingress_filter(a_to_b(*flows, **options), all_missing))


def delivery_outcome(*flows, answered=True, **options):
    """Check that the requests pass b's tap. `answered` is whether any replies were seen."""
    return loss_or_caveats(taps.check_delivery(a_to_b(*flows, **options), answered))


@pytest.mark.parametrize(
    ("options", "reason", "hops"),
    [
        ({}, None, "++"),
        ({"a_host_id": None}, "PORT_UNBOUND", "-"),
        # Without the host's interfaces, MidoNet's state of the port counts, as long as the agent is alive.
        ({"a_links": None, "a_port_active": False}, "PORT_INACTIVE", "-"),
        ({"a_links": None, "a_port_active": False, "a_agent_alive": False}, None, "?"),
        ({"a_links": None, "a_port_active": None}, None, "?"),
        # The first hop is the interface.
        ({"a_links": []}, "TAP_MISSING", "-"),
        ({"a_link_up": False}, "TAP_DOWN", "-"),
        ({"a_carrier": False}, "TAP_DOWN", "-"),
        ({"a_carrier": None}, None, "++"),
        ({"a_carrier": False, "a_external": True}, "UPLINK_DOWN", "-"),
        # The second hop is its port in the datapath.
        ({"a_datapath": None}, None, "+?"),
        ({"a_datapath": {"exists": True, "ports": None}}, None, "+?"),
        ({"a_datapath": {"exists": False, "ports": None}}, "TAP_NOT_IN_DATAPATH", "+-"),
        ({"a_datapath": {"exists": True, "ports": []}}, "TAP_NOT_IN_DATAPATH", "+-"),
    ],
)
def test_a_tap_must_be_bound_present_up_and_in_the_datapath(options, reason, hops):
    result = taps.check_sender_tap(a_to_b(**options))
    assert loss_reason(result) == reason
    assert hop_marks(result) == hops


def test_a_loss_says_whether_the_broken_tap_is_the_receivers():
    assert taps.find_receiver_fault(a_to_b(b_carrier=False)).loss.at_receiver
    assert not taps.check_sender_tap(a_to_b(a_carrier=False)).loss.at_receiver


def test_a_broken_uplink_or_senders_tap_is_no_fault_of_the_receiver():
    assert taps.find_receiver_fault(a_to_b(b_carrier=False, b_external=True)) is None
    assert taps.find_receiver_fault(a_to_b(a_carrier=False)) is None


# ---- firewall rules


def test_rules_are_tried_with_the_packet_as_it_is_on_the_tap():
    packet = {"source": IP_A, "destination": IP_B, "port": 80, "protocol": "tcp"}
    assert packets_tried(taps.check_ingress_filter, service=HTTP) == [{"of": "c1", "hook": "ingress", "link": "tap-a", **packet}]
    assert packets_tried(taps.check_egress_filter, service=HTTP) == [{"of": "c2", "hook": "egress", "link": "tap-b", **packet}]


def test_the_destination_port_of_a_reply_is_left_open():
    assert packets_tried(taps.check_ingress_filter, b_to_a, service=HTTP)[0]["port"] is None


def test_all_four_protocols_are_tried_if_the_service_is_unknown():
    """They are ICMP, TCP, UDP and SCTP."""
    assert len(packets_tried(taps.check_ingress_filter)) == 4


def test_nothing_is_tried_without_a_firewall_or_a_function_to_evaluate_it():
    assert packets_tried(taps.check_ingress_filter, a_firewall=None) == []
    assert packets_tried(taps.check_ingress_filter, link_rule=None) == []


@pytest.mark.parametrize(
    ("check", "options", "source", "destination"),
    [
        pytest.param(taps.check_ingress_filter, {"b_network": "other", "b_floating": [FLOATING_IP]}, IP_A, "", id="b may be behind NAT"),
        pytest.param(
            taps.check_ingress_filter, {"b_external": True, "a_addresses": [IP_A, "10.0.0.7"]}, "", IP_B, id="a has two addresses"
        ),
        pytest.param(
            taps.check_egress_filter,
            {"b_external": True, "a_floating": [FLOATING_IP]},
            FLOATING_IP,
            IP_B,
            id="an uplink sees the floating IP",
        ),
    ],
)
def test_an_address_is_left_open_unless_it_is_certain(check, options, source, destination):
    packet = packets_tried(check, **options)[0]
    assert (packet["source"], packet["destination"]) == (source, destination)


def test_a_rule_is_proof_only_if_it_is_certain_and_all_packets_are_missing():
    assert ingress_outcome(all_missing=True, **CERTAIN_RULE) == INGRESS_DROPS
    assert ingress_outcome(all_missing=False, **CERTAIN_RULE) == SUSPECTED
    assert ingress_outcome(all_missing=True, **POSSIBLE_RULE) == SUSPECTED


@pytest.mark.parametrize("is_certain", [True, False])
def test_a_rule_for_one_of_the_possible_protocols_is_quoted_as_a_suspect(is_certain):
    only_udp = with_rule(lambda _firewall, _hook, packet: ("drop", is_certain) if packet["protocol"] == "udp" else ("", False))
    result = taps.check_ingress_filter(a_to_b(**only_udp), all_missing=True)
    assert loss_or_caveats(result) == SUSPECTED
    assert "nftables has `drop`" in result.caveats[0]


@pytest.mark.parametrize(("rule", "evidence"), [(CERTAIN_RULE, "nftables has"), (POSSIBLE_RULE, "it dropped")], ids=["certain", "possible"])
def test_only_a_certain_rule_is_better_evidence_than_the_drop_counter(rule, evidence):
    result = taps.check_ingress_filter(a_to_b(a_tap_from_vm=9, a_tap_dropped_in=9, **rule), all_missing=True)
    assert sentences(result.loss.detail) == [evidence]


def test_no_rule_and_no_drops_are_no_evidence():
    assert taps.check_ingress_filter(a_to_b(**NO_RULE), all_missing=True) == NOT_APPLICABLE
    assert taps.check_ingress_filter(a_to_b(a_facts=None), all_missing=True) == NOT_APPLICABLE
    assert taps.check_delivery(a_to_b(*request_flows()), answered=True) == NOT_APPLICABLE


# ---- drop counters


@pytest.mark.parametrize(("dropped", "expected"), [(3, NO_HINT), (4, SUSPECTED), (19, SUSPECTED), (20, INGRESS_DROPS)])
def test_more_drops_on_the_senders_tap_are_stronger_evidence(dropped, expected):
    """Drops are a hint from 5 % of the 80 packets that pass, and proof from a fifth of all 100."""
    assert ingress_outcome(sent_flow(80), a_tap_from_vm=100, a_tap_dropped_in=dropped, all_missing=False) == expected


@pytest.mark.parametrize(("clsact_drops", "expected"), [(1, NO_HINT), (2, INGRESS_DROPS)])
def test_the_drops_of_both_qdiscs_add_up_to_the_minimum_of_three(clsact_drops, expected):
    assert (
        ingress_outcome(sent_flow(0), a_tap_from_vm=3, a_tap_dropped_in=1, a_tap_clsact_drops=clsact_drops, all_missing=False) == expected
    )


def test_drops_of_clsact_count_only_as_far_as_packets_are_missing_from_the_flows():
    """That qdisc counts both directions, and here only two packets from the VM are missing."""
    assert ingress_outcome(sent_flow(10), a_tap_from_vm=12, a_tap_clsact_drops=50, all_missing=False) == NO_HINT


def test_a_tap_without_counters_shows_no_drops():
    assert ingress_outcome(sent_flow(10), a_counters=[], all_missing=False) == NO_HINT
    assert delivery_outcome(arrived_flow(), b_counters=[]) == NO_HINT


@pytest.mark.parametrize(
    ("traced", "dropped", "all_missing", "expected"),
    [
        (10, 10, True, EGRESS_DROPS),
        (10, 9, True, SUSPECTED),  # too few drops for all traced packets
        (10, 10, False, SUSPECTED),  # some traced packets got through
        (0, 10, True, SUSPECTED),  # no traced packet reached the tap
        (2, 2, True, NO_HINT),  # fewer than three drops never count
    ],
)
def test_drops_on_a_busy_receivers_tap_are_proof_if_they_can_explain_the_loss_of_all_traced_packets(traced, dropped, all_missing, expected):
    measured = a_to_b(*request_flows(traced), b_tap_to_vm=1000, b_tap_dropped_out=dropped)
    assert loss_or_caveats(taps.check_egress_filter(measured, all_missing)) == expected


@pytest.mark.parametrize(("passed", "expected"), [(40, EGRESS_DROPS), (41, SUSPECTED)])
def test_drops_on_the_receivers_tap_are_proof_from_a_fifth_of_its_packets(passed, expected):
    measured = a_to_b(*request_flows(10), b_tap_to_vm=passed, b_tap_dropped_out=10)
    assert loss_or_caveats(taps.check_egress_filter(measured, all_missing=False)) == expected


# ---- flows compared with the counter of the receiver's tap


@pytest.mark.parametrize(("in_flows", "missing", "counted"), [(10, 2, 0), (10, 3, 3), (50, 9, 0), (50, 10, 10)])
def test_undelivered_packets_count_if_they_are_at_least_three_and_a_fifth(in_flows, missing, counted):
    assert taps.count_undelivered(a_to_b(arrived_flow(in_flows), b_tap_to_vm=in_flows - missing)) == counted


def test_undelivered_packets_do_not_count_on_an_uplink_or_without_traced_packets():
    assert taps.count_undelivered(a_to_b(arrived_flow(10), b_tap_to_vm=1, b_external=True)) == 0
    assert taps.count_undelivered(a_to_b(arrived_flow(sources=[FOREIGN_IP]), b_tap_to_vm=0)) == 0


def test_undelivered_packets_are_described_with_their_total():
    assert taps.describe_undelivered(a_to_b(arrived_flow(10), b_tap_to_vm=4)) == "it dropped 6 of 10 packets"


@pytest.mark.parametrize(
    ("in_flows", "on_tap", "expected"), [(100, 80, EGRESS_DROPS), (100, 81, NO_HINT), (5, 2, EGRESS_DROPS), (5, 3, NO_HINT)]
)
def test_a_tap_drops_packets_if_its_counter_lacks_at_least_three_and_a_fifth(in_flows, on_tap, expected):
    assert delivery_outcome(arrived_flow(in_flows), b_tap_to_vm=on_tap) == expected


@pytest.mark.parametrize(("on_uplink", "expected"), [(50, EGRESS_DROPS), (51, NO_HINT)])
def test_an_uplinks_counter_must_lack_half_because_it_may_be_updated_late(on_uplink, expected):
    assert delivery_outcome(arrived_flow(100), b_tap_to_vm=on_uplink, b_external=True) == expected


TEN_TRACED_OF_110 = [arrived_flow(10), arrived_flow(100, sources=[FOREIGN_IP])]


def test_packets_missing_on_a_busy_tap_are_taken_for_the_requests_only_if_these_get_no_reply():
    assert delivery_outcome(*TEN_TRACED_OF_110, b_tap_to_vm=103, answered=False) == EGRESS_DROPS
    assert delivery_outcome(*TEN_TRACED_OF_110, b_tap_to_vm=103, answered=True) == NO_HINT
    assert delivery_outcome(*TEN_TRACED_OF_110, b_tap_to_vm=110, answered=False) == NO_HINT


@pytest.mark.parametrize(("on_tap", "passed"), [(103, 3), (50, 0)])
def test_the_hop_of_a_busy_tap_assumes_that_the_missing_packets_are_the_traced_ones(on_tap, passed):
    """Of 110 packets, 7 or 60 are missing. They are subtracted from the ten traced ones."""
    result = taps.check_delivery(a_to_b(*TEN_TRACED_OF_110, b_tap_to_vm=on_tap), answered=False)
    assert result.observations[0].packets == passed


@pytest.mark.parametrize(("missing", "expected"), [(13, EGRESS_DROPS), (14, SUSPECTED)])
def test_packets_missing_on_a_busy_tap_are_taken_for_the_ten_replies_if_at_most_three_more_are_missing(missing, expected):
    measured = b_to_a(arrived_reply_flow(10), arrived_reply_flow(100, sources=[FOREIGN_IP]), a_tap_to_vm=110 - missing)
    assert loss_or_caveats(taps.check_delivery(measured, answered=True)) == expected


def test_a_rule_on_the_receivers_tap_is_tried_only_if_packets_may_get_there():
    """They may if a flow outputs them to the tap, or if both VMs share a host. The tap's datapath port must be known."""
    assert delivery_outcome(arrived_flow(), **CERTAIN_RULE) == EGRESS_DROPS
    assert delivery_outcome(b_runs_on="c1", **CERTAIN_RULE) == EGRESS_DROPS
    assert delivery_outcome(**CERTAIN_RULE) == NO_HINT
    assert delivery_outcome(arrived_flow(), b_runs_on="c1", b_datapath=None, **CERTAIN_RULE) == NO_HINT


@pytest.mark.parametrize(("answered", "expected"), [(True, SUSPECTED), (False, EGRESS_DROPS)])
def test_a_few_drops_on_a_busy_tap_are_proof_only_if_the_requests_get_no_reply(answered, expected):
    assert delivery_outcome(arrived_flow(), b_tap_to_vm=999, b_tap_dropped_out=10, answered=answered) == expected


def test_a_rule_is_added_to_a_counted_loss_as_its_reason_or_as_a_caveat():
    """A flow outputs ten packets to the tap, which counts none. That alone proves the loss.

    `answered=False` would add "no replies were seen" as further evidence. True leaves that out; it does not say that the tap passed any.
    """
    with_certain_rule = taps.check_delivery(a_to_b(arrived_flow(), b_tap_to_vm=0, **CERTAIN_RULE), answered=True)
    assert sentences(with_certain_rule.loss.detail) == ["nftables has"]
    with_possible_rule = taps.check_delivery(a_to_b(arrived_flow(), b_tap_to_vm=0, **POSSIBLE_RULE), answered=True)
    assert sentences(with_possible_rule.caveats) == SUSPECTED


@pytest.mark.parametrize(("size", "expected"), [(1018, NO_HINT), (1019, "TAP_MTU_EXCEEDED")])
def test_the_taps_mtu_explains_unanswered_frames_that_exceed_it_by_more_than_their_header(size, expected):
    """The Ethernet header has 18 bytes with a VLAN tag."""
    assert delivery_outcome(*request_flows(10, size=size), b_tap_mtu=1000, answered=False) == expected


@pytest.mark.parametrize(("on_tap", "expected"), [(10, NO_HINT), (0, "TAP_MTU_EXCEEDED")])
def test_the_taps_mtu_is_blamed_only_if_frames_are_missing(on_tap, expected):
    assert delivery_outcome(*request_flows(10, size=1400), b_tap_mtu=1000, b_tap_to_vm=on_tap) == expected


@pytest.mark.parametrize("protocol", [TCP, None])
def test_the_taps_mtu_is_not_blamed_for_frames_that_may_be_offloaded_tcp(protocol):
    assert delivery_outcome(*request_flows(10, size=9000, protocol=protocol), answered=False) == NO_HINT


def test_an_unknown_mtu_is_not_blamed():
    assert delivery_outcome(*request_flows(10, size=9000), b_tap_mtu=None, answered=False) == NO_HINT
