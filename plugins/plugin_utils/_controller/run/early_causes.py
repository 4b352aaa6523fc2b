# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The causes that a run shows before its diagnosis, and what became of them (docs/tasks/large-fleet.md)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Mapping

from msgspec import Struct

from .. import causes
from ..diagnosis.entries import FindingKey, entry_key, finding_key, symptoms_of
from ..diagnosis.title import title_and_details
from ..diagnosis.types import Diagnosis
from ..model import Cause, Finding, Vm
from ..record.cache import Cache
from ..record.record import Record
from ..texts import t
from ..texts.plain import plain
from .cache_keys import findings_key
from .check_config import CheckConfig, checks_of_trace, roles_of
from .check_results import findings_of
from .confirmation.rounds import Confirmation
from .diagnosis_input import gather_input, with_suppression
from .facts import LoadedFacts

_MAX_AT_ONCE = 5


class _Shown(Struct):
    title: str
    roots: list[FindingKey]


class EarlyCauses:
    """Shows each cause of a run once. say: prints a line."""

    def __init__(self, record: Record, say: Callable[[str], None]) -> None:
        self._record = record
        self._say = say
        # In the record, because Ctrl-C ends Ansible's private directory.
        self._shown = Cache(record, "shown", list[_Shown], findings_key(record.path.resolve()))

    def show_conclusive(self, facts: LoadedFacts, check_config: CheckConfig) -> None:
        """Show what round 2 cannot change. Only the conclusive checks are evaluated, and those that could explain or confirm them."""
        conclusive = check_config.edges.traits.having("conclusive")
        needed = {edge.cause for edge in check_config.edges if edge.effect in conclusive}.union(conclusive)
        for rule in check_config.edges.traits.having("needs_confirmation").values():
            needed.update([rule.confirmed_by, *rule.witnesses])
        findings = findings_of(
            [check for check in check_config.checks_of(*roles_of(self._record)) if check.id in needed], facts, check_config
        )

        def is_certain(cause: Cause) -> bool:
            may_be_suppressed = any(map(check_config.may_suppress, cause.findings))
            return not may_be_suppressed and cause.certainty == "direct evidence" and cause.findings[0].check in conclusive

        self._show(filter(is_certain, causes.find(findings, check_config.edges, {}).causes), {})

    def show_confirmed(self, confirmation: Confirmation, check_config: CheckConfig) -> None:
        """Show the causes that are not merely suspected, and that no pending check is likely to explain."""
        settled = check_config.without_slow_checks().checks if confirmation.has_broken_nodes else checks_of_trace(check_config.checks)
        pending = {check.id for check in check_config.checks} - {check.id for check in settled}
        may_be_symptoms = {edge.effect for edge in check_config.edges if edge.cause in pending and confirmation.is_preliminary}

        def is_confirmed(root: Finding) -> bool:
            return not confirmation.is_unconfirmed(root) and root.check not in may_be_symptoms

        with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it
            inputs = gather_input(self._record, check_config, with_suppression(confirmation.results_so_far(), self._record, check_config))
            certain = (cause for cause in inputs.causes if cause.certainty != "possible")
            self._show((cause for cause in certain if all(map(is_confirmed, cause.findings))), inputs.impact.by_port)

    def account_for(self, diagnosis: Diagnosis) -> None:
        """Say of each early cause that the diagnosis does not name, or names only in part, what became of it."""
        shown = self._shown.read()
        if not shown:
            return
        roots = {entry_key(root) for cause in diagnosis["causes"] for root in cause["findings"]}
        explained_by = {entry_key(symptom): cause["number"] for cause in diagnosis["causes"] for symptom in symptoms_of(cause)}
        for early in shown:
            numbers = [explained_by.get(root) for root in early.roots if root not in roots]
            if numbers:
                outcome = "explained" if all(numbers) else "withdrawn"
                title = early.title if roots.isdisjoint(early.roots) else t("early.part", title=early.title)
                self._line("revised", t(f"early.{outcome}", title=title, n=numbers[0]))
        self._shown.write([])

    def _show(self, found: Iterable[Cause], vms: Mapping[str, Vm]) -> None:
        shown = self._shown.read() or []
        known = {root for early in shown for root in early.roots}
        failing = (_Shown(title_and_details(cause, vms)[0], list(map(finding_key, cause.findings))) for cause in found if cause.fails)
        new = [early for early in failing if not known.issuperset(early.roots)]
        if not new or not self._shown.write(shown + new[:_MAX_AT_ONCE]):  # what cannot be accounted for later is not shown
            return
        for early in new[:_MAX_AT_ONCE]:
            self._line("found", early.title)
        if len(new) > _MAX_AT_ONCE:
            self._line("found", t("early.more", n=len(new) - _MAX_AT_ONCE))

    def _line(self, label: str, text: str) -> None:
        self._say(f"{t(f'early.{label}'):<10} {plain(' '.join(text.split()))}")
