# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The wording of screens and reports, which is in en.yml.

The head of that file describes its format.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from string import Formatter
from typing import Any

import yaml


@cache
def catalogue() -> dict[str, dict[str, Any]]:
    """All texts, by section and name."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    sections: dict[str, dict[str, Any]] = yaml.load(Path(__file__).with_name("en.yml").read_bytes(), loader)
    return sections


def t(key: str, /, **values: object) -> str:
    """The text "section.name" with `values` filled in. Raises KeyError for an unknown key or a missing value."""
    section, name = key.split(".", 1)
    entry = catalogue()[section][name]
    # Of a list of sentences, use the first that has no empty or zero value, or else the last.
    for sentence in [entry] if isinstance(entry, str) else entry:
        pieces = _pieces(sentence)
        if all(values[field] for _literal, field, _noun, _conversion in pieces if field):
            break
    return "".join(literal + (_value(values[field], noun) if field else "") for literal, field, noun, _conversion in pieces)


@cache
def _pieces(sentence: str) -> list[tuple[str, str | None, str | None, str | None]]:
    return list(Formatter().parse(sentence))


def _value(value: object, noun: str | None) -> str:
    if not isinstance(value, int):
        return str(value)
    return count(value, noun) if noun else f"{value:,}"


def count(number: int, noun: str) -> str:
    """ "1 host", "10,000 hosts". Nouns that the catalogue does not list get a regular English plural."""
    forms: list[str] = catalogue()["nouns"].get(noun) or [f"# {noun}", f"# {noun}s"]
    return forms[0 if number == 1 else -1].replace("#", f"{number:,}")


def term(value: object) -> str:
    """A one-word value of a fact as people say it, such as "OpenSent" for open_sent. Other values are kept."""
    return str(catalogue()["terms"].get(str(value), value))
