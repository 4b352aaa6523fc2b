# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the comparison of a real Neutron's objects with the copies in real MidoNet APIs."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output

from tests.support import RECORDED
from tests.support.checks.collected_hosts import CollectedHost, fleet_facts
from tests.support.clouds import recorded_cloud, recorded_nsdb

NEUTRON_LISTS = (RECORDED / "neutron-lists.txt").read_text()


def facts_from(*outputs: Output) -> dict[str, Any]:
    """Build the fleet facts of one API host with these outputs."""
    evidence = {(output.command_id, 1): output for output in outputs}
    return fleet_facts([CollectedHost(evidence, {"name": "api1", "groups": ["api"], "state": "complete"})])


def copy_in_midonet(release: str) -> str:
    return (RECORDED / f"midonet-{release}/neutron-copy.txt").read_text()


@pytest.mark.parametrize("release", ["2015.06", "5.6.0"])
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("", "", []),
        ('"10.0.0.44"', '"10.0.0.9"', ["has addresses 10.0.0.9 in Neutron but 10.0.0.44 in MidoNet"]),
        ("da93c1a8", "ffffffff", ["exists in MidoNet but not in Neutron", "exists in Neutron but not in MidoNet"]),
    ],
    ids=["nothing differs", "a port has another address", "a rule has another ID"],
)
def test_a_change_in_neutron_is_reported_as_a_difference_from_midonet_s_copy(release: str, old: str, new: str, expected: list[str]) -> None:
    output = Output("topology.neutron", stdout=f"{NEUTRON_LISTS.replace(old, new)}{copy_in_midonet(release)}### changing\n")
    entries = facts_from(output)["neutron_differences"]
    assert [entry["difference"] for entry in entries if entry["difference"]] == expected


@pytest.mark.parametrize(
    ("output", "reason"),
    [
        ({"state": "not_run", "reason": "no time was left"}, "no time was left"),
        ({"state": "timeout"}, "Neutron did not respond in time"),
        ({"stdout": NEUTRON_LISTS, "truncated": True}, "too large to compare"),
    ],
    ids=["not run", "timeout", "cut"],
)
def test_without_neutron_s_whole_lists_the_comparison_is_unknown_and_says_why(output: dict[str, Any], reason: str) -> None:
    facts = facts_from(Output("topology.neutron", **output), Output("topology.neutron_copy", stdout=copy_in_midonet("5.6.0")))
    about = facts["about"]["neutron_differences"]
    assert about["state"] == "unknown"
    assert reason in about["reason"]


def test_the_comparison_does_not_apply_if_midonet_s_copy_is_empty() -> None:
    """Such a cloud does not use Neutron, so missing credentials are no gap."""
    empty_copy = "".join(f"### /neutron/{name}\nHTTP/1.1 200 OK\n\n[]\n" for name in ("networks", "ports"))
    facts = facts_from(Output("topology.neutron", stderr="no credentials"), Output("topology.neutron_copy", stdout=empty_copy))
    assert facts["about"]["neutron_differences"]["state"] == "not_applicable"


@pytest.mark.parametrize(("window_s", "is_changing"), [(-1, False), (10**10, True)], ids=["no write is that recent", "every write is"])
def test_a_port_counts_as_changing_if_its_copy_was_written_within_the_window_of_the_listings(window_s: int, is_changing: bool) -> None:
    snapshot = recorded_nsdb.output_of(recorded_nsdb.recording("5.6.0-neutron-tree"))
    listing = Output("topology.neutron", stdout=f"### seconds\n{window_s}\n### changing\n")
    topology = recorded_cloud.from_outputs([snapshot, listing])
    changing = topology.neutron_answers[0].changing
    assert {port in changing for port in topology.neutron.ports} == {is_changing}
