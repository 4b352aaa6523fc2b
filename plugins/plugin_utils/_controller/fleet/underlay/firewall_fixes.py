# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command that admits a service's peers, for the tool that owns the rule which stops them."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from ...network import ip
from ...topology.model import group_by
from ..agent import metadata
from ..hosts import Host
from .packet_filter import FilterResult, chain_names, source_classes, verdict_of
from .packet_matches import FirstPacket
from .required_traffic import RequiredTraffic, networks_of
from .routing import egress

_PLACEHOLDER = "ADDRESSES"
_MAX_ADDRESSES = 12  # more are merged into networks
_MAX_NETWORKS = 100  # more do not make a line that can be pasted
# "CHAIN" or "TABLE CHAIN" of iptables, "FAMILY TABLE CHAIN" of nftables. The names come from a host and go into a shell.
_CHAIN = re.compile(r"\w[\w.-]*(?: \w[\w.-]*){0,2}", re.ASCII)
_FIREWALLD_TABLE = "inet firewalld "
_ZONE_CHAIN = re.compile(rf"(?P<prefix>{_FIREWALLD_TABLE}filter_|)IN_(?P<zone>[\w-]+)", re.ASCII)
_FIRST_PRIORITY = -32768


class Fix(Struct, frozen=True):
    """A command that lets traffic pass."""

    command: str
    is_permanent: bool
    has_placeholder: bool
    gap: str  # why it may not cover all peers


class _InsertionPoint(Struct, frozen=True):
    """Where an accept rule belongs."""

    tool: Literal["iptables", "nft", "firewalld", "ufw"]
    name: str = ""  # of the chain, or of firewalld's zone
    overrules: bool = False  # it must precede a rule of firewalld or ufw that denies the traffic


def fix_for(host: Host, firewall: Firewall, service: RequiredTraffic) -> Fix | None:
    """Return the fix for traffic that the firewall stops; None if no safe one is known. It never opens a port to everybody."""
    networks = list(networks_of(host))
    chains = chain_names(firewall)
    by_place: dict[_InsertionPoint, list[str]] = {}
    for packet, addresses in _packets(host, firewall, service):
        verdict = verdict_of(firewall, packet, networks)
        if verdict.outcome == "accept":
            continue
        places = _places(verdict, chains)
        if not places:
            return None
        for point in places:
            by_place.setdefault(point, []).extend(addresses)
    return _write_fix(service, by_place) if by_place else None


def _packets(host: Host, firewall: Firewall, service: RequiredTraffic) -> Iterator[tuple[FirstPacket, list[str]]]:
    """Yield one packet for each group of peers that the rules treat alike, with their addresses."""
    packet = service.packet
    if not service.peers.addresses:
        yield packet, []
    for alike in source_classes(firewall, service.peers.addresses):
        by_link = {packet.link: alike} if packet.link else group_by(alike, lambda address: egress(host, address).link)
        for link, addresses in by_link.items():
            yield replace(packet, source=addresses[0], link=link), addresses


# --- who owns the rule


def _places(verdict: FilterResult, chains: Collection[str]) -> list[_InsertionPoint]:
    """Find where to accept a stopped packet. firewalld or ufw can do so only if the packet gets as far as their chains."""
    if not _CHAIN.fullmatch(verdict.chain):
        return []
    table = _table(verdict.chain)
    visited = sorted(chain for chain in verdict.visited if _table(chain) == table)
    zones = [point for chain in visited if (point := _zone(chain, verdict.chain, chains))]
    # Newer releases of firewalld lock their table.
    if zones or verdict.chain.startswith(_FIREWALLD_TABLE):
        return zones
    if "ufw-user-input" in visited or "ufw-user-output" in visited:
        return [_InsertionPoint("ufw", overrules=verdict.chain.startswith("ufw-user-"))]
    return [_InsertionPoint("nft" if " " in table else "iptables", verdict.chain)]


def _table(chain: str) -> str:
    return chain.rpartition(" ")[0]


