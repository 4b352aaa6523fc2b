# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""DHCP and metadata, which bypass all filters. Source: PacketWorkflow, DhcpImpl, DhcpValueParser and MetadataServiceWorkflow."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    BROADCAST_MAC,
    IPV6,
    TCP,
    UDP,
    DhcpAnswer,
    Packet,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
)
from msgspec.structs import replace

from tests.support.clouds.small_cloud import (
    FRONT_GATEWAY,
    MAC,
    OUTSIDE,
    WEB,
    WEB2,
    arp,
    delivered,
    drop_reason,
    receivers,
    routed,
    rule,
)

SERVER = "10.0.1.2"
METADATA = "169.254.169.254"
DISCOVER = Packet(MAC["web"], BROADCAST_MAC, "0.0.0.0", "255.255.255.255", UDP, 68, 67, dhcp="discover")
AGENT_MAC = "02:a8:9c:de:39:27"  # every agent answers DHCP from this address
SETTINGS = DhcpAnswer(WEB, 24, SERVER, FRONT_GATEWAY, ("10.0.0.53",), 1400, ())


@pytest.fixture
def subnet(cloud):
    """Give bridge front a DHCP subnet, and return it for the test to change."""
    settings = {"gateway": FRONT_GATEWAY, "server": SERVER, "dns_servers": ["10.0.0.53"], "mtu": 1400, "enabled": True, "routes": []}
    cloud.other_lists["subnets"] = [{"bridge": "front", "network": "10.0.1.0/24", **settings}]
    return cloud.other_lists["subnets"][0]


@pytest.fixture
def lease(cloud, subnet):
    """Give the subnet a DHCP entry for web, and return it for the test to change."""
    cloud.other_lists["leases"] = [{"bridge": "front", "subnet": "10.0.1.0/24", "mac": MAC["web"], "address": WEB, "options": []}]
    return cloud.other_lists["leases"][0]


def reply_to(cloud, request=DISCOVER):
    """Send a DHCP message from web, and return the agent's reply."""
    return delivered(cloud.send("web", request).answer, "web")


def test_a_known_mac_is_offered_its_address_and_the_subnets_settings(cloud, lease):
    expected = Packet(AGENT_MAC, MAC["web"], SERVER, "255.255.255.255", UDP, 67, 68, dhcp="offer", dhcp_answer=SETTINGS)
    assert reply_to(cloud) == expected


def test_a_subnet_without_a_server_answers_from_no_address(cloud, subnet, lease):
    subnet["server"] = None
    assert reply_to(cloud).source == "0.0.0.0"


@pytest.mark.parametrize(("requested", "message"), [(WEB, "ack"), (None, "ack"), (WEB2, "nak")])
def test_only_a_request_for_another_address_is_refused(cloud, lease, requested, message):
    assert reply_to(cloud, replace(DISCOVER, dhcp="request", dhcp_requested=requested)).dhcp == message


def test_the_request_passes_no_filter(cloud, lease):
    cloud.filter_in("web", rule("drop"))
    assert reply_to(cloud).dhcp == "offer"


def test_the_offer_is_lost_at_a_disabled_port(cloud, lease):
    cloud.ports["web"]["admin_up"] = False
    assert drop_reason(cloud.send("web", DISCOVER).answer) == "port down"


@pytest.mark.parametrize(
    "headers", [{"source_mac": MAC["unknown"]}, {"source_port": 67}, {"destination_port": 68}, {"protocol": TCP}, {"ether_type": IPV6}]
)
def test_anything_but_a_request_of_a_known_mac_is_an_ordinary_broadcast(cloud, lease, headers):
    assert receivers(cloud.send("web", replace(DISCOVER, **headers))) == ["web2"]


def test_a_disabled_subnet_leaves_the_request_to_other_servers(cloud, subnet, lease):
    subnet["enabled"] = False
    assert receivers(cloud.send("web", DISCOVER)) == ["web2"]


def test_an_entry_without_an_address_is_ignored(cloud, lease):
    lease["address"] = None
    assert receivers(cloud.send("web", DISCOVER)) == ["web2"]


def test_only_a_bound_bridge_port_is_served(cloud, lease):
    """A request that the agent does not serve is an ordinary broadcast: a bridge floods it, and a router drops it."""
    cloud.ports["web"]["host_id"] = None
    assert receivers(cloud.send("web", DISCOVER)) == ["web2"]
    assert drop_reason(cloud.send("uplink", DISCOVER)) == "wrong mac"


def test_a_subnet_without_the_mac_is_passed_over(cloud, subnet, lease):
    cloud.other_lists["subnets"].insert(0, subnet | {"network": "10.0.9.0/25", "enabled": False})
    assert reply_to(cloud).dhcp_answer == SETTINGS


