"""The match and mask that an agent installs for a packet, in the form that mm_dpctl prints.

A flow shows its first packet, and its mask covers only the fields that the agent read to decide. The masks are those of
tests/recorded/agent-5.6.0. Up to 2015.06 the sources derive them in the same way, but ignore the tunnel's TOS and TTL.
"""

from __future__ import annotations

from enum import Enum
from typing import Any, NamedTuple

from formats import agent_ports

Key = dict[str, Any]

ARP, IPV4, IPV6 = 0x0806, 0x0800, 0x86DD
ICMP, TCP, UDP, ICMPV6 = 1, 6, 17, 58
TUNNEL_TTL = 255

_TRANSPORTS = {ICMP: "ICMP", TCP: "TCP", UDP: "UDP", ICMPV6: "ICMPv6"}
_NO_MAC, _WHOLE_MAC = "00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff"
_NO_IPV4, _WHOLE_IPV4 = "0.0.0.0", "255.255.255.255"
_WHOLE_IPV6 = ":".join(["ffff"] * 8)
_WHOLE_BYTE, _WHOLE_SHORT = 0xFF, 0xFFFF
_MATCHES_TUNNEL_TTL_SINCE = (5, 1)


class Handling(Enum):
    """What the agent did with the first packet, which determines the mask."""

    FROM_TUNNEL = "looked up the tunnel key"
    BRIDGED = "looked up the MAC addresses"
    ROUTED = "looked up a route"
    FILTERED = "ran a chain"


class Tunnel(NamedTuple):
    """The outer header of a packet. The key identifies the virtual port that receives it."""

    key: int
    source: str
    destination: str


class Packet(NamedTuple):
    """The first packet of a flow.

    For ARP, `protocol` is the operation. For ICMP, `ports` are the type and code; None if they are not known.
    """

    in_port: int
    source_mac: str
    destination_mac: str
    ether_type: int
    source: str
    destination: str
    protocol: int
    ports: tuple[int, int] | None = None
    ttl: int = 64
    tunnel: Tunnel | None = None


def describe(packet: Packet, handling: Handling, version: str) -> dict[str, Any]:
    """Return a flow's match and mask, for `mm_dpctl.flow_a` and `flow_b`."""
    masks = _masks(packet, handling, version)
    keys = keys_of(packet)
    return {
        "keys": keys,
        "masks_per_key": [masks[key["key"]] for key in keys],
        "match": _match(packet),
        "mask": _dumped_masks(masks, handling),
    }


def into_tunnel(tunnel: Tunnel, port: int) -> list[Key]:
    """Return the actions that send a packet through the tunnel port with this number."""
    return [{"action": "SetKey", "key": _tunnel_key(tunnel)}, output(port)]


def output(port: int) -> Key:
    """Return the action that sends a packet to the port with this number."""
    return {"action": "Output", "port": port}


# ---- the packet


def _tunnel_key(tunnel: Tunnel) -> Key:
    ends = {"ipv4_src": tunnel.source, "ipv4_dst": tunnel.destination}
    return {"key": "Tunnel", "tun_id": tunnel.key, **ends, "tun_flag": 0, "ipv4_tos": 0, "ipv4_ttl": TUNNEL_TTL}


def keys_of(packet: Packet) -> list[Key]:
    keys: list[Key] = [{"key": "Priority", "priority": 0}]
    if packet.tunnel:
        keys.append(_tunnel_key(packet.tunnel))
    keys.append({"key": "InPort", "port": packet.in_port})
    keys.append({"key": "Ethernet", "src": packet.source_mac, "dst": packet.destination_mac})
    keys.append({"key": "EtherType", "type": packet.ether_type})
    keys.append(_network_key(packet))
    if packet.ports:
        keys.append(_transport_key(packet.protocol, *packet.ports))
    return keys


def _network_key(packet: Packet) -> Key:
    if packet.ether_type == ARP:
        addresses = {"sip": packet.source, "tip": packet.destination}
        return {"key": "ARP", **addresses, "op": packet.protocol, "sha": packet.source_mac, "tha": _NO_MAC}
    header = {"src": packet.source, "dst": packet.destination, "proto": packet.protocol, "frag": 0}
    if packet.ether_type == IPV6:
        return {"key": "IPv6", **header, "label": 0, "tclass": 0, "hlimit": packet.ttl}
    return {"key": "IPv4", **header, "tos": 0, "ttl": packet.ttl}


def _transport_key(protocol: int, first: int, second: int) -> Key:
    if protocol in (ICMP, ICMPV6):
        return {"key": _TRANSPORTS[protocol], "type": first, "code": second}
    return {"key": _TRANSPORTS[protocol], "src": first, "dst": second}


