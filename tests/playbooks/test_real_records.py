"""Records of clouds with real MidoNet agents get their expected diagnosis, with no false findings."""

from __future__ import annotations

import json
import shlex
from pathlib import Path

import field_names
import printed_commands
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup
from real_records import RealRecord, real_records

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, AnsibleRunner, RunResult

pytestmark = pytest.mark.newest_only

RECORDS = real_records()
ONE_OF_EACH_KIND = {(real.playbook, real.exit): real for real in RECORDS.values() if not real.known_wrong}


def causes_in(record: Path) -> list[str]:
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
    return sorted({f"{finding['check']} {finding['subject']['host']}".strip() for finding in findings})


def verbose_texts(record: Path) -> tuple[str, str]:
    """Return what only -v shows: (the statistics, all notes with their advice and the functions' details)."""
    diagnosis = json.loads((record / "diagnosis.json").read_text())
    details = CheckDetails.of(diagnosis)
    statistics = [note["message"] for note in diagnosis["notes"] if details[note["check"]].statistics]
    notes = [f"{note['message']}. {note['remedy']}" for note in diagnosis["notes"]]
    return " ".join(statistics), " ".join(notes + [function["detail"] for function in diagnosis["functions"]])


def case_of(name: str, real: RealRecord) -> object:
    return pytest.param(real, id=name, marks=pytest.mark.xfail(bool(real.known_wrong), reason=real.known_wrong, strict=True))


def write_replay_inventory(record: Path, in_process: InProcess) -> None:
    inventory: dict = {"all": {"vars": {"ansible_connection": "local", "midonet_replay": str(record)}}}
    for host, planned in Record.open(record).run.hosts.items():
        for group in planned.groups:
            inventory.setdefault(group, {"hosts": {}})["hosts"][host] = {}
    (in_process.path / "fleet.yml").write_text(json.dumps(inventory))


def assert_truth(real: RealRecord, record: Path, ended: RunResult) -> None:
    screen = " ".join(ended.output.split())
    assert ended.code == real.exit, ended.output
    statistics, verbose = verbose_texts(record) if real.playbook == "analyse" else ("", "")
    assert [words for words in real.says if words not in screen + statistics] == [], ended.output
    assert [words for words in real.never if words in screen + verbose] == [], ended.output
    assert list(printed_commands.nested_brackets(screen)) == []
    if real.playbook == "analyse":
        assert causes_in(record) == sorted(real.causes)
        diagnosis = Record.open(record).stored_diagnosis()  # the next run must be able to read it
        assert printed_commands.flaws(diagnosis) == []
        states = {function["name"]: function["state"] for function in diagnosis["functions"]}
        assert {name: states[name] for name in real.functions} == real.functions
        affected = {vm["name"] for cause in diagnosis["causes"] for vm in cause["impact"]["vms"]}
        assert real.affected is None or sorted(affected) == real.affected
    else:
        assert field_names.names_in(screen) == []


@pytest.mark.parametrize("real", [case_of(name, real) for name, real in RECORDS.items()])
def test_a_real_record_gets_its_truth(real: RealRecord, in_process: InProcess) -> None:
    record = real.unpack(in_process.path)
    assert_truth(real, record, in_process.read_record(real.playbook, {**real.vars, "midonet_record": str(record)}))


@pytest.mark.parametrize("real", ONE_OF_EACH_KIND.values(), ids=lambda real: f"{real.playbook}-{real.exit}")
def test_the_playbook_tells_it_too(real: RealRecord, ansible: AnsibleRunner) -> None:
    record = real.unpack(ansible.path)
    assert_truth(real, record, ansible.run("ansible-playbook", *real.arguments(record), COLUMNS="400"))


