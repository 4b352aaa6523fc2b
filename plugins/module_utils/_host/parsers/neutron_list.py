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

import json
import re
from typing import Any, Callable, Dict, List, Optional, TypedDict, TypeVar

from ..annotated import Annotated
from . import _json
from ._lines import outcome
from ._parsed import Parsed


class Entry(TypedDict):
    """One Neutron object. Fields that its listing lacks are None."""

    id: str
    name: Optional[str]
    status: Optional[str]  # active, down, build, error
    admin_up: Optional[bool]
    mac: Optional[str]
    addresses: Optional[List[str]]
    security_groups: Optional[List[str]]
    agent_type: Optional[str]
    host: Optional[str]  # of an agent, or the one that a port is bound to
    network: Optional[str]
    kind: Optional[str]  # a port's device_owner, a network's type
    alive: Optional[bool]


class Rule(TypedDict):
    """One security group rule. None means "any" for protocol, ports and remote, and "not shown by this client" for direction."""

    id: Annotated[str, "UUID."]
    group: Annotated[Optional[str], "UUID of its group, or the name if the client prints names."]
    direction: Annotated[Optional[str], "ingress (to the port) or egress; null if not reported."]
    ether_type: Annotated[Optional[str], "ipv4 or ipv6."]
    protocol: Annotated[Optional[str], "IP protocol; null: any."]
    ports: Annotated[Optional[str], "First and last port as printed (22:22); null: any."]
    remote: Annotated[Optional[str], "The remote network; null: any."]
    remote_group: Annotated[Optional[str], "The remote security group."]


class FloatingAddress(TypedDict):
    """A floating address and its target, which is None if it is unassigned."""

    id: Annotated[str, "UUID."]
    address: Annotated[Optional[str], "The external address."]
    fixed_address: Annotated[Optional[str], "The associated fixed address, if any."]
    port: Annotated[Optional[str], "UUID of the port that has that address."]


T = TypeVar("T")
_SIGNS = {":-)": True, "xxx": False, "up": True, "down": False, "true": True, "false": False}
_ADDRESS = re.compile(r'"ip_address": *"([0-9a-fA-F.:]{2,45})"')
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_ERROR = re.compile(
    r".*\(HTTP [0-9]{3}\).*|Missing (?:value|parameter).*|.* is not an openstack command.*|Failed to discover .*|Unable to establish .*"
)
_OLD_ADDRESS = re.compile(r"ip_address='([0-9a-fA-F.:]{2,45})'")


def parse(text: str) -> Parsed[List[Entry]]:
    """Parse a list in order. A truncated list gives its complete entries."""
    return _listed(text, _entry)


def parse_rules(text: str) -> Parsed[List[Rule]]:
    """The rules of all security groups."""
    return _listed(text, _rule)


def parse_rules_of_groups(text: str) -> Parsed[List[List[Rule]]]:
    """The rules inside a list of security groups, one list per group."""
    return _listed(text, lambda columns, _identity: parse_rules(json.dumps(columns.get("security_group_rules") or [])).data)


def parse_floating(text: str) -> Parsed[List[FloatingAddress]]:
    """The floating addresses."""
    return _listed(text, _floating)


def _listed(text: str, convert: Callable[[Dict[str, Any], str], Optional[T]]) -> Parsed[List[T]]:
    """convert is given the columns by their names in one spelling, and the id."""
    if not text.strip():
        return outcome(text, [], False, [])
    found, not_read = _json.records(text)
    rows = [{name.lower().replace(" ", "_"): value for name, value in record.items()} for record in found]
    converted = [convert(row, row["id"]) for row in rows if isinstance(row.get("id"), str) and row["id"]]
    entries = [one for one in converted if one is not None]
    understood = _json.is_json(text) and (bool(entries) or not (found or not_read))
    return outcome(text, entries, understood, not_read, None if understood else _complaint(text))


def _complaint(text: str) -> Optional[str]:
    """The client's error message."""
    said = next((line for line in text.split("\n") if line.strip()), "").strip()
    return said[:300] if _ERROR.fullmatch(said) else None


def _rule(columns: Dict[str, Any], identity: str) -> Optional[Rule]:
    both = _word(columns, "port/protocol")  # "22/tcp", "icmp", "any"
    ports, _slash, protocol = both.rpartition("/") if both else (None, "", _word(columns, "ip_protocol", "protocol"))
    limits = ":".join(str(columns[name]) for name in ("port_range_min", "port_range_max") if columns.get(name) is not None)
    remote, group = (
        _word(columns, "ip_range", "remote_ip_prefix"),
        _word(columns, "remote_security_group", "remote_group", "remote_group_id"),
    )
    other_end, _bracket, kind = (_word(columns, "remote") or "").partition(" (")  # "10.0.0.0/8 (CIDR)", "web (group)", "any"
    if kind == "group)":
        group = other_end
    else:
        remote = remote or other_end or None
    ether_type = _word(columns, "ethertype")
    return Rule(
        id=identity,
        group=_word(columns, "security_group", "security_group_id"),
        direction=_word(columns, "direction"),
        ether_type=ether_type.lower() if ether_type else None,
        protocol=None if protocol in (None, "any") else protocol,
        ports=_word(columns, "port_range") or ports or limits or None,
        remote=None if remote == "any" else remote,
        remote_group=group,
    )


def _floating(columns: Dict[str, Any], identity: str) -> Optional[FloatingAddress]:
    address = _word(columns, "floating_ip_address")
    if address is None:
        return None
    return FloatingAddress(
        id=identity, address=address, fixed_address=_word(columns, "fixed_ip_address"), port=_word(columns, "port", "port_id")
    )


def _word(columns: Dict[str, Any], *names: str) -> Optional[str]:
    """The first non-empty column. The older client prints missing values as "", the newer one as None."""
    found = (_json.word(columns, name) for name in names)
    return next((word for word in found if word and word != "None"), None)


def _entry(columns: Dict[str, Any], identity: str) -> Optional[Entry]:
    mac, status = _json.word(columns, "mac_address"), _json.word(columns, "status")
    return Entry(
        id=identity,
        name=_json.word(columns, "name"),
        status=status.lower() if status else None,
        admin_up=_truth(columns.get("state", columns.get("admin_state_up"))),
        mac=mac.lower() if mac else None,
        security_groups=_groups(columns.get("security_groups")),
        addresses=_addresses(columns.get("fixed_ip_addresses", columns.get("fixed_ips"))),
        agent_type=_json.word(columns, "agent_type"),
        host=_word(columns, "host", "binding:host_id"),
        network=_word(columns, "network_id"),
        kind=_word(columns, "device_owner", "provider:network_type"),
        alive=_truth(columns.get("alive")),
    )


def _groups(value: Any) -> Optional[List[str]]:
    """UUIDs, in a list or in a text."""
    return None if value is None else _UUID.findall(value if isinstance(value, str) else json.dumps(value))


def _truth(value: Any) -> Optional[bool]:
    return value if isinstance(value, bool) else _SIGNS.get(value.lower()) if isinstance(value, str) else None


def _addresses(value: Any) -> Optional[List[str]]:
    """The addresses of a port: objects, or a text that holds them as JSON or as words."""
    if value is None:
        return None
    text = value if isinstance(value, str) else json.dumps(value)
    return _ADDRESS.findall(text) or _OLD_ADDRESS.findall(text)
