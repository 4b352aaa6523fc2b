# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The input of a diagnosis."""

from __future__ import annotations

import datetime
import math
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct, field

from ..model import EVALUATED, Cause, Finding, Message
from ..record.manifest import Run
from .check_details import CheckDetails
from .impact import Impact
from .types import OutOfServiceEntry, RecentChange, TimelineRow, Times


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
        return self.state in ("complete", "partial")


class DiagnosisInput(Struct, frozen=True):
    """The input of a diagnosis.

    findings     at least those of every check that did not pass everywhere
    counts       status counts by layer and check; computed from `findings` if empty
    asserts      the assertion of each evaluated check, by ID
    details      how each check is reported
    impact       the VMs of the cloud, and what failures mean for them
    waived_ports the ports whose loss the operator has accepted
    waived       the causes among the waived findings
    unconfirmed  failures that are not counted as causes
    unexplained  log messages that belong to no cause
    today        the day from which a suggested waiver runs
    tool_errors  internal errors, one line each
    unread       unreadable parts of the record
    needed       the role of each check that a function of the cloud needs, by ID, whether it was evaluated or not
    scope        what the run left out on purpose, in a few words
    passed_on    for each check that can show a function working, the hosts on which it passed; "" is the fleet
    login        Ansible's connection options: inventory, user, privileges
    options      playbook options to repeat after a fix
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
    waived: Sequence[Cause] = ()
    unconfirmed: Sequence[Finding] = ()
    unexplained: Sequence[Message] = ()
    today: datetime.date = field(default_factory=datetime.date.today)
    asserts: Mapping[str, str] = field(default_factory=dict)
    details: CheckDetails = field(default_factory=CheckDetails)
    tool_errors: Sequence[str] = ()
    unread: Sequence[str] = ()
    needed: Mapping[str, str] = field(default_factory=dict)
    scope: str = ""
    passed_on: Mapping[str, Collection[str]] = field(default_factory=dict)
    login: str = "-i INVENTORY"
    options: str = ""
    times: Times = field(default_factory=Times)
    timeline: Sequence[TimelineRow] = ()
    changes: Sequence[RecentChange] = ()
    changes_source: str = ""
    last_known: str = ""
    cut_off: frozenset[str] = frozenset()  # the silent hosts that an interrupted run did not wait for
    lacks_layers: Sequence[str] = ()  # the hosts that skipped commands which this analysis needs

    @property
    def unresponsive(self) -> set[str]:
        """The hosts that gave no usable answer."""
        return {host.name for host in self.hosts if not host.responded}

    @property
    def groups(self) -> set[str]:
        """The inventory groups that have a host in this run."""
        return {group for host in self.hosts for group in host.groups}

    @property
    def tested_pairs(self) -> int:
        """Between how many pairs of hosts the connectivity test sent packets. Each direction has a finding of its own."""
        checks = [check for check, states in self.details.having("tunnel_map").items() if states.passed == "tested"]
        all_counts = [counts for (_layer, check), counts in self.counts.items() if check in checks]
        directions = (sum(counts.get(status, 0) for status in EVALUATED) for counts in all_counts)
        return math.ceil(max(directions, default=0) / 2)
