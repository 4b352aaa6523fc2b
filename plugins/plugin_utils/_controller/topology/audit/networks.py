# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Networks: their state, DHCP and tables."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...network.ip import contains, is_ipv4, parse_network
from ...network.packet import METADATA_ADDRESS
from ..explain import api_repairs, drops, names
from ..explain.api_repairs import Request, rebuild, repair, resend
from ..explain.names import NamedObject
from ..explain.remedies import midonet_cli, remedy, route_addition
from ..model import Bridge, NeutronPort, NeutronSubnet, Port, Subnet, Topology, is_neutrons_own
from ..relations import subnet_of
from ..simulation.dhcp import settings_for
from .cloud import Cloud, Kind, Problem

_DHCP_CLIENTS = ("0.0.0.0/32",)  # the source of a request
_METADATA = f"{METADATA_ADDRESS}/32"


def disabled(cloud: Cloud, bridge: Bridge) -> Iterator[Problem]:
    """A network that is down. Raises NotSimulated."""
    if bridge.admin_up is False:
        yield Problem.of(drops.disabled_device(cloud.topology, bridge.id), cloud.affected_by(bridge.id), Kind.DISABLED)


def missing_device(cloud: Cloud, device: str) -> Iterator[Problem]:
    """A bridge or router that is gone while its ports are still there. Raises NotSimulated."""
    topology = cloud.topology
    if not topology.is_missing_device(device):
        return
    ports = topology.device(device).ports.all()
    kind = "router" if ports[0].kind == "router" else "network"
    subject = names.from_list(kind, device, topology.neutron.routers if kind == "router" else topology.neutron.networks)
    listed = names.listing(names.port(topology, port.id) for port in ports)
    text = f"{subject} is gone from NSDB, while its ports are still there ({listed})"
    fix = "MidoNet does not leave ports behind. Find out who edited or restored ZooKeeper's data, and restore the node from a backup."
    yield Problem(Kind.MISSING_CHAIN, subject, text, fix, cloud.affected_by(device))


def dhcp(cloud: Cloud, wanted: NeutronSubnet) -> Iterator[Problem]:
    """Each running VM of a subnet with DHCP must get its own address from the agent. Raises NotSimulated or MalformedAddress."""
    bridge = wanted.network_id
    if not is_ipv4(wanted.prefix) or bridge not in cloud.topology.bridges:
        return
    subject = NamedObject("subnet", wanted.id, wanted.name or wanted.prefix)
    vms = cloud.in_subnet(bridge, wanted.prefix)
    if wanted.dhcp is False:
        yield _dhcp_off(cloud, subject, wanted, vms)
        return
    if cloud.topology.bridges.resolve(bridge).ipv6_subnets():
        yield Problem.of(drops.dhcp_beside_ipv6(cloud.topology, bridge), _ids(vms))
        return
    subnets = cloud.topology.bridges[bridge].subnets.all()
    made = [subnet for subnet in subnets if parse_network(subnet.network) == parse_network(wanted.prefix)]
    if not made or made[0].enabled is False:
        text = f"{subject} has DHCP in Neutron, but not in MidoNet, so VMs lose their addresses when their leases end"
        fix = resend("subnet", [subject.id]) if made else _restore_subnet(cloud, wanted)
        fix += after_subnet_update(cloud.topology, bridge, is_damaged=True)
        yield Problem(Kind.NOT_MADE, subject, text, fix, _ids(vms), bridge, _DHCP_CLIENTS, nodes=[subject.id])
        return
    if wanted.gateway and made[0].gateway != wanted.gateway:
        text = f"DHCP of {subject} announces the gateway {made[0].gateway or 'none'} instead of {wanted.gateway}"
        fix = resend("subnet", [subject.id]) + after_subnet_update(cloud.topology, bridge, is_damaged=True)
        prefixes = (*_DHCP_CLIENTS, *filter(None, [made[0].gateway]))  # VMs ask for it by ARP
        yield Problem(Kind.NOT_MADE, subject, text, fix, _ids(vms), bridge, prefixes, [subject.id])
    yield from _wrong_host_routes(cloud, subject, wanted, made[0], _ids(vms))
    yield from _missing_leases(cloud, subject, made[0], vms)


def _wrong_host_routes(cloud: Cloud, subject: NamedObject, wanted: NeutronSubnet, made: Subnet, vms: list[str]) -> Iterator[Problem]:
    """Report host routes that differ between Neutron and MidoNet's DHCP. The metadata route is ignored: MidoNet adds it itself."""
    asked, given = (
        {f"{parse_network(route.destination)} via {route.gateway}" for route in routes if route.destination != _METADATA}
        for routes in (wanted.routes, made.routes)
    )
    if asked != given:
        announced, missed = (", ".join(sorted(routes)) or "none" for routes in (given, asked))
        text = f"DHCP of {subject} announces the host routes {announced} instead of {missed}"
        fix = resend("subnet", [subject.id]) + after_subnet_update(cloud.topology, made.bridge_id, is_damaged=True)
        yield Problem(Kind.NOT_MADE if asked - given else Kind.DRIFT, subject, text, fix, vms, made.bridge_id, nodes=[subject.id])


