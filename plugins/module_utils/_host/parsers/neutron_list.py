# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Neutron client listings with `-f json`: networks, routers, ports, security groups and agents.

openstack port list -f json
[{"ID": "67318462-…", "Name": "", "MAC Address": "fa:16:3e:00:00:01", "Fixed IP Addresses": [{"subnet_id": "…", "ip_address": "10.0.0.3"}],
  "Status": "ACTIVE"}]
With --long each has "Security Groups": ["0f2c…"], too.
openstack network agent list -f json
[{"ID": "…", "Agent Type": "Midonet Agent", "Host": "compute1", "Availability Zone": null, "Alive": true, "State": true, "Binary": "…"}]

openstack security group rule list -f json
[{"ID": "…", "IP Protocol": "tcp", "Ethertype": "IPv4", "IP Range": "0.0.0.0/0", "Port Range": "22:22", "Direction": "ingress",
  "Remote Security Group": null, "Security Group": "…"}]
openstack floating ip list -f json
[{"ID": "…", "Floating IP Address": "198.51.100.7", "Fixed IP Address": "10.0.0.3", "Port": "67318462-…"}]

The older client `neutron` names the columns as the API does ("mac_address"), puts some lists into texts, and draws ":-)" for an
agent that is alive. Lists from Neutron's API, and MidoNet's copies of them below /neutron, are read too.
"""

from __future__ import annotations

import ipaddress
import json
import re
from typing import Any, Callable, TypedDict, TypeVar

from ..annotated import Annotated
from . import _json
from ._lines import MAX_ERROR_LENGTH, outcome
from ._parsed import Parsed
from .rest_bridges import HostRoute


class Entry(TypedDict):
    """One Neutron object. Fields that its listing lacks are None."""

    id: str
    name: str | None
    status: str | None  # active, down, build, error
    admin_up: bool | None
    mac: str | None
    addresses: list[str] | None
    security_groups: list[str] | None
    agent_type: str | None
    host: str | None  # of an agent, or the one that a port is bound to
    network: str | None
    kind: str | None  # a port's device_owner, a network's type
    alive: bool | None
    device: str | None  # the VM or router that a port belongs to
    port_security: bool | None
    mtu: int | None  # of a network
    address_pairs: list[str] | None  # other addresses or networks that a port may use
    routes: list[HostRoute] | None  # the extra routes of a router
    gateway_port: str | None  # of a router
    snat: bool | None  # of a router with a gateway


class Subnet(TypedDict):
    """A subnet, in the API's form."""

    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    network: Annotated[str | None, "UUID of its network."]
    prefix: Annotated[str | None, "Its addresses in CIDR notation."]
    gateway: Annotated[str | None, "Default gateway."]
    dhcp: Annotated[bool | None, "DHCP is enabled."]
    routes: Annotated[list[HostRoute], "Its host routes."]
    dns_servers: Annotated[list[str], "The name servers that DHCP gives."]


class Rule(TypedDict):
    """One security group rule. None means "any" for protocol, ports and remote, and "not shown by this client" for direction."""

    id: Annotated[str, "UUID."]
    group: Annotated[str | None, "UUID of its group, or the name if the client prints names."]
    direction: Annotated[str | None, "ingress (to the port) or egress; null if not reported."]
    ether_type: Annotated[str | None, "ipv4 or ipv6."]
    protocol: Annotated[str | None, "IP protocol; null: any."]
    ports: Annotated[str | None, "First and last port as printed (22:22); null: any."]
    remote: Annotated[str | None, "The remote network; null: any."]
    remote_group: Annotated[str | None, "The remote security group."]


class FloatingAddress(TypedDict):
    """A floating address and its target, which is None if it is unassigned."""

    id: Annotated[str, "UUID."]
    address: Annotated[str | None, "The external address."]
    fixed_address: Annotated[str | None, "The associated fixed address, if any."]
    port: Annotated[str | None, "UUID of the port that has that address."]
    router: Annotated[str | None, "UUID of the router that translates it; null if not reported."]
    status: Annotated[str | None, "active, down or error; null in MidoNet's copy."]


