# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compact JSON in pieces. json.dumps() needs the memory for all of it twice, and iterencode() is four times as slow."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from .packed import chunks

_SHORT_LIST = 50  # a longer list is taken to have small entries

compact_json = json.JSONEncoder(sort_keys=True, check_circular=False, separators=(",", ":")).encode


def json_pieces(value: Any) -> Iterator[str]:
    """Pieces that add up to compact_json(value)."""
    if isinstance(value, dict):
        return _object_pieces(value)
    if isinstance(value, list):
        return _list_pieces(value)
    return iter([compact_json(value)])


def _object_pieces(mapping: dict[str, Any]) -> Iterator[str]:
    yield "{"
    separator = ""
    for key in sorted(mapping):
        yield f"{separator}{compact_json(key)}:"
        yield from json_pieces(mapping[key])
        separator = ","
    yield "}"


def _list_pieces(entries: list[Any]) -> Iterator[str]:
    yield "["
    separator = ""
    if len(entries) > _SHORT_LIST:
        for chunk in chunks(entries):
            without_brackets = compact_json(chunk)[1:-1]
            yield separator + without_brackets
            separator = ","
    else:
        for entry in entries:
            yield separator
            yield from json_pieces(entry)
            separator = ","
    yield "]"
