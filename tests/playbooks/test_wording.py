# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Screens and pages of whole runs that must neither overstate nor hide what was found."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_descriptions import not_checked
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.tool_results import (
    START_ROUND,
    UNDO_ROUND,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import demo_replaying
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, RunResult

GROUPS = {"c1": ["compute"], "c2": ["compute"], "gw1": ["gateway"], "db1": ["zookeeper", "cassandra"], "api1": ["api"]}
SSH_ERROR = "Connection refused"
# What the command that undoes the opt-in tools prints.
UNDONE, CUT_OFF = "### left\n### end\n", ""


def record_of_unreachable_hosts(in_process: InProcess) -> Record:
    """Write a record in which every host has refused SSH, each with its own address and port in the message."""
    record = Record.create(in_process.path / "record", {"hosts": {host: {"groups": groups} for host, groups in GROUPS.items()}})
    for number, (host, groups) in enumerate(GROUPS.items(), start=1):
        record.write_host_output(host, groups, 1, "not_reached", f"ssh: connect to host 192.0.2.{number} port 22{number}: {SSH_ERROR}", ())
    return record


def test_the_error_of_unreachable_hosts_is_shown_once(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path)})
    assert (ended.code, ended.output.count(SSH_ERROR)) == (EXIT_FAILED, 1), ended.output
    assert not re.search("could not (check|run)", ended.output)
    assert (record.path / "report.md").read_text("utf-8").count(SSH_ERROR) == 1


def test_a_run_that_reached_no_host_cannot_be_accepted(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path), "midonet_accept_incomplete": True})
    assert ended.code == EXIT_FAILED, ended.output


def test_the_error_is_also_shown_once_if_only_servers_are_unreachable(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    record.write_host_output("c1", ["compute"], 1, "complete", "", ())
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path)})
    assert (ended.code, ended.output.count(SSH_ERROR)) == (EXIT_FAILED, 1), ended.output
    assert "nothing was read from the API" in ended.output


def test_locate_names_the_error_that_kept_it_from_the_topology(in_process: InProcess) -> None:
    ended = in_process.read_record("locate", {"midonet_record": str(record_of_unreachable_hosts(in_process).path), "midonet_vm": "web1"})
    assert ended.code == EXIT_ERROR and SSH_ERROR in ended.lines[-1], ended.output


@pytest.mark.parametrize("name", ["demo-healthy", "demo-broken"])
def test_a_host_whose_commands_are_all_skipped_is_not_called_unresponsive(name: str, in_process: InProcess) -> None:
    in_process.write("more.ini", "compute1 midonet_skip_evidence=*\n")
    ended = in_process.playbook("smoke", *demo_replaying(unpack(name, in_process.path)), "-i", "more.ini")
    assert ended.code == EXIT_FAILED, ended.output
    assert "3 hosts: 2 complete, 1 skipped" in ended.output
    assert "midonet_skip_evidence leaves nothing to collect from compute1" in ended.output
    assert not re.search("not respond|not reached|interrupted", ended.output), ended.output
    assert "<b>not reached</b>" not in (in_process.records()[-1] / "report.html").read_text("utf-8")


def with_debug_logging(path: Path, host: str, undo_output: str) -> str:
    """Add to a record that an opt-in tool was started on a host, and what its undo printed. Return the record's path."""
    outputs = [Output("vm.debug", START_ROUND, exit_code=0), Output("vm.undo", UNDO_ROUND, exit_code=0, stdout=undo_output)]
    Record.open(path).add_evidence(host, outputs)
    return str(path)


def trace_healthy_path(in_process: InProcess, undo_output: str) -> tuple[RunResult, str]:
    """Trace between two healthy VMs, after debug logging on compute1 whose undo printed this. Return the result and trace.html."""
    record = with_debug_logging(unpack("healthy-trace-bridged", in_process.path), "compute1", undo_output)
    ended = in_process.playbook("trace", "-e", f"midonet_record={record} midonet_from=10.0.0.11 midonet_to=10.0.0.12")
    return ended, Path(record, "trace.html").read_text("utf-8")


