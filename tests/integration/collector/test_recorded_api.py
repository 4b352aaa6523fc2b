# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test reading the virtual topology of both generations from recorded REST responses, using the collector's own commands."""

from __future__ import annotations

import json
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser

from tests.support.hosts import recorded_api
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.host_facts import with_topology
from tests.support.hosts.shells import Run, path_without_curl

RELEASES = ("midonet-5.6.0", "midonet-2015.06")


def collect(home: Path, *names: str, path: str | None = None) -> dict:
    """Run the commands with these IDs, and return the facts of the API host."""
    run = Run([COMMANDS[name] for name in names], env={"HOME": str(home)}, path=path)
    outputs = {(output.command_id, 1): output for output in Pseudonymiser(b"k").scrub_all(run.collected.outputs, COMMANDS.values(), 30)}
    host = {"name": "api1", "groups": ["api"], "state": "complete"}
    return with_topology(facts.build(outputs, host), outputs, host)


def recorded(release: str, path: str) -> list:
    """Return the objects that the API of this release listed at a path."""
    return json.loads(recorded_api.response(release, path)[2])


@pytest.fixture(scope="module", params=RELEASES)
def reading(request, tmp_path_factory):
    """Read the whole recorded API of a release once. Provides its `release`, `topology`, `about` and the `requests` that it received."""
    home = tmp_path_factory.mktemp("home")
    with recorded_api.api(request.param, home) as server:
        host_facts = collect(home, "topology.rest", "topology.host_bindings", "topology.subnets")
    return SimpleNamespace(
        release=request.param, topology=host_facts["topology"], about=host_facts["about"]["topology"], requests=server.requests
    )


def test_every_list_is_read_whole(reading):
    assert (reading.about["state"], reading.about["reason"]) == ("known", "")
    for kind, path in {
        "hosts": "/hosts",
        "zones": "/tunnel_zones",
        "routers": "/routers",
        "bridges": "/bridges",
        "chains": "/chains",
    }.items():
        expected = [(listed["id"], listed["name"]) for listed in recorded(reading.release, path)]
        assert [(entry.id, entry.name) for entry in getattr(reading.topology, kind).all()] == expected


def test_the_members_of_each_tunnel_zone_are_read(reading):
    expected = [
        (zone["id"], member["hostId"], member["ipAddress"])
        for zone in recorded(reading.release, "/tunnel_zones")
        for member in recorded(reading.release, f"/tunnel_zones/{zone['id']}/hosts")
    ]
    assert [(member.zone_id, member.host_id, member.address) for member in reading.topology.zone_members.all()] == expected


def test_the_bindings_of_each_host_are_read(reading):
    expected = {
        (host["id"], binding["interfaceName"], binding["portId"])
        for host in recorded(reading.release, "/hosts")
        for binding in recorded(reading.release, f"/hosts/{host['id']}/ports")
    }
    assert {(binding.host_id, binding.interface, binding.port_id) for binding in reading.topology.bindings.all()} == expected


def test_host_addresses_lose_the_slash_that_java_prints(reading):
    assert not [address for host in reading.topology.hosts.all() for address in host.addresses if "/" in address]


def test_each_request_accepts_a_single_media_type(reading):
    """The API of 5.x compares the whole Accept header with each type that it serves."""
    assert not [accept for _method, _path, accept in reading.requests if "," in accept]


def test_bgp_peers_and_networks_belong_to_the_provider_router(reading):
    """5.x stores peers, networks and the AS number with the router. 2015.06 stores them with a session on a port."""
    topology, is_5x = reading.topology, reading.release == "midonet-5.6.0"
    routers, peers = topology.routers.all(), topology.bgp_peers.known
    router_ids = {peer.router_id if is_5x else topology.ports[peer.port_id].device_id for peer in peers}
    networks = {advertised.network for owner in (*routers, *peers) for advertised in owner.bgp_networks.known}
    assert [router.name for router in routers if router.id in router_ids] == ["MidoNet Provider Router state up"]
    assert networks == {"198.51.100.0/24", "203.0.113.0/25"}
    assert {router.asn for router in routers} == ({None, 64512} if is_5x else {None})


def test_a_subnet_belongs_to_its_bridge(reading):
    [bridge] = [bridge for bridge in reading.topology.bridges.all() if bridge.name == 'net "red" {1}']
    assert [(subnet.network, subnet.bridge_id) for subnet in reading.topology.subnets.known] == [("10.0.0.0/24", bridge.id)]


def test_a_list_too_large_for_the_hosts_memory_is_cut(tmp_path, monkeypatch):
    (tmp_path / "meminfo").write_text("MemAvailable: 3200 kB\n")
    monkeypatch.setitem(script.sections(), "c_memory", script.sections()["c_memory"].replace("/proc", str(tmp_path)))
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/chains"] = (200, "application/json", json.dumps(recorded("midonet-5.6.0", "/chains") * 1000).encode())
        about = collect(tmp_path, "topology.rest")["about"]["topology"]
    assert "too large for the free memory" in about["reason"]
    assert about["cut"]


def test_a_list_that_is_refused_in_every_media_type_is_reported(tmp_path):
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/chains"] = (406, "", b"")
        found = collect(tmp_path, "topology.rest")
    assert not found["topology"].chains.was_read
    assert "/chains: status 406" in found["about"]["topology"]["reason"]


@pytest.mark.parametrize("has_curl", [True, False], ids=["curl", "bash"])
def test_a_login_without_a_response_is_blamed_on_silence(tmp_path, has_curl):
    """The API does not respond to a login when Keystone hangs."""
    with recorded_api.api("midonet-2015.06", tmp_path) as server:
        server.silent_s = 20
        found = collect(tmp_path, "topology.rest", path=None if has_curl else path_without_curl(tmp_path / "bin"))
    assert found["api"]["login"] == {"http_status": None, "accepted": False, "blamed": "silence"}


def test_lists_are_requested_at_the_same_time(tmp_path):
    """The API answers these three requests only once all have arrived. Behind Keystone, even a small list takes a second."""
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.meets = dict.fromkeys(("/tunnel_zones", "/ports", "/routers"), threading.Barrier(3))
        found = collect(tmp_path, "topology.rest")
    assert found["about"]["topology"]["state"] == "known"


@pytest.mark.parametrize(
    ("status", "message", "is_recognised"),
    [
        (401, "Invalid Keystone credentials: {error={code=401}}", lambda api: api["login"]["blamed"] == "own_credentials"),
        (503, "Can not access topology information", lambda api: api["reads_database"] is False),
    ],
)
def test_an_unusable_api_is_queried_once(tmp_path, status, message, is_recognised):
    body = json.dumps({"message": message, "code": status}).encode()
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.responses["/hosts"] = (status, "application/vnd.org.midonet.Error-v1+json", body)
        found = collect(tmp_path, "topology.rest")
    assert [path for _method, path, _accept in server.requests] == ["/midonet-api/login", "/hosts"]
    assert is_recognised(found["api"])
