# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IP addresses and networks from text. A fleet names each one dozens of times, so each is parsed once."""

from __future__ import annotations

import ipaddress
import socket
from collections.abc import Callable, Iterable
from functools import cache, lru_cache

IPV4_BITS = 32
_CACHE_SIZE = 2048


@lru_cache(maxsize=_CACHE_SIZE)
def address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """An address of either family; None for anything else, such as a name."""
    try:
        return ipaddress.IPv6Address(text) if ":" in str(text) else ipaddress.IPv4Address(text)
    except ValueError:
        return None


@lru_cache(maxsize=_CACHE_SIZE)
def ipv4(text: str) -> int | None:
    """An IPv4 address as a number; None for anything else."""
    try:
        return int.from_bytes(socket.inet_pton(socket.AF_INET, text), "big")
    except (OSError, TypeError, ValueError):
        return None


def prefix(number: int, length: int, bits: int = IPV4_BITS) -> int:
    """An address without its host part, which is equal for all addresses in one network."""
    return number & _netmask(length, bits)


@cache
def _netmask(length: int, bits: int) -> int:
    network_type = ipaddress.IPv4Network if bits == IPV4_BITS else ipaddress.IPv6Network
    return int(network_type((0, length)).netmask)


def subnet(text: str, length: int | None) -> str:
    """The network of an address as "address/length"; empty when the two make none."""
    return str(network(f"{text}/{length}") or "")


@lru_cache(maxsize=_CACHE_SIZE)
def network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """The network of "address/length", where the address may be a host's; None for anything else."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def is_loopback(text: str) -> bool:
    """Whether an address or name, as configurations and Java write them, means the local host."""
    return text.startswith("127.") or text in ("localhost", "::1", "0:0:0:0:0:0:0:1")


def is_in_network(cidr: str | None, text: str) -> bool:
    """Whether a network (address/length) contains an address. False if either is malformed."""
    parsed_network, parsed_address = network(str(cidr)), address(text)
    return parsed_network is not None and parsed_address is not None and parsed_address in parsed_network


def membership_test(cidrs: Iterable[str | None]) -> Callable[[str], bool]:
    """A test whether one of many IPv4 networks contains an address, in a time that does not grow with their number."""
    parsed = (network(str(cidr)) for cidr in cidrs)
    known = {one for one in parsed if one and one.version == 4}
    lengths = {one.prefixlen for one in known}

    @cache
    def test(text: str) -> bool:
        return any(network(f"{text}/{length}") in known for length in lengths)

    return test
