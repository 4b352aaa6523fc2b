# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sentences that have not been worded yet, so that no decision depends on their wording."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeAlias

from msgspec import Struct

from ..texts import t


class Phrase(Struct, frozen=True):
    """An entry of en.yml with its values, which may be texts themselves."""

    key: str
    values: Mapping[str, object]


# A string stands for itself, and a tuple for its sentences in a row.
Text: TypeAlias = "Phrase | str | tuple[Text, ...]"


def phrase(key: str, /, **values: object) -> Phrase:
    return Phrase(key, values)


def render(text: Text) -> str:
    """The text in English. Raises KeyError for an unknown key or a missing value."""
    if isinstance(text, str):
        return text
    if isinstance(text, tuple):
        return " ".join(map(render, text))
    values = {name: _rendered(value) for name, value in text.values.items()}
    return t(text.key, **values)


def _rendered(value: object) -> object:
    """A value of a phrase: nested texts are rendered, and numbers and strings stay as they are."""
    return render(value) if isinstance(value, Phrase | tuple) else value
