# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run that covers less than the whole cloud is never healthy. The replayed records are those of a real cloud."""

from __future__ import annotations

import pytest

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET, demo_replaying
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, VERDICT_CODES, AnsibleRunner, RunResult, read_json

WHOLE_CLOUD = {"layers": [], "checks": [], "skipped_commands": [], "hosts_left_out": 0}
ALL_BUT_BGP = ["underlay", "zookeeper", "cassandra", "nsdb", "overlay", "agent", "api", "topology", "vm"]


def smoke(runner: AnsibleRunner, *options: str, record: str = "demo-healthy") -> RunResult:
    """Run smoke on the demo's three hosts, which replay this real record."""
    return runner.playbook("smoke", *demo_replaying(unpack(record, runner.path)), *options)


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
def test_a_narrowed_run_without_a_fault_is_partial(in_process: InProcess, options: list[str], scope: dict[str, object]) -> None:
    ended = smoke(in_process, *options)
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (EXIT_OK, "partial"), ended.output
    assert in_process.result["coverage"]["scope"] == WHOLE_CLOUD | scope
    assert "Healthy" not in ended.output and ended.lines[-1].startswith("partial: no fault found; ")


@pytest.mark.parametrize(
    "options",
    [
        ["--tags", "agent,agnet,midonet,midonet_install,midonet_agent_config,midonet_zookeeper_conf,midonet_kvm,midonet_apt,neutron_api"],
        ["--skip-tags", "underlay,bgp,vm"],  # our tags begin with midonet_
        ["--tags", "all,midonet_cassandra"],
        ["--skip-tags", "midonet_connectivity"],
    ],
)
def test_tags_that_deselect_none_of_our_layers_leave_the_run_whole(in_process: InProcess, options: list[str]) -> None:
    ended = smoke(in_process, *options, record="demo-broken")
    assert (ended.code, in_process.result["coverage"]["scope"]) == (EXIT_FAILED, WHOLE_CLOUD), ended.output


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        (["--tags", "midonet_connectivity"], "nothing to check without its test"),
        (["--tags", "midonet_zookeeper", "-e", "midonet_layers=bgp"], "no layer is selected"),
        (["--skip-tags", "midonet_bgp", "-e", "midonet_layers=bgp"], "no layer is selected"),
        (["--tags", "midonet_bgp", "--limit", "controller"], "need a host in gateway"),
        (["-e", "midonet_checks=meta.*"], "only checks of the run itself"),
        (["-e", "midonet_skip_evidence=*"], "excludes every command"),
    ],
)
def test_a_selection_that_checks_nothing_is_refused(in_process: InProcess, options: list[str], reason: str) -> None:
    ended = smoke(in_process, *options)
    assert (ended.code, in_process.records()) == (EXIT_ERROR, []), ended.output
    assert reason in ended.output


@pytest.mark.parametrize(
    ("option", "tag", "layer"),
    [
        ("--tags", "midonet_bpg", "bgp"),
        ("--tags", "midonet_agemt", "agent"),
        ("--tags", "midonet_vms", "vm"),
        ("--tags", "midnet_bgp", "bgp"),
        ("--tags", "midonetbgp", "bgp"),
        ("--tags", "midonet_zzookeeper", "zookeeper"),
        ("--tags", "midonet-BGP", "bgp"),
        ("--skip-tags", "midonet_zookeper", "zookeeper"),
    ],
)
def test_a_near_miss_of_a_layers_tag_is_refused(in_process: InProcess, option: str, tag: str, layer: str) -> None:
    ended = in_process.playbook("smoke", *HEALTHY_FLEET, option, f"midonet_cassandra,{tag}")
    assert (ended.code, in_process.records()) == (EXIT_ERROR, []), ended.output
    assert f"{option} {tag}: there is no such layer (did you mean midonet_{layer}?)" in ended.output


def test_a_role_leaves_all_tags_to_its_playbook(in_process: InProcess) -> None:
    ended = in_process.guard("zookeeper", "zk1", *HEALTHY_FLEET, "--tags", "midonet_agents")
    assert ended.code == EXIT_OK, ended.output


@pytest.mark.parametrize("layer", ["bgp", "connectivity"])
def test_a_requested_layer_without_a_result_makes_the_run_incomplete(in_process: InProcess, layer: str) -> None:
    """The layer bgp needs a gateway, which the limit excludes, and connectivity needs its test, which smoke does not run here."""
    ended = smoke(in_process, "-e", f"midonet_layers=zookeeper,{layer}", "--limit", "controller")
    assert ended.code == EXIT_FAILED, ended.output
    assert ended.lines[-1].startswith(f"incomplete: no check of the layer {layer} produced a result")


@pytest.mark.parametrize(
    "options",
    [
        ["--tags", "midonet_underlay", "--limit", "gw1"],
        ["-e", "midonet_checks=underlay.link.admin_up", "-e", "midonet_skip_evidence=topology.*"],
    ],
)
def test_a_run_that_cannot_know_that_a_down_link_is_the_uplink_does_not_pass(in_process: InProcess, options: list[str]) -> None:
    ended = smoke(in_process, *options, record="demo-broken")
    assert ended.code == EXIT_FAILED and "the checks need the virtual topology" in ended.output, ended.output


