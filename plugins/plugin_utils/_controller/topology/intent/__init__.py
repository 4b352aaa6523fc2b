# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the cloud promises, compared with what it does.

Promises detect, and the audit's differences explain. See docs/reference/topology.md, and docs/internals/topology-code.md for the terms.

grants       what security groups allow, as sets of connections
promises     the connections that Neutron's objects promise; implied: those that MidoNet's own objects do
paths        the violations of these promises; exemptions, deliberate: the losses that are none
experiments  the route or rule behind such a violation
filters      the violations of security groups and anti-spoofing
dead_ends    pool members, failover addresses, service containers and announcements
deleted_ports  the addresses that they leave in security groups, and who gets in by them
violations   their record, and their join with the differences
"""

from __future__ import annotations

from .. import audit
from ..audit import Problem
from ..audit.cloud import Cloud
from ..model import Topology
from ..running_vms import RunningVms
from ..symbolic import Engine, NotComputed, header_space
from ..traceroute import DropExplainer
from . import dead_ends
from .allowed_traffic import SecurityGroupPolicy
from .deleted_ports import DeletedPorts
from .filters import Filters
from .paths import Paths
from .violations import Violation, join, not_computed

__all__ = ["differences", "problems"]


def problems(topology: Topology) -> list[Problem]:
    """All problems, in a stable order. Never raises: without sets, there are the audit's, and one of the kind NOT_COMPUTED."""
    vms, explainer, deleted = RunningVms(topology), DropExplainer(topology), DeletedPorts(topology)
    try:
        violations, verified = _verify(topology, vms, explainer, deleted)
    except NotComputed as error:
        violations, verified = [not_computed(str(error))], set()
    violations += map(Violation, dead_ends.problems(Cloud(topology), vms, explainer))
    violations += map(Violation, deleted.warnings())
    return join(violations, explainer.problems, verified)


def differences(topology: Topology) -> list[Problem]:
    """The audit's differences from Neutron, graded by their effect on the VMs' filters. Faster than problems(): it follows no path."""
    vms, audited = RunningVms(topology), audit.problems(topology)
    try:
        with header_space(topology) as space:
            violations, _verified = Filters(Engine(topology, space), SecurityGroupPolicy(topology, space, vms), vms).verify()
    except NotComputed:
        return audited
    return join(violations, audited, vms.by_port.keys())


def _verify(topology: Topology, vms: RunningVms, explainer: DropExplainer, deleted: DeletedPorts) -> tuple[list[Violation], set[str]]:
    """The violations, and the UUIDs of the ports whose filters were verified. Raises NotComputed."""
    if not vms.running:
        return [], set()
    topology.rules.load()  # frees the nodes of the reading, so that the engine can have their memory
    with header_space(topology) as space:
        engine = Engine(topology, space, routed_upstream=True)  # dead_ends.py checks the announcements
        policy = SecurityGroupPolicy(topology, space, vms)
        of_filters, verified = Filters(engine, policy, vms).verify()
        of_filters += map(Violation, deleted.faults(engine, vms))
        return [*of_filters, *Paths(engine, policy, vms, explainer).verify()], verified
