# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which diagnosed causes and firewall rules explain a trace."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.firewall import add_firewall_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import TraceResult
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import LossReason
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.phrases import phrase
from msgspec.structs import asdict, replace

from tests.support.traces.measurements import C1, C2, forward, home, phrase_keys, there

ALL_LOST = "ALL_LOST_IN_TUNNEL"
WALLS = forward(a_firewall={"of": "c1"}, b_firewall={"of": "c2"})


def result(reason=ALL_LOST, *observations, hosts=("c1", "c2"), outcome="broken"):
    return TraceResult(outcome, "measured", observations, hosts, reason and LossReason[reason], "fault", "usual", ("underlay.",))


def cause(*hosts, check="underlay.link", kind="link", **subject):
    return {"findings": [{"check": check, "subject": asdict(Subject(kind, host, **subject))} for host in hosts]}


def explains(one, traced=None):
    return match_causes(traced or result(), [WALLS.sender.endpoint], [one])[1] == [one]


def with_rule(traced, host, key="udp/6677", certain=True, name="tunnel", ends=None, rule=None, remedy="remedy"):
    finding = SimpleNamespace(subject=Subject("port", host, name, key=key), remedy=remedy)
    return add_firewall_rule(traced, ends or [[WALLS.sender], [WALLS.receiver]], iter([finding]), rule or (lambda *_: ("drop", certain)))


def added(*arguments, **options):
    return " ".join(phrase_keys(with_rule(*arguments, **options).answer))


def test_a_cause_must_be_of_the_right_kind_host_and_tap():
    assert all(map(explains, [cause("c1"), cause("c3", "c2"), cause("c3", peer="c2"), cause("c1", name="tap-a"), cause("c1", name="eth0")]))
    assert not any(map(explains, [cause("c3"), cause("c1", check="bgp.peer"), cause("c1", name="tap-x")]))


def test_a_pair_or_route_must_lie_on_the_path():
    for kind in ("pair", "route"):
        assert [explains(cause("c1", kind=kind, peer=peer)) for peer in ("c2", "", "c3")] == [True, True, False]
        assert explains(cause("c1", kind=kind, peer="c3"), result(ALL_LOST, there("c3")))


def test_a_firewall_must_stop_the_tunnel_in_the_direction_of_a_total_loss():
    walls = [cause(host, check="underlay.firewall", name="tunnel", key=key) for host in ("c1", "c2") for key in ("gre out", "gre")]
    assert list(map(explains, walls)) == [True, False, False, True]
    assert all(explains(one, result("UNLOCATED")) for one in walls)
    assert not explains(cause("c2", check="underlay.firewall", name="zookeeper"))


def test_a_cause_about_both_hosts_impairs_a_path_that_works():
    works = result(None, outcome="works")
    impaired, causes = match_causes(works, [], [cause("c1"), cause("c1", "c2")])
    assert (impaired.outcome, impaired.reason, causes) == ("broken", LossReason.TUNNEL_IMPAIRED, [cause("c1", "c2")])
    assert impaired.answer == phrase("trace_answer.impaired", x="c1", y="c2")
    for traced in (works, replace(works, hosts=("c1",))):
        assert match_causes(traced, [], [cause("c1")]) == (traced, [])


def test_a_cause_stands_in_for_a_tunnel_that_was_not_checked():
    unknown = result(None, outcome="unknown")
    assert match_causes(unknown, [], [cause("c2")])[0].answer == phrase("trace_answer.likely_tunnel", x="c1", y="c2")
    assert match_causes(unknown, [], [])[0].answer == match_causes(result(), [], [cause("c2")])[0].answer == "measured"


def test_a_rule_explains_the_losses_on_its_side_of_the_tunnel():
    def explained(host, key):
        return {reason.name for reason in LossReason if added(result(reason.name), host, key, certain=False) == "rule_may_drop"}

    either = {ALL_LOST, "SOME_LOST_IN_TUNNEL", "UNLOCATED", "UNLOCATED_EITHER_DIRECTION"}
    assert explained("c1", "gre out") == either | {"NOT_ON_WIRE", "LOST_IN_SENDER_HOST"}
    assert explained("c2", "gre") == either | {"LOST_IN_RECEIVER_HOST"}
    assert explained("c1", "gre") == explained("c2", "gre out") == set()
    assert added(result(ALL_LOST, there("c1", None), home("c1", False), there("c2", False)), "c1") == "rule_drops"


def test_only_a_certain_rule_brings_its_remedy():
    assert [with_rule(result(), "c2", **options).fix for options in ({}, {"certain": False}, {"remedy": ""})] == [
        "remedy",
        "usual",
        "usual",
    ]


def test_the_rule_is_tried_on_the_tunnel_packet():
    tried = []

    def rule(firewall, packet):
        tried.append(firewall | packet)
        return "", True

    assert added(result(), "c2", rule=rule) == added(result(), "c2", "gre out", rule=rule) == ""
    assert tried == [
        {"of": "c2", "source": C1, "destination": C2, "protocol": "udp", "port": 6677, "outgoing": False},
        {"of": "c2", "source": C2, "destination": C1, "protocol": "gre", "port": None, "outgoing": True},
    ]


def test_no_rule_is_added_without_a_loss_a_tunnel_or_a_firewall():
    assert added(result(None), "c2") == added(result(), "c2", name="bgp") == added(result(), "c3") == ""
    assert (
        added(result(), "c1", ends=[[WALLS.sender], [WALLS.sender]])
        == added(result(), "c2", ends=[[WALLS.sender], [forward().receiver]])
        == ""
    )


def test_of_several_uplinks_the_one_in_use_is_tried():
    uplinks = [forward(b_on="c3").receiver, WALLS.receiver]
    for ends, key in (([[WALLS.sender], uplinks], "gre"), ([uplinks, [WALLS.sender]], "gre out")):
        assert (
            added(result(), "c2", key, ends=ends)
            == added(result(ALL_LOST, home("c3"), there("c2"), hosts=()), "c2", key, ends=ends)
            == "rule_drops"
        )
        assert added(result(hosts=("c1",)), "c2", key, ends=ends) == ""


def test_a_certain_rule_further_on_is_a_second_fault_unless_packets_get_past_it():
    def second(host, *observations, **options):
        return added(result("TAP_DOWN", *observations), host, **options)

    assert {
        second("c2"),
        second("c1"),
        second("c2", there("c1"), home("c2"), there("c2", None)),
        second("c1", there("c1"), home("c2")),
    } == {"also"}
    assert {second("c2", there("c2")), second("c1", home("c1")), second("c2", certain=False)} == {""}
    silent = with_rule(result("VM_SENDS_NOTHING"), "c2")
    assert (phrase_keys(silent.answer), silent.hosts, silent.fix) == (["backed_off"], ("c2",), "remedy")


def test_a_pair_of_exactly_the_two_hosts_impairs_a_path():
    assert explains(cause("c1", kind="pair", peer="c2"), result(None, outcome="works"))


def test_an_unresponsive_host_has_no_rule_and_a_rule_without_remedy_keeps_the_fix():
    assert added(result(), "c2", ends=[[WALLS.sender], [forward(b_facts=None).receiver]]) == ""
    assert with_rule(result("VM_SENDS_NOTHING"), "c2", remedy="").fix == "usual"
