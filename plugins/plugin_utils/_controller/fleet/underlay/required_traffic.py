# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The traffic that a host must receive and send for its roles, as packets to try on its firewall."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.overlay.mm_dpctl import Port
from ...network.ip import host_of, is_address
from ..agent import agents, metadata
from ..hosts import Host
from ..index import Fleet, FleetAddress
from ..overlay import tunnels
from ..overlay.tunnels import Endpoint
from ..overlay.zones import overlay_zones
from ..server_ports import DEFAULT_CLIENT_PORTS, api_port, cassandra_port, ensemble_ports, gossip_port, zookeeper_port
from .observed_traffic import Traffic
from .packet_matches import FirstPacket
from .peers import PeerLists, Peers
from .routing import egress

_AGENT_GROUPS = ("compute", "gateway")
# The agent gives each VM an address of this network for its metadata requests.
_METADATA_CLIENT = "169.254.0.5"
# By service, the groups whose hosts may connect to it.
_CLIENT_GROUPS = {
    "zookeeper": (*_AGENT_GROUPS, "api"),
    "cassandra": _AGENT_GROUPS,
    "api": (*_AGENT_GROUPS, "zookeeper", "cassandra", "api"),
}


class RequiredTraffic(Struct):
    """Traffic that a host must receive or send, and its peers.

    packet            the packet of a typical client; without a source, from anywhere
    senders           address by client, where they are known
    senders_guessed   no clients are configured, so the senders are only candidates
    unmeasured        the addresses of further senders, whose traffic the run has not measured
    peers             everyone that a fix must admit
    doubt             why the host may not need this traffic
    """

    name: str
    packet: FirstPacket
    senders: Mapping[str, str] = field(default_factory=dict)
    senders_guessed: bool = False
    unmeasured: tuple[str, ...] = ()
    peers: Peers = field(default_factory=Peers)
    doubt: str = ""

    @property
    def key(self) -> str:
        """The protocol and port, such as "gre", "tcp/2181" or "udp/6677 out"."""
        key = self.packet.protocol
        if self.packet.port:
            key += f"/{self.packet.port}"
        if self.packet.outgoing:
            key += " out"
        return key


def networks_of(host: Host) -> Iterator[tuple[str, str]]:
    """The networks of a host ("address/length"), each with its interface."""
    for own in host.sources:
        if not own.address.startswith(("127.", "169.254.")):
            yield f"{own.address}/{own.prefix_length}", own.link


# --- tunnels


def tunnel_services(
    fleet: Fleet, host: Host, endpoints: Mapping[str, Endpoint], probed: Sequence[str], lists: PeerLists
) -> Iterator[RequiredTraffic]:
    """The tunnel packets that an agent receives and sends. probed: the peers that it pings."""
    incoming = [_zone_tunnel(fleet, host, endpoints, probed, lists)] if host.name in endpoints else _guessed_tunnels(fleet, host)
    for received in incoming:
        yield received
        yield RequiredTraffic(received.name, received.packet.reversed(), doubt=received.doubt)


def _zone_tunnel(fleet: Fleet, host: Host, endpoints: Mapping[str, Endpoint], probed: Sequence[str], lists: PeerLists) -> RequiredTraffic:
    """The incoming tunnel traffic of a zone member: from its peers to its zone address, in the zone's protocol."""
    endpoint = endpoints[host.name]
    senders = {peer: str(endpoints[peer].address) for peer in probed if peer in endpoints}
    peers, outside_run = lists.of_tunnels(host, endpoint.zone_type)
    first_sender = next(iter(senders.values() or outside_run), "")
    packet = tunnel_packet(host, endpoint.zone_type, first_sender, str(endpoint.address), endpoint.link or "")
    return RequiredTraffic(
        "tunnel", packet, senders, unmeasured=outside_run, peers=peers, doubt="" if first_sender else _why_zones_are_incomplete(fleet)
    )


