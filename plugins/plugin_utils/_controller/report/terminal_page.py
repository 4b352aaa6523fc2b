# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lines of text for a terminal: wrapped, indented, coloured."""

from __future__ import annotations

from collections.abc import Sequence, Sized

from rich.cells import cell_len
from rich.style import Style

from ..texts import t
from ..texts.plain import plain, with_short_ids, wrap, wrap_around_commands

_NARROWEST = 40
_NARROWEST_TEXT = 30  # a note at the right edge is dropped if it leaves fewer columns
_BOLD_COLOURS = ("red", "green")


class TerminalPage:
    """Builds terminal output of at most `width` columns. A style is one of rich's, such as "dim" or "red"."""

    def __init__(self, width: int, colour: bool, is_verbose: bool = False) -> None:
        self.is_verbose = is_verbose  # it shows whole IDs
        self.width = max(width, _NARROWEST)
        self.colour = colour
        self.lines: list[str] = []

    def text(self) -> str:
        """All lines, with a newline at the end."""
        while self.lines and not self.lines[-1]:
            self.lines.pop()
        return "\n".join(self.lines) + "\n"

    def blank(self) -> None:
        """Add a blank line unless the last line is blank."""
        if self.lines and self.lines[-1]:
            self.lines.append("")

    def columns(self, parts: Sequence[str], style: str) -> None:
        """Add parts side by side, three spaces apart, wrapping as needed."""
        line = ""
        for part in parts:
            if line and cell_len(line) + 3 + cell_len(part) > self.width:
                self.line("", line, style)
                line = "  "
                style = ""
            line = f"{line}   {part}" if line.strip() else line + part
        self.line("", line, style)

    def put(self, lead: str, text: str, style: str = "", most: int = 0, right: str = "") -> None:
        """Add wrapped text after `lead`, with a hanging indent. most: lines, unless 0. right: a note at the right edge."""
        if lead == " ok ":
            lead = f" {t('word.ok')} "
        text_width = self.width - cell_len(lead)
        width_beside_right = text_width - cell_len(right) - 2
        if right and width_beside_right >= _NARROWEST_TEXT:
            text_width = width_beside_right
        else:
            right = ""
        lines = wrap(text if self.is_verbose else with_short_ids(text), text_width, most)
        self.line(lead, lines[0], style, right)
        for line in lines[1:]:
            self.line(" " * cell_len(lead), line, style)

    def more(self, lead: str, omitted: Sized, style: str = "dim", text_key: str = "word.more") -> None:
        """Add a line that counts the entries for which there was no room, if there are any."""
        if len(omitted):
            self.put(lead, t(text_key, n=len(omitted)), style)

    def fix(self, remedy: str) -> None:
        """A remedy, if there is one. It is never shortened, and its commands may exceed the width."""
        if not remedy:
            return
        lead = f"    {t('word.fix')} "
        for line in wrap_around_commands(plain(remedy), self.width - cell_len(lead)):
            self.line(lead, line)
            lead = " " * cell_len(lead)

    def line(self, lead: str, text: str, style: str = "", right: str = "") -> None:
        """One line, with `right` at its right edge when there is room."""
        gap = self.width - cell_len(lead) - cell_len(text) - cell_len(right)
        if right and gap < 2:
            right = ""
        line = self._styled(lead + text, style)
        if right:
            line += " " * gap + self._styled(right, "dim")
        self.lines.append(line.rstrip())

    def _styled(self, text: str, style: str) -> str:
        if not self.colour or not style or not text.strip():
            return text
        return Style.parse(f"bold {style}" if style in _BOLD_COLOURS else style).render(text)
