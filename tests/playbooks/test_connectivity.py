"""The connectivity test in the playbooks. The hosts are replayed from records of real agents, so nothing is created."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import AnsibleRunner

FLEET = """
all:
  children:
    compute: {hosts: {compute1: {ansible_host: 192.0.2.11}, compute2: {ansible_host: 192.0.2.12}}}
    gateway: {hosts: {gw1: {ansible_host: 192.0.2.21}}}
    zookeeper: {hosts: {nsdb1: {ansible_host: 192.0.2.10}}}
    api: {hosts: {nsdb1: }}
"""
# The recorded hosts ran no time daemon.
WAIVERS = [{"check": "underlay.time.synced", "reason": "no NTP", "until": "2999-01-01"}]
TESTED = "4 functions seen working"


def replay(ansible: AnsibleRunner, name: str) -> Path:
    """Set up the fleet to replay this record, and return the record's path."""
    record = unpack(f"connectivity-{name}", ansible.path)
    (ansible.path / "waivers.yml").write_text(json.dumps(WAIVERS))
    (ansible.path / "fleet.yml").write_text(f"{FLEET}  vars: {{midonet_replay: {record}, midonet_waivers: waivers.yml}}")
    return record


def commands_run(ansible: AnsibleRunner) -> str:
    return "".join(path.read_text() for path in ansible.records()[-1].glob("hosts/*/connectivity.evidence"))


@pytest.mark.parametrize("arguments", [["connectivity"], ["smoke", "-e", "midonet_connectivity=true"]], ids=lambda words: words[0])
def test_it_runs_when_asked(ansible: AnsibleRunner, arguments: list[str]) -> None:
    replay(ansible, "healthy")
    ended = ansible.play(*arguments)
    assert ended.code == 0 and TESTED in ended.lines[-1], ended.output
    assert "connectivity.remove" in commands_run(ansible)


@pytest.mark.newest_only
def test_it_does_not_run_unasked(in_process: InProcess) -> None:
    replay(in_process, "healthy")
    ended = in_process.play("smoke")
    assert ended.lines[-1].startswith("healthy: no fault found; 4 functions not tested"), ended.output
    assert not commands_run(in_process)


@pytest.mark.slow
@pytest.mark.newest_only
@pytest.mark.parametrize(
    ("removed", "limit", "refusal"),
    [
        ("compute2", "all", "this job lacks compute2, as a slice does"),
        ("compute2", "all:!compute1", "which is more than its limit excludes"),
        ("no host", "all:!compute1", None),
    ],
)
def test_a_worker_refuses_it_in_a_slice_but_not_for_a_limit(in_process: InProcess, removed: str, limit: str, refusal: str | None) -> None:
    replay(in_process, "healthy")
    inventory = in_process.path / "fleet.yml"
    inventory.write_text(re.sub(f", {removed}: {{.*?}}", "", inventory.read_text()))
    ended = in_process.play("connectivity", "--limit", limit, AWX_ISOLATED_DATA_DIR=str(in_process.path))
    assert (ended.code == 4, bool(commands_run(in_process))) == (bool(refusal), not refusal), ended.output
    assert (refusal or "") in " ".join(ended.output.split())


@pytest.mark.representative
def test_check_mode_only_says_what_it_would_create(ansible: AnsibleRunner) -> None:
    replay(ansible, "healthy")
    ended = ansible.play("connectivity", "--check")
    assert "would create on compute1, compute2, gw1" in ended.output
    assert TESTED not in ended.output
    assert not commands_run(ansible)


@pytest.mark.slow
@pytest.mark.newest_only
def test_no_host_is_touched_if_the_network_was_not_created(in_process: InProcess) -> None:
    (replay(in_process, "healthy") / "hosts/nsdb1/connectivity.evidence").unlink()
    ended = in_process.play("connectivity")
    assert ended.code == 2 and ended.lines[-1].startswith("incomplete"), ended.output
    assert "state=ok" not in commands_run(in_process)


@pytest.mark.slow
@pytest.mark.newest_only
def test_a_test_without_a_pair_is_incomplete(in_process: InProcess) -> None:
    replay(in_process, "healthy")
    ended = in_process.play("connectivity", "--limit", "compute1,nsdb1")
    assert ended.code == 2 and "sent no packet through a tunnel" in ended.lines[-1], ended.output


@pytest.mark.slow
@pytest.mark.newest_only
def test_only_another_test_confirms_the_fix(in_process: InProcess) -> None:
    replay(in_process, "tcp-dropped")
    assert in_process.play("connectivity").code == 2
    replay(in_process, "healthy")
    (command,) = json.loads((in_process.records()[0] / "diagnosis.json").read_text())["causes"][0]["confirm"]
    untested = in_process.play("troubleshoot")
    assert "not checked again: " in untested.output
    assert "; needs -e midonet_connectivity=true" in " ".join(untested.output.split())
    assert "not checked again" in untested.lines[-1]
    ended = in_process.run(*shlex.split(command))
    assert "fixed: " in ended.output and "not checked again" not in ended.output, ended.output
    assert ended.code == 0 and TESTED in ended.lines[-1], ended.output


@pytest.mark.parametrize(("serial", "said"), [(0, "routed TCP"), (2, "use it in a play without serial")])
def test_the_role_in_an_operator_s_play(ansible: AnsibleRunner, serial: int, said: str) -> None:
    replay(ansible, "tcp-dropped")
    play = {"hosts": "all", "gather_facts": False, "serial": serial, "roles": ["midonet.diagnostics.connectivity"]}
    (ansible.path / "own.yml").write_text(json.dumps([play]))
    ended = ansible.run("ansible-playbook", "own.yml", "-i", "fleet.yml", "-e", "connectivity_fail_on=fail")
    assert ended.code != 0 and said in " ".join(ended.output.split()), ended.output
