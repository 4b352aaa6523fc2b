# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The states of VMs, waivers, and hosts that are out of service, on edits of a real record. tests/cases/maintenance has larger fleets."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.neutron_drift_impact import DriftImpact
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.connectivity import plan_connectivity
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.edits import replaced, rewritten, unresponsive
from tests.support.nova_edits import INACTIVE, OUT_OF_DATAPATH, PORT, STOPPED, no_tap, nodes
from tests.support.records import record_with, unpack

COMPUTE1 = "68f0ee4d-e3e5-46ee-aa4a-4f1e90cb5b76"
STRANGER = "7c1f52e0-94ab-4d37-8a60-3be5d90c41f2"
OFF = [unresponsive("compute1"), nodes({"kind": "HostAlive", "id": COMPUTE1, "remove": True})]
BOUND_TO_STRANGER = nodes(
    {"kind": "Host", "add": {"name": "compute9", "at": [STRANGER]}}, {"kind": "Port", "id": PORT, "set": {"host_id": STRANGER}}
)


def waived(host: str, check: str = "*", until: str = "2999-01-01") -> dict:
    return {"waivers": [{"check": check, "host": host, "reason": "no spare part", "until": until}]}


def diagnosed(record: Record, **manifest) -> dict:
    record.update_manifest(manifest)
    diagnosis = Analysis(record).diagnosis
    assert not diagnosis["tool_errors"]
    return diagnosis


@pytest.fixture
def drained(tmp_path) -> Record:
    return Record.open(unpack("nova-host-in-maintenance", tmp_path))


def test_an_empty_host_that_is_off_only_costs_capacity(drained):
    diagnosis = diagnosed(drained)
    [cause] = diagnosis["causes"]
    assert cause["title"].startswith("compute1 is down") and "no VM is affected" in screen(diagnosis)
    assert {function["state"] for function in diagnosis["functions"]} == {"not_tested"}
    assert diagnosis["verdict"]["exceeded"]


@pytest.mark.slow
def test_novas_word_counts_and_survives_anonymising(drained, tmp_path):
    assert diagnosed(drained, nova={"disabled": ["compute1"]})["verdict"]["outcome"] == "healthy"
    copy, _aliases = merge.anonymised(drained, tmp_path / "copy")
    assert diagnosed(copy)["verdict"]["outcome"] == "healthy"


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("manifest", "is_green"),
    [
        ({"maintenance": ["comp*"]}, False),
        ({"maintenance": ["comp*"], "nova": {"idle": ["compute1"]}}, True),
        ({"nova": {"idle": ["compute1"]}}, False),
        (waived("compute1"), True),
        (waived("compute1", until="2020-01-01"), False),
        (waived("compute1", check="overlay.*"), False),
        (waived("*"), False),
        ({"maintenance": [None, {}, "["], "nova": {"idle": [[]], "disabled": 7}}, False),
    ],
)
def test_an_unresponsive_host_with_bound_ports(manifest, is_green, tmp_path):
    assert diagnosed(record_with(tmp_path, OFF), **manifest)["verdict"]["exceeded"] != is_green


def test_a_waiver_does_not_cover_the_last_gateway(tmp_path):
    record = Record.open(unpack("gateway-agent-killed", tmp_path))
    assert diagnosed(record, **waived("g*"))["causes"]


def test_the_printed_keys_accept_the_impact(tmp_path):
    record = record_with(tmp_path, [OUT_OF_DATAPATH])
    [waiver] = waived("compute1", check="overlay.*")["waivers"]
    diagnosis = diagnosed(record, waivers=[waiver])
    assert diagnosis["verdict"]["exceeded"] and "it would hide affected VMs" in screen(diagnosis, 400)
    _before, keys, _after = diagnosis["ignored_waivers"][0]["remedy"].split("`")
    accepted = diagnosed(record, waivers=[waiver | yaml.safe_load(f"{{{keys}}}")])
    assert (accepted["verdict"]["outcome"], accepted["vms"]["waived"], accepted["ignored_waivers"]) == ("healthy", 1, [])


@pytest.mark.parametrize(("subject", "is_green"), [(PORT, True), (f"tap{PORT[:11]}", True), ("tap*", False)])
def test_only_a_waiver_for_that_port_accepts_its_loss(subject, is_green, tmp_path):
    waiver = {"check": "*", "subject": subject, "reason": "quarantine", "until": "2999-01-01"}
    assert diagnosed(record_with(tmp_path, [OUT_OF_DATAPATH]), waivers=[waiver])["verdict"]["exceeded"] != is_green


