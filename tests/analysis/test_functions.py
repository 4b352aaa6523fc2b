# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the records of the whole real cloud say about its functions, as they are and after an edit."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.comparison_screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.waiting import _diagnosis_so_far
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support.records import unpack


def opened(name: str, directory: Path, **manifest: Any) -> Record:
    record = Record.open(unpack(f"cloud-{name}", directory / name))
    record.update_manifest(manifest)
    return record


def edit(record: Record, file: str, pattern: str, replacement: str) -> Record:
    path = record.path / "hosts" / f"{file}.evidence"
    text, count = re.subn(pattern, replacement, path.read_text("utf-8"))
    assert count
    path.write_text(text, "utf-8")
    return record


def without(record: Record, host: str, command: str) -> Record:
    """Remove a command's output from a host's evidence."""
    return edit(record, f"{host}/{command.partition('.')[0]}", rf"(?ms)^==== {command} .*?(?=^====)", "")


def states(diagnosis: dict[str, Any]) -> dict[str, str]:
    return {function["name"]: function["state"] for function in diagnosis["functions"]}


@pytest.mark.parametrize(("name", "outcome"), [("healthy", "incomplete"), ("healthy-connectivity", "healthy")])
def test_a_required_function_must_be_seen_working(name, outcome, tmp_path):
    record = opened(name, tmp_path, require=["changes"], accept_incomplete=True)
    analysis = Analysis(record)
    diagnosis = analysis.save_diagnosis()
    assert (diagnosis["verdict"]["outcome"], diagnosis["verdict"]["exceeded"]) == (outcome, outcome != "healthy")
    assert analysis.write_reports() == []
    failed = [case.get("name") for case in ElementTree.parse(record.path / "junit.xml").findall(".//testcase[failure]")]
    assert failed == ([] if outcome == "healthy" else ["verdict", "changes"])
    assert all("making changes" in (record.path / file).read_text() for file in ("report.html", "report.md", "screen.txt"))


def test_a_wait_ends_without_what_only_the_later_test_can_show(tmp_path):
    record = opened("healthy-smoke", tmp_path, connectivity=True, require=["changes"])
    assert _diagnosis_so_far(state_of(record))["verdict"]["outcome"] == "healthy"


def test_a_function_whose_check_could_not_run_is_unknown_and_says_how_to_find_out(tmp_path):
    diagnosis = Analysis(without(opened("healthy", tmp_path), "gw1", "bgp.routes")).save_diagnosis()
    [unknown] = [function for function in diagnosis["functions"] if function["state"] == "unknown"]
    assert (unknown["name"], unknown["hosts"], diagnosis["verdict"]["outcome"]) == ("outside", ["gw1"], "incomplete")
    assert unknown["fix"]


def test_layers_that_were_not_chosen_leave_functions_out(tmp_path):
    diagnosis = Analysis(opened("healthy", tmp_path, roles=["underlay", "report"])).save_diagnosis()
    assert (set(states(diagnosis).values()), diagnosis["verdict"]["outcome"]) == ({"left_out"}, "partial")


def test_a_waived_failure_is_named_beside_its_function(tmp_path):
    waiver = {
        "check": "topology.promises",
        "subject": "router edge",
        "accept_impact": True,
        "reason": "static routes",
        "until": "2999-01-01",
    }
    diagnosis = Analysis(opened("nothing-announced", tmp_path, waivers=[waiver])).save_diagnosis()
    assert [function["name"] for function in diagnosis["functions"] if "1 failure waived" in function["detail"]] == ["outside"]


def test_two_refusals_break_no_metadata_that_another_host_serves(tmp_path):
    record = edit(opened("metadata-secret-differs", tmp_path), "gw1/agent", "status of 403", "status of 404")
    assert states(Analysis(record).save_diagnosis())["metadata"] == "not_tested"
    edit(record, "compute1/agent", r"(?m)^(.*status of 403.*\n)", r"\1\1")
    record = Analysis.open(record.path).record
    assert states(Analysis(record).save_diagnosis())["metadata"] == "broken"
    edit(record, "gw1/underlay", r"(?s)(underlay.ip_link round=2 .*? metadata: .*?RX:[^\n]*\n +\d+ +)", r"\g<1>9")
    assert states(Analysis.open(record.path).save_diagnosis())["metadata"] == "not_tested"


