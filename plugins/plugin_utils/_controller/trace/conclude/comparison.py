# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hold what was measured against what the virtual topology should do. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from dataclasses import replace

from ...topology.reachability import Decision
from ..expected import Simulation
from ..localize import agent_drops, taps
from ..localize.drop_reason import TAPS, Loss, Place
from ..localize.trace import API, Walk, all_seen, missed, unchecked_among
from ..observe.measurements import Dependency, Direction
from ..phrases import Text, phrase
from .loss import broken
from .result import Verdict, unknown

# Faults of a host that show in the topology too.
_REFLECTED = (*TAPS, Place.NO_AGENT, Place.AGENT_GONE, Place.NO_AGENT_THERE, Place.NOT_ANNOUNCED)
# Losses that the topology cannot cause, and that are therefore a fault of their own.
_INDEPENDENT = (*_REFLECTED, Place.TAP_FILTER, Place.WRONG_ADDRESS, Place.TOO_LARGE, Place.LOSSY)
# These are too, if flows show the packets entering the tunnel.
_IN_THE_TUNNEL = (Place.NOT_SENT, Place.LOST_BETWEEN)
# Flows that forward packets elsewhere than to the receiver do not contradict a topology that stops them.
_ASTRAY = (Place.DETOUR, Place.WRONG_HOST)


def held_against_topology(measured: Verdict, direction: Direction) -> Verdict:
    """The verdict with the simulation of its traffic. `direction` is the forward path."""
    if measured.simulation:
        return measured  # its loss was compared already
    simulation = direction.simulation
    if simulation.decision:
        verdict = _stopped(measured, direction, simulation, simulation.decision)
    elif simulation.reaches:
        verdict = _delivered(measured, simulation)
    else:
        verdict = _with_disabled_port(_with_untested_filters(measured, direction, simulation), direction)
    return replace(verdict, simulation=simulation)


def _delivered(measured: Verdict, simulation: Simulation) -> Verdict:
    if measured.outcome == "works":
        return measured
    delivers = phrase("trace_answer.delivers", traffic=str(simulation.traffic.simulated))
    return replace(measured, answer=(delivers, measured.answer))


def _stopped(measured: Verdict, direction: Direction, simulation: Simulation, decision: Decision) -> Verdict:
    """The verdict when the topology stops the traffic, or may."""
    is_forwarded = bool(direction.sent) or direction.pings_arrive or measured.outcome == "works"
    if simulation.is_filtered and simulation.traffic.is_assumed and is_forwarded:
        return measured  # the packets that pass are not those that were simulated
    if _is_same_fault(measured, direction, decision):
        return measured
    # Probes travel as replies, which security groups let through.
    if not direction.context.probed and _passes(measured, direction, simulation):
        return _contradicted(measured, direction, simulation, decision)
    return _beside(measured, direction, _blocked(measured, direction, simulation, decision))


def _is_same_fault(measured: Verdict, direction: Direction, decision: Decision) -> bool:
    """Whether the hosts show in more detail what the topology knows as a port that is not active, or a route that is not learnt."""
    dependency = direction.hosts_behind(decision)
    return dependency is not None and measured.place in _REFLECTED and not set(dependency.hosts).isdisjoint(measured.hosts)


def _passes(measured: Verdict, direction: Direction, simulation: Simulation) -> bool:
    """Whether packets were seen beyond the place where the topology stops them."""
    if measured.place is None and measured.hops and all_seen(measured.hops):
        return not measured.ends_on_forward_path
    return simulation.is_filtered and bool(direction.sent) and measured.place not in _ASTRAY


def _contradicted(measured: Verdict, direction: Direction, simulation: Simulation, decision: Decision) -> Verdict:
    if simulation.is_certain:
        sentence = phrase("trace_answer.forwards_anyway", x=direction.sender.where, reason=decision.text)
    else:
        sentence = phrase("trace_answer.may_block", summary=simulation.answer.summary)
    if measured.place:
        return measured.adding(sentence)
    return replace(measured, outcome="unknown", answer=(sentence, measured.answer), fix=decision.fix, checks=())


