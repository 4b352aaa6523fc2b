# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Assess load balancers and VPNs from their state in NSDB (docs/reference/topology.md#services).

A fault, or a container without a host, is the operator's to mend. A service that is down or degraded may be its tenant's doing, and a
large cloud always has some. An uneven load balancer loses nothing, but leaves a member unused on some hosts.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Literal

from msgspec import Struct

from ..network.ip import is_in_network
from ..texts.shell import advice
from .explain import drops, names
from .explain.drops import DropExplanation
from .explain.names import NamedObject
from .explain.remedies import midonet_cli
from .model import Container, Device, Pool, PoolMember, Port, Route, Router, Topology, Vip
from .model.services import VpnTunnel
from .relations import is_from_neutron
from .running_vms import RunningVms
from .simulation import balancer

Condition = Literal["unscheduled", "fault", "down", "degraded", "uneven", "up", "silent"]


class Trouble(Struct, frozen=True):
    """What is wrong with a service. `text` is a clause that follows the service's name."""

    condition: Condition
    text: str = ""
    fix: str = ""


class ServiceHealth(Struct, frozen=True):
    """The state of one load balancer or VPN.

    Attributes:
        description: The service with its project and addresses.
        vm_ports: The UUIDs of the ports of the running VMs that use a VPN.
    """

    subject: NamedObject
    description: str
    trouble: Trouble
    vm_ports: Sequence[str] = ()


_UP = Trouble("up")
_MOST_TROUBLES = 3
_UNMONITORED = "does not notice dead members"


def balancers(topology: Topology) -> Iterator[ServiceHealth]:
    """Yield the state of each load balancer that has an enabled VIP with members.

    Raises:
        NotSimulated: The load balancers, or their routers' ports, were not read in full.
    """
    for router in topology.routers.values():
        yield from _balancer_of(topology, router)


def balancers_at(topology: Topology, addresses: Collection[str]) -> Iterator[ServiceHealth]:
    """Yield the state of each load balancer that has a VIP, or its floating IP, at one of the addresses. A part of the topology will do.

    Raises:
        NotSimulated: Such a load balancer, or its router's ports, were not read in full.
    """
    for router in (router for router in topology.routers.values() if router.balancer_id):
        vips = balancer.enabled_vips(topology, str(router.balancer_id))
        if {*(vip.address for vip in vips), *_floating_addresses(topology, router, vips)}.intersection(addresses):
            yield from _balancer_of(topology, router)


def has_stopped_monitor(topology: Topology, router: Router) -> bool:
    """Return whether a health monitor of a router's load balancer does not run. Raises NotSimulated."""
    return any(service.trouble.condition in ("unscheduled", "fault") for service in _balancer_of(topology, router))


def _balancer_of(topology: Topology, router: Router) -> Iterator[ServiceHealth]:
    """Yield the state of a router's load balancer, if it has an enabled VIP with members."""
    if not router.balancer_id:
        return
    pools_with_members = {member.pool_id for member in topology.pool_members.all()}
    vips = [vip for vip in balancer.enabled_vips(topology, router.balancer_id) if vip.pool_id in pools_with_members]
    if not vips:
        return
    fixed = sorted({str(vip.address) for vip in vips})
    floating = _floating_addresses(topology, router, vips)
    subject = NamedObject("load balancer", router.balancer_id, names.listing(fixed))
    description = _with_project(topology, router, f"{subject} at {names.listing(floating)}" if floating else str(subject))
    yield ServiceHealth(subject, description, _combined(list(_balancer_troubles(topology, router, vips))))


def _combined(troubles: Sequence[Trouble]) -> Trouble:
    """Return the first and worst of a load balancer's troubles, extended by the next few that lose connections."""
    if not troubles:
        return _UP
    shown = [troubles[0], *(trouble for trouble in troubles[1:] if trouble.condition != "uneven")][:_MOST_TROUBLES]
    fixes = dict.fromkeys(trouble.fix for trouble in shown)
    return Trouble(shown[0].condition, "; it also ".join(trouble.text for trouble in shown), " ".join(fixes))


