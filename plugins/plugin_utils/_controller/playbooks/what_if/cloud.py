# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What depends on which host in the cloud of a record, counting what is broken already."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ...analysis.analysis import Analysis
from ...analysis.findings import FindingIndex, build_suppression
from ...analysis.scope import scope_of
from ...diagnosis.impact import Impact, blamed_hosts
from ...fleet.hosts import Host
from ...fleet.index import Fleet
from ...fleet.zookeeper.ensemble import build_ensemble, build_ensemble_states
from ...model import Finding, RedundancyGroup
from ...network.ip import MalformedAddress, host_of
from ...record.diagnosis import NotChecked
from ...record.manifest import Run
from ...topology.model import NotSimulated
from .duty import Duty, host_name
from .fitness import Fitness, fitness_of, to_blame_for_several
from .placement import Placement

_SERVERS = ("zookeeper", "cassandra", "api")
_RUN_AGAIN = "ask the live cloud without --limit or layers, or use the record of such a run"


class ServerList(Struct, frozen=True):
    """The ZooKeeper servers that an agent or an API server is set to use.

    Attributes:
        reached: The hosts among them that accept its connections.
        has_others: It may have a way to further servers, such as a load balancer, or its list is not known.
    """

    reached: Collection[str]
    has_others: bool


class Cloud(Struct, frozen=True):
    """All that a prediction needs.

    Attributes:
        serves: For "zookeeper", "cassandra" and "api", whether each server can be relied on; None if that is not known.
        clients: For "agent" and "api", the list of each host on which that service may be running.
        gaps: The reasons why no outage can be called safe.
    """

    fleet: Fleet
    impact: Impact
    serves: Mapping[str, Mapping[str, bool | None]]
    clients: Mapping[str, Mapping[str, ServerList]]
    fitness: Fitness
    duties: Sequence[Duty]
    gaps: Sequence[NotChecked]

    def unfit(self, kind: str) -> set[str]:
        """Return the servers or gateways that are not known to be able to take over."""
        return {host for host, state in self.serves.get(kind, self.fitness.hosts).items() if not state}

    def group(self, kind: str) -> RedundancyGroup:
        """Return the redundancy group of a kind of server, which is empty if the run has none."""
        return next((group for group in self.impact.redundancy_groups if group.kind == kind), RedundancyGroup(kind, (), (), ()))


def cloud_of(analysis: Analysis) -> Cloud:
    """Gather the dependencies from a record's facts and findings."""
    findings, config, record = analysis.findings, analysis.config, analysis.record
    results = FindingIndex(findings, config)
    # A fault that the operator has waived still keeps its host from taking over.
    failures = [finding for finding in results.findings if finding.status == "fail"]
    impact = replace(build_suppression(findings, results, record, config).impact, failures=failures)
    fleet = analysis.facts.build_fleet_index()
    in_maintenance = set(filter(config.is_in_maintenance, fleet.by_name))
    fitness = fitness_of(impact, results, config, in_maintenance)
    gaps = list(_gaps(record.run, fleet, [*findings.overview.crashes, *results.tool_errors]))
    duties: list[Duty] = []
    for kind, build in Placement(fleet, impact, fitness.hosts).builders().items() if fleet.topology.ports.was_read else ():
        try:
            duties += build()
        except (NotSimulated, MalformedAddress) as error:
            agents = [host.name for host in fleet.agents]
            duties.append(Duty(name="the agent", users={}, hosts=agents, doubt=f"it is not known where {kind} are, because {error}"))
    serves = {kind: _server_states(fleet, impact, kind) for kind in _SERVERS}
    for states in serves.values():
        states.update(dict.fromkeys(in_maintenance.intersection(states), False))
    return Cloud(fleet, impact, serves, _clients(fleet), fitness, duties, gaps)


def _server_states(fleet: Fleet, impact: Impact, kind: str) -> dict[str, bool | None]:
    """Return whether each server of a kind can be relied on. One that serves despite a fault of its service or its network may not."""
    states, standalone = _zookeeper_states(fleet) if kind == "zookeeper" else ({}, set())
    for group in (group for group in impact.redundancy_groups if group.kind == kind):
        states |= dict.fromkeys(group.members) | dict.fromkeys(group.serving, True) | dict.fromkeys(group.down, False)
    faulty = _faulty_servers([failure for failure in impact.failures if failure.check.startswith((f"{kind}.", "underlay."))], states)
    return {host: None if state and host in faulty else state for host, state in states.items()} | dict.fromkeys(standalone, False)


