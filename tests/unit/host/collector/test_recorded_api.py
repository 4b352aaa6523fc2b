# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test reading the virtual topology of both generations from recorded REST responses, using the collector's own commands."""

from __future__ import annotations

import json
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run

from tests.support.hosts import recorded_api
from tests.support.hosts.host_facts import with_topology
from tests.unit.host.collector.test_rest_words import path_without_curl

ROOT = Path(__file__).resolve().parents[4]
COMMANDS = {one.id: one for one in load_commands([ROOT / "roles" / role / "commands.yml" for role in ("topology", "api")])}
RELEASES = ("midonet-5.6.0", "midonet-2015.06")


def collect(home: Path, *names: str, path: str | None = None) -> dict:
    """Run the commands with these IDs, and return the facts of the API host."""
    run = Run([COMMANDS[name] for name in names], env={"HOME": str(home)}, path=path)
    outputs = {(one.command_id, 1): one for one in Pseudonymiser(b"k").scrub_all(run.collected.outputs, COMMANDS.values(), 30)}
    host = {"name": "api1", "groups": ["api"], "state": "complete"}
    return with_topology(facts.build(outputs, host), outputs, host)


def recorded(release: str, path: str) -> list:
    return json.loads(recorded_api.response(release, path)[2])


@pytest.mark.slow
@pytest.mark.parametrize("release", RELEASES)
def test_every_list_is_whole(release, tmp_path):
    with recorded_api.api(release, tmp_path) as server:
        found = collect(tmp_path, "topology.rest", "topology.host_bindings", "topology.subnets")
    topology, about = found["topology"], found["about"]["topology"]
    assert about["reason"] == "" and about["state"] == "known"
    for ours, path in {
        "hosts": "/hosts",
        "zones": "/tunnel_zones",
        "routers": "/routers",
        "bridges": "/bridges",
        "chains": "/chains",
    }.items():
        assert [one.id for one in getattr(topology, ours).all()] == [one["id"] for one in recorded(release, path)]
        assert [one.name for one in getattr(topology, ours).all()] == [one["name"] for one in recorded(release, path)]
    members = [
        (zone["id"], one["hostId"], one["ipAddress"])
        for zone in recorded(release, "/tunnel_zones")
        for one in recorded(release, f"/tunnel_zones/{zone['id']}/hosts")
    ]
    assert [(one.zone_id, one.host_id, one.address) for one in topology.zone_members.all()] == members
    bindings = {
        (host["id"], one["interfaceName"], one["portId"])
        for host in recorded(release, "/hosts")
        for one in recorded(release, f"/hosts/{host['id']}/ports")
    }
    assert {(one.host_id, one.interface, one.port_id) for one in topology.bindings.all()} == bindings
    assert not [one for host in topology.hosts.all() for one in host.addresses if "/" in one]
    # Each request accepts a single media type.
    assert not [accept for _method, _path, accept in server.requests if "," in accept]


@pytest.mark.slow
@pytest.mark.parametrize("release", RELEASES)
def test_what_belongs_to_a_router_or_a_bridge(release, tmp_path):
    with recorded_api.api(release, tmp_path):
        topology = collect(tmp_path, "topology.rest", "topology.subnets")["topology"]
    owners = {one.router_id if release == "midonet-5.6.0" else one.port_id for one in topology.bgp_peers.known}
    ports = {one.id: one.device_id for one in topology.ports.all()}
    speaking = {ports.get(one, one) for one in owners}
    assert [one.name for one in topology.routers.all() if one.id in speaking] == ["MidoNet Provider Router state up"]
    assert sorted(
        {one.network for owner in (*topology.routers.values(), *topology.bgp_peers.known) for one in owner.bgp_networks.known}
    ) == ["198.51.100.0/24", "203.0.113.0/25"]
    assert [(one.network, one.bridge_id) for one in topology.subnets.known] == [
        ("10.0.0.0/24", next(one.id for one in topology.bridges.all() if one.name == 'net "red" {1}'))
    ]
    assert {one.asn for one in topology.routers.all()} == ({None, 64512} if release == "midonet-5.6.0" else {None})


def test_a_list_too_large_for_the_hosts_memory_is_cut(tmp_path, monkeypatch):
    (tmp_path / "meminfo").write_text("MemAvailable: 3200 kB\n")
    monkeypatch.setitem(script.sections(), "c_memory", script.sections()["c_memory"].replace("/proc", str(tmp_path)))
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/chains"] = (200, "application/json", json.dumps(recorded("midonet-5.6.0", "/chains") * 1000).encode())
        about = collect(tmp_path, "topology.rest")["about"]["topology"]
    assert "too large for the free memory" in about["reason"]
    assert about["cut"]


def test_a_list_that_stays_refused_is_reported(tmp_path):
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/chains"] = (406, "", b"")
        found = collect(tmp_path, "topology.rest")
    assert not found["topology"].chains.was_read
    assert "/chains: status 406" in found["about"]["topology"]["reason"]


@pytest.mark.slow
@pytest.mark.parametrize("curl", [True, False])
def test_a_login_without_a_response(tmp_path, curl):
    """The API does not respond to a login when Keystone hangs."""
    with recorded_api.api("midonet-2015.06", tmp_path) as server:
        server.silent_s = 20
        found = collect(tmp_path, "topology.rest", path=None if curl else path_without_curl(tmp_path / "bin"))
    assert found["api"]["login"] == {"http_status": None, "accepted": False, "blamed": "silence"}


@pytest.mark.slow
def test_lists_are_requested_at_the_same_time(tmp_path):
    """An API that validates each request with Keystone takes a second even for the smallest list."""
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.meets = dict.fromkeys(("/tunnel_zones", "/ports", "/routers"), threading.Barrier(3))
        found = collect(tmp_path, "topology.rest")
    assert found["about"]["topology"]["state"] == "known"


@pytest.mark.parametrize(
    ("status", "message", "fact"),
    [
        (401, "Invalid Keystone credentials: {error={code=401}}", lambda api: api["login"]["blamed"] == "own_credentials"),
        (503, "Can not access topology information", lambda api: api["reads_database"] is False),
    ],
)
def test_an_unusable_api_is_queried_once(tmp_path, status, message, fact):
    body = json.dumps({"message": message, "code": status}).encode()
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/hosts"] = (status, "application/vnd.org.midonet.Error-v1+json", body)
        found = collect(tmp_path, "topology.rest")
    assert [path for _method, path, _accept in server.requests] == ["/midonet-api/login", "/hosts"]
    assert fact(found["api"])
