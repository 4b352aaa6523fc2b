# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sort the hosts that the API knows into the five groups, and choose an address for each."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypedDict

from ..network import ip
from .client import ApiError, Client

# The addresses of a name; empty if it has none.
Resolve = Callable[[str], list[str]]

# A name is chosen by whoever runs an agent. Anything else could be read as a pattern, a template or an option of ssh.
_PLAIN_NAME = re.compile(r"\w[\w.-]*", re.ASCII)
# By group: where the central configuration lists its servers.
_SERVER_SETTINGS = {"zookeeper": ("zookeeper", "zookeeper_hosts"), "cassandra": ("cassandra", "servers")}


class Host(TypedDict):
    """Plain data, so that it can be cached. A server without an agent has no ID."""

    name: str
    groups: list[str]
    address: str | None
    id: str | None
    alive: bool | None
    addresses: list[str]


def discover(client: Client, resolve: Resolve) -> list[Host]:
    """All hosts of the cloud: those with an agent first, then the other API, ZooKeeper and Cassandra servers. Raises ApiError."""
    agents = client.objects("/hosts", "Host-v3", "Host-v2")
    ports = client.objects("/ports", "Port-v3", "Port-v2")
    api_address = next(iter(resolve(client.server)), None)
    hosts = _agents(agents, ports, api_address)
    servers = {"api": [client.server], **_configured_servers(client, hosts)}
    for group, names in servers.items():
        for name in names:
            _server(hosts, name, resolve)["groups"].append(group)
    return hosts


def _agents(agents: Iterable[Mapping[str, Any]], ports: list[dict[str, Any]], api_address: str | None) -> list[Host]:
    with_uplink = {str(port.get("hostId")) for port in ports if _is_uplink(port)}
    with_vms = {str(port.get("hostId")) for port in ports if "Bridge" in str(port.get("type"))}
    hosts: dict[str, Host] = {}
    # A host that was reinstalled is listed twice under one name. The entry that is alive comes last, and wins.
    for agent in sorted(agents, key=lambda agent: agent.get("alive") is True):
        host_id = str(agent.get("id"))
        name = next((text for text in (str(agent.get("name") or ""), host_id) if _PLAIN_NAME.fullmatch(text)), None)
        if name is None:
            continue
        groups = ["gateway"] if host_id in with_uplink else []
        if host_id in with_vms or not groups:
            groups.append("compute")
        addresses = _usable(agent.get("addresses"))
        address = max(addresses, key=lambda own: _shared_bits(own, api_address), default=None)
        hosts[name] = Host(name=name, groups=groups, address=address, id=host_id, alive=agent.get("alive") is True, addresses=addresses)
    return sorted(hosts.values(), key=lambda host: host["name"])


def _is_uplink(port: Mapping[str, Any]) -> bool:
    """Whether it is a router port that is bound to a host, other than the port of a service container."""
    return "Router" in str(port.get("type")) and bool(port.get("hostId")) and not port.get("serviceContainerId")


def _usable(listed: object) -> list[str]:
    """IPv4 addresses that another host could connect to. Up to 2015.06 they begin with a slash."""
    usable = []
    for text in listed if isinstance(listed, list) else ():
        address = ip.address_or_none(str(text).lstrip("/"))
        if address is not None and address.version == 4 and not address.is_loopback() and not address.is_link_local():
            usable.append(str(address))
    return usable


def _shared_bits(address: str, other: str | None) -> int:
    """How many leading bits two IPv4 addresses share. The address closest to the API's is probably on the management network."""
    number, other_number = ip.ipv4(address), ip.ipv4(other or "")
    if number is None or other_number is None:
        return 0
    return ip.IPV4_BITS - (number ^ other_number).bit_length()


def _configured_servers(client: Client, hosts: list[Host]) -> dict[str, list[str]]:
    """By group, the servers in an agent's central configuration. Only 5.x serves it, and nothing else of it is kept."""
    agent = max(hosts, key=lambda host: bool(host["alive"]), default=None)
    if agent is None or not _PLAIN_NAME.fullmatch(str(agent["id"])):
        return {}
    try:
        settings = client.text(f"/conf/runtime/{agent['id']}", "text/plain")
    except ApiError as error:
        if error.status is None:
            raise
        return {}
    return {group: _server_names(_setting(settings, *path)) for group, path in _SERVER_SETTINGS.items()}


def _setting(settings: str, section: str, key: str) -> str:
    """The string value of section.key, or "". The text looks like JSON indented by four, but HOCON's ${references} make it invalid."""
    _before, _heading, rest = settings.partition(f'\n    "{section}" : {{')
    block = rest.partition("\n    }")[0]
    match = re.search(rf'^ {{8}}"{key}" : "([^"]*)"', block, re.MULTILINE)
    return match[1] if match else ""


def _server_names(setting: str) -> list[str]:
    """The host names in a setting such as "a:2181,b:2181". Loopback is left out, because it is only the default."""
    names = [server.strip().partition(":")[0] for server in setting.split(",")]
    is_loopback = re.compile(r"localhost|127\.[\d.]+").fullmatch
    return [name for name in dict.fromkeys(names) if _PLAIN_NAME.fullmatch(name) and not is_loopback(name)]


def _server(hosts: list[Host], name: str, resolve: Resolve) -> Host:
    """The host that has this name or address. It is added if there is none."""
    addresses = resolve(name)
    for host in hosts:
        if host["name"] == name or not set(addresses).isdisjoint(host["addresses"]):
            return host
    hosts.append(Host(name=name, groups=[], address=None, id=None, alive=None, addresses=addresses))
    return hosts[-1]
