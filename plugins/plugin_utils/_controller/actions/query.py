# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The option `query` of all modules that return facts: a JMESPath expression, evaluated on the controller.

JMESPath returns null for a field that does not exist, so the fields of an expression are looked up in the schema of the result first.
"""

from __future__ import annotations

import importlib
import re
from collections.abc import Mapping
from typing import Any

import jmespath
import yaml

from ..run.errors import UserError, one_line
from ..schema import Schema, did_you_mean, types_of

_MODULES = f"{__name__.partition('.plugin_utils.')[0]}.modules"
# The schema is unknown, so any field is allowed.
_ANY: Schema = {}
_SAME_FIELDS = re.compile(r"Same fields as RV\(midonet\.diagnostics\.(\w+)#module:([\w.]+)\)")


class Query:
    """A parsed expression whose fields exist in the schema. Raises UserError, with one line, when it cannot be used."""

    def __init__(self, text: str, schema: Schema) -> None:
        try:
            self._expression = jmespath.compile(text)
        except ValueError as error:
            position = getattr(error, "lex_position", None)
            where = f" at character {position + 1}" if position is not None else ""
            raise UserError(f"query: syntax error{where} of {text!r}; see https://jmespath.org") from error
        _schema_of(self._expression.parsed, schema)

    def result(self, facts: Mapping[str, Any]) -> dict[str, Any]:
        """The task result: the expression's value, and `about` for incomplete subsystems."""
        try:
            result: dict[str, Any] = {"result": self._expression.search(facts)}
        except ValueError as error:
            raise UserError(f"query: {one_line(error)}") from error
        incomplete = _incomplete(facts.get("about") or {})
        if incomplete:
            result["about"] = incomplete
        return result


def _incomplete(about: Mapping[str, Any]) -> Mapping[str, Any]:
    """`about` without the subsystems that are fully known. It describes a single subsystem, or has an entry for each."""
    if "state" in about:
        return {} if about["state"] == "known" else about
    return {name: subsystem for name, subsystem in about.items() if subsystem["state"] != "known"}


def documented(module: str) -> Schema:
    """The schema of a module's result, from its documentation."""
    return _schema_of_return_value({"type": "dict", "contains": return_values(module)})


def return_values(module: str) -> dict[str, Any]:
    """A module's RETURN, with the fields for which it links to another module."""
    return _follow_links(yaml.safe_load(importlib.import_module(f"{_MODULES}.{module}").RETURN))


def _follow_links(values: dict[str, Any]) -> dict[str, Any]:
    for value in values.values():
        if "contains" in value:
            _follow_links(value["contains"])
        elif link := _SAME_FIELDS.search(str(value["description"])):
            module, path = link.groups()
            fields = return_values(module)
            for name in path.split("."):
                fields = fields[name]["contains"]
            value["contains"] = fields
    return values


def _schema_of_return_value(value: Mapping[str, Any]) -> Schema:
    inner: Schema = _ANY
    if "contains" in value:
        inner = {"type": "object", "properties": {name: _schema_of_return_value(part) for name, part in value["contains"].items()}}
    return {"type": "array", "items": inner} if value["type"] == "list" else inner


def _schema_of(node: Mapping[str, Any], schema: Schema) -> Schema:
    """Infer the result schema of an expression node. Raises UserError for an unknown field."""
    kind = node["type"]
    children = node["children"]
    if kind == "field":
        return _field(node["value"], schema)
    if kind in ("subexpression", "index_expression", "pipe"):
        for child in children:  # each works on the result of the one before
            schema = _schema_of(child, schema)
        return schema
    if kind == "index":
        return _items(schema)
    if kind in ("projection", "filter_projection", "value_projection"):
        return _projection(kind, children, schema)
    if kind == "flatten":
        return _flattened(_schema_of(children[0], schema))
    if kind == "multi_select_dict":
        return {"type": "object", "properties": {child["value"]: _schema_of(child["children"][0], schema) for child in children}}
    if kind == "function_expression":
        return _function(node["value"], children, schema)
    if kind in ("current", "identity", "slice"):
        return schema
    for child in children:  # comparisons, "and", "or", "not", lists of expressions
        _schema_of(child, schema)
    return _ANY


def _projection(kind: str, children: list[Mapping[str, Any]], schema: Schema) -> Schema:
    """A projection evaluates its right side, and its filter if it has one, on each entry of its left side."""
    left, right, *filters = children
    collection = _schema_of(left, schema)
    entry = _ANY if kind == "value_projection" else _items(collection)
    for condition in filters:
        _schema_of(condition, entry)
    return {"type": "array", "items": _schema_of(right, entry)}


def _flattened(schema: Schema) -> Schema:
    entry = _items(schema)
    if "array" in types_of(entry):
        entry = _items(entry)
    return {"type": "array", "items": entry}


def _function(name: str, arguments: list[Mapping[str, Any]], schema: Schema) -> Schema:
    """Functions such as sort_by(list, &field) evaluate the field on each entry."""
    value_schemas = [_schema_of(argument, schema) for argument in arguments if argument["type"] != "expref"]
    first = value_schemas[0] if value_schemas else _ANY
    for argument in arguments:
        if argument["type"] == "expref":
            _schema_of(argument["children"][0], _items(first))
    if name in ("sort", "sort_by", "reverse"):
        return first
    if name in ("max_by", "min_by"):
        return _items(first)
    return _ANY


def _field(name: str, schema: Schema) -> Schema:
    if "array" in types_of(schema):
        raise UserError(f"query: {name} is a field of each entry of a list: write [].{name}")
    fields = schema.get("properties")
    if not fields:
        return _ANY
    if name not in fields:
        raise UserError(f"query: there is no field {name}{did_you_mean(name, fields)}")
    field: Schema = fields[name]
    return field


def _items(schema: Schema) -> Schema:
    entry: Schema = schema.get("items", _ANY)
    return entry
