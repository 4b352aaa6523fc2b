# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a VM's destination address and next hop are chosen."""

from __future__ import annotations

from functools import partial

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, vm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.next_hop import next_hop
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.question import destination_address

from tests.support.clouds.small_cloud import DB, FRONT_GATEWAY, MAC, WEB, WEB2
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, NeutronCloud


@pytest.fixture
def cloud():
    return NeutronCloud()


def next_hop_of_web(cloud, destination=DB):
    """Return the address to which web sends its packets for a destination."""
    topology = cloud.topology()
    return next_hop(topology, vm(topology, "web"), destination)


def address_of_web(cloud, source, named_as=None):
    """Return the address at which a trace reaches web from a VM's port or from "outside", if the user has named web by `named_as`."""
    topology = cloud.topology()
    sender = OUTSIDE if source == "outside" else vm(topology, source)
    return destination_address(topology, Question(sender, vm(topology, "web", named_as)))


SECOND = "10.0.1.50"


@pytest.mark.parametrize(("named_as", "expected"), [(None, WEB), (SECOND, SECOND), (FLOATING, SECOND)])
def test_a_vm_has_the_fixed_address_by_which_it_was_named_or_else_its_first_ipv4(cloud, named_as, expected):
    cloud.neutron_port("web")["addresses"] = ["2001:db8::1", WEB, SECOND]
    cloud.add_floating_ip(fixed=SECOND)
    assert vm(cloud.topology(), "web", named_as).address == expected


@pytest.mark.parametrize(("port", "mac", "address"), [("web", MAC["web"], WEB), ("unknown", "given", DB)])
def test_a_given_mac_and_address_count_only_for_a_port_that_neutron_does_not_know(cloud, port, mac, address):
    endpoint = vm(cloud.topology(), port, mac="given", fixed=DB)
    assert (endpoint.mac, endpoint.address) == (mac, address)


def test_a_vm_without_a_floating_ip_is_addressed_by_its_fixed_address_from_outside(cloud):
    assert address_of_web(cloud, "outside") == WEB


@pytest.mark.parametrize(("source", "expected"), [("web2", WEB), ("db", WEB), ("stranger", FLOATING), ("outside", FLOATING)])
def test_the_floating_ip_is_used_only_from_beyond_the_vms_own_router(cloud, source, expected):
    """web2 and db share router r with web. The network of stranger is not connected to it."""
    cloud.add_floating_ip()
    cloud.add_bridge("far")
    cloud.add_port("stranger", "far")
    assert address_of_web(cloud, source) == expected


@pytest.mark.parametrize(("source", "named_as"), [("outside", WEB), ("web2", FLOATING)])
def test_an_address_that_the_user_has_named_is_used_from_anywhere(cloud, source, named_as):
    cloud.add_floating_ip()
    assert address_of_web(cloud, source, named_as) == named_as


@pytest.mark.parametrize(("source", "expected"), [("web2", WEB), ("db", FLOATING)])
def test_a_vm_on_the_routers_external_network_uses_the_floating_ip(cloud, source, expected):
    """Router r has its gateway on db's network. That another router has its gateway on web2's network does not matter."""
    cloud.add_floating_ip()
    cloud.neutron["routers"] = [{"id": "other", "gateway_port": "r-front-peer"}, {"id": "r", "gateway_port": "r-back-peer"}]
    assert address_of_web(cloud, source) == expected


def test_a_neighbour_uses_the_fixed_address_if_the_floating_ip_has_no_router(cloud):
    cloud.add_floating_ip()
    cloud.neutron["floating_ips"][0]["router"] = None
    assert address_of_web(cloud, "web2") == WEB


def test_without_a_subnet_the_next_hop_is_the_router_or_the_neighbour_itself(cloud):
    assert next_hop_of_web(cloud, DB) == FRONT_GATEWAY
    assert next_hop_of_web(cloud, WEB2) == WEB2


IN_NEUTRON, IN_DHCP_SUBNET, IN_LEASE = "10.0.1.2", "10.0.1.3", "10.0.1.4"  # gateways
ROUTER_OPTION = {"name": "router", "value": IN_LEASE}


