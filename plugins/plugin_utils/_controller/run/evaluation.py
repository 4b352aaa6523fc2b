# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which a run evaluates: the hosts' checks, a look if a host's fault needs one, the promises, and any further looks.

Verifying the promises of a large cloud takes longer than all else, and most causes do not need it. The order never changes the results.
"""

from __future__ import annotations

import gc
from collections.abc import Callable, Collection, Iterator
from dataclasses import replace

from ..record.record import Record
from .confirmation.rounds import Questions, Review
from .early import EarlyCauses
from .facts import LoadedFacts
from .intent_verification import Verification, is_large_run
from .results import begin_review, consider_looks, keep_results
from .rules import Rules, roles_of


def evaluate(
    record: Record, available: Collection[str] | None, say: Callable[[str], None] = print, verification: Verification | None = None
) -> Iterator[Questions]:
    """Evaluate all checks, and keep the final findings in the record. Yield each confirmation pass that the caller must add to it.

    available     the hosts that may be asked; None if no pass can be taken, as in some replays
    say           gets a line for each cause that is confirmed before something slow begins
    verification  of the intents, if it has been started
    Raises FileError when a file of checks, thresholds or waivers is wrong.
    """
    facts, roles, rules = LoadedFacts(record), roles_of(record), Rules.of(record)

    def next_pass(review: Review) -> Questions | None:
        consider_looks(review, facts, rules)
        return None if available is None else review.questions(record, available)

    def show(review: Review) -> None:
        if record.run.playbook.collects:
            EarlyCauses(record, say).show_confirmed(review.concluded(record, rules) if available is None else review, rules)

    if is_large_run(record, facts.topology):
        quick = begin_review(facts, roles, rules.without_slow_checks())
        quick = replace(quick, is_preliminary=True, has_broken_nodes=bool(facts.topology.broken))
        questions = next_pass(quick)
        if questions and _is_urgent(quick, questions):
            show(quick)
            yield questions
            consider_looks(quick, facts, rules)
        show(quick)
        if verification:
            verification.finish(say)
        review = quick.completed_by(begin_review(facts, roles, rules))
    else:
        review = begin_review(facts, roles, rules)

    while questions := next_pass(review):
        show(review)
        if review.looks_taken:
            gc.collect()  # the topology of the last pass
        yield questions
    keep_results(review, record, Rules.of(record))  # the cache key must cover the passes


def _is_urgent(review: Review, questions: Questions) -> bool:
    """Tell whether a would-be cause awaits its first pass. That must read the topology, because it also serves the intents."""
    suspects_failure = any(finding.status == "fail" for suspicion in review.open.values() for finding in suspicion.findings)
    return suspects_failure and not review.looks_taken and questions.reads_topology
