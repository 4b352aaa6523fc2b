# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare what was measured with what the virtual topology should do."""

from __future__ import annotations

from msgspec.structs import replace

from ....topology.endpoints.expected import Expectation
from ....topology.explain.drops import DropExplanation
from ..localize import agent_drops, taps
from ..localize.localization import lost
from ..localize.loss_reason import TAP_FAULTS, Loss, LossReason
from ..localize.trace import Trace, missed
from ..observe.measurements import Measurements
from ..observe.observation import API, Direction, Observations, all_checked, all_seen, ends_on_forward_path, in_direction, seen_observations
from .conclusion import conclude
from .loss import Suspects, find_suspects
from .result import TraceResult, unknown_result

# Faults of a host that show in the topology too.
_REFLECTED_IN_TOPOLOGY = (
    *TAP_FAULTS,
    LossReason.SENDER_AGENT_DOWN,
    LossReason.SENDER_AGENT_DOWN_UNTRACED,
    LossReason.RECEIVER_AGENT_DOWN,
    LossReason.NOT_ANNOUNCED,
)
# Losses that the topology cannot cause, and that are therefore a fault of their own.
_NOT_CAUSED_BY_TOPOLOGY = (
    *_REFLECTED_IN_TOPOLOGY,
    LossReason.SENDER_TAP_DROPS,
    LossReason.WRONG_SOURCE_IP,
    LossReason.PATH_MTU_EXCEEDED,
    LossReason.SOME_LOST_IN_TUNNEL,
)
# Losses that are independent of the topology only if flows show the packets entering the tunnel.
_TUNNEL_LOSSES = (LossReason.NOT_ON_WIRE, LossReason.ALL_LOST_IN_TUNNEL)
# Flows that forward packets elsewhere than to the receiver do not contradict a topology that stops them.
_MISROUTED = (LossReason.DETOUR_VIA_GATEWAY, LossReason.TUNNELLED_TO_WRONG_HOST)


def compare_with_topology(result: TraceResult, forward: Measurements) -> TraceResult:
    """Confirm, qualify or replace a measured result, according to the simulation of the same traffic.

    Args:
        forward: The measurements from source to destination. Their `expected` attribute is the simulation.
    """
    was_already_compared = bool(result.expected)  # as happens when the agent is seen to drop the packets
    if was_already_compared:
        return result
    expected = forward.expected
    if expected.explanation:  # the topology blocks the traffic, or may
        compared = _compare_with_blocking_topology(result, forward, expected.explanation)
    elif expected.reaches:
        compared = _prepend_topology_delivers(result, expected)
    else:  # the simulation reached no verdict
        compared = _add_disabled_port(_downgrade_if_groups_untested(result, forward), forward)
    return replace(compared, expected=expected)


def _prepend_topology_delivers(result: TraceResult, expected: Expectation) -> TraceResult:
    """Start the result's text by saying that the virtual topology is not at fault, unless the path works anyway.

    This is not claimed for missing flow state, which port groups in the topology can cause.
    """
    if result.outcome == "works" or result.reason is LossReason.NO_FLOW_STATE:  # the port groups may not have been read
        return result
    delivers = f"The virtual topology delivers {expected.traffic.simulated} and its replies."
    return replace(result, answer=f"{delivers} {result.answer}")


def _compare_with_blocking_topology(result: TraceResult, forward: Measurements, explanation: DropExplanation) -> TraceResult:
    """Reconcile a measured result with a simulation in which the topology blocks the traffic, or may block it.

    The measured result stands if it concerns other traffic than was simulated, or already shows the same fault. If packets pass despite the
    block, that contradiction is reported. Otherwise the block is reported, with `explanation` as its reason.
    """
    expected = forward.expected
    is_forwarded = bool(forward.sent_flows) or forward.some_flowless_pings_arrive or result.outcome == "works"
    if expected.rule_drops_request and expected.traffic.is_assumed and is_forwarded:
        return result  # the packets that pass are not those that were simulated
    if _is_same_fault(result, forward, explanation):
        return result
    # Probes travel as replies, which security groups let through, so they contradict nothing.
    if not forward.context.probes_requested and _packets_pass_despite_topology(result, forward):
        return _report_agent_ignores_topology(result, forward, explanation)
    return _merge_with_blocked(result, forward, _conclude_blocked(result, forward, explanation))


