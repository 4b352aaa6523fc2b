# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the checks of a tap's state, filters and counters."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize import taps
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import NOT_APPLICABLE
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase

from tests.support.traces.measurements import (
    FLOATING,
    HTTP,
    REMOTE,
    A,
    B,
    arrived,
    back,
    forward,
    marks,
    phrase_keys,
    requests,
    returned,
    sent,
    why,
)

DROPS = "RECEIVER_TAP_DROPS"


def outcome(hop):
    return why(hop) or " ".join(phrase_keys(hop.caveats))


def with_rule(certain):
    return {"a_firewall": {"of": "c1"}, "b_firewall": {"of": "c2"}, "link_rule": lambda *_: ("drop", certain)}


def packets_tried(check, way=forward, **options):
    tried = []

    def link_rule(firewall, hook, packet):
        tried.append({**firewall, "hook": hook, **packet})
        return "", False

    check(way(**with_rule(False) | {"link_rule": link_rule} | options), True)
    return tried


def delivery(*evidence, answered=True, way=forward, **options):
    return outcome(taps.check_delivery(way(*evidence, **options), answered))


def test_a_tap_must_be_bound_present_up_and_plugged():
    for options, expected in (
        ({}, (None, "++")),
        ({"a_host_id": None}, ("PORT_UNBOUND", "-")),
        ({"a_links": None, "a_active": False}, ("PORT_INACTIVE", "-")),
        ({"a_links": None, "a_active": False, "a_alive": False}, (None, "?")),
        ({"a_links": None, "a_active": None}, (None, "?")),
        ({"a_links": []}, ("TAP_MISSING", "-")),
        ({"a_link_up": False}, ("TAP_DOWN", "-")),
        ({"a_carrier": False}, ("TAP_DOWN", "-")),
        ({"a_carrier": None}, (None, "++")),
        ({"a_carrier": False, "a_outside": True}, ("UPLINK_DOWN", "-")),
        ({"a_datapath": None}, (None, "+?")),
        ({"a_datapath": {"exists": True, "ports": None}}, (None, "+?")),
        ({"a_datapath": {"exists": False, "ports": None}}, ("TAP_NOT_IN_DATAPATH", "+-")),
        ({"a_datapath": {"exists": True, "ports": []}}, ("TAP_NOT_IN_DATAPATH", "+-")),
    ):
        hop = taps.check_sender_tap(forward(**options))
        assert (why(hop), marks(hop)) == expected, options


def test_a_receivers_fault_is_that_of_a_vm():
    assert taps.find_receiver_fault(forward(b_carrier=False)).loss.at_receiver
    assert not taps.check_sender_tap(forward(a_carrier=False)).loss.at_receiver
    assert taps.find_receiver_fault(forward(b_carrier=False, b_outside=True)) is taps.find_receiver_fault(forward(a_carrier=False)) is None


def test_rules_are_tried_with_the_packet_as_it_is_on_the_tap():
    packet = {"source": A, "destination": B, "port": 80, "protocol": "tcp"}
    assert packets_tried(taps.check_ingress_filter, service=HTTP) == [{"of": "c1", "hook": "ingress", "link": "tap-a", **packet}]
    assert packets_tried(taps.check_egress_filter, service=HTTP) == [{"of": "c2", "hook": "egress", "link": "tap-b", **packet}]
    assert packets_tried(taps.check_ingress_filter, back, service=HTTP)[0]["port"] is None
    assert len(packets_tried(taps.check_ingress_filter)) == 4
    assert packets_tried(taps.check_ingress_filter, a_firewall=None) == packets_tried(taps.check_ingress_filter, link_rule=None) == []


def test_an_address_is_left_open_where_nat_may_have_changed_it():
    def addresses(check, **options):
        packet = packets_tried(check, **options)[0]
        return packet["source"], packet["destination"]

    assert addresses(taps.check_ingress_filter, b_network="other", b_floating=[FLOATING]) == (A, "")
    assert addresses(taps.check_ingress_filter, b_outside=True, a_addresses=[A, "10.0.0.7"]) == ("", B)
    assert addresses(taps.check_egress_filter, b_outside=True, a_floating=[FLOATING]) == (FLOATING, B)


def test_a_rule_is_proof_only_if_it_is_certain_for_all_packets():
    def ingress(all_missing=True, **options):
        return outcome(taps.check_ingress_filter(forward(**options), all_missing))

    assert [ingress(**with_rule(True)), ingress(False, **with_rule(True)), ingress(**with_rule(False))] == [
        "SENDER_TAP_DROPS",
        "maybe_tap",
        "maybe_tap",
    ]
    assert (
        ingress(
            a_firewall={"of": "c1"}, link_rule=lambda _firewall, _hook, one: ("drop", True) if one["protocol"] == "udp" else ("", False)
        )
        == "maybe_tap"
    )
    found = [taps.check_ingress_filter(forward(a_received=9, a_dropped_in=9, **with_rule(certain)), True) for certain in (True, False)]
    assert phrase_keys([hop.loss.detail for hop in found]) == ["rule", "counted"]


