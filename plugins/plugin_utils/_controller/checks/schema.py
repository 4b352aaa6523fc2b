# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Navigate the JSON Schema of the facts, to validate the paths and types in expressions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec import Struct

from ..schema import Schema, types_of


class ValueShape(Struct, frozen=True):
    """One value as its schema describes it: its types, fields and items. Schemas of facts have no $ref and no anyOf."""

    schema: Schema

    def types(self) -> frozenset[str]:
        """Return the value's JSON types, without "null" and with "integer" reported as "number". Empty if the schema names none."""
        types = types_of(self.schema)
        if "integer" in types:
            types.add("number")
        return frozenset(types - {"integer", "null"})

    def enum(self) -> tuple[Any, ...] | None:
        """Return the allowed values other than null, or None if the schema has no enum."""
        if "enum" not in self.schema:
            return None
        return tuple(value for value in self.schema["enum"] if value is not None)

    def fields(self) -> list[str]:
        """Return the sorted names of an object's declared fields. Empty for any other type."""
        return sorted(self.schema.get("properties", ()))

    def field(self, name: str) -> ValueShape | None:
        """Return the shape of an object's field, or None if there is no such field. A mapping with free keys accepts any name."""
        if "properties" in self.schema:
            return _shape(self.schema["properties"].get(name))
        return _shape(self.schema.get("additionalProperties"))

    def items(self) -> ValueShape | None:
        """Return the shape of a list's elements, or None if this is not a list or its elements have no schema."""
        return _shape(self.schema.get("items"))


def _shape(schema: Any) -> ValueShape | None:
    """Wrap a subschema in a ValueShape, or return None if it is absent or just a boolean."""
    return ValueShape(schema) if isinstance(schema, Mapping) else None
