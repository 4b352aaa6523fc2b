# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the shell, awk and Python files that make up the collector's script. Only used on the controller.

Nothing is copied to a host, so a shell file names another program as "$(include FILE)", and that word is replaced with the quoted text
of the file. Comments are stripped.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from pathlib import Path

_SHELL = Path(__file__).parent / "shell"
_REDACTION = Path(__file__).parent.parent / "redaction"
# The controller needs these modules too, so they cannot be among the roles' files.
_SHARED_MODULES = {
    "nsdb_fields": Path(__file__).parent.parent / "topology" / "nsdb_fields.py",
    "java_properties": Path(__file__).parent.parent / "zookeeper" / "java_properties.py",
}

_SECTION = re.compile(r"^#:: (\w+)\n", re.MULTILINE)
_INCLUDE = re.compile(r'"\$\(include ([\w/.]+)\)"')
_STRING_OR_INDENT = re.compile(r'(?ms)(?P<string>""".*?""")|^(?: {4})+')
_IMPORT = re.compile(r"^from (\w+) import (?:\([^)]*\)|.*)\n", re.MULTILINE)
_PLAIN_IMPORT = re.compile(r"^import \w+\n", re.MULTILINE)
_DOCSTRING = re.compile(r'^ *"""(?:(?!""").)*"""\n', re.MULTILINE | re.DOTALL)
_TRAILING_COMMENT = re.compile(r"  # .*")


def quote(text: str) -> str:
    """Quote any text as one POSIX shell word."""
    return "'" + text.replace("'", "'\\''") + "'"


@lru_cache(maxsize=1)
def sections() -> Mapping[str, str]:
    """Return the collector's own shell code by section name, without comments and with its includes expanded.

    A line "#:: name" in the shell files starts a section.
    """
    by_name = {}
    for path in [*sorted(_SHELL.glob("*.sh")), _REDACTION / "redact.sh"]:
        _heading, *parts = _SECTION.split(path.read_text(encoding="utf-8"))
        # The parts alternate between the name of a section and its text.
        for name, text in zip(parts[::2], parts[1::2]):
            by_name[name] = expand_includes(_strip_shell(text), path.parent)
    return by_name


def read_program(path: Path) -> str:
    """Return a shell, awk or Python program in the form that is sent to hosts: self-contained, and without comments."""
    if path.suffix == ".py":
        python = _without_repeated_imports(_inline_imports(path, set()))
        python = _strip_comments(_DOCSTRING.sub("", python))
        return _shorten_indents(_TRAILING_COMMENT.sub("", python))
    return expand_includes(_strip_shell(path.read_text(encoding="utf-8")), path.parent)


def _inline_imports(path: Path, included: set[Path]) -> str:
    """Return the source of a role's Python file, with each module that it imports from roles/*/files inlined at its first import.

    The same goes for _SHARED_MODULES. `included` holds the files that have been inlined so far, and is updated.
    """

    def replace_import(import_match: re.Match[str]) -> str:
        """Return the source of the imported module, or "" if it is already inlined; keep imports from outside the roles unchanged."""
        name = import_match[1]
        roles_directory = path.parents[2]
        module = _SHARED_MODULES.get(name) or next(roles_directory.glob(f"*/files/{name}.py"), None)
        if module is None:
            return import_match[0]
        return "" if module in included else _inline_imports(module, included)

    included.add(path)
    return _IMPORT.sub(replace_import, path.read_text(encoding="utf-8"))


def _without_repeated_imports(python: str) -> str:
    """Keep only the first top-level import of each standard module, since the inlined modules share one namespace."""
    return _PLAIN_IMPORT.sub(lambda match: "" if f"\n{match[0]}" in python[: match.start()] else match[0], python)


def expand_includes(shell: str, directory: Path) -> str:
    """Replace each "$(include FILE)" in shell code with the quoted text of that program, which is looked up in `directory`."""
    return _INCLUDE.sub(lambda match: quote(read_program(directory / match[1])), shell)


def _shorten_indents(python: str) -> str:
    """Reduce Python's indentation to one space per level, so that the largest programs still fit into a command-line argument.

    Triple-quoted strings are left unchanged.
    """
    return _STRING_OR_INDENT.sub(lambda match: match["string"] or " " * (len(match[0]) // 4), python)


def _strip_shell(text: str) -> str:
    """Remove comments and indentation from shell or awk code."""
    return _strip_comments("\n".join(line.strip() for line in text.splitlines()))


def _strip_comments(text: str) -> str:
    """Remove blank lines, and lines that hold only a comment."""
    return "".join(f"{line}\n" for line in text.splitlines() if line and not line.lstrip().startswith("#"))
