"""A user error gives a one-line message before any host is contacted, and never the exit code for faults.

The messages are tested without Ansible. With it, there is one test for each path that a refusal takes through the playbooks.
"""

from __future__ import annotations

import json
import subprocess
import sys

import pytest

from tests.support.runs.runner import ROOT, AnsibleRunner

NO_GROUPS = "all: {children: {web: {hosts: {w1: }}}}"


@pytest.mark.parametrize(
    ("name", "value", "said"),
    [
        ("midonet_host_deadlin", "5", 'midonet_host_deadlin is not an option of this collection (did you mean "midonet_host_deadline"?)'),
        ("midonet_host_deadline", "abc", "midonet_host_deadline=abc is not a number of seconds from 1 to 3600"),
        ("midonet_fail_on", "fial", 'did you mean "fail"?'),
        ("midonet_layers", "underlai", 'did you mean "underlay"?'),
        ("midonet_require", "tunnels,metadata", "midonet_require=metadata can never be met"),
        ("midonet_color", "blue", "midonet_color=blue is not one of auto, always, never"),
        ("midonet_compute_group", "nova", "midonet_compute_group=nova: the group nova is not in the inventory"),
        ("midonet_compute_group", "empty", "the group empty is empty"),
        ("midonet_skip_evidence", "underlay.ip_lnk", 'there is no such command (did you mean "underlay.ip_link"?)'),
        ("midonet_waivers", "nowhere.yml", "midonet_waivers=nowhere.yml: there is no such file"),
        ("midonet_check_paths", "nowhere.yml", "midonet_check_paths=nowhere.yml: there is no such file"),
        ("midonet_record_dir", "/proc/x", "/proc/x"),
        ("midonet_minutes", "-1", "midonet_minutes=-1 is not a number of minutes from 0.05 to 120"),
        ("midonet_wait", "soon", "midonet_wait=soon is not a number of seconds from 0 to 7200"),
        ("midonet_wait", "60", "midonet_wait only works with smoke"),
        ("midonet_probe", "true", "midonet_probe only works with locate and trace"),
        ("midonet_external_address", "203.0.113.250", "needs the playbook connectivity"),
        ("overlay_tunnel_drop_fail_rati", "1", 'did you mean "overlay_tunnel_drop_fail_ratio"?'),
        ("overlay_tunnel_drop_fail_ratio", "much", "overlay_tunnel_drop_fail_ratio"),
    ],
)
def test_options(in_process, name, value, said):
    assert said in in_process.refusal("troubleshoot", {name: value})


@pytest.mark.parametrize(
    ("playbook", "option", "said"),
    [
        ("troubleshoot", "midonet_host_deadlin=5", 'did you mean "midonet_host_deadline"?'),
        ("watch", "midonet_compute_group=nova", "the group nova is not in the inventory"),
    ],
)
def test_a_wrong_option_ends_the_playbook_with_one_line(ansible, playbook, option, said):
    ended = ansible.play(playbook, "-e", option)
    assert (ended.code, len(ended.lines)) == (4, 1), ended.output
    assert ended.lines[0].startswith("ERROR: ")
    assert said in ended.lines[0]
    assert not ansible.records()


@pytest.mark.parametrize(("inventory", "arguments"), [("all: {hosts: {}}", []), (NO_GROUPS, ["--limit", "w1"])])
def test_inventories(ansible, inventory, arguments):
    (ansible.path / "fleet.yml").write_text(inventory)
    ended = ansible.play("troubleshoot", *arguments)
    assert ended.code == 4, ended.output
    assert "no host in any of the groups" in ended.output


def test_a_limit_that_leaves_no_host_of_ours(ansible):
    (ansible.path / "fleet.yml").write_text("all: {children: {web: {hosts: {w1: }}, compute: {hosts: {c1: }}}}")
    ended = ansible.play("troubleshoot", "--limit", "w1")
    assert ended.code == 4
    assert "--limit w1 matches no host in the groups" in ended.output


def test_a_limit_that_matches_nothing(ansible):
    assert ansible.play("troubleshoot", "--limit", "nosuch").code == 1


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("checks: [", "invalid YAML"),
        ("checks:\n- {id: own.test}\n", "own.test"),
        (
            "checks:\n- {id: own.test, asserts: x., layer: underlay, subjects: facts.linkz, subject: {kind: link},"
            " fails_when: not carrier, message: x}\n",
            'no field "linkz"',
        ),
        (
            "checks:\n- {id: own.test, asserts: x., layer: underlay, subjects: facts.links, subject: {kind: link},"
            " fails_when: not carier, message: x}\n",
            "did you mean",
        ),
    ],
)
def test_checks_of_ones_own(in_process, text, said):
    (in_process.path / "own.yml").write_text(text)
    line = in_process.refusal("troubleshoot", {"midonet_check_paths": "own.yml"})
    assert "own.yml" in line
    assert said in line


def test_a_waiver_of_a_check_that_does_not_exist(in_process):
    (in_process.path / "waivers.yml").write_text("- {check: underlay.link.carier, reason: known, until: 2099-01-01}\n")
    line = in_process.refusal("troubleshoot", {"midonet_waivers": "waivers.yml"})
    assert 'waivers.yml: waiver 1: there is no check underlay.link.carier (did you mean "underlay.link.carrier"?)' in line