def vpns(topology: Topology) -> Iterator[ServiceHealth]:
    """Yield the state of each VPN that has a route to a peer. A router has at most one VPN container.

    Raises:
        NotSimulated: The containers or their routers' routes were not read in full.
    """
    return _vpns_among(topology, topology.containers.all())


def _vpns_among(topology: Topology, candidates: Iterable[Container]) -> Iterator[ServiceHealth]:
    containers = [container for container in candidates if container.kind == "ipsec" and container.port_id in topology.ports]
    vms = RunningVms(topology).running if containers else []
    for container in containers:
        port = topology.port(container.port_id)
        router = topology.routers.resolve(port.device_id)
        routes = vpn_routes(topology, port)
        if not routes:
            continue
        networks = {linked.peer.device_id for linked in router.ports.known if linked.peer}
        nearby = (vm for vm in vms if topology.ports[vm.port_id].device_id in networks)
        users = [vm.port_id for vm in nearby if any(is_in_network(route.source, vm.address) for route in routes)]
        subject = NamedObject("VPN", container.id, f"of {names.device(topology, router.id)}")
        destinations = names.listing(sorted({route.destination for route in routes}))
        description = _with_project(topology, router, f"the VPN to {destinations} on {names.device(topology, router.id)}")
        yield ServiceHealth(subject, description, vpn_trouble(topology, container, container.tunnels), users)


def services_of(topology: Topology, port: Port, addresses: Collection[str]) -> Iterator[ServiceHealth]:
    """Yield the state of the VPNs that a VM uses, and of the load balancers that it is a member of. A part of the topology will do.

    Args:
        addresses: The fixed IP addresses of the VM's port.

    Raises:
        NotSimulated: The routes or the load balancers of the VM's routers were not read in full.
    """
    routers = _linked_devices(port.device)
    router_ports = (router_port for router in routers for router_port in router.ports.known)
    containers = filter(None, (topology.containers.get(router_port.container_id or "") for router_port in router_ports))
    yield from (vpn for vpn in _vpns_among(topology, containers) if port.id in vpn.vm_ports)
    pools = (member.pool_id for member in topology.pool_members.values() if member.address in addresses)
    for router_id in sorted(_near(topology, routers).intersection(map(topology.pool_routers.get, pools))):
        yield from _balancer_of(topology, topology.routers[router_id])


def _near(topology: Topology, routers: list[Device]) -> set[str]:
    """Return the UUIDs of these routers and of those on their private networks. Farther away, other tenants reuse their addresses."""
    networks = (network for router in routers for network in _linked_devices(router) if network.id in topology.bridges)
    private = (network for network in networks if network.id not in topology.neutron.external_networks)
    return {router.id for router in routers} | {device.id for network in private for device in _linked_devices(network)}


def _linked_devices(device: Device) -> list[Device]:
    return [port.peer.device for port in device.ports.known if port.peer]


def vpn_routes(topology: Topology, port: Port) -> list[Route]:
    """Return the routes that lead to a VPN's peers through its container's port. Raises NotSimulated."""
    return [route for route in topology.routers.resolve(port.device_id).routes.all() if route.port_id == port.id and route.gateway]


def vpn_sources_towards(topology: Topology, router_id: str, address: str) -> list[str]:
    """Return the local subnets from which a router's VPN leads to an address. Raises NotSimulated."""
    ports = _vpn_ports(topology, topology.device(router_id))
    return sorted({route.source for port in ports for route in vpn_routes(topology, port) if is_in_network(route.destination, address)})


def routes_of_stopped_vpn(topology: Topology, router: Router) -> list[Route]:
    """Return a router's routes to the peers of a VPN whose container's port is not active. Raises NotSimulated."""
    return [route for port in _vpn_ports(topology, router) if not port.is_active for route in vpn_routes(topology, port)]


def _vpn_ports(topology: Topology, router: Device) -> list[Port]:
    containers = ((port, topology.containers.get(port.container_id or "")) for port in router.ports.known)
    return [port for port, container in containers if container and container.kind == "ipsec"]


