# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which a run evaluates: the hosts' checks, a look if a host's fault needs one, the promises, and any further looks.

Verifying the promises of a large cloud takes longer than all else, and most causes do not need it. The order never changes the results.
"""

from __future__ import annotations

import gc
from collections.abc import Callable, Collection, Iterator

from msgspec.structs import replace

from ..record.record import Record
from .check_config import CheckConfig, roles_of
from .check_results import apply_new_rounds, begin_confirmation, keep_results
from .confirmation.rounds import Confirmation, RoundPlan
from .early_causes import EarlyCauses
from .facts import LoadedFacts
from .intent_verification import Verification, is_large_run


def evaluate(
    record: Record, available: Collection[str] | None, say: Callable[[str], None] = print, verification: Verification | None = None
) -> Iterator[RoundPlan]:
    """Evaluate all checks, and keep the final findings in the record. Yield each confirmation pass that the caller must add to it.

    available     the hosts that may be asked; None if no pass can be taken, as in some replays
    say           gets a line for each cause that is confirmed before something slow begins
    verification  of the intents, if it has been started
    Raises FileError when a file of checks, thresholds or waivers is wrong.
    """
    facts, roles, check_config = LoadedFacts(record), roles_of(record), CheckConfig.of(record)

    def plan_next_round(confirmation: Confirmation) -> RoundPlan | None:
        apply_new_rounds(confirmation, facts, check_config)
        return None if available is None else confirmation.plan_next_round(record, available)

    def show(confirmation: Confirmation) -> None:
        if record.run.playbook.collects:
            EarlyCauses(record, say).show_confirmed(
                confirmation.concluded(record, check_config) if available is None else confirmation, check_config
            )

    if is_large_run(record, facts.topology):
        quick = begin_confirmation(facts, roles, check_config.without_slow_checks())
        quick = replace(quick, is_preliminary=True, has_broken_nodes=bool(facts.topology.broken))
        plan = plan_next_round(quick)
        if plan and _is_urgent(quick, plan):
            show(quick)
            yield plan
            apply_new_rounds(quick, facts, check_config)
        show(quick)
        if verification:
            verification.finish(say)
        confirmation = quick.completed_by(begin_confirmation(facts, roles, check_config))
    else:
        confirmation = begin_confirmation(facts, roles, check_config)

    while plan := plan_next_round(confirmation):
        show(confirmation)
        if confirmation.rounds_done:
            gc.collect()  # the topology of the last pass
        yield plan
    keep_results(confirmation, record, CheckConfig.of(record))  # the cache key must cover the passes


def _is_urgent(confirmation: Confirmation, plan: RoundPlan) -> bool:
    """Tell whether a would-be cause awaits its first pass. That must read the topology, because it also serves the intents."""
    has_unconfirmed_failure = any(finding.status == "fail" for problem in confirmation.open.values() for finding in problem.findings)
    return has_unconfirmed_failure and not confirmation.rounds_done and plan.reads_topology
