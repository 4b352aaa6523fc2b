# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a VM or another endpoint by any name or address that a user may know. Start with resolve_vm()."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from itertools import chain, product
from typing import Any, TypedDict

from msgspec.structs import replace

from ...grouping import group_by
from ...network.endpoint import ANYWHERE, EXTERNAL, KEYWORDS, EndpointKind, extract_vm_name, split_place
from ...network.ip import is_address, is_in_network, is_ipv4_address, parse_address, short_name
from ...texts import sentence
from ...texts.shell import advice
from ..explain import names as object_names
from ..model import Host, Lease, NeutronObjects, NeutronPort, Port, Topology, is_neutron_service_port
from ..model.vm_addresses import fits_on
from ..relations import is_from_neutron, sharing_ports, subnets_of, vlan_link
from .secondary_addresses import holder_of, likeliest_holder, may_share, translations

_MAX_CANDIDATES = 10  # the most matches to list for an ambiguous name
_NO_NEUTRON_PORT = NeutronPort(id="")


class ResolvedEndpoint(TypedDict):
    """One endpoint of a trace, with its port and host. Outside the cloud, everything but `asked` and `addresses` is empty."""

    asked: str  # the name or address as the user typed it
    kind: EndpointKind  # "address" is a cloud address that no VM has, such as a router's, a VIP, or one behind an extra route
    role: str  # describes an "address" endpoint, such as "an address of router r1"; for a VM, why it has a shared address
    outside: bool  # beyond the uplinks
    port: str  # UUID of the virtual port
    server: str | None  # the VM's UUID in Nova
    server_name: str | None  # a tenant's free text, as is project_name
    project: str | None
    project_name: str | None
    owner: str  # the VM and its project, formatted for the screen; empty if neither is known
    label: str  # what sentences call the VM, such as "acme/web1"; empty if its name is unknown
    names: list[str]  # the port's name in Neutron, and the VM's name in DHCP
    mac: str | None
    addresses: list[str]  # the addresses on the VM's own interface
    floating: list[str]  # the public addresses that are translated to the VM
    interface: str | None  # the tap
    host_id: str | None  # UUID of the host that the port is bound to
    host: str | None  # that host's name in NSDB
    alive: bool | None  # whether that host's agent has a session
    network: str  # UUID of the bridge
    network_name: str | None
    routers: list[str]  # names of the routers on the network
    admin_up: bool | None
    active: bool | None  # whether the agent has plugged the port
    status: str | None  # in Neutron
    security_groups: list[str] | None  # their UUIDs; None if Neutron was not queried, or does not report them
    security_group_names: list[str]
    filtered: bool  # the port has a chain of rules
    troubles: list[str]  # the port's problems according to MidoNet, and any disagreements with Neutron


class EndpointNotFound(Exception):
    """Raised when no endpoint has a name, or several do. The message is one line for the user."""


class UnknownName(EndpointNotFound):
    """Raised when nothing at all is known by a name, so that it may be misspelt."""


class AmbiguousName(EndpointNotFound):
    """Raised when several endpoints have the same name."""


class PortlessVm(EndpointNotFound):
    """Raised when a name refers to a known VM that has no port. `endpoint` holds only the VM's identity and this message."""

    def __init__(self, topology: Topology, query: str, vm_id: str) -> None:
        super().__init__(_explain_portless(topology, vm_id))
        owner = topology.directory.owner(vm_id)
        self.endpoint = _endpoint_without_port(query, "vm", addresses=[])
        self.endpoint.update({"server": vm_id, "owner": object_names.vm_with_ids(owner), "troubles": [str(self)]})


def resolve_vm(topology: Topology, query: str, vms: VmIndex | None = None) -> list[ResolvedEndpoint]:
    """Resolve a user's input to endpoints: one for each port if it names a VM, and otherwise exactly one.

    Args:
        query: A VM's UUID, NAME or PROJECT/NAME; a port's address, floating IP, MAC address, UUID, tap or name; "external" for any address
            outside; "dhcp" or "metadata"; or ADDRESS@VM, ADDRESS@external or ADDRESS@any (docs/reference/names.md).
        vms: The topology's index, for a caller with many names.

    Raises:
        EndpointNotFound: Nothing matches, the name is ambiguous, or the topology was only partly read, for other names.
    """
    text = query.strip().lower()
    if text in KEYWORDS:
        return [_endpoint_without_port(query, KEYWORDS[text], addresses=[])]
    if topology.is_partial_read and text not in topology.searched_names:
        raise EndpointNotFound(
            f"this record has only the part of the topology for {', '.join(sorted(topology.searched_names))}; "
            f"for {query}, run against the cloud or use a record of troubleshoot"
        )
    address, place = split_place(text)
    if not address:
        return _resolve_name(topology, query, vms or VmIndex(topology))
    if place == EXTERNAL:
        return [_endpoint_without_port(address, "outside", [address])]
    if place == ANYWHERE:
        return [_cloud_address(address, "whatever has this address, as seen from the source")]
    vms = vms or VmIndex(topology)
    ports = _resolve_name(topology, place, vms)
    ports_with_address = [port for port in ports if address in ipv4_addresses(port)]
    endpoint = _resolve_address_at_vm(topology, _only_port(ports_with_address or ports), address, vms)
    return [{**endpoint, "asked": address}]


