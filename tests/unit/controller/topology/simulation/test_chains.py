# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Chains and jumps. Source: Chain, Rule, NatRule and InAndOutFilters."""

from __future__ import annotations

from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    UDP,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
)

from tests.support.clouds.small_cloud import (
    UPLINK,
    routed,
    rule,
    switched,
    why_not_simulated,
)


class Passage(NamedTuple):
    applied: list[str]  # the IDs of rules; "web-in/2" is the second rule of chain web-in
    arrives: bool


def send_to_web2(cloud):
    """Send a packet from web to web2, and return the rules that were applied and whether it arrived."""
    outcome = cloud.send("web", switched())
    return Passage([step.rule.id for step in outcome.steps if step.rule], outcome.disposition is Disposition.DELIVERED)


def jump(chain):
    return rule("jump", jump_chain=chain)


def test_a_chain_accepts_at_its_end(cloud):
    cloud.filter_in("web", rule("drop", protocol=UDP))
    assert send_to_web2(cloud) == Passage([], arrives=True)


@pytest.mark.parametrize(("action", "arrives"), [("accept", True), ("return", True), ("drop", False), ("reject", False)])
def test_the_first_matching_rule_ends_the_chain(cloud, action, arrives):
    cloud.filter_in("web", rule(action), rule("drop"))
    assert send_to_web2(cloud) == Passage(["web-in/1"], arrives)


def test_continue_and_trace_decide_nothing(cloud):
    cloud.filter_in("web", rule("continue"), rule("trace"), rule("drop"))
    assert send_to_web2(cloud) == Passage(["web-in/1", "web-in/3"], arrives=False)


@pytest.mark.parametrize(("action", "arrives"), [("accept", True), ("drop", False)])
def test_a_verdict_inside_a_jump_ends_the_whole_filter(cloud, action, arrives):
    cloud.filter_in("web", jump(cloud.add_chain("inner", rule(action))), rule("drop"))
    assert send_to_web2(cloud) == Passage(["web-in/1", "inner/1"], arrives)


def test_return_goes_on_after_the_jump(cloud):
    cloud.filter_in("web", jump(cloud.add_chain("inner", rule("return"), rule("accept"))), rule("drop"))
    assert send_to_web2(cloud) == Passage(["web-in/1", "inner/1", "web-in/2"], arrives=False)


def test_a_second_jump_to_a_chain_is_skipped(cloud):
    cloud.filter_in("web", jump(cloud.add_chain("inner", rule("continue"))), jump("inner"))
    assert send_to_web2(cloud) == Passage(["web-in/1", "inner/1", "web-in/2"], arrives=True)


def test_a_loop_of_jumps_ends(cloud):
    cloud.filter_in("web", jump(cloud.add_chain("inner", jump("web-in"))))
    assert send_to_web2(cloud) == Passage(["web-in/1", "inner/1"], arrives=True)


def test_accept_ends_only_one_filter_and_the_next_may_enter_the_same_chain(cloud):
    cloud.add_chain("shared", rule("continue"))
    cloud.routers["r"]["out_filters"] = [cloud.add_chain("firewall", jump("shared"), rule("accept"))]
    cloud.filter_out("r", jump("shared"), rule("drop"))
    rules = [step.rule.id for step in cloud.send("web", routed()).steps if step.rule]
    assert rules == ["firewall/1", "shared/1", "firewall/2", "r-out/1", "shared/1", "r-out/2"]


@pytest.mark.parametrize(
    ("action", "rules", "arrives"),
    [
        ("accept", ["web-in/1", "inner/1"], True),
        ("return", ["web-in/1", "inner/1", "web-in/2"], False),
        ("continue", ["web-in/1", "inner/1", "inner/2"], True),
    ],
)
def test_a_nat_rule_is_followed_by_its_action(cloud, action, rules, arrives):
    snat = rule("snat", targets=[UPLINK], target_ports=[[0, 0]], action=action)
    cloud.filter_in("web", jump(cloud.add_chain("inner", snat, rule("accept"))), rule("drop"))
    assert send_to_web2(cloud) == Passage(rules, arrives)


@pytest.mark.parametrize("action", ["drop", "jump", "masquerade", None])
def test_a_nat_rule_with_an_unknown_action_is_not_simulated(cloud, action):
    cloud.filter_in("web", rule("snat", targets=[UPLINK], target_ports=[[0, 0]], action=action))
    assert why_not_simulated(cloud.send("web", switched())) == "rule web-in/1 of type snat is not modelled"


def test_a_nat_rule_that_cannot_be_applied_does_not_match(cloud):
    cloud.filter_in("web", rule("rev_snat", action="accept"), rule("drop"))
    assert send_to_web2(cloud) == Passage(["web-in/2"], arrives=False)


def test_an_unknown_rule_type_matters_only_if_it_matches(cloud):
    cloud.filter_in("web", rule("l2_transform", protocol=UDP, action="accept"))
    assert send_to_web2(cloud) == Passage([], arrives=True)
    assert "of type l2_transform" in why_not_simulated(cloud.send("web", switched(protocol=UDP)))


def test_a_jump_without_a_target_is_not_simulated(cloud):
    cloud.filter_in("web", jump(None))
    assert "jumps to no chain" in why_not_simulated(cloud.send("web", switched()))


def test_a_chain_whose_rules_were_not_read_is_named_as_the_reason_to_stop(cloud):
    cloud.filter_in("web", rule("drop"))
    cloud.unread.add("web-in.rules")
    assert "(web-in.rules)" in cloud.send("web", switched()).terminations[0].detail


@pytest.mark.parametrize(("jumps", "disposition"), [(100, Disposition.DELIVERED), (101, Disposition.NOT_SIMULATED)])
def test_jumps_are_followed_a_hundred_deep(cloud, jumps, disposition):
    cloud.filter_in("web", jump("1"))
    for depth in range(1, jumps):
        cloud.add_chain(str(depth), jump(str(depth + 1)))
    cloud.add_chain(str(jumps))
    assert cloud.send("web", switched()).disposition is disposition
