# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interleave the evaluation of checks with confirmation rounds, so that causes appear as early as possible.

A large run evaluates the quick checks, takes a confirmation round if a failure needs one, verifies the intents, and then takes any further
rounds. Verifying the intents of a large cloud takes longer than everything else, and most causes do not depend on it. The order never
changes the results.
"""

from __future__ import annotations

import gc
from collections.abc import Callable, Collection, Iterator

from msgspec.structs import replace

from ..analysis.check_config import CheckConfig, roles_of
from ..analysis.check_results import apply_new_rounds, begin_confirmation, finish_and_cache_results
from ..analysis.confirmation.rounds import Confirmation, RoundPlan
from ..analysis.facts import LoadedFacts
from ..analysis.intent_verification import is_large_run
from ..record.record import Record
from ..topology import progress
from .early_causes import EarlyCauses
from .verification import Verification


def evaluate(
    record: Record, available: Collection[str] | None, say: Callable[[str], None] = print, verification: Verification | None = None
) -> Iterator[RoundPlan]:
    """Evaluate all checks, requesting confirmation rounds as needed, and cache the final findings in the record.

    In a large run, the quick checks go first, so that their causes can be shown before the slow verification of intents finishes.

    Args:
        available: The hosts that may be collected from again; None if no round is possible, as in some replays.
        say: Prints a line for each cause that is confirmed before a slow step begins.
        verification: The verification of intents, if it has already been started.

    Yields:
        The plan for each confirmation round. The caller must collect that round into the record before resuming.

    Raises:
        FileError: A file of checks, thresholds or waivers is invalid.
    """
    facts = LoadedFacts(record)
    roles = roles_of(record)
    check_config = CheckConfig.of(record)

    def plan_next_round(confirmation: Confirmation) -> RoundPlan | None:
        """Process the rounds collected so far, and return the plan for the next, or None if none is needed or possible."""
        apply_new_rounds(confirmation, facts, check_config)
        return None if available is None else confirmation.plan_next_round(record, available)

    def show_early_causes(confirmation: Confirmation) -> None:
        """Print the causes confirmed so far if the playbook collects from the whole fleet.

        If no host can be collected from again (`available` is None), the confirmation is finished first, as there is nothing to wait for.
        """
        if record.run.playbook.collects:
            EarlyCauses(record, say).show_confirmed(
                confirmation.concluded(record, check_config) if available is None else confirmation, check_config
            )

    if is_large_run(record, facts.topology):
        preliminary = begin_confirmation(facts, roles, check_config.without_slow_checks())
        preliminary = replace(preliminary, is_preliminary=True, has_broken_nodes=bool(facts.topology.broken))
        plan = plan_next_round(preliminary)
        if plan and _is_urgent(preliminary, plan):
            show_early_causes(preliminary)
            yield plan
            apply_new_rounds(preliminary, facts, check_config)
        show_early_causes(preliminary)
        if verification:
            verification.finish(progress.announce)
        confirmation = preliminary.completed_by(begin_confirmation(facts, roles, check_config))
    else:
        confirmation = begin_confirmation(facts, roles, check_config)

    while plan := plan_next_round(confirmation):
        show_early_causes(confirmation)
        if confirmation.rounds_done:
            gc.collect()  # free the previous round's topology
        yield plan
    finish_and_cache_results(confirmation, record, CheckConfig.of(record))  # reloaded, because the cache key must cover the new rounds


def _is_urgent(confirmation: Confirmation, plan: RoundPlan) -> bool:
    """Return whether the planned confirmation round should be collected before the intents are verified.

    Verifying the intents (simulating all configured connectivity) is slow, so a failure that awaits its first confirmation round goes
    ahead of it. That round must also read the topology, because it will later be used to confirm intent violations too.
    """
    has_unconfirmed_failure = any(
        finding.status == "fail" for problem in confirmation.open_problems.values() for finding in problem.findings
    )
    return has_unconfirmed_failure and not confirmation.rounds_done and plan.reads_topology
