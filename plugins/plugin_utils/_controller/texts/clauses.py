# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split messages into clauses, so that reports can shorten and compare them.

Our messages begin with a statement, followed by log lines, history and other details, separated by semicolons.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

_QUOTED = re.compile(r'"(?:\\.|[^"\\])*"')
_PARENTHESES = re.compile(r"\([^()]*\)")
_MASK = "\0"
# The gap before a subordinate clause: a comma before a conjunction, a colon, or the space before masked parentheses that end a clause.
_SUBORDINATE = re.compile(rf", (?=(?:so|because|and|which|while) )|: | (?={_MASK}+(?:$|, |: ))")


def split_details(message: str, quotations: Iterable[str] = ()) -> list[str]:
    """Split a message at its semicolons into [statement, detail, ...], ignoring semicolons in quotes or parentheses.

    Args:
        quotations: Text from other programs, such as log lines, that appears in the message and must not be split either.
    """
    ends = [match.start() for match in re.finditer("; ", _masked(message, quotations))]
    starts = [0, *(end + len("; ") for end in ends)]
    return [message[start:end] for start, end in zip(starts, [*ends, len(message)], strict=True)]


def main_clauses(statement: str) -> Iterator[tuple[str, str]]:
    """Yield each way to split a statement into (main clause, remainder), longest main clause first.

    The remainder is a reason, a consequence or a remark in parentheses. For example, "eth0 is down, so tunnels fail" yields ("eth0 is
    down", "so tunnels fail").
    """
    for match in reversed(list(_SUBORDINATE.finditer(_masked(statement)))):
        yield statement[: match.start()], statement[match.end() :]


def without_parentheses(statement: str) -> str:
    """Remove each remark in parentheses and the space before it: "eth0 (uplink) is down" becomes "eth0 is down"."""
    masked = re.sub(f" (?={_MASK})", _MASK, _masked(statement))
    return "".join(char for char, mask in zip(statement, masked, strict=True) if mask != _MASK)


def without_names(text: str, names: Iterable[str]) -> str:
    """Replace each name with an ellipsis, so that the same message about different subjects compares equal.

    Longer names are replaced first, because they may contain shorter names.
    """
    for name in sorted(filter(None, names), key=lambda name: (-len(name), name)):
        text = re.sub(_whole_word_pattern(name), "…", text)
    return text


def mentions(text: str, word: str) -> bool:
    """Return whether `text` contains `word` as a whole word: "compute10" does not mention "compute1"."""
    return re.search(_whole_word_pattern(word), text) is not None


def _whole_word_pattern(word: str) -> str:
    """Build a regular expression that matches `word`, except as part of a longer name such as "word-2" or "word.example"."""
    return rf"(?<![\w.-]){re.escape(word)}(?![\w-]|\.\w)"


def _masked(text: str, quotations: Iterable[str] = ()) -> str:
    """Blank out quoted text with underscores and parenthesised text with _MASK, to hide the punctuation inside them.

    The length is preserved, so a position in the result is also valid in `text`.

    Args:
        quotations: Further substrings to treat as quoted.
    """
    for quotation in quotations:
        text = text.replace(quotation, "_" * len(quotation))
    text = _QUOTED.sub(lambda match: "_" * len(match[0]), text)
    while _PARENTHESES.search(text):
        text = _PARENTHESES.sub(lambda match: _MASK * len(match[0]), text)
    return text
