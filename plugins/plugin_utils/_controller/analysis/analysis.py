# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The way from a record to its verdict: config and facts → confirmation → findings → causes → diagnosis."""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property, partial
from pathlib import Path

from ..diagnosis.build import diagnosis as build_diagnosis
from ..diagnosis.inputs import DiagnosisInput
from ..model import crash_text
from ..record.archive import open_temporarily
from ..record.cache import Cache
from ..record.diagnosis import Diagnosis
from ..record.incidents import Baseline
from ..record.record import Record
from ..topology.model import Topology
from . import reports
from .cache_keys import RecordVersion
from .check_config import CheckConfig
from .check_results import KeptSubjects, evaluate_checks
from .confirmation.coordinator import Confirmation
from .confirmation.first_collection import FirstCollection
from .diagnosis_input import gather_input
from .facts import Facts, HostOverview
from .findings import Findings, with_adapted_remedies, with_suppression
from .gc_tuning import without_garbage_collection
from .incidents.follow_up import Recheck
from .incidents.history import LookUpIncidents, baseline_of, log_of, with_history
from .incidents.matching import FollowUp
from .root_causes import Causes, find_causes


class Analysis:
    """The facts, findings, causes and diagnosis of one record.

    Each result is computed when it is first read, and then shared, so callers must not modify it. Reading one raises FileError if the
    record's own checks or waivers are invalid. A crash in our own code is caught where it happens, and listed in the diagnosis.
    """

    def __init__(
        self, record: Record, *, keeps_passes: bool = False, is_quick: bool = False, look_up_incidents: LookUpIncidents | None = None
    ) -> None:
        """Prepare the analysis of an open record.

        Args:
            keeps_passes: Keep a finding for each subject that passed or was skipped, instead of just counting most of them.
            is_quick: Leave out the earlier runs, and the slow checks unless their results are saved in the record. A trace needs neither.
            look_up_incidents: Finds the open incidents of a cloud, for the live run that writes the record.
        """
        self.record = record
        self._keeps_passes = keeps_passes
        self._is_quick = is_quick
        self._look_up_incidents = look_up_incidents
        self._known_baseline = Baseline() if is_quick else None
        self._history_errors: dict[str, None] = {}  # used as an ordered set
        self._version = RecordVersion.of(record)
        self._confirmation: Confirmation | None = None

    @classmethod
    def open(cls, path: str | Path, *, keeps_passes: bool = False) -> Analysis:
        """Open the record in a directory or tar archive, with the checks, thresholds and waivers of its last analysis.

        An archive is unpacked into a temporary directory, which exists as long as the object in `record`.

        Raises:
            RecordError: `path` is neither a record nor an archive of one, or its format is newer than this version can read.
        """
        return cls(open_temporarily(Path(path).resolve()), keeps_passes=keeps_passes)

    # ---- from the record to the verdict

    @cached_property
    def config(self) -> CheckConfig:
        """The checks, thresholds and waivers that the record's manifest asks for."""
        return CheckConfig.of(self.record)

    @cached_property
    def facts(self) -> Facts:
        """The facts of each host and of the fleet, parsed from the evidence of the first collection."""
        return Facts(self.record)

    @property
    def topology(self) -> Topology:
        """The virtual topology, which is part of the facts."""
        return self.facts.topology

    @without_garbage_collection()
    def confirmation(self, is_preliminary: bool = False) -> Confirmation:
        """Evaluate the checks on the facts, and then on each confirmation round that has been added since the last call.

        A confirmation round collects again to see whether a disagreement between sources persists. The result has the findings so far,
        and plans the next round of a live run.

        Args:
            is_preliminary: Postpone the slow checks until a call without this flag, so that a large run can show its first causes early.
        """
        # Taken out while it is updated, so that a crash cannot leave a half-applied round behind.
        confirmation, self._confirmation = self._confirmation, None
        if confirmation is None:
            confirmation = self._begin_confirmation(is_preliminary)
        elif confirmation.first.is_preliminary and not is_preliminary:
            confirmation = confirmation.completed_by(self._begin_confirmation(is_preliminary=False))
        confirmation.read_new_rounds()
        self._confirmation = confirmation
        return confirmation

    @cached_property
    @without_garbage_collection()
    def findings(self) -> Findings:
        """The final results of the checks, with waivers and maintenance applied. Those that an earlier playbook saved are reused."""
        if saved := self._saved_findings:
            return saved
        findings = Findings(self.confirmation().concluded().results(), self.facts.overview)
        findings = with_suppression(findings, self.record, self.config)
        return with_adapted_remedies(findings, self.record)

    @cached_property
    @without_garbage_collection()
    def causes(self) -> Causes:
        """The root causes among the findings, each with the findings that it explains."""
        return find_causes(self.findings, self.record, self.config)

    @cached_property
    @without_garbage_collection()
    def diagnosis(self) -> Diagnosis:
        """The content of diagnosis.json: the causes with their impact and age, what was not checked, and the verdict."""
        diagnosis, inputs = self._undated_diagnosis
        diagnosis = self._unless_history_crashes(lambda: with_history(diagnosis, inputs, self.baseline, self.follow_ups), diagnosis)
        return {**diagnosis, "history": [*diagnosis["history"], *self._history_errors]}

    @property
    def baseline(self) -> Baseline:
        """The incidents that were open before the record's run."""
        return self._baseline(self.findings.overview)

    @cached_property
    def follow_ups(self) -> dict[str, FollowUp]:
        """What the run found of each of those incidents, by ID."""
        if not self.baseline.incidents:
            return {}
        diagnosis, _inputs = self._undated_diagnosis

        def follow_up() -> dict[str, FollowUp]:
            recheck = Recheck(self.record, self.config, self.findings, diagnosis, self.baseline)
            return {incident.id: recheck.follow_up(incident) for incident in self.baseline.incidents}

        return self._unless_history_crashes(follow_up, {})

    # ---- its files

    def save_findings(self) -> None:
        """Save the findings in the record if that is possible, so that a later playbook needs to parse no evidence.

        Nothing is written if they lack the slow checks, or if the record has changed since the last refresh().
        """
        findings = self.findings
        if findings is not self._saved_findings and not self._is_quick and RecordVersion.of(self.record) == self._version:
            self._findings_file().write(findings)
            self._saved_findings = findings

    def save_diagnosis(self) -> Diagnosis:
        """Save the findings and diagnosis.json in the record if that is possible, and return the diagnosis."""
        self.save_findings()
        reports.save_diagnosis(self.record, self.diagnosis)
        return self.diagnosis

    def write_reports(self) -> list[str]:
        """Write report.html and the other reports into the record, and return an error line for each one that crashed.

        Raises:
            RecordError: The record cannot be written.
        """
        return reports.write_reports(self.record, self.config, self.findings, self.diagnosis, log_of(self.record))

    # ---- for a run that is still adding to the record

    def look_up_incidents(self) -> None:
        """Save the open incidents in the record now, if that has not happened yet, so that probes can be planned for them."""
        self._baseline(self.facts.overview)

    def refresh(self) -> None:
        """Drop the results that depend on whatever has changed in the record since they were computed."""
        before, now = self._version, RecordVersion.of(self.record)
        self._version = now
        is_replaced = not now.continues(before)  # evidence or settings have changed, other than by adding a confirmation round
        if is_replaced:
            self._drop("config", "facts")
            self._confirmation = None
        if is_replaced or now.confirmation_rounds != before.confirmation_rounds:
            self._drop("findings", "_saved_findings")
        if now != before:  # for example, the run has ended or Nova has named a VM
            self._drop("causes", "_undated_diagnosis", "follow_ups", "diagnosis")

    def _drop(self, *cached_properties: str) -> None:
        for name in cached_properties:
            vars(self).pop(name, None)

    # ---- helpers

    def _baseline(self, overview: HostOverview) -> Baseline:
        """Return the incidents that were open before the run. They are looked up once, as soon as the cloud can be recognised."""
        if self._known_baseline is None:
            look_up = partial(baseline_of, self.record, overview, self._look_up_incidents)
            self._known_baseline = self._unless_history_crashes(look_up, Baseline())
        return self._known_baseline

    def _unless_history_crashes[T](self, compute: Callable[[], T], fallback: T) -> T:
        """Return a result about earlier runs. A crash gives a line on the screen, ends no incident, and leaves the verdict alone."""
        try:
            return compute()
        except Exception as error:
            self._history_errors[f"earlier incidents were not checked again, because of an internal error: {crash_text(error)}"] = None
            return fallback

    @cached_property
    def _undated_diagnosis(self) -> tuple[Diagnosis, DiagnosisInput]:
        """The diagnosis without regard to earlier runs, and what it was built from."""
        inputs = gather_input(self.findings, self.causes, self.record, self.config)
        return build_diagnosis(inputs), inputs

    def _begin_confirmation(self, is_preliminary: bool) -> Confirmation:
        """Evaluate the checks on the first collection, and identify the findings that a further round must confirm."""
        config = self.config.without_slow_checks() if is_preliminary else self._affordable_config()
        open_incidents = self._baseline(self.facts.overview).incidents
        kept = KeptSubjects(self._keeps_passes, followed_up={root.check for incident in open_incidents for root in incident.roots})
        results = evaluate_checks(self.facts, config, kept)
        if not is_preliminary:
            self.facts.evaluations.clear()  # they list every subject that passed, and no further pass needs them
        return Confirmation(FirstCollection(self.facts, self.config, results, is_preliminary))

    def _affordable_config(self) -> CheckConfig:
        """Return the configuration, without the checks that a quick analysis has no time for."""
        if not self._is_quick:
            return self.config
        # Decoding all rules, perhaps a hundred thousand, is worthwhile only if a malformed object has turned up.
        return self.config.without_cloud_simulation() if self.topology.broken else self.config.without_slow_checks()

    @cached_property
    def _saved_findings(self) -> Findings | None:
        """The findings that were saved for this version of the record, if they have all that this analysis needs."""
        saved = self._findings_file().read()
        if saved is None or (self._keeps_passes and not saved.has_all_passes):
            return None
        return saved

    def _findings_file(self) -> Cache[Findings]:
        key = f"{self._version.findings_key} {self.config.today}"  # without a start time, waivers expire by the present day
        return Cache(self.record, "checks", Findings, key)
