# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the MAC and IP addresses of the VM behind each bridge port, where Neutron does not tell them.

A bridge's MAC table forgets a VM about half a minute after its last packet, so the entry is often gone when an outage is investigated. The
VM's DHCP and ARP entries remain, and can be matched to a port: libvirt gives the tap the VM's MAC address, apart from the first byte. The
five shared bytes are called the suffix here.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING

from msgspec import Struct

from ...grouping import group_by
from ...network import ip
from .devices import Bridge, Port

if TYPE_CHECKING:
    from .topology import Topology

_TAP_NAME_LENGTH = 11  # characters of a port's UUID in the name that Nova gives its tap
_NO_MAC = "00:00:00:00:00:00"
_MAX_TRIES = 1024  # addresses, in the search for an unused one


class VmAddress(Struct, frozen=True, order=True):
    """An IP address behind a port, with its MAC address.

    Attributes:
        is_stand_in: The VM's real address is unknown, and this is an unused one of its subnet. It is only ever simulated.
    """

    address: str
    mac: str
    is_stand_in: bool = False


def find_addresses_by_port(topology: Topology) -> dict[str, list[VmAddress]]:
    """Map the UUIDs of the bridge ports that Neutron does not know to the addresses behind them. Ports without any are left out."""
    known = topology.neutron.ports
    ports = [port for port in topology.ports.values() if port.kind == "bridge" and not port.peer_id and port.id not in known]
    addresses_by_port = {}
    for bridge_id, on_bridge in group_by(ports, lambda port: port.device_id).items():
        bridge = topology.bridges.resolve(bridge_id)
        by_mac = group_by(_addresses_on(topology, bridge), lambda entry: entry.mac)
        for port in on_bridge:
            addresses_by_port[port.id] = sorted(entry for mac in macs_behind(topology, port) for entry in by_mac.get(mac, ()))
        if topology.uses_stand_ins:
            unaddressed = [port for port in on_bridge if not addresses_by_port[port.id] and may_be_vm_without_neutron(topology, port)]
            addresses_by_port.update(_stand_ins(topology, bridge, unaddressed))
    return {port_id: addresses for port_id, addresses in addresses_by_port.items() if addresses}


def macs_behind(topology: Topology, port: Port) -> list[str]:
    """Return the MAC addresses that are known to be behind a port. A physical network has several."""
    learned = [entry.mac for entry in topology.mac_entries_by_port.get(port.id, ())]
    reported = sorted({source.mac for source in topology.reported_addresses.get(port.id, ())})
    return learned or reported or list(filter(None, [topology.macs_by_port.get(port.id)]))


def may_be_vm_without_neutron(topology: Topology, port: Port) -> bool:
    """Return whether a bridge port may lead to one running VM, on a network that Neutron is known not to have.

    A network card, or several MAC addresses, mean a physical network instead. Agents report taps as "Physical" too, so a card is told by
    its vendor's MAC address.
    """
    is_candidate = port.role == "vm" and port.is_active and topology.neutron.networks.lacks(port.device_id)
    if not is_candidate or len(macs_behind(topology, port)) > 1:
        return False
    interfaces = topology.hosts.resolve(port.host_id or "").interfaces.known
    return not any(interface.name == port.interface and _is_from_vendor(interface.mac or "") for interface in interfaces)


def _is_from_vendor(mac: str) -> bool:
    """Return whether a MAC address is universally administered, which the second digit shows."""
    return mac[1:2] in ("0", "4", "8", "c") and mac != _NO_MAC


def ports_with_any_of(topology: Topology, addresses: Collection[str | None]) -> list[str]:
    """Return the UUIDs of the ports, unknown to Neutron, that have one of these IP addresses behind them."""
    return [port for port, entries in topology.addresses_by_port.items() if any(entry.address in addresses for entry in entries)]


def is_one_known_vm(topology: Topology, port: Port) -> bool:
    """Return whether a port that Neutron does not know leads to a single VM whose real address is known."""
    has_address = any(not entry.is_stand_in for entry in topology.addresses_by_port.get(port.id, ()))
    return has_address and len(macs_behind(topology, port)) == 1


