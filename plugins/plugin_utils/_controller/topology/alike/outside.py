# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The outside, as far as a group of VMs can tell its addresses apart."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Literal

from ...network.endpoint import Endpoint, outside
from ...network.prefixes import free_address, is_ipv4, is_within, network
from ..links import shared_filters
from ..model import Condition, Route
from .vms import Group, Population

ANYWHERE = "0.0.0.0/0"
_NEVER_OUTSIDE = ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3")


class Outside:
    """The networks beyond the uplinks that rules and routes name."""

    def __init__(self, population: Population) -> None:
        self._topology = population.topology
        self._realms = population.realms
        # NAT64 takes its addresses from a network that is routed nowhere else.
        translated = (route.destination for route in self._topology.routes.known if route.type == "fip64")
        self._never_outside = _canonical((*_NEVER_OUTSIDE, *translated))
        self._named_in: dict[str, set[str]] = {realm: set() for realm in self._realms.ahead}
        for device, realm in self._realms.of.items():
            self._named_in[realm] |= self._named_by(device)

    def parts(self, group: Group, side: Literal["source", "destination"]) -> dict[str, Endpoint]:
        """By network, a host in it that is in no narrower one. ANYWHERE comes first, and each network before its parts.

        side  where the outside stands in the group's connections
        """
        realms = (group.realm, *self._realms.ahead[group.realm])
        inside = self._never_outside.union(*(self._realms.networks[realm] for realm in realms))
        named = self._named_by_filter(group, side).union(*(self._named_in[realm] for realm in realms))
        beyond = sorted((prefix for prefix in {ANYWHERE, *named} if not is_within(prefix, inside)), key=network)
        hosts = {prefix: free_address(prefix, [*beyond, *inside], outside().address) for prefix in beyond}
        return {prefix: Endpoint("outside", label(prefix), host) for prefix, host in hosts.items() if host}

    def _named_by_filter(self, group: Group, side: Literal["source", "destination"]) -> set[str]:
        port = self._topology.ports.get(group.first.port)
        chain = port and (port.out_filter if side == "source" else port.in_filter)
        return _canonical(getattr(rule.condition, side) for rule in self._topology.rules_reached([chain or None]))

    def _named_by(self, device: str) -> set[str]:
        """NAT rules and forwarding routes are left out: they name the cloud's own addresses, or say only which way leads out."""
        topology = self._topology
        rules = [rule for rule in topology.rules_reached(shared_filters(topology, device)) if not rule.type.endswith("nat")]
        routes = topology.routers[device].routes.known if device in topology.routers else []
        stopping = [route for route in routes if route.type in ("blackhole", "reject")]
        matches: list[Condition | Route] = [*(rule.condition for rule in rules), *stopping]
        return _canonical(prefix for match in matches for prefix in (match.source, match.destination))


def label(prefix: str) -> str:
    return "the outside" if prefix == ANYWHERE else f"{prefix} outside"


def _canonical(prefixes: Iterable[str | None]) -> set[str]:
    return {str(network(str(prefix))) for prefix in prefixes if prefix and is_ipv4(prefix)}
