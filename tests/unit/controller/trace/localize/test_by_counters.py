# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test locating a loss from the flows and counters of both directions."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.by_counters import localize_by_counters
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import Direction
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase

from tests.support.traces.measurements import (
    ANYONE,
    C1,
    C3,
    DROP,
    HTTP,
    LARGE_PINGS_FAIL,
    MAC_OTHER,
    REMOTE,
    arrived,
    back,
    both_ways,
    forward,
    marks,
    phrase_keys,
    replied,
    replies,
    requests,
    returned,
    sent,
    why,
)


def locate(*evidence, service=ANY, **options):
    return localize_by_counters(*both_ways(*evidence, **options), service)


def reason(*evidence, **options):
    return why(locate(*evidence, **options))


def caveats(*evidence, **options):
    return phrase_keys(locate(*evidence, **options).caveats)


def counts(*four, size=98, **fields):
    """Build the four flows of a round trip from their packet counts: sent, arrived, replied and returned."""
    return [place(count, size, **fields) for place, count in zip((sent, arrived, replied, returned), four, strict=True)]


def web(out=200, home=200):
    return [*requests(10, out, protocol=TCP, from_port=40000, to_port=80), *replies(10, home, protocol=TCP, from_port=80, to_port=40000)]


def attempts(count, first=41000, **fields):
    return [sent(1, 74, **{"protocol": TCP, "from_port": port, "to_port": 80} | fields) for port in range(first, first + count)]


PINGS = counts(10, 10, 10, 10)


def test_the_answer_says_how_far_the_evidence_reaches():
    assert [locate(*PINGS, **options).answer_key for options in ({}, {"a_sent": 99}, {"b_sent": 99}, {"probed": True})] == [
        "works",
        "works_busy",
        "works",
        "works_probed",
    ]
    assert locate(*counts(10, 10, 10, 10, size=66), probed=True).answer_key == "works_probes_only"


def test_a_wrong_mac_explains_requests_that_are_ignored_and_replies_that_go_astray():
    assert reason(*requests(to_mac=MAC_OTHER)) == "WRONG_DESTINATION_MAC"
    assert reason(*requests(to_mac=MAC_OTHER), *replies()) is None
    assert reason(*requests(), *replies(to_mac=MAC_OTHER)) == "WRONG_DESTINATION_MAC"
    assert reason(*requests(from_mac=MAC_OTHER), *replies(to_mac=MAC_OTHER)) is None


def test_each_tap_can_lose_packets_in_each_direction():
    for options, expected in (
        ({"b_sent": 0}, ("RECEIVER_TAP_DROPS", True)),
        ({"a_sent": 0}, ("RECEIVER_TAP_DROPS", False)),
        ({"a_received": 20, "a_dropped_in": 10}, ("SENDER_TAP_DROPS", True)),
        ({"b_received": 20, "b_dropped_in": 10}, ("SENDER_TAP_DROPS", False)),
    ):
        lost = locate(*PINGS, **options)
        assert (why(lost), lost.trace.measured.is_forward, lost.observations[0].host, marks(lost)[-1]) == (*expected, "c1", "-")


def test_suspects_of_either_direction_are_kept():
    for side in "ab":
        assert caveats(*PINGS, **{f"{side}_sent": 99, f"{side}_dropped_out": 10}) == ["maybe_tap"]
        assert caveats(*PINGS, **{f"{side}_received": 99, f"{side}_dropped_in": 10}) == ["maybe_tap"]
    assert caveats(*web()[:2], replied(10, 600, protocol=TCP, from_port=80), returned(10, 60, protocol=TCP, from_port=80)) == [
        "maybe_large"
    ]


def test_replies_clear_a_busy_tap():
    busy = {"b_sent": 99, "b_dropped_out": 10}
    assert reason(*requests(), **busy) == "RECEIVER_TAP_DROPS"
    assert reason(*requests(), replied(), **busy) == "ALL_LOST_IN_TUNNEL"


