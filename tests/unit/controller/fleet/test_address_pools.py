# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which networks count as having no free addresses."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.address_pools import _full_networks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import model
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.neutron import decode_neutron_object


def pool(end: object) -> list[dict[str, object]]:
    return [{"start": "10.0.0.2", "end": end}]


def full(*pools_by_subnet: object, owner: str = "compute:nova", networks: str = "a") -> list[str]:
    """Return the kinds of problem that are reported when each network has one port, with the address 10.0.0.2."""
    subnets = [
        {"id": f"{network}{number}", "network_id": network, "cidr": "10.0.0.0/24", "allocation_pools": pools}
        for network in networks
        for number, pools in enumerate(pools_by_subnet)
    ]
    neutron = model.NeutronObjects()
    neutron.subnets.fill([decode_neutron_object(model.NeutronSubnet, "api", subnet) for subnet in subnets])
    neutron.ports.fill([model.NeutronPort(id=network, network_id=network, kind=owner, addresses=["10.0.0.2"]) for network in networks])
    return [entry.kind for entry in _full_networks(neutron) if entry.networks]


def test_many_tenants_make_one_warning() -> None:
    assert full(pool("10.0.0.2"), networks="abcdefg") == ["tenant"]


def test_a_link_between_routers_may_be_full() -> None:
    assert full(pool("10.0.0.2"), owner="network:router_interface") == []
    assert full(pool("10.0.0.2"), owner="network:router_gateway") == ["external"]


def test_one_subnet_with_free_addresses_is_enough() -> None:
    assert full(pool("10.0.0.2"), pool("10.0.0.3")) == []


@pytest.mark.parametrize("pools", [None, [], 7, "x", [None], [{}], {"a": 1}, *map(pool, [7, [":"], "::1", "0.0.0.1", "255.255.255.255"])])
def test_odd_pools_are_not_full(pools: object) -> None:
    assert full(pools) == []
