# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test comparing a measured result with the simulation of the virtual topology."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.comparison import (
    compare_with_topology,
    diagnose_by_topology,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.conclude.result import TraceResult
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.localize.loss_reason import (
    AGENT_CHECKS,
    LossReason,
)
from msgspec.structs import replace

from tests.support.traces.flows import arrived_flow, sent_flow
from tests.support.traces.layout import HTTP
from tests.support.traces.measurements import a_to_b, simulation
from tests.support.traces.results import hop_marks, reply_hop, request_hop, sentences

# Results of the simulation.
REACHES, NO_VERDICT, MAY_BLOCK = simulation("reaches"), simulation("unknown"), simulation("depends")
BLOCKED, BLOCKED_BY_RULE = simulation("blocked"), simulation("blocked", by_rule=True)

# Results of the measurements.
WORKS = TraceResult("works", "measured", (request_hop("c1"), reply_hop("c1")), ("c1", "c2"), checks=("x",))
UNKNOWN = TraceResult("unknown", "measured", (request_hop("c1"), request_hop("c2", seen=None)), ("c2",))

TCP_FLOW = sent_flow(protocol=TCP)


def broken(reason, hosts=("c2",)):
    """Build a measured result in which the requests pass c1 and are lost on c2, for the reason of this name."""
    return TraceResult("broken", "measured", (request_hop("c1"), request_hop("c2", seen=False)), hosts, LossReason[reason])


def compare(measured, simulated, *flows, service=HTTP, **options):
    """Compare a measured result with a simulation. The other arguments are those of a_to_b()."""
    return compare_with_topology(measured, a_to_b(*flows, service=service, simulated=simulated, **options))


def conclusion(measured, simulated, *flows, **options):
    """Return the outcome of compare(), and the sentences that it added."""
    result = compare(measured, simulated, *flows, **options)
    return result.outcome, sentences(result.answer.replace(measured.answer, ""))


def test_a_topology_that_delivers_is_mentioned_unless_the_path_works():
    assert conclusion(WORKS, REACHES) == ("works", [])
    assert conclusion(UNKNOWN, REACHES) == ("unknown", ["The virtual topology delivers"])
    assert conclusion(broken("TAP_DOWN"), REACHES) == ("broken", ["The virtual topology delivers"])


def test_a_result_gets_the_simulation_attached_and_is_not_compared_twice():
    assert compare(WORKS, REACHES).expected.reaches
    already_compared = replace(broken("SENDER_AGENT_DROPS"), expected=REACHES)
    assert compare(already_compared, BLOCKED) is already_compared


def test_a_block_replaces_a_loss_and_the_hops_that_only_follow_from_it():
    """The hop on c2 that missed the packets is removed, and only that on c1 remains."""
    result = compare(broken("VM_DOES_NOT_REPLY"), BLOCKED)
    assert result.reason is LossReason.BLOCKED_BY_TOPOLOGY
    assert (result.hosts, result.fix) == (("c1",), "the fix")
    assert hop_marks(result) == "+"


def test_a_block_is_broken_if_it_is_certain_or_a_fault():
    assert conclusion(UNKNOWN, BLOCKED) == ("broken", ["The virtual topology stops"])
    assert conclusion(UNKNOWN, MAY_BLOCK) == ("unknown", ["The virtual topology may"])
    assert conclusion(UNKNOWN, simulation("depends", is_fault=True)) == ("broken", ["The virtual topology may"])


def test_it_is_pointed_out_if_a_rule_blocks_a_service_that_had_to_be_guessed():
    assert conclusion(UNKNOWN, BLOCKED_BY_RULE, service=ANY) == ("broken", ["The virtual topology stops", "was simulated because no"])
    assert conclusion(UNKNOWN, BLOCKED_BY_RULE, service=HTTP) == ("broken", ["The virtual topology stops"])
    assert conclusion(UNKNOWN, BLOCKED, service=ANY) == ("broken", ["The virtual topology stops"])


@pytest.mark.parametrize("kind", ["dhcp", "metadata"])
def test_the_service_of_dhcp_and_metadata_is_no_guess(kind):
    assert conclusion(UNKNOWN, BLOCKED_BY_RULE, service=ANY, b_kind=kind) == ("broken", ["The virtual topology stops"])


def test_a_rule_against_a_guessed_service_is_ignored_if_other_traffic_is_forwarded():
    assert conclusion(UNKNOWN, BLOCKED_BY_RULE, TCP_FLOW, service=ANY) == ("unknown", [])
    assert conclusion(UNKNOWN, BLOCKED_BY_RULE, arrived_flow(), a_security_groups=True, a_tap_from_vm=99, service=ANY) == (
        "unknown",
        [],
    )  # flowless pings
    assert conclusion(WORKS, BLOCKED_BY_RULE, service=ANY) == ("works", [])


