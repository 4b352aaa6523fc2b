# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and validate check files, for the steps that each use their own keys of a check."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any, Generic, TypeVar

import yaml
from msgspec import Struct

from .. import COLLECTION
from ..schema import FileError, convert, name_of_entry
from .definition import CheckFile, Definition, Reporting, Threshold, Traits

Section = TypeVar("Section", Traits, Reporting)

_SECTION_OF_KEY = {**dict.fromkeys(Traits.__struct_fields__, "causes"), **dict.fromkeys(Reporting.__struct_fields__, "report")}


class ByCheck(Generic[Section]):
    """One section of every check, `causes` or `report`, by the check's ID. An unknown check has the defaults."""

    def __init__(self, sections: Mapping[str, Section], defaults: Section) -> None:
        self._sections: Mapping[str, Section] = sections
        self._defaults: Section = defaults

    def __getitem__(self, check: str) -> Section:
        return self._sections.get(check, self._defaults)

    def having(self, key: str) -> dict[str, Any]:
        """The checks that set this key, in their order, with its value."""
        return {check: getattr(section, key) for check, section in self._sections.items() if getattr(section, key)}


class Content(Struct, frozen=True):
    """The thresholds of a valid check file, and its checks, each after its place ("file:line")."""

    thresholds: Mapping[str, Threshold]
    checks: list[tuple[str, Definition]]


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
    """The value of a YAML node. Most nodes are strings, which bypass PyYAML's slow general method."""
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
    except (OSError, ValueError, yaml.YAMLError, RecursionError) as error:
        what = getattr(error, "strerror", None) or type(error).__name__
        raise error_type(f"{path}: cannot be read: {what}") from None


@cache
def role_files() -> dict[Path, Any]:
    """The content of each role's checks.yml, read once per process. Raises FileError."""
    return {path: read_yaml(path) for path in sorted(COLLECTION.glob("roles/*/checks.yml"))}


def read_check_file(path: Path, error_type: type[FileError] = FileError) -> Content:
    """Read and validate a check file. Raises error_type with one line.

    A check's `report` gets its defaults from the file, and from the role that its ID begins with.
    """
    document = _with_sections(role_files().get(path) or read_yaml(path, error_type))
    if not isinstance(document, dict) or "checks" not in document:
        raise error_type(f'{path}: has no list "checks"')
    file = convert(document, CheckFile, str(path), error_type)
    defaults_by_role = {role_file.parent.name: content.get("report", {}) for role_file, content in role_files().items()}
    checks = []
    for number, entry in enumerate(file.checks, 1):
        place = f"{path}:{entry.line}" if isinstance(entry, LocatedMapping) else str(path)
        name = name_of_entry(entry, f"check {number}")
        defaults = _merged(defaults_by_role.get(name.partition(".")[0]), document.get("report", {}))
        complete = _merged({"report": defaults}, _with_sections(entry))
        checks.append((place, convert(complete, Definition, f"{place}: {name}", error_type)))
    return Content(file.limits, checks)


def _with_sections(entry: Any) -> Any:
    """Upgrade a check or file from an older record: move top-level keys into `causes` and `report`, and drop `depends_on`."""
    if not isinstance(entry, dict):
        return entry
    sections: dict[str, dict[str, Any]] = {}
    other_keys = {}
    for key, value in entry.items():
        if key in _SECTION_OF_KEY:
            sections.setdefault(_SECTION_OF_KEY[key], {})[key] = value
        elif key != "depends_on":
            other_keys[key] = value
    return _merged(sections, other_keys)


def _merged(defaults: Any, given: Any) -> Any:
    """Mappings are merged key by key, at any depth. Any other value replaces its default."""
    if not (isinstance(defaults, dict) and isinstance(given, dict)):
        return given
    return defaults | {key: _merged(defaults.get(key), value) for key, value in given.items()}
