# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The traffic that a host must receive and send for its roles, as packets to try on its firewall and its interfaces."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.overlay.mm_dpctl import Port
from ...grouping import group_by
from ...linux.netfilter.matches import FirstPacket
from ...linux.routing import RouteTable
from ...network.ip import host_of, is_address
from ..agent import agents, metadata
from ..agent.software import MINION_ADDRESS, minion_port, sends_to_minion
from ..builders import intermediate
from ..hosts import Host
from ..index import Fleet, FleetAddress
from ..overlay import tunnels
from ..overlay.tunnels import Endpoint
from ..overlay.vteps import VtepPeer
from ..overlay.zones import overlay_zones
from ..server_ports import DEFAULT_CLIENT_PORTS, api_port, cassandra_port, ensemble_ports, gossip_port, split_server, zookeeper_port
from .firewall.host_filter import networks_of
from .firewall.peers import PeerLists, Peers
from .observed_traffic import Traffic
from .routing import egress, route_table_of, source_towards

_AGENT_GROUPS = ("compute", "gateway")
# The lengths of IP packets, in bytes: from a bare TCP segment, in a tunnel or not, to a full Ethernet frame.
_TUNNEL_LENGTHS = range(102, 1501)
_TCP_LENGTHS = range(52, 1501)
_KERNEL_RELEASE = re.compile(r"([0-9]{1,3})\.([0-9]{1,3})")
# By service, the groups whose hosts may connect to it.
_CLIENT_GROUPS = {
    "zookeeper": (*_AGENT_GROUPS, "api"),
    "cassandra": _AGENT_GROUPS,
    "api": (*_AGENT_GROUPS, "zookeeper", "cassandra", "api"),
}


class RequiredTraffic(Struct):
    """Traffic that a host's firewall must let in or out.

    Attributes:
        name: The service, such as "tunnel" or "zookeeper".
        packet: A typical client's packet. If its source is empty, it may come from anywhere.
        senders: The address of each known client, keyed by its name, port or address. For outgoing tunnels, these are the receivers.
        senders_guessed: Whether the senders are only candidates, because no configuration lists the clients.
        unmeasured_senders: The addresses of further senders, whose traffic the run did not measure.
        peers: All the addresses that a firewall fix must admit.
        why_maybe_unneeded: Why the host may not need this traffic. Empty if it certainly does.
        vm_ports: The UUIDs of the ports of the VMs that need it, if not all of the host's do.
    """

    name: str
    packet: FirstPacket
    senders: Mapping[str, str] = field(default_factory=dict)
    senders_guessed: bool = False
    unmeasured_senders: tuple[str, ...] = ()
    peers: Peers = field(default_factory=Peers)
    why_maybe_unneeded: str = ""
    vm_ports: Sequence[str] = ()

    @property
    def lengths(self) -> range:
        """The lengths that its IP packets have, in bytes; empty if they are unknown."""
        if self.name in ("tunnel", "vtep"):
            return _TUNNEL_LENGTHS
        return _TCP_LENGTHS if self.packet.protocol == "tcp" else range(0)

    def packets_on(self, link: str) -> Iterator[FirstPacket]:
        """Yield the packets of its connection with each known peer, as they pass an interface."""
        typical = replace(self.packet, link=link)
        for packet in list(map(typical.with_peer, self.senders.values())) or [typical]:
            yield from packet.with_later_packets()

    @property
    def key(self) -> str:
        """The protocol and port, such as "gre", "tcp/2181" or "udp/6677 out"."""
        key = self.packet.protocol
        if self.packet.port:
            key += f"/{self.packet.port}"
        if self.packet.outgoing:
            key += " out"
        return key


@intermediate("is_limited")
def assume_whole_fleet() -> bool:
    """Return False, the default for whether the run left out inventory hosts (--limit). A recorded run's manifest overrides it."""
    return False


