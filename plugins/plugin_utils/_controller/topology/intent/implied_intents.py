# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive intents, the connections that should work, from MidoNet's own objects. This works with or without Neutron."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, cached_property

from ...grouping import group_by
from ...network.endpoint import METADATA, Endpoint, address, outside
from ...network.ip import is_ipv4, is_private, parse_network
from ...network.packet import METADATA_ADDRESS, TCP, UDP
from ...network.service import Service
from ..audit import Kind
from ..explain import names
from ..model import Port, Router, Rule, Topology
from ..relations import distances_from, floating_ips, nat_rules, neighbours, translated_prefixes
from ..running_vms import RunningVm, RunningVms
from ..simulation import balancer, dhcp, nat
from ..simulation.conditions import port_range, set_fields
from ..symbolic import Connections
from ..traceroute.next_hop import next_hop
from .allowed_traffic import SecurityGroupPolicy
from .neutron_intents import Intent, NeutronIntents

# The only match fields that a plain port forwarding or one-to-one DNAT rule uses.
_FORWARDING_FIELDS = {"ether_type", "destination", "destination_group", "in_ports", "protocol", "destination_ports"}


class ImpliedIntents:
    """The intents that routes, NAT rules and load balancers imply, excluding those that NeutronIntents already covers."""

    def __init__(self, topology: Topology, policy: SecurityGroupPolicy, vms: RunningVms, neutron: NeutronIntents) -> None:
        self._topology = topology
        self._space = policy.space
        self._policy = policy
        self._neutron_intents = neutron
        self._vm_by_bridge_and_address = {(topology.ports[vm.port_id].device_id, vm.address): vm for vm in vms.running}
        self._floating_addresses = {floating.address for floating in topology.neutron.floating_ips.values()}
        self._balancer_routers = [router for router in topology.routers.values() if router.balancer_id]
        dhcp_ports = (port for port in topology.neutron.ports.values() if port.kind == "network:dhcp")
        self._metadata_proxies = {(port.network_id, proxy) for port in dhcp_ports for proxy in port.addresses or ()}
        self._to_metadata = self._space.of_service(Service(TCP, dhcp.METADATA_PORT)) & self._space.server.equal_to(METADATA_ADDRESS)
        self._member_tcp_ports = frozenset(member.port for member in topology.pool_members.values())
        self._listeners = cache(self._find_listeners)

    @cached_property
    def distances_to_edge(self) -> dict[str, int]:
        """The number of links from each device to the nearest edge router, by UUID. Unconnected devices are absent. Raises NotSimulated."""
        return distances_from(self._topology, self._topology.uplinks)

    def of_vm(self, vm: RunningVm) -> Iterator[Intent]:
        """Yield the intents that a VM reaches the internet, the metadata proxy on a DHCP port, and the load balancers on its network.

        Each is limited to what the VM's egress rules allow. The internet is included only if Neutron's objects do not settle that question.

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        topology = self._topology
        bridge = topology.ports[vm.port_id].device_id
        allowed_egress = self._policy.of_port(vm.port_id, "egress").required & self._space.two_way
        if not self._neutron_intents.decides_egress(vm) and self._has_egress(vm, bridge):
            yield Intent(vm, allowed_egress & self._neutron_intents.to_internet, is_implied=True)
        if (bridge, next_hop(topology, vm.endpoint(), METADATA_ADDRESS)) in self._metadata_proxies:
            # Only a warning, because the agents may serve metadata themselves.
            yield Intent(vm, allowed_egress & self._to_metadata, {METADATA_ADDRESS: METADATA}, kind=Kind.DEAD_END)
        for router in self._balancer_routers:
            # A balancer that is a part of a tenant's router cannot serve the subnet of its members.
            if names.device(topology, router.id).kind == "load balancer" and bridge in neighbours(topology, router.id):
                yield from self._intents_to_balancer(vm, router, allowed_egress)

    def _has_egress(self, vm: RunningVm, bridge: str) -> bool:
        """Return whether a VM's gateway on this bridge is a router that is connected, directly or indirectly, to an uplink."""
        hop = next_hop(self._topology, vm.endpoint(), str(outside().address))
        gateway = self._topology.bridges.resolve(bridge).router_port_with(hop)
        return gateway is not None and gateway.device_id in self.distances_to_edge

    def of_outside(self) -> Iterator[Intent]:
        """Yield the intents that the internet reaches the floating IPs of load balancers, and the VMs behind DNAT rules.

        Raises:
            NotSimulated: A required part of the topology was not read or cannot be simulated.
            MalformedAddress: An address in the topology is invalid.
        """
        for router in self._balancer_routers:
            yield from self._intents_to_floating_vips(router)
        connected_to_edge = self.distances_to_edge
        for router_id in self._topology.routers:
            if router_id not in connected_to_edge:
                continue
            for rule in filter(self._forwards_from_outside, nat_rules(self._topology, router_id)):
                yield from self._intents_of_dnat_rule(router_id, rule)

    # Load balancers

    def _find_listeners(self, router: Router) -> dict[str, Connections]:
        """Return the TCP ports on which a router's load balancer listens, as {VIP address: connections to those ports}."""
        vips = (vip for vip in balancer.enabled_vips(self._topology, str(router.balancer_id)) if is_ipv4(vip.address) and vip.port)
        by_address = group_by(vips, lambda vip: vip.address)
        return {
            ip: self._space.union(self._space.of_service(Service(TCP, vip.port)) for vip in listeners)
            for ip, listeners in by_address.items()
        }

    def _allowed_into_balancer(self, router: Router) -> Connections:
        """Return the connections that the security groups of a load balancer's port allow in.

        Only some releases apply these groups. If the port has no filter in MidoNet, all connections are allowed.
        """
        filtered_ports = (port.peer.id for port in router.ports.all() if port.peer and port.peer.out_filter)
        port_id = next(filtered_ports, None)
        if port_id is None:
            return self._space.everything
        return self._policy.of_port(port_id, "ingress").required

    def _intents_to_balancer(self, vm: RunningVm, router: Router, allowed_egress: Connections) -> Iterator[Intent]:
        """Yield an intent from a VM to each on-link VIP of a router's load balancer, limited to what both sides' security groups allow."""
        admitted = self._space.client.given(self._allowed_into_balancer(router), vm.address)
        # A request from a pool member's listening port would be mistaken for a reply.
        admitted -= self._space.client_port.within(self._member_tcp_ports)
        for vip, services in self._listeners(router).items():
            if next_hop(self._topology, vm.endpoint(), vip) == vip:
                yield Intent(vm, allowed_egress & admitted & services & self._space.server.equal_to(vip), {vip: address(vip)})

    def _intents_to_floating_vips(self, router: Router) -> Iterator[Intent]:
        """Yield an intent from the internet to each public floating IP that is associated with a VIP of this router's load balancer."""
        neutron = self._topology.neutron
        networks = neighbours(self._topology, router.id)
        for floating in neutron.floating_ips.values():
            services = self._listeners(router).get(str(floating.fixed_address))
            port = neutron.ports.get(str(floating.port_id))
            if services and port and port.network_id in networks and self._neutron_intents.is_public(floating):
                yield self._intent_from_internet(
                    services & self._allowed_into_balancer(router), floating.address, address(floating.address), router.id
                )

    # NAT rules

    def _forwards_from_outside(self, rule: Rule) -> bool:
        """Return whether a rule is plain DNAT that forwards external traffic to a single target.

        A rule with negated or unusual conditions, or only for ports that face the VMs, has some other purpose.
        """
        condition = rule.condition
        if rule.type != "dnat" or len(rule.targets) != 1:
            return False
        if condition.inverted or set_fields(condition).keys() - _FORWARDING_FIELDS:
            return False
        if not condition.in_ports:
            return True
        in_ports = map(self._topology.ports.get, condition.in_ports)
        return any(self._faces_outside(port) for port in in_ports if port)

    def _faces_outside(self, port: Port) -> bool:
        """Return whether a router port is an uplink, or is linked to a device that is closer to an edge router."""
        if port.peer is None:
            return port.is_uplink
        return self.distances_to_edge.get(port.peer.device_id, 0) < self.distances_to_edge.get(port.device_id, 0)

    def _intents_of_dnat_rule(self, router_id: str, rule: Rule) -> Iterator[Intent]:
        """Yield an intent from the internet to each single public address that a DNAT rule forwards to a running VM.

        Neutron's floating IPs are skipped, because NeutronIntents covers them.
        """
        target_vms = (self._vm_by_bridge_and_address.get((bridge, rule.targets[0])) for bridge in neighbours(self._topology, router_id))
        vm = next(filter(None, target_vms), None)
        if vm is None or (nat.is_static(rule) and floating_ips(self._topology, vm.port_id)):
            return
        for prefix in map(parse_network, filter(is_ipv4, translated_prefixes(self._topology, rule))):
            public_ip = str(prefix.network)
            if prefix.size == 1 and not is_private(public_ip) and public_ip not in self._floating_addresses:
                yield self._intent_from_internet(self._forwarded_services(rule, vm), public_ip, vm.endpoint(public_ip), router_id)

    def _forwarded_services(self, rule: Rule, vm: RunningVm) -> Connections:
        """Return the connections that match a DNAT rule's protocol and ports, and that the target VM's security groups allow in.

        If the rule rewrites the destination port, the security groups are evaluated for the new port.
        """
        space = self._space
        condition = rule.condition
        target = rule.nat_targets[0]
        forwarded = self._policy.of_port(vm.port_id, "ingress").required
        if target.first_port:
            forwarded = space.server_port.given(forwarded, target.first_port) & space.with_ports
        if condition.protocol is not None:
            forwarded &= space.protocol.equal_to(condition.protocol)
        if condition.destination_ports:
            forwarded &= space.server_port.within(port_range(condition.destination_ports)) & space.with_ports
        # Port filters accept DHCP's ports without connection tracking, so replies are not guaranteed.
        dhcp_ports = space.of_service(Service(UDP)) & space.server_port.within(frozenset([dhcp.SERVER_PORT, dhcp.CLIENT_PORT]))
        return (forwarded & self._space.two_way) - dhcp_ports

    def _intent_from_internet(self, services: Connections, public_ip: str, destination: Endpoint, router_id: str) -> Intent:
        """Build the intent that internet clients reach `destination` at `public_ip`, entering at the edge router nearest to `router_id`."""
        connections = services & self._space.server.equal_to(public_ip) & self._neutron_intents.from_internet
        return Intent(source=None, connections=connections, destinations={public_ip: destination}, device=router_id, is_implied=True)
