# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive a fleet's behaviour: which packets arrive, which servers serve, and which agents have a session.

Sources: routing, neighbour resolution and linkdown as the kernel does them; ZooKeeper's majority; the agent's behaviour
when ZooKeeper is lost (it stops BGP after 5 seconds, ends after 30, its watchdog starts it again).
"""

from __future__ import annotations

import ipaddress
import math
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Literal

from simulator import connections
from simulator.model import Agent, Conversation, Fleet, Host, Link, Route, drawn_between, network_of

Outcome = Literal["open", "refused", "timeout", "unreachable"]

_NEVER_CONNECTED = "Session 0x0 for server null, unexpected error, closing socket connection and attempting reconnect"
_RESTART_EVERY = 32  # seconds from one start of an agent without ZooKeeper to the next
_EXIT_WITHOUT_ZOOKEEPER = 29
_LOSS_THAT_TCP_BEARS = 0.5  # with more, the three SYNs of a probe are usually all lost
_SESSION_AFTER = 10  # seconds from the start of an agent to its session


@dataclass(frozen=True)
class PacketPath:
    """A packet's path to an address.

    `disposition` is "arrives", "lost", "no_route" or "no_neighbour". For a ping, it may also be "unanswered", "too_long" or "frag_needed".
    """

    disposition: str
    link: str = ""
    next_hop: str = ""
    mtu: int = 9216  # the smallest MTU on the path, excluding the sender's
    own_mtu: int = 9216
    limited_by: str = ""  # the router that reports the MTU; empty if a switch or the receiver drops silently
    to: str = ""  # the host that gets it


@dataclass
class FleetState:
    """A fleet and its derived state. Build it once, after decoys and faults."""

    fleet: Fleet
    holders: dict[str, list[tuple[Host, Link]]] = field(default_factory=dict)
    serving: set[str] = field(default_factory=set)
    leader: str = ""
    sessions: dict[str, str] = field(default_factory=dict)  # client host: the server that it holds a session with
    refused_ids: set[str] = field(default_factory=set)  # agents whose identity another one holds
    _paths: dict[tuple[str, str, str], PacketPath] = field(default_factory=dict)

    # ---- packets

    def path_to(self, host: Host, address: str) -> PacketPath:
        """Follow a packet from `host` to `address` in the underlay."""
        key = (host.name, address, "")
        found = self._paths.get(key)
        if found is None:
            found = self._find_path(host, address)
            if self.fleet.loss(host.name, found.to, size=0) == 1:
                found = PacketPath("lost", found.link, found.next_hop)
            self._paths[key] = found
        return found

    def _find_path(self, host: Host, address: str) -> PacketPath:
        if host.link_of(address) is not None:
            return PacketPath("arrives", "lo", address, to=host.name)
        route = lookup(host.table(), address)
        if route is None or route.type != "unicast":
            return PacketPath("no_route")
        link = host.links.get(route.link)
        if link is None or not link.works:
            return PacketPath("no_neighbour", route.link, route.via or address)
        hop = route.via or address
        rack = self.fleet.racks[host.rack]
        on_link = not route.via and route.destination in map(network_of, link.addresses)
        if (route.link != host.underlay and not on_link) or hop in host.dead_hops:
            return PacketPath("lost", route.link, hop)
        here = [(owner, on) for owner, on in self.holders.get(address, ()) if owner.powered and on.works]
        if not route.via:
            near = [(owner, on) for owner, on in here if owner.rack == host.rack]
            if not near:
                return PacketPath("no_neighbour", route.link, hop)
            return PacketPath("arrives", route.link, hop, min(near[0][1].mtu, 9216), link.mtu, to=near[0][0].name)
        if route.via != rack.gateway:
            return PacketPath("no_neighbour", route.link, hop)
        if not here:
            return PacketPath("lost", route.link, hop)
        owner, on = here[0]
        far = self.fleet.racks[owner.rack]
        if not (rack.uplink and far.uplink):
            return PacketPath("lost", route.link, hop)
        smallest = min(rack.path_mtu, far.path_mtu)
        return PacketPath(
            "arrives",
            route.link,
            hop,
            min(smallest, on.mtu),
            link.mtu,
            rack.gateway if smallest < min(on.mtu, link.mtu) else "",
            owner.name,
        )

    def pings(self, host: Host, source: str, address: str, size: int) -> PacketPath:
        """Return the path of an echo request of `size` bytes, which also counts as "lost" if the reply does not arrive."""
        there = self.path_to(host, address)
        if there.disposition == "no_neighbour" and there.next_hop == address:
            # There is no other traffic to this address, and ping exits before the kernel gives up ARP after three seconds.
            return PacketPath("unanswered", there.link, there.next_hop)
        if there.disposition != "arrives" or there.link == "lo":
            return there
        far = self.fleet.hosts[there.to]
        if self.stopped(far, "icmp", 0) or (self.fleet.routers_drop_pings and far.rack != host.rack):
            return PacketPath("lost", there.link, there.next_hop)
        back = self.path_to(far, source)
        if back.disposition != "arrives" or back.to != host.name:
            return PacketPath("lost", there.link, there.next_hop)
        if size > there.own_mtu:
            return PacketPath("too_long", there.link, there.next_hop, there.own_mtu)
        if size > there.mtu:
            return PacketPath(
                "frag_needed" if there.limited_by else "lost", there.link, there.next_hop, there.mtu, limited_by=there.limited_by
            )
        if size > back.mtu or size > back.own_mtu:
            return PacketPath("lost", there.link, there.next_hop)
        return there

    @staticmethod
    def stopped(host: Host, protocol: str, port: int) -> str:
        """Return how a host's firewall blocks a new packet: "drop", "reject", or "" if it passes."""
        for rule in host.firewall.rules if host.firewall.loaded else ():
            if rule.stops and rule.protocol in (protocol, "all") and rule.port in (0, port):
                return rule.stops
        return ""

    def connects(self, host: Host, address: str, port: int) -> tuple[Outcome, str]:
        """Simulate a TCP connection from `host`, and return its outcome and error message."""
        there = self.path_to(host, address)
        if there.disposition == "no_route":
            return "unreachable", "Network is unreachable"
        if there.disposition == "no_neighbour":
            return "unreachable", "No route to host"
        if there.disposition != "arrives":
            return "timeout", ""
        far = self.fleet.hosts[there.to]
        back = self.path_to(far, host.address)
        if there.link != "lo" and (back.disposition != "arrives" or back.to != host.name):
            return "timeout", ""
        if max(self.fleet.loss(host.name, far.name, size=0), self.fleet.loss(far.name, host.name, size=0)) > _LOSS_THAT_TCP_BEARS:
            return "timeout", ""
        stopped = self.stopped(far, "tcp", port) if there.link != "lo" else ""
        if port in far.filtered_ports and there.link != "lo":
            return "timeout", ""
        if stopped:
            return ("timeout", "") if stopped == "drop" else ("refused", "")
        return ("open", "") if self._listens(far, port, there.link == "lo") else ("refused", "")

    @staticmethod
    def _listens(host: Host, port: int, by_itself: bool) -> bool:
        if port == 2181:
            return host.zookeeper is not None and host.zookeeper.running
        if port == 3888:
            return host.zookeeper is not None and host.zookeeper.running and bool(host.zookeeper.servers)
        if port == 9042:
            node = host.cassandra
            return node is not None and node.running and node.native and (by_itself or not node.rpc_address.startswith("127."))
        return False

    # ---- services

    def serves(self, host: Host, server: str) -> bool:
        """Return whether `host` gets a response from an NSDB server, such as "172.16.0.11:2181"."""
        address, _unused, port = server.rpartition(":")
        owner = self.path_to(host, address).to
        return self.connects(host, address, int(port))[0] == "open" and self.takes_clients(owner) and _in_ensemble(self, owner)

    def takes_clients(self, server: str) -> bool:
        """Return whether a ZooKeeper server serves clients."""
        zookeeper = self.fleet.hosts[server].zookeeper if server in self.serving else None
        return zookeeper is not None and (zookeeper.leader_serves or server != self.leader)

    def gossips(self, host: Host, other: Host) -> bool:
        """Return whether one Cassandra node sees another as up."""
        there = other.cassandra is not None and other.powered and other.cassandra.running
        return there and (other is host or self.path_to(host, other.address).disposition == "arrives")

    def alive(self, host: Host) -> bool:
        """Return whether NSDB has the ephemeral node of this host's agent."""
        return host.agent is not None and host.agent.running and host.name in self.sessions

    @property
    def has_topology(self) -> bool:
        """Whether any API server can provide the virtual topology."""
        return any(self.api_works(host) for host in self.fleet.of("api") if host.powered)

    def api_works(self, host: Host) -> bool:
        return host.api is not None and host.api.running and host.name in self.sessions


