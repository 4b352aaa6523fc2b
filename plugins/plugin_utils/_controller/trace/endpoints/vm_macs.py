# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the MAC address of the VM behind each bridge port.

A bridge's MAC table forgets a VM about half a minute after its last packet, so the entry is often gone when an outage is investigated. The
VM's DHCP entry remains, and can be matched to a port: libvirt gives the tap the VM's MAC address, apart from the first byte. The five
shared bytes are called the suffix here.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping

from ...network import ip
from ...topology.model import Port, Topology

_TAP_NAME_LENGTH = 11  # characters of a port's UUID in the name that Nova gives its tap


def find_macs_by_port(topology: Topology) -> dict[str, str]:
    """Map port UUIDs to the MAC addresses of their VMs.

    The bridges' MAC tables take precedence. The remaining ports are matched to DHCP entries by the MAC address of their tap, and are left
    out unless the match is unambiguous.
    """
    # Sort Neutron's MAC address last, so that in `learned` it overwrites a port's virtual ones, such as VRRP's.
    neutron_pairs = {(port.id, port.mac) for port in topology.neutron.ports.values()}
    entries = sorted(topology.mac_entries.known, key=lambda entry: (entry.port_id, entry.mac) in neutron_pairs)
    learned = {entry.port_id: entry.mac for entry in entries}
    candidates = set(_candidate_pairs(topology, learned))
    mac_count_by_port = Counter(port for port, _mac in candidates)
    port_count_by_mac = Counter(mac for _port, mac in candidates)
    unambiguous = {port: mac for port, mac in candidates if mac_count_by_port[port] == port_count_by_mac[mac] == 1}
    return {**unambiguous, **learned}


def _candidate_pairs(topology: Topology, learned: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the possible (port UUID, MAC address) pairs for the VM ports that are in no MAC table.

    A candidate is a MAC address from the bridge's DHCP entries whose last five bytes match those of the port's tap.

    Args:
        learned: The MAC addresses in the bridges' MAC tables, by port UUID.
    """
    unlearned_macs = _unlearned_macs(topology, set(learned.values()))
    taps = _TapMacs(topology)
    for port in topology.ports.values():
        if port.kind != "bridge" or port.peer_id or port.id in learned:
            continue
        for suffix in taps.suffixes_for(port):
            for mac in unlearned_macs[port.device_id, suffix]:
                yield port.id, mac


def _unlearned_macs(topology: Topology, learned: set[str]) -> defaultdict[tuple[str | None, str], set[str]]:
    """Group the MAC addresses that have a DHCP entry but are not in `learned` by (bridge UUID, last five bytes)."""
    macs: defaultdict[tuple[str | None, str], set[str]] = defaultdict(set)
    for lease in topology.leases.known:
        if lease.mac not in learned:
            macs[lease.bridge_id, _mac_suffix(lease.mac)].add(lease.mac)
    return macs


class _TapMacs:
    """An index of the MAC address suffixes of the interfaces that the agents have published in NSDB."""

    def __init__(self, topology: Topology) -> None:
        """Index the last five bytes of the hosts' MAC addresses, taken from their interfaces and their link-local IPv6 addresses."""
        self._suffixes_by_interface: dict[str, dict[str | None, str]] = defaultdict(dict)  # by interface name, then by host UUID
        for host in topology.hosts.with_stubs():
            for interface in host.interfaces.known:
                if interface.mac:
                    self._suffixes_by_interface[interface.name][host.id] = _mac_suffix(interface.mac)
        self._link_local_suffixes_by_host = {
            host.id: set(filter(None, map(_mac_suffix_from_link_local, host.addresses))) for host in topology.hosts.values()
        }

    def suffixes_for(self, port: Port) -> set[str]:
        """Return the possible suffixes (last five bytes) of the MAC address of a port's tap.

        For an unbound port, a tap with the right name on any host is a candidate. If the port's host does not list the tap, every suffix
        that can be derived from the host's link-local IPv6 addresses is a candidate.
        """
        name = port.interface or f"tap{port.id[:_TAP_NAME_LENGTH]}"
        suffix_by_host = self._suffixes_by_interface.get(name, {})
        if not port.host_id:
            return set(suffix_by_host.values())
        if port.host_id in suffix_by_host:
            return {suffix_by_host[port.host_id]}
        return self._link_local_suffixes_by_host.get(port.host_id, set())


def _mac_suffix(mac: str) -> str:
    """Return the last five bytes of a MAC address, which a VM shares with its tap: "fa:16:3e:01:02:03" gives "163e010203"."""
    return mac.replace(":", "")[2:]


def _mac_suffix_from_link_local(text: str) -> str | None:
    """Extract the last five bytes of the MAC address that is embedded in a link-local IPv6 address (RFC 4291, appendix A).

    For example, "fe80::fc16:3eff:fe01:203" gives "163e010203". Any other kind of address gives None.
    """
    address = ip.address_or_none(text)
    if address is None or not address.is_link_local():
        return None
    identifier: bytes = address.packed[8:]
    if identifier[3:5] != b"\xff\xfe":
        return None
    return (identifier[1:3] + identifier[5:]).hex()
