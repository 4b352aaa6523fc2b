# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sanitise, shorten and wrap text for display.

Text from hosts is untrusted: it can contain escape sequences, bidirectional overrides and forged line breaks.
"""

from __future__ import annotations

import io
import re
import unicodedata
from collections.abc import Iterable, Sequence
from functools import lru_cache

from rich.cells import cell_len, set_cell_size
from rich.console import Console
from rich.text import Text

from . import sentence, term

# Everything but letters, marks, numbers, punctuation, symbols and the space: controls, formats, surrogates, private use.
_UNSAFE_CATEGORIES = frozenset(("Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"))
_MAX_NAME_LENGTH = 60  # columns of one name in a list
_MAX_MARKS = 3  # combining marks that may follow each other
# A command in backticks counts as a single word.
_WORD = re.compile(r"\(?`[^`\n]+`\S*|\S+")
# A `command`, or a UUID or a project's ID that is not part of an option or a path.
_COMMAND_OR_ID = re.compile(
    r"`[^`]*`|(?<![0-9a-z/=@])(?P<short_id>[0-9a-f]{8})(?:(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{24})(?![0-9a-z])"
)
_GLUE = "\ue000"  # placeholder for a non-breaking space; plain() escapes this character, so no text contains it
_WIDEST_CHARACTER = 2  # columns
_CONSOLE = Console(file=io.StringIO())  # rich needs a console to wrap text, although Ansible does the printing


def plain(value: object) -> str:
    """Convert a value to one line that is safe to print: whitespace becomes spaces, and other control characters are escaped."""
    text = str(value)
    return text if text.isascii() and text.isprintable() else _sanitise(text)


@lru_cache(maxsize=256)
def _sanitise(text: str) -> str:
    """Replace whitespace with spaces, escape unprintable characters, and strip the result.

    Combining marks are escaped too after _MAX_MARKS in a row, because a stack of them can obscure nearby lines.
    """
    has_marks = any(unicodedata.category(char).startswith("M") for char in set(text))
    if text.isprintable() and not has_marks:
        return text.strip()
    marks_in_a_row = 0
    pieces = []
    for char in text:
        category = unicodedata.category(char)
        marks_in_a_row = marks_in_a_row + 1 if category in ("Mn", "Me") else 0
        if char in "\t\n\r\v\f" or (category == "Zs"):
            pieces.append(" ")
        elif category in _UNSAFE_CATEGORIES or marks_in_a_row > _MAX_MARKS:
            pieces.append(_escape(ord(char)))
        else:
            pieces.append(char)
    return "".join(pieces).strip()


def _escape(code: int) -> str:
    """Return the backslash escape sequence for a Unicode code point."""
    if 0xDC80 <= code <= 0xDCFF:  # Python's surrogateescape for a byte that is not valid UTF-8
        return f"\\x{code - 0xDC00:02x}"
    return chr(code).encode("unicode_escape").decode()


def with_short_ids(text: str) -> str:
    """Abbreviate each UUID or project ID to eight characters, except in commands in backticks, which must stay runnable."""
    return _COMMAND_OR_ID.sub(lambda match: match["short_id"] or match[0], text)


def shorten(text: str, width: int) -> str:
    """Truncate `text` to `width` columns, with an ellipsis."""
    return text if cell_len(text) <= width else set_cell_size(text, width - 1).rstrip() + "…"


def wrap(text: str, width: int, most: int = 0) -> list[str]:
    """Wrap text into lines of at most `width` columns, keeping a command in backticks on one line if it fits.

    Args:
        most: The maximum number of lines, or 0 for no limit. Longer text is truncated with an ellipsis.
    """
    glued = (word.replace(" ", _GLUE) if cell_len(word) <= width else word for word in _WORD.findall(text))
    words = [part for word in glued for part in word.split()]
    paragraph = Text(" ".join(words))  # unlike a string, a Text is never read as markup
    wrapped = paragraph.wrap(_CONSOLE, max(width, _WIDEST_CHARACTER))
    lines = [line.plain.rstrip().replace(_GLUE, " ") for line in wrapped]
    if most and len(lines) > most:
        lines = [*lines[: most - 1], shorten(" ".join(lines[most - 1 :]), width)]
    return lines


def wrap_around_commands(text: str, width: int) -> list[str]:
    """Wrap text like wrap(), but put a command in backticks that exceeds `width` on its own line, unbroken.

    If the user pasted a command with a line break in it, only half of it would run.
    """
    lines: list[str] = []
    position = 0
    for word in _WORD.finditer(text):
        if word[0].count("`") > 1 and cell_len(word[0]) > width:
            lines += [*wrap(text[position : word.start()], width), word[0]]
            position = word.end()
    lines += wrap(text[position:], width)
    return list(filter(None, lines))


@lru_cache(maxsize=1 << 16)
def natural(name: str) -> str:
    """Return a sort key that compares numbers by value, so that compute9 sorts before compute10."""
    return re.sub(r"[0-9]+", lambda number: "\0" + number[0].zfill(18), name)


def natural_order(names: Iterable[str]) -> list[str]:
    """Sort names so that compute9 comes before compute10. Names that differ only in leading zeros are sorted alphabetically."""
    return sorted(sorted(names), key=natural)


def listed(names: Sequence[str]) -> str:
    """Join names as in a sentence: "a", "a and b", "a, b and c"."""
    if len(names) > 1:
        return f"{', '.join(names[:-1])} and {names[-1]}"
    return "".join(names)


def hosts(names: Iterable[str], most: int = 4) -> str:
    """Format host names as a short, sorted list in which three or more consecutively numbered hosts become one range.

    Args:
        most: The maximum number of names and ranges to show. The remaining hosts are counted at the end, as in "compute9 and 31 more".
    """
    runs: list[list[str]] = []
    for name in sorted(set(names), key=natural):
        if runs and _are_consecutive(runs[-1][-1], name):
            runs[-1].append(name)
        else:
            runs.append([name])
    entries: list[list[str]] = []
    for run in runs:
        if len(run) == 2:  # two names are easier to read than a range of two
            entries += [run[:1], run[1:]]
        else:
            entries.append(run)
    shown = ", ".join(map(_format_range, entries[:most]))
    omitted = sum(map(len, entries[most:]))
    return f"{shown} and {omitted:,} more" if omitted else shown


def _format_range(run: Sequence[str]) -> str:
    """Format consecutively numbered host names as the first and the last with a dash between them, or a single name alone."""
    if len(run) == 1:
        return _display_name(run[0])
    return f"{_display_name(run[0])}–{_display_name(run[-1])}"  # noqa: RUF001


def _display_name(name: str) -> str:
    return shorten(plain(name), _MAX_NAME_LENGTH)


_NUMBERED = re.compile(r"(.*?)([0-9]{1,9})([^0-9]*)\Z", re.DOTALL)


@lru_cache(maxsize=1 << 14)
def _are_consecutive(before: str, after: str) -> bool:
    """Return whether two names are consecutively numbered, like compute9 and compute10. Only the last number may differ."""
    first = _NUMBERED.match(before)
    second = _NUMBERED.match(after)
    if not first or not second:
        return False
    prefix, number, suffix = first.groups()
    next_prefix, next_number, next_suffix = second.groups()
    if (prefix, suffix) != (next_prefix, next_suffix):
        return False
    is_padded_alike = len(number) == len(next_number) or not next_number.startswith("0")
    return is_padded_alike and int(next_number) == int(number) + 1


def with_commands(remedy: str) -> list[tuple[str, bool]]:
    """Split a remedy at its backticks into (text, whether the text is a command) pairs."""
    pieces = re.split(r"`([^`]+)`", plain(remedy))  # prose and commands alternate
    return [(piece, index % 2 == 1) for index, piece in enumerate(pieces)]


def value_text(value: object, path: str = "") -> str:
    """Format a fact's value for display: None as unknown, a boolean as yes or no, and a list with commas.

    Args:
        path: The fact's key. A float whose key ends in "_ratio" becomes a percentage, and a "state" gets its display form.
    """
    if isinstance(value, list):
        return ", ".join(value_text(element, path) for element in value) or "none"
    if value is None or isinstance(value, bool):
        return {None: "unknown", True: "yes", False: "no"}[value]
    if isinstance(value, float) and path.endswith("_ratio"):
        return f"{100 * value:.3g}%"
    return plain(term(value) if path == "state" else value) or "none"


def period(seconds: float) -> str:
    """Format a length of time in its largest whole unit, as in "45 minutes", "3 hours" or "2 days"."""
    minutes = max(0, int(seconds // 60))
    return sentence(t"{minutes // 1440:day}", t"{minutes // 60:hour}", t"{minutes:minute}", t"less than a minute")


def moment(timestamp: object) -> str:
    """Format an ISO 8601 time in UTC to the minute, as in "2026-11-22 03:14 UTC". A missing time is shown as unknown."""
    if not timestamp:
        return "unknown"
    return re.sub(r"T(\d\d:\d\d)[\d:.]*(?:Z|\+00:00)$", r" \1 UTC", plain(timestamp))
