#!/usr/bin/env python3
"""Bring the second part of each texts/*.yml up to date with checks, code and facts, as gettext's msgmerge does. Translations are kept."""

from __future__ import annotations

import ast
import json
import re
import sys
from collections.abc import Iterator, Mapping
from itertools import count
from pathlib import Path
from typing import Any

import yaml
from generated import ROOT, update

sys.path.insert(0, str(ROOT / ".build"))

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas

MARK = "# yamllint disable rule:line-length\n"
HOST, CONTROLLER = ROOT / "plugins/module_utils/_host", ROOT / "plugins/plugin_utils/_controller"
FIELDS = {"asserts", "message", "remedy", "none_reason", "skip_reason", "unknown_reason", "because", "title", "member", "members"}
# Arguments of these calls are matched or documented, not shown.
NOT_SHOWN = re.compile(r"re\.\w+|Option|.*\.(?:startswith|endswith|split|partition|replace)")
# Patterns, markup, commands and file formats.
NOT_PROSE = re.compile(r"""[|\\\n]|<\S|\(\?|\[Ff]|="|^(?:#|-e |ansible|classname=|exit 0)""")


def from_yaml(node: Any, is_text: bool = False) -> Iterator[str]:
    if isinstance(node, dict):
        for key, value in node.items():
            yield from from_yaml(value, key in FIELDS or (is_text and key != "when"))
    elif isinstance(node, list):
        for value in node:
            yield from from_yaml(value, is_text)
    elif is_text and isinstance(node, str):
        yield " ".join(node.split())


def from_python(node: ast.AST) -> Iterator[str]:
    """String literals and f-strings, with {} for each value."""
    match node:
        case ast.Expr(value=ast.Constant()) | ast.Compare() | ast.Subscript(value=ast.Name(id="Annotated")):
            pass
        case ast.Call() if NOT_SHOWN.fullmatch(ast.unparse(node.func)):
            pass
        case ast.Assign(targets=[ast.Name(id="_ENDING" | "_NO_DATABASE" | "_REFUSALS")]):  # messages of other programs
            pass
        case ast.Assign(targets=[ast.Name(id="_REMEDIES" | "_ENDS")], value=ast.Tuple(elts=rows)):  # each row starts with such a message
            yield from (text for row in rows for cell in _after_pattern(row) for text in from_python(cell))
        case ast.Constant(value=str(text)):
            yield text
        case ast.JoinedStr(values=parts):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in parts)
            yield from (text for part in parts if isinstance(part, ast.FormattedValue) for text in from_python(part.value))
        case _:
            yield from (text for child in ast.iter_child_nodes(node) for text in from_python(child))


def _after_pattern(row: ast.expr) -> list[ast.AST]:
    return [*row.args[2:]] if isinstance(row, ast.Call) else [*ast.iter_child_nodes(row)][1:]


def from_shell(script: str) -> Iterator[str]:
    """Error messages, with {} for each variable."""
    return (re.sub(r"\$\w+", "{}", text) for _quote, text in re.findall(r"""echo (["'])([^"']+)\1 >&2""", script))


def numbered(text: str) -> str:
    """ "; {} of {}" becomes "{0} of {1}"."""
    numbers = count()
    text = re.sub(r"^[;:,] |^ \((.*)\)$", r"\1", text)
    return re.sub(r"\{\}", lambda _found: f"{{{next(numbers)}}}", text)


def sentences() -> list[str]:
    """Every sentence in checks, cause edges, code and commands, in the order of their files."""
    rules = [*sorted(ROOT.glob("roles/*/checks.yml")), CONTROLLER / "causes/edges.yml"]
    modules = [*sorted(HOST.glob("facts/*.py")), HOST / "collector/stream.py", *sorted(CONTROLLER.rglob("*.py"))]
    modules.remove(CONTROLLER / "checks/plain.py")  # its strings are Python source
    scripts = [HOST / "collector/collector.sh", *sorted(ROOT.glob("roles/*/commands.yml"))]
    code = [text for path in modules for text in from_python(ast.parse(path.read_text("utf-8")))]
    code += [text for path in scripts for text in from_shell(path.read_text("utf-8"))]
    found = [text for path in rules for text in from_yaml(yaml.safe_load(path.read_text("utf-8"))) if " " in text]
    return found + [
        numbered(text) for text in code if re.search(r"[a-z]{2}:? \S|\S [a-z]{2}|[\d}] [hs]$", text) and not NOT_PROSE.search(text)
    ]


def fields(name: str, schema: Mapping[str, Any]) -> Iterator[tuple[str, list[str]]]:
    """The name and the allowed values of a fact and of everything in it."""
    yield name, [value for value in schema.get("enum", ()) if isinstance(value, str)]
    for inner in [(name, schema["items"])] if "items" in schema else schema.get("properties", {}).items():
        yield from fields(*inner)


def merged(path: Path, keys: Mapping[str, list[str]]) -> str:
    """The text of a language file with `keys` in its second part."""
    head, _mark, tail = path.read_text("utf-8").partition(MARK)
    old, lines = yaml.safe_load(tail) or {}, []
    for section, names in keys.items():
        entries = dict.fromkeys(names, "") | {key: text for key, text in old.get(section, {}).items() if text}
        lines += ["", f"{section}:", *("  " + json.dumps({key: text}, ensure_ascii=False)[1:-1] for key, text in entries.items())]
    return head + MARK + "\n".join(lines) + "\n"


def main() -> int:
    facts = sorted(field for root in known_schemas().items() for field in fields(*root))
    keys = {
        "sentences": sentences(),
        "states": sorted(value for _name, values in facts for value in values),
        "facts": [name for name, _values in facts],
    }
    return update({path: merged(path, keys) for path in CONTROLLER.glob("texts/*.yml")})


if __name__ == "__main__":
    sys.exit(main())
