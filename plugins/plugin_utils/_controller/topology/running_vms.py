# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The running VMs, with their MAC and IPv4 addresses."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property

from msgspec import Struct

from ..network.endpoint import Endpoint
from ..network.ip import is_ipv4
from .explain import names
from .model import MacEntry, Port, Topology, group_by, is_neutrons_own


class RunningVm(Struct, frozen=True, order=True):
    """One fixed IPv4 address of a running VM."""

    port_id: str
    name: str
    mac: str
    address: str

    def endpoint(self, target_address: str | None = None) -> Endpoint:
        """dialled: the address that others send to; None: the fixed one."""
        return Endpoint("vm", self.name, self.address, self.port_id, self.mac, target_address or self.address)


def has_running_vm(topology: Topology, port: Port) -> bool:
    return port.kind == "bridge" and port.is_active and not is_neutrons_own(topology.neutron.ports.get(port.id))


class RunningVms:
    """The guests of a topology. Never raises.

    running      in the order of their networks
    unaddressed  UUIDs of the ports of running VMs whose MAC and IPv4 address the topology does not tell
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        ports = [port for port in topology.ports.values() if has_running_vm(topology, port)]
        ports.sort(key=lambda port: port.device_id)
        self.by_port = {port.id: self._vms_on(port) for port in ports}
        self.running = [vm for vms in self.by_port.values() for vm in vms]
        self.unaddressed = [port_id for port_id, vms in self.by_port.items() if not vms]

    def _vms_on(self, port: Port) -> list[RunningVm]:
        mac, addresses = self._addresses_of(port)
        if not mac:
            return []
        name = names.port(self._topology, port.id).name
        return [RunningVm(port.id, name, mac, address) for address in filter(is_ipv4, addresses)]

    def _addresses_of(self, port: Port) -> tuple[str | None, list[str]]:
        """A port's MAC address and IP addresses: from Neutron, or else from the bridge's tables and DHCP entries."""
        neutron_port = self._topology.neutron.ports.get(port.id)
        if neutron_port:
            return neutron_port.mac, neutron_port.addresses or []
        entries = self._mac_entries_by_port.get(port.id, [])
        if len(entries) != 1:  # a physical network, or a VM that has been quiet
            return None, []
        mac = entries[0].mac
        return mac, sorted(self._addresses_by_mac[port.device_id, mac])

    @cached_property
    def _mac_entries_by_port(self) -> dict[str, list[MacEntry]]:
        return group_by(self._topology.mac_entries.known, lambda entry: entry.port_id)

    @cached_property
    def _addresses_by_mac(self) -> dict[tuple[str, str], set[str]]:
        """By bridge and MAC address."""
        addresses = defaultdict(set)
        for entry in self._topology.arp_entries.known:
            addresses[entry.bridge_id, entry.mac].add(entry.address)
        for lease in self._topology.leases.known:
            addresses[lease.bridge_id, lease.mac].add(str(lease.address))
        return addresses
