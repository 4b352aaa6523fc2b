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
from typing import Any, Dict

from . import _json
from ._lines import MAX_ERROR_LENGTH, outcome
from ._parsed import Parsed

Columns = Dict[str, Any]

_API_NAMES = {"state": "admin_state_up", "fixed_ip_addresses": "fixed_ips"}
# Where a client prints one of these as a text, it counts as not reported.
_NESTED_COLUMNS = ("routes", "allowed_address_pairs", "host_routes", "dns_nameservers", "external_gateway_info")
_BOOLEANS = {":-)": True, "xxx": False, "up": True, "down": False, "true": True, "false": False}
_ADDRESS = re.compile(r'"ip_address": *"([0-9a-fA-F.:]{2,45})"')
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_ERROR = re.compile(
    r".*\(HTTP [0-9]{3}\).*|Missing (?:value|parameter).*|.* is not an openstack command.*|Failed to discover .*|Unable to establish .*"
)
_OLD_ADDRESS = re.compile(r"ip_address='([0-9a-fA-F.:]{2,45})'")


def parse(text: str) -> Parsed[list[Columns]]:
    """Each object that has an ID, with its values in the form of Neutron's API. A truncated list gives its complete entries."""
    if not text.strip():
        return outcome(text, [], False, [])
    records, not_read = _json.records(text)
    entries = [_with_api_values(columns) for columns in map(_with_api_names, records) if _json.get_str(columns, "id")]
    is_empty_list = not records and not not_read
    if _json.is_json(text) and (entries or is_empty_list):
        return outcome(text, entries, True, not_read)
    return outcome(text, entries, False, not_read, _client_error(text))


def _client_error(text: str) -> str | None:
    first_line = text.lstrip().partition("\n")[0].rstrip()
    return first_line[:MAX_ERROR_LENGTH] if _ERROR.fullmatch(first_line) else None


def _with_api_names(record: Columns) -> Columns:
    """Spell the columns as the API does: "MAC Address" becomes "mac_address"."""
    spelled = {name.lower().replace(" ", "_"): value for name, value in record.items()}
    return {_API_NAMES.get(name, name): value for name, value in spelled.items()}


def _with_api_values(columns: Columns) -> Columns:
    entry: Columns = {}
    for name, value in columns.items():
        entry.update(_api_fields(name, value))
    return entry


def _api_fields(name: str, value: Any) -> Columns:
    """The API's fields that one column stands for. Clients print flags as words, lists as texts, and two fields in one column."""
    if value is None:
        return {name: [] if name in ("routes", "allowed_address_pairs") else None}
    if name == "fixed_ips":
        addresses = _ADDRESS.findall(_as_text(value)) or _OLD_ADDRESS.findall(_as_text(value))
        return {name: [{"ip_address": address} for address in addresses]}
    if name == "security_groups":
        return {name: _UUID.findall(_as_text(value))}
    return _fields_in_text(name, value) if isinstance(value, str) else {name: value}


def _fields_in_text(name: str, text: str) -> Columns:
    if name in _NESTED_COLUMNS or (text == "None" and name != "name"):
        return {}
    if name in ("admin_state_up", "alive"):
        return {name: _BOOLEANS.get(text.lower())}
    if name == "port/protocol":  # "22/tcp", "icmp", "any"
        ports, _slash, protocol = text.rpartition("/")
        return {"port_range": ports, "protocol": protocol}
    if name == "remote":  # "10.0.0.0/8 (CIDR)", "web (group)", "any"
        remote, _bracket, kind = text.partition(" (")
        return {"remote_group_id" if kind == "group)" else "remote_ip_prefix": remote}
    return {name: text}


def _as_text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)