@intermediate("required_traffic")
def find_required_traffic(
    fleet: Fleet,
    endpoint_by_host: Mapping[str, Endpoint],
    probed_peers: Mapping[str, list[str]],
    metadata_clients: Mapping[str, Mapping[str, str]],
    traffic: Traffic,
    is_limited: bool,
    vtep_peers: Iterable[VtepPeer] | None,
) -> dict[str, list[list[RequiredTraffic]]]:
    """Return the traffic that each host needs, by host name. The connections to all servers on one port share an inner list."""
    peer_lists = PeerLists(fleet, is_limited)
    vteps_by_host = group_by(vtep_peers or (), lambda peer: peer.host)
    nova_clients = group_by(fleet.in_group("compute"), metadata.nova_server)
    required = {}
    for host in fleet.hosts:
        services = list(_server_traffic(fleet, host, traffic, peer_lists))
        if host.name in metadata_clients:
            services.append(_metadata_traffic(metadata_clients[host.name]))
        services += _nova_traffic(host, nova_clients, is_limited)
        services += _vtep_traffic(host, vteps_by_host.get(host.name, ()))
        if host.is_agent:
            services[:0] = _tunnel_traffic(fleet, host, endpoint_by_host, probed_peers.get(host.name, ()), peer_lists)
        required[host.name] = [[service] for service in services] + list(_agent_traffic(host))
    return required


# --- tunnels


def _tunnel_traffic(
    fleet: Fleet, host: Host, endpoints: Mapping[str, Endpoint], probed_peers: Sequence[str], peer_lists: PeerLists
) -> Iterator[RequiredTraffic]:
    """Yield the incoming and the outgoing tunnel traffic that an agent host needs.

    Args:
        endpoints: The tunnel endpoints by host name. If the host has none, its tunnel protocol is guessed.
        probed_peers: The names of the peers that the host pings.
    """
    is_zone_member = host.name in endpoints
    incoming = [_zone_tunnel(fleet, host, endpoints, probed_peers, peer_lists)] if is_zone_member else _guessed_tunnels(fleet, host)
    for received in incoming:
        yield received
        receivers = {} if received.senders_guessed else received.senders
        sent = received.packet.reversed()
        yield RequiredTraffic(received.name, sent, receivers, peers=received.peers, why_maybe_unneeded=received.why_maybe_unneeded)


def _zone_tunnel(
    fleet: Fleet, host: Host, endpoints: Mapping[str, Endpoint], probed_peers: Sequence[str], peer_lists: PeerLists
) -> RequiredTraffic:
    """Return the incoming tunnel traffic of a zone member: from its peers to its tunnel address, in the zone's protocol.

    The sample packet comes from the first peer that the host pings, or else from a zone member outside the run. If there is neither and the
    zones were not fully read, the result's `why_maybe_unneeded` explains why the traffic may not be needed.
    """
    endpoint = endpoints[host.name]
    senders = {peer: str(endpoints[peer].address) for peer in probed_peers if peer in endpoints}
    peers, outside_run = peer_lists.tunnel_peers(host, endpoint.zone_type)
    sender_addresses = tuple(senders.values()) or outside_run
    first_sender = sender_addresses[0] if sender_addresses else ""
    packet = tunnel_packet(host, endpoint.zone_type, first_sender, str(endpoint.address), endpoint.link or "")
    why_maybe_unneeded = "" if first_sender else _why_zones_are_incomplete(fleet)
    return RequiredTraffic("tunnel", packet, senders, unmeasured_senders=outside_run, peers=peers, why_maybe_unneeded=why_maybe_unneeded)


def _vtep_traffic(host: Host, peers: Iterable[VtepPeer]) -> Iterator[RequiredTraffic]:
    """Yield the VXLAN between a host and the hardware VTEPs that running VMs need there, whatever the type of its other zones."""
    members = [peer for peer in peers if peer.has_address and peer.vm_ports]
    if not members:
        return
    switches = {peer.vtep: peer.vtep_address for peer in members if peer.vtep_address}
    address = str(members[0].address)
    link = next((assigned["link"] for assigned in host.addresses if assigned["address"] == address), None)
    packet = FirstPacket("udp", agents.vtep_udp_port(host), next(iter(switches.values()), ""), address, link or "", kind="tunnel")
    vm_ports = sorted({port for peer in members for port in peer.vm_ports})
    gap = "" if len(switches) == len(members) else "a VTEP has not reported its tunnel address"
    received = RequiredTraffic("vtep", packet, switches, peers=Peers(tuple(switches.values()), gap), why_maybe_unneeded=gap)
    yield from (replace(received, packet=either, vm_ports=vm_ports) for either in (packet, packet.reversed()))


