# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IP addresses and networks from text. A fleet names each one dozens of times, so each is parsed once."""

from __future__ import annotations

import ipaddress
from functools import lru_cache

_KEPT = 16384


@lru_cache(maxsize=_KEPT)
def address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """An address of either family; None for anything else, such as a name."""
    try:
        return ipaddress.IPv6Address(text) if ":" in str(text) else ipaddress.IPv4Address(text)
    except ValueError:
        return None


@lru_cache(maxsize=_KEPT)
def ipv4(text: str) -> int | None:
    """An IPv4 address as a number; None for anything else."""
    found = address(text)
    return int(found) if found and found.version == 4 else None


@lru_cache(maxsize=_KEPT)
def network(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """The network of "address/length", where the address may be a host's; None for anything else."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None
