# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check files as plain data, for the steps that each read their own keys of a check. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from . import COLLECTION
from .schema import FileError

# One check as it stands in its file, with the defaults of the file and of its role.
Definition = Mapping[str, Any]

# These keys at the top of a file are defaults for its checks. So is `proof`, field by field.
_DEFAULTS = ("impact", "depends_on")


class LocatedMapping(dict[Any, Any]):
    """A mapping that knows at which line of its file it begins."""

    __slots__ = ("line",)
    line: int


class _Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):  # type: ignore[misc]
    """A safe loader that refuses a repeated key, and makes LocatedMappings."""


def _construct_mapping(loader: _Loader, node: yaml.MappingNode) -> LocatedMapping:
    data = LocatedMapping()
    data.line = node.start_mark.line + 1
    for key_node, value_node in node.value:
        key = _construct(loader, key_node)
        if not isinstance(key, (str, int, float, bool)):
            raise yaml.MarkedYAMLError(problem="keys must be strings", problem_mark=key_node.start_mark)
        if key in data:
            raise yaml.MarkedYAMLError(problem=f'"{key}" is given twice', problem_mark=key_node.start_mark)
        data[key] = _construct(loader, value_node)
    return data


def _construct(loader: _Loader, node: yaml.Node) -> Any:
    """Most nodes are strings, for which PyYAML's general method is slow."""
    if isinstance(node, yaml.ScalarNode) and node.tag == yaml.resolver.BaseResolver.DEFAULT_SCALAR_TAG:
        return node.value
    return loader.construct_object(node, deep=True)


_Loader.add_constructor(yaml.resolver.BaseResolver.DEFAULT_MAPPING_TAG, _construct_mapping)


def read_yaml(path: Path, error_type: type[FileError] = FileError) -> Any:
    """The content of a YAML file. Raises error_type with one line."""
    try:
        return yaml.load(path.read_text(encoding="utf-8"), Loader=_Loader)
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark
        line = f":{mark.line + 1}" if mark else ""
        raise error_type(f"{path}{line}: invalid YAML: {error.problem or error.context}") from None
    except (OSError, UnicodeDecodeError, yaml.YAMLError, RecursionError) as error:
        what = getattr(error, "strerror", None) or type(error).__name__
        raise error_type(f"{path}: cannot be read: {what}") from None


@cache
def role_files() -> dict[Path, Any]:
    """The content of each role's checks.yml, read once per process. Raises FileError."""
    return {path: read_yaml(path) for path in sorted(COLLECTION.glob("roles/*/checks.yml"))}


def with_defaults(check: Mapping[str, Any], file: Mapping[str, Any]) -> Definition:
    """The check with the defaults of its file, and of the role that its ID begins with."""
    role_file = _role_files_by_name().get(check["id"].partition(".")[0], {})
    definition: dict[str, Any] = {}
    proof: dict[str, Any] = {}
    for source in (role_file, file):
        definition.update({key: source[key] for key in _DEFAULTS if key in source})
        proof.update(source.get("proof", {}))
    proof.update(check.get("proof", {}))
    definition.update(check)
    return {**definition, "proof": proof} if proof else definition


@cache
def _role_files_by_name() -> dict[str, Any]:
    return {path.parent.name: content for path, content in role_files().items()}
