# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a VM, or another endpoint, by any name or address that a person knows."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, product
from typing import Any, TypedDict

from msgspec.structs import replace

from ...network.endpoint import ANYWHERE, EXTERNAL, KEYWORDS, EndpointKind, free_name, split_place
from ...network.ip import is_in_network, is_ipv4_address, parse_address, short_name
from ...texts import t
from ...topology.explain import names as object_names
from ...topology.model import Host, Lease, NeutronObjects, NeutronPort, Port, Topology, group_by, is_neutrons_own
from ...topology.relations import sharing_ports, subnets_of
from . import vm_macs
from .secondary_addresses import holder_of, likeliest_holder, may_share, translations

_MAX_CANDIDATES = 10  # that are listed for an ambiguous name
_NO_NEUTRON_PORT = NeutronPort(id="")


class ResolvedEndpoint(TypedDict):
    """One endpoint of a trace, with its port and host. Outside the cloud, everything but `asked` and `addresses` is empty."""

    asked: str  # as the person wrote it
    kind: EndpointKind  # "address": one of the cloud's that no VM has, such as a router's, a VIP, or one behind an extra route
    role: str  # what an endpoint of the kind "address" is, such as "an address of router r1"; of a VM, why it has a shared address
    outside: bool  # beyond the uplinks
    port: str  # UUID of the virtual port
    server: str | None  # Nova's UUID
    server_name: str | None  # a tenant's free text, as is project_name
    project: str | None
    project_name: str | None
    owner: str  # these four, worded for a screen; empty if none is known
    names: list[str]  # of the port in Neutron, of the VM in DHCP
    mac: str | None
    addresses: list[str]  # those of the VM itself
    floating: list[str]  # those that lead to it from outside
    interface: str | None  # the tap
    host_id: str | None  # UUID of the host that the port is bound to
    host: str | None  # that host's name, as it told NSDB
    alive: bool | None  # whether that host's agent has a session
    network: str  # UUID of the bridge
    network_name: str | None
    routers: list[str]  # names of the routers on the network
    admin_up: bool | None
    active: bool | None  # its agent has plugged it
    status: str | None  # in Neutron
    security_groups: list[str] | None  # their UUIDs; None when Neutron was not asked, or does not tell
    security_group_names: list[str]
    filtered: bool  # the port has a chain of rules
    troubles: list[str]  # why it has no network as far as MidoNet tells, and what Neutron says differently


class EndpointNotFound(Exception):
    """No endpoint has this name, or several do. The message is one line for the user."""


class AmbiguousName(EndpointNotFound):
    """Several endpoints have this name."""


class PortlessVm(EndpointNotFound):
    """The name means a known server that has no port. `endpoint` has only its owner."""

    def __init__(self, topology: Topology, asked: str, vm_id: str) -> None:
        super().__init__(_explain_portless(topology, vm_id))
        owner = topology.directory.owner(vm_id)
        self.endpoint = _endpoint_without_port(asked, "vm", [])
        self.endpoint.update({"server": vm_id, "owner": object_names.owner(owner, with_ids=True), "troubles": [str(self)]})


def resolve_vm(topology: Topology, asked: str) -> list[ResolvedEndpoint]:
    """An endpoint for each port of the server with this name or UUID. Anything else gives one endpoint.

    asked  a server's UUID, NAME or PROJECT/NAME; a port's address, floating address, MAC address, UUID, tap or name;
           "external" for any address outside; "dhcp" and "metadata" for these services;
           ADDRESS@VM, ADDRESS@external or ADDRESS@any (docs/reference/names.md)

    Raises EndpointNotFound.
    """
    text = asked.strip().lower()
    if text in KEYWORDS:
        return [_endpoint_without_port(asked, KEYWORDS[text], [])]
    if topology.is_part and text not in topology.searched_names:
        raise EndpointNotFound(t("locate.not_in_part", vm=asked, names=", ".join(sorted(topology.searched_names))))
    address, place = split_place(text)
    if not address:
        return _resolve_name(topology, asked)
    if place == EXTERNAL:
        return [_endpoint_without_port(address, "outside", [address])]
    if place == ANYWHERE:
        return [_cloud_address(address, t("locate.role_any"))]
    ports = _resolve_name(topology, place)
    having_it = [port for port in ports if address in ipv4_addresses(port)]
    return [{**_at_address(topology, _only_port(having_it or ports), address), "asked": address}]


