# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A large, untidy cloud is green, and its one real fault is named (docs/internals/verdict.md#rates).

Each series is 20 runs on one fleet. The runs differ in the pings that are lost, in the commands that time out, and in the lossy path.
"""

from __future__ import annotations

import random
import shutil
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from simulated_runs import SimulatedRun
from simulator import clutter
from simulator.generate import fleet
from simulator.model import Fleet, Loss, Noise
from simulator.simulate import FleetState, probe_peers
from simulator.write import StoredTopology

from tests.support.fleets.grading import affected_ports

Diagnosis = dict[str, Any]
HOSTS = 300
PORTS = 2000  # of Neutron, of which about 1,100 belong to VMs
VMS_PER_LEFTOVER = 500
SEEDS = range(1, 21)


@pytest.fixture(autouse=True)
def verify_intents_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Halve the time of a run: all runs of a series read the same topology, so its intents have the same violations."""
    verify, violations = intent_verification.verify, {}

    def verify_once(topology: Any, focus: Any) -> Any:
        if focus:
            return verify(topology, focus)
        ports = frozenset((port.id, port.host_id, port.is_active) for port in topology.ports.values())
        if ports not in violations:
            violations[ports] = verify(topology)
        return violations[ports]

    monkeypatch.setattr(intent_verification, "verify", verify_once)


def add_leftovers(model: Fleet) -> None:
    """Add one leftover port for every 500 VMs, rounded up, and let Nova answer for the VMs."""
    vms = sum(len(host.vms) for host in model.agents)
    assert vms > 1000
    clutter.add_leftovers(model, -(-vms // VMS_PER_LEFTOVER))
    clutter.let_nova_answer(model)


def series(directory: Path, state_of_run: Callable[[int], FleetState]) -> Iterator[tuple[int, Diagnosis]]:
    """Yield each run's seed and diagnosis. `state_of_run` returns the fleet for a seed, always with the same topology."""
    return ((seed, diagnosis) for seed, _run, diagnosis in runs(directory, state_of_run))


def runs(directory: Path, state_of_run: Callable[[int], FleetState]) -> Iterator[tuple[int, SimulatedRun, Diagnosis]]:
    """Yield the same as series(), with each run."""
    stored = None
    for seed in SEEDS:
        fleet_state = state_of_run(seed)
        fleet_state.fleet.noise = Noise(seed, ping_loss=0.001, timeouts=0.001)
        stored = stored or StoredTopology(fleet_state)
        run = SimulatedRun(fleet_state, directory / "record", stored=stored)
        diagnosis = run.confirm().diagnosis
        shutil.rmtree(run.record.path)
        assert diagnosis["tool_errors"] == []
        print(f"seed {seed}: {diagnosis['verdict']['outcome']} after {len(run.plans)} rounds, {named(diagnosis)}", flush=True)
        yield seed, run, diagnosis


def named(diagnosis: Diagnosis) -> list[set[tuple[str, str, str]]]:
    """Return the check, host and peer of each finding, by cause."""
    by_cause = (cause["findings"] for cause in diagnosis["causes"])
    return [{(finding["check"], finding["subject"]["host"], finding["subject"]["peer"]) for finding in findings} for findings in by_cause]


def test_a_healthy_fleet_fails_at_most_one_run_in_twenty(tmp_path: Path) -> None:
    fleet_state, _expected = fleet(HOSTS, "v5", 1, ports=PORTS, finish=add_leftovers)
    verdicts = {seed: diagnosis["verdict"] for seed, diagnosis in series(tmp_path, lambda _seed: fleet_state)}
    failed = {seed: verdict for seed, verdict in verdicts.items() if verdict["exceeded"]}
    assert len(failed) <= 1, failed


def test_vms_that_their_owners_have_stopped_fail_no_run_and_take_no_round(tmp_path: Path) -> None:
    def stop_a_tenth(model: Fleet) -> None:
        assert len(clutter.stop_by_owners(model, 0.1)) > 80
        add_leftovers(model)

    fleet_state, _expected = fleet(HOSTS, "v5", 1, ports=PORTS, finish=stop_a_tenth)
    failed = {}
    for seed, run, diagnosis in runs(tmp_path, lambda _seed: fleet_state):
        assert not any(plan.vm_ids for plan in run.plans)
        if diagnosis["verdict"]["exceeded"]:
            failed[seed] = diagnosis["verdict"]
    assert len(failed) <= 1, failed


def test_one_unbound_vm_is_always_named(tmp_path: Path) -> None:
    """The fault S76 unbinds the port of the first VM on the host that it calls A."""
    fleet_state, expected = fleet(HOSTS, "v5", 1, ("S76",), ports=PORTS, finish=add_leftovers)
    host = fleet_state.fleet.hosts[expected.hosts["A"]]
    results = {seed: (named(diagnosis), affected_ports(diagnosis)) for seed, diagnosis in series(tmp_path, lambda _seed: fleet_state)}
    only_cause, only_port = {("topology.port.bound", host.name, "")}, host.vms[0].port
    assert results == dict.fromkeys(SEEDS, ([only_cause], {only_port}))


def test_a_path_that_loses_a_tenth_is_usually_named(tmp_path: Path) -> None:
    healthy, _expected = fleet(HOSTS, "v5", 1, ports=PORTS, finish=add_leftovers)
    paths = {seed: pinged_path(healthy, seed) for seed in SEEDS}

    def lose_a_tenth(model: Fleet, seed: int) -> None:
        add_leftovers(model)
        model.path_loss[paths[seed]] = Loss(0.1)

    def state_of_run(seed: int) -> FleetState:
        return fleet(HOSTS, "v5", 1, ports=PORTS, finish=partial(lose_a_tenth, seed=seed))[0]

    causes = {seed: named(diagnosis) for seed, diagnosis in series(tmp_path, state_of_run)}
    right = [seed for seed in SEEDS if causes[seed] == [{("underlay.ping.quality", *paths[seed])}]]
    wrong = {seed: found for seed, found in causes.items() if found and seed not in right}
    assert wrong == {}
    assert len(right) >= 17  # of 20 runs: the target in rates.md


def pinged_path(fleet_state: FleetState, seed: int) -> tuple[str, str]:
    """Draw one of the paths on which a run's pings are answered. A run sees no other path of a large fleet, unless VMs use it."""
    hosts = fleet_state.fleet.hosts
    planned = probe_peers(fleet_state).items()
    paths = ((name, fleet_state.pings(hosts[name], source, peer, 84)) for name, (source, peers, _size) in planned for peer in peers)
    return random.Random(seed).choice([(name, path.to) for name, path in paths if path.disposition == "arrives"])
