# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test comparing a measured result with the simulation of the virtual topology."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.comparison import (
    compare_with_topology,
    diagnose_by_topology,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.conclude.result import TraceResult
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.localize.loss_reason import AGENT_CHECKS, LossReason
from msgspec.structs import replace

from tests.support.traces.measurements import HTTP, arrived, expectation, forward, home, marks, phrase_keys, sent, there

BLOCKED, BY_RULE, REACHES = expectation("blocked"), expectation("blocked", rule=True), expectation("reaches")
WORKS = TraceResult("works", "measured", (there("c1"), home("c1")), ("c1", "c2"), checks=("x",))
UNKNOWN = TraceResult("unknown", "measured", (there("c1"), there("c2", None)), ("c2",))


def broken(reason, hosts=("c2",)):
    return TraceResult("broken", "measured", (there("c1"), there("c2", False)), hosts, LossReason[reason])


def compare(result, expected, *flows, **options):
    return compare_with_topology(result, forward(*flows, **{"service": HTTP, "expected": expected} | options))


def verdict(*arguments, **options):
    result = compare(*arguments, **options)
    return " ".join([result.outcome, *phrase_keys(result.answer)])


def diagnosed(expected, **options):
    result = diagnose_by_topology(forward(expected=expected, **options))
    return " ".join([result.outcome, *phrase_keys(result.answer), *phrase_keys(result.fix)])


def test_a_topology_that_delivers_is_cleared_unless_all_works():
    assert [verdict(result, REACHES) for result in (WORKS, UNKNOWN, broken("TAP_DOWN"))] == ["works", "unknown delivers", "broken delivers"]
    assert compare(WORKS, REACHES).expected.reaches
    compared = replace(broken("SENDER_AGENT_DROPS"), expected=REACHES)
    assert compare(compared, BLOCKED) is compared


def test_a_block_replaces_the_hops_that_only_follow_from_it():
    result = compare(broken("VM_DOES_NOT_REPLY"), BLOCKED)
    assert (result.reason, result.hosts, result.fix, marks(result)) == (LossReason.BLOCKED_BY_TOPOLOGY, ("c1",), "the fix", "+")
    answers_by_topology = (BLOCKED, expectation("depends"), expectation("depends", fault=True))
    assert [verdict(UNKNOWN, one) for one in answers_by_topology] == ["broken blocked", "unknown may_block", "broken may_block"]


def test_a_rule_against_assumed_traffic_counts_only_if_nothing_is_forwarded():
    assert [verdict(UNKNOWN, BY_RULE, service=ANY), verdict(UNKNOWN, BY_RULE), verdict(UNKNOWN, BLOCKED, service=ANY)] == [
        "broken blocked assumed",
        "broken blocked",
        "broken blocked",
    ]
    assert (
        verdict(UNKNOWN, BY_RULE, sent(protocol=TCP), service=ANY)
        == verdict(UNKNOWN, BY_RULE, arrived(), a_filtered=True, a_received=99, service=ANY)
        == "unknown"
    )
    assert [verdict(WORKS, one, service=ANY) for one in (BY_RULE, BLOCKED)] == ["works", "unknown forwards_anyway"]
    assert {verdict(UNKNOWN, BY_RULE, service=ANY, b_kind=kind) for kind in ("dhcp", "metadata")} == {"broken blocked"}


def test_only_a_whole_round_trip_or_a_forwarding_flow_contradicts_a_block():
    result = compare(WORKS, BY_RULE)
    assert (result.outcome, result.answer[0].values["x"], result.fix, result.checks) == ("unknown", "c1", "the fix", ())
    assert verdict(WORKS, expectation("depends")) == "unknown may_block"
    flow = sent(protocol=TCP)
    assert verdict(broken("VM_DOES_NOT_REPLY"), BY_RULE, flow) == "broken forwards_anyway"
    assert verdict(replace(WORKS, observations=()), BY_RULE, flow) == "unknown forwards_anyway"
    for result in (
        replace(WORKS, observations=(there("c1"),)),
        replace(WORKS, reason=LossReason.REFUSED_BY_RESET),
        replace(UNKNOWN, observations=(home("c1", None),)),
    ):
        assert verdict(result, BLOCKED, flow) == "broken blocked"
    assert {verdict(broken(reason), BY_RULE, flow) for reason in ("DETOUR_VIA_GATEWAY", "TUNNELLED_TO_WRONG_HOST")} == {"broken blocked"}
    assert verdict(WORKS, BY_RULE, probed=True) == "broken blocked"


