# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Our own query of a server fails on the lab's healthy fleet, or the run cannot log in. See also ../scenarios/failed-probes.yml."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.analyses import checks_of_causes, diagnose
from tests.support.edits import ChangeOutput, Edit, Unreachable, replaced
from tests.support.records import LAB, record_with

FOUR_LETTER_WORDS = [f"zookeeper.{word}" for word in ("ruok", "srvr", "mntr", "isro", "cons", "conf")]
AGENTS = ["compute1", "compute2", "compute3", "compute4", "compute5", "compute6", "gw1", "gw2"]
WRONG_PASSWORD = "sudo: the password is wrong"


class Server(NamedTuple):
    host: str
    queries: list[str]  # the commands with which the run queries it on its own host
    remote_probe: str  # what a client probes if those fail
    check: str  # which fails if it is down


ZK2 = Server("zk2", FOUR_LETTER_WORDS, "zookeeper@172.16.2.12:2181", "zookeeper.ruok")  # it has no clients
ZK3 = Server("zk3", FOUR_LETTER_WORDS, "zookeeper@172.16.2.13:2181", "zookeeper.ruok")
CAS1 = Server("cas1", ["cassandra.native_handshake"], "cassandra@172.16.1.16:9042", "cassandra.native_port")
API1 = Server("api1", ["api.http", "topology.rest"], "api@172.16.1.21:8181", "api.http")
each_kind_of_server = pytest.mark.parametrize("server", [ZK2, CAS1, API1], ids=lambda server: server.host)


def lab_with(directory: Path, *readings: list[Edit]) -> Record:
    """Return the lab's healthy fleet, with these edits to its first collection and to each confirmation round."""
    return record_with(directory, *readings, name=LAB)


def no_answer(server: Server) -> Edit:
    """Return an edit after which our queries of a server fail without any output."""
    return ChangeOutput(hosts=[server.host], command=server.queries, stdout="", state="failed", exit_code=1)


def remote_probe_of(server: Server, result: str) -> Edit:
    """Return an edit that adds compute1's probe of a server, with the result "served" or "failed"."""
    output = Output("nsdb.remote_probes", 2, exit_code=0, stdout=f"{server.remote_probe} {result}\n")
    return lambda record: record.add_evidence("compute1", [output])


def planned_remote_probes(record: Record) -> list[str]:
    return plan_probes(Analysis(record)).params["compute1"]["remote_probes"]


# ---- probes from a client


@each_kind_of_server
def test_a_server_that_does_not_answer_us_is_probed_from_a_client(server: Server, tmp_path: Path) -> None:
    assert planned_remote_probes(lab_with(tmp_path, [no_answer(server)])) == [server.remote_probe]


def test_a_listening_server_that_refuses_us_is_probed_from_a_client(tmp_path: Path) -> None:
    refused = ChangeOutput(hosts=["zk2"], command=FOUR_LETTER_WORDS, failure="refused")
    assert planned_remote_probes(lab_with(tmp_path, [refused])) == [ZK2.remote_probe]


@each_kind_of_server
def test_a_server_that_serves_a_client_is_a_gap_and_no_fault(server: Server, tmp_path: Path) -> None:
    diagnosis = diagnose(lab_with(tmp_path, [no_answer(server), remote_probe_of(server, "served")]))
    assert diagnosis["causes"] == []
    assert "could not query" in screen(diagnosis, 200)
    assert diagnosis["verdict"]["exceeded"] or server is CAS1  # nodetool has answered for it


@each_kind_of_server
def test_a_server_that_fails_a_client_too_is_down(server: Server, tmp_path: Path) -> None:
    diagnosis = diagnose(lab_with(tmp_path, [no_answer(server), remote_probe_of(server, "failed")]))
    assert checks_of_causes(diagnosis) == [server.check]
    assert "could not query" not in screen(diagnosis, 200)
    assert diagnosis["verdict"]["exceeded"]


