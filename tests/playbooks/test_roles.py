# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The role zookeeper in an operator's own play. test_guards.py has what every role must find."""

from __future__ import annotations

import re
import sys
from pathlib import Path

from tests.support.runs.replays import BROKEN_RECORD, HEALTHY_RECORD
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, AnsibleRunner, read_json

ROLE = "midonet.diagnostics.zookeeper"


def inventory(ansible: AnsibleRunner, record: Path, **hosts_by_group: list[str]) -> tuple[str, ...]:
    """Write servers.yml with these groups, whose hosts replay the record, and return the arguments that select it."""
    groups = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in hosts_by_group.items()}
    ansible.write("servers.yml", {"all": {"children": groups, "vars": {"ansible_connection": "local", "midonet_replay": str(record)}}})
    return "-i", "servers.yml"


def test_by_default_a_role_prints_and_exports_its_findings_but_fails_no_host(ansible: AnsibleRunner) -> None:
    """The inventory has none of our groups. zk2 has a full disk."""
    save_findings = {
        "ansible.builtin.copy": {"content": "{{ zookeeper_findings | to_json }}", "dest": "findings.json"},
        "vars": {"ansible_python_interpreter": sys.executable},
    }
    play = {"hosts": "web", "roles": [ROLE], "post_tasks": [save_findings]}
    ended = ansible.own_playbook([play], *inventory(ansible, BROKEN_RECORD, web=["zk2"]))

    assert ended.code == EXIT_OK, ended.output
    findings = read_json(ansible.path / "findings.json")
    assert {finding["host"] for finding in findings} == {"zk2", ""}  # findings about the whole ensemble have no host
    assert any(finding["status"] == "fail" for finding in findings)
    assert re.search(r"(?ms)^ 1  possible cause: zk2: [^\n]*/var/lib/zookeeper.*\n    fix +Free space on", ended.output), ended.output
    assert "could explain it (underlay)" in ended.output


def test_a_role_with_a_threshold_fails_its_host_and_gives_the_fix(ansible: AnsibleRunner) -> None:
    hosts = inventory(ansible, BROKEN_RECORD, web=["zk2"])
    ended = ansible.own_playbook([{"hosts": "web", "roles": [ROLE]}], *hosts, "-e", "zookeeper_fail_on=fail")
    assert ended.code == EXIT_FAILED and "; fix: " in ended.output, ended.output


def test_a_wrong_option_is_an_ordinary_failure_of_the_play(ansible: AnsibleRunner) -> None:
    ended = ansible.own_playbook([{"hosts": "z1", "roles": [ROLE]}], "-i", "fleet.yml", "-e", "zookeeper_fail_on=fial")
    assert ended.code == EXIT_FAILED, ended.output
    assert "zookeeper_fail_on=fial is not one of fail, warn, never" in ended.output


def test_a_role_prints_commands_with_the_login_of_its_play(ansible: AnsibleRunner) -> None:
    play = {"hosts": "zk2", "become": True, "remote_user": "ops", "roles": [ROLE]}
    ended = ansible.own_playbook([play], *inventory(ansible, BROKEN_RECORD, zookeeper=["zk2"]))
    assert "ansible zk2 -i servers.yml --user ops --become -m" in ended.output, ended.output


def test_a_role_fails_the_other_members_while_one_is_in_maintenance(ansible: AnsibleRunner) -> None:
    """Restarting another server would cost the quorum. midonet_maintenance also names a host that does not exist."""
    hosts = inventory(ansible, HEALTHY_RECORD, zookeeper=["zk1", "zk2", "zk3"], repair=["zk3"])
    ended = ansible.own_playbook(
        [{"hosts": "zookeeper", "roles": [ROLE]}], *hosts, "-e", "zookeeper_fail_on=fail midonet_maintenance=repair,zk9"
    )
    assert ended.code == EXIT_FAILED, ended.output
    assert set(re.findall(r"zk3 \(in the same group as (\w+)\) is out of service", ended.output)) == {"zk1", "zk2"}, ended.output
    assert "no host of the inventory matches zk9" in ended.output
