# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One command that timed out leaves a run healthy if other evidence shows the same, but never hides a fault. The records are real."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails, assertion_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.edits import Edit, replaced, rewritten, timed_out
from tests.support.records import record_with

HEALTHY = "demo-healthy"
NO_PROCESSES = timed_out("compute1", "agent.processes")
NO_SOCKETS = timed_out("compute1", "underlay.sockets")
NO_PINGS = timed_out("compute1", "underlay.ping")
NO_FLOWS = rewritten("compute1", "overlay.flow_sample", lambda _text: "0 of 0 flows\n")
NO_PROXY = replaced("compute1", "underlay.sockets", r".*:9697 .*\n", "")
LARGE_PINGS_LOST = replaced("compute1", "underlay.ping_full_size", r"[1-9]\d* received, 0%", "0 received, 100%")


def first_sample_lost(command: str) -> Edit:
    return timed_out("compute1", command, rounds=(1,))


def second_sample_lost(command: str) -> Edit:
    return timed_out("compute1", command, rounds=(2,))


def sample_lost_in(name: str, host: str, number: int, directory: Path, *confirmation_rounds: list[Edit]) -> Analysis:
    return Analysis(record_with(directory, [timed_out(host, "overlay.datapath", rounds=(number,))], *confirmation_rounds, name=name))


def states_in(analysis: Analysis) -> dict[str, str]:
    return {function["name"]: function["state"] for function in analysis.diagnosis["functions"]}


# The edits for the first collection and for each confirmation round, then the outcome.
CASES = {
    # One sample gives no counters, and only they show some losses.
    "the first sample of the datapath": ([first_sample_lost("overlay.datapath")], "incomplete"),
    "the second sample of the datapath": ([second_sample_lost("overlay.datapath")], "incomplete"),
    "the first sample, but not in a confirmation round": ([first_sample_lost("overlay.datapath")], [], "healthy"),
    "the second sample, but not in a confirmation round": ([second_sample_lost("overlay.datapath")], [], "healthy"),
    "one sample in each collection": ([first_sample_lost("overlay.datapath")], [second_sample_lost("overlay.datapath")], "incomplete"),
    "one sample, and then a peer's": (
        [second_sample_lost("overlay.datapath")],
        [timed_out("gw1", "overlay.datapath", (2,))],
        "incomplete",
    ),
    "the first list of links": ([first_sample_lost("underlay.ip_link")], "healthy"),
    "both samples of the datapath": ([timed_out("compute1", "overlay.datapath")], "incomplete"),
    "the processes of an agent that makes flows": ([NO_PROCESSES], "healthy"),
    "the processes of an agent that shows no work": ([NO_PROCESSES, NO_FLOWS, first_sample_lost("overlay.datapath")], "incomplete"),
    "the processes, and the metadata proxy is gone": ([NO_PROCESSES, NO_PROXY], "incomplete"),
    "the sessions of a live agent": ([timed_out("compute1", "nsdb.sessions")], "healthy"),
    "the sessions of the API server": ([timed_out("controller", "nsdb.sessions")], "incomplete"),
    "the small pings, and large ones are answered": ([NO_PINGS], "healthy"),
    "the small pings, and large ones are lost": ([NO_PINGS, LARGE_PINGS_LOST], "incomplete"),
    "the sockets": ([NO_SOCKETS], "incomplete"),
    "the sockets, but not in a confirmation round": ([NO_SOCKETS], [], "healthy"),
    "the sockets, also in a confirmation round": ([NO_SOCKETS], [NO_SOCKETS], "incomplete"),
    "the sockets, and a confirmation round shows a fault": ([NO_SOCKETS], [NO_PROXY], "faults"),
}


@pytest.mark.parametrize("name", CASES)
def test_what_timed_out(name, tmp_path):
    *collections, outcome = CASES[name]
    diagnosis = Analysis(record_with(tmp_path, *collections, name=HEALTHY)).diagnosis
    assert (diagnosis["verdict"]["outcome"], diagnosis["tool_errors"]) == (outcome, [])


def test_a_covered_check_is_still_reported_as_not_checked(tmp_path):
    findings = Analysis(record_with(tmp_path, [NO_PROCESSES], name=HEALTHY)).findings
    assert [finding.status for finding in findings.reported("agent.process.midolman")] == ["unknown"]