def _guessed_tunnels(fleet: Fleet, host: Host) -> list[RequiredTraffic]:
    """Return the incoming tunnel traffic that a host without a known zone may need, with one entry per possible protocol.

    If all zones have the same type, that protocol is assumed. Otherwise it is the protocol of the host's tunnel port that has carried
    traffic. If both ports or neither have, both GRE and VXLAN are returned.
    """
    zone_types = {str(zone.type) for zone in overlay_zones(fleet).values()}
    if len(zone_types) != 1:
        ports = host.tunnel_ports
        zone_types = {zone_type for zone_type, name in tunnels.PORT_OF_TYPE.items() if _has_traffic(ports.get(name))}
    is_protocol_known = len(zone_types) == 1
    if is_protocol_known:
        why_maybe_unneeded = _why_zones_are_incomplete(fleet)
    else:
        reason = fleet.topology.origin.reason or "it is not in a tunnel zone"
        why_maybe_unneeded = f"its tunnel protocol is unknown: {reason}"
    senders = _candidate_senders(fleet, host, _AGENT_GROUPS)
    packets = [tunnel_packet(host, zone_type) for zone_type in sorted(zone_types or tunnels.PORT_OF_TYPE)]
    peers = Peers(gap="no tunnel zone is known to have this host")
    return [
        RequiredTraffic("tunnel", packet, senders, senders_guessed=True, peers=peers, why_maybe_unneeded=why_maybe_unneeded)
        for packet in packets
    ]


def _why_zones_are_incomplete(fleet: Fleet) -> str:
    """Return the topology's reason why the tunnel zones were not fully read, or "" if they were."""
    if fleet.knows_zones("topology.rest", "topology.rest_details"):
        return ""
    return fleet.topology.origin.reason


def tunnel_packet(host: Host, zone_type: str | None, source: str = "", destination: str = "", link: str = "") -> FirstPacket:
    """Build an incoming tunnel packet: GRE for a "gre" zone, and otherwise UDP to the host's VXLAN port.

    An empty source, destination or link means that the value is unknown.
    """
    packet = FirstPacket("gre", source=source, destination=destination, link=link, kind="tunnel")
    if zone_type == "gre":
        return replace(packet, state="INVALID") if _cannot_track_gre(host) else packet
    return replace(packet, protocol="udp", port=agents.tunnel_udp_port(host))


def _cannot_track_gre(host: Host) -> bool:
    """Return whether the host's connection tracking lacks its module for GRE, and therefore calls GRE packets INVALID.

    That is so from Linux 3.18 until 5.1, which has the module built in. The version of Red Hat's kernels says nothing about it.
    """
    release = host.info["kernel"] or ""
    version = _KERNEL_RELEASE.match(release)
    modules = host.facts["kernel"]["modules"] if host.facts["kernel"] and host.is_complete("kernel") else None
    if version is None or modules is None or ".el" in release:
        return False
    needs_module = (3, 18) <= (int(version[1]), int(version[2])) < (5, 1)
    return needs_module and "nf_conntrack" in modules and "nf_conntrack_proto_gre" not in modules


def _has_traffic(port: Port | None) -> bool:
    return port is not None and bool(port["rx_packets"] or port["tx_packets"])


# --- connections to the host's servers


def _server_traffic(fleet: Fleet, host: Host, traffic: Traffic, peer_lists: PeerLists) -> Iterator[RequiredTraffic]:
    """Yield the incoming traffic that the host's ZooKeeper, Cassandra and API servers need.

    Ports come from the host's configuration, or else are the defaults.
    """
    if host.is_in("zookeeper"):
        yield _nsdb_client_traffic(fleet, host, "zookeeper", zookeeper_port(host), traffic, peer_lists)
        yield from _ensemble_traffic(fleet, host, peer_lists)
    if host.is_in("cassandra"):
        yield _nsdb_client_traffic(fleet, host, "cassandra", cassandra_port(host), traffic, peer_lists)
        yield from _gossip_traffic(fleet, host, peer_lists)
    if host.is_in("api"):
        senders = _candidate_senders(fleet, host, _CLIENT_GROUPS["api"])
        peers = Peers(gap="nothing lists the API's clients, such as Neutron's servers")
        yield RequiredTraffic("api", FirstPacket("tcp", api_port(host)), senders, senders_guessed=True, peers=peers)


def _metadata_traffic(address_by_port: Mapping[str, str]) -> RequiredTraffic:
    source = next(iter(address_by_port.values()), metadata.TYPICAL_CLIENT_ADDRESS)
    request = FirstPacket("tcp", metadata.PORT, source, metadata.ADDRESS, metadata.INTERFACE, kind="metadata")
    return RequiredTraffic("metadata", request, address_by_port)


