# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In a large cloud, a confirmation round reads only a part of the topology if it can. The result is that of reading everything."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import unconfirmed
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.mechanism import RoundPlan
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from simulated_runs import collect_round
from simulator import generate, simulate, topology, write

from tests.support.nova_edits import INACTIVE, OTHER_MAC_IN_NEUTRON, TORN_SNAPSHOT
from tests.support.records import record_with

PART, WHOLE = "part", "whole"
# Fields of a simulated VM.
CUT_OFF = {"in_datapath": False}
UNBOUND = {"bound": False}
NOT_CREATED = {"bound": False, "exists": False}


@pytest.fixture(autouse=True)
def _every_cloud_is_large(monkeypatch):
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)


def cloud(vm: dict | None = None, neighbour: dict | None = None, agent: dict | None = None) -> simulate.FleetState:
    """Generate a cloud, and set these fields of a VM, of another project's VM on the same host, and of their agent."""
    fleet = generate.fleet(4, "v5", seed=1, laid=(), ports=50)[0].fleet
    host = fleet.of("compute")[0]
    for target, fields in ((host.vms[0], vm), (host.vms[-1], neighbour), (host.agent, agent)):
        for name, value in (fields or {}).items():
            setattr(target, name, value)
    return simulate.fleet_state(fleet)


def next_round(analysis: Analysis, is_preliminary: bool = False) -> RoundPlan | None:
    """Plan the next confirmation round. A preliminary one is planned before the slow checks, as the first of a large run is."""
    analysis.refresh()
    return analysis.confirmation(is_preliminary).plan_next_round(analysis.record.hosts())


def planned_rounds(analysis: Analysis) -> Iterator[RoundPlan]:
    """Yield the plan of each confirmation round. The caller collects that round before it resumes."""
    while plan := next_round(analysis):
        yield plan


def extent_of(plan: RoundPlan) -> str:
    return PART if plan.partial_read_ids else WHOLE


def confirm(first: simulate.FleetState, later: simulate.FleetState, path: Path, always_reads_whole: bool) -> tuple[list[str], Any]:
    """Run all confirmation rounds. Return the planned extent of each, and the final findings and states of VMs."""
    analysis, extents = Analysis(write.write(first, path)), []
    for plan in planned_rounds(analysis):
        extents.append(extent_of(plan))
        collect_round(analysis.record, replace(plan, partial_read_ids=[]) if always_reads_whole else plan, later)
    assert analysis.diagnosis["tool_errors"] == []
    findings = {(finding.check, finding.subject, finding.status) for finding in analysis.findings.reported()}
    return extents, (findings, [results.latest for results in analysis.findings.by_role.values()])


# The arguments of cloud() for the first collection and for the confirmation rounds, and the extent of each round.
# Only the first round may read a part. If it shows a new problem, further rounds read everything.
CASES = {
    "a VM stays cut off": ({"vm": CUT_OFF}, {"vm": CUT_OFF}, [PART]),
    "it recovers": ({"vm": CUT_OFF}, {}, [PART]),
    "it stays unbound": ({"vm": UNBOUND}, {"vm": UNBOUND}, [PART]),
    "its neighbour is cut off instead": ({"vm": CUT_OFF}, {"neighbour": CUT_OFF}, [PART, WHOLE]),
    "its neighbour is unbound instead": ({"vm": CUT_OFF}, {"neighbour": UNBOUND}, [PART, WHOLE, WHOLE]),
    "a new neighbour is cut off": ({"vm": CUT_OFF, "neighbour": NOT_CREATED}, {"neighbour": CUT_OFF}, [PART, WHOLE, WHOLE]),
    "a new neighbour is not bound": ({"vm": CUT_OFF, "neighbour": NOT_CREATED}, {"neighbour": UNBOUND}, [PART, WHOLE]),
    "its agent stops": ({"vm": CUT_OFF}, {"vm": CUT_OFF, "agent": {"running": False}}, [PART, WHOLE, WHOLE]),
}


@pytest.mark.parametrize(("first", "later", "expected_extents"), CASES.values(), ids=CASES)
def test_reading_a_part_gives_the_same_result_as_reading_everything(first, later, expected_extents, tmp_path):
    before, after = cloud(**first), cloud(**later)
    _extents, result_of_whole_reads = confirm(before, after, tmp_path / "whole", always_reads_whole=True)
    extents, result = confirm(before, after, tmp_path / "part", always_reads_whole=False)
    assert extents == expected_extents
    assert result == result_of_whole_reads