T = TypeVar("T")
_BOOLEANS = {":-)": True, "xxx": False, "up": True, "down": False, "true": True, "false": False}
_ADDRESS = re.compile(r'"ip_address": *"([0-9a-fA-F.:]{2,45})"')
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_ERROR = re.compile(
    r".*\(HTTP [0-9]{3}\).*|Missing (?:value|parameter).*|.* is not an openstack command.*|Failed to discover .*|Unable to establish .*"
)
_OLD_ADDRESS = re.compile(r"ip_address='([0-9a-fA-F.:]{2,45})'")


def parse(text: str) -> Parsed[list[Entry]]:
    """Parse a list in order. A truncated list gives its complete entries."""
    return _parse_list(text, _entry)


def parse_rules(text: str) -> Parsed[list[Rule]]:
    """The rules of all security groups."""
    return _parse_list(text, _rule)


def parse_rules_of_groups(text: str) -> Parsed[list[list[Rule]]]:
    """The rules inside a list of security groups, one list per group."""
    return _parse_list(text, _rules_of_group)


def parse_floating(text: str) -> Parsed[list[FloatingAddress]]:
    """The floating addresses."""
    return _parse_list(text, _floating)


def parse_subnets(text: str) -> Parsed[list[Subnet]]:
    """The subnets, from Neutron's API or MidoNet's copy."""
    return _parse_list(text, _subnet)


def _parse_list(text: str, convert: Callable[[dict[str, Any], str], T | None]) -> Parsed[list[T]]:
    """Convert each object that has an ID. `convert` gets its columns and the ID, and returns None to reject it."""
    if not text.strip():
        return outcome(text, [], False, [])
    records, not_read = _json.records(text)
    entries = []
    for columns in map(_with_api_names, records):
        identity = _json.get_str(columns, "id")
        entry = convert(columns, identity) if identity else None
        if entry is not None:
            entries.append(entry)
    is_empty_list = not records and not not_read
    if _json.is_json(text) and (entries or is_empty_list):
        return outcome(text, entries, True, not_read)
    return outcome(text, entries, False, not_read, _client_error(text))


def _with_api_names(record: dict[str, Any]) -> dict[str, Any]:
    """Spell the columns as the API does: "MAC Address" becomes "mac_address"."""
    return {name.lower().replace(" ", "_"): value for name, value in record.items()}


def _client_error(text: str) -> str | None:
    first_line = text.lstrip().partition("\n")[0].rstrip()
    return first_line[:MAX_ERROR_LENGTH] if _ERROR.fullmatch(first_line) else None


def _rules_of_group(columns: dict[str, Any], _identity: str) -> list[Rule]:
    rules = _json.get_objects(columns, "security_group_rules")
    return [_rule(rule, rule["id"]) for rule in rules if _json.get_str(rule, "id")]


def _rule(columns: dict[str, Any], identity: str) -> Rule:
    ports, protocol = _ports_and_protocol(columns)
    remote_network, remote_group = _remote_network_and_group(columns)
    ether_type = _first_value(columns, "ethertype")
    return Rule(
        id=identity,
        group=_first_value(columns, "security_group", "security_group_id"),
        direction=_first_value(columns, "direction"),
        ether_type=ether_type.lower() if ether_type else None,
        protocol=None if protocol == "any" else protocol,
        ports=_first_value(columns, "port_range") or ports or _port_limits(columns),
        remote=None if remote_network == "any" else remote_network,
        remote_group=remote_group,
    )


def _ports_and_protocol(columns: dict[str, Any]) -> tuple[str | None, str | None]:
    combined = _first_value(columns, "port/protocol")  # "22/tcp", "icmp", "any"
    if combined is None:
        return None, _first_value(columns, "ip_protocol", "protocol")
    ports, _slash, protocol = combined.rpartition("/")
    return ports, protocol


def _port_limits(columns: dict[str, Any]) -> str | None:
    bounds = (columns.get("port_range_min"), columns.get("port_range_max"))
    return ":".join(str(bound) for bound in bounds if bound is not None) or None


def _remote_network_and_group(columns: dict[str, Any]) -> tuple[str | None, str | None]:
    network = _first_value(columns, "ip_range", "remote_ip_prefix")
    combined = _first_value(columns, "remote") or ""  # "10.0.0.0/8 (CIDR)", "web (group)", "any"
    remote, _bracket, kind = combined.partition(" (")
    if kind == "group)":
        return network, remote
    group = _first_value(columns, "remote_security_group", "remote_group", "remote_group_id")
    return network or remote or None, group


