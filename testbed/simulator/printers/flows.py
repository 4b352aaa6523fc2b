# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`mm-dpctl … dump` of 2015.06 (legacy) and 5.2 (v5): flows between VMs, and drop flows.

Every VM has a security group, so each of its connections has a flow. Packets out of a tunnel share one flow for each peer and port.
Flows are printed one at a time, because a table may have more than a million.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from formats import agent_ports, flow_masks, mm_dpctl
from formats.flow_masks import ARP, ICMPV6, IPV4, IPV6, TCP, UDP, Handling, Packet, Tunnel

from simulator.devices import datapath_ports
from simulator.model import BETWEEN_ROUNDS, Conversation, Host, Vm, drawn_between

_BROADCAST = "ff:ff:ff:ff:ff:ff"
_ARP_REQUEST = 1
FOREIGN_KEY = 2_000_000  # the tunnel key of a port on another host
_LARGE_PACKET = 1200
# The TCP flags that a flow has seen: PSH and ACK, or SYN, ECE and CWR of a connection that asks for congestion notification.
_ANSWERED, _ASKED = 0x18, 0xC2


class _Flow(NamedTuple):
    """A datapath flow, which drops its packets if it has no actions."""

    first_packet: Packet
    handling: Handling
    actions: list[flow_masks.Key]
    packets: int
    bytes: int
    used: int


class _TunnelFlow(NamedTuple):
    """The counters of a flow into (`sent`) or out of a tunnel."""

    peer: str
    sent: bool
    dropped: bool
    packets: int
    bytes: int


class _Endpoint(NamedTuple):
    """A VM on this host, or the outside behind an uplink."""

    port: int
    vm: Vm


def dump(host: Host) -> Iterator[str]:
    """Yield the dump of a host's flows, least recently used first, or nothing if there is no datapath."""
    if host.datapath is None or not host.datapath.exists:
        return
    count = host.datapath.flows
    is_legacy = host.generation == "legacy"
    yield f"{count} flow{'s' if count != 1 or is_legacy else ''}\n"
    endpoints = _endpoints(host)
    first = [*_dropped(host, endpoints), *_tunnelled(host, endpoints[0])]
    for number in range(count):
        yield _printed(host, first[number] if number < len(first) else _local(host, endpoints, number))


def tunnels(host: Host, round: int) -> str:
    """Render the collector's tunnel_flows summary of the host's flows."""
    if host.datapath is None or not host.datapath.exists:
        return ""
    if host.datapath.flows > 100_000:
        return f"### tunnels\n0 of {host.datapath.flows} flows at 0\n"
    now = 100 * (host.uptime_s + round * BETWEEN_ROUNDS)
    lines = [f"### tunnels\n{host.datapath.flows} of {host.datapath.flows} flows at {now}\n"]
    by_peer: dict[tuple[str, str], list[_TunnelFlow]] = {}
    for flow in _tunnel_flows(host, round):
        by_peer.setdefault((flow.peer, "to" if flow.sent else "from"), []).append(flow)
    for (peer, direction), flows in by_peer.items():
        sums = (
            len(flows),
            sum(flow.packets for flow in flows),
            sum(flow.bytes for flow in flows),
            sum(flow.packets for flow in flows if flow.bytes >= _LARGE_PACKET * flow.packets),
            max(_mean_size(flow) for flow in flows),
            sum(flow.packets for flow in flows if flow.dropped),
            10 * now - 400,
        )
        lines.append(f"{peer} {direction} {' '.join(map(str, sums))}\n")
        lines += [f"{peer} key {FOREIGN_KEY} drops {flow.packets}\n" for flow in flows if flow.dropped]
    return "".join(lines)


def _mean_size(flow: _TunnelFlow) -> int:
    return round(flow.bytes / flow.packets) if flow.packets else 0


def _tunnel_flows(host: Host, round: int) -> list[_TunnelFlow]:
    """Return one flow for each outgoing conversation, and one for all traffic from a peer to a port."""
    outgoing = [[conversation] for conversation in host.conversations if conversation.sent]
    incoming: dict[tuple[str, bool], list[Conversation]] = {}
    for conversation in host.conversations:
        if not conversation.sent:
            # Dropped packets carry the key of a port that is not here.
            incoming.setdefault((conversation.peer, conversation.dropped), []).append(conversation)
    return [_summed(conversations, round) for conversations in (*outgoing, *incoming.values())]


def _summed(conversations: list[Conversation], round: int) -> _TunnelFlow:
    packets = size = 0
    for conversation in conversations:
        count = conversation.packets + (round - 1) * conversation.more_packets
        packets += count
        size += count * conversation.size
    first = conversations[0]
    return _TunnelFlow(first.peer, first.sent, first.dropped, packets, size)


