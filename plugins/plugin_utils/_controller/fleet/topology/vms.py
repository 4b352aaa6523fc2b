# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The VMs of the cloud, to tell who is hurt by a cause."""

from __future__ import annotations

from ...model import Vm
from ...topology.model import NeutronPort, is_neutrons_own
from ..index import Fleet


def bound_vms(fleet: Fleet) -> list[Vm]:
    """Inactive ports count too: a fault of their host makes them so. Empty if the API listed no ports."""
    topology = fleet.topology
    floating = topology.neutron.floating_ips_by_port
    vms = []
    for port in topology.ports.values():
        neutron_port = topology.neutron.ports.get(port.id)
        if port.kind != "bridge" or not port.host_id or is_neutrons_own(neutron_port):
            continue
        interface = str(port.interface)
        bridge = port.device_id
        addresses = [floating_ip.address for floating_ip in floating.get(port.id, ())]
        name = _name(neutron_port) or interface
        vms.append(Vm(port.id, name, fleet.member(port.host_id), interface, bridge, port.device.name or bridge, addresses))
    return vms


def _name(port: NeutronPort | None) -> str:
    return "" if port is None else port.name or ", ".join(port.addresses or ())
