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

Schema = Mapping[str, Any]


class FileError(ValueError):
    """A file's content is invalid. The message is one line with the file, the position and the problem."""


class Strict(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The base class for mappings in hand-written files. Unknown keys are rejected, so that a typo cannot go unnoticed."""


# The default of a field that is assigned after construction, and before anything reads it.
SET_LATER: Any = msgspec.UNSET

NOT_EMPTY = msgspec.Meta(min_length=1)
Text = Annotated[str, NOT_EMPTY]
_Element = TypeVar("_Element")
OneOrMore = Annotated[list[_Element], NOT_EMPTY]  # not a `type` statement, which get_origin() would not see through

_JSON_TYPES = {str: "string", bool: "boolean", int: "integer", float: "number", NoneType: "null"}
_MAX_WORDS_LISTED = 12
_TYPO_SIMILARITY = 0.75  # one wrong letter in four

_MSGSPEC_TYPES_IN_WORDS = {
    "null": "nothing",
    "bool": "true or false",
    "int": "a number",
    "float": "a number",
    "str": "text",
    "array": "a list",
    "object": "a mapping",
}
# Patterns for msgspec's error messages, and their replacements. {0} is the pattern's group, and {value} the invalid value.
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
    """Return the JSON Schema for a Python type.

    A value's description comes from its Annotated text, or else from the docstring of its class.

    Args:
        kind: A TypedDict, Struct, list, Iterable, dict, Literal or scalar type, optionally in a union with None; or Any.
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
    return {"type": _JSON_TYPES[kind]}


def _schema_of_record(kind: Any) -> dict[str, Any]:
    """Return the JSON Schema for a TypedDict or Struct class. All fields of a Struct count as required."""
    hints = get_type_hints(kind, include_extras=True)
    description = {"description": kind.__doc__.strip()} if kind.__doc__ else {}
    required = getattr(kind, "__required_keys__", hints)  # only a TypedDict has this attribute
    return {**description, **schema_of_fields(hints, required)}


def schema_of_fields(types: Mapping[str, Any], required: Collection[str]) -> dict[str, Any]:
    """Return the JSON Schema for an object that allows only the given fields.

    Args:
        types: The Python type of each field, by name.
        required: The names of the fields that must be present.
    """
    return {
        "type": "object",
        "additionalProperties": False,
        "required": [name for name in types if name in required],
        "properties": {name: schema_of(kind) for name, kind in types.items()},
    }


def _or_null(schema: Schema) -> dict[str, Any]:
    """Return a copy of a JSON Schema that also allows null."""
    nullable = {**schema, "type": [schema["type"], "null"]}
    if "enum" in schema:
        nullable["enum"] = [*schema["enum"], None]
    return nullable


def did_you_mean(word: str, known: Iterable[str], lists_known: bool = True) -> str:
    """Return a hint to append to an error message about an unknown word.

    Returns:
        ' (did you mean "x"?)' if a known word is similar. Otherwise ' (known: a, b)' if `lists_known` is set and there are only a few known
        words, or else an empty string.
    """
    words = sorted(set(known))
    near = difflib.get_close_matches(word, words, n=1, cutoff=0.6)
    if near:
        return f' (did you mean "{near[0]}"?)'
    if lists_known and 0 < len(words) <= _MAX_WORDS_LISTED:
        return f" (known: {', '.join(words)})"
    return ""


def is_typo(written: str, word: str) -> bool:
    """Return whether `written` is the word, possibly with its letters swapped or hardly changed.

    "agents" is a typo of "agent". Other names that contain the word are not, such as "kvm" and "agent_config".
    """
    if word in written:
        return written in (word, word[0] + word) or written[:-1] == word
    return sorted(written) == sorted(word) or difflib.SequenceMatcher(None, written, word).ratio() >= _TYPO_SIMILARITY


def types_of(schema: Schema) -> set[str]:
    """Return a JSON Schema's top-level "type" as a set, which is empty if it declares none."""
    declared = schema.get("type", ())
    return {declared} if isinstance(declared, str) else set(declared)


def convert[T](value: Any, kind: type[T], place: str, error_type: type[Exception] = FileError) -> T:
    """Validate plain data from YAML or JSON, and convert it to the type `kind`.

    An error is reported in one line, with list positions counted from 1:

        own.yml:12: site.quota: causes.explains[1]: unknown key "wen" (did you mean "when"?)

    For a string that does not match `Meta(pattern=…, description="one word")`, the error says "does not look like one word". To reject a
    combination of fields, raise ValueError in the Struct's `__post_init__`.

    Args:
        value: The data. Its keys must be plain `str`, not Ansible's subclasses of it.
        place: The prefix for an error message, such as the file and line; may be empty.
        error_type: The exception to raise if the data is invalid.
    """
    try:
        return msgspec.convert(value, kind)
    except (msgspec.ValidationError, UnicodeError) as error:
        path, mistake = _locate_error(value, kind, str(error))
    message = ": ".join(filter(None, (place, path.removeprefix("."), mistake)))
    # The message quotes the data, which may contain line breaks or invalid Unicode.
    raise error_type(" ".join(message.splitlines()).encode(errors="backslashreplace").decode())


def _locate_error(value: Any, kind: Any, message: str) -> tuple[str, str]:
    """Find the innermost part of a value that does not match the type `kind`.

    The path in msgspec's own error omits the keys of mappings, so the parts are validated again one by one.

    Args:
        message: msgspec's error message for the whole value.

    Returns:
        The path to the invalid part, such as ".causes.explains[1]", and a description of the mistake.
    """
    for step, part, part_kind in _typed_parts(value, kind):
        try:
            msgspec.convert(part, part_kind)
        except (msgspec.ValidationError, UnicodeError) as error:
            path, mistake = _locate_error(part, part_kind, str(error))
            return step + path, mistake
    return "", _reword_error(message, value, kind)


def _typed_parts(value: Any, kind: Any) -> Iterator[tuple[str, Any, Any]]:
    """Yield (path segment, part, declared type) for each element, key or value directly inside a value of type `kind`.

    The segment is "[1]" for a list's first element, ".name" for a mapping's value, and empty for a mapping's key.
    """
    if isinstance(value, Mapping):
        for key, field_type in _field_types(kind).items():
            if key in value:
                yield f".{key}", value[key], field_type
    for alternative in _unwrap(kind):
        origin = get_origin(alternative)
        arguments = get_args(alternative)
        is_list_type = origin in (list, Sequence, set, frozenset) or Ellipsis in arguments  # as in tuple[str, ...]
        if is_list_type and isinstance(value, list | tuple):
            for number, element in enumerate(value, 1):
                yield f"[{number}]", element, arguments[0]
        elif origin in (dict, Mapping) and isinstance(value, Mapping):
            for key, element in value.items():
                yield "", key, arguments[0]
                yield f".{key}", element, arguments[1]


def _unwrap(kind: Any) -> list[Any]:
    """Flatten a type into its union members and annotations: `Annotated[str, meta] | None` gives [str, meta, NoneType]."""
    if get_origin(kind) not in (Annotated, Union, UnionType):
        return [kind]
    return [inner for argument in get_args(kind) for inner in _unwrap(argument)]


def _field_types(kind: Any) -> dict[str, Any]:
    """Return the field types of a Struct or TypedDict by the keys used in files; empty for any other type."""
    for alternative in _unwrap(kind):
        if isinstance(alternative, type(msgspec.Struct)):
            return {field.encode_name: field.type for field in msgspec.structs.fields(alternative)}
        if is_typeddict(alternative):
            return get_type_hints(alternative, include_extras=True)
    return {}


def _reword_error(message: str, value: Any, kind: Any) -> str:
    """Rewrite msgspec's error message in terms that the author of a YAML file understands.

    A message that is not recognised is returned unchanged.

    Args:
        value: The invalid value that the message is about.
        kind: The type that it should have.
    """
    if message.startswith(("Object contains unknown field", "Expected `str` - at `key`")):
        known = _field_types(kind)
        for key in value:
            if key not in known:
                return f'unknown key "{key}"{did_you_mean(str(key), known)}'
    if message.startswith("Invalid enum value"):
        return _invalid_choice_message(value, kind)
    if message.startswith("Expected `str` matching regex"):
        meta = next(meta for meta in _unwrap(kind) if isinstance(meta, msgspec.Meta) and meta.pattern)
        return f'"{value}" does not look like {meta.description or meta.pattern}'
    for pattern, wording in _REWORDINGS.items():
        if match := re.fullmatch(pattern, message):
            return wording.format(*match.groups(), value=value)
    if match := re.fullmatch(r"Expected `(.*?)(?: \| null)?`, got `(.*)`", message):
        expected, actual = match.groups()
        return f"is {_types_in_words(actual)}, not {_types_in_words(expected)}"
    return message


def _invalid_choice_message(value: Any, kind: Any) -> str:
    """Return the error message for a value that is not among the choices of the Literal type `kind`."""
    literals = [alternative for alternative in _unwrap(kind) if get_origin(alternative) is Literal]
    words = [str(word) for literal in literals for word in get_args(literal)]
    message = f'"{value}" is not one of {", ".join(words)}'
    return message + did_you_mean(str(value), words, lists_known=False)


def _types_in_words(union: str) -> str:
    """Translate msgspec's type names into plain words: "int | float | str" becomes "a number or text"."""
    words = (_MSGSPEC_TYPES_IN_WORDS.get(name, f"a {name}") for name in union.split(" | "))
    return " or ".join(dict.fromkeys(words))


def name_of_entry(entry: Any, fallback: str) -> str:
    """Return a name for an unvalidated list entry in error messages: its "id" if it has one, or else `fallback`."""
    return str(entry.get("id", fallback)) if isinstance(entry, dict) else fallback
