# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check a bridge's DHCP entries, ARP table and MAC table against each other, for ports that Neutron does not manage."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile

from ...network.ip import contains
from ...network.packet import IPV6
from ..explain import api_repairs, names
from ..model import Bridge, Lease, Port, Topology
from ..simulation.conditions import set_fields
from .cloud import Cloud, Kind, Problem


def arp_against_dhcp(cloud: Cloud, bridge: Bridge) -> Iterator[Problem]:
    """Yield a problem for each address that DHCP gives to a running VM, but the ARP table maps to another MAC address.

    The entry is accepted if another VM may have taken over the address. Neutron's ports are left to networks.address_entries().

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    for subnet in bridge.subnets.all():
        if not subnet.enabled:
            continue
        for lease in subnet.leases.all():
            port_id = bridge.port_of_mac(lease.mac)
            if not cloud.vms_among([port_id]) or port_id in topology.neutron.ports:
                continue
            listed_mac = bridge.mac_of_address(str(lease.address))
            if listed_mac not in (None, lease.mac) and not _may_have_taken_over(cloud, bridge, str(listed_mac), str(lease.address)):
                yield _wrong_arp_entry(topology, lease, str(port_id), str(listed_mac))


def _may_have_taken_over(cloud: Cloud, bridge: Bridge, mac: str, address: str) -> bool:
    """Return whether `mac` belongs to a running VM whose anti-spoofing rules, if it has any, let it use the address."""
    port_id = bridge.port_of_mac(mac)
    if not cloud.vms_among([port_id]):
        return False
    return all(contains(prefix, address) for prefix in _anti_spoofing_values(cloud.topology, cloud.topology.port(port_id), "source"))


def _wrong_arp_entry(topology: Topology, lease: Lease, port_id: str, listed_mac: str) -> Problem:
    """Build the problem for an ARP entry that maps a VM's DHCP address to `listed_mac` instead of the VM's MAC address."""
    subject = names.port(topology, port_id)
    bridge = names.device(topology, lease.bridge_id)
    entry = f"it has {listed_mac} for {lease.address}, but DHCP gives that address to {subject} ({lease.mac})"
    text = f"the ARP table of {bridge} has a wrong entry: {entry}"
    request = api_repairs.delete_arp_entry(bridge.id, lease.address, listed_mac)
    fix = f"Unless another VM uses {lease.address}, delete the entry: send DELETE /{request.path} to MidoNet's API."
    return Problem(Kind.BROKEN, subject, text, fix, [port_id], place=bridge.id, prefixes=[lease.address])


def against_anti_spoofing(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem for each MAC table or DHCP entry that contradicts the anti-spoofing rules of a port not managed by Neutron.

    The rules reveal the only MAC and IP address that the VM can use. A port without a rule for its MAC address is skipped.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    topology = cloud.topology
    if port.id in topology.neutron.ports:
        return
    macs = _anti_spoofing_values(topology, port, "source_mac")
    if not macs:
        return
    mac = macs[0]
    bridge = topology.bridges.resolve(port.device_id)
    subject = names.port(topology, port.id)
    network = names.device(topology, bridge.id)
    prefixes = _anti_spoofing_values(topology, port, "source")
    listed_port = bridge.port_of_mac(mac)
    if listed_port not in (None, port.id):
        text = f"the MAC table of {network} sends frames for {subject} ({mac}) to {names.port(topology, str(listed_port))}"
        fix = f"Unless the VM has moved there, delete the entry: see /bridges/{bridge.id}/mac_table in MidoNet's API."
        yield Problem(Kind.BROKEN, subject, text, fix, [port.id], place=bridge.id, prefixes=prefixes)
    for subnet in bridge.subnets.all():
        lease = subnet.leases_by_mac.get(mac)
        excluding = [prefix for prefix in prefixes if lease and not contains(prefix, str(lease.address))]
        if subnet.enabled and lease and excluding:
            text = f"DHCP of {network} gives {subject} the address {lease.address}, but its filter allows only {names.listing(excluding)}"
            fix = f"Correct the DHCP entry of {mac}, or the rule in {names.chain(topology, port.in_filter)}."
            yield Problem(Kind.BROKEN, subject, text, fix, [port.id], place=bridge.id, prefixes=[lease.address], nodes=[port.in_filter])


def _anti_spoofing_values(topology: Topology, port: Port, field: str) -> list[str]:
    """Return the source prefixes or MAC addresses that a port's anti-spoofing rules require.

    These rules are at the start of the inbound filter, and have the form "drop unless `field` is X". They may also test the EtherType, but
    IPv6 rules are ignored.

    Args:
        field: "source" or "source_mac".
    """
    rules = topology.rules_of(port.in_filter).all() if port.in_filter else []
    values = []
    for rule in takewhile(lambda rule: rule.type == "drop", rules):
        condition = rule.condition
        is_anti_spoofing = condition.inverted == [field] and set_fields(condition).keys() - {"ether_type"} == {field}
        if is_anti_spoofing and condition.ether_type != IPV6:
            values.append(getattr(condition, field))
    return list(dict.fromkeys(values))
