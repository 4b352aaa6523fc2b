# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sample flows again where the traffic suggests packet loss but does not prove it (docs/internals/verdict.md#replies)."""

from __future__ import annotations

from itertools import product

from msgspec.structs import replace

from ...diagnosis.entries import FindingKey, finding_key
from ...model import SAMPLE_ADDRESSES, SAMPLE_HOSTS, Finding
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar, with_replacements
from .rounds import ConfirmationRound
from .unconfirmed import needs_more_traffic, without_symptoms

_MAX_ROUNDS = 2
_MAX_HOSTS = 50


class Resampling(Mechanism):
    """The findings of a run that need more traffic samples. One that no round decides stays unknown, and makes the run incomplete."""

    def __init__(self, first: FirstCollection) -> None:
        self._first = first
        self._inconclusive: dict[FindingKey, Finding] = {}
        self._refuted: dict[FindingKey, Finding] = {}
        self._rounds_done = 0  # while there were inconclusive findings

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for the flows of each inconclusive finding's hosts, in at most _MAX_ROUNDS rounds and from about _MAX_HOSTS hosts."""
        addresses: dict[str, list[str]] = {}
        for finding in self._inconclusive.values():
            if self._rounds_done < _MAX_ROUNDS and len(addresses) < _MAX_HOSTS:
                for host in available.intersection(finding.values[SAMPLE_HOSTS]):
                    addresses.setdefault(host, []).extend(finding.values[SAMPLE_ADDRESSES])
        plan = RoundPlan.to_sample(len(self._inconclusive), addresses.keys())
        return replace(plan, addresses=addresses, sampled_hosts=[])  # no probe is repeated

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Refute the findings that pass with new samples from all their hosts, and select the findings for the next round."""
        if self._inconclusive:
            self._rounds_done += 1
        for key in this_round.proven_new_failures:
            self._refuted.pop(key, None)
        for key, finding in self._inconclusive.items():
            was_resampled = this_round.facts.refreshed_hosts.issuperset(finding.values[SAMPLE_HOSTS])
            if was_resampled and this_round.has_passed(key):
                self._refute(finding)
        self.select(so_far.findings())

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Turn the refuted findings into notes."""
        return with_replacements(findings, self._refuted)

    def select(self, findings: list[Finding]) -> None:
        """Choose the findings to sample again from all of the run's findings.

        A finding is skipped if a definite failure explains it. It is refuted if a check that rules it out has passed for the same hosts.
        """
        first = self._first
        self._inconclusive = {}
        candidates = [finding for finding in findings if needs_more_traffic(finding) and not first.is_comparison(finding)]
        if not candidates:
            return
        results = first.results_with(findings).values()
        for finding in without_symptoms(candidates, findings, first.check_config):
            refuting_checks = product(results, first.check_config.edges.traits[finding.check].ruled_out_by)
            host_pair = finding.subject.host, finding.subject.peer
            if any(host_pair in role_results.fully_passed_pairs(check_id) for role_results, check_id in refuting_checks):
                self._refute(finding)
            else:
                self._inconclusive[finding_key(finding)] = finding

    def _refute(self, finding: Finding) -> None:
        """Make a finding a note without a remedy. Nothing has changed, so there is no need to check again."""
        message = f"ruled out by further traffic: {finding.reason}"
        note = replace(finding, status="info", state="definite", message=message, reason="", remedy="", values={})
        self._refuted[finding_key(finding)] = note
