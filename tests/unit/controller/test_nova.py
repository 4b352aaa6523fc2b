# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The real openstacksdk against a stand-in for Keystone, Nova and Neutron."""

from __future__ import annotations

import json
import os
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import neutron
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, redact
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory import login, nova
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders, nova_lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import HostOptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.runs.nova_stand_in import TOKEN, openstack

VMS = [("s1", "a", "Shop-1"), ("s2", "b", "shop-1"), ("s3", "a", "shop-10"), ("s4", "a", "büro (c++/x")]


@pytest.fixture
def cloud(monkeypatch):
    vms = [{"id": uuid, "tenant_id": project, "name": name} for uuid, project, name in VMS]
    with openstack({"a": "Acme", "b": "other"}, vms) as stand_in:
        monkeypatch.setattr(os, "environ", dict(stand_in.environment))
        yield stand_in


@pytest.mark.parametrize(
    ("names", "found"),
    [(["shop-1"], "s1 s2"), (["acme/shop-1"], "s1"), (["b/shop-1"], "s2"), (["acme/büro (c++/x"], "s4"), (None, "s1 s2 s3 s4")],
)
def test_vms_are_found_in_all_projects(cloud, names, found):
    assert [vm["id"] for vm in nova.find_vms("", names, 600)] == found.split()


@pytest.mark.parametrize(("path", "status"), [("/v3/auth/tokens", 401), ("/v3/projects", 403), ("/v2.1/servers/detail", 500)])
def test_an_error_quotes_no_token(cloud, path, status):
    cloud.failing[path] = status
    with pytest.raises(ApiError) as raised:
        nova.find_vms("", ["shop-1"], 600)
    assert TOKEN not in str(raised.value)


def test_the_states_of_real_vms_are_kept_without_secrets(cloud, tmp_path):
    recorded = json.loads(Path(recorded_cloud.__file__).with_name("nova").joinpath("nova-api.json").read_text())
    cloud.vms = recorded["servers/detail?all_tenants=1"]["servers"][:3]
    cloud.vms[1]["fault"] = {"message": "cannot reach mysql://nova:invented-secret@db/nova", "details": "a traceback"}
    record = Record.create(tmp_path / "record", {})
    nova_lookup.fetch_vm_states(record, ["deleted", *(vm["id"] for vm in cloud.vms)], "", pytest.fail)
    states = record.run.lookup.states.values()
    assert [(state.status, state.host) for state in states] == [
        ("ACTIVE", "gw1"),
        ("ERROR", ""),
        ("SHELVED_OFFLOADED", ""),
        ("DELETED", ""),
    ]
    kept = (record.path / "manifest.json").read_text()
    assert "cannot reach" in kept and "invented-secret" not in kept and "traceback" not in kept


def states_of(cloud, tmp_path, vm_ids: list[str], running: list[str]) -> tuple[dict[str, str], list[str]]:
    """Look VMs up in a Nova that has only the `running` ones, and return the recorded statuses and the notes."""
    cloud.vms = [{"id": uuid, "status": "ACTIVE", "updated": "2027-01-01T00:00:00Z", "OS-EXT-SRV-ATTR:host": "c1"} for uuid in running]
    record, notes = Record.create(tmp_path / "record", {}), []
    nova_lookup.fetch_vm_states(record, vm_ids, "", notes.append)
    return {uuid: state.status for uuid, state in record.run.lookup.states.items()}, notes


@pytest.mark.parametrize("listing_status", [200, 403])
def test_a_tenant_cannot_tell_that_a_vm_is_deleted(cloud, tmp_path, listing_status):
    cloud.is_administrator = False
    cloud.failing["/v2.1/servers/detail"] = listing_status
    assert states_of(cloud, tmp_path, ["foreign", "own"], running=["own"]) == ({"own": "ACTIVE"}, [])


