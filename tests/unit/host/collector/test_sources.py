# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A Python program loses its docstrings and comments on the way to a host, and nothing else."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program

ROOT = Path(__file__).resolve().parents[4]


def code(text: str) -> str:
    tree = ast.parse(text)
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node):
            node.body = node.body[1:] or [ast.Pass()]
    return ast.dump(tree)


@pytest.mark.parametrize("path", sorted(ROOT.glob("roles/*/files/*.py")), ids=lambda path: path.name)
def test_a_host_gets_the_same_code(path: Path) -> None:
    assert ast.dump(ast.parse(read_program(path))) == code(path.read_text(encoding="utf-8"))
