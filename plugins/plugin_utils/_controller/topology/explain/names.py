# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name and describe MidoNet's objects for an operator, using Neutron's names where they exist."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import network_or_none
from ...network.packet import ARP, ECHO_REPLY, ECHO_REQUEST, ICMP, IPV4, IPV6, TCP, UDP, Packet
from ..model import Owner, Port, Route, Rule, Topology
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
    "RouterArpEntry": "ARP entry of a router",
    "MacEntry": "MAC entry",
    "OldArpEntry": "ARP entry",
    "OldRouterArpEntry": "ARP entry of a router",
    "OldMacEntry": "MAC entry",
    "OldVlanMacEntry": "MAC entry",
    "Lease": "DHCP entry",
    "PeeringEntry": "remote MAC entry",
    "PortGroup": "port group",
}
_CHAIN_NAMES_BY_ROLE = {
    "OS_PORT_INBOUND": "the egress filter",
    "OS_PORT_OUTBOUND": "the ingress filter",
    "OS_PORT_ANTI_SPOOF": "the anti-spoofing chain",
    "OS_SG_INGRESS": "the ingress chain",
    "OS_SG_EGRESS": "the egress chain",
    "OS_PRE_ROUTING": "the inbound chain",
    "OS_POST_ROUTING": "the outbound chain",
}
_SHORT_ID_LENGTH = 8
_MAX_NAME_LENGTH = 64
_ELLIPSIS = "…"
_SINGLE_WORD = re.compile(r"\w([\w.-]*\w)?", re.ASCII)
# Backticks are escaped too, because they mark commands in our messages.
_ESCAPES = {'"': '\\"', "\\": "\\\\", "`": "\\x60"}


class NamedObject(Struct, frozen=True):
    """A topology object with its display name. str() gives a phrase such as "router r1".

    Attributes:
        kind: A noun such as network, router, load balancer, port, security group, firewall, floating IP, subnet or chain.
    """

    kind: str
    id: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"


def device(topology: Topology, device_id: str) -> NamedObject:
    """Name a bridge (as a "network") or a router, falling back on its UUID.

    MidoNet implements a load balancer as a separate, unnamed router. Such a router is presented as the load balancer.
    """
    router = topology.routers.get(device_id)
    if router is None:
        return from_list("network", device_id, topology.bridges)
    if router.balancer_id and not router.name:
        return NamedObject("load balancer", router.balancer_id, router.balancer_id)
    return NamedObject("router", device_id, router.name or device_id)


def port(topology: Topology, port_id: str, address: str = "") -> NamedObject:
    """Name a port after its VM, its Neutron name, its address or its interface, falling back on its UUID.

    Args:
        address: The address that the sentence is about, if any. The name then ends with it: "acme/web1 at 203.0.113.21".
    """
    named = _port_without_vm(topology, port_id)
    owner = topology.owner(port_id)
    if owner.server_name:
        return replace(named, name=_vm_on_port(topology, owner, port_id, address))
    name = named.name
    neutron_port = topology.neutron.ports.get(port_id)
    if neutron_port and neutron_port.name:
        name = _quote_if_needed(neutron_port.name)
    elif neutron_port and owner.server:  # Nova leaves ports unnamed, and many tenants use the same addresses
        name = f"{name} of {vm(owner)}"
    return replace(named, name=at_address(name, address))


def _port_without_vm(topology: Topology, port_id: str) -> NamedObject:
    """Name a port by its own properties. An uplink is named after its binding, as in "eth1 on gw1"."""
    neutron_port = topology.neutron.ports.get(port_id)
    if neutron_port:
        kind = "DHCP port" if neutron_port.kind == "network:dhcp" else "port"
        return NamedObject(kind, port_id, neutron_port.name or ", ".join(neutron_port.addresses or ()) or port_id)
    virtual_port = topology.ports.get(port_id)
    if virtual_port is None:
        return NamedObject("port", port_id, port_id)
    return _port_without_neutron(topology, virtual_port)