def test_the_number_of_requests_rules_out_flowless_replies():
    assert reason(*requests(10, protocol=None), b_filtered=True, b_received=5) == "VM_DOES_NOT_REPLY"
    assert reason(arrived(10), a_flows=None, a_received=10, b_filtered=True, b_received=5) == "VM_DOES_NOT_REPLY"


def test_icmp_errors_in_place_of_replies_are_a_rejection():
    rejected = [*requests(10, 100, protocol=UDP), *replies(10, 128)]
    assert (reason(*rejected), reason(*rejected, b_sent=0)) == ("REJECTED_BY_ICMP", "RECEIVER_TAP_DROPS")


def test_two_dropped_attempts_on_a_working_port_are_a_loss_of_new_connections():
    lost = locate(*web(), *attempts(2, **DROP))
    assert (why(lost), lost.only_new_connections, lost.trace.measured.service, marks(lost)) == ("SENDER_AGENT_DROPS", True, HTTP, "++-")
    for others in (attempts(1, **DROP), attempts(2), attempts(2, to_port=22, **DROP), attempts(2, mean_bytes=200, **DROP)):
        assert reason(*web(), *others) is None


def test_most_attempts_must_lack_a_return_flow():
    def ignored(unanswered, answered, *more, **options):
        idle = [replied(0, active=False, protocol=TCP, from_port=80, to_port=port) for port in range(42000, 42000 + answered)]
        flows = [*web(), *attempts(unanswered), *attempts(answered, 42000), *idle, *more]
        return reason(*flows, arrived(unanswered + answered, 74, protocol=TCP, to_port=80), **options) == "NEW_CONNECTIONS_IGNORED"

    assert [ignored(3, 0), ignored(2, 0), ignored(3, 2), ignored(3, 3)] == [True, False, True, False]
    assert [ignored(3, 0, b_outside=True), ignored(3, 0, b_flows=None), ignored(3, 0, replied(0, active=False))] == [False] * 3


def test_a_ping_that_works_hides_no_service_that_fails():
    lost = locate(*PINGS, sent(3, protocol=TCP, to_port=80, **DROP))
    assert (why(lost), lost.only_service) == ("SENDER_AGENT_DROPS", HTTP)
    assert reason(*PINGS, sent(2, protocol=TCP, to_port=80, **DROP)) is None
    assert locate(*counts(10, 10, 10, 0)[:3], *web()).only_service == PING
    partial = locate(*counts(10, 10, 5, 5), *web())
    assert (why(partial), partial.only_service) == ("VM_REPLIES_TO_SOME", None)


def test_a_single_service_is_compared_with_what_is_answered():
    lost = locate(*web()[:2], *replies(protocol=TCP, from_port=22))
    assert (why(lost), lost.only_service) == ("VM_DOES_NOT_REPLY", HTTP)
    assert locate(*web(74, 54)).only_service is None


def test_no_reply_is_due_to_icmp_errors():
    assert reason(*web(200, 100), *requests(5, 128)) is None
    assert reason(*web(200, 100), *requests(5, 98)) == "VM_DOES_NOT_REPLY"


def test_an_uncertain_loss_of_one_service_is_a_caveat():
    syslog = requests(protocol=UDP, to_port=514)
    for options in ({}, {"b_received": 99}, {"b_outside": True}):
        assert caveats(*PINGS, *syslog, **options) == ["maybe_one_way"]
    assert reason(*PINGS, syslog[0]) == "ALL_LOST_IN_TUNNEL"
    assert caveats(*PINGS, sent(3, protocol=TCP, to_port=80), a_datapath=None) == ["maybe_service"]


def test_a_tunnel_is_lossy_from_a_fifth_of_packets_and_bytes_and_five_packets():
    def lossy(*four, **options):
        return reason(*counts(*four, protocol=UDP), **options) == "SOME_LOST_IN_TUNNEL"

    assert [lossy(100, 80, 80, 80), lossy(100, 81, 81, 81), lossy(10, 5, 5, 5), lossy(10, 6, 6, 6)] == [True, False, True, False]
    assert not lossy(100, 50, 50, 100)
    assert reason(sent(100, 100, protocol=UDP), arrived(50, 200, protocol=UDP), *replies(protocol=UDP)) is None