def resolve_endpoint(topology: Topology, asked: str) -> ResolvedEndpoint:
    """As resolve_server(), for a name that must mean one port. Raises EndpointNotFound."""
    return _only_port(resolve_vm(topology, asked))


def with_missing_ports(topology: Topology, ports: list[ResolvedEndpoint]) -> list[ResolvedEndpoint]:
    """The ports from resolve_server(). The first gets an entry in "troubles" for each port of the server that only Neutron has."""
    first, *others = ports
    name = _Name(topology, first["asked"].strip().lower())
    in_midonet = {port.vif or port.id for port in topology.ports.values()}
    own = (port for port in _neutron_objects(topology).ports.values() if first["server"] and port.device_id == first["server"])
    missing = [port.id for port in own if name.fits_in_neutron(port) and port.id not in in_midonet and topology.ports.lacks(port.id)]
    return [{**first, "troubles": [*first["troubles"], *(t("locate.missing_port", port=port) for port in missing)]}, *others]


def _only_port(ports: list[ResolvedEndpoint]) -> ResolvedEndpoint:
    if len(ports) > 1:
        raise AmbiguousName(t("locate.several_ports", vm=ports[0]["asked"], n=len(ports), ports="; ".join(map(describe_port, ports))))
    return ports[0]


def _at_address(topology: Topology, vm: ResolvedEndpoint, address: str) -> ResolvedEndpoint:
    """Resolve ADDRESS@VM. The address is the VM's own, a shared one, or one that a router should translate. Raises EndpointNotFound."""
    if address in ipv4_addresses(vm):
        return vm
    if vm["kind"] != "vm":
        raise EndpointNotFound(t("locate.no_place", place=vm["asked"]))
    vms = _VmIndex(topology)
    for held in chain(vms.named(address), vms.holding(address)):
        if held["port"] == vm["port"]:
            return {**held, "security_group_names": vm["security_group_names"]}
    if may_share(topology, topology.ports[vm["port"]], address) and not _is_translated(topology, address):
        return _with_shared_address(vm, address, t("locate.role_assumed"))
    role = t("locate.role_leading", port=object_names.port(topology, vm["port"]))
    return {**_cloud_address(address, role), "port": vm["port"], "mac": vm["mac"]}


def _with_shared_address(vm: ResolvedEndpoint, address: str, role: str) -> ResolvedEndpoint:
    return {**vm, "role": role, "addresses": [address], "floating": []}


def _cloud_address(address: str, role: str) -> ResolvedEndpoint:
    return {**_endpoint_without_port(address, "address", [address]), "role": role}


def _is_translated(topology: Topology, address: str) -> bool:
    return any(vip.address == address for vip in topology.vips.values()) or bool(_describe_translated(topology, address))


def _describe_translated(topology: Topology, address: str) -> str:
    """What an address is, if a router has a DNAT rule for it; else empty."""
    for router in topology.routers.values():
        if any(translation.public == address for translation in translations(topology, router)):
            return t("locate.role_translated", device=object_names.device(topology, router.id))
    return ""


def _resolve_name(topology: Topology, asked: str) -> list[ResolvedEndpoint]:
    """The endpoints for a name: a VM's ports, else another address in the cloud, else an outside address. Raises EndpointNotFound."""
    text = asked.strip().lower()
    vms = _VmIndex(topology)
    role = _describe_cloud_address(topology, text)
    found = vms.named(text)
    if not found and not role and is_ipv4_address(text):
        found = list(vms.holding(text))
    candidates = _describe_candidates(topology, found, _Name(topology, text).vm_ids)
    if len(candidates) > 1:
        listed, left_out = candidates[:_MAX_CANDIDATES], candidates[_MAX_CANDIDATES:]
        raise AmbiguousName(t("locate.ambiguous", vm=asked, n=len(candidates), candidates="; ".join(listed), more=len(left_out)))
    if found:
        found.sort(key=lambda vm: (vm["addresses"], vm["port"]))
        return [{**vm, "asked": asked, "security_group_names": _security_group_names(topology, vm)} for vm in found]
    if role:
        return [_cloud_address(text, role)]
    for reason in _explain_near_misses(topology, asked, text):
        raise EndpointNotFound(reason)
    for vm_id in _Name(topology, text).vm_ids:
        raise PortlessVm(topology, asked, vm_id)
    if is_ipv4_address(text) and (role := _describe_translated(topology, text)):
        return [_cloud_address(text, role)]
    return [_endpoint_without_port(asked, "outside", [_parse_outside_address(topology, asked, knows_vms=bool(vms.ports))])]


