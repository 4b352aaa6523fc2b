# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a VM's destination address and next hop are chosen."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.next_hop import next_hop
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.question import destination_address

from tests.support.clouds.small_cloud import DB, FRONT_GATEWAY, MAC, WEB, WEB2
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, NeutronCloud

HOST_ROUTES = [{"destination": "10.0.0.0/8", "gateway": "10.0.1.8"}, {"destination": "10.0.2.0/24", "gateway": "10.0.1.24"}]


def hop(cloud, destination=DB):
    topology = cloud.topology()
    return next_hop(topology, vm(topology, "web"), destination)


def test_a_vm_has_the_address_by_which_it_was_named_or_else_its_first():
    cloud = NeutronCloud()
    cloud.neutron_ports[0]["addresses"] = ["2001:db8::1", WEB, "10.0.1.50"]
    cloud.add_floating_ip(fixed="10.0.1.50")
    assert [vm(cloud.topology(), "web", target).address for target in (None, "10.0.1.50", FLOATING)] == [WEB, "10.0.1.50", "10.0.1.50"]
    ends = [vm(cloud.topology(), port, mac="given", fixed=DB) for port in ("web", "unknown")]
    assert [(end.mac, end.address) for end in ends] == [(MAC["web"], WEB), ("given", DB)]


def test_a_floating_address_is_used_from_beyond_the_vms_own_router():
    cloud = NeutronCloud()

    def target(source, named=None):
        topology = cloud.topology()
        return destination_address(topology, Question(vm(topology, source) if source else OUTSIDE, vm(topology, "web", named)))

    assert target(None) == WEB
    cloud.add_floating_ip()
    cloud.add_bridge("far")
    cloud.add_port("stranger", "far")
    assert [target(source) for source in ("web2", "db", "stranger", None)] == [WEB, WEB, FLOATING, FLOATING]
    assert (target(None, WEB), target("web2", FLOATING)) == (WEB, FLOATING)
    gateways = [("other", "r-front-peer"), ("r", None), ("r", "r-back-peer")]
    cloud.neutron["routers"] = [{"id": router, "gateway_port": port} for router, port in gateways]
    assert (target("web2"), target("db")) == (WEB, FLOATING)
    cloud.neutron["floating_ips"][0]["router"] = None
    assert target("web2") == WEB


def test_the_lease_comes_before_the_dhcp_subnet_neutron_and_the_router():
    cloud = NeutronCloud()
    assert (hop(cloud), hop(cloud, WEB2)) == (FRONT_GATEWAY, WEB2)
    cloud.add_subnet(gateway="10.0.1.2")
    assert hop(cloud) == "10.0.1.2"
    cloud.add_dhcp(lease=None, gateway="10.0.1.3")
    assert hop(cloud) == "10.0.1.3"
    cloud.add_dhcp(gateway="10.0.1.3", options=[{"name": "router", "value": "10.0.1.4"}], enabled=None)
    assert hop(cloud) == "10.0.1.4"
    cloud.unread.add("10.0.1.0/24.leases")
    assert hop(cloud) == "10.0.1.3"
    cloud.unread.add("front.subnets")
    assert hop(cloud) == "10.0.1.2"


def test_subnets_that_are_not_the_vms_are_passed_over():
    for fields in ({"enabled": False}, {"gateway": None}, {"network": "10.0.7.0/24"}):
        cloud = NeutronCloud()
        cloud.add_dhcp(lease=None, **{"gateway": "10.0.1.3"} | fields)
        cloud.add_subnet("back", gateway="10.0.1.5")
        cloud.add_subnet(prefix="10.0.7.0/24", gateway="10.0.7.1")
        assert hop(cloud) == FRONT_GATEWAY


def test_the_longest_host_route_wins_whatever_its_source():
    for tell in (NeutronCloud.add_dhcp, NeutronCloud.add_subnet, lambda cloud, routes: cloud.add_dhcp(lease=None, routes=routes)):
        cloud = NeutronCloud()
        tell(cloud, routes=HOST_ROUTES)
        assert [hop(cloud, address) for address in (DB, "10.9.9.9", WEB2, FLOATING)] == ["10.0.1.24", "10.0.1.8", WEB2, FRONT_GATEWAY]


def test_all_is_on_link_unless_a_subnet_says_otherwise():
    for network in (None, "10.0.7.0/24"):
        cloud = NeutronCloud()
        cloud.ports["r-front"]["network"] = network
        assert hop(cloud) == DB
    cloud.add_subnet(gateway=None)
    assert hop(cloud) is None


def test_a_host_route_without_a_next_hop_is_passed_over():
    cloud = NeutronCloud()
    cloud.add_subnet(gateway="10.0.1.3", routes=[{"destination": "10.0.2.0/24", "gateway": None}])
    assert hop(cloud) == "10.0.1.3"


def test_only_a_vm_is_called_by_a_floating_address():
    cloud = NeutronCloud()
    cloud.add_floating_ip(port=None, fixed=None)
    assert destination_address(cloud.topology(), Question(vm(cloud.topology(), "web"), OUTSIDE)) == OUTSIDE.address
