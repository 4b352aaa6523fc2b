# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connectivity test in the playbooks. The hosts are replayed from records of real agents, so nothing is created."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner

AGENT_ADDRESSES = {"compute1": "192.0.2.11", "compute2": "192.0.2.12", "gw1": "192.0.2.21"}
TEST_PASSED = "4 network services working"


def set_up_fleet(runner: AnsibleRunner, record_name: str, without: str = "") -> Path:
    """Write an inventory that replays the record connectivity-NAME, and return the record's path."""
    record = unpack(f"connectivity-{record_name}", runner.path)
    agents = {host: {"ansible_host": address} for host, address in AGENT_ADDRESSES.items() if host != without}
    gateways, servers = {"gw1": agents.pop("gw1")}, {"nsdb1": {"ansible_host": "192.0.2.10"}}
    groups = {"compute": {"hosts": agents}, "gateway": {"hosts": gateways}, "zookeeper": {"hosts": servers}, "api": {"hosts": servers}}
    runner.write("waivers.yml", [{"check": "underlay.time.synced", "reason": "the recorded hosts ran no NTP", "until": "2999-01-01"}])
    runner.write("fleet.yml", {"all": {"children": groups, "vars": {"midonet_replay": str(record), "midonet_waivers": "waivers.yml"}}})
    return record


def connectivity_evidence(runner: AnsibleRunner) -> str:
    """Return what the last run has recorded of the connectivity test's commands. It is empty if none was tried."""
    return "".join(path.read_text() for path in runner.records()[-1].glob("hosts/*/connectivity.evidence"))


@pytest.mark.representative
def test_the_playbook_runs_the_test_and_removes_its_network(ansible: AnsibleRunner) -> None:
    set_up_fleet(ansible, "healthy")
    ended = ansible.play("connectivity")
    assert ended.code == EXIT_OK and TEST_PASSED in ended.lines[-1], ended.output
    assert "connectivity.remove" in connectivity_evidence(ansible)


def test_smoke_runs_the_test_on_request(in_process: InProcess) -> None:
    set_up_fleet(in_process, "healthy")
    ended = in_process.play("smoke", "-e", "midonet_connectivity=true")
    assert ended.code == EXIT_OK and TEST_PASSED in ended.lines[-1], ended.output
    assert "connectivity.remove" in connectivity_evidence(in_process)


def test_smoke_does_not_run_the_test_by_default(in_process: InProcess) -> None:
    set_up_fleet(in_process, "healthy")
    ended = in_process.play("smoke")
    assert ended.lines[-1].startswith("healthy: no fault found; 4 network services not tested"), ended.output
    assert not connectivity_evidence(in_process)


@pytest.mark.parametrize(
    ("limit", "refusal"), [("all", "this job lacks compute2, as a slice does"), ("all:!compute1", "which is more than its limit excludes")]
)
def test_an_awx_worker_refuses_the_test_if_its_inventory_is_a_slice(in_process: InProcess, limit: str, refusal: str) -> None:
    """AWX does not mark a job as sliced. A slice shows in that the job lacks more live agents than --limit explains."""
    set_up_fleet(in_process, "healthy", without="compute2")
    ended = in_process.play("connectivity", "--limit", limit, AWX_ISOLATED_DATA_DIR=str(in_process.path))
    assert ended.code == EXIT_ERROR and refusal in ended.text, ended.output
    assert not connectivity_evidence(in_process)


def test_an_awx_worker_runs_the_test_if_only_a_limit_excludes_hosts(in_process: InProcess) -> None:
    set_up_fleet(in_process, "healthy")
    ended = in_process.play("connectivity", "--limit", "all:!compute1", AWX_ISOLATED_DATA_DIR=str(in_process.path))
    assert ended.code != EXIT_ERROR, ended.output
    assert connectivity_evidence(in_process)


def test_check_mode_only_says_what_it_would_create(ansible: AnsibleRunner) -> None:
    set_up_fleet(ansible, "healthy")
    ended = ansible.play("connectivity", "--check")
    assert "would create on compute1, compute2, gw1" in ended.output
    assert TEST_PASSED not in ended.output
    assert not connectivity_evidence(ansible)


def test_no_host_is_touched_if_the_test_network_was_not_created(in_process: InProcess) -> None:
    record = set_up_fleet(in_process, "healthy")
    (record / "hosts/nsdb1/connectivity.evidence").unlink()  # the API host creates the network
    ended = in_process.play("connectivity")
    assert ended.code == EXIT_FAILED and ended.lines[-1].startswith("incomplete"), ended.output
    assert "state=ok" not in connectivity_evidence(in_process)


def test_a_test_with_only_one_agent_is_incomplete(in_process: InProcess) -> None:
    set_up_fleet(in_process, "healthy")
    ended = in_process.play("connectivity", "--limit", "compute1,nsdb1")
    assert ended.code == EXIT_FAILED and "sent no packet through a tunnel" in ended.lines[-1], ended.output


def test_only_another_connectivity_test_confirms_that_its_fault_is_fixed(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    count_replays_as_live(monkeypatch)
    set_up_fleet(in_process, "tcp-dropped")
    assert in_process.play("connectivity").code == EXIT_FAILED
    [confirm_command] = in_process.last_diagnosis()["causes"][0]["confirm"]
    set_up_fleet(in_process, "healthy")

    without_test = in_process.play("troubleshoot")
    assert "not checked again: " in without_test.output
    assert "; needs -e midonet_connectivity=true" in without_test.text
    assert "not checked again" in without_test.lines[-1]

    with_test = in_process.run(*shlex.split(confirm_command))
    assert "fixed: " in with_test.output and "not checked again" not in with_test.output, with_test.output
    assert with_test.code == EXIT_OK and TEST_PASSED in with_test.lines[-1], with_test.output


@pytest.mark.parametrize(
    ("serial", "message"),
    [pytest.param(0, "routed TCP", id="it finds the fault"), pytest.param(2, "use it in a play without serial", id="it refuses batches")],
)
def test_the_role_fails_an_operators_own_play(ansible: AnsibleRunner, serial: int, message: str) -> None:
    set_up_fleet(ansible, "tcp-dropped")
    play = {"hosts": "all", "serial": serial, "roles": ["midonet.diagnostics.connectivity"]}
    ended = ansible.own_playbook([play], "-i", "fleet.yml", "-e", "connectivity_fail_on=fail")
    assert ended.code != EXIT_OK and message in ended.text, ended.output
