"""Playbooks and roles run as many confirmation rounds as a finding needs. The hosts are replayed from a record of such rounds."""

from __future__ import annotations

import json

import pytest

from tests.support.edits import Edit, unresponsive
from tests.support.nova_edits import INACTIVE, NO_DOMAIN, READER, no_tap
from tests.support.records import record_with
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import AnsibleRunner

NOT_YET = [no_tap(), NO_DOMAIN]
GUARD = [{"hosts": "compute", "gather_facts": False, "roles": [{"role": "midonet.diagnostics.vm", "vm_fail_on": "fail"}]}]


def replay(ansible: AnsibleRunner, *snapshots: list[Edit], name: str = "nova-healthy") -> None:
    record = record_with(ansible.path, *snapshots, name=name)
    groups = {"compute": ["compute1", "gw1"], "gateway": ["gw1"], "zookeeper": [READER], "api": [READER]}
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
    variables = {"midonet_replay": str(record.path), "ansible_connection": "local"}
    (ansible.path / "fleet.yml").write_text(json.dumps({"all": {"children": children, "vars": variables}}))


def test_a_run_with_tags_collects_until_the_port_is_settled(ansible: AnsibleRunner) -> None:
    replay(ansible, NOT_YET, [INACTIVE], [])
    ended = ansible.play("smoke", "--tags", "midonet_vm,midonet_agent")
    assert ended.code == 0, ended.output
    assert sorted(path.name for path in ansible.records()[0].glob("looks/*")) == ["1", "2"]


@pytest.mark.newest_only
@pytest.mark.parametrize(("later_edits", "code"), [([], 0), ([unresponsive("compute1")], 2)], ids=["gone", "unsettled"])
def test_a_role_confirms_its_findings_too(later_edits: list[Edit], code: int, ansible: AnsibleRunner) -> None:
    replay(ansible, NOT_YET, later_edits)
    (ansible.path / "guard.yml").write_text(json.dumps(GUARD))
    ended = ansible.run("ansible-playbook", "-i", "fleet.yml", "guard.yml")
    assert (ended.code, "not confirmed" in ended.output) == (code, bool(code)), ended.output


@pytest.mark.slow
@pytest.mark.newest_only
def test_an_agent_without_a_result_is_watched(in_process: InProcess) -> None:
    replay(in_process, [], [], name="nova-agent-hung-on-quiet-host")
    ended = in_process.play("smoke")
    assert (ended.code, "watching compute1" in ended.output) == (2, True), ended.output
