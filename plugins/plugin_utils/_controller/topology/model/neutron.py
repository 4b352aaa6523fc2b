# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Model classes for Neutron's objects, which describe the intended configuration.

They supply names and the owners of addresses. MidoNet's agents do not read them, so they do not determine how a packet is forwarded.
"""

from __future__ import annotations

from functools import cached_property
from typing import Annotated, Any

from msgspec import Struct, field

from ...grouping import group_by
from ...network.ip import contains, is_in_network
from .fields import NAME, Keys, lower, named, shortest_address
from .partial_collections import PartialCatalog, catalog

_ADMIN_STATE = named("admin_state_up")
_STATUS = named("status", lower, is_text=True)
_CONTAINER_OWNERS = ("compute:kuryr", "compute:zun")  # these services borrow Nova's prefix


def _fixed_addresses(fixed_ips: list[dict[str, Any]]) -> list[str]:
    """Return the addresses in a port's fixed_ips, each in its shortest notation."""
    return list(map(shortest_address, _addresses(fixed_ips)))


def _addresses(entries: list[dict[str, Any]]) -> list[str]:
    """Return the addresses in a port's fixed_ips or allowed_address_pairs, skipping entries that have none."""
    return [entry["ip_address"] for entry in entries if dict.get(entry, "ip_address")]


def _pool_ranges(pools: list[dict[str, str]]) -> list[str] | None:
    """Format a subnet's allocation pools as "FIRST-LAST", or return None if there are none or one is malformed.

    Pools do not affect forwarding, so a malformed pool must not invalidate the whole subnet.
    """
    try:
        return [f"{shortest_address(pool['start'])}-{shortest_address(pool['end'])}" for pool in pools] or None
    except (ValueError, TypeError, LookupError):
        return None


def _none_if_any(value: str) -> str | None:
    """Convert a security group rule's protocol or remote prefix to lower case, or to None if it is the wildcard "any"."""
    return None if value == "any" else lower(value)


class NeutronObject(Struct, kw_only=True):
    """The fields common to all Neutron objects."""

    id: Annotated[str, "UUID.", named("id")]
    project: Annotated[str | None, "Its project.", named("tenant_id|project_id")] = None


class NeutronRoute(Struct):
    """A host route of a subnet, or an extra route of a router."""

    destination: Annotated[str, "Destination network.", named("destination")]
    gateway: Annotated[str | None, "Next hop.", named("nexthop")] = None


class NeutronNetwork(NeutronObject):
    """A network."""

    name: Annotated[str | None, "Name.", NAME] = None
    kind: Annotated[
        str | None, "Its type, such as vlan; only administrators see it.", named("network_type|provider:network_type", is_text=True)
    ] = None
    admin_up: Annotated[bool | None, "It is administratively up.", _ADMIN_STATE] = None
    status: Annotated[str | None, "active, down, build or error.", _STATUS] = None
    mtu: Annotated[int | None, "Its MTU in bytes; null in MidoNet's copy.", named("mtu")] = None


class NeutronSubnet(NeutronObject):
    """A subnet."""

    network_id: Annotated[str, "UUID of its network.", named("network_id")]
    prefix: Annotated[str, "Its addresses in CIDR notation.", named("cidr")]
    name: Annotated[str | None, "Name.", NAME] = None
    gateway: Annotated[str | None, "Default gateway.", named("gateway_ip")] = None
    dhcp: Annotated[bool | None, "DHCP is enabled.", named("enable_dhcp")] = None
    routes: Annotated[list[NeutronRoute], "Its host routes.", named("host_routes")] = field(default_factory=list)
    dns_servers: Annotated[list[str], "The name servers that DHCP gives.", named("dns_nameservers")] = field(default_factory=list)
    pools: Annotated[list[str] | None, "Its allocation pools as FIRST-LAST; null if unknown.", named("allocation_pools", _pool_ranges)] = (
        None
    )


class NeutronRouter(NeutronObject):
    """A router."""

    name: Annotated[str | None, "Name.", NAME] = None
    status: Annotated[str | None, "active, down, build or error.", _STATUS] = None
    admin_up: Annotated[bool | None, "It is administratively up.", _ADMIN_STATE] = None
    gateway_port_id: Annotated[str | None, "UUID of its port on an external network, if reported.", named("gw_port_id")] = None
    snat: Annotated[bool | None, "Its gateway translates sources; null if not reported.", named("external_gateway_info.enable_snat")] = None
    routes: Annotated[list[NeutronRoute] | None, "Its extra routes; null if not reported.", named("routes")] = None


