# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is wrong in the virtual topology as a whole, with the VMs that it hurts, and how much of the topology was read."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Literal, TypedDict

from ...network.prefixes import is_ipv4
from ...topology import audit, promises
from ...topology.explain import changes, names
from ...topology.index import Subnet, VirtualTopology, named_groups
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, about
from ..hosts import Host
from ..index import Fleet, index_hosts

Kind = Literal["missing_chain", "not_made", "too_open", "drift", "broken", "disabled", "dead_end", "choice", "not_simulated"]


class TopologyProblem(TypedDict):
    kind: Annotated[
        Kind,
        "not_made: MidoNet lacks what Neutron asked for; too_open: it lets more pass; drift: it differs, which hurts no VM; "
        "broken: something else stops what Neutron promised; choice: a tenant's or the operator's own.",
    ]
    name: Annotated[str, "The kind of object and its name."]
    key: Annotated[str, "UUID of the object; empty in the entry that stands for a kind without problems."]
    problem: Annotated[str | None, "What is wrong; empty if nothing of this kind is, null if that is unknown."]
    function: Annotated[str, "The function that its VMs lose, such as outside; empty if they lose none."]
    fix: Annotated[str, "What to do about it."]
    cli_query: Annotated[list[str], "The words with which midonet-cli shows it; empty if it cannot."]
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs that it hurts."]
    vms: Annotated[str, "The first of them, as a phrase."]
    changed: Annotated[str, "When and by whom the object that shows it was last changed, as a clause; empty if NSDB does not tell."]
    reason: Annotated[str | None, "Why it is unknown."]


class TopologyCoverage(TypedDict):
    complete: Annotated[bool, "All devices were read, with their routes, rules, groups, tables, DHCP and services."]
    reason: Annotated[str | None, "How much is missing."]
    has_broken_nodes: Annotated[bool, "All nodes arrived, but some are broken."]


class BrokenNode(TypedDict):
    kind: Annotated[str, "Its class in NSDB, such as Chain."]
    key: Annotated[str, "Its UUID; empty in the entry that stands for a tree without broken nodes."]
    name: Annotated[str, "Its name, or else its UUID."]
    missing: Annotated[str | None, "UUID of the rule or route that it lists in vain; null if the node itself is malformed."]


_RULES = "topology.rules"
_LISTS = {"/hosts": "hosts", "/ports": "ports", "/bridges": "networks", "/routers": "routers", "/chains": "chains"}
_MOST_NAMED_VMS = 5
_RECENT_S = 3600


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
    if not fleet.has_read_nsdb and not any(evidence["item"] == _RULES for evidence in shared):
        return None, about("not_applicable", f"{_RULES} was not run")
    return coverage_of(fleet, virtual_topology), about(shared=shared)


@fleet_fact("broken_nodes")
def build_broken_nodes(fleet: Fleet) -> Built[Iterable[BrokenNode] | None]:
    """NSDB's nodes that are malformed or list one that does not exist; null unless NSDB was read."""
    reading = fleet.topology.get("reading")
    if reading is None and not fleet.topology_host:
        return None, _about_missing_ports(fleet)
    if reading is None:
        return None, about("not_applicable", "the topology was not read from NSDB")
    known_names = {listed["id"]: listed["name"] for listed in (*(fleet.topology["chains"] or ()), *(fleet.topology["routers"] or ()))}
    entries = [
        BrokenNode(
            kind=node["kind"],
            key=node["id"],
            name=known_names.get(node["id"]) or node["id"],
            missing=node["missing"],
        )
        for node in reading["broken"]
    ]
    return entries or [BrokenNode(kind="", key="", name="", missing=None)], about(shared=fleet.shared(_RULES))


def recent_changes(hosts: Iterable[Host]) -> list[changes.Written]:
    """What was written to the topology in the hour before it was read, newest first."""
    fleet = index_hosts(hosts)
    if not any(change["age_s"] <= _RECENT_S for change in fleet.topology.get("changes") or ()):
        return []
    return changes.recent(VirtualTopology(fleet.topology), _RECENT_S)


def _shared_evidence(fleet: Fleet) -> list[Entry]:
    copy = [] if fleet.has_read_nsdb else fleet.shared("topology.neutron_copy")
    return [*fleet.shared(_RULES), *copy]


def _about_missing_ports(fleet: Fleet) -> Entry:
    return about("unknown", fleet.topology_reason or "the REST API did not list ports", shared=_shared_evidence(fleet))


