# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Expressions for the values of header fields after NAT.

A set always describes connections by the headers that their clients sent. Translated fields are expressions over those headers, so NAT
needs no variables of its own.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping
from functools import cache, cached_property
from typing import Any

from ..simulation.value_sets import Values
from .sets import AddressVariable, Connections, Expression, Variable
from .space import Space


def having(space: Space, field: object, values: Values) -> Connections:
    """Return the connections for which a header field has one of `values`.

    Args:
        field: An Expression, or a constant. A constant gives either all connections or none.

    Raises:
        MalformedAddress: An address cannot be parsed.
    """
    if isinstance(field, Expression):
        return field.within(values)
    return space.all_if(field in values)


class Piecewise(Expression):
    """A header field that takes one of a few values, depending on the connection.

    Attributes:
        pieces: For each value, the connections for which the field has that value.
    """

    def __init__(self, space: Space, pieces: Mapping[Any, Connections]) -> None:
        super().__init__()
        self._space = space
        self.pieces = pieces
        self.where_equal = cache(self._where_equal)

    def _where_equal(self, other: Expression) -> Connections:
        """Return the connections for which this field has the same value as `other`."""
        return self._space.union(piece & other.equal_to(value) for value, piece in self.pieces.items())

    def equal_to(self, value: Any) -> Connections:
        """Return the connections for which this field has `value`."""
        return self.pieces.get(value, self._space.nothing)

    def _build(self, values: Values) -> Connections:
        """Return the connections for which this field has one of `values`."""
        return self._space.union(piece for value, piece in self.pieces.items() if value in values)


Address = str | AddressVariable | Piecewise


class NatTable:
    """Many static NAT rules for single addresses, applied in one step.

    Following each address separately would take time cubic in the size of a tenant.

    Attributes:
        targets: The translated address for each original address.
    """

    def __init__(self, space: Space) -> None:
        self._space = space
        self.targets: dict[str, str] = {}
        self._results: dict[Address, tuple[Connections, Address]] = {}

    def translate(self, address: Address) -> tuple[Connections, Address]:
        """Apply the table to an address field, which is either a constant or depends on the connection.

        Returns:
            (the connections whose address is in the table, the field's value for them after translation).
        """
        if isinstance(address, str):
            return self._space.all_if(address in self.targets), self.targets.get(address, address)
        if address not in self._results:
            pieces: dict[str, Connections] = defaultdict(lambda: self._space.nothing)
            for original, target in self.targets.items():
                pieces[target] |= address.equal_to(original)
            nonempty_pieces = {target: piece for target, piece in pieces.items() if piece}
            self._results[address] = self._space.union(nonempty_pieces.values()), self._expression_for(nonempty_pieces)
        return self._results[address]

    def _expression_for(self, pieces: Mapping[str, Connections]) -> Address:
        """Build the expression for a translated address from {new address: connections}.

        If every connection gets back its original server or client address, this table only undoes another, and the result is simply that
        variable.
        """
        for variable in (self._space.server, self._space.client):
            if all(piece == variable.equal_to(address) for address, piece in pieces.items()):
                return variable
        return Piecewise(self._space, pieces)


class PickedPort(Expression):
    """The source port that SNAT picks from a range.

    The variable Space.snat_port models the pick. Its values outside the range are treated as the range's first port.
    """

    def __init__(self, space: Space, ports: range) -> None:
        super().__init__()
        self._space = space
        self._first_port = ports.start
        self._in_range = space.snat_port.within(ports)

    def _build(self, values: Values) -> Connections:
        """Return the connections for which the port that SNAT picks is one of `values`.

        The variable Space.snat_port covers all 16-bit numbers, so those outside the rule's port range count as the range's first port.
        """
        return self._treat_out_of_range_as_first_port(self._space.snat_port.within(values), includes_first_port=self._first_port in values)

    @cached_property
    def as_client_port(self) -> Callable[[Connections], Connections]:
        """A function that rewrites a set's constraints on the client's port into constraints on the port that SNAT picks.

        Each of the 16 bits of Space.client_port is replaced with that bit of Space.snat_port or, where that variable is out of range, with
        that bit of the range's first port.
        """
        first_port_bits = f"{self._first_port:016b}"
        bits = [
            self._treat_out_of_range_as_first_port(Connections(bit), includes_first_port=digit == "1")
            for bit, digit in zip(self._space.snat_port.bits, first_port_bits, strict=True)
        ]
        return self._space.client_port.substitution(bits)

    def _treat_out_of_range_as_first_port(self, connections: Connections, includes_first_port: bool) -> Connections:
        """Adjust a set so that values of Space.snat_port outside SNAT's port range behave like the range's first port.

        Args:
            includes_first_port: Whether the set contains that first port. If so, all out-of-range values are added, and otherwise removed.
        """
        if includes_first_port:
            return connections | ~self._in_range
        return connections & self._in_range


PortNumber = int | Variable | PickedPort


class TransportField(Expression):
    """A source or destination port as rules see it: `port` for packets with ports, `icmp` (type or code) for ICMP, and otherwise 0."""

    def __init__(self, space: Space, port: PortNumber, icmp: int | Variable) -> None:
        super().__init__()
        self._space = space
        self.port = port
        self.icmp = icmp

    def _build(self, values: Values) -> Connections:
        """Return the connections for which this field is in `values`. It holds a port, an ICMP type or code, or 0 for other packets."""
        space = self._space
        by_port = space.with_ports & having(space, self.port, values)
        by_icmp_header = space.with_icmp_header & having(space, self.icmp, values)
        without_either = space.all_if(0 in values) - space.with_ports - space.with_icmp_header
        return by_port | by_icmp_header | without_either


def where_equal(space: Space, left: Address | PortNumber, right: Address | PortNumber) -> Connections:
    """Return the connections for which two address or port fields have the same value.

    Each field is a constant or an Expression. Two different expressions are compared only if one is a Piecewise, which lists its values.
    Otherwise they count as unequal, which ignores coincidences such as SNAT picking the client's own port.
    """
    if left == right:
        return space.everything
    if not isinstance(left, Expression):
        return right.equal_to(left) if isinstance(right, Expression) else space.nothing
    if not isinstance(right, Expression):
        return left.equal_to(right)
    if isinstance(left, Piecewise):
        return left.where_equal(right)
    return right.where_equal(left) if isinstance(right, Piecewise) else space.nothing