def resolve_endpoint(topology: Topology, query: str) -> ResolvedEndpoint:
    """Resolve a user's input like resolve_vm(), but require exactly one endpoint. Raises EndpointNotFound."""
    return _only_port(resolve_vm(topology, query))


def with_missing_ports(topology: Topology, ports: list[ResolvedEndpoint]) -> list[ResolvedEndpoint]:
    """Add a warning to the result of resolve_vm() for each port of the VM that exists in Neutron but not in MidoNet.

    Such ports have no endpoint of their own, so the warnings go into the "troubles" of a copy of the first endpoint.
    """
    first, *others = ports
    name = _NameMatcher(topology, first["asked"].strip().lower())
    in_midonet = {port.vif or port.id for port in topology.ports.values()}
    vm_ports = (port for port in _neutron_objects(topology).ports.values() if first["server"] and port.device_id == first["server"])
    missing = [
        port.id for port in vm_ports if name.matches_neutron_port(port) and port.id not in in_midonet and topology.ports.lacks(port.id)
    ]
    problems = first["troubles"] + [f"The VM also has port {port} in Neutron, but MidoNet has no such port" for port in missing]
    return [{**first, "troubles": problems}, *others]


def _only_port(ports: list[ResolvedEndpoint]) -> ResolvedEndpoint:
    if len(ports) > 1:
        raise AmbiguousName(f"{ports[0]['asked']} has {len(ports):,} ports; specify one: {'; '.join(map(describe_port, ports))}")
    return ports[0]


def _resolve_address_at_vm(topology: Topology, vm: ResolvedEndpoint, address: str, vms: VmIndex) -> ResolvedEndpoint:
    """Resolve ADDRESS@VM to an endpoint.

    The address may be the VM's own, a shared address that the VM currently holds, or one that Neutron allows it to use. Any other address
    is assumed to be one that a router should translate to the VM.

    Raises:
        EndpointNotFound: The name after the "@" is not a VM.
    """
    if address in ipv4_addresses(vm):
        return vm
    if vm["kind"] != "vm":
        raise EndpointNotFound(f"{vm['asked']} is not a VM; write ADDRESS@VM, ADDRESS@external or ADDRESS@any")
    for candidate in chain(vms.find_by_name(address), vms.find_by_shared_address(address)):
        if candidate["port"] == vm["port"]:
            return {**candidate, "security_group_names": vm["security_group_names"]}
    port = topology.ports[vm["port"]]
    may_be_its_own = port in topology.unaddressed_vm_ports and fits_on(topology.bridges.resolve(port.device_id), address)
    if (may_be_its_own or may_share(topology, port, address)) and not _describe_translated(topology, address):
        text = (
            "assumed to have this address, which no table shows"
            if may_be_its_own
            else "allowed to use this address, and assumed to hold it"
        )
        return _with_shared_address(vm, address, text)
    role = sentence(t"an address that should lead to {object_names.port(topology, vm['port'])}")
    return {**_cloud_address(address, role), "port": vm["port"], "mac": vm["mac"]}


def _with_shared_address(vm: ResolvedEndpoint, address: str, role: str) -> ResolvedEndpoint:
    """Return a copy of a VM's endpoint that has only a shared address (as with VRRP). `role` explains why the VM has it."""
    return {**vm, "role": role, "addresses": [address], "floating": []}


def _cloud_address(address: str, role: str) -> ResolvedEndpoint:
    """Build the endpoint for a cloud address that no VM has. `role` describes it, such as "an address of router r1"."""
    return {**_endpoint_without_port(address, "address", [address]), "role": role}


def _describe_translated(topology: Topology, address: str) -> str:
    """Describe an address by the router that has a DNAT rule for it, or as a VIP, enabled or not. Return "" for any other address."""
    for router in topology.routers.values():
        if any(translation.public == address for translation in translations(topology, router)):
            return sentence(t"an address that {object_names.device(topology, router.id)} translates")
    return "the address of a load balancer's VIP" if any(vip.address == address for vip in topology.vips.values()) else ""


