# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command that lets a service's packets pass ahead of the rule that stops them."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ...network import ip
from ..index import Fleet
from .packet_matches import FirstPacket

_MOST_NETWORKS = 6  # more do not make a command that anybody reads before pasting it
# "CHAIN" or "TABLE CHAIN" of iptables, "FAMILY TABLE CHAIN" of nftables. The names come from a host and go into a shell.
_CHAIN = re.compile(r"\w[\w.-]*(?: \w[\w.-]*){0,2}", re.ASCII)
# Newer releases of firewalld lock their table.
_FIREWALLD_TABLE = "inet firewalld "


def networks_with(fleet: Fleet, addresses: Iterable[str]) -> set[str]:
    """The networks in which the hosts of the inventory have these addresses. Any other IPv4 address stands for itself."""
    networks = set()
    for address in addresses:
        owner = fleet.by_name.get(fleet.named(address))
        lengths = [own.prefix_length for own in owner.sources if own.address == address] if owner else []
        if ip.ipv4(address) is not None:
            networks.add(ip.subnet(address, max(lengths, default=ip.IPV4_BITS)))
    return networks


def accept_command(chain: str, packet: FirstPacket, networks: Collection[str]) -> str | None:
    """An iptables or nft command that puts an accept rule first in the chain; None if no safe one is known.

    networks  where incoming packets may come from. A port is never opened to everybody.
    """
    if not _CHAIN.fullmatch(chain) or chain.startswith(_FIREWALLD_TABLE):
        return None
    sources = [] if packet.outgoing else sorted(networks)
    if not packet.outgoing and not 0 < len(sources) <= _MOST_NETWORKS:
        return None
    *table, name = chain.split()
    if len(table) > 1:
        return _nft_command(chain, packet, sources)
    return _iptables_command(table, name, packet, sources)


def _iptables_command(table: list[str], chain: str, packet: FirstPacket, sources: list[str]) -> str:
    words = ["iptables"]
    if table:
        words += ["-t", *table]
    words += ["-I", chain]
    if sources:
        words += ["-s", ",".join(sources)]
    words += ["-p", packet.protocol]
    if packet.port:
        words += ["--dport", str(packet.port)]
    return " ".join([*words, "-j", "ACCEPT"])


def _nft_command(chain: str, packet: FirstPacket, sources: list[str]) -> str:
    words = ["insert", "rule", chain]
    if sources:
        words.append(f"ip saddr {{ {', '.join(sources)} }}")
    words.append(f"{packet.protocol} dport {packet.port}" if packet.port else f"ip protocol {packet.protocol}")
    return f"nft '{' '.join(words)} accept'"
