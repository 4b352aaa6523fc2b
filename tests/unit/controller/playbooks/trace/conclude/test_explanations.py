# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which diagnosed causes and firewall rules explain a trace."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.causes import match_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.firewall import add_firewall_rule
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import TraceResult
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import LossReason
from msgspec.structs import asdict, replace

from tests.support.traces.layout import IP_C1, IP_C2
from tests.support.traces.measurements import a_to_b
from tests.support.traces.results import reply_hop, request_hop, sentences

ALL_LOST = "ALL_LOST_IN_TUNNEL"
_WITH_FIREWALLS = a_to_b(a_firewall={"of": "c1"}, b_firewall={"of": "c2"})
VM_A, VM_B = _WITH_FIREWALLS.sender, _WITH_FIREWALLS.receiver


def trace_result(reason, *hops, hosts=("c1", "c2"), outcome="broken"):
    """Build a result with a loss of this name, if any. Its fix is "usual", and any underlay check may explain it."""
    return TraceResult(outcome, "measured", hops, hosts, reason and LossReason[reason], "fault", "usual", ("underlay.",))


DEAD_TUNNEL = trace_result(ALL_LOST)  # from c1 to c2
WORKS = trace_result(None, outcome="works")


# ---- the causes of a diagnosis


def cause_on(*hosts, check="underlay.link", kind="link", **subject):
    """Build a cause with one finding on each host."""
    return {"findings": [{"check": check, "subject": asdict(Subject(kind, host, **subject))} for host in hosts]}


def explains(cause, result):
    _amended, matching = match_causes(result, [VM_A.endpoint], [cause])
    return matching == [cause]


def test_a_cause_must_have_a_host_or_peer_on_the_path():
    assert explains(cause_on("c1"), DEAD_TUNNEL)
    assert explains(cause_on("c3", "c2"), DEAD_TUNNEL)
    assert explains(cause_on("c3", peer="c2"), DEAD_TUNNEL)
    assert not explains(cause_on("c3"), DEAD_TUNNEL)


def test_a_cause_must_come_from_a_check_that_the_result_lists():
    """The result lists only the underlay's checks."""
    assert not explains(cause_on("c1", check="bgp.peer"), DEAD_TUNNEL)


@pytest.mark.parametrize(("interface", "expected"), [("tap-a", True), ("eth0", True), ("tap-x", False)])
def test_a_cause_must_not_be_about_the_tap_of_another_vm(interface, expected):
    """tap-a belongs to the traced VM, and tap-x to another."""
    assert explains(cause_on("c1", name=interface), DEAD_TUNNEL) == expected


@pytest.mark.parametrize("kind", ["pair", "route"])
def test_both_ends_of_a_pair_or_route_must_lie_on_the_path(kind):
    assert explains(cause_on("c1", kind=kind, peer="c2"), DEAD_TUNNEL)
    assert explains(cause_on("c1", kind=kind, peer=""), DEAD_TUNNEL)
    assert not explains(cause_on("c1", kind=kind, peer="c3"), DEAD_TUNNEL)
    assert explains(cause_on("c1", kind=kind, peer="c3"), trace_result(ALL_LOST, request_hop("c3")))


@pytest.mark.parametrize(
    ("host", "blocked", "stops_c1_to_c2"), [("c1", "gre out", True), ("c1", "gre", False), ("c2", "gre out", False), ("c2", "gre", True)]
)
def test_a_firewall_must_stop_the_tunnel_in_the_direction_of_the_loss_if_that_is_known(host, blocked, stops_c1_to_c2):
    """The rule "gre out" stops outgoing packets, and "gre" incoming ones. An unlocated loss has no known direction."""
    firewall = cause_on(host, check="underlay.firewall", name="tunnel", key=blocked)
    assert explains(firewall, DEAD_TUNNEL) == stops_c1_to_c2
    assert explains(firewall, trace_result("UNLOCATED"))


def test_a_firewall_that_stops_another_service_explains_nothing():
    assert not explains(cause_on("c2", check="underlay.firewall", name="zookeeper"), DEAD_TUNNEL)