def _resolve_name(topology: Topology, query: str, vms: VmIndex) -> list[ResolvedEndpoint]:
    """Resolve a name or address to a VM's ports, or else to another address in the cloud, or else to an external address.

    Raises:
        AmbiguousName: Several VMs or ports match.
        PortlessVm: The VM exists but has no port.
        EndpointNotFound: Nothing that can be traced matches.
    """
    text = query.strip().lower()
    role = _describe_cloud_address(topology, text) if is_address(text) else ""
    found = vms.find_by_name(text)
    if _is_reserved_for_vip(topology, found, text):
        return [_cloud_address(text, "the address of a load balancer's VIP")]
    if not found and not role and is_ipv4_address(text):
        found = list(vms.find_by_shared_address(text))
    candidates = _describe_candidates(topology, found, _NameMatcher(topology, text).vm_ids)
    if len(candidates) > 1:
        listed, omitted = candidates[:_MAX_CANDIDATES], candidates[_MAX_CANDIDATES:]
        choices = "; ".join(listed)
        raise AmbiguousName(
            sentence(
                (t"{query} matches {len(candidates)} VMs; specify one as PROJECT/NAME or by its UUID: {choices}; and {len(omitted)} more"),
                t"{query} matches {len(candidates)} VMs; specify one as PROJECT/NAME or by its UUID: {choices}",
            )
        )
    if found:
        found.sort(key=lambda vm: (vm["addresses"], vm["port"]))
        return [{**vm, "asked": query, "security_group_names": _security_group_names(topology, vm)} for vm in found]
    if role:
        return [_cloud_address(text, role)]
    if reason := next(_explain_near_misses(topology, query, text), None):
        raise EndpointNotFound(reason)
    if vm_ids := _NameMatcher(topology, text).vm_ids:
        raise PortlessVm(topology, query, vm_ids[0])
    if is_ipv4_address(text) and (role := _describe_translated(topology, text) or _describe_physical_machine(topology, text)):
        return [_cloud_address(text, role)]
    address = _parse_outside_address(topology, query, knows_vms=bool(vms.ports))
    return [_endpoint_without_port(query, "outside", [address])]


def _is_reserved_for_vip(topology: Topology, found: list[ResolvedEndpoint], address: str) -> bool:
    """Return whether the ports with this address only reserve it for a VIP, as the unbound port of a version 1 VIP does."""
    are_reservations = bool(found) and all(vm["kind"] == "vm" and not (vm["host_id"] or vm["server"]) for vm in found)
    return are_reservations and any(vip.address == address for vip in topology.vips.values())


def _describe_physical_machine(topology: Topology, address: str) -> str:
    """Describe an address in a network that a VLAN or a hardware VTEP extends to physical machines. Return "" for any other."""
    subnets = (subnet for subnet in subnets_of(topology) if is_in_network(subnet.network, address))
    for network in (topology.bridges.resolve(str(subnet.bridge)) for subnet in subnets):
        if link := vlan_link(network):
            return sentence(t"taken for a physical machine in VLAN {link.vlan}")
        if any(port.kind == "vxlan" for port in network.ports.known):
            return "assumed to be a server behind a hardware VTEP"
    return ""


def may_name_unread_port(part: Topology, query: str) -> bool:
    """Return whether a user's input may refer to a port that is missing from a partly read topology.

    That is possible if the NSDB reader did not search for this name, or could not find it: the reader searches neither IPv6 addresses nor
    the objects fetched from Neutron's API.
    """
    text = query.strip().lower()
    if text not in part.searched_names or is_in_network("::/0", text):
        return True
    _address, text = split_place(text)
    name = _NameMatcher(part, text)
    neutron = _neutron_objects(part)
    port_ids = [port.id for port in neutron.ports.values() if name.matches_neutron_port(port) and _should_exist_in_midonet(part, port)]
    port_ids += [floating.port_id for floating in neutron.floating_ips.values() if floating.address == text and floating.port_id]
    return not all(port_id in part.ports for port_id in port_ids)


def all_port_endpoints(topology: Topology) -> list[ResolvedEndpoint]:
    """Return an endpoint for each port that resolve_endpoint() can find."""
    vms = VmIndex(topology)
    return list(map(vms.endpoint_of, vms.ports))


def has_secondary_address(topology: Topology, endpoint: ResolvedEndpoint) -> bool:
    """Return whether an endpoint is a VM at a shared address (as with VRRP) or with an elastic address.

    An elastic address is the equivalent of a floating IP in a cloud without Neutron.
    """
    has_elastic = bool(endpoint["floating"]) and endpoint["port"] not in topology.neutron.ports
    has_shared = bool(endpoint["role"])  # a VM's "role" is set only to explain a shared address
    return endpoint["kind"] == "vm" and (has_shared or has_elastic)


