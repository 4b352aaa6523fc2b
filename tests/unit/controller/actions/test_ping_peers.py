# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ping_info finds the addresses of hosts and groups of the inventory."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info_tables, ping_peers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError

from tests.support.clouds.topology_sketch import built
from tests.support.runs.info_modules import observe_collector, run_module, variables_of

ADDRESSES = {"compute1": "10.99.0.41", "compute4": "10.99.0.44", "zk1": "10.99.0.11", "forwarded": "127.0.0.1"}
INVENTORY = {
    "groups": {"all": list(ADDRESSES), "compute": ["compute1", "compute4"], "alone": ["compute1"]},
    "hostvars": {name: {"ansible_host": address} for name, address in ADDRESSES.items()},
}


def ping(*peers):
    return run_module("ping_info", variables_of("compute1", **INVENTORY), peers=list(peers))


def test_a_host_is_pinged_at_its_tunnel_address_or_else_at_that_of_the_inventory(monkeypatch):
    replay = task_host.replay

    def with_nsdb(source, host, commands, round_number):
        """Replay the read of NSDB from api1, the only host that has recorded one."""
        return replay(source, "api1" if commands[0].id == "topology.nsdb" else host, commands, round_number)

    monkeypatch.setattr(task_host, "replay", with_nsdb)
    calls = observe_collector(monkeypatch)
    result = ping("compute", "compute4", "zk1", "192.0.2.1")
    assert result["peers"] == [
        {"name": "compute4", "address": "172.16.2.44", "origin": "tunnel_zone"},
        {"name": "zk1", "address": "10.99.0.11", "origin": "inventory"},
        {"name": None, "address": "192.0.2.1", "origin": "given"},
    ]
    assert calls[-1].params["tunnel_peers"] == ["172.16.2.44", "10.99.0.11", "192.0.2.1"]
    assert "compute4 (tunnel address 172.16.2.44)" in info_tables.render(info_tables.TABLES["ping_info"][0], {"compute1": result})


def test_without_the_tunnel_zones_the_result_says_that_it_used_the_inventory():
    result = ping("compute4")
    assert result["peers"] == [{"name": "compute4", "address": "10.99.0.44", "origin": "inventory"}]
    assert result["about"]["state"] == "partial"
    assert "the tunnel addresses are not known" in result["about"]["reason"]


def test_a_group_without_another_host_gives_no_pings():
    result = ping("alone")
    assert (result["probes"], result["about"]["reason"]) == (None, "the peers include no other host")


@pytest.mark.parametrize(("peer", "message"), [("zk11", 'did you mean "zk1"'), ("forwarded", "other hosts cannot ping 127.0.0.1")])
def test_a_peer_without_an_address_is_refused(peer, message):
    with pytest.raises(UserError, match=message):
        ping(peer)


@pytest.mark.parametrize(("name", "address"), [("node2", "192.0.2.9"), ("NODE2.other.example", "192.0.2.9"), ("alias", "10.99.0.2")])
def test_the_live_host_in_a_zone_of_the_sender_is_preferred(name, address):
    hosts = [
        {"id": "old", "name": "node2.example.org", "alive": False},
        {"id": "new", "name": "node2.example.org", "alive": True, "addresses": ["10.99.0.2"]},
    ]
    members = [("far", "new", "10.1.0.2"), ("ours", "me", "10.2.0.1"), ("ours", "old", "10.2.0.9"), ("ours", "new", "10.2.0.2")]
    sketch = {
        "hosts": hosts,
        "zones": [{"id": zone, "name": zone, "type": "vxlan"} for zone in ("far", "ours")],
        "members": [{"zone": zone, "host_id": host_id, "address": member} for zone, host_id, member in members],
    }
    assert ping_peers.locate(ping_peers.Given(name, address), built(sketch, is_whole=True), "me")["address"] == "10.2.0.2"
