"""Test how schemas are derived from record types."""

from __future__ import annotations

from typing import Annotated, Literal, TypedDict

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of


class Inner(TypedDict):
    """A record in a record."""

    state: Annotated[Literal["up", "down"] | None, "Its state."]


class Outer(TypedDict, total=False):
    names: Annotated[list[str], "Its names."]
    inner: Inner | None
    by_name: Annotated[dict[str, float], "Seconds by name."]


def test_the_schema_of_a_typed_dict_has_its_fields_their_types_and_their_descriptions() -> None:
    state = {"type": ["string", "null"], "enum": ["up", "down", None], "description": "Its state."}
    inner = {"required": ["state"], "properties": {"state": state}, "description": "A record in a record."}
    assert schema_of(Outer) == {
        "type": "object",
        "additionalProperties": False,
        "required": [],
        "properties": {
            "names": {"type": "array", "items": {"type": "string"}, "description": "Its names."},
            "inner": {"type": ["object", "null"], "additionalProperties": False, **inner},
            "by_name": {"type": "object", "additionalProperties": {"type": "number"}, "description": "Seconds by name."},
        },
    }
