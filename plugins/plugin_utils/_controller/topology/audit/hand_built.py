# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inspect the networks and routers that Neutron does not have, for the steps that are easy to forget in midonet-cli.

Nothing records what their builder intended, so these problems are warnings. Each function may raise NotSimulated or MalformedAddress.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...network.ip import contains, is_ipv4, overlap
from ..explain import drops, names
from ..explain.remedies import add_route
from ..model import Bridge, Port, Router, Subnet
from ..model.vm_addresses import fits_on, is_one_known_vm, ports_with_any_of
from ..relations import is_from_neutron
from ..simulation import dhcp, nat
from .cloud import Cloud, Kind, Problem


def missing_subnet_route(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem if a router has no route to the subnet of its port on a network with running VMs. MidoNet adds none by itself."""
    topology = cloud.topology
    vms = cloud.vms_on(port.peer.device_id) if port.peer and port.peer.kind == "bridge" else []
    if not vms or not is_ipv4(port.network) or is_from_neutron(topology, port.device_id):
        return
    routes = [route for route in topology.routers.resolve(port.device_id).routes.all() if route.port_id == port.id]
    if any(overlap(route.destination, str(port.network)) and route.destination != f"{port.address}/32" for route in routes):
        return
    router = names.device(topology, port.device_id)
    text = f"{router} has no route to {port.network}, the subnet of its port {port.address}"
    yield Problem(Kind.DEAD_END, router, text, add_route(port.device_id, str(port.network), port.id), vms)


def unlinked_port(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem if a router's port is neither linked nor bound, although running VMs without a router are in its subnet."""
    topology = cloud.topology
    if port.role != "uplink" or port.is_bound or not is_ipv4(port.network) or is_from_neutron(topology, port.device_id):
        return
    for bridge in topology.bridges.values():
        vms = cloud.vms_on(bridge.id)
        addresses = [entry.address for vm in vms for entry in topology.addresses_by_port.get(vm, ())]
        addresses += [subnet.gateway for subnet in bridge.subnets.known if subnet.gateway]
        is_in_subnet = any(contains(str(port.network), address) for address in addresses)
        if vms and is_in_subnet and not bridge.router_port_with(port.address):
            network = names.device(topology, bridge.id)
            text = f"the port {port.address} of {names.device(topology, port.device_id)} is not linked to {network}, whose VMs need it"
            yield Problem(Kind.DEAD_END, names.port(topology, port.id), text, f"Link it to a port of {network}.", vms, nodes=[port.id])


def dhcp_gateway(cloud: Cloud, subnet: Subnet) -> Iterator[Problem]:
    """Yield a problem if DHCP cannot give VMs a gateway that works. An isolated network needs none."""
    topology = cloud.topology
    bridge = topology.bridges.resolve(subnet.bridge_id)
    vms = cloud.vms_on(bridge.id)
    if not (vms and subnet.enabled and subnet.leases.known) or is_from_neutron(topology, bridge.id):
        return
    if dhcp.lacks_gateway(topology, subnet):
        yield Problem.of(drops.dhcp_without_gateway(topology, subnet), vms, Kind.DEAD_END)
    elif subnet.gateway and bridge.router_ports.all() and not _may_be_on(cloud, bridge, subnet.gateway):
        network = names.device(topology, bridge.id)
        routers = names.listing(str(port.address) for port in bridge.router_ports.all())
        text = f"DHCP gives the VMs of {network} the gateway {subnet.gateway}, which nobody there has"
        yield Problem(Kind.DEAD_END, network, text, f"Set the subnet's gateway to its router's address: {routers}.", vms)


def dnat_to_nobody(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Yield a problem for each DNAT rule that spreads connections over several addresses, of which only some are in use."""
    topology = cloud.topology
    if is_from_neutron(topology, router.id):
        return
    for rule in (rule for rule in topology.rules_reached(router.filters) if rule.type == "dnat" and not nat.is_static(rule)):
        addresses = [address for address, _ports in nat.translations_of(rule)]
        serving = ports_with_any_of(topology, addresses)
        unused = _unused_beside(cloud, serving, addresses)
        if unused:
            subject = names.NamedObject("rule", rule.id, rule.id)
            owner = names.device(topology, router.id)
            text = f"a DNAT rule of {owner} sends some connections to {names.listing(unused)}, which no running VM is known to have"
            fix = "Leave only the addresses of running VMs in its targets."
            yield Problem(Kind.DEAD_END, subject, text, fix, cloud.vms_among(serving), nodes=[rule.id])


def _unused_beside(cloud: Cloud, port_ids: list[str], addresses: list[str]) -> list[str]:
    """Return the addresses that belong on the bridges of these ports, but that nobody there can have."""
    bridges = {cloud.topology.bridges.resolve(cloud.topology.ports[port].device_id) for port in port_ids}
    on_bridges = [address for address in addresses if any(fits_on(bridge, address) for bridge in bridges)]
    return [address for address in on_bridges if not any(_may_be_on(cloud, bridge, address) for bridge in bridges)]


def dnat_to_port_zero(cloud: Cloud, router: Router) -> Iterator[Problem]:
    """Yield a problem for each DNAT rule with several addresses and no ports, on a release that then sets the port to 0."""
    topology = cloud.topology
    if topology.agents.portless_nat_is_static:
        return
    for rule in topology.rules_reached(router.filters):
        if rule.type == "dnat" and nat.picks_without_ports(rule):
            owner = names.device(topology, router.id)
            text = f"a DNAT rule of {owner} has several addresses and no ports, so this release sends TCP and UDP to port 0"
            fix = "Give its targets a port, or leave it one address."
            yield Problem(
                Kind.DEAD_END, names.NamedObject("rule", rule.id, rule.id), text, fix, cloud.vms_behind(router.id), nodes=[rule.id]
            )


def _may_be_on(cloud: Cloud, bridge: Bridge, address: str) -> bool:
    """Return whether a router or VM on a bridge has an address, or might: a port may lead to an unknown VM or to a physical network."""
    topology = cloud.topology
    if bridge.router_port_with(address) or bridge.mac_of_address(address):
        return True
    for port in (port for port in bridge.ports.all() if port.is_bound or (port.peer and port.peer.kind == "bridge")):
        has_address = any(entry.address == address for entry in topology.addresses_by_port.get(port.id, ()))
        if has_address or not is_one_known_vm(topology, port):
            return True
    return False
