# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology comes from the first host that can read NSDB. Here that is zk1, and only its snapshot has a disabled router."""

from __future__ import annotations

import json
import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import HEALTHY_RECORD, fleet_replaying, replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED

NSDB = "topology.nsdb"
ROUTER = "0df2aaaa-0000-4000-8000-000000000001"
PORT = "0df2aaaa-0000-4000-8000-000000000002"


def snapshot(gateway_id: str) -> str:
    """Return an NSDB snapshot with a disabled router that has a port on this gateway."""
    nodes = {
        "Router": [{"at": [ROUTER], "name": "only-in-nsdb", "port_ids": [PORT]}],
        "Port": [{"at": [PORT], "router_id": ROUTER, "host_id": gateway_id, "interface_name": "eth2", "admin_state_up": True}],
        "PortActive": [],
        "BgpStatus": [],
    }
    about = {"type": "v5", "listed": {kind: len(listed) for kind, listed in nodes.items()}}
    return "".join(f"### {name}\n{json.dumps(value)}\n" for name, value in {"reading": about, **nodes}.items())


@pytest.fixture
def cloud(tmp_path) -> tuple[str, ...]:
    """Write a record in which zk1 has the snapshot, and return the arguments that replay it."""
    record = Record.open(shutil.copytree(HEALTHY_RECORD, tmp_path / "cloud"))
    record.add_evidence("api1", [Output(NSDB, state="failed", exit_code=69, stderr="no Python\n")])
    gateway_id = facts_of(record, "gw1")["agent"]["host_id"]
    record.add_evidence("zk1", [Output(NSDB, state="ok", exit_code=0, stdout=snapshot(gateway_id))])
    return fleet_replaying(record.path)


@pytest.mark.parametrize("limit", ["all", "!api"], ids=["the API host cannot", "the API host is excluded"])
def test_another_host_reads_nsdb_in_place_of_the_api_host(in_process, cloud, limit):
    ended = in_process.playbook("troubleshoot", *cloud, "--limit", limit, "-e", "midonet_layers=topology")
    assert ended.code == EXIT_FAILED and "only-in-nsdb" in ended.output, ended.output
    diagnosis = in_process.last_diagnosis()
    assert not diagnosis["coverage"]["hosts"]["incomplete"]
    findings = {finding["check"]: finding for cause in diagnosis["causes"] for finding in cause["findings"]}
    assert ("zk1", NSDB) in [(source["host"], source["command_id"]) for source in findings["topology.router.state"]["evidence"]]


def test_a_disabled_router_is_not_called_fixed_when_nsdb_can_no_longer_be_read(in_process, cloud, monkeypatch):
    count_replays_as_live(monkeypatch)
    in_process.playbook("troubleshoot", *cloud, "-e", "midonet_layers=topology")
    Record.open(in_process.path / "cloud").forget_outputs("zk1", [NSDB])
    ended = in_process.playbook("troubleshoot", *cloud, "-e", "midonet_layers=topology")
    assert not in_process.last_diagnosis()["causes"], ended.output
    assert "not checked again" in ended.output and "fixed: " not in ended.output, ended.output


def test_a_role_on_the_api_host_delegates_reading_nsdb_to_another_host(ansible, cloud):
    ended = ansible.own_playbook([{"hosts": "api", "roles": ["midonet.diagnostics.topology"]}], *cloud, "-e", "topology_fail_on=fail")
    assert "only-in-nsdb" in ended.output, ended.output


@pytest.mark.parametrize(("host", "source"), [("zk1", "nsdb"), ("api1", "api")])
def test_topology_info_queries_the_api_only_if_its_host_cannot_read_nsdb(in_process, cloud, host, source):
    result = in_process.module("topology_info", host, {"query": "topology.origin.source"}, *cloud)
    assert result == {"changed": False, "result": source}


# ---- midonet_since, on a real record whose ZooKeeper logs reach back to 16:14 and include five faults


@pytest.mark.representative
def test_compare_can_take_the_earlier_topology_from_zookeepers_logs(ansible):
    replay(ansible, "past-five-faults")
    ended = ansible.play("compare", "-e", "midonet_since=12m")
    assert ended.code == EXIT_FAILED and "Only the virtual topology was compared" in ended.text, ended.output


def test_a_time_before_the_oldest_log_is_refused(in_process):
    replay(in_process, "past-five-faults")
    ended = in_process.play("compare", "-e", "midonet_since=2h")
    assert ended.code == EXIT_ERROR and "The oldest possible time is 16:14:" in ended.text, ended.output


def test_a_trace_to_a_floating_ip_that_is_gone_says_that_it_worked_at_that_time(in_process):
    replay(in_process, "past-five-faults")
    ended = in_process.play("trace", "-e", "midonet_since=12m midonet_from=external midonet_to=203.0.113.22")
    assert ended.code == EXIT_ERROR and "let icmp from an external host to web2 pass" in ended.text, ended.output
