# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce the problems of a topology to what tests compare."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology


class Summary(NamedTuple):
    """A problem, with the sorted names of the VMs that it affects."""

    kind: Kind
    text: str
    vms: list[str]


def vm_names(topology: Topology, problem: Problem) -> list[str]:
    """Return the sorted names of the VMs that a problem affects."""
    return sorted(names.port(topology, port_id).name for port_id in problem.vms)


def summarise(topology: Topology, problems: Iterable[Problem]) -> list[Summary]:
    return [Summary(problem.kind, problem.text, vm_names(topology, problem)) for problem in problems]


def without_choices(problems: Iterable[Problem]) -> list[Problem]:
    """Leave out the notes on what a tenant or the operator has set up on purpose."""
    return [problem for problem in problems if problem.kind is not Kind.CHOICE]
