# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A subset of JSON Schema: derive schemas from record types, and validate small files with one-line errors.

The controller may not have the jsonschema package. A test ensures that our schemas only use the keywords handled here. PRIVATE to the
collection: may change without notice.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Mapping
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, cast, get_args, get_origin, get_type_hints, is_typeddict

Schema = Mapping[str, Any]


class FileError(ValueError):
    """A file's content is invalid. The message is one line with the file, the position and the problem."""


# The keywords that problem() supports. Those on the second line don't affect validation.
KEYWORDS = frozenset(
    "$ref anyOf oneOf type enum pattern minLength maxLength minimum maximum properties required additionalProperties items minItems "
    "uniqueItems $schema $id $defs title description".split()
)


_TYPES = {str: "string", int: "integer", float: "number", bool: "boolean", NoneType: "null"}


@cache
def schema_of(kind: Any) -> dict[str, Any]:
    """The JSON Schema of a type: a TypedDict, a list or dict of a type, a Literal, a plain type, Any, or one of these or None.

    The description of a value is the text of its Annotated, else the docstring of its TypedDict.
    """
    if is_typeddict(kind):
        fields = {name: schema_of(field) for name, field in get_type_hints(kind, include_extras=True).items()}
        described = {"description": kind.__doc__.strip()} if kind.__doc__ else {}
        required = [name for name in fields if name in kind.__required_keys__]
        return {**described, "type": "object", "additionalProperties": False, "required": required, "properties": fields}
    origin, inner = get_origin(kind), get_args(kind)
    if origin is Annotated:
        return {**schema_of(inner[0]), "description": inner[1]}
    if origin in (Union, UnionType):
        (known,) = (schema_of(one) for one in inner if one is not NoneType)
        return {**known, "type": [known["type"], "null"], **({"enum": [*known["enum"], None]} if "enum" in known else {})}
    if origin is Literal:
        return {"type": "string", "enum": list(inner)}
    if origin is list:
        return {"type": "array", "items": schema_of(inner[0])}
    if origin is dict:
        return {"type": "object", "additionalProperties": schema_of(inner[1])}
    return {} if kind is Any else {"type": _TYPES[kind]}


def did_you_mean(word: str, known: Iterable[str]) -> str:
    """' (did you mean "x"?)' for the nearest known word, or the known words when there are few, or nothing."""
    words = sorted(set(known))
    near = difflib.get_close_matches(word, words, n=1, cutoff=0.6)
    if near:
        return f' (did you mean "{near[0]}"?)'
    return f" (known: {', '.join(words)})" if words and len(words) <= 12 else ""


def types_of(schema: Schema) -> set[str]:
    """The JSON types that a schema names itself."""
    declared = schema.get("type", ())
    return {declared} if isinstance(declared, str) else set(declared)


def follow(reference: str, document: Schema) -> Schema:
    """Resolve a reference within the document."""
    node: Any = document
    for part in reference.removeprefix("#").strip("/").split("/"):
        if part:
            node = node[part]
    return cast(Schema, node)


def problem(value: Any, schema: Schema, document: Schema | None = None, place: str = "") -> str | None:
    """The first schema violation, as "place: problem"; None if the value is valid."""
    document = schema if document is None else document
    if "$ref" in schema:
        return problem(value, follow(schema["$ref"], document), document, place)
    choices = schema.get("anyOf") or schema.get("oneOf")
    if choices:
        return _problem_any(value, choices, document, place)
    where = f"{place}: " if place else ""
    types = types_of(schema)
    if types and _type_of(value) not in types and not (_type_of(value) == "integer" and "number" in types):
        return f"{where}is {_article(_type_of(value))}, not {' or '.join(_article(name) for name in sorted(types))}"
    if "enum" in schema and value not in schema["enum"]:
        return f'{where}"{value}" is not one of {", ".join(map(str, schema["enum"]))}{_near(value, schema["enum"])}'
    if isinstance(value, str):
        return _problem_text(value, schema, where)
    if isinstance(value, Mapping):
        return _problem_object(value, schema, document, place)
    if isinstance(value, list):
        return _problem_list(value, schema, document, place)
    if isinstance(value, int | float):
        return _problem_number(value, schema, where)
    return None


def _problem_any(value: Any, choices: list[Schema], document: Schema, place: str) -> str | None:
    problems = [problem(value, choice, document, place) for choice in choices]
    if None in problems:
        return None
    fitting = [found for found, choice in zip(problems, choices, strict=True) if _type_of(value) in types_of(choice)]
    return fitting[0] if fitting else problems[0]


def _problem_text(value: str, schema: Schema, where: str) -> str | None:
    if "pattern" in schema and not re.search(schema["pattern"], value):
        return f'{where}"{value}" does not look like {schema.get("description", schema["pattern"])}'
    if len(value) < schema.get("minLength", 0):
        return f"{where}is empty"
    if len(value) > schema.get("maxLength", len(value)):
        return f"{where}is longer than {schema['maxLength']} characters"
    return None


def _problem_number(value: float, schema: Schema, where: str) -> str | None:
    if value < schema.get("minimum", value):
        return f"{where}{value} is less than {schema['minimum']}"
    if value > schema.get("maximum", value):
        return f"{where}{value} is more than {schema['maximum']}"
    return None


def _problem_object(value: Mapping[Any, Any], schema: Schema, document: Schema, place: str) -> str | None:
    where = f"{place}: " if place else ""
    known = schema.get("properties", {})
    rest = schema.get("additionalProperties", True)
    for key in value:
        if key not in known and rest is False:
            return f'{where}unknown key "{key}"{did_you_mean(str(key), known)}'
    for key in schema.get("required", ()):
        if key not in value:
            return f'{where}"{key}" is missing'
    for key, inner in value.items():
        inner_schema = known.get(key, rest)
        if isinstance(inner_schema, Mapping):
            found = problem(inner, inner_schema, document, f"{place}.{key}" if place else str(key))
            if found:
                return found
    return None


def _problem_list(value: list[Any], schema: Schema, document: Schema, place: str) -> str | None:
    if len(value) < schema.get("minItems", 0):
        return f"{place or 'the list'}: is empty"
    if schema.get("uniqueItems") and any(one in value[:index] for index, one in enumerate(value)):
        return f"{place or 'the list'}: has duplicate entries"
    for number, inner in enumerate(value, 1):
        found = problem(inner, schema.get("items", {}), document, f"{place}[{number}]")
        if found:
            return found
    return None


def _type_of(value: Any) -> str:
    if value is None:
        return "null"
    for name, kind in (("boolean", bool), ("integer", int), ("number", float), ("string", str), ("array", list), ("object", Mapping)):
        if isinstance(value, kind):
            return name
    return type(value).__name__


_ARTICLES = {
    "null": "nothing",
    "boolean": "true or false",
    "integer": "a number",
    "number": "a number",
    "string": "text",
    "array": "a list",
    "object": "a mapping",
}


def _article(name: str) -> str:
    return _ARTICLES.get(name, f"a {name}")


def _near(value: Any, known: list[Any]) -> str:
    hint = did_you_mean(str(value), [str(word) for word in known])
    return hint if "did you mean" in hint else ""
