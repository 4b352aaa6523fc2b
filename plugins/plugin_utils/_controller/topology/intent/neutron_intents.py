# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive intents, the connections that should work, from Neutron's objects. MidoNet's data only determines which VMs are running."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, reduce
from operator import and_

from msgspec import Struct, field

from ...network.endpoint import Endpoint
from ...network.ip import PRIVATE_NETWORKS, contains, is_ipv4
from ...network.packet import UDP
from ..audit import Kind
from ..model import FloatingAddress, NeutronObjects, NeutronPort, NeutronRoute, NeutronRouter, NeutronSubnet
from ..relations import is_default_route
from ..running_vms import RunningVm, RunningVms
from ..simulation.value_sets import Prefix
from ..symbolic import Connections, Space
from ..symbolic.reach import ClientUnion, LazyIntersection
from ..symbolic.sets import AddressVariable
from .allowed_traffic import SecurityGroupPolicy


class Intent(Struct, frozen=True):
    """A set of connections that must arrive. Unfragmented TCP, UDP and pings must also get their replies.

    Attributes:
        source: The sending VM, or None for the outside.
        destinations: The receivers, keyed by the address that the sender targets. Empty if the destination is the outside.
        device: If the source is the outside, the UUID of a device. The traffic enters at the edge router nearest to it.
        is_implied: Whether the intent is inferred from MidoNet's objects rather than Neutron's.
        kind: The kind of problem to report if the intent is violated.
    """

    source: RunningVm | None
    connections: Connections
    destinations: Mapping[str, Endpoint] = field(default_factory=dict)
    device: str = ""
    is_implied: bool = False
    kind: Kind = Kind.BROKEN

    @property
    def only_destination(self) -> Endpoint | None:
        """The receiver if the intent has exactly one, and None otherwise."""
        return next(iter(self.destinations.values())) if len(self.destinations) == 1 else None

    @property
    def is_to_outside(self) -> bool:
        """Whether the destination is outside the cloud, in which case the intent lists no receivers."""
        return not self.destinations

    @property
    def involves_outside(self) -> bool:
        """Whether the source or the destination is outside the cloud."""
        return self.source is None or self.is_to_outside


def within_any(space: Space, address: AddressVariable, prefixes: Iterable[str | None]) -> Connections:
    """Return the connections whose `address` field (Space.client or Space.server) is in one of the prefixes.

    Entries that are not IPv4 prefixes or addresses are ignored.
    """
    return space.union(address.within(Prefix(prefix)) for prefix in sorted(set(map(str, prefixes))) if is_ipv4(prefix))


class _Destinations:
    """A group of VM addresses that many senders share as destinations.

    Their ingress rules are merged once, which avoids visiting every pair of VMs.
    """

    def __init__(self, policy: SecurityGroupPolicy, vms: Iterable[tuple[str, RunningVm]]) -> None:
        """Merge the ingress rules of `vms`, which are pairs of (address at which the VM is reached, VM)."""
        space = policy.space
        self.endpoints = {address: vm.endpoint(address) for address, vm in sorted(vms)}
        self.addresses = space.server.within(frozenset(self.endpoints))
        ingress = {address: policy.of_port(str(endpoint.port), "ingress") for address, endpoint in self.endpoints.items()}
        self._allowed_by_client = ClientUnion(
            space, [LazyIntersection(space.server.equal_to(address), allowance.required) for address, allowance in ingress.items()]
        )

    def allowed_from(self, *clients: str) -> Connections:
        """Return the connections that the destinations' ingress rules allow from every one of these source addresses."""
        return reduce(and_, map(self._allowed_by_client.for_client, clients))


