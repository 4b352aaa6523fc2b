# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test locating a loss by following single packets through the captures."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, SCTP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize import combine
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.by_captures import (
    captures_are_reliable,
    localize_by_captures,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.capture_losses import (
    PacketSample,
    describe_icmp_error,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.capture_replies import check_tap_queue_drops
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.localization import Inconclusive, Lost
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.probes import PROBE_ID
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase
from msgspec.structs import replace

from tests.support.traces.measurements import (
    ANYONE,
    C3,
    DROP,
    HTTP,
    LARGE_PINGS_FAIL,
    MAC_A,
    MAC_B,
    MAC_OTHER,
    OTHER_TAP,
    REMOTE,
    TAP_B,
    B,
    Seen,
    answers,
    arp,
    arrived,
    both_ways,
    datagrams,
    errors,
    forward,
    marks,
    packet,
    phrase_keys,
    pings,
    requests,
    reverse,
    route,
    segment,
    segments,
    sent,
    syns,
    turned,
    why,
)

WIRES = ("a_wire", "b_wire")


def locate(*evidence, **options):
    return localize_by_captures(*both_ways(*evidence, **options))


def reason(*evidence, **options):
    return why(locate(*evidence, **options))


def talk(packets, flags="A", **fields):
    return Seen(packets + answers(packets, flags, **fields))


def stop(points, *evidence, **options):
    """Return the loss reason when five pings pass only the first `points` capture points."""
    return reason(Seen(pings(5), points), *evidence, **options)


def sample(failed, passed):
    return PacketSample(forward(), failed, passed)


def test_failures_are_counted_by_service_and_syns_apart():
    assert [
        sample(pings(2), pings(6) + datagrams(9)).failure_share(),
        sample(syns(2) + pings(2), segments(9) + pings(2)).failure_share(),
    ] == [0.25, 1]
    assert sample(pings(1) + syns(1), []).failure_share() == 0
    assert sample(pings(1) + syns(2), []).measured_for_failed.service == HTTP


def test_the_affected_packets_are_described():
    def affected(failed, passed):
        return " ".join(phrase_keys(sample(failed, passed).describe_affected()))

    sizes = ((501, 500), (500, 84), (900, 900))
    assert [affected(pings(1, size=lost) + pings(1, size=1400), pings(1, size=passed) + pings(1)) for lost, passed in sizes] == [
        "sizes",
        "share",
        "share",
    ]
    assert [affected(syns(2), segments(2)), affected(syns(2), syns(1) + segments(1)), affected(syns(2) + segments(1), segments(2))] == [
        "only_openings",
        "share",
        "share",
    ]
    assert affected(syns(2), pings(2)) == ""


def test_a_loss_counts_from_two_packets_and_two_percent_and_one_is_a_caveat_from_five():
    assert [reason(Seen(pings(2), 2), talk(pings(count, 3))) for count in (98, 99)] == ["SOME_LOST_IN_TUNNEL", None]
    assert [phrase_keys(locate(Seen(pings(1), 2), talk(pings(count, 2))).caveats) for count in (19, 20)] == [["few_lost"], []]
    assert locate(Seen(pings(1)), Seen(answers(pings(1)), 2), talk(pings(4, 2))).caveats == (
        phrase("trace_answer.few_lost", n=1, total=5, a="b"),
    )


def test_the_capture_points_place_the_loss():
    assert [stop(points) for points in (1, 2, 3, 4)] == [
        "LOST_IN_SENDER_HOST",
        "ALL_LOST_IN_TUNNEL",
        "LOST_IN_RECEIVER_HOST",
        "VM_DOES_NOT_REPLY",
    ]
    assert [marks(locate(Seen(pings(5), points))) for points in (1, 2, 3)] == ["+++-", "++++-", "+++++++-"]
    hidden = locate(Seen(pings(5), 1), uncaptured=WIRES, b_datapath=None)
    assert (why(hidden), marks(hidden)) == ("UNLOCATED", "+++??+-")
    assert [one.host for one in hidden.observations[2:5]] == ["c1", "c1", "c2"]
    assert [one.packets for one in locate(Seen(pings(2), 2), talk(pings(3, 3))).observations[2:]] == [5, 5, 3]


def test_flows_show_how_far_the_datapath_got():
    assert [stop(1, sent()), stop(1, arrived(), a_filtered=True, a_received=10)] == ["NOT_ON_WIRE", "LOST_IN_SENDER_HOST"]
    assert [stop(3, sent(10), arrived(count)) for count in (8, 7)] == ["RECEIVER_TAP_DROPS", "LOST_IN_RECEIVER_HOST"]
    assert (
        stop(3, sent(), arrived(**ANYONE))
        == stop(3, arrived(), a_flows=None)
        == stop(3, sent(1, 1400), arrived(1))
        == "LOST_IN_RECEIVER_HOST"
    )
    local = sent(out_ports=[TAP_B], tunnel_to=[])
    assert [stop(1, local, b_on="c1"), stop(1, b_on="c1"), stop(1, local, talk(pings(5, 6)), b_on="c1")] == [
        "RECEIVER_TAP_DROPS",
        "LOST_IN_SENDER_HOST",
        "LOST_IN_SENDER_HOST",
    ]


def test_flows_name_a_reason_only_within_the_lossy_segment():
    assert [stop(points, sent(**DROP)) for points in (1, 2, 3)] == ["SENDER_AGENT_DROPS", "ALL_LOST_IN_TUNNEL", "LOST_IN_RECEIVER_HOST"]
    assert [stop(points, sent(), arrived(**DROP)) for points in (1, 2, 3)] == ["NOT_ON_WIRE", "ALL_LOST_IN_TUNNEL", "RECEIVER_AGENT_DROPS"]
    assert [stop(1, sent(tunnel_to=[C3])), stop(3, sent(), arrived(out_ports=[OTHER_TAP])), stop(1, a_carrier=False)] == [
        "TUNNELLED_TO_WRONG_HOST",
        "OUTPUT_TO_WRONG_PORT",
        "TAP_DOWN",
    ]
    assert isinstance(locate(Seen(pings(5), 1), sent(tunnel_to=[C3]), b_network="other"), Inconclusive)
    assert [stop(1, sent(), uncaptured=[point]) for point in WIRES] == ["ALL_LOST_IN_TUNNEL", "NOT_ON_WIRE"]
    assert [stop(2, sent(), b_alive=False), stop(2, sent(), b_alive=False, uncaptured=["b_wire"])] == [
        "ALL_LOST_IN_TUNNEL",
        "RECEIVER_AGENT_DOWN",
    ]
    assert [stop(3, sent()), stop(1, a_flows=None, a_received=5, uncaptured=WIRES)] == ["LOST_IN_RECEIVER_HOST", "UNLOCATED"]
    assert stop(1, sent(1, 1400), arrived(1), uncaptured=WIRES) == "PATH_MTU_EXCEEDED"


def test_a_tunnel_loses_large_packets_some_or_all():
    def loss(size, *evidence, **options):
        return locate(Seen(pings(2, size=size), 2), *evidence, **options).loss

    assert loss(600, talk(pings(2, 3))) == Loss(LossReason.PATH_MTU_EXCEEDED)
    assert [why(loss(size, a_probes=LARGE_PINGS_FAIL)) for size in (1000, 1001)] == ["ALL_LOST_IN_TUNNEL", "PATH_MTU_EXCEEDED"]
    assert (loss(1001), loss(1001, Seen(pings(1, 3), 2))) == (
        Loss(LossReason.ALL_LOST_IN_TUNNEL, is_large=True),
        Loss(LossReason.ALL_LOST_IN_TUNNEL),
    )
    assert loss(84, talk(pings(6, 3))) == Loss(LossReason.SOME_LOST_IN_TUNNEL, percent=25, sample=8)
    assert [phrase_keys(locate(Seen(pings(2), points), talk(pings(6, 3))).trace.caveats) for points in (2, 3)] == [[], ["share"]]
    assert [locate(Seen(syns(2), 2), *others).only_service for others in ([], [talk(pings(2, 3))], [talk(segments(2, 3))])] == [
        None,
        HTTP,
        None,
    ]


def test_faults_on_the_senders_host_are_named():
    rule = {"a_firewall": {"x": 1}, "link_rule": lambda *_: ("drop", True)}
    assert (stop(1, **rule), stop(2, **rule)) == ("SENDER_TAP_DROPS", "ALL_LOST_IN_TUNNEL")
    assert phrase_keys(locate(Seen(pings(5), 1), talk(pings(5, 6)), **rule).trace.caveats) == ["maybe_tap", "share"]
    assert reason(Seen(pings(5, to_mac=MAC_OTHER), 1)) == "WRONG_DESTINATION_MAC"
    assert reason(Seen(pings(5, tunnel_to=C3), 2)) == "TUNNELLED_TO_WRONG_HOST"
    assert (
        reason(Seen(pings(5, tunnel_to=C3), 2), a_tunnel=[]) == reason(Seen(pings(5, tunnel_to=C3), 2), b_tunnel=[]) == "SENDER_AGENT_DROPS"
    )
    assert [stop(1, b_carrier=False), stop(1, a_alive=False), stop(1, a_admin_up=False)] == [
        "TAP_DOWN",
        "SENDER_AGENT_DOWN",
        "SENDER_AGENT_DROPS",
    ]
    assert [stop(1, sent(), a_alive=False), stop(1, sent(), talk(pings(5, 6)), a_alive=False)] == ["NOT_ON_WIRE", "SENDER_AGENT_DOWN"]


def test_the_senders_own_mtu_stops_packets_that_offloading_does_not_split():
    def too_large(packets, **options):
        return reason(Seen(packets, 1), a_routes=[route()], **options) == "PATH_MTU_EXCEEDED"

    assert [too_large(pings(2, size=size)) for size in (1458, 1459)] == [False, True]
    assert [too_large(segments(2, data=3000)), too_large(pings(2, size=1500) + pings(1, 3)), too_large(pings(2, size=1500), b_on="c1")] == [
        False
    ] * 3


def test_faults_on_the_receivers_host_are_named():
    unknown = "LOST_IN_RECEIVER_HOST"
    assert [stop(3, b_carrier=False), stop(3, b_alive=False), stop(3, a_alive=False)] == ["TAP_DOWN", "RECEIVER_AGENT_DOWN", unknown]
    assert [stop(3, b_mtu=mtu) for mtu in (83, 84, None)] == ["TAP_MTU_EXCEEDED", unknown, unknown]
    assert reason(Seen(segments(2, data=3000), 3)) == stop(3, Seen(pings(1, 6, size=1500), 3)) == unknown
    assert stop(3, b_dropped_out=5, b_alive=False) == "RECEIVER_TAP_DROPS"
    busy = {"b_dropped_out": 5, "b_sent": 99}
    assert [stop(3, arrived(5), **busy), stop(3, arrived(5), talk(pings(5, 6)), **busy)] == ["RECEIVER_TAP_DROPS", unknown]
    assert reason(Seen(pings(5, to_mac=MAC_OTHER), 3)) == "WRONG_DESTINATION_MAC"
    fragmented = Seen(pings(2, 6, outer_fragmented=True), 3)
    assert [reason(fragmented), stop(3, fragmented)] == ["NOT_REASSEMBLED", unknown]
    assert stop(1, a_alive=False, b_alive=False, uncaptured=WIRES) == "SENDER_AGENT_DOWN"


def test_icmp_errors_are_described():
    codes = {
        (3, 0): "network",
        (3, 1): "host",
        (3, 3): "port",
        (3, 4): "size",
        (3, 9): "banned",
        (3, 10): "banned",
        (3, 13): "banned",
        (11, 0): "ttl",
        (3, 2): "other",
    }
    for code, name in codes.items():
        found = describe_icmp_error([None, False, *answers(pings(1)), *errors(pings(1), *code, mtu=1400)])
        assert found == (phrase("trace_answer.icmp_error", sender=B, error=phrase(f"icmp_error.{name}", mtu="1400")),)
    from_router = [replace(one, from_mac=MAC_A) for one in errors(pings(2))]
    assert phrase_keys(locate(Seen(pings(2) + from_router, 1)).trace.caveats) == ["icmp_error"]


def test_the_first_two_faults_are_reported_in_the_order_of_the_path():
    lost = locate(Seen(pings(2), 3), Seen(pings(2, 3), 1), Seen(pings(2, 5)))
    assert [why(one) for one in (lost, *lost.further_faults)] == ["LOST_IN_SENDER_HOST", "LOST_IN_RECEIVER_HOST"]
    assert marks(locate(Seen(pings(2)), Seen(answers(pings(2)), 2))) == "+" * 12 + "-"
    assert marks(locate(Seen(answers(pings(2)), 2))) == "++++-"


def test_flows_stand_in_for_a_missing_capture_on_the_receivers_host():
    blind = {"uncaptured": ["b_wire", "b_tap"]}
    lost = locate(Seen(pings(5), 2), sent(), **blind)
    assert (why(lost), marks(lost)) == ("ALL_LOST_IN_TUNNEL", "++++-")
    assert locate(Seen(pings(5), 2), *requests(), **blind) is locate(Seen(pings(5), 2), sent(**DROP), **blind) is None
    assert locate(Seen(pings(5), 3), sent(), uncaptured=["b_tap"]) is None


def test_refusals_are_resets_of_syns_or_of_most_data_and_icmp_errors():
    assert reason(talk(syns(2), "R")) == "REFUSED_BY_RESET"
    assert [reason(talk(segments(count), "R"), talk(segments(2, 5))) for count in (2, 3)] == [None, "REFUSED_BY_RESET"]
    rejected = Seen(datagrams(2) + errors(datagrams(2)))
    assert [reason(rejected), reason(rejected, b_outside=True), reason(rejected, talk(pings(2, 3)))] == [
        "REJECTED_BY_ICMP",
        "REJECTED_OUTSIDE",
        "REJECTED_BY_ICMP",
    ]
    assert not locate(rejected).may_be_one_way
    assert locate(rejected, talk(pings(2, 3))).only_service == Service(UDP, 5000)


def test_ignored_requests_are_blamed_on_the_vm_or_the_outside():
    some, new = [Seen(pings(2)), talk(pings(3, 3))], [Seen(syns(2)), talk(segments(2, 3))]
    assert locate(*some).loss == Loss(LossReason.VM_REPLIES_TO_SOME, sample=5, answered=3)
    assert [reason(*new), reason(*new, b_outside=True), reason(*some, b_outside=True)] == [
        "NEW_CONNECTIONS_IGNORED",
        "LOST_OUTSIDE",
        "LOST_OUTSIDE",
    ]
    assert [stop(4, b_outside=True), stop(4, b_dropped_out=5), reason(Seen(pings(2, to_mac=MAC_OTHER)))] == [
        "NOTHING_FROM_OUTSIDE",
        "RECEIVER_TAP_DROPS",
        "WRONG_DESTINATION_MAC",
    ]
    assert [phrase_keys(locate(Seen(pings(2, size=size)), some[1]).trace.caveats) for size in (84, 1400)] == [[], ["sizes"]]
    assert [reason(Seen(pings(2)), talk(pings(count, 3))) for count in (98, 99)] == ["VM_REPLIES_TO_SOME", None]


def test_the_receivers_other_packets_explain_why_it_sends_no_reply():
    asks = Seen([turned(arp(1))] * 2, 1)
    assert [stop(4, asks), stop(4, Seen([turned(pings(1, 9)[0], source=REMOTE)], 1))] == ["ARP_UNANSWERED", "WRONG_SOURCE_IP"]
    assert stop(4, asks, talk(pings(2, 6))) == "VM_REPLIES_TO_SOME"


def test_udp_needs_no_reply():
    assert [locate(Seen(datagrams(2)), b_outside=outside).may_be_one_way for outside in (False, True)] == [True, True]
    assert not locate(Seen(datagrams(2) + pings(2, 3))).may_be_one_way
    assert [phrase_keys(locate(Seen(datagrams(count)), talk(pings(2, 5))).caveats) for count in (2, 3)] == [[], ["maybe_one_way"]]
    assert locate(talk(datagrams(3))).caveats == ()
    assert reason(Seen(datagrams(2, port=53)), talk(pings(2, 5))) == "VM_DOES_NOT_REPLY"


def test_no_reply_is_due_to_an_incomplete_datagram_or_on_a_stalled_connection():
    def faults(*evidence):
        return len(locate(*evidence).further_faults) + 1

    assert faults(Seen(pings(2)), Seen(pings(2, later_fragment=True), 2)) == 1
    assert faults(Seen(pings(2)), Seen(pings(2, size=85, ip_id=1, time=102), 2), Seen(pings(2, 3), 2)) == 2
    later = [segment(n, "A", seq=n * 1000, data=9) for n in range(1, 5)]
    assert faults(Seen(later[:2], 2), Seen(later[2:])) == 1
    assert faults(Seen(segments(2, 7), 2), Seen(later[2:])) == 2
    assert faults(Seen([segment(1, "A"), segment(2, "A")], 2), Seen(later[2:])) == 2
    assert faults(Seen(later[:2], 2), Seen([segment(3, "S"), segment(4, "S")])) == 2


def test_a_reply_may_come_through_any_uplink():
    used = forward(Seen(pings(3)), talk(pings(3, 4)), b_outside=True)
    blind = replace(reverse(used), sender=forward(b_on="c3", b_outside=True).receiver)
    assert why(localize_by_captures([used], [reverse(used), blind])) is None
    used = forward(talk(syns(3), "R"), b_outside=True)
    assert why(localize_by_captures([used], [blind, reverse(used)])) == "REFUSED_BY_RESET"


def test_a_taps_queue_explains_unanswered_packets_that_it_did_not_count():
    def drops(dropped, counted, unanswered, *evidence):
        return bool(check_tap_queue_drops(forward(*evidence or [Seen(pings(10))], b_dropped_out=dropped, b_sent=counted), unanswered).loss)

    assert [drops(1, 0, 0), drops(2, 0, 0), drops(4, 0, 10), drops(5, 0, 10), drops(5, 6, 0), drops(5, 7, 0)] == [
        False,
        True,
        False,
        True,
        True,
        False,
    ]
    assert [drops(5, 0, 0, one) for one in (arrived(), Seen(pings(10, time=90)), Seen(answers(pings(10))))] == [True, False, False]
    assert reason(talk(pings(10)), a_dropped_out=10) == "RECEIVER_TAP_DROPS"


def test_the_sender_discards_replies_to_another_mac():
    astray = talk(pings(2), to_mac=MAC_OTHER)
    assert locate(astray).loss == Loss(LossReason.WRONG_DESTINATION_MAC, address=MAC_OTHER)
    assert {
        reason(astray, a_outside=True),
        reason(astray, talk(pings(1, 3))),
        reason(talk(segments(2), to_mac=MAC_OTHER)),
        reason(talk(pings(2), to_mac="-")),
        reason(talk(pings(2, from_mac="-"))),
    } == {None}


def test_the_sender_ignores_replies_if_it_leaves_three_and_half_of_its_handshakes_open():
    def ignores(abandoned, completed):
        return reason(talk(syns(abandoned + completed), "SA"), Seen(segments(completed, data=0))) == "REPLIES_IGNORED"

    assert [ignores(2, 0), ignores(3, 0), ignores(3, 3), ignores(3, 4)] == [False, True, True, False]
    assert reason(talk([segment(n, "S", ports=(PROBE_ID, 80)) for n in (1, 2, 3)], "SA")) is None
    assert reason(talk(pings(2)), Seen([replace(one, time=90) for one in syns(3, 5)])) is None


def test_the_sender_ignores_replies_if_it_repeats_acknowledged_data():
    def ignores(count=2, data=2, delay=0.6):
        return reason(talk(segments(count, data=data, time=102 + delay), time=102)) == "REPLIES_IGNORED"

    assert [ignores(), ignores(count=1), ignores(data=1), ignores(delay=0.5)] == [True, False, False, False]
    measured = forward(talk(segments(2, time=104), time=102))
    measured.context.tools["c3"] = measured.context.tools["c1"]
    other_clock = replace(reverse(measured), receiver=replace(measured.sender, host="c3"))
    assert why(localize_by_captures([measured], [other_clock])) is None


def test_probes_alone_prove_less():
    probes = pings(2, identifier=PROBE_ID)
    assert [locate(talk(probes), *more).answer_key for more in ([], [talk(pings(1, 3))])] == ["works_probes_only", "works"]
    assert locate(talk(probes)).caveats == ()
    to_port = Seen([segment(1, "R", ports=(PROBE_ID, 80))])

    def from_port(flags):
        return Seen([turned(segment(2, flags, ports=(80, PROBE_ID)))])

    assert [
        reason(to_port, from_port("R"), service=HTTP),
        reason(to_port, from_port("R")),
        reason(to_port, from_port("R"), from_port("SA"), service=HTTP),
    ] == ["REFUSED_BY_RESET", None, None]
    assert reason(Seen([segment(1, "A")]), from_port("R"), service=HTTP) is None
    assert reason(to_port, probed=True, b_sent=5) == "PROBES_UNANSWERED"
    assert locate(to_port, Seen([segment(2, "A")]), probed=True, b_sent=5) is None
    assert locate(to_port, Seen(from_port("R").packets, 3), probed=True, b_sent=5) is None


def test_a_sender_that_only_answers_pings_is_a_caveat():
    pongs = [packet(n, ICMP, 0, 0, 7, n) for n in (1, 2)]
    asked = Seen([turned(one) for one in pings(2)])
    assert phrase_keys(locate(Seen(pongs), asked).caveats) == ["only_replies"]
    assert locate(Seen(pongs), asked, talk(pings(1, 3))).caveats == ()
    assert reason(talk(pings(2, 3)), Seen(asked.packets, 2)) is None
    assert reason(talk(pings(2)), Seen([turned(one) for one in datagrams(3, 5)], 2)) is None


def test_silence_is_proven_only_by_a_complete_capture():
    assert reason(Seen([]), *requests()) == "NOTHING_SENT_TO_RECEIVER"
    assert locate() is locate(Seen([]), full=["a_tap"]) is locate(Seen(pings(1), 1), uncaptured=[*WIRES, "b_tap"]) is None
    assert phrase_keys(locate(Seen(pings(1, time=90), 1)).why) == ["sparse"]
    assert reason(Seen([]), a_received=9, a_dropped_in=9) == "NOTHING_SENT_TO_RECEIVER"
    measured = forward(Seen([]))
    assert localize_by_captures([measured, replace(measured, sender=forward(a_on="c3").sender)], []) is None


def test_a_silent_sender_may_be_waiting_for_arp():
    def waits(*packets, **options):
        return locate(Seen(list(packets), 1), **options).loss.address

    ask, gateway = arp(1), arp(1, destination="10.0.0.254")
    assert [waits(ask, ask), waits(gateway, gateway, b_network="other"), waits(ask, ask, a_received=9, a_dropped_in=9)] == [
        B,
        "10.0.0.254",
        B,
    ]
    assert {
        waits(ask),
        waits(gateway, gateway),
        waits(ask, ask, arp(2, source=B, from_mac=MAC_B)),
        waits(ask, ask, a_outside=True),
        waits(ask, ask, a_carrier=False),
    } == {""}
    for other in (arp(2), arp(1, source=B), arp(1, from_mac=MAC_OTHER), arp(1, destination="10.0.9.254")):
        assert waits(other, other, b_network="other") == ""
    assert [waits(*pings(1, source=REMOTE)), waits(*pings(1, source=REMOTE, destination=C3)), waits(*pings(1), service=HTTP)] == [
        REMOTE,
        "",
        "",
    ]


def test_captures_are_reliable_if_complete_and_mostly_distinct():
    assert [captures_are_reliable([forward(Seen(pings(2) + pings(1) * repeats))]) for repeats in (1, 2)] == [True, False]
    assert not captures_are_reliable([forward(Seen(pings(2)), full=["b_wire"])])


def test_counters_overrule_only_a_delivery_that_unreliable_captures_prove():
    def combined(*evidence, **options):
        return combine.localize_loss(*both_ways(*evidence, **options))

    works, drops, full = talk(pings(3)), sent(**DROP), {"full": ["b_wire"]}
    assert [why(combined(drops)), why(combined(works, drops)), why(combined(works, drops, **full))] == [
        "SENDER_AGENT_DROPS",
        None,
        "SENDER_AGENT_DROPS",
    ]
    assert why(combined(works, sent(), **full)) is why(combined(works, drops, b_alive=False, **full)) is None
    assert why(combined(Seen(pings(3)), drops, **full)) == "VM_DOES_NOT_REPLY"


def test_counters_prove_partial_losses_that_a_short_capture_missed(monkeypatch: pytest.MonkeyPatch):
    def overrules(reason):
        counted = Lost(trace=Trace(forward()), loss=Loss(reason), observations=())
        monkeypatch.setattr(combine, "localize_by_counters", lambda *_: counted)
        return combine.localize_loss(*both_ways(talk(pings(1)), full=["b_wire"])) is counted

    proven = {"SENDER_AGENT_DROPS", "NEW_CONNECTIONS_IGNORED", "SOME_LOST_IN_TUNNEL", "RECEIVER_TAP_DROPS", "SENDER_TAP_DROPS"}
    assert {reason.name for reason in LossReason if overrules(reason)} == proven


def test_a_broken_tap_of_the_receiver_is_added_to_an_earlier_loss():
    def further(*evidence, copies=1, **options):
        forward_paths, return_paths = both_ways(*evidence, **options)
        return [why(one) for one in combine.localize_loss(forward_paths * copies, return_paths).further_faults]

    for evidence, options in (
        ([], {}),
        ([sent()], {}),
        ([sent(sources=[REMOTE])], {}),
        ([], {"a_received": 5, "a_alive": False}),
        ([], {"a_received": 5, "a_dropped_in": 5}),
        ([sent()], {"a_datapath": None}),
        ([sent(1, 1400), arrived(1)], {}),
        ([Seen(pings(2), 2), talk(pings(2, 3))], {}),
    ):
        assert further(*evidence, b_carrier=False, **options) == ["TAP_DOWN"]
    assert further() == further(*requests(), b_carrier=False) == further(b_carrier=False, copies=2) == []
    assert further(Seen(pings(2)), Seen(answers(pings(2)), 2), b_carrier=False) == []


def test_each_capture_point_is_named_after_the_other_end():
    names = [one.component for one in locate(talk(pings(2))).forward.observations if one.packets]
    assert names == [
        phrase("hop.datapath_for", vm="b"),
        phrase("hop.tunnel_in", host="c2"),
        phrase("hop.wire", host="c1"),
        phrase("hop.to", vm="b"),
    ]
    assert marks(locate(talk(pings(2)), b_on="c1").forward) == "+" * 6
    assert [one.host for one in locate(Seen(pings(5), 2), sent(), uncaptured=["b_wire", "b_tap"]).observations] == ["c1"] * 4 + ["c2"]
    assert locate(Seen(pings(5)), b_dropped_out=5).observations[-1].host == "c2"


def test_a_total_loss_counts_only_the_packets_of_its_service():
    assert [one.packets for one in locate(Seen(syns(2), 2), talk(pings(3, 3))).observations[2:]] == [2, 2, 0]
    assert marks(locate(Seen(pings(5), 1), a_received=5, a_dropped_in=5, a_alive=False)) == "+++-"


def test_replies_follow_the_hops_of_the_requests_only_if_those_arrive():
    lost = locate(Seen(pings(2), 2), Seen(answers(pings(2, 3)), 2))
    assert marks(lost.further_faults[0]) == "++++-"


def test_the_receivers_own_pings_are_no_replies_while_the_sender_has_any_request():
    assert reason(talk(pings(2, 3)), Seen([segment(9, "A")]), Seen([turned(one) for one in pings(2)], 2)) is None


def test_a_fault_at_the_sender_is_not_replaced_by_one_at_the_receiver():
    assert stop(1, a_alive=False, b_mtu=50, uncaptured=WIRES) == "SENDER_AGENT_DOWN"


def test_one_segment_with_data_shows_that_the_mac_is_accepted():
    assert reason(talk(segments(1) + pings(2, 2), to_mac=MAC_OTHER)) is None


def test_resets_are_weighed_against_data_alone():
    assert reason(talk(segments(2), "R"), talk(pings(9, 3))) == "REFUSED_BY_RESET"


def test_unanswered_udp_counts_once_anything_is_refused():
    lost = locate(Seen(datagrams(2) + errors(datagrams(1))), talk(pings(2, 3)))
    assert why(lost) == "REJECTED_BY_ICMP"


def test_what_needs_no_reply_is_no_one_way_udp():
    assert (
        locate(talk(pings(2)), Seen([replace(one, time=90) for one in syns(3, 5)]), Seen([segment(9, "A", data=5, time=90)])).caveats == ()
    )


def test_only_a_syn_ack_accepts_a_connection():
    assert reason(talk(pings(2)), Seen([replace(one, time=90) for one in syns(3, 5)] + answers(syns(3, 5), "A"))) is None


def test_silence_is_evaluated_by_the_senders_clock_and_capture():
    assert locate(Seen(pings(1), 1), uncaptured=[*WIRES, "b_tap"], b_window=[200, 205]) is None
    assert locate(Seen([segment(1, "R", ports=(PROBE_ID, 80))]), probed=True, b_sent=5, full=["b_tap"]) is None
    assert [reason(Seen([])), reason(Seen([arp(1)] * 2, 1), b_outside=True)] == ["VM_SENDS_NOTHING", "ARP_UNANSWERED"]
    assert reason(Seen([arp(1)] * 2, 1), a_outside=True, a_received=9, a_dropped_in=9) == "SENDER_TAP_DROPS"
    assert why(check_tap_queue_drops(forward(b_counters=[]), 5)) is None


def test_a_gateway_lacks_flow_state_only_if_it_loses_just_the_replies_to_other_gateways():
    working, requests_here, lost_replies = talk(segments(3)), Seen(segments(3, 4)), Seen(answers(segments(3, 4)), 1)
    assert reason(working, lost_replies, b_outside=True) == "NO_FLOW_STATE"
    assert reason(working, requests_here, lost_replies, b_outside=True) == "LOST_IN_SENDER_HOST"
    assert reason(lost_replies, b_outside=True) == reason(working, lost_replies) == "LOST_IN_SENDER_HOST"


def test_sctp_is_followed_by_its_port():
    packets = [packet(number, SCTP, 40000, 9) for number in range(1, 6)]
    assert reason(Seen(packets, 3), service=Service(SCTP, 9)) == "LOST_IN_RECEIVER_HOST"
    assert reason(Seen(packets), service=Service(SCTP, 9)) is None
    assert reason(Seen(packets), service=Service(SCTP, 10)) is not None