def test_a_404_that_is_not_novas_is_no_answer(cloud, tmp_path):
    cloud.failing["/v2.1/servers/web"] = 404
    statuses, notes = states_of(cloud, tmp_path, ["web"], running=["web"])
    assert not statuses and "could not be queried" in notes[0]


def test_only_vms_that_should_run_use_up_the_limit(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 2)
    statuses, _notes = states_of(cloud, tmp_path, list("abcdefgh"), running=list("efgh"))
    assert statuses == dict.fromkeys("abcd", "DELETED") | dict.fromkeys("ef", "ACTIVE")


def test_a_failure_keeps_the_earlier_batches(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 2)
    cloud.failing["/v2.1/servers/c"] = 500
    statuses, notes = states_of(cloud, tmp_path, list("abcde"), running=["z"])
    assert (list(statuses), len(notes)) == (["a", "b"], 1)


def test_a_service_that_the_catalog_lacks_is_named_as_such(cloud):
    os.environ["OS_INTERFACE"] = "internal"
    output = neutron.list_on_controller(next(command for command in loaders.commands() if command.id == "topology.neutron"))
    assert "catalog has no endpoint" in output.stderr


def test_a_login_that_never_ends_is_given_up(monkeypatch):
    released = threading.Event()
    monkeypatch.setattr(login, "log_in_to_keystone", lambda *_arguments: released.wait())
    with pytest.raises(ApiError, match="no response within"):
        nova.find_vms("", ["shop-1"], 0.01)
    released.set()


@pytest.mark.parametrize(
    ("port", "failing", "words"),
    [
        ({"binding:host_id": ""}, "", '### ports\n[{"binding:host_id":""}]'),
        ({}, "", "Neutron shows only one project, because the admin role is missing"),
        ({}, "/v2.0/ports", "Neutron returned HTTP 500"),
        ({}, "/v3/auth/tokens", "Keystone at 127.0.0.1"),
    ],
)
def test_the_controller_lists_neutron_or_says_why_not(cloud, port, failing, words):
    cloud.ports, cloud.failing = [port], {failing: 500}
    output = neutron.list_on_controller(next(command for command in loaders.commands() if command.id == "topology.neutron"))
    collected = HostOutput("complete", outputs=(output,))
    [redacted] = redact(collected, loaders.commands(), HostOptions(host_deadline=600)).outputs
    assert words in (redacted.stdout or redacted.stderr)
    assert TOKEN not in repr(output)
    snapshot = recorded_nsdb.output_of(recorded_nsdb.recording("5.6.0-neutron-tree"))
    [listing] = recorded_cloud.from_outputs([snapshot, redacted]).neutron_answers
    assert listing.is_outage == (failing == "/v2.0/ports")


@pytest.mark.parametrize(
    ("reason", "groups", "status", "disabled", "idle"),
    [
        ("maintenance", ["compute"], "SHUTOFF", True, True),
        (None, ["compute"], "ACTIVE", True, False),
        ("maintenance", ["compute", "gateway"], "SHUTOFF", False, True),
        ("AUTO: Connection to libvirt lost: 1", ["compute"], "SHUTOFF", False, False),
    ],
)
def test_only_an_operator_plans_maintenance_in_nova(cloud, tmp_path, reason, groups, status, disabled, idle):
    recorded = json.loads(Path(recorded_cloud.__file__).with_name("nova").joinpath("nova-api.json").read_text())
    cloud.services = [{**service, "disabled_reason": reason, "state": "up"} for service in recorded["os-services"]["services"]]
    cloud.vms = [{"status": status, "OS-EXT-SRV-ATTR:host": "compute1"}]
    host = "compute1.example.org"
    record = Record.create(tmp_path / "record", {"hosts": {host: {"groups": groups}, "gw1": {"groups": ["compute"]}}})
    nova_lookup.fetch_maintenance_state(Analysis(record), "", pytest.fail)
    assert record.manifest["nova"] == {"disabled": [host] * disabled, "idle": [host] * idle}
