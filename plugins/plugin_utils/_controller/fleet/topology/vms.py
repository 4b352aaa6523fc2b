# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The VMs of the cloud, to tell who is hurt by a cause."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ...model import Vm
from ...topology.explain import names
from ...topology.links import distances_from, floating_ips
from ...topology.model import NotSimulated, Port, Topology, is_neutrons_own
from ..index import Fleet


def all_vms(fleet: Fleet) -> list[Vm]:
    """An entry for each port of a VM."""
    bound = _bound_vms(fleet)
    return [*bound, *_unbound_vms(fleet.topology, {vm.port for vm in bound})]


def _unbound_vms(topology: Topology, bound: Collection[str]) -> Iterator[Vm]:
    """Servers whose port has no binding or is missing in MidoNet, which may be the very fault."""
    for port in {**topology.neutron.ports, **topology.neutrons_own.ports}.values():
        owner = topology.owner(port.id)
        if owner.server and port.id not in bound:
            network = names.device(topology, port.network_id or "")
            addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
            yield Vm(port.id, names.port(topology, port.id).name, "", "", network.id, network.name, addresses, **owner._asdict())


def _bound_vms(fleet: Fleet) -> list[Vm]:
    """Inactive ports count too: a fault of their host makes them so. Empty if the API listed no ports."""
    topology = fleet.topology
    linked = _linked_to_outside(topology)
    vms = []
    for port in topology.ports.values():
        if port.kind != "bridge" or not port.host_id or is_neutrons_own(topology.neutron.ports.get(port.id)):
            continue
        addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
        is_public = bool(addresses) or port.device_id in topology.neutron.external_networks
        vm = Vm(
            port=port.id,
            name=names.port(topology, port.id).name,
            host=fleet.member(port.host_id),
            interface=str(port.interface),
            network_id=port.device_id,
            network=port.device.name or port.device_id,
            floating_ips=addresses,
            has_way_out=is_public or (port.device_id in linked and _may_send_out(topology, port)),
            **topology.owner(port.id)._asdict(),
        )
        vms.append(vm)
    return vms


def _linked_to_outside(topology: Topology) -> Collection[str]:
    """The devices from which links lead to an uplink or an external network; all networks if that is unknown.

    A simulation would not do, because it finds no way out while the fault lasts.
    """
    try:
        return distances_from(topology, [*topology.uplinks, *filter(None, topology.neutron.external_networks)])
    except NotSimulated:
        return {port.device_id for port in topology.ports.values()}


def _may_send_out(topology: Topology, port: Port) -> bool:
    """False only if its security groups are known to let it send to nothing but other groups."""
    neutron = topology.neutron
    groups = neutron.ports[port.id].security_groups if port.id in neutron.ports else None
    if not groups or not neutron.knows_rules_of(*groups):
        return True
    rules = (rule for group in groups for rule in neutron.rules_by_group.get(group, ()))
    return any(rule.direction != "ingress" and not rule.remote_group for rule in rules)
