# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses and networks: ip forgives a malformed one, and prefixes raises."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import addresses, ip, prefixes


@pytest.mark.parametrize(
    ("text", "version"),
    [("10.0.0.1", 4), ("fd00::1", 6), ("zk1", None), ("10.0.1", None), ("10.0.0.1/24", None), ("zk1:2181", None), ("", None)],
)
def test_only_a_whole_address_is_an_address(text, version):
    assert getattr(ip.address(text), "version", None) == version
    assert (addresses.is_address(text), addresses.is_ipv4(text)) == (version is not None, version == 4)


@pytest.mark.parametrize(("text", "number"), [("10.0.1.2", 0x0A000102), ("0.0.0.0", 0), ("fd00::1", None), (None, None), ("1\0", None)])
def test_an_ipv4_address_is_a_number(text, number):
    assert ip.ipv4(text) == number


def test_the_unspecified_address_is_an_ipv4_address():
    assert addresses.is_ipv4("0.0.0.0")


def test_a_prefix_drops_the_host_bits():
    assert ip.prefix(0x0A0001FF, 25) == ip.prefix(0x0A0001FF, 25, bits=32) == 0x0A000180
    assert ip.prefix(2**128 - 1, 64, bits=128) == 2**128 - 2**64


@pytest.mark.parametrize(("text", "length", "subnet"), [("10.0.1.9", 24, "10.0.1.0/24"), ("10.0.1.9", None, ""), ("zk1", 24, "")])
def test_a_subnet_needs_an_address_and_a_length(text, length, subnet):
    assert ip.subnet(text, length) == subnet


@pytest.mark.parametrize(
    ("network", "address", "expected"),
    [
        ("10.0.1.1/24", "10.0.1.255", True),
        ("10.0.1.1/24", "10.0.2.0", False),
        ("0.0.0.0/0", "fd00::1", False),
        ("fd00::/64", "fd00::1", True),
    ],
)
def test_a_network_contains_addresses_of_its_own_family(network, address, expected):
    assert ip.is_in_network(network, address) is expected
    assert prefixes.contains(network, address) is expected


@pytest.mark.parametrize(("network", "address"), [("None", "10.0.0.1"), ("10.0.0.0/33", "10.0.0.1"), ("0.0.0.0/0", "zk1")])
def test_a_malformed_address_matches_nothing_on_hosts_and_raises_in_the_topology(network, address):
    assert not ip.is_in_network(network, address)
    with pytest.raises(prefixes.MalformedAddress):
        prefixes.contains(network, address)


def test_asking_for_the_family_of_a_prefix_never_raises():
    assert [prefixes.is_ipv4(text) for text in ("10.0.0.0/8", "10.0.0.1", "fd00::/64", "zk1", None)] == [True, True, False, False, False]


def test_the_membership_test_knows_ipv4_networks_of_every_length():
    is_member = ip.membership_test(["10.0.1.0/24", "172.16.0.9/12", "fd00::/64", "junk", None])
    candidates = ["10.0.1.7", "10.0.2.7", "172.31.255.1", "172.32.0.1", "fd00::1", "zk1"]
    assert list(filter(is_member, candidates)) == ["10.0.1.7", "172.31.255.1"]


def test_loopback_is_known_as_configurations_and_java_write_it():
    assert all(map(ip.is_loopback, ["127.0.1.1", "localhost", "::1", "0:0:0:0:0:0:0:1"]))
    assert not any(map(ip.is_loopback, ["12.7.0.1", "0.0.0.0", "zk1"]))


def test_loopback_and_the_wildcard_mean_the_host_itself():
    assert all(map(addresses.is_local, ["127.0.0.1", "::1", "0.0.0.0", "::"]))
    assert not any(map(addresses.is_local, ["10.0.0.1", "zk1"]))


@pytest.mark.parametrize(
    ("address", "link"),
    [
        ("192.168.122.1", "virbr0"),
        ("172.17.0.1", "docker0"),
        ("172.23.0.1", "mbgp1"),
        ("172.23.0.5", "bgp-1a2b3c4"),
        ("127.0.0.1", "eth0"),
        ("127.1.1.1", "eth0"),
        ("169.254.1.1", "eth0"),
        ("224.0.0.5", "eth0"),
        ("0.0.0.0", "eth0"),
        ("fe80::1", "eth0"),
        ("junk", "eth0"),
    ],
)
def test_an_address_that_any_host_may_have_identifies_none(address, link):
    assert addresses.is_everywhere(address, link)


@pytest.mark.parametrize(
    ("address", "link"),
    [("10.0.0.1", "eth0"), ("172.23.0.1", "eth0"), ("203.0.113.1", "mbgp1"), ("169.1.0.1", "eth0"), ("fd00::1", "eth0")],
)
def test_any_other_address_identifies_its_host(address, link):
    assert not addresses.is_everywhere(address, link)


@pytest.mark.parametrize(
    ("server", "host"), [("10.0.0.1:2181", "10.0.0.1"), ("zk1", "zk1"), ("[fd00::1]:2181", "fd00::1"), ("fd00::1", "fd00::1")]
)
def test_the_host_of_a_server_has_no_port(server, host):
    assert addresses.host_of(server) == host


def test_a_short_name_has_no_domain():
    assert addresses.short_name("zk1.example.org") == addresses.short_name("zk1") == "zk1"
