"""Test which hosts try to read the topology, and how their attempts are recorded."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import neutron
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, TaskHost, describe_unfinished
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.read_topology import TopologyReader
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import waiting
from run_states import state_of

GROUP_OF_INITIAL = {"a": "api", "z": "zookeeper", "g": "gateway", "c": "compute"}
HOSTS = ("a1", "a2", "c1", "c2", "g1", "z1", "z2")
NSDB = topology_readers.NSDB_COMMAND
FILES = topology_readers.FILES_COMMAND
NEUTRON = topology_readers.NEUTRON_COMMAND
FROM_THE_API = {topology_readers.LISTING_COMMAND, *topology_readers.API_DETAILS}


class Run:
    """A record after round 1, and hosts on which every command succeeds unless it is in `failing`."""

    def __init__(self, path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.record = Record.create(path, {"hosts": {host: {"groups": groups_of(host)} for host in HOSTS}})
        self.failing: dict[tuple[str, str], Output] = {}
        self.calls: list[tuple[str, set[str]]] = []
        self.neutron: dict[str, list[str]] = {}  # the listings that each host, or the controller, is going to get
        self.files: Callable[[str, dict], Output] = lambda _host, _request: Output(FILES, state="failed", stderr="Permission denied")
        monkeypatch.setattr(task_host, "collect_or_replay", self._respond)
        monkeypatch.setattr(neutron, "list_on_controller", lambda _command, _names: self._list_neutron("controller"))

    def round_1(self, **listings: str) -> None:
        for host in HOSTS:
            outputs = [
                Output(command_id, state=listings.get(host, "ok")) for command_id in topology_readers.API_LISTS if host.startswith("a")
            ]
            self.record.write_host_output(host, groups_of(host), 1, "complete", "", outputs)

    def fail_nsdb(self, *hosts: str, state: str = "failed", duration_ms: int = 10) -> None:
        self.failing.update({(host, NSDB): Output(NSDB, state=state, duration_ms=duration_ms) for host in hosts})

    def read(self, collected_again: list[str] | None = None, **variables: str) -> None:
        self.calls.clear()
        action = Mock(template=lambda value: value, note=print)
        for attempt in topology_readers.plan(self.record, HOSTS, collected_again):
            task_vars = {"inventory_hostname": attempt["host"], "group_names": groups_of(attempt["host"]), **variables}
            reader = TopologyReader(Record.for_writing(self.record.path), self.record.run.playbook)
            reader.read(TaskHost.of(action, task_vars), attempt["source"])

    def holders(self, command_id: str) -> list[str]:
        return [host for host in HOSTS if self.record.has_output(host, command_id)]

    def _list_neutron(self, host: str) -> Output:
        if not self.neutron.get(host):
            return Output(NEUTRON, stderr=f"{host} failed")
        self.calls.append((host, {NEUTRON}))
        return Output(NEUTRON, stdout=f"### ports\n{self.neutron[host].pop(0)}\n")

    def _respond(self, _action, _task_vars, host, commands, *_rest) -> HostOutput:
        first_line = next(iter(commands[0].commands.values())).partition("\n")[0]
        if first_line.endswith("+root"):
            return HostOutput("complete", "", (Output(NSDB, stdout='### reading\n{"type": "v5", "name": "/east"}\n'),))
        if commands[0].id == FILES:
            return HostOutput("complete", "", (self.files(host, json.loads(shlex.split(first_line)[1].partition("=")[2])),))
        if commands[0].id == NEUTRON:
            return HostOutput("complete", "", (self._list_neutron(host),))
        self.calls.append((host, {command.id for command in commands}))
        outputs = tuple(self.failing.get((host, command.id), Output(command.id, state="ok", duration_ms=2000)) for command in commands)
        reason = describe_unfinished(outputs)
        return HostOutput("partial" if reason else "complete", reason, outputs)


def groups_of(host: str) -> list[str]:
    return [GROUP_OF_INITIAL[host[0]]]


@pytest.fixture
def run(tmp_path, monkeypatch) -> Run:
    return Run(tmp_path / "record", monkeypatch)


def test_one_host_reads_nsdb_and_the_api_is_left_alone(run):
    run.round_1()
    run.read()
    assert run.calls == [("a1", {NSDB})]


def test_a_failed_attempt_leaves_its_host_complete(run):
    run.round_1()
    run.fail_nsdb("a1", state="timeout")
    run.read()
    assert run.calls == [("a1", {NSDB}), ("z1", {NSDB})]
    assert run.record.host("a1").state == "complete"


def test_hosts_that_did_not_respond_are_not_tried(run):
    run.round_1()
    for host in ("a1", "z1", "z2"):
        run.record.write_host_output(host, groups_of(host), 1, "not_reached", "no route", ())
    attempts = [(attempt["host"], attempt["source"]) for attempt in topology_readers.plan(run.record, HOSTS)]
    assert attempts == [("a2", "nsdb"), ("g1", "nsdb"), ("c1", "nsdb"), ("c2", "nsdb"), ("a2", "api")]


def test_without_nsdb_the_first_api_that_listed_is_queried_for_details(run):
    run.round_1(a1="failed")
    run.fail_nsdb(*HOSTS)
    run.read()
    assert [host for host, _commands in run.calls] == ["a1", "z1", "g1", "c1", "a2"]
    assert run.calls[-1][1] == FROM_THE_API


def test_a_slow_zookeeper_is_not_read_again_from_another_host(run, capsys):
    run.round_1()
    run.fail_nsdb("a1", state="timeout", duration_ms=26_000)
    run.read()
    assert run.calls == [("a1", {NSDB}), ("a1", FROM_THE_API)]
    assert "comes from the API, because no host could read NSDB: a1: time ran out" in capsys.readouterr().out


def test_without_round_1_the_api_is_queried_for_its_lists_too(run):
    run.fail_nsdb(*HOSTS)
    run.read()
    assert run.calls[-1] == ("a1", {*topology_readers.API_LISTS, *topology_readers.API_DETAILS})
    assert run.record.host("a1").state == "complete"


def test_skipped_commands_are_not_run(run):
    run.round_1()
    run.read(midonet_skip_evidence="topology.nsdb,topology.rules")
    assert run.calls == [("a1", FROM_THE_API - {"topology.rules"})]


def test_a_new_snapshot_replaces_that_of_another_host(run):
    run.round_1()
    run.fail_nsdb("a1")
    run.read()
    run.failing.clear()
    run.read(collected_again=["c2"])
    assert run.holders(NSDB) == ["a1"]


def test_lists_of_an_earlier_run_are_renewed_if_nsdb_fails(run):
    run.round_1()
    run.read()
    run.fail_nsdb(*HOSTS)
    run.read(collected_again=["c2"])
    assert run.record.outputs("a1")[NSDB, 1].state == "failed"
    assert run.calls[-1] == ("a1", {*topology_readers.API_LISTS, *topology_readers.API_DETAILS})


def test_the_role_of_a_database_needs_no_topology(run):
    run.record.update_manifest({"roles": ["zookeeper"]})
    assert topology_readers.plan(run.record, HOSTS) == []


def test_a_host_that_is_collected_again_keeps_its_snapshot(run):
    run.round_1()
    run.read()
    run.record.forget_host_output("a1", keep=topology_readers.SNAPSHOT_COMMANDS)
    assert list(run.record.outputs("a1")) == [(NSDB, 1), (NEUTRON, 1)]


@pytest.mark.parametrize(("evidence", "reads_again"), [("api.http", False), (NSDB, True)])
def test_a_run_that_waits_reads_again_only_for_what_depends_on_the_topology(run, evidence, reads_again):
    cause = {"findings": [{"evidence": [{"host": "a1", "command_id": evidence}]}], "symptoms": []}
    diagnosis = {"unconfirmed": [], "causes": [cause], "verdict": {"not_checked": [{"hosts": ["c1"]}]}}
    assert waiting.waits_for_topology(run.record, diagnosis) is reads_again


def test_a_run_that_waits_pauses_longer_after_a_slow_snapshot(run):
    run.round_1()
    run.read()
    assert waiting.pause_s(100, 0, topology_readers.Progress.of(run.record).reading_s) == 18


def test_a_run_that_waits_reads_again_before_it_ends_as_healthy(run, monkeypatch):
    run.round_1()
    run.read()
    run.record.update_manifest({"started": waiting.now()})
    cause = {"title": "the API is down", "findings": [{"evidence": [{"host": "a1", "command_id": "api.http"}]}], "symptoms": []}
    failing = {"unconfirmed": [], "causes": [cause], "verdict": {"outcome": "faults", "not_checked": []}}
    diagnoses = iter([failing, *[{"verdict": {"outcome": "healthy"}}] * 2])
    monkeypatch.setattr(waiting, "_diagnosis_so_far", lambda _run: next(diagnoses))
    monkeypatch.setattr(waiting, "hosts_to_collect", lambda _record, diagnosis: ["a1"] if diagnosis is failing else [])
    monkeypatch.setattr(waiting, "seconds_until_healthy", lambda *_arguments: {})
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    steps = waiting.wait_until_healthy(state_of(run.record, "smoke", midonet_wait=7200))
    assert [(list(step.jobs), bool(step.then)) for step in steps] == [(["a1"], False), (["a1"], True)]


@pytest.mark.parametrize("caller", ["controller", "a1"])
def test_neutrons_lists_are_kept_with_the_host_that_reads(run, caller):
    run.neutron = {"a1": ['[{"id":"1"}]'], caller: ['[{"id":"1"}]']}
    run.round_1(a1="failed")
    run.fail_nsdb("a1")
    run.read()
    assert run.calls == [(caller, {NEUTRON}), ("a1", {NSDB}), ("z1", {NSDB})]
    assert '[{"id":"1"}]' in run.record.outputs("z1")[NEUTRON, 1].stdout


def test_without_a_listing_only_the_reason_is_kept(run):
    run.neutron = {"controller": []}
    run.read()
    kept = run.record.outputs("a1")[NEUTRON, 1]
    assert (kept.stdout, kept.stderr.strip()) == ("", "controller failed; a1 failed")


def refusal(serves: bool = True, zxid: int = 9, reach: int = 0, crossings: tuple = ()) -> Output:
    survey = {"serves": serves, "zxid": zxid, "reach": reach, "crossings": crossings}
    return Output(FILES, state="failed", stdout=f"### reading\n{json.dumps(survey)}\n")


def test_the_files_are_the_default_and_are_read_under_the_clients_root(run):
    run.files = lambda _host, request: Output(FILES) if (request["root"], request["generation"]) == ("/east", "v5") else refusal()
    run.read()
    assert (run.calls, run.holders(NSDB), run.holders(FILES)) == ([], ["z1"], [])
    again = topology_readers.confirmation_attempts(run.record, HOSTS)
    assert list(dict.fromkeys(attempt["source"] for attempt in again)) == ["root", "whole", "nsdb", "api"]
    assert [attempt["host"] for attempt in again if attempt["source"] == "whole"] == ["z1"]
    assert "api" in run.record.planned(again[0]["host"]).groups  # this host queries Neutron


def test_the_client_takes_over_with_one_line(run, capsys):
    run.read()
    assert capsys.readouterr().out.count("files could not be used: z1: Permission denied") == 1


def test_the_files_can_be_turned_off(run):
    run.files = lambda _host, _request: pytest.fail("they were read")
    run.read(midonet_skip_evidence=FILES)
    assert run.holders(NSDB) == ["a1"]


@pytest.mark.parametrize(("last_of_z2", "reader"), [(7, "z2"), (8, "a1")])
def test_a_change_of_epoch_counts_only_if_another_member_has_logged_the_same(run, last_of_z2, reader):
    own = {"z1": [7, 2**32 + 1], "z2": [last_of_z2, 2**32 + 1]}
    run.files = lambda host, request: Output(FILES) if own[host] in request["crossings"] else refusal(crossings=(own[host],))
    run.read()
    assert run.holders(NSDB) == [reader]


def test_a_shorter_history_comes_from_the_member_that_reaches_furthest_back(run):
    run.files = lambda host, request: Output(FILES) if request["accepts"] == "shorter" else refusal(reach={"z1": 20, "z2": 10}[host])
    run.read()
    assert run.holders(NSDB) == ["z2"]
