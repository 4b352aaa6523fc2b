# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses and networks, well formed and malformed."""

from __future__ import annotations

import ipaddress

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network import ip
from hypothesis import given
from hypothesis import strategies as st


@pytest.mark.parametrize(
    ("text", "version"),
    [("10.0.0.1", 4), ("fd00::1", 6), ("zk1", None), ("10.0.1", None), ("10.0.0.1/24", None), ("zk1:2181", None), ("", None)],
)
def test_only_a_whole_address_is_an_address(text, version):
    assert getattr(ip.address_or_none(text), "version", None) == version
    assert (ip.is_address(text), ip.is_ipv4_address(text)) == (version is not None, version == 4)


@pytest.mark.parametrize(("text", "number"), [("10.0.1.2", 0x0A000102), ("0.0.0.0", 0), ("fd00::1", None), (None, None), ("1\0", None)])
def test_an_ipv4_address_is_a_number(text, number):
    assert ip.ipv4(text) == number


def test_the_unspecified_address_is_an_ipv4_address():
    assert ip.is_ipv4_address("0.0.0.0")


def test_a_prefix_drops_the_host_bits():
    assert ip.prefix(ip.ipv4("10.0.1.255"), 25) == ip.prefix(ip.ipv4("10.0.1.128"), 25)
    assert ip.prefix(ip.ipv4("10.0.1.127"), 25) != ip.prefix(ip.ipv4("10.0.1.128"), 25)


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
    assert ip.contains(network, address) is expected


@pytest.mark.parametrize(("network", "address"), [("None", "10.0.0.1"), ("10.0.0.0/33", "10.0.0.1"), ("0.0.0.0/0", "zk1")])
def test_a_malformed_address_matches_nothing_on_hosts_and_raises_in_the_topology(network, address):
    assert not ip.is_in_network(network, address)
    with pytest.raises(ip.MalformedAddress):
        ip.contains(network, address)


@pytest.mark.parametrize(
    ("text", "expected"), [("10.0.0.0/8", True), ("10.0.0.1", True), ("fd00::/64", False), ("zk1", False), (None, False)]
)
def test_anything_can_be_asked_whether_it_is_an_ipv4_address_or_network(text, expected):
    assert ip.is_ipv4(text) == expected


def test_the_narrowest_network_of_the_same_version_is_found():
    networks = ip.Networks(["10.0.0.0/23", "10.0.1.0/24", "172.16.0.9/12", "fd00::/64", "junk", None])
    inside = {"10.0.1.7": "10.0.1.0/24", "10.0.0.7": "10.0.0.0/23", "172.31.255.1": "172.16.0.0/12", "fd00::1": "fd00::/64"}
    assert {address: networks.longest_match(address) for address in inside} == inside
    assert not any(address in networks for address in ("10.0.2.7", "172.32.0.1", "::10.0.1.7", "zk1"))


@pytest.mark.parametrize(
    "text",
    ["10.1", "10.1/16", "1", 1, "010.0.0.1", "10.0.0.1 ", "10.0.0.1%eth0", "10.0.0.0/", "10.0.0.0/ 8", "10.0.0.0/-0", "::/2_4", "1\0"],
)
def test_abbreviated_or_sloppy_notation_is_neither_an_address_nor_a_network(text):
    assert ip.address_or_none(text) is None
    assert ip.network_or_none(text) is None


def test_zones_and_dotted_masks_are_read():
    assert ip.is_in_network("fe80::%eth0/64", "fe80::1%eth0")
    assert str(ip.parse_network("10.0.1.9/255.255.255.0")) == "10.0.1.0/24"


NETWORKS = st.builds("10.0.0.{}/{}".format, st.integers(0, 7), st.integers(28, 32)) | st.sampled_from(["0.0.0.0/0", "::/0", "::a00:1"])


@given(NETWORKS, NETWORKS)
def test_networks_relate_as_in_the_standard_library(one, other):
    first, second = (ipaddress.ip_network(text, strict=False) for text in (one, other))
    assert ip.contains(one, other) == (second.network_address in first)
    assert ip.overlap(one, other) == first.overlaps(second)
    assert ip.is_within(one, [other]) == (first.version == second.version and first.subnet_of(second))


@given(st.sampled_from([4, 6]).flatmap(lambda version: st.lists(st.ip_addresses(v=version), min_size=2, max_size=2)))
def test_a_range_is_split_as_in_the_standard_library(ends):
    networks = ip.networks_between(str(min(ends)), str(max(ends)))
    assert list(map(ipaddress.ip_network, networks)) == list(ipaddress.summarize_address_range(min(ends), max(ends)))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10.0.0.0/29", True),
        ("10.0.0.1-10.0.0.7", True),
        ("10.0.0.8-10.0.0.9", False),
        ("10.0.0.9-10.0.0.1", False),  # a reversed range is empty
        ("::/0", False),
        ("@trusted", None),
        ("10.0.0.1-", None),
    ],
)
def test_an_address_is_inside_or_outside_a_range_unless_that_cannot_be_read(text, expected):
    assert ip.is_in_range("10.0.0.7", text) == expected


def test_loopback_is_known_as_configurations_and_java_write_it():
    assert all(map(ip.is_loopback, ["127.0.1.1", "localhost", "::1", "0:0:0:0:0:0:0:1"]))
    assert not any(map(ip.is_loopback, ["12.7.0.1", "0.0.0.0", "zk1"]))


def test_loopback_and_the_wildcard_mean_the_host_itself():
    assert all(map(ip.is_local, ["127.0.0.1", "::1", "0.0.0.0", "::"]))
    assert not any(map(ip.is_local, ["10.0.0.1", "zk1"]))


@pytest.mark.parametrize(
    ("address", "link"),
    [
        ("192.168.122.1", "virbr0"),
        ("172.17.0.1", "docker0"),
        ("172.23.0.1", "mbgp1"),  # the links between an agent and its BGP daemon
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
def test_an_address_that_many_hosts_may_have_is_host_local(address, link):
    assert ip.is_host_local(address, link)


@pytest.mark.parametrize(
    ("address", "link"),
    [("10.0.0.1", "eth0"), ("172.23.0.1", "eth0"), ("203.0.113.1", "mbgp1"), ("169.1.0.1", "eth0"), ("fd00::1", "eth0")],
)
def test_any_other_address_identifies_its_host(address, link):
    assert not ip.is_host_local(address, link)


@pytest.mark.parametrize(
    ("server", "host"), [("10.0.0.1:2181", "10.0.0.1"), ("zk1", "zk1"), ("[fd00::1]:2181", "fd00::1"), ("fd00::1", "fd00::1")]
)
def test_the_host_of_a_server_has_no_port(server, host):
    assert ip.host_of(server) == host


def test_a_short_name_has_no_domain():
    assert ip.short_name("zk1.example.org") == ip.short_name("zk1") == "zk1"
