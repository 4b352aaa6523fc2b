# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which hosts try to read the topology, and how their attempts are recorded.

Up to four hosts try to read NSDB, taken in turn from the groups api, zookeeper, gateway and compute. The API is the fallback.
"""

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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.smoke import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from run_states import state_of

# A host's first letter gives its group.
GROUP_OF_INITIAL = {"a": "api", "z": "zookeeper", "g": "gateway", "c": "compute"}
HOSTS = ("a1", "a2", "c1", "c2", "g1", "z1", "z2")
NSDB = topology_readers.NSDB_COMMAND
FILES = topology_readers.FILES_COMMAND
NEUTRON = topology_readers.NEUTRON_COMMAND
FROM_THE_API = {topology_readers.LISTING_COMMAND, *topology_readers.API_DETAILS}


class Run:
    """A record, and hosts on which every command succeeds unless it is in `failing`.

    Attributes:
        calls: The host and the commands of each attempt of the last read_topology(), except those that read ZooKeeper's files.
        files: Answers a host's request to read ZooKeeper's files. By default, they cannot be read.
    """

    def __init__(self, path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.record = Record.create(path, {"hosts": {host: {"groups": groups_of(host)} for host in HOSTS}})
        self.failing: dict[tuple[str, str], Output] = {}
        self.calls: list[tuple[str, set[str]]] = []
        self.neutron: dict[str, list[str]] = {}  # the listings that each host, or the controller, is going to get
        self.files: Callable[[str, dict], Output] = lambda _host, _request: Output(FILES, state="failed", stderr="Permission denied")
        monkeypatch.setattr(task_host, "collect_or_replay", self._respond)
        monkeypatch.setattr(neutron, "list_on_controller", lambda _command, _names: self._list_neutron("controller"))

    def round_1(self, **listings: str) -> None:
        """Record that all hosts have answered round 1. `listings` has the state of an API host's lists, if it is not ok."""
        for host in HOSTS:
            outputs = [
                Output(command_id, state=listings.get(host, "ok")) for command_id in topology_readers.API_LISTS if host.startswith("a")
            ]
            self.record.write_host_output(host, groups_of(host), 1, "complete", "", outputs)

    def fail_nsdb(self, *hosts: str, state: str = "failed", duration_ms: int = 10) -> None:
        """Let our ZooKeeper client fail on these hosts."""
        self.failing.update({(host, NSDB): Output(NSDB, state=state, duration_ms=duration_ms) for host in hosts})

    def read_topology(self, collected_again: list[str] | None = None, **variables: str) -> None:
        """Plan and make the attempts. `collected_again` has the hosts of a later attempt of a run that waits."""
        self.calls.clear()
        action = Mock(template=lambda value: value, note=print)
        for attempt in topology_readers.plan(self.record, HOSTS, collected_again):
            task_vars = {"inventory_hostname": attempt["host"], "group_names": groups_of(attempt["host"]), **variables}
            reader = TopologyReader(Record.for_writing(self.record.path), self.record.run.playbook)
            reader.read(TaskHost.of(action, task_vars), attempt["source"])

    def hosts_with_output(self, command_id: str) -> list[str]:
        return [host for host in HOSTS if self.record.has_output(host, command_id)]

    def _list_neutron(self, host: str) -> Output:
        if not self.neutron.get(host):
            return Output(NEUTRON, stderr=f"{host} failed")
        self.calls.append((host, {NEUTRON}))
        return Output(NEUTRON, stdout=f"### ports\n{self.neutron[host].pop(0)}\n")

    def _respond(self, _action, _task_vars, host, commands, *_rest) -> HostOutput:
        first_line = next(iter(commands[0].commands.values())).partition("\n")[0]
        if "+root" in first_line:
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
    run.read_topology()
    assert run.calls == [("a1", {NSDB})]


def test_after_a_failed_attempt_the_next_host_reads_and_the_first_stays_complete(run):
    run.round_1()
    run.fail_nsdb("a1", state="timeout")
    run.read_topology()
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
    run.read_topology()
    assert [host for host, _commands in run.calls] == ["a1", "z1", "g1", "c1", "a2"]
    assert run.calls[-1][1] == FROM_THE_API


