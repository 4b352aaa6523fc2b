# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who sends what to whom, and the command with which an operator traces it."""

from __future__ import annotations

import re

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import ANYWHERE, EXTERNAL, Endpoint, outside
from ...network.ip import is_ipv4
from ...network.packet import CLIENT_PORT
from ...network.service import PING, Service
from ..explain import names
from ..model import Topology
from ..relations import device_of, floating_ips, neighbours

# Ansible splits the value of -e at spaces and evaluates templates in it, so quoting for the shell would not be enough.
_UNSAFE = re.compile(r"[^\w.:@-]", re.ASCII)


class Question(Struct, frozen=True):
    """The source is a VM or the outside. DHCP and metadata have their own service."""

    source: Endpoint
    destination: Endpoint
    service: Service = PING


def vm(topology: Topology, port_id: str, target_address: str | None = None, mac: str | None = None, fixed: str | None = None) -> Endpoint:
    """The VM on a port. dialled: its fixed or floating address, if it was named by one. mac and fixed are needed only without Neutron."""
    neutron_port = topology.neutron.ports.get(port_id)
    addresses = [fixed] if fixed else []
    if neutron_port:
        mac = neutron_port.mac
        addresses = [own for own in neutron_port.addresses or () if is_ipv4(own)]
    behind_floating = [floating.fixed_address for floating in floating_ips(topology, port_id) if floating.address == target_address]
    own_address = next((own for own in addresses if own in (target_address, *behind_floating)), next(iter(addresses), None))
    return Endpoint("vm", names.port(topology, port_id).name, own_address, port_id, mac, target_address)


def destination_address(topology: Topology, question: Question) -> str | None:
    """The address to send to. Unless the question names one, a VM's fixed address from behind its own router, and else its floating IP.

    Raises NotSimulated.
    """
    destination = question.destination
    if destination.kind != "vm" or destination.target_address:
        return destination.target_address or destination.address
    floating = floating_ips(topology, destination.port)
    if not floating:
        return destination.address
    own_router = floating[0].router_id
    near = {device_of(topology, destination), *(neighbours(topology, own_router) if own_router else ())}
    is_near = (
        question.source.kind == "vm"
        and device_of(topology, question.source) in near
        and device_of(topology, question.source) != _external(topology, own_router)
    )
    return destination.address if is_near else floating[0].address


def _external(topology: Topology, router_id: str | None) -> str | None:
    """The device behind a Neutron router's gateway."""
    router = topology.neutron.routers.get(router_id or "")
    gateway = topology.ports.get(router.gateway_port_id or "") if router else None
    return gateway.device_id if gateway else None


def trace_command(question: Question, snat_port: int | None = None) -> str:
    """One line for a shell, to which the operator adds an inventory or a record. snat_port: the source port that SNAT must pick.

    Tenants share names and private addresses, so each end is written as ADDRESS@PLACE (docs/reference/names.md).
    """
    service = question.service
    options = {
        "from": _spelled(question.source, question.source.address),
        "to": _spelled(question.destination, question.destination.target_address),
    }
    is_implied = question.destination.kind in ("dhcp", "metadata") and service.client_port in (None, CLIENT_PORT)
    if service.protocol is not None and not is_implied:
        options["service"] = str(replace(service, snat_port=snat_port or service.snat_port))
    return "ansible-playbook midonet.diagnostics.trace " + " ".join(f"-e midonet_{name}={value}" for name, value in options.items())


def _spelled(end: Endpoint, address_of_vm: str | None) -> str:
    """An endpoint as the value of midonet_from or midonet_to. DHCP and metadata are written as their kind."""
    by_kind = {
        "vm": f"{address_of_vm}@{end.port}" if address_of_vm else str(end.port),
        "outside": EXTERNAL if end == outside() else f"{end.address}@{EXTERNAL}",
        "address": f"{end.address}@{ANYWHERE}",
    }
    return _UNSAFE.sub("_", by_kind.get(end.kind, end.kind))
