# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Results that one stage hands to the next, or to a later run on the same record: findings/<name>.json.

Each is valid only with the stamp of its inputs (run/cache_keys.py), which differs for a copied or foreign record.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
from collections.abc import Callable
from typing import Generic, TypeVar

import msgspec

from .names import safe_name
from .record import JSON_CAP, Record, RecordError

T = TypeVar("T")


class Cache(Generic[T]):
    """One result of a record. No method raises for a missing, damaged or unwritable file."""

    def __init__(self, record: Record, name: str, value_type: type[T], key: str) -> None:
        self._record = record
        self._file = f"{safe_name(name)}.json"
        self._type = value_type
        self._key = key

    def read(self) -> T | None:
        """What write() kept with this stamp; None if there is nothing, or if the file was changed."""
        try:
            data, _truncated = self._record.files.read("findings", self._file, cap=JSON_CAP)
            head, _newline, body = data.decode().partition("\n")
            if head != self._head(body):
                return None
            return msgspec.convert(json.loads(data).get("results"), self._type)
        except (OSError, ValueError, msgspec.ValidationError):
            return None

    def write(self, value: T) -> bool:
        """Returns whether it was kept."""
        # msgspec's own JSON refuses the surrogates that stand for bytes of evidence which are not UTF-8.
        body = f'"results": {json.dumps(msgspec.to_builtins(value), separators=(",", ":"))}}}\n'
        with contextlib.suppress(RecordError):  # a read-only record can still be analysed
            self._record.write_text(f"findings/{self._file}", f"{self._head(body)}\n{body}")
            return True
        return False

    def or_else(self, compute: Callable[[], T]) -> T:
        """The kept result, or else a new one, which is then kept."""
        value = self.read()
        if value is None:
            value = compute()
            self.write(value)
        return value

    def _head(self, body: str) -> str:
        """The first line of a file: a hash of the stamp, of the file's name and of the rest."""
        digest = hashlib.sha256(f"{self._key}{self._file}{body}".encode()).hexdigest()
        return f'{{"stamp": "{digest}",'