def _guessed_tunnels(fleet: Fleet, host: Host) -> list[RequiredTraffic]:
    """The incoming tunnel traffic that a host without a known zone may need, one entry per possible protocol.

    If all zones have one type, that is used. Otherwise the tunnel port with traffic decides; if both or neither have any, both count.
    """
    zone_types = {str(zone.type) for zone in overlay_zones(fleet).values()}
    if len(zone_types) != 1:
        ports = host.tunnel_ports
        zone_types = {zone_type for zone_type, name in tunnels.PORT_OF_TYPE.items() if _has_traffic(ports.get(name))}
    if len(zone_types) == 1:
        doubt = _why_zones_are_incomplete(fleet)
    else:
        reason = fleet.topology.origin.reason or "it is not in a tunnel zone"
        doubt = f"its tunnel protocol is unknown: {reason}"
    senders = _candidate_senders(fleet, host, _AGENT_GROUPS)
    packets = [tunnel_packet(host, zone_type) for zone_type in sorted(zone_types or tunnels.PORT_OF_TYPE)]
    peers = Peers(gap="no tunnel zone is known to have this host")
    return [RequiredTraffic("tunnel", packet, senders, senders_guessed=True, peers=peers, doubt=doubt) for packet in packets]


def _why_zones_are_incomplete(fleet: Fleet) -> str:
    if fleet.knows_zones("topology.rest", "topology.rest_details"):
        return ""
    return fleet.topology.origin.reason


def tunnel_packet(host: Host, zone_type: str | None, source: str = "", destination: str = "", link: str = "") -> FirstPacket:
    """A packet of the zone's tunnel protocol, as the host sends and expects it."""
    if zone_type == "gre":
        return FirstPacket("gre", None, source, destination, link)
    return FirstPacket("udp", agents.tunnel_udp_port(host), source, destination, link)


def _has_traffic(port: Port | None) -> bool:
    return port is not None and bool(port["rx_packets"] or port["tx_packets"])


# --- connections to the host's servers


def server_services(fleet: Fleet, host: Host, traffic: Traffic, lists: PeerLists) -> Iterator[RequiredTraffic]:
    """The services that a host's roles listen on, with configured or default ports."""
    if host.is_in("zookeeper"):
        yield _nsdb_service(fleet, host, "zookeeper", zookeeper_port(host), traffic, lists)
        yield from _ensemble_services(fleet, host, lists)
    if host.is_in("cassandra"):
        yield _nsdb_service(fleet, host, "cassandra", cassandra_port(host), traffic, lists)
        yield from _gossip(fleet, host, lists)
    if host.is_in("api"):
        senders = _candidate_senders(fleet, host, _CLIENT_GROUPS["api"])
        peers = Peers(gap="nothing lists the API's clients, such as Neutron's servers")
        yield RequiredTraffic("api", FirstPacket("tcp", api_port(host)), senders, senders_guessed=True, peers=peers)
    if host.is_in("compute") and metadata.is_enabled(host):
        yield RequiredTraffic("metadata", FirstPacket("tcp", metadata.PORT, _METADATA_CLIENT, metadata.ADDRESS, metadata.INTERFACE))


def _nsdb_service(fleet: Fleet, host: Host, name: str, port: int, traffic: Traffic, lists: PeerLists) -> RequiredTraffic:
    """ZooKeeper or Cassandra, with the hosts that tried to connect as senders."""
    packet = replace(_client_packet(fleet, host, _configured_addresses(fleet, name, lists), _CLIENT_GROUPS[name]), port=port)
    senders = {}
    for client in traffic.clients(host.name, f"tcp/{port}"):
        if client == host.name or client not in fleet.by_name:
            continue
        source = egress(fleet.by_name[client], packet.destination).source
        if source:
            senders[client] = source
    network = next((network for network, _link in networks_of(host) if network.startswith(f"{packet.destination}/")), "")
    return RequiredTraffic(name, packet, senders, peers=lists.of_clients(_CLIENT_GROUPS[name], network))


def _ensemble_services(fleet: Fleet, host: Host, lists: PeerLists) -> Iterator[RequiredTraffic]:
    """The connections from the other ZooKeeper servers."""
    servers = [server["host"] for server in host.zookeeper_config["servers"] or ()]
    if len(servers) <= 1:
        return
    peers = lists.of_servers(host, servers)
    packet = _client_packet(fleet, host, {*servers, *peers.addresses}, ("zookeeper",))
    ports = ensemble_ports(host)
    yield _between_servers(fleet, host, "zookeeper_peers", replace(packet, port=ports.peer), peers)
    yield _between_servers(fleet, host, "zookeeper_election", replace(packet, port=ports.election), peers)