def _port_without_neutron(topology: Topology, virtual_port: Port) -> NamedObject:
    port_id = virtual_port.id
    if vtep := topology.vteps.get(virtual_port.vtep_id or ""):
        return NamedObject("port", port_id, f"to {vtep}")
    if virtual_port.role in ("container", "monitor"):  # these all have the same address
        return NamedObject(
            "port", port_id, f"{virtual_port.interface or virtual_port.address} of {device(topology, virtual_port.device_id)}"
        )
    if virtual_port.host_id and (virtual_port.kind == "router" or virtual_port.role == "trunk"):
        noun = "trunk" if virtual_port.role == "trunk" else "uplink"
        return NamedObject(noun, port_id, f"{virtual_port.interface} on {host(topology, virtual_port.host_id)}")
    return NamedObject("port", port_id, virtual_port.address or virtual_port.interface or port_id)


def _vm_on_port(topology: Topology, owner: Owner, port_id: str, address: str) -> str:
    """Name a port after its VM. If that name fits other ports too, add the address, or the port's ID if they share that as well."""
    name = vm(owner)
    namesakes = topology.directory.namesakes(owner)
    is_unique = len(namesakes) == 1 and topology.port_counts_by_vm[owner.server] <= 1 and _ELLIPSIS not in name
    if is_unique:
        return at_address(name, address)
    shown_address = address or topology.first_address(port_id)
    holders = [vm_id for vm_id in topology.vms_by_address.get(shown_address, ()) if vm_id in namesakes]
    if shown_address and len(holders) <= 1:
        return at_address(name, shown_address)
    return at_address(on_port(name, port_id), address)


def at_address(name: str, address: str) -> str:
    """Qualify a name with an address, if there is one: "acme/web1 at 10.0.1.11"."""
    return f"{name} at {address}" if address else name


def on_port(name: str, port_id: str) -> str:
    """Qualify a VM's name with the start of a port's UUID: "acme/web1 on port 9a56d4f9"."""
    return f"{name} on port {port_id[:_SHORT_ID_LENGTH]}"


def with_stable_name(topology: Topology, named: NamedObject) -> NamedObject:
    """Return the object with a name that is stable across runs, for waivers and comparisons.

    Only ports are affected. Their VM's name is omitted, because it is unknown while the VM's host is down.
    """
    may_be_renamed = named.id in topology.neutron.ports or topology.owner(named.id).server_name
    is_port = named.kind in ("port", "DHCP port")
    return replace(named, name=_port_without_vm(topology, named.id).name) if is_port and may_be_renamed else named


def spellings(topology: Topology, port_id: str) -> list[str]:
    """Return the names by which an operator may refer to the VM on a port: the port's name, and the VM's UUID, NAME and PROJECT/NAME."""
    port_owner = topology.owner(port_id)
    return list(filter(None, (_port_without_vm(topology, port_id).name, port_owner.server, *port_owner.vm_aliases)))


def _quote_if_needed(name: str) -> str:
    """Return a tenant-supplied name as it is if it is a single word, and otherwise in double quotes.

    The name is untrusted. It is truncated and escaped, so that it can neither close the quotes nor break the line.
    """
    shown = name if len(name) <= _MAX_NAME_LENGTH else name[: _MAX_NAME_LENGTH - 1] + _ELLIPSIS
    if _SINGLE_WORD.fullmatch(shown):
        return shown
    escaped = (_ESCAPES.get(char, char) if char.isprintable() else ascii(char)[1:-1] for char in shown)
    return '"' + "".join(escaped) + '"'


def vm(owner: Owner) -> str:
    """Name a VM as PROJECT/NAME, such as acme/web1 or acme/"my shop". Prefer port(), which also tells VMs of one name apart.

    Without the VM's name, return as much of "VM UUID in project acme" as is known, which may be nothing.
    """
    if owner.server_name:
        parts = (owner.project_name or owner.project, owner.server_name)
        return "/".join(_quote_if_needed(part) for part in parts if part)
    known = (owner.server and f"VM {owner.server}", project(owner.project, owner.project_name))
    return " in ".join(filter(None, known))


def vm_with_ids(owner: Owner) -> str:
    """Name a VM, and add the IDs that the name stands for: "acme/web1 (VM UUID in project ID)"."""
    ids = vm(Owner(server=owner.server_name and owner.server, project=owner.project_name and owner.project))
    return f"{vm(owner)} ({ids})" if ids else vm(owner)


def project(project_id: str | None, name: str | None) -> str:
    """Name a project, as in "project acme", falling back on its ID. Return "" if the ID is unknown."""
    return f"project {_quote_if_needed(name or project_id)}" if project_id else ""


def host(topology: Topology, host_id: str | None) -> str:
    """Return the name of a MidoNet host, or its UUID if the name is unknown."""
    return from_list("host", str(host_id), topology.hosts).name


