# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which devices lie on the way of some questions, so that only their routes, rules and tables are requested."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from .....module_utils._host.collector.command import is_word
from ...network.endpoint import Endpoint
from ...network.packet import ICMP, TCP, UDP
from ..explain.security_groups import groups_of
from ..index import NotSimulated, Port, VirtualTopology, group_by
from ..links import device_of, floating_ips, nearest_uplinks, neighbours, shortest_paths
from .question import Question, destination_address
from .round_trip import ask

# With the lists and the logins, a trace stays within 60 requests.
REQUESTS_PER_QUESTION = 38
_MOST_NEARBY_BRIDGES = 4
_NEED_DHCP = ("dhcp", "metadata")  # the route to the metadata service comes by DHCP


class _Way(NamedTuple):
    """devices: those on the shortest way; others: where else the packet may go; ports: the bound ports at which it may begin or end."""

    devices: list[str]
    others: list[str]
    ports: list[Port]


Params = dict[str, list[str] | str]


def way_params(topology: VirtualTopology, questions: Sequence[Question]) -> Params:
    """The parameters of the command topology.way. The host follows jumps and groups itself, and stops at the limit of requests."""
    devices: list[str] = []
    others: list[str] = []
    ports: list[Port] = []
    for question in questions:
        way = _way(topology, question)
        devices += way.devices
        others += way.others
        ports += way.ports
    # Without Neutron's subnets, only DHCP tells a VM's gateway.
    asking_dhcp = [question for question in questions if question.destination.kind in _NEED_DHCP or not topology.neutron["subnets"]]
    return {
        "way_requests": str(REQUESTS_PER_QUESTION * len(questions)),
        "way_routers": _routers_to_read(topology, devices),
        "way_bridges": _bridges(topology, devices),
        "way_end_bridges": _bridges(topology, (port["device"] for port in ports)),
        "way_dhcp_bridges": _words(device_of(topology, question.source) for question in asking_dhcp),
        "way_balancers": "yes" if _has_balancer(topology, devices) else "no",
        "way_chains": _words([*_port_chains(ports), *_device_chains(topology, devices)]),
        "way_skipped_chains": _words(_only_for_replies(topology, questions)),
        "way_other_routers": _routers_to_read(topology, others),
        "way_other_bridges": _bridges(topology, others),
        "way_other_chains": _words(_device_chains(topology, others)),
    }


def further_params(topology: VirtualTopology, questions: Sequence[Question]) -> Params | None:
    """For another call of topology.way: what the answers turned out to need, such as the chains of a pool member. None if nothing."""
    round_trips = (round_trip for question in questions for round_trip in ask(topology, question).round_trips)
    unread = [round_trip.unread.split("/") for round_trip in round_trips if round_trip.unread]
    if not unread:
        return None
    wanted = group_by(unread, lambda path: path[3] if len(path) > 3 else path[1])

    def ids(kind: str) -> list[str]:
        return [path[2] for path in wanted.get(kind, ())]

    ports = [port for port in topology.ports.values() if port["out_filter"] in ids("rules")]
    router_chains = [chain for router in ids("routes") for chain in topology.filters_of(router)]
    return {
        **way_params(topology, []),
        "way_requests": str(REQUESTS_PER_QUESTION * len(questions)),
        "way_routers": _words(ids("routes")),
        "way_bridges": _words(ids("arp_table")),
        "way_end_bridges": _words(ids("mac_table")),
        "way_dhcp_bridges": _words(ids("dhcp")),
        "way_balancers": "yes" if "load_balancers" in wanted else "no",
        "way_chains": _words([*ids("rules"), *_port_chains(ports), *router_chains]),
        "way_skipped_chains": _words(filter(topology.has_rules_of, topology.chain_names)),
    }


def _bridges(topology: VirtualTopology, devices: Iterable[str | None]) -> list[str]:
    return _words(device for device in devices if device in topology.bridges)


def _has_balancer(topology: VirtualTopology, devices: Iterable[str]) -> bool:
    return any(topology.routers[device]["load_balancer"] for device in devices if device in topology.routers)


