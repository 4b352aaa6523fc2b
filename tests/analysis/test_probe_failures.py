# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Break each remote probe on the healthy fleet, while the run cannot log in to the probed hosts."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.cases.test_cases import HERE, Fleets, fleets, write_record  # noqa: F401, a fixture

WORDS = [f"zookeeper.{word}" for word in ("ruok", "srvr", "mntr", "isro", "cons", "conf")]
SILENCE = {"regex": [["(?s).+", ""]], "state": "failed", "rc": 1}
AGENTS = ["compute1", "compute2", "compute3", "compute4", "compute5", "compute6", "gw1", "gw2"]
NOBODY_REACHES_CAS1 = {"hosts": AGENTS, "item": "nsdb.cassandra_connect", "replace": [["1.16 9042 open", "1.16 9042 timeout"]]}
# By host: the commands to break, the remote probe that follows, and the check. zk2 has no clients.
PROBES = {
    "zk2": (WORDS, "zookeeper@172.16.2.12:2181", "zookeeper.ruok"),
    "cas1": (["cassandra.native_handshake"], "cassandra@172.16.1.16:9042", "cassandra.native_port"),
    "api1": (["api.http", "topology.rest"], "api@172.16.1.21:8181", "api.http"),
}


@pytest.fixture
def edited(tmp_path: Path, fleets: Fleets) -> Any:  # noqa: F811
    def write(*edits: dict[str, Any], confirmation_rounds: int = 0) -> Record:
        write_record(HERE, {"base": "healthy", "looks": confirmation_rounds, "edits": edits}, tmp_path / "record", fleets)
        return Record.open(tmp_path / "record")

    return write


def silenced(host: str, command_ids: list[str]) -> list[dict[str, Any]]:
    return [{"hosts": [host], "item": command_id, **SILENCE} for command_id in command_ids]


def causes(diagnosis: Any) -> list[str]:
    return [finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]]


def shut_out(record: Record, host: str, state: Any, reason: str) -> None:
    shutil.rmtree(record.path / "hosts" / host)
    record.write_host_output(host, record.planned(host).groups, 1, state, reason, ())


@pytest.mark.parametrize("result", ["served", "failed"])
@pytest.mark.parametrize("host", PROBES)
def test_a_client_decides_whether_an_unresponsive_server_is_down(host: str, result: str, edited: Any) -> None:
    command_ids, target, check = PROBES[host]
    record = edited(*silenced(host, command_ids))
    assert plan_probes(Analysis(record)).params["compute1"]["remote_probes"] == [target]
    record.add_evidence("compute1", [Output("nsdb.remote_probes", 2, exit_code=0, stdout=f"{target} {result}\n")])
    diagnosis = Analysis.open(record.path).diagnosis
    assert causes(diagnosis) == ([] if result == "served" else [check])
    assert ("could not query" in screen(diagnosis, 200)) is (result == "served")
    assert diagnosis["verdict"]["exceeded"] or host == "cas1"  # nodetool has answered for it


def test_a_listening_server_that_refuses_us_is_probed_from_a_client(edited: Any) -> None:
    record = edited(*({"hosts": ["zk2"], "item": word, "refused": True} for word in WORDS))
    assert plan_probes(Analysis(record)).params["compute1"]["remote_probes"] == [PROBES["zk2"][1]]


def test_a_confirmation_keeps_the_result_of_the_remote_probe(edited: Any) -> None:
    record = edited(*silenced("zk2", WORDS), confirmation_rounds=1)
    record.add_evidence("compute1", [Output("nsdb.remote_probes", 2, exit_code=0, stdout=f"{PROBES['zk2'][1]} served\n")])
    assert causes(Analysis.open(record.path).diagnosis) == []


def test_a_failed_remote_probe_outweighs_sessions(edited: Any) -> None:
    record = edited(*silenced("zk3", WORDS))
    record.add_evidence("compute1", [Output("nsdb.remote_probes", 2, exit_code=0, stdout="zookeeper@172.16.2.13:2181 failed\n")])
    assert causes(Analysis.open(record.path).diagnosis) == ["zookeeper.ruok"]


@pytest.mark.parametrize("mode", ["observer", "read-only"])
def test_a_later_reply_must_show_a_serving_mode(mode: str, edited: Any) -> None:
    silence = [{**edit, "rounds": [1]} for edit in silenced("zk2", WORDS)]
    record = edited(*silence, {"hosts": ["zk2"], "item": "zookeeper.srvr", "replace": [["follower", mode]]})
    assert bool(Analysis(record).diagnosis["causes"]) is (mode == "read-only")


