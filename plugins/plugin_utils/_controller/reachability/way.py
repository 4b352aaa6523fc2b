# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which devices lie on the way of some questions, so that only their routes, rules and tables are requested."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ....module_utils._host.collector.command import is_word
from ..simulation.topology import NotSimulated, Port, VirtualTopology
from .ends import Question, destination_address, device_of, floating_ips, nearest_uplinks, neighbours, shortest_paths

# With the lists and the logins, a trace stays within 60 requests.
REQUESTS_PER_QUESTION = 38
_MOST_OTHER_DEVICES = 10
_NEED_DHCP = ("dhcp", "metadata")  # the route to the metadata service comes by DHCP


class _Way(NamedTuple):
    """devices: those on the shortest way; others: where else the packet may go; ports: the bound ports at which it may begin or end."""

    devices: list[str]
    others: list[str]
    ports: list[Port]


def way_params(topology: VirtualTopology, questions: Sequence[Question]) -> dict[str, list[str] | str]:
    """The parameters of the command topology.way. The host follows jumps and groups itself, and stops at the limit of requests."""
    ways = [_way(topology, question) for question in questions]
    devices = [device for way in ways for device in way.devices]
    others = [device for way in ways for device in way.others]
    ports = [port for way in ways for port in way.ports]
    end_bridges = [str(port["device"]) for port in ports if port["kind"] == "bridge"]
    # Without Neutron's subnets, only DHCP tells a VM's gateway.
    asking_dhcp = [question for question in questions if question.destination.kind in _NEED_DHCP or not topology.neutron["subnets"]]
    has_balancer = any(topology.routers[device]["load_balancer"] for device in devices if device in topology.routers)
    return {
        "way_requests": str(REQUESTS_PER_QUESTION * len(questions)),
        "way_routers": _routers_to_read(topology, devices),
        "way_bridges": _words(device for device in devices if device in topology.bridges),
        "way_end_bridges": _words(end_bridges),
        "way_dhcp_bridges": _words(device_of(topology, question.source) for question in asking_dhcp),
        "way_balancers": "yes" if has_balancer else "no",
        "way_chains": _words([*_port_chains(ports), *_device_chains(topology, devices)]),
        "way_other_routers": _routers_to_read(topology, others),
        "way_other_bridges": _words(device for device in others if device in topology.bridges),
        "way_other_chains": _words(_device_chains(topology, others)),
    }


def _way(topology: VirtualTopology, question: Question) -> _Way:
    try:
        return _find_way(topology, question)
    except NotSimulated:  # the answer will say what is missing
        return _Way([], [], [])


def _find_way(topology: VirtualTopology, question: Question) -> _Way:
    source, destination, _service = question
    vm_ports = [topology.port(end.port) for end in (source, destination) if end.port]
    ports = vm_ports if destination.kind != "address" else [*vm_ports, *_holders(topology, question)]
    anchor = str(ports[0]["device"]) if ports else ""
    paths = shortest_paths(topology, anchor)
    uplinks = nearest_uplinks(topology, anchor)
    if "outside" in (source.kind, destination.kind):
        ports = [*ports, *uplinks]
    goals = [*(str(port["device"]) for port in ports), *_translating_routers(topology, question)]
    goals += [str(peer["device"]) for peer in filter(None, map(topology.peer, ports))]
    if destination.kind in ("metadata", "address"):
        goals += neighbours(topology, anchor)[:_MOST_OTHER_DEVICES]
    devices = [device for goal in goals for device in paths.get(goal, [goal])]
    towards_uplink = paths.get(str(uplinks[0]["device"]), []) if uplinks else []
    others = [*towards_uplink, *neighbours(topology, anchor)[:_MOST_OTHER_DEVICES]]
    return _Way(devices, others, ports)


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
