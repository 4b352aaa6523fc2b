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
_Path = tuple[str, ...]
_SAME_FIELDS = re.compile(r"Same fields as RV\(midonet\.diagnostics\.(\w+)#module:([\w.]+)\)")


class Query:
    """A JMESPath expression that has been validated against the schema of a module's result."""

    def __init__(self, text: str, schema: Schema) -> None:
        """Compile the expression, and raise UserError if it is malformed or uses a field that the schema lacks."""
        try:
            self._expression = jmespath.compile(text)
        except ValueError as error:
            position = getattr(error, "lex_position", None)
            where = f" at character {position + 1}" if position is not None else ""
            raise UserError(f"query: syntax error{where} of {text!r}; see https://jmespath.org") from error
        _infer_schema(self._expression.parsed, schema)  # only to reject unknown fields

    def fields(self, *parent: str) -> set[str] | None:
        """Return the fields that the expression uses of the object at this path, or None if it may use all of them, or anything else."""
        paths: set[_Path] = set()
        _use(self._expression.parsed, (), len(parent) + 1, paths)
        return {path[-1] for path in paths} if paths and all(path and path[:-1] == parent for path in paths) else None

    def result(self, facts: Mapping[str, Any]) -> dict[str, Any]:
        """Evaluate the expression on a module's facts, and return the task result.

        Returns:
            The value under "result" and, if any facts are incomplete, their collection status under "about".

        Raises:
            UserError: The expression cannot be evaluated on these facts.
        """
        try:
            result: dict[str, Any] = {"result": self._expression.search(facts)}
        except ValueError as error:
            raise UserError(f"query: {one_line(error)}") from error
        incomplete = _incomplete_statuses(facts.get("about") or {})
        if incomplete:
            result["about"] = incomplete
        return result


def _use(node: Mapping[str, Any], path: _Path, depth: int, used: set[_Path]) -> None:
    """Add to `used` what a node of a JMESPath syntax tree takes from the value at `path`, as paths of at most `depth` fields."""
    if (result := _follow(node, path, depth, used)) is not None:
        used.add(result)


def _follow(node: Mapping[str, Any], path: _Path, depth: int, used: set[_Path]) -> _Path | None:
    """Return the path of a node's result. If it has none, or is deep enough, do the same as _use() and return None."""
    kind = node["type"]
    if len(path) == depth:
        used.add(path)
    elif kind == "field":
        return (*path, node["value"])
    elif kind in ("current", "identity", "index", "slice"):
        return path
    elif kind in ("subexpression", "index_expression", "pipe"):
        result: _Path | None = path
        for child in node["children"]:
            result = None if result is None else _follow(child, result, depth, used)
        return result
    elif kind != "expref":  # that one, and the right side of a projection, see only the entries of another value
        for child in node["children"][:1] if kind.endswith("projection") else node["children"]:
            _use(child, path, depth, used)
    return None


