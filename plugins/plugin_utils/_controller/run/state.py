# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a run: what it was asked to do, and what its stages pass on to each other."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from msgspec import Struct, field

from ..connectivity.plan import Plan
from ..inventory.client import Client
from ..record.manifest import Criteria, PlannedHost
from ..record.playbooks import Playbook
from ..record.record import Record
from ..schema import SET_LATER
from ..texts import t
from .intent_verification import Verification
from .jobs import Round
from .layers import GROUPS
from .options import Options
from .outcome import Outcome

Hosts = dict[str, PlannedHost]  # by inventory name
ParamsByHost = Mapping[str, Mapping[str, Any]]


class Invocation(Struct, frozen=True):
    """What Ansible knows about a run, validated before any host is contacted."""

    playbook: Playbook
    options: Options
    criteria: Criteria
    scratch: Path  # a private directory, which is removed when Ansible ends
    log_in: Callable[[], Client]  # to MidoNet's API; raises ApiError
    hosts: Hosts = field(default_factory=dict)  # for a new record
    default_groups: Sequence[str] = ()  # if a role is used alone, those of a host that is in none of the five
    available: Collection[str] = ()  # the hosts within the play and --limit
    members: Mapping[str, set[str]] = field(default_factory=dict)  # of the five groups and of "all", regardless of --limit
    given: Mapping[str, Any] = field(default_factory=dict)  # as in the manifest
    thresholds: Mapping[str, Any] = field(default_factory=dict)  # the thresholds that variables set
    cloud: str = ""  # the entry of clouds.yaml
    forks: int = 1
    width: int = 100  # of the terminal
    is_coloured: bool = False
    is_verbose: bool = False
    tests_connectivity: bool = False
    has_limit: bool = False
    is_check_mode: bool = False
    is_diff_mode: bool = False
    is_replay: bool = False  # of any host
    has_live_host: bool = False  # one that is not replayed
    is_under_runner: bool = False  # as in AWX, where the files of a job are gone when it ends

    def left_out(self, collected: Collection[str], groups: Collection[str] = GROUPS) -> list[str]:
        """Return the inventory's members of these groups that are not in `asked`, sorted."""
        members = {host for group in groups for host in self.members.get(group, ())}
        return sorted(members.difference(collected))

    def fork_batches(self, host_count: int) -> int:
        """Return in how many turns Ansible gets to all hosts: it works on one host for each fork."""
        return math.ceil(host_count / self.forks)


class ConnectivityTest(Struct):
    """A connectivity test whose objects may exist."""

    plan: Plan
    expires_s: float  # since 1970
    params: dict[str, dict[str, Any]] = field(default_factory=dict)  # by host, for those with endpoints
    is_created_by_controller: bool = False


class RunState(Struct):
    """One run. It lives in the memory of one process, from the first stage to the last."""

    invocation: Invocation
    say: Callable[[str], None]  # prints text
    record: Record = SET_LATER  # once one is open
    hosts: list[str] = field(default_factory=list)  # to collect from, in this order
    skipped_commands: Collection[str] = ()  # IDs of those that its layers do not need
    sample_addresses: Mapping[str, list[str]] = field(default_factory=dict)  # by host, those of the flows to sample first
    flow_search: Mapping[str, list[str]] | None = None  # of locate and trace: the parameters by which hosts search their flows
    tools: dict[str, Round] = field(default_factory=dict)  # by host, the job that starts its opt-in tools
    round_2: ParamsByHost = field(default_factory=dict)
    watch: ParamsByHost = field(default_factory=dict)
    test: ConnectivityTest | None = None
    verification: Verification | None = None
    outcome: Outcome = field(default_factory=Outcome)

    @property
    def options(self) -> Options:
        return self.invocation.options

    def open(self, record: Record) -> None:
        """Make this the record of the run."""
        self.record = record
        self.outcome.record = str(record.path)

    def note(self, text: str, label: str = "note") -> None:
        """Print one labelled line."""
        self.say(f"{t(f'word.{label}'):<7} {text}")
