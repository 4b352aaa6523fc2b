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
        """Return the set difference. In the oxidd library, a.imp_strict(b) means "b and not a"."""
        return Connections(other.diagram.imp_strict(self.diagram))

    def __invert__(self) -> Connections:
        return Connections(~self.diagram)

    @property
    def fraction(self) -> float:
        """The size of the set relative to the whole header space, from 0 to 1."""
        bits = self.diagram.manager.num_vars()
        return float(self.diagram.sat_count_float(bits) / 2**bits)


def unite(manager: BCDDManager, sets: Iterable[Connections]) -> Connections:
    """Return the union of the sets.

    They are merged in pairs, because adding one set at a time would rebuild the top of a large decision diagram each time.
    """
    diagrams = [connections.diagram for connections in sets] or [manager.false()]
    while len(diagrams) > 1:
        unpaired = diagrams[-1:] if len(diagrams) % 2 else []
        diagrams = [*map(or_, diagrams[::2], diagrams[1::2], strict=False), *unpaired]
    return Connections(diagrams[0])


class Expression:
    """A header field whose value differs among the connections of a set."""

    def __init__(self) -> None:
        self._sets: dict[Values, Connections] = {}

    def within(self, values: Values) -> Connections:
        """Return the connections in which this field has one of the values. Caches the result. Raises MalformedAddress."""
        connections = self._sets.get(values)
        if connections is None:
            connections = self._sets[values] = self._build(values)
        return connections

    def equal_to(self, value: Any) -> Connections:
        """Return the connections in which this field equals `value`."""
        return self.within(range(value, value + 1))

    def _build(self, values: Values) -> Connections:
        """Compute the connections in which this field has one of the values. Subclasses implement this for within()."""
        raise NotImplementedError


