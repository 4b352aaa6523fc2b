# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Dead ends of the topology: lost pool members, unclaimed failover addresses, stopped containers and unannounced networks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from itertools import product

from msgspec.structs import replace

from ...network.endpoint import outside
from ...network.ip import MalformedAddress, contains, is_ipv4
from ...network.packet import REMOTE_MAC, TCP, first_packet
from ...network.service import Service
from ..audit import Kind, Problem
from ..audit.cloud import Cloud
from ..explain import drops, names
from ..explain.remedies import remedy
from ..model import NeutronPort, NotSimulated, Port, Router, Topology, Vip
from ..relations import floating_ips, nearest_uplinks, sharing_ports
from ..running_vms import RunningVms
from ..simulation import Disposition, DropReason, Outcome, StepKind, Termination, balancer, simulate
from ..traceroute import DropExplainer

# By service type: what it is for, and what happens without it.
_CONTAINERS = {
    "haproxy": ("the health monitors", "the states of the members are frozen"),
    "ipsec": ("the VPN", "its tunnels are down"),
    "quagga": ("the BGP speaker", "nothing is announced"),
}


def problems(cloud: Cloud, vms: RunningVms, explainer: DropExplainer) -> list[Problem]:
    """All dead ends. Never raises: an inspection stops at what cannot be simulated."""
    topology = cloud.topology
    inspections = [_dead_members(cloud, router) for router in topology.routers.values() if router.balancer_id]
    inspections += [_dead_failover(cloud, port) for port in topology.ports.values() if not port.is_bound and not port.peer_id]
    inspections += [_unannounced(cloud, vms, explainer), _stopped_containers(cloud)]
    found: list[Problem] = []
    for inspection in inspections:
        with suppress(NotSimulated, MalformedAddress):
            found += inspection
    return found


