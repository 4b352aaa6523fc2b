# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IP addresses, networks and host names, from text. A cloud names each one dozens of times, so each is parsed once.

Malformed text in the output of a host matches nothing. In the virtual topology nothing may be concluded from it, so the functions
that are used there raise MalformedAddress.

The parsed values are netaddr's. They are shared, so never modify one. The addresses 0.0.0.0 and :: are false: compare with None.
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
# Links that come with software and carry the same address on every host.
LOCAL_LINKS = ("lo", "virbr", "docker", "lxcbr", "lxdbr", "br-int", "metadata", "veth", "cni", "flannel", "podman")
# Every gateway's agent reaches the terminal of its Nth BGP daemon at 172.23.0.(2+4N), from 172.23.0.(1+4N): MidoNet's
# RoutingHandler, with links named mbgpN… up to 5.0 and bgp-XXXXXXX… from 5.2.
TERMINAL_LINKS = ("mbgp", "bgp-")
TERMINALS = IPNetwork("172.23.0.0/16")

# A length or a dotted mask. netaddr would take whatever int() takes, such as " 8", "-0" and "2_4".
_LENGTH_OR_MASK = re.compile(r"[0-9.]+")
_CACHE_SIZE = 65536


class MalformedAddress(ValueError):
    """A listing has something else where an address or network belongs."""


# ---- addresses


@lru_cache(maxsize=_CACHE_SIZE)
def address_or_none(text: str | None) -> IPAddress | None:
    """An address of either version; None for anything else, such as a name."""
    try:
        return IPAddress(_without_zone(str(text)))
    except (AddrFormatError, ValueError):
        return None


def _without_zone(text: str) -> str:
    """Strip the zone from an IPv6 address: Java and ss write fe80::1%eth0, which netaddr rejects."""
    address, _percent, zone = text.partition("%")
    return address if zone and ":" in address else text


def parse_address(text: str) -> IPAddress:
    """An address of either version. Raises MalformedAddress."""
    address = address_or_none(text)
    if address is None:
        raise MalformedAddress(text)
    return address


@lru_cache(maxsize=_CACHE_SIZE)
def ipv4(text: str) -> int | None:
    """An IPv4 address as a number; None for anything else. Inner loops use it, for which netaddr is too slow."""
    try:
        return int.from_bytes(socket.inet_pton(socket.AF_INET, text), "big")
    except (OSError, TypeError, ValueError):
        return None


def is_address(text: str) -> bool:
    """Whether text is an IP address, and not a name."""
    return address_or_none(text) is not None


def is_ipv4_address(text: str) -> bool:
    """Whether text is one IPv4 address, without a prefix length."""
    return ipv4(text) is not None


# ---- networks


@lru_cache(maxsize=_CACHE_SIZE)
def network_or_none(text: str | None) -> IPNetwork | None:
    """The network of "address/length", without its host bits, or of a single address; None for anything else."""
    address, slash, length = str(text).partition("/")
    if slash and not _LENGTH_OR_MASK.fullmatch(length):
        return None
    try:
        return IPNetwork(_without_zone(address) + slash + length, flags=NOHOST)
    except (AddrFormatError, ValueError):
        return None


def parse_network(text: str) -> IPNetwork:
    """Like network_or_none(), but raises MalformedAddress."""
    network = network_or_none(text)
    if network is None:
        raise MalformedAddress(text)
    return network


def route_network(destination: str) -> IPNetwork | None:
    """The destination of a host's route, which may be "default"; None if it is malformed."""
    return network_or_none("0.0.0.0/0" if destination == "default" else destination)


def subnet(address: str, length: int | None) -> str:
    """The network of an address as "address/length"; empty when the two make none."""
    return str(network_or_none(f"{address}/{length}") or "")


def prefix(number: int, length: int) -> int:
    """The first `length` bits of an IPv4 address, which are equal for all addresses in one network."""
    return number >> (IPV4_BITS - length)


def compact(network: IPNetwork) -> str:
    """A network in CIDR notation, but a single address without its length."""
    return str(network.ip if network.size == 1 else network)


@lru_cache(maxsize=_CACHE_SIZE)
def networks_between(first: str, last: str) -> tuple[str, ...]:
    """The fewest networks that make up a range of addresses, including both ends, as compact() writes them."""
    return (first,) if first == last else tuple(map(compact, iprange_to_cidrs(first, last)))


