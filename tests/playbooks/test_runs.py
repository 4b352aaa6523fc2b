# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Normal runs: their records, exit codes and repeatability. test_roles.py has the roles in an operator's own play."""

from __future__ import annotations

import json
import re
import shlex
import shutil
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.anonymous import Aliases
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.compression import compress_output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import BROKEN_FLEET, BROKEN_RECORD, HEALTHY_FLEET, HEALTHY_RECORD, fleet_replaying
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_FAILED, EXIT_OK, PATIENCE_S, VERDICT_CODES, AnsibleRunner, read_json

DERIVED_FILES = ("diagnosis.json", "report.html", "report.md", "affected.csv", "junit.xml", "metrics.prom", "screen.txt")
MAC_OR_IPV6_ADDRESS = r"\b[0-9a-f]{1,4}(?:(?::[0-9a-f]{1,4}){5,7}|(?::[0-9a-f]{1,4})*::[0-9a-f]{1,4}(?::[0-9a-f]{1,4})*)\b"


@pytest.fixture(scope="module")
def records_of_live_run(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Run troubleshoot on this machine, and return its directory of records. It finds faults, because no MidoNet runs here.

    The run uses its own Python process, so that sets are ordered differently in the runs that read its record.
    """
    ansible = AnsibleRunner(tmp_path_factory.mktemp("run"))
    ended = ansible.play("troubleshoot")
    assert ended.code == EXIT_FAILED, ended.output
    return ansible.path / "records"


@pytest.fixture
def live_record(tmp_path: Path, records_of_live_run: Path) -> Path:
    """Copy the live run's record into the test's directory of records, and return its path."""
    [record] = shutil.copytree(records_of_live_run, tmp_path / "records", symlinks=True).glob("2*")
    return record


def first_checks_of_causes(record: Path) -> list[str]:
    return [cause["findings"][0]["check"] for cause in read_json(record / "diagnosis.json")["causes"]]


def test_analysing_a_record_again_gives_the_same_diagnosis_byte_for_byte(in_process: InProcess, live_record: Path) -> None:
    original = (live_record / "diagnosis.json").read_bytes()
    shutil.rmtree(live_record / "findings")
    for name in DERIVED_FILES:
        (live_record / name).unlink()
    ended = in_process.playbook("analyse", "-e", f"midonet_record={live_record}")
    assert ended.code == EXIT_FAILED, ended.output
    assert (live_record / "diagnosis.json").read_bytes() == original


def test_a_compressed_record_gives_the_same_diagnosis_byte_for_byte(in_process: InProcess, live_record: Path) -> None:
    original = (live_record / "diagnosis.json").read_bytes()
    (live_record / "diagnosis.json").unlink()
    compress_output(Record.open(live_record))
    ended = in_process.playbook("analyse", "-e", f"midonet_record={live_record}")
    assert ended.code == EXIT_FAILED, ended.output
    assert (live_record / "diagnosis.json").read_bytes() == original


def test_analyse_uses_the_threshold_that_is_given_now(in_process: InProcess, live_record: Path) -> None:
    ended = in_process.playbook("analyse", "-e", f"midonet_record={live_record} midonet_fail_on=never")
    assert ended.code == EXIT_OK, ended.output


def test_an_anonymised_record_has_the_same_causes_and_no_host_name(in_process: InProcess, live_record: Path) -> None:
    ended = in_process.playbook("analyse", "-e", f"midonet_record={live_record} midonet_anonymise=true")
    assert ended.code == EXIT_FAILED, ended.output
    anonymised = live_record.with_name(f"{live_record.name}-anonymised")
    assert first_checks_of_causes(anonymised) == first_checks_of_causes(live_record)

    host_names = set(Record.open(live_record).hosts())
    names_by_alias = read_json(anonymised.with_name(f"{anonymised.name}.aliases.json"))
    assert host_names <= set(names_by_alias.values())

    content = "".join(f"{path.relative_to(anonymised)}\n{path.read_text()}" for path in anonymised.rglob("*") if path.is_file())
    content = re.sub(MAC_OR_IPV6_ADDRESS, "", content)  # a part of one may happen to be "a1" or "c2"
    assert host_names.isdisjoint(re.findall(r"[\w-]+", content))
    assert str(live_record.parent) not in content


def test_an_anonymised_copy_that_still_has_a_name_is_deleted(
    in_process: InProcess, live_record: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    rewrite = Aliases.rewrite
    monkeypatch.setattr(Aliases, "rewrite", lambda self, text: rewrite(self, text).replace("==== end", "z1\n==== end"))
    ended = in_process.playbook("analyse", "-e", f"midonet_record={live_record} midonet_anonymise=true")
    assert ended.code not in VERDICT_CODES, ended.output
    assert ".evidence still contained a name" in " ".join(ended.output.split())
    assert "contains none" not in ended.output
    assert not list(live_record.parent.glob("*anonymised*"))


def test_compare_fails_only_for_causes_that_the_earlier_record_lacks(in_process: InProcess, live_record: Path) -> None:
    later = shutil.copytree(live_record, live_record.with_name("later"))
    # This machine has no virtual topology, so the comparison is incomplete.
    options = f"midonet_before={live_record} midonet_after={later} midonet_accept_incomplete=true"

    unchanged = in_process.playbook("compare", "-e", options)
    assert unchanged.code == EXIT_OK, unchanged.output
    causes = read_json(later / "comparison.json")["causes"]
    assert causes["still"] and not causes["new"]
    assert not (live_record / "comparison.json").exists()

    shutil.rmtree(live_record / "hosts/z1")  # which makes the causes on z1 new
    changed = in_process.playbook("compare", "-e", options)
    assert changed.code == EXIT_FAILED, changed.output
    assert re.search(r"(?m)^\d+ new causes? since", changed.output)  # how many depends on this machine


def write_slice(record: Path, hosts: tuple[str, ...], path: Path) -> None:
    """Write a record that has only these hosts of another one."""
    manifest = read_json(record / "manifest.json")
    for host in hosts:
        shutil.copytree(record / "hosts" / host, path / "hosts" / host)
    (path / "manifest.json").write_text(json.dumps({**manifest, "hosts": {host: manifest["hosts"][host] for host in hosts}}))


def test_merging_two_halves_of_a_record_gives_the_diagnosis_of_the_whole(in_process: InProcess, live_record: Path) -> None:
    def diagnosis_without_name(record: Path) -> dict[str, Any]:
        return json.loads((record / "diagnosis.json").read_text().replace(record.name, "NAME"))

    write_slice(live_record, ("c1", "c2"), in_process.path / "first")
    write_slice(live_record, ("g1", "z1", "a1"), in_process.path / "second")
    shutil.make_archive("second", "gztar", in_process.path, "second")

    ended = in_process.playbook("merge", "-e", "midonet_records=first,second.tar.gz")

    assert ended.code == EXIT_FAILED, ended.output
    [merged] = set(in_process.records()) - {live_record}
    assert diagnosis_without_name(merged) == diagnosis_without_name(live_record)


def test_a_replay_records_the_same_evidence_as_its_source(in_process: InProcess, live_record: Path) -> None:
    def evidence_of(host: str, record: Path) -> dict[str, list[str]]:
        """Return the outputs in each file, sorted: a replay may try the sources of the topology in another order."""
        return {path.name: sorted(path.read_text().split("\n==== ")) for path in record.glob(f"hosts/{host}/*.evidence")}

    fleet = yaml.safe_load((in_process.path / "fleet.yml").read_text())
    fleet["all"]["vars"] = {"midonet_replay": str(live_record)}
    in_process.write("fleet.yml", fleet)
    ended = in_process.play("troubleshoot")
    assert ended.code == EXIT_FAILED, ended.output
    for host in ("c1", "z1"):
        assert evidence_of(host, in_process.records()[-1]) == evidence_of(host, live_record) != {}


def test_the_printed_command_keeps_the_options_and_confirms_a_fix(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    count_replays_as_live(monkeypatch)
    cloud = shutil.copytree(BROKEN_RECORD, in_process.path / "cloud")
    options = "midonet_record_dir=elsewhere underlay_time_offset_fail_s=0.9"
    broken = in_process.playbook("troubleshoot", *fleet_replaying(cloud), "-e", options, "-v")
    [command] = re.findall(r"(?m)^next    after each fix: (.*)$", broken.output)
    assert "-e underlay_time_offset_fail_s=0.9" in command

    shutil.rmtree(cloud)
    shutil.copytree(HEALTHY_RECORD, cloud)
    fixed = in_process.run(*shlex.split(command))
    assert fixed.code == EXIT_OK and "not checked again" not in fixed.output, fixed.output
    assert "fixed: zk2: ZooKeeper's data disk /var/lib/zookeeper" in fixed.output


def test_a_record_of_one_layer_is_analysed_for_that_layer(in_process: InProcess) -> None:
    collected = in_process.playbook("troubleshoot", *BROKEN_FLEET, "-e", "midonet_layers=zookeeper")
    [record] = in_process.records()
    assert "underlay.kernel_log" not in (record / "hosts/zk1/underlay.evidence").read_text()
    analysed = in_process.playbook("analyse", "-e", f"midonet_record={record}")
    assert (analysed.code, analysed.lines[-1]) == (EXIT_FAILED, collected.lines[-1]), analysed.output


# ---- what only Ansible can show


def analysis_with_faults(ansible: AnsibleRunner) -> tuple[str, ...]:
    """Return a command that analyses a record with faults."""
    return "ansible-playbook", "midonet.diagnostics.analyse", "-e", f"midonet_record={unpack('demo-broken', ansible.path)}"


def test_a_closed_pipe_does_not_change_the_exit_code(ansible: AnsibleRunner) -> None:
    """As with `… | head -1`."""
    with ansible.start(*analysis_with_faults(ansible), "-vv") as process:
        assert process.stdout.readline()
        process.stdout.close()
        assert process.wait(PATIENCE_S) == EXIT_FAILED


def test_a_full_disk_for_the_output_does_not_change_the_exit_code(ansible: AnsibleRunner) -> None:
    with Path("/dev/full").open("wb") as full, ansible.start(*analysis_with_faults(ansible), "-vv", stdout=full) as process:
        assert process.wait(PATIENCE_S) == EXIT_FAILED


def test_the_callback_screen_repeats_the_diagnosis_after_the_recap(ansible: AnsibleRunner) -> None:
    ended = ansible.run(*analysis_with_faults(ansible), **DEFAULT_CALLBACK, ANSIBLE_CALLBACKS_ENABLED="midonet.diagnostics.screen")
    assert "Diagnosis" in ended.output.partition("PLAY RECAP")[2]


def test_a_run_with_a_limit_and_a_tag_marks_only_the_faulty_host_as_failed(ansible: AnsibleRunner) -> None:
    selection = ("--limit", "compute1,compute2,compute3", "--tags", "midonet_underlay")
    ended = ansible.playbook("smoke", *BROKEN_FLEET, *selection, "-v", **DEFAULT_CALLBACK)
    assert ended.code == EXIT_FAILED
    failed_in_recap = re.findall(r"(?m)^(\w+) .*(?:failed|unreachable)=1", ended.output)
    assert failed_in_recap == ["compute2"], ended.output
    assert re.search(r"(?m)^underlay +3 hosts .* passed$", ended.output), ended.output
    manifest = read_json(ansible.records()[0] / "manifest.json")
    assert list(manifest["hosts"]) == ["compute1", "compute2", "compute3"]
    assert manifest["roles"] == ["underlay", "report"]
    assert manifest["finished"]


def test_gather_collects_from_a_host_in_two_groups_once_in_each_round(ansible: AnsibleRunner) -> None:
    ended = ansible.play("gather", "-vv", "--limit", "z1")
    assert ended.code == EXIT_OK, ended.output
    assert len(re.findall(r"(?m)^ok: z1: Collect from the hosts", ended.output)) == 2
    [record] = ansible.records()
    assert not (record / "diagnosis.json").exists()
    assert read_json(record / "manifest.json")["hosts"]["z1"]["groups"] == ["zookeeper", "cassandra"]


def test_a_host_with_an_undefined_variable_is_recorded_as_not_reached(ansible: AnsibleRunner) -> None:
    ansible.write("more.yml", {"compute": {"hosts": {"compute2": {"ansible_host": "{{ nothing_of_this_name }}"}}}})
    ended = ansible.playbook("smoke", *HEALTHY_FLEET, "-i", "more.yml", "--limit", "compute1,compute2", "--tags", "midonet_underlay")
    assert ended.code in VERDICT_CODES, ended.output
    host = Record.open(ansible.records()[0]).host("compute2")
    assert host.state == "not_reached" and "nothing_of_this_name" in host.reason


def test_midonet_facts_can_replace_ansibles_own_fact_gathering(ansible: AnsibleRunner) -> None:
    play = {
        "hosts": "c1",
        "gather_facts": True,
        "vars": {"ansible_facts_modules": ["midonet.diagnostics.midonet_facts"], "ansible_python_interpreter": sys.executable},
        "tasks": [{"ansible.builtin.assert": {"that": "'lo' in ansible_facts.midonet.links | map(attribute='name')"}}],
    }
    ended = ansible.own_playbook([play], "-i", "fleet.yml")
    assert ended.code == EXIT_OK, ended.output