def test_a_block_of_all_services_is_contradicted_by_any_traffic_that_works():
    assert conclusion(WORKS, BLOCKED, service=ANY) == ("unknown", ["not follow the virtual"])


def test_a_working_round_trip_despite_a_block_is_unknown_and_names_the_senders_agent():
    result = compare(WORKS, BLOCKED_BY_RULE)
    assert result.outcome == "unknown"
    assert result.answer.startswith("The agent on c1 ")
    assert (result.fix, result.checks) == ("the fix", ())


def test_a_working_round_trip_is_unknown_if_the_topology_may_block_it():
    assert conclusion(WORKS, MAY_BLOCK) == ("unknown", ["The virtual topology may"])


def test_a_forwarding_flow_contradicts_a_rule_that_drops_the_request():
    assert conclusion(broken("VM_DOES_NOT_REPLY"), BLOCKED_BY_RULE, TCP_FLOW) == ("broken", ["not follow the virtual"])
    assert conclusion(replace(WORKS, observations=()), BLOCKED_BY_RULE, TCP_FLOW) == ("unknown", ["not follow the virtual"])


@pytest.mark.parametrize(
    "measured",
    [
        pytest.param(replace(WORKS, observations=(request_hop("c1"),)), id="only requests were seen"),
        pytest.param(replace(WORKS, reason=LossReason.REFUSED_BY_RESET), id="they were refused"),
        pytest.param(replace(UNKNOWN, observations=(reply_hop("c1", seen=None),)), id="the replies were not checked"),
    ],
)
def test_only_a_whole_round_trip_contradicts_a_block_that_is_not_a_rule(measured):
    assert conclusion(measured, BLOCKED, TCP_FLOW) == ("broken", ["The virtual topology stops"])


@pytest.mark.parametrize("reason", ["DETOUR_VIA_GATEWAY", "TUNNELLED_TO_WRONG_HOST"])
def test_a_flow_that_forwards_elsewhere_does_not_contradict_a_rule(reason):
    assert conclusion(broken(reason), BLOCKED_BY_RULE, TCP_FLOW) == ("broken", ["The virtual topology stops"])


def test_probes_do_not_contradict_a_rule_because_they_pass_as_replies():
    assert conclusion(WORKS, BLOCKED_BY_RULE, probed=True) == ("broken", ["The virtual topology stops"])


# The faults of a host that the topology shows as an inactive port or a missing route.
HOST_FAULTS = {"PORT_UNBOUND", "TAP_MISSING", "TAP_DOWN", "TAP_NOT_IN_DATAPATH", "PORT_INACTIVE", "UPLINK_DOWN", "NOT_ANNOUNCED"}
HOST_FAULTS |= {"SENDER_AGENT_DOWN", "SENDER_AGENT_DOWN_UNTRACED", "RECEIVER_AGENT_DOWN", "VM_IDLE", "VM_BROKEN"}
INDEPENDENT_OF_TOPOLOGY = HOST_FAULTS | {"SENDER_TAP_DROPS", "WRONG_SOURCE_IP", "PATH_MTU_EXCEEDED", "SOME_LOST_IN_TUNNEL"}
PORT_OF_B_IS_INACTIVE = {"simulated": simulation("blocked", blames="port-b"), "b_port_active": False}


def reasons_concluded_as(expected, simulated, *flows, **options):
    """Return the names of all losses for which conclusion() gives this result."""
    return {reason.name for reason in LossReason if conclusion(broken(reason.name), simulated, *flows, **options) == expected}


def test_a_block_is_a_second_fault_beside_a_loss_that_the_topology_cannot_cause():
    assert reasons_concluded_as(("broken", ["There is a second"]), BLOCKED) == INDEPENDENT_OF_TOPOLOGY


def test_a_total_loss_in_the_tunnel_stays_beside_a_block_if_a_flow_forwards_the_packets():
    assert reasons_concluded_as(("broken", ["There is a second"]), BLOCKED, TCP_FLOW) == INDEPENDENT_OF_TOPOLOGY | {
        "NOT_ON_WIRE",
        "ALL_LOST_IN_TUNNEL",
    }


def test_an_inactive_port_is_the_same_fault_as_one_of_its_own_host():
    """The port of b is on c2. A broken tap on c1 is therefore a second fault."""
    assert reasons_concluded_as(("broken", []), **PORT_OF_B_IS_INACTIVE) == HOST_FAULTS
    assert conclusion(broken("TAP_DOWN", hosts=("c1",)), **PORT_OF_B_IS_INACTIVE) == ("broken", ["There is a second"])


