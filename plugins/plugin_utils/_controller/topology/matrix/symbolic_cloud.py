# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One version of a cloud, as its senders see it."""

from __future__ import annotations

from functools import cache, cached_property

from ...network.ip import is_ipv4, is_within
from ..model import Topology
from ..running_vms import RunningVm, RunningVms
from ..symbolic import Connections, Disposition, Engine, SenderReachability, Space
from ..symbolic.sets import AddressVariable
from ..traceroute import NullExplainer

# What tenants number their networks from (RFC 1918 and RFC 6598).
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")


class SymbolicCloud:
    """A topology with its guests and its engine."""

    def __init__(self, topology: Topology, space: Space) -> None:
        self.topology = topology
        self.space = space
        self.vms = RunningVms(topology)
        self.engine = Engine(topology, space)
        self.undecided = NullExplainer(topology)
        self.linked_to = cache(self._linked_to)
        self.outside = cache(self.engine.outside)

    def reach(self, sender: RunningVm | None) -> SenderReachability:
        """The reach of a VM, or for None that of the outside, which enters by any edge router."""
        if sender:
            return self.engine.reach(sender)
        return SenderReachability(
            self.space, (branch for edge in self.topology.uplinks for branch in self.engine.reach_from_outside(edge).branches)
        )

    def unknown(self, reach: SenderReachability) -> dict[str, Connections]:
        """The connections that could not be computed on some path, by reason."""
        by_reason = reach.by_location(Disposition.UNKNOWN, self.space.valid)
        return {reason: self.space.possibly(unknown) for reason, unknown in by_reason.items()}

    def home_of(self, receiver: str) -> tuple[str, ...]:
        """The UUID of a port's or router's device, then those of a network's routers, unless it is external: those are other tenants'."""
        device = self.topology.ports[receiver].device_id if receiver in self.topology.ports else receiver
        is_private_network = device in self.topology.bridges and device not in self.topology.neutron.external_networks
        return (device, *self.linked_to(device)) if is_private_network else (device,)

    def outside_for(self, receiver: str, variable: AddressVariable) -> Connections:
        """The addresses outside, without those that the private networks of a port's own routers hide."""
        own = frozenset(prefix for router in self.home_of(receiver) for prefix in self.private_networks.get(router, ()))
        return self.outside(variable) - variable.within(own)

    @cached_property
    def routed_inside(self) -> frozenset[str]:
        """The private networks that some router is linked to, or sends to a next hop in the cloud."""
        links = {port.id for port in self.topology.router_ports if port.peer_id}
        routed = {route.destination for route in self.topology.routes.known if route.port_id in links}
        return frozenset(filter(_is_private, routed)).union(*self.private_networks.values())

    @cached_property
    def private_networks(self) -> dict[str, set[str]]:
        """By router UUID, the private prefixes of its linked ports."""
        networks: dict[str, set[str]] = {}
        for port in self.topology.router_ports:
            if port.peer_id and _is_private(port.network):
                networks.setdefault(port.device_id, set()).add(str(port.network))
        return networks

    def _linked_to(self, device: str) -> list[str]:
        return [port.peer.device_id for port in self.topology.device(device).ports.known if port.peer]


def _is_private(prefix: str | None) -> bool:
    return is_ipv4(prefix) and is_within(str(prefix), _PRIVATE)
