# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of a trace in English, as the screen and the report show it and the playbook returns it."""

from __future__ import annotations

from typing import TypedDict

from ...topology.reachability import Line
from ..direction import Direction
from ..expected import Expectation
from ..observe.observation import Observation
from ..phrases import render
from .result import TraceOutcome, TraceResult


class RenderedObservation(TypedDict):
    way: str  # the direction: there or back
    host: str  # inventory name, where it is known
    place: str  # the component
    seen: bool | None  # None: it could not be checked
    packets: int | None
    why: str  # it could not be checked
    evidence: str


class RenderedStep(TypedDict):
    """One step of the simulation."""

    way: str  # the direction: there or back
    device: str  # such as "router r1"
    text: str
    headers: str  # where they are new; else empty
    stops: bool


class RenderedExpectation(TypedDict):
    verdict: str  # reaches, blocked, depends or unknown
    summary: str
    steps: list[RenderedStep]
    conditions: list[str]  # what must be true for these steps
    decided_by: dict[str, str] | None  # kind, id and name of the object that stops the traffic
    is_fault: bool  # MidoNet does not do what Neutron asked for
    fix: str


class RenderedResult(TypedDict):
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
    return RenderedResult(
        outcome=result.outcome,
        kind=result.reason.key if result.reason else "",
        answer=render(result.answer),
        fault=render(result.fault),
        fix=render(result.fix),
        hosts=list(result.hosts),
        hops=list(map(_render_observation, result.observations)),
        checks=list(result.checks),
        simulation=render_expectation(result.expected) if result.expected else None,
    )


def render_expectation(expected: Expectation) -> RenderedExpectation:
    answer, narration, decision = expected.answer, expected.narration, expected.decision
    return RenderedExpectation(
        verdict=answer.verdict.value,
        summary=answer.summary,
        steps=[*_render_steps(Direction.FORWARD, narration.request), *_render_steps(Direction.RETURN, narration.reply)],
        conditions=list(answer.round_trip.conditions),
        decided_by=decision.subject._asdict() if decision else None,
        is_fault=decision is not None and decision.is_fault,
        fix=decision.fix if decision else "",
    )


def _render_steps(direction: Direction, lines: list[Line]) -> list[RenderedStep]:
    way = direction.value
    return [RenderedStep(way=way, device=str(line.device), text=line.text, headers=line.headers, stops=line.stops) for line in lines]


def _render_observation(observation: Observation) -> RenderedObservation:
    return RenderedObservation(
        way=observation.direction.value,
        host=observation.host,
        place=render(observation.component),
        seen=observation.seen,
        packets=observation.packets,
        why=render(observation.why_unchecked),
        evidence=observation.evidence,
    )
