# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How a run finds leftovers: ports whose VM runs nowhere, and which Nova does not mean to run. See also ../scenarios/leftovers.yml."""

from __future__ import annotations

from copy import deepcopy

import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import problems
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from simulated_runs import SimulatedRun
from simulator import generate, simulate, write
from simulator.printers import flows

from tests.support.analyses import checks_of_causes, diagnose, next_confirmation_round
from tests.support.edits import replaced
from tests.support.nova_edits import INACTIVE, NO_DOMAIN, OUT_OF_DATAPATH, READER, no_tap, written
from tests.support.records import record_with
from tests.support.scenarios import schema
from tests.support.scenarios.runner import write_record

LEFTOVERS = {name: scenario for name, scenario in schema.in_file("leftovers").items() if "vm.port.leftover" in scenario.truth.says}


def diagnosis_after_confirmation(run: SimulatedRun) -> Diagnosis:
    """Collect the rounds that the run plans, and return its diagnosis, which must have no crash and no flawed command."""
    run.confirm()
    diagnosis = diagnose(run.record)
    assert printed_commands.flaws(diagnosis) == []
    return diagnosis


@pytest.mark.parametrize("name", LEFTOVERS)
def test_a_leftover_needs_no_second_confirmation_round(name, tmp_path):
    record = write_record(LEFTOVERS[name], tmp_path / "record")
    assert len(record.confirmation_rounds()) == 1
    assert next_confirmation_round(record) is None


def test_nova_is_not_asked_about_a_container(tmp_path):
    runs_nowhere = [no_tap(), OUT_OF_DATAPATH, INACTIVE, NO_DOMAIN, written(age_s=9000)]
    owned_by_kuryr = replaced(READER, "topology.neutron", "compute:nova", "compute:kuryr")
    assert next_confirmation_round(record_with(tmp_path, [*runs_nowhere, owned_by_kuryr])).vm_ids == []


@pytest.mark.parametrize(("tunnel_key_of", "causes"), [("the leftover", []), ("another port", ["overlay.tunnel.destination"])])
def test_packets_that_a_host_drops_are_misdirected_unless_they_are_for_its_leftover(tunnel_key_of, causes, tmp_path, monkeypatch):
    """A sender tunnels packets to the wrong host, which drops them. FOREIGN_KEY is their tunnel key, which names the port they are for."""
    fleet = generate.fleet(8, "v5", seed=1, laid=(), ports=50)[0].fleet
    receiver, sender, intended = fleet.of("compute")[:3]
    deleted = receiver.vms[-1]
    deleted.exists, deleted.in_nova = False, {"status": "DELETED"}
    if tunnel_key_of == "the leftover":
        topology = Analysis(write.write(simulate.fleet_state(deepcopy(fleet)), tmp_path / "before")).topology
        monkeypatch.setattr(flows, "FOREIGN_KEY", topology.ports[deleted.port].tunnel_key)
    for host in fleet.agents:
        host.conversations.clear()
    fleet.misled_tunnels[sender.name, intended.name] = receiver.name

    run = SimulatedRun(simulate.fleet_state(fleet), tmp_path / "record")
    assert checks_of_causes(diagnosis_after_confirmation(run)) == causes


@pytest.mark.parametrize(
    ("hosts_per_round", "lost_count", "round_count"),
    [
        pytest.param(100, 0, 0, id="Nova's listing settles all hosts"),
        pytest.param(1, 1, 1, id="a VM that should run gets a round of its own"),
    ],
)
def test_leftovers_on_many_hosts_need_no_round_and_hide_no_lost_vm(hosts_per_round, lost_count, round_count, tmp_path, monkeypatch):
    """One VM is gone from each compute host. Nova has deleted them all, except the lost ones, which it shows as active."""
    monkeypatch.setattr(problems, "MAX_HOSTS", hosts_per_round)
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    fleet = generate.fleet(14, "v5", seed=1, laid=(), ports=80)[0].fleet
    gone = [host.vms[-1] for host in fleet.of("compute") if host.vms]
    lost = gone[len(gone) - lost_count :]
    for vm in gone:
        vm.exists, vm.in_nova = False, {"status": "ACTIVE" if vm in lost else "DELETED"}

    run = SimulatedRun(simulate.fleet_state(fleet), tmp_path / "record")
    diagnosis = diagnosis_after_confirmation(run)

    assert len(run.plans) == round_count
    affected_ports = [vm["port"] for cause in diagnosis["causes"] for vm in cause["impact"]["vms"]]
    assert affected_ports == [vm.port for vm in lost]
    assert diagnosis["verdict"]["exceeded"] == bool(lost)
    [leftovers] = (warning for warning in diagnosis["warnings"] if warning["check"] == "vm.port.leftover")
    assert leftovers["count"] == len(gone) - lost_count
