# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and validate check files: roles/*/checks/*.yml and the operator's custom checks.

Start with definition.py, which declares every key. parse_check_file() returns the definitions, from which the `checks` package, the
`causes` package and the report each use their own keys. needed_values.py says which values of a finding they read.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

from msgspec import Struct

from .. import COLLECTION
from ..schema import FileError, convert, name_of_entry
from ..yaml_file import LocatedMapping, convert_at_line, read_yaml
from .definition import CheckFile, Definition, Reporting, SharedEffects, Threshold, Traits


class ByCheck[Section: (Traits, Reporting)]:
    """One section of every check, `causes` or `report`, by the check's ID. An unknown check has the defaults."""

    def __init__(self, sections: Mapping[str, Section], defaults: Section) -> None:
        self._sections: Mapping[str, Section] = sections
        self._defaults: Section = defaults
        self._by_key: dict[str, Mapping[str, Any]] = {}

    def __getitem__(self, check: str) -> Section:
        return self._sections.get(check, self._defaults)

    def having(self, key: str) -> Mapping[str, Any]:
        """Return {check ID: value} for the checks that set this key to a true or non-empty value, in the order of the checks."""
        if key not in self._by_key:
            self._by_key[key] = {check: value for check, section in self._sections.items() if (value := getattr(section, key))}
        return self._by_key[key]


class Content(Struct, frozen=True):
    """The content of a valid check file: its thresholds, and a ("file:line", definition) pair for each check."""

    thresholds: Mapping[str, Threshold]
    checks: list[tuple[str, Definition]]


@cache
def role_files() -> dict[Path, Any]:
    """Return the parsed check files of all roles, by path. Raise FileError if one cannot be read.

    They are sorted by role and name. The number in a file's name thus sets the order in which its checks are evaluated and listed.
    """
    return {path: read_yaml(path) for path in sorted(COLLECTION.glob("roles/*/checks/*.yml"))}


def role_of_file(path: Path) -> str:
    """Return the name of the role that one of role_files() belongs to."""
    return path.parents[1].name


@cache
def _report_defaults_by_role() -> dict[str, Any]:
    """Return the `report` section at the top of each role's first file."""
    defaults: dict[str, Any] = {}
    for path, content in role_files().items():
        defaults.setdefault(role_of_file(path), content.get("report", {}))
    return defaults


@cache
def mechanisms() -> dict[str, list[SharedEffects]]:
    """Load mechanisms.yml, by name. A mechanism is a list of effects that many causes share, and refer to with `through`."""
    path = Path(__file__).with_name("mechanisms.yml")
    return convert(read_yaml(path), dict[str, list[SharedEffects]], str(path))


def parse_check_file(path: Path, document: Any, error_type: type[FileError] = FileError) -> Content:
    """Validate the content of a check file. `path` names it in error messages.

    A check's `report` section takes its defaults from the top of the file and, failing that, from the role that its ID begins with.

    Raises:
        FileError: If it is invalid. It is raised as `error_type`, with a one-line message.
    """
    if not isinstance(document, dict) or "checks" not in document:
        raise error_type(f'{path}: has no list "checks"')
    file = convert_at_line(document, CheckFile, path, error_type=error_type)
    checks = []
    for number, entry in enumerate(file.checks, 1):
        place = f"{path}:{entry.line}" if isinstance(entry, LocatedMapping) else str(path)
        name = name_of_entry(entry, f"check {number}")
        defaults = _deep_merge(_report_defaults_by_role().get(name.partition(".")[0]), document.get("report", {}))
        complete = _deep_merge({"report": defaults}, entry)
        checks.append((place, convert(complete, Definition, f"{place}: {name}", error_type)))
    return Content(file.limits, checks)


def _deep_merge(defaults: Any, overrides: Any) -> Any:
    """Merge two mappings recursively. If either value is not a mapping, return `overrides`."""
    if not (isinstance(defaults, dict) and isinstance(overrides, dict)):
        return overrides
    return defaults | {key: _deep_merge(defaults.get(key), value) for key, value in overrides.items()}
