# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the addresses that reach a VM besides its fixed IPs: shared addresses, and addresses that a router translates."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from msgspec import Struct

from ...network import ip
from ..model import Bridge, NotSimulated, Port, Router, Rule, Topology
from ..relations import subnet_of
from ..simulation.nat import is_static


class Holder(Struct, frozen=True):
    """The port that currently holds a shared address, and the MAC address it uses, which may be a virtual one."""

    port: Port
    mac: str


class Translation(Struct, frozen=True):
    """A DNAT rule for a single address.

    Attributes:
        public: The destination address before translation.
        private: The destination address after translation.
        is_one_to_one: True if all traffic is translated, as for a floating IP; False for port forwarding.
    """

    public: str
    private: str
    is_one_to_one: bool


def holder_of(topology: Topology, bridge: Bridge, address: str) -> Holder | None:
    """Find the port that currently holds an IP address, according to the bridge's ARP and MAC tables.

    Returns:
        None if the tables were not read or lack the address, if the port is not bound, or if Neutron manages the port and does not allow it
        to use the address.
    """
    with suppress(NotSimulated):
        mac = bridge.mac_of_address(address) or ""
        port = topology.ports.get(bridge.port_of_mac(mac) or "")
        if not port or not port.is_bound:
            return None
        if port.id not in topology.neutron.ports or may_share(topology, port, address):
            return Holder(port, mac)
    return None


def may_share(topology: Topology, port: Port, address: str) -> bool:
    """Return whether Neutron lets a VM's port use an address other than its fixed IPs.

    That takes an allowed address pair, or disabled port security. The result is False for a port that Neutron does not know.
    """
    neutron_port = topology.neutron.ports.get(port.id)
    return neutron_port is not None and neutron_port.may_share(address)


def likeliest_holder(topology: Topology, bridge: Bridge, address: str) -> Port | None:
    """Guess which port holds an address that is missing from the bridge's ARP and MAC tables.

    Returns:
        The active port with the most specific allowed address pair for the address. None if there is no such port, or if the address is
        outside the bridge's subnets.
    """
    if subnet_of(topology, bridge.id, address) is None:
        return None
    candidates = [port for port in bridge.ports.known if port.is_active and _pair_prefix_lengths(topology, port, address)]
    return max(candidates, key=lambda port: (max(_pair_prefix_lengths(topology, port, address)), port.id), default=None)


def _pair_prefix_lengths(topology: Topology, port: Port, address: str) -> list[int]:
    """Return the prefix length of each of the port's allowed address pairs that contains the address."""
    neutron_port = topology.neutron.ports.get(port.id)
    if neutron_port is None:
        return []
    pairs = (ip.network_or_none(pair) for pair in neutron_port.address_pairs or () if ip.is_in_network(pair, address))
    return [pair.prefixlen for pair in pairs if pair]


def translations(topology: Topology, router: Router) -> Iterator[Translation]:
    """Yield the single-address DNAT rules in the inbound chains of a router and its ports, skipping chains that were not read."""
    port_filters = (port.in_filter for port in router.ports.known)
    for rule in topology.rules_reached([*router.in_filters, *port_filters]):
        if rule.type != "dnat" or not rule.nat_targets:
            continue
        is_one_to_one = is_static(rule) and not rule.condition.protocol and not rule.condition.destination_ports
        for public in filter(ip.is_ipv4_address, _matched_destinations(topology, rule)):
            yield Translation(public, rule.nat_targets[0].first_address, is_one_to_one)


def _matched_destinations(topology: Topology, rule: Rule) -> list[str]:
    """Return the destination addresses or networks that a rule matches, or an empty list if the match is negated or absent.

    Address groups are expanded, because Eucalyptus keeps its elastic addresses in them.
    """
    condition = rule.condition
    if {"all", "destination", "destination_group"}.intersection(condition.inverted):
        return []
    if condition.destination_group:
        return list(topology.address_groups.resolve(condition.destination_group).members.known)
    return [condition.destination.removesuffix("/32")] if condition.destination else []
