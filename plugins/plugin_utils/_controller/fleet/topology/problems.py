# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is wrong in the virtual topology as a whole, with the VMs that it hurts, and how much of the topology was read."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal, TypedDict

from ...topology import audit
from ...topology.explain import names
from ...topology.index import VirtualTopology
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, about
from ..index import Fleet

Kind = Literal["missing_chain", "not_made", "too_open", "disabled", "dead_end", "choice"]


class TopologyProblem(TypedDict):
    kind: Annotated[Kind, "not_made: MidoNet lacks what Neutron asked for; too_open: it lets more pass; choice: a tenant's own."]
    name: Annotated[str, "The kind of object and its name."]
    key: Annotated[str, "UUID of the object; empty in the entry that stands for a kind without problems."]
    problem: Annotated[str | None, "What is wrong; empty if nothing of this kind is, null if that is unknown."]
    fix: Annotated[str, "What to do about it."]
    cli_query: Annotated[list[str], "The words with which midonet-cli shows it; empty if it cannot."]
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs that it hurts."]
    vms: Annotated[str, "The first of them, as a phrase."]
    reason: Annotated[str | None, "Why it is unknown."]


class TopologyCoverage(TypedDict):
    complete: Annotated[bool, "The routes, rules and DHCP settings of all devices were read."]
    reason: Annotated[str | None, "How much was read, if not all."]


_RULES = "topology.rules"
_MOST_NAMED_VMS = 5


@intermediate("virtual_topology")
def index_topology(fleet: Fleet) -> VirtualTopology | None:
    """None if the API did not list the ports."""
    return None if fleet.topology["all_ports"] is None else VirtualTopology(fleet.topology)


@fleet_fact("topology_problems")
def build_topology_problems(fleet: Fleet, virtual_topology: VirtualTopology | None) -> Built[Iterable[TopologyProblem] | None]:
    """One entry for each problem, and one for each kind that has none; null when the API returned no ports."""
    if virtual_topology is None:
        return None, _about_missing_ports(fleet)
    return _entries(fleet, virtual_topology), about(shared=_shared_evidence(fleet))


@fleet_fact("topology_coverage")
def build_topology_coverage(fleet: Fleet, virtual_topology: VirtualTopology | None) -> Built[TopologyCoverage | None]:
    """Whether the whole virtual topology was read; null when the rules were not requested."""
    if virtual_topology is None:
        return None, _about_missing_ports(fleet)
    shared = _shared_evidence(fleet)
    if not any(evidence["item"] == _RULES for evidence in shared):
        return None, about("not_applicable", f"{_RULES} was not run")
    return _coverage(virtual_topology), about(shared=shared)


def _shared_evidence(fleet: Fleet) -> list[Entry]:
    return [*fleet.shared(_RULES), *fleet.shared("topology.neutron_copy")]


def _about_missing_ports(fleet: Fleet) -> Entry:
    return about("unknown", fleet.topology_reason or "the REST API did not list ports", shared=_shared_evidence(fleet))


def _entries(fleet: Fleet, topology: VirtualTopology) -> list[TopologyProblem]:
    problems = audit.problems(topology)
    entries = [_entry(topology, problem) for problem in problems]
    clear = set(audit.Kind) - {problem.kind for problem in problems}
    if not topology.neutron_ports and topology.was_read("/ports"):
        clear -= {audit.Kind.NOT_MADE, audit.Kind.TOO_OPEN}  # there is nothing to compare with
    reason = _why_unknown(fleet, topology)
    return entries + [_no_problem(kind.value, reason) for kind in audit.Kind if kind in clear]


def _why_unknown(fleet: Fleet, topology: VirtualTopology) -> str | None:
    has_filters = any(port["in_filter"] or port["out_filter"] for port in topology.ports.values())
    needed = ("/ports", "/chains") if has_filters else ("/ports",)
    unread = next((path for path in needed if not topology.was_read(path)), None)
    return unread and (fleet.topology_reason or f"the API's list {unread} is missing or incomplete")


def _entry(topology: VirtualTopology, problem: audit.Problem) -> TopologyProblem:
    vms = list(dict.fromkeys(problem.vms))
    return TopologyProblem(
        kind=problem.kind.value,
        name=str(problem.subject),
        key=problem.subject.id,
        problem=problem.text,
        fix=problem.fix,
        cli_query=list(problem.cli_query),
        vm_ports=vms,
        vms=names.listing((names.port(topology, vm).name for vm in vms), _MOST_NAMED_VMS),
        reason=None,
    )


def _no_problem(kind: Kind, why_unknown: str | None) -> TopologyProblem:
    problem = None if why_unknown else ""
    return TopologyProblem(kind=kind, name="", key="", problem=problem, fix="", cli_query=[], vm_ports=[], vms="", reason=why_unknown)


def _coverage(topology: VirtualTopology) -> TopologyCoverage:
    shares = {
        "routes of {} routers": _share(topology, "/routers/{}/routes", topology.routers),
        "rules of {} chains": _share(topology, "/chains/{}/rules", topology.chain_names),
        "DHCP settings of {} networks": _share(topology, "/bridges/{}/dhcp", topology.bridges),
        "tables of {} networks": _share(topology, "/bridges/{}/mac_table", topology.bridges),
    }
    partial = [what.format(f"{read:,} of {total:,}") for what, (read, total) in shares.items() if read < total]
    if not partial:
        return TopologyCoverage(complete=True, reason=None)
    reason = f"only the {names.listing(partial, len(shares))} were read; raise midonet_api_requests and midonet_api_seconds for more"
    return TopologyCoverage(complete=False, reason=reason)


def _share(topology: VirtualTopology, path: str, ids: Iterable[str]) -> tuple[int, int]:
    """How many of these lists were read, and how many there are."""
    was_read = [topology.was_read(path.format(uuid)) for uuid in ids]
    return sum(was_read), len(was_read)
