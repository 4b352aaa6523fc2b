#!/usr/bin/env python3
"""Print every text of screens and reports as one YAML file for a translator: texts/en.yml, plus the sentences of checks and code."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parent.parent
HOST, CONTROLLER = ROOT / "plugins/module_utils/_host", ROOT / "plugins/plugin_utils/_controller"
FIELDS = {"asserts", "message", "remedy", "none_reason", "skip_reason", "unknown_reason", "because", "title", "member", "members"}
# Arguments of these calls are matched or documented, not shown.
NOT_SHOWN = re.compile(r"re\.\w+|Option|.*\.(?:startswith|endswith|split|partition|replace)")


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
        case ast.Constant(value=str(text)):
            yield text
        case ast.JoinedStr(values=parts):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in parts)
            yield from (text for part in parts if isinstance(part, ast.FormattedValue) for text in from_python(part.value))
        case _:
            yield from (text for child in ast.iter_child_nodes(node) for text in from_python(child))


def from_shell(script: str) -> Iterator[str]:
    """Error messages, with {} for each variable."""
    return (re.sub(r"\$\w+", "{}", text) for _quote, text in re.findall(r"""echo (["'])([^"']+)\1 >&2""", script))


def numbered(text: str) -> str:
    """ "; {} of {}" becomes "{0} of {1}"."""
    numbers = count()
    text = re.sub(r"^[;:,] |^ \((.*)\)$", r"\1", text)
    return re.sub(r"\{\}", lambda _found: f"{{{next(numbers)}}}", text)


def texts() -> dict[str, Any]:
    """The English catalogue, with every sentence as its own translation."""
    rules = [*sorted(ROOT.glob("roles/*/checks.yml")), CONTROLLER / "causes/edges.yml"]
    modules = [*sorted(HOST.glob("facts/*.py")), HOST / "collector/stream.py", *sorted(CONTROLLER.rglob("*.py"))]
    scripts = [HOST / "collector/collector.sh", *sorted(ROOT.glob("roles/*/commands.yml"))]
    code = [text for path in modules for text in from_python(ast.parse(path.read_text("utf-8")))]
    code += [text for path in scripts for text in from_shell(path.read_text("utf-8"))]
    sentences = [text for path in rules for text in from_yaml(yaml.safe_load(path.read_text("utf-8")))]
    sentences += [numbered(text) for text in code if re.search(r"[a-z]{2} \S|\S [a-z]{2}", text) and not re.search(r"[|\\<\n]", text)]
    return {**yaml.safe_load((CONTROLLER / "texts/en.yml").read_text("utf-8")), "sentences": {text: text for text in sentences}}


if __name__ == "__main__":
    print(yaml.safe_dump(texts(), allow_unicode=True, sort_keys=False, width=1000), end="")
