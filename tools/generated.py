# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Shared code of the generate_*.py scripts. Each one writes its files, or with --check exits with 1 if any is stale."""

import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parent.parent


class Dumper(yaml.SafeDumper):
    """A YAML dumper that indents lists below their key, as yamllint expects."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        """Indent every block, including lists."""
        super().increase_indent(flow, False)


def update(files: dict[Path, str]) -> int:
    """Write or check the files, and return the exit code."""
    check = "--check" in sys.argv
    stale = [path for path, text in files.items() if not path.exists() or path.read_text("utf-8") != text]
    for path in stale:
        if check:
            print(f"{path.relative_to(ROOT)} is stale: run make generate")
        else:
            path.write_text(files[path], "utf-8")
    return int(check and bool(stale))