def has_attachment(endpoint: ResolvedEndpoint) -> bool:
    """Return whether an endpoint's packets can be observed on a tap or an uplink."""
    return endpoint["outside"] or (endpoint["kind"] == "vm" and bool(endpoint["port"]))


def _describe_cloud_address(topology: Topology, address: str) -> str:
    """Describe an address that belongs to a router or lies behind one of its extra routes. Return "" for any other address."""
    for port in topology.ports.values():
        if port.address == address and port.role not in ("container", "monitor"):
            device = object_names.device(topology, port.device_id)
            return sentence(t"an address of {device}")
    for router in topology.neutron.routers.values():
        for route in router.routes or ():
            if route.destination != "0.0.0.0/0" and is_in_network(route.destination, address):
                return sentence(t"behind {route.gateway}, by an extra route of {object_names.device(topology, router.id)}")
    return ""


def _describe_candidates(topology: Topology, found: Iterable[ResolvedEndpoint], vm_ids: Iterable[str]) -> list[str]:
    """Return one description for each VM that a name may refer to, and for each matching port that has no VM.

    Args:
        found: The matching ports. Several ports of one VM count as one candidate.
        vm_ids: The UUIDs of the matching VMs, including VMs without a port.
    """
    candidates = {vm_id: _describe_portless(topology, vm_id) for vm_id in vm_ids}
    for vm in found:
        owner = object_names.vm(topology.owner(vm["port"]))
        if vm["server"]:
            uuid_if_named = vm["server_name"] and vm["server"]  # for a VM without a name, `owner` already shows the UUID
            candidates[vm["server"]] = sentence(t"{owner} is {uuid_if_named}", t"{owner}")
        else:
            port = describe_port(vm)
            candidates[vm["port"]] = sentence(t"{port} of {owner}", t"{port}")
    return sorted(candidates.values())


def _describe_portless(topology: Topology, vm_id: str) -> str:
    vm = object_names.vm_with_ids(topology.directory.owner(vm_id))
    return f"{vm} has no port in MidoNet"


def _explain_portless(topology: Topology, vm_id: str) -> str:
    """Return the error message for a VM without a port.

    It names any sources that were not read, because only Neutron knows about a port that never reached MidoNet.
    """
    portless = _describe_portless(topology, vm_id) + _describe_unread_sources(topology)
    return advice(
        t"{portless}, so it has no network. If `openstack port list --device-id {vm_id}` shows none either, "
        t"the tenant has to attach one; otherwise it is the operator's"
    )


def describe_port(vm: ResolvedEndpoint) -> str:
    """Describe an endpoint's port by its UUID and network."""
    return f"port {vm['port']} in network {vm['network_name'] or vm['network']}"


def _security_group_names(topology: Topology, vm: ResolvedEndpoint) -> list[str]:
    """Return the names of a VM's security groups, using the UUID where a name is unknown."""
    names = _names_by_id(topology.neutron.security_groups | _neutron_objects(topology).security_groups)
    return [names.get(group, group) for group in vm["security_groups"] or ()]


def _explain_near_misses(topology: Topology, query: str, text: str) -> Iterator[str]:
    """Yield an error message for each object that matches the user's input but cannot be traced.

    These are malformed ports, unassociated floating IPs, ports that exist only in Neutron, and DHCP entries without a port. `text` is
    `query` stripped and in lower case.
    """
    if text in topology.ports.malformed:
        yield f"{query} is port {text}, which is cut or malformed in MidoNet; run troubleshoot"
    neutron = _neutron_objects(topology)
    for floating in neutron.floating_ips.values():
        if floating.address == text and not floating.port_id:
            yield f"the floating address {query} is not attached to any port"
    name = _NameMatcher(topology, text)
    for port in neutron.ports.values():
        if not name.matches_neutron_port(port):
            continue
        if port.id in topology.ports.malformed:
            yield f"{query} is port {port.id}, which is cut or malformed in MidoNet; run troubleshoot"
        elif _should_exist_in_midonet(topology, port):
            yield f"{query} is port {port.id} in Neutron, but MidoNet has no such port"
        else:
            yield f"{query} is port {port.id} of Neutron, which belongs to no VM ({port.kind})"
    for lease in topology.leases.known:
        if name.matches(None, [lease.address, lease.mac], [lease.name]):
            yield (
                f"{query} has a DHCP entry ({lease.mac}), but it is silent and no tap is known to have its MAC address; "
                "if it is running, name its tap or port"
            )


def _should_exist_in_midonet(topology: Topology, port: NeutronPort) -> bool:
    """Return whether a Neutron port should have a MidoNet port with the same UUID.

    MidoNet creates none for a floating IP, or for a router interface on an uplink network, which has no bridge.
    """
    if port.kind == "network:floatingip":
        return False
    return port.kind != "network:router_interface" or port.network_id in topology.bridges


