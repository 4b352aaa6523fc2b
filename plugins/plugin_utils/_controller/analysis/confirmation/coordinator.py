# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a run's confirmation rounds, pass each one to the mechanisms, and combine their findings."""

from __future__ import annotations

from collections.abc import Collection
from copy import copy
from functools import reduce

from msgspec.structs import replace

from ...model import Finding
from ...record.findings import CheckResults, LatestState
from ...record.record import CONFIRMATION_ROUNDS
from .blind_checks import BlindChecks
from .first_collection import FirstCollection
from .lost_output import LostSamples
from .mechanism import Mechanism, RoundPlan
from .new_failures import NewFailures
from .path_probes import PathProbes
from .problems import OpenProblems
from .recovery import Recovery
from .resampling import Resampling
from .rounds import ConfirmationRound
from .thin_samples import ThinSamples


class Confirmation:
    """The coordinator of a run's confirmation.

    Alternate plan_next_round() and read_new_rounds(), and finish with concluded().

    Attributes:
        mechanisms: All mechanisms, in the order in which they revise the findings. A later one overrules those before it, and
            Recovery must be the last.
        tool_errors: The crashes of our own code in the rounds, one line each.
    """

    def __init__(self, first: FirstCollection) -> None:
        self.first = first
        self.rounds_done = 0
        self.tool_errors: list[str] = []
        self._is_concluded = False
        self.problems = OpenProblems(first)
        self._new_failures = NewFailures()
        self._path_probes = PathProbes(first)
        resampling = Resampling(first)
        self.mechanisms: list[Mechanism] = [
            self.problems,
            ThinSamples(first),
            LostSamples(first),
            self._new_failures,
            resampling,
            self._path_probes,
            BlindChecks(first),
            Recovery(),
        ]
        resampling.select(self.findings())

    def plan_next_round(self, available: Collection[str]) -> RoundPlan | None:
        """Plan the next round, or return None if no round is left or another could not settle anything.

        Args:
            available: The hosts that the run may contact.
        """
        if self.rounds_done == len(CONFIRMATION_ROUNDS):
            return None
        responsive = set(available) - self.first.unresponsive
        plan = reduce(RoundPlan.combined_with, (mechanism.needs(responsive, self) for mechanism in self.mechanisms))
        return plan if plan.is_needed else None

    def read_new_rounds(self) -> None:
        """Evaluate the record's rounds that have not been read yet, and pass each one to the mechanisms."""
        round_records = self.first.record.confirmation_rounds()
        if len(round_records) == self.rounds_done:
            return
        facts = self.first.facts
        for number, round_record in enumerate(round_records, start=1):
            facts = facts.updated_by_round(round_record, self.problems.ports_to_verify)  # each round builds on all earlier ones
            if number > self.rounds_done:
                checks = self.problems.checks_to_repeat(facts.topology)
                self._read(ConfirmationRound(self.first, round_records[:number], facts, checks, self.problems.vms))

    def _read(self, this_round: ConfirmationRound) -> None:
        # Recovery reads first, because it compares the round with the failures from before it.
        *others, recovery = self.mechanisms
        for mechanism in (recovery, *others):
            mechanism.read(this_round, self)
        self.rounds_done = this_round.number
        self.tool_errors += this_round.facts.errors

    def findings(self) -> list[Finding]:
        """Return the findings of the first collection, as the mechanisms have revised them so far."""
        findings = self.first.findings
        for mechanism in self.mechanisms:
            findings = mechanism.revise(findings, is_final=self._is_concluded)
        return findings

    def results(self) -> dict[str, CheckResults]:
        """Return each role's check results with the revised findings, and with the changes to the cloud that the rounds have shown."""
        latest = LatestState(self.problems.latest_vms, self._new_failures.groups)
        return {
            role: replace(results, latest=latest, tool_errors=[*results.tool_errors, *self.tool_errors])
            for role, results in self.first.results_with(self.findings()).items()
        }

    def is_unconfirmed(self, finding: Finding) -> bool:
        """Return whether a finding is a thin sample, or belongs to a problem that is still waiting for a round."""
        is_waiting = not self._is_concluded and (self.problems.is_open(finding) or self._path_probes.is_waiting(finding))
        return is_waiting or finding.state == "thin"

    def concluded(self) -> Confirmation:
        """Return a view whose findings are final, for use when no further round will run. It shares the mechanisms with this one."""
        concluded = copy(self)
        concluded._is_concluded = True
        return concluded

    def completed_by(self, full: Confirmation) -> Confirmation:
        """Combine this preliminary confirmation, which lacks the slow checks, with a newly begun confirmation of all checks.

        The progress so far is kept if the slow checks add nothing to confirm. Otherwise, and in a sliced run, `full` is returned as it is,
        and must read the rounds again.
        """
        if self.first.is_sliced or not self.problems.covers(full.problems):
            return full
        self.first.results = full.first.results
        self.first.is_preliminary = False
        return self
