# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify intents: the connections that should work according to the cloud's configuration. Start at problems().

A violated intent shows that traffic is broken, and the audit's differences from Neutron explain why. See docs/reference/topology.md, and
docs/internals/architecture.md for the terms.

allowed_traffic      the traffic that security groups allow, as sets of connections
neutron_intents      the intents that follow from Neutron's objects
implied_intents      the intents that follow from MidoNet's own objects
paths                verifies both kinds of intent end to end
exemptions           lost traffic that does not count as a violation
deliberate_filters   distinguishes deliberate drop rules from faulty ones
unknown_addresses    what can be said about VMs whose address is unknown
what_if              finds the route or rule that causes a violation
filters              verifies each VM's security groups and anti-spoofing
dead_ends            checks pool members, failover addresses, service containers and BGP announcements
deleted_ports        checks the addresses that deleted ports leave in security groups
violations           the Violation record, and its merge with the audit's differences
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from msgspec.structs import replace

from .. import audit
from ..audit import Problem
from ..audit.cloud import Cloud
from ..model import Topology
from ..running_vms import RunningVm, RunningVms
from ..symbolic import Engine, NotComputed, header_space
from ..traceroute import DropExplainer
from . import dead_ends
from .allowed_traffic import SecurityGroupPolicy
from .deleted_ports import DeletedPorts
from .filters import Filters
from .paths import Paths
from .unknown_addresses import unverified_vms, with_unknown_address
from .violations import Violation, merge_with_differences, not_computed

__all__ = ["differences", "problems"]


def problems(topology: Topology, focus: Collection[str] = ()) -> list[Problem]:
    """Return all problems of a topology, from intent verification and from the audit, in a stable order.

    This never raises. If the sets of connections cannot be computed, a problem of the kind NOT_COMPUTED replaces the violations.

    Args:
        focus: The UUIDs of some ports. Only the VMs of their projects are then verified, and only the problems that affect these ports,
            or no VM at all, are returned.
    """
    vms = RunningVms(topology)
    if with_unknown_address(topology, vms):
        topology = replace(topology, uses_stand_ins=True)
        vms = RunningVms(topology)
    explainer = DropExplainer(topology)
    deleted_ports = DeletedPorts(topology)
    chosen = vms.of_projects({topology.ports[port].project for port in focus if port in topology.ports} if focus else None)
    try:
        violations, verified_ports = _verify(topology, vms, chosen, explainer, deleted_ports)
    except NotComputed as error:
        violations, verified_ports = [not_computed(str(error))], set()
    violations += map(Violation, dead_ends.problems(Cloud(topology), vms, explainer))
    violations += map(Violation, deleted_ports.warnings())
    found = merge_with_differences(violations, explainer.problems, verified_ports)
    return [problem for problem in found if not (focus and problem.vms) or not set(problem.vms).isdisjoint(focus)]


def differences(topology: Topology, projects: Collection[str | None]) -> list[Problem]:
    """Return the audit's differences between MidoNet and Neutron, graded by their effect on the port filters of these projects' VMs.

    This is faster than problems(), because it follows no path through the network. If the sets of connections cannot be computed, the
    differences are returned ungraded.
    """
    vms = RunningVms(topology)
    chosen = vms.of_projects(projects)
    audit_problems = audit.problems(topology)
    try:
        with header_space(topology) as space:
            violations, _verified = Filters(Engine(topology, space), SecurityGroupPolicy(topology, space, vms), vms).verify(chosen)
    except NotComputed:
        return audit_problems
    return merge_with_differences(violations, audit_problems, verified_ports={vm.port_id for vm in chosen}.union(vms.unaddressed))


def _verify(
    topology: Topology, vms: RunningVms, chosen: Sequence[RunningVm], explainer: DropExplainer, deleted_ports: DeletedPorts
) -> tuple[list[Violation], set[str]]:
    """Verify the chosen VMs' port filters and end-to-end intents, and return (violations, UUIDs of the ports with verified filters).

    Raises:
        NotComputed: The sets of connections could not be computed.
    """
    if not chosen:
        return list(unverified_vms(topology, vms, doubtful=())), set()
    topology.rules.load()  # decoding the rules frees the snapshot's raw nodes, and the engine can reuse their memory
    with header_space(topology) as space:
        engine = Engine(topology, space, routed_upstream=True)  # dead_ends.py checks the announcements
        policy = SecurityGroupPolicy(topology, space, vms)
        filter_violations, verified_ports = Filters(engine, policy, vms).verify(chosen)
        filter_violations += map(Violation, deleted_ports.faults(engine, vms))
        return [*filter_violations, *Paths(engine, policy, vms, explainer).verify(chosen)], verified_ports
