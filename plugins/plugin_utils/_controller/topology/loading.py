# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the cloud's topology from the output of the hosts that tried to read it."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from msgspec import Struct

from ....module_utils._host.api.rest import RULES
from ....module_utils._host.evidence import Output, Outputs, first_line
from ....module_utils._host.facts import CollectionStatus, build_subsystem
from . import sources
from .model import Topology
from .sources.nsdb import COMMAND as NSDB_COMMAND
from .sources.nsdb import FILES_COMMAND, last_known

_MAX_REASON_LENGTH = 240  # characters for each host: the reason is repeated in findings about every host
_MAX_REASONS = 3


class _Attempt(Struct, frozen=True):
    """One host's attempt to read the topology. `topology` is None if the host read nothing."""

    host: str
    is_api_host: bool
    topology: Topology | None
    status: CollectionStatus
    nsdb_failure: str


def load(host_outputs: Iterable[tuple[Outputs, Mapping[str, Any]]]) -> Topology:
    """Return the most complete topology that any host read, supplemented with data that only other hosts have.

    This never raises: the topology's `origin` records what went wrong. If no host read a topology, all its lists are marked as unread.

    Args:
        host_outputs: (command outputs, host description) for each host that may have tried, as passed to facts.build().
    """
    host_outputs = list(host_outputs)
    attempts = [_parse_attempt(outputs, host) for outputs, host in host_outputs if _tried_to_read(outputs, host)]
    attempts.sort(key=lambda attempt: (not attempt.is_api_host, attempt.host))
    best = max(attempts, key=_completeness, default=None)
    topology = Topology()
    if best and best.topology:
        topology = best.topology
        topology.origin.host = best.host
        _add_from_other_hosts(topology, attempts)
    if topology.origin.source == "api":
        failures = [f"{attempt.host}: {attempt.nsdb_failure}" for attempt in attempts if attempt.nsdb_failure]
        topology.origin.nsdb_failure = failures[0] if failures else ""
    topology.origin.readers = {attempt.host: attempt.status for attempt in attempts}
    topology.origin.reason = _why_incomplete(topology)
    if not topology.ports.was_read:
        topology.last_known = _last_known_topology(host_outputs)
    return topology


def _last_known_topology(host_outputs: Iterable[tuple[Outputs, Mapping[str, Any]]]) -> Topology | None:
    """Return the last known topology from the first host with usable ZooKeeper data files, or None if there is no such host."""
    for outputs, host in host_outputs:
        if (FILES_COMMAND, 1) in outputs and (topology := last_known(outputs[FILES_COMMAND, 1].stdout)):
            topology.origin.host = host["name"]
            return topology
    return None


def _tried_to_read(outputs: Outputs, host: Mapping[str, Any]) -> bool:
    """Return whether a host tried to read the topology: it is an API host, or it ran the command that reads NSDB."""
    return "api" in host["groups"] or (NSDB_COMMAND, 1) in outputs


def _parse_attempt(outputs: Outputs, host: Mapping[str, Any]) -> _Attempt:
    """Parse one host's outputs into a topology, and record how complete the read was."""
    topology, status = build_subsystem(sources.SUBSYSTEM, outputs, host)
    return _Attempt(host["name"], "api" in host["groups"], topology, status, nsdb_failure(outputs.get((NSDB_COMMAND, 1))))


def nsdb_failure(output: Output | None) -> str:
    """Return the reason to report if this output of the NSDB reader turns out to be unusable, or "" if the reader did not run."""
    if output is None:
        return ""
    if output.truncated:
        return "the topology snapshot is larger than its limit"
    if output.state == "timeout":
        return "time ran out"
    return first_line(output.stderr or output.reason or "") or "the reader gave no reason"


def _completeness(attempt: _Attempt) -> tuple[int, ...]:
    """Return a sort key that is highest for the host that read the most complete topology."""
    topology = attempt.topology
    if topology is None:
        return ()
    snapshot_info = topology.origin.reading
    is_complete = attempt.status["state"] == "known"
    return (
        topology.ports.was_read,  # most API hosts fetch only hosts and tunnel zones, yet count as complete
        is_complete,
        is_complete and snapshot_info is not None,  # NSDB holds more than the API exposes
        RULES in attempt.status["evidence"],  # the API host that fetched the rules as a fallback for NSDB
        snapshot_info.nodes - snapshot_info.unread if snapshot_info else 0,
    )


def _add_from_other_hosts(topology: Topology, attempts: Sequence[_Attempt]) -> None:
    """Add data that only other hosts read to the chosen topology.

    Neutron's lists may have been fetched by another host, and so may the VTEPs, which a snapshot of 2015.06 or an older record lacks.
    """
    for attempt in attempts:
        other = attempt.topology
        if other is None or other is topology:
            continue
        topology.neutron_answers += other.neutron_answers
        if other.vteps.was_read and not topology.vteps.was_read:
            topology.vteps = other.vteps
            topology.origin.vteps_host = attempt.host


def _why_incomplete(topology: Topology) -> str:
    """Explain why the topology is missing or partial, or return "" if the chosen host read everything that was requested."""
    origin = topology.origin
    if not origin.readers:
        return "the run has no API host"
    if origin.host and origin.readers[origin.host]["state"] == "known":
        return ""
    if origin.host:
        summary = f"only part of the topology was read from {origin.source_name}"
    elif any(NSDB_COMMAND in status["evidence"] for status in origin.readers.values()):
        summary = "neither NSDB nor the API could be read"
    else:
        summary = "nothing was read from the API"
    hosts = list(origin.readers)[:_MAX_REASONS]
    reasons = (f"{host}: {textwrap.shorten(origin.reason_of(host), _MAX_REASON_LENGTH, placeholder=' …')}" for host in hosts)
    return f"{summary}: {'; '.join(reasons)}"
