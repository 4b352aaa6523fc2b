# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which confirmation rounds a run plans, and how their records are read. Their verdicts are in ../scenarios/disagreements.yml."""

from __future__ import annotations

import shutil
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import problems
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import builders
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import archive
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised, merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate

from tests.support.analyses import checks_of_causes, diagnose, next_confirmation_round, outcome_of
from tests.support.edits import NotInInventory, replaced
from tests.support.nova_edits import INACTIVE, NOT_BOOTED_YET, ON_GW1, READER, TORN_SNAPSHOT, VM_ID, WRONG_NAT_RULE, in_nova, written
from tests.support.records import record_with

AGENT_IS_DEAD = replaced("compute1", "agent.processes", ".*midolman.*\n", "")

# ---- the planned rounds


@pytest.mark.parametrize(
    "edits",
    [[], [WRONG_NAT_RULE], [INACTIVE, AGENT_IS_DEAD]],
    ids=["a healthy cloud", "a fault in a consistent snapshot", "a symptom of a certain failure"],
)
def test_no_round_is_planned_if_nothing_is_in_doubt(edits, tmp_path):
    assert next_confirmation_round(record_with(tmp_path, edits)) is None


def test_a_fault_in_a_torn_snapshot_is_confirmed_without_any_host(tmp_path):
    assert next_confirmation_round(record_with(tmp_path, [TORN_SNAPSHOT, WRONG_NAT_RULE])).hosts == []


@pytest.mark.parametrize(
    ("edit", "hosts"), [(INACTIVE, ["compute1"]), (ON_GW1, ["compute1", "gw1"])], ids=["inactive", "bound to another host"]
)
def test_a_round_for_a_port_covers_only_its_hosts_and_its_vm(edit, hosts, tmp_path):
    """The edits change the port of web1, which runs on compute1."""
    plan = next_confirmation_round(record_with(tmp_path, [edit]))
    assert plan.hosts == hosts
    assert set(plan.vm_ids) == {VM_ID}


def test_a_problem_with_more_hosts_than_a_round_covers_stays_unchecked(tmp_path, monkeypatch):
    monkeypatch.setattr(problems, "MAX_HOSTS", 1)
    record = record_with(tmp_path, [ON_GW1])  # concerns two hosts
    assert next_confirmation_round(record).hosts == []

    Record.create(record.path / "looks/1", {})  # that round, without hosts
    assert next_confirmation_round(record) is None
    verdict = diagnose(record)["verdict"]
    assert verdict["outcome"] == "incomplete"
    assert verdict["exceeded"]
    assert "too many" in verdict["not_checked"][0]["text"]


# ---- runs that were merged from slices


def test_a_tunnel_between_slices_does_not_pass_until_both_ends_are_sampled_together(tmp_path):
    """compute1 sends to gw1, which shows no counters for that tunnel. The round also includes the host that reads the topology."""
    sends_900_packets = replaced("compute1", "overlay.datapath", "to 8 25 2330 .*", "to 8 925 92330 0 114 0 1096052", rounds=[2])
    has_no_tunnel_counters = replaced("gw1", "overlay.datapath", "(?s)### tunnels.*", "")
    record = record_with(tmp_path, [sends_900_packets, has_no_tunnel_counters])
    record.update_manifest({"slices": {"missing": []}})

    plan = next_confirmation_round(record)
    assert plan.hosts == [READER, "compute1", "gw1"]
    assert plan.reads_counters
    assert outcome_of(diagnose(record)) == "incomplete"


def test_a_host_that_is_collected_again_pings_the_peers_of_its_slice(tmp_path):
    def peers_of_compute01(record: Record) -> list[str]:
        return plan_probes(Analysis(record)).params["compute01"]["tunnel_peers"]

    fleet_state, _expected = generate.fleet(10, "v5", seed=1, laid=())
    whole = generate.write(fleet_state, tmp_path / "slice")
    NotInInventory(["compute02"])(whole)
    whole.update_manifest({"kind": "gather"})
    one_slice = Record.open(whole.path)
    peers_in_slice = peers_of_compute01(one_slice)

    merged, _notes = merge({"slice": one_slice}, tmp_path / "merged")
    merged.update_manifest({"kind": "merge"})
    assert peers_of_compute01(merged) == peers_in_slice