def test_a_slow_zookeeper_is_not_read_again_from_another_host(run, capsys):
    """No further host tries NSDB once the failed attempts have taken 15 s."""
    run.round_1()
    run.fail_nsdb("a1", state="timeout", duration_ms=26_000)
    run.read_topology()
    assert run.calls == [("a1", {NSDB}), ("a1", FROM_THE_API)]
    assert "comes from the API, because no host could read NSDB: a1: time ran out" in capsys.readouterr().out


def test_without_round_1_the_api_is_queried_for_its_lists_too(run):
    run.fail_nsdb(*HOSTS)
    run.read_topology()
    assert run.calls[-1] == ("a1", {*topology_readers.API_LISTS, *topology_readers.API_DETAILS})
    assert run.record.host("a1").state == "complete"


def test_skipped_commands_are_not_run(run):
    run.round_1()
    run.read_topology(midonet_skip_evidence="topology.nsdb,topology.rules")
    assert run.calls == [("a1", FROM_THE_API - {"topology.rules"})]


def test_a_new_snapshot_replaces_that_of_another_host(run):
    """z1 reads the first snapshot, because a1 fails. a1 reads the second."""
    run.round_1()
    run.fail_nsdb("a1")
    run.read_topology()
    run.failing.clear()
    run.read_topology(collected_again=["c2"])
    assert run.hosts_with_output(NSDB) == ["a1"]


def test_lists_of_an_earlier_run_are_renewed_if_nsdb_fails(run):
    run.round_1()
    run.read_topology()
    run.fail_nsdb(*HOSTS)
    run.read_topology(collected_again=["c2"])
    assert run.record.outputs("a1")[NSDB, 1].state == "failed"
    assert run.calls[-1] == ("a1", {*topology_readers.API_LISTS, *topology_readers.API_DETAILS})


def test_the_role_of_a_database_needs_no_topology(run):
    run.record.update_manifest({"roles": ["zookeeper"]})
    assert topology_readers.plan(run.record, HOSTS) == []


def test_a_host_that_is_collected_again_keeps_its_snapshot(run):
    run.round_1()
    run.read_topology()
    run.record.forget_host_output("a1", keep=topology_readers.SNAPSHOT_COMMANDS)
    assert list(run.record.outputs("a1")) == [(NSDB, 1), (NEUTRON, 1)]


@pytest.mark.parametrize(("evidence", "reads_again"), [("api.http", False), (NSDB, True)])
def test_a_run_that_waits_reads_again_only_for_what_depends_on_the_topology(run, evidence, reads_again):
    cause = {"findings": [{"evidence": [{"host": "a1", "command_id": evidence}]}], "symptoms": []}
    diagnosis = {"unconfirmed": [], "causes": [cause], "verdict": {"not_checked": [{"hosts": ["c1"]}]}}
    assert stages.waits_for_topology(run.record, diagnosis) is reads_again


def test_a_run_that_waits_spends_at_most_a_tenth_of_its_time_on_reading(run):
    """Reading took 2 s, so the pause is nine times as long."""
    run.round_1()
    run.read_topology()
    assert stages.pause_s(100, stages.MAX_STEPS, topology_readers.Progress.of(run.record).reading_s) == 18


def test_a_run_that_has_waited_reads_everything_again_before_round_2(run, monkeypatch):
    run.round_1()
    run.read_topology()
    run.record.update_manifest({"started": stages.now()})
    cause = {"title": "the API is down", "findings": [{"evidence": [{"host": "a1", "command_id": "api.http"}]}], "symptoms": []}
    failing = {"unconfirmed": [], "causes": [cause], "verdict": {"outcome": "faults", "not_checked": []}}
    diagnoses = iter([failing, *[{"verdict": {"outcome": "healthy"}}] * 2])
    monkeypatch.setattr(stages, "_diagnosis_so_far", lambda _run, connectivity: next(diagnoses))
    monkeypatch.setattr(stages, "hosts_to_collect", lambda _record, diagnosis: ["a1"] if diagnosis is failing else [])
    monkeypatch.setattr(stages, "seconds_until_healthy", lambda *_arguments: {})
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    state = state_of(run.record, "smoke", midonet_wait=7200)
    while_failing, once_healthy = stages.wait_for_round_1(state)
    assert (list(while_failing.jobs), list(once_healthy.jobs)) == (["a1"], state.hosts)
    assert once_healthy.then and not while_failing.then  # `then` has the attempts to read the topology


