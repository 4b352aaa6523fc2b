# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The routes that a host's neighbours have, from which it can restore its own."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from functools import cached_property

from ...network import ip
from ..hosts import Host

_MOST_ROUTES = 200  # a host that speaks BGP may have a full table


class UsualRoutes:
    """The fleet's routes through gateways. They are read only once a host lacks one."""

    def __init__(self, hosts: Iterable[Host]) -> None:
        self._hosts = hosts

    @cached_property
    def _most_common_first(self) -> list[tuple[str, str]]:
        counts = Counter((route["destination"], route["gateway"]) for host in self._hosts for route in host.routes if route["gateway"])
        return [route for route, _count in counts.most_common(_MOST_ROUTES)]

    def towards(self, host: Host, address: str = "") -> tuple[str | None, str | None]:
        """The destination and gateway of the most common route that the host could use. Without an address, of a default route."""
        if host.address_beside(address):
            return None, None
        default_gateway = None
        for destination, gateway in self._most_common_first:
            is_usable = host.address_beside(gateway) not in (None, gateway)
            if is_usable and ip.is_in_network(destination, address):
                return destination, gateway
            if is_usable and destination == "default":
                default_gateway = default_gateway or gateway
        return "default", default_gateway