def may_lie_beyond(part: Topology, asked: str) -> bool:
    """Whether a name may mean something outside a partly read topology. The NSDB reader searches neither Neutron's own lists nor IPv6."""
    text = asked.strip().lower()
    if text not in part.searched_names or is_in_network("::/0", text):
        return True
    _address, text = split_place(text)
    name = _Name(part, text)
    neutron = _neutron_objects(part)
    meant = [port.id for port in neutron.ports.values() if name.fits_in_neutron(port) and _should_exist_in_midonet(part, port)]
    meant += [floating.port_id for floating in neutron.floating_ips.values() if floating.address == text and floating.port_id]
    return not all(port_id in part.ports for port_id in meant)


def all_port_endpoints(topology: Topology) -> list[ResolvedEndpoint]:
    """An endpoint for each port that resolve_endpoint() can find."""
    vms = _VmIndex(topology)
    return list(map(vms.describe, vms.ports))


def has_further_address(topology: Topology, endpoint: ResolvedEndpoint) -> bool:
    """Whether it is a VM at a shared address (as with VRRP), or with an elastic one: a floating IP in a cloud without Neutron."""
    has_elastic = bool(endpoint["floating"]) and endpoint["port"] not in topology.neutron.ports
    return endpoint["kind"] == "vm" and (bool(endpoint["role"]) or has_elastic)


def has_attachment(endpoint: ResolvedEndpoint) -> bool:
    """Whether its packets can be seen on a tap or an uplink."""
    return endpoint["outside"] or (endpoint["kind"] == "vm" and bool(endpoint["port"]))


def _describe_cloud_address(topology: Topology, address: str) -> str:
    """What an address is, if it is a router's or lies behind an extra route; else empty."""
    for port in topology.ports.values():
        if port.address == address and not port.container_id:
            return t("locate.role_address", device=object_names.device(topology, port.device_id))
    for router in topology.neutron.routers.values():
        for route in router.routes or ():
            if route.destination != "0.0.0.0/0" and is_in_network(route.destination, address):
                return t("locate.role_routed", device=object_names.device(topology, router.id), gateway=route.gateway)
    return ""


def _describe_candidates(topology: Topology, found: Iterable[ResolvedEndpoint], vm_ids: Iterable[str]) -> list[str]:
    """A phrase for each server that a name may mean, and for each port without a server."""
    candidates = {vm_id: _describe_portless(topology, vm_id) for vm_id in vm_ids}
    for vm in found:
        owner = object_names.owner(topology.owner(vm["port"]))
        if vm["server"]:
            candidates[vm["server"]] = t("locate.candidate_vm", owner=owner, uuid=vm["server_name"] and vm["server"])
        else:
            candidates[vm["port"]] = t("locate.candidate", port=describe_port(vm), owner=owner)
    return sorted(candidates.values())


def _describe_portless(topology: Topology, vm_id: str) -> str:
    return t("locate.portless", vm=object_names.owner(topology.directory.owner(vm_id), with_ids=True))


def _explain_portless(topology: Topology, vm_id: str) -> str:
    """The message for a server without a port. It names unread sources, since only Neutron knows of a port that never reached MidoNet."""
    portless = _describe_portless(topology, vm_id) + _describe_unread_sources(topology)
    return t("locate.attach_port", portless=portless, vm=shlex.quote(vm_id))


