# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate and describe security group rules with Neutron's semantics, regardless of how MidoNet translated them."""

from __future__ import annotations

from ...network.ip import MalformedAddress, contains
from ...network.packet import ICMP, SCTP, TCP, UDP, Packet, first_packet
from ...network.service import Service
from ...texts.shell import Command
from ..model import GroupRule, Topology
from . import names

# Neutron's names for IP protocols that MidoNet 5.6.0 refuses, with the numbers that it accepts for them.
REFUSED_PROTOCOLS = {"ipv6-encap": 41, "ipv6-route": 43, "ipv6-frag": 44, "ipv6-icmp": 58, "ipv6-nonxt": 59, "ipv6-opts": 60}
_RARE_PROTOCOLS = {"igmp": 2, "ipip": 4, "egp": 8, "dccp": 33, "rsvp": 46, "ospf": 89, "pgm": 113, "udplite": 136, **REFUSED_PROTOCOLS}


def rules_of(topology: Topology, group: str) -> list[GroupRule]:
    """Return the Neutron rules of the security group with this UUID, or [] if none are known."""
    return topology.neutron.rules_by_group.get(group, [])


def groups_of(topology: Topology, port_id: str | None) -> list[str]:
    """Return the UUIDs of a Neutron port's security groups, or [] if the port or its groups are unknown."""
    port = topology.neutron.ports.get(port_id or "")
    if port is None:
        return []
    return port.security_groups or []


def admits(topology: Topology, rule: GroupRule, packet: Packet) -> bool:
    """Return whether a Neutron rule allows an IPv4 packet. A malformed address allows nothing."""
    remote = packet.source if rule.direction == "ingress" else packet.destination
    try:
        return rule.ether_type != "ipv6" and _matches_protocol_and_port(rule, packet) and admits_remote(topology, rule, remote)
    except MalformedAddress:
        return False


def covers(rule: GroupRule, service: Service) -> bool:
    """Return whether a rule matches a service's protocol and port, ignoring the remote address.

    If the service names no port, a rule for any port of its protocol matches.
    """
    if service.has_ports and service.port is None:
        return protocol_number(rule) in (None, 0, service.protocol)  # None and 0 match any protocol
    packet_without_addresses = first_packet("", "", "", "", service)
    return _matches_protocol_and_port(rule, packet_without_addresses)


def admits_remote(topology: Topology, rule: GroupRule, remote: str) -> bool:
    """Return whether the address `remote` is in the rule's remote group or remote prefix.

    Raises:
        MalformedAddress: The prefix or the address is invalid.
    """
    if rule.remote_group:
        return remote in topology.neutron.addresses_by_group.get(rule.remote_group, ())
    return contains(rule.remote or "0.0.0.0/0", remote)


def protocol_number(rule: GroupRule) -> int | None:
    """Return the rule's IP protocol number, or None if the rule has no protocol or its name is unknown."""
    protocol = (rule.protocol or "").lower()
    if protocol.isdecimal():
        return int(protocol)
    return names.PROTOCOL_NUMBERS.get(protocol) or _RARE_PROTOCOLS.get(protocol)


def protocol_name(rule: GroupRule) -> str | None:
    """Return the rule's protocol in a canonical form, or None if the rule matches any protocol.

    Common protocols are given by name ("6" becomes "tcp"), and the others by number. An unknown name is returned unchanged.
    """
    number = protocol_number(rule)
    if rule.protocol == "0":
        return None
    return rule.protocol if number is None else names.protocol(number).removeprefix("protocol ")


def is_understood(rule: GroupRule) -> bool:
    """Return whether this module can evaluate a rule.

    It cannot if the protocol's name is unknown, or if the rule has a port range for a protocol other than TCP, UDP, SCTP and ICMP.
    """
    protocol = protocol_number(rule)
    if protocol is None:
        return rule.protocol is None
    return protocol in (TCP, UDP, SCTP, ICMP) or not bounds_of(rule)


def bounds_of(rule: GroupRule) -> list[int]:
    """Return a rule's [first port, last port], or [type, code] for ICMP. Values that the rule does not set are left out."""
    return [int(bound) for bound in (rule.ports or "").split(":") if bound.isdecimal()]


def _matches_protocol_and_port(rule: GroupRule, packet: Packet) -> bool:
    """Return whether a packet has the rule's protocol, and its destination port or ICMP type and code. Protocol "0" means any."""
    if rule.protocol in (None, "0"):
        return True
    if protocol_number(rule) != packet.protocol:
        return False
    bounds = bounds_of(rule)
    if packet.protocol == ICMP:  # the packet's port fields hold the type and code; the rule may omit the code, or both
        return bounds == [packet.source_port, packet.destination_port][: len(bounds)]
    return not bounds or bounds[0] <= packet.destination_port <= bounds[-1]


def _is_icmp(rule: GroupRule) -> bool:
    return protocol_number(rule) in (ICMP, REFUSED_PROTOCOLS["ipv6-icmp"])


def describe(topology: Topology, rule: GroupRule) -> str:
    """Format a rule, as in "ingress tcp/80 from 0.0.0.0/0"."""
    bounds = (rule.ports or "").split(":")
    ports = "/".join(filter(None, bounds)) if _is_icmp(rule) else "-".join(dict.fromkeys(bounds))
    service = "/".join(filter(None, (rule.protocol or "anything", ports)))
    remote = rule.remote or "anywhere"
    if rule.remote_group:
        remote = f"members of {names.group(topology, rule.remote_group).name}"
    preposition = "from" if rule.direction == "ingress" else "to"
    return f"{rule.direction} {service} {preposition} {remote}"


def create_command(rule: GroupRule) -> Command:
    """Return the `openstack security group rule create` command for a rule."""
    options = {
        "--ethertype": "IPv6" if rule.ether_type == "ipv6" else None,
        "--protocol": rule.protocol or "any",
        **_port_options(rule),
        "--remote-ip": rule.remote,
        "--remote-group": rule.remote_group,
    }
    words = []
    for option, value in options.items():
        if value:
            words += [option, value]
    return Command.of("openstack", "security", "group", "rule", "create", f"--{rule.direction}", *words, rule.group)


def _port_options(rule: GroupRule) -> dict[str, str | None]:
    """Return the openstack CLI options for a rule's port range, or its ICMP type and code, as {option: value}."""
    bounds = rule.ports.split(":") if rule.ports else []
    if _is_icmp(rule):
        return dict(zip(("--icmp-type", "--icmp-code"), bounds, strict=False))
    return {"--dst-port": ":".join(dict.fromkeys(bounds))}


def rule_for(group: str, direction: str, packet: Packet) -> GroupRule:
    """Build the narrowest rule that would allow a packet, for the security group with the UUID `group`.

    `direction` is "ingress" or "egress". The rule is only a proposal, so its ID is empty.
    """
    remote = packet.source if direction == "ingress" else packet.destination
    return GroupRule(
        id="",
        group=group,
        direction=direction,
        ether_type="ipv4",
        protocol=names.protocol(packet.protocol).removeprefix("protocol "),
        ports=str(packet.destination_port) if packet.has_ports else None,
        remote=f"{remote}/32",
        remote_group=None,
    )
