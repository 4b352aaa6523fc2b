# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse and compare IP addresses, networks and host names.

Malformed text in a host's output simply matches nothing. In the virtual topology no conclusion may be drawn from a malformed address, so
the functions that are used there raise MalformedAddress.

Parsed values are netaddr objects. They are cached, because a cloud mentions each address dozens of times, so never modify one. The
addresses 0.0.0.0 and :: are falsy, so compare results with None.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Iterable
from functools import lru_cache

from netaddr import NOHOST, AddrFormatError, IPAddress, IPNetwork, cidr_merge, iprange_to_cidrs

IPV4_BITS = 32
# Not routed on the internet (RFC 6890). The ranges for documentation and benchmarks are left out, because labs use them as public ones.
PRIVATE_NETWORKS = (
    "0.0.0.0/8",
    "10.0.0.0/8",
    "100.64.0.0/10",
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "224.0.0.0/3",
)
# Name prefixes of interfaces that software creates with the same address on every host.
LOCAL_LINKS = ("lo", "virbr", "docker", "lxcbr", "lxdbr", "br-int", "metadata", "veth", "cni", "flannel", "podman")
# Every gateway's agent reaches the vty (terminal) of its Nth BGP daemon at 172.23.0.(2+4N), from 172.23.0.(1+4N): MidoNet's
# RoutingHandler, with links named mbgpN… up to 5.0 and bgp-XXXXXXX… from 5.2.
BGP_VTY_LINKS = ("mbgp", "bgp-")
BGP_VTY_NETWORK = IPNetwork("172.23.0.0/16")

# A length or a dotted mask. netaddr would take whatever int() takes, such as " 8", "-0" and "2_4".
_LENGTH_OR_MASK = re.compile(r"[0-9.]+")
_CACHE_SIZE = 65536


class MalformedAddress(ValueError):
    """Text that should be an address or a network is not valid as one."""


# ---- addresses


@lru_cache(maxsize=_CACHE_SIZE)
def address_or_none(text: str | None) -> IPAddress | None:
    """Parse an IPv4 or IPv6 address, returning None for anything else, such as a host name."""
    try:
        return IPAddress(_without_zone(str(text)))
    except (AddrFormatError, ValueError):
        return None


def _without_zone(text: str) -> str:
    """Strip the zone from an IPv6 address: Java and ss write fe80::1%eth0, which netaddr rejects."""
    address, _percent, zone = text.partition("%")
    return address if zone and ":" in address else text


def parse_address(text: str) -> IPAddress:
    """Parse an IPv4 or IPv6 address, raising MalformedAddress for anything else."""
    address = address_or_none(text)
    if address is None:
        raise MalformedAddress(text)
    return address


@lru_cache(maxsize=_CACHE_SIZE)
def ipv4(text: str) -> int | None:
    """Convert an IPv4 address to an integer, returning None for anything else.

    This is meant for inner loops, where netaddr is too slow.
    """
    try:
        return int.from_bytes(socket.inet_pton(socket.AF_INET, text), "big")
    except (OSError, TypeError, ValueError):
        return None


def is_address(text: str) -> bool:
    """Return whether the text is an IPv4 or IPv6 address rather than a name."""
    return address_or_none(text) is not None


def is_ipv4_address(text: str) -> bool:
    """Return whether the text is a single IPv4 address, without a prefix length."""
    return ipv4(text) is not None


# ---- networks


@lru_cache(maxsize=_CACHE_SIZE)
def network_or_none(text: str | None) -> IPNetwork | None:
    """Parse "address/length" or a single address as a network, clearing the host bits; return None for anything else."""
    address, slash, length = str(text).partition("/")
    if slash and not _LENGTH_OR_MASK.fullmatch(length):
        return None
    try:
        return IPNetwork(_without_zone(address) + slash + length, flags=NOHOST)
    except (AddrFormatError, ValueError):
        return None


def parse_network(text: str) -> IPNetwork:
    """Parse "address/length" or a single address as a network, raising MalformedAddress for anything else."""
    network = network_or_none(text)
    if network is None:
        raise MalformedAddress(text)
    return network


def route_network(destination: str) -> IPNetwork | None:
    """Parse the destination of a host's route, which may be "default", returning None if it is malformed."""
    return network_or_none("0.0.0.0/0" if destination == "default" else destination)


def subnet(address: str, length: int | None) -> str:
    """Return the network of an address in CIDR notation, or "" if the address or the prefix length is invalid."""
    return str(network_or_none(f"{address}/{length}") or "")


def prefix(number: int, length: int) -> int:
    """Return the first `length` bits of an IPv4 address given as an integer; all addresses in a network share them."""
    return number >> (IPV4_BITS - length)


def compact(network: IPNetwork) -> str:
    """Format a network in CIDR notation, leaving out the prefix length if it is a single address."""
    return str(network.ip if network.size == 1 else network)


@lru_cache(maxsize=_CACHE_SIZE)
def networks_between(first: str, last: str) -> tuple[str, ...]:
    """Return the fewest CIDR networks that exactly cover an inclusive address range; single addresses have no prefix length."""
    return (first,) if first == last else tuple(map(compact, iprange_to_cidrs(first, last)))


