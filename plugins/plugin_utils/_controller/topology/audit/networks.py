# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Audit networks: their administrative state, DHCP settings, and ARP and MAC tables."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...network.ip import contains, is_ipv4, parse_network
from ...network.packet import METADATA_ADDRESS
from ...texts.shell import advice
from ..explain import api_repairs, drops, names
from ..explain.api_repairs import Request, rebuild, repair, resend
from ..explain.names import NamedObject
from ..explain.remedies import midonet_cli, route_addition
from ..model import Bridge, NeutronPort, NeutronSubnet, Port, Subnet, Topology, is_neutron_service_port
from ..relations import subnet_of
from ..simulation.dhcp import settings_for
from .cloud import Cloud, Kind, Problem

_DHCP_CLIENTS = ("0.0.0.0/32",)  # the source address of a DHCP request
_METADATA = f"{METADATA_ADDRESS}/32"


def disabled(cloud: Cloud, bridge: Bridge) -> Iterator[Problem]:
    """Yield a problem if a network is administratively down.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    if bridge.admin_up is False:
        yield Problem.of(drops.disabled_device(cloud.topology, bridge.id), cloud.vms_behind(bridge.id), Kind.DISABLED)


def missing_device(cloud: Cloud, device: str) -> Iterator[Problem]:
    """Yield a problem if a bridge or router is gone from NSDB while its ports still exist.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    topology = cloud.topology
    if not topology.is_missing_device(device):
        return
    ports = topology.device(device).ports.all()
    kind = "router" if ports[0].kind == "router" else "network"
    subject = names.from_list(kind, device, topology.neutron.routers if kind == "router" else topology.neutron.networks)
    listed = names.listing(names.port(topology, port.id) for port in ports)
    text = f"{subject} is gone from NSDB, while its ports are still there ({listed})"
    fix = "MidoNet does not leave ports behind. Find out who edited or restored ZooKeeper's data, and restore the node from a backup."
    yield Problem(Kind.MISSING_CHAIN, subject, text, fix, cloud.vms_behind(device))