def _restore_subnet(cloud: Cloud, wanted: NeutronSubnet) -> str:
    """The fix that recreates a subnet whose DHCP settings are gone, because MidoNet refuses to update such a subnet.

    Updating it afterwards restores its metadata route, and updating its ports restores their DHCP entries.
    """
    ports = [port for port in cloud.neutron_ports_on(wanted.network_id) if not is_neutrons_own(port)]
    in_subnet = [port for port in ports if any(contains(wanted.prefix, address) for address in port.addresses or ())]
    requests = [*api_repairs.recreate(api_repairs.SUBNETS, wanted.id), api_repairs.update(api_repairs.SUBNETS, wanted.id)]
    requests += [api_repairs.update(api_repairs.PORTS, port.id) for port in in_subnet]
    return rebuild(cloud.topology, wanted.id, "Delete what is left of the subnet, and copy it and its ports from Neutron.", requests)


def after_subnet_update(topology: Topology, bridge: str, is_damaged: bool = False) -> str:
    """Text to append to a fix that updates a subnet: how to restore the load balancers' routes, which that deletes. Empty without any.

    is_damaged  its DHCP settings were changed in MidoNet, which exposes the default routes too

    Raises NotSimulated.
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
    return remedy(" This deletes routes of the network's load balancers, so add them again: `{}` on an API host.", midonet_cli(*additions))


def restore_leases(topology: Topology, port_ids: Sequence[str]) -> str:
    """The fix for ports whose DHCP entries are missing or wrong. Sending a port again adds its entries, and leaves wrong ones in place."""
    ports = list(filter(None, map(topology.neutron.ports.get, port_ids)))
    if not ports:
        return "Correct the DHCP entry of its MAC address."
    deletions = [request for port in ports for request in _wrong_lease_deletions(topology, port)]
    if not deletions:
        return resend("port", _ids(ports))
    updates = [api_repairs.update(api_repairs.PORTS, port.id) for port in ports]
    return repair("dhcp", _ids(ports), "Delete the wrong DHCP entry, and copy the port from Neutron again.", [*deletions, *updates])


def _wrong_lease_deletions(topology: Topology, port: NeutronPort) -> Iterator[Request]:
    for subnet in topology.bridges.resolve(str(port.network_id)).subnets.known:
        for lease in subnet.leases.known:
            if lease.mac == port.mac and lease.address not in (port.addresses or ()):
                yield api_repairs.delete_lease(subnet, lease.mac)


def _ids(ports: list[NeutronPort]) -> list[str]:
    return [port.id for port in ports]


def _dhcp_off(cloud: Cloud, subject: NamedObject, wanted: NeutronSubnet, vms: list[NeutronPort]) -> Problem:
    """The problem of a subnet without DHCP. That is a common choice, unless a remaining DHCP port shows that it was disabled lately."""
    bridge = wanted.network_id
    neighbours = cloud.neutron_ports_on(bridge)
    dhcp_addresses = [address for port in neighbours if port.kind == "network:dhcp" for address in port.addresses or ()]
    had_dhcp = any(contains(wanted.prefix, address) for address in dhcp_addresses)
    text = f"DHCP is disabled on {subject}, so its VMs get no address"
    fix = remedy("Unless they are configured by other means, run `openstack subnet set --dhcp {}`.", subject.id)
    fix += after_subnet_update(cloud.topology, bridge)
    return Problem(Kind.DISABLED if had_dhcp else Kind.CHOICE, subject, text, fix, _ids(vms), bridge, _DHCP_CLIENTS)


def _missing_leases(cloud: Cloud, subject: NamedObject, subnet: Subnet, vms: list[NeutronPort]) -> Iterator[Problem]:
    leases = subnet.leases_by_mac
    offered = {mac: lease.address for mac, lease in leases.items()}
    lacking = [port for port in vms if offered.get(str(port.mac)) not in (port.addresses or ())]
    if lacking:
        listed = names.listing(names.port(cloud.topology, port.id) for port in lacking)
        text = f"MidoNet's DHCP entries of {subject} do not give {listed} the address that Neutron assigned"
        fix = restore_leases(cloud.topology, _ids(lacking))
        yield Problem(Kind.NOT_MADE, subject, text, fix, _ids(lacking), subnet.bridge_id, _DHCP_CLIENTS, nodes=[subject.id])


def dhcp_dead_ends(cloud: Cloud, bridge: str) -> Iterator[Problem]:
    """The next hops that DHCP gives running VMs must exist. A subnet without a router is a tenant's choice.

    Raises NotSimulated or MalformedAddress.
    """
    for subnet in cloud.topology.bridges.resolve(bridge).subnets.all():
        if subnet.enabled is False:
            continue
        for (destination, next_hop), vms in _announced_routes(cloud, subnet).items():
            if next_hop == "0.0.0.0" or _is_wrong_gateway(cloud, subnet, next_hop):
                continue
            why = cloud.why_nobody_answers(bridge, next_hop)
            if why:
                yield _dead_route(cloud, subnet, destination, f"{next_hop}, {why}", vms)


def _is_wrong_gateway(cloud: Cloud, subnet: Subnet, next_hop: str) -> bool:
    """Whether this is a subnet's gateway that differs from Neutron's, which dhcp() reports."""
    wanted = cloud.wanted_gateways.get((subnet.bridge_id, subnet.network))
    return next_hop == subnet.gateway and wanted not in (None, next_hop)


def _announced_routes(cloud: Cloud, subnet: Subnet) -> dict[tuple[str, str], list[str]]:
    """(destination, next hop) → the VMs that get this route."""
    leases = subnet.leases_by_mac
    routes: dict[tuple[str, str], list[str]] = {}
    for port in cloud.in_subnet(subnet.bridge_id, subnet.network):
        if port.mac not in leases:
            continue
        settings = settings_for(subnet, leases[str(port.mac)])
        default = [("0.0.0.0/0", settings.router)] if settings.router else []
        for route in settings.routes or default:
            routes.setdefault(route, []).append(port.id)
    return routes


def _dead_route(cloud: Cloud, subnet: Subnet, destination: str, next_hop: str, vms: list[str]) -> Problem:
    bridge = subnet.bridge_id
    subject = names.device(cloud.topology, bridge)
    if destination == _METADATA:
        text = f"VMs on {subject} are told to fetch their metadata via {next_hop}"
        fix = remedy("Check Neutron's DHCP agent: `openstack network agent list --network {}`.", bridge)
        return Problem(Kind.DEAD_END, subject, text, fix, vms, bridge, [destination])
    if destination == "0.0.0.0/0" and not cloud.topology.bridges.resolve(bridge).router_ports.all():
        text = f"{subject} has no router, and its VMs are given the gateway {next_hop}"
        wanted = subnet_of(cloud.topology, bridge, subnet.gateway)
        fix = remedy("If it needs one, run `openstack router add subnet ROUTER {}`.", wanted.id if wanted else "SUBNET")
        return Problem(Kind.CHOICE, subject, text, fix, vms, bridge, [destination])
    text = f"DHCP on {subject} announces a route to {destination} via {next_hop}"
    fix = remedy(
        "Correct the subnet's gateway or host routes, or the ports' DHCP options: `openstack subnet list --long --network {}`.", bridge
    )
    return Problem(Kind.DEAD_END, subject, text, fix, vms, bridge, [destination])


def address_entries(cloud: Cloud, port: Port) -> Iterator[Problem]:
    """The bridge's tables must lead to a VM. Raises NotSimulated or MalformedAddress."""
    neutron_port = cloud.topology.neutron.ports.get(port.id)
    if neutron_port is None or port.admin_up is False:
        return
    for address in filter(is_ipv4, neutron_port.addresses or ()):
        yield from _wrong_entries(cloud, port, str(neutron_port.mac), address)