def _blocked(measured: Verdict, direction: Direction, simulation: Simulation, decision: Decision) -> Verdict:
    """The verdict of the topology alone. What the hosts did not see only follows from it."""
    summary = simulation.answer.summary
    fault: tuple[Text, ...] = (phrase("trace_answer.blocked" if simulation.is_certain else "trace_answer.may_block", summary=summary),)
    has_own_service = direction.receiver.end["kind"] in ("dhcp", "metadata")
    if simulation.is_filtered and simulation.traffic.is_assumed and not has_own_service:
        fault += (phrase("trace_answer.assumed", traffic=str(simulation.traffic.simulated)),)
    dependency = direction.hosts_behind(decision) or Dependency((direction.sender.where,), ())
    return Verdict(
        outcome="broken" if simulation.is_certain or decision.is_fault else "unknown",
        answer=fault,
        hops=tuple(hop for hop in measured.hops if hop.seen),
        hosts=dependency.hosts,
        place=Place.BLOCKED,
        fault=fault,
        fix=decision.fix,
        checks=dependency.checks,
    )


def _beside(measured: Verdict, direction: Direction, blocked: Verdict) -> Verdict:
    """The topology's verdict in place of the measured one, or after it if that is a fault of its own."""
    is_lost_in_tunnel = measured.place in _IN_THE_TUNNEL and bool(direction.sent)
    return measured.with_second(blocked) if measured.place in _INDEPENDENT or is_lost_in_tunnel else blocked


def _with_untested_filters(measured: Verdict, direction: Direction, simulation: Simulation) -> Verdict:
    """Probes pass security groups as replies, so without the simulation nothing has tested these."""
    is_filtered = direction.sender.end["filtered"] or direction.receiver.end["filtered"]
    if measured.outcome == "works" and direction.context.probed and is_filtered:
        untested = phrase("trace_answer.filters_untested", summary=simulation.answer.summary)
        return replace(measured.adding(untested), outcome="unknown", checks=())
    return measured


def _with_disabled_port(measured: Verdict, direction: Direction) -> Verdict:
    """Whatever could not be simulated, nothing gets to a disabled port and back. It stays active, and flows may still deliver to it."""
    site = agent_drops.disabled_end(direction)
    if site is None:
        return measured
    loss = Loss(Place.PORT_DOWN, at_receiver=site is direction.receiver)
    walk = Walk(direction).then(missed(direction, site, phrase("hop.enabled", vm=site.name), API, loss))
    passed = tuple(hop for hop in measured.hops if hop.seen)
    return _beside(measured, direction, broken(walk, loss, passed + walk.hops))


def by_topology_alone(direction: Direction) -> Verdict:
    """The verdict for a far end without a tap or uplink, such as DHCP or a load balancer. Only the sender's host is looked at."""
    simulation = direction.simulation
    walk = Walk(direction) if direction.sender.outside else Walk(direction).then(taps.sender_tap(direction))
    if walk.loss is None and direction.sender.has_no_agent and not direction.sender.outside:
        walk = walk.then(missed(direction, direction.sender, phrase("hop.agent"), API, Loss(Place.AGENT_GONE)))
    if walk.loss:
        verdict = broken(walk, walk.loss)
    elif simulation.reaches:
        verdict = _not_followed(walk, simulation)
    else:
        verdict = unknown(phrase("trace_answer.not_simulated", summary=simulation.answer.summary), walk.hops)
    if simulation.decision and not _is_same_fault(verdict, direction, simulation.decision):
        verdict = _beside(verdict, direction, _blocked(verdict, direction, simulation, simulation.decision))
    return replace(verdict, simulation=simulation)


def _not_followed(walk: Walk, simulation: Simulation) -> Verdict:
    """The agent answers DHCP itself, so nothing else is needed for that. Any other far end may still be dead."""
    sender, kind = walk.direction.sender, walk.direction.receiver.end["kind"]
    values = {"a": sender.name, "x": sender.where, "b": walk.direction.receiver.name, "traffic": str(simulation.traffic.simulated)}
    if kind == "dhcp" and not unchecked_among(walk.hops):
        return Verdict("works", phrase("trace_answer.dhcp_works", **values), walk.hops, (sender.where,))
    verdict = unknown(phrase(f"trace_answer.only_{kind}", **values), walk.hops)
    is_a_router = kind == "address" and simulation.answer.journey.arrival is None
    return verdict if is_a_router else replace(verdict, fix=phrase(f"trace_fix.only_{kind}", **values))
