# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The check results that confirmation starts from."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cached_property

from msgspec.structs import replace

from ...checks import Check
from ...grouping import group_by
from ...model import Finding
from ...record.findings import CheckResults
from ..check_config import CheckConfig
from ..facts import Facts


class FirstCollection:
    """The facts and check results of a run before any confirmation round.

    Attributes:
        results: The results of the checks, by role.
        is_preliminary: The slow checks are still to come.
        is_sliced: The record was merged from slices of the fleet, which separate jobs collected at different times.
        claim_fields: For each check that compares data read at different times, the fields that must be the same in the next round.
    """

    def __init__(self, facts: Facts, check_config: CheckConfig, results: dict[str, CheckResults], is_preliminary: bool = False) -> None:
        self.record = facts.record
        self.facts = facts
        self.check_config = check_config
        self.results = results
        self.is_preliminary = is_preliminary
        self.is_sliced = facts.record.run.slices is not None
        comparing_checks = filter(self._compares_across_time, check_config.checks_of(*results))
        self.claim_fields: dict[str, Sequence[str]] = {check.id: check.definition.rests_on or () for check in comparing_checks}

    def _compares_across_time(self, check: Check) -> bool:
        """Return whether a check compares data that was read at different times.

        A check declares this with `rests_on`. Slices may be hours apart, so in a sliced run it is true of every cross-host check.
        """
        return check.definition.rests_on is not None or (self.is_sliced and check.reads_fleet)

    def is_comparison(self, finding: Finding) -> bool:
        """Return whether a finding compares data read at different times. A thin sample has its own rule, even in a sliced run."""
        return finding.check in self.claim_fields and finding.state != "thin"

    @property
    def findings(self) -> list[Finding]:
        """The findings that neither passed nor were skipped."""
        return [finding for results in self.results.values() for finding in results.reported()]

    @property
    def evaluated_checks(self) -> set[str]:
        """The IDs of the checks that have results."""
        return {check for results in self.results.values() for check in results.asserts}

    @cached_property
    def unresponsive(self) -> set[str]:
        """The hosts that did not respond. No round tries them again."""
        return set(filter(self.record.failed_to_respond, self.record.hosts()))

    def results_with(self, findings: Iterable[Finding]) -> dict[str, CheckResults]:
        """Return a copy of each role's results, with these findings instead of its own."""
        by_check = group_by(findings, lambda finding: finding.check)
        return {
            role: replace(results, findings={check: by_check.get(check, []) for check in results.asserts})
            for role, results in self.results.items()
        }