def _match(packet: Packet) -> dict[str, Any]:
    match: dict[str, Any] = {"InputPortNumber": packet.in_port}
    if tunnel := packet.tunnel:
        match.update(TunnelKey=tunnel.key, TunnelSrc=tunnel.source, TunnelDst=tunnel.destination, TunnelTOS=0, TunnelTTL=TUNNEL_TTL)
    match.update(EthSrc=packet.source_mac, EthDst=packet.destination_mac, EtherType=packet.ether_type)
    match.update(NetworkSrc=packet.source, NetworkDst=packet.destination, NetworkProto=packet.protocol)
    if packet.ether_type == ARP:
        return match
    match.update(NetworkTTL=packet.ttl, NetworkTOS=0, FragmentType="None")
    if packet.ports and packet.ether_type == IPV4:
        match.update(SrcPort=packet.ports[0], DstPort=packet.ports[1])
    return match


# ---- the mask


def _masks(packet: Packet, handling: Handling, version: str) -> dict[str, Key]:
    """Return the mask of each header of the packet, by the name of its key."""
    reads_frame = handling is not Handling.FROM_TUNNEL
    mac = _WHOLE_MAC if reads_frame else _NO_MAC
    masks: list[Key] = [
        {"key": "Priority", "priority": 0},
        _tunnel_mask(handling, version),
        {"key": "InPort", "port": -1},
        {"key": "Ethernet", "src": mac, "dst": mac},
        {"key": "EtherType", "type": _WHOLE_SHORT if reads_frame else 0},
        _network_mask(packet.ether_type, handling),
    ]
    if packet.ether_type != ARP and packet.protocol in _TRANSPORTS:
        masks.append(_transport_mask(packet, handling))
    return {mask["key"]: mask for mask in masks}


def _dumped_masks(masks: dict[str, Key], handling: Handling) -> list[Key]:
    """Select the masks that the kernel dumps: none above Ethernet if any EtherType matches, and TCP's flags with TCP."""
    if handling is Handling.FROM_TUNNEL:
        return [masks[name] for name in ("Priority", "InPort", "Ethernet", "EtherType", "Tunnel")]
    if "TCP" in masks:
        return [*masks.values(), {"key": "TCPFlags", "names": [], "flags": 0}]
    return list(masks.values())


def _tunnel_mask(handling: Handling, version: str) -> Key:
    mask = {"key": "Tunnel", "tun_id": 0, "ipv4_src": _NO_IPV4, "ipv4_dst": _NO_IPV4, "tun_flag": 0, "ipv4_tos": 0, "ipv4_ttl": 0}
    if handling is not Handling.FROM_TUNNEL:
        return mask
    mask.update(tun_id=-1, ipv4_src=_WHOLE_IPV4, ipv4_dst=_WHOLE_IPV4)
    if agent_ports.release(version) >= _MATCHES_TUNNEL_TTL_SINCE:
        mask.update(ipv4_tos=_WHOLE_BYTE, ipv4_ttl=_WHOLE_BYTE)
    return mask


def _network_mask(ether_type: int, handling: Handling) -> Key:
    if ether_type == ARP:
        return _arp_mask(handling)
    if ether_type == IPV6:
        exact_bytes = dict.fromkeys(("proto", "tclass", "hlimit", "frag"), _WHOLE_BYTE)
        return {"key": "IPv6", "src": _WHOLE_IPV6, "dst": _WHOLE_IPV6, "label": 0, **exact_bytes}
    mask = {"key": "IPv4", "src": _NO_IPV4, "dst": _NO_IPV4, "proto": 0, "tos": 0, "ttl": 0, "frag": 0}
    if handling is not Handling.FROM_TUNNEL:
        mask.update(proto=_WHOLE_BYTE, frag=_WHOLE_BYTE)
    if handling is Handling.ROUTED:
        mask.update(src=_WHOLE_IPV4, dst=_WHOLE_IPV4, ttl=_WHOLE_BYTE)
    if handling is Handling.FILTERED:
        mask.update(src=_WHOLE_IPV4, dst=_WHOLE_IPV4, tos=_WHOLE_BYTE)
    return mask


def _arp_mask(handling: Handling) -> Key:
    mask = {"key": "ARP", "sip": _NO_IPV4, "tip": _NO_IPV4, "op": 0, "sha": _NO_MAC, "tha": _NO_MAC}
    if handling is not Handling.FROM_TUNNEL:
        mask.update(sip=_WHOLE_IPV4, tip=_WHOLE_IPV4, op=_WHOLE_BYTE)
    return mask


def _transport_mask(packet: Packet, handling: Handling) -> Key:
    if packet.protocol == ICMPV6:
        return _transport_key(ICMPV6, _WHOLE_BYTE, _WHOLE_BYTE)
    matches_ports = handling is Handling.FILTERED and packet.protocol != ICMP and packet.ports is not None
    port_mask = _WHOLE_SHORT if matches_ports else 0
    return _transport_key(packet.protocol, port_mask, port_mask)
