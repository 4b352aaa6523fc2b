# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Screens and pages of whole runs that must neither overstate nor hide what was found."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.verdict import summary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.tool_results import START_ROUND, UNDO_ROUND
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack
from tests.support.runs.in_process import InProcess
from tests.support.runs.runner import ROOT

pytestmark = pytest.mark.newest_only

GROUPS = {"c1": ["compute"], "c2": ["compute"], "gw1": ["gateway"], "db1": ["zookeeper", "cassandra"], "api1": ["api"]}
SSH_ERROR = "Connection refused"
UNDONE, CUT_OFF = "### left\n### end\n", ""


def unpacked(name: str, in_process: InProcess) -> Path:
    return unpack(name, in_process.path)


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("cloud-migration-half-done", "faults: 1 VM affected; 1 cause"),
        ("demo-broken", "faults: 6 VMs affected; 2 causes"),  # one VM suffers from both
        ("2015.06-tomcat-stopped", "faults: impact on VMs unknown; 1 cause; 1 function broken"),
    ],
)
def test_the_last_line_begins_with_the_affected_vms(name: str, line: str, in_process: InProcess) -> None:
    assert summary(Analysis(Record.open(unpacked(name, in_process))).diagnosis).startswith(line)


def test_the_last_line_does_not_count_an_unknown_impact_as_none(in_process: InProcess) -> None:
    diagnosis = Analysis(Record.open(unpacked("demo-broken", in_process))).diagnosis
    assert "functions broken" not in summary(diagnosis)
    diagnosis["causes"][1]["impact"]["vm_count"] = 0
    assert summary(diagnosis).startswith("faults: at least 6 VMs affected; 2 causes")


def test_the_last_line_does_not_rule_out_an_impact_if_functions_are_unknown(in_process: InProcess) -> None:
    record = Record.open(unpacked("demo-broken", in_process))
    for host in ("compute1", "controller"):
        shutil.rmtree(record.path / "hosts" / host)
    assert summary(Analysis(Record.open(record.path)).diagnosis).startswith("faults: impact on VMs unknown")


def record_of_unreachable_hosts(in_process: InProcess) -> Record:
    record = Record.create(in_process.path / "record", {"hosts": {host: {"groups": groups} for host, groups in GROUPS.items()}})
    for number, (host, groups) in enumerate(GROUPS.items(), start=1):
        record.write_host_output(host, groups, 1, "not_reached", f"ssh: connect to host 192.0.2.{number} port 22{number}: {SSH_ERROR}", ())
    return record


def test_the_error_of_unreachable_hosts_is_shown_once(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path)})
    assert (ended.code, ended.output.count(SSH_ERROR)) == (2, 1), ended.output
    assert "not checked:" not in ended.output
    assert (record.path / "report.md").read_text("utf-8").count(SSH_ERROR) == 1


def test_a_run_that_reached_no_host_cannot_be_accepted(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path), "midonet_accept_incomplete": True})
    assert ended.code == 2, ended.output


def test_the_error_is_also_shown_once_if_only_servers_are_unreachable(in_process: InProcess) -> None:
    record = record_of_unreachable_hosts(in_process)
    record.write_host_output("c1", ["compute"], 1, "complete", "", ())
    ended = in_process.read_record("analyse", {"midonet_record": str(record.path)})
    assert (ended.code, ended.output.count(SSH_ERROR)) == (2, 1), ended.output
    assert "nothing was read from the API" in ended.output


def test_locate_names_the_error_that_kept_it_from_the_topology(in_process: InProcess) -> None:
    ended = in_process.read_record("locate", {"midonet_record": str(record_of_unreachable_hosts(in_process).path), "midonet_vm": "web1"})
    assert (ended.code, SSH_ERROR in ended.lines[-1]) == (4, True), ended.output


