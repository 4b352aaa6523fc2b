# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two versions of one topology, and one difference between them."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from msgspec import Struct

from ...model import Rule, Topology

T = TypeVar("T")


class Edit(Struct, frozen=True):
    """An object that differs between two versions.

    text        a clause, such as "router edge was disabled"
    by_neutron  Neutron's objects changed accordingly
    prefixes    the addresses and networks that it is about; none if it concerns all that pass there. They must stem from an object
                and not just from the packet, or each address of the internet would get a walk of its own
    rule        the rule through which it takes effect
    """

    object_id: str
    text: str
    by_neutron: bool = False
    prefixes: tuple[str, ...] = ()
    rule: Rule | None = None


class Versions(Struct, frozen=True):
    """own: the version in which a packet met an object. other: the version that it is compared with."""

    own: Topology
    other: Topology
    own_is_later: bool

    @property
    def earlier(self) -> Topology:
        return self.other if self.own_is_later else self.own

    @property
    def later(self) -> Topology:
        return self.own if self.own_is_later else self.other

    @property
    def only_in_own(self) -> str:
        """The words for an object that the other version lacks."""
        return "is new" if self.own_is_later else "is gone"

    def swapped(self) -> Versions:
        return Versions(self.other, self.own, not self.own_is_later)

    def read(self, look_up: Callable[[Topology], T]) -> tuple[T, T]:
        """The earlier and the later value."""
        return look_up(self.earlier), look_up(self.later)

    def differ(self, look_up: Callable[[Topology], object]) -> bool:
        return look_up(self.own) != look_up(self.other)

    def was_written_by_neutron(self, object_id: str | None) -> bool:
        """Whether Neutron wrote an object last; only 5.x records that. For firewalls and balancers, whose Neutron objects are not read."""
        change = self.later.last_changes.get(object_id)
        return change is not None and change.writer == "neutron"
