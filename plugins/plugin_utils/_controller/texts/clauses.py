# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The clauses of a message. Ours begin with a statement, and add logs, history and other details after semicolons."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

_QUOTED = re.compile(r'"(?:\\.|[^"\\])*"')
_PARENTHESES = re.compile(r"\([^()]*\)")
_MASK = "\0"
_SUBORDINATE = re.compile(rf", (?=(?:so|because|and|which|while) )|: | (?={_MASK}+(?:$|, |: ))")


def split_details(message: str, quotations: Iterable[str] = ()) -> list[str]:
    """The statement, and then each detail. quotations: foreign texts in the message, whose semicolons do not count."""
    ends = [match.start() for match in re.finditer("; ", _masked(message, quotations))]
    return [message[start + 2 : end] for start, end in zip([-2, *ends], [*ends, len(message)], strict=True)]


def main_clauses(statement: str) -> Iterator[tuple[str, str]]:
    """Each way to split off a reason, a consequence or a remark in parentheses, as (main clause, the rest). The longest comes first."""
    for match in reversed(list(_SUBORDINATE.finditer(_masked(statement)))):
        yield statement[: match.start()], statement[match.end() :]


def without_parentheses(statement: str) -> str:
    kept = re.sub(f" (?={_MASK})", _MASK, _masked(statement))
    return "".join(char for char, mask in zip(statement, kept, strict=True) if mask != _MASK)


def without_names(text: str, names: Iterable[str]) -> str:
    """`text` with an ellipsis for each name, so that it can be compared with the same text about another subject."""
    for name in sorted(filter(None, names), key=lambda name: (-len(name), name)):
        text = re.sub(_whole_word(name), "…", text)
    return text


def mentions(text: str, word: str) -> bool:
    """Whether `text` contains `word` as a whole word (compute10 does not contain compute1)."""
    return re.search(_whole_word(word), text) is not None


def _whole_word(word: str) -> str:
    return rf"(?<![\w.-]){re.escape(word)}(?![\w-]|\.\w)"


def _masked(text: str, quotations: Iterable[str] = ()) -> str:
    """A text of the same length, without the punctuation inside quotations and parentheses."""
    for quotation in quotations:
        text = text.replace(quotation, "_" * len(quotation))
    text = _QUOTED.sub(lambda match: "_" * len(match[0]), text)
    while _PARENTHESES.search(text):
        text = _PARENTHESES.sub(lambda match: _MASK * len(match[0]), text)
    return text