def _addresses_on(topology: Topology, bridge: Bridge) -> set[VmAddress]:
    """Return the addresses of the machines on a bridge: those in the tables, and the others that were reported for its ports.

    A VM that routes also sends from other machines' addresses, so only those in a subnet of the bridge count.
    """
    in_tables = _addresses_in_tables(topology, bridge)
    if not topology.reported_addresses:
        return in_tables
    taken = {entry.address for entry in in_tables} | {port.address for port in bridge.router_ports.known}
    sources = (source for port in bridge.ports.known for source in topology.reported_addresses.get(port.id, ()))
    return in_tables | {source for source in sources if source.address not in taken and fits_on(bridge, source.address)}


def fits_on(bridge: Bridge, address: str) -> bool:
    """Return whether an address is in one of a bridge's subnets. Any address fits if no router or DHCP setting tells the subnets."""
    subnets = [port.network for port in bridge.router_ports.known] + [subnet.network for subnet in bridge.subnets.known]
    return not subnets or any(ip.is_in_network(subnet, address) for subnet in subnets)


def _addresses_in_tables(topology: Topology, bridge: Bridge) -> set[VmAddress]:
    """Return the addresses in a bridge's DHCP entries and ARP table, and in the ARP tables of its routers.

    A router's entry can be outdated, so it counts only if the bridge knows neither its IP address nor its MAC address.
    """
    leases = (lease for subnet in bridge.subnets.known for lease in subnet.leases.known)
    configured = {VmAddress(lease.address, lease.mac) for lease in leases if lease.address}
    configured |= {VmAddress(entry.address, entry.mac) for entry in bridge.arp_table.known}
    known = {value for entry in configured for value in (entry.address, entry.mac)}
    resolved = {
        VmAddress(entry.address, entry.mac)
        for port in bridge.router_ports.known
        for entry in topology.routers.resolve(port.device_id).arp_table.known
        if ip.is_in_network(port.network, entry.address) and known.isdisjoint((entry.address, entry.mac))
    }
    return configured | resolved


def _stand_ins(topology: Topology, bridge: Bridge, ports: list[Port]) -> Iterator[tuple[str, list[VmAddress]]]:
    """Yield an unused address for each of these ports, if the bridge's routers have just one subnet on it."""
    subnets = {port.network for port in bridge.router_ports.known if ip.is_ipv4(port.network)}
    if len(subnets) != 1:
        return
    used = {entry.address for entry in _addresses_on(topology, bridge)} | {port.address for port in bridge.router_ports.known}
    used |= {subnet.gateway for subnet in bridge.subnets.known}
    subnet = ip.parse_network(str(subnets.pop()))
    from_the_top = (subnet[-offset] for offset in range(2, min(subnet.size, _MAX_TRIES)))
    unused = (address for address in from_the_top if str(address) not in used)
    for port, address in zip(ports, unused, strict=False):
        [mac] = macs_behind(topology, port) or [made_up_mac(str(address))]
        yield port.id, [VmAddress(str(address), mac, is_stand_in=True)]


def made_up_mac(address: str) -> str:
    """Return a MAC address to simulate a VM with, if only its IPv4 address is known."""
    packed: bytes = ip.parse_address(address).packed
    return "02:00:" + packed.hex(":")


def find_macs_by_port(topology: Topology) -> dict[str, str]:
    """Map port UUIDs to the MAC addresses of their VMs.

    The bridges' MAC tables take precedence. The remaining ports are matched to DHCP and ARP entries by the MAC address of their tap, and
    are left out unless the match is unambiguous.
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

    A candidate is a MAC address from the bridge's DHCP and ARP entries whose last five bytes match those of the port's tap.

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
    """Group the MAC addresses that have a DHCP or ARP entry but are not in `learned` by (bridge UUID, last five bytes)."""
    macs: defaultdict[tuple[str | None, str], set[str]] = defaultdict(set)
    for bridge in topology.bridges.values():
        for entry in _addresses_on(topology, bridge):
            if entry.mac not in learned:
                macs[bridge.id, _mac_suffix(entry.mac)].add(entry.mac)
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
