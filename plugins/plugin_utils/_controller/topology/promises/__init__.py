# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Neutron's objects promise, compared with what the simulation does. PRIVATE to the collection: may change without notice.

problems(topology) is the audit's problems, graded by the simulation, and whatever else breaks a promise. VMs that are treated alike are
simulated once. docs/reachability.md lists the promises.

filters  a VM's security groups and anti-spoofing
paths    a VM's way to its neighbours, to metadata, to the outside and back
ends     pool members, service containers, and the announcement of public addresses
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace

from .. import audit
from ..alike import Population
from ..audit import Kind, Problem
from ..model import Topology
from ..reachability import Decider
from . import ends
from .filters import Filters
from .paths import Paths

__all__ = ["differences", "problems"]

_MOST_SEVERE_FIRST = (Kind.BROKEN, Kind.NOT_MADE, Kind.TOO_OPEN, Kind.DEAD_END, Kind.CHOICE, Kind.NOT_SIMULATED)


def problems(topology: Topology) -> list[Problem]:
    """All problems, in a stable order. Never raises."""
    population = Population(topology)
    decider = Decider(topology)
    filters = Filters(population, decider.problems)
    broken = filters.check_all()
    audited = list(map(filters.graded, decider.problems))
    paths = Paths(population, decider)
    broken += [problem for group in population.vms for problem in paths.check(group)]
    broken += [problem for group in population.balancers for problem in paths.check_balancer(group)]
    broken += ends.problems(population, decider)
    # A route that somebody chose is no mere note once it breaks a promise.
    breaking = {node for problem in broken if problem.kind is Kind.BROKEN for node in problem.nodes}
    audited = [paths.graded(problem) for problem in audited if problem.kind is not Kind.CHOICE or breaking.isdisjoint(problem.nodes)]
    return audited + _one_for_each_object(topology, broken)


def differences(topology: Topology) -> list[Problem]:
    """What was made differently from Neutron's objects, as far as that is shown to matter. It follows no path, which saves time."""
    audited = audit.problems(topology)
    filters = Filters(Population(topology), audited)
    broken = filters.check_all()
    return list(filter(filters.is_shown, audited)) + _one_for_each_object(topology, broken)


def _one_for_each_object(topology: Topology, broken: Iterable[Problem]) -> list[Problem]:
    """The promises that one object breaks are one problem, in the words of the most severe, with the VMs of all that are as severe."""
    by_object: dict[tuple[str, str], list[Problem]] = defaultdict(list)
    for problem in sorted(broken, key=lambda problem: _MOST_SEVERE_FIRST.index(problem.kind)):
        if problem.subject.id not in topology.changing:
            by_object[problem.subject.id, problem.fix].append(problem)
    return [replace(same[0], vms=_vms_of(problem for problem in same if problem.kind is same[0].kind)) for same in by_object.values()]


def _vms_of(found: Iterable[Problem]) -> list[str]:
    return list(dict.fromkeys(vm for problem in found for vm in problem.vms))