def test_a_confirmation_round_without_a_remote_probe_keeps_the_result_of_the_first(tmp_path: Path) -> None:
    record = lab_with(tmp_path, [no_answer(ZK2), remote_probe_of(ZK2, "served")], [no_answer(ZK2)])
    assert diagnose(record)["causes"] == []


def test_a_zookeeper_that_fails_a_remote_probe_is_down_although_it_has_sessions(tmp_path: Path) -> None:
    diagnosis = diagnose(lab_with(tmp_path, [no_answer(ZK3), remote_probe_of(ZK3, "failed")]))
    assert checks_of_causes(diagnosis) == [ZK3.check]


def test_an_api_that_cannot_read_nsdb_is_down_although_it_serves_a_client(tmp_path: Path) -> None:
    no_front_page = no_answer(API1._replace(queries=["api.http"]))
    cannot_list_hosts = replaced("api1", "topology.rest", r"(### /hosts\nHTTP/1..) 200 OK", r"\1 503 Service Unavailable")
    diagnosis = diagnose(lab_with(tmp_path, [no_front_page, cannot_list_hosts, remote_probe_of(API1, "served")]))
    assert checks_of_causes(diagnosis) == ["api.http"]
    assert "could not query" not in screen(diagnosis, 200)


def test_a_cassandra_node_that_only_nodetool_vouches_for_is_reported_as_not_checked(tmp_path: Path) -> None:
    diagnosis = diagnose(lab_with(tmp_path, [no_answer(CAS1)]))
    assert diagnosis["causes"] == []
    assert any("could not query Cassandra" in group["reason"] for group in diagnosis["unknown"])


# ---- hosts that the run cannot log in to


def test_each_access_problem_is_shown_with_its_reason_and_its_own_advice_once(tmp_path: Path) -> None:
    # The reasons are from a run against OpenSSH 10.6, sudo and sudo-rs 0.2.15.
    problems_by_advice = {
        "--private-key": Unreachable(["compute1"], "not_reached", "ops@127.0.0.1: Permission denied (publickey,password)."),
        "compare the fingerprint": Unreachable(["compute2"], "not_reached", "Host key verification failed."),
        "ansible_become_exe": Unreachable(["compute3"], "failed", "sudo: interactive authentication is required"),
        "right password with -K": Unreachable(["compute4"], "failed", WRONG_PASSWORD),
        "midonet_host_deadline": Unreachable(["compute5"], "failed", "no response within 35 s"),
    }
    text = screen(diagnose(lab_with(tmp_path, list(problems_by_advice.values()))), 200)
    for advice, problem in problems_by_advice.items():
        assert problem.reason in text
        assert text.count(advice) == 1


@pytest.mark.parametrize(("responsive_count", "is_offered"), [(0, False), (13, True)], ids=["no login works", "most logins work"])
def test_accepting_an_incomplete_run_is_offered_only_if_something_was_checked(responsive_count: int, is_offered: bool, tmp_path: Path):
    def refuse_the_other_logins(record: Record) -> None:
        Unreachable(record.hosts()[responsive_count:], "failed", WRONG_PASSWORD)(record)

    diagnosis = diagnose(lab_with(tmp_path, [refuse_the_other_logins]))
    assert ("midonet_accept_incomplete" in screen(diagnosis)) is is_offered


def test_a_host_that_refuses_the_login_is_not_called_down(tmp_path: Path) -> None:
    """No agent can connect to cas1, 172.16.1.16. But sudo has answered there, so the host is up."""
    no_agent_connects = ChangeOutput(hosts=AGENTS, command="nsdb.cassandra_connect", replace=[("1.16 9042 open", "1.16 9042 timeout")])
    diagnosis = diagnose(lab_with(tmp_path, [no_agent_connects, Unreachable(["cas1"], "failed", WRONG_PASSWORD)]))
    assert diagnosis["causes"][0]["title"].startswith("cas1 is up, but")
