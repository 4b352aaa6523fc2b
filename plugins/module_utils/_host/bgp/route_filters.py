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
_USE = re.compile(r"neighbor (\S+) (prefix-list|route-map|filter-list) (\S+) (in|out)")
_LIST_ENTRY = re.compile(r"ip prefix-list (\S+) (?:seq \d+ )?(permit|deny) (.+)")
_MAP_ENTRY = re.compile(r"route-map (\S+) (permit|deny) \d+")
_PATH_ENTRY = re.compile(r"(?:ip|bgp) as-path access-list (\S+) (?:seq \d+ )?(permit|deny) (.+)")
_NEEDS_AN_AS = re.compile(r"[\^_]?\d[\d_]*\$?")  # a plain AS path; any other pattern may match an empty path
_BY_PREFIX_LIST = "match ip address prefix-list "


class RouteFilters:
    """The filters of a complete configuration, which prints their entries in order. One that is not defined denies everything."""

    def __init__(self, config: str) -> None:
        self._names: dict[tuple[str, str, str], str] = {}  # by neighbour, kind and direction
        self._lists: dict[str, list[tuple[str, str]]] = {}  # each entry's action and range
        self._maps: dict[str, list[tuple[str, list[str]]]] = {}  # each entry's action and clauses
        self._path_lists: dict[str, list[tuple[str, str]]] = {}  # each entry's action and pattern
        is_ipv4 = True
        clauses: list[str] = []
        for line in map(str.strip, config.split("\n")):
            if line.startswith(("address-family", "exit-address-family")):
                is_ipv4 = not _OTHER_FAMILY.match(line)
            elif is_ipv4 and (use := _USE.fullmatch(line)):
                neighbour, kind, name, direction = use.groups()
                self._names[neighbour, kind, direction] = name
            elif entry := _LIST_ENTRY.fullmatch(line):
                self._lists.setdefault(entry[1], []).append((entry[2], entry[3]))
            elif entry := _PATH_ENTRY.fullmatch(line):
                self._path_lists.setdefault(entry[1], []).append((entry[2], entry[3]))
            elif entry := _MAP_ENTRY.fullmatch(line):
                clauses = []
                self._maps.setdefault(entry[1], []).append((entry[2], clauses))
            elif line.startswith("match "):
                clauses.append(line)

    def find_denying_filter(self, neighbour_names: Sequence[str], direction: str, network: str) -> str | None:
        """The filter that is certain to deny the network, such as "prefix-list PUBLIC"; None if there is none.

        neighbour_names  the neighbour's address, then its peer group
        direction        in, or out for one of the router's own networks
        """
        tests = {"prefix-list": self._list_denies, "route-map": self._map_denies}
        if direction == "out":
            tests["filter-list"] = lambda name, network: self._denies_empty_path(name)
        for kind, denies in tests.items():
            names = (self._names.get((neighbour, kind, direction)) for neighbour in neighbour_names)
            name = next(filter(None, names), None)
            try:
                if name and denies(name, IPv4Network(network, strict=False)):
                    return f"{kind} {name}"
            except ValueError:  # an IPv6 network, or an entry that cannot be read
                continue
        return None

    def _list_denies(self, name: str, network: IPv4Network) -> bool:
        for action, prefix_range in self._lists.get(name, ()):
            if _is_in_range(network, prefix_range):
                return action == "deny"
        return True

    def _denies_empty_path(self, name: str) -> bool:
        """Whether an AS path list is certain to deny the router's own networks, which are filtered while their AS path is still empty."""
        permitted = (pattern for action, pattern in self._path_lists.get(name, ()) if action == "permit")
        return name in self._path_lists and all(map(_NEEDS_AN_AS.fullmatch, permitted))

    def _map_denies(self, name: str, network: IPv4Network) -> bool:
        for action, clauses in self._maps.get(name, ()):
            lists = [clause.split()[-1] for clause in clauses if clause.startswith(_BY_PREFIX_LIST)]
            if any(self._list_denies(prefix_list, network) for prefix_list in lists):
                continue
            if action == "permit":
                return False
            # A deny entry is only certain to apply if all its clauses are prefix lists. Others test attributes that are not known here.
            if len(lists) == len(clauses):
                return True
        return True


def _is_in_range(network: IPv4Network, prefix_range: str) -> bool:
    """Whether it matches "any" or "PREFIX [ge N] [le N]". Raises ValueError for another text."""
    prefix, *words = prefix_range.split()
    if prefix == "any":
        return True
    outer = IPv4Network(prefix, strict=False)
    bounds = dict(zip(words[::2], map(int, words[1::2])))
    if not bounds:
        return network == outer
    return network.subnet_of(outer) and bounds.get("ge", 0) <= network.prefixlen <= bounds.get("le", outer.max_prefixlen)
