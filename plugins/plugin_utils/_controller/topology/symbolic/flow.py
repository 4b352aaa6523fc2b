# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Symbolic flows: sets of connections whose packets have taken the same path. They are unrelated to datapath flows."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import IPV4
from ..model import NotSimulated, Port
from .expressions import Address, PortNumber, TransportField, where_equal
from .neighbours import ResolvedMac
from .sets import Connections, Expression, Variable
from .space import Space


class Socket(Struct, frozen=True):
    """An IP address and a port. Each is a constant, or an Expression whose value depends on the connection."""

    address: Address
    port: PortNumber

    def where_equal(self, space: Space, other: Socket) -> Connections:
        """Return the connections for which the two sockets are equal. For packets without ports, only the addresses count."""
        same_port = where_equal(space, self.port, other.port) | ~space.with_ports
        return where_equal(space, self.address, other.address) & same_port


class Binding(Struct, frozen=True):
    """A dynamic NAT mapping, kept so that replies can be translated back.

    Attributes:
        kind: The type of rule that reverses the mapping, "rev_snat" or "rev_dnat".
        device: The UUID of the device or load balancer that owns the mapping.
        source: The request's source after the translation.
        destination: The request's destination after the translation.
        original: The source (SNAT) or destination (DNAT) before the translation.
    """

    kind: str
    device: str
    source: Socket
    destination: Socket
    original: Socket


class State(Struct, frozen=True):
    """The current headers and the path history that all packets of a flow share.

    This is the symbolic counterpart of the simulator's PacketContext. It has every attribute that simulation/conditions.py tests.

    Attributes:
        learned_port: The port that sent the ARP reply for destination_mac. The bridge prefers this port to its MAC table.
        passed: The UUIDs of the ports and devices traversed so far, if any rule tests for them.
        direction_was_asked: Whether a rule has tested for forward or return flow, which makes the agent track the connection.
        gateways_with_state: For a request, the gateways that get its flow state only through the sender's port.
        lacks_state: Whether this is a reply that entered at a gateway without the connection's flow state.
        is_unresolved: Whether ARP has failed for a next hop. The packets go on, to find any rule that drops them, but never arrive.
        tos: None if a QoS policy may have changed it.
        choices_used: How many variables of Space.choices the path has used so far.
    """

    source: Address
    destination: Address
    source_port: TransportField
    destination_port: TransportField
    protocol: int | Expression
    source_mac: str | None = None
    destination_mac: str | ResolvedMac | None = None
    learned_port: Port | None = None
    ether_type: int = IPV4
    is_return: bool | Expression = False
    first_port: str | None = None
    in_port: str | None = None
    out_port: str | None = None
    passed: frozenset[str] = frozenset()
    destination_rewritten: bool = False
    direction_was_asked: bool = False
    is_made_by_router: bool = False
    bindings: tuple[Binding, ...] = ()
    gateways_with_state: frozenset[str | None] = frozenset()
    lacks_state: bool = False
    is_unresolved: bool = False
    devices_entered: int = 0
    choices_used: int = 0
    vlan: None = None
    mirrors_passed: int = 0
    tos: int | None = 0
    quoted_source: None = None
    quoted_destination: None = None

    @property
    def source_socket(self) -> Socket:
        return Socket(self.source, self.source_port.port)

    @property
    def destination_socket(self) -> Socket:
        return Socket(self.destination, self.destination_port.port)

    def where_reply_to(self, space: Space, source: Socket, destination: Socket) -> Connections:
        """Return the connections for which these headers are a reply to a request from `source` to `destination`."""
        if (self.source_socket, self.destination_socket) == (destination, source):
            return space.everything
        return self.source_socket.where_equal(space, destination) & self.destination_socket.where_equal(space, source)


class Flow(Struct, frozen=True):
    """A set of packets at one point of their path. An empty flow is false.

    Attributes:
        connections: The connections, identified by the headers that their clients originally sent.
        state: The current headers, after any NAT.
    """

    connections: Connections
    state: State

    def __bool__(self) -> bool:
        return self.connections.diagram.satisfiable()

    def only(self, connections: Connections) -> Flow:
        """Return the part of the flow that is in `connections`."""
        return Flow(self.connections & connections, self.state)

    def without(self, connections: Connections) -> Flow:
        """Return the part of the flow that is not in `connections`."""
        return Flow(self.connections - connections, self.state)

    def rewrite(self, **fields: Any) -> Flow:
        """Return a copy of the flow with these fields of its State replaced."""
        return Flow(self.connections, replace(self.state, **fields))

    def split_by[T](self, choice: Variable, options: Sequence[T]) -> list[tuple[T, Flow]]:
        """Split the flow to explore every option that could be picked, such as each equal route or pool member.

        Args:
            choice: The variable that models the pick. Value n selects option n, and all surplus values select the last option.

        Returns:
            For each option, (option, the flow restricted to the values of `choice` that select it).

        Raises:
            NotSimulated: There are more options than the variable has values.
        """
        if len(options) > choice.size:
            raise NotSimulated(f"MidoNet picks at random from more than {choice.size} options")
        last = len(options) - 1
        picks = [choice.equal_to(index) for index in range(last)]
        picks.append(choice.within(range(last, choice.size)))
        return list(zip(options, map(self.only, picks), strict=False))


def merge(flows: list[Flow]) -> list[Flow]:
    """Combine flows that have the same state, so that each state is processed only once."""
    if len(flows) < 2:
        return flows
    by_state: dict[State, Flow] = {}
    for flow in flows:
        earlier = by_state.setdefault(flow.state, flow)
        if earlier is not flow:
            by_state[flow.state] = Flow(earlier.connections | flow.connections, flow.state)
    return list(by_state.values())
