# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find dead ends: unreachable pool members, unclaimed failover addresses, stopped service containers and unannounced networks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from itertools import product

from msgspec.structs import replace

from ...grouping import group_by
from ...network.endpoint import outside
from ...network.ip import MalformedAddress, contains, is_ipv4
from ...network.packet import REMOTE_MAC, TCP, first_packet
from ...network.service import Service
from ...texts.shell import advice
from ..audit import Kind, Problem
from ..audit.cloud import Cloud
from ..explain import drops, names
from ..explain.remedies import midonet_cli
from ..model import NeutronPort, NotSimulated, Port, Router, Topology, Vip
from ..relations import floating_ips, is_from_neutron, nearest_uplinks, sharing_ports, vlan_networks
from ..running_vms import RunningVms
from ..service_health import container_trouble
from ..simulation import Disposition, DropReason, SimulatedPath, StepKind, Termination, balancer, simulate
from ..simulation.bridge import claimed_addresses
from ..traceroute import DropExplainer


def problems(cloud: Cloud, vms: RunningVms, explainer: DropExplainer) -> list[Problem]:
    """Return a problem for each unreachable pool member, unclaimed failover address, unannounced network and unbound trunk.

    This never raises. Each inspection is a generator that stops at the first thing that cannot be simulated, keeping its earlier results.
    """
    topology = cloud.topology
    inspections = [_dead_members(cloud, router) for router in topology.routers.values() if router.balancer_id]
    inspections += [
        _unclaimed_failover_addresses(cloud, port) for port in topology.ports.values() if not port.is_bound and not port.peer_id
    ]
    inspections += [
        _unannounced_networks(cloud, vms, explainer),
        _stopped_speakers(cloud),
        _unbound_trunks(cloud),
        _wrong_arp_entries(cloud, explainer),
    ]
    found: list[Problem] = []
    for inspection in inspections:
        with suppress(NotSimulated, MalformedAddress):
            found += inspection
    return found