@lru_cache(maxsize=65536)
def _network(destination: str) -> tuple[int, int]:
    network = ipaddress.IPv4Network("0.0.0.0/0" if destination == "default" else destination, strict=False)
    return int(network.network_address), network.prefixlen


@lru_cache(maxsize=65536)
def _number(address: str) -> int:
    return int(ipaddress.IPv4Address(address))


def lookup(table: list[Route], address: str) -> Route | None:
    """Find the route to an address by longest prefix, then by lowest metric."""
    value = _number(address)
    best: tuple[int, int] | None = None
    found = None
    for route in table:
        network, length = _network(route.destination)
        if length == 0 or value >> (32 - length) == network >> (32 - length):
            rank = (length, -route.metric)
            if best is None or rank > best:
                best, found = rank, route
    return found


def fleet_state(fleet: Fleet) -> FleetState:
    """Apply the consequences to the fleet: agents restart and log, ports are unplugged, and sessions end."""
    found = FleetState(fleet)
    for host in fleet.agents:
        _stop_agent_without_module(host)
    for host in fleet.hosts.values():
        for link in host.links.values():
            for address in link.addresses:
                found.holders.setdefault(address.split("/")[0], []).append((host, link))
    _elect_leader(found)
    _refuse_duplicate_ids(found)
    for name in sorted(fleet.hosts):
        _open_session(found, fleet.hosts[name])
    for host in fleet.agents:
        _apply_session_loss(found, host)
    for host in fleet.hosts.values():
        _fail_neighbours(found, host)
        _add_peer_logs(found, host)
        # Time sources are reached through the underlay.
        host.clock.reachable = (link := host.links[host.underlay]).works and bool(link.addresses)
    if fleet.traffic:
        connections.simulate(fleet, fleet.traffic, partial(_delivers, found))
    else:
        _add_tunnel_traffic(found)
    return found


