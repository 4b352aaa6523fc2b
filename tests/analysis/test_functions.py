# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the records of the whole real cloud say about its functions, as they are and after an edit."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.smoke.stages import _diagnosis_so_far
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support.analyses import diagnose, function_named, outcome_of
from tests.support.edits import ChangeOutput, Edit, replaced
from tests.support.records import record_with


def real_record(name: str, directory: Path, *edits: Edit, **manifest: Any) -> Record:
    """Return a copy of a real record, with these edits and changes to its manifest."""
    record = record_with(directory / name, edits, name=name)
    record.update_manifest(manifest)
    return record


def without_bgp_routes(record: Record) -> None:
    """Remove the evidence that the gateway announces its networks, which external connectivity needs."""
    record.forget_outputs("gw1", ["bgp.routes"])


@pytest.mark.parametrize(
    ("name", "outcome", "failed_test_cases"),
    [("cloud-healthy", "incomplete", ["verdict", "changes"]), ("cloud-healthy-connectivity", "healthy", [])],
)
def test_a_required_function_must_be_seen_working_even_if_gaps_are_accepted(name, outcome, failed_test_cases, tmp_path):
    """Only the connectivity test shows that changes can be made."""
    record = real_record(name, tmp_path, require=["changes"], accept_incomplete=True)
    analysis = Analysis(record)
    assert outcome_of(analysis.diagnosis) == outcome
    assert analysis.diagnosis["verdict"]["exceeded"] == (outcome != "healthy")

    assert analysis.write_reports() == []
    junit = ElementTree.parse(record.path / "junit.xml")
    assert [case.get("name") for case in junit.findall(".//testcase[failure]")] == failed_test_cases
    for report in ("report.html", "report.md", "screen.txt"):
        assert "creating ports" in record.read_text(report)


def test_waiting_for_a_healthy_cloud_does_not_require_a_function_that_only_the_later_connectivity_test_shows(tmp_path):
    record = real_record("cloud-healthy", tmp_path, connectivity=True, require=["changes"])
    assert outcome_of(_diagnosis_so_far(state_of(record), connectivity=False)) == "healthy"


def test_a_function_whose_check_could_not_run_is_unknown_and_says_how_to_find_out(tmp_path):
    diagnosis = diagnose(real_record("cloud-healthy", tmp_path, without_bgp_routes))
    assert outcome_of(diagnosis) == "incomplete"
    [unknown] = (function for function in diagnosis["functions"] if function["state"] == "unknown")
    assert unknown["name"] == "outside"
    assert unknown["hosts"] == ["gw1"]
    assert unknown["fix"]


def test_a_run_of_the_underlay_alone_leaves_all_functions_out(tmp_path):
    diagnosis = diagnose(real_record("cloud-healthy", tmp_path, roles=["underlay", "report"]))
    assert {function["state"] for function in diagnosis["functions"]} == {"left_out"}
    assert outcome_of(diagnosis) == "partial"


def test_a_waived_failure_is_named_beside_its_function(tmp_path):
    """The router edge announces nothing, which concerns only external connectivity ("outside")."""
    waiver = {"check": "topology.promises", "subject": "router edge", "accept_impact": True, "reason": "static", "until": "2999-01-01"}
    diagnosis = diagnose(real_record("cloud-nothing-announced", tmp_path, waivers=[waiver]))
    assert [function["name"] for function in diagnosis["functions"] if "1 failure waived" in function["detail"]] == ["outside"]


# In the real record, Nova has refused two metadata requests from compute1, and some from gw1.
NONE_REFUSED_ON_GW1 = replaced("gw1", "agent.*", "status of 403", "status of 404")
TWICE_AS_MANY_ON_COMPUTE1 = replaced("compute1", "agent.*", r"^(.*status of 403.*\n)", r"\1\1")
GW1_SERVES_REQUESTS = replaced("gw1", "underlay.ip_link", r"(?s)( metadata: .*?RX:[^\n]*\n +\d+ +)", r"\g<1>9", rounds=[2])


@pytest.mark.parametrize(
    ("edits", "state"),
    [
        pytest.param([], "not_tested", id="two refusals"),
        pytest.param([TWICE_AS_MANY_ON_COMPUTE1], "broken", id="four refusals"),
        pytest.param([TWICE_AS_MANY_ON_COMPUTE1, GW1_SERVES_REQUESTS], "not_tested", id="four refusals, while gw1 serves requests"),
    ],
)
def test_refusals_on_one_host_break_metadata_only_if_they_are_many_and_no_other_host_serves_it(edits, state, tmp_path):
    diagnosis = diagnose(real_record("cloud-metadata-secret-differs", tmp_path, NONE_REFUSED_ON_GW1, *edits))
    assert function_named("metadata", diagnosis)["state"] == state