def test_packets_through_another_gateway_are_not_lost_in_this_tunnel():
    elsewhere = sent(100, protocol=UDP, tunnel_to=[C3])
    found = [reason(*counts(100, arriving, 50, 50, protocol=UDP), elsewhere, b_outside=True) for arriving in (100, 50)]
    assert found == [None, "SOME_LOST_IN_TUNNEL"]


def test_the_loss_is_given_for_the_worse_direction():
    lost = locate(*counts(100, 100, 50, 32, protocol=UDP))
    assert (lost.loss, lost.trace.measured.is_forward) == (Loss(LossReason.SOME_LOST_IN_TUNNEL, percent=40, sample=50), False)
    assert [(one.direction, one.host) for one in lost.observations if not one.seen] == [(Direction.RETURN, "c1")]
    assert locate(*counts(100, 1, 1, 1, protocol=UDP)).loss.percent == 90
    assert not locate(*counts(100, 50, 50, 60, protocol=UDP), a_seconds=10).trace.measured.is_forward
    assert reason(*counts(100, 50, 50, 50, protocol=UDP), a_probes=LARGE_PINGS_FAIL) == "PATH_MTU_EXCEEDED"


def test_lost_packets_are_large_if_far_more_bytes_are_missing():
    def is_large(size, arriving_size):
        return locate(sent(100, size, protocol=UDP), arrived(50, arriving_size, protocol=UDP), *replies(protocol=UDP)).loss.is_large

    assert [is_large(600, 200), is_large(600, 201), is_large(700, 349), is_large(700, 350)] == [True, False, True, False]


def test_counts_are_compared_only_over_whole_intervals_and_one_tunnel():
    lossy = counts(100, 50, 50, 50, protocol=UDP)
    assert reason(lossy[0], arrived(25, protocol=UDP), arrived(25, protocol=UDP, packets=25), *lossy[2:]) is None
    assert reason(*lossy[:3], returned(50, protocol=UDP, packets=50)) is None
    assert reason(*lossy[:2], replied(0, protocol=UDP), lossy[3], b_received=5) is None
    assert reason(*lossy[:3], returned(0, protocol=UDP)) is None
    assert why(localize_by_counters([forward(*lossy)], [back(*lossy, b_on="c3")], ANY)) != "SOME_LOST_IN_TUNNEL"


def test_pings_are_lost_from_three_and_five_percent():
    assert [reason(*counts(20, 20, 20, count)) for count in (17, 18)] == ["SOME_PINGS_LOST", None]
    assert [reason(*counts(100, 100, 100, count)) for count in (95, 96)] == ["SOME_PINGS_LOST", None]
    assert locate(*counts(100, 99, 98, 90, size=1400)).loss == Loss(LossReason.SOME_PINGS_LOST, is_large=True, sample=100, answered=90)
    assert reason(*counts(100, 100, 100, 90, protocol=UDP)) is reason(*counts(100, 100, 100, 0)) is None


def test_the_receiver_is_blamed_unless_the_path_loses_as_many_pings_again():
    assert reason(*counts(100, 100, 90, 80)) == "SOME_PINGS_LOST"
    assert locate(*counts(101, 100, 90, 82)).loss == Loss(LossReason.VM_REPLIES_TO_SOME, sample=100, answered=90)
    assert reason(*counts(100, 100, 90, 90), b_outside=True) == "LOST_OUTSIDE"
    assert reason(*counts(10, 10, 5, 5), arrived(50, sources=[REMOTE]), b_sent=55) == "RECEIVER_TAP_DROPS"


