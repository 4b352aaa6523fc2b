# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print causes before the diagnosis is ready, and correct them afterwards if necessary (docs/tasks/large-fleet.md)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Mapping

from msgspec import Struct

from .. import causes
from ..analysis.analysis import Analysis
from ..analysis.cache_keys import findings_key
from ..analysis.check_config import CheckConfig, checks_left_out, roles_of
from ..analysis.check_results import findings_of
from ..analysis.confirmation.coordinator import Confirmation
from ..analysis.facts import Facts
from ..analysis.findings import Findings, with_suppression
from ..analysis.root_causes import find_causes, with_unselected_suspect
from ..diagnosis.entries import FindingKey, entry_key, finding_key, symptoms_of
from ..diagnosis.title import title_and_details
from ..model import Cause, Finding, Vm
from ..record.cache import Cache
from ..record.diagnosis import Diagnosis
from ..record.record import Record
from ..texts.plain import plain

_MAX_AT_ONCE = 5


class _ShownCause(Struct):
    """A cause that has been printed: its title, and the keys of its root findings."""

    title: str
    roots: list[FindingKey]


class EarlyCauses:
    """A printer for the causes found while a run is still in progress, which shows each cause only once."""

    def __init__(self, record: Record, say: Callable[[str], None]) -> None:
        """Keep track of the shown causes in `record`, and print each line through `say`."""
        self._record = record
        self._print = say
        # Stored in the record, because Ansible deletes its temporary directory on Ctrl-C.
        self._shown_causes_cache = Cache(record, "shown", list[_ShownCause], findings_key(record.path.resolve()))

    def show_conclusive(self, facts: Facts, check_config: CheckConfig) -> None:
        """Print the causes that are already certain after collection round 1, whatever round 2 finds.

        Only the checks marked `conclusive` are evaluated, plus the checks that could explain or confirm them.
        """
        conclusive = check_config.edges.traits.having("conclusive")
        needed = {edge.cause for edge in check_config.edges if edge.effect in conclusive}.union(conclusive)
        for requirement in check_config.edges.traits.having("needs_confirmation").values():
            needed.update([requirement.confirmed_by, *requirement.witnesses])
        findings = findings_of(
            [check for check in check_config.checks_of(*roles_of(self._record)) if check.id in needed], facts, check_config
        )

        def is_certain(cause: Cause) -> bool:
            """Return whether a conclusive check observed the cause directly, and no waiver or maintenance might suppress it."""
            may_be_suppressed = any(map(check_config.may_suppress, cause.findings))
            return not may_be_suppressed and cause.certainty == "direct evidence" and cause.findings[0].check in conclusive

        left_out = checks_left_out(self._record, check_config)
        found = causes.find(findings, check_config.edges, {}).causes
        qualified = (with_unselected_suspect(cause, check_config.edges, left_out) for cause in found)
        self._show_new_causes(filter(is_certain, qualified), vms={})

    def show_confirmed(self, confirmation: Confirmation, analysis: Analysis) -> None:
        """Print the causes whose findings need no further confirmation, and that no pending check is likely to explain.

        While the results are preliminary, the slow checks are still pending, so their possible symptoms are held back. The checks that
        decode every chain rule count as pending only if malformed NSDB nodes have already been seen.
        """
        check_config = analysis.config
        not_awaited = check_config.without_slow_checks() if analysis.topology.broken else check_config.without_cloud_simulation()
        pending = {check.id for check in check_config.checks} - {check.id for check in not_awaited.checks}
        may_be_symptoms = set()
        if confirmation.first.is_preliminary:
            may_be_symptoms = {edge.effect for edge in check_config.edges if edge.cause in pending}

        def is_confirmed(root: Finding) -> bool:
            """Return whether a cause's root finding awaits neither a confirmation round nor a slow check that could explain it."""
            return not confirmation.is_unconfirmed(root) and root.check not in may_be_symptoms

        with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it
            findings = with_suppression(Findings(confirmation.results(), analysis.facts.overview), self._record, check_config)
            certain = (cause for cause in find_causes(findings, self._record, check_config).roots if cause.certainty != "possible")
            vms = {vm.port: vm for vm in findings.latest_vms(self._record)}
            self._show_new_causes((cause for cause in certain if all(map(is_confirmed, cause.findings))), vms)

    def print_corrections(self, diagnosis: Diagnosis) -> None:
        """Print a correction for each early cause whose root findings are not all root findings in the final diagnosis.

        The cause is reported as explained if those findings all turned out to be symptoms, and as withdrawn otherwise. The list of shown
        causes is then cleared.
        """
        shown = self._shown_causes_cache.read()
        if not shown:
            return
        roots = {entry_key(root) for cause in diagnosis["causes"] for root in cause["findings"]}
        explained_by = {entry_key(symptom): cause["number"] for cause in diagnosis["causes"] for symptom in symptoms_of(cause)}
        for early in shown:
            explaining_causes = [explained_by.get(root) for root in early.roots if root not in roots]
            if explaining_causes:
                title = early.title if roots.isdisjoint(early.roots) else f"in part, {early.title}"
                if all(explaining_causes):
                    self._print_line("revised", f"follows from cause {explaining_causes[0]}: {title}")
                else:
                    self._print_line("revised", f"withdrawn, because the full diagnosis does not confirm it: {title}")
        self._shown_causes_cache.write([])

    def _show_new_causes(self, candidates: Iterable[Cause], vms: Mapping[str, Vm]) -> None:
        """Print and remember the first few failing causes that have a root finding not shown before.

        `vms` maps port UUIDs to VMs, so that titles can name them.
        """
        shown = self._shown_causes_cache.read() or []
        shown_roots = {root for early in shown for root in early.roots}
        new_causes = []
        for cause in candidates:
            if not cause.fails:
                continue
            title, *_details = title_and_details(cause, vms)
            roots = list(map(finding_key, cause.findings))
            if not shown_roots.issuperset(roots):
                new_causes.append(_ShownCause(title, roots))
        if not new_causes:
            return
        is_remembered = self._shown_causes_cache.write(shown + new_causes[:_MAX_AT_ONCE])
        if not is_remembered:  # a cause that is not remembered could not be withdrawn later
            return
        for early in new_causes[:_MAX_AT_ONCE]:
            self._print_line("found", early.title)
        if len(new_causes) > _MAX_AT_ONCE:
            self._print_line("found", f"… and {len(new_causes) - _MAX_AT_ONCE:,} more")

    def _print_line(self, label: str, text: str) -> None:
        """Print the text on one line, after the label "found" or "revised"."""
        self._print(f"{label:<7} {plain(' '.join(text.split()))}")
