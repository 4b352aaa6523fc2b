# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The data from which build.py builds a diagnosis."""

from __future__ import annotations

import datetime
import fnmatch
import math
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct, field

from ..model import EVALUATED, Cause, Finding, Message
from ..record.diagnosis import EvidenceSource, NotChecked, OutOfServiceEntry, RecentChange, Scope, TimelineRow, Times
from ..record.manifest import Run
from .check_details import CheckDetails
from .entries import FindingKey
from .impact import Impact


class HostSummary(Struct, frozen=True):
    """A host's collection status: complete, partial, not_reached or failed. `missing` lists command IDs."""

    name: str
    groups: tuple[str, ...] = ()
    state: str = "complete"
    reason: str = ""
    missing: tuple[str, ...] = ()
    labels: dict[str, str] = {}  # role, kernel, generation, and those from the inventory
    uid: int | None = None  # of the user that ran the commands
    containers: tuple[tuple[str, int, str], ...] = ()  # program, PID, and the command that enters its container

    @property
    def responded(self) -> bool:
        """Whether the host returned any usable output."""
        return self.state in ("complete", "partial")


class DiagnosisInput(Struct, frozen=True):
    """The findings, causes and run metadata from which a diagnosis is built.

    Attributes:
        findings: At least the findings of every check that did not pass everywhere.
        counts: Status counts by (layer, check ID). If empty, they are computed from `findings`.
        impact: The cloud's VMs, and how failures affect them.
        waived_ports: The UUIDs of the ports whose loss the operator has accepted.
        zones: The UUIDs of the tunnel zones.
        waived_causes: The causes found among the waived findings.
        unconfirmed: Failures that are not counted as causes.
        unexplained_messages: Log messages that belong to no cause.
        today: The first day of a suggested waiver.
        assertion_by_check: The assertion of each evaluated check, by check ID.
        details: How each check is reported.
        tool_errors: Internal errors, one line each.
        unread: The parts of the record that could not be read.
        role_by_needed_check: The Ansible role of each check that a cloud function needs, by check ID, even if it was not evaluated.
        role_by_check: The Ansible role that evaluates each check, by check ID.
        scope: The part of the cloud that the run was asked to check.
        topology_gap: The gap that arises if the checks need the virtual topology, and it was not read.
        passing_hosts_by_check: For each check that can show a function working, the hosts on which it passed; "" is the fleet.
        evidence_ages_s: For such a check, how long before the run its newest evidence was, if that is known.
        covered_unknowns: The unknown findings that leave nothing in doubt, because a check in their `covered_by` has passed,
            or because they are about a failed server or gateway that the cloud can spare.
        connection_options: Ansible's connection options: inventory, user and privileges.
        playbook_options: The playbook options to repeat after a fix.
        selection_option: The option that repeats midonet_checks. Without it, `playbook_options` run all checks.
        changes_source: A sentence about the source of `changes`, if they come from ZooKeeper's log.
        stale_topology_note: A note for the operator, if the VMs and changes come from a snapshot taken without a quorum.
        hosts_not_awaited: The unresponsive hosts that an interrupted run did not wait for.
        hosts_lacking_commands: The hosts that skipped commands which this analysis needs.
    """

    hosts: Sequence[HostSummary]
    findings: Sequence[Finding]
    run: Run = field(default_factory=Run)
    counts: Mapping[tuple[str, str], Mapping[str, int]] = field(default_factory=dict)
    causes: Sequence[Cause] = ()
    impact: Impact = field(default_factory=Impact)
    waived_ports: Collection[str] = ()
    out_of_service: Sequence[OutOfServiceEntry] = ()
    zones: Sequence[str] = ()
    waived_causes: Sequence[Cause] = ()
    unconfirmed: Sequence[Finding] = ()
    unexplained_messages: Sequence[Message] = ()
    today: datetime.date = field(default_factory=datetime.date.today)
    assertion_by_check: Mapping[str, str] = field(default_factory=dict)
    details: CheckDetails = field(default_factory=CheckDetails)
    tool_errors: Sequence[str] = ()
    unread: Sequence[str] = ()
    role_by_needed_check: Mapping[str, str] = field(default_factory=dict)
    role_by_check: Mapping[str, str] = field(default_factory=dict)
    scope: Scope = field(default_factory=lambda: Scope(layers=[], checks=[], skipped_commands=[], hosts_left_out=0))
    source: EvidenceSource = "live"
    topology_gap: NotChecked | None = None
    passing_hosts_by_check: Mapping[str, Collection[str]] = field(default_factory=dict)
    evidence_ages_s: Mapping[str, int] = field(default_factory=dict)
    covered_unknowns: Collection[FindingKey] = ()
    connection_options: str = "-i INVENTORY"
    playbook_options: str = ""
    selection_option: str = ""
    times: Times = field(default_factory=Times)
    timeline: Sequence[TimelineRow] = ()
    changes: Sequence[RecentChange] = ()
    changes_source: str = ""
    stale_topology_note: str = ""
    hosts_not_awaited: frozenset[str] = frozenset()
    hosts_lacking_commands: Sequence[str] = ()

    @property
    def unresponsive(self) -> set[str]:
        """The names of the hosts that returned no usable output."""
        return {host.name for host in self.hosts if not host.responded}

    @property
    def has_output(self) -> bool:
        """Whether any host returned usable output."""
        return any(host.responded for host in self.hosts)

    @property
    def checks_by_pattern(self) -> dict[str, list[str]]:
        """The IDs of this run's checks that each entry of midonet_checks selects."""
        return {pattern: fnmatch.filter(self.assertion_by_check, pattern) for pattern in self.run.options.checks}

    @property
    def selected_checks(self) -> set[str]:
        """The IDs of this run's checks that midonet_checks selects; empty without that option."""
        return set[str]().union(*self.checks_by_pattern.values())

    @property
    def groups(self) -> set[str]:
        """The inventory groups that have a host in this run."""
        return {group for host in self.hosts for group in host.groups}

    @property
    def tested_pairs(self) -> int:
        """The number of host pairs between which the connectivity test sent packets.

        The test's checks are those that mark a tunnel as "tested". Each direction has its own finding, so the count is halved.
        """
        checks = [check for check, states in self.details.having("tunnel_map").items() if states.passed == "tested"]
        all_counts = [counts for (_layer, check), counts in self.counts.items() if check in checks]
        directions = (sum(counts.get(status, 0) for status in EVALUATED) for counts in all_counts)
        return math.ceil(max(directions, default=0) / 2)
