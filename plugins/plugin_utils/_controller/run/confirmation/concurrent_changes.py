# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a record without a second look tells about a suspicion: the links of round 2, and when the port last changed."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache, cached_property

from msgspec import Struct

from .....module_utils._host.evidence import epoch_seconds
from .....module_utils._host.facts import SUBSYSTEMS, build_subsystem
from ...model import Finding, Subject
from ...record.record import Record
from ...topology.model import Port, Topology
from ...topology.sources.nsdb import COMMAND as NSDB_COMMAND
from ..host_facts import topology_of

(_LINKS_COMMAND,) = SUBSYSTEMS["links"].commands


class _Tap(Struct, frozen=True):
    ifindex: int | None = None  # None if it does not exist
    has_vm: bool = False
    is_in_datapath: bool = False


class ConcurrentChanges:
    """Detects findings that a concurrent change explains. Each file of the record is read at most once, and only if needed."""

    def __init__(self, record: Record) -> None:
        self._record = record
        self._outputs = cache(record.outputs_beside)
        self._taps = cache(self._read_taps)

    @cached_property
    def _topology(self) -> Topology:
        return topology_of(self._record)

    def was_being_written(self, finding: Finding) -> bool:
        """Whether it is about an object that changed each time that it was read."""
        return finding.subject.kind == "object" and finding.subject.key in self._topology.changing

    def is_overtaken(self, findings: Sequence[Finding]) -> bool:
        """Whether these findings about one port all rest on answers that were out of date when the topology was read."""
        port = self._topology.ports.get(findings[0].subject.key) if findings else None
        if port is None or port.admin_up is False:
            return False
        return all(finding.subject.name.startswith("tap") and self._is_outdated(port, finding.subject) for finding in findings)

    def _is_outdated(self, port: Port, tap: Subject) -> bool:
        """Whether the host's round 1 view of the tap is stale: the port was rebound since, or the tap disagreed with it and changed."""
        first_taps, later_taps = self._taps(tap.host, 1), self._taps(tap.host, 2)
        if first_taps is None:
            return False
        first = first_taps.get(tap.name, _Tap())
        was_rebound = self._was_bound_since_collection(port, tap.host, first)
        if later_taps is None:
            return was_rebound
        later = later_taps.get(tap.name, _Tap())
        if later.has_vm and not later.is_in_datapath:  # cut off for good, unless it is the source of a migration
            return was_rebound and port.is_active and first.is_in_datapath
        return was_rebound or (later != first and first.is_in_datapath != port.is_active)

    def _was_bound_since_collection(self, port: Port, host: str, tap: _Tap) -> bool:
        """Whether the port was bound or unbound after the host listed its links in round 1.

        A later write by Neutron hides a binding. But Nova binds only existing taps, so an active port without a tap also counts.
        """
        change = self._topology.last_changes.get(port.id)
        if change is None:
            return False
        may_be_binding = change.writer == "binding" or (not tap.ifindex and port.is_active)
        if not may_be_binding:
            return False
        collected_s, read_s = self._ended_s(host, _LINKS_COMMAND), self._ended_s(self._topology.origin.host, NSDB_COMMAND)
        return collected_s is not None and read_s is not None and read_s - change.age_s > collected_s

    def _ended_s(self, host: str, command_id: str) -> float | None:
        """When a command of round 1 ended, in seconds since 1970 by the controller's clock."""
        output = self._outputs(host, command_id).get((command_id, 1))
        started_s = epoch_seconds(output.started) if output else None
        if output is None or started_s is None:
            return None
        return float(started_s + output.duration_ms / 1000 - self._record.host(host).clock.get("skew_s", 0))

    def _read_taps(self, host: str, round_number: int) -> dict[str, _Tap] | None:
        """The state of the host's links in that round, by name; None unless it listed all of them."""
        output = self._outputs(host, _LINKS_COMMAND).get((_LINKS_COMMAND, round_number)) if host else None
        if output is None:
            return None
        listed, about = build_subsystem("links", {(_LINKS_COMMAND, 1): output}, {"name": host, "groups": ["compute"]})
        if listed is None or about["cut"]:
            return None
        return {link["name"]: _Tap(link["index"], bool(link["carrier"]), bool(link["master"])) for link in listed}
