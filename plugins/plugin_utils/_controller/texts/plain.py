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

from . import t, term

# Everything but letters, marks, numbers, punctuation, symbols and the space: controls, formats, surrogates, private use.
_HARMFUL = frozenset(("Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"))
_MAX_NAME_LENGTH = 60  # columns of one name in a list
_MAX_MARKS = 3  # combining marks that may follow each other
_WORD = re.compile(r"\(?`[^`\n]+`\S*|\S+")
# A `command`, or a UUID or a project's ID that is no part of an option or a path.
_COMMAND_OR_ID = re.compile(r"`[^`]*`|(?<![0-9a-z/=@])([0-9a-f]{8})(?:(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{24})(?![0-9a-z])")
_GLUE = "\ue000"  # stands for a space at which no line may end; plain() escapes it, so no text has one
_WIDEST_CHARACTER = 2  # columns
_CONSOLE = Console(file=io.StringIO())  # rich wants one to wrap, but Ansible does the printing


def plain(value: object) -> str:
    """`value` as one harmless line: whitespace becomes a space, and other control characters are escaped."""
    text = str(value)
    return text if text.isascii() and text.isprintable() else _cleaned(text)


@lru_cache(maxsize=256)
def _cleaned(text: str) -> str:
    has_marks = any(unicodedata.category(char).startswith("M") for char in set(text))
    if text.isprintable() and not has_marks:
        return text.strip()
    marks = 0
    out = []
    for char in text:
        category = unicodedata.category(char)
        marks = marks + 1 if category in ("Mn", "Me") else 0
        if char in "\t\n\r\v\f" or (category == "Zs"):
            out.append(" ")
        elif category in _HARMFUL or marks > _MAX_MARKS:
            out.append(_escape(ord(char)))
        else:
            out.append(char)
    return "".join(out).strip()


def _escape(code: int) -> str:
    if 0xDC80 <= code <= 0xDCFF:  # a byte that is not UTF-8
        return f"\\x{code - 0xDC00:02x}"
    return chr(code).encode("unicode_escape").decode()


def with_short_ids(text: str) -> str:
    """`text` with eight characters of each ID, except in its commands."""
    return _COMMAND_OR_ID.sub(lambda match: match[1] or match[0], text)


def shorten(text: str, width: int) -> str:
    """Truncate `text` to `width` columns, with an ellipsis."""
    return text if cell_len(text) <= width else set_cell_size(text, width - 1).rstrip() + "…"


def wrap(text: str, width: int, most: int = 0) -> list[str]:
    """`text` in lines of at most `width` columns; at most `most` lines when that is not 0. A `command` stays on one line if it fits."""
    glued = (word.replace(" ", _GLUE) if cell_len(word) <= width else word for word in _WORD.findall(text))
    words = [part for word in glued for part in word.split()]
    paragraph = Text(" ".join(words))  # unlike a string, a Text is never read as markup
    wrapped = paragraph.wrap(_CONSOLE, max(width, _WIDEST_CHARACTER))
    lines = [line.plain.rstrip().replace(_GLUE, " ") for line in wrapped]
    if most and len(lines) > most:
        lines = [*lines[: most - 1], shorten(" ".join(lines[most - 1 :]), width)]
    return lines


def wrap_around_commands(text: str, width: int) -> list[str]:
    """Like wrap, but a `command` that is too long gets a line of its own: pasted with a line break, only half of it would run."""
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
    """Sorting key that puts compute9 before compute10."""
    return re.sub(r"[0-9]+", lambda number: "\0" + number[0].zfill(18), name)


def natural_order(names: Iterable[str]) -> list[str]:
    """Names sorted by natural(). Those that differ only in leading zeros are in alphabetical order."""
    return sorted(sorted(names), key=natural)


def listed(names: Sequence[str]) -> str:
    """ "a", "a and b", "a, b and c"."""
    if len(names) > 1:
        return t("word.and", first=", ".join(names[:-1]), last=names[-1])
    return "".join(names)


def hosts(names: Iterable[str], most: int = 4) -> str:
    """Names of hosts in natural order, neighbours joined: "compute1–compute7, compute9 (+31)"; `most` entries."""  # noqa: RUF002
    runs: list[list[str]] = []
    for name in sorted(set(names), key=natural):
        if runs and _follows(runs[-1][-1], name):
            runs[-1].append(name)
        else:
            runs.append([name])
    entries: list[list[str]] = []
    for run in runs:
        if len(run) == 2:  # two neighbours are easier to read one by one
            entries += [run[:1], run[1:]]
        else:
            entries.append(run)
    shown = ", ".join(map(_range, entries[:most]))
    omitted = sum(map(len, entries[most:]))
    return f"{shown} (+{omitted:,})" if omitted else shown


def _range(run: Sequence[str]) -> str:
    if len(run) == 1:
        return _name(run[0])
    return f"{_name(run[0])}–{_name(run[-1])}"  # noqa: RUF001


def _name(name: str) -> str:
    return shorten(plain(name), _MAX_NAME_LENGTH)


_NUMBERED = re.compile(r"(.*?)([0-9]{1,9})([^0-9]*)\Z", re.DOTALL)


@lru_cache(maxsize=1 << 14)
def _follows(before: str, after: str) -> bool:
    """Whether two names differ only in that the last number of the second is one higher."""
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
    """Split a remedy into (text, is a `command`) pairs."""
    return [(piece, bool(number % 2)) for number, piece in enumerate(re.split(r"`([^`]+)`", plain(remedy)))]


def value_text(value: object, path: str = "") -> str:
    """Format the value of the fact at `path`."""
    if isinstance(value, list):
        return ", ".join(value_text(element, path) for element in value) or t("word.none")
    if value is None or isinstance(value, bool):
        return t({None: "word.unknown", True: "word.yes", False: "word.no"}[value])
    if isinstance(value, float) and path.endswith("_ratio"):
        return f"{100 * value:.3g}%"
    return plain(term(value) if path == "state" else value) or t("word.none")


def moment(timestamp: object) -> str:
    """An ISO 8601 time to the minute: "2026-11-22 03:14 UTC"."""
    return re.sub(r"T(\d\d:\d\d)[\d:.]*(?:Z|\+00:00)$", r" \1 UTC", plain(timestamp)) if timestamp else t("word.unknown")
