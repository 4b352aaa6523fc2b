# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which networks count as having no free addresses."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.topology.address_pools import _full_networks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import model
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources.neutron import decode_neutron_object

USED_ADDRESS = "10.0.0.2"


def pools_ending_at(end: object) -> list[dict[str, object]]:
    return [{"start": USED_ADDRESS, "end": end}]


FULL_POOLS = pools_ending_at(USED_ADDRESS)


def kinds_of_full_networks(*pools_by_subnet: object, owner: str = "compute:nova", network_count: int = 1) -> list[str]:
    """Return "tenant" or "external" for each warning, if each network has these subnets and one port of this owner at USED_ADDRESS."""
    networks = [f"network{number}" for number in range(network_count)]
    subnets = [
        {"id": f"{network}-{number}", "network_id": network, "cidr": "10.0.0.0/24", "allocation_pools": pools}
        for network in networks
        for number, pools in enumerate(pools_by_subnet)
    ]
    neutron = model.NeutronObjects()
    neutron.subnets.fill([decode_neutron_object(model.NeutronSubnet, "api", subnet) for subnet in subnets])
    neutron.ports.fill([model.NeutronPort(id=network, network_id=network, kind=owner, addresses=[USED_ADDRESS]) for network in networks])
    return [entry.kind for entry in _full_networks(neutron) if entry.networks]


def test_many_full_tenant_networks_are_one_warning() -> None:
    assert kinds_of_full_networks(FULL_POOLS, network_count=7) == ["tenant"]


def test_a_network_that_only_links_routers_may_be_full() -> None:
    assert kinds_of_full_networks(FULL_POOLS, owner="network:router_interface") == []


def test_a_full_network_with_a_router_s_gateway_is_reported_as_external() -> None:
    assert kinds_of_full_networks(FULL_POOLS, owner="network:router_gateway") == ["external"]


def test_a_network_is_not_full_if_one_of_its_subnets_has_a_free_address() -> None:
    assert kinds_of_full_networks(FULL_POOLS, pools_ending_at("10.0.0.3")) == []


@pytest.mark.parametrize("pools", [None, [], 7, "x", [None], [{}], {"a": 1}], ids=repr)
def test_missing_or_malformed_pools_are_not_full(pools: object) -> None:
    assert kinds_of_full_networks(pools) == []


@pytest.mark.parametrize("end", [7, [":"], "::1", "0.0.0.1", "255.255.255.255"], ids=repr)
def test_a_pool_with_an_absurd_end_is_not_full(end: object) -> None:
    assert kinds_of_full_networks(pools_ending_at(end)) == []
