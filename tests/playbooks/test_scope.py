"""A run that covers less than the whole cloud is never healthy. The replayed records are those of a real cloud."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, AnsibleRunner, RunResult

WHOLE_CLOUD = {"layers": [], "checks": [], "skipped_commands": [], "hosts_left_out": 0}
ALL_BUT_BGP = ["underlay", "zookeeper", "cassandra", "nsdb", "overlay", "agent", "api", "topology", "vm"]


def replaying(runner: AnsibleRunner, name: str) -> tuple[str, ...]:
    """Return the options that replay the healthy ("demo-healthy") or the broken ("demo-broken") record of the demo's cloud."""
    record = unpack(name, runner.path)
    return "-i", str(ROOT / "inventories/real.yml"), "-e", f"midonet_replay={record}"


def smoke(runner: AnsibleRunner, *options: str, record: str = "demo-healthy") -> RunResult:
    return runner.run("ansible-playbook", "midonet.diagnostics.smoke", *replaying(runner, record), *options)


@pytest.mark.parametrize(
    ("options", "scope"),
    [
        (["--tags", "midonet_zookeeper,deploy"], {"layers": ["zookeeper"]}),
        (["--skip-tags", "midonet_bgp"], {"layers": ALL_BUT_BGP}),
        (["-e", "midonet_layers=zookeeper,bgp", "--tags", "midonet_bgp"], {"layers": ["bgp"]}),
        (["-e", "midonet_checks=zookeeper.disk"], {"checks": ["zookeeper.disk"]}),
        (["-e", "midonet_skip_evidence=underlay.filesystems"], {"skipped_commands": ["underlay.filesystems"]}),
        (["--limit", "controller"], {"hosts_left_out": 2}),
    ],
)
@pytest.mark.newest_only
def test_a_narrowed_run_without_a_fault_is_partial(in_process: InProcess, options: list[str], scope: dict[str, object]) -> None:
    ended = smoke(in_process, *options)
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (0, "partial"), ended.output
    assert in_process.result["coverage"]["scope"] == WHOLE_CLOUD | scope
    assert "Healthy" not in ended.output and ended.lines[-1].startswith("partial: no fault found; ")


@pytest.mark.parametrize(
    "options",
    [
        ["--tags", "agent,agnet,midonet_install"],
        ["--skip-tags", "underlay,bgp,vm"],
        ["--tags", "all,midonet_cassandra"],
        ["--skip-tags", "midonet_connectivity"],
    ],
)
@pytest.mark.newest_only
def test_other_tags_leave_the_run_whole(in_process: InProcess, options: list[str]) -> None:
    ended = smoke(in_process, *options, record="demo-broken")
    assert (ended.code, in_process.result["coverage"]["scope"]) == (2, WHOLE_CLOUD), ended.output


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        (["--tags", "midonet_connectivity"], "nothing to check without its test"),
        (["--tags", "midonet_zookeeper", "-e", "midonet_layers=bgp"], "no layer is selected"),
        (["--skip-tags", "midonet_bgp", "-e", "midonet_layers=bgp"], "no layer is selected"),
        (["--tags", "midonet_bgp", "--limit", "controller"], "need a host in gateway"),
        (["-e", "midonet_checks=meta.*"], "only checks of the run itself"),
        (["-e", "midonet_skip_evidence=*"], "excludes every command"),
        (["--tags", "midonet_agnet"], "did you mean midonet_agent?"),
    ],
)
def test_a_selection_that_checks_nothing_is_refused(in_process: InProcess, options: list[str], reason: str) -> None:
    ended = smoke(in_process, *options)
    assert (ended.code, in_process.records()) == (4, []), ended.output
    assert reason in ended.output


@pytest.mark.parametrize("layer", ["bgp", "connectivity"])
@pytest.mark.newest_only
def test_a_requested_layer_without_a_result_makes_the_run_incomplete(in_process: InProcess, layer: str) -> None:
    ended = smoke(in_process, "-e", f"midonet_layers=zookeeper,{layer}", "--limit", "controller")
    assert ended.code == 2, ended.output
    assert ended.lines[-1].startswith(f"incomplete: no check of the layer {layer} produced a result")


@pytest.mark.parametrize(
    "options",
    [
        ["--tags", "midonet_underlay", "--limit", "gw1"],
        ["-e", "midonet_checks=underlay.link.admin_up", "-e", "midonet_skip_evidence=topology.*"],
    ],
)
@pytest.mark.newest_only
def test_a_run_that_cannot_know_that_a_down_link_is_the_uplink_does_not_pass(in_process: InProcess, options: list[str]) -> None:
    ended = smoke(in_process, *options, record="demo-broken")
    assert ended.code == 2 and "the checks need the virtual topology" in ended.output, ended.output


