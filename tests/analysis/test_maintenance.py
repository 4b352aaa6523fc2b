# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waivers and hosts that are out of service, on edits of real records. See also ../scenarios/waivers.yml and maintenance.yml."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.neutron_drift_impact import DriftImpact
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.connectivity.stages import plan_connectivity
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis

from tests.support import records
from tests.support.analyses import diagnose, outcome_of
from tests.support.edits import replaced, unresponsive
from tests.support.nova_edits import INACTIVE, OUT_OF_DATAPATH, PORT, READER, STOPPED, no_tap, nodes
from tests.support.records import record_with

COMPUTE1_ID = "68f0ee4d-e3e5-46ee-aa4a-4f1e90cb5b76"
COMPUTE9_ID = "7c1f52e0-94ab-4d37-8a60-3be5d90c41f2"  # a host that is not in the inventory
COMPUTE1_IS_OFF = [unresponsive("compute1"), nodes({"kind": "HostAlive", "id": COMPUTE1_ID, "remove": True})]
BOUND_TO_COMPUTE9 = nodes(
    {"kind": "Host", "add": {"name": "compute9", "at": [COMPUTE9_ID]}}, {"kind": "Port", "id": PORT, "set": {"host_id": COMPUTE9_ID}}
)


def waiver(host: str, check: str = "*", until: str = "2999-01-01") -> dict[str, str]:
    return {"check": check, "host": host, "reason": "no spare part", "until": until}


def diagnose_with(record: Record, **manifest: Any) -> Diagnosis:
    """Set these keys of the record's manifest, and diagnose it."""
    record.update_manifest(manifest)
    return diagnose(record)


@pytest.fixture
def drained(tmp_path) -> Record:
    """Return a real record in which compute1 was emptied and switched off. Nothing declares it in maintenance."""
    return records.copy("nova-host-in-maintenance", tmp_path / "drained")


# ---- an empty host that is off


def test_an_empty_host_that_is_off_is_a_fault_that_affects_no_vm(drained):
    diagnosis = diagnose(drained)
    [cause] = diagnosis["causes"]
    assert cause["title"].startswith("compute1 is down")
    assert "no VM is affected" in screen(diagnosis)
    assert {function["state"] for function in diagnosis["functions"]} == {"not_tested"}
    assert diagnosis["verdict"]["exceeded"]


def test_a_host_that_is_disabled_in_nova_is_in_maintenance_also_in_an_anonymised_copy(drained, tmp_path):
    assert outcome_of(diagnose_with(drained, nova={"disabled": ["compute1"]})) == "healthy"
    copy, _aliases = merge.anonymised(drained, tmp_path / "copy")
    assert outcome_of(diagnose(copy)) == "healthy"


def test_an_anonymised_copy_lists_the_hosts_in_maintenance_instead_of_their_pattern(drained, tmp_path):
    drained.update_manifest({"maintenance": ["comp*e1"]})
    copy, aliases = merge.anonymised(drained, tmp_path / "copy")
    assert copy.original_run.maintenance == [aliases.rewrite("compute1")]
    assert outcome_of(diagnose(copy)) == "healthy"


def test_an_expired_waiver_is_shown_on_the_screen(drained):
    diagnosis = diagnose_with(drained, waivers=[waiver("compute1", until="2020-01-01")])
    assert "it ended on 2020-01-01" in screen(diagnosis, 400)


def test_a_host_that_is_off_blocks_the_connectivity_test_unless_it_is_in_maintenance(drained):
    _plan, blockers = plan_connectivity(Analysis(drained), "")
    assert list(blockers) == ["compute1"]

    drained.update_manifest({"maintenance": ["compute1"]})
    plan, blockers = plan_connectivity(Analysis(drained), "")
    assert list(plan.agents) == ["gw1"]  # the only other agent
    assert blockers == {}


