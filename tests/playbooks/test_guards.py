"""A role that guards a restart: it finds what a full run finds, and passes no host that it has not checked."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import HOST_RESPONDED
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT, AnsibleRunner, RunResult

DEMO = ("-i", str(ROOT / "tests/inventories/demo"))
HEALTHY = (*DEMO, "-e", f"midonet_replay={ROOT / 'tests/inventories/demo-healthy'}")
ACCEPT = "midonet_accept_incomplete=true"


def replay(runner: AnsibleRunner, name: str, without: str = "") -> Record:
    """Write fleet.yml with the hosts of a real record, except the host `without`, and return the record."""
    record = Record.open(unpack(name, runner.path))
    children = {group: {"hosts": {host: None for host in record.hosts_in(group) if host != without}} for group in layers.GROUPS}
    variables = {"midonet_replay": str(record.path), "ansible_connection": "local"}
    (runner.path / "fleet.yml").write_text(json.dumps({"all": {"children": children, "vars": variables}}))
    return record


def guard(in_process: InProcess, role: str, host: str, *variables: str, fleet: tuple[str, ...] = ("-i", "fleet.yml")) -> RunResult:
    """Run a role that is set to fail, in a play and with a --limit of one host."""
    return in_process.guard(role, host, *fleet, "--limit", host, "-e", " ".join([f"{role}_fail_on=fail", *variables]))


# A real fault for each role. Most of them only show in the evidence of other hosts.
@pytest.mark.sweep
@pytest.mark.parametrize(
    ("role", "name", "host"),
    [
        ("underlay", "demo-broken", "gw1"),  # only the topology shows that the link is in use
        ("underlay", "port-unbound-and-mtu", "gw1"),  # the MTU differs from that of the compute hosts
        ("overlay", "udp-6677-dropped", "compute1"),  # a tunnel to another compute host
        ("bgp", "ha2-black-hole", "gw2"),
        ("vm", "demo-broken", "compute1"),
        ("agent", "neutron-agent-killed", "hv1"),
        ("zookeeper", "neutron-quorum-lost", "db1"),
        ("nsdb", "2015.06-wrong-zookeeper", "gw1"),
        ("api", "neutron-quorum-lost", "db1"),
        ("topology", "ha-uplink-not-in-group", "controller"),
        ("cassandra", "ha-cassandra-down", "192.0.2.31"),
    ],
)
def test_a_role_alone_finds_what_a_full_run_finds(in_process: InProcess, role: str, name: str, host: str) -> None:
    replay(in_process, name)
    in_process.play("troubleshoot")
    of_full_run = Analysis.open(in_process.records()[0]).findings.by_role[role].reported()
    expected = {(finding.check, str(finding.subject), finding.status) for finding in of_full_run if finding.subject.host in (host, "")}
    ended = guard(in_process, role, host)
    found = {(finding["check"], finding["subject"], finding["status"]) for finding in in_process.result if finding["host"] in (host, "")}
    assert {finding for finding in found if finding[0] != HOST_RESPONDED} == expected  # in a full run, that is the role report's check
    assert ended.code == 2 and any(ended.output.startswith(check) for check, _subject, status in expected if status == "fail"), ended.output


@pytest.mark.sweep
@pytest.mark.parametrize("role", [role for role in layers.LAYERS if role != "connectivity"])
def test_a_healthy_host_passes(in_process: InProcess, role: str) -> None:
    record = replay(in_process, "demo-healthy")
    ended = guard(in_process, role, record.hosts_in(*layers.ROLES[role])[0])
    assert ended.code == 0, ended.output


@pytest.mark.slow
def test_a_fault_of_the_layer_on_a_host_outside_its_groups_fails_the_role(in_process: InProcess) -> None:
    replay(in_process, "demo-broken")
    assert guard(in_process, "topology", "controller").output.startswith("topology.port.bound")


def test_a_host_that_only_supplies_evidence_may_be_down(in_process: InProcess) -> None:
    (in_process.path / "more.ini").write_text("[gateway]\nunrecorded\n")
    ended = guard(in_process, "zookeeper", "zk1", fleet=(*HEALTHY, "-i", "more.ini"))
    assert ended.code == 0, ended.output


@pytest.mark.parametrize(("variables", "code"), [("", 0), ("midonet_checks=vm.*", 2)])
def test_a_host_without_vms_has_nothing_to_check(in_process: InProcess, variables: str, code: int) -> None:
    replay(in_process, "connectivity-healthy")
    ended = guard(in_process, "vm", "compute1", variables, ACCEPT)
    assert ended.code == code, ended.output


@pytest.mark.parametrize(("batch", "peers"), [(["c2"], "c3 c4 c5"), (["c4", "c5"], "c1 c2 c6"), (["zk"], "c1 c2 c3")])
def test_a_role_needs_the_servers_and_the_next_compute_hosts(batch: list[str], peers: str) -> None:
    fleet = {f"c{number}": ["compute"] for number in range(1, 7)} | {"gw": ["compute", "gateway"], "zk": ["zookeeper"]}
    assert layers.hosts_needed(batch, fleet) == sorted({*batch, *peers.split(), "gw", "zk"})


@pytest.mark.parametrize(
    ("role", "host", "variables", "said"),
    [
        ("zookeeper", "compute1", "", "because it is not in the group zookeeper"),
        ("underlay", "zk1", "midonet_checks=underlay.mtu.path", "No check of the role underlay has a result for zk1"),
    ],
)
def test_no_option_passes_a_host_that_was_not_checked(in_process: InProcess, role: str, host: str, variables: str, said: str) -> None:
    ended = guard(in_process, role, host, ACCEPT, variables, fleet=HEALTHY)
    assert ended.code == 2 and said in ended.output, ended.output


def test_a_waiver_does_not_pass_a_host_that_does_not_respond(in_process: InProcess) -> None:
    (in_process.path / "more.ini").write_text("[compute]\nunrecorded\n")
    waiver = {"check": "*", "host": "unrecorded", "reason": "It is being repaired.", "until": "2999-01-01"}
    (in_process.path / "waivers.yml").write_text(json.dumps([waiver]))
    ended = guard(in_process, "vm", "unrecorded", "midonet_waivers=waivers.yml", ACCEPT, fleet=(*HEALTHY, "-i", "more.ini"))
    assert ended.code == 2 and "has a result for unrecorded" in ended.output, ended.output


def test_a_selected_check_of_the_whole_group_counts_for_its_members(in_process: InProcess) -> None:
    assert guard(in_process, "zookeeper", "zk1", "midonet_checks=zookeeper.quorum", fleet=HEALTHY).code == 0


@pytest.mark.parametrize(
    ("role", "host", "skipped", "said"),
    [
        ("underlay", "gw1", "topology.*", "the virtual topology, which could not be read"),
        pytest.param("zookeeper", "zk1", "underlay.filesystems", "fix: Run without midonet_skip_evidence", marks=pytest.mark.slow),
    ],
)
def test_missing_evidence_must_be_accepted(in_process: InProcess, role: str, host: str, skipped: str, said: str) -> None:
    ended = guard(in_process, role, host, f"midonet_skip_evidence={skipped}", fleet=HEALTHY)
    assert ended.code == 2 and said in ended.output, ended.output
    accepted = guard(in_process, role, host, f"midonet_skip_evidence={skipped}", ACCEPT, fleet=HEALTHY)
    assert accepted.code == 0 and said in accepted.output.partition("passes only because")[2], accepted.output


def test_skipping_evidence_of_other_layers_does_not_fail_a_host(in_process: InProcess) -> None:
    assert guard(in_process, "zookeeper", "zk1", "midonet_skip_evidence=topology.*,bgp.*", fleet=HEALTHY).code == 0


@pytest.mark.slow
def test_a_gateway_that_only_nsdb_lists_must_be_accepted(in_process: InProcess) -> None:
    replay(in_process, "ha-healthy", without="gw2")
    assert "Not collected: gw2" in guard(in_process, "bgp", "gw1").output
    assert guard(in_process, "bgp", "gw1", ACCEPT).code == 0


def test_ansible_cannot_step_around_a_guard(ansible: AnsibleRunner) -> None:
    """Each play has one way to use the role, on a healthy fleet. It prints the guard's refusal, or else restarts its hosts."""
    role = {"name": "midonet.diagnostics.zookeeper"}
    always = {"tags": ["always"]}
    guards = {
        "restarted": {"ansible.builtin.include_role": {**role, "apply": always}, **always},
        "tags have skipped": {"ansible.builtin.import_role": role},  # this must not inherit the verdict of the first
        "apply: {tags": {"ansible.builtin.include_role": role, **always},
        "through delegate_to": {"ansible.builtin.import_role": role, "delegate_to": "zk2", **always},
        "compute1, because": {"ansible.builtin.import_role": role, "run_once": True, **always},
        "was restarted": {"ansible.builtin.import_role": role, "vars": {"zookeeper_fail_on": "never"}},
    }
    restart = {"ansible.builtin.debug": {"msg": "result: it was restarted"}, **always}
    report = {"ansible.builtin.debug": {"msg": "result: {{ ansible_failed_result.msg }}"}, "when": "inventory_hostname == 'zk1'", **always}
    plays = []
    for task in guards.values():
        hosts = "zk1,compute1" if "run_once" in task else "zk1"
        plays.append({"hosts": hosts, "gather_facts": False, "tasks": [{"block": [task, restart], "rescue": [report]}]})
    (ansible.path / "guards.yml").write_text(json.dumps(plays))
    arguments = ("guards.yml", *HEALTHY, "--tags", "restart", "-e", "midonet_fail_on=fail")
    ended = ansible.run("ansible-playbook", *arguments, ANSIBLE_STDOUT_CALLBACK="default")
    results = re.findall(r'"result: (.*)', ended.output)
    assert all(said in result for said, result in zip(guards, results, strict=True)), ended.output
