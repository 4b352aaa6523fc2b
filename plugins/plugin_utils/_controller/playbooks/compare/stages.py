# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the differences between two records, or between a record's topology and its state at an earlier time."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...analysis.analysis import Analysis
from ...record.record import Record
from ...run import errors, loaders, nova_lookup, topology_readers
from ...run.record_dir import short_path
from ...run.stages.records import criteria_for, open_requested
from ...run.state import RunState
from ...texts import sentence
from ...texts.plain import moment
from ...topology.history_window import HistoryWindow
from ...topology.model.history import LAST_HOUR
from .change_tables import change_tables
from .records import compare_records
from .screen import comparison_screen


def compare(run: RunState) -> None:
    """Compare two records, or the topology with its state at midonet_since; print the differences and set the run's outcome.

    Raises:
        UserError: The options conflict, a record is missing, or the history does not reach back far enough.
    """
    options = run.options
    if options.before and options.since:
        raise errors.UserError("compare takes either midonet_before or midonet_since")
    if not options.before and not options.since:
        raise errors.UserError(
            "midonet_before is missing: name the earlier record with -e midonet_before=PATH, or a time with -e midonet_since=2h"
        )
    before = open_requested(run, options.before) if options.before else None
    has_own_record = bool(run.outcome.record)
    after = run.record if has_own_record else open_requested(run, options.after)
    if before:
        _validate_pair(run, before, after)
    comparison = _build_comparison(run, before, after)
    run.say("\n" + comparison_screen(comparison, run.invocation.width, run.invocation.is_coloured) + "\n")
    run.note(short_path(after.path / "comparison.html"), "report")
    run.outcome.result = comparison
    run.outcome.fails = comparison["verdict"]["exceeded"]
    run.outcome.summary = _failure_summary(comparison) if run.outcome.fails else ""


def _build_comparison(run: RunState, before: Record | None, after: Record) -> dict[str, Any]:
    """Compare `after` with `before`, or with its own topology at midonet_since if `before` is None.

    A live comparison with the past first fetches Nova's state of the VMs whose ports have been unbound since then.
    """
    options = run.options
    for record in filter(None, (before, after)):
        # Choose the thresholds and waivers for analysing this record, without saving them in it.
        record.override_manifest({"judged_by": criteria_for(run, record, note_prefix=f"{short_path(record.path)}: ")})
    earlier = before or loaders.history_window_of(Analysis(after), options.since or LAST_HOUR)
    # Nova knows only the present, so it is not queried for a record of an earlier run.
    is_live = not options.after and not topology_readers.Progress.of(after).is_replayed
    if is_live and isinstance(earlier, HistoryWindow):
        nova_lookup.fetch_vm_states(
            after, (earlier.now.owner(vm.port_id).server for vm in earlier.unbound_vms()), earlier.now, run.invocation.cloud, run.note
        )
    return compare_records(earlier, after, options.fail_on, options.accept_neutron_changes)


def _failure_summary(comparison: Mapping[str, Any]) -> str:
    """Return the last line of a comparison that exits with 2. It names new causes, else changed connections, else missing data."""
    when = moment(comparison["before"]["started"])
    new_causes = comparison["causes"]["new"]
    gaps = comparison["verdict"]["gaps"]
    if not new_causes and comparison["connections"]["has_regression"]:
        change_count = len(change_tables(comparison["connections"]["changes"]))
        return sentence(t"{change_count:change} affected connections since {when}")
    if not new_causes and gaps:
        return sentence(t"incomplete: {gaps[0]}, and {len(gaps) - 1:more reason}", t"incomplete: {gaps[0]}")
    return sentence(t"{len(new_causes):new cause} since {when}", t"new or worse findings since {when}")


def _validate_pair(run: RunState, before: Record, after: Record) -> None:
    """Raise UserError if the records are one and the same, or if `after` is the default and cannot show what changed since `before`."""
    path = short_path(after.path)
    if before.path.resolve() == after.path.resolve():
        raise errors.UserError(f"{path} would be compared with itself: name two different records with midonet_before and midonet_after")
    is_default = not run.options.after
    if is_default and not after.run.playbook.has_history:
        raise errors.UserError(
            f"the latest record, {path}, is from a {after.run.kind} run and does not cover the fleet: use -e midonet_after=PATH"
        )
    if is_default and (after.run.started or "") <= (before.run.started or ""):
        raise errors.UserError(f"the latest record, {path}, is not newer than midonet_before: use -e midonet_after=PATH")
    if before.run.started and before.run.started == after.run.started:
        run.note("both records were collected at the same time, so they may be copies of one run")
