# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the state of each load balancer and VPN."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Annotated

from msgspec import Struct

from ...network.ip import MalformedAddress
from ...topology import service_health
from ...topology.model import NotSimulated, Topology
from ...topology.service_health import Condition, ServiceHealth
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet

_UNREAD = "the load balancers and VPNs were not read in full"


class NetworkService(Struct, kw_only=True):
    """A load balancer or a VPN."""

    name: Annotated[str, "The kind of service and its name."]
    key: Annotated[str, "UUID of the load balancer, or of the VPN's container."]
    description: Annotated[str, "The service with its project and addresses."]
    condition: Annotated[Condition, "The operator must mend unscheduled and fault; the tenant may have caused down and degraded."]
    problem: Annotated[str, "What is wrong, as a clause that follows the description; empty if nothing is."]
    fix: Annotated[str, "What to do about it."]
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs that use a VPN."]


class Scheduling(Struct, kw_only=True):
    """Whether the cluster has found hosts for the containers of load balancers and VPNs."""

    name: Annotated[str, "What the entry is about."] = "service containers"
    unscheduled: Annotated[list[str], "The services whose container has no host."]
    fix: Annotated[str, "How to give them one."]


@fleet_fact("load_balancers")
def build_load_balancers(fleet: Fleet) -> Built[Iterable[NetworkService] | None]:
    """List the load balancers that have an enabled VIP with members; null unless the whole topology was read."""
    return _build(fleet, service_health.balancers, is_used=has_balancers(fleet.topology), is_read=fleet.topology.vips.is_whole)


@fleet_fact("vpns")
def build_vpns(fleet: Fleet) -> Built[Iterable[NetworkService] | None]:
    """List the VPNs that have a peer; null unless the whole topology was read."""
    return _build(fleet, service_health.vpns, is_used=has_vpns(fleet.topology), is_read=_knows_containers(fleet.topology))


@fleet_fact("container_scheduling")
def build_container_scheduling(
    fleet: Fleet, load_balancers: Iterable[NetworkService] | None, vpns: Iterable[NetworkService] | None
) -> Built[Scheduling | None]:
    """List the services whose container has no host; null in a cloud without containers."""
    evidence = fleet.topology_evidence("topology.rules")
    if fleet.topology.is_partial_read or not _knows_containers(fleet.topology):
        return None, about("unknown", _UNREAD, shared=evidence)
    if not fleet.topology.containers:
        return None, about("not_applicable", "the cloud has no service container")
    unscheduled = [service.name for service in (*(load_balancers or ()), *(vpns or ())) if service.condition == "unscheduled"]
    entry = Scheduling(unscheduled=unscheduled, fix=service_health.advise_scheduling(fleet.topology))
    return entry, about(shared=evidence)


def has_balancers(topology: Topology) -> bool:
    """Return whether the cloud is known to have a load balancer with a VIP and members."""
    return bool(topology.vips and topology.pool_members)


def has_vpns(topology: Topology) -> bool:
    """Return whether the cloud is known to have a VPN."""
    return any(container.kind == "ipsec" for container in topology.containers.values())


def _knows_containers(topology: Topology) -> bool:
    """Return whether all containers were read, or the release is known to have none."""
    return topology.containers.is_whole or (topology.ports.is_whole and topology.is_before_5)


def _build(
    fleet: Fleet, assess: Callable[[Topology], Iterator[ServiceHealth]], is_used: bool, is_read: bool
) -> Built[Iterable[NetworkService] | None]:
    evidence = fleet.topology_evidence("topology.rules")
    if fleet.topology.is_partial_read or not is_read:
        return None, about("unknown", _UNREAD, shared=evidence)
    try:
        return list(map(_entry, assess(fleet.topology))) if is_used else [], about(shared=evidence)
    except (NotSimulated, MalformedAddress) as error:
        return None, about("unknown", str(error), shared=evidence)


def _entry(service: ServiceHealth) -> NetworkService:
    trouble = service.trouble
    return NetworkService(
        name=str(service.subject),
        key=service.subject.id,
        description=service.description,
        condition=trouble.condition,
        problem=trouble.text,
        fix=trouble.fix,
        vm_ports=list(service.vm_ports),
    )
