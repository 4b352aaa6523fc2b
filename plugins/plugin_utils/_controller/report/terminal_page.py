# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build wrapped, indented and coloured text for a terminal."""

from __future__ import annotations

from collections.abc import Sequence, Sized
from itertools import zip_longest

from rich.cells import cell_len, set_cell_size
from rich.style import Style
from rich.text import Text

from ..texts.plain import plain, with_short_ids, wrap, wrap_around_commands

_MIN_WIDTH = 40
_MIN_TEXT_WIDTH = 30  # a note at the right edge is dropped if it leaves fewer columns
_BOLD_COLOURS = ("red", "green")


class TerminalPage:
    """Terminal output that is built line by line.

    In all methods, `lead` is a line's prefix, such as a status mark or an indent, and `style` is a rich style such as "dim" or "red".

    Attributes:
        width: The number of columns to wrap at, never less than 40.
        colour: Whether styles are rendered as ANSI codes.
        is_verbose: Whether to show full detail, including unabbreviated IDs.
        label_width: The columns that labels such as "fix" are padded to, so that their texts line up.
    """

    label_width = 0

    def __init__(self, width: int, colour: bool, is_verbose: bool = False) -> None:
        self.is_verbose = is_verbose
        self.width = max(width, _MIN_WIDTH)
        self.colour = colour
        self.lines: list[str] = []

    def text(self) -> str:
        """Drop any trailing blank lines, and return the page as newline-terminated text."""
        while self.lines and not self.lines[-1]:
            self.lines.pop()
        return "\n".join(self.lines) + "\n"

    def blank(self) -> None:
        """Add a blank line, unless the page is empty or already ends with one."""
        if self.lines and self.lines[-1]:
            self.lines.append("")

    def columns(self, parts: Sequence[str], style: str) -> None:
        """Add parts side by side, three spaces apart, continuing on indented and unstyled lines if they do not fit."""
        line = ""
        for part in parts:
            if line and cell_len(line) + 3 + cell_len(part) > self.width:
                self.line("", line, style)
                line = "  "
                style = ""
            line = f"{line}   {part}" if line.strip() else line + part
        self.line("", line, style)

    def put(self, lead: str, text: str, style: str = "", max_lines: int = 0, right: str = "") -> None:
        """Add wrapped text with a hanging indent, abbreviating IDs unless the page is verbose.

        Args:
            lead: The first line's prefix, which also sets the indent. The mark " ok " is looked up in the text catalogue.
            max_lines: The number of lines at which the text is cut off; 0 for no limit.
            right: A note for the right edge of the first line. It is dropped if it would leave the text too narrow.
        """
        if lead == " ok ":
            lead = " ok "
        text_width = self.width - cell_len(lead)
        width_beside_right = text_width - cell_len(right) - 2
        if right and width_beside_right >= _MIN_TEXT_WIDTH:
            text_width = width_beside_right
        else:
            right = ""
        lines = wrap(text if self.is_verbose else with_short_ids(text), text_width, max_lines)
        self.line(lead, lines[0], style, right)
        for line in lines[1:]:
            self.line(" " * cell_len(lead), line, style)

    def table(self, lead: str, headings: Sequence[str], rows: Sequence[Sequence[str]]) -> None:
        """Add aligned columns under dimmed headings. If they do not fit, the widest columns are wrapped."""
        gap = "  "
        texts = [headings, *(row if self.is_verbose else list(map(with_short_ids, row)) for row in rows)]
        widths = [min(max(map(cell_len, column)), self.width) for column in zip(*texts, strict=True)]
        available = self.width - cell_len(lead) - len(gap) * (len(widths) - 1)
        while sum(widths) > available:
            widths[widths.index(max(widths))] -= 1
        for row in texts:
            for cells in zip_longest(*map(wrap, row, widths, strict=False), fillvalue=""):
                self.line(lead, gap.join(map(set_cell_size, cells, widths, strict=False)).rstrip(), "dim" if row is headings else "")

    def more(self, lead: str, omitted: Sized, style: str = "dim") -> None:
        """Add a line that counts the omitted entries, if there are any."""
        if len(omitted):
            self.put(lead, f"… and {len(omitted):,} more", style)

    def label(self, word: str) -> str:
        """Return the lead of a labelled line."""
        return f"    {word:<{self.label_width}} "

    def annotate(self, start: int, note: str) -> bool:
        """Put a dimmed note at the right edge of the first line from index `start` that has room, and return whether one had."""
        for index, line in enumerate(self.lines[start:], start):
            gap = self.width - Text.from_ansi(line).cell_len - cell_len(note)
            if gap >= 2:
                self.lines[index] += " " * gap + self._styled(note, "dim")
                return True
        return False

    def fix(self, remedy: str) -> None:
        """Add a remedy under the label "fix", unless it is empty.

        The remedy is never shortened. Its commands are not wrapped, so they may exceed the page's width.
        """
        if not remedy:
            return
        lead = self.label("fix")
        for line in wrap_around_commands(plain(remedy), self.width - cell_len(lead)):
            self.line(lead, line)
            lead = " " * cell_len(lead)

    def line(self, lead: str, text: str, style: str = "", right: str = "") -> None:
        """Add `lead` and `text` as one unwrapped line, with the dimmed note `right` at the right edge if it fits."""
        self.lines.append(self._styled(lead + text, style).rstrip())
        if right:
            self.annotate(len(self.lines) - 1, right)

    def _styled(self, text: str, style: str) -> str:
        """Wrap non-blank text in the style's ANSI codes if colour is enabled, making red and green bold."""
        if not self.colour or not style or not text.strip():
            return text
        return Style.parse(f"bold {style}" if style in _BOLD_COLOURS else style).render(text)
