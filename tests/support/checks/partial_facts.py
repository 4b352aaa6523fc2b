"""Build host facts from only the fields that matter to a test."""

from __future__ import annotations

from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.facts import HostFacts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of, types_of

_EMPTY = {"array": [], "string": "", "integer": 0, "number": 0.0, "boolean": False}


def complete(facts: dict[str, Any]) -> Any:
    """Fill in the missing fields with null where allowed, and otherwise with the empty value of their type."""
    return _filled(facts, schema_of(HostFacts))


def _filled(value: Any, schema: dict[str, Any]) -> Any:
    if isinstance(value, list):
        return [_filled(inner, schema["items"]) for inner in value]
    if not isinstance(value, dict):
        return value
    if "properties" not in schema:
        return {key: _filled(inner, schema["additionalProperties"]) for key, inner in value.items()}
    missing = {key: _empty_value(inner) for key, inner in schema["properties"].items() if key not in value}
    return {**missing, **{key: _filled(inner, schema["properties"][key]) for key, inner in value.items()}}


def _empty_value(schema: dict[str, Any]) -> Any:
    if "null" in types_of(schema):
        return None
    return _filled({}, schema) if schema["type"] == "object" else _EMPTY[schema["type"]]