@pytest.mark.parametrize("caller", ["controller", "a1"])
def test_neutrons_lists_are_kept_with_the_host_that_reads(run, caller):
    """`caller` lists Neutron's objects; the controller tries first. z1 reads NSDB, so the lists are stored with its output."""
    run.neutron = {"a1": ['[{"id":"1"}]'], caller: ['[{"id":"1"}]']}
    run.round_1(a1="failed")
    run.fail_nsdb("a1")
    run.read_topology()
    assert run.calls == [(caller, {NEUTRON}), ("a1", {NSDB}), ("z1", {NSDB})]
    assert '[{"id":"1"}]' in run.record.outputs("z1")[NEUTRON, 1].stdout


def test_if_nobody_can_list_neutron_the_reasons_are_recorded(run):
    run.neutron = {"controller": []}
    run.read_topology()
    kept = run.record.outputs("a1")[NEUTRON, 1]
    assert (kept.stdout, kept.stderr.strip()) == ("", "controller failed; a1 failed")


def refusal(serves: bool = True, zxid: int = 9, reach: int = 0, crossings: tuple = ()) -> Output:
    """Return the output of a server that has surveyed its files, but does not read them for this request."""
    survey = {"serves": serves, "zxid": zxid, "reach": reach, "crossings": crossings}
    return Output(FILES, state="failed", stdout=f"### reading\n{json.dumps(survey)}\n")


def test_zookeepers_files_are_preferred_and_are_read_under_the_root_that_the_client_found(run):
    run.files = lambda _host, request: Output(FILES) if (request["root"], request["generation"]) == ("/east", "v5") else refusal()
    run.read_topology()
    assert run.calls == []
    assert (run.hosts_with_output(NSDB), run.hosts_with_output(FILES)) == (["z1"], []), "they are recorded like the client's snapshot"


def test_a_confirmation_round_tries_the_server_whose_files_were_read_before_the_client_and_the_api(run):
    """The source "root" finds NSDB's root path, "whole" reads ZooKeeper's files, and "nsdb" is our ZooKeeper client."""
    run.files = lambda _host, _request: Output(FILES)
    run.read_topology()
    attempts = topology_readers.confirmation_attempts(run.record, HOSTS)
    assert list(dict.fromkeys(attempt["source"] for attempt in attempts)) == ["root", "whole", "nsdb", "api"]
    assert [attempt["host"] for attempt in attempts if attempt["source"] == "whole"] == ["z1"]
    assert "api" in run.record.planned(attempts[0]["host"]).groups  # this host queries Neutron


def test_unreadable_files_are_reported_once(run, capsys):
    run.read_topology()
    assert capsys.readouterr().out.count("files could not be used: z1: Permission denied") == 1


def test_the_client_reads_if_the_command_for_the_files_is_skipped(run):
    run.files = lambda _host, _request: pytest.fail("they were read")
    run.read_topology(midonet_skip_evidence=FILES)
    assert run.hosts_with_output(NSDB) == ["a1"]


@pytest.mark.parametrize(("last_zxid_of_z2", "reader"), [(7, "z2"), (8, "a1")], ids=["they agree", "they differ"])
def test_files_that_span_a_new_leader_are_used_only_if_two_servers_agree_on_the_change(run, last_zxid_of_z2, reader):
    """A crossing is the last transaction of one epoch and the first of the next. If they differ, the client on a1 reads."""
    first_of_new_epoch = 2**32 + 1
    crossings = {"z1": [7, first_of_new_epoch], "z2": [last_zxid_of_z2, first_of_new_epoch]}
    run.files = lambda host, request: Output(FILES) if crossings[host] in request["crossings"] else refusal(crossings=(crossings[host],))
    run.read_topology()
    assert run.hosts_with_output(NSDB) == [reader]


def test_a_shorter_history_comes_from_the_member_that_reaches_furthest_back(run):
    start_of_history = {"z1": 20, "z2": 10}
    run.files = lambda host, request: Output(FILES) if request["accepts"] == "shorter" else refusal(reach=start_of_history[host])
    run.read_topology()
    assert run.hosts_with_output(NSDB) == ["z2"]
