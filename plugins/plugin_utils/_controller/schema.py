# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate files against their declared types, with one-line errors, and derive JSON Schemas from record types."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints, is_typeddict

import msgspec

T = TypeVar("T")


Schema = Mapping[str, Any]


class FileError(ValueError):
    """A file's content is invalid. The message is one line with the file, the position and the problem."""


class Strict(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A mapping in a file that people write. An unknown key is an error, so that a misspelt one cannot become a silent default."""


# The default of a field that is assigned after construction, and before anything reads it.
SET_LATER: Any = msgspec.UNSET

NOT_EMPTY = msgspec.Meta(min_length=1)
Text = Annotated[str, NOT_EMPTY]
OneOrMore = Annotated[list[T], NOT_EMPTY]

_TYPES = {str: "string", bool: "boolean", int: "integer", float: "number", NoneType: "null"}
_FEW_WORDS = 12

_MSGSPEC_TYPES_IN_WORDS = {
    "null": "nothing",
    "bool": "true or false",
    "int": "a number",
    "float": "a number",
    "str": "text",
    "array": "a list",
    "object": "a mapping",
}
# msgspec's messages, and ours. {0} is the pattern's group.
_REWORDINGS = {
    r"Object missing required field `(.*)`": '"{0}" is missing',
    r"Expected `\w+` of length >= 1": "is empty",
    r"Expected `str` of length <= (\d+)": "is longer than {0} characters",
    r"Expected `\w+` >= (.*?)(?:\.0)?": "{value} is less than {0}",
    r"Expected `\w+` <= (.*?)(?:\.0)?": "{value} is more than {0}",
    r"Expected `int(?: \| null)?`, got `float`": "{value} is not a whole number",
    r"Invalid RFC3339 encoded date": '"{value}" is not a valid date (a day, YYYY-MM-DD)',
}


@cache
def schema_of(kind: Any) -> dict[str, Any]:
    """The JSON Schema of a TypedDict or Struct, a list, Iterable or dict of a type, a Literal, a plain type, Any, or one of these or None.

    The description of a value is the text of its Annotated, else the docstring of its TypedDict.
    """
    if is_typeddict(kind) or (isinstance(kind, type) and issubclass(kind, msgspec.Struct)):
        return _schema_of_record(kind)
    origin = get_origin(kind)
    arguments = get_args(kind)
    if origin is Annotated:
        annotated, description, *_rest = arguments
        return {**schema_of(annotated), "description": description}
    if origin in (Union, UnionType):
        [not_none] = [argument for argument in arguments if argument is not NoneType]
        return _or_null(schema_of(not_none))
    if origin is Literal:
        return {"type": "string", "enum": list(arguments)}
    if origin in (list, Iterable):
        [element] = arguments
        return {"type": "array", "items": schema_of(element)}
    if origin is dict:
        _key, value = arguments
        return {"type": "object", "additionalProperties": schema_of(value)}
    if kind is Any:
        return {}
    return {"type": _TYPES[kind]}


def _schema_of_record(kind: Any) -> dict[str, Any]:
    hints = get_type_hints(kind, include_extras=True)
    description = {"description": kind.__doc__.strip()} if kind.__doc__ else {}
    return {**description, **schema_of_fields(hints, getattr(kind, "__required_keys__", hints))}


def schema_of_fields(types: Mapping[str, Any], required: Collection[str]) -> dict[str, Any]:
    """The JSON Schema of an object that has fields of these types, and no others."""
    return {
        "type": "object",
        "additionalProperties": False,
        "required": [name for name in types if name in required],
        "properties": {name: schema_of(kind) for name, kind in types.items()},
    }


def _or_null(schema: Schema) -> dict[str, Any]:
    nullable = {**schema, "type": [schema["type"], "null"]}
    if "enum" in schema:
        nullable["enum"] = [*schema["enum"], None]
    return nullable


def did_you_mean(word: str, known: Iterable[str], lists_known: bool = True) -> str:
    """' (did you mean "x"?)' for the nearest known word. Without one: the known words if `lists_known` and there are few, or nothing."""
    words = sorted(set(known))
    near = difflib.get_close_matches(word, words, n=1, cutoff=0.6)
    if near:
        return f' (did you mean "{near[0]}"?)'
    if lists_known and 0 < len(words) <= _FEW_WORDS:
        return f" (known: {', '.join(words)})"
    return ""


def types_of(schema: Schema) -> set[str]:
    """The JSON types that a schema names itself."""
    declared = schema.get("type", ())
    return {declared} if isinstance(declared, str) else set(declared)


def convert(value: Any, kind: type[T], place: str, error_type: type[Exception] = FileError) -> T:
    """Validate plain data from YAML or JSON, and return it as this type. Keys must be plain `str`, not Ansible's subclasses of it.

    Raises error_type with one line that starts with `place`, if that is not empty. Positions in lists count from 1:

        own.yml:12: site.quota: causes.explains[1]: unknown key "wen" (did you mean "when"?)

    A text that does not match `Meta(pattern=…, description="one word")` "does not look like one word". To reject a combination of
    fields, raise ValueError in the Struct's `__post_init__`.
    """
    try:
        return msgspec.convert(value, kind)
    except (msgspec.ValidationError, UnicodeError) as error:
        path, mistake = _locate(value, kind, str(error))
    message = ": ".join(filter(None, (place, path.removeprefix("."), mistake)))
    raise error_type(" ".join(message.splitlines()).encode(errors="backslashreplace").decode())


def _locate(value: Any, kind: Any, message: str) -> tuple[str, str]:
    """The path to the innermost invalid part of an invalid value, and what is wrong there. msgspec's own path omits a mapping's keys."""
    for step, part, part_kind in _parts(value, kind):
        try:
            msgspec.convert(part, part_kind)
        except (msgspec.ValidationError, UnicodeError) as error:
            path, mistake = _locate(part, part_kind, str(error))
            return step + path, mistake
    return "", _reword(message, value, kind)


def _parts(value: Any, kind: Any) -> Iterator[tuple[str, Any, Any]]:
    """(step in a path, part, its declared type) for each element of a list, and each key and value of a mapping."""
    if isinstance(value, Mapping):
        yield from ((f".{key}", value[key], field) for key, field in _fields(kind).items() if key in value)
    for alternative in _unwrap(kind):
        origin = get_origin(alternative)
        arguments = get_args(alternative)
        is_list_type = origin in (list, Sequence, set, frozenset) or Ellipsis in arguments
        if is_list_type and isinstance(value, list | tuple):
            yield from ((f"[{number}]", element, arguments[0]) for number, element in enumerate(value, 1))
        elif origin in (dict, Mapping) and isinstance(value, Mapping):
            for key, element in value.items():
                yield "", key, arguments[0]
                yield f".{key}", element, arguments[1]


def _unwrap(kind: Any) -> list[Any]:
    """The alternatives of a type, and their annotations: `Annotated[str, meta] | None` gives str, meta and NoneType."""
    if get_origin(kind) not in (Annotated, Union, UnionType):
        return [kind]
    return [inner for argument in get_args(kind) for inner in _unwrap(argument)]


def _fields(kind: Any) -> dict[str, Any]:
    """The types of a record's fields, by their keys in a file. Empty for any other type."""
    for alternative in _unwrap(kind):
        if isinstance(alternative, type(msgspec.Struct)):
            return {field.encode_name: field.type for field in msgspec.structs.fields(alternative)}
        if is_typeddict(alternative):
            return get_type_hints(alternative, include_extras=True)
    return {}


def _reword(message: str, value: Any, kind: Any) -> str:
    """msgspec's message about the value itself, in words for the author of a file."""
    if message.startswith(("Object contains unknown field", "Expected `str` - at `key`")):
        known = _fields(kind)
        for key in value:
            if key not in known:
                return f'unknown key "{key}"{did_you_mean(str(key), known)}'
    if message.startswith("Invalid enum value"):
        return _not_one_of(value, kind)
    if message.startswith("Expected `str` matching regex"):
        meta = next(meta for meta in _unwrap(kind) if isinstance(meta, msgspec.Meta) and meta.pattern)
        return f'"{value}" does not look like {meta.description or meta.pattern}'
    for pattern, wording in _REWORDINGS.items():
        if match := re.fullmatch(pattern, message):
            return wording.format(*match.groups(), value=value)
    if match := re.fullmatch(r"Expected `(.*?)(?: \| null)?`, got `(.*)`", message):
        return f"is {_types_in_words(match[2])}, not {_types_in_words(match[1])}"
    return message


def _not_one_of(value: Any, kind: Any) -> str:
    literals = [alternative for alternative in _unwrap(kind) if get_origin(alternative) is Literal]
    words = [str(word) for literal in literals for word in get_args(literal)]
    message = f'"{value}" is not one of {", ".join(words)}'
    return message + did_you_mean(str(value), words, lists_known=False)


def _types_in_words(union: str) -> str:
    """For example "a number or text" for "int | float | str"."""
    words = (_MSGSPEC_TYPES_IN_WORDS.get(name, f"a {name}") for name in union.split(" | "))
    return " or ".join(dict.fromkeys(words))


def name_of_entry(entry: Any, fallback: str) -> str:
    """What an error calls an entry of a list that is not validated yet: its ID, if it has one."""
    return str(entry.get("id", fallback)) if isinstance(entry, dict) else fallback
