# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a firewall's rules tell apart, so that one packet can stand for many."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache

from .....module_utils._host.underlay.firewall import Firewall
from .....module_utils._host.underlay.nft_values import CONCATENATION
from .....module_utils._host.underlay.packet_filter import Match, Rule
from ...grouping import group_by
from ...network import ip
from .chains import all_rules
from .matches import IP_HEADER_BYTES, FirstPacket, fields_of, names_service, number_range

_RATE_OR_RANDOM_MATCH = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|statistic)|limit rate|numgen) ")
_ADDRESS_LIST = re.compile(r"match-set|[sd]addr (?:!= )?@")


def is_aimed_at(firewall: Firewall, rule_text: str, packet: FirstPacket, is_tunnel: bool) -> bool:
    """Return whether a rule whose match is undecidable nevertheless targets the packet's service.

    It does if it matches on the port, or on the protocol for a packet without ports. Rules that select by an address list never count. A
    rule that selects by rate or at random hits tunnels whatever the port, because they are most of the traffic.

    Args:
        rule_text: The text of a rule that may match the packet, as cited in the verdict.
        is_tunnel: Whether the packet is tunnel traffic.
    """
    rule = next((rule for rule in all_rules(firewall) if rule["text"] == rule_text), None)
    if rule is None or _ADDRESS_LIST.search(rule_text):
        return False
    if is_tunnel and _RATE_OR_RANDOM_MATCH.search(rule_text):
        return True
    return names_service(rule["matches"], packet)


class Distinctions:
    """The addresses and lengths that a firewall's rules test.

    Attributes:
        admitted_sources: The networks and address ranges that they name as sources, unless to block just these.
    """

    def __init__(self, firewall: Firewall) -> None:
        matches = [match for rule in all_rules(firewall) for match in rule["matches"]]
        admitting = [match for rule in all_rules(firewall) for match in rule["matches"] if match["negated"] or not _blocks(rule)]
        self.admitted_sources = list(dict.fromkeys(_values_of(admitting, ("source",))))
        nat_targets = ((rule["option"] or "").partition(":")[0] for rule in all_rules(firewall) if rule["target"] == "DNAT")
        self._networks = tuple(dict.fromkeys([*_values_of(matches, ("source", "destination")), *nat_targets]))
        self._length_bounds = {
            bound + offset
            for field, offset in (("length", 0), ("udp_length", IP_HEADER_BYTES))
            for first, last in map(number_range, _values_of(matches, (field,)))
            for bound in (first, last + 1)
        }

    def lengths_to_try(self, lengths: range) -> list[int]:
        """Return one of these packet lengths for each stretch that the rules treat alike. The list is empty if no rule tests lengths."""
        return [length for length in sorted({lengths.start, *self._length_bounds}) if length in lengths] if self._length_bounds else []

    def peer_classes(self, addresses: tuple[str, ...]) -> list[list[str]]:
        """Group the addresses of peers that the rules treat alike, so that testing one address per group is enough."""
        return _group_by_membership(self._networks, addresses)


def _blocks(rule: Rule) -> bool:
    return rule["target"] in ("DROP", "REJECT")


@lru_cache(maxsize=64)  # most hosts have the same rules and the same peers
def _group_by_membership(networks: tuple[str, ...], addresses: tuple[str, ...]) -> list[list[str]]:
    """Group the addresses that are in exactly the same subset of the networks. Each group is in numerical order."""
    in_order = sorted(addresses, key=lambda address: ip.ipv4(address) or 0)
    by_membership = group_by(in_order, lambda address: tuple(ip.is_in_range(address, network) for network in networks))
    return list(by_membership.values())


def _values_of(matches: list[Match], names: tuple[str, ...]) -> Iterator[str]:
    """Yield the values that conditions list for some fields. Of a concatenation such as "10.0.0.1 . 2181", that is one part."""
    for match in matches:
        if match["field"] in names:
            yield from match["one_of"]
        elif CONCATENATION in (match["field"] or ""):
            pairs = (zip(fields_of(match), value.split(CONCATENATION), strict=False) for value in match["one_of"])
            yield from (part for pair in pairs for field, part in pair if field in names)
