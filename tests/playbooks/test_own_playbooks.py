# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a team's own playbook gets from a run: the verdict's variables, the recap, a deferred failure, and several layers at once."""

from __future__ import annotations

import re
import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.hosts import HostVerdict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.roles.guard import RoleFinding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.variables import Cause, FleetVerdict, fleet_verdict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import ROOT
from tests.support.records import copy, unpack
from tests.support.runs.replays import BROKEN_FLEET, HEALTHY_FLEET, HEALTHY_RECORD, demo_replaying, replay
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_ERROR, EXIT_FAILED, EXIT_OK
from tests.support.scenarios.runner import write_record
from tests.support.scenarios.schema import load_all

SMOKE = {"ansible.builtin.import_playbook": "midonet.diagnostics.smoke"}
VERDICT = {"ansible.builtin.import_playbook": "midonet.diagnostics.verdict"}
FOUR_LAYERS = ["underlay", "overlay", "agent", "vm"]


def hosts_by_state(in_process):
    states = {}
    for host, own in in_process.variables["midonet_verdict"]["hosts"].items():
        states.setdefault(own["state"], []).append(host)
    return states


def failed_in_recap(ended):
    return re.findall(r"(?m)^(\S+) +: ok=.*(?:failed|unreachable)=1", ended.output)


def printing(text, hosts="all"):
    return {"hosts": hosts, "tasks": [{"ansible.builtin.debug": {"msg": text}}]}


# ---- the variables


def test_the_variables_have_the_documented_keys_and_the_values_of_the_diagnosis(in_process):
    in_process.playbook("smoke", *BROKEN_FLEET)
    verdict, diagnosis = in_process.variables["midonet_verdict"], in_process.result
    documented = re.findall(r"(?m)^\| `(\w+)` \| (?:string|boolean|integer|list|dict)", (ROOT / "docs/reference/outputs.md").read_text())
    assert documented == [key for record in (FleetVerdict, Cause, HostVerdict, RoleFinding) for key in record.__annotations__]

    assert (verdict["outcome"], verdict["exceeded"]) == ("faults", True)
    assert [cause["title"] for cause in verdict["causes"]] == [cause["title"] for cause in diagnosis["causes"]]
    assert sorted(cause["hosts"] for cause in verdict["causes"]) == [["compute2"], ["zk2"]]
    assert verdict["functions"]["tunnels"]["state"] == "broken"
    assert hosts_by_state(in_process)["at_fault"] == ["compute2", "zk2"]


def test_every_host_of_a_healthy_cloud_is_sound(in_process):
    in_process.playbook("smoke", *HEALTHY_FLEET)
    assert list(hosts_by_state(in_process)) == ["sound"]


def test_the_sender_of_a_broken_tunnel_is_not_at_fault(in_process):
    replay(in_process, "udp-6677-dropped")
    in_process.guard("layers", "compute1", "-i", "fleet.yml")
    assert hosts_by_state(in_process) == {"sound": ["compute1", "gw1", "nsdb1"], "at_fault": ["compute2"]}


@pytest.mark.parametrize(
    ("record", "layers", "state"),
    [
        ("neutron-quorum-lost", FOUR_LAYERS, "suspect"),
        ("neutron-quorum-lost", [], "affected"),
        ("neutron-agent-killed", [], "at_fault"),
    ],
)
def test_a_stopped_agent_is_at_fault_only_if_zookeeper_is_known_to_work(in_process, record, layers, state):
    replay(in_process, record)
    in_process.guard("layers", "hv1", "-i", "fleet.yml", "-e", f"midonet_layers={','.join(layers)}")
    assert "hv1" in hosts_by_state(in_process)[state]


@pytest.mark.parametrize(
    ("scenario", "expected"),
    [
        ("faults/S57-v5", {"suspect": ["compute1", "node3"]}),  # the network drops one tunnel
        ("generated/one-path-to-zookeeper-is-lost", {"suspect": ["compute01"]}),
        ("reported/offload", {"at_fault": ["compute05"]}),  # all tunnels of one host fail
    ],
)
def test_the_end_of_a_failed_path_is_at_fault_only_if_other_paths_single_it_out(tmp_path, scenario, expected):
    analysis = Analysis(write_record(load_all()[scenario], tmp_path / "cloud"))
    verdicts = fleet_verdict(analysis, analysis.diagnosis)["hosts"]
    blamed = {state: [host for host, own in verdicts.items() if own["state"] == state] for state in ("at_fault", "suspect")}
    assert blamed == {"at_fault": [], "suspect": [], **expected}


def test_a_host_is_not_at_fault_for_a_port_that_is_bound_to_it_by_mistake(in_process):
    in_process.playbook("smoke", *demo_replaying(unpack("demo-broken", in_process.path)))
    assert hosts_by_state(in_process)["at_fault"] == ["gw1"]  # its uplink is down