def group(topology: Topology, group_id: str) -> NamedObject:
    """Name a Neutron security group, falling back on its UUID."""
    return from_list("security group", group_id, topology.neutron.security_groups)


def from_list(noun: str, object_id: str, objects: Mapping[str, Any]) -> NamedObject:
    """Name an object by looking up its UUID in `objects`. If it is missing or unnamed, the UUID serves as its name."""
    name = objects[object_id].name if object_id in objects else None
    return NamedObject(noun, object_id, name or object_id)


def chain(topology: Topology, chain_id: str | None) -> NamedObject:
    """Name the security group or firewall that a rule chain implements, or the chain itself if it implements neither."""
    role, owner = topology.chain_owner(chain_id)
    if role.startswith("OS_SG_"):
        return group(topology, owner)
    if role.startswith("OS_FW_"):
        return NamedObject("firewall", owner, owner[:_SHORT_ID_LENGTH])
    return from_list("chain", str(chain_id), topology.chains)


class ChainDescription(Struct, frozen=True):
    """The object that a rule chain was created for, and a phrase that names the chain."""

    owner: NamedObject
    phrase: str


def describe_chain(topology: Topology, chain_id: str) -> ChainDescription:
    """Return the object that a chain was created for, and a phrase such as "the egress filter of port web1".

    A chain without one of Neutron's standard roles is named after its firewall or security group, or else by its own name.
    """
    role, owner_id = topology.chain_owner(chain_id)
    if role not in _CHAIN_NAMES_BY_ROLE:
        named = chain(topology, chain_id)
        return ChainDescription(named, str(named))
    holder = group(topology, owner_id) if role.startswith("OS_SG_") else of_kind(topology, owner_id, "object")
    return ChainDescription(holder, f"{_CHAIN_NAMES_BY_ROLE[role]} of {holder}")


def of_kind(topology: Topology, object_id: str, kind: str) -> NamedObject:
    """Name any object, given its UUID and its NSDB class, such as "Host" or "TunnelZone".

    Ports, bridges and routers are recognised by UUID alone. An address group is presented as a security group if it has a security group's
    ingress chain.
    """
    if object_id in topology.ports or object_id in topology.neutron.ports:
        return port(topology, object_id)
    if object_id in topology.routers or object_id in topology.bridges:
        return device(topology, object_id)
    if kind in ("Host", "Binding"):
        return NamedObject("host", object_id, host(topology, object_id))
    if kind == "IPAddrGroup":
        security_group = group(topology, object_id)
        return security_group if topology.chain_for("OS_SG_INGRESS", object_id) else replace(security_group, kind="address group")
    if kind in ("TunnelZone", "ZoneMember"):
        return from_list("tunnel zone", object_id, topology.zones)
    if kind == "Dhcp":
        return from_list("subnet", object_id, topology.neutron.subnets)
    return NamedObject(noun_of(topology, kind), object_id, object_id)


def noun_of(topology: Topology, kind: str) -> str:
    """Convert an NSDB class name to a noun, such as "TunnelZone" to "tunnel zone", or "NeutronPort" to "port"."""
    for catalog in topology.kind_catalogs.values():
        if catalog.kind.node == kind:
            return catalog.kind.noun
    return _NOUNS.get(kind) or re.sub(r"(?<=[a-z])(?=[A-Z])", " ", kind.removeprefix("Neutron")).lower()


def protocol(number: int) -> str:
    """Return the name of an IP protocol, such as "tcp", or "protocol 89" for an uncommon one."""
    return _PROTOCOL_NAMES.get(number, f"protocol {number}")


def service(packet: Packet) -> str:
    """Format a packet's service, such as "tcp/80", "icmp" (a ping), "icmp/3/4", "udp later fragment" or "ARP".

    For ICMP, the packet's port fields hold the type and code.
    """
    if packet.ether_type == ARP:
        return "ARP"
    text = protocol(packet.protocol)
    is_echo = packet.source_port in (ECHO_REQUEST, ECHO_REPLY) and packet.destination_port == 0
    if packet.has_ports:
        text += f"/{packet.destination_port}"
    elif packet.is_icmp and not is_echo:
        text += f"/{packet.source_port}/{packet.destination_port}"
    return text + _fragment_suffix(packet)