@pytest.mark.parametrize("name", ["demo-healthy", "demo-broken"])
def test_a_host_whose_commands_are_all_skipped_is_not_called_unresponsive(name: str, in_process: InProcess) -> None:
    (in_process.path / "one.ini").write_text("compute1 midonet_skip_evidence=*\n")
    inventories = ("-i", str(ROOT / "inventories/real.yml"), "-i", "one.ini")
    ended = in_process.run("ansible-playbook", "smoke", *inventories, "-e", f"midonet_replay={unpacked(name, in_process)}")
    assert ended.code == 2, ended.output
    assert "3 hosts: 2 complete, 1 skipped" in ended.output
    assert "midonet_skip_evidence leaves nothing to collect from compute1" in ended.output
    assert not re.search("not respond|not reached|interrupted", ended.output), ended.output
    assert "<b>not reached</b>" not in (in_process.records()[-1] / "report.html").read_text("utf-8")


def test_a_host_that_an_interruption_cut_off_is_not_called_unresponsive(in_process: InProcess) -> None:
    record = Record.open(unpacked("demo-healthy", in_process))
    record.update_manifest({"finished": None})
    shutil.rmtree(record.path / "hosts/compute1")
    record.write_host_output("gw2", ["gateway"], 1, "not_reached", SSH_ERROR, ())
    gaps = [gap["text"] for gap in Analysis(Record.open(record.path)).diagnosis["verdict"]["not_checked"]]
    assert "the run ended before it had the output of 1 host: compute1" in gaps
    assert "1 host did not respond: gw2" in gaps


def with_debug_logging(path: Path, host: str, undo_output: str) -> str:
    """Add to a record that an opt-in tool was started on a host, and what its undo printed. Return the record's path."""
    outputs = [Output("vm.debug", START_ROUND, exit_code=0), Output("vm.undo", UNDO_ROUND, exit_code=0, stdout=undo_output)]
    Record.open(path).add_evidence(host, outputs)
    return str(path)


@pytest.mark.parametrize(("undo_output", "code"), [(UNDONE, 0), (CUT_OFF, 2)], ids=["confirmed", "not confirmed"])
def test_a_trace_passes_only_if_the_undo_was_confirmed(undo_output: str, code: int, in_process: InProcess) -> None:
    record = with_debug_logging(unpacked("healthy-trace-bridged", in_process), "compute1", undo_output)
    ended = in_process.run("ansible-playbook", "trace", "-e", f"midonet_record={record} midonet_from=10.0.0.11 midonet_to=10.0.0.12")
    assert ended.code == code, ended.output
    assert ("no fault found" in ended.lines[-1], "undo not confirmed on compute1" in ended.lines[-1]) == (not code, bool(code))
    assert ("may still be in place on compute1" in Path(record, "trace.html").read_text("utf-8")) == bool(code)


def test_an_unconfirmed_undo_does_not_hide_a_fault(in_process: InProcess) -> None:
    record = with_debug_logging(unpacked("demo-broken", in_process), "compute1", CUT_OFF)
    ended = in_process.run("ansible-playbook", "locate", "-e", f"midonet_record={record} midonet_vm=10.0.2.12")
    assert ended.lines[-1].startswith("Action: operator; undo not confirmed on compute1"), ended.output
    assert in_process.result["verdict"]["outcome"] == "faults"


@pytest.mark.parametrize(("service", "is_blocked"), [("tcp/22", True), ("tcp/5432", False)])
def test_a_blocked_request_has_no_return_path(service: str, is_blocked: bool, in_process: InProcess) -> None:
    record = unpacked("demo-broken", in_process)
    question = {"midonet_from": "10.0.1.11", "midonet_to": "10.0.2.11", "midonet_service": service}
    in_process.read_record("trace", {"midonet_record": str(record), **question})
    assert ("<h2>Return path" not in (record / "trace.html").read_text("utf-8")) == is_blocked
    places = {(hop["way"], hop["host"]) for hop in in_process.result["verdict"]["hops"]}
    assert (places == {("there", "compute1")}) == is_blocked
