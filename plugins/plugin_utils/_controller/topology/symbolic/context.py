# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cached tables and header operations that all symbolic flows through one topology share."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, cached_property, partial
from typing import Any

from msgspec.structs import replace

from ...network.packet import ARP, ECHO_REPLY
from ..announcements import Announcements
from ..explain import drops
from ..flow_state import FlowState
from ..model import Device, NotSimulated, Port, Router, Rule, Topology
from ..service_health import routes_of_stopped_vpn
from ..simulation import balancer
from ..simulation.router import own_addresses, tunnel_addresses
from ..simulation.value_sets import MaskedMac, Prefix
from ..traceroute.address_resolution import AddressResolution
from .expressions import Address, PickedPort, Piecewise, TransportField, having
from .flow import Flow, Socket, State
from .matcher import Matcher
from .neighbours import NeighbourTable
from .sets import Connections
from .space import Space
from .tables import RoutingTable, compile_chain


class Context:
    """A topology with its compiled tables, each built on first use. Building a table may raise NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, space: Space, routed_upstream: bool) -> None:
        """Set up cached lookups for the topology's chains, routing tables, neighbour tables and load balancers.

        Args:
            routed_upstream: Whether to assume that the upstream routers have a route to every address, whatever BGP announces.
        """
        self.topology = topology
        self.space = space
        self._routed_upstream = routed_upstream
        self._announcements = Announcements(topology)
        self.flow_state = FlowState(topology)
        self.address_resolution = AddressResolution(topology)
        self.matcher = cache(partial(Matcher, topology, space))
        self.chain = cache(partial(compile_chain, topology, space, self.matcher))
        self.routing_table = cache(partial(RoutingTable, topology, space))
        self.neighbour_table = cache(partial(NeighbourTable, topology, space))
        self.vips = cache(partial(balancer.enabled_vips, topology))
        self.members = cache(partial(balancer.members_up, topology))
        self.routes_of_stopped_vpn = cache(partial(routes_of_stopped_vpn, topology))
        self.tunnel_addresses = cache(tunnel_addresses)
        self.has_effect = cache(self._has_effect)
        self.cannot_be_loaded = cache(lambda device: bool(topology.missing_chains(device) or topology.missing_groups(device)))
        self.addressed_to_port = cache(self._addressed_to_port)
        self.is_built_in_drop = cache(partial(_is_built_in_drop, topology))
        self.filters_arp = cache(partial(_filters_arp, topology))
        # States are compared by the identity of their expressions, so equal expressions must be the same object.
        self.transport_field = cache(partial(TransportField, space))
        self.picked_port = cache(partial(PickedPort, space))
        self.true_if_trackable = Piecewise(space, {True: space.trackable, False: ~space.trackable})

    def _has_effect(self, chain: str) -> bool:
        """Return whether the chain with this UUID has a rule that can affect packets. A chain that cannot be compiled is assumed to."""
        try:
            return bool(self.chain(chain))
        except NotSimulated:
            return True

    def _addressed_to_port(self, port: Port, destination: Address) -> Connections:
        """Return the connections whose current destination is one of a router port's own addresses."""
        return self.within_any(destination, list(filter(None, own_addresses(self.topology, port))))

    def request_headers(self, source: Address, destination: Address, **fields: Any) -> State:
        """Build the symbolic headers of a request from `source` to `destination`, with any protocol and any ports.

        Args:
            fields: Further fields of State, such as source_mac.
        """
        space = self.space
        source_port = self.transport_field(space.client_port, space.icmp_type)
        destination_port = self.transport_field(space.server_port, space.icmp_code)
        return State(source, destination, source_port, destination_port, space.protocol, **fields)

    def reply_to(self, request: State) -> State:
        """Build the symbolic headers of the reply to a delivered request, leaving the MAC addresses unset.

        Addresses and ports are swapped, and ICMP becomes an echo reply. The reply counts as return traffic only if its protocol can be
        tracked, and a rule turned on connection tracking by testing the request's direction.
        """
        return State(
            source=request.destination,
            destination=request.source,
            source_port=self.transport_field(request.destination_port.port, ECHO_REPLY),
            destination_port=self.transport_field(request.source_port.port, 0),
            protocol=request.protocol,
            is_return=self.true_if_trackable if request.direction_was_asked else False,
            direction_was_asked=True,  # irrelevant for replies; a constant lets otherwise equal states be merged
            bindings=request.bindings,
            choices_used=request.choices_used,
        )

    def with_source(self, flow: Flow, source: Socket) -> Flow:
        """Return the flow with a new source address and port. The ICMP type is unchanged."""
        return flow.rewrite(source=source.address, source_port=self.transport_field(source.port, flow.state.source_port.icmp))

    def with_destination(self, flow: Flow, destination: Socket) -> Flow:
        """Return the flow with a new destination address and port, marked as rewritten. The ICMP code is unchanged."""
        port = self.transport_field(destination.port, flow.state.destination_port.icmp)
        return flow.rewrite(destination=destination.address, destination_port=port, destination_rewritten=True)

    def explore_options[T](self, flow: Flow, options: Sequence[T]) -> list[tuple[T, Flow]]:
        """Explore every option where MidoNet would pick one, and return (option, the flow under that pick) for each.

        The pick is modelled as an extra variable of the packet set. Each pick among several options uses up one of Space.choices.

        Raises:
            NotSimulated: No variable is left, or there are too many options.
        """
        if len(options) < 2:
            return [(option, flow) for option in options]
        choices_used = flow.state.choices_used
        if choices_used == len(self.space.choices):
            raise NotSimulated("the path has too many random choices")
        return flow.rewrite(choices_used=choices_used + 1).split_by(self.space.choices[choices_used], options)

    def where_unannounced(self, edge: str, address: Address) -> Connections:
        """Return the connections whose `address` an edge router should announce through BGP but does not.

        The upstream routers have no route to such an address. The set is empty if they are assumed to route everything, or if no
        announcements are known for the router.

        Args:
            edge: The UUID of the edge router.

        Raises:
            MalformedAddress: An address cannot be parsed.
        """
        announced = self._announcements.networks.get(edge)
        if self._routed_upstream or announced is None or self._announcements.is_routed_upstream(edge):
            return self.space.nothing
        return self.within_any(address, self._announcements.expected(edge)) - self.within_any(address, announced)

    def within_any(self, address: Address, prefixes: Sequence[str]) -> Connections:
        """Return the connections for which an address field is in at least one of the CIDR prefixes."""
        return self.space.union(having(self.space, address, Prefix(prefix)) for prefix in prefixes)

    # The parts of a packet's history that rules can test

    def generalise(self, device: Device, state: State) -> State:
        """Return the state of packets inside `device`, with the virtual ports and MAC addresses cleared unless they matter later.

        They matter if a later rule tests them, and a bridge always needs the destination MAC address. Clearing them gives many senders the
        same state, so that the rest of the path is computed only once.
        """
        needs_source_mac = any(state.source_mac in macs for macs in self._tested_source_macs)
        needs_destination_mac = device not in self._routers_ignoring_destination_mac
        return replace(
            state,
            source_mac=state.source_mac if needs_source_mac else None,
            destination_mac=state.destination_mac if needs_destination_mac else None,
            first_port=state.first_port if state.first_port in self._ports_in_tested_groups else None,
            in_port=state.in_port if state.in_port in self._tested_in_ports else None,
        )

    @cached_property
    def _routers_ignoring_destination_mac(self) -> set[Router]:
        """The routers whose filters have no rule that matches on the destination MAC address."""
        routers = set()
        for router in self.topology.routers.values():
            rules = self.topology.rules_reached(router.filters)
            if not any(rule.condition.destination_mac for rule in rules):
                routers.add(router)
        return routers

    @cached_property
    def tested_for_traversal(self) -> set[str | None]:
        """The UUIDs of the ports and devices that appear in any rule's "traversed device" condition."""
        return {rule.condition.traversed_device for rule in self.topology.rules.known}

    @cached_property
    def _ports_in_tested_groups(self) -> set[str]:
        """The UUIDs of the ports in any port group against which a downstream rule tests a packet's first port or input port."""
        tested_groups = {group for rule in self._downstream_rules for group in (rule.condition.port_group, rule.condition.in_port_group)}
        return {port for group in self.topology.port_groups.with_stubs() if group.id in tested_groups for port in group.members.known}

    @cached_property
    def _tested_in_ports(self) -> set[str]:
        """The UUIDs of the input ports that downstream rules match on, directly or through a port group."""
        return self._ports_in_tested_groups.union(*(rule.condition.in_ports for rule in self._downstream_rules))

    @cached_property
    def _tested_source_macs(self) -> set[MaskedMac]:
        """The source MAC addresses, with their masks, that downstream rules match on."""
        return {MaskedMac(rule.condition.source_mac) for rule in self._downstream_rules if rule.condition.source_mac}

    @cached_property
    def _downstream_rules(self) -> list[Rule]:
        """The rules that a packet can meet after entering its first device. This excludes the anti-spoofing rules of VM ports."""
        return self.topology.rules_reached(self._downstream_filters())

    def _downstream_filters(self) -> Iterator[str | None]:
        """Yield the UUIDs of the filter chains that a packet can meet after entering its first device, or None for an unset filter.

        The inbound filter of a port without a peer is left out, because it sees only packets that have just come from a host.
        """
        for device in (*self.topology.bridges.values(), *self.topology.routers.values()):
            yield from device.filters
        for port in self.topology.ports.values():
            yield from port.filters if port.peer_id else [port.out_filter]


def _is_built_in_drop(topology: Topology, rule: Rule) -> bool:
    """Return whether a drop rule is one that MidoNet creates for every Neutron port or router, rather than one that a user chose.

    These are the anti-spoofing rules, the default deny of security groups, and the drops that accompany a router's SNAT.
    """
    role, _owner = topology.chain_owner(rule.chain_id)
    return role == "OS_PORT_ANTI_SPOOF" or drops.is_default_deny(topology, rule) or drops.guards_snat(topology, rule)


def _filters_arp(topology: Topology, bridge: Device) -> bool:
    """Return whether an outbound rule of a bridge or its ports might drop a flooded ARP request.

    Only drop rules that match "EtherType is not ARP" are known to be harmless. If there are no others, the engine does not need to follow
    ARP between every pair of VMs.
    """
    rules = topology.rules_reached([bridge.out_filter, *(port.out_filter for port in bridge.ports.known)])
    drop_conditions = (rule.condition for rule in rules if rule.type in ("drop", "reject"))
    return any((condition.ether_type, condition.inverted) != (ARP, ["ether_type"]) for condition in drop_conditions)
