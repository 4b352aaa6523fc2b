# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a YAML file, and report a mistake in it with its line."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import yaml

from .schema import FileError, convert

MAX_BYTES = 2_000_000
MAX_VALUES = 200_000  # with every alias written out, as a record stores the file

_QUOTE = "put a value in quotes if it has `: ` or begins with a sign such as *"
# What to do, by a part of PyYAML's message.
_ADVICE = {
    "tab character": "indent with spaces",
    "cannot start any token": f"indent with spaces, not tabs, and {_QUOTE}",
    "alias": _QUOTE,
    "mapping values": f"check the indentation, and {_QUOTE}",
    "another document": "remove this `---`",
    "escape": "put a value with a backslash in single quotes",
}


class LocatedMapping(dict[Any, Any]):
    """A YAML mapping with the numbers of the lines on which it and each of its keys begin."""

    __slots__ = ("line", "line_by_key")
    line: int
    line_by_key: dict[Any, int]


class _Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):  # type: ignore[misc]
    """PyYAML's safe loader, which here refuses a repeated key, and returns mappings as LocatedMapping."""

    def construct_document(self, node: yaml.Node) -> Any:
        # Construction merges keys in place, after which a repeated key looks like one that overrides a merged one.
        nodes = [node]
        for inner in nodes:
            if isinstance(inner, yaml.MappingNode):
                _refuse_repeated_key(inner)
                nodes += [value for _key, value in inner.value]
            elif isinstance(inner, yaml.SequenceNode):
                nodes += inner.value
            if len(nodes) > MAX_VALUES:
                raise ValueError(f"it has more than {MAX_VALUES:,} values, counting each use of an alias")
        return super().construct_document(node)

    def construct_object(self, node: yaml.Node, deep: bool = False) -> Any:
        # Most nodes are text, for which the general method is slow. A date stays text, so that a wrong one is reported like any value.
        if isinstance(node, yaml.ScalarNode) and node.tag.endswith((":str", ":timestamp")):
            return node.value
        return super().construct_object(node, deep)

    def construct_located(self, node: yaml.MappingNode) -> LocatedMapping:
        mapping = LocatedMapping(self.construct_mapping(node, deep=True))
        mapping.line = node.start_mark.line + 1
        mapping.line_by_key = {key.value: key.start_mark.line + 1 for key, _value in node.value}
        return mapping


_Loader.add_constructor(_Loader.DEFAULT_MAPPING_TAG, _Loader.construct_located)


def _refuse_repeated_key(node: yaml.MappingNode) -> None:
    seen = set()
    for key, _value in node.value:
        if str(key.value) in seen:
            raise yaml.MarkedYAMLError(problem=f'"{key.value}" is given twice', problem_mark=key.start_mark)
        seen.add(str(key.value))


def read_yaml(path: Path, error_type: type[FileError] = FileError) -> Any:
    """Parse a YAML file. Raise `error_type` with a one-line message if the file is unreadable, too large or invalid."""
    try:
        with path.open("rb") as file:
            content = file.read(MAX_BYTES + 1)
        if len(content) > MAX_BYTES:
            raise ValueError(f"it is larger than {MAX_BYTES // 1_000_000} MB")
        return yaml.load(content, _Loader)
    except yaml.MarkedYAMLError as error:
        problem = " ".join(filter(None, (error.context, error.problem)))
        advice = next((f": {advice}" for part, advice in _ADVICE.items() if part in problem), "")
        if "\N{NO-BREAK SPACE}".encode() in content:  # pasted from a web page, it looks like a blank and is none to YAML
            advice = ": replace the file's no-break spaces with plain ones"
        message = f"{path}:{error.problem_mark.line + 1 if error.problem_mark else 1}: invalid YAML: {problem}{advice}"
    except yaml.reader.ReaderError as error:
        line = content.count(b"\n", 0, error.position) + 1
        message = f"{path}:{line}: has a character that is not text in UTF-8: remove it, or save it as UTF-8"
    except OSError as error:
        message = f"{path}: cannot be read: {error.strerror}"
    except (ValueError, RecursionError) as error:
        message = f"{path}: cannot be read: {error}"
    raise error_type(message)


def convert_at_line[T](value: Any, kind: type[T], path: Path, line: int = 1, name: str = "", error_type: type[FileError] = FileError) -> T:
    """Convert a part of a file. An error names the line of the key that it is about, else that of the part, else `line`."""
    try:
        return convert(value, kind, place="")
    except FileError as error:
        mistake = str(error)
    if re.search(r"is (a number|true or false), not text", mistake):
        mistake += ": put it in quotes"
    if isinstance(value, LocatedMapping):
        key = re.split(r'[:.["]', mistake.removeprefix('unknown key "'))[0]
        line = value.line_by_key.get(key, value.line)
    raise error_type(": ".join(filter(None, (f"{path}:{line}", name, mistake))))