def test_incoming_drops_are_a_hint_from_three_and_five_percent_and_proof_from_a_fifth():
    def ingress(passed, missing, **counters):
        return outcome(taps.check_ingress_filter(forward(sent(passed), a_received=passed + missing, **counters), False))

    assert [ingress(80, 20, a_dropped_in=count) for count in (3, 4, 19, 20)] == ["", "maybe_tap", "maybe_tap", "SENDER_TAP_DROPS"]
    assert [ingress(0, 3, a_dropped_in=1, a_clsact=count) for count in (1, 2)] == ["", "SENDER_TAP_DROPS"]
    assert ingress(10, 2, a_clsact=50) == ingress(10, 50, a_counters=[]) == ""


def test_outgoing_drops_on_a_busy_tap_are_proof_if_they_can_be_all_of_ours():
    def egress(ours, dropped, all_missing=True, passed=1000):
        return outcome(taps.check_egress_filter(forward(*requests(ours), b_sent=passed, b_dropped_out=dropped), all_missing))

    assert [egress(10, 10), egress(10, 9), egress(10, 10, False), egress(0, 10), egress(2, 2)] == [
        DROPS,
        "maybe_tap",
        "maybe_tap",
        "maybe_tap",
        "",
    ]
    assert [egress(10, 10, False, passed) for passed in (40, 41)] == [DROPS, "maybe_tap"]


def test_undelivered_packets_count_from_three_and_a_fifth():
    def count(ours, missing, **options):
        return taps.count_undelivered(forward(arrived(ours), b_sent=ours - missing, **options))

    assert [count(10, 2), count(10, 3), count(50, 9), count(50, 10), count(10, 9, b_outside=True)] == [0, 3, 0, 10, 0]
    assert taps.count_undelivered(forward(arrived(sources=[REMOTE]), b_sent=0)) == 0
    assert taps.describe_undelivered(forward(arrived(10), b_sent=4)) == phrase("drop.counted", n=6, total=10)


def test_a_tap_must_count_most_of_what_flows_send_to_it():
    assert [delivery(arrived(100), b_sent=count) for count in (80, 81)] == [DROPS, ""]
    assert [delivery(arrived(5), b_sent=count) for count in (2, 3)] == [DROPS, ""]
    assert [delivery(arrived(100), b_sent=count, b_outside=True) for count in (50, 51)] == [DROPS, ""]
    assert delivery(arrived(), b_counters=[]) == delivery(arrived(), b_on="c1", b_datapath=None, **with_rule(True)) == ""


def test_on_a_busy_tap_the_missing_packets_are_ours_if_replies_are_missing_or_the_number_fits():
    busy = [arrived(10), arrived(100, sources=[REMOTE])]
    assert [delivery(*busy, b_sent=103, answered=answered) for answered in (True, False)] == ["", DROPS]
    assert delivery(*busy, answered=False) == ""
    assert [taps.check_delivery(forward(*busy, b_sent=count), False).observations[0].packets for count in (103, 50)] == [3, 0]
    assert [delivery(returned(10), returned(100, sources=[REMOTE]), a_sent=count, way=back) for count in (97, 96)] == [DROPS, "maybe_tap"]


def test_the_taps_filter_is_tried_only_on_packets_that_get_there():
    assert [delivery(arrived(), **with_rule(True)), delivery(b_on="c1", **with_rule(True)), delivery(**with_rule(True))] == [
        DROPS,
        DROPS,
        "",
    ]
    assert [delivery(arrived(), b_sent=999, b_dropped_out=10, answered=answered) for answered in (True, False)] == ["maybe_tap", DROPS]
    assert phrase_keys(taps.check_delivery(forward(arrived(), b_sent=0, **with_rule(True)), True).loss.detail) == ["rule"]
    assert phrase_keys(taps.check_delivery(forward(arrived(), b_sent=0, **with_rule(False)), True).caveats) == ["maybe_tap"]


def test_the_taps_mtu_explains_missing_frames_that_exceed_it():
    assert [delivery(*requests(10, size), b_mtu=1000, answered=False) for size in (1018, 1019)] == ["", "TAP_MTU_EXCEEDED"]
    assert [delivery(*requests(10, 1400), b_mtu=1000, b_sent=count) for count in (10, 0)] == ["", "TAP_MTU_EXCEEDED"]
    assert [delivery(*requests(10, 9000, protocol=protocol), answered=False) for protocol in (TCP, None)] == ["", ""]
    assert delivery(*requests(10, 9000), b_mtu=None, answered=False) == ""


def test_no_rule_and_no_drops_are_no_evidence():
    assert taps.check_ingress_filter(forward(**with_rule(False) | {"link_rule": lambda *_: ("", False)}), True) == NOT_APPLICABLE
    assert taps.check_ingress_filter(forward(a_facts=None), True) == taps.check_delivery(forward(*requests()), True) == NOT_APPLICABLE
    only_udp = with_rule(False) | {"link_rule": lambda _firewall, _hook, one: ("drop" * (one["protocol"] == "udp"), False)}
    assert taps.check_ingress_filter(forward(**only_udp), True).caveats[0].values["reason"] == phrase("drop.rule", rule="drop")
