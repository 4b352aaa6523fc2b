# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that MidoNet's own objects promise, with or without Neutron."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, cached_property

from ...network.endpoint import METADATA, Endpoint, address, outside
from ...network.ip import is_ipv4, is_private, parse_network
from ...network.packet import METADATA_ADDRESS, TCP, UDP
from ...network.service import Service
from ..audit import Kind
from ..explain import names
from ..model import Port, Router, Rule, Topology, group_by
from ..relations import distances_from, floating_ips, nat_rules, neighbours, translated_prefixes
from ..running_vms import RunningVm, RunningVms
from ..simulation import balancer, dhcp, nat
from ..simulation.conditions import port_range, set_fields
from ..symbolic import Connections
from ..traceroute.next_hop import next_hop
from .allowed_traffic import SecurityGroupPolicy
from .neutron_intents import Intent, NeutronIntents

_FIELDS_OF_FORWARDING = {"ether_type", "destination", "destination_group", "in_ports", "protocol", "destination_ports"}


class ImpliedIntents:
    """The promises of routes, NAT rules and load balancers, without those that Neutron's objects already make."""

    def __init__(self, topology: Topology, policy: SecurityGroupPolicy, vms: RunningVms, neutron: NeutronIntents) -> None:
        self._topology = topology
        self._space = policy.space
        self._policy = policy
        self._neutron = neutron
        self._vms = {(topology.ports[vm.port_id].device_id, vm.address): vm for vm in vms.running}
        self._floating = {floating.address for floating in topology.neutron.floating_ips.values()}
        self._balancers = [router for router in topology.routers.values() if router.balancer_id]
        dhcp_ports = (port for port in topology.neutron.ports.values() if port.kind == "network:dhcp")
        self._proxies = {(port.network_id, proxy) for port in dhcp_ports for proxy in port.addresses or ()}
        self._metadata = self._space.of_service(Service(TCP, dhcp.METADATA_PORT)) & self._space.server.equal_to(METADATA_ADDRESS)
        self._member_ports = frozenset(member.port for member in topology.pool_members.values())
        self._listeners = cache(self._find_listeners)

    @cached_property
    def to_edge(self) -> dict[str, int]:
        """For each device with a way to an edge router, the number of links to it. Raises NotSimulated."""
        return distances_from(self._topology, self._topology.uplinks)

    def of_vm(self, vm: RunningVm) -> Iterator[Intent]:
        topology = self._topology
        bridge = topology.ports[vm.port_id].device_id
        sendable = self._policy.of_port(vm.port_id, "egress").required & self._space.two_way
        if not self._neutron.decides_egress(vm) and self._has_egress(vm, bridge):
            yield Intent(vm, sendable & self._neutron.to_internet, is_implied=True)
        if (bridge, next_hop(topology, vm.endpoint(), METADATA_ADDRESS)) in self._proxies:
            # Only a warning, because the agents may serve metadata themselves.
            yield Intent(vm, sendable & self._metadata, {METADATA_ADDRESS: METADATA}, kind=Kind.DEAD_END)
        for router in self._balancers:
            # A balancer that is a part of a tenant's router cannot serve the subnet of its members.
            if names.device(topology, router.id).kind == "load balancer" and bridge in neighbours(topology, router.id):
                yield from self._to_balancer(vm, router, sendable)

    def _has_egress(self, vm: RunningVm, bridge: str) -> bool:
        """Whether a VM's gateway is a router from which links lead to an uplink."""
        hop = next_hop(self._topology, vm.endpoint(), str(outside().address))
        gateway = self._topology.bridges.resolve(bridge).router_port_with(hop)
        return gateway is not None and gateway.device_id in self.to_edge

    def of_outside(self) -> Iterator[Intent]:
        for router in self._balancers:
            yield from self._to_floating_ips_of(router)
        for router_id in filter(self.to_edge.__contains__, self._topology.routers):
            for rule in filter(self._forwards_from_outside, nat_rules(self._topology, router_id)):
                yield from self._to_nat_rule(router_id, rule)

    # Load balancers

    def _find_listeners(self, router: Router) -> dict[str, Connections]:
        """The services of each VIP."""
        vips = (vip for vip in balancer.enabled_vips(self._topology, str(router.balancer_id)) if is_ipv4(vip.address) and vip.port)
        by_address = group_by(vips, lambda vip: vip.address)
        return {ip: self._space.union(self._space.of_service(Service(TCP, vip.port)) for vip in same) for ip, same in by_address.items()}

    def _admitted_by(self, router: Router) -> Connections:
        """The connections that the security groups of a balancer's port admit; all if it has no filter. Only some releases apply them."""
        filtered = (port.peer.id for port in router.ports.all() if port.peer and port.peer.out_filter)
        return self._policy.of_port(next(filtered, ""), "ingress").required

    def _to_balancer(self, vm: RunningVm, router: Router, sendable: Connections) -> Iterator[Intent]:
        admitted = self._space.client.given(self._admitted_by(router), vm.address)
        # A member that calls from the port that it listens on looks like a reply.
        admitted -= self._space.client_port.within(self._member_ports)
        for vip, services in self._listeners(router).items():
            if next_hop(self._topology, vm.endpoint(), vip) == vip:
                yield Intent(vm, sendable & admitted & services & self._space.server.equal_to(vip), {vip: address(vip)})

    def _to_floating_ips_of(self, router: Router) -> Iterator[Intent]:
        neutron = self._topology.neutron
        networks = neighbours(self._topology, router.id)
        for floating in neutron.floating_ips.values():
            services = self._listeners(router).get(str(floating.fixed_address))
            port = neutron.ports.get(str(floating.port_id))
            if services and port and port.network_id in networks and self._neutron.is_public(floating):
                yield self._from_internet(services & self._admitted_by(router), floating.address, address(floating.address), router.id)

    # NAT rules

    def _forwards_from_outside(self, rule: Rule) -> bool:
        """Whether a rule is plain DNAT from outside. With other conditions, or for a port that faces VMs, it has another purpose."""
        condition = rule.condition
        if rule.type != "dnat" or len(rule.targets) != 1 or condition.inverted or set_fields(condition).keys() - _FIELDS_OF_FORWARDING:
            return False
        return not condition.in_ports or any(map(self._faces_outside, filter(None, map(self._topology.ports.get, condition.in_ports))))

    def _faces_outside(self, port: Port) -> bool:
        if port.peer is None:
            return port.is_uplink
        return self.to_edge.get(port.peer.device_id, 0) < self.to_edge.get(port.device_id, 0)

    def _to_nat_rule(self, router_id: str, rule: Rule) -> Iterator[Intent]:
        """A promise for each public address that a DNAT rule forwards to a running VM, except for Neutron's floating IPs."""
        holders = (self._vms.get((bridge, rule.targets[0])) for bridge in neighbours(self._topology, router_id))
        vm = next(filter(None, holders), None)
        if vm is None or (nat.is_static(rule) and floating_ips(self._topology, vm.port_id)):
            return
        for prefix in map(parse_network, filter(is_ipv4, translated_prefixes(self._topology, rule))):
            public = str(prefix.network)
            if prefix.size == 1 and not is_private(public) and public not in self._floating:
                yield self._from_internet(self._forwarded(rule, vm), public, vm.endpoint(public), router_id)

    def _forwarded(self, rule: Rule, vm: RunningVm) -> Connections:
        """What the rule matches, as far as the VM's groups grant it at the port that it is forwarded to."""
        space, condition, target = self._space, rule.condition, rule.nat_targets[0]
        forwarded = self._policy.of_port(vm.port_id, "ingress").required
        if target.first_port:
            forwarded = space.server_port.given(forwarded, target.first_port) & space.with_ports
        if condition.protocol is not None:
            forwarded &= space.protocol.equal_to(condition.protocol)
        if condition.destination_ports:
            forwarded &= space.server_port.within(port_range(condition.destination_ports)) & space.with_ports
        # Filters let DHCP's ports in without tracking them.
        dhcp_ports = space.of_service(Service(UDP)) & space.server_port.within(frozenset([dhcp.SERVER_PORT, dhcp.CLIENT_PORT]))
        return (forwarded & self._space.two_way) - dhcp_ports

    def _from_internet(self, services: Connections, public: str, destination: Endpoint, router_id: str) -> Intent:
        connections = services & self._space.server.equal_to(public) & self._neutron.from_internet
        return Intent(None, connections, {public: destination}, router_id, is_implied=True)
