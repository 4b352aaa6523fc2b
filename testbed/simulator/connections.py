# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate TCP connections between the tenants' VMs and the outside, through active gateways (tests/recorded/gateways).

Each packet is noted at every datapath that it passes. Flows and counters are derived from these notes, so they agree.
Times are seconds after the first sample.
"""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Callable, Iterator
from ipaddress import IPv4Address
from typing import NamedTuple

from formats.flow_masks import IPV4, TCP, Packet

from simulator import devices, tenants
from simulator.model import BETWEEN_ROUNDS, Counters, Fleet, Flow, Host, Segment, Traffic, Vm, drawn, drawn_between

_FIN, _SYN, _PSH, _ACK = 0x01, 0x02, 0x08, 0x10
_HISTORY_S = 90
_SYN_TIMES_S = (0, 1, 3, 7)  # then the client gives up
_FETCH_EVERY_S = 3
_ROUND_TRIP_S = 0.02
_SYN_BYTES, _ACK_BYTES, _DATA_BYTES, _FLOW_STATE_BYTES = 74, 66, 1378, 200
_OUTSIDE_PORT = 443  # every security group lets it out
_VM_PORTS = (22, 80, 443)


class _Socket(NamedTuple):
    address: str
    port: int


class _Port(NamedTuple):
    """A tap or an uplink. `far_mac` belongs to the VM or the upstream router, and `router_mac` to MidoNet's router."""

    host: Host
    number: int
    far_mac: str
    router_mac: str
    rx: Counters
    tx: Counters


class _Vm(NamedTuple):
    tap: _Port
    address: str
    public_address: str
    has_floating_ip: bool
    rules: list[tenants.Row]

    def admits(self, direction: str, port: int) -> bool:
        """Return whether a TCP packet to or from the outside passes without flow state."""
        if direction == "ingress" and not self.has_floating_ip:
            return False
        rules = (rule for rule in self.rules if rule["direction"] == direction)
        return any((rule["port_range_min"] or 0) <= port <= (rule["port_range_max"] or 65535) for rule in rules)


class _Leg(NamedTuple):
    """One direction of a connection, with its source and destination before and after NAT."""

    entry: _Port
    exit: _Port
    received: tuple[_Socket, _Socket]
    sent: tuple[_Socket, _Socket]
    is_admitted: bool
    loss_before_cloud: float = 0.0
    loss_after_cloud: float = 0.0


def simulate(fleet: Fleet, traffic: Traffic, delivers: Callable[[Host, Host, int], bool]) -> None:
    """Give the agents their flows and counters. `delivers` tells whether a tunnel carries a packet of that size."""
    cloud = _Cloud(fleet, traffic, delivers)
    servers = [f"100.64.9.{9 + number}" for number in range(traffic.servers)]
    dead_servers = servers[: traffic.dead_servers]
    for vm in list(_vms(fleet))[: traffic.active_vms] if cloud.uplinks else ():
        rng = random.Random(f"connections {fleet.seed} {vm.tap.far_mac}")
        for number, period in enumerate(range(-_HISTORY_S, BETWEEN_ROUNDS, traffic.every_s)):
            start = period + rng.uniform(0, traffic.every_s)
            end = BETWEEN_ROUNDS if number == 0 else start  # the first one stays open
            peer = rng.choice(servers)
            client_port = rng.randrange(32768, 61000, 2)  # Linux gives clients even ports
            public_port = client_port if vm.has_floating_ip else rng.randrange(1024, 65536)
            outbound, inbound = cloud.route(vm, client_port, public_port, _Socket(peer, _OUTSIDE_PORT))
            if peer in dead_servers:
                outbound = outbound._replace(loss_after_cloud=1.0)
            cloud.connect(outbound, inbound, start, end)
            if vm.has_floating_ip and traffic.clients:
                port = rng.choice(_VM_PORTS)
                outbound, inbound = cloud.route(vm, port, port, _Socket(f"100.64.8.{rng.randint(1, traffic.clients)}", client_port))
                cloud.connect(inbound, outbound, start, end)
    for host in fleet.agents:
        cloud.set_counters(host)


def _port_number(host: Host, name: str) -> int:
    return next(port.number for port in devices.datapath_ports(host) if port.name == name)


def _uplinks(fleet: Fleet) -> Iterator[_Port]:
    speakers = ((host, speaker) for host in fleet.of("gateway") for speaker in host.speakers)
    for number, (host, speaker) in enumerate(speakers):
        if host.powered and speaker.plugged and speaker.daemon:
            link = host.links[speaker.interface]
            router_mac = f"ac:ca:ba:00:{host.number & 255:02x}:{number & 255:02x}"
            yield _Port(host, _port_number(host, link.name), speaker.peers[0].mac, router_mac, link.rx, link.tx)


