# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the diagnosis of a generated fleet with that of the same fleet plus leftovers and noise."""

from __future__ import annotations

from typing import Any, NamedTuple

from simulator import clutter
from simulator.generate import fleet
from simulator.model import Fleet, Generation, Noise

from tests.support.fleets.generated import smallest
from tests.support.fleets.grading import SEVERITY, affected_ports, diagnosed

LEFTOVERS = 3
_MIN_HOSTS = 10  # with fewer, the servers are agents too, and most of the clutter lands on the faulty host
_TENANT_PORTS = 40


class Result(NamedTuple):
    """What clutter must not change. A cause is given by its certainty, its checks and the hosts that it blames."""

    severity: int
    causes: list[tuple[str, list[str], list[str]]]
    affected_ports: set[str]


def results(faults: tuple[str, ...], generation: Generation, seed: int, has_tenants: bool) -> tuple[Result, Result]:
    """Return the results of the tidy fleet and of the cluttered one."""

    def add_clutter(model: Fleet) -> None:
        clutter.add_leftovers(model, LEFTOVERS)
        clutter.add_noise(model, Noise(seed, ping_loss=0.001, timeouts=0.001))
        clutter.let_nova_answer(model)

    hosts = smallest(faults, generation, seed, _MIN_HOSTS)
    ports = _TENANT_PORTS if has_tenants else 0
    tidy, cluttered = (
        _result(diagnosed(fleet(hosts, generation, seed, faults, ports=ports, finish=finish)[0])[0])
        for finish in (clutter.let_nova_answer, add_clutter)
    )
    return tidy, cluttered


def _result(diagnosis: dict[str, Any]) -> Result:
    assert diagnosis["tool_errors"] == []
    return Result(SEVERITY[diagnosis["verdict"]["outcome"]], sorted(map(_cause, diagnosis["causes"])), affected_ports(diagnosis))


def _cause(cause: dict[str, Any]) -> tuple[str, list[str], list[str]]:
    checks = {finding["check"] for finding in cause["findings"]}
    hosts = {finding["subject"]["host"] for finding in cause["findings"]}
    # One more lost ping can add a path to those of a lossy host.
    return cause["certainty"], sorted(checks), [cause["group"]] if cause["group"] else sorted(hosts)
