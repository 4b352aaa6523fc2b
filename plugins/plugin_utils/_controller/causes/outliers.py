# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find how a host differs from its peers, as a hint when only an effect was detected.

Values are scored by rarity. The fleet defines what is normal, so this works for faults that no check covers. kinds.yml selects the facts
to compare. PRIVATE to the collection.
"""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from fnmatch import translate
from functools import cache, lru_cache
from itertools import islice
from operator import attrgetter
from pathlib import Path
from statistics import mean, median_high
from typing import Any, NamedTuple

import yaml

from ..model import Cause, Difference
from ..texts import catalogue, t
from .conditions import is_number
from .settings import READERS, settings

MOST_PEERS = 50
_FEW = 8  # with fewer hosts of its own groups, a host is compared with others, too
_MOST_LINES = 3
_MOST_SUSPECTS = 2
_LONGEST = 160  # characters of a line of a log
# Scores: a setting that all peers agree on and the host does not is worth about 1.
_WORTH_REPORTING = 0.45
_WORTH_A_LOOK = 0.1  # among the first few peers; below this, more peers would not make it worth telling
_CHANGED = 0.9  # for a setting that was different in the last healthy run
_SAME_SUBSYSTEM = 0.6  # factor for each further line about one subsystem
_UNRELATED = 0.5  # factor for a subsystem that has little to do with the effect
_AGREEMENT = 0.8  # the share of the peers that must have one value before another one is odd
_FEWEST_PEERS = 2  # if two hosts differ, either may be the odd one
_MASKED = "***"
_WEIGHTS = {"state": 0.7, "kernel log": 0.95, "log": 0.65, "load": 0.45, "seen": 0.4}  # all others: 1
# Host-specific names and numbers.
_HOST_SPECIFIC = re.compile(
    r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:\d+\.){3}\d+(?:/\d+)?|(?!\d+\b(?!-))[0-9a-f]{6,}(?:-[0-9a-f]+)*|(?<=bgp-)\d+|(?<=mbgp)\d+|(?<=quagga\.)\d+|(?<=vnet)\d+"
)
# Messages that are good news, or only repeat an effect.
_LOG_NOISE = re.compile(r"[Ll]ink is [Uu]p|link becomes ready|KeeperState is|so exiting|apparmor=.ALLOWED")
_KERNEL_LINE = re.compile(r"^\[ *(\d{1,10})\.\d+\] (.+)", re.MULTILINE)
_UPTIME = re.compile(r"^(\d{1,10})\.\d+ \d+\.\d+$", re.MULTILINE)
_RECENT_S = 3600
_RECENT_MESSAGE_S = 600
_MAC_OR_IP = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:\d+\.){3}\d+(?:/\d+)?")
_COUNTERS = re.compile(r"^\[\d+:\d+\] ")
_NUMBER = re.compile(r"(?<![A-Za-z])\d[\d.,:]*")

# How the paths of facts and commands begin, by the part of a host that they describe.
_RESOURCES = ("memory", "processors", "filesystems", "underlay.kernel_log", "underlay.resources", "security", "host", "clock")
_NETWORK = (
    *("link", "bonds", "addresses", "rout", "firewall", "stack", "conntrack", "kernel", "names"),
    *("underlay.link", "underlay.ip_", "underlay.kernel", "underlay.resources"),
)
_MACHINE = (*_RESOURCES, *_NETWORK)
_DATAPATH = ("datapath", "upcalls", "agent.log", "agent.settings")
_PARTS = {"resources": _RESOURCES, "network": _NETWORK, "datapath": _DATAPATH}


class Effect(NamedTuple):
    """The traits of the check that failed.

    depends_on  the parts of a host whose differences come first: names of _PARTS, or the starts of paths; all parts if empty
    from_log    its finding quotes the log already
    """

    depends_on: Sequence[str] = ()
    from_log: bool = False


_ANY_EFFECT = Effect()


class Place(NamedTuple):
    """A value's location: subsystem or list, row name and property. Without a property, it refers to the row or list itself."""

    path: str
    row: str = ""
    name: str = ""

    @property
    def parent(self) -> Place:
        """The parent, which a host must have to be compared."""
        return Place(self.path, self.row) if self.name else Place(self.path)

    @property
    def is_raw(self) -> bool:
        """Whether it is in a command's output rather than in the facts. The path is then the command's ID and a colon."""
        return self.path.endswith(":")

    @property
    def is_log(self) -> bool:
        return self.path.endswith("log:")


