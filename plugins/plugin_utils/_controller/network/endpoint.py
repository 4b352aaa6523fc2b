# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One end of a connection: a VM, the outside, another address, or a service of MidoNet itself."""

from __future__ import annotations

import re
from typing import Literal

from msgspec import Struct

from .ip import is_address, is_ipv4_address
from .packet import METADATA_ADDRESS

# Stands for any address outside. It is reserved for documentation, so no cloud should have a route or rule for it.
_ANY_OUTSIDE = "192.0.2.200"

# The places in ADDRESS@PLACE that are no VM: beyond the uplinks, and wherever the source's packets to that address go.
EXTERNAL = "external"
ANYWHERE = "any"

EndpointKind = Literal["vm", "outside", "address", "dhcp", "metadata"]
KEYWORDS: dict[str, EndpointKind] = {EXTERNAL: "outside", "dhcp": "dhcp", "metadata": "metadata"}

_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_MAC = r"[0-9a-f]{2}(:[0-9a-f]{2}){5}"
_NOVAS_TAP = r"tap[0-9a-f]{8}-[0-9a-f]{2}"
_IDENTIFIER = re.compile(f"{_UUID}|{_MAC}|{_NOVAS_TAP}")


class Endpoint(Struct, frozen=True):
    """One end of a connection.

    kind     vm; outside; address: whatever has it, such as a VIP or a router; dhcp; metadata
    address  a VM's fixed address
    dialled  the address by which the VM was named, which others then send to; None: the one that suits the sender
    """

    kind: EndpointKind
    label: str
    address: str | None = None
    port: str | None = None
    mac: str | None = None
    target_address: str | None = None


DHCP = Endpoint("dhcp", "DHCP")
METADATA = Endpoint("metadata", "the metadata service", METADATA_ADDRESS)


def outside(ip: str | None = None) -> Endpoint:
    """A host beyond the uplinks."""
    return Endpoint("outside", ip or "the outside", ip or _ANY_OUTSIDE)


def address(ip: str) -> Endpoint:
    """A destination that is no VM and may be inside the cloud: a VIP, a router, an address behind an extra route."""
    return Endpoint("address", ip, ip)


def split_place(name: str) -> tuple[str, str]:
    """Split ADDRESS@PLACE into (address, place). Any other name gives ("", name)."""
    ip, _at, place = name.partition("@")
    return (ip, place) if place and is_ipv4_address(ip) else ("", name)


def free_name(asked: str) -> str:
    """The name in what a user asked for, in lower case; empty for a keyword, an address, a UUID or a tap of Nova's.

    A tenant can call a server 8.8.8.8, so what looks like one of these is never taken for a name.
    """
    ip, place = split_place(asked.strip().lower())
    is_keyword = place in KEYWORDS or (bool(ip) and place == ANYWHERE)
    return "" if is_keyword or is_address(place) or _IDENTIFIER.fullmatch(place) else place
