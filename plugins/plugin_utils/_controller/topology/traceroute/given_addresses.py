# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate a VM that no table knows with the address that the user has given for it (ADDRESS@VM)."""

from __future__ import annotations

from msgspec.structs import replace

from ...network.endpoint import Endpoint
from ..model import NotSimulated, Topology
from ..model.vm_addresses import VmAddress, made_up_mac
from .question import Question


def has_given_address(topology: Topology, endpoint: Endpoint) -> bool:
    """Return whether only the question tells the address of a VM."""
    is_vm_with_address = endpoint.kind == "vm" and bool(endpoint.address)
    return is_vm_with_address and any(port.id == endpoint.port for port in topology.unaddressed_vm_ports)


def with_given_addresses(topology: Topology, question: Question) -> tuple[Topology, Question]:
    """Return a copy of the topology that knows the given addresses, and the question with a MAC address for each such VM.

    Raises:
        NotSimulated: A VM's MAC address is unknown, and a rule on its port or network may depend on it.
    """
    reported = dict(topology.reported_addresses)

    def completed(endpoint: Endpoint) -> Endpoint:
        if not has_given_address(topology, endpoint):
            return endpoint
        mac = endpoint.mac or _harmless_mac(topology, endpoint)
        reported[str(endpoint.port)] = {VmAddress(str(endpoint.address), mac)}
        return replace(endpoint, mac=mac)

    question = replace(question, source=completed(question.source), destination=completed(question.destination))
    return replace(topology, reported_addresses=reported), question


def _harmless_mac(topology: Topology, endpoint: Endpoint) -> str:
    port = topology.port(endpoint.port)
    rules = topology.rules_reached([*port.filters, *port.device.filters])
    if any(rule.condition.source_mac or rule.condition.destination_mac for rule in rules):
        raise NotSimulated(f"a rule tests MAC addresses, and the topology does not tell that of {endpoint.label}")
    return made_up_mac(str(endpoint.address))
