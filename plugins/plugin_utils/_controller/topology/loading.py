# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cloud's one topology, from the hosts that tried to read it."""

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
    """What one host has read; `topology` is None if nothing."""

    host: str
    is_api_host: bool
    topology: Topology | None
    about: CollectionStatus
    nsdb_failure: str


def load(host_outputs: Iterable[tuple[Outputs, Mapping[str, Any]]]) -> Topology:
    """The most complete topology that any host read, plus what only other hosts know. If none read one, all its lists are unread.

    answers  for each host that may have tried, the arguments of facts.build()
    Never raises: `origin` says what went wrong.
    """
    host_outputs = list(host_outputs)
    attempts = [_attempt(outputs, host) for outputs, host in host_outputs if _has_tried(outputs, host)]
    attempts.sort(key=lambda attempt: (not attempt.is_api_host, attempt.host))
    best = max(attempts, key=_worth, default=None)
    topology = Topology()
    if best and best.topology:
        topology = best.topology
        topology.origin.host = best.host
        _add_from_other_hosts(topology, attempts)
    if topology.origin.source == "api":
        topology.origin.nsdb_failure = next((f"{attempt.host}: {attempt.nsdb_failure}" for attempt in attempts if attempt.nsdb_failure), "")
    topology.origin.readers = {attempt.host: attempt.about for attempt in attempts}
    topology.origin.reason = _why_incomplete(topology)
    if not topology.ports.was_read:
        topology.last_known = _last_known(host_outputs)
    return topology


def _last_known(host_outputs: Iterable[tuple[Outputs, Mapping[str, Any]]]) -> Topology | None:
    for outputs, host in host_outputs:
        if (FILES_COMMAND, 1) in outputs and (topology := last_known(outputs[FILES_COMMAND, 1].stdout)):
            topology.origin.host = host["name"]
            return topology
    return None


def _has_tried(outputs: Outputs, host: Mapping[str, Any]) -> bool:
    return "api" in host["groups"] or (NSDB_COMMAND, 1) in outputs


def _attempt(outputs: Outputs, host: Mapping[str, Any]) -> _Attempt:
    topology, about = build_subsystem(sources.SUBSYSTEM, outputs, host)
    return _Attempt(host["name"], "api" in host["groups"], topology, about, nsdb_failure(outputs.get((NSDB_COMMAND, 1))))


def nsdb_failure(output: Output | None) -> str:
    """The reason to report if this reading of NSDB turns out to be unusable; empty if the host did not try."""
    if output is None:
        return ""
    if output.truncated:
        return "the topology snapshot is larger than its limit"
    if output.state == "timeout":
        return "time ran out"
    return first_line(output.stderr or output.reason or "") or "the reader gave no reason"


def _worth(attempt: _Attempt) -> tuple[int, ...]:
    """A key by which the most useful reading sorts last."""
    topology = attempt.topology
    if topology is None:
        return ()
    snapshot_info = topology.origin.reading
    has_no_gap = attempt.about["state"] == "known"
    return (
        topology.ports.was_read,  # most API hosts are asked only for hosts and tunnel zones, and have no gap in those
        has_no_gap,
        has_no_gap and snapshot_info is not None,  # all of NSDB is more than all that the API gives
        RULES in attempt.about["evidence"],  # the API host that stood in for NSDB
        snapshot_info.nodes - snapshot_info.unread if snapshot_info else 0,
    )


def _add_from_other_hosts(topology: Topology, attempts: Sequence[_Attempt]) -> None:
    """Add Neutron's lists, which another host may have fetched, and the VTEPs, whose connection state only the API knows."""
    for attempt in attempts:
        other = attempt.topology
        if other is None or other is topology:
            continue
        topology.neutron_answers += other.neutron_answers
        if other.vteps.was_read and not topology.vteps.was_read:
            topology.vteps = other.vteps
            topology.origin.vteps_host = attempt.host


def _why_incomplete(topology: Topology) -> str:
    """Why the topology is missing or partial; empty if the chosen host read everything that it was asked for."""
    origin = topology.origin
    if not origin.readers:
        return "the run has no API host"
    if origin.host and origin.readers[origin.host]["state"] == "known":
        return ""
    if origin.host:
        summary = f"{origin.source_name} returned partial data"
    elif any(NSDB_COMMAND in about["evidence"] for about in origin.readers.values()):
        summary = "neither NSDB nor the API could be read"
    else:
        summary = "the API returned nothing"
    hosts = list(origin.readers)[:_MAX_REASONS]
    reasons = (f"{host}: {textwrap.shorten(origin.reason_of(host), _MAX_REASON_LENGTH, placeholder=' …')}" for host in hosts)
    return f"{summary} ({'; '.join(reasons)})"