def test_the_first_subnet_with_the_mac_decides_even_if_it_is_disabled(cloud, subnet, lease):
    cloud.other_lists["subnets"].insert(0, subnet | {"network": "10.0.9.0/25", "enabled": False})
    cloud.other_lists["leases"].append(lease | {"subnet": "10.0.9.0/25", "address": "10.0.9.11"})
    assert receivers(cloud.send("web", DISCOVER)) == ["web2"]


def test_an_ipv6_subnet_breaks_dhcp_on_its_network(cloud, subnet, lease):
    """The real agent parses every subnet of the bridge as IPv4, and fails."""
    cloud.other_lists["subnets"].append(subnet | {"network": "fd00::/64"})
    assert drop_reason(cloud.send("web", DISCOVER)) == "dhcp beside ipv6"


def test_a_deleted_chain_breaks_dhcp_on_an_agent_that_starts_later(cloud, lease):
    """The first outcome is for an agent that started after the deletion, and the second for one that was already running."""
    cloud.filter_in("web2", rule("jump", jump_chain="deleted"))
    assert [outcome.disposition for outcome in cloud.outcomes("web", DISCOVER)] == [Disposition.DROPPED, Disposition.ANSWERED]


@pytest.mark.parametrize(("gateway", "default"), [(FRONT_GATEWAY, [("0.0.0.0/0", FRONT_GATEWAY)]), (None, [])])
def test_option_121_repeats_the_gateway_as_a_default_route(cloud, subnet, lease, gateway, default):
    subnet |= {"gateway": gateway, "routes": [{"destination": f"{METADATA}/32", "gateway": SERVER}]}
    assert reply_to(cloud).dhcp_answer.routes == ((f"{METADATA}/32", SERVER), *default)


@pytest.mark.parametrize(
    ("name", "value", "changed"),
    [
        ("3", "10.0.1.3", {"router": "10.0.1.3"}),
        (" Router ", "10.0.1.3, 10.0.1.4", {"router": "10.0.1.3"}),
        ("6", "10.0.0.1, 10.0.0.2", {"dns_servers": ("10.0.0.1", "10.0.0.2")}),
        ("dns", "10.0.0.1", {"dns_servers": ("10.0.0.1",)}),
        ("26", "1300", {"mtu": 1300}),
        ("INTERFACE_MTU", "1300", {"mtu": 1300}),
        ("121", "10.1.0.0/16,10.0.1.3,10.2.0.0/16,10.0.1.4", {"routes": (("10.1.0.0/16", "10.0.1.3"), ("10.2.0.0/16", "10.0.1.4"))}),
        ("classless-static-routes", "10.1.0.0/16,10.0.1.3", {"routes": (("10.1.0.0/16", "10.0.1.3"),)}),
        ("26", "large", {}),  # not a number
        ("23", "64", {}),  # the default TTL, not to be mistaken for an MTU
        ("121", "10.1.0.0/16", {}),  # a route without a gateway
        ("42", "10.0.0.1,10.0.0.2", {}),  # NTP servers, not to be mistaken for a route
        ("dns-server", "10.0.0.1", {}),  # dnsmasq's name, which the agent does not know
    ],
)
def test_a_valid_extra_option_overrides_the_subnet(cloud, lease, name, value, changed):
    lease["options"] = [{"name": name, "value": value}]
    assert reply_to(cloud).dhcp_answer == replace(SETTINGS, **changed)


@pytest.mark.parametrize("packet", [routed(METADATA), arp(METADATA)], ids=["http", "arp"])
def test_the_agent_takes_metadata_before_any_filter(cloud, packet):
    cloud.filter_in("web", rule("drop"))
    [termination] = cloud.send("web", packet, agent_metadata=True).terminations
    assert (termination.disposition, termination.detail) == (Disposition.ANSWERED, "metadata")


@pytest.mark.parametrize("packet", [routed(METADATA, destination_port=443), routed(METADATA, protocol=UDP), routed(OUTSIDE)])
def test_the_agent_takes_only_http_to_the_metadata_address(cloud, packet):
    assert receivers(cloud.send("web", packet, agent_metadata=True)) == ["uplink"]


def test_metadata_is_routed_if_the_agent_does_not_serve_it(cloud):
    assert receivers(cloud.send("web", routed(METADATA), agent_metadata=False)) == ["uplink"]


def test_an_unknown_metadata_setting_gives_both_outcomes(cloud):
    assert {outcome.conditions[0]: outcome.disposition for outcome in cloud.outcomes("web", routed(METADATA))} == {
        "the agent serves metadata itself": Disposition.ANSWERED,
        "the agent does not serve metadata itself": Disposition.DELIVERED,
    }
