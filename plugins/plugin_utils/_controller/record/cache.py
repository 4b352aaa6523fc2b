# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cache results in a record's findings/<name>.json, for the next stage or for a later run on the same record.

A result is only valid with the cache key of its inputs (analysis/cache_keys.py), which differs for a copied or foreign record.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
from collections.abc import Callable

import msgspec

from .names import safe_name
from .record import JSON_CAP, Record, RecordError


class Cache[T]:
    """One cached result in a record. A missing, damaged or unwritable file never raises an exception."""

    def __init__(self, record: Record, name: str, value_type: type[T], key: str) -> None:
        """Refer to findings/<name>.json, which holds a `value_type` computed from the inputs that `key` identifies."""
        self._record = record
        self._file = f"{safe_name(name)}.json"
        self._type = value_type
        self._key = key

    def read(self) -> T | None:
        """Return the cached value, or None if the file is missing, was modified, or was written with another cache key."""
        try:
            data, _truncated = self._record.files.read("findings", self._file, cap=JSON_CAP)
            first_line, _newline, body = data.decode().partition("\n")
            if first_line != self._checksum_line(body):
                return None
            return msgspec.convert(json.loads(data).get("results"), self._type)
        except (OSError, ValueError, msgspec.ValidationError):
            return None

    def write(self, value: T) -> bool:
        """Store the value as JSON, with a checksum in the first line, and return whether the file could be written."""
        # msgspec's JSON encoder rejects the surrogates that represent non-UTF-8 bytes in evidence.
        body = f'"results": {json.dumps(msgspec.to_builtins(value), separators=(",", ":"))}}}\n'
        with contextlib.suppress(RecordError):  # a read-only record can still be analysed
            self._record.write_text(f"findings/{self._file}", f"{self._checksum_line(body)}\n{body}")
            return True
        return False

    def get_or_compute(self, compute: Callable[[], T]) -> T:
        """Return the cached value, computing and storing it first if there is none."""
        value = self.read()
        if value is None:
            value = compute()
            self.write(value)
        return value

    def _checksum_line(self, body: str) -> str:
        """Return the file's first line, which opens the JSON object with a hash of the cache key, the file name and the body."""
        digest = hashlib.sha256(f"{self._key}{self._file}{body}".encode()).hexdigest()
        return f'{{"stamp": "{digest}",'
