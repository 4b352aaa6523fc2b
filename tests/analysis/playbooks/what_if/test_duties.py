# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each duty of a host costs, in real records with one thing changed in their facts or topology."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.what_if.cloud import cloud_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.what_if.outage import parse_outage
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.what_if.prediction import predict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Route, Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support import records

ZK1, ZK2, ZK3 = "192.0.2.31", "192.0.2.32", "192.0.2.33"


class Cloud:
    """A record whose checks have been evaluated, so that later changes reach only the prediction."""

    def __init__(self, name: str, directory: Path) -> None:
        self.analysis = Analysis(records.copy(name, directory / name), is_quick=True)
        assert self.analysis.findings.by_role
        self.topology = self.analysis.topology
        self.hosts = {host.name: host for host in self.analysis.facts.hosts}
        self.agents = {host.name: host for host in self.topology.hosts.values()}

    def effects(self, *down: str) -> list[tuple[str, str, set[str]]]:
        """Return the state, the text and the names of the VMs of each effect."""
        prediction = predict(cloud_of(self.analysis), parse_outage(down, self.analysis.record.run.hosts, {}))
        return [(effect.state, effect.text, {vm.name for vms in effect.users.values() for vm in vms}) for effect in prediction.effects]

    def state(self, subject: str, *down: str) -> str | None:
        """Return the worst state of the effects that mention a subject."""
        return next((state for state, text, _vms in self.effects(*down) if subject in text), None)

    def uplink(self, host: str):
        return next(port for ports in self.topology.uplinks.values() for port in ports if port.host_id == self.agents[host].id)

    def learn(self, host: str, *destinations: str, source: str = "0.0.0.0/0") -> None:
        """Replace the routes that a gateway has learned."""
        uplink = self.uplink(host)
        table = self.topology.routers[uplink.device_id].routes
        kept = [route for route in table.known if not (route.learned and route.port_id == uplink.id)]
        learned = Route(uplink.device_id, "normal", "", source, gateway="198.51.100.1", port_id=uplink.id, learned=True)
        table.fill([*kept, *(replace(learned, destination=destination) for destination in destinations)])


@pytest.fixture
def cloud(tmp_path: Path) -> Callable[[str], Cloud]:
    return lambda name: Cloud(name, tmp_path)


@pytest.mark.parametrize(
    ("of_gw1", "of_gw2", "without_gw1", "without_gw2"),
    [
        (["0.0.0.0/0"], ["9.0.0.0/8"], "broken", "interrupted"),
        (["0.0.0.0/0"], ["0.0.0.0/1"], "broken", "interrupted"),
        (["0.0.0.0/0"], ["0.0.0.0/1", "128.0.0.0/1"], "interrupted", "interrupted"),
        (["0.0.0.0/0", "8.8.8.0/24"], ["0.0.0.0/0"], "interrupted", "interrupted"),
        (["0.0.0.0/0", "172.20.0.0/16"], ["0.0.0.0/0"], "unknown", "interrupted"),
        (["0.0.0.0/0", "172.20.0.0/16"], ["0.0.0.0/0", "172.16.0.0/12"], "interrupted", "unknown"),
        (["8.8.0.0/16"], ["8.8.0.0/24"], "broken", "interrupted"),
        (["8.8.0.0/16"], ["9.9.0.0/16"], "broken", "broken"),
    ],
)
def test_a_gateway_is_spared_only_by_one_that_has_its_routes(cloud, of_gw1, of_gw2, without_gw1, without_gw2) -> None:
    ha = cloud("ha-healthy")
    ha.learn("gw1", *of_gw1)
    ha.learn("gw2", *of_gw2)
    assert (ha.state("router edge", "gw1"), ha.state("router edge", "gw2")) == (without_gw1, without_gw2)