def _dead_failover(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Report each address that a port reserves for VMs to share, and that none of them has claimed.

    With a floating IP and a standby VM, it counts as in use and is a DEAD_END. Otherwise it is a CHOICE.
    """
    topology = cloud.topology
    reserving = topology.neutron.ports.get(port.id)
    if reserving is None:
        return
    bridge = topology.bridges.resolve(port.device_id)
    for address in filter(is_ipv4, reserving.addresses or ()):
        is_unclaimed = bridge.port_of_mac(str(bridge.mac_of_address(address))) == port.id
        sharing = cloud.vms_among(sharing_ports(topology, port.id, address)) if is_unclaimed else []
        sharing = [vm for vm in sharing if _is_pair_of(topology.neutron.ports[vm], address)]
        if not sharing:
            continue
        problem = Problem.of(drops.unclaimed_address(topology, port.id, address, sharing), sharing, Kind.CHOICE)
        public = [floating.address for floating in floating_ips(topology, port.id) if floating.fixed_address == address]
        kind = Kind.DEAD_END if len(sharing) > 1 else Kind.CHOICE
        yield replace(problem, kind=kind, text=f"floating IP {public[0]} is dead: {problem.text}") if public else problem


def _is_pair_of(port: NeutronPort, address: str) -> bool:
    """Whether a port has an allowed pair for failover of this address. A pair that also covers its own address is for routing."""
    covering = (pair for pair in port.address_pairs or () if contains(pair, address))
    return any(not contains(pair, own) for pair in covering for own in filter(is_ipv4, port.addresses or ()))


def _dead_members(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Report the pool members that are sent connections but cannot receive them. Raises NotSimulated or MalformedAddress."""
    topology = cloud.topology
    entry = next((port for port in router.ports.all() if port.peer_id), None)
    if entry is None:
        return
    for vip in filter(lambda vip: is_ipv4(vip.address), balancer.enabled_vips(topology, str(router.balancer_id))):
        packet = first_packet(REMOTE_MAC, str(entry.mac), str(outside().address), str(vip.address), Service(TCP, vip.port))
        for outcome in simulate(topology, entry.id, packet):
            member = next((step.packet for step in outcome.steps if step.kind is StepKind.BALANCE), None)
            why = _why_lost(topology, outcome) if member else ""
            if member and why:
                yield _dead_member(cloud, router, vip, member.destination, why)


def _why_lost(topology: Topology, outcome: Outcome) -> str:
    """Why a packet for a member does not reach a running VM, as a clause; empty if it does, or may."""
    termination = outcome.terminations[0]
    if outcome.disposition is Disposition.DELIVERED:
        stopped = all(topology.port(delivery.port).active is False for delivery in outcome.deliveries)
        return f"{names.port(topology, str(termination.port))} is not active" if stopped else ""
    depends_on_client = termination.rule is not None and termination.packet.source == outside().address
    if outcome.disposition is not Disposition.DROPPED or depends_on_client or termination.reason is DropReason.PORT_DOWN:
        return ""
    return drops.explain(topology, termination, outcome.steps).text if is_at_member(topology, termination) else ""


def is_at_member(topology: Topology, termination: Termination) -> bool:
    """Whether a balanced packet was lost at its member, and not on the way there."""
    port = topology.ports.get(termination.port or "")
    if port:
        return port.kind == "bridge" and not port.peer_id
    return termination.reason is DropReason.NO_ARP_ANSWER and termination.detail == termination.packet.destination


def _dead_member(cloud: Cloud, router: Router, vip: Vip, address: str, why: str) -> Problem:
    pool = str(vip.pool_id)
    member = next(part for part in balancer.members_up(cloud.topology, pool) if part.address == address)
    text = f"the connections to {vip.address}:{vip.port} that go to member {address} are lost: {why}"
    fix = remedy("Bring the member back, or take it out of the pool: see `neutron lbaas-member-list {}`.", pool)
    subject = names.NamedObject("pool member", member.id, address)
    return Problem(Kind.DEAD_END, subject, text, fix, cloud.affected_by(router.id), nodes=[member.id])


def _stopped_containers(cloud: Cloud) -> Iterator[Problem]:
    topology = cloud.topology
    for container in topology.containers.values():
        port = topology.ports.get(container.port_id or "")
        if port is None or container.status not in ("stopped", "error"):
            continue
        purpose, effect = _CONTAINERS.get(str(container.kind), (str(container.kind), "its service is down"))
        device = names.device(topology, port.device_id)
        host = container.host_id and names.host(topology, container.host_id)
        state = f"is in state {str(container.status).upper()} on {host}" if host else "runs on no host"
        said = f" ({container.message.splitlines()[0]})" if container.message and container.message.strip() else ""
        text = f"the container for {purpose} of {device} {state}{said}, so {effect}"
        fix = f"Search the agent's log on {host} for it." if host else "Check that a host with a container weight above 0 is alive."
        subject = names.NamedObject("container", container.id, container.id)
        with suppress(NotSimulated):
            yield Problem(Kind.DEAD_END, subject, text, fix, cloud.affected_by(port.device_id))


def _unannounced(cloud: Cloud, vms: RunningVms, explainer: DropExplainer) -> Iterator[Problem]:
    """The public networks that VMs use and their edge does not announce. Raises NotSimulated or MalformedAddress."""
    topology, announcements = cloud.topology, explainer.announcements
    for edge, announced in announcements.networks.items():
        missing: dict[str | None, list[str]] = defaultdict(list)
        for address, vm in _public_addresses(cloud, vms):
            network = announcements.public_network(address)
            if network and announcements.is_missing(edge, address) and _edge_of(topology, vm) == edge:
                missing[network].append(vm)
        if not announced and not missing:
            missing[None] = cloud.affected_by(edge)
        for network, affected in missing.items():
            yield replace(Problem.of(explainer.explain_unannounced(edge, network), affected), kind=Kind.BROKEN, function="outside")


def _edge_of(topology: Topology, vm: str) -> str:
    return nearest_uplinks(topology, topology.ports[vm].device_id)[0].device_id


def _public_addresses(cloud: Cloud, vms: RunningVms) -> Iterator[tuple[str, str]]:
    """Each address that a VM may leave with, and the VM's port."""
    neutron = cloud.topology.neutron
    for vm in vms.running:
        yield from ((one.address, vm.port_id) for one in floating_ips(cloud.topology, vm.port_id) if is_ipv4(one.address))
        if cloud.topology.ports[vm.port_id].device_id in neutron.external_networks:
            yield vm.address, vm.port_id
    for router in neutron.routers.values():
        gateway = neutron.ports.get(str(router.gateway_port_id))
        if gateway and router.snat is not False:
            yield from product(filter(is_ipv4, gateway.addresses or ()), cloud.using_snat(router.id))