def test_losses_that_the_topology_cannot_cause_stay_beside_a_block():
    def reasons(expected_verdict, *arguments, **options):
        return {reason.name for reason in LossReason if verdict(broken(reason.name), *arguments, **options) == expected_verdict}

    of_hosts = {"PORT_UNBOUND", "TAP_MISSING", "TAP_DOWN", "TAP_NOT_IN_DATAPATH", "PORT_INACTIVE", "UPLINK_DOWN", "NOT_ANNOUNCED"}
    of_hosts |= {"SENDER_AGENT_DOWN", "SENDER_AGENT_DOWN_UNTRACED", "RECEIVER_AGENT_DOWN"}
    of_hosts |= {"VM_IDLE", "VM_BROKEN"}
    independent = of_hosts | {"SENDER_TAP_DROPS", "WRONG_SOURCE_IP", "PATH_MTU_EXCEEDED", "SOME_LOST_IN_TUNNEL"}
    assert reasons("broken also", BLOCKED) == independent
    assert reasons("broken also", BLOCKED, sent(protocol=TCP)) == independent | {"NOT_ON_WIRE", "ALL_LOST_IN_TUNNEL"}
    inactive = expectation("blocked", subject="port-b")
    assert reasons("broken", inactive, b_active=False) == of_hosts
    assert verdict(broken("TAP_DOWN", ("c1",)), inactive, b_active=False) == "broken also"
    result = compare(UNKNOWN, inactive, b_active=False)
    assert (result.hosts, result.checks) == (("c2",), AGENT_CHECKS)


def test_probes_do_not_test_security_groups():
    for options in ({"a_filtered": True}, {"b_filtered": True}):
        assert verdict(WORKS, None, probed=True, **options) == "unknown filters_untested"
    assert compare(WORKS, None, probed=True, a_filtered=True).checks == ()
    assert [
        verdict(WORKS, None, probed=True),
        verdict(WORKS, None, a_filtered=True),
        verdict(broken("TAP_DOWN"), None, probed=True, a_filtered=True),
    ] == ["works", "works", "broken"]


def test_a_disabled_port_is_named_without_the_simulation():
    for side, host in (("a", "c1"), ("b", "c2")):
        result = compare(UNKNOWN, None, **{f"{side}_admin_up": False})
        assert (result.reason, result.hosts, result.fault[0].values["a"], marks(result)) == (LossReason.PORT_DOWN, (host,), side, "+-")
    assert verdict(broken("TAP_DOWN"), None, a_admin_up=False) == "broken also"


def test_only_dhcp_is_proven_by_the_topology():
    assert [diagnosed(REACHES, b_kind="dhcp"), diagnosed(REACHES, b_kind="dhcp", a_links=None)] == [
        "works dhcp_works",
        "unknown only_dhcp only_dhcp",
    ]
    assert [diagnosed(REACHES, b_kind="metadata"), diagnosed(REACHES, b_kind="address")] == [
        "unknown only_metadata only_metadata",
        "unknown only_address",
    ]
    assert diagnosed(expectation("reaches", reply=True), b_kind="address") == "unknown only_address only_address"
    assert [diagnosed(None), diagnosed(BLOCKED)] == ["unknown not_simulated", "broken blocked"]


def test_the_senders_tap_and_agent_come_before_the_topology():
    assert [diagnosed(REACHES, a_alive=False), diagnosed(REACHES, a_alive=False, a_carrier=False)] == [
        "broken agent_gone agent_gone",
        "broken tap_down tap_down",
    ]
    assert diagnosed(None, a_outside=True, a_carrier=False) == "unknown not_simulated"
    unplugged = {"a_carrier": False, "a_active": False}
    assert [diagnosed(one, **unplugged) for one in (BLOCKED, expectation("blocked", subject="port-a"))] == [
        "broken also tap_down",
        "broken tap_down tap_down",
    ]


def test_a_diagnosis_by_topology_names_the_senders_host():
    assert {diagnose_by_topology(forward(expected=REACHES, b_kind="dhcp", a_alive=alive)).hosts for alive in (True, False)} == {("c1",)}
