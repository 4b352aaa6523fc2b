# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the conclusions that are drawn when a hop sees none of the packets."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.localization import delivered
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import Loss, LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.total_loss import (
    localize_forward_loss,
    localize_return_loss,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.trace import HopResult, Trace
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.observation import FLOWS, LINKS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase
from msgspec.structs import replace

from tests.support.traces.measurements import ANYONE, arrived, back, forward, home, phrase_keys, requests, reverse, sent, there, why

SILENT = "VM_SENDS_NOTHING"


def requests_lost(reason, *observations, flows=(), **options):
    loss = Loss(LossReason[reason], peers=("c3",))
    return localize_forward_loss(Trace(forward(*flows, **options), observations, loss), loss)


def replies_lost(reason, *flows, out=True, home_seen=False, **options):
    """Locate a total loss of replies. `out` and `home_seen` are whether a hop saw the requests and the replies."""
    measured, loss = forward(*flows, **options), Loss(LossReason[reason], peers=("c3",))
    return localize_return_loss(Trace(measured, (there("c2", out),)), Trace(reverse(measured), (home("c2", home_seen),), loss), loss)


def test_a_loss_that_is_inferred_from_absence_needs_every_earlier_hop():
    for reason in (SILENT, "ALL_LOST_IN_TUNNEL", "NOTHING_FROM_OUTSIDE", "UPLINK_DROPS_INCOMING"):
        assert [why(requests_lost(reason, there("c1", seen, LINKS))) for seen in (True, None)] == [reason, "UNLOCATED"]
    assert why(requests_lost("TAP_DOWN", there("c1", None))) == "TAP_DOWN"


def test_taps_do_not_matter_once_flows_enter_the_tunnel():
    cases = (("ALL_LOST_IN_TUNNEL", LINKS), ("ALL_LOST_IN_TUNNEL", FLOWS), (SILENT, LINKS))
    assert [why(requests_lost(reason, there("c1", None, evidence), flows=[sent()])) for reason, evidence in cases] == [
        "ALL_LOST_IN_TUNNEL",
        "UNLOCATED",
        "UNLOCATED",
    ]


def test_a_detour_and_ignored_probes_are_inconclusive():
    assert requests_lost("DETOUR_VIA_GATEWAY").why == phrase("trace_answer.detour", a="a", b="b", x="c1", gateway="c3")
    assert replies_lost("DETOUR_VIA_GATEWAY").why == phrase("trace_answer.detour", a="b", b="a", x="c2", gateway="c3")
    assert requests_lost("NOTHING_SENT_TO_RECEIVER", probed=True).why == (phrase("trace_answer.maybe_no_reply", a="a"),)
    assert why(requests_lost("TAP_DOWN", probed=True)) == "TAP_DOWN"


def test_probes_are_unanswered_only_if_five_were_delivered():
    assert why(replies_lost(SILENT, probed=True, b_sent=5)) == "PROBES_UNANSWERED"
    assert replies_lost(SILENT, probed=True, b_sent=4).why == (phrase("trace_answer.maybe_no_reply", a="b"),)


def test_unchecked_hops_of_the_requests_do_not_matter_if_those_provably_arrive():
    def found(*flows, **options):
        lost = replies_lost("ALL_LOST_IN_TUNNEL", *flows, **{"out": None} | options)
        return why(lost), lost.forward_works

    assert found(arrived()) == found(arrived(**ANYONE), a_filtered=True) == ("ALL_LOST_IN_TUNNEL", False)
    assert found(arrived(), home_seen=None) == ("UNLOCATED", True)
    assert found(arrived(**ANYONE)) == found(arrived(), b_sent=99) == found(out=True, home_seen=None) == ("UNLOCATED", False)
    assert found() == ("UNLOCATED_EITHER_DIRECTION", False)
    assert why(replies_lost("TAP_DOWN", out=None)) == "TAP_DOWN"
    assert why(replies_lost(SILENT, arrived(), out=None, home_seen=None)) == "UNLOCATED"


def test_a_silent_receiver_is_blamed_only_if_its_tap_proves_it():
    assert [why(replies_lost(SILENT, *requests(10), b_received=count)) for count in (5, 6)] == ["VM_DOES_NOT_REPLY", "VM_OR_TAP_SILENT"]
    assert why(replies_lost(SILENT, *requests(10), b_sent=99)) == "VM_OR_TAP_SILENT"
    assert why(replies_lost(SILENT, sent(), arrived(99, **ANYONE), a_others_received=99)) == "UNLOCATED_EITHER_DIRECTION"


def test_a_lossy_tunnel_is_mentioned_if_five_packets_and_a_fifth_of_the_bytes_are_missing():
    def is_mentioned(*flows, **options):
        return phrase_keys(replies_lost(SILENT, *flows, **options).trace.caveats) == ["maybe_lossy"]

    assert [is_mentioned(sent(10), arrived(count)) for count in (5, 6)] == [True, False]
    assert [is_mentioned(sent(100, 100), arrived(count, 100)) for count in (79, 80)] == [True, False]
    assert not is_mentioned(sent(100), arrived(50), a_seconds=10)
    assert not is_mentioned(sent(100), arrived(50), b_seconds=2.5)


def test_no_reply_is_due_only_if_all_traffic_may_be_one_way():
    udp = sent(protocol=UDP, to_port=514)
    for reason in (SILENT, "NOTHING_FROM_OUTSIDE"):
        assert [replies_lost(reason, *flows).may_be_one_way for flows in ([udp], [], [udp, sent()], [sent(protocol=UDP, to_port=53)])] == [
            True,
            False,
            False,
            False,
        ]
    assert not replies_lost("TAP_DOWN", udp).may_be_one_way
    assert not replies_lost(SILENT, sent(protocol=None), service=Service(UDP)).may_be_one_way


def test_a_delivery_is_proven_without_unchecked_hops_and_with_both_agents():
    def delivery(seen=True, **options):
        return delivered(Trace(forward(**options)), Trace(back(), (home("c1", seen),)), [], "works")

    assert [one.is_proven for one in (delivery(), delivery(None), delivery(a_alive=False))] == [True, False, False]
    assert delivery(b_alive=False).caveats == (phrase("trace_answer.old_flows", x="c2"),)


def test_a_trace_keeps_its_loss_and_caveats_until_it_is_cut():
    loss = Loss(LossReason.TAP_DOWN)
    trace = Trace(forward(), (there("c1"), there("c2", False)), loss, ("first",))
    assert trace.extend(HopResult(caveats=("second",))) == trace.with_caveats("second") == replace(trace, caveats=("first", "second"))
    assert why(trace.extend(HopResult(loss=Loss(LossReason.TAP_MISSING)))) == "TAP_MISSING"
    assert trace.replace_last(HopResult((there("c3"),))) == replace(trace, observations=(there("c1"), there("c3")), loss=None)


def test_a_loss_is_renamed_only_on_its_path_out_of_the_cloud():
    assert [why(requests_lost("RECEIVER_TAP_DROPS", **{f"{side}_outside": True})) for side in "ab"] == [
        "RECEIVER_TAP_DROPS",
        "NOT_SENT_BY_UPLINK",
    ]
