# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Devices outside the fleet that answer for an address of a host, from the neighbour tables of the others."""

from __future__ import annotations

from ..hosts import Fleet, is_everywhere, is_shared


def unknown_cards(fleet: Fleet) -> dict[str, str]:
    """Hardware addresses that no host has, by the IPv4 address they answer for.

    Only interfaces that also lead to a fleet host count, because addresses may be reused elsewhere. A device that answers for several
    addresses is assumed to use proxy ARP.
    """
    known = {"00:00:00:00:00:00"}.union(mac for host in fleet.hosts for mac in host.facts["macs"])
    answered: dict[str, set[str]] = {}
    reachable: dict[str, str] = {}
    for host in fleet.hosts:
        rows = host.facts["neighbours"] or ()
        to_hosts = {row["link"] for row in rows if row["mac"] in known and not is_everywhere(row["address"], row["link"] or "")}
        for row in rows:
            address, mac = row["address"], row["mac"]
            if mac and mac not in known and reachable.get(address) != mac and not is_shared(host, row):
                answered.setdefault(mac, set()).add(address)
                # An older entry may be of a card that was replaced.
                if row["state"] == "REACHABLE" and row["link"] in to_hosts:
                    reachable[address] = mac
    return {address: mac for address, mac in reachable.items() if len(answered[mac]) == 1}
