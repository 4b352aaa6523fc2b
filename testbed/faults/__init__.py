# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Faults, one file each, for the simulator, the lab and the tests. testbed/faults/README.md describes the format, schema.py declares it.

The directory that the environment variable FAULTS_DIR names adds files; it wins where both have the same id.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import FileError, convert, did_you_mean

from .schema import FaultFile

OURS = Path(__file__).resolve().parent
SUFFIXES = (".yml", ".yaml")


class FaultError(ValueError):
    """A fault file that cannot be used, or a fault that does not exist. One line."""


class _Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """YAML 1.1 without two surprises: the word "on" is no boolean, and a key that is given twice is an error."""

    yaml_implicit_resolvers: ClassVar = {
        first: [(tag, form) for tag, form in known if tag != "tag:yaml.org,2002:bool" or first in "tTfF"]
        for first, known in yaml.SafeLoader.yaml_implicit_resolvers.items()
    }

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        seen: set[str] = set()
        for key, _value in node.value:
            if key.value in seen:
                raise yaml.constructor.ConstructorError(None, None, f'"{key.value}" is given twice', key.start_mark)
            seen.add(key.value)
        return super().construct_mapping(node, deep)


def directories() -> list[Path]:
    """Return the directories of fault files in order of precedence. Raises FaultError if FAULTS_DIR is not a directory."""
    given = os.environ.get("FAULTS_DIR")
    if given and not Path(given).is_dir():
        raise FaultError(f"FAULTS_DIR: {given} is not a directory")
    return [*([Path(given)] if given else []), OURS]


def paths() -> dict[str, Path]:
    """Return {fault ID: file}, sorted by ID."""
    found: dict[str, Path] = {}
    for directory in directories():
        for path in sorted(directory.iterdir()):
            if path.suffix in SUFFIXES and path.is_file():
                found.setdefault(path.stem, path)
    return dict(sorted(found.items()))


def path_of(name: str, beside: Path | None = None) -> Path:
    """Find a fault file by its ID, also searching the directory of `beside`."""
    known = paths()
    if beside:
        known = {one.stem: one for suffix in SUFFIXES for one in beside.parent.glob(f"*{suffix}")} | known
    if name not in known:
        raise FaultError(f"there is no fault {name}{did_you_mean(name, known)}")
    return known[name]


def read(path: Path) -> Mapping[str, Any]:
    """Read and validate a fault file. Raises FaultError for its first error."""
    try:
        data = yaml.load(path.read_text("utf-8"), Loader=_Loader)
    except FileNotFoundError as error:
        raise FaultError(f"{path}: there is no such file") from error
    except (OSError, UnicodeDecodeError) as error:
        raise FaultError(f"{path}: cannot be read: {error}") from error
    except yaml.YAMLError as error:
        raise FaultError(f"{path}: invalid YAML: {' '.join(str(error).split())}") from error
    try:
        convert(data, FaultFile, "")
    except FileError as error:
        # In braces a comma ends the command: what comes after it is taken for a key.
        in_braces = re.match(r'lab\.(inject|undo|evidence)\[\d+\]: unknown key ".*[ \d]', str(error))
        raise FaultError(f"{path}: {error}{'; in braces, a command with a comma stands in quotes' if in_braces else ''}") from None
    if data["id"] != path.stem:
        raise FaultError(f"{path}: id: is {data['id']}, and the file is named {path.stem}; both must be the same")
    return dict(data)
