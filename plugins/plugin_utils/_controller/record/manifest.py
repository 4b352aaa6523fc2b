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

# Raise this when an earlier version would misread any file of a record, and convert the older layout in upgrade.py.
FORMAT = 2


class Tool(Struct, frozen=True):
    """The collection that wrote the record."""

    name: str = ""
    version: str = ""


class PlannedHost(Struct):
    """A host as the inventory describes it."""

    groups: list[str] = []  # any of compute, gateway, zookeeper, cassandra and api
    address: str | None = None
    labels: dict[str, Annotated[str, COERCED]] = {}  # the host's location and similar: rack, role, …
    directory: str = ""  # the host's directory below hosts/


class NovaHosts(Struct, frozen=True):
    """The compute hosts that an operator has disabled in Nova, and those in maintenance whose VMs are all stopped."""

    disabled: list[str] = []
    idle: list[str] = []


class SlicePlan(Struct):
    """The plan of a run that is split into slices, each of which collects from part of the fleet.

    Attributes:
        id: An identifier that the `split` run and all its slices share.
        hosts: The hosts that `split` leaves for the slices to collect from. None in a slice's own record.
    """

    id: str | None = None
    hosts: list[Annotated[str, COERCED]] | None = None


class MergedSlices(Struct):
    """The outcome of merging slices: the planned hosts that no slice covered, and the times of the split and the merge."""

    missing: list[Annotated[str, COERCED]] = []
    started: str | None = None
    finished: str | None = None


class QueriedName(Struct):
    """A queried name or UUID, in lower case, and the VMs that match it. A VM found on several hosts is listed once for each."""

    name: str = ""
    servers: list[NovaVm] = field(default_factory=list)


class Lookup(Struct):
    """The results of looking up VMs: those that the user named, and those that do not run."""

    names: list[QueriedName] = []
    gaps: list[str] = []  # why a VM may have been missed, as phrases that contain no names
    absent: dict[str, list[str]] = {}  # by VM, the IDs of the hosts on which it was not found
    states: dict[str, NovaState] = {}  # by VM
    unsearched: int = 0  # the compute hosts that were not searched, because the VM runs on its port's host

    @property
    def unknown(self) -> list[str]:
        """The queried names that match no known VM."""
        return [queried.name for queried in self.names if not queried.servers]

    @property
    def vms(self) -> list[NovaVm]:
        """The VMs that match any of the queried names."""
        return [vm for queried in self.names for vm in queried.servers]


class RecordedOptions(Struct, frozen=True):
    """The options that the verdict mentions."""

    layers: list[str] = []  # the layers that midonet_layers and --tags ask for by name
    checks: list[str] = []  # the IDs and patterns in midonet_checks


class Criteria(Struct):
    """The operator's settings that determine the verdict. A later analysis of the record can override them."""

    limits: dict[str, Any] = {}  # thresholds, by name
    waivers: list[Any] = []  # as the operator wrote them
    expectations: list[Any] = []  # likewise
    checks: list[dict[str, Any]] = []  # the operator's own check files as written, each with its name under "file"
    maintenance: list[str] = []  # names and patterns of hosts
    roles: list[str] = []  # the roles whose checks are evaluated, in this order; empty for all
    options: RecordedOptions = RecordedOptions()
    threshold: Threshold = "fail"
    accept_incomplete: bool = False
    require: list[Function] = []


class Run(Criteria):
    """The description of the run that produced a record."""

    format: int = FORMAT
    tool: Tool = Tool()
    kind: str = ""  # the name of the playbook
    started: str | None = None  # its date decides which waivers have expired
    finished: str | None = ""  # None until the run ends; empty if the manifest lacks the key
    given: dict[str, Any] = {}  # Ansible's connection options and our -e options, to be repeated in suggested commands
    judged_by: dict[str, Any] = {}  # the Criteria of the last analysis, their options as "given", and the "record_dir" of the record
    replayed: bool = False  # the hosts' output came from another record (midonet_replay)
    last_healthy: str = ""  # the path of the last healthy run's record
    secrets: str | None = None  # "numbered" once numbers have replaced the keyed hashes of secrets

    hosts: dict[str, PlannedHost] = {}  # all hosts that the run planned to collect from, by inventory name
    left_out: int = 0  # the number of the fleet's hosts that the run excluded
    groups_left_out: list[str] = []  # the groups of those hosts
    is_sample: bool = False  # it excluded them itself, because its layers need only some compute hosts
    nova: NovaHosts = NovaHosts()
    connectivity: Annotated[bool, COERCED] = False  # the run includes a connectivity test
    turns: int = 1  # the number of fork batches that Ansible needs to cover all hosts
    watch_s: int = 0  # how long each host is watched, in seconds

    plan: SlicePlan | None = None
    slices: MergedSlices | None = None
    fleet_probes: bool = False  # its hosts sent their share of the whole fleet's pings, as slices must

    question: dict[str, str] = {}  # for locate and trace: the options that say what was asked, by variable
    lookup: Lookup = field(default_factory=Lookup)
    focus: list[str] = []  # the UUIDs of the ports of locate's VM, or of the focus_hosts, whose intents alone are verified
    focus_hosts: list[str] = []  # only the part of the topology around these hosts was read
    probe: Annotated[bool, COERCED] = False  # for locate and trace: hosts may send probe packets

    @property
    def playbook(self) -> Playbook:
        """The properties of the playbook that produced the record."""
        return playbook_named(self.kind)

    @property
    def is_interrupted(self) -> bool:
        """Whether this is a run that collects from hosts and has not recorded its end."""
        return self.playbook.collects and self.finished is None

    @property
    def is_limited(self) -> bool:
        """Whether the run may cover only part of the fleet, because hosts were excluded or a role was run on its own."""
        return bool(self.left_out) or self.playbook.is_role

    @property
    def becomes_latest(self) -> bool:
        """Whether the link "latest" may point to this record. Of a run in slices, only the merged record counts."""
        return self.playbook.becomes_latest and self.plan is None

    @property
    def is_slice(self) -> bool:
        """Whether this is one slice of a split run. A slice has the plan's ID, but not its list of hosts."""
        return self.plan is not None and self.plan.hosts is None

    @property
    def hosts_of_missing_slices(self) -> list[str]:
        """The hosts that a merged run lacks because no slice's record covered them."""
        return self.slices.missing if self.slices else []
