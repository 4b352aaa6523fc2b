# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The real openstacksdk against a stand-in for Keystone, Nova and Neutron."""

from __future__ import annotations

import json
import os
import threading
import time
from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import neutron
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, redact
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.vm_names import directory_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory import login, nova
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders, nova_lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import HostOptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Port, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator.generate import fleet
from simulator.model import Fleet
from simulator.write import write

from tests.support import RECORDED
from tests.support.clouds import recorded_cloud, recorded_nsdb
from tests.support.runs.nova_stand_in import TOKEN, openstack

PROJECTS = {"a": "Acme", "b": "other"}  # the names by ID
VMS = [
    {"id": "s1", "tenant_id": "a", "name": "Shop-1"},
    {"id": "s2", "tenant_id": "b", "name": "shop-1"},
    {"id": "s3", "tenant_id": "a", "name": "shop-10"},
    {"id": "s4", "tenant_id": "a", "name": "büro (c++/x"},
]
DEFAULT_CLOUD = ""  # no name from clouds.yaml, so the credentials come from the environment
TIMEOUT_S = 600
NOW = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


@pytest.fixture
def cloud(monkeypatch):
    """Start the stand-in, and put its credentials into the environment."""
    with openstack(PROJECTS, VMS) as stand_in:
        monkeypatch.setattr(os, "environ", dict(stand_in.environment))
        yield stand_in


def real_response(request: str) -> dict:
    """Return what a real Nova answered."""
    return json.loads((RECORDED / "nova/nova-api.json").read_text())[request]


# ---- finding VMs by name


@pytest.mark.parametrize(
    ("names", "vm_ids"),
    [
        pytest.param(["shop-1"], ["s1", "s2"], id="a whole name in any case and project"),
        pytest.param(["acme/shop-1"], ["s1"], id="with the project's name"),
        pytest.param(["b/shop-1"], ["s2"], id="with the project's ID"),
        pytest.param(["acme/büro (c++/x"], ["s4"], id="with special characters"),
        pytest.param(["acme/shop-1*"], ["s1", "s3"], id="with a pattern"),
        pytest.param(["*/shop-?"], ["s1", "s2", "s3"], id="with a pattern for the project, and loosely"),
        pytest.param(None, ["s1", "s2", "s3", "s4"], id="all"),
    ],
)
def test_vms_are_found_by_name_in_all_projects(cloud, names, vm_ids):
    assert [vm["id"] for vm in nova.find_vms(DEFAULT_CLOUD, names, TIMEOUT_S)] == vm_ids


@pytest.mark.parametrize(("path", "status"), [("/v3/auth/tokens", 401), ("/v3/projects", 403), ("/v2.1/servers/detail", 500)])
def test_an_error_gives_the_status_and_quotes_no_token(cloud, path, status):
    cloud.failing[path] = status
    with pytest.raises(ApiError, match=str(status)) as raised:
        nova.find_vms(DEFAULT_CLOUD, ["acme/shop-1"], TIMEOUT_S)
    assert TOKEN not in str(raised.value)


def test_a_name_without_a_project_is_found_although_keystone_lists_no_projects(cloud):
    cloud.failing["/v3/projects"] = 403
    assert [vm["id"] for vm in nova.find_vms(DEFAULT_CLOUD, ["shop-1"], TIMEOUT_S)] == ["s1", "s2"]


def test_version_2_of_keystone_gives_the_names_of_projects(cloud):
    os.environ["OS_IDENTITY_API_VERSION"] = "2.0"
    os.environ["OS_AUTH_TYPE"] = "v3password"
    os.environ["OS_IDENTITY_ENDPOINT_OVERRIDE"] = f"{cloud.url}/identity/v2.0"
    assert [vm["id"] for vm in nova.find_vms(DEFAULT_CLOUD, ["acme/shop-1"], TIMEOUT_S)] == ["s1"]


