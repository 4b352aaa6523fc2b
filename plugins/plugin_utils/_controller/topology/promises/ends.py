# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the topology leads to is alive: pool members, service containers, and the way from the upstream routers to public addresses."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress

from ...network.endpoint import outside
from ...network.packet import TCP, first_packet
from ...network.prefixes import MalformedAddress, contains, is_ipv4
from ...network.service import Service
from ..alike import ANYWHERE, Group, Population
from ..audit import Kind, Problem
from ..explain import drops, names
from ..explain.remedies import midonet_cli, remedy
from ..index import BalancerPart, NotSimulated, VirtualTopology
from ..links import nearest_uplinks, subnet_of
from ..simulation import Disposition, Outcome, StepKind, balancer, simulate
from .paths import TOLD_ELSEWHERE

# By service type: what it is for, and what happens without it.
_CONTAINERS = {
    "haproxy": ("the health monitors", "the states of the members are frozen"),
    "ipsec": ("the VPN", "its tunnels are down"),
    "quagga": ("the BGP speaker", "nothing is announced"),
}
_CLIENT_MAC = "02:00:00:00:00:01"


def problems(population: Population) -> list[Problem]:
    """Never raises."""
    found: list[Problem] = []
    for group in population.balancers:
        with suppress(NotSimulated, MalformedAddress):
            found += _dead_members(population, group)
    with suppress(NotSimulated, MalformedAddress):
        found += _unannounced(population)
    return [*found, *_stopped_containers(population)]


def _dead_members(population: Population, group: Group) -> Iterator[Problem]:
    """Each member that gets connections must be there to take them. Raises NotSimulated or MalformedAddress."""
    topology = population.topology
    router = topology.routers[group.device]
    entry = next((port for port in topology.ports_of(group.device) if port["peer"]), None)
    vips = [vip for vip in balancer.enabled_vips(topology, str(router["load_balancer"])) if vip["address"] == group.first.address]
    for vip in vips if entry else ():
        packet = first_packet(
            _CLIENT_MAC, str(entry and entry["mac"]), str(outside().address), group.first.address, Service(TCP, vip["port"])
        )
        for outcome in simulate(topology, str(entry and entry["id"]), packet):
            member = next((step.packet for step in outcome.steps if step.kind is StepKind.BALANCE), None)
            why = _why_lost(topology, outcome) if member else ""
            if member and why:
                yield _dead_member(population, group, vip, member.destination, why)


def _why_lost(topology: VirtualTopology, outcome: Outcome) -> str:
    """Why a packet for a member does not reach a running VM, as a clause; empty if it does, or may."""
    ending = outcome.endings[0]
    if outcome.disposition is Disposition.DELIVERED:
        stopped = all(topology.port(delivery.port)["active"] is False for delivery in outcome.deliveries)
        return f"{names.port(topology, str(ending.port))} is not active" if stopped else ""
    depends_on_client = ending.rule is not None and ending.packet.source == outside().address
    if outcome.disposition is not Disposition.DROPPED or depends_on_client or ending.reason in TOLD_ELSEWHERE:
        return ""
    return drops.explain(topology, ending, outcome.steps).text


def _dead_member(population: Population, group: Group, vip: BalancerPart, address: str, why: str) -> Problem:
    pool = str(vip["pool"])
    member = next(part for part in balancer.members_up(population.topology, pool) if part["address"] == address)
    text = f"the connections to {vip['address']}:{vip['port']} that go to member {address} are lost: {why}"
    fix = remedy("Bring the member back, or take it out of the pool: see `neutron lbaas-member-list {}`.", pool)
    subject = names.Named("pool member", member["id"], address)
    return Problem(Kind.DEAD_END, subject, text, fix, population.cloud.behind(group.device), nodes=[member["id"]])


def _stopped_containers(population: Population) -> Iterator[Problem]:
    topology = population.topology
    for container in topology.facts.get("containers") or ():
        port = topology.ports.get(container["port"] or "")
        if port is None or container["status"] not in ("stopped", "error"):
            continue
        purpose, effect = _CONTAINERS.get(str(container["kind"]), (str(container["kind"]), "its service is down"))
        device = names.device(topology, str(port["device"]))
        host = container["host_id"] and names.host(topology, container["host_id"])
        state = f"is in state {str(container['status']).upper()} on {host}" if host else "runs on no host"
        said = f" ({container['message'].splitlines()[0]})" if container["message"] and container["message"].strip() else ""
        text = f"the container for {purpose} of {device} {state}{said}, so {effect}"
        fix = f"Search the agent's log on {host} for it." if host else "Check that a host with a container weight above 0 is alive."
        with suppress(NotSimulated):
            yield Problem(
                Kind.DEAD_END,
                names.Named("container", container["id"], container["id"]),
                text,
                fix,
                population.cloud.behind(str(port["device"])),
            )


def _unannounced(population: Population) -> Iterator[Problem]:
    """An edge that has only BGP gets no traffic for what it does not announce. Raises NotSimulated or MalformedAddress."""
    topology = population.topology
    announced = _announced_by(topology)
    missing: dict[tuple[str, str], list[str]] = defaultdict(list)
    for group in population.vms if announced else ():
        edges = {str(uplink["device"]) for uplink in nearest_uplinks(topology, group.device)} & announced.keys()
        for edge, address in ((edge, address) for edge in edges for address in _public_addresses(population, group)):
            subnet = _subnet_of_edge(topology, edge, address)
            if subnet and not any(contains(prefix, address) for prefix in announced[edge]):
                missing[edge, subnet] += group.ports
    for (edge, subnet), vms in missing.items():
        subject = names.device(topology, edge)
        text = f"{subject} does not announce {subnet} to its BGP peers, so nothing from outside reaches the addresses in it"
        command = midonet_cli(("router", edge, "add", "bgp-network", "net", subnet))
        fix = remedy("Unless the upstream routers have a static route to it, announce it: `{}` on an API host.", command)
        yield Problem(Kind.BROKEN, subject, text, fix, vms, cli_query=("router", edge, "list", "bgp-network"))


def _announced_by(topology: VirtualTopology) -> dict[str, list[str]]:
    """The networks of each router of 5.x that announces some, and has no static default route."""
    announced = defaultdict(list)
    for listed in topology.facts["bgp_networks"] or ():
        if listed["router"] and is_ipv4(listed["network"]):
            announced[listed["router"]].append(str(listed["network"]))

    def has_static_default(router: str) -> bool:
        return any(
            route["destination"] == ANYWHERE and route["type"] == "normal" and not route["learned"] for route in topology.routes(router)
        )

    return {router: networks for router, networks in announced.items() if not has_static_default(router)}


def _public_addresses(population: Population, group: Group) -> list[str]:
    """Those that the group's VMs leave with."""
    addresses = [floating for member in group.members for floating in member.floating]
    gateways = [str(port["address"]) for port in population.realms.gateways.get(group.realm, ()) if is_ipv4(port["address"])]
    return addresses or gateways or [member.address for member in group.members]


def _subnet_of_edge(topology: VirtualTopology, edge: str, address: str) -> str | None:
    """Neutron's subnet that holds an address, on a network that routers have their gateways on and that the edge is linked to."""
    peers = filter(None, map(topology.peer, topology.ports_of(edge)))
    subnets = (subnet_of(topology, peer["device"], address) for peer in peers if peer["device"] in topology.external_networks)
    return next((subnet["prefix"] for subnet in subnets if subnet), None)
