# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Declare the fields of the topology model, and convert the model to plain data.

One declaration gives a field's type, its description, its name in each source, and the function that normalises its value:

    mac: Annotated[str | None, "MAC address.", Keys("port_mac", "hwAddr", "portMac", lower)] = None

A field without a default is required. sources/decoding.py reads these declarations, and data_type() documents them.
tools/generate_nsdb_fields.py derives from them what may leave a host, and which text redaction keeps.
The functions that normalise a value raise ValueError or TypeError if it is malformed.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Collection, Sequence
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, TypedDict, Union, get_args, get_origin, get_type_hints

from msgspec import Struct, StructMeta

from ...model import Feature
from ...network.ip import parse_address, parse_network
from .kinds import KindCatalog
from .partial_collections import OwnerCatalog, PartialCatalog, PartialListing

Dialect = Literal["v5", "legacy", "api"]

_MAC = re.compile(r"[0-9a-f]{1,2}(?::[0-9a-f]{1,2}){5}")


class Keys(Struct, frozen=True):
    """The key under which each source stores a field, or "" if that source lacks the field.

    "a|b" means whichever of the two keys is set, "a.b" means b nested in a, and "a/b" builds a prefix from the address a and the length b.

    Attributes:
        v5: The key in NSDB of MidoNet 5.x.
        legacy: The key in NSDB up to 2015.06.
        api: The key in the REST API.
        normalise: A function that validates and converts the raw value.
        is_text: The value is a name or a word, which the record must keep. Otherwise redaction keeps only numbers, UUIDs and addresses.
        is_secret: The value must not leave the host, which prints true in its place.
    """

    v5: str = ""
    legacy: str = ""
    api: str = ""
    normalise: Callable[[Any], Any] | None = None
    is_text: bool = False
    is_secret: bool = False


class InvertedBy(Keys, frozen=True):
    """The keys of the flag that negates one of a rule's match fields."""


class PartOf(Struct, frozen=True):
    """A field's mark that an object which sets it uses a feature that is not simulated. The feature then has a line among the functions.

    Attributes:
        value: The only value that counts, if not any does.
    """

    feature: Feature
    value: str | None = None


def named(key: str, normalise: Callable[[Any], Any] | None = None, *, is_text: bool = False) -> Keys:
    """Return the Keys of a field that has the same name in both NSDB formats and in the API."""
    return Keys(key, key, key, normalise, is_text=is_text)


NAME = named("name", is_text=True)
PROJECT = Keys("tenant_id", "properties.tenant_id", "tenantId", is_text=True)
ADMIN_STATE = Keys("admin_state_up", "adminStateUp", "adminStateUp")


def lower(text: str) -> str | None:
    """Return a string in lower case, or None if it is empty. Any other type raises TypeError."""
    return str.lower(text) or None


def positive(number: int) -> int | None:
    """Return the number if it is positive, and None otherwise. MidoNet writes 0 or -1 for "not set"."""
    return number if number > 0 else None


def mac_address(text: str) -> str:
    """Validate a colon-separated MAC address, and return it in lower case.

    Raises:
        ValueError: The address is malformed.
    """
    mac = str.lower(text)
    if not _MAC.fullmatch(mac):
        raise ValueError("not a MAC address")
    return mac


def ip_address(text: str) -> str:
    """Validate an IPv4 or IPv6 address, and return it unchanged.

    This uses inet_pton(), because netaddr would take seconds for all the addresses of a cloud.

    Raises:
        ValueError: The address is malformed.
    """
    try:
        socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text)
    except OSError:
        raise ValueError("not an IP address") from None
    return text


def ip_prefix(text: str) -> str:
    """Validate a CIDR prefix, and return it in the format of MidoNet's API.

    The address "::" is written in full. A missing length becomes /0, because protobuf omits a length of 0.

    Raises:
        ValueError: The prefix is malformed.
    """
    address, _slash, length = str.partition(text, "/")
    in_full = "0:0:0:0:0:0:0:0" if address == "::" else address
    prefix = f"{in_full}/{length or 0}"
    parse_network(prefix)  # raises if the prefix is malformed
    return prefix


def shortest_address(text: str) -> str:
    """Validate an address, and abbreviate IPv6 as Neutron does. MidoNet's copy has IPv6 addresses in full."""
    return str(parse_address(text)) if ":" in text else ip_address(text)


# The model as plain data, for modules and checks. Only fields with a description are included, which leaves out links and caches.


@cache
def declared_fields(model_class: Any) -> dict[str, tuple[Any, ...]]:
    """Return the Annotated fields of a model class, as {name: (type, description, any Keys…)}."""
    return {name: tuple(part for part in parts if not isinstance(part, PartOf)) for name, parts in _annotations(model_class).items()}


def _annotations(model_class: Any) -> dict[str, tuple[Any, ...]]:
    hints = get_type_hints(model_class, include_extras=True)
    return {name: get_args(hint) for name, hint in hints.items() if get_origin(hint) is Annotated}


@cache
def feature_marks(model_class: Any) -> list[tuple[str, PartOf]]:
    """Return (field name, mark) for each field of a model class that is declared as a part of a feature."""
    return [(name, part) for name, parts in _annotations(model_class).items() for part in parts if isinstance(part, PartOf)]


def feature_of(entry: Any) -> Feature | None:
    """Return the feature that an object of the model uses according to its fields' marks, or None."""
    for name, mark in feature_marks(entry.__class__):
        value = getattr(entry, name)
        if value and mark.value in (None, value):
            return mark.feature
    return None


def as_data(value: Any) -> Any:
    """Recursively convert any part of the model to plain dicts and lists.

    A collection that was not read in full becomes None, so that it is not mistaken for a shorter, complete one.
    """
    if isinstance(value, PartialListing):
        return as_data(value.known) if value.is_whole else None
    if isinstance(value, PartialCatalog):
        return as_data(list(value.values())) if value.is_whole else None
    if isinstance(value, frozenset):
        return sorted(value)
    if isinstance(value, (list, tuple)):
        return list(map(as_data, value))
    if isinstance(value, Struct):
        return {name: as_data(getattr(value, name)) for name in declared_fields(value.__class__)}
    return value


def data_type(hint: Any) -> Any:
    """Convert a type hint of the model to the type that as_data() returns for it, for documenting with schema_of().

    Model classes become TypedDicts, and collections that may be incomplete become optional lists.
    """
    origin = get_origin(hint)
    list_of: Any = list  # mypy rejects list[...] with a type that is computed at run time
    if origin in (PartialListing, PartialCatalog, OwnerCatalog, KindCatalog):
        return list_of[data_type(inner_type(hint))] | None
    if origin in (list, Sequence, Collection):
        return list_of[data_type(inner_type(hint))]
    if origin in (Union, UnionType):
        return data_type(inner_type(hint)) | None
    return _typed_dict_of(hint) if isinstance(hint, StructMeta) else hint


def inner_type(hint: Any) -> Any:
    """Return X for a type hint such as list[X] or X | None."""
    return next(argument for argument in get_args(hint) if argument is not NoneType)


def _typed_dict_of(model_class: Any) -> Any:
    """Build a TypedDict that describes a model class as plain data, with the class's docstring and field descriptions."""
    fields = {name: Annotated[data_type(hint), description] for name, (hint, description, *_keys) in declared_fields(model_class).items()}
    typed_dict = TypedDict(model_class.__name__, fields)  # type: ignore[misc]
    typed_dict.__doc__ = model_class.__doc__
    return typed_dict