def metrics_at(minute: int, received: int, processed: int, dropped: int) -> str:
    """Return the lines in which compute1's agent logs its packet counters."""
    counts = {"NetlinkMeter.notifications": received, "worker-0.packetsProcessed": processed, "worker-0.packetsDropped": dropped}
    return "".join(f"2026.12.29 05:{minute}:15.400 compute1 - type=METER, name={name}, count={count}\n" for name, count in counts.items())


@pytest.mark.parametrize(
    ("received", "processed", "dropped", "outcome", "title"),
    [
        pytest.param(600, 500, 0, "faults", "processed none of the 100", id="stalled"),
        pytest.param(600, 500, 100, "faults", "drops every new packet", id="gives every packet up"),
        pytest.param(600, 600, 0, "healthy", None, id="the packets need no flow"),
        pytest.param(500, 500, 0, "incomplete", None, id="hung, or idle until the run"),
        pytest.param(100, 0, 0, "healthy", None, id="restarted"),
    ],
)
def test_the_metrics_decide_where_the_datapath_shows_no_result(received, processed, dropped, outcome, title, tmp_path):
    """A minute before these counters, the agent had received and processed 500 packets."""
    logged = metrics_at(41, received=500, processed=500, dropped=0) + metrics_at(42, received, processed, dropped)
    after_first_line = replaced("compute1", "agent.metrics", r"(?s)\A([^\n]*\n).*", rf"\g<1>{logged}")
    few_tunnel_packets = ChangeOutput(hosts=["compute1"], command="overlay.*", replace=[(" to 33 ", " to 1 ")])

    diagnosis = diagnose(real_record("cloud-agent-handles-no-packets", tmp_path, after_first_line, few_tunnel_packets))
    assert outcome_of(diagnosis) == outcome
    assert [title in cause["title"] for cause in diagnosis["causes"]] == ([True] if title else [])


@pytest.mark.parametrize("name", ["2015.06-healthy", "healthy"])
def test_an_edge_without_neutron_must_announce_something_too(name, tmp_path):
    no_networks = replaced("nsdb1", "topology.*", r"(?s)(### \S+/(?:ad_routes|bgp_networks)\n.*?\n\n)\[.*?\]", r"\1[]")
    diagnosis = diagnose(real_record(name, tmp_path, no_networks))
    [cause] = diagnosis["causes"]
    assert "announces no network" in cause["title"]
    assert function_named("outside", diagnosis)["state"] == "broken"


# ---- comparing two runs


@pytest.fixture(scope="module")
def healthy(tmp_path_factory) -> Record:
    """Return the healthy cloud, with its findings saved so that each comparison can reuse them."""
    record = real_record("cloud-healthy", tmp_path_factory.mktemp("healthy"))
    Analysis(record).save_findings()
    return record


def test_compare_passes_two_runs_of_the_healthy_cloud(healthy, tmp_path):
    comparison = compare_records(real_record("cloud-healthy-connectivity", tmp_path), healthy)
    assert comparison["verdict"] == {"threshold": "fail", "exceeded": False, "gaps": []}


def test_compare_names_the_connections_that_are_lost_with_an_announcement(healthy, tmp_path):
    changes = compare_records(healthy, real_record("cloud-nothing-announced", tmp_path))["connections"]["changes"]
    assert {change["kind"] for change in changes} == {"lost"}
    assert all("no longer announces 203.0.113.0/24" in change["reason"] for change in changes)
    assert {"external hosts", "db1"} <= {source["name"] for change in changes for source in change["sources"]}


@pytest.mark.parametrize(("accept_incomplete", "fails"), [(False, True), (True, False)])
def test_compare_never_calls_a_function_ok_that_has_become_unknown(accept_incomplete, fails, healthy, tmp_path):
    after = real_record("cloud-healthy-readme", tmp_path, without_bgp_routes, accept_incomplete=accept_incomplete)
    comparison = compare_records(healthy, after)
    assert comparison["verdict"]["exceeded"] is fails
    assert "external connectivity: no fault found before, not checked now" in comparison_screen(comparison)
    assert " ok " not in comparison_screen(comparison)


def test_compare_does_not_pass_a_topology_that_was_cut_both_times(tmp_path):
    without_last_nodes = replaced("controller", "topology.nsdb", r"^.*\n### changes\n(?:\[.*\n)*", "")
    before = real_record("cloud-healthy", tmp_path, without_last_nodes)
    after = real_record("cloud-healthy-readme", tmp_path, without_last_nodes)
    verdict = compare_records(before, after)["verdict"]
    assert verdict["exceeded"]
    assert any("in the earlier run" in gap for gap in verdict["gaps"])