def test_nodetool_does_not_speak_for_a_node_that_no_client_can_connect_to(edited: Any) -> None:
    record = edited(*silenced("cas1", ["cassandra.native_handshake"]), NOBODY_REACHES_CAS1)
    assert causes(Analysis(record).diagnosis) == ["cassandra.native_port"]


def test_a_lost_tunnel_address_is_not_replaced_by_that_for_management(edited: Any) -> None:
    record = edited({"hosts": ["compute1"], "item": "underlay.ip_addr", "regex": [["^.*inet 172.16.1.41/.*\n(?: +valid.*\n)?", ""]]})
    fixes = " ".join(cause["remedy"] for cause in Analysis(record).diagnosis["causes"])
    assert "address ADDRESS" in fixes


def test_an_api_that_cannot_read_nsdb_is_not_said_to_serve(edited: Any) -> None:
    error = {"hosts": ["api1"], "item": "topology.rest", "regex": [["(### /hosts\nHTTP/1..) 200 OK", "\\1 503 Service Unavailable"]]}
    record = edited(*silenced("api1", ["api.http"]), error)
    record.add_evidence("compute1", [Output("nsdb.remote_probes", 2, exit_code=0, stdout="api@172.16.1.21:8181 served\n")])
    diagnosis = Analysis.open(record.path).diagnosis
    assert causes(diagnosis) == ["api.http"]
    assert "could not query" not in screen(diagnosis, 200)


def test_nodetool_alone_does_not_make_an_unresponsive_cassandra_healthy(edited: Any) -> None:
    diagnosis = Analysis(edited(*silenced("cas1", ["cassandra.native_handshake"]))).diagnosis
    assert not diagnosis["causes"]
    assert any("could not query Cassandra" in group["reason"] for group in diagnosis["unknown"])


@pytest.mark.parametrize(("followers", "expected"), [(2, []), (1, ["zookeeper.ruok"])])
def test_sessions_do_not_speak_for_a_follower_that_the_leader_has_lost(followers: int, expected: list[str], edited: Any) -> None:
    elsewhere = {"hosts": ["api1"], "item": "topology.nsdb", "replace": [["172.16.1.11:2181", "172.16.2.12:2181"]]}
    count = {"hosts": ["zk3"], "item": "zookeeper.mntr", "replace": [["synced_followers\t2", f"synced_followers\t0{followers}"]]}
    assert causes(Analysis(edited(*silenced("zk1", WORDS), elsewhere, count)).diagnosis) == expected


@pytest.mark.parametrize("listens", [True, False])
def test_vtysh_may_reach_another_daemon(listens: bool, edited: Any) -> None:
    edits = [{"hosts": ["gw1"], "item": "bgp.summary", "regex": [["(?s)(### \\S+\n).*", "\\1% BGP instance not found\n"]]}]
    if not listens:
        edits.append({"hosts": ["gw1"], "item": "underlay.sockets", "regex": [["^.*:179 .*\n", ""]]})
    diagnosis = Analysis(edited(*edits)).diagnosis
    assert causes(diagnosis) == ([] if listens else ["bgp.process"])
    assert ("could not query bgpd" in screen(diagnosis, 200)) is listens


def test_each_access_problem_gets_its_reason_and_its_own_advice(edited: Any) -> None:
    # The reasons are from a run against OpenSSH 10.6, sudo and sudo-rs 0.2.15.
    problems = [
        ("not_reached", "ops@127.0.0.1: Permission denied (publickey,password).", "--private-key"),
        ("not_reached", "Host key verification failed.", "compare the fingerprint"),
        ("failed", "sudo: interactive authentication is required", "ansible_become_exe"),
        ("failed", "sudo: the password is wrong", "right password with -K"),
        ("failed", "no response within 35 s", "midonet_host_deadline"),
    ]
    record = edited()
    for number, (state, reason, _advice) in enumerate(problems, start=1):
        shut_out(record, f"compute{number}", state, reason)
    text = screen(Analysis.open(record.path).diagnosis, 200)
    assert [(reason in text, text.count(advice)) for _state, reason, advice in problems] == [(True, 1)] * len(problems)


@pytest.mark.parametrize("responsive", [0, 13])
def test_a_run_that_checked_nothing_is_not_offered_exit_code_0(responsive: int, edited: Any) -> None:
    record = edited()
    for host in record.hosts()[responsive:]:
        shut_out(record, host, "failed", "sudo: the password is wrong")
    assert ("midonet_accept_incomplete" in screen(Analysis.open(record.path).diagnosis)) is bool(responsive)


def test_a_host_that_refuses_the_login_is_not_called_down(edited: Any) -> None:
    record = edited(NOBODY_REACHES_CAS1)
    shut_out(record, "cas1", "failed", "sudo: the password is wrong")
    assert Analysis.open(record.path).diagnosis["causes"][0]["title"].startswith("cas1 is up, but")
