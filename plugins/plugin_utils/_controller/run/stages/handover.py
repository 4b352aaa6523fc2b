# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pass records between the three jobs of a run in slices, which share no disk (docs/tasks/large-fleet.md).

    split   collects from the servers and reads the topology. Its record is called the plan, and lists the other hosts.
    gather  collects from one slice of those hosts.
    merge   combines the records and diagnoses the result.

The jobs exchange their records through a directory on one host (midonet_handover). The functions here raise UserError, and RecordError if a
record cannot be written.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...model import SERVERS
from ...record import archive
from ...record.manifest import SlicePlan
from ...record.playbooks import Playbook
from ...record.record import Record, RecordError
from ..errors import UserError, logged_internal_errors, one_line
from ..jobs import Fetch, Step, Store
from ..options import Options
from ..record_dir import UNPACKED
from ..state import Hosts, Invocation, RunState

PLAN_ARCHIVE = "plan.tar.gz"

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
    if not (scratch_dir / PLAN_ARCHIVE).exists():
        raise UserError(f"midonet_handover has no {PLAN_ARCHIVE}: run midonet.diagnostics.split first")
    try:
        split_record = archive.open_record(scratch_dir / PLAN_ARCHIVE, scratch_dir / UNPACKED)
    except RecordError as error:
        raise UserError(f"{error_without_directory(error, scratch_dir)}; run midonet.diagnostics.split again") from error
    if split_record.run.plan is None or split_record.run.is_slice:
        raise UserError(f"{PLAN_ARCHIVE} is no plan: run midonet.diagnostics.split again")
    return split_record, split_record.run.plan


def _archive_name(record: Record) -> str:
    """Return the file name for a record's archive in midonet_handover.

    AWX does not pass a slice its number, so a slice is named after a hash of its hosts. A rerun then replaces the earlier archive.
    """
    if record.run.is_slice:
        digest = hashlib.sha256(json.dumps(record.hosts()).encode()).hexdigest()
        return f"slice-{digest[:12]}.tar.gz"
    return PLAN_ARCHIVE if record.run.plan else "record.tar.gz"


def error_without_directory(error: RecordError, scratch_dir: Path) -> str:
    """Return an error's message in one line, without the temporary directory in its paths."""
    return one_line(str(error).replace(f"{scratch_dir}/", ""))
