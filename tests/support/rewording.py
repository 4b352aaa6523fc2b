# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose scenarios while every sentence of the collection is reworded, and list those that no longer have their pinned verdict.

usage: python -m tests.support.rewording [SCENARIO…]

The code is reworded as it is imported, so this needs a process of its own. Only the places that write a sentence change. A place that
looks for one keeps the old words, and no longer finds them.
"""

from __future__ import annotations

import ast
import builtins
import multiprocessing
import re
import sys
import tempfile
from importlib import import_module
from importlib.machinery import SourceFileLoader
from pathlib import Path

import yaml

_ROOT = Path(__file__).resolve().parents[2]
_CONTROLLER = "ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller"
# The rest writes commands and records, or reads what other programs have written.
_WORDED = re.compile(
    r"/plugins/(plugin_utils/_controller/(?!record/|schema\.py)"
    r"|module_utils/_host/(?!collector/|flows/|redaction/|services/signatures|cassandra/nodetool|topology/nsdb_fields))"
)
_PROSE = re.compile(r"[a-z]{2,},? [a-z]+,? [a-z]{2,}|^:? [a-z]+ [a-z]{2,}|^[A-Za-z]+ [a-z]+ $")
_SEARCHES = re.compile(r"(^re\.\w+|\.(startswith|endswith|r?partition|r?split|remove(pre|suf)fix|replace|r?find|index|count))$")
_SOURCES = "".join(path.read_text() for path in (_ROOT / "plugins").rglob("*.py"))
_ENUMERATED = frozenset(value for values in re.findall(r"Literal\[[^]]*]", _SOURCES) for value in re.findall(r'"([^"]*)"', values))
_COMMAND_IDS =  frozenset(re.findall(r"(?m)^  - id: (\S+)", "".join(map(Path.read_text, _ROOT.glob("roles/*/commands.yml")))))


def reworded(text: str) -> str:
    """Spell each word backwards, except a placeholder's name."""
    return re.sub(r"\{[^{}]*\}|([A-Za-z]+)", lambda match: match[1][::-1] if match[1] else match[0], text)


def _reworded_value(value: object) -> object:
    return reworded(value) if isinstance(value, str) and value in _COMMAND_IDS else value


class _Reworder(ast.NodeTransformer):
    """Reword the sentences of a module, and the IDs of commands in them."""

    def __init__(self, lines: list[bytes]) -> None:
        self._lines = lines

    def visit(self, node: ast.AST) -> ast.AST:
        if _is_read_not_written(node):
            return node
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            node.value = reworded(node.value) if self._is_prose(node, node.value) else node.value
        elif isinstance(node, ast.JoinedStr | ast.TemplateStr):
            self._reword_parts(node)
        elif isinstance(node, ast.Dict):
            node.values = list(map(self.visit, node.values))
        else:
            self.generic_visit(node)
        return node

    def _reword_parts(self, node: ast.JoinedStr | ast.TemplateStr) -> None:
        literals = [part for part in node.values if isinstance(part, ast.Constant)]
        is_prose = any(self._is_prose(node, literal.value) for literal in literals)
        follows_name = bool(literals) and literals[0] is not node.values[0] and literals[0].value.startswith(": ")
        for part in node.values:
            if isinstance(part, ast.Constant):
                part.value = reworded(part.value) if is_prose else part.value
            elif is_prose or follows_name:
                part.value = ast.Call(ast.Name("_reworded_value"), [self.visit(part.value)])

    def _is_prose(self, node: ast.expr, text: str) -> bool:
        is_pattern = self._lines[node.lineno - 1][node.col_offset :].startswith((b"r", b"fr"))
        return not is_pattern and text not in _ENUMERATED and _PROSE.search(text) is not None


def _is_read_not_written(node: ast.AST) -> bool:
    """Return whether the strings in a node are looked for or declare a type, or are constants that writer and reader share."""
    match node:
        case ast.Compare() | ast.pattern() | ast.Subscript(value=ast.Name("Literal" | "Annotated")):
            return True
        case ast.Call():
            return _SEARCHES.search(ast.unparse(node.func)[-40:]) is not None
        case ast.Assign(col_offset=0, value=ast.Constant() | ast.Tuple() | ast.Set() | ast.Call(func=ast.Name("frozenset"))):
            return True
    return False


def _reword_from_now_on() -> None:
    original = SourceFileLoader.get_code

    def get_code(loader: SourceFileLoader, name: str) -> object:
        if not _WORDED.search(loader.path):
            return original(loader, name)
        source = Path(loader.path).read_bytes()
        tree = _Reworder(source.split(b"\n")).visit(ast.parse(source))
        return compile(ast.fix_missing_locations(tree), loader.path, "exec", dont_inherit=True)

    builtins._reworded_value = _reworded_value
    SourceFileLoader.get_code = get_code
    template = import_module(f"{_CONTROLLER}.checks.template")
    piece = template._Piece
    template._Piece = lambda literal, *field: piece(reworded(literal), *field)


def _changed_parts(name: str) -> list[str]:
    """Diagnose a scenario, and return the keys in which its verdict differs from its pin."""
    pins, runner, schema = (import_module(f"tests.support.scenarios.{module}") for module in ("pins", "runner", "schema"))
    with tempfile.TemporaryDirectory() as directory:
        verdict = pins.verdict_of(runner.run_scenario(_scenarios[name], Path(directory)))
    pinned = yaml.safe_load((schema.VERDICTS / f"{name}.yml").read_text())
    for each in (verdict, pinned):  # equally urgent causes are listed alphabetically
        each.get("causes", []).sort(key=yaml.safe_dump)
    return sorted(key for key in verdict.keys() | pinned.keys() if verdict.get(key) != pinned.get(key))


_scenarios: dict[str, object] = {}


def main(names: list[str]) -> int:
    """Print each scenario whose verdict has changed, and return 1 if there is any."""
    assert _COMMAND_IDS
    _reword_from_now_on()
    assert "interrupted" not in import_module(f"{_CONTROLLER}.diagnosis.gaps").interrupted()["text"]
    _scenarios.update(import_module("tests.support.scenarios.schema").load_all())
    names = names or list(_scenarios)
    changed = 0
    with multiprocessing.get_context("fork").Pool(maxtasksperchild=200) as pool:
        for name, parts in zip(names, pool.imap(_changed_parts, names), strict=True):
            if parts:
                changed += 1
                print(name, *parts, flush=True)
    print(f"{changed} of {len(names)} verdicts have changed")
    return int(changed > 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
