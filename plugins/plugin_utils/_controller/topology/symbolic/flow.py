# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A set of connections whose packets have come the same way."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, TypeVar

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import IPV4
from ..model import NotSimulated, Port
from .expressions import Address, PortNumber, TransportField, where_equal
from .neighbours import ResolvedMac
from .sets import Connections, Expression, Variable
from .space import Space

T = TypeVar("T")


class Socket(Struct, frozen=True):
    address: Address
    port: PortNumber

    def where_equal(self, space: Space, other: Socket) -> Connections:
        same_port = where_equal(space, self.port, other.port) | ~space.with_ports
        return where_equal(space, self.address, other.address) & same_port


class Binding(Struct, frozen=True):
    """What dynamic NAT remembers.

    kind                 the type of rule that undoes it: rev_snat or rev_dnat
    source, destination  of the request after the translation
    """

    kind: str
    device: str
    source: Socket
    destination: Socket
    original: Socket


class State(Struct, frozen=True):
    """The counterpart of the simulator's Walk. It has every attribute that simulation/conditions.py names.

    learned_port  where the answer to ARP for destination_mac came from; the bridge prefers that to its MAC table
    choices       how many of Space.choices are used up
    informed      of a request, FlowState.gateways_informed_by() its sender
    lacks_state   it is a reply that entered at a gateway without the connection's flow state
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
    informed: frozenset[str | None] = frozenset()
    lacks_state: bool = False
    devices_entered: int = 0
    choices: int = 0
    vlan: None = None
    tos: int = 0
    quoted_source: None = None
    quoted_destination: None = None

    @property
    def source_socket(self) -> Socket:
        return Socket(self.source, self.source_port.port)

    @property
    def destination_socket(self) -> Socket:
        return Socket(self.destination, self.destination_port.port)

    def where_reply_to(self, space: Space, source: Socket, destination: Socket) -> Connections:
        """The connections in which these headers are the mirror image of a request's."""
        if (self.source_socket, self.destination_socket) == (destination, source):
            return space.everything
        return self.source_socket.where_equal(space, destination) & self.destination_socket.where_equal(space, source)


class Flow(Struct, frozen=True):
    """A packet set on its way: the connections as they were sent, and their present headers. It is false if it is empty."""

    connections: Connections
    state: State

    def __bool__(self) -> bool:
        return self.connections.diagram.satisfiable()

    def only(self, connections: Connections) -> Flow:
        return Flow(self.connections & connections, self.state)

    def without(self, connections: Connections) -> Flow:
        return Flow(self.connections - connections, self.state)

    def rewrite(self, **fields: Any) -> Flow:
        return Flow(self.connections, replace(self.state, **fields))

    def split_by(self, choice: Variable, options: Sequence[T]) -> list[tuple[T, Flow]]:
        """Each option, with the part in which the variable has its index. The last gets all further values. Raises NotSimulated."""
        if len(options) > choice.size:
            raise NotSimulated(f"MidoNet picks at random from more than {choice.size} options")
        last = len(options) - 1
        picks = [*map(choice.equal_to, range(last)), choice.within(range(last, choice.size))]
        return list(zip(options, map(self.only, picks), strict=False))


def merge(flows: list[Flow]) -> list[Flow]:
    """One flow for each state."""
    if len(flows) < 2:
        return flows
    by_state: dict[State, Flow] = {}
    for flow in flows:
        earlier = by_state.setdefault(flow.state, flow)
        if earlier is not flow:
            by_state[flow.state] = Flow(earlier.connections | flow.connections, flow.state)
    return list(by_state.values())
