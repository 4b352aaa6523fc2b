# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sets of connections as binary decision diagrams, and the header fields that they are built from."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from operator import or_
from typing import Any

from msgspec import Struct
from netaddr import IPAddress
from oxidd.bcdd import BCDDFunction, BCDDManager
from oxidd.util import BooleanOperator

from ...network.ip import IPV4_BITS, parse_network
from ..simulation.value_sets import Prefix, Values


class Connections(Struct, frozen=True, gc=False):
    """An immutable packet set. Equal sets of one Space have the same diagram, so comparing and hashing take constant time."""

    diagram: BCDDFunction

    def __bool__(self) -> bool:
        return self.diagram.satisfiable()

    def __and__(self, other: Connections) -> Connections:
        return Connections(self.diagram & other.diagram)

    def __or__(self, other: Connections) -> Connections:
        return Connections(self.diagram | other.diagram)

    def __xor__(self, other: Connections) -> Connections:
        return Connections(self.diagram ^ other.diagram)

    def __sub__(self, other: Connections) -> Connections:
        return Connections(other.diagram.imp_strict(self.diagram))

    def __invert__(self) -> Connections:
        return Connections(~self.diagram)

    @property
    def fraction(self) -> float:
        """The size of the set relative to the whole header space, from 0 to 1."""
        bits = self.diagram.manager.num_vars()
        return float(self.diagram.sat_count_float(bits) / 2**bits)


def unite(manager: BCDDManager, sets: Iterable[Connections]) -> Connections:
    """The union, built in pairs: adding one set at a time would rebuild the top of a large diagram for each."""
    diagrams = [connections.diagram for connections in sets] or [manager.false()]
    while len(diagrams) > 1:
        unpaired = diagrams[-1:] if len(diagrams) % 2 else []
        diagrams = [*map(or_, diagrams[::2], diagrams[1::2]), *unpaired]
    return Connections(diagrams[0])


class Expression:
    """A header field whose value differs among the connections of a set."""

    def __init__(self) -> None:
        self._sets: dict[Values, Connections] = {}

    def within(self, values: Values) -> Connections:
        """The connections in which this field has one of the values. Raises MalformedAddress."""
        connections = self._sets.get(values)
        if connections is None:
            connections = self._sets[values] = self._build(values)
        return connections

    def equal_to(self, value: Any) -> Connections:
        return self.within(range(value, value + 1))

    def _build(self, values: Values) -> Connections:
        raise NotImplementedError