def dhcp(cloud: Cloud, neutron_subnet: NeutronSubnet) -> Iterator[Problem]:
    """Yield the problems that keep the running VMs of an IPv4 subnet from getting Neutron's settings by DHCP.

    If DHCP does not work at all, only that is reported: it is disabled on either side, or the network also has an IPv6 subnet, in which
    case agents answer no request. Otherwise the gateway, the host routes and each VM's address are compared.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    bridge = neutron_subnet.network_id
    if not is_ipv4(neutron_subnet.prefix) or bridge not in cloud.topology.bridges:
        return
    subject = NamedObject("subnet", neutron_subnet.id, neutron_subnet.name or neutron_subnet.prefix)
    vms = cloud.vm_ports_in_subnet(bridge, neutron_subnet.prefix)
    if neutron_subnet.dhcp is False:
        yield _disabled_dhcp_problem(cloud, subject, neutron_subnet, vms)
        return
    if cloud.topology.bridges.resolve(bridge).ipv6_subnets():
        yield Problem.of(drops.dhcp_beside_ipv6(cloud.topology, bridge), _port_ids(vms))
        return
    subnets = cloud.topology.bridges[bridge].subnets.all()
    midonet_subnets = [subnet for subnet in subnets if parse_network(subnet.network) == parse_network(neutron_subnet.prefix)]
    if not midonet_subnets or midonet_subnets[0].enabled is False:
        text = f"{subject} has DHCP in Neutron, but not in MidoNet, so VMs lose their addresses when their leases end"
        fix = resend("subnet", [subject.id]) if midonet_subnets else _missing_subnet_fix(cloud, neutron_subnet)
        fix += advice_after_subnet_update(cloud.topology, bridge, is_damaged=True)
        yield Problem(Kind.NOT_MADE, subject, text, fix, _port_ids(vms), place=bridge, prefixes=_DHCP_CLIENTS, nodes=[subject.id])
        return
    if neutron_subnet.gateway and midonet_subnets[0].gateway != neutron_subnet.gateway:
        text = f"DHCP of {subject} announces the gateway {midonet_subnets[0].gateway or 'none'} instead of {neutron_subnet.gateway}"
        fix = resend("subnet", [subject.id]) + advice_after_subnet_update(cloud.topology, bridge, is_damaged=True)
        prefixes = (*_DHCP_CLIENTS, *filter(None, [midonet_subnets[0].gateway]))  # VMs send ARP requests for the wrong gateway
        yield Problem(Kind.NOT_MADE, subject, text, fix, _port_ids(vms), place=bridge, prefixes=prefixes, nodes=[subject.id])
    yield from _wrong_host_routes(cloud, subject, neutron_subnet, midonet_subnets[0], _port_ids(vms))
    yield from _missing_leases(cloud, subject, midonet_subnets[0], vms)


def _wrong_host_routes(
    cloud: Cloud, subject: NamedObject, neutron_subnet: NeutronSubnet, midonet_subnet: Subnet, vms: list[str]
) -> Iterator[Problem]:
    """Yield a problem if a subnet's host routes differ between Neutron and MidoNet's DHCP settings.

    A missing route is a fault, while extra routes are only drift. The metadata route is ignored, because MidoNet adds it itself.
    """
    neutron_routes, midonet_routes = (
        {f"{parse_network(route.destination)} via {route.gateway}" for route in routes if route.destination != _METADATA}
        for routes in (neutron_subnet.routes, midonet_subnet.routes)
    )
    if neutron_routes != midonet_routes:
        announced = ", ".join(sorted(midonet_routes)) or "none"
        expected = ", ".join(sorted(neutron_routes)) or "none"
        text = f"DHCP of {subject} announces the host routes {announced} instead of {expected}"
        fix = resend("subnet", [subject.id]) + advice_after_subnet_update(cloud.topology, midonet_subnet.bridge_id, is_damaged=True)
        kind = Kind.NOT_MADE if neutron_routes - midonet_routes else Kind.DRIFT
        yield Problem(kind, subject, text, fix, vms, place=midonet_subnet.bridge_id, nodes=[subject.id])


def _missing_subnet_fix(cloud: Cloud, neutron_subnet: NeutronSubnet) -> str:
    """Write the fix that recreates a subnet whose DHCP settings are gone, because MidoNet refuses to update such a subnet.

    Updating the subnet afterwards restores its metadata route, and updating its ports restores their DHCP entries.
    """
    ports = [port for port in cloud.neutron_ports_on(neutron_subnet.network_id) if not is_neutron_service_port(port)]
    in_subnet = [port for port in ports if any(contains(neutron_subnet.prefix, address) for address in port.addresses or ())]
    requests = [*api_repairs.recreate(api_repairs.SUBNETS, neutron_subnet.id), api_repairs.update(api_repairs.SUBNETS, neutron_subnet.id)]
    requests += [api_repairs.update(api_repairs.PORTS, port.id) for port in in_subnet]
    return rebuild(
        cloud.topology, neutron_subnet.id, "Delete what is left of the subnet, and copy it and its ports from Neutron.", requests
    )


def advice_after_subnet_update(topology: Topology, bridge: str, is_damaged: bool = False) -> str:
    """Write the advice to append to any fix that updates a subnet, or "" if the network has no load balancer.

    Updating a subnet deletes routes of the network's load balancers, so the advice is to add them again.

    Args:
        is_damaged: Whether the subnet's DHCP settings were changed in MidoNet, which puts the default routes at risk too.

    Raises:
        NotSimulated: A required part of the topology was not read.
    """
    additions = []
    for port in topology.bridges.resolve(bridge).router_ports.all():
        balancer = port.device_id
        if names.device(topology, balancer).kind != "load balancer":
            continue
        additions.append(route_addition(balancer, str(port.network), port.id))
        subnet = subnet_of(topology, bridge, port.address)
        if is_damaged and subnet and subnet.gateway:
            additions.append(route_addition(balancer, "0.0.0.0/0", port.id, subnet.gateway))
    if not additions:
        return ""
    return advice(t" This deletes routes of the network's load balancers, so add them again: `{midonet_cli(*additions)}` on an API host.")


def restore_leases(topology: Topology, port_ids: Sequence[str]) -> str:
    """Write the fix for ports whose DHCP entries are missing or wrong.

    Sending a port from Neutron again adds its entries but leaves wrong entries in place, so those are deleted first.
    """
    ports = list(filter(None, map(topology.neutron.ports.get, port_ids)))
    if not ports:
        return "Correct the DHCP entry of its MAC address."
    deletions = [request for port in ports for request in _wrong_lease_deletions(topology, port)]
    if not deletions:
        return resend("port", _port_ids(ports))
    updates = [api_repairs.update(api_repairs.PORTS, port.id) for port in ports]
    return repair("dhcp", _port_ids(ports), "Delete the wrong DHCP entry, and copy the port from Neutron again.", [*deletions, *updates])


def _wrong_lease_deletions(topology: Topology, port: NeutronPort) -> Iterator[Request]:
    """Yield a request to delete each DHCP entry that gives a port's MAC address an IP address that Neutron did not assign to it."""
    for subnet in topology.bridges.resolve(str(port.network_id)).subnets.known:
        for lease in subnet.leases.known:
            if lease.mac == port.mac and lease.address not in (port.addresses or ()):
                yield api_repairs.delete_lease(subnet, lease.mac)


