# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts of a record's hosts, and the overview of them that the diagnosis needs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, cached_property, partial
from typing import Any, TypeVar

from msgspec import Struct
from msgspec.structs import replace

from .. import fleet
from ..checks.evaluate import Evaluation
from ..diagnosis.entries import change_entry
from ..diagnosis.inputs import HostSummary
from ..diagnosis.types import RecentChange, TimelineRow
from ..fleet import probe_failures
from ..fleet.index import Fleet, index_hosts
from ..fleet.redundancy_groups import providers, redundancy_groups
from ..fleet.topology.problems import recent_changes
from ..fleet.topology.vms import all_vms, hosts_with_unknown_vms
from ..model import Function, RedundancyGroup, Vm, crash_text
from ..record.cache import Cache
from ..record.record import Record
from ..report import timeline
from ..texts import t
from ..topology.model import Topology
from ..topology.model.history import as_datetime
from .check_config import CheckConfig
from .host_facts import facts_of_hosts, topology_of
from .intent_verification import verified

T = TypeVar("T")

# The facts that become labels of a host, besides those from the inventory.
_LABELS = ("kernel", "os_version", "generation")


class HostOverview(Struct):
    """What the diagnosis needs to know about the hosts besides findings. It is kept in the record, so that it needs no facts."""

    hosts: dict[str, HostSummary]
    crashes: list[str]  # one line for each subsystem whose facts crashed our own code
    unread: list[str]  # what could not be read of the record
    vms: list[Vm]
    timeline: list[TimelineRow]  # the outages during a watch
    providers: dict[Function, list[str] | None]  # the hosts of each function; None if it is not offered
    changes: list[RecentChange]  # to the topology, in the last hour
    groups: list[RedundancyGroup]
    unknown_hosts: list[str] | None  # as in an Impact
    zones: list[str]  # UUIDs of the tunnel zones
    changes_source: str  # a sentence, if they come from ZooKeeper's log
    last_known: str  # a clause, if the VMs and changes come from a reading without a quorum

    @classmethod
    def of(cls, record: Record, check_config: CheckConfig) -> HostOverview:
        """The overview that is kept in the record, or a new one if that is outdated or damaged."""
        return Cache(record, "hosts", cls, check_config.facts_key).get_or_compute(lambda: LoadedFacts(record).overview)

    def save(self, record: Record, check_config: CheckConfig) -> None:
        Cache(record, "hosts", HostOverview, check_config.facts_key).write(self)

    @property
    def labels(self) -> dict[str, dict[str, str]]:
        return {name: host.labels for name, host in self.hosts.items()}

    @property
    def roles(self) -> dict[str, str]:
        return {name: host.labels["role"] for name, host in self.hosts.items()}


