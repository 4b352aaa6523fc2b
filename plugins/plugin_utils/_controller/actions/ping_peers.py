# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the addresses that ping_info sends to, for peers that are given as addresses, or as hosts or groups of the inventory."""

from __future__ import annotations

import socket
from collections.abc import Iterable, Mapping
from typing import Any, Literal, TypedDict

from msgspec import Struct

from ..network import ip
from ..run.errors import UserError
from ..run.options import Template
from ..schema import did_you_mean
from ..topology.endpoints.resolve import host_key
from ..topology.model import Host, Topology


class Given(Struct, frozen=True):
    """A peer as the user gave it: an address, or an inventory host with the address or DNS name that Ansible connects to."""

    name: str | None
    address: str


class Peer(TypedDict):
    """An entry of the return value `peers`."""

    name: str | None
    address: str
    origin: Literal["given", "tunnel_zone", "inventory"]


def expand(peers: Iterable[str], task_vars: Mapping[str, Any], template: Template) -> list[Given]:
    """Return the peers, with each group replaced by its hosts other than the task's own.

    Raises:
        UserError: There are no peers, or one is not an address and not in the inventory.
    """
    words = [str(peer).strip() for peer in peers]
    if not words:
        raise UserError("ping_info: peers is empty")
    groups = task_vars.get("groups", {})
    hosts = set(groups.get("all", ()))
    given = []
    for word in words:
        if ip.is_ipv4_address(word):
            given.append(Given(None, word))
        elif word in hosts or word in groups:
            names = [word] if word in hosts else [name for name in groups[word] if name != task_vars["inventory_hostname"]]
            given += [Given(str(name), str(template(task_vars["hostvars"][name].get("ansible_host", name)))) for name in names]
        else:
            hint = did_you_mean(word, [*sorted(hosts), *groups])
            raise UserError(f"ping_info: peers: {word!r} is not an IPv4 address, or a host or group of the inventory{hint}")
    return list(dict.fromkeys(given))


def locate(peer: Given, topology: Topology, own_id: str | None) -> Peer:
    """Return a peer's tunnel address, or else its address in the inventory.

    A zone that the peer shares with the pinging host, whose ID in NSDB is `own_id`, is preferred.

    Raises:
        UserError: The peer has no usable address.
    """
    if peer.name is None:
        return Peer(name=None, address=peer.address, origin="given")
    host_ids = {host.id for host in _hosts_in_nsdb(peer.name, peer.address, topology)}
    zones = [zone.members.known for zone in topology.zones.values() if zone.type != "vtep"]
    zones.sort(key=lambda members: all(member.host_id != own_id for member in members))
    for members in zones:
        for member in members:
            if member.host_id in host_ids and member.address:
                return Peer(name=peer.name, address=member.address, origin="tunnel_zone")
    return Peer(name=peer.name, address=_inventory_address(peer), origin="inventory")


def _hosts_in_nsdb(name: str, address: str, topology: Topology) -> list[Host]:
    """Return the hosts with this name, or else with this address. A reinstalled host may have left a dead one behind."""
    hosts = topology.hosts.values()
    same_name = [host for host in hosts if host.name == name] or [host for host in hosts if host_key(host.name) == host_key(name)]
    found = same_name or [host for host in hosts if address in host.addresses and not ip.is_loopback(address)]
    return [host for host in found if host.alive] or found


def _inventory_address(peer: Given) -> str:
    """Resolve the peer's address on the controller, as Ansible does to connect to it."""
    try:
        address = socket.gethostbyname(peer.address)
    except OSError, UnicodeError:
        address = ""
    if not address or ip.is_loopback(address):  # as of a forwarded SSH port
        raise UserError(
            f"ping_info: peers: {peer.name} has no known tunnel address, and other hosts cannot ping {peer.address}: give its address"
        )
    return address