# ---- VM traffic through tunnels

# With the hosts arranged in a ring, each exchanges VM traffic with the hosts at these offsets.
_TRAFFIC_OFFSETS = (1, 2, 3, 5, 8)
_HEADERS_OF_TUNNEL = 50


def _add_tunnel_traffic(found: FleetState) -> None:
    """Add VM traffic in both directions between each working agent and several others."""
    fleet = found.fleet
    if fleet.quiet_tunnels:
        return
    ready = [host for host in fleet.agents if host.powered and host.agent and host.agent.running and host.datapath and host.datapath.exists]
    # A host whose tunnel counters are zero stays idle.
    agents = [host for host in ready if host.tunnel_rx.packets or host.tunnel_tx.packets]
    pairs = [(host, agents[(place + step) % len(agents)]) for place, host in enumerate(agents) for step in _TRAFFIC_OFFSETS]
    pairs += [(fleet.hosts[one], fleet.hosts[other]) for one, other in sorted(fleet.more_talks)]
    for host, other in pairs:
        if other is not host:
            _send_traffic(found, host, other)
            _send_traffic(found, other, host)


def _send_traffic(found: FleetState, host: Host, other: Host) -> None:
    """Send small and large packets between two hosts, and count the ones that arrive at the receiver."""
    fleet = found.fleet
    ends = [(_zone_address(zone.members, host), _zone_address(zone.members, other)) for zone in fleet.zones]
    source, target = next((pair for pair in ends if all(pair)), ("", ""))
    if not target or not host.base_ports or any(one.sent and one.peer == target for one in host.conversations):
        return
    packet_path = found.path_to(host, target)
    to = fleet.hosts.get(fleet.misled_tunnels.get((host.name, other.name), packet_path.to))
    if to is not other and (host.name, other.name) in fleet.misled_tunnels and to is not None:
        target = to.address
    for size in (90, packet_path.own_mtu - _HEADERS_OF_TUNNEL):
        packets, more = (drawn_between(low, high, "talk", host.name, other.name, size) for low, high in ((20, 9000), (5, 400)))
        host.conversations.append(Conversation(target, True, packets, more, size))
        if (
            packet_path.disposition == "arrives"
            and to is not None
            and _accepts(found, host, to, size)
            and size + _HEADERS_OF_TUNNEL <= packet_path.mtu
        ):
            loss = fleet.loss(host.name, to.name, size + _HEADERS_OF_TUNNEL, of_vms=True)
            arrived, more_arrived = (count - math.ceil(loss * count) for count in (packets, more))
            if arrived:
                to.conversations.append(Conversation(source, False, arrived, more_arrived, size, dropped=to is not other))