def _port_ids(ports: list[NeutronPort]) -> list[str]:
    return [port.id for port in ports]


def _disabled_dhcp_problem(cloud: Cloud, subject: NamedObject, neutron_subnet: NeutronSubnet, vms: list[NeutronPort]) -> Problem:
    """Build the problem for a subnet that has DHCP disabled in Neutron.

    This is a common choice and is only noted, unless a remaining DHCP port shows that DHCP was disabled recently.
    """
    bridge = neutron_subnet.network_id
    neighbours = cloud.neutron_ports_on(bridge)
    dhcp_addresses = [address for port in neighbours if port.kind == "network:dhcp" for address in port.addresses or ()]
    had_dhcp = any(contains(neutron_subnet.prefix, address) for address in dhcp_addresses)
    text = f"DHCP is disabled on {subject}, so its VMs get no address"
    fix = advice(t"Unless they are configured by other means, run `openstack subnet set --dhcp {subject.id}`.")
    fix += advice_after_subnet_update(cloud.topology, bridge)
    return Problem(Kind.DISABLED if had_dhcp else Kind.CHOICE, subject, text, fix, _port_ids(vms), place=bridge, prefixes=_DHCP_CLIENTS)


def _missing_leases(cloud: Cloud, subject: NamedObject, subnet: Subnet, vms: list[NeutronPort]) -> Iterator[Problem]:
    """Yield one problem for all VMs of a subnet whose DHCP entry is missing, or has an address that Neutron did not assign."""
    leases = subnet.leases_by_mac
    offered = {mac: lease.address for mac, lease in leases.items()}
    affected_ports = [port for port in vms if offered.get(str(port.mac)) not in (port.addresses or ())]
    if affected_ports:
        listed = names.listing(names.port(cloud.topology, port.id) for port in affected_ports)
        text = f"MidoNet's DHCP entries of {subject} do not give {listed} the address that Neutron assigned"
        fix = restore_leases(cloud.topology, _port_ids(affected_ports))
        yield Problem(
            Kind.NOT_MADE, subject, text, fix, _port_ids(affected_ports), place=subnet.bridge_id, prefixes=_DHCP_CLIENTS, nodes=[subject.id]
        )


def dhcp_dead_ends(cloud: Cloud, bridge: str) -> Iterator[Problem]:
    """Yield a problem for each route that DHCP gives to running VMs on a bridge, and whose next hop does not answer.

    On-link routes (next hop 0.0.0.0) are skipped, as is a gateway that differs from Neutron's, which dhcp() reports. A subnet without a
    router counts as the tenant's choice.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    for subnet in cloud.topology.bridges.resolve(bridge).subnets.all():
        if subnet.enabled is False:
            continue
        for (destination, next_hop), vms in _announced_routes(cloud, subnet).items():
            if next_hop == "0.0.0.0" or _is_wrong_gateway(cloud, subnet, next_hop):
                continue
            reason = cloud.why_nobody_answers(bridge, next_hop)
            if reason:
                yield _dead_route_problem(cloud, subnet, destination, f"{next_hop}, {reason}", vms)


def _is_wrong_gateway(cloud: Cloud, subnet: Subnet, next_hop: str) -> bool:
    """Return whether `next_hop` is the subnet's gateway in MidoNet while Neutron has a different gateway."""
    neutron_gateway = cloud.neutron_subnet_gateways.get((subnet.bridge_id, subnet.network))
    return next_hop == subnet.gateway and neutron_gateway not in (None, next_hop)


