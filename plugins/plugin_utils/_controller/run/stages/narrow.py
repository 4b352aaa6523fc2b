# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let a run on a few hosts read only the part of the topology around them, and the whole only if that is not enough."""

from __future__ import annotations

from collections.abc import Iterator

from ...analysis import host_part
from ...analysis.check_config import roles_of
from ...analysis.scope import wants_neutron, wants_topology
from ...topology import progress
from .. import nsdb_partial_read, topology_readers
from ..jobs import READ_TOPOLOGY, Step, snapshot_jobs
from ..state import RunState


def may_read_part(run: RunState) -> bool:
    """Return whether the run checks at most half of the fleet, and nothing in its options needs the whole topology or its history."""
    manifest, invocation = run.record.run, run.invocation
    is_narrow = manifest.left_out >= len(manifest.hosts) and manifest.playbook.diagnoses and not manifest.plan
    uses_all = manifest.checks or manifest.expectations or manifest.watch_s or manifest.connectivity or run.options.wait
    # A part leaves out some checks of the layer topology, which a guard must not, and which midonet_checks may have selected.
    needs_all_vms = wants_neutron(manifest) and (manifest.playbook.is_role or manifest.options.checks)
    # Only the history shows that a port is flapping, which is a warning.
    needs_history = invocation.fails_on_warnings and "agent" in roles_of(run.record)
    return bool(is_narrow and wants_topology(manifest) and not (uses_all or needs_all_vms or needs_history or manifest.replayed))


def read_part(run: RunState) -> Iterator[Step]:
    """Read the part of the topology that round 1 calls for, or else the whole."""
    record = run.record
    in_question = sorted(run.invocation.batch or (record.hosts_in("gateway") if record.run.is_sample else record.hosts()))
    part = host_part.part_for(run.analysis, in_question)
    question = nsdb_partial_read.around_hosts(part.host_ids, part.with_paths, part.addresses) if part else ""
    if question:
        yield Step(READ_TOPOLOGY, then=snapshot_jobs(topology_readers.plan_part(record, run.invocation.available, question)))
        record.update_manifest({"focus_hosts": in_question})
        record.update_manifest({"focus": host_part.ports_to_verify(run.analysis)})
    if not (question and host_part.is_sufficient(run.analysis)):
        yield from _read_whole(run)


def read_whole_for_faults(run: RunState) -> Iterator[Step]:
    """Replace a part with the whole topology if the checks have found something that it cannot explain."""
    if run.record.run.focus_hosts and not host_part.explains_findings(run.analysis):
        yield from _read_whole(run)


def _read_whole(run: RunState) -> Iterator[Step]:
    record = run.record
    has_part = bool(record.run.focus_hosts)
    if has_part:
        progress.announce("the part of the topology around these hosts is not enough; reading all of it")
        record.update_manifest({"focus_hosts": [], "focus": []})
    attempts = topology_readers.plan(record, run.invocation.available, collected_again=record.hosts() if has_part else None)
    yield Step(READ_TOPOLOGY, then=snapshot_jobs(attempts))