def test_one_vm_that_fails_costs_no_other_its_name(cloud):
    cloud.failing["/v2.1/servers/s1"] = 500
    assert [vm["name"] for vm in nova.look_up_names(DEFAULT_CLOUD, ["s1", "s3"], TIMEOUT_S)] == ["shop-10"]


def test_a_login_that_never_ends_is_given_up(monkeypatch):
    released = threading.Event()
    monkeypatch.setattr(login, "log_in_to_keystone", lambda *_arguments: released.wait())
    with pytest.raises(ApiError, match="no response within"):
        nova.find_vms(DEFAULT_CLOUD, ["shop-1"], 0.01)
    released.set()


def test_a_run_records_the_vms_that_its_expectations_name(cloud, tmp_path):
    entry = {"name": "a", "from": "shop-?", "to": ["project:other", "10.0.0.5"], "expect": "blocked"}
    analysis = Analysis(Record.create(tmp_path / "record", {"expectations": [entry]}))
    nova_lookup.fetch_vms_of_expectations(analysis, DEFAULT_CLOUD, pytest.fail)
    assert directory_of(analysis.record).resolved == {"other/*": ["s2"], "shop-?": ["s1", "s2"]}


def test_another_regions_vms_do_not_stand_for_the_names_in_expectations(cloud, tmp_path):
    entry = {"name": "a", "from": "shop-?", "to": "internet", "expect": "blocked"}
    record, notes = Record.create(tmp_path / "record", {"expectations": [entry]}), []
    analysis = SimpleNamespace(record=record, config=Analysis(record).config, topology=cloud_with("ours"))
    nova_lookup.fetch_vms_of_expectations(analysis, DEFAULT_CLOUD, notes.append)
    assert not directory_of(record).resolved
    assert "OS_REGION_NAME" in notes[0]


# ---- the states of VMs


def test_the_states_of_real_vms_are_recorded_without_secrets(cloud, tmp_path):
    cloud.vms = real_response("servers/detail?all_tenants=1")["servers"][:3]
    cloud.vms[1]["fault"] = {"message": "cannot reach mysql://nova:invented-secret@db/nova", "details": "a traceback"}
    record = Record.create(tmp_path / "record", {})
    nova_lookup.fetch_vm_states(record, ["deleted", *(vm["id"] for vm in cloud.vms)], Topology(), DEFAULT_CLOUD, pytest.fail)

    states = [(state.status, state.host) for state in record.run.lookup.states.values()]
    assert states == [("DELETED", ""), ("ACTIVE", "gw1"), ("ERROR", ""), ("SHELVED_OFFLOADED", "")]
    manifest = record.read_text("manifest.json")
    assert "cannot reach" in manifest
    assert "invented-secret" not in manifest
    assert "traceback" not in manifest


def cloud_with(*vm_ids: str) -> Topology:
    topology = Topology()
    topology.ports.fill(Port(id=f"port of {uuid}", kind="bridge", device_id="net", server=uuid) for uuid in vm_ids)
    return topology


def look_up(cloud, tmp_path, vm_ids: list[str], running: list[str], foreign: bool = False) -> tuple[dict[str, str], list[str]]:
    """Look VMs up in a Nova that has only the `running` ones, and return the recorded statuses and the notes.

    Those are the cloud's other VMs, unless they are `foreign`.
    """
    cloud.vms = [{"id": uuid, "status": "ACTIVE", "updated": "2027-01-01T00:00:00Z", "OS-EXT-SRV-ATTR:host": "c1"} for uuid in running]
    record, notes = Record.create(tmp_path / "record", {}), []
    nova_lookup.fetch_vm_states(record, vm_ids, cloud_with(*vm_ids, *(["neighbour"] if foreign else running)), DEFAULT_CLOUD, notes.append)
    return {uuid: state.status for uuid, state in record.run.lookup.states.items()}, notes


