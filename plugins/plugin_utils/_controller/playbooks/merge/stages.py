# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge records into a new one."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ...record import archive
from ...record import merge as merging
from ...record.manifest import MergedSlices
from ...record.names import records_in
from ...record.record import Record, RecordError
from ...run.errors import UserError, one_line
from ...run.record_dir import UNPACKED
from ...run.stages.handover import PLAN_ARCHIVE, error_without_directory, fetched_plan
from ...run.stages.records import criteria_for, describe_record, find_record, judged_by, new_record_path, now, open_new
from ...run.state import RunState

_MAX_NOTES = 5  # lines to print about a merge


def merge(run: RunState) -> None:
    """Merge records into a new one, and make that the run's record.

    They come from the shared directory (midonet_handover), or from midonet_records as directories, tar archives or directories of records.
    """
    if run.options.handover:
        record, notes = _merge_fetched(run, new_record_path(run, host_count=0), now())
        record.update_manifest({"given": run.invocation.given})
    else:
        paths = _expand_record_paths(run.options.records)
        records = {path: archive.open_record(find_record(run, path), run.invocation.scratch) for path in paths}
        record, notes = merging.merge(records, new_record_path(run, host_count=0))
    for note in notes[:_MAX_NOTES]:
        run.note(one_line(note))
    if len(notes) > _MAX_NOTES:
        run.note(f"… and {len(notes) - _MAX_NOTES} more")
    run.note(describe_record(record), "record")
    record.update_manifest({"judged_by": judged_by(run, criteria_for(run, record))})
    open_new(run, record)


def _expand_record_paths(paths: Iterable[str]) -> list[str]:
    """Replace each directory of records with its records. Raises UserError if there is none, or if one is named twice."""
    expanded: list[str] = []
    for path in paths:
        records = [str(record) for record in records_in(Path(path))]
        expanded += records or [str(path)]
    if not expanded:
        raise UserError("no records specified: use -e midonet_records=PATH,PATH,…")
    for path in expanded:
        if expanded.count(path) > 1:
            raise UserError(f"midonet_records: {path} is named twice")
    return expanded


def _merge_fetched(run: RunState, target: Path, now: str) -> tuple[Record, list[str]]:
    """Merge the fetched records of the split job and its slices into a new record at `target`.

    A slice that is damaged or belongs to another plan is skipped with a note. The manifest lists the hosts that no slice covered.

    Args:
        now: The timestamp to store as the end of the sliced collection.

    Returns:
        The merged record, and notes about the merge for the user.
    """
    scratch_dir = run.invocation.scratch
    split_record, plan = fetched_plan(run.invocation)
    records = {PLAN_ARCHIVE: split_record}
    for file in sorted(scratch_dir.glob("slice-*")):
        try:
            record = archive.open_record(file, scratch_dir / UNPACKED)
        except RecordError as error:
            run.note(f"not used: {error_without_directory(error, scratch_dir)}")
            continue
        if record.run.plan and record.run.plan.id == plan.id:
            records[file.name] = record
        else:
            run.note(f"not used: {file.name} belongs to another plan")
    merged, notes = merging.merge(records, target)
    missing = set(plan.hosts or ()).difference(merged.hosts())
    slices = MergedSlices(sorted(missing), started=split_record.run.started, finished=now)
    merged.update_manifest({"kind": "merge", "left_out": split_record.run.left_out, "slices": slices})
    return merged, notes
