# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the shell, awk and Python files that make up the collector's script. Only used on the controller.

Nothing is copied to a host, so a shell file names another program as "$(include FILE)", and that word is replaced with the quoted text
of the file. Comments are stripped on the way.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from pathlib import Path

_SHELL = Path(__file__).parent / "shell"
_REDACTION = Path(__file__).parent.parent / "redaction"

_SECTION = re.compile(r"^#:: (\w+)\n", re.MULTILINE)
_INCLUDE = re.compile(r'"\$\(include ([\w/.]+)\)"')
_STRING_OR_INDENT = re.compile(r'(?ms)(?P<string>""".*?""")|^(?: {4})+')
_IMPORT = re.compile(r"^from (\w+) import (?:\([^)]*\)|.*)\n", re.MULTILINE)
_DOCSTRING = re.compile(r'^ *"""(?:(?!""").)*"""\n', re.MULTILINE | re.DOTALL)


def quote(text: str) -> str:
    """Quote any text as one POSIX shell word."""
    return "'" + text.replace("'", "'\\''") + "'"


@lru_cache(maxsize=1)
def sections() -> Mapping[str, str]:
    """The collector's own shell code by name: its files, cut at their "#:: name" lines."""
    by_name = {}
    for path in [*sorted(_SHELL.glob("*.sh")), _REDACTION / "redact.sh"]:
        _heading, *parts = _SECTION.split(path.read_text(encoding="utf-8"))
        for name, text in zip(parts[::2], parts[1::2]):
            by_name[name] = expand_includes(_strip_shell(text), path.parent)
    return by_name


def read_program(path: Path) -> str:
    """The text of a shell, awk or Python program as it is sent to hosts."""
    if path.suffix == ".py":
        return _shorten_indents(_strip_comments(_DOCSTRING.sub("", _with_own_modules(path, set()))))
    return expand_includes(_strip_shell(path.read_text(encoding="utf-8")), path.parent)


def _with_own_modules(path: Path, included: set[Path]) -> str:
    """The text of a role's Python file, with each module that it imports from roles/*/files inlined at its first import."""

    def include(line: re.Match[str]) -> str:
        module = next(path.parents[2].glob(f"*/files/{line[1]}.py"), None)
        if module is None:
            return line[0]
        return "" if module in included else _with_own_modules(module, included)

    included.add(path)
    return _IMPORT.sub(include, path.read_text(encoding="utf-8"))


def expand_includes(shell: str, directory: Path) -> str:
    """Replace each "$(include FILE)" with the program in that file of the directory."""
    return _INCLUDE.sub(lambda match: quote(read_program(directory / match[1])), shell)


def _shorten_indents(python: str) -> str:
    """Indent by one space for each level, so that the largest programs still fit into an argument."""
    return _STRING_OR_INDENT.sub(lambda match: match["string"] or " " * (len(match[0]) // 4), python)


def _strip_shell(text: str) -> str:
    """Remove comments and indentation from shell or awk code."""
    return _strip_comments("\n".join(line.strip() for line in text.splitlines()))


def _strip_comments(text: str) -> str:
    """Remove blank lines, and lines that hold only a comment."""
    return "".join(f"{line}\n" for line in text.splitlines() if line and not line.lstrip().startswith("#"))