# ---- the diagnosis


@pytest.mark.parametrize("age_s", [20, 400], ids=["in time", "overdue"])
def test_no_fix_gets_in_the_way_of_a_migration(age_s, tmp_path):
    diagnosis = diagnose(record_with(tmp_path, [ON_GW1, written(age_s), in_nova("MIGRATING", "migrating")]))
    text = str([diagnosis["causes"], diagnosis["warnings"], diagnosis["notes"]])
    assert "no network until it resumes" in text
    for harmful_advice in ("bind", "stop the", "restart"):
        assert harmful_advice not in text


def test_a_booting_vm_is_no_cause_in_a_record_that_was_collected_for_other_checks(tmp_path):
    """That run had no reason to confirm the missing tap, so a later analysis with all checks cannot trust it."""
    record = record_with(tmp_path, NOT_BOOTED_YET)
    record.update_manifest({"options": {"checks": ["zookeeper.disk"]}, "judged_by": {"options": {"checks": []}}})
    diagnosis = Analysis.open(record.path).diagnosis
    assert outcome_of(diagnosis) == "incomplete"
    assert diagnosis["causes"] == []
    assert any("collected for other checks" in group["reason"] for group in diagnosis["unknown"])


def test_a_crash_in_a_confirmation_round_is_an_internal_error(tmp_path):
    def crash_from_now_on(*arguments):
        index_hosts.side_effect = ZeroDivisionError
        return real_index_hosts(*arguments)

    record = record_with(tmp_path, [INACTIVE], [])
    real_index_hosts = builders.index_hosts
    # The first call is for the first collection, and the second for the confirmation round.
    with mock.patch.object(builders, "index_hosts", side_effect=crash_from_now_on) as index_hosts:
        assert "ZeroDivisionError" in str(Analysis(record).diagnosis["tool_errors"])


# ---- the rounds on disk


def test_archives_and_anonymised_copies_keep_the_confirmation_rounds(tmp_path):
    """Only Nova's answer in the round shows that the missing tap is harmless."""
    still_building = in_nova("BUILD", "spawning", fault="no image xylophone")
    record = record_with(tmp_path, NOT_BOOTED_YET, [*NOT_BOOTED_YET, still_building])
    archive.pack(record.path, tmp_path / "packed")
    copy, _aliases = anonymised(archive.open_record(tmp_path / "packed", tmp_path), tmp_path / "copy")

    assert outcome_of(diagnose(copy)) == "healthy"
    text_of_rounds = "".join(path.read_text() for path in (copy.path / "looks").rglob("*") if path.is_file())
    assert "compute1" not in text_of_rounds
    assert "xylophone" not in text_of_rounds


@pytest.fixture
def booted_in_round(tmp_path) -> Record:
    """Return a record in which a VM has no tap at first, and is fine in the confirmation round."""
    return record_with(tmp_path, NOT_BOOTED_YET, [])


def test_a_symlinked_confirmation_round_is_not_followed(booted_in_round, tmp_path):
    """The round would clear the missing tap. It is ignored, so the tap remains a cause."""
    round_1 = booted_in_round.path / "looks/1"
    round_1.symlink_to(shutil.move(round_1, tmp_path / "outside"))
    assert checks_of_causes(diagnose(booted_in_round)) == ["vm.tap.name"]


def test_a_damaged_confirmation_round_clears_nothing(booted_in_round):
    for path in (booted_in_round.path / "looks").rglob("*.*"):
        if path.is_file():
            path.write_text("[1")
    assert outcome_of(diagnose(booted_in_round)) == "incomplete"