def _is_same_fault(result: TraceResult, forward: Measurements, explanation: DropExplanation) -> bool:
    """Return whether the fault measured on a host also explains the block in the simulation.

    A host fault such as a stopped agent shows in the topology only as an inactive port, or as a route that was not learnt.
    """
    suspects = find_suspects(forward, explanation)
    return suspects is not None and result.reason in _REFLECTED_IN_TOPOLOGY and not set(suspects.hosts).isdisjoint(result.hosts)


def _packets_pass_despite_topology(result: TraceResult, forward: Measurements) -> bool:
    """Return whether real packets were seen beyond the point where the simulation blocks them."""
    if forward.expected.answer.round_trip.lacks_state:
        # Only replies that enter at a gateway without the connection's state are blocked, so other connections are expected to pass.
        return False
    every_hop_saw_them = result.reason is None and bool(result.observations) and all_seen(result.observations)
    if every_hop_saw_them:
        # The topology may stop only the reply, so it takes a whole round trip to contradict it.
        replies_were_seen = not ends_on_forward_path(result.observations)
        return replies_were_seen
    agent_forwards_to_receiver = bool(forward.sent_flows) and result.reason not in _MISROUTED
    return forward.expected.rule_drops_request and agent_forwards_to_receiver


def _report_agent_ignores_topology(result: TraceResult, forward: Measurements, explanation: DropExplanation) -> TraceResult:
    """Add to the result that packets pass although the topology blocks them, or may. A result without a loss becomes "unknown"."""
    if forward.expected.is_certain:
        sentence = (
            f"The agent on {forward.sender.host_label} does not follow the virtual topology: "
            f"it forwards these packets although {explanation.text}. Unless they are replies, it works from stale data, "
            "and will drop them once it restarts."
        )
    else:
        sentence = f"The virtual topology may stop this traffic: {forward.expected.answer.summary}."
    if result.reason:
        return result.with_sentence(sentence)
    return replace(result, outcome="unknown", answer=f"{sentence} {result.answer}", fix=explanation.fix, checks=())


def _conclude_blocked(result: TraceResult, forward: Measurements, explanation: DropExplanation) -> TraceResult:
    """Build the result for traffic that the virtual topology blocks, or may block.

    If a rule drops a protocol or port that had to be guessed, the text points that out.
    """
    expected = forward.expected
    fault = f"The virtual topology {'stops' if expected.is_certain else 'may stop'} this traffic: {expected.answer.summary}."
    service_is_implied = forward.receiver.endpoint["kind"] in ("dhcp", "metadata")
    if expected.rule_drops_request and expected.traffic.is_assumed and not service_is_implied:
        fault += (
            f" {expected.traffic.simulated} was simulated because no other traffic was named or seen; "
            "name yours, as in -e midonet_service=tcp/22."
        )
    suspects = find_suspects(forward, explanation) or Suspects(hosts=(forward.sender.host_label,), checks=())
    return TraceResult(
        outcome="broken" if expected.is_certain or explanation.is_fault else "unknown",
        answer=fault,
        observations=_hops_before_block(result, forward),
        hosts=suspects.hosts,
        reason=LossReason.BLOCKED_BY_TOPOLOGY,
        fault=fault,
        fix=explanation.fix,
        checks=suspects.checks,
    )


def _hops_before_block(result: TraceResult, forward: Measurements) -> Observations:
    """Return the measured hops that blocked traffic can have passed. Those that missed the packets merely reflect the block.

    The sender's agent stops a blocked request, so whatever other hosts and the return path saw was other traffic.
    """
    seen = seen_observations(result.observations)
    if forward.expected.loses_reply or not forward.expected.is_certain:
        return seen
    return tuple(hop for hop in in_direction(seen, Direction.FORWARD) if hop.host == forward.sender.host_label)


def _merge_with_blocked(result: TraceResult, forward: Measurements, blocked: TraceResult) -> TraceResult:
    """Choose between the measured `result` and `blocked`, the result for a block in the virtual topology.

    If the topology cannot have caused the measured loss, both are reported, with the block as a second fault.
    """
    is_lost_in_tunnel = result.reason in _TUNNEL_LOSSES and bool(forward.sent_flows)
    return result.with_second_fault(blocked) if result.reason in _NOT_CAUSED_BY_TOPOLOGY or is_lost_in_tunnel else blocked


