# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the comparison of a real Neutron's objects with the copies in real MidoNet APIs."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output

from tests.support.checks.collected_hosts import CollectedHost, fleet_facts
from tests.support.clouds import recorded_cloud, recorded_nsdb

RECORDED = Path(__file__).parents[3] / "recorded"


@pytest.mark.parametrize("release", ["2015.06", "5.6.0"])
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("", "", []),
        ('"10.0.0.44"', '"10.0.0.9"', ["has addresses 10.0.0.9 in Neutron but 10.0.0.44 in MidoNet"]),
        ("da93c1a8", "ffffffff", ["exists in MidoNet but not in Neutron", "exists in Neutron but not in MidoNet"]),
    ],
    ids=["equal", "address", "rule"],
)
def test_differences(release: str, old: str, new: str, expected: list[str]) -> None:
    lists = (RECORDED / "neutron-lists.txt").read_text().replace(old, new)
    copy = (RECORDED / f"midonet-{release}/neutron-copy.txt").read_text()
    output = Output("topology.neutron", stdout=f"{lists}{copy}### changing\n")
    api = CollectedHost({(output.command_id, 1): output}, {"name": "api1", "groups": ["api"], "state": "complete"})
    assert [one["difference"] for one in fleet_facts([api])["neutron_differences"] if one["difference"]] == expected


@pytest.mark.parametrize(
    ("output", "reason"),
    [
        ({"state": "not_run", "reason": "no time was left"}, "no time was left"),
        ({"state": "timeout"}, "Neutron did not respond in time"),
        ({"stdout": (RECORDED / "neutron-lists.txt").read_text(), "truncated": True}, "too large to compare"),
    ],
    ids=["not run", "timeout", "cut"],
)
def test_why_nothing_was_compared(output: dict[str, Any], reason: str) -> None:
    copy = Output("topology.neutron_copy", stdout=(RECORDED / "midonet-5.6.0/neutron-copy.txt").read_text())
    outputs = {("topology.neutron", 1): Output("topology.neutron", **output), (copy.command_id, 1): copy}
    about = fleet_facts([CollectedHost(outputs, {"name": "api1", "groups": ["api"], "state": "complete"})])["about"]["neutron_differences"]
    assert (about["state"], reason in about["reason"]) == ("unknown", True)


def test_a_cloud_without_neutron_is_not_told_that_it_was_not_compared() -> None:
    copy = Output(
        "topology.neutron_copy", stdout="".join(f"### /neutron/{name}\nHTTP/1.1 200 OK\n\n[]\n" for name in ("networks", "ports"))
    )
    outputs = {("topology.neutron", 1): Output("topology.neutron", stderr="no credentials"), (copy.command_id, 1): copy}
    about = fleet_facts([CollectedHost(outputs, {"name": "api1", "groups": ["api"], "state": "complete"})])["about"]["neutron_differences"]
    assert about["state"] == "not_applicable"


def test_a_copy_that_was_written_between_the_listings_is_changing() -> None:
    snapshot = recorded_nsdb.output_of(recorded_nsdb.recording("5.6.0-neutron-tree"))
    for seconds, is_changing in ((-1, False), (10**10, True)):
        topology = recorded_cloud.from_outputs([snapshot, Output("topology.neutron", stdout=f"### seconds\n{seconds}\n### changing\n")])
        assert {port in topology.neutron_answers[0].changing for port in topology.neutron.ports} == {is_changing}
