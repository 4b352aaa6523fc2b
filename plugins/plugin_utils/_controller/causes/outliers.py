# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find how a host differs from its peers, as a hint when only an effect was detected.

Values are scored by rarity. The fleet defines what is normal, so this works for faults that no check covers. kinds.yml selects the facts
to compare. PRIVATE to the collection.
"""

from __future__ import annotations

import math
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from fnmatch import translate
from functools import cache, lru_cache
from itertools import islice
from pathlib import Path
from statistics import mean
from typing import Any, NamedTuple

import yaml

from ..model import Cause, Difference
from ..texts import catalogue, t
from .settings import READERS, settings

MOST_PEERS = 50
_FEW = 8  # with fewer hosts of its own groups, a host is compared with others, too
_MOST_LINES = 3
_MOST_SUSPECTS = 2
_LONGEST = 160  # characters of a line of a log
# Scores: a setting that all peers agree on and the host does not is worth about 1.
_WORTH_TELLING = 0.45
_WORTH_A_LOOK = 0.1  # among the first few peers; below this, more peers would not make it worth telling
_CHANGED = 0.9  # for a setting that was different in the last healthy run
_SAME_SUBSYSTEM = 0.6  # factor for each further line about one subsystem
_WEIGHTS = {"state": 0.7, "kernel log": 0.95, "log": 0.65, "load": 0.45, "seen": 0.4}  # all others: 1
# Host-specific names and numbers.
_OWN = re.compile(
    r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:\d+\.){3}\d+(?:/\d+)?|(?!\d+\b(?!-))[0-9a-f]{6,}(?:-[0-9a-f]+)*|(?<=bgp-)\d+|(?<=mbgp)\d+|(?<=quagga\.)\d+|(?<=vnet)\d+"
)
# Headings and stack frames, and messages that only repeat an effect.
_NO_NEWS = re.compile(r"^###|^\s+at |[Ll]ink is [Uu]p|\[wdog\] (?!.*(?:signal|unresponsive))|KeeperState is|so exiting|\.event\.agent\.")
_STAMP = re.compile(r"^\[ *[\d.]+\] |\[myid:\d*\] - |\[\S*@\d+\] - ")
_MAC_OR_IP = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:\d+\.){3}\d+(?:/\d+)?")
_COUNTERS = re.compile(r"^\[\d+:\d+\] ")
_NUMBER = re.compile(r"(?<![A-Za-z])\d[\d.,:]*")


class Place(NamedTuple):
    """A value's location: subsystem or list, row name and property. Without a property, it refers to the row or list itself."""

    path: str
    row: str = ""
    name: str = ""

    @property
    def around(self) -> Place:
        """The parent, which a host must have to be compared."""
        return Place(self.path, self.row) if self.name else Place(self.path)


Features = dict[Place, Any]


def suspected(cause: Cause, effects: Collection[str]) -> list[str]:
    """The hosts that a cause names most often. Empty for an identified cause, a partition or a warning."""
    is_clue = cause.certainty == "inferred" and all(one.status == "warn" for one in cause.findings)
    if not cause.fails or cause.folded == "partition" or not (is_clue or all(one.check in effects for one in cause.findings)):
        return []
    named = Counter(host for one in cause.findings for host in {one.subject.host, one.subject.peer} - {""})
    least = len(cause.findings) if cause.folded == "path" else max(named.values(), default=0)
    return sorted(host for host, times in named.items() if times >= least)


def peers(hosts: Collection[str], groups: Mapping[str, Collection[str]]) -> tuple[list[str], list[str]]:
    """Hosts to compare with: those in the same groups, plus others if there are too few."""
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
    features_of: Callable[[str, Collection[str] | None], Features],
    once_of: Callable[[str], Features] = lambda _host: {},
) -> tuple[Difference, ...]:
    """The main differences from other hosts and from the last healthy run, rarest first.

    features_of  a host's features: at least those of the given subsystems, or for None all, including those of its raw evidence
    once_of      a host's features in the last healthy run; empty if unknown
    """
    suspects = {host: (features_of(host, None), once_of(host)) for host in hosts[:_MOST_SUSPECTS]}
    compared, closest = [*alike, *others], alike if others else None
    known = {host: features_of(host, None) for host in compared[:_FEW]}
    if rest := compared[_FEW:]:
        unusual = {line.place.path.partition(".")[0] for line in _lines(suspects, known, closest, _WORTH_A_LOOK)}
        known |= {host: features_of(host, unusual) for host in rest}
    return tuple(islice(_best(_lines(suspects, known, closest, _WORTH_TELLING)), _MOST_LINES))


