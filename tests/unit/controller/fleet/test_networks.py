"""Test the address indexes against a linear search."""

from __future__ import annotations

import ipaddress

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.hosts import Host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import Fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.underlay.required_traffic import _split_server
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
def test_networks(networks: list[str], address: str) -> None:
    assert (address in Networks(networks)) == any(inside(address, network) for network in networks)


def test_what_is_no_address_is_in_no_network() -> None:
    assert "" not in Networks(["0.0.0.0/0", "no network", "10.0.0.0/99"])


@given(st.lists(st.lists(st.one_of(V4, st.just("?")), max_size=3), max_size=5), NETWORKS)
def test_inside(addresses: list[list[str]], network: str) -> None:
    hosts = [
        Host(
            complete(
                {
                    "host": {"name": f"h{number}"},
                    "addresses": [{"family": "inet", "address": address, "prefix_length": 24} for address in own],
                }
            )
        )
        for number, own in enumerate(addresses)
    ]
    every = [(host.name, address) for host, own in zip(hosts, addresses, strict=True) for address in own]
    wanted = [(name, address) for name, address in every if ":" not in network and address != "?" and inside(address, network)]
    found = Fleet(hosts, Topology()).addresses_in(network)
    assert [(one.host.name, one.address) for one in found] == wanted
    assert found == sorted(found, key=lambda one: one.position)


def test_a_server_s_port_is_read_behind_any_kind_of_address():
    ports = {"zk1:2182": 2182, "[fd00::1]:2182": 2182, "zk1": 2181, "fd00::1": 2181, "[fd00::1]": 2181}
    assert {server: _split_server(server, 2181)[1] for server in ports} == ports
