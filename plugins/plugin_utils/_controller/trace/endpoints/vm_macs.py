# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The MAC address of the VM behind each bridge port.

A bridge's MAC table forgets a VM about half a minute after its last packet, which is just when somebody looks for it. Its DHCP entry
stays, and libvirt gives its tap the same MAC address apart from the first byte.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping

from ...network import ip
from ...topology.model import Port, Topology

_TAP_NAME_LENGTH = 11  # characters of a port's UUID in the name that Nova gives its tap


def find_macs_by_port(topology: Topology) -> dict[str, str]:
    """MAC addresses by the UUID of their port. Ports whose VM cannot be told for certain are left out."""
    # Sort Neutron's MAC address last, so that in `learned` it overwrites a port's virtual ones, such as VRRP's.
    of_neutron = {(port.id, port.mac) for port in topology.neutron.ports.values()}
    entries = sorted(topology.mac_entries.known, key=lambda entry: (entry.port_id, entry.mac) in of_neutron)
    learned = {entry.port_id: entry.mac for entry in entries}
    candidates = set(_candidate_pairs(topology, learned))
    macs_of_port = Counter(port for port, _mac in candidates)
    ports_of_mac = Counter(mac for _port, mac in candidates)
    certain = {port: mac for port, mac in candidates if macs_of_port[port] == ports_of_mac[mac] == 1}
    return {**certain, **learned}


def _candidate_pairs(topology: Topology, learned: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Each port that the MAC tables lack, with each MAC address from DHCP that fits its tap."""
    unlearned_macs = _unlearned_macs(topology, set(learned.values()))
    taps = _TapMacs(topology)
    for port in topology.ports.values():
        if port.kind != "bridge" or port.peer_id or port.id in learned:
            continue
        for suffix in taps.suffixes_for(port):
            for mac in unlearned_macs[port.device_id, suffix]:
                yield port.id, mac


def _unlearned_macs(topology: Topology, learned: set[str]) -> defaultdict[tuple[str | None, str], set[str]]:
    """The MAC addresses that DHCP has and no MAC table has, by bridge and suffix."""
    macs: defaultdict[tuple[str | None, str], set[str]] = defaultdict(set)
    for lease in topology.leases.known:
        if lease.mac not in learned:
            macs[lease.bridge_id, _mac_suffix(lease.mac)].add(lease.mac)
    return macs


class _TapMacs:
    """What the agents have told NSDB about their taps."""

    def __init__(self, topology: Topology) -> None:
        self._suffixes: dict[str, dict[str | None, str]] = defaultdict(dict)  # by name, then by host
        for host in topology.hosts.with_stubs():
            for interface in host.interfaces.known:
                if interface.mac:
                    self._suffixes[interface.name][host.id] = _mac_suffix(interface.mac)
        self._suffixes_by_host = {
            host.id: set(filter(None, map(_mac_suffix_from_link_local, host.addresses))) for host in topology.hosts.values()
        }

    def suffixes_for(self, port: Port) -> set[str]:
        """The suffixes that the MAC address of a port's tap may have. If the tap was not listed, those of all interfaces of its host."""
        name = port.interface or f"tap{port.id[:_TAP_NAME_LENGTH]}"
        listed = self._suffixes.get(name, {})
        if not port.host_id:
            return set(listed.values())
        if port.host_id in listed:
            return {listed[port.host_id]}
        return self._suffixes_by_host.get(port.host_id, set())


def _mac_suffix(mac: str) -> str:
    """The last five bytes of a MAC address, in hexadecimal. A VM and its tap share them."""
    return mac.replace(":", "")[2:]


def _mac_suffix_from_link_local(text: str) -> str | None:
    """The suffix of the MAC address from which a link-local IPv6 address was made (RFC 4291, appendix A); None for other addresses."""
    address = ip.address_or_none(text)
    if address is None or not address.is_link_local():
        return None
    identifier: bytes = address.packed[8:]
    if identifier[3:5] != b"\xff\xfe":
        return None
    return (identifier[1:3] + identifier[5:]).hex()
