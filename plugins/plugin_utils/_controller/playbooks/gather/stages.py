# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of gather."""

from __future__ import annotations

from ...record.record import COLLECTED
from ...run.record_dir import short_path
from ...run.stages.handover import fetched_plan
from ...run.stages.records import apply_retention
from ...run.state import RunState, SliceJob
from ...texts import plain


def join_plan(run: RunState) -> None:
    """With midonet_handover, make the run a slice of the plan that split has stored. Raises UserError if there is no valid plan."""
    if run.options.handover:
        _servers, plan = fetched_plan(run.invocation)
        run.slice_job = SliceJob(run.invocation.hosts, {"id": plan.id})


def summarize_collection(run: RunState) -> None:
    """End a run that only collects: prune old records, print the record's path, and set the outcome.

    The run is incomplete if a host did not respond, and fails if none did. For the jobs of a sliced run, merge decides that instead.
    """
    record, outcome = run.record, run.outcome
    run.note(short_path(record.path), "record")
    if not record.run.left_out and not record.run.plan:  # records that each cover part of a fleet must not delete each other
        apply_retention(run)
    unresponsive = [host for host in record.hosts() if record.host(host).state not in COLLECTED]
    outcome.fails = False
    if unresponsive and not record.run.plan:
        outcome.verdict = "incomplete"
        outcome.fails = len(unresponsive) == len(record.hosts())
        outcome.summary = f"incomplete: nothing was collected from {plain.hosts(unresponsive)}"