def test_a_trace_passes_if_the_undo_was_confirmed(in_process: InProcess) -> None:
    ended, page = trace_healthy_path(in_process, UNDONE)
    assert ended.code == EXIT_OK, ended.output
    assert "no fault found" in ended.lines[-1] and "undo not confirmed" not in ended.lines[-1]
    assert "may still be in place" not in page


def test_a_trace_fails_if_the_undo_was_not_confirmed(in_process: InProcess) -> None:
    ended, page = trace_healthy_path(in_process, CUT_OFF)
    assert ended.code == EXIT_FAILED, ended.output
    assert "undo not confirmed on compute1" in ended.lines[-1] and "no fault found" not in ended.lines[-1]
    assert "may still be in place on compute1" in page


def test_an_unconfirmed_undo_does_not_hide_a_fault(in_process: InProcess) -> None:
    record = with_debug_logging(unpack("demo-broken", in_process.path), "compute1", CUT_OFF)
    ended = in_process.playbook("locate", "-e", f"midonet_record={record} midonet_vm=10.0.2.12")
    assert ended.lines[-1].startswith("Action: operator; undo not confirmed on compute1"), ended.output
    assert in_process.result["verdict"]["outcome"] == "faults"


@pytest.mark.parametrize(("service", "is_blocked"), [("tcp/22", True), ("tcp/5432", False)])
def test_a_blocked_request_has_no_return_path(service: str, is_blocked: bool, in_process: InProcess) -> None:
    """The destination's security group admits only tcp/5432. A blocked request never leaves the sender's host, compute1."""
    record = unpack("demo-broken", in_process.path)
    question = {"midonet_from": "10.0.1.11", "midonet_to": "10.0.2.11", "midonet_service": service}
    in_process.read_record("trace", {"midonet_record": str(record), **question})
    assert ("<h2>Return path" not in (record / "trace.html").read_text("utf-8")) == is_blocked
    places = {(hop["way"], hop["host"]) for hop in in_process.result["verdict"]["hops"]}
    assert (places == {("there", "compute1")}) == is_blocked


@pytest.mark.parametrize(
    ("name", "lines"),
    [
        ("static-healthy-idle", []),
        ("ha2-healthy-one-way", [" ?  Neutron was not compared with MidoNet: no clouds.yaml or OS_* on the controller or API host"]),
    ],
    ids=["without objects of Neutron", "with objects of Neutron"],
)
def test_missing_credentials_take_one_line_and_only_if_neutron_is_used(name: str, lines: list[str], tmp_path: Path) -> None:
    text = screen(Analysis.open(unpack(name, tmp_path)).diagnosis)
    assert [line for line in text.splitlines() if re.search("Neutron|clouds.yaml", line)] == lines


def test_another_reason_for_not_comparing_with_neutron_is_given_in_full() -> None:
    assert not_checked(["topology.sync"], "", "Neutron did not respond in time").endswith(": Neutron did not respond in time")


@pytest.mark.parametrize(("name", "is_suggested"), [("static-healthy-idle", True), ("demo-healthy", False), ("demo-broken", False)])
def test_the_connectivity_test_is_suggested_if_a_healthy_run_saw_no_traffic(name: str, is_suggested: bool, tmp_path: Path) -> None:
    text = screen(Analysis.open(unpack(name, tmp_path)).diagnosis)
    assert ("To test with real packets" in text) == is_suggested


def test_a_role_that_passes_names_its_host(in_process: InProcess) -> None:
    ended = in_process.guard("bgp", "gw1", *demo_replaying(unpack("demo-healthy", in_process.path)), "-e", "bgp_fail_on=fail")
    assert (ended.code, ended.output) == (EXIT_OK, "gw1 passed the checks of the role bgp")
