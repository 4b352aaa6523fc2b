# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A field is declared once: its type, its description, its name in each source, and how its value is normalised.

    mac: Annotated[str | None, "MAC address.", Keys("port_mac", "hwAddr", "portMac", lower)] = None

A field without a default is required. sources/decoding.py reads these declarations, and data_type() documents them.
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

from ...network.ip import parse_address, parse_network
from .partial_collections import OwnerCatalog, PartialCatalog, PartialListing

Dialect = Literal["v5", "legacy", "api"]

_MAC = re.compile(r"[0-9a-f]{1,2}(?::[0-9a-f]{1,2}){5}")


class Keys(Struct, frozen=True):
    """A field's name in NSDB of 5.x, in NSDB up to 2015.06, and in the API; empty where that source lacks it.

    "a|b" is whichever of the two is set, "a.b" is b inside of a, and "a/b" is a network from its address a and its prefix length b.
    """

    v5: str = ""
    legacy: str = ""
    api: str = ""
    normalise: Callable[[Any], Any] | None = None


class InvertedBy(Keys, frozen=True):
    """The names of the flag that negates a match of a rule."""


def named(key: str, normalise: Callable[[Any], Any] | None = None) -> Keys:
    """For a field that has the same name in every source."""
    return Keys(key, key, key, normalise)


PROJECT = Keys("tenant_id", "properties.tenant_id", "tenantId")
ADMIN_STATE = Keys("admin_state_up", "adminStateUp", "adminStateUp")


def lower(text: str) -> str | None:
    return str.lower(text) or None


def positive(number: int) -> int | None:
    """MidoNet writes 0 or -1 for "not set"."""
    return number if number > 0 else None


def mac_address(text: str) -> str:
    """In lower case."""
    mac = str.lower(text)
    if not _MAC.fullmatch(mac):
        raise ValueError("not a MAC address")
    return mac


def ip_address(text: str) -> str:
    """Validate an IPv4 or IPv6 address, and return it unchanged. netaddr would take seconds for all addresses of a cloud."""
    try:
        socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text)
    except OSError:
        raise ValueError("not an IP address") from None
    return text


def ip_prefix(text: str) -> str:
    """Validate a network, and write it like the API: "::" in full, and with the length 0 that protobuf leaves out."""
    address, _slash, length = str.partition(text, "/")
    in_full = "0:0:0:0:0:0:0:0" if address == "::" else address
    prefix = f"{in_full}/{length or 0}"
    parse_network(prefix)  # which raises if it is malformed
    return prefix


def shortest_address(text: str) -> str:
    """Validate an address, and abbreviate IPv6 as Neutron does. MidoNet's copy has IPv6 addresses in full."""
    return str(parse_address(text)) if ":" in text else ip_address(text)


# The model as plain data, for modules and checks. It has the fields with a description, so links and caches are left out.


@cache
def declared_fields(model_class: Any) -> dict[str, tuple[Any, ...]]:
    """By name, the arguments of each Annotated field: its type, its description, and its Keys if it has any."""
    hints = get_type_hints(model_class, include_extras=True)
    return {name: get_args(hint) for name, hint in hints.items() if get_origin(hint) is Annotated}


def as_data(value: Any) -> Any:
    """Any part of the model as dicts and lists. A list that was not read in full becomes None, lest it look shorter than it is."""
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
    """The type of what as_data() makes of a value of this type, in the form that schema_of() takes."""
    origin = get_origin(hint)
    list_of: Any = list
    if origin in (PartialListing, PartialCatalog, OwnerCatalog):
        return list_of[data_type(inner_type(hint))] | None
    if origin in (list, Sequence, Collection):
        return list_of[data_type(inner_type(hint))]
    if origin in (Union, UnionType):
        return data_type(inner_type(hint)) | None
    return _typed_dict_of(hint) if isinstance(hint, StructMeta) else hint


def inner_type(hint: Any) -> Any:
    """The X of list[X], or of X | None."""
    return next(argument for argument in get_args(hint) if argument is not NoneType)


def _typed_dict_of(model_class: Any) -> Any:
    fields = {name: Annotated[data_type(hint), description] for name, (hint, description, *_keys) in declared_fields(model_class).items()}
    typed_dict = TypedDict(model_class.__name__, fields)  # type: ignore[misc]
    typed_dict.__doc__ = model_class.__doc__
    return typed_dict