def _entries(fleet: Fleet, topology: VirtualTopology) -> list[TopologyProblem]:
    problems = promises.problems(topology)
    entries = [_entry(topology, problem) for problem in problems]
    clear = set(audit.Kind) - {audit.Kind.NOT_SIMULATED} - {problem.kind for problem in problems}
    if not topology.neutron_ports and topology.was_read("/ports"):
        clear -= {audit.Kind.NOT_MADE, audit.Kind.TOO_OPEN, audit.Kind.DRIFT}  # there is nothing to compare with
    reason = _why_unknown(fleet, topology)
    return entries + [_no_problem(kind.value, reason) for kind in audit.Kind if kind in clear]


def _why_unknown(fleet: Fleet, topology: VirtualTopology) -> str | None:
    has_filters = any(port["in_filter"] or port["out_filter"] for port in topology.ports.values())
    needed = ("/ports", "/chains") if has_filters else ("/ports",)
    unread = next((path for path in needed if not topology.was_read(path)), None)
    return unread and (fleet.topology_reason or f"the list of {_LISTS[unread]} is missing or incomplete")


def _entry(topology: VirtualTopology, problem: audit.Problem) -> TopologyProblem:
    vms = list(dict.fromkeys(problem.vms))
    return TopologyProblem(
        kind=problem.kind.value,
        name=str(problem.subject),
        key=problem.subject.id,
        problem=problem.text,
        function="" if problem.kind is audit.Kind.TOO_OPEN else problem.function,
        fix=problem.fix,
        cli_query=list(problem.cli_query),
        vm_ports=vms,
        vms=names.listing((names.port(topology, vm).name for vm in vms), _MOST_NAMED_VMS),
        changed=changes.last_change(topology, problem.nodes),
        reason=None,
    )


def _no_problem(kind: Kind, why_unknown: str | None) -> TopologyProblem:
    problem = None if why_unknown else ""
    return TopologyProblem(
        kind=kind, name="", key="", problem=problem, function="", fix="", cli_query=[], vm_ports=[], vms="", changed="", reason=why_unknown
    )


def coverage_of(fleet: Fleet, topology: VirtualTopology) -> TopologyCoverage:
    """How much of the fleet's topology was read."""
    reading = fleet.topology.get("reading")
    missing = _missing_parts(topology)
    if reading and reading["unread"]:
        missing = f"{reading['unread']:,} of NSDB's {reading['nodes']:,} nodes"
    has_broken_nodes = bool(reading and reading["broken"] and not reading["unread"])
    reason = None
    if missing:
        reason = f"{missing} could not be read{'' if reading else ' through the API, and no host could read NSDB'}"
    elif reading and not fleet.is_complete():
        reason = fleet.topology_reason
    return TopologyCoverage(complete=reason is None, reason=reason, has_broken_nodes=has_broken_nodes)


def _missing_parts(topology: VirtualTopology) -> str:
    """Empty if every list was read in full."""
    missing = [f"the list of {noun}" for path, noun in _LISTS.items() if not topology.was_read(path)]
    details = {
        "the routes of {} routers": [topology.was_read(f"/routers/{router}/routes") for router in topology.routers],
        "the rules of {} chains": [topology.has_rules_of(chain) for chain in topology.chain_names],
        "the members of {} groups": [topology.knows_group(group) for group in _groups_in_use(topology)],
        "the DHCP settings of {} networks": [topology.was_read(f"/bridges/{bridge}/dhcp") for bridge in topology.bridges],
        "the DHCP entries of {} subnets": [topology.has_leases_of(subnet) for subnet in _ipv4_subnets(topology)],
        "the ARP tables of {} networks": [topology.was_read(f"/bridges/{bridge}/arp_table") for bridge in topology.bridges],
        "the MAC tables of {} networks": [topology.was_read(f"/bridges/{bridge}/mac_table") for bridge in topology.bridges],
    }
    missing += [what.format(f"{read.count(False):,} of {len(read):,}") for what, read in details.items() if not all(read)]
    missing += _missing_services(topology)
    if topology.facts.get("neutron_copy_failed"):
        missing.append("MidoNet's copy of Neutron's objects")
    return names.listing(missing, len(missing))


def _groups_in_use(topology: VirtualTopology) -> set[str]:
    return {group for rule in topology.facts["rules"] or () for group in named_groups(rule)} - topology.changing


def _ipv4_subnets(topology: VirtualTopology) -> list[Subnet]:
    return [subnet for subnet in topology.facts["subnets"] or () if is_ipv4(subnet["network"])]


def _missing_services(topology: VirtualTopology) -> Iterator[str]:
    """Not every release has these lists, so they count only if a device needs them."""
    has_balancers = any(router["load_balancer"] for router in topology.routers.values())
    if has_balancers and topology.facts["load_balancers"] is None:
        yield "the lists of load balancers"
    has_containers = any(port["container"] for port in topology.ports.values())
    if has_containers and not topology.was_read("/service_containers"):
        yield "the list of service containers"
