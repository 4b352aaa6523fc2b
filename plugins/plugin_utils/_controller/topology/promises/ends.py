# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the topology leads to is alive: pool members, service containers, and the way from the upstream routers to public addresses."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ...network.endpoint import outside
from ...network.packet import TCP, first_packet
from ...network.prefixes import MalformedAddress, is_ipv4
from ...network.service import Service
from ..alike import Group, Population
from ..audit import Kind, Problem
from ..explain import drops, names
from ..explain.remedies import remedy
from ..links import nearest_uplinks
from ..model import NotSimulated, Topology, Vip
from ..reachability import Decider
from ..simulation import Disposition, Outcome, StepKind, balancer, simulate
from .paths import TOLD_ELSEWHERE

# By service type: what it is for, and what happens without it.
_CONTAINERS = {
    "haproxy": ("the health monitors", "the states of the members are frozen"),
    "ipsec": ("the VPN", "its tunnels are down"),
    "quagga": ("the BGP speaker", "nothing is announced"),
}
_CLIENT_MAC = "02:00:00:00:00:01"


def problems(population: Population, decider: Decider) -> list[Problem]:
    """Never raises."""
    found: list[Problem] = []
    for group in population.balancers:
        with suppress(NotSimulated, MalformedAddress):
            found += _dead_members(population, group)
    with suppress(NotSimulated, MalformedAddress):
        found += _unannounced(population, decider)
    return [*found, *_stopped_containers(population)]


def _dead_members(population: Population, group: Group) -> Iterator[Problem]:
    """Each member that gets connections must be there to take them. Raises NotSimulated or MalformedAddress."""
    topology = population.topology
    router = topology.routers[group.device]
    entry = next((port for port in topology.device(group.device).ports.all() if port.peer_id), None)
    vips = [vip for vip in balancer.enabled_vips(topology, str(router.balancer_id)) if vip.address == group.first.address]
    for vip in vips if entry else ():
        packet = first_packet(_CLIENT_MAC, str(entry and entry.mac), str(outside().address), group.first.address, Service(TCP, vip.port))
        for outcome in simulate(topology, str(entry and entry.id), packet):
            member = next((step.packet for step in outcome.steps if step.kind is StepKind.BALANCE), None)
            why = _why_lost(topology, outcome) if member else ""
            if member and why:
                yield _dead_member(population, group, vip, member.destination, why)


def _why_lost(topology: Topology, outcome: Outcome) -> str:
    """Why a packet for a member does not reach a running VM, as a clause; empty if it does, or may."""
    ending = outcome.endings[0]
    if outcome.disposition is Disposition.DELIVERED:
        stopped = all(topology.port(delivery.port).active is False for delivery in outcome.deliveries)
        return f"{names.port(topology, str(ending.port))} is not active" if stopped else ""
    depends_on_client = ending.rule is not None and ending.packet.source == outside().address
    if outcome.disposition is not Disposition.DROPPED or depends_on_client or ending.reason in TOLD_ELSEWHERE:
        return ""
    return drops.explain(topology, ending, outcome.steps).text


def _dead_member(population: Population, group: Group, vip: Vip, address: str, why: str) -> Problem:
    pool = str(vip.pool_id)
    member = next(part for part in balancer.members_up(population.topology, pool) if part.address == address)
    text = f"the connections to {vip.address}:{vip.port} that go to member {address} are lost: {why}"
    fix = remedy("Bring the member back, or take it out of the pool: see `neutron lbaas-member-list {}`.", pool)
    subject = names.Named("pool member", member.id, address)
    return Problem(Kind.DEAD_END, subject, text, fix, population.cloud.behind(group.device), nodes=[member.id])


def _stopped_containers(population: Population) -> Iterator[Problem]:
    topology = population.topology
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
        with suppress(NotSimulated):
            yield Problem(
                Kind.DEAD_END,
                names.Named("container", container.id, container.id),
                text,
                fix,
                population.cloud.behind(port.device_id),
            )


def _unannounced(population: Population, decider: Decider) -> Iterator[Problem]:
    """Raises NotSimulated or MalformedAddress."""
    announcements = decider.announcements
    for edge, announced in announcements.networks.items():
        missing: dict[str | None, list[str]] = defaultdict(list)
        for group in population.vms:
            is_behind_edge = any(uplink.device_id == edge for uplink in nearest_uplinks(population.topology, group.device))
            for address in _public_addresses(population, group) if is_behind_edge else ():
                network = announcements.public_network(address)
                if network and announcements.is_missing(edge, address):
                    missing[network] += group.ports
        if not announced and not missing:
            missing[None] = population.cloud.behind(edge)
        for network, vms in missing.items():
            yield replace(Problem.of(decider.explain_unannounced(edge, network), vms), kind=Kind.BROKEN, function="outside")


def _public_addresses(population: Population, group: Group) -> list[str]:
    """Those that the group's VMs leave with."""
    addresses = [floating for member in group.members for floating in member.floating]
    gateways = [str(port.address) for port in population.realms.gateways.get(group.realm, ()) if is_ipv4(port.address)]
    return addresses or gateways or [member.address for member in group.members]
