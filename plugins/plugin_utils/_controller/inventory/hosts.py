# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sort the hosts that the API knows into the five groups, and choose an address for each."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypedDict

from ..network import ip
from ..network.service_ports import service_role
from .client import ApiError, Client

# Resolves a host name to its addresses, or to an empty list.
Resolve = Callable[[str], list[str]]

# Agents choose their own names, so only plain ones are accepted. Others could act as a host pattern, a template or an ssh option.
_SAFE_NAME = re.compile(r"\w[\w.-]*", re.ASCII)
# The (section, key) in MidoNet's central configuration that lists each group's servers.
_SERVER_SETTINGS = {"zookeeper": ("zookeeper", "zookeeper_hosts"), "cassandra": ("cassandra", "servers")}


class Host(TypedDict):
    """A discovered host, as plain data so that it can be cached. `id` and `alive` are None for a server without an agent."""

    name: str
    groups: list[str]
    address: str | None
    id: str | None
    alive: bool | None
    addresses: list[str]


def discover(client: Client, resolve: Resolve) -> list[Host]:
    """Discover the cloud's hosts through the API, and assign them to inventory groups.

    Returns:
        The hosts with an agent, followed by any other API, ZooKeeper and Cassandra servers.

    Raises:
        ApiError: A request failed.
    """
    agents = client.objects("/hosts", "Host-v3", "Host-v2")
    ports = client.objects("/ports", "Port-v3", "Port-v2")
    api_address = next(iter(resolve(client.server)), None)
    hosts = _agent_hosts(agents, ports, api_address)
    servers = {"api": [client.server], **_configured_servers(client, hosts)}
    for group, names in servers.items():
        for name in names:
            _find_or_add_host(hosts, name, resolve)["groups"].append(group)
    return hosts


def _agent_hosts(agents: Iterable[Mapping[str, Any]], ports: list[dict[str, Any]], api_address: str | None) -> list[Host]:
    """Convert the API's host objects into inventory hosts, sorted by name.

    A host with a bound router port is a gateway. A host with a bound bridge port, or with neither, is a compute host. A name that is unsafe
    for Ansible is replaced by the host's ID. The host's address closest to `api_address` is chosen for connecting to it, because that is
    probably on the management network.
    """
    with_uplink = {str(port.get("hostId")) for port in ports if _is_uplink(port)}
    with_vms = {str(port.get("hostId")) for port in ports if "Bridge" in str(port.get("type"))}
    hosts: dict[str, Host] = {}
    # A host that was reinstalled is listed twice under one name. The entry that is alive comes last, and wins.
    for agent in sorted(agents, key=lambda agent: agent.get("alive") is True):
        host_id = str(agent.get("id"))
        name = str(agent.get("name") or "")
        if not _SAFE_NAME.fullmatch(name):
            name = host_id
        if not _SAFE_NAME.fullmatch(name):
            continue
        groups = ["gateway"] if host_id in with_uplink else []
        if host_id in with_vms or not groups:
            groups.append("compute")
        addresses = _usable_addresses(agent.get("addresses"))
        address = max(addresses, key=lambda candidate: _shared_bits(candidate, api_address), default=None)
        hosts[name] = Host(name=name, groups=groups, address=address, id=host_id, alive=agent.get("alive") is True, addresses=addresses)
    return sorted(hosts.values(), key=lambda host: host["name"])


def _is_uplink(port: Mapping[str, Any]) -> bool:
    """Return whether a port from the API is a router port that is bound to a host, and that none of MidoNet's services uses."""
    is_bound_router_port = "Router" in str(port.get("type")) and bool(port.get("hostId"))
    return is_bound_router_port and not service_role(str(port.get("id")), port.get("interfaceName"), port.get("serviceContainerId"))


def _usable_addresses(addresses: object) -> list[str]:
    """Return the IPv4 addresses in an API host's `addresses` field to which another host could connect.

    Up to MidoNet 2015.06, each address begins with a slash.
    """
    if not isinstance(addresses, list):
        return []
    usable = []
    for text in addresses:
        address = ip.address_or_none(str(text).lstrip("/"))
        if address is not None and address.version == 4 and not address.is_loopback() and not address.is_link_local():
            usable.append(str(address))
    return usable


def _shared_bits(address: str, other: str | None) -> int:
    """Count the leading bits that two IPv4 addresses have in common, returning 0 if either is not an IPv4 address."""
    number, other_number = ip.ipv4(address), ip.ipv4(other or "")
    if number is None or other_number is None:
        return 0
    return ip.IPV4_BITS - (number ^ other_number).bit_length()


def _configured_servers(client: Client, hosts: list[Host]) -> dict[str, list[str]]:
    """Fetch the names of the ZooKeeper and Cassandra servers from the central configuration of an agent, preferably a live one.

    Nothing else from the configuration is kept.

    Returns:
        The names by inventory group. Empty if there is no agent or the API returns an HTTP error, as only 5.x serves the configuration.

    Raises:
        ApiError: The API did not respond.
    """
    agent = max(hosts, key=lambda host: bool(host["alive"]), default=None)
    if agent is None or not _SAFE_NAME.fullmatch(str(agent["id"])):
        return {}
    try:
        settings = client.text(f"/conf/runtime/{agent['id']}", "text/plain")
    except ApiError as error:
        if error.status is None:  # no HTTP response at all
            raise
        return {}
    return {group: _server_names(_find_setting(settings, section, key)) for group, (section, key) in _SERVER_SETTINGS.items()}


def _find_setting(settings: str, section: str, key: str) -> str:
    """Extract the string value of section.key from an agent's runtime configuration, or return "" if it is missing.

    The text looks like JSON indented by four spaces, but cannot be parsed as JSON because it contains HOCON's ${references}.
    """
    _before, _heading, rest = settings.partition(f'\n    "{section}" : {{')
    block = rest.partition("\n    }")[0]
    match = re.search(rf'^ {{8}}"{key}" : "([^"]*)"', block, re.MULTILINE)
    return match[1] if match else ""


def _server_names(setting: str) -> list[str]:
    """Return the distinct, safe host names in a setting such as "a:2181,b:2181".

    Loopback is left out, because it is merely the setting's default.
    """
    names = [server.strip().partition(":")[0] for server in setting.split(",")]
    is_loopback = re.compile(r"localhost|127\.[\d.]+").fullmatch
    return [name for name in dict.fromkeys(names) if _SAFE_NAME.fullmatch(name) and not is_loopback(name)]


def _find_or_add_host(hosts: list[Host], name: str, resolve: Resolve) -> Host:
    """Return the host that has this name or an address to which it resolves, appending a new host to `hosts` if none does."""
    addresses = resolve(name)
    for host in hosts:
        if host["name"] == name or not set(addresses).isdisjoint(host["addresses"]):
            return host
    hosts.append(Host(name=name, groups=[], address=None, id=None, alive=None, addresses=addresses))
    return hosts[-1]