Features = dict[Place, Any]


def suspected(cause: Cause, effects: Collection[str]) -> list[str]:
    """The hosts that a cause names most often. Empty for an identified cause, a partition or a warning."""
    if not cause.fails or cause.folded == "partition":
        return []
    is_clue = cause.certainty == "inferred" and all(finding.status == "warn" for finding in cause.findings)
    is_effect = all(finding.check in effects for finding in cause.findings)
    if not (is_clue or is_effect):
        return []
    mentions: Counter[str] = Counter()
    for finding in cause.findings:
        mentions.update({finding.subject.host, finding.subject.peer} - {""})
    required = len(cause.findings) if cause.folded == "path" else max(mentions.values(), default=0)
    return sorted(host for host, count in mentions.items() if count >= required)


def peers(hosts: Collection[str], groups: Mapping[str, Collection[str]]) -> tuple[list[str], list[str]]:
    """Hosts to compare with: those in the same groups, plus others if there are too few."""
    own_groups: set[str] = set()
    for host in hosts:
        own_groups.update(groups[host])
    candidates = [host for host in groups if host not in hosts]
    alike = [host for host in candidates if set(groups[host]) == own_groups]
    if len(alike) >= _FEW:
        return _sample(alike), []
    others = [host for host in candidates if host not in alike]
    related = [host for host in others if own_groups.intersection(groups[host])]
    return alike, _sample(related if len(related) >= _FEW else others)


