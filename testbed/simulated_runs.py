# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run troubleshoot on a generated fleet without Ansible: the collection plans each confirmation round, and the simulator answers."""

from __future__ import annotations

import time
from collections.abc import Container
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.mechanism import RoundPlan
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.vm.guests import vms_not_running
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR, Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders, options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.confirm import plan_rounds
from run_states import state_of
from simulator import write
from simulator.simulate import FleetState


class SimulatedRun:
    """A run whose first collection is in `record`.

    Attributes:
        plans: The plans of the confirmation rounds so far.
        seconds_in_rounds: The CPU time that the simulator took to answer them.
    """

    def __init__(self, fleet_state: FleetState, path: Path, lose: float = 0.0, stored: write.StoredTopology | None = None) -> None:
        """Write the first collection into a new directory. See simulator.write.write() for `lose`."""
        self._fleet_state = fleet_state
        self._lose = lose
        self._stored = stored or write.StoredTopology(fleet_state)
        self.record = write.write(fleet_state, path, lose, stored=self._stored)
        self.plans: list[RoundPlan] = []
        self.seconds_in_rounds = 0.0

    def confirm(self) -> Analysis:
        """Ask Nova, collect every confirmation round that a live run would plan, and return the analysis."""
        run = state_of(self.record)
        if states := _nova_states(self._fleet_state, vms_not_running(run.analysis.facts.build_fleet_index())):
            self.record.update_manifest({"lookup": {"states": states}})
        for plan in plan_rounds(run, self.record.hosts()):
            began = time.process_time()
            collect_round(self.record, plan, self._fleet_state, self._lose, self._stored)
            self.plans.append(plan)
            self.seconds_in_rounds += time.process_time() - began
        return run.analysis


def collect_round(
    record: Record, plan: RoundPlan, fleet_state: FleetState, lose: float = 0.0, stored: write.StoredTopology | None = None
) -> None:
    """Add one confirmation round to the record, with only the hosts, commands and answers of Nova that the plan asks for."""
    fleet = fleet_state.fleet
    number = len(record.confirmation_rounds()) + 1
    look = write.Look(number, plan.hosts, plan.watched_hosts, plan.reads_topology, tuple(plan.partial_read_ids))
    outputs = dict(write.host_outputs(fleet_state, lose, look=look, stored=stored))
    states = _nova_states(fleet_state, plan.vm_ids)
    manifest = {"hosts": {name: record.planned(name) for name in outputs}, "lookup": {"states": states}}
    round_record = Record.create(record.path / CONFIRMATION_DIR / str(number), manifest)
    for name, (first, second) in outputs.items():
        repeated = [output for output in second if name in plan.sampled_hosts or output.command_id not in _probes()]
        write.write_host(round_record, fleet, name, first, repeated if plan.reads_counters else [])


def _nova_states(fleet_state: FleetState, vm_ids: Container[str | None]) -> dict[str, dict[str, Any]]:
    """Return Nova's answers about these VMs, as a record stores them."""
    vms = (vm for host in fleet_state.fleet.agents for vm in host.vms)
    return {vm.server: vm.in_nova for vm in vms if vm.in_nova and vm.server in vm_ids}


@cache
def _probes() -> frozenset[str]:
    """Return the IDs of the commands that run only if they are given their targets."""
    commands = loaders.commands_of_run(options.read(options.HostOptions, {}, lambda value: value))
    return frozenset(command.id for command in commands if command.needs)