def _announced_routes(cloud: Cloud, subnet: Subnet) -> dict[tuple[str, str], list[str]]:
    """Return the routes that DHCP gives to a subnet's running VMs, as {(destination, next hop): port UUIDs}.

    The router option only counts as a default route for a VM that receives no classless static routes.
    """
    leases = subnet.leases_by_mac
    routes: dict[tuple[str, str], list[str]] = {}
    for port in cloud.vm_ports_in_subnet(subnet.bridge_id, subnet.network):
        if port.mac not in leases:
            continue
        settings = settings_for(subnet, leases[str(port.mac)])
        default = [("0.0.0.0/0", settings.router)] if settings.router else []
        for route in settings.routes or default:
            routes.setdefault(route, []).append(port.id)
    return routes


def _dead_route_problem(cloud: Cloud, subnet: Subnet, destination: str, next_hop: str, vms: list[str]) -> Problem:
    """Build the problem for a route from DHCP whose next hop does not answer.

    A dead default route on a network without a router counts as the tenant's choice.

    Args:
        next_hop: The address and why it is dead, such as "10.0.0.1, which no port has".
        vms: The port UUIDs of the VMs that receive the route.
    """
    bridge = subnet.bridge_id
    subject = names.device(cloud.topology, bridge)
    if destination == _METADATA:
        text = f"VMs on {subject} are told to fetch their metadata via {next_hop}"
        fix = advice(t"Check Neutron's DHCP agent: `openstack network agent list --network {bridge}`.")
        return Problem(Kind.DEAD_END, subject, text, fix, vms, place=bridge, prefixes=[destination])
    if destination == "0.0.0.0/0" and not cloud.topology.bridges.resolve(bridge).router_ports.all():
        text = f"{subject} has no router, and its VMs are given the gateway {next_hop}"
        neutron_subnet = subnet_of(cloud.topology, bridge, subnet.gateway)
        fix = advice(t"If it needs one, run `openstack router add subnet ROUTER {neutron_subnet.id if neutron_subnet else 'SUBNET'}`.")
        return Problem(Kind.CHOICE, subject, text, fix, vms, place=bridge, prefixes=[destination])
    text = f"DHCP on {subject} announces a route to {destination} via {next_hop}"
    fix = advice(
        t"Correct the subnet's gateway or host routes, or the ports' DHCP options: `openstack subnet list --long --network {bridge}`."
    )
    return Problem(Kind.DEAD_END, subject, text, fix, vms, place=bridge, prefixes=[destination])


def address_entries(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """Yield a problem for each ARP or MAC table entry that diverts traffic from an enabled Neutron port.

    Raises:
        NotSimulated: A required part of the topology was not read.
        MalformedAddress: An address or prefix cannot be parsed.
    """
    neutron_port = cloud.topology.neutron.ports.get(port.id)
    if neutron_port is None or port.admin_up is False:
        return
    for address in filter(is_ipv4, neutron_port.addresses or ()):
        yield from _wrong_entries(cloud, port, str(neutron_port.mac), address)


def _wrong_entries(cloud: Cloud, port: Port, mac: str, address: str) -> Iterator[Problem]:
    """Yield a problem if the bridge's ARP table maps a VM's address to another MAC, or its MAC table maps the MAC to another port.

    Missing entries are not reported. Nor is the ARP entry of an address that an allowed address pair lets another VM take over.
    """
    topology = cloud.topology
    bridge = port.device_id
    subject = names.port(topology, port.id)
    listed_mac = topology.bridges.resolve(bridge).mac_of_address(address)
    if listed_mac not in (None, mac) and not _is_shared(cloud, bridge, address):
        text = f"the ARP table of {names.device(topology, bridge)} has {listed_mac} for {address}, but {subject} has {mac}"
        purpose = f"Look for a VM that uses {address} too. If there is none, delete the entry."
        fix = repair("arp", [port.id], purpose, [api_repairs.delete_arp_entry(bridge, address, listed_mac)])
        yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], place=bridge, prefixes=[address])
    listed_port = topology.bridges.resolve(bridge).port_of_mac(mac)
    if listed_port not in (None, port.id):
        other = names.port(topology, str(listed_port))
        text = f"the MAC table of {names.device(topology, bridge)} sends frames for {subject} ({mac}) to {other}"
        fix = f"Check whether the VM on {other} uses or reflects {mac}."
        yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], place=bridge, prefixes=[address])


def _is_shared(cloud: Cloud, bridge: str, address: str) -> bool:
    """Return whether an allowed address pair of any port on the bridge covers an address."""
    return any(contains(prefix, address) for port in cloud.neutron_ports_on(bridge) for prefix in port.address_pairs or ())
