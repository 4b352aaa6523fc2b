# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One end of a connection: a VM, the outside, another address, or a service of MidoNet itself."""

from __future__ import annotations

import re
from typing import Literal

from msgspec import Struct

from .ip import is_address, is_ipv4_address
from .packet import METADATA_ADDRESS

# Represents any external address. It is reserved for documentation, so no cloud should have a route or rule for it.
_ANY_OUTSIDE = "192.0.2.200"
# A rule may single out any one address, so what holds for the outside as a whole is simulated with several. Nothing is sent to them.
OUTSIDE_SAMPLES = (_ANY_OUTSIDE, "13.57.91.17", "45.83.27.19", "77.29.63.23", "109.71.37.29", "141.43.89.31", "165.97.53.37", "213.61.79.4")

# Keywords that can replace a VM as the PLACE in ADDRESS@PLACE.
EXTERNAL = "external"  # beyond the uplinks
ANYWHERE = "any"  # wherever the source's packets to that address go

EndpointKind = Literal["vm", "outside", "address", "dhcp", "metadata"]
KEYWORDS: dict[str, EndpointKind] = {EXTERNAL: "outside", "dhcp": "dhcp", "metadata": "metadata"}

_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_MAC = r"[0-9a-f]{2}(:[0-9a-f]{2}){5}"
_NOVA_TAP = r"tap[0-9a-f]{8}-[0-9a-f]{2}"
_IDENTIFIER = re.compile(f"{_UUID}|{_MAC}|{_NOVA_TAP}")


class Endpoint(Struct, frozen=True):
    """One end of a connection.

    Attributes:
        kind: The type of endpoint. "address" means whichever device has the address, such as a VIP or a router.
        label: The name to show to the user.
        address: The IP address; for a VM, its fixed address.
        port: The ID of a VM's virtual port.
        target_address: The address by which the user named the VM, and to which senders therefore send. If it is None, each sender uses the
            address that suits it.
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
    """Return the endpoint for a host beyond the uplinks, with a placeholder address if none is given."""
    return Endpoint("outside", ip or "an external host", ip or _ANY_OUTSIDE)


def address(ip: str) -> Endpoint:
    """Return the endpoint for an address that is not a VM's but may be inside the cloud.

    Examples are a VIP, a router, and an address behind an extra route.
    """
    return Endpoint("address", ip, ip)


def split_place(name: str) -> tuple[str, str]:
    """Split an endpoint such as "10.0.0.5@web1" into (IPv4 address, place), or return ("", name) for any other form.

    The place specifies where the address is: at a VM, "external" or "any".
    """
    ip, _at, place = name.partition("@")
    return (ip, place) if place and is_ipv4_address(ip) else ("", name)


def extract_vm_name(user_input: str) -> str:
    """Extract the VM name, in lower case, from an endpoint that the user gave as NAME or ADDRESS@NAME.

    The result is "" for a keyword, an IP or MAC address, a UUID or a Nova tap name. A tenant can call a VM "8.8.8.8", so text in one of
    these forms is never treated as a name.
    """
    ip, place = split_place(user_input.strip().lower())
    is_keyword = place in KEYWORDS or (bool(ip) and place == ANYWHERE)
    if is_keyword or is_address(place) or _IDENTIFIER.fullmatch(place):
        return ""
    return place
