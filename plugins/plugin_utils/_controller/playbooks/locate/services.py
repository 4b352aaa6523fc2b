# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the VPNs that a VM uses, and the load balancers that it serves (docs/reference/topology.md#services)."""

from __future__ import annotations

from collections.abc import Iterable

from ...network.ip import MalformedAddress
from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.model import NotSimulated, Topology
from ...topology.service_health import ServiceHealth, balancers_at, services_of
from .vm_stage import Stage, Status


def service_stages(topology: Topology, vm: ResolvedEndpoint) -> list[Stage]:
    """Return a stage for each VPN and load balancer of a VM's port."""
    port = topology.ports.get(vm["port"])
    return _stages(services_of(topology, port, vm["addresses"])) if port else []


def vip_stages(topology: Topology, endpoint: ResolvedEndpoint) -> list[Stage]:
    """Return a stage for each load balancer at an address that is not a VM's."""
    addresses = {*endpoint["addresses"], *endpoint["floating"]}
    return _stages(balancers_at(topology, addresses))


def _stages(services: Iterable[ServiceHealth]) -> list[Stage]:
    try:
        return list(map(_stage, services))
    except (NotSimulated, MalformedAddress) as error:
        return [Stage("services", Status.UNCONFIRMED, f"not simulated: {error}", fix="Run troubleshoot, which queries all hosts.")]


def _stage(service: ServiceHealth) -> Stage:
    """Convert a service's state. What its tenant may have caused only restricts a VM, as a closed security group does."""
    trouble = service.trouble
    text = f"{service.description} {trouble.text}"
    if trouble.condition in ("up", "uneven"):  # an uneven load balancer loses nothing
        return Stage("services", Status.WORKS, f"{service.description} is up")
    if trouble.condition in ("unscheduled", "fault"):
        return Stage("services", Status.BROKEN, text, "operator", trouble.fix)
    if trouble.condition in ("down", "degraded"):
        return Stage("services", Status.LIMITED, text, "tenant", trouble.fix)
    return Stage("services", Status.UNCONFIRMED, text, fix=trouble.fix)
