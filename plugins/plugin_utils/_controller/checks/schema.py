# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The shape of facts: which paths their JSON Schema has, and what lies there."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec import Struct

from ..schema import Schema, types_of


class ValueShape(Struct, frozen=True):
    """One value as its schema describes it: its types, fields and items. Schemas of facts have no $ref and no anyOf."""

    schema: Schema

    def types(self) -> frozenset[str]:
        """JSON type names without null; "number" stands for integers too. Empty when the schema names none."""
        types = types_of(self.schema)
        if "integer" in types:
            types.add("number")
        return frozenset(types - {"integer", "null"})

    def enum(self) -> tuple[Any, ...] | None:
        """The values that are allowed, when the schema lists them."""
        if "enum" not in self.schema:
            return None
        return tuple(value for value in self.schema["enum"] if value is not None)

    def fields(self) -> list[str]:
        return sorted(self.schema.get("properties", ()))

    def field(self, name: str) -> ValueShape | None:
        """The shape of one field of an object; None when the schema knows no such field."""
        if "properties" in self.schema:
            return _shape(self.schema["properties"].get(name))
        return _shape(self.schema.get("additionalProperties"))

    def items(self) -> ValueShape | None:
        """The shape of the elements of a list; None when this is not a list of known elements."""
        return _shape(self.schema.get("items"))


def _shape(schema: Any) -> ValueShape | None:
    return ValueShape(schema) if isinstance(schema, Mapping) else None
