# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a connectivity test creates, which hosts exchange packets, and the parameters of its commands (roles/connectivity/commands.yml)."""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import combinations, product

from msgspec import Struct

from ....module_utils._host.collector.command import is_word
from ..fleet.hosts import Host
from ..fleet.index import Fleet
from ..fleet.overlay.pings import FULL_MESH, sample
from ..model import UUID
from ..network import ip
from ..record.record import COLLECTED
from ..texts import t
from ..topology.model import Port, group_by

# So that the only host of a small rack need not serve every host of a large one.
_MAX_PEERS_PER_RACK = 4

# As in roles/connectivity/files/objects.py.
_GATEWAYS = {"a": ip.parse_address("198.18.0.1"), "b": ip.parse_address("198.19.0.1")}
_PREFIX_LENGTH = 16
NONE = "none"  # the collector takes no empty parameter


class CannotTest(Exception):
    """The message is one line for the operator."""


class Agent(Struct, frozen=True):
    """A host in the test, with an endpoint on each of the test networks (sides) "a" and "b".

    number: the offset of its test addresses from the gateway's. subnets: the network of each of the host's own addresses.
    """

    host_id: str
    number: int
    subnets: dict[str, str]

    def address(self, side: str) -> str:
        return str(_GATEWAYS[side] + self.number)

    @property
    def addresses(self) -> str:
        return f"{self.address('a')}@{self.address('b')}"


class ExternalPort(Struct, frozen=True):
    """The port on the external network, the host that gets it, and the interfaces of the router's uplinks by host ID."""

    host: str
    bridge: str
    router: str
    address: str
    prefix_length: int
    gateway: str
    uplinks: dict[str, list[str]]


class Plan(Struct, frozen=True):
    """run: seven hexadecimal digits, which are in all names and IDs. api_host: empty if none answered."""

    run: str
    api_host: str
    agents: dict[str, Agent]
    external: ExternalPort | None

    def hosts_parameter(self) -> list[str]:
        return [f"{agent.host_id}@{agent.addresses}" for agent in self.agents.values()]

    def external_parameter(self) -> str:
        port = self.external
        return f"{self.agents[port.host].host_id}@{port.bridge}@{port.router}@{port.address}" if port else NONE

    def endpoints_parameter(self, host: str) -> list[str]:
        """SIDE@ADDRESS@PREFIX_LENGTH@GATEWAY for each of the host's endpoints. Side "x" is the external network."""
        endpoints = [f"{side}@{self.agents[host].address(side)}@{_PREFIX_LENGTH}@{gateway}" for side, gateway in _GATEWAYS.items()]
        port = self.external
        if port and port.host == host:
            endpoints.append(f"x@{port.address}@{port.prefix_length}@{port.gateway}")
        return endpoints

    def uplinks_parameter(self, host: str) -> list[str]:
        """Return INTERFACE@EXTERNAL_ADDRESS for each uplink that the host observes."""
        port = self.external
        uplinks = [f"{interface}@{port.address}" for interface in port.uplinks.get(self.agents[host].host_id, ())] if port else []
        return uplinks or [NONE]


def plan_test(fleet: Fleet, external_address: str, left_out: Container[str] = ()) -> tuple[Plan, dict[str, str]]:
    """The plan from the facts of round 1, and for each agent host that cannot take part, the reason. Raises CannotTest."""
    in_service = [host for host in fleet.agents if host.name not in left_out]
    blockers = {host.name: blocker for host in in_service if (blocker := _blocker(fleet, host))}
    usable = [host for host in in_service if host.name not in blockers]
    if not usable:
        raise CannotTest(next(iter(blockers.values()), t("connectivity.no_agent")))
    agents = {host.name: Agent(str(host.host_id), number, _subnets(host)) for number, host in enumerate(usable, 1)}
    external = _external_port(fleet, usable, external_address) if external_address else None
    return Plan(secrets.token_hex(4)[:7], _api_host(fleet), agents, external), blockers


def _api_host(fleet: Fleet) -> str:
    """The host that makes the test's objects: if possible, one whose API has accepted our login. Empty if none answered."""
    responsive = [host for host in fleet.in_group("api") if host.info["answer"] in COLLECTED]
    if not responsive:
        return ""
    return max(responsive, key=lambda host: (_can_use_api(host), host.name == fleet.topology.origin.host)).name


def _can_use_api(host: Host) -> bool:
    login = host.api["login"]
    return bool(login and login["accepted"] and host.api["reads_database"])


