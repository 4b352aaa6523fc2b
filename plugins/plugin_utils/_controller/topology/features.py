# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the features of a topology that are not simulated, and the VMs that use them (docs/reference/topology.md#services).

A field of the model declares with PartOf that it belongs to a feature. Everything here follows from those marks.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from ..model import Feature
from .model import Device, Port, Route, Topology
from .model.fields import feature_of

# Why the simulation stops at a feature. The feature's line among the functions reports these paths, so they leave no other in doubt.
STOPS_AT: dict[Feature, str] = {
    "peering": "it crosses a router peering, which is not modelled",
    "insertion": "it meets a service insertion, which is not modelled",
    "fip64": "it takes a route for NAT64, which is not modelled",
}


def users_by_feature(topology: Topology) -> dict[Feature, set[str]]:
    """Return the features that a topology has, each with the UUIDs of the networks and the single VM ports that use it."""
    plain_objects = (entry for catalog in topology.kind_catalogs.values() for entry in catalog.values())
    users: dict[Feature, set[str]] = {}
    for entry in chain(topology.ports.values(), topology.routes.known, plain_objects):
        if feature := feature_of(entry):
            users.setdefault(feature, set()).update(_users_of(topology, entry))
    return users


def networks_using(topology: Topology, port: Port) -> list[str]:
    """Return the UUIDs of the network that a port extends to other machines and, for a peering, of those that are routed to it."""
    if port.peer is None:
        return [port.device_id]
    network = topology.bridges.resolve(port.peer.device_id)
    routers = (link.device for link in network.router_ports.known if link is not port)
    return [network.id, *(uuid for router in routers for uuid in _internal_networks(topology, router))]


def _users_of(topology: Topology, entry: object) -> list[str]:
    match entry:
        case Port(role="vm"):
            return [entry.id]
        case Port():
            return networks_using(topology, entry)
        case Route():
            return list(_internal_networks(topology, topology.routers.resolve(entry.router_id)))
    return []


def _internal_networks(topology: Topology, router: Device) -> Iterator[str]:
    linked = (port.peer.device_id for port in router.ports.known if port.peer and port.peer.kind == "bridge")
    return (network for network in linked if network not in topology.neutron.external_networks)
