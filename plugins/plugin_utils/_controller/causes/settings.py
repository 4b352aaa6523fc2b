# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Settings as the evidence prints them, including all that never become facts, so that outliers.py can compare them. PRIVATE."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

# Section, name and value; the value is True for a word or line that is simply present.
Setting = tuple[str, str, "str | bool"]

_LONGEST = 160
_MOST = 3000
_HEADING = re.compile(r"### (.*)|(?:Settings|Features) for (\S+):")
_PAIR = re.compile(r'"?([\w/-][^=:"]*?)"? ?[=:]\s*"?(.*?)"?')
_SIZE = re.compile(r"(-X(?:m[xsn]|ss))(\w+)")
_LINK = re.compile(r"\d+: ([^\s:@]+)\S* <(\S*)>(.*)")
_LINK_OPTION = re.compile(r"\b(master|qlen|vlan protocol|(?<=802\.1Q )id|gso_max_size|gro_max_size|numtxqueues) (\S+)")
_ROUTE_OPTION = re.compile(r"\b(via|mtu(?: lock)?|advmss|hoplimit|window|encap) (\S+)")
# Secrets, and values that are either measurements or a host's own.
_IGNORED = re.compile(
    r"pass|secret|token\b|credential|meminfo|VmSwap|conntrack_count|rp_filter|bus-info|serverId|myid|router-id|Link detected|Count$",
    re.IGNORECASE,
)


def settings(item: str, text: str) -> Iterator[Setting]:
    """The settings in the output of a command that READERS names."""
    for section, name, value in islice(READERS[item](text.splitlines()), _MOST):
        if not _IGNORED.search(f"{section} {name}"):
            yield section[:_LONGEST], name[:_LONGEST], value


def _pair(text: str) -> tuple[str, str | bool]:
    found = _SIZE.fullmatch(text[:_LONGEST]) or _PAIR.fullmatch(text[:_LONGEST])
    return (found[1], found[2]) if found else (text, True)


def _lines(lines: Iterable[str]) -> Iterator[Setting]:
    section = ""
    for line in (" ".join(line.split()) for line in lines):
        if heading := _HEADING.fullmatch(line):
            section = heading[1] or heading[2] or ""
        elif line and line[0] not in "#!;[}" and line[-1] not in "{:":
            yield section, *_pair(line)


def _java_options(lines: Iterable[str]) -> Iterator[Setting]:
    for words in (line.split()[3:] for line in lines):
        if words and words[0].endswith("java"):
            main = next((word.rpartition(".")[2] for word in words if word.startswith("org.")), "java")
            yield main, "runs with", words[0][:_LONGEST]
            yield from ((main, *_pair(word.removeprefix("-XX:"))) for word in words if word.startswith("-"))


def _permissions(lines: Iterable[str]) -> Iterator[Setting]:
    for words in map(str.split, lines):
        if len(words) == 5:
            _changed, size, mode, owner, path = words
            yield path, "mode and owner", f"{mode} {owner}"[:_LONGEST]
            if size == "0" and path.startswith("/etc/"):
                yield path, "empty", True


def _link_options(lines: Iterable[str]) -> Iterator[Setting]:
    name = ""
    for line in lines:
        if head := _LINK.fullmatch(line[: 2 * _LONGEST]):
            name = head[1]
            words = (*head[2].split(","), *head[3].split())
            yield from ((name, word, True) for word in words if word in ("NOARP", "PROMISC") or word.startswith("xdp"))
        yield from ((name, *found) for found in _LINK_OPTION.findall(line[: 5 * _LONGEST]))


def _route_options(lines: Iterable[str]) -> Iterator[Setting]:
    for line in lines:
        yield from ((line.split()[0], *found) for found in _ROUTE_OPTION.findall(line[:_LONGEST]))


def _module(lines: Iterable[str]) -> Iterator[Setting]:
    return (one for one in _lines(lines) if one[1] in ("version", "intree"))


READERS: dict[str, Callable[[Iterable[str]], Iterator[Setting]]] = {
    **dict.fromkeys(("agent.config", "agent.settings", "api.config", "bgp.config", "cassandra.config", "zookeeper.config"), _lines),
    **dict.fromkeys(("underlay.link_settings", "underlay.resources"), _lines),
    "agent.processes": _java_options,
    "agent.files": _permissions,
    "underlay.ip_link": _link_options,
    "underlay.ip_route": _route_options,
    "underlay.kernel_modules": _module,
}
