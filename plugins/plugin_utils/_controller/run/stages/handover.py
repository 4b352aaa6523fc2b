# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Divide a run among three kinds of job that share no disk (docs/tasks/large-fleet.md).

    split   collects from the servers and reads the topology. Its record is called the plan, and lists the other hosts.
    gather  collects from one slice of those hosts.
    merge   combines the records and diagnoses the result.

The jobs exchange their records through a directory on one host (midonet_handover). The functions here raise UserError, and RecordError if a
record cannot be written.
"""

from __future__ import annotations

import hashlib
import json
import secrets
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...model import SERVERS
from ...record import archive, merge
from ...record.manifest import MergedSlices, SlicePlan
from ...record.playbooks import Playbook
from ...record.record import Record, RecordError
from ..errors import UserError, logged_internal_errors, one_line
from ..jobs import Fetch, Step, Store
from ..options import Options
from ..record_dir import UNPACKED
from ..state import Hosts, Invocation, RunState

_PLAN_ARCHIVE = "plan.tar.gz"

NO_CONNECTIVITY = (
    "the connectivity test needs all hosts in one job: run midonet.diagnostics.connectivity with job slicing 1, "
    "and a limit if you want only some hosts"
)


def validate_options(playbook: Playbook, options: Options, extra_vars: Mapping[str, Any]) -> None:
    """Raise UserError if the options for sliced runs conflict, are incomplete, or would be ignored by this playbook."""
    if options.connectivity and (options.handover or options.slice):
        raise UserError(NO_CONNECTIVITY)
    if options.slice and "slice" not in playbook.options:
        raise UserError("midonet_slice only works with midonet.diagnostics.gather: run split, gather every slice, then merge")
    if options.handover and "handover" not in playbook.options:
        raise UserError("midonet_handover only works with split, gather and merge")
    if options.handover and options.records and playbook.merges:
        raise UserError("merge takes either midonet_records or midonet_handover")
    is_sliced = playbook.splits or options.slice or options.handover
    if is_sliced and not extra_vars.get("midonet_handover"):
        raise UserError("slices need a place for their records: use -e midonet_handover=HOST:/DIRECTORY in split, gather and merge")


def fetch(run: RunState) -> Iterator[Step]:
    """Copy the records of earlier jobs from midonet_handover to the run's scratch directory, if that option is set."""
    if run.options.handover:
        yield from _transfer_files(Fetch(run.options.handover, run.invocation.playbook.handover_file_pattern, str(run.invocation.scratch)))


def store(run: RunState) -> Iterator[Step]:
    """Copy an archive of the record, and its HTML report if it has one, to midonet_handover if that option is set."""
    record, shared_directory = run.record, run.options.handover
    # A job in which our code crashed stores nothing: merge would not notice the crash, but does notice a missing record.
    has_crashed = bool(record.run.plan and logged_internal_errors(str(record.path)))
    if not shared_directory or has_crashed:
        return
    archive_path = run.invocation.scratch / _archive_name(record)
    archive.pack(record.path, archive_path)
    files = [file for file in (archive_path, record.path / "report.html") if file.exists()]
    yield from _transfer_files(Store(shared_directory, list(map(str, files))))
    for file in files:
        run.note(f"{shared_directory}/{file.name}", "stored")


def _transfer_files(job: Fetch | Store) -> Iterator[Step]:
    """Yield the step that copies files to or from the host in midonet_handover. Raises UserError if the copy fails."""
    host, _colon, _directory = job.place.partition(":")
    step = Step("Hand over", then=[(host, job)])
    yield step
    if error := step.results[host].error:
        raise UserError(f"midonet_handover={job.place} cannot be used: {error}")


