# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the problems in the virtual topology, the VMs that they affect, and how much of the topology was read."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import Annotated, Literal

from msgspec import Struct
from msgspec.structs import replace

from ...texts.shell import Command, advice
from ...topology import audit, intent
from ...topology.audit import Problem
from ...topology.explain import changes, names
from ...topology.explain.events import Event
from ...topology.model import BrokenObject, Topology
from ...topology.model.gaps import gaps
from ..agent.flows import FlowReplay, RevalidatedFlows
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, about
from ..index import Fleet
from .answered_connections import AnsweredConnections

Kind = Literal[
    "missing_chain", "not_made", "too_open", "drift", "leftover", "broken", "disabled", "dead_end", "choice",
    "not_simulated", "not_computed",
]  # fmt: skip


class TopologyProblem(Struct, kw_only=True):
    """A problem in the virtual topology, or a placeholder for a kind of problem that was not found."""

    kind: Annotated[
        Kind,
        "not_made: MidoNet lacks what Neutron asked for; too_open: it lets more pass; drift: it differs, which affects no VM; "
        "broken: something else violates an intent; choice: a tenant's or the operator's own; "
        "leftover: addresses of deleted ports; not_computed: a whole intent could not be checked.",
    ]
    name: Annotated[str, "The kind of object and its name."] = ""
    key: Annotated[str, "UUID of the object; empty in the placeholder entry for a kind without problems."] = ""
    problem: Annotated[str | None, "What is wrong; empty if nothing of this kind is, null if that is unknown."] = None
    functions: Annotated[list[str], "The functions that its VMs lose, such as outside."] = []
    function: Annotated[str, "The first of them; empty if they lose none."] = ""
    fix: Annotated[str, "What to do about it."] = ""
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs that it affects."] = []
    vms: Annotated[str, "The first of them, as a phrase."] = ""
    sender: Annotated[str, "UUID of the port whose connection showed it, if any."] = ""
    is_simulated: Annotated[bool, "A simulated connection showed it."] = False
    nodes: Annotated[str, "UUIDs of the further objects that show it, with spaces between them."] = ""
    changed: Annotated[str, "When and by whom the object that shows it was last changed, as a clause; empty if NSDB does not tell."] = ""
    answered: Annotated[str, "A connection that it should block and that was answered, while none failed; empty if there is none."] = ""
    reason: Annotated[str | None, "Why it is unknown."] = None


class TopologyCoverage(Struct, kw_only=True):
    """The completeness of the topology snapshot."""

    complete: Annotated[bool, "All devices were read, with their routes, rules, groups, tables, DHCP and services."]
    reason: Annotated[str | None, "How much is missing."] = None
    has_broken_nodes: Annotated[bool, "All nodes arrived, but some are broken."]
    nsdb_failure: Annotated[str, "Why the API was read instead of NSDB; empty if it was not, or if no host tried NSDB."]


class BrokenNode(Struct, kw_only=True):
    """An object in NSDB that is malformed or refers to a missing object."""

    kind: Annotated[str, "Its class in NSDB, such as Chain."]
    key: Annotated[str, "Its UUID; empty in the placeholder entry when no node is broken."]
    name: Annotated[str, "Its name, or else its UUID."]
    missing: Annotated[str | None, "UUID of the rule or route that it lists but that is missing; null if the node itself is malformed."] = (
        None
    )


class Focus(Struct, frozen=True):
    """The VMs to verify, if not all.

    Attributes:
        ports: The UUIDs of their ports; empty for all VMs.
        is_recheck: The other VMs have been verified before, or are left out of the run, so that finding nothing is a pass.
    """

    ports: Collection[str] = ()
    is_recheck: bool = False


Verifier = Callable[[Topology, Collection[str]], list[TopologyProblem]]

_RULES_COMMAND = "topology.rules"
_MAX_NAMED_VMS = 5
_RECENT_S = 3600
_ONLY_SOME_VMS = "only the chosen VMs were verified"


@intermediate("verifier")
def build_verifier() -> Verifier:
    """Return the default function for verifying a topology. A run overrides it with one that caches its result on disk."""
    return verify


@intermediate("focus")
def assume_no_focus() -> Focus:
    """Return no ports, so that all VMs are verified. A question about some VMs, or a confirmation round, overrides this."""
    return Focus()