@pytest.mark.parametrize("arguments", [["troubleshoot"], ["trace", "-e", "midonet_from=10.0.1.11 midonet_to=10.0.2.12"]])
def test_a_replay_has_novas_recorded_response(arguments: list[str], in_process: InProcess) -> None:
    record = unpack("demo-broken", in_process.path)
    inventory = (ROOT / "inventories/real.yml").read_text()
    (in_process.path / "fleet.yml").write_text(inventory.replace("{{ inventory_dir }}/../records/demo/broken", str(record)))
    screen = " ".join(in_process.play(*arguments, "--become").output.split())
    assert "acme/db2 runs on gw1, but its port is bound to compute1" in screen
    assert "where Nova has the VM" in screen


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["nova-migration-failed", "nova-migration-stuck", "nova-second-look-migrating", "nova-second-look-booting"]
)
def test_novas_response_hides_no_fault_in_a_replay(name: str, in_process: InProcess) -> None:
    record = unpack(name, in_process.path)
    analysed = in_process.read_record("analyse", {"midonet_record": str(record)})
    causes = [cause["title"] for cause in in_process.result["causes"]]
    write_replay_inventory(record, in_process)
    assert in_process.play("troubleshoot", "--become").code == analysed.code
    assert [cause["title"] for cause in in_process.result["causes"]] == causes


def test_every_record_has_a_truth() -> None:
    directories = {real.archive.parent for real in RECORDS.values()}
    archives = {archive for directory in directories for archive in directory.glob("*.tar.xz")}
    assert archives == {real.archive for real in RECORDS.values()}


def json_in(output: str) -> dict:
    return json.loads(output[output.index("{") :])


def replay_a_drift(ansible: AnsibleRunner) -> None:
    record = unpack("cloud-changed-while-cluster-down", ansible.path)
    inventory = (ROOT / "inventories/real.yml").read_text().replace("    cassandra: {hosts: {controller: {}}}\n", "")
    (ansible.path / "fleet.yml").write_text(inventory.replace("{{ inventory_dir }}/../records/demo/broken", str(record)))


def test_the_proof_of_a_drift_shows_both_sides_of_that_object(ansible: AnsibleRunner, in_process: InProcess) -> None:
    replay_a_drift(ansible)
    in_process.play("troubleshoot", "--become")
    causes = json.loads((ansible.records()[-1] / "diagnosis.json").read_text())["causes"]
    [proof] = next(cause["proof"] for cause in causes if "203.0.113.22" in cause["title"])
    sides = json_in(ansible.run(*shlex.split(proof)).output)
    [in_neutron], [in_midonet] = sides["neutron"], sides["midonets_copy"]
    assert in_neutron["id"] == in_midonet["id"]
    assert in_neutron["port_id"] != in_midonet["port_id"]


def test_the_proof_of_a_wrong_binding_has_only_the_state_of_the_port(ansible: AnsibleRunner) -> None:
    replay_a_drift(ansible)
    ad_hoc = ("ansible", "controller", "-i", "fleet.yml", "-m", "midonet.diagnostics.topology_info", "-a")
    bound = json_in(ansible.run(*ad_hoc, "query=topology.ports[?interface]|[0]").output)["result"]
    result = json_in(ansible.run(*ad_hoc, f"port={bound['id']}").output)
    port = result.pop("port")
    assert result == {"changed": False}
    assert set(port) == {"admin_up", "active", "bound_to", "bindings"}
    assert port["bindings"] == [f"{bound['interface']} on {port['bound_to']}: port {bound['id']}"]


def test_no_repair_is_made_from_a_record(ansible: AnsibleRunner) -> None:
    replay_a_drift(ansible)
    ended = ansible.play("repair", "-e", "midonet_repair=addresses", "-e", "midonet_object=all")
    assert ended.code == 4
    assert "needs the real hosts" in ended.output


@pytest.mark.parametrize("name", ["nova-ticket-migrating", "nova-ticket-error"])
def test_a_replayed_locate_has_novas_recorded_response(name: str, in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    live_queries = []
    monkeypatch.setattr(nova_lookup, "fetch_vm_states", lambda *arguments: live_queries.append(arguments))
    real = RECORDS[name]
    record = real.unpack(in_process.path)
    write_replay_inventory(record, in_process)
    [vm_id] = Record.open(record).run.lookup.states
    assert_truth(real, record, in_process.play("locate", "--become", "-e", f"midonet_vm={vm_id}"))
    assert live_queries == []
