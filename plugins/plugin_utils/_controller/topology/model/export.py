# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The model as plain data, for modules and checks. It has the fields with a description, so links and caches are left out."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import is_dataclass
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, TypedDict, Union, get_args, get_origin, get_type_hints

from .listing import Catalog, Listing, OwnerCatalog


@cache
def declared_fields(model_class: Any) -> dict[str, tuple[Any, ...]]:
    """By name, the arguments of each Annotated field: its type, its description, and its Keys if it has any."""
    hints = get_type_hints(model_class, include_extras=True)
    return {name: get_args(hint) for name, hint in hints.items() if get_origin(hint) is Annotated}


def as_data(value: Any) -> Any:
    """Any part of the model as dicts and lists. A list that was not read in full becomes None, lest it look shorter than it is."""
    if isinstance(value, Listing):
        return as_data(value.known) if value.is_whole else None
    if isinstance(value, Catalog):
        return as_data(list(value.values())) if value.is_whole else None
    if isinstance(value, frozenset):
        return sorted(value)
    if isinstance(value, (list, tuple)):
        return list(map(as_data, value))
    if is_dataclass(value):
        return {name: as_data(getattr(value, name)) for name in declared_fields(value.__class__)}
    return value


def data_type(hint: Any) -> Any:
    """The type of what as_data() makes of a value of this type, in the form that schema_of() takes."""
    origin = get_origin(hint)
    list_of: Any = list
    if origin in (Listing, Catalog, OwnerCatalog):
        return list_of[data_type(inner_type(hint))] | None
    if origin in (list, Sequence, Collection):
        return list_of[data_type(inner_type(hint))]
    if origin in (Union, UnionType):
        return data_type(inner_type(hint)) | None
    return _typed_dict_of(hint) if is_dataclass(hint) else hint


def inner_type(hint: Any) -> Any:
    """The X of list[X], or of X | None."""
    return next(argument for argument in get_args(hint) if argument is not NoneType)


def _typed_dict_of(model_class: Any) -> Any:
    fields = {name: Annotated[data_type(hint), description] for name, (hint, description, *_keys) in declared_fields(model_class).items()}
    typed_dict = TypedDict(model_class.__name__, fields)  # type: ignore[misc]
    typed_dict.__doc__ = model_class.__doc__
    return typed_dict