def _floating(columns: dict[str, Any], identity: str) -> FloatingAddress | None:
    address = _first_value(columns, "floating_ip_address")
    if address is None:
        return None
    return FloatingAddress(
        id=identity,
        address=_canonical(address),
        fixed_address=_first_value(columns, "fixed_ip_address"),
        port=_first_value(columns, "port", "port_id"),
        router=_first_value(columns, "router", "router_id"),
        status=_json.get_lower(columns, "status"),
    )


def _subnet(columns: dict[str, Any], identity: str) -> Subnet | None:
    if "cidr" not in columns:
        return None
    return Subnet(
        id=identity,
        name=_json.get_str(columns, "name"),
        network=_json.get_str(columns, "network_id"),
        prefix=_json.get_str(columns, "cidr"),
        gateway=_json.get_str(columns, "gateway_ip"),
        dhcp=_json.get_bool(columns, "enable_dhcp"),
        routes=_routes(columns, "host_routes"),
        dns_servers=_json.get_strings(columns, "dns_nameservers"),
    )


def _routes(columns: dict[str, Any], name: str) -> list[HostRoute]:
    routes = _json.get_objects(columns, name)
    return [HostRoute(destination=_json.get_str(route, "destination"), gateway=_json.get_str(route, "nexthop")) for route in routes]


def _first_value(columns: dict[str, Any], *names: str) -> str | None:
    """The first non-empty column. The older client prints missing values as "", the newer one as None."""
    for name in names:
        value = _json.get_str(columns, name)
        if value and value != "None":
            return value
    return None


def _entry(columns: dict[str, Any], identity: str) -> Entry | None:
    return Entry(
        id=identity,
        name=_json.get_str(columns, "name"),
        status=_json.get_lower(columns, "status"),
        admin_up=_boolean(columns.get("state", columns.get("admin_state_up"))),
        mac=_json.get_lower(columns, "mac_address"),
        security_groups=_groups(columns.get("security_groups")),
        addresses=_addresses(columns.get("fixed_ip_addresses", columns.get("fixed_ips"))),
        agent_type=_json.get_str(columns, "agent_type"),
        host=_first_value(columns, "host", "binding:host_id"),
        network=_first_value(columns, "network_id"),
        kind=_first_value(columns, "device_owner", "provider:network_type"),
        alive=_boolean(columns.get("alive")),
        device=_first_value(columns, "device_id"),
        port_security=_json.get_bool(columns, "port_security_enabled"),
        mtu=_json.get_int(columns, "mtu"),
        address_pairs=_address_pairs(columns) if _has_list(columns, "allowed_address_pairs") else None,
        routes=_routes(columns, "routes") if _has_list(columns, "routes") else None,
        gateway_port=_first_value(columns, "gw_port_id"),
        snat=_json.get_bool(_json.get_object(columns, "external_gateway_info"), "enable_snat"),
    )


def _has_list(columns: dict[str, Any], name: str) -> bool:
    """Clients leave the column out, or print it as a text."""
    return name in columns and not isinstance(columns[name], str)


def _address_pairs(columns: dict[str, Any]) -> list[str]:
    addresses = (_json.get_str(pair, "ip_address") for pair in _json.get_objects(columns, "allowed_address_pairs"))
    return list(filter(None, addresses))


def _groups(value: Any) -> list[str] | None:
    """UUIDs, in a list or in a text."""
    return None if value is None else _UUID.findall(_as_text(value))


def _boolean(value: Any) -> bool | None:
    if isinstance(value, str):
        return _BOOLEANS.get(value.lower())
    return value if isinstance(value, bool) else None


def _addresses(value: Any) -> list[str] | None:
    """The addresses of a port: objects, or a text that holds them as JSON or as words."""
    if value is None:
        return None
    text = _as_text(value)
    return [_canonical(address) for address in _ADDRESS.findall(text) or _OLD_ADDRESS.findall(text)]


def _canonical(text: str) -> str:
    """An address in its shortest form, as Neutron writes it. MidoNet's copy writes IPv6 addresses in full."""
    try:
        return str(ipaddress.IPv6Address(text)) if ":" in text else text
    except ValueError:
        return text


def _as_text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)