def describe_port(vm: ResolvedEndpoint) -> str:
    """Its UUID and network."""
    return t("locate.port", port=vm["port"], network=vm["network_name"] or vm["network"])


def _security_group_names(topology: Topology, vm: ResolvedEndpoint) -> list[str]:
    """The names of a VM's security groups; the UUID where a name is unknown."""
    names = _names_by_id(topology.neutron.security_groups | _neutron_objects(topology).security_groups)
    return [names.get(group, group) for group in vm["security_groups"] or ()]


def _explain_near_misses(topology: Topology, asked: str, text: str) -> Iterator[str]:
    """For each object that has this name and is no VM, a sentence that says so. `text` is the name in lower case."""
    if text in topology.ports.malformed:
        yield t("locate.malformed", vm=asked, port=text)
    neutron = _neutron_objects(topology)
    for floating in neutron.floating_ips.values():
        if floating.address == text and not floating.port_id:
            yield t("locate.not_attached", vm=asked)
    name = _Name(topology, text)
    for port in neutron.ports.values():
        if name.fits_in_neutron(port):
            key = "locate.only_neutron" if _should_exist_in_midonet(topology, port) else "locate.no_vm"
            yield t("locate.malformed" if port.id in topology.ports.malformed else key, vm=asked, port=port.id, owner=port.kind)
    for lease in topology.leases.known:
        if name.fits(None, [lease.address, lease.mac], [lease.name]):
            yield t("locate.only_lease", vm=asked, mac=lease.mac)


def _should_exist_in_midonet(topology: Topology, port: NeutronPort) -> bool:
    """Whether MidoNet makes a port with the ID of this one of Neutron's. It makes none for a floating IP, or on an uplink network."""
    if port.kind == "network:floatingip":
        return False
    return port.kind != "network:router_interface" or port.network_id in topology.bridges


def _parse_outside_address(topology: Topology, asked: str, knows_vms: bool) -> str:
    """The normalised address, if it is known not to be one of the cloud's. Raises EndpointNotFound."""
    try:
        address = str(parse_address(asked.strip()))
    except ValueError:
        advice = t("locate.ask_for_uuid", gaps="; ".join(topology.directory.gaps)) if free_name(asked) else ""
        raise EndpointNotFound(t("locate.no_port", vm=asked) + _describe_unread_sources(topology) + advice) from None
    inside = next((subnet.network for subnet in subnets_of(topology) if is_in_network(subnet.network, address)), None)
    if inside or not knows_vms or not _vm_addresses_were_read(topology):
        raise EndpointNotFound(t("locate.no_address", vm=asked, network=inside) + _describe_unread_sources(topology))
    return address


def _vm_addresses_were_read(topology: Topology) -> bool:
    """Whether the addresses of VMs were read, from DHCP or from Neutron."""
    return topology.leases.was_read or bool(_neutron_objects(topology).ports)


def labels_by_id(topology: Topology) -> dict[str, str]:
    """By UUID, what the screen calls each host, network, router, chain and port. A port is named after its VM, router or network."""
    vms = _VmIndex(topology)
    routers, networks = _names_by_id(topology.routers), _names_by_id(topology.bridges)
    names = {**routers, **networks, **_names_by_id(topology.hosts), **_names_by_id(topology.chains)}
    for port in topology.ports.values():
        if port.device_id in routers:
            names[port.id] = t("owner.router", name=routers[port.device_id], address=port.address)
        elif port.device_id in networks:
            names[port.id] = t("owner.network", name=networks[port.device_id])
    for port in vms.ports:
        label = vms.label_of(port)
        if label and not port.peer:
            names[port.id] = t("owner.vm", name=label)
    return names


def _names_by_id(objects: Mapping[str, Any]) -> dict[str, str]:
    """Names by UUID. An object without one goes by its UUID."""
    return {uuid: named.name or uuid for uuid, named in objects.items()}


