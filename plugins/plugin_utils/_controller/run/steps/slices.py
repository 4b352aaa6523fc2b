# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run in three kinds of job, which share no disk (docs/tasks/large-fleet.md).

    split   asks the servers and reads the topology. Its record is the plan, and lists the other hosts
    gather  asks some of those
    merge   diagnoses what has been handed over

Functions raise UserError, and RecordError if a record cannot be written.
"""

from __future__ import annotations

import hashlib
import json
import secrets
from collections.abc import Iterator, Mapping
from contextlib import ExitStack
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
from ..state import Hosts, Invocation, RunState

_PLAN = "plan.tar.gz"

NO_CONNECTIVITY = (
    "the connectivity test needs all hosts in one job: run midonet.diagnostics.connectivity with job slicing 1, "
    "and a limit if you want only some hosts"
)


def validate_options(playbook: Playbook, options: Options, extra_vars: Mapping[str, Any]) -> None:
    """Refuse the options of slices where they would be ignored, or are not enough."""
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
    """Fetch what earlier jobs have handed over."""
    if run.options.handover:
        yield from _hand_over(Fetch(run.options.handover, run.invocation.playbook.fetches, str(run.invocation.scratch)))


def store(run: RunState) -> Iterator[Step]:
    """Hand over the record as an archive, and its report if it has one."""
    record, place = run.record, run.options.handover
    # The merge would not learn of a crash in a part, but it does notice that a part is missing.
    is_broken_part = record.run.plan and logged_internal_errors(str(record.path))
    if not place or is_broken_part:
        return
    packed = run.invocation.scratch / _archive_name(record)
    archive.pack(record.path, packed)
    files = [file for file in (packed, record.path / "report.html") if file.exists()]
    yield from _hand_over(Store(place, list(map(str, files))))
    for file in files:
        run.note(f"{place}/{file.name}", "stored")


def _hand_over(job: Fetch | Store) -> Iterator[Step]:
    host, _colon, _directory = job.place.partition(":")
    step = Step("Hand over", then=[(host, job)])
    yield step
    if error := step.results[host].error:
        raise UserError(f"midonet_handover={job.place} cannot be used: {error}")


def share_of(invocation: Invocation) -> tuple[Hosts, dict[str, Any]]:
    """The hosts that this job asks (split: only the servers; gather: its slice), and the "plan" entry of its manifest."""
    hosts = invocation.hosts
    if not invocation.playbook.splits:
        _servers, plan = fetched_plan(invocation)
        return hosts, {"id": plan.id}
    others = slice_of(hosts, 1, 1)
    servers = {name: entry for name, entry in hosts.items() if name not in others}
    if not servers:
        raise UserError("split found no ZooKeeper, Cassandra or API host: run it on the whole inventory, with job slicing 1")
    return servers, {"id": secrets.token_hex(8), "hosts": list(others)}


def slice_of(hosts: Hosts, number: int, count: int) -> Hosts:
    """Slice `number` of `count`, counted from 1. ZooKeeper, Cassandra and API hosts are in no slice."""
    others = [name for name, entry in hosts.items() if SERVERS.isdisjoint(entry.groups)]
    return {name: hosts[name] for name in others[number - 1 :: count]}


def fetched_plan(invocation: Invocation) -> tuple[Record, SlicePlan]:
    """The record of the servers that split has handed over, and its plan."""
    inbox = invocation.scratch
    if not (inbox / _PLAN).exists():
        raise UserError(f"midonet_handover has no {_PLAN}: run midonet.diagnostics.split first")
    directory = inbox / "plan"
    try:
        if not directory.exists():
            directory.mkdir()
            archive.unpack(inbox / _PLAN, directory)
        servers = Record.open(directory)
    except RecordError as error:
        raise UserError(f"{_without_inbox(error, inbox)}; run midonet.diagnostics.split again") from error
    if servers.run.plan is None or servers.run.is_slice:
        raise UserError(f"{_PLAN} is no plan: run midonet.diagnostics.split again")
    return servers, servers.run.plan


def merge_fetched(run: RunState, target: Path, now: str) -> tuple[Record, list[str]]:
    """Merge the plan with its slices, as merge.merge(). now: a timestamp, for the manifest's "slices"."""
    inbox = run.invocation.scratch
    servers, plan = fetched_plan(run.invocation)
    records = {_PLAN: servers}
    with ExitStack() as stack:
        for file in sorted(inbox.glob("slice-*")):
            try:
                (record,) = stack.enter_context(merge.opened([file])).values()
            except RecordError as error:
                run.note(f"not used: {_without_inbox(error, inbox)}")
                continue
            if record.run.plan and record.run.plan.id == plan.id:
                records[file.name] = record
            else:
                run.note(f"not used: {file.name} belongs to another plan")
        merged, notes = merge.merge(records, target)
    missing = set(plan.hosts or ()).difference(merged.hosts())
    slices = MergedSlices(sorted(missing), started=servers.run.started, finished=now)
    merged.update_manifest({"kind": "merge", "left_out": servers.run.left_out, "slices": slices})
    return merged, notes


def _archive_name(record: Record) -> str:
    """The archive's file name. AWX does not tell a slice its number, so a slice is named after its hosts and a rerun replaces it."""
    if record.run.is_slice:
        digest = hashlib.sha256(json.dumps(record.hosts()).encode()).hexdigest()
        return f"slice-{digest[:12]}.tar.gz"
    return _PLAN if record.run.plan else "record.tar.gz"


def _without_inbox(error: RecordError, inbox: Path) -> str:
    return one_line(str(error).replace(f"{inbox}/", ""))
