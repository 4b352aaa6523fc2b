# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Discover all parsers and their fixtures, so that new ones are tested automatically."""

from __future__ import annotations

import importlib
import inspect
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import Parsed

from tests.support import TESTS

FIXTURES = TESTS / "fixtures"
HOST = TESTS.parent / "plugins/module_utils/_host"
NSDB_PARSER = TESTS.parent / "plugins/plugin_utils/_controller/topology/sources/nsdb_nodes.py"
DOMAINS = ["services", *sorted(role.name for role in (TESTS.parent / "roles").iterdir())]

Parse = Callable[[str], Parsed[Any]]
Name = tuple[str, str]


def _parsers_in(path: Path) -> dict[str, Parse]:
    """Return a module's `parse*` functions that require only a text, without their caching wrappers."""
    module = importlib.import_module(
        ".".join(["ansible_collections.midonet.diagnostics", *path.relative_to(TESTS.parent).with_suffix("").parts])
    )
    found = {}
    for name, member in inspect.getmembers(module, lambda member: inspect.isfunction(inspect.unwrap(member))):
        function = inspect.unwrap(member)
        required = [p.name for p in inspect.signature(function).parameters.values() if p.default is p.empty]
        if name.startswith("parse") and function.__module__ == module.__name__ and required == ["text"]:
            found[name] = function
    return found


def _name_of(path: Path, function: str) -> Name:
    """Return a parser's (tool, function), where the tool names its fixture directory.

    The tool is the module's name, or TOOL for `parse_TOOL` in a module that covers several tools.
    """
    tool = function.removeprefix("parse_")
    return (tool, "parse") if (FIXTURES / tool).is_dir() else (path.stem, function)


_FOUND = [
    (_name_of(path, name), path, function)
    for path in [*(path for domain in DOMAINS for path in sorted(HOST.glob(f"{domain}/[a-z]*.py"))), NSDB_PARSER]
    for name, function in _parsers_in(path).items()
]
FILES = {tool: path for (tool, _name), path, _function in _FOUND}
FUNCTIONS: dict[Name, Parse] = {name: function for name, _path, function in _FOUND}
assert len(FUNCTIONS) == len(_FOUND), "two parsers have the same name"
NAMES = sorted(FUNCTIONS)


def tools() -> list[str]:
    return sorted(FILES)


def functions(tool: str) -> dict[str, Parse]:
    return {name: function for (owner, name), function in FUNCTIONS.items() if owner == tool}


def count_calls(function: Callable[..., Any], *arguments: Any) -> int:
    """Count function calls, including built-ins. Unlike time, the count does not depend on the machine's load.

    What one call of a regular expression costs is not seen; `make bench NAME=parser_scaling` measures that.
    """
    calls = 0

    def count(_frame: object, event: str, _argument: object) -> None:
        nonlocal calls
        calls += event in ("call", "c_call")

    before = sys.getprofile()
    sys.setprofile(count)
    try:
        function(*arguments)
    finally:
        sys.setprofile(before)
    return calls


def assert_matches(expected: Any, actual: Any, where: str = "data") -> None:
    """Assert that the data matches. An expected dict may omit keys, but an expected list must be complete."""
    if isinstance(expected, dict):
        assert isinstance(actual, dict), where
        for key, value in expected.items():
            assert key in actual, f"{where}.{key}"
            assert_matches(value, actual[key], f"{where}.{key}")
    elif isinstance(expected, list):
        assert isinstance(actual, list), where
        assert len(actual) == len(expected), f"{where}: {actual}"
        for number, (expected_item, actual_item) in enumerate(zip(expected, actual, strict=True)):
            assert_matches(expected_item, actual_item, f"{where}[{number}]")
    elif isinstance(expected, float):
        assert actual == pytest.approx(expected), where
    else:
        assert actual == expected, where
