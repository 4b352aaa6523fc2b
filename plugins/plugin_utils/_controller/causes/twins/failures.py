# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which parts a failure lies in, and which of their twins work."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from ...check_files.definition import FailureMode
from ...model import Finding
from ..fleet import Fleet
from .factors import Factor
from .settings import Sections

Reader = Callable[[str, str, tuple[str, ...]], Sections]

_MASKED = "***"


class Twin(NamedTuple):
    """One of several things that ought to be alike: an interface, a route, or a server's configuration file.

    section   its name in the output that describes it; empty if the output describes only one thing
    settings  its values, of one factor only
    is_past   it is a failing host's own, in the last healthy run
    """

    host: str
    section: str
    settings: Mapping[str, str]
    is_past: bool = False


@dataclass(frozen=True)
class Surroundings:
    """What is known about the hosts besides their findings.

    groups        by host that answered, its inventory groups
    interfaces    a host's interfaces in use and the cards below them, each with what it is used for
    read          (host, source, the interfaces that matter) → the settings that both samples show; empty if they are unknown
    read_healthy  the same for the last healthy run
    """

    groups: Mapping[str, Collection[str]]
    interfaces: Callable[[str], Mapping[str, Collection[str]]]
    read: Reader
    read_healthy: Reader


class _Site(NamedTuple):
    """Where one finding lies: on one of these hosts, and perhaps in the part with this name."""

    hosts: tuple[str, ...]
    name: str


@dataclass(frozen=True)
class Failure:
    """All unexplained findings of one check.

    troubled  the hosts that any cause blames; they are not known to work
    """

    findings: Sequence[Finding]
    mode: FailureMode
    troubled: Collection[str]
    surroundings: Surroundings

    def failing(self, factor: Factor) -> Iterator[list[Twin]]:
        """For each finding, the twins that it may lie in, such as the interfaces at both ends of a path."""
        for site in self._sites:
            twins = self._twins(factor, site.hosts)
            yield [twin for twin in twins if factor.of != "subject" or twin.section == site.name]

    def working(self, factor: Factor) -> Iterator[Twin]:
        """All twins that work, or did so in the last healthy run. A host is read only when its turn comes."""
        suspected = {host for site in self._sites for host in site.hosts}
        if factor.of == "subject":
            failed = {(host, site.name) for site in self._sites for host in site.hosts}
            yield from (twin for twin in self._twins(factor, sorted(suspected)) if (twin.host, twin.section) not in failed)
        others = (host for host in self.surroundings.groups if host not in suspected and host not in self.troubled)
        yield from self._twins(factor, others)
        yield from self._twins(factor, sorted(suspected), is_past=True)

    @cached_property
    def _sites(self) -> list[_Site]:
        fleet = Fleet(self.findings)
        sites = (_Site(fleet.centres(finding), self._part_name(finding)) for finding in self.findings)
        return list(dict.fromkeys(sites))

    @staticmethod
    def _part_name(finding: Finding) -> str:
        if finding.subject.peer:
            return ""
        return str(finding.values.get("link") or finding.subject.name)

    @cached_property
    def _uses(self) -> set[str]:
        """The uses of the failing interfaces, such as "tunnel": those that the check declares, else those of the findings' interfaces."""
        if self.mode.over:
            return set(self.mode.over)
        uses: set[str] = set()
        for site in self._sites:
            for host in site.hosts:
                uses.update(self.surroundings.interfaces(host).get(site.name, ()))
        return uses

    def _twins(self, factor: Factor, hosts: Iterable[str], is_past: bool = False) -> Iterator[Twin]:
        read = self.surroundings.read_healthy if is_past else self.surroundings.read
        for host in hosts:
            if factor.groups and set(factor.groups).isdisjoint(self.surroundings.groups.get(host, ())):
                continue
            interfaces = self._interfaces_of(host) if factor.of == "interface" else ()
            for source in factor.sources:
                for section, settings in read(host, source, interfaces).items():
                    is_involved = section in interfaces if factor.of == "interface" else factor.covers_section(section)
                    if is_involved:
                        yield Twin(host, section, _settings_of(factor, settings), is_past)

    def _interfaces_of(self, host: str) -> tuple[str, ...]:
        return tuple(name for name, uses in self.surroundings.interfaces(host).items() if not self._uses.isdisjoint(uses))


def _settings_of(factor: Factor, settings: Mapping[str, str]) -> dict[str, str]:
    """The factor's settings, without those that the redaction hid."""
    return {name: value for name, value in settings.items() if factor.covers_name(name) and _MASKED not in name + value}