def _vms(fleet: Fleet) -> Iterator[_Vm]:
    by_id = {row["id"]: row for rows in fleet.neutron.values() for row in rows}
    interfaces = {port["network_id"]: port for port in fleet.neutron["ports"] if port["device_owner"] == "network:router_interface"}
    floating_ips = {floating["port_id"]: floating["floating_ip_address"] for floating in fleet.neutron["floating_ips"]}
    for host, vm in _plugged_vms(fleet):
        port = by_id[vm.port]
        interface = interfaces[port["network_id"]]
        router = by_id[interface["device_id"]]
        public_address = floating_ips.get(vm.port) or tenants.address_of(by_id[router["gw_port_id"]])
        rules = [rule for group in port["security_groups"] for rule in by_id[group]["security_group_rules"] if _covers_outside(rule)]
        tap = _Port(host, _port_number(host, vm.tap), vm.mac, interface["mac_address"], vm.rx, vm.tx)
        yield _Vm(tap, vm.address, public_address, vm.port in floating_ips, rules)


def _plugged_vms(fleet: Fleet) -> Iterator[tuple[Host, Vm]]:
    hosts = (host for host in fleet.agents if host.powered and host.agent and host.agent.running)
    return ((host, vm) for host in hosts for vm in host.vms if vm.is_plugged)


def _covers_outside(rule: tenants.Row) -> bool:
    return rule["protocol"] in (None, "tcp") and not rule["remote_group_id"] and rule["remote_ip_prefix"] in (None, "0.0.0.0/0")


def _packet(in_port: int, source_mac: str, destination_mac: str, source: _Socket, destination: _Socket) -> Packet:
    return Packet(in_port, source_mac, destination_mac, IPV4, source.address, destination.address, TCP, (source.port, destination.port))


def _is_lost(segment: Segment, share: float, place: str) -> bool:
    """Decide whether a place that loses a share of its packets loses this one. With a larger share, it would lose it too."""
    return share > 0 and drawn("segment", place, *segment) < share


