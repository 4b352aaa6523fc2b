# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The wording of screens and reports.

The texts are in en.yml, whose header describes the format. Start with t(), which looks up a text and fills in its placeholders. plain.py
sanitises and wraps text for display, and clauses.py splits long messages.
"""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from string import Formatter
from typing import Any

import yaml


@cache
def catalogue() -> dict[str, dict[str, Any]]:
    """Load en.yml, and return its entries as {section: {name: entry}}."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    sections: dict[str, dict[str, Any]] = yaml.load(Path(__file__).with_name("en.yml").read_bytes(), loader)
    return sections


def t(key: str, /, **values: object) -> str:
    """Look up a text in en.yml and fill in its placeholders.

    An entry may be a list of alternative sentences. The first sentence with no empty or zero value is used, or else the last.

    Args:
        key: The entry, as "section.name".
        **values: The value of each placeholder.

    Raises:
        KeyError: The key is unknown, or a placeholder has no value.
    """
    section, name = key.split(".", 1)
    entry = catalogue()[section][name]
    alternatives = [entry] if isinstance(entry, str) else entry
    for sentence in alternatives:
        pieces = _parse_template(sentence)
        if all(values[field] for _literal, field, _noun, _conversion in pieces if field):
            break
    text = ""
    for literal, field, noun, _conversion in pieces:
        text += literal
        if field:
            text += _format_value(values[field], noun)
    return text


@cache
def _parse_template(sentence: str) -> list[tuple[str, str | None, str | None, str | None]]:
    """Split a template into (literal text, field, noun, conversion) tuples. In "{n:host}", the field is n and the noun is host."""
    return list(Formatter().parse(sentence))


def _format_value(value: object, noun: str | None) -> str:
    """Format a placeholder's value. An integer gets thousands separators, and the noun if there is one: "1,200 hosts"."""
    if not isinstance(value, int):
        return str(value)
    return count(value, noun) if noun else f"{value:,}"


def count(number: int, noun: str) -> str:
    """Format a number with the singular or plural of a noun: "1 host", "10,000 hosts".

    The forms come from en.yml, where "#" marks the number. A noun that is not listed there gets a regular English plural.
    """
    forms: list[str] = catalogue()["nouns"].get(noun) or [f"# {noun}", f"# {noun}s"]
    return forms[0 if number == 1 else -1].replace("#", f"{number:,}")


def term(value: object) -> str:
    """Return the display form of a fact's value, such as "OpenSent" for open_sent, or the value itself if en.yml has none."""
    return str(catalogue()["terms"].get(str(value), value))


def field_label(name: str) -> str:
    """Turn the name of a field into words: "fixed_ip_address" becomes "fixed IP address", and "hostId" becomes "host"."""
    labels = catalogue()["field_label"]
    snake_case = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower()
    without_id = re.sub(r"_id(?=s?$)", "", snake_case)
    return str(labels.get(without_id) or " ".join(labels.get(word, word) for word in without_id.split("_")))


def switch_state(name: str, is_on: bool) -> str:
    """Return the value of a boolean field in words: "up" or "down" for an administrative state, and otherwise "on" or "off"."""
    if_on, if_off = ("up", "down") if name.endswith(("_up", "Up")) else ("on", "off")
    return if_on if is_on else if_off
