# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add the failures that begin during a run, and that need no confirmation."""

from __future__ import annotations

from ...diagnosis.entries import FindingKey
from ...fleet.redundancy_groups import redundancy_groups
from ...model import Finding, RedundancyGroup
from .mechanism import Mechanism, RoundPlan, SoFar, with_replacements
from .rounds import ConfirmationRound


class NewFailures(Mechanism):
    """The failures that a confirmation round showed and the first collection did not, such as an agent that has died since.

    Attributes:
        groups: The redundant servers and gateways as of the last such failure in a whole snapshot; empty if there was none.
    """

    def __init__(self) -> None:
        self.groups: list[RedundancyGroup] = []
        self._failures: dict[FindingKey, Finding] = {}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing, because these failures are definite."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Store the new failures that the round proves."""
        self._failures |= this_round.proven_new_failures
        if this_round.new_failures and not this_round.has_partial_snapshot:
            self.groups = list(redundancy_groups(this_round.fleet))

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Add the new failures."""
        return with_replacements(findings, self._failures)