@fleet_fact("topology_problems")
def build_topology_problems(
    fleet: Fleet, verifier: Verifier, focus: Focus, replays: list[FlowReplay], revalidated_flows: Iterable[RevalidatedFlows]
) -> Built[Iterable[TopologyProblem] | None]:
    """List the problems in the virtual topology, with a placeholder for each kind that has none.

    Null if the ports were not read, or only a part of the topology was and no VM is in question.
    """
    topology = fleet.topology
    if not topology.ports.was_read or (topology.is_partial_read and not focus.ports):
        return None, _about_missing_ports(fleet)
    traffic = AnsweredConnections(topology, replays, revalidated_flows)
    entries = [_against_traffic(entry, traffic) for entry in verifier(topology, focus.ports)]
    if focus.ports and not focus.is_recheck:
        entries = [entry if entry.key else replace(entry, problem=None, reason=_ONLY_SOME_VMS) for entry in entries]
    return entries, about(shared=_shared_evidence(fleet))


def _against_traffic(entry: TopologyProblem, traffic: AnsweredConnections) -> TopologyProblem:
    """Add a connection that contradicts a problem which only the simulation shows. A difference from Neutron exists either way."""
    if entry.kind != "broken" or not entry.problem:
        return entry
    return replace(entry, answered=traffic.refuting({entry.key, *entry.nodes.split()}, {entry.sender, *entry.vm_ports}))


@fleet_fact("topology_coverage")
def build_topology_coverage(fleet: Fleet) -> Built[TopologyCoverage | None]:
    """Report whether the whole virtual topology was read; null if the ports are unknown or the rules were not requested."""
    if not fleet.topology.ports.was_read:
        return None, _about_missing_ports(fleet)
    shared = _shared_evidence(fleet)
    if not fleet.has_read_nsdb and not any(evidence["item"] == _RULES_COMMAND for evidence in shared):
        return None, about("not_applicable", f"{_RULES_COMMAND} was not run")
    return coverage_of(fleet.topology), about(shared=shared)


@fleet_fact("broken_nodes")
def build_broken_nodes(fleet: Fleet) -> Built[Iterable[BrokenNode] | None]:
    """List the objects that are malformed or refer to a missing one; null if NSDB was not read and the API showed none."""
    topology = fleet.topology
    if not topology.origin.host:  # no host read the topology
        return None, _about_missing_ports(fleet)
    entries = [_broken_node(topology, broken) for broken in topology.all_broken()]
    if not entries and topology.is_partial_read:
        return None, _about_missing_ports(fleet)
    if not entries and not fleet.has_read_nsdb:
        return None, about("not_applicable", "the topology was not read from NSDB")
    nothing_broken = BrokenNode(kind="", key="", name="")  # a placeholder, so that the check has a subject to pass
    return entries or [nothing_broken], about(shared=fleet.topology_evidence(_RULES_COMMAND))


def _broken_node(topology: Topology, broken: BrokenObject) -> BrokenNode:
    """Build the entry for a broken NSDB object, named by its UUID unless it is a chain or router with a name."""
    chain_or_router = topology.chains.get(broken.id) or topology.routers.get(broken.id)
    name = chain_or_router.name if chain_or_router else None
    return BrokenNode(kind=broken.kind, key=broken.id, name=name or broken.id, missing=broken.missing)


def recent_changes(topology: Topology) -> list[Event]:
    """Return the changes made to the topology in the hour before it was read, newest first."""
    return changes.recent(topology, _RECENT_S)


def _shared_evidence(fleet: Fleet) -> list[Entry]:
    """Return references to the command outputs that supplied the rules and MidoNet's copy of Neutron's objects.

    The copy has a command of its own only if the topology was read through the API.
    """
    neutron_copy = [] if fleet.has_read_nsdb else fleet.topology_evidence("topology.neutron_copy")
    return [*fleet.topology_evidence(_RULES_COMMAND), *neutron_copy]


def _about_missing_ports(fleet: Fleet) -> Entry:
    """Return the provenance for a fact that is unknown because the virtual ports were not read, or not all of them."""
    return about("unknown", fleet.topology.origin.reason or "the REST API did not list ports", shared=_shared_evidence(fleet))


