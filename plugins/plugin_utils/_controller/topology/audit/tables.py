# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A bridge's DHCP entries, ARP table and MAC table, compared with each other where Neutron does not tell what is right."""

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
    """The address that DHCP gives a running VM must not resolve to a MAC address that cannot use it. Raises NotSimulated."""
    topology = cloud.topology
    for subnet in bridge.subnets.all():
        for lease in subnet.leases.all() if subnet.enabled else ():
            port_id = bridge.port_of_mac(lease.mac)
            if not cloud.among([port_id]) or port_id in topology.neutron.ports:
                continue
            listed_mac = bridge.mac_of_address(str(lease.address))
            if listed_mac not in (None, lease.mac) and not _may_have_taken_over(cloud, bridge, str(listed_mac), str(lease.address)):
                yield _wrong_arp_entry(topology, lease, str(port_id), str(listed_mac))


def _may_have_taken_over(cloud: Cloud, bridge: Bridge, mac: str, address: str) -> bool:
    """Whether `mac` belongs to a running VM whose anti-spoofing rules, if it has any, let it use the address."""
    port_id = bridge.port_of_mac(mac)
    if not cloud.among([port_id]):
        return False
    return all(contains(prefix, address) for prefix in _enforced(cloud.topology, cloud.topology.port(port_id), "source"))


def _wrong_arp_entry(topology: Topology, lease: Lease, port_id: str, listed_mac: str) -> Problem:
    subject = names.port(topology, port_id)
    bridge = names.device(topology, lease.bridge_id)
    entry = f"it has {listed_mac} for {lease.address}, but DHCP gives that address to {subject} ({lease.mac})"
    text = f"the ARP table of {bridge} has a wrong entry: {entry}"
    request = api_repairs.delete_arp_entry(bridge.id, lease.address, listed_mac)
    fix = f"Unless another VM uses {lease.address}, delete the entry: send DELETE /{request.path} to MidoNet's API."
    return Problem(Kind.BROKEN, subject, text, fix, [port_id], place=bridge.id, prefixes=[lease.address])


def against_anti_spoofing(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """The tables must agree with the only MAC and IP address that a port's filter lets it use. Raises NotSimulated or MalformedAddress."""
    topology = cloud.topology
    macs = [] if port.id in topology.neutron.ports else _enforced(topology, port, "source_mac")
    if not macs:
        return
    mac = macs[0]
    bridge = topology.bridges.resolve(port.device_id)
    subject, network = names.port(topology, port.id), names.device(topology, bridge.id)
    prefixes = _enforced(topology, port, "source")
    listed_port = bridge.port_of_mac(mac)
    if listed_port not in (None, port.id):
        text = f"the MAC table of {network} sends frames for {subject} ({mac}) to {names.port(topology, str(listed_port))}"
        fix = f"Unless the VM has moved there, delete the entry: see /bridges/{bridge.id}/mac_table in MidoNet's API."
        yield Problem(Kind.BROKEN, subject, text, fix, [port.id], place=bridge.id, prefixes=prefixes)
    for subnet in bridge.subnets.all():
        lease = subnet.leases_by_mac.get(mac)
        if subnet.enabled and lease and not all(contains(prefix, str(lease.address)) for prefix in prefixes):
            text = f"DHCP of {network} gives {subject} the address {lease.address}, but its filter allows only {names.listing(prefixes)}"
            fix = f"Correct the DHCP entry of {mac}, or the rule in {names.chain(topology, port.in_filter)}."
            yield Problem(Kind.BROKEN, subject, text, fix, [port.id], place=bridge.id, prefixes=[lease.address])


def _enforced(topology: Topology, port: Port, field: str) -> list[str]:
    """The X of each "drop unless `field` is X" rule at the start of a port's inbound filter. field: source or source_mac."""
    rules = topology.rules_of(port.in_filter).all() if port.in_filter else []
    conditions = (rule.condition for rule in takewhile(lambda rule: rule.type == "drop", rules))
    enforcing = (one for one in conditions if one.inverted == [field] and set_fields(one).keys() - {"ether_type"} == {field})
    return list(dict.fromkeys(getattr(condition, field) for condition in enforcing if condition.ether_type != IPV6))
