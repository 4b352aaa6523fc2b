# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Route lookups and network membership tests."""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache

from .. import ip
from ..hosts import Facts, Host


class RouteTable:
    """Routes a host's outgoing packets: policy rules, then longest prefix match in the selected table."""

    def __init__(self, routes: Iterable[Facts], rules: Iterable[Facts] = ()) -> None:
        self._main = _Table(routes)
        self._rules = [(rule, None if rule.get("routes") is None else _Table(rule["routes"])) for rule in rules if not rule.get("usual")]

    @classmethod
    def of(cls, host: Host) -> RouteTable:
        return cls(host.rows("routes"), host.rows("routing_rules"))

    def lookup(self, address: str, source: str = "", link: str = "") -> Facts | None:
        """The route to an address; of several next hops the one by `link`, if there is one. None without a route."""
        return self.decide(address, source, link)[0]

    def decide(self, address: str, source: str = "", link: str = "") -> tuple[Facts | None, bool]:
        """Also returns whether the result is certain: a rule may use a table that was not collected, or match on an unknown value."""
        if not self._rules:
            return self._main.lookup(address, link), True
        sure = True
        for rule, table in self._rules:
            fits = _fits(rule, address, source)
            if fits is False:
                continue
            if rule.get("action") != "lookup":
                route: Facts | None = {"destination": "default", "type": rule.get("action"), "link": None}
            elif rule.get("table") == "main":
                route = self._main.lookup(address, link)
            elif table is None:
                route, sure = None, False
            else:
                route = table.lookup(address, link)
            if route is not None and "suppress_prefixlength 0" in (rule.get("other") or ()) and route.get("destination") == "default":
                route = None
            if route is not None and fits:
                return route, sure
            sure = sure and (route is None or fits is True)
        return self._main.lookup(address, link), sure


def _fits(rule: Facts, address: str, source: str) -> bool | None:
    """Whether a rule matches an unmarked local packet; None if undecidable."""
    others = [one for one in rule.get("other") or () if not one.startswith(("suppress_prefixlength", "protocol", "proto"))]
    mark = str(rule.get("mark") or "0").partition("/")[0]
    parts = [
        rule.get("in_link") in (None, "lo") and not rule.get("out_link") and mark.strip("0x") == "",
        address in Networks([rule["destination"]]) if rule.get("destination") else True,
        (source in Networks([rule["source"]]) if source else None) if rule.get("source") else True,
        None if others else True,
    ]
    found = False if False in parts else None if None in parts else True
    return found if found is None else found is not rule.get("inverted", False)


@lru_cache(maxsize=1024)
def _prefix(destination: str) -> tuple[int, int] | None:
    """The mask and the first address of an IPv4 destination."""
    network = ip.network(destination.replace("default", "0.0.0.0/0"))
    return (int(network.netmask), int(network.network_address)) if network and network.version == 4 else None


class _Table:
    """Longest prefix match; of equal prefixes the lowest metric wins."""

    def __init__(self, routes: Iterable[Facts]) -> None:
        by_mask: dict[int, dict[int, list[Facts]]] = {}
        for route in routes:
            prefix = _prefix(str(route.get("destination")))
            if prefix is None:
                continue
            at_length, key = by_mask.setdefault(prefix[0], {}), prefix[1]
            held = at_length.get(key, [])
            if not held or (route.get("metric") or 0) < (held[0].get("metric") or 0):
                at_length[key] = [route]
            elif route.get("multipath") and held[0].get("multipath") and (route.get("metric") or 0) == (held[0].get("metric") or 0):
                held.append(route)
        self._by_mask = sorted(by_mask.items(), reverse=True)

    def lookup(self, address: str, link: str = "") -> Facts | None:
        value = ip.ipv4(address)
        if value is None:
            return None
        for mask, networks in self._by_mask:
            found = networks.get(value & mask)
            if found is not None:
                return found[0] if len(found) == 1 else next((route for route in found if link and route.get("link") == link), found[0])
        return None


class Networks:
    """A set of networks whose lookup time does not depend on their number."""

    def __init__(self, networks: Iterable[str]) -> None:
        """`networks` are in CIDR notation. Invalid ones are ignored."""
        self._starts: dict[tuple[int, int], dict[int, str]] = {}
        for network in sorted({found for text in networks if (found := ip.network(text))}, key=lambda one: -one.prefixlen):
            self._starts.setdefault((network.version, network.prefixlen), {})[int(network.network_address)] = str(network)

    def __contains__(self, address: str) -> bool:
        return bool(self.of(address))

    def of(self, address: str) -> str:
        """The narrowest of the networks that holds an address; empty when none does."""
        number, family, bits = ip.ipv4(address), 4, 32
        if number is None and (parsed := ip.address(address)):
            number, family, bits = int(parsed), parsed.version, parsed.max_prefixlen
        for (version, length), starts in self._starts.items():
            if number is not None and version == family:
                spare = bits - length
                if found := starts.get(number >> spare << spare):
                    return found
        return ""