def _zone(chain: str, stopping_chain: str, chains: Collection[str]) -> _InsertionPoint | None:
    """Return the zone of firewalld that begins with this chain, if a rule in it can let the packet pass."""
    match = _ZONE_CHAIN.fullmatch(chain)
    if match is None:
        return None
    prefix, zone = match.groups()
    # The input chains of policies are named alike, but have no counterpart for forwarding. Before 1.0, that was FWDI.
    if not any(f"{prefix}{forward}_{zone}_allow" in chains for forward in ("FWD", "FWDI")):
        return None
    overrules = stopping_chain in (f"{chain}_pre", f"{chain}_deny")
    has_priorities = f"{chain}_pre" in chains
    return _InsertionPoint("firewalld", zone, overrules) if has_priorities or not overrules else None


# --- the commands


def _write_fix(service: RequiredTraffic, by_place: dict[_InsertionPoint, list[str]]) -> Fix:
    packet = service.packet
    gap = service.peers.gap
    sources = {point: _shortened(addresses) for point, addresses in by_place.items()}
    is_too_long = sum(map(len, sources.values())) > _MAX_NETWORKS
    if is_too_long:
        gap = f"its {len(service.peers.addresses)} peers are too many to list"
    needs_sources = not packet.outgoing and packet.link != metadata.INTERFACE
    has_placeholder = needs_sources and (is_too_long or not service.peers.addresses)
    commands = [_WRITERS[point.tool](point, packet, [_PLACEHOLDER] if has_placeholder else sources[point]) for point in by_place]
    is_permanent = all(point.tool in ("firewalld", "ufw") for point in by_place)
    return Fix(" && ".join(commands), is_permanent, has_placeholder, gap)


def _shortened(addresses: Sequence[str]) -> Sequence[str]:
    return addresses if len(addresses) <= _MAX_ADDRESSES else ip.merged(tuple(addresses))


def _iptables_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    *table, chain = point.name.split()
    words = ["iptables"]
    if table:
        words += ["-t", *table]
    words += ["-I", chain]
    if sources:
        words += ["-s", ",".join(sources)]
    elif not packet.outgoing:
        words += ["-i", metadata.INTERFACE]
    words += ["-p", packet.protocol]
    if packet.port:
        words += ["--dport", str(packet.port)]
    return " ".join([*words, "-j", "ACCEPT"])


def _nft_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    words = ["insert", "rule", point.name]
    if sources:
        words.append(f"ip saddr {{ {', '.join(sources)} }}")
    elif not packet.outgoing:
        words.append(f"iifname {metadata.INTERFACE}")
    words.append(f"{packet.protocol} dport {packet.port}" if packet.port else f"ip protocol {packet.protocol}")
    return f"nft '{' '.join(words)} accept'"


def _firewalld_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Add rich rules to both configurations. A reload would discard other runtime rules, and --runtime-to-permanent would keep them."""
    priority = f" priority={_FIRST_PRIORITY}" if point.overrules else ""
    traffic = f"port port={packet.port} protocol={packet.protocol}" if packet.port else f"protocol value={packet.protocol}"
    # A rich rule cannot name an interface.
    origin = "source address=PEER" if sources else f"source address={metadata.NETWORK} destination address={metadata.ADDRESS}"
    rule = f"rule{priority} family=ipv4 {origin} {traffic} accept"
    at_runtime = _for_each(sources, f"firewall-cmd --zone={point.name} --add-rich-rule='{rule}'")
    return f"{at_runtime} && {at_runtime} --permanent"


def _ufw_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Append a rule, or else insert it. `insert 1` fails if there is no rule yet, and `prepend` needs ufw 0.36."""
    origin = "from PEER" if sources else f"in on {metadata.INTERFACE}"
    port = f" port {packet.port}" if packet.port else ""
    rule = f"allow {'out' if packet.outgoing else origin} to any{port} proto {packet.protocol}"
    append = _for_each(sources, f"ufw {rule}")
    insert = _for_each(sources, f"ufw insert 1 {rule}")
    # If a rule denies exactly this traffic, ufw skips the insertion, but the plain form replaces that rule.
    return f"{insert} && {append}" if point.overrules else append


def _for_each(sources: Sequence[str], command: str) -> str:
    return f"printf '%s\\n' {' '.join(sources)} | xargs -I PEER {command}" if sources else command


_WRITERS = {"iptables": _iptables_command, "nft": _nft_command, "firewalld": _firewalld_command, "ufw": _ufw_command}
