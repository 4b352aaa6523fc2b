# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists that know how much of them was read, so that an empty one is never mistaken for one that nobody saw."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Any, Generic, TypeVar

from msgspec import field

T = TypeVar("T")
Key = TypeVar("Key")


class NotSimulated(Exception):
    """The simulation cannot go on. The message is a clause that says why."""


class NotRead(NotSimulated):
    """The answer depends on a list that was not read in full."""


class PartialListing(Generic[T]):
    """A list that belongs to one object, such as a router's routes. It cannot be iterated: the caller chooses all() or `known`.

    label     what messages call it
    location  where its source keeps it, if an operator can look there
    """

    __slots__ = ("_entries", "_is_whole", "_pending_fill", "label", "location")

    def __init__(self, label: str) -> None:
        self.label = label
        self.location = ""
        self._entries: list[T] | None = None
        self._is_whole = False
        self._pending_fill: Callable[[], None] | None = None

    def all(self) -> list[T]:
        """Every entry. Raises NotRead."""
        self.require_whole()
        return self._entries or []

    def require_whole(self) -> None:
        """Raises NotRead unless every entry was read."""
        if not self.is_whole:
            location = f" ({self.location})" if self.location else ""
            raise NotRead(f"{self.label} could not be read in full{location}")

    @property
    def known(self) -> list[T]:
        """The entries that were read. That one is not among them proves nothing."""
        self.load()
        return self._entries or []

    @property
    def was_read(self) -> bool:
        """Whether the source gave the list, in full or in part."""
        self.load()
        return self._entries is not None

    @property
    def is_whole(self) -> bool:
        self.load()
        return self._is_whole

    def fill(self, entries: Iterable[T], is_whole: bool = True) -> None:
        self._entries = list(entries)
        self._is_whole = is_whole

    def fill_on_demand(self, fill: Callable[[], None]) -> None:
        """Put off `fill` until the list is first used. One question needs a few of a cloud's hundred thousand rules."""
        self._pending_fill = fill

    def load(self) -> None:
        """Do what fill_on_demand() has put off, if anything."""
        if self._pending_fill:
            fill, self._pending_fill = self._pending_fill, None
            fill()

    def mark_incomplete(self) -> None:
        self._is_whole = False


def unread(label: str) -> Any:
    """The default of a field that is a Listing."""
    return field(default_factory=lambda: PartialListing(label))


class PartialCatalog(dict[str, T]):
    """All objects of one kind that were read, by UUID. To conclude that one does not exist, ask lacks().

    was_read   the source gave the list, in full or in part
    is_whole   it gave every object, although some may be malformed
    malformed  UUIDs of the objects that exist, and could not be decoded
    absent     UUIDs that the source was asked for, and does not have
    """

    def __init__(self, label: str) -> None:
        super().__init__()
        self.label = label
        self.was_read = False
        self.is_whole = False
        self.malformed: set[str] = set()
        self.absent: Collection[str] = ()

    def fill(self, objects: Iterable[Any], is_whole: bool = True) -> None:
        self.update((entry.id, entry) for entry in objects)
        self.was_read = True
        self.is_whole = is_whole

    @property
    def is_intact(self) -> bool:
        """Whether every object was read, and none is malformed."""
        return self.is_whole and not self.malformed

    def all(self) -> list[T]:
        """Every object. Raises NotRead."""
        if not self.is_intact:
            raise NotRead(f"{self.label} could not be read in full")
        return list(self.values())

    def lacks(self, uuid: str) -> bool:
        """Whether an object is known not to exist."""
        if uuid in self or uuid in self.malformed:
            return False
        return self.is_whole or uuid in self.absent


class OwnerCatalog(PartialCatalog[T]):
    """A catalog of objects that have lists of their own. A reference to one that is not listed leads to a stub, which has only its UUID."""

    def __init__(self, label: str, make_stub: Callable[[str], T]) -> None:
        super().__init__(label)
        self._make_stub = make_stub
        self.stubs: dict[str, T] = {}

    def resolve(self, uuid: str) -> T:
        """The object, or its stub. A stub's lists are unread, unless the source gave them without their owner."""
        if uuid in self:
            return self[uuid]
        if uuid not in self.stubs:
            self.stubs[uuid] = self._make_stub(uuid)
        return self.stubs[uuid]

    def with_stubs(self) -> list[T]:
        return [*self.values(), *self.stubs.values()]

    def concatenate(self, label: str, list_of: Callable[[T], PartialListing[Any]]) -> PartialListing[Any]:
        """One list of each object, such as the routes of each router, as a single list. It counts as read if any of them was."""
        lists = [list_of(owner) for owner in self.with_stubs()]
        is_whole = self.is_intact and all(list_of(owner).is_whole for owner in self.values())
        return concatenate(label, lists, is_whole)


def concatenate(label: str, lists: Collection[PartialListing[T]], is_whole: bool) -> PartialListing[T]:
    """Several lists as one, which counts as read if any of them was."""
    joined: PartialListing[T] = PartialListing(label)
    if any(part.was_read for part in lists):
        joined.fill((entry for part in lists for entry in part.known), is_whole)
    return joined


def catalog(label: str, make_stub: Callable[[str], Any] | None = None) -> Any:
    """The default of a field that is a Catalog, or with make_stub an OwnerCatalog."""
    return field(default_factory=lambda: OwnerCatalog(label, make_stub) if make_stub else PartialCatalog(label))


def group_by(objects: Iterable[T], key: Callable[[T], Key | None]) -> dict[Key, list[T]]:
    """The objects by their key, in their order. Those without a key are under ""."""
    groups: dict[Any, list[T]] = defaultdict(list)
    for entry in objects:
        groups[key(entry) or ""].append(entry)
    return dict(groups)