def _gossip(fleet: Fleet, host: Host, lists: PeerLists) -> Iterator[RequiredTraffic]:
    """Gossip from other Cassandra nodes, only if this one runs but is cut off. If it is seen as up, gossip passes, maybe by TLS."""
    members = [member for node in fleet.hosts if node.is_in("cassandra") for member in node.cassandra["ring"] or ()]
    down_at = {member["address"] for member in members if member["up"] is False and fleet.named(member["address"]) == host.name}
    if len(members) == len(host.cassandra["ring"] or ()):  # no other node has given its view, as under --limit
        down_at |= _address_if_alone(host)
    if down_at and host.cassandra["running"]:
        packet = replace(_client_packet(fleet, host, down_at, ("cassandra",)), port=gossip_port(host))
        yield _between_servers(fleet, host, "cassandra_gossip", packet, lists.of_servers(host, (member["address"] for member in members)))


def _address_if_alone(host: Host) -> set[str]:
    """Return a Cassandra node's address if it sees all other nodes as down."""
    ring = host.cassandra["ring"] or []
    up_at = {member["address"] for member in ring if member["up"]}
    return up_at if len(up_at) == 1 < len(ring) else set()


def _between_servers(fleet: Fleet, host: Host, name: str, packet: FirstPacket, peers: Peers) -> RequiredTraffic:
    """Return the traffic that every other member of an ensemble or a ring sends to the host."""
    senders = {fleet.named(address) or address: address for address in peers.addresses}
    senders.pop(host.name, None)
    return RequiredTraffic(name, packet, senders, peers=peers)


def _configured_addresses(fleet: Fleet, service: str, lists: PeerLists) -> set[str]:
    """The addresses or names at which the agents' configurations look for a service."""
    servers = {server for host in fleet.hosts for server in host.servers(service)}
    names = set(map(host_of, servers))
    return names.union(*map(lists.resolve, names))


def _client_packet(fleet: Fleet, host: Host, configured_addresses: set[str], client_groups: tuple[str, ...]) -> FirstPacket:
    """A client's packet, sent to the address in its configuration if that is known.

    Otherwise, assume any client on one of the host's networks and an unknown interface.
    """
    networks = [network for network, _link in networks_of(host)]
    listening = next((assigned for assigned in host.addresses if assigned["address"] in configured_addresses), None)
    if listening is None:
        return FirstPacket("tcp", source=_local_client(fleet, host, client_groups, networks))
    address = listening["address"]
    networks = [network for network in networks if network.startswith(f"{address}/")]
    source = _local_client(fleet, host, client_groups, networks) or _remote_client(fleet, host, client_groups)
    return FirstPacket("tcp", source=source, destination=address, link=listening["link"] or "")


def _candidate_senders(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> dict[str, str]:
    """An address of some other host of the groups in each network of this one, as RequiredTraffic.senders."""
    addresses = (_local_client(fleet, host, groups, [network]) for network, _link in networks_of(host))
    return {address: address for address in addresses if address}


def _local_client(fleet: Fleet, host: Host, groups: tuple[str, ...], networks: Sequence[str]) -> str:
    """The first address of another host of the groups in one of the networks; empty when there is none."""
    candidates: list[FleetAddress] = []
    for network in networks:
        for candidate in fleet.inside(network):
            if candidate.host is not host and candidate.host.is_in(*groups):
                candidates.append(candidate)
                break
    if not candidates:
        return ""
    return min(candidates, key=lambda candidate: candidate.position).address


def _remote_client(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> str:
    """A remote client's source address, taken from its default route's interface."""
    for other in fleet.hosts:
        if other is not host and other.is_in(*groups):
            source = egress(other, "").source
            if source:
                return source
    return ""


# --- connections from the host's agent


def client_services(host: Host, one_per_port: bool) -> Iterator[list[RequiredTraffic]]:
    """The agent's outgoing connections: by service and port, the first packet to each configured server.

    one_per_port   leave out further servers with the same port, because the firewall treats them all alike
    """
    for name, default_port in DEFAULT_CLIENT_PORTS.items():
        by_port: dict[int, list[RequiredTraffic]] = {}
        for server in host.servers(name):
            address, port = _split_server(server, default_port)
            if one_per_port and port in by_port:
                continue
            route = egress(host, address)
            destination = address if is_address(address) else ""
            packet = FirstPacket("tcp", port, route.source, destination, route.link, outgoing=True)
            by_port.setdefault(port, []).append(RequiredTraffic(name, packet))
        yield from by_port.values()


@lru_cache(maxsize=256)
def _split_server(server: str, default_port: int) -> tuple[str, int]:
    port = server.rpartition(":")[2]
    has_port = host_of(server) != server and port.isdecimal()
    return host_of(server), (int(port) if has_port else default_port)
