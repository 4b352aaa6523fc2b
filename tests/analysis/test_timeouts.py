# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a run plans and reports after a command has timed out. The verdicts are in ../scenarios/timeouts.yml."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import NO_MEMORY_FOR_JVM, Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails, assertion_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.analyses import diagnose, function_named, next_confirmation_round
from tests.support.edits import ChangeOutput, Edit, change_outputs, timed_out
from tests.support.records import record_with


def healthy_except(directory: Path, *readings: list[Edit]) -> Record:
    """Return a healthy record with traffic, with these edits to its first collection and to each confirmation round."""
    return record_with(directory, *readings, name="demo-healthy")


def second_sample_lost(*commands: str) -> list[Edit]:
    return [timed_out("compute1", command, rounds=[2]) for command in commands]


def test_a_lost_sample_of_the_datapath_is_taken_again_together_with_its_tunnel_peers(tmp_path):
    plan = next_confirmation_round(healthy_except(tmp_path, second_sample_lost("overlay.datapath")))
    assert plan.hosts == ["compute1", "gw1"]  # gw1 is the only other agent
    assert plan.reads_counters


def test_a_sample_that_is_lost_again_gets_no_second_round(tmp_path):
    lost = second_sample_lost("overlay.datapath")
    assert next_confirmation_round(healthy_except(tmp_path, lost, lost)) is None


def test_a_host_that_loses_several_samples_may_hang_and_gets_no_round(tmp_path):
    lost = second_sample_lost("overlay.datapath", "underlay.ip_link", "underlay.activity")
    assert next_confirmation_round(healthy_except(tmp_path, lost)) is None


def test_a_check_that_other_evidence_covers_is_still_reported_as_unknown(tmp_path):
    findings = Analysis(healthy_except(tmp_path, [timed_out("compute1", "agent.processes")])).findings
    assert [finding.status for finding in findings.reported("agent.process.midolman")] == ["unknown"]


def test_every_check_that_covers_another_exists():
    covering_checks = set().union(*CheckDetails().having("covered_by").values())
    assert covering_checks
    assert [check for check in covering_checks if not assertion_of(check)] == []


def test_traffic_does_not_show_a_function_working_while_one_of_its_checks_lacks_evidence(tmp_path):
    refused = ChangeOutput(hosts=["compute1"], command="underlay.firewall", stdout="", stderr="Permission denied\n")
    tunnels = function_named("tunnels", diagnose(healthy_except(tmp_path, [refused])))
    assert (tunnels["state"], tunnels["hosts"]) == ("unknown", ["compute1"])


@pytest.mark.parametrize(
    ("host", "command", "function"),
    [("compute1", "underlay.ping_full_size", "tunnels"), ("controller", "topology.neutron", "connections")],
    ids=["about a pair of hosts", "about the fleet"],
)
def test_a_function_is_not_seen_working_without_evidence_that_concerns_several_hosts(host, command, function, tmp_path):
    diagnosis = diagnose(healthy_except(tmp_path, [timed_out(host, command)]))
    assert function_named(function, diagnosis)["state"] != "seen_working"


@pytest.mark.parametrize(("excluded", "state"), [([], "not_tested"), (["underlay.firewall"], "seen_working")])
def test_a_function_is_seen_working_without_the_firewall_only_if_the_operator_excluded_that(excluded, state, tmp_path):
    record = healthy_except(tmp_path, [])
    for host in record.hosts():
        record.forget_outputs(host, ["underlay.firewall"])
        file = f"hosts/{record.directory(host)}/host.json"
        record.write_json(file, record.read_json(file) | {"excluded": excluded})
    assert function_named("tunnels", diagnose(record))["state"] == state


@pytest.mark.parametrize(("reason", "fix"), [(NO_MEMORY_FOR_JVM, "free some memory"), ("no response", "run the command on the host")])
def test_a_command_that_was_not_run_counts_like_a_timeout(reason, fix, tmp_path):
    def skip(reading: Record) -> None:
        change_outputs(reading, "compute1", "underlay.firewall", lambda old: Output(old.command_id, old.round, "not_run", reason=reason))

    verdict = diagnose(healthy_except(tmp_path, [skip]))["verdict"]
    assert verdict["outcome"] == "incomplete" and verdict["not_checked"][0]["fix"].startswith(fix)