@lru_cache(maxsize=16)
def merged(addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return the fewest networks that hold exactly these addresses, as compact() writes them."""
    return tuple(map(compact, cidr_merge(addresses)))


def is_ipv4(text: str | None) -> bool:
    """Whether text is an IPv4 address or network."""
    network = network_or_none(text)
    return network is not None and network.version == 4


def is_ipv6(text: str | None) -> bool:
    """Whether text is an IPv6 address or network."""
    network = network_or_none(text)
    return network is not None and network.version == 6


# ---- membership


def is_in_network(cidr: str | None, text: str | None) -> bool:
    """Whether a network contains an address. False if either is malformed."""
    network, address = network_or_none(cidr), address_or_none(text)
    return network is not None and address is not None and address in network


@lru_cache(maxsize=_CACHE_SIZE)
def contains(cidr: str, address: str) -> bool:
    """Whether a network contains an address, or the first address of another network. Raises MalformedAddress."""
    inner, outer = parse_network(address), parse_network(cidr)
    return inner in outer or (outer in inner and inner.first == outer.first)


def is_within(cidr: str, others: Iterable[str]) -> bool:
    """Whether a network is one of the others, or a part of one. Raises MalformedAddress."""
    return any(parse_network(cidr) in parse_network(other) for other in others)


def overlap(cidr: str, other: str) -> bool:
    """Whether two networks share an address. Raises MalformedAddress."""
    return contains(cidr, other) or contains(other, cidr)


def is_private(address: str) -> bool:
    """Whether an address is not routed on the internet. Raises MalformedAddress."""
    return any(contains(cidr, address) for cidr in PRIVATE_NETWORKS)


@lru_cache(maxsize=_CACHE_SIZE)
def ipv4_range(text: str) -> range | None:
    """The IPv4 addresses of a network or of "first-last", as numbers. Empty for IPv6, and None if it is malformed."""
    if ":" in text:
        return range(0)
    if network := network_or_none(text):
        return range(network.first, network.last + 1)
    start, _dash, end = text.partition("-")
    first, last = ipv4(start), ipv4(end)
    return None if first is None or last is None else range(first, last + 1)


def is_in_range(address: str, network_or_range: str) -> bool | None:
    """Whether an IPv4 address is in an ipv4_range(); None if either cannot be read."""
    number, numbers = ipv4(address), ipv4_range(network_or_range)
    return None if number is None or numbers is None else number in numbers


class Networks:
    """Longest prefix match, in a time that does not grow with the number of networks. netaddr's IPSet would merge them, and is slower."""

    def __init__(self, cidrs: Iterable[str | None]) -> None:
        """Malformed networks are ignored."""
        # By IP version and size, narrowest first, and then by first address.
        self._by_size: dict[tuple[int, int], dict[int, str]] = {}
        for network in sorted(filter(None, map(network_or_none, cidrs)), key=lambda network: -network.prefixlen):
            self._by_size.setdefault((network.version, network.size), {})[network.first] = str(network)

    def __contains__(self, address: str) -> bool:
        return bool(self.of(address))

    def of(self, text: str) -> str:
        """The narrowest of the networks that holds an address; empty when none does."""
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
    """Whether an address or name, as configurations and Java write them, means the local host."""
    return text.startswith("127.") or text in ("localhost", "::1", "0:0:0:0:0:0:0:1")


@lru_cache(maxsize=256)
def is_local(text: str) -> bool:
    """Whether it is a loopback or wildcard address (0.0.0.0, ::), and so refers to the host that uses it."""
    address = address_or_none(text)
    return address is not None and (address.is_loopback() or int(address) == 0)


@lru_cache(maxsize=_CACHE_SIZE)
def is_everywhere(text: str, link: str) -> bool:
    """Whether any host may have this address: loopback, link-local, libvirt and container bridges, or MidoNet's BGP vty links."""
    address = address_or_none(text)
    if address is None or link.startswith(LOCAL_LINKS):
        return True
    if link.startswith(TERMINAL_LINKS) and address in TERMINALS:
        return True
    return bool(address.is_link_local() or address.is_multicast() or is_local(text))


@lru_cache(maxsize=256)
def host_of(server: str) -> str:
    """The host part of "10.0.0.1:2181", "zk1:2181" or "[fd00::1]:2181"."""
    if server.startswith("["):
        return server[1:].split("]", 1)[0]
    return server.rsplit(":", 1)[0] if server.count(":") == 1 else server


def short_name(name: str) -> str:
    """A host name without its domain."""
    return name.split(".", 1)[0]
