# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The content of manifest.json: enough to analyse a run again without its inventory. Times are ISO 8601 with an offset."""

from __future__ import annotations

from typing import Annotated, Any

from msgspec import Struct, field

from ..inventory.nova_vms import NovaState, NovaVm
from ..model import Function, Threshold
from .playbooks import Playbook, playbook_named
from .untrusted import COERCED

FORMAT = 1


class Tool(Struct, frozen=True):
    """The collection that wrote the record."""

    name: str = ""
    version: str = ""


class PlannedHost(Struct):
    """What the inventory says about a host."""

    groups: list[str] = []  # of compute, gateway, zookeeper, cassandra and api
    address: str | None = None
    labels: dict[str, Annotated[str, COERCED]] = {}  # its place: rack, role, …
    directory: str = ""  # below hosts/


class NovaHosts(Struct, frozen=True):
    """The compute hosts that an operator has disabled in Nova, and those in maintenance whose servers are all stopped."""

    disabled: list[str] = []
    idle: list[str] = []


class SlicePlan(Struct):
    """id: shared by split and its slices. hosts: those that split leaves to the slices; None in a slice."""

    id: str | None = None
    hosts: list[Annotated[str, COERCED]] | None = None


class MergedSlices(Struct):
    """The hosts of the plan that are in no slice, and the times of split and merge."""

    missing: list[Annotated[str, COERCED]] = []
    started: str | None = None
    finished: str | None = None


class QueriedName(Struct):
    """A name or UUID in lower case, and its servers. A server that several hosts have is listed once for each."""

    name: str = ""
    servers: list[NovaVm] = field(default_factory=list)


class Lookup(Struct):
    """What a run has found out about the servers in its question."""

    names: list[QueriedName] = []
    gaps: list[str] = []  # why a server may have been missed, as phrases without names
    absent: dict[str, list[str]] = {}  # by server, the IDs of the hosts that do not have it
    states: dict[str, NovaState] = {}  # by server

    @property
    def unknown(self) -> list[str]:
        """The names that no server is known to have."""
        return [queried.name for queried in self.names if not queried.servers]

    @property
    def vms(self) -> list[NovaVm]:
        return [vm for queried in self.names for vm in queried.servers]


class RecordedOptions(Struct, frozen=True):
    """The options that the verdict mentions."""

    layers: list[str] = []


class Criteria(Struct):
    """The operator's choices that decide a verdict. A later analysis may bring its own."""

    limits: dict[str, Any] = {}  # thresholds, by name
    waivers: list[Any] = []  # as written
    checks: list[dict[str, Any]] = []  # the operator's files as written, each with its name under "file"
    maintenance: list[str] = []  # names and patterns of hosts
    roles: list[str] = []  # whose checks are evaluated, in this order; empty for all
    options: RecordedOptions = RecordedOptions()
    threshold: Threshold = "fail"
    accept_incomplete: bool = False
    require: list[Function] = []


class Run(Criteria):
    """The run that a record is of."""

    format: int = FORMAT
    tool: Tool = Tool()
    kind: str = ""
    started: str | None = None  # its date decides which waivers still hold
    finished: str | None = ""  # None until the run ends; empty if the manifest does not say
    given: dict[str, Any] = {}  # for commands to paste: Ansible's connection options, and ours that were given with -e
    judged_by: dict[str, Any] = {}  # the Criteria of the last analysis, and the "record_dir" in which it found the record
    last_healthy: str = ""  # the path of that record
    secrets: str | None = None  # "numbered" once numbers have replaced their keyed hashes

    hosts: dict[str, PlannedHost] = {}  # all that it was to ask, by inventory name
    left_out: int = 0  # how many hosts of the fleet it was not to ask
    nova: NovaHosts = NovaHosts()
    connectivity: Annotated[bool, COERCED] = False  # it has a connectivity test
    turns: int = 1  # in which Ansible's forks get to all hosts
    watch_s: int = 0  # for each host

    plan: SlicePlan | None = None
    slices: MergedSlices | None = None
    fleet_probes: bool = False  # its hosts sent their share of the whole fleet's pings, as slices must

    lookup: Lookup = field(default_factory=Lookup)
    probe: Annotated[bool, COERCED] = False  # of locate and trace: hosts may send packets

    @property
    def playbook(self) -> Playbook:
        return playbook_named(self.kind)

    @property
    def is_interrupted(self) -> bool:
        return self.playbook.collects and self.finished is None

    @property
    def is_limited(self) -> bool:
        """Whether the operator chose a part of the inventory."""
        return bool(self.left_out) or self.playbook.is_role

    @property
    def is_slice(self) -> bool:
        return self.plan is not None and self.plan.hosts is None

    @property
    def not_handed_over(self) -> list[str]:
        """The hosts of missing slices."""
        return self.slices.missing if self.slices else []
