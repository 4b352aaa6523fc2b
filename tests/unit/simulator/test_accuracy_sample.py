# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The diagnosis names exactly the expected causes, in healthy fleets and for each fault in the smallest fleet that fits it."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import healthy_variants, inject
from simulator.generate import fleet
from simulator.write import write

from tests.support.fleets import less_evidence
from tests.support.fleets.generated import GeneratedFleet, reported, smallest
from tests.support.fleets.grading import examine, grade
from tests.support.fleets.sliced import gist, merged
from tests.support.records import unpack


@pytest.mark.sweep
@pytest.mark.parametrize("fault", [one.id for one in inject.every()])
def test_the_cause_is_named(fault: str) -> None:
    generation = inject.load(fault).generation or ("legacy", "v5")[int(fault[1:3]) % 2]
    # Compound faults need more hosts, because two faults would interact in a fleet of three.
    hosts = max(smallest((fault,), generation), 15 if fault.startswith("C") else 3)
    verdict = examine(GeneratedFleet((fault,), generation, hosts))
    assert verdict.problems() == []
    assert verdict.exact is not bool(verdict.waits)


@pytest.mark.sweep
@pytest.mark.parametrize("name", reported())
def test_a_reported_fault_keeps_its_grade(name: str) -> None:
    assert grade(GeneratedFleet((name,), "v5", 14)) == reported()[name].get("now", "named")


@pytest.mark.sweep
@pytest.mark.parametrize(("fault", "unusual"), [("S11", "unusual-network"), ("C15", "unusual-bonds"), ("S34", "unusual-load")])
def test_an_unusual_value_is_not_blamed_for_a_fault_elsewhere(fault: str, unusual: str) -> None:
    assert examine(GeneratedFleet((fault,), "v5", 14, variant=unusual)).problems() == []


@pytest.mark.sweep
@pytest.mark.parametrize("hosts", [3, 12, 30])
def test_nothing_is_named_where_nothing_is_wrong(hosts: int) -> None:
    assert examine(GeneratedFleet((), "v5", hosts, hosts)).problems() == []


@pytest.mark.sweep
@pytest.mark.parametrize("name", healthy_variants.every())
def test_no_cause_is_named_for_healthy_variants(name: str) -> None:
    assert examine(GeneratedFleet((), "v5", 14, variant=name)).problems() == []


@pytest.mark.parametrize("name", ["2015.06-vm-mtu-1500", "cloud2-agent-stalled"])  # each has shown a flaw
def test_a_real_outage_does_not_pass_with_less_evidence(name: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(name, tmp_path) == []


@pytest.mark.parametrize(
    ("name", "source"),
    [("stale-route-added", "learned entries of kind MacEntry"), ("ha-tunnel-between-gateways", "overlay.flow_sample in round 1")],
)
def test_a_real_outage_does_not_pass_without_the_source_that_shows_it(name: str, source: str, tmp_path: Path) -> None:
    assert less_evidence.flaws_of_real(name, tmp_path, only=source) == []


def test_a_tunnel_that_loses_its_few_packets_is_not_seen_working(tmp_path: Path) -> None:
    assert less_evidence.flaws_of_generated("G14", "v5", tmp_path, only="entries in overlay.flow_sample") == []


def test_a_cause_outlasts_a_confirmation_round_that_cannot_check_it() -> None:
    verdict = examine(GeneratedFleet(("S29",), "v5", 30, lose=0.1))  # the datapath's listing is lost in that round
    assert verdict.problems() == []
    assert not verdict.missed


def test_a_stale_agent_is_not_seen_working_once_the_bridges_have_forgotten_its_vms(tmp_path: Path) -> None:
    record = Record.open(unpack("stale-rule-added", tmp_path))
    for collection in (record, *record.confirmation_rounds()):
        less_evidence.changing(record.hosts(), "topology.nsdb", less_evidence.without_entries("MacEntry"))(collection)
    [connections] = [function for function in Analysis(record).diagnosis["functions"] if function["name"] == "connections"]
    assert connections["state"] == "not_tested"
    assert "no MAC table says which port" in connections["detail"]


@pytest.mark.slow
@pytest.mark.parametrize(("faults", "way"), [((), "ours"), (("S10",), "awx")])
def test_slices_see_what_the_whole_sees(tmp_path: Path, faults: tuple[str, ...], way: str) -> None:
    fleet_state = fleet(45, "v5", 1, faults)[0]
    whole = write(fleet_state, tmp_path / "whole")
    diagnosis, notes = merged(fleet_state, whole, way, 3)
    assert (gist(diagnosis), notes) == (gist(Analysis(whole).diagnosis), [])


@pytest.mark.slow
@pytest.mark.parametrize("count", [3, 14])
def test_slices_without_a_plan_are_incomplete(tmp_path: Path, count: int) -> None:
    fleet_state = fleet(14, "v5", 1)[0]
    diagnosis, notes = merged(fleet_state, write(fleet_state, tmp_path / "whole"), "awx", count, with_plan=False)
    assert gist(diagnosis) == ("incomplete", [])
    assert ["did not probe the other slices" in note for note in notes] == [True]


@pytest.mark.slow
def test_a_narrow_path_explains_pairs_that_were_not_pinged() -> None:
    assert examine(GeneratedFleet(("S10",), "legacy", 60)).problems() == []
