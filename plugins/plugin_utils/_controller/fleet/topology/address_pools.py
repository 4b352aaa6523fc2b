# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the networks that have no IPv4 address left for the next VM, router or floating IP."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct

from ...grouping import group_by
from ...network import ip
from ...topology.explain import names
from ...topology.model import NeutronObjects
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet


class FullNetworks(Struct, kw_only=True):
    """The external or the tenant networks that have no free IPv4 address."""

    kind: Annotated[str, "external or tenant."]
    networks: Annotated[str, "The first networks of this kind without a free address, as a phrase; empty if there are none."]
    first_id: Annotated[str | None, "UUID of the first of them."] = None


_EXTERNAL_PORT_OWNERS = ("network:router_gateway", "network:floatingip")


@fleet_fact("full_networks")
def build_full_networks(fleet: Fleet) -> Built[Iterable[FullNetworks] | None]:
    """List the networks without a free IPv4 address; null if no allocation pools were read.

    There is one entry for external networks, and one for tenant networks with VMs.
    """
    topology = fleet.topology
    if not topology.ports.was_read:
        return None, about("unknown", topology.origin.reason or "the REST API did not list ports")
    for neutron in (topology.neutron_api_objects, topology.neutron):  # prefer Neutron's own lists to MidoNet's copy
        has_pools = any(subnet.pools for subnet in neutron.subnets.values())
        if has_pools and neutron.ports.was_read and not topology.is_partial_read:
            return _full_networks(neutron), about(shared=fleet.topology_evidence("topology.rest"))
    return None, about("not_applicable", "the record has no allocation pools")


def _full_networks(neutron: NeutronObjects) -> list[FullNetworks]:
    """Return two entries: the external networks without a free address, and the tenant networks without one.

    Tenant networks without VMs are skipped, because a link between routers is full by design.
    """
    floating_ips = [floating.address for floating in neutron.floating_ips.values()]
    external = []
    tenant = []
    for network_id, ports in sorted(group_by(neutron.ports.values(), lambda port: port.network_id).items()):
        is_external = any(port.kind in _EXTERNAL_PORT_OWNERS for port in ports)
        has_vms = any(str(port.kind).startswith("compute:") for port in ports)
        taken = [address for port in ports for address in port.addresses or ()]
        if is_external and _is_full(neutron, network_id, taken + floating_ips):
            external.append(network_id)
        elif has_vms and _is_full(neutron, network_id, taken):
            tenant.append(network_id)
    return [_full_networks_entry(neutron, "external", external), _full_networks_entry(neutron, "tenant", tenant)]


def _is_full(neutron: NeutronObjects, network_id: str, taken: list[str]) -> bool:
    """Return whether the `taken` addresses use up all IPv4 allocation pools of a network.

    Neutron allocates from any of the network's subnets. The result is False if a subnet has no known pools.
    """
    subnets = [subnet for subnet in neutron.subnets_by_network.get(network_id, ()) if ip.is_ipv4(subnet.prefix)]
    if not subnets or not all(subnet.pools for subnet in subnets):
        return False
    numbers = set(map(ip.ipv4, taken))
    return all(_is_used_up(pool, numbers) for subnet in subnets for pool in subnet.pools or ())


def _is_used_up(pool: str, taken: set[int | None]) -> bool:
    """Return whether every address of an allocation pool is in `taken`, which holds IPv4 addresses as integers."""
    numbers = ip.ipv4_range(pool) or ()
    return bool(numbers) and all(number in taken for number in numbers)


def _full_networks_entry(neutron: NeutronObjects, kind: str, network_ids: list[str]) -> FullNetworks:
    """Build the entry that names the full networks of one kind, "external" or "tenant"."""
    networks = names.listing(names.from_list("network", network_id, neutron.networks) for network_id in network_ids)
    return FullNetworks(kind=kind, networks=networks, first_id=min(network_ids, default=None))