def inventory_names(topology: Topology, addresses: Mapping[str, str | None]) -> dict[str, str | None]:
    """The inventory name of each host by its UUID, matched by name, then by address; None if there is none.

    addresses  by inventory name, the address that Ansible connects to, if one is set
    """
    last_first = sorted(addresses, reverse=True)  # so that the alphabetically first name wins a clash
    by_name = {host_key(name): name for name in last_first}
    by_address = {addresses[name]: name for name in last_first}
    return {
        host.id: by_name.get(host_key(host.name)) or min(filter(None, map(by_address.get, host.addresses)), default=None)
        for host in topology.hosts.values()
    }


def _neutron_objects(topology: Topology) -> NeutronObjects:
    """Neutron's own lists, or else MidoNet's copy."""
    return topology.neutrons_own if topology.neutrons_own.ports else topology.neutron


def host_key(name: str | None) -> str:
    """The form in which host names from NSDB, Nova and the inventory are compared."""
    return short_name(name or "").lower()


def _endpoint_without_port(asked: str, kind: EndpointKind, addresses: list[str]) -> ResolvedEndpoint:
    return ResolvedEndpoint(
        asked=asked,
        kind=kind,
        role="",
        outside=kind == "outside",
        port="",
        server=None,
        server_name=None,
        project=None,
        project_name=None,
        owner="",
        names=[],
        mac=None,
        addresses=addresses,
        floating=[],
        interface=None,
        host_id=None,
        host=None,
        alive=None,
        network="",
        network_name=None,
        routers=[],
        admin_up=None,
        active=None,
        status=None,
        security_groups=None,
        security_group_names=[],
        filtered=False,
        troubles=[],
    )


class _Name:
    """What a user asked for, in lower case, with the UUIDs of the known servers that it means."""

    def __init__(self, topology: Topology, text: str) -> None:
        self._text = text
        is_free = bool(free_name(text))
        directory = topology.directory
        is_known_uuid = text in directory.vms or text in directory.states
        self.vm_ids = [text] if is_known_uuid else []
        if is_free:
            self.vm_ids = directory.vms_named(text)
        is_qualified = "/" in text and bool(self.vm_ids)
        self._may_name_port = is_free and not is_qualified

    def fits(self, vm_id: str | None, identifiers: Iterable[str | None], names: Iterable[str | None]) -> bool:
        """Whether it means a port. identifiers: what the cloud gave that port; names: what a tenant calls it."""
        if vm_id in self.vm_ids or self._text in _lowercase_set([vm_id, *identifiers]):
            return True
        return self._may_name_port and self._text in _lowercase_set(names)

    def fits_in_neutron(self, port: NeutronPort) -> bool:
        vm_id = None if is_neutrons_own(port) else port.device_id
        return self.fits(vm_id, [port.id, port.mac, *(port.addresses or ())], [port.name])