@pytest.mark.parametrize(
    ("dhcp", "unread", "expected"),
    [
        pytest.param(None, set(), IN_NEUTRON, id="only Neutron's subnet"),
        pytest.param({"lease": None}, set(), IN_DHCP_SUBNET, id="a DHCP subnet too"),
        pytest.param({"options": [ROUTER_OPTION], "enabled": None}, set(), IN_LEASE, id="a lease too"),
        pytest.param({"options": [ROUTER_OPTION]}, {"10.0.1.0/24.leases"}, IN_DHCP_SUBNET, id="leases not read"),
        pytest.param({"options": [ROUTER_OPTION]}, {"10.0.1.0/24.leases", "front.subnets"}, IN_NEUTRON, id="DHCP subnets not read"),
    ],
)
def test_the_gateway_comes_from_the_lease_or_else_the_dhcp_subnet_or_else_neutron(cloud, dhcp, unread, expected):
    cloud.add_subnet(gateway=IN_NEUTRON)
    if dhcp:
        cloud.add_dhcp(gateway=IN_DHCP_SUBNET, **dhcp)
    cloud.unread = unread
    assert next_hop_of_web(cloud) == expected


@pytest.mark.parametrize(
    "dhcp", [{"enabled": False}, {"gateway": None}, {"network": "10.0.7.0/24"}], ids=["disabled", "no gateway", "another prefix"]
)
def test_subnets_that_do_not_apply_to_the_vm_leave_the_router_as_its_next_hop(cloud, dhcp):
    """Of Neutron's two subnets, one is on another network, and the other does not contain web's address."""
    cloud.add_dhcp(lease=None, **{"gateway": IN_DHCP_SUBNET} | dhcp)
    cloud.add_subnet(network="back", gateway="10.0.1.5")
    cloud.add_subnet(prefix="10.0.7.0/24", gateway="10.0.7.1")
    assert next_hop_of_web(cloud) == FRONT_GATEWAY


@pytest.mark.parametrize(
    "add_routes",
    [NeutronCloud.add_dhcp, partial(NeutronCloud.add_dhcp, lease=None), NeutronCloud.add_subnet],
    ids=["DHCP with a lease", "DHCP without a lease", "Neutron's subnet"],
)
def test_the_longest_host_route_wins_whatever_its_source(cloud, add_routes):
    add_routes(cloud, routes=[{"destination": "10.0.0.0/8", "gateway": "10.0.1.8"}, {"destination": "10.0.2.0/24", "gateway": "10.0.1.24"}])
    assert next_hop_of_web(cloud, DB) == "10.0.1.24"
    assert next_hop_of_web(cloud, "10.9.9.9") == "10.0.1.8"
    assert next_hop_of_web(cloud, WEB2) == WEB2
    assert next_hop_of_web(cloud, FLOATING) == FRONT_GATEWAY  # no host route matches


@pytest.mark.parametrize("routers_network", [None, "10.0.7.0/24"])
def test_every_address_is_on_link_if_no_subnet_or_router_port_contains_the_vm(cloud, routers_network):
    cloud.ports["r-front"]["network"] = routers_network
    assert next_hop_of_web(cloud, DB) == DB


def test_a_subnet_without_a_gateway_gives_no_next_hop(cloud):
    """The router's port is moved to another prefix, so that it cannot stand in as the gateway."""
    cloud.ports["r-front"]["network"] = "10.0.7.0/24"
    cloud.add_subnet(gateway=None)
    assert next_hop_of_web(cloud) is None


def test_a_host_route_without_a_next_hop_is_ignored(cloud):
    cloud.add_subnet(gateway=IN_NEUTRON, routes=[{"destination": "10.0.2.0/24", "gateway": None}])
    assert next_hop_of_web(cloud, DB) == IN_NEUTRON


def test_an_unassociated_floating_ip_does_not_replace_an_outside_destination(cloud):
    """Neither the floating IP nor the outside has a port, which must not count as having the same one."""
    cloud.add_floating_ip(port=None, fixed=None)
    topology = cloud.topology()
    assert destination_address(topology, Question(vm(topology, "web"), OUTSIDE)) == OUTSIDE.address
