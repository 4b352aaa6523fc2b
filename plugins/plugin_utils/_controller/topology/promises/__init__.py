# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Neutron's objects promise, held against what the simulation does. PRIVATE to the collection: may change without notice.

problems(topology) is the audit's problems, graded by the simulation, and whatever else breaks a promise. VMs that are treated alike are
simulated once. docs/reachability.md lists the promises.

filters  a VM's security groups and anti-spoofing
paths    a VM's way to its neighbours, to metadata, to the outside and back
ends     pool members, service containers, and the announcement of public addresses
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace

from ..alike import Population
from ..audit import Kind, Problem
from ..index import VirtualTopology
from ..reachability import Decider
from . import ends
from .filters import Filters
from .paths import Paths

__all__ = ["problems"]

_MOST_SEVERE_FIRST = (Kind.BROKEN, Kind.NOT_MADE, Kind.TOO_OPEN, Kind.DEAD_END, Kind.CHOICE, Kind.NOT_SIMULATED)


def problems(topology: VirtualTopology, ports: Collection[str] | None = None) -> list[Problem]:
    """All problems, in a stable order. Never raises.

    ports  simulate only the groups that have one of these VMs
    """
    population = Population(topology)
    decider = Decider(topology)
    groups = [group for group in population.vms if ports is None or not set(group.ports).isdisjoint(ports)]
    filters = Filters(population, decider.problems)
    paths = Paths(population, decider)
    broken = [problem for group in groups for check in (filters.check, paths.check) for problem in check(group)]
    broken += [problem for group in population.balancers for problem in paths.check_balancer(group)]
    broken += ends.problems(population)
    audited = [paths.graded(filters.graded(problem)) for problem in decider.problems]
    return audited + [problem for problem in _one_for_each_object(broken) if problem.subject.id not in topology.changing]


def _one_for_each_object(broken: Iterable[Problem]) -> list[Problem]:
    """The promises that one object breaks are one problem, in the words of the most severe, with the VMs of all that are as severe."""
    merged: dict[tuple[str, str], Problem] = {}
    for problem in sorted(broken, key=lambda problem: _MOST_SEVERE_FIRST.index(problem.kind)):
        key = problem.subject.id, problem.fix
        first = merged.setdefault(key, replace(problem, vms=[]))
        if problem.kind is first.kind and isinstance(first.vms, list):
            first.vms.extend(problem.vms)
    return [replace(problem, vms=list(dict.fromkeys(problem.vms))) for problem in merged.values()]