class _Cloud:
    def __init__(self, fleet: Fleet, traffic: Traffic, delivers: Callable[[Host, Host, int], bool]) -> None:
        self.uplinks = list(_uplinks(fleet))
        self._fleet = fleet
        self._traffic = traffic
        self._delivers = delivers
        self._counted: dict[int, list[Segment]] = defaultdict(list)  # by the id() of a Counters
        for host in fleet.agents:
            host.segments = defaultdict(list)

    def route(self, vm: _Vm, private_port: int, public_port: int, outside: _Socket) -> tuple[_Leg, _Leg]:
        """Return a connection's outbound and inbound legs. MidoNet adds up addresses and ports; the upstream router hashes them."""
        private, public = _Socket(vm.address, private_port), _Socket(vm.public_address, public_port)
        total = sum(int(IPv4Address(end.address)) + end.port for end in (public, outside))
        leaves_by = self.uplinks[total % len(self.uplinks)]
        preferred = [uplink for uplink in self.uplinks if uplink.host.name == self._traffic.upstream_prefers] or self.uplinks
        enters_by = preferred[drawn_between(0, len(preferred) - 1, "upstream", *outside, *public)]
        outbound = _Leg(vm.tap, leaves_by, (private, outside), (public, outside), vm.admits("egress", outside.port))
        inbound = _Leg(enters_by, vm.tap, (outside, public), (outside, private), vm.admits("ingress", private_port))
        share = self._traffic.dropped_share
        return (
            outbound._replace(loss_after_cloud=share if leaves_by.host.name == self._traffic.upstream_drops_from else 0.0),
            inbound._replace(loss_before_cloud=share if enters_by.host.name == self._traffic.upstream_drops_to else 0.0),
        )

    def connect(self, request: _Leg, reply: _Leg, start: float, end: float) -> None:
        """Try the handshake, and use the connection if it completes."""
        if request.loss_before_cloud < 1 and request.is_admitted and reply.entry.host.name in self._share_flow_state(request, start):
            reply = reply._replace(is_admitted=True)
        for delay in _SYN_TIMES_S:
            syn = Segment(start + delay, _SYN, _SYN_BYTES)
            if self._send(request, syn) and self._send(reply, syn._replace(flags=_SYN | _ACK)):
                self._fetch(request, reply, syn.time + _ROUND_TRIP_S, end)
                return

    def _fetch(self, request: _Leg, reply: _Leg, time: float, end: float) -> None:
        while True:
            for leg, size in ((request, _ACK_BYTES), (reply, _DATA_BYTES)) * 2:
                self._send(leg, Segment(time, _PSH | _ACK, size))
            if time >= end:
                break
            time += _FETCH_EVERY_S
        for leg in (request, reply):
            self._send(leg, Segment(time + _ROUND_TRIP_S, _FIN | _ACK, _ACK_BYTES))

    def _share_flow_state(self, request: _Leg, time: float) -> set[str]:
        """Send a request's flow state to its exit and to all gateways. Return the hosts that have it."""
        sender = request.entry.host
        receivers = {port.host.name: port.host for port in (request.exit, *self.uplinks) if port.host is not sender}
        loss = self._traffic.dropped_share if self._traffic.flow_state_dropped_from in (sender.name, "all") else 0.0
        message = Segment(time, 0, _FLOW_STATE_BYTES)
        return {sender.name} | {name for name, host in receivers.items() if self._tunnel(sender, host, message, loss)}

    def _send(self, leg: _Leg, segment: Segment) -> bool:
        """Forward one packet and return whether it arrives.

        The ingress host makes the whole forwarding decision.
        """
        if _is_lost(segment, leg.loss_before_cloud, "inbound"):
            return False
        first, last = leg.entry.host, leg.exit.host
        received = _packet(leg.entry.number, leg.entry.far_mac, leg.entry.router_mac, *leg.received)
        sent = _packet(leg.entry.number, leg.exit.router_mac, leg.exit.far_mac, *leg.sent)
        self._counted[id(leg.entry.rx)].append(segment)
        if not leg.is_admitted:
            first.segments[Flow(received)].append(segment)
            return False
        if first is last:
            first.segments[Flow(received, sent, leg.exit.number)].append(segment)
        else:
            first.segments[Flow(received, sent, leg.exit.number, peer=last.address)].append(segment)
            if not self._tunnel(first, last, segment):
                return False
            last.segments[Flow(None, None, leg.exit.number, peer=first.address)].append(segment)
        self._counted[id(leg.exit.tx)].append(segment)
        return not _is_lost(segment, leg.loss_after_cloud, "outbound")

    def _tunnel(self, sender: Host, receiver: Host, segment: Segment, loss: float = 0.0) -> bool:
        self._counted[id(sender.tunnel_tx)].append(segment)
        loss = max(loss, self._fleet.loss(sender.name, receiver.name, segment.size, of_vms=True))
        if _is_lost(segment, loss, receiver.name) or not self._delivers(sender, receiver, segment.size):
            return False
        self._counted[id(receiver.tunnel_rx)].append(segment)
        return True

    def set_counters(self, host: Host) -> None:
        """Replace the random deltas of a host's counters with those of the simulated packets."""
        ports = [*host.vms, *(host.links[speaker.interface] for speaker in host.speakers)]
        received = [host.tunnel_rx, *(port.rx for port in ports)]
        for counters in (*received, host.tunnel_tx, *(port.tx for port in ports)):
            segments = self._counted[id(counters)]
            sizes = [segment.size for segment in segments if 0 < segment.time <= BETWEEN_ROUNDS]
            counters.packets += sum(segment.time <= 0 for segment in segments)
            counters.more_packets = len(sizes)
            counters.size = sum(sizes) // len(sizes) if sizes else counters.size
        host.links[host.underlay].rx.more_packets += host.tunnel_rx.more_packets
        host.links[host.underlay].tx.more_packets += host.tunnel_tx.more_packets
        _set_datapath_counters(host, sum(counters.more_packets for counters in received))


def _set_datapath_counters(host: Host, received_packets: int) -> None:
    hits = (hit for _flow, _first, later in _installations(host, BETWEEN_ROUNDS) for hit in later)
    host.datapath.flows = len(flows_at(host, 0))
    host.datapath.more_flows = len(flows_at(host, BETWEEN_ROUNDS)) - host.datapath.flows
    host.datapath.more_hits = sum(hit.time > 0 for hit in hits)
    host.datapath.more_misses = received_packets - host.datapath.more_hits


def flows_at(host: Host, now: float) -> list[tuple[Flow, Segment, list[Segment]]]:
    """Return the flows in a host's datapath, each with the packet that caused it and those that hit it."""
    return [(flow, first, later) for flow, first, later in _installations(host, now) if now < first.time + flow.lifetime_s]


def _installations(host: Host, now: float) -> Iterator[tuple[Flow, Segment, list[Segment]]]:
    """Yield every flow so far. A flow expires however busy it is, and the next packet installs it again."""
    for flow, segments in host.segments.items():
        remaining = sorted(segment for segment in segments if segment.time <= now)
        while remaining:
            first, *later = (segment for segment in remaining if segment.time < remaining[0].time + flow.lifetime_s)
            yield flow, first, later
            remaining = remaining[1 + len(later) :]