class Variable(Expression):
    """A header field that is an unsigned number. levels: its bits in the diagrams, the most significant first."""

    def __init__(self, manager: BCDDManager, levels: range) -> None:
        super().__init__()
        self._manager = manager
        self.levels = levels
        self.bits = [manager.var(level) for level in levels]
        self.size = 1 << len(levels)
        self._literals = [(~bit, bit) for bit in self.bits]
        self._all_bits = self._starting_with(self.size - 1, len(levels)).diagram

    # Building sets

    def _build(self, values: Values) -> Connections:
        if isinstance(values, range) and values.start + 1 == values.stop and 0 <= values.start < self.size:
            return self._starting_with(values.start, len(self.levels))
        if isinstance(values, range):
            return self._below(values.stop) - self._below(values.start)
        if isinstance(values, frozenset):
            return unite(self._manager, map(self.equal_to, values))
        raise TypeError(f"{values} are no values of this field")

    def _below(self, limit: int) -> Connections:
        if limit >= self.size:
            return Connections(self._manager.true())
        diagram = self._manager.false()
        for position, (is_zero, _is_one) in enumerate(reversed(self._literals)):
            limit_has_one = max(limit, 0) >> position & 1
            diagram = is_zero | diagram if limit_has_one else is_zero & diagram
        return Connections(diagram)

    def _starting_with(self, leading: int, length: int) -> Connections:
        """The values whose first `length` bits are the number `leading`."""
        diagram = self._manager.true()
        for position, literals in enumerate(reversed(self._literals[:length])):
            diagram &= literals[leading >> position & 1]
        return Connections(diagram)

    # Taking sets apart

    def forget(self, connections: Connections) -> Connections:
        """What is in the set for some value of this field (existential quantification)."""
        return Connections(connections.diagram.exists(self._all_bits))

    def given(self, connections: Connections, value: Any) -> Connections:
        """What is in the set if this field has this value (the cofactor). The result no longer mentions the field."""
        return Connections(connections.diagram.apply_exists(BooleanOperator.AND, self.equal_to(value).diagram, self._all_bits))

    def lowest(self, connections: Connections) -> int:
        """The lowest value of this field in a set that is not empty."""
        diagram = connections.diagram
        value = 0
        for is_zero, is_one in self._literals:
            can_be_zero = (diagram & is_zero).satisfiable()
            diagram &= is_zero if can_be_zero else is_one
            value = 2 * value + (not can_be_zero)
        return value

    def partition(self, connections: Connections) -> dict[Connections, list[range]]:
        """The equivalence classes of this field's values: for each cofactor that is not empty, the values that have it, ascending.

        Raises ValueError if the set mentions a field above this one.
        """
        top = connections.diagram.node_level()
        if top is not None and top < self.levels.start:
            raise ValueError("the set mentions a higher field")
        classes: dict[Connections, list[range]] = defaultdict(list)
        for block, cofactor in self._blocks(connections.diagram, self.levels.start, range(self.size)):
            ranges = classes[cofactor]
            adjoins_last = bool(ranges) and ranges[-1].stop == block.start
            start = ranges.pop().start if adjoins_last else block.start
            ranges.append(range(start, block.stop))
        return dict(classes)

    def _blocks(self, diagram: BCDDFunction, level: int, block: range) -> Iterator[tuple[range, Connections]]:
        """Halve a block of values until the diagram no longer tells them apart."""
        if not diagram.satisfiable():
            return
        top = diagram.node_level()
        children = diagram.cofactors()
        if children is None or top not in self.levels:
            yield block, Connections(diagram)
            return
        upper, lower = children if top == level else (diagram, diagram)
        middle = (block.start + block.stop) // 2
        yield from self._blocks(lower, level + 1, range(block.start, middle))
        yield from self._blocks(upper, level + 1, range(middle, block.stop))

    def substitution(self, bits: Sequence[Connections]) -> Callable[[Connections], Connections]:
        """A function that puts an expression in place of this field. bits: where each bit of the expression is 1."""
        pairs = zip(self.levels, (bit.diagram for bit in bits), strict=True)
        substitution = BCDDFunction.make_substitution(pairs)  # oxidd reuses results only for the same object
        return lambda connections: Connections(connections.diagram.substitute(substitution))


class AddressVariable(Variable):
    """An IP address. Its values are given as text; a prefix of the other IP version holds none of them."""

    @property
    def version(self) -> int:
        return 4 if len(self.levels) == IPV4_BITS else 6

    def equal_to(self, value: Any) -> Connections:
        return self.within(Prefix(value))

    def text(self, number: int) -> str:
        return str(IPAddress(number, self.version))

    def _build(self, values: Values) -> Connections:
        if not isinstance(values, Prefix):
            return super()._build(values)
        prefix = parse_network(values.text)
        if prefix.version != self.version:
            return Connections(self._manager.false())
        host_bits = len(self.levels) - prefix.prefixlen
        return self._starting_with(prefix.first >> host_bits, prefix.prefixlen)


class NameVariable(Variable):
    """A field whose values are names, such as UUIDs. Each gets a number when it is first used."""

    def __init__(self, manager: BCDDManager, levels: range) -> None:
        super().__init__(manager, levels)
        self.names: list[str] = []  # by number
        self._by_name: dict[str, Connections] = {}

    def equal_to(self, value: Any) -> Connections:
        if value not in self._by_name:
            self._by_name[value] = self._starting_with(len(self.names), len(self.levels))
            self.names.append(value)
        return self._by_name[value]