def _zone_address(members: list[tuple[str, str]], host: Host) -> str:
    """Return a host's address in a tunnel zone, or "" if it is not a member."""
    return next((address for identity, address in members if host.agent and identity == host.agent.host_id), "")


def _accepts(found: FleetState, host: Host, to: Host, size: int) -> bool:
    """Return whether tunnel packets of one host get through to the datapath of another."""
    if size >= found.fleet.dropped_tunnels.get((host.name, to.name), math.inf) or not (host.agent and to.agent and to.agent.running):
        return False
    stopped = found.stopped(to, *(("udp", 6677) if to.tunnel_type == "vxlan" else ("gre", 0)))
    ready = to.base_ports and to.datapath is not None and to.datapath.exists
    return ready and not stopped and host.agent.overlay_port == to.agent.overlay_port


def _delivers(found: FleetState, host: Host, to: Host, size: int) -> bool:
    return found.path_to(host, to.address).disposition == "arrives" and _accepts(found, host, to, size)


def _stop_agent_without_module(host: Host) -> None:
    """Stop the agent and remove the datapath if the host lacks the kernel module."""
    if host.agent and host.datapath and not host.kernel.ovs_loaded and not host.kernel.ovs_built_in:
        host.agent.running = host.agent.watchdog = host.datapath.exists = False


def _elect_leader(found: FleetState) -> None:
    """Determine the leader and the serving ZooKeeper servers.

    An ensemble serves only if a majority of its configured voters reach each other.
    """
    fleet = found.fleet
    servers = [
        host for host in fleet.of("zookeeper") if host.zookeeper and host.powered and host.zookeeper.running and host.zookeeper.can_write
    ]
    for host in servers:
        if host.zookeeper and not host.zookeeper.servers:
            found.serving.add(host.name)
    in_lists: dict[int, list[Host]] = {}
    for host in servers:
        assert host.zookeeper
        if host.zookeeper.servers:
            in_lists.setdefault(host.zookeeper.my_id, []).append(host)
    # If two servers have the same ID, it belongs to the one whose address zoo.cfg lists for that ID.
    members = []
    for number, mine in in_lists.items():
        right = [
            host for host in mine if host.zookeeper and any(one[0] == number and one[1] == host.address for one in host.zookeeper.servers)
        ]
        members += right[:1]
    if not members:
        return
    assert members[0].zookeeper
    listed = max((host.zookeeper.servers for host in members if host.zookeeper), key=len)
    voters = [host for host in members if host.zookeeper and (host.zookeeper.my_id, host.address, False) in listed]
    linked = [
        host for host in voters if sum(_elects(found, host, other) for other in voters) > len([one for one in listed if not one[2]]) // 2
    ]
    needed = len([one for one in listed if not one[2]]) // 2 + 1
    if len(linked) < needed:
        return
    found.serving.update(host.name for host in linked)
    found.leader = max(linked, key=lambda host: host.zookeeper.my_id if host.zookeeper else 0).name
    found.serving.update(host.name for host in members if host not in voters)


def _elects(found: FleetState, one: Host, other: Host) -> bool:
    if one is other:
        return True
    reach = found.path_to(one, other.address).disposition == "arrives" and found.path_to(other, one.address).disposition == "arrives"
    closed = any(found.stopped(host, "tcp", port) or port in host.filtered_ports for host in (one, other) for port in (2888, 3888))
    return reach and not closed