@pytest.mark.parametrize("selection", ["midonet_layers=bgp", "midonet_checks=bgp.session"])
def test_a_narrow_run_calls_only_the_hosts_sound_that_it_has_checked(in_process, selection):
    in_process.playbook("smoke", *HEALTHY_FLEET, "-e", selection)
    assert hosts_by_state(in_process)["sound"] == ["gw1", "gw2"]


def test_a_host_on_which_a_check_could_not_look_is_not_sound(in_process):
    replay(in_process, write_record(load_all()["blind-checks/firewall-listing-is-refused"], in_process.path / "cloud").path)
    in_process.guard("underlay", "compute1", "-i", "fleet.yml")
    assert "compute1" in hosts_by_state(in_process)["not_checked"]


def test_a_gap_that_names_no_host_leaves_no_host_sound(tmp_path):
    record = copy("demo-healthy", tmp_path / "cloud")
    record.update_manifest({"finished": None})
    analysis = Analysis(record)
    verdicts = fleet_verdict(analysis, analysis.diagnosis)["hosts"].values()
    assert {(verdict["state"], verdict["reason"]) for verdict in verdicts} == {("not_checked", "the run was interrupted")}


@pytest.mark.parametrize("fleet", ["demo-healthy", HEALTHY_RECORD])
def test_a_role_never_calls_the_cloud_healthy_nor_blames_a_limit(in_process, fleet):
    replay(in_process, fleet)
    in_process.guard("layers", "compute1", "-i", "fleet.yml")
    verdict = in_process.variables["midonet_verdict"]
    assert (verdict["outcome"], verdict["hosts"]["compute1"]["state"]) == ("partial", "sound")
    assert "--limit" not in verdict["summary"]


def test_a_role_leaves_the_options_of_smoke_to_it(in_process):
    assert in_process.guard("bgp", "gw1", *HEALTHY_FLEET, "-e", "bgp_fail_on=fail midonet_wait=300").code == EXIT_OK
    assert "only works with locate" in in_process.guard("bgp", "gw1", *HEALTHY_FLEET, "-e", "midonet_probe=true").output


def test_a_role_that_cannot_run_replaces_the_verdict(in_process):
    in_process.guard("bgp", "gw1", *HEALTHY_FLEET, "-e", "bgp_fail_on=fial")
    assert in_process.variables["midonet_verdict"]["outcome"] == "error"


# ---- several layers


@pytest.mark.parametrize(("record", "host"), [("demo-broken", "compute1"), ("neutron-agent-killed", "hv1")])
def test_several_layers_find_what_their_roles_find_one_by_one(in_process, record, host):
    replay(in_process, record)
    options = ("-i", "fleet.yml", "-e", f"midonet_fail_on=fail midonet_layers={','.join(FOUR_LAYERS)}")
    together = in_process.guard("layers", host, *options)
    variables = in_process.variables
    assert len(in_process.records()) == 1

    codes = []
    for layer in FOUR_LAYERS:
        codes.append(in_process.guard(layer, host, *options).code)
        alone, of_layer = (
            {(one["check"], one["subject"], one["status"]) for one in found}
            for found in (in_process.result, variables[f"{layer}_findings"])
        )
        assert alone == of_layer
    assert together.code == max(codes)


@pytest.mark.parametrize(
    ("host", "variables", "expected"),
    [
        ("zk2", "layers_fail_on=fail", "zookeeper.disk"),
        ("zk2", "zookeeper_fail_on=fail", "zookeeper.disk"),
        ("zk2", "layers_fail_on=fail zookeeper_fail_on=never midonet_layers=zookeeper", "not set to fail"),
        ("zk1", "layers_fail_on=fail midonet_layers=agent,vm", "does not check zk1"),
        ("zk1", "layers_failon=fail", 'did you mean "layers_fail_on"'),
        ("zk1", "midonet_layers=connectivity", "use the role connectivity"),
    ],
)
def test_the_thresholds_of_several_layers(in_process, host, variables, expected):
    ended = in_process.guard("layers", host, *BROKEN_FLEET, "-e", variables)
    assert expected in ended.output and (ended.code == EXIT_OK) == (expected == "not set to fail")


def test_a_silent_member_fails_a_host_even_if_only_a_later_layer_is_set_to_fail(in_process):
    record = replay(in_process, "ha-healthy")
    shutil.rmtree(record.path / "hosts/gw2")
    ended = in_process.guard("layers", "gw1", "-i", "fleet.yml", "-e", "bgp_fail_on=fail")
    assert ended.code == EXIT_FAILED and "meta.host.answered on gw2" in ended.output, ended.output


def test_a_guard_leaves_the_latest_record_alone(in_process):
    in_process.playbook("smoke", *HEALTHY_FLEET)
    [of_smoke] = in_process.records()
    in_process.guard("bgp", "gw1", *HEALTHY_FLEET)
    assert (in_process.path / "records/latest").resolve() == of_smoke


# ---- what only Ansible can show