def _incomplete_statuses(about: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return only the collection statuses that report incomplete facts.

    Args:
        about: The status of a single subsystem, which has the key "state", or a status for each subsystem by name.
    """
    if "state" in about:
        return {} if about["state"] == "known" else about
    return {name: subsystem for name, subsystem in about.items() if subsystem["state"] != "known"}


def documented_schema(module: str) -> Schema:
    """Return the JSON Schema of a module's result, derived from its RETURN documentation."""
    return _schema_of_return_value({"type": "dict", "contains": return_values(module)})


def return_values(module: str) -> dict[str, Any]:
    """Parse a module's RETURN documentation, and fill in the fields for which it refers to another module."""
    return _follow_links(yaml.safe_load(importlib.import_module(f"{_MODULES}.{module}").RETURN))


def _follow_links(values: dict[str, Any]) -> dict[str, Any]:
    """Expand each "Same fields as RV(...)" reference in parsed RETURN documentation, in place, and return the documentation."""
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
    """Convert an entry of RETURN documentation to a JSON Schema that describes only its lists and field names."""
    inner: Schema = _ANY
    if "contains" in value:
        inner = {"type": "object", "properties": {name: _schema_of_return_value(part) for name, part in value["contains"].items()}}
    return {"type": "array", "items": inner} if value["type"] == "list" else inner


def _infer_schema(node: Mapping[str, Any], schema: Schema) -> Schema:
    """Infer the JSON Schema of the value that a node of a JMESPath syntax tree produces; _ANY if it is unknown.

    Args:
        schema: The schema of the node's input.

    Raises:
        UserError: The expression uses a field that does not exist.
    """
    kind = node["type"]
    children = node["children"]
    if kind == "field":
        return _field_schema(node["value"], schema)
    if kind in ("subexpression", "index_expression", "pipe"):
        for child in children:  # each works on the result of the one before
            schema = _infer_schema(child, schema)
        return schema
    if kind == "index":
        return _item_schema(schema)
    if kind in ("projection", "filter_projection", "value_projection"):
        return _projection_schema(kind, children, schema)
    if kind == "flatten":
        return _flattened_schema(_infer_schema(children[0], schema))
    if kind == "multi_select_dict":
        return {"type": "object", "properties": {child["value"]: _infer_schema(child["children"][0], schema) for child in children}}
    if kind == "function_expression":
        return _function_schema(node["value"], children, schema)
    if kind in ("current", "identity", "slice"):
        return schema
    for child in children:  # comparisons, "and", "or", "not", lists of expressions
        _infer_schema(child, schema)
    return _ANY


def _projection_schema(kind: str, children: list[Mapping[str, Any]], schema: Schema) -> Schema:
    """Infer the result schema of a JMESPath projection, such as `links[?admin_up].name`, on input with this schema.

    A projection evaluates its right side, and its filter if it has one, on each entry of its left side. The entries of a value projection
    (`*`) are an object's values, which have no common schema.
    """
    left, right, *filters = children
    collection = _infer_schema(left, schema)
    entry = _ANY if kind == "value_projection" else _item_schema(collection)
    for condition in filters:
        _infer_schema(condition, entry)
    return {"type": "array", "items": _infer_schema(right, entry)}


def _flattened_schema(schema: Schema) -> Schema:
    """Return the schema of a list after JMESPath's `[]` operator has removed one level of nesting."""
    entry = _item_schema(schema)
    if "array" in types_of(entry):
        entry = _item_schema(entry)
    return {"type": "array", "items": entry}


def _function_schema(name: str, arguments: list[Mapping[str, Any]], schema: Schema) -> Schema:
    """Infer the result schema of a JMESPath function call, and validate the fields in its arguments.

    An expression reference ("expref"), as in sort_by(list, &field), is evaluated on each entry of the list.
    """
    value_schemas = [_infer_schema(argument, schema) for argument in arguments if argument["type"] != "expref"]
    first = value_schemas[0] if value_schemas else _ANY
    for argument in arguments:
        if argument["type"] == "expref":
            _infer_schema(argument["children"][0], _item_schema(first))
    if name in ("sort", "sort_by", "reverse"):
        return first
    if name in ("max_by", "min_by"):
        return _item_schema(first)
    return _ANY


def _field_schema(name: str, schema: Schema) -> Schema:
    """Return the schema of an object's field, or _ANY if the object's fields are not documented.

    Raises:
        UserError: The field does not exist, or the schema describes a list.
    """
    if "array" in types_of(schema):
        raise UserError(f"query: {name} is a field of each entry of a list: write [].{name}")
    fields = schema.get("properties")
    if not fields:
        return _ANY
    if name not in fields:
        raise UserError(f"query: there is no field {name}{did_you_mean(name, fields)}")
    field: Schema = fields[name]
    return field


def _item_schema(schema: Schema) -> Schema:
    """Return the schema of a list's entries, or _ANY if it is unknown."""
    entry: Schema = schema.get("items", _ANY)
    return entry