class NeutronPort(NeutronObject):
    """A port. Clients leave many columns out, which are then null."""

    name: Annotated[str | None, "Name.", NAME] = None
    status: Annotated[str | None, "active, down, build or error.", _STATUS] = None
    mac: Annotated[str | None, "MAC address in lower case.", named("mac_address", lower)] = None
    addresses: Annotated[list[str] | None, "Its fixed addresses.", named("fixed_ips", _fixed_addresses)] = None
    security_groups: Annotated[list[str] | None, "UUIDs of its security groups.", named("security_groups")] = None
    network_id: Annotated[str | None, "UUID of its network.", named("network_id")] = None
    kind: Annotated[str | None, "Its device_owner, such as compute:nova.", named("device_owner", is_text=True)] = None
    host: Annotated[str | None, "The host that it is bound to.", Keys("host_id", "binding:host_id", "binding:host_id", is_text=True)] = None
    admin_up: Annotated[bool | None, "It is administratively up.", _ADMIN_STATE] = None
    device_id: Annotated[str | None, "UUID of the VM or router that it belongs to.", named("device_id")] = None
    port_security: Annotated[bool | None, "Port security is enabled.", named("port_security_enabled")] = None
    address_pairs: Annotated[list[str] | None, "Other addresses or networks it may use.", named("allowed_address_pairs", _addresses)] = None

    @property
    def is_owned_by_nova(self) -> bool:
        """Whether the device_owner is Nova's, which is "compute:" and an availability zone."""
        return str(self.kind).startswith("compute:") and self.kind not in _CONTAINER_OWNERS

    def may_use(self, address: str) -> bool:
        """Return whether `address` is one of the port's fixed addresses, or is covered by an allowed address pair.

        Raises:
            MalformedAddress: An address cannot be parsed.
        """
        return address in (self.addresses or ()) or any(contains(prefix, address) for prefix in self.address_pairs or ())

    def may_share(self, address: str) -> bool:
        """Return whether this is a VM's port that may use `address` without owning it.

        That requires an allowed address pair that covers the address, or disabled port security. A malformed pair allows nothing.
        """
        has_pair = any(is_in_network(prefix, address) for prefix in self.address_pairs or ())
        return not is_neutron_service_port(self) and (has_pair or self.port_security is False)


def is_neutron_service_port(port: NeutronPort | None) -> bool:
    """Return whether a port belongs to a Neutron service (DHCP, router or load balancer) rather than to a VM. None gives False."""
    return port is not None and str(port.kind).startswith(("network:", "neutron:"))


class FloatingAddress(NeutronObject):
    """A floating IP."""

    address: Annotated[str, "The external address.", named("floating_ip_address", shortest_address)]
    fixed_address: Annotated[str | None, "The associated fixed address, if any.", named("fixed_ip_address")] = None
    port_id: Annotated[str | None, "UUID of the port that has that address.", named("port_id")] = None
    router_id: Annotated[str | None, "UUID of the router that translates it; null if not reported.", named("router_id")] = None
    status: Annotated[str | None, "active, down or error; null in MidoNet's copy.", _STATUS] = None


class SecurityGroup(NeutronObject):
    """A security group."""

    name: Annotated[str | None, "Name.", NAME] = None


class GroupRule(NeutronObject):
    """A rule of a security group."""

    group: Annotated[str | None, "UUID of its group.", named("security_group_id")] = None
    direction: Annotated[str | None, "ingress (to the port) or egress; null if not reported.", named("direction", lower, is_text=True)] = (
        None
    )
    ether_type: Annotated[str | None, "ipv4 or ipv6.", named("ethertype", lower, is_text=True)] = None
    protocol: Annotated[str | None, "IP protocol; null: any.", named("protocol", _none_if_any, is_text=True)] = None
    ports: Annotated[str | None, "First and last port (22:22); null: any.", named("port_range")] = None
    remote: Annotated[str | None, "The remote network; null: any.", named("remote_ip_prefix", _none_if_any)] = None
    remote_group: Annotated[str | None, "The remote security group.", named("remote_group_id")] = None


class NeutronAgent(Struct):
    """One of Neutron's agents."""

    id: Annotated[str, "UUID.", named("id")]
    agent_type: Annotated[str | None, "The agent type.", named("agent_type", is_text=True)] = None
    host: Annotated[str | None, "The host on which it runs.", named("host", is_text=True)] = None
    alive: Annotated[bool | None, "It has sent a recent heartbeat.", named("alive")] = None
    admin_up: Annotated[bool | None, "It is administratively up.", _ADMIN_STATE] = None