def _lines(
    suspects: Mapping[str, tuple[Features, Features]], known: Mapping[str, Features], alike: Sequence[str] | None, least: float
) -> list[_Line]:
    """The differences that score more than `least`. alike: the peers of the suspects' own groups, if there are others too."""
    values: dict[Place, list[Any]] = defaultdict(list)
    for theirs in known.values():
        for place, value in theirs.items():
            values[place].append(value)
    # In some lists, such as sockets, many hosts have a row of their own.
    varied = Counter(path for one in known.values() for path in {place.path for place in one if not place.name and len(values[place]) == 1})
    found: list[_Line] = []
    for host, (mine, once) in suspects.items():
        for place in (*mine, *(place for place in values | once if place not in mine)):
            if not _is_comparable(place, mine):
                continue
            has_peers = place.around in values
            score = _rarity(place, mine, values) if has_peers else 0.0
            if score and alike is not None:
                twins = [known[one] for one in alike if place.around in known[one]]
                # Without a host of the same groups, an extra row may just be part of the role.
                score *= mean(not _same(place, one, mine) for one in twins) ** 2 if twins else 1 if place.name else 0.7
            if score and not place.name and not place.path.endswith("log:"):
                score *= 1 - varied[place.path] / len(values[place.around])
            score = _since(place, mine, once, score, has_peers)
            if score > least:
                text = _text(place, mine.get(place), values) + _once(place, mine, once)
                found.append(_Line(score, place, mine.get(place), Difference(host, text)))
    return found


def _is_comparable(place: Place, mine: Features) -> bool:
    """Leaves out section headings, facts that are merely unknown, absent log messages, and extra rules that allow traffic."""
    if place.around not in mine:
        return False
    if place.path.endswith(":"):
        return place in mine if place.path.endswith("log:") else bool(place.name)
    return not place.row.endswith("-j ACCEPT") if place in mine else bool(place.row)


class _Line(NamedTuple):
    score: float
    place: Place
    value: Any
    difference: Difference

    @property
    def gist(self) -> str:
        """Equal for one setting that shows in several places."""
        is_flag = self.value is None or isinstance(self.value, bool) or self.value in ("on", "off")
        return (self.place.name or self.place.row.rpartition(" ")[2]) if is_flag else str(self.value).removesuffix("Mb/s").lower()


def _best(lines: list[_Line]) -> Iterator[Difference]:
    """The lines by score, without repetitions."""
    while lines:
        best = max(lines, key=lambda one: one.score)
        # "eth1: master br0" says more than that br0 exists.
        best = max((one for one in lines if one.gist == best.gist), key=lambda one: (bool(one.place.name), one.score))
        yield best.difference
        rest = (one._replace(score=one.score * _SAME_SUBSYSTEM) if one.place.path == best.place.path else one for one in lines)
        lines = [one for one in rest if one.score > _WORTH_TELLING and one.gist != best.gist]


def _same(place: Place, one: Features, other: Features) -> bool:
    if isinstance(one.get(place), float) and isinstance(other.get(place), float):
        return math.isclose(one[place], other[place], rel_tol=0.1)
    return one.get(place) == other.get(place) if place.name else (place in one) == (place in other)


def _kind(place: Place) -> str:
    if place.path.endswith(":"):
        return "kernel log" if "kernel_log" in place.path else "log" if place.path.endswith("log:") else "setting"
    return kind_of(f"{place.path}.{place.name}" if place.name else place.path)


def _since(place: Place, mine: Features, once: Features, score: float, has_peers: bool) -> float:
    """Lower the score of a value that is unchanged since the last healthy run, and raise it for a changed setting."""
    if place.around not in once:
        return score
    if _same(place, once, mine):
        return score / 2
    lasting = _kind(place) == "setting" or (_kind(place) == "state" and not _is_number(mine.get(place)))
    return max(score, _CHANGED) if lasting and (score >= _WORTH_TELLING / 2 or not has_peers) else score


