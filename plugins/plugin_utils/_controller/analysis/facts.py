# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts of a record's hosts, and the overview of them that the diagnosis needs."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache, cached_property, partial
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.underlay.path_probes import PathProbes
from .. import fleet
from ..checks.evaluate import Evaluation
from ..diagnosis.entries import change_entry
from ..diagnosis.gaps import no_topology
from ..diagnosis.inputs import HostSummary
from ..expectations.file import load_expectations
from ..expectations.verifier import verify as verify_expectations
from ..fleet import probe_failures
from ..fleet.index import Fleet, index_hosts
from ..fleet.redundancy_groups import providers, redundancy_groups
from ..fleet.topology.expectations import ExpectationResult
from ..fleet.topology.problems import Focus, recent_changes
from ..fleet.topology.vms import all_vms, hosts_with_unknown_vms
from ..model import Function, RedundancyGroup, Vm, crash_text
from ..record.commands import with_labels
from ..record.diagnosis import NotChecked, RecentChange, TimelineRow
from ..record.incidents import Baseline, saved_baseline
from ..record.record import Record
from ..report import timeline
from ..topology.model import Topology
from ..topology.model.history import as_datetime
from .gc_tuning import without_garbage_collection
from .host_facts import facts_of_hosts, topology_of
from .intent_verification import find_violations
from .scope import wants_topology
from .vm_names import directory_of

# The facts that become labels of a host, besides those from the inventory.
_LABELS = ("kernel", "os_version", "generation")


class HostOverview(Struct):
    """Everything besides findings that the diagnosis needs to know about the hosts.

    The overview is saved with the findings, so that a diagnosis can be made without rebuilding the facts.
    """

    hosts: dict[str, HostSummary]
    crashes: list[str]  # one line for each subsystem whose facts crashed our own code
    unread: list[str]  # one line for each part of the record that could not be read
    vms: list[Vm]
    timeline: list[TimelineRow]  # the outages during a watch
    providers: dict[Function, list[str] | None]  # the hosts that provide each cloud function; None if it is not offered
    changes: list[RecentChange]  # the last hour's changes to the topology
    groups: list[RedundancyGroup]
    unknown_hosts: list[str] | None  # the hosts that may run VMs missing from `vms`; None if any host may
    zones: list[str]  # UUIDs of the tunnel zones
    changes_source: str  # a sentence on the period that ZooKeeper's log covers; empty unless the changes come from that log
    last_known: str  # a caveat if the VMs and changes come from a snapshot taken without a ZooKeeper quorum; otherwise empty
    agent_ids: dict[str, str] = {}  # by host, the UUID that its agent has
    topology_gap: NotChecked | None = None  # set if the hosts' checks need the virtual topology, and it was not read

    @property
    def labels(self) -> dict[str, dict[str, str]]:
        """Each host's labels, such as "role", "rack" and "kernel", by host name."""
        return {name: host.labels for name, host in self.hosts.items()}

    @property
    def responsive(self) -> dict[str, tuple[str, ...]]:
        """The groups of each host that responded, by host name."""
        return {name: host.groups for name, host in self.hosts.items() if host.responded}

    @property
    def roles(self) -> dict[str, str]:
        """Each host's groups joined with "+", such as "api+zookeeper", by host name."""
        return {name: host.labels["role"] for name, host in self.hosts.items()}