def vpn_trouble(topology: Topology, container: Container, tunnels: Sequence[VpnTunnel]) -> Trouble:
    """Assess a VPN's container and some of its tunnels. The container is RUNNING whether or not they are up."""
    if trouble := container_trouble(topology, container, "carries nothing"):
        return trouble
    down = [tunnel for tunnel in tunnels if not tunnel.is_up]
    if not tunnels:
        return Trouble("silent", "reports no tunnel", f"Run again in a minute. If it stays so, search the agent's log for {container.id}.")
    if not down:
        return _UP
    is_wholly_down = len(down) == len(tunnels)
    peers = names.listing(sorted({tunnel.peer for tunnel in down}))
    subnets = names.listing(sorted({tunnel.remote for tunnel in down}))
    text = f"is {'down' if is_wholly_down else 'partly down'}: it has no tunnel to its peer {peers} for {subnets}"
    fix = "Its owner must compare the key, the peer's address, the subnets and the policies with the other side, and check that it runs."
    return Trouble("down" if is_wholly_down else "degraded", text, fix)


def explain_ignored_report(topology: Topology, member: PoolMember, host_id: str | None) -> DropExplanation:
    """Explain that the agent on a host sends connections to a member that the monitor has found down."""
    text = f"the health monitor has found member {member.address} down, but the agent on {names.host(topology, host_id)} still uses it"
    return DropExplanation(NamedObject("pool member", member.id, str(member.address)), text, _advise_disabling(topology, member))


def advise_scheduling(topology: Topology) -> str:
    """Return the fix for containers that have no host."""
    live = min((host for host in topology.hosts.values() if host.alive), key=lambda host: host.name or "", default=None)
    command = midonet_cli(("host", live.id if live else "HOST", "set", "container-weight", "1"))
    return advice(t"Give a live host a container weight above 0: `{command}` on an API host. Check the hosts' container limits too.")


def container_trouble(topology: Topology, container: Container, effect: str) -> Trouble | None:
    """Return a fault if a service's container has no host, or does not run there."""
    if not container.host_id:
        return Trouble("unscheduled", f"{effect}: no host runs its container", advise_scheduling(topology))
    if container.status not in ("stopped", "error"):
        return None
    host = names.host(topology, container.host_id)
    detail = f" ({container.message.splitlines()[0]})" if container.message and container.message.strip() else ""
    text = f"{effect}: its container is in state {container.status.upper()} on {host}{detail}"
    return Trouble("fault", text, f"Search /var/log/midolman on {host} for {container.id}. The host needs haproxy and libreswan.")


def _balancer_troubles(topology: Topology, router: Router, vips: list[Vip]) -> Iterator[Trouble]:
    """Yield what is wrong with a router's load balancer, the worst first."""
    pools = [topology.pools[pool] for pool in dict.fromkeys(str(vip.pool_id) for vip in vips)]
    members = [member for member in topology.pool_members.all() if member.pool_id in {pool.id for pool in pools}]
    yield from _monitor_faults(topology, router, pools, members)
    empty = [vip for vip in vips if not balancer.members_up(topology, str(vip.pool_id))]
    for vip in empty:
        explanation = drops.empty_pool(topology, str(vip.pool_id), f"{vip.address}:{vip.port}")
        yield Trouble(
            "down" if len(empty) == len(vips) else "degraded",
            f"loses the connections to port {vip.port}: {explanation.text}",
            explanation.fix,
        )
    empty_pools = {vip.pool_id for vip in empty}
    disagreements = (trouble for member in members if member.pool_id not in empty_pools for trouble in _disagreements(topology, member))
    yield from sorted(disagreements, key=lambda trouble: trouble.condition == "uneven")