def _refuse_duplicate_ids(found: FleetState) -> None:
    """Mark the agents that use another agent's host ID as refused, so that the original owner keeps it."""
    seen: set[str] = set()
    for host in sorted(found.fleet.agents, key=lambda host: bool(host.agent and host.agent.listed_id)):
        if host.agent and host.agent.host_id in seen:
            found.refused_ids.add(host.name)
        elif host.agent:
            seen.add(host.agent.host_id)


def _open_session(found: FleetState, host: Host) -> None:
    """Give a host a session with a ZooKeeper server that it reaches and that serves in the ensemble, if there is one."""
    if not host.powered or not (host.agent or host.api):
        return
    if host.name in found.refused_ids or not _runs_client(host):
        return
    servers = client_servers(found.fleet, host)
    # Spread the clients over the servers in an arbitrary but repeatable way.
    turn = host.number % max(1, len(servers))
    for server in [*servers[turn:], *servers[:turn]]:
        if found.serves(host, server):
            found.sessions[host.name] = server
            return


def _runs_client(host: Host) -> bool:
    """Return whether the host runs a ZooKeeper client: an API server, or an agent that has finished starting."""
    if host.agent and host.agent.running and not _is_starting(host.agent):
        return True
    return host.api is not None and host.api.running


def _is_starting(agent: Agent) -> bool:
    """Return whether the watchdog restarted the agent so recently that it has no session yet."""
    return bool(agent.restarts) and agent.uptime_s < _SESSION_AFTER


def _in_ensemble(found: FleetState, server: str) -> bool:
    """Return whether a server has the cloud's data, which a standalone server next to a working ensemble lacks."""
    zookeeper = found.fleet.hosts[server].zookeeper
    return bool(zookeeper and zookeeper.servers) or not found.leader


def client_servers(fleet: Fleet, host: Host) -> list[str]:
    """Return the ZooKeeper servers in the configuration of a host's agent or API server."""
    if host.agent:
        return host.agent.zookeeper
    return [f"{server.address}:2181" for server in fleet.of("zookeeper")]


def _apply_session_loss(found: FleetState, host: Host) -> None:
    """Make an agent without a session log errors, exit and restart, and take its BGP daemons down."""
    agent, age = host.agent, found.fleet.age_s
    if agent is None or not host.powered:
        return
    if host.name in found.refused_ids and agent.running:
        _restart_loop(host, 2, "HostService", "Could not acquire ownership: host already in use", age)
        found.sessions.pop(host.name, None)
    elif agent.running and host.name not in found.sessions and not _is_starting(agent):
        message = "have been disconnected for 30000 milliseconds, so exiting"
        agent.log.insert(
            0, (age, "WARN", "ZookeeperConnectionWatcher", "KeeperState is Disconnected, will shutdown in 30000 milliseconds.")
        )
        agent.events.append((age, "WARN", "Nsdb", "DISCONNECT Disconnected from the NSDB cluster."))
        _restart_loop(host, _EXIT_WITHOUT_ZOOKEEPER, "ZookeeperConnectionWatcher", message, age)
    down = not agent.running or host.name not in found.sessions
    for speaker in host.speakers:
        link = host.links[speaker.interface]
        speaker.plugged = speaker.plugged and not down and link.works and speaker.bound
        if down:
            speaker.daemon = False


def _add_peer_logs(found: FleetState, host: Host) -> None:
    """Add the messages that servers and routing daemons log about unreachable peers."""
    age = found.fleet.age_s
    server, node = host.zookeeper, host.cassandra
    if server and server.running and server.can_write and host.powered:
        for number, address, _observer in server.servers:
            if number != server.my_id and not _reaches_election_port(found, host, address):
                where, message = (
                    "WorkerSender[myid={0}]:QuorumCnxManager@382",
                    f"Cannot open channel to {number} at election address /{address}:3888",
                )
                server.log += [(ago, "WARN", where.format(server.my_id), message) for ago in range(age, 0, -60)]
    if node and node.running and host.powered:
        away = [one.cassandra.address for one in found.fleet.of("cassandra") if one.cassandra and not found.gossips(host, one)]
        node.log += [(age, "INFO", "Gossiper.java (line 962)", f"InetAddress /{address} is now DOWN") for address in away]
    for speaker in host.speakers:
        for peer in speaker.peers if speaker.daemon else ():
            if peer.shutdown:
                continue
            if not (peer.answers and speaker.link_up and host.links[speaker.interface].works):
                speaker.log.append((max(1, age - 180), f"%NOTIFICATION: sent to neighbor {peer.address} 4/0 (Hold Timer Expired) 0 bytes"))
            elif peer.remote_as != peer.actual_as:
                message = f"%NOTIFICATION: sent to neighbor {peer.address} 2/2 (OPEN Message Error/Bad Peer AS) 2 bytes"
                speaker.log += [(ago, message) for ago in range(age, 0, -120)]