def _wrong_entries(cloud: Cloud, port: Port, mac: str, address: str) -> Iterator[Problem]:
    topology = cloud.topology
    bridge = port.device_id
    subject = names.port(topology, port.id)
    listed_mac = topology.bridges.resolve(bridge).mac_of_address(address)
    if listed_mac not in (None, mac) and not _is_shared(cloud, bridge, address):
        text = f"the ARP table of {names.device(topology, bridge)} has {listed_mac} for {address}, but {subject} has {mac}"
        purpose = f"Look for a VM that uses {address} too. If there is none, delete the entry."
        fix = repair("arp", [port.id], purpose, [api_repairs.delete_arp_entry(bridge, address, listed_mac)])
        yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], bridge, [address])
    listed_port = topology.bridges.resolve(bridge).port_of_mac(mac)
    if listed_port not in (None, port.id):
        other = names.port(topology, str(listed_port))
        text = f"the MAC table of {names.device(topology, bridge)} sends frames for {subject} ({mac}) to {other}"
        fix = f"Check whether the VM on {other} uses or reflects {mac}."
        yield Problem(Kind.NOT_MADE, subject, text, fix, [port.id], bridge, [address])


def _is_shared(cloud: Cloud, bridge: str, address: str) -> bool:
    return any(contains(prefix, address) for port in cloud.neutron_ports_on(bridge) for prefix in port.address_pairs or ())