def _rarity(place: Place, mine: Features, values: Mapping[Place, Sequence[Any]]) -> float:
    """How unusual a value is among the peers (0 to 1). It is lower for properties that few peers have."""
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
        score = (1 - math.exp(-beyond / (1 + 2 * spread))) * len(theirs) / count
    else:
        most = max(lacking, *Counter(theirs).values()) if place.name and theirs else max(lacking, len(theirs))
        score = math.log((count + 1) / (same + 0.5), 2 * (count + 1)) * most / count
    # Few peers count only a little less than many: a ZooKeeper server has just two.
    weight = _WEIGHTS.get(_kind(place), 1.0) * count / (count + 0.6) * (0.6 if own is None else 1)
    return score * weight * (1 if place.path.endswith(":") else min(1, 2 * count / len(values[Place(place.path)])))


def _is_number(value: Any) -> bool:
    return isinstance(value, (int, float)) and not isinstance(value, bool)


# ---- facts as places and values


@cache
def _kinds() -> list[tuple[re.Pattern[str], str]]:
    document = yaml.load(Path(__file__).with_name("kinds.yml").read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    return [(re.compile(translate(pattern)), kind) for entry in document for kind, patterns in entry.items() for pattern in patterns]


@cache
def kind_of(path: str) -> str:
    """The kind of a property of the facts, "links.mtu" for instance."""
    return next((kind for pattern, kind in _kinds() if pattern.match(path)), "setting")


@lru_cache(maxsize=1024)
def _compared(path: str, before: str, *keys: str) -> list[tuple[str, str, str]]:
    """(key, name, path) of the properties that can be compared."""
    named = ((key, before + key, f"{path}.{before}{key}" if path else before + key) for key in sorted(keys))
    return [one for one in named if kind_of(one[2]) not in ("identity", "name")]


@lru_cache(maxsize=1024)
def _naming(path: str, *keys: str) -> list[str]:
    return [key for key in sorted(keys) if kind_of(f"{path}.{key}") == "name"]


def features(facts: Mapping[str, Any], evidence: Mapping[str, str], only: Collection[str] | None = None) -> Features:
    """All comparable values of a host, or `only` those of some subsystems. `evidence` maps command IDs to their output."""
    found: Features = {}
    shared = _Shared(facts)
    idle = {one["name"] for one in facts["links"] or () if not one["carrier"]}

    def add_values(values: Mapping[str, Any], path: str, row: str, before: str = "") -> None:
        for key, name, full in _compared(path, before, *values):
            value = values[key]
            if value is None:
                continue
            if isinstance(value, list):
                add_rows(value, full, row)
            elif isinstance(value, dict) and path:
                add_values(value, path, row, f"{name}.")
            elif isinstance(value, dict):
                found[Place(key)] = True
                add_values(value, key, "")
            else:
                place = tuple.__new__(Place, (path, row, name))
                known = shared(value) if isinstance(value, str) else round(100 * value, 1) if name.endswith("_ratio") else value
                # Rows that share their names count as one, with the largest number.
                found[place] = max(known, found[place]) if place in found and _is_number(known) else known

    def add_rows(rows: Iterable[Any], path: str, around: str) -> None:
        found[Place(path)] = True
        for row in rows:
            values = row if isinstance(row, dict) else {}
            names = [str(values[key]) for key in _naming(path, *values) if values[key] is not None]
            names += [] if values else [str(row)]
            if not idle.intersection(names):
                label = shared(" ".join([around, *names]).strip())
                found[Place(path, label)] = True
                add_values(values, path, label)

    add_values({name: facts[name] for name in facts if only is None or name in only}, "", "")
    return found | dict(_unparsed(evidence, shared, idle))


def _unparsed(evidence: Mapping[str, str], shared: _Shared, idle: Collection[str]) -> Iterator[tuple[Place, Any]]:
    """Log messages and settings, straight from the evidence."""
    for item, text in evidence.items():
        path = f"{item}:"  # not the fact of the same name
        if item.endswith("log"):
            yield Place(path), True
            for line in text.splitlines():
                line = _STAMP.sub("", line[: 2 * _LONGEST])[:_LONGEST]  # noqa: PLW2901
                if line and not _NO_NEWS.search(line):
                    yield Place(path, _NUMBER.sub("#", shared(line))), line
        elif item in READERS and text:
            yield Place(path), True
            for section, name, value in settings(item, text):
                if section not in idle:
                    # Each gateway has different BGP neighbours.
                    own = _OWN.sub("…", name) if item == "bgp.config" else shared(name)
                    yield Place(path, shared(section)), True
                    yield Place(path, shared(section), own), value if isinstance(value, bool) else shared(value, identifiers=False)


@lru_cache(maxsize=2048)
def _may_be_own(text: str) -> bool:
    return not text.isalpha() and bool(_OWN.search(text) or _COUNTERS.match(text))


class _Shared:
    """Replaces host-specific names, numbers and addresses with placeholders."""

    def __init__(self, facts: Mapping[str, Any]) -> None:
        host = facts["host"] or {}
        self._names = {name for name in (host.get("name"), host.get("hostname")) if name}
        self._addresses = {str(one["address"]): t("outlier.own_address", link=one["link"]) for one in facts["addresses"] or ()}
        for route in facts["routes"] or ():
            if route["gateway"]:
                self._addresses[route["gateway"]] = t("outlier.gateway", link=route["link"])
            elif route["source"]:
                self._addresses[route["destination"]] = t("outlier.network", link=route["link"])

    def __call__(self, text: str, identifiers: bool = True) -> str:
        if not identifiers and _MAC_OR_IP.fullmatch(text) is None and text not in self._names:
            return text
        for name in self._names:
            if name in text:
                text = re.sub(rf"(?<![\w-]){re.escape(name)}(?![\w-])", t("outlier.own_name"), text)
        return _OWN.sub(self._word, _COUNTERS.sub("", text)) if _may_be_own(text) else text

    def _word(self, found: re.Match[str]) -> str:
        return self._addresses.get(found[0]) or (found[0] if "." in found[0] else "…")


# ---- words


def _text(place: Place, mine: Any, values: Mapping[Place, Sequence[Any]]) -> str:
    theirs, count = values.get(place, ()), len(values.get(place.around, ()))
    if place.path.endswith(":"):  # a command's ID, and a setting as the host prints it
        path, name = place.path[:-1], place.name
    else:
        path, name = (re.sub("[._]", " ", part.replace("delta.", "")) for part in (place.path, place.name))
        name = name.removesuffix(" " + place.name.rpartition("_")[2]) if _unit(place) else name
    if not name:
        what = mine if isinstance(mine, str) else place.row
        return t("outlier.no_row" if mine is None else "outlier.row", where=path, what=what, n=len(theirs), total=count)
    others = _summary([*theirs, *[None] * (count - len(theirs))], place)
    return t("outlier.value", where=f"{path} {place.row}".strip(), name=name, value=_value(mine, place), n=count, others=others)


def _once(place: Place, mine: Features, once: Features) -> str:
    """A property's value in the last healthy run, if it has changed."""
    if place.around not in once or _same(place, once, mine):
        return ""
    if not place.name:
        return t("outlier.new" if place in mine else "outlier.gone")
    return t("outlier.was", value=_value(once.get(place), place))


def _summary(theirs: Sequence[Any], place: Place) -> str:
    common = Counter(theirs).most_common()
    if len(common) > 2 and all(map(_is_number, theirs)):
        return t("outlier.range", low=f"{min(theirs):,}", high=_value(max(theirs), place))
    return ", ".join(_value(value, place) for value, _number in common[:2])


def _unit(place: Place) -> str:
    return str(catalogue()["unit"].get(place.name.rpartition("_")[2], ""))


def _value(value: Any, place: Place) -> str:
    if _is_number(value):
        return f"{value:,} {_unit(place)}".strip()
    if isinstance(value, bool):
        return t("word.yes" if value else "word.no")
    return str(value) if value else t("word.none")
