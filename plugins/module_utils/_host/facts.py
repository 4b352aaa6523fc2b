# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Typed facts about one host, with the same structure for every version of every tool.

`build` runs one builder per subsystem. `facts[subsystem]` is its data, or None if unavailable. `facts["about"][subsystem]` has the state
(known, partial, unknown, not_applicable), the reason, the source commands and the number of unparsed lines. Nothing here raises: if a
builder crashes, its subsystem is unknown and the crash is noted in `about`, so that it is reported as an internal error.

How to add a parser and facts: docs/internals/extending.md. A builder is declared with @subsystem, in the package of its role.
evidence.read(command_id, parse) gives the parsed data or raises Missing; evidence.read_optional(...) gives None and notes a gap;
evidence.read_second_sample(command_id, parse) is the second sample, evidence.seconds_between(command_id) the time between the two, and
counter_deltas() subtracts counters. The builder, its record type and a field of HostFacts below make a subsystem.
"""

from __future__ import annotations

import traceback
from functools import lru_cache
from typing import Any, Literal, Mapping, Sequence, TypedDict, cast

from .agent.facts import Agent, Metadata
from .agent.files import Files
from .agent.installation import groups_without_agent
from .agent.processes import Process
from .annotated import Annotated
from .api.server import Api
from .bgp.routers import Bgp
from .cassandra.facts import Cassandra
from .collector.command import ALL_COMMANDS_EXCLUDED
from .connectivity.results import Connectivity
from .evidence import (
    DECLARED_SUBSYSTEMS,
    Evidence,
    Gap,
    Missing,
    NotApplicable,
    Outputs,
    Subsystem,
    describe,
    with_finished_samples_first,
    without_stdout,
)
from .nsdb.connections import Nsdb
from .overlay.datapath import Datapath, Upcalls
from .overlay.flow_sample import FlowSample
from .overlay.path_flows import PathFlows
from .overlay.tunnels import Tunnels
from .underlay.bonds import Bond
from .underlay.clock import Clock
from .underlay.filesystems import Filesystem
from .underlay.firewall import Firewall
from .underlay.host import Host
from .underlay.ip_addr import Address
from .underlay.ip_neigh import Neighbour
from .underlay.ipsec import Policy
from .underlay.kernel import Kernel
from .underlay.kernel_log import KernelLog
from .underlay.link_settings import LinkSettings
from .underlay.links import Link
from .underlay.listening import NamespaceSocket
from .underlay.memory import Memory
from .underlay.name_resolution import Name
from .underlay.network_stack import Conntrack, Stack
from .underlay.path_probes import PathProbes
from .underlay.probes import Probes, ServerPing
from .underlay.processors import Processors
from .underlay.routes import Route
from .underlay.routing_rules import RoutingRule
from .underlay.security import Security
from .underlay.tc_filter import Filter
from .underlay.tc_qdisc import Queue
from .underlay.watch import Series
from .vm.libvirt import Libvirt
from .zookeeper.facts import Zookeeper

State = Literal["known", "partial", "unknown", "not_applicable"]


class CollectionStatus(TypedDict):
    """How complete this subsystem's facts are, and where they came from."""

    state: Annotated[
        State,
        "known: everything was collected; partial: something is missing or was not understood; unknown: the facts are null; "
        "not_applicable: this host has no such subsystem.",
    ]
    reason: Annotated[str, "Why it is not fully known; empty when it is."]
    gaps: Annotated[list[Gap], "The parts of the reason that say which data is missing, each with its command."]
    evidence: Annotated[list[str], "IDs of the commands that were read."]
    cut: Annotated[
        list[str],
        "IDs of commands whose output was truncated or only partly understood. Lists built from them may be incomplete.",
    ]
    unfinished: Annotated[
        list[str],
        "IDs of commands that did not finish, and without which the facts would be null. Their output proves no absence.",
    ]
    unread: Annotated[int, "Lines of evidence that no parser understood (count)."]
    crash: Annotated[str | None, "The internal error and its location; null if there was none."]


