# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sets a host apart from its peers: evidence to read beside a cause that is only an effect.

No value is right or wrong here, only rare: the fleet shows what is normal, so this works for faults that no check knows. kinds.yml says
which facts are compared. PRIVATE to the collection.
"""

from __future__ import annotations

import math
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from fnmatch import translate
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ..model import Cause, Difference
from ..texts import t

MOST_PEERS = 50
_FEW = 8  # with fewer hosts of its own groups, a host is compared with others, too
_MOST_LINES = 3
_MOST_SUSPECTS = 2
_LONGEST = 160  # characters of a line of a log
_WORTH_TELLING = 2.5  # bits: rarer than one of three
_CHANGED = 4.0  # bits that a setting is worth that was another one when all was well
_WEIGHTS = {"state": 0.7, "load": 0.4, "seen": 0.4}  # all others: 1
_UNITS = {"mbps": "Mb/s", "ratio": "%", "bytes": "bytes", "s": "s", "ms": "ms"}
# Names and numbers that are a host's own.
_OWN = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:\d+\.){3}\d+(?:/\d+)?|[0-9a-f]{6,}(?:-[0-9a-f]+)*|(?<=vnet)\d+")
_COUNTERS = re.compile(r"^\[\d+:\d+\] ")
_NUMBER = re.compile(r"(?<![A-Za-z])\d[\d.,:]*")


class Place(NamedTuple):
    """Where a value stands: subsystem or list, the names of the row, the property. Without a property it is the row or the list itself."""

    path: str
    row: str = ""
    name: str = ""

    @property
    def around(self) -> Place:
        """What a host must have to be compared here."""
        return Place(self.path, self.row) if self.name else Place(self.path)


Features = dict[Place, Any]


def suspected(cause: Cause, effects: Collection[str]) -> list[str]:
    """The hosts that a cause is about most often; none where it is known, lies between groups, or is only a warning."""
    if not cause.fails or cause.folded == "partition" or not all(one.check in effects for one in cause.findings):
        return []
    named = Counter(host for one in cause.findings for host in {one.subject.host, one.subject.peer} - {""})
    least = len(cause.findings) if cause.folded == "path" else max(named.values(), default=0)
    return sorted(host for host, times in named.items() if times >= least)


def peers(hosts: Collection[str], groups: Mapping[str, Collection[str]]) -> tuple[list[str], list[str]]:
    """Hosts to compare with: those of the same groups, and others where they are few."""
    mine = {group for host in hosts for group in groups[host]}
    others = [host for host in groups if host not in hosts]
    alike = [host for host in others if set(groups[host]) == mine]
    if len(alike) >= _FEW:
        return alike[:: len(alike) // MOST_PEERS + 1], []
    near = [host for host in others if host not in alike and mine.intersection(groups[host])]
    rest = near if len(near) >= _FEW else [host for host in others if host not in alike]
    return alike, rest[:: len(rest) // MOST_PEERS + 1]


def differences(
    hosts: Sequence[str],
    alike: Sequence[str],
    others: Sequence[str],
    features_of: Callable[[str, bool], Features],
    once_of: Callable[[str], Features] = lambda _host: {},
) -> tuple[Difference, ...]:
    """The few things that set these hosts apart from others and from themselves, the rarest first.

    features_of  a host's features, with those of its logs or without
    once_of      a host's features when all was well; nothing when that is not known
    """
    values: dict[Place, list[Any]] = defaultdict(list)
    twins: list[Features] = []
    for number, host in enumerate((*alike, *others)):
        known = features_of(host, number < _FEW)
        if others and host in alike:
            twins.append(known)
        for place, value in known.items():
            values[place].append(value)
    found: list[tuple[float, Difference]] = []
    for host in hosts[:_MOST_SUSPECTS]:
        mine, once = features_of(host, True), once_of(host)
        rows: dict[str, tuple[float, Place]] = {}
        for place in (*mine, *(place for place in values if place not in mine)):
            if place.around in mine and (place.around in values or place.around in once):
                rare = _rarity(place, mine, values) if place.around in values else None
                bits = (rare or 0) * (1 - sum(one.get(place) == mine.get(place) for one in twins) / max(len(twins), 1))
                bits = _since(place, mine, once, bits, rare is not None)
                if bits > max(_WORTH_TELLING, rows.get(place.path, (0.0,))[0]):
                    rows[place.path] = (bits, place)
        found += [
            (bits, Difference(host, _text(place, mine.get(place), values) + _once(place, mine, once))) for bits, place in rows.values()
        ]
    return tuple(one for _bits, one in sorted(found, key=lambda pair: (-pair[0], pair[1].host, pair[1].text))[:_MOST_LINES])


def _since(place: Place, mine: Features, once: Features, bits: float, has_peers: bool) -> float:
    """What was the same when all was well is hardly the cause; what has changed may be one where nobody can be compared."""
    if place.around not in once:
        return bits
    before, now = once.get(place, ""), mine.get(place, "")
    if before == now or (isinstance(before, float) and isinstance(now, float) and math.isclose(before, now, rel_tol=0.1)):
        return bits / 2
    lasting = kind_of(f"{place.path}.{place.name}" if place.name else place.path) in ("setting", "state")
    return max(bits, _CHANGED) if lasting and (bits >= 1 or not has_peers) else bits


def _rarity(place: Place, mine: Features, values: Mapping[Place, Sequence[Any]]) -> float:
    """How surprising it would be in one of the peers, in bits; less for what few of them have at all."""
    own, theirs, count = mine.get(place), values.get(place, ()), len(values[place.around])
    lacking = count - len(theirs)
    same = lacking if own is None else theirs.count(own) if place.name else len(theirs)
    if 2 * same > count:
        return 0.0
    if place.name and _is_number(own) and len(set(theirs)) > 1 and all(map(_is_number, theirs)):
        size, *sizes = (math.log2(1 + abs(value)) for value in (own, *sorted(theirs, key=abs)))
        middle = sizes[len(sizes) // 2]
        spread = sorted(abs(value - middle) for value in sizes)[len(sizes) // 2]
        beyond = max(size - sizes[-1], sizes[0] - size, 0)
        bits = math.log2(2 * (count + 1)) * (1 - math.exp(-beyond / (1 + 2 * spread))) * len(theirs) / count
    else:
        most = max(lacking, *Counter(theirs).values()) if place.name and theirs else max(lacking, len(theirs))
        bits = math.log2((count + 1) / (same + 0.5)) * (most / count) ** 2
    kind = kind_of(f"{place.path}.{place.name}" if place.name else place.path)
    return bits * _WEIGHTS.get(kind, 1.0) * (0.5 if own is None else 1) * count / len(values[Place(place.path)])


def _is_number(value: Any) -> bool:
    return isinstance(value, (int, float)) and not isinstance(value, bool)


# ---- facts as places and values


@cache
def _kinds() -> list[tuple[re.Pattern[str], str]]:
    document = yaml.safe_load(Path(__file__).with_name("kinds.yml").read_text("utf-8"))
    return [(re.compile(translate(pattern)), kind) for entry in document for kind, patterns in entry.items() for pattern in patterns]


@cache
def kind_of(path: str) -> str:
    """The kind of a property of the facts, "links.mtu" for instance."""
    return next((kind for pattern, kind in _kinds() if pattern.match(path)), "setting")


def features(facts: Mapping[str, Any], logs: Mapping[str, Iterable[str]]) -> Features:
    """Everything of a host that can be compared. logs: id of the evidence → its lines."""
    found: Features = {}
    shared = _Shared(facts)
    idle = {one["name"] for one in facts["links"] or () if not one["carrier"]}

    def add_values(values: Mapping[str, Any], path: str, row: str, before: str = "") -> None:
        for key, value in sorted(values.items()):
            name = before + key
            full = f"{path}.{name}" if path else name
            if value is None or kind_of(full) in ("identity", "name"):
                continue
            if isinstance(value, list):
                add_rows(value, full, row)
            elif isinstance(value, dict) and path:
                add_values(value, path, row, f"{name}.")
            elif isinstance(value, dict):
                found[Place(key)] = True
                add_values(value, key, "")
            else:
                place = Place(path, row, name)
                known = shared(value) if isinstance(value, str) else round(100 * value, 1) if name.endswith("_ratio") else value
                # Rows that share their names count as one, with the largest number.
                found[place] = max(known, found.get(place, known)) if _is_number(known) else known

    def add_rows(rows: Iterable[Any], path: str, around: str) -> None:
        found[Place(path)] = True
        for row in rows:
            values = dict(sorted(row.items())) if isinstance(row, dict) else {}
            names = [str(one) for key, one in values.items() if one is not None and kind_of(f"{path}.{key}") == "name"]
            names += [] if values else [str(row)]
            if not idle.intersection(names):
                label = shared(" ".join([around, *names]).strip())
                found[Place(path, label)] = True
                add_values(values, path, label)

    add_values(facts, "", "")
    for item, lines in logs.items():
        found[Place(item)] = True
        for line in lines:
            found[Place(item, _NUMBER.sub("#", shared(line[:_LONGEST])))] = line[:_LONGEST]
    return found


class _Shared:
    """Puts words that all hosts share in place of a host's own names, numbers and addresses."""

    def __init__(self, facts: Mapping[str, Any]) -> None:
        host = facts["host"] or {}
        self._names = {name for name in (host.get("name"), host.get("hostname")) if name}
        self._addresses = {str(one["address"]): f"own address of {one['link']}" for one in facts["addresses"] or ()}
        for route in facts["routes"] or ():
            if route["gateway"]:
                self._addresses[route["gateway"]] = f"gateway on {route['link']}"
            elif route["source"]:
                self._addresses[route["destination"]] = f"network of {route['link']}"

    def __call__(self, text: str) -> str:
        for name in self._names:
            if name in text:
                text = re.sub(rf"(?<![\w-]){re.escape(name)}(?![\w-])", "own name", text)
        return text if text.isalpha() else _OWN.sub(self._word, _COUNTERS.sub("", text))

    def _word(self, found: re.Match[str]) -> str:
        return self._addresses.get(found[0]) or (found[0] if "." in found[0] else "…")


