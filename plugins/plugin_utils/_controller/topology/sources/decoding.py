# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate raw objects from any source and decode them into model classes, following the declarations of model/fields.py."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from types import UnionType
from typing import Any, Union, get_origin

from msgspec import Struct, StructMeta

from .....module_utils._host.connectivity.probe_resources import has_test_id
from ..model.fields import Dialect, Keys, declared_fields, inner_type

Raw = dict[str, Any]  # an undecoded object from NSDB or an API


class Malformed(ValueError):
    """An object lacks a required field, or has a value of the wrong form."""


class FieldReader(Struct, frozen=True):
    """A reader that extracts one model field from a raw object.

    Attributes:
        field: The field's name in the model class.
        key: The key in the raw object.
        inner_key: For a declaration "a.b", the key b inside the nested object a. Otherwise empty.
        length_key: For a declaration "a/b", the key b that holds the prefix length of the address a. Otherwise empty.
    """

    field: str
    key: str
    inner_key: str
    length_key: str
    normalise: Callable[[Any], Any] | None
    value_type: Any
    validate: Callable[[Any], Any]

    def read(self, raw: Raw) -> Any:
        """Extract, normalise and validate the field's value, or return None if it is not set.

        The value may be inside a nested object (`inner_key`), or be an address whose prefix length has its own key (`length_key`).

        Raises:
            ValueError: The value is invalid.
            TypeError: The value has a type that the normaliser cannot handle.
        """
        value = raw[self.key]
        if value is not None and self.inner_key:
            value = require_type(dict, value).get(self.inner_key)
        if value is not None and self.length_key:
            value = f"{value}/{require_type(int, raw.get(self.length_key))}"
        if value is not None and self.normalise:
            value = self.normalise(value)
        if value is None or value.__class__ is self.value_type:
            return value
        return self.validate(value)


def decode[T](model_class: Callable[..., T], dialect: Dialect, raw: Raw, /, **extra_fields: Any) -> T:
    """Validate a raw object and convert it to an instance of `model_class`. Unknown keys and null values are ignored.

    Args:
        dialect: The source whose key names apply: "v5" or "legacy" for NSDB, or "api".
        extra_fields: Model fields that the caller knows from elsewhere, such as a node's path. They override the decoded values.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    readers = readers_by_key(model_class, dialect)
    fields = {}
    try:
        for key in require_type(dict, raw):
            for reader in readers.get(key, ()):
                value = reader.read(raw)
                if value is not None:
                    fields[reader.field] = value
        fields.update(extra_fields)
        return model_class(**fields)
    except (ValueError, TypeError, LookupError, OverflowError) as error:
        raise Malformed(str(error)) from error


def require_type[T](expected: type[T], value: object) -> T:
    """Return `value` if it has the expected type, and otherwise raise Malformed. A bool does not count as an int."""
    if not isinstance(value, expected) or (expected is int and isinstance(value, bool)):
        raise Malformed(f"{type(value).__name__} in place of {expected.__name__}")
    return value


def list_in[T](raw: Raw, key: str, element_type: type[T]) -> list[T]:
    """Return the list under `key` in a raw object, or an empty list if the key is missing or null.

    Raises:
        Malformed: The value is not a list of `element_type`.
    """
    if raw.get(key) is None:
        return []
    return [require_type(element_type, element) for element in require_type(list, raw[key])]


def is_test_object(entry: object) -> bool:
    """Return whether an object, or the port that it refers to, was created by this collection's connectivity test.

    Checks must not treat these temporary objects as part of the cloud.
    """
    return has_test_id(getattr(entry, "id", None) or getattr(entry, "port_id", None) or "")


@cache
def readers_by_key(model_class: Any, dialect: Dialect) -> dict[str, list[FieldReader]]:
    """Return the readers for a model class's fields, indexed by the key that they read in one source format (`dialect`).

    Most objects set only a few fields, so decode() loops over an object's keys rather than over all readers.
    """
    readers: dict[str, list[FieldReader]] = {}
    for field, (hint, _description, *markers) in declared_fields(model_class).items():
        if not markers:  # the field has no Keys annotation, so it is not read from the raw object
            continue
        keys = markers[0]
        for reader in _readers_of(field, hint, keys, dialect):
            readers.setdefault(reader.key, []).append(reader)
    return readers


def _readers_of(field: str, hint: Any, keys: Keys, dialect: Dialect) -> Iterator[FieldReader]:
    """Yield a reader for each key that can hold a model field in one source format (`dialect`).

    Args:
        hint: The field's type annotation.
        keys: The field's keys in each format. "a|b" lists alternatives, "a.b" is a nested key, and "a/b" is an address with a separate
            prefix length. An empty string means that the format does not have the field.
    """
    alternatives = getattr(keys, dialect).split("|")
    value_type = inner_type(hint) if get_origin(hint) in (Union, UnionType) else hint
    for name in filter(None, alternatives):
        path, _slash, length_key = name.partition("/")
        key, _dot, inner_key = path.partition(".")
        yield FieldReader(field, key, inner_key, length_key, keys.normalise, value_type, _validator(value_type, dialect))


def _validator(hint: Any, dialect: Dialect) -> Callable[[Any], Any]:
    """Build a function that validates a raw value against a type annotation.

    That function returns the value, with nested objects decoded from the source format `dialect`, or raises Malformed.
    """
    if get_origin(hint) in (Union, UnionType):
        validate = _validator(inner_type(hint), dialect)
        return lambda value: None if value is None else validate(value)
    if get_origin(hint) in (list, Sequence):
        validate_element = _validator(inner_type(hint), dialect)
        return lambda value: list(map(validate_element, require_type(list, value)))
    if isinstance(hint, StructMeta):
        return lambda value: value if isinstance(value, hint) else decode(hint, dialect, value)
    return partial(require_type, hint)
