# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The running VMs, with their MAC and IPv4 addresses."""

from __future__ import annotations

from collections.abc import Collection

from msgspec import Struct

from ..network.endpoint import Endpoint
from ..network.ip import is_ipv4
from .explain import names
from .model import Port, Topology
from .model.vm_addresses import macs_behind


class RunningVm(Struct, frozen=True, order=True):
    """One fixed IPv4 address of a running VM."""

    port_id: str
    name: str
    mac: str
    address: str

    def endpoint(self, target_address: str | None = None) -> Endpoint:
        """Return this VM as an endpoint of a simulated connection.

        Args:
            target_address: The address that clients send to, such as a floating IP. Defaults to the fixed address.
        """
        return Endpoint("vm", self.name, self.address, self.port_id, self.mac, target_address or self.address)


def has_running_vm(port: Port) -> bool:
    """Return whether a VM runs on a port: it is active, and meant for a VM."""
    return port.role == "vm" and port.is_active


def _is_beside_the_part(topology: Topology, port: Port) -> bool:
    """Return whether a partial read has a port only because of its host, and so did not ask for its filters."""
    chains = topology.chains
    return topology.is_partial_read and any(
        chain not in chains and chain not in chains.malformed and not chains.lacks(chain) for chain in port.filters
    )


class RunningVms:
    """An index of the running VMs in a topology, with one entry per IPv4 address. Building it never raises.

    Attributes:
        by_port: The entries by port UUID.
        running: All entries, ordered by network.
        unaddressed: The UUIDs of the ports whose VM is running, but has no known MAC or IPv4 address.
    """

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        ports = [port for port in topology.ports.values() if has_running_vm(port) and not _is_beside_the_part(topology, port)]
        ports.sort(key=lambda port: port.device_id)
        self.by_port = {port.id: self._vms_on(port) for port in ports}
        self.running = [vm for vms in self.by_port.values() for vm in vms]
        self.unaddressed = [port_id for port_id, vms in self.by_port.items() if not vms]

    def of_projects(self, projects: Collection[str | None] | None) -> list[RunningVm]:
        """Return the entries of the VMs that belong to these projects or use their security groups; all if `projects` is None."""
        if projects is None:
            return self.running
        neutron = self._topology.neutron
        groups = (group.id for group in neutron.security_groups.values() if group.project in projects)
        members = {port.id for group in groups for port in neutron.ports_by_group.get(group, ())}
        return [vm for vm in self.running if vm.port_id in members or self._topology.ports[vm.port_id].project in projects]

    def _vms_on(self, port: Port) -> list[RunningVm]:
        """Return one RunningVm for each IPv4 address of a port, or [] if its MAC address is unknown."""
        mac, addresses = self._addresses_of(port)
        if not mac:
            return []
        name = names.port(self._topology, port.id).name
        return [RunningVm(port.id, name, mac, address) for address in filter(is_ipv4, addresses)]

    def _addresses_of(self, port: Port) -> tuple[str | None, list[str]]:
        """Return a port's (MAC address, IP addresses) from Neutron, or else from MidoNet's tables and DHCP entries."""
        neutron_port = self._topology.neutron.ports.get(port.id)
        if neutron_port:
            return neutron_port.mac, neutron_port.addresses or []
        entries = self._topology.addresses_by_port.get(port.id, [])
        if len(macs_behind(self._topology, port)) > 1 or not entries:  # several MAC addresses mean a physical network
            return None, []
        return entries[0].mac, [entry.address for entry in entries]
