# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read firewalld's configuration from ``firewall-cmd --list-all`` and ``--list-all-zones``.

public (active)
  target: default
  icmp-block-inversion: no
  interfaces: eno1
  sources:
  services: dhcpv6-client ssh
  ports: 6677/udp 2181/tcp
  rich rules:
        rule family="ipv4" source address="10.0.0.0/24" port port="9042" protocol="tcp" accept

Verdicts come from the rules that firewalld generates, which underlay.firewall collects.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan, nonblank, outcome
from ..parsing.parsed import Parsed


class Zone(TypedDict):
    """One zone. Its interfaces and sources select the traffic it applies to."""

    name: Annotated[str, "Name."]
    active: Annotated[bool, "The zone is active."]
    target: Annotated[str | None, "The action for unlisted traffic: default, ACCEPT, DROP, %%REJECT%%."]
    interfaces: Annotated[list[str], "Interfaces bound to the zone."]
    sources: Annotated[list[str], "Source networks bound to the zone."]
    services: Annotated[list[str], "Allowed services, by name."]
    ports: Annotated[list[str], "Allowed ports (6677/udp)."]
    protocols: Annotated[list[str], "Allowed IP protocols."]
    rich_rules: Annotated[list[str], "Rich rules, as printed."]


class Firewalld(TypedDict):
    """`running` is None if unknown."""

    running: Annotated[bool | None, "The daemon is running."]
    zones: Annotated[list[Zone], "Active zones."]


_ZONE = re.compile(r"([\w.-]{1,64})(?: \(((?:active|default|permanent)(?:, (?:active|default|permanent))*)\))?")
_FIELD = re.compile(r" {2}([a-z][a-z -]{1,40}):(?: (.*))?")
_LISTS = ("interfaces", "sources", "services", "ports", "protocols")
_IGNORED = frozenset(
    "icmp-block-inversion forward masquerade forward-ports source-ports icmp-blocks summary description version short egress-priority"
    " ingress-priority".split()
)
_STATES = {"running": True, "not running": False, "FirewallD is not running": False}
_RULE = re.compile(r"\s+((?:rule |port=)\S.*)")


def parse(text: str) -> Parsed[Firewalld]:
    """The zones in order. An unterminated last line is rejected unless it is the state."""
    scan = Scan(text)
    reader = _Reader()
    for line, stripped in nonblank(text):
        if stripped in _STATES:
            reader.running = _STATES[stripped]
        elif not line.terminated or not reader.read(line.text.rstrip()):
            scan.reject(line)
    # A single word is only a zone name if settings follow it.
    if reader.zones and all(zone["target"] is None for zone in reader.zones):
        return outcome(text, Firewalld(running=None, zones=[]), False, [])
    return scan.result(Firewalld(running=reader.running, zones=reader.zones), understood=reader.running is not None)


class _Reader:
    """Reads zones line by line."""

    def __init__(self) -> None:
        self.running: bool | None = None
        self.zones: list[Zone] = []
        self._field = ""  # the one that indented rules belong to

    def read(self, line: str) -> bool:
        """Read a line. Returns False if it is not recognised."""
        return self._read_field(line) or self._read_rule(line) or self._start_zone(line)

    def _start_zone(self, line: str) -> bool:
        match = _ZONE.fullmatch(line)
        if match is None:
            return False
        name, marks = match.groups("")
        active = "active" in marks.split(", ")
        zone = Zone(name=name, active=active, target=None, interfaces=[], sources=[], services=[], ports=[], protocols=[], rich_rules=[])
        self.zones.append(zone)
        self.running = True
        self._field = ""
        return True

    def _read_field(self, line: str) -> bool:
        match = _FIELD.fullmatch(line)
        if match is None or not self.zones:
            return False
        name, value = match.groups("")
        zone = self.zones[-1]
        if name == "target":
            zone["target"] = value.strip() or None
        elif name in _LISTS:
            zone[name] = value.split()  # type: ignore[literal-required]
        elif name != "rich rules" and name not in _IGNORED:
            return False
        self._field = name
        return True

    def _read_rule(self, line: str) -> bool:
        match = _RULE.fullmatch(line)
        if match is None:
            return False
        if self._field == "rich rules":
            self.zones[-1]["rich_rules"].append(match.group(1)[:500])
        return self._field in ("rich rules", "forward-ports")
