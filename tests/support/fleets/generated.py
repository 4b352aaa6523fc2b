# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generate a fleet with faults, and collect from it as a run does."""

from __future__ import annotations

import random
import re
from functools import cache
from pathlib import Path
from typing import Any, Literal

import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import DiagnosisOutcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulated_runs import SimulatedRun
from simulator import generate, inject, layout, write
from simulator.model import Fleet, Generation
from simulator.simulate import FleetState

from tests.support import ROOT, strict

GENERATIONS: tuple[Generation, ...] = ("legacy", "v5")
Grade = Literal["named", "listed", "host", "missed"]
_HOSTS_FOR_COMPOUND_FAULTS = 15  # in a smaller fleet, their parts would interact


class GeneratedFleet(Strict, frozen=True):
    """The parameters of a generated fleet. As the base of a scenario, it is a mapping with these keys."""

    faults: tuple[str, ...] = ()  # IDs of testbed/faults, or a name from reported_faults.yml
    generation: Generation = "v5"
    hosts: int = 0  # by default, as few as the faults need
    seed: int = 1
    lose: float = 0.0  # the share of the evidence that is lost to time-outs
    variant: str = ""  # a name from healthy_variants.yml
    changes: tuple[dict[str, Any], ...] = ()  # to the fleet's model, as in testbed/simulator/inject.py, with hosts' names for letters
    decoys: bool = True  # whether it has the harmless oddities of testbed/simulator/decoys.py
    confirms: bool = True  # whether it answers the confirmation rounds that the run plans

    def __str__(self) -> str:
        lost = f"-lose{self.lose:g}" if self.lose else ""
        return f"{'+'.join(self.faults) or self.variant or 'healthy'}-{self.generation}-{self.hosts or 'smallest'}-{self.seed}{lost}"

    @property
    def size(self) -> int:
        """The number of hosts."""
        is_compound = any(fault.startswith("C") for fault in self.faults)
        return self.hosts or smallest(
            self.faults, self.generation, self.seed, _HOSTS_FOR_COMPOUND_FAULTS if is_compound else layout.MIN_HOSTS
        )

    @property
    def reported_fault(self) -> ReportedFault | None:
        return reported().get(self.faults[0]) if self.faults else None

    def build(self) -> tuple[FleetState, inject.Expected]:
        """Return the simulated state of the fleet, and the findings that its fault files expect."""
        faults = (self.reported_fault.as_fault(self.faults[0]),) if self.reported_fault else self.faults
        decoys = None if self.decoys else ()
        state, expected = generate.fleet(self.size, self.generation, self.seed, faults, decoys, self.variant, finish=self._change)
        if self.reported_fault:
            # These faults quote the kernel freely, but a message that the collector's filter drops must not count.
            machine = state.fleet.hosts[expected.hosts["A"]].machine
            machine.kernel_log = [(age, message) for age, message in machine.kernel_log if _kernel_log_filter().search(message)]
        return state, expected

    def collect(self, path: Path) -> tuple[Analysis, inject.Expected]:
        """Write the record of a run into a new directory. Return its analysis, and the findings that the fault files expect."""
        state, expected = self.build()
        if self.confirms:
            return SimulatedRun(state, path, self.lose).confirm(), expected
        return Analysis(write.write(state, path, self.lose)), expected

    def _change(self, fleet: Fleet) -> None:
        rng = random.Random(self.seed)
        for change in self.changes:
            inject.apply(fleet, change, fleet.hosts, rng)


class ReportedFault(Strict, frozen=True):
    """An entry of testbed/simulator/reported_faults.yml, whose head describes the keys."""

    title: str
    source: str
    says: str
    first_try: Grade
    outcome: DiagnosisOutcome
    hosts: dict[str, str]
    simulator: tuple[dict[str, Any], ...]
    now: Grade = "named"

    def as_fault(self, name: str) -> inject.Fault:
        return inject.Fault(name, self.title, self.hosts, self.simulator, {}, "")


@cache
def reported() -> dict[str, ReportedFault]:
    """Return the faults from public reports by name."""
    return strict.load(ROOT / "testbed/simulator/reported_faults.yml", dict[str, ReportedFault])


def faults_of(generation: Generation) -> list[str]:
    """Return the IDs of all faults that can be injected into a fleet of this generation."""
    return [fault.id for fault in inject.every() if fault.generation in ("", generation)]


@cache
def smallest(faults: tuple[str, ...], generation: Generation, seed: int = 1, least: int = layout.MIN_HOSTS) -> int:
    """Return the size of the smallest fleet that fits all the faults and still has a majority of healthy hosts."""
    for hosts in range(least, 60):
        try:
            generate.fleet(hosts, generation, seed, faults)
        except inject.TooSmall:
            continue
        return hosts
    raise AssertionError(f"no fleet is large enough for {faults}")


@cache
def _kernel_log_filter() -> re.Pattern[str]:
    commands = yaml.safe_load((ROOT / "roles/underlay/commands.yml").read_text("utf-8"))["commands"]
    [command] = [entry["command"] for entry in commands if entry["id"] == "underlay.kernel_log"]
    return re.compile("|".join(re.findall(r"-e '(.*)'", command)), re.IGNORECASE)
