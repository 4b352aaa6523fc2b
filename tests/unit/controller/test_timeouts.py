# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One command that timed out leaves a run healthy if other evidence shows the same, but never hides a fault. The records are real."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails, assertion_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from nova_edits import Edit, record_with, replaced, rewritten, timed_out

HEALTHY = "demo-healthy"
NO_PROCESSES = timed_out("compute1", "agent.processes")
NO_SOCKETS = timed_out("compute1", "underlay.sockets")
NO_PINGS = timed_out("compute1", "underlay.ping")
NO_FLOWS = rewritten("compute1", "overlay.flow_sample", lambda _text: "0 of 0 flows\n")
NO_PROXY = replaced("compute1", "underlay.sockets", r".*:9697 .*\n", "")
LARGE_PINGS_LOST = replaced("compute1", "underlay.ping_full_size", r"[1-9]\d* received, 0%", "0 received, 100%")


def first_sample_lost(command: str) -> Edit:
    return timed_out("compute1", command, rounds=(1,))


# The edits for the first collection and for each confirmation round, then the outcome.
CASES = {
    # One sample gives no counters, and only they show some losses.
    "the first sample of the datapath": ([first_sample_lost("overlay.datapath")], "incomplete"),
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


def test_only_existing_checks_cover_others():
    substitutes = set().union(*CheckDetails().having("covered_by").values())
    assert substitutes
    assert all(map(assertion_of, substitutes))
