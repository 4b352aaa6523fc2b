# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect findings that a change during the run explains, for records that have no confirmation round.

The evidence is each host's list of links in round 2, and the time at which a port last changed in NSDB.
"""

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
    """The state of a tap in one collection round. The defaults describe a tap that does not exist."""

    ifindex: int | None = None  # None if it does not exist
    has_vm: bool = False
    is_in_datapath: bool = False


class ConcurrentChanges:
    """A detector of findings that a concurrent change explains. It reads each file of the record at most once, and only if needed."""

    def __init__(self, record: Record) -> None:
        self._record = record
        self._outputs = cache(record.outputs_in_file_of)
        self._taps = cache(self._read_taps)

    @cached_property
    def _topology(self) -> Topology:
        return topology_of(self._record)

    def was_being_written(self, finding: Finding) -> bool:
        """Return whether the finding is about an NSDB object that changed every time it was read."""
        return finding.subject.kind == "object" and finding.subject.key in self._topology.changing

    def are_based_on_outdated_taps(self, findings: Sequence[Finding]) -> bool:
        """Return whether these findings about one port are all based on tap states that were outdated when the topology was read.

        The result is False if the port is missing or administratively down.
        """
        port = self._topology.ports.get(findings[0].subject.key) if findings else None
        if port is None or port.admin_up is False:
            return False
        return all(finding.subject.name.startswith("tap") and self._is_outdated(port, finding.subject) for finding in findings)

    def _is_outdated(self, port: Port, tap: Subject) -> bool:
        """Return whether the state of a tap in round 1 was already outdated when its port was read from NSDB.

        That is the case if the port was bound or unbound in between, or if the tap disagreed with the port and had changed by round 2.
        """
        first_taps = self._taps(tap.host, 1)
        later_taps = self._taps(tap.host, 2)
        if first_taps is None:
            return False
        first = first_taps.get(tap.name, _Tap())
        was_rebound = self._was_bound_since_collection(port, tap.host, first)
        if later_taps is None:
            return was_rebound
        later = later_taps.get(tap.name, _Tap())
        if later.has_vm and not later.is_in_datapath:
            # The VM is still cut off in round 2. That is a real fault, unless this host is the source of a migration.
            return was_rebound and port.is_active and first.is_in_datapath
        disagreed_with_port = first.is_in_datapath != port.is_active
        return was_rebound or (disagreed_with_port and later != first)

    def _was_bound_since_collection(self, port: Port, host: str, tap: _Tap) -> bool:
        """Return whether the port was bound or unbound after the host listed its links in round 1.

        Only the port's last write is known, so a later write by Neutron hides a binding. But Nova only binds taps that exist, so any write
        counts if the port is active and its tap did not exist in round 1.
        """
        change = self._topology.last_changes.get(port.id)
        if change is None:
            return False
        may_be_binding = change.writer == "binding" or (not tap.ifindex and port.is_active)
        if not may_be_binding:
            return False
        links_listed_at = self._command_end_time(host, _LINKS_COMMAND)
        topology_read_at = self._command_end_time(self._topology.origin.host, NSDB_COMMAND)
        if links_listed_at is None or topology_read_at is None:
            return False
        return topology_read_at - change.age_s > links_listed_at

    def _command_end_time(self, host: str, command_id: str) -> float | None:
        """Return when a command of round 1 ended, as Unix time on the controller's clock, or None if that is unknown."""
        output = self._outputs(host, command_id).get((command_id, 1))
        started_s = epoch_seconds(output.started) if output else None
        if output is None or started_s is None:
            return None
        return float(started_s + output.duration_ms / 1000 - self._record.host(host).clock.get("skew_s", 0))

    def _read_taps(self, host: str, round_number: int) -> dict[str, _Tap] | None:
        """Return the state of the host's links in a collection round, by name, or None if the list is missing or truncated."""
        output = self._outputs(host, _LINKS_COMMAND).get((_LINKS_COMMAND, round_number)) if host else None
        if output is None:
            return None
        links, status = build_subsystem("links", {(_LINKS_COMMAND, 1): output}, {"name": host, "groups": ["compute"]})
        if links is None or status["cut"]:
            return None
        return {link["name"]: _Tap(link["index"], bool(link["carrier"]), bool(link["master"])) for link in links}