# ---- words


def _text(place: Place, mine: Any, values: Mapping[Place, Sequence[Any]]) -> str:
    theirs, count = values.get(place, ()), len(values.get(place.around, ()))
    path, name = (part.replace("delta.", "").replace(".", " ").replace("_", " ") for part in (place.path, place.name))
    if not name:
        what = f"{mine if isinstance(mine, str) else place.row}{' is missing' if mine is None else ''}"
        return f"{path}: {what} ({len(theirs)} of {count} others have it)"
    word, _space, last = name.rpartition(" ")
    unit = _UNITS.get(last, "")
    if not count:
        return f"{f'{path} {place.row}'.strip()}: {word if unit else name} {_value(mine, unit)}"
    others = _summary([*theirs, *[None] * (count - len(theirs))], unit)
    return f"{f'{path} {place.row}'.strip()}: {word if unit else name} {_value(mine, unit)} ({count} others: {others})"


def _once(place: Place, mine: Features, once: Features) -> str:
    """What a property was in the last healthy run, where it has changed."""
    if not place.name or place.around not in once or once.get(place) == mine.get(place):
        return ""
    return f"; {_value(once.get(place), _UNITS.get(place.name.rpartition('_')[2], ''))} in the last healthy run"


def _summary(theirs: Sequence[Any], unit: str) -> str:
    told = Counter(theirs).most_common()
    if len(told) > 2 and all(map(_is_number, theirs)):
        return f"{_value(min(theirs))} to {_value(max(theirs), unit)}"
    return ", ".join(_value(value, unit) for value, _number in told[:2])


def _value(value: Any, unit: str = "") -> str:
    if _is_number(value):
        return f"{value:,} {unit}".strip()
    return {None: t("word.none"), True: t("word.yes"), False: t("word.no")}.get(value, str(value))