class NeutronObjects(Struct, eq=False, dict=True):
    """Neutron's objects, as Neutron lists them or as MidoNet has copied them."""

    networks: Annotated[PartialCatalog[NeutronNetwork], "Networks."] = catalog("Neutron's networks")
    subnets: Annotated[PartialCatalog[NeutronSubnet], "Subnets."] = catalog("Neutron's subnets")
    routers: Annotated[PartialCatalog[NeutronRouter], "Routers."] = catalog("Neutron's routers")
    ports: Annotated[PartialCatalog[NeutronPort], "Ports."] = catalog("Neutron's ports")
    floating_ips: Annotated[PartialCatalog[FloatingAddress], "Floating IPs."] = catalog("Neutron's floating IPs")
    security_groups: Annotated[PartialCatalog[SecurityGroup], "Security groups."] = catalog("Neutron's security groups")
    security_group_rules: Annotated[PartialCatalog[GroupRule], "Their rules."] = catalog("the rules of Neutron's security groups")

    @property
    def catalogs(self) -> dict[str, PartialCatalog[Any]]:
        """All catalogs by field name, such as "networks" or "ports"."""
        return {name: getattr(self, name) for name in self.__struct_fields__}

    @property
    def was_read(self) -> bool:
        """Whether at least one kind of object was read."""
        return any(objects.was_read for objects in self.catalogs.values())

    def knows_rules_of(self, *groups: str) -> bool:
        """Return whether all rules of the security groups with these UUIDs were read and decoded.

        If the cloud seems to have no rules at all, the listing is probably wrong, so the result is False.
        """
        rules = self.security_group_rules
        return bool(rules) and not rules.malformed and self.security_groups.malformed.isdisjoint(groups)

    @cached_property
    def floating_ips_by_port(self) -> dict[str, list[FloatingAddress]]:
        """The floating IPs by the UUID of their port. Unassociated floating IPs are under ""."""
        return group_by(self.floating_ips.values(), lambda floating: floating.port_id)

    @cached_property
    def associated_floating_ips(self) -> dict[str, FloatingAddress]:
        """The floating IPs that are associated with a port, by external address."""
        return {floating.address: floating for floating in self.floating_ips.values() if floating.port_id}

    @cached_property
    def port_macs(self) -> set[str | None]:
        return {port.mac for port in self.ports.values()}

    @cached_property
    def subnets_by_network(self) -> dict[str, list[NeutronSubnet]]:
        return group_by(self.subnets.values(), lambda subnet: subnet.network_id)

    @cached_property
    def rules_by_group(self) -> dict[str, list[GroupRule]]:
        return group_by(self.security_group_rules.values(), lambda rule: rule.group)

    @cached_property
    def ports_by_group(self) -> dict[str, list[NeutronPort]]:
        """The member ports of each security group, by the group's UUID."""
        members: dict[str, list[NeutronPort]] = {}
        for port in self.ports.values():
            for group in port.security_groups or ():
                members.setdefault(group, []).append(port)
        return members

    @cached_property
    def addresses_by_group(self) -> dict[str, set[str]]:
        """The fixed addresses of each security group's ports."""
        return {group: {address for port in ports for address in port.addresses or ()} for group, ports in self.ports_by_group.items()}

    @cached_property
    def external_networks(self) -> set[str | None]:
        """The UUIDs of the networks on which routers have their gateways."""
        return {port.network_id for port in self.ports.values() if port.kind == "network:router_gateway"}

    @cached_property
    def edge_routers(self) -> set[str | None]:
        """The UUIDs of the routers with an interface on an external network, where other routers have only a gateway."""
        interfaces = (port for port in self.ports.values() if port.kind == "network:router_interface")
        return {port.device_id for port in interfaces if port.network_id in self.external_networks}


class NeutronResponse(Struct, eq=False):
    """The objects that Neutron's own API returned."""

    host: Annotated[str, "The host under which the record stores this response."]
    objects: Annotated[NeutronObjects, "Neutron's own lists."]
    copy: NeutronObjects  # MidoNet's copy at the same moment
    changing: list[str] = field(default_factory=list)  # older records only: UUIDs that changed while Neutron and MidoNet were read
    error: Annotated[str | None, "Why lists are missing: no openstacksdk, no credentials, or an error."] = None
    projects: Annotated[list[str], "The projects to which the lists were narrowed; empty if they have all."] = field(default_factory=list)
    began_s: float | None = None  # when the listing began, as Unix time by the clock of the host that read the topology
    is_outage: Annotated[bool, "The error is that Neutron did not respond, or returned a server error."] = False
    agents: Annotated[PartialCatalog[NeutronAgent], "Neutron's agents."] = catalog("Neutron's agents")
