# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that Neutron's objects promise. Of MidoNet, they depend only on which VMs run."""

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
    """Connections that must arrive. Whole TCP and UDP packets and pings must also get their replies.

    source        None: the outside
    destinations  by the address that is dialled; empty: the outside
    device        for the outside as source, UUID of the device from which the nearest edge router is sought
    is_implied    MidoNet's objects promise it, not Neutron's
    kind          of the problem if it is broken
    """

    source: RunningVm | None
    connections: Connections
    destinations: Mapping[str, Endpoint] = field(default_factory=dict)
    device: str = ""
    is_implied: bool = False
    kind: Kind = Kind.BROKEN

    @property
    def only_destination(self) -> Endpoint | None:
        return next(iter(self.destinations.values())) if len(self.destinations) == 1 else None

    @property
    def is_with_outside(self) -> bool:
        return self.source is None or not self.destinations


def within_any(space: Space, address: AddressVariable, prefixes: Iterable[str | None]) -> Connections:
    """The connections whose address is in one of the prefixes. Anything but an IPv4 prefix is ignored."""
    return space.union(address.within(Prefix(prefix)) for prefix in sorted(set(map(str, prefixes))) if is_ipv4(prefix))


class _Destinations:
    """Addresses that many VMs may send to. Their grants are united once, so that no pair of VMs is visited."""

    def __init__(self, policy: SecurityGroupPolicy, vms: Iterable[tuple[str, RunningVm]]) -> None:
        space = policy.space
        self.endpoints = {address: vm.endpoint(address) for address, vm in sorted(vms)}
        self.addresses = space.server.within(frozenset(self.endpoints))
        ingress = {address: policy.of_port(str(endpoint.port), "ingress") for address, endpoint in self.endpoints.items()}
        self._granted = ClientUnion(
            space, [LazyIntersection(space.server.equal_to(address), allowance.required) for address, allowance in ingress.items()]
        )

    def granted_to(self, *clients: str) -> Connections:
        """What a sender may open, whichever of these addresses it arrives with."""
        return reduce(and_, map(self._granted.of, clients))


