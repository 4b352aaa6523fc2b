# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses and prefixes in the virtual topology. A malformed one raises, so that nothing is concluded from it."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from contextlib import suppress
from functools import lru_cache

from . import ip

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


class MalformedAddress(ValueError):
    """A listing has something else where an address or network belongs."""


@lru_cache(maxsize=65536)
def network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network:
    """A network, whose host bits may be set, or a single address. Raises MalformedAddress."""
    parsed = ip.network(text)
    if parsed is None:
        raise MalformedAddress(text)
    return parsed


@lru_cache(maxsize=65536)
def contains(prefix: str, address: str) -> bool:
    """Whether an address is in a network of its own IP version. Raises MalformedAddress."""
    return network(address).network_address in network(prefix)


def is_private(address: str) -> bool:
    """Raises MalformedAddress."""
    return any(contains(prefix, address) for prefix in PRIVATE_NETWORKS)


def is_ipv4(text: str | None) -> bool:
    """Whether text is an IPv4 address or prefix. Never raises."""
    with suppress(MalformedAddress):
        return network(str(text)).version == 4
    return False


def is_within(prefix: str, others: Iterable[str]) -> bool:
    """Whether a network is one of the others, or a part of one. Raises MalformedAddress."""
    return any(contains(other, prefix) and network(other).prefixlen <= network(prefix).prefixlen for other in others)