def test_a_part_that_lacks_the_port_of_a_tap_clears_nothing(tmp_path, monkeypatch):
    """NSDB lists no taps for the host, so the partial read cannot find the neighbour's port once it is unbound."""
    interfaces = topology._interfaces
    monkeypatch.setattr(topology, "_interfaces", lambda host: (row for row in interfaces(host) if row["endpoint"] != "TUNTAP"))
    analysis = Analysis(write.write(cloud(vm=CUT_OFF), tmp_path / "record"))
    first_round = next_round(analysis)
    assert extent_of(first_round) == PART

    collect_round(analysis.record, first_round, cloud(neighbour=UNBOUND))  # the first VM has recovered
    second_round = next_round(analysis)
    assert extent_of(second_round) == WHOLE
    assert set(first_round.vm_ids) <= set(second_round.vm_ids)


@pytest.mark.parametrize(
    ("further_edits", "extent"),
    [([], PART), ([OTHER_MAC_IN_NEUTRON], WHOLE), ([TORN_SNAPSHOT], WHOLE)],
    ids=["nothing else", "Neutron disagrees too", "the cloud is busy"],
)
def test_a_part_is_read_for_an_inactive_port_only_if_that_can_settle_everything(further_edits, extent, tmp_path):
    analysis = Analysis(record_with(tmp_path, [INACTIVE, *further_edits]))
    assert extent_of(next_round(analysis, is_preliminary=True)) == extent


def test_an_old_release_is_always_read_whole(tmp_path):
    tap_not_in_datapath, _expected = generate.fleet(4, "legacy", 1, ("S29",), laid=())
    analysis = Analysis(write.write(tap_not_in_datapath, tmp_path / "record"))
    assert extent_of(next_round(analysis)) == WHOLE


# ---- a fault of the topology, which the slow checks find


def without_a_nat_rule(fleet_state: simulate.FleetState) -> write.StoredTopology:
    stored = write.StoredTopology(fleet_state)
    rules = stored.api.objects["rules"]
    rules.remove(next(rule for rule in reversed(rules) if rule["type"] == "dnat"))
    return stored


@pytest.fixture
def _torn_snapshots(monkeypatch):
    """Let every snapshot count as inconsistent, so that a fault in it needs confirmation."""
    monkeypatch.setattr(unconfirmed, "is_consistent_snapshot", lambda _topology: False)


@pytest.mark.usefixtures("_torn_snapshots")
@pytest.mark.parametrize(
    ("is_fixed_meanwhile", "expected_extents", "status"), [(False, [PART], "fail"), (True, [PART, WHOLE], "info")], ids=["stays", "fixed"]
)
def test_a_part_confirms_a_fault_of_the_topology_but_cannot_clear_it(is_fixed_meanwhile, expected_extents, status, tmp_path):
    fleet_state = cloud()
    broken = without_a_nat_rule(fleet_state)
    analysis, extents = Analysis(write.write(fleet_state, tmp_path / "record", stored=broken)), []
    for plan in planned_rounds(analysis):
        extents.append(extent_of(plan))
        assert 0 < len(analysis.confirmation().problems.ports_to_verify) < 5, "only a few of the 50 ports are verified again"
        collect_round(analysis.record, plan, fleet_state, stored=None if is_fixed_meanwhile else broken)

    assert extents == expected_extents
    assert [finding.status for finding in analysis.findings.reported("topology.translation")] == [status]


@pytest.mark.usefixtures("_torn_snapshots")
def test_a_fault_of_the_topology_waits_for_a_whole_snapshot_if_the_part_was_read_for_another_vm(tmp_path):
    """The round for the VM is planned before the slow checks find the missing rule, so its part does not have that rule's ports."""
    fleet_state = cloud(vm=CUT_OFF)
    broken = without_a_nat_rule(fleet_state)
    record = write.write(fleet_state, tmp_path / "record", stored=broken)
    analysis = Analysis(record)
    for_the_vm = next_round(analysis, is_preliminary=True)
    assert extent_of(for_the_vm) == PART

    collect_round(record, for_the_vm, fleet_state, stored=broken)
    for_the_rule = next_round(analysis)
    assert for_the_rule.problem_count == 1
    assert extent_of(for_the_rule) == WHOLE
