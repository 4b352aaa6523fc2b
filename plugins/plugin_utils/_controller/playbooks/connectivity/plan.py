# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a connectivity test: the objects to create, the hosts that exchange packets, and the parameters of its commands.

The commands are in roles/connectivity/commands.yml.
"""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import combinations, product

from msgspec import Struct

from .....module_utils._host.collector.command import is_word
from ...fleet.hosts import Host
from ...fleet.index import Fleet
from ...fleet.overlay.pings import FULL_MESH, ring_peers
from ...grouping import group_by
from ...model import UUID
from ...network import ip
from ...record.record import COLLECTED
from ...topology.model import Port

# Without this limit, the only host of a small rack would be paired with every host of a large rack.
_MAX_PEERS_PER_RACK = 4

# The gateway of each test network. Keep in step with roles/connectivity/files/objects.py.
_GATEWAYS = {"a": ip.parse_address("198.18.0.1"), "b": ip.parse_address("198.19.0.1")}
_PREFIX_LENGTH = 16
EMPTY_PARAMETER = "none"  # a placeholder, because the collector rejects empty parameters


class CannotTest(Exception):
    """Raised when the test cannot run. The message is one line for the operator."""


class Agent(Struct, frozen=True):
    """A host in the test, with an endpoint on each of the two test networks, called sides "a" and "b".

    Attributes:
        host_id: The host's UUID in NSDB.
        address_offset: The offset of its test addresses from the gateway's address.
        subnets: The subnet of each of the host's real IPv4 addresses, by address.
    """

    host_id: str
    address_offset: int
    subnets: dict[str, str]

    def address(self, side: str) -> str:
        """Return the host's IP address on test network "a" or "b"."""
        return str(_GATEWAYS[side] + self.address_offset)

    @property
    def addresses(self) -> str:
        """Both test addresses as one parameter, such as "198.18.0.2@198.19.0.2"."""
        return f"{self.address('a')}@{self.address('b')}"


class ExternalPort(Struct, frozen=True):
    """The test port on the cloud's external network.

    Attributes:
        host: The inventory name of the host to bind the port to.
        bridge: The UUID of the external network's bridge.
        router: The UUID of the edge router.
        gateway: The router's address on the external network.
        uplinks: The interface names of the router's uplinks, by host ID.
    """

    host: str
    bridge: str
    router: str
    address: str
    prefix_length: int
    gateway: str
    uplinks: dict[str, list[str]]


class Plan(Struct, frozen=True):
    """The hosts and objects of one connectivity test.

    Attributes:
        run: Seven hexadecimal digits that appear in the names and IDs of all test objects.
        api_host: The host that creates the objects; empty if no API host responded.
        agents: The participating hosts, by inventory name.
        external: None if external connectivity is not tested.
    """

    run: str
    api_host: str
    agents: dict[str, Agent]
    external: ExternalPort | None

    def hosts_parameter(self) -> list[str]:
        """Return HOST_ID@ADDRESS_A@ADDRESS_B for each participating host."""
        return [f"{agent.host_id}@{agent.addresses}" for agent in self.agents.values()]

    def external_parameter(self) -> str:
        """Return HOST_ID@BRIDGE@ROUTER@ADDRESS for the external port, or "none" if the test has no such port."""
        port = self.external
        return f"{self.agents[port.host].host_id}@{port.bridge}@{port.router}@{port.address}" if port else EMPTY_PARAMETER

    def endpoints_parameter(self, host: str) -> list[str]:
        """Return SIDE@ADDRESS@PREFIX_LENGTH@GATEWAY for each of the host's endpoints.

        Sides "a" and "b" are the test networks, and "x" is the external network.
        """
        endpoints = [f"{side}@{self.agents[host].address(side)}@{_PREFIX_LENGTH}@{gateway}" for side, gateway in _GATEWAYS.items()]
        port = self.external
        if port and port.host == host:
            endpoints.append(f"x@{port.address}@{port.prefix_length}@{port.gateway}")
        return endpoints

    def uplinks_parameter(self, host: str) -> list[str]:
        """Return INTERFACE@EXTERNAL_ADDRESS for each uplink that the host must observe, or ["none"] if it has none."""
        port = self.external
        if not port:
            return [EMPTY_PARAMETER]
        interfaces = port.uplinks.get(self.agents[host].host_id, ())
        return [f"{interface}@{port.address}" for interface in interfaces] or [EMPTY_PARAMETER]