def test_a_failed_smoke_reads_well_marks_its_hosts_and_stops_the_deployment(ansible):
    """gw1 is at fault, and "silent" is not in the record. "lost" has failed before, so the verdict cannot fail it."""
    ansible.write("more.ini", "[compute]\nsilent\nlost\n")
    fleet = (*demo_replaying(unpack("demo-broken", ansible.path)), "-i", "more.ini")
    deployment = {"hosts": "compute", "tasks": [{"ansible.builtin.fail": {}, "when": "inventory_hostname == 'lost'"}]}
    ended = ansible.own_playbook([deployment, SMOKE, printing("went on")], *fleet, **DEFAULT_CALLBACK)

    assert (ended.code, failed_in_recap(ended)) == (EXIT_FAILED, ["gw1", "lost", "silent"]), ended.output
    assert "went on" not in ended.output
    assert re.search(r"PLAY \[Underlay: gw1 at fault; 2 failed", ended.output)
    assert ended.output.partition("PLAY [Diagnosis]")[2].count("eth1 is administratively down") == 1


def test_a_deferred_failure_outlasts_a_later_run_and_names_stay_text(ansible):
    record = unpack("demo-broken", ansible.path)
    for file in record.glob("hosts/*/*.evidence"):
        file.write_bytes(re.sub(rb"\bdb2\b", b"{{7*7}}", file.read_bytes()))
    role = {"role": "midonet.diagnostics.zookeeper"}
    plays = [
        {**SMOKE, "vars": {"midonet_defer_failure": True}},
        printing("{{ inventory_hostname }} is {{ midonet_host_verdict.state }}: {{ midonet_host_verdict.reason }}."),
        printing("{{ midonet_verdict.causes[1].remedy }}", hosts="gw1"),
        printing("{{ hostvars.gw1.midonet_host_verdict.state }}, with {{ midonet_verdict.outcome }}", hosts="localhost"),
        printing("localhost is {{ midonet_host_verdict.state }}", hosts="localhost"),
        {**printing("then {{ midonet_verdict.outcome }}", hosts="zookeeper"), "roles": [role]},
        VERDICT,
        printing("went on"),
    ]
    ended = ansible.own_playbook(plays, *demo_replaying(record), **DEFAULT_CALLBACK)

    assert (ended.code, failed_in_recap(ended)) == (EXIT_FAILED, ["gw1"]), ended.output
    for expected in ("gw1 is at_fault: ", "at_fault, with faults", "localhost is not_checked", "then partial"):
        assert expected in ended.output
    assert re.search(r'"msg": "Run .*\{\{7\*7\}\}', ended.output), ended.output
    assert "went on" not in ended.output


def test_a_deferred_failure_outlasts_the_host_at_fault(ansible):
    replay(ansible, "demo-broken")
    ansible.write("smaller.yml", {"all": {"hosts": {"compute1": None}}})
    removal = [{"ansible.builtin.raw": "cp smaller.yml fleet.yml"}, {"ansible.builtin.meta": "refresh_inventory"}]
    plays = [{**SMOKE, "vars": {"midonet_defer_failure": True}}, {"hosts": "localhost", "tasks": removal}, VERDICT]
    ended = ansible.own_playbook(plays, "-i", "fleet.yml", "-e", "midonet_layers=underlay", **DEFAULT_CALLBACK)
    assert (ended.code, failed_in_recap(ended)) == (EXIT_FAILED, ["localhost"]), ended.output


def test_a_host_whose_own_layers_were_not_checked_does_not_pass(ansible):
    ansible.write("layers.ini", "zk1 midonet_layers=zookeeper\nzk2 midonet_layers=zookeeper,underlay\n")
    play = {"hosts": "zk1,zk2", "roles": ["midonet.diagnostics.layers"]}
    ended = ansible.own_playbook([play], *HEALTHY_FLEET, "-i", "layers.ini", "-e", "layers_fail_on=fail", **DEFAULT_CALLBACK)
    assert failed_in_recap(ended) == ["zk2"] and "zk2 has underlay in midonet_layers" in ended.output, ended.output


def test_a_healthy_run_prints_its_verdict_and_defers_nothing(ansible):
    plays = [{**SMOKE, "vars": {"midonet_defer_failure": True}}, VERDICT]
    ended = ansible.own_playbook(plays, *demo_replaying(unpack("demo-healthy", ansible.path)), **DEFAULT_CALLBACK)
    assert ended.code == EXIT_OK and ended.output.count("\nhealthy: no fault found") == 1, ended.output


def test_nothing_is_deferred_if_no_play_can_follow(in_process, ansible):
    record = unpack("demo-broken", ansible.path)
    assert ansible.playbook("analyse", "-e", f"midonet_record={record} midonet_defer_failure=true").code == EXIT_FAILED
    assert in_process.playbook("smoke", *BROKEN_FLEET, "-e", "midonet_defer_failure=perhaps").code == EXIT_ERROR