def test_pings_are_compared_only_on_one_host():
    flows = counts(100, 100, 90, 90)
    assert why(localize_by_counters([forward(*flows)], [back(*flows, b_on="c3")], ANY)) == "SOME_PINGS_LOST"
    assert why(localize_by_counters([forward(*flows)], [back(*counts(100, 100, 100, 90), a_on="c3", a_tunnel=[C1])], ANY)) is None


def test_resets_are_a_refusal_only_of_attempts_or_probes():
    assert [reason(*web(66, 54)), reason(*web(200, 54), probed=True), reason(*web(200, 54)), reason(*web(74, 200))] == [
        "REFUSED_BY_RESET",
        "REFUSED_BY_RESET",
        None,
        None,
    ]


def test_a_handshake_is_unfinished_only_if_every_hop_saw_the_syn_acks():
    assert [reason(*web(74, 74)), reason(*web(200, 74)), reason(*web(74, 74), a_links=None)] == ["HANDSHAKE_UNFINISHED", None, "UNLOCATED"]
    assert reason(*web(74, 74)[:3], returned(99, 74, protocol=None, **ANYONE), b_others_received=99) == "UNLOCATED"


def test_an_established_connection_confirms_a_shared_flow():
    shared = returned(99, 74, protocol=None, **ANYONE)
    assert "?" not in marks(locate(*web()[:3], shared, b_others_received=99))
    assert "?" in marks(locate(*PINGS[:3], shared, b_others_received=99))


def test_replies_from_any_port_do_not_prove_one_port():
    wide = [*web()[:2], *replies(protocol=TCP)]
    assert [caveats(*wide, service=HTTP), caveats(*wide, service=Service(TCP)), caveats(*web(), service=HTTP)] == [["any_port"], [], []]
    assert caveats(*web(54)[:2], *wide[2:], service=HTTP, probed=True) == []


def test_icmp_that_does_not_match_is_a_caveat():
    assert caveats(*web(), *replies(5, 98)) == ["maybe_rejected"]
    assert caveats(arrived(), *replies(), a_flows=None, a_received=5) == []
    assert caveats(arrived(10), *replies(protocol=TCP), a_filtered=True, a_received=10) == ["maybe_no_replies"]
    assert caveats(arrived(10), *replies(), a_filtered=True, a_received=10) == []
    assert [caveats(*counts(10, 10, count, count), probed=True) for count in (14, 15)] == [[], ["deaf_sender"]]
    assert caveats(*counts(10, 10, 15, 15)) == caveats(*web(), *replies(5, 98), probed=True)[1:] == []


def test_flowless_pings_beside_other_traffic_need_replies_that_are_sent_and_arrive():
    def fail(pings, sent_back=0, came_back=0, base=10, **options):
        flows = counts(base, base, base, base + came_back, protocol=UDP, from_port=53, to_port=53)
        return caveats(*flows, **{"a_filtered": True, "a_received": base + pings, "b_received": base + sent_back} | options) == [
            "maybe_pings_fail"
        ]

    assert [fail(4), fail(5), fail(9, base=50), fail(10, base=50), fail(5, a_filtered=False)] == [False, True, False, True, False]
    assert [fail(10, 8, 8), fail(10, 7, 8), fail(10, 8, 7)] == [False, True, True]


def test_requests_are_counted_on_the_senders_host_if_they_share_a_flow_later():
    assert reason(sent(10), arrived(10, **ANYONE), b_filtered=True, b_received=5) == "VM_DOES_NOT_REPLY"


def test_replies_that_leave_no_flow_clear_a_busy_tap():
    assert reason(*requests(), returned(), b_filtered=True, b_received=10, b_sent=99, b_dropped_out=10) is None


def test_the_flowless_pings_of_the_sender_are_compared_with_its_own_flows():
    flows = counts(10, 10, 50, 50, protocol=UDP, from_port=53, to_port=53)
    assert locate(*flows, a_filtered=True, a_received=15).caveats == (phrase("trace_answer.maybe_pings_fail", a="a", b="b"),)
    assert caveats(*replies(protocol=TCP), a_filtered=True, a_received=10, b_flows=None) == []
