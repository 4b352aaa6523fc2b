# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Classify and name the receivers of connections.

A receiver identifies where a request arrives. It is the UUID of a port, the UUID of a router that is pinged, or OUTSIDE.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from ..explain import names
from ..model import Topology, is_neutron_service_port
from . import OUTSIDE
from .set_formatter import Addresses, SetFormatter
from .sets import AddressVariable

ReceiverKind = Literal["vm", "router", "service", "outside"]
EXTERNAL_HOSTS = "external hosts"
_MAX_RUN_LENGTH = 8  # a longer run of consecutive addresses on one port is treated as a network routed through it


def receiver_kind(topology: Topology, receiver: str) -> ReceiverKind:
    """Classify a receiver. A "service" is a port of DHCP, of a load balancer or of a service container."""
    if receiver == OUTSIDE:
        return "outside"
    if receiver not in topology.ports:  # then it is a router's UUID
        return "router"
    is_on_router = topology.ports[receiver].kind == "router"  # as a service container's port is; VMs are on bridges
    is_service = is_on_router or is_neutron_service_port(topology.neutron.ports.get(receiver))
    return "service" if is_service else "vm"


def receiver_name(topology: Topology, receiver: str, address: str = "") -> str:
    """Return the display name of a receiver (a port UUID, a router UUID or OUTSIDE), such as "web1", "router r1" or "external hosts".

    Args:
        address: An address of the port or router to add to its name.
    """
    kind = receiver_kind(topology, receiver)
    if kind == "outside":
        return EXTERNAL_HOSTS
    if kind == "router":
        return names.at_address(str(names.device(topology, receiver)), address)
    port = names.port(topology, receiver, address)
    return port.name if kind == "vm" else str(port)


def each_address(formatter: SetFormatter, variable: AddressVariable, ranges: Sequence[range]) -> Iterator[Addresses]:
    """Yield each of a receiver's addresses separately, and then a single entry for all the networks that are routed through it.

    Args:
        variable: The header field that holds the addresses.
        ranges: The addresses, as ranges of integers. A range longer than _MAX_RUN_LENGTH counts as a network.
    """
    networks = []
    for values in ranges:
        if values.stop - values.start > _MAX_RUN_LENGTH:
            networks.append(values)
        else:
            yield from (Addresses((variable.text(number),)) for number in values)
    if networks:
        yield formatter.addresses(variable, networks)