def test_a_floating_ip_that_midonet_lacks_affects_its_vm_even_if_the_simulation_names_none(tmp_path, monkeypatch):
    monkeypatch.setattr(DriftImpact, "vms_affected_by", lambda _self, _drift: [])
    record = record_with(tmp_path, [nodes({"kind": "FloatingIp", "remove": True})])
    causes = diagnosed(record, **waived("*", check="topology.sync"))["causes"]
    assert PORT in [vm["port"] for cause in causes if cause["findings"][0]["check"] == "topology.sync" for vm in cause["impact"]["vms"]]


def test_an_expired_waiver_is_on_the_screen(drained):
    assert "it ended on 2020-01-01" in screen(diagnosed(drained, **waived("compute1", until="2020-01-01")), 400)


def test_a_host_that_nsdb_calls_otherwise_is_not_taken_for_empty(tmp_path):
    renamed = nodes({"kind": "Host", "id": COMPUTE1, "set": {"name": "other"}})
    assert diagnosed(record_with(tmp_path, [*OFF, renamed]), maintenance=["compute1"])["verdict"]["exceeded"]


@pytest.mark.parametrize(("edits", "state"), [([OUT_OF_DATAPATH], "affected"), ([STOPPED, no_tap(), INACTIVE], "not_running")])
def test_only_a_running_vm_is_affected_on_a_host_in_maintenance(edits, state, tmp_path):
    diagnosis = diagnosed(record_with(tmp_path, edits), maintenance=["compute1"])
    assert diagnosis["vms"].keys() == {"fine", state} and diagnosis["vms"][state] == 1
    assert diagnosis["verdict"]["exceeded"] == (state == "affected")


def test_a_vm_whose_port_is_bound_beyond_the_limit_is_unknown(tmp_path):
    alive = nodes({"kind": "HostAlive", "add": {"at": [STRANGER, STRANGER]}})
    without_neutron = rewritten("192.0.2.10", "topology.neutron", lambda text: text.replace("compute1", ""))
    diagnosis = diagnosed(record_with(tmp_path, [BOUND_TO_STRANGER, alive, without_neutron]), left_out=1)
    assert (diagnosis["verdict"]["outcome"], diagnosis["vms"]["unknown"]) == ("incomplete", 1)
    assert "web1" in diagnosis["verdict"]["not_checked"][0]["text"]


def test_a_vm_whose_port_is_bound_to_a_scrapped_host_is_affected(tmp_path):
    diagnosis = diagnosed(record_with(tmp_path, [BOUND_TO_STRANGER, INACTIVE]))
    assert diagnosis["vms"]["affected"] == 1
    assert "meta.inventory.matches" in [warning["check"] for warning in diagnosis["warnings"]]


def test_a_large_neighbour_table_may_have_forgotten_who_got_metadata(tmp_path):
    record = Record.open(unpack("nova-metadata-mac-replaced", tmp_path))
    entries = "".join(f"192.0.2.{number} dev eth0 lladdr 02:00:00:00:00:{number:02x} STALE\n" for number in range(100, 230))
    replaced("compute1", "underlay.ip_neigh", r"\A", entries)(record)
    assert [root["subject"]["host"] for cause in diagnosed(record)["causes"] for root in cause["findings"]] == ["gw1"]


def test_the_connectivity_test_leaves_the_host_out(drained):
    assert list(plan_connectivity(Analysis(drained), "")[1]) == ["compute1"]
    drained.update_manifest({"maintenance": ["compute1"]})
    plan, blockers = plan_connectivity(Analysis(drained), "")
    assert (list(plan.agents), blockers) == (["gw1"], {})


@pytest.mark.parametrize("message", ["cannot tell", "cannot tell, unlike on compute1"])
def test_a_message_that_names_a_host_in_maintenance_suppresses_nothing(message, drained):
    doubt = {
        "id": "site.doubt",
        "asserts": "The disks have space.",
        "groups": ["gateway"],
        "subjects": "facts.filesystems",
        "subject": {"kind": "filesystem", "name": "mount"},
        "unknown_when": "used_ratio >= 0",
        "fails_when": "used_ratio > 1",
        "message": message,
    }
    diagnosis = diagnosed(drained, maintenance=["compute1"], checks=[{"checks": [doubt]}])
    assert diagnosis["counts"]["by_check"]["site.doubt"]["unknown"]
