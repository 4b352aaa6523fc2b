# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the metadata proxy that each agent can run for its VMs since MidoNet 5.0.

The agent redirects the VMs' requests to its interface `metadata`, accepts them on 169.254.169.254:9697, and forwards them to Nova.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Annotated
from urllib.parse import urlsplit

from ...network import ip
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .bindings import Purposes


class MetadataProxy(HostEntry, kw_only=True):
    """The state of one agent's metadata proxy."""

    enabled: Annotated[bool | None, "The agent is set to serve metadata."] = None
    enabled_hosts: Annotated[int, "Compute hosts on which it is enabled (count)."]
    disabled_hosts: Annotated[int, "Compute hosts on which it is not (count)."]
    agent_running: Annotated[bool | None, "The agent is running."] = None
    link_exists: Annotated[bool | None, "The host has the interface `metadata`."] = None
    link_up: Annotated[bool | None, "That interface is administratively up."] = None
    has_address: Annotated[bool | None, "It has the address 169.254.169.254."] = None
    listens: Annotated[bool | None, "A program listens on the proxy's port."] = None
    address_was_set: Annotated[bool | None, "A program replaced the interface's MAC address, which the agent reads only once."] = None
    unanswered: Annotated[int | None, "Packets that the interface has received, if the host has answered no VM; else 0 (count)."] = None
    keeps_neighbours: Annotated[bool | None, "The neighbour table is so small that the kernel drops no old entry."] = None
    new_packets: Annotated[int | None, "Packets that it received between the two samples (count)."] = None
    nova_server: Annotated[str | None, "Nova's metadata API as address:port."] = None
    address: Annotated[str | None, "Its address alone."] = None
    nova_is_local: Annotated[bool | None, "That address is the host's own loopback, as it is by default."] = None
    nova_probe_lost: Annotated[bool, "This host's connection timed out, but those of all other hosts were accepted."] = False
    nova_result: Annotated[str | None, "The result of connecting to it, such as open, refused or timeout; null if not tried."] = None


INTERFACE = "metadata"
NETWORK = "169.254.0.0/16"  # the agent gives each VM a source address from this range for its requests
ADDRESS = "169.254.169.254"
TYPICAL_CLIENT_ADDRESS = "169.254.0.5"
PORT = 9697

_EVIDENCE = ("agent.settings", "underlay.ip_link", "underlay.ip_addr", "underlay.sockets")
_SCHEME_PORTS = {"http": 80, "https": 443}
_FIRST_CLIENT_PORT = 4  # the datapath's port whose VM gets the first address
_SMALL_NEIGHBOUR_TABLE = 64  # half of the kernel's gc_thresh1, which also counts hidden entries and those of other namespaces


@fleet_fact("metadata_proxies")
def build_metadata_proxies(fleet: Fleet) -> Built[Iterable[MetadataProxy]]:
    """List the metadata proxy of every compute host, enabled or not."""
    hosts = fleet.in_group("compute")
    states = enabled_states(hosts)
    enabled_hosts = states.count(True)
    disabled_hosts = states.count(False)
    results = Counter(host.facts["metadata"]["nova_result"] for host in hosts if host.facts["metadata"])
    # One timeout while all other hosts connect may be just a lost probe.
    all_others_connected = results.keys() - {None, "timeout"} == {"open"}
    has_single_timeout = results["timeout"] == 1 and all_others_connected
    proxies = []
    for host, enabled in zip(hosts, states, strict=True):
        proxy = MetadataProxy(host=host.name, enabled=enabled, enabled_hosts=enabled_hosts, disabled_hosts=disabled_hosts)
        if enabled:
            _add_interface(proxy, host)
            _add_services(proxy, host)
        elif enabled is None:
            proxy.reason = host.collection_error("agent") or "the agent's own settings could not be read from mn-conf"
        proxy.nova_probe_lost = has_single_timeout and proxy.nova_result == "timeout"
        proxies.append(proxy)
    return proxies, about(evidence=_EVIDENCE)


