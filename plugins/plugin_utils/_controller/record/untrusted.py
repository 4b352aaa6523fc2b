# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Values from a record's JSON files, which may have any type."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from types import UnionType
from typing import Any, TypeVar, get_args, get_origin, get_type_hints

import msgspec

from ..schema import FileError, convert

T = TypeVar("T")

# Annotates a bool or str whose loss could improve a verdict. A value of another type is reported, and read with bool() or str().
COERCED = "coerced"


def as_dict(value: Any) -> dict[str, Any]:
    """The value if it is a mapping, else an empty one."""
    return value if isinstance(value, dict) else {}


def salvage(content: dict[str, Any], kind: type[T], report: Callable[[str], None]) -> T:
    """The content as a Struct whose fields all have defaults. Unknown keys are ignored.

    An invalid field or element is left out, and reported in one line: "hosts.gw1.groups: is text, not a list".
    """

    def valid_part(value: Any, value_kind: Any, place: str) -> Any:
        """The value as `value_kind`, without its invalid parts; UNSET if it is unusable. place: its path, for messages."""
        with suppress(msgspec.ValidationError, UnicodeError):
            return msgspec.convert(value, value_kind)
        try:
            return convert(without_invalid_parts(value, value_kind, place), value_kind, place.removeprefix("."))
        except FileError as error:
            report(str(error))
        arguments = get_args(value_kind)
        return arguments[0](value) if COERCED in arguments else msgspec.UNSET

    def without_invalid_parts(value: Any, value_kind: Any, place: str) -> Any:
        if get_origin(value_kind) is UnionType:
            value_kind = get_args(value_kind)[0]  # a container has no alternative but None
        if isinstance(value, list) and get_origin(value_kind) is list:
            elements = (valid_part(element, get_args(value_kind)[0], f"{place}[{number}]") for number, element in enumerate(value, 1))
            return [element for element in elements if element is not msgspec.UNSET]
        if isinstance(value, dict):
            kinds = _kinds_by_key(value, value_kind)
            parts = {key: valid_part(part, kinds[key], f"{place}.{key}") for key, part in value.items() if key in kinds}
            return {key: part for key, part in parts.items() if part is not msgspec.UNSET}
        return value

    salvaged: T = valid_part(content, kind, "")
    return salvaged


def _kinds_by_key(value: dict[str, Any], kind: Any) -> dict[str, Any]:
    if get_origin(kind) is dict:
        return dict.fromkeys(value, get_args(kind)[1])
    return {} if get_origin(kind) else get_type_hints(kind, include_extras=True)