def plan_test(fleet: Fleet, external_address: str, left_out: Container[str] = ()) -> tuple[Plan, dict[str, str]]:
    """Plan a connectivity test from the facts of the first collection round.

    Args:
        external_address: The IP address for a test port on the external network; empty to skip that part of the test.
        left_out: The names of hosts that are out of service.

    Returns:
        The plan, and a map from each agent host that cannot take part to the reason.

    Raises:
        CannotTest: No host can take part, or the external address is unusable.
    """
    in_service = [host for host in fleet.agents if host.name not in left_out]
    reason_by_excluded_host = {host.name: reason for host in in_service if (reason := _reason_to_exclude(fleet, host))}
    usable = [host for host in in_service if host.name not in reason_by_excluded_host]
    if not usable:
        raise CannotTest(next(iter(reason_by_excluded_host.values()), "no host of this run has an agent"))
    agents = {host.name: Agent(str(host.host_id), number, _subnets(host)) for number, host in enumerate(usable, 1)}
    external = _external_port(fleet, usable, external_address) if external_address else None
    run_id = secrets.token_hex(4)[:7]
    return Plan(run_id, _api_host(fleet), agents, external), reason_by_excluded_host


def _api_host(fleet: Fleet) -> str:
    """Choose the API host that creates the test's objects, or return "" if none responded.

    Prefer a host whose API accepted our login, and then the host that read the topology.
    """
    responsive = [host for host in fleet.in_group("api") if host.info["answer"] in COLLECTED]
    if not responsive:
        return ""
    return max(responsive, key=lambda host: (_can_use_api(host), host.name == fleet.topology.origin.host)).name


def _can_use_api(host: Host) -> bool:
    """Return whether the host's MidoNet API accepted our login and can read NSDB."""
    login = host.api["login"]
    return bool(login and login["accepted"] and host.api["reads_database"])


def _reason_to_exclude(fleet: Fleet, host: Host) -> str:
    """Return the reason why the host cannot take part in the test, or "" if it can."""
    if host.info["answer"] not in COLLECTED:
        return "the host did not respond"
    if host.info["uid"]:  # the commands did not run as root
        return "it needs root (--become)"
    if not host.host_id or not UUID.fullmatch(host.host_id):
        return "the host's ID could not be read"
    if fleet.name_by_host_id(host.host_id) != host.name:  # the ID is not unique to this host
        return "the host has no ID of its own in NSDB"
    return ""


def _subnets(host: Host) -> dict[str, str]:
    """Map each of the host's IPv4 addresses to its subnet."""
    return {source.address: ip.subnet(source.address, source.prefix_length) for source in host.source_addresses}


def _external_port(fleet: Fleet, usable: list[Host], address: str) -> ExternalPort:
    """Plan a test port with this address on the external network, and choose one of the usable hosts for it.

    Raises:
        CannotTest: No external network contains the address, or a router on that network already uses it.
    """
    ports = list(fleet.topology.ports.values())
    bridge_by_port = {port.id: port.device_id for port in ports if port.kind == "bridge"}
    gateway = _external_gateway(ports, bridge_by_port, address)
    bridge = bridge_by_port[str(gateway.peer_id)]
    if any(port.address == address and bridge_by_port.get(port.peer_id or "") == bridge for port in ports):
        raise CannotTest(f"{address} is in use: a router has it")
    # Prefer a running agent, then a host that is not a gateway: from a gateway, packets would not cross a tunnel as those of VMs do.
    host = min(usable, key=lambda host: (not host.agent["running"], host.is_in("gateway")))
    prefix_length = ip.parse_network(str(gateway.network)).prefixlen
    uplinks = _uplinks_by_host(ports, gateway.device_id)
    return ExternalPort(host.name, str(bridge), gateway.device_id, address, prefix_length, str(gateway.address), uplinks)


