# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Settings as the evidence prints them, including all that never become facts, so that hosts can be compared. PRIVATE."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import islice

# Section, name and value; the value is True for a word or line that is simply present.
Setting = tuple[str, str, "str | bool"]

# Section → name → value.
Sections = Mapping[str, Mapping[str, str]]
PRESENT = "yes"

_MAX_LENGTH = 160
_MAX_SETTINGS = 3000
_HEADING = re.compile(r"### (.*)|(?:Settings|Features) for (\S+):")
_PAIR = re.compile(r'"?([\w/-][^=:"]*?)"? ?[=:]\s*"?(.*?)"?')
_SIZE = re.compile(r"(-X(?:m[xsn]|ss))(\w+)")
_LINK = re.compile(r"\d+: ([^\s:@]+)\S* <(\S*)>(.*)")
_LINK_OPTION = re.compile(r"\b(mtu|qdisc|master|qlen|bond mode|vlan protocol|gso_max_size|gro_max_size|numtxqueues) (\S+)")
_VLAN_ID = re.compile(r" +vlan (?:protocol \S+ )?id (\d+)")
_NEIGHBOUR = re.compile(r"(no )?neighbor (\S+) (timers connect|\S+) ?(.*)")
# Each session has its own value, so only whether they are set can be compared.
_OPTIONS_WITH_OWN_VALUES = {"password": "MD5 key", "update-source": "update-source", "local-as": "local-as"}
_ROUTE_OPTION = re.compile(r"\b(via|mtu(?: lock)?|advmss|hoplimit|window|encap) (\S+)")
# Secrets, and values that are either measurements or a host's own.
_IGNORED = re.compile(
    r"pass(?!ive)|secret|token\b|credential|meminfo|VmSwap|conntrack_count|rp_filter|bus-info|serverId|myid|router-id|Link detected|Count$"
    r"|proxy_arp|^proxied ",
    re.IGNORECASE,
)


def settings(command_id: str, text: str) -> Iterator[Setting]:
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
    later_samples = [set(settings(command_id, sample)) for sample in samples[1:]]
    sections: dict[str, dict[str, str]] = {}
    for setting in settings(command_id, samples[0]):
        if all(setting in sample for sample in later_samples):
            section, name, value = setting
            sections.setdefault(section, {})[name] = PRESENT if isinstance(value, bool) else value
    return sections


def _blocks_of(interfaces: Sequence[str], ip_link: str) -> str:
    names = "|".join(map(re.escape, interfaces))
    return "".join(re.findall(rf"\n\d+: (?:{names})[:@].*(?:\n .*)*", f"\n{ip_link}"))


def _name_and_value(text: str) -> tuple[str, str | bool]:
    match = _SIZE.fullmatch(text[:_MAX_LENGTH]) or _PAIR.fullmatch(text[:_MAX_LENGTH])
    if match:
        return match[1], match[2]
    return text, True


def _config_lines(lines: Iterable[str]) -> Iterator[Setting]:
    section = ""
    for raw_line in lines:
        line = " ".join(raw_line.split())
        heading = _HEADING.fullmatch(line)
        if heading:
            section = heading[1] or heading[2] or ""
        elif _is_setting(line):
            yield section, *_name_and_value(line)


def _is_setting(line: str) -> bool:
    """False for blank lines, comments, and lines that open or close a block."""
    return bool(line) and line[0] not in "#!;[}" and line[-1] not in "{:"


def _bgp_options(lines: Iterable[str]) -> Iterator[Setting]:
    """Each neighbour is a section of its own. A filter is named with its direction, as in "route-map in"."""
    for router, line, value in _config_lines(lines):
        if neighbour := _NEIGHBOUR.fullmatch(line):
            negation, address, option, arguments = neighbour.groups("")
            if arguments.endswith((" in", " out")):
                arguments, direction = arguments.rsplit(" ", 1)
                option += f" {direction}"
            if option in _OPTIONS_WITH_OWN_VALUES:
                option, arguments = _OPTIONS_WITH_OWN_VALUES[option], "set"
            yield address, negation + option, arguments or True
        else:
            yield router, line, value


def _java_options(lines: Iterable[str]) -> Iterator[Setting]:
    for line in lines:
        words = line.split()[3:]
        if not words or not words[0].endswith("java"):
            continue
        main_class = next((word.rpartition(".")[2] for word in words if word.startswith("org.")), "java")
        yield main_class, "runs with", words[0][:_MAX_LENGTH]
        for word in words:
            if word.startswith("-"):
                yield main_class, *_name_and_value(word.removeprefix("-XX:"))


def _permissions(lines: Iterable[str]) -> Iterator[Setting]:
    for words in map(str.split, lines):
        if len(words) == 5:
            _changed, size, mode, owner, path = words
            yield path, "mode and owner", f"{mode} {owner}"[:_MAX_LENGTH]
            if size == "0" and path.startswith("/etc/"):
                yield path, "no content", True


def _link_options(lines: Iterable[str]) -> Iterator[Setting]:
    link = ""
    for line in lines:
        heading = _LINK.fullmatch(line[: 2 * _MAX_LENGTH])
        if heading:
            link, flags, attributes = heading.groups()
            for word in (*flags.split(","), *attributes.split()):
                if word in ("NOARP", "PROMISC") or word.startswith("xdp"):
                    yield link, word.partition("/")[0], True
        for name, value in _LINK_OPTION.findall(line[: 5 * _MAX_LENGTH]):
            yield link, name, value
        if vlan := _VLAN_ID.match(line):
            yield link, "vlan id", vlan[1]


def _route_options(lines: Iterable[str]) -> Iterator[Setting]:
    for line in lines:
        for name, value in _ROUTE_OPTION.findall(line[:_MAX_LENGTH]):
            destination = line.split()[0]
            yield destination, name, value


def _module_origin(lines: Iterable[str]) -> Iterator[Setting]:
    """A module that was built outside the kernel may print neither version nor intree. Its licence shows that it was read."""
    for section, name, value in _config_lines(lines):
        if name in ("version", "intree", "license"):
            yield section, name, value


READERS: dict[str, Callable[[Iterable[str]], Iterator[Setting]]] = {
    **dict.fromkeys(("agent.config", "agent.settings", "api.config", "cassandra.config", "zookeeper.config"), _config_lines),
    **dict.fromkeys(("underlay.link_settings", "underlay.resources"), _config_lines),
    "bgp.config": _bgp_options,
    "agent.processes": _java_options,
    "agent.files": _permissions,
    "underlay.ip_link": _link_options,
    "underlay.ip_route": _route_options,
    "underlay.kernel_modules": _module_origin,
}
