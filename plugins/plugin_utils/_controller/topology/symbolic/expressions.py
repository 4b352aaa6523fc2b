# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What NAT makes of header fields. A set always holds connections as their clients send them, so NAT needs no variables of its own."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping
from functools import cache, cached_property
from typing import Any

from ..simulation.value_sets import Values
from .sets import AddressVariable, Connections, Expression, Variable
from .space import Space


def having(space: Space, field: object, values: Values) -> Connections:
    """The connections in which a field, be it an Expression or a constant, has one of the values. Raises MalformedAddress."""
    if isinstance(field, Expression):
        return field.within(values)
    return space.all_if(field in values)


class Piecewise(Expression):
    """A field with few values. pieces: by value, the connections that have it."""

    def __init__(self, space: Space, pieces: Mapping[Any, Connections]) -> None:
        super().__init__()
        self._space = space
        self.pieces = pieces
        self.where_equal = cache(self._where_equal)

    def _where_equal(self, other: Expression) -> Connections:
        return self._space.union(piece & other.equal_to(value) for value, piece in self.pieces.items())

    def equal_to(self, value: Any) -> Connections:
        return self.pieces.get(value, self._space.nothing)

    def _build(self, values: Values) -> Connections:
        return self._space.union(piece for value, piece in self.pieces.items() if value in values)


Address = str | AddressVariable | Piecewise


class NatTable:
    """Static NAT of single addresses, as one step. A branch for each address would be cubic in the size of a tenant."""

    def __init__(self, space: Space) -> None:
        self._space = space
        self.targets: dict[str, str] = {}
        self._results: dict[Address, tuple[Connections, Address]] = {}

    def translate(self, address: Address) -> tuple[Connections, Address]:
        """The connections whose address the table lists, and their new address."""
        if isinstance(address, str):
            return self._space.all_if(address in self.targets), self.targets.get(address, address)
        if address not in self._results:
            pieces: dict[str, Connections] = defaultdict(lambda: self._space.nothing)
            for listed, target in self.targets.items():
                pieces[target] |= address.equal_to(listed)
            used = {target: piece for target, piece in pieces.items() if piece}
            self._results[address] = self._space.union(used.values()), self._expression_for(used)
        return self._results[address]

    def _expression_for(self, pieces: Mapping[str, Connections]) -> Address:
        """The translated address. If this table only undoes another, that is the original variable."""
        for variable in (self._space.server, self._space.client):
            if all(piece == variable.equal_to(address) for address, piece in pieces.items()):
                return variable
        return Piecewise(self._space, pieces)


class PickedPort(Expression):
    """The port that SNAT picks from a range. Values of Space.snat_port outside the range stand for its first port."""

    def __init__(self, space: Space, ports: range) -> None:
        super().__init__()
        self._space = space
        self._first = ports.start
        self._in_range = space.snat_port.within(ports)

    def _build(self, values: Values) -> Connections:
        return self._clamp(self._space.snat_port.within(values), self._first in values)

    @cached_property
    def as_client_port(self) -> Callable[[Connections], Connections]:
        """Puts this port in place of Space.client_port in a set."""
        digits = f"{self._first:016b}"
        bits = [self._clamp(Connections(bit), digit == "1") for bit, digit in zip(self._space.snat_port.bits, digits, strict=True)]
        return self._space.client_port.substitution(bits)

    def _clamp(self, picked: Connections, holds_for_first: bool) -> Connections:
        """Correct a set over Space.snat_port: values outside the range are in it exactly if the range's first port is."""
        return picked | ~self._in_range if holds_for_first else picked & self._in_range


PortNumber = int | Variable | PickedPort


class TransportField(Expression):
    """A source or destination port as rules see it: `port` if the packet has ports, `icmp` (type or code) for ICMP, and else 0."""

    def __init__(self, space: Space, port: PortNumber, icmp: int | Variable) -> None:
        super().__init__()
        self._space = space
        self.port = port
        self.icmp = icmp

    def _build(self, values: Values) -> Connections:
        space = self._space
        by_port = space.with_ports & having(space, self.port, values)
        by_icmp_header = space.with_icmp_header & having(space, self.icmp, values)
        without_either = space.all_if(0 in values) - space.with_ports - space.with_icmp_header
        return by_port | by_icmp_header | without_either


def where_equal(space: Space, one: Address | PortNumber, other: Address | PortNumber) -> Connections:
    """The connections in which two fields have the same value. That SNAT happens to pick the client's own port does not count."""
    if one == other:
        return space.everything
    if not isinstance(one, Expression):
        return other.equal_to(one) if isinstance(other, Expression) else space.nothing
    if not isinstance(other, Expression):
        return one.equal_to(other)
    if isinstance(one, Piecewise):
        return one.where_equal(other)
    return other.where_equal(one) if isinstance(other, Piecewise) else space.nothing
