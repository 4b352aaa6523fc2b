# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The operator's words for MidoNet's objects: Neutron's names where there are any."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import network_or_none
from ...network.packet import ARP, ECHO_REPLY, ECHO_REQUEST, ICMP, IPV4, IPV6, TCP, UDP, Packet
from ..model import NeutronPort, Owner, Route, Rule, Topology
from ..simulation.conditions import set_fields

PROTOCOL_NUMBERS = {"icmp": ICMP, "tcp": TCP, "udp": UDP, "gre": 47, "esp": 50, "ah": 51, "icmpv6": 58, "vrrp": 112, "sctp": 132}
_PROTOCOL_NAMES = {number: name for name, number in PROTOCOL_NUMBERS.items()}
_ETHER_TYPES = {IPV4: "IPv4", ARP: "ARP", IPV6: "IPv6"}
_NOUNS = {
    "BgpPeer": "BGP peer",
    "BgpNetwork": "BGP network",
    "FloatingIp": "floating IP",
    "LearnedRoute": "learned route",
    "ArpEntry": "ARP entry",
    "MacEntry": "MAC entry",
    "Lease": "DHCP entry",
    "LoadBalancer": "load balancer",
    "Pool": "pool",
    "PoolMember": "pool member",
    "PortGroup": "port group",
    "TraceRequest": "trace request",
    "Vip": "VIP",
}
_CHAINS = {
    "OS_PORT_INBOUND": "the egress filter",
    "OS_PORT_OUTBOUND": "the ingress filter",
    "OS_PORT_ANTI_SPOOF": "the anti-spoofing chain",
    "OS_SG_INGRESS": "the ingress chain",
    "OS_SG_EGRESS": "the egress chain",
    "OS_PRE_ROUTING": "the inbound chain",
    "OS_POST_ROUTING": "the outbound chain",
}
_SHORT_ID = 8
_MAX_NAME_LENGTH = 64
# Backticks mark the commands in our texts.
_ESCAPES = {'"': '\\"', "\\": "\\\\", "`": "\\x60"}


class NamedObject(Struct, frozen=True):
    """An object. kind: network, router, load balancer, port, security group, firewall, floating IP, subnet, chain, …"""

    kind: str
    id: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"


def device(topology: Topology, device_id: str) -> NamedObject:
    """A bridge or router. A load balancer is a router of its own, without a name."""
    router = topology.routers.get(device_id)
    if router is None:
        return from_list("network", device_id, topology.bridges)
    if router.balancer_id and not router.name:
        return NamedObject("load balancer", router.balancer_id, router.balancer_id)
    return NamedObject("router", device_id, router.name or device_id)


def port(topology: Topology, port_id: str) -> NamedObject:
    """A port, by its server's name, by its own, or else by its address or interface."""
    neutron_port = topology.neutron.ports.get(port_id)
    if neutron_port:
        kind = "DHCP port" if neutron_port.kind == "network:dhcp" else "port"
        return NamedObject(kind, port_id, _port_name(neutron_port, topology.owner(port_id)))
    virtual_port = topology.ports.get(port_id)
    if virtual_port is None:
        return NamedObject("port", port_id, port_id)
    if virtual_port.kind == "router" and virtual_port.host_id and not virtual_port.container_id:
        return NamedObject("uplink", port_id, f"{virtual_port.interface} on {host(topology, virtual_port.host_id)}")
    return NamedObject("port", port_id, virtual_port.address or virtual_port.interface or port_id)


def _port_name(neutron_port: NeutronPort, whose: Owner) -> str:
    """Such as: "acme/shop-1" (10.0.1.11). Nova gives a port no name, and many tenants use the same addresses."""
    addresses = ", ".join(neutron_port.addresses or ()) or neutron_port.id
    if whose.server_name:
        project = whose.project_name or whose.project
        return f"{quoted(*filter(None, (project, whose.server_name)))} ({addresses})"
    if whose.server and not neutron_port.name:
        return f"{addresses} ({owner(whose)})"
    return neutron_port.name or addresses


