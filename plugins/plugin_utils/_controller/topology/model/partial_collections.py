# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collections that track whether they were read in full, so that an unread list is never mistaken for an empty one."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import Any

from msgspec import field


class NotSimulated(Exception):
    """The simulation cannot continue. The message gives the reason, as a clause."""


class NotRead(NotSimulated):
    """The result depends on a list that was not read in full."""


class PartialListing[T]:
    """A possibly incomplete list that belongs to one object, such as a router's routes.

    It is deliberately not iterable. Callers use all() if they need every entry, or `known` if a subset will do.

    Attributes:
        label: The name of the list in messages.
        location: Where an operator can look the list up, such as an API path. Empty if there is no such place.
    """

    __slots__ = ("_entries", "_is_whole", "_pending_fill", "label", "location")

    def __init__(self, label: str) -> None:
        """Create a list that counts as unread until fill() is called."""
        self.label = label
        self.location = ""
        self._entries: list[T] | None = None
        self._is_whole = False
        self._pending_fill: Callable[[], None] | None = None

    def all(self) -> list[T]:
        """Return all entries, or raise NotRead if the list was not read in full."""
        self.require_whole()
        return self._entries or []

    def require_whole(self) -> None:
        """Raise NotRead unless the list was read in full."""
        if not self.is_whole:
            location = f" ({self.location})" if self.location else ""
            raise NotRead(f"{self.label} could not be read in full{location}")

    @property
    def known(self) -> list[T]:
        """The entries that were read. Others may exist."""
        self.load()
        return self._entries or []

    @property
    def was_read(self) -> bool:
        """Whether the list was read, at least partly."""
        self.load()
        return self._entries is not None

    @property
    def is_whole(self) -> bool:
        """Whether the list was read in full. This triggers any deferred decoding."""
        self.load()
        return self._is_whole

    def fill(self, entries: Iterable[T], is_whole: bool = True) -> None:
        """Replace the entries and mark the list as read. Pass is_whole=False if some entries are missing."""
        self._entries = list(entries)
        self._is_whole = is_whole

    def fill_on_demand(self, fill: Callable[[], None]) -> None:
        """Register a callback that fills the list when it is first used.

        A cloud may have a hundred thousand rules, and a single query needs to decode only a few of them.
        """
        self._pending_fill = fill

    def load(self) -> None:
        """Run the callback registered with fill_on_demand(), if it has not run yet."""
        if self._pending_fill:
            fill, self._pending_fill = self._pending_fill, None
            fill()

    def mark_incomplete(self) -> None:
        """Record that entries may be missing, so that all() raises NotRead."""
        self._is_whole = False


def unread(label: str) -> Any:
    """Declare a Struct field that defaults to an unread PartialListing, called `label` in messages."""
    return field(default_factory=lambda: PartialListing(label))


class PartialCatalog[T](dict[str, T]):
    """A possibly incomplete dictionary of all objects of one kind, by UUID.

    A missing key does not prove that the object does not exist: use lacks() for that.

    Attributes:
        label: The name of the catalog in messages.
        was_read: Whether the objects were listed, at least partly.
        is_whole: Whether the source returned every object. Some may still be malformed.
        malformed: The UUIDs of objects that exist but could not be decoded.
        absent: The UUIDs that were requested individually and turned out not to exist.
    """

    def __init__(self, label: str) -> None:
        super().__init__()
        self.label = label
        self.was_read = False
        self.is_whole = False
        self.malformed: set[str] = set()
        self.absent: Collection[str] = ()

    def fill(self, objects: Iterable[Any], is_whole: bool = True) -> None:
        """Add objects under their `id` and mark the catalog as read. Pass is_whole=False if some objects are missing."""
        self.update((entry.id, entry) for entry in objects)
        self.was_read = True
        self.is_whole = is_whole

    @property
    def is_intact(self) -> bool:
        """Whether every object was read, and none is malformed."""
        return self.is_whole and not self.malformed

    def all(self) -> list[T]:
        """Return all objects, or raise NotRead if any is unread or malformed."""
        if not self.is_intact:
            raise NotRead(f"{self.label} could not be read in full")
        return list(self.values())

    def lacks(self, uuid: str) -> bool:
        """Return whether an object is known not to exist, because a complete listing or a request for its UUID did not find it."""
        if uuid in self or uuid in self.malformed:
            return False
        return self.is_whole or uuid in self.absent


class OwnerCatalog[T](PartialCatalog[T]):
    """A catalog of objects that own lists, such as routers with their routes.

    A reference to an unlisted object resolves to a stub: a placeholder that `make_stub` builds from the UUID alone.
    """

    def __init__(self, label: str, make_stub: Callable[[str], T]) -> None:
        super().__init__(label)
        self._make_stub = make_stub
        self.stubs: dict[str, T] = {}

    def resolve(self, uuid: str) -> T:
        """Return the object with this UUID or, if it is not listed, a stub that has only the UUID.

        A stub's lists, such as a router's routes, count as unread unless the source returned them separately.
        """
        if uuid in self:
            return self[uuid]
        if uuid not in self.stubs:
            self.stubs[uuid] = self._make_stub(uuid)
        return self.stubs[uuid]

    def with_stubs(self) -> list[T]:
        """Return the listed objects, followed by the placeholders that resolve() has created for unlisted ones."""
        return [*self.values(), *self.stubs.values()]

    def concatenate(self, label: str, list_of: Callable[[T], PartialListing[Any]]) -> PartialListing[Any]:
        """Join one list from each object, such as each router's routes, into a single list.

        The result counts as read if any part was read, and as complete only if all objects and their lists were read in full.

        Args:
            label: The name of the joined list in messages.
            list_of: A function that selects the list from an object.
        """
        lists = [list_of(owner) for owner in self.with_stubs()]
        is_whole = self.is_intact and all(list_of(owner).is_whole for owner in self.values())
        return concatenate(label, lists, is_whole)


def concatenate[T](label: str, lists: Collection[PartialListing[T]], is_whole: bool) -> PartialListing[T]:
    """Join several lists into one, which counts as read if any of them was read.

    Args:
        label: The name of the joined list in messages.
        is_whole: Whether to mark the joined list as complete.
    """
    joined: PartialListing[T] = PartialListing(label)
    if any(part.was_read for part in lists):
        joined.fill((entry for part in lists for entry in part.known), is_whole)
    return joined


def catalog(label: str, make_stub: Callable[[str], Any] | None = None) -> Any:
    """Declare a Struct field that defaults to an unread catalog, called `label` in messages.

    Args:
        make_stub: A function that builds a placeholder from the UUID of an unlisted object. If given, the field is an OwnerCatalog.
    """
    return field(default_factory=lambda: OwnerCatalog(label, make_stub) if make_stub else PartialCatalog(label))