class Facts:
    """The host facts, fleet facts and topology of a record, each built on first use.

    Attributes:
        errors: One line for each part that could not be built and was left out.
        initial_record: The record of the first collection, even if `record` is that of a confirmation round.
        refreshed_hosts: After a confirmation round, the names of the hosts whose facts it refreshed.
        hosts_before_refresh: The facts of those hosts before that round.
        repeated_probes: The path probes of a confirmation round, by host.
        focus: The VMs whose intents are verified.
        evaluations: The checks evaluated so far, by ID, so that a second pass evaluates only the remaining ones.
    """

    def __init__(self, record: Record, is_confirmation: bool = False) -> None:
        """Prepare to load facts lazily; `is_confirmation` means that `record` holds a confirmation round, not the initial collection."""
        self.errors: list[str] = []
        self.refreshed_hosts: set[str] = set()
        self.hosts_before_refresh: list[fleet.Host] = []
        self.repeated_probes: dict[str, list[PathProbes]] = {}
        self.evaluations: dict[str, Evaluation] = {}
        self.record = record
        self._is_confirmation = is_confirmation
        self.initial_record = record
        self.focus = Focus(record.run.focus, is_recheck=bool(record.run.focus_hosts))

    @cached_property
    def hosts(self) -> list[fleet.Host]:
        """The hosts with their facts, corrected where a server looks down only because our own probe failed."""
        return probe_failures.correct(self._hosts_as_collected, lambda: self.topology)

    @cached_property
    def _hosts_as_collected(self) -> list[fleet.Host]:
        """The hosts with their facts, before any correction for failures of our own probes."""
        return [fleet.Host(facts, self._is_confirmation) for facts in facts_of_hosts(self.record, self.errors)]

    @cached_property
    def topology(self) -> Topology:
        """The virtual topology. A confirmation round that has no change history inherits it from the initial collection."""
        topology = topology_of(self.record)
        if self._is_confirmation and topology.history is None:  # a ZooKeeper client cannot read the transaction log
            topology.history = topology_of(self.initial_record).history
        return topology

    def updated_by_round(self, round_record: Record, ports_in_question: Collection[str] = ()) -> Facts:
        """Return new facts that combine these with the output of a confirmation round.

        A host keeps its earlier facts unless the round returned a complete list of its network links.

        Args:
            ports_in_question: The UUIDs of the ports whose intents need to be verified again; empty for the same as at first.
        """
        later = Facts(round_record, is_confirmation=True)
        refreshed = {host.name: host for host in later._hosts_as_collected if host.lists_all("links")}
        later.initial_record = self.initial_record
        later.focus = Focus(self.initial_record.run.focus or ports_in_question, is_recheck=True)
        later.hosts_before_refresh = [host for host in self.hosts if host.name in refreshed]
        later.refreshed_hosts = set(refreshed)
        later.repeated_probes = self.repeated_probes or dict(_slow_probes(later._hosts_as_collected))
        later._hosts_as_collected = [probe_failures.keep_probes(refreshed.get(host.name, host), host) for host in self.hosts]
        return later

    def with_repeated_probes(self, repeated_probes: dict[str, list[PathProbes]]) -> Facts:
        """Return new facts that have these hosts and this topology, and the path probes of a confirmation round."""
        facts = Facts(self.record)
        facts.hosts, facts.topology, facts.repeated_probes = self.hosts, self.topology, repeated_probes
        return facts

    def build_fleet_index(self) -> Fleet:
        """Build a new index of the hosts and the topology, for lookups across the fleet."""
        return index_hosts(self.hosts, self.topology)

    @property
    def host_facts(self) -> list[Any]:
        """Each host's facts, in the form that checks are evaluated on."""
        return [host.facts for host in self.hosts]

    @property
    def by_host(self) -> dict[str, HostFacts]:
        """Each host's facts, by inventory name."""
        return {host.name: host.facts for host in self.hosts}

    @cached_property
    def fleet_facts(self) -> fleet.FleetFacts:
        """The fleet facts, which combine the hosts' facts and the topology."""
        verifier = partial(find_violations, self.record, self.initial_record)
        is_limited = bool(self.initial_record.run.left_out)
        racks = {name: planned.labels.get("rack", "") for name, planned in self.initial_record.run.hosts.items()}
        return fleet.FleetFacts(
            self.hosts,
            self.topology,
            self.errors,
            verifier=verifier,
            expectation_verifier=self._verify_expectations,
            focus=self.focus,
            is_limited=is_limited,
            groups_left_out=self.initial_record.run.groups_left_out,
            rack_labels=racks,
            incident_paths=lambda: (saved_baseline(self.initial_record.files) or Baseline()).paths,
            repeated_probes=self.repeated_probes,
        )

    @without_garbage_collection()
    def _verify_expectations(self) -> list[ExpectationResult]:
        """Verify the run's expectations. A confirmation round has only some hosts, so the names of VMs come from the first collection."""
        expectations = load_expectations(self.initial_record.run.expectations)
        if not expectations:
            return []
        return verify_expectations(replace(self.topology, directory=directory_of(self.initial_record)), expectations)

    @cached_property
    def overview(self) -> HostOverview:
        """The summary of hosts, VMs, redundancy and recent changes that the diagnosis needs.

        A part whose builder crashes is left empty. After any such error, `unknown_hosts` is None: any host may run unlisted VMs.
        """
        record = self.record
        infos = {host.name: host.info for host in self.hosts}
        processes = {host.name: host.processes for host in self.hosts}
        hosts = {name: _describe_host(record, name, infos.get(name, {}), processes.get(name, ())) for name in record.hosts()}
        fleet_index = cache(self.build_fleet_index)
        idle = set(record.run.nova.idle).intersection(record.hosts())
        unknown_hosts = self._try_build("placing the VMs", lambda: sorted(set(hosts_with_unknown_vms(fleet_index())) - idle))
        vms = self._try_build("listing the VMs", lambda: self._last_known_vms(idle) or all_vms(fleet_index(), idle))
        groups = self._try_build("counting the servers", lambda: list(redundancy_groups(fleet_index())))
        return HostOverview(
            hosts=hosts,
            crashes=list(self._crash_messages()),
            unread=record.problems,
            vms=vms or [],
            timeline=self._try_build("the timeline", self._timeline) or [],
            providers=self._try_build("finding the hosts of each network service", lambda: providers(fleet_index())) or {},
            changes=self._try_build("listing the changes", self._changes) or [],
            groups=groups or [],
            unknown_hosts=None if self.errors else unknown_hosts,
            zones=sorted(self.topology.zones),
            changes_source=_describe_source_of_changes(self.topology.last_known or self.topology),
            last_known=_describe_last_known(self.topology.last_known),
            agent_ids={host.name: host.host_id for host in self.hosts if host.host_id},
            topology_gap=self._topology_gap(),
        )

    def _topology_gap(self) -> NotChecked | None:
        """Return a gap for the hosts that run MidoNet if the run needs the virtual topology, and it was not read.

        Without the topology, checks may pass or find no subject instead of being unknown. For example, nothing shows that a link is in use.
        """
        if self.topology.ports.was_read or not wants_topology(self.record.run):
            return None
        hosts = [host.name for host in self.hosts if host.is_agent or host.is_in("api")]
        return no_topology(hosts, reason=with_labels(self.topology.origin.reason)) if hosts else None

    def _try_build[T](self, activity: str, build: Callable[[], T]) -> T | None:
        """Return the result of `build()`, or None after adding its exception to `errors`, prefixed with `activity`."""
        try:
            return build()
        except Exception as error:  # the causes remain valid without this part
            self.errors.append(f"{activity}: {crash_text(error)}")
            return None

    def _changes(self) -> list[RecentChange]:
        """Return the recent topology changes, from the last known snapshot if ZooKeeper had no quorum."""
        return list(map(change_entry, recent_changes(self.topology.last_known or self.topology)))

    def _last_known_vms(self, idle_hosts: set[str]) -> list[Vm]:
        """Return the VMs of a snapshot taken without a ZooKeeper quorum, or an empty list if there is no such snapshot.

        The snapshot may be stale. It shows which VMs a cause affects but cannot prove that any works, so "plugged" becomes "unproven".
        """
        if self.topology.last_known is None:
            return []
        vms = all_vms(index_hosts(self.hosts, self.topology.last_known), idle_hosts)
        return [replace(vm, attachment="unproven") if vm.attachment == "plugged" else vm for vm in vms]

    def _timeline(self) -> list[TimelineRow]:
        """Return the outages seen during a watch, or an empty list if no host was watched."""
        was_watched = any(host.collection_state("watch") in ("known", "partial") for host in self.hosts)
        return timeline.rows(fleet.watched(self.hosts, self.topology)) if was_watched else []

    def _crash_messages(self) -> Iterator[str]:
        """Yield a line for each crash of our own code while it built a host's facts or parsed the topology."""
        for host in self.hosts:
            for subsystem, status in host.about.items():
                if status["crash"]:
                    yield f"facts of {host.name}, {subsystem}: {status['crash']}"
        for name, status in self.topology.origin.readers.items():
            if status["crash"]:
                yield f"facts of {name}, topology: {status['crash']}"


