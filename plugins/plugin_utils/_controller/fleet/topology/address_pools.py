# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The networks that have no IPv4 address left for the next VM, router or floating IP."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct

from ...network import ip
from ...topology.explain import names
from ...topology.model import NeutronObjects, group_by
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet


class FullNetworks(Struct, kw_only=True):
    kind: Annotated[str, "external or tenant."]
    networks: Annotated[str, "The first networks of this kind without a free address, as a phrase; empty if there are none."]
    first_id: Annotated[str | None, "UUID of the first of them."] = None


_ON_EXTERNAL_NETWORKS = ("network:router_gateway", "network:floatingip")


@fleet_fact("full_networks")
def build_full_networks(fleet: Fleet) -> Built[Iterable[FullNetworks] | None]:
    """One entry for external networks, and one for those of tenants with VMs; null if no allocation pools were read."""
    topology = fleet.topology
    if not topology.ports.was_read:
        return None, about("unknown", topology.origin.reason or "the REST API did not list ports")
    for neutron in (topology.neutrons_own, topology.neutron):
        has_pools = any(subnet.pools for subnet in neutron.subnets.values())
        if has_pools and neutron.ports.was_read and not topology.is_part:
            return _full_networks(neutron), about(shared=fleet.shared("topology.rest"))
    return None, about("not_applicable", "the record has no allocation pools")


def _full_networks(neutron: NeutronObjects) -> list[FullNetworks]:
    """The full networks, as [external, tenant]. Tenant networks without VMs are skipped: a link between routers is full by design."""
    floating_ips = [floating.address for floating in neutron.floating_ips.values()]
    external = []
    tenant = []
    for network_id, ports in sorted(group_by(neutron.ports.values(), lambda port: port.network_id).items()):
        is_external = any(port.kind in _ON_EXTERNAL_NETWORKS for port in ports)
        has_vms = any(str(port.kind).startswith("compute:") for port in ports)
        taken = [address for port in ports for address in port.addresses or ()]
        if is_external and _is_full(neutron, network_id, taken + floating_ips):
            external.append(network_id)
        elif has_vms and _is_full(neutron, network_id, taken):
            tenant.append(network_id)
    return [_entry(neutron, "external", external), _entry(neutron, "tenant", tenant)]


def _is_full(neutron: NeutronObjects, network_id: str, taken: list[str]) -> bool:
    """Whether all IPv4 pools of the network are used up. Neutron takes an address from any of its subnets."""
    subnets = [subnet for subnet in neutron.subnets_by_network.get(network_id, ()) if ip.is_ipv4(subnet.prefix)]
    if not subnets or not all(subnet.pools for subnet in subnets):
        return False
    numbers = set(map(ip.ipv4, taken))
    return all(_is_used_up(pool, numbers) for subnet in subnets for pool in subnet.pools or ())


def _is_used_up(pool: str, taken: set[int | None]) -> bool:
    numbers = ip.ipv4_range(pool) or ()
    return bool(numbers) and all(number in taken for number in numbers)


def _entry(neutron: NeutronObjects, kind: str, network_ids: list[str]) -> FullNetworks:
    networks = names.listing(names.from_list("network", network_id, neutron.networks) for network_id in network_ids)
    return FullNetworks(kind=kind, networks=networks, first_id=min(network_ids, default=None))