@pytest.mark.parametrize("listing_status", [200, 403])
def test_a_vm_that_a_tenant_cannot_see_is_not_taken_for_deleted(cloud, tmp_path, listing_status):
    """Nova does not find the VM "foreign". Without the admin role, that may only mean that it belongs to another project."""
    cloud.is_administrator = False
    cloud.failing["/v2.1/servers/detail"] = listing_status
    statuses, notes = look_up(cloud, tmp_path, ["foreign", "own"], running=["own"])
    assert statuses == {"own": "ACTIVE"}
    assert notes == []


def test_a_404_that_does_not_come_from_nova_does_not_mean_deleted(cloud, tmp_path):
    cloud.failing["/v2.1/servers/web"] = 404
    statuses, notes = look_up(cloud, tmp_path, ["web"], running=["web"])
    assert statuses == {"web": "UNKNOWN"}
    assert "HTTP 404" in notes[0]


@pytest.mark.parametrize(("running", "foreign", "status"), [(["db"], False, "DELETED"), (["db"], True, "UNKNOWN"), ([], True, "UNKNOWN")])
def test_only_the_clouds_own_nova_proves_that_a_vm_was_deleted(cloud, tmp_path, running, foreign, status):
    statuses, notes = look_up(cloud, tmp_path, ["web"], running, foreign)
    assert statuses == {"web": status}
    assert any("OS_REGION_NAME" in note for note in notes) == foreign


def test_vms_that_nova_cannot_show_cost_no_other_its_answer(cloud):
    cloud.vms = [{"id": "dead-cell", "status": "UNKNOWN"}, {"id": "malformed", "status": "ACTIVE"}, vm_in_nova("web", "ACTIVE")]
    cloud.failing["/v2.1/servers/failing"] = 500
    states = nova.vm_states(DEFAULT_CLOUD, ["failing", "dead-cell", "malformed", "web"], TIMEOUT_S)
    assert [state.status for state in states.values()] == ["UNKNOWN", "UNKNOWN", "UNKNOWN", "ACTIVE"]
    assert "HTTP 500" in states["failing"].fault and "cell" in states["dead-cell"].fault


def test_a_request_that_hangs_leaves_time_for_the_others(cloud, monkeypatch):
    monkeypatch.setattr(nova, "_SHARE_OF_ONE_VM", 0.5 / TIMEOUT_S)
    cloud.vms = [vm_in_nova("web", "ACTIVE")]
    cloud.hanging["/v2.1/servers/hanging"] = released = threading.Event()
    try:
        states = nova.vm_states(DEFAULT_CLOUD, ["hanging", "web"], TIMEOUT_S)
    finally:
        released.set()
    assert "does not respond" in states["hanging"].fault
    assert "/v2.1/servers/web" in cloud.requests


def test_a_page_that_fails_leaves_the_earlier_ones(cloud):
    cloud.vms, cloud.page_size = [vm_in_nova(uuid, "SHUTOFF") for uuid in "abc"], 2
    cloud.failing["/v2.1/servers/detail?marker"] = 400
    assert list(nova.list_states(DEFAULT_CLOUD, ["SHUTOFF"], TIMEOUT_S)) == ["a", "b"]


def test_deleted_vms_do_not_count_towards_the_limit_of_lookups(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 2)
    deleted, running = ["a", "b", "c", "d"], ["e", "f", "g", "h"]
    statuses, _notes = look_up(cloud, tmp_path, deleted + running, running=running)
    assert statuses == dict.fromkeys(deleted, "DELETED") | dict.fromkeys(running[:2], "ACTIVE") | dict.fromkeys(running[2:], "UNKNOWN")


def test_an_error_in_the_second_batch_of_lookups_keeps_the_others(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 2)  # also the size of a batch
    cloud.failing["/v2.1/servers/c"] = 500
    statuses, notes = look_up(cloud, tmp_path, ["a", "b", "c", "d", "e"], running=["another"])
    assert statuses == dict.fromkeys("abde", "DELETED") | {"c": "UNKNOWN"}
    assert len(notes) == 1