def test_a_cause_about_both_hosts_impairs_a_path_that_works():
    result, causes = match_causes(WORKS, [], [cause_on("c1"), cause_on("c1", "c2")])
    assert causes == [cause_on("c1", "c2")]
    assert (result.outcome, result.reason) == ("broken", LossReason.TUNNEL_IMPAIRED)
    assert result.answer == "Packets get there and back, but a fault between c1 and c2 may affect some of them."


def test_a_pair_of_exactly_the_two_hosts_impairs_a_path_that_works():
    assert explains(cause_on("c1", kind="pair", peer="c2"), WORKS)


@pytest.mark.parametrize("hosts", [("c1", "c2"), ("c1",)])
def test_a_cause_about_one_host_does_not_impair_a_path_that_works(hosts):
    works = replace(WORKS, hosts=hosts)
    assert match_causes(works, [], [cause_on("c1")]) == (works, [])


@pytest.mark.parametrize(
    ("result", "causes", "answer"),
    [
        (
            trace_result(None, outcome="unknown"),
            [cause_on("c2")],
            "Not every hop could be checked, but packets are probably lost in the tunnel between c1 and c2.",
        ),
        (trace_result(None, outcome="unknown"), [], "measured"),
        (DEAD_TUNNEL, [cause_on("c2")], "measured"),
    ],
)
def test_a_cause_replaces_the_answer_only_if_the_tunnel_could_not_be_checked(result, causes, answer):
    amended, _matching = match_causes(result, [], causes)
    assert amended.answer == answer


# ---- firewall rules against tunnel packets


def with_rule(
    result, *, on, blocks="udp/6677", certain=True, service="tunnel", remedy="remedy", sources=(VM_A,), destinations=(VM_B,), evaluate=None
):
    """Amend a result, given a firewall finding on one host.

    Args:
        blocks: The finding's key. It ends with " out" for an outgoing rule.
        certain: Whether the rule certainly drops the tunnel packets, or only may.
        evaluate: Returns the rule for a packet and whether it is certain, instead.
    """
    finding = SimpleNamespace(subject=Subject("port", on, service, key=blocks), remedy=remedy)
    return add_firewall_rule(result, [sources, destinations], iter([finding]), evaluate or (lambda *_: ("drop", certain)))


def sentences_added(result, **rule):
    """Return the keys of the sentences that with_rule() adds to the answer. "also" introduces a second fault."""
    return sentences(with_rule(result, **rule).answer.removeprefix(result.answer))


ON_EITHER_SIDE = {ALL_LOST, "SOME_LOST_IN_TUNNEL", "UNLOCATED", "UNLOCATED_EITHER_DIRECTION"}


@pytest.mark.parametrize(
    ("host", "blocks", "expected"),
    [
        ("c1", "gre out", ON_EITHER_SIDE | {"NOT_ON_WIRE", "LOST_IN_SENDER_HOST"}),
        ("c2", "gre", ON_EITHER_SIDE | {"LOST_IN_RECEIVER_HOST"}),
        ("c1", "gre", set()),  # these two stop only the return path
        ("c2", "gre out", set()),
    ],
)
def test_a_rule_explains_the_losses_on_its_side_of_the_tunnel(host, blocks, expected):
    added = {reason.name: sentences_added(trace_result(reason.name), on=host, blocks=blocks, certain=False) for reason in LossReason}
    assert {reason for reason, sentences in added.items() if sentences == ["may be stopping these"]} == expected


def test_the_first_hop_that_missed_the_packets_gives_the_direction():
    """That hop is a reply's, and replies go from c2 to c1, where an incoming rule stops them."""
    replies_are_lost = trace_result(ALL_LOST, request_hop("c1", seen=None), reply_hop("c1", seen=False), request_hop("c2", seen=False))
    assert sentences_added(replies_are_lost, on="c1") == ["stops these tunnel packets"]


def test_only_a_certain_rule_with_a_remedy_replaces_the_fix():
    assert with_rule(DEAD_TUNNEL, on="c2").fix == "remedy"
    assert with_rule(DEAD_TUNNEL, on="c2", certain=False).fix == "usual"
    assert with_rule(DEAD_TUNNEL, on="c2", remedy="").fix == "usual"


