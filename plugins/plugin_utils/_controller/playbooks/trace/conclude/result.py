# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of a trace, and its form as plain data."""

from __future__ import annotations

from typing import Literal, TypedDict

from msgspec import Struct
from msgspec.structs import asdict, replace

from ....topology.endpoints.expected import Expectation
from ....topology.traceroute import Line
from ..localize.loss_reason import LossReason
from ..observe.observation import Direction, Observation, Observations

TraceOutcome = Literal["works", "broken", "unknown"]


class TraceResult(Struct, frozen=True):
    """The result of a trace. `answer` is the text for the user, and `expected` the simulation, if any."""

    outcome: TraceOutcome
    answer: str
    observations: Observations
    hosts: tuple[str, ...]  # the host on which packets are lost, or the hosts between which they are lost
    reason: LossReason | None = None
    fault: str = ""  # the part of the answer that is about the fault
    fix: str = ""
    checks: tuple[str, ...] = ()  # ID prefixes of the checks whose failures can explain the result
    expected: Expectation | None = None
    port_without_tap: str = ""  # the UUID of the port at fault, if it is unbound or its host lacks the tap
    host_pairs: tuple[tuple[str, str], ...] = ()  # the hosts of sender and receiver, on each path that the packets may take

    def with_sentence(self, sentence: str) -> TraceResult:
        """Return a copy with a sentence appended to its answer."""
        return replace(self, answer=f"{self.answer} {sentence}")

    def with_unconfirmed_undo(self, hosts: str) -> TraceResult:
        """Return a copy that says that opt-in tools may be left on these hosts. Such a result is never "works"."""
        result = self.with_sentence(f"An opt-in tool may still be in place on {hosts}, because its undo was not confirmed.")
        return replace(result, outcome="unknown") if self.outcome == "works" else result

    def with_second_fault(self, other: TraceResult) -> TraceResult:
        """Return a copy whose answer also mentions the fault in `other`, which lies further along the path."""
        # One link that loses packets usually loses them in both directions.
        is_same_link = len(self.hosts) > 1 and (other.reason, other.hosts) == (self.reason, self.hosts[::-1])
        lead = "The return path is affected too" if is_same_link else "There is a second fault"
        return self.with_sentence(f"{lead}: {other.fault}")


def unknown_result(answer: str, observations: Observations) -> TraceResult:
    """Build a result that neither names a fault nor rules one out. It points to the host of the first unseen or unchecked hop."""
    hosts = tuple(observation.host for observation in observations if not observation.seen)
    return TraceResult("unknown", answer, observations, hosts[:1])


class RenderedObservation(TypedDict):
    """One hop of the path, and whether the packets were seen there."""

    way: str  # the direction: there or back
    host: str  # inventory name, where it is known
    place: str  # the component
    seen: bool | None  # whether the hop saw the packets; None if it could not be checked
    packets: int | None
    why: str  # the reason if the hop could not be checked
    evidence: str


class RenderedStep(TypedDict):
    """One step of the simulation."""

    way: str  # the direction: there or back
    device: str  # such as "router r1"
    text: str
    headers: str  # on entry, after a rewrite and on delivery; otherwise empty
    stops: bool


class RenderedExpectation(TypedDict):
    """The result of simulating the traffic in the virtual topology."""

    verdict: str  # reaches, blocked, depends or unknown
    summary: str
    steps: list[RenderedStep]
    conditions: list[str]  # what must be true for these steps
    decided_by: dict[str, str] | None  # kind, id and name of the object that stops the traffic
    is_fault: bool  # MidoNet does not do what Neutron asked for
    fix: str


class RenderedResult(TypedDict):
    """The result of a trace, with its messages in English."""

    outcome: TraceOutcome
    kind: str  # the key of the LossReason; empty if no loss was seen
    answer: str
    fault: str
    fix: str
    hosts: list[str]
    hops: list[RenderedObservation]
    checks: list[str]
    simulation: RenderedExpectation | None


def render_result(result: TraceResult) -> RenderedResult:
    """Render a result in English, as the screen and the report show it and the playbook returns it."""
    return RenderedResult(
        outcome=result.outcome,
        kind=result.reason.key if result.reason else "",
        answer=result.answer,
        fault=result.fault,
        fix=result.fix,
        hosts=list(result.hosts),
        hops=list(map(_render_observation, result.observations)),
        checks=list(result.checks),
        simulation=render_expectation(result.expected) if result.expected else None,
    )


def render_expectation(expected: Expectation) -> RenderedExpectation:
    """Convert a simulation result to plain data, listing the request's steps before the reply's."""
    answer = expected.answer
    narration = expected.narration
    explanation = expected.explanation
    return RenderedExpectation(
        verdict=answer.verdict.value,
        summary=answer.summary,
        steps=[*_render_steps(Direction.FORWARD, narration.request), *_render_steps(Direction.RETURN, narration.reply)],
        conditions=list(answer.round_trip.conditions),
        decided_by=asdict(explanation.subject) if explanation else None,
        is_fault=explanation is not None and explanation.is_fault,
        fix=explanation.fix if explanation else "",
    )


def _render_steps(direction: Direction, lines: list[Line]) -> list[RenderedStep]:
    way = direction.value
    return [RenderedStep(way=way, device=str(line.device), text=line.text, headers=line.headers, stops=line.stops) for line in lines]


def _render_observation(observation: Observation) -> RenderedObservation:
    return RenderedObservation(
        way=observation.direction.value,
        host=observation.host,
        place=observation.component,
        seen=observation.seen,
        packets=observation.packets,
        why=observation.why_unchecked,
        evidence=observation.evidence,
    )