class _VmIndex:
    """Joins what the listings say about each VM."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._macs = vm_macs.find_macs_by_port(topology)
        self._leases = group_by(topology.leases.known, lambda lease: (lease.bridge_id, lease.mac))
        self._neutron_ports = _neutron_objects(topology).ports
        self._floating = _floating_addresses_by_port(topology)
        self._elastic: dict[str, dict[str | None, list[str]]] = {}  # by router, then by private address
        self.ports = list(filter(self._is_endpoint, topology.ports.values()))

    def named(self, text: str) -> list[ResolvedEndpoint]:
        """The endpoints that have this name, which is in lower case."""
        name = _Name(self._topology, text)
        return [self._after_failover(self.describe(port), text) for port in self.ports if self._has_name(port, name)]

    def _after_failover(self, reserving: ResolvedEndpoint, text: str) -> ResolvedEndpoint:
        """The VM that has taken over the address of an unbound port, with that port's floating IPs; else the port itself."""
        addresses = reserving["addresses"]
        is_asked_as_vm = bool(reserving["server"]) and not is_ipv4_address(text)
        if reserving["host_id"] or reserving["role"] or is_asked_as_vm or not addresses:
            return reserving
        address = text if text in addresses else addresses[0]
        role = t("locate.role_failover", port=object_names.port(self._topology, reserving["port"]))
        holder = self._holder(reserving["network"], address, role)
        if holder:
            return {**holder, "floating": reserving["floating"]}
        if sharing_ports(self._topology, reserving["port"], address):
            return {**reserving, "kind": "address", "role": t("locate.role_reserved"), "troubles": [t("locate.not_held", address=address)]}
        return reserving

    def holding(self, address: str) -> Iterator[ResolvedEndpoint]:
        """On each network, the VM that has announced an address, or else one that has an allowed address pair for it."""
        for bridge in self._topology.bridges.values():
            if holder := self._holder(bridge.id, address, t("locate.role_announced")):
                yield holder
            elif port := likeliest_holder(self._topology, bridge, address):
                yield _with_shared_address(self.describe(port), address, t("locate.role_assumed"))

    def _holder(self, bridge_id: str, address: str, role: str) -> ResolvedEndpoint | None:
        holder = holder_of(self._topology, self._topology.bridges.resolve(bridge_id), address)
        if holder is None:
            return None
        return {**_with_shared_address(self.describe(holder.port), address, role), "mac": holder.mac}

    def _floating_of(self, port: Port) -> list[str]:
        """Neutron's floating IPs of a port. Without Neutron: the elastic addresses on the routers of its network."""
        if self._neutron_port(port) is not _NO_NEUTRON_PORT:
            return self._floating.get(port.vif or port.id, [])
        addresses = list(self._floating.get(port.vif or port.id, ()))
        for lease, link in product(self._leases_of(port), self._topology.bridges.resolve(port.device_id).router_ports.known):
            addresses += self._elastic_on(link.device_id).get(lease.address, ())
        return _distinct_values(addresses)

    def _elastic_on(self, router_id: str) -> dict[str | None, list[str]]:
        if router_id not in self._elastic:
            self._elastic[router_id] = {}
            for translation in translations(self._topology, self._topology.routers.resolve(router_id)):
                if translation.is_one_to_one:
                    self._elastic[router_id].setdefault(translation.private, []).append(translation.public)
        return self._elastic[router_id]

    def _has_name(self, port: Port, name: _Name) -> bool:
        identifiers = [port.id, self._mac(port), port.interface, *self._fixed_addresses(port), *self._floating_of(port)]
        return name.fits(self._topology.owner(port.id).server, identifiers, self._names(port))

    def label_of(self, port: Port) -> str | None:
        """What the screen calls it: a fixed address, or else a name, or else its tap."""
        return next(iter(self._fixed_addresses(port) or self._names(port)), port.interface)

    def _fixed_addresses(self, port: Port) -> list[str]:
        return _distinct_values([*(self._neutron_port(port).addresses or ()), *(lease.address for lease in self._leases_of(port))])

    def _names(self, port: Port) -> list[str]:
        return _distinct_values([self._neutron_port(port).name, *(lease.name for lease in self._leases_of(port))])

    def _neutron_port(self, port: Port) -> NeutronPort:
        return self._neutron_ports.get(port.vif or port.id, _NO_NEUTRON_PORT)

    def _mac(self, port: Port) -> str | None:
        return self._macs.get(port.id, self._neutron_port(port).mac)

    def _leases_of(self, port: Port) -> list[Lease]:
        return self._leases.get((port.device_id, self._mac(port) or ""), [])

    def _is_endpoint(self, port: Port) -> bool:
        """Whether it is a port of a bridge that is bound, belongs to a port of Neutron, or has a tap."""
        return port.kind == "bridge" and any((port.host_id, port.vif, port.id in self._neutron_ports, port.id in self._macs))

    def _describe_linked_device(self, port: Port) -> str:
        """What a port is if it is linked to a router or load balancer; empty for the port of a VM."""
        peer = port.peer
        return t("locate.role_address", device=object_names.device(self._topology, peer.device_id)) if peer else ""

    def describe(self, port: Port) -> ResolvedEndpoint:
        """The endpoint on a port, from MidoNet's listings and Neutron's port."""
        neutron_port = self._neutron_port(port)
        if not self._topology.neutrons_own.ports:
            neutron_port = replace(neutron_port, status=None)  # MidoNet does not keep its copy of that up to date
        network = port.device_id
        mac = self._mac(port)
        leased = _distinct_values(lease.address for lease in self._leases_of(port))
        host = self._topology.hosts.get(port.host_id or "")
        role = self._describe_linked_device(port)
        owner = self._topology.owner(port.id)
        return ResolvedEndpoint(
            asked="",
            kind="address" if role else "vm",
            role=role,
            outside=False,
            port=port.id,
            server=owner.server,
            server_name=owner.server_name,
            project=owner.project,
            project_name=owner.project_name,
            owner=object_names.owner(owner, with_ids=True),
            names=self._names(port),
            mac=mac,
            addresses=self._fixed_addresses(port),
            floating=self._floating_of(port),
            interface=port.interface,
            host_id=port.host_id,
            host=host.name if host else None,
            alive=host.alive if host else None,
            network=network,
            network_name=port.device.name,
            routers=_router_names(self._topology, network),
            admin_up=port.admin_up,
            active=None if role else port.active,
            status=neutron_port.status,
            security_groups=neutron_port.security_groups,
            security_group_names=[],
            filtered=bool(port.in_filter or port.out_filter),
            troubles=_find_port_problems(port, host) + _compare_with_neutron(port, neutron_port, mac, leased),
        )


