# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the source address and interface that a host uses, and suggest replacements for missing routes from those of other hosts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from functools import cached_property

from msgspec import Struct

from .....module_utils._host.underlay.ip_addr import Address
from ...linux.netfilter.matches import FirstPacket
from ...linux.routing import RouteTable
from ...network import ip
from ...topology.model import Host as NsdbHost
from ..hosts import Host


class Egress(Struct, frozen=True):
    """The address and interface that a host sends from; empty if unknown."""

    source: str = ""
    link: str = ""


def egress(host: Host, destination: str) -> Egress:
    """Estimate the source address and interface that the host uses for a destination, without a full route lookup.

    An address on the destination's network wins. Otherwise the address on the default route's interface is used, if there is one.
    """
    number = ip.ipv4(destination)
    default = None
    for source in host.source_addresses:
        if number is not None and ip.prefix(number, source.prefix_length) == ip.prefix(source.number, source.prefix_length):
            return Egress(source.address, source.link)
        if source.has_default_route:
            default = source
    return Egress(default.address, default.link) if default else Egress()


def route_table_of(host: Host) -> RouteTable:
    """Build the table from a host's collected routes, policy rules and addresses."""
    return RouteTable(host.routes, host.routing_rules, host.source_addresses)


def source_towards(host: Host, destination: str) -> str | None:
    """Return the source address that the host's routes select for an IPv4 destination, or None if it is unknown.

    This is the route's `src`, or else the host's address on the next hop's network.
    """
    if not ip.is_ipv4_address(destination):
        return None
    return route_table_of(host).source_for(FirstPacket("tcp", destination=destination, outgoing=True)) or None


def routable_addresses(agent: NsdbHost) -> list[str]:
    """Return the IPv4 addresses that an agent reported to NSDB, except host-local ones such as those of lo and docker0."""
    links = {address: interface.name for interface in agent.interfaces.known for address in interface.addresses}
    return [address for address in agent.addresses if ip.is_ipv4_address(address) and not ip.is_host_local(address, links.get(address, ""))]


def lacks_local_route(host: Host, assigned: Address) -> bool:
    """Return whether the host is known to have no route that delivers the packets for one of its own IPv4 addresses."""
    link = host.link(assigned["link"])
    has_own_table = link is None or link["master"] is not None or link["kind"] == "vrf"
    if has_own_table or not host.lists_all("routing_rules"):
        return False
    destinations = [destination for rule in host.routing_rules for destination in rule["local_destinations"] or ()]
    return bool(destinations) and not any(ip.is_in_network(destination, assigned["address"]) for destination in destinations)


_MAX_ROUTES = 200  # a host that speaks BGP may have a full table


class UsualRoutes:
    """The fleet's most common routes through gateways, used to suggest a replacement for a missing route.

    They are only counted once a host turns out to lack a route.
    """

    def __init__(self, hosts: Iterable[Host]) -> None:
        self._hosts = hosts

    @cached_property
    def _most_common_first(self) -> list[tuple[str, str]]:
        """The (destination, gateway) pairs of the fleet's most common routes, in descending order of frequency."""
        counts = Counter((route["destination"], route["gateway"]) for host in self._hosts for route in host.routes if route["gateway"])
        return [route for route, _count in counts.most_common(_MAX_ROUTES)]

    def suggest_route(self, host: Host, address: str = "") -> tuple[str | None, str | None]:
        """Suggest a route from the host to an address, choosing the fleet's most common route that the host could use.

        Returns:
            (destination, gateway), or (None, None) if the address is on link. If no address is given or no specific route covers it, the
            destination is "default", and the gateway is None unless a usable one is known.
        """
        if host.address_in_subnet_of(address):
            return None, None
        default_gateway = None
        for destination, gateway in self._most_common_first:
            # The gateway must be on one of the host's networks, and must not be the host itself.
            is_usable = host.address_in_subnet_of(gateway) not in (None, gateway)
            if is_usable and ip.is_in_network(destination, address):
                return destination, gateway
            if is_usable and destination == "default":
                default_gateway = default_gateway or gateway
        return "default", default_gateway