def test_a_stop_by_nova_itself_is_told_from_its_owners(cloud, tmp_path):
    """The real actions are those of a VM whose QEMU was killed: Nova stopped it, and an administrator started it again."""
    actions = real_response("servers/06c5c38e-0126-44d4-9546-1c2d0fc00403/os-instance-actions")["instanceActions"]
    start, stop, *earlier = actions
    cloud.actions = {"found": [stop, *earlier], "asked": [stop | {"user_id": "owner"}, *earlier], "restarted": actions}
    cloud.actions["unstartable"] = [start | {"message": "Error"}, stop, *earlier]
    cloud.actions["rebuilt"] = [start | {"action": "rebuild"}, stop, *earlier]
    cloud.vms = [vm_in_nova(uuid, "SHUTOFF", updated=NOW) for uuid in cloud.actions]
    states = nova.vm_states(DEFAULT_CLOUD, cloud.actions, TIMEOUT_S)
    expected = {"found": "nova", "asked": "user", "restarted": "", "unstartable": "nova", "rebuilt": ""}
    assert {uuid: state.stopped_by for uuid, state in states.items()} == expected


def test_an_error_about_a_vms_actions_leaves_open_who_has_stopped_it(cloud):
    cloud.vms = [vm_in_nova("web", "SHUTOFF", updated=NOW)]
    cloud.failing["/v2.1/servers/web/os-instance-actions"] = 500
    state = nova.vm_states(DEFAULT_CLOUD, ["web"], TIMEOUT_S)["web"]
    assert state.status == "SHUTOFF" and not state.is_stopped_on_purpose


def test_a_paused_vm_counts_as_paused_while_it_migrates(cloud):
    cloud.vms = [vm_in_nova("web", "MIGRATING") | {"OS-EXT-STS:vm_state": "paused"}]
    assert nova.vm_states(DEFAULT_CLOUD, ["web"], TIMEOUT_S)["web"].status == "PAUSED"


def test_renaming_a_vm_does_not_renew_its_stop(cloud):
    cloud.actions = {"renamed": [{"action": "stop", "user_id": None, "start_time": "2020-01-01T00:00:00.000000"}]}
    cloud.vms = [vm_in_nova("renamed", "SHUTOFF", updated=NOW)]
    assert not nova.vm_states(DEFAULT_CLOUD, ["renamed"], TIMEOUT_S)["renamed"].is_recent


# ---- the VMs that do not run


def vm_in_nova(uuid: str, status: str, updated: str = "2020-01-01T00:00:00Z") -> dict[str, str]:
    return {"id": uuid, "status": status, "updated": updated, "OS-EXT-SRV-ATTR:host": "c1"}


def stopped_fleet(cloud, tmp_path, guest: str, status: str, updated: str = "2020-01-01T00:00:00Z") -> Analysis:
    """Return the analysis of a fleet in which only one VM runs on each host. Nova has the others, and shows them all alike."""

    def stop_most(model: Fleet) -> None:
        for vm in (vm for host in model.of("compute") for vm in host.vms[1:]):
            vm.guest, vm.exists, vm.carrier = guest, False, False
            cloud.vms.append(vm_in_nova(vm.server, status, updated))

    cloud.vms = []
    fleet_state, _expected = fleet(8, "v5", 1, laid=(), ports=120, finish=stop_most)
    assert len(cloud.vms) > 20
    return Analysis(write(fleet_state, tmp_path / "record"))


def statuses_after_listing(analysis: Analysis, note=pytest.fail) -> dict[str, str]:
    nova_lookup.fetch_states_of_stopped_vms(analysis, DEFAULT_CLOUD, note)
    analysis.refresh()
    return {uuid: state.status for uuid, state in analysis.record.run.lookup.states.items()}


