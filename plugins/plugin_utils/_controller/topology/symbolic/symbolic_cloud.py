# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the reachability of the senders in one snapshot of a cloud."""

from __future__ import annotations

from functools import cache, cached_property

from ...network.ip import is_ipv4, is_within
from ..model import Topology
from ..running_vms import RunningVm, RunningVms
from ..traceroute import NullExplainer
from . import Connections, Disposition, Engine, SenderReachability, Space
from .sets import AddressVariable

# The address ranges that tenants use for their networks (RFC 1918 and RFC 6598).
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")


class SymbolicCloud:
    """A topology with its running VMs and the engine that computes sets of connections.

    Attributes:
        null_explainer: An explainer for simulations that need only a verdict, and not the cause of a drop.
        linked_to: A cached function from a device's UUID to the UUIDs of the devices linked to it.
        outside_addresses: A cached version of Engine.outside().
    """

    def __init__(self, topology: Topology, space: Space) -> None:
        """Set up the symbolic engine for a topology, and the per-instance caches. `space` is the set of all possible packet headers."""
        self.topology = topology
        self.space = space
        self.vms = RunningVms(topology)
        self.engine = Engine(topology, space)
        self.null_explainer = NullExplainer(topology)
        self.linked_to = cache(self._linked_to)
        self.outside_addresses = cache(self.engine.outside)

    def reach(self, sender: RunningVm | None, scope: Connections | None = None) -> SenderReachability:
        """Compute the reachability of a VM or, for None, of the outside, whose traffic may enter at any edge router.

        Args:
            scope: Follow only these connections (see Engine.narrowed_to). Senders share their work only if they have the same scope.
        """
        engine = self.engine if scope is None else self.engine.narrowed_to(scope)
        if sender:
            return engine.reach(sender)
        return SenderReachability(
            self.space, (branch for edge in self.topology.uplinks for branch in engine.reach_from_outside(edge).branches)
        )

    def unsimulated_by_reason(self, reach: SenderReachability) -> dict[str, Connections]:
        """Return the sender's connections that could not be simulated on at least one path, keyed by the reason."""
        by_reason = reach.by_location(Disposition.UNKNOWN, self.space.valid)
        return {reason: self.space.possibly(unknown) for reason, unknown in by_reason.items()}

    def local_devices(self, receiver: str) -> tuple[str, ...]:
        """Return the UUIDs of the devices that are local to a port or router.

        The first is the port's device, or the router itself. If that device is a network, its routers follow. They are omitted for an
        external network, where they belong to other tenants.
        """
        device = self.topology.ports[receiver].device_id if receiver in self.topology.ports else receiver
        is_private_network = device in self.topology.bridges and device not in self.topology.neutron.external_networks
        return (device, *self.linked_to(device)) if is_private_network else (device,)

    def outside_addresses_for(self, receiver: str, variable: AddressVariable) -> Connections:
        """Return the connections whose address is outside the cloud, as seen from the port or router `receiver`.

        The private networks of the receiver's own routers are excluded, because they hide external networks with the same addresses.

        Args:
            variable: The address to constrain: Space.client (the source) or Space.server (the destination).
        """
        local_prefixes = frozenset(prefix for router in self.local_devices(receiver) for prefix in self.private_networks.get(router, ()))
        return self.outside_addresses(variable) - variable.within(local_prefixes)

    @cached_property
    def internal_prefixes(self) -> frozenset[str]:
        """The private prefixes that a router is attached to, or routes to a next hop inside the cloud."""
        links = {port.id for port in self.topology.router_ports if port.peer_id}
        routed = {route.destination for route in self.topology.routes.known if route.port_id in links}
        return frozenset(filter(_is_private, routed)).union(*self.private_networks.values())

    @cached_property
    def private_networks(self) -> dict[str, set[str]]:
        """The private prefixes on each router's linked ports, keyed by router UUID."""
        networks: dict[str, set[str]] = {}
        for port in self.topology.router_ports:
            if port.peer_id and _is_private(port.network):
                networks.setdefault(port.device_id, set()).add(str(port.network))
        return networks

    def _linked_to(self, device: str) -> list[str]:
        """Return the UUIDs of the bridges and routers that are directly linked to a device."""
        return [port.peer.device_id for port in self.topology.device(device).ports.known if port.peer]


def _is_private(prefix: str | None) -> bool:
    return is_ipv4(prefix) and is_within(str(prefix), _PRIVATE)
