# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What rules, routes and groups say about an address. The topology cannot tell two addresses apart of which they say the same."""

from __future__ import annotations

import ipaddress
from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Mapping
from typing import Any

from ...network.prefixes import is_ipv4, network
from ..model import Route, Rule
from ..simulation.nat import is_static

# By value, the word that stands for it in a shape: a VM's own addresses, MAC address and port.
Own = Mapping[str, str]
Shape = tuple[tuple[str, Hashable], ...]

_ADDRESS_BITS = 32


def shape(entry: Rule | Route, own: Own) -> Shape:
    """A rule or route without its identity, and with words in place of a VM's own values. Zero is a value."""
    is_set = ((name, value) for name, value in _fields_of(entry) if value or (value == 0 and value is not False))
    return tuple((name, _without_own(value, own)) for name, value in is_set)


def _fields_of(entry: Rule | Route) -> list[tuple[str, Any]]:
    if isinstance(entry, Route):
        return [(name, getattr(entry, name)) for name in entry.__slots__ if name != "id"]
    targets = [[target.addresses, target.first_port, target.last_port] for target in entry.nat_targets]
    effect = [("type", entry.type), ("jump_chain", entry.jump_chain), ("action", entry.action), ("targets", targets)]
    return [*effect, *((name, getattr(entry.condition, name)) for name in entry.condition.__slots__)]


def _without_own(value: Any, own: Own) -> Hashable:
    if isinstance(value, list):
        return tuple(_without_own(part, own) for part in value)
    return own.get(value.removesuffix("/32"), value) if isinstance(value, str) else value


def _prefixes_of(rule: Rule) -> list[str]:
    return list(
        filter(None, (rule.condition.source, rule.condition.destination, rule.condition.quoted_source, rule.condition.quoted_destination))
    )


class Mentions:
    """What a part of the topology says about addresses.

    prefixes  the networks that something is decided by
    values    the MAC addresses and ports that rules name
    groups    the groups that rules name
    """

    def __init__(self) -> None:
        self.prefixes: set[ipaddress.IPv4Network] = set()
        self.values: set[str] = set()
        self.groups: set[str] = set()
        self.mac_masks: set[str] = set()
        self._by_bits: dict[int, dict[int, ipaddress.IPv4Network]] = defaultdict(dict)
        self._personal: dict[str, list[tuple[Hashable, Rule | Route]]] = defaultdict(list)

    def add_prefixes(self, prefixes: Iterable[str | None]) -> None:
        for prefix in filter(is_ipv4, prefixes):
            parsed = network(str(prefix))
            if isinstance(parsed, ipaddress.IPv4Network):
                self.prefixes.add(parsed)
                self._by_bits[parsed.prefixlen][int(parsed.network_address)] = parsed

    def add_chain(self, chain: str, rules: Iterable[Rule], own: Collection[str] = ()) -> None:
        """own: the values of the port or router that the chain belongs to, which say nothing about anybody else."""
        # Neighbouring rules of floating IPs may stand in any order. So their place is not their position, but the run that they are in.
        run = 0
        for rule in rules:
            prefixes = [prefix for prefix in _prefixes_of(rule) if prefix.removesuffix("/32") not in own]
            if is_static(rule):
                targets = [f"{target}/32" for target in rule.targets]
                prefixes = self._add_personal((chain, run), rule, prefixes + targets)
            else:
                run += 1
            self.add_prefixes(prefixes)
            self.groups.update(rule.condition.groups)
            self._add_macs_and_ports(rule, own)

    def _add_macs_and_ports(self, rule: Rule, own: Collection[str]) -> None:
        condition = rule.condition
        for value in (condition.source_mac, condition.destination_mac, *condition.in_ports, *condition.out_ports):
            if not value or value in own:
                continue
            if "/" in value:
                self.mac_masks.add(value)
            else:
                self.values.add(value)

    def add_route(self, route: Route) -> None:
        """Up to 2015.06 each floating IP has a route of its own."""
        broad = self._add_personal("route", route, [route.destination])
        self.add_prefixes([*broad, route.source, route.gateway])

    def _add_personal(self, place: Hashable, fields: Rule | Route, prefixes: list[str]) -> list[str]:
        """Note a rule or route for each single address among the prefixes, and return the others."""
        for prefix in set(prefixes):
            if prefix.endswith("/32"):
                self._personal[prefix.removesuffix("/32")].append((place, fields))
        return [prefix for prefix in prefixes if not prefix.endswith("/32")]

    def longest_prefix(self, address: str) -> ipaddress.IPv4Network | None:
        """Two addresses that have the same one are in the same prefixes. Raises MalformedAddress."""
        number = int(network(address).network_address)
        for bits in sorted(self._by_bits, reverse=True):
            host_bits = _ADDRESS_BITS - bits
            prefix = self._by_bits[bits].get(number >> host_bits << host_bits)
            if prefix is not None:
                return prefix
        return None

    def personal(self, address: str, own: Own) -> tuple[Hashable, ...]:
        """The NAT rules and routes for this one address, each with its place."""
        return tuple((place, shape(fields, own)) for place, fields in self._personal.get(address, ()))
