# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test whether networks contain an address. Malformed networks and addresses match nothing. PRIVATE to the collection."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable
from functools import cache, lru_cache


def holds(network: str | None, address: str) -> bool:
    """Whether a network (address/length) contains an address."""
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(str(network), strict=False)
    except ValueError:
        return False


def held_by(networks: Iterable[str | None]) -> Callable[[str], bool]:
    """A test whether one of many IPv4 networks contains an address, in a time that does not grow with their number."""
    known = set(filter(None, map(_ipv4_network, networks)))
    lengths = {network.prefixlen for network in known}

    @cache
    def test(address: str) -> bool:
        return any(_ipv4_network(f"{address}/{length}") in known for length in lengths)

    return test


@lru_cache(maxsize=16384)
def _ipv4_network(text: str | None) -> ipaddress.IPv4Network | None:
    try:
        return ipaddress.IPv4Network(str(text), strict=False)
    except ValueError:
        return None