class HostFacts(TypedDict):
    """Facts of one host. A subsystem is null if it is unknown; `about` says why."""

    about: Annotated[dict[str, CollectionStatus], "By subsystem: how well it is known."]
    host: Host | None
    links: Annotated[list[Link] | None, "Interfaces of the host's own network namespace."]
    addresses: Annotated[list[Address] | None, "Addresses of all interfaces."]
    routes: Annotated[list[Route] | None, "Routes of the main IPv4 table, one entry for each next hop."]
    routing_rules: Annotated[list[RoutingRule] | None, "IPv4 policy routing rules, in the kernel's order."]
    neighbours: Annotated[list[Neighbour] | None, "Entries of the IPv4 neighbour table."]
    filesystems: Annotated[list[Filesystem] | None, "Local file systems; network file systems are skipped."]
    kernel: Kernel | None
    clock: Clock | None
    firewall: Firewall | None
    ipsec: Annotated[list[Policy] | None, "IPsec policies, if any. Keys are never read."]
    sockets: Annotated[list[NamespaceSocket] | None, "Listening sockets."]
    link_settings: Annotated[list[LinkSettings] | None, "Physical interfaces, if any."]
    bonds: Annotated[list[Bond] | None, "Bonds, if any."]
    memory: Memory | None
    processors: Processors | None
    conntrack: Conntrack | None
    stack: Stack | None
    queues: Annotated[list[Queue] | None, "Queueing disciplines that somebody has added, or that dropped packets between the samples."]
    filters: Annotated[list[Filter] | None, "The tc filters of all interfaces."]
    security: Security | None
    kernel_log: KernelLog | None
    names: Annotated[
        list[Name] | None,
        "Lookups of the host's own name, then of the server names in its configuration.",
    ]
    files: Files | None
    processes: Annotated[list[Process] | None, "Processes of MidoNet, its dependencies and conflicting services."]
    agent: Agent | None
    metadata: Metadata | None
    libvirt: Libvirt | None
    datapath: Datapath | None
    upcalls: Upcalls | None
    tunnels: Tunnels | None
    flow_sample: FlowSample | None
    path_flows: PathFlows | None
    nsdb: Nsdb | None
    zookeeper: Zookeeper | None
    cassandra: Cassandra | None
    api: Api | None
    bgp: Bgp | None
    probes: Probes | None
    server_pings: Annotated[list[ServerPing] | None, "Pings to a sample of the servers, in the second round."]
    path_probes: Annotated[list[PathProbes] | None, "The path probes that it sent in each tunnel zone; empty without Python or root."]
    connectivity: Connectivity | None
    watch: Annotated[list[Series] | None, "What the playbook watch sampled once a second."]


# Importing the types above has also registered their builders, through @subsystem.
SUBSYSTEMS = {name: DECLARED_SUBSYSTEMS[name] for name in HostFacts.__annotations__ if name != "about"}


def build(outputs: Outputs, host: Mapping[str, Any]) -> HostFacts:
    """Build the facts of one host.

    Args:
        outputs: The host's command results, by (command ID, round).
        host: The host's entry in the record: name, groups, state (complete, partial, not_reached or failed), reason and clock. The optional
            key "skip" lists subsystems to leave unknown.
    """
    return build_each([(outputs, host)])[0]


def build_each(hosts: Sequence[tuple[Outputs, Mapping[str, Any]]]) -> list[HostFacts]:
    """Build the facts of several hosts, and return them in the same order.

    The outer loop is over subsystems, because that keeps the CPU's caches warm and saves a fifth of the time.

    Args:
        hosts: For each host, its command results and its record entry, as build() takes them.
    """
    hosts = [(with_finished_samples_first(outputs), _with_actual_groups(outputs, host)) for outputs, host in hosts]
    all_facts: list[dict[str, Any]] = [{"about": {}} for _host in hosts]
    for name in SUBSYSTEMS:
        for (outputs, host), facts in zip(hosts, all_facts):
            # A skipped subsystem gets no output, so that its facts come out as unknown.
            visible_outputs = {} if name in host.get("skip", ()) else outputs
            facts[name], facts["about"][name] = build_subsystem(name, visible_outputs, host)
    return cast("list[HostFacts]", all_facts)