def test_a_stalled_agent_is_found_without_the_process_list(tmp_path):
    diagnosis = Analysis(record_with(tmp_path, [NO_PROCESSES], name="cloud2-agent-stalled")).diagnosis
    assert [cause["findings"][0]["check"] for cause in diagnosis["causes"]] == ["agent.packets.processed"]


@pytest.mark.parametrize("number", [1, 2])
@pytest.mark.parametrize(("name", "host"), [("ha-tunnel-between-gateways", "gw1"), ("cloud-agent-handles-no-packets", "compute1")])
def test_an_outage_that_only_the_counters_show_is_found_by_sampling_again(name, host, number, tmp_path):
    (tmp_path / "again").mkdir()
    assert sample_lost_in(name, host, number, tmp_path).diagnosis["verdict"]["exceeded"]
    assert sample_lost_in(name, host, number, tmp_path / "again", [], []).diagnosis["verdict"]["outcome"] == "faults"


def test_the_second_sample_shows_a_fault_that_needs_no_counters(tmp_path):
    causes = sample_lost_in("neutron-datapath-deleted", "hv1", 1, tmp_path).diagnosis["causes"]
    assert [cause["findings"][0]["check"] for cause in causes] == ["overlay.datapath.exists"]


def test_a_lost_sample_gets_one_round_with_its_tunnel_peers(tmp_path):
    (tmp_path / "again").mkdir()
    analysis = sample_lost_in(HEALTHY, "compute1", 2, tmp_path)
    plan = analysis.confirmation().plan_next_round(analysis.record, analysis.record.hosts())
    assert (plan.hosts, plan.collection_rounds) == (["compute1", "gw1"], [1, 2])
    analysis = sample_lost_in(HEALTHY, "compute1", 2, tmp_path / "again", [second_sample_lost("overlay.datapath")])
    assert analysis.confirmation().plan_next_round(analysis.record, analysis.record.hosts()) is None


def test_a_host_that_seems_to_hang_gets_no_round(tmp_path):
    edits = [second_sample_lost(command) for command in ("overlay.datapath", "underlay.ip_link", "underlay.activity")]
    analysis = Analysis(record_with(tmp_path, edits, name=HEALTHY))
    assert analysis.confirmation().plan_next_round(analysis.record, analysis.record.hosts()) is None


@pytest.mark.parametrize(("confirmation_rounds", "state"), [([], "not_tested"), ([[]], "seen_working")])
def test_a_function_is_seen_working_only_when_its_counters_have_arrived(confirmation_rounds, state, tmp_path):
    analysis = Analysis(record_with(tmp_path, [second_sample_lost("underlay.ip_link")], *confirmation_rounds, name=HEALTHY))
    assert states_in(analysis)["tunnels"] == state


def test_traffic_does_not_stand_in_for_a_check_without_evidence(tmp_path):
    record = record_with(tmp_path, [timed_out("compute1", "underlay.kernel_log")], name=HEALTHY)
    [tunnels] = [function for function in Analysis(record).diagnosis["functions"] if function["name"] == "tunnels"]
    assert (tunnels["state"], tunnels["hosts"]) == ("not_tested", ["compute1"])
    assert "traffic showed it on 2 of 2 hosts, but not checked: whether the kernel log" in tunnels["detail"]


@pytest.mark.parametrize(("excluded", "state"), [([], "not_tested"), (["underlay.kernel_log"], "seen_working")])
def test_evidence_that_the_operator_left_out_keeps_no_function_from_being_seen(excluded, state, tmp_path):
    record = record_with(tmp_path, [], name=HEALTHY)
    for host in record.hosts():
        record.forget_outputs(host, ["underlay.kernel_log"])
        file = f"hosts/{record.directory(host)}/host.json"
        record.write_json(file, record.read_json(file) | {"excluded": excluded})
    assert states_in(Analysis(record))["tunnels"] == state


@pytest.mark.parametrize(
    ("host", "command", "function"), [("compute1", "underlay.ping_full_size", "tunnels"), ("controller", "topology.neutron", "connections")]
)
def test_lost_evidence_about_a_pair_or_the_fleet_counts_too(host, command, function, tmp_path):
    record = record_with(tmp_path, [timed_out(host, command)], name=HEALTHY)
    assert states_in(Analysis(record))[function] != "seen_working"


def test_only_existing_checks_cover_others():
    substitutes = set().union(*CheckDetails().having("covered_by").values())
    assert substitutes
    assert all(map(assertion_of, substitutes))
