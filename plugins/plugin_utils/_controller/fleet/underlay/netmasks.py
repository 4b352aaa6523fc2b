# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The netmasks and routes of the interfaces in use, each compared with the rest of the fleet."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.routes import Route
from ...network import ip
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .links import LinkUses


class Netmask(HostEntry, kw_only=True):
    """An IPv4 address in use, with its prefix length and routes compared with the rest of the fleet."""

    link: Annotated[str | None, "Interface with the address."] = None
    address: Annotated[str | None, "The address."] = None
    prefix_length: Annotated[int | None, "Its prefix length, in bits."] = None
    common_prefix_length: Annotated[int | None, "Prefix length of the most used network that contains the address, in bits."] = None
    odd_routes: Annotated[list[str] | None, "Routes to the fleet's networks with a next hop or type that no other host uses."] = None


class _UsedAddress(Struct, frozen=True):
    """An IPv4 address on an interface in use."""

    host: Host
    link: str
    address: str
    number: int  # the address as an integer
    prefix_length: int


@fleet_fact("netmasks")
def build_netmasks(fleet: Fleet, link_uses: Mapping[str, LinkUses]) -> Built[Iterable[Netmask]]:
    """List the IPv4 addresses of the interfaces in use, except /32 addresses."""
    return _netmasks(fleet, link_uses), about(evidence=["underlay.ip_addr", "underlay.ip_route"])


def _netmasks(fleet: Fleet, link_uses: Mapping[str, LinkUses]) -> Iterator[Netmask]:
    """Yield an entry for each IPv4 address in use, comparing its prefix length and its host's routes with the fleet's.

    A host whose interfaces or addresses are unknown gets an entry that only gives the reason.
    """
    addresses: list[_UsedAddress] = []
    host_count_by_next_hop: Counter[str] = Counter()
    for host in fleet.hosts:
        if host.links is None:
            yield Netmask(host=host.name, reason=host.why_missing("links"))
        elif host.facts["addresses"] is None:
            yield Netmask(host=host.name, reason=host.why_missing("addresses"))
        addresses += _used_addresses(host, link_uses.get(host.name, {}))
        host_count_by_next_hop.update(set(map(_describe_next_hop, host.routes)))
    usage = _SubnetUsage(addresses, host_count_by_next_hop)
    for used in addresses:
        host = used.host
        knows_routes = host.facts["routes"] is not None
        yield Netmask(
            host=host.name,
            link=used.link,
            address=used.address,
            prefix_length=used.prefix_length,
            common_prefix_length=usage.common_prefix_length(used),
            odd_routes=usage.odd_routes(used, link_uses[host.name]) if knows_routes else None,
            reason=None if knows_routes else host.why_missing("routes"),
        )


def _used_addresses(host: Host, link_uses: LinkUses) -> Iterator[_UsedAddress]:
    """Yield the host's IPv4 addresses on the interfaces in `link_uses`, except /0 and /32 addresses."""
    for assigned in host.own_addresses:
        length = assigned.prefix_length
        if assigned.link not in link_uses or length is None or not 0 < length < ip.IPV4_BITS:
            continue
        number = ip.ipv4(assigned.address)
        if number is not None:
            yield _UsedAddress(host, assigned.link, assigned.address, number, length)


class _SubnetUsage:
    """Statistics on the subnets, prefix lengths and next hops that the fleet uses."""

    def __init__(self, addresses: list[_UsedAddress], host_count_by_next_hop: Counter[str]) -> None:
        """Count the fleet's addresses by subnet and by prefix length.

        Args:
            host_count_by_next_hop: How many hosts use each next hop, keyed by descriptions such as "via 10.0.0.1".
        """
        self._subnet_sizes = Counter((ip.prefix(used.number, used.prefix_length), used.prefix_length) for used in addresses)
        self._prefix_length_counts = Counter(used.prefix_length for used in addresses)
        self._sorted_address_numbers = sorted(used.number for used in addresses)
        self._host_count_by_next_hop = host_count_by_next_hop

    def _subnet_size(self, used: _UsedAddress, length: int) -> int:
        """Count the fleet's addresses that are configured in the subnet to which `used` would belong with this prefix length."""
        return self._subnet_sizes[ip.prefix(used.number, length), length]

    def common_prefix_length(self, used: _UsedAddress) -> int:
        """Return the prefix length of the most populated subnet that contains the address.

        A tie goes to the length that is more frequent in the fleet, and then to the longer prefix.
        """
        counts = self._prefix_length_counts
        return max(counts, key=lambda length: (self._subnet_size(used, length), counts[length], length))

    def odd_routes(self, used: _UsedAddress, link_uses: LinkUses) -> list[str]:
        """Find the routes on the address's host that lead to fleet addresses through a next hop that no other host uses.

        Connected routes on the interfaces in use (`link_uses`) are normal, and are skipped.

        Returns:
            Descriptions such as "10.0.1.0/24 via 10.0.0.9".
        """
        # At least two other addresses in the subnet are needed to establish what is normal.
        if self._subnet_size(used, used.prefix_length) <= 2:
            return []
        odd = []
        for route in used.host.routes:
            is_connected = not route["gateway"] and route["link"] in link_uses
            if is_connected:
                continue
            next_hop = _describe_next_hop(route)
            if self._host_count_by_next_hop[next_hop] == 1 and self._leads_into_fleet(route):
                odd.append(f"{route['destination']} {next_hop}")
        return odd

    def _leads_into_fleet(self, route: Route) -> bool:
        """Return whether the route's destination network contains any address that the fleet uses."""
        network = ip.route_network(route["destination"])
        if network is None:
            return False
        start = bisect_left(self._sorted_address_numbers, network.first)
        end = bisect_right(self._sorted_address_numbers, network.last)
        return start < end


def _describe_next_hop(route: Route) -> str:
    """Describe a route's next hop as "via 10.0.0.1" or "dev eth0", or else by the route's type, as in "(blackhole)"."""
    if route["gateway"]:
        return f"via {route['gateway']}"
    if route["link"]:
        return f"dev {route['link']}"
    return f"({route['type']})"