def _parse_outside_address(topology: Topology, query: str, knows_vms: bool) -> str:
    """Parse input that matched nothing in the cloud as an external IP address, and return it normalised.

    Args:
        knows_vms: Whether the topology contains any VM ports.

    Raises:
        EndpointNotFound: The input is not an address, lies in one of the cloud's subnets, or could belong to a VM that was not read.
    """
    try:
        address = str(parse_address(query.strip()))
    except ValueError:
        hint = (
            sentence(
                t". No VM is known by that name, so give the VM's UUID. The search was incomplete: {'; '.join(topology.directory.gaps)}",
                t". No VM is known by that name: give the VM's UUID",
            )
            if extract_vm_name(query)
            else ""
        )
        text = f"no virtual port has {query} as its name, address, MAC address, tap or UUID, or as its VM"
        raise UnknownName(text + _describe_unread_sources(topology) + hint) from None
    subnets = [subnet.network for subnet in subnets_of(topology)]
    subnets += [port.network for port in topology.router_ports if port.peer and not is_from_neutron(topology, port.peer.device_id)]
    cloud_subnet = next((subnet for subnet in subnets if is_in_network(subnet, address)), None)
    if cloud_subnet and (taps := _taps_that_may_have(topology, address)):
        raise EndpointNotFound(
            f"no table shows which VM has {address}; it may be the one on {object_names.listing(taps)}, so name it as {address}@TAP"
        )
    if cloud_subnet or not knows_vms or not _vm_addresses_were_read(topology):
        text = sentence(t"no VM has the address {query} in {cloud_subnet}", t"no VM has the address {query}")
        raise EndpointNotFound(text + _describe_unread_sources(topology))
    return address


def _taps_that_may_have(topology: Topology, address: str) -> list[str]:
    """Return the taps of the VMs whose address is unknown, and could be this one."""
    ports = (port for port in topology.unaddressed_vm_ports if fits_on(topology.bridges.resolve(port.device_id), address))
    return sorted(str(port.interface) for port in ports)


def _vm_addresses_were_read(topology: Topology) -> bool:
    """Return whether the VMs' addresses were read, either from DHCP entries or from Neutron. A cloud may have no DHCP at all."""
    has_no_dhcp = topology.subnets.is_whole and not topology.subnets.known
    return topology.leases.was_read or has_no_dhcp or bool(_neutron_objects(topology).ports)


def labels_by_id(topology: Topology) -> dict[str, str]:
    """Map the UUID of each host, network, router, chain and port to its label. A port is named after its VM, router or network."""
    vms = VmIndex(topology)
    routers, networks = _names_by_id(topology.routers), _names_by_id(topology.bridges)
    names = {**routers, **networks, **_names_by_id(topology.hosts), **_names_by_id(topology.chains)}
    for port in topology.ports.values():
        if port.device_id in routers:
            name = routers[port.device_id]
            names[port.id] = sentence(t"{port.address} of router {name}", t"of router {name}")
        elif port.device_id in networks:
            names[port.id] = f"of network {networks[port.device_id]}"
    for port in vms.ports:
        label = vms.label_of(port)
        if label and not port.peer:
            names[port.id] = f"of {label}"
    return names


def _names_by_id(objects: Mapping[str, Any]) -> dict[str, str]:
    """Map each object's UUID to its name, or to the UUID itself if it has no name."""
    return {uuid: named.name or uuid for uuid, named in objects.items()}


def inventory_names(topology: Topology, addresses: Mapping[str, str | None]) -> dict[str, str | None]:
    """Map each MidoNet host's UUID to its inventory name, matching by name and then by address; None if nothing matches.

    Args:
        addresses: For each inventory name, the address that Ansible connects to, or None if none is set.
    """
    names_descending = sorted(addresses, reverse=True)  # so that the alphabetically first name wins a clash
    by_name = {host_key(name): name for name in names_descending}
    by_address = {addresses[name]: name for name in names_descending}
    names: dict[str, str | None] = {}
    for host in topology.hosts.values():
        inventory_name = by_name.get(host_key(host.name))
        if not inventory_name:
            address_matches = filter(None, map(by_address.get, host.addresses))
            inventory_name = min(address_matches, default=None)
        names[host.id] = inventory_name
    return names


def _neutron_objects(topology: Topology) -> NeutronObjects:
    """Return the objects fetched from Neutron's API if they include any ports, and otherwise MidoNet's copy of them."""
    return topology.neutron_api_objects if topology.neutron_api_objects.ports else topology.neutron


def host_key(name: str | None) -> str:
    """Normalise a host name from NSDB, Nova or the inventory for comparison: its short form, in lower case."""
    return short_name(name or "").lower()


