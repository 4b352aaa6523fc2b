# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A list and a mapping that keep their content compressed, so that 10,000 hosts fit into memory.

Values read from them may be copies or shared, so do not modify them. They use pickle, and must never be stored in a record.
"""

from __future__ import annotations

import pickle
import zlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain, islice
from typing import Any, Generic, NamedTuple, TypeVar

T = TypeVar("T")

LARGE_FLEET = 1200  # hosts above which compressing is worth its time
_CHUNK = 500
_WINDOW_BITS = 13  # 8 KiB: a larger window takes longer to set up than a small value takes to compress
_RAW_DEFLATE = -_WINDOW_BITS


def chunks(entries: Iterable[T], size: int | None = None) -> Iterator[list[T]]:
    """The entries in lists of this size; by default a few hundred."""
    rest = iter(entries)
    while chunk := list(islice(rest, size or _CHUNK)):
        yield chunk


class PackedList(Generic[T]):
    """A list that can only be extended and iterated. With compress=False it is as fast and as large as a plain one."""

    def __init__(self, entries: Iterable[T] = (), compress: bool = True, chunk: int = _CHUNK) -> None:
        self._packed: list[bytes] = []
        self._plain: list[T] = []
        self._compress = compress
        self._chunk_size = chunk
        for some_entries in chunks(entries):
            self.extend(some_entries)

    def extend(self, entries: Iterable[T]) -> None:
        self._plain += entries
        if self._compress and len(self._plain) >= self._chunk_size:
            self._packed.append(zlib.compress(pickle.dumps(self._plain), 1))
            self._plain = []

    def __iter__(self) -> Iterator[T]:
        unpacked = map(pickle.loads, map(zlib.decompress, self._packed))
        return chain(chain.from_iterable(unpacked), self._plain)

    def __bool__(self) -> bool:
        return bool(self._packed or self._plain)


def to_columns(rows: Sequence[Sequence[Any]]) -> list[Any]:
    """Rows as their number and their columns. A column of equal values has only one, which makes this much cheaper to store."""
    table: list[Any] = [len(rows)]
    for column in zip(*rows, strict=True):
        all_equal = column.count(column[0]) == len(rows)
        table.append(column[:1] if all_equal else column)
    return table


def from_columns(table: Sequence[Any]) -> list[Sequence[Any]]:
    """The columns of to_columns() in full."""
    row_count, *columns = table
    return [column if len(column) > 1 else column * row_count for column in columns]


class _Column(NamedTuple):
    """position: of a key's value in each PackedDict; sample: the compression dictionary of these values."""

    position: int
    sample: bytes


class PackedDict(Mapping[str, Any]):
    """A read-only mapping whose values are compressed one by one. Made by a Packer."""

    __slots__ = ("_columns", "_values")

    def __init__(self, columns: Mapping[str, _Column], values: tuple[Any, ...]) -> None:
        self._columns = columns
        self._values = values

    def __getitem__(self, name: str) -> Any:
        position, sample = self._columns[name]
        value = self._values[position]
        return _unpack(value, sample) if isinstance(value, bytes) else value

    def get(self, key: str, default: Any = None) -> Any:  # twice as fast as the inherited one
        return self[key] if key in self._columns else default

    def __iter__(self) -> Iterator[str]:
        return iter(self._columns)

    def __len__(self) -> int:
        return len(self._columns)


@lru_cache(maxsize=256)
def _unpack(value: bytes, sample: bytes) -> Any:
    return pickle.loads(zlib.decompressobj(_RAW_DEFLATE, sample).decompress(value))


class Packer:
    """Packs mappings that have the same keys and similar values: the first value of a key is the compression dictionary of the rest."""

    def __init__(self) -> None:
        self._columns: dict[str, _Column] = {}
        self._compressed: dict[tuple[str, bytes], bytes] = {}

    def pack(self, values: Mapping[str, Any], plain: Collection[str] = ()) -> PackedDict:
        """plain: keys whose values are kept as they are."""
        if not self._columns:
            self._columns = {name: _Column(position, b"") for position, name in enumerate(values)}
        packed = []
        for name in self._columns:
            value = values[name]
            stays_plain = value is None or name in plain
            packed.append(value if stays_plain else self._compress(name, value))
        return PackedDict(self._columns, tuple(packed))

    def _compress(self, name: str, value: Any) -> bytes:
        data = pickle.dumps(value)
        if (name, data) not in self._compressed:
            deflate = zlib.compressobj(2, wbits=_RAW_DEFLATE, memLevel=5, zdict=self._sample_for(name, data))
            self._compressed[name, data] = deflate.compress(data) + deflate.flush()
        return self._compressed[name, data]

    def _sample_for(self, name: str, data: bytes) -> bytes:
        column = self._columns[name]
        if not column.sample:
            column = column._replace(sample=data[: 2**_WINDOW_BITS])
            self._columns[name] = column
        return column.sample
