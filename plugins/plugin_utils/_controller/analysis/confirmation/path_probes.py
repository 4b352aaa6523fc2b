# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Repeat the path probes that showed a loss, and doubt the paths that could not be probed (docs/internals/verdict.md#path-probes)."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from ...causes.finding_index import FindingIndex
from ...causes.multipath import is_per_path
from ...diagnosis.entries import FindingKey, finding_key
from ...model import Finding
from ..check_results import findings_of
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound
from .unconfirmed import without_symptoms

PROBE_FACTS = ("fleet.probed_pairs", "fleet.fabric_parts", "fleet.probe_coverage")
_PING_FACTS = ("fleet.tunnel_pairs", "fleet.server_paths")  # the probes may overrule lost pings


class PathProbes(Mechanism):
    """The findings of the path probes. One round repeats the probes, and its findings replace them all."""

    def __init__(self, first: FirstCollection) -> None:
        self._first = first
        checks = first.check_config.checks_of(*first.results)
        self._probe_checks = {check.id for check in checks if check.definition.subjects in PROBE_FACTS}
        self._ping_checks = [check for check in checks if check.definition.subjects in _PING_FACTS]
        self._losses = [finding for finding in first.findings if finding.check in self._probe_checks and _shows_loss(finding)]
        self._has_had_round = False
        self._repeated: list[Finding] | None = None
        self._outdated_pings: dict[FindingKey, Finding] = {}
        self._pings: list[Finding] = []

    def is_waiting(self, finding: Finding) -> bool:
        """Return whether a round may still change a finding."""
        return not self._has_had_round and finding.check in self._probe_checks

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for the probes and the counters of the lossy pairs, unless all losses have a known reason.

        Lost pings are none, because the round may still name the part that loses them.
        """
        if self._has_had_round or not self._losses:
            return RoundPlan()
        config = self._first.check_config
        effects = config.edges.traits.having("effect").keys() - self._probe_checks
        repetition = self._first.facts.fleet_facts["path_probe_repetition"]
        if not repetition or not without_symptoms(self._losses, (one for one in so_far.findings() if one.check not in effects), config):
            return RoundPlan()
        hosts = available.intersection(prober.host for prober in repetition.probers)
        return replace(RoundPlan.to_sample(repetition.fault_count, hosts), repeats_path_probes=bool(hosts))

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Take the findings of the round that repeated the probes, and weigh the first pings again."""
        self._has_had_round = True
        repeated_probes = this_round.facts.repeated_probes
        if self._repeated is not None or not repeated_probes:
            return
        first = self._first
        self._repeated = [finding for finding in this_round.findings if finding.check in self._probe_checks]
        self._pings = findings_of(self._ping_checks, first.facts.with_repeated_probes(repeated_probes), first.check_config)
        ping_checks = {check.id for check in self._ping_checks}
        self._outdated_pings = {finding_key(finding): finding for finding in first.findings if finding.check in ping_checks}

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Replace the findings that the repetition has outdated. In the end, a loss where no probe arrived makes the run incomplete."""
        if self._repeated is not None:
            others = [finding for finding in findings if finding.check not in self._probe_checks]
            findings = [*self._with_pings_weighed_again(others), *self._repeated]
        if not is_final:
            return findings
        return [self._doubted(finding, findings) if finding.unprobed_racks else finding for finding in findings]

    def _with_pings_weighed_again(self, findings: Iterable[Finding]) -> list[Finding]:
        """Replace the findings of the first pings, except those that a further sample has decided."""
        newer = {finding_key(finding): finding for finding in self._pings}
        kept = []
        for finding in findings:
            key = finding_key(finding)
            if self._outdated_pings.get(key) != finding:
                kept.append(finding)
            elif key in newer:
                kept.append(newer[key])
        return kept

    def _doubted(self, coverage: Finding, findings: Sequence[Finding]) -> Finding:
        """Return the note about unprobed paths as a suspected fault if another check warns of an unexplained loss on them."""
        racks = coverage.unprobed_racks
        rack_by_host = {host: number for number, hosts in enumerate(racks) for host in hosts.split()}
        index = FindingIndex(findings, self._first.check_config.edges.traits, {}, None)

        def warns_of_loss(finding: Finding) -> bool:
            ends = [rack_by_host.get(host) for host in (finding.subject.host, finding.subject.peer)]
            is_unprobed = None not in ends and (ends[0] != ends[1] or len(racks) == 1)
            has_lost_pings = bool(finding.values.get("both_ways_loss_ratio") or finding.values.get("loss_ratio"))
            return finding.status == "warn" and is_unprobed and (has_lost_pings or is_per_path(finding, index))

        warnings = list(filter(warns_of_loss, findings))
        unexplained = without_symptoms(warnings, findings, self._first.check_config)
        if not unexplained:
            return coverage
        warning = unexplained[0]
        reason = f"packets are lost between {warning.subject.host} and {warning.subject.peer}, and {coverage.message}"
        return replace(coverage, status="unknown", state="unsettled", message=reason, reason=reason)


def _shows_loss(finding: Finding) -> bool:
    return finding.status == "fail" or finding.state == "doubtful"
