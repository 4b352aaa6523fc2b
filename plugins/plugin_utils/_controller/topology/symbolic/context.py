# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What all flows through one topology share."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, cached_property, partial
from typing import Any, TypeVar

from msgspec.structs import replace

from ...network.packet import ARP, ECHO_REPLY
from ..announcements import Announcements
from ..explain import drops
from ..flow_state import FlowState
from ..model import Device, NotSimulated, Port, Router, Rule, Topology
from ..simulation import balancer
from ..simulation.router import own_addresses
from ..simulation.value_sets import MaskedMac, Prefix
from .expressions import Address, PickedPort, Piecewise, TransportField, having
from .flow import Flow, Socket, State
from .matcher import Matcher
from .neighbours import NeighbourTable
from .sets import Connections
from .space import Space
from .tables import RoutingTable, compile_chain

T = TypeVar("T")


class Context:
    """A topology with its tables, each built when it is first needed. Building one may raise NotSimulated or MalformedAddress."""

    def __init__(self, topology: Topology, space: Space, routed_upstream: bool) -> None:
        self.topology = topology
        self.space = space
        self._routed_upstream = routed_upstream
        self._announcements = Announcements(topology)
        self.flow_state = FlowState(topology)
        self.matcher = cache(partial(Matcher, topology, space))
        self.chain = cache(partial(compile_chain, topology, space, self.matcher))
        self.routing_table = cache(partial(RoutingTable, topology, space))
        self.neighbour_table = cache(partial(NeighbourTable, topology, space))
        self.vips = cache(partial(balancer.enabled_vips, topology))
        self.members = cache(partial(balancer.members_up, topology))
        self.has_effect = cache(self._has_effect)
        self.cannot_be_loaded = cache(lambda device: bool(topology.missing_chains(device) or topology.missing_groups(device)))
        self.for_port_itself = cache(self._for_port_itself)
        self.is_fixed_drop = cache(partial(_is_fixed_drop, topology))
        self.filters_arp = cache(partial(_filters_arp, topology))
        # States are compared by the identity of their expressions, so there must be one of each.
        self.transport_field = cache(partial(TransportField, space))
        self.picked_port = cache(partial(PickedPort, space))
        self.if_trackable = Piecewise(space, {True: space.trackable, False: ~space.trackable})

    def _has_effect(self, chain: str) -> bool:
        try:
            return bool(self.chain(chain))
        except NotSimulated:
            return True

    def _for_port_itself(self, port: Port, destination: Address) -> Connections:
        return self.within_any(destination, list(filter(None, own_addresses(self.topology, port))))

    def request(self, source: Address, destination: Address, **fields: Any) -> State:
        """The headers of any service, as its client sends them."""
        space = self.space
        source_port = self.transport_field(space.client_port, space.icmp_type)
        destination_port = self.transport_field(space.server_port, space.icmp_code)
        return State(source, destination, source_port, destination_port, space.protocol, **fields)

    def reply_to(self, request: State) -> State:
        """The headers of the reply, without its MAC addresses."""
        return State(
            source=request.destination,
            destination=request.source,
            source_port=self.transport_field(request.destination_port.port, ECHO_REPLY),
            destination_port=self.transport_field(request.source_port.port, 0),
            protocol=request.protocol,
            is_return=self.if_trackable if request.direction_was_asked else False,
            direction_was_asked=True,  # it no longer matters, and so must not tell states apart
            bindings=request.bindings,
            choices=request.choices,
        )

    def with_source(self, flow: Flow, source: Socket) -> Flow:
        return flow.rewrite(source=source.address, source_port=self.transport_field(source.port, flow.state.source_port.icmp))

    def with_destination(self, flow: Flow, destination: Socket) -> Flow:
        port = self.transport_field(destination.port, flow.state.destination_port.icmp)
        return flow.rewrite(destination=destination.address, destination_port=port, destination_rewritten=True)

    def choose(self, flow: Flow, options: Sequence[T]) -> list[tuple[T, Flow]]:
        """Each option, with the part of the flow for which chance picks it. Raises NotSimulated."""
        if len(options) < 2:
            return [(option, flow) for option in options]
        used = flow.state.choices
        if used == len(self.space.choices):
            raise NotSimulated("the path has too many random choices")
        return flow.rewrite(choices=used + 1).split_by(self.space.choices[used], options)

    def unannounced(self, edge: str, address: Address) -> Connections:
        """The connections for whose address the upstream routers have no route to an edge. Raises MalformedAddress."""
        announced = self._announcements.networks.get(edge)
        if self._routed_upstream or announced is None:
            return self.space.nothing
        return self.within_any(address, self._announcements.expected(edge)) - self.within_any(address, announced)

    def within_any(self, address: Address, prefixes: Sequence[str]) -> Connections:
        return self.space.union(having(self.space, address, Prefix(prefix)) for prefix in prefixes)

    # What rules can tell about the way that a packet has come

    def generalise(self, device: Device, state: State) -> State:
        """Clear the ports and MAC addresses that no later rule tests from a state inside a device, so that many senders share the state."""
        is_named_mac = any(state.source_mac in macs for macs in self._named_source_macs)
        needs_destination_mac = device not in self._routers_blind_to_macs
        return replace(
            state,
            source_mac=state.source_mac if is_named_mac else None,
            destination_mac=state.destination_mac if needs_destination_mac else None,
            first_port=state.first_port if state.first_port in self._grouped_ports else None,
            in_port=state.in_port if state.in_port in self._named_in_ports else None,
        )

    @cached_property
    def _routers_blind_to_macs(self) -> set[Router]:
        rules_of = self.topology.rules_reached
        return {
            router
            for router in self.topology.routers.values()
            if not any(rule.condition.destination_mac for rule in rules_of(router.filters))
        }

    @cached_property
    def named_devices(self) -> set[str | None]:
        """The ports and devices of which a rule asks whether a packet has passed them."""
        return {rule.condition.traversed_device for rule in self.topology.rules.known}

    @cached_property
    def _grouped_ports(self) -> set[str]:
        named = {group for rule in self._rules_ahead for group in (rule.condition.port_group, rule.condition.in_port_group)}
        return {port for group in self.topology.port_groups.with_stubs() if group.id in named for port in group.members.known}

    @cached_property
    def _named_in_ports(self) -> set[str]:
        return self._grouped_ports.union(*(rule.condition.in_ports for rule in self._rules_ahead))

    @cached_property
    def _named_source_macs(self) -> set[MaskedMac]:
        return {MaskedMac(rule.condition.source_mac) for rule in self._rules_ahead if rule.condition.source_mac}

    @cached_property
    def _rules_ahead(self) -> list[Rule]:
        """The rules that a packet can meet once it has entered its first device. Anti-spoofing is not among them."""
        return self.topology.rules_reached(self._filters_ahead())

    def _filters_ahead(self) -> Iterator[str | None]:
        for device in (*self.topology.bridges.values(), *self.topology.routers.values()):
            yield from device.filters
        for port in self.topology.ports.values():
            yield from port.filters if port.peer_id else [port.out_filter]


def _is_fixed_drop(topology: Topology, rule: Rule) -> bool:
    """Whether Neutron's translation gives every port or router this drop, so that nobody chose it."""
    role, _owner = topology.chain_owner(rule.chain_id)
    return role == "OS_PORT_ANTI_SPOOF" or drops.is_default_deny(topology, rule) or drops.guards_snat(topology, rule)


def _filters_arp(topology: Topology, bridge: Device) -> bool:
    """Whether a rule may drop a flooded ARP request. If none can, nobody needs to follow one from each VM to each other."""
    rules = topology.rules_reached([bridge.out_filter, *(port.out_filter for port in bridge.ports.known)])
    dropping = (rule.condition for rule in rules if rule.type in ("drop", "reject"))
    return any((condition.ether_type, condition.inverted) != (ARP, ["ether_type"]) for condition in dropping)
