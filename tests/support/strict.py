# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load hand-written tables of tests. An unknown or repeated key is an error, so that a typo cannot switch an assertion off."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import msgspec
import yaml


class _Loader(yaml.CSafeLoader):
    """A YAML loader that refuses repeated keys, and knows `!file NAME`: the text of a file, relative to the table."""

    directory: Path

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        seen = set()
        for key, _value in node.value:
            if key.value in seen:
                raise ValueError(f"line {key.start_mark.line + 1}: {key.value} is repeated")
            seen.add(key.value)
        return super().construct_mapping(node, deep)


_Loader.add_constructor("!file", lambda loader, node: (loader.directory / node.value).read_text("utf-8"))


def read(file: Path) -> Any:
    """Return the content of a YAML or JSON file, or raise ValueError if a key is repeated."""
    loader = _Loader(file.read_bytes())
    loader.directory = file.parent
    try:
        return loader.get_single_data()
    except ValueError as error:
        raise ValueError(f"{file}: {error}") from None


def convert[T](data: Any, kind: type[T], where: object) -> T:
    """Convert plain data to a type that is built of `Strict` structs, or raise ValueError with `where` and the mistake."""
    try:
        return msgspec.convert(data, kind)
    except msgspec.ValidationError as error:
        raise ValueError(f"{where}: {error}") from None


def load[T](file: Path, kind: type[T]) -> T:
    """Read a file, and convert its content."""
    return convert(read(file), kind, file)