def _blocker(fleet: Fleet, host: Host) -> str:
    """Why the host cannot take part in the test; empty if it can."""
    if host.info["answer"] not in COLLECTED:
        return t("connectivity.silent")
    if host.info["uid"]:
        return t("connectivity.needs_root")
    if not host.host_id or not UUID.fullmatch(host.host_id):
        return t("connectivity.no_host_id")
    if fleet.member(host.host_id) != host.name:
        return t("connectivity.no_identity")
    return ""


def _subnets(host: Host) -> dict[str, str]:
    return {source.address: ip.subnet(source.address, source.prefix_length) for source in host.sources}


def _external_port(fleet: Fleet, usable: list[Host], address: str) -> ExternalPort:
    ports = list(fleet.topology.ports.values())
    bridge_of = {port.id: port.device_id for port in ports if port.kind == "bridge"}
    gateway = _external_gateway(ports, bridge_of, address)
    bridge = bridge_of[str(gateway.peer_id)]
    if any(port.address == address and bridge_of.get(port.peer_id or "") == bridge for port in ports):
        raise CannotTest(t("connectivity.address_of_router", address=address))
    # Prefer a running agent, then a host that is not a gateway: from a gateway, packets would not cross a tunnel as those of VMs do.
    host = min(usable, key=lambda host: (not host.agent["running"], host.is_in("gateway")))
    prefix_length = ip.parse_network(str(gateway.network)).prefixlen
    uplinks = _uplinks_by_host(ports, gateway.device_id)
    return ExternalPort(host.name, str(bridge), gateway.device_id, address, prefix_length, str(gateway.address), uplinks)


def _uplinks_by_host(ports: list[Port], router: str) -> dict[str, list[str]]:
    uplinks: dict[str, list[str]] = {}
    for port in filter(_is_uplink, ports):
        if port.device_id == router and port.interface and is_word(port.interface):
            uplinks.setdefault(str(port.host_id), []).append(port.interface)
    return uplinks


def _external_gateway(ports: list[Port], bridge_ports: Container[str], address: str) -> Port:
    """The router port that is the gateway for `address`. Only routers with an uplink count, because tenants may use the same range."""
    edge_routers = {port.device_id for port in filter(_is_uplink, ports)}
    for port in ports:
        if port.device_id in edge_routers and port.peer_id in bridge_ports and _is_gateway_of(port, address):
            return port
    raise CannotTest(t("connectivity.no_external_network", address=address))


def _is_uplink(port: Port) -> bool:
    return port.kind == "router" and bool(port.host_id) and not port.container_id


def _is_gateway_of(port: Port, address: str) -> bool:
    subnet, number = ip.ipv4_range(port.network or ""), ip.ipv4(address)
    if subnet is None or number is None:
        return False
    host_addresses = subnet[1:-1]
    return ip.is_in_network(port.network, port.address) and number in host_addresses


class Member(Struct, frozen=True, order=True):
    """A host in one of its tunnel zones."""

    host: str
    zone: str
    rack: str


def choose_peers(members: Iterable[Member], gateways: Container[str] = ()) -> dict[str, list[str]]:
    """Choose each host's peers: all in a small zone; in a large one every gateway, two in its own rack and one in each other rack.

    Both hosts of a pair send to each other.
    """
    distinct = sorted(set(members))
    peers: dict[str, set[str]] = {member.host: set() for member in distinct}
    for zone_members in group_by(distinct, lambda member: member.zone).values():
        hosts = [member.host for member in zone_members]
        to_gateways = product(hosts, [host for host in hosts if host in gateways])
        for one, other in (*_pairs(zone_members), *to_gateways):
            peers[one].add(other)
            peers[other].add(one)
    return {host: sorted(others - {host}) for host, others in peers.items()}


def _pairs(members: Sequence[Member]) -> Iterator[tuple[str, str]]:
    if len(members) <= FULL_MESH:
        yield from combinations([member.host for member in members], 2)
        return
    racks: dict[str, list[str]] = defaultdict(list)
    for member in members:
        racks[member.rack].append(member.host)
    # Racks are sampled too if there are many: where each host has a routed subnet of its own, there are as many racks as hosts.
    for rack, other_racks in sample(sorted(racks)).items():
        hosts = racks[rack]
        yield from zip(hosts, [*hosts[1:], hosts[0]], strict=True)
        for other_rack in other_racks:
            yield from _across(hosts, racks[other_rack])


def _across(one: Sequence[str], other: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Pair the hosts of two racks. A host of the smaller one gets at most _MAX_PEERS_PER_RACK peers; any surplus stays unpaired."""
    smaller, larger = sorted((one, other), key=len)
    return zip(list(smaller) * _MAX_PEERS_PER_RACK, larger, strict=False)