class NeutronIntents:
    """The intents that follow from Neutron's subnets, routers, floating IPs and security groups.

    Attributes:
        to_internet: The connections whose destination is neither private nor in a subnet of the cloud.
        from_internet: The connections whose source is neither private nor in a subnet of the cloud.
    """

    def __init__(self, neutron: NeutronObjects, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        """Index the running VMs by subnet and router. `policy` gives the traffic that each port's security groups allow."""
        space = self._space = policy.space
        self._neutron = neutron
        self._policy = policy
        internal_prefixes = [*PRIVATE_NETWORKS, *(subnet.prefix for subnet in neutron.subnets.values())]
        self.to_internet = ~within_any(space, space.server, internal_prefixes)
        self.from_internet = ~within_any(space, space.client, internal_prefixes)
        self._unfragmented_or_udp = space.unfragmented | space.protocol.equal_to(UDP)  # intents cover fragments only for UDP
        self._port_by_network_and_address = {
            (port.network_id, address): port for port in neutron.ports.values() for address in port.addresses or ()
        }
        self._edge_devices = {port.device_id for port in neutron.ports.values() if self._is_uplink(port)}
        self._subnet_by_vm = {vm: subnet for vm in vms.running if (subnet := self._subnet_of_vm(vm))}
        # Subnet or router UUID -> (address, VM) for the VMs behind it, with their fixed and their public addresses respectively.
        self._fixed_addresses_behind: dict[str, list[tuple[str, RunningVm]]] = defaultdict(list)
        self._public_addresses_behind: dict[str, list[tuple[str, RunningVm]]] = defaultdict(list)
        for vm, subnet in self._subnet_by_vm.items():
            self._index_addresses(vm, subnet)
        self._fixed_destinations = cache(lambda uuid: _Destinations(policy, self._fixed_addresses_behind[uuid]))
        self._public_destinations = cache(lambda uuid: _Destinations(policy, self._public_addresses_behind[uuid]))

    def _index_addresses(self, vm: RunningVm, subnet: NeutronSubnet) -> None:
        """Index a VM's fixed and public addresses as destinations, under the subnet of each address and under the VM's router.

        A public address is a floating IP, or a fixed IP on an external network. The latter is public only under its subnet.
        """
        router = self.router_of(vm)
        self._fixed_addresses_behind[subnet.id].append((vm.address, vm))
        if subnet.network_id in self._neutron.external_networks:
            self._public_addresses_behind[subnet.id].append((vm.address, vm))
        if router is None:
            return
        self._fixed_addresses_behind[router.id].append((vm.address, vm))
        for address, external_subnet in self._gateway_floating_ips(vm, router).items():
            self._public_addresses_behind[external_subnet.id].append((address, vm))
            self._public_addresses_behind[router.id].append((address, vm))

    # Locating a VM's subnet, router and addresses

    def _is_uplink(self, port: NeutronPort) -> bool:
        """Return whether a Neutron port is on a network of MidoNet's type "uplink"."""
        network = self._neutron.networks.get(str(port.network_id))
        return network is not None and str(network.kind).lower() == "uplink"

    def _subnet_with(self, network: str | None, address: str) -> NeutronSubnet | None:
        """Return the IPv4 subnet that contains `address` on the network with this UUID, or None."""
        if not is_ipv4(address):
            return None
        for subnet in self._neutron.subnets_by_network.get(str(network), ()):
            if is_ipv4(subnet.prefix) and contains(subnet.prefix, address):
                return subnet
        return None

    def _subnet_of_vm(self, vm: RunningVm) -> NeutronSubnet | None:
        """Return the subnet of a VM's address, or None if there is none or the VM's Neutron port is missing or disabled."""
        port = self._neutron.ports.get(vm.port_id)
        return self._subnet_with(port.network_id, vm.address) if port and port.admin_up is not False else None

    def router_of(self, vm: RunningVm) -> NeutronRouter | None:
        """Return the Neutron router that has the gateway address of a VM's subnet, or None."""
        subnet = self._subnet_by_vm.get(vm)
        port = self._port_by_network_and_address.get((subnet.network_id, str(subnet.gateway))) if subnet else None
        return self._neutron.routers.get(str(port.device_id)) if port else None

    def _gateway_port(self, router: NeutronRouter) -> NeutronPort | None:
        return self._neutron.ports.get(str(router.gateway_port_id))

    def _associated_floating_ips(self, vm: RunningVm) -> list[FloatingAddress]:
        """Return the IPv4 floating IPs that are associated with this fixed address of the VM."""
        floating_ips = self._neutron.floating_ips_by_port.get(vm.port_id, ())
        return [floating for floating in floating_ips if floating.fixed_address == vm.address and is_ipv4(floating.address)]

    def _gateway_floating_ips(self, vm: RunningVm, router: NeutronRouter) -> dict[str, NeutronSubnet]:
        """Return {address: subnet} for a VM's floating IPs that are on the router's external gateway network.

        A floating IP on the network of a router interface is omitted, because its traffic does not pass through the gateway.
        """
        return self._on_gateway_network(
            router, (floating.address for floating in self._associated_floating_ips(vm) if floating.router_id in (None, router.id))
        )

    def _on_gateway_network(self, router: NeutronRouter, addresses: Iterable[str]) -> dict[str, NeutronSubnet]:
        """Return {address: subnet} for the addresses that are on the router's external gateway network, or {} if it has no gateway."""
        gateway = self._gateway_port(router)
        subnets = {address: self._subnet_with(gateway.network_id, address) for address in addresses} if gateway else {}
        return {address: subnet for address, subnet in subnets.items() if subnet}

    def _is_routed_without_nat(self, vm: RunningVm) -> bool:
        """Return whether the outside reaches a VM at its fixed address.

        The VM's subnet must have a gateway, and be external or directly behind an edge router. The VM must have no floating IP.
        """
        router = self.router_of(vm)
        is_on_edge = router is not None and router.id in self._edge_devices
        is_external = self._subnet_by_vm[vm].network_id in self._neutron.external_networks
        return bool(self._subnet_by_vm[vm].gateway) and (is_external or is_on_edge) and not self._associated_floating_ips(vm)

    def _diverted_by_host_routes(self, routes: Sequence[NeutronRoute] | None, address: AddressVariable) -> Connections:
        """Return the connections whose `address` field matches one of a subnet's host routes, ignoring default routes.

        Such routes lead to the tenant's own appliances, so these connections are excluded from the intents.
        """
        prefixes = (route.destination for route in routes or () if is_ipv4(route.destination) and not is_default_route(route))
        return within_any(self._space, address, prefixes)

    def _nat_sources(self, vm: RunningVm, router: NeutronRouter) -> dict[str, NeutronSubnet]:
        """Return {address: subnet} for a VM's source addresses after NAT: its floating IPs, or else the router's SNAT addresses.

        The result is empty if the router's gateway does not translate the VM's traffic.
        """
        gateway = self._gateway_port(router)
        if gateway and router.snat is not False and not self._associated_floating_ips(vm):
            return self._on_gateway_network(router, gateway.addresses or ())
        return self._gateway_floating_ips(vm, router)

    def is_public(self, floating: FloatingAddress) -> bool:
        """Return whether a floating IP is on the external gateway network of its router."""
        router = self._neutron.routers.get(str(floating.router_id))
        return router is not None and bool(self._on_gateway_network(router, [floating.address]))

    def decides_egress(self, vm: RunningVm) -> bool:
        """Return whether Neutron's objects alone determine if a VM should reach the outside.

        They do if the VM is routed directly, has a floating IP or uses SNAT. Behind a gateway without NAT, the answer depends on routes
        beyond that gateway.
        """
        router = self.router_of(vm)
        if vm in self._subnet_by_vm and self._is_routed_without_nat(vm):
            return True
        return router is not None and bool(self._associated_floating_ips(vm) or self._nat_sources(vm, router))

    # Intents

    def of_outside(self) -> Iterator[Intent]:
        """Yield an intent from the internet to each floating IP or directly routed address of a VM, for what its ingress rules allow.

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        for vm, subnet in self._subnet_by_vm.items():
            router = self.router_of(vm)
            public = self._gateway_floating_ips(vm, router) if router else {}
            if self._is_routed_without_nat(vm):
                public = {vm.address: subnet}
            for address, external_subnet in public.items():
                allowed = self._policy.of_port(vm.port_id, "ingress").required & self._unfragmented_or_udp
                from_internet = (allowed & self.from_internet) - self._diverted_by_host_routes(subnet.routes, self._space.client)
                connections = from_internet & self._space.server.equal_to(address)
                yield Intent(
                    source=None, connections=connections, destinations={address: vm.endpoint(address)}, device=external_subnet.network_id
                )

    def of_vm(self, vm: RunningVm) -> Iterator[Intent]:
        """Yield the intents for the connections that a VM should be able to open, within the limits of the security groups.

        The destinations are the internet, the public addresses in its external subnet, and the fixed addresses behind its router (or in its
        subnet, if it has no router).

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        subnet = self._subnet_by_vm.get(vm)
        router = self.router_of(vm)
        if subnet is None:
            return
        allowed_egress = self._policy.of_port(vm.port_id, "egress").required & self._unfragmented_or_udp
        allowed_egress -= self._diverted_by_host_routes(subnet.routes, self._space.server)
        if self._is_routed_without_nat(vm):
            yield Intent(vm, allowed_egress & self.to_internet)
        elif router:
            yield from self._intents_through_gateway(vm, router, allowed_egress)
        if self._public_addresses_behind[subnet.id]:
            yield self._intent_to_other_vms(vm, self._public_destinations(subnet.id), allowed_egress)
        yield self._intent_to_other_vms(vm, self._fixed_destinations(router.id if router else subnet.id), allowed_egress)

    def _intent_to_other_vms(self, vm: RunningVm, destinations: _Destinations, allowed_egress: Connections) -> Intent:
        """Build the intent that a VM reaches the destinations other than itself, as far as its egress and their ingress rules allow."""
        allowed = destinations.allowed_from(vm.address) & allowed_egress
        to_itself = within_any(self._space, self._space.server, self._neutron.ports[vm.port_id].addresses or ())
        return Intent(vm, allowed - to_itself, destinations.endpoints)

    def _intents_through_gateway(self, vm: RunningVm, router: NeutronRouter, allowed_egress: Connections) -> Iterator[Intent]:
        """Yield the intents that a VM behind NAT reaches the internet, and the public addresses in its router's external subnet.

        Except from a floating IP to the internet, only tracked traffic (Space.two_way: unfragmented TCP, UDP and pings) is expected to
        pass. Floating IPs of the VM's own router get a separate intent.
        """
        nat_sources = self._nat_sources(vm, router)
        if not nat_sources:
            return
        if not self._associated_floating_ips(vm):
            allowed_egress &= self._space.two_way
        external_subnet, *_others = nat_sources.values()
        if external_subnet.gateway:
            yield Intent(vm, allowed_egress & self.to_internet)
        allowed_egress &= self._space.two_way
        same_router = self._public_destinations(router.id)
        same_subnet = self._public_destinations(external_subnet.id)
        yield Intent(vm, (same_subnet.allowed_from(*nat_sources) & allowed_egress) - same_router.addresses, same_subnet.endpoints)
        if same_router.endpoints:
            # Releases differ in the source that they give a packet for a floating IP of the same router.
            sources = (*nat_sources, vm.address, str(self._subnet_by_vm[vm].gateway))
            yield Intent(vm, same_router.allowed_from(*sources) & allowed_egress, same_router.endpoints)
