# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A user error gives a one-line message before any host is contacted, and never the exit code for faults.

The messages are tested without Ansible. With it, there is one test for each path that a refusal takes through the playbooks.
"""

from __future__ import annotations

import sys

import pytest

from tests.support.runs.runner import CLONE_CONFIG, EXIT_ERROR, EXIT_OK, VERDICT_CODES, AnsibleRunner


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("midonet_host_deadlin", "5", 'midonet_host_deadlin is not an option of this collection (did you mean "midonet_host_deadline"?)'),
        ("midonet_host_deadline", "abc", "midonet_host_deadline=abc is not a number of seconds from 1 to 3600"),
        ("midonet_fail_on", "fial", 'did you mean "fail"?'),
        ("midonet_layers", "underlai", 'did you mean "underlay"?'),
        ("midonet_require", "tunnels,metadata", "midonet_require=metadata can never be met"),
        ("midonet_require", "vteps", "midonet_require=vteps can never be met"),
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
        ("zookeeper_disk_fail_ratio", "90", "90 is not a ratio from 0 to 1"),
        ("bgp_uplink_significance", "5", "5 is not a probability"),
        ("agent_log_recent_s", "-300", "-300 is not a number of 0 or more"),
        ("underlay_vm_mtu", "0", "0 is not an MTU"),
        ("midonet_service", "22", "midonet_service=22 must begin with a protocol: write tcp/22"),
    ],
)
def test_a_wrong_option_is_refused_with_a_hint(in_process, name, value, message):
    assert message in in_process.refusal("troubleshoot", {name: value})


def test_ansible_shows_a_refusal_as_one_line(ansible):
    ended = ansible.play("troubleshoot", "-e", "midonet_host_deadlin=5")
    assert (ended.code, len(ended.lines)) == (EXIT_ERROR, 1), ended.output
    assert ended.lines[0].startswith("ERROR: ") and 'did you mean "midonet_host_deadline"?' in ended.lines[0]
    assert not ansible.records()


def test_what_ansible_cuts_off_at_a_blank_is_refused_and_not_shown(ansible):
    ended = ansible.play("troubleshoot", "-e", "midonet_require=tunnels, changes")
    assert (ended.code, len(ended.lines)) == (EXIT_ERROR, 1), ended.output
    assert "ends a value at a blank" in ended.output and "changes" not in ended.output


def test_a_percentage_in_a_file_of_thresholds_is_refused(ansible):
    ansible.write("limits.yml", "zookeeper_disk_fail_ratio: 90")
    ended = ansible.play("troubleshoot", "-e", "@limits.yml")
    assert ended.code == EXIT_ERROR and "90 is not a ratio from 0 to 1" in ended.output, ended.output


def test_watch_refuses_a_wrong_option_too(in_process):
    assert "the group nova is not in the inventory" in in_process.refusal("watch", {"midonet_compute_group": "nova"})


def test_an_empty_inventory_is_refused(ansible):
    ansible.write("fleet.yml", "all: {hosts: {}}")
    ended = ansible.play("troubleshoot")
    assert ended.code == EXIT_ERROR and "no host in any of the groups" in ended.output, ended.output


def test_an_inventory_without_any_of_our_groups_is_refused(in_process):
    in_process.write("fleet.yml", "all: {children: {web: {hosts: {w1: }}}}")
    ended = in_process.play("troubleshoot", "--limit", "w1")
    assert ended.code == EXIT_ERROR and "no host in any of the groups" in ended.output, ended.output


def test_a_limit_that_excludes_all_our_groups_is_refused(ansible):
    (ansible.path / "fleet.yml").write_text("all: {children: {web: {hosts: {w1: }}, compute: {hosts: {c1: }}}}")
    ended = ansible.play("troubleshoot", "--limit", "w1")
    assert ended.code == EXIT_ERROR
    assert "--limit w1 matches no host in the groups" in ended.output


def test_a_limit_that_matches_no_host_is_ansibles_own_error(ansible):
    assert ansible.play("troubleshoot", "--limit", "nosuch").code == 1


@pytest.mark.parametrize(
    ("text", "message"),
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
def test_a_mistake_in_a_file_of_site_checks_is_refused_with_the_files_name(in_process, text, message):
    (in_process.path / "own.yml").write_text(text)
    line = in_process.refusal("troubleshoot", {"midonet_check_paths": "own.yml"})
    assert "own.yml" in line
    assert message in line


def test_a_waiver_of_a_check_that_does_not_exist_is_refused(in_process):
    (in_process.path / "waivers.yml").write_text("- {check: underlay.link.carier, reason: known, until: 2099-01-01}\n")
    line = in_process.refusal("troubleshoot", {"midonet_waivers": "waivers.yml"})
    assert 'waivers.yml:1: waiver 1: there is no check underlay.link.carier (did you mean "underlay.link.carrier"?)' in line


@pytest.mark.parametrize(
    ("playbook", "variables", "message"),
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
def test_an_unusable_record_or_an_option_of_another_playbook_is_refused(in_process, playbook, variables, message):
    (in_process.path / "text").write_text("nonsense")
    assert message in in_process.refusal(playbook, variables)


@pytest.mark.parametrize(
    ("playbook", "name", "takers"),
    [
        *((playbook, "midonet_record", "analyse, what_if, locate and trace") for playbook in ("troubleshoot", "smoke", "compare", "merge")),
        *((playbook, "midonet_before", "compare") for playbook in ("troubleshoot", "analyse", "locate")),
        ("watch", "midonet_after", "compare"),
        ("analyse", "midonet_records", "merge"),
    ],
)
def test_a_record_that_the_playbook_would_ignore_is_refused(in_process, playbook, name, takers):
    assert f"{name} only works with {takers}" in in_process.refusal(playbook, {name: "latest"})


def test_a_guard_refuses_a_record_that_it_would_ignore(in_process):
    assert "midonet_record only works with analyse" in in_process.refusal("role", {"midonet_record": "latest"}, role="zookeeper")


def test_a_record_in_the_inventory_may_be_meant_for_another_playbook(in_process):
    in_process.write("more.ini", "[all:vars]\nmidonet_record=latest\n")
    ended = in_process.play("troubleshoot", "-i", "more.ini", "-e", "midonet_dry_run=true")
    assert ended.code == EXIT_OK, ended.output


def test_a_refusal_is_also_a_json_document(ansible):
    ended, document = ansible.run_with_json_callback("ansible-playbook", "midonet.diagnostics.analyse", "-v")
    assert (ended.code, document["failed"], document["outcome"]) == (EXIT_ERROR, True, "error"), ended.output
    assert "there is no record in records" in document["error"] and document["error"] in ended.output


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("midonet_before", "nowhere does not exist"),
        ("midonet_after", "midonet_before is missing"),
        ("midonet_befor", 'midonet_befor is not an option of this collection (did you mean "midonet_before"?)'),
    ],
)
def test_compare_refuses_to_run_without_an_earlier_record(in_process, name, message):
    assert message in in_process.refusal("compare", {name: "nowhere"})


def test_compare_gives_no_verdict_if_ansible_cannot_start_it(ansible):
    ended = ansible.playbook("compare", "-e", "ansible_connection=nosuch")
    assert ended.code not in VERDICT_CODES and "nosuch" in ended.output, ended.output


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("midonet_fail_on", "fial", 'did you mean "fail"?'),
        ("zookeeper_fail_on", "fial", "zookeeper_fail_on=fial is not one of fail, warn, never"),
        ("zookeeper_fail_onn", "fail", 'did you mean "zookeeper_fail_on"?'),
        ("zookeeper_latency_fail_ms", "much", 'threshold zookeeper_latency_fail_ms: "much" is not a number'),
        ("zookeeper_latency_fail_ms", [1], "is not a number"),
    ],
)
def test_a_role_refuses_a_wrong_option(in_process, name, value, message):
    assert message in in_process.refusal("role", {name: value}, role="zookeeper")


def test_ansible_debug_is_refused_because_it_would_print_secrets(tmp_path):
    ansible = AnsibleRunner(tmp_path)  # without a fork server, which would print from its first import on
    ended = ansible.play("troubleshoot", ANSIBLE_DEBUG="1")
    assert ended.code == EXIT_ERROR
    assert "ANSIBLE_DEBUG prints host output" in ended.output
    assert not ansible.records()


def test_an_unknown_connection_plugin_gives_no_verdict(ansible):
    """The task that opens the record fails before our code runs, for which Ansible would normally exit with 2."""
    ended = ansible.play("troubleshoot", "-e", "ansible_connection=nosuch")
    assert ended.code not in VERDICT_CODES, ended.output
    assert "nosuch" in ended.output
    assert not ansible.records()


@pytest.mark.parametrize(
    ("playbook", "option"),
    [
        ("troubleshoot", "ansible_become_method=nosuch"),
        ("smoke", "ansible_host={{ nothing_of_this_name }}"),
        pytest.param("gather", "ansible_become_method=nosuch"),
    ],
)
def test_a_setting_that_keeps_ansible_from_every_host_gives_no_verdict(ansible, playbook, option):
    ended = ansible.play(playbook, "--become", "-e", option)
    assert ended.code not in VERDICT_CODES, ended.output
    assert "Ansible could not query any host: " in ended.output


@pytest.mark.parametrize("tags", ["all", "midonet_overlay"])
def test_skipping_the_tag_always_gives_no_verdict(ansible, tags):
    ended = ansible.play("smoke", "--skip-tags", "always", "--tags", tags)
    assert ended.code not in VERDICT_CODES, ended.output
    assert "no record was opened" in ended.output


def test_the_clones_configuration_refuses_an_inventory_that_is_only_partly_parsed(ansible):
    (ansible.path / "broken.yml").write_text("all: {children: {compute: {hosts: {c3: }}")
    ended = ansible.play("gather", "-i", "broken.yml", **CLONE_CONFIG)
    assert ended.code not in VERDICT_CODES, ended.output
    assert "broken.yml" in ended.output
    assert not ansible.records()


@pytest.mark.parametrize(
    "task",
    [
        "Name the causes and write the reports",
        "Set the exit code",
    ],
)
def test_starting_at_a_later_task_gives_no_verdict(ansible, task):
    """Ansible gathers facts if it starts at the first task of a play, so the host needs a Python."""
    ended = ansible.play("troubleshoot", "--start-at-task", task, "--limit", "c1", "-e", f"ansible_python_interpreter={sys.executable}")
    assert ended.code not in VERDICT_CODES, ended.output
    assert "record" in ended.output
