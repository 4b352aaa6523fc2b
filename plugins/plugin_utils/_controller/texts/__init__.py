# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The wording of screens and reports: one file per language in this directory. PRIVATE to the collection.

The head of en.yml describes the format.
"""

from __future__ import annotations

import os
import re
from functools import cache, lru_cache
from pathlib import Path
from string import Formatter
from typing import Any, TypeVar, cast

import yaml

T = TypeVar("T")

_DIRECTORY = Path(__file__).parent
_PLACEHOLDER = re.compile(r"\{(\d)\}")
# Where sentences are joined, outermost first.
_JOINTS = [re.compile(one) for one in (r"(; )", r"(: )", r"( \(|\)$)", r"(, )", r"(?<=[a-z)])( )(?=\d+$)")]
_TEXT_FIELDS = frozenset(("title", "message", "remedy", "reason", "because", "text", "unread", "tool_errors"))
_STATE_FIELD = re.compile(
    r"(?:answer|blamed|direction|error|filtered|group|kind|last|mode|outcome|programs?|purpose|results?|ruok|service|states?|type|used_for"
    r"|verdict|wanted_from|what)$"
)
_LONGEST = 600  # characters; this bounds the recursion on hostile text


@cache
def catalogue() -> dict[str, dict[str, Any]]:
    """Texts by section and name in the language of MIDONET_LANGUAGE. Anything that is not translated stays English."""
    _patterns.cache_clear()
    _reassembled.cache_clear()
    found: dict[str, dict[str, Any]] = {}
    for language in dict.fromkeys(("en", os.environ.get("MIDONET_LANGUAGE", "en"))):
        path = _DIRECTORY / f"{language}.yml"
        if path.is_file():
            # Dropping empty entries before parsing keeps English from paying for them.
            filled = b"\n".join([line for line in path.read_bytes().splitlines() if not line.endswith(b': ""')])
            for section, texts in yaml.load(filled, getattr(yaml, "CSafeLoader", yaml.SafeLoader)).items():
                found.setdefault(section, {}).update(texts or {})
    return found


def t(key: str, /, **values: object) -> str:
    """The text "section.name" with `values` filled in. Raises KeyError for an unknown key or a missing value."""
    section, name = key.split(".", 1)
    entry = catalogue()[section][name]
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


def fact_name(path: str) -> str:
    """A fact's path, such as "delta.rx_errors", in the current language."""
    names = catalogue()["facts"]
    return re.sub(r"\w+", lambda word: names.get(word[0], word[0]), path) if names else path


def fact_value(path: str, value: str) -> str:
    """The value of the fact at `path` in the current language. Single words are only translated in states: a host may be named "leader"."""
    texts = catalogue()
    state = texts["states"].get(value)
    if texts["sentences"]:
        state = state or texts["purpose"].get(value)
    return str(state) if state and _STATE_FIELD.search(path) else translated(value)


def translated(english: str) -> str:
    """`english` in the current language. Parts that the catalogue does not know, such as the output of a tool, are kept.

    Facts are built in English, on hosts too, so their sentences arrive with the values filled in and are recognised by pattern.
    """
    sentences = catalogue()["sentences"]
    if not sentences or english in sentences or " " not in english or "{" in english or len(english) > _LONGEST:
        return str(sentences.get(english, english))
    return _reassembled(english)


def translated_fields(data: T, is_text: bool = False) -> T:
    """JSON-like `data` with its titles, messages and reasons in the current language. IDs and values are kept."""
    if not catalogue()["sentences"]:
        return data
    if isinstance(data, dict):
        return cast("T", {key: one if key == "values" else translated_fields(one, key in _TEXT_FIELDS) for key, one in data.items()})
    if isinstance(data, list):
        return cast("T", [translated_fields(one, is_text) for one in data])
    return cast("T", translated(data)) if is_text and isinstance(data, str) else data


@lru_cache(maxsize=4096)
def _reassembled(english: str) -> str:
    for pattern, translation in _patterns():
        found = pattern.fullmatch(english)
        # A value never ends inside a `command`.
        if found and not any(value.count("`") % 2 for value in found.groups()):
            return translation.format(*map(translated, found.groups()))
    if "`" in english:
        return english
    for joint in _JOINTS:
        parts = joint.split(english)
        if len(parts) > 1:
            return "".join(part if number % 2 else translated(part) for number, part in enumerate(parts))
    for space in re.finditer(" ", english):  # a subject and a known predicate: "agent.log timed out"
        if predicate := catalogue()["sentences"].get(english[space.end() :]):
            return f"{translated(english[: space.start()])} {predicate}"
    return english


@cache
def _patterns() -> list[tuple[re.Pattern[str], str]]:
    """Sentences with numbered values and their translations, longest first. Atomic groups keep matching linear."""
    patterns = []
    for english, translation in sorted(catalogue()["sentences"].items(), key=lambda entry: -len(entry[0])):
        first, *rest = map(re.escape, _PLACEHOLDER.split(english)[::2])
        if rest:
            # "{0} to {1}" would match almost anything, so its values must be single words.
            value = "." if len(re.findall(r"[A-Za-z]", english)) > 4 else r"\S"
            lead = value if first or value != "." or "; " in english else "[^;]"
            groups = [f"(?>({value if n else lead}*?){text}{'$' if n == len(rest) - 1 else ''})" for n, text in enumerate(rest)]
            patterns.append((re.compile(first + "".join(groups)), translation))
    return patterns
