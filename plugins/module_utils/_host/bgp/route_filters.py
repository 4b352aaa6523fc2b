# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply the IPv4 prefix lists and route maps in the running configuration of Quagga or FRR to one network.

 neighbor 203.0.113.1 route-map EXPORT out
ip prefix-list PUBLIC seq 5 permit 198.51.100.0/22 le 24
route-map EXPORT permit 10
 match ip address prefix-list PUBLIC
"""

from __future__ import annotations

import re
from ipaddress import IPv4Network
from typing import Sequence

_OTHER_FAMILY = re.compile(r"address-family (?!ipv4(?: unicast)?$)")
_NEIGHBOUR_FILTER = re.compile(r"neighbor (\S+) (prefix-list|route-map|filter-list) (\S+) (in|out)")
_PREFIX_LIST_ENTRY = re.compile(r"ip prefix-list (\S+) (?:seq \d+ )?(permit|deny) (.+)")
_ROUTE_MAP_ENTRY = re.compile(r"route-map (\S+) (permit|deny) \d+")
_AS_PATH_LIST_ENTRY = re.compile(r"(?:ip|bgp) as-path access-list (\S+) (?:seq \d+ )?(permit|deny) (.+)")
_LITERAL_AS_PATH = re.compile(r"[\^_]?\d[\d_]*\$?")  # never matches an empty AS path, whereas any other pattern may
_MATCH_PREFIX_LIST = "match ip address prefix-list "


class RouteFilters:
    """The prefix lists, route maps and AS path lists in a running configuration, and the neighbours that use them.

    The configuration must be complete, because a prefix list or route map that is used but not defined denies everything.
    """

    def __init__(self, config: str) -> None:
        """Index the filters in the output of `show running-config`, which prints their entries in the order of evaluation."""
        self._filter_names: dict[tuple[str, str, str], str] = {}  # by (neighbour, kind of filter, direction)
        self._prefix_lists: dict[str, list[tuple[str, str]]] = {}  # each entry's action and range
        self._route_maps: dict[str, list[tuple[str, list[str]]]] = {}  # each entry's action and clauses
        self._as_path_lists: dict[str, list[tuple[str, str]]] = {}  # each entry's action and pattern
        is_ipv4 = True
        clauses: list[str] = []
        for line in map(str.strip, config.split("\n")):
            if line.startswith(("address-family", "exit-address-family")):
                is_ipv4 = not _OTHER_FAMILY.match(line)
            elif is_ipv4 and (neighbour_filter := _NEIGHBOUR_FILTER.fullmatch(line)):
                neighbour, kind, name, direction = neighbour_filter.groups()
                self._filter_names[neighbour, kind, direction] = name
            elif entry := _PREFIX_LIST_ENTRY.fullmatch(line):
                name, action, prefix_range = entry.groups()
                self._prefix_lists.setdefault(name, []).append((action, prefix_range))
            elif entry := _AS_PATH_LIST_ENTRY.fullmatch(line):
                name, action, pattern = entry.groups()
                self._as_path_lists.setdefault(name, []).append((action, pattern))
            elif entry := _ROUTE_MAP_ENTRY.fullmatch(line):
                name, action = entry.groups()
                clauses = []  # filled by the "match" lines that follow
                self._route_maps.setdefault(name, []).append((action, clauses))
            elif line.startswith("match "):
                clauses.append(line)

    def find_denying_filter(self, neighbour_names: Sequence[str], direction: str, network: str) -> str | None:
        """Return a neighbour's filter that is certain to deny the network, such as "prefix-list PUBLIC", or None.

        Args:
            neighbour_names: The neighbour's address, then the name of its peer group.
            direction: "in" for a received route, or "out" for a network that the router originates. AS path lists are only evaluated for
                "out", where the path is known to be empty.
            network: The network in CIDR notation.
        """
        tests_by_kind = {"prefix-list": self._prefix_list_denies, "route-map": self._route_map_denies}
        if direction == "out":
            tests_by_kind["filter-list"] = lambda name, network: self._denies_empty_path(name)
        for kind, denies in tests_by_kind.items():
            name = self._find_filter_name(neighbour_names, kind, direction)
            try:
                if name and denies(name, IPv4Network(network, strict=False)):
                    return f"{kind} {name}"
            except ValueError:  # an IPv6 network, or an entry that cannot be read
                continue
        return None

    def _find_filter_name(self, neighbour_names: Sequence[str], kind: str, direction: str) -> str | None:
        """Return the name of a neighbour's filter of one kind, such as "route-map", in the direction "in" or "out", or None.

        `neighbour_names` has the neighbour's address before its peer group, so that its own filter takes precedence.
        """
        for neighbour in neighbour_names:
            name = self._filter_names.get((neighbour, kind, direction))
            if name:
                return name
        return None

    def _prefix_list_denies(self, name: str, network: IPv4Network) -> bool:
        """Return whether the named prefix list denies the network: the first matching entry decides, and the default is to deny."""
        for action, prefix_range in self._prefix_lists.get(name, ()):
            if _is_in_range(network, prefix_range):
                return action == "deny"
        return True

    def _denies_empty_path(self, name: str) -> bool:
        """Return whether the named AS path list is certain to deny the networks that the router originates.

        Their AS path is still empty when they are filtered, so they are denied if every permit entry requires an AS number.
        """
        if name not in self._as_path_lists:
            return False
        permitted_patterns = (pattern for action, pattern in self._as_path_lists[name] if action == "permit")
        return all(map(_LITERAL_AS_PATH.fullmatch, permitted_patterns))

    def _route_map_denies(self, name: str, network: IPv4Network) -> bool:
        """Return whether the named route map is certain to deny the network.

        Entries whose prefix lists do not match the network are skipped. If no entry matches, the route map denies it.
        """
        for action, clauses in self._route_maps.get(name, ()):
            prefix_lists = [clause.split()[-1] for clause in clauses if clause.startswith(_MATCH_PREFIX_LIST)]
            if any(self._prefix_list_denies(prefix_list, network) for prefix_list in prefix_lists):
                continue
            if action == "permit":
                return False
            # A deny entry is only certain to apply if all its clauses are prefix lists. Others test attributes that are not known here.
            if len(prefix_lists) == len(clauses):
                return True
        return True


def _is_in_range(network: IPv4Network, prefix_range: str) -> bool:
    """Return whether the network matches a prefix list entry's range: "any" or "PREFIX [ge N] [le N]".

    Without ge or le, only the exact prefix matches.

    Raises:
        ValueError: The range has an invalid prefix or length.
    """
    prefix, *words = prefix_range.split()
    if prefix == "any":
        return True
    supernet = IPv4Network(prefix, strict=False)
    bounds = dict(zip(words[::2], map(int, words[1::2])))
    if not bounds:
        return network == supernet
    return network.subnet_of(supernet) and bounds.get("ge", 0) <= network.prefixlen <= bounds.get("le", supernet.max_prefixlen)
