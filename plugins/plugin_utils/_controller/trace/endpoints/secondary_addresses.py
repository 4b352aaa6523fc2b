# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The addresses at which a VM answers beside those that Neutron gave its port: shared ones, and those that a router translates."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from msgspec import Struct

from ...network import ip
from ...topology.model import Bridge, NotSimulated, Port, Router, Rule, Topology
from ...topology.relations import subnet_of
from ...topology.simulation.nat import is_static


class Holder(Struct, frozen=True):
    """The port that has an address at present. The MAC address may be a virtual one."""

    port: Port
    mac: str


class Translation(Struct, frozen=True):
    """A DNAT rule for one address. is_one_to_one: for all its traffic, as of a floating IP; else it forwards some ports."""

    public: str
    private: str
    is_one_to_one: bool


def holder_of(topology: Topology, bridge: Bridge, address: str) -> Holder | None:
    """The bound port to which a bridge's ARP and MAC tables lead an address, if Neutron lets that port use it."""
    with suppress(NotSimulated):
        mac = bridge.mac_of_address(address) or ""
        port = topology.ports.get(bridge.port_of_mac(mac) or "")
        if port and port.is_bound and (port.id not in topology.neutron.ports or may_share(topology, port, address)):
            return Holder(port, mac)
    return None


def may_share(topology: Topology, port: Port, address: str) -> bool:
    """Whether Neutron lets a port use an address that is not its own."""
    neutron_port = topology.neutron.ports.get(port.id)
    return neutron_port is not None and neutron_port.may_share(address)


def likeliest_holder(topology: Topology, bridge: Bridge, address: str) -> Port | None:
    """For an address of a bridge's subnets that no table has: an active port with the narrowest allowed address pair for it."""
    if subnet_of(topology, bridge.id, address) is None:
        return None
    allowed = [port for port in bridge.ports.known if port.is_active and _pair_lengths(topology, port, address)]
    return max(allowed, key=lambda port: (max(_pair_lengths(topology, port, address)), port.id), default=None)


def _pair_lengths(topology: Topology, port: Port, address: str) -> list[int]:
    """The prefix lengths of a port's allowed address pairs that hold an address."""
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None:
        return []
    pairs = (ip.network_or_none(pair) for pair in neutron_port.address_pairs or () if ip.is_in_network(pair, address))
    return [pair.prefixlen for pair in pairs if pair]


def translations(topology: Topology, router: Router) -> Iterator[Translation]:
    """The single-address DNAT rules in the inbound chains of a router and its ports, as far as they were read."""
    of_ports = (port.in_filter for port in router.ports.known)
    for rule in topology.rules_reached([*router.in_filters, *of_ports]):
        if rule.type != "dnat" or not rule.nat_targets:
            continue
        is_one_to_one = is_static(rule) and not rule.condition.protocol and not rule.condition.destination_ports
        for public in filter(ip.is_ipv4_address, _destinations(topology, rule)):
            yield Translation(public, rule.nat_targets[0].first_address, is_one_to_one)


def _destinations(topology: Topology, rule: Rule) -> list[str]:
    """The destinations that a rule matches; empty if negated. Includes address groups, where Eucalyptus keeps its elastic addresses."""
    condition = rule.condition
    if {"all", "destination", "destination_group"}.intersection(condition.inverted):
        return []
    if condition.destination_group:
        return list(topology.address_groups.resolve(condition.destination_group).members.known)
    return [condition.destination.removesuffix("/32")] if condition.destination else []
