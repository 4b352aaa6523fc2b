# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kinds of Neutron's objects that are compared with MidoNet's copy, and the fields of each that decide a packet's fate."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any, Literal

from msgspec import Struct
from msgspec.structs import replace

from ...network import ip
from ...topology.explain import api_repairs, security_groups
from ...topology.model import GroupRule, NeutronRoute

NeutronObject = Any  # of any of the classes in NeutronObjects
ListName = Literal["networks", "subnets", "routers", "ports", "floating_ips", "security_groups", "security_group_rules"]

# The owners of a router's ports.
GATEWAY = "network:router_gateway"
INTERFACE = "network:router_interface"


class Field(Struct, frozen=True):
    """A field to compare. With may_be_unset, None is a real value; otherwise it means that the release does not report the field."""

    name: str
    label: str
    may_be_unset: bool = False
    read: Callable[[NeutronObject], object] | None = None

    def text(self, of: NeutronObject) -> str:
        """The field's value in this object, as normalised text; empty if there is none."""
        return _spelled(self.value(of))

    def value(self, of: NeutronObject) -> object:
        return self.read(of) if self.read else getattr(of, self.name)


class Kind(Struct, frozen=True):
    list_name: ListName
    label: str
    resource: api_repairs.Resource
    fields: tuple[Field, ...] = ()


def _ports(rule: GroupRule) -> object:
    return None if rule.ports == "1:65535" else rule.ports


def _remote(rule: GroupRule) -> object:
    return None if str(rule.remote).endswith("/0") else rule.remote


_ADMIN_STATE = Field("admin_up", "admin_state_up")
NETWORKS = Kind("networks", "network", api_repairs.NETWORKS, (_ADMIN_STATE,))
SUBNETS = Kind(
    "subnets",
    "subnet",
    api_repairs.SUBNETS,
    (
        Field("prefix", "addresses"),
        Field("gateway", "gateway", True),
        Field("dhcp", "enable_dhcp"),
        Field("routes", "host routes"),
        Field("dns_servers", "name servers"),
    ),
)
ROUTERS = Kind("routers", "router", api_repairs.ROUTERS, (_ADMIN_STATE, Field("snat", "enable_snat"), Field("routes", "routes")))
PORTS = Kind(
    "ports",
    "port",
    api_repairs.PORTS,
    (
        Field("mac", "MAC address"),
        Field("addresses", "addresses"),
        Field("security_groups", "security groups"),
        Field("port_security", "port_security_enabled"),
        Field("address_pairs", "allowed address pairs"),
        _ADMIN_STATE,
    ),
)
FLOATING_IPS = Kind(
    "floating_ips", "floating address", api_repairs.FLOATING_IPS, (Field("port_id", "port", True), Field("fixed_address", "fixed address"))
)
SECURITY_GROUPS = Kind("security_groups", "security group", api_repairs.SECURITY_GROUPS)
RULES = Kind(
    "security_group_rules",
    "security group rule",
    api_repairs.SECURITY_GROUP_RULES,
    (
        Field("direction", "direction"),
        Field("ether_type", "ethertype"),
        Field("protocol", "protocol", True, security_groups.protocol_name),  # the copy has names where Neutron may have numbers
        Field("ports", "ports", True, _ports),
        Field("remote", "remote network", True, _remote),
        Field("remote_group", "remote group", True),
    ),
)
KINDS = (NETWORKS, SUBNETS, ROUTERS, PORTS, FLOATING_IPS, SECURITY_GROUPS, RULES)


def differing_fields(kind: Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> Iterator[Field]:
    for field in kind.fields:
        is_reported = field.may_be_unset or None not in (getattr(in_neutron, field.name), getattr(in_midonet, field.name))
        if is_reported and field.value(in_neutron) != field.value(in_midonet) and field.text(in_neutron) != field.text(in_midonet):
            yield field


def as_wanted(kind: Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> NeutronObject:
    """MidoNet's object with Neutron's values in the fields that differ. It keeps the fields that Neutron does not report."""
    fields = [field.name for field in differing_fields(kind, in_neutron, in_midonet)]
    if kind is FLOATING_IPS and fields:
        fields = ["port_id", "fixed_address", *(["router_id"] if in_neutron.router_id else [])]
    return replace(in_midonet, **{name: getattr(in_neutron, name) for name in fields})


def _spelled(value: object) -> str:
    """A value as normalised text, for comparing. MidoNet writes IPv6 in full, and a single address with or without its length."""
    if value is None:
        return ""
    if isinstance(value, list):
        return ", ".join(sorted(set(map(_spelled, value))))
    if isinstance(value, NeutronRoute):
        return f"{_spelled(value.destination)} via {_spelled(value.gateway)}"
    text = str(value).lower()
    network = ip.network_or_none(text) if "." in text or text.count(":") > 1 else None
    return ip.compact(network) if network else text