@lru_cache(maxsize=16)
def merged(addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Merge addresses into the fewest CIDR networks that exactly cover them; single addresses have no prefix length."""
    return tuple(map(compact, cidr_merge(addresses)))


def is_ipv4(text: str | None) -> bool:
    """Return whether the text is an IPv4 address or network."""
    network = network_or_none(text)
    return network is not None and network.version == 4


def is_ipv6(text: str | None) -> bool:
    """Return whether the text is an IPv6 address or network."""
    network = network_or_none(text)
    return network is not None and network.version == 6


# ---- membership


def is_in_network(cidr: str | None, text: str | None) -> bool:
    """Return whether the network `cidr` contains the address `text`; False if either is malformed."""
    network, address = network_or_none(cidr), address_or_none(text)
    return network is not None and address is not None and address in network


@lru_cache(maxsize=_CACHE_SIZE)
def contains(cidr: str, address: str) -> bool:
    """Return whether the network `cidr` contains an address, or the first address of another network.

    Raises:
        MalformedAddress: An argument cannot be parsed.
    """
    inner, outer = parse_network(address), parse_network(cidr)
    return inner in outer or (outer in inner and inner.first == outer.first)


def is_within(cidr: str, others: Iterable[str]) -> bool:
    """Return whether a network equals, or is a subnet of, any of the others.

    Raises:
        MalformedAddress: A network cannot be parsed.
    """
    return any(parse_network(cidr) in parse_network(other) for other in others)


def overlap(cidr: str, other: str) -> bool:
    """Return whether two networks have any address in common.

    Raises:
        MalformedAddress: A network cannot be parsed.
    """
    return contains(cidr, other) or contains(other, cidr)


def is_private(address: str) -> bool:
    """Return whether an address is in one of the IPv4 ranges that are not routed on the internet.

    Raises:
        MalformedAddress: The address cannot be parsed.
    """
    return any(contains(cidr, address) for cidr in PRIVATE_NETWORKS)


@lru_cache(maxsize=_CACHE_SIZE)
def ipv4_range(text: str) -> range | None:
    """Convert "10.0.0.0/24" or "10.0.0.1-10.0.0.9" to a range of integers; it is empty for IPv6, and None if malformed."""
    if ":" in text:
        return range(0)
    if network := network_or_none(text):
        return range(network.first, network.last + 1)
    start, _dash, end = text.partition("-")
    first, last = ipv4(start), ipv4(end)
    return None if first is None or last is None else range(first, last + 1)


def is_in_range(address: str, network_or_range: str) -> bool | None:
    """Return whether an IPv4 address is in a network or a "first-last" range, or None if either is malformed."""
    number, numbers = ipv4(address), ipv4_range(network_or_range)
    return None if number is None or numbers is None else number in numbers


class Networks:
    """A set of networks for longest prefix matching, in a time that does not grow with their number.

    netaddr's IPSet would merge the networks, and is slower.
    """

    def __init__(self, cidrs: Iterable[str | None]) -> None:
        """Index the networks by size and first address, ignoring malformed ones."""
        # {(IP version, size): {first address: CIDR}}, with the longest prefixes first.
        self._by_size: dict[tuple[int, int], dict[int, str]] = {}
        networks = filter(None, map(network_or_none, cidrs))
        for network in sorted(networks, key=lambda network: -network.prefixlen):
            self._by_size.setdefault((network.version, network.size), {})[network.first] = str(network)

    def __contains__(self, address: str) -> bool:
        return bool(self.longest_match(address))

    def longest_match(self, text: str) -> str:
        """Return the most specific network that contains an address, in CIDR notation, or "" if there is none."""
        address = address_or_none(text)
        if address is None:
            return ""
        number = int(address)
        for (version, size), by_first in self._by_size.items():
            first = number - number % size
            if first in by_first and version == address.version:
                return by_first[first]
        return ""


# ---- which addresses and names identify a host


def is_loopback(text: str) -> bool:
    """Return whether an address or name means loopback, in the spellings that configuration files and Java use."""
    return text.startswith("127.") or text in ("localhost", "::1", "0:0:0:0:0:0:0:1")


@lru_cache(maxsize=256)
def is_local(text: str) -> bool:
    """Return whether the text is a loopback or wildcard address (0.0.0.0, ::), which refers to whichever host uses it."""
    address = address_or_none(text)
    return address is not None and (address.is_loopback() or int(address) == 0)


@lru_cache(maxsize=_CACHE_SIZE)
def is_host_local(text: str, link: str) -> bool:
    """Return whether any host may have this address, so that it does not identify a host.

    This applies to loopback, wildcard, link-local and multicast addresses, to those of libvirt and container bridges and of MidoNet's BGP
    vty links, and to malformed text.

    Args:
        link: The name of the interface with the address, or "" if it is unknown.
    """
    address = address_or_none(text)
    if address is None or link.startswith(LOCAL_LINKS):
        return True
    if link.startswith(BGP_VTY_LINKS) and address in BGP_VTY_NETWORK:
        return True
    return bool(address.is_link_local() or address.is_multicast() or is_local(text))


@lru_cache(maxsize=256)
def host_of(server: str) -> str:
    """Return the host part of "10.0.0.1:2181", "zk1:2181" or "[fd00::1]:2181"; the port is optional."""
    if server.startswith("["):
        return server[1:].split("]", 1)[0]
    return server.rsplit(":", 1)[0] if server.count(":") == 1 else server


def short_name(name: str) -> str:
    """Strip the domain from a host name."""
    return name.split(".", 1)[0]
