# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Declare a plain kind of object: one that has a UUID and a ZooKeeper node of its own (docs/internals/extending.md).

The declaration is a field of Services. The programs that read NSDB, the loaders of all sources and the names in messages follow it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from msgspec import Struct, field

from .partial_collections import PartialCatalog


class Kind(Struct, frozen=True):
    """Where the objects of one kind are stored, and what they are called.

    Attributes:
        model_class: The class of the decoded objects. Its fields say what is read.
        node: The kind's class in NSDB, such as "Pool". MidoNet 5.x stores the objects at models/NODE/UUID.
        noun: What a message calls one object, such as "pool".
        legacy_folder: The objects' folder in NSDB up to 2015.06. If it is empty, the kind is not read there.
        api_path: The path of their list in the REST API, which a command must request. If it is empty, the kind is not read there.
        is_in_every_part: A partial read of NSDB includes all of these objects.
    """

    model_class: Callable[..., Any]
    node: str
    noun: str
    legacy_folder: str = ""
    api_path: str = ""
    is_in_every_part: bool = False


class KindCatalog[T](PartialCatalog[T]):
    """A catalog that the sources fill according to its `kind`. It stays unread if the source or the record does not have that kind."""

    def __init__(self, label: str, kind: Kind) -> None:
        super().__init__(label)
        self.kind = kind


def catalog_of(kind: Kind, label: str = "") -> Any:
    """Declare a Struct field that holds the objects of a kind, and defaults to an unread catalog.

    Args:
        label: The name of the catalog in messages. By default it is "the list of", and the noun with an "s".
    """
    return field(default_factory=lambda: KindCatalog(label or f"the list of {kind.noun}s", kind))