def _unclaimed_failover_addresses(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem for each failover address that an unbound port reserves and that no VM has taken over.

    VMs share such an address through allowed address pairs. It is unclaimed while the bridge's ARP and MAC tables still lead to the
    reserving port. With a floating IP and more than one VM, it is evidently in use (DEAD_END). Otherwise it may be idle on purpose
    (CHOICE).
    """
    topology = cloud.topology
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None:
        return
    bridge = topology.bridges.resolve(port.device_id)
    for address in filter(is_ipv4, neutron_port.addresses or ()):
        is_unclaimed = bridge.port_of_mac(str(bridge.mac_of_address(address))) == port.id
        if not is_unclaimed:
            continue
        candidates = cloud.vms_among(sharing_ports(topology, port.id, address))
        sharing_vms = [vm for vm in candidates if _has_failover_pair(topology.neutron.ports[vm], address)]
        if not sharing_vms:
            continue
        problem = Problem.of(drops.unclaimed_address(topology, port.id, address, sharing_vms), sharing_vms, Kind.CHOICE)
        floating_addresses = [floating.address for floating in floating_ips(topology, port.id) if floating.fixed_address == address]
        if floating_addresses:
            kind = Kind.DEAD_END if len(sharing_vms) > 1 else Kind.CHOICE
            problem = replace(problem, kind=kind, text=f"floating IP {floating_addresses[0]} is dead: {problem.text}")
        yield problem


def _has_failover_pair(port: NeutronPort, address: str) -> bool:
    """Return whether a port has an allowed address pair that is meant for taking over `address`.

    A pair wide enough to cover the port's own fixed IPs too is meant for routing, and does not count.
    """
    covering = (pair for pair in port.address_pairs or () if contains(pair, address))
    return any(not contains(pair, fixed_ip) for pair in covering for fixed_ip in filter(is_ipv4, port.addresses or ()))


def _dead_members(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Yield a problem for each pool member that a router's load balancer sends connections to, but that cannot receive them.

    A TCP packet from an external client is simulated to each VIP, following every choice of member.

    Raises:
        NotSimulated: A required part of the topology was not read or cannot be simulated.
        MalformedAddress: An address in the topology is invalid.
    """
    topology = cloud.topology
    entry_port = next((port for port in router.ports.all() if port.peer_id), None)
    if entry_port is None:
        return
    for vip in filter(lambda vip: is_ipv4(vip.address), balancer.enabled_vips(topology, str(router.balancer_id))):
        packet = first_packet(REMOTE_MAC, str(entry_port.mac), str(outside().address), str(vip.address), Service(TCP, vip.port))
        for outcome in simulate(topology, entry_port.id, packet):
            balanced_packet = next((step.packet for step in outcome.steps if step.kind is StepKind.BALANCE), None)
            if balanced_packet is None:
                continue
            reason = _why_lost(topology, outcome)
            if reason:
                problem = _dead_member_problem(cloud, router, vip, balanced_packet.destination, reason)
                yield replace(problem, nodes=[*problem.nodes, *(delivery.port for delivery in outcome.deliveries)])


def _why_lost(topology: Topology, outcome: SimulatedPath) -> str:
    """Return a clause that says why a pool member cannot receive a load-balanced packet, or "" if the member is not at fault.

    The member is not blamed for a drop on the way to it, for a disabled port, or for a rule that drops our sample client address, because
    that rule may admit the real clients.
    """
    termination = outcome.terminations[0]
    if outcome.disposition is Disposition.DELIVERED:
        stopped = all(topology.port(delivery.port).active is False for delivery in outcome.deliveries)
        return f"{names.port(topology, str(termination.port))} is not active" if stopped else ""
    depends_on_client = termination.rule is not None and termination.packet.source == outside().address
    if outcome.disposition is not Disposition.DROPPED or depends_on_client or termination.reason is DropReason.PORT_DOWN:
        return ""
    return drops.explain(topology, termination, outcome.steps).text if is_at_member(topology, termination) else ""


def is_at_member(topology: Topology, termination: Termination) -> bool:
    """Return whether a load-balanced packet was lost at the pool member, rather than on the way there.

    It was if it ended at a VM's bridge port, or if the ARP request for the member's address went unanswered.
    """
    port = topology.ports.get(termination.port or "")
    if port:
        return port.kind == "bridge" and not port.peer_id
    return termination.reason is DropReason.NO_ARP_ANSWER and termination.detail == termination.packet.destination


def _dead_member_problem(cloud: Cloud, router: Router, vip: Vip, address: str, reason: str) -> Problem:
    """Build the problem for the unreachable member with this address in a VIP's pool."""
    pool = str(vip.pool_id)
    member = next(candidate for candidate in balancer.members_up(cloud.topology, pool) if candidate.address == address)
    text = f"the connections to {vip.address}:{vip.port} that go to member {address} are lost: {reason}"
    fix = "Bring the member back, or take it out of the pool."
    if is_from_neutron(cloud.topology, router.id):
        fix = advice(t"Bring the member back, or take it out of the pool: see `neutron lbaas-member-list {pool}`.")
    subject = names.NamedObject("pool member", member.id, address)
    return Problem(Kind.DEAD_END, subject, text, fix, cloud.vms_behind(router.id), nodes=[member.id])


def _wrong_arp_entries(cloud: Cloud, explainer: DropExplainer) -> Iterator[Problem]:
    """Yield a problem for each entry of a router's ARP table that has the wrong MAC address for a running VM."""
    topology = cloud.topology
    resolution = explainer.address_resolution
    for port in topology.router_ports:
        for entry in resolution.wrong_entries(port).values():
            on_bridge = map(topology.port, cloud.vms_on(topology.port(port.peer_id).device_id))
            vms = [vm.id for vm in on_bridge if entry.address in dict(claimed_addresses(topology, vm))]
            yield replace(Problem.of(resolution.explain_wrong_entry(port, entry), vms), kind=Kind.DEAD_END)


def _stopped_speakers(cloud: Cloud) -> Iterator[Problem]:
    """Yield a problem for each container of a BGP speaker that has a port and is stopped or has failed, and a note if it has no peer."""
    topology = cloud.topology
    for container in (container for container in topology.containers.values() if container.kind == "quagga"):
        port = topology.ports.get(container.port_id or "")
        if port is None:
            continue
        speaker = f"the BGP speaker of {names.device(topology, port.device_id)}"
        subject = names.NamedObject("container", container.id, container.id)
        if port in topology.leftover_speaker_ports:
            yield Problem(Kind.NOT_MADE, subject, f"{speaker} has no peer; its container and port are harmless leftovers", fix="", vms=[])
        elif trouble := container_trouble(topology, container, "announces nothing"):
            yield Problem(Kind.DEAD_END, subject, f"{speaker} {trouble.text}", trouble.fix, cloud.vms_behind(port.device_id))


def _unbound_trunks(cloud: Cloud) -> Iterator[Problem]:
    """Yield a problem for each VLAN-aware bridge that has a port for a trunk, but none that is bound."""
    topology = cloud.topology
    trunks = group_by((port for port in topology.ports.values() if port.role == "trunk"), lambda port: port.device_id)
    for bridge, ports in trunks.items():
        if any(port.is_bound for port in ports):
            continue
        networks = vlan_networks(ports[0].device)
        subject = names.device(topology, bridge)
        text = f"the trunk of {subject} is not bound, so VLAN {names.listing(sorted(networks))} reaches no physical machine"
        command = midonet_cli(("host", "HOST", "add", "binding", "port", "bridge", bridge, "port", ports[0].id, "interface", "INTERFACE"))
        vms = [vm for network in networks.values() for vm in cloud.vms_on(network)]
        yield Problem(Kind.DEAD_END, subject, text, advice(t"Bind it: `{command}` on an API host."), vms, nodes=[ports[0].id])


def _unannounced_networks(cloud: Cloud, vms: RunningVms, explainer: DropExplainer) -> Iterator[Problem]:
    """Yield a problem for each public network that VMs use but that their edge router does not announce over BGP.

    An edge router that announces nothing at all is reported even if no such network is found.

    Raises:
        NotSimulated: A required part of the topology was not read or cannot be simulated.
        MalformedAddress: An address in the topology is invalid.
    """
    topology = cloud.topology
    announcements = explainer.announcements
    for edge, announced in announcements.networks.items():
        vms_by_network: dict[str | None, list[str]] = defaultdict(list)
        for address, vm in _public_addresses(cloud, vms):
            network = announcements.public_network(address)
            if network and announcements.is_missing(edge, address) and _edge_of(topology, vm) == edge:
                vms_by_network[network].append(vm)
        if not announced and not vms_by_network:
            vms_by_network[None] = cloud.vms_behind(edge)
        kind = Kind.DEAD_END if announcements.is_routed_upstream(edge) else Kind.BROKEN
        for network, affected in vms_by_network.items():
            yield replace(Problem.of(explainer.explain_unannounced(edge, network), affected), kind=kind, functions=frozenset(["outside"]))


def _edge_of(topology: Topology, port_id: str) -> str:
    """Return the UUID of the edge router nearest to a VM's port."""
    return nearest_uplinks(topology, topology.ports[port_id].device_id)[0].device_id


def _public_addresses(cloud: Cloud, vms: RunningVms) -> Iterator[tuple[str, str]]:
    """Yield (public address, VM's port UUID) for each floating IP, fixed IP on an external network, and SNAT address that a VM uses."""
    neutron = cloud.topology.neutron
    for vm in vms.running:
        yield from ((floating.address, vm.port_id) for floating in floating_ips(cloud.topology, vm.port_id) if is_ipv4(floating.address))
        if cloud.topology.ports[vm.port_id].device_id in neutron.external_networks:
            yield vm.address, vm.port_id
    for router in neutron.routers.values():
        gateway = neutron.ports.get(str(router.gateway_port_id))
        if gateway and router.snat is not False:
            yield from product(filter(is_ipv4, gateway.addresses or ()), cloud.vms_using_snat(router.id))
