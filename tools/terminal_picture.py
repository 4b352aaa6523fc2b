#!/usr/bin/env python3
"""Run the demo, and draw its output as the README's picture, docs/terminal.svg. Run `make setup` first."""

from __future__ import annotations

import io
import os
import subprocess
import sys
from pathlib import Path

from rich.console import Console
from rich.terminal_theme import MONOKAI
from rich.text import Text

ROOT = Path(__file__).resolve().parents[1]
COMMAND = "ansible-playbook midonet.diagnostics.troubleshoot -i inventories/real.yml -b"
COLUMNS = 100
FAULTS_FOUND = 2
# Rich's own template loads a font from the internet.
TEMPLATE = """<svg viewBox="0 0 {width} {height}" xmlns="http://www.w3.org/2000/svg">
<style>
text {{ font-family: Menlo, "DejaVu Sans Mono", Consolas, monospace; font-size: {char_height}px }}
{styles}
</style>
<defs>{lines}</defs>
{chrome}
<g transform="translate({terminal_x}, {terminal_y})">{backgrounds}{matrix}</g>
</svg>
"""


def run_demo() -> str:
    """Return the demo's output, with its colour codes."""
    program, *arguments = COMMAND.split()
    command = [Path(sys.executable).with_name(program), *arguments]
    environment = {**os.environ, "COLUMNS": str(COLUMNS), "LC_ALL": "C.UTF-8", "ANSIBLE_FORCE_COLOR": "1", "NO_COLOR": ""}
    ended = subprocess.run(command, cwd=ROOT, env=environment, input="", capture_output=True, text=True, check=False)
    if ended.returncode != FAULTS_FOUND:
        raise SystemExit(f"{ended.stdout}{ended.stderr}The demo exited with {ended.returncode} instead of {FAULTS_FOUND}.")
    return ended.stdout


def draw(output: str) -> str:
    """Return an SVG of a terminal that shows the command and its output."""
    console = Console(record=True, width=COLUMNS, file=io.StringIO())
    console.print(Text(f"$ {COMMAND}", style="bold"))
    console.print(Text.from_ansi(output.rstrip()))
    return console.export_svg(title="", theme=MONOKAI, code_format=TEMPLATE, unique_id="demo")


if __name__ == "__main__":
    (ROOT / "docs/terminal.svg").write_text(draw(run_demo()), "utf-8")