@pytest.mark.parametrize("message", ["cannot tell", "cannot tell, unlike on compute1"])
def test_a_finding_is_not_suppressed_because_its_message_names_a_host_in_maintenance(message, drained):
    always_unknown_on_gateways = {
        "id": "site.doubt",
        "asserts": "The disks have space.",
        "groups": ["gateway"],
        "subjects": "facts.filesystems",
        "subject": {"kind": "filesystem", "name": "mount"},
        "unknown_when": "used_ratio >= 0",
        "fails_when": "used_ratio > 1",
        "message": message,
    }
    diagnosis = diagnose_with(drained, maintenance=["compute1"], checks=[{"checks": [always_unknown_on_gateways]}])
    assert diagnosis["counts"]["by_check"]["site.doubt"]["unknown"]


# ---- a host that is off, and still has bound ports


@pytest.mark.parametrize(
    "manifest",
    [
        pytest.param({"maintenance": ["comp*"], "nova": {"idle": ["compute1"]}}, id="in maintenance, and Nova runs no VM there"),
        pytest.param({"waivers": [waiver("compute1")]}, id="waived by name"),
    ],
)
def test_a_dead_host_with_bound_ports_can_be_excused(manifest, tmp_path):
    diagnosis = diagnose_with(record_with(tmp_path, COMPUTE1_IS_OFF), **manifest)
    assert not diagnosis["verdict"]["exceeded"]


@pytest.mark.parametrize(
    "manifest",
    [
        pytest.param({"maintenance": ["comp*"]}, id="in maintenance, but its VMs may run"),
        pytest.param({"nova": {"idle": ["compute1"]}}, id="Nova runs no VM there, but it is not in maintenance"),
        pytest.param({"waivers": [waiver("compute1", until="2020-01-01")]}, id="an expired waiver"),
        pytest.param({"waivers": [waiver("compute1", check="overlay.*")]}, id="a waiver of other checks"),
        pytest.param({"waivers": [waiver("*")]}, id="a waiver that names no host"),
        pytest.param({"maintenance": [None, {}, "["], "nova": {"idle": [[]], "disabled": 7}}, id="a damaged manifest"),
    ],
)
def test_a_dead_host_with_bound_ports_fails_the_run_without_a_valid_excuse(manifest, tmp_path):
    diagnosis = diagnose_with(record_with(tmp_path, COMPUTE1_IS_OFF), **manifest)
    assert diagnosis["verdict"]["exceeded"]


def test_a_host_with_another_name_in_nsdb_is_not_taken_for_empty(tmp_path):
    """compute1 still has bound ports, although no host of that name has any in NSDB."""
    renamed = nodes({"kind": "Host", "id": COMPUTE1_ID, "set": {"name": "other"}})
    diagnosis = diagnose_with(record_with(tmp_path, [*COMPUTE1_IS_OFF, renamed]), maintenance=["compute1"])
    assert diagnosis["verdict"]["exceeded"]


# ---- waivers that would hide affected VMs


def test_an_ignored_waiver_applies_with_the_keys_that_the_diagnosis_suggests(tmp_path):
    record = record_with(tmp_path, [OUT_OF_DATAPATH])
    plain_waiver = waiver("compute1", check="overlay.*")
    ignored = diagnose_with(record, waivers=[plain_waiver])
    assert ignored["verdict"]["exceeded"]
    assert "it would hide affected VMs" in screen(ignored, 400)

    _before, suggested_keys, _after = ignored["ignored_waivers"][0]["remedy"].split("`")
    accepted = diagnose_with(record, waivers=[plain_waiver | yaml.safe_load(f"{{{suggested_keys}}}")])
    assert outcome_of(accepted) == "healthy"
    assert accepted["vms"]["waived"] == 1
    assert accepted["ignored_waivers"] == []


