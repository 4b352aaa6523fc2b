# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The operator's words for MidoNet's objects: Neutron's names where there are any."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ...network.packet import ARP, ICMP, IPV4, IPV6, TCP, UDP, Packet
from ...network.prefixes import MalformedAddress, network
from ..index import Route, Rule, VirtualTopology
from ..simulation.conditions import set_fields

PROTOCOL_NUMBERS = {"icmp": ICMP, "tcp": TCP, "udp": UDP, "gre": 47, "esp": 50, "ah": 51, "icmpv6": 58, "vrrp": 112, "sctp": 132}
_PROTOCOL_NAMES = {number: name for name, number in PROTOCOL_NUMBERS.items()}
_ETHER_TYPES = {IPV4: "IPv4", ARP: "ARP", IPV6: "IPv6"}
_SHORT_ID = 8


class Named(NamedTuple):
    """An object. kind: network, router, load balancer, port, security group, firewall, floating IP, subnet, chain, …"""

    kind: str
    id: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"


def device(topology: VirtualTopology, device_id: str) -> Named:
    """A bridge or router. A load balancer is a router of its own, without a name."""
    router = topology.routers.get(device_id)
    if router is None:
        bridge = topology.bridges.get(device_id)
        return Named("network", device_id, (bridge and bridge["name"]) or device_id)
    if router["load_balancer"] and not router["name"]:
        return Named("load balancer", router["load_balancer"], router["load_balancer"])
    return Named("router", device_id, router["name"] or device_id)


def port(topology: VirtualTopology, port_id: str) -> Named:
    """A port, by its name, or else by its address or interface."""
    neutron_port = topology.neutron_ports.get(port_id)
    if neutron_port:
        kind = "DHCP port" if neutron_port["kind"] == "network:dhcp" else "port"
        return Named(kind, port_id, neutron_port["name"] or ", ".join(neutron_port["addresses"] or ()) or port_id)
    virtual_port = topology.ports.get(port_id)
    if virtual_port is None:
        return Named("port", port_id, port_id)
    if virtual_port["kind"] == "router" and virtual_port["host_id"] and not virtual_port["container"]:
        return Named("uplink", port_id, f"{virtual_port['interface']} on {host(topology, virtual_port['host_id'])}")
    return Named("port", port_id, virtual_port["address"] or virtual_port["interface"] or port_id)


def host(topology: VirtualTopology, host_id: str | None) -> str:
    return next((listed["name"] for listed in topology.facts["hosts"] or () if listed["id"] == host_id and listed["name"]), str(host_id))


def group(topology: VirtualTopology, group_id: str) -> Named:
    return Named("security group", group_id, topology.group_names.get(group_id) or group_id)


def from_list(noun: str, identity: str, objects: Iterable[Mapping[str, Any]] | None) -> Named:
    name = next((listed["name"] for listed in objects or () if listed["id"] == identity), None)
    return Named(noun, identity, name or identity)


def chain(topology: VirtualTopology, chain_id: str | None) -> Named:
    """The security group or firewall that a chain stands for, or else the chain itself."""
    role, owner = topology.chain_owner(chain_id)
    if role.startswith("OS_SG_"):
        return group(topology, owner)
    if role.startswith("OS_FW_"):
        return Named("firewall", owner, owner[:_SHORT_ID])
    return Named("chain", str(chain_id), topology.chain_names.get(chain_id or "", str(chain_id)))


def protocol(number: int) -> str:
    return _PROTOCOL_NAMES.get(number, f"protocol {number}")


def service(packet: Packet) -> str:
    """Such as tcp/80, icmp or ARP."""
    if packet.ether_type == ARP:
        return "ARP"
    if packet.protocol in (TCP, UDP):
        return f"{protocol(packet.protocol)}/{packet.destination_port}"
    return protocol(packet.protocol)


def headers(packet: Packet) -> str:
    """Such as "tcp 10.0.1.11:49152 > 10.0.2.11:5432"."""
    if packet.ether_type != ARP and packet.protocol in (TCP, UDP):
        return f"{protocol(packet.protocol)} {packet.source}:{packet.source_port} > {packet.destination}:{packet.destination_port}"
    return f"{service(packet)} {packet.source} > {packet.destination}"


def route(listed: Route) -> str:
    via = f" via {listed['gateway']}" if listed["gateway"] else ""
    source = f" from {listed['source']}" if listed["source"] not in (None, "0.0.0.0/0") else ""
    return f"{_without_host_bits(str(listed['destination']))}{source}{via}"


def _without_host_bits(prefix: str) -> str:
    """Neutron's translation writes a subnet's route with the router's own address: 10.0.1.1/24."""
    with suppress(MalformedAddress):
        return str(network(prefix))
    return prefix


def conditions(topology: VirtualTopology, rule: Rule) -> str:
    """What a rule matches, such as "tcp, port 80, from 0.0.0.0/0"."""
    words = []
    fields = set_fields(rule)
    if fields.get("ether_type") == IPV4 and len(fields) > 1:
        del fields["ether_type"]
    for field, value in fields.items():
        negation = "not " if field in rule["inverted"] else ""
        is_opcode = field == "protocol" and rule["ether_type"] == ARP
        words.append(negation + (f"opcode {value}" if is_opcode else _condition(topology, field, value)))
    text = ", ".join(words) or "everything"
    return f"all but {text}" if "all" in rule["inverted"] else text


def _condition(topology: VirtualTopology, field: str, value: object) -> str:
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