def requests_about_single_vms(cloud) -> list[str]:
    return [path for path in cloud.requests if path.startswith("/v2.1/servers/") and not path.endswith("/detail")]


def test_vms_that_their_owners_have_stopped_take_only_a_listing_and_no_round(cloud, tmp_path):
    analysis = stopped_fleet(cloud, tmp_path, "stopped", "SHUTOFF", updated=NOW)
    expected = {vm["id"]: "SHUTOFF" for vm in cloud.vms}
    cloud.vms.append(vm_in_nova("of a host outside the run", "SHUTOFF"))
    cloud.page_size = 7
    assert statuses_after_listing(analysis) == expected
    assert requests_about_single_vms(cloud) == []
    assert analysis.confirmation().plan_next_round(analysis.record.hosts()) is None


def test_a_large_outage_is_not_cut_off_at_the_limit_of_lookups(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 3)
    analysis = stopped_fleet(cloud, tmp_path, "destroyed", "ACTIVE")
    assert statuses_after_listing(analysis) == {vm["id"]: "ACTIVE" for vm in cloud.vms}
    assert len(requests_about_single_vms(cloud)) == 3
    assert analysis.confirmation().plan_next_round(analysis.record.hosts()).hosts


def test_nova_is_asked_who_stopped_each_vm_that_was_destroyed_today(cloud, tmp_path, monkeypatch):
    monkeypatch.setattr(nova_lookup, "_MAX_STATES", 3)
    analysis = stopped_fleet(cloud, tmp_path, "destroyed", "SHUTOFF", updated=NOW)
    cloud.actions = {vm["id"]: [{"action": "stop", "user_id": None, "start_time": NOW}] for vm in cloud.vms}
    statuses_after_listing(analysis)
    assert [state.stopped_by for state in analysis.record.run.lookup.states.values()] == ["nova"] * len(cloud.vms)


def test_nova_is_asked_who_has_stopped_the_vm_of_an_open_incident(cloud, tmp_path):
    analysis = stopped_fleet(cloud, tmp_path, "stopped", "SHUTOFF", updated=NOW)
    vm_id = cloud.vms[0]["id"]
    cloud.actions = {vm_id: [{"action": "stop", "user_id": "owner", "start_time": NOW}]}
    ports = [port for port in analysis.topology.ports if analysis.topology.owner(port).server == vm_id]
    nova_lookup.fetch_states_of_stopped_vms(analysis, DEFAULT_CLOUD, pytest.fail, ports)
    assert [uuid for uuid, state in analysis.record.run.lookup.states.items() if state.stopped_by == "user"] == [vm_id]


@pytest.mark.parametrize(("listing_status", "is_answered"), [(403, True), (500, False)])
def test_a_refused_listing_is_made_up_for_and_a_failed_one_is_reported(cloud, tmp_path, listing_status, is_answered):
    analysis, notes = stopped_fleet(cloud, tmp_path, "stopped", "SHUTOFF"), []
    cloud.failing["/v2.1/servers/detail"] = listing_status
    assert bool(statuses_after_listing(analysis, notes.append)) == is_answered
    assert bool(notes) != is_answered


def test_destroyed_vms_are_looked_up_although_the_listing_fails(cloud, tmp_path):
    analysis = stopped_fleet(cloud, tmp_path, "destroyed", "ACTIVE")
    cloud.failing["/v2.1/servers/detail"] = 503
    assert statuses_after_listing(analysis, [].append) == {vm["id"]: "ACTIVE" for vm in cloud.vms}


def test_a_failure_of_nova_during_a_wait_leaves_its_earlier_answers(cloud, tmp_path):
    analysis = stopped_fleet(cloud, tmp_path, "destroyed", "ACTIVE")
    earlier = statuses_after_listing(analysis)
    cloud.failing["/v3/auth/tokens"] = 503
    assert statuses_after_listing(analysis, [].append) == earlier != {}


# ---- hosts in maintenance

HOST = "compute1.example.org"  # Nova calls it compute1


