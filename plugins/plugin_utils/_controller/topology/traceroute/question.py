# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connection to simulate, and the command with which an operator can trace it."""

from __future__ import annotations

import re

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import ANYWHERE, EXTERNAL, Endpoint, outside
from ...network.ip import is_ipv4
from ...network.packet import CLIENT_PORT
from ...network.service import PING, Service
from ...texts.shell import quoted
from ..explain import names
from ..model import Topology
from ..relations import device_of, floating_ips, neighbours

# Ansible splits the value of -e at spaces and evaluates templates in it, so quoting for the shell would not be enough.
_UNSAFE = re.compile(r"[^\w.:@-]", re.ASCII)


class Question(Struct, frozen=True):
    """A connection to simulate. The source must be a VM or the outside. DHCP and metadata destinations imply their service."""

    source: Endpoint
    destination: Endpoint
    service: Service = PING


def vm(topology: Topology, port_id: str, target_address: str | None = None, mac: str | None = None, fixed: str | None = None) -> Endpoint:
    """Build the Endpoint for the VM on a port.

    Args:
        target_address: The fixed or floating IP by which the VM was named, if any. It selects among the port's fixed IPv4 addresses; by
            default the first is used.
        mac: The VM's MAC address. Needed only if Neutron does not know the port.
        fixed: The VM's fixed IP. Needed only if Neutron does not know the port.
    """
    neutron_port = topology.neutron.ports.get(port_id)
    addresses = [fixed] if fixed else []
    if neutron_port:
        mac = neutron_port.mac
        addresses = [address for address in neutron_port.addresses or () if is_ipv4(address)]
    behind_floating = [floating.fixed_address for floating in floating_ips(topology, port_id) if floating.address == target_address]
    targeted = [address for address in addresses if address in (target_address, *behind_floating)]
    candidates = targeted or addresses
    fixed_address = candidates[0] if candidates else None
    return Endpoint("vm", names.port(topology, port_id).name, fixed_address, port_id, mac, target_address)


def destination_address(topology: Topology, question: Question) -> str | None:
    """Return the IP address that the source sends to, or None if it is unknown.

    An address that the question names explicitly wins. Otherwise a VM is reached at its fixed IP from its own network and from the other
    internal networks of its router, and from elsewhere at its floating IP if it has one. Raises NotSimulated.
    """
    destination = question.destination
    if destination.kind != "vm" or destination.target_address:
        return destination.target_address or destination.address
    floating = floating_ips(topology, destination.port)
    if not floating:
        return destination.address
    router_id = floating[0].router_id
    local_networks = {device_of(topology, destination)}
    if router_id:
        local_networks.update(neighbours(topology, router_id))
    is_source_local = (
        question.source.kind == "vm"
        and device_of(topology, question.source) in local_networks
        and device_of(topology, question.source) != _external_network_of(topology, router_id)
    )
    return destination.address if is_source_local else floating[0].address


def _external_network_of(topology: Topology, router_id: str | None) -> str | None:
    """Return the UUID of the device that a Neutron router's gateway port is on, or None if it has no such port."""
    router = topology.neutron.routers.get(router_id or "")
    gateway = topology.ports.get(router.gateway_port_id or "") if router else None
    return gateway.device_id if gateway else None


def trace_command(question: Question, snat_port: int | None = None) -> str:
    """Return the ansible-playbook command that traces this connection. The operator adds an inventory or a record.

    Names and private addresses are not unique across tenants, so endpoints are written as ADDRESS@PLACE (docs/reference/names.md).

    Args:
        snat_port: The source port that SNAT must pick.
    """
    service = question.service
    options = {
        "from": _format_endpoint(question.source, question.source.address),
        "to": _format_endpoint(question.destination, question.destination.target_address),
    }
    service_is_implied = question.destination.kind in ("dhcp", "metadata") and service.client_port in (None, CLIENT_PORT)
    if service.protocol is not None and not service_is_implied:
        options["service"] = str(replace(service, snat_port=snat_port or service.snat_port))
    return "ansible-playbook midonet.diagnostics.trace " + " ".join(f"-e midonet_{name}={quoted(value)}" for name, value in options.items())


def _format_endpoint(endpoint: Endpoint, vm_address: str | None) -> str:
    """Format an endpoint as a value for midonet_from or midonet_to, such as "10.0.0.5@PORT_UUID", "external" or "dhcp"."""
    by_kind = {
        "vm": f"{vm_address}@{endpoint.port}" if vm_address else str(endpoint.port),
        "outside": EXTERNAL if endpoint == outside() else f"{endpoint.address}@{EXTERNAL}",
        "address": f"{endpoint.address}@{ANYWHERE}",
    }
    return _UNSAFE.sub("_", by_kind.get(endpoint.kind, endpoint.kind))