def headers(packet: Packet) -> str:
    """Format a packet's protocol, source and destination, as in "tcp 10.0.1.11:49152 > 10.0.2.11:5432"."""
    if packet.has_ports:
        ends = f"{packet.source}:{packet.source_port} > {packet.destination}:{packet.destination_port}"
        return f"{protocol(packet.protocol)}{_fragment_suffix(packet)} {ends}"
    return f"{service(packet)} {packet.source} > {packet.destination}"


def _fragment_suffix(packet: Packet) -> str:
    return f" {packet.fragment} fragment" if packet.fragment else ""


def route(table_entry: Route) -> str:
    """Format a route, as in "10.0.2.0/24 from 10.0.1.0/24 via 10.0.1.5". The source is omitted if it is unrestricted."""
    via = f" via {table_entry.gateway}" if table_entry.gateway else ""
    source = f" from {table_entry.source}" if table_entry.source not in (None, "0.0.0.0/0") else ""
    return f"{_without_host_bits(table_entry.destination)}{source}{via}"


def of_route(table_entry: Route) -> NamedObject:
    """Return a route as a NamedObject. A learned route has no UUID, so its router's UUID is used."""
    return NamedObject("route", table_entry.id or table_entry.router_id, route(table_entry))


def _without_host_bits(prefix: str) -> str:
    """Clear the host bits of a prefix. A malformed prefix is returned unchanged.

    MidoNet's translation of a Neutron subnet writes the route with the router's own address, such as 10.0.1.1/24.
    """
    return str(network_or_none(prefix) or prefix)


def conditions(topology: Topology, rule: Rule) -> str:
    """Describe the packets that a rule matches, as in "tcp, from 0.0.0.0/0, to port 80".

    "IPv4" is omitted unless it is the only condition. In an ARP rule, the protocol field holds the opcode.
    """
    words = []
    fields = set_fields(rule.condition)
    if fields.get("ether_type") == IPV4 and len(fields) > 1:
        del fields["ether_type"]
    for field, value in fields.items():
        negation = "not " if field in rule.condition.inverted else ""
        is_opcode = field == "protocol" and rule.condition.ether_type == ARP
        words.append(negation + (f"opcode {value}" if is_opcode else _format_match(topology, field, value)))
    text = ", ".join(words) or "everything"
    if text.startswith("not "):
        text = f"packets that are {text}"
    return f"all but {text}" if "all" in rule.condition.inverted else text


def effect(topology: Topology, rule: Rule) -> str:
    """Describe a rule's action, conditions and NAT targets, as in "snat from 10.0.0.5/32, as 203.0.113.5"."""
    targets = ""
    for target in rule.nat_targets:
        targets += f", as {target.addresses}"
        if target.last_port:
            targets += f":{target.first_port}-{target.last_port}"
    fragment_note = ", no fragments" if rule.condition.fragments == "unfragmented" else ""
    return f"{rule.type} {conditions(topology, rule)}{targets}{fragment_note}"


def _format_match(topology: Topology, field: str, value: object) -> str:
    """Format one field of a rule's Condition, such as "tcp", "to port 80-90" or "from members of web"."""
    side = "from" if field.startswith("source") else "to"
    if field == "protocol" and isinstance(value, int):
        return protocol(value)
    if field == "ether_type" and isinstance(value, int):
        return _ETHER_TYPES.get(value, f"EtherType {value}")
    if field in ("source_group", "destination_group"):
        return f"{side} members of {group(topology, str(value)).name}"
    if field in ("source_ports", "destination_ports") and isinstance(value, list):
        first, last = value
        bounds = (first or 0, 65535 if last is None else last)
        return f"{side} port {'-'.join(dict.fromkeys(map(str, bounds)))}"
    if field in ("source", "destination", "source_mac", "destination_mac"):
        return f"{side} {value}"
    label = field.replace("_", " ")
    if isinstance(value, list):
        return f"{label} {listing(port(topology, port_id).name for port_id in value)}"
    return label if value is True else f"{label} {value}"


def listing(words: Iterable[object], most: int = 3) -> str:
    """Join items into a phrase such as "a, b and c", or "a, b, c and 4 more" if there are more than `most`."""
    texts = list(map(str, words))
    if len(texts) > most:
        return f"{', '.join(texts[:most])} and {len(texts) - most} more"
    if len(texts) > 1:
        return f"{', '.join(texts[:-1])} and {texts[-1]}"
    return "".join(texts)