@pytest.mark.newest_only
def test_incomplete_outranks_partial(in_process: InProcess) -> None:
    ended = smoke(in_process, "-e", "midonet_skip_evidence=overlay.*")
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (2, "incomplete"), ended.output


@pytest.mark.newest_only
def test_one_hosts_skipped_evidence_makes_the_run_and_its_replay_partial(in_process: InProcess) -> None:
    (in_process.path / "one.ini").write_text("compute1 midonet_skip_evidence=underlay.filesystems\n")
    assert smoke(in_process, "-i", "one.ini").lines[-1].startswith("partial: ")
    assert smoke(in_process, "-e", f"midonet_replay={in_process.records()[-1]}").lines[-1].startswith("partial: ")


@pytest.mark.parametrize(("limits", "left_out"), [(["controller", "gw1"], 1), (["controller", "gw1,compute1"], 0)])
@pytest.mark.newest_only
def test_merged_records_cover_only_their_hosts(in_process: InProcess, limits: list[str], left_out: int) -> None:
    for limit in limits:
        in_process.run("ansible-playbook", "gather", *replaying(in_process, "demo-healthy"), "--limit", limit)
    in_process.read_record("merge", {"midonet_records": list(map(str, in_process.records()))})
    assert in_process.result["coverage"]["scope"]["hosts_left_out"] == left_out
    assert in_process.result["verdict"]["source"] == "replay"


@pytest.mark.newest_only
def test_locate_uses_all_layers(in_process: InProcess) -> None:
    options = (*replaying(in_process, "demo-broken"), "-e", "midonet_vm=web1", "-e", "midonet_layers=zookeeper")
    ended = in_process.run("ansible-playbook", "locate", *options)
    assert ended.code == 2 and "eth1 is administratively down" in ended.output, ended.output


@pytest.mark.newest_only
def test_a_replay_of_a_replay_keeps_the_time_of_the_evidence(in_process: InProcess) -> None:
    original = json.loads((unpack("demo-healthy", in_process.path) / "manifest.json").read_text())
    smoke(in_process)
    smoke(in_process, "-e", f"midonet_replay={in_process.records()[-1]}")
    assert in_process.result["times"]["collected"] == original["started"] != in_process.result["times"]["started"]
    ended = in_process.run("ansible-playbook", "analyse")
    assert f"collected {original['started'][:10]}" in ended.lines[0], ended.output


@pytest.mark.newest_only
def test_the_analysis_of_more_layers_than_were_collected_for_is_partial(in_process: InProcess) -> None:
    smoke(in_process, "-e", "midonet_layers=underlay")
    ended = in_process.read_record("analyse", {"midonet_record": str(in_process.records()[-1])})
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (0, "partial"), ended.output
    assert in_process.result["coverage"]["scope"] == WHOLE_CLOUD | {"skipped_commands": ["topology.neutron"]}
    replayed = smoke(in_process, "-e", f"midonet_replay={in_process.records()[-1]}")
    assert replayed.lines[-1].startswith("partial: "), replayed.output


@pytest.mark.parametrize(
    "options", [["--start-at-task", "No such task"], ["--start-at-task", "End the play after the first host"], ["--skip-tags", "always"]]
)
def test_a_skipped_run_does_not_pass_or_leave_an_earlier_report(ansible: AnsibleRunner, options: list[str]) -> None:
    latest = ansible.path / "records/latest"
    (latest.parent / "earlier").mkdir(parents=True)
    latest.symlink_to("earlier")
    ended = ansible.play("smoke", *options)
    assert ended.code not in (0, 2), ended.output
    assert not latest.exists(), ended.output


def deployment(directory: Path) -> str:
    """Write a playbook that imports smoke before a task of its own, and return its name."""
    last_play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"name": "Deploy", "debug": {"msg": "done"}}]}
    (directory / "site.yml").write_text(yaml.safe_dump([{"import_playbook": "midonet.diagnostics.smoke"}, last_play]))
    return "site.yml"


def test_an_importing_playbook_can_resume_after_the_run(ansible: AnsibleRunner) -> None:
    ended = ansible.run("ansible-playbook", deployment(ansible.path), "-i", "fleet.yml", "--start-at-task", "Deploy")
    assert (ended.code, ansible.records()) == (0, []), ended.output


def test_the_tasks_can_still_be_listed(ansible: AnsibleRunner) -> None:
    ended = ansible.play("smoke", "--list-tasks")
    assert ended.code == 0, ended.output
