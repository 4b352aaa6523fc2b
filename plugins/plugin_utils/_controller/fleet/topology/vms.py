# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The VMs of the cloud, to tell who is hurt by a cause."""

from __future__ import annotations

from collections.abc import Iterable

from .....module_utils._host.facts.topology import NeutronCopy
from .....module_utils._host.parsers._parsed import blank
from ...model import Vm
from ...topology.index import NeutronPort, group_by, is_neutrons_own
from ..hosts import Host
from ..index import index_hosts


def bound_vms(hosts: Iterable[Host]) -> list[Vm]:
    """Inactive ports count too: a fault of their host makes them so. Empty if the API listed no ports."""
    fleet = index_hosts(hosts)
    topology = fleet.topology
    copy = topology["neutron_copy"] or blank(NeutronCopy)
    neutron_ports = {port["id"]: port for port in copy["ports"] or ()}
    floating = group_by(copy["floating_ips"], lambda floating_ip: floating_ip["port"])
    networks = {bridge["id"]: bridge["name"] for bridge in topology["bridges"] or ()}
    vms = []
    for port in topology["all_ports"] or ():
        neutron_port = neutron_ports.get(port["id"])
        if port["kind"] != "bridge" or not port["host_id"] or is_neutrons_own(neutron_port):
            continue
        interface = str(port["interface"])
        bridge = str(port["device"])
        addresses = [str(floating_ip["address"]) for floating_ip in floating.get(port["id"], ())]
        name = _name(neutron_port) or interface
        vms.append(Vm(port["id"], name, fleet.member(port["host_id"]), interface, bridge, networks.get(bridge) or bridge, addresses))
    return vms


def _name(port: NeutronPort | None) -> str:
    return "" if port is None else port["name"] or ", ".join(port["addresses"] or ())