def _slow_probes(hosts: Iterable[fleet.Host]) -> Iterator[tuple[str, list[PathProbes]]]:
    """Yield the path probes that these hosts have repeated. The round of a replay may only have a copy of the first ones."""
    for host in hosts:
        if slow := [probes for probes in host.facts["path_probes"] or () if probes["is_slow"]]:
            yield host.name, slow


def _describe_source_of_changes(topology: Topology) -> str:
    """Say which period of a topology's changes comes from ZooKeeper's log, or return "" if none does."""
    if topology.history is None:
        return ""
    since, until = _utc(topology.history.since_ms), _utc(topology.history.until_ms)
    return (
        f"From {since} to {until}, the changes come from ZooKeeper's log on {topology.origin.host}. "
        "Before that, only each object's last write is known."
    )


def _describe_last_known(topology: Topology | None) -> str:
    """Say where the last known topology comes from, or return "" if there is none."""
    if topology is None or topology.history is None:
        return ""
    until = _utc(topology.history.until_ms)
    return (
        f"NSDB could not be read, so the affected VMs are taken from ZooKeeper's files on {topology.origin.host}, as of {until}. "
        "That state is unconfirmed"
    )


def _utc(time_ms: int) -> str:
    return f"{as_datetime(time_ms):%F %T} UTC"


def _describe_host(record: Record, name: str, info: Mapping[str, Any], processes: Iterable[Mapping[str, Any]]) -> HostSummary:
    """Summarise a host's groups, collection status, labels and containerised services for the overview.

    Args:
        info: The host's general facts, in which "answer" is the collection state. If they could not be built, this is empty, and the groups
            and state are read from the record instead.
        processes: The host's processes. "entered_by" is set for a process that runs in a container.
    """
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
