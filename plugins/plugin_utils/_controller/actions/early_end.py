# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report a run that ends without its verdict: say what happened and how to analyse what was collected, and fail its JUnit report."""

from __future__ import annotations

import contextlib
from typing import Any

from ..run.delivery import unfinished
from ..run.errors import UserError
from ..run.outcome import RunOutcome
from .current_run import end_run, is_running, load_outcome


def conclude(error: dict[str, Any]) -> dict[str, Any]:
    """End the current run with an error, and return that task result with its final message."""
    outcome = RunOutcome()
    with contextlib.suppress(UserError):  # no run has begun
        outcome = load_outcome()
    has_diagnosis = bool(outcome.message)
    is_wrong_question = error.get("midonet_error") == "refused" and not outcome.junit_file  # such as a trace from an unknown VM
    message = error["msg"] if has_diagnosis or is_wrong_question else unfinished.with_advice(error["msg"], outcome)
    if is_running():
        unfinished.mark_failed(outcome, message)
        end_run()
    return {**error, "msg": message}