def _monitor_faults(topology: Topology, router: Router, pools: list[Pool], members: list[PoolMember]) -> Iterator[Trouble]:
    """Yield a fault if a health monitor does not run, although it and its pool are enabled."""
    disabled = {monitor.id for monitor in topology.health_monitors.values() if not monitor.admin_up}
    monitored = [pool for pool in pools if pool.admin_up and pool.monitor_id and pool.monitor_id not in disabled]
    container = _monitor_container(topology, router)
    if container is None:
        yield from _stopped_version_1_monitors(router, monitored)
        return
    # If the monitors were not read, only the members show that there is one.
    has_monitor = bool(monitored) if topology.health_monitors.was_read else any(member.status_by_host is not None for member in members)
    if has_monitor and (trouble := container_trouble(topology, container, _UNMONITORED)):
        yield trouble


def _monitor_container(topology: Topology, router: Router) -> Container | None:
    """Return the container of a load balancer's monitors, which only version 2 has."""
    containers = filter(None, (topology.containers.get(port.container_id or "") for port in router.ports.all()))
    return next((container for container in containers if container.kind == "haproxy"), None)


def _is_stopped(router: Router, pool: Pool) -> bool:
    """Return whether a pool's version 1 monitor does not run. The API hides its status, but its port exists only while it does."""
    if pool.mapping_status:
        return pool.mapping_status in ("inactive", "error")
    monitor_ports = (port for port in router.ports.all() if port.role == "monitor" and port.is_active)
    return not any(str(port.interface).startswith(pool.id[:8]) for port in monitor_ports)


def _stopped_version_1_monitors(router: Router, pools: list[Pool]) -> Iterator[Trouble]:
    for pool in (pool for pool in pools if _is_stopped(router, pool)):
        fix = (
            f"Search the agents' logs for {pool.id}, and check that haproxy is installed on all their hosts. "
            "Then restart the agent that logged it, which interrupts its VMs' traffic."
        )
        yield Trouble("fault", f"{_UNMONITORED}: the health monitor of pool {pool.id} does not run", fix)


def _disagreements(topology: Topology, member: PoolMember) -> Iterator[Trouble]:
    """Yield a trouble if some agents do not follow a version 2 monitor's present report about a member."""
    if member.status_by_host is None or not member.admin_up:
        return
    is_down = member.status == "inactive"
    live = (host for host in topology.hosts.values() if host.alive is not False)
    host_ids = [host.id for host in live if (member.status_by_host.get(host.id) == "inactive") != is_down]
    hosts = names.listing(sorted(names.host(topology, host_id) for host_id in host_ids))
    socket = f"{member.address}:{member.port}"
    if hosts and is_down:
        text = f"loses some connections that enter on {hosts}, because only the monitor's own host knows that member {socket} is down"
        yield Trouble("degraded", text, _advise_disabling(topology, member))
    elif hosts:
        has_others = all(balancer.members_used(topology, str(member.pool_id), host_id) for host_id in host_ids)
        text = f"does not use member {socket} on {hosts}, where an outdated report of the health monitor has it down"
        yield Trouble("uneven" if has_others else "degraded", text, f"Restart the agent on {hosts}, which interrupts its VMs' traffic.")


def _advise_disabling(topology: Topology, member: PoolMember) -> str:
    what_to_do = "An agent sees only the reports of a monitor on its own host. Bring the member back, or disable it"
    if not is_from_neutron(topology, topology.pool_routers.get(member.pool_id)):
        return f"{what_to_do}."
    return advice(t"{what_to_do}: `neutron lbaas-member-update --admin-state-up False {member.id} {member.pool_id}`.")


def _floating_addresses(topology: Topology, router: Router, vips: list[Vip]) -> list[str]:
    """Return the floating IPs of a load balancer's own port."""
    by_port = topology.neutron.floating_ips_by_port
    associated = (floating for port in router.ports.known for floating in by_port.get(port.peer_id or "", ()))
    return sorted(floating.address for floating in associated if any(vip.address == floating.fixed_address for vip in vips))


def _with_project(topology: Topology, router: Router, service: str) -> str:
    projects = (router.project, *(port.peer.project for port in router.ports.known if port.peer))
    project = next(filter(None, projects), None)
    return f"{service} of {names.project(project, topology.directory.owner(None, project).project_name)}" if project else service
