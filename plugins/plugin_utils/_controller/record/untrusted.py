# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate values from a record's JSON files, which may be damaged or edited and so may have any type."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from types import UnionType
from typing import Any, get_args, get_origin, get_type_hints

import msgspec

from ..schema import FileError, convert

# Marks a bool or str field, as in Annotated[bool, COERCED], that must not be dropped because that could make the verdict look better.
# A value of the wrong type is reported, and converted with bool() or str().
COERCED = "coerced"


def as_dict(value: Any) -> dict[str, Any]:
    """Return the value if it is a dict, otherwise an empty dict."""
    return value if isinstance(value, dict) else {}


def salvage[T](content: dict[str, Any], expected_type: type[T], report: Callable[[str], None]) -> T:
    """Convert parsed JSON to a Struct, dropping invalid fields and elements instead of failing.

    Args:
        content: The parsed JSON. Unknown keys are ignored.
        expected_type: A Struct class whose fields all have defaults.
        report: Called with one line for each invalid value, such as "hosts.gw1.groups: is text, not a list".
    """

    def valid_part(value: Any, value_type: Any, path: str) -> Any:
        """Convert a value to `value_type`, retrying without its invalid parts, and return UNSET if nothing is usable.

        `path` locates the value in error messages, as in ".hosts.gw1".
        """
        with suppress(msgspec.ValidationError, UnicodeError):
            return msgspec.convert(value, value_type)
        try:
            return convert(without_invalid_parts(value, value_type, path), value_type, path.removeprefix("."))
        except FileError as error:
            report(str(error))
        type_arguments = get_args(value_type)
        if COERCED in type_arguments:
            bool_or_str = type_arguments[0]
            return bool_or_str(value)
        return msgspec.UNSET

    def without_invalid_parts(value: Any, value_type: Any, path: str) -> Any:
        """Return a list or dict without the members that do not match `value_type`, and any other value unchanged."""
        if get_origin(value_type) is UnionType:
            value_type = get_args(value_type)[0]  # containers occur in unions only as `X | None`
        if isinstance(value, list) and get_origin(value_type) is list:
            elements = (valid_part(element, get_args(value_type)[0], f"{path}[{number}]") for number, element in enumerate(value, 1))
            return [element for element in elements if element is not msgspec.UNSET]
        if isinstance(value, dict):
            types = _types_by_key(value, value_type)
            parts = {key: valid_part(part, types[key], f"{path}.{key}") for key, part in value.items() if key in types}
            return {key: part for key, part in parts.items() if part is not msgspec.UNSET}
        return value

    salvaged: T = valid_part(content, expected_type, "")
    return salvaged


def _types_by_key(value: dict[str, Any], expected_type: Any) -> dict[str, Any]:
    """Return the expected type for each key of a JSON object: V for a dict[str, V], or the field types for a Struct.

    Other generic types, such as list[str], have no keys and give an empty result.
    """
    if get_origin(expected_type) is dict:
        return dict.fromkeys(value, get_args(expected_type)[1])
    return {} if get_origin(expected_type) else get_type_hints(expected_type, include_extras=True)