def _with_actual_groups(outputs: Outputs, host: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the host's record entry, corrected if the output shows that no MidoNet agent is installed.

    The groups that imply an agent (compute and gateway) then move from "groups" to "without_agent".
    """
    without_agent = groups_without_agent(outputs, host)
    if not without_agent:
        return host
    groups = [group for group in host["groups"] if group not in without_agent]
    return {**host, "groups": groups, "without_agent": without_agent}


def build_subsystem(name: str, outputs: Outputs, host: Mapping[str, Any]) -> tuple[Any, CollectionStatus]:
    """Run the builder of one subsystem, such as "bgp", on a host's command results.

    The output of a command that did not finish proves presence, but never absence. So the builder runs again without that output, and
    whatever it then cannot tell is only kept if it is not False, 0 or empty.

    Returns:
        (facts, collection status). The facts are None if the host lacks the subsystem, the output is unavailable or the builder crashed;
        the status gives the reason.
    """
    subsystem = DECLARED_SUBSYSTEMS[name]
    evidence = Evidence(outputs, host)
    facts, status = _run_builder(subsystem, evidence, outputs)
    unfinished = evidence.unfinished_commands()
    if facts is None or not unfinished:
        return facts, status
    finished_outputs = without_stdout(outputs, unfinished)
    finished_evidence = Evidence(finished_outputs, host)
    certain_facts, certain_status = _run_builder(subsystem, finished_evidence, finished_outputs)
    facts = _without_absences(facts, finished_evidence.blank_facts or certain_facts)
    if facts is None:
        return None, certain_status
    return facts, {**status, "unfinished": unfinished if certain_facts is None else []}


def _without_absences(facts: Any, certain_facts: Any) -> Any:
    """Return the facts with None in place of each False, 0 or empty value that is unknown in `certain_facts`."""
    if isinstance(facts, dict) and isinstance(certain_facts, dict):
        return {field: _without_absences(value, certain_facts.get(field, value)) for field, value in facts.items()}
    return None if certain_facts is None and not facts else facts


def _run_builder(subsystem: Subsystem, evidence: Evidence, outputs: Outputs) -> tuple[Any, CollectionStatus]:
    host = evidence.host
    if not _may_have_subsystem(subsystem, outputs, host):
        return None, _collection_status(evidence, "not_applicable", f"only collected from hosts in {', '.join(subsystem.groups)}")
    try:
        facts = subsystem.build(evidence)
    except NotApplicable as reason:
        return None, _collection_status(evidence, "not_applicable", str(reason))
    except Missing as missing:
        if failure := _collection_failure(host):
            return None, _collection_status(evidence, "unknown", failure)
        return None, _status_with_gaps(evidence, "unknown", missing.gaps)
    except Exception as crash:  # our bug: don't blame the host or lose the other subsystems
        return None, _collection_status(evidence, "unknown", "internal error", _describe_crash(crash))
    if evidence.gaps or evidence.unparsed_line_count:
        return facts, _status_with_gaps(evidence, "partial", evidence.gaps)
    return facts, _collection_status(evidence, "known", "")


def _may_have_subsystem(subsystem: Subsystem, outputs: Outputs, host: Mapping[str, Any]) -> bool:
    """Return whether a subsystem's facts should be built for the host.

    A subsystem that is limited to certain groups applies if the host is in one of them, if the host's groups are unknown, or if one of the
    subsystem's commands was collected anyway.
    """
    if not subsystem.groups:
        return True
    groups = set(host.get("groups") or ())
    # A host may have no groups left because it turned out to have no agent.
    groups_are_known = bool(groups or host.get("without_agent"))
    if not groups_are_known or groups.intersection(subsystem.groups):
        return True
    return any((command_id, 1) in outputs or (command_id, 2) in outputs for command_id in subsystem.commands)


def _collection_status(evidence: Evidence, state: State, reason: str, crash: str | None = None) -> CollectionStatus:
    """Return a subsystem's collection status, including which commands its builder read and which of them were incomplete."""
    return _cached_status(
        state, reason, frozenset(evidence.command_ids), frozenset(evidence.incomplete_commands), evidence.unparsed_line_count, crash
    )


def _status_with_gaps(evidence: Evidence, state: State, gaps: list[Gap]) -> CollectionStatus:
    return {**_collection_status(evidence, state, describe(gaps)), "gaps": gaps}


@lru_cache(maxsize=512)
def _cached_status(
    state: State, reason: str, command_ids: frozenset[str], incomplete_commands: frozenset[str], unparsed_line_count: int, crash: str | None
) -> CollectionStatus:
    """Return a cached CollectionStatus, which the caller must not change.

    The status is the same on most hosts, so they share one object.
    """
    return CollectionStatus(
        state=state,
        reason=reason,
        gaps=[],
        evidence=sorted(command_ids),
        cut=sorted(incomplete_commands),
        unfinished=[],
        unread=unparsed_line_count,
        crash=crash,
    )


def _collection_failure(host: Mapping[str, Any]) -> str:
    """Return why nothing was collected from the host, or "" if it responded.

    The error itself is only in the fact `host`, because every check that lacks this host's facts repeats this reason.
    """
    if host.get("reason") == ALL_COMMANDS_EXCLUDED:
        return ALL_COMMANDS_EXCLUDED
    if host.get("state") == "not_reached":
        return "the host was not reached"
    if host.get("state") == "failed":
        return "the host could not be queried"
    return ""


def _describe_crash(crash: Exception) -> str:
    """Describe an exception and where it was raised, as in "ValueError: … (links.py line 12)"."""
    frame = traceback.extract_tb(crash.__traceback__)[-1]
    file_name = frame.filename.rsplit("/", 1)[-1]
    return f"{type(crash).__name__}: {str(crash)[:200]} ({file_name} line {frame.lineno})"
