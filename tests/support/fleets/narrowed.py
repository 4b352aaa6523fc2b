# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose a record as a run on one host would: once with the whole topology, and once with the part around that host."""

from __future__ import annotations

import shutil
from typing import NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import host_part, layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nsdb_partial_read

from tests.support.clouds.recorded_parts import can_be_cut, part_of

SNAPSHOT = ("topology.nsdb", 1)
GUARDS_WITH_A_PART = ["underlay", "nsdb", "overlay", "agent", "bgp", "api"]


class Results(NamedTuple):
    """The failures, and the results that are not known, for one host and its group: (check, subject, status)."""

    whole: set[tuple[str, str, str]]
    part: set[tuple[str, str, str]] | None  # None if the run would have read the whole


def reader_of(record: Record) -> str | None:
    """Return the host that has a whole snapshot of 5.x, unless there is none or the run is of a kind that never reads a part."""
    run = record.run
    if run.playbook.vm_options or run.watch_s or run.connectivity or run.slices or run.expectations:
        return None
    readers = [host for host in record.hosts() if SNAPSHOT in record.outputs(host)]
    return readers[0] if len(readers) == 1 and can_be_cut(record.outputs(readers[0])[SNAPSHOT]) else None


def narrow_to(record: Record, host: str, roles: list[str]) -> Results:
    """Change a record into that of a guard on `host` or, with all roles, into that of --limit."""
    reader = reader_of(record)
    snapshot = record.outputs(reader)[SNAPSHOT]
    neutron = record.outputs(reader).get(("topology.neutron", 1))
    is_guard = "topology" not in roles
    kept = layers.hosts_needed([host], {name: record.planned(name).groups for name in record.hosts()}) if is_guard else [host]
    record.forget_confirmation_rounds()
    if reader not in kept:
        reader = host
        record.add_evidence(host, filter(None, [snapshot, neutron]))
    for other in set(record.hosts()).difference(kept):
        shutil.rmtree(record.path / "hosts" / record.directory(other), ignore_errors=True)
    hosts = {name: record.planned(name) for name in kept}
    left_out = {group for name in record.hosts() if name not in kept for group in record.planned(name).groups} | {"compute"}
    record.update_manifest({"hosts": hosts, "left_out": 100, "groups_left_out": sorted(left_out), "roles": roles, "judged_by": {}})

    analysis = Analysis(Record.open(record.path))
    record = analysis.record
    part = host_part.part_for(analysis, [host])
    ports = {binding.port for binding in analysis.facts.build_fleet_index().bindings if binding.host == host}
    whole = _results(analysis, host, ports)
    if part is None:
        return Results(whole, None)
    question = nsdb_partial_read.around_hosts(part.host_ids, part.with_paths, part.addresses)
    record.forget_outputs(reader, ["topology.nsdb"])
    record.add_evidence(reader, [part_of(snapshot, question if is_guard else f"{question} +copies")])
    record.update_manifest({"focus_hosts": [host]})
    analysis.refresh()
    record.update_manifest({"focus": host_part.ports_to_verify(analysis)})
    analysis.refresh()
    is_enough = host_part.is_sufficient(analysis) and host_part.explains_findings(analysis)
    return Results(whole, _results(analysis, host, ports) if is_enough else None)


def _results(analysis: Analysis, host: str, ports: set[str]) -> set[tuple[str, str, str]]:
    record = analysis.record
    concerned = {host, *record.hosts_in(*layers.REDUNDANT_GROUPS.intersection(record.planned(host).groups))}
    verifies_vms = "topology" in record.run.roles
    return {
        (finding.check, str(finding.subject), finding.status)
        for finding in analysis.confirmation().first.findings
        if finding.status in ("fail", "unknown", "error")
        and (
            concerned & {finding.subject.host, finding.subject.peer}
            or ports.intersection(finding.affected_ports)
            or not (finding.subject.host or verifies_vms)
        )
    }
