# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Playbooks and modules on records of clouds with real MidoNet agents. tests/scenarios asserts the truth of every such record."""

from __future__ import annotations

import json
import shlex
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import archives, real_records

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import demo_replaying, replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, AnsibleRunner, RunResult
from tests.support.scenarios import schema, truth
from tests.support.scenarios.runner import ScenarioRun

SCENARIOS = schema.of_real_records()

# One record for each playbook and exit code.
ONE_OF_EACH_KIND = [
    pytest.param("demo-broken", marks=pytest.mark.representative, id="analyse fails"),
    pytest.param("demo-healthy", id="analyse passes"),
    pytest.param("demo-broken-locate", marks=pytest.mark.representative, id="locate fails"),
    pytest.param("nova-ticket-works", id="locate passes"),
    pytest.param("neutron-group-lacks-ssh", marks=pytest.mark.representative, id="trace fails"),
    pytest.param("healthy-trace-bridged", id="trace passes"),
]


def mistakes_on_screen(name: str, record: Path, ended: RunResult) -> list[str]:
    """Compare the exit code and screen of a run, and the diagnosis of its record, with the truth of the record's scenario."""
    scenario = SCENARIOS[name]
    answer = None if scenario.playbook == "analyse" else {}
    run = ScenarioRun(scenario, Analysis.open(record), scenario.truth.outcome, ended.code, ended.text, answer)
    return truth.mistakes(run)


def test_every_archive_has_its_scenario() -> None:
    assert sorted(SCENARIOS) == sorted(archives())


def test_each_playbook_and_exit_code_has_a_run_with_ansible() -> None:
    kinds = {name: (record.playbook, record.exit_code) for name, record in real_records().items()}
    assert {kinds[case.values[0]] for case in ONE_OF_EACH_KIND} == set(kinds.values())


@pytest.mark.parametrize("name", ONE_OF_EACH_KIND)
def test_ansible_reports_the_truth_of_a_real_record(ansible: AnsibleRunner, name: str) -> None:
    scenario, record = SCENARIOS[name], unpack(name, ansible.path)
    ended = ansible.playbook(scenario.playbook, "-e", json.dumps({**scenario.vars, "midonet_record": str(record)}))
    assert mistakes_on_screen(name, record, ended) == [], ended.output


# ---- a replay uses Nova's recorded response


@pytest.mark.representative
def test_a_replay_of_troubleshoot_knows_where_nova_has_the_vm(ansible: AnsibleRunner) -> None:
    ended = ansible.playbook("troubleshoot", *demo_replaying(unpack("demo-broken", ansible.path)), "--become")
    assert ended.code == EXIT_FAILED, ended.output
    assert "acme/db2 runs on gw1, but its port is bound to compute1" in ended.text
    assert "where Nova has the VM" in ended.text


def test_a_replay_of_trace_knows_where_nova_has_the_vm(in_process: InProcess) -> None:
    demo = demo_replaying(unpack("demo-broken", in_process.path))
    ended = in_process.playbook("trace", *demo, "--become", "-e", "midonet_from=10.0.1.11 midonet_to=10.0.2.12")
    assert "acme/db2 runs on gw1, but its port is bound to compute1" in ended.text
    assert "where Nova has the VM" in ended.text


@pytest.mark.parametrize(
    "name", ["nova-migration-failed", "nova-migration-stuck", "nova-second-look-migrating", "nova-second-look-booting"]
)
def test_a_replay_finds_the_same_causes_as_the_analysis_of_its_record(in_process: InProcess, name: str) -> None:
    def titles_of_causes() -> list[str]:
        return [cause["title"] for cause in in_process.result["causes"]]

    record = replay(in_process, name)
    analysed = in_process.read_record("analyse", {"midonet_record": str(record.path)})
    analysed_causes = titles_of_causes()
    replayed = in_process.play("troubleshoot", "--become")
    assert (replayed.code, titles_of_causes()) == (analysed.code, analysed_causes)


@pytest.mark.parametrize("name", ["nova-ticket-migrating", "nova-ticket-error"])
def test_a_replay_of_locate_gets_its_truth_without_querying_nova(in_process: InProcess, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nova_lookup, "fetch_vm_states", query_nova := Mock())
    record = replay(in_process, name)
    [vm_id] = record.run.lookup.states
    ended = in_process.play("locate", "--become", "-e", f"midonet_vm={vm_id}")
    assert mistakes_on_screen(name, record.path, ended) == [], ended.output
    query_nova.assert_not_called()


# ---- proofs and repairs, in a cloud whose floating IP 203.0.113.22 was moved in Neutron, but not in MidoNet

OUT_OF_SYNC = "cloud-changed-while-cluster-down"


def test_the_proof_of_a_difference_shows_the_object_in_neutron_and_in_midonet(ansible: AnsibleRunner, in_process: InProcess) -> None:
    replay(in_process, OUT_OF_SYNC)
    in_process.play("troubleshoot", "--become")
    [proof] = next(cause["proof"] for cause in in_process.result["causes"] if "203.0.113.22" in cause["title"])

    output = ansible.run(*shlex.split(proof)).output
    result = json.loads(output[output.index("{") :])

    [in_neutron], [in_midonet] = result["neutron"], result["midonets_copy"]
    assert in_neutron["id"] == in_midonet["id"]
    assert in_neutron["port_id"] != in_midonet["port_id"]


def test_topology_info_for_one_port_returns_only_the_state_of_that_port(in_process: InProcess) -> None:
    replay(in_process, OUT_OF_SYNC)
    bound_port = in_process.module("topology_info", "controller", {"query": "topology.ports[?interface]|[0]"}, "-i", "fleet.yml")["result"]
    result = in_process.module("topology_info", "controller", {"port": bound_port["id"]}, "-i", "fleet.yml")
    state = result.pop("port")
    assert result == {"changed": False}
    assert set(state) == {"admin_up", "active", "bound_to", "bindings"}
    assert state["bindings"] == [f"{bound_port['interface']} on {state['bound_to']}: port {bound_port['id']}"]


@pytest.mark.representative
def test_repair_refuses_to_work_from_a_replay(ansible: AnsibleRunner) -> None:
    replay(ansible, OUT_OF_SYNC)
    ended = ansible.play("repair", "-e", "midonet_repair=addresses", "-e", "midonet_object=all")
    assert ended.code == EXIT_ERROR
    assert "needs the real hosts" in ended.output


@pytest.mark.parametrize("name", ["cloud-path-mtu-1400", "cloud-agent-handles-no-packets", "confirmed-numbered-spine-dead"])
def test_smoke_finds_what_only_pings_a_second_sample_or_path_probes_show(in_process: InProcess, name: str) -> None:
    """tests/accuracy/test_smoke.py tries every real record."""
    replay(in_process, name)
    ended = in_process.play("smoke")
    assert ended.code == EXIT_FAILED and ended.lines[-1].startswith("faults: "), ended.output


def test_a_replay_of_a_record_without_round_2_is_not_healthy(in_process: InProcess) -> None:
    replay(in_process, "cloud-healthy-smoke")
    assert not in_process.play("smoke").lines[-1].startswith("healthy")
