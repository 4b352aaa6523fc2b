# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define the kinds of Neutron object that are compared with MidoNet's copy, and the fields of each that affect traffic."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from ...network import ip
from ...texts import switch_state
from ...topology.explain import api_repairs, security_groups
from ...topology.model import GroupRule, NeutronRoute

NeutronObject = Any  # an instance of any of the classes in NeutronObjects
ListName = Literal["networks", "subnets", "routers", "ports", "floating_ips", "security_groups", "security_group_rules"]

# The device_owner values of a router's ports.
GATEWAY = "network:router_gateway"
INTERFACE = "network:router_interface"


class Field(Struct, frozen=True):
    """A field that is compared between Neutron and MidoNet's copy.

    Attributes:
        name: The attribute of the model class.
        label: The field's name in messages.
        may_be_unset: Whether None is a real value. Otherwise None means that the release does not report the field.
        read: A function that extracts the value from an object, if the plain attribute is not comparable.
    """

    name: str
    label: str
    may_be_unset: bool = False
    read: Callable[[NeutronObject], object] | None = None

    def text(self, neutron_object: NeutronObject) -> str:
        """Return the field's value in an object as normalised text, or "" if it is unset."""
        value = self.value(neutron_object)
        return switch_state(self.name, value) if isinstance(value, bool) else _normalised_text(value)

    def value(self, neutron_object: NeutronObject) -> object:
        """Return the field's value in an object, using the field's `read` function if it has one."""
        return self.read(neutron_object) if self.read else getattr(neutron_object, self.name)


class Kind(Struct, frozen=True):
    """A kind of Neutron object, such as ports.

    Attributes:
        list_name: The attribute of NeutronObjects that holds these objects.
        label: The singular noun for messages.
        resource: The API resource that repairs use.
        fields: The fields to compare. If there are none, only the object's existence is compared.
    """

    list_name: ListName
    label: str
    resource: api_repairs.Resource
    fields: tuple[Field, ...] = ()


def _port_range(rule: GroupRule) -> object:
    """Return a security group rule's port range, or None if it allows all ports, so that both spellings compare equal."""
    return None if rule.ports == "1:65535" else rule.ports


def _remote_prefix(rule: GroupRule) -> object:
    """Return a security group rule's remote prefix, or None if it allows all addresses, so that both spellings compare equal."""
    return None if str(rule.remote).endswith("/0") else rule.remote


_ADMIN_STATE = Field("admin_up", "admin state")
NETWORKS = Kind("networks", "network", api_repairs.NETWORKS, (_ADMIN_STATE,))
SUBNETS = Kind(
    "subnets",
    "subnet",
    api_repairs.SUBNETS,
    (
        Field("prefix", "addresses"),
        Field("gateway", "gateway", may_be_unset=True),
        Field("dhcp", "DHCP"),
        Field("routes", "host routes"),
        Field("dns_servers", "name servers"),
    ),
)
ROUTERS = Kind("routers", "router", api_repairs.ROUTERS, (_ADMIN_STATE, Field("snat", "SNAT"), Field("routes", "routes")))
PORTS = Kind(
    "ports",
    "port",
    api_repairs.PORTS,
    (
        Field("mac", "MAC address"),
        Field("addresses", "addresses"),
        Field("security_groups", "security groups"),
        Field("port_security", "port security"),
        Field("address_pairs", "allowed address pairs"),
        _ADMIN_STATE,
    ),
)
FLOATING_IPS = Kind(
    "floating_ips",
    "floating address",
    api_repairs.FLOATING_IPS,
    (Field("port_id", "port", may_be_unset=True), Field("fixed_address", "fixed address")),
)
SECURITY_GROUPS = Kind("security_groups", "security group", api_repairs.SECURITY_GROUPS)
RULES = Kind(
    "security_group_rules",
    "security group rule",
    api_repairs.SECURITY_GROUP_RULES,
    (
        Field("direction", "direction"),
        Field("ether_type", "ethertype"),
        # MidoNet's copy has protocol names where Neutron may have numbers.
        Field("protocol", "protocol", may_be_unset=True, read=security_groups.protocol_name),
        Field("ports", "ports", may_be_unset=True, read=_port_range),
        Field("remote", "remote network", may_be_unset=True, read=_remote_prefix),
        Field("remote_group", "remote group", may_be_unset=True),
    ),
)
KINDS = (NETWORKS, SUBNETS, ROUTERS, PORTS, FLOATING_IPS, SECURITY_GROUPS, RULES)


def differing_fields(kind: Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> Iterator[Field]:
    """Yield the fields in which Neutron's and MidoNet's versions of an object differ.

    Fields that one side does not report are skipped, and so are values that differ only in spelling or order.
    """
    for field in kind.fields:
        is_reported = field.may_be_unset or None not in (getattr(in_neutron, field.name), getattr(in_midonet, field.name))
        if is_reported and field.value(in_neutron) != field.value(in_midonet) and field.text(in_neutron) != field.text(in_midonet):
            yield field


def with_neutron_values(kind: Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> NeutronObject:
    """Return a copy of MidoNet's object with Neutron's values in the fields that differ.

    Fields that Neutron does not report keep their values. A floating IP's port, fixed address and router change together.
    """
    fields = [field.name for field in differing_fields(kind, in_neutron, in_midonet)]
    if kind is FLOATING_IPS and fields:
        fields = ["port_id", "fixed_address"]
        if in_neutron.router_id:
            fields.append("router_id")
    return replace(in_midonet, **{name: getattr(in_neutron, name) for name in fields})


def _normalised_text(value: object) -> str:
    """Format a field's value so that equivalent values compare equal: lower case, sorted lists and compact addresses.

    MidoNet writes IPv6 addresses in full, and a single address with or without its prefix length.
    """
    if value is None:
        return ""
    if isinstance(value, list):
        return ", ".join(sorted(set(map(_normalised_text, value))))
    if isinstance(value, NeutronRoute):
        return f"{_normalised_text(value.destination)} via {_normalised_text(value.gateway)}"
    text = str(value).lower()
    may_be_address = "." in text or text.count(":") > 1  # a single colon is a port range
    network = ip.network_or_none(text) if may_be_address else None
    return ip.compact(network) if network else text
