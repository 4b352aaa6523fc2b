# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A Python program loses its docstrings and comments on the way to a host, and no other string."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program

from tests.support import ROOT


def constants(text: str) -> set[object]:
    """Return the literals of a Python program, except its docstrings."""
    nodes = list(ast.walk(ast.parse(text)))
    docstrings = [node.value for node in nodes if isinstance(node, ast.Expr)]
    return {node.value for node in nodes if isinstance(node, ast.Constant) and node not in docstrings}


@pytest.mark.parametrize("path", sorted(ROOT.glob("roles/*/files/*.py")), ids=lambda path: path.name)
def test_a_program_keeps_all_its_literals_on_the_way_to_a_host(path: Path) -> None:
    assert constants(path.read_text(encoding="utf-8")) <= constants(read_program(path))


def test_the_neutron_program_is_valid_without_its_docstrings() -> None:
    compile(read_program(ROOT / "roles/topology/files/neutron_lists.py"), "neutron_lists.py", "exec")