def metrics(minute: int, received: int, processed: int, dropped: int) -> str:
    counts = {"NetlinkMeter.notifications": received, "worker-0.packetsProcessed": processed, "worker-0.packetsDropped": dropped}
    return "".join(f"2026.12.29 05:{minute}:15.400 compute1 - type=METER, name={name}, count={count}\n" for name, count in counts.items())


@pytest.mark.parametrize(
    ("later", "outcome", "words"),
    [
        pytest.param(metrics(42, 600, 500, 0), "faults", ["processed none of the 100"], id="stalled"),
        pytest.param(metrics(42, 600, 500, 100), "faults", ["drops every new packet"], id="gives-up"),
        pytest.param(metrics(42, 600, 600, 0), "healthy", [], id="packets-need-no-flow"),
        pytest.param(metrics(42, 500, 500, 0), "incomplete", [], id="hung-or-idle-until-the-run"),
        pytest.param(metrics(42, 100, 0, 0), "healthy", [], id="restarted"),
    ],
)
def test_the_metrics_decide_where_the_datapath_shows_no_result(later, outcome, words, tmp_path):
    record = edit(opened("agent-handles-no-packets", tmp_path), "compute1/overlay", " to 33 ", " to 1 ")
    edit(record, "compute1/agent", r"(?ms)(^==== agent.metrics [^\n]*\n[^\n]*\n).*?(?=^====)", rf"\g<1>{metrics(41, 500, 500, 0)}{later}")
    diagnosis = Analysis(record).save_diagnosis()
    assert diagnosis["verdict"]["outcome"] == outcome
    assert all(expected in cause["title"] for expected, cause in zip(words, diagnosis["causes"], strict=True))


def test_compare_passes_on_the_healthy_cloud(tmp_path):
    comparison = compare_records(opened("healthy-connectivity", tmp_path), opened("healthy", tmp_path))
    assert comparison["verdict"] == {"threshold": "fail", "exceeded": False, "gaps": []}


def test_compare_names_the_connections_that_an_announcement_took_along(tmp_path):
    comparison = compare_records(opened("healthy", tmp_path), opened("nothing-announced", tmp_path))
    changes = comparison["connections"]["changes"]
    assert {(change["kind"], "no longer announces 203.0.113.0/24" in change["reason"]) for change in changes} == {("lost", True)}
    assert {"external hosts", "db1"} <= {source["name"] for change in changes for source in change["sources"]}


@pytest.mark.parametrize("accepted", [False, True])
def test_compare_does_not_pass_a_function_that_has_become_unknown(accepted, tmp_path):
    after = without(opened("healthy-readme", tmp_path, accept_incomplete=accepted), "gw1", "bgp.routes")
    comparison = compare_records(opened("healthy", tmp_path), after)
    assert comparison["verdict"]["exceeded"] is not accepted
    assert "external connectivity: not tested before, unknown now" in comparison_screen(comparison)
    assert " ok " not in comparison_screen(comparison)


def test_compare_does_not_pass_a_topology_that_was_cut_both_times(tmp_path):
    last_nodes = r"(?m)^.*\n### changes\n(?:\[.*\n)*"
    sides = (edit(opened(name, tmp_path), "controller/topology", last_nodes, "") for name in ("healthy", "healthy-readme"))
    verdict = compare_records(*sides)["verdict"]
    assert verdict["exceeded"]
    assert any("in the earlier run" in gap for gap in verdict["gaps"])


@pytest.mark.parametrize("name", ["2015.06-healthy", "healthy"])
def test_an_edge_without_neutron_must_announce_something_too(name, tmp_path):
    record = Record.open(unpack(name, tmp_path))
    edit(record, "nsdb1/topology", r"(?s)(### \S+/(?:ad_routes|bgp_networks)\n.*?\n\n)\[.*?\]", r"\1[]")
    diagnosis = Analysis(record).save_diagnosis()
    assert ["announces no network" in cause["title"] for cause in diagnosis["causes"]] == [True]
    assert states(diagnosis)["outside"] == "broken"
