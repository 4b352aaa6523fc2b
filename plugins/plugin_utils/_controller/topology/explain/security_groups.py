# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neutron's security group rules, read as Neutron means them."""

from __future__ import annotations

from ...network.packet import ICMP, Packet
from ...network.prefixes import contains
from ..index import GroupRule, VirtualTopology
from . import names
from .remedies import Command


def rules_of(topology: VirtualTopology, group: str) -> list[GroupRule]:
    return topology.group_rules.get(group, [])


def groups_of(topology: VirtualTopology, port_id: str | None) -> list[str]:
    port = topology.neutron_ports.get(port_id or "")
    return (port and port["security_groups"]) or []


def admits(topology: VirtualTopology, rule: GroupRule, packet: Packet) -> bool:
    """Whether Neutron's rule is meant to let an IPv4 packet pass. Raises MalformedAddress."""
    remote = packet.source if rule["direction"] == "ingress" else packet.destination
    if rule["ether_type"] == "ipv6" or not _is_for_service(rule, packet):
        return False
    if rule["remote_group"]:
        return any(remote in (port["addresses"] or ()) for port in topology.group_ports.get(rule["remote_group"], ()))
    return contains(rule["remote"] or "0.0.0.0/0", remote)


def _is_for_service(rule: GroupRule, packet: Packet) -> bool:
    if rule["protocol"] is None:
        return True
    if rule["protocol"] not in (names.protocol(packet.protocol), str(packet.protocol)):
        return False
    bounds = [int(bound) for bound in (rule["ports"] or "").split(":") if bound.isdecimal()]
    if packet.protocol == ICMP:  # type and code
        return bounds == [packet.source_port, packet.destination_port][: len(bounds)]
    return not bounds or bounds[0] <= packet.destination_port <= bounds[-1]


def describe(topology: VirtualTopology, rule: GroupRule) -> str:
    """Such as "ingress tcp/80 from 0.0.0.0/0"."""
    ports = "-".join(dict.fromkeys((rule["ports"] or "").split(":")))
    service = "/".join(filter(None, (rule["protocol"] or "anything", ports)))
    remote = rule["remote"] or "anywhere"
    if rule["remote_group"]:
        remote = f"members of {names.group(topology, rule['remote_group']).name}"
    preposition = "from" if rule["direction"] == "ingress" else "to"
    return f"{rule['direction']} {service} {preposition} {remote}"


def create_command(rule: GroupRule) -> Command:
    """The command that makes such a rule."""
    options = {
        "--ethertype": "IPv6" if rule["ether_type"] == "ipv6" else None,
        "--protocol": rule["protocol"] or "any",
        **_port_options(rule),
        "--remote-ip": rule["remote"],
        "--remote-group": rule["remote_group"],
    }
    words = [word for option, value in options.items() if value for word in (option, value)]
    return Command.of("openstack", "security", "group", "rule", "create", f"--{rule['direction']}", *words, rule["group"])


def _port_options(rule: GroupRule) -> dict[str, str | None]:
    bounds = rule["ports"].split(":") if rule["ports"] else []
    if rule["protocol"] in ("icmp", "1", "58"):
        return dict(zip(("--icmp-type", "--icmp-code"), bounds, strict=False))
    return {"--dst-port": ":".join(dict.fromkeys(bounds))}


def rule_for(group: str, direction: str, packet: Packet) -> GroupRule:
    """The narrowest rule that would let a packet pass."""
    remote = packet.source if direction == "ingress" else packet.destination
    has_ports = "/" in names.service(packet)
    return GroupRule(
        id="",
        group=group,
        direction=direction,
        ether_type="ipv4",
        protocol=names.protocol(packet.protocol).removeprefix("protocol "),
        ports=str(packet.destination_port) if has_ports else None,
        remote=f"{remote}/32",
        remote_group=None,
    )