def test_a_floating_ip_that_midonet_lacks_affects_its_vm_even_if_the_simulation_names_none(tmp_path, monkeypatch):
    monkeypatch.setattr(DriftImpact, "vms_affected_by", lambda _self, _drift: [])
    record = record_with(tmp_path, [nodes({"kind": "FloatingIp", "remove": True})])
    diagnosis = diagnose_with(record, waivers=[waiver("*", check="topology.sync")])

    out_of_sync = [cause for cause in diagnosis["causes"] if cause["findings"][0]["check"] == "topology.sync"]
    assert PORT in [vm["port"] for cause in out_of_sync for vm in cause["impact"]["vms"]]


# ---- the states of VMs


@pytest.mark.parametrize(
    ("edits", "state", "fails"),
    [([OUT_OF_DATAPATH], "affected", True), ([STOPPED, no_tap(), INACTIVE], "not_running", False)],
    ids=["running", "stopped"],
)
def test_only_a_running_vm_is_affected_on_a_host_in_maintenance(edits, state, fails, tmp_path):
    diagnosis = diagnose_with(record_with(tmp_path, edits), maintenance=["compute1"])
    assert diagnosis["vms"].keys() == {"fine", state}
    assert diagnosis["vms"][state] == 1
    assert diagnosis["verdict"]["exceeded"] == fails


def test_a_vm_whose_port_is_bound_to_a_host_outside_the_limit_is_unknown(tmp_path):
    compute9_is_alive = nodes({"kind": "HostAlive", "add": {"at": [COMPUTE9_ID, COMPUTE9_ID]}})
    neutron_names_no_host = replaced(READER, "topology.neutron", "compute1", "")
    diagnosis = diagnose_with(record_with(tmp_path, [BOUND_TO_COMPUTE9, compute9_is_alive, neutron_names_no_host]), left_out=1)
    assert outcome_of(diagnosis) == "incomplete"
    assert diagnosis["vms"]["unknown"] == 1
    assert "web1" in diagnosis["verdict"]["not_checked"][0]["text"]


def test_a_vm_whose_port_is_bound_to_a_scrapped_host_is_affected(tmp_path):
    diagnosis = diagnose(record_with(tmp_path, [BOUND_TO_COMPUTE9, INACTIVE]))
    assert diagnosis["vms"]["affected"] == 1
    assert "meta.inventory.matches" in [warning["check"] for warning in diagnosis["warnings"]]


def test_a_host_with_a_large_neighbour_table_is_not_blamed_for_missing_metadata_clients(tmp_path):
    """Both hosts have the fault. But above 128 entries the kernel evicts neighbours, so their absence on compute1 proves nothing."""
    entries = "".join(f"192.0.2.{number} dev eth0 lladdr 02:00:00:00:00:{number:02x} STALE\n" for number in range(100, 230))
    large_table = replaced("compute1", "underlay.ip_neigh", r"\A", entries)
    diagnosis = diagnose(record_with(tmp_path, [large_table], name="nova-metadata-mac-replaced"))
    assert [finding["subject"]["host"] for cause in diagnosis["causes"] for finding in cause["findings"]] == ["gw1"]


@pytest.mark.parametrize(
    ("rule", "manifest", "is_named"),
    [
        pytest.param(waiver("compuet1"), {}, True, id="a misspelt host"),
        pytest.param(waiver("gw1", check="underlay.link.carrier"), {}, True, id="a fault that is gone"),
        pytest.param(waiver("compute1"), {}, False, id="a waiver that applies"),
        pytest.param(waiver("gw1", check="underlay.link.carrier"), {"roles": ["bgp", "report"]}, False, id="a check that is left out"),
        pytest.param(waiver("*", check="compare.connection.lost"), {}, False, id="a waiver for a comparison"),
    ],
)
def test_a_waiver_that_matches_nothing_is_named(drained, rule, manifest, is_named):
    shown = screen(diagnose_with(drained, waivers=[rule], **manifest), 400)
    assert ("No finding matches the waiver" in shown) == is_named
