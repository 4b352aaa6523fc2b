# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Devices outside the fleet that answer for an address of a host, from the neighbour tables of the others."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ...network.ip import is_everywhere
from .....module_utils._host.underlay.ip_neigh import Neighbour
from ..hosts import is_shared
from ..index import Fleet

_NULL_MAC = "00:00:00:00:00:00"


def unknown_nics(fleet: Fleet) -> dict[str, str]:
    """Hardware addresses that no host has, by the IPv4 address they answer for.

    Only interfaces that also lead to a fleet host count, because addresses may be reused elsewhere. A device that answers for several
    addresses is assumed to use proxy ARP.
    """
    known_macs = {_NULL_MAC}.union(mac for host in fleet.hosts for mac in host.macs)
    addresses_by_mac: dict[str, set[str]] = {}
    mac_by_address: dict[str, str] = {}
    for host in fleet.hosts:
        neighbours = host.neighbours
        fleet_links = _links_to_fleet(neighbours, known_macs)
        for neighbour in neighbours:
            address = neighbour["address"]
            mac = neighbour["mac"]
            if not mac or mac in known_macs:
                continue
            already_found = mac_by_address.get(address) == mac
            if already_found or is_shared(host, address, neighbour["link"] or ""):
                continue
            addresses_by_mac.setdefault(mac, set()).add(address)
            # An older entry may be of a card that was replaced.
            if neighbour["state"] == "REACHABLE" and neighbour["link"] in fleet_links:
                mac_by_address[address] = mac
    return {address: mac for address, mac in mac_by_address.items() if len(addresses_by_mac[mac]) == 1}


def _links_to_fleet(neighbours: Iterable[Neighbour], known_macs: Collection[str]) -> set[str | None]:
    """The interfaces on which a host of the fleet is a neighbour."""
    links = set()
    for neighbour in neighbours:
        if neighbour["mac"] in known_macs and not is_everywhere(neighbour["address"], neighbour["link"] or ""):
            links.add(neighbour["link"])
    return links