def _only_for_replies(topology: VirtualTopology, questions: Sequence[Question]) -> list[str | None]:
    """The chains of security groups that only replies would come to. A port accepts a tracked reply before it jumps to them."""
    needed: set[str | None] = set()
    for_replies: list[str | None] = []
    for source, destination, service in questions:
        needed.update(_group_chains(topology, source, "OS_SG_EGRESS"), _group_chains(topology, destination, "OS_SG_INGRESS"))
        backwards = [*_group_chains(topology, source, "OS_SG_INGRESS"), *_group_chains(topology, destination, "OS_SG_EGRESS")]
        if service.protocol in (ICMP, TCP, UDP) and destination.kind != "address":
            for_replies += backwards
        else:
            needed.update(backwards)
    return [chain for chain in for_replies if chain not in needed]


def _group_chains(topology: VirtualTopology, end: Endpoint, role: str) -> list[str | None]:
    return [topology.chain_for(role, group) for group in groups_of(topology, end.port)]


def _way(topology: VirtualTopology, question: Question) -> _Way:
    try:
        return _find_way(topology, question)
    except NotSimulated:  # the answer will say what is missing
        return _Way([], [], [])


def _find_way(topology: VirtualTopology, question: Question) -> _Way:
    source, destination, _service = question
    ports = [topology.port(end.port) for end in (source, destination) if end.port]
    if destination.kind == "address":
        ports += _holders(topology, question)
    anchor = str(ports[0]["device"]) if ports else ""
    paths = shortest_paths(topology, anchor)
    uplinks = nearest_uplinks(topology, anchor)
    if "outside" in (source.kind, destination.kind):
        ports += uplinks
    goals = [*_devices_at(topology, ports), *_translating_routers(topology, question), *_gateway(topology, anchor)]
    devices = [device for goal in goals for device in paths.get(goal, [goal])]
    others = paths.get(str(uplinks[0]["device"]), []) if uplinks else []
    if destination.kind == "address":  # routes decide where that is, so the first call is spent on what is near
        others = [device for router in _gateway(topology, anchor) for device in neighbours(topology, router)][:_MOST_NEARBY_BRIDGES]
    return _Way(devices, others, ports)


def _devices_at(topology: VirtualTopology, ports: Sequence[Port]) -> list[str]:
    """The devices of these ports and of their peers."""
    return [str(port["device"]) for port in (*ports, *map(topology.peer, ports)) if port]


def _gateway(topology: VirtualTopology, bridge: str) -> list[str]:
    """A network's first router, if it has one. An external network can have thousands."""
    return [router for router in neighbours(topology, bridge) if not _has_balancer(topology, [router])][:1]


def _translating_routers(topology: VirtualTopology, question: Question) -> list[str]:
    """Traffic to a floating IP passes its router even between neighbours."""
    dialled = destination_address(topology, question)
    floating = floating_ips(topology, question.destination.port)
    return [ip["router"] for ip in floating if ip["router"] and ip["address"] == dialled]


def _holders(topology: VirtualTopology, question: Question) -> list[Port]:
    """The ports that Neutron gave an address to, those on the sender's network first."""
    wanted = question.destination.address
    holders = [port for port in topology.neutron_ports.values() if wanted in (port["addresses"] or ()) and port["id"] in topology.ports]
    holders.sort(key=lambda port: port["network"] != device_of(topology, question.source))
    return [topology.ports[port["id"]] for port in holders[:1]]


def _port_chains(ports: Iterable[Port]) -> list[str | None]:
    return [chain for port in ports for chain in (port["in_filter"], port["out_filter"])]


def _device_chains(topology: VirtualTopology, devices: Sequence[str]) -> list[str | None]:
    """The chains of these devices, and of the links between them."""
    chains: list[str | None] = []
    for device in dict.fromkeys(devices):
        peers = [(port, topology.peer(port)) for port in topology.ports_of(device)]
        links = [port for port, peer in peers if peer and peer["device"] in devices]
        chains += [*topology.filters_of(device), *_port_chains(links)]
    return chains


def _routers_to_read(topology: VirtualTopology, devices: Iterable[str]) -> list[str]:
    return _words(device for device in devices if device in topology.routers and not topology.was_read(f"/routers/{device}/routes"))


def _words(ids: Iterable[str | None]) -> list[str]:
    """IDs as a command's parameter, which cannot be empty."""
    return [uuid for uuid in dict.fromkeys(ids) if uuid and is_word(uuid)] or ["none"]