def _downgrade_if_groups_untested(result: TraceResult, forward: Measurements) -> TraceResult:
    """Turn "works" into "unknown" if probes were sent and either port has a filter. Call this only if the simulation reached no verdict.

    Probes look like replies, which security groups let through. Without a simulation, nothing has therefore tested the groups.
    """
    is_filtered = forward.sender.endpoint["filtered"] or forward.receiver.endpoint["filtered"]
    if result.outcome == "works" and forward.context.probes_requested and is_filtered:
        untested = f"Probes do not test security groups, and {forward.expected.answer.summary}."
        return replace(result.with_sentence(untested), outcome="unknown", checks=())
    return result


def _add_disabled_port(result: TraceResult, forward: Measurements) -> TraceResult:
    """Add an endpoint's administratively disabled port to the result, for use when the simulation has failed.

    The hosts' evidence can miss this fault: such a port stays active, and existing flows may still deliver to it.
    """
    vm = agent_drops.find_disabled_vm(forward)
    if vm is None:
        return result
    loss = Loss(LossReason.PORT_DOWN, at_receiver=vm is forward.receiver)
    trace = Trace(forward).extend(missed(forward, vm, f"state of the port of {vm.name}", API, loss))
    port_down = conclude(lost(trace, loss, seen_observations(result.observations) + trace.observations))
    return _merge_with_blocked(result, forward, port_down)


def diagnose_by_topology(forward: Measurements) -> TraceResult:
    """Diagnose traffic that is not followed across hosts, such as traffic to DHCP or to a load balancer.

    Only the sender's tap and agent are checked. The rest of the result comes from the simulation.
    """
    expected = forward.expected
    trace = _check_sender_tap_and_agent(forward)
    if trace.loss:
        result = conclude(lost(trace, trace.loss))
    elif expected.reaches:
        result = _conclude_reachable_in_topology(trace)
    else:
        result = unknown_result(f"Nothing is known to be broken, but {expected.answer.summary}.", trace.observations)
    if expected.explanation and not _is_same_fault(result, forward, expected.explanation):
        result = _merge_with_blocked(result, forward, _conclude_blocked(result, forward, expected.explanation))
    return replace(result, expected=expected)


def _check_sender_tap_and_agent(forward: Measurements) -> Trace:
    """Check that the sender has a working tap and an agent, and return the observations; none for an external sender."""
    if forward.sender.is_external:
        return Trace(forward)
    trace = Trace(forward).extend(taps.check_sender_tap(forward))
    if trace.loss is None and forward.sender.has_no_agent:
        return trace.extend(missed(forward, forward.sender, "its agent", API, Loss(LossReason.SENDER_AGENT_DOWN_UNTRACED)))
    return trace


def _conclude_reachable_in_topology(trace: Trace) -> TraceResult:
    """Build the result for traffic that gets through in the simulation, but was not measured beyond the sender's host.

    DHCP "works", because the sender's own agent answers it. Anything else is "unknown", because the destination may be down.
    """
    sender, receiver, expected = trace.measured.sender, trace.measured.receiver, trace.measured.expected
    kind = receiver.endpoint["kind"]
    traffic = expected.traffic.simulated
    if kind == "dhcp" and all_checked(trace.observations):
        answer = (
            f"The virtual topology gives {sender.name} its address by DHCP, and the agent on {sender.host_label}, which answers, "
            f"has its tap. If {sender.name} gets no address, check its DHCP client."
        )
        return TraceResult("works", answer, trace.observations, (sender.host_label,))
    if kind in ("vm", "outside") or expected.traffic.service.is_one_way:
        answer = (
            f"The virtual topology delivers {traffic} from {sender.name} to {receiver.name}. "
            "No traffic was followed, because counters cannot single it out."
        )
        fix = ""
    elif kind == "dhcp":
        answer = f"The virtual topology gives {sender.name} its address by DHCP, but its tap on {sender.host_label} could not be checked."
        fix = f"Run again with {sender.host_label} in the inventory, and with --become."
    elif kind == "metadata":
        answer = f"The virtual topology lets {sender.name} reach the metadata service. Whether the service answers was not tested."
        fix = (
            f"If it does not answer, check the metadata proxy (MidoNet's agent on {sender.host_label}, "
            "or Neutron's DHCP and metadata agents) and Nova's metadata API."
        )
    else:
        answer = (
            f"The virtual topology delivers {traffic} from {sender.name} to {receiver.name}, and its replies. "
            f"No traffic was followed, because {receiver.name} is not a VM."
        )
        # A virtual router that answers by itself has nothing to check.
        fix = "" if expected.is_answered_by_midonet else "If it does not answer, trace to the VM that gets the packets."
    return replace(unknown_result(answer, trace.observations), fix=fix)
