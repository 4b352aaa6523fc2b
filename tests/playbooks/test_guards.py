# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A role that guards a restart: it finds what a full run finds, and passes no host that it has not checked."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import HOST_RESPONDED

from tests.support.edits import ChangeOutput
from tests.support.records import record_with
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET, replay
from tests.support.runs.runner import DEFAULT_CALLBACK, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult
from tests.support.scenarios.runner import write_record
from tests.support.scenarios.schema import load_all

ACCEPT_INCOMPLETE = "midonet_accept_incomplete=true"


def guard(in_process: InProcess, role: str, host: str, *variables: str, fleet: tuple[str, ...] = ("-i", "fleet.yml")) -> RunResult:
    """Run a role that is set to fail, in a play and with a --limit of one host."""
    return in_process.guard(role, host, *fleet, "--limit", host, "-e", " ".join([f"{role}_fail_on=fail", *variables]))


# A real fault for each role. Most of them only show in the evidence of other hosts.
@pytest.mark.parametrize(
    ("role", "record_name", "host"),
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
def test_a_role_alone_finds_what_a_full_run_finds(in_process: InProcess, role: str, record_name: str, host: str) -> None:
    this_host_or_fleet = (host, "")
    replay(in_process, record_name)
    in_process.play("troubleshoot")
    of_full_run = {
        (finding.check, str(finding.subject), finding.status)
        for finding in in_process.state.analysis.findings.by_role[role].reported()
        if finding.subject.host in this_host_or_fleet
    }

    ended = guard(in_process, role, host)
    of_role = {
        (finding["check"], finding["subject"], finding["status"])
        for finding in in_process.result
        if finding["host"] in this_host_or_fleet and finding["check"] != HOST_RESPONDED  # in a full run, the role report checks that
    }
    assert of_role == of_full_run
    failed_checks = tuple(check for check, _subject, status in of_full_run if status == "fail")
    assert ended.code == EXIT_FAILED and ended.output.startswith(failed_checks), ended.output


@pytest.mark.parametrize("role", [role for role in layers.LAYERS if role != "connectivity"])
def test_each_role_passes_a_healthy_host_of_its_groups(in_process: InProcess, role: str) -> None:
    host = replay(in_process, "demo-healthy").hosts_in(*layers.ROLES[role])[0]
    ended = guard(in_process, role, host)
    assert ended.code == EXIT_OK, ended.output


def test_a_fault_of_the_layer_on_a_host_outside_its_groups_fails_the_role(in_process: InProcess) -> None:
    replay(in_process, "demo-broken")  # a port is bound to the wrong compute host
    assert guard(in_process, "topology", "controller").output.startswith("topology.port.bound")


def test_a_host_that_only_supplies_evidence_may_be_down(in_process: InProcess) -> None:
    in_process.write("more.ini", "[gateway]\nunreachable\n")
    ended = guard(in_process, "zookeeper", "zk1", fleet=(*HEALTHY_FLEET, "-i", "more.ini"))
    assert ended.code == EXIT_OK, ended.output


@pytest.mark.parametrize(("selection", "exit_code"), [("", EXIT_OK), ("midonet_checks=vm.*", EXIT_FAILED)])
def test_a_host_without_vms_passes_the_role_vm_unless_its_checks_were_selected(
    in_process: InProcess, selection: str, exit_code: int
) -> None:
    replay(in_process, "connectivity-healthy")  # this cloud has no VMs
    ended = guard(in_process, "vm", "compute1", selection, ACCEPT_INCOMPLETE)
    assert ended.code == exit_code, ended.output


@pytest.mark.parametrize(
    ("batch", "peers"), [(["c2"], ["c3", "c4", "c5"]), (["c4", "c5"], ["c6", "c1", "c2"]), (["zk"], ["c1", "c2", "c3"])]
)
def test_a_role_also_collects_from_servers_gateways_and_the_next_three_compute_hosts(batch: list[str], peers: list[str]) -> None:
    """`peers` are the compute hosts after the batch in the inventory's order, which wraps around from the last host to c1."""
    groups_by_host = {f"c{number}": ["compute"] for number in range(1, 7)} | {"gw": ["compute", "gateway"], "zk": ["zookeeper"]}
    assert layers.hosts_needed(batch, groups_by_host) == sorted({*batch, *peers, "gw", "zk"})


@pytest.mark.parametrize(
    ("role", "host", "selection", "message"),
    [
        ("zookeeper", "compute1", "", "because it is not in the group zookeeper"),
        ("underlay", "zk1", "midonet_checks=underlay.mtu.path", "No check of the role underlay has a result for zk1"),
    ],
)
def test_no_option_passes_a_host_that_was_not_checked(in_process: InProcess, role: str, host: str, selection: str, message: str) -> None:
    ended = guard(in_process, role, host, ACCEPT_INCOMPLETE, selection, fleet=HEALTHY_FLEET)
    assert ended.code == EXIT_FAILED and message in ended.output, ended.output


def test_a_waiver_does_not_pass_a_host_that_does_not_respond(in_process: InProcess) -> None:
    in_process.write("more.ini", "[compute]\nunreachable\n")
    in_process.write("waivers.yml", [{"check": "*", "host": "unreachable", "reason": "It is being repaired.", "until": "2999-01-01"}])
    ended = guard(
        in_process, "vm", "unreachable", "midonet_waivers=waivers.yml", ACCEPT_INCOMPLETE, fleet=(*HEALTHY_FLEET, "-i", "more.ini")
    )
    assert ended.code == EXIT_FAILED and "has a result for unreachable" in ended.output, ended.output


def test_a_selected_check_of_the_whole_group_counts_for_its_members(in_process: InProcess) -> None:
    assert guard(in_process, "zookeeper", "zk1", "midonet_checks=zookeeper.quorum", fleet=HEALTHY_FLEET).code == EXIT_OK


@pytest.mark.parametrize(
    ("role", "host", "skipped", "reason"),
    [
        ("underlay", "gw1", "topology.*", "the virtual topology, which could not be read"),
        ("zookeeper", "zk1", "underlay.filesystems", "fix: Run without midonet_skip_evidence"),
    ],
)
def test_missing_evidence_fails_a_role_unless_it_is_accepted(
    in_process: InProcess, role: str, host: str, skipped: str, reason: str
) -> None:
    ended = guard(in_process, role, host, f"midonet_skip_evidence={skipped}", fleet=HEALTHY_FLEET)
    assert ended.code == EXIT_FAILED and reason in ended.output, ended.output
    accepted = guard(in_process, role, host, f"midonet_skip_evidence={skipped}", ACCEPT_INCOMPLETE, fleet=HEALTHY_FLEET)
    assert accepted.code == EXIT_OK and reason in accepted.output.partition("passes only because")[2], accepted.output


def test_skipping_evidence_of_other_layers_does_not_fail_a_host(in_process: InProcess) -> None:
    assert guard(in_process, "zookeeper", "zk1", "midonet_skip_evidence=topology.*,bgp.*", fleet=HEALTHY_FLEET).code == EXIT_OK


def test_a_gateway_that_is_missing_from_the_inventory_must_be_accepted(in_process: InProcess) -> None:
    replay(in_process, "ha-healthy", without="gw2")
    assert "Not collected: gw2" in guard(in_process, "bgp", "gw1").output
    assert guard(in_process, "bgp", "gw1", ACCEPT_INCOMPLETE).code == EXIT_OK


def test_tags_delegation_and_run_once_cannot_bypass_a_guard(ansible: AnsibleRunner) -> None:
    """Each play uses the role in another way on a healthy fleet, and then prints either "restarted" or the role's refusal."""
    role = {"name": "midonet.diagnostics.zookeeper"}
    always = {"tags": ["always"]}  # the run has --tags restart, which skips all other tasks
    # The task that uses the role, the hosts of its play, and a part of what zk1 must print.
    cases = [
        ({"ansible.builtin.include_role": {**role, "apply": always}, **always}, "zk1", "restarted"),
        ({"ansible.builtin.import_role": role}, "zk1", "tags have skipped"),  # it must not inherit the verdict of the first play
        ({"ansible.builtin.include_role": role, **always}, "zk1", "apply: {tags"),
        ({"ansible.builtin.import_role": role, "delegate_to": "zk2", **always}, "zk1", "through delegate_to"),
        ({"ansible.builtin.import_role": role, "run_once": True, **always}, "zk1,compute1", "compute1, because"),
        ({"ansible.builtin.import_role": role, "vars": {"zookeeper_fail_on": "never"}}, "zk1", "was restarted"),
    ]
    restart = {"ansible.builtin.debug": {"msg": "result: it was restarted"}, **always}
    report = {"ansible.builtin.debug": {"msg": "result: {{ ansible_failed_result.msg }}"}, "when": "inventory_hostname == 'zk1'", **always}
    plays = [{"hosts": hosts, "tasks": [{"block": [task, restart], "rescue": [report]}]} for task, hosts, _expected in cases]

    ended = ansible.own_playbook(plays, *HEALTHY_FLEET, "--tags", "restart", "-e", "midonet_fail_on=fail", **DEFAULT_CALLBACK)

    for (_task, _hosts, expected), printed in zip(cases, re.findall(r'"result: (.*)', ended.output), strict=True):
        assert expected in printed, ended.output


def test_another_roles_threshold_is_refused_only_in_the_guards_own_variables(ansible: AnsibleRunner) -> None:
    """Tags skip the checks of most plays, which makes them quick and must not let the mistake through either."""
    name = "midonet.diagnostics.bgp"
    copied = {"zookeeper_fail_on": "fail"}
    always = {"tags": ["always"]}
    refused = 'zookeeper_fail_on is not an option of the role bgp (did you mean \\"bgp_fail_on\\"?)'
    # The task that uses the role, the variables of its play, and a part of what it must print.
    cases = [
        ({"ansible.builtin.import_role": {"name": name}, "vars": copied, **always}, {}, refused),
        ({"ansible.builtin.import_role": {"name": name}, "vars": copied}, {}, refused),
        ({"ansible.builtin.include_role": {"name": name}, "vars": copied, **always}, {}, refused),
        ({"ansible.builtin.import_role": {"name": name}, "vars": {**copied, "bgp_fail_on": "never"}}, {}, "was restarted"),
        ({"ansible.builtin.import_role": {"name": name}}, copied, "was restarted"),
    ]
    restart = {"ansible.builtin.debug": {"msg": "result: it was restarted"}, **always}
    report = {"ansible.builtin.debug": {"msg": "result: {{ ansible_failed_result.msg }}"}, **always}
    plays = [{"hosts": "gw1", "vars": given, "tasks": [{"block": [task, restart], "rescue": [report]}]} for task, given, _expected in cases]
    plays.append({"hosts": "gw1", "roles": [{"role": name, "vars": copied}]})  # nothing can rescue this one

    ended = ansible.own_playbook(plays, *HEALTHY_FLEET, "--tags", "restart", **DEFAULT_CALLBACK)

    for (_task, _given, expected), printed in zip(cases, re.findall(r'"result: (.*)', ended.output), strict=True):
        assert expected in printed, ended.output
    assert ended.code == EXIT_FAILED and refused in ended.output.rpartition("PLAY [")[2], ended.output


def test_the_last_working_gateway_is_not_restarted_while_another_is_still_coming_up(in_process: InProcess) -> None:
    replay(in_process, write_record(load_all()["timers/session-is-not-up-yet"], in_process.path / "cloud").path)
    ended = guard(in_process, "bgp", "gw1")
    assert ended.code == EXIT_FAILED and "is not up yet" in ended.output, ended.output


@pytest.mark.parametrize(("host", "code"), [("gw1", EXIT_FAILED), ("gw2", EXIT_OK)])
def test_only_a_gateway_whose_session_was_shut_down_may_be_restarted_then(in_process: InProcess, host: str, code: int) -> None:
    shut_down = ChangeOutput(hosts=["gw2"], command="bgp.summary", regex=[(r" (Active|Connect|Idle)\b.*$", " Idle (Admin)")])
    replay(in_process, record_with(in_process.path, [shut_down], name="ha-bgp-session-down").path)
    ended = guard(in_process, "bgp", host)
    assert ended.code == code and ("last working member" in ended.output) == (host == "gw1"), ended.output


@pytest.mark.parametrize(
    ("scenario", "code"), [("blind-checks/firewall-listing-is-refused", EXIT_FAILED), ("timeouts/kernel-log-is-closed", EXIT_OK)]
)
def test_a_check_that_cannot_look_fails_the_role_unless_another_covers_it(in_process: InProcess, scenario: str, code: int) -> None:
    replay(in_process, write_record(load_all()[scenario], in_process.path / "cloud").path)
    ended = guard(in_process, "underlay", "compute1")
    assert ended.code == code, ended.output