def _endpoints(host: Host) -> list[_Endpoint]:
    """Return the plugged VMs or, if there are none, an external endpoint at the first port after the built-in ones."""
    numbers = {port.name: port.number for port in datapath_ports(host)}
    outside = _Endpoint(len(agent_ports.built_in(host.version)), Vm("00000000", "", "203.0.113.9"))
    return [_Endpoint(numbers[vm.tap], vm) for vm in host.vms if vm.tap in numbers] or [outside]


def _dropped(host: Host, endpoints: list[_Endpoint]) -> Iterator[_Flow]:
    """Yield short-lived drop flows of a few packets each, for booting VMs' unanswered requests."""
    if not host.booting:
        return
    for number, (port, vm) in enumerate(endpoints):
        link_local = "fe80::" + ":".join(f"{int(vm.port[at : at + 2], 16) + 1:x}" for at in (0, 2, 4, 6))
        requests = (
            (Packet(port, vm.mac, _BROADCAST, ARP, "0.0.0.0", vm.address, _ARP_REQUEST), 1, 42),
            (Packet(port, vm.mac, _BROADCAST, IPV4, "0.0.0.0", "255.255.255.255", UDP, (68, 67)), 2, 342),
            (Packet(port, vm.mac, "33:33:00:00:00:02", IPV6, link_local, "ff02::2", ICMPV6, (133, 0), ttl=255), 3, 70),
            (Packet(port, vm.mac, "01:00:5e:00:00:fb", IPV4, vm.address, "224.0.0.251", UDP, (5353, 5353)), 2, 87),
        )
        for packet, count, size in requests:
            yield _Flow(packet, Handling.FILTERED, [], count, count * size, 4_000_000 + number)


def _tunnelled(host: Host, local: _Endpoint) -> Iterator[_Flow]:
    """Yield the flows between one local endpoint and the VMs on other hosts."""
    overlay_port = 2 if host.tunnel_type == "vxlan" else 1
    for number, flow in enumerate(_tunnel_flows(host, 1)):
        remote = Vm(f"{number + 1:06x}00", "", f"10.9.200.{number % 250 + 2}")
        key, used = 256 + number, 4_000_050 + number
        if flow.sent:
            packet = _connection(local, remote, (1024 + number, 80))
            actions = flow_masks.into_tunnel(Tunnel(key, host.address, flow.peer), overlay_port)
            yield _Flow(packet, Handling.FILTERED, actions, flow.packets, flow.bytes, used)
            continue
        # The conversation began with ARP, so that is the packet that the flow shows.
        tunnel = Tunnel(FOREIGN_KEY if flow.dropped else key, flow.peer, host.address)
        packet = Packet(overlay_port, remote.mac, local.vm.mac, ARP, remote.address, local.vm.address, _ARP_REQUEST, tunnel=tunnel)
        actions = [] if flow.dropped else [flow_masks.output(local.port)]
        yield _Flow(packet, Handling.FROM_TUNNEL, actions, flow.packets, flow.bytes, used)


def _local(host: Host, endpoints: list[_Endpoint], number: int) -> _Flow:
    """Return the flow for one direction of a connection between two endpoints on this host."""
    sender = endpoints[number % len(endpoints)]
    receiver = endpoints[(number + 1) % len(endpoints)]
    ports = (1024 + number % 60_000, (22, 53, 80, 443, 3306)[number // 60_000 % 5])
    packets = drawn_between(1, 90_000, "flow", host.name, number)
    actions = [flow_masks.output(receiver.port)]
    return _Flow(_connection(sender, receiver.vm, ports), Handling.FILTERED, actions, packets, packets * 540, 4_000_100 + number)


def _connection(sender: _Endpoint, receiver: Vm, ports: tuple[int, int]) -> Packet:
    return Packet(sender.port, sender.vm.mac, receiver.mac, IPV4, sender.vm.address, receiver.address, TCP, ports)


def _printed(host: Host, flow: _Flow) -> str:
    fields = flow_masks.describe(flow.first_packet, flow.handling, host.version)
    fields.update(actions=flow.actions, packets=flow.packets, bytes=flow.bytes, tcp_flag_names=_tcp_flags(flow), last_used_ms=flow.used)
    text: str = mm_dpctl.flow_a(fields) if host.generation == "legacy" else mm_dpctl.flow_b(fields)
    return text


def _tcp_flags(flow: _Flow) -> list[str]:
    carries_tcp = flow.first_packet.protocol == TCP or flow.handling is Handling.FROM_TUNNEL
    if not carries_tcp:
        return []
    names: list[str] = mm_dpctl.flag_names(_ASKED if flow.packets == 1 else _ANSWERED)
    return names
