# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types for a pair of topology snapshots, and for one difference between them."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct

from ..model import Rule, Topology


class Edit(Struct, frozen=True):
    """A change to one object between two snapshots.

    Attributes:
        object_id: The object's UUID, or "" if no changed object was identified.
        text: A clause, such as "router edge was disabled".
        by_neutron: Whether Neutron's objects changed accordingly.
        prefixes: The addresses and networks that the edit affects, or none if it affects all traffic through the object. They must come
            from an object and not just from the packet, or every address on the internet would need its own simulation.
        rule: The rule through which the edit takes effect, if any.
    """

    object_id: str
    text: str
    by_neutron: bool = False
    prefixes: tuple[str, ...] = ()
    rule: Rule | None = None


class TopologyVersions(Struct, frozen=True):
    """Two snapshots of a topology, from the point of view of one of them.

    Attributes:
        examined: The snapshot in which a packet used the object that is being examined.
        other: The snapshot to compare it with.
    """

    examined: Topology
    other: Topology
    examined_is_later: bool

    @property
    def earlier(self) -> Topology:
        """The older snapshot."""
        return self.other if self.examined_is_later else self.examined

    @property
    def later(self) -> Topology:
        """The newer snapshot."""
        return self.examined if self.examined_is_later else self.other

    @property
    def new_or_gone_phrase(self) -> str:
        """The phrase for an object that exists in the snapshot `examined` but not in `other`."""
        return "is new" if self.examined_is_later else "is gone"

    def swapped(self) -> TopologyVersions:
        """Return the same pair of snapshots from the other snapshot's point of view."""
        return TopologyVersions(self.other, self.examined, not self.examined_is_later)

    def earlier_and_later[T](self, look_up: Callable[[Topology], T]) -> tuple[T, T]:
        """Apply `look_up` to both snapshots, and return (earlier value, later value)."""
        return look_up(self.earlier), look_up(self.later)

    def differ(self, look_up: Callable[[Topology], object]) -> bool:
        """Return whether `look_up` gives different values for the two snapshots."""
        return look_up(self.examined) != look_up(self.other)

    def was_written_by_neutron(self, object_id: str | None) -> bool:
        """Return whether Neutron was the last to write an object in the later snapshot. Only MidoNet 5.x records the writer.

        This is used for firewalls and load balancers, whose Neutron objects are not read and so cannot be compared.
        """
        change = self.later.last_changes.get(object_id)
        return change is not None and change.writer == "neutron"
