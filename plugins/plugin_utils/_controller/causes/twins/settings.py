# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The settings that factors.yml names, as the evidence prints them. Most of them never become facts."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import islice

# Section, name and value; the value is PRESENT for a word or line that is simply present.
Setting = tuple[str, str, str]

# Section → name → value.
Sections = Mapping[str, Mapping[str, str]]
PRESENT = "yes"

_MAX_LENGTH = 160
_MAX_SETTINGS = 3000
_PAIR = re.compile(r'"?([\w/-][^=:"]*?)"? ?[=:]\s*"?(.*?)"?')
_LINK = re.compile(r"\d+: ([^\s:@]+)\S* <(\S*)>.*")
_LINK_OPTION = re.compile(r"\b(mtu|qdisc|qlen) (\S+)")
# A route with any of these options is read, so that it can be compared with one that has an MTU.
_ROUTE_OPTION = re.compile(r"\b(via|mtu(?: lock)?|advmss|hoplimit|window|encap) (\S+)")
# Secrets, and values that are either measurements or a host's own.
_IGNORED = re.compile(
    r"pass(?!ive)|secret|token\b|credential|meminfo|VmSwap|conntrack_count|rp_filter|serverId|myid|Count$|proxy_arp|^proxied ",
    re.IGNORECASE,
)


def _settings(command_id: str, text: str) -> Iterator[Setting]:
    """The settings in the output of a command that READERS names."""
    for section, name, value in islice(READERS[command_id](text.splitlines()), _MAX_SETTINGS):
        if not _IGNORED.search(f"{section} {name}"):
            yield section[:_MAX_LENGTH], name[:_MAX_LENGTH], value


def lasting_settings(command_id: str, samples: Sequence[str], interfaces: Sequence[str] = ()) -> Sections:
    """The settings that all samples of a command's output show. With `interfaces`, a host's many other links may be left out."""
    if not samples:
        return {}
    if interfaces and command_id == "underlay.ip_link":
        samples = [_blocks_of(interfaces, sample) for sample in samples]
    later_samples = [set(_settings(command_id, sample)) for sample in samples[1:]]
    sections: dict[str, dict[str, str]] = {}
    for setting in _settings(command_id, samples[0]):
        if all(setting in sample for sample in later_samples):
            section, name, value = setting
            sections.setdefault(section, {})[name] = value
    return sections


def _blocks_of(interfaces: Sequence[str], ip_link: str) -> str:
    names = "|".join(map(re.escape, interfaces))
    return "".join(re.findall(rf"\n\d+: (?:{names})[:@].*(?:\n .*)*", f"\n{ip_link}"))


def _config_lines(lines: Iterable[str]) -> Iterator[Setting]:
    """Lines like "syncLimit=5" or "name: value", under headings like "### section"."""
    section = ""
    for raw_line in lines:
        line = " ".join(raw_line.split())
        if line.startswith("### "):
            section = line.removeprefix("### ")
        elif _is_setting(line):
            pair = _PAIR.fullmatch(line[:_MAX_LENGTH])
            yield (section, pair[1], pair[2]) if pair else (section, line, PRESENT)


def _is_setting(line: str) -> bool:
    """False for blank lines, comments, and lines that open or close a block."""
    return bool(line) and line[0] not in "#!;[}" and line[-1] not in "{:"


def _permissions(lines: Iterable[str]) -> Iterator[Setting]:
    for words in map(str.split, lines):
        if len(words) == 5:
            _changed, size, mode, owner, path = words
            yield path, "mode and owner", f"{mode} {owner}"[:_MAX_LENGTH]
            if size == "0" and path.startswith("/etc/"):
                yield path, "no content", PRESENT


def _link_options(lines: Iterable[str]) -> Iterator[Setting]:
    link = ""
    for line in lines:
        heading = _LINK.fullmatch(line[: 2 * _MAX_LENGTH])
        if heading:
            link, flags = heading.groups()
            if "NOARP" in flags.split(","):
                yield link, "NOARP", PRESENT
        for name, value in _LINK_OPTION.findall(line[: 5 * _MAX_LENGTH]):
            yield link, name, value


def _route_options(lines: Iterable[str]) -> Iterator[Setting]:
    for line in lines:
        for name, value in _ROUTE_OPTION.findall(line[:_MAX_LENGTH]):
            destination = line.split()[0]
            yield destination, name, value


READERS: dict[str, Callable[[Iterable[str]], Iterator[Setting]]] = {
    "agent.files": _permissions,
    "underlay.ip_link": _link_options,
    "underlay.ip_route": _route_options,
    "underlay.resources": _config_lines,
    "zookeeper.config": _config_lines,
}