def test_a_default_route_for_some_sources_spares_no_gateway(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.learn("gw2", "0.0.0.0/0", source="203.0.113.0/25")
    assert (ha.state("uplink", "gw1"), ha.state("uplink", "gw2")) == ("broken", "interrupted")


def test_gateways_with_default_routes_for_different_sources_spare_neither(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.learn("gw1", "0.0.0.0/0", source="203.0.113.128/25")
    ha.learn("gw2", "0.0.0.0/0", source="203.0.113.0/25")
    assert (ha.state("uplink", "gw1"), ha.state("uplink", "gw2")) == ("broken", "broken")


def test_without_bgp_the_upstream_router_is_not_known_to_avoid_a_dead_gateway(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.topology.bgp_peers.fill([])
    assert (ha.state("static uplink", "gw1"), ha.state("static uplink", "gw1", "gw2")) == ("unknown", "broken")


def test_an_agent_that_lists_one_server_fails_with_it(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.hosts["compute1"].agent_config["zookeeper_servers"] = [f"{ZK1}:2181"]
    assert [(state, vms) for state, _text, vms in ha.effects(ZK1)] == [("broken", {"web1", "app1", "shop1"})]
    assert ha.effects(ZK2) == []
    assert ha.state("agent", ZK1, "compute1") is None


def test_gateways_that_are_cut_off_from_zookeeper_lose_their_uplinks(cloud) -> None:
    ha = cloud("ha-healthy")
    for gateway in ("gw1", "gw2"):
        ha.hosts[gateway].agent_config["zookeeper_servers"] = [f"{ZK1}:2181"]
    assert ha.state("uplink", ZK1) == "broken"


@pytest.mark.parametrize(("result", "state"), [("refused", "broken"), ("timeout", "unknown"), ("open", None)])
def test_an_agent_needs_a_server_that_it_reaches(cloud, result: str, state: str | None) -> None:
    ha = cloud("ha-healthy")
    for attempt in ha.hosts["compute1"].nsdb["zookeeper"][1:]:
        attempt["result"] = result
    assert ha.state("agent on compute1", ZK1) == state


def test_servers_behind_a_load_balancer_are_not_known(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.hosts["compute1"].agent_config["zookeeper_servers"] = ["192.0.2.200:2181"]
    assert (ha.state("agent on compute1", ZK1), ha.state("agent on compute1", "gw2")) == ("unknown", None)


def test_an_agent_outside_the_inventory_has_an_unknown_list(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.analysis.facts.hosts.remove(ha.hosts["compute1"])
    assert ha.state("agent on compute1", ZK1) == "unknown"


def test_an_api_that_lists_one_server_fails_with_it(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.hosts["controller"].api["config"]["zookeeper_servers"] = [f"{ZK1}:2181"]
    assert (ha.state("the API", ZK1), ha.state("the API", ZK2)) == ("broken", None)


def test_the_quorum_follows_the_weights(cloud) -> None:
    ha = cloud("ha-healthy")
    for name in (ZK1, ZK2, ZK3):
        ha.hosts[name].zookeeper["votes"] = [{"server": server, "group": 1, "weight": 3 if server == 1 else 1} for server in (1, 2, 3)]
    assert (ha.state("quorum", ZK1), ha.state("quorum", ZK2, ZK3)) == ("broken", None)


def test_cassandra_matters_only_if_agents_write_to_it(cloud) -> None:
    assert cloud("ha-healthy").state("Cassandra", "cassandra@cassandra") is None
    assert cloud("2015.06-healthy").state("Cassandra", "cassandra@nsdb1") == "degraded"


@pytest.mark.parametrize(
    ("weight", "limit", "state"),
    [(1, -1, "interrupted"), (1, 9, "interrupted"), (0, -1, "broken"), (1, 0, "broken"), (None, None, "unknown")],
)
def test_a_container_moves_to_a_host_with_a_weight_and_room(cloud, weight: int | None, limit: int | None, state: str) -> None:
    services = cloud("services-healthy")
    spare = services.agents["gw1"]
    spare.flooding_proxy_weight, spare.container_weight, spare.container_limit = 1, weight, limit
    assert services.state("the VPN", "compute1") == state


def test_a_container_needs_a_cluster_to_move_and_a_version_1_monitor_does_not(cloud) -> None:
    services = cloud("services-power-back")
    assert services.state("load balancer 203.0.113.40", "gw1", "api@controller") == "interrupted"
    assert services.state("the VPN", "gw1", "compute1") == "broken"
    assert services.state("the VPN", "gw1", "api@controller") == "broken"


def test_a_flooding_proxy_moves_to_a_member_with_a_weight(cloud) -> None:
    peering = cloud("peering2-working")
    (proxy,) = (peering.topology.hosts[zone.flooding_proxy] for zone in peering.topology.zones.values() if zone.type == "vtep")
    (other,) = (host for host in peering.agents.values() if host is not proxy)
    assert (peering.state("flooding proxy", proxy.name), peering.state("flooding proxy", other.name)) == ("interrupted", None)
    other.flooding_proxy_weight = 0
    assert peering.state("flooding proxy", proxy.name) == "broken"


def test_a_speaker_on_a_compute_host_interrupts_the_whole_edge(cloud) -> None:
    assert cloud("peering-speaker-healthy").state("BGP speaker", "compute1") == "interrupted"


def test_a_trunk_stays_on_its_host(cloud) -> None:
    assert [(state, vms) for state, text, vms in cloud("services-healthy").effects("gw1") if "trunk" in text] == [("broken", {"erp1"})]


def test_a_port_of_neutrons_dhcp_agent_is_not_known_to_be_dispensable(cloud) -> None:
    assert cloud("services-healthy").state("DHCP agent", "compute1") == "unknown"


def test_an_inserted_service_matters_to_the_vms_on_other_hosts(cloud) -> None:
    peering = cloud("peering-inserted-service-hangs")
    assert peering.state("inserted service", "gw1") is None
    (service,) = (port for port in peering.topology.ports.values() if port.served_insertions)
    service.host_id = peering.agents["compute1"].id
    assert peering.state("inserted service", "compute1") == "unknown"


def test_a_vm_that_is_a_next_hop_is_not_known_to_be_dispensable(cloud) -> None:
    ha = cloud("ha-healthy")
    assert ha.state("forwarding", "gw1") is None
    link = next(port for port in ha.topology.router_ports if port.address == "10.0.2.1")
    table = ha.topology.routers[link.device_id].routes
    table.fill([*table.known, Route(link.device_id, "normal", "172.20.0.0/16", gateway="10.0.2.11", port_id=link.id)])
    vars(ha.topology).pop("routes", None)
    assert (ha.state("by db1", "gw1"), ha.state("by db1", "compute1")) == ("unknown", None)


def test_metadata_is_lost_with_the_machine_that_runs_nova(cloud) -> None:
    nova = cloud("nova-healthy")
    gateway = next(host for host in nova.hosts.values() if host.is_in("gateway"))
    for host in nova.hosts.values():
        if host.is_in("compute"):
            host.agent["settings"]["nova_metadata_url"] = f"http://{gateway.own_addresses[0].address}:8775"
    assert (nova.state("metadata API", gateway.name), nova.state("metadata API", f"agent@{gateway.name}")) == ("broken", None)


def test_a_host_that_others_route_through_is_not_known_to_be_dispensable(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.hosts["compute1"].routes[0]["gateway"] = "192.0.2.22"
    assert (ha.state("routing for compute1", "gw2"), ha.state("routing for compute1", "agent@gw2")) == ("unknown", None)


def test_an_agent_without_vms_costs_only_its_duties(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.hosts["gw2"].agent_config["zookeeper_servers"] = [f"{ZK1}:2181"]
    assert [state for state, _text, _vms in ha.effects(ZK1)] == ["degraded", "interrupted"]


def test_unread_containers_leave_only_the_agents_in_doubt(cloud) -> None:
    ha = cloud("ha-healthy")
    ha.topology.containers = Topology().containers
    assert (ha.state("service containers", "compute1"), ha.state("service containers", ZK1)) == ("unknown", None)