def _nova_traffic(host: Host, clients_by_server: Mapping[str, list[Host]], is_limited: bool) -> Iterator[RequiredTraffic]:
    """Yield the agents' requests to Nova's metadata API, if that is at one of the host's addresses."""
    gap = "compute hosts outside --limit are unknown" if is_limited else ""
    for server, clients in clients_by_server.items():
        address, port = split_server(server, default_port=0)
        link = next((own.link for own in host.own_addresses if own.address == address), None)
        sources = ((client.name, source_towards(client, address)) for client in clients if link and client is not host)
        if senders := {name: source for name, source in sources if source}:
            packet = FirstPacket("tcp", port, min(senders.values()), address, link or "")
            yield RequiredTraffic("nova", packet, senders, peers=Peers(tuple(senders.values()), gap))


def _nsdb_client_traffic(fleet: Fleet, host: Host, name: str, port: int, traffic: Traffic, peer_lists: PeerLists) -> RequiredTraffic:
    """Return the client traffic that the host's NSDB server must accept; `name` is "zookeeper" or "cassandra".

    The senders are the other hosts that tried to connect to the port during the run.
    """
    server_addresses = _configured_addresses(fleet, name, peer_lists)
    packet = replace(_client_packet(fleet, host, server_addresses, _CLIENT_GROUPS[name]), port=port)
    senders = {}
    for client in traffic.clients(host.name, f"tcp/{port}"):
        if client == host.name or client not in fleet.by_name:
            continue
        source = egress(fleet.by_name[client], packet.destination).source
        if source:
            senders[client] = source
    network = next((network for network, _link in networks_of(host) if network.startswith(f"{packet.destination}/")), "")
    return RequiredTraffic(name, packet, senders, peers=peer_lists.clients(_CLIENT_GROUPS[name], network))


def _ensemble_traffic(fleet: Fleet, host: Host, peer_lists: PeerLists) -> Iterator[RequiredTraffic]:
    """Yield the quorum and election traffic that a ZooKeeper server must accept from its peers, if it has any."""
    servers = [server["host"] for server in host.zookeeper_config["servers"] or ()]
    if len(servers) <= 1:
        return
    peers = peer_lists.cluster_members(host, servers)
    packet = _client_packet(fleet, host, {*servers, *peers.addresses}, ("zookeeper",))
    ports = ensemble_ports(host)
    yield _traffic_from_peers(fleet, host, "zookeeper_peers", replace(packet, port=ports.peer), peers)
    yield _traffic_from_peers(fleet, host, "zookeeper_election", replace(packet, port=ports.election), peers)


def _gossip_traffic(fleet: Fleet, host: Host, peer_lists: PeerLists) -> Iterator[RequiredTraffic]:
    """Yield the gossip traffic that a Cassandra node must accept, but only if the node is running and appears to be cut off.

    If the other nodes see it as up, gossip evidently gets through, possibly over TLS, so there is nothing to test.
    """
    nodes = [node for node in fleet.hosts if node.is_in("cassandra")]
    members = [member for node in nodes for member in node.cassandra["ring"] or ()]  # every node's view of the ring
    down_addresses = {
        member["address"] for member in members if member["up"] is False and fleet.name_by_address(member["address"]) == host.name
    }
    has_only_own_view = len(members) == len(host.cassandra["ring"] or ())  # as under --limit
    if has_only_own_view:
        down_addresses |= _address_if_isolated(host)
    if down_addresses and host.cassandra["running"]:
        packet = replace(_client_packet(fleet, host, down_addresses, ("cassandra",)), port=gossip_port(host))
        peers = peer_lists.cluster_members(host, (member["address"] for member in members))
        yield _traffic_from_peers(fleet, host, "cassandra_gossip", packet, peers)


def _address_if_isolated(host: Host) -> set[str]:
    """Return a set with a Cassandra node's own address if it sees no other node of its ring as up, or else an empty set."""
    ring = host.cassandra["ring"] or []
    up_addresses = {member["address"] for member in ring if member["up"]}
    is_isolated = len(up_addresses) == 1 and len(ring) > 1
    return up_addresses if is_isolated else set()


def _traffic_from_peers(fleet: Fleet, host: Host, name: str, packet: FirstPacket, peers: Peers) -> RequiredTraffic:
    """Return the traffic that every other member of an ensemble or a ring sends to the host."""
    senders = {fleet.name_by_address(address) or address: address for address in peers.addresses}
    senders.pop(host.name, None)
    return RequiredTraffic(name, packet, senders, peers=peers)


