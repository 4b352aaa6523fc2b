# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result of a trace. Its sentences are still phrases, so that no decision depends on their wording."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Literal

from ..expected import Expectation
from ..localize.loss_reason import LossReason
from ..observe.observation import Observations
from ..phrases import Text, phrase

TraceOutcome = Literal["works", "broken", "unknown"]


@dataclass(frozen=True)
class TraceResult:
    outcome: TraceOutcome
    answer: Text
    observations: Observations
    hosts: tuple[str, ...]  # where packets are lost, or between which hosts
    reason: LossReason | None = None
    fault: Text = ""  # the part of the answer that is about the fault
    fix: Text = ""
    checks: tuple[str, ...] = ()  # prefixes of the checks whose failures can explain it
    expected: Expectation | None = None

    def with_sentence(self, sentence: Text) -> TraceResult:
        """The result with a sentence appended to its answer."""
        return replace(self, answer=(self.answer, sentence))

    def wrapped_in(self, key: str, **values: object) -> TraceResult:
        """The result with its answer inserted into the entry `key` of trace_answer in en.yml."""
        return replace(self, answer=phrase(f"trace_answer.{key}", answer=self.answer, **values))

    def with_second_fault(self, other: TraceResult) -> TraceResult:
        """The result with a second fault, further along the path, added to its answer."""
        # One link that loses packets usually loses them in both directions.
        is_same_link = len(self.hosts) > 1 and (other.reason, other.hosts) == (self.reason, self.hosts[::-1])
        return self.wrapped_in("also_back" if is_same_link else "also", other=other.fault)


def unknown_result(answer: Text, observations: Observations) -> TraceResult:
    """A result that neither names a fault nor rules one out. Its host is the first at which the packets were not seen."""
    hosts = tuple(observation.host for observation in observations if not observation.seen)
    return TraceResult("unknown", answer, observations, hosts[:1])