@pytest.mark.parametrize(
    ("disabled_reason", "groups", "vm_status", "expected"),
    [
        pytest.param("maintenance", ["compute"], "SHUTOFF", {"disabled": [HOST], "idle": [HOST]}, id="drained"),
        pytest.param(None, ["compute"], "ACTIVE", {"disabled": [HOST], "idle": []}, id="still runs a VM"),
        pytest.param("maintenance", ["compute", "gateway"], "SHUTOFF", {"disabled": [], "idle": [HOST]}, id="also a gateway"),
        pytest.param("AUTO: Connection to libvirt lost: 1", ["compute"], "SHUTOFF", {"disabled": [], "idle": []}, id="disabled by Nova"),
    ],
)
def test_only_a_compute_host_that_an_operator_has_disabled_is_in_maintenance(cloud, tmp_path, disabled_reason, groups, vm_status, expected):
    services = real_response("os-services")["services"]  # that of compute1 is disabled
    cloud.services = [{**service, "disabled_reason": disabled_reason, "state": "up"} for service in services]
    cloud.vms = [{"status": vm_status, "OS-EXT-SRV-ATTR:host": "compute1"}]
    record = Record.create(tmp_path / "record", {"hosts": {HOST: {"groups": groups}, "gw1": {"groups": ["compute"]}}})

    nova_lookup.fetch_maintenance_state(Analysis(record), DEFAULT_CLOUD, pytest.fail)
    assert record.manifest["nova"] == expected


@pytest.mark.parametrize(("vm_in_nova_id", "disabled"), [("web", [HOST]), ("foreign", [])])
def test_a_host_of_the_same_name_in_another_region_excuses_nothing(cloud, tmp_path, vm_in_nova_id, disabled):
    cloud.vms = [vm_in_nova(vm_in_nova_id, "ACTIVE")]
    record, notes = Record.create(tmp_path / "record", {"nova": {"disabled": [HOST]}}), []
    nova_lookup.verify_maintenance_state(SimpleNamespace(record=record, topology=cloud_with("web")), DEFAULT_CLOUD, notes.append)
    assert record.run.nova.disabled == disabled
    assert bool(notes) != bool(disabled)


# ---- listing Neutron from the controller


def list_neutron():
    return neutron.list_on_controller(next(command for command in loaders.commands() if command.id == "topology.neutron"))


def test_a_service_that_the_catalog_lacks_is_named_as_such(cloud):
    os.environ["OS_INTERFACE"] = "internal"  # the stand-in has only public endpoints
    assert "catalog has no endpoint" in list_neutron().stderr


@pytest.mark.parametrize(
    ("port", "failing_path", "text", "is_outage"),
    [
        pytest.param({"binding:host_id": ""}, "", '### ports\n[{"binding:host_id":""}]', False, id="an administrator"),
        pytest.param({}, "", "Neutron shows only one project, because the admin role is missing", False, id="a tenant sees no bindings"),
        pytest.param({}, "/v2.0/ports", "Neutron returned HTTP 500", True, id="Neutron fails"),
        pytest.param({}, "/v3/auth/tokens", "Keystone at 127.0.0.1", False, id="Keystone fails"),
    ],
)
def test_the_controller_lists_neutron_or_says_why_not(cloud, port, failing_path, text, is_outage):
    cloud.ports, cloud.failing = [port], {failing_path: 500}
    output = list_neutron()
    assert TOKEN not in repr(output)

    [redacted] = redact(HostOutput("complete", outputs=(output,)), loaders.commands(), HostOptions(host_deadline=TIMEOUT_S)).outputs
    assert text in (redacted.stdout or redacted.stderr)

    nsdb = recorded_nsdb.output_of(recorded_nsdb.recording("5.6.0-neutron-tree"))
    [listing] = recorded_cloud.from_outputs([nsdb, redacted]).neutron_answers
    assert listing.is_outage == is_outage