class NeutronIntents:
    """to_internet, from_internet: the connections whose far end is neither private nor in a subnet of the cloud.

    of_guest() and of_outside() may raise NotSimulated or MalformedAddress, as may those of ImpliedIntents.
    """

    def __init__(self, neutron: NeutronObjects, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        """grants: what the security groups allow each port."""
        space = self._space = policy.space
        self._neutron = neutron
        self._policy = policy
        inside = [*PRIVATE_NETWORKS, *(subnet.prefix for subnet in neutron.subnets.values())]
        self.to_internet = ~within_any(space, space.server, inside)
        self.from_internet = ~within_any(space, space.client, inside)
        self._carried = space.unfragmented | space.protocol.equal_to(UDP)  # what is promised: no fragments but those of UDP
        self._ports = {(port.network_id, address): port for port in neutron.ports.values() for address in port.addresses or ()}
        self._on_uplinks = {port.device_id for port in neutron.ports.values() if self._is_uplink(port)}
        self._subnets = {vm: subnet for vm in vms.running if (subnet := self._subnet_of_vm(vm))}
        # By the UUID of a subnet or router, the addresses at which its VMs are reached.
        self._fixed: dict[str, list[tuple[str, RunningVm]]] = defaultdict(list)
        self._public: dict[str, list[tuple[str, RunningVm]]] = defaultdict(list)
        for vm, subnet in self._subnets.items():
            self._register(vm, subnet)
        self._fixed_destinations = cache(lambda uuid: _Destinations(policy, self._fixed[uuid]))
        self._public_destinations = cache(lambda uuid: _Destinations(policy, self._public[uuid]))

    def _register(self, vm: RunningVm, subnet: NeutronSubnet) -> None:
        router = self.router_of(vm)
        self._fixed[subnet.id].append((vm.address, vm))
        if subnet.network_id in self._neutron.external_networks:
            self._public[subnet.id].append((vm.address, vm))
        if router is None:
            return
        self._fixed[router.id].append((vm.address, vm))
        for address, external in self._floating_ips(vm, router).items():
            self._public[external.id].append((address, vm))
            self._public[router.id].append((address, vm))

    # Who is where

    def _is_uplink(self, port: NeutronPort) -> bool:
        network = self._neutron.networks.get(str(port.network_id))
        return network is not None and str(network.kind).lower() == "uplink"

    def _subnet_with(self, network: str | None, address: str) -> NeutronSubnet | None:
        subnets = self._neutron.subnets_by_network.get(str(network), ()) if is_ipv4(address) else ()
        return next((subnet for subnet in subnets if is_ipv4(subnet.prefix) and contains(subnet.prefix, address)), None)

    def _subnet_of_vm(self, vm: RunningVm) -> NeutronSubnet | None:
        port = self._neutron.ports.get(vm.port_id)
        return self._subnet_with(port.network_id, vm.address) if port and port.admin_up is not False else None

    def router_of(self, vm: RunningVm) -> NeutronRouter | None:
        """The router that has the gateway address of a VM's subnet."""
        subnet = self._subnets.get(vm)
        port = self._ports.get((subnet.network_id, str(subnet.gateway))) if subnet else None
        return self._neutron.routers.get(str(port.device_id)) if port else None

    def _gateway_of(self, router: NeutronRouter) -> NeutronPort | None:
        return self._neutron.ports.get(str(router.gateway_port_id))

    def _associated(self, vm: RunningVm) -> list[FloatingAddress]:
        of_port = self._neutron.floating_ips_by_port.get(vm.port_id, ())
        return [floating for floating in of_port if floating.fixed_address == vm.address and is_ipv4(floating.address)]

    def _floating_ips(self, vm: RunningVm, router: NeutronRouter) -> dict[str, NeutronSubnet]:
        """A VM's floating IPs on the router's gateway, with their subnets. One on an interface's network gets its traffic there."""
        return self._on_gateway(router, (one.address for one in self._associated(vm) if one.router_id in (None, router.id)))

    def _on_gateway(self, router: NeutronRouter, addresses: Iterable[str]) -> dict[str, NeutronSubnet]:
        """The addresses that are in a subnet of the router's gateway network, each with that subnet."""
        gateway = self._gateway_of(router)
        subnets = {address: self._subnet_with(gateway.network_id, address) for address in addresses} if gateway else {}
        return {address: subnet for address, subnet in subnets.items() if subnet}

    def _is_routed(self, vm: RunningVm) -> bool:
        """Whether the outside knows a VM by its fixed address."""
        router = self.router_of(vm)
        is_on_edge = router is not None and router.id in self._on_uplinks
        is_external = self._subnets[vm].network_id in self._neutron.external_networks
        return bool(self._subnets[vm].gateway) and (is_external or is_on_edge) and not self._associated(vm)

    def _diverted(self, routes: Sequence[NeutronRoute] | None, address: AddressVariable) -> Connections:
        """The connections that a tenant's own routes lead to its appliances. Default routes do not count."""
        specific = (route.destination for route in routes or () if is_ipv4(route.destination) and not is_default_route(route))
        return within_any(self._space, address, specific)

    def _leaves_as(self, vm: RunningVm, router: NeutronRouter) -> dict[str, NeutronSubnet]:
        """A VM's source addresses after the router's NAT, with their subnets: its floating IPs, or else the SNAT addresses."""
        gateway = self._gateway_of(router)
        if gateway and router.snat is not False and not self._associated(vm):
            return self._on_gateway(router, gateway.addresses or ())
        return self._floating_ips(vm, router)

    def is_public(self, floating: FloatingAddress) -> bool:
        """Whether it is on the network of its router's gateway."""
        router = self._neutron.routers.get(str(floating.router_id))
        return router is not None and bool(self._on_gateway(router, [floating.address]))

    def decides_egress(self, vm: RunningVm) -> bool:
        """Whether Neutron tells if a VM reaches the outside. Without NAT at a gateway, that depends on routes beyond it."""
        router = self.router_of(vm)
        if vm in self._subnets and self._is_routed(vm):
            return True
        return router is not None and bool(self._associated(vm) or self._leaves_as(vm, router))

    # The promises

    def of_outside(self) -> Iterator[Intent]:
        for vm, subnet in self._subnets.items():
            router = self.router_of(vm)
            public = self._floating_ips(vm, router) if router else {}
            if self._is_routed(vm):
                public = {vm.address: subnet}
            for address, external in public.items():
                granted = self._policy.of_port(vm.port_id, "ingress").required & self._carried
                from_internet = (granted & self.from_internet) - self._diverted(subnet.routes, self._space.client)
                connections = from_internet & self._space.server.equal_to(address)
                yield Intent(None, connections, {address: vm.endpoint(address)}, external.network_id)

    def of_vm(self, vm: RunningVm) -> Iterator[Intent]:
        subnet, router = self._subnets.get(vm), self.router_of(vm)
        if subnet is None:
            return
        sendable = self._policy.of_port(vm.port_id, "egress").required & self._carried
        sendable -= self._diverted(subnet.routes, self._space.server)
        if self._is_routed(vm):
            yield Intent(vm, sendable & self.to_internet)
        elif router:
            yield from self._through_gateway(vm, router, sendable)
        if self._public[subnet.id]:
            yield self._to_others(vm, self._public_destinations(subnet.id), sendable)
        yield self._to_others(vm, self._fixed_destinations(router.id if router else subnet.id), sendable)

    def _to_others(self, vm: RunningVm, destinations: _Destinations, sendable: Connections) -> Intent:
        granted = destinations.granted_to(vm.address) & sendable
        itself = within_any(self._space, self._space.server, self._neutron.ports[vm.port_id].addresses or ())
        return Intent(vm, granted - itself, destinations.endpoints)

    def _through_gateway(self, vm: RunningVm, router: NeutronRouter, sendable: Connections) -> Iterator[Intent]:
        """The promises to a VM behind NAT: it reaches the outside, and the public addresses in its router's external subnet."""
        own = self._leaves_as(vm, router)
        if not own:
            return
        if not self._associated(vm):
            sendable &= self._space.two_way
        external, *_others = own.values()
        if external.gateway:
            yield Intent(vm, sendable & self.to_internet)
        sendable &= self._space.two_way
        near, far = self._public_destinations(router.id), self._public_destinations(external.id)
        yield Intent(vm, (far.granted_to(*own) & sendable) - near.addresses, far.endpoints)
        if near.endpoints:
            # Releases differ in the source that they give a packet for a floating IP of the same router.
            sources = (*own, vm.address, str(self._subnets[vm].gateway))
            yield Intent(vm, near.granted_to(*sources) & sendable, near.endpoints)
