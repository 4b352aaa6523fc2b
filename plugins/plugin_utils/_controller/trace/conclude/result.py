# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The conclusion of a trace, and its wording, which comes last. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Literal, TypedDict

from ...network.service import Service
from ...topology.reachability import Line
from ..direction import Way
from ..expected import Simulation
from ..localize.drop_reason import MUTE, Place
from ..localize.trace import Hop, Hops
from ..phrases import Text, phrase, render

Outcome = Literal["works", "broken", "unknown"]

_ONE_WAY = phrase("trace_answer.one_way")


@dataclass(frozen=True)
class Verdict:
    outcome: Outcome
    answer: Text
    hops: Hops
    hosts: tuple[str, ...]  # where packets end, or between which hosts
    place: Place | None = None
    fault: Text = ""  # the part of the answer that is about the fault
    fix: Text = ""
    checks: tuple[str, ...] = ()  # prefixes of the checks whose failures can explain it
    simulation: Simulation | None = None

    @property
    def ends_on_forward_path(self) -> bool:
        return all(hop.way == "there" for hop in self.hops[-1:])

    def adding(self, sentence: Text) -> Verdict:
        return replace(self, answer=(self.answer, sentence))

    def within(self, key: str, **values: object) -> Verdict:
        """The verdict with its answer as a part of another entry of trace_answer."""
        return replace(self, answer=phrase(f"trace_answer.{key}", answer=self.answer, **values))

    def as_one_way(self) -> Verdict:
        """For UDP that is delivered and not answered, which need not be a fault."""
        if self.outcome == "unknown":
            return self
        return replace(self.adding(_ONE_WAY), outcome="unknown")

    def only_for(self, service: Service) -> Verdict:
        """For one kind of traffic, while others get through."""
        return self.within("one_service", traffic=str(service))

    def with_second(self, other: Verdict) -> Verdict:
        """With a second fault further along the path."""
        # One link that loses packets usually loses them in both directions.
        is_same_link = len(self.hosts) > 1 and (other.place, other.hosts) == (self.place, self.hosts[::-1])
        return self.within("also_back" if is_same_link else "also", other=other.fault)


def unknown(answer: Text, hops: Hops) -> Verdict:
    hosts = tuple(hop.host for hop in hops if not hop.seen)
    return Verdict("unknown", answer, hops, hosts[:1])


def without_probes(verdict: Verdict) -> Verdict:
    """The verdict when probes were asked for and cannot be made. The user may have counted on them, so silence proves nothing."""
    if verdict.place in (*MUTE, Place.NEVER_CAME) and verdict.ends_on_forward_path:
        return replace(verdict.within("no_probes"), outcome="unknown", checks=())
    return verdict


class WordedHop(TypedDict):
    way: Way
    host: str  # inventory name, where it is known
    place: str
    seen: bool | None  # None: it could not be checked
    packets: int | None
    why: str
    evidence: str


class SimulatedStep(TypedDict):
    way: Way
    device: str  # such as "router r1"
    text: str
    headers: str  # where they are new; else empty
    stops: bool


class WordedSimulation(TypedDict):
    verdict: str  # reaches, blocked, depends or unknown
    summary: str
    steps: list[SimulatedStep]
    conditions: list[str]  # what must be so for these steps
    decided_by: dict[str, str] | None  # kind, id and name of the object that stops the traffic
    is_fault: bool  # MidoNet does not do what Neutron asked for
    fix: str


class Path(TypedDict):
    """A verdict in words, as reports show it and the module returns it."""

    outcome: Outcome
    kind: str  # the key of the place; empty when nothing is broken
    answer: str
    fault: str
    fix: str
    hosts: list[str]
    hops: list[WordedHop]
    checks: list[str]
    simulation: WordedSimulation | None


def worded(verdict: Verdict) -> Path:
    return Path(
        outcome=verdict.outcome,
        kind=verdict.place.key if verdict.place else "",
        answer=render(verdict.answer),
        fault=render(verdict.fault),
        fix=render(verdict.fix),
        hosts=list(verdict.hosts),
        hops=list(map(_worded_hop, verdict.hops)),
        checks=list(verdict.checks),
        simulation=worded_simulation(verdict.simulation) if verdict.simulation else None,
    )


def worded_simulation(simulation: Simulation) -> WordedSimulation:
    answer, narration, decision = simulation.answer, simulation.narration, simulation.decision
    return WordedSimulation(
        verdict=answer.verdict.value,
        summary=answer.summary,
        steps=[*_steps("there", narration.request), *_steps("back", narration.reply)],
        conditions=list(answer.journey.conditions),
        decided_by=decision.subject._asdict() if decision else None,
        is_fault=decision is not None and decision.is_fault,
        fix=decision.fix if decision else "",
    )


def _steps(way: Way, lines: list[Line]) -> list[SimulatedStep]:
    return [SimulatedStep(way=way, device=str(line.device), text=line.text, headers=line.headers, stops=line.stops) for line in lines]


def _worded_hop(hop: Hop) -> WordedHop:
    return WordedHop(
        way=hop.way,
        host=hop.host,
        place=render(hop.place),
        seen=hop.seen,
        packets=hop.packets,
        why=render(hop.why),
        evidence=hop.evidence,
    )
