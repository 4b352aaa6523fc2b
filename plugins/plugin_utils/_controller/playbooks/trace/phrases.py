# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Messages that are kept as keys and values until they are shown, so that no decision depends on their wording."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from ...texts import t


class Phrase(Struct, frozen=True):
    """A key in en.yml with the values for its placeholders, which may themselves be Texts."""

    key: str
    values: Mapping[str, object]


# A string is rendered as it is. The members of a tuple are rendered and joined with spaces.
type Text = "Phrase | str | tuple[Text, ...]"


def phrase(key: str, /, **values: object) -> Phrase:
    """Create a message from a key in en.yml and the values for its placeholders, to be rendered later."""
    return Phrase(key, values)


def render(text: Text) -> str:
    """Render a text in English. Raises KeyError for an unknown key or a missing value."""
    if isinstance(text, str):
        return text
    if isinstance(text, tuple):
        return " ".join(map(render, text))
    values = {name: _render_value(value) for name, value in text.values.items()}
    return t(text.key, **values)


def _render_value(value: object) -> object:
    """Render a placeholder's value if it is a nested text. Numbers and strings are returned unchanged."""
    return render(value) if isinstance(value, Phrase | tuple) else value