def lasting(topology: Topology, named: NamedObject) -> NamedObject:
    """A name that is stable across runs, for waivers and comparisons. It omits a port's server, which is unknown if its host is down."""
    neutron_port = topology.neutron.ports.get(named.id) if named.kind == "port" else None
    return replace(named, name=_port_name(neutron_port, Owner())) if neutron_port else named


def spellings(topology: Topology, port_id: str) -> list[str]:
    """What an operator may call a VM: by its port's name, or by its server's UUID, NAME or PROJECT/NAME."""
    whose = topology.owner(port_id)
    return list(filter(None, (lasting(topology, port(topology, port_id)).name, whose.server, *whose.spellings)))


def quoted(*parts: str) -> str:
    """A tenant's free text as one short line in quotes, which it cannot close. Several parts are joined by slashes."""
    shown = "/".join(part if len(part) <= _MAX_NAME_LENGTH else part[: _MAX_NAME_LENGTH - 1] + "…" for part in parts)
    escaped = (_ESCAPES.get(char, char) if char.isprintable() else ascii(char)[1:-1] for char in shown)
    return '"' + "".join(escaped) + '"'


def owner(whose: Owner, with_ids: bool = False) -> str:
    """Such as: server "shop-1" of project "acme". An ID stands in for an unknown name. Empty if neither ID is known."""
    words = []
    for noun, identity, name in (("VM", whose.server, whose.server_name), ("project", whose.project, whose.project_name)):
        if identity and name:
            words.append(f"{noun} {quoted(name)} ({identity})" if with_ids else f"{noun} {quoted(name)}")
        elif identity:
            words.append(f"{noun} {identity}")
    return " of ".join(words)


def host(topology: Topology, host_id: str | None) -> str:
    return from_list("host", str(host_id), topology.hosts).name


def group(topology: Topology, group_id: str) -> NamedObject:
    return from_list("security group", group_id, topology.neutron.security_groups)


def from_list(noun: str, identity: str, objects: Mapping[str, Any]) -> NamedObject:
    """By its name in a catalog, or else by its UUID."""
    name = objects[identity].name if identity in objects else None
    return NamedObject(noun, identity, name or identity)


def chain(topology: Topology, chain_id: str | None) -> NamedObject:
    """The security group or firewall that a chain stands for, or else the chain itself."""
    role, owner = topology.chain_owner(chain_id)
    if role.startswith("OS_SG_"):
        return group(topology, owner)
    if role.startswith("OS_FW_"):
        return NamedObject("firewall", owner, owner[:_SHORT_ID])
    return from_list("chain", str(chain_id), topology.chains)


def describe_chain(topology: Topology, chain_id: str) -> tuple[NamedObject, str]:
    """The object that a chain was made for, and a name for the chain."""
    role, owner_id = topology.chain_owner(chain_id)
    if role not in _CHAINS:
        named = chain(topology, chain_id)
        return named, str(named)
    holder = group(topology, owner_id) if role.startswith("OS_SG_") else of_kind(topology, owner_id, "object")
    return holder, f"{_CHAINS[role]} of {holder}"


def of_kind(topology: Topology, identity: str, kind: str) -> NamedObject:
    """Any object, by its UUID and its class in NSDB."""
    if identity in topology.ports or identity in topology.neutron.ports:
        return port(topology, identity)
    if identity in topology.routers or identity in topology.bridges:
        return device(topology, identity)
    if kind in ("Host", "Binding"):
        return NamedObject("host", identity, host(topology, identity))
    if kind == "IPAddrGroup":
        listed = group(topology, identity)
        return listed if topology.chain_for("OS_SG_INGRESS", identity) else replace(listed, kind="address group")
    if kind in ("TunnelZone", "ZoneMember"):
        return from_list("tunnel zone", identity, topology.zones)
    if kind == "Dhcp":
        return from_list("subnet", identity, topology.neutron.subnets)
    return NamedObject(noun_of(kind), identity, identity)


def noun_of(kind: str) -> str:
    """The word for one of NSDB's classes."""
    return _NOUNS.get(kind) or re.sub(r"(?<=[a-z])(?=[A-Z])", " ", kind.removeprefix("Neutron")).lower()


def protocol(number: int) -> str:
    return _PROTOCOL_NAMES.get(number, f"protocol {number}")