def hosts_and_plan(invocation: Invocation) -> tuple[Hosts, dict[str, Any]]:
    """Return the hosts that this job of a sliced run collects from, and the "plan" entry of its manifest.

    split takes the servers, and creates a plan with a new "id" and the remaining "hosts". gather takes its slice, and repeats the "id".

    Raises:
        UserError: split has no server, or gather has no valid plan.
    """
    hosts = invocation.hosts
    if not invocation.playbook.splits:
        _servers, plan = fetched_plan(invocation)
        return hosts, {"id": plan.id}
    agent_hosts = slice_of(hosts, number=1, count=1)  # all hosts except the servers
    servers = {name: entry for name, entry in hosts.items() if name not in agent_hosts}
    if not servers:
        raise UserError("split found no ZooKeeper, Cassandra or API host: run it on the whole inventory, with job slicing 1")
    return servers, {"id": secrets.token_hex(8), "hosts": list(agent_hosts)}


def slice_of(hosts: Hosts, number: int, count: int) -> Hosts:
    """Return the hosts in slice `number` of `count`, counted from 1. ZooKeeper, Cassandra and API hosts are in no slice."""
    agent_hosts = [name for name, entry in hosts.items() if SERVERS.isdisjoint(entry.groups)]
    return {name: hosts[name] for name in agent_hosts[number - 1 :: count]}


def fetched_plan(invocation: Invocation) -> tuple[Record, SlicePlan]:
    """Unpack the fetched record of the split job, which holds the servers' output, and return it with its plan for the slices.

    Raises:
        UserError: The archive is missing, damaged, or not from a split job.
    """
    scratch_dir = invocation.scratch
    if not (scratch_dir / _PLAN_ARCHIVE).exists():
        raise UserError(f"midonet_handover has no {_PLAN_ARCHIVE}: run midonet.diagnostics.split first")
    try:
        split_record = archive.open_record(scratch_dir / _PLAN_ARCHIVE, scratch_dir / UNPACKED)
    except RecordError as error:
        raise UserError(f"{_error_without_directory(error, scratch_dir)}; run midonet.diagnostics.split again") from error
    if split_record.run.plan is None or split_record.run.is_slice:
        raise UserError(f"{_PLAN_ARCHIVE} is no plan: run midonet.diagnostics.split again")
    return split_record, split_record.run.plan


def merge_fetched(run: RunState, target: Path, now: str) -> tuple[Record, list[str]]:
    """Merge the fetched records of the split job and its slices into a new record at `target`.

    A slice that is damaged or belongs to another plan is skipped with a note. The manifest lists the hosts that no slice covered.

    Args:
        now: The timestamp to store as the end of the sliced collection.

    Returns:
        The merged record, and notes about the merge for the user.
    """
    scratch_dir = run.invocation.scratch
    split_record, plan = fetched_plan(run.invocation)
    records = {_PLAN_ARCHIVE: split_record}
    for file in sorted(scratch_dir.glob("slice-*")):
        try:
            record = archive.open_record(file, scratch_dir / UNPACKED)
        except RecordError as error:
            run.note(f"not used: {_error_without_directory(error, scratch_dir)}")
            continue
        if record.run.plan and record.run.plan.id == plan.id:
            records[file.name] = record
        else:
            run.note(f"not used: {file.name} belongs to another plan")
    merged, notes = merge.merge(records, target)
    missing = set(plan.hosts or ()).difference(merged.hosts())
    slices = MergedSlices(sorted(missing), started=split_record.run.started, finished=now)
    merged.update_manifest({"kind": "merge", "left_out": split_record.run.left_out, "slices": slices})
    return merged, notes


def _archive_name(record: Record) -> str:
    """Return the file name for a record's archive in midonet_handover.

    AWX does not pass a slice its number, so a slice is named after a hash of its hosts. A rerun then replaces the earlier archive.
    """
    if record.run.is_slice:
        digest = hashlib.sha256(json.dumps(record.hosts()).encode()).hexdigest()
        return f"slice-{digest[:12]}.tar.gz"
    return _PLAN_ARCHIVE if record.run.plan else "record.tar.gz"


def _error_without_directory(error: RecordError, scratch_dir: Path) -> str:
    """Return an error's message in one line, without the temporary directory in its paths."""
    return one_line(str(error).replace(f"{scratch_dir}/", ""))
