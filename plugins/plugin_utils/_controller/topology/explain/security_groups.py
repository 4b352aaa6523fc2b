# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neutron's security group rules, read as Neutron means them."""

from __future__ import annotations

from ...network.ip import contains
from ...network.packet import ICMP, SCTP, TCP, UDP, Packet, first_packet
from ...network.service import Service
from ..model import GroupRule, Topology
from . import names
from .remedies import Command

# Neutron's names for IP protocols that MidoNet 5.6.0 refuses, with the numbers that it accepts for them.
REFUSED_PROTOCOLS = {"ipv6-encap": 41, "ipv6-route": 43, "ipv6-frag": 44, "ipv6-icmp": 58, "ipv6-nonxt": 59, "ipv6-opts": 60}
_RARE_PROTOCOLS = {"igmp": 2, "ipip": 4, "egp": 8, "dccp": 33, "rsvp": 46, "ospf": 89, "pgm": 113, "udplite": 136, **REFUSED_PROTOCOLS}


def rules_of(topology: Topology, group: str) -> list[GroupRule]:
    return topology.neutron.rules_by_group.get(group, [])


def groups_of(topology: Topology, port_id: str | None) -> list[str]:
    port = topology.neutron.ports.get(port_id or "")
    return (port and port.security_groups) or []


def admits(topology: Topology, rule: GroupRule, packet: Packet) -> bool:
    """Whether Neutron's rule is meant to let an IPv4 packet pass. Raises MalformedAddress."""
    remote = packet.source if rule.direction == "ingress" else packet.destination
    return rule.ether_type != "ipv6" and _is_for_service(rule, packet) and admits_remote(topology, rule, remote)


def covers(rule: GroupRule, service: Service) -> bool:
    """Whether a rule is for a service, from whomever. A service without a port stands for any port of its protocol."""
    if service.has_ports and service.port is None:
        return protocol_number(rule) in (None, 0, service.protocol)
    return _is_for_service(rule, first_packet("", "", "", "", service))


def admits_remote(topology: Topology, rule: GroupRule, remote: str) -> bool:
    """Whether the address `remote` is in the rule's remote group or network. Raises MalformedAddress."""
    if rule.remote_group:
        return remote in topology.neutron.addresses_by_group.get(rule.remote_group, ())
    return contains(rule.remote or "0.0.0.0/0", remote)


def protocol_number(rule: GroupRule) -> int | None:
    """The rule's IP protocol number; None if it has no protocol, or one with an unknown name."""
    protocol = (rule.protocol or "").lower()
    return int(protocol) if protocol.isdecimal() else names.PROTOCOL_NUMBERS.get(protocol) or _RARE_PROTOCOLS.get(protocol)


def protocol_name(rule: GroupRule) -> str | None:
    """In one spelling, whether the rule has a name or a number. None: any."""
    number = protocol_number(rule)
    if rule.protocol == "0":
        return None
    return rule.protocol if number is None else names.protocol(number).removeprefix("protocol ")


def is_understood(rule: GroupRule) -> bool:
    """Whether its protocol is known, and has ports or types if the rule names any."""
    protocol = protocol_number(rule)
    if protocol is None:
        return rule.protocol is None
    return protocol in (TCP, UDP, SCTP, ICMP) or not bounds_of(rule)


def bounds_of(rule: GroupRule) -> list[int]:
    """The first and last port, or ICMP's type and code, as far as the rule has them."""
    return [int(bound) for bound in (rule.ports or "").split(":") if bound.isdecimal()]


def _is_for_service(rule: GroupRule, packet: Packet) -> bool:
    if rule.protocol in (None, "0"):
        return True
    if protocol_number(rule) != packet.protocol:
        return False
    bounds = bounds_of(rule)
    if packet.protocol == ICMP:  # type and code
        return bounds == [packet.source_port, packet.destination_port][: len(bounds)]
    return not bounds or bounds[0] <= packet.destination_port <= bounds[-1]


def describe(topology: Topology, rule: GroupRule) -> str:
    """Such as "ingress tcp/80 from 0.0.0.0/0"."""
    ports = "-".join(dict.fromkeys((rule.ports or "").split(":")))
    service = "/".join(filter(None, (rule.protocol or "anything", ports)))
    remote = rule.remote or "anywhere"
    if rule.remote_group:
        remote = f"members of {names.group(topology, rule.remote_group).name}"
    preposition = "from" if rule.direction == "ingress" else "to"
    return f"{rule.direction} {service} {preposition} {remote}"


def create_command(rule: GroupRule) -> Command:
    """The command that makes such a rule."""
    options = {
        "--ethertype": "IPv6" if rule.ether_type == "ipv6" else None,
        "--protocol": rule.protocol or "any",
        **_port_options(rule),
        "--remote-ip": rule.remote,
        "--remote-group": rule.remote_group,
    }
    words = [word for option, value in options.items() if value for word in (option, value)]
    return Command.of("openstack", "security", "group", "rule", "create", f"--{rule.direction}", *words, rule.group)


def _port_options(rule: GroupRule) -> dict[str, str | None]:
    bounds = rule.ports.split(":") if rule.ports else []
    if protocol_number(rule) in (ICMP, REFUSED_PROTOCOLS["ipv6-icmp"]):
        return dict(zip(("--icmp-type", "--icmp-code"), bounds, strict=False))
    return {"--dst-port": ":".join(dict.fromkeys(bounds))}


def rule_for(group: str, direction: str, packet: Packet) -> GroupRule:
    """The narrowest rule that would let a packet pass."""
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