def service(packet: Packet) -> str:
    """Such as tcp/80, icmp, icmp/3/4, "udp (later fragment)" or ARP."""
    if packet.ether_type == ARP:
        return "ARP"
    text = protocol(packet.protocol)
    is_echo = packet.source_port in (ECHO_REQUEST, ECHO_REPLY) and packet.destination_port == 0
    if packet.has_ports:
        text += f"/{packet.destination_port}"
    elif packet.is_icmp and not is_echo:
        text += f"/{packet.source_port}/{packet.destination_port}"
    return text + _fragment(packet)


def headers(packet: Packet) -> str:
    """Such as "tcp 10.0.1.11:49152 > 10.0.2.11:5432"."""
    if packet.has_ports:
        ends = f"{packet.source}:{packet.source_port} > {packet.destination}:{packet.destination_port}"
        return f"{protocol(packet.protocol)}{_fragment(packet)} {ends}"
    return f"{service(packet)} {packet.source} > {packet.destination}"


def _fragment(packet: Packet) -> str:
    return f" ({packet.fragment} fragment)" if packet.fragment else ""


def route(listed: Route) -> str:
    via = f" via {listed.gateway}" if listed.gateway else ""
    source = f" from {listed.source}" if listed.source not in (None, "0.0.0.0/0") else ""
    return f"{_without_host_bits(listed.destination)}{source}{via}"


def of_route(listed: Route) -> NamedObject:
    """A route as a named object. A learned route has no UUID, so its router's is used."""
    return NamedObject("route", listed.id or listed.router_id, route(listed))


def _without_host_bits(prefix: str) -> str:
    """Neutron's translation writes a subnet's route with the router's own address: 10.0.1.1/24."""
    return str(network_or_none(prefix) or prefix)


def conditions(topology: Topology, rule: Rule) -> str:
    """What a rule matches, such as "tcp, port 80, from 0.0.0.0/0"."""
    words = []
    fields = set_fields(rule.condition)
    if fields.get("ether_type") == IPV4 and len(fields) > 1:
        del fields["ether_type"]
    for field, value in fields.items():
        negation = "not " if field in rule.condition.inverted else ""
        is_opcode = field == "protocol" and rule.condition.ether_type == ARP
        words.append(negation + (f"opcode {value}" if is_opcode else _condition(topology, field, value)))
    text = ", ".join(words) or "everything"
    return f"all but {text}" if "all" in rule.condition.inverted else text


def effect(topology: Topology, rule: Rule) -> str:
    """Such as "snat from 10.0.0.5/32, as 203.0.113.5"."""
    ports = (f":{target.first_port}-{target.last_port}" if target.last_port else "" for target in rule.nat_targets)
    targets = "".join(f", as {addresses}{of_target}" for addresses, of_target in zip(rule.targets, ports, strict=True))
    whole_only = " (no fragments)" if rule.condition.fragments == "unfragmented" else ""
    return f"{rule.type} {conditions(topology, rule)}{targets}{whole_only}"


def _condition(topology: Topology, field: str, value: object) -> str:
    side = "from" if field.startswith("source") else "to"
    if field == "protocol" and isinstance(value, int):
        return protocol(value)
    if field == "ether_type" and isinstance(value, int):
        return _ETHER_TYPES.get(value, f"EtherType {value}")
    if field in ("source_group", "destination_group"):
        return f"{side} members of {group(topology, str(value)).name}"
    if field in ("source_ports", "destination_ports") and isinstance(value, list):
        return f"{side} port {'-'.join(dict.fromkeys(map(str, value)))}"
    if field in ("source", "destination", "source_mac", "destination_mac"):
        return f"{side} {value}"
    label = field.replace("_", " ")
    if isinstance(value, list):
        return f"{label} {listing(port(topology, port_id).name for port_id in value)}"
    return label if value is True else f"{label} {value}"


def listing(words: Iterable[object], most: int = 3) -> str:
    """Such as "a, b, c and 4 more"."""
    texts = list(map(str, words))
    if len(texts) > most:
        return f"{', '.join(texts[:most])} and {len(texts) - most} more"
    if len(texts) > 1:
        return f"{', '.join(texts[:-1])} and {texts[-1]}"
    return "".join(texts)