@pytest.mark.parametrize(
    ("blocks", "expected"),
    [
        ("udp/6677", {"source": IP_C1, "destination": IP_C2, "protocol": "udp", "port": 6677, "outgoing": False}),
        ("gre out", {"source": IP_C2, "destination": IP_C1, "protocol": "gre", "port": None, "outgoing": True}),
    ],
)
def test_the_firewall_is_evaluated_for_the_tunnel_packet_between_these_hosts(blocks, expected):
    tried = []

    def find_no_rule(firewall, packet):
        tried.append((firewall, packet))
        return "", True

    assert sentences_added(DEAD_TUNNEL, on="c2", blocks=blocks, evaluate=find_no_rule) == []
    assert tried == [({"of": "c2"}, expected)]


def test_no_rule_is_added_without_a_loss_or_from_a_finding_about_another_service_or_host():
    assert sentences_added(trace_result(None), on="c2") == []
    assert sentences_added(DEAD_TUNNEL, on="c2", service="bgp") == []
    assert sentences_added(DEAD_TUNNEL, on="c3") == []


def test_no_rule_is_added_within_one_host_or_if_the_firewall_is_unknown():
    assert sentences_added(DEAD_TUNNEL, on="c1", destinations=[VM_A]) == []
    assert sentences_added(DEAD_TUNNEL, on="c2", destinations=[a_to_b(b_firewall=None).receiver]) == []
    assert sentences_added(DEAD_TUNNEL, on="c2", destinations=[a_to_b(b_facts=None).receiver]) == []


UPLINKS_ON_C3_AND_C2 = [a_to_b(b_runs_on="c3").receiver, VM_B]


@pytest.mark.parametrize(
    "rule",
    [
        pytest.param({"blocks": "gre", "sources": [VM_A], "destinations": UPLINKS_ON_C3_AND_C2}, id="outbound"),
        pytest.param({"blocks": "gre out", "sources": UPLINKS_ON_C3_AND_C2, "destinations": [VM_A]}, id="inbound"),
    ],
)
def test_of_several_uplinks_the_one_that_the_requests_take_is_tried(rule):
    named_as_host = trace_result(ALL_LOST, hosts=("c1", "c2"))
    passed_by_requests = trace_result(ALL_LOST, reply_hop("c3"), request_hop("c2"), hosts=())
    not_on_path = trace_result(ALL_LOST, hosts=("c1",))
    assert sentences_added(named_as_host, on="c2", **rule) == ["stops these tunnel packets"]
    assert sentences_added(passed_by_requests, on="c2", **rule) == ["stops these tunnel packets"]
    assert sentences_added(not_on_path, on="c2", **rule) == []


@pytest.mark.parametrize(
    ("host", "hops", "expected"),
    [
        # An incoming rule on c2 stops requests, and one on c1 stops replies.
        ("c2", [], ["There is a second"]),
        ("c2", [request_hop("c1"), reply_hop("c2"), request_hop("c2", seen=None)], ["There is a second"]),
        ("c2", [request_hop("c2")], []),
        ("c1", [], ["There is a second"]),
        ("c1", [request_hop("c1"), reply_hop("c2")], ["There is a second"]),
        ("c1", [reply_hop("c1")], []),
    ],
)
def test_a_certain_rule_is_a_second_fault_beside_a_broken_tap_unless_packets_were_seen_beyond_it(host, hops, expected):
    assert sentences_added(trace_result("TAP_DOWN", *hops), on=host) == expected


def test_a_rule_that_only_may_drop_is_no_second_fault():
    assert sentences_added(trace_result("TAP_DOWN"), on="c2", certain=False) == []


def test_a_certain_rule_explains_a_silent_sender_because_senders_back_off():
    result = with_rule(trace_result("VM_SENDS_NOTHING"), on="c2")
    assert sentences(result.answer) == ["No traffic was seen"]
    assert (result.hosts, result.fix) == (("c2",), "remedy")
    assert with_rule(trace_result("VM_SENDS_NOTHING"), on="c2", remedy="").fix == "usual"