def test_an_inactive_port_points_to_the_agent_on_its_host():
    result = compare(UNKNOWN, **PORT_OF_B_IS_INACTIVE)
    assert (result.hosts, result.checks) == (("c2",), AGENT_CHECKS)


@pytest.mark.parametrize("groups", [{"a_security_groups": True}, {"b_security_groups": True}])
def test_probes_prove_nothing_about_security_groups_that_were_not_simulated(groups):
    assert conclusion(WORKS, NO_VERDICT, probed=True, **groups) == ("unknown", ["Probes do not test"])
    assert compare(WORKS, NO_VERDICT, probed=True, **groups).checks == ()


def test_a_result_that_does_not_rest_on_probes_through_security_groups_needs_no_simulation():
    assert conclusion(WORKS, NO_VERDICT, probed=True) == ("works", [])
    assert conclusion(WORKS, NO_VERDICT, a_security_groups=True) == ("works", [])
    assert conclusion(broken("TAP_DOWN"), NO_VERDICT, probed=True, a_security_groups=True) == ("broken", [])


@pytest.mark.parametrize(("disabled", "vm", "host"), [({"a_port_admin_up": False}, "a", "c1"), ({"b_port_admin_up": False}, "b", "c2")])
def test_a_disabled_port_is_named_without_the_simulation(disabled, vm, host):
    result = compare(UNKNOWN, NO_VERDICT, **disabled)
    assert (result.reason, result.hosts) == (LossReason.PORT_DOWN, (host,))
    assert f"The port of {vm} " in result.fault
    assert hop_marks(result) == "+-"


def test_a_disabled_port_is_a_second_fault_beside_a_broken_tap():
    assert conclusion(broken("TAP_DOWN"), NO_VERDICT, a_port_admin_up=False) == ("broken", ["There is a second"])


# ---- destinations to which packets are not followed


def conclusion_by_topology(simulated, **options):
    """Diagnose by the simulation and the sender's host alone, and return the outcome, the answer and the fix."""
    result = diagnose_by_topology(a_to_b(simulated=simulated, **options))
    return result.outcome, sentences(result.answer), sentences(result.fix)


def test_the_topology_proves_dhcp_if_the_senders_tap_was_checked():
    assert conclusion_by_topology(REACHES, b_kind="dhcp") == ("works", ["address by DHCP, and"], [])
    assert conclusion_by_topology(REACHES, b_kind="dhcp", a_links=None) == ("unknown", ["address by DHCP, but"], ["in the inventory, and"])


def test_the_topology_does_not_prove_the_metadata_service():
    assert conclusion_by_topology(REACHES, b_kind="metadata") == ("unknown", ["reach the metadata service"], ["does not answer, check"])


def test_checking_an_address_is_advised_unless_a_virtual_router_answers_for_it():
    """In REACHES the request arrives at no port, as when a virtual router answers it."""
    delivered_to_a_port = simulation("reaches", has_reply=True)
    assert conclusion_by_topology(delivered_to_a_port, b_kind="address") == ("unknown", ["is not a VM"], ["does not answer, trace"])
    assert conclusion_by_topology(REACHES, b_kind="address") == ("unknown", ["is not a VM"], [])


def test_with_a_healthy_sender_the_simulation_decides():
    assert conclusion_by_topology(NO_VERDICT) == ("unknown", ["Nothing is known to be broken, but"], [])
    assert conclusion_by_topology(BLOCKED) == ("broken", ["The virtual topology stops"], ["the fix"])


def test_the_senders_tap_and_then_its_agent_come_before_the_topology():
    assert conclusion_by_topology(REACHES, a_agent_alive=False, a_carrier=False) == ("broken", ["is down, or has"], ["Start the VM, or"])
    assert conclusion_by_topology(REACHES, a_agent_alive=False) == ("broken", ["with NSDB, so it"], ["Start the agent on"])


def test_the_uplink_of_an_external_sender_is_not_checked():
    assert conclusion_by_topology(NO_VERDICT, a_external=True, a_carrier=False) == ("unknown", ["Nothing is known to be broken, but"], [])


def test_a_block_is_a_second_fault_beside_the_senders_tap_unless_it_is_that_taps_port():
    unplugged = {"a_carrier": False, "a_port_active": False}
    assert conclusion_by_topology(BLOCKED, **unplugged) == ("broken", ["There is a second"], ["Start the VM, or"])
    assert conclusion_by_topology(simulation("blocked", blames="port-a"), **unplugged) == (
        "broken",
        ["is down, or has"],
        ["Start the VM, or"],
    )


@pytest.mark.parametrize("agent_alive", [True, False])
def test_a_diagnosis_by_topology_names_the_senders_host(agent_alive):
    assert diagnose_by_topology(a_to_b(simulated=REACHES, b_kind="dhcp", a_agent_alive=agent_alive)).hosts == ("c1",)
