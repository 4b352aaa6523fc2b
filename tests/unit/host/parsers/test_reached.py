# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""We parse only what we collect: every parser is reached from a command, and only the APIs are read as JSON."""

from __future__ import annotations

import ast
import inspect
from functools import cache
from pathlib import Path

import yaml
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.facts import SUBSYSTEMS

from tests.support.hosts.parser_cases import FILES, FUNCTIONS, NAMES, TESTS


def file_of(module: Path) -> Path:
    return module / "__init__.py" if module.is_dir() else module.with_suffix(".py")


@cache
def names_used_by(path: Path) -> set[tuple[Path, str]]:
    """Return (source file, name) for each name that a file uses, whether imported or its own."""
    nodes = list(ast.walk(ast.parse(path.read_text())))
    used = {(path, node.id) for node in nodes if isinstance(node, ast.Name)}
    modules = {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and node.level:
            source = path.parents[node.level - 1].joinpath(*(node.module or "").split("."))
            modules |= {alias.asname or alias.name: file_of(source / alias.name) for alias in node.names}
            used |= {(file_of(source), alias.name) for alias in node.names}
    for node in nodes:
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in modules:
            used.add((modules[node.value.id], node.attr))
    return {(file, name) for file, name in used if file.is_file()}


def test_every_parser_is_reached_from_a_command() -> None:
    """Starting at the builders of collected facts and the topology's sources, follow every name that a file uses."""
    files = TESTS.parent.glob("roles/*/commands.yml")
    collected = {command["id"] for file in files for command in yaml.load(file.read_text(), yaml.CSafeLoader)["commands"]}
    pending = [Path(inspect.getfile(part.build)).resolve() for part in SUBSYSTEMS.values() if collected.intersection(part.commands)]
    pending += (TESTS.parent / "plugins/plugin_utils/_controller/topology/sources").glob("*.py")
    reached: set[tuple[Path, str]] = set()
    while pending:
        new = names_used_by(pending.pop()) - reached
        reached |= new
        pending += {file for file, _name in new}
    assert [f"{tool}.{name}" for tool, name in NAMES if (FILES[tool], FUNCTIONS[tool, name].__name__) not in reached] == []


def test_only_the_apis_are_read_as_json() -> None:
    """Commands ask for text, because the tools of old distributions print no JSON."""
    readers = {tool for tool in FILES for file, _name in names_used_by(FILES[tool]) if file.stem == "json_text"}
    assert {tool for tool in readers if not tool.startswith("rest_")} == {"http_response", "neutron_list", "nsdb_nodes"}