def _endpoint_without_port(query: str, kind: EndpointKind, addresses: list[str]) -> ResolvedEndpoint:
    """Build an endpoint whose port, VM and host fields are all empty. `query` is the name that the user typed."""
    return ResolvedEndpoint(
        asked=query,
        kind=kind,
        role="",
        outside=kind == "outside",
        port="",
        server=None,
        server_name=None,
        project=None,
        project_name=None,
        owner="",
        label="",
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


class _NameMatcher:
    """A user's input in lower case, for matching against ports. `vm_ids` holds the UUIDs of the known VMs that it names."""

    def __init__(self, topology: Topology, text: str) -> None:
        """Look up the VMs that `text` names, and decide whether it may also be the name of a port.

        Text that looks like an address or a UUID is never treated as a name, because a tenant can call a VM "8.8.8.8". A PROJECT/NAME that
        matches a VM is not treated as a port's name.
        """
        self._text = text
        is_free_text = bool(extract_vm_name(text))
        directory = topology.directory
        exists_in_nova = text in directory.states and not directory.states[text].is_deleted
        is_known_uuid = text in directory.vms or exists_in_nova
        self.vm_ids = [text] if is_known_uuid else []
        if is_free_text:
            self.vm_ids = directory.vms_named(text)
        is_qualified = "/" in text and bool(self.vm_ids)
        self._may_name_port = is_free_text and not is_qualified

    def matches(self, vm_id: str | None, identifiers: Iterable[str | None], names: Iterable[str | None]) -> bool:
        """Return whether the user's input refers to a port with these properties.

        Args:
            vm_id: The UUID of the port's VM, if it has one.
            identifiers: Values that the cloud assigned to the port, such as its UUID and addresses.
            names: Names that a tenant chose for the port.
        """
        if vm_id in self.vm_ids or self._text in _lowercase_set([vm_id, *identifiers]):
            return True
        return self._may_name_port and self._text in _lowercase_set(names)

    def matches_neutron_port(self, port: NeutronPort) -> bool:
        """Return whether the user's input refers to a Neutron port or its VM. The device_id of Neutron's own ports is not a VM."""
        vm_id = None if is_neutron_service_port(port) else port.device_id
        return self.matches(vm_id, [port.id, port.mac, *(port.addresses or ())], [port.name])


class VmIndex:
    """An index that joins each VM's MidoNet port with its Neutron port, MAC address, DHCP entries and floating IPs."""

    def __init__(self, topology: Topology) -> None:
        self._topology = topology
        self._macs = topology.macs_by_port
        self._leases = group_by(topology.leases.known, lambda lease: (lease.bridge_id, lease.mac))
        self._neutron_ports = _neutron_objects(topology).ports
        self._floating_by_port = _floating_addresses_by_port(topology)
        self._elastic_by_router: dict[str, dict[str | None, list[str]]] = {}  # by router, then by private address
        self.ports = list(filter(self._is_endpoint, topology.ports.values()))

    def find_by_name(self, text: str) -> list[ResolvedEndpoint]:
        """Return the endpoints that match a lower-case name, UUID or address."""
        name = _NameMatcher(self._topology, text)
        candidates = {port.id: port for word in (text, *name.vm_ids) for port in self._ports_by_word.get(word, ())}.values()
        return [self._follow_shared_address(self.endpoint_of(port), text) for port in candidates if self._has_name(port, name)]

    @cached_property
    def _ports_by_word(self) -> dict[str, list[Port]]:
        """The ports by everything that may refer to them, in lower case. _has_name() decides whether it does."""
        ports: dict[str, list[Port]] = {}
        for port in self.ports:
            for word in _lowercase_set([self._topology.owner(port.id).server, *self._identifiers(port), *self._names(port)]):
                ports.setdefault(word, []).append(port)
        return ports

    def _follow_shared_address(self, endpoint: ResolvedEndpoint, text: str) -> ResolvedEndpoint:
        """Replace an unbound port that only reserves a shared address (as with VRRP) with the VM that currently holds the address.

        That VM inherits the reserving port's floating IPs. If VMs may use the address but none holds it, the endpoint gets a warning. A
        bound port, a router's port, and a VM that the user's input (`text`) names other than by IP address are returned unchanged.
        """
        addresses = endpoint["addresses"]
        is_named_as_vm = bool(endpoint["server"]) and not is_ipv4_address(text)
        is_router_port = bool(endpoint["role"])
        if endpoint["host_id"] or is_router_port or is_named_as_vm or not addresses:
            return endpoint
        address = text if text in addresses else addresses[0]
        port = object_names.port(self._topology, endpoint["port"])
        role = sentence(t"the holder of the failover address that {port} reserves")
        holder = self._vm_holding_address(endpoint["network"], address, role)
        if holder:
            return {**holder, "floating": endpoint["floating"]}
        if sharing_ports(self._topology, endpoint["port"], address):
            message = (
                f"No VM that may use {address} has announced it. "
                "Its holder must send a gratuitous ARP reply, because MidoNet ignores such requests"
            )
            return {**endpoint, "kind": "address", "role": "a reserved address, such as one for failover", "troubles": [message]}
        return endpoint

    def find_by_shared_address(self, address: str) -> Iterator[ResolvedEndpoint]:
        """Yield, for each network, the VM that has announced an address, or else a VM with an allowed address pair for it."""
        for bridge in self._topology.bridges.values():
            if holder := self._vm_holding_address(bridge.id, address, "the holder of this address, by its network's ARP table"):
                yield holder
            elif port := likeliest_holder(self._topology, bridge, address):
                yield _with_shared_address(self.endpoint_of(port), address, "allowed to use this address, and assumed to hold it")

    def _vm_holding_address(self, bridge_id: str, address: str, role: str) -> ResolvedEndpoint | None:
        """Return the VM that holds a shared address according to the bridge's ARP and MAC tables, or None.

        `role` is the text that explains to the user why the VM has the address.
        """
        holder = holder_of(self._topology, self._topology.bridges.resolve(bridge_id), address)
        if holder is None:
            return None
        return {**_with_shared_address(self.endpoint_of(holder.port), address, role), "mac": holder.mac}

    def _public_addresses_of(self, port: Port) -> list[str]:
        """Return a port's floating IPs. For a port unknown to Neutron, add the addresses that its routers translate to it one-to-one."""
        if self._neutron_port(port) is not _NO_NEUTRON_PORT:
            return self._floating_by_port.get(port.vif or port.id, [])
        addresses = list(self._floating_by_port.get(port.vif or port.id, ()))
        for fixed, router_port in product(self._fixed_addresses(port), self._topology.bridges.resolve(port.device_id).router_ports.known):
            addresses += self._elastic_addresses_of(router_port.device_id).get(fixed, ())
        return _distinct_values(addresses)

    def _elastic_addresses_of(self, router_id: str) -> dict[str | None, list[str]]:
        """Map each private address to the public (elastic) addresses that a router translates to it one-to-one. Cached per router."""
        if router_id not in self._elastic_by_router:
            self._elastic_by_router[router_id] = {}
            for translation in translations(self._topology, self._topology.routers.resolve(router_id)):
                if translation.is_one_to_one:
                    self._elastic_by_router[router_id].setdefault(translation.private, []).append(translation.public)
        return self._elastic_by_router[router_id]

    def _has_name(self, port: Port, name: _NameMatcher) -> bool:
        """Return whether the user's input refers to this port, by its VM, UUID, MAC address, tap, IP address or name."""
        return name.matches(self._topology.owner(port.id).server, self._identifiers(port), self._names(port))

    def _identifiers(self, port: Port) -> list[str | None]:
        return [port.id, self._mac(port), port.interface, *self._fixed_addresses(port), *self._public_addresses_of(port)]

    def label_of(self, port: Port) -> str | None:
        """Return the screen label of a VM's port: the VM's name, or else the port's first fixed IP, name or tap."""
        labels = [self._vm_name(port), *self._fixed_addresses(port), *self._names(port)]
        return next(filter(None, labels), port.interface)

    def _vm_name(self, port: Port) -> str:
        """Return the display name of a port's VM, or "" if the VM's name is unknown."""
        return object_names.port(self._topology, port.id).name if self._topology.owner(port.id).server_name else ""

    def _fixed_addresses(self, port: Port) -> list[str]:
        leased = (lease.address for lease in self._leases_of(port))
        learned = (entry.address for entry in self._topology.addresses_by_port.get(port.id, ()) if entry.mac == self._mac(port))
        return _distinct_values([*(self._neutron_port(port).addresses or ()), *leased, *learned])

    def _names(self, port: Port) -> list[str]:
        return _distinct_values([self._neutron_port(port).name, *(lease.name for lease in self._leases_of(port))])

    def _neutron_port(self, port: Port) -> NeutronPort:
        """Return the Neutron port that corresponds to a MidoNet port, or an empty placeholder if there is none."""
        return self._neutron_ports.get(port.vif or port.id, _NO_NEUTRON_PORT)

    def _mac(self, port: Port) -> str | None:
        """Return the MAC address of a port's VM from the tables or Neutron, or else the only one that was reported for the port."""
        reported = {source.mac for source in self._topology.reported_addresses.get(port.id, ())}
        return self._macs.get(port.id, self._neutron_port(port).mac) or (reported.pop() if len(reported) == 1 else None)

    def _leases_of(self, port: Port) -> list[Lease]:
        return self._leases.get((port.device_id, self._mac(port) or ""), [])

    def _is_endpoint(self, port: Port) -> bool:
        """Return whether this is a bridge port that is bound, belongs to a Neutron port, or has a known MAC address behind it."""
        return port.kind == "bridge" and any((port.host_id, port.vif, port.id in self._neutron_ports, port.id in self._macs))

    def _describe_linked_device(self, port: Port) -> str:
        """Describe a port by the router or load balancer that it is linked to. Return "" for a VM's port."""
        peer = port.peer
        return sentence(t"an address of {object_names.device(self._topology, peer.device_id)}") if peer else ""

    def endpoint_of(self, port: Port) -> ResolvedEndpoint:
        """Build a port's endpoint from MidoNet's and Neutron's data. The caller fills in "asked" and "security_group_names"."""
        neutron_port = self._neutron_port(port)
        if not self._topology.neutron_api_objects.ports:
            neutron_port = replace(neutron_port, status=None)  # MidoNet does not keep its copy of the status up to date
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
            owner=object_names.vm_with_ids(owner),
            label=self._vm_name(port),
            names=self._names(port),
            mac=mac,
            addresses=self._fixed_addresses(port),
            floating=self._public_addresses_of(port),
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
    """Map the UUID of each Neutron port to its floating IPs.

    If Neutron and MidoNet's copy of its data disagree, the copy wins, because packets follow it.
    """
    port_by_address = {}
    for neutron_objects in (_neutron_objects(topology), topology.neutron):
        for floating in neutron_objects.floating_ips.values():
            if floating.port_id and floating.address:
                port_by_address[floating.address] = floating.port_id
    return group_by(port_by_address, port_by_address.get)


def _find_port_problems(port: Port, host: Host | None) -> list[str]:
    """Return messages that explain why the VM on a port has no network, according to MidoNet.

    A port that is linked to another device needs no host, so only its administrative state is checked.
    """
    problems = ["The port is administratively down"] if port.admin_up is False else []
    if port.peer_id:
        return problems
    if not port.host_id:
        problems.append("The port is not bound to any host in MidoNet")
    elif host is not None and host.alive is False:
        problems.append(f"The agent on {host.name or host.id} has no session with NSDB")
    elif port.active is False:
        problems.append("The agent on its host has not activated the port")
    return problems


def _compare_with_neutron(port: Port, neutron_port: NeutronPort, mac: str | None, leased: list[str]) -> list[str]:
    """Return a message for each disagreement between Neutron and MidoNet about a port. Values that a side lacks are ignored.

    Args:
        mac: The VM's MAC address according to MidoNet.
        leased: The IPv4 addresses in MidoNet's DHCP entries for the VM.
    """
    problems = []
    if neutron_port.mac not in (None, "", mac):
        problems.append(f"Its MAC address is {neutron_port.mac} in Neutron but {mac} in MidoNet")
    missing = [address for address in neutron_port.addresses or () if ":" not in address and address not in leased]
    if leased and missing:
        problems.append(f"Its address is {', '.join(missing)} in Neutron but {', '.join(leased)} in MidoNet's DHCP")
    if neutron_port.status == "active" and not (port.host_id or port.peer_id):
        problems.append("The port is active in Neutron but unbound in MidoNet")
    return problems


def _router_names(topology: Topology, bridge: str) -> list[str]:
    """Return the names of the routers linked to a network, except load balancers, which MidoNet also implements as routers."""
    devices = (object_names.device(topology, port.device_id) for port in topology.bridges.resolve(bridge).router_ports.known)
    return sorted({device.name for device in devices if device.kind == "router"})


def _distinct_values(values: Iterable[str | None]) -> list[str]:
    """Return the non-empty values in their original order, without duplicates."""
    return list(dict.fromkeys(filter(None, values)))


def _lowercase_set(names: Iterable[str | None]) -> set[str]:
    return set(map(str.lower, _distinct_values(names)))


def _describe_unread_sources(topology: Topology) -> str:
    """Return a remark in parentheses, for a "not found" message, that lists the sources that were not read; "" if all were."""
    is_missing = {
        "no ports were read": not topology.ports.was_read,
        "addresses of VMs are not in this record": not _vm_addresses_were_read(topology),
        "Neutron, which knows names and floating addresses, was not queried": not _neutron_objects(topology).was_read,
    }
    missing = [remark for remark, applies in is_missing.items() if applies]
    return f" ({'; '.join(missing)})" if missing else ""


def ipv4_addresses(endpoint: ResolvedEndpoint) -> list[str]:
    """Return an endpoint's fixed IPv4 addresses, followed by its floating IPs."""
    return list(filter(is_ipv4_address, (*endpoint["addresses"], *endpoint["floating"])))
