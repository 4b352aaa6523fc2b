# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Address realms (RFC 2663): the devices between which a VM's fixed address is used. A gateway with SNAT divides two of them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from ...network.prefixes import is_ipv4
from ..model import Port, Router, Topology
from ..simulation.nat import is_static


class Realms:
    """A realm is named by the UUID of one of its devices.

    of        device → its realm
    gateways  realm → the router ports by which packets leave it with another source address
    ahead     realm → the realms that lie between it and the outside
    outer     the realms that lie ahead of another. Their addresses are seen in other realms too
    networks  realm → its IPv4 subnets
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        gateways = [port for router in topology.routers.values() for port in _translating_ports(topology, router)]
        self.of = self._components({str(end) for port in gateways for end in (port.id, port.peer_id)})
        self.gateways: dict[str, list[Port]] = defaultdict(list)
        for port in gateways:
            self.gateways[self.of[port.device_id]].append(port)
        self.ahead = {realm: self._ahead_of(realm) for realm in set(self.of.values())}
        self.outer = frozenset().union(*self.ahead.values())
        self.networks: dict[str, set[str]] = defaultdict(set)
        for device, prefix in self._prefixes():
            if device in self.of and is_ipv4(prefix):
                self.networks[self.of[device]].add(str(prefix))

    def networks_ahead(self, realm: str) -> set[str]:
        return {prefix for outer in self.ahead[realm] for prefix in self.networks[outer]}

    def _components(self, divides: set[str]) -> dict[str, str]:
        topology = self._topology
        linked: dict[str, list[str]] = {device: [] for device in (*topology.bridges, *topology.routers)}
        for port in topology.ports.values():
            neighbours = linked.setdefault(port.device_id, [])
            peer = port.peer
            if peer and port.id not in divides:
                neighbours.append(peer.device_id)
        realms: dict[str, str] = {}
        for first in linked:
            pending = [first]
            while pending:
                device = pending.pop()
                if device not in realms:
                    realms[device] = first
                    pending += linked[device]
        return realms

    def _ahead_of(self, realm: str) -> frozenset[str]:
        reached = {realm}
        pending = [realm]
        while pending:
            peers = filter(None, (port.peer for port in self.gateways[pending.pop()]))
            further = {self.of[peer.device_id] for peer in peers} - reached
            reached |= further
            pending += further
        return frozenset(reached - {realm})

    def _prefixes(self) -> Iterator[tuple[str | None, str | None]]:
        """Each device with a subnet of it. A gateway's subnet belongs to the network that it leads to."""
        topology = self._topology
        for port in topology.ports.values():
            yield (port.peer or port).device_id, port.network
        for subnet in topology.neutron.subnets.values():
            yield subnet.network_id, subnet.prefix
        for dhcp in topology.subnets.known:
            yield dhcp.bridge_id, dhcp.network


def _translating_ports(topology: Topology, router: Router) -> list[Port]:
    """The linked ports on which a router translates every source. A load balancer does that too, but has nothing behind it."""
    rules = topology.rules_reached(router.out_filters)
    masquerading = [rule for rule in rules if rule.type == "snat" and not is_static(rule) and not rule.condition.in_ports]
    for_everybody = [rule for rule in masquerading if rule.condition.source in (None, "0.0.0.0/0") or "source" in rule.condition.inverted]
    ports = filter(None, (topology.ports.get(port_id) for rule in for_everybody for port_id in rule.condition.out_ports))
    is_balancer = router.balancer_id and not router.name
    return [] if is_balancer else [port for port in ports if port.peer_id and port.device_id == router.id]
