# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a confirmation which begins with a part of the topology ends like one that reads everything."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_results import (
    apply_new_rounds,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import unconfirmed
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.rounds import Confirmation, RoundPlan
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from simulated_runs import collect_round
from simulator import generate, simulate, topology, write

from tests.support import nova_edits
from tests.support.records import record_with
from tests.unit.controller.test_confirmation import OTHER_MAC, TORN, WRONG_NAT

CUT_OFF = {"in_datapath": False}
UNBOUND = {"bound": False}


@pytest.fixture(autouse=True)
def every_cloud_is_large(monkeypatch):
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)


def cloud(suspect: dict, neighbour: dict | None = None, agent: dict | None = None) -> simulate.FleetState:
    """Generate a cloud, and set these fields on one host. The two VMs belong to different projects."""
    fleet = generate.fleet(4, "v5", 1, laid=(), ports=50)[0].fleet
    host = fleet.of("compute")[0]
    for target, fields in ((host.vms[0], suspect), (host.vms[-1], neighbour), (host.agent, agent)):
        for name, value in (fields or {}).items():
            setattr(target, name, value)
    return simulate.fleet_state(fleet)


def confirmation_of(record: Record) -> Confirmation:
    return replace(Analysis(record).confirmation(is_preliminary=True), is_preliminary=False)


def run_round(record: Record, confirmation: Confirmation, fleet_state: simulate.FleetState, plan: RoundPlan) -> None:
    """Collect and evaluate one confirmation round from the hosts and NSDB."""
    collect_round(record, plan, fleet_state)
    analysis = Analysis(record)
    apply_new_rounds(confirmation, analysis.facts, analysis.config)


def confirm(record: Record, later: simulate.FleetState, reads_parts: bool) -> tuple[str, object]:
    """Run all confirmation rounds, and return the kind of read planned for each, and the final findings and VMs."""
    confirmation, reads = confirmation_of(record), []
    while plan := confirmation.plan_next_round(record, record.hosts()):
        reads.append("part" if plan.partial_read_ids else "whole")
        run_round(record, confirmation, later, plan if reads_parts else replace(plan, partial_read_ids=[]))
    assert not confirmation.tool_errors
    results = confirmation.concluded(record, Analysis(record).config).results_so_far().values()
    findings = {(finding.check, finding.subject, finding.status) for of_role in results for finding in of_role.reported()}
    return " ".join(reads), (findings, confirmation.latest_state)


# The arguments of cloud() for the first collection and for later ones, and the expected read in each round.
CASES = {
    "a VM stays cut off": ([CUT_OFF], [CUT_OFF], "part"),
    "it recovers": ([CUT_OFF], [{}], "part"),
    "it stays unbound": ([UNBOUND], [UNBOUND], "part"),
    "its neighbour is cut off instead": ([CUT_OFF], [{}, CUT_OFF], "part whole"),
    "its neighbour is unbound instead": ([CUT_OFF], [{}, UNBOUND], "part whole whole"),
    "a new neighbour is cut off": ([CUT_OFF, {**UNBOUND, "exists": False}], [{}, CUT_OFF], "part whole whole"),
    "a new neighbour is not bound": ([CUT_OFF, {**UNBOUND, "exists": False}], [{}, UNBOUND], "part whole"),
    "its agent stops": ([CUT_OFF], [CUT_OFF, {}, {"running": False}], "part whole whole"),
}


@pytest.mark.sweep
@pytest.mark.parametrize("name", CASES)
def test_a_part_changes_no_result(name, tmp_path):
    first, later, passes = CASES[name]
    _passes, expected = confirm(write.write(cloud(*first), tmp_path / "whole"), cloud(*later), reads_parts=False)
    assert confirm(write.write(cloud(*first), tmp_path / "part"), cloud(*later), reads_parts=True) == (passes, expected)


def test_a_part_that_lacks_the_port_of_a_tap_clears_nothing(tmp_path, monkeypatch):
    interfaces = topology._interfaces
    monkeypatch.setattr(topology, "_interfaces", lambda host: (row for row in interfaces(host) if row["endpoint"] != "TUNTAP"))
    record = write.write(cloud(CUT_OFF), tmp_path / "record")
    confirmation = confirmation_of(record)
    run_round(record, confirmation, cloud({}, UNBOUND), confirmation.plan_next_round(record, record.hosts()))
    assert confirmation.open_problems and not confirmation.settled_problems


def test_an_object_waits_for_a_whole_snapshot(tmp_path):
    record = write.write(cloud(CUT_OFF), tmp_path / "generated")
    confirmation = confirmation_of(record)
    plan = confirmation.plan_next_round(record, record.hosts())
    torn = record_with(tmp_path, [TORN, WRONG_NAT])
    of_intents = Analysis(torn).confirmation().open_problems
    confirmation.open_problems |= of_intents
    run_round(record, confirmation, cloud(CUT_OFF), plan)
    assert confirmation.open_problems == of_intents
    assert confirmation.plan_next_round(record, record.hosts()).partial_read_ids == []


@pytest.mark.parametrize(("more", "reads_part"), [([], True), ([OTHER_MAC], False), ([TORN], False)], ids=["port", "Neutron", "busy"])
def test_a_part_is_read_only_if_it_can_settle_everything(more, reads_part, tmp_path):
    record = record_with(tmp_path, [nova_edits.INACTIVE, *more])
    confirmation = replace(confirmation_of(record), is_preliminary=True)
    assert bool(confirmation.plan_next_round(record, record.hosts()).partial_read_ids) == reads_part


def test_an_old_release_is_read_whole(tmp_path):
    record = write.write(generate.fleet(4, "legacy", 1, ("S29",), laid=())[0], tmp_path / "record")
    assert confirmation_of(record).plan_next_round(record, record.hosts()).partial_read_ids == []


def without_a_nat_rule(fleet_state: simulate.FleetState) -> write.StoredTopology:
    stored = write.StoredTopology(fleet_state)
    rules = stored.api.objects["rules"]
    rules.remove(next(rule for rule in reversed(rules) if rule["type"] == "dnat"))
    return stored


@pytest.mark.parametrize(("is_mended", "reads", "statuses"), [(False, ["part"], ["fail"]), (True, ["part", "whole"], ["info"])])
def test_a_part_confirms_a_fault_of_the_topology_but_cannot_clear_it(is_mended, reads, statuses, tmp_path, monkeypatch):
    monkeypatch.setattr(unconfirmed, "is_consistent_snapshot", lambda _topology: False)
    fleet_state = cloud({})
    broken = without_a_nat_rule(fleet_state)
    record = write.write(fleet_state, tmp_path / "record", stored=broken)
    analysis, planned = Analysis(record), []
    while plan := analysis.confirmation().plan_next_round(record, record.hosts()):
        planned.append("part" if plan.partial_read_ids else "whole")
        assert 0 < len(analysis.confirmation().ports_to_verify) < 5
        collect_round(record, plan, fleet_state, stored=None if is_mended else broken)
        analysis.refresh()
    assert (planned, [finding.status for finding in analysis.findings.reported("topology.translation")]) == (reads, statuses)
