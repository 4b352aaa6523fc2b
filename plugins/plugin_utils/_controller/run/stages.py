# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which a run evaluates: the hosts' checks, a look if a host's fault needs one, the promises, and any further looks.

Verifying the promises of a large cloud takes longer than all else, and most causes do not need it. The order never changes the results.
"""

from __future__ import annotations

import contextlib
import gc
import pickle
from collections.abc import Callable, Collection
from dataclasses import replace
from pathlib import Path

from ..record.record import Record
from .confirmation.review import Questions, Review
from .early import EarlyCauses
from .facts import LoadedFacts
from .garbage import without_garbage_collection
from .history import diagnose_with_history
from .promises import is_large_run
from .reports import drawings_for
from .results import begin_review, consider_looks, keep_results
from .rules import Rules, roles_of


@without_garbage_collection()
def plan_look(record: Record, available: Collection[str] | None, state: Path, say: Callable[[str], None] = print) -> Questions | None:
    """What the next look must ask. None if there is to be none; the final findings are then kept in the record.

    available  the hosts that may be asked; None if no look can be taken, as in some replays
    state      a file for what is known between two looks. It must be private to this run, because it is pickled
    say        gets a line for each cause that is confirmed before something slow begins
    Raises FileError when a file of checks, thresholds or waivers is wrong.
    """
    stages = _Stages(record, available, EarlyCauses(record, say))
    review, questions = stages.advance(pickle.loads(state.read_bytes()) if record.looks() else stages.begin())
    if questions:
        state.write_bytes(pickle.dumps(review))
    return questions


class _Stages:
    def __init__(self, record: Record, available: Collection[str] | None, early: EarlyCauses) -> None:
        self._record = record
        self._available = available
        self._early = early
        self._rules = Rules.of(record, same_run=True)
        self._facts = LoadedFacts(record)

    def begin(self) -> Review:
        rules, roles, topology = self._rules, roles_of(self._record), self._facts.topology
        if not is_large_run(self._record, topology):
            return begin_review(self._facts, roles, rules)
        quick = rules.without_slow_checks()
        return replace(begin_review(self._facts, roles, quick), is_preliminary=True, has_broken_nodes=bool(topology.broken))

    def advance(self, review: Review) -> tuple[Review, Questions | None]:
        """Evaluate until a look is needed, or to the end."""
        consider_looks(review, self._facts, self._rules)
        verifies_now = review.is_preliminary and not self._looks_first(review)
        if verifies_now:
            self._show(review)
            if review.looks_taken:
                gc.collect()  # the look's topology, before the first is loaded
            review = self._with_promises(review)
        questions = self._questions(review)
        if questions:
            self._show(review)
        else:
            self._finish(review, has_large_topology=verifies_now)
        return review, questions

    def _questions(self, review: Review) -> Questions | None:
        return None if self._available is None else review.questions(self._record, self._available)

    def _looks_first(self, review: Review) -> bool:
        """Whether a would-be cause awaits its first look. That must read the topology, because it also serves the promises."""
        questions = self._questions(review)
        suspects_failure = any(finding.status == "fail" for suspicion in review.open.values() for finding in suspicion.findings)
        return suspects_failure and not review.looks_taken and questions is not None and questions.reads_topology

    def _show(self, review: Review) -> None:
        if self._available is None:  # nothing more can be learned about the suspicions
            review = review.concluded(self._record, self._rules)
        if self._record.run.playbook.collects:
            self._early.show_confirmed(review, self._rules)

    def _with_promises(self, preliminary: Review) -> Review:
        review = preliminary.completed_by(begin_review(self._facts, roles_of(self._record), self._rules))
        consider_looks(review, self._facts, self._rules)
        return review

    def _finish(self, review: Review, has_large_topology: bool) -> None:
        """Keep the findings, and the report's drawings if the report would take long to load the topology for them."""
        record = self._record
        results = keep_results(review, record, self._rules)
        if not has_large_topology:
            return
        record.assume({"finished": record.run.started})  # only a finished run sorts its causes by age
        with contextlib.suppress(Exception):  # the report will meet the same error and say so
            drawings_for(diagnose_with_history(record, self._rules, results), record, self._rules)
