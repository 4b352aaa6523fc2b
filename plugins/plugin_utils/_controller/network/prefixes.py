# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses and prefixes in the virtual topology. A malformed one raises, so that nothing is concluded from it."""

from __future__ import annotations

import ipaddress
from contextlib import suppress
from functools import lru_cache

from . import ip


class MalformedAddress(ValueError):
    """A listing has something else where an address or network belongs."""


@lru_cache(maxsize=65536)
def network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network:
    """A network, whose host bits may be set, or a single address. Raises MalformedAddress."""
    parsed = ip.network(text)
    if parsed is None:
        raise MalformedAddress(text)
    return parsed


def contains(prefix: str, address: str) -> bool:
    """Whether an address is in a network of its own IP version. Raises MalformedAddress."""
    return network(address).network_address in network(prefix)


def is_ipv4(text: str | None) -> bool:
    """Whether text is an IPv4 address or prefix. Never raises."""
    with suppress(MalformedAddress):
        return network(str(text)).version == 4
    return False