@pytest.mark.parametrize(
    ("playbook", "variables", "said"),
    [
        ("analyse", {}, "there is no record in records"),
        ("analyse", {"midonet_record": "nowhere"}, "nowhere does not exist"),
        ("analyse", {"midonet_record": "/"}, "is not a record"),
        ("troubleshoot", {"midonet_slice": "1/2", "midonet_connectivity": True}, "with job slicing 1"),
        ("troubleshoot", {"midonet_handover": "a1:/srv"}, "only works with split, gather and merge"),
        ("merge", {"midonet_handover": "/srv"}, "a host and a plain, absolute directory"),
        ("troubleshoot", {"midonet_probe": True}, "midonet_probe only works with locate and trace"),
        ("merge", {}, "no records specified"),
        ("merge", {"midonet_records": "text,text"}, "text is named twice"),
        ("merge", {"midonet_records": "text"}, "text is neither a directory nor a readable archive"),
    ],
)
def test_records(in_process, playbook, variables, said):
    (in_process.path / "text").write_text("nonsense")
    assert said in in_process.refusal(playbook, variables)


def test_a_missing_record_ends_the_playbook_with_a_json_document(ansible):
    command = ("ansible-playbook", "midonet.diagnostics.analyse", "-v")
    with ansible.start(*command, stderr=subprocess.PIPE, ANSIBLE_STDOUT_CALLBACK="midonet.diagnostics.json") as process:
        stdout, stderr = process.communicate(timeout=240)
    document = json.loads(stdout)
    assert (process.returncode, document["failed"], document["outcome"]) == (4, True, "error"), stderr
    assert "there is no record in records" in document["error"] and document["error"] in stderr.decode()


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("midonet_before", "nowhere does not exist"),
        ("midonet_after", "midonet_before is missing"),
        ("midonet_befor", 'midonet_befor is not an option of this collection (did you mean "midonet_before"?)'),
    ],
)
def test_records_to_compare(in_process, name, said):
    assert said in in_process.refusal("compare", {name: "nowhere"})


@pytest.mark.parametrize(
    ("option", "said"), [("midonet_before=nowhere", "nowhere does not exist"), ("ansible_connection=nosuch", "nosuch")]
)
def test_what_cannot_be_compared_is_no_finding(ansible, option, said):
    ended = ansible.run("ansible-playbook", "midonet.diagnostics.compare", "-e", option)
    assert ended.code not in (0, 2), ended.output
    assert said in ended.output


@pytest.mark.parametrize(
    ("name", "value", "said"),
    [
        ("midonet_fail_on", "fial", 'did you mean "fail"?'),
        ("zookeeper_fail_on", "fial", "zookeeper_fail_on=fial is not one of fail, warn, never"),
        ("zookeeper_fail_onn", "fail", 'did you mean "zookeeper_fail_on"?'),
        ("zookeeper_latency_fail_ms", "much", 'threshold zookeeper_latency_fail_ms: "much" is not a number'),
        ("zookeeper_latency_fail_ms", [1], "is not a number"),
    ],
)
def test_options_of_a_role_alone(in_process, name, value, said):
    assert said in in_process.refusal("role", {name: value}, role="zookeeper")


@pytest.mark.slow
def test_debug_is_refused(tmp_path):
    ansible = AnsibleRunner(tmp_path)  # Ansible prints from its first import on
    ended = ansible.play("troubleshoot", ANSIBLE_DEBUG="1")
    assert ended.code == 4
    assert "ANSIBLE_DEBUG prints host output" in ended.output
    assert not ansible.records()


def test_what_ansible_cannot_do_is_no_finding(ansible):
    """The task that opens the record fails before our code runs, for which Ansible would normally exit with 2."""
    ended = ansible.play("troubleshoot", "-e", "ansible_connection=nosuch")
    assert ended.code not in (0, 2), ended.output
    assert "nosuch" in ended.output
    assert not ansible.records()


@pytest.mark.parametrize(
    ("playbook", "option"),
    [
        ("troubleshoot", "ansible_become_method=nosuch"),
        ("smoke", "ansible_host={{ nothing_of_this_name }}"),
        ("gather", "ansible_become_method=nosuch"),
    ],
)
def test_a_fleet_of_which_no_host_can_be_reached_is_no_finding(ansible, playbook, option):
    ended = ansible.play(playbook, "--become", "-e", option)
    assert ended.code not in (0, 2), ended.output
    assert "Ansible could not query any host: " in ended.output


@pytest.mark.parametrize("more", [[], ["--tags", "midonet_overlay"]])
def test_without_a_record_nothing_is_checked(ansible, more):
    ended = ansible.play("smoke", "--skip-tags", "always", *more)
    assert ended.code not in (0, 2), ended.output
    assert "no record was opened" in ended.output


def test_half_an_inventory_is_refused(ansible):
    (ansible.path / "broken.yml").write_text("all: {children: {compute: {hosts: {c3: }}")
    ended = ansible.play("gather", "-i", "broken.yml", ANSIBLE_CONFIG=str(ROOT / "ansible.cfg"))
    assert ended.code not in (0, 2), ended.output
    assert "broken.yml" in ended.output
    assert not ansible.records()


@pytest.mark.parametrize("task", ["Show the results of its checks", "End the play", "Set the exit code"])
def test_nothing_is_begun_in_the_middle(ansible, task):
    """Ansible gathers facts if it starts at the first task of a play, so the host needs a Python."""
    ended = ansible.play("troubleshoot", "--start-at-task", task, "--limit", "c1", "-e", f"ansible_python_interpreter={sys.executable}")
    assert ended.code not in (0, 2), ended.output
    assert "record" in ended.output
