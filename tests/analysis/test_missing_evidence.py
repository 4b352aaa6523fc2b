# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An outage never passes as "seen working" because one source of evidence is missing.

These are the cases that have shown a flaw. tests/accuracy/test_less_evidence.py tries every source in every outage.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import records
from tests.support.fleets import less_evidence


@pytest.mark.parametrize("record", ["2015.06-vm-mtu-1500", "cloud2-agent-stalled"])
def test_a_real_outage_does_not_pass_whichever_source_is_missing(record: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(record, tmp_path) == []


@pytest.mark.parametrize(
    ("record", "source"),
    [("stale-route-added", "learned entries of kind MacEntry"), ("ha-tunnel-between-gateways", "overlay.flow_sample in round 1")],
)
def test_a_real_outage_does_not_pass_without_the_source_that_shows_it(record: str, source: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(record, tmp_path, only=source) == []


def test_a_dead_tunnel_between_gateways_is_not_seen_working_when_no_flow_is_sampled(tmp_path: Path) -> None:
    tunnel_is_dropped = "G14"
    assert less_evidence.flaws_of_generated(tunnel_is_dropped, "v5", tmp_path, only="entries in overlay.flow_sample") == []


def test_a_stale_agent_is_not_seen_working_once_the_bridges_have_forgotten_its_vms(tmp_path: Path) -> None:
    """The agent has missed a new rule. Without the MAC tables, its flows cannot be compared with the topology."""
    record = records.copy("stale-rule-added", tmp_path / "record")
    empty_mac_tables = less_evidence.changing(record.hosts(), "topology.nsdb", less_evidence.without_entries("MacEntry"))
    for reading in (record, *record.confirmation_rounds()):
        empty_mac_tables(reading)

    functions = {function["name"]: function for function in Analysis(record).diagnosis["functions"]}

    assert functions["connections"]["state"] == "unknown"
    assert "no MAC table says which port" in functions["connections"]["detail"]
