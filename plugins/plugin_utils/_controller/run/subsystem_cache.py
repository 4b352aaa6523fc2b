# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rebuild a subsystem's facts only if something that its builder read has changed. Only hashes of the output are kept."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ....module_utils._host.collector.command import Output
from ....module_utils._host.evidence import Outputs
from ....module_utils._host.facts import About, build_subsystem

_ALL_KEYS = None  # stands for the list of a mapping's keys


class _Watched(Mapping[Any, Any]):
    """A mapping that notes which keys are read, including those that it lacks."""

    def __init__(self, content: Mapping[Any, Any]) -> None:
        self._content = content
        self.read: set[object] = set()

    def __getitem__(self, key: object) -> Any:
        self.read.add(key)
        return self._content[key]

    def __iter__(self) -> Iterator[Any]:
        self.read.add(_ALL_KEYS)
        return iter(self._content)

    def __len__(self) -> int:
        self.read.add(_ALL_KEYS)
        return len(self._content)


class _Reads(NamedTuple):
    """The keys that a builder read from a mapping, and one hash of their values."""

    keys: tuple[object, ...]
    digest: int

    @classmethod
    def of(cls, content: Mapping[Any, Any], keys: tuple[object, ...]) -> _Reads:
        values = (list(content) if key is _ALL_KEYS else content.get(key) for key in keys)
        return cls(keys, hash(tuple(map(_hashable, values))))

    def match(self, content: Mapping[Any, Any]) -> bool:
        return self == _Reads.of(content, self.keys)


def _hashable(value: object) -> object:
    return tuple(vars(value).values()) if isinstance(value, Output) else repr(value)


class SubsystemCache:
    """The subsystems of one record's hosts."""

    def __init__(self) -> None:
        self._entries: dict[tuple[str, str], tuple[tuple[Any, About], _Reads, _Reads]] = {}

    def build(self, name: str, outputs: Outputs, host: Mapping[str, Any]) -> tuple[Any, About]:
        """Return the same as build_subsystem(), from the cache if possible."""
        key = host["name"], name
        if key in self._entries:
            built, of_outputs, of_host = self._entries[key]
            if of_outputs.match(outputs) and of_host.match(host):
                return built
        watched_outputs, watched_host = _Watched(outputs), _Watched(host)
        built = build_subsystem(name, watched_outputs, watched_host)
        self._entries[key] = built, _Reads.of(outputs, tuple(watched_outputs.read)), _Reads.of(host, tuple(watched_host.read))
        return built