class LoadedFacts:
    """The facts of a record's hosts. What cannot be built is left out and noted in `errors`."""

    def __init__(self, record: Record, is_confirmation: bool = False) -> None:
        self.errors: list[str] = []
        self.renewed: set[str] = set()  # after a look, the hosts that answered it
        self.replaced: list[fleet.Host] = []  # their facts before it
        self.evaluations: dict[str, Evaluation] = {}  # by check, so that a second review evaluates only the remaining ones
        self.record = record
        self._is_confirmation = is_confirmation
        self._first_record = record

    @cached_property
    def hosts(self) -> list[fleet.Host]:
        return probe_failures.correct(self._hosts_as_collected, lambda: self.topology)

    @cached_property
    def _hosts_as_collected(self) -> list[fleet.Host]:
        return [fleet.Host(facts, self._is_confirmation) for facts in facts_of_hosts(self.record, self.errors)]

    @cached_property
    def topology(self) -> Topology:
        topology = topology_of(self.record)
        if self._is_confirmation and topology.history is None:  # a client learns nothing of the past
            topology.history = topology_of(self._first_record).history
        return topology

    def after(self, round_record: Record) -> LoadedFacts:
        """The facts as of a second look. A host that did not list all its links in that look keeps its earlier facts."""
        later = LoadedFacts(round_record, is_confirmation=True)
        renewed = {host.name: host for host in later._hosts_as_collected if host.lists_all("links")}
        later._first_record = self._first_record
        later.replaced = [host for host in self.hosts if host.name in renewed]
        later.renewed = set(renewed)
        later._hosts_as_collected = [probe_failures.keep_remote_probes(renewed.get(host.name, host), host) for host in self.hosts]
        return later

    def indexed(self) -> Fleet:
        return index_hosts(self.hosts, self.topology)

    @property
    def of_hosts(self) -> list[Any]:
        return [host.facts for host in self.hosts]

    @cached_property
    def of_fleet(self) -> fleet.FleetFacts:
        verifier = partial(verified, self.record, self._first_record)
        is_limited = bool(self._first_record.run.left_out)
        return fleet.FleetFacts(self.hosts, self.topology, self.errors, verifier=verifier, is_limited=is_limited)

    @cached_property
    def overview(self) -> HostOverview:
        record = self.record
        infos = {host.name: host.info for host in self.hosts}
        processes = {host.name: host.processes for host in self.hosts}
        hosts = {name: _describe_host(record, name, infos.get(name, {}), processes.get(name, ())) for name in record.hosts()}
        indexed = cache(self.indexed)
        idle = set(record.run.nova.idle).intersection(record.hosts())
        unknown_hosts = self._guarded("placing the VMs", lambda: sorted(set(hosts_with_unknown_vms(indexed())) - idle))
        vms = self._guarded("listing the VMs", lambda: self._last_known_vms(idle) or all_vms(indexed(), idle))
        groups = self._guarded("counting the servers", lambda: list(redundancy_groups(indexed())))
        return HostOverview(
            hosts=hosts,
            crashes=list(self._crashes()),
            unread=record.problems,
            vms=vms or [],
            timeline=self._guarded("the timeline", self._timeline) or [],
            providers=self._guarded("finding the hosts of each function", lambda: providers(indexed())) or {},
            changes=self._guarded("listing the changes", self._changes) or [],
            groups=groups or [],
            unknown_hosts=None if self.errors else unknown_hosts,
            zones=sorted(self.topology.zones),
            changes_source=_about_log("past.source", self.topology.last_known or self.topology),
            last_known=_about_log("past.last_known", self.topology.last_known),
        )

    def _guarded(self, doing: str, build: Callable[[], T]) -> T | None:
        try:
            return build()
        except Exception as error:  # the causes hold without it
            self.errors.append(f"{doing}: {crash_text(error)}")
            return None

    def _changes(self) -> list[RecentChange]:
        return list(map(change_entry, recent_changes(self.topology.last_known or self.topology)))

    def _last_known_vms(self, idle_hosts: set[str]) -> list[Vm]:
        """The VMs of a reading without a quorum. It tells whom a cause hurts, but proves of none that it works."""
        if self.topology.last_known is None:
            return []
        vms = all_vms(index_hosts(self.hosts, self.topology.last_known), idle_hosts)
        return [replace(vm, attachment="unproven") if vm.attachment == "plugged" else vm for vm in vms]

    def _timeline(self) -> list[TimelineRow]:
        was_watched = any(host.state("watch") in ("known", "partial") for host in self.hosts)
        return timeline.rows(fleet.watched(self.hosts, self.topology)) if was_watched else []

    def _crashes(self) -> Iterator[str]:
        for host in self.hosts:
            for subsystem, about in host.about.items():
                if about["crash"]:
                    yield f"facts of {host.name}, {subsystem}: {about['crash']}"
        for name, about in self.topology.origin.readers.items():
            if about["crash"]:
                yield f"facts of {name}, topology: {about['crash']}"


def _about_log(key: str, topology: Topology | None) -> str:
    """A text about the span of a topology's history; empty if it has none."""
    if topology is None or topology.history is None:
        return ""
    since, until = (f"{as_datetime(time_ms):%F %T} UTC" for time_ms in (topology.history.since_ms, topology.history.until_ms))
    return t(key, host=topology.origin.host, since=since, until=until)


def _describe_host(record: Record, name: str, info: Mapping[str, Any], processes: Iterable[Mapping[str, Any]]) -> HostSummary:
    """A host's entry in the overview. info: its own facts about itself, or empty if they could not be built."""
    if info.get("answer"):
        groups = sorted([*info["groups"], *info["without_agent"]])
        state = info["answer"]
        reason = info["answer_reason"]
    else:
        entry = record.host(name)
        groups = list(entry.groups)
        state = entry.state
        reason = entry.reason

    labels = {label: str(info[label]) for label in _LABELS if info.get(label)}
    labels["role"] = "+".join(groups)
    labels.update(record.planned(name).labels)

    missing = info.get("missing") if state == "partial" else None
    containers = tuple((process["program"], process["pid"], process["entered_by"]) for process in processes if process["entered_by"])
    return HostSummary(name, tuple(groups), state, reason, tuple(missing or ()), labels, info.get("uid"), containers)
