# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warnings add up: what is only a warning on one subject is a failure if it is true of all (fails_when_all). PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import TypeVar, cast

from ..model import CONSEQUENCE, Finding, Quiet
from .check import Check

Outcome = TypeVar("Outcome", bound="Finding | Quiet")


@dataclass
class _Tally:
    """The warnings of one check that may add up, and the hosts of the subjects that speak against it."""

    per_host: bool
    warnings: list[Finding] = field(default_factory=list)
    exceptions: set[str] = field(default_factory=set)

    def add(self, finding: Finding) -> bool:
        """Returns whether the finding is held back."""
        if CONSEQUENCE in finding.values:
            self.warnings.append(finding)
            return True
        # Where a host has many subjects, the failure of another one says nothing about this consequence.
        agrees = finding.status == "fail" and not self.per_host
        if finding.status != "skipped" and not agrees:
            self.exceptions.add(finding.subject.host)
        return False

    def settle(self) -> list[Finding]:
        warnings, self.warnings = self.warnings, []
        if self.per_host:
            self.exceptions.difference_update(warning.subject.host for warning in warnings)
        if not self.exceptions:
            return [replace(warning, status="fail") for warning in warnings]
        for warning in warnings:
            del warning.values[CONSEQUENCE]
        return warnings


def with_escalation(
    outcomes: Iterable[Outcome], checks: Iterable[Check], passed_hosts: Callable[[Quiet], Iterable[str]] = lambda _quiet: ()
) -> Iterator[Outcome]:
    """The same outcomes. Warnings that have a CONSEQUENCE are held back until all subjects of their check are known.

    A subject that could not be checked counts as an exception: it may be the one that still works.
    passed_hosts  the hosts of the subjects that passed, for outcomes that only count them
    """
    tallies = {check.id: _Tally(check.escalation.per_host) for check in checks if check.escalation}
    for outcome in outcomes:
        tally = tallies.get(outcome.check)
        if tally is None:
            yield outcome
        elif isinstance(outcome, Quiet):
            # It comes after the other findings of its check.
            if tally.warnings:
                tally.exceptions.update(passed_hosts(outcome))
            yield from cast("list[Outcome]", tally.settle())
            yield outcome
        elif not tally.add(cast(Finding, outcome)):
            yield outcome
    for tally in tallies.values():
        yield from cast("list[Outcome]", tally.settle())