def _configured_addresses(fleet: Fleet, service: str, peer_lists: PeerLists) -> set[str]:
    """Return the server names and addresses that any host has configured for an NSDB service, and what they resolve to."""
    servers = {server for host in fleet.hosts for server in host.configured_servers(service)}
    names = set(map(host_of, servers))
    return names.union(*map(peer_lists.resolve, names))


def _client_packet(fleet: Fleet, host: Host, configured_addresses: set[str], client_groups: tuple[str, ...]) -> FirstPacket:
    """Build a typical client's TCP packet to a server on this host, leaving the port for the caller to set.

    If the host has one of the `configured_addresses` that clients use, the packet goes to that address, preferably from a client on the
    same network. Otherwise it comes from a client on any of the host's networks, and its destination and interface are unknown.

    Args:
        client_groups: The inventory groups from which to pick the client.
    """
    networks = [network for network, _link in networks_of(host)]
    listening = next((assigned for assigned in host.addresses if assigned["address"] in configured_addresses), None)
    if listening is None:
        return FirstPacket("tcp", source=_client_address_in_networks(fleet, host, client_groups, networks))
    address = listening["address"]
    networks = [network for network in networks if network.startswith(f"{address}/")]
    source = _client_address_in_networks(fleet, host, client_groups, networks) or _any_client_address(fleet, host, client_groups)
    return FirstPacket("tcp", source=source, destination=address, link=listening["link"] or "")


def _candidate_senders(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> dict[str, str]:
    """Pick one possible client from the inventory groups on each of the host's networks.

    Returns:
        Each client's address, keyed by itself to fit RequiredTraffic.senders.
    """
    addresses = (_client_address_in_networks(fleet, host, groups, [network]) for network, _link in networks_of(host))
    return {address: address for address in addresses if address}


def _client_address_in_networks(fleet: Fleet, host: Host, groups: tuple[str, ...], networks: Sequence[str]) -> str:
    """Return the first address, in fleet order, that another host in the groups has in one of the networks, or ""."""
    candidates: list[FleetAddress] = []
    for network in networks:
        for candidate in fleet.addresses_in(network):
            if candidate.host is not host and candidate.host.is_in(*groups):
                candidates.append(candidate)
                break
    if not candidates:
        return ""
    return min(candidates, key=lambda candidate: candidate.position).address


def _any_client_address(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> str:
    """Return the address on the default route's interface of some other host in the groups, or "" if none is known."""
    for other in fleet.hosts:
        if other is not host and other.is_in(*groups):
            source = egress(other, destination="").source
            if source:
                return source
    return ""


# --- connections from the host's agent


def _agent_traffic(host: Host) -> Iterator[list[RequiredTraffic]]:
    """Yield an agent's connections to its configured NSDB servers, to Nova and to its minion, as one list for each service and port."""
    if not host.is_agent:
        return
    table = route_table_of(host)
    servers = {name: host.configured_servers(name) for name in DEFAULT_CLIENT_PORTS}
    if host.is_in("compute") and (nova := metadata.nova_server(host)):
        servers["nova"] = [nova]
    for name, configured in servers.items():
        by_port: dict[int, list[RequiredTraffic]] = {}
        for server in configured:
            address, port = split_server(server, DEFAULT_CLIENT_PORTS.get(name, 0))
            packet = request_to_server(host, table, address, port)
            peers = Peers((packet.destination,) if packet.destination else ())
            by_port.setdefault(port, []).append(RequiredTraffic(name, packet, peers=peers))
        yield from by_port.values()
    if sends_to_minion(host):
        datagram = FirstPacket("udp", minion_port(host), MINION_ADDRESS, MINION_ADDRESS, "lo", outgoing=True)
        yield [RequiredTraffic("minion", datagram, peers=Peers((MINION_ADDRESS,)))]


def request_to_server(host: Host, table: RouteTable, address: str, port: int) -> FirstPacket:
    """Return the first packet to a server, with the source address and interface of its route, or an estimate if there is no route."""
    packet = FirstPacket("tcp", port, destination=address if is_address(address) else "", outgoing=True)
    if any(source.address == address for source in host.source_addresses):
        return replace(packet, source=address, link="lo")
    route, _is_certain = table.route_of(packet)
    if route and route["multipath"]:
        return replace(packet, source=route["source"] or "")
    if route and route["link"] and route["link"] != "lo":
        return replace(packet, source=table.source_for(packet), link=route["link"])
    estimate = egress(host, address)
    return replace(packet, source=estimate.source, link=estimate.link)