def verify(topology: Topology, focus: Collection[str] = ()) -> list[TopologyProblem]:
    """Verify that the topology provides the connectivity that its configuration calls for, and return an entry for each problem.

    Each kind of problem that was looked for but not found gets a placeholder entry, so that its check has a result. The placeholder's
    `problem` is "" (a pass), or None (unknown) if ports or chains are incomplete.

    Args:
        focus: The UUIDs of the ports whose problems are wanted; empty for all. A part shows no problem that affects no VM reliably.
    """
    problems = [problem for problem in intent.problems(topology, focus) if problem.vms or not topology.is_partial_read]
    entries = [_problem_entry(topology, problem) for problem in problems]
    found_kinds = {problem.kind for problem in problems}
    ruled_out_kinds = set(audit.Kind) - {audit.Kind.NOT_SIMULATED, audit.Kind.NOT_COMPUTED} - found_kinds
    if audit.Kind.NOT_COMPUTED in found_kinds:
        ruled_out_kinds -= {audit.Kind.BROKEN}  # an intent that could not be checked may be violated
    if not topology.neutron.ports and topology.ports.is_whole:
        # These kinds are differences from Neutron, and there are no Neutron ports to compare with.
        ruled_out_kinds -= {audit.Kind.NOT_MADE, audit.Kind.TOO_OPEN, audit.Kind.DRIFT, audit.Kind.LEFTOVER}
    reason = _why_unknown(topology)
    no_problem = None if reason else ""
    return entries + [TopologyProblem(kind=kind.value, problem=no_problem, reason=reason) for kind in audit.Kind if kind in ruled_out_kinds]


def _why_unknown(topology: Topology) -> str | None:
    """Return the reason why too little was read to rule out problems in the topology, or None if enough was.

    All ports are needed, and all rule chains too if any port has a filter. A part has those of the VMs that it was read for.
    """
    if topology.is_finished_partial_read:
        return None
    has_filters = any(port.filters for port in topology.ports.values())
    needed = (topology.ports, topology.chains) if has_filters else (topology.ports,)
    for objects in needed:
        if not objects.is_whole:
            return topology.origin.reason or f"{objects.label} is missing or incomplete"
    return None


def _problem_entry(topology: Topology, problem: audit.Problem) -> TopologyProblem:
    """Convert a topology problem into a fact entry, adding display names and the last change to the objects involved.

    A filter that is too open blocks nothing, so its entry names no cloud function as lost.
    """
    vms = list(dict.fromkeys(problem.vms))
    functions: list[str] = [] if problem.kind is audit.Kind.TOO_OPEN else sorted(problem.functions)
    return TopologyProblem(
        kind=problem.kind.value,
        name=str(names.with_stable_name(topology, problem.subject)),
        key=problem.subject.id,
        problem=problem.text,
        functions=functions,
        function=next(iter(functions), ""),
        fix=_fix_with_trace(problem),
        vm_ports=vms,
        vms=names.listing((names.port(topology, vm).name for vm in vms), _MAX_NAMED_VMS),
        sender=problem.sender,
        is_simulated=bool(problem.example),
        nodes=" ".join(filter(None, problem.nodes)),
        changed=changes.last_change(topology, problem.nodes, f"{problem.text} {problem.fix}"),
    )


def coverage_of(topology: Topology) -> TopologyCoverage:
    """Summarise whether the whole topology was read, and if not, why."""
    snapshot_info = topology.origin.reading
    reason = _why_incomplete(topology)
    # An object may only look broken because a ZooKeeper node that it refers to was not read.
    has_unread_nodes = snapshot_info and snapshot_info.unread
    has_broken_nodes = bool(topology.all_broken()) and not has_unread_nodes
    return TopologyCoverage(
        complete=reason is None, reason=reason, has_broken_nodes=has_broken_nodes, nsdb_failure=topology.origin.nsdb_failure
    )


def _why_incomplete(topology: Topology) -> str | None:
    """Describe what is missing from the topology snapshot, or return None if it is complete."""
    origin = topology.origin
    snapshot_info = origin.reading
    was_read_from_nsdb = bool(snapshot_info)
    if snapshot_info and snapshot_info.unread:
        return f"{snapshot_info.unread:,} of NSDB's {snapshot_info.nodes:,} nodes could not be read"
    if topology.is_partial_read:
        return "only the part of the topology around the chosen VMs was read"
    if missing := gaps(topology):
        where = "" if was_read_from_nsdb else " through the API, and no host could read NSDB"
        why = f": {origin.nsdb_failure}" if origin.nsdb_failure else ""
        return f"{names.listing(missing, len(missing))} could not be read{where}{why}"
    return origin.reason if was_read_from_nsdb and origin.cut_command_ids else None


def _fix_with_trace(problem: Problem) -> str:
    if not problem.example:
        return problem.fix
    return advice(t"{problem.fix:remedy} To trace an example, run `{Command(problem.example)}`.").lstrip()