def _uplinks_by_host(ports: list[Port], router: str) -> dict[str, list[str]]:
    """Return the interface names of a router's uplinks by host ID, skipping names that are unsafe as command parameters."""
    uplinks: dict[str, list[str]] = {}
    for port in (port for port in ports if port.is_uplink):
        if port.device_id == router and port.interface and is_word(port.interface):
            uplinks.setdefault(str(port.host_id), []).append(port.interface)
    return uplinks


def _external_gateway(ports: list[Port], bridge_ports: Container[str], address: str) -> Port:
    """Find the router port that is the gateway for `address` and is linked to one of `bridge_ports` (UUIDs).

    Only routers with an uplink count, because tenants may use the same address range.

    Raises:
        CannotTest: There is no such port.
    """
    edge_routers = {port.device_id for port in ports if port.is_uplink}
    for port in ports:
        if port.device_id in edge_routers and port.peer_id in bridge_ports and _is_gateway_of(port, address):
            return port
    raise CannotTest(f"{address} is in no known network behind a router with an uplink")


def _is_gateway_of(port: Port, address: str) -> bool:
    """Return whether the router port's subnet contains both the port's own address and `address` as a host address."""
    subnet = ip.ipv4_range(port.network or "")
    number = ip.ipv4(address)
    if subnet is None or number is None:
        return False
    host_addresses = subnet[1:-1]  # without the network and broadcast addresses
    return ip.is_in_network(port.network, port.address) and number in host_addresses


class Member(Struct, frozen=True, order=True):
    """A host in one of its tunnel zones."""

    host: str
    zone: str
    rack: str


def choose_peers(members: Iterable[Member], gateways: Container[str] = ()) -> dict[str, list[str]]:
    """Choose the hosts with which each host exchanges test packets.

    A small tunnel zone is tested as a full mesh. In a large zone, a host is paired with every gateway, two hosts in its own rack and
    usually one in each other rack.

    Returns:
        The sorted peers of each host, by inventory name. Both hosts of a pair send, so each lists the other.
    """
    distinct = sorted(set(members))
    peers: dict[str, set[str]] = {member.host: set() for member in distinct}
    for zone_members in group_by(distinct, lambda member: member.zone).values():
        hosts = [member.host for member in zone_members]
        to_gateways = product(hosts, [host for host in hosts if host in gateways])
        for first, second in (*_pairs_in_zone(zone_members), *to_gateways):
            peers[first].add(second)
            peers[second].add(first)
    return {host: sorted(others - {host}) for host, others in peers.items()}


def _pairs_in_zone(members: Sequence[Member]) -> Iterator[tuple[str, str]]:
    """Yield the host pairs to test in one tunnel zone.

    A small zone yields all pairs. A large zone yields a ring within each rack, plus pairs between racks.
    """
    if len(members) <= FULL_MESH:
        yield from combinations([member.host for member in members], 2)
        return
    racks: dict[str, list[str]] = defaultdict(list)
    for member in members:
        racks[member.rack].append(member.host)
    # Racks are sampled too if there are many: where each host has a routed subnet of its own, there are as many racks as hosts.
    for rack, other_racks in ring_peers(sorted(racks)).items():
        hosts = racks[rack]
        yield from zip(hosts, [*hosts[1:], hosts[0]], strict=True)
        for other_rack in other_racks:
            yield from _pairs_across_racks(hosts, racks[other_rack])


def _pairs_across_racks(rack: Sequence[str], other_rack: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Pair the hosts of two racks.

    Each host of the smaller rack gets at most _MAX_PEERS_PER_RACK peers. Any further hosts of the larger rack stay unpaired.
    """
    smaller, larger = sorted((rack, other_rack), key=len)
    return zip(list(smaller) * _MAX_PEERS_PER_RACK, larger, strict=False)