def _faulty_servers(failures: Sequence[Finding], states: Mapping[str, bool | None]) -> set[str]:
    """Return the hosts with a fault of their own, with several bad paths, or with one to another server that serves."""
    between = [failure for failure in failures if failure.subject.peer]
    faulty = to_blame_for_several(between).union(failure.subject.host for failure in failures if not failure.subject.peer)
    among_servers = (failure.subject for failure in between if states.get(failure.subject.host) and states.get(failure.subject.peer))
    return blamed_hosts(among_servers, known=faulty)


def _zookeeper_states(fleet: Fleet) -> tuple[dict[str, bool | None], set[str]]:
    """Return what ZooKeeper's redundancy group does not tell: the states of observers too, and the voters that serve standalone."""
    reported, _about = build_ensemble_states(fleet)
    ensemble, _about = build_ensemble(fleet, reported)
    standalone = set(ensemble.alone or ()).intersection(ensemble.down or ()) if ensemble else set()
    return {state.host: state.serving for state in reported}, standalone


def _clients(fleet: Fleet) -> dict[str, dict[str, ServerList]]:
    agents = (host for host in fleet.agents if not any(map(fleet.is_agent_dead, fleet.ids_by_name.get(host.name, ()))))
    configs = {host: host.api["config"] for host in fleet.in_group("api")}
    apis = {host: config["zookeeper_servers"] if config else None for host, config in configs.items()}
    others = (host_name(fleet, host.id) for host in fleet.topology.hosts.values() if host.alive is not False and host.id not in fleet.by_id)
    lists = {host.name: _server_list(fleet, host, host.configured_servers("zookeeper")) for host in agents}
    return {
        "agent": dict.fromkeys(others, ServerList((), has_others=True)) | lists,
        "api": {host.name: _server_list(fleet, host, servers or host.configured_servers("zookeeper")) for host, servers in apis.items()},
    }


def _server_list(fleet: Fleet, client: Host, servers: Sequence[str]) -> ServerList:
    """Resolve a client's servers. One that timed out may work, because a single attempt can be lost."""
    results = {attempt["server"]: attempt["result"] for attempt in client.nsdb["zookeeper"] or ()}
    reached, has_others = set(), not servers
    for server in servers:
        if results.get(server) in ("refused", "unreachable", "unresolved"):
            continue
        owner = fleet.by_name.get(fleet.resolve_host(host_of(server), seen_from=client.name) or "")
        if owner and owner.is_in("zookeeper") and results.get(server) != "timeout":
            reached.add(owner.name)
        else:
            has_others = True
    return ServerList(reached, has_others)


def _gaps(run: Run, fleet: Fleet, errors: Sequence[str]) -> Iterator[NotChecked]:
    """Yield what the record lacks for any prediction."""
    topology = fleet.topology
    reasons = []
    if not topology.ports.was_read:
        yield NotChecked(text="the virtual topology was not read", hosts=[], fix="run troubleshoot, which says why")
    elif topology.is_partial_read or not topology.ports.is_intact:
        reasons.append("only a part of the virtual topology was read")
    if run.is_limited or not run.playbook.collects_from_fleet or run.plan:
        reasons.append("the run has left out some hosts")
    if run.is_interrupted or run.hosts_of_missing_slices:
        reasons.append("the run did not finish")
    if _is_narrowed(run):
        reasons.append("the run has only some of the checks, so it may have missed a fault")
    yield from (NotChecked(text=reason, hosts=[], fix=_RUN_AGAIN) for reason in reasons)
    for group in ("zookeeper", "api"):
        if not fleet.in_group(group) and not run.is_limited:
            yield NotChecked(text=f"the run has no host of the group {group}", hosts=[], fix="add its hosts to the inventory")
    yield from (NotChecked(text=f"internal error: {error}", hosts=[], fix="") for error in errors[:1])


def _is_narrowed(run: Run) -> bool:
    scope = scope_of(run)
    return bool(scope["layers"] or scope["checks"])
