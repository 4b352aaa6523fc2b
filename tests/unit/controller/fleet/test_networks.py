"""Test the address indexes against a linear search."""

from __future__ import annotations

import ipaddress

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.hosts import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import Fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.server_ports import split_server
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.ip import Networks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from hypothesis import given
from hypothesis import strategies as st

from tests.support.checks.partial_facts import complete

# Few bits vary, so that addresses often fall inside the networks.
V4 = st.builds(lambda high, low: f"10.0.{high}.{low}", st.integers(0, 3), st.integers(0, 255))
V6 = st.builds(lambda low: f"fd00::{low:x}", st.integers(0, 0xFFFF))
NETWORKS = st.one_of(
    st.builds(lambda address, length: f"{address}/{length}", V4, st.integers(0, 32)),
    st.builds(lambda address, length: f"{address}/{length}", V6, st.integers(100, 128)),
)


def inside(address: str, network: str) -> bool:
    return ipaddress.ip_address(address) in ipaddress.ip_network(network, strict=False)


@given(st.lists(NETWORKS, max_size=6), st.one_of(V4, V6))
def test_an_address_is_in_the_index_exactly_if_one_of_the_networks_has_it(networks: list[str], address: str) -> None:
    assert (address in Networks(networks)) == any(inside(address, network) for network in networks)


def test_an_empty_address_is_in_no_network_and_malformed_networks_are_ignored() -> None:
    assert "" not in Networks(["0.0.0.0/0", "no network", "10.0.0.0/99"])


def host_with(name: str, addresses: list[str]) -> Host:
    entries = [{"family": "inet", "address": address, "prefix_length": 24} for address in addresses]
    return Host(complete({"host": {"name": name}, "addresses": entries}))


MALFORMED = "?"


@given(st.lists(st.lists(st.one_of(V4, st.just(MALFORMED)), max_size=3), max_size=5), NETWORKS)
def test_the_fleet_finds_the_same_addresses_in_a_network_as_a_linear_search(addresses_of_hosts: list[list[str]], network: str) -> None:
    by_host = {f"h{number}": addresses for number, addresses in enumerate(addresses_of_hosts)}
    expected = [
        (name, address) for name, addresses in by_host.items() for address in addresses if address != MALFORMED and inside(address, network)
    ]
    found = Fleet([host_with(name, addresses) for name, addresses in by_host.items()], Topology()).addresses_in(network)
    assert [(entry.host.name, entry.address) for entry in found] == expected
    assert found == sorted(found, key=lambda entry: entry.position)


@pytest.mark.parametrize(
    ("server", "port"), [("zk1:2182", 2182), ("[fd00::1]:2182", 2182), ("zk1", 2181), ("fd00::1", 2181), ("[fd00::1]", 2181)]
)
def test_a_server_s_port_is_read_behind_any_kind_of_address_or_else_is_the_default(server: str, port: int) -> None:
    default_port = 2181
    _address, found_port = split_server(server, default_port)
    assert found_port == port
