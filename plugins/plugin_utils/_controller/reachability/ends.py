# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two ends of a question, and the links between devices."""

from __future__ import annotations

from collections import deque
from contextlib import suppress
from dataclasses import dataclass
from typing import Literal, NamedTuple

from ..simulation.packet import ICMP, METADATA_ADDRESS, MalformedAddress, contains, network
from ..simulation.topology import FloatingAddress, NeutronSubnet, Port, VirtualTopology, is_bound
from . import names

# Stands for any address outside. It is reserved for documentation, so no cloud should have a route or rule for it.
_ANY_OUTSIDE = "192.0.2.200"


@dataclass(frozen=True)
class Endpoint:
    """One end of a question.

    kind     vm; outside; address: whatever has it, such as a VIP or a router; dhcp; metadata
    address  a VM's fixed address
    dialled  the address by which the VM was named, which others then send to; None: the one that suits the sender
    """

    kind: Literal["vm", "outside", "address", "dhcp", "metadata"]
    label: str
    address: str | None = None
    port: str | None = None
    mac: str | None = None
    dialled: str | None = None


class Service(NamedTuple):
    """An IP protocol number, and the destination port of TCP or UDP."""

    protocol: int
    port: int = 0


PING = Service(ICMP)
DHCP = Endpoint("dhcp", "DHCP")
METADATA = Endpoint("metadata", "the metadata service", METADATA_ADDRESS)


class Question(NamedTuple):
    """The source is a VM or the outside. DHCP and metadata have their own service."""

    source: Endpoint
    destination: Endpoint
    service: Service = PING


def vm(topology: VirtualTopology, port_id: str, dialled: str | None = None, mac: str | None = None, fixed: str | None = None) -> Endpoint:
    """The VM on a port. dialled: its fixed or floating address, if it was named by one. mac and fixed are needed only without Neutron."""
    neutron_port = topology.neutron_ports.get(port_id)
    addresses = [fixed] if fixed else []
    if neutron_port:
        mac = neutron_port["mac"]
        addresses = [own for own in neutron_port["addresses"] or () if is_ipv4(own)]
    behind_floating = [floating["fixed_address"] for floating in floating_ips(topology, port_id) if floating["address"] == dialled]
    own_address = next((own for own in addresses if own in (dialled, *behind_floating)), next(iter(addresses), None))
    return Endpoint("vm", names.port(topology, port_id).name, own_address, port_id, mac, dialled)


def outside(ip: str | None = None) -> Endpoint:
    """A host beyond the uplinks."""
    return Endpoint("outside", ip or "the outside", ip or _ANY_OUTSIDE)


def address(ip: str) -> Endpoint:
    """A destination that is no VM and may be inside the cloud: a VIP, a router, an address behind an extra route."""
    return Endpoint("address", ip, ip)


def is_ipv4(text: str | None) -> bool:
    with suppress(MalformedAddress):
        return network(str(text)).version == 4
    return False


def floating_ips(topology: VirtualTopology, port_id: str | None) -> list[FloatingAddress]:
    return [floating for floating in topology.neutron["floating_ips"] or () if floating["port"] == port_id]


def subnet_of(topology: VirtualTopology, bridge: str | None, address: str | None) -> NeutronSubnet | None:
    """Neutron's subnet of a network that holds an address."""
    subnets = [subnet for subnet in topology.neutron["subnets"] or () if subnet["network"] == bridge]
    with suppress(MalformedAddress):
        return next((subnet for subnet in subnets if contains(str(subnet["prefix"]), str(address))), None)
    return None


def external_network(topology: VirtualTopology) -> str:
    """For commands: the network on which all Neutron routers have their gateways, or a placeholder if there is a choice."""
    networks = {port["network"] for port in topology.neutron_ports.values() if port["kind"] == "network:router_gateway"}
    return str(networks.pop()) if len(networks) == 1 else "NETWORK"


def destination_address(topology: VirtualTopology, question: Question) -> str | None:
    """A VM that was not named by an address is called by its fixed one from behind its own router, and by its floating one from afar."""
    source, destination, _service = question
    if destination.kind != "vm" or destination.dialled:
        return destination.dialled or destination.address
    floating = floating_ips(topology, destination.port)
    if not floating:
        return destination.address
    own_router = floating[0]["router"]
    near = {device_of(topology, destination), *neighbours(topology, own_router or "")}
    is_near = source.kind == "vm" and device_of(topology, source) in near and device_of(topology, source) != _external(topology, own_router)
    return destination.address if is_near else floating[0]["address"]


def _external(topology: VirtualTopology, router_id: str | None) -> str | None:
    """The device behind a Neutron router's gateway."""
    for router in topology.neutron["routers"] or ():
        gateway = topology.ports.get(router["gateway_port"] or "")
        if router["id"] == router_id and gateway:
            return gateway["device"]
    return None


def device_of(topology: VirtualTopology, end: Endpoint) -> str | None:
    port = topology.ports.get(end.port or "")
    return port["device"] if port else None


def neighbours(topology: VirtualTopology, device: str) -> list[str]:
    """The devices that are linked to one."""
    peers = [topology.peer(port) for port in topology.ports_of(device)]
    return [str(peer["device"]) for peer in peers if peer]


def shortest_paths(topology: VirtualTopology, start: str) -> dict[str, list[str]]:
    """For each device that links lead to from `start`, nearest first: the devices on the way, both ends included."""
    paths = {start: [start]}
    pending = deque([start])
    while pending:
        device = pending.popleft()
        for neighbour in neighbours(topology, device):
            if neighbour not in paths:
                paths[neighbour] = [*paths[device], neighbour]
                pending.append(neighbour)
    return paths


def is_uplink(port: Port) -> bool:
    """The port of a service container is bound too, but leads nowhere."""
    return port["kind"] == "router" and is_bound(port) and not port["container"]


def nearest_uplinks(topology: VirtualTopology, device: str | None) -> list[Port]:
    """The uplinks of the nearest router that has any; all uplinks if no link leads to one."""
    for reached in shortest_paths(topology, device or ""):
        uplinks = list(filter(is_uplink, topology.ports_of(reached)))
        if uplinks:
            return uplinks
    return list(filter(is_uplink, topology.ports.values()))