def _sample(hosts: list[str]) -> list[str]:
    """At most MOST_PEERS of the hosts, evenly spread."""
    return hosts[:: len(hosts) // MOST_PEERS + 1]


def differences(
    hosts: Sequence[str],
    alike: Sequence[str],
    others: Sequence[str],
    features_of: Callable[[str, Collection[str] | None], Features],
    earlier_features_of: Callable[[str], Features] = lambda _host: {},
    effect: Effect = _ANY_EFFECT,
) -> tuple[Difference, ...]:
    """The main differences from other hosts and from the last healthy run, rarest first.

    features_of          a host's features: at least those of the given subsystems, or for None all, including those of its raw evidence
    earlier_features_of  a host's features in the last healthy run; empty if unknown
    """
    suspects = [_Suspect(host, features_of(host, None), earlier_features_of(host)) for host in hosts[:_MOST_SUSPECTS]]
    compared = [*alike, *others]
    closest = alike if others else None
    features_by_peer = {host: features_of(host, None) for host in compared[:_FEW]}
    if len(compared) > _FEW:
        candidates = _outliers(suspects, _Peers(features_by_peer, closest), _WORTH_A_LOOK, effect)
        subsystems = {outlier.place.path.partition(".")[0] for outlier in candidates}
        features_by_peer |= {host: features_of(host, subsystems) for host in compared[_FEW:]}
    outliers = _outliers(suspects, _Peers(features_by_peer, closest), _WORTH_REPORTING, effect)
    return tuple(islice(_best(outliers), _MOST_LINES))


class _Suspect(NamedTuple):
    """A host with its features now and in the last healthy run."""

    host: str
    now: Features
    earlier: Features


class _Outlier(NamedTuple):
    score: float
    place: Place
    value: Any
    difference: Difference

    @property
    def gist(self) -> str:
        """Equal for one setting that shows in several places."""
        is_flag = self.value is None or isinstance(self.value, bool) or self.value in ("on", "off")
        if is_flag:
            return self.place.name or self.place.row.rpartition(" ")[2]
        return str(self.value).removesuffix("Mb/s").lower()


class _Peers:
    """The hosts that a suspect is compared with.

    closest  the peers of the suspect's own groups, if there are others too
    """

    def __init__(self, features_by_host: Mapping[str, Features], closest: Sequence[str] | None) -> None:
        self._features_by_host = features_by_host
        self._closest = closest
        self.values: dict[Place, list[Any]] = {}
        for host_features in features_by_host.values():
            for place, value in host_features.items():
                self.values.setdefault(place, []).append(value)
        # In some lists, such as sockets, many hosts have a row of their own.
        self._hosts_with_unique_row: Counter[str] = Counter()
        for host_features in features_by_host.values():
            rows = (place for place in host_features if not place.name)
            self._hosts_with_unique_row.update({row.path for row in rows if len(self.values[row]) == 1})

    def score(self, place: Place, own: Features) -> float:
        """How much a host stands out in this place (0 to 1)."""
        if len(self.values.get(place.parent, ())) < _FEWEST_PEERS:
            return 0.0
        score = self._rarity(place, own.get(place))
        if not score:
            return 0.0
        score *= self._difference_from_closest(place, own)
        if not place.name and not place.is_log:
            score *= 1 - self._hosts_with_unique_row[place.path] / len(self.values[place.parent])
        return score

    def _difference_from_closest(self, place: Place, own: Features) -> float:
        """A factor that is low if hosts of the same groups have the same value."""
        if self._closest is None:
            return 1
        closest = (self._features_by_host[host] for host in self._closest)
        comparable = [peer for peer in closest if place.parent in peer]
        if comparable:
            return mean(not _is_same(place, peer, own) for peer in comparable) ** 2 * self._role_factor(place, len(comparable))
        # Without a host of the same groups, a row or the setup of a service may just be part of the role.
        is_about_machine = place.path.startswith(_MACHINE)
        return float(is_about_machine and (bool(place.name) or place.is_log))

    @staticmethod
    def _role_factor(place: Place, closest_peers: int) -> float:
        """A row that only a single host of the same groups lacks, such as a gateway's interface, is probably a name of its own."""
        return float(closest_peers >= _FEWEST_PEERS or bool(place.name) or place.is_log or place.path.startswith("firewall"))

    def _rarity(self, place: Place, value: Any) -> float:
        """How unusual a value is among the peers (0 to 1). It is lower for properties that few peers have."""
        peer_values = self.values.get(place, [])
        total = len(self.values[place.parent])
        lacking = total - len(peer_values)
        if value is None:
            agreeing = lacking
        elif place.name:
            agreeing = peer_values.count(value)
        else:
            agreeing = len(peer_values)
        if 2 * agreeing > total:
            return 0.0
        if place.name and _is_measurement(place, value, peer_values):
            score = _distance(value, peer_values) * len(peer_values) / total
        elif place.name and _varies_harmlessly(peer_values):
            return 0.0
        else:
            counts = Counter(peer_values).values() if place.name else [len(peer_values)]
            majority = max([lacking, *counts])
            score = math.log((total + 1) / (agreeing + 0.5), 2 * (total + 1)) * majority / total
        # Few peers count only a little less than many: a ZooKeeper server has just two.
        weight = _WEIGHTS.get(_kind(place), 1.0) * total / (total + 0.6)
        if value is None:
            weight *= 0.6
        if place.is_raw:
            return score * weight
        prevalence = min(1, 2 * total / len(self.values[Place(place.path)]))
        return score * weight * prevalence


def _varies_harmlessly(peer_values: Sequence[Any]) -> bool:
    """Whether the peers work with different values, so that one more means nothing."""
    return max(Counter(peer_values).values(), default=0) < _AGREEMENT * len(peer_values)


def _is_measurement(place: Place, value: Any, peer_values: Sequence[Any]) -> bool:
    """Whether it is a number that varies by nature or among the peers, so that only its distance from theirs counts."""
    if not peer_values or not all(map(is_number, (value, *peer_values))):
        return False
    return isinstance(value, float) or len(set(peer_values)) > 1 or _kind(place) == "load"


def _distance(value: float, peer_values: Sequence[float]) -> float:
    """How far a number is outside the peers' range (0 to 1), on a logarithmic scale and relative to their spread."""
    size = math.log2(1 + abs(value))
    sizes = sorted(math.log2(1 + abs(peer_value)) for peer_value in peer_values)
    middle = median_high(sizes)
    spread = median_high(abs(peer_size - middle) for peer_size in sizes)
    beyond = max(size - sizes[-1], sizes[0] - size, 0)
    return 1 - math.exp(-beyond / (1 + 2 * spread))


def _outliers(suspects: Iterable[_Suspect], compared: _Peers, threshold: float, effect: Effect) -> list[_Outlier]:
    """The differences that score more than the threshold."""
    outliers = []
    for suspect in suspects:
        for place in dict.fromkeys([*suspect.now, *compared.values, *suspect.earlier]):
            if not _is_comparable(place, suspect.now) or _is_quoted_already(place, effect):
                continue
            score = compared.score(place, suspect.now)
            score = _adjust_for_history(score, place, suspect, has_peers=place.parent in compared.values)
            if not _is_related(place, effect):
                score *= _UNRELATED
            if score > threshold and not _is_masked(place, suspect.now, compared):
                value = suspect.now.get(place)
                text = _difference_text(place, value, compared.values) + _history_text(place, suspect)
                outliers.append(_Outlier(score, place, value, Difference(suspect.host, text)))
    return outliers


def _is_related(place: Place, effect: Effect) -> bool:
    return not effect.depends_on or any(place.path.startswith(_PARTS.get(part, part)) for part in effect.depends_on)


def _is_quoted_already(place: Place, effect: Effect) -> bool:
    return place.is_log and effect.from_log


def _is_masked(place: Place, own: Features, compared: _Peers) -> bool:
    """Whether the redaction hid a value on any of the hosts, so that a difference may only be one of masking."""
    if place.is_log:
        return False
    if place.is_raw and place not in own:  # it may be among the masked lines of its section
        return any(_MASKED in other.name for other in own if other.parent == place.parent) or _MASKED in place.name
    return any(_MASKED in str(text) for text in (place.row, place.name, own.get(place), *compared.values.get(place, ())))


def _is_comparable(place: Place, own: Features) -> bool:
    """Leaves out section headings, facts that are merely unknown, absent or old log messages, and extra rules that allow traffic."""
    if place.parent not in own:
        return False
    if place.is_log:
        return bool(own.get(place))
    if place.is_raw:
        return bool(place.name)
    if place in own:
        return not place.row.endswith("-j ACCEPT")
    # Another kernel may have the module built in.
    return bool(place.row) and place.path != "kernel.modules"


def _best(outliers: list[_Outlier]) -> Iterator[Difference]:
    """The differences by score, without repetitions."""
    while outliers:
        gist = max(outliers, key=attrgetter("score")).gist
        repetitions = [outlier for outlier in outliers if outlier.gist == gist]
        # "eth1: master br0" says more than that br0 exists.
        best = max(repetitions, key=lambda outlier: (bool(outlier.place.name), outlier.score))
        yield best.difference
        remaining = []
        for outlier in outliers:
            score = outlier.score
            if outlier.place.path == best.place.path:
                score *= _SAME_SUBSYSTEM
            if score > _WORTH_REPORTING and outlier.gist != gist:
                remaining.append(outlier._replace(score=score))
        outliers = remaining


def _is_same(place: Place, first: Features, second: Features) -> bool:
    if isinstance(first.get(place), float) and isinstance(second.get(place), float):
        return math.isclose(first[place], second[place], rel_tol=0.1)
    if place.name:
        return first.get(place) == second.get(place)
    return (place in first) == (place in second)


def _kind(place: Place) -> str:
    if not place.is_raw:
        return kind_of(f"{place.path}.{place.name}" if place.name else place.path)
    if "kernel_log" in place.path:
        return "kernel log"
    return "log" if place.is_log else "setting"


def _adjust_for_history(score: float, place: Place, suspect: _Suspect, has_peers: bool) -> float:
    """Lower the score of a value that is unchanged since the last healthy run, and raise it for a changed setting."""
    if place.parent not in suspect.earlier:
        return score
    if _is_same(place, suspect.earlier, suspect.now):
        return score / 2
    kind = _kind(place)
    is_lasting = kind == "setting" or (kind == "state" and not is_number(suspect.now.get(place)))
    is_common = has_peers and score < _WORTH_REPORTING / 2
    if is_lasting and not is_common:
        return max(score, _CHANGED)
    return score


# ---- facts as places and values


@cache
def _kinds() -> list[tuple[re.Pattern[str], str]]:
    document = yaml.load(Path(__file__).with_name("kinds.yml").read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    kinds = []
    for entry in document:
        for kind, patterns in entry.items():
            kinds += [(re.compile(translate(pattern)), kind) for pattern in patterns]
    return kinds


@cache
def kind_of(path: str) -> str:
    """The kind of a property of the facts, "links.mtu" for instance."""
    return next((kind for pattern, kind in _kinds() if pattern.match(path)), "setting")


@lru_cache(maxsize=1024)
def _comparable_properties(path: str, prefix: str, *keys: str) -> list[tuple[str, str, str]]:
    """(key, name, path) of the properties that can be compared."""
    properties = []
    for key in sorted(keys):
        name = prefix + key
        full_path = f"{path}.{name}" if path else name
        if kind_of(full_path) not in ("identity", "name"):
            properties.append((key, name, full_path))
    return properties


@lru_cache(maxsize=1024)
def _naming_keys(path: str, *keys: str) -> list[str]:
    """The properties whose values name a row."""
    return [key for key in sorted(keys) if kind_of(f"{path}.{key}") == "name"]


def features(facts: Mapping[str, Any], evidence: Mapping[str, str], only: Collection[str] | None = None) -> Features:
    """All comparable values of a host, or `only` those of some subsystems. `evidence` maps command IDs to their output."""
    collector = _FeatureCollector(facts)
    subsystems = {name: facts[name] for name in facts if only is None or name in only}
    collector.add_values(subsystems, "", "")
    for command_id, output in evidence.items():
        if command_id == "underlay.kernel_log":
            collector.add_log(command_id, _kernel_lines(output))
        elif command_id.endswith(".log"):
            collector.add_log(command_id, _service_lines(facts[command_id.partition(".")[0]]))
        elif command_id in READERS and output:
            collector.add_settings(command_id, output)
    return collector.features


class _LogLine(NamedTuple):
    message: str
    is_recent: bool


def _kernel_lines(output: str) -> list[_LogLine]:
    uptime = _UPTIME.search(output)
    since_s = int(uptime[1]) - _RECENT_S if uptime else 0
    return [_LogLine(message, int(logged_s) >= since_s) for logged_s, message in _KERNEL_LINE.findall(output)]


def _service_lines(service: Mapping[str, Any] | None) -> list[_LogLine]:
    """A service's warnings and errors, without the harmless ones."""
    groups = service["log"]["messages"] if service and service["log"] else []
    return [_LogLine(group["message"], (group["age_s"] or 0) <= _RECENT_MESSAGE_S) for group in reversed(groups)]


class _FeatureCollector:
    """Flattens a host's facts, logs and settings. Links without a carrier are left out."""

    def __init__(self, facts: Mapping[str, Any]) -> None:
        self.features: Features = {}
        self._generalise = _Generaliser(facts)
        self._idle_links = {link["name"] for link in facts["links"] or () if not link["carrier"]}

    def add_values(self, values: Mapping[str, Any], path: str, row: str, prefix: str = "") -> None:
        for key, name, full_path in _comparable_properties(path, prefix, *values):
            value = values[key]
            if value is None:
                continue
            if isinstance(value, list):
                self._add_rows(value, full_path, row)
            elif not isinstance(value, dict):
                self._add_scalar(Place(path, row, name), value)
            elif path:
                self.add_values(value, path, row, f"{name}.")
            else:  # a subsystem
                self.features[Place(key)] = True
                self.add_values(value, key, "")

    def _add_scalar(self, place: Place, value: Any) -> None:
        if isinstance(value, str):
            value = self._generalise(value)
        elif place.name.endswith("_ratio"):
            value = round(100 * value, 1)
        if place in self.features and is_number(value):
            # Rows that share their names count as one, with the largest number.
            value = max(value, self.features[place])
        self.features[place] = value

    def _add_rows(self, rows: Iterable[Any], path: str, parent_row: str) -> None:
        self.features[Place(path)] = True
        for row in rows:
            values = row if isinstance(row, dict) else {}
            names = [str(values[key]) for key in _naming_keys(path, *values) if values[key] is not None]
            if not values:  # a plain value is its own name
                names = [str(row)]
            if self._idle_links.isdisjoint(names):
                label = self._generalise(" ".join([parent_row, *names]).strip())
                self.features[Place(path, label)] = True
                self.add_values(values, path, label)

    def add_log(self, command_id: str, lines: Iterable[_LogLine]) -> None:
        """Old lines get an empty value: they don't stand out, but show that a peer logs the same."""
        path = f"{command_id}:"
        self.features[Place(path)] = True
        for line in lines:
            message = line.message[:_LONGEST]
            if message and not _LOG_NOISE.search(message):
                pattern = _NUMBER.sub("#", self._generalise(message))
                self.features[Place(path, pattern)] = message if line.is_recent else ""

    def add_settings(self, command_id: str, output: str) -> None:
        path = f"{command_id}:"
        self.features[Place(path)] = True
        for section, name, value in settings(command_id, output):
            if section in self._idle_links:
                continue
            row = self._generalise(section)
            # Each gateway has different BGP neighbours.
            general_name = _HOST_SPECIFIC.sub("…", name) if command_id == "bgp.config" else self._generalise(name)
            general_value = value if isinstance(value, bool) else self._generalise(value, identifiers=False)
            self.features[Place(path, row)] = True
            self.features[Place(path, row, general_name)] = general_value


@lru_cache(maxsize=2048)
def _may_be_host_specific(text: str) -> bool:
    return not text.isalpha() and bool(_HOST_SPECIFIC.search(text) or _COUNTERS.match(text))


class _Generaliser:
    """Replaces host-specific names, numbers and addresses with placeholders."""

    def __init__(self, facts: Mapping[str, Any]) -> None:
        host = facts["host"] or {}
        self._names = {name for name in (host.get("name"), host.get("hostname")) if name}
        self._addresses = {str(address["address"]): t("outlier.own_address", link=address["link"]) for address in facts["addresses"] or ()}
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
        if not _may_be_host_specific(text):
            return text
        return _HOST_SPECIFIC.sub(self._placeholder, _COUNTERS.sub("", text))

    def _placeholder(self, match: re.Match[str]) -> str:
        """A description for the host's own addresses, and "…" for IDs. Other IP addresses are kept."""
        identifier = match[0]
        if identifier in self._addresses:
            return self._addresses[identifier]
        return identifier if "." in identifier else "…"


# ---- words


def _difference_text(place: Place, value: Any, values_of_peers: Mapping[Place, Sequence[Any]]) -> str:
    peer_values = values_of_peers.get(place, ())
    total = len(values_of_peers.get(place.parent, ()))
    path, name = _readable(place)
    if not name:
        what = value if isinstance(value, str) else place.row
        key = "outlier.no_row" if value is None else "outlier.row"
        return t(key, where=path, what=what, n=len(peer_values), total=total)
    lacking = [None] * (total - len(peer_values))
    others = _summary([*peer_values, *lacking], place)
    return t("outlier.value", where=f"{path} {place.row}".strip(), name=name, value=_value_text(value, place), n=total, others=others)


def _readable(place: Place) -> tuple[str, str]:
    """A place's path and property in words."""
    if place.is_raw:  # a command's ID, and a setting as the host prints it
        return place.path.removesuffix(":"), place.name
    name = _as_words(place.name)
    if _unit(place):
        name = name.removesuffix(" " + place.name.rpartition("_")[2])
    return _as_words(place.path), name


def _as_words(identifier: str) -> str:
    return re.sub("[._]", " ", identifier.replace("delta.", ""))


def _history_text(place: Place, suspect: _Suspect) -> str:
    """A property's value in the last healthy run, if it has changed."""
    if place.parent not in suspect.earlier or _is_same(place, suspect.earlier, suspect.now):
        return ""
    if not place.name:
        return t("outlier.new" if place in suspect.now else "outlier.gone")
    return t("outlier.was", value=_value_text(suspect.earlier.get(place), place))


def _summary(peer_values: Sequence[Any], place: Place) -> str:
    """The range of the peers' numbers, or their two most common values."""
    common = Counter(peer_values).most_common()
    if len(common) > 2 and all(map(is_number, peer_values)):
        return t("outlier.range", low=f"{min(peer_values):,}", high=_value_text(max(peer_values), place))
    return ", ".join(_value_text(value, place) for value, _count in common[:2])


def _unit(place: Place) -> str:
    return str(catalogue()["unit"].get(place.name.rpartition("_")[2], ""))


def _value_text(value: Any, place: Place) -> str:
    if is_number(value):
        return f"{value:,} {_unit(place)}".strip()
    if isinstance(value, bool):
        return t("word.yes" if value else "word.no")
    return str(value) if value else t("word.none")
