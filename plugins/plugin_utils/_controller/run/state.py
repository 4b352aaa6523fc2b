# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a run: how it was invoked, and the data that its stages pass to each other."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from msgspec import Struct, field

from ..analysis.analysis import Analysis
from ..analysis.layers import GROUPS
from ..inventory.client import Client
from ..record.manifest import Criteria, PlannedHost
from ..record.playbooks import Playbook
from ..record.record import Record
from ..schema import SET_LATER
from .incident_store import IncidentStore
from .jobs import Round
from .options import Options
from .outcome import RunOutcome
from .verification import Verification

Hosts = dict[str, PlannedHost]  # by inventory name
ParamsByHost = Mapping[str, Mapping[str, Any]]


class Invocation(Struct, frozen=True):
    """The options, inventory and Ansible settings of a run, validated before any host is contacted."""

    playbook: Playbook
    options: Options
    criteria: Criteria
    scratch: Path  # a private directory, which is removed when Ansible ends
    log_in: Callable[[], Client]  # logs in to MidoNet's API; raises ApiError
    hosts: Hosts = field(default_factory=dict)  # the hosts that a new record will list
    default_groups: Sequence[str] = ()  # for a standalone role, the groups assumed for a host that is in none of the five
    available: Collection[str] = ()  # the hosts within the play and --limit, or all that a standalone role needs
    batch: Collection[str] = ()  # the hosts that a standalone role checks; the others only supply evidence
    active: Collection[str] = ()  # the hosts within the play and --limit that have not failed earlier in the playbook
    members: Mapping[str, set[str]] = field(default_factory=dict)  # of the five groups, "all" and those in midonet_down; ignores --limit
    given: Mapping[str, Any] = field(default_factory=dict)  # stored under "given" in the manifest
    thresholds: Mapping[str, Any] = field(default_factory=dict)  # the thresholds that variables set
    cloud: str = ""  # the entry of clouds.yaml
    forks: int = 1
    width: int = 100  # the terminal's columns
    is_coloured: bool = False
    is_verbose: bool = False
    tests_connectivity: bool = False
    fails_on_warnings: bool = False
    is_check_mode: bool = False
    is_diff_mode: bool = False
    is_replay: bool = False  # at least one host's output is replayed from a record
    replays_latest: bool = False  # that record is reached through the link "latest", which must stay until the run ends
    has_live_host: bool = False  # at least one host is not replayed
    is_under_runner: bool = False  # run by ansible-runner, as in AWX, where a job's files are deleted when it ends

    def left_out(self, collected: Collection[str], groups: Collection[str] = GROUPS) -> list[str]:
        """Return the inventory's members of these groups that are not among the `collected` hosts, sorted."""
        members = {host for group in groups for host in self.members.get(group, ())}
        return sorted(members.difference(collected))

    def fork_batches(self, host_count: int) -> int:
        """Return how many batches Ansible needs for that many hosts, as each fork handles one host at a time."""
        return math.ceil(host_count / self.forks)


class ConnectivityTest(Struct, kw_only=True):
    """What other stages need to know about a connectivity test that has begun."""

    params: dict[str, dict[str, Any]] = field(default_factory=dict)  # command parameters for each host with test endpoints


class SliceJob(Struct, frozen=True):
    """The part of a run in slices that one job collects."""

    hosts: Hosts
    plan: dict[str, Any]  # stored under "plan" in the manifest


class Wait(Struct):
    """The progress of midonet_wait."""

    up_after_s: dict[str, int | None] = field(default_factory=dict)  # by group; None while it has a failure or a gap
    steps_before_round_2: int = 0
    starts_over: bool = False  # round 1 has been collected anew, so the later stages must run again


class RunState(Struct):
    """The mutable state of one run, which stays in one process's memory from the first stage to the last."""

    invocation: Invocation
    say: Callable[[str], None]  # prints text
    _analysis: Analysis = SET_LATER  # set by open()
    latest_in: Path | None = None  # the directory whose link "latest" moves to the record when the run ends
    hosts: list[str] = field(default_factory=list)  # the hosts to collect from, in this order
    skipped_commands: Collection[str] = ()  # IDs of the commands that the selected layers do not need
    sample_addresses: Mapping[str, list[str]] = field(default_factory=dict)  # by host, the addresses whose flows are sampled first
    flow_search: Mapping[str, list[str]] | None = None  # for locate and trace: the parameters by which hosts search their flows
    tools: dict[str, Round] = field(default_factory=dict)  # by host, the job that starts its opt-in tools
    round_2: ParamsByHost = field(default_factory=dict)
    watch: ParamsByHost = field(default_factory=dict)
    step_count: int = 0  # the steps that Ansible has run
    wait: Wait = field(default_factory=Wait)
    slice_job: SliceJob | None = None
    test: ConnectivityTest | None = None
    verification: Verification | None = None
    incidents: IncidentStore | None = None  # set if the run opens and ends incidents
    held_records: ExitStack = field(default_factory=ExitStack)  # keeps other runs from deleting or compressing them
    outcome: RunOutcome = field(default_factory=RunOutcome)

    @property
    def options(self) -> Options:
        """The midonet_* options of the run."""
        return self.invocation.options

    @property
    def record(self) -> Record:
        """The record that the run writes or reads."""
        return self._analysis.record

    @property
    def analysis(self) -> Analysis:
        """The analysis of the record as it is now. Get it again after each step, because hosts may have added output."""
        self._analysis.refresh()
        return self._analysis

    def open(self, record: Record) -> None:
        """Set the run's record, and store its path in the outcome."""
        self._analysis = Analysis(record, look_up_incidents=self.incidents.baseline if self.incidents else None)
        self.outcome.record = str(record.path)

    def note(self, text: str, label: str = "note") -> None:
        """Print a line with a label in the left margin."""
        self.say(f"{label:<7} {text}")
