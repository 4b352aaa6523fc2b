# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Flatten a host's facts, logs and settings into values that can be compared between hosts. PRIVATE to the collection."""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterable, Mapping
from fnmatch import translate
from functools import cache, lru_cache, partial
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ..texts import t
from .conditions import is_number
from .settings import READERS, settings

# How the paths of facts and commands begin, by the part of a host that they describe.
RESOURCES = ("memory", "processors", "filesystems", "underlay.kernel_log", "underlay.resources", "security", "host", "clock")
NETWORK = (
    *("link", "bonds", "addresses", "rout", "firewall", "stack", "conntrack", "kernel", "names"),
    *("underlay.link", "underlay.ip_", "underlay.kernel", "underlay.resources"),
)
MACHINE = (*RESOURCES, *NETWORK)

_LONGEST = 160  # characters of a line of a log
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

    @property
    def kind(self) -> str:
        """One of the kinds of kinds.yml, "log" or "kernel log"."""
        if not self.is_raw:
            return kind_of(f"{self.path}.{self.name}" if self.name else self.path)
        if "kernel_log" in self.path:
            return "kernel log"
        return "log" if self.is_log else "setting"


Features = dict[Place, Any]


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


def is_same(place: Place, first: Features, second: Features) -> bool:
    if isinstance(first.get(place), float) and isinstance(second.get(place), float):
        return math.isclose(first[place], second[place], rel_tol=0.1)
    if place.name:
        return first.get(place) == second.get(place)
    return (place in first) == (place in second)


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
        # Each gateway has different BGP neighbours.
        generalise = partial(_HOST_SPECIFIC.sub, "…") if command_id == "bgp.config" else self._generalise
        for section, name, value in settings(command_id, output):
            if section in self._idle_links:
                continue
            row = generalise(section)
            general_value = value if isinstance(value, bool) else self._generalise(value, identifiers=False)
            self.features[Place(path, row)] = True
            self.features[Place(path, row, generalise(name))] = general_value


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