def _reaches_election_port(found: FleetState, host: Host, address: str) -> bool:
    """Return whether the host can connect to the election port of the ZooKeeper server at an address."""
    there = found.fleet.hosts.get(found.path_to(host, address).to)
    closed = there is not None and (found.stopped(there, "tcp", 3888) or 3888 in there.filtered_ports)
    return bool(there and there.zookeeper and there.zookeeper.running and not closed)


def _restart_loop(host: Host, status: int, logger: str, message: str, age: int) -> None:
    """Record that the watchdog keeps restarting the agent, or stop the agent if it has no watchdog."""
    agent = host.agent
    assert agent is not None
    if age <= _RESTART_EVERY:
        return
    if not agent.watchdog:
        agent.running = False
        agent.restarts = []
        agent.log.append((age - 30, "ERROR", logger, message))
        return
    ends = range(age - 30, 1, -_RESTART_EVERY)
    agent.restarts += [(ago, status) for ago in ends]
    agent.log += [(ago, "ERROR", logger, message) for ago in ends]
    agent.uptime_s = ends[-1] if ends else agent.uptime_s
    if status != _EXIT_WITHOUT_ZOOKEEPER:
        agent.events += [(ago - 1, "INFO", "Service", "START Service started.") for ago in ends]
    elif ends:
        # Like a real agent (tests/recorded/agent-2015.06), it does not finish starting without ZooKeeper.
        agent.log.append((1, "WARN", "ClientCnxn", _NEVER_CONNECTED))


def _fail_neighbours(found: FleetState, host: Host) -> None:
    """Mark the neighbour entries of unresponsive addresses as FAILED."""
    for address, (link, mac, _state) in list(host.neighbours.items()):
        if link != host.underlay:
            continue
        on = host.links.get(link)
        if on is None or not on.admin_up:
            del host.neighbours[address]
            continue
        answers = address == found.fleet.racks[host.rack].gateway or any(
            owner.powered and there.works and owner.rack == host.rack for owner, there in found.holders.get(address, ())
        )
        if not on.carrier or not answers:
            host.neighbours[address] = (link, mac, "FAILED")


# ---- the plan of the second round


def probe_peers(found: FleetState) -> dict[str, tuple[str, list[str], int]]:
    """Return {host: (tunnel address, addresses to ping, full packet size)}, or {} if the topology is unavailable."""
    if not found.has_topology:
        return {}
    fleet = found.fleet
    by_id: dict[str, list[Host]] = {}
    for host in fleet.agents:
        if host.agent:
            by_id.setdefault(host.agent.host_id, []).append(host)
    planned: dict[str, tuple[str, list[str], int]] = {}
    for zone in fleet.zones:
        ends = {by_id[identity][0].name: address for identity, address in zone.members if len(by_id.get(identity, ())) == 1}
        names = sorted(ends)
        sizes = [link.mtu for name in names if (link := fleet.hosts[name].link_of(ends[name])) is not None and fleet.hosts[name].powered]
        usual = max(sorted(set(sizes), reverse=True), key=sizes.count) if sizes else 1500
        for place, name in enumerate(names):
            host = fleet.hosts[name]
            peers = [ends[names[(place + step) % len(names)]] for step in _peer_offsets(len(names))]
            if peers and host.link_of(ends[name]) is not None:
                planned[name] = (ends[name], peers, usual)
    return planned


def _peer_offsets(count: int) -> list[int]:
    """Return the offsets from a host to the peers that it pings, in a zone of `count` members.

    Up to 30 members, it pings all others. In larger zones the offsets are powers of two, so their number grows logarithmically.
    """
    if count <= 30:
        return list(range(1, count))
    return [2**power for power in range(max(3, (count - 1).bit_length()))]