def _floating_addresses_by_port(topology: Topology) -> dict[str, list[str]]:
    """Floating IPs by the UUID of their Neutron port. If Neutron and MidoNet's copy disagree, the copy wins, as packets follow it."""
    owners = {}
    for side in (_neutron_objects(topology), topology.neutron):
        for floating in side.floating_ips.values():
            if floating.port_id and floating.address:
                owners[floating.address] = floating.port_id
    return group_by(owners, owners.get)


def _find_port_problems(port: Port, host: Host | None) -> list[str]:
    """Sentences on why the VM on a port has no network, according to MidoNet's API."""
    found = [t("locate.port_down")] if port.admin_up is False else []
    if port.peer_id:
        return found
    if not port.host_id:
        found.append(t("locate.unbound"))
    elif host is not None and host.alive is False:
        found.append(t("locate.no_session", host=host.name or host.id))
    elif port.active is False:
        found.append(t("locate.not_plugged"))
    return found


def _compare_with_neutron(port: Port, neutron_port: NeutronPort, mac: str | None, leased: list[str]) -> list[str]:
    """Sentences on where Neutron and MidoNet disagree about a port. A value that either side lacks is no disagreement."""
    found = []
    if neutron_port.mac not in (None, "", mac):
        found.append(t("locate.other_mac", neutron=neutron_port.mac, midonet=mac))
    missing = [address for address in neutron_port.addresses or () if ":" not in address and address not in leased]
    if leased and missing:
        found.append(t("locate.other_address", neutron=", ".join(missing), midonet=", ".join(leased)))
    if neutron_port.status == "active" and not (port.host_id or port.peer_id):
        found.append(t("locate.active_in_neutron"))
    return found


def _router_names(topology: Topology, bridge: str) -> list[str]:
    """The names of the routers linked to a network, without load balancers, which MidoNet also implements as routers."""
    devices = (object_names.device(topology, port.device_id) for port in topology.bridges.resolve(bridge).router_ports.known)
    return sorted({device.name for device in devices if device.kind == "router"})


def _distinct_values(values: Iterable[str | None]) -> list[str]:
    """The values that are not empty, without duplicates, in their order."""
    return list(dict.fromkeys(filter(None, values)))


def _lowercase_set(names: Iterable[str | None]) -> set[str]:
    return set(map(str.lower, _distinct_values(names)))


def _describe_unread_sources(topology: Topology) -> str:
    """A remark in parentheses on the listings that were not read, and may hold the answer; empty if all were."""
    is_missing = {
        "no_ports": not topology.ports.was_read,
        "no_leases": not _vm_addresses_were_read(topology),
        "no_neutron": not _neutron_objects(topology).was_read,
    }
    missing = [t(f"locate.{key}") for key in is_missing if is_missing[key]]
    return f" ({'; '.join(missing)})" if missing else ""


def ipv4_addresses(endpoint: ResolvedEndpoint) -> list[str]:
    """Its fixed IPv4 addresses, then its floating ones."""
    return list(filter(is_ipv4_address, (*endpoint["addresses"], *endpoint["floating"])))