class Variable(Expression):
    """A header field that is an unsigned integer.

    Attributes:
        levels: The positions of the field's bits in the decision diagrams, most significant bit first.
        bits: For each bit, the diagram that is true where the bit is 1.
        size: The number of possible values.
    """

    def __init__(self, manager: BCDDManager, levels: range) -> None:
        """Create an integer field whose bits are the decision diagram variables numbered `levels`, most significant first."""
        super().__init__()
        self._manager = manager
        self.levels = levels
        self.bits = [manager.var(level) for level in levels]
        self.size = 1 << len(levels)
        self._literals = [(~bit, bit) for bit in self.bits]  # for each bit, the diagrams for (bit is 0, bit is 1)
        self._all_bits = self._starting_with(self.size - 1, len(levels)).diagram

    # Building sets

    def _build(self, values: Values) -> Connections:
        """Compute the connections in which this field lies in a range or frozenset of integers."""
        if isinstance(values, range) and values.start + 1 == values.stop and 0 <= values.start < self.size:
            return self._starting_with(values.start, len(self.levels))  # a shortcut for a single value
        if isinstance(values, range):
            return self._below(values.stop) - self._below(values.start)
        if isinstance(values, frozenset):
            return unite(self._manager, map(self.equal_to, values))
        raise TypeError(f"{values} are no values of this field")

    def _below(self, limit: int) -> Connections:
        """Return the connections in which this field is less than `limit`.

        The comparison is built from the least significant bit upwards. Where the limit has a 1, a 0 in the field makes it smaller whatever
        the lower bits are. Where the limit has a 0, the field needs a 0 too, and the lower bits decide.
        """
        if limit >= self.size:
            return Connections(self._manager.true())
        diagram = self._manager.false()
        for position, (is_zero, _is_one) in enumerate(reversed(self._literals)):
            limit_has_one = max(limit, 0) >> position & 1
            diagram = is_zero | diagram if limit_has_one else is_zero & diagram
        return Connections(diagram)

    def _starting_with(self, leading: int, length: int) -> Connections:
        """Return the connections in which the first `length` bits of this field equal `leading`, as in a CIDR prefix match."""
        diagram = self._manager.true()
        for position, (is_zero, is_one) in enumerate(reversed(self._literals[:length])):
            diagram &= is_one if leading >> position & 1 else is_zero
        return Connections(diagram)

    # Taking sets apart

    def forget(self, connections: Connections) -> Connections:
        """Remove a set's constraint on this field (existential quantification).

        For example, forgetting the destination port turns "tcp/22" into "tcp".
        """
        return Connections(connections.diagram.exists(self._all_bits))

    def given(self, connections: Connections, value: Any) -> Connections:
        """Return the set's constraints on the other fields when this field equals `value` (the cofactor).

        For example, "tcp/22 or udp/53" given the protocol TCP is "port 22". The result no longer depends on this field.
        """
        return Connections(connections.diagram.apply_exists(BooleanOperator.AND, self.equal_to(value).diagram, self._all_bits))

    def lowest(self, connections: Connections) -> int:
        """Return the lowest value that this field has in a non-empty set, by choosing 0 for each bit wherever possible."""
        diagram = connections.diagram
        value = 0
        for is_zero, is_one in self._literals:
            can_be_zero = (diagram & is_zero).satisfiable()
            diagram &= is_zero if can_be_zero else is_one
            bit = 0 if can_be_zero else 1
            value = 2 * value + bit
        return value

    def partition(self, connections: Connections) -> dict[Connections, list[range]]:
        """Group this field's values by what the set allows in the remaining fields.

        For example, partitioning by server address groups the servers that have the same services.

        Returns:
            A map from each non-empty set over the remaining fields (a cofactor) to the ascending ranges of values that have it.

        Raises:
            ValueError: The set depends on a field that comes before this one in the diagram.
        """
        first_tested_level = connections.diagram.node_level()
        if first_tested_level is not None and first_tested_level < self.levels.start:
            raise ValueError("the set mentions a higher field")
        classes: dict[Connections, list[range]] = defaultdict(list)
        for block, cofactor in self._blocks(connections.diagram, self.levels.start, range(self.size)):
            ranges = classes[cofactor]
            adjoins_last = bool(ranges) and ranges[-1].stop == block.start
            start = ranges.pop().start if adjoins_last else block.start
            ranges.append(range(start, block.stop))
        return dict(classes)

    def _blocks(self, diagram: BCDDFunction, level: int, block: range) -> Iterator[tuple[range, Connections]]:
        """Halve a range of this field's values recursively, until the decision diagram treats all values in each range alike.

        Args:
            diagram: The set, already restricted to the values in `block`.
            level: The position of the bit that separates the two halves of `block`.

        Yields:
            (range of values, the set's constraints on the remaining fields), ascending. Ranges outside the set are skipped.
        """
        if not diagram.satisfiable():
            return
        first_tested_level = diagram.node_level()
        children = diagram.cofactors()
        if children is None or first_tested_level not in self.levels:  # no further bit of this field is tested
            yield block, Connections(diagram)
            return
        # If the diagram does not test this bit, both halves have the same constraints.
        upper, lower = children if first_tested_level == level else (diagram, diagram)
        middle = (block.start + block.stop) // 2
        yield from self._blocks(lower, level + 1, range(block.start, middle))
        yield from self._blocks(upper, level + 1, range(middle, block.stop))

    def substitution(self, bits: Sequence[Connections]) -> Callable[[Connections], Connections]:
        """Return a function that rewrites a set so that its constraints on this field apply to another expression.

        Args:
            bits: For each bit of that expression, most significant first, the connections in which the bit is 1.
        """
        pairs = zip(self.levels, (bit.diagram for bit in bits), strict=True)
        substitution = BCDDFunction.make_substitution(pairs)  # oxidd reuses results only for the same object
        return lambda connections: Connections(connections.diagram.substitute(substitution))


class AddressVariable(Variable):
    """A header field that is an IP address. Values are given as text, and a prefix of the other IP version matches nothing."""

    @property
    def version(self) -> int:
        return 4 if len(self.levels) == IPV4_BITS else 6

    def equal_to(self, value: Any) -> Connections:
        """Return the connections in which this field equals an address, given as text. Raises MalformedAddress."""
        return self.within(Prefix(value))

    def text(self, number: int) -> str:
        """Format a numeric value of this field as an IP address."""
        return str(IPAddress(number, self.version))

    def _build(self, values: Values) -> Connections:
        """Compute the connections in which this address lies in a prefix, or in a range or frozenset of values."""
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
        """Return the connections in which this field equals a name. A new name is assigned the next free number."""
        if value not in self._by_name:
            self._by_name[value] = self._starting_with(len(self.names), len(self.levels))
            self.names.append(value)
        return self._by_name[value]