def test_a_run_that_skips_essential_evidence_is_incomplete_and_not_just_partial(in_process: InProcess) -> None:
    ended = smoke(in_process, "-e", "midonet_skip_evidence=overlay.*")
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (EXIT_FAILED, "incomplete"), ended.output


def replay_last_record(in_process: InProcess) -> RunResult:
    return in_process.playbook("smoke", *demo_replaying(in_process.records()[-1]))


def test_one_hosts_skipped_evidence_makes_the_run_and_its_replay_partial(in_process: InProcess) -> None:
    in_process.write("more.ini", "compute1 midonet_skip_evidence=underlay.filesystems\n")
    assert smoke(in_process, "-i", "more.ini").lines[-1].startswith("partial: ")
    assert replay_last_record(in_process).lines[-1].startswith("partial: ")


@pytest.mark.parametrize(("limits", "left_out"), [(["controller", "gw1"], 1), (["controller", "gw1,compute1"], 0)])
def test_merged_records_cover_only_their_hosts(in_process: InProcess, limits: list[str], left_out: int) -> None:
    """Each limit gives one record. The cloud has three hosts: controller, gw1 and compute1."""
    demo = demo_replaying(unpack("demo-healthy", in_process.path))
    for limit in limits:
        in_process.playbook("gather", *demo, "--limit", limit)
    in_process.read_record("merge", {"midonet_records": list(map(str, in_process.records()))})
    assert in_process.result["coverage"]["scope"]["hosts_left_out"] == left_out
    assert in_process.result["verdict"]["source"] == "replay"


def test_locate_ignores_midonet_layers(in_process: InProcess) -> None:
    """The uplink of gw1 is down. The expected message is from the layer underlay, which midonet_layers leaves out."""
    options = (*demo_replaying(unpack("demo-broken", in_process.path)), "-e", "midonet_vm=web1", "-e", "midonet_layers=zookeeper")
    ended = in_process.playbook("locate", *options)
    assert ended.code == EXIT_FAILED and "eth1 is administratively down" in ended.output, ended.output


def test_a_replay_of_a_replay_keeps_the_time_of_the_evidence(in_process: InProcess) -> None:
    original = read_json(unpack("demo-healthy", in_process.path / "original") / "manifest.json")
    smoke(in_process)
    replay_last_record(in_process)
    assert in_process.result["times"]["collected"] == original["started"] != in_process.result["times"]["started"]
    ended = in_process.playbook("analyse")
    assert f"collected {original['started'][:10]}" in ended.lines[0], ended.output


def test_the_analysis_and_the_replay_of_all_layers_are_partial_if_the_record_was_made_for_one(in_process: InProcess) -> None:
    """A run for the layer underlay does not query Neutron, so its record lacks topology.neutron."""
    smoke(in_process, "-e", "midonet_layers=underlay")
    ended = in_process.read_record("analyse", {"midonet_record": str(in_process.records()[-1])})
    assert (ended.code, in_process.result["verdict"]["outcome"]) == (EXIT_OK, "partial"), ended.output
    assert in_process.result["coverage"]["scope"] == WHOLE_CLOUD | {"skipped_commands": ["topology.neutron"]}
    replayed = replay_last_record(in_process)
    assert replayed.lines[-1].startswith("partial: "), replayed.output


@pytest.mark.parametrize(
    "options",
    [
        ["--start-at-task", "No such task"],
        ["--start-at-task", "Go on"],
        ["--skip-tags", "always"],
    ],
    ids=" ".join,
)
def test_a_skipped_run_does_not_pass_or_leave_an_earlier_report(ansible: AnsibleRunner, options: list[str]) -> None:
    latest = ansible.path / "records/latest"
    (latest.parent / "earlier").mkdir(parents=True)
    latest.symlink_to("earlier")
    ended = ansible.play("smoke", *options)
    assert ended.code not in VERDICT_CODES, ended.output
    assert not latest.exists(), ended.output


def test_a_playbook_that_imports_smoke_can_start_at_a_later_task_of_its_own(ansible: AnsibleRunner) -> None:
    deployment = {"hosts": "localhost", "tasks": [{"name": "Deploy", "debug": {"msg": "done"}}]}
    ended = ansible.own_playbook(
        [{"import_playbook": "midonet.diagnostics.smoke"}, deployment], "-i", "fleet.yml", "--start-at-task", "Deploy"
    )
    assert (ended.code, ansible.records()) == (EXIT_OK, []), ended.output


def test_listing_the_tasks_is_not_taken_for_a_skipped_run(ansible: AnsibleRunner) -> None:
    ended = ansible.play("smoke", "--list-tasks")
    assert ended.code == EXIT_OK, ended.output
