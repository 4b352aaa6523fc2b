# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The door of the model: one object of a source is validated and decoded, as its class declares (model/fields.py)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from types import UnionType
from typing import Any, TypeVar, Union, get_origin

from msgspec import Struct, StructMeta

from .....module_utils._host.connectivity.probe_resources import has_test_id
from ..model.fields import Dialect, Keys, declared_fields, inner_type

T = TypeVar("T")
Raw = dict[str, Any]  # an object as its source has it


class Malformed(ValueError):
    """An object lacks a required field, or has a value of the wrong form."""


class FieldReader(Struct, frozen=True):
    """How to read one field of the model from the source's key `key`. inner_key and length_key are the b of "a.b" and "a/b" in Keys."""

    field: str
    key: str
    inner_key: str
    length_key: str
    normalise: Callable[[Any], Any] | None
    value_type: Any
    validate: Callable[[Any], Any]

    def read(self, raw: Raw) -> Any:
        """The field's value; None if it is not set. Raises ValueError or TypeError."""
        value = raw[self.key]
        if value is not None and self.inner_key:
            value = checked(dict, value).get(self.inner_key)
        if value is not None and self.length_key:
            value = f"{value}/{checked(int, raw.get(self.length_key))}"
        if value is not None and self.normalise:
            value = self.normalise(value)
        return value if value is None or value.__class__ is self.value_type else self.validate(value)


def decode(model_class: Callable[..., T], dialect: Dialect, raw: Raw, /, **given: Any) -> T:
    """An object of the model. given: fields that the source knows from elsewhere, such as from a node's path. Raises Malformed."""
    readers = readers_by_key(model_class, dialect)
    fields = {}
    try:
        for key in checked(dict, raw):
            for reader in readers.get(key, ()):
                value = reader.read(raw)
                if value is not None:
                    fields[reader.field] = value
        fields.update(given)
        return model_class(**fields)
    except (ValueError, TypeError, LookupError, OverflowError) as error:
        raise Malformed(str(error)) from error


def checked(expected: type[T], value: object) -> T:
    """The value, if it is of this type. True is no number here. Raises Malformed."""
    if not isinstance(value, expected) or (expected is int and isinstance(value, bool)):
        raise Malformed(f"{type(value).__name__} in place of {expected.__name__}")
    return value


def list_in(raw: Raw, key: str, element_type: type[T]) -> list[T]:
    """A list that is no field of the model; empty if it is not set. Raises Malformed."""
    if raw.get(key) is None:
        return []
    return [checked(element_type, element) for element in checked(list, raw[key])]


def is_test_object(entry: object) -> bool:
    """Whether a connectivity test has made this object, or the port that it is about. No check may take it for a part of the cloud."""
    return has_test_id(getattr(entry, "id", None) or getattr(entry, "port_id", None) or "")


@cache
def readers_by_key(model_class: Any, dialect: Dialect) -> dict[str, list[FieldReader]]:
    """A class's field readers, by the source's key. Objects set few fields, so decode() loops over their keys, not over all readers."""
    readers: dict[str, list[FieldReader]] = {}
    for field, (hint, _description, *markers) in declared_fields(model_class).items():
        for reader in _readers_of(field, hint, markers[0], dialect) if markers else ():
            readers.setdefault(reader.key, []).append(reader)
    return readers


def _readers_of(field: str, hint: Any, keys: Keys, dialect: Dialect) -> Iterator[FieldReader]:
    """One for each alternative name that the field has in this source."""
    alternatives = getattr(keys, dialect).split("|")
    value_type = inner_type(hint) if get_origin(hint) in (Union, UnionType) else hint
    for name in filter(None, alternatives):
        path, _slash, length_key = name.partition("/")
        key, _dot, inner_key = path.partition(".")
        yield FieldReader(field, key, inner_key, length_key, keys.normalise, value_type, _validator(value_type, dialect))


def _validator(hint: Any, dialect: Dialect) -> Callable[[Any], Any]:
    """A function that returns a value of this type, with nested objects decoded, and raises Malformed for any other."""
    if get_origin(hint) in (Union, UnionType):
        validate = _validator(inner_type(hint), dialect)
        return lambda value: None if value is None else validate(value)
    if get_origin(hint) in (list, Sequence):
        validate_element = _validator(inner_type(hint), dialect)
        return lambda value: list(map(validate_element, checked(list, value)))
    if isinstance(hint, StructMeta):
        return lambda value: value if isinstance(value, hint) else decode(hint, dialect, value)
    return partial(checked, hint)