@intermediate("metadata_clients")
def find_metadata_clients(fleet: Fleet, purposes: Purposes) -> Mapping[str, Mapping[str, str]]:
    """Return {host: {UUID of a VM's port: the address from which the proxy sees its requests}} for the hosts that serve metadata.

    The agent derives the address from the tap's number in the datapath (its AddressManager). A VM without a known number is left out.
    """
    hosts = filter(is_enabled, fleet.in_group("compute"))
    numbers = {host.name: {port["name"]: port["number"] for port in host.datapath["ports"] or ()} for host in hosts}
    clients: dict[str, dict[str, str]] = {name: {} for name in numbers}
    taps = (binding for binding, purpose in purposes.items() if purpose == "vm" and binding.host in numbers)
    for number, binding in sorted((numbers[tap.host].get(tap.interface, 0), tap) for tap in taps):
        if number >= _FIRST_CLIENT_PORT:
            high, low = divmod(number - _FIRST_CLIENT_PORT + 1, 256)
            clients[binding.host][binding.port] = f"169.254.{high}.{low}"
    return clients


def is_enabled(host: Host) -> bool | None:
    """Return whether the agent is configured to serve metadata, which requires MidoNet 5.0 or later.

    If its settings are unknown, return True if the metadata interface exists, and otherwise None.
    """
    if host.info["generation"] == "legacy":
        return False
    settings = host.agent["settings"]
    if settings and settings["of_host"] and host.is_complete("agent", "agent.settings"):
        return settings["metadata_enabled"]
    return True if host.link(INTERFACE) else None


def enabled_states(hosts: Sequence[Host]) -> list[bool | None]:
    """Return for each host, in order, whether its metadata proxy is enabled (None if unknown).

    If no host has it enabled, a host with unknown settings and no metadata interface counts as disabled.
    """
    states = list(map(is_enabled, hosts))
    if any(states):
        return states
    return [False if state is None and host.lacks_link(INTERFACE) else state for host, state in zip(hosts, states, strict=True)]


def nova_server(host: Host) -> str | None:
    """Return the agent's Nova metadata API as "address:port"; None if the proxy is disabled or its URL is unknown or invalid."""
    settings = host.agent["settings"]
    if not settings or not settings["metadata_enabled"] or not settings["nova_metadata_url"]:
        return None
    try:
        url = urlsplit(settings["nova_metadata_url"])
        port = url.port or _SCHEME_PORTS.get(url.scheme)
    except ValueError:
        return None
    return f"{url.hostname}:{port}" if url.hostname and port else None


def new_packets(host: Host) -> int | None:
    """Return how many packets VMs sent to the host's metadata proxy between the two counter samples; None if unknown."""
    link = host.link(INTERFACE)
    return link["delta"]["rx_packets"] if link and link["delta"] else None


def _add_interface(proxy: MetadataProxy, host: Host) -> None:
    """Fill in the state of the host's metadata interface, and whether the host has ever answered a VM on it.

    A missing neighbour entry proves that no VM was answered only if the table is too small for the kernel to evict entries.
    """
    link = host.link(INTERFACE)
    if link is None:
        proxy.link_exists = False if host.lacks_link(INTERFACE) else None
        return
    proxy.link_exists = True
    proxy.link_up = link["admin_up"]
    if host.collection_state("addresses") == "known":
        proxy.has_address = any(assigned["address"] == ADDRESS and assigned["link"] == INTERFACE for assigned in host.addresses)
    proxy.new_packets = new_packets(host)
    if host.collection_state("neighbours") == "known":
        # To answer a VM, the host has to resolve its address on this interface.
        has_answered = any(neighbour["link"] == INTERFACE for neighbour in host.neighbours)
        proxy.unanswered = 0 if has_answered else link["rx_packets"]
        proxy.keeps_neighbours = len(host.neighbours) < _SMALL_NEIGHBOUR_TABLE


def _add_services(proxy: MetadataProxy, host: Host) -> None:
    """Fill in whether the agent runs, whether its proxy listens, and whether it can connect to Nova's metadata API."""
    proxy.agent_running = host.agent["running"]
    proxy.listens = host.is_listening(PORT)
    if proxy.agent_running is None and proxy.listens:  # the proxy is a part of the agent
        proxy.agent_running = True
    if metadata := host.facts["metadata"]:
        proxy.address_was_set = metadata["address_was_set"]
        proxy.nova_result = metadata["nova_result"]
    server = nova_server(host)
    if server is None:
        return
    address, _colon, port = server.rpartition(":")
    proxy.nova_server = server
    proxy.address = address
    proxy.nova_is_local = ip.is_loopback(address)
    # If nothing listens on a local port, the result is known without the connection attempt of round 2.
    if proxy.nova_result is None and proxy.nova_is_local and host.is_listening(int(port)) is False:
        proxy.nova_result = "refused"
